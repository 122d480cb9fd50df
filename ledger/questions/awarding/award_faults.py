"""The faults and open tasks of awards, sorted by severity, and a heading that counts them.

An award is called irregular («chưa đúng quy định») if and only if it has `AwardTold.faults`.
What somebody must still do about it is an open task (a `LooseEnd`), and is counted separately.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence

from ledger.english.phrases import phrase
from ledger.questions.awarding.award_views import LAPSED, MENDED, AwardTold
from ledger.questions.awarding.loose_ends import UNDECIDED, LooseEnd
from ledger.questions.owed.debt_types import DEBTS
from ledger.questions.working_year.finding_kinds import TITLES

FAULT_TITLES: dict[str, str] = {
    LAPSED: "Nay không còn đủ điều kiện",
    "AGAINST_RULES": TITLES["AGAINST_RULES"],
    MENDED: phrase("Khi xét chưa đủ điều kiện, nay đã đủ"),
    **TITLES,
}
"""The titles of faults, the worst first."""
TASK_TITLES: dict[str, str] = {
    **{str(code): title for code, title in DEBTS.items()},
    "UNAPPLIED_REPRIMAND": TITLES["UNAPPLIED_REPRIMAND"],
    UNDECIDED: phrase("Ý kiến khác nhau chưa giải quyết"),
}
"""The titles of open tasks, the most pressing first."""
_AwardWithCodes = tuple[AwardTold, list[str]]
_OpenEnds = dict[tuple[str, str], list[LooseEnd]]


def open_tasks_by_award(awards: Sequence[AwardTold], ends: Sequence[LooseEnd]) -> _OpenEnds:
    """Return what is still open about each award, by unit and level."""
    return {
        (award.unit, award.level): [
            end for end in ends if end.unit == award.unit and _bears_on(end, award)
        ]
        for award in awards
    }


def _bears_on(end: LooseEnd, award: AwardTold) -> bool:
    if end.debt and end.debt.level:
        return end.debt.level == award.level
    return award.status != "CANCELLED" and not award.dropped


def awards_at_fault(awards: Sequence[AwardTold]) -> list[_AwardWithCodes]:
    """Return the awards that have faults, each with their codes; both the worst first."""
    return _sort_by_codes(awards, lambda a: {fault.code for fault in a.faults}, FAULT_TITLES)


def awards_with_tasks(awards: Sequence[AwardTold], ends: _OpenEnds) -> list[_AwardWithCodes]:
    """Return the awards that have open tasks, each with their codes; both the most urgent first."""
    return _sort_by_codes(
        awards, lambda a: {end.code for end in ends[a.unit, a.level]}, TASK_TITLES
    )


def _sort_by_codes(
    awards: Sequence[AwardTold],
    codes_of: Callable[[AwardTold], set[str]],
    titles: Mapping[str, str],
) -> list[_AwardWithCodes]:
    """Pair each award that has codes with them, sorting both in the order of `titles`."""
    order = [*titles].index
    pairs = [(award, sorted(codes, key=order)) for award in awards if (codes := codes_of(award))]
    return sorted(pairs, key=lambda pair: order(pair[1][0]))


def awards_heading(
    awards: Sequence[AwardTold],
    faults: Sequence[_AwardWithCodes],
    tasks: Sequence[_AwardWithCodes] = (),
) -> str:
    """Return how many awards are granted, have faults and have open tasks, as a heading."""
    if not awards:
        return "Chưa có đơn vị nào được suy tôn, đề nghị"
    noun = "đề nghị" if any(award.proposed_by for award in awards) else "trường hợp"
    kinds = Counter("suy tôn" if a.status == "NOMINATED" else noun for a, _ in faults)
    fault_counts = ", ".join(f"{kinds[kind]} {kind}" for kind in (noun, "suy tôn") if kinds[kind])
    wrong = f"; {fault_counts} chưa đúng quy định" if faults else ""
    wrong += f"; {len(tasks)} trường hợp còn việc chưa xong" if tasks else ""
    if not (proposal_count := sum(award.is_proposal for award in awards)):
        units = {award.unit for award in awards if not (award.dropped or award.ended)}
        return f"{len(units)} đơn vị đang được xét, chưa trình khen{wrong}"
    if grant_count := sum(award.status == "GRANTED" for award in awards):
        return f"Đã tặng {grant_count} trên {proposal_count} {noun}{wrong}"
    return f"{proposal_count} {noun} khen thưởng, chưa tặng{wrong}"
