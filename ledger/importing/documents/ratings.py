"""Fill in the ratings of party organisations (xếp loại tổ chức đảng) from the office's list.

Many lists have a column for each level, with a mark in one of them; others have each level as a
heading above its organisations. Some have two blocks of columns,
the organisation's own rating and the superior's: a person then says which is to be recorded.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import Filled
from ledger.importing.documents.filled_form import KINDS, FileDifference, FileKind, FilledForm
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.resent import ratings as resent
from ledger.importing.documents.stated_days import ask_as_of
from ledger.kernel import patterns as re
from ledger.rulebook.regulation import PARTY_LEVELS, PartyLevel
from ledger.tables import Column
from ledger.tables.candidates import NO, at_header, choose, column_of
from ledger.tables.cells import a_text, words
from ledger.tables.files.sheets import Cell, letters
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header, is_total, plain
from ledger.tables.outsiders import OUTSIDE, listed_unit
from ledger.tables.scores.printed_sums import DIFFERS, figure, on_line
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import unit_named, without_own_place

ACT, OF_UNITS = "party-rating.record-all", "party-rating.record-units"
_SHORT = {
    "EXCELLENT": ("HTXSNV",),
    "GOOD": ("HTTNV",),
    "COMPLETED": ("HTNV",),
    "NOT_COMPLETED": ("KHTNV", "Không HTNV"),
}
COLUMNS = (
    Column(
        "organisation", a_text,
        headings=(
            "Tổ chức đảng", "Tên tổ chức đảng", "Tổ chức cơ sở đảng", "Tên tổ chức cơ sở đảng",
            "Đảng bộ, chi bộ", "Tên đảng bộ, chi bộ", "Tên đơn vị", "Đơn vị",
            "Tên chi bộ", "Chi bộ", "Tên đảng bộ", "Đảng bộ", "Chi bộ, đảng bộ",
            "Tên chi bộ, đảng bộ",
        ),
    ),
    Column(
        "level", a_text, optional=True,
        headings=("Xếp loại", "Mức xếp loại", "Kết quả xếp loại", "Đánh giá, xếp loại", "Kết quả"),
    ),
    *(
        Column(level, a_text, optional=True, headings=(name, *_SHORT[level]))
        for level, name in PARTY_LEVELS.items()
    ),
)  # fmt: skip
_BY_WORDS: dict[str, PartyLevel] = {
    plain(says).replace(" ", ""): level
    for level, name in PARTY_LEVELS.items()
    for says in (name, name.removesuffix(" nhiệm vụ"), level, *_SHORT[level])
}
_MARK = re.compile(r"[^2-9]|có|true|x+")
_NO_MARKS = frozenset({"", "☐", "false"})
_OWN = re.compile(r"\btu (?:xep|danh gia|nhan|cham)\b|\bde nghi\b")
_OF_UNIT = re.compile(r"^(?:đảng bộ|chi bộ|đảng ủy|tổ chức đảng)(?: cơ sở)?\s+", re.IGNORECASE)
_KINDS = {"chi bo": "Chi bộ", "dang bo": "Đảng bộ"}
_AROUND_LEVEL = re.compile(
    r"^(?:(?:[ivx]+|[a-e]|\d+|cac|chi bo|dang bo|to chuc|co so|dang|duoc|xep loai|muc) )*"
    r"|(?: gom| co)? \d+\b.*"
)
_SECTION = re.compile(r"(?:[IVX]+|[A-E])(?:[.)]|$)")
_ABOUT_RATING = re.compile(r"\b(?:xep loai|danh gia|hoan thanh|moi thanh lap)\b")

_UNKNOWN = "không rõ là tổ chức đảng nào trong sổ"
_NAMED = 10
"""How many of the organisations that a file lacks are named."""


def fill(
    table: TableReading,
    choices: Choices,
    typed: Typed,
    *,
    by: str = "organisation",
    plan: FilePlan | None = None,
) -> FilledForm:
    """Return the form of many ratings with the levels in a file; its rows are `by` unit or not."""
    table.parts = tuple(filter(None, [_with_one_block(table, part) for part in table.parts]))
    table.name_ignored()
    known = choices.names(by)
    levels, new_names = _read(table, choices, by)
    listed, filled = {*levels}, Filled(typed)
    of = {
        code: choices.organisation_of.get(code, f"/{code}") if by == "unit" else code
        for code in levels
    }
    same = 0
    if plan:
        rated = {of[code]: level for code, level in levels.items()}
        named = {of[code]: known[code] for code in levels} | choices.names("organisation")
        taken = resent.compare(plan, rated, named, is_whole=not table.faults)
        same = sum((of[code],) in plan.same for code in levels if of[code] not in taken)
        plan.notes += (
            f"{known[code]} nay được xếp loại «{PARTY_LEVELS[held.level]}», theo văn bản sau"
            for code, level in levels.items()
            if (of[code],) in plan.same
            and (held := choices.ratings.get(of[code]))
            and held.level != level
        )
        levels = {code: level for code, level in levels.items() if of[code] in taken}
    rows = {filled.value(f"ratings.{n}.{by}"): n for n in filled.rows("ratings")}
    new = {f"ratings.{rows[code]}.level": level for code, level in levels.items() if code in rows}
    founded = {
        f"ratings.{rows[u]}.organisation_name": n
        for u in levels
        if (n := new_names.get(u)) and u in rows
    }
    form = FilledForm(with_values(typed, new | founded))
    form.read.append(f"{len(listed)} tổ chức đảng, {len(new)} chưa có xếp loại chính thức trong sổ")
    if by == "unit" and levels.keys() - choices.organisation_of.keys():
        form.asks = ["covered_from"]
    ask_as_of(form, table)
    for code, level in levels.items():
        if code in rows:
            continue
        now = choices.ratings[of[code]].level
        same += now == level
        if now != level:
            differs = FileDifference(known[code], PARTY_LEVELS[now], PARTY_LEVELS[level])
            if not (
                plan and resent.revises(plan, partial(form.ask, table), of[code], level, differs)
            ):
                given = {"organisation": of[code], "level": level}
                form.sent.append(differs._replace(act=resent.REVISE, given=given))
    if same:
        form.read.append(f"{same} tổ chức đảng sổ đã có đúng mức này, không ghi lại")
    if left := [known[code] for code in rows if code and code not in {*listed, *new_names}]:
        more = f" và {len(left) - _NAMED} tổ chức đảng khác" if len(left) > _NAMED else ""
        form.read.append(f"lần này không ghi xếp loại của {', '.join(left[:_NAMED])}{more}")
    form.is_empty = not new
    form.is_known = bool(listed) and not new and not table.faults
    return form


def _with_one_block(table: TableReading, part: SheetLayout) -> SheetLayout | None:
    """Return a table with only the columns of the rating that counts; None while that is asked."""
    header, blocks = part.header, {letters(min(b.values())): b for b in _blocks(part)}
    candidates = {key: _label(part, block) for key, block in blocks.items()}
    chosen = next(iter(blocks), None)
    if chosen is None:
        return part
    at = blocks[chosen].get("level")
    is_known = at is None or at in _stated(header)
    if len(blocks) > 1 or not is_known or _OWN.search(plain(candidates[chosen])):
        says = f"có {len(blocks)} kết quả xếp loại"
        says = says if len(blocks) > 1 else "không rõ có phải kết quả xếp loại chính thức"
        fault = at_header(table, part.sheet, header, min(blocks[chosen].values()), says)
        candidates[NO] = "không ghi bảng này"
        chosen = choose(table, fault, "Kết quả xếp loại nào cần ghi vào sổ?", candidates)
    if chosen not in blocks:
        return None
    places = {"organisation": header.places["organisation"], **blocks[chosen]}
    declined = frozenset(at for block in blocks.values() for at in block.values())
    return part.with_header(header._replace(places=places, declined=declined))


def _blocks(part: SheetLayout) -> Iterator[dict[str, int]]:
    """Yield the places of each rating: columns of marks side by side, or a column of levels."""
    header, marks = part.header, dict[str, int]()
    stated = _stated(header)
    names = column_of(part.sheet, header, header.places["organisation"])
    for at, heading in enumerate(header.headings):
        beside = zip(names, column_of(part.sheet, header, at), strict=True)
        level, cells = _named(heading), [cell for name, cell in beside if name not in {"", cell}]
        above = header.blocks.get(at)
        if marks and (not level or level in marks or above != header.blocks.get(at - 1)):
            yield marks
            marks = {}
        if level:
            marks[level] = at
        elif heading != IGNORED and (any(map(_named, cells)) or (at in stated and any(cells))):
            yield {"level": at}
    if marks:
        yield marks


def _stated(header: Header) -> tuple[int | None, ...]:
    """Return the columns whose headings say that they have levels in words."""
    return header.rivals.get("level", (header.places.get("level"),))


def _label(part: SheetLayout, block: Mapping[str, int]) -> str:
    """Return what the file calls a block, with its columns."""
    first = min(block.values())
    last = max(block.values())
    above = " ".join(part.header.blocks.get(first, "").split())
    if "level" in block:
        return part.header.label(first) + (f" dưới «{above}»" if above else "")
    return f"cột {letters(first)}–{letters(last)}" + (f" «{above}»" if above else "")


def _read(
    table: TableReading, choices: Choices, by: str
) -> tuple[dict[str, PartyLevel], dict[str, str]]:
    """Return the level of each organisation or unit in a file; other rows are checks, or left out.

    In a list `by` unit, an organisation's name stands for the units that it covers. The second
    result has the file's names of the organisations that the ledger lacks, by unit.
    """
    names = choices.names(by)
    bodies = choices.names("body").values()
    levels: dict[str, PartyLevel] = {}
    new_names: dict[str, str] = {}
    unclear: set[str] = set()
    for part in table.parts:
        totals, counted = [], Counter[str]()
        for row in _under_headings(table, part):
            name = without_own_place(row.text("organisation"), names, bodies)
            code = unit_named(name, names, whole=True)
            others: list[str] = []
            if by == "unit" and not code:
                covered = _covered(name, choices)
                name = _OF_UNIT.sub("", name)
                code = covered[0] if covered else unit_named(name, names, whole=True)
                others = covered[1:]
            filled = [c for c in ("level", *PARTY_LEVELS) if row.said(c).lower() not in _NO_MARKS]
            if not (code or row.ruled) and any(map(is_total, row.cells)):
                row.took("total")
                totals.append(row)
            elif not filled or (
                not (code or row.ruled) and not any(_level(row, c) for c in filled)
            ):
                table.leave_out(row, "không ghi mức xếp loại")
            elif not (code := code or _listed_as(row, name, names)):
                continue
            elif code in levels:
                table.fault(row, "organisation", "ghi hai lần")
                is_same = {_level(row, column) for column in filled} == {levels[code]}
                unclear.update(() if is_same else (code, *others))
            elif level := _only_level(row, filled):
                levels = dict.fromkeys(others, level) | levels | {code: level}
                counted[level] += 1
                is_new = by == "unit" and code not in choices.organisation_of
                new_names[code] = _name(row) if is_new else ""
                row.records("organisation", "; ".join(names[one] for one in (code, *others)))
                row.records(filled[0], PARTY_LEVELS[level])
        for row in totals:
            _compare(row, counted)
    table.remarks += [f"chưa ghi {names[c]}: có hai mức khác nhau" for c in levels if c in unclear]
    return {code: level for code, level in levels.items() if code not in unclear}, new_names


def _listed_as(row: RowReading, name: str, names: Mapping[str, str]) -> str | None:
    """Return the code that a person gave to an unknown name, if any."""
    at = row.at("organisation", _UNKNOWN)
    if (code := listed_unit(row.table, at, name, names, row.text("organisation"))) == "":
        row.took("out", OUTSIDE)
    return code


def _under_headings(table: TableReading, part: SheetLayout) -> Iterator[RowReading]:
    """Yield a table's rows. Without a column of levels, each has that of the heading above it.

    Another heading, such as «III. Không xếp loại», ends the group.
    """
    has_column, level = bool(part.places.keys() & {"level", *PARTY_LEVELS}), None
    for row in table.rows(part):
        named = None if has_column else level_heading(row.cells)
        if named or (level and not row.ruled and _is_heading(row)):
            level = named
            row.took("group")
        elif level and row.text("organisation"):
            yield row._replace(part=replace(part, stated={"level": PARTY_LEVELS[level]}))
        else:
            yield row


def _is_heading(row: RowReading) -> bool:
    name = row.text("organisation")
    first = words(row.cells[0])
    if not name or (name == first and row.part.places["organisation"]):
        return not first.isdecimal()  # text alone, or merged across the columns
    return bool(_SECTION.match(first) or _ABOUT_RATING.search(plain(name)))


def level_heading(cells: Sequence[Cell]) -> PartyLevel | None:
    """Return the level that a row names as the heading of a group.

    >>> level_heading(["II. Các chi bộ hoàn thành tốt nhiệm vụ (12 chi bộ)"])
    'GOOD'
    """
    return _named(_AROUND_LEVEL.sub("", plain(_line(cells))))


def _line(cells: Sequence[Cell]) -> str:
    return " ".join(dict.fromkeys(map(words, cells)))


def _name(row: RowReading) -> str:
    """Return what a row calls its party organisation; empty if it only names a unit.

    Under a heading such as «Tên chi bộ», a row need not repeat what kind it is.
    """
    header, name = row.part.header, " ".join(row.text("organisation").split())
    if _OF_UNIT.match(name):
        return name
    kind = _KINDS.get(plain(header.headings[header.places["organisation"]]).removeprefix("ten "))
    return f"{kind} {name}" if kind else ""


def _covered(name: str, choices: Choices) -> list[str]:
    """Return the units of the party organisation that has a name, if one has."""
    organisation = unit_named(name, choices.names("organisation"), whole=True)
    units = choices.names("unit") if organisation else {}
    return [unit for unit in units if choices.organisation_of.get(unit) == organisation]


def _only_level(row: RowReading, filled: Sequence[str]) -> PartyLevel | None:
    """Return the level of a row; add an error if it has several, or something else."""
    column, *others = filled
    level = _level(row, column)
    if others:
        row.table.fault(row, others[0], "dòng này đã đánh dấu một mức khác")
    elif level is None:
        accepts = ", ".join(PARTY_LEVELS.values()) if column == "level" else "dấu x"
        row.table.fault(row, column, "không phải mức xếp loại", accepts)
    return None if others else level


def _level(row: RowReading, column: str) -> PartyLevel | None:
    """Return the level that a cell states, in words or by a mark under its name."""
    text = row.text(column)
    if column == "level":
        return _named(text)
    level = _named(column)
    return level if _MARK.fullmatch(text.lower()) or _named(text) == level else None


def _named(text: str) -> PartyLevel | None:
    return _BY_WORDS.get(plain(text).replace(" ", ""))


def _compare(row: RowReading, counted: Mapping[str, int]) -> None:
    """Remark on each printed count of a level that is not that of the rows."""
    printed = {level: figure(row.text(level)) for level in PARTY_LEVELS}
    if not any(printed.values()):
        row.table.leave_out(row, "không ghi mức xếp loại")
    for level, many in printed.items():
        if many is not None and many != counted[level]:
            says = f"«{PARTY_LEVELS[level]}» in {row.text(level)}, {DIFFERS} {counted[level]}"
            row.table.remarks.append(on_line(row.part.sheet.name, row.number, says))


def _listed(kind: str, choices: Choices) -> list[tuple[str]]:
    return [(name,) for name in choices.names(kind).values()]


_HOLDS, _LEVELS = "xếp loại tổ chức đảng", tuple(PARTY_LEVELS.values())
KINDS[ACT] = FileKind(
    ACT,
    _HOLDS,
    COLUMNS,
    fill,
    ("Tổ chức đảng", *_LEVELS),
    partial(_listed, "organisation"),
    is_planned=True,
)
KINDS[OF_UNITS] = FileKind(
    OF_UNITS,
    _HOLDS,
    COLUMNS,
    partial(fill, by="unit"),
    ("Đơn vị", *_LEVELS),
    partial(_listed, "unit"),
    is_planned=True,
)
