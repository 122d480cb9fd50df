"""A slip of the hand is corrected where it stood, and what followed is decided again."""

from contextlib import closing
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import partial

import pytest

from ledger.acts.correcting import in_place
from ledger.aggregates.award import AwardReviewFlagged
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Mandate
from ledger.kernel.events import standing
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.inspecting.proxy_entries import contested_entries
from ledger.questions.inspecting.stored_event import entry
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    CRITERIA,
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    OFFICE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    actor,
    lines,
    member,
)
from tests.opening import open_ledger
from tests.season.playing import rewind

B = UNITS[3]
C1 = {"season": "2024", "cluster": "C1"}
MINUTES = {"printed": "Biên bản rà soát ngày 05/12/2024"}
FOR_HEAD = {"on_behalf_of": HEAD_UNIT, "source": MINUTES}
CUT = {"criterion": "I.2", "points": "8", "seen": "120", "reason": "thiếu", "documents": [PAPER]}
DECLARE = "event.declare-error"


def day(n):
    return date(2024, 12, n)


def mends(position, **more):
    return {"corrects": {"position": position, "reason": "gõ nhầm", **more}}


def sheet(office, unit, on=2, **more):
    given = {"lines": lines(), "on_behalf_of": unit, "document": PAPER} | more
    return office.put("scorecard.submit", STANDING, day(on), **office.of(unit), **given)


def opened(office, unit):
    sent = sheet(office, unit).position
    office.put("scorecard.open-review", STANDING, day(5), **office.of(unit), **FOR_HEAD)
    return sent


def cut(office, unit=A, **other):
    return office.put(
        "scorecard.adjust", STANDING, day(5), **office.of(unit), **FOR_HEAD | CUT | other
    )


def locked(office, unit=A, *, by_the_head=False):
    office.put("scorecard.complete-review", STANDING, day(6), **office.of(unit), **FOR_HEAD)
    given = {"meeting": office.prepared(code=f"TB-{unit}"), "cards": [{"unit": unit}], **C1}
    by, entered = (HEAD, {}) if by_the_head else (STANDING, FOR_HEAD)
    office.put("cluster.agree-scores", by, day(21), **given, **entered)
    office.put("scorecard.verify", STANDING, day(22), **office.of(unit))


def steps(office, unit=A):
    return [(r.topic, r.by, r.author, r.on, r.source) for r in office.card(unit).past]


def flags(receipt):
    return [r.facts for r in receipt.events if isinstance(r.facts, AwardReviewFlagged)]


def take_back(office, position, along="ACT"):
    return office.put(DECLARE, STANDING, position=position, reason="nhầm", along=along).events[0]


def refusal(kind, work, office):
    head = office.stand.journal.head()
    with pytest.raises(kind) as answer:
        work()
    assert office.stand.journal.head() == head
    return answer.value.says


def test_a_cut_is_mended_after_verification_and_every_step_keeps_its_author_day_and_paper(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    before = steps(office)
    cut(office, points="8.5", command="sua-1", **mends(wrong))
    _, _, right, *later = office.card(A).past
    assert steps(office) == before
    assert [r.facts.total for r in (right, *later)] == [Decimal(836)] * 4
    assert (right.corrects.replaced, right.corrects.changes) == ((wrong,), ("8 thành 8,5",))
    assert right.corrects.locked
    assert [r.corrects.changes for r in later] == [()] * 3
    assert cut(office, points="8.5", command="sua-1", **mends(wrong)).again
    office.stand.check()


def test_a_day_is_mended_under_a_heads_own_agreement_and_flags_no_award(office):
    wrong = opened(office, A)
    locked(office, by_the_head=True)
    office.rated(A)
    office.granted(A)
    receipt = sheet(office, A, on=3, command="sua-2", **mends(wrong))
    card = office.card(A)
    assert (card.stage, card.submission, card.past[0].on) == ("VERIFIED", 1, day(3))
    assert (card.past[3].by, card.past[3].corrects.by) == (HEAD, STANDING)
    assert flags(receipt) == []
    office.stand.check()


def test_an_award_is_flagged_once_by_the_net_change(office):
    wrong = opened(office, A)
    locked(office)
    office.rated(A)
    office.granted(A)
    (flag,) = flags(sheet(office, A, lines=lines(I_2="70"), **mends(wrong, keep_stated=False)))
    assert (flag.before.points, flag.after.points) == (Decimal("947.5"), Decimal("897.5"))


def test_a_step_that_would_be_refused_is_named_and_nothing_is_recorded(office):
    wrong = opened(office, A)
    says = refusal(Refused, lambda: sheet(office, A, on=9, **mends(wrong)), office)
    assert says.startswith("ngày 09/12/2024, ")
    assert f"(sự kiện số {wrong + 1}), không gửi lại điểm tự chấm được" in says
    assert says.endswith("Hãy sửa hoặc bỏ việc đó trước")


def test_a_total_that_the_head_agreed_itself_is_for_the_council(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office, by_the_head=True)
    says = refusal(Refused, lambda: cut(office, points="9", **mends(wrong)), office)
    assert "thống nhất tổng 835,50" in says
    assert "Hội đồng TĐKT" in says


def test_a_line_that_the_council_decided_is_not_changed_along(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    decided = {"lines": [{"criterion": "I.2", "points": "50", "seen": "8"}], "reason": "xét lại"}
    office.put("scorecard.determine", COUNCIL, **decided, document=PAPER, **office.of(A))
    assert "là quyết định" in refusal(
        Refused, lambda: cut(office, points="9", **mends(wrong)), office
    )


def test_only_the_body_that_typed_it_corrects_it_and_a_head_not_after_the_lock(office):
    opened(office, A)

    def by_head(**other):
        return office.put("scorecard.adjust", HEAD, day(5), **office.of(A), **CUT | other)

    wrong = by_head().position
    assert "chỉ nơi đó sửa được" in refusal(NotAllowed, lambda: cut(office, **mends(wrong)), office)
    right = by_head(points="9", **mends(wrong)).position
    locked(office)
    assert "đã khóa" in refusal(NotAllowed, lambda: by_head(points="99", **mends(right)), office)


@pytest.mark.parametrize(
    ("other", "says"),
    [
        ({}, "không khác gì"),
        ({"points": "126"}, "125"),
        ({"points": "9", "source": {"printed": "Biên bản khác"}}, "đúng văn bản đã dẫn"),
    ],
)
def test_it_changes_something_within_the_range_and_by_the_same_paper(office, other, says):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    assert says in refusal(Refused, lambda: cut(office, **other, **mends(wrong)), office)


def test_after_the_lock_the_same_paper_may_be_typed_in_another_way(office):
    opened(office, A)
    long, short = {"printed": "Biên bản số 5/BB-CTĐ"}, {"printed": "BB số 05/BB-CTĐ"}
    wrong = cut(office, source=long, documents=[long]).position
    locked(office)
    assert cut(office, points="9", source=short, documents=[short], **mends(wrong)).position > wrong


def test_it_needs_a_reason_and_an_entry_of_its_kind_that_still_counts(office):
    sent, wrong = opened(office, A), cut(office).position
    unreasoned = mends(wrong, reason=None)
    assert "lý do" in refusal(Refused, lambda: cut(office, points="9", **unreasoned), office)
    assert "không ghi việc" in refusal(Refused, lambda: cut(office, **mends(sent)), office)
    cut(office, points="9", **mends(wrong))
    assert "đã được sửa" in refusal(Refused, lambda: cut(office, **mends(wrong)), office)


def test_a_cut_moves_to_the_right_unit_whose_card_was_entered_later(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    opened(office, B)
    locked(office, B)
    cut(office, B, **mends(wrong))
    verified = [office.card(unit).past[-1].facts.total for unit in (A, B)]
    assert verified == [Decimal("947.5"), Decimal("835.5")]


def test_of_a_whole_table_only_the_card_with_the_slip_is_touched(office):
    def table(points, **more):
        rows = [CUT | {"unit": A}, CUT | {"unit": B, "points": points}]
        return office.put("cluster.adjust", STANDING, day(5), lines=rows, **C1, **FOR_HEAD, **more)

    opened(office, A)
    opened(office, B)
    receipt = table("9", **mends(table("8").position, whole=True))
    assert [r.stream for r in receipt.events] == [office.card(B).stream] * 2
    again = table("10", **mends(receipt.position, whole=True))
    assert again.events[-1].corrects.changes == ("9 thành 10",)
    assert len(office.card(A).past) == 3


def test_a_correction_is_taken_back_with_its_act(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    before = office.card(A).past
    take_back(office, cut(office, points="9", **mends(wrong)).events[0].position)
    assert office.card(A).past == before


def forwarded(office, printed="Công văn 7/UBND-VP", unit=A, **more):
    document = {"printed": printed, "date": "2024-11-05"}
    paper = {"code": "VB1", "kind": "PHE_BINH", "document": document, "units": [unit]}
    given = {"season": "2024", "batch": "2024-11", "month": "2024-11", "documents": [paper]}
    return office.put("reprimand.forward", OFFICE, day(1), **given, **more).position


def applied(office, criterion="II.4", seen="20"):
    given = {"batch": "2024-11", "document": "VB1", "criterion": criterion, "seen": seen}
    return office.put(
        "scorecard.apply-reprimand", HEAD, day(5), points="15", **given, **office.of(A)
    )


def test_a_reprimands_number_is_mended_on_the_card_too_but_it_does_not_leave_its_deduction(office):
    wrong = forwarded(office)
    opened(office, A)
    applied(office)
    locked(office)
    assert "Áp dụng" in refusal(Refused, lambda: forwarded(office, unit=B, **mends(wrong)), office)
    forwarded(office, "Công văn 17/UBND-VP", **mends(wrong))
    assert office.card(A).past[2].facts.document.printed == "Công văn 17/UBND-VP"


def test_a_rating_that_moves_to_its_unit_flags_that_units_award(office):
    office.verified(B)
    office.rated(A, "NOT_COMPLETED")
    wrong = office.stand.journal.head()[0]
    office.granted(B)
    receipt = office.put(
        "party-rating.record", PARTY, season="2024", organisation=f"DB-{B}", level="NOT_COMPLETED",
        status="OFFICIAL", rated_by="Quận ủy", as_of="2024-11-30", document=PAPER, **mends(wrong),
    )  # fmt: skip
    assert [flag.cause for flag in flags(receipt)] == ["PARTY_RATING_MOVED"]


def test_an_erasure_reaches_the_copies_of_a_text_and_a_correction_brings_none_back(office):
    sent, first = opened(office, A), cut(office).position
    sheet(office, A, on=3, **mends(sent))
    order = {"council": "HD", "law": "Luật 91/2025", "document": PAPER, "approver": INSPECTOR}
    office.put("erasure.order", STANDING, positions=[first], **order)
    assert office.card(A).past[-1].erased
    sheet(office, A, lines=lines(I_1="370"), **mends(office.card(A).past[0].position))
    last = office.card(A).past[-1].facts
    assert (last.reason, last.total) == (None, Decimal("825.5"))


def test_a_successor_corrects_an_entry_and_then_that_correction(office):
    wrong, clerk = opened(office, A), actor("q-99", "PNV", "STANDING_BODY")
    office.put("role.grant", ADMIN, **dict(clerk), from_day=day(10))
    for points in ("119", "118"):
        given = {"lines": lines(I_2=points), "on_behalf_of": A, "document": PAPER}
        office.put("scorecard.submit", clerk, **office.of(A), **given, **mends(wrong))
        wrong = (right := office.card(A).past[0]).position
    assert (right.by, right.on, right.facts.total) == (clerk, day(2), Decimal("945.5"))


def test_what_a_clerk_loaded_from_before_their_time_is_corrected_too(office):
    clerk = actor("q-99", "PNV", "STANDING_BODY")
    office.put("role.grant", ADMIN, **dict(clerk), from_day=day(10))
    loaded = office.stand.journal.decide(
        Unit,
        "unit/MOI",
        lambda u: u.register("Phường Mới", from_day=day(1)),
        under=Mandate(by=clerk, on=day(1)),
    )
    given = {"code": "MOI", "name": "Phường Mới", "from_day": day(2)}
    office.put("unit.register", clerk, **given, **mends(loaded.position))
    assert office.stand.ledger.state(Unit, "MOI").from_day == day(2)


def table_of_sheets(office, points, **more):
    rows = [row | {"unit": unit} for unit, own in points.items() for row in lines(I_2=own)]
    return office.put("cluster.submit-scores", STANDING, day(2), lines=rows, **C1, **more).position


def test_two_sheets_of_a_table_are_swapped_after_the_lock_by_naming_their_paper(office):
    wrong, right = table_of_sheets(office, {A: "100", B: "110"}), {A: "110", B: "100"}
    for unit in (A, B):
        office.put("scorecard.open-review", STANDING, day(5), **office.of(unit), **FOR_HEAD)
        locked(office, unit)
    swap = partial(table_of_sheets, office, right, **mends(wrong, whole=True, keep_stated=False))
    assert "phải dẫn văn bản" in refusal(Refused, swap, office)
    swap(document=PAPER)
    assert [office.total(unit, "council") for unit in (A, B)] == [937.5, 927.5]


def test_a_row_that_a_correction_added_belongs_to_its_table(office):
    wrong = table_of_sheets(office, {A: "100"})
    added = table_of_sheets(office, {A: "100", B: "110"}, **mends(wrong, whole=True))
    table_of_sheets(office, {A: "101", B: "110"}, **mends(added, whole=True))
    assert [len(office.card(unit).past) for unit in (A, B)] == [1, 1]


def test_a_sheet_moves_to_its_unit_unless_its_review_has_begun(office):
    sheet(office, B, **mends(sheet(office, A).position))
    assert [office.card(unit).stage for unit in (A, B)] == ["EMPTY", "SUBMITTED"]
    wrong = opened(office, A)
    assert "Mở rà soát" in refusal(Refused, lambda: sheet(office, UNITS[4], **mends(wrong)), office)


def criteria(office, target="100", name="Thu ngân sách", **more):
    rule = {"kind": "quantitative", "formula": "AGAINST_LEADER", "target": target}
    table = [c | {"rule": rule, "name": name} if c["code"] == "I.1" else c for c in CRITERIA]
    given = {"criteria": table, "bonus_inside": True, "reason": "cách tính", "document": PAPER}
    return office.put("criteria.issue", HEAD, day(1), **C1, group="CHUNG", **given, **more).position


def measured(value):
    return [{"criterion": "I.1", "measured": value}, *lines()[1:]]


@pytest.mark.parametrize(("typed", "right"), [("150", "105"), ("105", "150"), ("150", "125")])
@pytest.mark.resting
def test_cards_scored_against_the_leader_are_as_if_it_was_typed_rightly(office, typed, right):
    def season(value):
        first = sheet(office, B, lines=measured("110")).position
        slip = sheet(office, A, lines=measured(value)).events[0].position
        office.put("scorecard.open-review", STANDING, day(5), **office.of(B), **FOR_HEAD)
        cut(office, B)
        sheet(office, UNITS[4], lines=measured("120"))
        locked(office, B)
        sheet(office, UNITS[5], lines=measured("130"))
        return first, slip

    def cards():
        past = (r for unit in UNITS for r in office.card(unit).past)
        return [(r.stream, r.topic, r.on, vars(r.facts).get("total")) for r in past]

    criteria(office)
    first, _ = season(right)
    rightly = cards()
    rewind(office.stand.ledger, first - 1)
    sheet(office, A, lines=measured(right), **mends(season(typed)[1]))
    assert cards() == rightly


def test_a_card_scored_against_the_leader_is_corrected_though_its_criteria_were_voided(office):
    issued = office.stand.journal.at(criteria(office))
    sheet(office, A, lines=measured("110"))
    office.put("scorecard.open-review", STANDING, day(5), **office.of(A), **FOR_HEAD)
    wrong = cut(office).position
    for r in reversed(office.stand.journal.history(issued.stream)):
        office.put(DECLARE, HEAD, position=r.position, reason="nhầm")
    cut(office, points="80", **mends(wrong))
    assert office.card(A).past[-1].facts.total == office.card(A).past[0].facts.total - 40


def test_a_card_shows_the_corrected_criteria_and_the_first_ones_once_that_is_undone(office):
    def name(unit):
        card = scorecard(office.stand.ledger, "2024", unit)
        return next(line.name for line in card.lines if line.criterion == "I.1")

    wrong = criteria(office, name="Thu ngan sach")
    sent = sheet(office, A, lines=measured("110")).position
    criteria(office, **mends(wrong))
    assert name(A) == "Thu ngân sách"
    take_back(office, sent + 1)
    sheet(office, B, lines=measured("100"))
    assert [name(A), name(B)] == ["Thu ngan sach"] * 2


def test_a_head_does_not_move_its_locked_card_through_the_criteria_or_the_meeting(office):
    wrong, own = criteria(office), office.of(HEAD_UNIT)
    office.put("scorecard.submit", member(HEAD_UNIT), lines=measured("50"), **own)
    office.put("scorecard.open-review", HEAD, **own)
    office.put("scorecard.complete-review", HEAD, **own)
    given = {"meeting": office.prepared(), **C1}
    agreed = office.put("cluster.agree-scores", HEAD, day(21), cards=[{"unit": HEAD_UNIT}], **given)
    assert "đã khóa" in refusal(NotAllowed, lambda: criteria(office, "50", **mends(wrong)), office)
    given |= {"kind": "PREPARATORY", "chair": HEAD_UNIT, "present": UNITS}
    held = mends(agreed.position - 1)
    assert "đã khóa" in office.refused(NotAllowed, "meeting.hold", HEAD, **given, **held).says


def test_after_the_lock_an_entry_stays_that_of_the_same_body(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    other = partial(cut, office, points="9", on_behalf_of=UNITS[2], **mends(wrong))
    assert "vẫn phải ghi thay" in refusal(Refused, other, office)


def test_an_admission_is_not_moved_out_of_a_season_in_which_the_unit_has_a_card(office):
    sheet(office, A)
    wrong = office.stand.journal.history("cluster/C1")[1].position
    given = {"cluster": "C1", "unit": A, "document": PAPER, "on_behalf_of": "TP", **mends(wrong)}
    refused = office.refused(Refused, "cluster.admit", STANDING, from_day="2025-01-01", **given)
    assert "không còn ghi được" in refused.says
    office.put("cluster.admit", STANDING, from_day="2024-01-02", **given)


def test_a_decision_on_another_award_takes_no_flag_of_the_wrong_one_along(office):
    office.verified(A)
    office.granted(A)
    wrong = office.stand.journal.head()[0]
    office.rated(A, "NOT_COMPLETED")
    given = {"outcome": "GRANTED", "level": "CITY_MERIT", "document": PAPER, **office.of(A)}
    receipt = office.put("award.decide", CITY, **given, **mends(wrong))
    assert [flag.level for flag in flags(receipt)] == ["CITY_MERIT"]


def test_the_older_of_two_ratings_of_a_unit_stays_the_older_one(office):
    office.verified(A)
    office.rated(A, "NOT_COMPLETED")
    wrong = office.stand.journal.head()[0]
    office.put(
        "party-organisation.end-coverage", PARTY, organisation=f"DB-{A}", unit=A, to_day=day(1)
    )
    office.put("party-organisation.cover", PARTY, organisation=f"DB-{B}", unit=A, from_day=day(2))
    rate = partial(
        office.put, "party-rating.record", PARTY, season="2024", status="OFFICIAL",
        rated_by="Quận ủy", document=PAPER,
    )  # fmt: skip
    rate(organisation=f"DB-{B}", level="EXCELLENT", as_of=day(3))
    before = office.eligibility(A, "CITY_FLAG")
    rate(organisation=f"DB-{A}", level="NOT_COMPLETED", as_of="2024-11-29", **mends(wrong))
    assert office.eligibility(A, "CITY_FLAG") == before


def test_a_grant_whose_day_is_mended_keeps_the_verdict_that_it_went_by(office):
    sent = opened(office, A)
    locked(office)
    office.granted(A)
    wrong = office.stand.journal.at(office.stand.journal.head()[0])
    sheet(office, A, lines=lines(I_2="119"), **mends(sent, keep_stated=False))
    given = {"outcome": "GRANTED", "level": "CITY_FLAG", "document": PAPER, **office.of(A)}
    receipt = office.put("award.decide", CITY, day(25), **given, **mends(wrong.position))
    assert [r.facts for r in receipt.events if r.topic == wrong.topic] == [wrong.facts]


def test_a_case_that_counts_for_another_unit_is_not_changed_under_that_decision(office):
    case = {"code": "KL1", "document": PAPER, **office.of(A)}
    record = partial(
        office.put,
        "conduct.record-discipline",
        STANDING,
        **case,
        form="WARNING",
        leader=True,
        person="p-1",
        on_behalf_of="UBQ",
    )
    wrong = record(day(2)).position
    office.put("conduct.attribute", COUNCIL, day(9), **case, to=B, reason="nơi công tác cũ")
    other = partial(record, document=MINUTES, **mends(wrong))
    assert "Hội đồng TĐKT" in refusal(Refused, other, office)


@pytest.fixture
def meanwhile(monkeypatch):
    """Do something once, after a correction has read the ledger and before it records."""
    record, works = in_place.require_one_cluster_per_unit, []

    def later(*given, **named):
        while works:
            works.pop()()
        return record(*given, **named)

    monkeypatch.setattr(in_place, "require_one_cluster_per_unit", later)
    return works.append


def test_a_step_that_is_recorded_during_a_correction_is_decided_again_too(office, meanwhile):
    opened(office, A)
    wrong = forwarded(office)
    meanwhile(lambda: applied(office))
    forwarded(office, "Công văn 17/UBND-VP", **mends(wrong))
    assert office.card(A).past[2].facts.document.printed == "Công văn 17/UBND-VP"


def test_a_text_that_is_erased_during_a_correction_is_not_copied(office, meanwhile):
    sent, first = opened(office, A), cut(office).position
    order = {"council": "HD", "law": "Luật 91/2025", "document": PAPER, "approver": INSPECTOR}
    meanwhile(lambda: office.put("erasure.order", STANDING, positions=[first], **order))
    sheet(office, A, on=3, **mends(sent))
    assert office.stand.journal.at(office.card(A).past[-1].position).facts.reason is None


def test_after_the_lock_points_move_to_no_other_paper_or_body_and_no_row_is_dropped(office):
    def table(*units, **more):
        rows = [CUT | {"unit": unit} for unit in units]
        return office.put("cluster.adjust", STANDING, day(5), lines=rows, **C1, **FOR_HEAD, **more)

    third, other = UNITS[4], {"printed": "Biên bản khác"}
    for unit in (A, B, third):
        opened(office, unit)
    at = table(A, B).events[0].position
    locked(office)
    locked(office, B)
    for says, work in (
        (
            "đã dẫn",
            lambda: cut(office, points="9", source=other, documents=[PAPER, MINUTES], **mends(at)),
        ),
        ("đã dẫn", lambda: cut(office, third, source=other, **mends(at))),
        ("vẫn phải ghi thay", lambda: cut(office, third, on_behalf_of=UNITS[2], **mends(at))),
        ("không hề có", lambda: table(A, **mends(at, whole=True))),
    ):
        assert says in refusal(Refused, work, office)


def test_a_closed_season_locks_what_it_would_refuse(office):
    wrong = criteria(office)
    office.put("season.close", STANDING, season="2024", reason="xong", document=PAPER)
    assert "đã khóa" in refusal(
        NotAllowed, lambda: criteria(office, name="Khác", **mends(wrong)), office
    )


@pytest.mark.parametrize("unit", [A, B])
def test_an_objection_outlasts_a_correction(office, unit):
    opened(office, A)
    opened(office, B)
    wrong = cut(office).position
    office.put("event.object", member(HEAD_UNIT), entry=wrong, reason="không có")
    right = cut(office, unit, reason="thiếu.", **mends(wrong)).position
    assert [r.position for r in contested_entries(office.stand.ledger)] == [right]


def test_erasing_a_wrong_text_leaves_the_right_one(office):
    opened(office, A)
    wrong = cut(office, reason="ông X ốm").position
    cut(office, **mends(wrong))
    order = {"council": "HD", "law": "Luật 91/2025", "document": PAPER, "approver": INSPECTOR}
    office.put("erasure.order", STANDING, positions=[wrong], **order)
    assert office.card(A).past[-1].facts.reason == "thiếu"


def test_a_mended_cut_that_never_was_goes_without_the_wrong_one_coming_back(office):
    opened(office, A)
    take_back(office, cut(office, points="9", **mends(cut(office).position)).position)
    assert office.card(A).past[2:] == ()


def test_a_wrong_entry_that_counts_again_beside_the_right_one_is_a_finding(office):
    opened(office, A)
    receipt = cut(office, points="9", **mends(cut(office).position))
    take_back(office, receipt.events[0].position, "NOTHING")
    (says,) = impossible(office)
    assert "có hiệu lực trở lại" in says


# Restoring


def test_a_correction_is_undone_with_its_own_correction_but_not_under_a_later_total(office):
    opened(office, A)
    first = cut(office, points="9", **mends(cut(office).position))
    second = cut(office, points="10", **mends(first.position))
    locked(office)
    refusal(Refused, lambda: take_back(office, second.events[0].position), office)
    take_back(office, second.position + 1)
    take_back(office, first.events[0].position)
    assert [r.facts.after for r in office.card(A).past[2:]] == [8]


def test_an_agreement_is_not_restored_once_a_cut_in_its_total_is_void(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    void = take_back(office, office.card(A).past[-2].position)
    take_back(office, wrong)
    assert "tổng 947,50" in refusal(Refused, lambda: take_back(office, void.position), office)


def test_a_cut_is_not_restored_ahead_of_a_sheet_that_was_corrected_meanwhile(office):
    sent = opened(office, A)
    void = take_back(office, cut(office).position)
    sheet(office, A, on=3, **mends(sent))
    assert "đã được sửa" in refusal(Refused, lambda: take_back(office, void.position), office)


def test_an_agreement_is_not_restored_over_a_later_adjustment(office):
    office.agreed(A)
    void = take_back(office, office.card(A).past[-1].position)
    office.put("scorecard.adjust", HEAD, **CUT, **office.of(A))
    assert "chỉ Hội đồng còn" in refusal(Refused, lambda: take_back(office, void.position), office)


def test_a_deduction_is_not_restored_once_its_paper_cost_another_line(office):
    forwarded(office)
    opened(office, A)
    void = take_back(office, applied(office).position)
    again = applied(office, "I.2", "120").position
    assert f"số {again}" in refusal(Refused, lambda: take_back(office, void.position), office)


def test_a_cut_is_not_restored_under_a_total_that_was_agreed_without_it(office):
    opened(office, A)
    void = take_back(office, cut(office).position)
    locked(office)
    assert "tổng 835,50" in refusal(Refused, lambda: take_back(office, void.position), office)


def test_an_activity_is_restored_beside_an_unrelated_one(office):
    def held(title):
        return office.put("year.hold-activity", HEAD, title=title, took_part=[A], **C1).position

    void = take_back(office, held("Hội thao"))
    held("Hội diễn")
    assert take_back(office, void.position).facts.position == void.position


def impossible(office):
    found = findings_of_season(office.stand.ledger, "2024", valid_on=day(31)).findings
    return [f.says for f in found if f.finding == "IMPOSSIBLE_STREAM"]


def test_the_narrow_declaration_restores_all_the_same_and_that_is_a_finding(office):
    office.agreed(A)
    void = take_back(office, office.card(A).past[-1].position)
    office.put("scorecard.adjust", HEAD, **CUT, **office.of(A))
    assert impossible(office) == []
    take_back(office, void.position, "NOTHING")
    (says,) = impossible(office)
    assert "chỉ Hội đồng còn điều chỉnh được" in says


def test_a_card_that_is_locked_at_another_total_is_a_finding_but_not_a_corrected_one(office):
    opened(office, A)
    wrong = cut(office).position
    locked(office)
    cut(office, points="9", **mends(wrong))
    assert impossible(office) == []
    take_back(office, office.card(A).past[2].position, "DEPENDENT")
    (says,) = impossible(office)
    assert "cộng lại được 947,50" in says


def test_commands_without_a_key_are_three_acts_though_they_have_one_time(office):
    at = office.stand.journal.head()[1]
    with closing(open_ledger(office.stand.owner)) as owners:
        owners.today = office.stand.ledger.today
        stopped = replace(
            office, stand=replace(office.stand, ledger=owners.at_given_times(lambda: at))
        )
        sent = [sheet(stopped, unit).events[0] for unit in UNITS[:3]]
    assert {r.recorded_at for r in sent} == {at}
    take_back(office, sent[-1].position)
    assert [office.card(unit).stage for unit in UNITS[:3]] == ["SUBMITTED", "SUBMITTED", "EMPTY"]


@pytest.mark.parametrize("right", [{"code": "C3"}, {"from_day": day(2)}], ids=["code", "day"])
def test_a_mended_registration_is_undone(office, right):
    given = {"code": "C2", "name": "Cụm 2", "kind": "CUM", "council": "HD", "from_day": day(1)}
    establish = partial(office.put, "cluster.establish", CITY, document=PAPER, **given)
    wrong = establish().position
    take_back(office, establish(**right, **mends(wrong)).events[0].position)
    assert [r.position for r in standing(office.stand.journal.since(wrong - 1))] == [wrong]


def test_an_undone_correction_leaves_no_copy_of_a_flag(office):
    office.verified(A)
    office.granted(A)
    grant = office.stand.journal.at(office.stand.journal.head()[0])
    office.rated(A, "NOT_COMPLETED")
    given = {"level": grant.facts.level, **office.of(A)}
    office.put("award.close-review", STANDING, reason="đã xem", **given)
    before = standing(office.stand.journal.history(grant.stream))
    given |= {"outcome": "GRANTED", "document": MINUTES, **mends(grant.position)}
    take_back(office, office.put("award.decide", CITY, **given).events[0].position)
    assert standing(office.stand.journal.history(grant.stream)) == before


@pytest.mark.parametrize("command", [None, "sua"])
def test_a_carried_step_of_another_person_shows_the_act_that_recorded_it(office, command):
    wrong = opened(office, A)
    locked(office, by_the_head=True)
    events = sheet(office, A, on=3, command=command, **mends(wrong)).events
    shown = entry(office.stand.ledger, next(r.position for r in events if r.by == HEAD))
    assert shown.act == (events[0].position, events[-1].position)
