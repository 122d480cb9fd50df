"""Field types and codes that the events and commands of an award (khen thưởng) share.

Each is defined once with its Vietnamese label, so that all of them describe it in the same way.
`Called` gives a field's label, hint and example. A `Level` is the code of an award.
"""

from typing import Annotated, Literal, get_args

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import BLANK_IS_NULL, Called, CodeOf
from ledger.kernel.terms import CouncilOrDistrict
from ledger.kernel.values import Code, Text
from ledger.rulebook.regulation import BODIES, AnyAward, Grantor, Regulation

Requested = AnyAward
Level = AnyAward

Outcome = Literal["GRANTED", "REFUSED", "DEFERRED"]
name_codes(Outcome, {"GRANTED": "tặng", "REFUSED": "không tặng", "DEFERRED": "chưa xét"})

OpenStep = Literal["NOMINATED", "PROPOSED"]
STEPS = {"NOMINATED": "suy tôn", "PROPOSED": "đề nghị", "GRANTED": "tặng"}
name_codes(OpenStep, {code: STEPS[code] for code in get_args(OpenStep)})

ReviewCause = Literal["SCORE_MOVED", "PARTY_RATING_MOVED", "CONDUCT_MOVED", "GRADE_MOVED"]
CAUSES: dict[ReviewCause, str] = {
    "SCORE_MOVED": "điểm thay đổi",
    "PARTY_RATING_MOVED": "xếp loại tổ chức đảng thay đổi",
    "GRADE_MOVED": "xếp loại của đơn vị thay đổi",
    "CONDUCT_MOVED": "việc chấp hành pháp luật thay đổi",
}
name_codes(ReviewCause, CAUSES)

Cancellation = Literal["FRAUD", "FORGED_FILE", "UNLAWFUL_APPRAISAL", "VIOLATION_CONCLUDED"]
GROUNDS: dict[Cancellation, str] = {
    "FRAUD": "gian dối trong kê khai thành tích",
    "FORGED_FILE": "làm giả hồ sơ, giấy tờ",
    "UNLAWFUL_APPRAISAL": "thẩm định, xét, duyệt trái quy định",
    "VIOLATION_CONCLUDED": "có kết luận vi phạm trong thời gian tính thành tích",
}
name_codes(Cancellation, GROUNDS)

Authority = Grantor
AUTHORITIES: dict[str, str] = {
    "PRIME_MINISTER": "Thủ tướng Chính phủ",
    "CITY": "UBND Thành phố",
    "DISTRICT": "UBND",
    "COUNCIL": "Hội đồng TĐKT",
}
"""Display names of the authorities, worded to be correct under both shipped regulations."""
name_codes(Authority, {code: BODIES.get(code, AUTHORITIES[code]) for code in get_args(Authority)})


def body_name(code: str, rules: Regulation) -> str:
    """Return a regulation's display name for an organisation that proposes or grants awards."""
    return rules.name_of(code) if code in BODIES else AUTHORITIES.get(code, code)  # type: ignore[arg-type]


Voters = Literal["COUNCIL", "CLUSTER"]
VOTERS: dict[Voters, str] = {"COUNCIL": "Hội đồng TĐKT", "CLUSTER": "Cụm, khối"}
name_codes(Voters, VOTERS)

ProposedBy = Annotated[
    CouncilOrDistrict,
    Called("Nơi đề nghị", "Hội đồng TĐKT hay cơ quan tổ chức thi đua đã đề nghị."),
]
AwardOutcome = Annotated[Outcome, Called("Kết quả", "Tặng, không tặng hay chưa xét.")]
DecidedBy = Annotated[Code, Called("Người có thẩm quyền")]
CancelledFor = Annotated[Cancellation, Called("Căn cứ", "Vì sao quyết định bị hủy.")]
AmendingComplaint = Annotated[
    Code,
    Called("Khiếu nại", "Nếu quyết định tặng được sửa đổi sau khiếu nại.", "KN-01"),
    CodeOf("complaint"),
]
CauseOfReview = Annotated[ReviewCause, Called("Nguyên nhân", "Điều gì đã thay đổi.")]
AgainstRules = Annotated[bool, Called("Vượt kết quả xét điều kiện")]

Count = Annotated[int, Field(ge=0, le=10_000)]
Members = Annotated[Count, Called("Thành viên", "Tổng số thành viên.", 15)]
Present = Annotated[Count, Called("Có mặt", "Số thành viên có mặt.", 13)]
InWriting = Annotated[
    Count,
    Called("Gửi ý kiến bằng văn bản", "Số thành viên vắng mặt gửi ý kiến bằng văn bản.", 2),
    BLANK_IS_NULL,
]
InFavour = Annotated[Count, Called("Đồng ý", "Số phiếu đồng ý.", 14)]
Against = Annotated[Count, Called("Không đồng ý", "Số phiếu không đồng ý.", 1), BLANK_IS_NULL]
Blank = Annotated[Count, Called("Phiếu trắng", "Số phiếu không ghi ý kiến.", 0), BLANK_IS_NULL]

Place = Annotated[
    Text,
    Called("Nơi công khai", "Nơi đăng hoặc niêm yết danh sách.", "Cổng thông tin điện tử"),
]
FileItems = Annotated[
    tuple[Code, ...],
    Called("Các mục", "Mã các giấy tờ có trong hồ sơ, theo hướng dẫn hằng năm.", ["TO-TRINH"]),
    CodeOf("dossier-item"),
]
MissingItems = Annotated[
    tuple[Text, ...],
    Called("Còn thiếu", "Những giấy tờ hồ sơ còn thiếu.", ["Báo cáo thành tích"]),
]
Women = Annotated[Count, Called("Số nữ", "Số nữ trong tập thể.", 18)]
People = Annotated[Count, Called("Tổng số người", "Tổng số người của tập thể.", 40)]
