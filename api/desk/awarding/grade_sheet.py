"""The sheet on which a cluster's grades (xếp loại) are decided, filled in as the rules say."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, as_stored, shared_or_new_form
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, called, render
from ledger.acts.act import ACTIONS
from ledger.acts.awarding.grades import GradeLine
from ledger.acts.steps import scopes_of
from ledger.desk.drafts.forms import Form, Typed, kept_until
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, elsewhere, wrong_fields
from ledger.desk.forms.form_fields import GIVEN, Filled, FormField
from ledger.desk.forms.line_names import LineNames
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.awarding.grades import GradedUnit, cluster_grades
from ledger.questions.organising.directory import names_in_season

router = page_router("/desk/{hat}")

ACT = "grade.decide-all"
_PATH = "/seasons/{season}/clusters/{cluster}/grades"


class GradeRow(NamedTuple):
    """A unit's row: the prefix of its field names, its grading data, its fields and errors."""

    name: str
    known: GradedUnit
    grade: FormField
    reason: FormField
    faults: tuple[str, ...]


@router.get(_PATH)
def page(request: Request, ledger: Asked, hat: Worn, season: Code, cluster: Code) -> Response:
    """Return the sheet with the draft that the people of the office share."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "cluster": cluster})
    return draw(request, ledger, hat, form, as_stored(ledger, form))


def begin(ledger: Ledger, by: Actor, place: Mapping[str, str]) -> Typed:
    """Return a new sheet's values: the grade that the rules give each unit still undecided."""
    grades = cluster_grades(ledger, place["season"], place["cluster"])
    names = LineNames({}, sorted(grades))
    inputs: list[tuple[str, str]] = []
    for unit, grading in grades.items():
        if grading.by_rules.grade and not (grading.decided or grading.by_rules.pending):
            row = {GIVEN: "unit", "unit": unit, "grade": grading.by_rules.grade}
            inputs += [(names("", unit) + part, value) for part, value in row.items()]
    if by.role is Role.STANDING_BODY:
        inputs.append(("on_behalf_of", scopes_of(ledger, by, [place["season"]])[0].council or ""))
    return inputs


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season, action = form.place["season"], ACTIONS[ACT]
    choices = Choices(ledger, hat.actor, action, form.place)
    names = names_in_season(ledger, season, None, None)
    rows = list(_rows(cluster_grades(ledger, season, form.place["cluster"]), choices, form_data))
    head_fields = action.body.model_fields.keys() - {"lines"}
    fields = draw_fields(action.body, form_data, choices=choices, only=head_fields)
    row_faults = {
        (row.grade.name, says): f"{called(row.known.unit, names)}: {says}"
        for row in rows
        for says in (*row.faults, *row.grade.faults, *row.reason.faults)
    }
    row_messages = {says for _, says in row_faults}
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
        wrong=[
            *((name, says) for (name, _), says in row_faults.items()),
            *wrong_fields(fields),
            *(("", says) for says in elsewhere(fields, form_data) if says not in row_messages),
        ],
        chosen=sum(bool(row.grade.value) for row in rows),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def _rows(
    grades: Mapping[str, GradedUnit], choices: Choices, form_data: Filled
) -> Iterator[GradeRow]:
    prefixes = {
        ("", form_data.value(f"lines.{row}.unit")): f"lines.{row}."
        for row in form_data.rows("lines")
    }
    names = LineNames(prefixes, sorted(grades))
    for unit, grading in grades.items():
        name = names("", unit)
        grade, reason = draw_fields(GradeLine, form_data, name, choices, only=("grade", "reason"))
        faults = tuple(form_data.faults.get(name.removesuffix("."), ()))
        yield GradeRow(name, grading, replace(grade, kind="select"), reason, faults)


SHEETS[ACT] = ActSheet(_PATH, draw, begin=begin)
