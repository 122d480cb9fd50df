"""Read the scores in a file into one scorecard (`card`) per unit, for self-scores and reviews.

A line is one criterion on a scorecard, and its figure is its points. A leaf is a criterion that is
scored directly. A layer says which columns to read: the self-score (`OWN_LAYER`), the cluster's
review, or the self-score that a review's table repeats (`REPEATED_LAYER`). `choices` supplies the
cluster's units and their criteria. Errors (faults) and remarks are added to `table`, for the
preview that the user checks.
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
from ledger.tables.files.sheets import column_letters
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.interpreted_points import interpret_points
from ledger.tables.scores.printed_sums import is_warning
from ledger.tables.scores.reference_data import ReferenceData, match_code_ignoring_case
from ledger.tables.scores.score_columns import BONUS_AND_PENALTY
from ledger.tables.scores.score_forms import find_self_scores
from ledger.tables.scores.self_scores import FORM_HEADINGS
from ledger.tables.scores.unit_columns import OWN_LAYER, REPEATED_LAYER
from ledger.tables.shorthand import says_none
from ledger.tables.table import TableReading
from ledger.text.damage import text_damage

COLUMNS = tuple(
    Column(name, a_text, optional=name != "points", headings=tuple(headings))
    for name, headings in FORM_HEADINGS.items()
)
_NOTHING = Decimal(0)
_BLANK = "để trống"
_LEFT_OUT = "bỏ qua cột "


@dataclass
class FileLine:
    """A criterion as the file has it, as texts for the form; `figure` if the points are known."""

    points: str = ""
    entered: str = ""
    """The measured value, or the code of a level."""
    evidence: tuple[str, ...] = ()
    note: str = ""
    figure: Decimal | None = None


@dataclass
class FileScorecard:
    """One layer of a unit's scores as a file has it, by criterion."""

    leaves: Mapping[str, Leaf]
    lines: dict[str, FileLine] = field(default_factory=dict)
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

    def preview_notes(self) -> Iterator[str]:
        """Yield preview notes: the number of criteria read and their sum, then those missing."""
        many = f"{len(self.lines)} trên {len(self.lines) + len(self.missing)} tiêu chí"
        yield f"{many}, cộng lại {viet(self.total)} điểm"
        if missing := self.missing:
            yield f"tệp không có tiêu chí {', '.join(missing)}"


def line_of(points: Decimal, note: str = "") -> FileLine:
    """Return points as a line of a table."""
    return FileLine(str(points).replace(".", ","), note=note, figure=points)


def read_cards(
    table: TableReading, choices: Choices, unit: str, layer: str = OWN_LAYER
) -> dict[str, FileScorecard]:
    """Return one layer of a file's scores, by unit. If no row names a unit, all are `unit`'s.

    Read `REPEATED_LAYER` after the review's layer, because it adds to the review's preview.
    """
    scores = _scores(table, choices, unit, layer)
    preview = table.answers.preview
    sheets = preview.sheets.values() if preview else table.sheets.sheets  # with their foot
    heads = {sheet.name: paper_head(sheet) for sheet in sheets}
    cards: dict[str, FileScorecard] = {}
    first_rows: dict[tuple[str, str], FileRow] = {}
    nobody_named = all(row["unit"] is None for row in scores.rows) and not any(
        fault.column == "unit" and fault.found for fault in scores.faults
    )
    default_owner = unit if nobody_named else ""
    faults: list[FileFault] = []
    for row in _rows_to_read(scores, choices, layer):
        if not (owner := row["unit"] or default_owner):
            continue  # its cell has an error
        if owner not in choices.names_of_units:
            faults.append(scores.fault(row, "unit", "không phải đơn vị của cụm, khối", owner))
            continue
        if owner not in cards:
            cards[owner] = FileScorecard(choices.leaves_of(owner), sheet=row.part.sheet)
            if head := heads.get(row.part.sheet):
                cards[owner].paper, cards[owner].day = head.citation_and_day
        card = cards[owner]
        code = row["code"] and match_code_ignoring_case(row["code"], card.leaves)
        if code and (other := first_rows.setdefault((owner, code), row)) is not row:
            sheet = f"trang «{other.part.sheet}», " if other.part.sheet != row.part.sheet else ""
            says = f"đơn vị đã chấm tiêu chí này ở {sheet}dòng {other.line}"
            faults.append(scores.fault(row, "code", says, code))
            if code in card.lines and other["points"] != row["points"]:
                card.lines[code] = FileLine()  # neither figure counts in the preview's total
        elif code in card.leaves:
            card.lines[code], points_error = _line(table, row, card.leaves[code])
            figure = card.lines[code].figure
            points_text = None if figure is None else viet(figure)
            faults += (
                [scores.fault(row, "points", points_error, points_text)] if points_error else []
            )
        elif code:
            says = "không phải là tiêu chí chấm điểm của đơn vị này"
            faults.append(scores.fault(row, "code", says, code))
    table.faults += faults
    stopped_units = _units_with_errors([*scores.faults, *faults], scores.rows, default_owner)
    stopped_units |= _possible_owners(scores)
    cards = _with_own_totals(cards, scores, choices)
    return {
        owner: replace(card, is_stopped=owner in stopped_units) for owner, card in cards.items()
    }


def _units_with_errors(
    faults: Iterable[FileFault], rows: Iterable[FileRow], alone: str
) -> set[str]:
    """Return the units that errors affect, located by cell, or else by row, column or sheet.

    Questions are ignored because they block the whole file, and blank points because the form
    asks for them. Errors in the unit's own cell are left to `_possible_owners`. `alone` is the
    owner of rows that name no unit.
    """
    # The units by (sheet, line, column letters), where line 0 and column "" stand for any.
    owners = defaultdict[tuple[str, int, str], set[str]](set)
    for row in rows:
        if unit := row["unit"] or alone:
            points_column = column_letters(row.part.column_indexes.get("points", 0))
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
    unit_faults = {
        (fault.sheet, fault.line): fault
        for fault in scores.faults
        if fault.column == "unit" and not fault.question
    }
    codes_by_unit = defaultdict[tuple[str, str], set[str]](set)
    stray_codes_by_name = defaultdict[tuple[str, str | int], set[str]](set)
    for row in scores.rows:
        sheet = row.part.sheet
        if row["unit"]:
            codes_by_unit[sheet, row["unit"]].add(row["code"])
        elif row["code"] and (fault := unit_faults.get((sheet, row.line))):
            name = fault.found if fault.found and not text_damage(fault.found) else row.line
            stray_codes_by_name[sheet, name].add(row["code"])
    return {
        unit
        for (sheet, unit), codes in codes_by_unit.items()
        for (stray_sheet, _), stray_codes in stray_codes_by_name.items()
        if sheet == stray_sheet and codes.isdisjoint(stray_codes)
    }


def _with_own_totals(
    cards: dict[str, FileScorecard], scores: FileTable, choices: Choices
) -> dict[str, FileScorecard]:
    for row in scores.totals:
        if (unit := row["unit"]) in choices.names_of_units and row["points"] is not None:
            cards.setdefault(unit, FileScorecard(choices.leaves_of(unit))).own_total = row["points"]
    return cards


def _scores(table: TableReading, choices: Choices, unit: str, layer: str) -> FileTable:
    """Find one layer's rows of scores in the sheets, and add faults and remarks to `table`."""
    expectation = ReferenceData(
        choices.names_of_units,
        choices.criteria_of,
        choices.season,
        choices.criteria_version,
        table.years if table.missing else (),  # otherwise they were asked about
        choices.summing_of,
        layer,
    )
    answers = table.answers._replace(previewed=True, is_second_reading=layer == REPEATED_LAYER)
    earlier_notes = [
        (sheet.grid, sheet.grid.meanings, {**sheet.grid.roles}) for sheet in table.sheets.sheets
    ]
    scores = find_self_scores(table.sheets, expectation, answers)
    if unit and any(question.key == "unit" for question in scores.questions):
        scores = find_self_scores(table.sheets, expectation, answers._replace(unit=unit))
    if layer == REPEATED_LAYER:
        # A grid notes how each column and row was read. The review's earlier notes take priority.
        for grid, meanings, roles in earlier_notes:
            grid.meanings, grid.roles = grid.meanings | meanings, grid.roles | roles
        if scores.rows or scores.totals:  # the review has named their columns as left out
            table.remarks[:] = _skipped_by_both_readings(table.remarks, scores.remarks)
        scores.remarks[:] = filter(is_warning, scores.remarks)
    table.remarks += [says for says in scores.remarks if says not in table.remarks]
    table.faults += [fault for fault in scores.faults if fault not in table.faults]
    return scores


def _skipped_by_both_readings(remarks: Iterable[str], others: Iterable[str]) -> list[str]:
    """Return remarks without the left-out columns that another reading has taken.

    >>> _skipped_by_both_readings(["bỏ qua cột «Tự chấm», «Ký»"], ["bỏ qua cột «Khối chấm», «Ký»"])
    ['bỏ qua cột «Ký»']
    """
    unread = " ".join(says for says in others if _LEFT_OUT in says)
    kept_remarks = []
    for says in remarks:
        location, _, names = says.partition(_LEFT_OUT)
        if is_warning(says) or not names:
            kept_remarks.append(says)
        elif left := [name for name in re.split(r"(?<=[»)]), ", names) if name in unread]:
            kept_remarks.append(location + _LEFT_OUT + ", ".join(left))
    return kept_remarks


def _rows_to_read(scores: FileTable, choices: Choices, layer: str) -> Iterator[FileRow]:
    """Yield the rows to read. Blank rows count only in a self-score or a full repeat of one."""
    for unit, rows in scores.rows_by("unit").items():
        filled_rows = [row for row in rows if row["points"] is not None or row.unreadable_columns]
        leaves = choices.leaves_of(unit) if unit and layer == REPEATED_LAYER else {}
        needed_codes = {code for code, leaf in leaves.items() if leaf.type not in BONUS_AND_PENALTY}
        is_whole = layer == REPEATED_LAYER and needed_codes <= {row["code"] for row in filled_rows}
        yield from rows if layer == OWN_LAYER or is_whole else filled_rows


def _line(table: TableReading, row: FileRow, leaf: Leaf) -> tuple[FileLine, str]:
    """Return a line, and what is wrong with its points although their cell could be read."""
    note = row["note"] or ""
    line = FileLine(
        evidence=tuple(
            filterfalse(says_none, map(str.strip, (row["evidence"] or "").splitlines()))
        ),
        note=note if note.strip("-–—") else "",
        entered=_achievement_text(row["measured"] or "", leaf),
    )
    if not row.could_read("points"):
        return line, ""
    line.figure, remark, fault = interpret_points(row["points"], leaf)
    grid = table.answers.grid(table.file, row.part.sheet)
    grid.note_value(row.line, row.part.column_indexes["points"], line.figure)
    if remark and remark not in table.remarks:
        table.remarks.append(remark)
    line.points = "" if line.figure is None else line_of(line.figure).points
    return line, fault or _points_error(line.figure, leaf)


def _points_error(points: Decimal | None, leaf: Leaf) -> str:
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


def line_values(line: FileLine, leaf: Leaf) -> dict[str, str]:
    """Return the fields of a line; where a rule computes the points, only what was achieved."""
    if leaf.rule is None:
        return {"points": line.points}
    by_key = isinstance(leaf.rule, Lookup | PassFail)
    return {"key" if by_key else "measured": line.entered}
