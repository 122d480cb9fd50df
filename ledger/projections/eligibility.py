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
    counting,
)
from ledger.aggregates.grade import UnitGrade, grade_stream
from ledger.aggregates.matter import MatterOpened, Matters
from ledger.aggregates.party_rating import PartyRating, Status
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT, TAKES
from ledger.aggregates.season import Season
from ledger.journal.checking.deletions import DELETION_MARK
from ledger.journal.event_rows import BEGINNING
from ledger.journal.journal import Cut, Journal
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.terms import Layer
from ledger.projections.directory import Contents, StateDraft
from ledger.projections.inversions import day_on_paper
from ledger.projections.marks import EVERY
from ledger.projections.past import NOW, Stood
from ledger.projections.projection import Projection, RowBuilder, Table, in_memory, kind_of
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


NOTHING_SAID = "{}"
"""The content of a stream's row for a unit that it no longer concerns."""


class InForce(NamedTuple):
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
    adopted: tuple[InForce, ...] | None = None
    days: tuple[date, date] | None = None


_NOTHING = StreamFacts()
_NO_CONDUCT = ConductGrounds()
said_in = lru_cache(maxsize=4_096)(json.Decoder(StreamFacts).decode)
"""Decode a row's JSON. Caching is safe because it holds no data that may have to be erased."""


class _FactDraft[S: State](StateDraft[S]):
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._events: dict[int, AnyRecorded] = {}

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        self._events[recorded.position] = recorded
        season, unit_facts = self.path[1], self.said().items()
        return {
            FACT.name: {(season, u, self.stream): (json.encode(f).decode(),) for u, f in unit_facts}
        }

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the eligibility facts in the aggregate's current state, by unit."""
        raise NotImplementedError(type(self).__name__)

    def periods(self, grounds: Iterable[Sequence[int]]) -> tuple[FactPeriod, ...]:
        """Return the date range of each fact, omitting facts whose events state no dates.

        Each item of `grounds` lists the positions of one fact's events.
        """
        days = {
            positions[0]: [d for p in positions for d in _days(self._events[p]) if d]
            for positions in grounds
        }
        return tuple(
            FactPeriod(position, min(dates), max(dates))
            for position, dates in days.items()
            if dates
        )


def _days(recorded: AnyRecorded) -> tuple[date | None, ...]:
    """Return the dates that bound the fact in an event; `date.max` ends one that is still open."""
    match recorded.facts:
        case InspectionOpened(opened_on=day) | MatterOpened(opened_on=day):
            return (day, date.max) if recorded.dated or day != recorded.on else ()
        case ShortcomingFound(occurred_on=date() as day):
            return (day,)
        case DisciplineRecorded() as facts if decided_on := day_on_paper(recorded):
            return facts.offence_from, facts.offence_to, decided_on
    return (day_on_paper(recorded),)


class ConductFacts(_FactDraft[Conduct]):
    """Projects a unit's conduct record into eligibility facts."""

    kind = Conduct

    def said(self) -> Mapping[str, StreamFacts]:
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
            for entry in counting(conduct.inspections)
        )
        disciplines = (
            Discipline(
                entry.leader,
                entry.form,
                entry.positions,
                entry.post == "CHIEF" if entry.post else None,
            )
            for entry in counting(conduct.disciplines)
        )
        replacements = counting(conduct.replacements)[-1:]
        grounds = ConductGrounds(
            tuple(
                Shortcoming(entry.kind, entry.positions) for entry in counting(conduct.shortcomings)
            ),
            tuple(inspections),
            tuple(disciplines),
            tuple(
                ProsecutionCase(entry.stage, entry.ended, entry.positions)
                for entry in counting(conduct.prosecutions)
            ),
            tuple(
                Confirmation(code, is_so, (position,))
                for code, (is_so, position) in conduct.confirmed.items()
            ),
            next((ReplacementFact(entry.level, entry.positions) for entry in replacements), None),
        )
        effective = (
            *counting(conduct.shortcomings),
            *counting(conduct.disciplines),
            *replacements,
            *(
                entry
                for entry in counting(conduct.prosecutions)
                if entry.ended in {None, "CONVICTED"}
            ),
            *(entry for entry in counting(conduct.inspections) if entry.may_be_excepted),
        )
        periods = self.periods(entry.positions for entry in effective)
        return {conduct.unit: StreamFacts(conduct=grounds, periods=periods)}


class MatterFacts(_FactDraft[Matters]):
    """Projects a unit's open and concluded verification matters into eligibility facts."""

    kind = Matters

    def said(self) -> Mapping[str, StreamFacts]:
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

    def said(self) -> Mapping[str, StreamFacts]:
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

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the party organisation's current rating for each unit that it covers."""
        if (rating := self.state.rating) is None:
            return {}
        fact = RatingFact(
            self.path[2],
            rating.level,
            rating.status,
            rating.as_of,
            rating.evaluator,
            None,
            rating.positions,
            rating.order,
        )
        certificates, periods = self.state.certified, self.periods([rating.positions])
        return {
            unit: StreamFacts(fact._replace(certificate=certificates.get(unit)), periods=periods)
            for unit in rating.covers
        }


class SeasonFacts(_FactDraft[Season]):
    """Projects a season's dates and adopted regulations into eligibility facts."""

    kind = Season

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the season's dates and its regulations, each with its effective date.

        The only key is `SEASON_ITSELF`, because these facts apply to every unit.
        """
        regulations = tuple(InForce(r.from_day, r.regulation) for r in self.state.regulations)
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
    previous: InForce | None = None
    day: date | None = None
    lacking: int = 0


class KnownFacts(NamedTuple):
    """The raw eligibility data of a unit: its current points, and the facts from each stream.

    `at` is the position of the last scorecard event that the points depend on, or 0 if there is
    none. `moved` is the position of the event that last changed them. `facts` holds (JSON,
    position) pairs. `scale` is the scorecard's maximum total, and `zero` is whether some criterion
    scored zero, ignoring bonuses and deductions (None if unknown).
    """

    points: Decimal | None
    layer: Layer | None
    at: int
    moved: int
    facts: Sequence[tuple[str, int]]
    scale: Decimal | None = None
    zero: bool | None = False
    own: Decimal | None = None
    """The total of the self-score."""
    marks: Sequence[tuple[str, str]] = ()
    """The streams whose facts about the unit may conflict, each with date ranges as JSON."""
    stage: str | None = None
    lacking: int = 0
    """How many criteria still count with their self-score, because they await their scorer."""


NOTHING_KNOWN = KnownFacts(None, None, 0, 0, ())
_OPEN = TAKES | OPEN_FOR_UNIT
"""The stages in which the cluster can still change points, whatever the council has decided."""


def case(inputs: KnownFacts, on: date | None = None) -> UnitCase:
    """Combine a unit's recorded facts into the input for an eligibility assessment.

    `on` selects the regulation in force on that date. None selects the last one adopted, which
    applies at the season's end. A date before the first regulation selects the first.
    """
    rating: RatingFact | None = None
    conduct, matters, position = _NO_CONDUCT, _NOTHING.matters, inputs.moved
    season = grade_facts = _NOTHING
    for text, moved_at in inputs.facts:
        stream_facts = said_in(text)
        position = max(position, moved_at)
        if stream_facts.rating and (
            rating is None or rating.precedence() < stream_facts.rating.precedence()
        ):
            rating = stream_facts.rating
        conduct, matters = stream_facts.conduct or conduct, stream_facts.matters or matters
        if stream_facts.adopted is not None:
            season = stream_facts
        if stream_facts.grade:
            grade_facts = stream_facts
    assessment = rating or conduct.replacement
    facts = Facts(
        requested="CITY_MERIT",
        points=inputs.points,
        party_rating=assessment.level if assessment else None,
        shortcomings=conduct.shortcomings,
        inspections=conduct.inspections,
        disciplines=conduct.disciplines,
        prosecutions=conduct.prosecutions,
        points_provisional=inputs.layer != "COUNCIL" or inputs.stage in _OPEN or inputs.lacking > 0,
        points_positions=(inputs.at,) if inputs.at else (),
        party_positions=assessment.positions if assessment else (),
        rated_by=rating.rated_by if rating else None,
        matters=matters,
        scale=inputs.scale,
        zero=inputs.zero,
        no_self_score=bool(inputs.at)
        and (inputs.layer is None or (inputs.scale is not None and inputs.own is None)),
        confirmed=conduct.confirmed,
        must_confirm=True,
        grade=grade_facts.grade,
        grade_positions=grade_facts.graded_at,
    )
    regulations = season.adopted or ()
    in_effect = regulations if on is None else [a for a in regulations if a.since <= on]
    last = max(len(in_effect), min(1, len(regulations)))
    now, previous = (regulations[i] if i >= 0 else None for i in (last - 1, last - 2))
    return UnitCase(
        facts,
        inputs.layer,
        now.regulation if now else DEFAULT,
        position,
        now.since if now else None,
        previous,
        _day_of_season(season.days, on),
        inputs.lacking,
    )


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


def streams_about(journal: Journal, season: str, unit: str, cut: Cut | None = None) -> list[str]:
    """Return the ids of the streams that can affect a unit's eligibility in a season."""
    return [*own_streams(season, unit), *journal.streams(PartyRating.stream_prefix(season), cut)]


def own_streams(season: str, unit: str) -> list[str]:
    """Return the ids of the streams that affect a unit's eligibility, except party ratings.

    The ids of party rating streams do not name the unit, so they need a lookup: see
    `streams_about`.
    """
    return [
        Season.stream_id(season),
        Scorecard.stream_id(season, unit),
        Conduct.stream_id(season, unit),
        Matters.stream_id(season, unit),
        grade_stream(season, unit),
    ]


def known_in_memory(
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
    row = in_memory(CardDraft, card, histories.get(card, ()))[SCORE.name].get((season, unit))
    inputs = known_of(row, [*facts[SEASON_ITSELF], *facts[unit]])
    return inputs if inputs.at or any(text != NOTHING_SAID for text, _ in facts[unit]) else None


def facts_by_unit(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str
) -> Mapping[str, list[tuple[str, int]]]:
    """Project event histories into eligibility facts: (JSON, position) pairs, by unit.

    Scorecards are ignored. Looking up a unit that has no facts gives an empty list.
    """
    facts = defaultdict(list)
    for stream, history in histories.items():
        if history and (draft := DRAFTS.get(kind_of(stream))):
            for (row_season, unit, _), (text, position) in in_memory(draft, stream, history)[
                FACT.name
            ].items():
                if row_season == season:
                    facts[unit].append((text, position))
    return facts


def known_of(row: Sequence[Any] | None, facts: Sequence[tuple[str, int]]) -> KnownFacts:
    """Combine a unit's row of the `score` table (None if it has none) with its other facts."""
    if not row:
        return NOTHING_KNOWN._replace(facts=facts)
    card = SCORE.by_name(row)
    return KnownFacts(
        card["figure"], card["layer"], card["rests_on"], card["position"], facts, card["scale"],
        card["zero"], card["self"], stage=card["stage"], lacking=card["lacking"],
    )  # fmt: skip


class Now(NamedTuple):
    """The units' eligibility data from the read models, with the journal head when it was read."""

    known: dict[str, KnownFacts]
    position: int
    recorded_at: datetime
    is_disputed: bool = True
    """False if no dispute in the season currently concerns any of the units."""
    deletion_mark: str | None = None
    may_have_left: bool = True
    """False if none of the units has a membership of a cluster that ends."""


_NO_CARD = (None, None, 0, 0, None, False, None, None, 0)
_NOW = (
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
_ONE = _NOW.format(
    beginning=BEGINNING, of="= %(asked)s", about=f"in (%(asked)s, '{SEASON_ITSELF}')"
)
_MANY = _NOW.format(
    beginning=BEGINNING,
    of="= any(%(asked)s)",
    about=f"= any(%(asked)s::text[] || '{SEASON_ITSELF}'::text)",
)


def known_now(
    connection: Connection[Any], season: str, units: Sequence[str], snapshot: Stood = NOW
) -> Now:
    """Load the units' eligibility data from the read models, omitting units that have none.

    A single SQL statement reads the facts and the journal's head, so that they are consistent. Pass
    `snapshot` to read the tables as they were at an earlier point in time.
    """
    query, unit_param = (_ONE, units[0]) if len(units) == 1 else (_MANY, list(units))
    cursor = connection.cursor(binary=True)
    params = {"season": season, "asked": unit_param, **snapshot.params}
    cursor.execute(snapshot.over(query), params, prepare=True)
    rows = cursor.fetchall()
    cards: dict[str, tuple[Any, ...]] = {}
    facts: dict[str, list[tuple[str, int]]] = {}
    marks: dict[str, list[tuple[str, str]]] = {}
    units_with_data: set[str] = set()
    for row in rows:
        (
            unit,
            figure,
            layer,
            rests_on,
            changed_at,
            contents,
            scale,
            zero,
            self_total,
            stage,
            lacking,
        ) = row[5:]
        if contents and layer:  # A `ground_mark` row has its source stream in `layer`.
            marks.setdefault(unit, []).append((layer, contents))
            continue
        if contents is not None:
            facts.setdefault(unit, []).append((contents, changed_at))
        elif unit is not None:
            cards[unit] = (
                figure,
                layer,
                rests_on,
                changed_at,
                scale,
                zero,
                self_total,
                stage,
                lacking,
            )
        if rests_on or contents not in {None, NOTHING_SAID}:
            units_with_data.add(unit)
    of_season = facts.pop(SEASON_ITSELF, [])
    inputs_by_unit: dict[str, KnownFacts] = {}
    for unit in dict.fromkeys([*cards, *facts]):
        if unit in units_with_data:
            points, layer, card_position, changed_at, scale, zero, self_total, stage, lacking = (
                cards.get(unit, _NO_CARD)
            )
            unit_facts = [*facts.get(unit, []), *of_season]
            unit_marks = [*marks.get(unit, ()), *marks.get(EVERY, ())]
            inputs_by_unit[unit] = KnownFacts(
                points,
                layer,
                card_position,
                changed_at,
                unit_facts,
                scale,
                zero,
                self_total,
                unit_marks,
                stage,
                lacking,
            )
    return Now(inputs_by_unit, *rows[0][:5])
