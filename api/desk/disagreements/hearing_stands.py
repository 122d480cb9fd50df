"""What the room sees of a hearing sheet: the two sides, the motion between them, and warnings."""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.kernel.actors import Role
from ledger.kernel.values import viet, viet_day
from ledger.questions.disagreements.dispute_options import FigureOption
from ledger.questions.disagreements.hearing_sheet import HearingSheet, SideView, Statement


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


def stands(sheet: HearingSheet) -> tuple[Stand | None, Stand]:
    """Return the side that is disagreed with, if there is one, and the side that disagrees.

    Among several others it is the last to have set the disputed figure, else the cluster's head.
    """
    matter = sheet.matter

    def set_at(side: SideView, points: Decimal | None) -> int:
        its = (s for s in side.statements if points is not None and s.points == points)
        return max((one.event.position for one in its), default=0)

    def stand(side: SideView, points: Decimal | None) -> Stand:
        said = next((one for one in reversed(side.statements) if one.says), None)
        return Stand(side, points, set_at(side, points) or None, said, option_of(sheet, points))

    first, *others = sheet.sides
    other = max(others, key=lambda s: (set_at(s, matter.figure), s.role == Role.HEAD), default=None)
    return stand(other, matter.figure) if other else None, stand(first, matter.claimed)


def motion_of(sheet: HearingSheet, tried: Decimal | None) -> Decimal | None:
    """Return the figure between the sides: the one tried, else decided, else voted on."""
    voted = sheet.ballot.motion.points if sheet.ballot and sheet.ballot.motion else None
    return next((one for one in (tried, sheet.matter.decided, voted) if one is not None), None)


def cautions(sheet: HearingSheet, motion: Decimal | None, today: date) -> Iterator[Caution]:
    """Yield what speaks for another look while the council has not decided, the gravest first."""
    matter = sheet.matter
    if not sheet.decidable:
        return
    if sheet.ballot and not sheet.ballot.ballot.carried:
        yield Caution("Chưa được quá nửa đồng ý", "Có thể biểu quyết một phương án khác.")
    yield from _of_figures(sheet, motion)
    if sheet.ballot is None:
        yield from _of_session(sheet)
    if matter.due and matter.due < today:
        yield Caution("Đã quá hạn", f"Cần xong trước {matter.due_for} {viet_day(matter.due)}.")


def _of_figures(sheet: HearingSheet, motion: Decimal | None) -> Iterator[Caution]:
    matter, option = sheet.matter, option_of(sheet, motion)
    if option and not option.refused:
        if option.award != sheet.consequences.award:
            yield Caution("Đổi kết quả xét khen", "Mức này đổi mức khen đơn vị được xét.")
        if motion not in {matter.figure, matter.claimed}:
            yield Caution("Khác ý kiến cả hai bên", "Cần nói rõ vì sao.")
    if sheet.line and matter.figure is not None:
        layers = (sheet.line.council, sheet.line.agreed, sheet.line.review, sheet.line.own)
        if (now := next((p for p in layers if p is not None), matter.figure)) != matter.figure:
            yield Caution("Điểm đã đổi từ khi nêu ý kiến", f"Nay là {viet(now)} điểm.")


def _of_session(sheet: HearingSheet) -> Iterator[Caution]:
    if sheet.session is None:
        yield Caution("Chưa ghi phiên họp", "Sổ chưa biết ai biểu quyết.")
        return
    if {sheet.matter.raised_by, sheet.matter.unit} & {*sheet.session.members}:
        yield Caution("Có thành viên trong cuộc", "Phiếu đó được nêu là xung đột lợi ích.")
    if absent := len(sheet.session.absent_in_writing):
        yield Caution(f"{absent} thành viên vắng", "Ghi phiếu theo văn bản họ đã gửi.")
