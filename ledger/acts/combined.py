"""Combined commands (việc gộp): several commands ("acts") recorded in one transaction.

    whole = CombinedCommand(desk)
    with whole.part() as part:
        hold(part, season, meeting, ...)
    with whole.part() as part:
        agree(part, season, cluster, meeting=meeting, ...)
    return whole.record()

Each part calls the handler of an existing command, so its rules are in one place. It sees what the
parts before it decided, as if that were recorded already. A `Desk` is a command's context, a
`Mandate` its metadata (author, date, source document), and an `Act` one decision on one stream.

The faults of all parts are reported together. A part must not store the position of another event
of the same act, because positions are known only once everything is recorded. That is why reporting
a disagreement, which freezes a hearing file with such positions, cannot be a part.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any

from pydantic import ValidationError

from ledger.acts.act import ACTIONS, Desk, carry_out, handler_fields, resolve_scope
from ledger.acts.custom_regulations import adapted_rights
from ledger.acts.dry_runs import dry_run
from ledger.acts.policy import TABLE
from ledger.acts.proxy_entry import authorise
from ledger.journal.journal import Act, Decided, Journal, Mandate, Receipt
from ledger.journal.overlay import Overlay
from ledger.journal.statements import Write
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.refusals import Conflict, Faults, Path, Refused, Stale, StreamChanged


class BufferingJournal(Overlay):
    """A journal overlay that buffers each part's events, and shows them to the later parts."""

    def __init__(self, journal: Journal, *, snapshot: bool = False) -> None:
        """Read the events of the given journal, which records everything at the end."""
        super().__init__(journal, snapshot=snapshot)
        self.buffered_events: list[AnyRecorded] = []
        self.acts: list[Act[Any]] = []
        self.relies_on: dict[str, int] = {}
        """The versions that the acts relied on, as they were before all of them."""

    def record(  # type: ignore[override] # as Journal has it
        self,
        acts: Sequence[Act[Any]],
        *,
        under: Mandate,
        content: bytes | None = None,
        relies_on: Mapping[str, int] | None = None,
        writes: Sequence[Write] = (),
    ) -> Receipt:
        """Run the decisions and buffer their events; return those as if they were recorded."""
        if writes:
            raise NotImplementedError("a part of a combined act writes nothing beside its events")
        del content  # it belongs to the whole act
        run = dry_run(self, acts, under)
        read_versions = {stream: len(history) for stream, history in run.histories.items()}
        for stream, version in {**read_versions, **(relies_on or {})}.items():
            # Subtract the buffered events, to get the version that the real journal has.
            self.relies_on.setdefault(stream, version - len(self.appended.get(stream, ())))
        for act, events in zip(acts, run.outcomes, strict=True):
            mandate = act.apply_overrides(under)
            fixed_act = _with_fixed_events(act, events, len(self.buffered_events))
            self.acts.append(
                replace(
                    fixed_act, on_behalf_of=mandate.on_behalf_of, represented=mandate.represented
                )
            )
        self.buffered_events += run.events
        for event in run.events:
            self.append(event)
        return Receipt(tuple(run.events))


class CombinedCommand:
    """The parts of one act, which are recorded together."""

    def __init__(self, desk: Desk) -> None:
        """Take the context of the whole act."""
        self._desk = desk
        self._journal = BufferingJournal(desk.ledger.journal)
        self._ledger = desk.ledger.over(self._journal)

    @contextmanager
    def part(self, *path: str | int) -> Iterator[Desk]:
        """Yield the context for one part; its errors are reported under `path` in the body."""
        desk = replace(self._desk, ledger=self._ledger, versions={}, faults=Faults())
        with self._desk.faults.at(*path):
            try:
                yield desk
            except (Refused, Conflict) as error:
                if isinstance(error, Stale | StreamChanged):
                    raise
                desk.faults.add(error)
                desk.faults.refuse()

    @contextmanager
    def clerks_part(self, *path: str | int) -> Iterator[Desk]:
        """Yield the context for a part that a secretariat clerk records in their own name.

        It is not on anyone's behalf, and cites no source document. If the secretariat did not
        submit the command, the part keeps the command's metadata.
        """
        mandate, first = self._desk.mandate, len(self._journal.acts)
        if (author := mandate.clerk or mandate.by).role is Role.STANDING_BODY:
            mandate = replace(
                mandate, by=author, clerk=None, on_behalf_of=None, represented=None, source=None
            )
        with self.part(*path) as part:
            yield replace(part, mandate=mandate)
        acts = self._journal.acts
        acts[first:] = [replace(act, mandate=act.apply_overrides(mandate)) for act in acts[first:]]

    def add_command(
        self,
        name: str,
        body_path: Path,
        part_mandate: Mandate | None = None,
        /,
        **arguments: object,
    ) -> None:
        """Authorise the command `name` and add it as a part, in the same season and cluster.

        `arguments` are its path parameters and request fields. `body_path` is where its errors
        are reported in the combined request. `part_mandate` replaces the combined command's
        metadata, such as its author, for this part. Raises `NotAllowed` if the author may not
        submit it. A request that fails validation is reported as having too many rows.
        """
        action, scope, mandate = ACTIONS[name], self._desk.scope, part_mandate or self._desk.mandate
        arguments = {"season": scope.season, "cluster": scope.cluster, **arguments}
        # If a clerk entered the command, authorise the clerk as acting for its author's office.
        if clerk := mandate.clerk:
            body, role = mandate.by.body, mandate.by.role
            mandate = replace(mandate, by=clerk, clerk=None, on_behalf_of=body, represented=role)
        with self.part(*body_path) as part:
            try:
                request = action.body(
                    **{n: arguments[n] for n in arguments.keys() & action.body.model_fields}
                )
            except ValidationError:
                raise Refused(f"quá nhiều dòng cho việc «{action.says}»") from None
            path_values = action.parse_path(arguments)
            fields = handler_fields(request)
            scope = replace(
                resolve_scope(action, part.ledger, path_values, fields, mandate), act=name
            )
            may = adapted_rights(scope, name)
            mandate = authorise(part.ledger, TABLE[name], may, mandate, scope, fields)
            paper = self._desk.mandate.source or (part_mandate.source if part_mandate else None)
            mandate = replace(mandate, source=paper)  # one paper for all parts
            carry_out(action, replace(part, mandate=mandate, scope=scope), path_values, fields)

    @contextmanager
    def placeholder_part(self) -> Iterator[Desk]:
        """Yield the context for a placeholder for a refused part; its errors are ignored.

        This lets the parts that depend on it be validated too. The command is refused in any case.
        """
        with suppress(Refused, Conflict):
            yield replace(self._desk, ledger=self._ledger, versions={}, faults=Faults())

    @property
    def is_empty(self) -> bool:
        """Return whether no part has decided anything."""
        return not self._journal.acts

    def record(self) -> Receipt:
        """Record what all parts decided, or refuse the whole act with the errors of all parts."""
        return self._desk.record(
            self._journal.acts, relies_on=self._journal.relies_on, gathered=True
        )


def _with_fixed_events(act: Act[Any], decided_events: Sequence[Decided], offset: int) -> Act[Any]:
    """Return a copy of `act` that yields the events already decided, whatever the state.

    `offset` is the number of events before it in the transaction, by which positions are shifted.
    """
    events = tuple(
        event if isinstance(event, Event) else _with_offset(event, offset)
        for event in decided_events
    )
    caused_by = None if act.caused_by is None else act.caused_by + offset
    return replace(act, decision=lambda _: events, caused_by=caused_by)


def _with_offset(event: Callable[[int], Event], offset: int) -> Callable[[int], Event]:
    return lambda first: event(first + offset)  # `first` is the command's first position
