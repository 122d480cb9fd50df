"""Write CSV, with its cells (ô) escaped so that a spreadsheet does not run them as formulas.

A spreadsheet treats a cell that begins with certain characters as a formula. A document number such
as «=1+1/QĐ-UBND» would then be evaluated on the reader's machine (OWASP, CSV Injection). An
apostrophe before the character makes it text. Where the Windows list separator is a semicolon,
Excel splits rows at semicolons and at every line break, so text after these is escaped too;
elsewhere it splits them at commas, whatever the file uses.

Any CSV may end up in a spreadsheet, so all of it is escaped. JSON has the exact text.
"""

import csv
from collections.abc import Iterable, Iterator
from io import StringIO

from ledger.kernel import patterns as re

_NUMBER = re.compile(r"-?[0-9]+([.,][0-9]+)?")
_FORMULA = re.compile(r"((?:^|[;\t\r\n])\s*|,)(?=[=+\-@＝＋－＠])")


def escape_formula(cell: str) -> str:
    """Escape a CSV cell against formula injection. Numbers, even negative ones, are unchanged.

    >>> (escape_formula("=1+1/QĐ-UBND"), escape_formula("-5.00"),
    ...  escape_formula("12/QĐ-UBND; =1+1"), escape_formula("7 - 5"))
    ("'=1+1/QĐ-UBND", '-5.00', "12/QĐ-UBND; '=1+1", '7 - 5')
    """
    if _NUMBER.fullmatch(cell):
        return cell
    text = _FORMULA.sub(r"\1'", cell)
    return f"'{text}" if text.startswith(("\t", "\r", "\n")) else text


def with_decimal_comma(cell: str) -> str:
    """Format a numeric CSV cell with a decimal comma. Any other cell is unchanged.

    >>> with_decimal_comma("57.50"), with_decimal_comma("-5.00"), with_decimal_comma("1.5+2")
    ('57,50', '-5,00', '1.5+2')
    """
    return cell.replace(".", ",") if _NUMBER.fullmatch(cell) else cell


def csv_lines(
    rows: Iterable[Iterable[object]], delimiter: str = ",", line_end: str = "\r\n"
) -> Iterator[str]:
    """Yield each row as a line of CSV (RFC 4180) in which no cell is a formula.

    >>> [*csv_lines([("=1+1", -5, "-5,00", None, "y,=5")], ";", "")]
    ["'=1+1;-5;-5,00;;y,'=5"]
    """
    line = StringIO()
    writer = csv.writer(line, delimiter=delimiter)
    for row in rows:
        writer.writerow([escape_formula(cell) if isinstance(cell, str) else cell for cell in row])
        yield line.getvalue().removesuffix("\r\n") + line_end
        line.seek(0)
        line.truncate()
