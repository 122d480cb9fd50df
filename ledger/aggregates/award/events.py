"""Events of a unit's award (khen thưởng), and the eligibility verdict that they store.

A cluster nominates a unit, the council or the district proposes it, and an authority decides.
Points can change afterwards, so each of these events stores what the rules concluded at the time.
The commands, and the order in which the events can happen, are in `award.py`.

A `level` is an award's code. `words` describes an event to users, in Vietnamese, with the award and
organisation names that it stores (`display_names`). `Called` is a field's Vietnamese label.

Class variables describe each event to generic code, such as that for corrections:

- `identity`: the fields that name its subject.
- `sets`: the values that a later event can overwrite; `of` says whose, and `to` the new value.
- `follows`: the events that must come first.
- `rests_on`: the events that it depends on. Voiding one of its `steps`, or its meeting, voids it
  too; voiding an event that it only `mentions` does not.
- `as_known`: the fields that record what was known at the time.
- `settles`: changing its basis later counts as overriding it.
- `nature`: a DECISION is untouched when other events are corrected; DERIVED ones are automatic.
"""

from typing import Annotated, Literal

from ledger.aggregates.award.terms import (
    CAUSES,
    GROUNDS,
    STEPS,
    AgainstRules,
    AmendingComplaint,
    AwardOutcome,
    CancelledFor,
    CauseOfReview,
    DecidedBy,
    Level,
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
from ledger.kernel.values import (
    Code,
    Points,
    Position,
    Text,
    Value,
    citation_suffix,
    meeting_suffix,
    viet,
)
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
        """Describe the verdict: «<total> points, <headline>, may be considered for <award>».

        `wording` supplies the names of the awards. `may` is the phrase that introduces the award.
        """
        # The built-in headlines say «downgraded one level»; other regulations may drop several.
        headlines = HEADLINES if wording is SHIPPED_WORDING else ANY_HEADLINES
        headline = headlines[self.headline]
        award_phrase = ""
        if self.award:
            award_name = wording.award(self.award)
            award_phrase = f", {may} {award_name}"
            if self.headline == "ELIGIBLE" and wording.outranks(self.requested, self.award):
                # A plain «eligible» would mislead: «not eligible for <requested>, only <award>».
                headline = f"chưa đủ điều kiện xét {wording.award(self.requested)}"
                award_phrase = f", chỉ được xét {award_name}"
        return f"{viet(self.points)} điểm, {headline}{award_phrase}"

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


def is_merely_downgraded(
    level: Level, verdict: Verdict, wording: Wording = SHIPPED_WORDING
) -> bool:
    """Return whether a unit merits the award `level` but was downgraded for a shortcoming.

    Such a unit may still be nominated: «Hạ một mức khen thưởng» (B.III.1.2-3) only lowers the
    award.
    """
    return verdict.headline == "DOWNGRADED" and not wording.outranks(level, verdict.merit)


def _verdict_suffix(event: AwardNominated | AwardProposed | AwardDecided) -> str:
    """Return the end of an event's description: «(by the rules: <verdict>, <any warning>)»."""
    verdict, names = event.verdict, event.display_names
    if verdict.headline == "PENDING" and not names.outranks(event.level, verdict.merit):
        # The known data leaves the award possible: «information is missing, so no conclusion yet».
        warning = ", còn thiếu thông tin nên chưa kết luận được"
    elif event.against_rules:
        warning = ", TRÁI với kết quả xét theo quy định"  # «CONTRARY to the result by the rules»
    else:
        warning = ""
    return f" (xét theo quy định: {verdict.words(names)}{warning})"


VerdictAtTheTime = Annotated[Verdict, Called("Kết quả xét điều kiện")]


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
    # `same=()`: no fields have to match, so this is the previous nomination for any award.
    rests_on = (AT_ITS_MEETING, mentions("award.nominated", same=()))
    as_known = ("verdict", "contradicts", "wording", "by_meeting", "after_meeting")

    level: NominatedLevel
    meeting: MeetingNamed | None = None
    verdict: VerdictAtTheTime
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
        return self.contradicts and not is_merely_downgraded(
            self.level, self.verdict, self.display_names
        )

    def words(self) -> str:
        """Describe the event: «The cluster nominated <award> at <meeting>», and the verdict."""
        # «(the cluster's head nominated its own unit)»
        conflict_note = " (đơn vị cụm trưởng, khối trưởng tự suy tôn)" if self.conflict else ""
        at_meeting = meeting_suffix(None if self.after_meeting else self.meeting)
        return (
            f"Cụm, khối suy tôn {self.display_names.award(self.level)}{at_meeting}"
            f"{_verdict_suffix(self)}{conflict_note}"
        )

    def governing_clause(self) -> str | None:
        """Return the clause that covers the year-end meeting, or nominating if none was held."""
        return super().governing_clause() if self.meeting else clause_about("award.nominate")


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
        """Describe the event: «The council decided to end the nomination for <award>»."""
        award = self.display_names.award(self.level)
        return f"Hội đồng quyết định thôi suy tôn {award}, theo {self.document.printed}"


class AwardProposed(
    EventOnAwards, topic="award.proposed.v1", about="award.propose", called="đề nghị khen thưởng"
):
    """The council or the district proposed the unit for an award.

    `nominated` is the level that the cluster had nominated. `submitted_by` is the council's
    secretariat (the standing body), if it made the council's proposal in its own name.
    """

    identity = ("level", "proposed_by")
    sets = (Sets("proposal", of="level proposed_by", is_dated_by_document=False),)
    rests_on = (*steps("award.proposal-returned"),)
    as_known = ("verdict", "contradicts", "wording")

    level: AwardLevel
    proposed_by: ProposedBy
    nominated: Annotated[Level | None, Called("Cụm, khối suy tôn")] = None
    document: Document
    verdict: VerdictAtTheTime
    contradicts: AgainstRules
    reason: StatedText = None
    submitted_by: Annotated[Code | None, Called("Cơ quan trình")] = None

    @property
    def against_rules(self) -> bool:
        """Return whether the proposal contradicted the eligibility verdict (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Describe the event: «<proposer> proposed <award> (<nomination, or none yet>)»."""
        nomination = (
            f"cụm, khối suy tôn {self.display_names.award(self.nominated)}"
            if self.nominated
            else "chưa suy tôn"
        )
        proposer = self.submitted_by or self.display_names.body(self.proposed_by)
        return (
            f"{proposer} đề nghị {self.display_names.award(self.level)} ({nomination}), "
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
    verdict: VerdictAtTheTime
    contradicts: AgainstRules
    reason: StatedText = None

    @property
    def against_rules(self) -> bool:
        """Return whether the decision contradicted the eligibility verdict (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Describe the event: «<authority> decided to grant, refuse or postpone <award>»."""
        verb = {"GRANTED": "tặng", "REFUSED": "không tặng", "DEFERRED": "chưa xét tặng"}
        authority = self.display_names.body(self.authority)
        return (
            f"{authority} quyết định {verb[self.outcome]} {self.display_names.award(self.level)}, "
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
    sets = (Sets("review", of="level", is_dated_by_document=False),)
    rests_on = ()
    nature = "DERIVED"

    level: AwardLevel
    decided: DecidedAt
    because_of: BecauseOf
    cause: CauseOfReview
    before: Annotated[Verdict, Called("Từ")]
    after: Annotated[Verdict, Called("Thành")]
    contradicts: AgainstRules

    def words(self) -> str:
        """Describe the event, as a return to the grant's verdict or as a departure from it."""
        award = self.display_names.award(self.level)
        is_as_granted = not self.after.differs(self.before)
        if is_as_granted:  # «Review <award> because …. The result is now as it was at the grant»
            return f"Xem lại {award} vì {self.describe_change()}. Kết quả xét nay đúng như khi tặng"
        # «Flagged <award> (granted in event <n>) because …. The decision remains in force»
        return (
            f"Đánh dấu xem xét lại {award} (tặng tại sự kiện số {self.decided}) vì "
            f"{self.describe_change()}. Quyết định khen thưởng vẫn có hiệu lực"
        )

    def describe_change(self) -> str:
        """Explain what changed: «<cause> in event <n>: at the decision <verdict>; now <verdict>».

        The new verdict says «if there is a slot», because eligibility does not secure one.
        """
        now = self.after.words(self.display_names, may="nếu có suất thì xét")
        return (
            f"{CAUSES[self.cause]} tại sự kiện số {self.because_of}: khi quyết định "
            f"{self.before.words(self.display_names)}; nay {now}"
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
    sets = (Sets("review", of="level", is_dated_by_document=False),)
    rests_on = (*steps(AwardDecided, AwardReviewFlagged),)

    level: AwardLevel
    complaint: AmendingComplaint | None = None
    step: Annotated[OpenStep | None, Called("Việc được giữ nguyên")] = None
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event: «Reviewed [after complaint <n>] and upheld [<step> for] <award>»."""
        citation = citation_suffix(self.document)
        after_complaint = f" sau khiếu nại số {self.complaint}" if self.complaint else ""
        upheld_step = f"việc {STEPS[self.step]} " if self.step else ""
        return (
            f"Đã xem xét lại{after_complaint} và giữ nguyên {upheld_step}"
            f"{self.display_names.award(self.level)}{citation}"
        )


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
        """Describe the event: «<authority> cancelled the grant of <award> because of <ground>»."""
        authority = self.display_names.body(self.authority)
        return (
            f"{authority} hủy quyết định tặng {self.display_names.award(self.level)} (sự "
            f"kiện số {self.decided}) do "
            f"{GROUNDS[self.ground]}, theo {self.document.printed}"
        )
