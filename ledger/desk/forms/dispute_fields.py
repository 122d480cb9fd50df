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
from ledger.kernel.values import parse_position
from ledger.ledger import Ledger
from ledger.projections.history import units_of

_BY_KIND = "by_kind"
"""Marks a form that hides the fields of other kinds; what was typed into those is dropped."""
_KIND_SPECIFIC_FIELDS = ("level", "disputed", "unit", "criterion", "claimed", "instead", "role")
_OBJECTION = ("claimed", "reason", "documents", "on_behalf_of", "source", "on")
"""The main fields of an objection to a score, in order."""
_OBJECTION_LABELS = {"claimed": "Điểm đề nghị", "documents": "Minh chứng"}
_LABELS_AND_HINTS = {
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


def layout_as_objection(fields: Sequence[FormField]) -> tuple[FormField, ...]:
    """Return the short form for objecting to a score; what is already known is collapsed."""
    by_name = {field.name: field for field in fields}
    subjects = [field for field in fields if field.name in {"unit", "criterion"}]
    blank_subjects = [field for field in subjects if not field.value]
    main_fields = [by_name[name] for name in _OBJECTION if name in by_name]
    short = (
        replace(field, label=_OBJECTION_LABELS.get(field.name, field.label))
        for field in main_fields
    )
    irrelevant_names = {*_KIND_SPECIFIC_FIELDS} - {"unit", "criterion", "disputed"}
    folded_fields = tuple(
        replace(field, seldom=False)
        for field in fields
        if field not in (*blank_subjects, *main_fields) and field.name not in irrelevant_names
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


def layout_by_dispute_kind(fields: Sequence[FormField], choices: Choices) -> tuple[FormField, ...]:
    """Return the fields with who raises it first, then its kind, then what each kind asks."""
    by_name = {field.name: field for field in fields}
    for name in _LABELS_AND_HINTS.keys() & by_name.keys():
        label, hint = _LABELS_AND_HINTS[name]
        by_name[name] = replace(by_name[name], label=label, hint=hint, seldom=False, sometimes=True)
    by_name["documents"] = replace(
        by_name["documents"], label="Tài liệu kèm theo", seldom="source" in by_name
    )
    by_name["disputed"] = _disputed_event_field(by_name["disputed"], choices)
    by_name["role"] = replace(
        by_name["role"], hint="", value=by_name["role"].value or "HEAD", required=True,
        groups=(ChoiceGroup("", {c: name for c, name in by_name["role"].choices.items() if c}),),
    )  # fmt: skip
    kind_labels = {
        code: choices.with_leader_titles(kind.form_label) for code, kind in KINDS.items()
    }
    kind = replace(
        by_name.pop("kind"), kind="radio", label="Ý kiến về việc gì?", hint="",
        groups=(ChoiceGroup("", kind_labels),),
    )  # fmt: skip
    kind_fields = []
    for name in _KIND_SPECIFIC_FIELDS:
        if field := by_name.pop(name, None):
            kinds_asking = tuple(code for code in KINDS if name in KINDS[code].allowed_fields)
            kind_fields.append(replace(field, shown_for=kinds_asking))
    author_fields = [by_name.pop("on_behalf_of")] if "on_behalf_of" in by_name else []
    return (
        *author_fields,
        kind,
        *kind_fields,
        *by_name.values(),
        FormField(_BY_KIND, "hidden", "", value="1"),
    )


def _disputed_event_field(field: FormField, choices: Choices) -> FormField:
    """Return the field that picks the disputed event, among those against the cluster's units."""
    groups = choices.contestable_events()
    if field.value and not any(field.value in group.names for group in groups):
        groups = (ChoiceGroup("Đã chọn", choices.event_label(field.value)), *groups)
    groups = (*groups, ChoiceGroup("", {_UNRECORDED: "Việc chưa có trong sổ"}))
    labels = {position: says for group in groups for position, says in group.names.items()}
    if len(labels) <= _RADIOS:
        return replace(field, kind="radio", groups=(ChoiceGroup("", labels),))
    return replace(field, kind="select", groups=groups, is_open=True)


def normalise_dispute_input(ledger: Ledger, fields: Typed, body: str) -> Typed:
    """Return a dispute form's input without other kinds' fields, and with a blank unit filled in.

    `body` is the author's organisation. Any other form is returned unchanged.
    """
    values = dict(fields)
    if not (values.get(_BY_KIND) and (kind := KINDS.get(values.get("kind", "")))):
        return fields
    kept_fields = [
        (name, text)
        for name, text in fields
        if name not in _KIND_SPECIFIC_FIELDS or name in kind.allowed_fields
    ]
    own_unit = values.get("on_behalf_of", body).partition(":")[0]
    if ("disputed", _UNRECORDED) in kept_fields:
        kept_fields.remove(("disputed", _UNRECORDED))
        # A dispute about the author's own unit that contests no recorded event is of kind OTHER.
        if values.get("unit", "") in {"", own_unit}:
            return [*(pair for pair in kept_fields if pair[0] != "kind"), ("kind", "OTHER")]
    if values.get("unit") or "unit" not in kind.required_fields:
        return kept_fields
    disputed_events = ledger.journal.events_at(
        [parse_position(dict(kept_fields).get("disputed", "")) or 0]
    )
    units = [unit for fact in disputed_events for unit in units_of(fact)]
    unit = units[0] if len(units) == 1 else own_unit
    return [*((name, text) for name, text in kept_fields if name != "unit"), ("unit", unit)]
