"""Parse a document's number, symbol, date and subject out of its one-line citation in a form.

The line is typed into the field `<prefix>.printed`, and the details belong in fields such as
`<prefix>.number`. `Typed` holds a form's fields as (name, text) pairs.
"""

from collections.abc import Iterator, Sequence
from datetime import datetime
from unicodedata import normalize

from ledger.desk.drafts.forms import Typed
from ledger.desk.drafts.uploads import Upload
from ledger.kernel.values import PRINTED_DAY, PRINTED_SUBJECT, VIETNAM, printed_day, printed_number
from ledger.tables.cells import typed_day

_DETAIL_LABELS = {"number": "số", "symbol": "ký hiệu", "date": "ngày", "subject": "trích yếu"}


def parse_citation(line: str) -> dict[str, str]:
    """Return the details that a line gives beyond doubt, as somebody would type them.

    What follows «về việc» may name other documents and days, so number and day are looked for
    before it. The issuer is never read: its spelling decides whether two references mean the same
    document.

    >>> parse_citation("Quyết định số 30/QĐ-HĐTĐKT ngày 23/12/2024")
    {'number': '30', 'symbol': 'QĐ-HĐTĐKT', 'date': '23/12/2024'}
    """
    line = " ".join(normalize("NFC", line).split())
    details = printed_number(line)
    subject = PRINTED_SUBJECT.search(line)
    head = line[: subject.start()] if subject else line
    # A day still to come would get the whole form refused.
    if (day := printed_day(line)) and day <= datetime.now(VIETNAM).date():
        details["date"] = "/".join(PRINTED_DAY.findall(head)[0])
    if subject:
        details["subject"] = subject[0][0].upper() + subject[0][1:]
    return details


def uploads_filling_citations(fields: Typed, uploads: Sequence[Upload]) -> dict[str, Upload]:
    """Return the files whose first page fills in a blank line, by that line's name."""
    filled_names = {name for name, value in fields if value.strip()}
    lines = {
        f"{file.field.removesuffix('upload')}printed": file for file in uploads if file.citation
    }
    return {name: file for name, file in lines.items() if name not in filled_names}


def with_parsed_details(fields: Typed) -> Typed:
    """Return what was typed with the details read from each line; typed details always count."""
    extra_fields = (
        (prefix + part, value)
        for prefix, _, details in _read_lines(fields)
        for part, value in details.items()
    )
    return [*fields, *extra_fields]


def without_parsed_details(fields: Typed) -> Typed:
    """Return prefilled fields without the details that their line gives, so that they follow it."""
    details = dict(
        with_parsed_details([field for field in fields if field[0].endswith(".printed")])
    )

    def is_parsed(name: str, value: str) -> bool:
        if name.endswith(".date"):
            return typed_day(details.get(name, "")) == typed_day(value)
        return details.get(name) == value and not name.endswith(".printed")

    return [field for field in fields if not is_parsed(*field)]


def describe_parsed_details(fields: Typed) -> dict[str, str]:
    """Return, by the line of each document, what was read from it, in Vietnamese."""
    return {
        line: ", ".join(f"{_DETAIL_LABELS[part]} {value}" for part, value in details.items())
        for _, line, details in _read_lines(fields)
        if details
    }


def _read_lines(fields: Typed) -> Iterator[tuple[str, str, dict[str, str]]]:
    """Yield each document's field prefix, its line, and the parsed details that nobody typed."""
    filled_names = {name for name, value in fields if value.strip()}
    for name, line in fields:
        if name.endswith(".printed"):
            prefix = name.removesuffix("printed")
            details = parse_citation(line).items()
            untyped_details = {
                part: value for part, value in details if prefix + part not in filled_names
            }
            yield prefix, line, untyped_details
