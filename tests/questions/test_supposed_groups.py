"""What-if, signals and findings on scorecards with figures for a group or for the total."""

from dataclasses import asdict
from datetime import date
from decimal import Decimal
from random import Random

import pytest

from ledger.aggregates.scorecard import Layer
from ledger.inspection.scrutiny.comparisons import change_grid
from ledger.inspection.scrutiny.matters import season_matters
from ledger.inspection.signals.query import signals
from ledger.inspection.signals.record import cluster_record
from ledger.kernel.refusals import OutOfRange
from ledger.questions.owed.debts import debts
from ledger.questions.supposing.effect import effect
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.questions.working_year.calendar import findings_of_cluster
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE
from tests.acts.by_groups import (
    GROUPS,
    HEAD,
    MINUTES,
    OWN_AND_REVIEWED,
    REVIEW,
    SEN,
    agree,
    card_of,
    review,
    self_scored,
    total,
)
from tests.conftest import standing
from tests.seeds import rotating
from tests.tan_khe import SEASON, enter, paper

TODAY = date(int(SEASON), 12, 10)
BELOW = {g: [f"{g}.{n}" for n in range(1, len(maxima) + 1)] for g, maxima in GROUPS.items()}


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, self_scored(postgres, template)) as stand:
        stand.ledger.today = lambda: TODAY
        yield stand


def points_of(stand, unit, code):
    card = card_of(stand, unit)
    covers = BELOW.get(code, [*card.leaves] if code == TOTAL_LINE else [])
    return card.with_group(code, (*covers,)).figure(code, Layer.COUNCIL)


def opened(stand, *units):
    table = [{"unit": unit, "opened": True} for unit in units]
    enter(stand, "cluster.adjust", "11-20", HEAD, cluster="THON", source=REVIEW, table=table)


def adjust(stand, unit, code, points, **more):
    """Return the positions of the events by which the head sets some points."""
    receipt = enter(
        stand, "scorecard.adjust", "11-21", HEAD, unit=unit, criterion=code, points=points,
        seen=points_of(stand, unit, code), reason="Theo báo cáo", documents=[REVIEW], source=REVIEW,
        **more,
    )  # fmt: skip
    return [event.position for event in receipt.events]


def supposed(stand, unit, without=(), *decisions):
    scenario = Scenario(season=SEASON, without=without, decisions=decisions)
    [figure] = (u.after.figure for u in what_if(stand.ledger, scenario).units if u.unit == unit)
    if not decisions:
        after = effect(stand.ledger.reckoning(), SEASON, "THON", frozenset(without)).after
        assert after.units[unit].score.figure == figure
    return figure


# What-if


@pytest.mark.resting
def test_a_later_figure_stands_and_a_confirmation_does_nothing(stand):
    opened(stand, SEN)
    line = adjust(stand, SEN, "II.2", "9")
    group = adjust(stand, SEN, "II", "27")
    adjust(stand, SEN, TOTAL_LINE, "93")
    assert (total(stand, SEN), supposed(stand, SEN, line)) == (93, 93)
    assert (supposed(stand, SEN, group), supposed(stand, SEN, line + group)) == (93.5, 94.5)


@pytest.mark.parametrize("code", ["II", "III", "II.1", TOTAL_LINE])
def test_a_supposed_figure_or_deduction_moves_the_total_by_its_size(stand, code):
    review(stand)
    agree(stand)
    about, now = {"unit": SEN, "criterion": code}, points_of(stand, SEN, code)
    assert supposed(stand, SEN, (), {"kind": "DEDUCT_REPRIMAND", "points": 2, **about}) == 90
    assert supposed(stand, SEN, (), {"kind": "SET_LINE", "points": now - 3, **about}) == 89
    with pytest.raises(OutOfRange):
        supposed(stand, SEN, (), {"kind": "DEDUCT_REPRIMAND", "points": now + 1, **about})


LETTER = {"batch": f"{SEASON}-07", "document": "VB377"}


def deduct(stand, code, **more):
    enter(
        stand, "scorecard.apply-reprimand", "11-21", HEAD, unit=SEN, criterion=code, amount=1,
        seen=points_of(stand, SEN, code), source=REVIEW, reason="Báo cáo chậm", **LETTER, **more,
    )  # fmt: skip


@pytest.mark.parametrize("code", [TARIFF_LINE, "II"])
def test_a_withdrawn_reprimand_comes_back_through_a_later_total(stand, code):
    opened(stand, SEN)
    deduct(stand, code)
    adjust(stand, SEN, TOTAL_LINE, "92")
    assert supposed(stand, SEN, (), {"kind": "WITHDRAW_REPRIMAND", **LETTER}) == 93


@pytest.mark.parametrize("seed", rotating(range(12)))
def test_leaving_out_a_command_equals_recording_the_others(stand, seed):
    """One village gets all commands, and each other village all but one."""
    rng, (whole, *others) = Random(seed), OWN_AND_REVIEWED  # noqa: S311 — seeded
    own = {code: leaf.max * 3 / 5 for code, leaf in card_of(stand, whole).leaves.items()}
    lines = [{"criterion": code, "points": own[code]} for code in own.keys() - {TARIFF_LINE}]
    letter = {"code": "VB9", "document": paper("Công văn", "9/UBND", "08-06"), "kind": "PHE_BINH"}
    enter(
        stand, "reprimand.forward", "08-06", batch=f"{SEASON}-08", month=f"{SEASON}-08",
        documents=[{**letter, "units": [whole, *others]}],
    )  # fmt: skip
    for unit in OWN_AND_REVIEWED:
        enter(stand, "scorecard.submit", "11-15", unit, unit=unit, lines=lines, source=REVIEW)
    opened(stand, whole, *others)

    def record(unit, kind, code, points, itemises):
        seen, about = points_of(stand, unit, code), {"criterion": code, "itemises": itemises}
        if kind in {"state", "confirm"}:
            return adjust(
                stand, unit, code, seen if kind == "confirm" else points, itemises=itemises
            )
        if kind == "deduct":
            receipt = enter(
                stand, "scorecard.apply-reprimand", "11-21", HEAD, unit=unit, amount=1, seen=seen,
                batch=f"{SEASON}-08", document="VB9", source=REVIEW, reason="Chậm", **about,
            )  # fmt: skip
        else:
            receipt = enter(
                stand, "scorecard.determine", "12-10", "HD", unit=unit, document=MINUTES,
                lines=[{"seen": seen, "points": points, **about}], reason="Xem lại",
            )  # fmt: skip
        return [event.position for event in receipt.events]

    kinds = ["state"] * 4 + ["confirm", "deduct"]
    rng.shuffle(kinds)
    recorded, undefined = {}, set()
    for n, (lacking, kind) in enumerate(zip(others, [*kinds, "decide", "decide"], strict=True)):
        if n == len(kinds):
            table = [{"unit": u, "completed": True, "agreed": True} for u in OWN_AND_REVIEWED]
            enter(
                stand, "cluster.adjust", "11-25", HEAD, cluster="THON", source=MINUTES, table=table
            )
        code = rng.choice(["II.1", "II.1", "II.2", "II", "II", "I", TOTAL_LINE])
        points = points_of(stand, whole, code) + Decimal(rng.choice([-90, -40, 30, 70]) + n) / 100
        asked = {
            u: {*card_of(stand, u).unitemised_groups(code, Layer.COUNCIL)} for u in OWN_AND_REVIEWED
        }
        itemises = bool(asked[whole]) and rng.choice([True, False])
        # Nobody was asked about a difference that exists only in the scenario.
        undefined |= {u for u in others if itemises and u != lacking and asked[u] - asked[whole]}
        recorded[lacking] = record(whole, kind, code, points, itemises)
        for unit in (unit for unit in others if unit != lacking):
            record(unit, kind, code, points, itemises)
    compared = [unit for unit in others if unit not in undefined]
    assert len(compared) > 4
    assert [supposed(stand, whole, recorded[u]) for u in compared] == [
        total(stand, u) for u in compared
    ]


# Signals and findings


def strong(stand):
    found = signals(stand.ledger, SEASON).signals
    return {(s.signal, *s.units, s.points) for s in found if s.strength == "STRONG"}


def record_of(stand):
    return cluster_record(stand.ledger.reckoning(), SEASON, "THON", TODAY)


def test_an_honest_review_by_groups_accuses_nobody(stand):
    review(stand)
    agree(stand)
    findings = findings_of_cluster(stand.ledger, SEASON, "THON").findings
    assert (strong(stand), [f.says for f in findings if f.serious]) == (set(), [])
    assert [
        r.title
        for m in season_matters(stand.ledger, SEASON).matters
        for r in m.remarks
        if not r.fold
    ] == []
    grid = {
        row.code: row.cells[SEN].points for row in change_grid(record_of(stand)) if SEN in row.cells
    }
    assert grid == {"II": Decimal("-0.5"), "VI": -1, TARIFF_LINE: -1}


@pytest.mark.parametrize("code", ["II.1", "II", TOTAL_LINE])
@pytest.mark.parametrize("then", [None, "itemises", "trims"])
def test_a_head_that_raises_itself_is_found_however_it_states_the_figure(stand, code, then):
    lines = [{"criterion": c, "points": p} for c, p in card_of(stand, HEAD).own.items()]
    lines = [n | {"points": 5} if n["criterion"] == "II.1" else n for n in lines]
    enter(stand, "scorecard.submit", "11-15", HEAD, unit=HEAD, lines=lines, source=REVIEW)
    opened(stand, *OWN_AND_REVIEWED)
    adjust(stand, HEAD, code, points_of(stand, HEAD, code) + 3)
    if then == "itemises" and code != "II.1":
        adjust(stand, HEAD, "II.1", "8", itemises=True)
    elif then == "trims":
        adjust(stand, HEAD, TOTAL_LINE, "96.4", itemises=False)
    assert ("OWN_UNIT", HEAD, Decimal("2.9" if then == "trims" else "3")) in strong(stand)
    [own] = (s for s in signals(stand.ledger, SEASON).signals if s.signal == "OWN_UNIT")
    scenario = asdict(own.scenario)
    assert supposed(stand, HEAD, scenario["without"], *scenario["decisions"]) == Decimal("93.5")


def test_itemising_is_no_change_and_a_reprimand_takes_its_part_of_the_cut(stand):
    opened(stand, SEN)
    adjust(stand, SEN, TOTAL_LINE, "92")
    itemised = adjust(stand, SEN, "II.2", "9.5", itemises=True)
    deduct(stand, TARIFF_LINE, itemises=True)
    changes = [(c.criterion, c.points) for c in record_of(stand).units[SEN].changes]
    assert changes == [(TOTAL_LINE, Decimal("-1.5")), (TARIFF_LINE, -1)]
    assert total(stand, SEN) == supposed(stand, SEN, itemised) == 92


def test_a_reprimand_that_a_stated_total_may_contain_is_not_called_undeducted(stand):
    def only_total(seen, points):
        return [{"criterion": TOTAL_LINE, "seen": seen, "points": points}]

    review(stand, {SEN: only_total("94.5", "92"), "DONGMOI": only_total("82", "81.5")})
    agree(stand)
    found = signals(stand.ledger, SEASON).signals
    assert [s.units for s in found if s.signal == "UNEVEN"] == [("DONGMOI",)]


def void(stand, positions):
    enter(stand, "event.declare-error", "12-01", position=positions[0], reason="Ghi nhầm")


@pytest.mark.parametrize("code", ["II", TOTAL_LINE])
def test_a_voided_figure_leaves_a_debt_only_if_a_later_one_started_from_it(stand, code):
    opened(stand, SEN, "HA")
    line = adjust(stand, "HA", "II.2", "9")
    adjust(stand, "HA", code, points_of(stand, "HA", code) - 1)
    first = adjust(stand, SEN, code, points_of(stand, SEN, code) - 1)
    adjust(stand, SEN, code, points_of(stand, SEN, code) - 1)
    void(stand, line)
    void(stand, first)
    [debt] = (
        d for d in debts(stand.ledger.reckoning(), SEASON, TODAY, ["THON"]) if d.code == "REMAINDER"
    )
    asked = debt.ways[0].asked
    assert (debt.unit, asked["criterion"], asked["points"]) == (
        SEN,
        code,
        {"II": "27,50"}.get(code, "93,50"),
    )
    findings = findings_of_cluster(stand.ledger, SEASON, "THON").findings
    assert "IMPOSSIBLE_STREAM" not in {finding.finding for finding in findings}


@pytest.mark.parametrize("code", ["II.1", "II", TOTAL_LINE])
def test_a_raise_after_the_notice_that_takes_an_award_is_strong(stand, code):
    review(stand)
    enter(
        stand,
        "cluster.notify-results",
        "11-20",
        HEAD,
        cluster="THON",
        source=REVIEW,
        addressees=[{"kind": "UNIT", "code": SEN}],
    )
    adjust(stand, SEN, code, points_of(stand, SEN, code) + 1, itemises=False)
    [late] = (
        s
        for s in signals(stand.ledger, SEASON).signals
        if s.signal == "CROSSED" and s.units[0] == SEN
    )
    assert (late.strength, late.points) == ("STRONG", 1)
    scenario = asdict(late.scenario)
    assert supposed(stand, SEN, scenario["without"], *scenario["decisions"]) == 92
