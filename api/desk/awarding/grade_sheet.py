"""The web form on which the grades (xếp loại) of all units in a cluster are decided at once.

A "sheet" is a hand-made page for one command, here `ACT`. It has a row for each unit, prefilled
with the grade that the regulation computes. `hat` is the user with the role in which they act,
`place` holds the command's path parameters, and `Typed` is a list of (field name, value) pairs.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, shared_or_new_form, stored_form_data
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.awarding.grades import GradeLine
from ledger.acts.custom_regulations import scopes_of
from ledger.desk.drafts.forms import Form, Typed, kept_until
from ledger.desk.drafts.rebasing import INITIAL_VALUES
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField, FormInput
from ledger.desk.forms.line_names import RowPrefixes
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.awarding.grades import GradedUnit, cluster_grades
from ledger.questions.organising.directory import names_in_season

router = page_router("/desk/{hat}")

ACT = "grade.decide-all"
_PATH = "/seasons/{season}/clusters/{cluster}/grades"
_ONLY_ROW = ""
"""`RowPrefixes` identifies a row by a code and a unit. Here a unit has one row, so no code."""


class GradeRow(NamedTuple):
    """A unit's row: the prefix of its field names, its grading data, its fields and errors."""

    prefix: str
    grading: GradedUnit
    grade: FormField
    reason: FormField
    faults: tuple[str, ...]


@router.get(_PATH)
def page(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
) -> Response:
    """Return the sheet with the draft that the people of the office share."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "cluster": cluster})
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


def initial_values(ledger: Ledger, by: Actor, place: Mapping[str, str]) -> Typed:
    """Return a new sheet's values: each computed grade that is not decided or pending."""
    grades = cluster_grades(ledger, place["season"], place["cluster"])
    prefix_for = RowPrefixes({}, sorted(grades))
    inputs: list[tuple[str, str]] = []
    for unit, grading in grades.items():
        computed_grade = grading.by_rules.grade
        if not computed_grade or grading.decided or grading.by_rules.pending:
            continue
        prefix = prefix_for(_ONLY_ROW, unit)
        inputs += [
            (f"{prefix}{PREFILLED_MARKER}", "unit"),  # the page filled in `unit`, not the user
            (f"{prefix}unit", unit),
            (f"{prefix}grade", computed_grade),
        ]
    if by.role is Role.STANDING_BODY:  # the council's secretariat enters the council's decision
        [season_scope] = scopes_of(ledger, by, [place["season"]])
        inputs.append(("on_behalf_of", season_scope.council or ""))
    return inputs


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Render the sheet with the values entered so far and their validation errors."""
    season = form.place["season"]
    action = ACTIONS[ACT]
    choices = Choices(ledger, hat.actor, action, form.place)
    names = names_in_season(ledger, season, None, None)
    rows = list(_rows(cluster_grades(ledger, season, form.place["cluster"]), choices, form_data))
    head_fields = action.body.model_fields.keys() - {"lines"}
    fields = draw_fields(action.body, form_data, choices=choices, only=head_fields)
    return render(
        request,
        "desk/grades.html",
        Page(action.says),
        hat=hat,
        names=names,
        form=form,
        action=action,
        rows=rows,
        fields=fields,
        wrong=_fault_summary(rows, fields, form_data, names),
        chosen=sum(bool(row.grade.value) for row in rows),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def _fault_summary(
    rows: Sequence[GradeRow],
    head_fields: Sequence[FormField],
    form_data: FormInput,
    names: Mapping[str, str],
) -> list[tuple[str, str | FormField]]:
    """Return what the error summary lists: (field name, message), or (row title, field)."""
    row_faults = []
    row_messages: set[str] = set()
    for row in rows:
        for message in dict.fromkeys((*row.faults, *row.grade.faults, *row.reason.faults)):
            row_faults.append((row.grade.name, f"{called(row.grading.unit, names)}: {message}"))
            row_messages.add(message)
    general_messages = faults_outside_fields(head_fields, form_data)
    general_faults = [("", message) for message in general_messages if message not in row_messages]
    return [*row_faults, *fields_with_faults(head_fields), *general_faults]


def _rows(
    grades: Mapping[str, GradedUnit], choices: Choices, form_data: FormInput
) -> Iterator[GradeRow]:
    """Yield a row for each unit. A row of the saved draft keeps its prefix, such as `lines.7.`."""
    saved_rows = {
        (_ONLY_ROW, form_data.value(f"lines.{number}.unit")): f"lines.{number}."
        for number in form_data.row_numbers("lines")
    }
    prefix_for = RowPrefixes(saved_rows, sorted(grades))
    for unit, grading in grades.items():
        prefix = prefix_for(_ONLY_ROW, unit)
        grade, reason = draw_fields(GradeLine, form_data, prefix, choices, only=("grade", "reason"))
        faults = tuple(form_data.faults.get(prefix.removesuffix("."), ()))
        yield GradeRow(prefix, grading, replace(grade, kind="select"), reason, faults)


SHEETS[ACT] = ActSheet(_PATH, draw)
INITIAL_VALUES[ACT] = initial_values
