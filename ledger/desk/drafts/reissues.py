"""Update a draft's criterion codes when the criteria change while it is being typed.

If criterion 2.1 becomes 2.2, the points typed for it move along, and a remark says so. For
a self-score this happens when criteria are reissued (ban hành lại), or the unit moves to
another cluster. A scorecard keeps the criteria under which it was submitted, so a draft
about a scorecard is updated only when that is submitted again.
"""

from collections.abc import Iterator, Mapping
from datetime import datetime
from functools import cache

from ledger.acts.act import ACTIONS
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.criteria.titles import successors
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.desk.drafts.draft_rows import row_of
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.known_place import KnownPlace
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger

REMARK = "reissued"
"""The field that says what became of typed lines; it goes when a page that showed it is saved."""

_ABOUT = frozenset({"_", "unit", "criterion", "seen"})
"""The fields of a row that nobody types."""
_LAST_ISSUE = (
    "select coalesce(max(notification_id), 0) from ledger.events"
    " where originator_id ^@ %s or originator_id ^@ 'cluster/'"
    " or originator_id ^@ %s and topic = %s and originator_version > 1"
)


def last_issue(ledger: Ledger, act: str, place: Mapping[str, str]) -> int:
    """Return the position of the last event that may have changed a form's criteria, or 0."""
    if "season" not in place or not _names_criteria(act):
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
def _names_criteria(act: str) -> bool:
    """Return whether the form of an act has a field for a criterion, also in a row."""
    if act not in ACTIONS:
        return False
    schema = ACTIONS[act].body.model_json_schema()
    models = (schema, *schema.get("$defs", {}).values())
    return any("criterion" in model.get("properties", ()) for model in models)


def follow_criteria(
    ledger: Ledger,
    actor: Actor,
    act: str,
    place: Mapping[str, str],
    fields: Typed,
    *,
    opened: int,
    saved: datetime | None = None,
) -> Typed | None:
    """Return what was typed, on the present criteria; None if no code has changed its meaning.

    It was typed on the criteria up to the position `opened`, or up to `saved` if that is later.
    Rows keep their numbers.
    """

    def was_known(event: AnyRecorded) -> bool:
        return event.position <= opened or bool(saved and event.recorded_at <= saved)

    known_place = KnownPlace(ledger, actor, ACTIONS[act], place)
    values = dict(fields)
    units = {
        row: values.get(f"{row}unit") or values.get("unit") or known_place.unit_meant
        for row in dict.fromkeys(map(row_of, values))
        if values.get(f"{row}criterion")
    }
    reissues = {
        unit: (old_titles, new_titles, successors(old_titles, new_titles))
        for unit in {*units.values(), *known_place.units_meant}
        if (old_titles := known_place.titles(unit, was_known))
        and old_titles != (new_titles := known_place.titles(unit))
    }
    if not reissues:
        return None
    codes: dict[str, str | None] = {}
    remarks = []
    for row, unit in units.items():
        code = values[f"{row}criterion"]
        if unit not in reissues or code not in reissues[unit][0]:
            continue
        old_titles, new_titles, new_codes = reissues[unit]
        codes[row] = new_codes.get(code)
        unit_prefix = (
            ""
            if unit == known_place.unit_meant
            else f"{known_place.names_of_units.get(unit, unit)}: "
        )
        old_label = f"{unit_prefix}{code} «{old_titles[code][0]}»"
        typed_text = "; ".join(_typed_values(fields, row))
        if row and not typed_text:
            continue
        if code not in new_codes:
            remarks.append(
                f"{old_label} không còn phải chấm" + (row and f"; bản nháp đã ghi: {typed_text}")
            )
        elif new_codes[code] != code:
            remarks.append(f"{old_label} nay là {new_codes[code]}; nội dung đã ghi chuyển theo")
        elif old_titles[code][0] != new_titles[code][0]:
            remarks.append(
                f"{old_label} nay là «{new_titles[code][0]}»; hãy xem lại nội dung đã ghi"
            )
    return [*_with_new_codes(fields, codes), *((REMARK, says) for says in dict.fromkeys(remarks))]


def _typed_values(fields: Typed, row: str) -> Iterator[str]:
    for name, value in fields:
        if row_of(name) == row and value.strip() and name.rpartition(".")[2] not in _ABOUT:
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
