"""Query: what a cluster's head needs in order to prepare and record a meeting.

That is who is invited, each unit's scorecard ("card") and total, the open disagreements, and
the award for which each unit may be nominated, given its rank ("place"). For a meeting that
was held, it is who came, what was agreed and what stays open.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard, ScoresAgreed
from ledger.aggregates.scorecard.stages import stages_ready_for_agreement
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import standing
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, cut_view, no_cluster
from ledger.questions.awarding.eligibility import Eligibility, eligibilities
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.working_year.calendar import duties_of_cluster
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.meeting_requirements import (
    AgendaItem,
    DelegateKind,
    missing_agenda_items,
    missing_delegates,
)
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class MemberThere:
    """A member of the cluster: whom it sends, how far its card is, and its total now.

    `award` is the highest award for which it may be proposed, `nominated` the one for which it was
    nominated. `agreed` and `open` say what the last agreement did with its card.
    """

    unit: str
    leads: str | None = None
    sends: tuple[DelegateKind, ...] = ()
    stage: CardStage
    own: Points | None = None
    total: Points | None = None
    lacking: tuple[str, ...] = ()
    award: str | None = None
    nominated: str | None = None
    agreed: bool = False
    open: tuple[str, ...] = ()
    by_place: tuple[str, ...] = ()
    """The award and the titles that its place gives it."""
    is_ready: bool = False
    """Whether the meeting can agree the card."""


@dataclass(frozen=True, kw_only=True)
class HeldThere:
    """A meeting of the same kind that was held, and the event that says so."""

    meeting: str
    on: date
    position: int
    present: tuple[str, ...]
    members: tuple[str, ...]
    quorate: bool
    attendance_assumed: bool = False
    """Whether the minutes leave open who came; `present` and `quorate` then prove nothing."""


class ClusterMeeting(Answer):
    """What a meeting of one kind needs to know; `held` are those held before in the season."""

    season: str
    cluster: str
    kind: MeetingKind
    members: tuple[MemberThere, ...]
    disputes: tuple[DisputeRow, ...]
    """Those that are open."""
    agenda: tuple[AgendaItem, ...]
    """What such a meeting usually covers; the shipped regulations ask for it."""
    held: tuple[HeldThere, ...]
    planned: str | None = None
    """The code of a meeting that was reported to the council and is not held yet."""
    planned_for: date | None = None
    agreed_for: date | None = None
    """The day to which the council agreed."""
    guests: tuple[str, ...] = ()
    due: date | None = None
    """The last day on which such a meeting is in time."""

    @property
    def head(self) -> str | None:
        """Return the unit that leads the cluster."""
        return next((m.unit for m in self.members if m.leads == VIET_LEADS["HEAD"]), None)


def cluster_meeting(ledger: Ledger, season: str, cluster: str, kind: MeetingKind) -> ClusterMeeting:
    """Return the data for the next meeting of a kind. Raises Unknown for an unknown cluster."""
    cut, moment = ledger.cut(None)
    today = ledger.today()
    cluster_stream = Cluster.stream_id(cluster)
    history = ledger.journal.histories([cluster_stream], cut)[cluster_stream]
    if not history:
        raise no_cluster(cluster)
    state = Cluster.folded(cluster_stream, history)
    meetings = {
        stream: (Meeting.folded(stream, events), events)
        for stream, events in ledger.journal.below(Meeting.stream_prefix(season), until=cut).items()
    }
    own_meetings = {
        stream: (meeting, events)
        for stream, (meeting, events) in meetings.items()
        if (meeting.kind, meeting.cluster) == (kind, cluster)
    }
    next_meeting = next(
        (meeting for meeting, _ in reversed(own_meetings.values()) if meeting.held_on is None), None
    )
    yearend = kind is MeetingKind.YEAREND
    duties = duties_of_cluster(ledger, season, cluster)
    return ClusterMeeting(
        as_of=cut_view(moment),
        season=season,
        cluster=cluster,
        kind=kind,
        members=tuple(_members(ledger, state, season, today, kind, awards=yearend)),
        disputes=disputes(ledger, season, state="OPEN", cluster=cluster).disputes,
        agenda=missing_agenda_items(kind.value, ()),
        held=tuple(
            HeldThere(
                meeting=recorded.stream.rpartition("/")[2],
                on=recorded.facts.held_on,
                position=recorded.position,
                present=recorded.facts.present,
                members=recorded.facts.members,
                quorate=recorded.facts.quorate,
                attendance_assumed=recorded.facts.is_attendance_assumed,
            )
            for _, events in own_meetings.values()
            for recorded in standing(events)
            if isinstance(recorded.facts, MeetingHeld)
        ),
        planned=next_meeting.code(2) if next_meeting else None,
        planned_for=next_meeting.proposed_for if next_meeting else None,
        agreed_for=next_meeting.agreed_for if next_meeting else None,
        guests=next_meeting.invited if next_meeting else (),
        due=next((duty.due for duty in duties if duty.duty == kind.value), None),
    )


def _members(
    ledger: Ledger, cluster: Cluster, season: str, on: date, kind: MeetingKind, *, awards: bool
) -> list[MemberThere]:
    units = cluster.roster(on)
    streams = {unit: Scorecard.stream_id(season, unit) for unit in units}
    histories = ledger.journal.histories(
        [*streams.values(), *(Award.stream_id(season, u) for u in units)]
    )
    by_unit = (
        {eligibility.unit: eligibility for eligibility in eligibilities(ledger, season, units)}
        if awards
        else {}
    )
    head = cluster.holder("HEAD", on, season)
    rules = rules_for_wording(ledger, season)
    leads = {cluster.holder(role, on, season): says for role, says in VIET_LEADS.items()}
    members = []
    for unit, stream in streams.items():
        card = Scorecard.folded(stream, histories[stream])
        agreement = next(
            (r for r in reversed(card.past) if isinstance(r.facts, ScoresAgreed)), None
        )
        eligibility = by_unit.get(unit)
        award_stream = Award.stream_id(season, unit)
        members.append(
            MemberThere(
                unit=unit,
                leads=leads.get(unit),
                sends=missing_delegates(kind.value, unit, (), head=head, host=None, rules=rules),
                stage=card.stage,
                is_ready=card.stage in stages_ready_for_agreement(rules),
                own=card.total_and_missing(Layer.SELF)[0],  # the total that the unit gave itself
                total=card.total,
                lacking=card.total_and_missing(Layer.COUNCIL)[1],
                award=_best_award(eligibility, rules) if eligibility else None,
                by_place=eligibility.place.awards if eligibility and eligibility.place else (),
                nominated=_nominated_level(Award.folded(award_stream, histories[award_stream])),
                agreed=agreement is not None,
                open=agreement.facts.unsettled if agreement else (),
            )
        )
    return members


def _best_award(eligibility: Eligibility, rules: Regulation) -> str | None:
    """Return the highest award for which a unit may be proposed, if there is one."""
    # The sort is stable: awards keep their order of rank, and titles held beside an award go last.
    ladder = sorted(rules.rank, key=lambda level: level in rules.titles)
    open_levels = (
        eligibility.place.awards
        if eligibility.place
        else [verdict.award for verdict in eligibility.verdicts]
    )
    return next((level for level in ladder if level in open_levels), None)


def _nominated_level(award: Award) -> str | None:
    """Return the award for which a unit is nominated, or else a title beside the awards."""
    return award.nominated or next(
        (r.facts.level for r in reversed(award.past) if r.facts.level in award.titles), None
    )


def meeting_kinds(reckoning: Reckoning, streams: Sequence[str]) -> dict[str, MeetingKind | None]:
    """Return the kind of each of some meetings, by its stream."""
    histories = reckoning.histories(streams)
    return {stream: Meeting.folded(stream, past).kind for stream, past in histories.items()}
