"""Criteria set (bộ tiêu chí, thang điểm): the table by which a group of units is scored."""

from ledger.aggregates.criteria.criteria import CriteriaDraft, CriteriaSet
from ledger.aggregates.criteria.events import (
    VIET_REWARDED,
    VIET_TREATMENT,
    BonusInside,
    CriteriaSetIssued,
    CriteriaSetReported,
    Criterion,
    CriterionMarkedNotApplicable,
    Origin,
    ReportedTo,
    RewardedFact,
    SetVersion,
    TableRows,
    Treatment,
    WhenNotApplicable,
)
from ledger.rulebook.formulas import LeafType

__all__ = [
    "VIET_REWARDED",
    "VIET_TREATMENT",
    "BonusInside",
    "CriteriaDraft",
    "CriteriaSet",
    "CriteriaSetIssued",
    "CriteriaSetReported",
    "Criterion",
    "CriterionMarkedNotApplicable",
    "LeafType",
    "Origin",
    "ReportedTo",
    "RewardedFact",
    "SetVersion",
    "TableRows",
    "Treatment",
    "WhenNotApplicable",
]
