"""Demo: the last weeks of the running season, which leave work for every role (việc đang chờ).

Each `@days_ago(n)` function records commands n days before the day on which the demo is loaded.
Units are scored in clusters, each led by a Head unit that reviews the members' scorecards
("cards") by criterion ("line"). The standing body is the secretariat of the awards council.

`AHEAD`, the first cluster, gets as far as award proposals. `OFFICES` stops at agreed scores. In
`DISPUTING`, whose wards are called A to G, three wards contest points that the Head lowered.
"""

from datetime import timedelta
from decimal import Decimal
from typing import NamedTuple

from ledger.acts.organising.names import NamedMember
from ledger.acts.scoring.agreement import Agreed
from ledger.aggregates.award import StandardFound
from ledger.aggregates.guidance import Quota
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.aggregates.meeting.terms import member_code
from ledger.aggregates.scorecard import Scorecard
from ledger.demo.cards import addressees, apply_to_cards, card_stream, hold_meeting
from ledger.demo.invented_scores import invent_self_scores
from ledger.demo.persons import CLERK, DISTRICT, INSPECTORATE, SECRETARY, as_leader, as_member
from ledger.demo.places import RUNNING_SEASON
from ledger.demo.reviews import completing_decisions, opening_decisions, scoring_decisions
from ledger.demo.running import AHEAD, DISPUTING, OFFICES, document_of_today, with_members
from ledger.demo.steps import Decision, DemoSeeder, days_ago
from ledger.demo.story import HEAD, OPEN_LAND, A, B, C, D
from ledger.ledger import Ledger


class _Lowering(NamedTuple):
    """The Head's reduction of one line of a unit's self-score."""

    criterion: str
    points_taken: int
    reason: str


SESSION = "HD-01"
"""The council's session, which is to hear the two disagreements."""
COUNCILLORS = {
    "Hoàng Văn Mẫu": "Chủ tịch UBND quận, Chủ tịch Hội đồng",
    "Trần Thị Mẫu": "Phó Chủ tịch UBND quận",
    "Lê Văn Mẫu": "Trưởng phòng Nội vụ",
    "Phạm Thị Mẫu": "Chánh Văn phòng HĐND và UBND quận",
    "Ngô Văn Mẫu": "Chánh Thanh tra quận",
    "Vũ Thị Mẫu": "Trưởng phòng Tài chính - Kế hoạch",
    "Đặng Văn Mẫu": "Chủ tịch Ủy ban Mặt trận Tổ quốc quận",
    "Bùi Thị Mẫu": "Chủ tịch Hội Liên hiệp Phụ nữ quận",
    "Đỗ Văn Mẫu": "Phó Trưởng phòng Nội vụ",
}
"""The invented members with their titles; the first chairs, the last keeps the minutes."""
REVIEWED_CLUSTERS = (AHEAD, OFFICES, with_members(DISPUTING, A, B, C, D))
"""E's card waits for the Head's review, and G has sent none."""
LOWERINGS = {
    B: _Lowering(OPEN_LAND, 6, "Hai công trình xây dựng sai phép chưa xử lý xong"),
    A: _Lowering("I.4", 8, "Ba điểm tập kết rác sai quy định còn tồn tại khi kiểm tra"),
    D: _Lowering("I.6", 4, "Thiếu minh chứng về tỷ lệ tiêm chủng"),
}
"""By ward. The reasons: illegal buildings, illegal rubbish dumps, unproven vaccination rates."""
DISPUTES = {
    B: ("YK-01", "Một trong hai công trình đã tháo dỡ xong trước ngày kiểm tra"),
    A: ("YK-02", "Hai điểm tập kết rác thuộc dự án do Thành phố quản lý"),
}
"""Code and reason, by unit. B contests the criterion that the council decided for A last season."""
# Award codes: the City's emulation flag, its certificate of merit, and the district's own award.
FLAG, MERIT, LOCAL = "CO-TP", "BK-TP", "GK-PHUONG"
_RANKED = sorted(AHEAD.members, key=lambda unit: (unit.rating != "EXCELLENT", -unit.points))
"""Units whose party organisation is rated excellent come first, then by points."""
NOMINATED = dict(
    zip((unit.code for unit in _RANKED), (FLAG, FLAG, MERIT, MERIT, LOCAL, LOCAL), strict=False)
)
"""Two nominees per award. The flag's await a ballot; one for each other award is proposed."""


@days_ago(18)
def reviews(seeder: DemoSeeder) -> None:
    """Open the reviews, and score the lines of the Head and of the standing body."""
    for cluster in REVIEWED_CLUSTERS:
        apply_to_cards(
            seeder, "scorecard.open-review", cluster, as_leader(cluster.head), opening_decisions
        )
        apply_to_cards(
            seeder, "scorecard.score", cluster, as_leader(cluster.head), scoring_decisions("HEAD")
        )
        apply_to_cards(
            seeder, "scorecard.score", cluster, CLERK.actor(), scoring_decisions("STANDING_BODY")
        )


@days_ago(16)
def adjustments(seeder: DemoSeeder) -> None:
    """Lower one line of three wards; in B's case the Head acts without the cluster's deputy."""
    for unit, (criterion, points_taken, reason) in LOWERINGS.items():
        before = _self_score(unit, criterion)
        seeder.put(
            "scorecard.adjust", f"{RUNNING_SEASON}/{unit}", HEAD, criterion=criterion, seen=before,
            points=before - points_taken, reason=reason, with_deputy=unit != B,
            documents=(document_of_today(seeder, "Biên bản kiểm tra mẫu số 11/BB-KT"),),
        )  # fmt: skip


@days_ago(15)
def notices(seeder: DemoSeeder) -> None:
    """Complete the reviews and announce their results."""
    for cluster, full_cluster in zip(REVIEWED_CLUSTERS, (AHEAD, OFFICES, DISPUTING), strict=True):
        apply_to_cards(
            seeder,
            "scorecard.complete-review",
            cluster,
            as_leader(cluster.head),
            completing_decisions,
        )
        seeder.put(
            "cluster.notify-results",
            f"{RUNNING_SEASON}/{cluster.code}",
            as_leader(cluster.head),
            units=[m.code for m in cluster.members],
            addressees=addressees(full_cluster),
            document=document_of_today(seeder, f"Thông báo kết quả rà soát của {cluster.name}"),
        )


@days_ago(12)
def disagreements(seeder: DemoSeeder) -> None:
    """Raise two disagreements, each for the unit's own figure."""
    for unit, (code, reason) in DISPUTES.items():
        _claim(seeder, unit, code, reason)


@days_ago(10)
def agreement(seeder: DemoSeeder) -> None:
    """Agree the cards of the first cluster and of the offices."""
    for cluster in (AHEAD, OFFICES):
        seeder.put(
            "cluster.agree-scores",
            f"{RUNNING_SEASON}/{cluster.code}",
            as_leader(cluster.head),
            meeting=hold_meeting(seeder, cluster, MeetingKind.PREPARATORY),
            cards=[Agreed(unit=m.code) for m in cluster.members],
        )


@days_ago(8)
def verification(seeder: DemoSeeder) -> None:
    """Verify the first cluster's figures; those of the offices wait."""
    document = document_of_today(seeder, "Biên bản thẩm định mẫu số 14/BB-HĐTĐKT")
    decisions: list[Decision] = [
        (
            Scorecard,
            card_stream(unit.code, RUNNING_SEASON),
            lambda card: card.verify(document=document),
        )
        for unit in AHEAD.members
    ]
    seeder.put_together(
        "scorecard.verify", CLERK.actor(), decisions, season=RUNNING_SEASON, cluster=AHEAD.code
    )


@days_ago(7)
def escalations(seeder: DemoSeeder) -> None:
    """Keep the lowered figures, and report both disagreements to the council."""
    for unit, (code, _) in DISPUTES.items():
        dispute = f"{RUNNING_SEASON}/{code}"
        statement = f"Giữ điểm. {LOWERINGS[unit].reason}"  # «The points stay.»
        seeder.put("dispute.state-position", dispute, HEAD, statement=statement)
        seeder.put(
            "dispute.escalate",
            dispute,
            HEAD,
            reason="Cụm và đơn vị không thống nhất được",
            document=document_of_today(seeder, "Báo cáo mẫu số 12/BC-CTĐ"),
        )


@days_ago(6)
def conference(seeder: DemoSeeder) -> None:
    """Hold the first cluster's year-end conference and nominate."""
    meeting = hold_meeting(seeder, AHEAD, MeetingKind.YEAREND)
    for unit, level in NOMINATED.items():
        seeder.put(
            "award.nominate",
            f"{RUNNING_SEASON}/{unit}",
            as_leader(AHEAD.head),
            level=level,
            meeting=meeting,
        )


@days_ago(5)
def inspection(seeder: DemoSeeder) -> None:
    """Begin an inspection of an office, which is still to be concluded."""
    seeder.put(
        "conduct.open-inspection", f"{RUNNING_SEASON}/{OFFICES.members[1].code}",
        INSPECTORATE.actor(), code="TT-02", body="Thanh tra quận Mẫu", signs_of_violation=True,
        subject="Thanh tra việc mua sắm tài sản công",
        document=document_of_today(seeder, "Quyết định mẫu số 52/QĐ-TTQ"),
    )  # fmt: skip


@days_ago(4)
def standards(seeder: DemoSeeder) -> None:
    """Find the standards of the City's awards met, and publish the nominations."""
    document = document_of_today(seeder, "Biên bản mẫu số 16/BB-HĐTĐKT")
    met = [StandardFound(standard="Tiêu chuẩn theo Luật Thi đua, khen thưởng", met=True)]
    for unit, level in NOMINATED.items():
        if level != LOCAL:
            path, clerk = f"{RUNNING_SEASON}/{unit}", CLERK.actor()
            seeder.put(
                "award.find-standards", path, clerk, level=level, standards=met, document=document
            )
            seeder.put(
                "award.publish", path, clerk, level=level, first_day=seeder.on, document=document,
                last_day=seeder.on + timedelta(1), place="Cổng thông tin điện tử quận Mẫu",
            )  # fmt: skip


@days_ago(2)
def proposals(seeder: DemoSeeder) -> None:
    """Propose one award for the City to decide, and one for the district."""
    for level in (MERIT, LOCAL):
        unit = next(unit for unit, unit_level in NOMINATED.items() if unit_level == level)
        document = document_of_today(seeder, "Tờ trình mẫu số 35/TTr-HĐTĐKT")
        seeder.put(
            "award.propose",
            f"{RUNNING_SEASON}/{unit}",
            SECRETARY.actor(),
            level=level,
            document=document,
        )


@days_ago(2)
def rival_claim(seeder: DemoSeeder) -> None:
    """Raise D's claim, which waits for the Head. It bears on the flag that A's claim is about."""
    _claim(seeder, D, "YK-03", "Đã có báo cáo của Trạm y tế về tỷ lệ tiêm chủng")


@days_ago(1)
def leave_a_disagreement_unsettled(seeder: DemoSeeder) -> None:
    """Agree the two disputed cards but for their lines, so that the council can decide those."""
    seeder.put(
        "cluster.agree-scores",
        f"{RUNNING_SEASON}/{DISPUTING.code}",
        HEAD,
        meeting=hold_meeting(seeder, DISPUTING, MeetingKind.PREPARATORY),
        cards=[Agreed(unit=unit, unsettled=(LOWERINGS[unit].criterion,)) for unit in DISPUTES],
    )


@days_ago(1)
def one_flag(seeder: DemoSeeder) -> None:
    """Give the disputing cluster a single flag, which then hangs on the council's decisions."""
    seeder.put(
        "guidance.issue", RUNNING_SEASON, DISTRICT.actor(),
        quotas=[Quota(cluster=DISPUTING.code, level=FLAG, number=1)],
        document=document_of_today(seeder, "Hướng dẫn mẫu số 215/HD-UBND"),
    )  # fmt: skip


@days_ago(1)
def session(seeder: DemoSeeder) -> None:
    """Open the council's session, with nothing decided yet: the demo's last act."""
    persons = [
        NamedMember(member=member_code(number), name=name, title=title)
        for number, (name, title) in enumerate(COUNCILLORS.items(), start=1)
    ]
    members = [person.member for person in persons]
    seeder.put(
        "meeting.hold", f"{RUNNING_SEASON}/{SESSION}", CLERK.actor(), kind=MeetingKind.COUNCIL,
        chair=members[0], secretary=members[-1], members=members, present=members, persons=persons,
        appointment=document_of_today(seeder, "Quyết định mẫu số 61/QĐ-UBND"),
    )  # fmt: skip


def is_fully_recorded(ledger: Ledger) -> bool:
    """Return whether the demo's last act, the opening of the council's session, is recorded."""
    return bool(ledger.journal.history(Meeting.stream_id(RUNNING_SEASON, SESSION)))


def _claim(seeder: DemoSeeder, unit: str, code: str, reason: str) -> None:
    """Raise a ward's disagreement, which claims its self-score back on the lowered line."""
    criterion = LOWERINGS[unit].criterion
    seeder.put(
        "dispute.raise", f"{RUNNING_SEASON}/{DISPUTING.code}", as_member(unit), code=code,
        kind="SCORE", unit=unit, criterion=criterion, claimed=_self_score(unit, criterion),
        reason=reason, documents=(document_of_today(seeder, "Báo cáo giải trình mẫu"),),
    )  # fmt: skip


def _self_score(unit: str, criterion: str) -> Decimal:
    (member,) = with_members(DISPUTING, unit).members
    return invent_self_scores(DISPUTING, member)[criterion].quantize(Decimal("0.01"))
