"""Decide which meetings (cuộc họp) the form of an act (command) lists for the user to pick."""

from ledger.acts.offering import AT_PREPARATORY, offer_of
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import scoring_meeting


def can_name_meeting(act: str, meeting: Meeting, rules: Regulation | None = None) -> bool:
    """Return whether a meeting can be named in the form of an act.

    >>> signing = Meeting(stream="meeting/2024/HOP-01", kind=MeetingKind.SIGNING)
    >>> can_name_meeting("meeting.hold", signing), can_name_meeting("award.nominate", signing)
    (True, False)
    """
    offer = offer_of(act)
    if offer.before_meeting:
        return meeting.held_on is None
    kinds = offer.meetings
    if kinds == AT_PREPARATORY and rules:  # the regulation decides which meeting agrees scores
        kinds = frozenset({MeetingKind(scoring_meeting(rules, meeting.kind))})
    return not kinds or (meeting.held_on is not None and meeting.kind in kinds)


def meeting_kinds_for(role: Role) -> frozenset[MeetingKind]:
    """Return the kinds of meetings that a role reports and records.

    >>> [kind.value for kind in meeting_kinds_for(Role.STANDING_BODY)]
    ['COUNCIL']
    """
    of_council = frozenset({MeetingKind.COUNCIL})
    return of_council if role is Role.STANDING_BODY else frozenset(MeetingKind) - of_council


def is_anothers_meeting(
    ledger: Ledger, season: str, meeting: str | None, cluster: str | None
) -> bool:
    """Return whether the council, or another cluster than this one, has taken a meeting's code."""
    state = ledger.state(Meeting, season, meeting)
    return bool(state.past) and state.cluster != cluster
