"""The rows of each season report. A field is a column; its `Called` is the workbook heading.

Units compete for a season within a cluster. Each has a scorecard ("card") with one "line" for each
criterion. `out_of` is the card's scale, and `percent` the points as a share of it. `lost` is what a
line falls short of its maximum, or else its deduction.
"""

from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Annotated

from ledger.kernel.fields import Called

_Cluster = Annotated[str | None, Called("Mã cụm, khối")]
_ClusterName = Annotated[str | None, Called("Cụm, khối")]
_Scale = Annotated[Decimal | None, Called("Thang điểm")]
_Change = Annotated[Decimal | None, Called("Tăng, giảm (điểm phần trăm)")]
_ChangeInPoints = Annotated[Decimal | None, Called("Tăng, giảm (điểm, theo thang năm nay)")]


@dataclass(frozen=True, kw_only=True)
class UnitYears:
    """A ranked unit beside itself in the season before; None where it had no rank then."""

    cluster: _Cluster
    cluster_name: _ClusterName
    unit: Annotated[str, Called("Mã đơn vị")]
    unit_name: Annotated[str, Called("Đơn vị")]
    points: Annotated[Decimal, Called("Điểm")]
    out_of: Annotated[Decimal, Called("Thang điểm")]
    percent: Annotated[Decimal, Called("Đạt (%)")]
    provisional: Annotated[bool, Called("Tạm tính")]
    previous_cluster: Annotated[str | None, Called("Mã cụm, khối năm trước")] = None
    previous_cluster_name: Annotated[str | None, Called("Cụm, khối năm trước")] = None
    previous_points: Annotated[Decimal | None, Called("Điểm năm trước")] = None
    previous_out_of: Annotated[Decimal | None, Called("Thang điểm năm trước")] = None
    previous_percent: Annotated[Decimal | None, Called("Năm trước đạt (%)")] = None
    previous_provisional: Annotated[bool | None, Called("Năm trước tạm tính")] = None
    change: _Change = None
    change_points: _ChangeInPoints = None


@dataclass(frozen=True, kw_only=True)
class ClusterYears:
    """The means of a cluster's ranked units, and of those that were ranked in both seasons.

    Figures in points are None where its cards have different scales.
    """

    cluster: _Cluster
    cluster_name: _ClusterName
    units: Annotated[int, Called("Số đơn vị có điểm")]
    points: Annotated[Decimal | None, Called("Điểm trung bình")]
    out_of: _Scale
    percent: Annotated[Decimal | None, Called("Trung bình đạt (%)")]
    compared: Annotated[int, Called("Số đơn vị có điểm cả hai năm")]
    compared_points: Annotated[Decimal | None, Called("Đơn vị có cả hai năm: điểm năm nay")]
    previous_points: Annotated[
        Decimal | None, Called("Đơn vị có cả hai năm: điểm năm trước, theo thang năm nay")
    ]
    compared_percent: Annotated[Decimal | None, Called("Đơn vị có cả hai năm: năm nay đạt (%)")]
    previous_percent: Annotated[Decimal | None, Called("Đơn vị có cả hai năm: năm trước đạt (%)")]
    change: _Change
    change_points: _ChangeInPoints
    rose: Annotated[int, Called("Số đơn vị tăng")]
    fell: Annotated[int, Called("Số đơn vị giảm")]


@dataclass(frozen=True, kw_only=True)
class ClusterAwards:
    """How many awards of one level a cluster's units got, wait for, or did not get."""

    cluster: _Cluster
    cluster_name: _ClusterName
    level: Annotated[str, Called("Mã hình thức")]
    level_name: Annotated[str, Called("Hình thức khen thưởng")]
    granted: Annotated[int, Called("Đã tặng")]
    waiting: Annotated[int, Called("Đang xét")]
    not_granted: Annotated[int, Called("Không tặng, đã hủy")]


@dataclass(frozen=True, kw_only=True)
class UnitLoss:
    """The points that stand on one line of a card, and what they fall short of."""

    unit: str
    points: Decimal
    lost: Decimal


@dataclass(frozen=True, kw_only=True)
class CriterionLoss:
    """What the units lost on one criterion of one criteria set. `lines` are not in files."""

    cluster: _Cluster
    cluster_name: _ClusterName
    criteria_set: Annotated[str, Called("Mã bộ tiêu chí")]
    criterion: Annotated[str, Called("Mã tiêu chí")]
    criterion_name: Annotated[str, Called("Tiêu chí")]
    max: Annotated[Decimal, Called("Điểm tối đa")]
    out_of: Annotated[Decimal, Called("Thang điểm")]
    units: Annotated[int, Called("Số đơn vị có điểm")]
    units_losing: Annotated[int, Called("Số đơn vị mất điểm")]
    lost: Annotated[Decimal, Called("Tổng điểm mất")]
    average_lost: Annotated[Decimal, Called("Trung bình mỗi đơn vị mất")]
    lines: tuple[UnitLoss, ...]


@dataclass(frozen=True, kw_only=True)
class DisagreementCourse:
    """How a disagreement ended, and the days since it was first raised; if open, so far."""

    code: Annotated[str, Called("Mã ý kiến")]
    cluster: _Cluster
    cluster_name: _ClusterName
    raised_by: Annotated[str, Called("Mã đơn vị nêu")]
    raised_by_name: Annotated[str, Called("Đơn vị nêu")]
    ending: Annotated[str, Called("Mã kết quả")]
    ending_name: Annotated[str, Called("Kết quả")]
    raised_on: Annotated[date, Called("Ngày nêu")]
    ended_on: Annotated[date | None, Called("Ngày xong")]
    days: Annotated[int, Called("Số ngày")]


ReportRow = UnitYears | ClusterYears | ClusterAwards | CriterionLoss | DisagreementCourse
