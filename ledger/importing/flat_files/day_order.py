"""Settle whether the day or the month comes first in a folder's dates, such as 05/11/2024.

One date that can only be read in one way, such as 25/11/2024, settles it for every file.
"""

from collections.abc import Iterator

from ledger.importing.flat_files.table_discovery import NamedFiles, known_header
from ledger.kernel.bilingual import both
from ledger.tables.answers import Answers
from ledger.tables.cells import a_day
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import column_letters
from ledger.tables.unread_content import can_parse

_AMBIGUOUS = both(
    "không rõ ngày hay tháng đứng trước; hãy ghi như 2024-12-31, hoặc thêm --dates day hay "
    "--dates month",
    "The day or the month may come first. Write days like 2024-12-31, or add --dates day or "
    "--dates month.",
)


def day_order(files: NamedFiles) -> tuple[str | None, list[FileFault]]:
    """Return `day` or `month` if the files prove just one of them; else None and errors.

    The errors are each file's first ambiguous date, or one for dates that prove both orders.
    """
    proofs, ambiguous = dict[str, FileFault](), dict[str, FileFault]()
    for cell in _written_days(files):
        text = cell.found or ""
        orders = [order for order in ("day", "month") if can_parse(a_day, text, order)]
        if len(orders) == 1:
            proofs.setdefault(orders[0], cell)
        elif len({a_day(text, Answers(dates=order)) for order in orders}) > 1:
            ambiguous.setdefault(cell.file, cell)
    if len(proofs) == 1:
        return next(iter(proofs)), []
    if not proofs:
        return None, [*ambiguous.values()]
    other = proofs["day"]
    says = both(
        f"ghi tháng trước, còn {other.place} ghi ngày trước («{other.found}»); hãy ghi như "
        "2024-12-31",
        f"The month comes first here, but the day in {other.english_place} («{other.found}»). "
        "Write days like 2024-12-31.",
    )
    return None, [proofs["month"]._replace(says=says)]


def _written_days(files: NamedFiles) -> Iterator[FileFault]:
    """Yield each distinct text in the date columns, as the fault to report if it is ambiguous."""
    chosen_columns = {answer for _, answer in files.answers.chosen}
    for layout, file, sheet in files.sheets():
        if not (header := known_header(sheet, layout)):
            continue
        days = {column.name for column in layout.columns if column.reader is a_day}
        places = {index for name, index in header.places.items() if name in days}
        # A person has named one of the other columns as a column of days.
        if days & chosen_columns:
            places |= {*range(len(header.headings))} - {*header.places.values()}
        seen_texts = set[str]()
        for row in sheet.rows[header.last_row + 1 :]:
            for index, cell in enumerate(row.cells or ()):
                if (
                    index in places
                    and isinstance(cell, str)
                    and cell.strip()
                    and cell not in seen_texts
                ):
                    seen_texts.add(cell)
                    yield FileFault(
                        file, row.number, header.heading(index), _AMBIGUOUS, cell.strip(),
                        sheet=sheet.name, cell=f"{column_letters(index)}{row.number}",
                    )  # fmt: skip
