"""The witness and the signer of the transparency log, as separate small web applications.

The signer signs checkpoints (the log's size and Merkle root); a witness cosigns one only if it
extends the last. A log unknown to the witness is "introduced" by the URL `/logs/{key}/{voucher}`,
where the voucher is an HMAC of its public key under the witness's secret. See `appointment.py`.
"""

import hmac
from collections.abc import Callable

from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from ledger.log.appointment import vouched_key
from ledger.log.signer import (
    CheckpointSigner,
    SignerAway,
    SignerRefuses,
    SignerStateLost,
    last_signed_response,
    signature_response,
)
from ledger.log.web import BAD_REQUEST, CONFLICT, FORBIDDEN, OK, UNAVAILABLE, WebResponse
from ledger.log.witness import Witness
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.strict_parsing import MAX_TEXT_BYTES

_NOT_VOUCHED = WebResponse.with_text(
    FORBIDDEN, "địa chỉ này không do lời mời của nhân chứng lập ra"
)


def witness_app(witness: Witness, secret: Callable[[], str] = lambda: "") -> Starlette:
    """Return a witness with the C2SP tlog-witness protocol; it needs no credentials.

    `secret` returns the secret for checking vouchers; while it is empty, no log can be introduced.
    """

    def introduced_key(request: Request) -> VerifierKey | None:
        return vouched_key(secret(), request.path_params["key"], request.path_params["voucher"])

    async def add_introduced(request: Request) -> Response:
        key = introduced_key(request)
        return await _answer(request, lambda body: witness.add(body, key) if key else _NOT_VOUCHED)

    def own_key(request: Request) -> Response:
        if introduced_key(request) is None:
            return _response(_NOT_VOUCHED)
        return _response(WebResponse.with_text(OK, witness.key.vkey))

    async def add(request: Request) -> Response:
        return await _answer(request, witness.add)

    def checkpoint(request: Request) -> Response:
        return _response(witness.checkpoint_response(f"{request.path_params['log']}/checkpoint"))

    return Starlette(
        routes=[
            Route("/add-checkpoint", add, methods=["POST"]),
            Route("/{log}/checkpoint", checkpoint),
            Route("/logs/{key}/{voucher}/add-checkpoint", add_introduced, methods=["POST"]),
            Route("/logs/{key}/{voucher}/key", own_key),
            Route("/logs/{key}/{voucher}/{log}/checkpoint", checkpoint),
        ]
    )


def signer_app(signer: CheckpointSigner, secret: str) -> Starlette:
    """Return the signer's web application, which answers only clients that know `secret`.

    Otherwise a stranger could have a false tree signed, after which the real one would be refused.
    """

    def is_authorized(request: Request) -> bool:
        header = request.headers.get("authorization", "")
        return hmac.compare_digest(header.encode("latin-1"), f"Bearer {secret}".encode())

    async def sign(request: Request) -> Response:
        if not is_authorized(request):
            return Response(status_code=FORBIDDEN)
        return await _answer(
            request, lambda body: _signer_response(lambda: signature_response(signer, body))
        )

    def last(request: Request) -> Response:
        if not is_authorized(request):
            return Response(status_code=FORBIDDEN)
        return _response(_signer_response(lambda: last_signed_response(signer)))

    return Starlette(routes=[Route("/sign", sign, methods=["POST"]), Route("/signed", last)])


def _signer_response(respond: Callable[[], WebResponse]) -> WebResponse:
    """Call `respond`, and turn the signer's exceptions into HTTP error responses."""
    try:
        return respond()
    except (SignerAway, SignerStateLost) as reason:
        return WebResponse.with_text(UNAVAILABLE, str(reason))
    except SignerRefuses as refused:
        return WebResponse.with_text(CONFLICT, str(refused))


async def _answer(request: Request, respond: Callable[[bytes], WebResponse]) -> Response:
    body = bytearray()
    async for chunk in request.stream():
        body += chunk
        if len(body) > MAX_TEXT_BYTES:
            return _response(WebResponse.with_text(BAD_REQUEST, f"dài quá {MAX_TEXT_BYTES} byte"))
    return _response(await run_in_threadpool(respond, bytes(body)))


def _response(answer: WebResponse) -> Response:
    return Response(answer.body, answer.status, {"Content-Type": answer.media_type})
