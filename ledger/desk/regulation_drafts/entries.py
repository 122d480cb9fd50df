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
from ledger.kernel.values import TYPED_DAY, text, typed_points, viet_day, with_point

Table = dict[str, Any]
Path = tuple[str | int, ...]
Kind = Literal[
    "line", "area", "lines", "points", "minus", "count", "day", "day_of_year", "fraction",
    "check", "select", "checks", "ordered", "units", "unit_list", "share",
]  # fmt: skip
NOBODY = "không"
"""Is typed where a case expects that no unit gets an award."""

_PAIR = re.compile(r"(\d{1,3})[/.-](\d{1,3})")
_UNIT = re.compile(r"(.+?)[\s:]+([\d.,]+)")


@dataclass(frozen=True)
class RuleEntry:
    """A field. `at` is its place in a row of the file, with dots; two numbers have two places.

    `choices` are names by code, or the name of a list that the draft makes (`Draft.choices`).
    `means` gives what the file has for what is typed, where that differs; None leaves it out.
    `beside` is the place of a value without which this one is not written.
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
    """What choosing nothing is called."""
    beside: str = ""
    called: str = ""
    """Its name in the form, where that is not its place."""
    key: str = ""
    """A last step of its place, which may have dots of its own."""

    @property
    def name(self) -> str:
        """Return its name within a row of the form."""
        return self.called or self.at.replace(" ", "-")

    @property
    def paths(self) -> list[Path]:
        """Return its places in a row of the file."""
        return [(*path_of(place), *filter(None, [self.key])) for place in self.at.split()]

    def taken_from(self, row: Table) -> list[str]:
        """Return what a row of the file has here as it is typed, and remove that from the row."""
        value, *others = (value_at(row, path) for path in self.paths)
        if self.kind == "check":
            tick_value = self.means.get("1", True)
            if isinstance(value, bool) or value == tick_value:
                _remove(row, self.paths[0])
            return ["1"] if value == tick_value or (value is True and tick_value is None) else []
        if value is None:
            return []
        if self.kind == "units":  # what else the row says of each unit stays there
            return ["\n".join(f"{u['code']}: {_comma(u.get('points', 0))}" for u in value)]
        for path in self.paths:
            _remove(row, path)
        if self.kind in {"checks", "ordered"}:
            return [*value]
        return [self._format_value(value, others)]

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
        codes = (code for code, meaning in self.means.items() if meaning == value)
        return next(codes, "/".join(map(str, [value, *others])))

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

    def _read(self, texts: Sequence[str], row: Table) -> list[Any]:  # noqa: C901, PLR0911, PLR0912
        answer = texts[-1]
        compact = answer.replace(" ", "")
        if self.kind in {"points", "minus", "count", "share"} and compact.endswith("%"):
            if not self.at.endswith("_percent"):
                raise Invalid(f"ô này không ghi theo phần trăm, mà «{answer[:40]}» có dấu %")
            compact = compact.removesuffix("%")
        match self.kind:
            case "checks" | "ordered":
                return [[*dict.fromkeys(texts)]]
            case "select":
                return [self.means.get(answer, answer)]
            case "area":
                return ["\n".join(_lines(answer))]
            case "lines":
                return [[*_lines(answer)]]
            case "points":
                return [_points(compact)]
            case "minus":
                return [-_points(compact.lstrip("-−"), with_point)]
            case "share" if "/" in compact:
                return [compact]
            case "count" | "share":
                if not re.fullmatch(r"[0-9]{1,6}", compact):
                    raise Invalid(f"«{answer[:40]}» không phải là số nguyên, như 3")
                return [int(compact)]
            case "day":
                return [_day(compact)]
            case "day_of_year" | "fraction":
                if not (pair := _PAIR.fullmatch(compact)):
                    like = (
                        "phân số, như 2/3" if self.kind == "fraction" else "ngày/tháng, như 20/12"
                    )
                    raise Invalid(f"«{answer[:40]}» không phải là {like}")
                return [int(number) for number in pair.groups()]
            case "units":
                return [[*_units(answer, value_at(row, self.paths[0]) or ())]]
            case "unit_list":
                names = [] if answer.lower() == NOBODY else re.split("[,;]", answer)
                return [[text(name) for name in names if name.strip()]]
        return [text(answer)]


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
    by_code = {unit.get("code"): unit for unit in before}
    for line in _lines(answer):
        if not (unit := _UNIT.fullmatch(line)):
            raise Invalid(f"dòng «{line[:40]}» cần có tên đơn vị và điểm, như A: 96,5")
        yield {**by_code.get(unit[1], {}), "code": unit[1], "points": _points(unit[2])}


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
