"""The formal procedure (trình tự) before an award: ballots, publication, standards and dossier.

The ledger must record what really happened, so no stage is required for a proposal or a decision.
For example, an award granted without a ballot is accepted. `ledger.rulebook.awarding` reports
missing or unlawful stages as contradictions.

This is part of the award aggregate's state. "File" here means a unit's award dossier (hồ sơ).
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Literal, NamedTuple, Self

from ledger.aggregates.award.procedure_events import (
    AwardBallotRecorded,
    FileFoundIncomplete,
    FileReceived,
    FileReturned,
    NominationPublished,
    StandardFound,
    StandardsFound,
)
from ledger.aggregates.award.terms import Level, Voters
from ledger.aggregates.award.wording import Wording
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Faults, Refused, WrongStage, require_document_and_reason
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef
from ledger.rulebook.ballots import is_unregulated, votes_needed
from ledger.rulebook.binding import require_days_in_order
from ledger.rulebook.regulation import Regulation

STANDARDS_CLAUSE = clause_about("award.standards")
DOSSIER_CLAUSE = clause_about("award.file")

FileState = Literal["COMPLETE", "INCOMPLETE", "RETURNED"]
FILE_STATES: dict[str, str] = {
    "COMPLETE": "đã nhận",  # nothing is known to be missing, but perhaps nobody looked
    "INCOMPLETE": "chưa đủ",
    "RETURNED": "đã trả lại",
}
name_codes(FileState, FILE_STATES)


class Votes(NamedTuple):
    """The count of a ballot. A number that the source document does not give is None.

    `members` counts all members, and `in_writing` the absent members who voted in writing.
    """

    members: int
    present: int | None
    in_writing: int | None
    in_favour: int
    against: int | None
    blank: int | None

    def check(self) -> None:
        """Check that the ballot's numbers are consistent (B.III.1.1).

        Raises Refused if there are no members, more voters than members, or more votes than voters.
        """
        faults = Faults(STANDARDS_CLAUSE)
        in_writing = self.in_writing or 0
        present = max(self.members - in_writing, 0) if self.present is None else self.present
        voters = present + in_writing
        faults.check(
            self.members >= 1 and self.members >= voters,
            f"{present} có mặt và {in_writing} gửi ý kiến bằng văn bản không hợp với "
            f"tổng số {self.members} thành viên",
            field="members",
        )
        cast = self.in_favour + (self.against or 0) + (self.blank or 0)
        faults.check(
            cast <= voters, f"{cast} phiếu nhiều hơn {voters} người bỏ phiếu", field="in_favour"
        )
        faults.refuse()


class DossierCheck(NamedTuple):
    """The result of checking a received dossier against the annual guidance.

    `missing` lists the required items that it lacks. `guidance` is the guidance's journal position.
    """

    deadline: date | None = None
    missing: tuple[str, ...] = ()
    guidance: int | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class AwardFile:
    """The state of an award dossier. `on` is the date of receipt, `position` its latest event."""

    state: FileState
    on: date
    late: bool
    missing: tuple[str, ...]
    women: int | None
    people: int | None
    position: int


@dataclass(frozen=True, slots=True, kw_only=True)
class ProcedureSteps:
    """The latest result of each stage of the procedure, for one award level.

    Attributes:
        ballots: For each voting body, whether its ballot passed, and the event's position.
        published: The first and last day of the publication, and the event's position.
        standards: Whether all legal standards were met, and the event's position.
        file: The dossier, or None if none was received.
    """

    ballots: Mapping[Voters, tuple[bool, int]] = field(default_factory=dict)
    published: tuple[date, date, int] | None = None
    standards: tuple[bool, int] | None = None
    file: AwardFile | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Procedure:
    """The progress of one unit's award procedure, for each award level."""

    levels: Mapping[Level, ProcedureSteps] = field(default_factory=dict)

    def steps_for(self, level: Level) -> ProcedureSteps:
        """Return the stages recorded for an award level, which are empty if there are none."""
        return self.levels.get(level, ProcedureSteps())

    def record_ballot(
        self,
        level: Level,
        voters: Voters,
        votes: Votes,
        *,
        meeting: str | None,
        document: DocumentRef | None,
        rules: Regulation | None = None,
        short_of: tuple[int, int] | None = None,
    ) -> AwardBallotRecorded:
        """Record a council's or cluster's ballot on an award, and whether it passed.

        A later ballot of the same voters replaces it. `short_of` is the quorum, as a fraction, if
        it was missed. Raises Refused if the count is impossible or the minutes are not cited.
        """
        faults = Faults(STANDARDS_CLAUSE)
        with faults.at():
            votes.check()
        minutes = faults.require_justification(
            document, "kết quả bỏ phiếu phải dẫn biên bản kiểm phiếu", field="document"
        )
        faults.refuse()
        required_votes = votes_needed(level, votes.members, rules, of_cluster=voters == "CLUSTER")
        return AwardBallotRecorded(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            voters=voters,
            **votes._asdict(),
            needed=required_votes,
            met=votes.in_favour >= required_votes,
            short_of=short_of,
            by_default=is_unregulated(level, rules, of_cluster=voters == "CLUSTER") or None,
            meeting=meeting,
            document=minutes,
        )

    def publish(
        self,
        level: Level,
        *,
        first_day: date,
        last_day: date,
        place: str | None = None,
        document: DocumentRef | None,
        rules: Regulation | None = None,
    ) -> NominationPublished:
        """Record that the unit's nomination was on public display from `first_day` to `last_day`.

        Raises Refused if the dates are out of order or no document is cited.
        """
        faults = Faults(STANDARDS_CLAUSE)
        with faults.at():
            require_days_in_order(first_day, last_day, under=STANDARDS_CLAUSE, field="last_day")
        paper = faults.require_document(document, "việc công khai")
        faults.refuse()
        return NominationPublished(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            first_day=first_day,
            last_day=last_day,
            place=place,
            document=paper,
        )

    def find_standards(
        self,
        level: Level,
        standards: Sequence[StandardFound],
        *,
        document: DocumentRef | None,
        rules: Regulation | None = None,
    ) -> StandardsFound:
        """Record which legal standards for an award the unit met, replacing any earlier finding.

        Raises Refused if no standard is listed, one is listed twice, or no document is cited.
        """
        faults = Faults(STANDARDS_CLAUSE)
        faults.check(standards, "phải nêu ít nhất một tiêu chuẩn", field="standards")
        citations = [s.standard for s in standards]
        faults.check_unique(citations, "một tiêu chuẩn ghi hai lần", field="standards")
        paper = faults.require_document(document, "thẩm định tiêu chuẩn")
        faults.refuse()
        return StandardsFound(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            standards=tuple(standards),
            met=all(s.met for s in standards),
            document=paper,
        )

    def receive_file(
        self,
        level: Level,
        *,
        received_on: date,
        items: Sequence[str],
        measured: DossierCheck,
        women: int | None = None,
        people: int | None = None,
        document: DocumentRef | None = None,
        rules: Regulation | None = None,
    ) -> FileReceived:
        """Record the receipt of the unit's award dossier, even if late or incomplete (R-25).

        `measured` holds the deadline and the missing items, according to the annual guidance.
        Raises Refused if an item is listed twice, or the headcounts `women` and `people` are
        inconsistent.
        """
        faults = Faults(DOSSIER_CLAUSE)
        faults.check_unique(items, "một loại giấy tờ ghi hai lần", field="items")
        faults.check(
            (women is None) == (people is None) and (women or 0) <= (people or 0),
            "số nữ phải ghi cùng tổng số người và không nhiều hơn",
            field="women",
        )
        faults.refuse()
        deadline = measured.deadline
        return FileReceived(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            received_on=received_on,
            items=tuple(items),
            missing=measured.missing,
            deadline=deadline,
            late=deadline is not None and received_on > deadline,
            guidance=measured.guidance,
            women=women,
            people=people,
            document=document,
        )

    def find_file_incomplete(
        self,
        level: Level,
        missing: Sequence[str],
        *,
        reason: str | None = None,
        document: DocumentRef | None = None,
        rules: Regulation | None = None,
    ) -> FileFoundIncomplete:
        """Record that a received award dossier lacks the documents in `missing`.

        Raises WrongStage if no dossier is held, and Refused if `missing` is empty.
        """
        self._require_file(level, rules)
        if not missing:
            raise Refused("phải nêu hồ sơ còn thiếu gì", under=DOSSIER_CLAUSE, field="missing")
        return FileFoundIncomplete(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            missing=tuple(missing),
            document=document,
            reason=reason,
        )

    def return_file(
        self,
        level: Level,
        *,
        reason: str | None,
        document: DocumentRef | None,
        rules: Regulation | None = None,
    ) -> FileReturned:
        """Record that the award dossier was sent back to the unit.

        Raises WrongStage if no dossier is held, and Unjustified without a document and a reason.
        """
        self._require_file(level, rules)
        paper, stated_reason = require_document_and_reason(
            document, reason, "trả lại hồ sơ", DOSSIER_CLAUSE
        )
        return FileReturned(
            level=level,
            wording=Wording.of(rules).subset_to_store(level),
            document=paper,
            reason=stated_reason,
        )

    def holds_file(self, level: Level) -> bool:
        """Return whether the dossier for an award was received and has not been sent back."""
        file = self.steps_for(level).file
        return file is not None and file.state != "RETURNED"

    def _require_file(self, level: Level, rules: Regulation | None) -> None:
        """Raise WrongStage unless the award's dossier was received and has not been sent back."""
        if not self.holds_file(level):
            says = f"chưa nhận hồ sơ đề nghị {Wording.of(rules).award(level)} của đơn vị"
            raise WrongStage(
                says, under=DOSSIER_CLAUSE, field="level", first_act="award.receive-file"
            )

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: PLR0911 — one return for each event
        """Apply one event and return the new state."""
        position = recorded.position
        match recorded.facts:
            case AwardBallotRecorded(level=level, voters=voters, met=met):
                ballots = {**self.steps_for(level).ballots, voters: (met, position)}
                return self._with_steps(level, replace(self.steps_for(level), ballots=ballots))
            case NominationPublished(level=level, first_day=first, last_day=last):
                return self._with_steps(
                    level, replace(self.steps_for(level), published=(first, last, position))
                )
            case StandardsFound(level=level, met=met):
                return self._with_steps(
                    level, replace(self.steps_for(level), standards=(met, position))
                )
            case FileReceived(level=level) as e:
                file = AwardFile(
                    state="INCOMPLETE" if e.missing else "COMPLETE",
                    on=e.received_on,
                    late=e.late,
                    missing=e.missing,
                    women=e.women,
                    people=e.people,
                    position=position,
                )
                return self._with_steps(level, replace(self.steps_for(level), file=file))
            case FileFoundIncomplete(level=level, missing=missing):
                return self._with_file_state(level, "INCOMPLETE", position, missing)
            case FileReturned(level=level):
                return self._with_file_state(level, "RETURNED", position)
            case _:
                return self

    def _with_file_state(
        self, level: Level, state: FileState, position: int, missing: tuple[str, ...] = ()
    ) -> Self:
        """Return a copy with the dossier's new state, or unchanged if no dossier was received."""
        steps = self.steps_for(level)
        if steps.file is None:
            return self
        file = replace(
            steps.file, state=state, position=position, missing=missing or steps.file.missing
        )
        return self._with_steps(level, replace(steps, file=file))

    def _with_steps(self, level: Level, steps: ProcedureSteps) -> Self:
        return replace(self, levels={**self.levels, level: steps})
