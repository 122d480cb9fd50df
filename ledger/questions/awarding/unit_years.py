"""Query: a unit's results over the years (thành tích các năm), from its seasons and from papers.

A season is a year of scoring in this ledger; a paper is a document that states a result which no
season decided. Only decided grades, official party ratings and granted awards are shown, under the
names of their year. A year of which the ledger knows nothing is unknown, not a year without awards.
The years of predecessors are listed separately, since no rule says that achievements are inherited.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.award import AwardCancelled, AwardDecided
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.results import ResultKind, ResultYear, UnitResults
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.values import SCALE, VIETNAM, DocumentRef, Points
from ledger.ledger import Ledger
from ledger.projections.cluster_result import award_by_date
from ledger.projections.rosters import season_members
from ledger.questions.answer import Answer, Moment, cut_view, documents_of
from ledger.questions.organising.lineage import unit_lineage
from ledger.questions.scoring.season_overview import has_completed_layer
from ledger.questions.scoring.standings import standings
from ledger.rulebook.regulation import PARTY_LEVELS

_LEEWAY = timedelta(days=183)
"""How long before the year that it stands for a season may begin."""


@dataclass(frozen=True, kw_only=True)
class YearResult:
    """An award, a grade or a party rating; or the statement that a year had no award.

    `from_paper`: no season of the ledger decided it. `cancelled` and `flagged` are the events that
    cancel it, or that ask for another look at it.
    """

    kind: ResultKind
    name: str | None = None
    code: str | None = None
    document: DocumentRef | None = None
    position: int
    from_paper: bool = False
    cancelled: int | None = None
    flagged: int | None = None


@dataclass(frozen=True, kw_only=True)
class YearOfUnit:
    """One year. Without a season and without results, nothing is known of it.

    `rank` is among the `ranked` units of `cluster`. `position` is the event that gave the points,
    which are `provisional` until the council has verified or decided them, or the season is closed.
    """

    year: str
    starts_on: date
    ends_on: date
    season: str | None = None
    cluster: str | None = None
    points: Points | None = None
    out_of: Points | None = None
    provisional: bool = False
    position: int | None = None
    rank: int | None = None
    ranked: int | None = None
    results: tuple[YearResult, ...] = ()


@dataclass(frozen=True, kw_only=True)
class PredecessorYears:
    """The years of a predecessor that began by `to_day`, its last day before the reorganisation."""

    unit: str
    name: str
    to_day: date
    years: tuple[YearOfUnit, ...]


class YearsOfUnit(Answer):
    """A unit's years, the latest first, and those of its predecessors."""

    unit: str
    name: str
    years: tuple[YearOfUnit, ...]
    predecessors: tuple[PredecessorYears, ...] = ()


class MemberSeason(NamedTuple):
    """A season in which a unit was a member, with its year and the unit's last cluster in it."""

    year: ResultYear
    season: Season
    cluster: str


def unit_years(
    ledger: Ledger, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> YearsOfUnit:
    """Return a unit's results year by year. Raises Unknown if it did not exist at that time."""
    cut, point = ledger.cut(as_of, valid_on)
    lineage = unit_lineage(ledger, unit, as_of=point.position, valid_on=valid_on)
    organisation, seasons = lineage.organisations[0], seasons_of_units(ledger, cut)
    day = valid_on or point.recorded_at.astimezone(VIETNAM).date()
    steps = {s.predecessor: s for s in sorted(lineage.predecessors, key=attrgetter("to_day"))}
    predecessors = []
    for code, step in reversed(steps.items()):
        known_years = _known_years(ledger, code, seasons.get(code, ()), cut)
        years = _with_gaps([y for y in known_years if y.starts_on <= step.to_day], step.to_day)
        name = step.predecessor_name
        predecessors.append(PredecessorYears(unit=code, name=name, to_day=step.to_day, years=years))
    return YearsOfUnit(
        as_of=cut_view(point),
        valid_on=valid_on,
        unit=unit,
        name=organisation.names[-1].name,
        years=_with_gaps(
            _known_years(ledger, unit, seasons.get(unit, ()), cut),
            min(day, organisation.to_day or day),
        ),
        predecessors=tuple(row for row in predecessors if row.unit != unit),
    )


def seasons_of_units(ledger: Ledger, cut: Cut) -> dict[str, list[MemberSeason]]:
    """Return by unit the seasons in which it was a member of a cluster."""
    undated_cut = Cut(cut.position)
    clusters = sorted(ledger.states(Cluster, until=undated_cut).items())
    seasons: dict[str, list[MemberSeason]] = {}
    for _, season in sorted(ledger.states(Season, until=undated_cut).items()):
        first, last = season.starts_on, season.ends_on
        if first is None or last is None or first > (cut.valid_on or first):
            continue
        is_school = season.kind == "SCHOOL"
        # A school year is named after its start, any other season after the year of its middle.
        year = ResultYear((first if is_school else first + (last - first) / 2).year, is_school)
        members = sorted(
            (left_on or date.max, unit, code)
            for code, cluster in clusters
            if cluster.council == season.council
            for unit, left_on in season_members(cluster, season, cut.valid_on)
        )
        for unit, code in {unit: code for _, unit, code in members}.items():
            seasons.setdefault(unit, []).append(MemberSeason(year, season, code))
    return seasons


def _known_years(
    ledger: Ledger, unit: str, seasons: Sequence[MemberSeason], cut: Cut
) -> list[YearOfUnit]:
    """Return the years of a unit's seasons and papers; one that has both is one row."""
    years = [_year_from_season(ledger, unit, unit_season, cut) for unit_season in seasons]
    for facts, position, cancelled_at in ledger.state(UnitResults, unit, until=cut).kept:
        if all(row.year != facts.year for row in years):
            years.append(
                YearOfUnit(year=facts.year, starts_on=facts.starts_on, ends_on=facts.ends_on)
            )
        result = YearResult(
            kind=facts.kind, name=facts.name, code=facts.code, document=facts.document,
            position=position, from_paper=True, cancelled=cancelled_at,
        )  # fmt: skip
        index = [row.year for row in years].index(facts.year)
        years[index] = replace(years[index], results=(*years[index].results, result))
    return years


def _year_from_season(ledger: Ledger, unit: str, unit_season: MemberSeason, cut: Cut) -> YearOfUnit:
    season = unit_season.season.code(1)
    rows = standings(
        ledger, season, unit_season.cluster, as_of=cut.position, valid_on=cut.valid_on
    ).rows
    year = YearOfUnit(
        year=unit_season.year.label,
        starts_on=unit_season.season.clamp_date(date.min),  # the season's first day
        ends_on=unit_season.season.clamp_date(date.max),
        season=season,
        cluster=unit_season.cluster,
        results=(*_grades(ledger, season, unit, cut), *_awards(ledger, season, unit, cut)),
    )
    row = next((row for row in rows if row.unit == unit and row.figure is not None), None)
    if row is None:
        return year
    is_closed = unit_season.season.closed and ledger.state(Season, season, until=cut).closed
    return replace(
        year,
        points=row.figure,
        out_of=row.out_of or SCALE,
        provisional=not (
            is_closed or has_completed_layer(row, "AGREED" if row.layer == "COUNCIL" else "COUNCIL")
        ),
        position=row.position,
        rank=row.rank,
        ranked=sum(other.rank is not None for other in rows),
    )


def _grades(ledger: Ledger, season: str, unit: str, cut: Cut) -> Iterator[YearResult]:
    """Yield a unit's decided grade, and the latest official party rating that covers it."""
    grade_state = ledger.state(UnitGrade, season, unit, until=cut)
    if decision := grade_state.decided:
        yield YearResult(
            kind="GRADE",
            name=decision.name,
            code=decision.grade,
            document=decision.document,
            position=grade_state.position,
        )
    histories = ledger.journal.below(PartyRating.stream_prefix(season), until=cut)
    official = []
    for stream, history in histories.items():
        state = PartyRating.folded(stream, history)
        rating = state.rating
        if rating and rating.status == "OFFICIAL" and unit in rating.covers:
            official.append((state.past[-1], rating.level))
    if official:
        last, level = max(official, key=lambda pair: pair[0].order)
        yield YearResult(
            kind="PARTY_RATING", name=PARTY_LEVELS[level], code=level,
            document=documents_of(last.facts)[0], position=last.position,
        )  # fmt: skip


def _awards(ledger: Ledger, season: str, unit: str, cut: Cut) -> Iterator[YearResult]:
    """Yield the awards that a unit was granted in a season, also those cancelled since."""
    award = award_by_date(ledger.reckoning(cut), season, unit)
    for index, recorded in enumerate(award.past):
        if not isinstance(facts := recorded.facts, AwardDecided) or facts.outcome != "GRANTED":
            continue
        later = (r for r in award.past[index:] if isinstance(r.facts, AwardCancelled))
        cancelled_at = next((r.position for r in later if r.facts.level == facts.level), None)
        yield YearResult(
            kind="AWARD",
            name=facts.display_names.award(facts.level),
            code=facts.level,
            document=facts.document,
            position=recorded.position,
            cancelled=cancelled_at,
            flagged=None if cancelled_at else max(award.decisions[facts.level].flags, default=None),
        )


def _with_gaps(known_years: Sequence[YearOfUnit], until: date) -> tuple[YearOfUnit, ...]:
    """Return years, the latest first, with the unknown ones between them and up to a day."""
    by_start = sorted(known_years, key=attrgetter("starts_on"))
    years = []
    for next_index, row in enumerate(by_start, start=1):
        years.append(row)
        end = by_start[next_index].starts_on + _LEEWAY if by_start[next_index:] else until
        year = ResultYear(int(row.year[:4]), is_school="-" in row.year)
        while (year := year._replace(start_year=year.start_year + 1)).ends_on <= end:
            years.append(
                YearOfUnit(year=year.label, starts_on=year.starts_on, ends_on=year.ends_on)
            )
    return tuple(reversed(years))
