"""Distinguish findings that a step was skipped from those that it just was not recorded.

A finding is a breach of the procedure, found in a `Dossier`: the valid events of one cluster
(group of competing units) in one season. An office may carry out a step without entering it.
If no unit of a cluster has, say, an agreement of its scores on record, the gap says nothing
about any one unit. Such findings are marked `only_unrecorded`.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from ledger.aggregates.cluster import MemberAdmitted
from ledger.aggregates.dispute import (
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    CouncilDecisionNotified,
    DisagreementEscalated,
    DisagreementRaised,
    DisagreementSettled,
    DisagreementWithdrawn,
)
from ledger.aggregates.meeting import AttendanceDetailed, ContentRecorded, MeetingHeld
from ledger.aggregates.scorecard import ChangesConfirmed, ScoresAgreed
from ledger.english.phrases import phrase
from ledger.kernel.events import Event
from ledger.projections.events import cluster_of
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.finding_kinds import ABSENCE, basis_of
from ledger.questions.working_year.findings.finding import Finding
from ledger.rulebook.awarding import STEP_NAMES

DISPUTE_ENDS = (
    DisagreementSettled, DisagreementWithdrawn, DisagreementEscalated, CouncilDecisionIssued,
)  # fmt: skip


class MissingStep(NamedTuple):
    """What a kind of finding misses, and whether a cluster has any record of it."""

    name: str
    is_recorded: Callable[[Dossier], bool]


def _own_facts(dossier: Dossier, kind: str, *classes: type[Event]) -> Iterator[Event]:
    """Yield the payloads of `classes` in streams of a `kind`, leaving out other clusters' ones."""
    for recorded in dossier.events_of(classes, kind):
        first = dossier.streams[recorded.stream][0]
        if isinstance(first.facts, DisagreementRaised) and not dossier.is_ours(first):
            continue  # a dispute that a non-member raised
        if kind == "meeting" and cluster_of(first) not in {None, dossier.cluster.code(1)}:
            continue  # another cluster's meeting
        yield recorded.facts


def _has_any(kind: str, *classes: type[Event]) -> Callable[[Dossier], bool]:
    return lambda dossier: next(_own_facts(dossier, kind, *classes), None) is not None


def _has_deputy(dossier: Dossier) -> bool:
    """Return whether any scorecard shows that the cluster's deputy took part in the review."""
    return any(
        vars(event.facts).get("with_deputy") or isinstance(event.facts, ChangesConfirmed)
        for event in dossier.events_of(Event, "scorecard")
    )


def _has_council_vote(dossier: Dossier) -> bool:
    """Return whether the council's events on disputes record both a ballot and a meeting."""
    payloads = _own_facts(dossier, "dispute", CouncilBallotRecorded, CouncilDecisionIssued)
    all_fields = [vars(payload) for payload in payloads]
    has_ballot = any(fields.get("ballot") for fields in all_fields)
    return has_ballot and any(fields.get("meeting") for fields in all_fields)


def _has_observer(dossier: Dossier) -> bool:
    return any(
        vars(facts)["council_observer"]
        for facts in _own_facts(dossier, "meeting", AttendanceDetailed)
    )


def _has_next_cluster(dossier: Dossier) -> bool:
    """Return whether another cluster admitted any unit at all for a time after this one."""
    last = dossier.cluster.to_day or dossier.ends_on
    admissions = (
        event.facts
        for event in dossier.other_clusters_events
        if isinstance(event.facts, MemberAdmitted)
    )
    return any(e.to_day is None or e.to_day > last for e in admissions)


MISSING_STEPS: Mapping[str, MissingStep] = {
    "WITHOUT_DEPUTY": MissingStep(phrase("cấp phó cùng rà soát"), _has_deputy),
    "NOT_AGREED": MissingStep(phrase("thống nhất điểm"), _has_any("scorecard", ScoresAgreed)),
    "NOT_ESCALATED": MissingStep(
        phrase("báo cáo ý kiến khác nhau"), _has_any("dispute", *DISPUTE_ENDS)
    ),
    "DECISION_NOT_TOLD": MissingStep(
        phrase("thông báo quyết định của Hội đồng"), _has_any("dispute", CouncilDecisionNotified)
    ),
    "FLAWED_DECISION": MissingStep(
        phrase("phiên họp Hội đồng biểu quyết ý kiến"), _has_council_vote
    ),
    "FEW_SESSIONS": MissingStep(phrase("các hội nghị"), _has_any("meeting", MeetingHeld)),
    "NOT_TREATED": MissingStep(phrase("nội dung hội nghị"), _has_any("meeting", ContentRecorded)),
    "NO_OBSERVER": MissingStep(phrase("đại diện Hội đồng dự họp"), _has_observer),
    "WITHOUT_CLUSTER": MissingStep(phrase("cụm, khối mới của các đơn vị"), _has_next_cluster),
}
"""By the code of the finding. Steps towards awards are judged in `awarding/recorded_steps.py`."""
MISSING_STEP_NAMES = {code: step.name for code, step in MISSING_STEPS.items()} | STEP_NAMES


def rests_on_absence(finding: Finding) -> bool:
    """Return whether a finding only says that something is not recorded.

    A missing step towards an award (`STEP_NAMES`) is a real fault if other units of the cluster
    took that step. The award register judges it in the same way.
    """
    if finding.code in STEP_NAMES:
        return finding.only_unrecorded
    return finding.is_absence or basis_of(finding.code) == ABSENCE


def mark_unrecorded_steps(dossier: Dossier, findings: Iterable[Finding]) -> Iterator[Finding]:
    """Yield the findings, marking open ones `only_unrecorded` if the cluster never has the step."""
    is_recorded = cache(lambda step: step.is_recorded(dossier))
    for finding in findings:
        is_open = not (finding.cured_on or finding.before_ledger)
        step = MISSING_STEPS.get(finding.code) if is_open and rests_on_absence(finding) else None
        yield replace(finding, only_unrecorded=True) if step and not is_recorded(step) else finding
