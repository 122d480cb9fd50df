"""Findings by the harm they do: their kinds, and the order in which to look at them."""

from collections.abc import Iterable
from typing import NamedTuple

from ledger.questions.calendar import FindingView


class Kind(NamedTuple):
    """A kind of findings; `codes` are its findings, the worst first.

    `serious`: it bears on an award, a grade or a score.
    """

    code: str
    name: str
    serious: bool
    codes: tuple[str, ...] = ()


KINDS = (
    Kind("AWARDS", "Khen thưởng chưa đúng", True, (
        "MOVED_AFTER_AWARD", "AGAINST_RULES", "BALLOT_UNMET", "STANDARDS_UNMET",
        "GRADE_AGAINST_RULES", "OUTSIDE_PLACES", "OVER_QUOTA", "NEEDS_TITLE", "NOT_IN_REGULATION",
        "CLUSTER_BALLOT_UNMET", "UNEQUAL_TIE", "NO_BALLOT", "NO_STANDARDS", "NOT_PROPOSED",
        "NOT_NOMINATED", "NOT_PUBLISHED", "NO_FILE", "FILE_RETURNED", "FILE_INCOMPLETE",
        "FILE_LATE",
    )),
    Kind("SCORES", "Chấm điểm chưa đúng", True, (
        "REPRIMAND_TWICE", "FLAWED_DECISION", "MOVED_AFTER_NOTICE", "WITHDRAWAL_UNANSWERED",
        "UNAPPLIED_REPRIMAND", "OFF_TARIFF", "NOT_ESCALATED", "NOT_AGREED", "WITHOUT_DEPUTY",
        "NO_SELF_SCORE", "DECISION_NOT_TOLD",
    )),
    Kind("OWN", "Tự quyết việc của đơn vị mình", False, ("OWN_UNIT",)),
    Kind("MEETINGS", "Hội nghị chưa đúng, chưa đủ", False, (
        "NO_QUORUM", "NO_SESSION", "FEW_SESSIONS", "AGAINST_CONCURRENCE", "WRONG_COMPOSITION",
        "NOT_TREATED", "NO_OBSERVER", "ABSENT",
    )),
    Kind("CLUSTERS", "Tổ chức cụm, khối", False, (
        "REGULATION_OUT_OF_DATE", "WITHOUT_CLUSTER", "ENDED_MEMBER", "LONG_TERM",
        "DAY_OUTSIDE_SEASON", "SAME_LEADER",
    )),
    Kind("DEADLINES", "Việc không đúng hạn", False),
)  # fmt: skip
"""The last kind has the findings about duties, whose codes are made of a state and a duty."""

_KIND = {code: kind for kind in KINDS for code in kind.codes}
_RANK = {code: rank for rank, code in enumerate(_KIND)}


def kind_of(finding: FindingView) -> Kind:
    """Return the kind of a finding."""
    return _KIND.get(finding.finding, KINDS[-1])


def by_harm(findings: Iterable[FindingView]) -> list[FindingView]:
    """Return findings with the worst first, and those that were mended after all others."""
    return sorted(
        findings,
        key=lambda f: (f.cured_on is not None, _RANK.get(f.finding, len(_RANK)), f.arose_on),
    )


def serious(findings: Iterable[FindingView]) -> list[FindingView]:
    """Return what bears on an award, a grade or a score and is not mended, the worst first."""
    return by_harm(f for f in findings if f.cured_on is None and kind_of(f).serious)
