"""Compare a re-uploaded list of reprimands with the ledger, and plan the corrections.

A row is one reprimand document, whichever monthly batch recorded it. A document has one part
for each kind (criticism or reminder), with the units that get that kind. A copy is a part as
recorded in one batch. A batch's heading is its date sent, its month and the list's number.
See `plan.py` for how rows are classified.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import partial
from itertools import count, product
from typing import NamedTuple

from ledger.acts.correcting.requests import Known
from ledger.aggregates.paper import is_one_paper, number_of
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
    batch_named,
)
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.documents.plan import ANSWER, HEAD, PAPER, PART, FilePlan
from ledger.importing.documents.resent.entries import PaperEntry, correction, merge_document
from ledger.importing.matching import (
    ISSUER,
    NUMBER,
    UNSTATED,
    Values,
    day_of,
    document_name,
    pair,
    same_issuer,
)
from ledger.kernel import patterns as re
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import PRINTED_SUBJECT, DocumentRef
from ledger.questions.inspecting.corrected import first_acts
from ledger.tables.headings import plain

_ACT, _SENT, _MONTH, _LIST = "reprimand.forward", "ngày gửi", "đợt", "số của công văn gửi"
_KINDS = names_of(ReprimandDocument.model_fields["kind"].annotation)
_FIGURE = re.compile(r"(?i)^(?:(?!ngày)\D)*0*(\d+)")
"""The first figure of a title, unless that is a day."""


class ListedReprimand(NamedTuple):
    """One part of a document, as read from the file. `kind` is None if the file omits it."""

    document: DocumentRef
    kind: str | None
    units: tuple[str, ...]
    is_of_another: Callable[[], bool]
    """Returns whether the issuer is not the organiser; it may ask the user."""


class _Copy(NamedTuple):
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
    standing, void = _valid_and_void_copies(histories)
    copies, voids = _match_copies(listed, standing), _match_copies(listed, void)
    ledger_papers = {title: [copy.paper for copy in group] for title, group in copies.items()}
    added_units = {
        title: [u for u in _kinds(listed[title]) if u not in _kinds(ledger_papers[title])]
        for title in copies
    }
    is_part = plan.stated.get(ANSWER) == PART  # the list names only some of a document's units
    targets = {
        title: _complete_parts(listed[title], group, is_part=is_part)
        for title, group in ledger_papers.items()
    }

    batches = {copy.batch.position: copy.batch for group in copies.values() for copy in group}
    omitted_keys = _omitted_keys(standing, copies, batches)
    number = number_of(plan.paper) if plan.paper else ""
    is_again = len({*map(first_acts(events), batches.values())}) == 1
    is_same_month = all(batch.facts.month == month for batch in batches.values())
    is_again &= len(copies) == len(listed) or is_same_month
    is_again &= not any(_is_other_list(batch, number, plan.day) for batch in batches.values())
    heads = {
        (HEAD, str(position)): batch
        for position, batch in batches.items()
        if is_again and not omitted_keys
    }
    file_head = _file_heading(plan.day, month, number)
    foreign = _foreign_issuers(listed, ledger_papers)
    former = [
        (title, version) for title, group in voids.items() for version in _by_batch(group).values()
    ]
    void_batches = {group[0].batch.position: group[0].batch for _, group in former}.values()
    plan.compare(
        dict.fromkeys(heads, file_head)
        | {
            (title,): _row(targets.get(title, group), names, is_listed=True)
            | foreign.get(title, {})
            for title, group in listed.items()
        },
        {key: _heading(batch) for key, batch in heads.items()}
        | {(title,): _row(group, names) for title, group in ledger_papers.items()},
        [
            *(((title,), _row([c.paper for c in group], names)) for title, group in former),
            *((key, _heading(batch)) for key in heads for batch in void_batches),
        ],
        lambda key: f"Văn bản {key[0]}" if key[0] != HEAD else "Danh sách",
        omitted=omitted_keys,
        may_be_part=any(
            _kinds(listed[title]).keys() != _kinds(ledger_papers[title]).keys() for title in copies
        ),
        was_corrected=not {batch.stream for batch in void_batches}.isdisjoint(
            copy.batch.stream for copy in standing
        ),
        has_grown=len(voids) < len(listed),
    )
    by_batch = _corrected_parts(plan, copies, targets, added_units)
    for position, batch in sorted(batches.items()) if plan.corrects else ():
        _plan_correction(plan, batch, by_batch[position], month, is_letter=is_letter)
    new_units: dict[str, Collection[str]] = {
        title: _kinds(group)
        for title, group in listed.items()
        if plan.takes((title,)) and (title,) not in plan.same
    }
    return new_units | {title: units for title, units in added_units.items() if units and is_part}


def _omitted_keys(
    valid_copies: Sequence[_Copy], matches: Mapping[str, Sequence[_Copy]], batches: Collection[int]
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
    return {_SENT: sent_on, _MONTH: month and batch_named(month), _LIST: number or None}


def _corrected_parts(
    plan: FilePlan,
    copies: Mapping[str, Sequence[_Copy]],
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
                *_kinds([copy.paper for copy in group]),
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
    is_changed = (HEAD, str(batch.position)) in plan.changed
    if is_changed or parts:
        head = (plan.paper, plan.day, month) if is_changed else (None, None, None)
        patch = partial(_patch, parts, *head)
        find_papers = partial(_rows_of_letter, parts) if is_letter else None
        entry = PaperEntry([batch])
        plan.acts.append(correction(plan, entry, _ACT, patch, whole=False, find_papers=find_papers))


def _valid_and_void_copies(
    histories: Iterable[Sequence[AnyRecorded]],
) -> tuple[list[_Copy], list[_Copy]]:
    """Return the documents of the valid batches, and those of the voided ones."""
    valid: list[_Copy] = []
    void: list[_Copy] = []
    for history in histories:
        void_positions = voided(history)
        for event in history:
            if isinstance(event.facts, ReprimandBatchForwarded):
                copies = void if event.position in void_positions else valid
                copies.extend(_Copy(event, paper) for paper in event.facts.documents)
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
            if part.document.issuer and part.is_of_another():
                issuers[title] = {ISSUER: part.document.issuer}
    return issuers


def _kinds(parts: _Parts) -> dict[str, str | None]:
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
    old = _kinds(ledger_parts)
    new = _kinds(file_parts)
    units = defaultdict[str | None, list[str]](list)
    for unit in old if is_part else new:
        units[new.get(unit) or old.get(unit, ledger_parts[0].kind)].append(unit)
    parts = {part.kind: part for part in file_parts}
    unsaid = file_parts[0].document.model_copy(update={"subject": None})
    other = parts.get(None) or file_parts[0]._replace(document=unsaid)
    return [
        parts.get(kind, other)._replace(kind=kind, units=(*codes,)) for kind, codes in units.items()
    ]


def _row(parts: _Parts, names: Mapping[str, str], *, is_listed: bool = False) -> dict[str, object]:
    """Return the values of a document that are compared."""

    def unit_names(units: Iterable[str]) -> str:
        return "; ".join(sorted(names.get(unit, unit) for unit in units))

    kinds, first = _kinds(parts), {part.kind or "": part.document for part in parts[::-1]}
    says = _KINDS.get(parts[0].kind or "")
    if len({*kinds.values()}) > 1:
        says = ", ".join(
            f"{label} {unit_names(unit for unit in kinds if kinds[unit] == kind)}"
            for kind, label in _KINDS.items()
        )
    subjects = [first[kind].subject or "" for kind in sorted(first, reverse=True)]
    subject = "; ".join(dict.fromkeys(subjects)) if all(subjects) else None
    paper = parts[0].document.model_copy(update={"subject": subject})
    row: dict[str, object] = {PAPER: paper, "loại": says, "đơn vị": unit_names(kinds)}
    if not is_listed:
        return row | {NUMBER: _figure(paper), ISSUER: UNSTATED}
    return row if number_of(paper) else row | {NUMBER: _figure(paper)}


def _figure(document: DocumentRef) -> str | None:
    """Return a document's number without its symbol, which a list may leave out."""
    match = _FIGURE.search(document.number or PRINTED_SUBJECT.sub("", document.printed))
    return match[1] if match else None


def _by_batch(copies: Iterable[_Copy]) -> dict[int, list[_Copy]]:
    groups = defaultdict[int, list[_Copy]](list)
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
    copies: Sequence[_Copy],
    targets: Sequence[ListedReprimand],
    units: Sequence[str],
) -> Iterator[_CorrectedPart]:
    """Match a document's corrected parts to its rows in one batch; unmatched rows lose their units.

    Deductions refer to a row by its code, so the code stays with the units that were charged.
    """
    parts = [
        target._replace(units=its_units)
        for target in targets
        if (its_units := (*filter(target.units.count, units),))
    ]

    def fit(candidate: tuple[_Copy, ListedReprimand]) -> tuple[bool, ...]:
        (batch, paper), part = candidate
        common_units = {*paper.units} & {*part.units}
        cards = (plan.ledger.state(Scorecard, plan.place["season"], unit) for unit in common_units)
        is_charged = any((batch.stream, paper.code) in card.reprimands for card in cards)
        return is_charged, bool(common_units), paper.kind == part.kind

    free = [*copies]
    while free and parts:
        pairs = [*product(free, parts)]
        copy, part = max(pairs, key=fit) if pairs[1:] else pairs[0]
        yield _CorrectedPart(copy.paper.code, part)
        free, parts = (
            [c for c in free if c is not copy],
            [other for other in parts if other is not part],
        )
    yield from (_CorrectedPart(copy.paper.code, targets[0]._replace(units=())) for copy in free)
    yield from (_CorrectedPart(copies[0].paper.code, part, is_split=True) for part in parts)


def _rows_of_letter(parts: Sequence[_CorrectedPart], request: Known) -> dict[str, DocumentRef]:
    """Return the documents of a corrected batch that are one letter, by their fields."""
    return {
        f"documents.{index}.document": row["document"]
        for index, row in enumerate(request["documents"])
        if any(is_one_paper(row["document"], target.part.document) for target in parts)
    }


def _heading(batch: AnyRecorded) -> Values:
    facts = batch.facts
    values = {"sent_on": facts.sent_on, "month": batch_named(facts.month)}
    values |= dict.fromkeys(facts.stand_ins, UNSTATED)
    return {
        _SENT: None if facts.direct else values["sent_on"],
        _MONTH: values["month"],
        _LIST: _number(batch) or None,
    }


def _number(batch: AnyRecorded) -> str:
    return number_of(batch.facts.listing) if batch.facts.listing else ""


def _is_other_list(batch: AnyRecorded, number: str, day: date | None) -> bool:
    """Return whether a list, such as an erratum, has neither the number nor the day of a batch."""
    return bool(number) and _number(batch) not in {"", number} and day != batch.facts.sent_on


def _match_copies(
    file_papers: Mapping[str, Sequence[ListedReprimand]], copies: Sequence[_Copy]
) -> dict[str, list[_Copy]]:
    """Return the recorded copies of each of the file's documents, by title.

    Copies match by number, or else by being identical apart from the number or the date.
    """
    copies_by_name = defaultdict[str, list[_Copy]](list)
    for copy in copies:
        copies_by_name[document_name(copy.paper.document)].append(copy)
    matches = {
        title: [
            copy
            for copy in copies_by_name[document_name(first.document)]
            if is_one_paper(copy.paper.document, first.document) or not number_of(first.document)
        ]
        for title, (first, *_) in file_papers.items()
    }
    matched_ids = {id(copy) for group in matches.values() for copy in group}
    free = defaultdict[object, list[_Copy]](list)  # the parts of one document go together
    for copy in (copy for copy in copies if id(copy) not in matched_ids):
        paper = copy.paper.document
        free[copy.batch.position, paper.printed, paper.date, paper.issuer].append(copy)
    pairs = pair(
        {title: _likenesses(file_papers[title]) for title, group in matches.items() if not group},
        {key: _likenesses([copy.paper for copy in group]) for key, group in free.items()},
    )
    matches |= {title: free[key] for title, key in pairs.items()}
    return {title: group for title, group in matches.items() if group}


def _likenesses(parts: _Parts) -> list[Hashable]:
    """Return two fingerprints of a document: one without its number, and one without its date."""
    subjects = frozenset(plain(part.document.subject or "") for part in parts)
    rests = day_of(parts[0].document), document_name(parts[0].document)
    return [(rest, frozenset(_kinds(parts)), subjects) for rest in rests]


def _patch(
    papers: Sequence[_CorrectedPart],
    listing: DocumentRef | None,
    sent_on: date | None,
    month: str | None,
    request: Known,
) -> None:
    """Edit a batch's request to have the corrected documents and heading.

    A date or month that was derived from the documents' dates is derived again.
    """
    before = {row["code"]: row for row in request["documents"]}
    rows, days = dict(before), [row["document"].date for row in before.values()]
    codes = (code for n in count(1) if (code := f"VB-{n:02d}") not in before)
    for old, new, is_split in papers:
        code, document = next(codes) if is_split else old, before[old]["document"]
        row = rows[code] = before[old] | {"code": code, "kind": new.kind, "units": new.units}
        if new.document.issuer and not (document.issuer and same_issuer(document, new.document)):
            row["issued_by_district"] = not new.is_of_another()
        if not number_of(new.document) and _figure(new.document) not in {None, _figure(document)}:
            bare = {"printed": new.document.printed, "number": None, "symbol": None}
            document = document.model_copy(update=bare)
        row["document"] = merge_document(document, new.document)
    request["documents"] = [row for row in rows.values() if row["units"]]
    now = [row["document"].date for row in request["documents"]] or days
    marks = {*(request.get("assumed") or ())} - ({"month"} if month else set())
    if request["on"] == max(days) and request.get("sent_on") in {None, max(days)}:
        request |= {"on": max(now), "sent_on": request.get("sent_on") and max(now)}
    if "sent_on" in marks:  # clear an assumed date, or the form would treat it as stated
        request["on"] = None
    was_in, is_in = ({f"{day:%Y-%m}" for day in dates} for dates in (days, now))
    if "month" in marks and was_in == {request["month"]} and len(is_in) == 1:
        (request["month"],) = is_in
    request |= {"month": month or request["month"], "assumed": (*sorted(marks),)}
    if listing and number_of(listing) and request.get("listing"):
        request["listing"] = merge_document(request["listing"], listing)
    request |= {"on": sent_on, "sent_on": sent_on} if sent_on else {}
