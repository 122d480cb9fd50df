"""Find the cell that most likely makes a printed sum wrong (cộng không khớp), and ask about it.

The suspect is the cell whose correction is in range, and fixes most sums and breaks fewest.
Ties go to a cell whose value is out of range, then to one that differs from its correction by a
typo, then to the printed sum.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import NamedTuple

from ledger.tables.choice_questions import FileReading, choose
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import column_letters
from ledger.tables.grids import plain_figure

KEEP_AS_WRITTEN = "giu"
_MOST_QUESTIONS = 20


class Summand(NamedTuple):
    """A figure in a cell, with the range that it must be in. `sign` is -1 if it is taken away."""

    sheet: str
    row: int
    column: int
    value: Decimal
    least: Decimal = Decimal(0)
    most: Decimal = Decimal("Infinity")
    sign: int = 1


class Equation(NamedTuple):
    """Terms that should add up to a printed sum or the maximum total, and their `excess`."""

    terms: Sequence[Summand]
    printed: Summand | None
    excess: Decimal
    says: str

    def possible_fixes(self) -> Iterator[tuple[Summand, Decimal]]:
        """Yield each cell with the value that it would need for the equation to hold."""
        if self.printed:
            yield self.printed, self.printed.value + self.printed.sign * self.excess
        yield from ((term, term.value - term.sign * self.excess) for term in self.terms)


def ask_about_sums(reading: FileReading, equations: Sequence[Equation]) -> None:
    """Ask about each cell that seems wrong. Only a preview page asks; a command just warns."""
    failing = [
        equation
        for equation in equations
        if equation.excess and (equation.terms or equation.printed)
    ]
    if not failing or reading.answers.preview is None:
        return
    sound_sums = Counter(
        term
        for equation in equations
        if not equation.excess
        for term, _ in equation.possible_fixes()
    )
    sums_by_fix: dict[tuple[Summand, Decimal], list[Equation]] = defaultdict(list)

    def likelihood(fix: tuple[Summand, Decimal]) -> tuple[bool, int, bool, bool]:
        term, right = fix
        return (
            term.least <= right <= term.most,
            len(sums_by_fix[fix]) - sound_sums[term],
            not term.least <= term.value <= term.most,
            _is_typo(term.value, right),
        )

    for _ in range(_MOST_QUESTIONS):
        sums_by_fix.clear()
        for equation in failing:
            for fix in equation.possible_fixes():
                sums_by_fix[fix].append(equation)
        if not sums_by_fix:
            return
        best, *others = sorted(sums_by_fix, key=likelihood, reverse=True)
        term, right = best
        explained_sums = sums_by_fix[best]
        rivals = [
            other
            for other in others
            if sums_by_fix[other] == explained_sums and likelihood(other) == likelihood(best)
        ]
        is_in_range, net_sums_fixed, was_out_of_range, is_typo = likelihood(best)
        has_hint = was_out_of_range or is_typo or explained_sums[0].printed
        is_likely = net_sums_fixed > 1 or (net_sums_fixed == 1 and has_hint)
        is_clear = is_in_range and not rivals and is_likely
        _ask(reading, term, right if is_clear else None, explained_sums[0].says)
        failing = [equation for equation in failing if equation not in explained_sums]


def likeliest_equation(ways: Sequence[Equation], others: Sequence[Equation]) -> Equation:
    """Pick the best of several readings of one sum: one that holds, or that one cell explains.

    A correction that also fixes one of `others` counts for more than a likely typo.
    """
    other_fixes = {
        fix for equation in others if equation.excess for fix in equation.possible_fixes()
    }
    return max(
        ways,
        key=lambda way: (
            not way.excess,
            not other_fixes.isdisjoint(way.possible_fixes()),
            any(right > 0 and _is_typo(term.value, right) for term, right in way.possible_fixes()),
        ),
    )


def _ask(reading: FileReading, term: Summand, right: Decimal | None, says: str) -> None:
    """Ask about a suspect cell, offering `right` as its correction if there is a clear one."""
    cell, figure = f"{column_letters(term.column)}{term.row}", plain_figure(term.value)
    candidates = {KEEP_AS_WRITTEN: "Giữ nguyên; sổ tính theo từng dòng"}
    asks = f"{says[0].upper()}{says[1:]}. "
    if right is None:
        asks += f"Sai ở ô {cell} hay ở một dòng khác? Bấm vào ô sai để sửa."
    else:
        key = reading.answers.grid(reading.file, term.sheet).key
        candidates = {
            f"{key}{cell}={plain_figure(right)}": f"Sửa thành {plain_figure(right)}"
        } | candidates
        asks += f"Ô {cell} ghi {figure} có đúng không?"
    choose(
        reading,
        FileFault(reading.file, term.row, "", "", sheet=term.sheet, cell=cell),
        asks,
        candidates,
    )


def _is_typo(figure: Decimal, right: Decimal) -> bool:
    """Return whether a digit was added or dropped, or digits or the decimal comma moved."""
    short, long = sorted(
        (plain_figure(abs(number)).replace(",", "") for number in (figure, right)), key=len
    )
    return sorted(short) == sorted(long) or any(
        long[:index] + long[index + 1 :] == short for index in range(len(long))
    )
