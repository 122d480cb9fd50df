"""A ledger as a read-only application of the library, for its subscriptions and runners."""

from collections.abc import Iterable
from typing import Any, NoReturn

from eventsourcing.application import Application, ProjectorFunction, Repository, project_aggregate
from eventsourcing.persistence import JSONTranscoder, Mapper, StoredEvent
from eventsourcing.utils import Environment, EnvType

from ledger.aggregates import KINDS
from ledger.journal.journal import Journal
from ledger.journal.mapper import decode
from ledger.journal.notifications import PAGE
from ledger.journal.recorder import ONLY_ACTS, LedgerRecorder
from ledger.kernel.events import State


class RecordedMapper(Mapper[str]):
    """Decodes stored events as `Recorded`, upcast; with their erasable parts if given a journal."""

    def __init__(self, erasable_from: Journal | None) -> None:
        """Take the journal that has the erasable parts, or None to leave them out."""
        super().__init__(JSONTranscoder())
        self._journal = erasable_from

    def to_domain_event(self, stored_event: StoredEvent) -> Any:  # noqa: ANN401 — not the library's
        """Return the event in its envelope. LookupError: its topic is not known."""
        recorded = decode(stored_event.topic, stored_event.state)
        if self._journal is not None and recorded.commitment is not None:
            return self._journal.at(recorded.position)
        return recorded

    def to_stored_event(self, domain_event: object) -> NoReturn:
        """Refuse: events are checked and signed when an act records them."""
        raise NotImplementedError(f"{type(domain_event).__name__}: {ONLY_ACTS}")


class StateRepository(Repository[str]):
    """Gives the state of a stream, such as `scorecard/2024/PA`, now or at a version."""

    def _reconstruct_aggregate(
        self, aggregate_id: str, version: int | None, projector_func: ProjectorFunction[Any, Any]
    ) -> Any:  # noqa: ANN401 — a caller's projector may return anything
        # The library applies one event at a time, but a declaration of error voids an earlier one.
        def fold(_: object, events: Iterable[Any]) -> State | None:
            history = tuple(events)
            kind = aggregate_id.partition("/")[0]
            return KINDS[kind].folded(aggregate_id, history) if history else None

        if not isinstance(aggregate_id, str):
            raise TypeError(f"{aggregate_id!r}: an id is text, such as 'scorecard/2024/PA'")
        projector: Any = fold if projector_func is project_aggregate else projector_func
        return super()._reconstruct_aggregate(aggregate_id, version, projector)


class LedgerApplication(Application[str]):
    """Reads one ledger over that ledger's connections; closing it leaves them open."""

    log_section_size = PAGE
    recorder: LedgerRecorder
    whole = False
    """Whether events come with their erasable parts."""

    def construct_env(self, name: str, env: EnvType | None = None) -> Environment:  # noqa: ARG002
        """Return no settings: none of the library's applies, wherever it is set."""
        return Environment(name)

    def construct_mapper(self) -> RecordedMapper:
        """Return the mapper of recorded events."""
        return RecordedMapper(Journal(self.recorder) if self.whole else None)

    def construct_recorder(self) -> LedgerRecorder:
        """Return the ledger's recorder."""
        return self.recorder

    def construct_repository(self) -> StateRepository:
        """Return the repository, which has no cache and no snapshots."""
        return StateRepository(self.events)

    def save(self, *_objects: object, **_named: object) -> NoReturn:
        """Refuse: events are checked and signed when an act records them."""
        raise NotImplementedError(ONLY_ACTS)

    def take_snapshot(self, *_given: object, **_named: object) -> NoReturn:
        """Refuse: streams are short, and a later event can void an earlier one."""
        raise NotImplementedError("a ledger has no snapshots; use repository.get(id, version=…)")


def bound(recorder: LedgerRecorder, name: str, *, whole: bool) -> type[LedgerApplication]:
    """Return the application class of one ledger: the library's runners take a class."""
    given = {"recorder": recorder, "name": name, "whole": whole}
    return type(LedgerApplication.__name__, (LedgerApplication,), given)
