"""Generate codes for new units, bodies and seasons, if the ledger was set up in the browser.

Their forms then ask for no code. It is derived from the name when the form is checked, unless one
was typed; a season's code is the year in which it begins. Other ledgers keep their numbered codes,
which appear on documents.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from api.desk.disagreements.roll_form import typed_rows, with_free_members
from ledger.acts.act import ACTIONS
from ledger.acts.organising.new_codes import NewCodes
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import Filled, FormField, FormRow
from ledger.desk.forms.meetings import is_anothers_meeting
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.coming_season import free_season_code
from ledger.questions.organising.directory import council_of, directory, first_entry_day

_NAMING = frozenset({
    "body.register", "cluster.establish", "council.establish", "party-organisation.register",
    "unit.register",
})  # fmt: skip
"""The acts that register something under a code and a name."""
_OPENING = "season.open"
_CODED = _NAMING | {_OPENING}
_FOR_THE_SEASON = _NAMING | {"role.grant"}
_REORGANISING = frozenset({"body.reorganise", "unit.reorganise"})
"""The acts whose rows `new` each register something. On the form, other rows refer to such a row by
its numbered code, which nobody sees."""
_HINT = "Bỏ trống thì sổ tự đặt mã. Viết liền, không dấu."


def as_proposed(
    ledger: Ledger, act: str, season: str, inputs: Typed, query: Mapping[str, str]
) -> Typed:
    """Return a new form's values without a numbered code, and with a default start date."""
    if act not in _FOR_THE_SEASON | _CODED or not started_by_page(ledger):
        return inputs
    inputs = [(name, value) for name, value in inputs if name != "code" or name in query]
    first = next((s.starts_on for s in directory(ledger).seasons if s.season == season), None)
    if "from_day" in query or act == _OPENING:
        return inputs
    return [*inputs, ("from_day", viet_day(first or first_entry_day(ledger)))]


def with_code_folded(
    ledger: Ledger, act: str, fields: Sequence[FormField]
) -> tuple[FormField, ...]:
    """Return a form's fields with the code field made optional, last, and collapsed."""
    if act not in _CODED or not started_by_page(ledger):
        return tuple(fields)
    code = tuple(replace(f, required=False, hint=_HINT) for f in fields if f.name == "code")
    others = (field for field in fields if field.name != "code")
    return (*others, FormField("own-code", "fold", "Tự đặt mã", parts=code))


def with_row_codes_folded(
    ledger: Ledger, act: str, fields: Sequence[FormField], form_data: Filled
) -> tuple[FormField, ...]:
    """Hide the numbered codes of a reorganisation's rows, and add a field for a custom code."""
    if act not in _REORGANISING or not started_by_page(ledger):
        return tuple(fields)

    def fold_code(row: FormRow) -> FormRow:
        code = next(field for field in row.fields if field.name.endswith(".code"))
        name = f"new.{row.number}.own_code"
        own_code = replace(code, name=name, value=form_data.value(name), required=False, hint=_HINT)
        fold = FormField(f"{name}-fold", "fold", "Tự đặt mã", parts=(own_code,))
        others = (field for field in row.fields if field is not code)
        return row._replace(fields=(replace(code, kind="hidden", faults=()), *others, fold))

    return tuple(
        replace(field, rows=tuple(map(fold_code, field.rows))) if field.name == "new" else field
        for field in fields
    )


def _with_row_codes(ledger: Ledger, inputs: Typed) -> Typed:
    """Replace each numbered code in a reorganisation by the custom code, or a generated one."""
    form_data = Filled(inputs)
    rows = [f"new.{n}." for n in form_data.rows("new") if form_data.is_filled(f"new.{n}.")]
    own_codes = {row: form_data.value(f"{row}own_code").strip() for row in rows}
    codes = NewCodes(ledger, own_codes.values())
    final_codes = {
        form_data.value(f"{row}code"): own_codes[row] or codes.of(form_data.value(f"{row}name"))
        for row in rows
    }
    final_codes.pop("", None)
    code_suffixes = (".code", ".under", ".predecessor", ".successor", "continuing")
    return [
        (name, final_codes.get(value, value) if name.endswith(code_suffixes) else value)
        for name, value in inputs
    ]


def with_code(ledger: Ledger, act: str, inputs: Typed) -> Typed:
    """Return what was typed, with a code made from the name if it has none."""
    if act in _REORGANISING and started_by_page(ledger):
        return _with_row_codes(ledger, inputs)
    values = dict(inputs)
    if act not in _CODED or values.get("code", "").strip() or not started_by_page(ledger):
        return inputs
    if act == _OPENING:
        code = free_season_code(ledger, values.get("starts_on", ""))
    else:
        code = NewCodes(ledger).of(values.get("name", ""))
    return with_values(inputs, {"code": code})


def with_free_numbers(ledger: Ledger, form: Form) -> Form:
    """Return a form whose automatically assigned codes are replaced by ones that are still free."""
    action = ACTIONS[form.act]
    choices, offer = Choices(ledger, form.by, action, form.place), action.offer
    if offer.holds_meeting and any(typed_rows(Filled(form.typed))):  # a council's roll
        council = council_of(ledger, form.place["season"])
        place = {**form.place, "meeting": choices.new_code("meeting")}
        return form._replace(place=place, typed=with_free_members(ledger, council, form.typed))
    if offer.holds_meeting and "meeting" not in action.parameters:
        season, meeting = form.place["season"], dict(form.typed).get("meeting")
        is_anothers = is_anothers_meeting(ledger, season, meeting, form.place.get("cluster"))
        new = {"meeting": choices.new_code("meeting")} if is_anothers else {}
    elif choices.numbers_itself and offer.numbered:
        new = {"code": choices.new_code(form.act)}
    else:
        return form
    return form._replace(typed=[(name, new.get(name, value)) for name, value in form.typed])
