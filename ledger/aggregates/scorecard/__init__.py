"""Scorecard (phiếu chấm điểm): one unit's points for one season, in four layers.

The layers are the self-score, the cluster's review, the agreed points and the council's.
"""

from ledger.aggregates.scorecard.computing import RecomputedFigure
from ledger.aggregates.scorecard.events import (
    Addressee,
    ChangesConfirmed,
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ExplanationAnswered,
    ExplanationGiven,
    ExplanationRequested,
    Figure,
    Line,
    LineNote,
    NotedPaper,
    Notes,
    ReprimandApplied,
    ReprimandCited,
    ReprimandReversed,
    ResultAddressees,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    ScorecardClosed,
    ScorecardReturned,
    ScoresAgreed,
    ScoreVerified,
    SelfScored,
    SelfScoreMissing,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.figures import Leaves
from ledger.aggregates.scorecard.itemising import StatedFigure
from ledger.aggregates.scorecard.joint_changes import head_only_changes
from ledger.aggregates.scorecard.recomputation_events import LineRecomputed, RecomputationFlagged
from ledger.aggregates.scorecard.reprimand_references import Paper, PaperCited, Withdrawal
from ledger.aggregates.scorecard.review import Adjustment, ScoringEntry
from ledger.aggregates.scorecard.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import (
    LOCKED_STAGES,
    OPEN_FOR_HEAD,
    OPEN_FOR_UNIT,
    RECOMPUTABLE_STAGES,
    SCORERS,
    CardStage,
    Layer,
    scorer_name,
    scorer_of,
)
from ledger.kernel.terms import Conflicted

__all__ = [
    "LOCKED_STAGES",
    "OPEN_FOR_HEAD",
    "OPEN_FOR_UNIT",
    "RECOMPUTABLE_STAGES",
    "SCORERS",
    "Addressee",
    "Adjustment",
    "CardStage",
    "ChangesConfirmed",
    "Conflicted",
    "CouncilScoreDetermined",
    "CriterionAdjusted",
    "CriterionScored",
    "ExplanationAnswered",
    "ExplanationGiven",
    "ExplanationRequested",
    "Figure",
    "Layer",
    "Leaves",
    "Line",
    "LineNote",
    "LineRecomputed",
    "NotedPaper",
    "Notes",
    "Paper",
    "PaperCited",
    "RecomputationFlagged",
    "RecomputedFigure",
    "ReprimandApplied",
    "ReprimandCited",
    "ReprimandReversed",
    "ResultAddressees",
    "ResultNotified",
    "ReviewCompleted",
    "ReviewOpened",
    "ScoreVerified",
    "Scorecard",
    "ScorecardClosed",
    "ScorecardReturned",
    "ScoresAgreed",
    "ScoringEntry",
    "SelfScoreMissing",
    "SelfScoreSubmitted",
    "SelfScored",
    "StatedFigure",
    "Withdrawal",
    "head_only_changes",
    "scorer_name",
    "scorer_of",
]
