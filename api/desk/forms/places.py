"""Places (đối tượng): the subject of a command, chosen by name before its form is shown.

A place holds the command's path parameters: a season, a unit, a cluster, a meeting. A parameter is
preset if it follows from the role or has only one choice. One that depends on another choice is
asked for after it.
"""

from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import get_args

from pydantic import BaseModel

from api.desk.forms.submissions import PLACE
from api.pages.filters import called
from api.pages.rendering import ENVIRONMENT
from ledger.acts.act import ACTIONS, Action
from ledger.acts.awarding.results import ResultLine
from ledger.acts.guard import MATTERS
from ledger.acts.scoring.bulk_commands import ScoredLine
from ledger.acts.scoring.verification import VerifiedLine
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.aggregates.reprimand import batch_label
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.choices import WITHIN_UNIT, ChoiceGroup, Choices
from ledger.desk.forms.effective_dates import with_day_explained
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.kernel.actors import Actor
from ledger.kernel.fields import NEW_CODE, Called, CodeOf, bare_type, marks_in, marks_of
from ledger.ledger import Ledger
from ledger.questions.scoring.awaited_scores import stages_in

NEW = "new."
"""The name prefix of the field for the code of something that the command will create."""
_INDEPENDENT = frozenset({"season", "council", "cluster", "unit", "body", "organisation", "person"})
"""The parameters that can be asked for while earlier ones are still unanswered."""
_CONTINUING_ACTS = frozenset({"meeting.hold"})
"""Commands that usually continue something that exists, though they can create a new one."""
_LABELS = {
    "batch": "Đợt văn bản",
    "body": "Cơ quan",
    "complaint": "Khiếu nại",
    "discipline": "Vụ kỷ luật",
    "dispute": "Ý kiến khác nhau",
    "group": "Nhóm của bộ tiêu chí",
    "inspection": "Cuộc thanh tra, kiểm tra, kiểm toán",
    "matter": "Vụ việc",
    "organisation": "Tổ chức đảng",
    "person": "Người",
    "position": "Sự kiện",
    "prosecution": "Vụ khởi tố, truy tố",
    "replacement": "Quyết định thay điều kiện",
    "shortcoming": "Kết luận hạn chế, khuyết điểm",
}


def unfillable(fields: Iterable[FormField]) -> dict[str, Action | None]:
    """Map each required list field without options, by label, to the command that creates one."""
    return {field.label: _creating_action(field.names) for field in _without_choice(fields)}


def _without_choice(fields: Iterable[FormField]) -> Iterator[FormField]:
    for form_field in fields:
        if (
            form_field.required
            and form_field.kind in {"select", "radio", "checks", "ordered"}
            and not form_field.choices
        ):
            yield form_field
        elif form_field.required:
            yield from _without_choice(form_field.parts)
            yield from _without_choice(part for row in form_field.rows for part in row.fields)


def _creating_action(kinds: Iterable[str]) -> Action | None:
    """Return the command that creates a thing of the first of `kinds`, or None if there is none."""
    first = next(iter(kinds), "")
    return next((action for action in ACTIONS.values() if first in action.offer.creates), None)


ENVIRONMENT.globals.update(
    unfillable=unfillable, maker_of=_creating_action, with_day_explained=with_day_explained
)


@dataclass
class Place:
    """A command's path parameters: those chosen so far, and those still missing."""

    codes: dict[str, str] = field(default_factory=dict)
    chosen_labels: list[tuple[str, str]] = field(default_factory=list)
    """What is chosen, as (label, name)."""
    fields_to_ask: list[FormField] = field(default_factory=list)
    """What is still to be chosen."""
    unavailable: list[str] = field(default_factory=list)
    """The labels of parameters for which the ledger has nothing to choose yet."""
    creating_action: Action | None = None
    """The command that creates the lacking thing."""


def missing_subject_message(action: Action, absent: Container[str]) -> str:
    """Return a message if a command needs a kind of thing that is `absent`; otherwise ""."""
    for name in action.parameters:
        new = NEW_CODE in marks_in(action.hints[name], object)
        if name in absent and not new:
            return f"Chưa có {_LABELS.get(name, 'Cuộc họp').lower()} nào"
    return ""


def choose_place(
    ledger: Ledger,
    actor: Actor,
    action: Action,
    parameters: Mapping[str, str],
    *,
    again: bool = False,
    whole: bool = False,
) -> Place:
    """Resolve a command's subject from URL parameters, applying defaults and listing what to ask.

    `again` asks for everything once more. `whole` resolves only the path parameters, and not the
    unit, criterion or batch in the body that is otherwise chosen first.
    """
    place = Place(
        {n: code for n, code in on_behalf_place(parameters).items() if n not in action.parameters}
    )
    for name in (*action.parameters, *(() if whole else _fields_chosen_first(action))):
        if name not in _INDEPENDENT and place.fields_to_ask:
            break  # it depends on what is still asked
        choices = Choices(ledger, actor, action, place.codes)
        part = _PlaceParameter(name, action, choices, ledger.today())
        names, code = part.names, parameters.get(name) or parameters.get(f"{NEW}{name}", "")
        unit = parameters.get("unit")
        if name == "cluster" and not code and unit and "season" in place.codes:
            reckoning, season = ledger.reckoning(), place.codes["season"]
            code = next(
                (cluster for cluster in names if unit in stages_in(reckoning, season, cluster)), ""
            )
        if part.is_batch and code:
            code = choices.free_batch(code)
        if not names and not part.is_new:
            place.unavailable.append(part.label)
            place.creating_action = _creating_action([name])
            break
        is_valid = code in names or (part.is_new and bool(code))
        only = "" if code and name in MATTERS else part.only_code  # never another than was named
        proposal = code if is_valid else only or ("" if names else part.proposed_code)
        if again or not (is_valid or proposal):
            if names:
                place.fields_to_ask.append(part.field(proposal or part.likely_code))
            place.fields_to_ask.extend(part.new_field(parameters.get(f"{NEW}{name}", "")))
        if proposal:
            place.codes[name] = proposal
        is_first_group = name == "group" and not names  # its code tells the reader nothing
        # The form's month decides which batch it becomes.
        if proposal and not (part.is_batch or is_first_group):
            place.chosen_labels.append((part.label, part.name_of(proposal)))
    return place


def place_field(name: str, action: Action, choices: Choices, code: str) -> FormField:
    """Return a drop-down field with which a form can change one of its path parameters."""
    part = _PlaceParameter(name, action, choices, choices.today)
    return FormField(
        PLACE + name, "select", part.label, required=True, value=code, groups=part.groups
    )


def on_behalf_place(values: Mapping[str, str]) -> dict[str, str]:
    """Return the `on_behalf_of` and `cluster` values of a form entered for somebody else."""
    names = ("on_behalf_of", "cluster") if values.get("on_behalf_of") else ()
    return {name: values[name] for name in names if values.get(name)}


def _fields_chosen_first(action: Action) -> tuple[str, ...]:
    """Return the body fields to choose before the form opens, since it shows their current data."""
    fields = action.body.model_fields
    if {"criterion", "seen"} <= fields.keys():  # `seen` is the current value that the author saw
        return ("criterion", "batch") if "batch" in fields else ("criterion",)
    if "unit" not in action.parameters and (lines := fields.get("lines")):
        item = bare_type((get_args(bare_type(lines.annotation)) or (None,))[0])
        if item in {ScoredLine, ResultLine, VerifiedLine}:
            return ()  # the form has rows for many units
        if isinstance(item, type) and issubclass(item, BaseModel) and "unit" in item.model_fields:
            return ("unit",)
    return ()


def single_subjects(action: Action, form_data: FormInput) -> dict[str, str]:
    """Return the unit, criterion or batch in a form's body, for each that has a single value."""
    subjects = {}
    for name in _fields_chosen_first(action):
        inputs = (path for path in form_data.typed if path.rpartition(".")[2] == name)
        values = {form_data.value(path) for path in inputs} - {""}
        if len(values) == 1:
            subjects[name] = values.pop()
    return subjects


def describe_place(
    action: Action, place: Mapping[str, str], names: Mapping[str, str], choices: Choices
) -> list[tuple[str, str]]:
    """Return what an act concerns as (label, name), also if it can no longer be chosen."""
    parts = []
    for name in action.parameters:
        code = place[name]
        is_only_group = name == "group" and not choices.names("group").keys() - {code}
        # A meeting that begins with the act has only a code yet, which the desk made.
        is_new_meeting = (
            name == "meeting" and action.name in _CONTINUING_ACTS and names.get(code, code) == code
        )
        if not (is_only_group or is_new_meeting):
            parts.append((_label(name, action), _display_name(name, code, names, choices)))
    return parts


def form_subject_text(
    ledger: Ledger, actor: Actor, form: Form, names: Mapping[str, str], season: str | None = None
) -> str:
    """Return text that distinguishes a form from others of its command, such as month or unit.

    `season` is that of the page; a form of another season names its own.
    """
    action = ACTIONS[form.act]
    choices = Choices(ledger, actor, action, form.place)
    place = {name: code for name, code in form.place.items() if name != "season" and code}
    parts = [_display_name(n, place[n], names, choices) for n in action.parameters if n in place]
    if season and form.place.get("season", season) != season:
        parts.append(f"năm {form.place['season']}")
    return "; ".join(parts)


def _display_name(name: str, code: str, names: Mapping[str, str], choices: Choices) -> str:
    """Return the name to show for the code in a path parameter."""
    if name == "batch":
        return batch_label(code)
    if name == "group":
        return group_named(code)
    if name in WITHIN_UNIT or name in {"person", "organisation"}:
        matches = (g.names[code] for g in choices.options(name) if code in g.names)
        return next(matches, anonymous_member_label(code) or code)
    if name in {"dispute", "complaint"} and (display_name := choices.names(name).get(code)):
        return f"{display_name}, số {code}"
    return called(code, names)


def group_named(code: str) -> str:
    """Return what people call a group of units with its own criteria; the desk numbers them.

    >>> group_named("NHOM-02"), group_named("CHUNG"), group_named("THCS")
    ('nhóm 2', 'nhóm chung', 'nhóm THCS')
    """
    return f"nhóm {'chung' if code == 'CHUNG' else code.removeprefix('NHOM-').lstrip('0')}"


ENVIRONMENT.filters["group_named"] = group_named


def _label(name: str, action: Action) -> str:
    """Return the Vietnamese label of a path parameter."""
    words = next((m for m in _marks(name, action) if isinstance(m, Called)), None)
    return _LABELS.get(name) or (words.label if words else "Đơn vị")


def _marks(name: str, action: Action) -> list[object]:
    """Return the annotations of a command's parameter or body field."""
    body = action.body.model_fields
    if name in body:
        return [*marks_of(body[name], object)]
    return [*marks_in(action.hints.get(name), object)]


class _PlaceParameter:
    """One parameter of a place, with its label, its options and its default."""

    def __init__(self, name: str, action: Action, choices: Choices, today: date) -> None:
        marks = _marks(name, action)
        self._choices = choices
        self.name = name
        self.label = _label(name, action)
        self.is_new = NEW_CODE in marks
        kinds = next((m.kinds for m in marks if isinstance(m, CodeOf)), (name,))
        self.groups = choices.options(*kinds)
        self.is_batch = self.is_new and name == "batch"
        """Whether it is a new batch of documents."""
        if self.is_batch:
            self.groups = ()  # a batch is forwarded once; a second one of a month is another batch
        self.names = {code: label for group in self.groups for code, label in group.names.items()}
        self.only_code = ""
        """The code to use without asking: the only option, or the only open season."""
        if not self.is_new and len(self.names) == 1:
            self.only_code = next(iter(self.names))
        elif name == "season":
            self.only_code = choices.open_season
        self.proposed_code = choices.new_code(name, today) if self.is_new else ""
        if name == "group" and not self.names:  # units keep the groups of last year
            self.proposed_code = choices.last_years_group or self.proposed_code
        self.likely_code = next(iter(self.names), "") if action.name in _CONTINUING_ACTS else ""

    def name_of(self, code: str) -> str:
        """Return the name to show beside the label once `code` is chosen."""
        default_name = group_named(code) if self.name == "group" else batch_label(code)
        display_name = self.names.get(code) or default_name
        if self.name == "season":  # «Năm thi đua: 2024», not «Năm thi đua: Năm thi đua 2024»
            return display_name.removeprefix(f"{self.label} ")
        return display_name

    def field(self, value: str) -> FormField:
        """Return the field in which it is chosen."""
        groups = self._choices.filter_ready(self.name, self.groups)
        if self.is_new:
            groups = (ChoiceGroup("", {"": "Chưa có trong sổ: lập mới"}), *groups)
        return FormField(self.name, "select", self.label, required=True, value=value, groups=groups)

    def new_field(self, value: str) -> tuple[FormField, ...]:
        """Return the field for the code of a new one, if the act may begin one."""
        if not self.is_new:
            return ()
        hint = "Viết liền, không dấu. Mã này đã được đề nghị sẵn, có thể đổi."
        return (
            FormField(
                f"{NEW}{self.name}", "line", f"{self.label}: mã mới", hint, required=True,
                value=value or self.proposed_code, seldom=self.name != "person",
            ),
        )  # fmt: skip
