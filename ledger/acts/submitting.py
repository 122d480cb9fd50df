"""Submit an act: check the request and its author's right, then run it or correct with it."""

from collections.abc import Container, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from datetime import date
from functools import partial
from operator import attrgetter
from typing import Any, NamedTuple

from pydantic import BaseModel

from ledger.acts.act import (
    ACTIONS,
    ENVELOPE,
    PRIVATE,
    Action,
    Desk,
    carry_out,
    scope_named,
    versions_seen,
)
from ledger.acts.correcting.in_place import correct
from ledger.acts.correcting.late_papers import as_copied, at_its_day
from ledger.acts.correcting.replaying import renumbered
from ledger.acts.damaged_texts import damaged_texts
from ledger.acts.days import after, ahead
from ledger.acts.faults import lacking, placed
from ledger.acts.judging import Judging, Sound, judging
from ledger.acts.kept_files import unkept_files
from ledger.acts.notices import notices_on
from ledger.acts.policy import TABLE, Scope
from ledger.acts.standing_in import authorised, check_paper
from ledger.acts.steps import holders
from ledger.journal.journal import Mandate, Receipt
from ledger.journal.mapper import canonical
from ledger.kernel.actors import Actor
from ledger.kernel.fields import fields_with
from ledger.kernel.refusals import Conflict, Faults, LedgerError, Moved, Refused, Stale
from ledger.ledger import Ledger
from ledger.questions.inspecting.entry import positions_named

TRIES = 4
"""How often an act is tried when streams that it relied on change meanwhile."""


def put(
    ledger: Ledger,
    name: str,
    path: Mapping[str, Any],
    body: BaseModel,
    *,
    by: Actor,
    command: str | None = None,
    version: int | Container[int] | None = None,
) -> Receipt:
    """Submit an act: check the policy, then decide and record.

    NotAllowed says who may submit it. Stale: the stream is not at the version, or at one of the
    versions, that the author saw. Refused and Conflict come from the decision. After any of these,
    nothing was recorded. A repeated command with the same content gets its first result.
    """
    action = ACTIONS[name]
    private = {*fields_with(type(body), PRIVATE)}
    given = body.model_dump(mode="json", exclude_unset=True, exclude=private)
    content = canonical(
        {
            "act": name,
            "path": {parameter: str(value) for parameter, value in path.items()},
            "body": given,
            "by": by.model_dump(mode="json"),
        }
    )
    envelope = vars(body)
    day: date | None = envelope["on"]
    mandate = Mandate(
        by=by,
        on=day or ledger.today(),
        on_behalf_of=envelope["on_behalf_of"],
        represented=envelope.get("represented"),
        source=envelope.get("source"),
        command=command,
        dated=True if day else None,
    )
    if first := ledger.journal.first_answer(mandate, content):
        return _own_first(first)
    where, body = _as_it_stands(ledger, action.located(path), body)
    fields = {name: value for name, value in body if name not in ENVELOPE}
    request = _Request(action, where, body, fields, version)
    try:
        receipt = _submit(request, Desk(ledger, mandate, Scope(), content))
    except LedgerError:
        # The same command may have been recorded in the meantime.
        if first := ledger.journal.first_answer(mandate, content):
            return _own_first(first)
        raise
    if not ledger.journal.has_read_models:  # the acts of a series have no receipts
        return receipt
    receipt = receipt._replace(notices=(*receipt.notices, *notices_on(ledger, receipt.events)))
    return receipt if isinstance(ledger.journal, Judging) else _own_first(receipt)


def _own_first(receipt: Receipt) -> Receipt:
    """Return a receipt in which a late paper precedes what only made room for it."""
    return receipt._replace(events=tuple(sorted(receipt.events, key=attrgetter("makes_room"))))


def _as_it_stands(
    ledger: Ledger, where: dict[str, Any], body: BaseModel
) -> tuple[dict[str, Any], BaseModel]:
    """Return a path and a body that name the copy of each step which a late paper has moved."""
    in_path = {name: at for name, at in where.items() if type(at) is int}
    moved = as_copied(ledger, [*in_path.values(), *positions_named(body)])
    where = where | {name: moved[at] for name, at in in_path.items() if at in moved}
    return where, renumbered(body, moved) if moved else body


class _Request(NamedTuple):
    """An act as its author sent it. `fields` are those of the body that its function takes."""

    action: Action
    where: Mapping[str, Any]
    body: BaseModel
    fields: Mapping[str, Any]
    version: int | Container[int] | None


def _submit(request: _Request, desk: Desk) -> Receipt:
    """Decide and record an act in its stream's turn; try again if another stream moved."""
    action = request.action
    stream = action.stream.format(**request.where) if action.stream else ""
    unusable, desk = _unusable_parts(request.body, desk)
    tries_left = TRIES
    while True:
        scope = Scope()
        try:
            with desk.ledger.journal.in_turn(stream), _beside(unusable):
                scope = scope_named(
                    action, desk.ledger, request.where, request.fields, desk.mandate
                )
                return _placed(request, replace(desk, scope=replace(scope, act=action.name)))
        except LedgerError as answer:
            tries_left -= 1
            if isinstance(answer, Moved) and tries_left:
                stream = answer.stream
                continue
            _place_errors(answer, request)
            answer.cite(scope.regulation, scope.rules.cite)
            raise


def _placed(request: _Request, desk: Desk) -> Receipt:
    """Record an act where it belongs: in a wrong entry's place, at its own day, or last."""
    action, given = request.action, vars(request.body)
    # A series has no read models, and brings its papers in order.
    has_day = "late" in given and desk.mandate.dated and desk.ledger.journal.has_read_models
    if not (has_day or given.get("corrects")):
        return _decide(request, desk)

    def decide(then: Desk) -> Receipt:
        scope = scope_named(action, then.ledger, request.where, request.fields, then.mandate)
        there = replace(then, scope=replace(scope, act=action.name))
        return _decide(request._replace(version=None), there)

    seen = partial(versions_seen, action, desk.ledger, request.where, request.version)
    if corrects := given.get("corrects"):
        return correct(replace(desk, versions=seen()), action, corrects, decide)
    choices = {name: given[name] for name in ("late", "keep_agreed")}
    return at_its_day(desk, partial(_decide, request), decide, seen, **choices)


def _unusable_parts(body: BaseModel, desk: Desk) -> tuple[Faults, Desk]:
    """Return the errors of a body that need no rule, and the desk on which to check the rest.

    These are a future day of something that has happened, a file that is not stored, and a damaged
    text. If there is one, the desk records nothing.
    """
    ledger, mandate, faults = desk.ledger, desk.mandate, Faults()
    for refused in (*unkept_files(ledger, body), *damaged_texts(body)):
        faults.add(refused)
    if any(after(ledger.today(), body)):
        today = ledger.latest_day()
        for way, day in after(today, body):
            faults.add(ahead(way, day, today))
            if way == ("on",):
                mandate = replace(mandate, on=today, dated=None)
    return faults, replace(desk, ledger=judging(ledger), mandate=mandate) if faults else desk


@contextmanager
def _beside(unusable: Faults) -> Iterator[None]:
    """Refuse unusable parts of a body, if there are any, together with the errors of the block."""
    if not unusable:
        yield
        return
    with unusable.at(), suppress(Sound):
        yield
    unusable.refuse()


def _decide(request: _Request, desk: Desk) -> Receipt:
    """Check the author's right and paper, then carry the act out."""
    action, ledger, mandate, scope = request.action, desk.ledger, desk.mandate, desk.scope
    row = TABLE[action.name]
    mandate = authorised(ledger, row, holders(scope, action.name), mandate, scope, request.fields)
    faults = Faults()
    check_paper(faults, row, mandate, request.fields)
    desk = replace(desk, mandate=mandate, faults=faults)
    return carry_out(action, desk, request.where, request.fields, request.version)


def _place_errors(answer: LedgerError, request: _Request) -> None:
    """Give each error of a refusal its place in the body, and add what else the body lacks."""
    if not isinstance(answer, Refused | Conflict) or isinstance(answer, Stale | Moved):
        return
    body = request.body
    errors = placed(body, [*answer.errors, *lacking(body)], request.action.parameters)
    if len(errors) == len(answer.errors):
        answer.errors = errors  # no error was added, so the message still applies
    else:
        answer.tell(errors)
