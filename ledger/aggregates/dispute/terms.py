"""Field types and codes shared by the events and commands of a dispute (ý kiến khác nhau).

Units that compete in a cluster may disagree on points, a ranking or a nomination. They settle the
dispute, or the cluster's head or the council's secretariat (`STANDING_BODY`) escalates it to the
council, which decides.

`name_codes` registers the Vietnamese display names of codes. In a field type, `Called` gives the
label, hint and example; `CodeOf` the kind of entity that a code refers to; `Topics` the topics
allowed for the event at a position; and `Link` makes this event depend on that one.
"""

from collections.abc import Mapping
from typing import Annotated, Literal, NamedTuple

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called, CodeOf, Link, Topics
from ledger.kernel.values import Code, EffectiveDay, Points, Position, Text
from ledger.rulebook.regulation import AnyAward

Kind = Literal[
    "SCORE",  # a unit's points on one criterion
    "CRITERION",  # how to interpret a criterion
    "ELIGIBILITY",  # a fact that affects awards, such as a party rating or a discipline
    "RANKING",  # the order of units with equal points
    "NOMINATION",  # which unit the cluster nominates for an award
    "LEADERSHIP",  # which unit is the cluster's head or deputy next year
    "OTHER",
]


class KindOfMatter(NamedTuple):
    """A kind of dispute: its name, its label on the form, and the fields that describe it.

    The fields are those of the command that raises a dispute: the `unit` concerned, the
    `criterion`, the points `claimed`, the position of the `disputed` event, the award `level`, the
    unit proposed `instead`, and the leader's `role`.
    """

    name: str
    form_label: str
    allowed_fields: tuple[str, ...]
    required_fields: tuple[str, ...] = ()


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
# The disputed matter stays as it is, the objection is accepted, or neither side's view is adopted.
Outcome = Literal["STANDS", "ACCEPTED", "OTHERWISE"]
OUTCOMES: dict[Outcome, str] = {
    "STANDS": "giữ nguyên",
    "ACCEPTED": "chấp nhận ý kiến",
    "OTHERWISE": "quyết định khác với ý kiến các bên",
}
name_codes(Outcome, OUTCOMES)
Escalator = Literal["HEAD", "STANDING_BODY"]
name_codes(Escalator, {"HEAD": "cụm, khối trưởng", "STANDING_BODY": "Thường trực Hội đồng TĐKT"})
# A council member's vote. ASIDE means that the member recused themselves.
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
DISPUTABLE_EXTERNAL_TOPICS = (
    "party-rating.recorded", "party-rating.revised", "reprimand.batch-forwarded",
    "conduct.discipline-recorded", "conduct.shortcoming-found", "conduct.inspection-opened",
    "conduct.inspection-concluded", "conduct.prosecution-recorded",
)  # fmt: skip
"""Topic prefixes of disputable events outside a scorecard.

Only the organisation responsible for such an event can change it.
"""

DisputeKind = Annotated[Kind, Called("Loại", "Ý kiến khác nhau về việc gì.")]
# The unit that the objector would nominate, or make a leader, instead.
InsteadUnit = Annotated[
    Code,
    Called("Đề nghị thay bằng", "Đơn vị nên được suy tôn, hoặc nên làm trưởng, phó năm sau.", "PB"),
    CodeOf("unit"),
]
# The unit that the council picks, if it is not the proposed one.
ChosenUnit = Annotated[
    Code,
    Called("Đơn vị Hội đồng chọn", "Chỉ nêu khi khác với đơn vị được đề nghị.", "PC"),
    CodeOf("unit"),
]
# The other award that the council gives to the contested nominee.
ChosenLevel = Annotated[
    AnyAward,
    Called(
        "Chuyển sang mức khen", "Chỉ nêu khi đơn vị đang được suy tôn nhận mức khác.", "CITY_MERIT"
    ),
    CodeOf("award"),
]
# The season for which the cluster's leadership is disputed.
LedSeason = Annotated[Code, Called("Cho năm thi đua")]
# Points as they are now, as the objector claims, as a statement proposes, and as the units agree.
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
# When the council sends a dispute back: its question, and the (non-binding) date for the answer.
Clarification = Annotated[
    Text,
    Called("Điều cần làm rõ", "Hội đồng cần biết thêm điều gì.", "Số trẻ tạm trú là bao nhiêu?"),
]
ReportBy = Annotated[
    EffectiveDay, Called("Hạn báo cáo lại", "Quá ngày này vẫn báo cáo được.", "2024-12-28")
]
# The journal position of the contested event.
DisputedAt = Annotated[
    Position,
    Called("Việc có ý kiến", "Số của sự kiện đã cho điểm, xếp loại hoặc phê bình đó.", 287),
    Topics("scorecard.", *DISPUTABLE_EXTERNAL_TOPICS),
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
# The parties to the dispute that had a member among the council's voters.
InterestedUnits = Annotated[
    tuple[Code, ...], Called("Đơn vị trong cuộc có thành viên biểu quyết"), CodeOf("unit")
]
# How many absent council members voted in writing.
InWriting = Annotated[
    int,
    Called("Gửi ý kiến bằng văn bản", "Số thành viên vắng mặt gửi ý kiến bằng văn bản.", 2),
    Field(ge=0),
]


# The council restores points deducted for a reprimand, without asking its issuer to reconsider.
UNREFERRED = "Không đề nghị xem lại văn bản"
Unreferred = Annotated[
    bool,
    Called(
        UNREFERRED,
        "Đánh dấu nếu Hội đồng chỉ trả lại điểm, không đề nghị xem xét lại văn bản phê bình.",
    ),
]
