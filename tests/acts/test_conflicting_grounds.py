"""An older paper overrules no later one in silence, and a verdict tells its conflicts (ADR 66)."""

from collections.abc import Callable, Sequence
from datetime import UTC, date, datetime
from types import SimpleNamespace
from typing import NamedTuple, get_args

import pytest

from ledger.aggregates.guidance import Guidance
from ledger.aggregates.scorecard import Layer
from ledger.journal.journal import Mandate
from ledger.kernel.events import STREAMS
from ledger.kernel.refusals import Conflict, Refused
from ledger.projections.cluster_result import award_history
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.ground_conflicts import ConflictCode, _conflict
from ledger.questions.reporting.feeds import feed
from tests.acts.conftest import (
    CITY,
    COUNCIL,
    CRITERIA,
    FIRST,
    HEAD,
    INSPECTORATE,
    PARTY,
    STANDING,
    UNITS,
    A,
    Office,
    lines,
    member,
)
from tests.acts.dated_papers import (
    CANCEL,
    CONFERENCE,
    GRANT,
    INSPECT,
    NOMINATE,
    PROSECUTE,
    TODAY,
    UNRATE,
    WITHDRAW,
    B,
    Entry,
    adjust,
    assess,
    certify,
    dec,
    deduct,
    determine,
    discipline,
    entry,
    figure,
    forward,
    graded,
    guide,
    open_findings,
    paper,
    rate,
    revise,
    void,
)
from tests.mistyping import correct

pytestmark = pytest.mark.slow
JANUARY, FEBRUARY, JUNE = (date(2025, month, 10) for month in (1, 2, 6))


@pytest.fixture
def office(stand):
    stand.ledger.today = lambda: TODAY
    return Office(stand)


def enter(office, *steps):
    """Put entries with their days, or take the office's steps for A; return the last receipt."""
    done = [step(office, A) if callable(step) else step[0].put(office, step[1]) for step in steps]
    return done[-1]


def refusal(office, one, day, kind=Refused):
    """Return the refusal of an entry, which its rehearsal gets as well."""
    with pytest.raises(kind) as rehearsed:
        one.rehearse(office, day)
    real = office.refused(kind, one.act, one.by, on=day, **one.fields(office, day))
    assert real.says == rehearsed.value.says
    return real


def noticed(office, one, day):
    """Return the notices of an entry, which its rehearsal gets as well."""
    rehearsed = one.rehearse(office, day).notices
    assert one.put(office, day).notices == rehearsed
    return rehearsed


def conflicts(office, season="2024"):
    """Return A's conflicts, on which the present, its position and the findings agree."""
    ledger = office.stand.ledger
    now = eligibility(ledger, season, A)
    assert eligibility(ledger, season, A, as_of=now.as_of.position).conflicts == now.conflicts
    found = [f for f in open_findings(ledger, season=season) if f.unit in {A, None}]
    assert sorted((f.finding, f.says) for f in found) == sorted(
        (c.code, c.says) for c in now.conflicts
    )
    return now.conflicts


def headline(office):
    return office.eligibility(A, "CITY_FLAG")[0]


RATED = rate("EXCELLENT"), dec(1)
LOWERED = revise("EXCELLENT", "COMPLETED"), dec(20)
RAISE = revise("COMPLETED", "GOOD")

# An impossible day


@pytest.mark.parametrize(("before", "older", "kind", "says"), [
    ([(GRANT, JANUARY), (CANCEL, FEBRUARY)], (GRANT, JANUARY), Refused, "đã được tặng"),
    ([RATED, LOWERED], (RAISE, dec(19)), Conflict, "xếp loại nay là «Hoàn thành xuất sắc"),
], ids=["grant", "rating"])  # fmt: skip
def test_a_paper_that_was_impossible_on_its_day_is_refused(office, before, older, kind, says):
    enter(office, Office.submitted, *before)
    refused = refusal(office, *older, kind=kind).says
    assert (f"ngày {older[1]:%d/%m/%Y}" in refused, says in refused) == (True, True)
    assert noticed(office, older[0], before[-1][1]) == conflicts(office) == ()


def test_an_older_cut_goes_in_before_the_later_one(office):
    enter(office, Office.reviewing, (adjust("70"), dec(16)), (adjust("60"), dec(15)))
    assert (office.card(A).figure("I.3", Layer.COUNCIL), conflicts(office)) == (70, ())


def test_an_older_guidance_goes_in_before_the_later_one(office):
    enter(office, Office.submitted, (guide(3), dec(16)), (guide(1), dec(15)))
    assert office.stand.ledger.state(Guidance, "2024").quotas["C1", "CITY_FLAG"] == 3
    assert conflicts(office) == ()


@pytest.mark.parametrize("steps", [
    [(guide(3), dec(16)), (guide(3), dec(2))],
    [(guide(3), dec(16)), (guide(1), None)],
    [(rate("GOOD", status="PROVISIONAL"), dec(16)), (rate("EXCELLENT", seen="GOOD"), dec(2))],
    [(rate("GOOD", status="PROVISIONAL"), dec(1)), (UNRATE, dec(16)), (rate("EXCELLENT"), dec(2))],
    [(assess("GOOD"), dec(16)),
     (entry("conduct.withdraw-replacement", COUNCIL, replacement="TD-G"), dec(17)),
     (assess("EXCELLENT"), dec(2))],
    [(adjust("70"), dec(16)), (adjust("60"), dec(16))],
], ids=["equal", "undated", "official", "cancelled", "withdrawn", "same day"])  # fmt: skip
def test_what_overrules_nothing_is_accepted_without_a_word(office, steps):
    enter(office, Office.reviewing, *steps[:-1])
    assert noticed(office, *steps[-1]) == conflicts(office) == ()


def test_an_older_reprimand_goes_in_at_its_day_without_a_conflict(office):
    forwarded = forward(paper(dec(1)), paper(dec(2))), dec(3)
    enter(office, Office.reviewing, forwarded, (deduct(1), dec(16)))
    notice, resized = noticed(office, deduct(0), dec(5))
    assert "tức không đổi điểm" in resized  # The points that the later paper states stay.
    assert ("đúng ngày 05/12/2024" in notice, conflicts(office)) == (True, ())


def test_replacing_an_entry_without_a_day_gets_only_a_notice(office):
    undated = enter(office, Office.submitted, (guide(3), None))
    assert guide(1).rehearse(office, TODAY).notices == ()
    [notice] = noticed(office, guide(1), dec(2))
    assert f"(sự kiện số {undated.position})" in notice
    assert conflicts(office) == ()


@pytest.mark.parametrize(("nth", "past", "same"), [(0, 17, 16), (1, 9, 10)])
def test_a_day_is_corrected_up_to_that_of_the_other_paper_but_not_past_it(office, nth, past, same):
    papers = (guide(1), dec(10)), (guide(3), dec(16))
    position = [enter(office, one).position for one in papers][nth]
    right = papers[nth][0].but(corrects={"position": position, "reason": "gõ nhầm"})
    assert "không thay được" in refusal(office, right, dec(past)).says
    right.put(office, dec(same))
    assert open_findings(office.stand.ledger) == []


# Conflicts that are accepted


class Case(NamedTuple):
    """The last of `steps` begins a conflict. `end` ends it; None voids the entry that it names."""

    steps: Sequence[tuple[Entry, date | None] | Callable]
    end: Entry | None = None
    season: str = "2024"


def recall(day):
    return entry("paper.recall", STANDING, document=paper(day), recall=paper(dec(30))), dec(30)


LEFT = entry("party-organisation.end-coverage", PARTY, to_day="2024-06-30"), None
JOINED = (
    entry("party-organisation.cover", PARTY, organisation=f"DB-{B}", from_day="2024-07-01"),
    None,
)
CERTIFIED = [LEFT, (rate("GOOD", B, status="PROVISIONAL"), dec(1)), (certify(B, A), dec(2))]
OFFICIAL = rate("EXCELLENT", B, seen="GOOD")
OPEN_NEXT = entry(
    "season.open", STANDING, code="2025", name="Năm thi đua 2025", kind="CALENDAR", council="HD",
    starts_on="2025-01-01", ends_on="2025-12-31", regulation="ha-dong-2024",
)  # fmt: skip
NEXT_YEAR = [(OPEN_NEXT, JANUARY), (rate("GOOD", season="2025", as_of=JUNE), JUNE)]
REPRIMANDED = [Office.reviewing, (forward(paper(dec(1))), dec(3))]
CASES = {
    "OUT_OF_ORDER": {
        "the council's line": Case(
            [Office.agreed, (determine("70"), dec(27)),
             (determine("10").but(document=paper(dec(26))), dec(28))], determine("70")),
        "a rating's document": Case([RATED, LOWERED, (RAISE.but(document=paper(dec(19))), dec(21))]),
        "a grant's document": Case([
            RATED, (GRANT, JANUARY), (CANCEL, FEBRUARY), (GRANT.but(document=paper(JANUARY)), TODAY)]),
        "a guidance's document": Case(
            [RATED, (guide(3), dec(16)), (guide(1).but(document=paper(dec(2))), TODAY)]),
    },
    "RATING_CONFLICT": {
        "certified though covered": Case(
            [Office.submitted, (rate("EXCELLENT", B), dec(1)), (certify(B, A), dec(2))]),
        "left before the rating": Case([Office.submitted, RATED, LEFT]),
        "joined before the rating": Case(
            [Office.submitted, LEFT, (rate("COMPLETED", B), dec(1)), JOINED], certify(B, A)),
        "certificate left out": Case(
            [Office.submitted, *CERTIFIED, (OFFICIAL.but(covers=[B]), dec(9))], certify(B, A)),
    },
    "RECALLED_GROUND": {
        "rating": Case([Office.submitted, RATED, recall(dec(1))], UNRATE),
        "reprimand": Case([*REPRIMANDED, (deduct(0), dec(5)), recall(dec(1))], WITHDRAW),
        "cited after its recall": Case(
            [Office.agreed, recall(dec(26)), (determine("70"), dec(26))], determine("70")),
    },
    "OTHER_YEAR": {
        "rating": Case([Office.submitted, (rate("GOOD", as_of="2025-01-01"), JANUARY)]),
        "dismissal": Case([RATED, (discipline(document=paper(date(2019, 5, 6))), dec(2))]),
    },
    "OPEN_FROM_EARLIER_YEAR": {
        "inspection": Case(
            [*NEXT_YEAR, (INSPECT, dec(2))], INSPECT.but(season="2025", opened_on=dec(2)), "2025"),
    },
}  # fmt: skip


def test_a_conflict_arises_on_the_vietnamese_day_of_its_entry():
    early_morning = datetime(2024, 12, 4, 23, tzinfo=UTC)
    event = SimpleNamespace(position=1, on=date(2024, 12, 5), recorded_at=early_morning)
    assert _conflict("RATING_CONFLICT", "", ("",), event).arose_on == date(2024, 12, 5)


def test_every_kind_of_conflict_has_a_case():
    assert {code for code in CASES if CASES[code]} == {*get_args(ConflictCode)}


@pytest.mark.parametrize(("code", "name"), [(code, name) for code in CASES for name in CASES[code]])
def test_a_conflict_is_told_everywhere_until_the_act_that_it_names(office, code, name):
    (*before, last), end, season = CASES[code][name]
    ledger, decision = office.stand.ledger, GRANT.but(season=season, level="CITY_MERIT")

    def fed(**asked):
        rows = feed(ledger, "eligibility", season=season, **asked).rows
        return {(row["conflicts"], row["conflicts_says"]) for row in rows if row["unit"] == A}

    enter(office, *before)
    assert conflicts(office, season) == ()
    calm, notices = ledger.journal.head()[0], noticed(office, *last)
    [conflict], begun = conflicts(office, season), ledger.journal.head()[0]
    assert conflict.code == code
    assert fed(after=calm) == {(code, conflict.says)}
    assert conflict.says in decision.rehearse(office).notices
    assert conflict.says in notices

    end = end or void(conflict.positions[0])
    assert end.act in conflict.ended_by
    assert conflict.says not in noticed(office, end, TODAY)
    grant = decision.rehearse(office)
    assert conflicts(office, season) == ()
    breaches = [True] if grant.events[0].facts.contradicts else []
    assert ["trái với kết quả xét" in says for says in grant.notices] == breaches
    assert fed(after=begun) == {(None, None)}
    assert fed(as_of=begun) == {(code, conflict.says)}
    assert eligibility(ledger, season, A, as_of=begun).conflicts == (conflict,)


def test_a_certificate_is_refused_for_a_unit_with_another_rating_of_its_own(office):
    enter(office, (rate("COMPLETED"), dec(1)), (rate("EXCELLENT", B), dec(1)))
    assert refusal(office, certify(B, A), dec(2)).errors[0].path == ("units", 0)
    enter(office, (revise("COMPLETED", "EXCELLENT"), dec(2)), (certify(B, A), dec(2)))


def test_a_move_typed_after_the_ratings_counts_once_both_named_acts_are_done(office):
    enter(office, Office.verified, RATED, (rate("COMPLETED", B), dec(1)), LEFT, JOINED)
    assert headline(office) == "ELIGIBLE"
    assert [c.ended_by for c in conflicts(office)] == [(void(0).act,), (certify(B, A).act,)]
    assert GRANT.put(office).notices == tuple(c.says for c in conflicts(office))
    enter(office, (void(conflicts(office)[0].positions[0]), None), (certify(B, A), dec(5)))
    assert (headline(office), conflicts(office)) == ("EXCLUDED", ())


@pytest.mark.parametrize(("last_day", "found"), [("2024-11-29", 1), ("2024-11-30", 0)])
def test_a_rating_is_of_the_units_covered_on_its_day(office, last_day, found):
    enter(office, RATED, (LEFT[0].but(to_day=last_day), None))
    assert len(conflicts(office)) == found


def test_an_official_rating_keeps_the_certified_units(office):
    enter(office, Office.verified, *CERTIFIED)
    assert noticed(office, OFFICIAL, dec(9)) == conflicts(office) == ()
    assert headline(office) == "ELIGIBLE"


@pytest.mark.parametrize("again", [revise("GOOD", "EXCELLENT"), rate("EXCELLENT", seen="GOOD")])
def test_the_evaluator_is_carried_over_unless_another_is_named(office, again):
    rate("GOOD", status="PROVISIONAL", evaluator="OTHER").put(office, dec(1))
    for other, evaluator in (
        ({}, "OTHER"),
        ({"rated_by": "Đảng ủy khối"}, None),
        ({"evaluator": "DISTRICT_PARTY_COMMITTEE"}, "DISTRICT_PARTY_COMMITTEE"),
    ):
        assert again.but(**other).rehearse(office, dec(2)).events[0].facts.evaluator == evaluator


def test_nothing_is_deducted_by_a_recalled_reprimand(office):
    recalled = enter(office, *REPRIMANDED, recall(dec(1)))
    assert f"(sự kiện số {recalled.position})" in refusal(office, deduct(0), dec(31)).says


def test_a_rating_is_of_its_year_and_conduct_also_of_the_next(office):
    office.stand.ledger.today = lambda: date(2026, 2, 1)
    old = {"from_day": "2023-01-01"}
    office.put("unit.register", STANDING, code="CU", name="Phường Cũ", **old)
    entry(
        "party-organisation.register",
        PARTY,
        code="DB-CU",
        name="Đảng bộ Cũ",
        managed_by="QU",
        **old,
    ).put(office)
    entry("party-organisation.cover", PARTY, organisation="DB-CU", unit="CU", **old).put(office)
    for day, rating, conduct in (
        (date(2023, 12, 31), 1, 1), (FIRST, 0, 0), (dec(31), 0, 0),
        (date(2025, 1, 1), 1, 0), (date(2025, 12, 31), 1, 0), (date(2026, 1, 1), 1, 1),
    ):  # fmt: skip
        both = rate("GOOD", "CU", as_of=day), discipline(document=paper(day))
        notices = [len(one.rehearse(office, TODAY).notices) for one in both]
        assert notices == [rating, conduct], day


@pytest.mark.parametrize("signs", [True, False])
def test_a_new_season_is_told_of_an_inspection_with_signs_until_it_is_concluded(office, signs):
    INSPECT.but(signs_of_violation=signs).put(office, dec(2))
    notices, seen = noticed(office, *NEXT_YEAR[0]), enter(office, NEXT_YEAR[1]).position
    assert len(notices) == signs
    assert notices == tuple(c.says for c in conflicts(office, "2025"))
    assert conflicts(office) == ()
    entry("conduct.conclude-inspection", INSPECTORATE, inspection="TT", outcome="CLEAN").put(office)
    assert conflicts(office, "2025") == ()
    rows = feed(office.stand.ledger, "eligibility", season="2025", after=seen).rows
    assert {row["conflicts"] for row in rows} == ({None} if signs else set())


# The verdict of a step's own day

FLAG = {"unit": A, "level": "CITY_FLAG"}
STEPS = (
    NOMINATE, entry("award.propose", COUNCIL), entry("award.propose-all", COUNCIL, lines=[FLAG]),
    GRANT, entry("award.decide-all", CITY, lines=[FLAG | {"outcome": "GRANTED"}]),
)  # fmt: skip
ELIGIBLE = [Office.verified, RATED, (CONFERENCE, dec(28))]


def on_awards(office):
    found = open_findings(office.stand.ledger, "AGAINST_RULES", "MOVED_AFTER_AWARD")
    return [f.finding for f in found]


@pytest.mark.parametrize("step", STEPS, ids=lambda step: step.act)
def test_a_step_goes_by_the_facts_that_had_happened_on_its_day(office, step):
    prosecuted = enter(office, *ELIGIBLE, (PROSECUTE, JUNE)).position
    for day in JUNE, None:
        assert [r.facts.contradicts for r in step.rehearse(office, day).events] == [True]
    (made,) = step.put(office, date(2025, 6, 9)).events
    assert (made.facts.verdict.headline, made.facts.contradicts) == ("ELIGIBLE", False)
    grants = step.by == CITY
    by_date = award_history(office.stand.ledger.reckoning(), "2024", A)
    flags = (r for r in by_date if "flagged" in r.topic)
    told = [(r.facts.decided, r.facts.because_of, r.on) for r in flags]
    assert told == [(made.position, prosecuted, JUNE)] * grants
    assert on_awards(office) == ["MOVED_AFTER_AWARD"] * grants
    assert headline(office) == "EXCLUDED"


def test_a_grade_goes_by_the_facts_that_had_happened_on_its_day(office):
    graded(office)
    entry("conduct.confirm-conditions", STANDING, season="2026").put(office)
    discipline("WARNING", season="2026").put(office, date(2026, 12, 20))
    line = {"unit": A, "grade": "XUAT-SAC"}
    for step in (
        entry("grade.decide", COUNCIL, **line),
        entry("grade.decide-all", COUNCIL, lines=[line]),
    ):
        for day, against in (date(2026, 12, 19), False), (date(2026, 12, 20), True), (None, True):
            [made] = step.but(season="2026").rehearse(office, day).events
            assert made.facts.contradicts is against


# One document


def issued_by(issuer):
    return paper(dec(1)) | {"number": "11201", "symbol": "QĐ", "issuer": issuer}


SHORT = [Office.reviewing, (forward(issued_by("UBND quận")), dec(3)), (deduct(0), dec(5))]
LONG = forward(issued_by("Ủy ban nhân dân quận"), batch="BS")


def test_a_reprimand_is_deducted_once_however_its_issuer_is_spelt(office):
    enter(office, *SHORT)
    [notice] = noticed(office, LONG, dec(6))
    assert "chỉ trừ điểm một lần" in notice
    assert refusal(office, deduct(0, "BS"), dec(7)).field == "document"
    assert noticed(office, forward(issued_by("HĐND quận"), batch="HD"), dec(6)) == ()
    deduct(0, "HD").put(office, dec(7))
    assert figure(office) == 65


def test_a_document_that_is_entered_twice_is_noticed(office):
    guide(3).but(document=issued_by("UBND quận")).put(office, dec(1))
    [notice] = noticed(office, guide(3).but(document=issued_by("Ủy ban nhân dân quận")), dec(1))
    assert notice.startswith("Văn bản này đã được ghi")


# What only an older release records


def stored(office, like, day, **facts):
    """Record an event with other facts, past the checks of its act; return its position."""
    kind, event = STREAMS[like.stream.partition("/")[0]], like.facts.model_copy(update=facts)
    under = Mandate(by=like.by, on=day, dated=True, regulation=like.regulation)
    return office.stand.journal.decide(kind, like.stream, lambda _: event, under=under).position


def test_a_stored_rating_that_lost_a_certified_unit_is_found_and_blocks_no_correction(office):
    certificate = enter(office, Office.verified, *CERTIFIED).position
    stored(office, OFFICIAL.rehearse(office, dec(9)).events[0], dec(9), covers=(B,))
    correct(office.stand.ledger, certificate, certified_by="Ban Thường vụ Quận ủy")
    assert (headline(office), [c.code for c in conflicts(office)]) == (
        "PENDING",
        ["RATING_CONFLICT"],
    )
    certify(B, A).put(office, dec(2))
    assert (headline(office), conflicts(office)) == ("ELIGIBLE", ())


@pytest.mark.parametrize(("day", "finding"), [(9, "MOVED_AFTER_AWARD"), (10, "AGAINST_RULES")])
def test_a_stored_grant_is_not_against_the_rules_for_a_later_fact(office, day, finding):
    prosecuted = enter(office, *ELIGIBLE, (PROSECUTE, JUNE)).position
    stored(office, GRANT.rehearse(office).events[0], date(2025, 6, day))
    assert on_awards(office) == [finding]
    correct(office.stand.ledger, prosecuted, person="x-2")
    assert on_awards(office) == [finding]


def test_a_stored_second_deduction_stays_and_blocks_no_correction(office):
    [first] = enter(office, *SHORT).events
    [batch], was = LONG.put(office, dec(6)).events, first.facts
    second = {"reprimand": batch.stream, "document": batch.facts.documents[0].document}
    stored(
        office, first, dec(7), before=was.after, after=was.after - 5, total=was.total - 5, **second
    )
    correct(office.stand.ledger, first.position, seen="75", reason="phê bình")
    assert office.card(A).figure("I.3", Layer.COUNCIL) == 65


@pytest.mark.parametrize(("day", "told"), [(4, 0), (5, 0), (6, 1)])
def test_criteria_entered_late_name_a_self_score_sent_after_them(office, day, told):
    send = entry("scorecard.submit", member(A), lines=lines())
    send.put(office, dec(day))
    renamed = [row | {"name": f"{row['name']} mới"} for row in CRITERIA]
    reissue = entry("criteria.issue", HEAD, group="CHUNG", criteria=renamed, bonus_inside=True)
    notices = reissue.put(office, dec(5)).notices
    assert sum("khi đó áp dụng bộ tiêu chí" in says for says in notices) == told
    assert len(open_findings(office.stand.ledger)) == told
    send.put(office, dec(6))
    assert not open_findings(office.stand.ledger)


@pytest.mark.parametrize(("day", "is_late"), [(8, True), (9, False)])
def test_a_paper_that_a_later_stage_refuses_is_told_the_way(office, day, is_late):
    send = entry("scorecard.submit", member(A), lines=lines())
    send.put(office, dec(6))
    opened = entry("scorecard.open-review", HEAD).put(office, dec(9)).position
    with pytest.raises(Refused) as refused:
        send.put(office, dec(day))
    way = refused.value.says.partition("ghi được văn bản này vào trước việc")[2]
    assert (f"(sự kiện số {opened})" in way) == is_late


def test_a_recall_for_many_units_is_told_in_a_few_notices(office):
    for unit in UNITS:
        rate("GOOD", unit).put(office, dec(1))
    spaced = {"printed": "QĐ 11201 - QĐ ngày 1 tháng 12 năm 2024"}
    recall = entry("paper.recall", CITY, document=spaced, recall=paper(dec(9)))
    *first, last = recall.put(office, dec(9)).notices
    assert (len(first), last[:10], len(open_findings(office.stand.ledger))) == (5, "Còn 2 điều", 7)


def test_a_grant_whose_day_is_corrected_past_a_prosecution_is_against_the_rules(office):
    enter(office, *ELIGIBLE, (PROSECUTE, JUNE))
    grant = GRANT.put(office, date(2025, 1, 10)).events[0]
    GRANT.but(corrects={"position": grant.position, "reason": "nhầm ngày"}).put(
        office, date(2025, 6, 20)
    )
    assert "AGAINST_RULES" in on_awards(office)


def test_an_official_rating_does_not_overrule_a_later_revision(office):
    rate("GOOD", status="PROVISIONAL").put(office, dec(1))
    revise("GOOD", "COMPLETED").put(office, dec(20))
    with pytest.raises(Conflict, match="10/12/2024"):
        rate("EXCELLENT", seen="COMPLETED").put(office, dec(10))
    rate("EXCELLENT", seen="GOOD").put(office, dec(10))
    ledger = office.stand.ledger
    ratings = [eligibility(ledger, "2024", A, valid_on=day).party_rating for day in (dec(10), None)]
    assert (ratings, conflicts(office)) == (["EXCELLENT", "COMPLETED"], ())
