"""Compare a re-uploaded file with what was recorded from its document (so với lần đã ghi).

People fix a typo by correcting the file and sending it again. So a document (`paper`) is
identified by its issuer, number, symbol and year, never by the file's hash. An entry is the
events that one command recorded from it. The package `resent` defines, for each kind of
document, what a row is: a key, with labelled values to compare.

The plan classifies each row as unchanged, added, changed, missing (from the file) or replaced
(it repeats a value that was corrected since). Only added rows go unasked into the form that will
record the file. For the others, the user chooses one of `ANSWERS`, and gives a reason to correct.
An entry loses a row only if it shares another row with the file, so that an annex removes
nothing. A corrected one-row decision thus looks like an annex: the old row stays and is shown.

The page and the command line show the plan and run its steps. It is checked again under the
append lock. Each corrected entry takes a transaction; a second run plans what is left.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from pydantic import ValidationError

from ledger.aggregates.document_register import is_same_document_ignoring_day
from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.citation_details import with_parsed_details
from ledger.desk.forms.effective_dates import DAY
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.forms.request_body import body_of
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX, FileDifference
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
"""The form fields of the plan's two questions: why the file differs, and what was mistaken."""
SHARED_REASON_KEY = "_several"
"""Marks a reason that was given for several files at once."""
CORRECT, AGAIN, NEW, PART, KEEP = "correct", "again", "new", "part", "keep"
"""The answers: correct the ledger by the file; do so and also undo earlier corrections; this is
another document; it is only a part, so void nothing; the ledger is right, so only add new rows."""
ANSWERS = {
    CORRECT: "Lần trước ghi nhầm: sửa sai theo tệp này",
    AGAIN: "Sửa sai theo tệp này, cả những chỗ đã sửa hoặc đã bỏ trước đó",
    NEW: "Đây là văn bản khác",
    PART: "Tệp chỉ là một phần của văn bản: không bỏ gì",
    KEEP: "Sổ đúng: giữ như sổ, chỉ ghi dòng mới",
}
PAPER = "văn bản"
"""The label of a row's document."""
HEADING_KEY = ""
"""The first key part of the pseudo-row for an entry's heading (document, date and author)."""
_TO_DROP = "; ghi nhầm thì bỏ bằng «Sửa sai» ở trang của việc đó"
_THERE, _ABSENT, _MAX_ROWS_NAMED = "có", "không có", 10


class PlannedAct(NamedTuple):
    """A correction or revision command that must run before the file's own form is submitted."""

    act: str
    place: Mapping[str, str]
    fields: Typed
    papers: Sequence[str] = ()
    """The document fields to which the uploaded file is attached."""
    has_signed_copy: bool = False
    """Whether these have a signed copy already, which only another signed copy replaces."""


class FilePlan:
    """How a file differs from its document's entries, and how the user chose to resolve that."""

    def __init__(self, ledger: Ledger, file: OfficeFile, stated_fields: Mapping[str, str]) -> None:
        """Start an empty plan. `stated_fields` come from the heading and the user's answers."""
        self.ledger, self.uploader, self.place = ledger, file.by, file.place
        self.stated_fields = stated_fields
        self.paper = _paper_in(stated_fields)
        paper_day = self.paper.date if self.paper else None
        self.day = typed_day(stated_fields.get(DAY, "")) or paper_day
        self.reason = stated_fields.get(REASON, "").strip()
        self.unchanged, self.added, self.changed = set[Key](), set[Key](), set[Key]()
        self.missing, self.replaced = set[Key](), set[Key]()
        self.possible_annex_rows = set[Key]()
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
        self.has_more_to_record = False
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
        A recorded row that the file lacks is `missing` if it is in `may_go`; if it is only in
        `omitted`, it gets a note. `barred` returns advice if some rows cannot be corrected from
        a file. `may_be_part` and `may_be_new` offer those answers; by default `NEW` is offered
        if rows changed or are missing, unless number and date prove that the document is the same.

        Without valid rows, `former` is ignored and the file counts as new, unless its entry
        `was_corrected` into other rows or the file `has_grown` since. The user then says
        whether the voided rows come back.
        """
        result = compare(
            rows, entered_rows, former if entered_rows or was_corrected or has_grown else ()
        )
        self.unchanged, self.changed, self.added = result.same, result.changed, result.added
        self.replaced = result.matching_voided
        self.missing = {*may_go} - rows.keys()
        differences = {
            key: _describe_differences(name(key), result.differences.get(key)) for key in rows
        }
        if may_be_new is None:
            can_be_new = not self._is_same_document(rows, entered_rows)
            offers_new = can_be_new and bool(self.changed or self.missing)
        else:
            offers_new = may_be_new and bool(self.changed or self.replaced)
        offers = {
            CORRECT: self.changed or self.missing,
            AGAIN: self.replaced,
            NEW: offers_new,
            PART: self.missing or may_be_part,
            KEEP: self.changed or self.replaced,
        }
        if advice := barred(self.changed | self.missing):
            offers |= {CORRECT: False, AGAIN: False, PART: False, KEEP: True}
            self.notes.append(advice)
        self.options = [answer for answer, is_offered in offers.items() if is_offered]
        # The rows whose document number differs in the file.
        renumbered_keys = {
            key for key in self.changed if any(d.label.endswith(NUMBER) for d in differences[key])
        }
        self._is_doubtful = self._may_be_no_correction(rows, entered_rows, renumbered_keys)
        self._take_answer(entered_rows)
        if self.answer == NEW:
            return
        shown_keys = (key for key in rows if self.options or key not in self.added)
        changes = (change for key in shown_keys for change in differences[key])
        unique_changes = {(change.label, change.before, change.after): change for change in changes}
        self.differences = [*unique_changes.values()]
        self.differences += (
            FileDifference(name(key), _THERE, _ABSENT) for key in sorted(self.missing)
        )
        self._note("tệp còn ghi như trước lần sửa sai, nên giữ như sổ", self.replaced, name)
        kept_keys = {*omitted} - rows.keys() - self.missing
        self._note("tệp không nêu, sổ vẫn giữ như đã ghi", kept_keys, name, _TO_DROP)

    def _is_same_document(
        self, rows: Mapping[Key, Values], entered_rows: Mapping[Key, Values]
    ) -> bool:
        """Return whether a heading or a changed row surely cites the recorded document."""
        return any(
            _is_surely_same_paper(entered_rows[key].get(PAPER), rows[key].get(PAPER))
            for key in rows.keys() & entered_rows
            if key[0] == HEADING_KEY or key in self.changed
        )

    def _may_be_no_correction(
        self, rows: Collection[Key], entered_keys: Collection[Key], renumbered_keys: set[Key]
    ) -> bool:
        """Return whether there is a sign that the file is not meant as a correction."""
        if self.replaced:  # an older file, or one that goes back to an earlier value
            return True
        if self.missing & self.possible_annex_rows:
            return True
        if self.missing and all(key[0] == HEADING_KEY for key in {*rows} & {*entered_keys}):
            return True  # only the heading is shared, so the file may be an annex
        if SHARED_REASON_KEY in self.stated_fields and (renumbered_keys or self.missing):
            return True  # a reason given for several files settles neither of these
        # With another number and other rows too, the file may be another document.
        has_other_number = any(key[0] == HEADING_KEY for key in renumbered_keys)
        return has_other_number and bool(self.changed - renumbered_keys or self.missing)

    def _take_answer(self, entered_keys: Collection[Key]) -> None:
        """Apply the user's answer if on offer. A reason alone means `CORRECT`, unless in doubt."""
        if (answer := self.stated_fields.get(ANSWER, "")) in self.options:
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
            remainder = (
                f" và {len(names) - _MAX_ROWS_NAMED} dòng khác" if names[_MAX_ROWS_NAMED:] else ""
            )
            self.notes.append(f"{says}: {'; '.join(names[:_MAX_ROWS_NAMED])}{remainder}{suffix}")

    @property
    def dropped(self) -> set[Key]:
        """Return the rows missing from the file that the chosen correction will void."""
        return self.missing if self.answer in {CORRECT, AGAIN} else set()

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
            lacks_reason = self._needs_reason and not self.reason
            return self._question_named(REASON) if lacks_reason else []
        contradicts = self.changed or self.replaced or self.missing - self.possible_annex_rows
        swaps_rows = self.missing and self.added
        has_ambiguous_reason = self.reason and self._is_doubtful
        needs_answer = contradicts or swaps_rows or has_ambiguous_reason
        return self._question_named(ANSWER) if needs_answer else []

    def _question_named(self, name: str) -> list[FormField]:
        return [question for question in self.questions if question.name == name]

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
    def difference_lines(self) -> list[str]:
        """Return the differences in Vietnamese."""
        return [
            f"{label}: sổ {_describe_value(before)}, tệp {_describe_value(after)}"
            for label, before, after, *_ in self.differences
        ]

    @property
    def has_recorded_rows(self) -> bool:
        """Return whether the ledger has or had a row of the file, from the same paper."""
        return self.answer != NEW and bool(self.unchanged or self.changed or self.replaced)

    def goes_into_form(self, key: Key) -> bool:
        """Return whether a row goes into the form that records the file as a new command."""
        return self.answer == NEW or key in self.added


def _describe_value(value: str) -> str:
    return value if value in {_THERE, _ABSENT, UNSTATED} else f"ghi {value}"


def _is_surely_same_paper(paper: object, other: object) -> bool:
    """Return whether a number and a day leave no doubt that two references mean one paper."""
    if not (isinstance(paper, DocumentRef) and isinstance(other, DocumentRef)):
        return False
    return (
        is_same_document_ignoring_day(paper, other)
        and len({day_of(paper), day_of(other)} - {None}) <= 1
    )


def _paper_in(fields: Mapping[str, str]) -> DocumentRef | None:
    """Return the paper that some fields name, unless the form will refuse it."""
    chosen_paper = (
        {"document.printed": line} if (line := fields.get(f"{DEFAULTED_PREFIX}van-ban")) else {}
    )
    typed_fields = [*{**fields, **chosen_paper}.items()]
    return stored_document(typed_fields, "source.") or stored_document(typed_fields)


def stored_document(typed_fields: Typed, begins: str = "document.") -> DocumentRef | None:
    """Return the document that a form stores for some fields; None if it refuses them."""
    with suppress(ValidationError):
        form = FormInput(with_parsed_details(typed_fields))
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
