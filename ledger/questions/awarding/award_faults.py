"""Awards against the rules, the worst first, and the heading that counts them."""

from collections import Counter
from collections.abc import Sequence

from ledger.questions.awarding.award_register import LAPSED, MENDED, AwardProgress
from ledger.questions.awarding.loose_ends import UNDECIDED, LooseEnd
from ledger.questions.owed.terms import DEBTS
from ledger.questions.working_year.findings.kinds import TITLES

FAULT_TITLES: dict[str, str] = {
    "COMPLAINT_UPHELD": DEBTS["COMPLAINT_UPHELD"],
    "MOVED_AFTER_AWARD": TITLES["MOVED_AFTER_AWARD"],
    LAPSED: "Nay không còn đủ điều kiện",
    "AGAINST_RULES": TITLES["AGAINST_RULES"],
    MENDED: "Khi xét chưa đủ điều kiện, nay đã đủ",
    **TITLES,
    **{str(code): title for code, title in DEBTS.items() if code not in TITLES},
    UNDECIDED: "Ý kiến khác nhau chưa giải quyết",
}
"""The titles of faults, the worst first."""
_OpenEnds = dict[tuple[str, str], list[LooseEnd]]


def open_ends(awards: Sequence[AwardProgress], ends: Sequence[LooseEnd]) -> _OpenEnds:
    """Return what is still open about each award, by unit and level."""
    return {
        (a.unit, a.level): [end for end in ends if end.unit == a.unit and _bears_on(end, a)]
        for a in awards
    }


def _bears_on(end: LooseEnd, award: AwardProgress) -> bool:
    if end.debt and end.debt.level:
        return end.debt.level == award.level
    return award.status != "CANCELLED" and not award.dropped


def awards_at_fault(
    awards: Sequence[AwardProgress], ends: _OpenEnds
) -> list[tuple[AwardProgress, list[str]]]:
    """Return the awards that have faults, each with their codes; both the worst first."""
    faults = [(a, codes) for a in awards if (codes := _faults(a, ends[a.unit, a.level]))]
    return sorted(faults, key=lambda pair: [*FAULT_TITLES].index(pair[1][0]))


def awards_said(
    awards: Sequence[AwardProgress], faults: Sequence[tuple[AwardProgress, list[str]]]
) -> str:
    """Return how many awards are granted and how many have faults, as a heading."""
    if not awards:
        return "Chưa có đơn vị nào được suy tôn, đề nghị"
    noun = "đề nghị" if any(award.proposed_by for award in awards) else "trường hợp"
    kinds = Counter("suy tôn" if a.status == "NOMINATED" else noun for a, _ in faults)
    counted = ", ".join(f"{kinds[kind]} {kind}" for kind in (noun, "suy tôn") if kinds[kind])
    wrong = f"; {counted} chưa đúng quy định" if faults else ""
    if not (proposed := sum(award.is_proposal for award in awards)):
        units = {award.unit for award in awards if not award.dropped}
        return f"{len(units)} đơn vị đang được xét, chưa trình khen{wrong}"
    if granted := sum(award.status == "GRANTED" for award in awards):
        return f"Đã tặng {granted} trên {proposed} {noun}{wrong}"
    return f"{proposed} {noun} khen thưởng, chưa tặng{wrong}"


def _faults(award: AwardProgress, ends: list[LooseEnd]) -> list[str]:
    """Return the codes of what is wrong with an award, the worst first."""
    codes = {one.code for one in award.faults} | {end.code for end in ends}
    return [code for code in FAULT_TITLES if code in codes] if codes else []
