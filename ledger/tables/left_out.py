"""Name what a reader does not take (phần bỏ qua): sheets, columns and rows, with the reason."""

from collections.abc import Iterable, Iterator, Sequence

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.chosen_language import marked
from ledger.tables.candidates import NO, FileReading, at_header, choose, column_of, remark
from ledger.tables.cells import words
from ledger.tables.faults import shown
from ledger.tables.grids import IGNORED
from ledger.tables.headings import YEARLY, Header, is_figure, is_total, plain, show_header
from ledger.tables.printed_sums import LOOK_AGAIN
from ledger.tables.sheets import Sheet, SheetRow, letters, width_of

_QUOTED = 12
"""So many rows are named with their words; further ones by number."""
_BESIDE = re.compile(
    r"^(?:s?tt|so tt|ma|muc$|ngay|cong$|hang$)\b|\b(?:thu tu|toi da|(?:thang|khung) diem|diem chuan"
    r"|tong|t[iy] le|chenh lech|xep (?:hang|thu)|thu hang|dien thoai|s?dt|fax|nam sinh)\b"
)
"""Headings of figures that label a row, or follow from others."""
_RESULT = re.compile(
    r"x$|(?:co thi dua|(?:bang|giay) khen|huan chuong|tap the l(?:ao dong|d\w*)|ttld\w+|k?ht\w*nv"
    r"|(?:khong )?hoan thanh(?: tot| xuat sac)?(?: nhiem vu)?$)\b"
)
_OF_FIGURES = ("points", "max", "votes", "year", "document")
_OF_RESULTS = ("award", "title", "grade", "party")


def unread_columns(sheet: Sheet, header: Header) -> list[int]:
    """Return the columns with figures or results that are not read, and that nobody has judged."""
    judged = {*header.places.values(), *header.declined, *sheet.grid.ruled_columns}
    unread = []
    for at in range(width_of(sheet.rows[header.last :])):
        if at in judged or header.heading(at) == IGNORED:
            continue
        cells, heading = column_of(sheet, header, at), plain(header.heading(at))
        is_beside = _BESIDE.search(heading) or not (heading or at)
        # The ledger has the scores behind an award itself.
        is_beside = is_beside or ("diem" in heading.split() and "award" in header.called)
        telling = [
            (is_figure(cell) and not is_beside) or bool(_RESULT.match(plain(cell)))
            for cell in {*cells} - {"", "-", "0"}
        ]
        copies = (cells == column_of(sheet, header, read) for read in header.places.values())
        if any(telling) and not any(copies):
            unread.append(at)
    return unread


def with_unread_asked(reading: FileReading, sheet: Sheet, header: Header) -> Header:
    """Ask about each unread column, and return the header as answered. A command only warns."""
    for at in unread_columns(sheet, header):
        has_figures = any(map(is_figure, column_of(sheet, header, at)))
        says = f"{header.label(at)} có {'số liệu' if has_figures else 'kết quả'} chưa được đọc"
        if not reading.answers.preview:
            english = f"The values in {prefer_english(header.label(at))} are not read; check that."
            remark(reading, both(f"{says}, {LOOK_AGAIN}", english))
            continue
        candidates = {NO: "bỏ qua cột này"}
        for name in _OF_FIGURES if has_figures else _OF_RESULTS:
            if name in header.places and name in YEARLY:
                candidates[name] = f"đọc thay cho {header.label(header.places[name])}"
            elif name in header.called.keys() - header.places.keys():
                candidates[name] = f"đọc là «{header.called[name]}»"
        fault = at_header(reading, sheet, header, at, says)
        chosen = choose(reading, fault, f"Có đọc {header.label(at)} không?", candidates) or NO
        header = header if chosen == NO else header.with_place(chosen, at)
    return header


def sheets_left_out(names: Iterable[str]) -> Iterator[str]:
    """Yield the remark on sheets that were not read, if there are any."""
    if quoted := ", ".join(f"«{name}»" for name in names):
        yield both(f"bỏ qua trang {quoted}", f"Ignored sheets: {quoted}.")


def around_left_out(sheet: Sheet, header: Header) -> Iterator[str]:
    """Yield remarks on the columns that are not read, and on figures above the header."""
    show_header(sheet, header)
    width = width_of(sheet.rows[header.last + 1 :])
    headings = [*header.headings, *[""] * (width - len(header.headings))]
    names = [
        header.named(at) if heading else both(f"{letters(at)} (không có tiêu đề)", letters(at))
        for at, heading in enumerate(headings)
        if at not in header.places.values()
        and (plain(heading) or (heading != IGNORED and any(column_of(sheet, header, at))))
    ]
    if names:
        yield both(
            f"bỏ qua cột {', '.join(names)}",
            f"Ignored columns: {', '.join(map(prefer_english, names))}.",
        )
    above = [row for row in sheet.rows[: header.first] if any(map(is_figure, row.cells or ()))]
    yield from rows_left_out(
        sheet, above, both("ở trên dòng tiêu đề", "They are above the header.")
    )


def rows_left_out(sheet: Sheet, rows: Sequence[SheetRow], why: str) -> Iterator[str]:
    """Yield the remark on rows that were not taken for one reason, if there are any."""
    for row in rows:
        sheet.grid.took(row.number, "total" if any(map(is_total, row.cells or ())) else "out", why)
    if rows:
        named = [f"{row.number} «{shown(row_words(row))}»" for row in rows[:_QUOTED]]
        named += [str(row.number) for row in rows[_QUOTED:]]
        where = f" của trang «{sheet.name}»" if sheet.name else ""
        sheet_name = f" of the sheet «{sheet.name}»" if sheet.name else ""
        english = f"Ignored rows{sheet_name}: {', '.join(named)}. {prefer_english(marked(why))}"
        yield both(f"bỏ qua dòng {', '.join(named)}{where}: {why}", english)


def row_words(row: SheetRow) -> str:
    """Return the cells of a row on one line."""
    return " ".join(" ".join(map(words, row.cells or ())).split())
