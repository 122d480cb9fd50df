"""What a correction changed, in an official's words: «8 thành 8,5».

These words are stored for ever, so of an erasable text they give only the label.
"""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from itertools import zip_longest
from typing import Any, cast

from pydantic import BaseModel

from ledger.acts.correcting.replaying import differing
from ledger.aggregates.award.wording import EventOnAwards
from ledger.aggregates.reprimand import ReprimandDocument
from ledger.aggregates.scorecard import ReprimandApplied, ReprimandReversed
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, Event, viet_stream
from ledger.kernel.fields import EVENT, STREAM, fields_with, words_of
from ledger.kernel.values import DocumentRef, viet, viet_day, viet_whole

_FOLLOWING = frozenset(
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
"""Fields that change with what was typed."""
_OF_AMOUNT = frozenset({"after", "amount", "included"})


def changes(wrong: AnyRecorded | None, right: AnyRecorded) -> tuple[str, ...]:
    """Return how an entry differs from the one of its kind that it replaces."""
    if wrong is None:
        return ("ghi thêm, vì lần ghi trước bỏ sót",)
    said = []
    if wrong.stream != right.stream:
        said.append(f"trước ghi nhầm vào {viet_stream(wrong.stream)}")
    elif wrong.entered_for != right.entered_for:
        was, now = (
            f"ghi thay {r.entered_for}" if r.entered_for else "tự ghi" for r in (wrong, right)
        )
        said.append(f"{was} thành {now}")
    names = differing(wrong.facts, right.facts)
    old, new = _amount(wrong.facts), _amount(right.facts)
    if old and new and old != new and _OF_AMOUNT.intersection(names):
        said.append(f"{old} thành {new}")
        names = [name for name in names if name not in _OF_AMOUNT]
    for name in names:
        said += _of_field(wrong.facts, right.facts, name)
    days = f"{viet_day(wrong.on)} thành {viet_day(right.on)}"
    if wrong.on != right.on and not any(says.endswith(days) for says in said):
        said.append(f"ngày {days}")
    said += _of_papers(wrong.source, right.source)
    return tuple(dict.fromkeys(said))


def without_files[T](value: T) -> T:
    """Return an event, or a part of one, in which no document has a stored copy."""
    if isinstance(value, DocumentRef):
        return value.model_copy(update={"file": None})
    if isinstance(value, BaseModel):
        return value.model_copy(update={name: without_files(part) for name, part in value})
    if isinstance(value, tuple) and type(value) is tuple:
        return cast("T", tuple(without_files(part) for part in value))
    return value


def _amount(facts: BaseModel) -> str:
    """Return the points that a step takes or gives back for a reprimand; empty for other steps."""
    if isinstance(facts, ReprimandReversed):
        return f"trả lại {viet_whole(facts.after - facts.before)}"
    if not isinstance(facts, ReprimandApplied) or facts.size is None or facts.size < 0:
        return ""
    size = viet_whole(facts.size)
    return f"đã trừ {size} từ trước" if facts.included else f"trừ {size}"


def _of_field(wrong: BaseModel, right: BaseModel, name: str) -> Iterator[str]:
    model = type(right)
    was, now = getattr(wrong, name), getattr(right, name)
    if was == now or name in _FOLLOWING:
        return
    words = words_of(model.model_fields[name])
    label = words.label[:1].lower() + words.label[1:] if words else "nội dung"
    rows = [*zip_longest(*(one if isinstance(one, tuple) else (one,) for one in (was, now)))]
    if name == "assumed" and isinstance(wrong, Event) and isinstance(right, Event):
        yield from (f"nay có ghi {what}" for what in wrong.unstated if what not in right.unstated)
        yield from (
            f"không còn ghi {what}" for what in right.unstated if what not in wrong.unstated
        )
    elif name in (*getattr(right, "erasable", ()), *fields_with(model, EVENT)):
        yield label
    elif any(isinstance(one, BaseModel) for one in rows[0]):
        for old, new in _by_code(was, now) or rows:
            yield from _of_rows(old, new, label)
    elif name == "level" and isinstance(right, EventOnAwards) and was and now:
        yield f"{right.said.award(was)} thành {right.said.award(now)}"
    elif isinstance(now, bool):
        yield f"«{label}»: {_said(was, model, name)} thành {_said(now, model, name)}"
    else:
        both = " thành ".join(_said(one, model, name) for one in (was, now))
        yield both if name in {"after", "points"} else f"{label} {both}"


def _by_code(was: Any, now: Any) -> list[tuple[Any, Any]]:  # noqa: ANN401 — any field
    """Return the reprimands of two batches in pairs; nothing for other records."""
    if not (type(was) is type(now) is tuple and isinstance((*was, *now)[0], ReprimandDocument)):
        return []
    old, new = ({one.code: one for one in rows} for rows in (was, now))
    return [(old.get(code), new.get(code)) for code in old | new]


def _of_rows(old: Any, new: Any, label: str) -> Iterator[str]:  # noqa: ANN401 — a record or None
    if isinstance(old or new, DocumentRef):
        yield from _of_papers(old, new)
    elif type(old) is not type(new):
        yield label
    else:
        line = f"tiêu chí {code}: " if (code := vars(new).get("criterion")) else ""
        yield from (line + says for name in vars(new) for says in _of_field(old, new, name))


def _of_papers(old: DocumentRef | None, new: DocumentRef | None) -> Iterator[str]:
    if old and new and old != new:
        is_other = old.printed != new.printed
        yield (
            f"«{old.printed}» thành «{new.printed}»"
            if is_other
            else f"chi tiết của «{new.printed}»"
        )
    elif old != new and (paper := old or new):
        yield f"{'bỏ' if old else 'dẫn thêm'} «{paper.printed}»"


def _said(value: object, model: type[BaseModel], name: str) -> str:
    match value:
        case None | () | False:
            return "không"
        case True:
            return "có"
        case tuple():
            return ", ".join(_said(one, model, name) for one in value)
        case Decimal():
            return viet(value).rstrip("0").removesuffix(",")
        case date():
            return viet_day(value)
    text = viet_stream(str(value)) if name in fields_with(model, STREAM) else str(value)
    return names_of(model.model_fields[name].annotation).get(text, text)
