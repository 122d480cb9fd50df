"""Build the fields of a form from the pydantic model of a command's request body.

A field's name is its path in the body, such as `lines.0.points`, so typed values,
validation errors (faults) and the page all use the same name. To draw a field is to build
its `FormField`. A fold is a collapsed section of the page, a paper a cited source document,
and the standing body the council's secretariat, which can enter commands for other
organisations.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from ledger.acts.awarding.party import RatedUnit
from ledger.acts.needed import Needed, NeededWhen
from ledger.acts.organising.new_codes import person_code
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.form_fields import GIVEN, SCORED, Filled, FormField, FormRow, every
from ledger.desk.forms.hints import beyond_label
from ledger.desk.forms.matter_fields import as_objection, by_kind
from ledger.desk.forms.reprimand_fields import with_reprimands
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.fields import (
    EVENT,
    NEW_CODE,
    ORDERED,
    Called,
    NeverChosen,
    Topics,
    marks_of,
    names_something,
    plain,
    words_of,
)
from ledger.kernel.values import KEPT_FILE, DayMark, DocumentRef
from ledger.rulebook.formulas import Lookup, PassFail
from ledger.rulebook.leadership import leaders_called
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from ledger.rulebook.unitemised import ITEMISES

_LONG = frozenset(
    {"reason", "reasons", "content", "explanation", "statement", "conclusion", "note", "dissent",
     "question", "answer"}
)  # fmt: skip
"""Fields for whole sentences."""
_SELDOM = frozenset(
    {"on_behalf_of", "source", "number", "symbol", "subject", "batch_season", "offence_unit",
     "disputed", "organisation", "relies_on", "voters_from", "ended_on", "from_version", "ballot",
     "organisation_name", "cited_numbers", "other_matter", "adds_units"}
)  # fmt: skip
"""Fields that are rarely filled in, and so are shown in a collapsed section."""
SEEN = "seen"
"""The hidden field with the points that the author saw, for optimistic concurrency."""
OWN_ADDRESS = "secret_sha256"
"""The field for the hash of a secret that the desk makes, and shows to its author only."""
_LEFT_OUT = frozenset({"sha256", SEEN, "corrects", "late", "keep_agreed"})
"""Fields that nobody fills in on a page."""
_OF_CLERKS = ("represented", "source")
"""Fields that a form has only where it knows that the standing body enters the act."""
_ABOUT_CODES = re.compile(r"(Mã|Số của) [^.]*\.\s*")
"""Sentences of hints that describe codes: where something is chosen by name, they would mislead."""
_RADIOS = 6
"""The most options shown as radio buttons; more become a drop-down list."""
_PRINTED = "Loại, số và ngày"
"""What a document is called within its own field."""
_BEHALF = "Nơi đã làm việc này."
_BEHALF_OR_OWN = f"{_BEHALF} Để trống nếu là chính cơ quan anh/chị."
_MONTH = "month"
"""A batch of reprimands takes it from its papers, so a form does not require it."""
_OF_EVERY_ACT = {"on": "Ngày của việc", "on_behalf_of": "Ghi thay cho"}
"""Labels of the fields that all commands have, the same as on check pages and event lists."""
_LIKE = "Ví dụ: Quyết định số 77/QĐ-UBND ngày 05/12/2024"
_CODE_LABELS = {"Mã": "Tên", "Mã văn bản": "Văn bản", "Mã nơi xếp loại": "Nơi xếp loại trong sổ"}
"""Replacement labels for fields in which a code is picked by name."""
_ABOUT_RATER = frozenset({"rated_by_body", "evaluator"})
"""What a rating can say about the party body beside its name."""
_ITEMISES = "itemises"
_YES_NO = {"1": "Có", "0": "Không"}
_SHORTER = {"area": "line", "radio": "select"}
"""The compact widget that replaces a larger one in a table row."""
_ABOUT = (".organisation", ".criterion", ".cluster")
"""Name endings of the fields that identify a table row and give it its title."""
_FOLLOWING_THE_ROW = frozenset({"covers"})
"""Fields left out of a titled row, because by default they follow from its subject."""


def draw_fields(
    model: type[BaseModel],
    form_input: Filled,
    within: str = "",
    choices: Choices | None = None,
    only: Collection[str] = (),
) -> tuple[FormField, ...]:
    """Return the form fields of a model, with their typed values, errors and options.

    `within` is the name prefix of a nested model. `only` limits the result to some field
    names.
    """
    drawing = _Drawing(form_input, choices)

    def is_asked_for(name: str, field: FieldInfo) -> bool:
        if name in _LEFT_OUT and not (name == SEEN and field.is_required()):
            return False
        if only and name not in only:
            return False
        return bool(within) or name not in (choices.needless if choices else _OF_CLERKS)

    fields = (
        drawing.field(f"{within}{name}", field)
        for name, field in model.model_fields.items()
        if is_asked_for(name, field)
    )
    # Only the form that raises a dispute has `claimed`. Unless it is about a score, it asks for
    # the kind of dispute.
    asks_kind = "claimed" in model.model_fields and form_input.value("kind") != "SCORE"
    # That form gives the disputed fact other choices.
    active_fields = [f for f in fields if not f.is_idle or (asks_kind and f.name == "disputed")]
    shown_fields = _with_rater_folded(active_fields)
    if within:
        return shown_fields
    if choices and choices.file_needed:
        shown_fields = with_file_needed(shown_fields, choices.paper_needed)
    ranked_fields = _with_day_placed(sorted(shown_fields, key=_rank))
    if "claimed" in model.model_fields and not asks_kind:
        return as_objection(shown_fields)
    if asks_kind and choices and not only:
        return by_kind(ranked_fields, choices)
    return with_reprimands(ranked_fields, form_input, choices) if choices else ranked_fields


def with_file_needed(fields: Sequence[FormField], paper: str) -> tuple[FormField, ...]:
    """Return fields in which the paper of this name requires its signed copy."""
    return tuple(
        replace(field, required=True, parts=with_file_needed(field.parts, f"{paper}.upload"))
        if field.name == paper
        else field
        for field in fields
    )


def _rank(field: FormField) -> tuple[bool, bool, bool]:
    """Order fields: required ones, their paper, those that some cases require, the others."""
    return not field.required, field.required and field.kind == "document", _can_wait(field)


def _can_wait(field: FormField) -> bool:
    return field.is_optional or field.name == _MONTH


def _with_day_placed(fields: Sequence[FormField]) -> tuple[FormField, ...]:
    """Return fields with the act's day after its paper, or else after the required ones."""
    others = [field for field in fields if field.name != "on"]
    paper_positions = [n for n, field in enumerate(others, 1) if field.kind == "document"]
    required_positions = [n for n, field in enumerate(others, 1) if not _can_wait(field)]
    index = paper_positions[0] if paper_positions else max(required_positions, default=0)
    return (*others[:index], *(field for field in fields if field.name == "on"), *others[index:])


def _with_rater_folded(fields: Sequence[FormField]) -> tuple[FormField, ...]:
    """Return fields in which the body that rated is asked for once; more about it is folded."""
    rater_fields = tuple(field for field in fields if field.name in _ABOUT_RATER)
    shown_fields: list[FormField] = []
    for field in fields:
        if field.name not in _ABOUT_RATER:
            shown_fields.append(field)
        elif field is rater_fields[0]:
            shown_fields.append(
                FormField("rater", "fold", "Nơi xếp loại là cấp ủy nào", parts=rater_fields)
            )
    return tuple(shown_fields)


class _Drawing:
    """Draws the fields of one form."""

    def __init__(self, form_input: Filled, choices: Choices | None) -> None:
        self._filled = form_input
        self._choices = choices

    def model(self, model: type[BaseModel], within: str) -> tuple[FormField, ...]:
        return draw_fields(model, self._filled, within, self._choices)

    def field(self, name: str, field: FieldInfo) -> FormField:
        """Return one field of a model with everything within it."""
        words = words_of(field)
        bare = plain(field.annotation)
        last = name.rpartition(".")[2]
        is_needed = field.is_required() or any(isinstance(m, Needed) for m in field.metadata)
        is_needed = is_needed or (self._choices is not None and name == self._choices.paper_needed)
        groups = self._groups(name, field)
        hint = _LIKE if last == "printed" else words.hint if words else ""
        label = _PRINTED if last == "printed" else words.label if words else last
        if label in _CODE_LABELS and groups is not None:
            label = _CODE_LABELS[label]
        label = _OF_EVERY_ACT.get(name, label)
        hint = hint.replace(", nếu có.", ".")
        wording = self._in_local_words({"label": label, "hint": hint})
        cases = [mark.description for mark in field.metadata if isinstance(mark, NeededWhen)]
        cases = [] if name == "source" or is_needed else cases
        label, hint = wording["label"], " ".join([wording["hint"], *cases]).strip()
        if groups is not None:
            hint = _ABOUT_CODES.sub("", f"{hint} ").strip()
        attributes: dict[str, Any] = {
            "name": name,
            "label": label,
            "hint": beyond_label(hint, label),
            "required": is_needed and name != _MONTH,
            "faults": tuple(self._filled.faults.get(name, ())),
            "seldom": last in _SELDOM and not (is_needed or cases),
            "sometimes": bool(cases) or "Bắt buộc" in hint,
            "names": _named_in(field),
        }
        if models := variants(field.annotation):
            return self._union(models, name, attributes)
        if get_origin(bare) is tuple:
            return self._several(plain(get_args(bare)[0]), field, groups, attributes)
        if isinstance(bare, type) and issubclass(bare, BaseModel):
            kind = "document" if issubclass(bare, DocumentRef) else "record"
            return FormField(kind=kind, parts=self.model(bare, f"{name}."), **attributes)
        attributes["sometimes"] |= last in {"date", _MONTH}  # both are read from a paper's line
        if last == _ITEMISES:
            return self._itemises(self._filled.value(name), attributes)
        return self._single(bare, field, groups, attributes)

    def _groups(self, name: str, field: FieldInfo) -> tuple[ChoiceGroup, ...] | None:
        """Return a field's options, or None if it takes free input."""
        if names := names_of(field.annotation):
            never = {code for mark in marks_of(field, NeverChosen) for code in mark.codes}
            names = self._choices.codes(field.annotation) if self._choices else names
            offered_names = {code: name for code, name in names.items() if code not in never}
            return (ChoiceGroup("", self._in_local_words(offered_names)),)
        if self._choices is None:
            return None
        if topics := next(marks_of(field, Topics), None):
            return self._choices.group_events(self._choices.events(*topics.begin))
        code = names_something(field)
        if code is None:
            return None
        groups = self._in_row(self._choices, name[: name.rfind(".") + 1], code.kinds)
        if code.kinds == ("person",):
            return (*groups, self._outsider(name, groups))
        if "unit" in code.kinds:
            groups = self._choices.possible(groups, self._filled.given)
        return (
            (*groups, self._new_in_form()) if "transfer" in name or name == "continuing" else groups
        )

    def _in_row(self, choices: Choices, row: str, kinds: Sequence[str]) -> tuple[ChoiceGroup, ...]:
        """Return the choices of a field, whose codes may depend on the unit or batch beside it."""
        value = self._filled.value
        if kinds == ("criterion",):
            return choices.criteria_for(
                value(f"{row}unit"), all_clusters=value("all_clusters") == "1"
            )
        if kinds == ("reprimand",):
            return choices.reprimands_from(value(f"{row}batch"))
        return choices.fitting(choices.of(*kinds))

    def _in_local_words(self, names: Mapping[str, str]) -> dict[str, str]:
        """Return names as people say them in the cluster or block that the form is about."""
        kind = self._choices.cluster_kind if self._choices else ""
        return {code: leaders_called(name, kind) for code, name in names.items()}

    def _outsider(self, name: str, groups: Sequence[ChoiceGroup]) -> ChoiceGroup:
        """Return a new code for a person who has no role, as most who are disciplined have none."""
        code = self._filled.value(name)
        if not code or any(code in group.names for group in groups):
            code = person_code()
        return ChoiceGroup("", {code: "Người khác, không có vai trò trong sổ"})

    def _new_in_form(self) -> ChoiceGroup:
        """Return the things that this same form creates, as targets of a transfer."""
        code_fields = [key for key in self._filled.typed if re.fullmatch(r"new\.\d+\.code", key)]
        new_names = {
            self._filled.value(key): self._filled.value(key[:-4] + "name") for key in code_fields
        }
        if not code_fields and self._choices:
            new_names = {self._choices.new_code("new"): ""}
        labels = {
            code: name or f"Lập mới, dòng {row}"
            for row, (code, name) in enumerate(new_names.items(), 1)
        }
        return ChoiceGroup("Lập mới trong phiếu này", labels)

    def _single(
        self,
        bare: Any,  # noqa: ANN401 — any annotation
        field: FieldInfo,
        groups: tuple[ChoiceGroup, ...] | None,
        attributes: dict[str, Any],
    ) -> FormField:
        """Return the field of a single value."""
        name = attributes["name"]
        value = self._filled.value(name)
        if self._choices and name not in self._filled.typed:
            value = self._choices.likely_entry.get(name, "")
        if (special := self._special(field, groups, value, attributes)) is not None:
            return special
        is_new = NEW_CODE in marks_of(field, type(NEW_CODE)) and self._choices is not None
        if not value and is_new:
            value = self._proposed_code(name)
        if groups is None:
            is_hidden = value and is_new and self._choices and self._choices.numbers_itself
            kind = "hidden" if is_hidden else _kind(name, bare, field)
            return FormField(kind=kind, value=value, **attributes)
        has_many = len(groups) > 1 or any(len(group.names) > _RADIOS for group in groups)
        code = names_something(field)
        is_award = code is not None and code.kinds[0].endswith("award")
        is_radio = (
            is_award or name == "entry" or bool(names_of(field.annotation))
        ) and not has_many
        codes = [code for group in groups for code in group.names]
        # In a row or a record, a value says that the part applies: that is the author's choice.
        is_open = "." not in name and name not in self._filled.typed
        if attributes["required"] and len(codes) == 1 and is_open:
            value = value or codes[0]
        if is_radio and groups and not attributes["required"]:
            blank = next((w.blank for w in marks_of(field, Called) if w.blank), "Không nêu")
            groups = (ChoiceGroup("", {"": blank, **groups[0].names}),)
        return FormField(
            kind="radio" if is_radio else "select", value=value, groups=groups, **attributes
        )

    def _special(
        self,
        field: FieldInfo,
        groups: tuple[ChoiceGroup, ...] | None,
        value: str,
        attributes: dict[str, Any],
    ) -> FormField | None:
        """Return the field if it needs a special widget, such as an upload; otherwise None."""
        name = attributes["name"]
        if KEPT_FILE in marks_of(field, type(KEPT_FILE)):
            return self._upload(attributes)
        if name == SEEN:
            return FormField(kind="hidden", value=value, **attributes)
        if name == OWN_ADDRESS and groups is None:
            shown_address = self._filled.value(f"{name}.shown")
            return FormField(kind="address", value=value, values=(shown_address,), **attributes)
        if name == "on_behalf_of" and self._choices:
            behalf = self._choices.behalf
            attributes["required"] = bool(behalf and behalf.required)
            is_usual = bool(behalf and (behalf.required or behalf.council))
            hint = _BEHALF if attributes["required"] or not is_usual else _BEHALF_OR_OWN
            attributes |= {"seldom": not is_usual, "hint": hint, "sometimes": False}
            if behalf is None:
                return FormField(kind="hidden", value=value, **attributes)
        # An empty box could not tell «no» from «not said».
        needs_answer = field.is_required() or field.default is True or name == "bonus_inside"
        if plain(field.annotation) is bool and needs_answer:
            value = value or ("1" if field.default is True else "")
            return FormField(
                kind="radio", value=value, groups=(ChoiceGroup("", _YES_NO),), **attributes
            )
        return None

    def _itemises(self, value: str, attributes: dict[str, Any]) -> FormField:
        """Return the field that asks whether a change is already in its group's points.

        It is hidden unless there is something to ask, or it has an error.
        """
        row, choices = attributes["name"].removesuffix(_ITEMISES), self._choices
        unit = self._filled.value(f"{row}unit") or (choices.one_unit if choices else "")
        asks = choices.itemising(unit, self._filled.value(f"{row}criterion")) if choices else ""
        if not (asks or attributes["faults"]):
            return FormField(attributes["name"], "hidden", "", value=value)
        attributes |= {"label": asks or attributes["label"], "hint": "", "sometimes": True}
        return FormField(
            kind="radio", value=value, groups=(ChoiceGroup("", ITEMISES),), **attributes
        )

    def _proposed_code(self, name: str) -> str:
        """Return a code for a new thing in a row, such as VB-02; empty outside of rows."""
        # The padding lets a name with fewer than three parts unpack.
        *_, rows, number, _last = ["", "", *name.split(".")]
        if not number.isdecimal() or self._choices is None:
            return ""
        return self._choices.new_code(rows, nth=int(number))

    def _upload(self, attributes: dict[str, Any]) -> FormField:
        """Return the field for a file, with the name and the head of the one that was sent."""
        prefix = attributes["name"].rpartition(".")[0]
        name = f"{prefix}.upload"
        upload = self._filled.files.get(name)
        chosen_hash = self._filled.value(attributes["name"])
        if self._choices and f"{prefix}.printed" not in self._filled.typed:
            chosen_hash = chosen_hash or self._choices.likely_entry.get(attributes["name"], "")
        groups = self._sent_before
        # A chosen file that is not among the choices would be lost.
        if chosen_hash and not any(chosen_hash in group.names for group in groups):
            groups += (ChoiceGroup("Đã chọn", {chosen_hash: "Tệp đã gửi cho văn bản này"}),)
        faults = (*attributes["faults"], *self._filled.faults.get(name, ()))
        hint = "Tệp PDF, ảnh chụp, Word hoặc Excel, tối đa 10 MB."
        return FormField(
            name,
            "upload",
            "Bản đã ký" if attributes["label"] == "Tệp" else attributes["label"],
            hint,
            value=upload.name if upload else "",
            values=(chosen_hash, upload.line if upload else ""),
            groups=() if upload else groups,
            faults=faults,
        )

    @cached_property
    def _sent_before(self) -> tuple[ChoiceGroup, ...]:
        """Return the files that can be chosen instead of sending them again."""
        in_form = {file.sha256: file.name for file in self._filled.files.values()}
        in_ledger = self._choices.documents if self._choices else {}
        groups = (ChoiceGroup("Trong phiếu này", in_form), ChoiceGroup("Đã ghi vào sổ", in_ledger))
        return tuple(group for group in groups if group.names)

    def _several(
        self,
        item: Any,  # noqa: ANN401 — any annotation
        field: FieldInfo,
        groups: tuple[ChoiceGroup, ...] | None,
        attributes: dict[str, Any],
    ) -> FormField:
        """Return the field of a list."""
        name = attributes["name"]
        if isinstance(item, type) and issubclass(item, BaseModel):
            within_row = any(step.isdecimal() for step in name.split("."))
            has_rows = self._filled.below(f"{name}.") or attributes["required"] or not within_row
            numbers = self._filled.rows(name) if has_rows else []
            rows = tuple(self._row(item, f"{name}.{n}.", n) for n in numbers)
            return FormField(kind="rows", rows=rows, **attributes)
        values = tuple(self._filled.typed.get(name, ()))
        items = (says for n, says in self._filled.faults.items() if _is_item(n, name))
        attributes["faults"] += tuple(message for says in items for message in says)
        if groups is None:
            return FormField(kind="lines", value="\n".join(values), **attributes)
        if self._choices and any(marks_of(field, Topics)):  # only the latest events are offered
            others = (
                value for value in values if not any(value in group.names for group in groups)
            )
            chosen_events = {
                position: says
                for missing in others
                for position, says in self._choices.event(missing).items()
            }
            groups = (ChoiceGroup("Đã chọn", chosen_events), *groups) if chosen_events else groups
        kind = "ordered" if ORDERED in marks_of(field, type(ORDERED)) else "checks"
        return FormField(kind=kind, groups=groups, values=values, **attributes)

    def _row(self, item: type[BaseModel], prefix: str, number: int) -> FormRow:
        """Return one row of a list; if its subject is prefilled, a compact row with a title."""
        fields = self.model(item, prefix)
        marker = f"{prefix}{GIVEN}"
        preset = self._filled.value(marker)
        if not any(name != marker for name in self._filled.below(prefix)):
            preset = " ".join(field.name[len(prefix) :] for field in every(fields) if field.value)
        preset_names = {f"{prefix}{name}" for name in preset.split()}
        ends = ".unit" if item is RatedUnit else _ABOUT
        subjects = [
            field for field in fields if field.name in preset_names and field.name.endswith(ends)
        ]
        if not subjects or any(field.faults for field in subjects):
            return FormRow(number, fields, preset, faults=self._faults_of(prefix))
        left_out = (
            self._left_out(subjects[-1].value) if "key" in item.model_fields else _FOLLOWING_THE_ROW
        )
        if (
            item is RatedUnit
            and self._choices
            and subjects[-1].value in self._choices.organisation_of
        ):
            left_out |= {"organisation_name"}
        row_fields = tuple(
            FormField(field.name, "hidden", field.label, value=field.value)
            if field.name in preset_names and not field.faults
            else _short(field)
            for field in fields
            if field.name.rpartition(".")[2] not in left_out
        )
        title_fields = [field for field in fields if field.name in preset_names and field.choices]
        if self._choices and self._choices.one_unit:  # the page's heading names it
            title_fields = [field for field in title_fields if field.name != f"{prefix}unit"]
        title = ": ".join(
            self._value_label(field, self._filled.value(f"{prefix}unit")) for field in title_fields
        )
        unit = next(
            (
                field.choices.get(field.value, "")
                for field in title_fields
                if field.name == f"{prefix}unit"
            ),
            "",
        )
        return FormRow(number, row_fields, preset, title, self._faults_of(prefix), unit)

    def _value_label(self, field: FormField, unit: str) -> str:
        """Return the name of what a field holds; a criterion as the card of a unit has it."""
        if (
            self._choices
            and field.name.endswith(".criterion")
            and field.value in self._choices.leaves
        ):
            return self._choices.criterion_said(field.value, unit)
        return {TOTAL_LINE: TOTAL_NAME, **field.choices}.get(field.value, field.value)

    def _faults_of(self, begins: str) -> tuple[str, ...]:
        return tuple(self._filled.faults.get(begins.removesuffix("."), ()))

    def _left_out(self, criterion: str) -> frozenset[str]:
        """Return the fields of a self-scored line that its criterion does not take."""
        leaf = self._choices.leaves.get(criterion) if self._choices else None
        match leaf.rule if leaf else None:
            case None:
                return frozenset({"measured", "key"})
            case Lookup() | PassFail():
                return frozenset({"points", "measured"})
            case _:
                return frozenset({"points", "key"})

    def _union(
        self, models: Sequence[type[BaseModel]], name: str, attributes: dict[str, Any]
    ) -> FormField:
        """Return a record that is of one of several kinds: the kind, and the fields of each."""
        kinds: dict[str, str] = {"": "Không nêu"}
        parts = []
        for model in models:
            model_kinds = names_of(model.model_fields["kind"].annotation)
            kinds |= model_kinds
            fields = tuple(f for f in self.model(model, f"{name}.") if not f.name.endswith(".kind"))
            if fields:
                label = f"Khi {', '.join(model_kinds.values())}"
                parts.append(
                    FormField(f"{name}.of-{next(iter(model_kinds))}", "fold", label, parts=fields)
                )
        kind = FormField(
            f"{name}.kind", "radio", attributes["label"], attributes["hint"],
            value=self._filled.value(f"{name}.kind"), groups=(ChoiceGroup("", kinds),),
            faults=tuple(self._filled.faults.get(f"{name}.kind", ())),
        )  # fmt: skip
        return FormField(kind="union", parts=(kind, *parts), **attributes)


def _named_in(field: FieldInfo) -> tuple[str, ...]:
    """Return the event topics or the kinds of things that a field refers to."""
    if topics := next(marks_of(field, Topics), None):
        return topics.begin
    return code.kinds if (code := names_something(field)) else ()


def _short(field: FormField) -> FormField:
    """Return the compact version of a field, for a table row."""
    return replace(
        field,
        hint="",
        required=field.required or field.name.endswith(SCORED),
        kind=_SHORTER.get(field.kind, field.kind),
    )


def _is_item(name: str, list_name: str) -> bool:
    """Return whether a name is that of an item in a list of plain values.

    >>> _is_item("units.3", "units"), _is_item("units.3.code", "units")
    (True, False)
    """
    return name.rpartition(".")[0] == list_name and name.rpartition(".")[2].isdecimal()


def _kind(name: str, bare: Any, field: FieldInfo) -> str:  # noqa: ANN401 — any annotation
    """Return the kind of input widget for a single value."""
    last = name.rpartition(".")[2]
    if bare is bool:
        return "check"
    if bare is date:
        return "day"
    if bare is str and any(marks_of(field, DayMark)):
        return "month"
    if bare is int:
        return "event" if EVENT in marks_of(field, type(EVENT)) else "count"
    if bare is Decimal:
        return "points"
    return "area" if last in _LONG else "line"


def variants(hint: Any) -> tuple[type[BaseModel], ...]:  # noqa: ANN401 — any annotation
    """Return the models in a union annotation; empty if it is not a union of several."""
    if get_origin(hint) is Annotated:
        return variants(get_args(hint)[0])
    if get_origin(hint) not in {Union, UnionType}:
        return ()
    members = [member for member in get_args(hint) if member is not type(None)]
    if len(members) == 1:
        return variants(members[0])
    return tuple(
        member for member in members if isinstance(member, type) and issubclass(member, BaseModel)
    )


def wrong_fields(fields: Sequence[FormField], row: str = "") -> Iterator[tuple[str, FormField]]:
    """Yield (title of the enclosing row, field) for each field that has errors."""
    for field in fields:
        if field.faults:
            yield row, field
        yield from wrong_fields(field.parts, row)
        for form_row in field.rows:
            yield from wrong_fields(form_row.fields, form_row.title or row)


def elsewhere(fields: Sequence[FormField], form_input: Filled) -> dict[str, str]:
    """Return the errors that belong to no single field, each with its row's name or ""."""
    at_fields = {says for field in every(fields) for says in field.faults}
    rows = {f"{field.name}.{row.number}" for field in every(fields) for row in field.rows}
    row_by_message: dict[str, str] = {}
    for name, messages in form_input.faults.items():
        for says in messages:
            if says not in at_fields:
                row_by_message.setdefault(says, name if name in rows else "")
    return row_by_message
