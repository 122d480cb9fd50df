"""Query: the ranking of the units of a cluster.

Units are ranked by the last complete layer of their scorecards, so that the start of a review
changes no rank. The figure is the sum of the lines before it is limited to the scale (B.I), unless
the season's regulation ranks by the limited total. Units with equal figures share a rank and are
listed by code. A unit without a complete layer has no rank, and neither has one that left the
cluster. Cards with different scales are ranked in per cent of their own scale.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from typing import Any

from psycopg import Connection

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points
from ledger.ledger import AsOf, Ledger, head_of
from ledger.projections.card_score import NO_SCORE, Score, Scores, scores_of
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import MemberPlace, places
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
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
from ledger.rulebook.placing import Placing, comparable, depends_on_cluster, ranks_of
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class Standing(LayerPoints):
    """One unit's place; `rank` is None without a whole layer, or when the unit left.

    `figure` is the total of `layer`, the last one that lacks no figure; `lacking` is how many the
    card's present layer lacks. `uncut`: the sum of the lines, where the total was cut to the scale.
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
    """The points in all of the unit's card."""
    percent: Points | None = None
    """What it is ranked by, rounded down, where the cards have different scales."""
    grade: GradeOfUnit | None = None
    place: PlaceOfUnit | None = None

    @property
    def has_points(self) -> bool:
        """Tell whether the unit has a self-score, or the cluster's points in its place."""
        return self.own is not None or self.out_of is not None


class Standings(Answer):
    """The units of a cluster in a season, the first first.

    `regulation` is the one in force on the day asked for, else at the season's end; so are the
    names. `scale` says by which clause a total was cut, where one was, and by what units are ranked
    then. `places` says who gets each award, where awards go by place or number. `compared` says
    that units are compared in per cent, where they are.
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
    """Return a cluster's standings. Unknown: there was no such season or cluster by then."""
    streams = [Season.stream_id(season), Cluster.stream_id(cluster)]
    histories, cut, at = ledger.histories(streams, as_of)
    year = Season.folded(streams[0], histories[streams[0]])
    state = Cluster.folded(streams[1], histories[streams[1]])
    _expect_known(ledger, year, state)
    members, day = places(state, year, valid_on), year.within(valid_on or date.max)
    if as_of is None and valid_on is None:
        scores, names, at = _now(ledger, season, members, day)
    else:
        then = Cut(cut.position, valid_on)
        scores = _then(ledger, season, members, then)
        names = member_names(ledger.reckoning(then), members, day)
    return _standings(ledger.reckoning(Cut(at.position, valid_on)), at, year, state, scores, names)


def standings_in(ledger: Ledger, read: Reckoning, at: AsOf, season: str, cluster: str) -> Standings:
    """Return the same from a reckoning, which may suppose events after `at`."""
    year = read.state(Season, season, undated=True)
    state = read.state(Cluster, cluster, undated=True)
    _expect_known(ledger, year, state)
    result = cluster_result(read, season, cluster)
    names = member_names(read, result.members, year.within(read.valid_on or date.max))
    return _standings(read, at, year, state, result.scores, names)


def _expect_known(ledger: Ledger, year: Season, cluster: Cluster) -> None:
    if not year.version:
        raise unknown_season(ledger, year.code(1))
    if not cluster.version:
        raise Unknown(f"không có cụm, khối {cluster.code(1)}")


def _standings(
    read: Reckoning,
    at: AsOf,
    year: Season,
    state: Cluster,
    scores: Scores,
    names: Mapping[str, str],
) -> Standings:
    season, cluster, valid_on = year.code(1), state.code(1), read.valid_on
    members, day = places(state, year, valid_on), year.within(valid_on or date.max)
    rules, placing = read.regulations.of(year, day), None
    if depends_on_cluster(rules):
        placing = cluster_result(read, season, cluster, rules).placing
    rows = ranked(members, scores, names, rules, placing)
    return Standings(
        as_of=cut_view(at),
        valid_on=valid_on,
        season=season,
        cluster=cluster,
        name=state.names.on(day),
        regulation=rules.id,
        regulation_status=read.regulations.status(rules, year, day, read.cut),
        scale=scale_cut(rules) if any(row.uncut is not None for row in rows) else None,
        rows=rows,
        places=places_of_awards(placing, rules) if placing else (),
        compared=IN_PER_CENT if any(row.percent is not None for row in rows) else None,
    )


def ranked(
    members: Sequence[MemberPlace],
    scores: Scores,
    names: Mapping[str, str],
    rules: Regulation,
    placing: Placing | None = None,
) -> tuple[Standing, ...]:
    """Return members in order, as a regulation ranks them, with what a placing gives them."""
    staying = {unit: scores.get(unit, NO_SCORE) for unit, left_on in members if left_on is None}
    figures, in_per_cent = comparable({u: (s.ranks_by(rules), s.scale) for u, s in staying.items()})
    place = places_of_units(placing, rules) if placing else {}
    grades = grades_of_units(placing, rules) if placing else {}
    ranks = ranks_of(figures)
    found: list[tuple[Decimal | None, Standing]] = []
    for unit, left_on in members:
        score = scores.get(unit, NO_SCORE)
        row = Standing(
            rank=ranks.get(unit), unit=unit,
            name=names.get(unit) or f"{unit} (đăng ký đã bị bỏ)",
            stage=score.stage, own=score.own,
            review=score.review, agreed=score.agreed, council=score.council, figure=score.figure,
            layer=score.whole_layer, uncut=score.uncut, lacking=score.lacking, left_on=left_on,
            position=score.position, out_of=score.scale,
            grade=grades.get(unit), place=place.get(unit),
        )  # fmt: skip
        points = score.ranks_by(rules)
        if in_per_cent and points is not None and score.scale:
            row = replace(row, percent=per_cent(points, score.scale))
        found.append((figures.get(unit, points), row))
    found.sort(key=lambda f: (f[1].left_on is not None, f[0] is None, -(f[0] or 0), f[1].unit))
    return tuple(row for _, row in found)


def _now(
    ledger: Ledger, season: str, members: Sequence[MemberPlace], day: date
) -> tuple[dict[str, Score], dict[str, str], AsOf]:
    units = [unit for unit, _ in members]
    with ledger.reading() as connection:
        at = head_of(connection)
        scores = _stored(connection, season, units)
        names = connection.execute(
            "select unit, coalesce((select n.name from reading.name n where n.code = u.unit"
            " order by n.from_day > %s, abs(n.from_day - %s) limit 1), u.name)"
            " from reading.unit u where unit = any(%s)",
            (day, day, units),
        ).fetchall()
    return scores, dict(names), at


def _stored(connection: Connection[Any], season: str, units: Sequence[str]) -> dict[str, Score]:
    rows = connection.execute(
        "select unit, stage, self, review, agreed, council, lacking, whole_layer, whole_sum,"
        " position, scale from reading.score where season = %s and unit = any(%s)",
        (season, list(units)),
    )
    return {row[0]: Score(*row[1:]) for row in rows}


def _then(
    ledger: Ledger, season: str, members: Sequence[MemberPlace], cut: Cut
) -> dict[str, Score]:
    streams = [Scorecard.stream_id(season, unit) for unit, _ in members]
    return scores_of(ledger.journal.each(streams, cut))


def member_names(read: Reckoning, members: Sequence[MemberPlace], day: date) -> dict[str, str]:
    """Return what some units are called on a day."""
    histories = read.histories([Unit.stream_id(unit) for unit, _ in members])
    units = (Unit.folded(stream, events) for stream, events in histories.items() if events)
    return {unit.code(1): unit.names.on(day) for unit in units}
