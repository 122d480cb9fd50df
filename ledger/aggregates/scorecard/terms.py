"""Field types that the events and commands of a scorecard (phiếu chấm điểm) share."""

from typing import Annotated, Literal

from pydantic import AfterValidator

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import NUMBER, Called, CodeOf, Link, Topics
from ledger.kernel.terms import CriterionCode, SeasonCode, UnitCode
from ledger.kernel.values import Code, Points, Position, Text
from ledger.rulebook.formulas import Computed

Submission = Annotated[int, Called("Lần gửi")]
ComputedPoints = Annotated[Computed, Called("Điểm tính theo công thức")]
Result = Annotated[
    Text,
    Called("Số đo", "Kết quả đo được, số lần hoặc mức đạt được của đơn vị.", "97.25"),
    NUMBER,
]
"""The input of a criterion's formula: a measured value, a count, or a level in a table."""
Lacking = Annotated[tuple[CriterionCode, ...], Called("Còn thiếu điểm")]
Unsettled = Annotated[
    tuple[CriterionCode, ...],
    Called("Còn ý kiến khác nhau", "Mã các tiêu chí chưa thống nhất, chờ Hội đồng quyết định."),
]
ReliedOn = Annotated[tuple[Position, ...], Called("Dựa trên sự kiện")]
ExplanationAt = Annotated[
    Position,
    Called("Giải trình", "Số của sự kiện mà đơn vị đã giải trình.", 318),
    Topics("scorecard.explanation-given.v1"),
    Link("theo giải trình tại sự kiện số {}"),
]
RequestedAt = Annotated[
    Position,
    Called("Yêu cầu tại sự kiện", "Số của sự kiện yêu cầu giải trình.", 305),
    Topics("scorecard.explanation-requested.v1"),
    Link("trả lời yêu cầu tại sự kiện số {}"),
]
Explanation = Annotated[
    Text,
    Called("Giải trình", "Nội dung giải trình của đơn vị.", "Chỉ tiêu được điều chỉnh từ quý III."),
]
Accepted = Annotated[bool, Called("Chấp nhận", "Có chấp nhận giải trình của đơn vị hay không.")]
WithdrawnAt = Annotated[
    Position,
    Called("Thu hồi tại sự kiện", "Số của sự kiện thu hồi văn bản đã trừ điểm.", 420),
    Topics("reprimand.document-withdrawn.v1"),
    Link("trả lại điểm do thu hồi tại sự kiện số {}"),
]
BatchCode = Annotated[
    Code,
    Called("Đợt văn bản", "Mã của đợt chuyển văn bản phê bình, nhắc nhở.", "2024-11"),
    CodeOf("batch"),
]
BatchSeason = Annotated[
    SeasonCode,
    Called("Năm của đợt văn bản", "Bỏ trống nếu đợt văn bản thuộc cùng năm thi đua.", "2025"),
]
ReprimandCode = Annotated[
    Code,
    Called("Mã văn bản", "Mã của văn bản phê bình, nhắc nhở trong đợt.", "412"),
    CodeOf("reprimand"),
]

Amount = Annotated[
    Points,
    AfterValidator(abs),
    Called("Số điểm trừ", "Số điểm mà văn bản này bị trừ.", "5"),
]
"""The points deducted for one reprimand. Documents write it with or without a minus sign."""
Included = Annotated[
    bool,
    Called("Đã trừ rồi", "Đánh dấu nếu điểm đang có của tiêu chí đã trừ số điểm này."),
]
PointsLeft = Annotated[
    Points | None,
    Called("Điểm của tiêu chí sau đó", "Bỏ trống nếu đã ghi số điểm trừ hoặc trả lại.", "12.50"),
]
ForOther = Annotated[
    bool,
    Called(
        "Nâng điểm vì lý do khác",
        "Đánh dấu nếu không phải trả lại điểm đã trừ theo văn bản phê bình, nhắc nhở.",
    ),
]

AdjustedLayer = Literal["REVIEW", "AGREED"]
name_codes(AdjustedLayer, {"REVIEW": "rà soát", "AGREED": "thống nhất"})

Outcome = Literal["NOT_ASSESSED", "CARRIED", "SEASON_CLOSED"]
name_codes(
    Outcome,
    {
        "NOT_ASSESSED": "không thuộc diện xét",
        "CARRIED": "chuyển sang đơn vị khác",
        "SEASON_CLOSED": "kết thúc năm thi đua",
    },
)
ClosedAs = Annotated[Outcome, Called("Kết quả", "Vì sao phiếu được đóng.")]
Successor = Annotated[
    UnitCode, Called("Đơn vị kế tiếp", "Mã đơn vị tiếp nhận phiếu của đơn vị này.", "PB")
]
