"""The signal AGAINST_BALLOT: an award was granted although its ballot had too few votes.

A signal is a hint for inspectors. Only the last ballot of each voting body counts, and only awards
that are still valid. `level` is an award's code, and `met` whether a ballot had enough votes.
"""

from collections.abc import Iterator

from ledger.aggregates.award import AwardBallotRecorded, AwardProposed
from ledger.aggregates.award.terms import VOTERS
from ledger.english.phrases import phrase
from ledger.inspection.signals.grants import standing_grants
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalKind, SignalView
from ledger.kernel.bilingual import join_messages

AGAINST_BALLOT = SignalKind(
    "AGAINST_BALLOT",
    phrase("Khen thưởng khi không đủ phiếu"),
    phrase("Đã bỏ phiếu lại mà sổ chưa ghi, hoặc ghi nhầm số phiếu."),
    rests_on="FACT",
)


def against_ballot_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one strong signal for each such award, with its ballots, proposals and decision."""
    for grant in standing_grants(record):
        level = grant.decision.facts.level
        steps = [r for r in grant.history if getattr(r.facts, "level", None) == level]
        last_ballots = {r.facts.voters: r for r in steps if type(r.facts) is AwardBallotRecorded}
        if failed_ballots := [r for r in last_ballots.values() if not r.facts.met]:
            counts = join_messages(
                " ",
                (
                    phrase(
                        "{voters} có {votes}/{members} phiếu đồng ý, cần {needed}.",
                        voters=phrase(VOTERS[ballot.voters]),
                        votes=ballot.in_favour,
                        members=ballot.members,
                        needed=ballot.needed,
                    )
                    for ballot in (r.facts for r in failed_ballots)
                ),
            )
            proposals = (r for r in steps if type(r.facts) is AwardProposed)
            yield AGAINST_BALLOT.signal(
                phrase(
                    "{unit} được tặng {award} dù thiếu phiếu. {counts}",
                    unit=grant.name,
                    award=grant.award,
                    counts=counts,
                ),
                cluster=grant.cluster,
                units=[grant.unit],
                about=[grant.unit, level],
                positions=(r.position for r in (*failed_ballots, *proposals, grant.decision)),
                strong=True,
                stake=grant.stake(record.rules),
            )
