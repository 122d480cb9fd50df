"""The one answer on a unit: in a commune's year, and in generated clusters."""

import re
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import partial
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest

from ledger import public, rulebook
from ledger.aggregates.award import Award
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.projections.cluster_result import ClusterResult, MemberResult
from ledger.projections.rosters import MemberPlace
from ledger.questions.awarding.obstacles import Contender
from ledger.rulebook.case import Discipline, Facts, Inspection, Shortcoming
from ledger.rulebook.placing import Entrant
from ledger.rulebook.regulation import from_text, regulation
from tests import tan_khe
from tests.conftest import standing
from tests.season.answers import answers_hold, obstacles_decide
from tests.season.statements import deciding_steps_decided, paper_rows
from tests.tan_khe import SEASON

EXAMPLES = sorted((Path(rulebook.__file__).parent / "examples").glob("*.toml"))
RULES = [regulation(), from_text(tan_khe.RULES), *(from_text(f.read_text()) for f in EXAMPLES)]


@pytest.fixture(scope="module")
def commune(postgres, template):
    with standing(postgres, tan_khe.year(postgres, template)) as stand:
        yield stand


def on_paper(stand, kind, unit):
    drawing = DocumentBuilder(stand.ledger, SEASON, lambda _: OfficeSettings())
    return repr(drawing.paper(PaperRequest(kind, unit)).parts)


def test_a_reprimand_costs_the_flag_by_half_a_point(commune):
    answer = public.unit_result(commune.ledger, SEASON, "TK1")
    assert (
        answer.says
        == "được tặng Giấy khen; không được Cờ thi đua vì kém suất cuối 0,50 điểm (THCSTK)"
    )
    assert (answer.award, answer.granted, answer.taken_by) == ("GK", True, "THCSTK")
    assert [(one.needed, one.clauses) for one in answer.obstacles] == [(Decimal("95.01"), ("5",))]
    causes = {step.claim.total: step for step in answer.steps if step.decisive}
    step = causes[Decimal("96.5")]
    assert "214/UBND-VP" in step.says
    assert re.match(
        r"Nếu không có việc này – điểm: \S+ → 96,50;.*có suất: [^;]*→ Cờ thi đua", step.claim.says
    )
    for kind in (PaperKind.RESULT_STATEMENT, PaperKind.SCORE_SHEET):
        assert "214/UBND-VP" in on_paper(commune, kind, "TK1")
    for cut in ({"as_of": step.event.position - 1}, {"valid_on": date(2023, 12, 1)}):
        assert public.unit_result(commune.ledger, SEASON, "TK1", **cut).award == "CO"


def test_a_missed_threshold_is_not_told_as_a_quota(commune):
    answer = public.unit_result(commune.ledger, SEASON, "HA")
    assert answer.says == "không được Giấy khen vì thiếu 0,50 điểm so với mốc 85"
    assert answer.taken_by is None


def test_a_bar_promises_no_award_without_it_and_is_not_on_the_paper_of_the_rival(commune):
    barred, rival = (public.unit_result(commune.ledger, SEASON, u) for u in ("DONG", "TRUNG"))
    assert [(one.kind, one.clauses) for one in barred.obstacles] == [("RATING", ("6",))]
    assert (barred.wanted, barred.remarks) == ("GK", ("Không được đề nghị khen thưởng",))
    assert "DONG" in [step.rival for step in rival.steps]
    assert "Hoàn thành nhiệm vụ" not in on_paper(commune, PaperKind.RESULT_STATEMENT, "TRUNG")


def test_a_decision_against_the_places_is_told_to_both_units(postgres, template):
    with standing(postgres, tan_khe.year(postgres, template, decided=False)) as stand:
        tan_khe.decide(stand, {"TK1": "CO"})
        passed, holder = (public.unit_result(stand.ledger, SEASON, u) for u in ("THCSTK", "TK1"))
        assert (passed.otherwise, passed.award, passed.taken_by) == (True, None, "TK1")
        assert (
            holder.says
            == "được tặng Cờ thi đua, nhưng theo số liệu hiện có thì kém suất cuối 0,50 điểm (THCSTK)"
        )
        for block in tan_khe.BLOCKS:
            answers_hold(SEASON, block, stand)


@pytest.mark.resting
def test_a_rival_s_raise_and_a_cut_after_which_the_unit_kept_its_place_are_named_only_conditionally(
    postgres, template
):
    with standing(postgres, tan_khe.year(postgres, template, decided=False)) as stand:
        deciding_steps_decided(SEASON, "TRUONG", stand)
        for unit, seen, points in (("THCSTK", "0", "-0.25"), ("TK1", "-2", "-1.6")):
            tan_khe.enter(
                stand, "scorecard.determine", "12-19", "HD", unit=unit, reason="xét lại",
                lines=[{"criterion": tan_khe.TARIFF_LINE, "seen": seen, "points": points}],
                document=tan_khe.paper("Quyết định", "9/QĐ-HĐ", "12-19"),
            )  # fmt: skip
        answer = public.unit_result(stand.ledger, SEASON, "THCSTK")
        assert [one.needed for one in answer.obstacles] == [Decimal("94.91")]
        assert [step.rival for step in answer.steps if step.decisive] == [None, None, "TK1"]
        deciding_steps_decided(SEASON, "TRUONG", stand)
        rows = paper_rows(stand.ledger, SEASON, "THCSTK")
        assert not any("mất suất" in text for _, text, _ in rows)
        *_, row = (row for row in rows if "Nếu không có việc này – điểm" in row[1])
        assert row[0].startswith("19/12/")
        assert "xét lại" not in row[1]


def test_the_paper_tells_a_withdrawal_and_that_it_was_entered_after_the_grant(postgres, template):
    with standing(postgres, tan_khe.year(postgres, template)) as stand:
        tan_khe.enter(
            stand, "reprimand.withdraw", "12-20", batch=f"{SEASON}-06", code="VB214",
            document=tan_khe.paper("Công văn", "500/UBND-VP", "12-20"), reason="ban hành nhầm",
        )  # fmt: skip
        [says] = (text for _, text, _ in paper_rows(stand.ledger, SEASON, "TK1") if "500/" in text)
        assert says.startswith("Thu hồi")
        assert f"vào sổ sau khi đã có quyết định ngày 25/12/{SEASON}" in says


def generated(rules, rng):
    scale = rules.scale.total if isinstance(rules.scale.total, Decimal) else Decimal(100)

    def member(unit):
        points = scale * rng.choice([70, 84, 85, 89, 90, 90, 95, 95, 100]) / 100
        facts = Facts(
            "", points, rng.choice(["EXCELLENT"] * 4 + ["GOOD", "COMPLETED", None]), scale=scale,
            shortcomings=(Shortcoming("LIMITATION"),) * rng.choice([0] * 6 + [1, 2]),
            inspections=(Inspection(signs_of_violation=True, status="OPEN"),) * (rng.random() < 0.1),
            disciplines=(Discipline(leader=True, form="SUSPENSION", chief=True),) * (rng.random() < 0.1),
            zero=rng.random() < 0.1,
        )  # fmt: skip
        entrant = Entrant(unit, facts, ranks_by=points)
        return SimpleNamespace(unit=unit, entrant=entrant, award=Award(stream=f"award/S/{unit}"))

    units = {unit: member(unit) for unit in "ABCDEFG"}
    quotas = {("C", code): rng.randrange(3) for code in rules.requestable if rng.random() < 0.6}
    quotas |= {("C", a.code): 1 for a in rules.awards if a.at_discretion and len(quotas) > 1}
    ties = {("C", code): [*units] for code in rules.requestable if rng.random() < 0.3}
    return ClusterResult(
        cluster="C", rules=rules, guidance=SimpleNamespace(quotas=quotas, ties=ties),
        members=[MemberPlace(unit, None) for unit in units], units=units,
    )  # fmt: skip


@pytest.mark.parametrize("rules", RULES, ids=lambda rules: rules.id)
def test_obstacles_are_all_unmet_conditions_or_else_the_gap_to_a_place(rules):
    tried = 0
    for seed in range(15):
        result = generated(rules, rng := Random(seed))  # noqa: S311 — seeded
        if seed >= 10:
            result = replace(result, ceilings={code: rng.randrange(3) for code in rules.rank})
        for unit in result.units:
            own = Contender(result, unit)
            is_tied = any(unit in places.contending for places in own.placing.awards.values())
            if not is_tied and (wanted := own.next_rung(own.sure_rung)):
                obstacles_decide(result, unit, wanted, own.obstacles(wanted))
                tried += 1
    assert tried > 20


@pytest.mark.parametrize("limit", ["places = 2", 'at_most = { share = "1/2" }'])
@pytest.mark.parametrize(
    ("before", "nominees", "inside"),
    [
        (["NOMINATED"], {}, "AB"),
        (["NOMINATED"], {"A": "GK"}, ""),
        (["NOMINATED"], {"B": "CO"}, "AB"),
        (["NOMINATED"], dict.fromkeys("ABC", "CO"), "AB"),
        ([], {"A": "GK"}, "AB"),
    ],
)
def test_a_regulations_own_number_counts_in_full_unless_nobody_asked(
    limit, before, nominees, inside
):
    text = tan_khe.RULES.replace("places = 2", 'places = 2, before = ["NOMINATED"]')
    units = {}
    for n, unit in enumerate("ABCD"):
        entrant = Entrant(unit, Facts("", Decimal(99 - n), "EXCELLENT", scale=Decimal(100)))
        award = Award(stream=f"award/S/{unit}", nominated=nominees.get(unit))
        units[unit] = SimpleNamespace(unit=unit, entrant=entrant, award=award)
        units[unit].is_candidate_for = partial(MemberResult.is_candidate_for, units[unit])
    result = ClusterResult(
        cluster="C", rules=from_text(text.replace("places = 1", f"{limit}, before = {before}")),
        guidance=SimpleNamespace(quotas={}, ties={}),
        members=[MemberPlace(unit, None) for unit in units], units=units,
    )  # fmt: skip
    flags = result.as_requested.placing.awards["CO"]
    assert (flags.inside, flags.unasked) == ((*inside,), 2 - len(inside))
    assert result.placing.awards["CO"].inside == ("A", "B")
