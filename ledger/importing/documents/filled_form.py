"""A form prefilled from an uploaded file, with the notes to show before it is submitted.

Each command (`act`) that accepts a file registers a `FileKind`, whose `fill` function turns
the file's table into a `FilledForm`. A paper is a source document that events cite. A place
is the scope of a command, such as its season, cluster and unit.
"""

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
from ledger.tables.questions import CHOICE_PREFIX
from ledger.tables.table import TableReading

DEFAULTED_PREFIX = f"{CHOICE_PREFIX}san-"
"""The key prefix of questions that have a default answer, and so do not block the import."""
UNUSABLE_CELL_MESSAGE = "còn ô không dùng được; hãy sửa ô đó, hoặc chọn lại ở đầu dòng, rồi đọc lại"
"""The message for content that an unusable cell keeps out of the form, with the remedy."""
_WIDTH = 26


class FileDifference(NamedTuple):
    """A value that the ledger or the form already has, and that differs in the file.

    If this command cannot change it, `act` names one that can, and `prefill` prefills that form.
    """

    label: str
    before: str
    after: str
    act: str = ""
    prefill: Mapping[str, str] = {}
    correction: str = ""
    """The URL of the page that corrects the ledger's value, if that value may be a typo."""


@dataclass
class FilledForm:
    """A command's form fields (`typed`) filled from a file, with notes for the preview.

    `read` summarises the file's content, and `doubts` warns of totals and text that do not
    match. `sent` lists the differences from the ledger; `drafted`, the draft values replaced.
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
    """The fields that receive the reason for the `sent` differences; empty if the form asks."""
    reason: str = ""
    """The default text of that reason."""
    defaults: list[FormField] = field(default_factory=list)
    """Questions about what the file omits, each with a default answer."""
    unanswered: list[FormField] = field(default_factory=list)
    """The questions in `defaults` that lack a usable answer, and so block part of the file."""
    offers: Mapping[str, str] = field(default_factory=dict)
    """Check boxes of the form that are offered beside the file: their labels, by their names."""
    asks: Sequence[str] = ()
    """Optional fields of the form that are asked beside the file, because it does not say them."""
    papers: dict[str, str] = field(default_factory=dict)
    """Maps a document field of the form to the title of the sheet that is that document."""
    links: dict[str, str] = field(default_factory=dict)
    """Maps link text to the URL of a page that can record what this form refuses.

    A command's name in place of a URL means that command's form, in the file's scope.
    """
    waits: bool = False
    """Whether a part is left out for now, so that the file is to be read again."""
    prose: Sequence[str] = ()
    """The paragraphs around the file's table, if they affect what is recorded."""
    leaves_out: bool = False
    """Whether some rows are deliberately not recorded; see `leave_out`."""

    def cite_as_listing(self, table: TableReading, cited_fields: Sequence[str] = ()) -> None:
        """Cite a list of documents as a document itself, so that its file can be stored.

        A table with a column of personal data is not cited, because a stored file cannot be
        erased. A prose document is not a list: it is attached to the `cited_fields` instead.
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
        """Add a question with a default answer to the preview, and return the current answer.

        The default is `first`, or else the first option.
        """
        answer = dict(table.answers.chosen).get(DEFAULTED_PREFIX + key)
        if not answer or (options and answer not in options):
            answer = first or next(iter(options), "")
        groups = (ChoiceGroup("", options),) if options else ()
        self.defaults.append(
            FormField(
                DEFAULTED_PREFIX + key,
                kind,
                label,
                hint,
                sometimes=True,
                value=answer,
                groups=groups,
            )
        )
        return answer

    def leave_out(self, says: str) -> None:
        """Say which rows are never recorded, and why."""
        self.read.append(says)
        self.leaves_out = True

    def postpone(self, name: str, reason: str) -> None:
        """Note why `name` is not recorded yet, and mark the file to be read again."""
        self.doubts.append(f"chưa ghi {name}: {reason}")
        self.waits = True


class FileKind(NamedTuple):
    """A kind of file: the act whose form it fills, its columns, and how it does that."""

    act: str
    content_label: str
    """What a file of this kind has, such as «điểm tự chấm»."""
    columns: tuple[Column, ...]
    fill: Callable[..., FilledForm]
    """Takes the table, the choices and the current form fields; with `is_planned`, a `plan` too."""
    headings: Sequence[str] = ()
    """The headings of the downloadable template; by default one for each column."""
    template_rows: Callable[[Choices], Iterable[Sequence[Cell]]] = lambda _: ()
    """Returns the leading cells of the template's prefilled rows, such as the units' names."""
    template: Callable[[Choices], Tab] | None = None
    """Makes a template whose columns depend on the place."""
    replaces_draft: bool = False
    """Whether the file replaces all the rows of a shared draft."""
    has_layouts: bool = False
    """Whether `fill` knows further layouts, and asks for missing columns itself."""
    is_planned: bool = False
    """Whether its rows are compared with earlier imports of the same document; see `plan.py`."""

    def blank_template(self, choices: Choices) -> Tab:
        """Return the template, for an office that has no such table yet."""
        if self.template:
            return self.template(choices)
        headings = self.headings or [c.usual_heading for c in self.columns]
        rows = [(*row, *[None] * (len(headings) - len(row))) for row in self.template_rows(choices)]
        return Tab("Mẫu", [TabColumn(heading, _WIDTH) for heading in headings], rows)


FILE_KINDS: dict[str, FileKind] = {}
"""The kinds of importable file, by command name. Each reader module adds its own on import."""
