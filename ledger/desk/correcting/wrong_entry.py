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
from ledger.acts.correcting.replaying import Past
from ledger.acts.default_day import paper_day
from ledger.acts.scope import named_by_stream
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.role_binding import RoleBinding
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.forms.days import with_paper_day
from ledger.desk.forms.paper_lines import with_details_read
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, successors
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, position_written
from ledger.ledger import Ledger

POSITION, WHOLE, REASON = "corrects.position", "corrects.whole", "corrects.reason"
KEEP_SIZE, KEEP_FILES = "corrects.keep_size", "corrects.keep_files"


def corrected_position(fields: Typed) -> int | None:
    """Return the position of the entry that a form corrects; None if it is no correction."""
    return position_written(dict(fields).get(POSITION, ""))


def is_correction(fields: Typed) -> bool:
    """Return whether a form is recorded in the place of a wrong entry."""
    return bool(corrected_position(fields))


def is_entry_replaced(ledger: Ledger, form: Form) -> bool:
    """Return whether any of the entry that a form corrects was replaced or voided meanwhile."""
    position = corrected_position(form.typed)
    if not position or not 0 < form.opened < ledger.journal.head()[0]:
        return False
    try:
        entry = entry_at(ledger, position, whole=dict(form.typed).get(WHOLE) == "1")
    except Refused:
        return True
    return any(event.position > form.opened for event in entry)


class WrongEntry(NamedTuple):
    """The events that a form replaces, and the ledger as it was just before them."""

    events: Sequence[AnyRecorded]
    before: Ledger

    @property
    def is_units_own(self) -> bool:
        """Return whether it was entered on behalf of the very unit that it is about."""
        first = self.events[0]
        unit = named_by_stream(first.stream).get("unit")
        return first.represented is Role.MEMBER and first.on_behalf_of == unit

    @property
    def has_own_day(self) -> bool:
        """Return whether its effective date is other than the date of a meeting it records."""
        return self.events[0].on != getattr(self.events[0].facts, "held_on", None)

    def with_paper_details(self, typed_fields: Typed, place: Mapping[str, str]) -> Typed:
        """Return the fields plus the details parsed from their documents' lines.

        A document whose line is unchanged keeps its hash and gains no detail that it lacked.
        """
        papers = _papers(tuple(self.events))
        unchanged_papers = {
            name.removesuffix(".printed"): papers[line]
            for name, line in typed_fields
            if name.endswith(".printed") and line in papers
        }
        fields = [
            *typed_fields,
            *(
                (f"{prefix}.sha256", paper.sha256)
                for prefix, paper in unchanged_papers.items()
                if paper.sha256
            ),
        ]
        for name, value in with_details_read(typed_fields)[len(typed_fields) :]:
            prefix, _, detail = name.rpartition(".")
            if prefix not in unchanged_papers or getattr(unchanged_papers[prefix], detail):
                fields.append((name, value))
        if self.is_units_own and "unit" in place:
            fields.append(("on_behalf_of", f"{place['unit']}:{Role.MEMBER.value}"))
        return fields

    def with_effective_day(self, act: str, body: BaseModel) -> BaseModel:
        """Return the request body with a blank effective date taken from its document.

        The date stays blank if the wrong entry was undated and cited a document of that day.
        """
        paper_date = paper_day(act, body)
        days = {paper.date for paper in _papers(tuple(self.events)).values()}
        stays = paper_date and paper_date.day in days and not self.events[0].dated
        return body if stays else with_paper_day(act, body)


def wrong_entry(ledger: Ledger, fields: Typed) -> WrongEntry | None:
    """Return the entry that a form corrects, or None if the form is no correction.

    Raises Refused if that entry is no longer valid.
    """
    values = dict(fields)
    if not (position := position_written(values.get(POSITION, ""))):
        return None
    events = entry_at(ledger, position, whole=values.get(WHOLE) == "1")
    past = Past(ledger)
    past.before = events[0].order
    past.ledger.regulations = ledger.regulations  # outside seasons, a form has today's words
    # A session stores its members' names after itself, and today's roles say who sees them.
    present_streams = (
        stream
        for kind in (NameRegister, RoleBinding)
        for stream in ledger.journal.streams(kind.stream_prefix())
    )
    past.rewritten = ledger.journal.histories([*present_streams], whole=True)
    return WrongEntry(events, past.ledger)


def left_as_typed(ledger: Ledger, fields: Typed, new_events: Sequence[AnyRecorded]) -> int:
    """Count the act's other events that still have a document or date which was just corrected."""
    values = dict(fields)
    replacements = successors(new_events)
    if values.get(WHOLE) or not (position := position_written(values.get(POSITION, ""))):
        return 0

    def grounds(recorded: AnyRecorded) -> set[object]:
        return {recorded.on, *_papers(recorded).values()}

    grounds_at = {r.position: grounds(r) for r in entry_at(ledger, position, whole=True)}
    wrong_grounds = {
        ground
        for wrong_at in grounds_at.keys() & replacements
        for ground in grounds_at[wrong_at] - grounds(replacements[wrong_at])
    }
    return sum(
        bool(grounds_at[other_at] & wrong_grounds) for other_at in grounds_at.keys() - replacements
    )


def _papers(value: object) -> dict[str, DocumentRef]:
    """Return the documents nested anywhere in a value, keyed by their printed line."""
    if isinstance(value, DocumentRef):
        return {value.printed: value}
    parts = tuple(vars(value).values()) if isinstance(value, BaseModel) else value
    papers_of_parts = map(_papers, parts) if isinstance(parts, tuple) else ()
    return {line: paper for papers in papers_of_parts for line, paper in papers.items()}
