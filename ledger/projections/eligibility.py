"""Read model of the facts that decide which awards a unit can be proposed for.

Eligibility depends on several streams: conduct, party ratings, matters under verification, the
grade and the season. `eligibility_fact` holds one row per stream and unit; the points come from
`score`. Each query computes verdicts from both tables, under the season's regulation. Verdicts are
never stored, so they cannot be stale.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Any, ClassVar, NamedTuple

from msgspec import Struct, json
from psycopg import Connection

from ledger.aggregates.conduct import (
    Conduct,
    DisciplineRecorded,
    InspectionOpened,
    ShortcomingFound,
    cases_in_force,
)
from ledger.aggregates.grade import UnitGrade, grade_stream
from ledger.aggregates.matter import MatterOpened, Matters
from ledger.aggregates.party_rating import PartyRating, Status
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT, RECOMPUTABLE_STAGES
from ledger.aggregates.season import Season
from ledger.journal.checking.deletions import DELETION_MARK
from ledger.journal.event_rows import BEGINNING
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.terms import Layer
from ledger.projections.conflict_marks import WILDCARD
from ledger.projections.directory import Contents, StateDraft
from ledger.projections.inversions import day_on_paper
from ledger.projections.past import LIVE_TABLES, TableSnapshot
from ledger.projections.projection import Projection, RowBuilder, Table, kind_of, rows_in_memory
from ledger.projections.scores import SCORE, CardDraft
from ledger.rulebook.case import (
    Confirmation,
    DeferralException,
    Discipline,
    Facts,
    Inspection,
    ProsecutionCase,
    Shortcoming,
    VerifiedMatter,
)
from ledger.rulebook.eligibility import CaseVerdict, assess_each, assess_level
from ledger.rulebook.raters import Rater
from ledger.rulebook.regulation import DEFAULT, PartyLevel, Regulation, regulation

FACT = Table(
    "eligibility_fact",
    (
        ("season", "text"),
        ("unit", "text"),
        ("source", "text"),
        ("facts", "text"),
        ("position", "int8"),
    ),
    key=3,
)
SEASON_ITSELF = ""
"""The placeholder unit code for a season's own facts, which apply to all its units."""


NO_FACTS_JSON = "{}"
"""The content of a stream's row for a unit that it no longer concerns."""


class RegulationInForce(NamedTuple):
    """A regulation and the day from which it is in force."""

    since: date
    regulation: str


class RatingFact(NamedTuple):
    """A party organisation's rating that applies to a unit.

    `certificate` is the position of the event that extended the rating to this unit, if any.
    """

    organisation: str
    level: PartyLevel
    status: Status
    as_of: date
    rated_by: Rater | None
    certificate: int | None
    positions: tuple[int, ...]
    order: tuple[int, int]

    def precedence(self) -> tuple[bool, tuple[int, int]]:
        """Return the sort key for choosing a unit's rating: official first, then the latest.

        The rating with the greatest key applies.
        """
        return self.status == "OFFICIAL", self.order


class ReplacementFact(NamedTuple):
    """The assessment that the council accepts instead of a party rating."""

    level: PartyLevel
    positions: tuple[int, ...]


class FactPeriod(NamedTuple):
    """The date range of a fact that affects eligibility, keyed by its first event's position."""

    position: int
    since: date
    until: date


class ConductGrounds(NamedTuple):
    """The entries of a unit's conduct record that currently count for its eligibility."""

    shortcomings: tuple[Shortcoming, ...] = ()
    inspections: tuple[Inspection, ...] = ()
    disciplines: tuple[Discipline, ...] = ()
    prosecutions: tuple[ProsecutionCase, ...] = ()
    confirmed: tuple[Confirmation, ...] = ()
    replacement: ReplacementFact | None = None


class StreamFacts(Struct, frozen=True, omit_defaults=True):
    """The eligibility facts that one stream contributes for a unit or a season.

    They are stored as JSON, from which SQL queries read `grade` and `adopted` by name.
    """

    rating: RatingFact | None = None
    conduct: ConductGrounds | None = None
    matters: tuple[VerifiedMatter, ...] = ()
    periods: tuple[FactPeriod, ...] = ()
    grade: str | None = None
    graded_at: tuple[int, ...] = ()
    adopted: tuple[RegulationInForce, ...] | None = None
    days: tuple[date, date] | None = None


_NOTHING = StreamFacts()
_NO_CONDUCT = ConductGrounds()
decode_stream_facts = lru_cache(maxsize=4_096)(json.Decoder(StreamFacts).decode)
"""Decode a row's JSON. Caching is safe because it holds no data that may have to be erased."""


class _FactDraft[S: State](StateDraft[S]):
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NO_FACTS_JSON,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._events: dict[int, AnyRecorded] = {}

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        self._events[recorded.position] = recorded
        season = self.path[1]  # a stream id is kind/season, then any unit or party organisation
        rows: Contents = {
            (season, unit, self.stream): (json.encode(facts).decode(),)
            for unit, facts in self.unit_facts().items()
        }
        return {FACT.name: rows}

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the eligibility facts in the aggregate's current state, by unit."""
        raise NotImplementedError(type(self).__name__)

    def periods(self, grounds: Iterable[Sequence[int]]) -> tuple[FactPeriod, ...]:
        """Return the date range of each fact, omitting facts whose events state no dates.

        Each item of `grounds` lists the positions of one fact's events.
        """
        days_by_fact = {}
        for positions in grounds:
            days = (day for position in positions for day in _days(self._events[position]))
            days_by_fact[positions[0]] = [day for day in days if day]
        return tuple(
            FactPeriod(position, min(dates), max(dates))
            for position, dates in days_by_fact.items()
            if dates
        )


def _days(recorded: AnyRecorded) -> tuple[date | None, ...]:
    """Return the dates that bound an event's fact; a dated opening runs to `date.max`."""
    match recorded.facts:
        case InspectionOpened(opened_on=day) | MatterOpened(opened_on=day):
            is_stated_by_author = recorded.dated or day != recorded.on
            return (day, date.max) if is_stated_by_author else ()
        case ShortcomingFound(occurred_on=date() as day):
            return (day,)
        case DisciplineRecorded() as facts if decided_on := day_on_paper(recorded):
            return facts.offence_from, facts.offence_to, decided_on
    return (day_on_paper(recorded),)


class ConductFacts(_FactDraft[Conduct]):
    """Projects a unit's conduct record into eligibility facts."""

    kind = Conduct

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the conduct entries that count for eligibility, with event positions, by unit."""
        conduct = self.state
        if not (conduct.codes or conduct.confirmed):
            return {}
        inspections = (
            Inspection(
                entry.signs_of_violation,
                entry.status,
                DeferralException(exception.authority, exception.document, (exception.position,))
                if (exception := entry.exception)
                else None,
                entry.positions,
            )
            for entry in cases_in_force(conduct.inspections)
        )
        disciplines = (
            Discipline(
                entry.leader,
                entry.form,
                entry.positions,
                entry.post == "CHIEF" if entry.post else None,
            )
            for entry in cases_in_force(conduct.disciplines)
        )
        replacements = cases_in_force(conduct.replacements)[-1:]
        grounds = ConductGrounds(
            tuple(
                Shortcoming(entry.kind, entry.positions)
                for entry in cases_in_force(conduct.shortcomings)
            ),
            tuple(inspections),
            tuple(disciplines),
            tuple(
                ProsecutionCase(entry.stage, entry.ended, entry.positions)
                for entry in cases_in_force(conduct.prosecutions)
            ),
            tuple(
                Confirmation(code, is_so, (position,))
                for code, (is_so, position) in conduct.confirmed.items()
            ),
            next((ReplacementFact(entry.level, entry.positions) for entry in replacements), None),
        )
        prosecutions = cases_in_force(conduct.prosecutions)
        bearing_on_awards = (
            *cases_in_force(conduct.shortcomings),
            *cases_in_force(conduct.disciplines),
            *replacements,
            *(entry for entry in prosecutions if entry.ended in {None, "CONVICTED"}),
            # `may_be_excepted`: the inspection defers an award, and has no approved exception.
            *(entry for entry in cases_in_force(conduct.inspections) if entry.may_be_excepted),
        )
        periods = self.periods(entry.positions for entry in bearing_on_awards)
        return {conduct.unit: StreamFacts(conduct=grounds, periods=periods)}


class MatterFacts(_FactDraft[Matters]):
    """Projects a unit's open and concluded verification matters into eligibility facts."""

    kind = Matters

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the open and concluded verification matters, with event positions, by unit."""
        matters = tuple(
            VerifiedMatter(matter.kind, matter.violation, matter.positions)
            for matter in self.state.matters.values()
        )
        periods = self.periods(matter.positions for matter in matters if matter.violation is None)
        return {self.path[2]: StreamFacts(matters=matters, periods=periods)} if matters else {}


class GradeFacts(_FactDraft[UnitGrade]):
    """Projects the grade that was decided for a unit into eligibility facts."""

    kind = UnitGrade

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the decided grade and the decision's position, by unit; empty if undecided."""
        decision, position = self.state.decided, self.state.position
        return (
            {self.path[2]: StreamFacts(grade=decision.grade, graded_at=(position,))}
            if decision
            else {}
        )


class RatingFacts(_FactDraft[PartyRating]):
    """Projects a party rating into eligibility facts for each unit that it covers."""

    kind = PartyRating

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the party organisation's current rating for each unit that it covers."""
        if (rating := self.state.rating) is None:
            return {}
        fact = RatingFact(
            organisation=self.path[2],
            level=rating.level,
            status=rating.status,
            as_of=rating.as_of,
            rated_by=rating.evaluator,
            certificate=None,
            positions=rating.positions,
            order=rating.order,
        )
        certificates, periods = self.state.certified, self.periods([rating.positions])
        return {
            unit: StreamFacts(fact._replace(certificate=certificates.get(unit)), periods=periods)
            for unit in rating.covers
        }


class SeasonFacts(_FactDraft[Season]):
    """Projects a season's dates and adopted regulations into eligibility facts."""

    kind = Season

    def unit_facts(self) -> Mapping[str, StreamFacts]:
        """Return the season's dates and its regulations, each with its effective date.

        The only key is `SEASON_ITSELF`, because these facts apply to every unit.
        """
        regulations = tuple(
            RegulationInForce(adoption.from_day, adoption.regulation)
            for adoption in self.state.regulations
        )
        first, last = self.state.starts_on, self.state.ends_on
        days = (first, last) if first and last else None
        return {SEASON_ITSELF: StreamFacts(adopted=regulations, days=days)}


DRAFTS: dict[str, type[RowBuilder]] = {
    "conduct": ConductFacts,
    "grade": GradeFacts,
    "matter": MatterFacts,
    "party-rating": RatingFacts,
    "season": SeasonFacts,
}
ELIGIBILITIES = Projection("eligibility", (FACT,), DRAFTS)


class UnitCase(NamedTuple):
    """Everything needed to assess one unit's eligibility for any award.

    `regulation` is the regulation in force, `since` its effective date, and `previous` the one
    before it; the last two are None if the season adopted no such regulation. `day` is the
    requested date clamped to the season, or the season's last day if no date was requested.
    """

    facts: Facts
    layer: Layer | None
    regulation: str
    position: int
    since: date | None = None
    previous: RegulationInForce | None = None
    day: date | None = None
    unscored_count: int = 0


class KnownFacts(NamedTuple):
    """The raw eligibility data of a unit: its current points, and the facts from each stream.

    `layer` is the stage of scoring that gave the points. `points_position` is the position of the
    last scorecard event that they depend on, or 0 if there is none, and `changed_at` that of the
    event that last changed them. `facts` holds (JSON, position) pairs. `scale` is the scorecard's
    maximum total, and `has_zero` is whether some criterion scored zero, ignoring bonuses and
    deductions (None if unknown).
    """

    points: Decimal | None
    layer: Layer | None
    points_position: int
    changed_at: int
    facts: Sequence[tuple[str, int]]
    scale: Decimal | None = None
    has_zero: bool | None = False
    self_total: Decimal | None = None
    """The total of the self-score."""
    marks: Sequence[tuple[str, str]] = ()
    """The streams whose facts about the unit may conflict, each with date ranges as JSON."""
    stage: str | None = None
    unscored_count: int = 0
    """How many criteria still count with their self-score, because they await their scorer."""


NOTHING_KNOWN = KnownFacts(None, None, 0, 0, ())
_OPEN_STAGES = RECOMPUTABLE_STAGES | OPEN_FOR_UNIT
"""The stages in which the cluster can still change points, whatever the council has decided."""


def build_unit_case(inputs: KnownFacts, on: date | None = None) -> UnitCase:
    """Combine a unit's recorded facts into the input for an eligibility assessment.

    `on` selects the regulation in force on that date. None selects the last one adopted, which
    applies at the season's end. A date before the first regulation selects the first.
    """
    rating: RatingFact | None = None
    conduct, matters, position = _NO_CONDUCT, _NOTHING.matters, inputs.changed_at
    season = grade_facts = _NOTHING
    for text, moved_at in inputs.facts:
        stream_facts = decode_stream_facts(text)
        position = max(position, moved_at)
        if stream_facts.rating and (
            rating is None or rating.precedence() < stream_facts.rating.precedence()
        ):
            rating = stream_facts.rating
        conduct = stream_facts.conduct or conduct
        matters = stream_facts.matters or matters
        if stream_facts.adopted is not None:
            season = stream_facts
        if stream_facts.grade:
            grade_facts = stream_facts
    assessment = rating or conduct.replacement
    lacks_self_total = inputs.layer is None or (
        inputs.scale is not None and inputs.self_total is None
    )
    points_may_change = (
        inputs.layer != "COUNCIL" or inputs.stage in _OPEN_STAGES or inputs.unscored_count > 0
    )
    facts = Facts(
        requested="CITY_MERIT",
        points=inputs.points,
        party_rating=assessment.level if assessment else None,
        shortcomings=conduct.shortcomings,
        inspections=conduct.inspections,
        disciplines=conduct.disciplines,
        prosecutions=conduct.prosecutions,
        points_provisional=points_may_change,
        points_positions=(inputs.points_position,) if inputs.points_position else (),
        party_positions=assessment.positions if assessment else (),
        rated_by=rating.rated_by if rating else None,
        matters=matters,
        scale=inputs.scale,
        zero=inputs.has_zero,
        no_self_score=bool(inputs.points_position) and lacks_self_total,
        confirmed=conduct.confirmed,
        must_confirm=True,
        grade=grade_facts.grade,
        grade_positions=grade_facts.graded_at,
    )
    current, previous = _current_and_previous_regulation(season.adopted or (), on)
    return UnitCase(
        facts=facts,
        layer=inputs.layer,
        regulation=current.regulation if current else DEFAULT,
        position=position,
        since=current.since if current else None,
        previous=previous,
        day=_day_of_season(season.days, on),
        unscored_count=inputs.unscored_count,
    )


def _current_and_previous_regulation(
    adopted: Sequence[RegulationInForce], on: date | None
) -> tuple[RegulationInForce | None, RegulationInForce | None]:
    if not adopted:
        return None, None
    started_regulations = (
        adopted if on is None else [entry for entry in adopted if entry.since <= on]
    )
    index = max(
        len(started_regulations) - 1, 0
    )  # a date before the first regulation selects the first
    return adopted[index], (adopted[index - 1] if index else None)


def _day_of_season(days: tuple[date, date] | None, on: date | None) -> date | None:
    if not days:
        return on
    first, last = days
    return last if on is None else min(max(on, first), last)


def verdicts(
    unit_case: UnitCase, regulation_used: Regulation | None = None
) -> Iterator[tuple[str, CaseVerdict]]:
    """Return the unit's eligibility verdict for each award that can be requested.

    `regulation_used` may be omitted only if the case's regulation is a built-in one.
    """
    rules = regulation_used or regulation(unit_case.regulation)
    return assess_each(unit_case.facts, rules, rules.requestable)


def verdict_for(
    unit_case: UnitCase,
    level: str,
    nominated_for: str | None,
    regulation_used: Regulation | None = None,
) -> tuple[str, CaseVerdict]:
    """Return the award to assess and its eligibility verdict, for a command on the award `level`.

    The assessed award can be higher than `level`. `nominated_for` is the award that the unit was
    nominated for before any downgrade; a unit is downgraded only once, from there (B.III.1.2-3).
    """
    return assess_level(
        unit_case.facts, regulation_used or regulation(unit_case.regulation), level, nominated_for
    )


def eligibility_streams(
    journal: Journal, season: str, unit: str, cut: Cut | None = None
) -> list[str]:
    """Return the ids of the streams that can affect a unit's eligibility in a season."""
    return [
        *unit_eligibility_streams(season, unit),
        *journal.streams(PartyRating.stream_prefix(season), cut),
    ]


def unit_eligibility_streams(season: str, unit: str) -> list[str]:
    """Return the ids of the streams that affect a unit's eligibility, except party ratings.

    The ids of party rating streams do not name the unit, so they need a lookup: see
    `eligibility_streams`.
    """
    return [
        Season.stream_id(season),
        Scorecard.stream_id(season, unit),
        Conduct.stream_id(season, unit),
        Matters.stream_id(season, unit),
        grade_stream(season, unit),
    ]


def fold_known_facts(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str, unit: str
) -> KnownFacts | None:
    """Compute a unit's eligibility data from event histories, without using the read models.

    Returns None if the histories hold nothing about the unit.
    """
    relevant = {
        stream: history
        for stream, history in histories.items()
        if not PartyRating.owns(stream) or any(unit in r.facts.concerns() for r in history)
    }
    card = Scorecard.stream_id(season, unit)
    facts = facts_by_unit(relevant, season)
    row = rows_in_memory(CardDraft, card, histories.get(card, ()))[SCORE.name].get((season, unit))
    inputs = known_facts_from_row(row, [*facts[SEASON_ITSELF], *facts[unit]])
    has_data = inputs.points_position or any(text != NO_FACTS_JSON for text, _ in facts[unit])
    return inputs if has_data else None


def facts_by_unit(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str
) -> Mapping[str, list[tuple[str, int]]]:
    """Project event histories into eligibility facts: (JSON, position) pairs, by unit.

    Scorecards are ignored. Looking up a unit that has no facts gives an empty list.
    """
    facts = defaultdict(list)
    for stream, history in histories.items():
        if history and (draft := DRAFTS.get(kind_of(stream))):
            rows = rows_in_memory(draft, stream, history)[FACT.name]
            for (row_season, unit, _), (text, position) in rows.items():
                if row_season == season:
                    facts[unit].append((text, position))
    return facts


def known_facts_from_row(row: Sequence[Any] | None, facts: Sequence[tuple[str, int]]) -> KnownFacts:
    """Combine a unit's row of the `score` table (None if it has none) with its other facts."""
    if not row:
        return NOTHING_KNOWN._replace(facts=facts)
    card = SCORE.by_name(row)
    return KnownFacts(
        points=card["figure"], layer=card["layer"], points_position=card["rests_on"],
        changed_at=card["position"], facts=facts, scale=card["scale"], has_zero=card["zero"],
        self_total=card["self"], stage=card["stage"], unscored_count=card["lacking"],
    )  # fmt: skip


class EligibilitySnapshot(NamedTuple):
    """The units' eligibility data from the read models, with the journal head when it was read."""

    facts_by_unit: dict[str, KnownFacts]
    position: int
    recorded_at: datetime
    is_disputed: bool = True
    """False if no dispute in the season currently concerns any of the units."""
    deletion_mark: str | None = None
    may_have_left: bool = True
    """False if none of the units has a membership of a cluster that ends."""


# Each row is the journal's head (`h`, with its event `e`) and three checks, followed by `k`: a row
# of `score` (`s`), `eligibility_fact` (`f`) or `ground_mark` (`m`), padded to the same columns.
# `{of}` matches the requested units, and `{about}` also the season's own rows. `{at}` is left for
# `TableSnapshot.render`, which selects the current or the past version of a table.
_FACTS_QUERY = (
    "select h.position, coalesce(e.recorded_at, {beginning}),"  # noqa: S608
    " exists (select from reading.dispute d where d.season = %(season)s and d.unit {of}),"
    f" (select {DELETION_MARK}),"
    " exists (select from reading.member m where m.unit {of} and m.to_day is not null),"
    " k.* from ledger.head h"
    " left join ledger.events e on e.notification_id = h.position left join ("
    " select s.unit, s.figure, s.layer, s.rests_on, s.position as moved, null as facts,"
    "  s.scale, s.zero, s.self, s.stage, s.lacking"
    "  from {{at}}score s where s.season = %(season)s and s.unit {of}"
    " union all select f.unit, null, null, null, f.position, f.facts, null, null, null, null, 0"
    "  from {{at}}eligibility_fact f where f.season = %(season)s and f.unit {about}"
    " union all select m.unit, null, m.source, null, null, m.periods, null, null, null, null, 0"
    "  from {{at}}ground_mark m where m.unit {about} and m.periods is not null"
    "  and (m.season = '' or m.season = %(season)s)"
    ") k on true"
)
# PostgreSQL plans the query for one unit once, but a query with a list every time.
_ONE_UNIT_QUERY = _FACTS_QUERY.format(
    beginning=BEGINNING, of="= %(asked)s", about=f"in (%(asked)s, '{SEASON_ITSELF}')"
)
_MANY_UNITS_QUERY = _FACTS_QUERY.format(
    beginning=BEGINNING,
    of="= any(%(asked)s)",
    about=f"= any(%(asked)s::text[] || '{SEASON_ITSELF}'::text)",
)


def load_known_facts(
    connection: Connection[Any],
    season: str,
    units: Sequence[str],
    snapshot: TableSnapshot = LIVE_TABLES,
) -> EligibilitySnapshot:
    """Load the units' eligibility data from the read models, omitting units that have none.

    A single SQL statement reads the facts and the journal's head, so that they are consistent. Pass
    `snapshot` to read the tables as they were at an earlier point in time.
    """
    query, unit_param = (
        (_ONE_UNIT_QUERY, units[0]) if len(units) == 1 else (_MANY_UNITS_QUERY, list(units))
    )
    cursor = connection.cursor(binary=True)
    params = {"season": season, "asked": unit_param, **snapshot.params}
    cursor.execute(snapshot.render(query), params, prepare=True)
    rows = cursor.fetchall()
    # Every row begins with the same five columns: `EligibilitySnapshot`'s last five fields.
    return EligibilitySnapshot(_known_by_unit(row[5:] for row in rows), *rows[0][:5])


def _known_by_unit(rows: Iterable[Sequence[Any]]) -> dict[str, KnownFacts]:
    """Group the mixed rows of `score`, `eligibility_fact` and `ground_mark` by unit."""
    cards: dict[str, KnownFacts] = {}
    facts: dict[str, list[tuple[str, int]]] = {}
    marks: dict[str, list[tuple[str, str]]] = {}
    units_with_data: set[str] = set()
    for row in rows:
        unit, figure, layer, rests_on, changed_at, contents, *card_columns = row
        if contents and layer:  # A `ground_mark` row has its source stream in `layer`.
            marks.setdefault(unit, []).append((layer, contents))
            continue
        if contents is not None:  # An `eligibility_fact` row.
            facts.setdefault(unit, []).append((contents, changed_at))
        elif unit is not None:  # A `score` row. The unit is null if the join found no row at all.
            scale, zero, self_total, stage, lacking = card_columns
            cards[unit] = KnownFacts(
                figure, layer, rests_on, changed_at, (), scale, zero, self_total, (), stage, lacking
            )
        if rests_on or contents not in {None, NO_FACTS_JSON}:
            units_with_data.add(unit)
    season_facts = facts.pop(SEASON_ITSELF, [])
    return {
        unit: cards.get(unit, NOTHING_KNOWN)._replace(
            facts=[*facts.get(unit, []), *season_facts],
            marks=[*marks.get(unit, ()), *marks.get(WILDCARD, ())],
        )
        for unit in dict.fromkeys([*cards, *facts])
        if unit in units_with_data
    }
