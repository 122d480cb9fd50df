"""Compare a re-uploaded list of reprimands with the ledger, and plan the corrections.

A row is one reprimand document, whichever monthly batch recorded it. A document has one part
for each kind (criticism or reminder), with the units that get that kind. A copy is a part as
recorded in one batch. A batch's heading is its date sent, its month and the list's number.

The file's documents are matched to their copies, and both are reduced to rows of comparable values.
`FilePlan.compare` classifies the rows as same, added or changed. Changed rows become corrections of
their batches; added ones go into the form that records a new batch.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import partial
from itertools import count, product
from typing import NamedTuple

from ledger.acts.correcting.requests import RequestValues
from ledger.aggregates.document_register import is_same_document_ignoring_day, normalised_number
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
    batch_label,
)
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.documents.plan import ANSWER, HEADING_KEY, PAPER, PART, FilePlan, Key
from ledger.importing.documents.resent.entries import PaperEntry, merge_document, plan_correction
from ledger.importing.matching import (
    ISSUER,
    NUMBER,
    UNSTATED,
    Values,
    day_of,
    document_name,
    pair_rows_with_facts,
    same_issuer,
)
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import PRINTED_SUBJECT, DocumentRef
from ledger.questions.inspecting.corrections import original_entry_key
from ledger.tables.headings import normalised_text

_ACT, _SENT, _MONTH, _LIST = "reprimand.forward", "ngày gửi", "đợt", "số của công văn gửi"
_KINDS = names_of(ReprimandDocument.model_fields["kind"].annotation)
_FIRST_NUMBER = re.compile(r"(?i)^(?:(?!ngày)\D)*0*(\d+)")
"""The first figure of a title, unless that is a day."""


class ListedReprimand(NamedTuple):
    """One part of a document, as read from the file. `kind` is None if the file omits it."""

    document: DocumentRef
    kind: str | None
    units: tuple[str, ...]
    has_other_issuer: Callable[[], bool]
    """Returns whether the issuer is not the organiser; it may ask the user."""


class _RecordedPart(NamedTuple):
    batch: AnyRecorded
    paper: ReprimandDocument


_Parts = Sequence[ListedReprimand] | Sequence[ReprimandDocument]
"""One document, with a part for each kind that it gives."""


def compare(
    plan: FilePlan,
    listed: Mapping[str, Sequence[ListedReprimand]],
    names: Mapping[str, str],
    month: str | None,
    *,
    is_letter: bool,
) -> dict[str, Collection[str]]:
    """Compare the `listed` documents with the ledger; return the units for the form, by title.

    `month` is the month in the file's title. A file with extra documents and another month counts
    as another list. `is_letter` means that the file is the reprimand itself, not a list.
    """
    prefix = ReprimandBatch.stream_prefix(plan.place["season"])
    histories = plan.ledger.journal.below(prefix).values()
    events = [event for history in histories for event in history]
    valid_copies, void_copies = _valid_and_void_copies(histories)
    copies, void_matches = _match_copies(listed, valid_copies), _match_copies(listed, void_copies)
    ledger_papers = {title: [copy.paper for copy in group] for title, group in copies.items()}
    added_units = {title: _added_units(listed[title], ledger_papers[title]) for title in copies}
    # The user has answered that the list names only some of a document's units.
    is_part = plan.stated_fields.get(ANSWER) == PART
    targets = {
        title: _complete_parts(listed[title], group, is_part=is_part)
        for title, group in ledger_papers.items()
    }

    batches = {copy.batch.position: copy.batch for group in copies.values() for copy in group}
    omitted_keys = _omitted_keys(valid_copies, copies, batches)
    number = normalised_number(plan.paper) if plan.paper else ""
    # Headings are compared only if the file is the same list again. For that, the matched batches
    # must have been entered together, and the file's month and number must not point to another.
    is_same_list = len({*map(original_entry_key(events), batches.values())}) == 1
    is_same_month = all(batch.facts.month == month for batch in batches.values())
    is_same_list &= len(copies) == len(listed) or is_same_month
    is_same_list &= not any(_is_other_list(batch, number, plan.day) for batch in batches.values())
    heading_batches = {
        (HEADING_KEY, str(position)): batch
        for position, batch in batches.items()
        if is_same_list and not omitted_keys
    }
    file_heading = _file_heading(plan.day, month, number)
    foreign_issuers = _foreign_issuers(listed, ledger_papers)
    former = [
        (title, version)
        for title, group in void_matches.items()
        for version in _by_batch(group).values()
    ]
    void_batches = {group[0].batch.position: group[0].batch for _, group in former}.values()
    file_rows: dict[Key, Values] = dict.fromkeys(heading_batches, file_heading)
    for title, parts in listed.items():
        row = _row(targets.get(title, parts), names, is_listed=True)
        file_rows[title,] = row | foreign_issuers.get(title, {})
    ledger_rows: dict[Key, Values] = {
        key: _heading(batch) for key, batch in heading_batches.items()
    }
    ledger_rows |= {(title,): _row(group, names) for title, group in ledger_papers.items()}
    plan.compare(
        file_rows,
        ledger_rows,
        [
            *(((title,), _row([c.paper for c in group], names)) for title, group in former),
            *((key, _heading(batch)) for key in heading_batches for batch in void_batches),
        ],
        lambda key: f"Văn bản {key[0]}" if key[0] != HEADING_KEY else "Danh sách",
        omitted=omitted_keys,
        may_be_part=any(
            _kinds_by_unit(listed[title]).keys() != _kinds_by_unit(ledger_papers[title]).keys()
            for title in copies
        ),
        was_corrected=not {batch.stream for batch in void_batches}.isdisjoint(
            copy.batch.stream for copy in valid_copies
        ),
        has_grown=len(void_matches) < len(listed),
    )
    by_batch = _corrected_parts(plan, copies, targets, added_units)
    for position, batch in sorted(batches.items()) if plan.corrects else ():
        _plan_correction(plan, batch, by_batch[position], month, is_letter=is_letter)
    new_units: dict[str, Collection[str]] = {
        title: _kinds_by_unit(group)
        for title, group in listed.items()
        if plan.goes_into_form((title,)) and (title,) not in plan.unchanged
    }
    return new_units | {title: units for title, units in added_units.items() if units and is_part}


def _added_units(file_parts: _Parts, ledger_parts: _Parts) -> list[str]:
    """Return the units that a document has in the file, but not in the ledger."""
    recorded_units = _kinds_by_unit(ledger_parts)
    return [unit for unit in _kinds_by_unit(file_parts) if unit not in recorded_units]


def _omitted_keys(
    valid_copies: Sequence[_RecordedPart],
    matches: Mapping[str, Sequence[_RecordedPart]],
    batches: Collection[int],
) -> list[tuple[str]]:
    """Return the documents of the batches at these positions that the file does not list."""
    matched_rows = {
        (copy.batch.position, copy.paper.code) for group in matches.values() for copy in group
    }
    return [
        (paper.document.printed,)
        for batch, paper in valid_copies
        if batch.position in batches and (batch.position, paper.code) not in matched_rows
    ]


def _file_heading(sent_on: date | None, month: str | None, number: str) -> Values:
    return {_SENT: sent_on, _MONTH: month and batch_label(month), _LIST: number or None}


def _corrected_parts(
    plan: FilePlan,
    copies: Mapping[str, Sequence[_RecordedPart]],
    targets: Mapping[str, Sequence[ListedReprimand]],
    added_units: Mapping[str, Sequence[str]],
) -> defaultdict[int, list[_CorrectedPart]]:
    """Return the changed documents as they are to be, by the position of their batch.

    Units that a document gains go into its first batch.
    """
    by_batch = defaultdict[int, list[_CorrectedPart]](list)
    for title in (title for title in copies if plan.corrects and (title,) in plan.changed):
        for index, (position, group) in enumerate(_by_batch(copies[title]).items()):
            units = [
                *_kinds_by_unit([copy.paper for copy in group]),
                *(() if index else added_units[title]),
            ]
            by_batch[position] += _assign_parts(plan, group, targets[title], units)
    return by_batch


def _plan_correction(
    plan: FilePlan,
    batch: AnyRecorded,
    parts: Sequence[_CorrectedPart],
    month: str | None,
    *,
    is_letter: bool,
) -> None:
    """Plan the correction of a batch, if its heading or one of its documents has changed."""
    is_changed = (HEADING_KEY, str(batch.position)) in plan.changed
    if is_changed or parts:
        head = (plan.paper, plan.day, month) if is_changed else (None, None, None)
        patch = partial(_patch, parts, *head)
        find_papers = partial(_rows_of_letter, parts) if is_letter else None
        entry = PaperEntry([batch])
        plan.acts.append(
            plan_correction(plan, entry, _ACT, patch, whole=False, find_papers=find_papers)
        )


def _valid_and_void_copies(
    histories: Iterable[Sequence[AnyRecorded]],
) -> tuple[list[_RecordedPart], list[_RecordedPart]]:
    """Return the documents of the valid batches, and those of the voided ones."""
    valid: list[_RecordedPart] = []
    void: list[_RecordedPart] = []
    for history in histories:
        void_positions = voided(history)
        for event in history:
            if isinstance(event.facts, ReprimandBatchForwarded):
                copies = void if event.position in void_positions else valid
                copies.extend(_RecordedPart(event, paper) for paper in event.facts.documents)
    return valid, void


def _foreign_issuers(
    file_papers: Mapping[str, Sequence[ListedReprimand]],
    ledger_papers: Mapping[str, Sequence[ReprimandDocument]],
) -> dict[str, dict[str, str]]:
    """Return, by title, the issuers that the file states and the ledger lacks.

    Such an issuer matters only if it is another body than the organiser.
    """
    issuers = {}
    for title, (first, *_) in ledger_papers.items():
        if first.issued_by_district and not first.document.issuer:
            part = file_papers[title][0]
            if part.document.issuer and part.has_other_issuer():
                issuers[title] = {ISSUER: part.document.issuer}
    return issuers


def _kinds_by_unit(parts: _Parts) -> dict[str, str | None]:
    """Return a document's kind for each unit; of two copies, the earlier counts."""
    kinds = dict[str, str | None]()
    for part in parts:
        kinds |= {unit: part.kind for unit in part.units if unit not in kinds}
    return kinds


def _complete_parts(
    file_parts: Sequence[ListedReprimand],
    ledger_parts: Sequence[ReprimandDocument],
    *,
    is_part: bool,
) -> list[ListedReprimand]:
    """Return a document's parts as a correction would store them.

    A unit keeps its recorded kind if the file gives none. With `is_part` (the file is only part
    of the document), the recorded set of units is kept too.
    """
    old = _kinds_by_unit(ledger_parts)
    new = _kinds_by_unit(file_parts)
    units = defaultdict[str | None, list[str]](list)
    for unit in old if is_part else new:
        units[new.get(unit) or old.get(unit, ledger_parts[0].kind)].append(unit)
    parts = {part.kind: part for part in file_parts}
    document_without_subject = file_parts[0].document.model_copy(update={"subject": None})
    fallback_part = parts.get(None) or file_parts[0]._replace(document=document_without_subject)
    return [
        parts.get(kind, fallback_part)._replace(kind=kind, units=(*codes,))
        for kind, codes in units.items()
    ]


def _row(parts: _Parts, names: Mapping[str, str], *, is_listed: bool = False) -> dict[str, object]:
    """Return the values of a document that are compared."""

    def unit_names(units: Iterable[str]) -> str:
        return "; ".join(sorted(names.get(unit, unit) for unit in units))

    kinds = _kinds_by_unit(parts)
    first = {part.kind or "": part.document for part in parts[::-1]}  # the first of each kind
    kind_text = _KINDS.get(parts[0].kind or "")
    if len({*kinds.values()}) > 1:
        kind_text = ", ".join(
            f"{label} {unit_names(unit for unit in kinds if kinds[unit] == kind)}"
            for kind, label in _KINDS.items()
        )
    subjects = [first[kind].subject or "" for kind in sorted(first, reverse=True)]
    subject = "; ".join(dict.fromkeys(subjects)) if all(subjects) else None
    paper = parts[0].document.model_copy(update={"subject": subject})
    row: dict[str, object] = {PAPER: paper, "loại": kind_text, "đơn vị": unit_names(kinds)}
    if not is_listed:
        return row | {NUMBER: _bare_number(paper), ISSUER: UNSTATED}
    return row if normalised_number(paper) else row | {NUMBER: _bare_number(paper)}


def _bare_number(document: DocumentRef) -> str | None:
    """Return a document's number without its symbol, which a list may leave out."""
    match = _FIRST_NUMBER.search(document.number or PRINTED_SUBJECT.sub("", document.printed))
    return match[1] if match else None


def _by_batch(copies: Iterable[_RecordedPart]) -> dict[int, list[_RecordedPart]]:
    groups = defaultdict[int, list[_RecordedPart]](list)
    for copy in copies:
        groups[copy.batch.position].append(copy)
    return groups


class _CorrectedPart(NamedTuple):
    """A part after correction, and the code of the batch row that it replaces or is split from."""

    code: str
    part: ListedReprimand
    is_split: bool = False


def _assign_parts(
    plan: FilePlan,
    copies: Sequence[_RecordedPart],
    targets: Sequence[ListedReprimand],
    units: Sequence[str],
) -> Iterator[_CorrectedPart]:
    """Match a document's corrected parts to its rows in one batch; unmatched rows lose their units.

    Deductions refer to a row by its code, so the code stays with the units that were charged.
    """
    parts = []
    for target in targets:
        its_units = tuple(unit for unit in units if unit in target.units)
        if its_units:
            parts.append(target._replace(units=its_units))

    def fit(candidate: tuple[_RecordedPart, ListedReprimand]) -> tuple[bool, ...]:
        (batch, paper), part = candidate
        common_units = {*paper.units} & {*part.units}
        cards = (plan.ledger.state(Scorecard, plan.place["season"], unit) for unit in common_units)
        is_charged = any((batch.stream, paper.code) in card.reprimands for card in cards)
        return is_charged, bool(common_units), paper.kind == part.kind

    free = [*copies]
    while free and parts:
        pairs = [*product(free, parts)]
        copy, part = max(pairs, key=fit) if len(pairs) > 1 else pairs[0]
        yield _CorrectedPart(copy.paper.code, part)
        free = [other for other in free if other is not copy]
        parts = [other for other in parts if other is not part]
    yield from (_CorrectedPart(copy.paper.code, targets[0]._replace(units=())) for copy in free)
    yield from (_CorrectedPart(copies[0].paper.code, part, is_split=True) for part in parts)


def _rows_of_letter(
    parts: Sequence[_CorrectedPart], request: RequestValues
) -> dict[str, DocumentRef]:
    """Return the documents of a corrected batch that are one letter, by their fields."""
    return {
        f"documents.{index}.document": row["document"]
        for index, row in enumerate(request["documents"])
        if any(
            is_same_document_ignoring_day(row["document"], target.part.document) for target in parts
        )
    }


def _heading(batch: AnyRecorded) -> Values:
    facts = batch.facts
    values = {"sent_on": facts.sent_on, "month": batch_label(facts.month)}
    values |= dict.fromkeys(facts.placeholder_fields, UNSTATED)
    return {
        _SENT: None if facts.direct else values["sent_on"],
        _MONTH: values["month"],
        _LIST: _number(batch) or None,
    }


def _number(batch: AnyRecorded) -> str:
    return normalised_number(batch.facts.listing) if batch.facts.listing else ""


def _is_other_list(batch: AnyRecorded, number: str, day: date | None) -> bool:
    """Return whether a list, such as an erratum, has neither the number nor the day of a batch."""
    return bool(number) and _number(batch) not in {"", number} and day != batch.facts.sent_on


def _match_copies(
    file_papers: Mapping[str, Sequence[ListedReprimand]], copies: Sequence[_RecordedPart]
) -> dict[str, list[_RecordedPart]]:
    """Return the recorded copies of each of the file's documents, by title.

    Copies match by number, or else by being identical apart from the number or the date.
    """
    copies_by_name = defaultdict[str, list[_RecordedPart]](list)
    for copy in copies:
        copies_by_name[document_name(copy.paper.document)].append(copy)
    matches = {
        title: [
            copy
            for copy in copies_by_name[document_name(first.document)]
            if is_same_document_ignoring_day(copy.paper.document, first.document)
            or not normalised_number(first.document)
        ]
        for title, (first, *_) in file_papers.items()
    }
    matched_ids = {id(copy) for group in matches.values() for copy in group}
    free = defaultdict[object, list[_RecordedPart]](list)  # the parts of one document go together
    for copy in (copy for copy in copies if id(copy) not in matched_ids):
        paper = copy.paper.document
        free[copy.batch.position, paper.printed, paper.date, paper.issuer].append(copy)
    pairs = pair_rows_with_facts(
        {title: _fingerprints(file_papers[title]) for title, group in matches.items() if not group},
        {key: _fingerprints([copy.paper for copy in group]) for key, group in free.items()},
    )
    matches |= {title: free[key] for title, key in pairs.items()}
    return {title: group for title, group in matches.items() if group}


def _fingerprints(parts: _Parts) -> list[Hashable]:
    """Return two fingerprints of a document: one without its number, and one without its date."""
    subjects = frozenset(normalised_text(part.document.subject or "") for part in parts)
    document, units = parts[0].document, frozenset(_kinds_by_unit(parts))
    return [(day_of(document), units, subjects), (document_name(document), units, subjects)]


def _patch(
    parts: Sequence[_CorrectedPart],
    listing: DocumentRef | None,
    sent_on: date | None,
    month: str | None,
    request: RequestValues,
) -> None:
    """Edit a batch's request to have the corrected documents and heading."""
    old_rows = {row["code"]: row for row in request["documents"]}
    rows = dict(old_rows)
    old_days = [row["document"].date for row in old_rows.values()]
    free_codes = (code for number in count(1) if (code := f"VB-{number:02d}") not in old_rows)
    for old_code, part, is_split in parts:
        code = next(free_codes) if is_split else old_code
        rows[code] = _corrected_row(old_rows[old_code], code, part)
    request["documents"] = [row for row in rows.values() if row["units"]]
    _update_derived_dates(request, old_days, month)
    if listing and normalised_number(listing) and request.get("listing"):
        request["listing"] = merge_document(request["listing"], listing)
    if sent_on:
        request |= {"on": sent_on, "sent_on": sent_on}


def _corrected_row(old_row: RequestValues, code: str, part: ListedReprimand) -> RequestValues:
    """Return a row of a batch's request with the kind, units and document of the file's `part`."""
    old_document, file_document = old_row["document"], part.document
    row = old_row | {"code": code, "kind": part.kind, "units": part.units}
    is_same_issuer = (
        file_document.issuer and old_document.issuer and same_issuer(old_document, file_document)
    )
    if file_document.issuer and not is_same_issuer:
        row["issued_by_district"] = not part.has_other_issuer()
    lacks_symbol = not normalised_number(file_document)
    if lacks_symbol and _bare_number(file_document) not in {None, _bare_number(old_document)}:
        # The file has another number. Merging alone would keep the old one.
        citation = {"printed": file_document.printed, "number": None, "symbol": None}
        old_document = old_document.model_copy(update=citation)
    row["document"] = merge_document(old_document, file_document)
    return row


def _update_derived_dates(
    request: RequestValues, old_days: Sequence[date], stated_month: str | None
) -> None:
    """Derive a batch's date and month again, if they came from its documents' `old_days`."""
    new_days = [row["document"].date for row in request["documents"]] or old_days
    # `assumed` names the heading's fields that the list did not state; `on` is the effective date.
    assumed_fields = {*(request.get("assumed") or ())} - ({"month"} if stated_month else set())
    last_day = max(old_days)
    if request["on"] == last_day and request.get("sent_on") in {None, last_day}:
        request |= {"on": max(new_days), "sent_on": request.get("sent_on") and max(new_days)}
    if "sent_on" in assumed_fields:  # clear an assumed date, or the form would treat it as stated
        request["on"] = None
    old_months = {f"{day:%Y-%m}" for day in old_days}
    new_months = {f"{day:%Y-%m}" for day in new_days}
    if "month" in assumed_fields and old_months == {request["month"]} and len(new_months) == 1:
        (request["month"],) = new_months
    request |= {"month": stated_month or request["month"], "assumed": (*sorted(assumed_fields),)}
