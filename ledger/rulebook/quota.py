"""Quota (số lượng, cơ cấu khen thưởng): who is within it, and a tie at its last place (B.III.2).

The quota comes from the annual guidance or from the regulation. It prevents no award, but excess is
shown (R-25). Units with equal points at the last place are ordered by the regulation's `ties`. If
no step decides, the tie stays open until the council records an order. A "place" is one of the
quota's slots. B.III.2 is a clause of the regulation, and R-25 one of our readings of it.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal
from fractions import Fraction
from math import floor
from typing import Literal, NamedTuple

from ledger.kernel.code_names import name_codes
from ledger.kernel.values import Text, Value
from ledger.rulebook.regulation import Regulation, ShareLimit, regulation

TieState = Literal["NONE", "BY_RULE", "DECIDED", "OPEN"]
"""Whether units tie at the last place, and whether a rule or the council has decided the tie."""

TIES: dict[TieState, str] = {
    "NONE": "không có đơn vị ngang nhau ở suất cuối",
    "BY_RULE": "ngang nhau ở suất cuối, đã phân định theo quy tắc",
    "DECIDED": "ngang nhau ở suất cuối, Hội đồng đã quyết định thứ tự",
    "OPEN": "ngang nhau ở suất cuối, chưa phân định",
}
name_codes(TieState, TIES)
TieCode = Literal["POINTS", "WOMEN", "BALLOT", "COUNCIL", "CRITERIA"]


class TieStep(Value):
    """One step by which tied units are ordered, and its source."""

    code: TieCode
    name: Text
    source: Text
    per_cent: int | None = None
    criterion: str | None = None


def tie_steps(rules: Regulation | None = None) -> tuple[TieStep, ...]:
    """Return a regulation's steps in their order; the council's own order is always one (R-25).

    >>> [step.code for step in tie_steps()]
    ['POINTS', 'WOMEN', 'COUNCIL']
    """
    rules = rules or regulation()
    women = f"từ {rules.women_percent} % trở lên" if rules.women_percent else "cao hơn"
    names = {
        "POINTS": "tổng điểm cao hơn xếp trước",
        "WOMEN": f"tập thể có tỷ lệ nữ {women} xếp trước",
        "BALLOT": "đơn vị được nhiều phiếu hơn xếp trước",
        "COUNCIL": "Hội đồng quyết định thứ tự bằng văn bản",
    }
    codes: list[TieCode] = ["POINTS", *rules.ties, "COUNCIL"]
    steps = []
    for code in dict.fromkeys(codes):
        for criterion in rules.tie_criteria if code == "CRITERIA" else [None]:
            name = f"điểm tiêu chí {criterion} cao hơn xếp trước" if criterion else names[code]
            source = rules.tie_sources.get(code, name)
            steps.append(
                TieStep(
                    code=code,
                    name=name,
                    source=f"{name} ({source})" if criterion and source != name else source,
                    per_cent=rules.women_percent if code == "WOMEN" else None,
                    criterion=criterion,
                )
            )
    return tuple(steps)


class Candidate(NamedTuple):
    """A unit that competes for a slot, with its points (None while not known).

    `women` out of `people` is its share of women. `votes` is the share of a ballot that it got,
    None without a ballot. `criteria` has its points on the criteria that break ties, as far as its
    scorecard has them.
    """

    unit: str
    points: Decimal | None
    women: int | None = None
    people: int | None = None
    votes: Fraction | None = None
    criteria: Mapping[str, Decimal] = {}


class Places(NamedTuple):
    """The units within a quota, those that tie at its last place, and what decided the tie.

    `inside` lists units in order, without the tied ones while the tie is open.
    """

    inside: tuple[str, ...]
    tied: tuple[str, ...] = ()
    state: TieState = "NONE"
    source: str | None = None


def excess_over_quota(count: int, quota: int | None) -> int:
    """Return by how many units a count exceeds a quota; 0 without one (B.III.2, R-25)."""
    return 0 if quota is None else max(count - quota, 0)


def share_of(limit: ShareLimit, unit_count: int) -> int:
    """Return how many units a share allows: rounded down, then raised to its `least`.

    >>> share_of(ShareLimit(share="1/3"), 8), share_of(ShareLimit(share="20%", least=1), 4)
    (2, 1)
    """
    share_text = limit.share.replace(" ", "")
    share = Fraction(share_text.removesuffix("%")) / (100 if share_text.endswith("%") else 1)
    return max(floor(share * unit_count), limit.least)


def places(
    candidates: Sequence[Candidate],
    quota: int,
    council_order: Sequence[str] = (),
    rules: Regulation | None = None,
) -> Places:
    """Return who is within a quota (B.III.2, R-25); `council_order` is the council's order, if any.

    >>> tied = [Candidate("A", Decimal("905")), Candidate("B", Decimal("905"))]
    >>> places(tied, 1).state, places(tied, 1, ["B", "A"]).inside
    ('OPEN', ('B',))
    """
    return fill_quota(candidates, quota, council_order, rules)[0]


def fill_quota(
    candidates: Sequence[Candidate], quota: int, decided: Sequence[str], rules: Regulation | None
) -> tuple[Places, tuple[str, ...]]:
    """Fill a quota by points, and break a tie for the last slot with the `tie_steps`.

    Return the allocation, and the tied units that may still get a slot if the tie stays open.
    `decided` is the council's order of tied units.
    """
    ranking = sorted(
        candidates,
        key=lambda candidate: (candidate.points is None, -(candidate.points or 0), candidate.unit),
    )
    if quota <= 0 or len(ranking) <= quota or ranking[quota - 1].points != ranking[quota].points:
        return Places(tuple(candidate.unit for candidate in ranking[: max(quota, 0)])), ()
    rivals = [candidate for candidate in ranking if candidate.points == ranking[quota - 1].points]
    inside = [candidate.unit for candidate in ranking[: ranking.index(rivals[0])]]
    tied_units = tuple(rival.unit for rival in rivals)
    awaits_step = False
    for step in tie_steps(rules)[1:]:
        tie_values = {
            rival.unit: measure
            for rival in rivals
            if (measure := _tie_break_value(rival, step, decided)) is not None
        }
        # A step that lacks a unit's value blocks all later steps, except the council's order.
        awaits_step = len(tie_values) < len(rivals) or (awaits_step and step.code != "COUNCIL")
        if awaits_step:
            continue
        rivals.sort(key=lambda rival: -tie_values[rival.unit])
        cutoff_value = tie_values[rivals[quota - len(inside) - 1].unit]
        inside += [rival.unit for rival in rivals if tie_values[rival.unit] > cutoff_value]
        rivals = [rival for rival in rivals if tie_values[rival.unit] == cutoff_value]
        if len(inside) + len(rivals) == quota:
            state: TieState = "DECIDED" if step.code == "COUNCIL" else "BY_RULE"
            return Places(
                (*inside, *(rival.unit for rival in rivals)), tied_units, state, step.source
            ), ()
    return Places(tuple(inside), tied_units, "OPEN"), tuple(rival.unit for rival in rivals)


def _tie_break_value(
    candidate: Candidate, step: TieStep, council_order: Sequence[str]
) -> Fraction | int | None:
    """Return a unit's value in a tie-breaking step (higher wins); None if it is not known.

    An unknown share of women counts as 0 instead.
    """
    if step.criterion:
        points = candidate.criteria.get(step.criterion)
        return None if points is None else Fraction(points)
    if step.code == "BALLOT":
        return candidate.votes
    if step.code == "COUNCIL":
        return -council_order.index(candidate.unit) if candidate.unit in council_order else None
    share = Fraction(candidate.women or 0, candidate.people) if candidate.people else 0
    return share if step.per_cent is None else share * 100 >= step.per_cent
