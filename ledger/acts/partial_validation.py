"""Check the rest of a body that can only be read in part (đọc được một phần).

If an official writes «12a» on one line and too many points on another, both errors are reported
together. What cannot be read is left out, and the rest is checked without recording anything. Only
errors in completely read parts are reported, because others may be caused by what was left out.

If a field marked `JUDGES_OTHERS` is unreadable, or a required field is missing, the rules are not
checked. `tests/season/test_partly_read.py` finds a field that lacks this mark.
"""

from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any

from pydantic import BaseModel, ValidationError

from ledger.acts.act import ACTIONS, JUDGES_OTHERS
from ledger.acts.days import day_fields
from ledger.acts.dry_runs import ValidationPassed, validating_ledger
from ledger.acts.required_fields import Needed
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor
from ledger.kernel.json_input import MAX_ERRORS_FOR_STRICT_PASS, way_in
from ledger.kernel.refusals import Conflict, Fault, LedgerError, Path, Refused, Stale, StreamChanged
from ledger.ledger import Ledger


def further_errors(
    ledger: Ledger,
    name: str,
    path: Mapping[str, Any],
    raw_body: object,
    unread: Sequence[Path],
    *,
    by: Actor,
) -> Refused | Conflict | None:
    """Return the further errors in a request whose fields at the paths `unread` failed to parse.

    If too little is left to check the rules, only omitted required fields are reported. Return
    None if there are no further errors, `unread` is too long, or the command fails for another
    reason than its fields, such as a missing right.
    """
    if len(unread) > MAX_ERRORS_FOR_STRICT_PASS:
        return None
    model = ACTIONS[name].body
    body, left_out = _parse_readable_part(
        model, raw_body, {_path_to_drop(raw_body, field_path) for field_path in unread}
    )
    if body is None or not prerequisite_fields(model).isdisjoint(
        field_path[0] for field_path in left_out
    ):
        return _refuse_missing_fields(model, raw_body)
    try:
        put(validating_ledger(ledger), name, path, body, by=by)
    except (Refused, Conflict) as refusal:
        if isinstance(refusal, Stale | StreamChanged):
            return None
        faults = [
            fault._replace(path=_original_path(fault.path, left_out)) for fault in refusal.errors
        ]
        refusal.errors = tuple(
            fault for fault in faults if _is_reliable_error(model, raw_body, fault.path, left_out)
        )
        return refusal if refusal.errors else None
    except ValidationPassed, LedgerError, ValidationError:
        return None
    raise AssertionError("judging records nothing")


def _refuse_missing_fields(model: type[BaseModel], raw_body: object) -> Refused | None:
    """Return a refusal that names each omitted field without which the act is always refused."""
    if not isinstance(raw_body, dict):
        return None
    faults = [
        Fault(mark.says, path=(name,), code=mark.code)
        for name, field in model.model_fields.items()
        for mark in field.metadata
        if isinstance(mark, Needed) and raw_body.get(name) is None
    ]
    if not faults:
        return None
    refusal = Refused(faults[0].says)
    refusal.tell(faults)
    return refusal


@cache
def prerequisite_fields(model: type[BaseModel]) -> frozenset[str | int]:
    """Return the fields that other checks need: top-level dates and `JUDGES_OTHERS` fields."""
    marked_names = {
        name for name, field in model.model_fields.items() if JUDGES_OTHERS in field.metadata
    }
    return frozenset(
        marked_names | {day.path[0] for day in day_fields(model) if len(day.path) == 1}
    )


def _parse_readable_part(
    model: type[BaseModel], sent: object, left_out: set[Path]
) -> tuple[BaseModel | None, set[Path]]:
    """Parse a body without the paths `left_out`; return it, and all paths that had to be dropped.

    Dropping a required field drops the object that contains it. The body is None if nothing is
    left.
    """
    while () not in left_out:
        rest = _without(sent, left_out)
        try:
            return model.model_validate(rest), left_out
        except ValidationError as error:
            invalid_paths = [_path_to_drop(rest, e["loc"]) for e in error.errors(include_url=False)]
            left_out = left_out | {_original_path(path, left_out) for path in invalid_paths}
    return None, left_out


def _path_to_drop(raw_body: object, error_path: Path) -> Path:
    """Return what to leave out of a body because of a part that cannot be read.

    That is the whole element of the innermost list on the path, or else the whole top-level field,
    because the parts of one value are checked against each other.

    >>> _path_to_drop({"lines": [{"points": "12a"}]}, ("lines", 0, "points"))
    ('lines', 0)
    """
    existing_path = way_in(raw_body, error_path)
    last = max((n for n, step in enumerate(existing_path) if isinstance(step, int)), default=0)
    return existing_path[: last + 1]


def _without(raw_body: object, left_out: set[Path], path: Path = ()) -> object:
    """Return the part of a body at the path `path`, without what is left out."""
    if isinstance(raw_body, dict):
        parts = [(name, part, (*path, name)) for name, part in raw_body.items()]
        return {name: _without(part, left_out, w) for name, part, w in parts if w not in left_out}
    if isinstance(raw_body, list):
        elements = [(part, (*path, n)) for n, part in enumerate(raw_body)]
        return [_without(part, left_out, w) for part, w in elements if w not in left_out]
    return raw_body


def _original_path(path: Path, left_out: set[Path]) -> Path:
    """Return the path to a part in the body as it was sent, which still has what was left out.

    >>> _original_path(("lines", 1, "points"), {("lines", 0), ("lines", 2)})
    ('lines', 3, 'points')
    """
    sent_path: Path = ()
    for step in path:
        sent_step = step
        if isinstance(sent_step, int):
            dropped_siblings = (other[-1] for other in left_out if other[:-1] == sent_path)
            for dropped_index in sorted(key for key in dropped_siblings if isinstance(key, int)):
                if dropped_index <= sent_step:  # each dropped item before it shifts it by one
                    sent_step += 1
        sent_path = (*sent_path, sent_step)
    return sent_path


def _is_reliable_error(
    model: type[BaseModel], raw_body: object, path: Path, left_out: set[Path]
) -> bool:
    """Return whether the error at `path` holds, whatever the dropped parts were meant to say.

    That is so if its field was sent and parsed completely, or is always required. Errors about
    `on_behalf_of` and `represented` never count, because they depend on the other fields.
    """
    if not path or path[0] not in model.model_fields.keys() - {"on_behalf_of", "represented"}:
        return False
    if any(path[: len(other)] == other[: len(path)] for other in left_out):
        return False  # it lies inside a dropped part, or contains one
    is_required = any(
        isinstance(mark, Needed) for mark in model.model_fields[str(path[0])].metadata
    )
    return is_required or way_in(raw_body, path) == path
