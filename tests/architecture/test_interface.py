"""Programs that follow the manual of the last release find everything that it showed.

`interface.txt.xz` is what `interface.py` printed for that release. New parameters and fields are
optional.
"""

# ruff: noqa: ARG005 — only the signatures of the sample functions count

import lzma
from pathlib import Path

import pytest

from tests.architecture import interface

WITHDRAWN = {"Unknown lost .among", "Unknown lost .sought", "Unknown.among is gone"}
"""What was taken away on purpose. The changelog has a step for each that the manual named."""


def released(kind: str) -> dict[str, set[str]]:
    kept = lzma.decompress(Path(__file__).with_name("interface.txt.xz").read_bytes())
    lines = [line.split() for line in kept.decode().splitlines()]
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


@pytest.mark.parametrize(
    "kind",
    [
        interface.names,
        pytest.param(interface.routes, marks=pytest.mark.slow),
        interface.commands,
        interface.settings,
    ],
)
def test_everything_takes_and_answers_what_it_did(kind):
    then, now = released(kind.__name__), dict(kind())
    faults = {
        f"{place} {fault}"
        for place, words in then.items()
        for fault in broken(words, now.get(place))
    }
    assert then
    assert faults <= WITHDRAWN, "\n".join(sorted(faults - WITHDRAWN))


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
    assert broken(interface.words_of(first), interface.words_of(changed)) == lacks
