"""A cluster's points for a unit that sent no self-score are the cluster's, wherever they stand."""

from datetime import date

import pytest

from ledger.aggregates.scorecard import Layer
from ledger.exports.documents.kinds import PaperKind
from ledger.kernel.refusals import Refused
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import DISTRICT, HEAD, PAPER, STANDING, UNITS
from tests.regulations.test_small_seasons import C1, card, paper, points, send, table
from tests.regulations.ward import SEASON, under
from tests.season.verifying import figures_add_up

RULES = """
id = "xa"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1", about = ["award", "score.self", "meeting.yearend"] }]
awards = [{ clause = "1", code = "NHAT", name = "Giải Nhất", by_place = true, places = 1 }]
"""
BARRING = """
[[conditions]]
clause = "1"
code = "KHONG-TU-CHAM"
name = "không tự chấm điểm"
fact = "NO_SELF_SCORE"
excludes = true
"""
A, B = UNITS[2:4]
CRITERIA = table(("1", "60", "SELF"), ("2", "40", "HEAD"))


def scored(stand, rules=RULES):
    """Record one table: A sent nothing and gets 93 points, B sent its own and gets 70."""
    ward = under(stand, rules, CRITERIA)
    send(ward, B, "50", "20")
    done = {"completed": True, "agreed": True, "at_conference": True}
    rows = [
        {"unit": A, "missing": "Quá hạn", "unsent": True, "first": points("55", "38"), **done},
        {"unit": B, "opened": True, **done},
    ]
    for row, given in zip(rows, ("38", "20"), strict=True):
        row["scores"] = [{"criterion": "2", "points": given}]
    rows += [{"unit": unit, "at_conference": True} for unit in UNITS if unit not in {A, B}]
    ward.put("cluster.adjust", HEAD, table=rows, documents=[PAPER], **C1)
    ward.put("cluster.verify-scores", STANDING, **C1)
    return ward


def decided(ward):
    given = {"outcome": "GRANTED", "level": "NHAT", "document": PAPER, **ward.of(A)}
    ward.put("award.nominate", HEAD, level="NHAT", meeting="TK1-C1", **ward.of(A))
    return ward.put("award.decide", DISTRICT, **given).events[0].facts


def test_the_unit_is_ranked_verified_and_rewarded_without_a_self_score(stand, office, at_desk):
    ward, ledger = scored(stand), stand.ledger
    assert (card(ward, A).own, card(ward, A).total_and_missing(Layer.COUNCIL)[0]) == ({}, 93)
    first = standings(ledger, SEASON, "C1").rows[0]
    assert (first.unit, first.rank, first.own, first.review, first.council) == (A, 1, None, 93, 93)
    explained = explanation(ledger, SEASON, A)
    assert {step.layer for line in explained.lines for step in line.steps} == {"REVIEW"}
    assert ([line.own for line in explained.lines], explained.way[0].layer) == (
        [None] * 2,
        "REVIEW",
    )
    (finding,) = (
        one
        for one in findings_of_cluster(ledger, SEASON, "C1").findings
        if one.finding == "NO_SELF_SCORE"
    )
    assert not finding.cured_by
    assert not decided(ward).contradicts
    figures_add_up(ledger, [card(ward, A).stream])

    for kind in (PaperKind.REVIEW_NOTICE, PaperKind.SUMMARY):
        assert "93,00" in paper(ward, kind)
    assert "Không gửi" in paper(ward, PaperKind.REVIEW_NOTICE)
    assert "55,00" in paper(ward, PaperKind.SCORE_SHEET, A)
    with pytest.raises(Refused, match="không có phiếu tự chấm"):
        paper(ward, PaperKind.SELF_SCORE, A)
    page = at_desk(STANDING.person).read(f"/seasons/{SEASON}/units/{A}/scorecard").main.text
    assert "Cụm, khối chấm, vì đơn vị không gửi" in page
    assert not any(says in page for says in ("Đơn vị tự chấm", "phiếu tự chấm", "đã đổi"))


def test_a_regulation_that_bars_units_without_a_self_score_still_bars_it(stand, office):
    assert decided(scored(stand, RULES + BARRING)).contradicts


def test_only_a_unit_recorded_as_having_sent_nothing_is_scored_in_its_place(stand, office):
    ward, given = under(stand, RULES, CRITERIA), {"lines": points("55", "38")}
    send(ward, B, "50", "20")
    for unit in (A, B):
        assert "chỉ chấm thay" in str(
            ward.refused(Refused, "scorecard.enter", HEAD, **given, **ward.of(unit))
        )
    both = {"unit": A, "missing": "Quá hạn", "first": given["lines"]}
    assert "vừa có" in str(
        ward.refused(Refused, "cluster.adjust", HEAD, table=[both], documents=[PAPER], **C1)
    )
    ward.put("scorecard.miss", HEAD, date(2026, 12, 1), reason="Quá hạn", **ward.of(A))
    sent, _ = ward.put("scorecard.enter", HEAD, **given, **ward.of(A)).events
    assert "chấm điểm đơn vị không gửi điểm tự chấm" in sent.facts.words()


def test_the_events_page_does_not_call_the_clusters_points_a_self_score(stand, office, at_desk):
    first = next(r for r in card(scored(stand), A).past if getattr(r.facts, "unsent", None))
    page = at_desk(STANDING.person).read(f"/events/{first.position}").main.text
    assert first.facts.short_label == "chấm điểm ban đầu"
    assert "Người chấm theo bộ tiêu chí" in page
    assert "Gửi điểm tự chấm" not in page


def test_points_given_in_a_units_place_are_named_when_its_default_is_void(stand, office):
    ward, missed = under(stand, RULES, CRITERIA), date(2026, 12, 1)
    notes = [
        ward.put("scorecard.miss", HEAD, missed, reason="Quá hạn", **ward.of(u)) for u in (A, B)
    ]
    given, _ = ward.put("scorecard.enter", HEAD, lines=points("55", "38"), **ward.of(A)).events
    send(ward, B, "50", "20")
    [named], own = (
        ward.put("event.declare-error", STANDING, position=one.position, reason="sai").notices
        for one in notes
    )
    assert f"(sự kiện số {given.position}" in named
    assert not own
