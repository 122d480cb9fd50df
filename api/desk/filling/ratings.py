"""Fill in the ratings of party organisations (xếp loại tổ chức đảng) from the office's list.

Many lists have a column for each level, with a mark in one of them.
"""

from collections.abc import Mapping

from api.desk.fields import Filled
from api.desk.filling.filled_form import KINDS, FileDifference, FileKind, FilledForm
from api.desk.filling.reading import OfficeRow, OfficeTable
from ledger.desk.choices import Choices
from ledger.desk.forms import Typed
from ledger.rulebook.regulation import PARTY_LEVELS, PartyLevel
from ledger.tables import Column
from ledger.tables.cells import a_text
from ledger.tables.headings import plain
from ledger.tables.proposals import unit_named

ACT = "party-rating.record-all"
COLUMNS = (
    Column(
        "organisation", a_text,
        headings=(
            "Tổ chức đảng", "Tên tổ chức đảng", "Tổ chức cơ sở đảng", "Tên tổ chức cơ sở đảng",
            "Đảng bộ, chi bộ", "Tên đảng bộ, chi bộ", "Tên đơn vị", "Đơn vị",
        ),
    ),
    Column(
        "level", a_text, optional=True,
        headings=("Xếp loại", "Mức xếp loại", "Kết quả xếp loại", "Đánh giá, xếp loại", "Kết quả"),
    ),
    *(
        Column(level, a_text, optional=True, headings=(name,))
        for level, name in PARTY_LEVELS.items()
    ),
)  # fmt: skip
_SHORT: dict[str, PartyLevel] = {
    "htxsnv": "EXCELLENT",
    "httnv": "GOOD",
    "htnv": "COMPLETED",
    "khtnv": "NOT_COMPLETED",
}


_NAMED = 10
"""How many of the organisations that a file lacks are named."""


def fill(table: OfficeTable, choices: Choices, typed: Typed) -> FilledForm:
    """Return the form of many ratings with the levels in a file."""
    table.name_ignored()
    known = choices.names("organisation")
    levels = _read(table, known)
    filled = Filled(typed)
    rows = {filled.value(f"ratings.{n}.organisation"): n for n in filled.rows("ratings")}
    new = {f"ratings.{rows[code]}.level": level for code, level in levels.items() if code in rows}
    others = [(name, value) for name, value in typed if name not in new]
    form = FilledForm([*others, *new.items()])
    form.read.append(f"{len(levels)} tổ chức đảng, {len(new)} chưa có xếp loại chính thức trong sổ")
    same = 0
    for code, level in levels.items():
        if code in rows:
            continue
        now = choices.ratings[code].level
        same += now == level
        if now != level:
            given = {"organisation": code, "level": level}
            form.sent.append(
                FileDifference(
                    known[code],
                    PARTY_LEVELS[now],
                    PARTY_LEVELS[level],
                    "party-rating.revise",
                    given,
                )
            )
    if same:
        form.read.append(f"{same} tổ chức đảng sổ đã có đúng mức này, không ghi lại")
    if left := [known[code] for code in rows if code and code not in levels]:
        more = f" và {len(left) - _NAMED} tổ chức đảng khác" if len(left) > _NAMED else ""
        form.read.append(f"tệp không có {', '.join(left[:_NAMED])}{more}")
    form.is_empty = not new
    form.is_known = bool(levels) and not new and not table.faults
    return form


def _read(table: OfficeTable, names: Mapping[str, str]) -> dict[str, PartyLevel]:
    """Return the level of each organisation in a file."""
    levels: dict[str, PartyLevel] = {}
    for part in table.parts:
        for row in table.rows(part):
            code, level = unit_named(row.text("organisation"), names), _level(row)
            if level is None and not (code and row.text("level")):
                continue  # a heading, a total or a signature
            if not code:
                table.fault(row, "organisation", "không rõ là tổ chức đảng nào trong sổ")
            elif level is None:
                accepts = ", ".join(PARTY_LEVELS.values())
                table.fault(row, "level", "không phải mức xếp loại", accepts)
            elif code in levels:
                table.fault(row, "organisation", "ghi hai lần")
            else:
                levels[code] = level
    return levels


def _level(row: OfficeRow) -> PartyLevel | None:
    """Return the level that a row states, in words or by a mark under its name."""
    stated = plain(row.text("level"))
    for level, name in PARTY_LEVELS.items():
        if stated in {plain(name), plain(level)}:
            return level
    marked = [level for level in PARTY_LEVELS if row.text(level)]
    return _SHORT.get(stated.replace(" ", ""), marked[0] if len(marked) == 1 else None)


KINDS[ACT] = FileKind(ACT, "xếp loại tổ chức đảng", COLUMNS, fill)
