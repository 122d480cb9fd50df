"""Query: where events that are not yet recorded disagree with the council's attendance or vote.

All are warnings for whoever records them: what happened can always be recorded.
"""

from collections.abc import Iterator, Sequence

from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, Dispute
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.meeting import MeetingHeld, MeetingKind
from ledger.aggregates.meeting.terms import member_called
from ledger.aggregates.season import Season
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import dispute_rows
from ledger.questions.disagreements.stake import stake_of
from ledger.questions.organising.directory import names_now

_AT_SESSION = (CouncilBallotRecorded, CouncilDecisionIssued, AwardBallotRecorded, GradeDecided)


def absent_voters(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence for each absent member with a vote, and one on those present without.

    The sentences have the members' names: only the council and its standing body record these acts.
    """
    for recorded in coming:
        e = recorded.facts
        if isinstance(e, CouncilBallotRecorded) and e.meeting:
            sessions, ballots = _facts(ledger, [e.meeting]), [e]
        elif isinstance(e, MeetingHeld) and e.kind is MeetingKind.COUNCIL:
            disputes = ledger.journal.streams(Dispute.stream_prefix(recorded.stream.split("/")[1]))
            sessions = [e]
            ballots = [
                one
                for one in _facts(ledger, disputes)
                if isinstance(one, CouncilBallotRecorded) and one.meeting == recorded.stream
            ]
        else:
            continue
        aside = {vote.member for one in ballots for vote in one.aside}
        voters = {v.member for one in ballots for v in one.votes if not v.in_writing} - aside
        for held in (one for one in sessions if isinstance(one, MeetingHeld)):
            absent = [code for code in held.members if code in voters - {*held.present}]
            for name in _names(ledger, recorded.stream.split("/")[1], absent):
                yield f"{name} được ghi vắng mà có phiếu biểu quyết tại phiên họp"
            left_out = [code for code in held.present if code not in voters | aside]
            if voters and left_out and held is not e:
                named = ", ".join(_names(ledger, recorded.stream.split("/")[1], left_out))
                yield f"Có mặt mà chưa ghi phiếu biểu quyết: {named}"


def interested_voters(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence for each voter whose unit is a party, or has an award at stake."""
    for recorded in (r for r in coming if isinstance(r.facts, CouncilBallotRecorded)):
        cast = [vote for vote in recorded.facts.votes if vote.unit and vote.opinion != "ASIDE"]
        read = ledger.reckoning()
        season, code = recorded.stream.split("/")[1:]
        points = recorded.facts.motion and recorded.facts.motion.points
        hanging = stake_of(read, read.state(Dispute, season, code), points).units if cast else ()
        rows = dispute_rows(ledger, read, season, code) if cast else ()
        interested = {*(party.code for row in rows for party in row.parties), *hanging}
        for vote in (one for one in cast if one.unit in interested):
            unit = names_now(ledger).get(vote.unit)
            [name] = _names(ledger, season, [vote.member])
            hung = "; kết quả nhờ phiếu này, nên sẽ là dấu hiệu để thanh tra xem"
            counts = hung if vote.unit in recorded.facts.hung_on(interested) else ""
            yield f"{name} công tác tại {unit}, nơi có quyền lợi ở đây{counts}"


def off_the_session(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence if an act is dated before the session that it cites, or a vote after it."""
    cited = {
        (r.facts.meeting, r.on, isinstance(r.facts, CouncilBallotRecorded))
        for r in coming
        if isinstance(r.facts, _AT_SESSION) and r.facts.meeting
    }
    for meeting, on, is_vote in sorted(cited):
        for held in (one for one in _facts(ledger, [meeting]) if isinstance(one, MeetingHeld)):
            day, session = viet_day(on), f"phiên họp ngày {viet_day(held.held_on)}"
            if on < held.held_on:
                yield f"Việc này đề ngày {day}, trước {session}; hãy xem lại ngày của văn bản"
            elif on > held.held_on and is_vote:
                yield f"Biểu quyết đề ngày {day}, sau {session}; hãy xem lại ngày ở «Ghi thêm»"


def against_the_vote(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence for each decision that departs from the council's vote."""
    for recorded in coming:
        if isinstance(recorded.facts, CouncilDecisionIssued):
            voted = ledger.state(Dispute, *recorded.stream.split("/")[1:]).ballot
            if voted and voted.is_contradicted_by(recorded.facts):
                yield f"Dự thảo khác với kết quả biểu quyết: {voted.motion_words()}"


def _facts(ledger: Ledger, streams: Sequence[str]) -> list[object]:
    return [r.facts for one in ledger.journal.histories(streams).values() for r in standing(one)]


def _names(ledger: Ledger, season: str, members: Sequence[str]) -> Iterator[str]:
    stored = ledger.names(ledger.state(Season, season).council, members) if members else {}
    for code in members:
        own = stored[code].name if code in stored else None
        yield own or member_called(code) or names_now(ledger).get(code) or "Một thành viên"
