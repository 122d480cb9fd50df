"""Infer from a summary's cells what its headings leave open: units, ranks, decimal mark.

A summary is a spreadsheet of scores with one row for each unit (competing organisation). Offices
lay it out as they like, so these are heuristics. A figure is a cell that holds a number.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from statistics import median

from ledger.kernel import patterns as re
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import HEADER_SEARCH_ROWS, is_figure

MISSING = re.compile(r"(?i)[-–—.…*x/ ]*|n[/.]?a\.?|nan|null")
"""How tables say that there is no figure."""
_A_YEAR = re.compile(r"(?:19|20)\d\d")
_A_CODE = re.compile(r"[A-Z]{1,3}|[a-z_-]+|\S*[\d/]\S*")
_THREE_DIGITS = re.compile(r"[1-9]\d{0,2}([.,])\d{3}")
"""A number such as 1.005, whose mark may be a decimal point or a thousands separator."""
_FEWEST_RANKS = 6
_NEAR_A_THOUSAND = 200


def guess_header_and_unit_column(sheet: Sheet) -> tuple[int, int] | None:
    """Guess (the header's row index, the index of the unit column); None if it is no table.

    Data rows have more than half the usual number of figures. The header is among the last four
    rows, mostly of text, above them: the first that is well filled and labels the unit column, or
    else the last.
    """
    rows = [
        {index: text for index, text in enumerate(map(cell_text, row.cells or ())) if text}
        for row in sheet.rows[:HEADER_SEARCH_ROWS]
    ]
    figures_by_row = [
        {index for index, text in row.items() if is_figure(text) and not _A_YEAR.fullmatch(text)}
        for row in rows
    ]
    usual_count = median([*filter(None, map(len, figures_by_row))] or [1])
    data_rows = [row for row in range(1, len(rows)) if len(figures_by_row[row]) * 2 > usual_count]
    unit_column = _guess_unit_column([rows[row] for row in data_rows])
    if len(data_rows) <= 1 or unit_column is None:
        return None
    # Column 0 is left out: its figures are usually serial numbers.
    figure_columns = {index for row in data_rows for index in figures_by_row[row]} - {0}
    candidates = []
    for row, cells in enumerate(rows[: data_rows[0]]):
        is_mostly_text = len(figures_by_row[row]) * 2 < len(cells)
        if len(cells) > 1 and is_mostly_text and not figure_columns.isdisjoint(cells):
            candidates.append(row)
    for row in candidates[-4:]:
        if unit_column in rows[row] and len(rows[row]) > min(usual_count, 2):
            return row, unit_column
    return (candidates[-1], unit_column) if candidates else None


def _guess_unit_column(data_rows: Sequence[Mapping[int, str]]) -> int | None:
    """Return the leftmost column with nearly the most distinct names; a code counts half."""
    names_by_column = defaultdict(set)
    for cells in data_rows:
        for index, text in cells.items():
            if not is_figure(text) or ("/" in text and index <= 1):  # a class may be called 6/1
                names_by_column[index].add(text)
    weights = {
        index: sum(1 if _A_CODE.fullmatch(name) else 2 for name in names)
        for index, names in names_by_column.items()
    }
    least_weight = max(weights.values(), default=0) * 0.8
    return min((index for index in weights if weights[index] >= least_weight), default=None)


def has_figures(column: Sequence[str]) -> bool:
    """Return whether most of what a column says is figures."""
    texts = [text for text in column[:HEADER_SEARCH_ROWS] if not MISSING.fullmatch(text)]
    return sum(map(is_figure, texts)) * 2 > len(texts)


def looks_like_ranks(column: Sequence[str]) -> bool:
    """Return whether a column looks like ranks: nearly all of 1 to n, for its n numbers."""
    figures = [text for text in column if text[:1].isdigit()]
    places = {*figures} & {*map(str, range(1, len(figures) + 1))}
    return len(figures) >= _FEWEST_RANKS and "1" in places and len(places) >= len(figures) * 0.8


def decimal_mark(column: Sequence[str]) -> str:
    """Guess the decimal mark that makes a number such as 1.005 similar in size to its column.

    >>> decimal_mark(["1.005", "987"]), decimal_mark(["7.464", "7.3"]), decimal_mark(["1.000"])
    (',', '.', ',')
    """
    ambiguous = {text: match[1] for text in column if (match := _THREE_DIGITS.fullmatch(text))}
    if not ambiguous:
        return ","
    mark = next(iter(ambiguous.values()))
    whole_parts = (re.match(r"\d{1,9}", text) for text in column if text not in ambiguous)
    sizes = [int(digits[0]) for digits in whole_parts if digits]
    # The mark separates thousands if the other numbers are large: beside 987, 1.005 means 1005.
    if sizes:
        sizes_if_decimal = (int(text[: -len(".005")]) for text in ambiguous)
        separates_thousands = median(sizes) > _NEAR_A_THOUSAND > median(sizes_if_decimal)
    else:
        separates_thousands = all(text.startswith("1.0") for text in ambiguous)
    return ",.".replace(mark, "") if separates_thousands else mark  # the other mark, or this one
