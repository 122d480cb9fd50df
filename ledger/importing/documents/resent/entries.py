"""Find what was recorded from a re-uploaded document, and build the requests that correct it.

An entry (lần ghi) is the events of one command; a paper is the source document that they cite.
An entry's heading (document, date and author) is compared like one more row. The `plan` holds what
the file states, how its rows differ from the recorded ones, and the user's reason to correct them.

A correction rebuilds the original request from the events and patches it. A request built
from the file alone would lose the answers that the user gave the first time.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from operator import attrgetter
from typing import Any

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.requests import RequestValues, lead_event, request_of
from ledger.acts.proxy_entry import DOCUMENT_FIELDS
from ledger.aggregates.document_register import (
    is_same_document,
    is_same_document_ignoring_day,
    normalised_number,
)
from ledger.desk.forms.request_body import typed_fields
from ledger.importing.documents.plan import HEADING_KEY, PAPER, FilePlan, Key, PlannedAct
from ledger.importing.matching import DAY_LABEL, Values, day_of, same_issuer
from ledger.kernel.events import AnyRecorded, voided
from ledger.kernel.values import DocumentRef
from ledger.questions.inspecting.corrections import original_entry_key
from ledger.questions.organising.directory import names_now

VOID = "event.declare-error"
_AUTHOR = "ghi thay"


@dataclass(eq=False)
class PaperEntry:
    """What one command has recorded: its valid events, in their order, and its voided ones."""

    events: list[AnyRecorded] = field(default_factory=list)
    voided_events: list[AnyRecorded] = field(default_factory=list)

    @property
    def heading_key(self) -> Key:
        """Return the key of its heading's row."""
        return HEADING_KEY, str(self.events[0].position)

    @property
    def lead_event(self) -> AnyRecorded:
        """Return an event that has its author, day and paper."""
        return lead_event([r for r in self.events if paper_of(r)] or self.events)


def entries_in(
    histories: Iterable[Sequence[AnyRecorded]], kinds: tuple[type, ...]
) -> list[PaperEntry]:
    """Group the events of the given types into entries, oldest first."""
    events: list[AnyRecorded] = []
    void: set[int] = set()
    for history in histories:
        events += history
        void |= voided(history)
    act_of = original_entry_key(events)
    entries: dict[object, PaperEntry] = {}
    matching_events = (event for event in events if isinstance(event.facts, kinds))
    for event in sorted(matching_events, key=attrgetter("order")):
        entry = entries.setdefault(act_of(event), PaperEntry())
        (entry.voided_events if event.position in void else entry.events).append(event)
    return [*entries.values()]


def paper_of(recorded: AnyRecorded) -> DocumentRef | None:
    """Return the paper from which an event was entered, or else the first that it cites."""
    facts = vars(recorded.facts)
    candidates = (
        recorded.source,
        facts.get("minutes"),
        facts.get("document"),
        *facts.get("documents", ()),
    )
    return next((paper for paper in candidates if isinstance(paper, DocumentRef)), None)


def entries_of_document(
    plan: FilePlan,
    entries: Sequence[PaperEntry],
    *,
    shares_a_row: Callable[[Sequence[AnyRecorded]], bool],
    is_probable: Callable[[PaperEntry], bool],
) -> list[PaperEntry]:
    """Return the entries that cite, or once cited, the file's document.

    If none of them is valid, return the likely entries instead: those that are `is_probable`,
    or that have the document's number and share a row with the file.
    """

    def cite(events: Iterable[AnyRecorded], paper: DocumentRef | None) -> bool:
        return any(
            is_same_document_ignoring_day(paper, other) for other in {*map(paper_of, events)}
        )

    standing = [entry for entry in entries if entry.events]
    own_entries = {entry for entry in standing if cite([entry.lead_event], plan.paper)}
    former = {paper_of(r) for entry in own_entries for r in entry.voided_events}
    own_entries |= {
        entry
        for entry in entries
        if cite(entry.voided_events, plan.paper) and shares_a_row(entry.voided_events)
    }
    # A corrected number reaches the entries one at a time, so some may still cite the old one.
    own_entries |= {
        entry
        for entry in standing
        if any(cite([entry.lead_event], p) for p in former) and shares_a_row(entry.events)
    }
    if any(entry.events for entry in own_entries):
        return [entry for entry in entries if entry in own_entries]
    file_number = plan.paper and normalised_number(plan.paper)
    probable_entries = []
    for entry in standing:
        paper = paper_of(entry.lead_event)
        has_same_number = paper and file_number and normalised_number(paper) == file_number
        if is_probable(entry) or (has_same_number and shares_a_row(entry.events)):
            probable_entries.append(entry)
    return probable_entries


def heading_rows(
    plan: FilePlan,
    entries: Sequence[PaperEntry],
    file_values: Mapping[str, object] = {},
    ledger_values: Callable[[Sequence[AnyRecorded]], Values] = lambda _: {},
) -> tuple[dict[Key, Values], dict[Key, Values], list[tuple[Key, Values]]]:
    """Return the entries' heading rows: as in the file, as recorded, and as in voided versions.

    `file_values` and `ledger_values` add values that only this kind of file has.
    """
    names = names_now(plan.ledger) if entries else {}

    def row(paper: DocumentRef | None, day: date | None, author: str | None) -> dict[str, object]:
        return {PAPER: paper, DAY_LABEL: day, _AUTHOR: names.get(author or "", author) or None}

    def ledger_row(event: AnyRecorded, events: Sequence[AnyRecorded]) -> Values:
        day = event.on if event.dated else None
        return {**row(paper_of(event), day, event.on_behalf_of), **ledger_values(events)}

    def former(entry: PaperEntry) -> Iterator[Values]:
        # One version per voided command. The events that a correction kept belong to each version.
        for act in {r.act for r in entry.voided_events}:
            events = [*(r for r in entry.voided_events if r.act == act), *entry.events]
            yield ledger_row(PaperEntry(events).lead_event, events)

    file_row = row(
        plan.paper, plan.day, plan.stated_fields.get("on_behalf_of", "").partition(":")[0]
    )
    standing = [entry for entry in entries if entry.events]
    return (
        {entry.heading_key: {**file_row, **file_values} for entry in standing},
        {entry.heading_key: ledger_row(entry.lead_event, entry.events) for entry in standing},
        [(entry.heading_key, version) for entry in standing for version in former(entry)],
    )


def plan_correction(
    plan: FilePlan,
    entry: PaperEntry,
    act: str,
    patch: Callable[[RequestValues], object],
    *,
    whole: bool = True,
    find_papers: Callable[[RequestValues], Mapping[str, DocumentRef]] | None = None,
) -> PlannedAct:
    """Return the command that replaces an entry: its original request, edited by `patch`.

    `find_papers` finds the documents that the file is a copy of; the default is the request's
    own. Their earlier attachment is outdated and is removed, unless it is a signed copy (a PDF
    or an image).
    """
    action, position = ACTIONS[act], entry.events[0].position
    events = entry_at(plan.ledger, position, whole=whole)
    request = request_of(plan.ledger, action, events)
    fields = action.body
    _restore_proxy_fields(request, lead_event(events), fields.model_fields)
    patch(request)
    corrects = {"position": str(position), "whole": "1" if whole else "", "reason": plan.reason}
    form_values = [*typed_fields(fields, request), ("corrects.keep_files", "1")]
    form_values += ((f"corrects.{name}", value) for name, value in corrects.items())
    place = {name: str(request[name]) for name in action.parameters}
    papers = (find_papers or _own_paper)(request)
    kinds = (plan.ledger.file(paper.file)[0] for paper in papers.values() if paper.file)
    is_signed = any(kind.startswith(("application/pdf", "image/")) for kind in kinds)
    stale_fields = () if is_signed else [f"{name}.file" for name in papers]
    form_values = [(name, value) for name, value in form_values if name not in stale_fields]
    return PlannedAct(act, place, form_values, [*papers], is_signed)


def _restore_proxy_fields(
    request: RequestValues, lead: AnyRecorded, field_names: Collection[str]
) -> None:
    """Copy from an event for whom it was entered, and from which paper (`source`)."""
    paper_field = next((name for name in DOCUMENT_FIELDS if name in field_names), "")
    own_paper = request.get(paper_field)
    cites_its_source = isinstance(own_paper, DocumentRef) and lead.source in {None, own_paper}
    request["on_behalf_of"] = lead.on_behalf_of
    request["source"] = None if cites_its_source else lead.source
    request["represented"] = lead.represented if lead.source else None


def with_annexes(
    plan: FilePlan,
    sharing: Sequence[PaperEntry],
    rows_by_entry: Mapping[PaperEntry, Collection[Key]],
) -> Sequence[PaperEntry]:
    """Return the entries that may lose rows: `sharing`, or all once a reason to correct is given.

    `sharing` are the entries that share a row with the file; without any, none may lose rows.
    When all are returned, the others' rows are stored in `plan.possible_annex_rows`, because such
    an entry may be an annex rather than the surplus of an earlier version.
    """
    if not (plan.reason and sharing):
        return sharing
    plan.possible_annex_rows = {
        key for entry, keys in rows_by_entry.items() if entry not in sharing for key in keys
    }
    return [*rows_by_entry]


def voiding_commands(plan: FilePlan, entry: PaperEntry) -> list[PlannedAct]:
    """Return the commands that void all of an entry's events, for when none of its rows remains."""
    return [
        PlannedAct(VOID, {"position": str(event.position)}, [("reason", plan.reason)])
        for event in entry.events
    ]


def _own_paper(request: RequestValues) -> dict[str, DocumentRef]:
    """Return a request's own paper by its field; nothing if it cites none."""
    papers = {name: request.get(name) for name in ("listing", "source", *DOCUMENT_FIELDS)}
    papers["documents.0"] = next(iter(request.get("documents", ())), None)
    return next(({name: p} for name, p in papers.items() if isinstance(p, DocumentRef)), {})


def patch_heading(plan: FilePlan, entry: PaperEntry, request: RequestValues) -> None:
    """Give a request the file's paper, day and author, if its heading has changed."""
    if entry.heading_key not in plan.changed:
        return
    old, new = paper_of(entry.lead_event), plan.paper
    if old and new:
        new = merge_document(old, new)
        request |= _with_paper(request, old, new)
    if plan.day:
        request["on"] = plan.day
    author, _, role = plan.stated_fields.get("on_behalf_of", "").partition(":")
    if author and request["on_behalf_of"] not in {None, author}:
        request |= {"on_behalf_of": author, "represented": role or None}


def merge_document(old: DocumentRef, new: DocumentRef) -> DocumentRef:
    """Return a document as a file states it, with the details that only the ledger has."""
    details = {name: value for name, value in new if value is not None}
    if old.issuer and same_issuer(old, new):  # no difference was shown, so none is recorded
        details["issuer"] = old.issuer
    if normalised_number(old) and not normalised_number(new):
        # The file gives only its table's title, which must not replace the recorded citation.
        del details["printed"]
    elif normalised_number(new) != normalised_number(old):
        # Overwrite even with None: the new number may appear only in the printed title.
        details |= {"number": new.number, "symbol": new.symbol}
    return old.model_copy(update=details | {"date": day_of(new) or old.date})


def _with_paper(value: Any, old: DocumentRef, new: DocumentRef) -> Any:  # noqa: ANN401 — any part of a request
    """Return a part of a request with every reference to `old` replaced by `new`."""
    if isinstance(value, DocumentRef):
        return (
            new.model_copy(update={"file": value.file}) if is_same_document(value, old) else value
        )
    if isinstance(value, Mapping):
        return {name: _with_paper(part, old, new) for name, part in value.items()}
    is_list = type(value) in {tuple, list}
    return type(value)(_with_paper(part, old, new) for part in value) if is_list else value
