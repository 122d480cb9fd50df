"""The pipeline that every command passes through, from the request to the recorded events.

All commands need the same handling: idempotency, authorisation, retries after concurrent changes,
and errors that point at request fields. `put` provides it, so a command handler such as
`scorecard.adjust` only has to gather its inputs and decide. Any request that corrects a wrong
entry, or enters a document late, is routed from here to `correcting/`.

A `Desk` is a handler's context: the ledger, the `Mandate` (who acts, for whom, on which date) and
the `Scope` (the season, unit and regulation concerned). A `ValidatingJournal` makes it a dry run.
"""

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
    PRIVATE,
    Action,
    Desk,
    carry_out,
    check_if_match,
    handler_fields,
    resolve_scope,
)
from ledger.acts.correcting.in_place import correct
from ledger.acts.correcting.late_papers import current_positions, may_be_late, record_at_its_day
from ledger.acts.correcting.replaying import renumber
from ledger.acts.custom_regulations import adapted_rights
from ledger.acts.damaged_texts import damaged_texts
from ledger.acts.days import dates_after, future_date_error
from ledger.acts.default_day import with_default_day
from ledger.acts.dry_runs import ValidatingJournal, ValidationPassed, validating_ledger
from ledger.acts.faults import locate_faults, missing_field_faults
from ledger.acts.notices import notices_on
from ledger.acts.policy import TABLE, Scope
from ledger.acts.proxy_entry import authorise, check_source_document
from ledger.acts.stored_files import missing_file_errors
from ledger.journal.journal import Mandate, Receipt
from ledger.journal.mapper import canonical
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.fields import fields_with
from ledger.kernel.refusals import (
    Conflict,
    Faults,
    LedgerError,
    NotAllowed,
    Refused,
    Stale,
    StreamChanged,
)
from ledger.ledger import Ledger
from ledger.questions.inspecting.stored_event import positions_named

MAX_ATTEMPTS = 4
"""The maximum number of attempts at a command whose streams keep changing concurrently."""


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
    """Authorise and run the command called `name`, and return a receipt of the recorded events.

    `path` and `body` are the request's path parameters and body. `command` is an idempotency key:
    repeating it with the same content returns the first result. `version` is the stream version, or
    versions, that the author expects. Nothing is recorded if any of these errors is raised.

    Raises:
        NotAllowed: The author may not submit this command. The message says who may.
        Stale: The stream is not at an expected version.
        Refused: The request is invalid, or breaks a business rule.
        Conflict: The request conflicts with the current state.
    """
    action = ACTIONS[name]
    private = {*fields_with(type(body), PRIVATE)}
    sent_fields = body.model_dump(mode="json", exclude_unset=True, exclude=private)
    content = canonical(
        {
            "act": name,
            "path": {parameter: str(value) for parameter, value in path.items()},
            "body": sent_fields,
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
    if first_receipt := ledger.journal.original_receipt(mandate, content):
        return _with_own_events_first(first_receipt)
    path_values, body = _with_current_positions(ledger, action.parse_path(path), body)
    body, day_notice = with_default_day(ledger, name, path_values, body)
    if day_notice and (day := vars(body)["on"]):
        mandate = replace(mandate, on=day, dated=True)
    request = _Request(action, path_values, body, handler_fields(body), version)
    try:
        receipt = _submit(request, Desk(ledger, mandate, Scope(), content))
    except LedgerError as error:
        # The same command may have been recorded in the meantime.
        if first_receipt := ledger.journal.original_receipt(mandate, content):
            return _with_own_events_first(first_receipt)
        if day_notice and (isinstance(error, NotAllowed) or error.field == "on"):
            *others, last = error.errors
            says = extend_message(last.says, after=extend_message(day_notice, before=". "))
            error.tell([*others, last._replace(says=says)])
        raise
    if day_notice:
        receipt = receipt._replace(notices=(*receipt.notices, day_notice))
    if not ledger.journal.has_read_models:  # Notices need read models; a series has none.
        return receipt
    receipt = receipt._replace(notices=(*receipt.notices, *notices_on(ledger, receipt.events)))
    return (
        receipt
        if isinstance(ledger.journal, ValidatingJournal)
        else _with_own_events_first(receipt)
    )


def _with_own_events_first(receipt: Receipt) -> Receipt:
    """Reorder a receipt so that it lists the command's own events first.

    Inserting a late document also records events that only make room for it. These go last.
    """
    return receipt._replace(events=tuple(sorted(receipt.events, key=attrgetter("makes_room"))))


def _with_current_positions(
    ledger: Ledger, path_values: Mapping[str, Any], body: BaseModel
) -> tuple[dict[str, Any], BaseModel]:
    """Return a request's path parameters and body, with outdated event positions updated.

    Inserting a late document replays later events at new positions. This keeps a request valid if
    it refers to such an event by its old position.
    """
    in_path = {name: position for name, position in path_values.items() if type(position) is int}
    new_positions = current_positions(ledger, [*in_path.values(), *positions_named(body)])
    path_values = dict(path_values) | {
        name: new_positions[position]
        for name, position in in_path.items()
        if position in new_positions
    }
    if new_positions:
        body = renumber(body, new_positions)
    return path_values, body


class _Request(NamedTuple):
    """A command as its author sent it.

    Attributes:
        action: The command's definition.
        path_values: The path parameters.
        fields: The body fields that the handler takes, without the metadata common to all commands.
        version: The stream version or versions that the author expects. None skips the check.
    """

    action: Action
    path_values: Mapping[str, Any]
    body: BaseModel
    fields: Mapping[str, Any]
    version: int | Container[int] | None


def _submit(request: _Request, desk: Desk) -> Receipt:
    """Run a command, retrying if a stream that it depends on changes concurrently.

    A refusal is retried too if a late document has moved an event that the request refers to.
    It tries at most `MAX_ATTEMPTS` times, and queues behind other commands on a contended stream.
    Errors are raised with their field paths and citations of the regulation that applies.
    """
    action = request.action
    stream = action.stream.format(**request.path_values) if action.stream else ""
    body_errors, desk = _validate_body(request.body, desk)
    tries_left = MAX_ATTEMPTS
    while True:
        scope = Scope()
        try:
            with desk.ledger.journal.in_turn(stream), _also_raising(body_errors):
                scope = resolve_scope(
                    action, desk.ledger, request.path_values, request.fields, desk.mandate
                )
                return _route(request, replace(desk, scope=replace(scope, act=action.name)))
        except LedgerError as error:
            tries_left -= 1
            path_values, body = _with_current_positions(
                desk.ledger, request.path_values, request.body
            )
            has_moved = (path_values, body) != (request.path_values, request.body)
            if tries_left and (has_moved or isinstance(error, StreamChanged)):
                stream = error.stream if isinstance(error, StreamChanged) else stream
                request = _Request(action, path_values, body, handler_fields(body), request.version)
                continue
            _add_field_paths(error, request)
            error.cite(scope.regulation, scope.rules.cite)
            raise


def _route(request: _Request, desk: Desk) -> Receipt:
    """Run a command as a correction, as a possibly late document, or as a plain append.

    A correction replaces a wrong entry. A command with an explicit effective date may be inserted
    before events with later dates. Any other command is appended.
    """
    action = request.action
    fields = vars(request.body)
    has_day = desk.mandate.dated and may_be_late(action)
    if not (has_day or fields.get("corrects")):
        return _decide(request, desk)

    def decide(dated_desk: Desk) -> Receipt:
        scope = resolve_scope(
            action, dated_desk.ledger, request.path_values, request.fields, dated_desk.mandate
        )
        scoped_desk = replace(dated_desk, scope=replace(scope, act=action.name))
        return _decide(request._replace(version=None), scoped_desk)

    check_version = partial(
        check_if_match, action, desk.ledger, request.path_values, request.version
    )
    if corrects := fields.get("corrects"):
        return correct(replace(desk, versions=check_version()), action, corrects, decide)
    choices = {name: fields.get(name) for name in ("late", "keep_agreed")}
    return record_at_its_day(desk, partial(_decide, request), decide, check_version, **choices)


def _validate_body(body: BaseModel, desk: Desk) -> tuple[Faults, Desk]:
    """Validate a request body, and return its errors and the command context to continue with.

    The errors are those that need no business rule: a future date for something that has already
    happened, a file that is not stored, and corrupted text. If there are any, the returned context
    is a dry run, so the command can report its other errors but records nothing.
    """
    ledger, mandate = desk.ledger, desk.mandate
    faults = Faults()
    for refusal in (*missing_file_errors(ledger, body, mandate.by), *damaged_texts(body)):
        faults.add(refusal)
    if any(dates_after(ledger.today(), body)):
        today = ledger.latest_day()
        for path, day in dates_after(today, body):
            faults.add(future_date_error(path, day, today))
            if path == ("on",):
                mandate = replace(mandate, on=today, dated=None)
    if faults:
        desk = replace(desk, ledger=validating_ledger(ledger), mandate=mandate)
    return faults, desk


@contextmanager
def _also_raising(body_errors: Faults) -> Iterator[None]:
    """Run the block, then raise the validation errors in `body_errors` together with its own.

    The author thus sees all errors at once. If `body_errors` is empty, the block runs unaffected.
    """
    if not body_errors:
        yield
        return
    with body_errors.at(), suppress(ValidationPassed):
        yield
    body_errors.refuse()


def _decide(request: _Request, desk: Desk) -> Receipt:
    """Authorise the author, then run the command's handler and record its events.

    A clerk who enters a command for somebody else must also cite a source document.
    """
    action, ledger, mandate, scope = request.action, desk.ledger, desk.mandate, desk.scope
    row = TABLE[action.name]
    try:
        mandate = authorise(
            ledger, row, adapted_rights(scope, action.name), mandate, scope, request.fields
        )
    except NotAllowed as denial:
        _refuse_day_outside_season(request, desk, denial)
        raise
    faults = Faults()
    check_source_document(faults, row, mandate, request.fields)
    desk = replace(desk, mandate=mandate, faults=faults)
    return carry_out(action, desk, request.path_values, request.fields, request.version)


def _refuse_day_outside_season(request: _Request, desk: Desk, denial: NotAllowed) -> None:
    """Blame the date for a denial, if it is outside the season and the author may act within it.

    Roles begin with their season, so a typo in a document's year would look like a missing right.
    """
    season, mandate, name = desk.scope.season_state, desk.mandate, request.action.name
    if (
        season is None
        or not mandate.dated
        or (nearest := season.clamp_date(mandate.on)) == mandate.on
    ):
        return
    for day in (nearest, season.clamp_date(desk.ledger.today())):
        redated_mandate = replace(mandate, on=day)
        may = adapted_rights(desk.scope, name)
        try:
            with suppress(Refused):  # the right exists, and something else is lacking
                authorise(
                    desk.ledger, TABLE[name], may, redated_mandate, desk.scope, request.fields
                )
        except NotAllowed:
            continue
        says = (
            f"việc này đề {season.describe_date_outside(mandate.on)}; "
            f"hãy xem lại ngày của văn bản và của việc"
        )
        denial_note = f". Nếu ngày đó đúng: {denial.says}" if mandate.on > nearest else ""
        english = f"{mandate.on} is outside the season, {season.starts_on} to {season.ends_on}."
        raise NotAllowed(
            both(says + denial_note, english), under=denial.under, field="on"
        ) from denial


def _add_field_paths(error: LedgerError, request: _Request) -> None:
    """Update the exception `error` so that each of its errors points at a request field.

    Also add an error for each required field that was omitted. Only `Refused` and `Conflict` are
    changed, and not the stream version conflicts `Stale` and `StreamChanged`.
    """
    if not isinstance(error, Refused | Conflict) or isinstance(error, Stale | StreamChanged):
        return
    body = request.body
    errors = locate_faults(
        body, [*error.errors, *missing_field_faults(body)], request.action.parameters
    )
    if len(errors) == len(error.errors):
        error.errors = errors  # no error was added, so the message still applies
    else:
        error.tell(errors)
