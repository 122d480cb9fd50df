"""Query: the ranking of the units of a cluster.

Units are ranked by their totals, also by provisional ones. The ranking uses the sum of the points
before it is capped to the scale (B.I), unless the season's regulation ranks by the capped total.
Scorecards with different scales are ranked by percentage of their own scale.

Units with equal totals share a rank. They are listed in the order of the tie-break for an award
slot, if there was one, else by code. A unit has no rank if it has no total or has left the cluster.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.values import Points
from ledger.ledger import AsOf, Ledger
from ledger.projections.card_score import NO_SCORE, Scores, unit_scores
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import MemberPlace, season_members
from ledger.questions.answer import Answer, Moment, cut_view, no_cluster, season_at, unknown_season
from ledger.questions.awarding.place_views import (
    IN_PER_CENT,
    GradeOfUnit,
    PlaceOfUnit,
    PlacesOfAward,
    grades_of_units,
    places_of_awards,
    places_of_units,
)
from ledger.questions.scoring.scorecard import LayerPoints, ScaleCut, scale_cut
from ledger.rulebook.eligibility import per_cent
from ledger.rulebook.placing import Placing, comparable_scores, depends_on_cluster, ranks_of
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class Standing(LayerPoints):
    """One unit's row in the ranking; `rank` is None if it has no total or has left.

    `figure` is the unit's total, and `layer` the latest layer. If criteria are `lacking` there,
    they count with their self-score and `figure` is provisional. `uncut` is the sum before capping,
    if the total was capped to the scale.
    """

    rank: int | None = None
    unit: str
    name: str = ""
    stage: str
    figure: Points | None = None
    layer: str | None = None
    uncut: Points | None = None
    lacking: int = 0
    left_on: date | None = None
    position: int | None = None
    out_of: Points | None = None
    """The scale of the unit's scorecard, that is, its full marks."""
    percent: Points | None = None
    """The percentage that the unit is ranked by, rounded down; set if scales differ."""
    grade: GradeOfUnit | None = None
    place: PlaceOfUnit | None = None
    granted: tuple[str, ...] = ()
    """The awards that the unit was granted and that are not cancelled."""

    @property
    def awaits_tie(self) -> bool:
        """Return whether the unit is in an unresolved tie that could still give it an award."""
        return bool(self.place and self.place.tied and self.place.provisional)

    @property
    def has_points(self) -> bool:
        """Return whether the unit has a self-score, or points that the cluster entered instead."""
        return self.own is not None or self.out_of is not None


class Standings(Answer):
    """The ranking of a cluster's units in a season, best first.

    `regulation` and the names are those in force on the requested date, else at the season's end.
    `scale` is set if a total was capped: it gives the clause, and how units are then ranked.
    `places` shows who gets each award that depends on rank or quota. `compared` is a note, set if
    units are compared by percentage.
    """

    season: str
    cluster: str
    name: str = ""
    regulation: str = ""
    regulation_status: str = ""
    scale: ScaleCut | None = None
    rows: tuple[Standing, ...]
    places: tuple[PlacesOfAward, ...] = ()
    compared: str | None = None


def standings(
    ledger: Ledger, season: str, cluster: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Standings:
    """Return the ranking of a cluster's units in a season.

    Raises `Unknown` if the season or cluster did not exist at the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    return standings_in(ledger, ledger.reckoning(cut), moment, season, cluster)


def rankings(
    ledger: Ledger, season: str, cluster: str | None, as_of: Moment, valid_on: date | None
) -> list[Standings]:
    """Return the ranking of `cluster` or, if it is None, of each cluster that has units.

    Raises `Unknown` if the season or cluster did not exist at the requested point in time.
    """
    if cluster:
        return [standings(ledger, season, cluster, as_of=as_of, valid_on=valid_on)]
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, Cut(cut.position))
    reckoning = ledger.reckoning(cut)
    clusters = sorted(
        Cluster.part(stream, "cluster") for stream in reckoning.streams(Cluster.stream_prefix())
    )
    all_rankings = (standings_in(ledger, reckoning, moment, season, code) for code in clusters)
    return [ranking for ranking in all_rankings if ranking.rows]


def standings_in(
    ledger: Ledger, reckoning: Reckoning, moment: AsOf, season: str, cluster: str
) -> Standings:
    """Return the ranking of a cluster's units, computed from the journal view `reckoning`.

    `reckoning` may include hypothetical events after `moment`. Raises `Unknown` if there is no
    such season or cluster.
    """
    reckoning.expect_complete()
    streams = [Season.stream_id(season), Cluster.stream_id(cluster), Guidance.stream_id(season)]
    histories = reckoning.histories(streams, undated=True)
    valid_on = reckoning.valid_on
    year = Season.folded(streams[0], histories[streams[0]])
    state = Cluster.folded(streams[1], histories[streams[1]])
    if not year.version:
        raise unknown_season(ledger, season)
    if not state.version:
        raise no_cluster(cluster)
    members = season_members(state, year, valid_on)
    day = year.clamp_date(valid_on or date.max)
    rules = reckoning.regulations.for_season(year, day)
    placing = None
    # Award slots come only from a regulation or a quota document; otherwise skip the verdicts.
    if depends_on_cluster(rules) or histories[streams[2]]:
        result = cluster_result(reckoning, season, cluster, rules)
        placing = result.as_requested.placing if result.needs_placing else None
    units = tuple(unit for unit, _ in members)
    unit_histories = reckoning.histories(
        [k.stream_id(season, unit) for unit in units for k in (Scorecard, Award)]
    )
    grants = grants_of(
        Award.folded(stream, past)
        for stream, past in unit_histories.items()
        if past and Award.owns(stream)
    )
    scores = unit_scores(reckoning, season, units)
    rows = rank_members(
        members, scores, member_names(reckoning, members, day), rules, placing, grants
    )
    return Standings(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        cluster=cluster,
        name=state.names.on(day),
        regulation=rules.id,
        regulation_status=reckoning.regulations.status(rules, year, day, reckoning.cut),
        scale=scale_cut(rules) if any(row.uncut is not None for row in rows) else None,
        rows=rows,
        places=places_of_awards(placing, rules) if placing else (),
        compared=IN_PER_CENT if any(row.percent is not None for row in rows) else None,
    )


def rank_members(
    members: Sequence[MemberPlace],
    scores: Scores,
    names: Mapping[str, str],
    rules: Regulation,
    placing: Placing | None = None,
    grants: Mapping[str, tuple[str, ...]] | None = None,
) -> tuple[Standing, ...]:
    """Rank a cluster's members under a regulation, and return one row for each, best first.

    `placing`, the allocation of award slots, adds each unit's slot and grade and orders tied units.
    Units that left the cluster come last.
    """
    staying = {unit: scores.get(unit, NO_SCORE) for unit, left_on in members if left_on is None}
    figures, in_per_cent = comparable_scores(
        {u: (s.ranks_by(rules), s.scale) for u, s in staying.items()}
    )
    place = places_of_units(placing, rules) if placing else {}
    grades = grades_of_units(placing, rules) if placing else {}
    ranks = ranks_of(figures)
    rows: list[tuple[Decimal | None, Standing]] = []
    for unit, left_on in members:
        score = scores.get(unit, NO_SCORE)
        row = Standing(
            rank=ranks.get(unit), unit=unit,
            name=names.get(unit) or f"{unit} (đăng ký đã bị bỏ)",
            stage=score.stage, own=score.own,
            review=score.review, agreed=score.agreed, council=score.council, figure=score.figure,
            layer=score.layer, uncut=score.uncut, lacking=score.lacking, left_on=left_on,
            position=score.position, out_of=score.scale,
            grade=grades.get(unit), place=place.get(unit), granted=(grants or {}).get(unit, ()),
        )  # fmt: skip
        points = score.ranks_by(rules)
        if in_per_cent and points is not None and score.scale:
            row = replace(row, percent=per_cent(points, score.scale))
        rows.append((figures.get(unit, points), row))
    order = {unit: n for n, unit in enumerate(units_in_rank_order(placing) if placing else ())}
    # Sort the (score, row) pairs twice; the sort is stable, so the first pass only breaks ties.
    rows.sort(key=lambda f: (order.get(f[1].unit, 0), f[1].unit))
    rows.sort(key=lambda f: (f[1].left_on is not None, f[0] is None, -(f[0] or 0)))
    return tuple(row for _, row in rows)


def units_in_rank_order(placing: Placing) -> list[str]:
    """Return the ranked units' codes, best first; tie-break winners lead among equal ranks."""
    ahead: list[str] = []
    for slots in placing.awards.values():
        ahead += slots.order or (unit for unit in slots.inside if unit in slots.tied)
    return sorted(dict.fromkeys((*ahead, *placing.ranks)), key=placing.ranks.__getitem__)


def grants_of(awards: Iterable[Award]) -> dict[str, tuple[str, ...]]:
    """Return, by unit, the codes of the awards that were granted and not cancelled."""
    return {
        award.code(2): (*filter(award.is_granted, award.decisions),)
        for award in awards
        if award.decisions
    }


def member_names(reckoning: Reckoning, members: Sequence[MemberPlace], day: date) -> dict[str, str]:
    """Return the members' names on `day`, by unit code, even for units registered later."""
    histories = reckoning.histories([Unit.stream_id(unit) for unit, _ in members], undated=True)
    units = (Unit.folded(stream, events) for stream, events in histories.items() if events)
    return {unit.code(1): unit.names.on(day) for unit in units}
