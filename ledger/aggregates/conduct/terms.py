"""Field types shared by conduct events and requests, with their Vietnamese labels.

A unit's conduct record holds its inspections, disciplinary measures, prosecutions and the like.
`Called` gives a field's label, hint and example; `name_codes` registers the names of codes.
"""

from typing import Annotated, Literal

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import NEW_CODE, Called, CodeOf, Topics
from ledger.kernel.values import Code, OneLine, PastDay, Position, Text
from ledger.rulebook.regulation import ClauseId

FactCode = Annotated[
    Code,
    Called("Mã", "Mã đặt cho việc này trong sổ của đơn vị; viết liền, không dấu.", "KL-2024-01"),
    NEW_CODE,
]
"""The code of an inspection, discipline, prosecution or finding, unique in a conduct record."""

InspectionKind = Literal["INSPECTION", "CHECK", "AUDIT"]
INSPECTIONS: dict[InspectionKind, str] = {
    "INSPECTION": "thanh tra",
    "CHECK": "kiểm tra",
    "AUDIT": "kiểm toán",
}
name_codes(InspectionKind, INSPECTIONS)
KindOfInspection = Annotated[InspectionKind, Called("Loại", "Thanh tra, kiểm tra hay kiểm toán.")]
Outcome = Literal["CLEAN", "REMEDIATION_REQUIRED"]
OUTCOMES: dict[Outcome, str] = {
    "CLEAN": "không có vi phạm",
    "REMEDIATION_REQUIRED": "có nội dung phải khắc phục",
}
name_codes(Outcome, OUTCOMES)
OutcomeOfInspection = Annotated[
    Outcome, Called("Kết quả", "Có nội dung nào phải khắc phục hay không.")
]
SignsOfViolation = Annotated[
    bool, Called("Có dấu hiệu vi phạm", "Khi bắt đầu đã có dấu hiệu vi phạm hay chưa.")
]
Authority = Annotated[
    OneLine,
    Called(
        "Người có thẩm quyền",
        "Tên cơ quan hoặc chức vụ của người chấp thuận, ghi như trong văn bản.",
        "Chủ tịch UBND tỉnh Mẫu",
    ),
]

IsLeader = Annotated[
    bool, Called("Cán bộ lãnh đạo", "Người bị kỷ luật có giữ chức vụ lãnh đạo hay không.")
]
Post = Literal["CHIEF", "OTHER"]
"""CHIEF is the unit's chief or a deputy chief; OTHER is any lower-ranking leading official."""
POSTS: dict[Post, str] = {
    "CHIEF": "người đứng đầu hoặc cấp phó của người đứng đầu",
    "OTHER": "cán bộ lãnh đạo, quản lý khác",
}
name_codes(Post, POSTS)
LeadingPost = Annotated[
    Post, Called("Chức vụ lãnh đạo", "Cần nêu khi quy định chỉ tính người đứng đầu và cấp phó.")
]
ConditionCode = Annotated[
    ClauseId, Called("Trường hợp", "Mã của điều kiện, hoặc của điều khoản.", "KHONG-DANG-KY")
]
OffenceFrom = Annotated[
    PastDay, Called("Vi phạm từ ngày", "Ngày bắt đầu vi phạm, nếu biết.", "2024-03-01")
]
OffenceTo = Annotated[
    PastDay, Called("Vi phạm đến ngày", "Ngày kết thúc vi phạm, nếu biết.", "2024-05-31")
]
OffenceUnit = Annotated[
    Code,
    Called("Nơi vi phạm", "Mã của đơn vị nơi xảy ra vi phạm, nếu là đơn vị khác.", "PE"),
    CodeOf("unit"),
]

OccurredOn = Annotated[
    PastDay, Called("Ngày xảy ra", "Ngày xảy ra sự việc, nếu biết.", "2024-06-10")
]
ReliesOn = Annotated[
    tuple[Position, ...],
    Called("Dựa trên sự kiện", "Số của những sự kiện làm căn cứ, nếu có.", [412]),
    Topics("conduct.", "scorecard.", "reprimand.", "matter."),
]
GroundText = Annotated[
    Text,
    Called("Căn cứ", "Căn cứ của kết luận này.", "Để chậm trễ kéo dài khi giải quyết hồ sơ."),
]

ReviewSubject = Literal["ORGANISATION", "MEMBER"]
"""The subject of an in-depth review: the unit's Party organisation, or one Party member."""
REVIEWED: dict[ReviewSubject, str] = {
    "ORGANISATION": "tổ chức đảng của đơn vị",
    "MEMBER": "đảng viên của đơn vị",
}
name_codes(ReviewSubject, REVIEWED)
WhoReviewed = Annotated[
    ReviewSubject, Called("Đối tượng kiểm điểm", "Kiểm điểm tổ chức đảng hay đảng viên.")
]
ReviewResult = Annotated[
    Text, Called("Kết quả", "Tóm tắt kết quả kiểm điểm.", "Đã kiểm điểm, không phải xử lý.")
]
AssessedBy = Annotated[
    OneLine,
    Called(
        "Nơi đánh giá",
        "Tên nơi đã đánh giá đơn vị, ghi như trong văn bản.",
        "UBND xã Mẫu",
    ),
]
