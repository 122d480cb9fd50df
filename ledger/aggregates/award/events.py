"""Events of a unit's award (khen thưởng), and the eligibility verdict that they store.

A cluster nominates a unit, the council or the district proposes it, and an authority decides.
Points can change afterwards, so each of these events stores what the rules concluded at the time.
The commands, and the order in which the events can happen, are in `ledger.aggregates.award`.
"""

from typing import Annotated, Literal

from ledger.aggregates.award.terms import (
    CAUSES,
    GROUNDS,
    STEPS,
    AgainstRules,
    AmendedAfter,
    AwardOutcome,
    CancelledFor,
    DecidedBy,
    Level,
    MovedWhat,
    OpenStep,
    ProposedBy,
)
from ledger.aggregates.award.wording import SHIPPED_WORDING, EventOnAwards, Wording
from ledger.kernel.dependence import AT_ITS_MEETING, mentions, steps
from ledger.kernel.events import StatedText
from ledger.kernel.fields import Called
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    BecauseOf,
    Conflicted,
    DecidedAt,
    Document,
    FromMinutes,
    Layer,
    MeetingNamed,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, Points, Position, Text, Value, as_per, viet
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES, Headline
from ledger.rulebook.regulation import AwardLevel, NominatedLevel


class Verdict(Value):
    """A snapshot of a unit's eligibility for the requested award level, taken when a command ran.

    Attributes:
        headline: The overall conclusion, such as ELIGIBLE or DOWNGRADED.
        award: The award that the unit could get.
        merit: The award that the unit could get before any downgrade for a shortcoming.
        points: The total of the scorecard's layer `layer`.
        positions: The journal positions of the events that the verdict depends on.
        regulation: The regulation whose rules were applied.
    """

    headline: Annotated[Headline, Called("Kết luận")]
    requested: Annotated[Level, Called("Đề nghị xét")]
    award: Annotated[Level | None, Called("Được xét")] = None
    merit: Annotated[Level | None, Called("Mức khi chưa hạ")] = None
    points: Annotated[Points | None, Called("Điểm")] = None
    layer: Annotated[Layer | None, Called("Bước chấm")] = None
    positions: Annotated[tuple[Position, ...], Called("Sự kiện")] = ()
    regulation: Annotated[Text | None, Called("Quy định")] = None

    def words(self, wording: Wording = SHIPPED_WORDING, may: str = "được xét") -> str:
        """Describe the verdict in plain Vietnamese.

        `wording` supplies the names of the awards. `may` is the phrase that introduces the award.
        """
        award = f", {may} {wording.award(self.award)}" if self.award else ""
        headline = (HEADLINES if wording is SHIPPED_WORDING else ANY_HEADLINES)[self.headline]
        if self.headline == "ELIGIBLE" and self.award and wording.above(self.requested, self.award):
            headline = f"chưa đủ điều kiện xét {wording.award(self.requested)}"
            award = f", chỉ được xét {wording.award(self.award)}"
        return f"{viet(self.points)} điểm, {headline}{award}"

    def differs(self, other: Verdict) -> bool:
        """Return whether the two verdicts differ in headline, award or total points."""
        return self.conclusion != other.conclusion or self.points != other.points

    @property
    def conclusion(self) -> tuple[Headline, Level | None]:
        """Return the headline and the award, to compare verdicts regardless of their points."""
        return self.headline, self.award

    @property
    def awards(self) -> tuple[Level | None, ...]:
        """Return the verdict's award levels: requested, attainable, and before downgrade."""
        return self.requested, self.award, self.merit


def only_lowered(level: Level, verdict: Verdict, wording: Wording = SHIPPED_WORDING) -> bool:
    """Return whether a unit merits the award `level` but was downgraded for a shortcoming.

    Such a unit may still be nominated: «Hạ một mức khen thưởng» (B.III.1.2-3) only lowers the
    award.
    """
    return verdict.headline == "DOWNGRADED" and not wording.above(level, verdict.merit)


def _verdict_suffix(act: AwardNominated | AwardProposed | AwardDecided) -> str:
    """Return the suffix for an event's description: the verdict, and any conflict with it."""
    verdict = act.verdict
    against = ", TRÁI với kết quả xét theo quy định" if act.against_rules else ""
    if verdict.headline == "PENDING" and not act.said.above(act.level, verdict.merit):
        against = ", còn thiếu thông tin nên chưa kết luận được"
    return f" (xét theo quy định: {verdict.words(act.said)}{against})"


VerdictThen = Annotated[Verdict, Called("Kết quả xét điều kiện")]


class AwardNominated(
    EventOnAwards, topic="award.nominated.v1", about="meeting.yearend", called="cụm, khối suy tôn"
):
    """The cluster nominated the unit (suy tôn), at a meeting if its regulation requires one.

    `beside` is true for a title that a unit can hold in addition to an award. Such a nomination
    does not replace the unit's nomination for another award. `after_meeting` is true if it was
    made later than its `meeting`, which then only gives the members and the quorum.
    """

    settles = True
    identity = ("level",)
    sets = (Sets("nomination", of="own_title", to="level"),)
    rests_on = (AT_ITS_MEETING, mentions("award.nominated", same=()))
    as_known = ("verdict", "contradicts", "wording", "by_meeting", "after_meeting")

    level: NominatedLevel
    meeting: MeetingNamed | None = None
    verdict: VerdictThen
    contradicts: AgainstRules
    document: Document | None = None
    conflict: Conflicted = None
    beside: Annotated[bool | None, Called("Danh hiệu xét riêng")] = None
    by_meeting: FromMinutes = None
    after_meeting: Annotated[Literal[True] | None, Called("Ghi sau ngày hội nghị")] = None

    @property
    def own_title(self) -> Level | None:
        """Return the award level if it is a separately held title, otherwise None.

        All other nominations share the key None, so a later nomination replaces an earlier one.
        """
        return self.level if self.beside else None

    @property
    def against_rules(self) -> bool:
        """Return whether the nomination contradicted the eligibility verdict.

        `contradicts` is not enough: older events also set it if the unit was merely downgraded.
        """
        return self.contradicts and not only_lowered(self.level, self.verdict, self.said)

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        conflict_note = " (đơn vị cụm trưởng, khối trưởng tự suy tôn)" if self.conflict else ""
        meeting = None if self.after_meeting else self.meeting
        at_meeting = f" tại cuộc họp {meeting.rpartition('/')[2]}" if meeting else ""
        return (
            f"Cụm, khối suy tôn {self.said.award(self.level)}{at_meeting}"
            f"{_verdict_suffix(self)}{conflict_note}"
        )

    def happens_under(self) -> str | None:
        """Return the clause that covers the year-end meeting, or nominating if none was held."""
        return super().happens_under() if self.meeting else clause_about("award.nominate")


class NominationEnded(
    EventOnAwards,
    topic="award.nomination-ended.v1",
    about="dispute.council",
    called="thôi suy tôn",
):
    """The council's decision on a dispute ended a nomination, as part of the same command."""

    follows = (AwardNominated,)
    identity = ("level",)
    sets = ()
    rests_on = (*steps(*follows),)

    level: NominatedLevel
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        award = self.said.award(self.level)
        return f"Hội đồng quyết định thôi suy tôn {award}, theo {self.document.printed}"


class AwardProposed(
    EventOnAwards, topic="award.proposed.v1", about="award.propose", called="đề nghị khen thưởng"
):
    """The council or the district proposed the unit for an award.

    `nominated` is the level that the cluster had nominated. `submitted_by` is the council's
    secretariat (the standing body), if it made the council's proposal in its own name.
    """

    identity = ("level", "proposed_by")
    sets = (Sets("proposal", of="level proposed_by", by_paper=False),)
    rests_on = (*steps("award.proposal-returned"),)
    as_known = ("verdict", "contradicts", "wording")

    level: AwardLevel
    proposed_by: ProposedBy
    nominated: Annotated[Level | None, Called("Cụm, khối suy tôn")] = None
    document: Document
    verdict: VerdictThen
    contradicts: AgainstRules
    reason: StatedText = None
    submitted_by: Annotated[Code | None, Called("Cơ quan trình")] = None

    @property
    def against_rules(self) -> bool:
        """Return whether the proposal contradicted the eligibility verdict (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        nomination = (
            f"cụm, khối suy tôn {self.said.award(self.nominated)}"
            if self.nominated
            else "chưa suy tôn"
        )
        proposer = self.submitted_by or self.said.body(self.proposed_by)
        return (
            f"{proposer} đề nghị {self.said.award(self.level)} ({nomination}), "
            f"theo {self.document.printed}{_verdict_suffix(self)}"
        )


class AwardDecided(
    EventOnAwards, topic="award.decided.v1", about="award.decide", called="quyết định khen thưởng"
):
    """The authority granted, refused or postponed an award; `proposed` is the level proposed."""

    identity = ("level",)
    sets = (Sets("decision", of="level", to="outcome"),)
    rests_on = ()
    nature = "DECISION"
    as_known = ("verdict", "contradicts", "wording")

    outcome: AwardOutcome
    level: AwardLevel
    authority: DecidedBy
    proposed: Annotated[Level | None, Called("Mức đề nghị")] = None
    document: Document
    verdict: VerdictThen
    contradicts: AgainstRules
    reason: StatedText = None

    @property
    def against_rules(self) -> bool:
        """Return whether the decision contradicted the eligibility verdict (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        verb = {"GRANTED": "tặng", "REFUSED": "không tặng", "DEFERRED": "chưa xét tặng"}
        authority = self.said.body(self.authority)
        return (
            f"{authority} quyết định {verb[self.outcome]} {self.said.award(self.level)}, "
            f"theo {self.document.printed}{_verdict_suffix(self)}"
        )


class AwardReviewFlagged(
    EventOnAwards,
    topic="award.review-flagged.v1",
    about="award.decide",
    called="cần xem lại khen thưởng đã tặng",
):
    """A later event changed the basis of a granted award, which stays granted until cancelled.

    `decided` is the journal position of the grant, and `because_of` that of the later event.
    `before` is the eligibility verdict that the grant relied on, and `after` the new verdict.
    """

    identity = ("level", "because_of")
    sets = (Sets("review", of="level", by_paper=False),)
    rests_on = ()
    nature = "DERIVED"

    level: AwardLevel
    decided: DecidedAt
    because_of: BecauseOf
    cause: MovedWhat
    before: Annotated[Verdict, Called("Từ")]
    after: Annotated[Verdict, Called("Thành")]
    contradicts: AgainstRules

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        if not self.after.differs(self.before):
            award = self.said.award(self.level)
            return f"Xem lại {award} vì {self.why()}. Kết quả xét nay đúng như khi tặng"
        return (
            f"Đánh dấu xem xét lại {self.said.award(self.level)} (tặng tại sự "
            f"kiện số {self.decided}) vì "
            f"{self.why()}. Quyết định khen thưởng vẫn có hiệu lực"
        )

    def why(self) -> str:
        """Explain in Vietnamese what changed, quoting the eligibility verdicts before and after.

        The new verdict is worded conditionally, because eligibility does not secure an award slot.
        """
        now = self.after.words(self.said, "nếu có suất thì xét")
        return (
            f"{CAUSES[self.cause]} tại sự kiện số {self.because_of}: khi quyết định "
            f"{self.before.words(self.said)}; nay {now}"
        )


class AwardReviewClosed(
    EventOnAwards,
    topic="award.review-closed.v1",
    about="award.decide",
    called="đã xem xét lại, giữ nguyên khen thưởng",
):
    """An award was reviewed and upheld.

    The review followed a flag (`AwardReviewFlagged`), the loss of an award slot, or an amendment
    after the complaint `complaint`. If the award is not granted yet, `step` says whether its
    nomination or its proposal was upheld.
    """

    follows = (AwardDecided,)
    identity = ("level", "complaint")
    sets = (Sets("review", of="level", by_paper=False),)
    rests_on = (*steps(AwardDecided, AwardReviewFlagged),)

    level: AwardLevel
    complaint: AmendedAfter | None = None
    step: Annotated[OpenStep | None, Called("Việc được giữ nguyên")] = None
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        paper = as_per(self.document)
        after = f" sau khiếu nại số {self.complaint}" if self.complaint else ""
        step = f"việc {STEPS[self.step]} " if self.step else ""
        return f"Đã xem xét lại{after} và giữ nguyên {step}{self.said.award(self.level)}{paper}"


class AwardCancelled(
    EventOnAwards,
    topic="award.cancelled.v1",
    about="award.standards",
    called="hủy bỏ quyết định khen thưởng",
):
    """The authority that granted the award cancelled it, for a reason listed in the law (Đ.93)."""

    follows = (AwardDecided,)
    identity = ("level",)
    sets = (Sets("decision", of="level"),)
    rests_on = (*steps(*follows),)

    level: AwardLevel
    decided: DecidedAt
    ground: CancelledFor
    authority: DecidedBy
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        authority = self.said.body(self.authority)
        return (
            f"{authority} hủy quyết định tặng {self.said.award(self.level)} (sự "
            f"kiện số {self.decided}) do "
            f"{GROUNDS[self.ground]}, theo {self.document.printed}"
        )
