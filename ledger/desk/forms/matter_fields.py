"""Lay out the form that raises a dispute: it asks for the kind, then shows that kind's fields.

The matter is what the dispute is about, such as a score, a nomination or a recorded event
(a fact). An objection to a score has a shorter form of its own.
"""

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
"""The main fields of an objection to a score, in order."""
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
"""The option «not in the ledger». A blank would let the command pick the only candidate event."""


def as_objection(fields: Sequence[FormField]) -> tuple[FormField, ...]:
    """Return an objection to a score: figure, reason and evidence. What is known is folded."""
    by_name = {field.name: field for field in fields}
    subjects = [field for field in fields if field.name in {"unit", "criterion"}]
    blank_subjects = [field for field in subjects if not field.value]
    main_fields = [by_name[name] for name in _OBJECTION if name in by_name]
    short = (
        replace(field, label=_OF_OBJECTION.get(field.name, field.label)) for field in main_fields
    )
    others = (
        replace(field, seldom=False)
        for field in fields
        if field not in (*blank_subjects, *main_fields)
    )
    folded_fields = tuple(
        field
        for field in others
        if field.name not in {*_OF_KINDS} - {"unit", "criterion", "disputed"}
    )
    summary = "; ".join(
        field.choices.get(field.value, field.value) for field in subjects if field.value
    )
    return (
        FormField(
            "objection",
            "preset",
            f"Về điểm: {summary}" if summary else "Về điểm",
            parts=folded_fields,
        ),
        *(replace(field, required=True, hint="") for field in blank_subjects),
        *(field if field.name == "on" else replace(field, hint="") for field in short),
    )


def by_kind(fields: Sequence[FormField], choices: Choices) -> tuple[FormField, ...]:
    """Return the fields with who raises it first, then its kind, then what each kind asks."""
    by_name = {field.name: field for field in fields}
    for name in _ASKED.keys() & by_name.keys():
        label, hint = _ASKED[name]
        by_name[name] = replace(by_name[name], label=label, hint=hint, seldom=False, sometimes=True)
    by_name["documents"] = replace(
        by_name["documents"], label="Tài liệu kèm theo", seldom="source" in by_name
    )
    by_name["disputed"] = _facts(by_name["disputed"], choices)
    by_name["role"] = replace(
        by_name["role"], hint="", value=by_name["role"].value or "HEAD", required=True,
        groups=(ChoiceGroup("", {c: name for c, name in by_name["role"].choices.items() if c}),),
    )  # fmt: skip
    kind_labels = {code: choices.led(kind.offered_as) for code, kind in KINDS.items()}
    kind = replace(
        by_name.pop("kind"), kind="radio", label="Ý kiến về việc gì?", hint="",
        groups=(ChoiceGroup("", kind_labels),),
    )  # fmt: skip
    kind_fields = [
        replace(field, shown_for=tuple(c for c, k in KINDS.items() if name in k.takes))
        for name in _OF_KINDS
        if (field := by_name.pop(name, None))
    ]
    author_fields = [by_name.pop(name) for name in ["on_behalf_of"] if name in by_name]
    return (
        *author_fields,
        kind,
        *kind_fields,
        *by_name.values(),
        FormField(_BY_KIND, "hidden", "", value="1"),
    )


def _facts(field: FormField, choices: Choices) -> FormField:
    """Return the field that picks the disputed event, among those against the cluster's units."""
    groups = choices.facts_against()
    if field.value and not any(field.value in group.names for group in groups):
        groups = (ChoiceGroup("Đã chọn", choices.event(field.value)), *groups)
    groups = (*groups, ChoiceGroup("", {_UNRECORDED: "Việc chưa có trong sổ"}))
    labels = {position: says for group in groups for position, says in group.names.items()}
    if len(labels) <= _RADIOS:
        return replace(field, kind="radio", groups=(ChoiceGroup("", labels),))
    return replace(field, kind="select", groups=groups, is_open=True)


def with_matter(ledger: Ledger, fields: Typed, body: str) -> Typed:
    """Return a dispute form's input without other kinds' fields, and with a blank unit filled in.

    `body` is the author's organisation. Any other form is returned unchanged.
    """
    values = dict(fields)
    if not (values.get(_BY_KIND) and (kind := KINDS.get(values.get("kind", "")))):
        return fields
    kept_fields = [(n, v) for n, v in fields if n not in _OF_KINDS or n in kind.takes]
    own_unit = values.get("on_behalf_of", body).partition(":")[0]
    if ("disputed", _UNRECORDED) in kept_fields:
        kept_fields.remove(("disputed", _UNRECORDED))
        # A unit's word against nothing that is recorded.
        if values.get("unit", "") in {"", own_unit}:
            return [*(pair for pair in kept_fields if pair[0] != "kind"), ("kind", "OTHER")]
    if values.get("unit") or "unit" not in kind.needs:
        return kept_fields
    disputed_events = ledger.journal.chosen(
        [position_written(dict(kept_fields).get("disputed", "")) or 0]
    )
    units = [unit for fact in disputed_events for unit in units_of(fact)]
    unit = units[0] if len(units) == 1 else own_unit
    return [*((n, v) for n, v in kept_fields if n != "unit"), ("unit", unit)]
