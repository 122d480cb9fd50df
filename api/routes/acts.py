"""The HTTP write API: one POST route for each command (an "act" in the code).

The routes are generated from the command registry, `ACTIONS`, so that they cannot drift from the
commands. Each path lies below the resource that the command changes, for example:

    POST /v1/seasons/2024/units/PA/scorecard/adjustments
"""

import inspect
from collections.abc import Callable, Coroutine
from contextlib import suppress
from datetime import datetime
from functools import cache, partial
from typing import Annotated, Any, Literal

from anyio import from_thread
from fastapi import APIRouter, Depends, Header, Path, Query
from fastapi.exceptions import RequestValidationError
from pydantic import Field, ValidationError
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import PartlyReadError, StrictBodyRoute
from api.contract import errors
from api.dependencies import (
    CurrentActor,
    CurrentLedger,
    IdempotencyKey,
    IfMatch,
    actor_from_header,
    etag,
    ledger_of,
)
from api.heavy_work import waiting_thread
from api.problems import NotServed
from api.samples import samples_of
from ledger.acts.act import ACTIONS, Action
from ledger.acts.partial_validation import further_errors
from ledger.acts.submitting import put
from ledger.desk.signing.papers import with_outdated_notices
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import english_of
from ledger.kernel.events import AnyRecorded
from ledger.kernel.json_input import fault_of
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.log.view import Proven
from ledger.proofs.signing.promises import PromisesBroken
from ledger.questions.inspecting.proof import ProofTold, wait_for_proof

WAIT_SECONDS = 20
"""How long a request may wait for witnesses to cosign the log after its events are stored."""

Wait = Annotated[
    Literal["witnessed"] | None,
    Query(description="witnessed: trả lời sau khi nhân chứng đã ký, kèm bằng chứng."),
]


class EventRecorded(Value):
    """A summary of one event that a command recorded."""

    position: int
    stream: str
    version: int
    topic: str
    recorded_at: datetime
    on: Annotated[str, Field(json_schema_extra={"format": "date"})]
    says: str


class Recorded(Value):
    """The result of a command; `again` is true if a retried request gets its original result."""

    events: tuple[EventRecorded, ...]
    position: int
    again: bool
    notices: tuple[str, ...] = ()
    """Warnings for the author, such as that other events cite an event that was voided."""
    notices_en: tuple[str | None, ...] = ()
    """The notices in English, in the same order; null for one that exists only in Vietnamese."""
    proof: ProofTold | None = None
    """The status of the proof that the events are in the log. Set only for requests with `wait`."""
    tlog_proof: str | None = None
    """The last event's inclusion proof (C2SP tlog-proof), if `wait` was set and it is witnessed."""


class ActRoute(StrictBodyRoute):
    """A command's route, which reports malformed fields and broken business rules together."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        """Return a handler that also checks business rules when some request fields are malformed.

        The client thus gets both kinds of error in one response.
        """
        handle = super().get_route_handler()

        async def telling(request: Request) -> Response:
            try:
                return await handle(request)
            except PartlyReadError as partly:
                besides = await run_in_threadpool(
                    _rule_violations, request, str(self.operation_id), partly
                )
                raise RequestValidationError([*partly.errors(), *besides]) from None

        return telling


def _rule_violations(request: Request, name: str, partly: PartlyReadError) -> list[dict[str, Any]]:
    """Check the well-formed fields of a partly malformed request against the business rules.

    Return the violations of the command `name` in FastAPI's validation error format. The list is
    empty if the request has no identified author.
    """
    if (actor := actor_from_header(request)) is None:
        return []
    unread = [d["loc"][1:] for d in partly.errors()]
    path = request.path_params
    refusal = further_errors(ledger_of(request), name, path, partly.body, unread, by=actor)
    return [
        {"type": "invalid", "loc": ("body", *fault.path), "msg": fault.says, "fault": fault}
        for fault in (refusal.errors if refusal else ())
    ]


@cache
def routes() -> APIRouter:
    """Build the router, with one POST route for each registered command."""
    router = APIRouter(prefix="/v1", route_class=ActRoute)
    for action in ACTIONS.values():
        router.add_api_route(
            f"/{action.path}",
            _endpoint(action),
            methods=["POST"],
            operation_id=action.name,
            summary=action.says,
            description=action.function.__doc__,
            tags=[action.name.partition(".")[0]],
            dependencies=[] if action.stream else [Depends(no_precondition)],
            openapi_extra=samples_of(action.name),
            status_code=201,
            response_model=Recorded,
            response_description="Đã ghi nhận",
            responses={
                201: {"headers": _HEADERS},
                200: {
                    "model": Recorded,
                    "description": "Đã ghi nhận từ trước; đây là câu trả lời đầu",
                    "headers": _HEADERS,
                },
                **errors(400, 403, 404, 409, 412, 413, 415, 422),
            },
        )
    return router


_HEADERS = {
    name: {"description": says, "schema": {"type": "string"}}
    for name, says in (
        ("Ledger-Position", "vị trí cuối mà việc này chiếm"),
        ("ETag", "phiên bản của chuỗi sự kiện"),
        ("Location", "sự kiện cuối mà việc này ghi"),
    )
}


def _endpoint(action: Action) -> Callable[..., Recorded]:
    """Build the FastAPI endpoint function that submits one command.

    Its signature is generated from the command's path parameters, headers and request body, so that
    FastAPI can validate and document them. It responds with 201 if it recorded events, and with 200
    for a retried request or a command that recorded nothing.
    """

    def endpoint(
        ledger: CurrentLedger,
        request: Request,
        response: Response,
        by: CurrentActor,
        idempotency_key: IdempotencyKey,
        wait: Wait = None,
        **arguments: Any,  # noqa: ANN401 — the types come from the command's signature
    ) -> Recorded:
        body, version = arguments.pop("sent"), arguments.pop("if_match", None)
        path = {name: str(value) for name, value in arguments.items()}
        receipt = _run_command(
            lambda: put(
                ledger,
                action.name,
                path,
                body,
                by=by,
                command=idempotency_key,
                version=version,
            )
        )
        receipt = with_outdated_notices(ledger, body, receipt)
        if receipt.again or not receipt.events:
            response.status_code = 200
        answer = response_of_receipt(receipt, ledger.journal.head()[0] if not receipt.events else 0)
        if wait is not None:
            answer = _with_awaited_proof(request, ledger, answer)
        response.headers["Ledger-Position"] = str(answer.position)
        if receipt.events:
            response.headers["ETag"] = etag(_etag_event(action, path, receipt).version)
            response.headers["Location"] = f"/v1/events/{answer.position}"
        return answer

    signature = _signature_for(action, inspect.signature(endpoint))
    endpoint.__signature__ = signature  # type: ignore[attr-defined]
    return endpoint


def _signature_for(action: Action, generic: inspect.Signature) -> inspect.Signature:
    """Replace `**arguments` with a command's path parameters, body (`sent`) and If-Match header."""
    parameters = [
        param for param in generic.parameters.values() if param.kind is not param.VAR_KEYWORD
    ]
    keyword = inspect.Parameter.KEYWORD_ONLY
    for name in action.parameters:
        in_path: Any = Annotated[action.hints[name], Path()]
        parameters.append(inspect.Parameter(name, keyword, annotation=in_path))
    parameters.append(inspect.Parameter("sent", keyword, annotation=action.body))
    if action.stream is not None:
        parameters.append(inspect.Parameter("if_match", keyword, annotation=IfMatch, default=None))
    return inspect.Signature(parameters)


def response_of_receipt(receipt: Receipt, head: int) -> Recorded:
    """Convert a command's receipt into the API response that lists the recorded events.

    `head` is the journal's last position, which is reported if the command recorded no events.
    """
    return Recorded(
        events=tuple(
            EventRecorded(
                position=event.position,
                stream=event.stream,
                version=event.version,
                topic=event.topic,
                recorded_at=event.recorded_at,
                on=event.on.isoformat(),
                says=event.facts.words(),
            )
            for event in receipt.events
        ),
        position=receipt.position if receipt.events else head,
        again=receipt.again,
        notices=receipt.notices,
        notices_en=tuple(map(english_of, receipt.notices)),
    )


def _with_awaited_proof(request: Request, ledger: Ledger, answer: Recorded) -> Recorded:
    """Wait for witnesses to cosign the command's events, and add the proof to the response.

    On a timeout, or if the transparency log has stopped, the response reports the proof's status.
    That is not a failure: the events are already recorded. The wait ends early if the client
    disconnects, to free one of the limited waiting slots.
    """
    has_left = partial(from_thread.run, request.is_disconnected)
    with waiting_thread() as may_wait:
        seconds = WAIT_SECONDS if may_wait else 0
        with suppress(PromisesBroken):  # the next command fails on this, and explains the fix
            ledger.journal.wait_promised(answer.position, seconds)
        proof = wait_for_proof(ledger, answer.position, seconds, has_left=has_left)
    proof_text = None
    if proof.state is Proven.WITNESSED and ledger.log is not None:
        inclusion = ledger.log.proof(answer.position)
        proof_text = inclusion.text() if inclusion else None
    return answer.model_copy(update={"proof": proof, "tlog_proof": proof_text})


def _run_command(act: Callable[[], Receipt]) -> Receipt:
    """Run a command, and raise `Invalid` if Pydantic rejects an event that the command builds."""
    try:
        return act()
    except ValidationError as error:
        # The command built an invalid event, for example with an empty list or a malformed field.
        wrong = [fault_of(e) for e in error.errors(include_url=False)]
        invalid = Invalid(wrong[0].says)
        invalid.tell(wrong)
        raise invalid from None


def _etag_event(action: Action, path: dict[str, str], receipt: Receipt) -> AnyRecorded:
    """Return the recorded event whose stream version becomes the response's ETag.

    This is the command's last event on the stream that If-Match refers to. If there is no such
    event, it is the command's last event on any stream.
    """
    stream = action.stream.format(**path) if action.stream else None
    return max(receipt.events, key=lambda event: (event.stream == stream, event.position))


async def no_precondition(
    if_match: Annotated[str | None, Header(include_in_schema=False)] = None,
) -> None:
    """Reject an If-Match header with 412, for commands that have no single stream to compare."""
    if if_match is not None:
        raise NotServed(412, "việc này không gắn với một phiên bản nào, không dùng được If-Match")
