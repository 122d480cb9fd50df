"""A unit's outcome as the ledger's other answers have it; nothing here asks the page of outcomes."""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import VerdictTold, eligibilities
from ledger.questions.awarding.outcome_causes import main_changed_fields, traits_of
from ledger.questions.awarding.outcomes import AwardOutcome, SeasonSnapshot
from ledger.questions.awarding.place_views import places_of_units
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.omitted_events import scenario_omissions
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import _supposed_points, events_setting_points


class Outcome(NamedTuple):
    """What a unit may get, and what it gets. One that is not ranked may get nothing.

    `open` is None while the verdicts wait for the unit's review to be complete.
    """

    open: frozenset[str] | None = frozenset()
    placed: frozenset[str] = frozenset()
    grade: str | None = None
    nominated: frozenset[str] = frozenset()
    granted: frozenset[str] = frozenset()


def outcomes_of(
    ledger: Ledger, season: str, as_of: int | None = None, only: Collection[str] | None = None
) -> dict[str, Outcome]:
    """Return the outcomes of all units or of some, from standings, verdicts and the register."""
    rows, placed = {}, {}
    for cluster, state in ledger.states(Cluster).items():
        if only is None or any(
            {*only} & {*r.facts.concerns()} for r in ledger.journal.history(state.stream)
        ):
            with suppress(Unknown):  # it was established later
                ranked = standings(ledger, season, cluster, as_of=as_of).rows
                rows |= {row.unit: row for row in ranked if row.rank}
                placed |= {row.unit: row.place.awards for row in ranked if row.place}
                if as_of is not None and any(row.place for row in ranked):
                    read = ledger.reckoning(ledger.cut(as_of)[0])
                    then = _with_todays_places(ledger, read, season, cluster)
                    places = places_of_units(then.placing, then.rules)
                    placed |= {unit: place.awards for unit, place in places.items()}
    found = {
        one.unit: Outcome(
            None if one.points is None else frozenset(filter(None, map(_allowed, one.verdicts))),
            frozenset(placed.get(one.unit, ())),
            one.grade and one.grade.grade,
        )
        for one in eligibilities(
            ledger, season, [u for u in only or rows if u in rows], as_of=as_of
        )
    }
    on_ladder = set()  # the highest comes first; the others are what it was lowered to
    for award in award_register(ledger, season, as_of=as_of).awards:
        own = found.get(award.unit, Outcome())
        if award.status == "GRANTED":
            found[award.unit] = own = own._replace(granted=own.granted | {award.level})
        if award.nominated and (award.beside or award.unit not in on_ladder):
            found[award.unit] = own._replace(nominated=own.nominated | {award.level})
            on_ladder |= set() if award.beside else {award.unit}
    return {unit: own for unit, own in found.items() if only is None or unit in only}


def _with_todays_places(ledger, read, season, cluster):
    today = cluster_result(ledger.reckoning(), season, cluster).as_requested
    return replace(cluster_result(read, season, cluster), ceilings=today.ceilings)


def _allowed(verdict: VerdictTold) -> str | None:
    """A fact that is still missing closes no award."""
    return verdict.merit if verdict.headline == "PENDING" else verdict.award


def moved(before: dict[str, Outcome], after: dict[str, Outcome]) -> set[str]:
    """Return the units whose outcomes differ."""
    both = {u: (before.get(u, Outcome()), after.get(u, Outcome())) for u in {*before, *after}}
    return {
        unit
        for unit, (was, now) in both.items()
        if was[1:] != now[1:] or (was.open != now.open and None not in {was.open, now.open})
    }


def outcome_without(
    ledger: Ledger, season: str, unit: str, positions: Collection[int]
) -> tuple[AwardOutcome, Decimal | None] | None:
    """Return a unit's outcome and total from the events of a what-if; None: in no cluster."""
    scenario, cut = Scenario(season=season, without=tuple(positions)), ledger.cut(None)[0]
    read = ledger.reckoning(cut)
    without, coming = scenario_omissions(ledger.journal, scenario, cut).events, []
    points, groups = _supposed_points(read, scenario, without)
    for stream, lines in points.items():  # a cause's figure is limited to its range, not refused
        history, after = read.histories([stream])[stream], cut.position + len(coming)
        gone = {event.position for event in without}
        coming += events_setting_points(
            history, gone, lines, after, groups.get(stream), exact=False
        )
    supposed = read.supposing(coming, without)
    homes = [c for c, members in rosters(supposed, season).items() if unit in dict(members)]
    results = [_with_todays_places(ledger, supposed, season, cluster) for cluster in homes]
    if not results:
        return None
    year = SeasonSnapshot(season, date.max, read.regulations, {}, {}, results[0].units, results)
    return year.outcome(unit), year.units[unit].score.figure


def moves_back(then: AwardOutcome, now: AwardOutcome, supposed: AwardOutcome, rules) -> bool:
    """Tell whether the weightiest changed part differs from today as it did at a baseline."""
    part, order = (
        main_changed_fields(then, now),
        [one.code for one in (*rules.awards, *rules.grades)],
    )

    def has(outcome: AwardOutcome) -> list[bool]:
        traits = {(of, code) for of, code in traits_of(outcome) if of in part}
        ranked = [(of, code) for code in order for of in part]
        return [*(trait in traits for trait in ranked), bool(traits - {*ranked})]

    return has(supposed) != has(now) and (has(supposed) > has(now)) == (has(then) > has(now))
