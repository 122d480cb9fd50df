"""Which acts are overrides, and which of those are strong."""

from contextvars import copy_context
from datetime import date, timedelta

import pytest

from ledger.inspection.signals.override_effects import effects_of
from ledger.inspection.signals.override_signals import is_strong
from ledger.inspection.signals.query import signals
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.projections.versions import GRACE
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.inspecting.overrides import overrides_in
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    DISTRICT,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    member,
    with_office,
)
from tests.conftest import built

B = UNITS[3]
CLUSTER = {"season": "2024", "cluster": "C1"}
MINUTES, OTHER = {"printed": "Biên bản số 1/BB"}, {"printed": "Biên bản số 2/BB"}
FOR_INSPECTORATE = {"on_behalf_of": "TTQ", "source": MINUTES}


@pytest.fixture(scope="module")
def template(postgres, template):
    """Two units have 947.50 points: A's are verified, B's reviewed."""

    def scored(stand):
        office = Office(stand)
        office.verified(A)
        office.reviewed(B)
        office.rated(A)

    return built(postgres, with_office(postgres, template), "to_override", scored)


class Desk(Office):
    def at(self, act, by, on=None, /, **given):
        return self.put(act, by, on, **given).events[0].position

    def void(self, position, by=STANDING):
        return self.at("event.declare-error", by, position=position, reason="nhầm", along="ACT")

    def inspect(self, by=INSPECTORATE, on=None, **more):
        usual = {"code": "TT", "body": "Thanh tra", "signs_of_violation": True, "document": PAPER}
        return self.at("conduct.open-inspection", by, on, **self.of(A) | usual | more)

    def adjust(self, seen, points, by=HEAD, **more):
        line = {"criterion": "I.1", "seen": seen, "points": points, "documents": [PAPER]}
        return self.at("scorecard.adjust", by, reason="rà soát", **self.of(B), **line, **more)

    def notify(self, by=HEAD, **more):
        self.put(
            "cluster.notify-results",
            by,
            units=[B],
            addressees=[{"kind": "UNIT", "code": B}],
            **CLUSTER | more,
        )

    def vote(self, members, **more):
        results = [{"unit": A, "in_favour": 6, "against": 1}]
        return self.at("award.record-ballot", STANDING, season="2024", level="CITY_FLAG", members=members,
                       present=members, results=results, document=PAPER, **more)  # fmt: skip

    def grant(self, by=CITY, **more):
        return self.at("award.decide", by, date(2024, 12, 22), outcome="GRANTED", level="CITY_FLAG",
                       document=PAPER, **self.of(A), **more)  # fmt: skip

    def listed(self, read=None):
        """Return each override's kind, followed by its effects if it is strong."""
        read, on = read or self.stand.ledger.reckoning(), self.stand.ledger.today()
        return [
            " ".join(
                (*o.kinds, *{e.kind: e for e in effects_of(read, o, on) if is_strong(read, o, on)})
            )
            for o in overrides_in(read, "2024")
        ]

    def listed_if_late(self, position, delay):
        """Return the same, had the acts from a position on come so long after the one before."""
        journal = self.stand.journal
        then = {"recorded_at": journal.at(position - 1).recorded_at + delay}
        late = [r.model_copy(update=then) for r in journal.since(position - 1)]
        return self.listed(self.stand.ledger.reckoning(Cut(position - 1)).supposing(late))


@pytest.fixture
def desk(stand):
    stand.ledger.today = lambda: date(2024, 12, 25)
    return Desk(stand)


def instead_of(position):
    return {"corrects": {"position": position, "reason": "gõ nhầm"}}


LATER = GRACE + timedelta(seconds=1)


def test_a_body_that_takes_back_its_own_act_in_time_overrides_nothing(desk):
    desk.void(desk.inspect(), INSPECTORATE)
    desk.adjust("380", "38")
    desk.adjust("38", "379")
    assert desk.listed() == []


@pytest.mark.parametrize(
    "typed", [{}, {"by": STANDING, **FOR_INSPECTORATE}], ids=["own", "entered"]
)
def test_voiding_another_bodys_act_is_strong_whoever_typed_it_until_it_is_restored(desk, typed):
    void = desk.void(desk.inspect(**typed))
    assert desk.listed() == ["OTHERS OUTCOME MATTER"]
    first = signals(desk.stand.ledger, "2024").signals[0]
    assert (first.key, first.units[0]) == (f"OVERRIDE~{void}", A)
    restored = desk.void(void)
    assert desk.listed_if_late(restored, GRACE) == ["OTHERS", "ANEW"]
    assert desk.listed_if_late(restored, LATER)[0] == "OTHERS OUTCOME MATTER"


def test_restoring_hides_nothing_if_a_decision_was_made_in_between(desk):
    void = desk.void(desk.inspect())
    desk.grant()
    desk.void(void)
    assert desk.listed()[0] == "OTHERS OUTCOME MATTER"


def test_a_body_that_restores_its_own_event_is_not_the_suspect(desk):
    desk.void(desk.void(desk.inspect()), INSPECTORATE)
    assert desk.listed() == ["OTHERS OUTCOME MATTER", "OTHERS"]


def test_a_passed_ballot_that_the_clerk_turns_is_over_the_council_and_names_the_decision(desk):
    desk.vote(7)
    decided = desk.grant()
    desk.vote(9)
    assert desk.listed() == ["ANEW OUTCOME"]
    [override] = overrides_in(desk.stand.ledger.reckoning(), "2024")
    assert (override.overridden_bodies, override.links[0].dependent.position) == (
        (COUNCIL.body,),
        decided,
    )


def test_typing_again_hides_nothing_if_a_decision_was_made_in_between(desk):
    desk.void(desk.inspect(STANDING, **FOR_INSPECTORATE))
    desk.grant()
    desk.inspect(STANDING, **FOR_INSPECTORATE)
    assert desk.listed()[0] == "OTHERS OUTCOME MATTER"


@pytest.mark.parametrize("voided", [False, True])
@pytest.mark.parametrize(
    ("source", "listed"),
    [(MINUTES, "OTHERS"), ({"printed": "BB số 01/BB"}, "OTHERS"), (OTHER, "OTHERS OUTCOME")],
)
def test_a_slip_is_mended_from_the_same_paper(desk, voided, source, listed):
    wrong = desk.inspect(STANDING, **FOR_INSPECTORATE)
    how = {} if voided and desk.void(wrong) else instead_of(wrong)
    desk.inspect(STANDING, signs_of_violation=False, **FOR_INSPECTORATE | how | {"source": source})
    assert desk.listed_if_late(wrong + 1, GRACE) == [listed]
    assert desk.listed_if_late(wrong + 1, LATER) == ["OTHERS OUTCOME"]


def test_an_override_that_is_typed_again_is_strong_only_once(desk):
    desk.notify()
    desk.void(desk.adjust("380", "300"), HEAD)
    desk.adjust("380", "300")
    assert desk.listed() == ["ANEW OUTCOME", "ANEW", "ANEW"]


def test_a_decision_that_is_typed_again_has_changed_nothing(desk):
    desk.void(desk.grant(STANDING, on_behalf_of="TP"))
    assert desk.listed() == ["OTHERS OUTCOME"]  # its other steps were only not recorded
    desk.grant(STANDING, on_behalf_of="TP")
    assert desk.listed() == ["OTHERS", "ANEW"]


@pytest.mark.parametrize(("day", "listed"), [(24, ["ANEW"]), (25, [])])
def test_a_deduction_after_the_notice_is_news_unless_it_is_dated_before(desk, day, listed):
    named = {
        "code": "D1",
        "document": MINUTES | {"date": "2024-12-19"},
        "kind": "PHE_BINH",
        "units": [B],
    }
    desk.put(
        "reprimand.forward",
        OFFICE,
        date(2024, 12, 20),
        season="2024",
        batch="2024-12",
        month="2024-12",
        documents=[named],
    )
    desk.notify()
    desk.put("scorecard.apply-reprimand", HEAD, date(2024, 12, day), batch="2024-12", document="D1",
             criterion="I.1", seen="380", points="378", **desk.of(B))  # fmt: skip
    assert desk.listed() == listed
    desk.adjust("378", "38")
    assert desk.listed() == [*listed, "ANEW OUTCOME"]


def test_a_chain_of_slips_after_the_notice_counts_by_what_is_left(desk):
    desk.notify()
    desk.adjust("380", "38")
    assert desk.listed() == ["ANEW OUTCOME"]
    desk.adjust("38", "37")
    desk.adjust("37", "379")
    assert desk.listed() == ["ANEW"] * 3
    desk.adjust("379", "300")
    assert desk.listed()[-1] == "ANEW OUTCOME"


def test_a_correction_after_the_notice_is_one_override_and_its_undoing_another(desk):
    wrong = desk.adjust("380", "300")
    desk.notify()
    corrected = desk.adjust("380", "379", **instead_of(wrong))
    assert desk.listed() == ["ANEW OUTCOME"]
    desk.void(corrected, HEAD)
    assert desk.listed() == ["ANEW"] * 2


def test_an_undone_correction_does_not_hide_that_a_units_own_sheet_is_replaced(desk):
    unit = UNITS[4]
    sheet = {"lines": lines(), **desk.of(unit)}
    typed = sheet | {"on_behalf_of": unit, "document": PAPER}
    first = desk.at("scorecard.submit", STANDING, **typed)
    desk.at("scorecard.submit", member(unit), **sheet)
    other = typed | {"document": OTHER}
    desk.void(desk.at("scorecard.submit", STANDING, **other, **instead_of(first)))
    before = desk.listed()
    desk.at("scorecard.submit", STANDING, **other)
    assert desk.listed() == [*before, "OTHERS"]


def test_a_slip_that_was_notified_is_strong_however_soon_it_is_corrected(desk):
    for_head = {"by": STANDING, "on_behalf_of": HEAD.body, "represented": "HEAD", "source": MINUTES}
    wrong = desk.adjust("380", "37", **for_head)
    desk.notify(**for_head)
    desk.adjust("380", "379", **for_head, **instead_of(wrong))
    assert desk.listed() == ["OTHERS OUTCOME"]


@pytest.mark.parametrize("in_place", [False, True])
def test_a_failed_ballot_that_is_entered_anew_is_strong(desk, in_place):
    failed = desk.vote(9)
    desk.vote(7, **instead_of(failed) if in_place else {})
    assert desk.listed() == ["ANEW FINDING"]


@pytest.mark.parametrize(
    ("has_quota", "listed"), [(False, "BACKDATED"), (True, "BACKDATED OUTCOME")]
)
def test_a_late_paper_that_reveals_a_breach_is_strong_only_if_it_moves_a_place(
    desk, has_quota, listed
):
    if has_quota:
        quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
        desk.put("guidance.issue", DISTRICT, date(2024, 12, 1), season="2024", quotas=quotas, document=PAPER)  # fmt: skip
    desk.grant()
    late = desk.inspect(on=date(2024, 12, 21))
    assert desk.listed_if_late(late, GRACE) == desk.listed_if_late(late, LATER) == [listed]


FOR_HEAD = {"by": STANDING, "on_behalf_of": HEAD.body, "source": MINUTES}


@pytest.mark.parametrize(("day", "listed"), [(19, ["LATE"]), (20, []), (21, [])])
def test_a_bodys_own_paper_overrides_only_a_notice_of_a_later_day(desk, day, listed):
    desk.notify(on=date(2024, 12, 20))
    desk.adjust("380", "379", on=date(2024, 12, day), **FOR_HEAD)
    assert desk.listed() == listed


@pytest.mark.parametrize(
    "again", [{}, {"on": date(2024, 12, 19), **FOR_HEAD}], ids=["own", "paper"]
)
def test_a_paper_that_overrides_nothing_does_not_free_its_line_from_the_notice(desk, again):
    desk.notify(on=date(2024, 12, 20))
    desk.adjust("380", "379", on=date(2024, 12, 20), **FOR_HEAD)
    desk.adjust("380" if again else "379", "378", **again)  # the points of its own day
    assert desk.listed() == ["LATE" if again else "ANEW"]


def test_a_bodys_own_paper_is_an_override_once_it_objects(desk):
    desk.notify(on=date(2024, 12, 20))
    entry = desk.adjust("380", "379", on=date(2024, 12, 21), **FOR_HEAD)
    desk.put("event.object", member(HEAD.body), entry=entry, reason="biên bản không ghi thế")
    assert desk.listed() == ["CONTESTED"]
    assert signals(desk.stand.ledger, "2024").signals[0].key == f"OVERRIDE~{entry}"


def test_a_leaving_is_backdated_by_its_act_even_if_its_day_is_still_ahead(desk):
    desk.grant()
    desk.put(
        "cluster.leave",
        CITY,
        date(2024, 12, 21),
        cluster="C1",
        unit=A,
        to_day="2024-12-29",
        document=PAPER,
    )
    assert desk.listed_if_late(desk.stand.journal.history("cluster/C1")[-1].position, LATER)[
        0
    ].startswith("BACKDATED OUTCOME")


def test_a_decision_also_went_by_what_the_rivals_got(desk):
    desk.grant()
    late = desk.at(
        "award.decide",
        CITY,
        date(2024, 12, 21),
        outcome="GRANTED",
        level="CITY_FLAG",
        document=PAPER,
        **desk.of(B),
    )
    assert desk.listed_if_late(late, LATER) == ["BACKDATED"]  # it takes nobody's place


def test_an_entry_cannot_be_backdated_unseen_by_correcting_it(desk):
    desk.grant()
    entry = desk.inspect(on=date(2024, 12, 23))
    assert desk.listed() == []
    desk.inspect(on=date(2024, 12, 21), **instead_of(entry))
    assert desk.listed() == ["BACKDATED"]


def test_an_entry_to_which_its_body_objects_is_strong(desk):
    entry = desk.inspect(STANDING, **FOR_INSPECTORATE)
    objection = desk.at("event.object", INSPECTORATE, entry=entry, reason="không có việc này")
    assert signals(desk.stand.ledger, "2024").signals[0].positions == (entry, objection)


def test_a_winners_name_may_be_spelt_better_but_not_become_another(desk):
    desk.grant()
    named = desk.stand.journal.history(f"unit/{A}")[0].position
    for name in (f"Phuờng {A}", "Xã Khác Hẳn"):
        desk.put("event.correct-name", STANDING, position=named, name=name, reason="viết sai")
    assert desk.listed() == ["ANEW", "ANEW OUTCOME"]


def test_a_name_that_is_changed_letter_by_letter_is_compared_with_that_of_the_decision(desk):
    desk.grant()
    named = desk.stand.journal.history(f"unit/{A}")[0].position
    for name in ("Phường AB01", "Phường ABCD"):
        desk.put("event.correct-name", STANDING, position=named, name=name, reason="viết sai")
    assert desk.listed() == ["ANEW", "ANEW OUTCOME"]


@pytest.mark.parametrize("stream", ["season/2024", "cluster/C1"])
def test_voiding_a_whole_season_or_cluster_is_strong(desk, stream):
    desk.void(desk.stand.journal.history(stream)[0].position)
    [listed] = desk.listed()
    assert "OUTCOME" in listed


def test_an_earlier_position_is_the_same_from_the_cache_as_read_afresh(desk):
    ledger, on = desk.stand.ledger, date(2024, 12, 25)

    def outcomes(read):
        return {u: h.outcome for u, h in cluster_outcomes(read, "2024", "C1", on).items()}

    def compare():
        fresh = {}
        for act in (desk.notify, lambda: desk.adjust("380", "38"), desk.inspect, desk.grant):
            act()
            ledger.cache.refresh()
            head = ledger.journal.head()[0]
            uncached = Reckoning(ledger.journal, ledger.regulations, Cut(head))
            fresh[head] = outcomes(uncached)
            for position in (*fresh, *reversed(fresh)):
                assert outcomes(ledger.reckoning().at(position)) == fresh[position]
                assert outcomes(ledger.reckoning()) == fresh[head]
            assert desk.listed() == desk.listed(uncached)

    copy_context().run(compare)


HEARD = {"season": "2024", "dispute": "YK"}


def bring_to_council(desk, kind="SCORE", **about):
    about |= {"criterion": "I.1"} if kind in {"SCORE", "CRITERION"} else {}
    desk.put(
        "dispute.raise", member(A), code="YK", kind=kind, unit=A, reason="sai", **CLUSTER, **about
    )
    desk.put("dispute.escalate", HEAD, reason="chưa xong", **HEARD)


def move(desk, points, votes):
    ballot = {"members": 8, "votes_for": votes, "votes_against": 8 - votes}
    desk.put("dispute.record-ballot", COUNCIL, ballot=ballot, motion={"points": points}, **HEARD)


def rule(desk, seen=None, points=None):
    line = {"unit": A, "criterion": "I.1", "seen": seen, "points": points}
    how = {"effects": [line]} if points else {"outcome": "ACCEPTED"}
    desk.put("dispute.decide", COUNCIL, document=PAPER, reasons="xét", **how, **HEARD)


@pytest.mark.parametrize(
    ("votes", "then", "overrides"),
    [(4, "370", 0), (3, "370", 0), (4, "390", 1), (5, "390", 1), (5, "370", 1)],
)
def test_only_another_motion_after_a_lost_vote_overrides_nothing(desk, votes, then, overrides):
    bring_to_council(desk)
    move(desk, "390", votes)
    move(desk, then, 6)
    assert len(desk.listed()) == overrides


def test_a_matter_that_is_sent_back_or_reopened_is_heard_anew(desk):
    bring_to_council(desk)
    for _ in range(2):
        move(desk, "390", 4)
        desk.put("dispute.send-back", COUNCIL, question="rõ hơn", due="2024-12-30", **HEARD)
        desk.put("dispute.escalate", HEAD, reason="đã rõ", **HEARD)
    move(desk, "390", 6)
    rule(desk, "380", "390")
    desk.put("dispute.reopen", member(A), reason="thêm", **HEARD)
    desk.put("dispute.escalate", HEAD, reason="xét lại", **HEARD)
    move(desk, "300", 6)
    rule(desk, "390", "300")
    assert desk.listed() == []


def rate_again(desk, seen, level):
    desk.put("party-rating.revise", PARTY, season="2024", organisation=f"DB-{A}", level=level,
             seen=seen, rated_by="Quận ủy", document=OTHER, reason="xét lại")  # fmt: skip


def test_a_referral_excuses_one_new_rating(desk):
    rate_again(desk, "EXCELLENT", "GOOD")
    desk.grant()
    bring_to_council(desk, "ELIGIBILITY")
    rule(desk)
    rate_again(desk, "GOOD", "EXCELLENT")
    assert desk.listed() == []
    rate_again(desk, "EXCELLENT", "GOOD")
    assert len(desk.listed()) == 1


@pytest.mark.parametrize("cause", ["STANDS", "AMENDED", "CANCELLED", "flag"])
def test_an_award_is_decided_anew_after_an_upheld_complaint_or_a_flag(desk, cause):
    granted, of = desk.grant(), {"season": "2024", "complaint": "KN", "document": PAPER}
    if cause == "flag":
        desk.inspect()
    else:
        desk.put("complaint.receive", member(B), code="KN", against=granted, known_on="2024-12-23",
                 document=PAPER, **desk.of(A))  # fmt: skip
        desk.put("complaint.accept", CITY, **of)
        found = "WRONG" if cause == "STANDS" else "RIGHT"
        desk.put("complaint.decide", CITY, found=found, effect=cause, reasons="xét", **of)
    award = {"level": "CITY_FLAG", "document": OTHER, "reason": "xét lại", **desk.of(A)}
    desk.put("award.cancel", CITY, ground="FRAUD", **award)
    desk.put("award.decide", CITY, outcome="REFUSED", **award)
    assert len(desk.listed()) == (cause == "STANDS")
    desk.put("award.decide", CITY, outcome="GRANTED", **award)
    assert len(desk.listed()) == 1 + (cause == "STANDS")


@pytest.mark.parametrize(("points", "overrides"), [("374", 0), ("374.01", 1), ("363", 1)])
def test_a_remainder_excuses_no_more_than_its_own_points(desk, points, overrides):
    first = desk.adjust("380", "370")
    desk.adjust("370", "364")
    desk.void(first, HEAD)
    desk.notify()
    desk.adjust("364", points)
    assert len(desk.listed()) == overrides


@pytest.mark.parametrize(("points", "overrides"), [("380", 0), ("380.01", 1)])
def test_the_council_returns_what_a_withdrawn_reprimand_had_cost(desk, points, overrides):
    def determine(seen, points, document):
        line = {"criterion": "I.1", "seen": seen, "points": points}
        desk.put(
            "scorecard.determine",
            COUNCIL,
            lines=[line],
            document=document,
            reason="xét",
            on="2024-12-24",
            **desk.of(A),
        )

    batch, paper = {"season": "2024", "batch": "2024-11"}, MINUTES | {"date": "2024-11-12"}
    sent = {"code": "VB", "document": paper, "kind": "PHE_BINH", "units": [A]}
    desk.put("reprimand.forward", OFFICE, month="2024-11", documents=[sent], **batch)
    determine("380", "375", paper)
    desk.put("reprimand.withdraw", OFFICE, code="VB", document=OTHER, reason="nhầm", **batch)
    determine("375", points, PAPER)
    assert len(desk.listed()) == overrides


def test_the_council_orders_a_tie_anew_once_after_its_decision_on_the_ranking(desk):
    def order(*units):
        desk.put(
            "guidance.decide-tie",
            COUNCIL,
            level="CITY_FLAG",
            units=units,
            document=PAPER,
            reason="xét",
            **CLUSTER,
        )

    quotas = [{"cluster": "C1", "level": "CITY_FLAG", "number": 1}]
    desk.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    order(B, A)
    bring_to_council(desk, "RANKING")
    rule(desk)
    order(A, B)
    assert desk.listed() == []
    order(B, A)
    assert len(desk.listed()) == 1


def test_a_notice_that_is_repeated_is_listed_unless_its_figures_or_an_addressee_are_new(desk):
    desk.notify()
    both = [{"kind": "UNIT", "code": B}, {"kind": "COUNCIL", "code": "HD"}]
    desk.put("cluster.notify-results", HEAD, units=[B], addressees=both, **CLUSTER)
    desk.adjust("380", "379")
    desk.notify()
    assert desk.listed() == ["ANEW"]
    desk.notify()
    assert desk.listed() == ["ANEW", "ANEW"]


@pytest.mark.parametrize(("flags", "in_the_end"), [(1, "ANEW OUTCOME"), (2, "ANEW")])
def test_moving_only_the_place_of_an_award_that_nobody_asked_for_is_weak(desk, flags, in_the_end):
    numbers = {"GOV_FLAG": 1, "CITY_FLAG": flags}
    quotas = [{"cluster": "C1", "level": level, "number": n} for level, n in numbers.items()]
    desk.put("guidance.issue", DISTRICT, season="2024", quotas=quotas, document=PAPER)
    desk.notify()
    desk.adjust("380", "379")
    assert desk.listed() == ["ANEW OUTCOME"]
    desk.grant()
    assert desk.listed() == [in_the_end]
