"""Meetings (cuộc họp) that a form offers: those that the act can name."""

from collections.abc import Mapping

from ledger.actors import Role
from ledger.aggregates.meeting import Meeting, MeetingKind

_BEFORE = frozenset({"meeting.propose", "meeting.concur", "meeting.withhold", "meeting.hold"})
"""Acts on a meeting that was not held yet."""
_AT: Mapping[str, MeetingKind] = {
    "award.nominate": MeetingKind.YEAREND,
    "award.record-ballot": MeetingKind.COUNCIL,
    "cluster.adjust": MeetingKind.PREPARATORY,
    "cluster.agree-scores": MeetingKind.PREPARATORY,
    "cluster.introduce-leadership": MeetingKind.YEAREND,
    "cluster.record-ballot": MeetingKind.YEAREND,
    "conduct.find-shortcoming": MeetingKind.COUNCIL,
    "conduct.replace-condition": MeetingKind.COUNCIL,
    "dispute.decide": MeetingKind.COUNCIL,
    "dispute.record-ballot": MeetingKind.COUNCIL,
    "grade.decide": MeetingKind.COUNCIL,
    "grade.decide-all": MeetingKind.COUNCIL,
    "guidance.decide-tie": MeetingKind.COUNCIL,
    "scorecard.adjust": MeetingKind.PREPARATORY,
    "year.report-agreed-scores": MeetingKind.PREPARATORY,
}
"""Acts that were done at a meeting of one kind, which was held."""
_AT_ANY = frozenset(
    {
        "dispute.raise", "dispute.reserve", "dispute.settle", "year.adopt-document",
        "year.introduce-model",
    }
)  # fmt: skip
"""Acts that were done at any meeting of the cluster, which was held."""


def offered(act: str, meeting: Meeting) -> bool:
    """Tell whether a meeting can be named in the form of an act.

    >>> signing = Meeting(stream="meeting/2024/HOP-01", kind=MeetingKind.SIGNING)
    >>> offered("meeting.hold", signing), offered("award.nominate", signing)
    (True, False)
    """
    if act in _BEFORE:
        return meeting.held_on is None
    if kind := _AT.get(act):
        return meeting.held_on is not None and meeting.kind is kind
    if act in _AT_ANY:
        return meeting.held_on is not None and meeting.kind is not MeetingKind.COUNCIL
    return True


def kinds_for(role: Role) -> frozenset[MeetingKind]:
    """Return the kinds of meetings that a role reports and records.

    >>> [kind.value for kind in kinds_for(Role.STANDING_BODY)]
    ['COUNCIL']
    """
    of_council = frozenset({MeetingKind.COUNCIL})
    return of_council if role is Role.STANDING_BODY else frozenset(MeetingKind) - of_council
