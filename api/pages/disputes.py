"""Pages of the disagreements: the list of a season, and the hearing file of one.

The sheet from which the council decides is in `api.desk.disagreements.hearings`.
"""

from typing import Annotated

from pydantic import BeforeValidator
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.pages.menu import desk
from api.pages.rendering import CutAsked, Page, called, render
from ledger.kernel.actors import Role
from ledger.kernel.code_names import names_of
from ledger.kernel.values import Code
from ledger.questions.disagreements.dispute import dispute as whole_dispute
from ledger.questions.disagreements.dispute import hearing_file
from ledger.questions.disagreements.dispute_list import StateAsked, TurnAsked, disputes
from ledger.questions.organising.directory import names_in_season
from ledger.questions.organising.present_roles import at_work

router = page_router()


_ANY = BeforeValidator(lambda given: None if given == "" else given)
"""Reads the empty choice of a filter as none."""


@router.get("/seasons/{season}/disputes")
def disputes_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    state: Annotated[StateAsked | None, _ANY] = None,
    turn: Annotated[TurnAsked | None, _ANY] = None,
    cluster: Annotated[Code | None, _ANY] = None,
) -> Response:
    """Return the disagreements of a season: what waits, for whom and since when."""
    answer = disputes(ledger, season, state=state, turn=turn, cluster=cluster, **cut._asdict())
    every = disputes(ledger, season, **cut._asdict()) if state or turn or cluster else answer
    roles = at_work(ledger, request.state.caller.person, ledger.today()).roles
    sitting = next((r for r in roles if r.role in {Role.COUNCIL, Role.STANDING_BODY}), None)
    return render(
        request,
        "disputes.html",
        Page(
            f"Ý kiến khác nhau, năm {season}",
            *cut,
            trail=(("Ý kiến khác nhau", f"/seasons/{season}/disputes"),),
        ),
        answer=answer,
        names=names_in_season(ledger, season, **cut._asdict()),
        asked={"state": state, "turn": turn, "cluster": cluster},
        states=names_of(StateAsked),
        turns=names_of(TurnAsked),
        clusters=sorted({row.cluster for row in every.disputes if row.cluster}),
        waiting=sum(row.is_unresolved for row in every.disputes),
        at_council=sum(bool(row.turn and row.turn.role == Role.COUNCIL) for row in every.disputes),
        session=f"{desk(sitting)}/seasons/{season}/session" if sitting else None,
        total=len(every.disputes),
    )


@router.get("/seasons/{season}/disputes/{dispute}")
def dispute_page(request: Request, season: Code, dispute: Code) -> Response:
    """Lead to the hearing sheet, which tells everything about a disagreement."""
    path = f"/seasons/{season}/disputes/{dispute}/hearing"
    return RedirectResponse(f"{path}?{request.url.query}" if request.url.query else path, 307)


@router.get("/seasons/{season}/disputes/{dispute}/hearing-file")
def hearing_file_page(
    request: Request, ledger: Asked, season: Code, dispute: Code, cut: CutAsked
) -> Response:
    """Return the hearing file of a disagreement's last report, compared with the journal."""
    answer = hearing_file(ledger, season, dispute, **cut._asdict())
    whole = whole_dispute(ledger, season, dispute, as_of=answer.as_of.position)
    path = f"/seasons/{season}/disputes/{dispute}/hearing-file"
    names = names_in_season(ledger, season, **cut._asdict())
    whose = called(whole.matter.raised_by, names)
    title = f"Hồ sơ giải quyết ý kiến của {whose}, số {dispute}, năm {season}"
    return render(
        request,
        "hearing.html",
        Page(
            title,
            *cut,
            trail=(
                ("Ý kiến khác nhau", f"/seasons/{season}/disputes"),
                (f"Ý kiến của {whose}", path.removesuffix("-file")),
                ("Hồ sơ", path),
            ),
        ),
        answer=answer,
        dispute=whole,
        names=names,
        events={event.position: event for event in answer.referred},
    )
