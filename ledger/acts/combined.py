"""Combined acts (việc gộp): several acts recorded in one transaction, all of them or none.

    whole = Combined(desk)
    with whole.part() as part:
        hold(part, season, meeting, ...)
    with whole.part() as part:
        agree(part, season, cluster, meeting=meeting, ...)
    return whole.record()

Each part is the function of an act that exists on its own, so its rules are in one place. It sees
what the parts before it decided, as if that were recorded already.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from copy import copy
from dataclasses import replace
from datetime import datetime
from typing import Any

from pydantic import ValidationError

from ledger.acts.act import ACTIONS, ENVELOPE, Desk, carry_out, scope_named
from ledger.acts.judging import would_record
from ledger.acts.policy import TABLE
from ledger.acts.standing_in import authorised
from ledger.acts.steps import holders
from ledger.journal.journal import Act, Cut, Decided, Journal, Mandate, Receipt
from ledger.journal.statements import Write
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, Event, State
from ledger.kernel.refusals import Conflict, Faults, Moved, Path, Refused, Stale

Kept = list[Sequence[Decided]]


class Gathering(Journal):
    """A journal that keeps what acts decide, and shows it to the acts after them."""

    def __init__(self, journal: Journal) -> None:
        """Read the events of the given journal, which records everything at the end."""
        self.__dict__.update(journal.__dict__)
        self._journal = journal
        self._made: list[AnyRecorded] = []
        self._by_stream: dict[str, tuple[AnyRecorded, ...]] = {}
        self.acts: list[Act[Any]] = []
        self.relies_on: dict[str, int] = {}
        """The versions that the acts relied on, as they were before all of them."""

    def head(self) -> tuple[int, datetime]:
        """Return the last position, counting what was decided here."""
        position, at = self._journal.head()
        return position + len(self._made), at

    def histories(
        self, streams: Sequence[str], until: Cut | None = None, *, whole: bool = False
    ) -> dict[str, tuple[AnyRecorded, ...]]:
        """Return the events of several streams, with those decided here."""
        found = self._journal.histories(streams, until, whole=whole)
        return {stream: (*history, *self._of(stream)) for stream, history in found.items()}

    def below(self, *prefixes: str, until: Cut | None = None) -> dict[str, tuple[AnyRecorded, ...]]:
        """Return the histories of all streams that begin with one of these."""
        recorded = self._journal.below(*prefixes, until=until)
        found = {s: (*h, *self._of(s)) for s, h in recorded.items()}
        new = {e.stream for e in self._made if e.stream.startswith(prefixes)} - found.keys()
        return {**found, **{stream: self._of(stream) for stream in sorted(new)}}

    def streams(self, prefix: str, until: Cut | None = None) -> tuple[str, ...]:
        """Return the ids of streams that begin with a prefix."""
        new = {e.stream for e in self._made if e.stream.startswith(prefix)}
        return tuple(sorted({*self._journal.streams(prefix, until), *new}))

    def record(
        self,
        acts: Sequence[Act[Any]],
        *,
        under: Mandate,
        content: bytes | None = None,
        relies_on: Mapping[str, int] | None = None,
        writes: Sequence[Write] = (),
    ) -> Receipt:
        """Keep what the acts decide, and return it as the events that they would become."""
        if writes:
            raise NotImplementedError("a part of a combined act writes nothing beside its events")
        del content  # it belongs to the whole act
        here = {act.stream: len(h) for act, h in zip(acts, self._before(acts), strict=True)}
        for stream, version in {**here, **(relies_on or {})}.items():
            self.relies_on.setdefault(stream, version - len(self._of(stream)))
        kept: Kept = []
        offset = len(self._made)
        made = would_record(self, [_keeping(act, kept) for act in acts], under)
        self.acts += [
            replace(
                _decided(act, decided, offset),
                on_behalf_of=mandate.on_behalf_of,
                represented=mandate.represented,
            )
            for act, decided in zip(acts, kept, strict=True)
            for mandate in [act.under(under)]
        ]
        self._made += made
        for event in made:
            self._by_stream[event.stream] = (*self._of(event.stream), event)
        return Receipt(tuple(made))

    def _before(self, acts: Sequence[Act[Any]]) -> list[tuple[AnyRecorded, ...]]:
        histories = self.histories([act.stream for act in acts])
        return [histories[act.stream] for act in acts]

    def _of(self, stream: str) -> tuple[AnyRecorded, ...]:
        return self._by_stream.get(stream, ())


class Combined:
    """The parts of one act, which are recorded together."""

    def __init__(self, desk: Desk) -> None:
        """Take the context of the whole act."""
        self._desk = desk
        self._journal = Gathering(desk.ledger.journal)
        self._ledger = copy(desk.ledger)
        self._ledger.journal = self._journal

    @contextmanager
    def part(self, *path: str | int) -> Iterator[Desk]:
        """Return the context of one part; its errors are about what is at `path` in the body."""
        desk = replace(self._desk, ledger=self._ledger, versions={}, faults=Faults())
        with self._desk.faults.at(*path):
            try:
                yield desk
            except (Refused, Conflict) as answer:
                if isinstance(answer, Stale | Moved):
                    raise
                desk.faults.add(answer)
                desk.faults.refuse()

    @contextmanager
    def clerks_part(self, *path: str | int) -> Iterator[Desk]:
        """Return the context of a part that a clerk records in her own name, without the paper."""
        under, first = self._desk.mandate, len(self._journal.acts)
        if (by := under.clerk or under.by).role is Role.STANDING_BODY:
            under = replace(
                under, by=by, clerk=None, on_behalf_of=None, represented=None, source=None
            )
        with self.part(*path) as part:
            yield replace(part, mandate=under)
        acts = self._journal.acts
        acts[first:] = [replace(act, mandate=act.under(under)) for act in acts[first:]]

    def put(self, name: str, at: Path, under: Mandate | None = None, /, **given: object) -> None:
        """Add an act of the same season and cluster as a part. NotAllowed: its author may not."""
        action, scope, mandate = ACTIONS[name], self._desk.scope, under or self._desk.mandate
        given = {"season": scope.season, "cluster": scope.cluster, **given}
        if clerk := mandate.clerk:
            body, role = mandate.by.body, mandate.by.role
            mandate = replace(mandate, by=clerk, clerk=None, on_behalf_of=body, represented=role)
        with self.part(*at) as part:
            try:
                sent = action.body(**{n: given[n] for n in given.keys() & action.body.model_fields})
            except ValidationError:
                raise Refused(f"quá nhiều dòng cho việc «{action.says}»") from None
            where, fields = action.located(given), {n: v for n, v in sent if n not in ENVELOPE}
            scope = replace(scope_named(action, part.ledger, where, fields, mandate), act=name)
            may = holders(scope, name)
            mandate = authorised(part.ledger, TABLE[name], may, mandate, scope, fields)
            paper = self._desk.mandate.source or (under.source if under else None)
            mandate = replace(mandate, source=paper)  # one paper for all parts
            carry_out(action, replace(part, mandate=mandate, scope=scope), where, fields)

    @contextmanager
    def supposed(self) -> Iterator[Desk]:
        """Return the context of a part that stands in for a refused one: its errors do not count.

        So what depends on it is checked too. The act is refused in any case.
        """
        with suppress(Refused, Conflict):
            yield replace(self._desk, ledger=self._ledger, versions={}, faults=Faults())

    @property
    def is_empty(self) -> bool:
        """Tell whether no part has decided anything."""
        return not self._journal.acts

    def record(self) -> Receipt:
        """Record what all parts decided, or refuse the whole act with the errors of all parts."""
        return self._desk.record(
            self._journal.acts, relies_on=self._journal.relies_on, gathered=True
        )


def _keeping(act: Act[Any], kept: Kept) -> Act[Any]:
    """Return the act with a decision that also keeps what it decided."""

    def decision(state: State) -> Decided | Sequence[Decided]:
        decided = act.decision(state)
        kept.append(decided if isinstance(decided, Sequence) else (decided,))
        return decided

    return replace(act, decision=decision)


def _decided(act: Act[Any], decided: Sequence[Decided], offset: int) -> Act[Any]:
    """Return an act that decides the same again, after so many events of the same transaction."""
    events = tuple(one if isinstance(one, Event) else _later(one, offset) for one in decided)
    caused_by = None if act.caused_by is None else act.caused_by + offset
    return replace(act, decision=lambda _: events, caused_by=caused_by)


def _later(event: Callable[[int], Event], offset: int) -> Callable[[int], Event]:
    return lambda first: event(first + offset)
