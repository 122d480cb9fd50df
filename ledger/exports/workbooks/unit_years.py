"""A unit's results over the years as a workbook, in the three columns of a report for an award."""

from collections.abc import Iterator, Sequence

from ledger.aggregates.results import FROM_DOCUMENTS_NOTE, RESULT_KINDS
from ledger.exports.workbooks.book import Cell
from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook
from ledger.kernel.values import DocumentRef, viet_day
from ledger.questions.awarding.unit_years import YearOfUnit, YearResult, YearsOfUnit

_COLUMNS = (
    TabColumn("Năm", 12),
    TabColumn("Danh hiệu, hình thức khen thưởng, xếp loại", 48),
    TabColumn("Số, ngày, tháng, năm của quyết định; cơ quan ban hành", 56),
)


def years_workbook(answer: YearsOfUnit) -> bytes:
    """Return the workbook: a sheet for the unit, and one for each predecessor."""
    tabs = [Tab("Thành tích", _COLUMNS, _rows(answer.years), "Thành tích các năm", answer.name)]
    for number, predecessor in enumerate(answer.predecessors, start=1):
        subtitle = f"{predecessor.name}, đến hết ngày {viet_day(predecessor.to_day)}"
        title = "Thành tích của đơn vị tiền thân"
        tabs.append(Tab(f"Tiền thân {number}", _COLUMNS, _rows(predecessor.years), title, subtitle))
    return workbook(tabs, answer.as_of)


def _rows(years: Sequence[YearOfUnit]) -> Iterator[tuple[Cell, ...]]:
    for year in reversed(years):
        if not year.results:
            yield year.year, "Chưa có quyết định nào" if year.season else "Sổ chưa có số liệu", None
        is_awarded = any(result.kind == "AWARD" and not result.cancelled for result in year.results)
        for result in year.results:
            if result.kind == "NOTHING" and is_awarded:
                continue
            yield (
                year.year,
                _result_label(result),
                _citation(result.document) if result.document else None,
            )


def _result_label(result: YearResult) -> str:
    kind = RESULT_KINDS[result.kind].capitalize()
    name = result.name if result.kind == "AWARD" else ": ".join(filter(None, (kind, result.name)))
    marks = {
        "đã hủy": result.cancelled,
        "cần xem xét lại": result.flagged,
        FROM_DOCUMENTS_NOTE: result.from_paper,
    }
    remarks = "; ".join(says for says, applies in marks.items() if applies)
    return f"{name} ({remarks})" if remarks else str(name)


def _citation(document: DocumentRef) -> str:
    day = viet_day(document.date) if document.date else ""
    date_suffix = f" ngày {day}" if day and "ngày" not in document.printed.lower() else ""
    return f"{document.printed}{date_suffix}" + (f"; {document.issuer}" if document.issuer else "")
