"""Duty (nghĩa vụ): what the regulation requires by a due date, and whether it was done.

`duty` compares a due date with a `Fulfilment`, the events that met the duty, to get its
state. An event's day is "assumed" if no source document states it. The "boundary" is the
last day on which doing the duty is not yet late.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date
from typing import Any, Literal

from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.english.phrases import phrase
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.questions.working_year.dossier import Dossier
from ledger.rulebook.deadlines import Due, timeliness

State = Literal[
    "NOT_YET_DUE", "IN_TIME", "ON_BOUNDARY_DAY", "TOO_EARLY", "LATE", "AFTER_CUTOFF", "MISSING",
    "OPEN", "DONE", "SPECIAL", "BEFORE_LEDGER",
]  # fmt: skip
"""How a duty stands. OPEN and DONE: no day is set for it, and it is not done, or is.

DONE also: it is done, but no paper says when.
AFTER_CUTOFF: information that arrived after the end of the period that it covers (R-19: the
guidance names no day for sending it, so it is not late). MISSING: the day has passed, and it is not
done. SPECIAL: done by the later day that special cases have. BEFORE_LEDGER: the day passed before
the council began to keep the ledger, and nothing is recorded of it.
"""
VIET_STATE: dict[State, str] = {
    "NOT_YET_DUE": phrase("chưa đến hạn"),
    "IN_TIME": phrase("đã làm, đúng hạn"),
    "ON_BOUNDARY_DAY": phrase("đã làm đúng vào ngày mốc"),
    "TOO_EARLY": phrase("đã làm, sớm {days} ngày"),
    "LATE": phrase("đã làm, muộn {days} ngày"),
    "SPECIAL": phrase("đã làm, muộn {days} ngày, còn trong hạn của trường hợp đặc biệt"),
    "AFTER_CUTOFF": phrase("đã có, sau mốc tính thông tin {days} ngày"),
    "MISSING": phrase("quá hạn {days} ngày, chưa làm"),
    "BEFORE_LEDGER": phrase("trước khi dùng sổ"),
    "OPEN": phrase("chưa làm, không quy định thời hạn"),
    "DONE": phrase("đã làm, không quy định thời hạn"),
}
NOT_KNOWN_IF_DONE = phrase("chưa ghi, không rõ đã làm")
DAY_NOT_KNOWN = phrase("đã làm, văn bản không ghi ngày")


@dataclass(frozen=True, kw_only=True)
class DutyOwner:
    """Who owes a duty: in which role, and which unit or council, where that is known."""

    role: Role
    code: str | None = None


@dataclass(frozen=True, kw_only=True)
class Duty:
    """One duty of the year, seen on a day.

    `unit` is the unit it concerns where that is not the whole cluster; `part` tells duties of one
    kind apart (a month, a version). `days` says how many days late, too early or overdue.
    `rests_on` is the event that set the due day: a notice of the conference's day, or the cluster's
    own regulation; `reminded_by` are the reminders (đôn đốc) that named it. `at_latest`: the due
    day is counted from the last lawful day of a conference whose own day nobody has named.
    `before_ledger`: it was due before the ledger began, and nothing is recorded of it. Its state is
    BEFORE_LEDGER if the council has said when that was, and MISSING otherwise.
    `day_assumed`: no paper states `done_on`.
    """

    code: str
    part: str = ""
    name: str
    clause: str | None
    owed: DutyOwner
    unit: str | None = None
    due: Due | None = None
    rests_on: int | None = None
    state: State
    days: int = 0
    done_on: date | None = None
    done_by: tuple[int, ...] = ()
    reminded_by: tuple[int, ...] = ()
    at_latest: bool = False
    before_ledger: bool = False
    day_assumed: bool = False

    @property
    def key(self) -> str:
        """Return what identifies the duty in the cluster's year, in any state."""
        return "/".join(part for part in (self.code, self.part, self.unit) if part)

    @property
    def reminder_names(self) -> frozenset[str]:
        """Return the names that a reminder may use: the duty's kind, its part, or its own key."""
        with_part = f"{self.code}/{self.part}" if self.part else self.code
        return frozenset({self.code, self.key, with_part})

    @property
    def last_day(self) -> date:
        """Return the last day in time; the latest possible date if none is set."""
        return self.due.last if self.due else date.max

    @property
    def note(self) -> str | None:
        """Return a remark if special cases have a later day, or the days off are unofficial."""
        if self.due and self.due.special:
            return phrase("trường hợp đặc biệt: đến hết ngày {day}", day=self.due.special)
        if self.due and not self.due.certain:
            return phrase("tính theo ngày làm việc khi chưa có lịch nghỉ chính thức")
        return None


@dataclass(frozen=True)
class Fulfilment:
    """When and by which events a duty was met; `undated_events` are those with an assumed day."""

    on: date
    positions: tuple[int, ...]
    undated_events: tuple[AnyRecorded, ...] = ()


def duty(  # noqa: PLR0913 — each is a fact of the duty
    dossier: Dossier,
    code: str,
    name: str,
    clause: str | None,
    owed: DutyOwner,
    when: Due | None,
    done: Fulfilment | None,
    *,
    cutoff: bool = False,
    begun: bool = False,
    **fields: Any,  # noqa: ANN401 — fields of the duty
) -> Duty:
    """Return a duty with its state on the dossier's day; `fields` are further fields of it.

    `begun`: something is recorded of it that does not meet it, such as a meeting without a quorum.
    An assumed day is neither in time nor late, unless it corrects a day that was late. With
    `cutoff`, a late fulfilment is AFTER_CUTOFF. `dossier` has the events of the cluster's season.
    """
    if done and done.undated_events and when:
        former_days = (day for r in done.undated_events if (day := _day_removed(dossier, r)))
        late = [day for day in former_days if day > when.boundary]
        done = Fulfilment(max(late), done.positions) if late else done
    day_assumed = bool(done and done.undated_events)
    state, days = _state(dossier.on, None if day_assumed else when, done, cutoff=cutoff)
    is_earlier = when is not None and when.boundary < dossier.complete_from
    before_ledger = is_earlier and state == "MISSING" and not begun
    if before_ledger and dossier.kept_from:
        state, days = "BEFORE_LEDGER", 0
    return Duty(
        code=code, name=name, clause=clause, owed=owed, due=when, state=state, days=days,
        done_on=done.on if done else None, done_by=done.positions if done else (),
        before_ledger=before_ledger, day_assumed=day_assumed, **fields,
    )  # fmt: skip


def _day_removed(dossier: Dossier, step: AnyRecorded) -> date | None:
    """Return the day that a step stated before a correction removed it."""
    if not step.corrects:
        return None
    for old in (event for history in dossier.with_errors.values() for event in history):
        if old.position in step.corrects.replaced and old.topic == step.topic:
            facts = old.facts
            if facts.is_day_assumed or (type(facts) is ReprimandBatchForwarded and is_undated(old)):
                return _day_removed(dossier, old)
            day: date = getattr(facts, facts.happened) if facts.happened else old.on
            return day
    return None


def is_undated(batch: AnyRecorded) -> bool:
    """Return whether the day on which a batch of reprimands was forwarded is unknown.

    It is if the batch was never forwarded, or was entered on the sender's behalf, without a
    source document, under the date of one of its reprimands.
    """
    facts = batch.facts
    days = {paper.document.date for paper in facts.documents}
    is_bare = bool(batch.on_behalf_of) and batch.source is None
    return bool(facts.direct) or (
        is_bare and facts.sent_on in days and f"{facts.sent_on:%Y-%m}" == facts.month
    )


def _state(
    on: date, when: Due | None, fulfilment: Fulfilment | None, *, cutoff: bool
) -> tuple[State, int]:
    """Return a duty's state on the day `on`, and by how many days it is early or late."""
    if when is None:
        return ("DONE" if fulfilment else "OPEN"), 0
    if fulfilment is not None:
        timing, days = timeliness(fulfilment.on, when)
        return ("AFTER_CUTOFF" if cutoff and timing == "LATE" else timing), days
    if on <= when.boundary:
        return "NOT_YET_DUE", 0
    return "MISSING", (on - when.last).days


def fulfilment_by(
    events: Iterable[AnyRecorded], day: Callable[[Any], date] | None = None
) -> Fulfilment | None:
    """Return the fulfilment by the earliest of `events`, or None if there are none.

    `day` extracts the date from an event's payload; the default is its effective date.
    """
    dated_events = [(day(e.facts) if day else e.on, e) for e in events]
    if not dated_events:
        return None
    on, first = min(dated_events, key=lambda pair: (pair[0], pair[1].order))
    return Fulfilment(on, (first.position,), (first,) if first.facts.is_day_assumed else ())


def fulfilment_of_all(parts: Iterable[Fulfilment | None]) -> Fulfilment | None:
    """Combine the parts of a duty, dated by the last; None if any is unmet or none exist."""
    all_parts = list(parts)
    met_parts = [part for part in all_parts if part is not None]
    if not all_parts or len(met_parts) < len(all_parts):
        return None
    positions = tuple(sorted({p for part in met_parts for p in part.positions}))
    return Fulfilment(
        max(part.on for part in met_parts),
        positions,
        tuple(r for part in met_parts for r in part.undated_events),
    )
