"""Pages of proof: make an evidence bundle on a unit's score, and have a bundle checked.

A bundle is checked by the same verifier that outsiders run on their own machines.
"""

import time
from typing import NamedTuple

from anyio import to_thread
from starlette.datastructures import UploadFile
from starlette.formparsers import MultiPartException
from starlette.requests import Request
from starlette.responses import Response

from api.bodies import limited_form
from api.dependencies import By, CurrentLedger, CurrentSeer, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from ledger.acts.guard import allows
from ledger.acts.scope import resolve
from ledger.audit.evidence.account import account_of
from ledger.audit.evidence.findings import ERASED, SOUND, VERDICTS, BundleFindings
from ledger.audit.evidence.glossary import glossary
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.proofs.merkle.strict_parsing import MAX_TEXT_BYTES
from ledger.questions.inspecting.bundles import bundles_made
from ledger.questions.organising.directory import names_in_season
from ledger.questions.organising.present_roles import PresentRole, work_context

router = page_router()

MAX_BUNDLE_BYTES = 32_000_000
"""The largest bundle that is checked here; one with a thousand events has about 5 MB."""
_MAKE = "evidence-bundle.make"


class CheckedBundle(NamedTuple):
    """The verifier's findings on a file.

    `uses_ledger_policy`: no trust policy was uploaded, so the ledger's published one was used.
    """

    name: str
    findings: BundleFindings
    uses_ledger_policy: bool

    @property
    def says(self) -> str:
        """Return the verdict."""
        return VERDICTS[self.findings.code]

    @property
    def is_sound(self) -> bool:
        """Return whether the bundle passed: its verdict is `SOUND` or `ERASED`."""
        return self.findings.code in {SOUND, ERASED}


@router.get("/seasons/{season}/units/{unit}/evidence")
def evidence_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    unit: Code,
    cut: CutAsked,
    by: By,
    to: CurrentSeer,
) -> Response:
    """Return how a unit's score is proven to outsiders, with the bundles made so far."""
    answer = bundles_made(ledger, season, unit, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    unit_title = f"{names.get(unit, unit)}, năm {season}"
    unit_path = f"/seasons/{season}/units/{unit}"
    trail = ((unit_title, f"{unit_path}/scorecard"), ("Chứng minh điểm", f"{unit_path}/evidence"))
    council = resolve(ledger, {"season": season}, ledger.today(), strict=False).council
    return render(
        request,
        "evidence.html",
        Page(f"Chứng minh điểm: {unit_title}", *cut, trail=trail),
        answer=answer,
        names=names,
        makers=roles_that_may_bundle(ledger, by.person, season, unit),
        act=_MAKE,
        fetches=to.sees(council),
    )


@router.get("/evidence")
def check_page(request: Request) -> Response:
    """Return the form that takes a bundle to be checked."""
    return _check_page(request)


@router.post("/evidence")
async def check(request: Request, ledger: CurrentLedger) -> Response:
    """Check a bundle that was sent, and say what that proves and what it does not."""
    limit = MAX_BUNDLE_BYTES + 2 * MAX_TEXT_BYTES
    try:
        async with limited_form(request, limit, max_files=2, max_fields=4) as form:
            bundle, policy = form.get("bundle"), form.get("policy")
            if not isinstance(bundle, UploadFile) or not bundle.filename:
                return await to_thread.run_sync(_check_page, request, None, "Chưa chọn tệp nào.")
            data = await bundle.read()
            sent_policy = await policy.read() if isinstance(policy, UploadFile) else b""
            name = bundle.filename
    except MultiPartException:
        fault = "Không đọc được nội dung gửi lên; hãy chọn lại tệp rồi gửi lại."
        return await to_thread.run_sync(_check_page, request, None, fault)
    own_policy = (ledger.log.policy_text() if ledger.log else None) or b""
    verifier_input = VerifierInput(sent_policy or own_policy, now=int(time.time()))
    findings = await to_thread.run_sync(check_bundle, data, verifier_input)
    report = CheckedBundle(name, findings, uses_ledger_policy=not sent_policy)
    return await to_thread.run_sync(_check_page, request, report)


@router.get("/evidence/verify.py")
def verifier() -> Response:
    """Return the verifier as one file, for outsiders to run on their own machines."""
    headers = {"Content-Disposition": 'attachment; filename="verify.py"'}
    return Response(
        standalone_verifier_source(), media_type="text/x-python; charset=utf-8", headers=headers
    )


def roles_that_may_bundle(ledger: Ledger, person: str, season: str, unit: str) -> list[PresentRole]:
    """Return the roles in which a person may make a bundle on a unit's score today."""
    place = {"season": season, "unit": unit}
    return [
        role
        for role in work_context(ledger, person, ledger.today()).roles
        if allows(ledger, role.actor(person), _MAKE, place)
    ]


def _check_page(request: Request, report: CheckedBundle | None = None, fault: str = "") -> Response:
    title = "Kiểm tra gói chứng cứ"
    return render(
        request,
        "check_bundle.html",
        Page(title, trail=((title, "/evidence"),)),
        checked=report,
        account=account_of(report.findings, glossary()) if report else (),
        fault=fault,
        megabytes=MAX_BUNDLE_BYTES // 1_000_000,
    )
