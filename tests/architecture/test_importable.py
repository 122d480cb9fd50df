"""Programs import what they imported from the release of format 1: every public name is there."""

import inspect
from importlib import import_module
from operator import attrgetter
from pathlib import Path

import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.unit import Unit
from ledger.aggregates.year.events import Reminded
from ledger.compat.old_names import NAMES
from ledger.journal.journal import Act
from tests.journal.putting import UNDER, rename

LISTED = [
    line.split()
    for line in Path(__file__).with_name("importable.txt").read_text("utf-8").splitlines()
]


@pytest.mark.parametrize("words", LISTED, ids=lambda words: words[0])
def test_a_module_has_the_names_it_had(words):
    module, *names = words
    found = import_module(module)
    assert [name for name in names if not hasattr(found, name)] == []


MEMBERS = [new for names in NAMES.values() for old, new in names.items() if {".", "("} & {*old}]


@pytest.mark.parametrize("new", MEMBERS)
def test_an_old_attribute_or_keyword_leads_to_one_that_exists(new):
    module, _, member = new.partition(":")
    path, _, keyword = member.removesuffix(")").partition("(")
    if keyword:
        assert keyword in inspect.signature(attrgetter(path)(import_module(module))).parameters
    else:
        owner, name = path.split(".")
        kind = getattr(import_module(module), owner)
        assert hasattr(kind, name) or name in kind.__annotations__


def test_an_attribute_is_read_by_its_old_name():
    assert Scorecard(stream="scorecard/2024/PA", notified_at=7).told == 7
    assert Reminded.model_construct(by_helper=False).clause == "C.2-1"


def test_a_keyword_is_taken_by_its_old_name(stand):
    write = ("insert into desk.guesses (name) values (%s)", (b"x",))
    stand.journal.record([Act(Unit, "unit/PA", rename)], under=UNDER, beside=[write])
    with stand.ledger.glancing() as connection:
        assert connection.execute("select name from desk.guesses").fetchall() == [(b"x",)]
