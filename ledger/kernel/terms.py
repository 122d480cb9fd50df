"""Field types that many events and commands share (từ dùng chung), with their labels and help text.

A field that is used in one place only is declared there, as described in `ledger.kernel.fields`.

`Called` gives the label, hint and example. `CodeOf` names the kinds of entity that a code refers
to, and `BASIS` marks a supporting document. On an event position, `Topics` limits that event's
type and `Link` marks a dependency on it. An `Erasable` or `Stated` field can be lawfully erased.
"""

from typing import Annotated, Literal

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.events import Erasable, Stated
from ledger.kernel.fields import (
    BASIS,
    FOR_PROGRAMS,
    NEW_CODE,
    STREAM,
    Called,
    CodeOf,
    Link,
    Topics,
    example_of,
)
from ledger.kernel.values import (
    Code,
    DocumentRef,
    EffectiveDay,
    OneLine,
    PastDay,
    Points,
    PointsLeftOut,
    Position,
    Text,
)

_EXAMPLE = {
    name: example_of(DocumentRef.model_fields[name])
    for name in ("printed", "number", "symbol", "issuer", "date")
}

SeasonCode = Annotated[Code, Called("Năm thi đua", "Mã của năm thi đua.", "2024"), CodeOf("season")]
ClusterCode = Annotated[
    Code, Called("Cụm, khối", "Mã của cụm, khối thi đua.", "CUM-06"), CodeOf("cluster")
]
UnitCode = Annotated[Code, Called("Đơn vị", "Mã của đơn vị.", "PA"), CodeOf("unit")]
BodyCode = Annotated[Code, Called("Cơ quan", "Mã của cơ quan.", "VP"), CodeOf("body")]
CouncilCode = Annotated[
    Code, Called("Hội đồng", "Mã của Hội đồng TĐKT.", "HDTDKT"), CodeOf("council")
]
DisputeCode = Annotated[
    Code,
    Called("Ý kiến khác nhau", "Mã của ý kiến khác nhau đã ghi vào sổ.", "YK-01"),
    CodeOf("dispute"),
]
CriterionCode = Annotated[
    Code, Called("Tiêu chí", "Mã tiêu chí trong bộ tiêu chí.", "I.1"), CodeOf("criterion")
]
MeetingCode = Annotated[
    Code, Called("Cuộc họp", "Mã cuộc họp đã ghi vào sổ.", "CUM-06-TRU-BI"), CodeOf("meeting")
]
NewCode = Annotated[
    Code, Called("Mã", "Mã mới, chưa dùng ở đâu; viết liền, không dấu.", "MOI-01"), NEW_CODE
]
"""The code that a command assigns to the entity it creates."""
MeetingNamed = Annotated[Text, Called("Cuộc họp"), STREAM]
CriteriaNamed = Annotated[Text, Called("Bộ tiêu chí"), STREAM]
DisputeNamed = Annotated[Text, Called("Ý kiến khác nhau"), STREAM]
BatchNamed = Annotated[Text, Called("Đợt văn bản phê bình, nhắc nhở"), STREAM]
"""The four `...Named` types hold the id of another stream that an event refers to."""

Name = Annotated[OneLine, Called("Tên", "Tên đầy đủ, như trong văn bản.", "Trường Tiểu học Mẫu")]
NameBefore = Annotated[OneLine, Called("Tên cũ")]

PersonCode = Annotated[
    Code, Called("Người", "Mã của người liên quan, không ghi họ tên.", "NG-0123"), CodeOf("person")
]
Person = Erasable[PersonCode]
"""A person's code in an event."""
BodyInWords = Annotated[
    OneLine,
    Called("Cơ quan", "Tên cơ quan, ghi như trong văn bản.", "Thanh tra tỉnh Mẫu"),
]

Subject = Annotated[
    Text, Called("Trích yếu", "Nội dung chính, trong một câu.", "Kết quả thu ngân sách năm 2024")
]
Content = Annotated[
    Text,
    Called("Nội dung", "Tóm tắt nội dung chính.", "Các đơn vị thống nhất nội dung của văn bản."),
]
StatedContent = Stated[Content]
LegalBasis = Annotated[
    Text,
    Called(
        "Căn cứ pháp luật",
        "Điều, khoản của văn bản pháp luật yêu cầu xóa.",
        "Điều 16 Nghị định 13/2023/NĐ-CP",
    ),
]
Conclusion = Annotated[
    Text, Called("Kết luận", "Tóm tắt nội dung kết luận.", "Không phát hiện vi phạm.")
]
ReasonText = Annotated[
    Text, Called("Lý do", "Lý do của việc này.", "Số liệu đối chiếu với báo cáo quý IV.")
]

Listing = Annotated[DocumentRef, Called("Bảng kê", "Bảng liệt kê các văn bản này, nếu có.")]
Document = Annotated[
    DocumentRef, Called("Văn bản", "Văn bản làm căn cứ, ghi như trên bản giấy.", _EXAMPLE), BASIS
]
Documents = Annotated[
    tuple[DocumentRef, ...],
    Called("Văn bản", "Các văn bản, tài liệu làm căn cứ, minh chứng.", [_EXAMPLE]),
    BASIS,
]

FromDay = Annotated[EffectiveDay, Called("Từ ngày", "Ngày bắt đầu có hiệu lực.", "2024-02-01")]
ToDay = Annotated[
    EffectiveDay, Called("Đến hết ngày", "Ngày cuối cùng còn hiệu lực.", "2024-12-31")
]
OpenedOn = Annotated[
    PastDay,
    Called("Ngày bắt đầu", "Ngày bắt đầu xem xét; bỏ trống là ngày của việc này.", "2024-09-16"),
]
AsOfDay = Annotated[
    PastDay, Called("Tính đến ngày", "Kết quả được tính đến hết ngày này.", "2024-11-30")
]
SentOn = Annotated[
    PastDay, Called("Ngày gửi", "Ngày gửi đi; bỏ trống là ngày của việc này.", "2024-12-05")
]
ReceivedOn = Annotated[
    PastDay, Called("Ngày nhận", "Ngày nhận được; bỏ trống là ngày của việc này.", "2024-12-05")
]

CriterionPoints = Annotated[
    Points, Called("Điểm", "Số điểm của tiêu chí, tối đa hai số lẻ.", "12.50")
]
Itemises = Annotated[
    bool | None,
    Called(
        "Đã nằm trong điểm chưa chia theo tiêu chí",
        "Chỉ cần khi mục hoặc tổng điểm có điểm chưa chia theo tiêu chí. Có: điểm của mục giữ "
        "nguyên. Không: đây là thay đổi mới.",
    ),
]
ComputablePoints = Annotated[
    PointsLeftOut,
    Called("Điểm", "Số điểm của tiêu chí; để trống nếu điểm tính theo công thức.", "12.50"),
]
PointsBefore = Annotated[Points, Called("Từ", "Số điểm trước khi thay đổi.", "20.00")]
PointsAfter = Annotated[Points, Called("Thành", "Số điểm sau khi thay đổi.", "18.50")]
TotalPoints = Annotated[Points, Called("Tổng điểm", "Tổng điểm của phiếu.", "912.50")]
MaxPoints = Annotated[Points, Called("Tối đa", "Số điểm cao nhất của tiêu chí.", "20.00")]

WithDeputy = Annotated[
    bool,
    Called("Cùng cụm, khối phó", "Cụm, khối phó đã cùng rà soát, thống nhất hay chưa.", True),  # noqa: FBT003
]
Scorer = Annotated[
    Code,
    Called(
        "Người chấm",
        "Ai cho điểm tiêu chí này: chính đơn vị, cụm, khối trưởng, Thường trực Hội đồng hoặc một "
        "cơ quan khác.",
        "SELF",
    ),
    CodeOf("scorer"),
]

Addressees = Annotated[
    tuple[Code, ...],
    Called("Nơi nhận", "Mã của từng đơn vị, cơ quan được gửi.", ["PA", "VP"]),
    CodeOf("unit", "body", "council"),
    Field(min_length=1),
]

DecidedAt = Annotated[
    Position,
    Called("Quyết định tại sự kiện"),
    Link("tiếp theo kết quả, quyết định tại sự kiện số {}"),
]
BecauseOf = Annotated[
    Position,
    Called("Vì sự kiện", "Số của sự kiện làm thay đổi căn cứ.", 412),
    Topics(""),
    Link("đánh dấu xem xét lại do sự kiện số {}"),
]
NotifiedOf = Annotated[Position, Called("Theo sự kiện")]
"""The position of the event that the addressees were notified about."""

CouncilOrDistrict = Literal["COUNCIL", "DISTRICT"]
COUNCIL_OR_DISTRICT: dict[CouncilOrDistrict, str] = {
    "COUNCIL": "Hội đồng TĐKT",
    "DISTRICT": "cơ quan tổ chức thi đua",
}
name_codes(CouncilOrDistrict, COUNCIL_OR_DISTRICT)

Layer = Literal["SELF", "REVIEW", "AGREED", "COUNCIL"]
LAYERS: dict[Layer, str] = {
    "SELF": "tự chấm",
    "REVIEW": "cụm, khối chấm",
    "AGREED": "thống nhất",
    "COUNCIL": "Hội đồng quyết định",
}
name_codes(Layer, LAYERS)

SCORECARD_STAGES = {
    "EMPTY": "chưa có phiếu",
    "MISSING": "không gửi điểm tự chấm",
    "RETURNED": "trả lại đơn vị",
    "SUBMITTED": "đã gửi điểm tự chấm",
    "REVIEW": "cụm, khối đang rà soát",
    "REVIEWED": "cụm, khối đã rà soát",
    "AGREED": "đã thống nhất điểm",
    "VERIFIED": "đã thẩm định",
    "CLOSED": "đã đóng",
}
"""The Vietnamese display name of each scorecard stage."""

Conflict = Literal["OWN_UNIT"]
name_codes(Conflict, {"OWN_UNIT": "người quyết định thuộc chính đơn vị"})
Conflicted = Annotated[Conflict | None, Called("Việc của chính đơn vị")]
"""OWN_UNIT if someone acts on a matter of their own unit; accepted, but always shown (R-12)."""
FromMinutes = Annotated[Literal[True] | None, Called("Theo biên bản cuộc họp")]
"""True if done by a meeting that the ledger omits, because the regulation does not define it."""
Assumed = Annotated[
    tuple[str, ...] | None,
    Called("Văn bản không ghi", "Các mục mà văn bản không ghi, nên sổ tạm lấy.", ["on"]),
    FOR_PROGRAMS,
]
"""Fields whose values were assumed because no source document states them.

`on` means the event's effective date. The tuple is never empty.
"""
