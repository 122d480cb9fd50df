"""The laws of mending. They are played on the twin, so a seed gives the same walk without them.

Correcting: the twin gets an act with a slip of the hand, then the walk's next acts, then the
correction in place. If that is accepted, its events are those of the walk's own ledger. Meanwhile its
typist takes the amount of each reprimand from the paper, whatever figure the slip has left.

Restoring: the twin voids an act X and gets another, Y. It may then restore X only if the walk's own
ledger, in which X counted all along, accepts Y.

Locks: an accepted correction of a locked card is of an entry from a paper, and cites one. No
correction changes points that another body recorded itself.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from contextlib import nullcontext, suppress
from copy import deepcopy
from dataclasses import dataclass, replace
from datetime import date, timedelta
from decimal import Decimal
from itertools import islice
from random import Random
from typing import Any

from ledger.acts.act import ACTIONS
from ledger.acts.days import is_later
from ledger.acts.dry_runs import NoPreview, preview_ledger
from ledger.acts.scoring.reprimand_papers import account_at
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Layer, ReprimandApplied, ReprimandReversed, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.fields import values_in
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.projections.reprimand_account import accounts
from ledger.questions.answer import event_view
from tests.season.clerk import roles_today
from tests.season.excuses import Excuse
from tests.season.grouping import knowing_group
from tests.season.histories import forgets_nothing, is_watched, weeks_later
from tests.season.inserting import card_before_paper
from tests.season.laws import alike, decided, is_computed
from tests.season.oracle import Put
from tests.season.playing import renumbered, rewind, told
from tests.season.verifying import figures_add_up

SLIPS = 0.15
"""How often an accepted act is mistyped, while no other slip waits for its correction."""
RESTORINGS = 0.04
"""How often an accepted act is voided and restored; one on a card thrice as often."""
LATE = 1
"""How many entries are corrected to a slip and back, when the walk has ended."""
WATCHED = 4
"""How many corrections are then made under the laws of `histories.py`."""

Events = Sequence[AnyRecorded]


@dataclass
class Slip:
    """A slip that waits: the twin's head before it, its own position, and the walk's acts from the
    right one on."""

    wrong: Put
    head: int
    at: int
    acts: list[tuple[Put, Events]]
    waits: int


class Mending:
    """What a walk's twin gets wrong and mends."""

    def __init__(self, walk: Any, seed: int, slips: float) -> None:
        self.walk, self.rng = walk, Random(f"mending {seed}")  # noqa: S311 — no secret
        self.slip_chance = slips
        self.slip: Slip | None = None
        self.given: list[tuple[Put, Events]] = []
        self.counted = Counter[str]()

    @property
    def twin(self) -> Ledger:
        return self.walk.twin.ledger

    def give(self, act: Put, events: Events) -> None:
        """Give the twin an act that the walk's ledger has just accepted."""
        walk, rng = self.walk, self.rng
        is_plain = _can_be_corrected(act) and not is_computed(events[0])
        self.given += [(act, events)] if is_plain else []
        if self.slip and is_plain and self.slip.waits and self._goes_on(act, events):
            return
        self.correct()
        if is_plain and walk.twin and rng.random() < self.slip_chance and self._slips(act, events):
            walk.typos += 1
            return
        walk.to_twin(act, events)
        chance = RESTORINGS * (3 if Scorecard.owns(events[0].stream) else 1)
        if is_plain and walk.twin and rng.random() < chance:
            self._restore(events)

    # Correcting

    def _slips(self, act: Put, events: Events) -> bool:
        head = self.twin.journal.head()[0]
        for wrong in self._mistyped(self._for_twin(act)):
            if there := told(self.twin, wrong)[0]:
                if any(r.makes_room for r in (*events, *there)) and _things(there) != _things(
                    events
                ):
                    rewind(self.twin, head)  # it has gone before other steps than the right one
                    continue
                waits = self.rng.choice((2, 6, 20))
                self.slip = Slip(wrong, head, there[0].position, [(act, events)], waits)
                self.walk.pair(events, there)
                return True
        return False

    def _goes_on(self, act: Put, events: Events) -> bool:
        """Put an act after the slip; tell whether it did the same things there."""
        head, moved = self.twin.journal.head()[0], self._for_twin(act)
        moved = moved and self._by_its_amount(as_seen(self.twin, moved), events[0])
        there = told(self.twin, moved)[0] if moved else []
        if _things(there) != _things(events):
            rewind(self.twin, head)
            return False
        self.slip.acts.append((act, events))
        self.slip.waits -= 1
        self.walk.pair(events, there)
        return True

    def _by_its_amount(self, act: Put, made: AnyRecorded) -> Put | None:
        """Return an act that deducts or returns in the twin what it did in the walk's ledger.

        Who returned all returns all. None: a part would be all in the twin, which means more.
        """
        e, body = made.facts, {name: v for name, v in act.body.items() if name != "points"}
        if act.name == "scorecard.apply-reprimand" and not e.states_resulting_points:
            return replace(act, body=body | {"amount": e.intended_deduction})
        if act.name != "scorecard.reverse-reprimand":
            return act
        ours, theirs = (
            Scorecard.folded(made.stream, ledger.journal.history(made.stream, Cut(upto)))
            for ledger, upto in ((self.walk.ledger, made.position - 1), (self.twin, LAST_POSITION))
        )
        size, held, there = e.after - e.before, _held(ours, e), _held(theirs, e)
        if (seen := theirs.figure(e.criterion, Layer.AGREED)) is None or there <= size < held:
            return None
        points = seen + (size if size < held else there + size - held)
        return replace(act, body=body | {"amount": None, "seen": seen, "points": points})

    def correct(self) -> None:
        """Correct the slip that waits. If the twin is not as it should be then, it starts again."""
        slip, self.slip = self.slip, None
        if slip is None:
            return
        made = sorted((r for _, events in slip.acts for r in events), key=lambda r: r.position)
        right, ours = slip.acts[0][0], standing(made)  # a late paper voids steps and copies them
        if self._corrected(self._for_twin(right), slip.at):
            theirs = _since(self.twin, slip.head)
            what = f"{right}\ntyped rightly, and corrected from\n{slip.wrong}\n"
            alike(what, _steps(ours), _steps(theirs))
            if not Excuse.AS_KNOWN.covers(_as_known(ours) != _as_known(theirs)):
                self.walk.pair(_by_stream(ours), _by_stream(theirs))
                return
        rewind(self.twin, slip.head)
        for act, events in slip.acts:
            self.walk.to_twin(act, events)

    def correct_late(self) -> None:
        """Correct some entries to a slip and back, across all that has followed them."""
        for act, events in self.rng.sample(self.given, min(LATE, len(self.given))):
            at = self.walk.twin and self.walk.in_twin.get(events[0].position)
            wrong = at and next(self._mistyped(right := self._for_twin(act)), None)
            if not wrong:
                continue
            head, before = self.twin.journal.head()[0], _since(self.twin, self.walk.begun)
            changed = [r for r in self._corrected(wrong, at) if r.corrects and r.corrects.changes]
            if changed:
                self._undo(head, before)
            if changed and self._corrected(right, changed[0].position):
                after = _since(self.twin, self.walk.begun)
                if not Excuse.ROSTER.covers(_has_other_members(self.twin, at, head)):
                    what = f"{right}\ncorrected to\n{wrong}\nand back"
                    alike(what, _steps(before), _steps(after))
            rewind(self.twin, head)

    def correct_under_watch(self) -> None:
        """Try laws 10 to 12 on the walk's own ledger, which nothing reads afterwards."""
        walk = self.walk
        given = sorted(self.rng.sample(self.given, len(self.given)), key=_is_unwatched)
        trials = (
            (wrong, events)
            for act, events in given
            for wrong in islice(self._mistyped(replace(act, version=None), walk.ledger), 2)
        )
        is_late = self.rng.random() < 0.5
        with weeks_later(walk.stand) if is_late else nullcontext(walk.ledger) as ledger:
            watched = (
                is_watched(ledger, *one, self.counted) for one in islice(trials, 5 * WATCHED)
            )
            for _ in islice(filter(None, watched), WATCHED):
                self.counted["corrections watched"] += 1

    def _undo(self, head: int, before: Events) -> None:
        """Undoing the correction after `head` leaves the steps before it, and none of its copies."""
        corrected = self.twin.journal.head()[0]
        if self._declared(head + 1):
            self.counted["corrections undone"] += 1
            assert [r for r in _since(self.twin, head) if r.corrects] == []
            alike("undone", _steps(before), _steps(_since(self.twin, self.walk.begun)))
        rewind(self.twin, corrected)

    def _corrected(self, act: Put, position: int) -> Events:
        corrects = {"position": position, "whole": True, "reason": "gõ nhầm", "keep_stated": False}
        events, *_ = told(self.twin, replace(act, body=act.body | {"corrects": corrects}))
        self.counted["corrections accepted" if events else "corrections refused"] += 1
        forgets_nothing(self.twin, events)
        figures_add_up(self.twin, {r.stream for r in events if Scorecard.owns(r.stream)})
        self._keeps_the_locks(events)
        return events

    def _keeps_the_locks(self, events: Events) -> None:
        journal = self.twin.journal
        steps = [r for r in events if r.corrects and r.corrects.replaced and not is_computed(r)]
        pairs = [(journal.at(r.corrects.replaced[-1]), r) for r in steps]
        moved = [(old, r) for old, r in pairs if r.corrects.changes or _points(old) != _points(r)]
        self.counted["reprimands carried to other points"] += sum(
            type(r.facts) is ReprimandApplied and not r.corrects.changes for _, r in moved
        )
        for old, new in moved:
            assert old.by.body == new.corrects.by.body, f"another body's\n{old}\nbecomes\n{new}"
        cards = {r.stream for pair in moved for r in pair if Scorecard.owns(r.stream)}
        before = (
            Scorecard.folded(s, journal.history(s, Cut(events[0].position - 1))) for s in cards
        )
        if any(card.stage in {"AGREED", "VERIFIED", "CLOSED"} for card in before):
            self.counted["corrections after the lock"] += 1
            for old, new in (pair for pair in moved if pair[1].corrects.changes):
                assert old.entered_for or event_view(old).documents, f"from no paper:\n{old}"
                assert event_view(new).documents, f"cites no paper:\n{new}"

    def _mistyped(self, act: Put | None, ledger: Ledger | None = None) -> Iterator[Put]:
        """Yield an act with a wrong figure, day, paper or unit, one of each if it has such."""
        ledger = ledger or self.twin
        units = [stream.partition("/")[2] for stream in ledger.journal.streams("unit/")]
        kinds = self.rng.sample(("figure", "day", "paper", "unit"), 7, counts=(3, 1, 1, 2))
        for kind in dict.fromkeys(kinds) if act else ():
            typed = deepcopy({"path": act.path, "body": act.body, "on": act.on})
            if places := [at for at in _places(typed) if _kind(*at, units) == kind]:
                within, name = self.rng.choice(places)
                within[name] = self._other(kind, within[name], units)
                yield as_seen(ledger, replace(act, **typed))

    def _other(self, kind: str, value: Any, units: Sequence[str]) -> Any:
        if kind == "figure":
            return type(value)(
                Decimal(value) // 2 if self.rng.random() < 0.6 else Decimal(value) * 2 + 1
            )
        if kind == "day":
            return value - timedelta(self.rng.choice((-1, 1, 1, 30)))
        if kind == "paper":
            return value.replace("số ", "số 9") if "số " in value else f"{value} B"
        others = [unit for unit in units if unit != value]
        is_near = self.rng.random() < 0.5  # in its own cluster, or in another
        return self.rng.choice([u for u in others if (u[:2] == value[:2]) == is_near] or units)

    # Restoring

    def _restore(self, events: Events) -> None:
        head, at = self.twin.journal.head()[0], self.walk.in_twin[events[0].position]
        void = self._declared(at)
        for act in self._instead(events) if void else ():
            moved = self._for_twin(act)
            if not (made := moved and told(self.twin, as_seen(self.twin, moved))[0]):
                continue
            if act.name == "cluster.notify-results":  # «all members» are those that it found
                units = [Scorecard.part(r.stream, "unit") for r in made]
                act = replace(act, body={"units": units} | act.body)  # noqa: PLW2901
            restored = self._declared(void[0].position)
            self.counted["restorings accepted" if restored else "restorings refused"] += 1
            with suppress(NoPreview):
                ledger = self.walk.ledger
                says = restored and told(preview_ledger(ledger), as_seen(ledger, act))[3]
                assert not says, f"«{events[0].facts.words()}» is restored under\n{act}\n{says}"
            break
        rewind(self.twin, head)

    def _declared(self, position: int) -> Events:
        """Declare an event of the twin an error, with its act."""
        body, own = {"reason": "ghi nhầm", "along": "ACT"}, self.twin.journal.at(position).by
        by = next((by for by in roles_today(self.walk.ledger) if by.role == "STANDING_BODY"), own)
        who = by.person, by.body, by.role.value
        return told(self.twin, Put("event.declare-error", {"position": position}, body, who, None))[
            0
        ]

    def _instead(self, events: Events) -> Iterator[Put]:
        """Yield a few acts of the walk so far, refused ones too, aimed at what some events are about."""
        *earlier, last = [act for act in self.walk.acts() if _can_be_corrected(act)]
        kind, *codes = events[0].stream.split("/")
        aim = last.path | ({"unit": codes[-1]} if kind == "scorecard" else {})
        kinds = (kind, last.name.partition(".")[0])
        akin = {act.name: act for act in earlier if act.name.startswith(kinds)}
        for act in self.rng.sample([*akin.values()], min(5, len(akin))):
            path = {name: aim.get(name, code) for name, code in act.path.items()}
            yield replace(act, path=path, on=last.on, version=None)
        yield from self._mistyped(replace(last, version=None))

    # Both

    def _for_twin(self, act: Put) -> Put | None:
        return renumbered(replace(act, version=None), self.walk.in_twin)


def _can_be_corrected(act: Put) -> bool:
    return act.name in ACTIONS and bool(ACTIONS[act.name].records)


def _held(card: Scorecard, returned: ReprimandReversed) -> Decimal:
    account = account_at(accounts(card, ()), [(returned.reprimand, returned.reprimand_code)])
    return sum(
        (n.most for n in account.outstanding_costs if n.criterion == returned.criterion), Decimal(0)
    )


def _is_unwatched(given: tuple[Put, Events]) -> bool:
    """Tell whether an act bears on no outcome, so that the laws on signals say little about it."""
    return not given[1][0].stream.startswith(("scorecard", "award", "conduct", "party-r", "repr"))


def _points(step: AnyRecorded) -> list[Decimal]:
    """Return the points in an event, but for the running total beside a line that it sets."""
    running = {"total"} if line_movements(step.facts) else ()
    return [v for _, name, v in values_in(step.facts) if type(v) is Decimal and name not in running]


def _places(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield each dictionary and list within a value, with each of its keys."""
    for name in value if isinstance(value, dict) else range(len(value)):
        if isinstance(value[name], tuple):
            value[name] = [*value[name]]
        yield from _places(value[name]) if isinstance(value[name], dict | list) else [(value, name)]


def _kind(within: Any, name: Any, units: Sequence[str]) -> str | None:
    value = within[name]
    if name in {"points", "amount", "measured", "claimed"} or (
        type(value) is int and "vot" in str(name)
    ):
        return "figure" if str(value).lstrip("-").replace(".", "").isdecimal() else None
    if isinstance(value, date):
        return "day"
    return "paper" if name == "printed" else "unit" if value in units else None


def as_seen(ledger: Ledger, act: Put) -> Put:
    """Return an act whose author has seen the points that a ledger shows for its day."""
    act = deepcopy(act)
    for line, name in _places(act.body):
        named = act.path | line if name == "seen" else {}
        if {"season", "unit", "criterion"} <= named.keys():
            card = card_before_paper(ledger, named["season"], named["unit"], act.on)
            card = knowing_group(ledger, card, named["criterion"])
            line[name] = card.figure(named["criterion"], Layer.COUNCIL)
    return act


def with_rating_seen(ledger: Ledger, act: Put) -> Put:
    """Return `as_seen`; the author of a party rating has seen the one of its day."""
    if act.name not in {"party-rating.record", "party-rating.revise"}:
        return as_seen(ledger, act)
    rated = ledger.state(PartyRating, act.path["season"], act.path["organisation"])
    later = [r.position for r in rated.past if act.on and is_later(r, act.on)]
    rating = PartyRating.folded(rated.stream, rated.past, without=later).rating
    return replace(act, body=act.body | {"seen": rating and rating.level})


def _since(ledger: Ledger, head: int) -> Events:
    return standing(ledger.journal.since(head, limit=LAST_POSITION))


def _by_stream(events: Events) -> Events:
    return sorted(events, key=lambda r: r.stream)


def _things(events: Events) -> list[tuple[str, str]]:
    return [(r.stream, r.topic) for r in events if not is_computed(r)]


def _has_other_members(ledger: Ledger, position: int, head: int) -> bool:
    """Tell whether an event is a meeting whose members a later declaration of error changed."""
    if not (isinstance(held := ledger.journal.at(position).facts, MeetingHeld) and held.cluster):
        return False
    history = ledger.journal.history(stream := Cluster.stream_id(held.cluster), Cut(head))
    cluster = Cluster.folded(stream, [r for r in standing(history) if r.stands_at < position])
    return {*cluster.roster(held.held_on)} != {*held.members}


def _steps(events: Events) -> list[Any]:
    """Return who did what in each stream, in order, but for what was known at the time."""
    steps = defaultdict(list)
    for r in events:
        if not is_computed(r) and not NameRegister.owns(r.stream):  # a name stays as it was stored
            facts = decided(r.facts) | dict.fromkeys(r.facts.as_known)
            envelope = r.on, r.by, r.author, r.source, r.clause
            steps[r.stream].append((r.topic, facts, vars(r.facts).get("total"), *envelope))
    return [(stream, *step) for stream, own in steps.items() for step in enumerate(own)]


def _as_known(events: Events) -> list[Any]:
    """Return what a correction leaves as it was: verdicts, flags on awards and sealed files."""
    kept = (r for r in _by_stream(events) if r.facts.as_known or "award.review" in r.topic)
    return [*map(decided, kept)]
