"""What the room sees of a hearing sheet: the two sides, the motion between them, and warnings."""

from collections.abc import Container, Iterator, Mapping
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.kernel.actors import Role
from ledger.kernel.values import viet, viet_day
from ledger.questions.disagreements.dispute_options import FigureOption, Shift
from ledger.questions.disagreements.hearing_sheet import (
    HearingSheet,
    SessionView,
    SideView,
    Statement,
)

_NAMED = 3


class Stand(NamedTuple):
    """A side with its figure, its last words, and what would follow from that figure."""

    side: SideView
    points: Decimal | None
    position: int | None
    """The event that set the figure, or asks for it."""
    said: Statement | None
    option: FigureOption | None


class Caution(NamedTuple):
    """What the council should know before it votes or signs: a few words, and one sentence."""

    title: str
    says: str


def option_of(sheet: HearingSheet, points: Decimal | None) -> FigureOption | None:
    """Return what follows from a figure, if it was supposed."""
    return next((one for one in sheet.consequences.options if one.points == points), None)


def foremost(option: FigureOption, unit: str) -> list[Shift]:
    """Return the shifts that the room sees by name, the disputing unit's first.

    Others that only change rank are left out if the list would be longer than three.
    """
    shifts = sorted(option.shifts, key=lambda shift: shift.unit != unit)
    return [s for s in shifts if len(shifts) <= _NAMED or s.unit == unit or s.gains or s.loses]


def stands(sheet: HearingSheet, contested: Container[int] = ()) -> tuple[Stand | None, Stand]:
    """Return the side that is disagreed with, if there is one, and the side that disagrees.

    Among several others it is the last to have set the disputed figure, else the cluster's head.
    Words in a `contested` event are quoted only if the side has no others.
    """
    matter = sheet.matter

    def set_at(side: SideView, points: Decimal | None) -> int:
        its = (s for s in side.statements if points is not None and s.points == points)
        return max((one.event.position for one in its), default=0)

    def stand(side: SideView, points: Decimal | None) -> Stand:
        spoken = (one for one in reversed(side.statements) if one.says)
        said = min(spoken, key=lambda one: one.event.position in contested, default=None)
        return Stand(side, points, set_at(side, points) or None, said, option_of(sheet, points))

    first, *others = sheet.sides
    other = max(others, key=lambda s: (set_at(s, matter.figure), s.role == Role.HEAD), default=None)
    return stand(other, matter.figure) if other else None, stand(first, matter.claimed)


def motion_of(sheet: HearingSheet, tried: Decimal | None) -> Decimal | None:
    """Return the figure between the sides: the one tried, else decided, else voted on."""
    voted = sheet.ballot.motion.points if sheet.ballot and sheet.ballot.motion else None
    return next((one for one in (tried, sheet.matter.decided, voted) if one is not None), None)


def cautions(
    sheet: HearingSheet,
    motion: Decimal | None,
    today: date,
    session: SessionView | None,
    names: Mapping[str, str],
) -> Iterator[Caution]:
    """Yield what speaks for another look while the council has not decided, the gravest first."""
    matter = sheet.matter
    if not (sheet.decidable and sheet.votable):
        return
    if sheet.ballot and not sheet.ballot.ballot.carried:
        yield Caution("Chưa được quá nửa đồng ý", "Có thể biểu quyết một phương án khác.")
    yield from _of_figures(sheet, motion)
    if counted := sheet.consequences.counted:
        units = [*dict.fromkeys(names.get(one.unit, one.unit) for one in counted)]
        says = f"{len(units)} đơn vị" if units[1:] else units[0]
        yield Caution("Đã tính mức vừa biểu quyết", f"Của {says}.")
    if sheet.ballot is None:
        yield from _of_session(sheet, session or sheet.session)
    if matter.due and matter.due < today:
        yield Caution("Đã quá hạn", f"Cần xong trước {matter.due_for} {viet_day(matter.due)}.")


def _of_figures(sheet: HearingSheet, motion: Decimal | None) -> Iterator[Caution]:
    matter, option = sheet.matter, option_of(sheet, motion)
    spoken_of = {matter.figure, matter.changed_to, matter.claimed}
    if option and not option.refused and motion not in spoken_of:
        yield Caution("Khác ý kiến cả hai bên", "Cần nói rõ vì sao.")
    if matter.changed_to is not None:
        yield Caution("Điểm đã đổi từ khi nêu ý kiến", f"Nay là {viet(matter.changed_to)} điểm.")


def _of_session(sheet: HearingSheet, session: SessionView | None) -> Iterator[Caution]:
    if session is None:
        yield Caution("Chưa ghi phiên họp", "Sổ chưa biết ai biểu quyết.")
        return
    if {sheet.matter.raised_by, sheet.matter.unit} & {*session.members}:
        yield Caution("Có thành viên trong cuộc", "Phiếu đó được nêu là xung đột lợi ích.")
