"""Build the fields of a form from the pydantic model of a command's request body.

A field's name is its path in the body, such as `lines.0.points`, so typed values, validation errors
(faults) and the page all use the same name. To draw a field is to build its `FormField`. The widget
follows from the field's type and its `Annotated` metadata (marks); some fields are special by name.
`Choices` supplies the options that the user's role has in this form, such as units or criteria.

A fold is a collapsed section of the page, an act a command, and a paper a cited source document.
The standing body is the council's secretariat, which can enter commands for other organisations.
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
from ledger.acts.organising.new_codes import person_code
from ledger.acts.required_fields import Needed, NeededWhen
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.dispute_fields import layout_as_objection, layout_by_dispute_kind
from ledger.desk.forms.form_fields import (
    PREFILLED_MARKER,
    SCORE_SUFFIXES,
    FormField,
    FormInput,
    FormRow,
    walk_fields,
)
from ledger.desk.forms.hints import trim_repeated_label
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
    bare_type,
    caption_of,
    marks_of,
    referenced_kinds,
)
from ledger.kernel.values import STORED_FILE, DayMark, DocumentRef
from ledger.rulebook.formulas import Lookup, PassFail
from ledger.rulebook.leadership import leaders_called
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from ledger.rulebook.unitemised import ITEMISES_OPTIONS

_TEXT_AREA_FIELDS = frozenset(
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
_CLERK_FIELDS = ("represented", "source")
"""Fields that a form has only where it knows that the standing body enters the act."""
_ABOUT_CODES = re.compile(r"(Mã|Số của) [^.]*\.\s*")
"""Sentences of hints that describe codes: where something is chosen by name, they would mislead."""
_MAX_RADIOS = 6
"""The most options shown as radio buttons; more become a drop-down list."""
_PRINTED = "Loại, số và ngày"
"""The label of a document's one-line citation: «kind, number and date»."""
_BEHALF = "Nơi đã làm việc này."
_BEHALF_OR_OWN = f"{_BEHALF} Để trống nếu là chính cơ quan anh/chị."
_MONTH = "month"
"""A batch of reprimands takes it from its papers, so a form does not require it."""
_COMMON_LABELS = {"on": "Ngày của việc", "on_behalf_of": "Ghi thay cho"}
"""Labels of the fields that all commands have, the same as on check pages and event lists."""
_DOCUMENT_EXAMPLE = "Ví dụ: Quyết định số 77/QĐ-UBND ngày 05/12/2024"
_CODE_LABELS = {"Mã": "Tên", "Mã văn bản": "Văn bản", "Mã nơi xếp loại": "Nơi xếp loại trong sổ"}
"""Replacement labels for fields in which a code is picked by name."""
_ABOUT_RATER = frozenset({"rated_by_body", "evaluator"})
"""What a rating can say about the party body beside its name."""
_ITEMISES = "itemises"
_YES_NO = {"1": "Có", "0": "Không"}
_SHORTER = {"area": "line", "radio": "select"}
"""The compact widget that replaces a larger one in a table row."""
_SUBJECT_SUFFIXES = (".organisation", ".criterion", ".cluster")
"""Name endings of the fields that identify a table row and give it its title."""
_FOLLOWING_THE_ROW = frozenset({"covers"})
"""Fields left out of a titled row, because by default they follow from its subject."""


def draw_fields(
    model: type[BaseModel],
    form_input: FormInput,
    within: str = "",
    choices: Choices | None = None,
    only: Collection[str] = (),
) -> tuple[FormField, ...]:
    """Return the form fields of a model, with their typed values, errors and options.

    `within` is the name prefix of a nested model. `only` limits the result to some field
    names.
    """
    builder = _FieldBuilder(form_input, choices)

    def is_asked_for(name: str, field: FieldInfo) -> bool:
        if name in _LEFT_OUT and not (name == SEEN and field.is_required()):
            return False
        if only and name not in only:
            return False
        if within:  # only top-level fields can be unused by a role
            return True
        return name not in (choices.unused_fields if choices else _CLERK_FIELDS)

    fields = (
        builder.field(f"{within}{name}", field)
        for name, field in model.model_fields.items()
        if is_asked_for(name, field)
    )
    raises_dispute = "claimed" in model.model_fields  # no other form has this field
    asks_kind = raises_dispute and form_input.value("kind") != "SCORE"
    # Drop idle fields (optional lists without options). `disputed` gets its options later.
    active_fields = [f for f in fields if not f.is_idle or (asks_kind and f.name == "disputed")]
    shown_fields = _with_rater_folded(active_fields)
    if within:
        return shown_fields
    if choices and choices.file_needed:
        shown_fields = with_file_needed(shown_fields, choices.paper_needed)
    ranked_fields = _with_day_placed(sorted(shown_fields, key=_rank))
    if raises_dispute and not asks_kind:  # an objection to a score
        return layout_as_objection(shown_fields)
    if asks_kind and choices and not only:
        return layout_by_dispute_kind(ranked_fields, choices)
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
    """Move the details about the party body that gave a rating into one collapsed section."""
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


class _FieldBuilder:
    """Draws the fields of one form."""

    def __init__(self, form_input: FormInput, choices: Choices | None) -> None:
        self._input = form_input
        self._choices = choices

    def model(self, model: type[BaseModel], within: str) -> tuple[FormField, ...]:
        return draw_fields(model, self._input, within, self._choices)

    def field(self, name: str, field: FieldInfo) -> FormField:
        """Return one field of a model with everything within it."""
        value_type = bare_type(field.annotation)
        short_name = name.rpartition(".")[2]
        has_needed_mark = any(isinstance(mark, Needed) for mark in field.metadata)
        is_needed = field.is_required() or has_needed_mark or self._is_clerks_paper(name)
        groups = self._groups(name, field)
        label, hint = self._label_and_hint(name, field, has_options=groups is not None)
        needed_when = [mark.description for mark in field.metadata if isinstance(mark, NeededWhen)]
        if is_needed or name == "source":
            needed_when = []
        hint = " ".join([hint, *needed_when]).strip()
        if groups is not None:
            hint = _ABOUT_CODES.sub("", f"{hint} ").strip()
        attributes: dict[str, Any] = {
            "name": name,
            "label": label,
            "hint": trim_repeated_label(hint, label),
            "required": is_needed and name != _MONTH,
            "faults": tuple(self._input.faults.get(name, ())),
            "seldom": short_name in _SELDOM and not (is_needed or needed_when),
            "sometimes": bool(needed_when) or "Bắt buộc" in hint,  # «Required if …»
            "names": _named_in(field),
        }
        if models := variants(field.annotation):
            return self._union_field(models, name, attributes)
        if get_origin(value_type) is tuple:
            return self._list_field(bare_type(get_args(value_type)[0]), field, groups, attributes)
        if isinstance(value_type, type) and issubclass(value_type, BaseModel):
            kind = "document" if issubclass(value_type, DocumentRef) else "record"
            return FormField(kind=kind, parts=self.model(value_type, f"{name}."), **attributes)
        attributes["sometimes"] |= short_name in {"date", _MONTH}  # read from a paper's line
        if short_name == _ITEMISES:
            return self._itemises(self._input.value(name), attributes)
        return self._single_field(value_type, field, groups, attributes)

    def _is_clerks_paper(self, name: str) -> bool:
        return self._choices is not None and name == self._choices.paper_needed

    def _label_and_hint(self, name: str, field: FieldInfo, *, has_options: bool) -> tuple[str, str]:
        last = name.rpartition(".")[2]
        if last == "printed":
            label, hint = _PRINTED, _DOCUMENT_EXAMPLE
        elif words := caption_of(field):
            label, hint = words.label, words.hint
        else:
            label, hint = last, ""
        if has_options:
            label = _CODE_LABELS.get(label, label)
        label = _COMMON_LABELS.get(name, label)
        wording = self._in_local_words({"label": label, "hint": hint.replace(", nếu có.", ".")})
        return wording["label"], wording["hint"]

    def _groups(self, name: str, field: FieldInfo) -> tuple[ChoiceGroup, ...] | None:
        """Return a field's options, or None if it takes free input."""
        if names := names_of(field.annotation):
            never = {code for mark in marks_of(field, NeverChosen) for code in mark.codes}
            names = self._choices.code_names(field.annotation) if self._choices else names
            offered_names = {code: name for code, name in names.items() if code not in never}
            return (ChoiceGroup("", self._in_local_words(offered_names)),)
        if self._choices is None:
            return None
        if topics := next(marks_of(field, Topics), None):
            return self._choices.group_events(self._choices.event_labels(*topics.prefixes))
        reference = referenced_kinds(field)
        if reference is None:
            return None
        row_prefix = name[: name.rfind(".") + 1]
        groups = self._in_row(self._choices, row_prefix, reference.kinds)
        if reference.kinds == ("person",):
            return (*groups, self._outsider(name, groups))
        if "unit" in reference.kinds:
            groups = self._choices.filter_by_stage(groups, self._input.all_values)
        can_name_new_thing = "transfer" in name or name == "continuing"
        return (*groups, self._new_in_form()) if can_name_new_thing else groups

    def _in_row(self, choices: Choices, row: str, kinds: Sequence[str]) -> tuple[ChoiceGroup, ...]:
        """Return the choices of a field, whose codes may depend on the unit or batch beside it."""
        value = self._input.value
        if kinds == ("criterion",):
            return choices.criteria_for(
                value(f"{row}unit"), all_clusters=value("all_clusters") == "1"
            )
        if kinds == ("reprimand",):
            return choices.reprimands_from(value(f"{row}batch"))
        return choices.without_always_refused(choices.options(*kinds))

    def _in_local_words(self, names: Mapping[str, str]) -> dict[str, str]:
        """Return names as people say them in the cluster or block that the form is about."""
        kind = self._choices.cluster_kind if self._choices else ""
        return {code: leaders_called(name, kind) for code, name in names.items()}

    def _outsider(self, name: str, groups: Sequence[ChoiceGroup]) -> ChoiceGroup:
        """Return the option «another person», for someone without a role in the ledger.

        Its code is the one already chosen for such a person, or else a new one.
        """
        code = self._input.value(name)
        if not code or any(code in group.names for group in groups):
            code = person_code()
        return ChoiceGroup("", {code: "Người khác, không có vai trò trong sổ"})

    def _new_in_form(self) -> ChoiceGroup:
        """Return the things that this same form creates, as targets of a transfer."""
        code_fields = [key for key in self._input.typed if re.fullmatch(r"new\.\d+\.code", key)]
        value = self._input.value
        new_names = {value(key): value(key.removesuffix("code") + "name") for key in code_fields}
        if not code_fields and self._choices:
            new_names = {self._choices.new_code("new"): ""}
        labels = {
            code: name or f"Lập mới, dòng {row}"
            for row, (code, name) in enumerate(new_names.items(), 1)
        }
        return ChoiceGroup("Lập mới trong phiếu này", labels)

    def _single_field(
        self,
        bare: Any,  # noqa: ANN401 — any annotation
        field: FieldInfo,
        groups: tuple[ChoiceGroup, ...] | None,
        attributes: dict[str, Any],
    ) -> FormField:
        """Return the field of a single value."""
        name = attributes["name"]
        value = self._input.value(name)
        if self._choices and name not in self._input.typed:
            value = self._choices.clerk_defaults.get(name, "")
        if (special := self._special_field(field, groups, value, attributes)) is not None:
            return special
        is_new = NEW_CODE in marks_of(field, type(NEW_CODE)) and self._choices is not None
        if not value and is_new:
            value = self._proposed_code(name)
        if groups is None:
            is_hidden = value and is_new and self._choices and self._choices.has_automatic_code
            kind = "hidden" if is_hidden else _widget_kind(name, bare, field)
            return FormField(kind=kind, value=value, **attributes)
        has_many = len(groups) > 1 or any(len(group.names) > _MAX_RADIOS for group in groups)
        reference = referenced_kinds(field)
        is_award = reference is not None and reference.kinds[0].endswith("award")
        suits_radio = is_award or name == "entry" or bool(names_of(field.annotation))
        is_radio = suits_radio and not has_many
        codes = [code for group in groups for code in group.names]
        # Preselect the only option of a required field, but not in a row or nested record: a value
        # there would say that the whole part applies, which is the author's choice.
        may_preselect = "." not in name and name not in self._input.typed
        if attributes["required"] and len(codes) == 1 and may_preselect:
            value = value or codes[0]
        if is_radio and groups and not attributes["required"]:
            # A radio button cannot be unticked, so add the option «Không nêu» (not stated).
            blank_labels = (mark.blank for mark in marks_of(field, Called) if mark.blank)
            groups = (ChoiceGroup("", {"": next(blank_labels, "Không nêu"), **groups[0].names}),)
        return FormField(
            kind="radio" if is_radio else "select", value=value, groups=groups, **attributes
        )

    def _special_field(
        self,
        field: FieldInfo,
        groups: tuple[ChoiceGroup, ...] | None,
        value: str,
        attributes: dict[str, Any],
    ) -> FormField | None:
        """Return the field if it needs a special widget, such as an upload; otherwise None."""
        name = attributes["name"]
        if STORED_FILE in marks_of(field, type(STORED_FILE)):
            return self._upload(attributes)
        if name == SEEN:
            return FormField(kind="hidden", value=value, **attributes)
        if name == OWN_ADDRESS and groups is None:
            shown_address = self._input.value(f"{name}.shown")
            return FormField(kind="address", value=value, values=(shown_address,), **attributes)
        if name == "on_behalf_of" and self._choices:
            behalf = self._choices.behalf
            attributes["required"] = bool(behalf and behalf.required)
            is_usual = bool(behalf and (behalf.required or behalf.allows_council))
            often_acts_for_itself = is_usual and not attributes["required"]
            hint = _BEHALF_OR_OWN if often_acts_for_itself else _BEHALF
            attributes |= {"seldom": not is_usual, "hint": hint, "sometimes": False}
            if behalf is None:  # the role can only act for itself
                return FormField(kind="hidden", value=value, **attributes)
        # An empty box could not tell «no» from «not said».
        needs_answer = field.is_required() or field.default is True or name == "bonus_inside"
        if bare_type(field.annotation) is bool and needs_answer:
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
        unit = self._input.value(f"{row}unit") or (choices.one_unit if choices else "")
        criterion = self._input.value(f"{row}criterion")
        question = choices.itemising_question(unit, criterion) if choices else ""
        if not (question or attributes["faults"]):
            return FormField(attributes["name"], "hidden", label="", value=value)
        attributes |= {"label": question or attributes["label"], "hint": "", "sometimes": True}
        return FormField(
            kind="radio", value=value, groups=(ChoiceGroup("", ITEMISES_OPTIONS),), **attributes
        )

    def _proposed_code(self, name: str) -> str:
        """Return a code for a new thing in a row, such as VB-02; empty outside of rows."""
        # The padding lets a name with fewer than three parts unpack.
        *_, rows, number, _last = ["", "", *name.split(".")]
        if not number.isdecimal() or self._choices is None:
            return ""
        return self._choices.new_code(rows, nth=int(number))

    def _upload(self, attributes: dict[str, Any]) -> FormField:
        """Return a file field, with the uploaded file's name and citation, or files to reuse."""
        prefix = attributes["name"].rpartition(".")[0]
        name = f"{prefix}.upload"
        upload = self._input.files.get(name)
        chosen_hash = self._input.value(attributes["name"])
        if self._choices and f"{prefix}.printed" not in self._input.typed:
            chosen_hash = chosen_hash or self._choices.clerk_defaults.get(attributes["name"], "")
        groups = self._sent_before
        # A chosen file that is not among the choices would be lost.
        if chosen_hash and not any(chosen_hash in group.names for group in groups):
            groups += (ChoiceGroup("Đã chọn", {chosen_hash: "Tệp đã gửi cho văn bản này"}),)
        faults = (*attributes["faults"], *self._input.faults.get(name, ()))
        hint = "Tệp PDF, ảnh chụp, Word hoặc Excel, tối đa 10 MB."
        return FormField(
            name,
            "upload",
            "Bản đã ký" if attributes["label"] == "Tệp" else attributes["label"],
            hint,
            value=upload.name if upload else "",
            values=(chosen_hash, upload.citation if upload else ""),
            groups=() if upload else groups,
            faults=faults,
        )

    @cached_property
    def _sent_before(self) -> tuple[ChoiceGroup, ...]:
        """Return the files that can be chosen instead of sending them again."""
        in_form = {file.sha256: file.name for file in self._input.files.values()}
        in_ledger = self._choices.documents if self._choices else {}
        groups = (ChoiceGroup("Trong phiếu này", in_form), ChoiceGroup("Đã ghi vào sổ", in_ledger))
        return tuple(group for group in groups if group.names)

    def _list_field(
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
            has_rows = (
                self._input.names_under(f"{name}.") or attributes["required"] or not within_row
            )
            numbers = self._input.row_numbers(name) if has_rows else []
            rows = tuple(self._row(item, f"{name}.{n}.", n) for n in numbers)
            return FormField(kind="rows", rows=rows, **attributes)
        values = tuple(self._input.typed.get(name, ()))
        for faulty_name, messages in self._input.faults.items():
            if _is_item(faulty_name, name):
                attributes["faults"] += tuple(messages)
        if groups is None:
            return FormField(kind="lines", value="\n".join(values), **attributes)
        if self._choices and any(marks_of(field, Topics)):
            # Only the latest events are offered, so add older ones that are «Đã chọn» (chosen).
            older_events: dict[str, str] = {}
            for position in values:
                if not any(position in group.names for group in groups):
                    older_events.update(self._choices.event_label(position))
            groups = (ChoiceGroup("Đã chọn", older_events), *groups) if older_events else groups
        kind = "ordered" if ORDERED in marks_of(field, type(ORDERED)) else "checks"
        return FormField(kind=kind, groups=groups, values=values, **attributes)

    def _row(self, item: type[BaseModel], prefix: str, number: int) -> FormRow:
        """Return one row of a list; if its subject is prefilled, a compact row with a title."""
        fields = self.model(item, prefix)
        preset = self._prefilled_names(fields, prefix)
        preset_names = {f"{prefix}{name}" for name in preset.split()}
        suffixes = ".unit" if item is RatedUnit else _SUBJECT_SUFFIXES
        preset_fields = [field for field in fields if field.name in preset_names]
        subjects = [field for field in preset_fields if field.name.endswith(suffixes)]
        if not subjects or any(field.faults for field in subjects):
            return FormRow(number, fields, preset, faults=self._faults_of(prefix))

        left_out = self._needless_in_titled_row(item, subject=subjects[-1].value)
        row_fields = tuple(
            FormField(field.name, "hidden", field.label, value=field.value)
            if field.name in preset_names and not field.faults
            else _compact(field)
            for field in fields
            if field.name.rpartition(".")[2] not in left_out
        )
        title_fields = [field for field in preset_fields if field.choices]
        title, unit_name = self._title_and_unit(title_fields, f"{prefix}unit")
        return FormRow(number, row_fields, preset, title, self._faults_of(prefix), unit_name)

    def _prefilled_names(self, fields: Sequence[FormField], prefix: str) -> str:
        """Return the names of a row's fields that the program prefilled, separated by spaces."""
        marker = f"{prefix}{PREFILLED_MARKER}"  # the hidden field that keeps this list
        if any(name != marker for name in self._input.names_under(prefix)):
            return self._input.value(marker)
        # The row is new, so each of its values is a default.
        return " ".join(field.name[len(prefix) :] for field in walk_fields(fields) if field.value)

    def _needless_in_titled_row(self, item: type[BaseModel], subject: str) -> frozenset[str]:
        """Return the fields that a row need not ask for, given the code of what it is about."""
        is_self_score = "key" in item.model_fields
        needless = self._unused_score_fields(subject) if is_self_score else _FOLLOWING_THE_ROW
        if item is RatedUnit and self._choices and subject in self._choices.organisation_of:
            return needless | {"organisation_name"}  # the unit's party organisation is known
        return needless

    def _title_and_unit(self, fields: Sequence[FormField], unit_field: str) -> tuple[str, str]:
        """Return a row's title, made of `fields`, and the unit's name if the title has it."""
        if self._choices and self._choices.one_unit:  # the page's heading names it
            fields = [field for field in fields if field.name != unit_field]
        unit = self._input.value(unit_field)
        title = ": ".join(self._value_label(field, unit) for field in fields)
        names = (field.choices.get(field.value, "") for field in fields if field.name == unit_field)
        return title, next(names, "")

    def _value_label(self, field: FormField, unit: str) -> str:
        """Return the name of what a field holds; a criterion as the card of a unit has it."""
        if (
            self._choices
            and field.name.endswith(".criterion")
            and field.value in self._choices.leaves
        ):
            return self._choices.criterion_label(field.value, unit)
        return {TOTAL_LINE: TOTAL_NAME, **field.choices}.get(field.value, field.value)

    def _faults_of(self, begins: str) -> tuple[str, ...]:
        return tuple(self._input.faults.get(begins.removesuffix("."), ()))

    def _unused_score_fields(self, criterion: str) -> frozenset[str]:
        """Return the fields of a self-scored line that its criterion does not take."""
        leaf = self._choices.leaves.get(criterion) if self._choices else None
        match leaf.rule if leaf else None:
            case None:
                return frozenset({"measured", "key"})
            case Lookup() | PassFail():
                return frozenset({"points", "measured"})
            case _:
                return frozenset({"points", "key"})

    def _union_field(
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
            value=self._input.value(f"{name}.kind"), groups=(ChoiceGroup("", kinds),),
            faults=tuple(self._input.faults.get(f"{name}.kind", ())),
        )  # fmt: skip
        return FormField(kind="union", parts=(kind, *parts), **attributes)


def _named_in(field: FieldInfo) -> tuple[str, ...]:
    """Return the event topics or the kinds of things that a field refers to."""
    if topics := next(marks_of(field, Topics), None):
        return topics.prefixes
    return code.kinds if (code := referenced_kinds(field)) else ()


def _compact(field: FormField) -> FormField:
    """Return the compact version of a field, for a table row."""
    return replace(
        field,
        hint="",
        required=field.required or field.name.endswith(SCORE_SUFFIXES),
        kind=_SHORTER.get(field.kind, field.kind),
    )


def _is_item(name: str, list_name: str) -> bool:
    """Return whether a name is that of an item in a list of plain values.

    >>> _is_item("units.3", "units"), _is_item("units.3.code", "units")
    (True, False)
    """
    return name.rpartition(".")[0] == list_name and name.rpartition(".")[2].isdecimal()


def _widget_kind(name: str, bare: Any, field: FieldInfo) -> str:  # noqa: ANN401 — any annotation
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
    return "area" if last in _TEXT_AREA_FIELDS else "line"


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


def fields_with_faults(
    fields: Sequence[FormField], row: str = ""
) -> Iterator[tuple[str, FormField]]:
    """Yield (title of the enclosing row, field) for each field that has errors."""
    for field in fields:
        if field.faults:
            yield row, field
        yield from fields_with_faults(field.parts, row)
        for form_row in field.rows:
            yield from fields_with_faults(form_row.fields, form_row.title or row)


def faults_outside_fields(fields: Sequence[FormField], form_input: FormInput) -> dict[str, str]:
    """Return the errors that belong to no single field, each with its row's name or ""."""
    at_fields = {says for field in walk_fields(fields) for says in field.faults}
    rows = {f"{field.name}.{row.number}" for field in walk_fields(fields) for row in field.rows}
    row_by_message: dict[str, str] = {}
    for name, messages in form_input.faults.items():
        for says in messages:
            if says not in at_fields:
                row_by_message.setdefault(says, name if name in rows else "")
    return row_by_message
