"""Update a draft's criterion codes when the criteria change while it is being typed.

If criterion 2.1 becomes 2.2, the points typed for it move along, and a remark says so. For
a self-score this happens when criteria are reissued (ban hành lại), or the unit moves to
another cluster. A scorecard keeps the criteria under which it was submitted, so a draft
about a scorecard is updated only when that is submitted again.
"""

from collections.abc import Callable, Iterator, Mapping
from functools import cache
from typing import NamedTuple

from ledger.acts.act import ACTIONS
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.criteria.titles import Titles, successor_codes
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.desk.drafts.draft_rows import row_of
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.form_context import FormContext
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger

REMARK = "reissued"
"""The field that says what became of typed lines; it goes when a page that showed it is saved."""

_PREFILLED_FIELDS = frozenset({"_", "unit", "criterion", "seen"})
"""The fields of a row that nobody types."""
_LAST_ISSUE = (
    "select coalesce(max(notification_id), 0) from ledger.events"
    " where originator_id ^@ %s or originator_id ^@ 'cluster/'"
    " or originator_id ^@ %s and topic = %s and originator_version > 1"
)


def last_criteria_change(ledger: Ledger, act: str, place: Mapping[str, str]) -> int:
    """Return the position of the last event that may have changed a form's criteria, or 0."""
    if "season" not in place or not has_field(act, "criterion"):
        return 0
    season = place["season"]
    parameters = (
        CriteriaSet.stream_prefix(season),
        Scorecard.stream_prefix(season),
        SelfScoreSubmitted.topic,
    )
    [(position,)] = ledger.rows(_LAST_ISSUE, parameters)
    return int(position)


@cache
def has_field(act: str, name: str) -> bool:
    """Return whether the form of an act has a field of this name, also in a row."""
    if act not in ACTIONS:
        return False
    schema = ACTIONS[act].body.model_json_schema()
    models = (schema, *schema.get("$defs", {}).values())
    return any(name in model.get("properties", ()) for model in models)


def follow_criteria(ledger: Ledger, form: Form) -> Typed | None:
    """Return a form's fields with the current criterion codes; None if no criteria changed.

    They were typed against the criteria as of its opening or, for a stored form, its last change.
    A row is a list item, such as the fields `lines.3.*`; rows keep their numbers.
    """
    if form.opened_position >= last_criteria_change(ledger, form.act, form.place):
        return None

    def was_known(event: AnyRecorded) -> bool:
        was_saved_later = bool(form.id) and event.recorded_at <= form.changed
        return event.position <= form.opened_position or was_saved_later

    fields = form.typed
    known_place = FormContext(ledger, form.by, ACTIONS[form.act], form.place)
    values = dict(fields)
    units = {
        row: values.get(f"{row}unit") or values.get("unit") or known_place.implied_unit
        for row in dict.fromkeys(map(row_of, values))
        if values.get(f"{row}criterion")
    }
    reissues = _reissues(known_place, {*units.values(), *known_place.implied_units}, was_known)
    if not reissues:
        return None
    codes: dict[str, str | None] = {}
    remarks = []
    for row, unit in units.items():
        code = values[f"{row}criterion"]
        reissue = reissues.get(unit)
        if reissue is None or code not in reissue.old_titles:
            continue
        codes[row] = reissue.new_codes.get(code)
        typed_text = "; ".join(_typed_values(fields, row))
        if row and not typed_text:
            continue
        if remark := reissue.remark(code, typed_text if row else ""):
            if unit != known_place.implied_unit:
                remark = f"{known_place.names_of_units.get(unit, unit)}: {remark}"
            remarks.append(remark)
    return [*_with_new_codes(fields, codes), *((REMARK, says) for says in dict.fromkeys(remarks))]


class _Reissue(NamedTuple):
    """A unit's criteria before and after a change, and the new code of each that remains."""

    old_titles: Titles
    new_titles: Titles
    new_codes: Mapping[str, str]

    def remark(self, code: str, typed_text: str) -> str:
        """Return what became of a criterion; empty if it kept its code and its name."""
        old_name = self.old_titles[code][0]
        label = f"{code} «{old_name}»"
        if code not in self.new_codes:
            lost_input = f"; bản nháp đã ghi: {typed_text}" if typed_text else ""
            return f"{label} không còn phải chấm{lost_input}"
        if self.new_codes[code] != code:
            return f"{label} nay là {self.new_codes[code]}; nội dung đã ghi chuyển theo"
        if (new_name := self.new_titles[code][0]) != old_name:
            return f"{label} nay là «{new_name}»; hãy xem lại nội dung đã ghi"
        return ""


def _reissues(
    known_place: FormContext, units: set[str], was_known: Callable[[AnyRecorded], bool]
) -> dict[str, _Reissue]:
    """Return by unit how its criteria have changed since the events that pass `was_known`."""
    reissues = {}
    for unit in units:
        if old_titles := known_place.titles(unit, was_known):
            new_titles = known_place.titles(unit)
            if new_titles != old_titles:
                new_codes = successor_codes(old_titles, new_titles)
                reissues[unit] = _Reissue(old_titles, new_titles, new_codes)
    return reissues


def _typed_values(fields: Typed, row: str) -> Iterator[str]:
    for name, value in fields:
        if (
            row_of(name) == row
            and value.strip()
            and name.rpartition(".")[2] not in _PREFILLED_FIELDS
        ):
            yield value


def _with_new_codes(fields: Typed, codes: Mapping[str, str | None]) -> Iterator[tuple[str, str]]:
    """Yield the fields with the new codes of their criteria.

    If a criterion is gone, its row is dropped; a form without rows only loses that one field.
    """
    for name, value in fields:
        row = row_of(name)
        if row not in codes:
            yield name, value
        elif name == f"{row}criterion":
            if code := codes[row]:
                yield name, code
        elif codes[row] or not row:
            yield name, value
