"""Demo: the end of the seven wards' year (`story.py`): the dispute, the conference, the awards.

Each function is one step of the demo, run on the date in its `@on`. `seeder.put` submits a
command, given its name, its path, its author and its fields. A to G are the wards, and C
heads their cluster. `OPEN_LAND` is the disputed criterion, I.3. Codes in brackets, such as
(B.II.4), are clauses of the regulation. An award's `level` is its kind: a certificate of
merit or an emulation flag, from the City or the district.
"""

from decimal import Decimal

from ledger.acts.disagreements.council_decisions import Decided
from ledger.acts.scoring.agreement import Agreed
from ledger.aggregates.award import Award
from ledger.aggregates.dispute import Ballot
from ledger.aggregates.meeting import MeetingKind
from ledger.demo.cards import hold_meeting
from ledger.demo.persons import CITY, CLERK, DISTRICT, INSPECTORATE, SECRETARY, as_member
from ledger.demo.places import COUNCIL, SEASON, STORY_CLUSTER
from ledger.demo.steps import DemoSeeder, on, paper
from ledger.demo.story import (
    CLUSTER_PATH,
    HEAD,
    OPEN_LAND,
    SUBMITTING_UNITS,
    A,
    B,
    C,
    D,
    E,
    F,
    G,
    card_path,
)

DISPUTE = "YK-01"

# The disagreement


@on("2024-12-19")
def disagreement(seeder: DemoSeeder) -> None:
    """Have ward A dispute criterion I.3, claiming 75 points instead of 70 (A.I.3)."""
    seeder.put(
        "dispute.raise",
        CLUSTER_PATH,
        as_member(A),
        code=DISPUTE,
        kind="SCORE",
        unit=A,
        criterion=OPEN_LAND,
        claimed="75",
        reason="Hai trong ba công trình đã xử lý xong trước ngày kiểm tra",
        documents=(paper("Biên bản xử lý mẫu số 21/BB-UBND ngày 28/11/2024"),),
    )


@on("2024-12-21")
def preparatory_meeting(seeder: DemoSeeder) -> None:
    """Agree the scores at a meeting of five wards out of seven, which is exactly the quorum.

    Ward A's criterion I.3 remains disputed (B.II.4, A.I.3).
    """
    code = f"{STORY_CLUSTER.code}-TRU-BI"
    seeder.put(
        "meeting.hold",
        f"{SEASON}/{code}",
        HEAD,
        kind=MeetingKind.PREPARATORY,
        cluster=STORY_CLUSTER.code,
        chair=C,
        present=(A, B, C, D, E),
        standing_body_present=True,
        minutes=paper("Biên bản họp trừ bị mẫu số 07/BB-CTĐ ngày 21/12/2024"),
    )
    seeder.put(
        "dispute.state-position",
        f"{SEASON}/{DISPUTE}",
        HEAD,
        statement="Cụm giữ mức 70 vì còn một công trình chưa xử lý xong",
    )
    seeder.put("dispute.reserve", f"{SEASON}/{DISPUTE}", as_member(A), meeting=code)
    seeder.put(
        "cluster.agree-scores",
        CLUSTER_PATH,
        HEAD,
        meeting=code,
        cards=[
            Agreed(unit=unit, unsettled=(OPEN_LAND,) if unit == A else ())
            for unit in SUBMITTING_UNITS
        ],
    )


@on("2024-12-22")
def escalation(seeder: DemoSeeder) -> None:
    """Report the disagreement for the council's decision."""
    seeder.put(
        "dispute.escalate",
        f"{SEASON}/{DISPUTE}",
        HEAD,
        reason="Họp trừ bị không thống nhất được",
        document=paper("Báo cáo mẫu số 08/BC-CTĐ ngày 22/12/2024"),
    )


@on("2024-12-23")
def council_decision(seeder: DemoSeeder) -> None:
    """Have the council give A 73 points on the disputed criterion, and notify the wards.

    Neither side asked for 73. A's total is then 938.50.
    """
    session = "HD-2312"
    seeder.put(
        "meeting.hold",
        f"{SEASON}/{session}",
        CLERK.actor(),
        kind=MeetingKind.COUNCIL,
        chair="UBNDQ",
        members=("UBNDQ", "PNV", "VP", "TTQ", "TCKH"),
        present=("UBNDQ", "PNV", "VP", "TTQ"),
        absent_in_writing=("TCKH",),
    )
    seeder.put(
        "dispute.decide",
        f"{SEASON}/{DISPUTE}",
        SECRETARY.actor(),
        effects=(Decided(unit=A, criterion=OPEN_LAND, points=Decimal(73), seen=Decimal(70)),),
        document=paper("Quyết định mẫu số 30/QĐ-HĐTĐKT ngày 23/12/2024"),
        reasons="Hai công trình đã xử lý xong được tính, một công trình còn lại trừ 2 điểm",
        ballot=Ballot(members=5, votes_for=5, in_writing=1),
        meeting=session,
    )
    seeder.put(
        "dispute.notify",
        f"{SEASON}/{DISPUTE}",
        HEAD,
        addressees=[m.code for m in STORY_CLUSTER.members],
    )


# The conference and after


@on("2024-12-24")
def conference(seeder: DemoSeeder) -> None:
    """Hold the year-end conference and nominate five units (A.II.3.3)."""
    meeting = hold_meeting(seeder, STORY_CLUSTER, MeetingKind.YEAREND, away=G)
    levels = {A: "CITY_MERIT", B: "CITY_FLAG", C: "CITY_MERIT", D: "CITY_FLAG", E: "CITY_MERIT"}
    for unit, level in levels.items():
        seeder.put("award.nominate", card_path(unit), HEAD, level=level, meeting=meeting)


@on("2024-12-26")
def verification(seeder: DemoSeeder) -> None:
    """Verify the scorecards of B to E; find E's shortcoming (B.II.3, B.III.1.2-3)."""
    for unit in (B, C, D, E):
        seeder.put(
            "scorecard.verify",
            card_path(unit),
            CLERK.actor(),
            document=paper("Biên bản thẩm định mẫu số 16/BB-HĐTĐKT ngày 26/12/2024"),
        )
    seeder.put(
        "conduct.find-shortcoming",
        card_path(E),
        SECRETARY.actor(),
        code="HC-01",
        kind="LIMITATION",
        ground="Chậm giải ngân vốn đầu tư công kéo dài, đã nhắc nhiều lần",
        document=paper("Kết luận mẫu số 33/KL-HĐTĐKT ngày 26/12/2024"),
    )


@on("2024-12-27")
def a_prosecution_and_a_departure(seeder: DemoSeeder) -> None:
    """Record that an official of D is prosecuted; let F leave by a decision of the City."""
    seeder.put(
        "conduct.record-prosecution",
        card_path(D),
        CLERK.actor(),
        on_behalf_of="CQDT",
        code="KT-01",
        stage="INVESTIGATION",
        person="n-001",
        document=paper("Quyết định khởi tố bị can mẫu số 50/QĐ-CQĐT ngày 27/12/2024"),
    )
    seeder.put(
        "cluster.leave",
        STORY_CLUSTER.code,
        CITY.actor(),
        unit=F,
        to_day="2024-12-29",
        document=paper("Quyết định mẫu số 99/QĐ-UBND ngày 27/12/2024 của UBND Thành phố"),
    )


@on("2024-12-30")
def proposals(seeder: DemoSeeder) -> None:
    """Propose awards for A and C as nominated, and for E a lower one than it was nominated for."""
    for unit, level in ((A, "CITY_MERIT"), (C, "CITY_MERIT"), (E, "LOCAL_MERIT")):
        seeder.put(
            "award.propose",
            card_path(unit),
            SECRETARY.actor(),
            level=level,
            document=paper("Tờ trình mẫu số 41/TTr-HĐTĐKT ngày 30/12/2024"),
        )


@on("2024-12-31")
def a_card_closed(seeder: DemoSeeder) -> None:
    """Close F's card: it is not assessed with the cluster it leaves."""
    seeder.put(
        "scorecard.close",
        card_path(F),
        CLERK.actor(),
        outcome="NOT_ASSESSED",
        reason="Đơn vị rời cụm theo quyết định của UBND Thành phố",
        document=paper("Quyết định mẫu số 99/QĐ-UBND ngày 27/12/2024 của UBND Thành phố"),
    )


@on("2025-01-10")
def decisions(seeder: DemoSeeder) -> None:
    """Grant A and C the City's certificate of merit, and E the district's."""
    for unit in (A, C):
        seeder.put(
            "award.decide",
            card_path(unit),
            CITY.actor(),
            outcome="GRANTED",
            level="CITY_MERIT",
            document=paper("Quyết định mẫu số 121/QĐ-UBND ngày 10/01/2025"),
        )
    seeder.put(
        "award.decide",
        card_path(E),
        DISTRICT.actor(),
        outcome="GRANTED",
        level="LOCAL_MERIT",
        document=paper("Quyết định mẫu số 12/QĐ-UBND ngày 10/01/2025 của UBND quận"),
    )


@on("2025-02-15")
def clean_conclusion(seeder: DemoSeeder) -> None:
    """Conclude the inspection of B without a violation."""
    seeder.put(
        "conduct.conclude-inspection",
        f"{card_path(B)}/TT-01",
        INSPECTORATE.actor(),
        outcome="CLEAN",
        document=paper("Kết luận mẫu số 05/KL-TTQ ngày 15/02/2025"),
    )


@on("2025-02-18")
def late_proposal(seeder: DemoSeeder) -> None:
    """Propose B's award, which was deferred while B was under inspection."""
    seeder.put(
        "award.propose",
        card_path(B),
        SECRETARY.actor(),
        level="CITY_FLAG",
        document=paper("Tờ trình bổ sung mẫu số 03/TTr-HĐTĐKT ngày 18/02/2025"),
        reason="Thanh tra kết luận không có vi phạm",
    )


@on("2025-02-20")
def names_of_persons(seeder: DemoSeeder) -> None:
    """Record a review of a second person of D, name both persons, and erase that name."""
    seeder.put(
        "conduct.record-deep-review",
        card_path(D),
        CLERK.actor(),
        on_behalf_of="UBKT",
        code="KDS-01",
        reviewed="MEMBER",
        as_of="2024-11-30",
        result="Đã kiểm điểm, rút kinh nghiệm",
        person="n-002",
        document=paper("Báo cáo kiểm điểm mẫu số 09-BC/UBKT ngày 30/11/2024"),
    )
    for person, name in (("n-001", "Nguyễn Văn Mẫu"), ("n-002", "Lê Thị Ví Dụ")):
        seeder.put("person.name", f"{COUNCIL}/{person}", CLERK.actor(), name=name)
    seeder.put(
        "person.erase",
        f"{COUNCIL}/n-002",
        CLERK.actor(),
        law="quy định mẫu về bảo vệ dữ liệu cá nhân",
        reason="Người được nêu tên yêu cầu xóa",
        document=paper("Công văn mẫu số 17/HĐTĐKT ngày 20/02/2025"),
    )


@on("2025-03-05")
def late_decision(seeder: DemoSeeder) -> None:
    """Grant B the flag of the City: the last act of the story."""
    seeder.put(
        "award.decide",
        card_path(B),
        CITY.actor(),
        outcome="GRANTED",
        level="CITY_FLAG",
        document=paper("Quyết định mẫu số 300/QĐ-UBND ngày 05/03/2025"),
    )


AWARD_OF_B = Award.stream_id(SEASON, B)
"""The stream of the story's last command, by which `seed_state` sees that the story is loaded."""
