"""The laws of papers that are typed late (ADR 66), over shuffled orders and case by case."""

# ruff: noqa: S311 — seeded draws are no secrets

from collections import Counter
from dataclasses import replace
from datetime import date
from decimal import Decimal
from random import Random

import pytest

from bench.calls import counting
from ledger.aggregates.scorecard import (
    CardStage,
    Layer,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
)
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Conflict, NotAllowed, Refused, WrongStage
from ledger.projections.versions import is_inserted
from ledger.questions.answer import event_view
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.outcome_changes import outcome_changes
from ledger.questions.awarding.outcomes import replayed_year
from ledger.questions.inspecting.attribution import attribution
from ledger.questions.inspecting.history import history
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import (
    DEPUTY,
    HEAD,
    HEAD_UNIT,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    member,
    together,
)
from tests.acts.late_clerk import C1, SENT, B, Clerk, Paper, december, said_by
from tests.conftest import standing

REVIEW = Paper("review", december(2), {(A, "I.1"): "-10", (B, "I.2"): "-4"})
SMALL = Paper("deduction", december(3), {(A, "P.1"): "-2"}, "VB1")
SECOND = Paper("review", december(5), {(A, "I.1"): "-3"})
LARGE = Paper("deduction", december(9), {(A, "P.1"): "-5"}, "VB2")
MINUTES = Paper("preparatory", december(10), {(B, "II.1"): "2"})
PAPERS = [REVIEW, SMALL, SECOND, LARGE, MINUTES]


def drawn(rng, meeting):
    """Return consistent papers in the order of their days, which share some lines."""
    where = [(unit, line) for unit in (A, B) for line in ("I.1", "I.2", "II.1")]

    def cuts(many):
        return {at: -rng.randint(1, 9) for at in rng.sample(where, many)}

    *reviews, decided = rng.sample(range(3, 10), 4)
    papers = [
        Paper("review", december(2), cuts(3)),
        Paper("review", december(reviews[0]), cuts(2)),
        *(Paper("deduction", december(day), {(A, "P.1"): -day}, f"VB{day}") for day in reviews[1:]),
        Paper(meeting, december(10), cuts(2)),
        Paper("decision", december(rng.choice([decided, 14])), {(rng.choice([A, B]), "I.3"): -4}),
    ]
    return sorted(papers, key=lambda one: one.day)


def reported(ledger):
    """Return the open findings and the signals, without what names their events."""
    found = findings_of_season(ledger, "2024").findings
    open_ones = {(f.finding, f.unit) for f in found if not f.cured_on}
    return open_ones | {(s.signal, *s.units) for s in signals(ledger, "2024").signals}


def shape(clerk):
    """Return the cards' steps without their positions."""
    return [[(r.on, r.facts.words()) for r in clerk.card(unit).past] for unit in (A, B)]


def undo(office, receipt):
    first = receipt.events[0].position
    undone = office.put("event.declare-error", STANDING, position=first, along="ACT", reason="nhầm")
    assert not any("còn dựa vào" in says for says in undone.notices)


SHUFFLES = [
    pytest.param(seed, meeting, marks=[pytest.mark.resting] * (seed > 1))
    for seed in range(40)
    for meeting in ("preparatory", "conference")
]


@pytest.mark.parametrize(("seed", "meeting"), SHUFFLES)
def test_papers_in_any_order_give_each_day_its_own_lines_and_stage(office, seed, meeting):
    rng = Random(f"{seed}{meeting}")
    papers = drawn(rng, meeting)
    clerk, known = Clerk(office, papers), {}
    for one in rng.sample(papers, len(papers)):
        before = shape(clerk)
        receipt = clerk.type(one)  # law 1
        if any(map(is_inserted, receipt.events)) and rng.random() < 0.4:
            undo(office, receipt)
            assert shape(clerk) == before  # law 8
            receipt = clerk.type(one)
        assert not receipt.events[0].makes_room
        known[receipt.position] = clerk.points()
    for day in (SENT, *(one.day for one in papers)):
        points, stage = said_by(papers, day)
        assert clerk.points(day) == points  # law 2
        assert {clerk.card(unit, day).stage for unit in (A, B)} == {stage}
    assert {at: clerk.points(position=at) for at in known} == known  # law 3
    assert {"IMPOSSIBLE_STREAM", "OUT_OF_ORDER"}.isdisjoint(r[0] for r in reported(clerk.ledger))
    office.stand.check()


def typed(office, *papers, by=STANDING):
    clerk = Clerk(office, PAPERS)
    for one in papers:
        clerk.type(one, by)
    return clerk


def test_a_head_inserts_its_own_deduction_and_the_later_one_keeps_its_size(office):
    clerk = typed(office, REVIEW, LARGE, by=HEAD)
    receipt = clerk.type(SMALL, HEAD, command="k")
    assert [clerk.points(december(day))[A, "P.1"] for day in (2, 5, 9)] == [0, -2, -7]
    assert is_inserted(receipt.events[0])
    assert receipt.position == clerk.ledger.journal.head()[0]
    assert clerk.type(SMALL, HEAD, command="k").events == receipt.events
    assert not overrides_in(clerk.ledger.reckoning(), "2024")


def cut_of(office, day, seen, points, by=HEAD, **more):
    cited = Paper("review", december(day)).cited
    given = {"criterion": "I.1", "seen": seen, "points": points, "reason": f"thiếu {points}"}
    given |= {"documents": [cited], **office.of(A), **more}
    return office.put("scorecard.adjust", by, december(day), **given)


@pytest.mark.parametrize("late", [None, True])
def test_a_cut_goes_by_the_points_of_its_day_and_later_steps_keep_theirs(office, late):
    clerk = typed(office, REVIEW, SECOND, by=HEAD)
    with pytest.raises(Conflict, match="theo phiếu của ngày 03/12/2024"):
        cut_of(office, 3, "367", "360", late=late)
    cut_of(office, 3, "370", "360", late=late)
    assert [clerk.points(day)[A, "I.1"] for day in (SMALL.day, None)] == [360, 367]


def test_a_request_that_says_nothing_later_exists_is_refused_if_something_does(office):
    clerk = typed(office, REVIEW, LARGE, by=HEAD)
    before = shape(clerk)
    with pytest.raises(Refused, match="đã có việc của ngày muộn hơn"):
        cut_of(office, 3, "370", "360", late=False)
    assert shape(clerk) == before
    assert len(cut_of(office, 9, "370", "360", late=False).events) == 1


def notify(office, day):
    given = {"units": [A], "addressees": [{"kind": "UNIT", "code": A}], **C1}
    cited = Paper("notice", december(day)).cited
    return office.put("cluster.notify-results", HEAD, december(day), document=cited, **given)


def notified_total(clerk):
    [notice] = (r for r in clerk.card(A).past if type(r.facts) is ResultNotified)
    return notice.facts.total


def test_a_notice_typed_after_a_later_cut_states_the_total_of_its_day(office):
    clerk = typed(office, REVIEW, by=HEAD)
    cut_of(office, 19, "370", "360")
    notify(office, 13)
    assert notified_total(clerk) == Decimal("937.5")
    assert ("MOVED_AFTER_NOTICE", A) in reported(clerk.ledger)


@pytest.mark.parametrize(("typed_day", "true_day", "total"), [(12, 19, "937.5"), (19, 12, "927.5")])
def test_a_cut_whose_day_is_corrected_changes_sides_with_the_notice(
    office, typed_day, true_day, total
):
    clerk = typed(office, REVIEW)
    notify(office, 13)
    for_head = {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": SMALL.cited}
    wrong = cut_of(office, typed_day, "370", "360", STANDING, **for_head).events[0]
    corrects = {"position": wrong.position, "reason": "gõ nhầm ngày"}
    receipt = cut_of(office, true_day, "370", "360", STANDING, corrects=corrects, **for_head)
    assert notified_total(clerk) == Decimal(total)
    days = [r.on for r in clerk.card(A).past]
    assert days == sorted(days) == [r.on for r in sorted(clerk.card(A).past, key=lambda r: r.order)]
    [right] = (r for r in receipt.events if r.corrects and r.corrects.changes)
    assert (right.on, right.corrects.replaced) == (december(true_day), (wrong.position,))
    undo(office, receipt)
    assert december(typed_day) in {r.on for r in clerk.card(A).past}
    office.stand.check()


def test_a_deduction_moved_behind_another_starts_from_what_that_one_leaves(office):
    clerk = typed(office, REVIEW)
    at = clerk.type(SMALL).position
    clerk.type(LARGE)
    clerk.type(replace(SMALL, day=december(11)), corrects={"position": at, "reason": "nhầm ngày"})
    assert [clerk.points(december(day))[A, "P.1"] for day in (3, 9, 11)] == [0, -5, -7]
    office.stand.check()


def test_a_head_cannot_redate_a_cut_to_before_the_notice(office):
    typed(office, REVIEW, by=HEAD)
    notify(office, 13)
    corrects = {"position": cut_of(office, 19, "370", "360").position, "reason": "gõ nhầm ngày"}
    with pytest.raises(NotAllowed, match="Chỉ Thường trực"):
        cut_of(office, 12, "370", "360", corrects=corrects)


def test_a_head_cannot_move_a_cut_past_its_own_step_and_replay_the_deputys(office):
    typed(office, REVIEW, by=HEAD)
    corrects = {"position": cut_of(office, 3, "370", "360").position, "reason": "gõ nhầm"}
    cut_of(office, 10, "75", "70", criterion="I.3")
    cut_of(office, 15, "360", "355", DEPUTY)
    with pytest.raises(NotAllowed, match="Chỉ Thường trực"):
        cut_of(office, 12, "370", "356", corrects=corrects)


def test_a_later_deduction_that_states_its_points_keeps_them(office):
    clerk = typed(office, REVIEW)
    clerk.type(LARGE, amount=None, points="-5", seen="0")
    clerk.type(SMALL)
    assert [clerk.points(day)[A, "P.1"] for day in (SMALL.day, None)] == [-2, -5]
    assert clerk.card(A).past[-1].facts.intended_deduction == 3


def test_the_history_of_outcomes_tells_a_late_paper_as_its_authors_step(office):
    clerk = typed(office, REVIEW, LARGE)
    own = clerk.type(SMALL).events[0]
    year = replayed_year(clerk.ledger.reckoning(), "2024", "C1", clerk.ledger.today(), True)  # noqa: FBT003
    [step] = (step for step in year.histories[A].steps if step.events[0].on == SMALL.day)
    assert [r.position for r in step.events] == [own.position]
    assert (step.corrector, step.author) == (None, own.author)


@pytest.mark.parametrize(
    ("papers", "kind"), [([SECOND], ReviewOpened), ([SECOND, SMALL], ReviewCompleted)]
)
def test_the_units_history_keeps_a_step_that_a_late_paper_took(office, papers, kind):
    clerk = typed(office, *papers)
    [step] = (r for r in clerk.card(A).past if type(r.facts) is kind)
    assert step.makes_room == (SMALL in papers)  # an earlier late paper has moved it

    def shown():
        return {entry.position: entry for entry in history(clerk.ledger, "2024", A).entries}

    receipt = clerk.type(REVIEW)
    declaration = shown()[step.position].voided_by
    assert shown()[declaration].reason == f"Ghi muộn {REVIEW.cited['printed']}"
    undo(office, receipt)
    assert shown()[step.position].voided_by is None
    assert shown()[declaration].voided_by in shown()


def test_a_request_that_names_a_step_finds_its_copy(office):
    clerk = typed(office, REVIEW)
    at = clerk.type(LARGE).position
    clerk.type(SMALL)
    [copy] = (r.position for r in clerk.card(A).past if r.on == LARGE.day)
    raised = office.put(
        "dispute.raise", member(A), december(11), code="YK", kind="SCORE", unit=A, criterion="P.1",
        disputed=at, reason="trừ quá mức", **C1,
    )  # fmt: skip
    assert raised.events[0].facts.disputed == copy != at
    office.put("event.declare-error", STANDING, position=at, reason="nhầm")
    assert clerk.points()[A, "P.1"] == -2


def test_a_late_paper_is_corrected_and_stays_late(office):
    clerk = typed(office, REVIEW, LARGE)
    at = clerk.type(SMALL).events[0].position
    clerk.type(SMALL, amount=3, corrects={"position": at, "reason": "gõ nhầm"})
    assert [clerk.points(day)[A, "P.1"] for day in (SMALL.day, None)] == [-3, -8]
    assert [r.on for r in clerk.card(A).past if r.inserted_at] == [SMALL.day]


def test_a_late_deduction_falls_with_its_list(office):
    clerk = typed(office, REVIEW, LARGE)
    clerk.type(SMALL)
    [listed] = clerk.ledger.journal.history("reprimand/2024/2024-11-VB1")
    office.put(
        "event.declare-error", STANDING, position=listed.position, along="ACT", reason="nhầm"
    )
    assert SMALL.day not in {r.on for r in clerk.card(A).past}


@pytest.mark.parametrize("by", [HEAD, DEPUTY])
def test_no_head_changes_a_locked_card(office, by):
    clerk = typed(office, REVIEW, MINUTES, by=HEAD)
    before = shape(clerk)
    with pytest.raises(WrongStage, match="Chỉ Thường trực"):
        clerk.type(SMALL, by)
    assert shape(clerk) == before  # law 5


def test_a_deputy_goes_behind_the_heads_step_only_on_another_criterion(office):
    clerk = typed(office, REVIEW, LARGE, by=HEAD)
    with pytest.raises(NotAllowed, match="Chỉ Thường trực"):
        clerk.type(SMALL, DEPUTY)
    [appended] = cut_of(office, 3, "370", "360", DEPUTY).events
    assert not appended.inserted_at
    clerk.type(replace(SECOND, moves={(A, "I.2"): "-1"}))
    days = [r.on for r in clerk.card(A).past]
    assert days == sorted(days)
    office.stand.check()


def test_a_review_behind_the_minutes_shows_as_late_and_accuses_nobody(office):
    clerk = typed(office, SMALL, SECOND, LARGE, MINUTES)
    before = reported(clerk.ledger)
    receipt = clerk.type(REVIEW)
    assert "ghi muộn ngày" in str(attribution(event_view(receipt.events[0])))
    assert {one[0] for one in reported(clerk.ledger)} <= {one[0] for one in before}  # law 6
    view = scorecard(clerk.ledger, "2024", B)
    assert (view.totals.review, view.totals.agreed) == (Decimal("943.5"), Decimal("945.5"))


def test_a_late_review_is_named_for_the_award_that_its_cut_cost(office):
    deep = Paper("review", december(2), {(A, "I.1"): "-60", (B, "I.2"): "-4"})
    clerk = Clerk(office, [deep, MINUTES])
    office.rated(A)
    clerk.type(MINUTES)
    cut = next(r for r in clerk.type(deep).events if vars(r.facts).get("criterion") == "I.1")
    [changed] = (one for one in outcome_changes(clerk.ledger, "2024").units if one.unit == A)
    assert [at for act in changed.comparisons[0].deciding for at in act.decisive] == [cut.position]


def test_minutes_that_came_as_a_table_keep_their_figure(office):
    clerk = Clerk(office, [REVIEW, MINUTES])
    for one in clerk.papers:
        clerk.type(one)
    receipt = clerk.type(SMALL)
    assert [clerk.points(day)[A, "P.1"] for day in (SMALL.day, None)] == [-2, 0]
    assert any("vẫn là 0,00 điểm như đã thống nhất" in says for says in receipt.notices)
    assert clerk.card(A).past[-2].facts.by_meeting


def test_minutes_that_agree_nothing_still_move_the_total(office):
    clerk = typed(office, REVIEW)
    line = {"unit": A, "criterion": "I.2", "points": "118", "seen": "120", "reason": "thiếu"}
    table = [{"unit": unit, "at_conference": True} for unit in UNITS]
    given = {"lines": [line], "table": table, "documents": [MINUTES.cited]}
    office.put("cluster.adjust", HEAD, MINUTES.day, **C1, **given)
    clerk.type(SMALL)
    assert office.score(A)["figure"] == Decimal("933.5")


def test_a_changed_locked_total_is_told_and_listed_and_a_changed_award_is_flagged(office):
    clerk = Clerk(office, [REVIEW, MINUTES])
    for one in clerk.papers:
        clerk.type(one)
    office.rated(A)
    office.granted(A)
    receipt = clerk.type(SMALL, keep_agreed=False)
    assert any("đổi từ 937,50 thành 935,50" in says for says in receipt.notices)
    *_, listed = overrides_in(clerk.ledger.reckoning(), "2024")
    assert (listed.kinds, listed.is_only_late) == (("LATE",), False)
    assert "award.review-flagged.v1" in {r.topic for r in receipt.events}
    assert "ghi nhầm" not in repr(award_register(clerk.ledger, "2024"))


def test_a_paper_that_makes_a_later_one_impossible_is_refused_with_both(office):
    clerk = typed(office, REVIEW, LARGE)
    early = Paper("preparatory", december(4))
    with pytest.raises(Refused, match=r"ngày 04/12/2024 thì việc .* ngày 09/12/2024"):
        clerk.type(early)


def test_a_paper_before_the_self_score_is_refused(office):
    clerk = typed(office, REVIEW)
    with pytest.raises(Refused, match="đứng trước ngày 25/11/2024"):
        clerk.type(Paper("deduction", date(2024, 11, 24), SMALL.moves, "VB1"))


def test_two_insertions_at_once_leave_one_right_card(office):
    third = Paper("deduction", december(6), {(A, "P.1"): "-1"}, "VB3")
    clerk = typed(office, REVIEW, LARGE)
    receipts = together(lambda: clerk.type(SMALL), lambda: clerk.type(third))
    assert [is_inserted(one.events[0]) for one in receipts] == [True, True]
    assert [clerk.points(december(day))[A, "P.1"] for day in (3, 6, 9)] == [-2, -3, -8]
    assert clerk.card(A).stage is CardStage.REVIEWED
    assert clerk.card(A).total_and_missing(Layer.REVIEW)[0] == clerk.card(A).past[-1].facts.total
    office.stand.check()


def calls_with_later_events(postgres, template, many):
    """Return the calls for each of three late documents, and then for reading their scorecard."""
    with standing(postgres, template) as stand:
        office, spent = Office(stand), []
        at = office.of(A)

        def counted(work, *given, **named):
            with counting(counts := Counter()):
                work(*given, **named)
            spent.append(counts["calls"])

        def adjust(day, criterion, seen, points, **more):
            given = {"criterion": criterion, "seen": seen, "points": points, "reason": "minh chứng"}
            cited = Paper("review", december(day)).cited
            office.put(
                "scorecard.adjust", HEAD, december(day), documents=[cited], **at, **given | more
            )

        office.put("scorecard.submit", member(A), SENT, lines=lines(), **at)
        office.put("scorecard.open-review", HEAD, december(1), **at)
        for n in range(many):
            adjust(20, "I.1", 380 - n, 379 - n)
        for n in range(3):
            counted(adjust, 5 + n, "I.2", 120 - n, 119 - n)
        assert office.total(A, "review") == Decimal("944.50") - many
        counted(scorecard, stand.ledger, "2024", A, as_of=stand.journal.head()[0])
        counted(explanation, stand.ledger, "2024", A)
        counted(history, stand.ledger, "2024", A)
        counted(adjust, 21, "I.3", 75, 74)
        return spent


@pytest.mark.resting
def test_ten_times_the_later_events_cost_at_most_twelve_times_the_calls(postgres, template):
    _, few, many = (calls_with_later_events(postgres, template, n) for n in (1, 30, 300))
    assert [n / of for n, of in zip(many, few, strict=True) if n > 12 * of] == []
