"""The file `season.toml`, which describes a season: its keys, and how it is parsed."""

import tomllib
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, get_args

from ledger.aggregates.criteria import Treatment
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.values import on_one_line
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import (
    DAY_HINT,
    BadCell,
    a_choice,
    a_code,
    a_day,
    a_text,
)
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Cell
from ledger.text.decoding import decode
from ledger.text.unreadable import UnreadableFile

SEASON = "season.toml"


def parse_name(cell: Cell, answers: Answers = NOTHING_ANSWERED) -> str:
    """Return a name on one line, however its cell is wrapped."""
    return on_one_line(a_text(cell, answers))


_KINDS = a_choice("CALENDAR", "SCHOOL")
_TREATMENTS = a_choice(*get_args(Treatment))
_REQUIRED_KEYS = {
    "id": a_code,
    "kind": _KINDS,
    "starts_on": a_day,
    "ends_on": a_day,
    "council": a_code,
    "regulation": a_code,
}
_OPTIONAL_KEYS = {
    "name": parse_name,
    "criteria_on": a_day,
    "self_scored_on": a_day,
    "not_applicable": _TREATMENTS,
}
BONUS_INSIDE_KEY = "bonus_inside"
_MAX_DECIMAL_BITS = 256
"""Integers longer than this are shown in hexadecimal, as `str` refuses very long ones."""
ALL_SEASON_KEYS = frozenset({*_REQUIRED_KEYS, *_OPTIONAL_KEYS, BONUS_INSIDE_KEY})
_KEYS = ", ".join([*_REQUIRED_KEYS, *(f"[{key}]" for key in (*_OPTIONAL_KEYS, BONUS_INSIDE_KEY))])


@dataclass(frozen=True, slots=True)
class SeasonToml:
    """The content of `season.toml`: values, None if missing or unreadable, and their lines.

    `broken` are the entries that could not be read, or that are missing but required.
    """

    values: Mapping[str, Any]
    lines: Mapping[str, int]
    broken: frozenset[str]

    def __getitem__(self, key: str) -> Any:  # noqa: ANN401 — each key has its own type
        """Return a value; None if it is missing or could not be read."""
        return self.values.get(key)

    @property
    def readable(self) -> bool:
        """Return whether any of it could be read."""
        return self.broken != ALL_SEASON_KEYS


def decode_file(file: str, raw: bytes) -> str | FileFault:
    """Return a file's text, or the error that its code page is not known."""
    try:
        return decode(raw)[0]
    except UnreadableFile as unreadable:
        return FileFault(file, unreadable.line, "", unreadable.says, accepts=unreadable.accepts)


def parse_season_toml(raw: bytes | FileFault) -> tuple[SeasonToml, list[FileFault]]:
    """Return `season.toml` with its errors."""
    unreadable = SeasonToml({}, {}, ALL_SEASON_KEYS)
    if isinstance(raw, FileFault):
        return unreadable, [raw]
    text = decode_file(SEASON, raw)
    if isinstance(text, FileFault):
        return unreadable, [text]
    try:
        entries = tomllib.loads(text)
    except (ValueError, RecursionError) as error:
        if wrong := _wrong_days(text):
            return unreadable, wrong
        location = re.search(r"line (\d+), column (\d+)", str(error))
        says = "có mục ghi hai lần" if "overwrite" in str(error) else "không phải TOML hợp lệ"
        says += f" (ký tự thứ {location[2]})" if location else ""
        if not isinstance(error, tomllib.TOMLDecodeError | RecursionError):
            says = "có một số nguyên quá dài, không đọc được"
        says = both(says, f"This is not valid TOML: {error}.")
        accepts = both('mỗi dòng một mục như id = "2024"', 'one key a line, such as id = "2024"')
        return unreadable, [
            FileFault(SEASON, int(location[1]) if location else 0, "", says, accepts=accepts)
        ]
    lines = _lines_of(text, entries)
    faults: list[FileFault] = []
    values: dict[str, Any] = {}
    missing = [key for key in _REQUIRED_KEYS if key not in entries]
    broken = set(missing)
    for key, value in entries.items():
        try:
            values[key] = _parse_entry(key, value)
        except BadCell as bad:
            content = _value_text(value)
            faults.append(FileFault(SEASON, lines.get(key, 0), key, bad.says, content, bad.accepts))
            broken.add(key)
    if missing:
        faults.append(
            FileFault(
                SEASON,
                0,
                "",
                both(f"thiếu mục {', '.join(missing)}", f"Missing keys: {', '.join(missing)}."),
                accepts=_KEYS,
            )
        )
    return SeasonToml(values, lines, ALL_SEASON_KEYS & broken), faults


def _wrong_days(text: str) -> list[FileFault]:
    """Return an error for each impossible date, such as one in month 13."""
    faults = []
    for number, line in enumerate(text.split("\n"), start=1):
        match = re.match(r"\s*([\w-]+)\s*=\s*(\d{4})-(\d{2})-(\d{2})\s*(?:#.*)?$", line)
        if match is None:
            continue
        key = match[1]
        year, month, day = map(int, match.groups()[1:])
        try:
            date(year, month, day)
        except ValueError:
            if not 1 <= month <= 12:  # noqa: PLR2004 — the months of a year
                says = f"không có tháng {month}"
            else:
                says = f"tháng {month} năm {year} không có ngày {day}"
            says = both(says, "The calendar has no such day.")
            day_text = f"{match[2]}-{match[3]}-{match[4]}"
            faults.append(FileFault(SEASON, number, key, says, day_text, DAY_HINT))
    return faults


def _value_text(value: object) -> str | None:
    """Return a scalar TOML value as text, or None. A very long integer is shown in hexadecimal."""
    if isinstance(value, int) and value.bit_length() > _MAX_DECIMAL_BITS:
        return hex(value)
    return str(value) if isinstance(value, str | int | float | date) else None


def _parse_entry(key: str, value: object) -> object:
    if key == BONUS_INSIDE_KEY:
        if isinstance(value, bool):
            return value
        raise BadCell(
            both("không phải là đúng hay sai", "This is neither true nor false."), "true, false"
        )
    reader = _REQUIRED_KEYS.get(key) or _OPTIONAL_KEYS.get(key)
    if reader is None:
        raise BadCell(both("không phải là mục của tệp này", "This file has no such key."), _KEYS)
    if isinstance(value, date) and not isinstance(value, datetime):
        return reader(value, NOTHING_ANSWERED)
    if reader is a_day and not isinstance(value, str):
        raise BadCell(both("không phải là ngày", "This is not a day."), DAY_HINT)
    if not isinstance(value, str):
        raise BadCell(
            both("phải đặt trong ngoặc kép", "This must be in quotation marks."),
            both(f'như {key} = "…"', f'{key} = "…"'),
        )
    if not value.strip():
        raise BadCell(both("để trống", "This must not be empty."))
    return reader(value.strip(), NOTHING_ANSWERED)


def _lines_of(text: str, entries: Mapping[str, Any]) -> dict[str, int]:
    """Return the line number of each key."""
    lines: dict[str, int] = {}
    for number, line in enumerate(text.split("\n"), start=1):
        key = re.match(r"\s*\[*\s*[\"']?([\w-]+)", line)
        if key and key[1] in entries:
            lines.setdefault(key[1], number)
    return lines
