"""The terms that signals use, and what is at stake."""

from decimal import Decimal

import pytest

from ledger.aggregates.cluster import ClusterEstablished, MemberAdmitted, MemberLeft
from ledger.aggregates.dispute import DisagreementRaised
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.reprimand import ReprimandDocumentWithdrawn
from ledger.inspection.signals.catalogue import signals_in
from ledger.inspection.signals.record import season_record
from ledger.journal.journal import Cut
from ledger.journal.reckoning import ReckonedMemory, Reckoning
from ledger.kernel.events import EnteredInError
from ledger.rulebook.regulation import AwardRule, GradeRule, ScaleRule, ScoringSteps, regulation
from tests.inspection.signals.seasons import (
    FIRST,
    LAST,
    NOTICE_DAY,
    PAPER,
    REVIEW_DAY,
    STANDING,
    Played,
)
from tests.inspection.signals.whole_years import Year, leaf

REPRIMAND = {"printed": "Văn bản số 412/UBND-VP"}


def unit_a(season):
    return season.record().units["A"]


def ruled(**tables):
    rules = regulation()
    fields = {name: getattr(rules, name) for name in type(rules).model_fields}
    return type(rules)(**fields | {"id": "rieng"} | tables)


def moves(stake):
    """Return by unit the cells of a stake's table that differ."""
    return {
        row.unit: [" → ".join(cell) for cell in row.cells if cell[1:]] for row in stake.table.rows
    }


def stake(season, gained, unit="A"):
    record = season.record()
    return record.stakes.of_points(record.units[unit], Decimal(gained))


def test_only_valid_changes_since_the_last_self_score_count():
    season = Played(A="890")
    season.adjust("A", "7")
    season.send("A", "880")
    season.score("A", "0")
    kept = season.adjust("A", "3")
    season.on_card("A", EnteredInError(position=season.adjust("A", "9", "II")))
    unit = unit_a(season)
    assert ([c.position for c in unit.changes], unit.net_change, unit.total) == ([kept], 3, 883)


def test_first_points_are_no_change_where_units_do_not_score_themselves():
    season = Played(A="890")
    season.score("A", "-9", no_self_score=True)
    assert (unit_a(season).changes, unit_a(season).total) == ((), 881)


@pytest.mark.parametrize(("has_head", "net"), [(True, 0), (False, 4)])
def test_the_standing_body_judges_only_where_there_is_no_head(has_head, net):
    season = Played(ruled(scoring=ScoringSteps(review=has_head)), A="890")
    season.adjust("A", "4", by=STANDING)
    assert unit_a(season).net_change == net


def test_a_change_is_prompted_by_the_meeting_or_by_what_the_unit_said_on_that_line_before():
    season = Played(A="800", B="800")
    season.notify("A")
    season.adjust("A", "1")
    season.explain("A")
    season.adjust("A", "1")
    for unit in "BA":
        season.adjust("A", "1", "II")
        matter = {"raised_by": unit, "kind": "SCORE", "unit": "A", "criterion": "II"}
        season.add(f"dispute/2024/{unit}", DisagreementRaised(matter=matter))
    season.adjust("A", "1", "II")
    assert [c.is_prompted for c in unit_a(season).changes] == [False, True, False, False, True]
    assert [c.is_late for c in unit_a(season).changes] == [True, False, True, True, False]
    season.adjust("B", "1", layer="AGREED")
    assert season.record().units["B"].changes[0].is_prompted


def test_a_deduction_cites_a_reprimand_that_stands_and_is_not_judged():
    season = Played(A="890")
    season.forward("A", REPRIMAND)
    at = season.adjust("A", "-5", documents=[{"printed": "CV 412/UBND-VP"}])
    unit = unit_a(season)
    assert (unit.net_change, [(d.position, d.points) for d in unit.reprimands[0].deductions]) == (
        0,
        [(at, 5)],
    )
    withdrawn = ReprimandDocumentWithdrawn(
        code="412", withdrawn=REPRIMAND, units=["A"], document=PAPER
    )
    season.add("reprimand/2024/2024-11", withdrawn)
    assert (unit_a(season).net_change, unit_a(season).reprimands) == (-5, ())


def test_points_given_back_and_papers_of_others_are_no_deductions():
    season = Played(A="890")
    season.forward("A", REPRIMAND)
    season.adjust("A", "-5", documents=[REPRIMAND])
    season.adjust("A", "5")
    assert (unit_a(season).net_change, unit_a(season).reprimands[0].deductions) == (0, ())
    season = Played(A="890")
    season.forward("A", REPRIMAND, issued_by_district=False)
    assert unit_a(season).reprimands == ()


def test_a_unit_that_changed_its_cluster_counts_in_the_last():
    season = Played(A="890", B="880")
    season.add("cluster/C1", MemberLeft(unit="A", to_day=REVIEW_DAY, document=PAPER))
    assert stake(season, "100").level == "NONE"
    season.add(
        "cluster/C0",
        ClusterEstablished(name="Cụm 0", kind="CUM", council="HD", from_day=FIRST, document=PAPER),
    )
    season.add("cluster/C0", MemberAdmitted(unit="A", from_day=NOTICE_DAY, document=PAPER))
    assert {code: [*c.units] for code, c in season.whole().clusters.items()} == {
        "C0": ["A"],
        "C1": ["B"],
    }


@pytest.mark.parametrize(
    ("total", "gained", "level"),
    [
        ("900", "0.01", "AWARD"), ("900.01", "0.01", "NONE"), ("899.99", "-0.01", "AWARD"), ("899.98", "-0.01", "NONE"),
        ("880", "9.99", "NONE"), ("880", "10", "PLACE"), ("880", "10.01", "PLACE"), ("869", "-1", "PLACE"), ("869", "-0.99", "NONE"),
    ],
)  # fmt: skip
def test_thresholds_are_inclusive_and_equal_totals_share_a_rank(total, gained, level):
    assert stake(Played(A=total, B="870"), gained).level == level


def test_the_places_of_the_guidance_are_filled_from_the_top():
    season = Played(A="930", B="940", C="920", E="910", F="905")
    assert stake(season, "21").level == "PLACE"
    season.quotas(GOV_FLAG=1, CITY_FLAG=2)
    assert moves(stake(season, "11")) == {"A": ["930,00 → 919,00", "2 → 3"]}
    flag = moves(stake(season, "21"))
    assert (flag["A"][0], flag["A"][-1]) == ("930,00 → 909,00", "Cờ thi đua Thành phố → không")
    assert flag["E"] == ["4 → 3", "không → Cờ thi đua Thành phố"]
    assert moves(stake(season, "-11")) == {
        "A": ["930,00 → 941,00", "2 → 1", "Cờ thi đua Thành phố → Cờ thi đua Chính phủ"],
        "B": ["1 → 2", "Cờ thi đua Chính phủ → Cờ thi đua Thành phố"],
    }


def test_grades_shares_and_per_cent_come_from_the_regulation():
    rules = ruled(
        scale=ScaleRule(clause="1", total="CRITERIA"),
        awards=[
            AwardRule(clause="1", code="CO", name="Cờ", by_place=True, at_most={"share": "1/3"})
        ],
        grades=[GradeRule(clause="1", code="TOT", name="Loại tốt", threshold_percent="80")],
    )
    season = Played(rules, "120", A="110", B="105", C="96")
    assert moves(stake(season, "0.01", "C")) == {"C": ["96,00 → 95,99", "Loại tốt → không"]}
    assert [stake(season, gained).level for gained in ("4.99", "5")] == ["NONE", "AWARD"]


def test_a_tie_that_the_council_has_decided_against_a_unit_gives_it_no_place():
    season = Played(A="941", B="940")
    season.quotas(GOV_FLAG=1)
    tied = moves(stake(season, "1"))
    assert [tied[unit][-1].endswith("→ Cờ thi đua Chính phủ (ngang điểm)") for unit in "AB"] == [
        True,
        True,
    ]
    order = QuotaTieDecided.model_construct(cluster="C1", level="GOV_FLAG", units=("B", "A"))
    season.add("guidance/2024", order)
    assert moves(stake(season, "1")) == {
        "A": ["941,00 → 940,00", "Cờ thi đua Chính phủ → không"],
        "B": ["2 → 1", "không → Cờ thi đua Chính phủ"],
    }


def test_a_changed_figure_redoes_neither_other_clusters_nor_the_comparison_of_self_scores():
    year = Year(leaf("I", "50"), *(leaf(f"L{n}", "50") for n in range(9)))
    year.enter("A", *[41] * 10)
    year.enter("B", *[41] * 10, cluster="C2")
    year.score("B", "-1")
    memory = ReckonedMemory(year.position)

    def cached():
        read = Reckoning(year, year, Cut(year.position), memory)
        return {s.key: s for s in signals_in(read, season_record(read, "2024", LAST))}

    before = cached()
    year.score("A", "-1")
    memory.changes.append(["scorecard/2024/A"])
    after = cached()
    assert (*after.values(),) == year.signals()
    assert {key: signal is before.get(key) for key, signal in after.items()} == {
        "COPIED~A~B": True, "UNEXPLAINED~B": True, "UNEXPLAINED~A": False,
    }  # fmt: skip
