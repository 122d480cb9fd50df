"""What-if pages (giả định): simulate another decision and show its effects. Nothing is recorded.

There are four scenarios: a disagreement is upheld, a criterion gets other points, another
regulation applies, or some events never happened. Each «Nếu không có …» ("if there were no …")
on another page links to the last of these.
"""

from typing import Annotated, Any, NamedTuple

from fastapi import Query
from pydantic import ValidationError
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, PageCut, render
from ledger.desk.forms.adoptions import regulation_labels
from ledger.kernel.refusals import Invalid, Refused
from ledger.kernel.values import Code, Points, points, viet
from ledger.ledger import Ledger
from ledger.questions.answer import unknown_season
from ledger.questions.disagreements.dispute import dispute as dispute_of
from ledger.questions.disagreements.hearing_sheet import scored_line
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import directory, names_in_season
from ledger.questions.plain_words import reword_plainly
from ledger.questions.scoring.card_page import awards_on_card
from ledger.questions.supposing.omitted_events import named_events
from ledger.questions.supposing.scenario import (
    DeductReprimand,
    Scenario,
    SetLine,
    Supposed,
    UpholdDisagreement,
)
from ledger.questions.supposing.what_if import Supposition, what_if
from ledger.questions.supposing.what_if_table import supposed_heading, supposed_table

router = page_router()


class SupposedPoints(NamedTuple):
    """The what-if form: a criterion, its current points, the points typed, and any error."""

    criterion: str
    name: str
    current_points: Points | None
    typed: str
    fault: str = ""


@router.get("/seasons/{season}/disputes/{dispute}/what-if")
def upheld(
    request: Request, ledger: CurrentLedger, season: Code, dispute: Code, cut: CutAsked
) -> Response:
    """Return what would follow if the council gave a unit the points that it claims."""
    disagreement = dispute_of(ledger, season, dispute, **cut._asdict())
    unit, criterion = disagreement.matter.unit, disagreement.matter.criterion
    if unit is None or criterion is None or disagreement.claimed is None:
        raise Refused(f"ý kiến {dispute} không đề nghị một số điểm cụ thể nên không tính thử được")
    decision = UpholdDisagreement(kind="UPHOLD_DISAGREEMENT", disagreement=dispute)
    answer = _simulate(ledger, season, decision, cut)
    title = reword_plainly(f"Nếu ý kiến về tiêu chí {criterion} được chấp nhận")
    question = _question(ledger, season, unit, criterion, cut, viet(disagreement.claimed))
    return _page(request, ledger, title, season, unit, cut, question, answer)


@router.get("/seasons/{season}/units/{unit}/what-if")
def other_points(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    unit: Code,
    cut: CutAsked,
    criterion: Code,
    typed: Annotated[str, Query(alias="points", max_length=40)] = "",
) -> Response:
    """Return what would follow if the council determined other points of a criterion."""
    question = _question(ledger, season, unit, criterion, cut, typed.strip())
    answer = None
    if question.typed:
        try:
            line = SetLine(
                kind="SET_LINE", unit=unit, criterion=criterion, points=points(question.typed)
            )
            answer = _simulate(ledger, season, line, cut)
            question = question._replace(typed=viet(line.points))
        except (Invalid, Refused) as fault:
            question = question._replace(fault=fault.says)
    title = reword_plainly(f"Nếu tiêu chí {criterion} được điểm khác")
    return _page(request, ledger, title, season, unit, cut, question, answer)


@router.get("/seasons/{season}/what-if")
def other_regulation(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    regulation: Code | None = None,
) -> Response:
    """Return what would follow for a season's units under another regulation."""
    season_info = next(
        (entry for entry in directory(ledger).seasons if entry.season == season), None
    )
    if season_info is None:
        raise unknown_season(ledger, season)
    rules = rules_for_wording(ledger, season, cut.valid_on or season_info.ends_on)
    scenario = Scenario(season=season, regulation=regulation, **cut._asdict())
    answer = what_if(ledger, scenario) if regulation else None
    title, season_path = "Nếu xét theo quy định khác", f"/seasons/{season}"
    return render(
        request,
        "what_if.html",
        Page(
            f"{title}: {season_info.name}",
            *cut,
            trail=((season_info.name, season_path), (title, f"{season_path}/what-if")),
        ),
        title=title,
        season=season,
        question=None,
        rules=rules,
        other=ledger.regulations.by_id(regulation) if regulation else None,
        offered=regulation_labels(ledger, season),
        answer=answer,
        **_effect(ledger, answer),
        names=names_in_season(ledger, season, **cut._asdict()),
    )


@router.get("/seasons/{season}/without")
def without_events(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    *,
    events: Annotated[str, Query(pattern=r"^([1-9][0-9]{0,14}(,[1-9][0-9]{0,14})*)?$")] = "",
    unit: Code | None = None,
    deduct: Annotated[str, Query(max_length=2000)] = "",
) -> Response:
    """Return what would follow without the events at some positions; `unit` is asked about too.

    `deduct` has further points that reprimands cost that unit, such as `I.1:5.00,II:-2.00`.
    """
    positions = tuple(map(int, filter(None, events.split(","))))
    amounts = (item.rpartition(":") for item in deduct.split(",") if item)
    try:
        deductions = tuple(
            DeductReprimand(
                kind="DEDUCT_REPRIMAND", unit=unit or "", criterion=code, points=points(amount)
            )
            for code, _, amount in amounts
        )
    except ValidationError:
        raise Refused("chưa rõ trừ điểm của đơn vị nào, ở tiêu chí nào", field="deduct") from None
    scenario = Scenario(
        season=season, without=positions, decisions=deductions, units=(unit,) if unit else (),
        **cut._asdict(),
    )  # fmt: skip
    answer = what_if(ledger, scenario)
    title = "Nếu không có các việc này" if len(positions) > 1 else "Nếu không có việc này"
    title = "Nếu trừ điểm khác đi" if deductions else title
    return render(
        request,
        "what_if_without.html",
        Page(f"{title}, năm {season}", *cut),
        title=title,
        season=season,
        answer=answer,
        **_effect(ledger, answer),
        left_out=named_events(ledger, scenario, answer.as_of.position),
        deductions=deductions,
        names=names_in_season(ledger, season, **cut._asdict()),
    )


def _effect(ledger: Ledger, answer: Supposition | None) -> dict[str, Any]:
    """Return a what-if's table and heading for a template; nothing if none was asked for yet."""
    table = answer and supposed_table(answer, ledger.regulations)
    return {"table": table, "heading": supposed_heading(table)} if table else {}


def _simulate(ledger: Ledger, season: str, decision: Supposed, cut: PageCut) -> Supposition:
    """Return what would follow from one supposed decision."""
    return what_if(ledger, Scenario(season=season, decisions=(decision,), **cut._asdict()))


def _question(
    ledger: Ledger, season: str, unit: str, criterion: str, cut: PageCut, typed_points: str
) -> SupposedPoints:
    """Return the what-if form's state: the criterion, its current points and the typed ones.

    Raises Refused if the unit's scorecard has no such criterion.
    """
    line = scored_line(ledger, season, unit, criterion, ledger.cut(*cut)[0])
    if line is None:
        raise Refused(f"phiếu của đơn vị không có tiêu chí {criterion}", field="criterion")
    # The current points are those of the latest scoring stage that set any.
    layers = (line.council, line.agreed, line.review, line.own)
    now = next((figure for figure in layers if figure is not None), None)
    return SupposedPoints(criterion, line.name, now, typed_points)


def _page(
    request: Request,
    ledger: Ledger,
    title: str,
    season: str,
    unit: str,
    cut: PageCut,
    question: SupposedPoints,
    answer: Supposition | None,
) -> Response:
    names = names_in_season(ledger, season, **cut._asdict())
    card = f"/seasons/{season}/units/{unit}/scorecard"
    unit_title = f"{names.get(unit, unit)}, năm {season}"
    return render(
        request,
        "what_if.html",
        Page(f"{title}: {unit_title}", *cut, trail=((unit_title, card),)),
        title=title,
        season=season,
        unit=unit,
        question=question,
        answer=answer,
        **_effect(ledger, answer),
        awards=awards_on_card(ledger, season, unit, **cut._asdict()),
        names=names,
    )
