"""Every change to a recorded fact is found: as an override, or as a plain correction."""

from datetime import date, timedelta

import pytest

from ledger.inspection.signals.override_effects import effects_of
from ledger.inspection.signals.override_list import OverrideFilter, overrides, overrides_of_body
from ledger.inspection.signals.override_signals import is_harmless, is_strong
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.projections.versions import GRACE
from ledger.questions.inspecting.history import history
from ledger.questions.inspecting.overrides import changes_in
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
    office,
    template,
)
from tests.acts.typed_year import MINUTES, B, TypedYear

__all__ = ["office", "template"]

CUT = {"criterion": "I.1", "seen": "380", "reason": "thiếu số liệu", "documents": [PAPER]}


def instead_of(receipt, **more):
    return {"corrects": {"position": receipt.position, "reason": "gõ nhầm", **more}}


def found(office, *, corrections=False):
    wanted = OverrideFilter(corrections=corrections)
    return overrides(office.stand.ledger, wanted).overrides


def void(office, position, by):
    return office.put("event.declare-error", by, position=position, reason="nhầm", along="ACT")


def test_a_slip_that_its_author_mends_is_counted_and_listed_apart(office):
    office.reviewing(A)
    wrong = office.put("scorecard.adjust", HEAD, points="38", **CUT, **office.of(A))
    office.put("scorecard.adjust", HEAD, points="378", **CUT, **office.of(A), **instead_of(wrong))
    answer = overrides(office.stand.ledger, OverrideFilter("2024"))
    assert (answer.overrides, answer.corrections) == ((), 1)
    [plain] = found(office, corrections=True)
    assert (plain.by, plain.says, plain.strong) == (HEAD, "sửa việc «điều chỉnh điểm»", False)


def test_changes_outside_any_season_are_found_too(office):
    role = office.put("role.grant", ADMIN, person="q-77", body="VP", role="OFFICE", from_day="2031-01-01")  # fmt: skip
    void(office, role.position, ADMIN)
    unit = office.put("unit.register", STANDING, code="MOI", name="Xã Mơi", from_day="2031-01-01")
    office.put("event.correct-name", STANDING, position=unit.position, name="Xã Mới", reason="sai")
    assert [one.by for one in found(office, corrections=True)] == [STANDING, ADMIN]


@pytest.mark.parametrize(("delay", "weighty"), [(GRACE, False), (GRACE + timedelta(1), True)])
def test_a_plain_correction_that_removes_a_finding_weighs_after_fourteen_days(
    office, delay, weighty
):
    ledger = office.stand.ledger
    office.reviewing(A)
    cut = office.put("scorecard.adjust", HEAD, points="378", **CUT, **office.of(A))
    act = office.put(
        "scorecard.adjust", HEAD, points="378", with_deputy=True, **CUT, **office.of(A), **instead_of(cut)
    ).events  # fmt: skip
    late = [r.model_copy(update={"recorded_at": cut.events[0].recorded_at + delay}) for r in act]
    read, on = ledger.reckoning(Cut(cut.position)).supposing(late), ledger.today()
    [change] = changes_in(read, "2024")
    assert [effect.kind for effect in effects_of(read, change, on)] == ["SCORING"]
    assert (is_strong(read, change, on), is_harmless(read, change, on)) == (weighty, not weighty)


@pytest.mark.parametrize("answered", [False, True])
@pytest.mark.parametrize("words", ["Đã nộp đủ.", "Chưa nộp."])
def test_a_statement_that_is_changed_after_its_answer_is_strong(office, answered, words):
    office.reviewing(A)
    given = {"criterion": "I.1", **office.of(A)}
    said = office.put("scorecard.explain", member(A), explanation="Đã nộp đủ.", **given)
    if answered:
        answer = {"explanation": said.position, "accepted": True, "reason": "đã xem"}
        office.put("scorecard.answer-explanation", HEAD, **answer, **office.of(A))
    right = {"explanation": words, "documents": [PAPER]} | instead_of(said)
    office.put("scorecard.explain", member(A), **given, **right)
    is_other = words != "Đã nộp đủ."
    assert [(one.strong, [e.kind for e in one.effects]) for one in found(office)] == (
        [(is_other, ["STATEMENT"] * is_other)] if answered else []
    )


def test_a_cell_that_is_added_to_minutes_is_told_as_added(office):
    def minutes(*units, **more):
        rows = [CUT | {"unit": unit, "points": "378"} for unit in units]
        for_head = {"on_behalf_of": HEAD_UNIT, "source": MINUTES, "cluster": "C1", "season": "2024"}
        return office.put("cluster.adjust", STANDING, date(2024, 12, 5), lines=rows, **for_head, **more)  # fmt: skip

    year = TypedYear(office)
    for unit in (A, B):
        year.entered("", "scorecard.submit", unit, day=2, unit=unit, lines=lines())
        year.entered("", "scorecard.open-review", day=5, unit=unit)
    typed = minutes(A)
    year.granted()
    minutes(A, B, **instead_of(typed, whole=True))
    [override] = found(office)
    assert override.says == "ghi bổ sung việc «điều chỉnh điểm» sau «quyết định khen thưởng»"


def test_a_reprimand_that_is_moved_stays_in_the_history_of_the_unit_that_it_named(office):
    def forward(unit, **more):
        named = {"code": "D1", "document": PAPER | {"date": "2024-11-19"}, "kind": "PHE_BINH"}
        batch = {"season": "2024", "batch": "2024-11", "month": "2024-11"}
        documents = [named | {"units": [unit, UNITS[4]]}]
        return office.put("reprimand.forward", OFFICE, documents=documents, **batch, **more)

    def shown(unit):
        entries = history(office.stand.ledger, "2024", unit).entries
        return [(e.position, e.replaced_by) for e in entries if e.stream.startswith("reprimand")]

    wrong = forward(A)
    declared, right = (r.position for r in forward(B, **instead_of(wrong)).events)
    assert shown(A) == [(wrong.position, right), (declared, None)]
    assert shown(B) == shown(UNITS[4]) == [(right, None)]


def test_a_voiding_and_its_restoring_outlast_a_later_correction(office):
    year = TypedYear(office).reviewed()
    declared = void(office, year.position("cut"), COUNCIL).events[0].position
    restoring = void(office, declared, COUNCIL).events[0].position
    year.mend("sheet", day=3)
    assert {declared, restoring} <= {e.position for e in history(year.ledger, "2024", A).entries}


def test_a_vote_shows_the_count_that_was_first_recorded(office):
    def vote(in_favour, **more):
        results = [{"unit": A, "in_favour": in_favour, "against": 7 - in_favour}]
        count = {"members": 7, "present": 7, "results": results, "document": PAPER}
        return office.put("award.record-ballot", STANDING, season="2024", level="CITY_FLAG", **count, **more)  # fmt: skip

    office.verified(A)
    vote(6, **instead_of(vote(3)))
    says = history(office.stand.ledger, "2024", A).entries[-1].says
    assert "3 phiếu đồng ý (sau khi sửa sai: 6 phiếu đồng ý)" in says
    assert "KHÔNG ĐẠT (sau khi sửa sai: ĐẠT)" in says


def test_an_erasure_neither_hides_a_reworded_statement_nor_is_harmless(office):
    office.reviewing(A)
    given = {"criterion": "I.1", **office.of(A)}
    said = office.put("scorecard.explain", member(A), explanation="Đã nộp đủ.", **given)
    answer = {"explanation": said.position, "accepted": True, "reason": "đã xem"}
    office.put("scorecard.answer-explanation", HEAD, **answer, **office.of(A))
    office.put("scorecard.explain", member(A), explanation="Chưa nộp.", **given, **instead_of(said))  # fmt: skip
    [reworded] = found(office)
    order = {"council": "HD", "law": "Điều 16", "document": PAPER, "approver": COUNCIL}
    office.put("erasure.order", STANDING, positions=[said.position, reworded.position], **order)  # fmt: skip
    assert [(one.strong, {e.kind for e in one.effects}) for one in found(office)] == [
        (True, {"STATEMENT"})
    ] * 2


def test_undoing_a_move_tells_both_units_and_ends_the_news_of_the_move(office):
    year = TypedYear(office).reviewed()
    void(office, year.mend("cut", unit=B).events[0].position, STANDING)
    read = year.ledger.reckoning()
    for unit in (A, B):
        [undoing] = overrides_of_body(read, ["2024"], unit, [Role.MEMBER])
        assert (undoing.gaining_units, undoing.losing_units) == ({A}, {B})


def test_a_voided_entry_that_is_dated_after_the_day_asked_for_is_left_out(office):
    year = TypedYear(office)
    year.entered("", "scorecard.submit", A, day=1, unit=A, lines=lines())
    year.entered("", "scorecard.open-review", day=1, unit=A)
    cut = {"points": "378", **CUT, **office.of(A)}
    wrong = office.put("scorecard.adjust", HEAD, date(2024, 12, 10), **cut)
    void(office, wrong.position, HEAD)
    office.put("scorecard.adjust", HEAD, date(2024, 12, 2), **cut)
    then = overrides(office.stand.ledger, OverrideFilter(), valid_on=date(2024, 12, 5))
    assert (then.overrides, then.corrections) == ((), 0)
    assert len(found(office, corrections=True)) == 1
