"""Works out the council's size (số thành viên Hội đồng), and finds counts that contradict it.

Each session's roll call and each ballot states how many members the council has. It is a
«fault» if that differs from the «baseline» count, or if there was no quorum.

The baseline on a day is the latest roll call that cites a decision appointing the members.
Without one, it is the season's first roll call; before that, the last one of another
season. Where only numbers were entered, the season's first ballot is the baseline.
"""

from collections.abc import Iterator, Sequence
from datetime import date
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardBallotRecorded
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, Dispute
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import viet_day
from ledger.projections.day_order import day_keys, is_before
from ledger.questions.organising.season_streams import season_of
from ledger.rulebook.quorum import QUORUM_CLAUSE, describe_missed_quorum, share_missed

_chronological = attrgetter("on", "event.order")


class HeadCount(NamedTuple):
    """How many members a session or ballot says that the council has, and how many came."""

    event: AnyRecorded
    on: date
    members: int
    present: int | None
    """None if a ballot does not say."""

    @property
    def is_roll_call(self) -> bool:
        """Whether it is a session's roll call."""
        return type(self.event.facts) is MeetingHeld


class CountFault(NamedTuple):
    """What is wrong with a session or ballot. `positions` begin with its own."""

    code: str
    clause: str | None
    says: str
    positions: tuple[int, ...]


def head_count(event: AnyRecorded) -> HeadCount | None:
    """Return the count in a session or ballot of the council; None for any other event."""
    facts, kind = event.facts, type(event.facts)
    if kind is MeetingHeld and facts.kind is MeetingKind.COUNCIL:
        return HeadCount(event, facts.held_on, facts.members_count, facts.present_count)
    if kind is AwardBallotRecorded and facts.voters == "COUNCIL":
        return HeadCount(event, event.on, facts.members, facts.present)
    if kind in {CouncilBallotRecorded, CouncilDecisionIssued} and facts.ballot:
        # These record votes, not attendance. If they cite a session, assume full attendance here,
        # so that the session's roll call decides the quorum.
        came = facts.ballot.members if facts.meeting else facts.ballot.max_possible_votes
        return HeadCount(
            event, event.on, facts.ballot.members, came - (facts.ballot.in_writing or 0)
        )
    return None


def council_size(reckoning: Reckoning, season: str, on: date) -> int | None:
    """Return how many members the council has on a day; None if nothing says so."""
    counts = _counts(reckoning, season)
    rolls = [count for count in counts if count.is_roll_call and count.on <= on]
    baseline = _baseline_count(
        rolls, _rolls_of_other_seasons(reckoning, season, counts), _first_count(counts), on
    )
    return baseline.members if baseline else None


@reckoned
def count_faults(reckoning: Reckoning, season: str) -> tuple[CountFault, ...]:
    """Return what is wrong with the season's sessions and ballots, replaced ones too."""
    counts = _counts(reckoning, season)
    return tuple(_faults(reckoning, season, counts)) if counts else ()


def faults_of_count(reckoning: Reckoning, event: AnyRecorded) -> list[CountFault]:
    """Return what is wrong with one session or ballot."""
    faults = count_faults(reckoning, season_of(event.stream) or "")
    return [fault for fault in faults if fault.positions[0] == event.position]


def ballot_notes(reckoning: Reckoning, ballot: AnyRecorded) -> tuple[str, ...]:
    """Return what must be said beside a ballot's result: its faults, and the ballots before it."""
    notes = [fault.says for fault in faults_of_count(reckoning, ballot)]
    for event in standing(reckoning.histories([ballot.stream])[ballot.stream]):
        is_earlier_ballot = event.subject == ballot.subject and is_before(event, ballot)
        if is_earlier_ballot and (count := head_count(event)):
            votes = (
                event.facts.in_favour if Award.owns(event.stream) else event.facts.ballot.votes_for
            )
            motion = vars(event.facts).get("motion")
            notes.append(
                f"Lần bỏ phiếu trước, ngày {viet_day(event.on)}: {votes}/{count.members} đồng ý"
                + (f" với phương án {motion.words()}" if motion else "")
            )
    return tuple(notes)


def _faults(reckoning: Reckoning, season: str, counts: Sequence[HeadCount]) -> Iterator[CountFault]:
    sessions = {c.event.stream: c for c in counts if c.is_roll_call}
    earlier_rolls = _rolls_of_other_seasons(reckoning, season, counts)
    first = _first_count(counts)
    for count in counts:
        event = count.event
        rules = reckoning.regulations.by_id(event.regulation)
        prefix = "BALLOT" if Award.owns(event.stream) else "COUNCIL"
        clause = rules.council.clause if rules.council else rules.cite(QUORUM_CLAUSE)
        session = sessions.get(vars(event.facts).get("meeting", ""), count)
        rolls = [c for c in sessions.values() if c.on <= session.on]
        if session.is_roll_call:
            rolls = [c for c in rolls if _chronological(c) <= _chronological(session)]
        baseline = _baseline_count(rolls, earlier_rolls, first, session.on)
        if baseline is count and count.is_roll_call and not event.facts.appointment:
            # Without an appointment, a roll call cannot be its own baseline: use earlier counts.
            baseline = _baseline_count((), earlier_rolls, first, session.on)
        if baseline and baseline.members != count.members:
            says = phrase(
                "Hội đồng có {members} thành viên theo điểm danh ngày {day}, nhưng lần này ghi "
                "{stated}" if baseline.is_roll_call
                else "Hội đồng có {members} thành viên theo lần bỏ phiếu ngày {day}, nhưng lần này "
                "ghi {stated}",
                members=baseline.members, day=baseline.on, stated=count.members,
            )  # fmt: skip
            yield CountFault(
                f"{prefix}_OTHER_SIZE", clause, says, (event.position, baseline.event.position)
            )
        for tally in (count, session):
            if tally.present is None:
                continue
            if share := share_missed(tally.present, tally.members, rules, council=True):
                says = phrase(
                    "Hội đồng có mặt {present} trên {members}, {too_few}",
                    present=tally.present,
                    members=tally.members,
                    too_few=describe_missed_quorum(share),
                )
                yield CountFault(f"{prefix}_NO_QUORUM", clause, says, (event.position,))
                break


def _baseline_count(
    rolls: Sequence[HeadCount],
    earlier_rolls: Sequence[HeadCount],
    first: HeadCount | None,
    on: date,
) -> HeadCount | None:
    """Return the count that defines the council's size on a day, or None.

    `rolls` are the season's roll calls up to that day; `earlier_rolls` are from other seasons.
    """
    return (
        max((c for c in rolls if c.event.facts.appointment), key=_chronological, default=None)
        or next(iter(rolls), None)
        or max((c for c in earlier_rolls if c.on <= on), key=_chronological, default=None)
        or first
    )


def _first_count(counts: Sequence[HeadCount]) -> HeadCount | None:
    """Return the first count dated before any roll call that cites an appointment, or None."""
    first_change = min(
        (c.on for c in counts if c.is_roll_call and c.event.facts.appointment), default=date.max
    )
    return next((c for c in counts if c.on < first_change), None)


def _rolls_of_other_seasons(
    reckoning: Reckoning, season: str, counts: Sequence[HeadCount]
) -> list[HeadCount]:
    """Return other seasons' roll calls that set the membership, from before this one's first count.

    Later ones are left out, so that an entry in another season cannot silently clear a fault.
    """
    seasons = reckoning.states(Season)
    council = reckoning.state(Season, season).council
    rolls = []
    for code, other in seasons.items():
        if code == season or other.council != council:
            continue
        for index, roll in enumerate(_counts_below(reckoning, Meeting.stream_prefix(code))):
            sets_members = index == 0 or roll.event.facts.appointment
            if sets_members and (not counts or is_before(roll.event, counts[0].event)):
                rolls.append(roll)
    return rolls


def _counts(reckoning: Reckoning, season: str) -> list[HeadCount]:
    counts = (
        count
        for kind in (Meeting, Dispute, Award)
        for count in _counts_below(reckoning, kind.stream_prefix(season))
    )
    return _by_day([*counts])


@reckoned
def _counts_below(reckoning: Reckoning, prefix: str) -> tuple[HeadCount, ...]:
    events = (r for history in reckoning.below(prefix).values() for r in standing(history))
    return tuple(_by_day([*filter(None, map(head_count, events))]))


def _by_day(counts: list[HeadCount]) -> list[HeadCount]:
    keys = day_keys(count.event for count in counts)
    return sorted(counts, key=lambda count: keys[count.event.position])
