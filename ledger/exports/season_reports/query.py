"""Query: the statistical reports of a season (competition year), all as of one point in time.

`REPORTS` lists them: mean points by cluster, points by unit (a competing organisation in a
cluster) beside its previous season's, points lost by criterion, awards, and disagreements.
`as_of` limits events by when they were recorded, and `valid_on` by when they took effect. A `cut`
combines both, and a `reckoning` is a read-only view of the journal at a cut.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from datetime import date
from functools import cached_property, partial
from typing import NamedTuple

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.season import Season
from ledger.exports.season_reports.losses import criterion_losses
from ledger.exports.season_reports.rows import (
    ClusterAwards,
    ClusterYears,
    CriterionLoss,
    DisagreementCourse,
    ReportRow,
    UnitYears,
)
from ledger.exports.season_reports.years import cluster_means, ranked_units, with_previous_season
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.rosters import rosters
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
from ledger.questions.awarding.award_register import award_register
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.ending import ENDINGS, ending_of
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.season_overview import ClusterOverview, cluster_overview
from ledger.questions.scoring.self_scoring import season_before


class SeasonReport(Answer):
    """One report of a season. `previous_season` is the one that it is compared with, if any."""

    season: str
    report: str
    previous_season: str | None = None
    rows: tuple[ReportRow, ...]


class ReportBasis:
    """A season at a point in time, from which its reports are made."""

    def __init__(self, ledger: Ledger, season: str, as_of: Moment, valid_on: date | None) -> None:
        """Fix the point in time. Raises Unknown if the season did not exist by then."""
        cut, point = ledger.cut(as_of, valid_on)
        self._reckoning = ledger.reckoning(cut)
        # `undated` includes events that take effect after `valid_on`.
        seasons = self._reckoning.states(Season, undated=True)
        if season not in seasons or seasons[season].starts_on is None:
            raise unknown_season(ledger, season)
        self.season = season
        self.previous = season_before(seasons, season)
        self.answer = Answer(as_of=cut_view(point), valid_on=valid_on)
        self.valid_on = valid_on
        self.names = names_in_season(ledger, season, as_of, valid_on)
        self._ledger, self._cut = ledger, cut
        self._as_of = as_of

    def _overview(self, season: str) -> list[ClusterOverview]:
        """Return the standings of each cluster of a season."""
        clusters = rosters(self._reckoning, season, self.valid_on)
        return [cluster_overview(self._reckoning, season, code) for code in clusters]

    @cached_property
    def _years(self) -> list[tuple[ClusterYears, list[UnitYears]]]:
        """Return each cluster's means and unit rows, cached until its standings change."""
        previous_units = self._previous_units()

        def compare(overview: ClusterOverview) -> tuple[ClusterYears, list[UnitYears]]:
            units = with_previous_season(ranked_units([overview], self.names), previous_units)
            return cluster_means(units, overview.cluster, self._name(overview.cluster)), units

        # A result is cached under its key, and reused only while `source` is equal.
        return [
            self._ledger.cache.cached_result(
                ("years", self.season, overview.cluster),
                partial(compare, overview),
                source=(overview, self.names, previous_units),
            )
            for overview in self._overview(self.season)
        ]

    def _previous_units(self) -> list[UnitYears]:
        """Return the ranked units of the previous season; empty if there is no such season."""
        if not self.previous:
            return []
        names = names_in_season(self._ledger, self.previous, self._as_of, self.valid_on)
        overviews = self._overview(self.previous)
        return self._ledger.cache.cached_result(
            ("ranked", self.previous),
            lambda: ranked_units(overviews, names),
            source=(overviews, names),
        )

    def units(self) -> list[UnitYears]:
        """Return each ranked unit's result, with its result in the previous season."""
        return [row for _, units in self._years for row in units]

    def unranked_count(self) -> int:
        """Return how many units have no rank, and so are in no comparison; leavers aside."""
        clusters = self._overview(self.season)
        return sum(not (row.rank or row.left_on) for cluster in clusters for row in cluster.rows)

    def clusters(self) -> list[ClusterYears]:
        """Return the means of each cluster, also of one without points."""
        return [mean for mean, _ in self._years]

    def awards(self) -> list[ClusterAwards]:
        """Return the awards by cluster and level, in the regulation's order of levels."""
        ledger, position = self._ledger, self._cut.position
        register = award_register(ledger, self.season, as_of=position, valid_on=self.valid_on)
        counts: dict[tuple[str | None, str, str], Counter[str]] = defaultdict(Counter)
        for award in register.awards:
            # `dropped` is set on a nomination that ended without any decision.
            if award.status != "PREPARED" and not award.dropped:
                counts[award.cluster, award.level, award.level_name][award.status] += 1
        order = [rule.code for rule in ledger.regulations.by_id(register.regulation).awards]
        order += sorted({level for _, level, _ in counts})  # levels that it lacks come last
        rows = [
            ClusterAwards(
                cluster=cluster,
                cluster_name=self._name(cluster),
                level=level,
                level_name=name,
                granted=tally["GRANTED"],
                waiting=tally.total() - tally["GRANTED"] - tally["REFUSED"] - tally["CANCELLED"],
                not_granted=tally["REFUSED"] + tally["CANCELLED"],
            )
            for (cluster, level, name), tally in counts.items()
        ]
        return sorted(rows, key=lambda row: (row.cluster or "", order.index(row.level)))

    def losses(self) -> list[CriterionLoss]:
        """Return the points that each cluster's units lost on each criterion."""
        sets = self._reckoning.streams(CriteriaSet.stream_prefix(self.season))
        clusters = sorted({CriteriaSet.part(stream, "cluster") for stream in sets})
        return [
            row
            for cluster in clusters
            for row in criterion_losses(self._reckoning, self.season, cluster, self._name(cluster))
        ]

    def disagreements(self) -> list[DisagreementCourse]:
        """Return the disagreements in the order in which they were raised."""
        ledger, cut = self._ledger, self._cut
        answer = disputes(ledger, self.season, as_of=cut.position, valid_on=self.valid_on)
        states = self._reckoning.states(Dispute, self.season)
        until = ledger.day_asked(self._as_of, self.valid_on)
        rows = []
        for row in answer.disputes:
            ending = ending_of(self._reckoning, states[row.dispute])
            last_day = ending.on or until  # an open one is counted up to the day asked about
            declined_note = self.names.replace_codes(row.declined_suffix)
            rows.append(
                DisagreementCourse(
                    code=row.dispute,
                    cluster=row.cluster,
                    cluster_name=self._name(row.cluster),
                    raised_by=row.raised_by,
                    raised_by_name=self.names.get(row.raised_by, row.raised_by),
                    ending=ending.code,
                    ending_name=ENDINGS[ending.code] + declined_note,
                    raised_on=row.raised_on,
                    ended_on=ending.on,
                    days=max((last_day - row.raised_on).days, 0),
                )
            )
        return sorted(rows, key=lambda row: (row.raised_on, row.code))

    def _name(self, cluster: str | None) -> str | None:
        return cluster and self.names.get(cluster, cluster)


class ReportKind(NamedTuple):
    """What a report is called, the class of its rows, and what makes them."""

    title: str
    row: type[ReportRow]
    rows: Callable[[ReportBasis], Sequence[ReportRow]]


REPORTS = {
    "clusters": ReportKind("Điểm từng cụm, khối", ClusterYears, ReportBasis.clusters),
    "years": ReportKind("Điểm từng đơn vị", UnitYears, ReportBasis.units),
    "losses": ReportKind("Điểm mất theo tiêu chí", CriterionLoss, ReportBasis.losses),
    "awards": ReportKind("Khen thưởng theo cụm, khối", ClusterAwards, ReportBasis.awards),
    "disagreements": ReportKind("Ý kiến khác nhau", DisagreementCourse, ReportBasis.disagreements),
}


def season_report(
    ledger: Ledger, season: str, name: str, *, as_of: Moment = None, valid_on: date | None = None
) -> SeasonReport:
    """Return one of `REPORTS`. Raises Unknown if there is no such report or season."""
    if name not in REPORTS:
        raise Unknown(f"không có báo cáo {name}; có: {', '.join(REPORTS)}")
    basis = ReportBasis(ledger, season, as_of, valid_on)
    return SeasonReport(
        as_of=basis.answer.as_of,
        valid_on=valid_on,
        season=season,
        report=name,
        previous_season=basis.previous,
        rows=tuple(REPORTS[name].rows(basis)),
    )
