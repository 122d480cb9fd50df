"""Commands that record the grades (xếp loại) which a document gives one unit or a cluster.

A grade, a unit's overall rating for a season, is recorded even if the rules give another one; the
event says which. An award that was granted on an earlier grade is flagged for review.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.awarding.award_flags import eligibility_histories
from ledger.acts.awarding.awards import FOR_PROPOSER
from ledger.acts.faults import with_path_prefix
from ledger.acts.lookups import check_handled_units, council_meeting
from ledger.acts.offering import GRADING, IN_SESSION, Offering
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import COUNCIL, DISTRICT
from ledger.acts.scoring.recomputing import stream_versions
from ledger.aggregates.grade import GradeCode, GradeDecided, UnitGrade, grade_stream
from ledger.journal.journal import Act, Receipt
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.terms import ClusterCode, MeetingCode, ReasonText, SeasonCode, UnitCode
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, Value
from ledger.questions.awarding.grades import cluster_grades

DECIDERS = (COUNCIL, DISTRICT, FOR_PROPOSER)
WhyAnother = Annotated[ReasonText | None, NeededWhen("khi thay xếp loại đã quyết định")]


class GradeLine(Value):
    """The grade that a document gives one unit."""

    unit: UnitCode
    grade: GradeCode
    reason: WhyAnother = None


@act(
    "grade.decide",
    "seasons/{season}/units/{unit}/grades",
    says="Quyết định xếp loại đơn vị",
    records="grade.decided",
    about="award.decide",
    may=DECIDERS,
    stream=UnitGrade.stream_template,
    offer=Offering(needs=(GRADING,), meetings=IN_SESSION),
)
def decide(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    grade: GradeCode,
    document: Paper = None,
    meeting: MeetingCode | None = None,
    reason: WhyAnother = None,
) -> Receipt:
    """Record a unit's grade, in place of an earlier one, even if it contradicts the rules."""
    line = GradeLine(unit=unit, grade=grade, reason=reason)
    return _record_grades(desk, season, [line], document, meeting, is_list=False)


@act(
    "grade.decide-all",
    "seasons/{season}/clusters/{cluster}/grades",
    says="Quyết định xếp loại các đơn vị của cụm, khối",
    records="grade.decided",
    about="award.decide",
    may=DECIDERS,
    offer=Offering(needs=(GRADING,), meetings=IN_SESSION, shared=True),
)
def decide_all(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    lines: Annotated[
        tuple[GradeLine, ...],
        Called("Xếp loại", "Từng đơn vị và mức xếp loại, như trong văn bản."),
        Field(min_length=1, max_length=2_000),
    ],
    document: Paper = None,
    meeting: MeetingCode | None = None,
) -> Receipt:
    """Record the grades that one document gives several units: all of them or none."""
    del cluster  # already resolved in `desk.scope`
    units = [line.unit for line in lines]
    desk.faults.check_unique(units, field="lines")
    check_handled_units(desk, units, "lines")
    return _record_grades(desk, season, lines, document, meeting, is_list=True)


def _record_grades(
    desk: Desk,
    season: str,
    lines: Sequence[GradeLine],
    document: DocumentRef | None,
    meeting: str | None,
    *,
    is_list: bool,
) -> Receipt:
    """Record the grades. With `is_list`, errors point at an item of the request's `lines`."""
    if desk.scope.cluster is None:
        says = f"đơn vị không thuộc cụm, khối nào trong năm thi đua {season}"
        raise Refused(says, under=clause_about("cluster.members"), field="unit")
    session = council_meeting(desk, season, meeting)
    relies_on: dict[str, int] = {}
    for line in lines:  # read before the grades are worked out, so that no later change is missed
        relies_on = stream_versions(eligibility_histories(desk, season, line.unit)) | relies_on
    day = desk.mandate.on if desk.mandate.dated else None
    desk.ledger.cache.expect_complete(recount_for=desk.mandate)  # raises if events were deleted
    grades = cluster_grades(desk.ledger, season, desk.scope.cluster, decided_on=day)
    before = {unit: entry.decided.grade for unit, entry in grades.items() if entry.decided}
    holders = Counter((before | {line.unit: line.grade for line in lines}).values())

    def deciding(line: GradeLine) -> Callable[[UnitGrade], GradeDecided]:
        unit_grade = grades[line.unit]
        # If units tie for the last slots of a grade, `too_many` marks giving it to more than fit.
        is_contested = unit_grade.tied_for is not None and line.grade == unit_grade.by_rules.grade
        return lambda state: state.decide(
            line.grade,
            desk.scope.rules,
            unit_grade.by_rules,
            document=document,
            meeting=session,
            reason=line.reason,
            too_many=is_contested and holders[line.grade] > (unit_grade.tied_for or 0),
        )

    acts = [
        Act(
            UnitGrade,
            grade_stream(season, line.unit),
            with_path_prefix(deciding(line), "lines", index) if is_list else deciding(line),
        )
        for index, line in enumerate(lines)
        if line.unit in grades
    ]
    return desk.record(acts, relies_on=relies_on)
