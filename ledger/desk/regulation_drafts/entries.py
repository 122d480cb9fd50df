"""Convert each field of the regulation form between typed text and its value in the file.

An entry (`RuleEntry`) describes one field. A row is a table of the regulation's TOML file,
and a place is a dotted path in it, such as `at_most.share`.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from itertools import pairwise
from typing import Any, Literal

from ledger.kernel import patterns as re
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import TYPED_DAY, text, typed_points, viet_day, with_decimal_point

Table = dict[str, Any]
Path = tuple[str | int, ...]
Kind = Literal[
    "line", "area", "lines", "points", "minus", "count", "day", "day_of_year", "fraction",
    "check", "select", "checks", "ordered", "units", "unit_list", "share",
]  # fmt: skip
NOBODY = "không"
"""What is typed for an empty list of units: a test case expects that none gets the award."""

_PAIR = re.compile(r"(\d{1,3})[/.-](\d{1,3})")
_UNIT = re.compile(r"(.+?)[\s:]+([\d.,]+)")


@dataclass(frozen=True)
class RuleEntry:
    """One field of the form, and where its value is in a row of the file.

    Attributes:
        at: Its place. The kinds with two numbers have two: `"day month"` stores «20/12».
        kind: How it is typed. "line" and "area" are text, "minus" is points stored as negative,
            "share" is a whole number or «2/3», and "units" has a unit and its points on each line.
        seldom: Whether it is rarely needed.
        choices: Names by code, or the name of a list that the draft makes (`Draft.choices`).
        means: Maps typed text to the file's value, where they differ; None writes nothing. A
            checkbox sends "1" or "", so `{"1": None, "": False}` is a rule that is on by default.
        beside: The place of another value, without which this one is not written.
    """

    at: str
    label: str
    kind: Kind = "line"
    hint: str = ""
    required: bool = False
    seldom: bool = False
    choices: Mapping[str, str] | str = ""
    means: Mapping[str, Any] = field(default_factory=dict)
    blank: str = "Không nêu"
    """The label of the empty choice."""
    beside: str = ""
    called: str = ""
    """Its name in the form, where that is not its place."""
    key: str = ""
    """A key that is appended to the place without being split at dots, such as an award's code."""

    @property
    def name(self) -> str:
        """Return its name within a row of the form."""
        return self.called or self.at.replace(" ", "-")

    @property
    def paths(self) -> list[Path]:
        """Return its places in a row of the file."""
        return [(*path_of(place), *filter(None, [self.key])) for place in self.at.split()]

    def pop_texts(self, row: Table) -> list[str]:
        """Remove this field's value from a row of the file, and return it as the form's texts."""
        value, *others = (value_at(row, path) for path in self.paths)
        if self.kind == "check":
            return ["1"] if self._pop_tick(row, value) else []
        if value is None:
            return []
        if self.kind == "units":  # what else the row says of each unit stays there
            lines = (f"{unit['code']}: {_comma(unit.get('points', 0))}" for unit in value)
            return ["\n".join(lines)]
        for path in self.paths:
            _remove(row, path)
        if self.kind in {"checks", "ordered"}:
            return [*value]
        return [self._format_value(value, others)]

    def _pop_tick(self, row: Table, value: object) -> bool:
        """Return whether a checkbox is ticked; remove its value if the box can express it."""
        value_if_ticked = self.means.get("1", True)
        if isinstance(value, bool) or value == value_if_ticked:
            _remove(row, self.paths[0])
        is_on_by_default = value_if_ticked is None
        return value == value_if_ticked or (value is True and is_on_by_default)

    def _format_value(self, value: Any, others: Sequence[object]) -> str:  # noqa: ANN401 — any of a file
        match self.kind:
            case "lines":
                return "\n".join(value)
            case "unit_list":
                return ", ".join(value) or NOBODY
            case "points" | "minus":
                return _comma(value).lstrip("-")
            case "day" if isinstance(value, date):
                return viet_day(value)
        typed_texts = (typed_text for typed_text, in_file in self.means.items() if in_file == value)
        return next(typed_texts, "/".join(map(str, [value, *others])))  # a pair is «20/12»

    def put_into(self, row: Table, texts: Sequence[str]) -> None:
        """Parse typed text into a row of the file. Raises Invalid if missing or unreadable."""
        texts = [line.strip() for line in texts if line.strip()]
        if self.beside and value_at(row, path_of(self.beside)) is None:
            return
        if self.kind == "check":
            values = [self.means.get("1", True) if texts else self.means.get("")]
        elif texts:
            values = self._read(texts, row)
        elif self.required:
            raise Invalid("chưa chọn" if self.choices else "còn để trống")
        else:
            return
        for path, value in zip(self.paths, values, strict=True):
            if value is not None:
                put_at(row, path, value)

    def _read(self, texts: Sequence[str], row: Table) -> list[Any]:
        """Parse what was typed into one value for each of `paths`."""
        answer = texts[-1]
        if self.kind in {"day_of_year", "fraction"}:
            return self._read_pair(answer)
        if self.kind in {"points", "minus", "count", "share"}:
            return [self._read_number(answer)]
        if self.kind in {"checks", "ordered"}:  # several choices, without repeats
            return [[*dict.fromkeys(texts)]]
        return [self._read_text(answer, row)]

    def _read_pair(self, answer: str) -> list[int]:
        """Parse a fraction (phân số) or a day and month (ngày/tháng)."""
        if not (pair := _PAIR.fullmatch(answer.replace(" ", ""))):
            expected = "phân số, như 2/3" if self.kind == "fraction" else "ngày/tháng, như 20/12"
            raise Invalid(f"«{answer[:40]}» không phải là {expected}")
        return [int(number) for number in pair.groups()]

    def _read_number(self, answer: str) -> Decimal | int | str:
        """Parse a number; only a field for a percentage accepts a trailing «%»."""
        number = answer.replace(" ", "")
        if number.endswith("%") and not self.at.endswith("_percent"):
            raise Invalid(f"ô này không ghi theo phần trăm, mà «{answer[:40]}» có dấu %")
        number = number.removesuffix("%")
        if self.kind == "points":
            return _points(number)
        if self.kind == "minus":  # negative, whether or not the sign was typed
            return -_points(number.lstrip("-−"), with_decimal_point)
        if self.kind == "share" and "/" in number:  # the file keeps «2/3» as text
            return number
        if not re.fullmatch(r"[0-9]{1,6}", number):
            raise Invalid(f"«{answer[:40]}» không phải là số nguyên, như 3")  # not a whole number
        return int(number)

    def _read_text(self, answer: str, row: Table) -> object:  # noqa: PLR0911
        match self.kind:
            case "select":
                return self.means.get(answer, answer)
            case "area":
                return "\n".join(_lines(answer))
            case "lines":
                return [*_lines(answer)]
            case "day":
                return _day(answer.replace(" ", ""))
            case "units":
                return [*_units(answer, before=value_at(row, self.paths[0]) or ())]
            case "unit_list":
                names = [] if answer.lower() == NOBODY else re.split("[,;]", answer)
                return [text(name) for name in names if name.strip()]
        return text(answer)


def _lines(answer: str) -> Iterator[str]:
    return (text(line) for line in answer.splitlines() if line.strip())


def _comma(number: object) -> str:
    return str(number).removesuffix(".00").replace(".", ",")


def _points(answer: str, normalize: Callable[[str], str] = typed_points) -> Decimal:
    plain = normalize(answer)
    if not re.fullmatch(r"[0-9]{1,6}(\.[0-9]{1,2})?", plain):
        raise Invalid(f"«{answer[:40]}» không phải là số viết như 1000 hoặc 92,5 (đến hai số lẻ)")
    return Decimal(plain).quantize(Decimal("0.01"))


def _day(answer: str) -> date:
    match = TYPED_DAY.fullmatch(answer)
    if match is None:
        raise Invalid(f"«{answer[:40]}» không phải là ngày/tháng/năm, như 05/01/2026")
    try:
        return date(*map(int, reversed(match.groups())))
    except ValueError:
        raise Invalid(f"lịch không có ngày {answer}") from None


def _units(answer: str, before: Sequence[Table]) -> Iterator[Table]:
    """Parse lines like «A: 96,5» into units with points, keeping their other keys from `before`."""
    by_code = {unit.get("code"): unit for unit in before}
    for line in _lines(answer):
        if not (match := _UNIT.fullmatch(line)):
            raise Invalid(f"dòng «{line[:40]}» cần có tên đơn vị và điểm, như A: 96,5")
        code, points = match.groups()
        yield {**by_code.get(code, {}), "code": code, "points": _points(points)}


def path_of(dotted_path: str) -> Path:
    """Return the steps of a place.

    >>> path_of("facts.disciplines.0.form")
    ('facts', 'disciplines', 0, 'form')
    """
    return tuple(int(step) if step.isdecimal() else step for step in dotted_path.split("."))


def value_at(row: Any, path: Path) -> Any:  # noqa: ANN401 — any value of a file
    """Return what stands at a place; None if nothing does."""
    for step in path:
        try:
            row = row[step]
        except LookupError, TypeError:
            return None
    return row


def put_at(row: Any, path: Path, value: object) -> None:  # noqa: ANN401 — a table or a list
    """Write a value at a place, and make the tables and lists on the way."""
    for step, following in pairwise(path):
        if value_at(row, (step,)) is None:
            row[step] = [{}] if isinstance(following, int) else {}
        row = row[step]
    row[path[-1]] = value


def _remove(row: Table, path: Path) -> None:
    if isinstance(table := value_at(row, path[:-1]), dict):
        table.pop(path[-1], None)
