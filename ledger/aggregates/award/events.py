"""Events of a unit's award (khen thưởng), and the verdict that they rely on.

The order in which they can happen and the decisions are in `ledger.aggregates.award`.
"""

from typing import Annotated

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
from ledger.kernel.values import Code, Points, Position, Text, Value, viet
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES, Headline
from ledger.rulebook.regulation import AWARDS, AwardLevel, NominatedLevel

LADDER: tuple[Level, ...] = tuple(AWARDS)
"""The awards of the shipped regulations, the highest first."""


class Verdict(Value):
    """The verdict of the rules on the unit at the time of the act, for the requested level.

    `award` is what the unit could get, `merit` what it could get before any lowering. `points` is
    the total of `layer`, `positions` are the events relied on, and `regulation` has the rules
    applied.
    """

    headline: Annotated[Headline, Called("Kết luận")]
    requested: Annotated[Level, Called("Đề nghị xét")]
    award: Annotated[Level | None, Called("Được xét")] = None
    merit: Annotated[Level | None, Called("Mức khi chưa hạ")] = None
    points: Annotated[Points | None, Called("Điểm")] = None
    layer: Annotated[Layer | None, Called("Bước chấm")] = None
    positions: Annotated[tuple[Position, ...], Called("Sự kiện")] = ()
    regulation: Annotated[Text | None, Called("Quy định")] = None

    def words(self, said: Wording = SHIPPED_WORDING, may: str = "được xét") -> str:
        """Return the verdict in plain Vietnamese; `may` stands before the award."""
        award = f", {may} {said.award(self.award)}" if self.award else ""
        headline = (HEADLINES if said is SHIPPED_WORDING else ANY_HEADLINES)[self.headline]
        if self.headline == "ELIGIBLE" and self.award and said.above(self.requested, self.award):
            headline = f"chưa đủ điều kiện xét {said.award(self.requested)}"
            award = f", chỉ được xét {said.award(self.award)}"
        return f"{viet(self.points)} điểm, {headline}{award}"

    def differs(self, other: "Verdict") -> bool:
        """Tell whether another verdict has another conclusion, award or total."""
        return self.conclusion != other.conclusion or self.points != other.points

    @property
    def conclusion(self) -> tuple[Headline, Level | None]:
        """Return what it says apart from the points."""
        return self.headline, self.award

    @property
    def awards(self) -> tuple[Level | None, ...]:
        """Return the awards that it names."""
        return self.requested, self.award, self.merit


def above(level: Level, most: Level | None) -> bool:
    """Tell whether a shipped award is higher than the best that a unit can get; None: not known."""
    return SHIPPED_WORDING.above(level, most)


def only_lowered(level: Level, verdict: Verdict, said: Wording = SHIPPED_WORDING) -> bool:
    """Tell whether a unit deserves the level and a shortcoming lowers its award (B.III.1.2-3).

    «Hạ một mức khen thưởng» lowers the award; it does not forbid the nomination.
    """
    return verdict.headline == "DOWNGRADED" and not said.above(level, verdict.merit)


def _against(act: "AwardNominated | AwardProposed | AwardDecided") -> str:
    verdict = act.verdict
    against = ", TRÁI với kết quả xét theo quy định" if act.against_rules else ""
    if verdict.headline == "PENDING" and not act.said.above(act.level, verdict.merit):
        against = ", còn thiếu thông tin nên chưa kết luận được"
    return f" (xét theo quy định: {verdict.words(act.said)}{against})"


VerdictThen = Annotated[Verdict, Called("Kết quả xét điều kiện")]


class AwardNominated(
    EventOnAwards, topic="award.nominated.v1", about="meeting.yearend", called="cụm, khối suy tôn"
):
    """The cluster nominated the unit (suy tôn), at a meeting if its regulation has one.

    `beside`: for a title that is held beside an award, so that no earlier nomination is replaced.
    """

    settles = True
    identity = ("level",)
    sets = (Sets("nomination", of="own_title", to="level"),)
    rests_on = (AT_ITS_MEETING, mentions("award.nominated", same=()))
    as_known = ("verdict", "contradicts", "wording", "by_meeting")

    level: NominatedLevel
    meeting: MeetingNamed | None = None
    verdict: VerdictThen
    contradicts: AgainstRules
    document: Document | None = None
    conflict: Conflicted = None
    beside: Annotated[bool | None, Called("Danh hiệu xét riêng")] = None
    by_meeting: FromMinutes = None

    @property
    def own_title(self) -> Level | None:
        """Return the title, if it is one; nominations for all other awards replace each other."""
        return self.level if self.beside else None

    @property
    def against_rules(self) -> bool:
        """Tell whether the nomination broke the rules.

        Older events also have `contradicts` for nominations that were only lowered.
        """
        return self.contradicts and not only_lowered(self.level, self.verdict, self.said)

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        own = " (đơn vị cụm trưởng, khối trưởng tự suy tôn)" if self.conflict else ""
        at = f" tại cuộc họp {self.meeting.rpartition('/')[2]}" if self.meeting else ""
        return f"Cụm, khối suy tôn {self.said.award(self.level)}{at}{_against(self)}{own}"

    def happens_under(self) -> str | None:
        """Return the clause: without a conference, that of nominating."""
        return super().happens_under() if self.meeting else clause_about("award.nominate")


class NominationEnded(
    EventOnAwards,
    topic="award.nomination-ended.v1",
    about="dispute.council",
    called="thôi suy tôn",
):
    """The council's decision on a disagreement ended a nomination; it is a part of that act."""

    follows = (AwardNominated,)
    identity = ("level",)
    sets = ()
    rests_on = (*steps(*follows),)

    level: NominatedLevel
    document: Document

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        award = self.said.award(self.level)
        return f"Hội đồng quyết định thôi suy tôn {award}, theo {self.document.printed}"


class AwardProposed(
    EventOnAwards, topic="award.proposed.v1", about="award.propose", called="đề nghị khen thưởng"
):
    """The council or the district proposed the unit; `nominated` is the cluster's nomination.

    `submitted_by` is the standing body, if it took the council's step in its own name.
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
        """Tell whether the proposal broke the rules (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        asked = (
            f"cụm, khối suy tôn {self.said.award(self.nominated)}"
            if self.nominated
            else "chưa suy tôn"
        )
        who = self.submitted_by or self.said.body(self.proposed_by)
        return (
            f"{who} đề nghị {self.said.award(self.level)} ({asked}), "
            f"theo {self.document.printed}{_against(self)}"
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
        """Tell whether the decision broke the rules (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        verb = {"GRANTED": "tặng", "REFUSED": "không tặng", "DEFERRED": "chưa xét tặng"}
        who = self.said.body(self.authority)
        return (
            f"{who} quyết định {verb[self.outcome]} {self.said.award(self.level)}, "
            f"theo {self.document.printed}{_against(self)}"
        )


class AwardReviewFlagged(
    EventOnAwards,
    topic="award.review-flagged.v1",
    about="award.decide",
    called="cần xem lại khen thưởng đã tặng",
):
    """A later event changed the basis of a granted award, which stays granted until cancelled.

    `decided` is the position of the grant, `because_of` of the later event; `before` is the
    verdict the grant relied on, `after` the verdict now.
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
        """Return what happened in plain Vietnamese."""
        if not self.after.differs(self.before):
            award = self.said.award(self.level)
            return f"Xem lại {award} vì {self.why()}. Kết quả xét nay đúng như khi tặng"
        return (
            f"Đánh dấu xem xét lại {self.said.award(self.level)} (tặng tại sự "
            f"kiện số {self.decided}) vì "
            f"{self.why()}. Quyết định khen thưởng vẫn có hiệu lực"
        )

    def why(self) -> str:
        """Return what changed, with the verdict then and now; a verdict does not give a place."""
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
    """The award stays: its flags or lost place were looked into, or a `complaint`'s amendment.

    `step` is what stays of an award that is not granted yet.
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
        """Return what happened in plain Vietnamese."""
        paper = f", theo {self.document.printed}" if self.document else ""
        after = f" sau khiếu nại số {self.complaint}" if self.complaint else ""
        step = f"việc {STEPS[self.step]} " if self.step else ""
        return f"Đã xem xét lại{after} và giữ nguyên {step}{self.said.award(self.level)}{paper}"


class AwardCancelled(
    EventOnAwards,
    topic="award.cancelled.v1",
    about="award.standards",
    called="hủy bỏ quyết định khen thưởng",
):
    """The authority that granted the award cancelled it, on a ground of the law (Đ.93)."""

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
        """Return what happened in plain Vietnamese."""
        who = self.said.body(self.authority)
        return (
            f"{who} hủy quyết định tặng {self.said.award(self.level)} (sự "
            f"kiện số {self.decided}) do "
            f"{GROUNDS[self.ground]}, theo {self.document.printed}"
        )
