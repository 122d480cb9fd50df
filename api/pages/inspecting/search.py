"""The search page, and the pages of documents, files, persons and organisations ("bodies")."""

from collections.abc import Mapping
from typing import Annotated, NamedTuple

from fastapi import Path, Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, CurrentSeer, caller_of, page_router
from api.pages.current_page import Page
from api.pages.menu import default_season, requested_season
from api.pages.rendering import CutAsked, render
from api.pages.viewpoint import day_of
from api.routes.files import ReadableFile
from ledger.aggregates.name_register import ERASED_NAME_LABEL
from ledger.kernel.actors import Role
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.inspecting.document import EVENTS_SHOWN, document, file_citations
from ledger.questions.inspecting.search import MOST_LETTERS, Hit, search
from ledger.questions.inspecting.signatures import describe_mismatch, file_signatures
from ledger.questions.organising.body import body, terms_led
from ledger.questions.organising.directory import directory, names_over_time
from ledger.questions.organising.officials import official_called
from ledger.questions.organising.person_record import person
from ledger.questions.organising.present_roles import work_context

router = page_router()

HEADINGS = {
    "unit": "Đơn vị",
    "cluster": "Cụm, khối",
    "leader": "Cụm trưởng, cụm phó, khối trưởng, khối phó",
    "body": "Cơ quan",
    "council": "Hội đồng",
    "person": "Người, theo vai trò",
    "dispute": "Ý kiến khác nhau",
    "paper": "Văn bản",
    "criterion": "Tiêu chí",
    "reason": "Văn bản chỉ được nêu trong lý do",
}
"""The heading for each kind of search result."""


class ResultLink(NamedTuple):
    """A link for a search result: its label, path and query parameters."""

    name: str
    path: str
    query: Mapping[str, str] = {}


@router.get("/search")
def search_page(
    request: Request,
    ledger: CurrentLedger,
    cut: CutAsked,
    to: CurrentSeer,
    q: Annotated[str, Query(max_length=MOST_LETTERS)] = "",
) -> Response:
    """Return what was found for some words, each with where the words were found."""
    answer = search(ledger, q.strip(), as_of=cut.as_of, to=to)
    return render(
        request,
        "search.html",
        Page(f"Tìm «{q.strip()}»" if q.strip() else "Tìm", cut.as_of, trail=(("Tìm", "/search"),)),
        answer=answer,
        names=names_over_time(ledger, None, None),
        headings=HEADINGS,
        ways=result_links,
        total=sum(len(hits.found) for hits in answer.hits),
    )


def result_links(hit: Hit) -> list[ResultLink]:
    """Return the links for a search result, the most useful first."""
    season, code = f"/seasons/{hit.season}", hit.code
    seasonless = {
        "person": [ResultLink("Vai trò và việc đã ghi", f"/persons/{code}")],
        "paper": [ResultLink("Các việc dựa trên văn bản này", f"/documents/{code}")],
        "reason": [ResultLink("Việc có lý do này", f"/events/{hit.at}")],
    }
    of_season = {
        "unit": [
            ResultLink("Phiếu chấm điểm", f"{season}/units/{code}/scorecard"),
            ResultLink("Lịch sử", f"{season}/units/{code}/history"),
            ResultLink("Tên gọi, người làm việc", f"/bodies/{code}"),
        ],
        "cluster": [
            ResultLink("Bảng điểm", f"{season}/clusters/{code}/standings"),
            ResultLink("Lịch nghĩa vụ", f"{season}/clusters/{code}/calendar"),
            ResultLink("Phát hiện", f"{season}/clusters/{code}/findings"),
        ],
        "leader": [
            ResultLink("Người làm việc của đơn vị", f"/bodies/{hit.of}"),
            ResultLink("Bảng điểm của cụm, khối", f"{season}/clusters/{code}/standings"),
        ],
        "dispute": [ResultLink("Ý kiến này", f"{season}/disputes/{code}")],
        "criterion": [
            ResultLink("Các việc về tiêu chí này", f"{season}/events", {"criterion": code}),
            ResultLink("Bộ tiêu chí", f"/events/{hit.at}"),
        ],
    }
    if hit.is_void:
        return [ResultLink("Lần ghi nhầm", f"/events/{hit.at}")]
    links_by_kind = seasonless | of_season if hit.season else seasonless
    return links_by_kind.get(hit.kind, [ResultLink("Tên gọi, người làm việc", f"/bodies/{code}")])


@router.get("/documents/{code}")
def document_page(
    request: Request,
    ledger: CurrentLedger,
    code: Annotated[str, Path(pattern="^[0-9a-f]{16}$")],
    cut: CutAsked,
) -> Response:
    """Return a document, with every event that names it."""
    running = work_context(ledger, caller_of(request).person, ledger.today()).season
    day = cut.valid_on or day_of(cut.as_of)
    season = requested_season(request) or default_season(ledger, running, day)
    answer = document(ledger, code, season=season, as_of=cut.as_of)
    title = answer.written[0].printed
    return render(
        request,
        "document.html",
        Page(
            title[:120],
            cut.as_of,
            trail=((title[:60], f"/documents/{code}"),),
            season=answer.season,
        ),
        answer=answer,
        names=names_over_time(ledger, None, None),
        shown=EVENTS_SHOWN,
    )


@router.get("/files/{sha256}")
def file_page(request: Request, ledger: CurrentLedger, sha256: ReadableFile) -> Response:
    """Return the verdict on a file's signatures, and who cites it."""
    return render(
        request,
        "file.html",
        Page("Chữ ký số của tệp"),
        mistyped=describe_mismatch,
        signed=file_signatures(ledger, sha256),
        cited=file_citations(ledger, [sha256], ledger.journal.head()[0]),
        names=names_over_time(ledger, None, None),
    )


@router.get("/persons/{who}")
def person_page(
    request: Request, ledger: CurrentLedger, who: Code, cut: CutAsked, to: CurrentSeer
) -> Response:
    """Return a person by code, with their roles and the way to what they recorded."""
    answer = person(ledger, who, as_of=cut.as_of, to=to)
    caller = getattr(request.state, "caller", None)
    official_title = official_called(ledger, who, caller.person if caller else "")
    title = official_title or "Người không có vai trò trong sổ"
    title = (
        f"{title}: tên {ERASED_NAME_LABEL}"
        if answer.name == ERASED_NAME_LABEL
        else answer.name or title
    )
    return render(
        request,
        "person.html",
        Page(title, cut.as_of, trail=((title, f"/persons/{who}"),)),
        answer=answer,
        names=names_over_time(ledger, None, None),
        seasons=_seasons(ledger),
        led={
            role.body: terms_led(ledger, role.body)
            for role in answer.roles
            if role.role is Role.MEMBER
        },
    )


@router.get("/bodies/{code}")
def body_page(request: Request, ledger: CurrentLedger, code: Code, _: CutAsked) -> Response:
    """Return a unit, office, council or cluster, with its names and its people."""
    answer = body(ledger, code)
    title = answer.names[-1].name
    return render(
        request,
        "body.html",
        Page(title, trail=((title, f"/bodies/{code}"),)),
        answer=answer,
        names=names_over_time(ledger, None, None),
        heading=HEADINGS[answer.kind],
        seasons=_seasons(ledger),
    )


def _seasons(ledger: Ledger) -> list[tuple[str, str]]:
    """Return the codes and names of all seasons, the latest first."""
    return [(season.season, season.name) for season in directory(ledger).seasons]
