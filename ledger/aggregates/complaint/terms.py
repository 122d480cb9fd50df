"""Field types and codes that the events and commands of a complaint (khiếu nại) share.

A complaint contests an award decision under the Law on Complaints. It may be refused or declared
complex, and ends with a finding (was the complaint right?) and an effect on the decision.
`name_codes` registers the Vietnamese names of codes. `Called` gives a field's label, hint and
example; `CodeOf` and `Topics` say which kinds of entity or event it may refer to.
"""

from typing import Annotated, Literal

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf, Topics
from ledger.kernel.terms import PersonCode
from ledger.kernel.values import Code, DocumentRef, PastDay, Position, Text
from ledger.rulebook.complaints import Instance

RefusalGround = Literal["INTERNAL_DIRECTION", "LATE", "OTHER_LISTED"]
REFUSALS: dict[RefusalGround, str] = {
    "INTERNAL_DIRECTION": "quyết định, hành vi trong chỉ đạo nội bộ (Luật Khiếu nại 2011 Đ.11.1)",
    "LATE": "hết thời hiệu mà không có lý do chính đáng (Luật Khiếu nại 2011 Đ.11.6)",
    "OTHER_LISTED": "trường hợp khác của Luật Khiếu nại 2011 Đ.11",
}
name_codes(RefusalGround, REFUSALS)

ComplexGround = Literal[
    "SEVERAL_MATTERS", "AGENCIES_DISAGREE", "CONTRADICTORY_DOCUMENTS", "JUDGEMENT"
]
COMPLEXITIES: dict[ComplexGround, str] = {
    "SEVERAL_MATTERS": "có từ hai nội dung trở lên",
    "AGENCIES_DISAGREE": "các cơ quan còn ý kiến khác nhau",
    "CONTRADICTORY_DOCUMENTS": "tài liệu mâu thuẫn",
    "JUDGEMENT": "theo nhận định của người giải quyết",
}
name_codes(ComplexGround, COMPLEXITIES)

Finding = Literal["RIGHT", "PARTLY_RIGHT", "WRONG"]
FINDINGS: dict[Finding, str] = {
    "RIGHT": "khiếu nại đúng",
    "PARTLY_RIGHT": "khiếu nại đúng một phần",
    "WRONG": "khiếu nại sai",
}
name_codes(Finding, FINDINGS)

Effect = Literal["STANDS", "AMENDED", "CANCELLED"]
EFFECTS: dict[Effect, str] = {
    "STANDS": "giữ nguyên quyết định bị khiếu nại",
    "AMENDED": "sửa đổi quyết định bị khiếu nại",
    "CANCELLED": "hủy quyết định bị khiếu nại",
}
name_codes(Effect, EFFECTS)

ContestedDecisionAt = Annotated[
    Position,
    Called("Quyết định bị khiếu nại", "Số của sự kiện ghi quyết định khen thưởng đó.", 530),
    Topics("award.decided.v1"),
]
ComplainingUnit = Annotated[
    Code, Called("Đơn vị khiếu nại", "Bỏ trống nếu cá nhân khiếu nại.", "PA"), CodeOf("unit")
]
ComplainingPerson = Annotated[
    PersonCode, Called("Người khiếu nại", "Mã của người khiếu nại, không ghi họ tên.")
]
KnownOn = Annotated[
    PastDay,
    Called("Ngày biết quyết định", "Ngày người khiếu nại biết quyết định.", "2024-12-20"),
]
ComplaintText = Annotated[
    Text,
    Called(
        "Nội dung", "Tóm tắt điều khiếu nại.", "Đơn vị đề nghị xem lại việc không được khen thưởng."
    ),
]
Round = Annotated[Instance, Called("Lần")]
SettledBy = Annotated[Code, Called("Nơi giải quyết")]
RefusedFor = Annotated[RefusalGround, Called("Căn cứ", "Vì sao không thụ lý khiếu nại.")]
Provision = Annotated[
    Text,
    Called("Trường hợp cụ thể", "Trường hợp mà luật nêu.", "Đơn khiếu nại không có chữ ký"),
]
ComplexFor = Annotated[ComplexGround, Called("Căn cứ", "Vì sao vụ việc là phức tạp.")]
DialogueDay = Annotated[
    PastDay,
    Called("Ngày đối thoại", "Ngày đối thoại; bỏ trống là ngày của việc này.", "2025-01-10"),
]
Participants = Annotated[
    tuple[Code, ...],
    Called("Có mặt", "Mã của từng đơn vị, cơ quan có mặt.", ["PA", "VP"]),
    CodeOf("unit", "body"),
]
Minutes = Annotated[DocumentRef, Called("Biên bản", "Biên bản buổi đối thoại.")]
DialogueSummary = Annotated[
    Text,
    Called("Nội dung", "Tóm tắt nội dung đối thoại.", "Hai bên thống nhất đối chiếu lại số liệu."),
]
ComplaintFinding = Annotated[Finding, Called("Kết luận", "Khiếu nại đúng, đúng một phần hay sai.")]
EffectOnDecision = Annotated[
    Effect, Called("Hệ quả", "Quyết định bị khiếu nại được xử lý thế nào.")
]
