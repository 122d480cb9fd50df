"""Judge by arithmetic which column has the self-scores (cột điểm tự chấm), in every layout.

A heading only proposes a column. It is taken without a question if no other column could be the
score, and if its figures differ from the maxima and agree with the printed sums. Otherwise a person
confirms it, unless its heading says «tự chấm» and a page shows the warning before the form.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both, english_of, prefer_english
from ledger.kernel.values import viet
from ledger.rulebook.scale import Summing
from ledger.tables.candidates import NO, YES, at_header, choose, column_of, remark
from ledger.tables.cells import words
from ledger.tables.faults import shown
from ledger.tables.file_table import FileRow
from ledger.tables.files.sheets import Sheet, SheetRow, letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import Header, is_figure, is_foot, plain
from ledger.tables.left_out import row_words
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.arithmetic import Equation, Summand, ask_about_sums
from ledger.tables.scores.printed_sums import LOOK_AGAIN, differs, figure, on_line
from ledger.tables.scores.unit_columns import (
    OWN,
    REPEATED,
    REVIEWED,
    layer_column,
    layers_in,
    may_hold,
)
from ledger.tables.table import TableReading, cell_at
from ledger.text.damage import no_value

OUTSIDE = ("bonus", "penalty")
"""Types of criteria that may have a column of their own."""

_OWN = re.compile(r"\btu (?:cham|danh gia)\b|^points$")
_IN_WORDS = re.compile(r"tổng[^:]*:\s*([0-9][0-9.,]*)", re.IGNORECASE)
_NONE = Decimal("0.00")
_BLANK = frozenset({"", "-", "–", "—"})


class ScoreLine(NamedTuple):
    """A row with the points of a criterion."""

    row: SheetRow
    criterion: Criterion


class SumRow(NamedTuple):
    """A row with a printed sum: of a group by its code, or else a total.

    `scopes` are the lines that it may add up, the likeliest first. A row that is not `sure` only
    begins like a total: it is one if its figures agree. `summing` is that of the unit's card,
    where it is known: a sum may also be printed as it counts.
    """

    row: SheetRow
    group: str
    scopes: Sequence[Sequence[ScoreLine]]
    sure: bool = True
    summing: Summing | None = None


def total_in_words(row: SheetRow) -> str:
    """Return the figure of a row such as «Tổng điểm tự chấm: 928,5 điểm»; nothing if it is none."""
    found = (_IN_WORDS.search(cell) for cell in row.cells or () if isinstance(cell, str))
    return next((written[1].rstrip(".,") for written in found if written), "")


def has_points(text: str) -> bool:
    """Return whether a cell has points that must not be lost, and not the day of a signature."""
    return bool(no_value(text)) or (any(map(str.isdigit, text)) and not is_foot([text]))


def below(
    group: str, lines: Sequence[ScoreLine], criteria: Mapping[str, Criterion]
) -> list[ScoreLine]:
    """Return the lines that belong to a group."""
    return [line for line in lines if group in groups_of(line.criterion, criteria)]


def groups_of(criterion: Criterion, criteria: Mapping[str, Criterion]) -> list[str]:
    """Return the groups above a criterion, the nearest first."""
    found: list[str] = []
    parent = criterion.parent
    while parent and parent in criteria and parent not in found:
        found.append(parent)
        parent = criteria[parent].parent
    return found


def with_layer(
    reading: TableReading, sheet: Sheet, header: Header, layer: str, whose: str
) -> Header | None:
    """Return a header whose points are in the column of a layer; None if there is none."""
    scores = {"points", *(OUTSIDE if layer == REVIEWED else ())}
    places = {name: at for name, at in header.places.items() if name not in scores}
    columns: dict[int, str] = {}
    for at in range(width_of(sheet.rows)):
        heading = header.heading(at)
        is_free = at not in places.values() and heading != IGNORED
        if is_free and any(map(is_figure, column_of(sheet, header, at))):
            block = header.blocks.get(at, "")
            columns[at] = heading if layers_in(heading) else f"{block} {heading}"
    sheet.grid.offered[called := REVIEWED.capitalize()] = None
    at = layer_column(reading, sheet, header, columns, layer, whose, is_form=True)
    if at is None:
        return None
    names = {**header.called, "points": called} if layer == REVIEWED else header.called
    return header._replace(places=places, called=names).with_place("points", at)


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
    is_ours: bool = False
    """Our own form: its sums are formulas, which wait for points that the ledger computes."""
    is_settled: bool = False
    """The column of points is known, as a unit's own column in a summary is."""
    has_unmatched: bool = False
    """Another row has points. That error explains failing sums, so they are not asked about."""
    strays: list[SheetRow] = field(default_factory=list)
    """Rows that begin like a total, but whose points are no sum."""
    across: Mapping[str, int] = field(default_factory=dict)
    """The column of each criterion, where they stand side by side."""
    set_aside: set[int] = field(default_factory=set)
    """The numbers of the rows whose totals are not those of the lines."""

    def set_aside_own_totals(self, layer: str, unit_of: Callable[[SumRow], str]) -> None:
        """Take out of a review's sums each total of a self-score whose lines it does not have.

        Such a total goes to the reading's `totals`, with its unit, to be compared with the ledger.
        """
        at, decimal = self.header.places["points"], self.reading.answers.decimal
        totals = [(unit_of(one), one) for one in self.sums if one.sure and not one.group]
        for unit, printed in totals:
            row, written = printed.row, total_in_words(printed.row)
            if layer == REPEATED:
                cells = (cell_at(n.row, self._place(n, at)) for n in printed.scopes[0])
                is_own = not any(has_points(words(cell)) for cell in cells)
            else:
                has_another = any(of == unit and other is not printed for of, other in totals)
                is_named = layer == REVIEWED and layers_in(row_words(row)) == {OWN}
                is_own = is_named and bool(written or has_another)
            total = figure(written, decimal) if written else self._figure(row, at)
            if unit and is_own and total is not None:
                self.reading.totals.append(FileRow(row.number, {"unit": unit, "points": total}))
                self.sheet.grid.took(row.number, "total")
                self.set_aside.add(row.number)

    def judged(self) -> Header | None:
        """Return the header with the column of scores, and remark on sums that differ from it.

        None: a question is open, or a person said that there is no such column.
        """
        taken = self.header.places["points"]
        is_ruled = taken in self.sheet.grid.ruled_columns and "points" not in self.header.rivals
        at = taken if self.is_settled or is_ruled else self._column()
        if at is None:
            self.reading.whole = False
            return None
        if self._is_maximum(at):
            says = f"{self.header.label(at)} bằng điểm tối đa ở mọi tiêu chí; {LOOK_AGAIN}"
            line = self.sheet.rows[self.header.first].number
            remark(self.reading, on_line(self.sheet.name, line, says))
        for printed in self.sums:
            differing = [*self._differences(printed, at, at)]
            if differing and not printed.sure:
                self.strays.append(printed.row)
            else:
                self.reading.remarks += [*differing, *self._unchecked(printed, at)]
                self.sheet.grid.took(printed.row.number, "group" if printed.group else "total")
        if self.reading.answers.preview and not self.has_unmatched:
            ask_about_sums(self.reading, [*self.equations(at)])
        return self.header.with_place("points", at)

    # Which column

    def _column(self) -> int | None:
        header, taken = self.header, self.header.places["points"]
        at_most = self._is_maximum(taken)
        adds_up = self._adds_up(taken, taken)
        doubt = self._doubt(taken, at_most=at_most, adds_up=adds_up)
        others = [*self._others(taken, at_most=at_most, adds_up=adds_up)]
        if others:
            places = sorted((taken, *others))
            self.header = header._replace(declined=header.declined.union(places))
            each = (f"{header.label(at)} cộng lại {viet(self._sum(at))}" for at in places)
            says = f"có {len(places)} cột có thể là điểm tự chấm: {'; '.join(each)}"
            says += f"; cột {letters(taken)} {doubt}" if doubt else ""
            english = f"{len(places)} columns can be the self-score. {english_of(doubt) or ''}"
            fault = at_header(self.reading, self.sheet, header, taken, both(says, english.strip()))
            candidates = {letters(at): header.label(at) for at in places}
            chosen = choose(self.reading, fault, "Cột nào là điểm tự chấm?", candidates)
            return next((at for at in places if letters(at) == chosen), None)
        is_own = self._says_own(taken)
        if not doubt or (is_own and self.reading.answers.previewed):
            return taken
        says = both(f"{header.label(taken)} {doubt}", english_of(doubt))
        fault = at_header(self.reading, self.sheet, header, taken, says)
        where = f"trang «{shown(self.sheet.name)}» của " if self.sheet.name else ""
        asks = f"Ở {where}tệp {self.reading.file}, {header.label(taken)} "
        asks += "có đúng ở từng dòng không?" if is_own else "có phải điểm tự chấm?"
        asks = both(asks, f"Does {prefer_english(header.label(taken))} have the self-scores?")
        answers = {YES: both("đúng", "its rows are right"), NO: both("không phải", "they are not")}
        chosen = choose(self.reading, fault, asks, answers)
        if chosen == NO:
            says = "điểm tự chấm chưa đúng" if is_own else "bảng không có cột điểm tự chấm"
            self.reading.faults.append(fault._replace(says=both(says, "Correct the self-scores.")))
        return taken if chosen == YES or (is_own and chosen is None) else None

    def _doubt(self, at: int, *, at_most: bool, adds_up: bool) -> str:
        """Return why a column must be confirmed; nothing if it need not.

        In our own files nobody can have mistaken the column, so full marks are only remarked on.
        Under «tự chấm», a total that agrees with the lines outweighs a group's sum that does not.
        """
        if at_most and not (self.is_ours or self.header.heading(at) == "points"):
            return both("bằng điểm tối đa ở mọi tiêu chí", "Every score equals its maximum.")
        if at in self.sheet.marks.hidden_columns:
            return both("đang bị ẩn", "The column of the scores is hidden.")
        is_open = self.reading.answers.preview and not self._says_own(at)
        if is_open and REVIEWED in layers_in(paper_head(self.sheet, self.header).title):
            return "ở trong một bảng thẩm định"
        most = [(self._figure(row, self.places.get("max")), c.max) for row, c in self.lines]
        if 2 * sum(printed not in {None, issued} for printed, issued in most) > len(most):
            says = "chấm theo điểm tối đa khác với bộ tiêu chí đã ban hành"
            return both(says, "The maxima differ from those of the criteria.")
        if adds_up or (self.reading.answers.preview and self._says_own(at)):
            return ""
        sure = [printed for printed in self.sums if printed.sure]
        totals = [one for one in sure if not one.group and self._figure(one.row, at) is not None]
        agreed = {
            line.row.number
            for one in totals
            if self._says_own(at)
            and not any(self._differences(one._replace(scopes=one.scopes[:1]), at, at))
            for line in one.scopes[0]
        }
        unconfirmed_sums = (
            one
            for one in sure
            if not (one.group and agreed.issuperset(line.row.number for line in one.scopes[0]))
        )
        differing = (says for one in unconfirmed_sums for says in self._differences(one, at, at))
        first = next(differing, "")
        return first and both(f"không khớp các dòng tổng của bảng ({first})", english_of(first))

    def _others(self, taken: int, *, at_most: bool, adds_up: bool) -> Iterator[int]:
        """Yield the other columns that could be the score."""
        header = self.header
        movable = {"points", "max", "measured"} if at_most else {"points"}
        known = {at for name, at in self.places.items() if name not in movable}
        known |= {at for name, ats in header.rivals.items() if name not in movable for at in ats}
        width = width_of(line.row for line in self.lines)
        if self.sheet.delimiter == ",":  # further cells come from commas, and are errors
            width = len(header.headings)
        unsure = at_most or not self._says_own(taken) or taken in self.sheet.marks.hidden_columns
        for at in range(width):
            merged = at > taken and not any(map(header.heading, range(taken + 1, at + 1)))
            if at == taken or at in known or not (merged or plain(header.heading(at))):
                continue
            if merged or at in header.rivals.get("points", ()) or self._says_own(at):
                fits = self._says_own(at) or not self._is_maximum(at)
            elif unsure or (not adds_up and self._adds_up(at, taken)):
                fits = self._has_scores(at) and not self._is_maximum(at)
            else:
                fits = False
            if self.reading.answers.preview and may_hold(header.heading(at), OWN):
                fits = fits or self.places.get("max", at) != at or not self._is_maximum(at)
            given = ((self._figure(row, at), self._figure(row, taken)) for row, _ in self.lines)
            if fits and any(other not in {None, own} for other, own in given):
                yield at

    def _says_own(self, at: int) -> bool:
        blocks = self.header.blocks
        is_title = len({blocks.get(n) for n in self.header.places.values()}) == 1
        headings = (self.header.heading(at), "" if is_title else blocks.get(at, ""))
        return any(_OWN.search(plain(text.replace("(", " "))) for text in headings)

    def _is_maximum(self, at: int) -> bool:
        """Tell whether a column has the maximum on every line, apart from bonuses and penalties."""
        given = ((self._figure(row, at), c.max) for row, c in self.lines if c.type not in OUTSIDE)
        first = next(given, None)
        return first is not None and first[0] == first[1] and all(a == b for a, b in given)

    def _has_scores(self, at: int) -> bool:
        """Return whether at least half of the lines have possible points in a column."""
        given = ((self._figure(row, at), c.max) for row, c in self.lines)
        return 2 * sum(f is not None and abs(f) <= (most or 0) for f, most in given) >= len(
            self.lines
        )

    def _adds_up(self, at: int, printed_at: int) -> bool:
        sure = (printed for printed in self.sums if printed.sure)
        return not any(any(self._differences(printed, at, printed_at)) for printed in sure)

    # Sums

    def _figure(self, row: SheetRow, at: int | None) -> Decimal | None:
        return figure(cell_at(row, at), self.reading.answers.decimal)

    def _place(self, line: ScoreLine, at: int) -> int:
        """Return the column of a line's points: that of its kind, if it is filled."""
        kind, at = line.criterion.type, self.across.get(line.criterion.code, at)
        own = self.places.get(kind, at) if kind in OUTSIDE else at
        return own if own == at or words(cell_at(line.row, own)) not in _BLANK else at

    def _points(self, line: ScoreLine, at: int) -> Decimal | None:
        """Return the points of a line, penalties below zero; None if they are not in the file."""
        place = self._place(line, at)
        if words(cell_at(line.row, place)) in _BLANK:
            return _NONE if line.criterion.rule is None else None
        points = self._figure(line.row, place)
        return -abs(points) if points and line.criterion.type == "penalty" else points

    def _sum(self, at: int) -> Decimal:
        return sum((self._points(line, at) or _NONE for line in self.lines), _NONE)

    def _parts(self, lines: Sequence[ScoreLine], at: int) -> dict[str, Decimal] | None:
        """Return the sums of ordinary points, bonuses and penalties; None if a line is unknown."""
        parts = dict.fromkeys(("points", *OUTSIDE), _NONE)
        for line in lines:
            if (points := self._points(line, at)) is None:
                return None
            kind = line.criterion.type
            parts[kind if kind in OUTSIDE else "points"] += points
        return parts

    def equations(self, at: int) -> Iterator[Equation]:
        """Yield the sums of groups, and then the totals.

        A total leaves out bonuses and penalties if it then holds, or is off as much as a group.
        """
        explained = {_NONE}
        for printed in sorted((one for one in self.sums if one.sure), key=lambda s: not s.group):
            for column, said, summed, says in self._compared(printed, at, at):
                lines = [n for n in printed.scopes[0] if column in {"points", n.criterion.type}]
                sign = -1 if all(line.criterion.type == "penalty" for line in lines) else 1
                excess = sign * (abs(summed) - abs(said))
                terms = [*self._terms(lines, at)]
                base = [*self._terms([n for n in lines if n.criterion.type not in OUTSIDE], at)]
                off = sum((term.value for term in base), -said)
                if base and off in explained and (not off or excess not in explained):
                    terms, excess = base, off
                explained.add(excess)
                place = at if column == "points" else self.places[column]
                own = Summand(self.sheet.name, printed.row.number, place, abs(said), sign=sign)
                yield Equation(terms, own, excess, says)

    def _terms(self, lines: Sequence[ScoreLine], at: int) -> Iterator[Summand]:
        """Yield the cells that may be mistyped; a bonus or penalty only if there is one."""
        for line in lines:
            row, kind, value = line.row, line.criterion.type, abs(self._points(line, at) or _NONE)
            if (most := line.criterion.max) and (value or kind not in OUTSIDE):
                place, sign = self._place(line, at), -1 if kind == "penalty" else 1
                yield Summand(self.sheet.name, row.number, place, value, most=most, sign=sign)

    def _differences(self, printed: SumRow, at: int, printed_at: int) -> Iterator[str]:
        """Yield a remark for each figure of a sum's row that the lines in a column do not give."""
        return (says for *_, says in self._compared(printed, at, printed_at) if says)

    def _compared(
        self, printed: SumRow, at: int, printed_at: int
    ) -> Iterator[tuple[str, Decimal, Decimal, str]]:
        """Yield column, figure and right sum of each figure of a sum's row; and any difference."""
        if printed.row.number in self.set_aside:
            return
        scopes = [parts for lines in printed.scopes if (parts := self._parts(lines, at))]
        written = total_in_words(printed.row) if not printed.group else ""
        given = [
            ("points", figure(written, self.reading.answers.decimal)),
            ("points", self._figure(printed.row, printed_at)),
            *((kind, self._figure(printed.row, self.places.get(kind))) for kind in OUTSIDE),
        ]
        for column, said in given:
            if said is None or not scopes or len(scopes) < len(printed.scopes):
                continue
            right = [
                one for parts in scopes for one in self._right(printed, column, parts, at) if one
            ]
            if column == "points" and printed.summing:
                right.append(self._counted(printed, printed.summing, at))
            first = self._right(printed, column, scopes[0], at)[0]
            if abs(said) not in {abs(one) for one in (first, *right)}:
                what = f"mục {printed.group}" if printed.group else "tổng cộng"
                what += f" ở {self.header.label(at)}" if self.is_settled else ""
                yield (
                    column,
                    said,
                    first,
                    differs(self.sheet.name, printed.row.number, what, said, first),
                )
            else:
                yield column, said, said, ""

    def _counted(self, printed: SumRow, summing: Summing, at: int) -> Decimal:
        """Return a sum as it counts on the card: a group's within its cap, or the card's total."""
        lines = printed.scopes[0]
        figures = {line.criterion.code: self._points(line, at) or _NONE for line in lines}
        if printed.group:
            return summing._replace(rescaling=None).uncut(figures)
        return summing.total(figures)

    def _right(
        self, printed: SumRow, column: str, parts: Mapping[str, Decimal], at: int
    ) -> list[Decimal]:
        """Return the figures that a sum may show in a column, the usual one first."""
        if column != "points":  # lines may say there what they add to or take from their maximum
            each = (self._figure(row, self.places[column]) for row, _ in printed.scopes[0])
            return [parts[column], sum((abs(one) for one in each if one), _NONE)]
        whole = sum(parts.values(), _NONE)
        if not printed.sure:
            return [whole, *parts.values()]
        apart = [parts[kind] for kind in OUTSIDE if self.places.get(kind, at) != at]
        return [whole, whole - sum(apart, _NONE), parts["points"]]

    def _unchecked(self, printed: SumRow, at: int) -> Iterator[str]:
        """Yield a remark if a sum could not be compared."""
        text = words(cell_at(printed.row, at))
        if text in _BLANK:
            return
        if self._figure(printed.row, at) is None and not total_in_words(printed.row):
            says = f"«{shown(text)}» không phải là số, nên không đối chiếu"
        elif not self.is_ours and any(self._parts(lines, at) is None for lines in printed.scopes):
            says = "không đối chiếu tổng này, vì có tiêu chí chưa có điểm trong tệp"
        else:
            return
        yield on_line(self.sheet.name, printed.row.number, says)
