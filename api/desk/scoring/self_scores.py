"""The page on which a unit scores itself (tự chấm điểm), with one row per criterion.

A `leaf` is a criterion that takes points; the other rows are headings that show subtotals.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal, InvalidOperation

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.cited_uploads import LETTER, paper_field_for_role
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, shared_or_new_form, stored_form_data
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from api.routes.workbooks import self_score_form_download
from ledger.acts.act import ACTIONS
from ledger.aggregates.criteria import Criterion
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form, kept_until, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.effective_dates import DAY, earliest_missed_deadline
from ledger.desk.forms.fields import draw_fields, faults_outside_fields
from ledger.desk.forms.form_fields import (
    PREFILLED_MARKER,
    FormField,
    FormInput,
    FormRow,
    walk_fields,
)
from ledger.exports.workbooks.self_score_form import TypedLine, self_score_form
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Code, typed_points, with_decimal_point
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.self_scoring import self_scoring
from ledger.rulebook.formulas import FormulaInput
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.scale import TotalCalculator

router = page_router("/desk/{hat}")

ACT = "scorecard.submit"
_PATH = "/seasons/{season}/units/{unit}/self-score"
_MAX_CRITERIA_LISTED = 12
"""The most criteria that the page lists by name as lacking evidence, or as not scored yet."""
_DOTS_IN_LINE_FIELD = 2
"""The number of dots in a name like `lines.3.points`; the fields of its documents have more."""


@dataclass(frozen=True, kw_only=True)
class ScoredRow:
    """A criterion with its fields: points or result, evidence, note; or a heading of others."""

    criterion: Criterion
    leaf: Leaf | None
    row: FormRow | None = None
    points: FormField | None = None
    result_field: FormField | None = None
    evidence: FormField | None = None
    note: FormField | None = None
    current_points: Decimal | None = None
    """The points that the row's current values give; for a heading, its subtotal."""


@router.get(_PATH)
def page(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, unit: Code
) -> Response:
    """Return the sheet with the draft that the people of the unit share."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "unit": unit})
    if LETTER in (query := request.query_params):  # a waiting file is attached once it is cited
        paper = paper_field_for_role(hat, ACT)
        citation = {
            f"{paper}.{part}": query.get(f"document.{part}") for part in ("printed", "issuer")
        }
        presets = {
            name: value for name, value in (citation | {DAY: query.get(DAY)}).items() if value
        }
        form = form._replace(typed=with_values(form.typed, presets))
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


@router.get(_PATH + ".xlsx")
def as_workbook(ledger: CurrentLedger, hat: CurrentHat, season: Code, unit: Code) -> Response:
    """Return the sheet as a workbook, with what the unit's people have filled in so far."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "unit": unit})
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    drawn_now = draw_fields(
        ACTIONS[ACT].body, _with_all_criteria(FormInput(form.typed), choices), choices=choices
    )
    fields = {field.name: field for field in drawn_now}
    rows = _rows(choices, fields, unit)
    entries = {row.criterion.code: _entry(row) for row in rows if row.leaf}
    return self_score_form_download(self_score_form(ledger, season, unit, entries))


def _entry(row: ScoredRow) -> TypedLine:
    """Return what is filled in on a criterion."""
    papers = walk_fields([row.evidence]) if row.evidence else ()
    return TypedLine(
        points=row.points.value if row.points else "",
        entered=row.result_field.value if row.result_field else "",
        evidence=[f.value for f in papers if f.name.endswith(".printed") and f.value.strip()],
        note=row.note.value if row.note else "",
    )


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season, unit = form.place["season"], form.place["unit"]
    action = ACTIONS[ACT]
    choices = Choices(ledger, hat.actor, action, form.place)
    form_data = _with_all_criteria(form_data, choices)
    fields = {field.name: field for field in draw_fields(action.body, form_data, choices=choices)}
    names = names_in_season(ledger, season, None, None)
    rows = list(_rows(choices, fields, unit))
    lacking = [row.criterion.code for row in rows if _lacks_evidence(row)]
    leaf_rows = [row for row in rows if row.leaf]
    # The progress count leaves out blank rows that may stay blank.
    due_rows = [r for r in leaf_rows if not r.points or r.points.value.strip() or _is_owed(r)]
    summing = choices.summing_of(unit) or TotalCalculator()
    return render(
        request,
        "desk/self_score.html",
        Page("Tự chấm điểm"),
        hat=hat,
        names=names,
        form=form,
        overdue=earliest_missed_deadline(ledger, form),
        answer=self_scoring(ledger, season, unit),
        rows=rows,
        scorers=choices.scorers,
        others=[field for name, field in fields.items() if name not in {"lines", "notes"}],
        wrong=[*_faults([*fields.values()], form_data, rows)],
        lacking=lacking,
        blank=[row.criterion.code for row in leaf_rows if _is_owed(row)],
        most=_MAX_CRITERIA_LISTED,
        tally=summing.tally(
            {r.criterion.code: r.current_points for r in leaf_rows if r.current_points is not None}
        ),
        scale=summing.scale,
        done=sum(row.current_points is not None for row in due_rows),
        of=len(due_rows),
        presented=shared.ready_marks(ledger, [form]).get(form.id),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def correction_rows(ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> list[ScoredRow]:
    """Return the sheet's rows for the correction of one unit's self-score.

    `ledger` is as it was before that entry. There are none if the form has several units, or a
    line that the sheet would lose.
    """
    action, lines = ACTIONS[form.act], [f"lines.{n}." for n in form_data.row_numbers("lines")]
    unit, *others = {form.place.get("unit") or form_data.value(f"{line}unit") for line in lines}
    choices = Choices(ledger, hat.actor, action, {**form.place, "unit": unit})
    criteria = {form_data.value(f"{line}criterion") for line in lines}
    if others or not criteria <= choices.leaves.keys():
        return []
    form_data = _with_all_criteria(form_data, choices, "" if "unit" in form.place else unit)
    fields = {field.name: field for field in draw_fields(action.body, form_data, choices=choices)}
    return [*_rows(choices, fields, unit)]


def _lacks_evidence(row: ScoredRow) -> bool:
    """Return whether a criterion claims points while its evidence field is empty."""
    return bool(row.current_points and row.evidence and not row.evidence.has_input and row.leaf)


def _is_owed(row: ScoredRow) -> bool:
    """Return whether a row's points are required but still blank."""
    is_blank = row.points is not None and not row.points.value.strip()
    return is_blank and not (row.leaf and row.leaf.may_be_blank)


def _with_all_criteria(form_data: FormInput, choices: Choices, unit: str = "") -> FormInput:
    """Return a draft with empty rows for the criteria that it lacks, naming `unit` if given."""
    inputs = [(name, value) for name, values in form_data.typed.items() for value in values]
    for rows in ("lines", "notes"):
        numbers = form_data.row_numbers(rows)
        present = {form_data.value(f"{rows}.{number}.criterion") for number in numbers}
        new = (code for code in choices.leaves if code not in present)
        for number, code in enumerate(new, start=numbers[-1] + 1):
            key_fields = {"unit": unit, "criterion": code} if unit else {"criterion": code}
            inputs.append((f"{rows}.{number}.{PREFILLED_MARKER}", " ".join(key_fields)))
            inputs += [(f"{rows}.{number}.{name}", value) for name, value in key_fields.items()]
    return FormInput(inputs, form_data.faults, [*form_data.files.values()])


def _faults(
    fields: Sequence[FormField], form_data: FormInput, rows: Sequence[ScoredRow]
) -> Iterator[tuple[str, str]]:
    """Yield (anchor on the page, message) for every validation error."""
    leaf_rows = [row for row in rows if row.leaf]
    criteria = {name: row.criterion.code for row in leaf_rows for name in _field_names(row)}
    blank = next((r.points.name for r in leaf_rows if r.points and _is_owed(r)), "")
    for field in walk_fields(fields):
        code = criteria.get(field.name, "")
        for says in field.faults:
            anchor = field.name if code or field.kind != "rows" else blank
            needs_no_prefix = not code or code in re.findall(r"[\w.]*\w", says)
            label = "" if field.name.count(".") == _DOTS_IN_LINE_FIELD else f", {field.label}"
            yield anchor, says if needs_no_prefix else f"{code}{label}: {says}"
    for says, anchor in faults_outside_fields(fields, form_data).items():
        yield f"c-{criteria[anchor]}" if anchor in criteria else "", says


def _field_names(row: ScoredRow) -> Iterator[str]:
    """Yield the names under which a criterion's faults are reported; "" for a missing part."""
    if row.row:
        yield from (field.name for field in walk_fields(row.row.fields))
    yield f"lines.{row.row.number}" if row.row else ""
    yield row.note.name if row.note else ""


def _rows(choices: Choices, fields: Mapping[str, FormField], unit: str) -> Iterator[ScoredRow]:
    """Yield the criteria that apply to the unit, in order, with the headings above them."""
    lines = _by_criterion(fields["lines"])
    notes = _by_criterion(fields["notes"]) if "notes" in fields else {}
    leaves = choices.leaves
    rows: dict[str, ScoredRow] = {}
    for criterion in choices.criteria:
        code = criterion.code
        leaf = leaves.get(code)
        if leaf is None and criterion.type is not None:
            continue  # it does not apply to the unit
        row = lines.get(code)
        parts = {part.name.rpartition(".")[2]: part for part in row.fields} if row else {}
        result_field = parts.get("measured") or parts.get("key")
        note_fields = notes[code].fields if code in notes else ()
        rows[code] = ScoredRow(
            criterion=criterion,
            leaf=leaf,
            row=row,
            points=parts.get("points"),
            result_field=None
            if result_field is None or result_field.kind == "hidden"
            else result_field,
            evidence=parts.get("evidence"),
            note=next((field for field in note_fields if field.name.endswith(".note")), None),
            current_points=_row_points(code, leaf, parts, unit) if leaf else None,
        )
    sums = _sums(rows)
    for code, scored_row in rows.items():
        if scored_row.leaf is not None:
            yield scored_row
        elif code in sums:  # a heading of nothing is left out
            yield ScoredRow(criterion=scored_row.criterion, leaf=None, current_points=sums[code])


def _by_criterion(field: FormField) -> dict[str, FormRow]:
    """Return the rows of a list by their criterion."""
    return {
        part.value: row
        for row in field.rows
        for part in row.fields
        if part.name.endswith(".criterion")
    }


def _row_points(
    criterion: str, leaf: Leaf, parts: Mapping[str, FormField], unit: str
) -> Decimal | None:
    """Return a row's points so far; None if empty, invalid or dependent on other units."""
    values = {name: part.value.strip() for name, part in parts.items()}
    measurement = values.get("key") or with_decimal_point(values.get("measured", "")) or None
    if leaf.is_against_leader:
        return None  # it depends on what the other units achieved
    try:
        points = Decimal(typed_points(values["points"])) if values.get("points") else None
        return leaf.resolve_points(criterion, points, FormulaInput(unit, measurement, ()))[0]
    except InvalidOperation, Refused:
        return None


def _sums(rows: Mapping[str, ScoredRow]) -> dict[str, Decimal]:
    """Return the sum below each heading that has criteria."""
    sums: dict[str, Decimal] = {}
    for row in rows.values():
        above = row.criterion.parent if row.leaf else None
        while above is not None and above in rows:
            sums[above] = sums.get(above, Decimal(0)) + (row.current_points or 0)
            above = rows[above].criterion.parent
    return sums


SHEETS[ACT] = ActSheet(_PATH, draw)
