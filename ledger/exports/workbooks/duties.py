"""The late and missing duties of a season as a table: one row for each unit that one concerns."""

from collections.abc import Iterator, Mapping

from ledger.aggregates.dispute.hearing import DISPUTE_CLAUSE
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.questions.working_year.season_duties import LATENESS, SeasonDuties
from ledger.rulebook.regulation import Regulation, regulation

COLUMNS = (
    TabColumn("Tình trạng", 22), TabColumn("Việc", 44), TabColumn("Hạn", 12),
    TabColumn("Muộn (ngày)", 10), TabColumn("Trách nhiệm", 28), TabColumn("Cụm, khối", 36),
    TabColumn("Đơn vị", 32), TabColumn("Mã đơn vị", 10), TabColumn("Điều khoản", 14),
    TabColumn("Làm tại sự kiện số", 14),
)  # fmt: skip


def sheet_of_duties(
    answer: SeasonDuties, names: Mapping[str, str], rules: Regulation | None = None
) -> Tab:
    """Return a sheet of the late and missing duties, followed by the unresolved disputes."""
    return Tab("Việc quá hạn", COLUMNS, _rows(answer, names, rules or regulation()))


def _rows(
    answer: SeasonDuties, names: Mapping[str, str], rules: Regulation
) -> Iterator[tuple[Cell, ...]]:
    cite = rules.cite if rules.is_shipped else rules.citation
    for duty in answer.duties:
        for unit in duty.units or (None,):
            yield (
                LATENESS[duty.lateness], duty.name, duty.due, duty.days, duty.owed_by.role_name,
                names.get(duty.cluster, duty.cluster) if duty.cluster else "tất cả",
                names.get(unit, unit) if unit else None, unit, cite(duty.clause),
                ", ".join(map(str, duty.done_by)),
            )  # fmt: skip
    for row in answer.disputes:
        unit = row.unit or row.raised_by
        yield (
            f"ý kiến khác nhau {row.dispute} chưa giải quyết xong", row.next_step, row.due,
            None, row.turn.role_name if row.turn else None,
            names.get(row.cluster, row.cluster) if row.cluster else None,
            names.get(unit, unit), unit, cite(DISPUTE_CLAUSE), None,
        )  # fmt: skip
