"""Read model of the facts that decide which awards a unit can be proposed for.

`eligibility_fact` holds what each stream says about a unit; the points come from `score`. Verdicts
are computed from both at each query, under the season's regulation, and never stored. So they are
always up to date.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Any, ClassVar, NamedTuple, TypeVar, get_args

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
from ledger.rulebook.regulation import DEFAULT, PartyLevel, Regulation, RequestedAward, regulation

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
REQUESTS: tuple[RequestedAward, ...] = get_args(RequestedAward)
SEASON_ITSELF = ""
"""The unit under which a season's own facts stand: they concern every unit of it."""


NOTHING_SAID = "{}"
"""The content of a stream's row for a unit that it no longer concerns."""


class InForce(NamedTuple):
    """A regulation and the day from which it is in force."""

    since: date
    regulation: str


class RatingFact(NamedTuple):
    """A party rating that counts for a unit; by the event at `certificate`, if that is given."""

    organisation: str
    level: PartyLevel
    status: Status
    as_of: date
    rated_by: Rater | None
    certificate: int | None
    positions: tuple[int, ...]
    order: tuple[int, int]

    def precedence(self) -> tuple[bool, tuple[int, int]]:
        """Return its rank among a unit's ratings: official above provisional, then the latest."""
        return self.status == "OFFICIAL", self.order


class ReplacementFact(NamedTuple):
    """The assessment that the council accepts instead of a party rating."""

    level: PartyLevel
    positions: tuple[int, ...]


class FactPeriod(NamedTuple):
    """The first and the last day of the ground that begins at a position."""

    position: int
    since: date
    until: date


class ConductGrounds(NamedTuple):
    """The grounds of a conduct record that count."""

    shortcomings: tuple[Shortcoming, ...] = ()
    inspections: tuple[Inspection, ...] = ()
    disciplines: tuple[Discipline, ...] = ()
    prosecutions: tuple[ProsecutionCase, ...] = ()
    confirmed: tuple[Confirmation, ...] = ()
    replacement: ReplacementFact | None = None


class StreamFacts(Struct, frozen=True, omit_defaults=True):
    """What one stream says of a unit or a season. SQL reads `grade` and `adopted` from its JSON."""

    rating: RatingFact | None = None
    conduct: ConductGrounds | None = None
    matters: tuple[VerifiedMatter, ...] = ()
    periods: tuple[FactPeriod, ...] = ()
    grade: str | None = None
    graded_at: tuple[int, ...] = ()
    adopted: tuple[InForce, ...] | None = None
    days: tuple[date, date] | None = None


_NOTHING, _NO_CONDUCT = StreamFacts(), ConductGrounds()
said_in = lru_cache(maxsize=4_096)(json.Decoder(StreamFacts).decode)
"""Return what a row says; nothing in it may have to be erased."""
S = TypeVar("S", bound=State)


class _FactDraft(StateDraft[S]):
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._events: dict[int, AnyRecorded] = {}

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        self._events[recorded.position] = recorded
        season, said = self.path[1], self.said().items()
        return {FACT.name: {(season, u, self.stream): (json.encode(f).decode(),) for u, f in said}}

    def said(self) -> Mapping[str, StreamFacts]:
        """Return what the state says, by unit."""
        raise NotImplementedError(type(self).__name__)

    def periods(self, grounds: Iterable[Sequence[int]]) -> tuple[FactPeriod, ...]:
        """Return the periods of the grounds with these events, as far as anybody gave days."""
        days = {at[0]: [d for p in at for d in _days(self._events[p]) if d] for at in grounds}
        return tuple(FactPeriod(at, min(its), max(its)) for at, its in days.items() if its)


def _days(recorded: AnyRecorded) -> tuple[date | None, ...]:
    match recorded.facts:
        case InspectionOpened(opened_on=day) | MatterOpened(opened_on=day):
            return (day, date.max) if recorded.dated or day != recorded.on else ()
        case ShortcomingFound(occurred_on=date() as day):
            return (day,)
        case DisciplineRecorded() as e if decided := day_on_paper(recorded):
            return e.offence_from, e.offence_to, decided
    return (day_on_paper(recorded),)


class ConductFacts(_FactDraft[Conduct]):
    """What a conduct record says."""

    kind = Conduct

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the grounds that count, with the positions of their events."""
        c = self.state
        if not (c.codes or c.confirmed):
            return {}
        inspections = (
            Inspection(
                g.signs_of_violation,
                g.status,
                DeferralException(e.authority, e.document, (e.position,))
                if (e := g.exception)
                else None,
                g.positions,
            )
            for g in counting(c.inspections)
        )
        disciplines = (
            Discipline(g.leader, g.form, g.positions, g.post == "CHIEF" if g.post else None)
            for g in counting(c.disciplines)
        )
        replacements = counting(c.replacements)[-1:]
        grounds = ConductGrounds(
            tuple(Shortcoming(g.kind, g.positions) for g in counting(c.shortcomings)),
            tuple(inspections),
            tuple(disciplines),
            tuple(ProsecutionCase(g.stage, g.ended, g.positions) for g in counting(c.prosecutions)),
            tuple(Confirmation(code, so, (at,)) for code, (so, at) in c.confirmed.items()),
            next((ReplacementFact(g.level, g.positions) for g in replacements), None),
        )
        effective = (
            *counting(c.shortcomings), *counting(c.disciplines), *replacements,
            *(g for g in counting(c.prosecutions) if g.ended in {None, "CONVICTED"}),
            *(g for g in counting(c.inspections) if g.may_be_excepted),
        )  # fmt: skip
        periods = self.periods(g.positions for g in effective)
        return {c.unit: StreamFacts(conduct=grounds, periods=periods)}


class MatterFacts(_FactDraft[Matters]):
    """What is or was being verified about a unit."""

    kind = Matters

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the matters with the positions of their events."""
        matters = tuple(
            VerifiedMatter(m.kind, m.violation, m.positions) for m in self.state.matters.values()
        )
        periods = self.periods(m.positions for m in matters if m.violation is None)
        return {self.path[2]: StreamFacts(matters=matters, periods=periods)} if matters else {}


class GradeFacts(_FactDraft[UnitGrade]):
    """The grade that was decided for a unit."""

    kind = UnitGrade

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the grade with the position of its decision."""
        decided, at = self.state.decided, self.state.position
        return {self.path[2]: StreamFacts(grade=decided.grade, graded_at=(at,))} if decided else {}


class RatingFacts(_FactDraft[PartyRating]):
    """What a party rating says of each unit it covers."""

    kind = PartyRating

    def said(self) -> Mapping[str, StreamFacts]:
        """Return the rating for each unit."""
        if (r := self.state.rating) is None:
            return {}
        fact = RatingFact(
            self.path[2], r.level, r.status, r.as_of, r.evaluator, None, r.positions, r.order
        )
        certified, periods = self.state.certified, self.periods([r.positions])
        return {
            u: StreamFacts(fact._replace(certificate=certified.get(u)), periods=periods)
            for u in r.covers
        }


class SeasonFacts(_FactDraft[Season]):
    """Under which regulations the season's verdicts are, each from its day; the season's days."""

    kind = Season

    def said(self) -> Mapping[str, StreamFacts]:
        """Return every regulation adopted, each with the day from which it is in force."""
        adopted = tuple(InForce(r.from_day, r.regulation) for r in self.state.regulations)
        first, last = self.state.starts_on, self.state.ends_on
        days = (first, last) if first and last else None
        return {SEASON_ITSELF: StreamFacts(adopted=adopted, days=days)}


DRAFTS: dict[str, type[RowBuilder]] = {
    "conduct": ConductFacts,
    "grade": GradeFacts,
    "matter": MatterFacts,
    "party-rating": RatingFacts,
    "season": SeasonFacts,
}
ELIGIBILITIES = Projection("eligibility", (FACT,), DRAFTS)


class UnitCase(NamedTuple):
    """Everything known about one unit's case, for any award.

    `regulation` is the one in force, `since` its first day, `previous` what was in force before it;
    None where the season adopted none. `day` is the day of the season it is asked for: the nearest
    one, or the last.
    """

    facts: Facts
    layer: Layer | None
    regulation: str
    position: int
    since: date | None = None
    previous: InForce | None = None
    day: date | None = None


class KnownFacts(NamedTuple):
    """What is recorded of a unit: the points that stand on its card, and the facts of each stream.

    `at` is the event its points rest on, 0 without one, `moved` the one that last moved them; facts
    are (JSON, position). `scale` is the card's, and `zero` says that a criterion has no points.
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
    """The streams in which its grounds may conflict, each with its periods as JSON."""
    stage: str | None = None


NOTHING_KNOWN = KnownFacts(None, None, 0, 0, ())
_OPEN = TAKES | OPEN_FOR_UNIT
"""The stages in which the cluster can still change lines, whatever the council has decided."""


def case(known: KnownFacts, on: date | None = None) -> UnitCase:
    """Return the case from the recorded facts, under the regulation in force on a day.

    Without a day, under the last one adopted, which holds at the season's end. A day before the
    first one's goes by the first.
    """
    rating: RatingFact | None = None
    conduct, matters, position = _NO_CONDUCT, _NOTHING.matters, known.moved
    season = graded = _NOTHING
    for text, moved_at in known.facts:
        said = said_in(text)
        position = max(position, moved_at)
        if said.rating and (rating is None or rating.precedence() < said.rating.precedence()):
            rating = said.rating
        conduct, matters = said.conduct or conduct, said.matters or matters
        season, graded = season if said.adopted is None else said, said if said.grade else graded
    rated = rating or conduct.replacement
    facts = Facts(
        requested="CITY_MERIT",
        points=known.points,
        party_rating=rated.level if rated else None,
        shortcomings=conduct.shortcomings,
        inspections=conduct.inspections,
        disciplines=conduct.disciplines,
        prosecutions=conduct.prosecutions,
        points_provisional=known.layer != "COUNCIL" or known.stage in _OPEN,
        points_positions=(known.at,) if known.at else (),
        party_positions=rated.positions if rated else (),
        rated_by=rating.rated_by if rating else None,
        matters=matters,
        scale=known.scale,
        zero=known.zero,
        no_self_score=bool(known.at)
        and (known.layer is None or (known.scale is not None and known.own is None)),
        confirmed=conduct.confirmed,
        must_confirm=True,
        grade=graded.grade,
        grade_positions=graded.graded_at,
    )
    adopted = season.adopted or ()
    begun = adopted if on is None else [a for a in adopted if a.since <= on]
    last = max(len(begun), min(1, len(adopted)))
    now, previous = (adopted[i] if i >= 0 else None for i in (last - 1, last - 2))
    return UnitCase(
        facts,
        known.layer,
        now.regulation if now else DEFAULT,
        position,
        now.since if now else None,
        previous,
        _day_of_season(season.days, on),
    )


def _day_of_season(days: tuple[date, date] | None, on: date | None) -> date | None:
    if not days:
        return on
    first, last = days
    return last if on is None else min(max(on, first), last)


def verdicts(of: UnitCase, under: Regulation | None = None) -> Iterator[tuple[str, CaseVerdict]]:
    """Return the verdict on each award that can be requested.

    `under` may be left out only where the case is under a shipped regulation.
    """
    rules = under or regulation(of.regulation)
    return assess_each(of.facts, rules, rules.requestable)


def verdict_for(
    of: UnitCase, level: str, nominated: str | None, under: Regulation | None = None
) -> tuple[str, CaseVerdict]:
    """Return the verdict that an act on a level goes by, and the award it was judged for.

    `nominated` is what the unit was nominated for before any lowering (B.III.1.2-3).
    """
    return assess_level(of.facts, under or regulation(of.regulation), level, nominated)


def streams_about(journal: Journal, season: str, unit: str, cut: Cut | None = None) -> list[str]:
    """Return the streams that can concern a unit's eligibility in a season."""
    return [*own_streams(season, unit), *journal.streams(PartyRating.stream_prefix(season), cut)]


def own_streams(season: str, unit: str) -> list[str]:
    """Return the same without the party ratings, whose ids do not name the unit."""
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
    """Return what the histories of the streams about a unit give; None when they hold nothing."""
    own = {
        stream: history
        for stream, history in histories.items()
        if not PartyRating.owns(stream) or any(unit in r.facts.concerns() for r in history)
    }
    card, facts = Scorecard.stream_id(season, unit), facts_by_unit(own, season)
    row = in_memory(CardDraft, card, histories.get(card, ()))[SCORE.name].get((season, unit))
    known = known_of(row, [*facts[SEASON_ITSELF], *facts[unit]])
    return known if known.at or any(text != NOTHING_SAID for text, _ in facts[unit]) else None


def facts_by_unit(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str
) -> Mapping[str, list[tuple[str, int]]]:
    """Return for any unit what some streams other than cards say of it, as `KnownFacts` has it."""
    facts = defaultdict(list)
    for stream, history in histories.items():
        if history and (draft := DRAFTS.get(kind_of(stream))):
            for (of, unit, _), (text, at) in in_memory(draft, stream, history)[FACT.name].items():
                if of == season:
                    facts[unit].append((text, at))
    return facts


def known_of(row: Sequence[Any] | None, facts: Sequence[tuple[str, int]]) -> KnownFacts:
    """Return what is known of a unit from its row of `score`, if it has one, and other facts."""
    if not row:
        return NOTHING_KNOWN._replace(facts=facts)
    card = SCORE.by_name(row)
    return KnownFacts(
        card["figure"], card["layer"], card["rests_on"], card["position"], facts, card["scale"],
        card["zero"], card["self"], stage=card["stage"],
    )  # fmt: skip


class Now(NamedTuple):
    """What the read models hold of units, by unit, and up to where they are."""

    known: dict[str, KnownFacts]
    position: int
    recorded_at: datetime
    is_disputed: bool = True
    """False if no disagreement of the season is about one of the units, at present."""


_NO_CARD = (None, None, 0, 0, None, False, None, None)
_NOW = (
    "select h.position, coalesce(e.recorded_at, {beginning}),"
    " exists (select from reading.dispute d where d.season = %(season)s and d.unit {of}),"
    " k.* from ledger.head h"
    " left join ledger.events e on e.notification_id = h.position left join ("
    " select s.unit, s.figure, s.layer, s.rests_on, s.position as moved, null as facts,"
    "  s.scale, s.zero, s.self, s.stage"
    "  from {{at}}score s where s.season = %(season)s and s.unit {of}"
    " union all select f.unit, null, null, null, f.position, f.facts, null, null, null, null"
    "  from {{at}}eligibility_fact f where f.season = %(season)s and f.unit {about}"
    " union all select m.unit, null, m.source, null, null, m.periods, null, null, null, null"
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
    connection: Connection[Any], season: str, units: Sequence[str], among: Stood = NOW
) -> Now:
    """Return what the read models hold of units; those of which nothing is recorded are left out.

    One statement: the facts and the head are of one state.
    """
    query, asked = (_ONE, units[0]) if len(units) == 1 else (_MANY, list(units))
    cursor = connection.cursor(binary=True)
    given = {"season": season, "asked": asked, **among.params}
    cursor.execute(among.over(query), given, prepare=True)
    rows = cursor.fetchall()
    cards: dict[str, tuple[Any, ...]] = {}
    facts: dict[str, list[tuple[str, int]]] = {}
    marks: dict[str, list[tuple[str, str]]] = {}
    said: set[str] = set()
    for _, _, _, unit, figure, layer, rests_on, moved, contents, scale, zero, own, stage in rows:
        if contents and layer:  # a mark has its source in that column
            marks.setdefault(unit, []).append((layer, contents))
            continue
        if contents is not None:
            facts.setdefault(unit, []).append((contents, moved))
        elif unit is not None:
            cards[unit] = (figure, layer, rests_on, moved, scale, zero, own, stage)
        if rests_on or contents not in {None, NOTHING_SAID}:
            said.add(unit)
    of_season = facts.pop(SEASON_ITSELF, [])
    known: dict[str, KnownFacts] = {}
    for unit in dict.fromkeys([*cards, *facts]):
        if unit in said:
            points, layer, at, moved, scale, zero, own, stage = cards.get(unit, _NO_CARD)
            about = [*facts.get(unit, []), *of_season]
            marked = [*marks.get(unit, ()), *marks.get(EVERY, ())]
            known[unit] = KnownFacts(
                points, layer, at, moved, about, scale, zero, own, marked, stage
            )
    return Now(known, *rows[0][:3])
