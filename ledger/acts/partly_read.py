"""Check the rest of a body that can only be read in part (đọc được một phần).

If an official writes «12a» on one line and too many points on another, both errors are reported
together. What cannot be read is left out, and the rest is checked without recording anything. Only
errors in completely read parts are reported, because others may be caused by what was left out.

If a field marked `JUDGES_OTHERS` is unreadable, or a required field is missing, the rules are not
checked. `tests/season/test_partly_read.py` finds a field that lacks this mark.
"""

from collections.abc import Mapping, Sequence
from functools import cache
from operator import eq
from typing import Any

from pydantic import BaseModel, ValidationError

from ledger.acts.act import ACTIONS, JUDGES_OTHERS
from ledger.acts.days import day_fields
from ledger.acts.judging import Sound, judging
from ledger.acts.needed import Needed
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor
from ledger.kernel.json_input import SLIPS, way_in
from ledger.kernel.refusals import Conflict, Fault, LedgerError, Moved, Path, Refused, Stale
from ledger.ledger import Ledger


def refused_besides(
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
    None if there are no further errors, or the author may not submit the command.
    """
    if len(unread) > SLIPS:
        return None
    model = ACTIONS[name].body
    body, left_out = _readable(model, raw_body, {_leaving_out(raw_body, way) for way in unread})
    if body is None or not bases(model).isdisjoint(way[0] for way in left_out):
        return _refuse_missing_fields(model, raw_body)
    try:
        put(judging(ledger), name, path, body, by=by)
    except (Refused, Conflict) as refusal:
        if isinstance(refusal, Stale | Moved):
            return None
        faults = [f._replace(path=_as_sent(f.path, left_out)) for f in refusal.errors]
        refusal.errors = tuple(f for f in faults if _is_sure(model, raw_body, f.path, left_out))
        return refusal if refusal.errors else None
    except Sound, LedgerError, ValidationError:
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
def bases(model: type[BaseModel]) -> frozenset[str | int]:
    """Return the fields on which other checks depend: those marked so, and every date."""
    marked_names = {
        name for name, field in model.model_fields.items() if JUDGES_OTHERS in field.metadata
    }
    return frozenset(
        marked_names | {day.path[0] for day in day_fields(model) if len(day.path) == 1}
    )


def _readable(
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
            invalid_paths = [_leaving_out(rest, e["loc"]) for e in error.errors(include_url=False)]
            left_out = left_out | {_as_sent(way, left_out) for way in invalid_paths}
    return None, left_out


def _leaving_out(raw_body: object, way: Path) -> Path:
    """Return what to leave out of a body because of a part that cannot be read.

    It is the element of the innermost list, or the field of the act, because the parts of one thing
    are checked against each other.

    >>> _leaving_out({"lines": [{"points": "12a"}]}, ("lines", 0, "points"))
    ('lines', 0)
    """
    existing_path = way_in(raw_body, way)
    last = max((n for n, step in enumerate(existing_path) if isinstance(step, int)), default=0)
    return existing_path[: last + 1]


def _without(raw_body: object, left_out: set[Path], way: Path = ()) -> object:
    """Return the part of a body at the path `way`, without what is left out."""
    if isinstance(raw_body, dict):
        parts = [(name, part, (*way, name)) for name, part in raw_body.items()]
        return {name: _without(part, left_out, w) for name, part, w in parts if w not in left_out}
    if isinstance(raw_body, list):
        elements = [(part, (*way, n)) for n, part in enumerate(raw_body)]
        return [_without(part, left_out, w) for part, w in elements if w not in left_out]
    return raw_body


def _as_sent(path: Path, left_out: set[Path]) -> Path:
    """Return the path to a part in the body as it was sent, which still has what was left out.

    >>> _as_sent(("lines", 1, "points"), {("lines", 0), ("lines", 2)})
    ('lines', 3, 'points')
    """
    way: Path = ()
    for step in path:
        sent_step = step
        if isinstance(sent_step, int):
            for omitted_index in sorted(
                omitted_path[-1]
                for omitted_path in left_out
                if omitted_path[:-1] == way and isinstance(omitted_path[-1], int)
            ):
                sent_step += (
                    omitted_index <= sent_step
                )  # Each dropped item before it shifts it by one.
        way = (*way, sent_step)
    return way


def _is_sure(model: type[BaseModel], raw_body: object, path: Path, left_out: set[Path]) -> bool:
    """Return whether the error at `path` holds, whatever the dropped parts were meant to say.

    That is so if its field was sent and parsed completely, or is always required. Errors about
    `on_behalf_of` and `represented` never count, because they depend on the other fields.
    """
    if not path or path[0] not in model.model_fields.keys() - {"on_behalf_of", "represented"}:
        return False
    if any(all(map(eq, path, omitted_path, strict=False)) for omitted_path in left_out):
        return False
    is_required = any(
        isinstance(mark, Needed) for mark in model.model_fields[str(path[0])].metadata
    )
    return is_required or way_in(raw_body, path) == path
