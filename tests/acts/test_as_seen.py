"""An act is seen before it is recorded, and recorded as it was seen or not at all."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import record_as_seen, rehearse
from ledger.kernel.refusals import Conflict, LedgerError, NotAllowed
from tests.acts.conftest import ADMIN, DEPUTY, FIRST, HEAD, PAPER, STANDING, A, lines, member

ADJUST = {"criterion": "I.3", "points": "70", "seen": "75", "reason": "thiếu", "documents": [PAPER]}


def body(act, **given):
    return ACTIONS[act].body.model_validate(given)


@pytest.mark.parametrize(
    ("act", "by", "given"),
    [
        ("scorecard.adjust", HEAD, ADJUST | {"points": "700", "reason": None}),
        ("scorecard.adjust", member(A), ADJUST),
        ("scorecard.submit", member(A), {"lines": lines()}),
    ],
)
def test_a_rehearsal_is_refused_as_the_act_is(office, act, by, given):
    office.reviewing(A)
    with pytest.raises(LedgerError) as foreseen:
        rehearse(office.stand.ledger, act, office.of(A), body(act, **given), by=by)
    answer = office.refused(type(foreseen.value), act, by, **given, **office.of(A))
    assert answer.errors == foreseen.value.errors


def test_an_act_that_would_record_something_else_by_now_records_nothing(office):
    office.reviewing(A)
    act, ledger, of = "scorecard.adjust", office.stand.ledger, office.of(A)
    change = body(act, **ADJUST)
    seen = rehearse(ledger, act, of, change, by=HEAD)
    other = {**ADJUST, "criterion": "I.2", "points": "110", "seen": "120"}
    office.put(act, DEPUTY, **other, **of)  # another line, but the total that was shown has moved
    head = office.stand.journal.head()
    with pytest.raises(Conflict, match="không còn như anh/chị đã xem"):
        record_as_seen(ledger, act, of, change, by=HEAD, command="c-1", marks=seen.marks)
    assert office.stand.journal.head() == head
    again = rehearse(ledger, act, of, change, by=HEAD)
    receipt = record_as_seen(ledger, act, of, change, by=HEAD, command="c-1", marks=again.marks)
    assert [e.facts for e in receipt.events] == [e.facts for e in again.events]


def test_a_former_official_records_no_act_of_an_earlier_day(office):
    of = {"lines": lines(), **office.of(A)}
    office.put("scorecard.submit", member(A), FIRST, **of)
    office.put(
        "role.end", ADMIN, person=member(A).person, body=A, role="MEMBER", to_day="2024-06-30"
    )
    answer = office.refused(NotAllowed, "scorecard.submit", member(A), on=FIRST, **of)
    assert "hôm nay người này không giữ vai trò nào của PX01" in answer.says


def test_somebody_with_another_role_of_the_body_by_now_still_completes_what_was_theirs(office):
    who = STANDING
    office.put("role.end", ADMIN, person=who.person, body="PNV", role=who.role, to_day="2024-12-10")
    office.put(
        "role.grant", ADMIN, person=who.person, body="PNV", role="ADMIN", from_day="2024-12-11"
    )
    unit = {"code": "PX50", "name": "Phường mới", "from_day": "2024-12-01"}
    office.put("unit.register", who, FIRST, **unit)
