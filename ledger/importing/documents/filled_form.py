"""A form prefilled from an uploaded file, with the notes to show before it is submitted."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.form_fields import FormField
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.tables import Column
from ledger.tables.paper_head import paper_head
from ledger.tables.questions import CHOICE
from ledger.tables.table import TableReading

DEFAULT = f"{CHOICE}san-"
"""Begins the key of a question that has a default, and so does not hold the file back."""
STOPPED = "còn ô không dùng được; hãy sửa ô đó, hoặc chọn lại ở đầu dòng, rồi đọc lại"
"""Why a card or a table of criteria does not go into its form, and the way on."""
_WIDTH = 26


class FileDifference(NamedTuple):
    """A value that the ledger or the form already has, and that differs in the file.

    If this command cannot change it, `act` names one that can, and `given` prefills that form.
    """

    what: str
    before: str
    after: str
    act: str = ""
    given: Mapping[str, str] = {}
    correction: str = ""
    """The address that corrects the ledger's figure, where that may be a slip in typing."""


@dataclass
class FilledForm:
    """The fields of a form with the content of a file.

    `read` says what the file has, `doubts` name totals and words that do not match, `sent` is what
    it has otherwise than the ledger, and `drafted` what it replaces in a draft.
    """

    typed: Typed
    read: list[str] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)
    sent: list[FileDifference] = field(default_factory=list)
    drafted: list[FileDifference] = field(default_factory=list)
    is_empty: bool = False
    """Whether the file has nothing for the form."""
    is_known: bool = False
    """Whether the ledger has all of it already, so that nothing is to be recorded."""
    reason_in: Sequence[str] = ()
    """The fields that take the reason for what is sent otherwise; none if the form asks for it."""
    reason: str = ""
    """What that reason is until somebody writes another."""
    defaults: list[FormField] = field(default_factory=list)
    """Questions on what the file does not say, each with an answer that stands until changed."""
    unanswered: list[FormField] = field(default_factory=list)
    """Those of them that have no such answer, so that a part waits."""
    offers: Mapping[str, str] = field(default_factory=dict)
    """Check boxes of the form that are offered beside the file: their labels, by their names."""
    asks: Sequence[str] = ()
    """Optional fields of the form that are asked beside the file, because it does not say them."""
    papers: dict[str, str] = field(default_factory=dict)
    """If each sheet is a paper: the title of the sheet, by the field of its document."""
    links: dict[str, str] = field(default_factory=dict)
    """Pages on which refused cells are recorded instead: their addresses, by their names.

    The name of an act stands for the page on which it is filled in, at the file's place.
    """
    waits: bool = False
    """Whether a part is left out for now, so that the file is to be read again."""
    prose: Sequence[str] = ()
    """The paragraphs around its table, where they bear on what is recorded."""
    leaves_out: bool = False
    """Whether its author has said of some rows that they do not belong in the ledger."""

    def cite_as_listing(self, table: TableReading, cited_fields: Sequence[str] = ()) -> None:
        """Name a table whose rows cite papers of their own, so that its file can be kept.

        One with a column for persons is not, since a kept file cannot be erased. A paper in
        prose is no list, but itself the file of the papers that are `cited_fields`.
        """
        if any(c.personal and c.name in part.places for c in table.columns for part in table.parts):
            return
        for sheet in (part.sheet for part in table.parts[:1]):
            if sheet.marks.is_prose:
                self.papers |= dict.fromkeys(cited_fields, sheet.name)
                return
            citation = paper_head(sheet).paper or f"Bảng kê «{table.file}»"
            self.typed = with_values(self.typed, {"listing.printed": citation})
            self.papers["listing"] = sheet.name

    def ask(
        self,
        table: TableReading,
        key: str,
        label: str,
        options: Mapping[str, str] = {},
        kind: str = "radio",
        *,
        first: str = "",
        hint: str = "",
    ) -> str:
        """Ask what a table does not say; until answered, `first` or the first option stands."""
        answer = dict(table.answers.chosen).get(DEFAULT + key)
        if not answer or (options and answer not in options):
            answer = first or next(iter(options), "")
        groups = (ChoiceGroup("", options),) if options else ()
        self.defaults.append(
            FormField(DEFAULT + key, kind, label, hint, sometimes=True, value=answer, groups=groups)
        )
        return answer

    def leave_out(self, says: str) -> None:
        """Say which rows are never recorded, and why."""
        self.read.append(says)
        self.leaves_out = True

    def leave(self, name: str, reason: str) -> None:
        """Say why a unit is not recorded now, and let the file wait."""
        self.doubts.append(f"chưa ghi {name}: {reason}")
        self.waits = True


class FileKind(NamedTuple):
    """A kind of file: the act whose form it fills, its columns, and how it does that."""

    act: str
    holds: str
    """What a file of this kind has, such as «điểm tự chấm»."""
    columns: tuple[Column, ...]
    fill: Callable[..., FilledForm]
    """Takes the table, the choices and the form as it is; if it `is_planned`, also a `plan`."""
    headings: Sequence[str] = ()
    """Those of its template; by default one for each column."""
    known: Callable[[Choices], Iterable[Sequence[Cell]]] = lambda _: ()
    """The first cells of the rows that the template has already."""
    template: Callable[[Choices], Tab] | None = None
    """Makes a template whose columns depend on the place."""
    replaces_draft: bool = False
    """Whether nothing of a shared draft's rows is left once it has filled that."""
    has_layouts: bool = False
    """Whether `fill` knows further layouts, and asks for missing columns itself."""
    is_planned: bool = False
    """Whether its rows are compared with those that the same paper has entered."""

    def to_fill(self, choices: Choices) -> Tab:
        """Return the template, for an office that has no such table yet."""
        if self.template:
            return self.template(choices)
        headings = self.headings or [c.called for c in self.columns]
        rows = [(*row, *[None] * (len(headings) - len(row))) for row in self.known(choices)]
        return Tab("Mẫu", [TabColumn(heading, _WIDTH) for heading in headings], rows)


KINDS: dict[str, FileKind] = {}
"""By act."""
