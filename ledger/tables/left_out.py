"""Report the sheets, columns, rows and comments that an import does not read (phần bỏ qua).

Anything that could change a result, such as a column `result` that says REFUSED, becomes a
question. Nothing is recorded until a person says how to read it, or waives it (agrees to leave
it out). The rest is only listed in a remark.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from inspect import unwrap
from itertools import pairwise

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.chosen_language import mark_untranslated
from ledger.tables.answers import Answers
from ledger.tables.candidates import NO, FileReading, at_header, choose, column_of, question_key
from ledger.tables.cells import (
    BadCell,
    Reader,
    a_code,
    a_criterion,
    a_day,
    a_text,
    an_achieved_result,
    words,
)
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column, Layout
from ledger.tables.files.sheets import Sheet, SheetRow, letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    YEARLY,
    Header,
    find_header,
    is_figure,
    is_total,
    plain,
    show_header,
)
from ledger.text.names import unit_named

_MOST_QUOTED = 12
"""The most rows that a remark quotes; further ones are listed by number."""
_LABEL_HEADING = re.compile(
    r"^(?:s?tt|so tt|ma|muc$|ngay|cong$|hang$)\b"
    r"|^(?:(?:row |line |record )?(?:id|no|nr)|row|line|rank|max(?:imum| points)?)$|phone"
    r"|\b(?:thu tu|toi da|(?:thang|khung) diem|diem chuan"
    r"|tong|t[iy] le|chenh lech|xep (?:hang|thu)|thu hang|dien thoai|s?dt|fax|nam sinh)\b"
)
"""Headings of numbers that are safe to ignore: identifiers, maxima, totals, ranks."""
_RESULT = re.compile(
    r"x$|(?:co thi dua|(?:bang|giay) khen|huan chuong|tap the l(?:ao dong|d\w*)|ttld\w+|k?ht\w*nv"
    r"|(?:khong )?hoan thanh(?: tot| xuat sac)?(?: nhiem vu)?$)\b"
)
_STATUS_WORD = re.compile(
    r"(?:not )?(?:yes|no|[yn]|true|false|granted|approved|accepted|refused|rejected|denied|declined"
    r"|deferred|pending|draft|withdrawn|revoked|cancell?ed|annulled|void(?:ed)?|deleted|official"
    r"|provisional|excellent|good|completed|head|deputy|(?:cum|khoi) (?:truong|pho)"
    r"|council|bonus|penalty|reprimand|reminder"
    r"|(?:da )?(?:thu hoi|huy(?: bo)?)|tu choi|khong (?:tang|duyet)|du thao)"
)
"""Words that give a row's status, role or kind."""
_OVERTURNED = re.compile(
    r"\b(?:refused|rejected|denied|declined|turned down|deferred|postponed|withdrawn|revoked"
    r"|cancell?ed|annulled|voided|by mistake|do not count|provisional"
    r"|not (?:granted|approved|awarded))\b"
    r"|^(?:da |bi )?(?:tu choi|khong (?:duoc )?(?:tang|duyet)|huy bo|thu hoi$|tam hoan)\b"
)
_AMOUNT = re.compile(
    r"(?i)\(?(?:[-+−–]|minus|plus|trừ|cộng)? ?[0-9][0-9.,]*(?: [^\W\d]+|pts?)?\.?\)?"
    r"|[-+−–][0-9].*"
)
"""A figure with its unit, or with a sign and any words."""
_STATUS_HEADING = re.compile(
    r"\b(?:result|status|state|outcome|verdict|valid|approved|withdrawn|revoked|cancell?ed|void)\b"
)
"""Headings of columns in which any word may be a status."""
_FIGURES, _RESULTS = both("số liệu", "figures"), both("kết quả", "listed values")
_DAYS, _UNITS = both("ngày tháng", "days"), both("tên đơn vị", "units")
_CONTENT = both("nội dung", "values")
_USUAL = {
    _FIGURES: ("points", "max", "votes", "year", "document"),
    _RESULTS: ("award", "title", "grade", "party"),
}
_NO_LAYOUT = Layout("", ())
_FREE_TEXT_READERS = (a_text, a_code, a_criterion, an_achieved_result)
_FEWEST_RUNNING, _FEWEST_CELLS = 3, 2
_ALIKE = 0.8
"""How similar a name must be to count as a misspelling; 1 is equal."""


def accepts(reader: Reader, text: str, dates: str | None = None) -> bool:
    """Return whether `reader` can parse a text, in the date order `dates` or else in either."""
    for order in [dates] if dates else ["day", "month"]:
        try:
            reader(text, Answers(decimal=",", dates=order))
        except BadCell:
            continue
        return True
    return False


def is_misspelling(name: str, known_names: Iterable[str]) -> bool:
    """Return whether a name is close to a known one.

    >>> is_misspelling("Staus", ["status"]), is_misspelling("id", ["cluster_id"])
    (True, False)
    """
    return bool(get_close_matches(plain(name), [*map(plain, known_names)], 1, _ALIKE))


def is_choice(column: Column) -> bool:
    """Return whether a column accepts only certain values, rather than free text or any code."""
    return unwrap(column.reader) not in _FREE_TEXT_READERS and not accepts(
        column.reader, "anything"
    )


def overturns(text: str) -> bool:
    """Return whether free text says that something was refused, taken back or is not final.

    >>> overturns("Refused - late"), overturns("Nộp muộn; không tặng"), overturns("Thu hồi đất")
    (True, True, False)
    """
    return any(_OVERTURNED.search(plain(part)) for part in re.split(r"[-–—:;,.()]", text))


def _is_day(text: str) -> bool:
    return any(map(str.isdigit, text)) and accepts(a_day, text)


def _is_row_numbering(cells: Sequence[str]) -> bool:
    """Return whether cells only count the rows."""
    numbers = [int(cell) for cell in cells if cell.isdecimal() and len(cell) < _MOST_QUOTED]
    is_counted = all(after == before + 1 for before, after in pairwise(numbers))
    return is_counted and len(numbers) == len(cells) >= _FEWEST_RUNNING


def _names_units(sheet: Sheet, header: Header, index: int, units: Mapping[str, str]) -> bool:
    """Return whether a column names a unit as an author, or another one than that of its row."""
    if "unit" not in header.places:
        return False
    cells, owners = (column_of(sheet, header, place) for place in (index, header.places["unit"]))
    is_author = "by" in plain(header.heading(index)).split()
    units = units or {owner: owner for owner in owners if owner}
    for cell, owner in {*zip(cells, owners, strict=True)}:
        if not cell or not owner or is_figure(cell):
            continue
        unit = unit_named(cell, units)
        if unit and (is_author or unit != unit_named(owner, units)):
            return True
    return False


def _states_result(text: str, choices: Sequence[Reader]) -> bool:
    """Return whether a cell gives an award or a status, or a value that one of `choices` reads."""
    if _RESULT.match(plain(text)) or _STATUS_WORD.fullmatch(plain(text)) or overturns(text):
        return True
    return text.isascii() and text[0].isalpha() and any(accepts(reader, text) for reader in choices)


def _significant_content(sheet: Sheet, header: Header, index: int, layout: Layout) -> str | None:
    """Return the kind of content in an unread column; None if it cannot change a result."""
    cells = column_of(sheet, header, index)
    heading = plain(header.heading(index))
    below = zip(cells, sheet.rows[header.last + 1 :], strict=True)
    values = {cell for cell, row in below if cell and not header.again(row.cells or ())}
    values -= {"-", "0", header.heading(index)}
    copies = (
        cells == column_of(sheet, header, read_index) for read_index in header.places.values()
    )
    is_season = heading in {"year", "season", "nam"} and values == {
        "-".join(map(str, layout.years))
    }
    if not values or is_season or any(copies):
        return None
    is_label = _LABEL_HEADING.search(heading) or not (heading or index)
    if any(_is_day(value) for value in values if not (is_label and is_figure(value))):
        return _DAYS
    # The ledger has the scores behind an award itself.
    is_label = is_label or ("diem" in heading.split() and "award" in header.called)
    has_figures = any(is_figure(value) or _AMOUNT.fullmatch(value) for value in values)
    if has_figures and not (is_label or _is_row_numbering([*filter(None, cells)])):
        return _FIGURES
    choices = [column.reader for column in layout.columns if is_choice(column)]
    if _STATUS_HEADING.search(heading) or any(_states_result(value, choices) for value in values):
        return _RESULTS
    if _names_units(sheet, header, index, layout.units):
        return _UNITS
    absent = (c.name for c in layout.columns if c.name not in header.places)
    is_telling = heading in map(plain, layout.telling)
    return _CONTENT if is_telling or is_misspelling(heading, absent) else None


def _possible_meanings(
    sheet: Sheet, header: Header, index: int, layout: Layout, holds: str
) -> dict[str, str]:
    """Return the expected columns that an unread one could be, each with its answer's label."""
    values = {*column_of(sheet, header, index)} - {"", "-"}
    names = [
        name
        for name in _USUAL.get(holds, ())
        if name in header.called and (name in YEARLY or name not in header.places)
    ]
    names += (name for name, places in header.rivals.items() if index in places)
    for column in layout.columns:
        is_alike = is_misspelling(header.heading(index), [column.name])
        is_author = holds == _UNITS and column.name.endswith("by")
        may_fit = is_choice(column) or not column.optional
        is_difference = column.name.endswith("_points") and any(v[0] in "+-−" for v in values)
        fits = (
            may_fit and not is_difference and all(accepts(column.reader, value) for value in values)
        )
        is_state = column.name == "status" and _STATUS_HEADING.search(plain(header.heading(index)))
        if column.name not in header.places and (is_alike or is_author or is_state or fits):
            names.append(column.name)
    return {
        name: join_messages(" ", [both("đọc thay cho", "read it instead of"), header.label(place)])
        if (place := header.places.get(name)) is not None
        else both(f"đọc là «{_display_name(header, name)}»", f"read it as «{name}»")
        for name in names
    }


def _display_name(header: Header, column: str) -> str:
    """Return a column's Vietnamese heading, or else its own name rather than an English alias."""
    usual = header.called.get(column, column)
    return column if usual.islower() and usual.isascii() else usual


def with_unread_asked(
    reading: FileReading, sheet: Sheet, header: Header, layout: Layout = _NO_LAYOUT
) -> Header:
    """Ask about each unread column that could change a result; return the header as answered."""
    if reading.answers.is_second_reading:
        return header
    settled_columns = {*header.places.values(), *header.declined, *sheet.grid.ruled_columns}
    # Duplicate headings are reported as an error, so they need no question.
    settled_columns.update(index for name in header.twice for index in header.rivals.get(name, ()))
    width = width_of(sheet.rows[header.last :])
    if sheet.delimiter == ",":  # Further cells come from commas, and are errors of their rows.
        width = len(header.headings)
    new_header, taken_names = header, set[str]()
    for index in range(width):
        if index in settled_columns or header.heading(index) == IGNORED:
            continue
        if not (holds := _significant_content(sheet, header, index, layout)):
            continue
        label = header.label(index)
        meanings = _possible_meanings(sheet, header, index, layout, holds)
        says = both(
            f"{label} có {holds} chưa được đọc",
            f"The {prefer_english(holds)} in {prefer_english(label)} are not read, and may change "
            "a result.",
        )
        way = both(f"một trong các tiêu đề {layout.names}", f"a heading among {layout.names}")
        fault = at_header(reading, sheet, header, index, says)
        asks = both(f"Có đọc {label} không?", f"Is {prefer_english(label)} read?")
        candidates = {NO: both("bỏ qua cột này", "leave it out")}
        candidates |= {name: text for name, text in meanings.items() if name not in taken_names}
        answer = choose(
            reading,
            fault if reading.answers.preview or not layout.columns else fault._replace(accepts=way),
            asks,
            candidates,
            question_key(header.heading(index) or asks, {layout.file: ""}),
        )
        if answer and answer != NO:
            new_header = new_header.with_place(answer, index)
            taken_names.add(answer)
    return new_header


def ask_to_waive(reading: FileReading, fault: FileFault, readings: Mapping[str, str] = {}) -> str:
    """Ask whether to read what `fault` points at; return a key of `readings`, or else NO."""
    place = join_messages(
        " ", [both(fault.place, fault.english_place), *filter(None, [fault.found])]
    )
    asks = both(f"Có đọc {place} không?", f"Is {prefer_english(place)} read?")
    candidates = {**readings, NO: both("bỏ qua", "leave it out")}
    return choose(reading, fault, asks, candidates, question_key(asks, {})) or NO


def holds_table(sheet: Sheet) -> bool:
    """Return whether a sheet has a row of headings with figures, days or results below it."""
    rows = ([*filter(None, map(words, row.cells or ()))] for row in sheet.rows)
    wide = [cells for cells in rows if len(cells) >= _FEWEST_CELLS]
    return not sheet.marks.is_prose and any(_is_data(cell) for cells in wide[1:] for cell in cells)


def _is_data(cell: str) -> bool:
    """Return whether a filled cell has a figure, a status, an award or a day."""
    if is_figure(cell) or _STATUS_WORD.fullmatch(plain(cell)) or _RESULT.match(plain(cell)):
        return True
    return cell[0].isdigit() and _is_day(cell)


def sheets_left_out(
    reading: FileReading, sheets: Sequence[Sheet], layout: Layout, settled_sheets: Container[str]
) -> None:
    """Name the sheets that were not read. Ask about those with a table, unless `settled_sheets`."""
    headings_by_column = {column.name: (column.name, *column.headings) for column in layout.columns}
    for sheet in (sheet for sheet in sheets if sheet.name not in settled_sheets):
        header = (
            None
            if sheet.marks.is_prose
            else find_header(sheet.rows, headings_by_column, frozenset())
        )
        if not (holds_table(sheet) or (header and sheet.rows[header.last + 1 :])):
            continue
        says = both("có bảng chưa được đọc", "This sheet has a table that is not read.")
        way = both(
            "trang không bị ẩn, có tiêu đề cột như bảng cần đọc",
            "a visible sheet with the headings of this file's table",
        )
        ask_to_waive(reading, FileFault(reading.file, 0, "", says, None, way, sheet.name))
    if sheet_names := ", ".join(f"«{sheet.name}»" for sheet in sheets):
        reading.remarks.append(
            both(f"bỏ qua trang {sheet_names}", f"Ignored sheets: {sheet_names}.")
        )


def comments_left_out(reading: FileReading, sheets: Sequence[Sheet]) -> None:
    """Say that a file's comments are not read, and ask about each that may take back a row."""
    if not (sheets and sheets[0].marks.has_comments):
        return
    reading.remarks.append(both("không đọc chú thích của các ô", "Comments on cells are not read."))
    for cell, text in sheets[0].marks.comments:
        if overturns(text):
            says = both(
                f"là chú thích của ô {cell}, chưa được đọc",
                f"This comment on cell {cell} is not read, and may change a result.",
            )
            way = both(
                "sửa dòng đó rồi bỏ chú thích", "the row as it is meant, without the comment"
            )
            ask_to_waive(reading, FileFault(reading.file, 0, "", says, text, way))


def around_left_out(sheet: Sheet, header: Header) -> Iterator[str]:
    """Yield remarks on the columns that are not read, and on figures above the header."""
    show_header(sheet, header)
    width = width_of(sheet.rows[header.last + 1 :])
    headings = [*header.headings, *[""] * (width - len(header.headings))]
    names = []
    for index, heading in enumerate(headings):
        if index in header.places.values():
            continue
        if plain(heading) or (heading != IGNORED and any(column_of(sheet, header, index))):
            if heading:
                names.append(header.quoted_heading(index))
            else:
                names.append(both(f"{letters(index)} (không có tiêu đề)", letters(index)))
    if names and not sheet.marks.listed:  # a table made from prose has only our own columns
        yield both(
            f"bỏ qua cột {', '.join(names)}",
            f"Ignored columns: {', '.join(map(prefer_english, names))}.",
        )
    above = [row for row in sheet.rows[: header.first] if any(map(is_figure, row.cells or ()))]
    yield from rows_left_out(
        sheet, above, both("ở trên dòng tiêu đề", "They are above the header.")
    )


def rows_left_out(sheet: Sheet, rows: Sequence[SheetRow], reason: str) -> Iterator[str]:
    """Mark rows as skipped in the sheet's grid, and yield one remark on them if there are any."""
    for row in rows:
        sheet.grid.took(
            row.number, "total" if any(map(is_total, row.cells or ())) else "out", reason
        )
    if rows:
        row_labels = [
            f"{row.number} «{printable_excerpt(row_words(row))}»" for row in rows[:_MOST_QUOTED]
        ]
        row_labels += [str(row.number) for row in rows[_MOST_QUOTED:]]
        sheet_suffix = f" của trang «{sheet.name}»" if sheet.name else ""
        sheet_name = f" of the sheet «{sheet.name}»" if sheet.name else ""
        english = (
            f"Ignored rows{sheet_name}: {', '.join(row_labels)}. "
            f"{prefer_english(mark_untranslated(reason))}"
        )
        yield both(f"bỏ qua dòng {', '.join(row_labels)}{sheet_suffix}: {reason}", english)


def row_words(row: SheetRow) -> str:
    """Return the cells of a row on one line."""
    return " ".join(" ".join(map(words, row.cells or ())).split())
