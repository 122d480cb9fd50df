"""Award (khen thưởng): one unit's awards in one season, from nomination to decision."""

from ledger.aggregates.award.award import Award, contradicts
from ledger.aggregates.award.events import (
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewClosed,
    AwardReviewFlagged,
    NominationEnded,
    Verdict,
)
from ledger.aggregates.award.procedure import DossierCheck, Procedure, Votes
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
from ledger.aggregates.award.terms import AUTHORITIES, Level, ReviewCause, Voters

__all__ = [
    "AUTHORITIES",
    "Award",
    "AwardBallotRecorded",
    "AwardCancelled",
    "AwardDecided",
    "AwardNominated",
    "AwardProposed",
    "AwardReviewClosed",
    "AwardReviewFlagged",
    "DossierCheck",
    "FileFoundIncomplete",
    "FileReceived",
    "FileReturned",
    "FoundStandards",
    "Level",
    "NominationEnded",
    "NominationPublished",
    "Procedure",
    "ProposalReturned",
    "ReviewCause",
    "StandardFound",
    "StandardsFound",
    "Verdict",
    "Voters",
    "Votes",
    "contradicts",
]
