"""Draft the official decision that recognises the grades (xếp loại) of a cluster's units."""

from collections import Counter
from collections.abc import Sequence

from ledger.aggregates.grade import GradeDecided
from ledger.exports.documents.council import (
    CouncilYear,
    annex,
    collectives_text,
    decision_paper,
    list_items,
)
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    header_row,
)
from ledger.kernel.actors import Role
from ledger.kernel.events import Recorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.proceedings import subject_code
from ledger.questions.organising.directory import short_name

Grades = Sequence[Recorded[GradeDecided]]


def last_grades(year: CouncilYear, cluster: str) -> Grades:
    """Return the grades of the last decision on a cluster."""
    return year.proceedings.last_grades(
        {unit for unit, home in year.clusters.items() if home == cluster}
    )


def is_decided_by_council(grades: Grades, council: str) -> bool:
    """Return whether the council itself decided the grades, not the office that it works for."""
    if not grades:
        return False
    last = grades[-1]
    return last.author.role is not Role.DISTRICT and last.on_behalf_of in {None, council}


def grade_decision(
    year: CouncilYear, cluster: str, letter: Letterhead, *, of_council: bool
) -> PrintedPaper:
    """Return the latest decision on a cluster's grades. Raises Refused if there is none."""
    grades = last_grades(year, cluster)
    name = short_name(year.name(cluster))
    if not grades:
        raise Refused(
            f"chưa đơn vị nào của {name} được quyết định xếp loại; hãy lập dự thảo từ phiếu "
            "«Quyết định xếp loại các đơn vị của cụm, khối»"
        )
    counts = Counter(event.facts.name for event in _best_first(year, grades))
    articles: list[Sequence[Part]] = [
        [
            Paragraph(
                f"Công nhận kết quả xếp loại thi đua {letter.year} của "
                f"{collectives_text(len(grades))} "
                f"thuộc {name} (có danh sách kèm theo), gồm:"
            ),
            *list_items([f"Loại {grade}: {collectives_text(n)}" for grade, n in counts.items()]),
        ]
    ]
    earlier = {
        event.position: event.facts.document.printed
        for event in year.proceedings.events_of_type(GradeDecided)
    }
    replacements = [
        f"{year.name(subject_code(event))}, đã xếp loại tại {earlier[event.facts.replaces]}"
        + (f". Lý do: {event.facts.reason}" if event.facts.reason else "")
        for event in grades
        if event.facts.replaces in earlier
    ]
    if replacements:
        says = "Kết quả tại Điều 1 thay thế kết quả xếp loại trước đây của:"
        articles.append([Paragraph(says), *list_items(replacements)])
    grounds = [f"Xét kết quả chấm điểm thi đua {letter.year} của {name}"]
    if session := year.proceedings.sessions().get(grades[-1].facts.meeting or ""):
        grounds.append(
            f"Theo kết quả phiên họp ngày {viet_day(session.held_on)} của {year.council}"
        )
    return decision_paper(
        letter,
        year,
        about=f"Về việc công nhận kết quả xếp loại thi đua {letter.year}",
        by_council=of_council,
        grounds=grounds,
        articles=articles,
        bound=f"{year.standing_body}, {name} và các tập thể có tên tại Điều 1",
        annexed=(
            annex(f"Kết quả xếp loại thi đua {letter.year} của {name}", "Quyết định", letter),
            grade_list(year, grades),
        ),
    )


def grade_list(year: CouncilYear, grades: Grades) -> PrintedTable:
    """Return the units with their points and grades, the best first."""
    return PrintedTable(
        widths=(13, None, 28, 44),
        head=header_row("STT", "Tên tập thể", "Tổng điểm", "Xếp loại"),
        rows=tuple(
            PrintedRow(
                (
                    Cell(str(number), "center"),
                    Cell(year.name(subject_code(event))),
                    Cell(viet(event.facts.by_rules.points), "right"),
                    Cell(event.facts.name, "center"),
                )
            )
            for number, event in enumerate(_best_first(year, grades), start=1)
        ),
        size=13,
    )


def _best_first(year: CouncilYear, grades: Grades) -> Grades:
    rank = year.rules.grade_rank
    return sorted(
        grades, key=lambda r: (rank.get(r.facts.grade, len(rank)), -(r.facts.by_rules.points or 0))
    )
