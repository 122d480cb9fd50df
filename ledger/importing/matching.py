"""Match the rows of an imported file with what the ledger has, and classify each row.

A fact is something that the ledger has recorded, such as one adjustment. Every importer describes
its rows and the facts as values by label. `pair_rows_with_facts` finds the fact of a row even if
its identifying cells were corrected. `compare` classifies the rows as same, changed or new.
If ledger and file disagree and neither is plainly newer, `ask_if_files_are_right` asks the user.
A load is one import of a folder; an act is a command that somebody ran.
"""

from collections import defaultdict, deque
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import NamedTuple
from unicodedata import normalize

from ledger.acts.policy import SEASON_LOAD
from ledger.aggregates.document_register import is_same_document, normalised_number
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.kernel.values import DocumentRef, printed_day, viet, viet_day
from ledger.projections.entry_keys import LOAD
from ledger.tables.choice_questions import NO, YES, FileReading, choose
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text

Values = Mapping[str, object]
"""A row's or a fact's values by label. A value that either side lacks is not compared."""

NUMBER, DAY_LABEL, ISSUER = "số", "ngày", "nơi ban hành"
"""The labels of a document's number, day and issuer."""
UNSTATED = "không ghi"
"""Stands for a recorded value that is empty, and that a row may contradict."""
FILES_OR_LEDGER_KEY = "chon-theo-tep"
"""The key of the question whether the files or the ledger are right."""


class ValueMismatch(NamedTuple):
    """A value that the ledger and a row state differently."""

    label: str
    recorded: object
    stated: object


@dataclass
class ClassifiedRows[K: Hashable]:
    """The keys of a file's rows, sorted by how they relate to the ledger.

    Attributes:
        matching_voided: The rows that repeat a voided or corrected version of their fact, and not
            a valid one. They are in none of the other sets.
        differences: For each row whose fact is recorded, the values that differ.
    """

    same: set[K] = field(default_factory=set)
    changed: set[K] = field(default_factory=set)
    added: set[K] = field(default_factory=set)
    matching_voided: set[K] = field(default_factory=set)
    differences: dict[K, list[ValueMismatch]] = field(default_factory=dict)


def compare[K: Hashable](
    rows: Mapping[K, Values], recorded: Mapping[K, Values], void: Iterable[tuple[K, Values]] = ()
) -> ClassifiedRows[K]:
    """Compare rows with the valid facts of the same keys, and with the `void` versions of facts."""
    versions = defaultdict[K, list[Values]](list)
    for key, version in void:
        versions[key].append(version)
    sorted_rows = ClassifiedRows[K]()
    for key, row in rows.items():
        if key in recorded:
            sorted_rows.differences[key] = differences(recorded[key], row)
        if sorted_rows.differences.get(key) == []:
            sorted_rows.same.add(key)
        elif any(not differences(version, row) for version in versions[key]):
            sorted_rows.matching_voided.add(key)
        elif key in recorded:
            sorted_rows.changed.add(key)
        else:
            sorted_rows.added.add(key)
    return sorted_rows


def pair_rows_with_facts[K: Hashable, F: Hashable](
    rows: Mapping[K, Sequence[Hashable]], facts: Mapping[F, Sequence[Hashable]]
) -> dict[K, F]:
    """Pair rows and facts, each at most once, by the marks (match keys) that they share.

    Each lists its marks from the strongest to the weakest; None matches nothing. All first
    marks are tried before any second one, so a weak match never takes another row's fact.

    >>> pair_rows_with_facts({"new": [1, "x"], "kept": [2, "x"]}, {"a": [2, "x"], "b": [3, "x"]})
    {'kept': 'a', 'new': 'b'}
    """
    pairs: dict[K, F] = {}
    for strength in range(max(map(len, rows.values()), default=0)):
        paired_facts, free_facts = {*pairs.values()}, defaultdict[Hashable, deque[F]](deque)
        for fact, marks in facts.items():
            if fact not in paired_facts and marks[strength] is not None:
                free_facts[marks[strength]].append(fact)
        for row, marks in rows.items():
            if row not in pairs and free_facts[marks[strength]]:
                pairs[row] = free_facts[marks[strength]].popleft()
    return pairs


def differences(recorded: Values, row: Values) -> list[ValueMismatch]:
    """Return the values in which a row contradicts a fact. Case and spacing do not count."""
    mismatches = []
    for label, row_value in row.items():
        if row_value is None:
            continue
        for part in _parts(ValueMismatch(label, recorded.get(label), row_value)):
            if part.recorded is None:
                continue
            if as_text(part.recorded).casefold() != as_text(part.stated).casefold():
                mismatches.append(part)
    return mismatches


def _parts(value: ValueMismatch) -> Iterator[ValueMismatch]:
    """Yield the values to compare. Those of a document are its number, day, issuer and subject."""
    _, recorded_value, row_value = value
    if not (isinstance(recorded_value, DocumentRef) and isinstance(row_value, DocumentRef)):
        yield value
        return
    if normalised_number(row_value) not in {"", normalised_number(recorded_value)}:
        old, new = (
            f"{paper.number}/{paper.symbol}" if paper.number else paper.printed
            for paper in (recorded_value, row_value)
        )
        yield ValueMismatch(NUMBER, old, new)
    if day := day_of(row_value):
        yield ValueMismatch(DAY_LABEL, day_of(recorded_value) or UNSTATED, day)
    if row_value.issuer and not same_issuer(recorded_value, row_value):
        yield ValueMismatch(ISSUER, recorded_value.issuer, row_value.issuer)
    if row_value.subject:
        yield ValueMismatch("trích yếu", recorded_value.subject, row_value.subject)


def same_issuer(document: DocumentRef, other: DocumentRef) -> bool:
    """Return whether two documents may have one issuer, however it is spelt or shortened."""
    return is_same_document(
        *(DocumentRef(printed="?", issuer=paper.issuer) for paper in (document, other))
    )


def as_text(value: object) -> str:
    """Return a value as an official writes it."""
    if isinstance(value, Decimal):
        return viet(value)
    if isinstance(value, date):
        return viet_day(value)
    return " ".join(normalize("NFC", str(value)).split()).rstrip(".")


def document_name(document: DocumentRef) -> str:
    """Return what identifies a document however it is cited: its number, or else its title."""
    return normalised_number(document) or normalised_text(document.printed)


def day_of(paper: DocumentRef) -> date | None:
    """Return a document's day, from its field or else from its title."""
    return paper.date or printed_day(paper.printed)


def load_key(season: object, name: object) -> str:
    """Return the command key of a load, by which `was_loaded` knows its events."""
    return f"{SEASON_LOAD.act}.{season}.{name}"


def was_loaded(event: AnyRecorded) -> bool:
    """Return whether an event was recorded from a folder, so that a later folder may replace it."""
    return event.correlation == LOAD or (event.command or "").startswith(f"{SEASON_LOAD.act}.")


def ask_if_files_are_right(
    reading: FileReading, fault: FileFault, correcting: str | None
) -> bool | None:
    """Ask the user whether the files (True) or the ledger (False) are right.

    Going by the files voids what they no longer list, and records again what was voided. It
    needs the reason `correcting`. If the answer or that reason is missing, this adds a fault
    to `reading` and returns None.
    """
    if not correcting and (FILES_OR_LEDGER_KEY, YES) in reading.answers.chosen:
        remedy = both("nạp lại kèm lý do thay (--correct)", "--correct REASON, to go by the files")
        reading.faults.append(fault._replace(accepts=remedy))
        return None
    answers = {
        YES: both("tệp đúng; cần cả lý do thay", "the files are right; add --correct REASON too"),
        NO: both("sổ đúng, giữ như đã ghi", "keep what the ledger has"),
    }
    question = both("Tệp hay sổ đúng?", "Are the files right, or the ledger?")
    answer = choose(reading, fault, question, answers, FILES_OR_LEDGER_KEY)
    return None if answer is None else answer == YES


def voided_on_purpose(history: Sequence[AnyRecorded]) -> frozenset[int]:
    """Return the positions of a stream's events that somebody voided or corrected by a command.

    This excludes events that a load replaced, or that were only voided along with another.
    """
    declarations = (e for e in history if isinstance(e.facts, EnteredInError) and not e.makes_room)
    deliberate = (e for e in declarations if not was_loaded(e) and (e.corrects or not e.causation))
    return voided(history) & {event.facts.position for event in deliberate}
