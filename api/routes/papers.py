"""Routes for generated documents ("papers"): drafts, copies issued for signing, letterheads.

A paper often has to be signed before the command ("act") that cites it can be recorded. A request
may therefore carry that command's body. The command is then run as a dry run (a rehearsal), and the
paper is generated as if its events had been recorded. A `drawing` builds papers from the ledger at
one point in time (a `cut`), and `particulars` are what the user types, such as number and date.
"""

import json
from collections.abc import Sequence
from hashlib import sha256
from typing import Annotated, Any, Literal

from fastapi import Path, Query
from fastapi.exceptions import RequestValidationError
from starlette.responses import Response

from api.bodies import StrictBodyRoute, strict_json
from api.contract import QUERY_ERRORS, Responses, errors, headers
from api.dependencies import (
    By,
    CurrentActor,
    CurrentLedger,
    IdempotencyKey,
    RequestedCut,
    api_router,
)
from api.downloads import dated_name, download
from api.routes.units import Cluster, Season
from ledger.desk.signing import letterheads, paper_drafts, papers
from ledger.desk.signing.papers import IssuedPaper
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.folder import ZIP, meeting_folder, portable_file_name
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings, Particulars
from ledger.exports.documents.parts import PrintedPaper
from ledger.exports.documents.printing import PDF, render_pdf
from ledger.exports.documents.word import DOCX, render_docx
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.fields import Called
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.values import Code, PastDay, Sha256, Text, Value
from ledger.ledger import Ledger

Format = Literal["pdf", "docx"]

router = api_router("/v1", "papers", StrictBodyRoute)

Kind = Annotated[PaperKind, Path(description="Loại văn bản.")]
About = Annotated[
    Code,
    Path(
        description="Mã đơn vị, cụm, khối, ý kiến, Hội đồng, phiên họp hoặc mức khen thưởng.",
        examples=["PA"],
    ),
]
Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$", description="Mã của văn bản đã lập.")]
Office = Annotated[
    Code,
    Path(description="Mã đơn vị, cụm, khối, Hội đồng, cơ quan ký văn bản.", examples=["CUM-06"]),
]


FormatAsked = Annotated[
    Format, Query(alias="format", description="pdf để in, docx để sửa lời văn.")
]


class PaperOrder(Particulars):
    """What is typed for a paper; with `act`, it is drawn before the act that cites it."""

    act: Annotated[
        dict[str, Any] | None,
        Called(
            "Nội dung việc",
            "Nội dung của việc sẽ dẫn văn bản này, chưa cần ghi văn bản; không ghi gì vào sổ.",
            {"lines": [{"unit": "PA", "level": "CITY_FLAG"}]},
        ),
    ] = None

    @property
    def particulars(self) -> Particulars:
        """Return the typed particulars alone, without `act`."""
        return Particulars(**self.model_dump(exclude={"act"}))


class IssuedPapers(Value):
    """The papers of a season that were made to be signed, the last first."""

    papers: tuple[IssuedPaper, ...]


class SignedFile(Value):
    """The signed file of a paper, which was sent to `POST /v1/files` before."""

    file: Sha256
    number: Annotated[
        Text | None, Called("Số", "Số trên bản đã ký, nếu khi lập còn để trống.", "07")
    ] = None
    date: Annotated[
        PastDay | None, Called("Ngày ban hành", "Ngày trên bản đã ký, nếu khi lập còn để trống.")
    ] = None


class LetterheadView(Value):
    """What an office typed for its papers; `version` is None if it has typed nothing."""

    office: Code
    version: int | None = None
    settings: OfficeSettings


_FILES: Responses = {
    200: {
        "headers": headers(**{"Ledger-Position": "sự kiện cuối mà văn bản tính đến"}),
        "content": {
            kind: {"schema": {"type": "string", "format": "binary"}} for kind in (PDF, DOCX)
        },
    }
}


@router.get(
    "/seasons/{season}/papers",
    operation_id="issued_papers",
    summary="Các văn bản đã lập để ký",
    responses=QUERY_ERRORS,
)
def issued(ledger: CurrentLedger, season: Season) -> IssuedPapers:
    """Return the papers of a season that were made to be signed."""
    return IssuedPapers(papers=papers.issued_papers(ledger, season))


@router.get(
    "/seasons/{season}/papers/{paper}/{about}",
    operation_id="paper",
    summary="Dự thảo một văn bản, biểu mẫu",
    response_class=Response,
    responses={**_FILES, **QUERY_ERRORS},
)
def draft(
    ledger: CurrentLedger,
    season: Season,
    paper: Kind,
    about: About,
    cut: RequestedCut,
    as_: FormatAsked = "pdf",
    *,
    caller: By,
) -> Response:
    """Return a draft: number and day are open."""
    drawing = papers.drawing(ledger, season, **cut._asdict(), reader=caller.person)
    paper_request = PaperRequest(paper, about)
    return paper_file(drawing, paper_request, drawing.paper(paper_request), as_)


@router.post(
    "/seasons/{season}/papers/{paper}/{about}/drafts",
    operation_id="paper.draft",
    summary="Dự thảo một văn bản theo nội dung của việc chưa ghi",
    response_class=Response,
    responses={**_FILES, **errors(400, 403, 404, 409, 413, 415, 422)},
)
def draft_for_act(
    ledger: CurrentLedger,
    season: Season,
    paper: Kind,
    about: About,
    by: CurrentActor,
    body: PaperOrder,
    as_: FormatAsked = "pdf",
) -> Response:
    """Return a draft as it would be after an act; nothing is recorded or kept."""
    paper_request = PaperRequest(paper, about)
    coming = _rehearsed_events(ledger, season, paper_request, body, by)
    drawing = papers.drawing(ledger, season, coming=coming, reader=by.person)
    return paper_file(drawing, paper_request, drawing.paper(paper_request, body.particulars), as_)


def _rehearsed_events(
    ledger: Ledger, season: str, paper_request: PaperRequest, order: PaperOrder, actor: Actor
) -> Sequence[AnyRecorded]:
    """Return the events that the order's command would record; empty if it has no command.

    Errors in the command's fields are reported under the request field `act`.
    """
    if order.act is None:
        return ()
    model = paper_drafts.citing_request_model(paper_request.kind)
    # No field accepts a fractional number, so 0.5 can stand in for one and be rejected likewise.
    text = json.dumps(order.act, default=lambda _: 0.5)
    try:
        body = model.model_validate(strict_json(model, text.encode()))
    except RequestValidationError as error:
        wrong = [{**fault, "loc": ("body", "act", *fault["loc"][1:])} for fault in error.errors()]
        raise RequestValidationError(wrong) from None
    try:
        return paper_drafts.rehearsed_events(ledger, season, paper_request, body, actor)
    except LedgerError as answer:
        answer.errors = tuple(
            fault._replace(path=("act", *fault.path))
            if fault.path and fault.path[0] in model.model_fields
            else fault
            for fault in answer.errors
        )
        raise


@router.post(
    "/seasons/{season}/papers/{paper}/{about}/issues",
    operation_id="paper.issue",
    summary="Lập một văn bản để ký",
    status_code=201,
    responses=errors(400, 403, 404, 409, 413, 415, 422),
)
def issue(
    ledger: CurrentLedger,
    season: Season,
    paper: Kind,
    about: About,
    cut: RequestedCut,
    by: CurrentActor,
    idempotency_key: IdempotencyKey,
    body: PaperOrder,
) -> IssuedPaper:
    """Make a paper to be signed, and keep it as it is.

    The same key gets the same paper. With other content it is refused, as it is with acts.
    """
    paper_request = PaperRequest(paper, about)
    if body.act is not None and (cut.as_of is not None or cut.valid_on):
        raise Refused(
            "văn bản soạn theo việc chưa ghi thì không lập cho một mốc đã qua", field="act"
        )
    key = f"{by.person} {idempotency_key}".encode()
    request = [season, paper, about, *cut, by.model_dump(), body.model_dump(exclude_none=True)]
    content = json.dumps(request, sort_keys=True, default=str).encode()
    command = f"{idempotency_key} của văn bản"  # the paper's act may have the same key
    mandate = Mandate(by=by, on=ledger.today(), command=command)
    ledger.journal.original_receipt(mandate, content)  # refuses a key that served other content
    id_ = _id_of(key + content)
    if earlier := papers.issued_before(ledger, id_, season, paper_request, body.particulars):
        return earlier  # its act may be recorded by now, and could not be rehearsed again
    coming = _rehearsed_events(ledger, season, paper_request, body, by)
    return papers.issue(
        ledger,
        season,
        paper_request,
        body.particulars,
        by=by,
        id=id_,
        coming=coming,
        command=(command, content),
        **cut._asdict(),
    )


def _id_of(request: bytes) -> str:
    return sha256(request).hexdigest()[:16]


@router.put(
    "/papers/{id}/signed",
    operation_id="paper.sign",
    summary="Gắn tệp đã ký với văn bản",
    responses=errors(400, 403, 404, 413, 415, 422),
)
def signed(ledger: CurrentLedger, id: Id, by: CurrentActor, body: SignedFile) -> IssuedPaper:  # noqa: A002
    """Remember the signed file of a paper; acts then name the paper with it."""
    particulars = Particulars(number=body.number, date=body.date)
    return papers.keep_signed(ledger, papers.issued_paper(ledger, id), body.file, by, particulars)


@router.delete(
    "/papers/{id}",
    operation_id="paper.withdraw",
    summary="Bỏ một văn bản chưa ký",
    status_code=204,
    responses=errors(400, 403, 404, 422),
)
def withdraw(ledger: CurrentLedger, id: Id, by: CurrentActor) -> None:  # noqa: A002
    """Forget a paper that was not signed, so that its number can be used again."""
    papers.withdraw(ledger, papers.issued_paper(ledger, id), by)


@router.get(
    "/seasons/{season}/clusters/{cluster}/papers",
    operation_id="meeting_folder",
    summary="Bộ hồ sơ họp của cụm, khối",
    response_class=Response,
    responses={
        200: {
            "description": "Tệp zip",
            "content": {ZIP: {"schema": {"type": "string", "format": "binary"}}},
        },
        **QUERY_ERRORS,
    },
)
def folder(ledger: CurrentLedger, season: Season, cluster: Cluster, cut: RequestedCut) -> Response:
    """Return all papers for a cluster's meeting on scores, in one file."""
    return folder_file(papers.drawing(ledger, season, **cut._asdict()), season, cluster)


@router.get(
    "/letterheads/{office}",
    operation_id="letterhead",
    summary="Thể thức văn bản của một cơ quan",
    responses=QUERY_ERRORS,
)
def letterhead(ledger: CurrentLedger, office: Office) -> LetterheadView:
    """Return what an office typed for its papers."""
    saved_version = letterheads.letterhead(ledger, office)
    return LetterheadView(
        office=office, version=saved_version.version, settings=saved_version.settings
    )


@router.post(
    "/letterheads/{office}/versions",
    operation_id="letterhead.save",
    summary="Ghi thể thức văn bản của cơ quan mình",
    status_code=201,
    responses=errors(400, 403, 413, 415, 422),
)
def save_letterhead(
    ledger: CurrentLedger, office: Office, by: CurrentActor, body: OfficeSettings
) -> LetterheadView:
    """Store a new version; papers that were issued keep theirs."""
    saved_version = letterheads.save(ledger, office, body, by)
    return LetterheadView(
        office=office, version=saved_version.version, settings=saved_version.settings
    )


def paper_file(
    drawing: DocumentBuilder, paper_request: PaperRequest, paper: PrintedPaper, as_: Format
) -> Response:
    """Return a document as a download. Raises Refused if Word is requested for a PDF-only kind."""
    if as_ == "docx" and not paper_request.kind.trait.has_word_file:
        raise Refused(f"{paper_request.kind.trait.viet_name} chỉ có bản PDF", field="format")
    body = render_docx(paper) if as_ == "docx" else render_pdf(paper, drawing.recorded_at)
    kind = DOCX if as_ == "docx" else PDF
    name = portable_file_name(
        f"{paper_request.kind.trait.viet_name} {drawing.subject_name(paper_request)}"
    )
    return download(
        body,
        kind,
        dated_name(f"{name}.{as_}", drawing.asked_as_of, drawing.valid_on),
        drawing.as_of,
    )


def folder_file(drawing: DocumentBuilder, season: str, cluster: str) -> Response:
    """Return the folder for a cluster's meeting as a download."""
    body = meeting_folder(drawing, cluster)
    name = portable_file_name(f"Hồ sơ họp {season} {drawing.scores(cluster).naming.cluster}")
    return download(
        body, ZIP, dated_name(f"{name}.zip", drawing.asked_as_of, drawing.valid_on), drawing.as_of
    )
