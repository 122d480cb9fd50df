"""Decide which column holds the self-scores (cột điểm tự chấm), by checking its arithmetic.

A heading only proposes a column. It is accepted without a question if no other column could be
the score, and if its numbers differ from the maxima and agree with the printed sums. Otherwise
a person confirms it, unless its heading says «tự chấm» (self-scored) and a page shows the
warning before the form.

A "line" is a row with the points of one criterion. A "layer" is whose points they are: the
unit's own or a review's (see `unit_columns.py`). A "place" is a column index, and `rivals` are
columns whose headings fit the same role. A "remark" is a warning, and a "fault" an error.

The `reading` collects results and holds the person's `answers`. `answers.preview` is set on a page
that shows the sheet; there the person can "rule" under which heading a column is read. With
`answers.previewed`, they will see the warnings and check each line before anything is recorded.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, english_of, prefer_english
from ledger.kernel.values import viet
from ledger.rulebook.scale import TotalCalculator
from ledger.tables.cells import cell_text
from ledger.tables.choice_questions import NO, YES, choose, column_texts, fault_at_heading, remark
from ledger.tables.faults import printable_excerpt
from ledger.tables.file_table import FileRow
from ledger.tables.files.sheets import Sheet, SheetRow, column_letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header, is_figure, is_signature_row, normalised_text
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.arithmetic import Equation, Summand, ask_about_sums
from ledger.tables.scores.printed_sums import (
    LOOK_AGAIN,
    parse_figure,
    remark_on_line,
    wrong_sum_warning,
)
from ledger.tables.scores.unit_columns import (
    OWN_LAYER,
    REPEATED_LAYER,
    REVIEW_LAYER,
    layer_column,
    layers_in,
    may_hold_layer,
)
from ledger.tables.table import TableReading, cell_at
from ledger.tables.unread_content import row_text
from ledger.text.damage import missing_value_problem

BONUS_AND_PENALTY = ("bonus", "penalty")
"""Types of criteria that may have a column of their own."""

_OWN = re.compile(r"\btu (?:cham|danh gia)\b|^points$")
_IN_WORDS = re.compile(r"tổng[^:]*:\s*([0-9][0-9.,]*)", re.IGNORECASE)
_ZERO = Decimal("0.00")
_BLANK = frozenset({"", "-", "–", "—"})


class ScoreLine(NamedTuple):
    """A row with the points of a criterion."""

    row: SheetRow
    criterion: Criterion


class SumRow(NamedTuple):
    """A row with a printed sum: of the group with the code `group`, or else a total.

    `scopes` are the sets of lines that it may add up, the likeliest first. A row that is
    not `is_certain` only begins like a total: it is one if its numbers agree. `summing` is how
    the unit's scorecard adds up, if known, because a sum may be printed after caps or
    rescaling.
    """

    row: SheetRow
    group: str
    scopes: Sequence[Sequence[ScoreLine]]
    is_certain: bool = True
    summing: TotalCalculator | None = None


def total_in_words(row: SheetRow) -> str:
    """Return the figure of a row such as «Tổng điểm tự chấm: 928,5 điểm»; nothing if it is none."""
    matches = (_IN_WORDS.search(cell) for cell in row.cells or () if isinstance(cell, str))
    return next((match[1].rstrip(".,") for match in matches if match), "")


def has_points(text: str) -> bool:
    """Return whether a cell may hold points: any digit, an error or an uncomputed formula.

    Text of the signatures, such as their date, does not count.
    """
    return bool(missing_value_problem(text)) or (
        any(map(str.isdigit, text)) and not is_signature_row([text])
    )


def lines_of_group(
    group: str, lines: Sequence[ScoreLine], criteria: Mapping[str, Criterion]
) -> list[ScoreLine]:
    """Return the lines that belong to a group."""
    return [line for line in lines if group in groups_of(line.criterion, criteria)]


def groups_of(criterion: Criterion, criteria: Mapping[str, Criterion]) -> list[str]:
    """Return the groups above a criterion, the nearest first."""
    groups: list[str] = []
    parent = criterion.parent
    while parent and parent in criteria and parent not in groups:
        groups.append(parent)
        parent = criteria[parent].parent
    return groups


def header_for_layer(
    reading: TableReading, sheet: Sheet, header: Header, layer: str, owner: str
) -> Header | None:
    """Return a header whose points are in the column of a layer; None if there is none."""
    scores = {"points", *(BONUS_AND_PENALTY if layer == REVIEW_LAYER else ())}
    places = {name: index for name, index in header.places.items() if name not in scores}
    columns: dict[int, str] = {}
    for index in range(width_of(sheet.rows)):
        heading = header.heading(index)
        is_free = index not in places.values() and heading != IGNORED
        if is_free and any(map(is_figure, column_texts(sheet, header, index))):
            block = header.blocks.get(index, "")
            columns[index] = heading if layers_in(heading) else f"{block} {heading}"
    sheet.grid.offered[review_heading := REVIEW_LAYER.capitalize()] = None
    points_index = layer_column(reading, sheet, header, columns, layer, owner, is_form=True)
    if points_index is None:
        return None
    names = (
        {**header.usual_headings, "points": review_heading}
        if layer == REVIEW_LAYER
        else header.usual_headings
    )
    return header._replace(places=places, usual_headings=names).with_place("points", points_index)


@dataclass(slots=True)
class ScoreSheet:
    """The rows of a sheet as lines and sums, before any points are read.

    `places` has the columns known by their headings, also those that the layout does not record.
    """

    reading: TableReading
    sheet: Sheet
    header: Header
    places: Mapping[str, int]
    lines: Sequence[ScoreLine]
    sums: Sequence[SumRow]
    is_our_form: bool = False
    """Our own form: its sums are formulas, which wait for points that the ledger computes."""
    is_column_known: bool = False
    """The column of points is known, as a unit's own column in a summary is."""
    has_unmatched: bool = False
    """Another row has points. That error explains failing sums, so they are not asked about."""
    false_totals: list[SheetRow] = field(default_factory=list)
    """Rows that begin like a total, but whose points are no sum."""
    criterion_columns: Mapping[str, int] = field(default_factory=dict)
    """The column of each criterion, where they stand side by side."""
    unchecked_rows: set[int] = field(default_factory=set)
    """The numbers of the rows that `set_aside_own_totals` excluded from the checks."""

    def set_aside_own_totals(self, layer: str, unit_of: Callable[[SumRow], str]) -> None:
        """Exclude self-score totals from the sum checks if their lines are not being read.

        A review may repeat such a total. It goes to the reading's `totals`, with its unit, to
        be compared with the ledger.
        """
        index, decimal = self.header.places["points"], self.reading.answers.decimal
        totals = [
            (unit_of(sum_row), sum_row)
            for sum_row in self.sums
            if sum_row.is_certain and not sum_row.group
        ]
        for unit, total_row in totals:
            row, total_text = total_row.row, total_in_words(total_row.row)
            if layer == REPEATED_LAYER:
                cells = (cell_at(n.row, self._place(n, index)) for n in total_row.scopes[0])
                is_own = not any(has_points(cell_text(cell)) for cell in cells)
            else:
                has_another = any(
                    owner == unit and other is not total_row for owner, other in totals
                )
                is_named = layer == REVIEW_LAYER and layers_in(row_text(row)) == {OWN_LAYER}
                is_own = is_named and bool(total_text or has_another)
            total = parse_figure(total_text, decimal) if total_text else self._figure(row, index)
            if unit and is_own and total is not None:
                self.reading.totals.append(FileRow(row.number, {"unit": unit, "points": total}))
                self.sheet.grid.note_role(row.number, "total")
                self.unchecked_rows.add(row.number)

    def settle_points_column(self) -> Header | None:
        """Return the header with the column of scores, and remark on sums that differ from it.

        None: a question is open, or a person said that there is no such column.
        """
        proposed_index = self.header.places["points"]
        is_ruled = (
            proposed_index in self.sheet.grid.ruled_columns and "points" not in self.header.rivals
        )
        index = proposed_index if self.is_column_known or is_ruled else self._choose_column()
        if index is None:
            self.reading.is_complete = False
            return None
        if self._is_maximum(index):
            says = f"{self.header.label(index)} bằng điểm tối đa ở mọi tiêu chí; {LOOK_AGAIN}"
            line = self.sheet.rows[self.header.first_row].number
            remark(self.reading, remark_on_line(self.sheet.name, line, says))
        for sum_row in self.sums:
            differing = [*self._differences(sum_row, index, index)]
            if differing and not sum_row.is_certain:
                self.false_totals.append(sum_row.row)
            else:
                self.reading.remarks += [*differing, *self._unchecked_remarks(sum_row, index)]
                self.sheet.grid.note_role(sum_row.row.number, "group" if sum_row.group else "total")
        if self.reading.answers.preview and not self.has_unmatched:
            ask_about_sums(self.reading, [*self.equations(index)])
        return self.header.with_place("points", index)

    # Which column

    def _choose_column(self) -> int | None:
        """Return the column of scores, asking if in doubt; None if there is none to read yet."""
        likeliest = self.header.places["points"]
        all_maxima = self._is_maximum(likeliest)
        adds_up = self._adds_up(likeliest, printed_at=likeliest)
        doubt = self._doubt(likeliest, all_maxima=all_maxima, adds_up=adds_up)
        if rivals := [*self._rival_columns(likeliest, all_maxima=all_maxima, adds_up=adds_up)]:
            return self._ask_which_column(likeliest, rivals, doubt)
        return self._confirm_column(likeliest, doubt)

    def _ask_which_column(self, likeliest: int, rivals: Sequence[int], doubt: str) -> int | None:
        """Ask which column is the self-score, showing what each adds up to; None if unanswered."""
        header = self.header
        places = sorted((likeliest, *rivals))
        self.header = header._replace(declined_indexes=header.declined_indexes.union(places))
        sums = (f"{header.label(index)} cộng lại {viet(self._sum(index))}" for index in places)
        says = f"có {len(places)} cột có thể là điểm tự chấm: {'; '.join(sums)}"
        says += f"; cột {column_letters(likeliest)} {doubt}" if doubt else ""
        english = f"{len(places)} columns can be the self-score. {english_of(doubt) or ''}"
        fault = fault_at_heading(
            self.reading, self.sheet, header, likeliest, both(says, english.strip())
        )
        candidates = {column_letters(index): header.label(index) for index in places}
        answer = choose(self.reading, fault, "Cột nào là điểm tự chấm?", candidates)
        return next((index for index in places if column_letters(index) == answer), None)

    def _confirm_column(self, likeliest: int, doubt: str) -> int | None:
        """Ask about a doubt. A column headed "self-scored" is read while the question is open."""
        header = self.header
        is_self_scored = self._is_headed_self_score(likeliest)
        if not doubt or (is_self_scored and self.reading.answers.previewed):
            return likeliest
        says = both(f"{header.label(likeliest)} {doubt}", english_of(doubt))
        fault = fault_at_heading(self.reading, self.sheet, header, likeliest, says)
        sheet_prefix = (
            f"trang «{printable_excerpt(self.sheet.name)}» của " if self.sheet.name else ""
        )
        asks = f"Ở {sheet_prefix}tệp {self.reading.file}, {header.label(likeliest)} "
        asks += "có đúng ở từng dòng không?" if is_self_scored else "có phải điểm tự chấm?"
        asks = both(asks, f"Does {prefer_english(header.label(likeliest))} have the self-scores?")
        answers = {YES: both("đúng", "its rows are right"), NO: both("không phải", "they are not")}
        answer = choose(self.reading, fault, asks, answers)
        if answer == NO:
            says = "điểm tự chấm chưa đúng" if is_self_scored else "bảng không có cột điểm tự chấm"
            self.reading.faults.append(fault._replace(says=both(says, "Correct the self-scores.")))
        return likeliest if answer == YES or (is_self_scored and answer is None) else None

    def _doubt(self, index: int, *, all_maxima: bool, adds_up: bool) -> str:
        """Return why a column must be confirmed; nothing if it need not.

        In our own files nobody can have mistaken the column, so full marks are only remarked on.
        Under «tự chấm», a total that agrees with the lines outweighs a group's sum that does not.
        """
        if all_maxima and not (self.is_our_form or self.header.heading(index) == "points"):
            return both("bằng điểm tối đa ở mọi tiêu chí", "Every score equals its maximum.")
        if index in self.sheet.marks.hidden_columns:
            return both("đang bị ẩn", "The column of the scores is hidden.")
        is_open = self.reading.answers.preview and not self._is_headed_self_score(index)
        if is_open and REVIEW_LAYER in layers_in(paper_head(self.sheet, self.header).title):
            return "ở trong một bảng thẩm định"
        differing_maxima = sum(
            self._figure(row, self.places.get("max")) not in {None, criterion.max}
            for row, criterion in self.lines
        )
        if 2 * differing_maxima > len(self.lines):
            says = "chấm theo điểm tối đa khác với bộ tiêu chí đã ban hành"
            return both(says, "The maxima differ from those of the criteria.")
        if adds_up or (self.reading.answers.preview and self._is_headed_self_score(index)):
            return ""
        first = self._first_wrong_sum(index)
        return first and both(f"không khớp các dòng tổng của bảng ({first})", english_of(first))

    def _first_wrong_sum(self, index: int) -> str:
        """Return the warning on the first wrong sum that no correct total outweighs; or ""."""
        sure = [sum_row for sum_row in self.sums if sum_row.is_certain]
        totals = [row for row in sure if not row.group and self._figure(row.row, index) is not None]
        confirmed_lines = {
            line.row.number
            for row in totals
            if self._is_headed_self_score(index)
            and not any(self._differences(row._replace(scopes=row.scopes[:1]), index, index))
            for line in row.scopes[0]
        }
        unconfirmed_sums = (
            row
            for row in sure
            if not (
                row.group and confirmed_lines.issuperset(line.row.number for line in row.scopes[0])
            )
        )
        differing = (
            says for row in unconfirmed_sums for says in self._differences(row, index, index)
        )
        return next(differing, "")

    def _rival_columns(self, likeliest: int, *, all_maxima: bool, adds_up: bool) -> Iterator[int]:
        """Yield the other columns that could be the score and somewhere differ from `likeliest`.

        `all_maxima`: `likeliest` has the maximum on every line, so the column taken for the maxima
        or the results may be the real score. `adds_up`: it agrees with the printed sums.
        """
        header = self.header
        doubtful_roles = {"points", "max", "measured"} if all_maxima else {"points"}
        other_roles = {index for name, index in self.places.items() if name not in doubtful_roles}
        other_roles |= {
            index
            for name, indexes in header.rivals.items()
            if name not in doubtful_roles
            for index in indexes
        }
        width = width_of(line.row for line in self.lines)
        if self.sheet.delimiter == ",":  # further cells come from commas, and are errors
            width = len(header.headings)
        is_likeliest_doubtful = (
            all_maxima
            or not self._is_headed_self_score(likeliest)
            or likeliest in self.sheet.marks.hidden_columns
        )
        for index in range(width):
            if index == likeliest or index in other_roles:
                continue
            # Blank headings right after the likeliest column suggest a merged heading cell.
            headings_after = map(header.heading, range(likeliest + 1, index + 1))
            shares_heading = index > likeliest and not any(headings_after)
            if not (shares_heading or normalised_text(header.heading(index))):
                continue
            if self._is_headed_self_score(index):
                fits = True
            elif shares_heading or index in header.rivals.get("points", ()):
                fits = not self._is_maximum(index)
            elif is_likeliest_doubtful or (not adds_up and self._adds_up(index, likeliest)):
                fits = self._has_scores(index) and not self._is_maximum(index)
            else:
                fits = False
            if self.reading.answers.preview and may_hold_layer(header.heading(index), OWN_LAYER):
                has_maxima_elsewhere = self.places.get("max", index) != index
                fits = fits or has_maxima_elsewhere or not self._is_maximum(index)
            pairs = (
                (self._figure(row, index), self._figure(row, likeliest)) for row, _ in self.lines
            )
            if fits and any(other not in {None, points} for other, points in pairs):
                yield index

    def _is_headed_self_score(self, index: int) -> bool:
        """Return whether a column's heading, or the merged one above it, says "self-scored".

        A merged heading above all known columns is the table's title, and does not count.
        """
        blocks = self.header.blocks
        is_title = len({blocks.get(n) for n in self.header.places.values()}) == 1
        headings = (self.header.heading(index), "" if is_title else blocks.get(index, ""))
        return any(_OWN.search(normalised_text(text.replace("(", " "))) for text in headings)

    def _is_maximum(self, index: int) -> bool:
        """Return whether a column has the maximum on every line but bonuses and penalties."""
        pairs = (
            (self._figure(row, index), criterion.max)
            for row, criterion in self.lines
            if criterion.type not in BONUS_AND_PENALTY
        )
        first = next(pairs, None)
        return first is not None and first[0] == first[1] and all(a == b for a, b in pairs)

    def _has_scores(self, index: int) -> bool:
        """Return whether at least half of the lines have possible points in a column."""
        pairs = ((self._figure(row, index), c.max) for row, c in self.lines)
        in_range = sum(points is not None and abs(points) <= (most or 0) for points, most in pairs)
        return 2 * in_range >= len(self.lines)

    def _adds_up(self, index: int, printed_at: int) -> bool:
        """Return whether the points in column `index` give the sums in column `printed_at`."""
        sure = (sum_row for sum_row in self.sums if sum_row.is_certain)
        return not any(any(self._differences(sum_row, index, printed_at)) for sum_row in sure)

    # Sums

    def _figure(self, row: SheetRow, index: int | None) -> Decimal | None:
        return parse_figure(cell_at(row, index), self.reading.answers.decimal)

    def _place(self, line: ScoreLine, index: int) -> int:
        """Return a line's column: the bonus or penalty column if filled, else its usual one."""
        kind, index = line.criterion.type, self.criterion_columns.get(line.criterion.code, index)
        kind_index = self.places.get(kind, index) if kind in BONUS_AND_PENALTY else index
        return (
            kind_index
            if kind_index == index or cell_text(cell_at(line.row, kind_index)) not in _BLANK
            else index
        )

    def _points(self, line: ScoreLine, index: int) -> Decimal | None:
        """Return a line's points, penalties below zero; None if they are not a number.

        A blank is zero, or None if a formula computes the criterion.
        """
        place = self._place(line, index)
        if cell_text(cell_at(line.row, place)) in _BLANK:
            return _ZERO if line.criterion.rule is None else None
        points = self._figure(line.row, place)
        return -abs(points) if points and line.criterion.type == "penalty" else points

    def _sum(self, index: int) -> Decimal:
        return sum((self._points(line, index) or _ZERO for line in self.lines), _ZERO)

    def _parts(self, lines: Sequence[ScoreLine], index: int) -> dict[str, Decimal] | None:
        """Return the sums of ordinary points, bonuses and penalties; None if a line is unknown."""
        parts = dict.fromkeys(("points", *BONUS_AND_PENALTY), _ZERO)
        for line in lines:
            if (points := self._points(line, index)) is None:
                return None
            kind = line.criterion.type
            parts[kind if kind in BONUS_AND_PENALTY else "points"] += points
        return parts

    def equations(self, index: int) -> Iterator[Equation]:
        """Yield an equation for each printed sum: groups first, then totals.

        Its `excess` is how far the lines exceed the printed sum. A total is taken to exclude
        bonuses and penalties if it then holds, or is wrong by the same amount as an earlier sum.
        """
        known_excesses = {_ZERO}
        for sum_row in sorted(
            (row for row in self.sums if row.is_certain), key=lambda s: not s.group
        ):
            for column, printed_sum, actual_sum, says in self._compare_sums(sum_row, index, index):
                lines = [n for n in sum_row.scopes[0] if column in {"points", n.criterion.type}]
                sign = -1 if all(line.criterion.type == "penalty" for line in lines) else 1
                excess = sign * (abs(actual_sum) - abs(printed_sum))
                terms = [*self._terms(lines, index)]
                ordinary_lines = [
                    line for line in lines if line.criterion.type not in BONUS_AND_PENALTY
                ]
                ordinary_terms = [*self._terms(ordinary_lines, index)]
                ordinary_excess = sum((term.value for term in ordinary_terms), -printed_sum)
                is_explained = ordinary_terms and ordinary_excess in known_excesses
                if is_explained and (not ordinary_excess or excess not in known_excesses):
                    terms, excess = ordinary_terms, ordinary_excess
                known_excesses.add(excess)
                place = index if column == "points" else self.places[column]
                sum_cell = Summand(
                    self.sheet.name, sum_row.row.number, place, abs(printed_sum), sign=sign
                )
                yield Equation(terms, sum_cell, excess, says)

    def _terms(self, lines: Sequence[ScoreLine], index: int) -> Iterator[Summand]:
        """Yield the cells that may be mistyped; a bonus or penalty only if there is one."""
        for line in lines:
            row, kind = line.row, line.criterion.type
            value = abs(self._points(line, index) or _ZERO)
            if (most := line.criterion.max) and (value or kind not in BONUS_AND_PENALTY):
                place = self._place(line, index)
                sign = -1 if kind == "penalty" else 1
                yield Summand(self.sheet.name, row.number, place, value, most=most, sign=sign)

    def _differences(self, sum_row: SumRow, index: int, printed_at: int) -> Iterator[str]:
        """Yield a remark for each sum in a row that the points in column `index` contradict."""
        return (says for *_, says in self._compare_sums(sum_row, index, printed_at) if says)

    def _compare_sums(
        self, sum_row: SumRow, index: int, printed_at: int
    ) -> Iterator[tuple[str, Decimal, Decimal, str]]:
        """Yield (column, printed sum, computed sum, warning or "") for each sum in a row."""
        if sum_row.row.number in self.unchecked_rows:
            return
        scopes = [parts for lines in sum_row.scopes if (parts := self._parts(lines, index))]
        total_text = total_in_words(sum_row.row) if not sum_row.group else ""
        printed_sums = [
            ("points", parse_figure(total_text, self.reading.answers.decimal)),
            ("points", self._figure(sum_row.row, printed_at)),
            *(
                (kind, self._figure(sum_row.row, self.places.get(kind)))
                for kind in BONUS_AND_PENALTY
            ),
        ]
        for column, printed_sum in printed_sums:
            if printed_sum is None or not scopes or len(scopes) < len(sum_row.scopes):
                continue
            acceptable_sums = [
                total
                for parts in scopes
                for total in self._acceptable_sums(sum_row, column, parts, index)
                if total
            ]
            if column == "points" and sum_row.summing:
                acceptable_sums.append(self._sum_as_on_card(sum_row, sum_row.summing, index))
            usual_sum = self._acceptable_sums(sum_row, column, scopes[0], index)[0]
            if abs(printed_sum) not in {abs(total) for total in (usual_sum, *acceptable_sums)}:
                label = f"mục {sum_row.group}" if sum_row.group else "tổng cộng"
                label += f" ở {self.header.label(index)}" if self.is_column_known else ""
                warning = wrong_sum_warning(
                    self.sheet.name, sum_row.row.number, label, printed_sum, usual_sum
                )
                yield column, printed_sum, usual_sum, warning
            else:
                yield column, printed_sum, printed_sum, ""

    def _sum_as_on_card(self, sum_row: SumRow, summing: TotalCalculator, index: int) -> Decimal:
        """Return a sum as it counts on the card: a group's within its cap, or the card's total."""
        lines = sum_row.scopes[0]
        figures = {line.criterion.code: self._points(line, index) or _ZERO for line in lines}
        if sum_row.group:
            return summing._replace(rescaling=None).unclamped_total(figures)
        return summing.total(figures)

    def _acceptable_sums(
        self, sum_row: SumRow, column: str, parts: Mapping[str, Decimal], index: int
    ) -> list[Decimal]:
        """Return the figures that a sum may show in a column, the usual one first."""
        if column != "points":  # ordinary lines, too, may show a bonus or penalty in this column
            each = (self._figure(row, self.places[column]) for row, _ in sum_row.scopes[0])
            return [parts[column], sum((abs(points) for points in each if points), _ZERO)]
        total = sum(parts.values(), _ZERO)
        if not sum_row.is_certain:
            return [total, *parts.values()]
        apart = [parts[kind] for kind in BONUS_AND_PENALTY if self.places.get(kind, index) != index]
        return [total, total - sum(apart, _ZERO), parts["points"]]

    def _unchecked_remarks(self, sum_row: SumRow, index: int) -> Iterator[str]:
        """Yield a remark if a sum could not be compared."""
        text = cell_text(cell_at(sum_row.row, index))
        if text in _BLANK:
            return
        if self._figure(sum_row.row, index) is None and not total_in_words(sum_row.row):
            says = f"«{printable_excerpt(text)}» không phải là số, nên không đối chiếu"
        elif not self.is_our_form and any(
            self._parts(lines, index) is None for lines in sum_row.scopes
        ):
            says = "không đối chiếu tổng này, vì có tiêu chí chưa có điểm trong tệp"
        else:
            return
        yield remark_on_line(self.sheet.name, sum_row.row.number, says)
