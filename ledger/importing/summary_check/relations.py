"""Infer from a table's numbers how a column is computed: as a sum, mean, difference or share.

The table is an imported summary of scores; rows that break the inferred formula may be mistakes.
A relation is a formula, such as E = B + C − D, together with the rows that fit it (witnesses) and
those that do not (misfits). `total` is the column being explained, and the formula's columns are
its parts. A column's step is its precision, such as 0.01; the kind "place" means a rank.

A run is a sequence of neighbouring columns. Runs are first tried on a few sample rows (probes), and
only those that fit there are tried on all rows. Trying every subset of columns would be slow,
and would find relations that hold by chance.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from itertools import permutations
from typing import NamedTuple

from ledger.importing.summary_check.findings import ROWS_BEYOND_CHANCE, RelationEvidence
from ledger.tables.files.sheets import column_letters
from ledger.tables.grids import plain_figure
from ledger.tables.summary.columns import FigureColumn, one_line
from ledger.tables.summary.rows import SummaryRow

_ZERO, _ONE, _HUNDRED = Decimal(0), Decimal(1), Decimal(100)
USUAL_SCALES = (_HUNDRED, Decimal(1000))
_FINEST = Decimal("0.00001")
_INPUT_KINDS = frozenset({"place", "maximum", "bonus", "penalty"})
"""The kinds of columns that are inputs, for which no formula is sought."""
_RESULT_KINDS = frozenset({"total", "subtotal", "percent"})
_PROBES, _NEAR, _LONGEST = 5, 4, 14
"""Search limits: sample rows; columns that count as nearby; run length for an unlikely total."""


class Formula(NamedTuple):
    """Columns with their weights, added up; then perhaps averaged, or divided by a column."""

    weights: tuple[tuple[FigureColumn, Decimal], ...]
    is_mean: bool = False
    divisor_column: FigureColumn | None = None
    base: Decimal = _ZERO

    def expected(self, row: SummaryRow) -> Decimal | None:
        """Return its value in a row; None if that cannot be told. Blanks are left out."""
        cells = [
            (column, weight, row.figures[column.column_index])
            for column, weight in self.weights
            if column.column_index in row.figures
        ]
        divisor = self.divisor(row)
        if not (cells and divisor) or any(
            column.column_index in row.unreadable_cells for column, _ in self.weights
        ):
            return None
        return (
            sum(
                (
                    weight * (abs(figure) if column.kind == "penalty" else figure)
                    for column, weight, figure in cells
                ),
                self.base,
            )
            / divisor
        )

    def divisor(self, row: SummaryRow) -> Decimal:
        """Return what the sum is divided by in a row."""
        if self.is_mean:
            return sum((w for c, w in self.weights if c.column_index in row.figures), _ZERO)
        return (
            row.figures.get(self.divisor_column.column_index, _ZERO)
            if self.divisor_column
            else _ONE
        )

    @property
    def subtracts(self) -> bool:
        """Whether it subtracts a non-penalty column, a term that may merely cancel out others."""
        return any(weight < 0 and column.kind != "penalty" for column, weight in self.weights)

    def is_evidence(self, row: SummaryRow) -> bool:
        """Return whether a row is evidence; it is not if its result merely repeats one cell."""
        figures = [figure for c, _ in self.weights if (figure := row.figures.get(c.column_index))]
        enough = 1 if self.base or len(self.weights) <= 1 else 2
        return len({*figures} if self.is_mean else figures) >= enough

    def count_witnesses(self, rows: Iterable[SummaryRow]) -> int:
        """Count the rows that differ from each other in its columns."""
        columns = [column for column, _ in self.weights] + (
            [self.divisor_column] if self.divisor_column else []
        )
        return len({tuple(row.figures.get(c.column_index, 0) for c in columns) for row in rows})

    def looks_rounded(self, row: SummaryRow) -> bool:
        """Return whether a row stores more digits than it shows, or has several like 33,33."""
        # Count the cells that are not multiples of 0.05.
        odd = sum(bool(row.figures.get(c.column_index, 0) * 20 % 1) for c, _ in self.weights)
        return odd > 1 or row.number in row.table.sheet.marks.rounded_rows

    def __str__(self) -> str:
        """Return it with the letters of the columns, as in «2 × C + D − E»."""
        text = f"{self.base or ''}"
        for column, weight in self.weights:
            times = "" if abs(weight) == 1 else f"{plain_figure(round(abs(weight), 4))} × "
            text += f" {'−' if weight < 0 else '+'} {times}{column_letters(column.column_index)}"
        text = text.removeprefix(" + ") + (
            f" / {column_letters(self.divisor_column.column_index)}" if self.divisor_column else ""
        )
        return f"trung bình của {text.replace(' + ', ', ')}" if self.is_mean else text


class Relation(NamedTuple):
    """A formula for a column, tested on `rows`.

    `says` is the formula as text, and `witness_count` the number of distinct rows that fit it.
    """

    formula: Formula
    says: str
    witness_count: int
    misfits: Mapping[SummaryRow, Decimal]
    """The expected value of each row that does not fit."""
    rows: Sequence[SummaryRow]

    @property
    def holds(self) -> bool:
        """Whether nearly all rows bear it out."""
        return RelationEvidence(self.witness_count, len(self.misfits)).is_sufficient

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
            if exponents := sorted(min(int(figure.as_tuple().exponent), 0) for figure in figures):
                # Ignore the eighth of the cells with the most decimals, as outliers.
                self.steps[column] = max(_ONE.scaleb(exponents[len(exponents) // 8]), _FINEST)
                self.decimals[column] = -exponents[0]
        self.columns = [
            figure_column
            for figure_column in rows[0].table.columns.figures.values()
            if figure_column.column_index in self.steps
        ]

    def test_formula(
        self, total: FigureColumn, formula: Formula, values: Mapping[SummaryRow, Decimal | None]
    ) -> Relation:
        """Compare a column with the values that it should have, allowing for rounding."""
        step = self.steps.get(total.column_index, _ONE)
        expected = {
            row: value
            for row, value in values.items()
            if value is not None and total.column_index in row.figures
        }
        divides = (
            formula.is_mean or formula.divisor_column or any(w % 1 for _, w in formula.weights)
        )
        divides = divides or total.kind == "percent"
        gaps = {
            row: abs(row.figures[total.column_index] - value) for row, value in expected.items()
        }
        misfitting = {row for row, gap in gaps.items() if gap >= (step if divides else _FINEST)}

        def within_tolerance(times: int) -> set[SummaryRow]:
            tolerances = {row: self._rounding_tolerance(total, formula, row) for row in misfitting}
            return {row for row in misfitting if gaps[row] <= tolerances[row] * times}

        has_decimals = step < 1
        within_rounding = within_tolerance(times=1)
        # If many rows are off by no more than rounding explains, the table rounds as a rule.
        usually_rounds = len(within_rounding) >= max(len(gaps) / 12, 4 if has_decimals else 6)
        if usually_rounds and formula.is_mean and has_decimals:
            within_rounding = within_tolerance(times=3)  # a mean of means is rounded more than once
        expects_rounding = usually_rounds or (divides and has_decimals)
        misfitting -= {
            row for row in within_rounding if expects_rounding or formula.looks_rounded(row)
        }
        misfitting = {
            row
            for row in misfitting
            if row.figures[total.column_index]
            != self._as_shown(row, total.column_index, expected[row])
        }
        shown_decimals = max(-step.adjusted(), 2) if divides else 6
        wrong = {row: value for row, value in expected.items() if row in misfitting}
        wrong = {
            row: value if value == round(value, 2) and not divides else round(value, shown_decimals)
            for row, value in wrong.items()
        }
        witness_count = formula.count_witnesses(gaps.keys() - misfitting)
        return Relation(
            formula,
            f"{column_letters(total.column_index)} = {formula}",
            witness_count,
            wrong,
            [*gaps],
        )

    def _as_shown(self, row: SummaryRow, column: int, value: Decimal) -> Decimal:
        """Round a value to the decimals typed in a cell, or else to the most in its column."""
        decimals = row.decimals.get(column, self.decimals[column])
        return value.scaleb(decimals).to_integral_value(ROUND_HALF_UP).scaleb(-decimals)

    def doubtful_rows(self, total: FigureColumn, relation: Relation) -> set[SummaryRow]:
        """Return the rows that differ, but may be right for a reason that the table leaves out.

        That is a cap, coarser rounding, an unseen cell, or a part that no fitting row shows.
        """
        fitting, parts = [r for r in relation.rows if r not in relation.misfits], relation.parts
        unproven_columns = {
            column.column_index
            for column in self.columns
            if not any(r.figures.get(column.column_index) for r in fitting)
        }
        unproven_columns -= {column.column_index for column in (total, *parts)}
        sheet, header = self.rows[0].table.sheet, self.rows[0].table.columns.header
        heads = (
            one_line(*row.cells or ()) for row in sheet.rows[header.first_row : header.last_row + 1]
        )
        # «trong đó» (of which) in a heading: the columns may show only some parts of the total.
        lists_some = "trong đó" in " ".join(heads).lower() and not any(
            column.maximum for column in parts
        )
        filled_down: dict[int, Decimal] = {}
        doubtful: set[SummaryRow] = set()
        for row in self.rows:
            filled_down |= row.figures
            if row not in relation.misfits:
                continue
            figure, value = row.figures[total.column_index], relation.misfits[row]
            last_digit = min(_ONE.scaleb(int(figure.normalize().as_tuple().exponent)), _ONE)
            if_filled_down = relation.formula.expected(replace(row, figures=filled_down))
            gap = abs(value - figure)
            blank = {column.column_index for column in parts} - row.figures.keys()
            is_capped_or_partial = figure in USUAL_SCALES if value > figure else lists_some
            is_rounded = total.column_index not in row.decimals and gap * 2 < last_digit
            is_negligible = gap <= 1 < figure / 10_000
            unseen = blank if sheet.marks.hides_merges else blank & sheet.marks.hidden_columns
            is_merged = sheet.delimiter and if_filled_down == figure
            has_unproven_part = fitting and any(map(row.figures.get, unproven_columns))
            lacks_data = unseen or is_merged or has_unproven_part
            if is_capped_or_partial or is_rounded or is_negligible or lacks_data:
                doubtful.add(row)
        return doubtful

    def _rounding_tolerance(
        self, total: FigureColumn, formula: Formula, row: SummaryRow
    ) -> Decimal:
        """Return how far rounding can move a result; among decimals, whole numbers are exact."""
        step = self.steps[total.column_index]
        steps = ((self.steps.get(c.column_index, _ZERO), abs(w)) for c, w in formula.weights)
        parts = sum(part_step * weight for part_step, weight in steps if part_step < 1 or step == 1)
        return (step + parts / abs(formula.divisor(row))) / 2

    def add_relations(self, relations: dict[FigureColumn, Relation]) -> None:
        """Add to `relations` the best-fitting formula for each column that has no reliable one."""
        known_parts = {
            part
            for relation in relations.values()
            if relation.witness_count
            for part in relation.parts
        }
        # Try runs, then runs within selections of the columns, then formulas of one or two columns.
        for stage in ("runs", "subtotals", "pairs"):
            holding = {c: relation for c, relation in relations.items() if relation.holds}
            lines = self._lines_to_search(holding, selections=stage == "subtotals")
            for total in self.columns[::-1]:
                is_explained = total in holding and not holding[total].formula.subtracts
                is_known_part = total.kind == "part" and total in known_parts
                if is_explained or is_known_part or total.kind in _INPUT_KINDS:
                    continue
                rows = [row for row in self.rows if row.figures.get(total.column_index)]
                probes = rows[:: max(len(rows) // _PROBES, 1)][:_PROBES]
                runs = (f for line in lines for f in self._run_formulas(total, line, probes))
                formulas = self._pair_formulas(total) if stage == "pairs" else runs
                for formula in dict.fromkeys(formulas):
                    relation = self._try_formula(total, formula, probes)
                    if relation is None or _is_rearrangement(total, relation, relations):
                        continue
                    if _is_better(relation, relations.get(total)):
                        relations[total] = relation

    def _lines_to_search(
        self, holding: Mapping[FigureColumn, Relation], *, selections: bool
    ) -> list[list[FigureColumn]]:
        """Return the lists of columns ("lines") to seek runs in: whole kinds, or `selections`."""
        scores = [column for column in self.columns if column.kind not in {"place", "percent"}]
        if not selections:
            ranks = [column for column in self.columns if column.kind == "place"]
            return [scores, ranks]
        every_other = [scores[::2], scores[1::2]]
        weighted_columns = [column for column in scores if column.weight != 1]
        if not holding:
            return [*every_other, weighted_columns]
        used_parts = {part for relation in holding.values() for part in relation.parts}
        unused_columns = [column for column in scores if column not in used_parts]
        subtotals = [column for column in scores if column in holding]
        return [unused_columns, subtotals, *every_other, weighted_columns]

    def _try_formula(
        self, total: FigureColumn, formula: Formula, probes: Sequence[SummaryRow]
    ) -> Relation | None:
        """Return a relation if more rows bear it out than chance would."""
        hits = sum(
            abs(value - row.figures[total.column_index])
            <= self._rounding_tolerance(total, formula, row) * 2
            for row in probes
            if (value := formula.expected(row)) is not None
        )
        if hits <= 1:
            return None
        relation = self.test_formula(
            total, formula, {row: formula.expected(row) for row in self.rows}
        )
        fitting = [
            row for row in relation.rows if row not in relation.misfits and formula.is_evidence(row)
        ]
        fitting_totals = [row.figures[total.column_index] for row in fitting]
        relation = relation._replace(witness_count=formula.count_witnesses(fitting))
        if len({*fitting_totals}) <= 1:
            return None
        fifth = len(fitting_totals) // 5  # left out at either end, as outliers
        middle = sorted(fitting_totals)[fifth : len(fitting_totals) - fifth]
        spread = (middle[-1] - middle[0]) / self.steps[total.column_index]
        is_self_score = total.layer == "own"
        is_clustered = is_self_score or spread < (5 if total.kind in _RESULT_KINDS else 25)
        if is_clustered and (formula.is_mean or formula.divisor_column) and relation.misfits:
            return None  # figures that lie close together are near any mean or share
        min_witnesses = (
            len(relation.misfits) / 2
            if total.kind in _RESULT_KINDS
            else max(len(relation.misfits), ROWS_BEYOND_CHANCE)
        )
        return relation if relation.holds or relation.witness_count >= min_witnesses else None

    def _run_formulas(
        self, total: FigureColumn, line: Sequence[FigureColumn], probes: Sequence[SummaryRow]
    ) -> Iterator[Formula]:
        """Yield the sums and means of runs in `line` that nearly match `total` on the probes.

        A run starts beside that column, or at the far end of the line.
        """
        sides = (
            [column for column in line[::-1] if column.column_index < total.column_index],
            [column for column in line if column.column_index > total.column_index],
        )
        is_likely_total = total.kind == "total" or total in (*self.columns[:3], *self.columns[-3:])
        is_dense = len(line) * 2 > len(self.columns) + 1
        few_offsets = 3 if is_dense else 1
        # A likely total gets a wider search: its runs may start further off, and have any length.
        offsets, end = (_NEAR, None) if is_likely_total else (few_offsets, _LONGEST)
        starts = [side[offset:end] for side in sides for offset in range(offsets)]
        starts += (side[::-1] for side in sides if is_likely_total)
        for run in starts:
            weights = [
                (column, -column.weight if column.kind == "penalty" else column.weight)
                for column in run
            ]
            plain = [(column, _ONE.copy_sign(weight)) for column, weight in weights]
            minus_neighbour = [
                (
                    column,
                    -sign
                    if column.column_index == total.column_index - 1 and column.kind == "part"
                    else sign,
                )
                for column, sign in plain
            ]
            # Try the stated weights, then none, then subtracting the part just left of the total.
            variants = [weights, plain, minus_neighbour] if is_likely_total else [weights, plain]
            for terms in dict.fromkeys(map(tuple, variants)):
                hits = Counter(
                    hit for row in probes for hit in self._matching_prefixes(total, terms, row)
                )
                for length, mean, base in sorted(hit for hit, times in hits.items() if times > 1):
                    yield Formula(tuple(sorted(terms[:length])), mean, base=base)

    def _matching_prefixes(
        self, total: FigureColumn, terms: Sequence[tuple[FigureColumn, Decimal]], row: SummaryRow
    ) -> Iterator[tuple[int, bool, Decimal]]:
        """Yield (length, is a mean, base) for each prefix of `terms` that gives a row's total.

        The base is a starting score of 100 or 1000, to which bonuses and penalties are added.
        """
        running = count = _ZERO
        figure, step = row.figures[total.column_index], self.steps[total.column_index]
        only_adjustments = True  # the prefix has only bonuses and penalties
        for length, (column, weight) in enumerate(terms, 1):
            if (part := row.figures.get(column.column_index)) is not None:
                running += weight * (abs(part) if weight < 0 else part)
                count += weight
                step = max(step, self.steps[column.column_index] % 1)
            only_adjustments &= column.kind in {"bonus", "penalty"}
            if only_adjustments and figure - running in {100, 1000}:
                yield length, False, round(figure - running, 0)
            if length > 1 and abs(running - figure) <= step * length:
                yield length, False, _ZERO
            can_be_mean = length > 1 and count > 0 and min(weight, terms[0][1]) > 0
            if can_be_mean and abs(running - figure * count) <= step * count * 2:
                yield length, True, _ZERO

    def _pair_formulas(self, total: FigureColumn) -> Iterator[Formula]:
        """Yield the ratios, percentages and differences of the columns left of `total`."""
        before = [c for c in self.columns[::-1] if c.column_index < total.column_index]
        is_likely = total.kind != "part" or total in self.columns[-_NEAR:]
        landmarks = [c for c in before if c.kind in {"maximum", "total"}][:_NEAR]
        near = dict.fromkeys([*before[:_NEAR], *landmarks] if is_likely else before[:2])
        for part, other in permutations(near, 2):
            yield from (
                Formula(((part, times),), divisor_column=other) for times in (_HUNDRED, _ONE)
            )
            yield Formula(((part, _ONE), (other, -_ONE)))
        if total.maximum and total.maximum != _HUNDRED:
            yield from (
                Formula(((part, total.maximum / _HUNDRED),)) for part in near if not part.maximum
            )
        for part in near if total.kind == "percent" else ():
            for most in [part.maximum] if part.maximum else [_HUNDRED, _HUNDRED * 10]:
                yield from (Formula(((part, times / most),)) for times in (_HUNDRED, _ONE))


def _is_better(new: Relation, old: Relation | None) -> bool:
    """Return whether `new` fits better than `old`; a sum is preferred to a mean."""
    if old is None:
        return True
    if old.witness_count and not new.holds and new.parts < old.parts:
        return False
    new_score, old_score = (
        (side.holds, not side.formula.is_mean, side.witness_count - len(side.misfits))
        for side in (new, old)
    )
    return new_score > old_score or (
        new_score == old_score and old.formula.subtracts and new.parts < old.parts
    )


def _is_rearrangement(
    total: FigureColumn, relation: Relation, relations: Mapping[FigureColumn, Relation]
) -> bool:
    """Return whether a relation is only a rearrangement of one that was found."""
    return any(
        total in relations[part].parts and relations[part].holds
        for part in relation.parts
        if part in relations
    )
