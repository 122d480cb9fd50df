"""The report of an inspector's case file: its page, Word and PDF files, and evidence archive.

An evidence bundle is an export that proves which events the ledger recorded. The archive
holds the bundles for the figures that the report cites.
"""

from typing import Annotated

from fastapi import APIRouter, Query
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger
from api.desk.inspecting.cases import TITLE, CaseReader
from api.downloads import download
from api.pages.current_page import Page
from api.pages.rendering import render
from api.routes.evidence import ZIP
from api.routes.log import read_log
from ledger.exports.documents.parts import PrintedPaper
from ledger.exports.documents.printing import PDF, render_pdf
from ledger.exports.documents.word import DOCX, render_docx
from ledger.inspection.case_files.cases import inspector_roles
from ledger.inspection.case_files.contents import CaseFile
from ledger.inspection.case_files.reading import case_file
from ledger.inspection.case_reports.proof_archive import (
    PURPOSE,
    make_bundles,
    proof_archive,
    proof_plan,
)
from ledger.inspection.case_reports.report_paper import report_paper
from ledger.inspection.case_reports.sections import report_sections
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import NotAllowed
from ledger.ledger import Ledger
from ledger.questions.inspecting.proof import published_log
from ledger.questions.organising.directory import names_in_season

router = APIRouter(include_in_schema=False)

NotesChosen = Annotated[tuple[str, ...], Query(alias="note")]


@router.get("/cases/{case}/report")
def report_page(request: Request, ledger: CurrentLedger, person: CaseReader, case: str) -> Response:
    """Return the choice of notes for the report, and how far its archive has come."""
    file = case_file(ledger, case, person)
    sections = report_sections(ledger, file)
    plan = proof_plan(ledger, file.season, sections)
    case_url = f"/cases/{file.id}"
    trail = ((TITLE, "/cases"), (file.title, case_url), ("Báo cáo", f"{case_url}/report"))
    return render(
        request,
        "case_report.html",
        Page("Báo cáo kết quả kiểm tra", trail=trail, season=file.season),
        file=file,
        sections=sections,
        names=names_in_season(ledger, file.season, None, None),
        plan=plan,
        purpose=PURPOSE,
        has_log=ledger.log is not None,
        covered=ledger.log is not None and plan.is_covered(ledger),
        proves=_prover(ledger, person) is not None,
    )


@router.get("/cases/{case}/report.pdf")
def report_pdf(
    ledger: CurrentLedger, person: CaseReader, case: str, notes: NotesChosen = ()
) -> Response:
    """Return the report as PDF/A."""
    file = case_file(ledger, case, person)
    body = render_pdf(_paper(ledger, file, person, notes), file.as_of.recorded_at)
    return download(body, PDF, "bao-cao-kiem-tra.pdf", file.as_of)


@router.get("/cases/{case}/report.docx")
def report_docx(
    ledger: CurrentLedger, person: CaseReader, case: str, notes: NotesChosen = ()
) -> Response:
    """Return the report as a Word file, in which the conclusion is written."""
    file = case_file(ledger, case, person)
    body = render_docx(_paper(ledger, file, person, notes))
    return download(body, DOCX, "bao-cao-kiem-tra.docx", file.as_of)


@router.post("/cases/{case}/evidence-bundles")
def record_bundles(ledger: CurrentLedger, person: CaseReader, case: str) -> Response:
    """Record the bundles that the report lacks; sent again, it records nothing."""
    file = case_file(ledger, case, person)
    prover = _expect_prover(ledger, person)
    published_log(ledger)  # called only to raise Unknown if there is no transparency log
    plan = proof_plan(ledger, file.season, report_sections(ledger, file))
    make_bundles(ledger, file.season, plan, prover)
    return RedirectResponse(f"/cases/{file.id}/report", 303)


@router.get("/cases/{case}/evidence.zip")
def report_archive(ledger: CurrentLedger, person: CaseReader, case: str) -> Response:
    """Return the archive that proves the report's recorded figures; it records nothing."""
    file = case_file(ledger, case, person)
    _expect_prover(ledger, person)
    sections = report_sections(ledger, file)
    body = read_log(lambda: proof_archive(ledger, file.season, sections))
    return download(body, ZIP, "bo-chung-cu.zip", file.as_of)


def _paper(ledger: Ledger, file: CaseFile, person: str, notes: tuple[str, ...]) -> PrintedPaper:
    ledger.expect_verified()
    return report_paper(ledger, file, inspector_roles(ledger, person)[0].body, notes)


def _prover(ledger: Ledger, person: str) -> Actor | None:
    """Return the person's INSPECTOR role, the only one that may make and fetch bundles, or None."""
    return next(
        (actor for actor in inspector_roles(ledger, person) if actor.role is Role.INSPECTOR), None
    )


def _expect_prover(ledger: Ledger, person: str) -> Actor:
    if (prover := _prover(ledger, person)) is None:
        raise NotAllowed("chỉ thanh tra viên của hồ sơ mới lập và tải được bộ chứng cứ")
    return prover
