"""The input of a what-if query: a season, a point in time, and what is supposed to differ."""

from typing import Annotated, Literal, get_args

from pydantic import Field

from ledger.aggregates.scorecard.terms import BatchCode, ReprimandCode
from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called
from ledger.kernel.terms import CriterionCode, CriterionPoints, DisputeCode, SeasonCode, UnitCode
from ledger.kernel.values import Code, Points, Position, Value
from ledger.questions.cuts import IsoDay, TypedMoment
from ledger.rulebook.regulation import KindOfShortcoming, LevelOfParty

Supposition = Literal[
    "SET_LINE",
    "UPHOLD_DISAGREEMENT",
    "WITHDRAW_REPRIMAND",
    "RATE_PARTY",
    "FIND_SHORTCOMING",
    "DEDUCT_REPRIMAND",
]
"""What may be supposed to have been decided."""
SUPPOSITIONS: dict[Supposition, str] = {
    "SET_LINE": "Hội đồng quyết định điểm của một tiêu chí",
    "UPHOLD_DISAGREEMENT": "Hội đồng chấp nhận điểm mà đơn vị đề nghị",
    "WITHDRAW_REPRIMAND": "văn bản phê bình, nhắc nhở không trừ điểm",
    "RATE_PARTY": "tổ chức đảng được xếp loại mức khác",
    "FIND_SHORTCOMING": "Hội đồng kết luận có hạn chế, khuyết điểm",
    "DEDUCT_REPRIMAND": "văn bản phê bình, nhắc nhở trừ số điểm khác",
}
name_codes(Supposition, SUPPOSITIONS)
_KIND = Called("Loại", "Giả định điều gì; mỗi loại có các trường riêng.")


class SetLine(Value):
    """As if the council had determined this criterion."""

    kind: Annotated[Literal["SET_LINE"], _KIND]
    unit: UnitCode
    criterion: CriterionCode
    points: CriterionPoints


class UpholdDisagreement(Value):
    """As if the council had given the unit that disagreed what it claimed."""

    kind: Annotated[Literal["UPHOLD_DISAGREEMENT"], _KIND]
    disagreement: DisputeCode


class WithdrawReprimand(Value):
    """As if a reprimand document had never moved any points."""

    kind: Annotated[Literal["WITHDRAW_REPRIMAND"], _KIND]
    batch: BatchCode
    document: ReprimandCode


class DeductReprimand(Value):
    """As if a reprimand had cost a unit so many more points on this criterion."""

    kind: Annotated[Literal["DEDUCT_REPRIMAND"], _KIND]
    unit: UnitCode
    criterion: CriterionCode
    points: Annotated[Points, Called("Số điểm trừ thêm", "Số âm là trừ ít đi.", "5.00")]


class RateParty(Value):
    """As if the unit's party organisation were officially rated so."""

    kind: Annotated[Literal["RATE_PARTY"], _KIND]
    unit: UnitCode
    level: LevelOfParty


class FindShortcoming(Value):
    """As if the council had found a shortcoming."""

    kind: Annotated[Literal["FIND_SHORTCOMING"], _KIND]
    unit: UnitCode
    shortcoming: KindOfShortcoming


for _supposed in (
    SetLine,
    UpholdDisagreement,
    WithdrawReprimand,
    DeductReprimand,
    RateParty,
    FindShortcoming,
):
    _kind = _supposed.model_fields["kind"].annotation
    name_codes(_kind, {code: SUPPOSITIONS[code] for code in get_args(_kind)})

Supposed = Annotated[
    SetLine
    | UpholdDisagreement
    | WithdrawReprimand
    | DeductReprimand
    | RateParty
    | FindShortcoming,
    Field(discriminator="kind"),
]


class Scenario(Value):
    """What is supposed: events left out, decisions added, another regulation.

    And of whom it is asked besides.
    """

    season: SeasonCode
    without: Annotated[
        tuple[Position, ...],
        Called(
            "Bỏ sự kiện",
            "Số của những sự kiện được coi như không có. Muốn bỏ một lần sửa sai thì ghi số của "
            "tuyên bố ghi nhầm trong lần sửa đó.",
            [1069],
        ),
    ] = ()
    decisions: Annotated[
        tuple[Supposed, ...],
        Called(
            "Quyết định giả định",
            "Những quyết định được coi như đã có.",
            [{"kind": "UPHOLD_DISAGREEMENT", "disagreement": "YK-01"}],
        ),
    ] = ()
    regulation: Annotated[
        Code | None,
        Called(
            "Quy định",
            "Mã của quy định khác để xét; bỏ trống là quy định của năm thi đua.",
            "sau-2025-07",
        ),
    ] = None
    units: Annotated[
        tuple[Code, ...],
        Called(
            "Đơn vị",
            "Mã của những đơn vị muốn xem thêm, ngoài các đơn vị mà giả định nói đến.",
            ["PA"],
        ),
    ] = ()
    as_of: Annotated[
        TypedMoment | None,
        Called(
            "Đã ghi vào sổ đến",
            "Chỉ dựa trên những gì đã ghi vào sổ đến số sự kiện, ngày hoặc thời điểm này.",
            1300,
        ),
    ] = None
    valid_on: Annotated[
        IsoDay | None,
        Called("Tính đến hết ngày", "Chỉ tính các việc đến hết ngày này.", "2024-12-31"),
    ] = None
