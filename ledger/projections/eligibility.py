"""Read model of the facts that decide which awards a unit can be proposed for.

`eligibility_fact` holds what each stream says about a unit; the points come from `score`. Verdicts
are computed from both at each query, under the season's regulation, and never stored. So they are
always up to date.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Any, ClassVar, NamedTuple, get_args

from psycopg import Connection

from ledger.aggregates.conduct import Conduct, counting
from ledger.aggregates.grade import UnitGrade, grade_stream
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.event_rows import BEGINNING
from ledger.journal.journal import Cut, Journal
from ledger.journal.mapper import canonical
from ledger.kernel.events import AnyRecorded
from ledger.kernel.terms import Layer
from ledger.projections.directory import Contents, StateDraft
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
from ledger.rulebook.regulation import DEFAULT, Regulation, RequestedAward, regulation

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


class ConductFacts(StateDraft[Conduct]):
    """What a conduct record says."""

    kind = Conduct
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the effective grounds, with the positions of their events.

        What was said of a fact that never was says nothing by itself.
        """
        del recorded
        c = self.state
        if not (c.codes or c.confirmed):
            return {FACT.name: {}}
        replacement = counting(c.replacements)
        facts: dict[str, Any] = {
            "shortcomings": [[g.kind, g.positions] for g in counting(c.shortcomings)],
            "inspections": [
                [
                    g.signs_of_violation,
                    g.status,
                    [g.exception.authority, g.exception.document, [g.exception.position]]
                    if g.exception
                    else None,
                    g.positions,
                ]
                for g in counting(c.inspections)
            ],
            "disciplines": [
                [g.leader, g.form, g.positions, *([g.post == "CHIEF"] if g.post else [])]
                for g in counting(c.disciplines)
            ],
            "prosecutions": [[g.stage, g.ended, g.positions] for g in counting(c.prosecutions)],
            "replacement": [replacement[-1].level, replacement[-1].positions]
            if replacement
            else None,
        }
        if c.confirmed:
            facts["confirmed"] = [[code, *answer] for code, answer in c.confirmed.items()]
        season, unit = self.path[1], self.path[2]
        return {FACT.name: {(season, unit, self.stream): (_as_json(facts),)}}


class MatterFacts(StateDraft[Matters]):
    """What is or was being verified about a unit."""

    kind = Matters
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the matters with the positions of their events."""
        del recorded
        if not self.state.matters:
            return {FACT.name: {}}
        found = [[m.kind, m.violation, m.positions] for m in self.state.matters.values()]
        season, unit = self.path[1], self.path[2]
        return {FACT.name: {(season, unit, self.stream): (_as_json({"matters": found}),)}}


class GradeFacts(StateDraft[UnitGrade]):
    """The grade that was decided for a unit."""

    kind = UnitGrade
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the grade with the position of its decision."""
        del recorded
        if self.state.decided is None:
            return {FACT.name: {}}
        facts = {"grade": self.state.decided.grade, "graded_at": [self.state.position]}
        return {FACT.name: {(self.path[1], self.path[2], self.stream): (_as_json(facts),)}}


class RatingFacts(StateDraft[PartyRating]):
    """What a party rating says of each unit it covers."""

    kind = PartyRating
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return the rating for each unit."""
        del recorded
        rating = self.state.rating
        if rating is None:
            return {FACT.name: {}}
        facts: dict[str, Any] = {
            "rating": rating.level,
            "status": rating.status,
            "positions": rating.positions,
            "order": rating.order,
        }
        if rating.evaluator is not None:
            facts["rated_by"] = rating.evaluator
        contents = _as_json(facts)
        return {
            FACT.name: {(self.path[1], unit, self.stream): (contents,) for unit in rating.covers}
        }


class SeasonFacts(StateDraft[Season]):
    """Under which regulations the season's verdicts are, each from its day; the season's days."""

    kind = Season
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = {FACT.name: (NOTHING_SAID,)}
    tables: ClassVar[tuple[Table, ...]] = (FACT,)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return every regulation adopted, each with the day from which it is in force."""
        del recorded
        adopted = [[r.from_day.isoformat(), r.regulation] for r in self.state.regulations]
        first, last = self.state.starts_on, self.state.ends_on
        days = [first.isoformat(), last.isoformat()] if first and last else None
        contents = _as_json({"adopted": adopted, "days": days})
        return {FACT.name: {(self.path[1], SEASON_ITSELF, self.stream): (contents,)}}


DRAFTS: dict[str, type[RowBuilder]] = {
    "conduct": ConductFacts,
    "grade": GradeFacts,
    "matter": MatterFacts,
    "party-rating": RatingFacts,
    "season": SeasonFacts,
}
ELIGIBILITIES = Projection("eligibility", (FACT,), DRAFTS)


class InForce(NamedTuple):
    """A regulation and the day from which it is in force."""

    since: date
    regulation: str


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


NOTHING_KNOWN = KnownFacts(None, None, 0, 0, ())


def case(known: KnownFacts, on: date | None = None) -> UnitCase:
    """Return the case from the recorded facts, under the regulation in force on a day.

    Without a day, under the last one adopted, which holds at the season's end. A day before the
    first one's goes by the first.
    """
    found: dict[str, Any] = {}
    ratings: list[Mapping[str, Any]] = []
    position = known.moved
    for text, moved_at in known.facts:
        said = _said(text)
        position = max(position, moved_at)
        if "rating" in said:
            ratings.append(said)
        else:
            found.update(said)
    rating, rested_on, rated_by = _rating(ratings, found.get("replacement"))
    facts = Facts(
        requested="CITY_MERIT",
        points=known.points,
        party_rating=rating,
        shortcomings=found.get("shortcomings", ()),
        inspections=found.get("inspections", ()),
        disciplines=found.get("disciplines", ()),
        prosecutions=found.get("prosecutions", ()),
        points_provisional=known.layer != "COUNCIL",
        points_positions=(known.at,) if known.at else (),
        party_positions=rested_on,
        rated_by=rated_by,
        matters=found.get("matters", ()),
        scale=known.scale,
        zero=known.zero,
        no_self_score=bool(known.at)
        and (known.layer is None or (known.scale is not None and known.own is None)),
        confirmed=found.get("confirmed", ()),
        must_confirm=True,
        grade=found.get("grade"),
        grade_positions=found.get("graded_at", ()),
    )
    adopted: tuple[InForce, ...] = found.get("adopted", ())
    begun = adopted if on is None else [a for a in adopted if a.since <= on]
    last = max(len(begun), min(1, len(adopted)))
    now, previous = (adopted[i] if i >= 0 else None for i in (last - 1, last - 2))
    return UnitCase(
        facts,
        known.layer,
        now.regulation if now else found.get("regulation") or DEFAULT,
        position,
        now.since if now else None,
        previous,
        _day_of_season(found.get("days"), on),
    )


def _exception(approved: Sequence[Any] | None) -> DeferralException | None:
    if approved is None:
        return None
    authority, document, positions = approved
    return DeferralException(authority, document, tuple(positions))


_READ: Mapping[str, Callable[[Any], Any]] = {
    "shortcomings": lambda rows: tuple(Shortcoming(kind, tuple(p)) for kind, p in rows),
    "inspections": lambda rows: tuple(
        Inspection(signs, status, _exception(e), tuple(p)) for signs, status, e, p in rows
    ),
    "disciplines": lambda rows: tuple(
        Discipline(leader, f, tuple(p), *chief) for leader, f, p, *chief in rows
    ),
    "confirmed": lambda rows: tuple(Confirmation(code, so, (at,)) for code, so, at in rows),
    "prosecutions": lambda rows: tuple(ProsecutionCase(s, ended, tuple(p)) for s, ended, p in rows),
    "matters": lambda rows: tuple(VerifiedMatter(kind, v, tuple(p)) for kind, v, p in rows),
    "graded_at": tuple,
    "adopted": lambda rows: tuple(InForce(date.fromisoformat(day), r) for day, r in rows),
    "days": lambda days: days and tuple(map(date.fromisoformat, days)),
}
"""How a row's facts become what the rules take; other values stay as they are."""


@lru_cache(maxsize=4_096)
def _said(text: str) -> Mapping[str, Any]:
    """Return what a row says; nothing in it may have to be erased."""
    return {
        name: _READ[name](value) if name in _READ else value
        for name, value in json.loads(text).items()
    }


def _day_of_season(days: tuple[date, date] | None, on: date | None) -> date | None:
    if not days:
        return on
    first, last = days
    return last if on is None else min(max(on, first), last)


def _rating(
    ratings: list[Mapping[str, Any]], replacement: list[Any] | None
) -> tuple[Any, tuple[int, ...], Any]:
    """Return the effective rating, its events, and who rated.

    An official one before a provisional one, the latest of them.
    """
    if ratings:
        said = max(ratings, key=lambda one: (one["status"] == "OFFICIAL", one["order"]))
        return said["rating"], tuple(said["positions"]), said.get("rated_by")
    if replacement:
        return replacement[0], tuple(replacement[1]), None
    return None, (), None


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
    return [
        Season.stream_id(season),
        Scorecard.stream_id(season, unit),
        Conduct.stream_id(season, unit),
        Matters.stream_id(season, unit),
        grade_stream(season, unit),
        *journal.streams(PartyRating.stream_prefix(season), cut),
    ]


def known_in_memory(
    histories: Mapping[str, Sequence[AnyRecorded]], season: str, unit: str
) -> KnownFacts | None:
    """Return what the histories of the streams about a unit give; None when they hold nothing."""
    card, facts = Scorecard.stream_id(season, unit), facts_by_unit(histories, season)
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
        card["zero"], card["self"],
    )  # fmt: skip


class Now(NamedTuple):
    """What the read models hold of units, by unit, and up to where they are."""

    known: dict[str, KnownFacts]
    position: int
    recorded_at: datetime
    is_disputed: bool = True
    """False if no disagreement of the season is about one of the units, at present."""


_NOW = (
    "select h.position, coalesce(e.recorded_at, {beginning}),"
    " exists (select from reading.dispute d where d.season = %(season)s and d.unit {of}),"
    " k.* from ledger.head h"
    " left join ledger.events e on e.notification_id = h.position left join ("
    " select s.unit, s.figure, s.layer, s.rests_on, s.position as moved, null as facts,"
    "  s.scale, s.zero, s.self"
    "  from {{at}}score s where s.season = %(season)s and s.unit {of}"
    " union all select f.unit, null, null, null, f.position, f.facts, null, null, null"
    "  from {{at}}eligibility_fact f where f.season = %(season)s and f.unit {about}"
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
    said: set[str] = set()
    for _, _, _, unit, figure, layer, rests_on, moved, contents, scale, zero, own in rows:
        if contents is not None:
            facts.setdefault(unit, []).append((contents, moved))
        elif unit is not None:
            cards[unit] = (figure, layer, rests_on, moved, scale, zero, own)
        if rests_on or contents not in {None, NOTHING_SAID}:
            said.add(unit)
    of_season = facts.pop(SEASON_ITSELF, [])
    known: dict[str, KnownFacts] = {}
    for unit in dict.fromkeys([*cards, *facts]):
        if unit in said:
            points, layer, at, moved, *more = cards.get(unit, (None, None, 0, 0))
            about = [*facts.get(unit, []), *of_season]
            known[unit] = KnownFacts(points, layer, at, moved, about, *more)
    return Now(known, *rows[0][:3])


def _as_json(facts: Mapping[str, Any]) -> str:
    return canonical(facts).decode()
