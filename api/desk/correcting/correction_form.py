"""The form of a correction (phiếu sửa sai): the original form, with its original choices.

To correct a wrong entry (the events that one form recorded), its author edits that form
again. The choices are computed from the ledger as it was just before the entry, so that
what was valid then can still be selected. A «slip» is a web form, `place` holds a command's
path parameters, and `hat` is the role in which the user acts.
"""

from collections.abc import Mapping
from dataclasses import replace
from datetime import date
from typing import cast

from starlette.requests import Request
from starlette.responses import Response

from api.desk.correcting.refilling import act_that_records, rebase_correction
from api.desk.forms.places import on_behalf_place, place_field
from api.desk.hats import Hat
from api.desk.scoring.self_scores import correction_rows
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.history_rewrite import TO_THE_COUNCIL
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.stated_points import KEEP_STATED
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.desk.correcting.targets import main_event
from ledger.desk.correcting.wrong_entry import (
    KEEP_FILES,
    KEEP_SIZE,
    POSITION,
    REASON,
    WHOLE,
    WrongEntry,
    is_entry_replaced,
    wrong_entry,
)
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.effective_dates import DAY, is_dated_by_paper
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.forms.prefill import without_needless_fields
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import event_view
from ledger.questions.organising.directory import names_over_time
from ledger.questions.scoring.reprimands import forwarded_at
from ledger.questions.supposing.previews import unit_of

_MOVABLE = frozenset({"unit", "organisation", "cluster", "dispute"})
"""The path parameters that a correction may change, for example to pick another unit."""
_OFTEN_WRONG = frozenset({"unit", "units", "organisation", "level", "kind"})
"""Fields that are often mistaken, so their options are shown as an open list."""


def render_correction_form(
    request: Request, ledger: Ledger, hat: Hat, stored_form: Form, form_data: FormInput
) -> Response:
    """Return the correction form with its current values and validation errors.

    If the entry was corrected meanwhile, the form is rebased onto its new version. Raises Refused
    if the entry has been voided.
    """
    form = stored_form
    if is_entry_replaced(ledger, stored_form):
        form = rebase_correction(ledger, form)
        form_data = FormInput(form.typed, files=[*form_data.files.values()])
    entry = cast("WrongEntry", wrong_entry(ledger, form.typed))
    action = ACTIONS[form.act]
    names = names_over_time(ledger, None, None)
    first = entry.events[0]
    hat = hat.for_season(form.place.get("season"))
    choices = _choices_before(entry, hat, form)
    is_sheet = isinstance(first.facts, SelfScoreSubmitted)  # shown as a table of criteria
    rows = correction_rows(entry.ledger_before, hat, form, form_data) if is_sheet else []
    fields = [
        _preserve_values(field, names) for field in _fields(form, form_data, choices, first.on)
    ]
    if KEEP_STATED in form_data.faults or form_data.value(KEEP_STATED):
        fields.insert(0, _keep_stated_field(form_data))
    reason = FormField(
        REASON, "line", "Nhầm ở chỗ nào?", required=True, value=form_data.value(REASON),
        faults=tuple(form_data.faults.get(REASON, ())),
        focused=not (form_data.faults or form_data.value(REASON)),
    )  # fmt: skip
    sheet_at = [field.name for field in fields].index("lines") if rows else 0
    is_for_council = any(
        TO_THE_COUNCIL in says for faults in form_data.faults.values() for says in faults
    )
    # If the command recorded more than this entry, the page may offer to correct all of it.
    act_events = entry_at(ledger, first.position, whole=True)
    has_form = act_that_records(hat, act_events) or main_event(ledger, first) is not first
    return render(
        request,
        "desk/correcting.html",
        Page("Sửa sai"),
        hat=hat,
        names=names,
        form=form,
        rows=rows,
        scorers=choices.scorers,
        action=action,
        event=event_view(first),
        unit=next(filter(None, map(unit_of, entry.events)), None),
        corrected_at=first.act_from if first.corrects and first.corrects.changes else None,
        paper_at=forwarded_at(ledger, first.facts),
        in_form=len(entry.events),
        in_its_act=len(act_events) if has_form else 0,
        is_whole=bool(form_data.value(WHOLE)),
        fixed={name: code for name, code in form.place.items() if name not in _MOVABLE},
        above_sheet=fields[:sheet_at],
        fields=[f for f in fields[sheet_at:] if not (rows and f.name in {"lines", "notes"})],
        reason=reason,
        general=faults_outside_fields([*fields, reason], form_data),
        wrong=[*fields_with_faults([*fields, reason])],
        is_sheet=is_sheet,
        is_for_council=is_for_council,
    )


def _choices_before(entry: WrongEntry, hat: Hat, form: Form) -> Choices:
    """Return what the form could offer just before the wrong entry was recorded."""
    place = {**on_behalf_place(dict(form.typed)), **form.place}
    choices = Choices(entry.ledger_before, hat.actor, ACTIONS[form.act], place)
    choices.stages = ()
    choices.clerk_defaults = {}
    choices.current_points_words = "trước việc này có"
    choices.unused_fields -= {name.partition(".")[0] for name, value in form.typed if value}
    if entry.is_units_own and "unit" in form.place:
        choices.unused_fields |= {"on_behalf_of"}
    return choices


def _fields(form: Form, form_data: FormInput, choices: Choices, entry_day: date) -> list[FormField]:
    """Return the fields for the entry's subject, then the command's, then the hidden ones."""
    action = ACTIONS[form.act]
    body_fields = draw_fields(action.body, form_data, choices=choices)
    usual = {field.name for field in without_needless_fields(body_fields, {}, choices)}
    day_hint = f"Đã ghi là {viet_day(entry_day)}."
    if is_dated_by_paper(form.act, body_fields):
        day_hint += " Bỏ trống thì đổi theo ngày của văn bản."
    fields = [
        place_field(name, action, choices, code)
        for name, code in form.place.items()
        if name in _MOVABLE
    ]
    for field in body_fields:
        is_needed = field.name in usual or (field.has_input and field.name != "by_month")
        if is_needed:
            fields.append(replace(field, hint=day_hint) if field.name == DAY else field)
    fields += [
        FormField(name, "hidden", "", value=form_data.value(name))
        for name in (POSITION, WHOLE, KEEP_SIZE, KEEP_FILES)
    ]
    return fields


def _keep_stated_field(form_data: FormInput) -> FormField:
    """Return the question whether the cluster's points stay, or follow the corrected self-score."""
    answers = {"1": "Giữ điểm của cụm, khối", "0": "Đổi theo điểm tự chấm"}
    return FormField(
        KEEP_STATED,
        "radio",
        "Điểm của cụm, khối",
        value=form_data.value(KEEP_STATED),
        groups=(ChoiceGroup("", answers),),
        faults=tuple(form_data.faults.get(KEEP_STATED, ())),
    )


def _preserve_values(field: FormField, names: Mapping[str, str]) -> FormField:
    """Return a field that submits its current value, even one that a new form would not offer."""
    is_chosen, groups = field.kind in {"select", "radio", "checks", "ordered"}, field.groups
    selection = [*filter(None, (field.value, *field.values))] if is_chosen else []
    # Checkboxes are submitted in page order, so list the selected ones first, in their order.
    if selection != [code for code in field.choices if code in selection]:
        selected_names = {
            code: field.choices.get(code) or called(code, names) for code in selection
        }
        rest = (
            group._replace(names={c: n for c, n in group.names.items() if c not in selected_names})
            for group in groups
        )
        groups = (ChoiceGroup("", selected_names), *(group for group in rest if group.names))
    return replace(
        field,
        kind="area" if field.kind == "line" and "\n" in field.value else field.kind,
        seldom=field.seldom and field.kind != "hidden",
        groups=groups,
        is_open=len(selection) == 1 and field.name.rpartition(".")[2] in _OFTEN_WRONG,
        parts=tuple(_preserve_values(part, names) for part in field.parts),
        rows=tuple(
            row._replace(fields=tuple(_preserve_values(cell, names) for cell in row.fields))
            for row in field.rows
        ),
    )
