"""Check the sums in a summary table (one row per unit), and its figures against their maxima.

The table is an office's spreadsheet of scores, which does not say how its totals are computed. So
we list the sums that the headings suggest (`Addition`), and keep the one that most rows fit. If
H = C + D − E holds in 19 of 20 rows, the other row is reported as wrong. If the evidence is weak,
the user is asked first. Other formulas are inferred from the numbers, in `relations.py`.
`check_sums` is the entry point.

A figure is a number in a cell. A group is a set of criteria that has a column. A layer is a stage
of scoring, such as the self-score ("own") or the review; a group may have one column for each.
A block is the heading above several columns. A `Relation` is a formula that was tested on the
rows, and its `misfits` are the rows that differ. A cut is the capping of a sum at the scale, which
is the full score.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.importing.summary_check.findings import (
    NO_EVIDENCE,
    CheckedSummary,
    RelationEvidence,
    format_exact,
)
from ledger.importing.summary_check.relations import USUAL_SCALES, FigureTable, Formula, Relation
from ledger.tables.files.sheets import column_letters
from ledger.tables.summary.columns import LAYERS, FigureColumn, maximum_in
from ledger.tables.summary.rows import SummaryRow, SummaryTable

Term = tuple[FigureColumn, ...]
"""The columns of one group, layer by layer; the last that is filled counts."""
_BONUS_OR_PENALTY = frozenset({"bonus", "penalty"})
_FEW = 3
"""Up to this many rows may contradict a heading before the heading itself is doubted."""
_NO_COLUMN = -1


class Addition(NamedTuple):
    """A total, and the terms that it is the sum of."""

    total: FigureColumn
    terms: tuple[Term, ...]
    cap: Decimal | None = None
    """The scale, if a higher sum is cut to it."""

    @property
    def maximum(self) -> Decimal | None:
        """Return the sum of the terms' maxima, without penalties; None if one is unknown."""
        maxima = [term[-1].maximum for term in self.terms if term[-1].kind != "penalty"]
        return None if None in maxima else sum(filter(None, maxima), Decimal(0))

    @property
    def is_stated(self) -> bool:
        """Whether the headings imply this sum: it is a subtotal, or each group has a layer."""
        groups = [term[-1] for term in self.terms if term[-1].kind not in _BONUS_OR_PENALTY]
        is_layered = all(column.layer and column.kind != "total" for column in groups)
        return self.total.kind == "subtotal" or is_layered

    @property
    def fills_a_scale(self) -> bool:
        """Whether the maxima of its groups, with or without the bonus, add up to a whole scale."""
        no_bonus = self._without_bonus()
        scales = {self.total.maximum} if self.total.maximum else {*USUAL_SCALES}
        return len(no_bonus.terms) > 1 and not scales.isdisjoint((self.maximum, no_bonus.maximum))

    def _without_bonus(self) -> Addition:
        return self._replace(terms=tuple(term for term in self.terms if term[-1].kind != "bonus"))

    def row_sum(self, row: SummaryRow) -> Decimal | None:
        """Return the sum in a row; None if a term is unreadable, or all groups are blank."""
        columns = [column for term in self.terms if (column := _last_filled(row, term))]
        if any(column.column_index in row.unreadable_cells for column in columns):
            return None
        if all(column.kind in _BONUS_OR_PENALTY for column in columns):
            return None
        row_sum = Decimal(0)
        for column in columns:
            figure = row.figures[column.column_index]
            row_sum += -abs(figure) if column.kind == "penalty" else figure
        return row_sum

    def expected(self, row: SummaryRow) -> Decimal | None:
        """Return the total that a row should have: its sum, perhaps cut to the scale."""
        row_sum = self.row_sum(row)
        return min(row_sum, self.cap) if row_sum and self.cap else row_sum

    def fits(self, row: SummaryRow) -> bool | None:
        """Return whether a row has the expected total; None if a figure is missing."""
        expected = self.expected(row)
        total = row.figures.get(self.total.column_index)
        return None if expected is None or total is None else expected == total

    def with_caps(self, highest: Decimal) -> Iterator[Addition]:
        """Yield this sum, and a variant capped at `highest` if the headings give that scale."""
        scale = self._without_bonus().maximum
        yield self
        if len(self.terms) > 1 and highest in {self.total.maximum, scale}:
            yield self._replace(cap=highest)

    def __str__(self) -> str:
        """Return it with the letters of the columns, as in «H = C + D − E»."""
        signs = (
            f"{'−' if term[-1].kind == 'penalty' else '+'} {column_letters(term[-1].column_index)}"
            for term in self.terms
        )
        cut = f", không quá {format_exact(self.cap)}" if self.cap else ""
        return (
            f"{column_letters(self.total.column_index)} = {' '.join(signs).removeprefix('+ ')}{cut}"
        )


def total_columns(table: SummaryTable) -> list[FigureColumn]:
    """Return a table's total columns: self-scores first, and the final total at the end."""
    totals = (column for column in table.columns.figures.values() if column.kind == "total")
    return sorted(totals, key=lambda column: (column.layer != "own", column.column_index))


def final_total_column(row: SummaryRow) -> FigureColumn | None:
    """Return the column of the total that counts for a row: the last one that is not blank."""
    return _last_filled(row, total_columns(row.table))


def _last_filled(row: SummaryRow, columns: Sequence[FigureColumn]) -> FigureColumn | None:
    for column in reversed(columns):
        if column.column_index in row.figures or column.column_index in row.unreadable_cells:
            return column
    return None


def self_score_of(row: SummaryRow) -> Decimal | None:
    """Return a row's self-score, if it has one."""
    return row.figures.get(
        max((c.column_index for c in total_columns(row.table) if c.layer == "own"), default=-1)
    )


def additions(table: SummaryTable, rows: Sequence[SummaryRow]) -> list[Addition]:
    """Return the best-fitting sum of each total, if the headings or half of the rows support it."""
    fit_counts: dict[Addition, int] = {}
    for total in table.columns.figures.values():
        if total.kind not in {"total", "subtotal"}:
            continue
        highest = max(row.figures.get(total.column_index, Decimal(0)) for row in rows)
        variants = (
            variant
            for candidate in _candidates(table, total)
            for variant in candidate.with_caps(highest)
        )
        fits = {variant: [*map(variant.fits, rows)] for variant in dict.fromkeys(variants)}
        best = max(fits, key=lambda variant: fits[variant].count(True), default=None)
        if best is None:
            continue
        fit_count = fits[best].count(True)
        misfit_count = fits[best].count(False)
        # Maxima that add up to a scale suffice if any row fits, or if there is no other total.
        is_backed_by_maxima = best.fills_a_scale and (fit_count or total_columns(table) == [total])
        if best.is_stated or is_backed_by_maxima or fit_count >= max(misfit_count, 1):
            fit_counts[best] = fit_count
    return _without_rival_layers(fit_counts)


def _without_rival_layers(fit_counts: Mapping[Addition, int]) -> list[Addition]:
    """Of the sums of groups whose layer no heading states, keep only those in the best layer.

    Several totals may fit such groups. The one that most rows fit wins; in a tie, the last.
    """
    unstated_additions = [
        addition
        for addition in fit_counts
        if not addition.is_stated and addition.terms[0][-1].kind != "total"
    ]
    best = max(reversed(unstated_additions), key=fit_counts.__getitem__, default=None)
    return [
        addition
        for addition in fit_counts
        if addition not in unstated_additions or (best and addition.total.layer == best.total.layer)
    ]


def _candidates(table: SummaryTable, total: FigureColumn) -> Iterator[Addition]:
    """Yield the sums that a column may be, the likeliest first."""
    columns = [
        column
        for column in table.columns.figures.values()
        if column.kind not in {"maximum", "place", "other"}
    ]
    if total.kind == "subtotal":
        terms = tuple(
            (column,)
            for column in columns
            if column.block and column.block == total.block and column is not total
        )
        if terms:
            yield Addition(total, terms)
    elif total.kind == "total":
        yield from _sums_of_groups(columns, total)
        yield from _sums_from_earlier_totals(columns, total)


def _sums_of_groups(columns: Sequence[FigureColumn], total: FigureColumn) -> Iterator[Addition]:
    """Yield the sums of the groups' columns, up to the total's layer or else up to each layer."""
    subtotal_blocks = {column.block for column in columns if column.kind == "subtotal"}
    parts = [
        column
        for column in columns
        if column.kind == "subtotal" or column.block not in subtotal_blocks
    ]
    for layer in [total.layer] if total.layer else [*LAYERS][::-1]:
        terms = _terms_up_to(layer, parts)
        groups = tuple(term for term in terms if term[-1].kind not in _BONUS_OR_PENALTY)
        groups_with_maxima = tuple(term for term in groups if term[-1].maximum is not None)
        # Bonuses and penalties have three readings: a blank inherits the previous layer's value;
        # a blank is zero; or only the penalties to the left of the total count.
        inheriting = tuple(term for term in terms if term[-1].kind in _BONUS_OR_PENALTY)
        blank_as_zero = tuple(term[-1:] for term in inheriting)
        left_penalties = tuple(
            (column,)
            for (column,) in blank_as_zero
            if column.kind == "penalty" and column.column_index < total.column_index
        )
        for summands in filter(None, (groups, groups_with_maxima)):
            for extras in (blank_as_zero, inheriting, left_penalties):
                yield Addition(total, summands + extras)


def _terms_up_to(layer: str, columns: Sequence[FigureColumn]) -> list[Term]:
    """Join each group's columns up to `layer` into a term; one without a layer stands alone."""
    layer_order = [None, *LAYERS]
    terms: dict[tuple[str, int | None], Term] = {}
    for column in columns:
        is_summand = column.kind not in {"total", "percent"}
        if is_summand and layer_order.index(column.layer) <= layer_order.index(layer):
            key = column.group, None if column.layer else column.column_index
            terms[key] = (*terms.get(key, ()), column)
    return [*terms.values()]


def _sums_from_earlier_totals(
    columns: Sequence[FigureColumn], total: FigureColumn
) -> Iterator[Addition]:
    """Yield each total further left, with the bonuses and penalties that follow it."""
    for before in (
        column
        for column in columns[::-1]
        if column.kind == "total" and column.column_index < total.column_index
    ):
        after = [column for column in columns if column.column_index > before.column_index]
        end = next(column.column_index for column in after if column.kind == "total")
        extras = tuple(
            (column,)
            for column in after
            if column.column_index < end and column.kind in _BONUS_OR_PENALTY
        )
        if extras and total.layer in {None, before.layer}:
            yield Addition(total, ((before,), *extras))


def check_sums(summary: CheckedSummary, table: SummaryTable, rows: Sequence[SummaryRow]) -> None:
    """Find figures that do not follow from the others or exceed their maxima; set each total."""
    figures = FigureTable(rows)
    relations: dict[FigureColumn, Relation] = {}
    sums = {entry.total: entry for entry in additions(table, rows)}
    for total, entry in sums.items():
        formula = Formula(tuple((column, Decimal(1)) for term in entry.terms for column in term))
        values = {row: entry.expected(row) for row in rows}
        relations[total] = figures.test_formula(total, formula, values)._replace(says=str(entry))
    # An inferred formula may replace a sum that fits badly; such a sum is dropped from `sums`.
    figures.add_relations(relations)
    sums = {column: entry for column, entry in sums.items() if str(entry) == relations[column].says}
    relations = {
        column: entry
        for column, entry in sorted(relations.items())
        if column in sums or not _is_other_layer(column, relations)
    }
    main = _main_column(table, figures, relations)
    relations |= dict(_guess_relations(figures, relations, main))
    confirmed_relations = {
        column: verdict
        for column, entry in relations.items()
        if (verdict := _accept_relation(summary, figures, column, entry, sums.get(column)))
    }
    for column, relation in confirmed_relations.items():
        _report_relation(summary, table, column, relation)
    _check_maxima(summary, rows, sums, confirmed_relations)
    if not relations:
        summary.unchecked.append("phép cộng: không thấy cột nào là tổng của các cột khác")
    if main and main.kind != "total":
        table.columns.figures[main.column_index] = main._replace(kind="total")
        table.columns.note_in_preview(table.sheet)
        summary.assumptions.append(f"coi {main.name} là tổng điểm")
    if main and main in confirmed_relations and confirmed_relations[main].rows:
        _ask_for_blanks(summary, rows, main, confirmed_relations[main])
    _set_totals(
        summary,
        rows,
        {column.column_index: entry.misfits for column, entry in confirmed_relations.items()},
    )


def _is_other_layer(total: FigureColumn, relations: Mapping[FigureColumn, Relation]) -> bool:
    """Return whether a total's inferred parts fit the total of another layer better.

    Most self-scores equal the review, so the same parts can seem to explain both totals.
    """
    relation = relations[total]
    if not relation.misfits:
        return False
    for column, other in relations.items():
        if column.kind != total.kind or column.layer == total.layer:
            continue
        is_rival = (
            other.parts & relation.parts and other.formula.is_mean == relation.formula.is_mean
        )
        if is_rival and (len(other.misfits), -column.column_index) < (
            len(relation.misfits),
            -total.column_index,
        ):
            return True
    return False


def _guess_relations(
    figures: FigureTable, relations: Mapping[FigureColumn, Relation], main: FigureColumn | None
) -> Iterator[tuple[FigureColumn, Relation]]:
    """Yield a guess for each total that has no formula yet: the sum of the unused columns."""
    in_use = {
        part
        for relation in relations.values()
        for part in (*relation.parts, relation.formula.divisor_column)
    }
    unused_columns = [
        column
        for column in figures.columns
        if not (column in in_use or column == main or column.is_called_maximum)
    ]
    unknown = [
        column for column in unused_columns if column.kind == "other" and column not in relations
    ]
    scores = [
        column
        for column in unused_columns
        if column.kind in {"part", "subtotal", *_BONUS_OR_PENALTY}
    ]
    summands = unknown if not scores and len(unknown) > 1 else scores
    for total in (column for column in figures.columns if column == main or column.is_called_total):
        if total in relations or (total.kind == "part" and total in in_use):
            continue
        # A layer's total takes columns without a layer only if no column of its kind has a formula.
        needs_layer = total.layer and any(column.kind == total.kind for column in relations)
        layers = {total.layer} if total.layer else {*LAYERS}
        parts = [
            column
            for column in summands
            if column != total and (column.layer in layers if column.layer else not needs_layer)
        ]
        if parts:
            weights = (-part.weight if part.kind == "penalty" else part.weight for part in parts)
            formula = Formula(tuple(zip(parts, weights, strict=True)))
            values = {row: formula.expected(row) for row in figures.rows}
            yield total, figures.test_formula(total, formula, values)


def _accept_relation(
    summary: CheckedSummary,
    figures: FigureTable,
    total: FigureColumn,
    relation: Relation,
    addition: Addition | None,
) -> Relation | None:
    """Return a relation, limited to the rows that it can judge; None if it is not accepted.

    If the evidence is weak, the user is asked to confirm it.
    """

    def is_confirmed(rows: Sequence[SummaryRow], prefix: str = "") -> bool:
        """Ask the user whether the formula applies, although `rows` differ from it."""
        example = f"{len(rows)}/{len(relation.rows)} dòng, như {rows[0].unit}"
        says, asks = f"{total.name} không khớp các phần ở {example}", f"{prefix}{relation.says}"
        return summary.confirm_relation(
            NO_EVIDENCE, rows[0].table, total.column_index, says, f"Có phải {asks} không?"
        )

    if not relation.misfits:
        return relation
    # A doubtful row differs, but may be right for a reason that the table omits, such as a cap.
    doubtful = figures.doubtful_rows(total, relation)
    errors = {row: value for row, value in relation.misfits.items() if row not in doubtful}
    fit_count = relation.witness_count
    has_lone_error = len(errors) == 1 and fit_count > len(relation.misfits)
    is_credible = addition and (addition.is_stated or addition.fills_a_scale or has_lone_error)
    is_stated = bool(is_credible and (fit_count or len(errors) <= _FEW))
    evidence = RelationEvidence(witnesses=fit_count, against=len(errors), is_stated=is_stated)
    formula = relation.formula
    is_copy = [weight for _, weight in formula.weights] == [1] and not formula.divisor_column
    if is_copy or formula.subtracts or not evidence.is_sufficient:
        return relation if is_confirmed([*relation.misfits]) else None
    doubtful_misfits = [row for row in relation.misfits if row in doubtful]
    # Ask whether "every row has" this sum; if not, the doubtful rows are left unjudged.
    if doubtful and not is_confirmed(doubtful_misfits, prefix="dòng nào cũng có "):
        judged_rows = [row for row in relation.rows if row not in doubtful]
        return relation._replace(misfits=errors, rows=judged_rows)
    return relation


def _main_column(
    table: SummaryTable, figures: FigureTable, relations: Mapping[FigureColumn, Relation]
) -> FigureColumn | None:
    """Return the final total's column: by its heading, or as the result that others feed into."""
    in_use = {part for relation in relations.values() for part in relation.parts}
    scores = [
        column
        for column in figures.columns
        if column.kind in {"part", "percent", "subtotal"} and column not in in_use
    ]
    results = [column for column in scores if column in relations]
    by_heading = [column for column in scores if column.is_called_total]
    # In a ranked table without formulas, the last score is the total if it is also the largest.
    largest: list[FigureColumn] = []
    if scores and table.columns.indexes_of("rank") and not relations:
        highest = max(
            scores,
            key=lambda column: sum(row.figures.get(column.column_index, 0) for row in figures.rows),
        )
        largest = scores[-1:] if scores[-1] == highest else []
    # The first clue that points to exactly one column decides.
    clues = total_columns(table)[-1:], results, by_heading, scores, largest
    return next((columns[0] for columns in clues if len(columns) == 1), None)


def _ask_for_blanks(
    summary: CheckedSummary, rows: Sequence[SummaryRow], total: FigureColumn, relation: Relation
) -> None:
    """Ask about the rows that have no total, though they have all parts, or some and a rank."""
    for row in (row for row in rows if not final_total_column(row)):
        has_parts = [part.column_index in row.figures for part in relation.parts]
        if all(has_parts) or (
            any(has_parts) and row.figures.keys() & row.table.columns.indexes_of("rank")
        ):
            says = f"{row.unit}: {total.name} để trống, dù các phần có điểm; có ghi sót không"
            summary.doubts.append(row.fault_at(total.column_index, says))


def _report_relation(
    summary: CheckedSummary, table: SummaryTable, total: FigureColumn, relation: Relation
) -> None:
    """Report how a column is computed, and add a finding for each row that differs."""
    formula = relation.formula
    is_sum = not formula.is_mean and len(formula.weights) > 1
    places = sorted(c.column_index for c in (total, *relation.parts, formula.divisor_column) if c)
    hidden = [
        column_letters(index) for index in places if index in table.sheet.marks.hidden_columns
    ]
    unseen = f"; cột {', '.join(hidden)} đang bị ẩn" if hidden else ""
    verb = "là tổng các cột" if is_sum else "tính từ các cột"
    summary.assumptions.append(f"{total.name} {verb}: {relation.says}{unseen}")
    summary.checked_cells.update((row, index) for row in relation.rows for index in places)
    for row, value in relation.misfits.items():
        figure = row.figures[total.column_index]
        differs = f"{'thừa' if figure > value else 'thiếu'} {format_exact(abs(figure - value))}"
        _, cap_words, cap = relation.says.partition(", không quá")
        cap_note = f"{cap_words}{cap}," if cap_words else ""
        source = f"các phần cộng lại{cap_note}" if is_sum else formula
        says = (
            f"{total.name} ghi {format_exact(figure)}, "
            f"nhưng {source} là {format_exact(value)} ({differs})"
        )
        summary.add_finding("SUM", row, total.column_index, says + unseen)


def _check_maxima(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    sums: Mapping[FigureColumn, Addition],
    relations: Mapping[FigureColumn, Relation],
) -> None:
    """Report figures that exceed their maximum.

    A maximum comes from the column's heading, from the sum of its parts' maxima, or row by row
    from a "limit": a column of maxima further left.
    """
    table = rows[0].table
    columns = [c for c in table.columns.figures.values() if c.kind not in {"percent", "place"}]
    maxima = {c: sums[c].maximum if c in sums and c.maximum is None else c.maximum for c in columns}
    totals = total_columns(table)
    maxima |= {total: maxima[totals[-1]] for total in totals if maxima[total] is None}
    # Columns that a formula starts from, as in «100 − deductions», are not limits.
    bases = {
        part for relation in relations.values() for part in relation.parts if part.kind == "maximum"
    }
    starts = {relation.formula.base for relation in relations.values()}
    bases |= {c for c in columns if all(row.figures.get(c.column_index) in starts for row in rows)}

    last_limit = _NO_COLUMN
    used_limits: set[int] = set()
    for column in columns:
        if column.kind == "maximum":
            last_limit = _NO_COLUMN if column in bases else column.column_index
        elif column.kind == "bonus":  # a bonus may lift a total above the maximum
            last_limit = _NO_COLUMN
        is_limited = column.kind in {"total", "subtotal"} or column.column_index == last_limit + 1
        limit_index = last_limit if is_limited else _NO_COLUMN
        maximum = maxima[column] or maximum_in(column.block)
        if _check_column(summary, rows, column, maximum=maximum, limit_index=limit_index):
            used_limits.add(limit_index)

    # For each limit that was not used, ask whether it limits the next score column.
    scores = [column for column in columns if not column.is_called_maximum]
    limits = [column for column in columns if column not in {*scores, *bases}] if scores else []
    for limit in limits:
        limit_index = limit.column_index
        if limit_index in used_limits:
            continue
        score = next((column for column in scores if column.column_index > limit_index), scores[-1])
        says = f"{limit.name} chưa được so với cột nào"
        asks = f"Có phải cột {column_letters(limit_index)} là mức tối đa của {score.name} không?"
        if not summary.confirm_relation(NO_EVIDENCE, table, limit_index, says, asks):
            continue
        if _check_column(summary, rows, score, maximum=None, limit_index=limit_index):
            used_limits.add(limit_index)
    if not used_limits:
        summary.unchecked.append("điểm tối đa: bảng không ghi")  # the table states no maxima


def _check_column(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    column: FigureColumn,
    *,
    maximum: Decimal | None,
    limit_index: int,
) -> bool:
    """Report figures above `maximum`, or else their row's limit; return whether any had either."""
    index = column.column_index
    row_maxima = {
        row: row_maximum
        for row in rows
        if index in row.figures and (row_maximum := maximum or row.figures.get(limit_index))
    }
    size = abs if column.kind == "penalty" else Decimal
    rows_over = [row for row in row_maxima if size(row.figures[index]) > row_maxima[row]]
    # If most rows exceed the maximum, it may not apply to this column, so the user is asked.
    tolerated_count = max(_FEW if column.maximum else 0, len(row_maxima) / 2)
    evidence = RelationEvidence(is_stated=len(rows_over) <= tolerated_count)
    says = f"{column.name} quá mức tối đa ở {len(rows_over)}/{len(row_maxima)} dòng"
    asks = f"Mức tối đa có áp dụng cho cột {column_letters(index)} không?"
    if summary.confirm_relation(evidence, rows[0].table, index, says, asks):
        for row in row_maxima:
            summary.checked_cells.update([(row, index), (row, limit_index)])
        for row in rows_over:
            says = (
                f"ghi {format_exact(row.figures[index])}, "
                f"quá mức tối đa {format_exact(row_maxima[row])}"
            )
            summary.add_finding("MAXIMUM", row, index, f"{column.name} {says}")
    return bool(row_maxima)


def _set_totals(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    corrections: Mapping[int, Mapping[SummaryRow, Decimal]],
) -> None:
    # Store each row's printed and corrected total. Self-scores count only if no row got further.
    totals = {row: total for row in rows if (total := final_total_column(row))}
    is_reviewed = any(total.layer != "own" for total in totals.values())
    for row, total in totals.items():
        if total.column_index in row.figures and not (total.layer == "own" and is_reviewed):
            summary.printed_totals[row] = row.figures[total.column_index]
            summary.totals[row] = corrections.get(total.column_index, {}).get(
                row, row.figures[total.column_index]
            )


def scale_in(table: SummaryTable) -> Decimal | None:
    """Return the full score, with the bonus, that a table's headings state, or None."""
    parts = (
        addition.maximum
        for total in total_columns(table)[-1:]
        for addition in _candidates(table, total)
    )
    return next(filter(None, (*(c.maximum for c in total_columns(table)[::-1]), *parts)), None)
