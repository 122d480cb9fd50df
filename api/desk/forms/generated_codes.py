"""Generate the codes (identifiers) of new units, bodies and seasons, so nobody must invent them.

By default a form is prefilled with a «numbered» code, such as TT-01, which appears on documents. A
ledger that was set up in the browser (`started_by_page`) asks for none: when the form is checked,
the code is derived from the name, or for a season from its first year. The user can still type a
custom code in a «fold», a collapsed group of fields titled «Tự đặt mã» (set the code yourself).

`act` is a command's name, and `Typed` is a form's (field name, value) pairs.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from api.desk.disagreements.roll_form import typed_rows, with_free_member_codes
from ledger.acts.act import ACTIONS
from ledger.acts.organising.new_codes import CodeGenerator
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormField, FormInput, FormRow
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
"""The commands that register something under a code and a name."""
_OPEN_SEASON = "season.open"
_WITH_CODE = _NAMING | {_OPEN_SEASON}
_WITH_START_DATE = _NAMING | {"role.grant"}
_REORGANISING = frozenset({"body.reorganise", "unit.reorganise"})
"""The commands in which each row of the field `new` registers a unit or body."""
_CODE_REFERENCES = (".code", ".under", ".predecessor", ".successor", "continuing")
"""The endings of the names of a reorganisation's fields that can hold a new row's code."""
_HINT = "Bỏ trống thì sổ tự đặt mã. Viết liền, không dấu."


def with_proposed_defaults(
    ledger: Ledger, act: str, season: str, inputs: Typed, query: Mapping[str, str]
) -> Typed:
    """Return a new form's values without a numbered code, and with a default start date.

    A code or start date that the URL's `query` gives is left alone.
    """
    if act not in _WITH_START_DATE | _WITH_CODE or not started_by_page(ledger):
        return inputs
    inputs = [(name, value) for name, value in inputs if name != "code" or "code" in query]
    seasons = directory(ledger).seasons
    season_start = next((entry.starts_on for entry in seasons if entry.season == season), None)
    if "from_day" in query or act not in _WITH_START_DATE:
        return inputs
    return [*inputs, ("from_day", viet_day(season_start or first_entry_day(ledger)))]


def with_code_folded(
    ledger: Ledger, act: str, fields: Sequence[FormField]
) -> tuple[FormField, ...]:
    """Return a form's fields with the code field made optional, last, and collapsed."""
    if act not in _WITH_CODE or not started_by_page(ledger):
        return tuple(fields)
    code_fields = tuple(
        replace(field, required=False, hint=_HINT) for field in fields if field.name == "code"
    )
    others = (field for field in fields if field.name != "code")
    return (*others, FormField("own-code", "fold", "Tự đặt mã", parts=code_fields))


def with_row_codes_folded(
    ledger: Ledger, act: str, fields: Sequence[FormField], form_data: FormInput
) -> tuple[FormField, ...]:
    """Hide the numbered codes of a reorganisation's rows, and add a field for a custom code.

    The numbered codes stay in the form, because other rows use them to refer to a new row.
    """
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
    form_data = FormInput(inputs)
    all_prefixes = (f"new.{number}." for number in form_data.row_numbers("new"))
    prefixes = [prefix for prefix in all_prefixes if form_data.is_filled(prefix)]
    custom_codes = {prefix: form_data.value(f"{prefix}own_code").strip() for prefix in prefixes}
    generator = CodeGenerator(ledger, custom_codes.values())  # it avoids the custom codes
    final_codes = {}  # by numbered code
    for prefix in prefixes:
        final_code = custom_codes[prefix] or generator.code_for(form_data.value(f"{prefix}name"))
        if numbered_code := form_data.value(f"{prefix}code"):
            final_codes[numbered_code] = final_code
    return [
        (name, final_codes.get(value, value) if name.endswith(_CODE_REFERENCES) else value)
        for name, value in inputs
    ]


def with_generated_code(ledger: Ledger, act: str, inputs: Typed) -> Typed:
    """Return the inputs with a blank code derived from the name, or a season's start date.

    A reorganisation's numbered codes are replaced too. All this needs `started_by_page`.
    """
    if act in _REORGANISING and started_by_page(ledger):
        return _with_row_codes(ledger, inputs)
    values = dict(inputs)
    if act not in _WITH_CODE or values.get("code", "").strip() or not started_by_page(ledger):
        return inputs
    if act == _OPEN_SEASON:
        code = free_season_code(ledger, values.get("starts_on", ""))
    else:
        code = CodeGenerator(ledger).code_for(values.get("name", ""))
    return with_values(inputs, {"code": code})


def with_free_numbers(ledger: Ledger, form: Form) -> Form:
    """Return a form whose automatically assigned codes are replaced by ones that are still free.

    Another form may have been recorded under the same code since this one was opened.
    """
    action = ACTIONS[form.act]
    choices = Choices(ledger, form.by, action, form.place)
    records_new_meeting = action.offer.holds_meeting
    if records_new_meeting and any(typed_rows(FormInput(form.typed))):
        # A council's attendance list: both the meeting and any new members need codes.
        council = council_of(ledger, form.place["season"])
        place = {**form.place, "meeting": choices.new_code("meeting")}
        return form._replace(place=place, typed=with_free_member_codes(ledger, council, form.typed))
    if records_new_meeting and "meeting" not in action.parameters:  # its code is a form field
        meeting = dict(form.typed).get("meeting")
        # Renumber only if the council or another cluster has taken the code.
        if is_anothers_meeting(ledger, form.place["season"], meeting, form.place.get("cluster")):
            new_codes = {"meeting": choices.new_code("meeting")}
        else:
            new_codes = {}
    elif choices.has_automatic_code and action.offer.code_prefix:
        new_codes = {"code": choices.new_code(form.act)}
    else:
        return form
    return form._replace(typed=[(name, new_codes.get(name, value)) for name, value in form.typed])
