"""Compare a re-uploaded file with what was recorded from its document (so với lần đã ghi).

People fix a typo by correcting the file and sending it again. So a document (`paper`) is
identified by its issuer, number, symbol and year, never by the file's hash. An entry is the
events that one command recorded from it. The package `resent` defines a row for each kind.

The plan classifies each row as same, added, changed, gone (missing from the file) or replaced
(it repeats a value that was corrected since). Only added rows go into the form unasked. For
changes, the user says whether the file is a correction, another document, or a further part.
An entry loses a row only if it shares another row with the file, so that an annex removes
nothing. A corrected one-row decision thus looks like an annex: the old row stays and is shown.

The page and the command line show the plan and run its steps. It is checked again under the
append lock. Each corrected entry takes a transaction; a second run plans what is left.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from pydantic import ValidationError

from ledger.aggregates.paper import is_one_paper
from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.days import DAY
from ledger.desk.forms.filled import body_of
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.forms.paper_lines import with_details_read
from ledger.importing.documents.filled_form import DEFAULT, FileDifference
from ledger.importing.matching import (
    NUMBER,
    UNSTATED,
    ValueMismatch,
    Values,
    as_text,
    compare,
    day_of,
)
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.tables.cells import typed_day

Key = tuple[str, ...]

ANSWER, REASON = "paper", "correct"
"""The names of the plan's two questions."""
SEVERAL = "_several"
"""Marks a reason that was given for several files at once."""
CORRECT, AGAIN, NEW, PART, KEEP = "correct", "again", "new", "part", "keep"
ANSWERS = {
    CORRECT: "Lần trước ghi nhầm: sửa sai theo tệp này",
    AGAIN: "Sửa sai theo tệp này, cả những chỗ đã sửa hoặc đã bỏ trước đó",
    NEW: "Đây là văn bản khác",
    PART: "Tệp chỉ là một phần của văn bản: không bỏ gì",
    KEEP: "Sổ đúng: giữ như sổ, chỉ ghi dòng mới",
}
PAPER = "văn bản"
"""The label of a row's document."""
HEAD = ""
"""The first key part of the pseudo-row for an entry's heading (document, date and author)."""
_TO_DROP = "; ghi nhầm thì bỏ bằng «Sửa sai» ở trang của việc đó"
_THERE, _ABSENT, _NAMED = "có", "không có", 10


class PlannedAct(NamedTuple):
    """A correction or revision command that must run before the file's own form is submitted."""

    act: str
    place: Mapping[str, str]
    typed: Typed
    papers: Sequence[str] = ()
    """The document fields to which the uploaded file is attached."""
    has_signed_copy: bool = False
    """Whether these have a signed copy already, which only another signed copy replaces."""


class FilePlan:
    """How a file differs from its document's entries, and how the user chose to resolve that."""

    def __init__(self, ledger: Ledger, file: OfficeFile, stated_fields: Mapping[str, str]) -> None:
        """Start an empty plan. `stated_fields` come from the heading and the user's answers."""
        self.ledger, self.by, self.place, self.stated = ledger, file.by, file.place, stated_fields
        self.paper = _paper_in(stated_fields)
        self.day = typed_day(stated_fields.get(DAY, "")) or (
            self.paper.date if self.paper else None
        )
        self.reason = stated_fields.get(REASON, "").strip()
        self.same, self.added, self.changed = set[Key](), set[Key](), set[Key]()
        self.gone, self.replaced = set[Key](), set[Key]()
        self.apart = set[Key]()
        """The recorded rows of entries that share no row with the file, and may be annexes."""
        self._is_doubtful = False
        """Whether the user must choose an answer, because giving only a reason is ambiguous."""
        self.options: list[str] = []
        self.labels = {**ANSWERS}
        """What each answer is called for this kind of file."""
        self.answer = ""
        self.differences: list[FileDifference] = []
        self.notes: list[str] = []
        self.acts: list[PlannedAct] = []
        self.goes_on = False
        """Whether the file may have more to record after `acts` have run."""
        self.is_unfinished = False
        """Whether an earlier import of this same file may have left some rows unrecorded."""

    def compare(  # noqa: PLR0913 — each tells what a kind of file may be
        self,
        rows: Mapping[Key, Values],
        entered_rows: Mapping[Key, Values],
        former: Iterable[tuple[Key, Values]],
        name: Callable[[Key], str],
        *,
        omitted: Collection[Key] = (),
        may_go: Collection[Key] = (),
        may_be_part: bool = False,
        may_be_new: bool | None = None,
        barred: Callable[[Collection[Key]], str] = lambda _: "",
        was_corrected: bool = False,
        has_grown: bool = False,
    ) -> None:
        """Classify the file's `rows` against the valid `entered_rows` and voided `former` ones.

        Also set the answers on offer and the differences to show; `name` labels a row.
        A recorded row that the file lacks is gone if it is in `may_go`; if it is only in
        `omitted`, it gets a note. `barred` returns advice if some rows cannot be corrected from
        a file. `may_be_part` and `may_be_new` offer those answers; by default `NEW` is offered
        unless number and date prove that the document is the same.

        Without valid rows, `former` is ignored and the file counts as new, unless its entry
        `was_corrected` into other rows or the file `has_grown` since. The user then says
        whether the voided rows come back.
        """
        result = compare(
            rows, entered_rows, former if entered_rows or was_corrected or has_grown else ()
        )
        self.same, self.changed, self.added = result.same, result.changed, result.added
        self.replaced, self.gone = result.former, {*may_go} - rows.keys()
        differences = {
            key: _describe_differences(name(key), result.differences.get(key)) for key in rows
        }
        papers = (
            key for key in rows.keys() & entered_rows if key[0] == HEAD or key in self.changed
        )
        is_one = any(
            _is_surely_same_paper(entered_rows[key].get(PAPER), rows[key].get(PAPER))
            for key in papers
        )
        offers = {
            CORRECT: self.changed or self.gone,
            AGAIN: self.replaced,
            NEW: (self.changed or self.gone) and not is_one
            if may_be_new is None
            else may_be_new and (self.changed or self.replaced),
            PART: self.gone or may_be_part,
            KEEP: self.changed or self.replaced,
        }
        if instead := barred(self.changed | self.gone):
            offers |= {CORRECT: False, AGAIN: False, PART: False, KEEP: True}
            self.notes.append(instead)
        self.options = [answer for answer, is_offered in offers.items() if is_offered]
        renumbered_keys = {
            key for key in self.changed if any(d.what.endswith(NUMBER) for d in differences[key])
        }
        self._is_doubtful = any(self._doubts(rows, entered_rows, renumbered_keys))
        self._take_answer(entered_rows)
        if self.answer == NEW:
            return
        shown_keys = (key for key in rows if self.options or key not in self.added)
        self.differences = [
            *{change[:3]: change for key in shown_keys for change in differences[key]}.values()
        ]
        self.differences += (
            FileDifference(name(key), _THERE, _ABSENT) for key in sorted(self.gone)
        )
        self._note("tệp còn ghi như trước lần sửa sai, nên giữ như sổ", self.replaced, name)
        left = {*omitted} - rows.keys() - self.gone
        self._note("tệp không nêu, sổ vẫn giữ như đã ghi", left, name, _TO_DROP)

    def _doubts(
        self, rows: Collection[Key], entered_keys: Collection[Key], renumbered_keys: set[Key]
    ) -> Iterator[object]:
        """Yield one value per sign that the user may not mean a correction; truthy if present."""
        yield self.replaced  # an older file, or one that goes back to an earlier value
        yield self.gone & self.apart
        # Only the heading is shared, so the file may be an annex.
        yield self.gone and all(key[0] == HEAD for key in {*rows}.intersection(entered_keys))
        yield SEVERAL in self.stated and (renumbered_keys or self.gone)
        is_other = any(key[0] == HEAD for key in renumbered_keys)
        yield is_other and (self.changed - renumbered_keys or self.gone)

    def _take_answer(self, entered_keys: Collection[Key]) -> None:
        """Apply the user's answer if it is on offer. A reason with no answer means `CORRECT`."""
        if (answer := self.stated.get(ANSWER, "")) in self.options:
            self.answer = answer
        elif self.reason and CORRECT in self.options and (answer == AGAIN or not self._is_doubtful):
            self.answer = CORRECT  # `AGAIN` is no option once its first steps are recorded
        if self.answer == AGAIN:
            self.changed |= {key for key in self.replaced if key in entered_keys}
            self.added |= self.replaced - self.changed
            self.replaced = set()

    def _note(
        self, says: str, keys: Collection[Key], name: Callable[[Key], str], suffix: str = ""
    ) -> None:
        if names := [*dict.fromkeys(map(name, sorted(keys)))]:
            remainder = f" và {len(names) - _NAMED} dòng khác" if names[_NAMED:] else ""
            self.notes.append(f"{says}: {'; '.join(names[:_NAMED])}{remainder}{suffix}")

    @property
    def dropped(self) -> set[Key]:
        """Return the rows missing from the file that the chosen correction will void."""
        return self.gone if self.answer in {CORRECT, AGAIN} else set()

    @property
    def _needs_reason(self) -> bool:
        return self.answer in {CORRECT, AGAIN, PART} and bool(self.changed or self.dropped)

    @property
    def corrects(self) -> bool:
        """Return whether the changed and the dropped rows are to be corrected."""
        return self._needs_reason and bool(self.reason)

    @property
    def unanswered(self) -> list[FormField]:
        """Return the question without whose answer nothing of the file is recorded."""
        if self.answer:
            return self.questions[1:] if self._needs_reason and not self.reason else []
        contradicts = self.changed or self.replaced or self.gone - self.apart
        is_open = contradicts or (self.gone and self.added) or (self.reason and self._is_doubtful)
        return self.questions[:1] if is_open else []

    @property
    def questions(self) -> list[FormField]:
        """Return the form fields that ask why the file differs: the answer, then the reason."""
        if not self.options:
            return []
        options = (ChoiceGroup("", {answer: self.labels[answer] for answer in self.options}),)
        asks, hint = "Tệp khác với lần đã ghi. Vì sao?", "Cần ghi khi sửa sai."
        fields = [
            FormField(ANSWER, "radio", asks, sometimes=True, value=self.answer, groups=options),
            FormField(REASON, "line", "Nhầm ở chỗ nào?", hint, sometimes=True, value=self.reason),
        ]
        return fields[:1] if self.options == [KEEP] else fields

    @property
    def lines(self) -> list[str]:
        """Return the differences in Vietnamese."""
        return [
            f"{label}: sổ {_has(before)}, tệp {_has(after)}"
            for label, before, after, *_ in self.differences
        ]

    @property
    def has_rows(self) -> bool:
        """Return whether the ledger has or had a row of the file, from the same paper."""
        return self.answer != NEW and bool(self.same or self.changed or self.replaced)

    def takes(self, key: Key) -> bool:
        """Return whether a row goes into the act's own form."""
        return self.answer == NEW or key in self.added


def _has(value: str) -> str:
    return value if value in {_THERE, _ABSENT, UNSTATED} else f"ghi {value}"


def _is_surely_same_paper(paper: object, other: object) -> bool:
    """Return whether a number and a day leave no doubt that two references mean one paper."""
    if not (isinstance(paper, DocumentRef) and isinstance(other, DocumentRef)):
        return False
    return is_one_paper(paper, other) and len({day_of(paper), day_of(other)} - {None}) <= 1


def _paper_in(fields: Mapping[str, str]) -> DocumentRef | None:
    """Return the paper that some fields name, unless the form will refuse it."""
    chosen_paper = {"document.printed": line} if (line := fields.get(f"{DEFAULT}van-ban")) else {}
    typed_fields = [*{**fields, **chosen_paper}.items()]
    return as_stored(typed_fields, "source.") or as_stored(typed_fields)


def as_stored(typed_fields: Typed, begins: str = "document.") -> DocumentRef | None:
    """Return the document that a form stores for some fields; None if it refuses them."""
    with suppress(ValidationError):
        form = Filled(with_details_read(typed_fields))
        return DocumentRef.model_validate(body_of(DocumentRef, form, begins))
    return None


def _describe_differences(
    row: str, differing: Sequence[ValueMismatch] | None
) -> list[FileDifference]:
    """Return a row's differences in words; None stands for a row that the ledger lacks."""
    if differing is None:
        return [FileDifference(row, _ABSENT, _THERE)]
    return [
        FileDifference(", ".join(filter(None, (row, label))), as_text(in_ledger), as_text(in_file))
        for label, in_ledger, in_file in differing
    ]
