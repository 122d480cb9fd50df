"""Quota (số lượng, cơ cấu khen thưởng): who is within it, and a tie at its last place (B.III.2).

The quota comes from the annual guidance or from the regulation. It prevents no award, but excess is
shown (R-25). Units with equal points at the last place are ordered by the regulation's `ties`. If
no step decides, the tie stays open until the council records an order.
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
    """A unit up for a quota: its points, None while not known, and its women among its people.

    `votes` is the share of a ballot that it got, None without a ballot. `criteria` has its points
    on the criteria that break ties, as far as its card has them.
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


def over(count: int, quota: int | None) -> int:
    """Return by how many units a count exceeds a quota; 0 without one (B.III.2, R-25)."""
    return 0 if quota is None else max(count - quota, 0)


def share_of(limit: ShareLimit, unit_count: int) -> int:
    """Return how many units a share allows: never more than the share, but at least its `least`.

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
    return contest(candidates, quota, council_order, rules)[0]


def contest(
    candidates: Sequence[Candidate], quota: int, decided: Sequence[str], rules: Regulation | None
) -> tuple[Places, tuple[str, ...]]:
    """Fill a quota by points, and break a tie for the last slot with the `tie_steps`.

    Return the allocation, and the tied units that may still get a slot if the tie stays open.
    `decided` is the council's order of tied units.
    """
    ranking = sorted(candidates, key=lambda c: (c.points is None, -(c.points or 0), c.unit))
    if quota <= 0 or len(ranking) <= quota or ranking[quota - 1].points != ranking[quota].points:
        return Places(tuple(c.unit for c in ranking[: max(quota, 0)])), ()
    equals = [c for c in ranking if c.points == ranking[quota - 1].points]
    inside = [c.unit for c in ranking[: ranking.index(equals[0])]]
    tied_units = tuple(c.unit for c in equals)
    awaits_step = False
    for step in tie_steps(rules)[1:]:
        merits = {c.unit: m for c in equals if (m := _merit(c, step, decided)) is not None}
        # While a step has not been taken, only the council's order can come before it.
        awaits_step = len(merits) < len(equals) or (awaits_step and step.code != "COUNCIL")
        if awaits_step:
            continue
        equals.sort(key=lambda c: -merits[c.unit])
        last = merits[equals[quota - len(inside) - 1].unit]
        inside += [c.unit for c in equals if merits[c.unit] > last]
        equals = [c for c in equals if merits[c.unit] == last]
        if len(inside) + len(equals) == quota:
            state: TieState = "DECIDED" if step.code == "COUNCIL" else "BY_RULE"
            return Places((*inside, *(c.unit for c in equals)), tied_units, state, step.source), ()
    return Places(tuple(inside), tied_units, "OPEN"), tuple(c.unit for c in equals)


def _merit(
    candidate: Candidate, step: TieStep, council_order: Sequence[str]
) -> Fraction | int | None:
    """Return a unit's value in a tie-breaking step (higher wins); None if it is not known."""
    if step.criterion:
        points = candidate.criteria.get(step.criterion)
        return None if points is None else Fraction(points)
    if step.code == "BALLOT":
        return candidate.votes
    if step.code == "COUNCIL":
        return -council_order.index(candidate.unit) if candidate.unit in council_order else None
    share = Fraction(candidate.women or 0, candidate.people) if candidate.people else 0
    return share if step.per_cent is None else share * 100 >= step.per_cent
