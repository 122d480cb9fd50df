"""Events for criteria that are scored relative to the best unit of the cluster.

One unit's new result can change the points of other units. Each change is an event on the affected
scorecard. The logic that produces these events is in `ledger.aggregates.scorecard.computing`.
"""

from typing import Annotated, Literal

from ledger.aggregates.scorecard.events import NEEDS_SELF_SCORE
from ledger.aggregates.scorecard.terms import ComputedPoints
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import Event
from ledger.kernel.fields import Called
from ledger.kernel.terms import (
    BecauseOf,
    CriterionCode,
    PointsAfter,
    PointsBefore,
    TotalPoints,
    UnitCode,
)
from ledger.kernel.values import Points, viet
from ledger.rulebook.formulas import Computed

RecomputedLayer = Literal["SELF", "REVIEW"]
name_codes(RecomputedLayer, {"SELF": "tự chấm", "REVIEW": "rà soát"})
MovedBy = Annotated[UnitCode, Called("Do kết quả của đơn vị")]


def _describe_cause(position: int, unit: str | None) -> str:
    return f"do sự kiện số {position}" + (f" của đơn vị {unit}" if unit else "")


def _describe_leader(computation: Computed) -> str:
    if computation.leader is None:
        return ""
    target = f" trên chỉ tiêu {computation.leader.target}" if computation.leader.target else ""
    return (
        f", so với đơn vị dẫn đầu {computation.leader.unit} "
        f"đạt {computation.leader.measured}{target}"
    )


class LineRecomputed(
    Event,
    topic="scorecard.line-recomputed.v1",
    about="criteria.scale",
    called="tính lại tiêu chí theo số liệu của cụm, khối",
):
    """A criterion that is scored relative to the cluster's best unit was recomputed (tính lại).

    `because_of` is the position of the event that caused it, on the scorecard of the unit
    `moved_by` or on the cluster. The SELF layer changes before the review begins, and the REVIEW
    layer after that.
    """

    identity = ("criterion",)
    sets = ()
    rests_on = (NEEDS_SELF_SCORE,)
    nature = "DERIVED"

    unit: UnitCode
    criterion: CriterionCode
    layer: Annotated[RecomputedLayer, Called("Bước chấm")]
    before: PointsBefore
    after: PointsAfter
    total: TotalPoints | None = None
    computed: ComputedPoints
    because_of: BecauseOf
    moved_by: MovedBy | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Tính lại tiêu chí {self.criterion} của đơn vị {self.unit}: "
            f"từ {viet(self.before)} thành {viet(self.after)} điểm, "
            f"{_describe_cause(self.because_of, self.moved_by)}{_describe_leader(self.computed)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the unit whose result caused the recomputation, if any."""
        return (self.moved_by,) if self.moved_by else ()


class RecomputationFlagged(
    Event,
    topic="scorecard.recomputation-flagged.v1",
    about="criteria.scale",
    called="tính lại tiêu chí đã khóa, chờ Hội đồng",
):
    """A formula now gives different points on a locked scorecard, for the council to decide.

    If the computed points equal the current points again, there is nothing left to decide.
    """

    identity = ("criterion",)
    sets = ()
    rests_on = (NEEDS_SELF_SCORE,)
    nature = "DERIVED"

    unit: UnitCode
    criterion: CriterionCode
    standing: Annotated[Points, Called("Điểm đã khóa")]
    computed: ComputedPoints
    because_of: BecauseOf
    moved_by: MovedBy | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        line = f"Tiêu chí {self.criterion} của đơn vị {self.unit}"
        because = _describe_cause(self.because_of, self.moved_by)
        if self.computed.points == self.standing:
            return (
                f"{line} tính lại vẫn là {viet(self.standing)} điểm, {because}; "
                "không còn gì chờ Hội đồng"
            )
        return (
            f"{line} đã khóa ở {viet(self.standing)} điểm, tính lại là "
            f"{viet(self.computed.points)}, {because}{_describe_leader(self.computed)}; "
            "chờ Hội đồng quyết định"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the unit whose result changed the formula's output, if any."""
        return (self.moved_by,) if self.moved_by else ()
