"""A list of reprimands that is sent again. A row is one document, in whichever batch it stands."""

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
from ledger.importing.documents.resent.entries import PaperEntry, correction, mended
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
    """A document as a list has it for the units of one kind, which is None if it does not say."""

    document: DocumentRef
    kind: str | None
    units: tuple[str, ...]
    is_of_another: Callable[[], bool]
    """Tells whether its issuer is another body than the organiser, or asks."""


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
    """Plan a file's documents, by title; return the units of those for the act's own form.

    `month` is the one that its title names. With further documents and another month, it is
    another list. A file that `is_letter` is itself the document, and no list.
    """
    prefix = ReprimandBatch.stream_prefix(plan.place["season"])
    histories = plan.ledger.journal.below(prefix).values()
    events = [event for history in histories for event in history]
    standing, void = _valid_and_void_copies(histories)
    copies, voids = _matched(listed, standing), _matched(listed, void)
    entered = {title: [copy.paper for copy in of] for title, of in copies.items()}
    more = {t: [u for u in _kinds(listed[t]) if u not in _kinds(entered[t])] for t in copies}
    is_part = plan.stated.get(ANSWER) == PART  # the list names only some of a document's units
    wanted = {t: _completed(listed[t], of, is_part=is_part) for t, of in entered.items()}

    batches = {copy.batch.position: copy.batch for of in copies.values() for copy in of}
    matched = {(copy.batch.position, copy.paper.code) for of in copies.values() for copy in of}
    others = [c for c in standing if (c.batch.position, c.paper.code) not in matched]
    omitted = [(c.paper.document.printed,) for c in others if c.batch.position in batches]
    is_again = len({*map(first_acts(events), batches.values())}) == 1
    is_again &= len(copies) == len(listed) or all(r.facts.month == month for r in batches.values())
    number = number_of(plan.paper) if plan.paper else ""
    is_again &= not any(_is_other_list(r, number, plan.day) for r in batches.values())
    heads = {(HEAD, str(at)): r for at, r in batches.items() if is_again and not omitted}
    stated: Values = {_SENT: plan.day, _MONTH: month and batch_named(month), _LIST: number or None}
    foreign = _foreign_issuers(listed, entered)
    former = [(t, version) for t, of in voids.items() for version in _by_batch(of).values()]
    void_batches = {of[0].batch.position: of[0].batch for _, of in former}.values()
    plan.compare(
        dict.fromkeys(heads, stated)
        | {
            (t,): _row(wanted.get(t, of), names, is_listed=True) | foreign.get(t, {})
            for t, of in listed.items()
        },
        {key: _heading(r) for key, r in heads.items()}
        | {(title,): _row(of, names) for title, of in entered.items()},
        [
            *(((title,), _row([c.paper for c in of], names)) for title, of in former),
            *((key, _heading(r)) for key in heads for r in void_batches),
        ],
        lambda key: f"Văn bản {key[0]}" if key[0] != HEAD else "Danh sách",
        omitted=omitted,
        may_be_part=any(_kinds(listed[t]).keys() != _kinds(entered[t]).keys() for t in copies),
        was_corrected=not {r.stream for r in void_batches}.isdisjoint(
            copy.batch.stream for copy in standing
        ),
        has_grown=len(voids) < len(listed),
    )
    by_batch = defaultdict[int, list[_Mended]](list)
    for title in (t for t in copies if plan.corrects and (t,) in plan.changed):
        for n, (position, of) in enumerate(_by_batch(copies[title]).items()):
            units = [*_kinds([c.paper for c in of]), *(() if n else more[title])]
            by_batch[position] += _shared_out(plan, of, wanted[title], units)
    for position, batch in sorted(batches.items()) if plan.corrects else ():
        is_changed = (HEAD, str(position)) in plan.changed
        if is_changed or by_batch[position]:
            head = (plan.paper, plan.day, month) if is_changed else (None, None, None)
            patch = partial(_patch, by_batch[position], *head)
            cited = partial(_rows_of_letter, by_batch[position]) if is_letter else None
            entry = PaperEntry([batch])
            plan.acts.append(correction(plan, entry, _ACT, patch, whole=False, cited=cited))
    taken: dict[str, Collection[str]] = {
        t: _kinds(of) for t, of in listed.items() if plan.takes((t,)) and (t,) not in plan.same
    }
    return taken | {title: units for title, units in more.items() if units and is_part}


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


def _completed(
    listed: Sequence[ListedReprimand], entered: Sequence[ReprimandDocument], *, is_part: bool
) -> list[ListedReprimand]:
    """Return a listed document as a correction would store it.

    A kind that the list does not say stays. If the list `is_part`, so do the document's units.
    """
    old = _kinds(entered)
    new = _kinds(listed)
    units = defaultdict[str | None, list[str]](list)
    for unit in old if is_part else new:
        units[new.get(unit) or old.get(unit, entered[0].kind)].append(unit)
    parts = {part.kind: part for part in listed}
    unsaid = listed[0].document.model_copy(update={"subject": None})
    other = parts.get(None) or listed[0]._replace(document=unsaid)
    return [parts.get(kind, other)._replace(kind=kind, units=(*of,)) for kind, of in units.items()]


def _row(parts: _Parts, names: Mapping[str, str], *, is_listed: bool = False) -> dict[str, object]:
    """Return the values of a document that are compared."""

    def named(units: Iterable[str]) -> str:
        return "; ".join(sorted(names.get(unit, unit) for unit in units))

    kinds, first = _kinds(parts), {part.kind or "": part.document for part in parts[::-1]}
    says = _KINDS.get(parts[0].kind or "")
    if len({*kinds.values()}) > 1:
        says = ", ".join(
            f"{called} {named(unit for unit in kinds if kinds[unit] == kind)}"
            for kind, called in _KINDS.items()
        )
    subjects = [first[kind].subject or "" for kind in sorted(first, reverse=True)]
    subject = "; ".join(dict.fromkeys(subjects)) if all(subjects) else None
    paper = parts[0].document.model_copy(update={"subject": subject})
    row: dict[str, object] = {PAPER: paper, "loại": says, "đơn vị": named(kinds)}
    if not is_listed:
        return row | {NUMBER: _figure(paper), ISSUER: UNSTATED}
    return row if number_of(paper) else row | {NUMBER: _figure(paper)}


def _figure(document: DocumentRef) -> str | None:
    """Return a document's number without its symbol, which a list may leave out."""
    found = _FIGURE.search(document.number or PRINTED_SUBJECT.sub("", document.printed))
    return found[1] if found else None


def _by_batch(copies: Iterable[_Copy]) -> dict[int, list[_Copy]]:
    found = defaultdict[int, list[_Copy]](list)
    for copy in copies:
        found[copy.batch.position].append(copy)
    return found


class _Mended(NamedTuple):
    """A part as it is to be, and the code of the row that it takes over or `is_split` from."""

    code: str
    part: ListedReprimand
    is_split: bool = False


def _shared_out(
    plan: FilePlan, copies: Sequence[_Copy], wanted: Sequence[ListedReprimand], units: Sequence[str]
) -> Iterator[_Mended]:
    """Give the parts of a document to its rows in one batch; a row that gets none has no units.

    Deductions name a row by its code, so that stays with the units that were charged.
    """
    parts = [p._replace(units=own) for p in wanted if (own := (*filter(p.units.count, units),))]

    def fit(candidate: tuple[_Copy, ListedReprimand]) -> tuple[bool, ...]:
        (batch, paper), part = candidate
        shared = {*paper.units} & {*part.units}
        cards = (plan.ledger.state(Scorecard, plan.place["season"], unit) for unit in shared)
        is_charged = any((batch.stream, paper.code) in card.reprimands for card in cards)
        return is_charged, bool(shared), paper.kind == part.kind

    free = [*copies]
    while free and parts:
        pairs = [*product(free, parts)]
        copy, part = max(pairs, key=fit) if pairs[1:] else pairs[0]
        yield _Mended(copy.paper.code, part)
        free, parts = [c for c in free if c is not copy], [p for p in parts if p is not part]
    yield from (_Mended(copy.paper.code, wanted[0]._replace(units=())) for copy in free)
    yield from (_Mended(copies[0].paper.code, part, is_split=True) for part in parts)


def _rows_of_letter(parts: Sequence[_Mended], known: Known) -> dict[str, DocumentRef]:
    """Return the documents of a corrected batch that are one letter, by their fields."""
    return {
        f"documents.{n}.document": row["document"]
        for n, row in enumerate(known["documents"])
        if any(is_one_paper(row["document"], one.part.document) for one in parts)
    }


def _heading(batch: AnyRecorded) -> Values:
    e = batch.facts
    said = {"sent_on": e.sent_on, "month": batch_named(e.month)}
    said |= dict.fromkeys(e.stand_ins, UNSTATED)
    return {
        _SENT: None if e.direct else said["sent_on"],
        _MONTH: said["month"],
        _LIST: _number(batch) or None,
    }


def _number(batch: AnyRecorded) -> str:
    return number_of(batch.facts.listing) if batch.facts.listing else ""


def _is_other_list(batch: AnyRecorded, number: str, day: date | None) -> bool:
    """Return whether a list, such as an erratum, has neither the number nor the day of a batch."""
    return bool(number) and _number(batch) not in {"", number} and day != batch.facts.sent_on


def _matched(
    listed: Mapping[str, Sequence[ListedReprimand]], copies: Sequence[_Copy]
) -> dict[str, list[_Copy]]:
    """Return each document's copies: those with its number, or one alike but for number or day."""
    named = defaultdict[str, list[_Copy]](list)
    for copy in copies:
        named[document_name(copy.paper.document)].append(copy)
    found = {
        title: [
            copy
            for copy in named[document_name(one.document)]
            if is_one_paper(copy.paper.document, one.document) or not number_of(one.document)
        ]
        for title, (one, *_) in listed.items()
    }
    taken = {id(copy) for of in found.values() for copy in of}
    free = defaultdict[object, list[_Copy]](list)  # the parts of one document go together
    for copy in (copy for copy in copies if id(copy) not in taken):
        paper = copy.paper.document
        free[copy.batch.position, paper.printed, paper.date, paper.issuer].append(copy)
    alike = pair(
        {title: _likenesses(listed[title]) for title, of in found.items() if not of},
        {key: _likenesses([copy.paper for copy in of]) for key, of in free.items()},
    )
    found |= {title: free[key] for title, key in alike.items()}
    return {title: of for title, of in found.items() if of}


def _likenesses(parts: _Parts) -> list[Hashable]:
    """Return what stays the same if only a document's number, or only its year, is mended."""
    subjects = frozenset(plain(part.document.subject or "") for part in parts)
    rests = day_of(parts[0].document), document_name(parts[0].document)
    return [(rest, frozenset(_kinds(parts)), subjects) for rest in rests]


def _patch(
    papers: Sequence[_Mended],
    listing: DocumentRef | None,
    sent: date | None,
    month: str | None,
    known: Known,
) -> None:
    """Mend a batch's documents and heading. A day or month that was taken from them follows."""
    before = {row["code"]: row for row in known["documents"]}
    rows, days = dict(before), [row["document"].date for row in before.values()]
    codes = (code for n in count(1) if (code := f"VB-{n:02d}") not in before)
    for old, new, is_split in papers:
        code, was = next(codes) if is_split else old, before[old]["document"]
        row = rows[code] = before[old] | {"code": code, "kind": new.kind, "units": new.units}
        if new.document.issuer and not (was.issuer and same_issuer(was, new.document)):
            row["issued_by_district"] = not new.is_of_another()
        if not number_of(new.document) and _figure(new.document) not in {None, _figure(was)}:
            bare = {"printed": new.document.printed, "number": None, "symbol": None}
            was = was.model_copy(update=bare)
        row["document"] = mended(was, new.document)
    known["documents"] = [row for row in rows.values() if row["units"]]
    now = [row["document"].date for row in known["documents"]] or days
    marks = {*(known.get("assumed") or ())} - ({"month"} if month else set())
    if known["on"] == max(days) and known.get("sent_on") in {None, max(days)}:
        known |= {"on": max(now), "sent_on": known.get("sent_on") and max(now)}
    if "sent_on" in marks:  # a form takes any day that it is given for a stated one
        known["on"] = None
    was_in, is_in = ({f"{day:%Y-%m}" for day in of} for of in (days, now))
    if "month" in marks and was_in == {known["month"]} and len(is_in) == 1:
        (known["month"],) = is_in
    known |= {"month": month or known["month"], "assumed": (*sorted(marks),)}
    if listing and number_of(listing) and known.get("listing"):
        known["listing"] = mended(known["listing"], listing)
    known |= {"on": sent, "sent_on": sent} if sent else {}
