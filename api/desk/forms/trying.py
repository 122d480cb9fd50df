"""Try a form: read what was typed, and rehearse the act without recording anything."""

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
    """A figure that changed since the form was opened; `name` is that of its field `seen`."""

    name: str
    says: str
    standing: str
    """The figure now, as the field has it."""

    @property
    def row(self) -> str:
        """Return what the names of its row's fields begin with; "" if the form has no rows."""
        return self.name.removesuffix(SEEN)


class Tried(NamedTuple):
    """The body that a form makes, and either what it would record or what is wrong with it."""

    typed: Typed
    """What was typed, with the figures that its author saw."""
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    """None also if the act records in a way of its own, so that nothing can be shown beforehand."""
    faults: Mapping[str, Sequence[str]] = {}
    """By the name of the field; "" is the whole form."""
    moved: Sequence[MovedFigure] = ()
    """What the author must decide about first. The rehearsal goes on from the new figures."""
    day: DaySaid | None = None
    """The act's day and where it came from; None if there are faults, and for a correction."""


class _Attempt(NamedTuple):
    body: BaseModel | None
    rehearsal: Rehearsal | None = None
    faults: Sequence[Fault] = ()


def tried(ledger: Ledger, form: Form, uploads: Sequence[Upload] = ()) -> Tried:
    """Return what a form would record now, or everything that is wrong with it."""
    typed = [*form.typed]
    if is_entry_replaced(ledger, form):
        return Tried(typed, None, faults={"": ["việc này vừa được sửa hoặc đã bỏ"]})
    found = _attempt(ledger, form, typed, uploads)
    if unseen := _seen_in(found, typed, given=False):
        then = {}
        if form.opened:  # what did the author see when the form was opened?
            then = _seen_in(
                _attempt(ledger, form, typed, uploads, until=form.opened), typed, given=False
            )
        typed += [(name, then.get(name, fault).standing or "") for name, fault in unseen.items()]
        found = _attempt(ledger, form, typed, uploads)
    moved = [
        MovedFigure(name, fault.says, fault.standing or "")
        for name, fault in _seen_in(found, typed, given=True).items()
    ]
    if moved:
        found = _attempt(ledger, form, go_on(typed, moved), uploads)
    is_late = found.rehearsal and any(r.inserted_at for r in found.rehearsal.events)
    if is_correction(typed) or is_late:  # its author sees the figures where the entry stands
        typed, moved = [*go_on(typed, moved)], []
    filled = Filled(with_files(typed, uploads))  # a row may have a file and nothing else
    wrong = _at_the_day(ledger, form, go_on(typed, moved), uploads, found)
    faults = names_of_faults([(f.path, f.says) for f in wrong], filled) | _conflicts(form, filled)
    if not is_correction(typed):
        faults |= missing_order(ledger, form, for_draft=False)
    facts = [r.facts for r in found.rehearsal.events] if found.rehearsal else []
    decided = [line for e in facts if isinstance(e, CouncilScoreDetermined) for line in e.lines]
    if decided and all(line.before == line.after for line in decided):
        faults |= ticked_in_vain(filled)
    is_new = not faults and not is_correction(typed)
    day = day_said(ledger, form, found.body) if found.body and is_new else None
    return Tried(typed, found.body, found.rehearsal, faults, moved, day)


def _conflicts(form: Form, filled: Filled) -> dict[str, list[str]]:
    """Return a fault for each typed value that would be lost because another button is ticked."""
    lost = of_other_kinds(ACTIONS[form.act].body, filled)
    says = "ô này không dùng cho cách đã chọn; hãy chọn lại, hoặc xóa điều đã ghi ở đây"
    return {name: [says] for name in lost} | two_motions(form.typed)


def _at_the_day(
    ledger: Ledger, form: Form, typed: Typed, uploads: Sequence[Upload], found: _Attempt
) -> Sequence[Fault]:
    """Return the faults of an attempt; those that only a derived day causes are at the day."""
    if (
        not (found.body and found.faults)
        or is_correction(typed)
        or Filled(typed).value(DAY).strip()
    ):
        return found.faults
    held = session_day(ledger, form.act, form.place, found.body)
    paper = paper_day(form.act, found.body)
    if (taken := held or (paper.day if paper else None)) is None:
        return found.faults
    today = _attempt(ledger, form, [*typed, (DAY, viet_day(ledger.today()))], uploads)
    anyway = {fault.path for fault in today.faults}
    says = (
        f"không ghi được theo ngày của {'phiên họp' if held else 'văn bản'} ({viet_day(taken)}): "
    )
    return [
        fault if fault.path in anyway else Fault(says + fault.says, path=(DAY,))
        for fault in found.faults
    ]


def body_from(
    form: Form, typed: Typed, uploads: Sequence[Upload], wrong: WrongEntry | None = None
) -> BaseModel:
    """Return the body that a form makes. RequestValidationError: some of it cannot be read."""
    model = ACTIONS[form.act].body
    sent = with_files(typed, uploads)
    filled = Filled(wrong.completed(sent, form.place) if wrong else with_details_read(sent))
    given = body_of(model, filled)
    given |= batches_of(form.act, given)
    if sheet := SHEETS.get(form.act):
        given |= {name: value for name, value in typed if name in sheet.verbatim}
    body: BaseModel = model.model_validate(strict_json(model, json.dumps(given).encode()))
    return wrong.dated(form.act, body) if wrong else with_paper_day(form.act, body)


def whole_body(ledger: Ledger, form: Form, typed: Typed, uploads: Sequence[Upload]) -> BaseModel:
    """Return a form's body with what the ledger adds: a new code, and blank bonuses and penalties.

    A row without a figure is left out of a body, while a self-score names every criterion.
    """
    wrong = wrong_entry(ledger, typed)
    body = body_from(form, with_code(ledger, form.act, typed), uploads, wrong)
    has_day = Filled(typed).value(DAY).strip()
    held = None if has_day else session_day(ledger, form.act, form.place, body)
    if held and held != (dict(body)[DAY] or ledger.today()) and not (wrong and wrong.has_own_day):
        body = body.model_copy(update={DAY: held})
    then = wrong.before if wrong else ledger
    if has_ticks(Filled(typed)):
        return with_whole_cuts(body, Choices(then, form.by, ACTIONS[form.act], form.place))
    lines = getattr(body, "lines", ())
    if not lines or not isinstance(lines[0], SelfScored):
        return body
    choices = Choices(then, form.by, ACTIONS[form.act], form.place)
    blank = []
    for unit in dict.fromkeys(getattr(line, "unit", None) for line in lines):
        given = {line.criterion for line in lines if getattr(line, "unit", None) == unit}
        whose = {"unit": unit} if unit else {}  # on one unit's sheet, lines name no unit
        blank += [
            type(lines[0])(criterion=code, **whose)
            for code, leaf in choices.leaves_of(unit or form.place["unit"]).items()
            if leaf.may_be_blank and code not in given
        ]
    return body.model_copy(update={"lines": (*lines, *blank)})


def with_files(typed: Typed, uploads: Sequence[Upload]) -> Typed:
    """Return what was typed with the files of a form, as the fields that name them."""
    named = ((f"{u.field.removesuffix('upload')}file", u.sha256) for u in uploads)
    return [*typed, *named, *((name, u.line) for name, u in lines_read(typed, uploads).items())]


def go_on(typed: Typed, moved: Sequence[MovedFigure]) -> Typed:
    """Return what was typed, from the figures as they are now."""
    now = {one.name: one.standing for one in moved}
    return [*((n, v) for n, v in typed if n not in now), *((n, v) for n, v in now.items() if v)]


def without(typed: Typed, dropped: Sequence[MovedFigure]) -> Typed:
    """Return what was typed without the rows of some figures."""
    rows = tuple(one.row for one in dropped)
    return [(n, v) for n, v in typed if not n.startswith(rows)]


def _attempt(
    ledger: Ledger,
    form: Form,
    typed: Typed,
    uploads: Sequence[Upload],
    until: int | None = None,
) -> _Attempt:
    """Return what some typed text would record, now or at an earlier position."""
    ledger = ledger.expecting(one.sha256 for one in uploads)
    try:
        body = whole_body(ledger, form, typed, uploads)
    except RequestValidationError as error:
        faults = [
            Fault(
                left_empty(ACTIONS[form.act].body, d["loc"][1:])
                if d["type"] == "missing"
                else in_vietnamese(d),
                path=tuple(d["loc"][1:]),
            )
            for d in error.errors()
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
        seen = rehearse(ledger, form.act, place, body, by=form.by, until=until)
        return _Attempt(body, seen)
    except NotRehearsed:
        return _Attempt(body)
    except LedgerError as answer:
        if isinstance(answer, NotAllowed) and _is_for_nobody(ledger, form, body):
            return _Attempt(body, faults=[Fault("còn để trống", path=("on_behalf_of",))])
        return _Attempt(body, faults=answer.errors or (Fault(answer.says),))


def _is_for_nobody(ledger: Ledger, form: Form, body: BaseModel) -> bool:
    """Return whether a form names no body, although its author can only enter the act for one."""
    choices = Choices(ledger, form.by, ACTIONS[form.act], form.place)
    return not dict(body).get("on_behalf_of") and choices.only_enters


def _seen_in(found: _Attempt, typed: Typed, *, given: bool) -> dict[str, Fault]:
    """Return the faults about figures that the author did not see, by the name of the field.

    `given`: the form has a figure there, and it is not the one in the ledger any more.
    """
    filled = Filled(typed)
    about = {
        name_of(fault.path, filled): fault
        for fault in found.faults
        if fault.standing is not None and fault.path and fault.path[-1] == SEEN
    }
    return {name: fault for name, fault in about.items() if bool(filled.value(name)) is given}
