"""Decide whether a Party rating was issued by an organisation whose ratings count for a flag.

A flag is a high award. It needs the rating «được Quận ủy hoặc Đảng ủy cơ quan trực thuộc Quận ủy
quản lý đánh giá» (B.III.1.2-2): by the district's Party committee, or by an agency's committee
directly under it that manages the rated organisation. A bad rating by anybody else, such as a
ward's committee, still excludes the unit (B.III.1.2-5+1), but a good one does not qualify it.
"""

from typing import Annotated, Literal

from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import Called

Rater = Literal["DISTRICT_PARTY_COMMITTEE", "AGENCY_PARTY_COMMITTEE", "OTHER"]
"""Who rated: Quận ủy, the Đảng ủy cơ quan under it that manages the organisation, somebody else."""
RATERS: dict[Rater, str] = {
    "DISTRICT_PARTY_COMMITTEE": "Quận ủy",
    "AGENCY_PARTY_COMMITTEE": "Đảng ủy cơ quan trực thuộc Quận ủy, quản lý tổ chức đảng này",
    "OTHER": "nơi không phải Quận ủy hay Đảng ủy cơ quan trực thuộc Quận ủy quản lý",
}
"""As the default regulation calls them."""
ANY_RATERS: dict[Rater, str] = {
    "DISTRICT_PARTY_COMMITTEE": "cấp ủy cùng cấp",
    "AGENCY_PARTY_COMMITTEE": "đảng ủy cơ quan trực thuộc cấp ủy, quản lý tổ chức đảng này",
    "OTHER": "nơi không phải cấp ủy mà quy định nêu",
}
"""The same in words that are true for any office."""
name_codes(Rater, ANY_RATERS)
Evaluator = Annotated[
    Rater,
    Called(
        "Quan hệ của nơi xếp loại",
        "Nơi xếp loại là cấp nào đối với tổ chức đảng này. Không nêu thì sổ cái tự xác định theo "
        "nơi xếp loại đã chọn trong sổ.",
    ),
]

PERMITTED_RATERS: frozenset[Rater] = frozenset(
    {"DISTRICT_PARTY_COMMITTEE", "AGENCY_PARTY_COMMITTEE"}
)
"""The raters whose rating can qualify a unit for a flag (B.III.1.2-2)."""


def rater(*, committee: bool, under_committee: bool, manages: bool) -> Rater:
    """Return who a body is as a rater of one party organisation (B.III.1.2-2, R-17).

    `committee`: it is a party committee (cấp ủy); `under_committee`: it is directly under another;
    `manages`: the organisation is registered as managed by it.

    >>> rater(committee=True, under_committee=False, manages=False)
    'DISTRICT_PARTY_COMMITTEE'
    >>> rater(committee=True, under_committee=True, manages=False)
    'OTHER'
    """
    if not committee:
        return "OTHER"
    if not under_committee:
        return "DISTRICT_PARTY_COMMITTEE"
    return "AGENCY_PARTY_COMMITTEE" if manages else "OTHER"
