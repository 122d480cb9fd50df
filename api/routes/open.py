"""Routes without credentials: clauses, the eligibility calculator, and the service's health."""

from typing import Annotated, Literal

from fastapi import APIRouter, Depends, Path, Query
from fastapi.exceptions import RequestValidationError
from pydantic import Field, ValidationError
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.contract import errors
from api.dependencies import CurrentLedger, ledger_of
from api.monitoring import caller_on_open_path, may_see_parts, with_own_threads
from api.problems import RETRY_AFTER_SECONDS, Problem, problem, respond_with_problem
from ledger.acts.policy import may_read
from ledger.kernel.values import Code, Value
from ledger.operations.health import ServiceHealth
from ledger.questions.organising.clauses import ClauseTold
from ledger.questions.organising.clauses import clause as clause_of
from ledger.rulebook.assessments import AssessmentAnswer, AssessmentRequest, assess_request
from ledger.rulebook.regulation import DEFAULT, SHIPPED, Regulation
from ledger.rulebook.regulation import regulation as shipped

router = APIRouter(route_class=StrictBodyRoute)


class Health(Value):
    """The service answers."""

    status: Literal["ok"] = "ok"


class Unwell(Value):
    """A part of the service that has failed."""

    part: Annotated[str, Field(examples=["database"])]
    says: Annotated[str, Field(examples=["cơ sở dữ liệu"])]


class Readiness(Health):
    """The service works. `unwell` names failed parts, for callers who may see them."""

    unwell: tuple[Unwell, ...] | None = None
    unchecked: tuple[Unwell, ...] | None = None
    """The checks of reads that are impossible on this host: `signatures`, `stream_ends`."""


class NotReady(Problem):
    """The service cannot work. `unwell` names failed parts, for callers who may see them."""

    unwell: tuple[Unwell, ...] | None = None


@router.get("/healthz", operation_id="healthz", summary="Tiến trình còn chạy", tags=["health"])
async def healthz() -> Health:
    """Say that the process answers, even while every thread waits for the database."""
    return Health()


@router.get(
    "/readyz", operation_id="readyz", summary="Sẵn sàng phục vụ", tags=["health"],
    responses=errors(503), response_model=Readiness, response_model_exclude_none=True,
)  # fmt: skip
@with_own_threads
def readyz(request: Request, ledger: CurrentLedger) -> Readiness | Response:
    """Say whether every part is there that requests need, and which are not."""
    health: ServiceHealth | None = request.app.state.health
    if health is None:
        ledger.journal.head()
    parts = health.recent_faults() if health else {}
    reasons = health.unchecked if health else {}
    unwell = skipped_checks = None
    if (parts or reasons) and may_see_parts(request):
        unwell = tuple(Unwell(part=part.code, says=part.value) for part in parts) or None
        skipped_checks = (
            tuple(Unwell(part=code, says=says) for code, says in reasons.items()) or None
        )
    if not any(part.is_essential for part in parts):
        return Readiness(unwell=unwell, unchecked=skipped_checks)
    names = ": " + ", ".join(part.says for part in unwell) if unwell else ""
    says = f"Sổ cái đang bận, chưa phục vụ được{names}. Nguyên nhân ở đầu ra lỗi của dịch vụ."
    not_ready = NotReady(**problem(503, says).model_dump(exclude_none=True), unwell=unwell)
    return respond_with_problem(request, not_ready, {"Retry-After": str(RETRY_AFTER_SECONDS)})


async def _issued_regulation(
    request: Request, regulation: Annotated[Code, Query(description="Mã quy định.")] = DEFAULT
) -> Regulation | None:
    """Return the requested regulation if an office issued it and the caller may read the ledger.

    Return None otherwise, including for a regulation that ships with the software.
    """

    def for_a_reader() -> Regulation | None:
        caller = request.state.caller or caller_on_open_path(request)
        ledger = ledger_of(request)
        reads = caller is not None and may_read(ledger, caller.person, ledger.today())
        return ledger.regulations.by_id(regulation) if reads else None

    return None if regulation in SHIPPED else await run_in_threadpool(for_a_reader)


_Issued = Annotated[Regulation | None, Depends(_issued_regulation)]


@router.get(
    "/v1/clauses/{id}",
    operation_id="clause",
    summary="Một điều khoản, nguyên văn",
    tags=["questions"],
    responses=errors(404, 422),
)
def clause(
    response: Response,
    id: Annotated[str, Path(min_length=1, max_length=40, examples=["B.III.1.2-1"])],  # noqa: A002
    regulation: Annotated[Code, Query(description="Mã quy định.")] = DEFAULT,
    issued: _Issued = None,
) -> ClauseTold:
    """Return a clause of a regulation."""
    response.headers["Cache-Control"] = f"{'private' if issued else 'public'}, max-age=3600"
    return clause_of(id, issued or regulation)


@router.post(
    "/v1/assessments",
    operation_id="assess",
    summary="Xét điều kiện danh hiệu từ các dữ kiện gửi lên; không cần sổ cái",
    tags=["questions"],
    responses=errors(403, 404, 413, 415, 422),
)
def assess(
    body: AssessmentRequest,
    regulation: Annotated[Code, Query(description="Mã quy định.")] = DEFAULT,
    issued: _Issued = None,
) -> AssessmentAnswer:
    """Return the verdict on a case, with every finding and its clause."""
    rules = issued or shipped(regulation)
    try:
        fields = body.model_dump(mode="json", exclude_unset=True)
        return assess_request(AssessmentRequest.model_validate(fields, context=rules), rules)
    except ValidationError as error:
        faults = [{**fault, "loc": ("body", *fault["loc"])} for fault in error.errors()]
        raise RequestValidationError(faults) from None
