"""Criteria set (bộ tiêu chí, thang điểm): the table by which a group of units is scored.

    CriteriaSetIssued (version 1) -> CriteriaSetReported*
      -> CriterionMarkedNotApplicable*
      -> CriteriaSetIssued (version 2, with the reason) -> …

The Head decides its issue and reports it (B.I). A version is immutable, and a line keeps the
version under which it was scored. Criteria that do not apply to a unit are recorded for each
version. The points of a group are exactly the sum of its criteria, or its cap; base points, with
the bonus if the set includes it, make the scale; penalties are in no sum. A version keeps the scale
that the regulation gave it when it was issued. A cluster may have several groups of units, each
with its own table.
Stream: `criteria/<season>/<cluster>/<group>`.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from typing import Self

from ledger.aggregates.criteria.events import (
    BonusInside,
    CriteriaSetIssued,
    CriteriaSetReported,
    Criterion,
    CriterionMarkedNotApplicable,
    Origin,
    TableRows,
    Treatment,
    WhenNotApplicable,
)
from ledger.aggregates.criteria.titles import Titles, successors
from ledger.kernel.events import AnyRecorded, State
from ledger.kernel.refusals import Fault, Faults, Path, Refused
from ledger.kernel.terms import CouncilOrDistrict, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import MOST_POINTS, DocumentRef, Value, viet
from ledger.rulebook.formulas import Quantitative, rule_problems
from ledger.rulebook.leaf import OUTSIDE_BASE, Leaf
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import (
    SHIPPED_SCALE,
    CriterionRow,
    Rescaling,
    Scale,
    Summing,
    caps_of,
    scale_problems,
)
from ledger.rulebook.tariffs import TARIFF_LINE, line_name

CRITERIA = clause_about("criteria.scale")
NOTHING = Decimal("0.00")


class CriteriaDraft(Value):
    """A draft table (dự thảo) for the Head; only its issue is an event.

    Without `bonus_inside`, the bonus is where the regulation puts it.
    """

    criteria: TableRows
    units: tuple[UnitCode, ...] = ()
    bonus_inside: BonusInside | None = None
    not_applicable: WhenNotApplicable | None = None


@dataclass(frozen=True, kw_only=True)
class CriteriaSet(
    State,
    kind="criteria",
    key=("season", "cluster", "group"),
    called="bộ tiêu chí nhóm {2} của {1}, năm {0}",
):
    """All versions of the table, and the criteria that do not apply to some units."""

    sets: Mapping[int, CriteriaSetIssued] = field(default_factory=dict)
    spared: Mapping[tuple[int, str], Mapping[str, Treatment]] = field(default_factory=dict)

    @property
    def latest(self) -> int:
        """Return the number of the latest version; 0 when none was issued."""
        return max(self.sets, default=0)

    @property
    def compares(self) -> bool:
        """Return whether any version scores a criterion relative to the cluster's leader."""
        return any(leaf.compares for v in self.sets for leaf in self.leaves(version=v).values())

    def covers(self, unit: str, version: int | None = None) -> bool:
        """Return whether a version, by default the latest, is for a unit of the cluster."""
        issued = self.sets.get(version or self.latest)
        return issued is not None and (not issued.units or unit in issued.units)

    def leaves(self, unit: str | None = None, version: int | None = None) -> dict[str, Leaf]:
        """Return the leaves on which a unit is scored, in order; by default of the latest version.

        A criterion that does not apply to the unit is left out, or, if the set gives full marks for
        it, can only have its maximum. Without a unit, every leaf of the table is returned.
        """
        number = version or self.latest
        if number not in self.sets:
            return {}
        spared = self.spared.get((number, unit), {}) if unit else {}
        found = {}
        for c in self.sets[number].criteria:
            if c.type is None or c.max is None or c.scored_by is None:
                continue
            if c.code not in spared:
                found[c.code] = Leaf(c.type, c.max, c.scored_by, c.name, rule=c.rule)
            elif spared[c.code] == "FULL_MARKS":
                found[c.code] = Leaf(c.type, c.max, "SELF", c.name, full_marks=True)
        return found

    def titles(self, unit: str | None = None, version: int | None = None) -> Titles:
        """Return the name of each of these leaves, and that of the heading above it."""
        issued = self.sets.get(version or self.latest)
        rows = {row.code: row for row in issued.criteria} if issued else {}
        return {
            code: (leaf.name, getattr(rows.get(rows[code].parent or ""), "name", ""))
            for code, leaf in self.leaves(unit, version).items()
        }

    def applicable(self, unit: str, version: int | None = None) -> Decimal:
        """Return how many points a unit can reach: the scale without criteria to be rescaled."""
        number = self._issued(version)
        issued = self.sets[number]
        spared = self.spared.get((number, unit), {})
        base, bonus = totals(issued.criteria, {c for c, how in spared.items() if how == "RESCALE"})
        return base + (bonus if issued.bonus_inside else NOTHING)

    def scale(self, version: int | None = None) -> Scale:
        """Return the scale of a version, by default of the latest."""
        return self.sets[self._issued(version)].scale or SHIPPED_SCALE

    def summing(self, unit: str, version: int | None = None) -> Summing:
        """Return how a unit's lines become its total."""
        return Summing(
            self.scale(version), self.rescaling(unit, version), self.leaves(unit, version)
        )

    def rescaling(self, unit: str, version: int | None = None) -> Rescaling | None:
        """Return how a unit's card is rescaled (R-10); None if all criteria apply."""
        number = self._issued(version)
        if "RESCALE" not in self.spared.get((number, unit), {}).values():
            return None
        apart = OUTSIDE_BASE - ({"bonus"} if self.sets[number].bonus_inside else set())
        outside = tuple(c for c, leaf in self.leaves(unit, number).items() if leaf.type in apart)
        return Rescaling(reach=self.applicable(unit, number), outside=outside)

    def issue(
        self,
        draft: CriteriaDraft,
        *,
        regulation: Regulation,
        document: DocumentRef | None = None,
        reason: str | None = None,
        elsewhere: Mapping[str, str] | None = None,
        origin: Origin | None = None,
        assumed: tuple[str, ...] | None = None,
    ) -> CriteriaSetIssued:
        """Issue the table as the next version; all its errors are reported together (B.I).

        `elsewhere` has the units that are already in another group, with that group.
        """
        inside = regulation.scale.bonus_inside if draft.bonus_inside is None else draft.bonus_inside
        wrong = [*_faults(draft.criteria, inside, regulation)]
        for n, unit in enumerate(draft.units):
            if unit in draft.units[:n]:
                wrong.append(Fault(f"đơn vị {unit} ghi hai lần", CRITERIA, ("units", n)))
            if group := (elsewhere or {}).get(unit):
                says = f"đơn vị {unit} đã thuộc nhóm {group}"
                wrong.append(Fault(says, CRITERIA, ("units", n)))
        faults = Faults(CRITERIA)
        if wrong:
            listed = "; ".join(fault.says for fault in wrong)
            refused = Refused(f"bộ tiêu chí chưa ban hành được: {listed}", under=CRITERIA)
            refused.errors = tuple(wrong)
            faults.add(refused)
        if self.latest:
            faults.reason(reason, "ban hành lại bộ tiêu chí")
        faults.refuse()
        base, bonus = totals(draft.criteria)
        scale = scale_of(draft.criteria, regulation, bonus_inside=inside)
        return CriteriaSetIssued(
            version=self.latest + 1,
            criteria=draft.criteria,
            units=draft.units,
            bonus_inside=inside,
            not_applicable=draft.not_applicable,
            base_total=base,
            bonus_total=bonus,
            scale=None if scale == SHIPPED_SCALE else scale,
            origin=origin,
            document=document,
            reason=reason,
            assumed=assumed,
        )

    def report(
        self,
        to: Sequence[CouncilOrDistrict],
        *,
        version: int | None = None,
        document: DocumentRef | None = None,
    ) -> CriteriaSetReported:
        """Report a version, or the latest, to the district, the council, or both."""
        number = self._issued(version)
        if not to or len(set(to)) != len(to):
            raise Refused("báo cáo phải ghi nơi nhận, mỗi nơi một lần", under=CRITERIA, field="to")
        return CriteriaSetReported(version=number, to=tuple(to), document=document)

    def mark_not_applicable(
        self,
        unit: str,
        criterion: str,
        *,
        reason: str | None,
        document: DocumentRef | None = None,
    ) -> CriterionMarkedNotApplicable:
        """Record that a criterion of the latest version does not apply to a unit (R-10)."""
        number = self._issued(None)
        issued = self.sets[number]
        if issued.not_applicable is None:
            raise Refused(
                "bộ tiêu chí không quy định cách tính khi tiêu chí không áp dụng, "
                "nên không miễn áp dụng được",
                under=CRITERIA,
                field="criterion",
            )
        faults = Faults(CRITERIA)
        faults.check(
            self.covers(unit, number),
            f"bộ tiêu chí này không dùng cho đơn vị {unit}",
            field="unit",
        )
        with faults.at():
            leaf = self._to_spare(unit, criterion, issued)
        faults.reason(reason, "ghi tiêu chí không áp dụng")
        faults.refuse()
        return CriterionMarkedNotApplicable(
            version=number,
            unit=unit,
            criterion=criterion,
            max=leaf.max,
            treatment=issued.not_applicable,
            document=document,
            reason=reason,
        )

    def _to_spare(self, unit: str, criterion: str, issued: CriteriaSetIssued) -> Leaf:
        """Return a criterion of the latest version; refuse it if it must apply to the unit."""
        number = issued.version
        leaf = self.leaves(version=number).get(criterion)
        if leaf is None:
            raise Refused(
                f"không có tiêu chí {criterion} trong bộ tiêu chí lần {number}",
                under=CRITERIA,
                field="criterion",
            )
        if leaf.type in OUTSIDE_BASE:
            raise Refused(
                f"tiêu chí {criterion} là điểm thưởng hoặc điểm trừ, không cần miễn áp dụng",
                under=CRITERIA,
                field="criterion",
            )
        if criterion in self.spared.get((number, unit), {}):
            raise Refused(
                f"tiêu chí {criterion} đã được ghi là không áp dụng cho đơn vị {unit}",
                under=CRITERIA,
                field="criterion",
            )
        base_left, _ = totals(issued.criteria, {criterion, *self.spared.get((number, unit), {})})
        if issued.not_applicable == "RESCALE" and not base_left:
            raise Refused(
                f"không còn tiêu chí nào áp dụng cho đơn vị {unit} để quy đổi",
                under=CRITERIA,
                field="criterion",
            )
        return leaf

    def carried(
        self, issued: CriteriaSetIssued, marks: Iterable[CriterionMarkedNotApplicable]
    ) -> tuple[CriterionMarkedNotApplicable, ...]:
        """Return the marks «does not apply» that the next version takes over from the latest.

        `marks` are those recorded so far. A mark is kept if its criterion is still a leaf within
        the scale, under whatever code, and its unit still in the group. The next version must then
        say how such criteria are treated (R-10); otherwise it is refused.
        """
        latest, state = self.latest, replace(self, sets={**self.sets, issued.version: issued})
        leaves = state.leaves(version=issued.version)
        became = successors(self.titles(), state.titles(version=issued.version))
        found = []
        for mark in {(m.unit, m.criterion): m for m in marks if m.version == latest}.values():
            leaf = leaves.get(became.get(mark.criterion, ""))
            spared = mark.criterion in self.spared.get((latest, mark.unit), {})
            if not spared or leaf is None or leaf.type in OUTSIDE_BASE:
                continue
            if not state.covers(mark.unit, issued.version):
                continue
            if issued.not_applicable is None:
                raise Refused(
                    f"tiêu chí {mark.criterion} đang không áp dụng cho đơn vị {mark.unit}; bộ tiêu "
                    "chí mới phải quy định cách tính, hoặc nêu rõ là không giữ các trường hợp "
                    "không áp dụng",
                    under=CRITERIA,
                    field="not_applicable",
                )
            again = state.mark_not_applicable(
                mark.unit,
                became[mark.criterion],
                reason=mark.reason or f"giữ như bộ tiêu chí lần {latest}",
                document=mark.document,
            )
            state = state._sparing(again)  # noqa: SLF001 — a state of its own kind
            found.append(again)
        return tuple(found)

    def _sparing(self, mark: CriterionMarkedNotApplicable) -> Self:
        key = (mark.version, mark.unit)
        of_unit = {**self.spared.get(key, {}), mark.criterion: mark.treatment}
        return replace(self, spared={**self.spared, key: of_unit})

    def _issued(self, version: int | None) -> int:
        number = self.latest if version is None else version
        if number not in self.sets:
            which = f" lần {version}" if version is not None else ""
            field = "version" if version is not None and self.latest else "group"
            raise Refused(f"bộ tiêu chí{which} chưa được ban hành", under=CRITERIA, field=field)
        return number

    def after(self, recorded: AnyRecorded) -> Self:
        """Return the sets as one more event leaves them."""
        match recorded.facts:
            case CriteriaSetIssued() as e:
                # A version number is used again if its first issue was declared an error.
                kept = {key: of for key, of in self.spared.items() if key[0] != e.version}
                return replace(self, sets={**self.sets, e.version: e}, spared=kept)
            case CriterionMarkedNotApplicable() as e:
                return self._sparing(e)
            case _:
                return self


def totals(criteria: Sequence[Criterion], without: Collection[str] = ()) -> tuple[Decimal, Decimal]:
    """Return the most base points and bonus points that the leaves give, but for those left out.

    Penalties are in neither sum, and a capped group gives no more than its cap.
    """
    leaves = {
        c.code: Leaf(c.type, c.max, "")
        for c in criteria
        if c.type is not None and c.max is not None and c.code not in without
    }
    capped = SHIPPED_SCALE.model_copy(update={"caps": caps_of(_rows(criteria))})
    most = Summing(capped, None, leaves).tally({code: leaf.max for code, leaf in leaves.items()})
    return most.base, most.bonus


def scale_of(criteria: Sequence[Criterion], regulation: Regulation, *, bonus_inside: bool) -> Scale:
    """Return the scale that a table has under a regulation."""
    base, bonus = totals(criteria)
    whole = base + (bonus if bonus_inside else NOTHING)
    return Scale.under(regulation.scale, whole, caps_of(_rows(criteria)))


def with_tariff_line(criteria: Sequence[Criterion], rules: Regulation) -> tuple[Criterion, ...]:
    """Return a table with the regulation's line of deductions, unless it has one or needs none."""
    name = line_name(rules)
    if not name or any(row.type == "penalty" for row in criteria):
        return tuple(criteria)
    most = rules.scale.penalty_highest or min(sum(totals(criteria), NOTHING), MOST_POINTS)
    line = Criterion(code=TARIFF_LINE, name=name, max=most, type="penalty", scored_by="SELF")
    return *criteria, line


def with_limits(criteria: Sequence[Criterion]) -> tuple[Criterion, ...]:
    """Return a table in which a deduction without a maximum can take all of its points."""
    gains = (c.max or NOTHING for c in criteria if c.type not in {None, "penalty"})
    most = min(sum(gains, NOTHING), MOST_POINTS)
    return tuple(
        c.model_copy(update={"max": most}) if c.type == "penalty" and c.max is None else c
        for c in criteria
    )


def _rows(criteria: Sequence[Criterion]) -> list[CriterionRow]:
    return [CriterionRow(c.code, c.parent, c.max or NOTHING, c.type, c.cap) for c in criteria]


def problems(
    criteria: Sequence[Criterion], *, bonus_inside: bool, regulation: Regulation
) -> list[str]:
    """Return in Vietnamese everything that prevents a table from being issued (B.I, R-10)."""
    return [fault.says for fault in _faults(criteria, bonus_inside, regulation)]


def cannot_reward(kind: str | None) -> str:
    """Return in Vietnamese why a row of this type names no rewarded fact; nothing if it may."""
    if kind in {None, "penalty"}:
        return "việc để đối chiếu chỉ ghi ở tiêu chí được điểm, không ghi ở nhóm và điểm trừ"
    return ""


def _faults(
    criteria: Sequence[Criterion],
    bonus_inside: bool,  # noqa: FBT001 — a fact of the table
    regulation: Regulation,
) -> Iterator[Fault]:
    """Yield everything that prevents a table from being issued, each at its criterion."""
    places = {c.code: n for n, c in reversed([*enumerate(criteria)])}
    for problem in scale_problems(_rows(criteria), regulation, bonus_inside=bonus_inside):
        at = places.get(problem.code or "")
        way: Path = ("criteria",) if at is None else ("criteria", at, problem.field)
        is_omitted = at is not None and getattr(criteria[at], problem.field) is None
        code = "required-here" if is_omitted else problem.kind
        total = problem.total
        yield Fault(problem.says, CRITERIA, way, code=code, minimum=total, maximum=total)
    groups = {c.parent for c in criteria}
    for n, c in enumerate(criteria):
        if c.code not in groups and c.scored_by is None:
            says = f"tiêu chí {c.code} chưa ghi người chấm"
            yield Fault(says, CRITERIA, ("criteria", n, "scored_by"), code="required-here")
        if c.code in groups and c.type is None and c.scored_by is not None:
            says = f"tiêu chí {c.code} không có loại nên không ghi người chấm"
            yield Fault(says, CRITERIA, ("criteria", n, "scored_by"), code="not-taken")
        if c.type is None and c.rule is not None:
            says = f"tiêu chí {c.code} không có loại nên không ghi cách tính"
            yield Fault(says, CRITERIA, ("criteria", n, "rule"))
        if c.type is not None and c.rule is not None:
            for says in rule_problems(c.code, c.type, c.max or NOTHING, c.rule):
                yield Fault(says, CRITERIA, ("criteria", n, "rule"))
        surplus = isinstance(c.rule, Quantitative) and c.rule.surplus_percent
        if regulation.is_shipped and (surplus or c.cap is not None):
            # Verifiers that outsiders kept know only plain sums under the shipped regulations.
            says = (
                f"tiêu chí {c.code}: quy định đang áp dụng không có mức tính tối đa của nhóm và "
                "thưởng vượt chỉ tiêu; muốn dùng thì ban hành quy định riêng"
            )
            yield Fault(says, CRITERIA, ("criteria", n, "rule" if surplus else "cap"))
    yield from (
        Fault(f"tiêu chí {c.code}: {why}", CRITERIA, ("criteria", n, "rewards"))
        for n, c in enumerate(criteria)
        if c.rewards and (why := cannot_reward(c.type))
    )
    base, bonus = totals(criteria)
    whole = base + (bonus if bonus_inside else NOTHING)
    most = whole if regulation.scale.total == "CRITERIA" else regulation.scale.total
    if bonus > most:
        says = f"tổng điểm thưởng {viet(bonus)} vượt thang điểm {viet(most)}"
        yield Fault(says, CRITERIA, ("criteria",))
