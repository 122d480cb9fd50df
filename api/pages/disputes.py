"""The page of a disagreement's hearing file: the case as frozen on escalation to the council.

The season's list and the sheet from which the council decides are in `api.desk.disagreements`.
"""

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import CutAsked, render
from ledger.kernel.values import Code
from ledger.questions.disagreements.dispute import dispute as whole_dispute
from ledger.questions.disagreements.dispute import hearing_file
from ledger.questions.organising.directory import names_in_season

router = page_router()


@router.get("/seasons/{season}/disputes/{dispute}")
def dispute_page(request: Request, season: Code, dispute: Code) -> Response:
    """Lead to the hearing sheet, which tells everything about a disagreement."""
    path = f"/seasons/{season}/disputes/{dispute}/hearing"
    return RedirectResponse(f"{path}?{request.url.query}" if request.url.query else path, 307)


@router.get("/seasons/{season}/disputes/{dispute}/hearing-file")
def hearing_file_page(
    request: Request, ledger: CurrentLedger, season: Code, dispute: Code, cut: CutAsked
) -> Response:
    """Return the hearing file of a disagreement's last report, compared with the journal."""
    answer = hearing_file(ledger, season, dispute, **cut._asdict())
    full_dispute = whole_dispute(ledger, season, dispute, as_of=answer.as_of.position)
    path = f"/seasons/{season}/disputes/{dispute}/hearing-file"
    names = names_in_season(ledger, season, **cut._asdict())
    raiser_name = called(full_dispute.matter.raised_by, names)
    title = f"Hồ sơ giải quyết ý kiến của {raiser_name}, số {dispute}, năm {season}"
    return render(
        request,
        "hearing.html",
        Page(
            title,
            *cut,
            trail=(
                ("Ý kiến khác nhau", f"/seasons/{season}/disputes"),
                (f"Ý kiến của {raiser_name}", path.removesuffix("-file")),
                ("Hồ sơ", path),
            ),
        ),
        answer=answer,
        dispute=full_dispute,
        names=names,
        events={event.position: event for event in answer.referred},
    )
