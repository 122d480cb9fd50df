"""Demo: the last weeks of the running season, which leave work for every role (việc đang chờ)."""

from datetime import timedelta
from decimal import Decimal

from ledger.acts.organising.names import NamedMember
from ledger.acts.scoring.agreement import Agreed
from ledger.aggregates.award import StandardFound
from ledger.aggregates.guidance import Quota
from ledger.aggregates.meeting import Meeting, MeetingKind
from ledger.aggregates.meeting.terms import member_code
from ledger.aggregates.scorecard import Scorecard
from ledger.demo.cards import addressees, card_of, hold, on_cards
from ledger.demo.figures import self_scored
from ledger.demo.persons import CLERK, DISTRICT, INSPECTORATE, SECRETARY, lead, member
from ledger.demo.places import RUNNING
from ledger.demo.reviews import completing_decisions, opening_decisions, scored_by
from ledger.demo.running import AHEAD, DISPUTING, OFFICES, of_today, only
from ledger.demo.steps import Decision, DemoSeeder, ago
from ledger.demo.story import HEAD, OPEN_LAND, A, B, C, D
from ledger.ledger import Ledger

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
REVIEWED = (AHEAD, OFFICES, only(DISPUTING, A, B, C, D))
"""E's card waits for the Head's review, and G has sent none."""
LOWERED = {
    B: (OPEN_LAND, 6, "Hai công trình xây dựng sai phép chưa xử lý xong"),
    A: ("I.4", 8, "Ba điểm tập kết rác sai quy định còn tồn tại khi kiểm tra"),
    D: ("I.6", 4, "Thiếu minh chứng về tỷ lệ tiêm chủng"),
}
"""The line that the Head lowers, by how much, and why."""
DISPUTES = {
    B: ("YK-01", "Một trong hai công trình đã tháo dỡ xong trước ngày kiểm tra"),
    A: ("YK-02", "Hai điểm tập kết rác thuộc dự án do Thành phố quản lý"),
}
"""B's is about the criterion that the council decided for A in the finished season."""
FLAG, MERIT, LOCAL = "CO-TP", "BK-TP", "GK-PHUONG"
_RANKED = sorted(AHEAD.members, key=lambda m: (m.rating != "EXCELLENT", -m.points))
NOMINATED = dict(
    zip((m.code for m in _RANKED), (FLAG, FLAG, MERIT, MERIT, LOCAL, LOCAL), strict=False)
)
"""The flags wait for the ballot. Of each other award, one is proposed and one waits for it."""


@ago(18)
def reviews(seeder: DemoSeeder) -> None:
    """Open the reviews, and score the lines of the Head and of the standing body."""
    for cluster in REVIEWED:
        on_cards(seeder, "scorecard.open-review", cluster, lead(cluster.head), opening_decisions)
        on_cards(seeder, "scorecard.score", cluster, lead(cluster.head), scored_by("HEAD"))
        on_cards(seeder, "scorecard.score", cluster, CLERK.actor(), scored_by("STANDING_BODY"))


@ago(16)
def adjustments(seeder: DemoSeeder) -> None:
    """Lower one line of three wards."""
    for unit, (criterion, less, reason) in LOWERED.items():
        before = _self_score(unit, criterion)
        seeder.put(
            "scorecard.adjust", f"{RUNNING}/{unit}", HEAD, criterion=criterion, seen=before,
            points=before - less, reason=reason, with_deputy=unit != B,
            documents=(of_today(seeder, "Biên bản kiểm tra mẫu số 11/BB-KT"),),
        )  # fmt: skip


@ago(15)
def notices(seeder: DemoSeeder) -> None:
    """Complete the reviews and announce their results."""
    for cluster, full_cluster in zip(REVIEWED, (AHEAD, OFFICES, DISPUTING), strict=True):
        on_cards(
            seeder, "scorecard.complete-review", cluster, lead(cluster.head), completing_decisions
        )
        seeder.put(
            "cluster.notify-results",
            f"{RUNNING}/{cluster.code}",
            lead(cluster.head),
            units=[m.code for m in cluster.members],
            addressees=addressees(full_cluster),
            document=of_today(seeder, f"Thông báo kết quả rà soát của {cluster.name}"),
        )


@ago(12)
def disagreements(seeder: DemoSeeder) -> None:
    """Raise two disagreements, each for the unit's own figure."""
    for unit, (code, reason) in DISPUTES.items():
        _claim(seeder, unit, code, reason)


@ago(10)
def agreement(seeder: DemoSeeder) -> None:
    """Agree the cards of the first cluster and of the offices."""
    for cluster in (AHEAD, OFFICES):
        seeder.put(
            "cluster.agree-scores",
            f"{RUNNING}/{cluster.code}",
            lead(cluster.head),
            meeting=hold(seeder, cluster, MeetingKind.PREPARATORY),
            cards=[Agreed(unit=m.code) for m in cluster.members],
        )


@ago(8)
def verification(seeder: DemoSeeder) -> None:
    """Verify the first cluster's figures; those of the offices wait."""
    document = of_today(seeder, "Biên bản thẩm định mẫu số 14/BB-HĐTĐKT")
    decisions: list[Decision] = [
        (Scorecard, card_of(unit.code, RUNNING), lambda card: card.verify(document=document))
        for unit in AHEAD.members
    ]
    seeder.together(
        "scorecard.verify", CLERK.actor(), decisions, season=RUNNING, cluster=AHEAD.code
    )


@ago(7)
def escalations(seeder: DemoSeeder) -> None:
    """Keep the lowered figures, and report both disagreements to the council."""
    for unit, (code, _) in DISPUTES.items():
        dispute = f"{RUNNING}/{code}"
        seeder.put(
            "dispute.state-position", dispute, HEAD, statement=f"Giữ điểm. {LOWERED[unit][2]}"
        )
        seeder.put(
            "dispute.escalate",
            dispute,
            HEAD,
            reason="Cụm và đơn vị không thống nhất được",
            document=of_today(seeder, "Báo cáo mẫu số 12/BC-CTĐ"),
        )


@ago(6)
def conference(seeder: DemoSeeder) -> None:
    """Hold the first cluster's year-end conference and nominate."""
    meeting = hold(seeder, AHEAD, MeetingKind.YEAREND)
    for unit, level in NOMINATED.items():
        seeder.put(
            "award.nominate", f"{RUNNING}/{unit}", lead(AHEAD.head), level=level, meeting=meeting
        )


@ago(5)
def inspection(seeder: DemoSeeder) -> None:
    """Begin an inspection of an office, which is still to be concluded."""
    seeder.put(
        "conduct.open-inspection", f"{RUNNING}/{OFFICES.members[1].code}", INSPECTORATE.actor(),
        code="TT-02", body="Thanh tra quận Mẫu", signs_of_violation=True,
        subject="Thanh tra việc mua sắm tài sản công",
        document=of_today(seeder, "Quyết định mẫu số 52/QĐ-TTQ"),
    )  # fmt: skip


@ago(4)
def standards(seeder: DemoSeeder) -> None:
    """Find the standards of the City's awards met, and publish the nominations."""
    document = of_today(seeder, "Biên bản mẫu số 16/BB-HĐTĐKT")
    met = [StandardFound(standard="Tiêu chuẩn theo Luật Thi đua, khen thưởng", met=True)]
    for unit, level in NOMINATED.items():
        if level != LOCAL:
            path, clerk = f"{RUNNING}/{unit}", CLERK.actor()
            seeder.put(
                "award.find-standards", path, clerk, level=level, standards=met, document=document
            )
            seeder.put(
                "award.publish", path, clerk, level=level, first_day=seeder.on, document=document,
                last_day=seeder.on + timedelta(1), place="Cổng thông tin điện tử quận Mẫu",
            )  # fmt: skip


@ago(2)
def proposals(seeder: DemoSeeder) -> None:
    """Propose one award for the City to decide, and one for the district."""
    for level in (MERIT, LOCAL):
        unit = next(unit for unit, unit_level in NOMINATED.items() if unit_level == level)
        document = of_today(seeder, "Tờ trình mẫu số 35/TTr-HĐTĐKT")
        seeder.put(
            "award.propose", f"{RUNNING}/{unit}", SECRETARY.actor(), level=level, document=document
        )


@ago(2)
def rival_claim(seeder: DemoSeeder) -> None:
    """Raise D's claim, which waits for the Head. It bears on the flag that A's claim is about."""
    _claim(seeder, D, "YK-03", "Đã có báo cáo của Trạm y tế về tỷ lệ tiêm chủng")


@ago(1)
def leave_a_disagreement_unsettled(seeder: DemoSeeder) -> None:
    """Agree the two disputed cards but for their lines, so that the council can decide those."""
    seeder.put(
        "cluster.agree-scores",
        f"{RUNNING}/{DISPUTING.code}",
        HEAD,
        meeting=hold(seeder, DISPUTING, MeetingKind.PREPARATORY),
        cards=[Agreed(unit=unit, unsettled=(LOWERED[unit][0],)) for unit in DISPUTES],
    )


@ago(1)
def one_flag(seeder: DemoSeeder) -> None:
    """Give the disputing cluster a single flag, which then hangs on the council's decisions."""
    seeder.put(
        "guidance.issue", RUNNING, DISTRICT.actor(),
        quotas=[Quota(cluster=DISPUTING.code, level=FLAG, number=1)],
        document=of_today(seeder, "Hướng dẫn mẫu số 215/HD-UBND"),
    )  # fmt: skip


@ago(1)
def session(seeder: DemoSeeder) -> None:
    """Open the council's session, with nothing decided yet: the demo's last act."""
    persons = [
        NamedMember(member=member_code(number), name=name, title=title)
        for number, (name, title) in enumerate(COUNCILLORS.items(), start=1)
    ]
    members = [person.member for person in persons]
    seeder.put(
        "meeting.hold", f"{RUNNING}/{SESSION}", CLERK.actor(), kind=MeetingKind.COUNCIL,
        chair=members[0], secretary=members[-1], members=members, present=members, persons=persons,
        appointment=of_today(seeder, "Quyết định mẫu số 61/QĐ-UBND"),
    )  # fmt: skip


def is_told(ledger: Ledger) -> bool:
    """Return whether the last act is recorded."""
    return bool(ledger.journal.history(Meeting.stream_id(RUNNING, SESSION)))


def _claim(seeder: DemoSeeder, unit: str, code: str, reason: str) -> None:
    criterion = LOWERED[unit][0]
    seeder.put(
        "dispute.raise", f"{RUNNING}/{DISPUTING.code}", member(unit), code=code, kind="SCORE",
        unit=unit, criterion=criterion, claimed=_self_score(unit, criterion), reason=reason,
        documents=(of_today(seeder, "Báo cáo giải trình mẫu"),),
    )  # fmt: skip


def _self_score(unit: str, criterion: str) -> Decimal:
    (of_unit,) = only(DISPUTING, unit).members
    return self_scored(DISPUTING, of_unit)[criterion].quantize(Decimal("0.01"))
