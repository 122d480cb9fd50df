"""Query: warnings where new events conflict with the council's attendance or vote.

`coming` are the events that a command is about to record. Each function yields Vietnamese
messages for the person entering them. Nothing is refused: what happened can always be
recorded.
"""

from collections.abc import Iterator, Sequence

from ledger.aggregates.award.procedure_events import AwardBallotRecorded
from ledger.aggregates.dispute import CouncilBallotRecorded, CouncilDecisionIssued, Dispute
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.meeting import MeetingHeld, MeetingKind
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.aggregates.season import Season
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute_list import dispute_rows
from ledger.questions.disagreements.stake import stake_of
from ledger.questions.organising.directory import names_now

_AT_SESSION = (CouncilBallotRecorded, CouncilDecisionIssued, AwardBallotRecorded, GradeDecided)


def absent_voter_warnings(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a warning for each absent member who voted, and one for those present who did not.

    The warnings may name members, since only the council and its secretariat run these commands.
    """
    for recorded in coming:
        facts = recorded.facts
        if isinstance(facts, CouncilBallotRecorded) and facts.meeting:
            sessions, ballots = _facts(ledger, [facts.meeting]), [facts]
        elif isinstance(facts, MeetingHeld) and facts.kind is MeetingKind.COUNCIL:
            disputes = ledger.journal.streams(Dispute.stream_prefix(recorded.stream.split("/")[1]))
            sessions = [facts]
            ballots = [
                ballot
                for ballot in _facts(ledger, disputes)
                if isinstance(ballot, CouncilBallotRecorded) and ballot.meeting == recorded.stream
            ]
        else:
            continue
        recused_members = {vote.member for ballot in ballots for vote in ballot.recusals}
        voters = {
            vote.member for ballot in ballots for vote in ballot.votes if not vote.in_writing
        } - recused_members
        for session in (meeting for meeting in sessions if isinstance(meeting, MeetingHeld)):
            absent = [code for code in session.members if code in voters - {*session.present}]
            for name in _names(ledger, recorded.stream.split("/")[1], absent):
                yield f"{name} được ghi vắng mà có phiếu biểu quyết tại phiên họp"
            left_out = [code for code in session.present if code not in voters | recused_members]
            if voters and left_out and session is not facts:
                names = ", ".join(_names(ledger, recorded.stream.split("/")[1], left_out))
                yield f"Có mặt mà chưa ghi phiếu biểu quyết: {names}"


def interested_voter_warnings(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a warning for each voter whose unit is a party to the dispute or has an award at stake.

    Members who recused themselves (ASIDE) are skipped. The warning says if the vote was decisive.
    """
    for recorded in (r for r in coming if isinstance(r.facts, CouncilBallotRecorded)):
        cast = [vote for vote in recorded.facts.votes if vote.unit and vote.opinion != "ASIDE"]
        reckoning = ledger.reckoning()
        season, code = recorded.stream.split("/")[1:]
        points = recorded.facts.motion and recorded.facts.motion.points
        units_at_stake = (
            stake_of(reckoning, reckoning.state(Dispute, season, code), points).units
            if cast
            else ()
        )
        rows = dispute_rows(ledger, reckoning, season, code) if cast else ()
        interested_units = {*(party.code for row in rows for party in row.parties), *units_at_stake}
        for vote in (vote for vote in cast if vote.unit in interested_units):
            [name] = _names(ledger, season, [vote.member])
            unit = names_now(ledger).get(vote.unit)
            decisive_note = "; kết quả nhờ phiếu này, nên sẽ là dấu hiệu để thanh tra xem"
            suffix = (
                decisive_note
                if vote.unit in recorded.facts.decisive_units(interested_units)
                else ""
            )
            yield f"{name} công tác tại {unit}, nơi có quyền lợi ở đây{suffix}"


def session_date_warnings(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence if an act is dated before the session that it cites, or a vote after it."""
    citations = {
        (event.facts.meeting, event.on, isinstance(event.facts, CouncilBallotRecorded))
        for event in coming
        if isinstance(event.facts, _AT_SESSION) and event.facts.meeting
    }
    for meeting, on, is_vote in sorted(citations):
        sittings = (facts for facts in _facts(ledger, [meeting]) if isinstance(facts, MeetingHeld))
        for sitting in sittings:
            day, session = viet_day(on), f"phiên họp ngày {viet_day(sitting.held_on)}"
            if on < sitting.held_on:
                yield f"Việc này đề ngày {day}, trước {session}; hãy xem lại ngày của văn bản"
            elif on > sitting.held_on and is_vote:
                yield f"Biểu quyết đề ngày {day}, sau {session}; hãy xem lại ngày ở «Ghi thêm»"


def contradicted_vote_warnings(ledger: Ledger, coming: Sequence[AnyRecorded]) -> Iterator[str]:
    """Yield a sentence for each decision that departs from the council's vote."""
    for recorded in coming:
        if isinstance(recorded.facts, CouncilDecisionIssued):
            ballot = ledger.state(Dispute, *recorded.stream.split("/")[1:]).ballot
            if ballot and ballot.is_contradicted_by(recorded.facts):
                yield f"Dự thảo khác với kết quả biểu quyết: {ballot.motion_words()}"


def _facts(ledger: Ledger, streams: Sequence[str]) -> list[object]:
    return [
        event.facts
        for history in ledger.journal.histories(streams).values()
        for event in standing(history)
    ]


def _names(ledger: Ledger, season: str, members: Sequence[str]) -> Iterator[str]:
    stored_names = ledger.names(ledger.state(Season, season).council, members) if members else {}
    for code in members:
        name = stored_names[code].name if code in stored_names else None
        yield (
            name or anonymous_member_label(code) or names_now(ledger).get(code) or "Một thành viên"
        )
