"""A draft follows its criteria when a code comes to mean another one.

For a self-score that happens when criteria are issued again (ban hành lại), or the unit moves to
another cluster. A card keeps the criteria under which it was sent, so a draft about a card follows
only when the card is sent again.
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
_LAST = (
    "select coalesce(max(notification_id), 0) from ledger.events"
    " where originator_id ^@ %s or originator_id ^@ 'cluster/'"
    " or originator_id ^@ %s and topic = %s and originator_version > 1"
)


def last_issue(ledger: Ledger, act: str, place: Mapping[str, str]) -> int:
    """Return the position of the last event that a form may have to follow, or 0."""
    if "season" not in place or not _names_criteria(act):
        return 0
    season = place["season"]
    given = (
        CriteriaSet.stream_prefix(season),
        Scorecard.stream_prefix(season),
        SelfScoreSubmitted.topic,
    )
    [(position,)] = ledger.rows(_LAST, given)
    return int(position)


@cache
def _names_criteria(act: str) -> bool:
    """Return whether the form of an act has a field for a criterion, also in a row."""
    if act not in ACTIONS:
        return False
    schema = ACTIONS[act].body.model_json_schema()
    models = (schema, *schema.get("$defs", {}).values())
    return any("criterion" in model.get("properties", ()) for model in models)


def followed(
    ledger: Ledger,
    actor: Actor,
    act: str,
    place: Mapping[str, str],
    typed: Typed,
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

    known = KnownPlace(ledger, actor, ACTIONS[act], place)
    values = dict(typed)
    units = {
        row: values.get(f"{row}unit") or values.get("unit") or known.unit_meant
        for row in dict.fromkeys(map(row_of, values))
        if values.get(f"{row}criterion")
    }
    changed = {
        unit: (then, now, successors(then, now))
        for unit in {*units.values(), *known.units_meant}
        if (then := known.titles(unit, was_known)) and then != (now := known.titles(unit))
    }
    if not changed:
        return None
    codes: dict[str, str | None] = {}
    remarks = []
    for row, unit in units.items():
        code = values[f"{row}criterion"]
        if unit not in changed or code not in changed[unit][0]:
            continue
        then, now, became = changed[unit]
        codes[row] = became.get(code)
        whose = "" if unit == known.unit_meant else f"{known.names_of_units.get(unit, unit)}: "
        was = f"{whose}{code} «{then[code][0]}»"
        written = "; ".join(_written(typed, row))
        if row and not written:
            continue
        if code not in became:
            remarks.append(f"{was} không còn phải chấm" + (row and f"; bản nháp đã ghi: {written}"))
        elif became[code] != code:
            remarks.append(f"{was} nay là {became[code]}; nội dung đã ghi chuyển theo")
        elif then[code][0] != now[code][0]:
            remarks.append(f"{was} nay là «{now[code][0]}»; hãy xem lại nội dung đã ghi")
    return [*_on(typed, codes), *((REMARK, says) for says in dict.fromkeys(remarks))]


def _written(typed: Typed, row: str) -> Iterator[str]:
    for name, value in typed:
        if row_of(name) == row and value.strip() and name.rpartition(".")[2] not in _ABOUT:
            yield value


def _on(typed: Typed, codes: Mapping[str, str | None]) -> Iterator[tuple[str, str]]:
    """Yield the fields with new codes. A row goes with its criterion; a slip asks for another."""
    for name, value in typed:
        row = row_of(name)
        if row not in codes:
            yield name, value
        elif name == f"{row}criterion":
            if code := codes[row]:
                yield name, code
        elif codes[row] or not row:
            yield name, value
