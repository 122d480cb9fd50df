"""Commands that record a meeting together with what it decided (kỳ họp và kết quả), atomically.

The preparatory meeting agrees the scorecards ("cards") of a cluster's units; the year-end
conference votes, nominates units for awards and puts forward ("introduces") next year's leaders.
Each step is a command of its own. Inside `transaction.part(*path)` it sees the events of earlier
steps, and a refusal is not raised but collected in `desk.faults`, under that path of the request.
`desk` is the whole command's context, and `part` that of one step. `Called` gives a field's
Vietnamese label and help text; `NeededWhen` tells users when an optional field is required.
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.awarding.award_procedure import CountedVotes, record_cluster_ballot
from ledger.acts.awarding.awards import must_be_award, nominate
from ledger.acts.combined import CombinedCommand
from ledger.acts.disagreements.disputes import settle
from ledger.acts.lookups import CLUSTER_PATH, require_registered
from ledger.acts.offering import CONFERRING, PREPARING, Offering
from ledger.acts.organising.clusters_leadership import introduce
from ledger.acts.required_fields import Needed, NeededWhen
from ledger.acts.rights import DELEGATED, HEAD
from ledger.acts.scope import resolve
from ledger.acts.scoring.adjustments import Adjusted
from ledger.acts.scoring.agreement import AGREEMENT_LOCK_WARNING, Agreed, agree
from ledger.acts.scoring.repeated_deductions import OtherMatter
from ledger.acts.scoring.review import adjust_all
from ledger.acts.working_year.meeting_details import UnitCame, detail, record_content
from ledger.acts.working_year.meetings import LIST_LIMIT, hold
from ledger.aggregates.award.terms import Against, Blank, InFavour
from ledger.aggregates.dispute.terms import Settlement
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.aggregates.meeting.terms import (
    Chair,
    Guests,
    ItemsTreated,
    Minutes,
    ObserverCame,
    PartsCame,
    StandingBodyCame,
)
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.journal.journal import Receipt
from ledger.kernel.fields import NEW_CODE, Called
from ledger.kernel.refusals import Conflict
from ledger.kernel.terms import (
    ClusterCode,
    Content,
    DisputeCode,
    Document,
    MeetingCode,
    ReasonText,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, Points, Value, viet
from ledger.rulebook.leadership import LeadingRole
from ledger.rulebook.meeting_requirements import AgendaItem, missing_delegates
from ledger.rulebook.regulation import NominatedLevel

MEMBERSHIP_CLAUSE = clause_about("cluster.members")


class Attended(Value):
    """A member of the cluster on the day of a meeting: who came from it, if anyone."""

    unit: UnitCode
    came: PartsCame = ()  # who attended for the unit; empty if the unit was absent
    in_writing: Annotated[
        bool, Called("Vắng, có ý kiến bằng văn bản", "Đơn vị vắng mặt nhưng đã gửi ý kiến.")
    ] = False


class AgreedAsSeen(Agreed):
    """A card as agreed; `seen` is the total that was before the meeting."""

    seen: Annotated[
        Points | None,
        Called("Tổng điểm đã xem", "Tổng điểm của phiếu mà cuộc họp đã xem.", "938.50"),
    ] = None


class SettledHere(Value):
    """A disagreement that the units settled at the meeting."""

    dispute: DisputeCode
    outcome: Settlement


class Elected(Value):
    """How the conference voted on a unit's award, and whether it nominated the unit."""

    unit: UnitCode
    level: NominatedLevel
    in_favour: InFavour | None = None
    against: Against | None = 0
    blank: Blank | None = 0
    nominated: Annotated[
        bool, Called("Suy tôn", "Hội nghị có suy tôn đơn vị ở mức này hay không.")
    ] = True
    titles: Annotated[
        tuple[NominatedLevel, ...],
        Called("Kèm danh hiệu", "Danh hiệu xét riêng mà hội nghị cũng suy tôn, nếu quy định có."),
    ] = ()


class IntroducedHere(Value):
    """A unit introduced to lead the cluster next year."""

    unit: UnitCode
    role: LeadingRole


NewMeeting = Annotated[MeetingCode, NEW_CODE]
_NO_CHAIR = "phải ghi đơn vị chủ trì"  # «name the chairing unit»
RequiredChair = Annotated[Chair | None, Needed(_NO_CHAIR)]
Attendance = Annotated[
    tuple[Attended, ...],
    Called("Dự họp", "Từng đơn vị thành viên; đơn vị không ghi ở đây là vắng."),
    Field(min_length=1, max_length=1_000),
    JUDGES_OTHERS,
]
# Reuses the first annotation of `ItemsTreated`, its label, without the constraints.
AgendaItems = Annotated[
    tuple[AgendaItem, ...], *ItemsTreated.__metadata__[:1], Field(max_length=50)
]
Conclusions = Annotated[
    Content | None, NeededWhen("khi ghi nội dung đã bàn mà không dẫn biên bản cuộc họp")
]
GuestList = Annotated[Guests, LIST_LIMIT]
MeetingAdjustments = Annotated[
    tuple[Adjusted, ...],
    Called("Điểm sửa tại cuộc họp", "Các tiêu chí mà cuộc họp thống nhất điểm khác."),
    Field(max_length=5_000),
]
WhyChanged = Annotated[ReasonText | None, NeededWhen("khi có điểm sửa không nêu lý do riêng")]
Settlements = Annotated[
    tuple[SettledHere, ...],
    Called("Ý kiến đã thống nhất", "Các ý kiến khác nhau đã thống nhất tại cuộc họp."),
]
AgreedCards = Annotated[
    tuple[AgreedAsSeen, ...],
    Called("Các phiếu", "Từng đơn vị có phiếu được thống nhất."),
    Field(max_length=1_000),
]


@act(
    "cluster.hold-preparatory",
    CLUSTER_PATH + "/preparatory-meetings",
    says="Họp trừ bị: ghi cuộc họp và thống nhất điểm",
    records="meeting.held meeting.attendance-detailed scorecard.scores-agreed",
    about="score.agree",
    may=(HEAD, DELEGATED),
    ends_with_season=True,
    locks=AGREEMENT_LOCK_WARNING,
    then=("dispute.escalate", "year.report-agreed-scores", "cluster.hold-conference"),
    offer=Offering(needs=(PREPARING,), shared=True, names_outsiders=True, holds_meeting=True),
)
def hold_preparatory(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: NewMeeting,
    chair: RequiredChair = None,
    attendance: Attendance,
    guests: GuestList = (),
    standing_body_present: StandingBodyCame = False,
    minutes: Minutes | None = None,
    items: AgendaItems = (),
    content: Conclusions = None,
    lines: MeetingAdjustments = (),
    reason: WhyChanged = None,
    settled: Settlements = (),
    cards: AgreedCards = (),
    other_matter: OtherMatter = False,
) -> Receipt:
    """Record the preparatory meeting: who came, the figures changed at it, and the cards agreed.

    Lines that are `unsettled` stay open for the council. Figures changed at the meeting rest on its
    minutes if they name no document of their own.
    """
    transaction = CombinedCommand(desk)
    _add_meeting(
        transaction, desk, season, cluster, MeetingKind.PREPARATORY, meeting, attendance,
        chair=chair, guests=guests, standing_body=standing_body_present, minutes=minutes,
        items=items, content=content,
    )  # fmt: skip
    _add_agreement(
        transaction, desk, season, cluster, meeting, minutes, lines, reason, settled, cards,
        other_matter=other_matter,
    )  # fmt: skip
    return transaction.record()


@act(
    "cluster.hold-conference",
    CLUSTER_PATH + "/year-end-conferences",
    says="Hội nghị tổng kết: ghi hội nghị, bỏ phiếu, suy tôn",
    records="meeting.held meeting.attendance-detailed award.nominated",
    about="meeting.yearend",
    may=(HEAD, DELEGATED),
    ends_with_season=True,
    then=("year.report", "award.receive-file"),
    offer=Offering(needs=(CONFERRING,), shared=True, names_outsiders=True, holds_meeting=True),
)
def hold_conference(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: NewMeeting,
    chair: RequiredChair = None,
    attendance: Attendance,
    guests: GuestList = (),
    standing_body_present: StandingBodyCame = False,
    council_observer: ObserverCame = False,
    minutes: Minutes | None = None,
    items: AgendaItems = (),
    content: Conclusions = None,
    elected: Annotated[
        tuple[Elected, ...],
        Called("Bỏ phiếu, suy tôn", "Từng đơn vị được bỏ phiếu hoặc suy tôn."),
        Field(max_length=1_000),
    ] = (),
    document: Annotated[
        Document | None,
        Called("Biên bản kiểm phiếu", "Để trống nếu kết quả ghi trong biên bản hội nghị."),
        NeededWhen("khi ghi số phiếu mà không dẫn biên bản hội nghị"),
    ] = None,
    introduced: Annotated[
        tuple[IntroducedHere, ...],
        Called("Cụm trưởng, cụm phó năm sau", "Các đơn vị được giới thiệu."),
    ] = (),
    for_season: Annotated[
        SeasonCode | None, NeededWhen("khi giới thiệu cụm, khối trưởng, cụm, khối phó năm sau")
    ] = None,
    lines: MeetingAdjustments = (),
    reason: WhyChanged = None,
    settled: Settlements = (),
    cards: AgreedCards = (),
    other_matter: OtherMatter = False,
) -> Receipt:
    """Record the year-end conference: who came, the ballots, the nominations, the next leadership.

    Those who are absent and sent their opinion in writing count as voting in writing. Ballots rest
    on the minutes of the conference if there is no paper of their own. If the conference agrees
    open cards, `lines`, `settled` and `cards` are as at a preparatory meeting, and come first.
    """
    transaction = CombinedCommand(desk)
    if items and introduced:  # an agenda, if given, must list the introduction too
        items = tuple(dict.fromkeys((*items, "LEADERSHIP_INTRODUCED")))
    _add_meeting(
        transaction, desk, season, cluster, MeetingKind.YEAREND, meeting, attendance,
        chair=chair, guests=guests, standing_body=standing_body_present, minutes=minutes,
        items=items, content=content, observer=council_observer,
    )  # fmt: skip
    written_vote_count = sum(member.in_writing for member in attendance)
    desk.faults.check_unique((nominee.unit for nominee in elected), field="elected")
    has_agreement_step = desk.scope.rules.scoring.agreed
    if has_agreement_step:
        _add_agreement(
            transaction, desk, season, cluster, meeting, minutes, lines, reason, settled, cards,
            other_matter=other_matter,
        )  # fmt: skip
    else:
        says = "quy định không có bước thống nhất điểm"  # «the regulation has no such step»
        desk.faults.check(not (lines or settled or cards), says, field="cards")
    _add_elections(
        transaction, desk, season, cluster, meeting, elected,
        written_vote_count=written_vote_count, minutes=minutes, ballot_paper=document or minutes,
    )  # fmt: skip
    if introduced:
        _add_introductions(
            transaction, desk, season, cluster, meeting, introduced,
            for_season=for_season, minutes=minutes,
        )  # fmt: skip
    return transaction.record()


def _add_introductions(
    transaction: CombinedCommand,
    desk: Desk,
    season: str,
    cluster: str,
    meeting: str,
    leaders: Sequence[IntroducedHere],
    *,
    for_season: str | None,
    minutes: DocumentRef | None,
) -> None:
    """Add the units put forward to lead the cluster; an error if `for_season` is not given."""
    says = "phải ghi năm thi đua mà đơn vị được giới thiệu làm trưởng, phó"
    desk.faults.check(for_season, says, field="for_season")
    if not for_season:
        return
    for index, leader in enumerate(leaders):
        with transaction.part("introduced", index) as part:
            introduce(
                part, season, cluster, unit=leader.unit, role=leader.role,
                for_season=for_season, meeting=meeting, document=minutes,
            )  # fmt: skip


def _add_elections(  # noqa: PLR0913 — each is a fact of the meeting
    transaction: CombinedCommand,
    desk: Desk,
    season: str,
    cluster: str,
    meeting: str,
    nominees: Sequence[Elected],
    *,
    written_vote_count: int,
    minutes: DocumentRef | None,
    ballot_paper: DocumentRef | None,
) -> None:
    """Add each unit's ballot, its nomination, and its nominations for further titles."""
    rules = desk.scope.rules
    for index, nominee in enumerate(nominees):
        unit, level = nominee.unit, nominee.level
        if nominee.in_favour is not None:
            votes = CountedVotes(
                unit=unit, in_favour=nominee.in_favour, against=nominee.against, blank=nominee.blank
            )
            with transaction.part("elected", index) as part:
                record_cluster_ballot(
                    part, season, cluster, level=level, meeting=meeting,
                    in_writing=written_vote_count, results=(votes,), document=ballot_paper,
                )  # fmt: skip
        if nominee.nominated:
            with transaction.part("elected", index) as part:
                nominate(part, season, unit, level=level, meeting=meeting, document=minutes)
        # A title is an award that a unit can hold in addition to its main one (`level`).
        for title in dict.fromkeys(title for title in nominee.titles if title != level):
            with transaction.part("elected", index) as part:
                allowed_titles = [code for code in rules.requestable if code in rules.titles]
                must_be_award(part, title, allowed_titles)
                nominate(part, season, unit, level=title, meeting=meeting, document=minutes)


def _add_agreement(  # noqa: PLR0913, PLR0917 — each is a fact of the meeting
    transaction: CombinedCommand,
    desk: Desk,
    season: str,
    cluster: str,
    meeting: str,
    minutes: DocumentRef | None,
    lines: tuple[Adjusted, ...],
    reason: str | None,
    settlements: Sequence[SettledHere],
    cards: tuple[AgreedAsSeen, ...],
    *,
    other_matter: bool,
) -> None:
    """Add the figures changed at a meeting, the disagreements settled, and the cards agreed."""
    _check_seen_totals(desk, season, cards)
    if lines:
        with transaction.part() as part:
            adjust_all(
                part, season, cluster, lines=lines, reason=reason, meeting=meeting,
                documents=(minutes,) if minutes else (), other_matter=other_matter,
            )  # fmt: skip
    for index, settlement in enumerate(settlements):
        if _check_dispute_in_cluster(desk, season, cluster, settlement.dispute, index):
            with transaction.part("settled", index) as part:
                settle(
                    part, season, settlement.dispute, outcome=settlement.outcome, meeting=meeting
                )
    if cards:
        with transaction.part() as part:
            agree(part, season, cluster, meeting=meeting, cards=cards, document=minutes)


def _check_dispute_in_cluster(
    desk: Desk, season: str, cluster: str, dispute: str, index: int
) -> bool:
    """Return whether a disagreement belongs to the cluster; if not, add an error at `index`."""
    dispute_path = {"season": season, "dispute": dispute}
    dispute_cluster = resolve(desk.ledger, dispute_path, desk.mandate.on, strict=False).cluster
    says = f"ý kiến {dispute} không thuộc cụm, khối {cluster}"
    return desk.faults.check(
        dispute_cluster == cluster, says, under=MEMBERSHIP_CLAUSE, path=("settled", index)
    )


def _add_meeting(  # noqa: PLR0913 — each is a fact of the meeting
    transaction: CombinedCommand,
    desk: Desk,
    season: str,
    cluster: str,
    kind: MeetingKind,
    meeting: str,
    attendance: Sequence[Attended],
    *,
    chair: str | None,
    guests: Sequence[str],
    standing_body: bool,
    minutes: DocumentRef | None,
    items: Sequence[AgendaItem],
    content: str | None,
    observer: bool = False,
) -> None:
    """Add the meeting itself: the attendance, the delegates of each unit, and the agenda.

    If the meeting is refused, a stand-in attended by all members takes its place, so that its
    decisions are checked too and all errors are reported together.
    """
    members = _current_members(desk)
    _check_attendance(desk, members, attendance)
    require_registered(desk, guests, "guests")
    desk.faults.check(chair, _NO_CHAIR, under=kind.clause, field="chair")
    member_rows = [row for row in attendance if row.unit in members]
    present = [row.unit for row in member_rows if row.came]
    absent_in_writing = tuple(row.unit for row in member_rows if row.in_writing and not row.came)
    outside_guests = [guest for guest in guests if guest not in members]
    # A missing chair is reported above. Substitute one, so that `hold` checks the rest.
    chair = chair or next(iter(present), "")
    is_recorded = False
    with transaction.part() as part:
        hold(
            part, season, meeting, kind=kind, cluster=cluster, chair=chair,
            present=(*present, *outside_guests), absent_in_writing=absent_in_writing,
            standing_body_present=standing_body, minutes=minutes,
        )  # fmt: skip
        is_recorded = True  # not reached if `hold` is refused
    if members and not is_recorded:
        with transaction.placeholder_part() as part:
            hold(
                part, season, meeting, kind=kind, cluster=cluster, chair=members[0], present=members
            )
        present = [*members]
    _add_delegates(transaction, desk, season, kind, meeting, attendance, present, observer=observer)
    if items or content:
        with transaction.part() as part:
            record_content(
                part, season, meeting, items=tuple(items) or ("OTHER",), content=content,
                document=minutes,
            )  # fmt: skip


def _current_members(desk: Desk) -> tuple[str, ...]:
    """Return the cluster's units on the day of the meeting."""
    cluster = desk.scope.cluster_state
    return cluster.roster(desk.mandate.on) if cluster else ()


def _add_delegates(
    transaction: CombinedCommand,
    desk: Desk,
    season: str,
    kind: MeetingKind,
    meeting: str,
    attendance: Sequence[Attended],
    present: Sequence[str],
    *,
    observer: bool,
) -> None:
    """Add who came for each member, and whether those are the required delegates (`right`)."""
    cluster = desk.scope.cluster_state
    head = cluster.holder("HEAD", desk.mandate.on, season) if cluster else None
    host = desk.ledger.state(Meeting, season, meeting).host
    came_by_unit = {row.unit: row.came for row in attendance}

    def delegation(unit: str) -> UnitCame:
        if unit not in present:
            return UnitCame(unit=unit, came=(), right=None)
        # At a stand-in meeting, a unit counts as present even if the request names nobody for it.
        came = came_by_unit.get(unit) or ("OTHER",)
        missing = missing_delegates(
            kind.value, unit, came, head=head, host=host, rules=desk.scope.rules
        )
        return UnitCame(unit=unit, came=came, right=not missing)

    with transaction.part() as part:
        delegates = tuple(map(delegation, _current_members(desk)))
        detail(part, season, meeting, council_observer=observer, delegates=delegates)


def _check_attendance(desk: Desk, members: Sequence[str], attendance: Sequence[Attended]) -> None:
    """Add validation errors for non-members, duplicates, and units both present and absent."""
    desk.faults.check_unique((member.unit for member in attendance), field="attendance")
    for index, member in enumerate(attendance):
        desk.faults.check(
            member.unit in members,
            f"{member.unit} không phải thành viên cụm, khối ngày họp; cơ quan, đơn vị khác ghi ở "
            "khách mời",
            under=MEMBERSHIP_CLAUSE,
            path=("attendance", index, "unit"),
        )
        desk.faults.check(
            not (member.came and member.in_writing),
            f"{member.unit} vừa dự họp vừa ghi vắng",
            under=clause_about("cluster.quorum"),
            path=("attendance", index, "in_writing"),
        )


def _check_seen_totals(desk: Desk, season: str, cards: Sequence[AgreedAsSeen]) -> None:
    """Add a Conflict error for each card whose total is not the one that the meeting saw."""
    streams = [Scorecard.stream_id(season, card.unit) for card in cards]
    totals = {}
    for scorecard in desk.states(Scorecard, streams):
        total, _ = scorecard.total_and_missing(Layer.AGREED)  # None if criteria lack points
        totals[scorecard.unit] = total
    for index, card in enumerate(cards):
        total = totals[card.unit]
        if card.seen is not None and card.seen != total:
            conflict = Conflict(
                f"tổng điểm của phiếu nay là {viet(total)}, không còn là {viet(card.seen)} như "
                "cuộc họp đã xem",
                under=clause_about("score.agree"),
                field="seen",
                standing="" if total is None else str(total),  # the current value, for the client
            )
            desk.faults.add(conflict, "cards", index)
