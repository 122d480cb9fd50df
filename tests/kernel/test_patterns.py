"""Patterns give the results of `re`, and stop at their time limits."""

import pkgutil
import re
import subprocess
import sys
from contextlib import suppress
from importlib import import_module
from threading import Thread
from types import SimpleNamespace
from unicodedata import normalize

import pytest

import api
import ledger
from ledger.kernel import patterns
from ledger.kernel.refusals import LedgerError
from tests.server import CLONE

EXPONENTIAL = patterns.compile(r"(?:a|aa)+[bc]\d")
ENDLESS, SLOW = "a" * 80 + "b", "a" * 18 + "b"
TEXTS = [
    "",
    "Quyết định số 15/QĐ-UBND ngày 05/12/2024 của UBND phường Mẫu (đợt 2)",
    normalize("NFD", "Ủy ban nhân dân phường Mẫu Đào, cụm trưởng"),
    "25 m² ½ tổng_điểm¹ 97,5\x1fđiểm [a] {e} Straße STRASSE",
]
READERS_OF_TEXT = [
    "tables", "text", "importing", "desk", "accounts", "mail", "inspection", "aggregates", "questions",
]  # fmt: skip


def results(pattern, text):
    matches = [(found.span(), found.groups(), found.lastgroup) for found in pattern.finditer(text)]
    return matches, pattern.split(text), pattern.subn(lambda found: found[0] * 2, text)


@pytest.mark.parametrize(
    "pattern",
    [r"\w+", r"\W", r"\b", r".\B.", r"\s", r"\S+", r"[^\W\d_]+", r"[^][\s]+", r"(?i)ss", r"\\w"],
)
@pytest.mark.parametrize("text", TEXTS)
def test_classes_and_case_mean_what_they_mean_in_re(pattern, text):
    assert results(patterns.compile(pattern), text) == results(re.compile(pattern), text)


def patterns_in(value):
    if isinstance(value, patterns.Pattern):
        yield value
    elif isinstance(value, dict | list | tuple):
        for part in [*value, *value.values()] if isinstance(value, dict) else value:
            yield from patterns_in(part)


def test_every_declared_pattern_compiles_and_matches_as_in_re():
    modules = [
        import_module(module.name)
        for package in (api, ledger)
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}.")
        if not module.name.endswith("__main__")  # it runs when imported
    ]
    constants = [value for one in modules for name, value in vars(one).items() if name.isupper()]
    declared = set(patterns_in(constants))
    assert len(declared) > 400
    for ours in declared:
        flags = (
            ours.flags ^ patterns.ASCII | re.ASCII if ours.flags & patterns.ASCII else ours.flags
        )
        theirs = re.compile(ours.pattern, int(flags))
        for text in TEXTS if isinstance(ours.pattern, str) else map(str.encode, TEXTS):
            assert results(ours, text) == results(theirs, text), ours.pattern


@pytest.mark.parametrize(
    "use",
    [
        EXPONENTIAL.match, EXPONENTIAL.fullmatch, EXPONENTIAL.search, EXPONENTIAL.findall,
        EXPONENTIAL.finditer, EXPONENTIAL.split, lambda text: EXPONENTIAL.sub("", text),
        lambda text: EXPONENTIAL.sub(str, text),
    ],
)  # fmt: skip
def test_a_call_stops_at_its_limit_with_an_error_that_nobody_takes_for_another(use, monkeypatch):
    monkeypatch.setattr(patterns, "CALL_SECONDS", 0.01)
    with pytest.raises(patterns.TooSlow), suppress(OSError, ValueError, LedgerError):
        use(ENDLESS)


def on_a_busy_machine(pattern, share):
    """Return a pattern whose thread gets only a share of the wall time that `regex` counts."""

    def search(*arguments, concurrent, timeout):
        return pattern._regex.search(*arguments, concurrent=concurrent, timeout=timeout * share)

    starved = patterns.Pattern(pattern.pattern)
    starved._regex = SimpleNamespace(search=search)
    return starved


def test_load_on_the_machine_makes_no_text_too_slow_and_lets_no_endless_one_pass(monkeypatch):
    monkeypatch.setattr(patterns, "CALL_SECONDS", 0.2)
    starved = on_a_busy_machine(EXPONENTIAL, share=1e-4)
    assert starved.search(SLOW) is None
    with pytest.raises(patterns.TooSlow):
        starved.search(ENDLESS)


def test_load_on_the_machine_spends_no_budget(monkeypatch):
    monkeypatch.setattr(patterns, "ALLOWANCE_PER_CALL", 1)
    monkeypatch.setattr(patterns, "BUDGET_SECONDS", 0)
    starved = on_a_busy_machine(EXPONENTIAL, share=1e-4)
    with patterns.budget():
        assert [starved.search(SLOW) for _ in range(3)] == [None] * 3


def test_other_threads_run_while_a_slow_call_lasts(monkeypatch):
    """If the call held the GIL, this thread would get a turn only between its three tries."""
    monkeypatch.setattr(patterns, "CALL_SECONDS", 1)

    def search():
        with suppress(patterns.TooSlow):
            EXPONENTIAL.search(ENDLESS)

    (thread := Thread(target=search)).start()
    turns = 0
    while thread.is_alive():
        thread.join(0.001)
        turns += 1
    assert turns > 20


def test_slow_calls_spend_a_budget_together_and_quick_ones_are_free(monkeypatch):
    monkeypatch.setattr(patterns, "BUDGET_SECONDS", 0.5)
    with patterns.budget():
        assert EXPONENTIAL.search(SLOW) is None
        with pytest.raises(patterns.TooSlow):
            any(EXPONENTIAL.search(SLOW) for _ in range(10_000))
        with pytest.raises(patterns.TooSlow), patterns.budget(share=True):
            EXPONENTIAL.search(SLOW)
        with patterns.budget():
            assert EXPONENTIAL.search(SLOW) is None
        monkeypatch.setattr(patterns, "ALLOWANCE_PER_CALL", 1)
        assert all(EXPONENTIAL.search("ab1") for _ in range(10_000))


def test_a_replacing_function_is_called_once_for_each_match_and_is_not_timed(monkeypatch):
    monkeypatch.setattr(patterns, "CALL_SECONDS", 0.001)
    seen = []

    def slowly(found):
        seen.append(found[0])
        return str(sum(range(1_000_000)) % 10)

    assert patterns.sub("[a-c]", slowly, "a-b-c", count=2) == "0-0-c"
    assert seen == ["a", "b"]


@pytest.mark.parametrize("module", ["re", "regex"])
@pytest.mark.parametrize("folder", ["api", *(f"ledger/{name}" for name in READERS_OF_TEXT)])
def test_the_linter_refuses_patterns_without_a_limit(folder, module):
    linted = subprocess.run(
        [sys.executable, "-m", "ruff", "check", "--stdin-filename", f"{folder}/new.py"],
        input=f"import {module}\n", cwd=CLONE, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert f"`{module}` is banned" in linted.stdout
