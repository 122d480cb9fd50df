"""Validate a form and dry-run («rehearse») its command, without recording anything.

This includes optimistic concurrency control: a row's `seen` field holds the points (the
«figure») that its author saw. If the ledger now has other points there, the figure has
«moved», and the author must choose between going on and dropping that row.

`Typed` is a form's (field name, text) pairs, and `form.place` the command's path parameters. A
fault is a validation error; its `standing` is the ledger's current value. A correction is a form
that replaces recorded events, the `WrongEntry`.
"""

import json
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel

from api.bodies import PartlyReadError, strict_json
from api.desk.disagreements.motion_form import conflicting_motion_fault, unresolved_tie_fault
from api.desk.forms.generated_codes import with_generated_code
from api.desk.forms.overtaking import NamedDifference, named_differences
from api.desk.forms.sheets import SHEETS
from ledger.acts.act import ACTIONS
from ledger.acts.default_day import paper_day, session_day
from ledger.acts.partial_validation import further_errors
from ledger.acts.rehearsal import NoPreview, Rehearsal, rehearse
from ledger.aggregates.scorecard import CouncilScoreDetermined, SelfScored
from ledger.desk.correcting.wrong_entry import (
    WrongEntry,
    is_correction,
    is_entry_replaced,
    wrong_entry,
)
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.drafts.uploads import Upload
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.citation_details import uploads_filling_citations, with_parsed_details
from ledger.desk.forms.effective_dates import (
    DAY,
    EffectiveDate,
    derived_batch_values,
    explain_effective_date,
    with_paper_day,
)
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.reprimand_batch import place_with_month_batch
from ledger.desk.forms.reprimand_fields import (
    errors_for_idle_ticks,
    has_reprimand_checkboxes,
    with_default_reprimand_amounts,
)
from ledger.desk.forms.request_body import (
    body_of,
    faults_by_field,
    field_name_at,
    fields_of_unchosen_kinds,
    required_field_message,
)
from ledger.kernel.json_input import in_vietnamese
from ledger.kernel.refusals import Fault, LedgerError, NotAllowed, Refused, Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger


class MovedFigure(NamedTuple):
    """Points that changed after the form was opened; `name` is the name of their `seen` field."""

    name: str
    says: str
    current_points: str
    """The current points, formatted as the value of the `seen` field."""

    @property
    def row(self) -> str:
        """Return what the names of its row's fields begin with; "" if the form has no rows."""
        return self.name.removesuffix(SEEN)


class FormTrial(NamedTuple):
    """A form's request body, and either the events that it would record or its errors."""

    typed: Typed
    """The form's inputs, with the `seen` fields that the dry run needed filled in."""
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    """The dry run; None if there are errors, or if the command cannot be dry-run."""
    faults: Mapping[str, Sequence[str]] = {}
    """Error messages by field name; "" is the whole form."""
    moved_figures: Sequence[MovedFigure] = ()
    """Concurrent changes that the author must confirm. The dry run assumes that they do."""
    clashes: Sequence[NamedDifference] = ()
    """The fields that both the author and somebody else changed. The author must choose."""
    day: EffectiveDate | None = None
    """The effective date and its source; None if there are faults, and for a correction."""

    @property
    def is_late(self) -> bool:
        """Return whether the command is inserted before events of later days."""
        return bool(self.rehearsal and any(event.inserted_at for event in self.rehearsal.events))

    @property
    def has_questions(self) -> bool:
        """Return whether the author must first decide about concurrent changes."""
        return bool(self.moved_figures or self.clashes)


class _Attempt(NamedTuple):
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    faults: Sequence[Fault] = ()


def try_form(ledger: Ledger, form: Form, uploads: Sequence[Upload] = ()) -> FormTrial:
    """Return what a form would record now, or everything that is wrong with it."""
    inputs = [*form.typed]
    if is_entry_replaced(ledger, form):
        return FormTrial(inputs, None, faults={"": ["việc này vừa được sửa hoặc đã bỏ"]})
    attempt = _attempt(ledger, form, inputs, uploads)
    if empty_seen_fields := _concurrency_faults(attempt, inputs, has_figure=False):
        inputs += _points_seen_at_opening(ledger, form, uploads, empty_seen_fields)
        attempt = _attempt(ledger, form, inputs, uploads)
    moved_figures = [
        MovedFigure(name, fault.says, fault.standing or "")
        for name, fault in _concurrency_faults(attempt, inputs, has_figure=True).items()
    ]
    if moved_figures:  # preview what would happen if the author goes on
        attempt = _attempt(ledger, form, with_figures_accepted(inputs, moved_figures), uploads)
    # A correction, or a late entry, goes by the points at its own place in the history. The author
    # of a late entry confirms them only beside typed points, which may be worked out from today's.
    if is_correction(inputs) or FormTrial(inputs, attempt.body, attempt.rehearsal).is_late:
        to_confirm = [
            figure
            for figure in moved_figures
            if not is_correction(inputs) and FormInput(inputs).value(f"{figure.row}points")
        ]
        inputs = [*with_figures_accepted(inputs, [f for f in moved_figures if f not in to_confirm])]
        moved_figures = to_confirm
    form_data = FormInput(with_files(inputs, uploads))  # a row may have a file and nothing else
    attempt_faults = _attribute_to_day(
        ledger, form, with_figures_accepted(inputs, moved_figures), uploads, attempt
    )
    faults = faults_by_field([(fault.path, fault.says) for fault in attempt_faults], form_data)
    faults = faults | _lost_input_faults(form, form_data)
    if not is_correction(inputs):
        faults |= unresolved_tie_fault(ledger, form, for_draft=False)
    if attempt.rehearsal and _council_changes_no_points(attempt.rehearsal):
        faults |= errors_for_idle_ticks(form_data)  # reprimands that are ticked without an amount
    day = None
    if attempt.body and not faults and not is_correction(inputs):
        day = explain_effective_date(ledger, form, attempt.body)
    clashes = [
        change for change in named_differences(ledger, form) if not change.difference.is_taken
    ]
    return FormTrial(inputs, attempt.body, attempt.rehearsal, faults, moved_figures, clashes, day)


def _points_seen_at_opening(
    ledger: Ledger, form: Form, uploads: Sequence[Upload], current_faults: Mapping[str, Fault]
) -> Typed:
    """Return values for empty `seen` fields: the points when the form was opened, else today's.

    A dry run reveals them, since its fault about an empty `seen` field has the ledger's value.
    """
    earlier_faults = {}
    if form.opened_position:
        inputs = [*form.typed]
        earlier_attempt = _attempt(ledger, form, inputs, uploads, until=form.opened_position)
        earlier_faults = _concurrency_faults(earlier_attempt, inputs, has_figure=False)
    return [
        (name, earlier_faults.get(name, fault).standing or "")
        for name, fault in current_faults.items()
    ]


def _council_changes_no_points(rehearsal: Rehearsal) -> bool:
    """Return whether the council determines scores here, and leaves all of them as they are."""
    decided_lines = [
        line
        for event in rehearsal.events
        if isinstance(event.facts, CouncilScoreDetermined)
        for line in event.facts.lines
    ]
    return bool(decided_lines) and all(line.before == line.after for line in decided_lines)


def _lost_input_faults(form: Form, form_data: FormInput) -> dict[str, list[str]]:
    """Return a fault for each typed value that would be lost because another button is ticked."""
    lost_fields = fields_of_unchosen_kinds(ACTIONS[form.act].body, form_data)
    says = "ô này không dùng cho cách đã chọn; hãy chọn lại, hoặc xóa điều đã ghi ở đây"
    return {name: [says] for name in lost_fields} | conflicting_motion_fault(form.typed)


def _attribute_to_day(
    ledger: Ledger, form: Form, inputs: Typed, uploads: Sequence[Upload], attempt: _Attempt
) -> Sequence[Fault]:
    """Return an attempt's faults, moving to the day field those that only a derived day causes.

    The day is derived from a session or document if none was typed. A fault counts as caused by it
    if a second attempt with today's date has no fault at that path.
    """
    if not (attempt.body and attempt.faults):
        return attempt.faults
    if is_correction(inputs) or _has_typed_day(inputs):
        return attempt.faults
    session_date = session_day(ledger, form.act, form.place, attempt.body)
    paper = paper_day(form.act, attempt.body)
    if (derived_day := session_date or (paper.day if paper else None)) is None:
        return attempt.faults
    attempt_today = _attempt(ledger, form, [*inputs, (DAY, viet_day(ledger.today()))], uploads)
    paths_wrong_today = {fault.path for fault in attempt_today.faults}
    preface = (  # «cannot be recorded on the date of the session, or of the document»
        f"không ghi được theo ngày của {'phiên họp' if session_date else 'văn bản'} "
        f"({viet_day(derived_day)}): "
    )
    return [
        fault if fault.path in paths_wrong_today else Fault(preface + fault.says, path=(DAY,))
        for fault in attempt.faults
    ]


def _has_typed_day(inputs: Typed) -> bool:
    return bool(FormInput(inputs).value(DAY).strip())


def body_from(
    form: Form, inputs: Typed, uploads: Sequence[Upload], wrong: WrongEntry | None = None
) -> BaseModel:
    """Build a command's request body from a form. Raises RequestValidationError if invalid."""
    model = ACTIONS[form.act].body
    all_inputs = with_files(inputs, uploads)
    form_data = FormInput(
        wrong.with_paper_details(all_inputs, form.place)
        if wrong
        else with_parsed_details(all_inputs)
    )
    values = body_of(model, form_data)
    values |= derived_batch_values(form.act, values)
    if sheet := SHEETS.get(form.act):  # a hand-made page may have fields that keep their spaces
        values |= {name: value for name, value in inputs if name in sheet.verbatim}
    body: BaseModel = model.model_validate(strict_json(model, json.dumps(values).encode()))
    return wrong.with_effective_day(form.act, body) if wrong else with_paper_day(form.act, body)


def whole_body(ledger: Ledger, form: Form, inputs: Typed, uploads: Sequence[Upload]) -> BaseModel:
    """Build a request body with derived values: a new code, the date, and blank criteria.

    Rows without points are omitted from a body, but a self-score must list every criterion, so
    its blank bonuses and penalties are added again. Ticked reprimands get their default amounts.
    """
    wrong = wrong_entry(ledger, inputs)  # None unless the form is a correction
    body = body_from(form, with_generated_code(ledger, form.act, inputs), uploads, wrong)
    # Without a typed date, a command made in a session takes effect on the day of that session.
    if not _has_typed_day(inputs) and (day := session_day(ledger, form.act, form.place, body)):
        day_so_far = dict(body)[DAY] or ledger.today()
        if day != day_so_far and not (wrong and wrong.has_own_day):
            body = body.model_copy(update={DAY: day})
    ledger_then = wrong.ledger_before if wrong else ledger
    if has_reprimand_checkboxes(FormInput(inputs)):
        choices = Choices(ledger_then, form.by, ACTIONS[form.act], form.place)
        day = None if wrong else dict(body)[DAY]
        return with_default_reprimand_amounts(body, choices.on_day(day))
    return _with_blank_criteria(ledger_then, form, body)


def _with_blank_criteria(ledger: Ledger, form: Form, body: BaseModel) -> BaseModel:
    """Add a line for each optional criterion that a self-score omits; leave other bodies alone."""
    lines = getattr(body, "lines", ())
    if not lines or not isinstance(lines[0], SelfScored):
        return body
    choices = Choices(ledger, form.by, ACTIONS[form.act], form.place)
    blank = []
    for unit in dict.fromkeys(getattr(line, "unit", None) for line in lines):
        scored_criteria = {line.criterion for line in lines if getattr(line, "unit", None) == unit}
        unit_field = {"unit": unit} if unit else {}  # on one unit's sheet, lines name no unit
        blank += [
            type(lines[0])(criterion=code, **unit_field)
            for code, leaf in choices.leaves_of(unit or form.place["unit"]).items()
            if leaf.may_be_blank and code not in scored_criteria
        ]
    return body.model_copy(update={"lines": (*lines, *blank)})


def with_files(inputs: Typed, uploads: Sequence[Upload]) -> Typed:
    """Return the inputs plus each upload's hash, and the citations that uploads fill in."""
    # An upload in `document.upload` becomes the value of `document.file`.
    hashes = [(f"{upload.field.removesuffix('upload')}file", upload.sha256) for upload in uploads]
    citing_uploads = uploads_filling_citations(inputs, uploads)
    citations = [(name, upload.citation) for name, upload in citing_uploads.items()]
    return [*inputs, *hashes, *citations]


def with_figures_accepted(inputs: Typed, moved_figures: Sequence[MovedFigure]) -> Typed:
    """Return the inputs with their `seen` fields set to the figures that the ledger has now."""
    current = {figure.name: figure.current_points for figure in moved_figures}
    return [
        *((name, value) for name, value in inputs if name not in current),
        *((name, points) for name, points in current.items() if points),
    ]


def without_rows_of(inputs: Typed, figures: Sequence[MovedFigure]) -> Typed:
    """Return the inputs without the rows that these moved figures are in."""
    rows = tuple(figure.row for figure in figures)
    return [(name, value) for name, value in inputs if not name.startswith(rows)]


def _attempt(
    ledger: Ledger,
    form: Form,
    inputs: Typed,
    uploads: Sequence[Upload],
    until: int | None = None,
) -> _Attempt:
    """Build the request body and dry-run it, now or at position `until`; collect any faults."""
    ledger = ledger.expecting(upload.sha256 for upload in uploads)
    try:
        body = whole_body(ledger, form, inputs, uploads)
    except RequestValidationError as error:
        return _Attempt(None, faults=_validation_faults(ledger, form, error))
    except (Refused, Unknown) as refusal:  # the form's subject is gone
        return _Attempt(None, faults=[Fault(refusal.says)])
    try:
        place = place_with_month_batch(ledger, form, body)
        rehearsal = rehearse(ledger, form.act, place, body, by=form.by, until=until)
        return _Attempt(body, rehearsal)
    except NoPreview:
        return _Attempt(body)
    except LedgerError as refusal:
        if isinstance(refusal, NotAllowed) and _is_for_nobody(ledger, form, body):
            # Say «left blank» at the field, since filling it in may give the author the right.
            return _Attempt(body, faults=[Fault("còn để trống", path=("on_behalf_of",))])
        return _Attempt(body, faults=refusal.errors or (Fault(refusal.says),))


def _validation_faults(ledger: Ledger, form: Form, error: RequestValidationError) -> list[Fault]:
    """Return a request's validation errors in Vietnamese, plus the faults of its readable part."""
    faults = []
    for detail in error.errors():
        path = detail["loc"][1:]  # without the leading "body"
        if detail["type"] == "missing":
            message = required_field_message(ACTIONS[form.act].body, path)
        else:
            message = in_vietnamese(detail)
        faults.append(Fault(message, path=tuple(path)))
    if isinstance(error, PartlyReadError):
        unread_paths = [fault.path for fault in faults]
        refusal = further_errors(ledger, form.act, form.place, error.body, unread_paths, by=form.by)
        faults += refusal.errors if refusal else ()
    return faults


def _is_for_nobody(ledger: Ledger, form: Form, body: BaseModel) -> bool:
    """Return whether `on_behalf_of` is empty although the author can only act for others."""
    choices = Choices(ledger, form.by, ACTIONS[form.act], form.place)
    return not dict(body).get("on_behalf_of") and choices.is_clerk_only


def _concurrency_faults(attempt: _Attempt, inputs: Typed, *, has_figure: bool) -> dict[str, Fault]:
    """Return the errors about `seen` fields that do not match the ledger, by field name.

    `has_figure` selects the fields with an outdated value if true, and the empty ones if false.
    """
    form_data = FormInput(inputs)
    seen_faults = {
        field_name_at(fault.path, form_data): fault
        for fault in attempt.faults
        if fault.standing is not None and fault.path and fault.path[-1] == SEEN
    }
    return {
        name: fault
        for name, fault in seen_faults.items()
        if bool(form_data.value(name)) is has_figure
    }
