"""Find the group of criteria that a summary's column is about, by the column's heading."""

from collections.abc import Mapping

from ledger.kernel import patterns as re
from ledger.tables.headings import normalised_text

_NUMBERED = re.compile(
    r"(?i)(?:(?:điểm )?(?:mục|nhóm|phần|tiêu chí|tiêu chuẩn|nội dung)(?: số)? )?(\w+(?:\.\w+)*)"
)


def group_in_heading(heading: str, names: Mapping[str, str]) -> str | None:
    """Return the code that a heading begins with, or else that of the only criterion so named.

    >>> names = {"I": "Kinh tế", "II": "Văn hóa"}
    >>> [group_in_heading(h, names) for h in ("Mục II", "I. Thu (600 điểm)", "VĂN HÓA", "Khác")]
    ['II', 'I', 'II', None]
    """
    match = _NUMBERED.match(heading.strip())
    parts = match[1].split(".") if match else []
    for code in (".".join(parts[:end]) for end in range(len(parts), 0, -1)):  # as in «I.Kinh tế»
        if code in names and not any(part.isdecimal() for part in parts[code.count(".") + 1 :]):
            return code
    codes = [
        code for code, name in names.items() if normalised_text(name) == normalised_text(heading)
    ]
    return codes[0] if len(codes) == 1 else None
