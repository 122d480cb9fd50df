"""Routes for regulations: those that the ledger knows, their files, and the check of a new one."""

from typing import Annotated

from fastapi import Path
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.contract import QUERY_ERRORS, errors
from api.dependencies import CurrentLedger, api_router, with_position_header
from api.downloads import download
from ledger.kernel.values import Code
from ledger.questions.organising.regulations import (
    FileChecked,
    FileToCheck,
    RegulationList,
    RegulationView,
    check_regulation_file,
    regulation_list,
    regulation_view,
)

router = api_router("/v1", "questions", StrictBodyRoute)
_Id = Annotated[Code, Path(description="Mã quy định.", examples=["ha-dong-2024"])]
_TOML = "application/toml"


@router.get(
    "/regulations", operation_id="regulations", summary="Các quy định", responses=QUERY_ERRORS
)
def regulations(ledger: CurrentLedger, response: Response) -> RegulationList:
    """Return the regulations that seasons can adopt, shipped and issued."""
    return with_position_header(response, regulation_list(ledger))


@router.get(
    "/regulations/{regulation}",
    operation_id="regulation",
    summary="Một quy định: tóm tắt, trường hợp tính thử, ai ban hành theo văn bản nào",
    responses=QUERY_ERRORS,
)
def one_regulation(ledger: CurrentLedger, response: Response, regulation: _Id) -> RegulationView:
    """Return what the ledger makes of a regulation."""
    return with_position_header(response, regulation_view(ledger, regulation))


@router.get(
    "/regulations/{regulation}/file",
    operation_id="regulation_file",
    summary="Tệp của một quy định, đúng từng byte",
    response_class=Response,
    responses={200: {"content": {_TOML: {"schema": {"type": "string"}}}}, **QUERY_ERRORS},
)
def regulation_file(ledger: CurrentLedger, regulation: _Id) -> Response:
    """Return the bytes whose SHA-256 is the regulation's digest."""
    return download(ledger.regulations.text(regulation).encode(), _TOML, f"{regulation}.toml")


@router.post(
    "/regulation-checks",
    operation_id="check_regulation",
    summary="Kiểm tra một tệp quy định; không ghi gì",
    responses={**QUERY_ERRORS, **errors(413, 415)},
)
def check_regulation(body: FileToCheck) -> FileChecked:
    """Return every fault of a file, its summary and its worked cases; faults are no error."""
    return check_regulation_file(body.text)
