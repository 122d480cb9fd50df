"""Infer from a table's numbers how a column is computed: as a sum, mean, difference or share.

A relation is such a formula together with the rows that fit it and those that do not. A run
is a sequence of neighbouring columns. Runs are first tried on a few sample rows (probes), and
only those that fit there are tried on all rows. Trying every subset of columns would be slow,
and would find relations that hold by chance. A column's step is its precision, such as 0.01.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from itertools import permutations
from typing import NamedTuple

from ledger.importing.summary_check.findings import NO_CHANCE, RelationGrounds
from ledger.tables.files.sheets import letters
from ledger.tables.grids import plain_figure
from ledger.tables.summary.columns import FigureColumn, one_line
from ledger.tables.summary.rows import SummaryRow

_ZERO, _ONE, _HUNDRED = Decimal(0), Decimal(1), Decimal(100)
USUAL_SCALES = (_HUNDRED, Decimal(1000))
_FINEST = Decimal("0.00001")
_GIVEN = frozenset({"place", "maximum", "bonus", "penalty"})
"""The kinds of columns that are inputs, for which no formula is sought."""
_RESULTS = frozenset({"total", "subtotal", "percent"})
_PROBES, _NEAR, _LONGEST = 5, 4, 14


class Formula(NamedTuple):
    """Columns with their weights, added up; then perhaps averaged, or divided by a column."""

    weights: tuple[tuple[FigureColumn, Decimal], ...]
    mean: bool = False
    over: FigureColumn | None = None
    base: Decimal = _ZERO

    def expected(self, row: SummaryRow) -> Decimal | None:
        """Return its value in a row; None if that cannot be told. Blanks are left out."""
        cells = [(c, w, row.figures[c.at]) for c, w in self.weights if c.at in row.figures]
        divisor = self.divisor(row)
        if not (cells and divisor) or any(c.at in row.broken for c, _ in self.weights):
            return None
        return (
            sum((w * (abs(f) if c.kind == "penalty" else f) for c, w, f in cells), self.base)
            / divisor
        )

    def divisor(self, row: SummaryRow) -> Decimal:
        """Return what the sum is divided by in a row."""
        if self.mean:
            return sum((w for c, w in self.weights if c.at in row.figures), _ZERO)
        return row.figures.get(self.over.at, _ZERO) if self.over else _ONE

    @property
    def subtracts(self) -> bool:
        """Whether it takes away a column that is no penalty, which may only cancel others."""
        return any(weight < 0 and column.kind != "penalty" for column, weight in self.weights)

    def is_telling(self, row: SummaryRow) -> bool:
        """Return whether a row is evidence; it is not if its result merely repeats one cell."""
        figures = [figure for c, _ in self.weights if (figure := row.figures.get(c.at))]
        enough = 1 if self.base or not self.weights[1:] else 2
        return len({*figures} if self.mean else figures) >= enough

    def witnesses(self, rows: Iterable[SummaryRow]) -> int:
        """Count the rows that differ from each other in its columns."""
        columns = [column for column, _ in self.weights] + ([self.over] if self.over else [])
        return len({tuple(row.figures.get(c.at, 0) for c in columns) for row in rows})

    def looks_rounded(self, row: SummaryRow) -> bool:
        """Return whether a row stores more digits than it shows, or has several like 33,33."""
        odd = sum(bool(row.figures.get(c.at, 0) * 20 % 1) for c, _ in self.weights)
        return odd > 1 or row.number in row.table.sheet.marks.rounded_rows

    def __str__(self) -> str:
        """Return it with the letters of the columns, as in «2 × C + D − E»."""
        text = f"{self.base or ''}"
        for column, weight in self.weights:
            times = "" if abs(weight) == 1 else f"{plain_figure(round(abs(weight), 4))} × "
            text += f" {'−' if weight < 0 else '+'} {times}{letters(column.at)}"
        text = text.removeprefix(" + ") + (f" / {letters(self.over.at)}" if self.over else "")
        return f"trung bình của {text.replace(' + ', ', ')}" if self.mean else text


class Relation(NamedTuple):
    """A formula for a column, tested on `rows`.

    `says` is the formula as text, and `right` the number of distinct rows that fit it.
    """

    formula: Formula
    says: str
    right: int
    wrong: Mapping[SummaryRow, Decimal]
    """The expected value of each row that does not fit."""
    rows: Sequence[SummaryRow]

    @property
    def holds(self) -> bool:
        """Whether nearly all rows bear it out."""
        return RelationGrounds(self.right, len(self.wrong)).suffice

    @property
    def parts(self) -> set[FigureColumn]:
        """Return the columns that it is made of."""
        return {column for column, _ in self.formula.weights}


class FigureTable:
    """The figures of one table, with the precision of each column."""

    def __init__(self, rows: Sequence[SummaryRow]) -> None:
        """Take the rows of one table."""
        self.rows = rows
        self.steps: dict[int, Decimal] = {}
        self.decimals: dict[int, int] = {}
        for column in rows[0].table.columns.figures:
            figures = (row.figures[column].normalize() for row in rows if column in row.figures)
            if places := sorted(min(int(figure.as_tuple().exponent), 0) for figure in figures):
                # Ignore the eighth of the cells with the most decimals, as outliers.
                self.steps[column] = max(_ONE.scaleb(places[len(places) // 8]), _FINEST)
                self.decimals[column] = -places[0]
        self.columns = [c for c in rows[0].table.columns.figures.values() if c.at in self.steps]

    def judge(
        self, total: FigureColumn, formula: Formula, values: Mapping[SummaryRow, Decimal | None]
    ) -> Relation:
        """Compare a column with the values that it should have, allowing for rounding."""
        step = self.steps.get(total.at, _ONE)
        expected = {
            row: value
            for row, value in values.items()
            if value is not None and total.at in row.figures
        }
        divides = formula.mean or formula.over or any(w % 1 for _, w in formula.weights)
        divides = divides or total.kind == "percent"
        gaps = {row: abs(row.figures[total.at] - value) for row, value in expected.items()}
        off = {row for row, gap in gaps.items() if gap >= (step if divides else _FINEST)}
        near = {row for row in off if gaps[row] <= self._rounding(total, formula, row)}
        is_usual = len(near) >= max(len(gaps) / 12, 4 if step < 1 else 6)
        if is_usual and formula.mean and step < 1:  # a mean of means is rounded more than once
            near = {row for row in off if gaps[row] <= self._rounding(total, formula, row) * 3}
        expects_rounding = is_usual or (divides and step < 1)
        off -= {row for row in near if expects_rounding or formula.looks_rounded(row)}
        off = {
            row
            for row in off
            if row.figures[total.at] != self._as_shown(row, total.at, expected[row])
        }
        places = max(-step.adjusted(), 2) if divides else 6
        wrong = {row: value for row, value in expected.items() if row in off}
        wrong = {
            row: value if value == round(value, 2) and not divides else round(value, places)
            for row, value in wrong.items()
        }
        right = formula.witnesses(gaps.keys() - off)
        return Relation(formula, f"{letters(total.at)} = {formula}", right, wrong, [*gaps])

    def _as_shown(self, row: SummaryRow, column: int, value: Decimal) -> Decimal:
        """Round a value to the decimals typed in a cell, or else to the most in its column."""
        decimals = row.decimals.get(column, self.decimals[column])
        return value.scaleb(decimals).to_integral_value(ROUND_HALF_UP).scaleb(-decimals)

    def doubtful(self, total: FigureColumn, relation: Relation) -> set[SummaryRow]:
        """Return the rows that differ, but may be right for a reason that the table leaves out.

        That is a cap, coarser rounding, an unseen cell, or a part that no fitting row shows.
        """
        fitting, parts = [r for r in relation.rows if r not in relation.wrong], relation.parts
        unproven_columns = {
            column.at
            for column in self.columns
            if not any(r.figures.get(column.at) for r in fitting)
        }
        unproven_columns -= {column.at for column in (total, *parts)}
        sheet, header = self.rows[0].table.sheet, self.rows[0].table.columns.header
        heads = (one_line(*row.cells or ()) for row in sheet.rows[header.first : header.last + 1])
        lists_some = "trong đó" in " ".join(heads).lower() and not any(
            column.most for column in parts
        )
        above: dict[int, Decimal] = {}
        doubtful: set[SummaryRow] = set()
        for row in self.rows:
            above |= row.figures
            if row not in relation.wrong:
                continue
            figure, value = row.figures[total.at], relation.wrong[row]
            last_digit = min(_ONE.scaleb(int(figure.normalize().as_tuple().exponent)), _ONE)
            if_filled_down = relation.formula.expected(replace(row, figures=above))
            gap, blank = abs(value - figure), {column.at for column in parts} - row.figures.keys()
            if (
                (figure in USUAL_SCALES if value > figure else lists_some)
                or (total.at not in row.decimals and gap * 2 < last_digit)
                or gap <= 1 < figure / 10_000
                or (blank if sheet.marks.hides_merges else blank & sheet.marks.hidden_columns)
                or (sheet.delimiter and if_filled_down == figure)
                or (fitting and any(map(row.figures.get, unproven_columns)))
            ):
                doubtful.add(row)
        return doubtful

    def _rounding(self, total: FigureColumn, formula: Formula, row: SummaryRow) -> Decimal:
        """Return how far rounding can move a result; among decimals, whole numbers are exact."""
        step = self.steps[total.at]
        steps = ((self.steps.get(c.at, _ZERO), abs(w)) for c, w in formula.weights)
        parts = sum(part_step * weight for part_step, weight in steps if part_step < 1 or step == 1)
        return (step + parts / abs(formula.divisor(row))) / 2

    def add_relations(self, relations: dict[FigureColumn, Relation]) -> None:
        """Add to `relations` the best-fitting formula for each column that has no reliable one."""
        known_parts = {
            part for relation in relations.values() if relation.right for part in relation.parts
        }
        scores = [c for c in self.columns if c.kind not in {"place", "percent"}]
        places = [c for c in self.columns if c.kind == "place"]
        for stage in ("runs", "subtotals", "pairs"):
            holding = {c: relation for c, relation in relations.items() if relation.holds}
            used_parts = {part for relation in holding.values() for part in relation.parts}
            lines = [scores, places]
            if stage == "subtotals":
                lines = (
                    [
                        [c for c in scores if c not in used_parts],
                        [c for c in scores if c in holding],
                    ]
                    if holding
                    else []
                )
                lines += [scores[::2], scores[1::2], [c for c in scores if c.weight != 1]]
            for total in self.columns[::-1]:
                if (
                    (total in holding and not holding[total].formula.subtracts)
                    or total.kind in _GIVEN
                    or (total in known_parts and total.kind == "part")
                ):
                    continue
                rows = [row for row in self.rows if row.figures.get(total.at)]
                probes = rows[:: max(len(rows) // _PROBES, 1)][:_PROBES]
                runs = (f for line in lines for f in self._runs(total, line, probes))
                for formula in dict.fromkeys(self._pairs(total) if stage == "pairs" else runs):
                    relation = self._try_formula(total, formula, probes)
                    best = relations.get(total)
                    if (
                        relation
                        and not _repeats(total, relation, relations)
                        and _is_better(relation, best)
                    ):
                        relations[total] = relation

    def _try_formula(
        self, total: FigureColumn, formula: Formula, probes: Sequence[SummaryRow]
    ) -> Relation | None:
        """Return a relation if more rows bear it out than chance would."""
        hits = sum(
            abs(value - row.figures[total.at]) <= self._rounding(total, formula, row) * 2
            for row in probes
            if (value := formula.expected(row)) is not None
        )
        if hits <= 1:
            return None
        relation = self.judge(total, formula, {row: formula.expected(row) for row in self.rows})
        fitting = [
            row for row in relation.rows if row not in relation.wrong and formula.is_telling(row)
        ]
        telling = [row.figures[total.at] for row in fitting]
        relation = relation._replace(right=formula.witnesses(fitting))
        if len({*telling}) <= 1:
            return None
        middle = sorted(telling)[len(telling) // 5 : len(telling) - len(telling) // 5]
        spread = (middle[-1] - middle[0]) / self.steps[total.at]
        is_close = total.layer == "own" or spread < (5 if total.kind in _RESULTS else 25)
        if is_close and (formula.mean or formula.over) and relation.wrong:
            return None  # figures that lie close together are near any mean or share
        least = (
            len(relation.wrong) / 2
            if total.kind in _RESULTS
            else max(len(relation.wrong), NO_CHANCE)
        )
        return relation if relation.holds or relation.right >= least else None

    def _runs(
        self, total: FigureColumn, line: Sequence[FigureColumn], probes: Sequence[SummaryRow]
    ) -> Iterator[Formula]:
        """Yield the sums and means of runs in `line` that nearly match `total` on the probes.

        A run starts beside that column, or at the far end of the line.
        """
        sides = [c for c in line[::-1] if c.at < total.at], [c for c in line if c.at > total.at]
        is_likely = total.kind == "total" or total in (*self.columns[:3], *self.columns[-3:])
        is_dense = len(line) * 2 > len(self.columns) + 1
        offsets, end = (_NEAR, None) if is_likely else (3 if is_dense else 1, _LONGEST)
        starts = [side[length:end] for side in sides for length in range(offsets)]
        starts += (side[::-1] for side in sides if is_likely)
        for run in starts:
            weights = [(c, -c.weight if c.kind == "penalty" else c.weight) for c in run]
            plain = [(c, _ONE.copy_sign(weight)) for c, weight in weights]
            less = [(c, -w if c.at == total.at - 1 and c.kind == "part" else w) for c, w in plain]
            for terms in dict.fromkeys(map(tuple, (weights, plain, less if is_likely else plain))):
                hits = Counter(hit for row in probes for hit in self._hits(total, terms, row))
                for offset, mean, base in sorted(hit for hit, times in hits.items() if times > 1):
                    yield Formula(tuple(sorted(terms[:offset])), mean, base=base)

    def _hits(
        self, total: FigureColumn, terms: Sequence[tuple[FigureColumn, Decimal]], row: SummaryRow
    ) -> Iterator[tuple[int, bool, Decimal]]:
        """Yield (length, is a mean, base) for each prefix of `terms` that gives a row's total.

        The base is a starting score of 100 or 1000, to which bonuses and penalties are added.
        """
        running = count = _ZERO
        figure, step, is_outside = row.figures[total.at], self.steps[total.at], True
        for length, (column, weight) in enumerate(terms, 1):
            if (part := row.figures.get(column.at)) is not None:
                running, count = (
                    running + weight * (abs(part) if weight < 0 else part),
                    count + weight,
                )
                step = max(step, self.steps[column.at] % 1)
            is_outside &= column.kind in {"bonus", "penalty"}
            if is_outside and figure - running in {100, 1000}:
                yield length, False, round(figure - running, 0)
            if length > 1 and abs(running - figure) <= step * length:
                yield length, False, _ZERO
            if (
                length > 1
                and count > 0
                and min(weight, terms[0][1]) > 0
                and abs(running - figure * count) <= step * count * 2
            ):
                yield length, True, _ZERO

    def _pairs(self, total: FigureColumn) -> Iterator[Formula]:
        """Yield the ratios, percentages and differences of the columns left of `total`."""
        before = [c for c in self.columns[::-1] if c.at < total.at]
        is_likely = total.kind != "part" or total in self.columns[-_NEAR:]
        landmarks = [c for c in before if c.kind in {"maximum", "total"}][:_NEAR]
        near = dict.fromkeys([*before[:_NEAR], *landmarks] if is_likely else before[:2])
        for part, other in permutations(near, 2):
            yield from (Formula(((part, times),), over=other) for times in (_HUNDRED, _ONE))
            yield Formula(((part, _ONE), (other, -_ONE)))
        if total.most and total.most != _HUNDRED:
            yield from (Formula(((part, total.most / _HUNDRED),)) for part in near if not part.most)
        for part in near if total.kind == "percent" else ():
            for most in [part.most] if part.most else [_HUNDRED, _HUNDRED * 10]:
                yield from (Formula(((part, times / most),)) for times in (_HUNDRED, _ONE))


def _is_better(new: Relation, old: Relation | None) -> bool:
    """Return whether a relation fits better than another; a sum goes before a mean."""
    if old is None or (old.right and not new.holds and new.parts < old.parts):
        return old is None
    new_score, old_score = (
        (side.holds, not side.formula.mean, side.right - len(side.wrong)) for side in (new, old)
    )
    return new_score > old_score or (
        new_score == old_score and old.formula.subtracts and new.parts < old.parts
    )


def _repeats(
    total: FigureColumn, relation: Relation, relations: Mapping[FigureColumn, Relation]
) -> bool:
    """Return whether a relation is only a rearrangement of one that was found."""
    return any(
        total in relations[part].parts and relations[part].holds
        for part in relation.parts
        if part in relations
    )
