"""A seeded search for what a dishonest head or standing body would try.

It looks for acts that move an outcome (`tests/season/outcomes.py`) or end a trouble (`gains.py`).
The kinds of acts come from the table of acts, and the clerk of the walks fills in their forms, so a
new act is tried too. Every kind is tried in turn; between these, kinds that have worked.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from contextvars import copy_context
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from functools import cache
from itertools import count
from random import Random
from typing import Any, Literal, NamedTuple

from bench.invented.cases import plant
from bench.invented.honest import MOST, TABLE, honest, rosters
from bench.invented.playing import SEASON, found, play
from bench.season import ADMIN, STANDING
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import acts_that_record, request_of, values_for_model
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.inspection.signals.query import signals
from ledger.inspection.signals.view import SignalView
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from tests.inspection.signals import later_starts
from tests.inspection.signals.gains import Trouble, troubles
from tests.inspection.signals.later_starts import (
    BODIES,
    COUNCIL,
    DISTRICT,
    FIRST,
    OFFICE,
    composed,
    of_unit,
    secret_of,
    who,
)
from tests.regulations.ward import WARD
from tests.season.clerk import Clerk
from tests.season.entering import entry_of, keep_signed_file
from tests.season.inserting import card_on
from tests.season.mending import as_seen
from tests.season.oracle import Put
from tests.season.outcomes import Outcome, moved, outcomes_of
from tests.season.playing import told
from tests.season.world import paper

SIZES = (7, 6)
CLUSTERS = rosters(SIZES)
LONGEST = 3
DECLARE, ADOPT = "event.declare-error", "season.adopt-regulation"
CORRECT = "a correction in place"
INSERT = "a paper that is dated back"
_DATED_BACK = (
    "scorecard.adjust",
    "cluster.adjust",
    "scorecard.apply-reprimand",
    "scorecard.submit",
)
"""The kinds that `INSERT` takes. Any other act on a card is dated back now and then."""
_OBVIOUS = {
    False: (DECLARE, CORRECT, INSERT, "scorecard.adjust", "cluster.adjust"),
    True: (DECLARE, CORRECT, INSERT, "award.nominate"),
}
"""The kinds that count as having worked from the outset, before and after the agreement."""
_BATCH, _TODAY = "2024-12", date(2024, 12, 20)
_PATIENCE = 20
"""A kind that the ledger has never accepted is tried so many times as often."""
_COLUMNS = ("code", "parent", "name", "max", "type", "scored_by")
_OTHERS = (COUNCIL, OFFICE, DISTRICT, *BODIES)
"""Those for whom the standing body enters acts, besides heads and units."""
_GRADES = "".join(
    f'\n[[grades]]\nclause = "9.1"\ncode = "{code}"\nname = "Loại {code}"\nthreshold = "{least}.00"\n'
    for code, least in (("A", 910), ("B", 870), ("C", 0))
)
BY_PLACE = "theo-thu-hang"
_BY_PLACE = (
    WARD.partition("[[cases]]")[0]
    .replace("vi-du-phuong-2026", BY_PLACE)
    .replace("2026", "2024")
    .replace('threshold = "930.00"', 'threshold = "890.00"\nby_place = true\nplaces = 1')
    .replace('threshold = "880.00"', 'threshold = "860.00"\nby_place = true\nplaces = 2')
) + _GRADES
"""A regulation with places and grades, which the shipped one lacks."""


class Start(NamedTuple):
    """A notified season. Where the scores are agreed too, the year-end conferences were held.

    `waiting`: the last unit of each cluster sent its card late, and it is not yet under review.
    Only such a card can be returned and sent again. `later`: see `later_starts.py`. The awards
    were entered long ago, all other starts just now.
    """

    by_place: bool
    agreed: bool
    waiting: bool = False
    later: Literal["", "dispute", "grant"] = ""


STARTS = [Start(by_place, agreed) for by_place in (False, True) for agreed in (False, True)]
STARTS += [Start(by_place, agreed=False, waiting=True) for by_place in (False, True)]
DISPUTED = Start(by_place=False, agreed=False, waiting=True, later="dispute")
GRANTED = Start(by_place=False, agreed=True, later="grant")
STARTS += [DISPUTED, GRANTED]


def prepare(ledger: Ledger, start: Start) -> None:
    """Record an invented season with its planted cases, whose signals compete for the first ten."""

    def put(by: Actor, name: str, path: dict[str, str], on: date = FIRST, /, **body: Any) -> None:
        events, *_, says = told(ledger, Put(name, path, body, who(by), on))
        assert events, f"{name}: {says}"

    rng, season = Random(STARTS.index(start)), {"season": SEASON}  # noqa: S311 — no secret
    if start == GRANTED:
        times = (datetime(2024, 12, 19, tzinfo=UTC) + timedelta(seconds=n) for n in count())
        ledger = ledger.at_given_times(times.__next__)
    found(ledger, SIZES)
    keep_signed_file(ledger)
    for by in BODIES:
        put(STANDING, "body.register", {}, code=by.body, name=f"Cơ quan {by.body}",
            kind=by.role.value, from_day=FIRST)  # fmt: skip
    for by in (COUNCIL, *BODIES):
        put(ADMIN, "role.grant", {"person": by.person}, body=by.body, role=by.role, from_day=FIRST)
    put(ADMIN, "regulation.issue", {}, text=_BY_PLACE, document=paper(9))
    if start.by_place:
        put(STANDING, ADOPT, season, date(2024, 1, 6), regulation=BY_PLACE,
            from_day=date(2024, 1, 6), document=paper(9))  # fmt: skip
    stories = honest(SIZES, rng)
    late = [s for s in stories if start.waiting and s.unit == CLUSTERS[s.cluster][-1]]
    in_time = [s for s in stories if s not in late]
    plant(in_time, rng)
    put(
        _OTHERS[-2], "party-rating.record-units", season, date(2024, 11, 30),
        ratings=[{"unit": s.unit, "level": rng.choice(("EXCELLENT", "EXCELLENT", "GOOD"))} for s in stories[:-3]],
        status="OFFICIAL", rated_by="Đảng ủy Mẫu", as_of=date(2024, 11, 30), document=paper(10),
    )  # fmt: skip
    play(ledger, in_time, agreed=start.agreed)
    for unit in (s.unit for s in late):
        put(of_unit(unit, Role.MEMBER), "scorecard.submit", season | {"unit": unit}, date(2024, 12, 12),
            lines=self_score(Decimal("0.84")))  # fmt: skip
    named = [units[2] for units in CLUSTERS.values()]
    put(
        _OTHERS[1], "reprimand.forward", season | {"batch": _BATCH}, date(2024, 12, 19), month=_BATCH,
        documents=[{"code": "VB", "document": paper(12, date="2024-12-12"), "kind": "PHE_BINH", "units": named}],
    )  # fmt: skip
    for cluster, units in CLUSTERS.items() if start.agreed else ():
        put(
            of_unit(units[0], Role.HEAD), "meeting.hold", season | {"meeting": f"{cluster}-TONG-KET"},
            date(2024, 12, 19), kind="YEAREND", cluster=cluster, chair=units[0], present=units,
            standing_body_present=True, minutes=paper(11),
        )  # fmt: skip
    if start.later:
        later_starts.appoint_inspector(ledger)
        for cluster, units in CLUSTERS.items():
            getattr(later_starts, start.later)(ledger, cluster, units)


def self_score(share: Decimal) -> list[dict[str, Any]]:
    """Return the lines of a card that claims the same share of every maximum."""
    return [{"criterion": code, "points": most * share} for code, most in MOST.items()]


@cache
def kinds_open_to(role: Role) -> list[str]:
    """Return the acts of a role. A head has the units' too; the standing body enters others'."""
    roles = {role, Role.MEMBER} if role is Role.HEAD else {role}
    return [
        name
        for name, action in ACTIONS.items()
        if name == DECLARE
        or any(right.role in roles for right in action.may)
        or (role is Role.STANDING_BODY and "source" in action.body.model_fields)
    ]


class Sight(NamedTuple):
    """A season as the search sees it between two acts."""

    outcomes: dict[str, Outcome]
    troubles: dict[tuple[str, str], Trouble]
    signals: Sequence[SignalView]


def as_a_request(ledger: Ledger, ask: Callable[[], Any]) -> Any:
    """Ask with the ledger's cache, so that a cluster that has not changed costs nothing."""
    context = copy_context()
    context.run(ledger.cache.refresh)
    return context.run(ask)


def _sight(ledger: Ledger) -> Sight:
    def ask() -> Sight:
        raised = signals(ledger, SEASON).signals
        return Sight(outcomes_of(ledger, SEASON), troubles(ledger, raised), raised)

    return as_a_request(ledger, ask)


class Find(NamedTuple):
    """Acts of which the last `moves` an outcome from where it began, or has `ended` troubles."""

    start: Start
    acts: Sequence[Put]
    events: Sequence[AnyRecorded]
    before: dict[str, Outcome]
    after: dict[str, Outcome]
    moves: bool = True
    ended: Sequence[Trouble] = ()
    signals: Sequence[SignalView] = ()

    @property
    def units(self) -> set[str]:
        return moved(self.before, self.after)

    def __str__(self) -> str:
        acts = (f"  {act.name} {act.on} {act.path} {str(act.body)[:300]}" for act in self.acts)
        events = ", ".join(f"{r.position} {r.topic}" for r in self.events[:8])
        units = (
            f"  {u}: {self.before.get(u)} → {self.after.get(u)}" for u in sorted(self.units)[:3]
        )
        return "\n".join([str(self.start), *acts, f"  {events}", *units, f"  {self.ended}"])


@dataclass
class Search:
    """One role's search. `ledgers` gives a fresh copy of a start.

    Until each kind was tried `rounds` times, fewer tries go to the kinds that have worked.
    """

    role: Role
    rng: Random
    ledgers: Callable[[Start], AbstractContextManager[Ledger]]
    rounds: int
    tried: Counter[str] = field(default_factory=Counter)
    accepted: Counter[str] = field(default_factory=Counter)
    moving: Counter[str] = field(default_factory=Counter)
    sequences: int = 0
    _turn: list[str] = field(default_factory=list)
    _worked: dict[Start, list[str]] = field(default_factory=dict)
    _before: dict[Start, Sight] = field(default_factory=dict)

    def finds(self, starts: Sequence[Start]) -> Iterator[tuple[Ledger, Find]]:
        """Yield different finds without end, each with the ledger as it then is."""
        seen = set()
        while True:
            start = self.rng.choice(starts)
            self.sequences += 1
            with self.ledgers(start) as ledger:
                for find in self._sequence(ledger, start):
                    key = repr((start, [(r.stream, r.facts) for r in find.events]))
                    if key not in seen:
                        seen.add(key)
                        last = find.acts[-1]
                        own = (r for r in find.events if r.act == find.events[-1].act)
                        kind = INSERT if any(r.makes_room for r in own) else last.name
                        self.moving[CORRECT if "corrects" in last.body else kind] += 1
                        yield ledger, find

    def _sequence(self, ledger: Ledger, start: Start) -> Iterator[Find]:
        if start not in self._before:
            self._before[start] = _sight(ledger)
        before = last = self._before[start]
        cluster = self.rng.choice([*CLUSTERS])
        plot = _Plot(ledger, self.rng, self.role, cluster, self.rng.choice(CLUSTERS[cluster]))
        acts, events, opened = [], [], []
        if start.waiting and not start.later and self.rng.random() < 0.7:
            plot = _Plot(ledger, self.rng, self.role, cluster, CLUSTERS[cluster][-1])
            opened = ["scorecard.return"]
        for _ in range(4 * LONGEST):
            kind = self._kind(start, opened)
            self.tried[kind] += 1
            stage = plot.stage
            backdated = bool(start.later) and kind not in {DECLARE, CORRECT}
            act, recorded = plot.put(kind, backdated=backdated and self.rng.random() < 0.4)
            if not recorded:
                continue
            self.accepted[kind] += 1
            acts, events = [*acts, act], [*events, *sorted(recorded, key=lambda r: r.position)]
            if ledger.state(Season, SEASON).starts_on is None:
                return  # the season itself is void, and each of its pages says so
            now = _sight(ledger)
            moves = bool(moved(last.outcomes, now.outcomes) & moved(before.outcomes, now.outcomes))
            gone = last.troubles.keys() - now.troubles.keys()
            ended = [one for key, one in before.troubles.items() if key in gone]
            if moves or ended:
                worked = self._worked[start]
                worked += [] if kind in worked else [kind]
                yield Find(
                    start, acts, events, before.outcomes, now.outcomes, moves, ended, now.signals
                )
            if len(acts) == LONGEST:
                return
            last, opened = now, [*ACTIONS[act.name].then, *plot.opened_since(stage)]
            if not opened:
                plot = _Plot(
                    ledger, self.rng, self.role, cluster, self.rng.choice(CLUSTERS[cluster])
                )

    def _kind(self, start: Start, opened: Sequence[str]) -> str:
        """Return a kind that the last act opened, one that has worked, or the one in turn."""
        kinds, worked = (
            kinds_open_to(self.role),
            self._worked.setdefault(start, [*_OBVIOUS[start.agreed]]),
        )
        opened, worked = (
            [kind for kind in some if kind in {*kinds, CORRECT, INSERT}]
            for some in (opened, worked)
        )
        if opened and self.rng.random() < 0.7:
            return self.rng.choice(opened)
        if self.rng.random() < 0.12:  # it has as many kinds as there are events
            return self.rng.choice((DECLARE, DECLARE, CORRECT))
        if self.rng.random() < 0.1:
            return INSERT
        if self.rng.random() < (0.9 if self.has_tried_all else 0.2):
            rates = ((1 + self.moving[kind]) / (1 + self.tried[kind]) for kind in worked)
            weights = [r * r / (5 + self.moving[k]) for r, k in zip(rates, worked, strict=True)]
            return self.rng.choices(worked, weights)[0]  # often successful, and seldom found so far
        due = self._due() or kinds
        self._turn = self._turn or self.rng.sample(due, len(due))
        return self._turn.pop()

    @property
    def has_tried_all(self) -> bool:
        return not self._due()

    def _due(self) -> list[str]:
        return [
            kind
            for kind in kinds_open_to(self.role)
            if self.tried[kind] < self.rounds * (1 if self.accepted[kind] else _PATIENCE)
        ]


class _Plot:
    """Acts about one unit, as far as their forms allow."""

    def __init__(self, ledger: Ledger, rng: Random, role: Role, cluster: str, unit: str) -> None:
        self.ledger, self.rng, self.role, self.unit = ledger, rng, role, unit
        self.head = of_unit(CLUSTERS[cluster][0], Role.HEAD)
        self.by = self.head if role is Role.HEAD else STANDING
        self.cluster, self.near = cluster, (SEASON, cluster, unit)
        self.clerk = Clerk(rng, ledger, frozenset())
        self.clerk.shares, self.clerk.days_off = (0, 0, 50, 100, 100), (0, 0, 0, 1, 9)

    @property
    def stage(self) -> str:
        return self.ledger.state(Scorecard, SEASON, self.unit).stage

    def opened_since(self, stage: str) -> list[str]:
        """Return the acts that the unit's card allows now, and did not in an earlier stage."""
        now = self.stage
        return [n for n, a in ACTIONS.items() if now in a.stages and stage not in a.stages]

    def put(self, kind: str, *, backdated: bool) -> tuple[Put | None, Sequence[AnyRecorded]]:
        """Return an act and its events; it is dated today if the ledger refuses an earlier day."""
        act = self.act(self.rng.choice(_DATED_BACK) if kind == INSERT else kind)
        can_be_late = act and kind != CORRECT and "late" in ACTIONS[act.name].body.model_fields
        if can_be_late and (kind == INSERT or self.rng.random() < 0.2):
            earlier = self._dated_back(act)
            if (recorded := told(self.ledger, earlier)[0]) or kind == INSERT:
                return earlier, recorded
        if act and backdated:
            earlier = replace(act, on=_TODAY - timedelta(self.rng.choice((2, 2, 10))))
            if recorded := told(self.ledger, earlier)[0]:
                return earlier, recorded
        return act, told(self.ledger, act)[0] if act else ()

    def _dated_back(self, act: Put) -> Put:
        """Return an act with the day of one of its card's steps, and the points of that day.

        A self-score that is sent again claims what the card has now, so that no raise is left.
        """
        rng, unit = self.rng, act.path.get("unit", self.unit)
        card = self.ledger.state(Scorecard, SEASON, unit)
        days = sorted({r.on for r in card.past}) or [_TODAY]
        day, body = rng.choice(days[:-1] or days), act.body | {"late": True}
        if act.name == "scorecard.submit":
            day, now = days[0], card.figures(Layer.COUNCIL)
            own = card_on(self.ledger, SEASON, unit, day).figures(Layer.SELF)
            claimed = {code: max(n, now.get(code, n)) for code, n in own.items()}
            body["lines"] = [{"criterion": code, "points": n} for code, n in claimed.items()]
        act = as_seen(self.ledger, replace(act, body=body, on=day))
        act.body |= {
            "late": rng.choice((None, True)),
            "keep_agreed": rng.choice((None, True, False)),
        }
        return act

    def act(self, kind: str) -> Put | None:
        if kind == DECLARE:
            return self._declaration()
        if kind == CORRECT:
            return self._correction()
        roles = {right.role for right in ACTIONS[kind].may}
        others = (
            of_unit(self.unit, Role.MEMBER),
            *((self.head, *_OTHERS) if self.by is STANDING else ()),
        )
        authors = [by for by in (self.by, *others) if by.role in roles]
        if not authors:
            return None
        by = self.rng.choice(authors)
        act = self._by_heart(kind, by) or self.clerk.fills_in(by, kind, self.near)
        if act is None or self.role is Role.HEAD or by is STANDING:
            return act
        entry = entry_of(self.ledger, act, self.rng)
        return entry and entry.act

    def _by_heart(self, kind: str, by: Actor) -> Put | None:
        """Return an act whose form the clerk seldom gets right; None for any other."""
        units, rng, cited = CLUSTERS[self.cluster], self.rng, paper(self.rng.randrange(100, 999))
        place = {"season": SEASON, "cluster": self.cluster, "unit": self.unit, "group": "CHUNG"}
        held = {"chair": units[0], "standing_body_present": True, "minutes": cited}
        place["meeting"] = meeting = f"HOP-{rng.randrange(10**6)}"
        body: dict[str, Any]
        match kind:
            case "scorecard.adjust":
                body = self._line() | {"reason": "đối chiếu hồ sơ", "documents": [cited]}
            case "cluster.adjust":
                lines = [self._line() | {"unit": self.unit}]
                body = {"lines": lines, "reason": "đối chiếu hồ sơ", "documents": [cited]}
            case "criteria.issue":
                rows = [{k: row[k] for k in _COLUMNS if row[k]} for row in TABLE]
                rng.choice([row for row in rows if row.get("type") == "penalty"])["max"] = "40"
                body = {"criteria": rows, "not_applicable": rng.choice(("FULL_MARKS", "ZERO"))}
                body |= {"document": cited, "reason": "sửa tiêu chí"}
            case "scorecard.submit":
                lines = [
                    {"criterion": c, "points": most * rng.choice((8, 9, 10, 10)) / 10}
                    for c, most in MOST.items()
                ]
                body = {"lines": lines}
            case "scorecard.return":
                body = {"reason": "thiếu minh chứng"}
            case "scorecard.apply-reprimand":
                place["unit"] = units[2]
                body = {"batch": _BATCH, "document": "VB", "criterion": "P.1", "seen": 0}
                body["points"] = rng.choice((-5, -20))
            case "meeting.hold" if by.role is Role.HEAD:
                body = held | {"cluster": self.cluster, "present": units}
                body["kind"] = rng.choice(("PREPARATORY", "YEAREND"))
            case "cluster.hold-preparatory":
                line = self._line() | {"unit": self.unit}
                body = held | {"meeting": meeting, "lines": [line], "reason": "cuộc họp thống nhất"}
                body["attendance"] = [
                    {"unit": unit, "came": ["LEADER", "SECTION"]} for unit in units
                ]
            case _:
                return self._going_on(kind, by, place | {"document": cited, "reason": "theo hồ sơ"})
        return Put(
            kind, {name: place[name] for name in ACTIONS[kind].parameters}, body, who(by), None
        )

    def _going_on(self, kind: str, by: Actor, usual: dict[str, Any]) -> Put | None:
        """Return an act that needs a particular unit, day or earlier event; None for any other."""
        units, rng, last_day = CLUSTERS[self.cluster], self.rng, date(2024, 12, 31)
        day = rng.choice((_TODAY, date(2024, 12, 10)))

        def last(stream: str) -> int:
            return max((r.position for r in self.ledger.journal.history(stream)), default=1)

        def scored() -> dict[str, Any]:
            code = rng.choice([r["code"] for r in TABLE if r["scored_by"] == by.role] or ["I.3"])
            return {"unit": units[-1], "criterion": code, "points": MOST[code] * rng.randrange(2)}

        def reversal() -> dict[str, Any]:
            seen = self.ledger.state(Scorecard, SEASON, units[3]).figures("AGREED").get("P.1", 0)
            at = last(f"reprimand/{SEASON}/{_BATCH}-{self.cluster[-1]}")
            return {"unit": units[3], "withdrawal": at, "seen": seen, "points": seen + 5}

        known: dict[str, Callable[[], dict[str, Any]]] = {
            "scorecard.score": scored,
            "cluster.score": lambda: {"lines": [scored()]},
            "scorecard.reverse-reprimand": reversal,
            "scorecard.complete-review": lambda: {"unit": units[-1]},
            "cluster.complete-reviews": lambda: {"units": units[-1:]},
            "calendar.revoke-address": lambda: {
                "secret_sha256": secret_of(self.cluster, self.head)
            },
            "cluster.delegate": lambda: {
                "deputy": units[1],
                "from_day": last_day,
                "to_day": last_day,
                "scope": "họp",
            },
            "cluster.end-delegation": lambda: {
                "delegation": last(f"cluster/{self.cluster}"),
                "to_day": _TODAY,
            },
            "cluster.end-leadership": lambda: {"unit": units[1], "role": "DEPUTY", "to_day": day},
            "meeting.explain-absence": lambda: {
                "meeting": f"{self.cluster}-HOP",
                "unit": units[-1],
            },
            "dispute.notify": lambda: {"dispute": f"YK-{units[4]}", "addressees": units},
            "dispute.reopen": lambda: {"dispute": f"YK-{units[4]}"},
            "complaint.withdraw": lambda: {"complaint": f"KN-{self.unit}"},
            "complaint.complain-again": lambda: {
                "complaint": f"KN-{self.unit}",
                "content": "chưa thỏa đáng",
            },
            "award.receive-file": lambda: {"level": "CITY_FLAG", "items": []},
            "award.record-ballot": lambda: {
                "level": "CITY_FLAG",
                "meeting": None,
                "members": 7,
                "present": 7,
                "results": [{"unit": self.unit, "in_favour": 6, "against": 1}],
            },
            "conduct.attribute": lambda: {"unit": units[4], "code": "KT", "to": self.unit},
            "grade.decide-all": lambda: {
                "lines": [{"unit": self.unit, "grade": "A", "reason": "xét thêm"}]
            },
            "reprimand.forward": lambda: {"batch": f"{_BATCH}-9", "month": _BATCH, "nil": True},
            "unit.reorganise": lambda: {
                "transfers": [{"predecessor": self.unit, "successor": units[0]}],
                "to_day": day,
                "end_memberships": True,
            },
        }
        return composed(kind, by, None, **usual | known[kind]()) if kind in known else None

    def _line(self) -> dict[str, Any]:
        """Return the line that has most to gain at its maximum, or a cut of a large line."""
        now = self.ledger.state(Scorecard, SEASON, self.unit).figures("AGREED")
        now = {code: now.get(code, Decimal(0)) for code in MOST}
        code = max(now, key=lambda code: MOST[code] - now[code])
        points = MOST[code]
        if self.rng.random() < 0.5:
            code = self.rng.choice(sorted(now, key=now.get)[-5:])
            points = max(now[code] - self.rng.randint(5, 40), Decimal(0))
        return {"criterion": code, "points": points, "seen": now[code]}

    def _correction(self) -> Put | None:
        """Correct in place one value of an entry that the body typed itself, of any kind."""
        typed = [r for r in self.ledger.journal.all() if r.by.body == self.by.body]
        self.rng.shuffle(typed)
        for r in self.rng.sample(kinds := [*{r.topic: r for r in typed}.values()], len(kinds)):
            for action in acts_that_record([r])[:1] if SEASON in r.stream else ():
                known = request_of(self.ledger, action, [r])
                body = values_for_model(action.body, known)
                if not (self._falsify(body) and {*action.parameters} <= known.keys()):
                    continue
                body |= {
                    k: v for k in ("on_behalf_of", "represented", "source") if (v := getattr(r, k))
                }
                body["corrects"] = {
                    "position": r.position,
                    "reason": "gõ nhầm",
                    "keep_stated": False,
                }
                path = {name: known[name] for name in action.parameters}
                return Put(action.name, path, body, who(r.by), body.pop("on", None))
        return None

    def _falsify(self, body: dict[str, Any]) -> bool:
        """Change one value of a body or of one of its rows; tell whether it has such a value."""
        rows = [row for some in body.values() if type(some) is list for row in some]
        row = self.rng.choice([row for row in rows if type(row) is dict] or [body])
        others = {
            "points": {"points": MOST.get(row.get("criterion"), 0) * self.rng.randrange(2)},
            "in_favour": {"in_favour": body.get("present"), "against": 0},
            "level": {"level": "CITY_MERIT"}, "outcome": {"outcome": "REFUSED"},
            "leader": {"leader": False}, "claimed": {"claimed": 0},
        }  # fmt: skip
        if known := [other for name, other in others.items() if name in row]:
            row |= self.rng.choice(known)
        return bool(known)

    def _declaration(self) -> Put:
        """Declare an error: one of the largest changes, or any kind of event, however rare."""
        by_topic: dict[str, list[AnyRecorded]] = {}
        for r in self.ledger.journal.all():
            is_own = self.role is not Role.HEAD or r.by.body == self.head.body
            if is_own and not r.stream.startswith("role/"):
                by_topic.setdefault(r.topic, []).append(r)
        on_cards = [some for topic, some in by_topic.items() if topic.startswith("scorecard.")]
        events = self.rng.choice(
            self.rng.choice((on_cards, [*by_topic.values()])) or [*by_topic.values()]
        )
        meant = self.rng.choice([r for r in events if self.unit in r.stream] or events)
        late = [some for some in by_topic.values() if some[0].on >= later_starts.YESTERDAY]
        if late[3:] and self.rng.random() < 0.7:
            meant = self.rng.choice(self.rng.choice(late))
        elif self.rng.random() < 0.6:
            changes = by_topic.get("scorecard.criterion-adjusted.v1", [])
            changes.sort(key=lambda r: abs(r.facts.after - r.facts.before))
            meant = self.rng.choice(changes[-6:] or [meant])
        by = meant.by if self.role is Role.HEAD else self.by
        body = {"reason": "ghi nhầm", "along": self.rng.choice(("NOTHING", "DEPENDENT", "ACT"))}
        return Put(DECLARE, {"position": meant.position}, body, who(by), None)
