"""A list of reprimands that is sent again. A row is one document, in whichever batch it stands."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import partial
from typing import NamedTuple

from ledger.acts.correcting.requests import Known
from ledger.aggregates.paper import number_of
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    ReprimandDocument,
    batch_named,
)
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import DocumentRef
from ledger.office.filling.plan import (
    ANSWER,
    HEAD,
    ISSUER,
    PAPER,
    PART,
    UNSTATED,
    FilePlan,
    Row,
    day_of,
    is_one_paper,
)
from ledger.office.filling.resent.entries import PaperEntry, correction, mended
from ledger.questions.inspecting.corrected import first_acts
from ledger.tables.headings import plain

_ACT, _SENT, _MONTH, _LIST = "reprimand.forward", "ngày gửi", "đợt", "số của công văn gửi"
_KINDS = names_of(ReprimandDocument.model_fields["kind"].annotation)


class ListedReprimand(NamedTuple):
    """A document as a list has it; `kind` is None if the list does not say."""

    document: DocumentRef
    kind: str | None
    units: tuple[str, ...]
    is_of_another: Callable[[], bool]
    """Tells whether its issuer is another body than the organiser, or asks."""


class _Copy(NamedTuple):
    batch: AnyRecorded
    paper: ReprimandDocument


def compare(
    plan: FilePlan,
    listed: Mapping[str, ListedReprimand],
    names: Mapping[str, str],
    month: str | None,
) -> dict[str, tuple[str, ...]]:
    """Plan a file's documents, by title; return the units of those for the act's own form.

    `month` is the one that its title names. With further documents and another month, it is
    another list.
    """
    standing, void = list[_Copy](), list[_Copy]()
    prefix = ReprimandBatch.stream_prefix(plan.place["season"])
    events = list[AnyRecorded]()
    for history in plan.ledger.journal.below(prefix).values():
        events += history
        gone = voided(history)
        for r in (r for r in history if isinstance(r.facts, ReprimandBatchForwarded)):
            (void if r.position in gone else standing).extend(
                _Copy(r, d) for d in r.facts.documents
            )
    copies = _matched(listed, standing)
    units = {title: _units(of) for title, of in copies.items()}
    more = {t: tuple(u for u in listed[t].units if u not in units[t]) for t in copies}
    is_part = plan.stated.get(ANSWER) == PART  # the list names only some of a document's units

    def row(one: ListedReprimand | ReprimandDocument, units: Iterable[str]) -> dict[str, object]:
        named = "; ".join(sorted(names.get(unit, unit) for unit in units))
        return {PAPER: one.document, "loại": _KINDS.get(one.kind or ""), "đơn vị": named or None}

    batches = {copy.batch.position: copy.batch for of in copies.values() for copy in of}
    matched = {(copy.batch.position, copy.paper.code) for of in copies.values() for copy in of}
    others = [c for c in standing if (c.batch.position, c.paper.code) not in matched]
    omitted = [(c.paper.document.printed,) for c in others if c.batch.position in batches]
    is_again = len({*map(first_acts(events), batches.values())}) == 1
    is_again &= len(copies) == len(listed) or all(r.facts.month == month for r in batches.values())
    number = number_of(plan.paper) if plan.paper else ""
    is_again &= not any(_is_other_list(r, number, plan.day) for r in batches.values())
    heads = {(HEAD, str(at)): r for at, r in batches.items() if is_again and not omitted}
    stated: Row = {_SENT: plan.day, _MONTH: month and batch_named(month), _LIST: number or None}
    foreign = {  # an issuer that the ledger lacks matters only if it is another body
        title: {ISSUER: listed[title].document.issuer}
        for title, (first, *_) in copies.items()
        if first.paper.issued_by_district and not first.paper.document.issuer
        if listed[title].document.issuer and listed[title].is_of_another()
    }
    former = [(t, c) for t, of in _matched(listed, void).items() for c in of]
    plan.compare(
        dict.fromkeys(heads, stated)
        | {
            (t,): row(one, () if is_part and t in copies else one.units) | foreign.get(t, {})
            for t, one in listed.items()
        },
        {key: _heading(r) for key, r in heads.items()}
        | {
            (title,): row(of[0].paper, units[title]) | {ISSUER: UNSTATED}
            for title, of in copies.items()
        },
        [
            *(((title,), row(c.paper, c.paper.units) | {ISSUER: UNSTATED}) for title, c in former),
            *((key, _heading(c.batch)) for key in heads for _, c in former),
        ],
        lambda key: f"Văn bản {key[0]}" if key[0] != HEAD else "Danh sách",
        omitted=omitted,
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
    for position, batch in sorted(batches.items()) if plan.corrects else ():
        is_changed = (HEAD, str(position)) in plan.changed
        if is_changed or by_batch[position]:
            head = (plan.paper, plan.day, month) if is_changed else (None, None, None)
            patch = partial(_patch, by_batch[position], *head)
            plan.acts.append(correction(plan, PaperEntry([batch]), _ACT, patch, whole=False))
    taken = {
        t: one.units for t, one in listed.items() if plan.takes((t,)) and (t,) not in plan.same
    }
    return taken | {title: units for title, units in more.items() if units and is_part}


def _heading(batch: AnyRecorded) -> Row:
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
    """Tell whether a list, such as an erratum, has neither the number nor the day of a batch."""
    return bool(number) and _number(batch) not in {"", number} and day != batch.facts.sent_on


def _units(copies: Iterable[_Copy]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(unit for copy in copies for unit in copy.paper.units))


def _matched(
    listed: Mapping[str, ListedReprimand], copies: Sequence[_Copy]
) -> dict[str, list[_Copy]]:
    """Return each document's copies: those with its number, or one alike but for number or day."""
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


def _patch(
    papers: Mapping[str, ListedReprimand],
    listing: DocumentRef | None,
    sent: date | None,
    month: str | None,
    known: Known,
) -> None:
    """Mend a batch's documents and heading. A day that was taken from the last of them follows."""
    last = max(row["document"].date for row in known["documents"])
    for row in known["documents"]:
        if new := papers.get(row["code"]):
            if new.document.issuer not in {None, row["document"].issuer}:
                row["issued_by_district"] = not new.is_of_another()
            row |= {"document": mended(row["document"], new.document), "units": new.units}
            row["kind"] = new.kind or row["kind"]
    known["documents"] = [row for row in known["documents"] if row["units"]]
    marks = {*(known.get("assumed") or ())} - ({"month"} if month else set())
    if known["on"] == last and known.get("sent_on") in {None, last} and known["documents"]:
        known["on"] = max(row["document"].date for row in known["documents"])
        known["sent_on"] = known.get("sent_on") and known["on"]
    known |= {"month": month or known["month"], "assumed": (*sorted(marks),)}
    if listing and number_of(listing) and known.get("listing"):
        known["listing"] = mended(known["listing"], listing)
    known |= {"on": sent, "sent_on": sent} if sent else {}
