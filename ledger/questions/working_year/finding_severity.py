"""Sort, group and summarise findings (breaches of the regulation), the most harmful first.

The order is that of `finding_kinds.KINDS`. A finding is "mended" once an event has cured it.
"""

from collections.abc import Iterable, Sequence

from ledger.english.phrases import phrase
from ledger.questions.quotations import bilingual_number
from ledger.questions.working_year.calendar import DutyFinding
from ledger.questions.working_year.finding_kinds import KINDS, TITLES, FindingKind, kind_by_code

_RANK = {code: rank for rank, code in enumerate(TITLES)}


def kind_of(finding: DutyFinding) -> FindingKind:
    """Return the kind of a finding."""
    return kind_by_code(finding.finding)


def sorted_by_harm(findings: Iterable[DutyFinding]) -> list[DutyFinding]:
    """Return findings with the worst first, and those that were mended after all others."""
    return sorted(
        findings,
        key=lambda f: (f.cured_on is not None, _RANK.get(f.finding, len(_RANK)), f.arose_on),
    )


def open_serious_findings(findings: Iterable[DutyFinding]) -> list[DutyFinding]:
    """Return what bears on an award, a grade or a score and is not mended, the worst first."""
    return sorted_by_harm(f for f in findings if f.cured_on is None and f.serious)


def findings_heading(findings: Sequence[DutyFinding]) -> str:
    """Return a heading that counts the open serious findings, or else all open ones."""
    if harmful := len(open_serious_findings(findings)):
        return phrase(
            "{count} phát hiện về khen thưởng, điểm số chưa được khắc phục",
            count=bilingual_number(harmful),
        )
    if left := sum(finding.cured_on is None for finding in findings):
        return phrase("{count} phát hiện chưa khắc phục", count=bilingual_number(left))
    return phrase("Mọi phát hiện đã được khắc phục" if findings else "Không có phát hiện nào")


def topic_of(finding: DutyFinding) -> str:
    """Return the code under which like findings stand together: its own, or its kind's."""
    return finding.finding if finding.finding in TITLES else kind_of(finding).code


def topic_name(code: str) -> str | None:
    """Return the name of a kind, or of a finding's code; None if it is neither."""
    return TITLES.get(code) or next((kind.name for kind in KINDS if kind.code == code), None)


def most_urgent_by_topic(findings: Iterable[DutyFinding]) -> dict[str, list[DutyFinding]]:
    """Group by topic the open serious findings; if none, all open ones; if none, all findings."""
    all_findings = list(findings)
    candidates = [f for f in all_findings if f.cured_on is None] or all_findings
    topics: dict[str, list[DutyFinding]] = {}
    for finding in open_serious_findings(candidates) or sorted_by_harm(candidates):
        topics.setdefault(topic_of(finding), []).append(finding)
    return topics
