"""Events of a unit's award (khen thưởng), and the verdict that they rely on.

The order in which they can happen and the decisions are in `ledger.aggregates.award`.
"""

from typing import Annotated

from ledger.aggregates.award.terms import (
    AUTHORITIES,
    CAUSES,
    GROUNDS,
    AgainstRules,
    AwardOutcome,
    CancelledFor,
    DecidedBy,
    Level,
    MovedWhat,
    NominatedLevel,
    ProposedBy,
)
from ledger.events import Event, StatedText
from ledger.fields import Called
from ledger.rulebook.eligibility import HEADLINES, Headline
from ledger.rulebook.regulation import AWARDS, AwardLevel
from ledger.terms import BecauseOf, Conflicted, DecidedAt, Document, Layer, MeetingNamed
from ledger.values import Points, Position, Text, Value, viet

LADDER: tuple[Level, ...] = ("GOV_FLAG", "CITY_FLAG", "CITY_MERIT", "LOCAL_MERIT")
"""The levels from the highest down (domain §5.3)."""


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

    def words(self) -> str:
        """Return the verdict in plain Vietnamese."""
        award = f", được xét {AWARDS[self.award]}" if self.award else ""
        said = HEADLINES[self.headline]
        if self.headline == "ELIGIBLE" and self.award and above(self.requested, self.award):
            said = f"chưa đủ điều kiện xét {AWARDS[self.requested]}"
            award = f", chỉ được xét {AWARDS[self.award]}"
        return f"{viet(self.points)} điểm, {said}{award}"


def above(level: Level, most: Level | None) -> bool:
    """Tell whether a level is higher than the highest one that a unit can get; None: not known."""
    return most is not None and LADDER.index(most) > LADDER.index(level)


def only_lowered(level: Level, verdict: Verdict) -> bool:
    """Tell whether a unit deserves the level and a shortcoming lowers its award (B.III.1.2-3).

    «Hạ một mức khen thưởng» lowers the award; it does not forbid the nomination.
    """
    return verdict.headline == "DOWNGRADED" and not above(level, verdict.merit)


def _against(act: "AwardNominated | AwardProposed | AwardDecided") -> str:
    verdict = act.verdict
    against = ", TRÁI với kết quả xét theo quy định" if act.against_rules else ""
    if verdict.headline == "PENDING" and not above(act.level, verdict.merit):
        against = ", còn thiếu thông tin nên chưa kết luận được"
    return f" (xét theo quy định: {verdict.words()}{against})"


VerdictThen = Annotated[Verdict, Called("Kết quả xét điều kiện")]


class AwardNominated(
    Event, topic="award.nominated.v1", about="meeting.yearend", called="cụm, khối suy tôn"
):
    """The cluster nominated the unit (suy tôn) at a meeting."""

    level: NominatedLevel
    meeting: MeetingNamed
    verdict: VerdictThen
    contradicts: AgainstRules
    document: Document | None = None
    conflict: Conflicted = None

    @property
    def against_rules(self) -> bool:
        """Tell whether the nomination broke the rules.

        Older events also have `contradicts` for nominations that were only lowered.
        """
        return self.contradicts and not only_lowered(self.level, self.verdict)

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        own = " (đơn vị cụm trưởng, khối trưởng tự suy tôn)" if self.conflict else ""
        return (
            f"Cụm, khối suy tôn {AWARDS[self.level]} tại cuộc họp {self.meeting.rpartition('/')[2]}"
            f"{_against(self)}{own}"
        )


class AwardProposed(
    Event, topic="award.proposed.v1", about="award.propose", called="đề nghị khen thưởng"
):
    """The council or the district proposed the unit; `nominated` is the cluster's nomination."""

    level: AwardLevel
    proposed_by: ProposedBy
    nominated: Annotated[Level | None, Called("Cụm, khối suy tôn")] = None
    document: Document
    verdict: VerdictThen
    contradicts: AgainstRules
    reason: StatedText = None

    @property
    def against_rules(self) -> bool:
        """Tell whether the proposal broke the rules (R-26)."""
        return self.contradicts

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        asked = f"cụm, khối suy tôn {AWARDS[self.nominated]}" if self.nominated else "chưa suy tôn"
        return (
            f"{AUTHORITIES[self.proposed_by]} đề nghị {AWARDS[self.level]} ({asked}), "
            f"theo {self.document.printed}{_against(self)}"
        )


class AwardDecided(
    Event, topic="award.decided.v1", about="award.decide", called="quyết định khen thưởng"
):
    """The authority granted, refused or postponed an award; `proposed` is the level proposed."""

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
        who = AUTHORITIES.get(self.authority, self.authority)
        return (
            f"{who} quyết định {verb[self.outcome]} {AWARDS[self.level]}, "
            f"theo {self.document.printed}{_against(self)}"
        )


class AwardReviewFlagged(
    Event,
    topic="award.review-flagged.v1",
    about="award.decide",
    called="cần xem lại khen thưởng đã tặng",
):
    """A later event changed the basis of a granted award, which stays granted until cancelled.

    `decided` is the position of the grant, `because_of` of the later event; `before` is the
    verdict the grant relied on, `after` the verdict now.
    """

    level: AwardLevel
    decided: DecidedAt
    because_of: BecauseOf
    cause: MovedWhat
    before: Annotated[Verdict, Called("Từ")]
    after: Annotated[Verdict, Called("Thành")]
    contradicts: AgainstRules

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        return (
            f"Đánh dấu xem xét lại {AWARDS[self.level]} (tặng tại sự kiện số {self.decided}) vì "
            f"{self.why()}. Quyết định khen thưởng vẫn có hiệu lực"
        )

    def why(self) -> str:
        """Return what changed, with the verdict then and now."""
        return (
            f"{CAUSES[self.cause]} tại sự kiện số {self.because_of}: khi quyết định "
            f"{self.before.words()}; nay {self.after.words()}"
        )


class AwardCancelled(
    Event,
    topic="award.cancelled.v1",
    about="award.standards",
    called="hủy bỏ quyết định khen thưởng",
):
    """The authority that granted the award cancelled it, on a ground of the law (Đ.93)."""

    follows = (AwardDecided,)
    identity = ("level",)

    level: AwardLevel
    decided: DecidedAt
    ground: CancelledFor
    authority: DecidedBy
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Return what happened in plain Vietnamese."""
        who = AUTHORITIES.get(self.authority, self.authority)
        return (
            f"{who} hủy quyết định tặng {AWARDS[self.level]} (sự kiện số {self.decided}) do "
            f"{GROUNDS[self.ground]}, theo {self.document.printed}"
        )
