"""Demo: what the clusters adopt, register, hold and report during the year (năm hoạt động mẫu).

`STORY_CLUSTER` (units A to G) does everything, except that G registers no model (an exemplary
initiative), is absent and gets reminders. The five other clusters adopt their rules and send their
two reports. `@on` schedules a step for a day. Codes such as A.II.2.3.a cite the regulation.
"""

from collections.abc import Iterable

from ledger.acts.working_year.meeting_details import UnitCame
from ledger.aggregates.year import ClusterYear
from ledger.demo.persons import CLERK, FINANCE, INSPECTORATE, OFFICER, SECRETARY, as_member
from ledger.demo.persons import as_leader as led_by
from ledger.demo.places import ALL_CLUSTERS, CLUSTERS, SEASON, STORY_CLUSTER, UNIT_NAMES
from ledger.demo.steps import DemoSeeder, on, paper
from ledger.demo.story import CLUSTER_PATH, HEAD, A, B, C, D, E, F, G, card_path
from ledger.rulebook.meeting_requirements import AgendaItem, DelegateKind

SIGNING, MIDYEAR, YEAREND, PREPARATORY = (
    f"{STORY_CLUSTER.code}-{what}" for what in ("GIAO-UOC", "SO-KET", "TONG-KET", "TRU-BI")
)
BOTH_DELEGATES: tuple[DelegateKind, ...] = ("LEADER", "SECTION")
MODELS = {
    A: ("MODEL", "Tuyến phố xanh, sạch, đẹp"),
    B: ("MODEL", "Một cửa không chờ"),
    C: ("TOPIC", "Kỷ cương hành chính"),
    D: ("TOPIC", "Giải phóng mặt bằng đúng hạn"),
    E: ("MODEL", "Tổ dân phố số"),
    F: ("TOPIC", "An toàn phòng cháy, chữa cháy khu dân cư"),
}
"""What six units register in January; G registers nothing."""


# January to June


@on("2024-01-18")
def models(seeder: DemoSeeder) -> None:
    """Register models and topics in January; E tells the Head only (A.II.2.3.a)."""
    for unit, (kind, title) in MODELS.items():
        seeder.put(
            "year.register-model",
            CLUSTER_PATH,
            as_member(unit),
            kind=kind,
            title=title,
            sent_to=("HEAD",) if unit == E else ("COUNCIL", "HEAD"),
            document=paper(f"Bản đăng ký mẫu của {UNIT_NAMES[unit]} ngày 18/01/2024"),
        )


@on("2024-02-02")
def reminded_of_models(seeder: DemoSeeder) -> None:
    """Remind G, as the standing body, that January has passed (C.2-1)."""
    seeder.put(
        "year.remind",
        CLUSTER_PATH,
        CLERK.actor(),
        duty="MODELS",
        units=(G,),
        document=paper("Công văn mẫu số 12/PNV-TĐKT ngày 02/02/2024"),
    )


@on("2024-02-20")
def opinions(seeder: DemoSeeder) -> None:
    """Take part in drafting: A on the rules, D on the scale (A.II.2.3.b)."""
    for unit, topic, content in (
        (A, "REGULATION", "Đề nghị ghi rõ hạn gửi điểm tự chấm trong quy chế"),
        (D, "SCALE", "Đề nghị tăng điểm giải phóng mặt bằng"),
    ):
        seeder.put("year.give-opinion", CLUSTER_PATH, as_member(unit), about=topic, content=content)


@on("2024-03-15")
def papers(seeder: DemoSeeder) -> None:
    """Adopt rules and programme and sign the pledge at the conference (A.II.1.1, A.II.1.2)."""
    units = tuple(m.code for m in STORY_CLUSTER.members)
    for kind, citation in (
        ("REGULATION", "Quy chế mẫu số 01/QC-CTĐ ngày 15/03/2024"),
        ("PROGRAMME", "Chương trình mẫu số 02/CTr-CTĐ ngày 15/03/2024"),
        ("PLEDGE", "Bản giao ước thi đua mẫu năm 2024"),
    ):
        seeder.put(
            "year.adopt-document",
            CLUSTER_PATH,
            HEAD,
            kind=kind,
            document=paper(citation),
            meeting=SIGNING,
            signers=units if kind == "PLEDGE" else (),
            self_score_due="2024-12-06" if kind == "REGULATION" else None,
        )
    _record_attendance(
        seeder,
        SIGNING,
        {unit: BOTH_DELEGATES for unit in units if unit != F} | {F: ("SECTION",)},
        wrong=(F,),
    )
    _record_agenda(
        seeder,
        SIGNING,
        (
            "PLEDGE_SIGNED",
            "MOVEMENT_LAUNCHED",
            "REGULATION_ADOPTED",
            "PROGRAMME_ROLLED_OUT",
            "MEASURES_AGREED",
        ),
        "Bảy đơn vị ký giao ước, thông qua quy chế và chương trình",
    )


@on("2024-03-22")
def other_rules(seeder: DemoSeeder) -> None:
    """Adopt the rules of the five other clusters (C.1-1)."""
    for cluster in CLUSTERS:
        seeder.put(
            "year.adopt-document",
            f"{SEASON}/{cluster.code}",
            led_by(cluster.head),
            kind="REGULATION",
            document=paper(f"Quy chế mẫu của {cluster.name} ngày 22/03/2024"),
            self_score_due="2024-12-06",
        )


@on("2024-04-10")
def plan(seeder: DemoSeeder) -> None:
    """Adopt the cluster's plan for the year, at no meeting."""
    seeder.put(
        "year.adopt-document",
        CLUSTER_PATH,
        HEAD,
        kind="PLAN",
        document=paper("Kế hoạch mẫu số 03/KH-CTĐ ngày 10/04/2024"),
    )


@on("2024-05-20")
def activity(seeder: DemoSeeder) -> None:
    """Hold an activity that the council asked for; G is absent (A.II.3.N-1)."""
    seeder.put(
        "year.hold-activity",
        CLUSTER_PATH,
        HEAD,
        title="Tham quan, học tập mô hình tuyến phố xanh",
        took_part=(A, B, C, D, E, F),
        stayed_away=(G,),
        direction=paper("Công văn mẫu số 15/HĐTĐKT ngày 06/05/2024"),
    )


@on("2024-05-22")
def urge_late_units(seeder: DemoSeeder) -> None:
    """Urge G, by the Head's helper section, to take part (A.II.2.4.b)."""
    seeder.put("year.urge", CLUSTER_PATH, HEAD, duty="ATTENDANCE", units=(G,))


@on("2024-06-28")
def reminded_of_the_midyear(seeder: DemoSeeder) -> None:
    """Remind the cluster, as the standing body, of the mid-year conference (C.2-1)."""
    seeder.put("year.remind", CLUSTER_PATH, CLERK.actor(), duty="MIDYEAR")


# The mid-year conference: proposed for one day, held on another at the council's request


@on("2024-07-01")
def midyear_proposed(seeder: DemoSeeder) -> None:
    """Report the mid-year conference to the council for 11/7 (A.II.3.N-3)."""
    _propose(seeder, "2024-07-11")


@on("2024-07-03")
def midyear_objected_to(seeder: DemoSeeder) -> None:
    """Ask, as the council, for another day (A.II.3.N-3)."""
    seeder.put(
        "meeting.withhold",
        f"{SEASON}/{MIDYEAR}",
        SECRETARY.actor(),
        outcome="CHANGES_ASKED",
        on_day="2024-07-18",
        reason="Ngày 11/7 Hội đồng họp sơ kết toàn quận",
    )


@on("2024-07-05")
def midyear_proposed_again(seeder: DemoSeeder) -> None:
    """Report it again for 18/7, hosted by D, with guests (A.II.3.2.c-2, A.II.3.N-2)."""
    _propose(seeder, "2024-07-18")
    seeder.put("meeting.arrange", f"{SEASON}/{MIDYEAR}", HEAD, host=D, guests=("VP", "TCKH"))


@on("2024-07-08")
def midyear_agreed(seeder: DemoSeeder) -> None:
    """Agree to it, as the council."""
    seeder.put("meeting.concur", f"{SEASON}/{MIDYEAR}", SECRETARY.actor(), on_day="2024-07-18")


@on("2024-07-18")
def midyear_details(seeder: DemoSeeder) -> None:
    """Record attendance and agenda; the host sends no leader (A.II.3.2.b, A.II.3.2.c-2)."""
    delegates: dict[str, tuple[DelegateKind, ...]] = dict.fromkeys((A, B, D, E, F), ("SECTION",))
    _record_attendance(seeder, MIDYEAR, {**delegates, C: BOTH_DELEGATES, G: ()}, wrong=(D,))
    seeder.put(
        "meeting.explain-absence",
        f"{SEASON}/{MIDYEAR}",
        as_member(G),
        reason="Lãnh đạo và cán bộ phụ trách cùng trực phòng, chống bão",
    )
    _record_agenda(
        seeder,
        MIDYEAR,
        ("HALF_YEAR_REVIEWED", "PLEDGE_REVIEWED", "EXPERIENCE_SHARED", "MODELS_PRAISED"),
        "Sáu đơn vị đạt trên 50% chỉ tiêu giao ước, giới thiệu mô hình của phường Mẫu A",
    )
    seeder.put(
        "year.introduce-model",
        CLUSTER_PATH,
        as_member(B),
        model=_model_position(seeder, A),
        meeting=MIDYEAR,
    )


@on("2024-07-22")
def half_year_reports(seeder: DemoSeeder) -> None:
    """Report the first half of the year to the council (A.II.2.1.a)."""
    _report(seeder, "HALF_YEAR")


# From September on


@on("2024-09-10")
def spread(seeder: DemoSeeder) -> None:
    """Spread A's model to B and E (A.II.1.3)."""
    seeder.put(
        "year.spread-model", CLUSTER_PATH, HEAD, model=_model_position(seeder, A), units=(B, E)
    )


@on("2024-12-02")
def urged_to_score(seeder: DemoSeeder) -> None:
    """Urge all units to send their self-scores by the date in the rules."""
    units = tuple(m.code for m in STORY_CLUSTER.members)
    seeder.put("year.urge", CLUSTER_PATH, HEAD, duty="SELF_SCORE", units=units)


@on("2024-12-04")
def evidence(seeder: DemoSeeder) -> None:
    """Submit results of units, as three offices (C.3-1)."""
    for person, unit, criterion, subject, citation in (
        (FINANCE, A, "I.2", "Giải ngân đầu tư công đạt 96%", "Báo cáo mẫu số 88/BC-TCKH"),
        (OFFICER, A, "II.3", "Hai nhiệm vụ quận giao chậm hạn", "Báo cáo mẫu số 310/BC-VP"),
        (INSPECTORATE, E, None, "Kết quả giải quyết đơn thư năm 2024", "Báo cáo mẫu số 41/BC-TTQ"),
    ):
        seeder.put(
            "evidence.provide",
            card_path(unit),
            person.actor(),
            subject=subject,
            criterion=criterion,
            document=paper(citation),
        )


@on("2024-12-07")
def urged_once_more(seeder: DemoSeeder) -> None:
    """Urge G again."""
    seeder.put("year.urge", CLUSTER_PATH, HEAD, duty="SELF_SCORE", units=(G,))


@on("2024-12-20")
def appraisal(seeder: DemoSeeder) -> None:
    """Appraise the achievements of five units with the council (A.II.2.1.c)."""
    seeder.put(
        "year.appraise",
        CLUSTER_PATH,
        HEAD,
        units=(A, B, C, D, E),
        bodies=("TCKH", "TTQ"),
        document=paper("Biên bản thẩm định mẫu số 05/BB-CTĐ ngày 20/12/2024"),
    )


@on("2024-12-22")
def agreed_scores_reported(seeder: DemoSeeder) -> None:
    """Report the agreed scores before the year-end conference (A.II.3.N-3)."""
    seeder.put(
        "year.report-agreed-scores",
        CLUSTER_PATH,
        HEAD,
        meeting=PREPARATORY,
        document=paper("Báo cáo mẫu số 09/BC-CTĐ ngày 22/12/2024"),
    )


@on("2024-12-24")
def yearend_details(seeder: DemoSeeder) -> None:
    """Record attendance and agenda of the year-end conference (A.II.3.3.b, A.II.3.3.c-2)."""
    _record_attendance(seeder, YEAREND, dict.fromkeys((A, B, C, D, E, F), BOTH_DELEGATES) | {G: ()})
    _record_agenda(
        seeder,
        YEAREND,
        ("YEAR_ASSESSED", "AWARDS_DELIBERATED"),
        "Cụm hoàn thành chương trình năm; suy tôn năm đơn vị",
    )


@on("2024-12-28")
def year_reports(seeder: DemoSeeder) -> None:
    """Report the year to the council (A.II.2.1.a)."""
    _report(seeder, "YEAR")


@on("2024-12-31")
def results_reported(seeder: DemoSeeder) -> None:
    """Aggregate the results of all clusters and report them to the district (C.2-2)."""
    seeder.put(
        "season.report-results",
        SEASON,
        CLERK.actor(),
        to="UBNDQ",
        document=paper("Báo cáo tổng hợp mẫu số 120/BC-HĐTĐKT ngày 31/12/2024"),
    )


def _propose(seeder: DemoSeeder, day: str) -> None:
    seeder.put(
        "meeting.propose",
        f"{SEASON}/{MIDYEAR}",
        HEAD,
        kind="MIDYEAR",
        cluster=STORY_CLUSTER.code,
        on_day=day,
        content="Sơ kết công tác thi đua 6 tháng đầu năm",
    )


def _record_attendance(
    seeder: DemoSeeder,
    meeting: str,
    came: dict[str, tuple[DelegateKind, ...]],
    wrong: tuple[str, ...] = (),
) -> None:
    """Record who attended: units without delegates were absent, `wrong` sent the wrong ones."""
    seeder.put(
        "meeting.detail-attendance",
        f"{SEASON}/{meeting}",
        HEAD,
        delegates=[
            UnitCame(unit=unit, came=parts, right=unit not in wrong if parts else None)
            for unit, parts in came.items()
        ],
        council_observer=True,
    )


def _record_agenda(
    seeder: DemoSeeder, meeting: str, items: Iterable[AgendaItem], content: str
) -> None:
    seeder.put(
        "meeting.record-content", f"{SEASON}/{meeting}", HEAD, items=tuple(items), content=content
    )


def _model_position(seeder: DemoSeeder, unit: str) -> int:
    """Return the position of the event that registered a unit's model."""
    history = seeder.ledger.journal.history(ClusterYear.stream_id(SEASON, STORY_CLUSTER.code))
    return next(
        event.position
        for event in history
        if event.topic == "year.model-registered.v1" and event.facts.unit == unit
    )


def _report(seeder: DemoSeeder, period: str) -> None:
    for cluster in ALL_CLUSTERS:
        seeder.put(
            "year.report",
            f"{SEASON}/{cluster.code}",
            led_by(cluster.head),
            period=period,
            document=paper(f"Báo cáo mẫu của {cluster.name} ngày {seeder.on:%d/%m/%Y}"),
        )
