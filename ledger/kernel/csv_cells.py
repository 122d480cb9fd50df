"""Escape CSV cells (ô), so that a spreadsheet does not run them as formulas.

A spreadsheet treats a cell that begins with certain characters as a formula. A document number such
as «=1+1/QĐ-UBND» would then be evaluated on the reader's machine (OWASP, CSV Injection). An
apostrophe before the character makes it text. Where the Windows list separator is a semicolon,
Excel splits rows at semicolons and at every line break, so text after these is escaped too.

Only CSV for people is escaped. A program that asks for CSV by `Accept` gets the exact text.
"""

from ledger.kernel import patterns as re

_NUMBER = re.compile(r"-?[0-9]+(\.[0-9]+)?")
_FORMULA = re.compile(r"((?:^|[;\t\r\n])\s*)(?=[=+\-@＝＋－＠])")


def as_text(cell: str) -> str:
    """Escape a CSV cell against formula injection. Numbers, even negative ones, are unchanged.

    >>> as_text("=1+1/QĐ-UBND"), as_text("-5.00"), as_text("12/QĐ-UBND; =1+1"), as_text("7 - 5")
    ("'=1+1/QĐ-UBND", '-5.00', "12/QĐ-UBND; '=1+1", '7 - 5')
    """
    if _NUMBER.fullmatch(cell):
        return cell
    text = _FORMULA.sub(r"\1'", cell)
    return f"'{text}" if text.startswith(("\t", "\r", "\n")) else text


def with_comma(cell: str) -> str:
    """Format a numeric CSV cell with a decimal comma. Escape any other cell with `as_text`.

    >>> with_comma("57.50"), with_comma("-5.00"), with_comma("-1.5+2")
    ('57,50', '-5,00', "'-1.5+2")
    """
    return cell.replace(".", ",") if _NUMBER.fullmatch(cell) else as_text(cell)
