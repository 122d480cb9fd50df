"""A reminder (thư nhắc) for one cluster: who has not done what, to print, to copy and to record."""

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.forms.on_page import PAGES, reopen_form
from api.desk.forms.sheets import action_for
from api.desk.hats import Worn
from api.pages.rendering import Page, called, clause_said, render
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import Filled
from ledger.kernel.values import Code, viet_day, viet_integer
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import with_titles
from ledger.questions.working_year.reminder_letter import Overdue, reminder_letter

router = page_router("/desk/{hat}")

ACT = "year.remind-all"
PAGES[ACT] = "seasons/{season}/clusters/{cluster}/reminder#sent"


@router.get("/seasons/{season}/clusters/{cluster}/reminder")
def page(request: Request, ledger: Asked, hat: Worn, season: Code, cluster: Code) -> Response:
    """Return the letter, and the form that records that it was sent."""
    action = action_for(hat, ACT)
    place = {"season": season, "cluster": cluster}
    names = names_in_season(ledger, season, None, None)
    answer = reminder_letter(ledger, season, cluster)
    rules = rules_at_hand(ledger, season)
    form_data = reopen_form(ledger, hat, ACT, request)

    def describe(duty: Overdue) -> str:
        whom = (
            f", của {', '.join(called(unit, names) for unit in duty.units)}" if duty.units else ""
        )
        clause = f" ({clause_said(duty.clause, rules)})" if duty.clause else ""
        return (
            f"{duty.name}{whom}: hạn {viet_day(duty.due)}, "
            f"quá {viet_integer(duty.days)} ngày{clause}"
        )

    duties_by_unit = [
        (called(unit, names), [describe(duty) for duty in duties])
        for unit, duties in answer.by_unit
    ]
    if answer.by_head:
        title = with_titles(ledger, "cụm, khối trưởng", [cluster])
        head = f"{called(answer.head, names)} ({title})" if answer.head else answer.name
        duties_by_unit.insert(0, (head, [describe(duty) for duty in answer.by_head]))
    return render(
        request,
        "desk/reminder.html",
        Page("Thư nhắc"),
        hat=hat,
        names=names,
        answer=answer,
        place=place,
        owed=duties_by_unit,
        act=ACT,
        form_id=form_data.value("_form"),
        fields=draw_fields(
            action.body,
            form_data if form_data.typed else Filled([("sent_on", viet_day(answer.on))]),
            choices=Choices(ledger, hat.actor, action, place),
            only=("sent_on", "document"),
        ),
    )
