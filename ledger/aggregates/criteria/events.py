"""Events of a criteria set (bộ tiêu chí), the table by which a group of units is scored.

See `criteria.py` for their order and for the commands.
"""

from typing import Annotated, Literal

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import mentions, needs
from ledger.kernel.events import Event, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    COUNCIL_OR_DISTRICT,
    Assumed,
    CriteriaNamed,
    CriterionCode,
    Document,
    MaxPoints,
    Scorer,
    UnitCode,
)
from ledger.kernel.values import Code, Points, Text, Value, citation_suffix, viet
from ledger.rulebook.formulas import LeafType, Rule
from ledger.rulebook.scale import Scale
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME

Treatment = Literal["FULL_MARKS", "ZERO", "RESCALE"]
"""What a unit gets for a criterion that does not apply: full marks, nothing, or rescaling."""
VIET_TREATMENT: dict[Treatment, str] = {
    "FULL_MARKS": "tính điểm tối đa",
    "ZERO": "tính 0 điểm",
    "RESCALE": "quy đổi các tiêu chí còn lại về thang điểm",
}
name_codes(Treatment, VIET_TREATMENT)

RewardedFact = Literal["REGISTERED_IN_TIME", "ATTENDED", "PARTY_RATED"]
"""Something that a criterion gives points for, and that the ledger can check in its own records."""
VIET_REWARDED: dict[RewardedFact, str] = {
    "REGISTERED_IN_TIME": "đăng ký thi đua đúng hạn",
    "ATTENDED": "dự đủ các cuộc họp",
    "PARTY_RATED": "xếp loại tổ chức đảng",
}
name_codes(RewardedFact, VIET_REWARDED)

CriterionType = Annotated[
    LeafType,
    Called(
        "Loại",
        "Tiêu chí được chấm theo cách nào. Bắt buộc khi không có tiêu chí con; nhóm thì bỏ trống.",
        "graded",
    ),
]


class Criterion(Value):
    """One row of a criteria table: a heading (nhóm, a branch) or a scored leaf (tiêu chí).

    A leaf has a type, a maximum and `scored_by`: SELF, HEAD, STANDING_BODY or an organisation's
    code. A penalty's maximum is the largest deduction. A leaf's optional `rule` computes its points
    from the unit's measured result. `rewards` names something in the ledger, such as attendance,
    that the leaf's points are cross-checked against; it never changes them.

    A heading has neither type nor `scored_by`. Its maximum is the sum of the criteria below it that
    are inside the scale, or None if there are none. An optional `cap` limits what the heading
    contributes to the sums above it, however many points its leaves have.
    """

    code: Annotated[Code, Called("Mã", "Mã của tiêu chí hoặc nhóm, mỗi mã dùng một lần.", "I.1")]
    parent: Annotated[
        Code | None, Called("Thuộc nhóm", "Mã của nhóm ở ngay trên; nhóm cao nhất bỏ trống.", "I")
    ] = None
    name: Annotated[
        Text, Called("Tên", "Tên tiêu chí hoặc nhóm, như trong bảng.", "Thu ngân sách đạt dự toán")
    ]
    max: Annotated[
        MaxPoints | None,
        Called(
            "Tối đa",
            "Số điểm cao nhất. Bắt buộc, trừ ở nhóm ngoài thang điểm hoặc có mức tính tối đa.",
            "20.00",
        ),
    ] = None
    type: CriterionType | None = None
    scored_by: Annotated[
        Scorer | None,
        Called(
            "Người chấm",
            "Ai cho điểm: chính đơn vị, cụm, khối trưởng, Thường trực Hội đồng hoặc một cơ quan "
            "khác. Bắt buộc khi không có tiêu chí con; nhóm thì bỏ trống.",
            "SELF",
        ),
    ] = None
    rule: Rule | None = None
    cap: Annotated[
        Points | None,
        Called(
            "Nhóm tính tối đa",
            "Chỉ ghi cho nhóm được tính ít hơn tổng các tiêu chí của nó.",
            "20.00",
        ),
    ] = None
    rewards: Annotated[
        RewardedFact | None,
        Called(
            "Đối chiếu với",
            "Việc có ghi trong sổ mà tiêu chí này cho điểm. Chỉ để đối chiếu, không làm đổi điểm.",
        ),
    ] = None


ReportedTo = Annotated[
    tuple[Literal["DISTRICT", "COUNCIL"], ...],  # in the order of the published schema
    Called("Nơi nhận", "Báo cáo gửi cơ quan tổ chức thi đua, Hội đồng TĐKT hoặc cả hai."),
    Field(min_length=1),
]
TableRows = Annotated[
    tuple[Criterion, ...],
    Called(
        "Bộ tiêu chí",
        "Từng nhóm và từng tiêu chí, theo thứ tự trong bảng.",
        [
            {"code": "I", "name": "Phát triển kinh tế - xã hội", "max": "1000.00"},
            {
                "code": "I.1",
                "parent": "I",
                "name": "Thu ngân sách đạt dự toán",
                "max": "1000.00",
                "type": "graded",
                "scored_by": "SELF",
            },
        ],
    ),
]
SetVersion = Annotated[int, Called("Lần ban hành", "Lần ban hành của bộ tiêu chí.", 1), Field(ge=1)]
BonusInside = Annotated[
    bool,
    Called("Điểm thưởng nằm trong thang điểm", "Có, nếu thang điểm đã gồm cả điểm thưởng."),
]
WhenNotApplicable = Annotated[
    Treatment,
    Called("Khi tiêu chí không áp dụng", "Điểm của tiêu chí không áp dụng được tính thế nào."),
]


class Origin(Value):
    """The version of a criteria set that this set was cloned from.

    If `issuer` is set, the copy was not issued anew: the table that this organisation issued in
    `document` was carried over from another season.
    """

    criteria: CriteriaNamed
    version: SetVersion
    issuer: Annotated[Code | None, Called("Nơi ban hành ban đầu")] = None
    document: Document | None = None
    changed: Annotated[Literal[True] | None, Called("Có sửa")] = None

    def words(self) -> str:
        """Describe in Vietnamese who originally issued the table that was carried over."""
        paper = f" theo {self.document.printed}" if self.document else ""
        change_note = ", có sửa," if self.changed else ""
        return f"Dùng tiếp{change_note} bộ tiêu chí do {self.issuer} ban hành{paper}"


class CriteriaSetIssued(
    Event, topic="criteria.set-issued.v1", about="criteria.scale", called="ban hành bộ tiêu chí"
):
    """The cluster's head issued (ban hành) a version of the criteria table.

    Every change is a new version. `scale` is absent if it equals the built-in default. In the
    totals, a capped heading counts at its cap.
    """

    identity = ("version",)
    sets = (Sets("criteria", to="criteria units bonus_inside not_applicable"),)
    rests_on = (mentions("criteria.set-issued", same=()),)

    version: SetVersion
    criteria: TableRows
    units: tuple[UnitCode, ...] = ()
    bonus_inside: BonusInside
    not_applicable: WhenNotApplicable | None = None
    base_total: Annotated[Points, Called("Tổng điểm chuẩn")]
    bonus_total: Annotated[Points, Called("Tổng điểm thưởng")]
    scale: Annotated[Scale | None, Called("Thang điểm")] = None
    origin: Annotated[Origin | None, Called("Chép từ")] = None
    document: Document | None = None
    reason: StatedText = None
    assumed: Assumed = None

    @property
    def short_label(self) -> str:
        """Return a short Vietnamese label, which distinguishes carrying over from issuing."""
        return "dùng tiếp bộ tiêu chí" if self.origin and self.origin.issuer else self.viet_name

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        # `TARIFF_LINE` is the row that a regulation adds for its standard deductions.
        leaves = sum(1 for row in self.criteria if row.type is not None and row.code != TARIFF_LINE)
        place = "trong" if self.bonus_inside else "ngoài"
        units = f"cho {', '.join(self.units)}" if self.units else "cho mọi đơn vị"
        source = (
            f", chép từ {self.origin.criteria} lần {self.origin.version}" if self.origin else ""
        )
        exemptions = (
            f"tiêu chí không áp dụng thì {VIET_TREATMENT[self.not_applicable]}"
            if self.not_applicable
            else "không có tiêu chí nào được miễn áp dụng"
        )
        opening = f"Ban hành bộ tiêu chí lần {self.version}"
        if self.origin and self.origin.issuer:
            opening = f"{self.origin.words()},"
        tariff_note = "".join(
            f" và dòng «{row.name}»" for row in self.criteria if row.code == TARIFF_LINE
        )
        return (
            f"{opening} {units}: {leaves} tiêu chí{tariff_note}, "
            f"điểm chuẩn {viet(self.base_total)}, điểm thưởng {viet(self.bonus_total)} "
            f"({place} thang điểm); {exemptions}{source}{citation_suffix(self.document)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that the table is for; empty means the whole cluster."""
        return self.units


_NEEDS_ISSUE = needs(CriteriaSetIssued, why="về bộ tiêu chí ban hành tại sự kiện số {}")


class CriteriaSetReported(
    Event, topic="criteria.set-reported.v1", about="criteria.scale", called="báo cáo bộ tiêu chí"
):
    """The cluster's head reported a version of the table to the district or the council (B.I)."""

    follows = (CriteriaSetIssued,)
    identity = ("version",)
    sets = ()
    rests_on = (_NEEDS_ISSUE,)

    version: SetVersion
    to: ReportedTo
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        addressees = ", ".join(COUNCIL_OR_DISTRICT[addressee] for addressee in self.to)
        return (
            f"Báo cáo bộ tiêu chí lần {self.version} với {addressees}"
            f"{citation_suffix(self.document)}"
        )


class CriterionMarkedNotApplicable(
    Event,
    topic="criteria.criterion-marked-not-applicable.v1",
    about="criteria.scale",
    called="tiêu chí không áp dụng cho đơn vị",
):
    """A criterion does not apply to a unit (không giao); `treatment` says how it is scored."""

    follows = (CriteriaSetIssued,)
    identity = ("version", "unit", "criterion")
    sets = ()
    rests_on = (_NEEDS_ISSUE,)

    version: SetVersion
    unit: UnitCode
    criterion: CriterionCode
    max: MaxPoints
    treatment: Annotated[Treatment, Called("Cách tính")]
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Tiêu chí {self.criterion} (tối đa {viet(self.max)} điểm, bộ tiêu chí lần "
            f"{self.version}) không áp dụng cho đơn vị {self.unit}: "
            f"{VIET_TREATMENT[self.treatment]}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that is exempt from the criterion."""
        return (self.unit,)


def line_names(table: CriteriaSetIssued | None) -> dict[str, str]:
    """Return the name of every criterion and heading in a set, by code, for labelling scorecards.

    It always includes the pseudo-criterion for a scorecard that has only a total.
    """
    return {TOTAL_LINE: TOTAL_NAME} | {c.code: c.name for c in (table.criteria if table else ())}
