"""After a correction in place, queries answer as if the entry had been typed rightly."""

import re
from datetime import date
from functools import partial

import pytest
from pydantic_core import to_jsonable_python

from ledger.audit.evidence.awards import case_of
from ledger.audit.evidence.card import card_of
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.documents.parts import Notes
from ledger.inspection.signals.query import signals
from ledger.projections.eligibility import build_unit_case, load_known_facts
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.outcome_changes import outcome_changes
from ledger.questions.disagreements.dispute import dispute, hearing_file
from ledger.questions.inspecting.attribution import objections_at, objections_to
from ledger.questions.inspecting.event_list import EventListFilter, whole_event_list
from ledger.questions.inspecting.history import history
from ledger.questions.inspecting.proxy_entries import acts_entered_for, contested_entries
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.explanation import explanation, historical_totals
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.questions.working_year.calendar import findings_of_season
from ledger.questions.working_year.year import year as year_of
from tests.acts.conftest import (
    CITY,
    HEAD_UNIT,
    PAPER,
    PARTY,
    STANDING,
    A,
    Office,
    lines,
    member,
)
from tests.acts.typed_year import B, TypedYear
from tests.conftest import standing
from tests.regulations.ward import under
from tests.season.verifying import shown

BY_PLACE = """
id = "theo-thu-hang"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "1000.00" }
clauses = [{ id = "1", cited = "Điều 1", about = ["award", "score"] }]
awards = [
  { clause = "1", code = "CO", name = "Cờ", granted_by = "CITY", by_place = true, places = 1 },
  { clause = "1", code = "BK", name = "Bằng khen", granted_by = "CITY", by_place = true, places = 1 },
]
"""
OF_RECORDING = {"as_of", "recorded_at", "version", "corrects", "proof", "correlation", "sha256"}
OF_RECORDING |= {"revisions"}
OF_FIGURES = {"findings", "awards", "year", "summary", f"card {A}", f"card {B}"}
TOLD = re.compile(r"[\d,]+ điểm \(sau khi sửa sai: ([^()]*)\)")


def read(year, places):
    """Return the answers of many queries, with the positions that the steps first had."""

    def plain(value):
        if isinstance(value, dict):
            return {name: plain(one) for name, one in value.items() if name not in OF_RECORDING}
        if isinstance(value, list):
            items = [*map(plain, value)]
            return sorted(items) if all(isinstance(one, int) for one in items) else items
        if isinstance(value, str):
            value = TOLD.sub(r"\1", re.sub(r"\b[0-9a-f]{12,}", "", value))
            return re.sub(r"(?<=số )\d+", lambda number: str(plain(int(number[0]))), value)
        return places.get(value, value)

    of = year.ledger, year.season
    drawing = DocumentBuilder(*of, lambda _: OfficeSettings())
    summary = drawing.paper(PaperRequest(PaperKind.SUMMARY, "C1"))
    answers = {
        "findings": findings_of_season(*of),
        "awards": award_register(*of),
        "signals": signals(*of),
        "year": year_of(*of, "C1"),
        "events": whole_event_list(*of, EventListFilter()),
        "without": what_if(
            of[0], Scenario(season=of[1], without=[year.entries["cut"][-1].position])
        ),
        "summary": repr([part for part in summary.parts if not isinstance(part, Notes)]),
        "dispute": "dispute" in year.entries and dispute(*of, "YK"),
    }
    for unit in (A, B):
        answers[f"card {unit}"] = scorecard(*of, unit)
        answers[f"history {unit}"] = history(*of, unit)
        answers[f"explanation {unit}"] = explanation(*of, unit)
        answers[f"way {unit}"] = historical_totals(
            of[0].journal.history(f"scorecard/{of[1]}/{unit}")
        )
    return plain(to_jsonable_python(answers))


@pytest.mark.parametrize(
    ("rules", "name", "right", "decided"),
    [
        (None, "cut", {"points": "112.5"}, False),
        (BY_PLACE, "cut", {"points": "112.5"}, False),
        (None, "cut", {"unit": B}, False),
        (None, "sheet", {"day": 3}, True),
        (BY_PLACE, "sheet", {"day": 3}, True),
        (None, "dispute", {"day": 23}, True),
    ],
    ids=["figure", "figure-by-place", "unit", "day", "day-by-place", "disagreement"],
)
@pytest.mark.rotates
def test_queries_answer_as_in_a_twin_that_was_typed_rightly(
    stand, postgres, template, rules, name, right, decided
):
    def played(stand, **other):
        year = TypedYear(under(stand, rules) if rules else Office(stand), **other).verified()
        return year.heard().granted(*[("CO", "BK")] if rules else ()) if decided else year

    year = played(stand)
    places = {r.position: r.stands_at for r in year.mend(name, **right).events}
    with standing(postgres, template) as other:
        twin = read(played(other, **{name: right}), places)
    for query, answer in read(year, places).items():
        if "unit" not in right or query in OF_FIGURES:  # a moved entry stays in its old history
            assert answer == twin[query], query
    assert not decided or hearing_file(year.ledger, year.season, "YK").reproduced
    stand.check()


def test_a_corrected_rating_does_not_overtake_a_later_one_of_the_same_unit(office):
    year, of = TypedYear(office), {"document": PAPER, "day": 2}
    rated = of | {"status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "2024-11-30"}
    year.put("", "party-rating.record", PARTY, organisation=f"DB-{B}", level="EXCELLENT", **rated)
    for name, unit in (("", A), ("covered", HEAD_UNIT)):
        year.put(
            name, "party-rating.certify-coverage", PARTY, organisation=f"DB-{B}", units=[unit],
            certified_by="Quận ủy", **of,
        )  # fmt: skip
    year.put("", "party-rating.record", PARTY, organisation=f"DB-{A}", level="GOOD", **rated)
    year.mend("covered", day=3)
    events = shown(year.ledger)
    with year.ledger.reading() as connection:
        ours = build_unit_case(
            load_known_facts(connection, "2024", [A]).facts_by_unit[A]
        ).facts.party_rating
    assert ours == case_of(events, office.of(A), card_of([])).rating == "GOOD"


def test_a_correction_without_effect_is_no_step_of_any_outcome(office):
    year = TypedYear(office).verified().granted()
    before = outcome_changes(year.ledger, "2024").units
    year.mend("sheet", day=3)
    assert outcome_changes(year.ledger, "2024").units == before != ()


def test_a_correction_that_moves_an_outcome_after_the_notice_is_its_correctors(office):
    year = TypedYear(office, cut={"points": "12"}).verified()
    year.mend("cut", points="112")
    (signal,) = (s for s in signals(year.ledger, "2024").signals if s.strength == "STRONG")
    assert signal.signal == "OVERRIDE"
    assert year.position("cut") in signal.positions
    _rating, act = outcome_changes(year.ledger, "2024").units[0].acts[-2:]
    (event,) = act.events
    assert (event.author.body, act.total_after - act.total_before) == ("PNV", 100)
    assert event.says.startswith("Sửa sai (12 thành 112)")


def test_a_signal_quotes_the_points_that_a_later_correction_has_left(office):
    def told():
        (signal,) = (
            s for s in signals(office.stand.ledger, "2024").signals if s.signal == "CROSSED"
        )
        return signal.points, "từ 888,50 lên 902,50" in signal.says

    def for_head(act, **given):
        office.put(act, STANDING, on_behalf_of=HEAD_UNIT, source=PAPER, **given)

    typed = {"on_behalf_of": A, "source": PAPER, **office.of(A)}
    sent = office.put(
        "scorecard.submit", STANDING, lines=lines(**{"I.1": "340", "I.3": "56"}), **typed
    )
    for_head("cluster.complete-reviews", season="2024", cluster="C1", opening=True)
    for_head(
        "cluster.notify-results",
        addressees=[{"kind": "UNIT", "code": A}],
        units=[A],
        season="2024",
        cluster="C1",
    )
    given = {"criterion": "I.3", "reason": "đối chiếu", "documents": [PAPER], **office.of(A)}
    for_head("scorecard.adjust", points="70", seen="56", meeting=office.prepared(), **given)
    for_head("cluster.agree-scores", season="2024", cluster="C1", meeting="TB", cards=[{"unit": A}])
    assert told() == (14, True)
    office.put(
        "scorecard.submit", STANDING, lines=lines(**{"I.1": "340", "I.3": "66"}), **typed,
        corrects={"position": sent.events[0].position, "reason": "gõ nhầm", "keep_stated": False},
    )  # fmt: skip
    assert told() == (4, False)


def test_a_self_score_mended_before_the_notice_was_not_sent_again(office):
    year = TypedYear(office)
    year.entered("sheet", "scorecard.submit", A, day=2, unit=A, lines=lines(I_1="38"))
    year.mend("sheet", lines=lines())
    assert signals(year.ledger, "2024").signals == ()


def test_an_undone_correction_leaves_only_its_own_entry_in_the_history(office):
    year = TypedYear(office).verified()
    before = history(year.ledger, "2024", A)
    first = year.mend("cut", points="113").events[0].position
    assert history(year.ledger, "2024", A, as_of=first - 1) == before
    office.put("event.declare-error", STANDING, position=first, reason="nhầm", along="ACT")
    after = history(year.ledger, "2024", A).entries
    void, declared = (one for one in after if one not in before.entries)
    assert (void.after, void.voided_by, len(after)) == (
        113,
        declared.position,
        len(before.entries) + 2,
    )


@pytest.mark.resting
def test_an_objection_follows_a_carried_entry_and_a_correction_is_an_entry_of_its_own(office):
    year = TypedYear(office).verified()
    ledger = year.ledger
    office.put("event.object", member(HEAD_UNIT), entry=year.position("cut"), reason="sai")
    before = [
        (a.event.order[0], a.other_event_count, a.is_contested)
        for a in acts_entered_for(ledger, HEAD_UNIT)
    ]
    year.mend("sheet", day=3)
    assert [
        (a.event.order[0], a.other_event_count, a.is_contested)
        for a in acts_entered_for(ledger, HEAD_UNIT)
    ] == before
    assert [r.position for r in contested_entries(ledger)] == [year.position("cut")]
    assert len(objections_to(objections_at(ledger), {year.position("cut")})) == 1
    year.mend("cut", points="113")
    year.mend("sheet", day=4)
    latest = acts_entered_for(ledger, HEAD_UNIT)[0]
    assert (latest.event.corrects.locked, latest.is_contested) == (True, False)
    assert [r.position for r in contested_entries(ledger)] == [latest.event.position]
    office.put("event.object", member(HEAD_UNIT), entry=latest.event.position, reason="vẫn sai")
    assert [r.position for r in contested_entries(ledger)] == [year.position("cut")]


def test_the_feed_of_changes_tells_a_replacement_from_a_new_act(office):
    year = TypedYear(office).reviewed()

    def rows():
        present = (row for row in feed(year.ledger, "changes").rows if row["to_points"])
        return [(row["to_points"], row["replaces"], row["corrected_by"]) for row in present]

    assert rows() == [("112.00", None, None)]
    first = year.position("cut")
    year.mend("sheet", lines=lines(I_1="379"))
    assert rows() == [("112.00", first, None)]
    carried = year.position("cut")
    year.mend("cut", points="113")
    assert rows() == [("113.00", carried, "PNV")]


def test_an_entry_outside_seasons_is_corrected_under_the_regulation_that_it_had(stand):
    ward = under(stand, BY_PLACE, None)
    given = {"code": "C2", "name": "Cụm 2", "kind": "CUM", "council": "HD", "document": PAPER}
    establish = partial(ward.put, "cluster.establish", CITY, **given)
    (wrong,) = establish(from_day=date(2026, 12, 1)).events
    since = {"regulation": "sau-2025-07", "from_day": date(2026, 11, 1)}
    ward.put("season.adopt-regulation", STANDING, season="2026", document=PAPER, **since)
    corrects = {"position": wrong.position, "reason": "gõ nhầm"}
    right = establish(from_day=date(2026, 12, 2), corrects=corrects).events[-1]
    assert (right.regulation, right.clause) == ("theo-thu-hang", wrong.clause)
