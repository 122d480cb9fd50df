"""Read TOML statement by statement, for what `tomllib` does not give: lines, and every fault.

A statement is a table's heading or a key with its value. One that cannot be read is reported and
left out, so that the rest of the file is still checked.
"""

import tomllib
import unicodedata
from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import suppress
from typing import Any, NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.refusals import Path
from ledger.regulation_files.faults import (
    FaultList,
    TooManyFaultsError,
    closest_spelling,
    quote_value,
)

_PART = r"""(?:[\w-]{1,64}|"[^"\\\n]{1,64}"|'[^'\n]{1,64}')"""
_NAME = rf"{_PART}(?:[ \t]*\.[ \t]*{_PART}){{0,3}}"
_KEY = re.compile(rf"[ \t]*({_NAME})[ \t]*=[ \t]*")
_HEADING = re.compile(rf"[ \t]*(\[\[?)[ \t]*({_NAME})")
_FILLED_LINE = re.compile(r"^[ \t]*+[^\s#].*", re.MULTILINE)
_NEXT_STATEMENT = re.compile(rf"^(?:{_KEY.pattern}|{_HEADING.pattern}[ \t]*\])", re.MULTILINE)
# Strings and comments, in which brackets and dots are not syntax.
_NO_STRUCTURE = re.compile(r""""(?:[^"\\\n]++|\\.)*+"?|'[^'\n]*+'?|#.*""")
_DEEPEST = 40
"""The most dots in the keys of one value: `tomllib` needs quadratic time for a dotted key."""
_DOTTED = re.compile(rf"(?:\.[^.,=]*+){{{_DEEPEST}}}")
_UNREADABLE = (ValueError, RecursionError)
_MOST_VALUES = 30_000
"""Bounds the time of the check. It is enough for 2,000 clauses and 500 worked cases."""


class _Statement(NamedTuple):
    """A heading or a key with its value, and the line at which it begins."""

    line: int
    text: str


class ParsedToml(NamedTuple):
    """The tables of a file, and the line of each heading and key."""

    tables: dict[str, Any]
    lines: dict[Path, int]

    def line_of(self, path: Path) -> int:
        """Return the line of a place, or else of the nearest one that contains it; 0 if none."""
        outward = (path[:n] for n in range(len(path), 0, -1))
        return next((self.lines[place] for place in outward if place in self.lines), 0)


def parse_toml(text: str, lists: Collection[str], faults: FaultList) -> ParsedToml:
    """Return what can be read of a text. `lists` names the arrays of tables (`[[name]]`)."""
    reader, values = _Reader(lists, faults), 0
    text = unicodedata.normalize("NFC", text)
    for line, statement in _statements(text):
        in_brackets = statement.partition("=")[2].lstrip().startswith(("[", "{"))
        values += 1 + statement.count(",") if in_brackets else 1
        if values > _MOST_VALUES:
            faults.add(
                "tệp có quá nhiều mục; hãy bớt điều khoản hoặc trường hợp tính thử", line=line
            )
            raise TooManyFaultsError
        if heading := _HEADING.match(statement):
            reader.add_heading(heading, line)
        elif key := _KEY.match(statement):
            reader.add_pair(key, line)
        else:
            says = (
                "không đọc được; mỗi dòng là «tên = giá trị», tên bảng trong ngoặc vuông, "
                "hoặc ghi chú mở đầu bằng dấu #"
            )
            faults.add(says, line=line)
    if not faults.faults:
        try:
            return ParsedToml(tomllib.loads(text), reader.lines)
        except _UNREADABLE as error:
            line_match = re.search(r"line (\d+)", str(error))
            says = "dòng này có ký tự lạ, hoặc ghi lại điều đã ghi ở trên; hãy xóa hoặc gõ lại"
            faults.add(says, line=int(line_match[1]) if line_match else text.count("\n") + 1)
    return ParsedToml(reader.tables, reader.lines)


class _Reader:
    """Builds the tables of a file from those of its statements that can be read."""

    def __init__(self, lists: Collection[str], faults: FaultList) -> None:
        self.tables: dict[str, Any] = {}
        self.lines: dict[Path, int] = {}
        self._lists, self._faults = lists, faults
        self._rows: Counter[str] = Counter()
        self._place: Path = ()
        self._table = self.tables

    def add_heading(self, heading: re.Match[str], line: int) -> None:
        """Begin a table or a row, also if its brackets are wrong."""
        name, *inner = _parts(heading[2])
        original_name = name
        if heading[1] == "[[" and name not in self._lists:
            name = closest_spelling(name, self._lists) or name  # so that its rows are checked too
        is_list = name in self._lists and not inner
        if is_list:
            self._rows[name] += 1
        row = (max(self._rows[name] - 1, 0),) if name in self._lists else ()
        self._place = place = (name, *row, *inner)
        if name != original_name:
            self._faults.add(
                f"không có bảng {quote_value(original_name)}; có phải là [[{name}]]?", line=line
            )
        elif _try_parse(heading.string) is None or (heading[1] == "[[") != is_list:
            right = f"[[{name}]]" if is_list else f"[{heading[2]}]"
            self._faults.add(f"tên bảng phải viết là {right}, riêng một dòng", line=line)
        elif place in self.lines:
            self._faults.add(f"bảng này đã có ở dòng {self.lines[place]}; chỉ giữ một", line=line)
        self._table = {} if place in self.lines else _open_table(self.tables, place)
        self.lines.setdefault(place, line)
        self.lines.setdefault((name,), line)

    def add_pair(self, key: re.Match[str], line: int) -> None:
        """Add a key and its value to the present table."""
        *outer, last = _parts(key[1])
        path = (*self._place, *outer, last)
        if path in self.lines:
            says = (
                f"{quote_value(key[1])} đã ghi ở dòng {self.lines[path]}; chỉ giữ một, "
                "hoặc thêm dòng tên bảng nếu đây là một mục mới"
            )
            self._faults.add(says, line=line)
        elif (parsed_pair := _try_parse(key.string)) is None:
            self._faults.add(_advice(key[1], key.string[key.end() :]), *path, line=line)
        else:
            value = _open_table(parsed_pair, (*outer,)).get(last)
            _open_table(self._table, (*outer,))[last] = value
        self.lines.setdefault(path, line)


def _statements(text: str) -> Iterator[_Statement]:
    """Yield the statements. A triple-quoted string or an unclosed list spans several lines."""
    line, counted_to, end = 1, 0, 0
    while line_match := _FILLED_LINE.search(text, end):
        start, end = line_match.span()
        key = _KEY.match(line_match[0])
        value = line_match[0][key.end() :] if key else ""
        if value.startswith(('"""', "'''")):
            closing_quote = text.find(value[:3], end - len(value) + 3)
            while value[0] == '"' and _is_escaped(text, closing_quote):
                closing_quote = text.find(value[:3], closing_quote + 1)
            if closing_quote >= 0:
                end = max(end, _line_end(text, closing_quote))
        elif "[" in value and _is_open(value):
            following = _NEXT_STATEMENT.search(text, end)
            end = following.start() - 1 if following else len(text)
        line += text.count("\n", counted_to, start)
        counted_to = start
        yield _Statement(line, text[start:end].rstrip("\r"))


def _is_escaped(text: str, offset: int) -> bool:
    before = text[max(offset - 64, 0) : max(offset, 0)]
    return (len(before) - len(before.rstrip("\\"))) % 2 == 1


def _line_end(text: str, offset: int) -> int:
    end = text.find("\n", offset)
    return len(text) if end < 0 else end


def _is_open(value: str) -> bool:
    bare = _NO_STRUCTURE.sub("", value)
    return bare.count("[") > bare.count("]")


def _parts(name: str) -> list[str]:
    return [part.strip("\"'") for part in re.findall(_PART, name)]


def _try_parse(statement: str) -> dict[str, Any] | None:
    many_dots = statement.count(".") >= _DEEPEST and "{" in statement
    if many_dots and _DOTTED.search(_NO_STRUCTURE.sub("", statement)):
        return None
    with suppress(*_UNREADABLE):
        return tomllib.loads(statement)
    return None


def _open_table(tables: dict[str, Any], place: Path) -> dict[str, Any]:
    """Return the table at a path, creating it if needed; a throwaway one if the path is taken."""
    table: Any = tables
    for step, following in zip(place, (*place[1:], None), strict=False):
        kind = list if isinstance(following, int) else dict
        if isinstance(step, int):
            table += [{} for _ in range(step + 1 - len(table))]
        else:
            table.setdefault(step, kind())
        table = table[step]
        if not isinstance(table, kind):
            return {}
    return table  # type: ignore[no-any-return]


_ADVICE = (
    (r"$|#", "chưa ghi giá trị sau dấu bằng; nếu không dùng thì xóa cả dòng"),
    (r"-?[\d.]+,\d+\s*(#|$)", 'số lẻ viết trong dấu nháy, với dấu chấm thập phân, như "92.50"'),
    (r"\d+\s*%", "chỉ ghi con số, không ghi dấu %"),
    (r"\d\d?[/.-]\d\d?[/.-]\d{4}", "ngày viết theo thứ tự năm-tháng-ngày, như 2026-01-31"),
    (r"\d{4}-\d\d?-\d\d?", "không có ngày này; ngày viết là năm-tháng-ngày, như 2026-02-28"),
    (r"0\d+\s*(#|$)", "số không viết số 0 ở đầu: 2, không phải 02"),
    (r"(?i:true|false|có|không|đúng|sai)\s*(#|$)", "viết true (có) hoặc false (không), chữ thường"),
    (r"[^\"]*[“”‘’]|\"[^\"]*[“”][^\"]*$", 'thay dấu nháy cong của Word bằng dấu nháy thẳng "'),
    (r"\[", 'danh sách viết như ["A", "B"]: đủ dấu nháy, dấu phẩy và ngoặc đóng'),
    (r"\{", 'viết trên một dòng, như { a = "1.50", b = 2 }: đủ dấu nháy, dấu phẩy và ngoặc đóng'),
    (r'"[^"]*$|"""', 'thiếu dấu nháy đóng; chữ dài nhiều dòng thì đặt giữa hai dấu """'),
    (r'"', "trong chữ có dấu nháy hoặc dấu \\; hãy dùng « » thay dấu nháy, và viết \\\\ thay \\"),
)  # fmt: skip


def _advice(key: str, value: str) -> str:
    """Return how to mend a key or a value that cannot be read."""
    if not key.isascii():
        return f"tên {quote_value(key)} phải viết không dấu, đúng như trong tệp mẫu"
    advice = (says for begins, says in _ADVICE if re.match(begins, value.strip()))
    return next(advice, 'chữ phải đặt trong dấu nháy, như "Giấy khen"')
