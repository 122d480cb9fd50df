"""The page of a cluster's letter of overdue duties (thư nhắc), and a form to record it as sent."""

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.embedded_forms import EMBEDDING_PAGES, reopen_form
from api.desk.forms.sheets import permitted_action
from api.desk.hats import CurrentHat
from api.pages.current_page import Page
from api.pages.filters import called, clause_label
from api.pages.rendering import render
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.values import Code, viet_day, viet_integer
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import adapt_leader_titles
from ledger.questions.working_year.reminder_letter import OverdueDuty, reminder_letter

router = page_router("/desk/{hat}")

ACT = "year.remind-all"
EMBEDDING_PAGES[ACT] = "seasons/{season}/clusters/{cluster}/reminder#sent"


@router.get("/seasons/{season}/clusters/{cluster}/reminder")
def page(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
) -> Response:
    """Return the letter, and the form that records that it was sent."""
    action = permitted_action(hat, ACT)
    place = {"season": season, "cluster": cluster}
    names = names_in_season(ledger, season, None, None)
    answer = reminder_letter(ledger, season, cluster)
    rules = rules_for_wording(ledger, season)
    form_data = reopen_form(ledger, hat, ACT, request)

    def describe(duty: OverdueDuty) -> str:
        whom = (
            f", của {', '.join(called(unit, names) for unit in duty.units)}" if duty.units else ""
        )
        clause = f" ({clause_label(duty.clause, rules)})" if duty.clause else ""
        return (
            f"{duty.name}{whom}: hạn {viet_day(duty.due)}, "
            f"quá {viet_integer(duty.days)} ngày{clause}"
        )

    duties_by_unit = [
        (called(unit, names), [describe(duty) for duty in duties])
        for unit, duties in answer.by_unit
    ]
    if answer.by_head:
        title = adapt_leader_titles(ledger, "cụm, khối trưởng", [cluster])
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
            form_data if form_data.typed else FormInput([("sent_on", viet_day(answer.on))]),
            choices=Choices(ledger, hat.actor, action, place),
            only=("sent_on", "document"),
        ),
    )
