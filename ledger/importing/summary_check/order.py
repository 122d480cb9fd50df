"""Check the ranks in a summary table against its totals, and report ranks that the review changed.

Offices rank by cluster or as a whole, and number ties as 1, 1, 3 or 1, 1, 2. The check
assumes the way of ranking (`_Ranking`) that fits most rows, and reports which that is.

A scope groups the rows that are ranked together. A misfit is a row whose printed rank is not
the computed one. A stray is a row that is out of order; one stray can cause many misfits, by
shifting the ranks of the rows that it passes.
"""

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Callable, Container, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from functools import partial
from itertools import pairwise, product
from typing import NamedTuple

from ledger.importing.summary_check.findings import (
    A_GUESS,
    CheckedSummary,
    RelationGrounds,
    exactly,
)
from ledger.importing.summary_check.sums import own_total, total_of
from ledger.kernel import patterns as re
from ledger.rulebook.placing import ranks_of
from ledger.tables.answers import Answers
from ledger.tables.candidates import NO
from ledger.tables.cells import BadCell, points
from ledger.tables.headings import plain
from ledger.tables.summary.columns import SummaryColumns
from ledger.tables.summary.rows import SummaryRow

Figures = Mapping[SummaryRow, Decimal]
Scope = Callable[[SummaryRow], Hashable]

_NOTED = re.compile(r"(?i)(?:theo phần trăm:|cộng được) (\d[\d.,]*\d)")
"""Finds the figure that a note says a unit is ranked by, as the ledger's own workbooks do."""
_CALLED = {"total": "tổng điểm", "note": "số ở ghi chú", "grade": "xếp loại, rồi tổng điểm"}
_GRADES = ("khong|yeu|kem", "trung binh", "kha", "tot", "xuat sac|rat tot")
_MOST_NAMED = _FEW = 3
_SAMPLE = 60
_NO_RANK = 10_000
"""Above every rank that is read."""


def by_cluster(row: SummaryRow) -> Hashable:
    """Return what the rows of one cluster have in common."""
    return row.table, row.cluster


def by_sheet(row: SummaryRow) -> Hashable:
    """Return what the rows of one table have in common."""
    return row.table


def group_rows(rows: Iterable[SummaryRow], scope: Scope) -> list[list[SummaryRow]]:
    """Return the rows that are compared with each other."""
    groups = defaultdict(list)
    for row in rows:
        groups[scope(row)].append(row)
    return [*groups.values()]


def rank_rows(rows: Iterable[SummaryRow], figures: Figures) -> dict[SummaryRow, int]:
    """Return the ranks of those of the rows that have a figure."""
    rows_by_key = {str(n): row for n, row in enumerate(rows) if row in figures}
    ranks = ranks_of({key: figures[row] for key, row in rows_by_key.items()})
    return {rows_by_key[key]: rank for key, rank in ranks.items()}


def list_names(rows: Sequence[SummaryRow], figures: Figures | None = None) -> str:
    """Return the names of a few rows, with their figures if given."""
    names = (
        row.unit + (f" ({exactly(figures[row])} điểm)" if figures else "")
        for row in rows[:_MOST_NAMED]
    )
    others = len(rows) - _MOST_NAMED
    return ", ".join(names) + (f" và {others} đơn vị khác" if others > 0 else "")


class _Ranking(NamedTuple):
    """One way to rank rows within a `scope`.

    `by` is "total", "note" (a figure in the row's note), "grade" (then total), or a column's
    index. A `sign` of -1 ranks the lowest figure first.
    """

    scope: Scope
    by: str | int = "total"
    sign: int = 1
    dense: bool = False
    """Whether ties are numbered 1, 1, 2."""

    def figures(self, rows: Iterable[SummaryRow], totals: Figures) -> dict[SummaryRow, Decimal]:
        """Return what each row is ranked by."""
        if isinstance(self.by, int):
            return {row: self.sign * row.figures[self.by] for row in rows if self.by in row.figures}
        row_totals = {row: totals[row] for row in rows if row in totals}
        if self.by == "grade":
            return {row: _grade(row) * _NO_RANK + total for row, total in row_totals.items()}
        return {
            row: (self.by == "note" and _figure_in_note(row)) or self.sign * total
            for row, total in row_totals.items()
        }

    def strays(self, ranks: Figures, totals: Figures) -> set[SummaryRow]:
        """Return the fewest rows without which ranks and figures are in the same order."""
        figures = self.figures(ranks, totals)
        strays = {*figures}
        for group in group_rows(figures, self.scope):
            # Find the longest subsequence whose ranks do not decrease; the rest are strays.
            # `ends[n]` ends the best one of length n + 1, and `before` links to predecessors.
            ends: list[SummaryRow] = []
            before: dict[SummaryRow, list[SummaryRow]] = {}
            for row in sorted(group, key=lambda row: (-figures[row], ranks[row])):
                length = bisect_right(ends, ranks[row], key=ranks.__getitem__)
                before[row], ends[length : length + 1] = (
                    ends[length - 1 : length] if length else [],
                    [row],
                )
            last = ends[-1:]
            while last:
                strays.remove(last[0])
                last = before[last[0]]
        return strays

    def describe(self, columns: SummaryColumns) -> str:
        """Return what it ranks by, in words."""
        basis = columns.figures[self.by].name if isinstance(self.by, int) else _CALLED[self.by]
        return basis + (", số nhỏ đứng trước" if self.sign < 0 else "")

    def misfits(self, file_ranks: Figures, totals: Figures) -> dict[SummaryRow, int]:
        """Map each wrongly ranked row to its right rank. The file may have broken ties."""
        figures = self.figures(file_ranks, totals)
        wrong: dict[SummaryRow, int] = {}
        for group in group_rows(figures, self.scope):
            ranks = rank_rows(group, figures)
            # The same order, with ties broken as the file breaks them.
            untied_ranks = rank_rows(
                group, {r: -ranks[r] - file_ranks[r] / _NO_RANK for r in group}
            )
            fewest = min(
                (self._differing(file_ranks, variant) for variant in (ranks, untied_ranks)), key=len
            )
            wrong |= fewest
        return wrong

    def _differing(
        self, file_ranks: Figures, ranks: dict[SummaryRow, int]
    ) -> dict[SummaryRow, int]:
        dense = {rank: n for n, rank in enumerate(dict.fromkeys(ranks.values()), 1)}
        right = {row: dense[rank] for row, rank in ranks.items()} if self.dense else ranks
        return {row: rank for row, rank in right.items() if file_ranks[row] != rank}


def _figure_in_note(row: SummaryRow) -> Decimal | None:
    """Return the figure that a row's note says it is ranked by, if there is one."""
    with suppress(BadCell):
        for figure in _NOTED.findall(row.text_in("reason")):
            return points(figure, Answers(decimal=","))
    return None


def _grade(row: SummaryRow) -> int:
    text = plain(row.text_in("grade"))
    return max((n for n, words in enumerate(_GRADES) if re.search(words, text)), default=1)


def _rank_columns(row: SummaryRow) -> tuple[int, ...]:
    columns = row.table.columns
    return *columns.all_of("rank"), *(c.at for c in columns.figures.values() if c.kind == "place")


def check_ranks(summary: CheckedSummary) -> None:
    """Find the ranks that do not fit the figures, and set the places that the totals give."""
    sheets = {
        group[0].table: _rank_columns(group[0])
        for group in group_rows(summary.summary.rows, by_sheet)
    }
    for rows in group_rows(summary.summary.rows, lambda row: sheets[row.table]):
        ways: dict[int, _Ranking] = {}
        for column in sheets[rows[0].table]:
            if way := _check_column(summary, rows, column, ways.values()):
                ways[column] = way
        rank_columns = rows[0].table.columns.all_of("rank") or ([*ways] if len(ways) == 1 else ())
        final = [w for w in ways.values() if w.by == "total"] or [
            ways[column] for column in rank_columns if column in ways
        ]
        way = final[0] if final else _Ranking(by_cluster)
        if isinstance(way.by, int) and summary.totals.keys().isdisjoint(rows):
            summary.printed |= (totals := way._replace(sign=1).figures(rows, {}))
            summary.totals |= totals
        totals = {row: summary.totals[row] for row in rows if row in summary.totals}
        summary.merits |= totals | way.figures(totals, totals)
        summary.ranked_whole |= len(group_rows(rows, way.scope)) < len(group_rows(rows, by_cluster))
        for group in group_rows(rows, way.scope):
            summary.places |= rank_rows(group, summary.merits)
            _report_moves(summary, group)


def _ways(summary: CheckedSummary, ranks: Figures, rank_at: int) -> Iterator[_Ranking]:
    """Yield the ways in which a column may rank, the likeliest first.

    If a table has a total and only one rank column, that is assumed not to follow a part of
    the total, or the self-score.
    """
    first = next(iter(ranks))
    columns, scopes = first.table.columns, _scopes(ranks)
    usual = (
        ["note"] * any(map(_figure_in_note, ranks))
        + ["total"]
        + ["grade"] * bool(first.text_in("grade"))
    )
    yield from (_Ranking(scope, basis) for basis, scope in product(usual, scopes))
    is_free = _rank_columns(first)[1:] or not columns.sums or rank_at in columns.figures
    last = max(columns.sums, default=0)
    others: list[str | int] = []
    for column in sorted(columns.figures.values(), key=lambda c: abs(c.at - rank_at)):
        if column.kind != "place" and (is_free or column.kind == "percent" or column.at > last):
            distinct_figures = {row.figures.get(column.at) for row in ranks}
            if len(distinct_figures) > min(len(ranks) / 3, 5):
                others.append(column.at)
    for scope in scopes:
        largest = max(group_rows(ranks, scope), key=len)
        sample = sorted(largest, key=ranks.__getitem__)
        sample = sample[:: len(sample) // _SAMPLE + 1]
        signs = (1, -1) if sum(len(row.figures) > 1 for row in sample) > _FEW else (1,)
        for way in (_Ranking(scope, basis, sign) for sign in signs for basis in ("total", *others)):
            figures = way.figures(sample, summary.totals).values()
            if sum(a < b for a, b in pairwise(figures)) <= max(len(figures) / 4, 1):
                yield way


def _scopes(ranks: Figures) -> list[Scope]:
    """Return the distinct ways to group the rows for ranking.

    If ranks restart at 1 several times, each text column is a candidate for grouping too.
    """
    scopes: list[Scope] = [by_cluster, by_sheet, lambda _: None]
    firsts = [row for row, rank in ranks.items() if rank == 1]
    if len({*ranks.values()}) < len(ranks) * 0.7 and firsts[1:]:
        scopes += (
            partial(_by_text, column)
            for column in firsts[0].texts
            if column not in firsts[0].figures
        )
    parts = {tuple(map(len, group_rows(ranks, scope))): scope for scope in scopes[::-1]}
    distinct = [s for sizes, s in parts.items() if s is by_cluster or len(sizes) * 2 <= len(ranks)]
    return sorted(distinct, key=scopes.index)


def _by_text(column: int, row: SummaryRow) -> Hashable:
    return row.table, row.texts.get(column)


def _meant_way(summary: CheckedSummary, ranks: Figures, rank_at: int) -> _Ranking | None:
    """Return how a column ranks; None if no way fits, or while a question is unanswered.

    The user must confirm an unusual way: lowest first, or by a part rather than the total.
    """
    first = next(iter(ranks))
    columns, is_only = first.table.columns, first in summary.totals and not _rank_columns(first)[1:]
    parts = {
        column.at
        for column in columns.figures.values()
        if column.kind == "part"
        or (column.kind == "other" and (first, column.at) not in summary.covered)
    }

    def is_usual(way: _Ranking) -> bool:
        return way.sign > 0 and not (is_only and way.by in parts)

    way = _best_way(summary, ranks, _ways(summary, ranks, rank_at))
    if not way or is_usual(way):
        return way
    says = f"{columns.header.label(rank_at)} không xếp tổng điểm cao lên trước"
    question = f"Có phải bảng xếp hạng theo {way.describe(columns)} không?"
    answer = summary.answer(first.table, rank_at, says, question, "không, điểm cao đứng trước")
    if answer == NO:
        return _best_way(summary, ranks, filter(is_usual, _ways(summary, ranks, rank_at)))
    return way if answer else None


def _best_way(summary: CheckedSummary, ranks: Figures, ways: Iterable[_Ranking]) -> _Ranking | None:
    """Return the way that needs the fewest cells to be wrong."""
    costs: dict[_Ranking, float] = {}
    versions = [summary.printed] + [summary.totals] * (summary.totals != summary.printed)
    for plain_way in ways:
        if plain_way in costs or len(plain_way.figures(ranks, summary.totals)) * 2 < len(ranks):
            continue
        strays = min(len(plain_way.strays(ranks, totals)) for totals in versions)
        if plain_way.sign < 0 and strays * 6 > len(ranks):
            continue
        for way in (plain_way, plain_way._replace(dense=True)):
            misfits = min(len(way.misfits(ranks, totals)) for totals in versions)
            if not misfits:
                return way
            costs[way] = misfits + strays
    return min(costs, key=costs.__getitem__, default=None)


def _check_column(
    summary: CheckedSummary, rows: Sequence[SummaryRow], column: int, used_ways: Container[_Ranking]
) -> _Ranking | None:
    """Check one column of ranks; return how it ranks, or None if that is unclear."""
    ranks = {row: row.figures[column] for row in rows if column in row.figures}
    if not (ranks and (way := _meant_way(summary, ranks, column))):
        return None
    table, figures = next(iter(ranks)).table, way.figures(rows, summary.printed)
    columns, clear = table.columns, {row: rank for row, rank in ranks.items() if row in figures}
    basis = way.describe(columns)
    rows_to_rank = ranks if columns.sums else rows
    without_figure = {row for row in rows_to_rank if row not in figures}
    unclear = [row for row in rows if column in row.broken or row in without_figure]
    leeway = Counter(map(way.scope, unclear))  # each of them may stand before any other row
    as_printed, as_added = (
        way.misfits(clear, totals) for totals in (summary.printed, summary.totals)
    )
    wrong = {
        row: rank
        for row, rank in as_printed.items()
        if not 0 < clear[row] - rank <= leeway[way.scope(row)]
    }
    with_bad_sum = {row for row in wrong if summary.printed.get(row) != summary.totals.get(row)}
    # Do not report a rank that is wrong only because of another row's wrong sum.
    wrong = {row: rank for row, rank in wrong.items() if row in with_bad_sum or row in as_added}
    strays = way.strays(clear, summary.printed) if wrong else set()
    # Do not report the rows that tie with a stray: it has shifted their ranks.
    stray_ties = {(way.scope(row), figures[row]) for row in strays}
    wrong = {
        row: rank
        for row, rank in wrong.items()
        if row in strays or (way.scope(row), figures[row]) not in stray_ties
    }
    sizes = Counter(map(way.scope, rows))
    beyond = [row for row in wrong if clear[row] > sizes[way.scope(row)]]
    is_typo = len(wrong) == 1 and all(clear[row] - rank <= _FEW for row, rank in wrong.items())
    if (strays and len(wrong) > len(strays) * 2 + _FEW) or any(
        "/" in row.texts[column] for row in beyond
    ):
        # One figure out of order has shifted all ranks between, or the table is an extract.
        wrong = {row: rank for row, rank in wrong.items() if row in strays}
    is_stated = way.by == "total" and column not in columns.figures and len(strays) < _FEW
    witnesses = {(way.scope(row), figures[row], clear[row]) for row in clear.keys() - strays}
    is_loose = len(strays) * 8 > len(clear) or (wrong and way in used_ways)
    if is_loose and column in columns.figures and _rank_columns(rows[0])[1:]:
        return None  # one of several ranks may follow figures that the table lacks
    are_prizes = len(wrong) > 1 and len({*clear.values()}) < len({figures[row] for row in clear})
    has_gaps = not strays and (beyond or are_prizes or len(wrong) > _FEW)
    is_partial = any(fault.sheet == table.sheet.name for fault in summary.summary.lost) or (
        (table.sheet.marks.hides_merges or table.sheet.delimiter) and len(clear) < len(figures)
    )
    is_open = (has_gaps and not (is_stated and is_typo)) or (is_partial and wrong and not strays)
    grounds = A_GUESS if is_open else RelationGrounds(len(witnesses), len(strays), is_stated)
    says = f"{columns.header.label(column)} không khớp {basis} ở {list_names([*wrong])}"
    asks = f"Có phải chỉ các đơn vị này được xếp hạng, theo {basis} không?"
    if wrong and not summary.accepts(grounds, table, column, says, asks):
        return None
    if is_partial and strays:
        wrong = {row: rank for row, rank in wrong.items() if row in strays or clear[row] <= rank}
    for row, rank in wrong.items():
        has = f"{exactly(summary.printed[row])} điểm" if way.by == "total" else f"theo {basis}"
        says = f"xếp hạng {clear[row]}, nhưng {has} là hạng {rank}"
        if row not in as_added:
            says += f"; hạng {clear[row]} khớp với số cộng lại, {exactly(summary.totals[row])} điểm"
        summary.find("RANK", row, column, says)
    if unclear:
        summary.unchecked.append(f"thứ hạng quanh {list_names(unclear)}: thiếu số để so")
    if way.by == "total":
        _report_ties(
            summary,
            dict.fromkeys(rows, column),
            {row: rank for row, rank in clear.items() if row not in as_added},
            way.scope,
        )
    _report_way(summary, way, [*clear], column)
    return way


def _report_way(
    summary: CheckedSummary, way: _Ranking, rows: Sequence[SummaryRow], column: int
) -> None:
    """Say how a column ranks, and count its cells as checked."""
    columns = rows[0].table.columns
    for row in rows:
        total = columns.figures[way.by] if isinstance(way.by, int) else total_of(row)
        summary.covered |= {(row, column), (row, total.at if total else column)}
    scope_text = "trong từng cụm, khối" if group_rows(rows, way.scope)[1:] else "chung cả bảng"
    ties = f"sau hai đơn vị cùng hạng 1 là hạng {2 if way.dense else 3}"
    summary.understood.append(f"xếp hạng {scope_text}, theo {way.describe(columns)}; {ties}")


def _report_ties(
    summary: CheckedSummary, cells: Mapping[SummaryRow, int], ranks: Figures, scope: Scope
) -> None:
    """Remark on equal totals with different ranks, and on a good total without a rank."""
    totals = summary.totals
    for group in group_rows(ranks, lambda row: (scope(row), totals[row])):
        first = min(group, key=ranks.__getitem__)
        for row in (row for row in group if ranks[row] != ranks[first]):
            says = f"cùng {exactly(totals[row])} điểm với {first.unit}, xếp hạng {ranks[row]}"
            summary.find("TIE", row, cells[row], f"{says} so với {ranks[first]}")
    lowest = {
        scope(peers[0]): min(map(totals.__getitem__, peers)) for peers in group_rows(ranks, scope)
    }
    for row, column in cells.items():
        is_blank = row in totals and column not in row.figures and column not in row.broken
        if is_blank and totals[row] > lowest.get(scope(row), totals[row]):
            summary.find("UNRANKED", row, column, "không xếp hạng, dù hơn điểm đơn vị có hạng")


def _report_moves(summary: CheckedSummary, rows: Sequence[SummaryRow]) -> None:
    """Remark on each unit whose rank changed because the review changed its self-score."""
    self_scores = {
        row: total
        for row in rows
        if row in summary.totals and (total := own_total(row)) is not None
    }
    before, after = rank_rows(self_scores, self_scores), rank_rows(self_scores, summary.totals)
    for row, self_score in self_scores.items():
        change, column = summary.totals[row] - self_score, total_of(row)
        if column and change * (before[row] - after[row]) > 0:
            cause = f"{'được cộng' if change > 0 else 'bị trừ'} {exactly(abs(change))} điểm"
            move = f"từ thứ {before[row]} {'lên' if change > 0 else 'xuống'} thứ {after[row]}"
            summary.find("ORDER", row, column.at, f"{cause} so với tự chấm, {move}")
