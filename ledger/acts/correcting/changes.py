"""Describe in Vietnamese what a correction changed, such as «8 thành 8,5» (8 became 8.5).

The description is stored for ever, so for an erasable text it gives only the field's label.
"""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from itertools import zip_longest
from typing import Any, cast

from pydantic import BaseModel

from ledger.acts.correcting.replaying import differing_fields
from ledger.aggregates.award.wording import EventOnAwards
from ledger.aggregates.reprimand import ReprimandDocument
from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, Event, viet_stream
from ledger.kernel.fields import EVENT, STREAM, caption_of, fields_with
from ledger.kernel.values import DocumentRef, viet, viet_day, viet_whole

_DERIVED_FIELDS = frozenset(
    {
        "before",
        "figure",
        "total",
        "computed",
        "conflict",
        "wording",
        "short_of",
        "proposed",
        "noted_papers",
    }
)
"""Fields that the ledger derives from the typed ones, so their changes are not reported."""
_AMOUNT_FIELDS = frozenset({"after", "amount", "included"})


def describe_changes(wrong: AnyRecorded | None, right: AnyRecorded) -> tuple[str, ...]:
    """Return Vietnamese phrases for how a corrected event differs from the one it replaces.

    `wrong` is None if the earlier entry omitted the event.
    """
    if wrong is None:
        return ("ghi thêm, vì lần ghi trước bỏ sót",)
    phrases = []
    if wrong.stream != right.stream:
        phrases.append(f"trước ghi nhầm vào {viet_stream(wrong.stream)}")
    elif wrong.entered_for != right.entered_for:
        old_author, new_author = (
            f"ghi thay {event.entered_for}" if event.entered_for else "tự ghi"
            for event in (wrong, right)
        )
        phrases.append(f"{old_author} thành {new_author}")
    names = differing_fields(wrong.facts, right.facts)
    old, new = _describe_amount(wrong.facts), _describe_amount(right.facts)
    if old and new and old != new and _AMOUNT_FIELDS.intersection(names):
        phrases.append(f"{old} thành {new}")
        names = [name for name in names if name not in _AMOUNT_FIELDS]
    for name in names:
        phrases += _field_changes(wrong.facts, right.facts, name)
    days = f"{viet_day(wrong.on)} thành {viet_day(right.on)}"
    if wrong.on != right.on and not any(phrase.endswith(days) for phrase in phrases):
        phrases.append(f"ngày {days}")
    phrases += _document_changes(wrong.source, right.source)
    return tuple(dict.fromkeys(phrases))


def without_files[T](value: T) -> T:
    """Return an event, or a part of one, in which no document has a stored copy."""
    if isinstance(value, DocumentRef):
        return value.model_copy(update={"file": None})
    if isinstance(value, BaseModel):
        return value.model_copy(update={name: without_files(part) for name, part in value})
    if isinstance(value, tuple) and type(value) is tuple:
        return cast("T", tuple(without_files(part) for part in value))
    return value


def _describe_amount(facts: BaseModel) -> str:
    """Describe in Vietnamese the points deducted or restored for a reprimand; else return ""."""
    if isinstance(facts, ReprimandReversed):
        return f"trả lại {viet_whole(facts.after - facts.before)}"
    if (
        not isinstance(facts, ReprimandApplied)
        or facts.intended_deduction is None
        or facts.intended_deduction < 0
    ):
        return ""
    size = viet_whole(facts.intended_deduction)
    return f"đã trừ {size} từ trước" if facts.included else f"trừ {size}"


def _field_changes(wrong: BaseModel, right: BaseModel, name: str) -> Iterator[str]:
    """Yield Vietnamese phrases for how one field differs between two records."""
    model = type(right)
    before, after = getattr(wrong, name), getattr(right, name)
    if before == after or name in _DERIVED_FIELDS:
        return
    words = caption_of(model.model_fields[name])
    label = words.label[:1].lower() + words.label[1:] if words else "nội dung"
    old_cells = before if isinstance(before, tuple) else (before,)
    new_cells = after if isinstance(after, tuple) else (after,)
    rows = [*zip_longest(old_cells, new_cells)]
    if name == "assumed" and isinstance(wrong, Event) and isinstance(right, Event):
        yield from (
            f"nay có ghi {detail}"
            for detail in wrong.assumed_labels
            if detail not in right.assumed_labels
        )
        yield from (
            f"không còn ghi {detail}"
            for detail in right.assumed_labels
            if detail not in wrong.assumed_labels
        )
    elif name in (*getattr(right, "erasable", ()), *fields_with(model, EVENT)):
        yield label
    elif any(isinstance(cell, BaseModel) for cell in rows[0]):
        for old, new in _pair_by_code(before, after) or rows:
            yield from _row_changes(old, new, label)
    elif name == "level" and isinstance(right, EventOnAwards) and before and after:
        yield f"{right.display_names.award(before)} thành {right.display_names.award(after)}"
    elif isinstance(after, bool):
        yield (
            f"«{label}»: {_format_value(before, model, name)} "
            f"thành {_format_value(after, model, name)}"
        )
    else:
        both = " thành ".join(_format_value(side, model, name) for side in (before, after))
        yield both if name in {"after", "points"} else f"{label} {both}"


def _pair_by_code(before: Any, after: Any) -> list[tuple[Any, Any]]:  # noqa: ANN401 — any field
    """Pair the old and new reprimands of a batch by code; empty for any other field."""
    are_tuples = type(before) is tuple and type(after) is tuple
    if not (are_tuples and isinstance((*before, *after)[0], ReprimandDocument)):
        return []
    old, new = ({reprimand.code: reprimand for reprimand in rows} for rows in (before, after))
    return [(old.get(code), new.get(code)) for code in old | new]


def _row_changes(old: Any, new: Any, label: str) -> Iterator[str]:  # noqa: ANN401 — a record or None
    """Yield Vietnamese phrases for how a nested record differs; either side may be None."""
    if isinstance(old or new, DocumentRef):
        yield from _document_changes(old, new)
    elif type(old) is not type(new):
        yield label
    else:
        line = f"tiêu chí {code}: " if (code := vars(new).get("criterion")) else ""
        yield from (line + says for name in vars(new) for says in _field_changes(old, new, name))


def _document_changes(old: DocumentRef | None, new: DocumentRef | None) -> Iterator[str]:
    if old and new and old != new:
        is_other = old.printed != new.printed
        yield (
            f"«{old.printed}» thành «{new.printed}»"
            if is_other
            else f"chi tiết của «{new.printed}»"
        )
    elif old != new and (paper := old or new):
        yield f"{'bỏ' if old else 'dẫn thêm'} «{paper.printed}»"


def _format_value(value: object, model: type[BaseModel], name: str) -> str:
    match value:
        case None | () | False:
            return "không"
        case True:
            return "có"
        case tuple():
            return ", ".join(_format_value(part, model, name) for part in value)
        case Decimal():
            return viet(value).rstrip("0").removesuffix(",")
        case date():
            return viet_day(value)
    text = viet_stream(str(value)) if name in fields_with(model, STREAM) else str(value)
    return names_of(model.model_fields[name].annotation).get(text, text)
