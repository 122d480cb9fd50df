"""Routes for files of documents that acts cite; each is stored under the SHA-256 of its content."""

from typing import Annotated

from fastapi import Depends, Path
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import expect_type, read_body
from api.contract import errors, headers
from api.dependencies import By, CurrentActor, CurrentLedger, IdempotencyKey, api_router
from api.problems import NotServed
from ledger.acts.policy import holds_writing_role
from ledger.desk.drafts.paper_files import FILE_BYTES, is_of_kind
from ledger.journal.beside.document_files import FILE_KINDS, ZIP
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import Value
from ledger.questions.inspecting.signatures import SignaturesView, file_signatures
from ledger.questions.inspecting.withheld_files import expect_readable

_MAIN_PARTS = {b"word/document": "docx", b"xl/workbook": "xlsx", b"opendocument.spreadsheet": "ods"}
"""Bytes that identify each zip-based format; a zip file stores its member names uncompressed."""
_MARKS = {"xls": "Workbook".encode("utf-16-le"), "csv": "\r\n".encode("utf-16-le")}
"""Bytes that distinguish an .xls from a .doc, and a UTF-16 CSV file from arbitrary data."""
_ANY_KIND = "application/octet-stream"

router = api_router("/v1/files", "files")


class FileKept(Value):
    """A stored file; `again` is true if it was stored before."""

    sha256: str
    media_type: str
    bytes: int
    again: bool


def _readable_file(
    ledger: CurrentLedger, caller: By, sha256: Annotated[str, Path(pattern="^[0-9a-f]{64}$")]
) -> str:
    expect_readable(ledger, sha256, caller.person)
    return sha256


ReadableFile = Annotated[str, Depends(_readable_file)]
"""A path parameter with a file's SHA-256. Gives 403 if the caller may not have the file."""


async def _uploaded_file(request: Request) -> tuple[str, bytes]:
    kind = expect_type(request, {*FILE_KINDS, _ANY_KIND})
    body = await read_body(request, FILE_BYTES)
    if not body:
        raise NotServed(422, "tệp rỗng")
    if kind == _ANY_KIND:
        kind = _kind_of(body)
    elif not is_of_kind(body, kind):
        raise NotServed(422, f"nội dung tệp không phải là {kind}")
    return kind, body


def _kind_of(body: bytes) -> str:
    """Detect a file's media type from its content. Raises NotServed (415) if not accepted."""
    last = max(_MAIN_PARTS, key=body.rfind)  # a zip file's own names come after what it embeds
    zip_ending = _MAIN_PARTS[last] if last in body else None
    for kind, (ending, begins) in FILE_KINDS.items():
        if (
            _MARKS.get(ending, b"") in body
            and is_of_kind(body, kind)
            and (begins != ZIP or ending == zip_ending)
        ):
            return kind
    raise NotServed(
        415, f"chỉ nhận các loại tệp: {', '.join(end for end, _ in FILE_KINDS.values())}"
    )


@router.post(
    "",
    operation_id="file.keep",
    summary="Gửi một văn bản đính kèm",
    status_code=201,
    responses={
        200: {"model": FileKept, "description": "Tệp đã có từ trước"},
        **errors(400, 403, 413, 415, 422),
    },
    openapi_extra={
        "requestBody": {
            "required": True,
            "content": {
                kind: {"schema": {"type": "string", "format": "binary", "minLength": 1}}
                for kind in (*FILE_KINDS, _ANY_KIND)
            },
        }
    },
)
def keep(
    ledger: CurrentLedger,
    response: Response,
    by: CurrentActor,
    idempotency_key: IdempotencyKey,
    paper: Annotated[tuple[str, bytes], Depends(_uploaded_file)],
) -> FileKept:
    """Store a file. Its address is the hash of its content, so the same file is stored once.

    The same key with other content is refused, as it is with acts. If the file is sent as
    `application/octet-stream`, its content decides its type, and `media_type` says which.
    """
    if not holds_writing_role(ledger, by, ledger.today()):
        raise NotAllowed(f"người này không giữ vai trò {by.role.viet} của {by.body}")
    media_type, body = paper
    stored_file = ledger.keep_file(body, media_type, by=by, command=idempotency_key)
    response.status_code = 200 if stored_file.again else 201
    response.headers["Location"] = f"/v1/files/{stored_file.sha256}"
    return FileKept(**stored_file._asdict(), bytes=len(body))


@router.get(
    "/{sha256}",
    operation_id="file",
    summary="Một văn bản đính kèm",
    response_class=Response,
    responses={
        200: {
            "headers": headers(ETag="dấu SHA-256 của tệp, dùng cho If-None-Match"),
            "content": {
                kind: {"schema": {"type": "string", "format": "binary"}} for kind in FILE_KINDS
            },
        },
        304: {"description": "Người hỏi đã có tệp này"},
        **errors(403, 404, 422),
    },
)
def kept(ledger: CurrentLedger, sha256: ReadableFile) -> Response:
    """Return a file as a download; a browser must not display it.

    Only inspectors get a file that an erased event cites. One that no valid event cites goes only
    to the organisation that uploaded it, the standing body and inspectors. Others get 403.
    """
    media_type, body = ledger.file(sha256)
    name = f"{sha256[:16]}.{FILE_KINDS[media_type][0]}"
    plain = "; charset=utf-8" if media_type == "text/plain" else ""
    return Response(
        body,
        headers={
            "Content-Type": media_type + plain,
            "Content-Disposition": f'attachment; filename="{name}"',
            "ETag": f'"{sha256}"',
        },
    )


@router.get(
    "/{sha256}/signatures",
    operation_id="file_signatures",
    summary="Chữ ký số của một văn bản đính kèm",
    responses=errors(403, 404, 422),
)
def signatures(ledger: CurrentLedger, sha256: ReadableFile) -> SignaturesView:
    """Return whether a file's signatures hold, by today's certificates, and who signed when."""
    return file_signatures(ledger, sha256)
