"""Check the sums in a summary table (one row per unit), and its figures against their maxima.

A group is a set of criteria that has a column. A layer is a stage of scoring, such as the
self-score or the review; a group may have one column for each. An `Addition` is a sum that
the headings suggest. Other formulas are inferred from the numbers, in `relations.py`.
A cut is the capping of a sum at the scale, which is the full score.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.importing.summary_check.findings import (
    A_GUESS,
    CheckedSummary,
    RelationGrounds,
    exactly,
)
from ledger.importing.summary_check.relations import USUAL_SCALES, FigureTable, Formula, Relation
from ledger.tables.files.sheets import letters
from ledger.tables.summary.columns import LAYERS, FigureColumn, most_in
from ledger.tables.summary.rows import SummaryRow, SummaryTable

Term = tuple[FigureColumn, ...]
"""The columns of one group, layer by layer; the last that is filled counts."""
_OUTSIDE = frozenset({"bonus", "penalty"})
_FEW = 3


class Addition(NamedTuple):
    """A total, and the terms that it is the sum of."""

    total: FigureColumn
    terms: tuple[Term, ...]
    cut: Decimal | None = None
    """The scale, if a higher sum is cut to it."""

    @property
    def most(self) -> Decimal | None:
        """Return the sum of the terms' maxima; None unless all are known."""
        maxima = [term[-1].most for term in self.terms if term[-1].kind != "penalty"]
        return None if None in maxima else sum(filter(None, maxima), Decimal(0))

    @property
    def is_stated(self) -> bool:
        """Whether the headings say that its groups belong to the total's layer, or to its group."""
        groups = [term[-1] for term in self.terms if term[-1].kind not in _OUTSIDE]
        is_layered = all(column.layer and column.kind != "total" for column in groups)
        return self.total.kind == "subtotal" or is_layered

    @property
    def fills_a_scale(self) -> bool:
        """Whether the maxima of its groups, with or without the bonus, add up to a whole scale."""
        inside = self._replace(terms=tuple(t for t in self.terms if t[-1].kind != "bonus"))
        scales = {self.total.most} if self.total.most else {*USUAL_SCALES}
        return len(inside.terms) > 1 and not scales.isdisjoint((self.most, inside.most))

    def of(self, row: SummaryRow) -> Decimal | None:
        """Return the sum in a row; None if a term is unreadable, or all groups are blank."""
        latest = [
            next((c for c in term[::-1] if c.at in row.figures or c.at in row.broken), None)
            for term in self.terms
        ]
        cells = [column for column in latest if column]
        if any(c.at in row.broken for c in cells) or all(c.kind in _OUTSIDE for c in cells):
            return None
        terms = ((c.kind == "penalty", row.figures[c.at]) for c in cells)
        return sum(
            (-abs(figure) if is_penalty else figure for is_penalty, figure in terms), Decimal(0)
        )

    def expected(self, row: SummaryRow) -> Decimal | None:
        """Return the total that a row should have: its sum, perhaps cut to the scale."""
        row_sum = self.of(row)
        return min(row_sum, self.cut) if row_sum and self.cut else row_sum

    def fits(self, row: SummaryRow) -> bool | None:
        """Return whether a row has the expected total; None if a figure is missing."""
        expected = self.expected(row)
        total = row.figures.get(self.total.at)
        return None if expected is None or total is None else expected == total

    def with_cuts(self, highest: Decimal) -> Iterator[Addition]:
        """Yield this sum, and a variant capped at `highest` if the headings give that scale."""
        scale = Addition(self.total, tuple(t for t in self.terms if t[-1].kind != "bonus")).most
        yield self
        if self.terms[1:] and highest in {self.total.most, scale}:
            yield self._replace(cut=highest)

    def __str__(self) -> str:
        """Return it with the letters of the columns, as in «H = C + D − E»."""
        signs = (
            f"{'−' if term[-1].kind == 'penalty' else '+'} {letters(term[-1].at)}"
            for term in self.terms
        )
        cut = f", không quá {exactly(self.cut)}" if self.cut else ""
        return f"{letters(self.total.at)} = {' '.join(signs).removeprefix('+ ')}{cut}"


def totals_in(table: SummaryTable) -> list[FigureColumn]:
    """Return a table's total columns: self-scores first, and the final total at the end."""
    totals = (column for column in table.columns.figures.values() if column.kind == "total")
    return sorted(totals, key=lambda column: (column.layer != "own", column.at))


def total_of(row: SummaryRow) -> FigureColumn | None:
    """Return the column of the total that counts for a row: the last one that is not blank."""
    columns = (c for c in totals_in(row.table)[::-1] if c.at in row.figures or c.at in row.broken)
    return next(columns, None)


def own_total(row: SummaryRow) -> Decimal | None:
    """Return a row's self-score, if it has one."""
    return row.figures.get(
        max((c.at for c in totals_in(row.table) if c.layer == "own"), default=-1)
    )


def additions(table: SummaryTable, rows: Sequence[SummaryRow]) -> list[Addition]:
    """Return the sum that each total is, as far as the headings or half of the rows bear it out.

    Groups without a layer belong to the one layer that they fit best.
    """
    best: dict[Addition, int] = {}
    for total in (c for c in table.columns.figures.values() if c.kind in {"total", "subtotal"}):
        highest = max(row.figures.get(total.at, Decimal(0)) for row in rows)
        ways = (
            way for addition in _candidates(table, total) for way in addition.with_cuts(highest)
        )
        fits = {addition: [*map(addition.fits, rows)] for addition in dict.fromkeys(ways)}
        addition = max(fits, key=lambda addition: fits[addition].count(True), default=None)
        right, wrong = (fits[addition].count(fit) if addition else 0 for fit in (True, False))
        is_plain = addition and addition.fills_a_scale and (right or totals_in(table) == [total])
        if addition and (addition.is_stated or is_plain or right >= max(wrong, 1)):
            best[addition] = right
    loose = [
        addition
        for addition in best
        if not addition.is_stated and addition.terms[0][-1].kind != "total"
    ]
    owner = max(loose[::-1], key=best.__getitem__, default=None)
    return [
        addition
        for addition in best
        if addition not in loose or (owner and addition.total.layer == owner.total.layer)
    ]


def _candidates(table: SummaryTable, total: FigureColumn) -> Iterator[Addition]:
    """Yield the sums that a column may be, the likeliest first."""
    columns = [
        column
        for column in table.columns.figures.values()
        if column.kind not in {"maximum", "place", "other"}
    ]
    if total.kind == "subtotal":
        parts = (
            (column,)
            for column in columns
            if column.block and column.block == total.block and column is not total
        )
        yield from (Addition(total, terms) for terms in [tuple(parts)] if terms)
    if total.kind != "total":
        return
    subtotal_blocks = {column.block for column in columns if column.kind == "subtotal"}
    parts_ = [
        column
        for column in columns
        if column.kind == "subtotal" or column.block not in subtotal_blocks
    ]
    for layer in [total.layer] if total.layer else [*LAYERS][::-1]:
        groups: dict[tuple[str, str], Term] = {}
        for part in (column for column in parts_ if column.kind not in {"total", "percent"}):
            if [None, *LAYERS].index(part.layer) <= [None, *LAYERS].index(layer):
                key = part.group, "" if part.layer else str(part.at)
                groups[key] = (*groups.get(key, ()), part)
        inside = tuple(t for t in groups.values() if t[-1].kind not in _OUTSIDE)
        outside = tuple(t for t in groups.values() if t[-1].kind in _OUTSIDE)
        with_maxima = tuple(term for term in inside if term[-1].most is not None)
        anew = tuple(term[-1:] for term in outside)  # a blank bonus is none, or is as before
        penalties = tuple(t for t in anew if t[-1].kind == "penalty" and t[-1].at < total.at)
        for terms in filter(None, (inside, with_maxima)):
            yield from (Addition(total, terms + extras) for extras in (anew, outside, penalties))
    for before in (
        column for column in columns[::-1] if column.kind == "total" and column.at < total.at
    ):
        after = [column for column in columns if column.at > before.at]
        end = next(column.at for column in after if column.kind == "total")
        extras = tuple((column,) for column in after if column.at < end and column.kind in _OUTSIDE)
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
        relations[total] = figures.judge(total, formula, values)._replace(says=str(entry))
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
        table.columns.figures[main.at] = main._replace(kind="total")
        table.columns.show(table.sheet)
        summary.understood.append(f"coi {main.name} là tổng điểm")
    if main and main in confirmed_relations and confirmed_relations[main].rows:
        _ask_for_blanks(summary, rows, main, confirmed_relations[main])
    _set_totals(
        summary, rows, {column.at: entry.wrong for column, entry in confirmed_relations.items()}
    )


def _is_other_layer(total: FigureColumn, relations: Mapping[FigureColumn, Relation]) -> bool:
    """Return whether a total's inferred parts fit the total of another layer better.

    Most self-scores equal the review, so the same parts can seem to explain both totals.
    """
    relation = relations[total]
    if not relation.wrong:
        return False
    for column, other in relations.items():
        if column.kind != total.kind or column.layer == total.layer:
            continue
        is_rival = other.parts & relation.parts and other.formula.mean == relation.formula.mean
        if is_rival and (len(other.wrong), -column.at) < (len(relation.wrong), -total.at):
            return True
    return False


def _guess_relations(
    figures: FigureTable, relations: Mapping[FigureColumn, Relation], main: FigureColumn | None
) -> Iterator[tuple[FigureColumn, Relation]]:
    """Yield each total without a relation, as the sum of the columns that may be its parts."""
    in_use = {
        part for relation in relations.values() for part in (*relation.parts, relation.formula.over)
    }
    left = [c for c in figures.columns if not (c in in_use or c == main or c.is_called_maximum)]
    others = [c for c in left if c.kind == "other" and c not in relations]
    left = [c for c in left if c.kind in {"part", "subtotal", *_OUTSIDE}]
    for total in (c for c in figures.columns if c == main or c.is_called_total):
        is_shared = total.layer and any(c.kind == total.kind for c in relations)
        layers = {total.layer} if is_shared else {None, *([total.layer] if total.layer else LAYERS)}
        parts = [c for c in left or others * (len(others) > 1) if c != total and c.layer in layers]
        if parts and total not in relations and not (total.kind == "part" and total in in_use):
            weights = ((c, -c.weight if c.kind == "penalty" else c.weight) for c in parts)
            formula = Formula(tuple(weights))
            values = {row: formula.expected(row) for row in figures.rows}
            yield total, figures.judge(total, formula, values)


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
        example = f"{len(rows)}/{len(relation.rows)} dòng, như {rows[0].unit}"
        says, asks = f"{total.name} không khớp các phần ở {example}", f"{prefix}{relation.says}"
        return summary.accepts(A_GUESS, rows[0].table, total.at, says, f"Có phải {asks} không?")

    if not relation.wrong:
        return relation
    right, doubtful = relation.right, figures.doubtful(total, relation)
    sure = {row: value for row, value in relation.wrong.items() if row not in doubtful}
    is_stated = addition and (
        addition.is_stated
        or addition.fills_a_scale
        or (len(sure) == 1 and right > len(relation.wrong))
    )
    grounds = RelationGrounds(right, len(sure), bool(is_stated and (right or len(sure) <= _FEW)))
    formula = relation.formula
    is_copy = [weight for _, weight in formula.weights] == [1] and not formula.over
    if is_copy or formula.subtracts or not grounds.suffice:
        return relation if is_confirmed([*relation.wrong]) else None
    if doubtful and not is_confirmed(
        [r for r in relation.wrong if r in doubtful], "dòng nào cũng có "
    ):
        return relation._replace(wrong=sure, rows=[r for r in relation.rows if r not in doubtful])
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
    largest: list[FigureColumn] = []
    if scores and table.columns.all_of("rank") and not relations:
        highest = max(
            scores, key=lambda column: sum(row.figures.get(column.at, 0) for row in figures.rows)
        )
        largest = scores[-1:] if scores[-1] == highest else []
    choices = totals_in(table)[-1:], results, by_heading, scores, largest
    return next((choice[0] for choice in choices if len(choice) == 1), None)


def _ask_for_blanks(
    summary: CheckedSummary, rows: Sequence[SummaryRow], total: FigureColumn, relation: Relation
) -> None:
    """Ask about the rows that have no total, though they have all parts, or some and a rank."""
    for row in (row for row in rows if not total_of(row)):
        has_parts = [part.at in row.figures for part in relation.parts]
        if all(has_parts) or (
            any(has_parts) and row.figures.keys() & row.table.columns.all_of("rank")
        ):
            says = f"{row.unit}: {total.name} để trống, dù các phần có điểm; có ghi sót không"
            summary.doubts.append(row.at(total.at, says))


def _report_relation(
    summary: CheckedSummary, table: SummaryTable, total: FigureColumn, relation: Relation
) -> None:
    """Report how a column is computed, and add a finding for each row that differs."""
    formula = relation.formula
    is_sum = not formula.mean and formula.weights[1:]
    places = sorted(c.at for c in (total, *relation.parts, formula.over) if c)
    hidden = [letters(index) for index in places if index in table.sheet.marks.hidden_columns]
    unseen = f"; cột {', '.join(hidden)} đang bị ẩn" if hidden else ""
    verb = "là tổng các cột" if is_sum else "tính từ các cột"
    summary.understood.append(f"{total.name} {verb}: {relation.says}{unseen}")
    summary.covered.update((row, index) for row in relation.rows for index in places)
    for row, value in relation.wrong.items():
        figure = row.figures[total.at]
        differs = f"{'thừa' if figure > value else 'thiếu'} {exactly(abs(figure - value))}"
        cut = "".join(relation.says.partition(", không quá")[1:])
        source = f"các phần cộng lại{cut and f'{cut},'}" if is_sum else formula
        says = f"{total.name} ghi {exactly(figure)}, nhưng {source} là {exactly(value)} ({differs})"
        summary.find("SUM", row, total.at, says + unseen)


def _check_maxima(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    sums: Mapping[FigureColumn, Addition],
    relations: Mapping[FigureColumn, Relation],
) -> None:
    """Find figures above the maximum of their heading, of their parts, or of a column before."""
    table = rows[0].table
    last_limit = -1
    used_limits: set[int] = set()
    columns = [c for c in table.columns.figures.values() if c.kind not in {"percent", "place"}]
    maxima = {c: sums[c].most if c in sums and c.most is None else c.most for c in columns}
    maxima |= {c: maxima[totals_in(table)[-1]] for c in totals_in(table) if maxima[c] is None}
    bases = {
        part for relation in relations.values() for part in relation.parts if part.kind == "maximum"
    }
    starts = {relation.formula.base for relation in relations.values()}
    bases |= {c for c in columns if all(row.figures.get(c.at) in starts for row in rows)}

    def compare(column: FigureColumn, maximum: Decimal | None, limit_at: int) -> None:
        limits = {
            row: most
            for row in rows
            if column.at in row.figures and (most := maximum or row.figures.get(limit_at))
        }
        size = abs if column.kind == "penalty" else Decimal
        over = [row for row, most in limits.items() if size(row.figures[column.at]) > most]
        used_limits.update([limit_at] if limits else ())
        says = f"{column.name} quá mức tối đa ở {len(over)}/{len(limits)} dòng"
        asks = f"Mức tối đa có áp dụng cho cột {letters(column.at)} không?"
        grounds = RelationGrounds(
            is_stated=len(over) <= max(_FEW if column.most else 0, len(limits) / 2)
        )
        if not summary.accepts(grounds, table, column.at, says, asks):
            return
        summary.covered.update((row, n) for row in limits for n in (column.at, limit_at))
        for row in over:
            says = f"ghi {exactly(row.figures[column.at])}, quá mức tối đa {exactly(limits[row])}"
            summary.find("MAXIMUM", row, column.at, f"{column.name} {says}")

    for column in columns:
        if column.kind in {"maximum", "bonus"}:  # a bonus may lift a total above the maximum
            last_limit = column.at if column.kind == "maximum" and column not in bases else -1
        limit_at = (
            last_limit
            if column.kind in {"total", "subtotal"} or column.at == last_limit + 1
            else -1
        )
        compare(column, maxima[column] or most_in(column.block), limit_at)
    scores = [c for c in columns if not c.is_called_maximum]
    for limit in (c for c in columns if scores and c not in {*scores, *bases}):
        score = next((c for c in scores if c.at > limit.at), scores[-1])
        says = f"{limit.name} chưa được so với cột nào"
        asks = f"Có phải cột {letters(limit.at)} là mức tối đa của {score.name} không?"
        if limit.at not in used_limits and summary.accepts(A_GUESS, table, limit.at, says, asks):
            compare(score, None, limit.at)
    if not used_limits:
        summary.unchecked.append("điểm tối đa: bảng không ghi")


def _set_totals(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    corrections: Mapping[int, Mapping[SummaryRow, Decimal]],
) -> None:
    totals = {row: total for row in rows if (total := total_of(row))}
    is_reviewed = any(total.layer != "own" for total in totals.values())
    for row, total in totals.items():
        if total.at in row.figures and not (total.layer == "own" and is_reviewed):
            summary.printed[row] = row.figures[total.at]
            summary.totals[row] = corrections.get(total.at, {}).get(row, row.figures[total.at])


def scale_in(table: SummaryTable) -> Decimal | None:
    """Return the full score, with the bonus, that a table's headings state, or None."""
    parts = (
        addition.most for total in totals_in(table)[-1:] for addition in _candidates(table, total)
    )
    return next(filter(None, (*(c.most for c in totals_in(table)[::-1]), *parts)), None)
