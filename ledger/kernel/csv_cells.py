"""Cells (ô) of a CSV file that a person opens as a spreadsheet.

A spreadsheet takes a cell that begins with certain signs for a formula, so a document's number such
as «=1+1/QĐ-UBND» would be computed on the reader's machine (OWASP, CSV Injection). An apostrophe
before the sign keeps it text. Where Windows separates lists by semicolons, Excel splits our lines
there and at every line break, so the same holds for what follows these.
"""

from ledger.kernel import patterns as re

_NUMBER = re.compile(r"-?[0-9]+(\.[0-9]+)?")
_FORMULA = re.compile(r"((?:^|[;\t\r\n])\s*)(?=[=+\-@＝＋－＠])")


def as_text(cell: str) -> str:
    """Return a cell that no spreadsheet takes for a formula; a negative number stays a number.

    >>> as_text("=1+1/QĐ-UBND"), as_text("-5.00"), as_text("12/QĐ-UBND; =1+1"), as_text("7 - 5")
    ("'=1+1/QĐ-UBND", '-5.00', "12/QĐ-UBND; '=1+1", '7 - 5')
    """
    if _NUMBER.fullmatch(cell):
        return cell
    text = _FORMULA.sub(r"\1'", cell)
    return f"'{text}" if text.startswith(("\t", "\r", "\n")) else text


def with_comma(cell: str) -> str:
    """Return a number with a decimal comma, and anything else as `as_text` does.

    >>> with_comma("57.50"), with_comma("-5.00"), with_comma("-1.5+2")
    ('57,50', '-5,00', "'-1.5+2")
    """
    return cell.replace(".", ",") if _NUMBER.fullmatch(cell) else as_text(cell)
