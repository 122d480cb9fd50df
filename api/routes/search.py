"""Routes for the text search, and for the documents, persons and organisations it finds."""

from typing import Annotated

from fastapi import Path, Query
from starlette.responses import Response

from api.contract import QUERY_ERRORS
from api.dependencies import AsOf, CurrentLedger, CurrentSeer, api_router, with_position_header
from ledger.kernel.values import Code
from ledger.questions.inspecting import document as documents
from ledger.questions.inspecting import search as searches
from ledger.questions.inspecting.document import DocumentView
from ledger.questions.inspecting.search import SearchResult
from ledger.questions.organising import body as bodies
from ledger.questions.organising import person_record
from ledger.questions.organising.body import BodyView
from ledger.questions.organising.person_record import PersonView

router = api_router("/v1", "questions")

PaperCode = Annotated[
    str, Path(pattern="^[0-9a-f]{16}$", description="Mã của văn bản, như kết quả tìm đã cho.")
]


@router.get(
    "/search",
    operation_id="search",
    summary="Tìm đơn vị, người, văn bản, tiêu chí, sự kiện, không cần dấu",
    responses=QUERY_ERRORS,
)
def search(
    ledger: CurrentLedger,
    response: Response,
    to: CurrentSeer,
    q: Annotated[
        str, Query(max_length=searches.MOST_LETTERS, description="Các chữ phải có; không cần dấu.")
    ],
    as_of: AsOf = None,
) -> SearchResult:
    """Return what has these words in its name or number."""
    return with_position_header(response, searches.search(ledger, q.strip(), as_of=as_of, to=to))


@router.get(
    "/documents/{code}",
    operation_id="document",
    summary="Một văn bản và các sự kiện nêu văn bản đó",
    responses=QUERY_ERRORS,
)
def document(
    ledger: CurrentLedger,
    response: Response,
    code: PaperCode,
    as_of: AsOf = None,
    season: Annotated[
        Code | None, Query(description="Năm thi đua, khi nhiều năm có văn bản cùng tên.")
    ] = None,
) -> DocumentView:
    """Return a document with the events that name it."""
    return with_position_header(
        response, documents.document(ledger, code, season=season, as_of=as_of)
    )


@router.get(
    "/persons/{person}",
    operation_id="person",
    summary="Vai trò của một người, và các sự kiện nói về người đó",
    responses=QUERY_ERRORS,
)
def person(
    ledger: CurrentLedger,
    response: Response,
    to: CurrentSeer,
    person: Annotated[Code, Path(description="Mã của người này.")],
    as_of: AsOf = None,
) -> PersonView:
    """Return a person by code, with the name for those who may see it."""
    return with_position_header(response, person_record.person(ledger, person, as_of=as_of, to=to))


@router.get(
    "/bodies/{body}",
    operation_id="body",
    summary="Tên gọi, người làm việc và cụm, khối của một đơn vị hoặc cơ quan",
    responses=QUERY_ERRORS,
)
def body(
    ledger: CurrentLedger,
    response: Response,
    body: Annotated[Code, Path(description="Mã của đơn vị, cơ quan, Hội đồng hoặc cụm, khối.")],
) -> BodyView:
    """Return the names and people of a unit, office, council or cluster."""
    return with_position_header(response, bodies.body(ledger, body))
