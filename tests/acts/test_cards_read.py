"""An act that goes by a card is decided again if the card changes before it is recorded."""

from decimal import Decimal

import pytest

from ledger.acts.act import ACTIONS
from ledger.journal.journal import Journal
from tests.acts.conftest import COUNCIL, HEAD, PAPER, UNITS, A, member

YK = {"season": "2024", "dispute": "YK"}
RAISED = {"season": "2024", "cluster": "C1", "unit": A, "kind": "SCORE", "criterion": "I.3",
          "reason": "sai", "documents": [PAPER]}  # fmt: skip
WITH_POINTS = {
    "dispute.raise": (member(A), RAISED | {"code": "YK2"}),
    "dispute.state-position": (HEAD, YK | {"statement": "giữ", "points": "75"}),
    "dispute.settle": (HEAD, YK | {"outcome": "xong", "points": "75"}),
    "dispute.record-ballot": (
        COUNCIL,
        YK | {"ballot": {"members": 3, "votes_for": 2}, "motion": {"points": "75"}},
    ),
}
NAMING_POINTS = [
    name
    for name, action in ACTIONS.items()
    if {"points", "claimed", "motion"} & {*action.body.model_fields}
    and not name.startswith("scorecard.")
]


def raced(office, monkeypatch, unit, act, by, given):
    """Put an act, and cut a line between its reading and its recording. Return its tries."""
    record, tries = Journal.record, []

    def overtaken(journal, acts, **more):
        tries.append(acts)
        if len(tries) == 1:
            office.put("scorecard.adjust", HEAD, criterion="I.3", seen="75", points="60",
                       reason="cắt", documents=[PAPER], **office.of(unit))  # fmt: skip
        return record(journal, acts, **more)

    monkeypatch.setattr(Journal, "record", overtaken)
    office.put(act, by, **given)
    return len(tries) - 1


@pytest.mark.parametrize("act", NAMING_POINTS)
def test_an_act_that_names_points_goes_by_the_card_as_it_is_when_recorded(office, monkeypatch, act):
    office.reviewing(A)
    office.put("dispute.raise", member(A), code="YK", **RAISED)
    if act == "dispute.record-ballot":
        office.put("dispute.escalate", HEAD, reason="chưa xong", **YK)
    assert raced(office, monkeypatch, A, act, *WITH_POINTS[act]) == 2
    assert office.total(A, "review") == Decimal("947.50" if act == "dispute.settle" else "932.50")


def test_another_units_card_does_not_hold_up_a_settlement(office, monkeypatch):
    office.reviewing(A)
    office.reviewing(UNITS[3])
    office.put("dispute.raise", member(A), code="YK", **RAISED)
    act = "dispute.settle"
    assert raced(office, monkeypatch, UNITS[3], act, *WITH_POINTS[act]) == 1
