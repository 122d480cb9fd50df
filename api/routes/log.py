"""The transparency log over HTTP: public files, and proofs for people with a role in the ledger.

`/tlog/` serves the log as C2SP tlog-tiles and tlog-checkpoint describe it. It needs no credentials,
because it holds only hashes and signed entries without names.
https://c2sp.org/tlog-tiles, "Parameters".
"""

from collections.abc import Callable
from typing import Annotated, Any

from fastapi import APIRouter, Path, Query
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.contract import errors
from api.dependencies import CurrentLedger, api_router
from api.problems import NotServed
from ledger.kernel.values import LAST_POSITION
from ledger.proofs.merkle.strict_parsing import MAX_NUMBER, MalformedText, MerkleError, base64_of
from ledger.proofs.merkle.tiles import read_path
from ledger.questions.inspecting.proof import LogTold, log_state_view, proof, published_log
from ledger.questions.inspecting.proof import consistency as proven_consistency

TEXT = "text/plain; charset=utf-8"
_BYTES = "application/octet-stream"
_FOREVER = "public, max-age=31536000, immutable"
_BRIEFLY = "public, max-age=5"
_OPEN_TO_ALL = {"Access-Control-Allow-Origin": "*", "Cross-Origin-Resource-Policy": "cross-origin"}
"""CORS headers that let a verifier on any other website read the log's public files."""

router = APIRouter(prefix="/tlog", tags=["log"], route_class=StrictBodyRoute)
proofs = api_router("/v1", "log", StrictBodyRoute)


def _declared_responses(media_type: str, says: str) -> dict[int | str, dict[str, Any]]:
    schema = {"type": "string"} | ({} if media_type == TEXT else {"format": "binary"})
    return {
        200: {"description": says, "content": {media_type.partition(";")[0]: {"schema": schema}}},
        **errors(404, 422, 503),
    }


def read_log[R](read_files: Callable[[], R]) -> R:
    """Return the result of `read_files`. Raises NotServed (503) if the log is damaged."""
    try:
        return read_files()
    except MerkleError as error:
        raise NotServed(503, f"nhật ký minh bạch không đọc được: {error}") from None


def _response(content: bytes | str, media_type: str, cache: str, **extra_headers: str) -> Response:
    headers = {"Cache-Control": cache, "Content-Type": media_type, **extra_headers}
    return Response(content, headers=headers)


@router.get(
    "/checkpoint",
    operation_id="tlog-checkpoint",
    summary="Điểm kiểm mới nhất đã đủ nhân chứng",
    response_class=Response,
    responses=_declared_responses(TEXT, "Điểm kiểm, một ghi chú có chữ ký (C2SP tlog-checkpoint)"),
)
def checkpoint(ledger: CurrentLedger) -> Response:
    """Return the newest checkpoint that the witness policy accepts."""
    latest = read_log(published_log(ledger).published)
    if latest is None:
        raise NotServed(404, "chưa có điểm kiểm nào được công bố")
    return _response(latest.note.bytes(), TEXT, _BRIEFLY, **_OPEN_TO_ALL)


@router.get(
    "/policy",
    operation_id="tlog-policy",
    summary="Chính sách nhân chứng mà nhật ký này theo; chỉ để tham khảo",
    response_class=Response,
    responses=_declared_responses(TEXT, "Chính sách (C2SP tlog-policy)"),
)
def policy(ledger: CurrentLedger) -> Response:
    """Return the policy the log publishes under; trust in it must come from elsewhere."""
    text = published_log(ledger).policy_text()
    if text is None:
        raise NotServed(404, "nhật ký minh bạch chưa bắt đầu")
    return _response(text, TEXT, "no-cache", **_OPEN_TO_ALL)


@router.get(
    "/tile/{path:path}",
    operation_id="tlog-tile",
    summary="Một mảnh của cây, hoặc một gói bản ghi",
    response_class=Response,
    responses=_declared_responses(
        _BYTES, "Mảnh: 32 byte mỗi giá trị băm; gói: bản ghi sau hai byte độ dài"
    ),
)
def tile(
    ledger: CurrentLedger,
    path: Annotated[
        str,
        Path(
            description="<tầng>/<số>[.p/<rộng>] hoặc entries/<số>[.p/<rộng>] (C2SP tlog-tiles).",
            examples=["0/000.p/1", "entries/000.p/1"],
        ),
    ],
) -> Response:
    """Return a tile or a bundle of entries, which never changes once it is there."""
    log = published_log(ledger)
    try:
        tile_id = read_path(f"tile/{path}")
    except MalformedText as error:
        raise NotServed(404, f"không có mảnh như vậy: {error.reason}") from None
    content = log.file(tile_id)
    if content is None:
        raise NotServed(404, f"nhật ký không có tile/{path}")
    return _response(content, _BYTES, _FOREVER, **_OPEN_TO_ALL)


@proofs.get(
    "/log",
    operation_id="log",
    summary="Nhật ký minh bạch đang ở đâu",
    responses=errors(403, 404),
)
def state(ledger: CurrentLedger) -> LogTold:
    """Return the log's progress and witnesses, and why it stopped if it has."""
    return log_state_view(ledger)


@proofs.get(
    "/events/{position}/proof",
    operation_id="event-proof",
    summary="Bằng chứng rằng sự kiện nằm trong nhật ký minh bạch",
    response_class=Response,
    responses={
        **_declared_responses(TEXT, "Bằng chứng một tệp (C2SP tlog-proof)"),
        **errors(403),
    },
)
def event_proof(
    ledger: CurrentLedger,
    position: Annotated[int, Path(ge=1, le=LAST_POSITION)],
) -> Response:
    """Return the proof of an event's entry under the newest published checkpoint."""
    answer = read_log(lambda: proof(ledger, position))
    name = f"{position:06d}.tlog-proof"
    return _response(
        answer.text(), TEXT, "no-store", **{"Content-Disposition": f'inline; filename="{name}"'}
    )


@proofs.get(
    "/consistency",
    operation_id="consistency",
    summary="Bằng chứng rằng cây lớn là cây nhỏ viết tiếp",
    response_class=Response,
    responses={
        **_declared_responses(TEXT, "Mỗi dòng một giá trị băm base64 (C2SP tlog-witness)"),
        **errors(403),
    },
)
def consistency(
    ledger: CurrentLedger,
    old: Annotated[int, Query(ge=0, le=MAX_NUMBER, description="Cỡ cây nhỏ.")],
    new: Annotated[int, Query(ge=0, le=MAX_NUMBER, description="Cỡ cây lớn, đã công bố.")],
) -> Response:
    """Return the consistency proof between two sizes, both at most the published one."""
    hashes = read_log(lambda: proven_consistency(ledger, old, new))
    return _response("".join(f"{base64_of(digest)}\n" for digest in hashes), TEXT, "no-store")


@proofs.get(
    "/checkpoints/{size}",
    operation_id="checkpoint",
    summary="Điểm kiểm đã công bố ở một cỡ cây",
    response_class=Response,
    responses={**_declared_responses(TEXT, "Điểm kiểm (C2SP tlog-checkpoint)"), **errors(403)},
)
def old_checkpoint(
    ledger: CurrentLedger, size: Annotated[int, Path(ge=1, le=MAX_NUMBER)]
) -> Response:
    """Return the checkpoint published at a size, as it was then."""
    text = published_log(ledger).checkpoint_text(size)
    if text is None:
        raise NotServed(404, f"không công bố điểm kiểm nào ở cỡ {size}")
    return _response(text, TEXT, "no-store")


@proofs.get(
    "/checkpoints/{size}/timestamp",
    operation_id="checkpoint-timestamp",
    summary="Dấu thời gian RFC 3161 trên một điểm kiểm",
    response_class=Response,
    responses={
        **_declared_responses(
            "application/timestamp-reply", "Trả lời của cơ quan cấp dấu thời gian, DER"
        ),
        **errors(403),
    },
)
def timestamp(ledger: CurrentLedger, size: Annotated[int, Path(ge=1, le=MAX_NUMBER)]) -> Response:
    """Return the RFC 3161 answer over the checkpoint published at a size."""
    content = published_log(ledger).timestamp(size)
    if content is None:
        raise NotServed(404, f"không có dấu thời gian trên điểm kiểm ở cỡ {size}")
    return _response(content, "application/timestamp-reply", "no-store")
