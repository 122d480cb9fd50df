"""Read the scores in a file into one scorecard (`card`) per unit, for self-scores and reviews.

A line is one criterion on a scorecard, and its figure is its points. A leaf is a criterion
that is scored directly. A layer says which columns to read: the self-score (`OWN`), the
cluster's review (`REVIEWED`), or the self-score that a review's table repeats (`REPEATED`).
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from itertools import filterfalse, product
from string import digits

from ledger.desk.forms.choices import Choices
from ledger.kernel import patterns as re
from ledger.kernel.values import viet
from ledger.rulebook.formulas import Lookup, PassFail
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.tables import Column, FileRow, FileTable
from ledger.tables.cells import a_text
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import letters
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.issued import Issued, code_meant
from ledger.tables.scores.meant_points import interpret_points
from ledger.tables.scores.printed_sums import is_doubt
from ledger.tables.scores.score_columns import OUTSIDE
from ledger.tables.scores.score_forms import find_self_scores
from ledger.tables.scores.self_scores import FORM
from ledger.tables.scores.unit_columns import OWN, REPEATED
from ledger.tables.shorthand import is_none
from ledger.tables.table import TableReading
from ledger.text.damage import damage

COLUMNS = tuple(
    Column(name, a_text, optional=name != "points", headings=tuple(headings))
    for name, headings in FORM.items()
)
_NOTHING = Decimal(0)
_BLANK = "để trống"
_LEFT_OUT = "bỏ qua cột "


@dataclass
class ReadLine:
    """A criterion as the file has it, as texts for the form; `figure` if the points are known."""

    points: str = ""
    entered: str = ""
    """The measured value, or the code of a level."""
    evidence: tuple[str, ...] = ()
    note: str = ""
    figure: Decimal | None = None


@dataclass
class ReadCard:
    """The self-score of a unit as a file has it, by criterion."""

    leaves: Mapping[str, Leaf]
    lines: dict[str, ReadLine] = field(default_factory=dict)
    paper: str = ""
    """The citation of its sheet (kind, number and date), if the sheet has a document number."""
    sheet: str = ""
    day: date | None = None
    """The date in its sheet's dateline."""
    is_stopped: bool = False
    """Whether a cell is unusable. No line is then recorded, as a lost deduction would read as 0."""
    own_total: Decimal | None = None
    """The total of the self-score, if a review repeats it without its lines."""
    is_from_ledger: bool = False
    """Its lines were prefilled from the ledger, so they do not say what groups add up to."""

    @property
    def total(self) -> Decimal:
        """Return the sum of the points that the file has."""
        return sum((line.figure or _NOTHING for line in self.lines.values()), _NOTHING)

    @property
    def missing(self) -> list[str]:
        """Return the criteria that the file should have, and lacks."""
        return [code for code in self.leaves if code not in self.lines and code != TARIFF_LINE]

    def says(self) -> Iterator[str]:
        """Yield preview notes: the number of criteria read and their sum, then those missing."""
        many = f"{len(self.lines)} trên {len(self.lines) + len(self.missing)} tiêu chí"
        yield f"{many}, cộng lại {viet(self.total)} điểm"
        if missing := self.missing:
            yield f"tệp không có tiêu chí {', '.join(missing)}"


def line_of(points: Decimal, note: str = "") -> ReadLine:
    """Return points as a line of a table."""
    return ReadLine(str(points).replace(".", ","), note=note, figure=points)


def read_cards(
    table: TableReading, choices: Choices, unit: str, layer: str = OWN
) -> dict[str, ReadCard]:
    """Return one layer of a file's scores, by unit. Scores that name no unit belong to `unit`.

    Read `REPEATED` after `REVIEWED`, because it adds to the review's preview.
    """
    scores, preview = _scores(table, choices, unit, layer), table.answers.preview
    sheets = preview.sheets.values() if preview else table.sheets.sheets  # with their foot
    heads = {sheet.name: paper_head(sheet) for sheet in sheets}
    cards: dict[str, ReadCard] = {}
    first: dict[tuple[str, str], FileRow] = {}
    nobody_named = all(row["unit"] is None for row in scores.rows) and not any(
        fault.column == "unit" and fault.found for fault in scores.faults
    )
    alone, faults = unit if nobody_named else "", list[FileFault]()
    for row in _rows_meant(scores, choices, layer):
        if not (owner := row["unit"] or alone):
            continue  # its cell has an error
        if owner not in choices.names_of_units:
            faults.append(scores.fault(row, "unit", "không phải đơn vị của cụm, khối", owner))
            continue
        if owner not in cards:
            cards[owner] = ReadCard(choices.leaves_of(owner), sheet=row.part.sheet)
            if head := heads.get(row.part.sheet):
                cards[owner].paper, cards[owner].day = head.sent_as
        card = cards[owner]
        code = row["code"] and code_meant(row["code"], card.leaves)
        if code and (other := first.setdefault((owner, code), row)) is not row:
            sheet = f"trang «{other.part.sheet}», " if other.part.sheet != row.part.sheet else ""
            says = f"đơn vị đã chấm tiêu chí này ở {sheet}dòng {other.line}"
            faults.append(scores.fault(row, "code", says, code))
            if code in card.lines and other["points"] != row["points"]:
                card.lines[code] = ReadLine()  # neither figure counts in the preview's total
        elif code in card.leaves:
            card.lines[code], wrong = _line(table, row, card.leaves[code])
            figure = card.lines[code].figure
            points_text = None if figure is None else viet(figure)
            faults += [scores.fault(row, "points", wrong, points_text)] if wrong else []
        elif code:
            says = "không phải là tiêu chí chấm điểm của đơn vị này"
            faults.append(scores.fault(row, "code", says, code))
    table.faults += faults
    stopped_units = _units_at([*scores.faults, *faults], scores.rows, alone) | _possible_owners(
        scores
    )
    cards = _with_own_totals(cards, scores, choices)
    return {
        owner: replace(card, is_stopped=owner in stopped_units) for owner, card in cards.items()
    }


def _units_at(faults: Iterable[FileFault], rows: Iterable[FileRow], alone: str) -> set[str]:
    """Return the units that errors affect, located by cell, or else by row, column or sheet.

    Questions are ignored because they block the whole file, and blank points because the form
    asks for them. `alone` is the owner of rows that name no unit.
    """
    owners = defaultdict[tuple[str, int, str], set[str]](set)
    for row in rows:
        if unit := row["unit"] or alone:
            points_column = letters(row.part.places.get("points", 0))
            for line, column in product((row.line, 0), (points_column, "")):
                owners[row.part.sheet, line, column].add(unit)
    units: set[str] = set()
    for fault in faults:
        is_blank = fault.column == "points" and fault.says == _BLANK
        if fault.line and not (fault.question or is_blank or fault.column == "unit"):
            places = product([fault.sheet], (fault.line, 0), (fault.cell.rstrip(digits), ""))
            units |= next(filter(None, map(owners.get, places)), set())
    return units


def _possible_owners(scores: FileTable) -> set[str]:
    """Return the units that may own rows with an unknown unit, because they lack those criteria.

    Rows under one legible name are taken together, so an outsider's full scorecard blocks nobody.
    """
    wrong = {(f.sheet, f.line): f for f in scores.faults if f.column == "unit" and not f.question}
    lines = defaultdict[tuple[str, str], set[str]](set)
    strays = defaultdict[tuple[str, str | int], set[str]](set)
    for row in scores.rows:
        sheet = row.part.sheet
        if row["unit"]:
            lines[sheet, row["unit"]].add(row["code"])
        elif row["code"] and (fault := wrong.get((sheet, row.line))):
            name = fault.found if fault.found and not damage(fault.found) else row.line
            strays[sheet, name].add(row["code"])
    return {
        unit
        for ((sheet, unit), codes), ((stray_sheet, _), stray) in product(
            lines.items(), strays.items()
        )
        if sheet == stray_sheet and codes.isdisjoint(stray)
    }


def _with_own_totals(
    cards: dict[str, ReadCard], scores: FileTable, choices: Choices
) -> dict[str, ReadCard]:
    for row in scores.totals:
        if (unit := row["unit"]) in choices.names_of_units and row["points"] is not None:
            cards.setdefault(unit, ReadCard(choices.leaves_of(unit))).own_total = row["points"]
    return cards


def _scores(table: TableReading, choices: Choices, unit: str, layer: str) -> FileTable:
    expectation = Issued(
        choices.names_of_units,
        choices.criteria_of,
        choices.season,
        choices.criteria_version,
        table.years if table.missing else (),  # otherwise they were asked about
        choices.summing_of,
        layer,
    )
    answers = table.answers._replace(previewed=True, is_second_reading=layer == REPEATED)
    before = [
        (sheet.grid, sheet.grid.meanings, {**sheet.grid.roles}) for sheet in table.sheets.sheets
    ]
    scores = find_self_scores(table.sheets, expectation, answers)
    if unit and any(question.key == "unit" for question in scores.questions):
        scores = find_self_scores(table.sheets, expectation, answers._replace(unit=unit))
    if layer == REPEATED:
        for grid, meanings, roles in before:
            grid.meanings, grid.roles = grid.meanings | meanings, grid.roles | roles
        if scores.rows or scores.totals:  # the review has named their columns as left out
            table.remarks[:] = _left_by_both(table.remarks, scores.remarks)
        scores.remarks[:] = filter(is_doubt, scores.remarks)
    table.remarks += [says for says in scores.remarks if says not in table.remarks]
    table.faults += [fault for fault in scores.faults if fault not in table.faults]
    return scores


def _left_by_both(remarks: Iterable[str], others: Iterable[str]) -> list[str]:
    """Return remarks without the left-out columns that another reading has taken.

    >>> _left_by_both(["bỏ qua cột «Tự chấm», «Ký»"], ["bỏ qua cột «Khối chấm», «Ký»"])
    ['bỏ qua cột «Ký»']
    """
    unread, kept_remarks = " ".join(says for says in others if _LEFT_OUT in says), []
    for says in remarks:
        location, _, names = says.partition(_LEFT_OUT)
        if is_doubt(says) or not names:
            kept_remarks.append(says)
        elif left := [name for name in re.split(r"(?<=[»)]), ", names) if name in unread]:
            kept_remarks.append(location + _LEFT_OUT + ", ".join(left))
    return kept_remarks


def _rows_meant(scores: FileTable, choices: Choices, layer: str) -> Iterator[FileRow]:
    """Yield the rows to read. Blank rows count only in a self-score or a full repeat of one."""
    for unit, rows in scores.rows_by("unit").items():
        filled_rows = [row for row in rows if row["points"] is not None or row.broken]
        leaves = choices.leaves_of(unit) if unit and layer == REPEATED else {}
        needed_codes = {code for code, leaf in leaves.items() if leaf.type not in OUTSIDE}
        is_whole = layer == REPEATED and needed_codes <= {row["code"] for row in filled_rows}
        yield from rows if layer == OWN or is_whole else filled_rows


def _line(table: TableReading, row: FileRow, leaf: Leaf) -> tuple[ReadLine, str]:
    """Return a line, and what is wrong with its points although their cell could be read."""
    line = ReadLine(
        evidence=tuple(filterfalse(is_none, map(str.strip, (row["evidence"] or "").splitlines()))),
        note=note if (note := row["note"] or "").strip("-–—") else "",
        entered=_achievement_text(row["measured"] or "", leaf),
    )
    if not row.reads("points"):
        return line, ""
    line.figure, remark, fault = interpret_points(row["points"], leaf)
    grid = table.answers.grid(table.file, row.part.sheet)
    grid.records(row.line, row.part.places["points"], line.figure)
    if remark and remark not in table.remarks:
        table.remarks.append(remark)
    line.points = "" if line.figure is None else line_of(line.figure).points
    return line, fault or _unfit(line.figure, leaf)


def _unfit(points: Decimal | None, leaf: Leaf) -> str:
    """Return why the ledger will not take the points of a line; empty if it will."""
    if leaf.rule is not None:
        return ""
    if points is None:
        return _BLANK
    low, high = leaf.span()
    if low <= points <= high:
        return ""
    return f"nằm ngoài khoảng từ {viet(low)} đến {viet(high)} của tiêu chí"


def _achievement_text(text: str, leaf: Leaf) -> str:
    """Return what was achieved, as the form takes it: a number, or the code of a level."""
    return text if isinstance(leaf.rule, Lookup | PassFail) else text.replace(".", ",")


def line_values(line: ReadLine, leaf: Leaf) -> dict[str, str]:
    """Return the fields of a line; where a rule computes the points, only what was achieved."""
    if leaf.rule is None:
        return {"points": line.points}
    by_key = isinstance(leaf.rule, Lookup | PassFail)
    return {"key" if by_key else "measured": line.entered}
