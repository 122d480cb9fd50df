"""Support forms that replace a wrong entry (lần ghi nhầm) instead of adding a new one.

An entry is the events that a person entered as one piece. The form names it in its
`corrects.*` fields. A paper is a cited source document, typed as one line (`printed`) from
which its number and date are parsed. A correction must not change such derived details
unless the person changed the line.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.replaying import PastJournal
from ledger.acts.default_day import paper_day
from ledger.acts.scope import scope_codes_of_stream
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.role_binding import RoleBinding
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.citation_details import with_parsed_details
from ledger.desk.forms.effective_dates import with_paper_day
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, successors
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, parse_position
from ledger.ledger import Ledger

POSITION, WHOLE, REASON = "corrects.position", "corrects.whole", "corrects.reason"
KEEP_SIZE, KEEP_FILES = "corrects.keep_size", "corrects.keep_files"
"""Options: later adjustments keep their size rather than their resulting points; events that differ
only in an attached file stay as recorded."""


def corrected_position(fields: Typed) -> int | None:
    """Return the position of the entry that a form corrects; None if it is no correction."""
    return parse_position(dict(fields).get(POSITION, ""))


def is_correction(fields: Typed) -> bool:
    """Return whether a form is recorded in the place of a wrong entry."""
    return bool(corrected_position(fields))


def is_entry_replaced(ledger: Ledger, form: Form) -> bool:
    """Return whether any of the entry that a form corrects was replaced or voided meanwhile."""
    position = corrected_position(form.typed)
    if not position or form.opened_position <= 0:
        return False
    last_position, _ = ledger.journal.head()
    if last_position <= form.opened_position:  # nothing was recorded since the form was opened
        return False
    try:
        entry = entry_at(ledger, position, whole=dict(form.typed).get(WHOLE) == "1")
    except Refused:  # the entry is no longer valid
        return True
    return any(event.position > form.opened_position for event in entry)


class WrongEntry(NamedTuple):
    """The events that a form replaces, and the ledger as it was just before them."""

    events: Sequence[AnyRecorded]
    ledger_before: Ledger

    @property
    def is_units_own(self) -> bool:
        """Return whether it was entered on behalf of the very unit that it is about."""
        first = self.events[0]
        unit = scope_codes_of_stream(first.stream).get("unit")
        return first.represented is Role.MEMBER and first.on_behalf_of == unit

    @property
    def has_own_day(self) -> bool:
        """Return whether its effective date is other than the date of a meeting it records."""
        return self.events[0].on != getattr(self.events[0].facts, "held_on", None)

    def with_paper_details(self, typed_fields: Typed, place: Mapping[str, str]) -> Typed:
        """Return the form's (name, value) pairs plus the details parsed from documents' lines.

        A document whose line is unchanged keeps its hash and gains no detail that it lacked.
        An entry made on behalf of its own unit stays so, for the unit that `place` names.
        """
        papers = _papers(tuple(self.events))
        unchanged_papers = {
            name.removesuffix(".printed"): papers[line]
            for name, line in typed_fields
            if name.endswith(".printed") and line in papers
        }
        fields = [*typed_fields]
        for prefix, paper in unchanged_papers.items():
            if paper.sha256:
                fields.append((f"{prefix}.sha256", paper.sha256))
        parsed_details = with_parsed_details(typed_fields)[len(typed_fields) :]  # what it appended
        for name, value in parsed_details:
            prefix, _, detail = name.rpartition(".")  # such as `document` and `date`
            is_new_line = prefix not in unchanged_papers
            if is_new_line or getattr(unchanged_papers[prefix], detail):
                fields.append((name, value))
        if self.is_units_own and "unit" in place:
            fields.append(("on_behalf_of", f"{place['unit']}:{Role.MEMBER.value}"))
        return fields

    def with_effective_day(self, act: str, body: BaseModel) -> BaseModel:
        """Return the request body with a blank effective date taken from its document.

        The date stays blank if the wrong entry was undated and cited a document of that day.
        """
        paper_date = paper_day(act, body)
        days_cited_before = {paper.date for paper in _papers(tuple(self.events)).values()}
        is_same_day = paper_date and paper_date.day in days_cited_before
        if is_same_day and not self.events[0].dated:
            return body
        return with_paper_day(act, body)


def wrong_entry(ledger: Ledger, fields: Typed) -> WrongEntry | None:
    """Return the entry that a form corrects, or None if the form is no correction.

    Raises Refused if that entry is no longer valid.
    """
    values = dict(fields)
    if not (position := parse_position(values.get(POSITION, ""))):
        return None
    events = entry_at(ledger, position, whole=values.get(WHOLE) == "1")
    past = PastJournal(ledger)
    past.cursor = events[0].order  # hides this event and all later ones
    past.ledger.regulations = ledger.regulations  # outside seasons, forms use today's wording
    # Names and roles are read as they are today. The names of a council session's members are
    # recorded after the session's own event, and today's roles decide who may see them.
    present_streams = (
        stream
        for kind in (NameRegister, RoleBinding)
        for stream in ledger.journal.streams(kind.stream_prefix())
    )
    past.rewritten = ledger.journal.histories([*present_streams], whole=True)
    return WrongEntry(events, past.ledger)


def count_left_uncorrected(ledger: Ledger, fields: Typed, new_events: Sequence[AnyRecorded]) -> int:
    """Count the entry's other events that still have a document or date that was just corrected."""
    values = dict(fields)
    replacements = successors(new_events)
    if values.get(WHOLE) or not (position := parse_position(values.get(POSITION, ""))):
        return 0

    whole_entry = entry_at(ledger, position, whole=True)
    old_details = {event.position: _day_and_papers(event) for event in whole_entry}
    wrong_details: set[object] = set()  # what the replaced events had, and their new versions lack
    for old_position in old_details.keys() & replacements:
        wrong_details |= old_details[old_position] - _day_and_papers(replacements[old_position])
    unreplaced_positions = old_details.keys() - replacements
    return sum(bool(old_details[other] & wrong_details) for other in unreplaced_positions)


def _day_and_papers(event: AnyRecorded) -> set[object]:
    """Return an event's effective date and the documents that it cites."""
    return {event.on, *_papers(event).values()}


def _papers(value: object) -> dict[str, DocumentRef]:
    """Return the documents nested anywhere in a value, keyed by their printed line."""
    if isinstance(value, DocumentRef):
        return {value.printed: value}
    parts = tuple(vars(value).values()) if isinstance(value, BaseModel) else value
    papers_of_parts = map(_papers, parts) if isinstance(parts, tuple) else ()
    return {line: paper for papers in papers_of_parts for line, paper in papers.items()}
