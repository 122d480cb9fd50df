"""Reprimands on one criterion that are entered out of order leave every past day right."""

from datetime import date

import pytest

from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.journal.journal import Cut
from ledger.kernel.refusals import Conflict, Refused
from tests.acts.conftest import HEAD, A, lines, member
from tests.acts.reprimanding import apply, forward, paper


def december(day):
    return date(2024, 12, day)


@pytest.fixture(autouse=True)
def _under_review(office):
    forward(office, "2024-11", paper(), paper("VB2", "13"), on=date(2024, 11, 22))
    office.put("scorecard.submit", member(A), december(1), lines=lines(), **office.of(A))
    office.put("scorecard.open-review", HEAD, december(2), **office.of(A))


@pytest.mark.parametrize("also", [{}, {"amount": "5"}])
def test_the_earlier_one_given_by_its_end_figure_deducts_only_its_own_amount(office, also):
    apply(office, document="VB2", points=None, amount="5", on=december(10))
    with pytest.raises(Conflict, match="05/12/2024"):  # `seen` is the score of the paper's day
        apply(office, points="-10", seen="-5", on=december(5), **also)
    apply(office, points="-5", seen="0", on=december(5), **also)
    ledger = office.stand.ledger
    cuts = [Cut(ledger.journal.head()[0], december(day)) for day in (4, 7, 10)]
    cards = [ledger.state(Scorecard, "2024", A, until=cut) for cut in cuts]
    assert [card.figure("P.1", Layer.AGREED) for card in cards] == [0, -5, -10]
    office.stand.check()


def test_a_dated_one_is_refused_behind_one_that_counts_from_today(office):
    undated = apply(office, document="VB2").position
    with pytest.raises(Refused, match=rf"số {undated}\b.*05/12/2024 sẽ sai"):
        apply(office, points="-10", seen="-5", on=december(5))


@pytest.mark.parametrize("also", [{}, {"amount": "10"}])
def test_a_later_one_keeps_the_end_figure_that_it_stated(office, also):
    apply(office, document="VB2", points="-15", on=december(10))
    apply(office, points="-10", seen="0", on=december(5), **also)
    ledger = office.stand.ledger
    cuts = [Cut(ledger.journal.head()[0], december(day)) for day in (4, 7, 10)]
    cards = [ledger.state(Scorecard, "2024", A, until=cut) for cut in cuts]
    assert [card.figure("P.1", Layer.AGREED) for card in cards] == [0, -10, -15]
