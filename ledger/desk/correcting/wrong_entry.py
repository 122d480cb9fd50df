"""The wrong entry (lần ghi nhầm) that a form corrects, and what the form keeps of it."""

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


def corrected_position(typed: Typed) -> int | None:
    """Return the position of the entry that a form corrects; None if it is no correction."""
    return position_written(dict(typed).get(POSITION, ""))


def is_correction(typed: Typed) -> bool:
    """Return whether a form is recorded in the place of a wrong entry."""
    return bool(corrected_position(typed))


def is_entry_replaced(ledger: Ledger, form: Form) -> bool:
    """Tell whether any part of the entry that a form corrects was replaced or voided meanwhile."""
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
        """Return whether it was entered for the unit that it is about, whichever that is."""
        first = self.events[0]
        unit = named_by_stream(first.stream).get("unit")
        return first.represented is Role.MEMBER and first.on_behalf_of == unit

    @property
    def has_own_day(self) -> bool:
        """Return whether its day is not simply that of the meeting which it records."""
        return self.events[0].on != getattr(self.events[0].facts, "held_on", None)

    def completed(self, typed: Typed, place: Mapping[str, str]) -> Typed:
        """Return a form with the details of its papers; an unchanged line gains and loses none."""
        papers = _papers(tuple(self.events))
        same = {
            name.removesuffix(".printed"): papers[line]
            for name, line in typed
            if name.endswith(".printed") and line in papers
        }
        fields = [*typed, *((f"{at}.sha256", p.sha256) for at, p in same.items() if p.sha256)]
        for name, value in with_details_read(typed)[len(typed) :]:
            at, _, detail = name.rpartition(".")
            if at not in same or getattr(same[at], detail):
                fields.append((name, value))
        if self.is_units_own and "unit" in place:
            fields.append(("on_behalf_of", f"{place['unit']}:{Role.MEMBER.value}"))
        return fields

    def dated(self, act: str, body: BaseModel) -> BaseModel:
        """Return a body with its paper's day, unless the entry had that paper and named no day."""
        taken = paper_day(act, body)
        days = {paper.date for paper in _papers(tuple(self.events)).values()}
        stays = taken and taken.day in days and not self.events[0].dated
        return body if stays else with_paper_day(act, body)


def wrong_entry(ledger: Ledger, typed: Typed) -> WrongEntry | None:
    """Return what a form corrects, if anything. Refused: that no longer counts."""
    given = dict(typed)
    if not (position := position_written(given.get(POSITION, ""))):
        return None
    events = entry_at(ledger, position, whole=given.get(WHOLE) == "1")
    past = Past(ledger)
    past.before = events[0].order
    past.ledger.regulations = ledger.regulations  # outside seasons, a form has today's words
    # A session stores its members' names after itself, and today's roles say who sees them.
    present = (
        s for k in (NameRegister, RoleBinding) for s in ledger.journal.streams(k.stream_prefix())
    )
    past.rewritten = ledger.journal.histories([*present], whole=True)
    return WrongEntry(events, past.ledger)


def left_as_typed(ledger: Ledger, typed: Typed, changed: Sequence[AnyRecorded]) -> int:
    """Return how many other entries of the same act keep a paper or day that a form corrects."""
    given = dict(typed)
    right = successors(changed)
    if given.get(WHOLE) or not (position := position_written(given.get(POSITION, ""))):
        return 0

    def grounds(recorded: AnyRecorded) -> set[object]:
        return {recorded.on, *_papers(recorded).values()}

    act = {r.position: grounds(r) for r in entry_at(ledger, position, whole=True)}
    wrong = {one for at in act.keys() & right for one in act[at] - grounds(right[at])}
    return sum(bool(act[at] & wrong) for at in act.keys() - right)


def _papers(value: object) -> dict[str, DocumentRef]:
    """Return the documents anywhere in a value, by their lines."""
    if isinstance(value, DocumentRef):
        return {value.printed: value}
    parts = tuple(vars(value).values()) if isinstance(value, BaseModel) else value
    within = map(_papers, parts) if isinstance(parts, tuple) else ()
    return {line: paper for papers in within for line, paper in papers.items()}
