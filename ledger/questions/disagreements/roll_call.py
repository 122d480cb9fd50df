"""Query: the roll call (điểm danh) of a session of the council: its members, and who came.

Events hold only the members' codes. Names and titles come from the council's register, and only for
callers who may see them (ADR 14). A vote keeps the names under which it was recorded.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date
from itertools import chain
from typing import Literal

from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.aggregates.name_register import ERASED_NAME_LABEL
from ledger.aggregates.season import Season
from ledger.journal.beside.names import names_replaced
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_over_time
from ledger.questions.organising.officials import official_called
from ledger.questions.organising.persons import NameAccess

Presence = Literal["PRESENT", "IN_WRITING", "ABSENT"]
VIET_PRESENCE: dict[Presence, str] = {
    "PRESENT": "có mặt",
    "IN_WRITING": "vắng, gửi ý kiến",
    "ABSENT": "vắng",
}


@dataclass(frozen=True, kw_only=True)
class Attendee:
    """A member, or a secretary who is none; then `attendance` is None.

    `name` is the person's own if `is_named`. Otherwise it is a body's name, or words such as
    «Thành viên số 3», and there is no `title`.
    """

    code: str
    name: str
    title: str = ""
    attendance: Presence | None = None
    is_named: bool = False
    is_erased: bool = False
    unit: str | None = None
    """The unit at which the member works, if it competes."""


@dataclass(frozen=True, kw_only=True)
class RollCall:
    """A session that was held. `present` counts the members who came."""

    season: str
    meeting: str
    council: str
    position: int
    held_on: date
    members: tuple[Attendee, ...]
    chair: Attendee
    secretary: Attendee | None
    present: int
    quorate: bool
    quorum_of: tuple[int, int]  # the share of members who must attend: numerator, denominator
    minutes: DocumentRef | None

    @property
    def seats(self) -> tuple[Attendee, ...]:
        """Return the members, followed by the secretary if that is not a member."""
        besides = self.secretary if self.secretary not in self.members else None
        return (*self.members, besides) if besides else self.members


def roll_calls(
    ledger: Ledger,
    season: str,
    viewer: NameAccess,
    cut: Cut | None = None,
    *,
    named_at: int | None = None,
) -> tuple[RollCall, ...]:
    """Return the council's sessions in a season, the earliest first.

    If `named_at` (the position of a vote) is given, names are those recorded then, each
    followed by its later correction, if any.
    """
    streams = ledger.journal.streams(Meeting.stream_prefix(season), cut)
    events = chain.from_iterable(map(standing, ledger.journal.histories(streams, cut).values()))
    sessions = [
        _roll_call(ledger, recorded, recorded.facts, viewer, named_at, cut)
        for recorded in sorted(events, key=lambda r: r.order)
        if isinstance(recorded.facts, MeetingHeld) and recorded.facts.kind is MeetingKind.COUNCIL
    ]
    return tuple(sorted(sessions, key=lambda session: session.held_on))


def roll_call(
    ledger: Ledger,
    season: str,
    meeting: str,
    viewer: NameAccess,
    cut: Cut | None = None,
    *,
    named_at: int | None = None,
) -> RollCall:
    """Return one session of the council. Raises `Unknown` if it was not held by `cut`."""
    for session in roll_calls(ledger, season, viewer, cut, named_at=named_at):
        if session.meeting == meeting:
            return session
    raise Unknown(f"chưa ghi phiên họp {meeting} của Hội đồng trong năm thi đua {season}")


def last_roll_call(ledger: Ledger, council: str, viewer: NameAccess) -> RollCall | None:
    """Return a council's latest session in any season; None if it has held none."""
    seasons = ledger.states_of(Season, ledger.journal.streams(Season.stream_prefix()))
    council_seasons = [season for season in seasons if season.council == council]
    sessions = chain.from_iterable(
        roll_calls(ledger, season.code(1), viewer) for season in council_seasons
    )
    return max(reversed([*sessions]), key=lambda session: session.held_on, default=None)


def member_names(
    ledger: Ledger, season: str, viewer: NameAccess, cut: Cut | None = None, vote: int | None = None
) -> dict[str, str]:
    """Return the names of the persons who sat in a season's sessions, if they may be seen.

    They are as of `cut`. Given the position of a `vote`, they are those under which it was first
    recorded, each followed by its later correction, if any.
    """
    position = ledger.journal.at(vote).stands_at if vote else None
    seats = (
        seat
        for session in roll_calls(ledger, season, viewer, cut, named_at=position)
        for seat in session.seats
    )
    return {seat.code: seat.name for seat in seats if seat.is_named}


def _roll_call(
    ledger: Ledger,
    recorded: AnyRecorded,
    session: MeetingHeld,
    viewer: NameAccess,
    named_at: int | None,
    cut: Cut | None,
) -> RollCall:
    _, season, meeting = recorded.stream.split("/")
    council = ledger.state(Season, season).council
    bodies = names_over_time(ledger, None, None)
    codes = [*session.members, session.chair, *filter(None, [session.secretary])]
    stored_names = ledger.names(council, codes) if viewer.sees(council) else {}
    # The names as they were at the cut and at the vote, where they have been corrected since.
    with ledger.glancing() as connection:
        names_at_cut = (
            names_replaced(connection, council, cut.position) if stored_names and cut else {}
        )
        names_at_vote = (
            names_replaced(connection, council, named_at)
            if stored_names and named_at
            else names_at_cut
        )
    presence: dict[str, Presence] = dict.fromkeys(session.members, "ABSENT")
    presence |= dict.fromkeys(session.absent_in_writing, "IN_WRITING")
    presence |= dict.fromkeys(session.present, "PRESENT")

    def seat(code: str) -> Attendee:
        person = stored_names.get(code)
        attendance = presence.get(code)
        if person and person.name:
            title = person.title or ""
            old_name = names_at_vote.get(code, person.name)
            new_name = names_at_cut.get(code, person.name)
            name = old_name if old_name == new_name else f"{old_name} (sau sửa là {new_name})"
            return Attendee(code=code, name=name, title=title, attendance=attendance, is_named=True)
        if code in bodies:
            return Attendee(code=code, name=bodies.on(code, session.held_on), attendance=attendance)
        name = anonymous_member_label(code) or official_called(ledger, code, "") or code
        name += f" (tên {ERASED_NAME_LABEL})" if person else ""
        return Attendee(code=code, name=name, attendance=attendance, is_erased=person is not None)

    def seat_with_unit(code: str) -> Attendee:
        units = (
            workplace.unit for workplace in session.workplaces or () if workplace.member == code
        )
        return replace(seat(code), unit=next(units, None))

    return RollCall(
        season=season,
        meeting=meeting,
        council=council,
        position=recorded.position,
        held_on=session.held_on,
        members=tuple(map(seat_with_unit, session.members)),
        chair=seat_with_unit(session.chair),
        secretary=seat_with_unit(session.secretary) if session.secretary else None,
        present=session.present_count,
        quorate=session.quorate,
        quorum_of=session.quorum_of,
        minutes=session.minutes,
    )


def is_council_session(ledger: Ledger, season: str, meeting: str) -> bool:
    """Return whether a meeting is the council's, and no cluster's."""
    return not ledger.state(Meeting, season, meeting).cluster


def present_at(ledger: Ledger, season: str, meeting: str) -> Collection[str]:
    """Return who is recorded as present at a meeting."""
    return ledger.state(Meeting, season, meeting).present
