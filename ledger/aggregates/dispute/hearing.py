"""The hearing file (hồ sơ giải quyết) of a dispute, and the council's ballot on the dispute.

When a dispute is escalated, it must remain provable what the council was asked to decide on. The
hearing file is therefore frozen in the same transaction as the escalation. It contains references,
not copies: free text and references to persons stay in their events, bound by hash commitments, so
that they can still be erased. It can be recomputed from the journal up to the position before the
escalation (`ledger.questions.disagreements.hearing`).

A class named `…Heard` is one part of the file. `Called` gives a field's Vietnamese label. The
events' class variables (`identity`, `sets`, `rests_on`, …) tell corrections how to treat them; see
`Event`. `ledger.aggregates.dispute` describes the order of events.
"""

from collections.abc import Collection, Mapping, Sequence
from decimal import Decimal
from typing import Annotated, Any, Literal, NamedTuple, get_args

from pydantic import AfterValidator, Field

from ledger.aggregates.dispute.events import (
    RESTS_ON_ROUND,
    Ballot,
    CouncilBallot,
    CouncilDecisionIssued,
    DisagreementEscalated,
    DisputeEvent,
    DisputeMatter,
)
from ledger.aggregates.dispute.terms import (
    OUTCOMES,
    ClaimedPoints,
    CurrentPoints,
    DisputedAt,
    Dissent,
    InterestedUnits,
    Opinion,
    Outcome,
)
from ledger.english.phrases import phrase
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes, names_of
from ledger.kernel.dependence import AT_ITS_MEETING, steps
from ledger.kernel.events import ERASABLE
from ledger.kernel.fields import FOR_PROGRAMS, STREAM, Called, CodeOf, Codes
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.setting import Sets
from ledger.kernel.terms import (
    LAYERS,
    SCORECARD_STAGES,
    Assumed,
    ClusterCode,
    Conflicted,
    CriteriaNamed,
    CriterionCode,
    Document,
    MaxPoints,
    MeetingNamed,
    PointsAfter,
    PointsBefore,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, Day, DocumentRef, Points, Position, Sha256, Text, Value, viet
from ledger.rulebook.quorum import describe_missed_quorum, share_needed
from ledger.rulebook.regulation import regulation

DISPUTE_CLAUSE = clause_about("dispute.council")

BallotFlaw = Literal[
    "NO_MEETING",
    "NO_QUORUM",
    "NOT_ALL_MEMBERS",  # not every council member gave an opinion
    "NOT_A_MEMBER",  # somebody outside the council voted
    "OWN_UNIT",  # a voter works at a unit that is a party to the dispute
]
"""Procedural flaws of a ballot. A flawed ballot is still recorded, and shown with its flaws."""

Flaw = BallotFlaw | Literal["NO_BALLOT", "NOT_AS_VOTED", "PARTY_NOT_TOLD"]
"""Procedural flaws of a council decision. They do not invalidate the decision."""

FLAWS: dict[Flaw, str] = {
    "NO_BALLOT": phrase("quyết định không ghi kết quả biểu quyết của Hội đồng"),
    "NOT_AS_VOTED": phrase("quyết định khác với kết quả biểu quyết của Hội đồng"),
    "PARTY_NOT_TOLD": phrase("còn đơn vị trong cuộc chưa được thông báo quyết định"),
    "NO_MEETING": phrase("không gắn với phiên họp Hội đồng đã tổ chức"),
    "NO_QUORUM": phrase("phiên họp không đủ số thành viên"),
    "NOT_ALL_MEMBERS": phrase("chưa đủ ý kiến của tất cả thành viên"),
    "NOT_A_MEMBER": phrase("có phiếu của người không phải thành viên"),
    "OWN_UNIT": phrase("có thành viên thuộc đơn vị trong cuộc biểu quyết"),
}
name_codes(BallotFlaw, {flaw: FLAWS[flaw] for flaw in get_args(BallotFlaw)})

SelfPoints = Annotated[Points, Called("Tự chấm")]
ReviewPoints = Annotated[Points, Called("Cụm, khối chấm")]
AgreedPoints = Annotated[Points, Called("Thống nhất")]
CouncilPoints = Annotated[Points, Called("Hội đồng")]
"""The points of a scorecard or of one criterion, in each of the four scoring layers."""

EventAt = Annotated[Position, Called("Sự kiện")]
StreamNamed = Annotated[Text, Called("Chuỗi"), STREAM]
TopicNamed = Annotated[Text, Called("Loại sự kiện"), FOR_PROGRAMS]


class LineHeard(Value):
    """One criterion of the scorecard in a hearing file, with its points in each layer if known."""

    criterion: CriterionCode
    max: MaxPoints
    own: SelfPoints | None = None
    review: ReviewPoints | None = None
    agreed: AgreedPoints | None = None
    council: CouncilPoints | None = None


class CardHeard(Value):
    """A snapshot of the scorecard in a hearing file: stream version, stage, totals and criteria."""

    stream: StreamNamed
    version: Annotated[int, Called("Phiên bản của phiếu")]
    stage: Annotated[Code, Called("Giai đoạn"), Codes(SCORECARD_STAGES)]
    criteria: CriteriaNamed | None = None
    criteria_version: Annotated[int | None, Called("Lần ban hành bộ tiêu chí")] = None
    own: SelfPoints | None = None
    review: ReviewPoints | None = None
    agreed: AgreedPoints | None = None
    council: CouncilPoints | None = None
    lines: Annotated[tuple[LineHeard, ...], Called("Từng tiêu chí")] = ()


class StepHeard(Value):
    """An event that set the disputed criterion's points, with the points before and after.

    If a group or the total is disputed, `criterion` names the part of it that the event changed.
    """

    position: EventAt
    layer: Annotated[Code, Called("Bước chấm"), Codes({**LAYERS})]
    before: PointsBefore | None = None
    after: PointsAfter
    body: Annotated[Code, Called("Cơ quan")]
    role: Annotated[Code, Called("Vai trò"), Codes(names_of(Role))]
    conflict: Conflicted = None
    criterion: CriterionCode | None = None


class EvidenceHeard(Value):
    """A reference to a document submitted for the disputed criterion or by a party.

    It is the `nth` document, counting from 1, of the event at `position`.
    """

    position: EventAt
    nth: Annotated[int, Called("Thứ tự"), Field(ge=1)]
    file: Annotated[Sha256 | None, Called("Tệp")] = None


class SideHeard(Value):
    """A reference to a party's statement. `commitment` is a hash that binds its erasable text."""

    position: EventAt
    topic: TopicNamed
    side: Annotated[Code, Called("Bên trình bày")]
    commitment: Annotated[Text | None, Called("Mã cam kết")] = None


class AttributionHeard(Value):
    """An event in the file that was entered on another's behalf, corrected, or objected to."""

    position: EventAt
    body: Annotated[Code, Called("Nơi ghi")]
    on_behalf_of: Annotated[Code | None, Called("Ghi thay")] = None
    corrected: Annotated[bool, Called("Đã sửa")] = False
    objections: Annotated[tuple[Position, ...], Called("Bị phản đối tại sự kiện")] = ()


class SessionHeard(Value):
    """A meeting that failed to settle the dispute, with its attendance."""

    stream: StreamNamed
    position: EventAt
    held_on: Annotated[Day, Called("Ngày họp")]
    members: Annotated[tuple[Code, ...], Called("Thành viên")]
    present: Annotated[tuple[Code, ...], Called("Có mặt")]
    absent_in_writing: Annotated[tuple[Code, ...], Called("Vắng, gửi ý kiến bằng văn bản")] = ()
    quorate: Annotated[bool, Called("Đủ số dự họp")]
    assumed: Assumed = None

    @property
    def is_attendance_assumed(self) -> bool:
        """Return whether the attendance was assumed because the minutes do not say who came."""
        return "present" in (self.assumed or ())


class OpenHeard(Value):
    """An open issue: an unanswered request, or a flag on a locked criterion or on an award."""

    position: EventAt
    topic: TopicNamed


class FindingHeard(Value):
    """A procedural irregularity known at the time, with its rule, clause, events and start date."""

    code: Annotated[Code, Called("Mã"), FOR_PROGRAMS]
    clause: Annotated[Text | None, Called("Điều khoản")] = None
    rule: Annotated[Text | None, Called("Cách hiểu")] = None
    says: Annotated[Text, Called("Nội dung")]
    unit: UnitCode | None = None
    positions: Annotated[tuple[Position, ...], Called("Sự kiện")] = ()
    arose_on: Annotated[Day, Called("Phát sinh ngày")]
    cured_on: Annotated[Day | None, Called("Khắc phục ngày")] = None
    cured_by: Annotated[tuple[Position, ...], Called("Khắc phục tại sự kiện")] = ()


class ProcedureHeard(Value):
    """The procedural findings about the units in dispute, the scorecard and the dispute itself.

    They come from the cluster's findings for the year, as known at journal position `at` and
    evaluated on the date `on`. `reading` is the version of the evaluation logic
    (`ledger.questions.working_year.findings.READING`).
    """

    cluster: ClusterCode
    at: Annotated[Position, Called("Tính đến sự kiện")]
    on: Annotated[Day, Called("Tính đến ngày")]
    reading: Annotated[int, Called("Phiên bản cách xét"), Field(ge=1)]
    findings: Annotated[tuple[FindingHeard, ...], Called("Phát hiện về trình tự")] = ()


class HearingFile(Value):
    """Everything that the council is asked to decide on, as known just before the escalation.

    `procedure` is None in files frozen before findings were included. `attributions` is None in
    older files, and when there is nothing to attribute. If `all_rounds` is set, `sides` and
    `evidence` also cover earlier escalations, their results, and what reopened the dispute.
    """

    round: Annotated[int, Called("Vòng"), Field(ge=1)]
    raised: Annotated[Position | None, Called("Nêu tại sự kiện")] = None
    disputed: DisputedAt | None = None
    figure: CurrentPoints | None = None
    claimed: ClaimedPoints | None = None
    card: Annotated[CardHeard | None, Called("Phiếu chấm điểm")] = None
    steps: Annotated[tuple[StepHeard, ...], Called("Các bước của điểm")] = ()
    evidence: Annotated[tuple[EvidenceHeard, ...], Called("Minh chứng")] = ()
    sides: Annotated[tuple[SideHeard, ...], Called("Quan điểm các bên")] = ()
    sessions: Annotated[tuple[SessionHeard, ...], Called("Các phiên họp")] = ()
    open: Annotated[tuple[OpenHeard, ...], Called("Việc chưa giải quyết")] = ()
    procedure: Annotated[ProcedureHeard | None, Called("Trình tự, thủ tục")] = None
    attributions: Annotated[tuple[AttributionHeard, ...] | None, Called("Ghi thay, phản đối")] = (
        None
    )
    all_rounds: Annotated[Literal[True] | None, Called("Gồm cả các lần xét trước")] = None

    @property
    def positions(self) -> set[int]:
        """Return the positions of the file's steps, evidence, sides, sessions and open issues."""
        parts = self.steps, self.evidence, self.sides, self.sessions, self.open
        return {entry.position for part in parts for entry in part}


class HearingFileFrozen(
    DisputeEvent,
    topic="dispute.hearing-file-frozen.v1",
    about="dispute.council",
    called="chốt hồ sơ giải quyết",
):
    """The hearing file was frozen when the dispute was escalated to the council.

    `escalated` is the position of the escalation, and `file` holds what was known before it.
    `sha256` is the hash of the canonical JSON of `file`.
    """

    identity = ()
    sets = ()
    rests_on = (RESTS_ON_ROUND,)
    nature = "DERIVED"
    as_known = ("file",)

    escalated: Annotated[Position, Called("Báo cáo tại sự kiện")]
    file: Annotated[HearingFile, Called("Hồ sơ")]
    sha256: Annotated[Sha256, Called("Mã kiểm SHA-256")]

    @property
    def because_of(self) -> int:
        """Return the position of the escalation that caused this event."""
        return self.escalated

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        file = self.file
        findings = (
            f", {len(file.procedure.findings)} phát hiện về trình tự" if file.procedure else ""
        )
        return (
            f"Chốt hồ sơ giải quyết {self.matter.words()} khi báo cáo Hội đồng "
            f"(sự kiện số {self.escalated}): {len(file.card.lines) if file.card else 0} tiêu chí, "
            f"{len(file.steps)} bước của điểm đang có ý kiến, {len(file.sides)} quan điểm, "
            f"{len(file.sessions)} phiên họp, {len(file.evidence)} tài liệu{findings}; "
            f"mã kiểm SHA-256 {self.sha256[:12]}…"
        )


class Vote(Value):
    """One council member's vote. Absent members vote in writing. `unit` is where they work."""

    member: Annotated[
        Code, Called("Thành viên", "Mã của thành viên Hội đồng.", "TV-01"), CodeOf("member")
    ]
    opinion: Annotated[Opinion, Called("Ý kiến", "Thành viên đồng ý hay không.")]
    in_writing: Annotated[
        bool, Called("Gửi ý kiến bằng văn bản", "Có, nếu thành viên vắng mặt và gửi văn bản.")
    ] = False
    unit: UnitCode | None = None
    reserves: Annotated[
        bool, Called("Bảo lưu ý kiến", "Có, nếu thành viên đề nghị ghi lại ý kiến của mình.")
    ] = False
    """Whether the member asks for their opinion to be kept on record (bảo lưu ý kiến)."""


MembersVotes = Annotated[
    tuple[Vote, ...], Called("Phiếu của từng thành viên", "Ý kiến của từng thành viên Hội đồng.")
]


class Motion(Value):
    """What the council voted on (phương án): points, an outcome, or sending the dispute back."""

    points: Annotated[
        Points | None, Called("Mức điểm", "Số điểm của tiêu chí được đưa ra biểu quyết.", "73.00")
    ] = None
    outcome: Annotated[
        Outcome | None, Called("Hướng giải quyết", "Khi không biểu quyết về một mức điểm.")
    ] = None
    back: Annotated[
        bool | None,
        Called("Trả lại để làm rõ", "Có, nếu Hội đồng chưa quyết định ngay."),
        AfterValidator(lambda back: back or None),
    ] = None

    def words(self) -> str:
        """Describe the motion in plain Vietnamese."""
        if self.back:
            return "trả lại để làm rõ"
        parts = [OUTCOMES[self.outcome]] if self.outcome else []
        if self.points is not None:
            parts.append(f"tính {viet(self.points)} điểm")
        return ", ".join(parts)

    def is_adopted_by(self, decision: CouncilDecisionIssued, standing: Decimal | None) -> bool:
        """Return whether the council's decision matches this motion.

        Compares the points if the motion has any, and otherwise the outcome. `standing` is the
        disputed criterion's points before the decision, used if the decision did not change them.
        """
        if self.points is None:
            return self.outcome == decision.outcome
        matter = decision.matter
        for effect in decision.effects:
            if effect.unit == matter.unit and effect.criterion == matter.criterion:
                return self.points == effect.after
        return self.points == standing


CouncilMotion = Annotated[
    Motion,
    Called(
        "Phương án biểu quyết",
        "Điều mà các thành viên đồng ý hay không đồng ý.",
        {"points": "73.00"},
    ),
]


class CouncilBallotRecorded(
    DisputeEvent,
    topic="dispute.ballot-recorded.v1",
    about="dispute.council",
    called="ghi kết quả biểu quyết của Hội đồng",
):
    """The council voted on a dispute, and the result was counted against all its members.

    `ballot` always holds the totals, and `votes` the individual votes if they are known. `flaws`
    lists procedural flaws. `interested` lists the parties to the dispute that had a member among
    the voters. `figure` is the disputed criterion's points when a motion on points was put.
    `quorum_of` is the quorum that the meeting missed, unless it is that of the built-in
    regulations. `from_session` lists the members whose unit was filled in from the meeting's
    attendance record.
    """

    settles = True
    identity = ()
    sets = (Sets("ballot", to="motion figure ballot"),)
    rests_on = (AT_ITS_MEETING, RESTS_ON_ROUND, *steps(DisagreementEscalated))

    round: Annotated[int, Called("Vòng"), Field(ge=1)]
    meeting: MeetingNamed | None = None
    motion: CouncilMotion | None = None
    figure: CurrentPoints | None = None
    ballot: CouncilBallot
    votes: MembersVotes = ()
    flaws: Annotated[tuple[BallotFlaw, ...], Called("Điểm cần lưu ý")] = ()
    quorum_of: Annotated[tuple[int, int] | None, Called("Tỷ lệ phải có mặt")] = None
    interested: InterestedUnits = ()
    conflict: Conflicted = None
    document: Document | None = None
    from_session: Annotated[
        tuple[Code, ...] | None, Called("Có đơn vị theo điểm danh"), CodeOf("member"), FOR_PROGRAMS
    ] = None
    dissent: Annotated[Dissent | None, ERASABLE] = None

    @property
    def reserved_by(self) -> tuple[str, ...]:
        """Return the members who asked for their opinion to be kept on record."""
        return tuple(v.member for v in self.votes if v.reserves)

    @property
    def recusals(self) -> tuple[Vote, ...]:
        """Return the entries of the members who recused themselves from the vote.

        The motion still needs a majority of all members, including these.
        """
        return tuple(v for v in self.votes if v.opinion == "ASIDE")

    @property
    def sends_back(self) -> bool:
        """Return whether the council passed a motion to send the dispute back for clarification."""
        return bool(self.motion and self.motion.back and self.ballot.has_passed)

    def decisive_units(self, units: Collection[str | None]) -> tuple[str, ...]:
        """Return the units, among `units`, whose members' votes together decided the motion.

        Empty if the motion failed, or would have passed without the votes of those members.
        """
        unit_of_each_yes = [
            vote.unit
            for vote in self.votes
            if vote.opinion == "FOR" and vote.unit and vote.unit in units
        ]
        other_yes_count = self.ballot.votes_for - len(unit_of_each_yes)
        passes_without_them = 2 * other_yes_count > self.ballot.members
        if not self.ballot.has_passed or passes_without_them:
            return ()
        return tuple(dict.fromkeys(unit_of_each_yes))

    def is_contradicted_by(self, decision: CouncilDecisionIssued) -> bool:
        """Return whether a decision departs from a passed motion, or adopts one that failed."""
        if self.motion is None:
            return False
        return self.motion.is_adopted_by(decision, self.figure) != self.ballot.has_passed

    def motion_words(self) -> str:
        """Describe the motion and whether it passed, in Vietnamese. Empty if there is no motion."""
        if self.motion is None:
            return ""
        result = "được" if self.ballot.has_passed else "không được"
        return f"phương án «{self.motion.words()}» {result} quá nửa số thành viên đồng ý"

    def command_arguments(self) -> dict[str, Any]:
        """Reconstruct the arguments of the command that produced this event, to run it again.

        Derived values are cleared: totals counted from individual votes, and members' units filled
        in from the meeting's attendance record.
        """
        derived_totals = {"ballot": None} if self.votes else {}
        arguments = super().command_arguments() | derived_totals
        if filled_members := self.from_session:
            arguments["votes"] = [
                vote.model_copy(update={"unit": None}) if vote.member in filled_members else vote
                for vote in self.votes
            ]
        return arguments

    def words(self) -> str:
        """Describe in Vietnamese the counts, the motion, dissent, flaws and interested parties."""
        motion = f"; {self.motion_words()}" if self.motion else ""
        in_writing = f", {self.ballot.in_writing} bằng văn bản" if self.ballot.in_writing else ""
        recusals = f", {len(self.recusals)} không biểu quyết" if self.recusals else ""
        reservations = (
            f"; bảo lưu ý kiến: {', '.join(self.reserved_by)}" if self.reserved_by else ""
        )
        flaw_notes = "; ".join(flaw_words(flaw, self) for flaw in self.flaws)
        flaws = f"; lưu ý: {flaw_notes}" if flaw_notes else ""
        parties = f" ({', '.join(self.interested)})" if self.interested else ""
        return (
            f"Hội đồng biểu quyết về {self.matter.words()}: {self.ballot.words()}{in_writing}"
            f"{recusals}{motion}{reservations}{flaws}{parties}"
        )


def flaw_words(flaw: Flaw, ballot: CouncilBallotRecorded | None) -> str:
    """Describe a procedural flaw, naming the ballot's quorum if it was missed."""
    if flaw != "NO_QUORUM" or ballot is None:
        return FLAWS[flaw]
    return phrase("phiên họp {too_few}", too_few=describe_missed_quorum(ballot.quorum_of))


class CouncilSession(NamedTuple):
    """The details of a past council meeting that are needed to record a ballot held at it."""

    stream: str
    members: Sequence[str]
    quorate: bool
    quorum_of: tuple[int, int] | None = None
    units: Mapping[str, str] = {}
    """The unit at which each member works, by member code."""


def build_ballot_event(  # noqa: PLR0913 — each is a fact of the event
    matter: DisputeMatter,
    round_: int,
    *,
    votes: Sequence[Vote],
    ballot: Ballot | None,
    session: CouncilSession | None,
    document: DocumentRef | None,
    dissent: str | None,
    motion: Motion | None = None,
    figure: Decimal | None = None,
) -> CouncilBallotRecorded:
    """Build the event for a council ballot on a dispute, with its totals and procedural flaws.

    Pass either the individual `votes` or the totals in `ballot`. Raises Refused if both or neither
    are given, if a member votes twice, or if the totals are impossible.
    """
    _check_votes_given_once(votes, ballot)
    roster_size = len(session.members) if session else 0
    totals = ballot or _count_votes(votes, members=max(roster_size, len(votes)))
    check_ballot(totals)
    filled_units = _units_from_session(votes, session) if session else {}
    votes = [
        vote.model_copy(update={"unit": filled_units.get(vote.member, vote.unit)}) for vote in votes
    ]
    voting_units = {vote.unit for vote in votes if vote.opinion != "ASIDE"}
    voting_parties = tuple(party for party in matter.parties if party in voting_units)
    missed_quorum = session.quorum_of if session and not session.quorate else None
    built_in_quorum = share_needed(regulation())
    return CouncilBallotRecorded(
        matter=matter,
        round=round_,
        meeting=session.stream if session else None,
        motion=motion,
        figure=figure,
        ballot=totals,
        votes=tuple(votes),
        flaws=_ballot_flaws(votes, totals, session, voting_parties),
        quorum_of=None if missed_quorum == built_in_quorum else missed_quorum,
        interested=voting_parties,
        conflict="OWN_UNIT" if voting_parties else None,
        document=document,
        from_session=tuple(member for member, unit in filled_units.items() if unit) or None,
        dissent=dissent,
    )


def _check_votes_given_once(votes: Sequence[Vote], totals: Ballot | None) -> None:
    """Raise Refused unless the votes come either by member, without repeats, or as totals."""
    if bool(votes) == (totals is not None):
        raise Refused(
            both(
                "ghi biểu quyết theo từng thành viên, hoặc theo số phiếu, một trong hai",
                "Give the votes in exactly one way: by member, or as counts.",
            ),
            under=DISPUTE_CLAUSE,
            field="votes",
        )
    faults = Faults()
    faults.check_unique(
        (vote.member for vote in votes),
        both("{} biểu quyết hai lần", "{} votes twice."),
        under=DISPUTE_CLAUSE,
        field="votes",
    )
    faults.refuse()


def _units_from_session(votes: Sequence[Vote], session: CouncilSession) -> dict[str, str | None]:
    """Look up, in the meeting's attendance record, the unit of each voter whose vote names none."""
    return {vote.member: session.units.get(vote.member) for vote in votes if not vote.unit}


def _ballot_flaws(
    votes: Sequence[Vote],
    totals: Ballot,
    session: CouncilSession | None,
    voting_parties: Sequence[str],
) -> tuple[BallotFlaw, ...]:
    """Return a ballot's procedural flaws. A member who recuses themselves is not missing."""
    voters = {vote.member for vote in votes}
    recusal_count = sum(vote.opinion == "ASIDE" for vote in votes)
    checks: list[tuple[BallotFlaw, bool]] = [
        ("NO_MEETING", session is None),
        ("NO_QUORUM", session is not None and not session.quorate),
        ("NOT_ALL_MEMBERS", totals.max_possible_votes + recusal_count < totals.members),
        ("NOT_A_MEMBER", session is not None and not voters.issubset(session.members)),
        ("OWN_UNIT", bool(voting_parties)),
    ]
    return tuple(flaw for flaw, applies in checks if applies)


def decision_flaws(
    decision: CouncilDecisionIssued,
    ballot: CouncilBallotRecorded | None,
    informed_parties: Sequence[str],
) -> tuple[Flaw, ...]:
    """Return the procedural flaws of a council decision, such as a missing ballot.

    A vote can be recorded as a separate event, `ballot`, or as totals within the decision.
    `informed_parties` lists the units and organisations that know of the decision. A missed quorum
    at the decision's own meeting is not reported here: it is recorded with that meeting.
    """
    totals = decision.ballot
    checks: list[tuple[Flaw, bool]] = [
        ("NO_BALLOT", ballot is None and totals is None),
        ("NOT_AS_VOTED", ballot is not None and ballot.is_contradicted_by(decision)),
        ("NO_MEETING", decision.meeting is None and not (ballot and ballot.meeting)),
        ("NOT_ALL_MEMBERS", totals is not None and totals.max_possible_votes < totals.members),
        ("OWN_UNIT", bool(decision.interested)),
        ("PARTY_NOT_TOLD", not {*decision.matter.parties} <= {*informed_parties}),
    ]
    return tuple(flaw for flaw, applies in checks if applies)


def check_ballot(ballot: Ballot) -> None:
    """Raise Refused if a ballot has more votes than members, or more written votes than votes."""
    faults = Faults()
    faults.check(
        ballot.votes <= ballot.members,
        both(
            f"{ballot.votes} phiếu nhiều hơn {ballot.members} thành viên Hội đồng",
            f"{ballot.votes} votes are more than the council's {ballot.members} members.",
        ),
        under=DISPUTE_CLAUSE,
        path=("ballot", "members"),
    )
    faults.check(
        (ballot.in_writing or 0) <= ballot.votes,
        both(
            "số ý kiến bằng văn bản nhiều hơn số phiếu", "There are more written votes than votes."
        ),
        under=DISPUTE_CLAUSE,
        path=("ballot", "in_writing"),
    )
    faults.refuse()


def _count_votes(votes: Sequence[Vote], members: int) -> Ballot:
    """Count individual votes into ballot totals, leaving out members who recused themselves."""
    opinions = [v.opinion for v in votes]
    return Ballot(
        members=members,
        votes_for=opinions.count("FOR"),
        votes_against=opinions.count("AGAINST"),
        abstained=opinions.count("ABSTAINED"),
        in_writing=sum(v.in_writing for v in votes if v.opinion != "ASIDE"),
    )


def figures_in_words(line: LineHeard | CardHeard) -> str:
    """Describe the points of a criterion or scorecard in each scoring layer.

    >>> from decimal import Decimal
    >>> figures_in_words(LineHeard(criterion="I.1", max=Decimal(40), own=Decimal("39.5")))
    'tự chấm 39,50; cụm, khối —; thống nhất —; Hội đồng —'
    """
    return phrase(
        "tự chấm {own}; cụm, khối {review}; thống nhất {agreed}; Hội đồng {council}",
        own=line.own, review=line.review, agreed=line.agreed, council=line.council,
    )  # fmt: skip
