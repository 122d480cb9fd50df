"""Acts with parts that cannot be read: what the rules refuse in the rest is told with them."""

import json

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.partial_validation import further_errors
from ledger.acts.required_fields import Needed
from ledger.kernel.json_input import validation_errors
from tests.acts.conftest import HEAD, PAPER, UNITS, A, lines, member
from tests.acts.test_refusing import SEVERAL, paths

B = UNITS[3]


def besides(office, act, by, given):
    """The places of what the rules refuse besides the faults of form; nothing is recorded."""
    sent = dict(given)
    path = {name: sent.pop(name) for name in ACTIONS[act].parameters}
    unread = [e["loc"] for e in validation_errors(ACTIONS[act].body, sent, json.dumps(sent))]
    assert unread
    head = office.stand.journal.head()[0]
    refused = further_errors(office.stand.ledger, act, path, sent, unread, by=by)
    assert office.stand.journal.head()[0] == head
    return paths(refused) if refused else []


@pytest.mark.clause("B.I")
def test_faults_are_told_at_their_places_in_the_body_that_was_sent(office):
    sent = lines(I_1="12a", I_2="126", II_1="x", V_1="51")
    places = {line["criterion"]: n for n, line in enumerate(sent)}
    assert besides(office, "scorecard.submit", member(A), {"lines": sent, **office.of(A)}) == [
        f"lines/{places['I.2']}/points",
        f"lines/{places['V.1']}/points",
    ]


def test_that_a_criterion_is_missing_is_not_told_where_a_line_cannot_be_read(office):
    sent = {"lines": lines(I_1="12a")[:3], **office.of(A)}
    assert besides(office, "scorecard.submit", member(A), sent) == []


def test_it_is_told_where_all_lines_were_read(office):
    sent = {"lines": lines()[:3], "document": {"printed": ""}, **office.of(A)}
    assert besides(office, "scorecard.submit", member(A), sent) == ["lines"]


def test_nothing_else_is_told_where_the_rest_is_no_act(office):
    office.reviewing(A)
    given = {"seen": "75", "documents": [PAPER], **office.of(A)}
    whole = {"criterion": "I.3", "points": "76", "reason": " ", **given}
    assert besides(office, "scorecard.adjust", HEAD, whole) == ["points"]
    assert besides(office, "scorecard.adjust", HEAD, {**whole, "criterion": "I 3"}) == []


def test_nothing_else_is_told_where_what_others_are_judged_by_cannot_be_read(office):
    sent = {"lines": lines(I_2="126"), "on": "20/12/2024", **office.of(A)}
    assert besides(office, "scorecard.submit", member(A), sent) == []


def test_a_value_of_a_wrong_type_is_told_beside_one_that_cannot_be_read():
    sent = {"criterion": "I.3", "points": "12a", "with_deputy": "true", "explanation": "0"}
    found = validation_errors(ACTIONS["scorecard.adjust"].body, sent, json.dumps(sent))
    assert sorted(e["loc"] for e in found) == [("explanation",), ("points",), ("with_deputy",)]


# A wrong name


@pytest.mark.parametrize("action", ACTIONS.values(), ids=lambda a: a.name)
def test_every_act_refuses_a_wrong_name_with_all_fields_that_are_missing(action):
    sent = {"sai_ten": "x"}
    found = {e["loc"]: e["type"] for e in validation_errors(action.body, sent, json.dumps(sent))}
    missing = {(n,): "missing" for n, f in action.body.model_fields.items() if f.is_required()}
    assert found == {("sai_ten",): "extra_forbidden", **missing}


@pytest.mark.parametrize(("act", "by", "given", "expected"), SEVERAL, ids=[s[0] for s in SEVERAL])
def test_a_wrong_name_hides_no_fault_but_of_what_it_may_have_meant(
    office, act, by, given, expected
):
    fields = ACTIONS[act].body.model_fields
    told = besides(office, act, by, {**given, "sai_ten": "x"})
    left_out = {
        place
        for place in expected.split()
        if place.partition("/")[0] not in given
        and not any(isinstance(mark, Needed) for mark in fields[place].metadata)
    }
    assert {*told} == {*expected.split()} - left_out
