"""What answers at the service's own host: the operator's page, and the same as JSON."""

from datetime import UTC, datetime
from importlib.resources import files

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Mount, Route
from starlette.staticfiles import StaticFiles

from api.monitoring import is_operator, with_own_threads
from api.pages.current_page import Page
from api.pages.rendering import ENVIRONMENT
from api.problems import problem, problem_response
from api.sign_in.guard import SAFE_HEADERS
from ledger.kernel.system_errors import describe_os_error
from ledger.kernel.values import VIETNAM
from ledger.operations.health import DirectoryTimeout
from ledger.operations.hosting.operator_tasks import BACKUP_DAYS, VERIFICATION_DAYS, overview
from ledger.operations.hosting.register import Register
from ledger.operations.hosting.state import STAGES
from ledger.operations.hosting.survey import Survey

_CHALLENGE = {"WWW-Authenticate": 'Basic realm="thidua-operator", charset="UTF-8"'}
_WHO = (
    "Trang này chỉ dành cho người vận hành: mật khẩu là THIDUA_MONITOR_SECRET của dịch vụ. "
    "Sổ của mỗi cơ quan có địa chỉ riêng."
)


def operator_app(register: Register) -> Starlette:
    """Return the application that shows the operator each ledger's status, as HTML or JSON.

    It opens no ledger, and knows no ledger's accounts.
    """
    survey = Survey(register)

    @with_own_threads
    def ledgers(request: Request) -> Response:
        if not is_operator(request):
            return _refusal(request, 401, _WHO, _CHALLENGE)
        try:
            answer = overview(survey.states(), datetime.now(UTC))
        except DirectoryTimeout as hanging:
            return _refusal(request, 503, f"Các sổ chưa ghi được: {hanging}.", {})
        except OSError as error:
            return _refusal(
                request, 503, f"Không đọc được danh sách sổ: {describe_os_error(error)}", {}
            )
        if _is_json(request):
            return Response(answer.model_dump_json(), 200, SAFE_HEADERS, "application/json")
        return HTMLResponse(_render(answer=answer), 200, SAFE_HEADERS)

    static = StaticFiles(directory=str(files("api.pages") / "static"))
    routes = [Route("/", ledgers), Route("/ledgers.json", ledgers), Mount("/static", static)]
    app = Starlette(routes=routes)
    app.state.monitor_secret = register.service.monitor_secret
    return app


def _is_json(request: Request) -> bool:
    return bool(request.scope["path"].endswith(".json"))


def _refusal(request: Request, status: int, says: str, headers: dict[str, str]) -> Response:
    if _is_json(request):
        return problem_response(problem(status, says), SAFE_HEADERS | headers)
    return HTMLResponse(_render(refusal=says), status, SAFE_HEADERS | headers)


def _render(**context: object) -> str:
    return ENVIRONMENT.get_template("overview.html").render(
        in_address=(),
        page=Page("Vận hành"),
        stages=STAGES,
        zone=VIETNAM,
        backup_days=BACKUP_DAYS,
        verification_days=VERIFICATION_DAYS,
        **dict.fromkeys(("menu", "caller", "tour", "offers", "invented", "proof", "refusal"))
        | context,
    )
