"""Field types and codes, with Vietnamese labels, for a cluster year's events and commands.

`Called` gives a field's label, hint and example, `CodeOf` the kind of entity that it names, and
`Topics` the event types that it may point to. Marks such as A.II.1.1 cite the regulation.
"""

from typing import Annotated, Literal

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf, Codes, Topics
from ledger.kernel.terms import UnitCode
from ledger.kernel.values import Code, DocumentRef, EffectiveDay, PastDay, Position, Text

Adoptable = Literal["REGULATION", "PROGRAMME", "PLAN", "PLEDGE"]
"""The kinds of documents that a cluster adopts or signs (A.II.1.1, A.II.1.2)."""
VIET_ADOPTED: dict[Adoptable, str] = {
    "REGULATION": "quy chế hoạt động",
    "PROGRAMME": "chương trình hoạt động",
    "PLAN": "kế hoạch hoạt động",
    "PLEDGE": "giao ước thi đua",
}
name_codes(Adoptable, VIET_ADOPTED)
KindOfPaper = Annotated[Adoptable, Called("Loại", "Loại văn bản được thông qua hoặc ký kết.")]

OpinionOn = Literal["REGULATION", "PROGRAMME", "CRITERIA", "SCALE"]
"""The kinds of drafts that member units may comment on (A.II.2.3.b)."""
VIET_OPINION: dict[OpinionOn, str] = {
    "REGULATION": "quy chế hoạt động",
    "PROGRAMME": "chương trình hoạt động",
    "CRITERIA": "tiêu chí thi đua",
    "SCALE": "thang bảng điểm thi đua",
}
name_codes(OpinionOn, VIET_OPINION)
OpinionAbout = Annotated[OpinionOn, Called("Về", "Văn bản, nội dung được góp ý.")]

ModelKind = Literal["MODEL", "TOPIC"]
VIET_MODEL: dict[ModelKind, str] = {"MODEL": "mô hình", "TOPIC": "chuyên đề thi đua"}
name_codes(ModelKind, VIET_MODEL)
KindOfModel = Annotated[ModelKind, Called("Loại", "Mô hình hay chuyên đề thi đua.")]

Recipient = Literal["COUNCIL", "HEAD"]
VIET_RECIPIENT: dict[Recipient, str] = {
    "COUNCIL": "Hội đồng TĐKT (qua cơ quan thường trực)",
    "HEAD": "cụm, khối trưởng",
}
name_codes(Recipient, VIET_RECIPIENT)
Recipients = Annotated[
    tuple[Recipient, ...], Called("Nơi nhận", "Những nơi nhận bản đăng ký."), Field(min_length=1)
]

Period = Literal["HALF_YEAR", "YEAR"]
VIET_PERIOD: dict[Period, str] = {"HALF_YEAR": "6 tháng", "YEAR": "01 năm"}
name_codes(Period, VIET_PERIOD)
ReportPeriod = Annotated[Period, Called("Kỳ báo cáo", "Báo cáo 6 tháng hay 01 năm.")]

VIET_DUTY = {
    "MODELS": "đăng ký mô hình, chuyên đề thi đua",
    "SIGNING": "tổ chức hội nghị ký giao ước thi đua",
    "MIDYEAR": "tổ chức hội nghị sơ kết",
    "YEAREND": "tổ chức hội nghị tổng kết, bình xét thi đua",
    "PARTY_CUTOFF": "cung cấp kết quả xếp loại tổ chức đảng",
    "PARTY_RATING": "cung cấp kết quả xếp loại tổ chức đảng",
    "ADOPT_REGULATION": "thông qua quy chế hoạt động",
    "ADOPT_PLAN": "thông qua kế hoạch hoạt động",
    "ADOPT_PROGRAMME": "thông qua chương trình hoạt động",
    "PLEDGE": "ký giao ước thi đua",
    "CONCURRENCE_SIGNING": "thống nhất với Hội đồng về hội nghị ký giao ước",
    "CONCURRENCE_MIDYEAR": "thống nhất với Hội đồng về hội nghị sơ kết",
    "CRITERIA": "ban hành bộ tiêu chí",
    "CRITERIA_REPORT": "báo cáo bộ tiêu chí",
    "REPRIMANDS": "chuyển văn bản phê bình, nhắc nhở hằng tháng",
    "NOTICE_COUNCIL": "báo cáo kết quả rà soát với Hội đồng",
    "AGREED_REPORT": "báo cáo Thường trực Hội đồng kết quả đã thống nhất",
    "VERIFICATION": "tổng hợp, thẩm định điểm",
    "REPORT_HALF_YEAR": "báo cáo 6 tháng",
    "REPORT_YEAR": "báo cáo 01 năm",
    "LEADERSHIP_HEAD": "phân công cụm, khối trưởng",
    "LEADERSHIP_DEPUTY": "phân công cụm, khối phó",
    "NEXT_HEAD": "giới thiệu cụm, khối trưởng năm sau",
    "NEXT_DEPUTY": "giới thiệu cụm, khối phó năm sau",
    "NOTICE": "thông báo kết quả chấm điểm",
    "PREPARATORY": "tổ chức họp trừ bị",
    "SELF_SCORE": "gửi điểm tự chấm",
    "FILE": "gửi hồ sơ khen thưởng",
    "HALF_YEAR": "báo cáo 6 tháng",
    "YEAR": "báo cáo 01 năm",
    "ATTENDANCE": "dự đầy đủ, đúng thành phần các cuộc họp, hoạt động",
}
"""The Vietnamese names of the duties in a cluster's calendar. Unlisted duties show their id."""
DUTIES = Codes(VIET_DUTY)
DutyId = Annotated[
    str,
    Called("Nghĩa vụ", "Mã của việc phải làm, lấy trong lịch của cụm, khối.", "SELF_SCORE"),
    DUTIES,
    CodeOf("duty"),
    Field(pattern=r"^[A-Za-z][A-Za-z0-9._:/+-]{0,79}$"),
]
"""The id of a duty (nghĩa vụ) in a cluster's calendar, such as MODELS or SIGNING."""

Units = Annotated[tuple[UnitCode, ...], Field(min_length=1)]
AdoptedOn = Annotated[
    PastDay,
    Called(
        "Ngày thông qua",
        "Ngày thông qua hoặc ký; bỏ trống là ngày họp đã nêu, hoặc ngày của việc này.",
        "2024-02-20",
    ),
]
Signers = Annotated[
    tuple[Code, ...],
    Called("Đơn vị ký", "Mã của từng đơn vị ký giao ước thi đua.", ["PA", "PB"]),
    CodeOf("unit"),
]
ReplacedPaperAt = Annotated[
    Position,
    Called("Thay sự kiện", "Số của sự kiện đã ghi văn bản được thay.", 412),
    Topics("year.document-adopted.v1"),
]
SelfScoreDue = Annotated[
    EffectiveDay,
    Called(
        "Hạn gửi điểm tự chấm", "Ngày cuối để đơn vị gửi điểm tự chấm, theo quy chế.", "2024-12-05"
    ),
]

Title = Annotated[Text, Called("Tên gọi", "Tên gọi đầy đủ.", "Một cửa thân thiện")]
RegisteredOn = Annotated[
    PastDay, Called("Ngày đăng ký", "Bỏ trống là ngày của việc này.", "2024-01-20")
]
ModelAt = Annotated[
    Position,
    Called("Mô hình tại sự kiện", "Số của sự kiện đã ghi mô hình, chuyên đề này.", 412),
    Topics("year.model-registered.v1", "year.model-introduced.v1"),
]

ReportedThrough = Annotated[Code, Called("Qua cơ quan")]
AppraisingBodies = Annotated[
    tuple[Code, ...],
    Called("Cơ quan phối hợp", "Mã của từng cơ quan cùng thẩm định, nếu có.", ["VP"]),
    CodeOf("body"),
]

ActivityOn = Annotated[
    PastDay, Called("Ngày tổ chức", "Bỏ trống là ngày của việc này.", "2024-05-19")
]
TookPart = Annotated[
    tuple[Code, ...],
    Called("Tham gia", "Mã của từng đơn vị đã tham gia.", ["PA", "PB"]),
    CodeOf("unit"),
]
StayedAway = Annotated[
    tuple[Code, ...],
    Called("Không tham gia", "Mã của từng đơn vị không tham gia.", ["PE"]),
    CodeOf("unit"),
]
Direction = Annotated[
    DocumentRef, Called("Văn bản chỉ đạo", "Văn bản của Hội đồng yêu cầu tổ chức, nếu có.")
]
