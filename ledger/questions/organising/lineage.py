"""Query: an organisation's predecessors and successors through mergers, splits and dissolutions.

The organisation is a competing «unit» or another «body». Each is shown under the name it had
on the day of the reorganisation. For those that have ended, the result also lists what is
still open, such as memberships and roles; an authorised person must end each separately.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Literal

from ledger.aggregates.body import Body
from ledger.aggregates.organisation import Dissolved, Divided, Inherited, Organisation
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Cut
from ledger.kernel.events import standing
from ledger.kernel.values import ONE_DAY, DocumentRef, Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view, not_found
from ledger.questions.organising.still_open import StillOpen, items_still_open


class NameBorne(Value):
    """A name, with its first day."""

    name: str
    from_day: date


class OrganisationTold(Value):
    """A unit or body of the lineage, and what is still open although it ended."""

    code: str
    names: tuple[NameBorne, ...]
    from_day: date
    to_day: date | None = None
    open: tuple[StillOpen, ...] = ()


# One edge of the lineage. `part` names what was transferred, if not everything. `to_day` is the
# last day before the transfer, and `from_day` the first day after it.
class LineageStep(Value):
    """What went from one to another by a reorganisation; both named as on its days.

    `distance` is 1 next to the one asked about, 2 beyond that, and so on; `positions` are the
    events that say so, on either side.
    """

    predecessor: str
    predecessor_name: str
    successor: str
    successor_name: str
    part: str | None = None
    to_day: date
    from_day: date
    document: DocumentRef
    positions: tuple[int, ...]
    distance: int


class Lineage(Answer):
    """Predecessors and successors of a unit or body, all the way; `organisations` are all named."""

    kind: Literal["unit", "body"]
    code: str
    predecessors: tuple[LineageStep, ...] = ()
    successors: tuple[LineageStep, ...] = ()
    organisations: tuple[OrganisationTold, ...] = ()


@dataclass
class _Succession:
    """An edge from a predecessor to a successor, merged from the events of both."""

    part: str | None
    document: DocumentRef
    positions: list[int] = field(default_factory=list)


Successions = Mapping[tuple[str, str, date], _Succession]
"""Edges by (predecessor, successor, the last day before the transfer)."""


def lineage(
    ledger: Ledger, code: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Lineage:
    """Return the lineage of a unit or body. Raises `Unknown` if neither had this code yet."""
    cut, _ = ledger.cut(as_of, valid_on)
    if ledger.journal.history(Unit.stream_id(code), cut):
        return unit_lineage(ledger, code, as_of=as_of, valid_on=valid_on)
    return body_lineage(ledger, code, as_of=as_of, valid_on=valid_on)


def unit_lineage(
    ledger: Ledger, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Lineage:
    """Return a unit's lineage. Raises `Unknown` if the unit did not exist yet."""
    return _lineage(ledger, Unit, unit, as_of, valid_on)


def body_lineage(
    ledger: Ledger, body: str, *, as_of: Moment = None, valid_on: date | None = None
) -> Lineage:
    """Return a body's lineage. Raises `Unknown` if the body did not exist yet."""
    return _lineage(ledger, Body, body, as_of, valid_on)


def _lineage(
    ledger: Ledger, kind: type[Unit | Body], code: str, as_of: Moment, valid_on: date | None
) -> Lineage:
    cut, moment = ledger.cut(as_of, valid_on)
    states, arrows = _succession_graph(ledger, kind, cut)
    if code not in states:
        says = f"không có {'đơn vị' if kind is Unit else 'cơ quan'} {code}"
        raise not_found(ledger, kind.stream_id(code), cut, says, f"{kind.stream_kind} {code}")
    before = tuple(_walk(states, arrows, code, back=True))
    after = tuple(_walk(states, arrows, code, back=False))
    steps = (*before, *after)
    codes = dict.fromkeys([code, *(c for s in steps for c in (s.predecessor, s.successor))])
    organisations = [states[c] for c in codes]
    last_days = {o.code(1): o.to_day for o in organisations if o.to_day is not None}
    still: dict[str, list[StillOpen]] = {}
    for owner, open_matter in items_still_open(ledger, organisations, last_days, cut):
        still.setdefault(owner, []).append(open_matter)
    return Lineage(
        as_of=cut_view(moment),
        valid_on=valid_on,
        kind="unit" if kind is Unit else "body",
        code=code,
        predecessors=before,
        successors=after,
        organisations=tuple(_organisation_view(o, still.get(o.code(1), ())) for o in organisations),
    )


# Successions


def _succession_graph(
    ledger: Ledger, kind: type[Unit | Body], cut: Cut
) -> tuple[Mapping[str, Organisation], Successions]:
    """Return all organisations of `kind` known by `cut`, and the successions among them."""
    states: dict[str, Organisation] = {}
    arrows: dict[tuple[str, str, date], _Succession] = {}
    streams = ledger.journal.streams(
        Unit.stream_prefix() if kind is Unit else Body.stream_prefix(), cut
    )
    for stream, history in ledger.journal.iter_histories(streams, cut):
        state = kind.folded(stream, history)
        code = state.code(1)
        if state.from_day is None:
            continue
        states[code] = state
        for recorded in standing(history):
            for (old, heir, last), part, paper in _successions_in(code, recorded.facts):
                arrow = arrows.setdefault((old, heir, last), _Succession(part, paper))
                arrow.positions.append(recorded.position)
                arrow.part = arrow.part or part
    known_arrows = {k: a for k, a in arrows.items() if k[0] in states and k[1] in states}
    return states, known_arrows


def _successions_in(
    own_code: str, facts: object
) -> Iterator[tuple[tuple[str, str, date], str | None, DocumentRef]]:
    """Return the successions that one event of an organisation's own stream records."""
    match facts:
        case Inherited():
            for share in facts.shares:
                yield (share.code, own_code, facts.from_day - ONE_DAY), share.part, facts.document
        case Divided():
            for share in facts.shares:
                yield (own_code, share.code, facts.to_day), share.part, facts.document
        case Dissolved():
            parts = {share.code: share.part for share in facts.shares or ()}
            for code in facts.successors:
                yield (own_code, code, facts.to_day), parts.get(code), facts.document
        case _:
            pass


def _walk(
    states: Mapping[str, Organisation], arrows: Successions, start: str, *, back: bool
) -> Iterator[LineageStep]:
    """Yield successions breadth-first from `start`, towards predecessors if `back`.

    Each edge is visited once, so a cycle cannot loop forever.
    """
    frontier = {start}
    visited_keys: set[tuple[str, str, date]] = set()
    distance = 0
    while frontier:
        distance += 1
        keys = [
            key
            for key in sorted(arrows)
            if key not in visited_keys and (key[1] if back else key[0]) in frontier
        ]
        visited_keys.update(keys)
        frontier = {key[0] if back else key[1] for key in keys}
        for old, heir, last in keys:
            arrow = arrows[old, heir, last]
            yield LineageStep(
                predecessor=old,
                predecessor_name=states[old].names.on(last),
                successor=heir,
                successor_name=states[heir].names.on(last + ONE_DAY),
                part=arrow.part,
                to_day=last,
                from_day=last + ONE_DAY,
                document=arrow.document,
                positions=tuple(sorted(arrow.positions)),
                distance=distance,
            )


def _organisation_view(state: Organisation, still: Sequence[StillOpen]) -> OrganisationTold:
    first = state.names.rows[0][0]
    return OrganisationTold(
        code=state.code(1),
        names=tuple(NameBorne(name=name, from_day=since) for since, name in state.names.rows),
        from_day=first,
        to_day=state.to_day,
        open=tuple(still),
    )
