"""A season's signals as a table: one row for each, the most important first.

A signal is a pattern in the ledger that an inspector should check, not a proven violation.
"""

from collections.abc import Mapping

from ledger.exports.workbooks.sheet import Tab, TabColumn
from ledger.inspection.signals.query import SignalsView
from ledger.inspection.signals.view import STRENGTHS

COLUMNS = (
    TabColumn("Thứ tự", 6), TabColumn("Đơn vị", 22), TabColumn("Cụm, khối", 22),
    TabColumn("Loại", 22), TabColumn("Mức", 7), TabColumn("Nội dung", 52), TabColumn("Số điểm", 8),
    TabColumn("Hệ quả", 26), TabColumn("Cần loại trừ", 32), TabColumn("Sự kiện số", 14),
)  # fmt: skip


def sheet_of_signals(
    answer: SignalsView, names: Mapping[str, str], year: str, as_of_text: str
) -> Tab:
    """Return what the page of signals shows; `as_of_text` says as of when."""
    rows = [
        (
            rank, ", ".join(names.get(unit, unit) for unit in signal.units),
            names.get(signal.cluster, signal.cluster), signal.title,
            STRENGTHS[signal.strength].capitalize(), signal.says, signal.points or None,
            signal.at_stake, signal.rule_out, ", ".join(map(str, signal.positions)),
        )
        for rank, signal in enumerate(answer.signals, start=1)
    ]  # fmt: skip
    subtitle = f"Dấu hiệu chưa phải là kết luận vi phạm. {as_of_text}"
    return Tab(
        "Dấu hiệu",
        COLUMNS,
        rows,
        f"DẤU HIỆU CẦN KIỂM TRA {year.upper()}",
        subtitle,
        frozen_columns=2,
    )
