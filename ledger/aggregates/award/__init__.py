"""Award (khen thưởng): one unit's awards in one season, from nomination to decision."""

from ledger.aggregates.award.award import Award, contradicts
from ledger.aggregates.award.events import (
    LADDER,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewClosed,
    AwardReviewFlagged,
    NominationEnded,
    Verdict,
)
from ledger.aggregates.award.procedure import Procedure, Received, Votes
from ledger.aggregates.award.procedure_events import (
    AwardBallotRecorded,
    FileFoundIncomplete,
    FileReceived,
    FileReturned,
    FoundStandards,
    NominationPublished,
    ProposalReturned,
    StandardFound,
    StandardsFound,
)
from ledger.aggregates.award.terms import (
    AUTHORITIES,
    GRANTS,
    Cancellation,
    Count,
    Level,
    Outcome,
    Requested,
    ReviewCause,
    Voters,
)
from ledger.kernel.terms import Conflicted
from ledger.rulebook.regulation import AWARDS

__all__ = [
    "AUTHORITIES",
    "AWARDS",
    "GRANTS",
    "LADDER",
    "Award",
    "AwardBallotRecorded",
    "AwardCancelled",
    "AwardDecided",
    "AwardNominated",
    "AwardProposed",
    "AwardReviewClosed",
    "AwardReviewFlagged",
    "Cancellation",
    "Conflicted",
    "Count",
    "FileFoundIncomplete",
    "FileReceived",
    "FileReturned",
    "FoundStandards",
    "Level",
    "NominationEnded",
    "NominationPublished",
    "Outcome",
    "Procedure",
    "ProposalReturned",
    "Received",
    "Requested",
    "ReviewCause",
    "StandardFound",
    "StandardsFound",
    "Verdict",
    "Voters",
    "Votes",
    "contradicts",
]
