"""A list of reprimands that is sent again. A row is one document, in whichever batch it stands."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from ledger.acts.correcting.requests import Known
from ledger.aggregates.paper import number_of
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded, ReprimandDocument
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import DocumentRef
from ledger.office.filling.plan import ANSWER, PAPER, PART, Plan, Row, day_of, is_one_paper
from ledger.office.filling.resent.entries import PaperEntry, correction, mended
from ledger.tables.headings import plain

_KINDS = names_of(ReprimandDocument.model_fields["kind"].annotation)


class ListedReprimand(NamedTuple):
    """A document as a list has it; `kind` is None if the list does not say."""

    document: DocumentRef
    kind: str | None
    units: tuple[str, ...]


class _Copy(NamedTuple):
    batch: AnyRecorded
    paper: ReprimandDocument


def compare(
    plan: Plan, listed: Mapping[str, ListedReprimand], names: Mapping[str, str]
) -> dict[str, tuple[str, ...]]:
    """Plan a file's documents, by title; return the units of those for the act's own form."""
    standing, void = list[_Copy](), list[_Copy]()
    prefix = ReprimandBatch.stream_prefix(plan.place["season"])
    for history in plan.ledger.journal.below(prefix).values():
        gone = voided(history)
        for r in (r for r in history if isinstance(r.facts, ReprimandBatchForwarded)):
            (void if r.position in gone else standing).extend(
                _Copy(r, d) for d in r.facts.documents
            )
    copies = _matched(listed, standing)
    units = {title: _units(of) for title, of in copies.items()}
    more = {t: tuple(u for u in listed[t].units if u not in units[t]) for t in copies}
    is_part = plan.stated.get(ANSWER) == PART  # the list names only some of a document's units

    def row(one: ListedReprimand | ReprimandDocument, units: Iterable[str]) -> Row:
        named = "; ".join(sorted(names.get(unit, unit) for unit in units))
        return {PAPER: one.document, "loại": _KINDS.get(one.kind or ""), "đơn vị": named or None}

    batches = {copy.batch.position for of in copies.values() for copy in of}
    matched = {(copy.batch.position, copy.paper.code) for of in copies.values() for copy in of}
    others = [c for c in standing if (c.batch.position, c.paper.code) not in matched]
    plan.compare(
        {(t,): row(one, () if is_part and t in copies else one.units) for t, one in listed.items()},
        {(title,): row(of[0].paper, units[title]) for title, of in copies.items()},
        (
            ((t,), row(c.paper, c.paper.units))
            for t, of in _matched(listed, void).items()
            for c in of
        ),
        lambda key: f"Văn bản {key[0]}",
        omitted=[(c.paper.document.printed,) for c in others if c.batch.position in batches],
        may_be_part=any({*listed[title].units} != {*units[title]} for title in copies),
    )
    changed = {title: of for title, of in copies.items() if (title,) in plan.changed}
    by_batch = defaultdict[int, dict[str, ListedReprimand]](dict)
    for title, of in changed.items() if plan.corrects else ():
        for copy in of:  # the first copy gets the units that none has
            own = copy.paper.units
            if not is_part:
                own = (
                    *(u for u in own if u in listed[title].units),
                    *more[title] * (copy is of[0]),
                )
            by_batch[copy.batch.position][copy.paper.code] = listed[title]._replace(units=own)
    for position, papers in sorted(by_batch.items()):
        entry = PaperEntry([plan.ledger.journal.at(position)])
        patch = partial(_patch, papers)
        plan.acts.append(correction(plan, entry, "reprimand.forward", patch, whole=False))
    taken = {
        t: one.units for t, one in listed.items() if plan.takes((t,)) and (t,) not in plan.same
    }
    return taken | {title: units for title, units in more.items() if units and is_part}


def _units(copies: Iterable[_Copy]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(unit for copy in copies for unit in copy.paper.units))


def _matched(
    listed: Mapping[str, ListedReprimand], copies: Sequence[_Copy]
) -> dict[str, list[_Copy]]:
    """Return each document's copies: those with its number, or else one that is all else alike."""
    named, alike = defaultdict[str, list[_Copy]](list), defaultdict[object, list[_Copy]](list)
    for copy in copies:
        named[_name(copy.paper.document)].append(copy)
    found = {
        title: [
            copy
            for copy in named[_name(one.document)]
            if is_one_paper(copy.paper.document, one.document) or not number_of(one.document)
        ]
        for title, one in listed.items()
    }
    taken = {id(copy) for of in found.values() for copy in of}
    for copy in (copy for copy in copies if id(copy) not in taken):
        for likeness in _likenesses(copy.paper):
            alike[likeness].append(copy)
    for title in (title for title, of in found.items() if not of):
        free = (c for one in _likenesses(listed[title]) for c in alike[one] if id(c) not in taken)
        found[title] = [*free][:1]
        taken.update(map(id, found[title]))
    return {title: of for title, of in found.items() if of}


def _name(document: DocumentRef) -> str:
    return number_of(document) or plain(document.printed)


def _likenesses(one: ListedReprimand | ReprimandDocument) -> Iterator[object]:
    """Yield what stays the same if only a document's number, or only its year, is mended."""
    for rest in (day_of(one.document), _name(one.document)):
        yield rest, frozenset(one.units), plain(one.document.subject or "")


def _patch(papers: Mapping[str, ListedReprimand], known: Known) -> None:
    """Mend some documents of a batch. A day that was taken from the last of them follows it."""
    last = max(row["document"].date for row in known["documents"])
    for row in known["documents"]:
        if new := papers.get(row["code"]):
            row |= {"document": mended(row["document"], new.document), "units": new.units}
            row["kind"] = new.kind or row["kind"]
    known["documents"] = [row for row in known["documents"] if row["units"]]
    if known["on"] == last and known["sent_on"] in {None, last} and known["documents"]:
        known["on"] = max(row["document"].date for row in known["documents"])
        known["sent_on"] = known["sent_on"] and known["on"]
