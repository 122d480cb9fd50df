"""Prefill the form for ratings of Party organisations (xếp loại tổ chức đảng) from a file.

Each unit is covered by a Party organisation, whose yearly rating (one of four levels) affects the
unit's awards. An office sends these as a table whose rows name organisations or units. It gives the
level in words, by a mark in one of several level columns, or by a heading above a group of rows.
A "block" is the column or columns of one rating. Some lists have two blocks, the self-rating and
the superior's: the user says which to record.

`table` is the file being read, and collects errors and remarks; each of its `parts` is one table.
`choices` holds the names and ratings that the ledger knows. A `plan` compares the file with what
was already recorded from the same document.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormInput
from ledger.importing.documents.filled_form import FILE_KINDS, FileDifference, FileKind, FilledForm
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.resent import ratings as resent
from ledger.importing.documents.stated_days import ask_as_of
from ledger.kernel import patterns as re
from ledger.rulebook.regulation import PARTY_LEVELS, PartyLevel
from ledger.tables import Column
from ledger.tables.cells import a_text, cell_text
from ledger.tables.choice_questions import NO, choose, column_texts, fault_at_heading
from ledger.tables.files.sheets import Cell, column_letters
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header, is_total, normalised_text
from ledger.tables.outsiders import NOT_IN_LEDGER, listed_unit
from ledger.tables.scores.printed_sums import WRONG_SUM_PHRASE, parse_figure, remark_on_line
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import unit_named, without_own_place

ACT, UNIT_RATINGS_ACT = "party-rating.record-all", "party-rating.record-units"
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
_LEVELS_BY_TEXT: dict[str, PartyLevel] = {
    normalised_text(says).replace(" ", ""): level
    for level, name in PARTY_LEVELS.items()
    for says in (name, name.removesuffix(" nhiệm vụ"), level, *_SHORT[level])
}
# A tick in a level's column: "có" (yes), "true", x's, or any one character except 2 to 9.
_MARK = re.compile(r"[^2-9]|có|true|x+")
_NO_MARKS = frozenset({"", "☐", "false"})
_SELF_RATING = re.compile(r"\btu (?:xep|danh gia|nhan|cham)\b|\bde nghi\b")
_PARTY_PREFIX = re.compile(r"^(?:đảng bộ|chi bộ|đảng ủy|tổ chức đảng)(?: cơ sở)?\s+", re.IGNORECASE)
_KINDS = {"chi bo": "Chi bộ", "dang bo": "Đảng bộ"}
# What surrounds the level in a group's heading: numbering and filler words before, a count after.
_AROUND_LEVEL = re.compile(
    r"^(?:(?:[ivx]+|[a-e]|\d+|cac|chi bo|dang bo|to chuc|co so|dang|duoc|xep loai|muc) )*"
    r"|(?: gom| co)? \d+\b.*"
)
_SECTION = re.compile(r"(?:[IVX]+|[A-E])(?:[.)]|$)")
_ABOUT_RATING = re.compile(r"\b(?:xep loai|danh gia|hoan thanh|moi thanh lap)\b")

_UNKNOWN = "không rõ là tổ chức đảng nào trong sổ"
_MAX_NAMED = 10
"""How many of the organisations that a file lacks are named."""


def fill(
    table: TableReading,
    choices: Choices,
    typed_fields: Typed,
    *,
    by: str = "organisation",
    plan: FilePlan | None = None,
) -> FilledForm:
    """Fill the bulk rating form from a file. `by` is what a row names: "organisation" or "unit"."""
    table.parts = tuple(filter(None, [_with_one_block(table, part) for part in table.parts]))
    table.report_ignored()
    names = choices.names(by)
    levels, new_names = _read_levels(table, choices, by)
    file_codes = {*levels}
    form_values = FormInput(typed_fields)
    # A unit whose organisation is not in the ledger yet gets the placeholder "/<unit>".
    party_of = {
        code: choices.organisation_of.get(code, f"/{code}") if by == "unit" else code
        for code in levels
    }
    known_count = 0
    if plan:
        party_levels = {party_of[code]: level for code, level in levels.items()}
        party_names = {party_of[code]: names[code] for code in levels}
        party_names |= choices.names("organisation")
        new_parties = resent.compare(plan, party_levels, party_names, is_whole=not table.faults)
        known_count = sum(
            (party_of[code],) in plan.unchanged
            for code in levels
            if party_of[code] not in new_parties
        )
        for code, level in levels.items():
            _note_later_rating(plan, choices, party_of[code], names[code], level)
        levels = {code: level for code, level in levels.items() if party_of[code] in new_parties}
    rows = {
        form_values.value(f"ratings.{index}.{by}"): index
        for index in form_values.row_numbers("ratings")
    }
    level_fields = {
        f"ratings.{rows[code]}.level": level for code, level in levels.items() if code in rows
    }
    name_fields = {
        f"ratings.{rows[unit]}.organisation_name": name
        for unit in levels
        if (name := new_names.get(unit)) and unit in rows
    }
    form = FilledForm(with_values(typed_fields, level_fields | name_fields))
    form.read.append(
        f"{len(file_codes)} tổ chức đảng, {len(level_fields)} chưa có xếp loại chính thức trong sổ"
    )
    if by == "unit" and levels.keys() - choices.organisation_of.keys():
        form.asks = ["covered_from"]
    ask_as_of(form, table)
    # The form has no row for those already rated. If the file differs, offer a revision.
    for code, level in levels.items():
        if code in rows:
            continue
        recorded_level = choices.ratings[party_of[code]].level
        if recorded_level == level:
            known_count += 1
            continue
        differs = FileDifference(names[code], PARTY_LEVELS[recorded_level], PARTY_LEVELS[level])
        ask = partial(form.ask, table)
        if not (plan and resent.plan_revision(plan, ask, party_of[code], level, differs)):
            prefill = {"organisation": party_of[code], "level": level}
            form.sent.append(differs._replace(act=resent.REVISE, prefill=prefill))
    if known_count:
        form.read.append(f"{known_count} tổ chức đảng sổ đã có đúng mức này, không ghi lại")
    if omitted_names := [
        names[code] for code in rows if code and code not in {*file_codes, *new_names}
    ]:
        form.read.append(_omission_note(omitted_names))
    form.is_empty = not level_fields
    form.is_known = bool(file_codes) and not level_fields and not table.faults
    return form


def _note_later_rating(
    plan: FilePlan, choices: Choices, organisation: str, name: str, level: PartyLevel
) -> None:
    """Add a note if the file's rating is already recorded, but a later document has revised it."""
    rating = choices.ratings.get(organisation) if (organisation,) in plan.unchanged else None
    if rating and rating.level != level:
        current_level = PARTY_LEVELS[rating.level]
        plan.notes.append(f"{name} nay được xếp loại «{current_level}», theo văn bản sau")


def _omission_note(names: Sequence[str]) -> str:
    """Return the note "no rating is recorded this time for …", with the first few names."""
    unnamed_count = len(names) - _MAX_NAMED
    remainder = f" và {unnamed_count} tổ chức đảng khác" if unnamed_count > 0 else ""
    return f"lần này không ghi xếp loại của {', '.join(names[:_MAX_NAMED])}{remainder}"


def _with_one_block(table: TableReading, part: SheetLayout) -> SheetLayout | None:
    """Return the layout reduced to the block to record; None if the user has chosen none."""
    header = part.header
    blocks = {column_letters(min(block.values())): block for block in _blocks(part)}
    candidates = {key: _label(part, block) for key, block in blocks.items()}
    choice = next(iter(blocks), None)
    if choice is None:
        return part
    column = blocks[choice].get("level")
    is_known = column is None or column in _level_columns(header)
    if len(blocks) > 1 or not is_known or _SELF_RATING.search(normalised_text(candidates[choice])):
        says = f"có {len(blocks)} kết quả xếp loại"
        says = says if len(blocks) > 1 else "không rõ có phải kết quả xếp loại chính thức"
        fault = fault_at_heading(table, part.sheet, header, min(blocks[choice].values()), says)
        candidates[NO] = "không ghi bảng này"
        choice = choose(table, fault, "Kết quả xếp loại nào cần ghi vào sổ?", candidates)
    if choice not in blocks:
        return None
    places = {"organisation": header.places["organisation"], **blocks[choice]}
    block_columns = frozenset(column for block in blocks.values() for column in block.values())
    return part.with_header(header._replace(places=places, declined_indexes=block_columns))


def _blocks(part: SheetLayout) -> Iterator[dict[str, int]]:
    """Yield each block as column indexes by name: adjacent mark columns, or one column of words."""
    header, marks = part.header, dict[str, int]()
    level_columns = _level_columns(header)
    names = column_texts(part.sheet, header, header.places["organisation"])
    for column, heading in enumerate(header.headings):
        pairs = zip(names, column_texts(part.sheet, header, column), strict=True)
        level = _level_named(heading)
        cells = [cell for name, cell in pairs if name not in {"", cell}]
        above = header.blocks.get(column)
        if marks and (not level or level in marks or above != header.blocks.get(column - 1)):
            yield marks
            marks = {}
        if level:
            marks[level] = column
        elif heading != IGNORED and (
            any(map(_level_named, cells)) or (column in level_columns and any(cells))
        ):
            yield {"level": column}
    if marks:
        yield marks


def _level_columns(header: Header) -> tuple[int | None, ...]:
    """Return the columns whose headings say that they have levels in words."""
    return header.rivals.get("level", (header.places.get("level"),))


def _label(part: SheetLayout, block: Mapping[str, int]) -> str:
    """Return what the file calls a block, with its columns."""
    first = min(block.values())
    last = max(block.values())
    above = " ".join(part.header.blocks.get(first, "").split())
    if "level" in block:
        return part.header.label(first) + (f" dưới «{above}»" if above else "")
    return f"cột {column_letters(first)}–{column_letters(last)}" + (f" «{above}»" if above else "")


def _read_levels(
    table: TableReading, choices: Choices, row_kind: str
) -> tuple[dict[str, PartyLevel], dict[str, str]]:
    """Return the level of each organisation or unit in a file, and the names of new organisations.

    If `row_kind` is "unit", an organisation's name stands for the units that it covers. The second
    result maps a unit to the file's name for its organisation, if the ledger lacks one.
    Total rows are checked against the counts; rows without a level are left out.
    """
    names = choices.names(row_kind)
    bodies = choices.names("body").values()
    levels: dict[str, PartyLevel] = {}
    new_names: dict[str, str] = {}
    unclear: set[str] = set()
    for part in table.parts:
        totals, counts = [], Counter[str]()
        for row in _under_headings(table, part):
            name = without_own_place(row.text("organisation"), names, bodies)
            code = unit_named(name, names, keep_brackets=True)
            others: list[str] = []  # further units that the same organisation covers
            if row_kind == "unit" and not code:
                units = _covered_units(name, choices)
                name = _PARTY_PREFIX.sub("", name)
                # An unknown organisation may be named after its unit, as «Chi bộ Thôn Đoài» is.
                code = units[0] if units else unit_named(name, names, keep_brackets=True)
                others = units[1:]
            marked_columns = [
                column
                for column in ("level", *PARTY_LEVELS)
                if row.text_unless_none(column).lower() not in _NO_MARKS
            ]
            # `ruled_role` is set if the user has said what kind of row this is.
            is_unidentified = not (code or row.ruled_role)
            if is_unidentified and any(map(is_total, row.cells)):
                row.note_role("total")
                totals.append(row)
            elif not marked_columns or (
                is_unidentified and not any(_level(row, column) for column in marked_columns)
            ):
                table.leave_out(row, "không ghi mức xếp loại")
            elif not (code := code or _listed_as(row, name, names)):
                continue
            elif code in levels:
                table.fault(row, "organisation", "ghi hai lần")
                is_same = {_level(row, column) for column in marked_columns} == {levels[code]}
                unclear.update(() if is_same else (code, *others))
            elif level := _only_level(row, marked_columns):
                # The other covered units get this level too, unless they already have one.
                levels = dict.fromkeys(others, level) | levels | {code: level}
                counts[level] += 1
                is_new = row_kind == "unit" and code not in choices.organisation_of
                new_names[code] = _organisation_name(row) if is_new else ""
                row.note_value(
                    "organisation", "; ".join(names[member] for member in (code, *others))
                )
                row.note_value(marked_columns[0], PARTY_LEVELS[level])
        for row in totals:
            _check_totals(row, counts)
    table.remarks += [
        f"chưa ghi {names[code]}: có hai mức khác nhau" for code in levels if code in unclear
    ]
    return {code: level for code, level in levels.items() if code not in unclear}, new_names


def _listed_as(row: RowReading, name: str, names: Mapping[str, str]) -> str | None:
    """Return the code chosen for an unknown name; "" for "not in the ledger", else None."""
    fault = row.fault_at("organisation", _UNKNOWN)
    if (code := listed_unit(row.table, fault, name, names, row.text("organisation"))) == "":
        row.note_role("out", NOT_IN_LEDGER)
    return code


def _under_headings(table: TableReading, part: SheetLayout) -> Iterator[RowReading]:
    """Yield a table's rows. Without a column of levels, each has that of the heading above it.

    Another heading, such as «III. Không xếp loại», ends the group.
    """
    has_column = bool(part.places.keys() & {"level", *PARTY_LEVELS})
    level = None
    for row in table.rows(part):
        heading_level = None if has_column else level_heading(row.cells)
        if heading_level or (level and not row.ruled_role and _is_heading(row)):
            level = heading_level
            row.note_role("group")
        elif level and row.text("organisation"):
            yield row._replace(part=replace(part, values_above={"level": PARTY_LEVELS[level]}))
        else:
            yield row


def _is_heading(row: RowReading) -> bool:
    name = row.text("organisation")
    first = cell_text(row.cells[0])
    if not name or (name == first and row.part.places["organisation"]):
        return not first.isdecimal()  # text alone, or merged across the columns
    return bool(_SECTION.match(first) or _ABOUT_RATING.search(normalised_text(name)))


def level_heading(cells: Sequence[Cell]) -> PartyLevel | None:
    """Return the level that a row names as the heading of a group.

    >>> level_heading(["II. Các chi bộ hoàn thành tốt nhiệm vụ (12 chi bộ)"])
    'GOOD'
    """
    return _level_named(_AROUND_LEVEL.sub("", normalised_text(_line(cells))))


def _line(cells: Sequence[Cell]) -> str:
    return " ".join(dict.fromkeys(map(cell_text, cells)))


def _organisation_name(row: RowReading) -> str:
    """Return what a row calls its party organisation; empty if it only names a unit.

    Under a heading such as «Tên chi bộ», a row need not repeat what kind it is.
    """
    header, name = row.part.header, " ".join(row.text("organisation").split())
    if _PARTY_PREFIX.match(name):
        return name
    kind = _KINDS.get(
        normalised_text(header.headings[header.places["organisation"]]).removeprefix("ten ")
    )
    return f"{kind} {name}" if kind else ""


def _covered_units(name: str, choices: Choices) -> list[str]:
    """Return the units that the Party organisation called `name` covers; empty if unknown."""
    organisation = unit_named(name, choices.names("organisation"), keep_brackets=True)
    units = choices.names("unit") if organisation else {}
    return [unit for unit in units if choices.organisation_of.get(unit) == organisation]


def _only_level(row: RowReading, marked_columns: Sequence[str]) -> PartyLevel | None:
    """Return the level of a row; add an error if it has several, or something else."""
    column, *others = marked_columns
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
        return _level_named(text)
    level = _level_named(column)
    return level if _MARK.fullmatch(text.lower()) or _level_named(text) == level else None


def _level_named(text: str) -> PartyLevel | None:
    return _LEVELS_BY_TEXT.get(normalised_text(text).replace(" ", ""))


def _check_totals(row: RowReading, counts: Mapping[str, int]) -> None:
    """Add a remark for each level whose count in a total row differs from the rows counted."""
    printed_counts = {level: parse_figure(row.text(level)) for level in PARTY_LEVELS}
    if not any(printed_counts.values()):
        row.table.leave_out(row, "không ghi mức xếp loại")
    for level, count in printed_counts.items():
        if count is not None and count != counts[level]:
            says = (
                f"«{PARTY_LEVELS[level]}» in {row.text(level)}, {WRONG_SUM_PHRASE} {counts[level]}"
            )
            row.table.remarks.append(remark_on_line(row.part.sheet.name, row.number, says))


def _template_rows(kind: str, choices: Choices) -> list[tuple[str]]:
    return [(name,) for name in choices.names(kind).values()]


_HOLDS, _LEVELS = "xếp loại tổ chức đảng", tuple(PARTY_LEVELS.values())
FILE_KINDS[ACT] = FileKind(
    ACT,
    _HOLDS,
    COLUMNS,
    fill,
    ("Tổ chức đảng", *_LEVELS),
    partial(_template_rows, "organisation"),
    is_planned=True,
)
FILE_KINDS[UNIT_RATINGS_ACT] = FileKind(
    UNIT_RATINGS_ACT,
    _HOLDS,
    COLUMNS,
    partial(fill, by="unit"),
    ("Đơn vị", *_LEVELS),
    partial(_template_rows, "unit"),
    is_planned=True,
)
