"""The form that raises a disagreement: it asks what that is about, and shows that kind's fields."""

from collections.abc import Sequence
from dataclasses import replace

from ledger.aggregates.dispute.terms import KINDS
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.form_fields import FormField
from ledger.kernel.values import position_written
from ledger.ledger import Ledger
from ledger.projections.history import units_of

_BY_KIND = "by_kind"
"""Marks a form that hides the fields of other kinds; what was typed into those is dropped."""
_OF_KINDS = ("level", "disputed", "unit", "criterion", "claimed", "instead", "role")
_OBJECTION = ("claimed", "reason", "documents", "on_behalf_of", "source", "on")
"""What a unit says against a score."""
_OF_OBJECTION = {"claimed": "Điểm đề nghị", "documents": "Minh chứng"}
_ASKED = {
    "unit": (
        "Về đơn vị",
        "Bỏ trống nếu về chính đơn vị nêu ý kiến. Nếu về việc suy tôn: đơn vị đang được suy tôn.",
    ),
    "criterion": ("Tiêu chí", ""),
    "claimed": ("Điểm đề nghị", ""),
    "level": ("Mức được suy tôn", ""),
    "instead": ("Đề nghị chọn đơn vị", ""),
    "disputed": ("Về việc nào đã ghi", ""),
    "reason": ("Đề nghị gì, vì sao", ""),
    "on_behalf_of": ("Đơn vị nêu ý kiến", ""),
    "source": ("Văn bản của đơn vị", ""),
}
_RADIOS = 8
_UNRECORDED = "NONE"
"""The choice of no recorded fact. A blank would let the act take the only one."""


def as_objection(fields: Sequence[FormField]) -> tuple[FormField, ...]:
    """Return an objection to a score: figure, reason and evidence. What is known is folded."""
    named = {field.name: field for field in fields}
    about = [field for field in fields if field.name in {"unit", "criterion"}]
    asked = [field for field in about if not field.value]
    said = [named[name] for name in _OBJECTION if name in named]
    short = (replace(f, label=_OF_OBJECTION.get(f.name, f.label)) for f in said)
    others = (replace(f, seldom=False) for f in fields if f not in (*asked, *said))
    more = tuple(
        f for f in others if f.name not in {*_OF_KINDS} - {"unit", "criterion", "disputed"}
    )
    known = "; ".join(f.choices.get(f.value, f.value) for f in about if f.value)
    return (
        FormField("objection", "preset", f"Về điểm: {known}" if known else "Về điểm", parts=more),
        *(replace(field, required=True, hint="") for field in asked),
        *(field if field.name == "on" else replace(field, hint="") for field in short),
    )


def by_kind(fields: Sequence[FormField], choices: Choices) -> tuple[FormField, ...]:
    """Return the fields with who raises it first, then its kind, then what each kind asks."""
    named = {field.name: field for field in fields}
    for name in _ASKED.keys() & named.keys():
        label, hint = _ASKED[name]
        named[name] = replace(named[name], label=label, hint=hint, seldom=False, sometimes=True)
    named["documents"] = replace(
        named["documents"], label="Tài liệu kèm theo", seldom="source" in named
    )
    named["disputed"] = _facts(named["disputed"], choices)
    named["role"] = replace(
        named["role"], hint="", value=named["role"].value or "HEAD", required=True,
        groups=(ChoiceGroup("", {c: name for c, name in named["role"].choices.items() if c}),),
    )  # fmt: skip
    offered = {code: choices.led(kind.offered_as) for code, kind in KINDS.items()}
    kind = replace(
        named.pop("kind"), kind="radio", label="Ý kiến về việc gì?", hint="",
        groups=(ChoiceGroup("", offered),),
    )  # fmt: skip
    own = [
        replace(field, shown_for=tuple(c for c, k in KINDS.items() if name in k.takes))
        for name in _OF_KINDS
        if (field := named.pop(name, None))
    ]
    who = [named.pop(name) for name in ["on_behalf_of"] if name in named]
    return *who, kind, *own, *named.values(), FormField(_BY_KIND, "hidden", "", value="1")


def _facts(field: FormField, choices: Choices) -> FormField:
    """Return the choice of a fact among those that stand against the cluster's units."""
    groups = choices.facts_against()
    if field.value and not any(field.value in group.names for group in groups):
        groups = (ChoiceGroup("Đã chọn", choices.event(field.value)), *groups)
    groups = (*groups, ChoiceGroup("", {_UNRECORDED: "Việc chưa có trong sổ"}))
    said = {at: says for group in groups for at, says in group.names.items()}
    if len(said) <= _RADIOS:
        return replace(field, kind="radio", groups=(ChoiceGroup("", said),))
    return replace(field, kind="select", groups=groups, is_open=True)


def with_matter(ledger: Ledger, typed: Typed, body: str) -> Typed:
    """Return what such a form says: the fields of its kind, and the unit that a blank means."""
    given = dict(typed)
    if not (given.get(_BY_KIND) and (kind := KINDS.get(given.get("kind", "")))):
        return typed
    kept = [(n, v) for n, v in typed if n not in _OF_KINDS or n in kind.takes]
    own = given.get("on_behalf_of", body).partition(":")[0]
    if ("disputed", _UNRECORDED) in kept:
        kept.remove(("disputed", _UNRECORDED))
        if given.get("unit", "") in {"", own}:  # a unit's word against nothing that is recorded
            return [*(one for one in kept if one[0] != "kind"), ("kind", "OTHER")]
    if given.get("unit") or "unit" not in kind.needs:
        return kept
    named = ledger.journal.chosen([position_written(dict(kept).get("disputed", "")) or 0])
    units = [unit for fact in named for unit in units_of(fact)]
    unit = units[0] if len(units) == 1 else own
    return [*((n, v) for n, v in kept if n != "unit"), ("unit", unit)]
