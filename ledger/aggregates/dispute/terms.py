"""Field types and codes shared by the events and commands of a dispute (ý kiến khác nhau)."""

from collections.abc import Mapping
from typing import Annotated, Literal, NamedTuple

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf, Link, Topics
from ledger.kernel.values import Code, EffectiveDay, Points, Position, Text
from ledger.rulebook.regulation import AnyAward

Kind = Literal["SCORE", "CRITERION", "ELIGIBILITY", "RANKING", "NOMINATION", "LEADERSHIP", "OTHER"]


class KindOfMatter(NamedTuple):
    """A kind of dispute: its name, its label on the form, and its allowed and required fields."""

    name: str
    offered_as: str
    takes: tuple[str, ...]
    needs: tuple[str, ...] = ()


KINDS: Mapping[str, KindOfMatter] = {
    "SCORE": KindOfMatter(
        "điểm", "Điểm của một tiêu chí", ("unit", "criterion", "claimed"), ("unit", "criterion")
    ),
    "CRITERION": KindOfMatter(
        "cách hiểu tiêu chí", "Cách hiểu một tiêu chí", ("unit", "criterion"), ("criterion",)
    ),
    "ELIGIBILITY": KindOfMatter(
        "điều kiện khen thưởng",
        "Kết luận hạn chế, xếp loại đảng, phê bình, kỷ luật, thanh tra",
        ("unit", "disputed"),
        ("unit",),
    ),
    "RANKING": KindOfMatter("xếp hạng", "Thứ tự của các đơn vị bằng điểm", ("unit",)),
    "NOMINATION": KindOfMatter(
        "việc suy tôn", "Đơn vị nào được suy tôn", ("level", "unit", "instead"), ("level",)
    ),
    "LEADERSHIP": KindOfMatter(
        "cụm, khối trưởng, phó năm sau",
        "Đơn vị nào làm cụm, khối trưởng, phó năm sau",
        ("instead", "role"),
        ("instead",),
    ),
    "OTHER": KindOfMatter("việc khác", "Việc khác", ("unit",)),
}
name_codes(Kind, {code: kind.name for code, kind in KINDS.items()})
Outcome = Literal["STANDS", "ACCEPTED", "OTHERWISE"]
OUTCOMES: dict[Outcome, str] = {
    "STANDS": "giữ nguyên",
    "ACCEPTED": "chấp nhận ý kiến",
    "OTHERWISE": "quyết định khác với ý kiến các bên",
}
name_codes(Outcome, OUTCOMES)
Escalator = Literal["HEAD", "STANDING_BODY"]
name_codes(Escalator, {"HEAD": "cụm, khối trưởng", "STANDING_BODY": "Thường trực Hội đồng TĐKT"})
Opinion = Literal["FOR", "AGAINST", "ABSTAINED", "ASIDE"]
name_codes(
    Opinion,
    {
        "FOR": "đồng ý",
        "AGAINST": "không đồng ý",
        "ABSTAINED": "không có ý kiến",
        "ASIDE": "không biểu quyết",
    },
)
OUTSIDE_FACTS = (
    "party-rating.recorded", "party-rating.revised", "reprimand.batch-forwarded",
    "conduct.discipline-recorded", "conduct.shortcoming-found", "conduct.inspection-opened",
    "conduct.inspection-concluded", "conduct.prosecution-recorded",
)  # fmt: skip
"""Topic prefixes of disputable events outside a scorecard.

Only the organisation responsible for such an event can change it.
"""

DisputeKind = Annotated[Kind, Called("Loại", "Ý kiến khác nhau về việc gì.")]
InsteadUnit = Annotated[
    Code,
    Called("Đề nghị thay bằng", "Đơn vị nên được suy tôn, hoặc nên làm trưởng, phó năm sau.", "PB"),
    CodeOf("unit"),
]
ChosenUnit = Annotated[
    Code,
    Called("Đơn vị Hội đồng chọn", "Chỉ nêu khi khác với đơn vị được đề nghị.", "PC"),
    CodeOf("unit"),
]
ChosenLevel = Annotated[
    AnyAward,
    Called(
        "Chuyển sang mức khen", "Chỉ nêu khi đơn vị đang được suy tôn nhận mức khác.", "CITY_MERIT"
    ),
    CodeOf("award"),
]
LedSeason = Annotated[Code, Called("Cho năm thi đua")]
CurrentPoints = Annotated[Points, Called("Số điểm")]
ClaimedPoints = Annotated[Points, Called("Đề nghị", "Số điểm mà đơn vị đề nghị.", "18.50")]
ProposedPoints = Annotated[Points, Called("Mức điểm đề xuất", "Nếu có đề xuất một mức.", "18.00")]
SettledPoints = Annotated[
    Points,
    Called(
        "Điểm đã thống nhất",
        "Phiếu đổi ngay theo mức này. Phiếu đã khóa thì chỉ Hội đồng đổi được điểm.",
        "18.25",
    ),
]
Clarification = Annotated[
    Text,
    Called("Điều cần làm rõ", "Hội đồng cần biết thêm điều gì.", "Số trẻ tạm trú là bao nhiêu?"),
]
ReportBy = Annotated[
    EffectiveDay, Called("Hạn báo cáo lại", "Quá ngày này vẫn báo cáo được.", "2024-12-28")
]
DisputedAt = Annotated[
    Position,
    Called("Việc có ý kiến", "Số của sự kiện đã cho điểm, xếp loại hoặc phê bình đó.", 287),
    Topics("scorecard.", *OUTSIDE_FACTS),
    Link("ý kiến khác nhau về sự kiện số {}"),
]
Statement = Annotated[
    Text,
    Called(
        "Quan điểm", "Quan điểm của đơn vị, cơ quan về việc này.", "Số liệu phải tính đến 30/11."
    ),
]
Settlement = Annotated[
    Text,
    Called("Kết quả", "Điều các đơn vị đã thống nhất.", "Giữ nguyên số điểm cụm, khối đã chấm."),
]
CouncilOutcome = Annotated[
    Outcome,
    Called(
        "Kết quả",
        "Hội đồng chấp nhận, không chấp nhận hay quyết định khác.",
        blank="Theo điểm sau quyết định",
    ),
]
Dissent = Annotated[
    Text,
    Called(
        "Ý kiến không đồng tình",
        "Ý kiến của những thành viên không đồng ý.",
        "Một thành viên đề nghị giữ nguyên điểm.",
    ),
]
InterestedUnits = Annotated[
    tuple[Code, ...], Called("Đơn vị trong cuộc có thành viên biểu quyết"), CodeOf("unit")
]
InWriting = Annotated[
    int,
    Called("Gửi ý kiến bằng văn bản", "Số thành viên vắng mặt gửi ý kiến bằng văn bản.", 2),
    Field(ge=0),
]


UNREFERRED = "Không đề nghị xem lại văn bản"
Unreferred = Annotated[
    bool,
    Called(
        UNREFERRED,
        "Đánh dấu nếu Hội đồng chỉ trả lại điểm, không đề nghị xem xét lại văn bản phê bình.",
    ),
]
