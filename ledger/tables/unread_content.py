"""Report the sheets, columns, rows and comments that an import does not read (phần bỏ qua).

Anything that could change a result, such as a column `result` that says REFUSED, becomes a
question. Nothing is recorded until a person says how to read it, or waives it (agrees to leave
it out). The rest is only listed in a remark.

The `layout` lists the expected columns, each with a `reader` that parses its cells. `header.places`
maps those that were found to their indexes, and `header.rivals` has all indexes where several
headings fit. Most patterns match `normalised_text`: lower case, without diacritics or punctuation.
`both` pairs a Vietnamese message with its English.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from inspect import unwrap
from itertools import pairwise

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, join_messages, prefer_english
from ledger.kernel.chosen_language import mark_untranslated
from ledger.tables.answers import Answers
from ledger.tables.cells import (
    BadCell,
    Reader,
    a_code,
    a_criterion,
    a_day,
    a_text,
    an_achieved_result,
    cell_text,
)
from ledger.tables.choice_questions import (
    NO,
    FileReading,
    choose,
    column_texts,
    fault_at_heading,
    question_key,
)
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column, Layout
from ledger.tables.files.sheets import Sheet, SheetRow, column_letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    YEARLY_COLUMNS,
    Header,
    find_header,
    is_figure,
    is_total,
    normalised_text,
    show_header,
)
from ledger.text.names import unit_named

_MAX_NUMBER_DIGITS = 11
_MOST_QUOTED = 12
"""The most rows that a remark quotes; further ones are listed by number."""
_LABEL_HEADING = re.compile(
    r"^(?:s?tt|so tt|ma|muc$|ngay|cong$|hang$)\b"
    r"|^(?:(?:row |line |record )?(?:id|no|nr)|row|line|rank|max(?:imum| points)?)$|phone"
    r"|\b(?:thu tu|toi da|(?:thang|khung) diem|diem chuan"
    r"|tong|t[iy] le|chenh lech|xep (?:hang|thu)|thu hang|dien thoai|s?dt|fax|nam sinh)\b"
)
"""Headings of numbers that are safe to ignore: identifiers, maxima, totals, ranks."""
# A tick («x»), the name of an award, or a rating such as «hoàn thành tốt nhiệm vụ».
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
_COLUMNS_BY_CONTENT = {
    _FIGURES: ("points", "max", "votes", "year", "document"),
    _RESULTS: ("award", "title", "grade", "party"),
}
_NO_LAYOUT = Layout("", ())
_FREE_TEXT_READERS = (a_text, a_code, a_criterion, an_achieved_result)
_FEWEST_RUNNING, _FEWEST_CELLS = 3, 2
_LEAST_SIMILARITY = 0.8
"""How similar a name must be to count as a misspelling; 1 is equal."""


def can_parse(reader: Reader, text: str, dates: str | None = None) -> bool:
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
    return bool(
        get_close_matches(
            normalised_text(name), [*map(normalised_text, known_names)], 1, _LEAST_SIMILARITY
        )
    )


def is_choice(column: Column) -> bool:
    """Return whether a column accepts only certain values, rather than free text or any code."""
    return unwrap(column.reader) not in _FREE_TEXT_READERS and not can_parse(
        column.reader, "anything"
    )


def says_overturned(text: str) -> bool:
    """Return whether free text says that something was refused, taken back or is not final.

    >>> says_overturned("Refused - late"), says_overturned("Nộp muộn; không tặng")
    (True, True)
    >>> says_overturned("Thu hồi đất")
    False
    """
    return any(_OVERTURNED.search(normalised_text(part)) for part in re.split(r"[-–—:;,.()]", text))


def _is_day(text: str) -> bool:
    return any(map(str.isdigit, text)) and can_parse(a_day, text)


def _is_row_numbering(cells: Sequence[str]) -> bool:
    """Return whether cells only count the rows."""
    numbers = [int(cell) for cell in cells if cell.isdecimal() and len(cell) <= _MAX_NUMBER_DIGITS]
    is_counted = all(after == before + 1 for before, after in pairwise(numbers))
    return is_counted and len(numbers) == len(cells) >= _FEWEST_RUNNING


def _names_units(sheet: Sheet, header: Header, index: int, units: Mapping[str, str]) -> bool:
    """Return whether a column names a unit as an author, or another one than that of its row."""
    if "unit" not in header.places:
        return False
    cells, owners = (column_texts(sheet, header, place) for place in (index, header.places["unit"]))
    is_author = "by" in normalised_text(header.heading(index)).split()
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
    if (
        _RESULT.match(normalised_text(text))
        or _STATUS_WORD.fullmatch(normalised_text(text))
        or says_overturned(text)
    ):
        return True
    return (
        text.isascii() and text[0].isalpha() and any(can_parse(reader, text) for reader in choices)
    )


def _significant_content(sheet: Sheet, header: Header, index: int, layout: Layout) -> str | None:
    """Return the kind of content in an unread column; None if it cannot change a result."""
    cells = column_texts(sheet, header, index)
    heading = normalised_text(header.heading(index))
    below = zip(cells, sheet.rows[header.last_row + 1 :], strict=True)
    values = {cell for cell, row in below if cell and not header.repetition_in(row.cells or ())}
    values -= {"-", "0", header.heading(index)}
    copies = (
        cells == column_texts(sheet, header, read_index) for read_index in header.places.values()
    )
    season = "-".join(map(str, layout.years))
    is_season = heading in {"year", "season", "nam"} and values == {season}
    if not values or is_season or any(copies):
        return None
    # A first column without a heading counts as labels too.
    is_label = _LABEL_HEADING.search(heading) or not (heading or index)
    if any(_is_day(value) for value in values if not (is_label and is_figure(value))):
        return _DAYS
    # Points («điểm») in a list of awards are safe to ignore, since the ledger has the scores.
    is_label = is_label or ("diem" in heading.split() and "award" in header.usual_headings)
    has_figures = any(is_figure(value) or _AMOUNT.fullmatch(value) for value in values)
    if has_figures and not (is_label or _is_row_numbering([*filter(None, cells)])):
        return _FIGURES
    choices = [column.reader for column in layout.columns if is_choice(column)]
    if _STATUS_HEADING.search(heading) or any(_states_result(value, choices) for value in values):
        return _RESULTS
    if _names_units(sheet, header, index, layout.units):
        return _UNITS
    absent = (c.name for c in layout.columns if c.name not in header.places)
    is_significant = heading in map(normalised_text, layout.significant_headings)
    return _CONTENT if is_significant or is_misspelling(heading, absent) else None


def _possible_meanings(
    sheet: Sheet, header: Header, index: int, layout: Layout, holds: str
) -> dict[str, str]:
    """Return the expected columns that an unread one could be, each with its answer's label.

    `holds` is the kind of its content, from `_significant_content`.
    """
    values = {*column_texts(sheet, header, index)} - {"", "-"}
    names = [
        name
        for name in _COLUMNS_BY_CONTENT.get(holds, ())
        if name in header.usual_headings and (name in YEARLY_COLUMNS or name not in header.places)
    ]
    names += (name for name, places in header.rivals.items() if index in places)
    for column in layout.columns:
        is_alike = is_misspelling(header.heading(index), [column.name])
        # `scored_by` and the like name who acted; `to_points` is a score, not a change like «+2».
        is_author = holds == _UNITS and column.name.endswith("by")
        may_fit = is_choice(column) or not column.optional
        is_difference = column.name.endswith("_points") and any(v[0] in "+-−" for v in values)
        fits = (
            may_fit
            and not is_difference
            and all(can_parse(column.reader, value) for value in values)
        )
        is_state = column.name == "status" and _STATUS_HEADING.search(
            normalised_text(header.heading(index))
        )
        if column.name not in header.places and (is_alike or is_author or is_state or fits):
            names.append(column.name)
    return {name: _meaning_label(header, name) for name in names}


def _meaning_label(header: Header, name: str) -> str:
    """Return the label of the answer that reads an unread column as the column `name`."""
    if (place := header.places.get(name)) is None:
        return both(f"đọc là «{_display_name(header, name)}»", f"read it as «{name}»")
    return join_messages(" ", [both("đọc thay cho", "read it instead of"), header.label(place)])


def _display_name(header: Header, column: str) -> str:
    """Return a column's Vietnamese heading, or else its own name rather than an English alias."""
    usual = header.usual_headings.get(column, column)
    return column if usual.islower() and usual.isascii() else usual


def ask_about_unread_columns(
    reading: FileReading, sheet: Sheet, header: Header, layout: Layout = _NO_LAYOUT
) -> Header:
    """Ask about each unread column that could change a result; return the header as answered."""
    if reading.answers.is_second_reading:  # the first reading of this file asked already
        return header
    # Settled columns are read already, or a person has declined them or given them a heading.
    settled_columns = {*header.places.values(), *header.declined_indexes, *sheet.grid.ruled_columns}
    # Duplicate headings are reported as an error, so they need no question.
    settled_columns.update(
        index for name in header.tied_columns for index in header.rivals.get(name, ())
    )
    width = width_of(sheet.rows[header.last_row :])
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
        fault = fault_at_heading(reading, sheet, header, index, says)
        asks = both(f"Có đọc {label} không?", f"Is {prefer_english(label)} read?")
        candidates = {NO: both("bỏ qua cột này", "leave it out")}
        candidates |= {name: text for name, text in meanings.items() if name not in taken_names}
        if layout.columns and not reading.answers.preview:
            fault = fault._replace(accepts=way)  # outside a preview, list the accepted headings
        answer_key = question_key(header.heading(index) or asks, {layout.file: ""})
        answer = choose(reading, fault, asks, candidates, answer_key)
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
    rows = ([*filter(None, map(cell_text, row.cells or ()))] for row in sheet.rows)
    wide = [cells for cells in rows if len(cells) >= _FEWEST_CELLS]
    return not sheet.marks.is_prose and any(_is_data(cell) for cells in wide[1:] for cell in cells)


def _is_data(cell: str) -> bool:
    """Return whether a filled cell has a figure, a status, an award or a day."""
    if (
        is_figure(cell)
        or _STATUS_WORD.fullmatch(normalised_text(cell))
        or _RESULT.match(normalised_text(cell))
    ):
        return True
    return cell[0].isdigit() and _is_day(cell)


def report_unread_sheets(
    reading: FileReading, sheets: Sequence[Sheet], layout: Layout, settled_sheets: Container[str]
) -> None:
    """Name the unread sheets; ask about each with a table that is not in `settled_sheets`."""
    headings_by_column = {column.name: (column.name, *column.headings) for column in layout.columns}
    for sheet in (sheet for sheet in sheets if sheet.name not in settled_sheets):
        header = (
            None
            if sheet.marks.is_prose
            else find_header(sheet.rows, headings_by_column, frozenset())
        )
        if not (holds_table(sheet) or (header and sheet.rows[header.last_row + 1 :])):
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


def report_unread_comments(reading: FileReading, sheets: Sequence[Sheet]) -> None:
    """Say that a file's comments are not read, and ask about each that may take back a row."""
    if not (sheets and sheets[0].marks.has_comments):
        return
    reading.remarks.append(both("không đọc chú thích của các ô", "Comments on cells are not read."))
    for cell, text in sheets[0].marks.comments:
        if says_overturned(text):
            says = both(
                f"là chú thích của ô {cell}, chưa được đọc",
                f"This comment on cell {cell} is not read, and may change a result.",
            )
            way = both(
                "sửa dòng đó rồi bỏ chú thích", "the row as it is meant, without the comment"
            )
            ask_to_waive(reading, FileFault(reading.file, 0, "", says, text, way))


def remarks_around_table(sheet: Sheet, header: Header) -> Iterator[str]:
    """Note the header in the grid; yield remarks on unread columns and figures above it."""
    show_header(sheet, header)
    width = width_of(sheet.rows[header.last_row + 1 :])
    headings = [*header.headings, *[""] * (width - len(header.headings))]
    names = []
    for index, heading in enumerate(headings):
        if index in header.places.values():
            continue
        is_worth_naming = normalised_text(heading) or (
            heading != IGNORED and any(column_texts(sheet, header, index))
        )
        if not is_worth_naming:
            continue
        if heading:
            names.append(header.quoted_heading(index))
        else:
            names.append(both(f"{column_letters(index)} (không có tiêu đề)", column_letters(index)))
    if names and not sheet.marks.listed:  # a table made from prose has only our own columns
        yield both(
            f"bỏ qua cột {', '.join(names)}",
            f"Ignored columns: {', '.join(map(prefer_english, names))}.",
        )
    above = [row for row in sheet.rows[: header.first_row] if any(map(is_figure, row.cells or ()))]
    yield from remarks_on_skipped_rows(
        sheet, above, both("ở trên dòng tiêu đề", "They are above the header.")
    )


def remarks_on_skipped_rows(sheet: Sheet, rows: Sequence[SheetRow], reason: str) -> Iterator[str]:
    """Mark rows as skipped in the sheet's grid, and yield one remark on them if there are any."""
    for row in rows:
        sheet.grid.note_role(
            row.number, "total" if any(map(is_total, row.cells or ())) else "out", reason
        )
    if rows:
        row_labels = [
            f"{row.number} «{printable_excerpt(row_text(row))}»" for row in rows[:_MOST_QUOTED]
        ]
        row_labels += [str(row.number) for row in rows[_MOST_QUOTED:]]
        sheet_suffix = f" của trang «{sheet.name}»" if sheet.name else ""
        sheet_name = f" of the sheet «{sheet.name}»" if sheet.name else ""
        english = (
            f"Ignored rows{sheet_name}: {', '.join(row_labels)}. "
            f"{prefer_english(mark_untranslated(reason))}"
        )
        yield both(f"bỏ qua dòng {', '.join(row_labels)}{sheet_suffix}: {reason}", english)


def row_text(row: SheetRow) -> str:
    """Return the cells of a row on one line."""
    return " ".join(" ".join(map(cell_text, row.cells or ())).split())
