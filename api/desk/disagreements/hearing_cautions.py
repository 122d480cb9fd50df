"""The motion and the warnings shown on a hearing sheet before the council votes.

A hearing sheet is the page on which the council considers one dispute (its `matter`). Here
the motion is the number of points (the «figure») proposed for the disputed criterion.
"""

from collections.abc import Iterator, Mapping
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.kernel.values import viet, viet_day
from ledger.questions.disagreements.dispute_options import FigureOption
from ledger.questions.disagreements.hearing_sheet import (
    HearingSheet,
    SessionView,
)


class Caution(NamedTuple):
    """What the council should know before it votes or signs: a few words, and one sentence."""

    title: str
    says: str


def option_of(sheet: HearingSheet, points: Decimal | None) -> FigureOption | None:
    """Return the simulated consequences of these points, or None if they were not simulated."""
    return next((option for option in sheet.consequences.options if option.points == points), None)


def motion_of(sheet: HearingSheet, trial_points: Decimal | None) -> Decimal | None:
    """Return the points under discussion: those tried out, else decided, else voted on."""
    voted_points = sheet.ballot.motion.points if sheet.ballot and sheet.ballot.motion else None
    by_precedence = (trial_points, sheet.matter.decided, voted_points)
    return next((points for points in by_precedence if points is not None), None)


def cautions(
    sheet: HearingSheet,
    motion: Decimal | None,
    today: date,
    session: SessionView | None,
    names: Mapping[str, str],
) -> Iterator[Caution]:
    """Yield warnings for a council that has not decided yet, the most serious first."""
    matter = sheet.matter
    if not (sheet.decidable and sheet.votable):
        return
    if sheet.ballot and not sheet.ballot.ballot.has_passed:
        yield Caution("Chưa được quá nửa đồng ý", "Có thể biểu quyết một phương án khác.")
    yield from _figure_cautions(sheet, motion)
    # The simulation assumes the points of other disputes that were voted on but not yet decided.
    if counted_lines := sheet.consequences.counted:
        units = [*dict.fromkeys(names.get(line.unit, line.unit) for line in counted_lines)]
        says = f"{len(units)} đơn vị" if len(units) > 1 else units[0]
        yield Caution("Đã tính mức vừa biểu quyết", f"Của {says}.")
    if sheet.ballot is None:
        yield from _session_cautions(sheet, session or sheet.session)
    if matter.due and matter.due < today:
        yield Caution("Đã quá hạn", f"Cần xong trước {matter.due_for} {viet_day(matter.due)}.")


def _figure_cautions(sheet: HearingSheet, motion: Decimal | None) -> Iterator[Caution]:
    matter, option = sheet.matter, option_of(sheet, motion)
    spoken_of = {matter.figure, matter.changed_to, matter.claimed}
    if option and not option.refused and motion not in spoken_of:
        yield Caution("Khác ý kiến cả hai bên", "Cần nói rõ vì sao.")
    if matter.changed_to is not None:
        yield Caution("Điểm đã đổi từ khi nêu ý kiến", f"Nay là {viet(matter.changed_to)} điểm.")


def _session_cautions(sheet: HearingSheet, session: SessionView | None) -> Iterator[Caution]:
    if session is None:
        yield Caution("Chưa ghi phiên họp", "Từ khi nêu ý kiến, sổ chưa có phiên họp nào.")
        return
    if sheet.interested_units & {
        *session.members,
        *(workplace.unit for workplace in session.workplaces),
    }:
        yield Caution("Có thành viên trong cuộc", "Người đó có thể không biểu quyết.")
