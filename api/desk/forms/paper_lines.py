"""Read the details of a document from the one line in which a form asks for it."""

import re
from collections.abc import Iterator
from datetime import date, datetime
from unicodedata import normalize

from ledger.kernel.values import VIETNAM
from ledger.office.desk.forms import Typed

_DAY = re.compile(
    r"ngày (\d{1,2})(?:[/.-]| tháng )(\d{1,2})(?:[/.-]| năm )(\d{4})\b", re.IGNORECASE
)
_NUMBER = re.compile(
    r"(?<![\w/.-])(?P<number>\d+[a-z]?)[/-](?P<symbol>(?:\d{4}/)?[A-ZĐ]\w*(?:[/&.-]\w+)*)"
)
_SUBJECT = re.compile(r"\b(?:về việc|v/v)\b.+", re.IGNORECASE)
_SAID = {"number": "số", "symbol": "ký hiệu", "date": "ngày", "subject": "trích yếu"}


def details_in(line: str) -> dict[str, str]:
    """Return the details that a line gives beyond doubt, as somebody would type them.

    What follows «về việc» may name other documents and days, so number and day are looked for
    before it. The issuer is never read: its spelling decides whether two references mean the same
    document.

    >>> details_in("Quyết định số 30/QĐ-HĐTĐKT ngày 23/12/2024")
    {'number': '30', 'symbol': 'QĐ-HĐTĐKT', 'date': '23/12/2024'}
    """
    line = " ".join(normalize("NFC", line).split())
    found: dict[str, str] = {}
    subject = _SUBJECT.search(line)
    head = line[: subject.start()] if subject else line
    numbers = list(_NUMBER.finditer(head))
    if len(numbers) == 1:
        found |= numbers[0].groupdict()
    if len(days := _DAY.findall(head)) == 1 and _has_come(*days[0]):
        found["date"] = "/".join(days[0])
    if subject:
        found["subject"] = subject[0][0].upper() + subject[0][1:]
    return found


def _has_come(day: str, month: str, year: str) -> bool:
    """Tell whether a document can bear a day; a wrong guess would get the whole form refused."""
    try:
        return date(int(year), int(month), int(day)) <= datetime.now(VIETNAM).date()
    except ValueError:
        return False


def with_details_read(typed: Typed) -> Typed:
    """Return what was typed with the details read from each line; typed details always count."""
    read = (
        (begins + part, value) for begins, _, found in _read(typed) for part, value in found.items()
    )
    return [*typed, *read]


def details_read(typed: Typed) -> dict[str, str]:
    """Return, by the line of each document, what was read from it, in Vietnamese."""
    return {
        line: ", ".join(f"{_SAID[part]} {value}" for part, value in found.items())
        for _, line, found in _read(typed)
        if found
    }


def _read(typed: Typed) -> Iterator[tuple[str, str, dict[str, str]]]:
    """Yield how the fields of each document begin, its line, and the details nobody typed."""
    given = {name for name, value in typed if value.strip()}
    for name, line in typed:
        if name.endswith(".printed"):
            begins, found = name.removesuffix("printed"), details_in(line)
            yield begins, line, {p: value for p, value in found.items() if begins + p not in given}
