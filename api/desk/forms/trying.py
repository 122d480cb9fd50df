"""Validate a form and dry-run («rehearse») its command, without recording anything.

This includes optimistic concurrency control: a row's `seen` field holds the points (the
«figure») that its author saw. If the ledger now has other points there, the figure has
«moved», and the author must choose between going on and dropping that row.
"""

import json
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel

from api.bodies import PartlyReadError, strict_json
from api.desk.disagreements.ending_form import missing_order, two_motions
from api.desk.forms.made_codes import with_code
from api.desk.forms.sheets import SHEETS
from ledger.acts.act import ACTIONS
from ledger.acts.default_day import paper_day, session_day
from ledger.acts.partly_read import refused_besides
from ledger.acts.rehearsal import NotRehearsed, Rehearsal, rehearse
from ledger.aggregates.scorecard import CouncilScoreDetermined, SelfScored
from ledger.desk.correcting.wrong_entry import (
    WrongEntry,
    is_correction,
    is_entry_replaced,
    wrong_entry,
)
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.drafts.uploads import Upload
from ledger.desk.forms.batch_place import place_for
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import (
    DAY,
    DaySaid,
    batches_of,
    day_said,
    with_paper_day,
)
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.filled import body_of, left_empty, name_of, names_of_faults, of_other_kinds
from ledger.desk.forms.form_fields import Filled
from ledger.desk.forms.paper_lines import lines_read, with_details_read
from ledger.desk.forms.reprimand_fields import has_ticks, ticked_in_vain, with_whole_cuts
from ledger.kernel.json_input import in_vietnamese
from ledger.kernel.refusals import Fault, LedgerError, NotAllowed, Refused, Unknown
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger


class MovedFigure(NamedTuple):
    """Points that changed after the form was opened; `name` is the name of their `seen` field."""

    name: str
    says: str
    standing: str
    """The current points, formatted as the value of the `seen` field."""

    @property
    def row(self) -> str:
        """Return what the names of its row's fields begin with; "" if the form has no rows."""
        return self.name.removesuffix(SEEN)


class Tried(NamedTuple):
    """A form's request body, and either the events that it would record or its errors."""

    typed: Typed
    """What was typed, with the figures that its author saw."""
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    """The dry run; None if there are errors, or if the command cannot be dry-run."""
    faults: Mapping[str, Sequence[str]] = {}
    """By the name of the field; "" is the whole form."""
    moved: Sequence[MovedFigure] = ()
    """Concurrent changes that the author must confirm. The dry run assumes that they do."""
    day: DaySaid | None = None
    """The act's day and where it came from; None if there are faults, and for a correction."""


class _Attempt(NamedTuple):
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    faults: Sequence[Fault] = ()


def try_form(ledger: Ledger, form: Form, uploads: Sequence[Upload] = ()) -> Tried:
    """Return what a form would record now, or everything that is wrong with it."""
    inputs = [*form.typed]
    if is_entry_replaced(ledger, form):
        return Tried(inputs, None, faults={"": ["việc này vừa được sửa hoặc đã bỏ"]})
    attempt = _attempt(ledger, form, inputs, uploads)
    if unseen := _concurrency_faults(attempt, inputs, has_figure=False):
        earlier_faults = {}
        if form.opened:  # what did the author see when the form was opened?
            earlier_faults = _concurrency_faults(
                _attempt(ledger, form, inputs, uploads, until=form.opened), inputs, has_figure=False
            )
        inputs += [
            (name, earlier_faults.get(name, fault).standing or "") for name, fault in unseen.items()
        ]
        attempt = _attempt(ledger, form, inputs, uploads)
    moved_figures = [
        MovedFigure(name, fault.says, fault.standing or "")
        for name, fault in _concurrency_faults(attempt, inputs, has_figure=True).items()
    ]
    if moved_figures:
        attempt = _attempt(ledger, form, go_on(inputs, moved_figures), uploads)
    is_late = attempt.rehearsal and any(r.inserted_at for r in attempt.rehearsal.events)
    if is_correction(inputs) or is_late:  # its author sees the figures where the entry stands
        inputs, moved_figures = [*go_on(inputs, moved_figures)], []
    form_data = Filled(with_files(inputs, uploads))  # a row may have a file and nothing else
    wrong = _attribute_to_day(ledger, form, go_on(inputs, moved_figures), uploads, attempt)
    faults = names_of_faults([(f.path, f.says) for f in wrong], form_data)
    faults = faults | _conflicts(form, form_data)
    if not is_correction(inputs):
        faults |= missing_order(ledger, form, for_draft=False)
    facts = [r.facts for r in attempt.rehearsal.events] if attempt.rehearsal else []
    decided_lines = [
        line for fact in facts if isinstance(fact, CouncilScoreDetermined) for line in fact.lines
    ]
    if decided_lines and all(line.before == line.after for line in decided_lines):
        faults |= ticked_in_vain(form_data)
    is_new = not faults and not is_correction(inputs)
    day = day_said(ledger, form, attempt.body) if attempt.body and is_new else None
    return Tried(inputs, attempt.body, attempt.rehearsal, faults, moved_figures, day)


def _conflicts(form: Form, form_data: Filled) -> dict[str, list[str]]:
    """Return a fault for each typed value that would be lost because another button is ticked."""
    lost_fields = of_other_kinds(ACTIONS[form.act].body, form_data)
    says = "ô này không dùng cho cách đã chọn; hãy chọn lại, hoặc xóa điều đã ghi ở đây"
    return {name: [says] for name in lost_fields} | two_motions(form.typed)


def _attribute_to_day(
    ledger: Ledger, form: Form, inputs: Typed, uploads: Sequence[Upload], attempt: _Attempt
) -> Sequence[Fault]:
    """Return an attempt's faults, moving to the day field those that only a derived day causes.

    The day is derived from a session or document if none was typed. A fault counts as caused by it
    if a second attempt with today's date has no fault at that path.
    """
    if (
        not (attempt.body and attempt.faults)
        or is_correction(inputs)
        or Filled(inputs).value(DAY).strip()
    ):
        return attempt.faults
    session_date = session_day(ledger, form.act, form.place, attempt.body)
    paper = paper_day(form.act, attempt.body)
    if (derived_day := session_date or (paper.day if paper else None)) is None:
        return attempt.faults
    today = _attempt(ledger, form, [*inputs, (DAY, viet_day(ledger.today()))], uploads)
    anyway = {fault.path for fault in today.faults}
    says = (
        f"không ghi được theo ngày của {'phiên họp' if session_date else 'văn bản'} "
        f"({viet_day(derived_day)}): "
    )
    return [
        fault if fault.path in anyway else Fault(says + fault.says, path=(DAY,))
        for fault in attempt.faults
    ]


def body_from(
    form: Form, inputs: Typed, uploads: Sequence[Upload], wrong: WrongEntry | None = None
) -> BaseModel:
    """Build a command's request body from a form. Raises RequestValidationError if invalid."""
    model = ACTIONS[form.act].body
    all_inputs = with_files(inputs, uploads)
    form_data = Filled(
        wrong.with_paper_details(all_inputs, form.place) if wrong else with_details_read(all_inputs)
    )
    values = body_of(model, form_data)
    values |= batches_of(form.act, values)
    if sheet := SHEETS.get(form.act):
        values |= {name: value for name, value in inputs if name in sheet.verbatim}
    body: BaseModel = model.model_validate(strict_json(model, json.dumps(values).encode()))
    return wrong.with_effective_day(form.act, body) if wrong else with_paper_day(form.act, body)


def whole_body(ledger: Ledger, form: Form, inputs: Typed, uploads: Sequence[Upload]) -> BaseModel:
    """Build a request body with derived values: a new code, the date, and blank criteria.

    Rows without points are omitted from a body, but a self-score must list every criterion, so
    its blank bonuses and penalties are added again.
    """
    wrong = wrong_entry(ledger, inputs)
    body = body_from(form, with_code(ledger, form.act, inputs), uploads, wrong)
    has_day = Filled(inputs).value(DAY).strip()
    session_date = None if has_day else session_day(ledger, form.act, form.place, body)
    if (
        session_date
        and session_date != (dict(body)[DAY] or ledger.today())
        and not (wrong and wrong.has_own_day)
    ):
        body = body.model_copy(update={DAY: session_date})
    ledger_then = wrong.before if wrong else ledger
    if has_ticks(Filled(inputs)):
        return with_whole_cuts(body, Choices(ledger_then, form.by, ACTIONS[form.act], form.place))
    lines = getattr(body, "lines", ())
    if not lines or not isinstance(lines[0], SelfScored):
        return body
    choices = Choices(ledger_then, form.by, ACTIONS[form.act], form.place)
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
    """Return what was typed with the files of a form, as the fields that name them."""
    file_fields = ((f"{u.field.removesuffix('upload')}file", u.sha256) for u in uploads)
    return [
        *inputs,
        *file_fields,
        *((name, u.line) for name, u in lines_read(inputs, uploads).items()),
    ]


def go_on(inputs: Typed, moved_figures: Sequence[MovedFigure]) -> Typed:
    """Return the inputs with their `seen` fields set to the figures that the ledger has now."""
    current = {figure.name: figure.standing for figure in moved_figures}
    return [
        *((n, v) for n, v in inputs if n not in current),
        *((n, v) for n, v in current.items() if v),
    ]


def without(inputs: Typed, figures: Sequence[MovedFigure]) -> Typed:
    """Return what was typed without the rows of some figures."""
    rows = tuple(figure.row for figure in figures)
    return [(n, v) for n, v in inputs if not n.startswith(rows)]


def _attempt(
    ledger: Ledger,
    form: Form,
    inputs: Typed,
    uploads: Sequence[Upload],
    until: int | None = None,
) -> _Attempt:
    """Return what some typed text would record, now or at an earlier position."""
    ledger = ledger.expecting(upload.sha256 for upload in uploads)
    try:
        body = whole_body(ledger, form, inputs, uploads)
    except RequestValidationError as error:
        faults = [
            Fault(
                left_empty(ACTIONS[form.act].body, detail["loc"][1:])
                if detail["type"] == "missing"
                else in_vietnamese(detail),
                path=tuple(detail["loc"][1:]),
            )
            for detail in error.errors()
        ]
        if isinstance(error, PartlyReadError):
            unread = [fault.path for fault in faults]
            besides = refused_besides(ledger, form.act, form.place, error.body, unread, by=form.by)
            faults += besides.errors if besides else ()
        return _Attempt(None, faults=faults)
    except (Refused, Unknown) as refusal:  # the form's subject is gone
        return _Attempt(None, faults=[Fault(refusal.says)])
    try:
        place = place_for(ledger, form, body)
        rehearsal = rehearse(ledger, form.act, place, body, by=form.by, until=until)
        return _Attempt(body, rehearsal)
    except NotRehearsed:
        return _Attempt(body)
    except LedgerError as answer:
        if isinstance(answer, NotAllowed) and _is_for_nobody(ledger, form, body):
            return _Attempt(body, faults=[Fault("còn để trống", path=("on_behalf_of",))])
        return _Attempt(body, faults=answer.errors or (Fault(answer.says),))


def _is_for_nobody(ledger: Ledger, form: Form, body: BaseModel) -> bool:
    """Return whether `on_behalf_of` is empty although the author can only act for others."""
    choices = Choices(ledger, form.by, ACTIONS[form.act], form.place)
    return not dict(body).get("on_behalf_of") and choices.only_enters


def _concurrency_faults(attempt: _Attempt, inputs: Typed, *, has_figure: bool) -> dict[str, Fault]:
    """Return the errors about `seen` fields that do not match the ledger, by field name.

    `has_figure` selects the fields with an outdated value if true, and the empty ones if false.
    """
    form_data = Filled(inputs)
    seen_faults = {
        name_of(fault.path, form_data): fault
        for fault in attempt.faults
        if fault.standing is not None and fault.path and fault.path[-1] == SEEN
    }
    return {
        name: fault
        for name, fault in seen_faults.items()
        if bool(form_data.value(name)) is has_figure
    }
