"""Events of a dispute (ý kiến khác nhau), and the value objects inside them.

A unit contests a result in its cluster; if the cluster cannot agree, the council decides. Each
reopening starts a new round. See `dispute.py` for the order of events and for the commands. Every
event repeats what is disputed (the `DisputeMatter`), so that it can be read alone and appears in
the history of each unit involved.

`about` is the regulation's subject that covers an event; `called` and `Called` give Vietnamese
labels. Class variables tell generic code, such as corrections, how to treat an event:

* `identity`: the fields that tell such events in one stream apart. `begins`: it opens the stream.
* `follows`: the event types that must come first.
* `sets`: values that a later event can overwrite: a party's "offer" of points, the "hearing"
  (whether the dispute is before the council) and its "ending". `of` names the field that says whose
  value it is, and `to` the fields that hold it.
* `rests_on`: earlier events that it depends on. Voiding one that is named by `needs` or `steps`
  voids this event too; with `cites` it is only reported.
* `nature`: a DECISION is neither voided nor changed when another event is corrected.
* `settles`: changing the event's basis later counts as an override.
* `as_known`: fields that record what was known at the time, and so survive any correction.
* `asked_as`: pairs of a field and the command's parameter for it, where their names differ.
"""

from typing import Annotated, Literal

from pydantic import Field

from ledger.aggregates.dispute.terms import (
    KINDS,
    OUTCOMES,
    UNREFERRED,
    ChosenLevel,
    ChosenUnit,
    ClaimedPoints,
    Clarification,
    CouncilOutcome,
    CurrentPoints,
    DisputedAt,
    DisputeKind,
    Dissent,
    Escalator,
    InsteadUnit,
    InterestedUnits,
    InWriting,
    LedSeason,
    ProposedPoints,
    ReportBy,
    SettledPoints,
    Settlement,
    Statement,
)
from ledger.kernel.dependence import AT_ITS_MEETING, cites, needs, steps
from ledger.kernel.events import ERASABLE, Event, StatedText
from ledger.kernel.fields import BLANK_IS_NULL, STATED, Called, CodeOf, Link
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    Addressees,
    Conflicted,
    CriterionCode,
    DecidedAt,
    Document,
    Documents,
    Itemises,
    MeetingNamed,
    NotifiedOf,
    PointsAfter,
    PointsBefore,
    UnitCode,
)
from ledger.kernel.values import Code, Value, citation_suffix, meeting_suffix, viet, viet_day
from ledger.rulebook.ballots import describe_vote_counts
from ledger.rulebook.leadership import VIET_LEADS, LeadingRole
from ledger.rulebook.regulation import NominatedLevel


class DisputeMatter(Value):
    """What a dispute is about, and who raised it. `KINDS` lists the fields that each kind needs.

    In a dispute on a nomination or on next year's leaders, `unit` is the unit that was chosen, and
    `instead` is the proposed alternative.
    """

    raised_by: Annotated[UnitCode, Called("Đơn vị nêu ý kiến")]
    kind: DisputeKind
    unit: UnitCode | None = None
    criterion: CriterionCode | None = None
    level: NominatedLevel | None = None
    instead: InsteadUnit | None = None
    role: LeadingRole | None = None
    for_season: LedSeason | None = None

    @property
    def parties(self) -> tuple[str, ...]:
        """Return the codes of the unit that raised the dispute and the units it is about."""
        return tuple(dict.fromkeys(filter(None, (self.raised_by, self.unit, self.instead))))

    @property
    def subject(self) -> str:
        """Return a short Vietnamese label for what is disputed, without naming the units."""
        if self.role:  # "<head or deputy> for the year …"
            return f"{VIET_LEADS[self.role]} năm {self.for_season}"
        kind_name = KINDS[self.kind].name
        if self.kind == "SCORE":  # "points of criterion …"
            return f"{kind_name} tiêu chí {self.criterion}"
        if self.kind == "CRITERION":  # This kind's name already ends in the word "criterion".
            return f"{kind_name} {self.criterion}"
        return kind_name

    def words(self) -> str:
        """Describe the dispute in Vietnamese: who raised it, and about what."""
        return f"ý kiến khác nhau của {self.raised_by} về {self.subject}{self._units_suffix()}"

    def _units_suffix(self) -> str:
        """Return the words after `subject` that name the units which the dispute is about."""
        if self.kind == "RANKING":  # "of <unit>", or "in the cluster"
            return f" của {self.unit}" if self.unit else " trong cụm, khối"
        if self.instead and self.unit:  # "(proposes … in place of …)"
            return f" (đề nghị {self.instead} thay {self.unit})"
        if self.instead:
            return f" (đề nghị {self.instead})"
        if self.level:  # "nominating <unit>"
            return f" {self.unit}"
        # A criterion's meaning belongs to no single unit.
        return f" của {self.unit}" if self.unit and self.kind != "CRITERION" else ""


class Effect(Value):
    """A unit's points on a criterion, a group or the total, before and after the decision."""

    unit: UnitCode
    criterion: CriterionCode
    before: PointsBefore | None = None
    after: PointsAfter
    itemises: Itemises = None


def _describe_effect(effect: Effect) -> str:
    """Describe in Vietnamese a change of points: "<unit> criterion … from … to … points".

    An effect that `itemises` was already counted in the points given to its group as a whole.
    """
    already_counted = " (đã tính trong điểm chưa chia theo tiêu chí)" if effect.itemises else ""
    return (
        f"{effect.unit} tiêu chí {effect.criterion} "
        f"từ {viet(effect.before)} thành {viet(effect.after)} điểm{already_counted}"
    )


class Ballot(Value):
    """The counts of a council vote over all members; `in_writing` votes came from absentees.

    A count is None if the source document does not give it.
    """

    members: Annotated[int, Called("Thành viên", "Tổng số thành viên Hội đồng.", 15), Field(ge=1)]
    votes_for: Annotated[int, Called("Đồng ý", "Số thành viên đồng ý.", 12), Field(ge=0)]
    votes_against: Annotated[
        int | None,
        Called("Không đồng ý", "Số thành viên không đồng ý.", 2),
        Field(ge=0),
        BLANK_IS_NULL,
    ] = None
    abstained: Annotated[
        int | None,
        Called("Không có ý kiến", "Số thành viên không có ý kiến.", 1),
        Field(ge=0),
        BLANK_IS_NULL,
    ] = None
    in_writing: Annotated[InWriting | None, BLANK_IS_NULL] = None

    @property
    def votes(self) -> int:
        """Return the number of known votes, including abstentions; an unknown count adds 0."""
        return self.votes_for + (self.votes_against or 0) + (self.abstained or 0)

    @property
    def max_possible_votes(self) -> int:
        """Return the number of votes cast, or of all members if only votes in favour are known."""
        only_favour_is_known = self.votes_against is None and self.abstained is None
        return self.members if only_favour_is_known else self.votes

    @property
    def has_passed(self) -> bool:
        """Return whether the motion passed: over half of all members, present or not, voted yes."""
        return 2 * self.votes_for > self.members

    def words(self) -> str:
        """Describe the vote counts in plain Vietnamese."""
        return describe_vote_counts(
            {
                "{} đồng ý": self.votes_for,
                "{} không đồng ý": self.votes_against,
                "{} không có ý kiến": self.abstained,
                "trên {} thành viên": self.members,
            }
        )


CouncilBallot = Annotated[Ballot, Called("Biểu quyết", "Số phiếu của tất cả thành viên Hội đồng.")]


class DisputeEvent(Event):
    """The base class of dispute events, each of which repeats the disputed matter."""

    matter: Annotated[DisputeMatter, Called("Vấn đề")]

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the units that are parties to the dispute."""
        return self.matter.parties


def _conflict_note(conflict: Conflicted) -> str:
    """Return a Vietnamese suffix that notes a conflict of interest, or "" if there is none."""
    return " (có đơn vị trong cuộc tham gia)" if conflict else ""


class DisagreementRaised(
    DisputeEvent,
    topic="dispute.disagreement-raised.v1",
    about="dispute.council",
    called="nêu ý kiến khác nhau",
):
    """A member unit raised a dispute (A.I.3), with the current and the claimed points, if any.

    `disputed` is the position of the contested event. `meeting` is the meeting that failed to
    agree.
    """

    identity = ()
    sets = ()
    rests_on = (
        cites(
            "meeting.held",
            within="meeting",
            why="chưa thống nhất được tại cuộc họp ghi ở sự kiện số {}",
        ),
    )
    as_known = ("disputed",)
    begins = True

    figure: CurrentPoints | None = None
    claimed: ClaimedPoints | None = None
    disputed: DisputedAt | None = None
    meeting: MeetingNamed | None = None
    documents: Documents = ()
    reason: StatedText = None

    def words(self) -> str:
        """Describe in Vietnamese the dispute, the contested event, and both sides' points."""
        current_points = f": hiện {viet(self.figure)} điểm" if self.figure is not None else ""
        claim = f", đề nghị {viet(self.claimed)} điểm" if self.claimed is not None else ""
        contested_event = f" (sự kiện số {self.disputed})" if self.disputed else ""
        return f"Nêu {self.matter.words()}{contested_event}{current_points}{claim}"


RESTS_ON_ROUND = needs(
    DisagreementRaised,
    "dispute.disagreement-reopened",
    why="về ý kiến khác nhau nêu, mở lại tại sự kiện số {}",
)
"""Depends on the event that began the current round, by raising or reopening the dispute."""


class PositionStated(
    DisputeEvent,
    topic="dispute.position-stated.v1",
    about="dispute.council",
    called="nêu quan điểm",
):
    """A unit or organisation stated its view of the dispute."""

    follows = (DisagreementRaised,)
    identity = ("stated_by",)
    sets = (Sets("offer", of="stated_by", to="points"),)
    rests_on = (RESTS_ON_ROUND, *steps(*follows))

    stated_by: Annotated[Code, Called("Nơi trình bày"), CodeOf("unit", "body", "council")]
    documents: Documents = ()
    points: ProposedPoints | None = None
    statement: Annotated[Statement | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        points = "" if self.points is None else f": đề xuất {viet(self.points)} điểm"
        return f"{self.stated_by} trình bày quan điểm về {self.matter.words()}{points}"

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the dispute's parties and of whoever stated this view."""
        return tuple(dict.fromkeys((*self.matter.parties, self.stated_by)))


class DisagreementSettled(
    DisputeEvent,
    topic="dispute.disagreement-settled.v1",
    about="dispute.council",
    called="cụm, khối tự thống nhất",
):
    """The cluster resolved the dispute itself, without a council decision.

    The same command records a scorecard adjustment that sets the agreed `points`.
    """

    follows = (DisagreementRaised,)
    identity = ()
    sets = (Sets("ending"),)
    rests_on = (AT_ITS_MEETING, RESTS_ON_ROUND, *steps(*follows))

    meeting: MeetingNamed | None = None
    points: SettledPoints | None = None
    documents: Annotated[Documents | None, Called("Văn bản")] = None
    outcome: Annotated[Settlement | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_meeting = meeting_suffix(self.meeting)
        points = "" if self.points is None else f", tính {viet(self.points)} điểm"
        return f"Thống nhất được trong cụm, khối{at_meeting}: {self.matter.words()}{points}"


class DisagreementWithdrawn(
    DisputeEvent,
    topic="dispute.disagreement-withdrawn.v1",
    about="dispute.council",
    called="rút ý kiến khác nhau",
):
    """The unit withdrew its dispute; the result of any earlier round remains in force."""

    follows = (DisagreementRaised,)
    identity = ()
    sets = (Sets("ending"),)
    rests_on = (RESTS_ON_ROUND, *steps(*follows))

    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Rút {self.matter.words()}{citation_suffix(self.document)}"


class OpinionReserved(
    DisputeEvent,
    topic="dispute.opinion-reserved.v1",
    about="dispute.council",
    called="bảo lưu ý kiến",
):
    """A unit put its dissent on record (bảo lưu ý kiến), before or after the decision."""

    follows = (DisagreementRaised,)
    identity = ("unit",)
    sets = ()
    rests_on = (AT_ITS_MEETING, RESTS_ON_ROUND, *steps(*follows))

    unit: UnitCode
    meeting: MeetingNamed | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        at_meeting = meeting_suffix(self.meeting)
        return f"{self.unit} bảo lưu ý kiến{at_meeting} đối với {self.matter.words()}"

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the dispute's parties and of the dissenting unit."""
        return tuple(dict.fromkeys((*self.matter.parties, self.unit)))


class DisagreementEscalated(
    DisputeEvent,
    topic="dispute.disagreement-escalated.v1",
    about="dispute.council",
    called="báo cáo xin ý kiến quyết định",
):
    """The cluster's head, or else the council's secretariat, asked the council to decide."""

    settles = True
    follows = (DisagreementRaised,)
    identity = ()
    sets = (Sets("hearing", is_dated_by_document=False),)
    rests_on = (RESTS_ON_ROUND, *steps(*follows))

    escalated_by: Annotated[Code, Called("Nơi báo cáo")]
    escalated_by_role: Annotated[Escalator, Called("Vai trò của nơi báo cáo")]
    document: Document | None = None
    conflict: Conflicted = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        matter = (
            f"{self.matter.words()}{citation_suffix(self.document)}{_conflict_note(self.conflict)}"
        )
        if self.escalated_by_role == "HEAD":
            return f"Cụm trưởng, khối trưởng báo cáo Hội đồng quyết định {matter}"
        return f"Thường trực Hội đồng ghi nhận việc xin ý kiến Hội đồng {matter}"


class DisagreementSentBack(
    DisputeEvent,
    topic="dispute.disagreement-sent-back.v1",
    about="dispute.council",
    called="Hội đồng trả lại để làm rõ",
):
    """The council returned the dispute to the cluster for clarification by a deadline.

    The same round continues, and the disputed points are unchanged meanwhile.
    """

    follows = (DisagreementRaised, DisagreementEscalated)
    identity = ()
    sets = (Sets("hearing"),)
    rests_on = (AT_ITS_MEETING, RESTS_ON_ROUND, *steps(*follows))

    due: ReportBy
    meeting: MeetingNamed | None = None
    document: Document | None = None
    question: Annotated[Clarification | None, ERASABLE, STATED] = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Hội đồng trả lại để làm rõ {self.matter.words()}, hạn {viet_day(self.due)}"


class CouncilDecisionIssued(
    DisputeEvent,
    topic="dispute.council-decision-issued.v1",
    about="dispute.council",
    called="Hội đồng quyết định về ý kiến khác nhau",
):
    """The council decided the dispute in a document; `effects` lists any changes to points.

    Attributes:
        outcome: STANDS if nothing changes, ACCEPTED if the claim is granted, or else OTHERWISE.
        interested: The parties to the dispute that had a member among the voters.
        referred_to: The organisation asked to reconsider something that it recorded, which the
            council cannot change itself.
        unreferred: The council restored points deducted for a reprimand, without asking its
            issuer to reconsider the reprimand.
        chosen: A nominee or leader that neither side proposed.
        chosen_level: The award that the contested nominee gets instead.
        applies_fact: The council upheld a fact that a rival cited against a unit. `referred_to`
            must then reconsider that unit's award.
        carried_out: Other events of the same command implement the decision: they withdraw a
            finding, end a nomination or assign a leader.
    """

    follows = (DisagreementRaised, DisagreementEscalated)
    identity = ()
    sets = (Sets("ending", to="outcome effects"),)
    rests_on = (
        AT_ITS_MEETING,
        needs(DisagreementEscalated, why="trả lời báo cáo xin ý kiến tại sự kiện số {}"),
        RESTS_ON_ROUND,
        *steps(*follows),
    )
    nature = "DECISION"
    asked_as = (("after", "points"), ("interested", "voters_from"))

    outcome: CouncilOutcome
    effects: Annotated[tuple[Effect, ...], Called("Điểm sau quyết định")] = ()
    document: Document
    ballot: CouncilBallot | None = None
    meeting: MeetingNamed | None = None
    interested: InterestedUnits = ()
    conflict: Conflicted = None
    referred_to: Annotated[Code | None, Called("Nơi cần xem xét lại")] = None
    unreferred: Annotated[Literal[True] | None, Called(UNREFERRED)] = None
    chosen: ChosenUnit | None = None
    chosen_level: ChosenLevel | None = None
    applies_fact: Annotated[Literal[True] | None, Called("Giữ nguyên việc được nêu")] = None
    carried_out: Annotated[Literal[True] | None, Called("Thi hành ngay")] = None
    reasons: StatedText = None
    dissent: Annotated[Dissent | None, ERASABLE] = None

    def words(self) -> str:
        """Describe in Vietnamese the outcome, what it changes, the vote, and who must act next."""
        ballot = f"; biểu quyết {self.ballot.words()}" if self.ballot else ""
        referral = f"; đề nghị {self.referred_to} {self._task()}" if self.referred_to else ""
        return (
            f"Hội đồng quyết định theo {self.document.printed} đối với {self.matter.words()}: "
            f"{OUTCOMES[self.outcome]}{self._changes_suffix()}{ballot}"
            f"{_conflict_note(self.conflict)}{referral}"
        )

    def _changes_suffix(self) -> str:
        """List the points that the council set, or else name the unit it chose; "" if neither."""
        if self.effects:
            return f": {'; '.join(map(_describe_effect, self.effects))}"
        return f": chọn {self.chosen}" if self.chosen else ""

    def _task(self) -> str:
        """Say what the council asks of the organisation `referred_to`."""
        if self.applies_fact:
            return "xem xét lại việc khen thưởng"  # "reconsider the award"
        if self.matter.level:  # The dispute is about a nomination for an award.
            return "thực hiện quyết định"  # "carry out the decision"
        return "xem xét lại"  # "reconsider"

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the parties, the chosen unit, and each unit whose points are set."""
        others = filter(None, (self.chosen, *(effect.unit for effect in self.effects)))
        return tuple(dict.fromkeys((*self.matter.parties, *others)))


class CouncilDecisionNotified(
    DisputeEvent,
    topic="dispute.council-decision-notified.v1",
    about="dispute.notice",
    called="thông báo quyết định của Hội đồng",
):
    """The addressees were notified of the council's decision; `told` is its journal position."""

    settles = True
    follows = (CouncilDecisionIssued,)
    identity = ()
    sets = ()
    rests_on = (RESTS_ON_ROUND, *steps(*follows))

    addressees: Addressees
    told: Annotated[NotifiedOf, Link("thông báo quyết định tại sự kiện số {}")]
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Thông báo quyết định của Hội đồng (sự kiện số {self.told}) về {self.matter.words()} "
            f"tới {', '.join(self.addressees)}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the codes of the dispute's parties and of the notice's addressees."""
        return tuple(dict.fromkeys((*self.matter.parties, *self.addressees)))


class DisagreementReopened(
    DisputeEvent,
    topic="dispute.disagreement-reopened.v1",
    about="dispute.council",
    called="mở lại ý kiến khác nhau",
):
    """A closed dispute was reopened; `decided` is the journal position of the earlier result.

    That result applies until the new round decides otherwise.
    """

    follows = (DisagreementSettled, DisagreementWithdrawn, CouncilDecisionIssued)
    identity = ()
    sets = (Sets("ending", is_dated_by_document=False), Sets("hearing", is_dated_by_document=False))
    rests_on = (RESTS_ON_ROUND, *steps(*follows))

    round: Annotated[int, Called("Vòng"), Field(ge=2)]
    decided: DecidedAt
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Mở lại lần {self.round} {self.matter.words()}, "
            f"sau kết quả tại sự kiện số {self.decided}"
        )
