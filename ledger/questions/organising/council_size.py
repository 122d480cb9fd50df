"""The council's size (số thành viên Hội đồng), and the sessions and ballots that do not fit it.

A roll call that cites the decision on the members enters them from its day. Before any such, the
season's first roll call does; before that, the last one of another season. Where only numbers were
typed, the season's first ballot gives the size.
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
from ledger.questions.organising.season_streams import season_of
from ledger.rulebook.quorum import COLLECTIVE, share_missed, too_few

_in_time = attrgetter("on", "event.order")


class HeadCount(NamedTuple):
    """How many members a session or ballot says that the council has, and how many came."""

    event: AnyRecorded
    on: date
    members: int
    present: int | None
    """None if a ballot does not say."""

    @property
    def is_roll(self) -> bool:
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
    e, kind = event.facts, type(event.facts)
    if kind is MeetingHeld and e.kind is MeetingKind.COUNCIL:
        return HeadCount(event, e.held_on, e.members_count, e.present_count)
    if kind is AwardBallotRecorded and e.voters == "COUNCIL":
        return HeadCount(event, event.on, e.members, e.present)
    if kind in {CouncilBallotRecorded, CouncilDecisionIssued} and e.ballot:
        # These count votes, not heads: a session knows better who came.
        came = e.ballot.members if e.meeting else e.ballot.most_votes
        return HeadCount(event, event.on, e.ballot.members, came - (e.ballot.in_writing or 0))
    return None


def council_size(reckoning: Reckoning, season: str, on: date) -> int | None:
    """Return how many members the council has on a day; None if nothing says so."""
    own = _counts(reckoning, season)
    rolls = [one for one in own if one.is_roll and one.on <= on]
    entered = _entered(rolls, _carried(reckoning, season, own), _first(own), on)
    return entered.members if entered else None


@reckoned
def count_faults(reckoning: Reckoning, season: str) -> tuple[CountFault, ...]:
    """Return what is wrong with the season's sessions and ballots, replaced ones too."""
    return tuple(_faults(reckoning, season, own)) if (own := _counts(reckoning, season)) else ()


def faults_of_count(reckoning: Reckoning, counted: AnyRecorded) -> list[CountFault]:
    """Return what is wrong with one session or ballot."""
    every = count_faults(reckoning, season_of(counted.stream) or "")
    return [fault for fault in every if fault.positions[0] == counted.position]


def ballot_notes(reckoning: Reckoning, ballot: AnyRecorded) -> tuple[str, ...]:
    """Return what must be said beside a ballot's result: its faults, and the ballots before it."""
    notes = [fault.says for fault in faults_of_count(reckoning, ballot)]
    for r in standing(reckoning.histories([ballot.stream])[ballot.stream]):
        if r.subject == ballot.subject and r.order < ballot.order and (count := head_count(r)):
            votes = r.facts.in_favour if Award.owns(r.stream) else r.facts.ballot.votes_for
            motion = vars(r.facts).get("motion")
            notes.append(
                f"Lần bỏ phiếu trước, ngày {viet_day(r.on)}: {votes}/{count.members} đồng ý"
                + (f" với phương án {motion.words()}" if motion else "")
            )
    return tuple(notes)


def _faults(reckoning: Reckoning, season: str, own: Sequence[HeadCount]) -> Iterator[CountFault]:
    sessions = {c.event.stream: c for c in own if c.is_roll}
    carried = _carried(reckoning, season, own)
    first = _first(own)
    for count in own:
        r = count.event
        rules = reckoning.regulations.by_id(r.regulation)
        of = "BALLOT" if Award.owns(r.stream) else "COUNCIL"
        clause = rules.council.clause if rules.council else rules.cite(COLLECTIVE)
        at = sessions.get(vars(r.facts).get("meeting", ""), count)
        rolls = [c for c in sessions.values() if c.on <= at.on]
        if at.is_roll:
            rolls = [c for c in rolls if _in_time(c) <= _in_time(at)]
        entered = _entered(rolls, carried, first, at.on)
        if entered is count and count.is_roll and not r.facts.appointment:
            entered = _entered((), carried, first, at.on)
        if entered and entered.members != count.members:
            says = phrase(
                "Hội đồng có {members} thành viên theo điểm danh ngày {day}, nhưng lần này ghi "
                "{stated}" if entered.is_roll
                else "Hội đồng có {members} thành viên theo lần bỏ phiếu ngày {day}, nhưng lần này "
                "ghi {stated}",
                members=entered.members, day=entered.on, stated=count.members,
            )  # fmt: skip
            yield CountFault(f"{of}_OTHER_SIZE", clause, says, (r.position, entered.event.position))
        for one in (count, at):
            if one.present is None:
                continue
            if share := share_missed(one.present, one.members, rules, council=True):
                says = phrase(
                    "Hội đồng có mặt {present} trên {members}, {too_few}",
                    present=one.present, members=one.members, too_few=too_few(share),
                )  # fmt: skip
                yield CountFault(f"{of}_NO_QUORUM", clause, says, (r.position,))
                break


def _entered(
    rolls: Sequence[HeadCount], carried: Sequence[HeadCount], first: HeadCount | None, on: date
) -> HeadCount | None:
    """Return what gives the size on a day; `rolls` are the season's own until then."""
    return (
        max((c for c in rolls if c.event.facts.appointment), key=_in_time, default=None)
        or next(iter(rolls), None)
        or max((c for c in carried if c.on <= on), key=_in_time, default=None)
        or first
    )


def _first(own: Sequence[HeadCount]) -> HeadCount | None:
    """Return the first count of the days before any decision on the members."""
    changed = min((c.on for c in own if c.is_roll and c.event.facts.appointment), default=date.max)
    return next((c for c in own if c.on < changed), None)


def _carried(reckoning: Reckoning, season: str, own: Sequence[HeadCount]) -> list[HeadCount]:
    """Return the roll calls that had entered members in other seasons when this one began to count.

    Later ones are left out: they would remove findings from outside the season, unseen.
    """
    seasons = reckoning.states(Season)
    council = reckoning.state(Season, season).council
    rolls = []
    for code, other in seasons.items():
        if code == season or other.council != council:
            continue
        for index, roll in enumerate(_below(reckoning, Meeting.stream_prefix(code))):
            sets_members = index == 0 or roll.event.facts.appointment
            if sets_members and (not own or roll.event.order < own[0].event.order):
                rolls.append(roll)
    return rolls


def _counts(reckoning: Reckoning, season: str) -> list[HeadCount]:
    found = (
        c for k in (Meeting, Dispute, Award) for c in _below(reckoning, k.stream_prefix(season))
    )
    return sorted(found, key=attrgetter("event.order"))


@reckoned
def _below(reckoning: Reckoning, prefix: str) -> tuple[HeadCount, ...]:
    events = (r for history in reckoning.below(prefix).values() for r in standing(history))
    return tuple(sorted(filter(None, map(head_count, events)), key=attrgetter("event.order")))
