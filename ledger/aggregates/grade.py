"""Grade (xếp loại): the performance grade that the council gave a unit for a season.

    GradeDecided+

The council's grade can differ from the one that the rules compute. The decision is recorded anyway,
along with the computed grade and the points behind it. A later decision replaces the earlier one,
and must give a reason. Stream: `grade/<season>/<unit>`.
"""

from dataclasses import dataclass, replace
from typing import Annotated, Self

from ledger.kernel.dependence import AT_ITS_MEETING
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import Called, CodeOf, Link
from ledger.kernel.refusals import Faults
from ledger.kernel.setting import Sets
from ledger.kernel.terms import Document, Layer, MeetingNamed
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, Points, Position, Text, Value, viet
from ledger.rulebook.regulation import Regulation

DECISION_CLAUSE = clause_about("award.decide")

GradeCode = Annotated[
    Code, Called("Xếp loại", "Mức xếp loại, như trong văn bản.", "TOT"), CodeOf("grade")
]
GradeName = Annotated[Text, Called("Tên mức xếp loại")]


def grade_stream(season: str, unit: str) -> str:
    """Return the id of the stream that holds a unit's grade for a season."""
    return UnitGrade.stream_id(season, unit)


class GradeByRules(Value):
    """The grade that the rules compute for a unit. `grade` is None if they give none, or none yet.

    `points` is the total in the scoring layer `layer`, and `positions` lists the events used.
    `pending` means that missing information could still lower the grade.
    """

    grade: GradeCode | None = None
    name: GradeName | None = None
    points: Annotated[Points | None, Called("Điểm")] = None
    layer: Annotated[Layer | None, Called("Bước chấm")] = None
    pending: Annotated[bool, Called("Còn thiếu thông tin")] = False
    positions: Annotated[tuple[Position, ...], Called("Sự kiện")] = ()

    def words(self) -> str:
        """Describe the computed grade and its points in plain Vietnamese."""
        if self.points is None and (self.pending or self.name is None):
            return "chưa có điểm"
        points = "" if self.points is None else f"{viet(self.points)} điểm, "
        at_most = "không quá " if self.pending else ""
        grade = f"{at_most}loại {self.name}" if self.name else "chưa thuộc loại nào"
        return f"{points}{grade}{', còn thiếu thông tin' if self.pending else ''}"

    def is_contradicted_by(self, grade: str, rules: Regulation) -> bool:
        """Return whether `grade` conflicts with the grade that the rules compute.

        While the computed grade is pending it can still fall, so only a higher grade conflicts.
        """
        if not self.pending:
            return grade != self.grade
        return rules.grade_rank.get(grade, 0) < rules.grade_rank.get(self.grade or "", 0)


class GradeDecided(
    Event, topic="grade.decided.v1", about="award.decide", called="quyết định xếp loại"
):
    """The council decided a unit's grade. `replaces` is the position of the previous decision."""

    # For corrections (see `Event`): it overwrites the grade and depends on its meeting. Correcting
    # another event neither voids it nor changes the fields in `as_known`.
    identity = ()
    sets = (Sets("grade", to="grade"),)
    rests_on = (AT_ITS_MEETING,)
    nature = "DECISION"
    as_known = ("by_rules", "contradicts", "replaces")

    grade: GradeCode
    name: GradeName
    by_rules: Annotated[GradeByRules, Called("Xếp loại theo quy định")]
    contradicts: Annotated[bool, Called("Khác kết quả xét theo quy định")] = False
    replaces: Annotated[
        Position | None, Called("Thay sự kiện"), Link("thay xếp loại tại sự kiện số {}")
    ] = None
    meeting: MeetingNamed | None = None
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        instead = f", thay xếp loại tại sự kiện số {self.replaces}" if self.replaces else ""
        against = "; TRÁI với kết quả xét theo quy định" if self.contradicts else ""
        return (
            f"Xếp loại {self.name} theo {self.document.printed}{instead} "
            f"(xét theo quy định: {self.by_rules.words()}{against})"
        )


@dataclass(frozen=True, kw_only=True)
class UnitGrade(State, kind="grade", key=("season", "unit"), called="xếp loại của {1}, năm {0}"):
    """A unit's current grade decision and its position: None and 0 before the first decision."""

    of_members = True  # the unit must be in a cluster in this season
    review_cause = "GRADE_MOVED"  # cited when a changed grade flags an award for review

    decided: GradeDecided | None = None
    position: int = 0

    def decide(
        self,
        grade: str,
        rules: Regulation,
        by_rules: GradeByRules,
        *,
        document: DocumentRef | None,
        meeting: str | None = None,
        reason: str | None = None,
        too_many: bool = False,
    ) -> GradeDecided:
        """Give the unit one of the regulation's grades, even if the rules compute a different one.

        `too_many` means that the unit tied for the grade's last slot, and that more units get the
        grade than are allowed. The decision is then marked as contradicting the rules.

        Raises Refused if the grade is unknown or unchanged, if `document` is missing, or if an
        earlier grade is replaced without a reason.
        """
        names = {rule.code: rule.name for rule in rules.grades}
        faults = Faults(DECISION_CLAUSE)
        choices = ", ".join(f"{code} ({name})" for code, name in names.items())
        faults.check(
            grade in names, f"không có mức xếp loại {grade}; quy định có: {choices}", field="grade"
        )
        paper = faults.require_document(document, "quyết định xếp loại")
        if self.decided and self.decided.grade == grade:
            says = f"đơn vị đã được xếp loại {self.decided.name} (sự kiện số {self.position})"
            faults.check(False, says, field="grade")  # noqa: FBT003
        elif self.decided:
            faults.require_reason(reason, f"thay xếp loại {self.decided.name}")
        faults.refuse()
        return GradeDecided(
            grade=grade,
            name=names[grade],
            by_rules=by_rules,
            contradicts=too_many or by_rules.is_contradicted_by(grade, rules),
            replaces=self.position or None,
            meeting=meeting,
            document=paper,
            reason=reason,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        if isinstance(recorded.facts, GradeDecided):
            return replace(self, decided=recorded.facts, position=recorded.position)
        return self
