"""Query: what would follow from each score that the council could decide in a disagreement?

For each «figure» (points proposed for the disputed criterion), the cluster of competing units is
ranked again in memory. That gives the unit's total, rank and highest possible award, and the
«shifts»: the units that would gain or lose a rank or an award. Decisions are signed after the
session, so the points that the council voted for in the cluster's other disagreements count too.
A `placing` holds the ranks and awards. `says` is a verdict in Vietnamese, `gist` its short form.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Annotated

from pydantic import Field

from ledger.aggregates.dispute import Dispute
from ledger.journal.reckoning import Reckoning
from ledger.kernel.values import Points, Value
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.awarding.award_state import state_pairs
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.awarding.eligibility import EligibilityFinding, verdict_views
from ledger.questions.awarding.place_views import grades_of_units, places_of_units
from ledger.questions.disagreements.figures_by_date import dispute_by_date
from ledger.questions.disagreements.stake import pending_claims, proposed_figures
from ledger.questions.disagreements.supposed_cluster import Lines, SupposedCluster
from ledger.questions.supposing.scenario import SetLine
from ledger.questions.supposing.shifts import Shift, shifts
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES, assess_each

_BLOCKING_EFFECTS = frozenset({"EXCLUDES", "UNMET", "DEFERS", "PENDING", "LOWERS"})
"""Effects of findings that keep a unit from an award."""


@dataclass(frozen=True, kw_only=True)
class FigureOption:
    """A figure that could be decided; `refused` says why the council could not decide it.

    `award` is the highest one that the unit could then be proposed for; where there is none, `says`
    tells the verdict. `shifts` are the units whose rank, award, open tie or grade would change.
    """

    points: Points
    why: tuple[str, ...]
    total: Points | None = None
    rank: int | None = None
    award: str | None = None
    says: str = ""
    gist: str = ""
    refused: str | None = None
    shifts: tuple[Shift, ...] = ()
    rivals: Annotated[tuple[str, ...], Field(exclude=True)] = ()
    """Lines of text that describe the effect on the other units among the `shifts`."""


class DisputeOptions(Value):
    """The figures in question with what would follow, the lowest first.

    `award` is what the unit can be proposed for as things are. `hindrances` keep it from a higher
    award whichever of these figures is decided. `counted` are the points of other disagreements
    that were voted for and are not yet decided: every option supposes them.
    """

    options: tuple[FigureOption, ...] = ()
    award: str | None = None
    says: str = ""
    gist: str = ""
    hindrances: tuple[EligibilityFinding, ...] = ()
    counted: tuple[SetLine, ...] = ()


def dispute_options(
    reckoning: Reckoning,
    dispute: Dispute,
    cluster: SupposedCluster,
    trial_points: Decimal | None = None,
) -> DisputeOptions:
    """Return what would follow from each number of points proposed in a disagreement.

    `trial_points` adds one more option. Nothing is recorded.
    """
    matter = dispute.matter
    if matter is None or (unit := matter.unit) not in cluster.result.placing.grounds or not unit:
        return DisputeOptions()
    criterion = matter.criterion or ""
    current_case = _SupposedOutcome(cluster, unit, {})
    # Without current points on a disputed criterion there are no options, only today's verdict.
    if (standing := cluster.figure(unit, criterion)) is None:
        hindering = _hindrances([current_case]) if matter.kind == "ELIGIBILITY" else ()
        return DisputeOptions(
            award=current_case.award,
            says=current_case.says,
            gist=current_case.gist,
            hindrances=hindering,
        )
    reasons: dict[Decimal, list[str]] = {}  # why each figure is in question
    trial = trial_points, "mức thử thêm"  # "a further figure to try"
    for figure, reason in (*proposed_figures(dispute_by_date(reckoning, dispute), standing), trial):
        if figure is not None:
            reasons.setdefault(figure, []).append(reason)
    voted_lines = _voted_lines(reckoning, dispute, cluster) if dispute.is_with_council else {}
    voted_lines.pop((unit, criterion), None)  # Each option sets this line itself.
    before = _result_with(cluster, voted_lines)
    options, cases = [], []
    for points, labels in sorted(reasons.items()):
        if refusal := cluster.refusal(unit, criterion, points):
            options.append(FigureOption(points=points, why=tuple(labels), refused=refusal))
            continue
        case = _SupposedOutcome(cluster, unit, {**voted_lines, (unit, criterion): points})
        cases.append(case)
        unit_shifts = tuple(
            shift for shift in shifts(before.placing, case.placing) if shift.changes_outcome
        )
        pairs = state_pairs(before, case.result, (shift.unit for shift in unit_shifts))
        rivals = effect_table([pair for pair in pairs if pair.unit != unit], cluster.rules)
        options.append(
            FigureOption(
                points=points, why=tuple(labels), total=case.member.score.figure, says=case.says,
                gist=case.gist, rivals=tuple(rivals.lines()),
                rank=case.placing.ranks.get(unit), award=case.award, shifts=unit_shifts,
            )
        )  # fmt: skip
    return DisputeOptions(
        options=tuple(options),
        award=current_case.award,
        says=current_case.says,
        gist=current_case.gist,
        hindrances=_hindrances(cases or [current_case]),
        counted=tuple(
            SetLine(kind="SET_LINE", unit=other_unit, criterion=line, points=points)
            for (other_unit, line), points in voted_lines.items()
        ),
    )


def _voted_lines(
    reckoning: Reckoning, dispute: Dispute, cluster: SupposedCluster
) -> dict[tuple[str, str], Decimal]:
    """Return by unit and criterion the new points that were voted for, but not yet decided."""
    lines = {}
    for claim in pending_claims(reckoning, dispute, cluster):
        if not (claim.voted and claim.unit and claim.criterion):
            continue
        if claim.best is not None and claim.best != claim.figure:  # `figure`: the present points
            lines[claim.unit, claim.criterion] = claim.best
    return lines


def _result_with(cluster: SupposedCluster, lines: Lines) -> ClusterResult:
    """Return the cluster's result with the hypothetical points in `lines` applied."""
    members = {unit: cluster.member(unit, lines) for unit, _ in lines}
    return replace(cluster.result, units={**cluster.result.units, **members})


class _SupposedOutcome:
    """A unit's outcome if some criteria had the hypothetical points in `lines`.

    `award` is the highest award that it could get, and `says` describes that verdict.
    """

    def __init__(self, cluster: SupposedCluster, unit: str, lines: Lines) -> None:
        rules = cluster.rules
        self.member = cluster.member(unit, lines)
        self.result = _result_with(cluster, lines)
        self.placing = placing = self.result.placing
        assessments = assess_each(self.member.facts, rules, rules.requestable[:1])
        verdicts = verdict_views(
            assessments, rules, placing if cluster.result.needs_placing else None, unit
        )
        self.findings = [f for v in verdicts for f in v.findings if f.effect in _BLOCKING_EFFECTS]
        self.award: str | None = next(iter(placing.awards_of(unit)), None)
        # Describe the unit's award slot if it has one, else the verdict, or failing that its grade.
        self.gist = ""
        if place := places_of_units(placing, rules, [unit]).get(unit):
            self.says, self.gist = place.says, place.gist
        elif not verdicts:
            grade = grades_of_units(placing, rules).get(unit)
            self.says = f"xếp loại: {grade.says}" if grade else ""
        else:
            [highest] = verdicts
            self.says = (ANY_HEADLINES if highest.says else HEADLINES)[highest.headline]
            self.award = highest.award


def _hindrances(cases: Sequence[_SupposedOutcome]) -> tuple[EligibilityFinding, ...]:
    """Return the findings that block the highest award in every one of `cases`."""
    first, *others = ({finding.says: finding for finding in case.findings} for case in cases)
    return tuple(first[says] for says in first if all(says in other for other in others))
