"""The printed notice (thông báo kết quả rà soát) that gives units their reviewed points and why."""

from collections.abc import Iterator

from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Heading,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.exports.documents.scores import (
    ClusterScores,
    change_reason,
    changing_steps,
    remainder_notes,
    self_score_text,
)
from ledger.exports.documents.summary import no_score_reason
from ledger.kernel.values import viet
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.steps import has_meeting
from ledger.rulebook.total_line import code_prefix


def review_notice(scores: ClusterScores, letter: Letterhead) -> PrintedPaper:
    """Return the notice of the reviewed scores (B.II.2)."""
    names = scores.naming
    changed_rows = tuple(_changed_rows(scores))
    first = names.first_points
    until = "cuộc họp thống nhất kết quả chấm điểm"
    if not has_meeting(names.rules, "PREPARATORY"):
        until = "khi thống nhất điểm" if names.rules.scoring.agreed else "khi Hội đồng quyết định"
    copies = (names.standing_body,) if names.rules.scoring.review else ()
    parts: list[Part] = [
        Paragraph(
            f"{names.reviewer} đã rà soát điểm {first} {letter.year} của các đơn "
            f"vị thành viên và thông báo kết quả như sau:"
        ),
        Heading("1. Kết quả rà soát"),
        PrintedTable(
            widths=(11, None, 26, 28, 26),
            head=header_row("STT", "Đơn vị", f"Điểm {first}", "Điểm sau rà soát", "Chênh lệch"),
            rows=tuple(
                _row(scores, ordinal, row)
                for ordinal, row in enumerate(scores.rows_by_name(), start=1)
            ),
        ),
        Heading("2. Các tiêu chí có điểm thay đổi sau rà soát"),
    ]
    if changed_rows:
        parts.append(
            PrintedTable(
                widths=(30, None, 17, 17, 56),
                head=header_row("Đơn vị", "Tiêu chí", first.capitalize(), "Rà soát", "Lý do"),
                rows=changed_rows,
            )
        )
    if note := unchanged_sentence(scores, "REVIEW"):
        parts.append(Paragraph(note))
    return letter.paper(
        title="Thông báo",
        about=f"Kết quả rà soát điểm thi đua {letter.year}",
        parts=(
            *parts,
            Heading("3. Ý kiến của các đơn vị"),
            letter.closing(
                f"Đơn vị có ý kiến khác về điểm của mình thì gửi ý kiến và tài liệu cho "
                f"{names.reviewer} trước {until}",
                ("Các đơn vị thành viên", *copies),
            ),
        ),
    )


def unchanged_sentence(scores: ClusterScores, *layers: str) -> str:
    """Return the sentence on the units with no change in `layers`; empty if there are none."""
    unit_names = []
    for row in scores.rows_by_name():
        card = scores.cards.get(row.unit)
        if not card or row.own is None:
            continue
        if not any(changing_steps(line, layers) for line in card.lines):
            unit_names.append(scores.unit_name(row.unit))
    if not unit_names:
        return ""
    if len(unit_names) == len(scores.cards):
        return f"Không có tiêu chí nào thay đổi so với điểm {scores.naming.first_points}."
    return f"Không thay đổi so với điểm {scores.naming.first_points}: {', '.join(unit_names)}."


def _row(scores: ClusterScores, nth: int, row: Standing) -> PrintedRow:
    begin = (Cell(str(nth), "center"), Cell(scores.unit_name(row.unit)))
    if row.unit not in scores.cards:
        why_not = no_score_reason(row, scores.naming)
        return PrintedRow((*begin, Cell(why_not, "center", italic=True, across=3)))
    difference = row.review - row.own if row.review is not None and row.own is not None else None
    difference_text = f"+{viet(difference)}" if difference and difference > 0 else viet(difference)
    return PrintedRow(
        (
            *begin,
            Cell(self_score_text(row), "right"),
            Cell(viet(row.review), "right", bold=True),
            Cell(difference_text, "right"),
        )
    )


def _changed_rows(scores: ClusterScores) -> Iterator[PrintedRow]:
    """Yield a row for each figure that the review changed; the unit's name stands once."""
    for row in scores.rows_by_name():
        card = scores.cards.get(row.unit)
        lines = [line for line in (card.lines if card else ()) if changing_steps(line, ["REVIEW"])]
        for index, line in enumerate(lines):
            left = remainder_notes(scores.cards[row.unit], line, ["REVIEW"])
            reasons = "\n".join([*map(change_reason, changing_steps(line, ["REVIEW"])), *left])
            yield PrintedRow(
                (
                    *([Cell(scores.unit_name(row.unit), down=len(lines))] if index == 0 else []),
                    Cell(f"{code_prefix(line.criterion, '. ')}{line.name}"),
                    Cell(viet(line.own), "right"),
                    Cell(viet(line.review), "right", bold=True),
                    Cell(reasons),
                )
            )
