"""Tell from the cells of a summary what its headings leave open: units, ranks, the decimal mark."""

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
    """Return the header's place among the rows, and the column of units; None: it is no table.

    Units are the first column of words that differ from row to row, and names rather than codes.
    """
    rows = [
        {at: text for at, text in enumerate(map(words, row.cells or ())) if text}
        for row in sheet.rows[:LOOKED_AT]
    ]
    figures = [
        {at for at, t in r.items() if is_figure(t) and not _A_YEAR.fullmatch(t)} for r in rows
    ]
    usual = median([*filter(None, map(len, figures))] or [1])
    body = [n for n, own in enumerate(figures) if n and len(own) * 2 > usual]
    names = defaultdict(set)
    for at, text in (cell for n in body for cell in rows[n].items()):
        if not is_figure(text) or ("/" in text and at <= 1):  # a class may be called 6/1
            names[at].add(text)
    worth = {at: sum(1 if _A_CODE.fullmatch(t) else 2 for t in own) for at, own in names.items()}
    if not (body[1:] and worth):
        return None
    unit = min(at for at in worth if worth[at] >= max(worth.values()) * 0.8)
    filled = Counter(at for n in body for at in figures[n] if at)
    above = [n for n in range(body[0]) if len(rows[n]) > 1 and filled.keys() & rows[n]]
    worded = [n for n in above if len(figures[n]) * 2 < len(rows[n])][-4:]
    whole = (n for n in worded if unit in rows[n] and len(rows[n]) > min(usual, 2))
    return (next(whole, worded[-1]), unit) if worded else None


def has_figures(column: Sequence[str]) -> bool:
    """Return whether most of what a column says is figures."""
    said = [text for text in column[:LOOKED_AT] if not MISSING.fullmatch(text)]
    return sum(map(is_figure, said)) * 2 > len(said)


def counts_places(column: Sequence[str]) -> bool:
    """Return whether a column has nearly all numbers from 1 to the count of its figures."""
    figures = [text for text in column if text[:1].isdigit()]
    places = {*figures} & {*map(str, range(1, len(figures) + 1))}
    return len(figures) >= _FEWEST_RANKS and "1" in places and len(places) >= len(figures) * 0.8


def decimal_mark(column: Sequence[str]) -> str:
    """Return the mark by which a figure such as 1.005 is of the size of the others in its column.

    >>> decimal_mark(["1.005", "987"]), decimal_mark(["7.464", "7.3"]), decimal_mark(["1.000"])
    (',', '.', ',')
    """
    unclear = {text: found[1] for text in column if (found := _THREE_DIGITS.fullmatch(text))}
    if not unclear:
        return ","
    mark = next(iter(unclear.values()))
    sizes = [int(n[0]) for t in column if t not in unclear and (n := re.match(r"\d{1,9}", t))]
    if sizes:
        groups = median(sizes) > _NEAR_A_THOUSAND > median(int(t[:-4]) for t in unclear)
    else:
        groups = all(text.startswith("1.0") for text in unclear)
    return ",.".replace(mark, "") if groups else mark
