"""Programs written against release 0.2.0, or 0.4.0 to 0.9.0, find everything that it offered.

`promised_COMMIT.txt.xz` is what `promised.py` printed for a release; it is never made anew. A
name that moves gets a line in `ledger/compat/old_names.txt`. New parameters and fields are optional.
Of the names of 0.4.0 and later, only those of `ledger.public` are promised and kept.
"""

# ruff: noqa: ARG005 — only the signatures of the sample functions count

import lzma
from functools import reduce
from importlib import import_module
from pathlib import Path

import pytest

from ledger.compat.old_names import NAMES, new_place
from tests.architecture import promised

KEPT = {
    "0.2.0": "promised_f846f1f.txt.xz",
    "0.4.0": "promised_061b1c71.txt.xz",
    "0.5.0": "promised_fe430c9e.txt.xz",
    "0.6.0": "promised_a4848f1f.txt.xz",
    "0.7.0": "promised_96e5f9f9.txt.xz",
    "0.8.0": "promised_89beb034.txt.xz",
    "0.9.0": "promised_57c0499f.txt.xz",
}


def offered(release: str, kind: str) -> dict[str, set[str]]:
    kept = Path(__file__).with_name(KEPT[release])
    lines = [line.split() for line in lzma.decompress(kept.read_bytes()).decode().splitlines()]
    return {place: {*words} for of, place, *words in lines if of == kind}


def broken(then: set[str], now: set[str] | None) -> list[str]:
    """Return what a program would miss, and what it would have to give in addition."""
    if now is None:
        return ["is gone"]
    by_name = {word.partition(":")[2] for word in now if word[0].isdigit()}
    lost = {word for word in then - now - by_name if not word.startswith("!")}
    needed = {word[1:] for word in now - then if word.startswith("!")}
    parents = {"", "body", *then}  # a new optional object may have fields that it needs
    return [
        *(f"lost {word}" for word in sorted(lost)),
        *(f"needs {word}" for word in sorted(needed) if word.rpartition(".")[0] in parents),
    ]


def _bare(word: str) -> str:
    return word.lstrip("!0123456789:")


def imported(place: str, then: set[str]) -> set[str] | None:
    """Return the words of a name as a program finds it today, with its renamed keywords."""
    module, _, path = place.partition(":")
    try:
        found = reduce(getattr, path.split("."), import_module(module))
    except (ImportError, AttributeError):
        return None
    now = promised.words_of(found)
    for old, new in NAMES.get(new_place(module), {}).items():
        if old.startswith(f"{path}("):
            was, is_now = (name.removesuffix(")").partition("(")[2] for name in (old, new))
            if was in map(_bare, then):
                now = {w.removesuffix(is_now) + was if _bare(w) == is_now else w for w in now}
    return now | {word for word in then if word[0] == "." and hasattr(found, word[1:])}


def expect_kept(kind: str, today) -> None:
    releases = {release: offered(release, kind) for release in KEPT}
    faults = [
        f"{place} of {release}: {', '.join(lacks)}"
        for release, places in releases.items()
        for place, then in places.items()
        if (lacks := broken(then, today(place, then)))
    ]
    assert all(releases.values())
    assert not faults, "\n".join(faults)


def test_every_name_is_imported_and_called_as_it_was():
    expect_kept("names", imported)


@pytest.mark.parametrize(
    "kind",
    [pytest.param(promised.routes, marks=pytest.mark.slow), promised.commands, promised.settings],
)
def test_everything_takes_and_answers_what_it_did(kind):
    now = dict(kind())
    expect_kept(kind.__name__, lambda place, _: now.get(place))


@pytest.mark.parametrize(
    ("changed", "lacks"),
    [
        (lambda a, b=1, d=2, *, c=3: None, []),
        (lambda a, b=1, c=3: None, []),
        (lambda a, d=2, b=1, *, c=3: None, ["lost 1:b"]),
        (lambda a, b=1: None, ["lost c"]),
        (lambda a, b, *, c=3, d: None, ["needs b", "needs d"]),
    ],
)
def test_a_changed_signature_is_noticed(changed, lacks):
    def first(a, b=1, *, c=3): ...

    first.__module__ = changed.__module__ = "ledger"
    assert broken(promised.words_of(first), promised.words_of(changed)) == lacks
