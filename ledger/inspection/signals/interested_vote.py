"""The signal INTERESTED_VOTE: a council motion passed only thanks to interested members.

A member is interested if their own unit is a party to the dispute or is affected by it. The
guidance does not ask them to abstain, so this is a hint for inspectors and not a breach.
"""

from collections.abc import Iterator

from ledger.aggregates.dispute import CouncilBallotRecorded, Dispute
from ledger.english.phrases import phrase
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView, Stake
from ledger.journal.reckoning import Reckoning
from ledger.questions.disagreements.disputed_facts import outside_fact
from ledger.questions.disagreements.stake import stake_of

INTERESTED_VOTE = SignalKind(
    "INTERESTED_VOTE",
    phrase("Kết quả biểu quyết nhờ phiếu của người trong cuộc"),
    phrase("Quy định không buộc thành viên đó đứng ngoài, và Hội đồng đã biết."),
    rests_on="FACT",
)
_DECIDES_AWARD = Stake("AWARD", phrase("Quyết định đổi kết quả xét"))


def interested_vote_signals(reckoning: Reckoning, record: ClusterRecord) -> Iterator[SignalView]:
    """Yield a strong signal for each such ballot, judging interests as of just before it."""
    for stream, history in record.dossier.streams.items():
        for event in (event for event in history if type(event.facts) is CouncilBallotRecorded):
            facts, matter = event.facts, event.facts.matter
            if (matter.unit or matter.raised_by) not in record.members:
                continue
            # Skip the costly replay below if the result did not depend on any unit's votes.
            if not facts.decisive_units({vote.unit for vote in facts.votes}):
                continue
            before_ballot = reckoning.at(event.stands_at - 1)
            dispute = before_ballot.state(Dispute, *stream.split("/")[1:])
            stake = stake_of(before_ballot, dispute, facts.motion and facts.motion.points)
            # The cluster's head is a party, unless the dispute is about an event from outside the
            # cluster, such as a party rating or a reprimand.
            head = None if outside_fact(dispute, before_ballot.below) else record.head
            if units := facts.decisive_units({*matter.parties, head, *stake.units}):
                unit_names = ", ".join(record.names.get(unit, unit) for unit in units)
                count = facts.ballot
                says = phrase(
                    "{units}: phương án được {votes} trên {members} phiếu; không có phiếu của "
                    "thành viên công tác tại đây thì không quá nửa.",
                    units=unit_names, votes=count.votes_for, members=count.members,
                )  # fmt: skip
                yield INTERESTED_VOTE.signal(
                    says,
                    cluster=record.code, units=units, about=[str(event.stands_at)],
                    positions=[event.position], strong=True,
                    stake=_DECIDES_AWARD if stake.awards else Stake(),
                )  # fmt: skip
