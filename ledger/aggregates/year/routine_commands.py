"""The commands of a cluster's year that do not depend on the year's earlier events.

They record comments on drafts, reports, appraisals, activities and reminders. The commands for
documents and model practices are in the subclass, `ledger.aggregates.year.ClusterYear`.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.year.events import (
    AchievementsAppraised,
    ActivityHeld,
    AgreedScoresReported,
    OpinionGiven,
    Reminded,
    ReportSubmitted,
)
from ledger.aggregates.year.terms import OpinionOn, Period
from ledger.kernel.events import State
from ledger.kernel.refusals import Faults, Refused, Unjustified
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef

REPORT_CLAUSE = clause_about("year.report")
APPRAISAL_CLAUSE = clause_about("award.nominate")
FOLLOW_UP_CLAUSE = clause_about("year.follow-up")
REMINDER_CLAUSE = clause_about("year.remind")
ACTIVITY_CLAUSE = clause_about("meeting.thematic")
AGREED_REPORT_CLAUSE = clause_about("meeting.concurrence")
PARTICIPATION_CLAUSE = clause_about("year.opinion")


@dataclass(frozen=True, kw_only=True)
class Work(State):
    """The base class of `ClusterYear`, with the commands that need no earlier events."""

    def give_opinion(
        self, unit: str, about: OpinionOn, *, content: str | None, document: DocumentRef | None
    ) -> OpinionGiven:
        """Record a member unit's comment on a draft, such as the cluster's rules (A.II.2.3.b).

        Raises Refused if there is neither `content` nor a document.
        """
        if not content and document is None:
            raise Refused(
                "phải ghi nội dung góp ý hoặc dẫn văn bản góp ý",
                under=PARTICIPATION_CLAUSE,
                field="content",
            )
        return OpinionGiven(unit=unit, about=about, document=document, content=content)

    def report(
        self,
        period: Period,
        *,
        unit: str,
        of_cluster: bool,
        sent_on: date,
        document: DocumentRef | None,
        through: str | None = None,
        content: str | None = None,
    ) -> ReportSubmitted:
        """Record that a half-yearly or yearly report was sent.

        The cluster's report goes to the council (A.II.2.1.a), and a member unit's to the cluster's
        head. Raises Unjustified if no document is cited.
        """
        if document is None:
            raise Unjustified(
                "báo cáo định kỳ phải dẫn văn bản báo cáo",
                under=REPORT_CLAUSE if of_cluster else PARTICIPATION_CLAUSE,
                field="document",
            )
        return ReportSubmitted(
            of_cluster=of_cluster,
            unit=unit,
            period=period,
            sent_on=sent_on,
            through=through,
            document=document,
            content=content,
        )

    def appraise(
        self,
        units: Sequence[str],
        *,
        council: str,
        document: DocumentRef | None,
        bodies: Sequence[str] = (),
        content: str | None = None,
    ) -> AchievementsAppraised:
        """Record that member units' achievements were appraised with the council (A.II.2.1.c).

        `bodies` are other organisations that took part. Raises Refused if no document is cited or a
        unit is listed twice.
        """
        faults = Faults(APPRAISAL_CLAUSE)
        faults.check_unique(units, field="units")
        minutes = faults.require_justification(
            document, "thẩm định thành tích phải dẫn biên bản, văn bản", field="document"
        )
        faults.refuse()
        return AchievementsAppraised(
            units=tuple(units),
            council=council,
            bodies=tuple(dict.fromkeys(bodies)),
            document=minutes,
            content=content,
        )

    def report_agreed(
        self,
        meeting: str,
        units: Sequence[str],
        *,
        sent_on: date,
        through: str | None = None,
        document: DocumentRef | None = None,
    ) -> AgreedScoresReported:
        """Report the scores agreed at a preparatory meeting to the council (A.II.3.N-3).

        `units` are the units whose scores the meeting agreed. Raises Refused if there are none.
        """
        if not units:
            raise Refused(
                "cuộc họp này chưa thống nhất điểm của đơn vị nào",
                under=AGREED_REPORT_CLAUSE,
                field="meeting",
            )
        return AgreedScoresReported(
            meeting=meeting,
            units=tuple(units),
            sent_on=sent_on,
            through=through,
            document=document,
        )

    def hold_activity(
        self,
        title: str,
        *,
        held_on: date,
        took_part: Sequence[str],
        stayed_away: Sequence[str] = (),
        direction: DocumentRef | None = None,
        document: DocumentRef | None = None,
        content: str | None = None,
    ) -> ActivityHeld:
        """Record a cluster activity other than a conference, with its attendance.

        See A.II.3.N-1 and A.II.2.4.b. Raises Refused if no unit is listed, or a unit is listed
        twice.
        """
        faults = Faults(ACTIVITY_CLAUSE)
        faults.check_unique(took_part, field="took_part")
        faults.check_unique(stayed_away, field="stayed_away")
        for index, unit in enumerate(stayed_away):
            says = f"{unit} ghi hai lần, vừa tham gia vừa không tham gia"
            faults.check(unit not in took_part, says, path=("stayed_away", index))
        faults.check(
            took_part or stayed_away,
            "phải ghi đơn vị tham gia hoặc không tham gia",
            field="took_part",
        )
        faults.refuse()
        return ActivityHeld(
            title=title,
            held_on=held_on,
            took_part=tuple(took_part),
            stayed_away=tuple(stayed_away),
            direction=direction,
            document=document,
            content=content,
        )

    def remind(
        self,
        duty: str,
        units: Sequence[str],
        *,
        by_helper: bool,
        whole_cluster: bool,
        sent_on: date,
        document: DocumentRef | None = None,
        content: str | None = None,
    ) -> Reminded:
        """Remind units, or the whole cluster through its head, of a duty (C.2-1, A.II.2.4.b).

        The sender is the head's support staff if `by_helper`, and otherwise the council's
        secretariat. Raises Refused if `units` is empty or has duplicates.
        """
        clause = FOLLOW_UP_CLAUSE if by_helper else REMINDER_CLAUSE
        once(units, clause, "units")
        if not units:
            raise Refused("phải nêu đơn vị được đôn đốc", under=clause, field="units")
        return Reminded(
            by_helper=by_helper,
            duty=duty,
            whole_cluster=whole_cluster,
            units=tuple(units),
            sent_on=sent_on,
            document=document,
            content=content,
        )


def once(codes: Sequence[str], under: str, field: str) -> None:
    """Raise Refused if `codes` has duplicates, citing the clause `under` and the field `field`."""
    faults = Faults()
    faults.check_unique(codes, under=under, field=field)
    faults.refuse()
