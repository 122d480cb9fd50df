"""Infer from a summary's cells what its headings leave open: units, ranks, decimal mark."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from statistics import median

from ledger.kernel import patterns as re
from ledger.tables.cells import words
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import LOOKED_AT, is_figure

MISSING = re.compile(r"(?i)[-–—.…*x/ ]*|n[/.]?a\.?|nan|null")
"""How tables say that there is no figure."""
_A_YEAR = re.compile(r"(?:19|20)\d\d")
_A_CODE = re.compile(r"[A-Z]{1,3}|[a-z_-]+|\S*[\d/]\S*")
_THREE_DIGITS = re.compile(r"[1-9]\d{0,2}([.,])\d{3}")
_FEWEST_RANKS = 6
_NEAR_A_THOUSAND = 200


def corner_of(sheet: Sheet) -> tuple[int, int] | None:
    """Guess the header's row index and the unit column from the cells; None if it is no table.

    Units are the first column of words that differ from row to row, and names rather than
    codes.
    """
    rows = [
        {index: text for index, text in enumerate(map(words, row.cells or ())) if text}
        for row in sheet.rows[:LOOKED_AT]
    ]
    figures = [
        {index for index, t in row.items() if is_figure(t) and not _A_YEAR.fullmatch(t)}
        for row in rows
    ]
    usual = median([*filter(None, map(len, figures))] or [1])
    body = [n for n, columns in enumerate(figures) if n and len(columns) * 2 > usual]
    names = defaultdict(set)
    for index, text in (cell for n in body for cell in rows[n].items()):
        if not is_figure(text) or ("/" in text and index <= 1):  # a class may be called 6/1
            names[index].add(text)
    worth = {
        index: sum(1 if _A_CODE.fullmatch(t) else 2 for t in texts)
        for index, texts in names.items()
    }
    if not (body[1:] and worth):
        return None
    unit = min(index for index in worth if worth[index] >= max(worth.values()) * 0.8)
    figure_counts = Counter(index for n in body for index in figures[n] if index)
    above = [n for n in range(body[0]) if len(rows[n]) > 1 and figure_counts.keys() & rows[n]]
    text_rows = [n for n in above if len(figures[n]) * 2 < len(rows[n])][-4:]
    full_rows = (n for n in text_rows if unit in rows[n] and len(rows[n]) > min(usual, 2))
    return (next(full_rows, text_rows[-1]), unit) if text_rows else None


def has_figures(column: Sequence[str]) -> bool:
    """Return whether most of what a column says is figures."""
    texts = [text for text in column[:LOOKED_AT] if not MISSING.fullmatch(text)]
    return sum(map(is_figure, texts)) * 2 > len(texts)


def counts_places(column: Sequence[str]) -> bool:
    """Return whether a column looks like ranks: nearly all of 1 to n, for its n numbers."""
    figures = [text for text in column if text[:1].isdigit()]
    places = {*figures} & {*map(str, range(1, len(figures) + 1))}
    return len(figures) >= _FEWEST_RANKS and "1" in places and len(places) >= len(figures) * 0.8


def decimal_mark(column: Sequence[str]) -> str:
    """Guess the decimal mark that makes a number such as 1.005 similar in size to its column.

    >>> decimal_mark(["1.005", "987"]), decimal_mark(["7.464", "7.3"]), decimal_mark(["1.000"])
    (',', '.', ',')
    """
    unclear = {text: match[1] for text in column if (match := _THREE_DIGITS.fullmatch(text))}
    if not unclear:
        return ","
    mark = next(iter(unclear.values()))
    sizes = [int(n[0]) for t in column if t not in unclear and (n := re.match(r"\d{1,9}", t))]
    if sizes:
        groups = median(sizes) > _NEAR_A_THOUSAND > median(int(t[:-4]) for t in unclear)
    else:
        groups = all(text.startswith("1.0") for text in unclear)
    return ",.".replace(mark, "") if groups else mark
