"""Check the ranks in an uploaded table of units' scores, and report ranks that review changed.

Offices rank by cluster or as a whole, by the total or another number ("figure"), and number ties
as 1, 1, 3 or 1, 1, 2. The table does not say which, so the check tries each way (`_Ranking`),
assumes the one that fits most rows, and reports it. If the evidence is weak, it asks the user.

A scope groups the rows that are ranked together. A misfit is a row whose printed rank is not the
computed one. A stray is a row that is out of order. If the totals 90, 80, 70, 95 are ranked
1, 2, 3, 4, all four rows are misfits, but only the last is a stray.

`printed_totals` are the file's totals, and `totals` the same with wrong sums corrected. `Figures`
maps rows to totals or to printed ranks. A column of the kind "place" may be a further rank.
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
    NO_EVIDENCE,
    CheckedSummary,
    RelationEvidence,
    format_exact,
)
from ledger.importing.summary_check.sums import final_total_column, self_score_of
from ledger.kernel import patterns as re
from ledger.rulebook.placing import ranks_of
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, points
from ledger.tables.choice_questions import NO
from ledger.tables.headings import normalised_text
from ledger.tables.summary.columns import SummaryColumns
from ledger.tables.summary.rows import SummaryRow, SummaryTable

Figures = Mapping[SummaryRow, Decimal]
Scope = Callable[[SummaryRow], Hashable]

_FIGURE_IN_NOTE = re.compile(r"(?i)(?:theo phần trăm:|cộng được) (\d[\d.,]*\d)")
"""Finds the figure that a note says a unit is ranked by, as the ledger's own workbooks do."""
_BASIS_NAMES = {"total": "tổng điểm", "note": "số ở ghi chú", "grade": "xếp loại, rồi tổng điểm"}
_GRADES = ("khong|yeu|kem", "trung binh", "kha", "tot", "xuat sac|rat tot")
"""Patterns for the names of grades without accents, from the worst to the best."""
_MOST_NAMED = _FEW = 3
_SAMPLE = 60
_NO_RANK = 10_000
"""Larger than any rank that is read; a factor that packs two sort keys into one number."""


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
        row.unit + (f" ({format_exact(figures[row])} điểm)" if figures else "")
        for row in rows[:_MOST_NAMED]
    )
    others = len(rows) - _MOST_NAMED
    return ", ".join(names) + (f" và {others} đơn vị khác" if others > 0 else "")


class _Ranking(NamedTuple):
    """One way to rank rows within a `scope`.

    `basis` is "total", "note" (a figure in the row's note), "grade" (then total), or a column's
    index. A `sign` of -1 ranks the lowest figure first.
    """

    scope: Scope
    basis: str | int = "total"
    sign: int = 1
    is_dense: bool = False
    """Whether ties are numbered 1, 1, 2."""

    def figures(self, rows: Iterable[SummaryRow], totals: Figures) -> dict[SummaryRow, Decimal]:
        """Return what each row is ranked by."""
        if isinstance(self.basis, int):
            return {
                row: self.sign * row.figures[self.basis]
                for row in rows
                if self.basis in row.figures
            }
        row_totals = {row: totals[row] for row in rows if row in totals}
        if self.basis == "grade":
            return {row: _grade(row) * _NO_RANK + total for row, total in row_totals.items()}
        return {
            row: (self.basis == "note" and _figure_in_note(row)) or self.sign * total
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
            before: dict[SummaryRow, SummaryRow | None] = {}
            for row in sorted(group, key=lambda row: (-figures[row], ranks[row])):
                length = bisect_right(ends, ranks[row], key=ranks.__getitem__)
                before[row] = ends[length - 1] if length else None
                ends[length : length + 1] = [row]  # replace, or append
            last: SummaryRow | None = ends[-1]
            while last is not None:
                strays.remove(last)
                last = before[last]
        return strays

    def describe(self, columns: SummaryColumns) -> str:
        """Return what it ranks by, in words."""
        basis = (
            columns.figures[self.basis].name
            if isinstance(self.basis, int)
            else _BASIS_NAMES[self.basis]
        )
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
        right = {row: dense[rank] for row, rank in ranks.items()} if self.is_dense else ranks
        return {row: rank for row, rank in right.items() if file_ranks[row] != rank}


def _figure_in_note(row: SummaryRow) -> Decimal | None:
    """Return the figure that a row's note says it is ranked by, if there is one."""
    with suppress(BadCell):
        for figure in _FIGURE_IN_NOTE.findall(row.text_in("reason")):
            return points(figure, Answers(decimal=","))
    return None


def _grade(row: SummaryRow) -> int:
    text = normalised_text(row.text_in("grade"))
    return max((n for n, words in enumerate(_GRADES) if re.search(words, text)), default=1)


def _rank_columns(row: SummaryRow) -> tuple[int, ...]:
    columns = row.table.columns
    return *columns.indexes_of("rank"), *(
        column.column_index for column in columns.figures.values() if column.kind == "place"
    )


def check_ranks(summary: CheckedSummary) -> None:
    """Report the ranks that do not fit the figures, and store the right ones in `summary`."""
    sheets = {
        group[0].table: _rank_columns(group[0])
        for group in group_rows(summary.summary.rows, by_sheet)
    }
    for rows in group_rows(summary.summary.rows, lambda row: sheets[row.table]):
        ways: dict[int, _Ranking] = {}
        for column in sheets[rows[0].table]:
            if way := _check_column(summary, rows, column, ways.values()):
                ways[column] = way
        way = _final_ranking(rows[0].table.columns, ways)
        if isinstance(way.basis, int) and summary.totals.keys().isdisjoint(rows):
            totals = way._replace(sign=1).figures(rows, {})  # no total column: use the ranked one
            summary.printed_totals |= totals
            summary.totals |= totals
        totals = {row: summary.totals[row] for row in rows if row in summary.totals}
        summary.merits |= totals | way.figures(totals, totals)
        summary.is_ranked_overall |= len(group_rows(rows, way.scope)) < len(
            group_rows(rows, by_cluster)
        )
        for group in group_rows(rows, way.scope):
            summary.places |= rank_rows(group, summary.merits)
            _report_moves(summary, group)


def _final_ranking(columns: SummaryColumns, ways: Mapping[int, _Ranking]) -> _Ranking:
    """Choose the table's overall ranking from the ways in which its columns rank."""
    if by_total := [way for way in ways.values() if way.basis == "total"]:
        return by_total[0]
    headed_as_rank = columns.indexes_of("rank")
    if not headed_as_rank and len(ways) == 1:
        return next(iter(ways.values()))
    return next((ways[column] for column in headed_as_rank if column in ways), _Ranking(by_cluster))


def _candidate_rankings(
    summary: CheckedSummary, ranks: Figures, rank_at: int
) -> Iterator[_Ranking]:
    """Yield the ways in which a column may rank, the likeliest first.

    If a table has a total and only one rank column, that is assumed not to follow a part of
    the total, or the self-score.
    """
    first = next(iter(ranks))
    columns, scopes = first.table.columns, _scopes(ranks)
    usual = ["note", "total"] if any(map(_figure_in_note, ranks)) else ["total"]
    if first.text_in("grade"):
        usual.append("grade")
    yield from (_Ranking(scope, basis) for basis, scope in product(usual, scopes))
    # Other columns that the ranks may follow, nearest first, if their values vary enough. Unless
    # any column will do (`is_free`), they must be percentages or come after the last sum.
    is_free = len(_rank_columns(first)) > 1 or not columns.sums or rank_at in columns.figures
    last_sum_column = max(columns.sums, default=0)
    others: list[str | int] = []
    for column in sorted(columns.figures.values(), key=lambda c: abs(c.column_index - rank_at)):
        if column.kind != "place" and (
            is_free or column.kind == "percent" or column.column_index > last_sum_column
        ):
            distinct_figures = {row.figures.get(column.column_index) for row in ranks}
            if len(distinct_figures) > min(len(ranks) / 3, 5):
                others.append(column.column_index)
    # Test each way cheaply on a sample in rank order: its figures should rarely rise.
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
    if len({*ranks.values()}) < len(ranks) * 0.7 and len(firsts) > 1:
        scopes += (
            partial(_by_text, column)
            for column in firsts[0].texts
            if column not in firsts[0].figures
        )
    # Of scopes with the same group sizes keep the first. Drop those that average under two rows,
    # except `by_cluster`.
    scope_by_sizes = {tuple(map(len, group_rows(ranks, scope))): scope for scope in scopes[::-1]}
    distinct = [
        scope
        for sizes, scope in scope_by_sizes.items()
        if scope is by_cluster or len(sizes) * 2 <= len(ranks)
    ]
    return sorted(distinct, key=scopes.index)


def _by_text(column: int, row: SummaryRow) -> Hashable:
    return row.table, row.texts.get(column)


def _intended_ranking(summary: CheckedSummary, ranks: Figures, rank_at: int) -> _Ranking | None:
    """Return how a column ranks; None if no way fits, or while a question is unanswered.

    The user must confirm an unusual way: lowest first, or by a part rather than the total.
    """
    first = next(iter(ranks))
    columns = first.table.columns
    is_only = first in summary.totals and len(_rank_columns(first)) <= 1
    parts = {
        column.column_index
        for column in columns.figures.values()
        if column.kind == "part"
        or (column.kind == "other" and (first, column.column_index) not in summary.checked_cells)
    }

    def is_usual(way: _Ranking) -> bool:
        return way.sign > 0 and not (is_only and way.basis in parts)

    way = _best_ranking(summary, ranks, _candidate_rankings(summary, ranks, rank_at))
    if not way or is_usual(way):
        return way
    says = f"{columns.header.label(rank_at)} không xếp tổng điểm cao lên trước"
    question = f"Có phải bảng xếp hạng theo {way.describe(columns)} không?"
    answer = summary.ask(first.table, rank_at, says, question, "không, điểm cao đứng trước")
    if answer == NO:
        return _best_ranking(
            summary, ranks, filter(is_usual, _candidate_rankings(summary, ranks, rank_at))
        )
    return way if answer else None


def _best_ranking(
    summary: CheckedSummary, ranks: Figures, ways: Iterable[_Ranking]
) -> _Ranking | None:
    """Return the way with the fewest misfits plus strays, by printed or corrected totals."""
    costs: dict[_Ranking, float] = {}
    versions = [summary.printed_totals]
    if summary.totals != summary.printed_totals:
        versions.append(summary.totals)
    for plain_way in ways:
        if plain_way in costs or len(plain_way.figures(ranks, summary.totals)) * 2 < len(ranks):
            continue
        strays = min(len(plain_way.strays(ranks, totals)) for totals in versions)
        if plain_way.sign < 0 and strays * 6 > len(ranks):
            continue
        for way in (plain_way, plain_way._replace(is_dense=True)):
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
    if not (ranks and (way := _intended_ranking(summary, ranks, column))):
        return None
    figures = way.figures(rows, summary.printed_totals)
    checkable = {row: rank for row, rank in ranks.items() if row in figures}
    rows_to_rank = ranks if next(iter(ranks)).table.columns.sums else rows
    without_figure = {row for row in rows_to_rank if row not in figures}
    unclear = [row for row in rows if column in row.unreadable_cells or row in without_figure]
    still_wrong = way.misfits(checkable, summary.totals)
    wrong, strays = _wrong_ranks(summary, way, checkable, unclear, still_wrong)
    fit = _ColumnFit(next(iter(ranks)).table, column, way, figures, checkable, wrong, strays)
    misfits = _confirmed_misfits(summary, rows, fit, used_ways)
    if misfits is None:
        return None
    _report_misfits(summary, fit, misfits, still_wrong)
    if unclear:
        summary.unchecked.append(f"thứ hạng quanh {list_names(unclear)}: thiếu số để so")
    if way.basis == "total":
        right_ranks = {row: rank for row, rank in checkable.items() if row not in still_wrong}
        _report_ties(summary, dict.fromkeys(rows, column), right_ranks, way.scope)
    _report_ranking(summary, way, [*checkable], column)
    return way


class _ColumnFit(NamedTuple):
    """How a column's printed `ranks` fit one `way` of ranking. `wrong` has the right ranks."""

    table: SummaryTable
    column: int
    way: _Ranking
    figures: Figures
    ranks: Figures
    wrong: dict[SummaryRow, int]
    strays: set[SummaryRow]


def _confirmed_misfits(
    summary: CheckedSummary,
    rows: Sequence[SummaryRow],
    fit: _ColumnFit,
    used_ways: Container[_Ranking],
) -> dict[SummaryRow, int] | None:
    """Return the misfits to report; None if neither the rows nor the user bear out the way."""
    table, column, way, figures, ranks, wrong, strays = fit
    columns = table.columns
    is_headed_as_rank = column not in columns.figures
    # A rank beyond the size of its group, such as «12/40», suggests that rows are left out.
    sizes = Counter(map(way.scope, rows))
    beyond_group = [row for row in wrong if ranks[row] > sizes[way.scope(row)]]
    is_typo = len(wrong) == 1 and all(ranks[row] - rank <= _FEW for row, rank in wrong.items())
    is_shifted = strays and len(wrong) > len(strays) * 2 + _FEW
    if is_shifted or any("/" in row.texts[column] for row in beyond_group):
        # One figure out of order has shifted all ranks between, or the table is an extract.
        wrong = {row: rank for row, rank in wrong.items() if row in strays}

    fits_loosely = len(strays) * 8 > len(ranks) or (wrong and way in used_ways)
    if fits_loosely and not is_headed_as_rank and len(_rank_columns(rows[0])) > 1:
        return None  # one of several ranks may follow figures that the table lacks
    if not wrong:
        return {}

    is_stated = way.basis == "total" and is_headed_as_rank and len(strays) < _FEW
    may_lack_rows = _may_have_unread_rows(summary, fit)
    must_ask = False
    if not strays:
        # The order is right and only the numbers differ. They may be prizes that unequal figures
        # share, or rows may be missing. Then the user is asked before any is reported.
        distinct_figures = {figures[row] for row in ranks}
        are_prizes = len(wrong) > 1 and len({*ranks.values()}) < len(distinct_figures)
        has_gaps = bool(beyond_group) or are_prizes or len(wrong) > _FEW
        must_ask = may_lack_rows or (has_gaps and not (is_stated and is_typo))
    # Each distinct row that is in order is a witness for this way.
    witnesses = {(way.scope(row), figures[row], ranks[row]) for row in ranks.keys() - strays}
    evidence = NO_EVIDENCE if must_ask else RelationEvidence(len(witnesses), len(strays), is_stated)
    basis = way.describe(columns)
    says = f"{columns.header.label(column)} không khớp {basis} ở {list_names([*wrong])}"
    asks = f"Có phải chỉ các đơn vị này được xếp hạng, theo {basis} không?"
    if not summary.confirm_relation(evidence, table, column, says, asks):
        return None
    if may_lack_rows and strays:  # an unread row can explain a rank number that is too large
        return {row: rank for row, rank in wrong.items() if row in strays or ranks[row] <= rank}
    return wrong


def _may_have_unread_rows(summary: CheckedSummary, fit: _ColumnFit) -> bool:
    """Return whether a row has no unit, or a blank rank may be a merged cell that is not seen."""
    sheet = fit.table.sheet
    if any(fault.sheet == sheet.name for fault in summary.summary.unassigned_rows):
        return True
    may_hide_merges = sheet.marks.hides_merges or bool(sheet.delimiter)  # CSV has no merged cells
    return may_hide_merges and len(fit.ranks) < len(fit.figures)


def _report_misfits(
    summary: CheckedSummary,
    fit: _ColumnFit,
    right_ranks: Mapping[SummaryRow, int],
    still_wrong: Container[SummaryRow],
) -> None:
    """Report each wrong rank, and say if it is right once the wrong sums are corrected."""
    basis = fit.way.describe(fit.table.columns)
    for row, rank in right_ranks.items():
        has = (
            f"{format_exact(summary.printed_totals[row])} điểm"
            if fit.way.basis == "total"
            else f"theo {basis}"
        )
        says = f"xếp hạng {fit.ranks[row]}, nhưng {has} là hạng {rank}"
        if row not in still_wrong:
            says += (
                f"; hạng {fit.ranks[row]} khớp với số cộng lại, "
                f"{format_exact(summary.totals[row])} điểm"
            )
        summary.add_finding("RANK", row, fit.column, says)


def _wrong_ranks(
    summary: CheckedSummary,
    way: _Ranking,
    ranks: Figures,
    unrankable: Iterable[SummaryRow],
    corrected_misfits: Container[SummaryRow],
) -> tuple[dict[SummaryRow, int], set[SummaryRow]]:
    """Return the right rank of each misfit that nothing else explains, and the strays.

    `corrected_misfits` are the rows that still misfit once wrong sums are corrected.
    """
    leeway = Counter(map(way.scope, unrankable))  # each of them may stand before any other row
    wrong = {
        row: rank
        for row, rank in way.misfits(ranks, summary.printed_totals).items()
        if not 0 < ranks[row] - rank <= leeway[way.scope(row)]
    }
    # Do not report a rank that is wrong only because of another row's wrong sum.
    wrong = {
        row: rank
        for row, rank in wrong.items()
        if summary.printed_totals.get(row) != summary.totals.get(row) or row in corrected_misfits
    }
    if not wrong:
        return {}, set()
    strays = way.strays(ranks, summary.printed_totals)
    figures = way.figures(ranks, summary.printed_totals)
    # Do not report the rows that tie with a stray: it has shifted their ranks.
    stray_ties = {(way.scope(row), figures[row]) for row in strays}
    wrong = {
        row: rank
        for row, rank in wrong.items()
        if row in strays or (way.scope(row), figures[row]) not in stray_ties
    }
    return wrong, strays


def _report_ranking(
    summary: CheckedSummary, way: _Ranking, rows: Sequence[SummaryRow], column: int
) -> None:
    """Say how a column ranks, and count its cells as checked."""
    columns = rows[0].table.columns
    for row in rows:
        total = (
            columns.figures[way.basis] if isinstance(way.basis, int) else final_total_column(row)
        )
        summary.checked_cells |= {(row, column), (row, total.column_index if total else column)}
    scope_text = "trong từng cụm, khối" if group_rows(rows, way.scope)[1:] else "chung cả bảng"
    ties = f"sau hai đơn vị cùng hạng 1 là hạng {2 if way.is_dense else 3}"
    summary.assumptions.append(f"xếp hạng {scope_text}, theo {way.describe(columns)}; {ties}")


def _report_ties(
    summary: CheckedSummary, cells: Mapping[SummaryRow, int], ranks: Figures, scope: Scope
) -> None:
    """Remark on equal totals with different ranks, and on a good total without a rank."""
    totals = summary.totals
    for group in group_rows(ranks, lambda row: (scope(row), totals[row])):
        first = min(group, key=ranks.__getitem__)
        for row in (row for row in group if ranks[row] != ranks[first]):
            says = f"cùng {format_exact(totals[row])} điểm với {first.unit}, xếp hạng {ranks[row]}"
            summary.add_finding("TIE", row, cells[row], f"{says} so với {ranks[first]}")
    lowest = {
        scope(peers[0]): min(map(totals.__getitem__, peers)) for peers in group_rows(ranks, scope)
    }
    for row, column in cells.items():
        is_blank = (
            row in totals and column not in row.figures and column not in row.unreadable_cells
        )
        if is_blank and totals[row] > lowest.get(scope(row), totals[row]):
            summary.add_finding(
                "UNRANKED", row, column, "không xếp hạng, dù hơn điểm đơn vị có hạng"
            )


def _report_moves(summary: CheckedSummary, rows: Sequence[SummaryRow]) -> None:
    """Remark on each unit whose rank changed because the review changed its self-score."""
    self_scores = {
        row: total
        for row in rows
        if row in summary.totals and (total := self_score_of(row)) is not None
    }
    before, after = rank_rows(self_scores, self_scores), rank_rows(self_scores, summary.totals)
    for row, self_score in self_scores.items():
        change, column = summary.totals[row] - self_score, final_total_column(row)
        if column and change * (before[row] - after[row]) > 0:
            cause = f"{'được cộng' if change > 0 else 'bị trừ'} {format_exact(abs(change))} điểm"
            move = f"từ thứ {before[row]} {'lên' if change > 0 else 'xuống'} thứ {after[row]}"
            summary.add_finding(
                "ORDER", row, column.column_index, f"{cause} so với tự chấm, {move}"
            )
