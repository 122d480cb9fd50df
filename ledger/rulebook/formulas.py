"""Compute a criterion's points from what a unit achieved (cách tính điểm, B.I).

A leaf is a criterion without sub-criteria. A criteria set may give a leaf a rule, by which its
points follow from a measured value, a lookup key or a count. In the formulas, A is the achieved
value and T the target: with a maximum of 70 points, A = 90 and T = 100 give 63.

Arithmetic is exact, in fractions. The points are rounded half up to two places once, and the exact
value is kept beside them as text, `"125/3"`. The formula that compares a unit with its cluster's
leader was found in use elsewhere, and is not from the official guidance.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from decimal import Decimal
from fractions import Fraction
from typing import Annotated, Literal, NamedTuple, get_args

from pydantic import Field

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.kernel.fields import NUMBER, Called
from ledger.kernel.refusals import OutOfRange, Refused
from ledger.kernel.terms import UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, Points, Value, viet

SCALE = clause_about("criteria.scale")
HALF = Fraction(1, 2)
NOTHING = Fraction(0)

Measure = Annotated[str, Field(pattern=r"^-?\d{1,15}(\.\d{1,6})?$"), NUMBER]
"""A measured value or a target: plain digits with a dot, in text."""
Exact = Annotated[str, Field(pattern=r"^-?[0-9]+(/[0-9]+)?$")]
"""An exact value as a fraction in lowest terms."""

_MEASURE = re.compile(r"-?\d{1,15}(\.\d{1,6})?")
PASSED, FAILED = "PASS", "FAIL"
LeafType = Literal[
    "quantitative", "graded", "lookup", "pass_fail", "per_occurrence", "bonus", "penalty"
]
KINDS = {
    "quantitative": "định lượng",
    "graded": "chấm theo mức",
    "lookup": "tra bảng",
    "pass_fail": "đạt hoặc không đạt",
    "per_occurrence": "theo lần",
    "bonus": "điểm thưởng",
    "penalty": "điểm trừ",
}
"""The types of leaves as people say them."""
name_codes(LeafType, KINDS)

Formula = Literal["LINEAR_CAPPED", "AGAINST_LEADER"]
name_codes(
    Formula,
    {
        "LINEAR_CAPPED": "theo tỷ lệ so với chỉ tiêu",
        "AGAINST_LEADER": "so với đơn vị dẫn đầu",
    },
)

MeasuredValue = Annotated[Measure, Called("Số đo", "Kết quả đo được, ghi bằng số.", "97.25")]
Target = Annotated[Measure, Called("Chỉ tiêu", "Chỉ tiêu được giao, ghi bằng số.", "100")]
LevelCode = Annotated[
    Code, Called("Mức đạt được", "Mức trong bảng tra điểm của tiêu chí.", "XUAT-SAC")
]
PointsForLevel = Annotated[Points, Called("Điểm", "Số điểm khi đạt mức này.", "15.00")]
_KIND = Called(
    "Cách tính điểm", "Cùng loại với tiêu chí; điểm thưởng, điểm trừ cũng chấm theo mức được."
)


class UnitTarget(Value):
    """A unit's own target (chỉ tiêu giao); None: none was set for it."""

    unit: UnitCode
    target: Target | None = None


class Quantitative(Value):
    """A result against a target, alone or against the unit that leads the cluster.

    LINEAR_CAPPED: max · A/T, at most max. AGAINST_LEADER: see `against_leader`. A unit's own target
    goes before the common one. With `lower_is_better` the ratio is T/A. With `surplus_percent` the
    points go on above max, by at most so many per cent of it; that part counts as bonus.
    """

    kind: Annotated[Literal["quantitative"], _KIND]
    formula: Annotated[Formula, Called("Công thức", "Kết quả được so với chỉ tiêu hay với ai.")]
    target: Target | None = None
    targets: Annotated[
        tuple[UnitTarget, ...],
        Called("Chỉ tiêu riêng", "Chỉ tiêu của những đơn vị được giao khác mức chung."),
    ] = ()
    lower_is_better: Annotated[
        bool | None,
        Called("Càng thấp càng tốt", "Có, nếu điểm tính theo chỉ tiêu chia cho kết quả."),
    ] = None
    surplus_percent: Annotated[
        Annotated[int, Field(ge=1, le=100)] | None,
        Called(
            "Thưởng vượt chỉ tiêu, tối đa (%)",
            "Vượt 1 % được thưởng 1 % điểm của tiêu chí, đến mức này; bỏ trống nếu không thưởng.",
            10,
        ),
    ] = None

    def target_of(self, unit: str) -> str | None:
        """Return a unit's target; None where none was set for it."""
        targets_by_unit = {t.unit: t.target for t in self.targets}
        return targets_by_unit.get(unit, self.target)


class KeyPoints(Value):
    """What a key of a table is worth."""

    key: LevelCode
    points: PointsForLevel


class Lookup(Value):
    """Points by a key (tra bảng), such as a rating."""

    kind: Annotated[Literal["lookup"], _KIND]
    table: Annotated[
        tuple[KeyPoints, ...], Called("Bảng tra", "Mỗi mức có thể đạt và số điểm của mức đó.")
    ]


class PassFail(Value):
    """All points or none: the key is PASS or FAIL."""

    kind: Annotated[Literal["pass_fail"], _KIND]


class Band(Value):
    """What a measured value from here on is worth, up to the next band."""

    at_least: Annotated[Measure, Called("Từ mức", "Kết quả thấp nhất để vào bậc này.", "95")]
    points: PointsForLevel


class Graded(Value):
    """Points by the band a measured value falls in; below the lowest none.

    A bonus may have this rule too, and a penalty, whose bands are worth less than zero.
    """

    kind: Annotated[Literal["graded"], _KIND]
    bands: Annotated[
        tuple[Band, ...], Called("Các bậc", "Mỗi bậc có kết quả thấp nhất và số điểm của bậc.")
    ]


class Counted(Value):
    """So many points for each occurrence, from a start; kept within its own bounds and the leaf's.

    `each` has its sign: below zero it takes away, as every penalty does.
    """

    kind: Annotated[Literal["per_occurrence", "bonus", "penalty"], _KIND]
    each: Annotated[
        Points, Called("Điểm mỗi lần", "Điểm cộng cho mỗi lần; điểm trừ thì ghi số âm.", "-2.00")
    ]
    start: Annotated[
        Points | None, Called("Điểm ban đầu", "Số điểm khi chưa có lần nào.", "10.00")
    ] = None
    at_least: Annotated[
        Points | None, Called("Thấp nhất", "Điểm không xuống dưới mức này.", "0.00")
    ] = None
    at_most: Annotated[
        Points | None, Called("Cao nhất", "Điểm không vượt quá mức này.", "10.00")
    ] = None


for _formula in (Quantitative, Lookup, PassFail, Graded, Counted):
    _codes = _formula.model_fields["kind"].annotation
    name_codes(_codes, {code: KINDS[code] for code in get_args(_codes)})

Rule = Annotated[
    Quantitative | Lookup | PassFail | Graded | Counted,
    Field(discriminator="kind"),
    Called(
        "Cách tính điểm",
        "Bỏ trống nếu người chấm tự cho điểm.",
        {"kind": "quantitative", "formula": "LINEAR_CAPPED", "target": "100"},
    ),
]
"""How the points of a leaf follow from what was achieved; its kind is the leaf's type."""


class Achieved(Value):
    """What a unit achieved on a criterion, and its target."""

    unit: UnitCode
    measured: MeasuredValue
    target: Target | None = None

    @property
    def ratio(self) -> Fraction:
        """Return A/T; without a target A itself, which is compared apart."""
        actual = Fraction(self.measured)
        return actual / Fraction(self.target) if self.target else actual


class Computed(Value):
    """How points were computed: their exact value, the target, and the leader compared with."""

    unrounded: Annotated[Exact, Called("Điểm chưa làm tròn")]
    target: Target | None = None
    leader: Annotated[Achieved | None, Called("Đơn vị dẫn đầu")] = None

    @property
    def points(self) -> Decimal:
        """Return the exact value rounded half up to two places."""
        return round_points(Fraction(self.unrounded))


class FormulaInput(NamedTuple):
    """A formula's input: the unit, its entered value, key or count, and the others' results."""

    unit: str
    entered: str | None
    others: Sequence[Achieved] = ()


def round_points(exact: Fraction) -> Decimal:
    """Return an exact value rounded half up, away from zero, to two places.

    >>> tuple(map(round_points, (Fraction(1, 200), Fraction(-1, 200), Fraction(125, 3))))
    (Decimal('0.01'), Decimal('-0.01'), Decimal('41.67'))
    """
    hundredths = abs(exact) * 100 + HALF
    whole_hundredths = hundredths.numerator // hundredths.denominator
    return Decimal(whole_hundredths if exact >= 0 else -whole_hundredths).scaleb(-2) + Decimal(
        "0.00"
    )


def highest_points(most: Decimal, rule: Rule | None) -> Decimal:
    """Return the most that a leaf gives: its maximum, and the bonus for exceeding its plan."""
    if isinstance(rule, Quantitative) and rule.surplus_percent:
        return round_points(most_with_surplus(Fraction(most), rule.surplus_percent))
    return most


def most_with_surplus(most: Fraction, percent: int) -> Fraction:
    """Return a maximum raised by so many per cent."""
    return most * (100 + percent) / 100


def linear_capped(
    most: Fraction, actual: Fraction, target: Fraction, surplus_percent: int = 0
) -> Fraction:
    """Return max · A/T, at most max, or so many per cent more.

    >>> linear_capped(Fraction(70), Fraction(90), Fraction(100))
    Fraction(63, 1)
    """
    return min(most * actual / target, most_with_surplus(most, surplus_percent))


def against_leader(most: Fraction, ratio: Fraction, leading: Fraction) -> Fraction:
    """Return the points of a unit at A/T where the cluster's leader is at `leading`.

    Half of the maximum is earned in proportion to A/T, up to the target. The other half is earned
    in proportion to the unit's surplus over the leader's surplus, so the leader has the maximum.
    A unit that does not exceed its target gets at most half, even if it is the best.

    >>> against_leader(Fraction(70), Fraction(11, 10), Fraction(12, 10))
    Fraction(105, 2)
    """
    if ratio <= 1:
        return HALF * most * ratio
    return HALF * most + HALF * most * (ratio - 1) / (leading - 1)


def compute_points(
    rule: Rule, span: tuple[Decimal, Decimal], measurement: FormulaInput
) -> Computed:
    """Compute a leaf's points by its rule. Raises Refused if the input is unusable.

    `span` is its lowest points and its maximum, which a rule's `surplus_percent` may exceed.

    >>> pf = PassFail(kind="pass_fail")
    >>> compute_points(pf, (Decimal(0), Decimal("15.00")), FormulaInput("PX01", "PASS")).unrounded
    '15'
    """
    low, high = map(Fraction, span)
    match rule:
        case Quantitative():
            return _quantitative(rule, high, measurement)
        case Lookup(table=table):
            worth = {row.key: Fraction(row.points) for row in table}
            return Computed(unrounded=str(_points_for_key(worth, measurement.entered)))
        case PassFail():
            return Computed(
                unrounded=str(_points_for_key({PASSED: high, FAILED: low}, measurement.entered))
            )
        case Graded(bands=bands):
            actual = _parse_number(measurement.entered, "kết quả đo được")
            reached_bands = [b for b in bands if Fraction(b.at_least) <= actual]
            best = max(reached_bands, key=lambda b: Fraction(b.at_least), default=None)
            return Computed(unrounded=str(Fraction(best.points) if best else NOTHING))
        case Counted():
            return Computed(unrounded=str(_points_for_count(rule, low, high, measurement.entered)))


def _quantitative(rule: Quantitative, most: Fraction, measurement: FormulaInput) -> Computed:
    actual = _parse_number(measurement.entered, "kết quả đo được")
    target = rule.target_of(measurement.unit)
    if rule.formula != "LINEAR_CAPPED":
        return _compare_with_leader(most, actual, target, measurement)
    if target is None:
        raise Refused(
            both(
                f"chưa có chỉ tiêu giao cho đơn vị {measurement.unit}; "
                "giao chỉ tiêu trong bộ tiêu chí, "
                "hoặc ghi tiêu chí không áp dụng cho đơn vị",
                f"The criteria set gives {measurement.unit} no target. Set one, "
                "or mark the criterion as not applicable.",
            ),
            under=SCALE,
            field="measured",
        )
    percent = rule.surplus_percent or 0
    if not rule.lower_is_better:
        exact = linear_capped(most, actual, Fraction(target), percent)
    elif actual:  # lower is better, so the ratio is inverted to T/A
        exact = linear_capped(most, actual=Fraction(target), target=actual, surplus_percent=percent)
    else:  # zero is the best possible result, and T/A would divide by it
        exact = most_with_surplus(most, percent)
    return Computed(unrounded=str(exact), target=target)


def _compare_with_leader(
    most: Fraction, actual: Fraction, target: str | None, measurement: FormulaInput
) -> Computed:
    """Compute a unit's points against the best result in its cluster, which may be its own.

    Units with a target are compared by A/T. Those without one are compared only with each other,
    and get points in proportion to A.
    """
    result = Achieved(unit=measurement.unit, measured=measurement.entered or "", target=target)
    has_target = target is not None
    rivals = [other for other in measurement.others if (other.target is not None) == has_target]
    # The highest ratio leads; of tied units, the one with the lowest code.
    leader = min([result, *rivals], key=lambda entrant: (-entrant.ratio, entrant.unit))
    if has_target:
        exact = against_leader(most, result.ratio, leader.ratio)
    else:
        exact = most * actual / leader.ratio if leader.ratio else NOTHING
    return Computed(unrounded=str(exact), target=target, leader=leader)


def _points_for_count(rule: Counted, low: Fraction, high: Fraction, raw: str | None) -> Fraction:
    times = _parse_number(raw, "số lần")
    if times.denominator != 1:
        raise Refused(
            both(
                f"số lần «{raw}» không phải số nguyên",
                f"The count «{raw}» is not a whole number.",
            ),
            under=SCALE,
            field="measured",
        )
    start = Fraction(rule.start or 0)
    least = low if rule.at_least is None else max(low, Fraction(rule.at_least))
    most = high if rule.at_most is None else min(high, Fraction(rule.at_most))
    return min(max(start + Fraction(rule.each) * times, least), most)


def _parse_number(raw: str | None, label: str) -> Fraction:
    if raw is None:
        raise Refused(
            both(
                f"chưa ghi {label}; điểm tính theo công thức",
                "The points follow a formula, so give the measured value.",
            ),
            under=SCALE,
            field="measured",
            code="required-here",
        )
    if not _MEASURE.fullmatch(raw):
        raise Refused(
            both(
                f"{label} «{raw[:40]}» không phải số có tối đa sáu chữ số thập phân, như 97.25",
                f"«{raw[:40]}» is not a number with at most six decimals, like 97.25.",
            ),
            under=SCALE,
            field="measured",
        )
    if (number := Fraction(raw)) < 0:
        raise OutOfRange(
            both(f"{label} «{raw}» nhỏ hơn 0", f"«{raw}» is below 0."),
            under=SCALE,
            field="measured",
        )
    return number


def _points_for_key(worth: dict[str, Fraction], raw: str | None) -> Fraction:
    if raw not in worth:
        problem = "chưa ghi mức đạt được" if raw is None else f"không có mức «{raw[:64]}»"
        raise Refused(
            both(f"{problem}; chấp nhận: {', '.join(worth)}", f"Give one of: {', '.join(worth)}."),
            under=SCALE,
            field="key",
        )
    return worth[raw]


def rule_problems(code: str, kind: str, most: Decimal, rule: Rule) -> Iterator[str]:
    """Yield in Vietnamese each reason why `rule` is invalid for a leaf of type `kind` (B.I)."""
    label = f"tiêu chí {code}"
    is_banded_bonus_or_penalty = rule.kind == "graded" and kind in {"bonus", "penalty"}
    if rule.kind != kind and not is_banded_bonus_or_penalty:
        yield f"{label} loại «{KINDS[kind]}» không dùng cách tính «{KINDS[rule.kind]}»"
        return
    match rule:
        case Quantitative():
            yield from _target_problems(label, rule)
        case Lookup(table=table):
            if not table:
                yield f"{label}: bảng tra không có mức nào"
            yield from _duplicate_problems(label, "mức", [row.key for row in table])
            yield from _range_problems(label, most, [row.points for row in table])
        case Graded(bands=bands):
            if not bands:
                yield f"{label}: thang bậc không có bậc nào"
            yield from _duplicate_problems(
                label, "bậc", [str(Decimal(b.at_least).normalize()) for b in bands]
            )
            signed_limit = -most if kind == "penalty" else most  # penalties are negative
            yield from _range_problems(label, signed_limit, [band.points for band in bands])
        case Counted():
            yield from _count_problems(label, most, rule)
        case PassFail():
            pass


def _target_problems(label: str, rule: Quantitative) -> Iterator[str]:
    targets = [t for t in (rule.target, *(t.target for t in rule.targets)) if t is not None]
    if any(Fraction(t) <= 0 for t in targets):
        yield f"{label}: chỉ tiêu phải lớn hơn 0; đơn vị không được giao thì để trống chỉ tiêu"
    if not targets and rule.formula == "LINEAR_CAPPED":
        yield f"{label}: tính theo tỷ lệ đạt chỉ tiêu thì phải có chỉ tiêu"
    if rule.formula != "LINEAR_CAPPED" and (rule.lower_is_better or rule.surplus_percent):
        yield (
            f"{label}: «càng thấp càng tốt» và thưởng vượt chỉ tiêu chỉ dùng với cách tính theo tỷ "
            "lệ so với chỉ tiêu"
        )
    yield from _duplicate_problems(label, "chỉ tiêu của đơn vị", [t.unit for t in rule.targets])


def _count_problems(label: str, most: Decimal, rule: Counted) -> Iterator[str]:
    """Yield a wrong sign of the points per occurrence, and bounds out of range or out of order."""
    has_right_sign, required_sign = {
        "bonus": (rule.each > 0, "lớn hơn 0"),
        "penalty": (rule.each < 0, "nhỏ hơn 0"),
        "per_occurrence": (rule.each != 0, "khác 0"),
    }[rule.kind]
    if not has_right_sign:
        yield f"{label}: điểm mỗi lần phải {required_sign}"
    low, high = (-most, Decimal("0.00")) if rule.kind == "penalty" else (Decimal("0.00"), most)
    for bound in (rule.start, rule.at_least, rule.at_most):
        if bound is not None and not low <= bound <= high:
            yield f"{label}: {viet(bound)} nằm ngoài khoảng từ {viet(low)} đến {viet(high)}"
    if rule.at_least is not None and rule.at_most is not None and rule.at_least > rule.at_most:
        yield f"{label}: mức thấp nhất lớn hơn mức cao nhất"


def _duplicate_problems(label: str, noun: str, codes: Sequence[str]) -> Iterator[str]:
    for code, times in Counter(codes).items():
        if times > 1:
            yield f"{label}: {noun} {code} ghi {times} lần"


def _range_problems(label: str, most: Decimal, points: Sequence[Decimal]) -> Iterator[str]:
    low, high = sorted((Decimal("0.00"), most))
    for worth in points:
        if not low <= worth <= high:
            yield f"{label}: {viet(worth)} nằm ngoài khoảng từ {viet(low)} đến {viet(high)}"
