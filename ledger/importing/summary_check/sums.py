"""Add up the rows of a summary, and compare its figures with their maxima.

Headings tell which layers and groups make a total; the figures tell the rest (`relations.py`).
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
        is_layered = all(one.layer and one.kind != "total" for one in groups)
        return self.total.kind == "subtotal" or is_layered

    @property
    def fills_a_scale(self) -> bool:
        """Whether the maxima of its groups, with or without the bonus, add up to a whole scale."""
        inside = self._replace(terms=tuple(t for t in self.terms if t[-1].kind != "bonus"))
        scales = {self.total.most} if self.total.most else {*USUAL_SCALES}
        return len(inside.terms) > 1 and not scales.isdisjoint((self.most, inside.most))

    def of(self, row: SummaryRow) -> Decimal | None:
        """Return the sum in a row; None if a term is unreadable, or all groups are blank."""
        filled = [
            next((c for c in term[::-1] if c.at in row.figures or c.at in row.broken), None)
            for term in self.terms
        ]
        cells = [column for column in filled if column]
        if any(c.at in row.broken for c in cells) or all(c.kind in _OUTSIDE for c in cells):
            return None
        signed = ((c.kind == "penalty", row.figures[c.at]) for c in cells)
        return sum((-abs(figure) if taken else figure for taken, figure in signed), Decimal(0))

    def expected(self, row: SummaryRow) -> Decimal | None:
        """Return the total that a row should have: its sum, perhaps cut to the scale."""
        added = self.of(row)
        return min(added, self.cut) if added and self.cut else added

    def fits(self, row: SummaryRow) -> bool | None:
        """Return whether a row has the expected total; None: it cannot be told."""
        expected = self.expected(row)
        total = row.figures.get(self.total.at)
        return None if expected is None or total is None else expected == total

    def with_cuts(self, highest: Decimal) -> Iterator[Addition]:
        """Yield it as it is, and cut to the highest total if the headings state that scale."""
        scale = Addition(self.total, tuple(t for t in self.terms if t[-1].kind != "bonus")).most
        yield self
        if self.terms[1:] and highest in {self.total.most, scale}:
            yield self._replace(cut=highest)

    def __str__(self) -> str:
        """Return it with the letters of the columns, as in «H = C + D − E»."""
        signs = (
            f"{'−' if t[-1].kind == 'penalty' else '+'} {letters(t[-1].at)}" for t in self.terms
        )
        cut = f", không quá {exactly(self.cut)}" if self.cut else ""
        return f"{letters(self.total.at)} = {' '.join(signs).removeprefix('+ ')}{cut}"


def totals_in(table: SummaryTable) -> list[FigureColumn]:
    """Return the columns with totals, the one that counts last."""
    totals = (column for column in table.columns.figures.values() if column.kind == "total")
    return sorted(totals, key=lambda column: (column.layer != "own", column.at))


def total_of(row: SummaryRow) -> FigureColumn | None:
    """Return the column of the total that counts for a row: the last one that is not blank."""
    filled = (c for c in totals_in(row.table)[::-1] if c.at in row.figures or c.at in row.broken)
    return next(filled, None)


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
        ways = (way for one in _candidates(table, total) for way in one.with_cuts(highest))
        fits = {one: [*map(one.fits, rows)] for one in dict.fromkeys(ways)}
        one = max(fits, key=lambda one: fits[one].count(True), default=None)
        right, wrong = (fits[one].count(fit) if one else 0 for fit in (True, False))
        is_plain = one and one.fills_a_scale and (right or totals_in(table) == [total])
        if one and (one.is_stated or is_plain or right >= max(wrong, 1)):
            best[one] = right
    loose = [one for one in best if not one.is_stated and one.terms[0][-1].kind != "total"]
    owner = max(loose[::-1], key=best.__getitem__, default=None)
    return [
        one for one in best if one not in loose or (owner and one.total.layer == owner.total.layer)
    ]


def _candidates(table: SummaryTable, total: FigureColumn) -> Iterator[Addition]:
    """Yield the sums that a column may be, the likeliest first."""
    columns = [
        c for c in table.columns.figures.values() if c.kind not in {"maximum", "place", "other"}
    ]
    if total.kind == "subtotal":
        parts = ((c,) for c in columns if c.block and c.block == total.block and c is not total)
        yield from (Addition(total, terms) for terms in [tuple(parts)] if terms)
    if total.kind != "total":
        return
    summed = {c.block for c in columns if c.kind == "subtotal"}
    parts_ = [c for c in columns if c.kind == "subtotal" or c.block not in summed]
    for layer in [total.layer] if total.layer else [*LAYERS][::-1]:
        groups: dict[tuple[str, str], Term] = {}
        for one in (c for c in parts_ if c.kind not in {"total", "percent"}):
            if [None, *LAYERS].index(one.layer) <= [None, *LAYERS].index(layer):
                key = one.group, "" if one.layer else str(one.at)
                groups[key] = (*groups.get(key, ()), one)
        inside = tuple(t for t in groups.values() if t[-1].kind not in _OUTSIDE)
        outside = tuple(t for t in groups.values() if t[-1].kind in _OUTSIDE)
        with_maxima = tuple(term for term in inside if term[-1].most is not None)
        anew = tuple(term[-1:] for term in outside)  # a blank bonus is none, or is as before
        taken = tuple(t for t in anew if t[-1].kind == "penalty" and t[-1].at < total.at)
        for terms in filter(None, (inside, with_maxima)):
            yield from (Addition(total, terms + more) for more in (anew, outside, taken))
    for before in (c for c in columns[::-1] if c.kind == "total" and c.at < total.at):
        after = [c for c in columns if c.at > before.at]
        end = next(c.at for c in after if c.kind == "total")
        more = tuple((c,) for c in after if c.at < end and c.kind in _OUTSIDE)
        if more and total.layer in {None, before.layer}:
            yield Addition(total, ((before,), *more))


def check_sums(summary: CheckedSummary, table: SummaryTable, rows: Sequence[SummaryRow]) -> None:
    """Find figures that do not follow from the others or exceed their maxima; set each total."""
    figures = FigureTable(rows)
    found: dict[FigureColumn, Relation] = {}
    added = {one.total: one for one in additions(table, rows)}
    for total, one in added.items():
        formula = Formula(tuple((column, Decimal(1)) for term in one.terms for column in term))
        values = {row: one.expected(row) for row in rows}
        found[total] = figures.judged(total, formula, values)._replace(says=str(one))
    figures.add_relations(found)
    added = {c: one for c, one in added.items() if str(one) == found[c].says}
    found = {
        c: one for c, one in sorted(found.items()) if c in added or not _is_other_layer(c, found)
    }
    main = _main_column(table, figures, found)
    found |= dict(_unexplained(figures, found, main))
    meant = {
        c: accepted
        for c, one in found.items()
        if (accepted := _accepted(summary, figures, c, one, added.get(c)))
    }
    for column, relation in meant.items():
        _tell(summary, table, column, relation)
    _check_maxima(summary, rows, added, meant)
    if not found:
        summary.unchecked.append("phép cộng: không thấy cột nào là tổng của các cột khác")
    if main and main.kind != "total":
        table.columns.figures[main.at] = main._replace(kind="total")
        table.columns.show(table.sheet)
        summary.understood.append(f"coi {main.name} là tổng điểm")
    if main and main in meant and meant[main].rows:
        _ask_for_blanks(summary, rows, main, meant[main])
    _set_totals(summary, rows, {column.at: one.wrong for column, one in meant.items()})


def _is_other_layer(total: FigureColumn, found: Mapping[FigureColumn, Relation]) -> bool:
    """Return whether the parts of a total fit another better: most self-scores equal the review."""
    own = found[total]
    if not own.wrong:
        return False
    for column, one in found.items():
        if column.kind != total.kind or column.layer == total.layer:
            continue
        is_rival = one.parts & own.parts and one.formula.mean == own.formula.mean
        if is_rival and (len(one.wrong), -column.at) < (len(own.wrong), -total.at):
            return True
    return False


def _unexplained(
    figures: FigureTable, found: Mapping[FigureColumn, Relation], main: FigureColumn | None
) -> Iterator[tuple[FigureColumn, Relation]]:
    """Yield each total without a relation, as the sum of the columns that may be its parts."""
    used = {part for one in found.values() for part in (*one.parts, one.formula.over)}
    left = [c for c in figures.columns if not (c in used or c == main or c.is_called_maximum)]
    others = [c for c in left if c.kind == "other" and c not in found]
    left = [c for c in left if c.kind in {"part", "subtotal", *_OUTSIDE}]
    for total in (c for c in figures.columns if c == main or c.is_called_total):
        is_shared = total.layer and any(c.kind == total.kind for c in found)
        layers = {total.layer} if is_shared else {None, *([total.layer] if total.layer else LAYERS)}
        parts = [c for c in left or others * (len(others) > 1) if c != total and c.layer in layers]
        if parts and total not in found and not (total.kind == "part" and total in used):
            signed = ((c, -c.weight if c.kind == "penalty" else c.weight) for c in parts)
            formula = Formula(tuple(signed))
            values = {row: formula.expected(row) for row in figures.rows}
            yield total, figures.judged(total, formula, values)


def _accepted(
    summary: CheckedSummary,
    figures: FigureTable,
    total: FigureColumn,
    relation: Relation,
    addition: Addition | None,
) -> Relation | None:
    """Return a relation with the rows that it may judge; None if it may judge none."""

    def is_confirmed(rows: Sequence[SummaryRow], where: str = "") -> bool:
        some = f"{len(rows)}/{len(relation.rows)} dòng, như {rows[0].unit}"
        says, asks = f"{total.name} không khớp các phần ở {some}", f"{where}{relation.says}"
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
    table: SummaryTable, figures: FigureTable, found: Mapping[FigureColumn, Relation]
) -> FigureColumn | None:
    """Return the total that counts: by its heading, or as the one that the others lead to."""
    used = {part for one in found.values() for part in one.parts}
    scores = [
        c for c in figures.columns if c.kind in {"part", "percent", "subtotal"} and c not in used
    ]
    results = [c for c in scores if c in found]
    called = [c for c in scores if c.is_called_total]
    largest: list[FigureColumn] = []
    if scores and table.columns.all_of("rank") and not found:
        highest = max(scores, key=lambda c: sum(row.figures.get(c.at, 0) for row in figures.rows))
        largest = scores[-1:] if scores[-1] == highest else []
    choices = totals_in(table)[-1:], results, called, scores, largest
    return next((own[0] for own in choices if len(own) == 1), None)


def _ask_for_blanks(
    summary: CheckedSummary, rows: Sequence[SummaryRow], total: FigureColumn, relation: Relation
) -> None:
    """Ask about the rows that have no total, though they have all parts, or some and a rank."""
    for row in (row for row in rows if not total_of(row)):
        filled = [part.at in row.figures for part in relation.parts]
        if all(filled) or (any(filled) and row.figures.keys() & row.table.columns.all_of("rank")):
            says = f"{row.unit}: {total.name} để trống, dù các phần có điểm; có ghi sót không"
            summary.doubts.append(row.at(total.at, says))


def _tell(
    summary: CheckedSummary, table: SummaryTable, total: FigureColumn, relation: Relation
) -> None:
    """Say how a column is made, and find the rows that differ."""
    formula = relation.formula
    is_sum = not formula.mean and formula.weights[1:]
    places = sorted(c.at for c in (total, *relation.parts, formula.over) if c)
    hidden = [letters(at) for at in places if at in table.sheet.marks.hidden_columns]
    unseen = f"; cột {', '.join(hidden)} đang bị ẩn" if hidden else ""
    how = "là tổng các cột" if is_sum else "tính từ các cột"
    summary.understood.append(f"{total.name} {how}: {relation.says}{unseen}")
    summary.covered.update((row, at) for row in relation.rows for at in places)
    for row, value in relation.wrong.items():
        figure = row.figures[total.at]
        differs = f"{'thừa' if figure > value else 'thiếu'} {exactly(abs(figure - value))}"
        cut = "".join(relation.says.partition(", không quá")[1:])
        made = f"các phần cộng lại{cut and f'{cut},'}" if is_sum else formula
        says = f"{total.name} ghi {exactly(figure)}, nhưng {made} là {exactly(value)} ({differs})"
        summary.find("SUM", row, total.at, says + unseen)


def _check_maxima(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    added: Mapping[FigureColumn, Addition],
    relations: Mapping[FigureColumn, Relation],
) -> None:
    """Find figures above the maximum of their heading, of their parts, or of a column before."""
    table = rows[0].table
    beside = -1
    compared: set[int] = set()
    columns = [c for c in table.columns.figures.values() if c.kind not in {"percent", "place"}]
    maxima = {c: added[c].most if c in added and c.most is None else c.most for c in columns}
    maxima |= {c: maxima[totals_in(table)[-1]] for c in totals_in(table) if maxima[c] is None}
    bases = {part for one in relations.values() for part in one.parts if part.kind == "maximum"}
    starts = {one.formula.base for one in relations.values()}
    bases |= {c for c in columns if all(row.figures.get(c.at) in starts for row in rows)}

    def compare(column: FigureColumn, stated: Decimal | None, at: int) -> None:
        limits = {
            r: most
            for r in rows
            if column.at in r.figures and (most := stated or r.figures.get(at))
        }
        size = abs if column.kind == "penalty" else Decimal
        over = [row for row, most in limits.items() if size(row.figures[column.at]) > most]
        compared.update([at] if limits else ())
        says = f"{column.name} quá mức tối đa ở {len(over)}/{len(limits)} dòng"
        asks = f"Mức tối đa có áp dụng cho cột {letters(column.at)} không?"
        grounds = RelationGrounds(
            is_stated=len(over) <= max(_FEW if column.most else 0, len(limits) / 2)
        )
        if not summary.accepts(grounds, table, column.at, says, asks):
            return
        summary.covered.update((row, n) for row in limits for n in (column.at, at))
        for row in over:
            says = f"ghi {exactly(row.figures[column.at])}, quá mức tối đa {exactly(limits[row])}"
            summary.find("MAXIMUM", row, column.at, f"{column.name} {says}")

    for column in columns:
        if column.kind in {"maximum", "bonus"}:  # a bonus may lift a total above the maximum
            beside = column.at if column.kind == "maximum" and column not in bases else -1
        at = beside if column.kind in {"total", "subtotal"} or column.at == beside + 1 else -1
        compare(column, maxima[column] or most_in(column.block), at)
    scores = [c for c in columns if not c.is_called_maximum]
    for limit in (c for c in columns if scores and c not in {*scores, *bases}):
        score = next((c for c in scores if c.at > limit.at), scores[-1])
        says = f"{limit.name} chưa được so với cột nào"
        asks = f"Có phải cột {letters(limit.at)} là mức tối đa của {score.name} không?"
        if limit.at not in compared and summary.accepts(A_GUESS, table, limit.at, says, asks):
            compare(score, None, limit.at)
    if not compared:
        summary.unchecked.append("điểm tối đa: bảng không ghi")


def _set_totals(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    mended: Mapping[int, Mapping[SummaryRow, Decimal]],
) -> None:
    totals = {row: total for row in rows if (total := total_of(row))}
    is_reviewed = any(total.layer != "own" for total in totals.values())
    for row, total in totals.items():
        if total.at in row.figures and not (total.layer == "own" and is_reviewed):
            summary.printed[row] = row.figures[total.at]
            summary.totals[row] = mended.get(total.at, {}).get(row, row.figures[total.at])


def scale_in(table: SummaryTable) -> Decimal | None:
    """Return the points in all that a table's headings state, with the bonus."""
    parts = (one.most for total in totals_in(table)[-1:] for one in _candidates(table, total))
    return next(filter(None, (*(c.most for c in totals_in(table)[::-1]), *parts)), None)
