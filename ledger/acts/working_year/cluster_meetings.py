"""Commands that record a meeting together with what it decided (kỳ họp và kết quả), atomically.

The preparatory meeting agrees the scores; the year-end conference votes, nominates units for awards
and introduces next year's leadership. Each of these steps is run as its own command.
"""

from collections.abc import Sequence
from typing import Annotated

from pydantic import Field

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.awarding.award_procedure import CountedVotes, record_cluster_ballot
from ledger.acts.awarding.awards import must_be_award, nominate
from ledger.acts.combined import Combined
from ledger.acts.disagreements.disputes import settle
from ledger.acts.lookups import require_registered
from ledger.acts.needed import Needed, NeededWhen
from ledger.acts.offering import CONFERRING, PREPARING, Offering
from ledger.acts.organising.clusters_leadership import introduce
from ledger.acts.rights import DELEGATED, HEAD
from ledger.acts.scope import resolve
from ledger.acts.scoring.adjustments import Adjusted
from ledger.acts.scoring.agreement import AGREED_FOR_GOOD, Agreed, agree
from ledger.acts.scoring.repeated_cuts import OtherMatter
from ledger.acts.scoring.review import OF_CLUSTER, adjust_all
from ledger.acts.working_year.meeting_details import UnitCame, detail, record_content
from ledger.acts.working_year.meetings import MANY, hold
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
from ledger.rulebook.regulation import NominatedLevel
from ledger.rulebook.sessions import AgendaItem, lacking

MEMBERS = clause_about("cluster.members")


class Attended(Value):
    """A member of the cluster on the day of a meeting: who came from it, if anyone."""

    unit: UnitCode
    came: PartsCame = ()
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
_NO_CHAIR = "phải ghi đơn vị chủ trì"
Chairing = Annotated[Chair | None, Needed(_NO_CHAIR)]
Attendance = Annotated[
    tuple[Attended, ...],
    Called("Dự họp", "Từng đơn vị thành viên; đơn vị không ghi ở đây là vắng."),
    Field(min_length=1, max_length=1_000),
    JUDGES_OTHERS,
]
Treated = Annotated[tuple[AgendaItem, ...], *ItemsTreated.__metadata__[:1], Field(max_length=50)]
Concluded = Annotated[
    Content | None, NeededWhen("khi ghi nội dung đã bàn mà không dẫn biên bản cuộc họp")
]
Invited = Annotated[Guests, MANY]
ChangedHere = Annotated[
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
    OF_CLUSTER + "/preparatory-meetings",
    says="Họp trừ bị: ghi cuộc họp và thống nhất điểm",
    records="meeting.held meeting.attendance-detailed scorecard.scores-agreed",
    about="score.agree",
    may=(HEAD, DELEGATED),
    ends_with_season=True,
    locks=AGREED_FOR_GOOD,
    then=("dispute.escalate", "year.report-agreed-scores", "cluster.hold-conference"),
    offer=Offering(needs=(PREPARING,), shared=True, outsiders=True, holds_meeting=True),
)
def hold_preparatory(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: NewMeeting,
    chair: Chairing = None,
    attendance: Attendance,
    guests: Invited = (),
    standing_body_present: StandingBodyCame = False,
    minutes: Minutes | None = None,
    items: Treated = (),
    content: Concluded = None,
    lines: ChangedHere = (),
    reason: WhyChanged = None,
    settled: Settlements = (),
    cards: AgreedCards = (),
    other_matter: OtherMatter = False,
) -> Receipt:
    """Record the preparatory meeting: who came, the figures changed at it, and the cards agreed.

    Lines that are `unsettled` stay open for the council. Figures changed at the meeting rest on its
    minutes if they name no document of their own.
    """
    transaction = Combined(desk)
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
    OF_CLUSTER + "/year-end-conferences",
    says="Hội nghị tổng kết: ghi hội nghị, bỏ phiếu, suy tôn",
    records="meeting.held meeting.attendance-detailed award.nominated",
    about="meeting.yearend",
    may=(HEAD, DELEGATED),
    ends_with_season=True,
    then=("year.report", "award.receive-file"),
    offer=Offering(needs=(CONFERRING,), shared=True, outsiders=True, holds_meeting=True),
)
def hold_conference(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    meeting: NewMeeting,
    chair: Chairing = None,
    attendance: Attendance,
    guests: Invited = (),
    standing_body_present: StandingBodyCame = False,
    council_observer: ObserverCame = False,
    minutes: Minutes | None = None,
    items: Treated = (),
    content: Concluded = None,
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
    lines: ChangedHere = (),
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
    transaction = Combined(desk)
    if items and introduced:
        items = tuple(dict.fromkeys((*items, "LEADERSHIP_INTRODUCED")))
    _add_meeting(
        transaction, desk, season, cluster, MeetingKind.YEAREND, meeting, attendance,
        chair=chair, guests=guests, standing_body=standing_body_present, minutes=minutes,
        items=items, content=content, observer=council_observer,
    )  # fmt: skip
    in_writing = sum(member.in_writing for member in attendance)
    desk.faults.once((nominee.unit for nominee in elected), field="elected")
    if desk.scope.rules.scoring.agreed:
        _add_agreement(
            transaction, desk, season, cluster, meeting, minutes, lines, reason, settled, cards,
            other_matter=other_matter,
        )  # fmt: skip
    else:
        says = "quy định không có bước thống nhất điểm"
        desk.faults.check(not (lines or settled or cards), says, field="cards")
    _add_elections(
        transaction, desk, season, cluster, meeting, elected,
        in_writing=in_writing, minutes=minutes, ballot_paper=document or minutes,
    )  # fmt: skip
    says = "phải ghi năm thi đua mà đơn vị được giới thiệu làm trưởng, phó"
    if introduced and desk.faults.check(for_season, says, field="for_season"):
        for index, leader in enumerate(introduced):
            with transaction.part("introduced", index) as part:
                introduce(
                    part, season, cluster, unit=leader.unit, role=leader.role,
                    for_season=for_season or "", meeting=meeting, document=minutes,
                )  # fmt: skip
    return transaction.record()


def _add_elections(  # noqa: PLR0913 — each is a fact of the meeting
    transaction: Combined,
    desk: Desk,
    season: str,
    cluster: str,
    meeting: str,
    nominees: Sequence[Elected],
    *,
    in_writing: int,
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
                    in_writing=in_writing, results=(votes,), document=ballot_paper,
                )  # fmt: skip
        if nominee.nominated:
            with transaction.part("elected", index) as part:
                nominate(part, season, unit, level=level, meeting=meeting, document=minutes)
        for title in dict.fromkeys(title for title in nominee.titles if title != level):
            with transaction.part("elected", index) as part:
                must_be_award(part, title, [c for c in rules.requestable if c in rules.titles])
                nominate(part, season, unit, level=title, meeting=meeting, document=minutes)


def _add_agreement(  # noqa: PLR0913, PLR0917 — each is a fact of the meeting
    transaction: Combined,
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
        scope = resolve(
            desk.ledger,
            {"season": season, "dispute": settlement.dispute},
            desk.mandate.on,
            strict=False,
        )
        says = f"ý kiến {settlement.dispute} không thuộc cụm, khối {cluster}"
        if desk.faults.check(
            scope.cluster == cluster, says, under=MEMBERS, path=("settled", index)
        ):
            with transaction.part("settled", index) as part:
                settle(
                    part, season, settlement.dispute, outcome=settlement.outcome, meeting=meeting
                )
    if cards:
        with transaction.part() as part:
            agree(part, season, cluster, meeting=meeting, cards=cards, document=minutes)


def _add_meeting(  # noqa: PLR0913 — each is a fact of the meeting
    transaction: Combined,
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
    state, day = desk.scope.cluster_state, desk.mandate.on
    members = state.roster(day) if state else ()
    _check_attendance(desk, members, attendance)
    require_registered(desk, guests, "guests")
    desk.faults.check(chair, _NO_CHAIR, under=kind.clause, field="chair")
    present = [member.unit for member in attendance if member.came and member.unit in members]
    is_recorded = False
    with transaction.part() as part:
        hold(
            part, season, meeting, kind=kind, cluster=cluster,
            chair=chair or next(iter(present), ""),
            present=(*present, *(g for g in guests if g not in members)),
            absent_in_writing=tuple(
                member.unit
                for member in attendance
                if member.in_writing and not member.came and member.unit in members
            ),
            standing_body_present=standing_body, minutes=minutes,
        )  # fmt: skip
        is_recorded = True
    if members and not is_recorded:
        with transaction.stand_in_part() as part:
            hold(
                part, season, meeting, kind=kind, cluster=cluster, chair=members[0], present=members
            )
        present = [*members]
    head = state.holder("HEAD", day, season) if state else None
    host = desk.ledger.state(Meeting, season, meeting).host
    parts = {member.unit: member.came for member in attendance}

    def delegation(unit: str) -> UnitCame:
        came = (parts.get(unit) or ("OTHER",)) if unit in present else ()
        if not came:
            return UnitCame(unit=unit, came=came, right=None)
        missing = lacking(kind.value, unit, came, head=head, host=host, rules=desk.scope.rules)
        return UnitCame(unit=unit, came=came, right=not missing)

    with transaction.part() as part:
        delegates = tuple(map(delegation, members))
        detail(part, season, meeting, council_observer=observer, delegates=delegates)
    if items or content:
        with transaction.part() as part:
            record_content(
                part, season, meeting, items=tuple(items) or ("OTHER",), content=content,
                document=minutes,
            )  # fmt: skip


def _check_attendance(desk: Desk, members: Sequence[str], attendance: Sequence[Attended]) -> None:
    """Add validation errors for non-members, duplicates, and units both present and absent."""
    desk.faults.once((member.unit for member in attendance), field="attendance")
    for index, member in enumerate(attendance):
        desk.faults.check(
            member.unit in members,
            f"{member.unit} không phải thành viên cụm, khối ngày họp; cơ quan, đơn vị khác ghi ở "
            "khách mời",
            under=MEMBERS,
            path=("attendance", index, "unit"),
        )
        desk.faults.check(
            not (member.came and member.in_writing),
            f"{member.unit} vừa dự họp vừa ghi vắng",
            under=clause_about("cluster.quorum"),
            path=("attendance", index, "in_writing"),
        )


def _check_seen_totals(desk: Desk, season: str, cards: Sequence[AgreedAsSeen]) -> None:
    """Refuse cards whose total is no longer the one that the meeting saw."""
    states = desk.states(Scorecard, [Scorecard.stream_id(season, card.unit) for card in cards])
    totals = {card.code(2): card.sum(Layer.AGREED)[0] for card in states}
    for index, card in enumerate(cards):
        total = totals[card.unit]
        if card.seen is not None and card.seen != total:
            conflict = Conflict(
                f"tổng điểm của phiếu nay là {viet(total)}, không còn là {viet(card.seen)} như "
                "cuộc họp đã xem",
                under=clause_about("score.agree"),
                field="seen",
                standing="" if total is None else str(total),
            )
            desk.faults.add(conflict, "cards", index)
