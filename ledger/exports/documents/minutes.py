"""The minutes (biên bản) of a cluster's preparatory meeting, where its units agree on scores.

They list the totals, each criterion whose points changed, and the open disagreements. Points pass
through three layers: the unit's self-score (`own`), the cluster's `review`, and those `agreed` at
the meeting. `BLANK` leaves room to fill in by hand what the ledger does not know.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from ledger.exports.documents.office import BLANK, Letterhead, day_in_words
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    Receivers,
    Signature,
    Signatures,
    header_row,
)
from ledger.exports.documents.review_notice import unchanged_sentence
from ledger.exports.documents.scores import (
    ClusterScores,
    change_reason,
    changing_steps,
    max_points_text,
    remainder_notes,
    self_score_text,
)
from ledger.exports.documents.summary import no_score_reason
from ledger.kernel.values import DocumentRef, viet
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.plain_words import sentence
from ledger.questions.scoring.standings import Standing
from ledger.questions.working_year.year import MeetingTold
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import UNITEMISED, line_label

_ROOM_TO_SIGN = "\u00a0\n\u00a0"
_ON_ONE_PAGE = 20
"""The most rows of the signature list that are sure to fit on one page."""


@dataclass(frozen=True)
class MinutedMeeting:
    """The preparatory meeting, if it is in the ledger, and the disagreements of the cluster.

    `signed_minutes` are the minutes that the meeting's record cites.
    """

    meeting: MeetingTold | None
    disputes: Sequence[DisputeRow]
    signed_minutes: DocumentRef | None = None

    def is_disputed(self, unit: str, criterion: str) -> bool:
        """Return whether a unit's points on a criterion are still disputed."""
        return any((d.unit, d.criterion) == (unit, criterion) for d in self.disputes)


def minutes(scores: ClusterScores, meeting: MinutedMeeting, letter: Letterhead) -> PrintedPaper:
    """Return the minutes of a preparatory meeting (B.II.4), to be completed by its secretary."""
    differing = [*_changed_criteria(scores, meeting)]
    unchanged_note = unchanged_sentence(scores, "REVIEW", "AGREED")
    council = scores.naming.council
    open_disputes = [
        Paragraph(f"{scores.naming.within(row.says[:1].upper() + row.says[1:])}.")
        for row in meeting.disputes
    ]
    conclusion = "Các đơn vị thống nhất kết quả chấm điểm tại mục 2."
    if open_disputes:
        leader = scores.naming.reviewer
        conclusion += f" {leader} báo cáo {council} quyết định các ý kiến tại mục 4."
    end_time = letter.particulars.ended or f"{BLANK} giờ {BLANK}"
    return letter.paper(
        title="Biên bản",
        dated=False,
        about=f"Họp thống nhất kết quả chấm điểm thi đua {letter.year} (họp trừ bị)",
        parts=(
            *_opening(scores, meeting.meeting, letter),
            Heading("2. Kết quả thống nhất"),
            _results(scores),
            Heading(f"3. Các tiêu chí có điểm khác với điểm {scores.naming.first_points}"),
            *differing,
            *([Paragraph(unchanged_note)] if unchanged_note else []),
            Heading("4. Ý kiến chưa thống nhất"),
            *(open_disputes or [Paragraph("Không có.")]),
            Heading("5. Kết luận của người chủ trì"),
            Paragraph(conclusion),
            Paragraph(
                f"Cuộc họp kết thúc lúc {end_time} cùng ngày; "
                "biên bản đã được đọc lại và thông qua."
            ),
            Signatures(
                (
                    Signature(("Thư ký",), name=_name(letter.particulars.secretary)),
                    Signature(("Chủ trì",), name=_name(letter.particulars.chair)),
                )
            ),
            Receivers(letter.receivers((council,))),
            Heading("Đại diện các đơn vị dự họp"),
            _attendance(scores, meeting.meeting),
        ),
    )


def _opening(scores: ClusterScores, meeting: MeetingTold | None, letter: Letterhead) -> list[Part]:
    particulars = letter.particulars
    day = particulars.model_copy(update={"date": meeting.held_on if meeting else None})
    # If attendance was only assumed, leave it blank to be filled in by hand.
    meeting = None if meeting and meeting.attendance_assumed else meeting
    present = _unit_names(scores, meeting.present) if meeting and meeting.present else BLANK
    if meeting and meeting.standing_body_present:
        present += f"; đại diện {scores.naming.standing_body}"
    absent = (
        _unit_names(scores, [u for u in meeting.members if u not in meeting.present])
        if meeting
        else BLANK
    )
    enough = "đủ" if meeting and meeting.quorate else "không đủ"
    quorum = f", {enough} số đơn vị phải có mặt theo quy định" if scores.naming.rules.quorum else ""
    count = (
        f"Có {len(meeting.present)} trên {len(meeting.members)} đơn vị thành viên dự họp{quorum}."
        if meeting
        else f"Có {BLANK} trên {len(scores.standings.rows)} đơn vị thành viên dự họp."
    )
    return [
        Paragraph(
            f"{particulars.began or f'{BLANK} giờ {BLANK}'}, {day_in_words(day)}.",
            "Thời gian bắt đầu:",
        ),
        Paragraph(_sentence_or_blank(particulars.hall), "Địa điểm:"),
        Paragraph(f"{present}.", "Thành phần tham dự:"),
        *([Paragraph(f"{absent}.", "Vắng mặt:")] if absent else []),
        Paragraph(_sentence_or_blank(particulars.chair), "Chủ trì:"),
        Paragraph(_sentence_or_blank(particulars.secretary), "Thư ký:"),
        Heading("1. Điều kiện tiến hành"),
        Paragraph(count),
    ]


def _unit_names(scores: ClusterScores, units: Sequence[str]) -> str:
    return ", ".join(sorted(scores.unit_name(unit) for unit in units))


def _sentence_or_blank(text: str | None) -> str:
    """Return what was typed as a sentence, or room to write it by hand."""
    return sentence(text) if text else BLANK * 8


def _name(person: str | None) -> str:
    """Return the name from a text of the form "name, job title"."""
    return (person or "").partition(",")[0]


def _results(scores: ClusterScores) -> PrintedTable:
    return PrintedTable(
        widths=(11, None, 26, 28, 26),
        head=header_row(
            "STT",
            "Đơn vị",
            scores.naming.first_points.capitalize(),
            f"{scores.naming.kind} rà soát",
            "Thống nhất",
        ),
        rows=tuple(_row(scores, n, row) for n, row in enumerate(scores.rows_by_name(), start=1)),
    )


def _row(scores: ClusterScores, nth: int, row: Standing) -> PrintedRow:
    begin = (Cell(str(nth), "center"), Cell(scores.unit_name(row.unit)))
    if row.unit not in scores.cards:
        return PrintedRow((*begin, Cell(no_score_reason(row), "center", italic=True, across=3)))
    self_score, review = Cell(self_score_text(row), "right"), Cell(viet(row.review), "right")
    return PrintedRow((*begin, self_score, review, Cell(viet(row.agreed), "right", bold=True)))


def _changed_criteria(scores: ClusterScores, meeting: MinutedMeeting) -> list[Paragraph]:
    """Return a paragraph for each criterion whose figure the cluster changed."""
    paragraphs = []
    for row in scores.rows_by_name():
        if row.unit not in scores.cards:
            continue
        card = scores.cards[row.unit]
        disputed_criteria = set[str | None]()
        for line in card.lines:
            is_named = any(meeting.is_disputed(row.unit, c) for c in (line.stated_as, TOTAL_LINE))
            # A heading precedes its rows, and they are not agreed while its figure is disputed.
            if is_named or line.parent in disputed_criteria or line.rest_of in disputed_criteria:
                disputed_criteria.add(line.criterion)
            steps = changing_steps(line, ["REVIEW", "AGREED"])
            if not steps:
                continue
            if line.criterion in disputed_criteria:
                points = line.agreed if line.agreed is not None else line.review
                outcome = f"chưa thống nhất, tạm tính {viet(points)}"
            else:
                outcome = f"thống nhất {BLANK if line.agreed is None else viet(line.agreed)}"
            # A `rest_of` line holds the difference between a stated sum and its criteria.
            criterion_label = (
                f"({UNITEMISED}): phần chênh lệch"
                if line.rest_of
                else f"({line.name}): tối đa {max_points_text(line)};"
            )
            says = (
                f"{criterion_label} "
                f"{scores.naming.first_points_label} {viet(line.own)}; "
                f"{scores.naming.kind} chấm {viet(line.review)}; {outcome}. "
                f"{' '.join(change_reason(step, besides=meeting.signed_minutes) for step in steps)}"
            )
            says = " ".join([says, *remainder_notes(card, line, ["REVIEW", "AGREED"])])
            line_name = line_label(line.stated_as, [line.rest_of or ""])
            paragraphs.append(Paragraph(says, f"{scores.unit_name(row.unit)}, {line_name}"))
    return paragraphs


def _attendance(scores: ClusterScores, meeting: MeetingTold | None) -> PrintedTable:
    """Return the list in which those present sign."""
    units = (
        meeting.present
        if meeting and meeting.present
        else [row.unit for row in scores.standings.rows]
    )
    names = sorted(scores.unit_name(unit) for unit in units)
    return PrintedTable(
        widths=(11, None, 54, 38),
        head=header_row("STT", "Đơn vị", "Họ tên, chức vụ", "Chữ ký"),
        together=len(names) <= _ON_ONE_PAGE,
        rows=tuple(
            PrintedRow((Cell(str(number), "center"), Cell(name), Cell(), Cell(_ROOM_TO_SIGN)))
            for number, name in enumerate(names, start=1)
        ),
    )
