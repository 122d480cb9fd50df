"""Which acts are overrides, and which of those are strong (ADR 57)."""

from contextvars import copy_context
from datetime import date, datetime, timedelta

import pytest

from ledger.audit.signals.overriding import effects_of, is_strong
from ledger.audit.signals.query import signals
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.values import VIETNAM
from ledger.projections.versions import GRACE
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.inspecting.overrides import overrides_in
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PAPER,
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
    assert (override.over, override.links[0].rested.position) == ((COUNCIL.body,), decided)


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


def test_a_decision_that_is_typed_again_has_changed_nothing(desk):
    desk.void(desk.grant(STANDING, on_behalf_of="TP"))
    assert desk.listed() == ["OTHERS OUTCOME FINDING"]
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


def test_a_notice_given_on_paper_before_a_slip_did_not_rest_on_it(desk):
    for_head = {"by": STANDING, "on_behalf_of": HEAD.body, "represented": "HEAD", "source": MINUTES}
    ledger, wrong = desk.stand.ledger, desk.adjust("380", "37", **for_head)
    desk.notify(**for_head)
    corrected = desk.adjust("380", "379", **for_head, **instead_of(wrong))
    assert desk.listed() == ["OTHERS"]
    assert {s.key: s.strength for s in signals(ledger, "2024").signals}[f"CROSSED~{B}"] == "WEAK"
    assert desk.listed_if_late(corrected, LATER) == ["OTHERS OUTCOME"]

    on_its_day = {"recorded_at": datetime(2024, 12, 25, tzinfo=VIETNAM)}
    typed = [r.model_copy(update=on_its_day) for r in ledger.journal.since(wrong - 1)]
    [override] = overrides_in(ledger.reckoning(Cut(wrong - 1)).supposing(typed), "2024")
    assert not override.is_clerical


@pytest.mark.parametrize("in_place", [False, True])
def test_a_failed_ballot_that_is_entered_anew_is_strong(desk, in_place):
    failed = desk.vote(9)
    desk.vote(7, **instead_of(failed) if in_place else {})
    assert desk.listed() == ["ANEW FINDING"]


def test_a_paper_dated_before_the_decision_is_weak_for_fourteen_days(desk):
    desk.grant()
    late = desk.inspect(on=date(2024, 12, 21))
    assert desk.listed_if_late(late, GRACE) == ["BACKDATED"]
    assert desk.listed_if_late(late, LATER) == ["BACKDATED OUTCOME"]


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
    assert desk.listed_if_late(late, LATER) == ["BACKDATED OUTCOME"]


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
            ledger.kept.look()
            head = ledger.journal.head()[0]
            uncached = Reckoning(ledger.journal, ledger.regulations, Cut(head))
            fresh[head] = outcomes(uncached)
            for position in (*fresh, *reversed(fresh)):
                assert outcomes(ledger.reckoning().at(position)) == fresh[position]
                assert outcomes(ledger.reckoning()) == fresh[head]
            assert desk.listed() == desk.listed(uncached)

    copy_context().run(compare)
