"""Routes for regulations: those that the ledger knows, their files, and the check of a new one."""

from typing import Annotated

from fastapi import Path
from starlette.responses import Response

from api.asking import Asked, api_router, with_position_header
from api.bodies import Route
from api.contract import READ, errors
from api.downloads import download
from ledger.kernel.values import Code
from ledger.questions.organising.regulations import (
    FileChecked,
    FileToCheck,
    RegulationList,
    RegulationView,
    file_checked,
    regulation_list,
    regulation_view,
)

router = api_router("/v1", "questions", Route)
_Id = Annotated[Code, Path(description="Mã quy định.", examples=["ha-dong-2024"])]
_TOML = "application/toml"


@router.get("/regulations", operation_id="regulations", summary="Các quy định", responses=READ)
def regulations(ledger: Asked, response: Response) -> RegulationList:
    """Return the regulations that seasons can adopt, shipped and issued."""
    return with_position_header(response, regulation_list(ledger))


@router.get(
    "/regulations/{regulation}",
    operation_id="regulation",
    summary="Một quy định: tóm tắt, trường hợp tính thử, ai ban hành theo văn bản nào",
    responses=READ,
)
def one_regulation(ledger: Asked, response: Response, regulation: _Id) -> RegulationView:
    """Return what the ledger makes of a regulation."""
    return with_position_header(response, regulation_view(ledger, regulation))


@router.get(
    "/regulations/{regulation}/file",
    operation_id="regulation_file",
    summary="Tệp của một quy định, đúng từng byte",
    response_class=Response,
    responses={200: {"content": {_TOML: {"schema": {"type": "string"}}}}, **READ},
)
def regulation_file(ledger: Asked, regulation: _Id) -> Response:
    """Return the bytes whose SHA-256 is the regulation's digest."""
    return download(ledger.regulations.text(regulation).encode(), _TOML, f"{regulation}.toml")


@router.post(
    "/regulation-checks",
    operation_id="check_regulation",
    summary="Kiểm tra một tệp quy định; không ghi gì",
    responses={**READ, **errors(413, 415)},
)
def check_regulation(body: FileToCheck) -> FileChecked:
    """Return every fault of a file, its summary and its worked cases; faults are no error."""
    return file_checked(body.text)
