"""The decision that recognises the grades (xếp loại) of a cluster's units."""

from collections import Counter
from collections.abc import Sequence

from ledger.aggregates.grade import GradeDecided
from ledger.exports.documents.council import CouncilYear, annex, collectives, decision, listed
from ledger.exports.documents.office import Letterhead
from ledger.exports.documents.parts import (
    Cell,
    Paragraph,
    Part,
    PrintedPaper,
    PrintedRow,
    PrintedTable,
    head,
)
from ledger.kernel.actors import Role
from ledger.kernel.events import Recorded
from ledger.kernel.refusals import Refused
from ledger.kernel.values import viet, viet_day
from ledger.questions.awarding.proceedings import subject
from ledger.questions.organising.directory import short_name

Grades = Sequence[Recorded[GradeDecided]]


def last_grades(year: CouncilYear, cluster: str) -> Grades:
    """Return the grades of the last decision on a cluster."""
    return year.proceedings.last_grades({u for u, of in year.clusters.items() if of == cluster})


def by_council(grades: Grades, council: str) -> bool:
    """Return whether the council decided some grades, and not the body that it works for."""
    if not grades:
        return False
    last = grades[-1]
    return last.author.role is not Role.DISTRICT and last.on_behalf_of in {None, council}


def grade_decision(
    year: CouncilYear, cluster: str, letter: Letterhead, *, of_council: bool
) -> PrintedPaper:
    """Return the last decision on a cluster's grades. Refused: there is none."""
    grades = last_grades(year, cluster)
    name = short_name(year.name(cluster))
    if not grades:
        raise Refused(
            f"chưa đơn vị nào của {name} được quyết định xếp loại; hãy lập dự thảo từ phiếu "
            "«Quyết định xếp loại các đơn vị của cụm, khối»"
        )
    counted = Counter(r.facts.name for r in _in_order(year, grades))
    articles: list[Sequence[Part]] = [
        [
            Paragraph(
                f"Công nhận kết quả xếp loại thi đua {letter.year} của {collectives(len(grades))} "
                f"thuộc {name} (có danh sách kèm theo), gồm:"
            ),
            *listed([f"Loại {grade}: {collectives(n)}" for grade, n in counted.items()]),
        ]
    ]
    earlier = {r.position: r.facts.document.printed for r in year.proceedings.of(GradeDecided)}
    replaced = [
        f"{year.name(subject(r))}, đã xếp loại tại {earlier[r.facts.replaces]}"
        + (f". Lý do: {r.facts.reason}" if r.facts.reason else "")
        for r in grades
        if r.facts.replaces in earlier
    ]
    if replaced:
        says = "Kết quả tại Điều 1 thay thế kết quả xếp loại trước đây của:"
        articles.append([Paragraph(says), *listed(replaced)])
    grounds = [f"Xét kết quả chấm điểm thi đua {letter.year} của {name}"]
    if held := year.proceedings.sessions().get(grades[-1].facts.meeting or ""):
        grounds.append(f"Theo kết quả phiên họp ngày {viet_day(held.held_on)} của {year.council}")
    return decision(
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
        head=head("STT", "Tên tập thể", "Tổng điểm", "Xếp loại"),
        rows=tuple(
            PrintedRow(
                (
                    Cell(str(n), "center"),
                    Cell(year.name(subject(r))),
                    Cell(viet(r.facts.by_rules.points), "right"),
                    Cell(r.facts.name, "center"),
                )
            )
            for n, r in enumerate(_in_order(year, grades), start=1)
        ),
        size=13,
    )


def _in_order(year: CouncilYear, grades: Grades) -> Grades:
    rank = year.rules.grade_rank
    return sorted(
        grades, key=lambda r: (rank.get(r.facts.grade, len(rank)), -(r.facts.by_rules.points or 0))
    )
