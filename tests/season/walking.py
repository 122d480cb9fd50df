"""A walk: seeded acts of every role, with people's mistakes, under the laws of `laws.py`.

A mistake is any accepted act. A few acts go on from it, and then it is taken back. A second
ledger, the twin, gets every act except those, so it is a ledger in which the mistake never was.
The twin in turn makes the slips that are corrected in place, see `mending.py`.

Some acts of other bodies are entered by the standing body. That is drawn from a stream of its own,
so a seed gives the same acts whoever records them.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from copy import deepcopy
from dataclasses import dataclass, replace
from datetime import date, timedelta
from functools import partial
from itertools import chain, takewhile
from random import Random
from time import monotonic
from typing import Any

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.void_cascade import find_void_cascade
from ledger.acts.dry_runs import NoPreview, preview_ledger
from ledger.acts.lookups import BEGINNINGS
from ledger.aggregates.award import Award
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.questions.reporting.feeds import FEEDS
from tests.season.acts import Season
from tests.season.clerk import Clerk, roles_today
from tests.season.comparing import compare, compare_lineage, compare_year
from tests.season.entering import Entry, as_own, entry_of, keep_signed_file, objection
from tests.season.excuses import Excuse
from tests.season.grouping import grouped
from tests.season.histories import forgets_nothing
from tests.season.inserting import late_cuts
from tests.season.laws import (
    LAWS,
    Probe,
    answers,
    clusters_of,
    decided,
    is_as_its_own,
    is_computed,
    names_both,
    opens_as_it_was,
)
from tests.season.mending import SLIPS, Mending
from tests.season.mistakes import a_list, another_unit, spoilt
from tests.season.office_mix import CORRECTED, VOIDED, OfficeClerk, OfficeSeason
from tests.season.oracle import Put
from tests.season.playing import UNIT_LIST, follow_correction, renumbered, set_up, to_both, told
from tests.season.readers import Readers
from tests.season.reordering import reorder
from tests.season.starts import Start, under_an_issued_one
from tests.season.world import setting_up

DECLARE, OBJECT, CLOSE = "event.declare-error", "event.object", "award.close-review"
ERR, MEND = "a mistake begins", "the mistake is taken back"
LATE, WATCH = "old entries are corrected", "corrections are made under watch"
REORDER = "papers are typed in other orders"
MISTAKES = 0.06
"""How often a mistake is made in place of the next act."""
ENTRIES = 0.3
"""How often the standing body enters an act that another body would put."""


@dataclass
class Taken:
    """An act that was put, and the positions of its events."""

    act: Put
    positions: Sequence[int] = ()
    entering: float | None = None
    """If the standing body is to enter the act: the seed for its clerk and paper."""

    def __str__(self) -> str:
        return f"{self.act} → {[*self.positions]}"


Step = Taken | str


class BrokenError(AssertionError):
    """A law does not hold; `probe` shows it."""

    def __init__(self, probe: Probe, cause: Exception) -> None:
        super().__init__(f"{type(cause).__name__}: {cause}\nfound by {_said(probe)}")
        self.probe = probe


class Walk:
    """A ledger under way. Without a twin it is only played, and no law is checked.

    It draws from the wide mix of all acts, or with `office` from that of `office_mix.py`.
    """

    def __init__(
        self,
        stand: Any,
        seed: int,
        start: Start = Start.SHIPPED,
        twin: Any = None,
        *,
        office: bool = False,
    ):
        self.stand, self.ledger, self.twin = stand, stand.ledger, twin
        self.rng, self.sampling = Random(seed), Random(-seed)  # noqa: S311 — no secret
        self.entering = Random(f"entering {seed}")  # noqa: S311 — likewise
        self.grouping = Random(f"groups {seed}")  # noqa: S311 — likewise
        self.lawful, self.readers = twin is not None, Readers(stand.ledger)
        self.steps: list[Step] = []
        self.accepted: list[Put] = []
        self.office, self.typos = office, 0
        self.held: list[tuple[Put, list[AnyRecorded]]] | None = None
        """The acts since a mistake began, which the twin has not got."""
        self.mending = Mending(self, seed, CORRECTED if office else SLIPS)
        self.spare, self.seed, self.reordered = twin, seed, Counter[str]()
        """`spare` is the twin, also after it has ceased to follow."""
        self.mended, self.is_over = 0, False
        self.history = set_up(self.ledger, seed) if start is Start.SHIPPED else None
        for act in setting_up(Random(seed)) if twin and self.history else ():  # noqa: S311 — likewise
            told(twin.ledger, act)
        for act in under_an_issued_one(seed) if start is Start.ISSUED else ():
            for one in filter(None, (stand, twin)):
                events, *_, says = told(one.ledger, act)
                assert events, f"setting up: {says} {act}"
        for one in filter(None, (stand, twin)):
            keep_signed_file(one.ledger)
        self.begun = self.ledger.journal.head()[0]
        self.in_twin = {position: position for position in range(1, self.begun + 1)}
        self.computed: dict[int, int] = {}
        drawn = [name for name in ACTIONS if name not in {OBJECT, CLOSE}]
        self.left_out = frozenset(
            [DECLARE] if office else self.rng.sample(drawn, self.rng.choice((0, 15, 40, 80)))
        )
        season_type, clerk_type = (OfficeSeason, OfficeClerk) if office else (Season, Clerk)
        self.season = season_type(self.rng, self.history, self.left_out) if self.history else None
        self.clerk = clerk_type(self.rng, self.ledger, self.left_out)
        self.clerk.tables = True
        season, cluster = self.rng.choice(clusters_of(self.ledger))
        filters = ("", "", f"season={season}", f"cluster={cluster}")
        self.feeds = [f"{name}?{self.rng.choice(filters)}" for name in FEEDS]

    @property
    def is_mended(self) -> bool:
        """Tell whether a mistake was taken back, and the twin has all else."""
        return bool(self.twin and self.mended and self.held is None and not self.mending.slip)

    # The way

    def go(self, length: int, *, whole: bool = False) -> Iterator[Step]:
        """Put so many acts, and yield after each; `whole` checks every route at the end."""
        pauses = set(self.rng.sample(range(length), min(length, 5)))
        for n, step in enumerate(self._steps(length)):
            if isinstance(step, Taken) and self.entering.random() < ENTRIES:
                step.entering = self.entering.random()
            self.take(step)
            yield step
            if n in pauses:
                self.probe(partial(Walk.beside_the_oracle, on=self.season and self.season.day))
        self.probe(Walk.to_the_end_with_the_oracle)
        self.history = self.season = None
        for step in self._late_papers():
            self.take(step)
        self.take(LATE)
        for _ in range(2):  # stored ledgers have errors on which something still rests
            self.take(Taken(self.declaration(self._any_event())))
        for step in chain(self._objections(), self._closing(), self._unlinking()):
            self.take(step)
        self.probe(Walk.correct)
        self.is_over = True
        self.check(whole=whole)
        self.take(WATCH)
        self.take(REORDER)

    def _steps(self, length: int) -> Iterator[Step]:
        while sum(isinstance(step, Taken) for step in self.steps) < length:
            if self.rng.random() > (VOIDED if self.office else MISTAKES):
                yield from self._next()
                continue
            yield ERR
            yield from self._mistake()
            self.typos += bool(self.held)
            goes_on = self.held and not (self.season and self.held[0][0].name == DECLARE)
            later = (0, 1) if self.office else (0, 1, 3, 6)  # on one line, each is voided too
            for _ in range(self.rng.choice(later) if goes_on else 0):
                yield from self._next(_codes(r for _, events in self.held for r in events))
            yield MEND

    def _late_papers(self) -> Iterator[Step]:
        """Yield a late paper that is taken back, and one that stays."""
        cuts = late_cuts(self.ledger, Random(f"late {self.seed}"))  # noqa: S311 — no secret
        if self.lawful and (act := next(cuts, None)):
            yield from (ERR, Taken(act), MEND, Taken(next(cuts, act)))

    def _objections(self) -> Iterator[Step]:
        """Yield an objection of a body to an entry, and another that is taken back."""
        entered = [s for s in self.steps if isinstance(s, Taken) and s.positions and s.act.author]
        objections = [
            objection(step.act, self.entering.choice(step.positions))
            for step in self.entering.sample(entered, min(2, len(entered)))
        ]
        known = [Taken(act) for act in objections if not self.twin or renumbered(act, self.in_twin)]
        yield from known[:1]
        yield from (ERR, known[1], MEND) if known[1:] else ()

    def _closing(self) -> Iterator[Step]:
        """Yield the end of an award's review, and take it back: the twin's flags are others."""
        awards = self.ledger.states(Award).values()
        flagged = [(a, level) for a in awards for level in a.decisions if a.is_flagged(level)]
        above = [by for by in roles_today(self.ledger) if by.role in _ABOVE]
        for (award, level), by in zip(flagged[:1], above, strict=False):
            path = {"season": award.code(1), "unit": award.code(2)}
            body, who = {"level": level, "reason": "đã xem"}, (by.person, by.body, by.role.value)
            yield from (ERR, Taken(Put(CLOSE, path, body, who, None)), MEND)

    def _unlinking(self) -> Iterator[Step]:
        """Yield the unlinking of an account; a drawn act seldom meets a person who has one."""
        for link in [act for act in self.acts() if act.name == "account.link"][:1]:
            yield Taken(replace(link, name="account.unlink", body={}))

    def _next(self, near: Sequence[str] = ()) -> Iterator[Taken]:
        act = self.season.next(near) if self.season else self.clerk.next(near)
        act = act and grouped(self.ledger, act, self.grouping)
        if act and (self.held is not None or not self.twin or renumbered(act, self.in_twin)):
            yield Taken(act)  # else it is about a mistake that the twin never made

    def _mistake(self) -> Iterator[Taken]:
        kinds = ("error", "error", "again", "unit", "list", *["slip"] * 5)
        kind = "slip" if self.office else self.rng.choice(kinds)
        earlier = [as_own(s.act) for s in self.steps if isinstance(s, Taken) and s.positions]
        if kind == "error":
            yield Taken(self.declaration(self._any_event(), self.rng.choice(_ALONG)))
        elif kind == "again" and earlier:
            yield Taken(replace(deepcopy(self.rng.choice(earlier[-20:])), version=None))
        elif kind == "unit":
            yield from map(Taken, another_unit(self))
        elif kind == "list" and not self.season:
            yield from map(Taken, a_list(self))
        for _ in range(0 if self.held else 3):
            if not self.held:
                yield from (Taken(spoilt(self, step.act)) for step in self._next())

    def _any_event(self) -> int:
        """Return the position of an event; a rare kind is as likely as a common one."""
        with self.ledger.glancing() as connection:
            kinds = connection.execute(_BY_TOPIC).fetchall()
        return self.rng.choice(self.rng.choice(kinds)[0])

    def declaration(self, position: int, along: str | None = None) -> Put:
        """Return the declaration that an event is an error, by somebody who may if there is one."""
        author = self.ledger.journal.at(position).by
        wanted = ("ADMIN",) if self.ledger.journal.at(position).stream[:5] == "role/" else _ABOVE
        above = [by for by in roles_today(self.ledger) if by.role in wanted]
        body = {"reason": "ghi nhầm"} | {"along": along or "NOTHING"}
        day = self.season.day if self.season else None
        acts = [
            Put(DECLARE, {"position": position}, body, (by.person, by.body, by.role.value), day)
            for by in self.rng.sample([author, *above], len(above) + 1)
        ]
        return next((act for act in acts if told(preview_ledger(self.ledger), act)[0]), acts[0])

    def acts(self) -> list[Put]:
        """Return the acts that were put, accepted or not."""
        return [step.act for step in self.steps if isinstance(step, Taken)]

    # One step

    def take(self, step: Step) -> None:
        self.steps.append(step)
        if step == ERR:
            self.probe(Walk.correct)
            self._release()
            self.held = []
        elif step == LATE:
            self.probe(partial(Walk.correct, late=True))
        elif step == WATCH:
            self.probe(Walk.watch)
        elif step == REORDER:
            self.probe(Walk.reorder)
        elif step == MEND:
            self.probe(Walk.mend)
        else:
            self.probe(partial(Walk.put, step=step))

    def put(self, step: Taken) -> None:
        entry = self._entry(step)
        act = step.act = entry.act if entry else step.act
        events = self._recorded(act)
        if entry:
            names_both(entry, events)
        step.positions = [recorded.position for recorded in events]
        if events and self.held is not None:
            self.held.append((act, events))
        elif events and self.twin:
            self.mending.give(act, events)
        voids = act.name == DECLARE or any(r.makes_room for r in events)
        if events and self.lawful and (voids or act.name == "erasure.order"):
            forgets_nothing(self.ledger, sorted(events, key=lambda r: r.position))
        if events and voids:
            self.check(events)

    def _entry(self, step: Taken) -> Entry | None:
        """Return the entry that is put in place of a step's act, if there is to be one."""
        if step.entering is None:
            return None
        entry = entry_of(self.ledger, step.act, Random(step.entering))  # noqa: S311 — no secret
        with suppress(NoPreview):
            return entry if entry and is_as_its_own(entry, self.ledger) else None
        return None

    def _recorded(self, act: Put) -> list[AnyRecorded]:
        if self.history and act.body.get("along", "NOTHING") == "NOTHING":
            events = to_both(self.ledger, self.history, act)
        elif (events := told(self.ledger, act)[0]) and self.history:
            follow_correction(self.history, act, events)
        self.computed |= {r.position: r.position for r in events if is_computed(r)}
        self.accepted += [act] if events else []
        return events

    def correct(self, *, late: bool = False) -> None:
        self.mending.correct()
        if late:
            self.mending.correct_late()

    def watch(self) -> None:
        if self.lawful and roles_today(self.ledger):
            self.mending.correct_under_watch()

    def reorder(self) -> None:
        if self.lawful:
            self.reordered = reorder(self.spare.ledger, Random(f"order {self.seed}"))  # noqa: S311 — no secret

    def mend(self) -> None:
        """Take the mistake back, and whatever else went on from it that the twin would not take."""
        if not self.held:
            self.held = None
            return
        (mistake, made), *later = self.held
        for feed in self.feeds if self.lawful else ():  # followers see the mistake
            self.readers.follow(feed)
        staying = _staying(self.ledger, made[0].position)
        if self.lawful:
            page = f"/events/{made[0].position}/correction?along=ACT"
            self.probe(partial(answers, mistake.by[0], page))
        events = self._take_back(made)
        if not events:  # it stays, so the twin makes it too
            if Excuse.NO_ORACLE.covers(self.season and mistake.name == DECLARE):
                self.history = self.season = None
            self._release()
            return
        self.held, self.mended = None, self.mended + 1
        if self.lawful and not later and mistake.name in ACTIONS:
            self.probe(partial(opens_as_it_was, mistake, made))
        for act, theirs in later if self.twin else ():
            self._after_the_mistake(act, theirs, mistake, made, staying)
        self.check(events)

    def _after_the_mistake(
        self,
        act: Put,
        events: list[AnyRecorded],
        mistake: Put,
        made: list[AnyRecorded],
        staying: set[int],
    ) -> None:
        """Give the twin an act that stays; take it back too, if the twin would record another.

        One that the twin refuses must have been named as staying, unless for its author's role, or
        for a code that only the request had.
        """
        if not self.twin:
            return
        own = [r for r in events if not is_computed(r)]
        gone = voided([r for s in {r.stream for r in own} for r in self.ledger.journal.history(s)])
        left = [r for r in own if r.position not in gone]
        would, kind, says = self._in_twin(act)
        is_same = [*map(decided, own)] == [decided(r) for r in would if not is_computed(r)]
        # A confirmed total that had the mistake in it would stay, as an impossible stream.
        ours, theirs = ([r.facts.total for r in of if r.facts.goes_by_total] for of in (own, would))
        if left == own and is_same and ours == theirs:
            if not Excuse.FLAG_ONLY.covers(kind and not own):
                self.to_twin(act, events)
            return
        begun = (r.stream.rpartition("/")[2] for r in made if isinstance(r.facts, BEGINNINGS))
        kept = re.split("['/]", repr(own))  # whole codes: a season's is also the year of its days
        in_passing = any(code in str(act) and code not in kept for code in begun)
        by_itself = DECLARE not in {mistake.name, act.name} and not in_passing
        by_itself &= act.name != "person.erase"  # a name stays stored after its mistake
        if left == own and kind and not Excuse.UNNAMED.covers(kind == 403 or not by_itself):
            named = staying & {r.position for r in own}
            assert named, f"{act}\nstays without a word, but rests on {mistake}: {says}"
        if left:  # what rests on this act is named on the page of its own correction
            staying |= _staying(self.ledger, left[0].position)
        if Excuse.TWIN_IRREVOCABLE.covers(left and not self._take_back(left)):
            self.twin = None

    def _take_back(self, events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
        act = self.declaration(events[0].position, "ACT")
        return self._recorded(act)

    def _in_twin(self, act: Put) -> tuple[list[AnyRecorded], int, str]:
        """Return what the twin would say to an act."""
        if act.name == UNIT_LIST:
            return [], 0, ""
        if (moved := renumbered(act, self.in_twin)) is None:
            is_on_a_flag = renumbered(act, self.in_twin | self.computed)  # which stays
            return [], 0 if is_on_a_flag else 404, "it names an event that never was"
        try:
            events, kind, _, says = told(
                preview_ledger(self.twin.ledger), replace(moved, version=None)
            )
        except NoPreview:
            return [], 0, ""
        if kind and act.author:  # if the body itself is not refused, the clerk has no right there
            kind = self._in_twin(as_own(act))[1] or 403
        return events, kind, says

    def _release(self) -> None:
        held, self.held = self.held or (), None
        for act, events in held:
            self.to_twin(act, events)

    def to_twin(self, act: Put, events: Sequence[AnyRecorded]) -> None:
        if not self.twin:
            return
        if Excuse.TWIN_UNKNOWN_EVENT.covers((moved := renumbered(act, self.in_twin)) is None):
            self.twin = None
            return
        there, _, _, says = told(self.twin.ledger, replace(moved, version=None))
        if Excuse.TWIN_NO_TRACE.covers(not there and act.name in _ON_HISTORY):
            self.twin = None
            return
        if not there and Excuse.FLAG.covers(says.startswith("đã đánh dấu xem xét lại")):
            return  # the twin has this flag already; here a mistake had hidden its cause
        assert there, f"{act}\nis refused where the mistakes never were: {says}"
        self.pair(events, there)
        ours, theirs = (
            {r.stream for r in one if r.stream.startswith("party-organisation/")}
            for one in (events, there)
        )
        if Excuse.TWIN_OTHER_CODE.covers(ours != theirs and len(ours) == len(theirs)):
            self.twin = None

    def pair(self, events: Sequence[AnyRecorded], there: Sequence[AnyRecorded]) -> None:
        """Note which events of the twin stand for some of the walk's own."""
        ours, theirs = ([r.position for r in one if not is_computed(r)] for one in (events, there))
        self.in_twin |= dict(zip(ours, theirs, strict=False))

    # What must hold

    def probe(self, probe: Probe) -> None:
        try:
            probe(self)
        except BrokenError:
            raise
        except Exception as cause:
            raise BrokenError(probe, cause) from cause

    def check(self, near: Sequence[AnyRecorded] = (), *, whole: bool = False) -> None:
        """Check a sample of each law, or all."""
        if not self.lawful or not roles_today(self.ledger):
            return
        meant = [r.facts.position for r in near if isinstance(r.facts, EnteredInError)]
        near = self.ledger.journal.events_at(meant)
        for law in LAWS:
            for probe in law(self, near, whole=whole):
                self.probe(probe)

    def beside_the_oracle(self, on: date | None) -> None:
        if self.history:
            compare(self.ledger, self.history)
            compare_year(self.ledger, self.history, on)

    def to_the_end_with_the_oracle(self) -> None:
        if not (history := self.history):
            return
        compare_lineage(self.ledger, history)
        for on in (date(2024, 1, 1) + timedelta(self.sampling.randrange(365)), date(2025, 2, 1)):
            self.beside_the_oracle(on)
        known = range(self.begun, len(history) + 1)
        for upto in (*self.sampling.sample(known, min(3, len(known))), len(history)):
            compare(self.ledger, history, upto)


_BY_TOPIC = "select array_agg(at_position order by at_position) from reading.event group by topic order by topic"
_ON_HISTORY = {DECLARE, CLOSE, "person.erase", "evidence-bundle.make"}
"""Acts that can be about what a mistake left: its events, a name, the history of a void card."""
_ALONG = (None, None, "DEPENDENT", "ACT")
_ABOVE = ("STANDING_BODY", "COUNCIL")


def _staying(ledger: Any, position: int) -> set[int]:
    """Return the events that the page of a correction names as staying, though they rest on it."""
    return set(find_void_cascade(ledger, position, "ACT").still_valid)


def _codes(events: Any) -> list[str]:
    named = (code for r in events for code in (*r.stream.split("/")[1:], *r.facts.concerns()))
    return [*dict.fromkeys(named)]


def _said(probe: Any) -> str:
    if not isinstance(probe, partial):
        return getattr(probe, "__name__", str(probe))
    return f"{_said(probe.func)}({', '.join(map(_said, (*probe.args, *probe.keywords.values())))})"


@contextmanager
def walk_on(stands: Any, seed: int, start: Start, *, office: bool = False) -> Iterator[Walk]:
    """Yield a walk at its start, with a twin."""
    with stands(start) as stand, stands(start) as twin:
        yield Walk(stand, seed, start, twin, office=office)


def shortest(
    steps: Sequence[Step],
    fails: Callable[[Iterable[Step]], bool],
    seconds: float,
    clock: Callable[[], float] = monotonic,
) -> list[Step]:
    """Return fewer steps that still fail: drop what can be dropped, in halves.

    After `seconds` no further step is played, and the fewest so far are returned.
    """
    kept, size, deadline = list(steps), max(1, len(steps) // 2), clock() + seconds
    while size:
        at = 0
        while at < len(kept) and clock() < deadline:
            fewer = kept[:at] + kept[at + size :]
            if fails(takewhile(lambda _: clock() < deadline, fewer)):
                kept = fewer
            else:
                at += size
        size //= 2
    return kept


def fails_again(
    begin: Callable[[], AbstractContextManager[Walk]], probe: Probe, steps: Iterable[Step]
) -> bool:
    """Tell whether the same probe fails along these steps only."""
    is_a_step = getattr(probe, "func", probe) in {
        Walk.put,
        Walk.mend,
        Walk.correct,
        Walk.watch,
        Walk.reorder,
        opens_as_it_was,
    }
    with begin() as walk:
        walk.lawful, now = is_a_step, dict(walk.in_twin)
        try:
            for step in steps:
                if isinstance(step, str):
                    walk.take(step)
                elif act := renumbered(as_own(step.act), now):
                    walk.take(again := Taken(act, entering=step.entering))
                    now |= dict(zip(step.positions, again.positions, strict=False))
                if not is_a_step:
                    walk.probe(probe)
        except BrokenError as broken:
            return is_a_step or (broken.probe is probe and not _is_unknown(broken))
    return False


def _is_unknown(broken: BrokenError) -> bool:
    """Tell whether a probe failed only because a dropped step made what it asks about."""
    return type(broken.__cause__).__name__ == "Unknown"


def play(stand: Any, seed: int, length: int) -> Iterator[Step]:
    """Play a season beside the oracle, with its mistakes but without the laws."""
    yield from Walk(stand, seed).go(length)
    stand.check()
