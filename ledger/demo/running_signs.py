"""Demo: irregularities (dấu hiệu) planted in the current season for an inspector to find.

They are a reprimand deducted unevenly, a head raising its own unit on altered minutes, and a
backdated raise. One more, a file that two offices cite under different titles, comes with the
self-scores in `running.py`.

`OFFICES` is a cluster of competing offices (units), whose Head, one of them, reviews their scores.
`@days_ago(n)` schedules a step n days before the demo is loaded. `seeder.put` runs a command.
"""

from datetime import timedelta
from decimal import Decimal

from ledger.aggregates.reprimand import ReprimandDocument
from ledger.demo.invented_scores import invent_self_scores
from ledger.demo.persons import CLERK, OFFICER, as_leader
from ledger.demo.places import RUNNING_SEASON
from ledger.demo.running import OFFICES, RAISED_LATE, document_of_today, with_members
from ledger.demo.signed_files import with_signed_file
from ledger.demo.steps import DemoSeeder, days_ago, paper
from ledger.kernel.actors import Actor
from ledger.kernel.values import DocumentRef, viet_day

HEAD = as_leader(OFFICES.head)
# One paper reprimands four offices for late reports.
CHARGED = ("PB-02", "PB-05", "PB-07")  # these lose points for it
CHARGED_TWICE = "PB-07"
SPARED = OFFICES.deputy  # the cluster's deputy loses none
_REPRIMAND_NUMBER = "518"
_REPRIMAND_DAYS_AGO = 45
_PENALTY_POINTS = 5


def _month(seeder: DemoSeeder) -> str:
    """Return the month of the reprimand, which is also the code of its batch."""
    return f"{seeder.loaded_on - timedelta(_REPRIMAND_DAYS_AGO):%Y-%m}"


def _signed_reprimand(seeder: DemoSeeder) -> DocumentRef:
    """Store the district's reprimand as a signed PDF, and return a reference to it."""
    day = seeder.loaded_on - timedelta(_REPRIMAND_DAYS_AGO)
    document = paper(
        f"Văn bản mẫu số {_REPRIMAND_NUMBER}/UBND-VP ngày {viet_day(day)} về việc chậm báo cáo",
        number=_REPRIMAND_NUMBER, symbol="UBND-VP", issuer="UBND quận Mẫu", date=day,
    )  # fmt: skip
    says = "Phê bình bốn phòng, ban chậm gửi báo cáo."
    return with_signed_file(seeder, document, OFFICER.actor(), office="UBND quận Mẫu", says=says)


@days_ago(_REPRIMAND_DAYS_AGO)
def reprimand(seeder: DemoSeeder) -> None:
    """Forward one paper that reprimands four offices."""
    document = ReprimandDocument(
        code=_REPRIMAND_NUMBER, document=_signed_reprimand(seeder), kind="PHE_BINH",
        units=(*CHARGED, SPARED),
    )  # fmt: skip
    seeder.put(
        "reprimand.forward", f"{RUNNING_SEASON}/{_month(seeder)}", OFFICER.actor(),
        month=_month(seeder), documents=(document,),
    )  # fmt: skip


@days_ago(17)
def deductions(seeder: DemoSeeder) -> None:
    """Deduct for the paper from three of the four, and from one of them twice."""
    for unit in CHARGED:
        seeder.put(
            "scorecard.apply-reprimand", f"{RUNNING_SEASON}/{unit}", HEAD, batch=_month(seeder),
            document=_REPRIMAND_NUMBER, criterion="P.1", points=-_PENALTY_POINTS, seen=0,
            with_deputy=True,
        )  # fmt: skip
    reason = "Chậm báo cáo chương trình công tác"
    # `other_matter` claims that this is no repeat of the deduction that cites the same document.
    _adjust_points(
        seeder, CHARGED_TWICE, "I.1", -_PENALTY_POINTS, reason, _signed_reprimand(seeder),
        other_matter=True,
    )  # fmt: skip


@days_ago(17)
def own_unit(seeder: DemoSeeder) -> None:
    """Raise two lines of the Head's own unit, to just above a threshold, on altered minutes."""
    minutes = document_of_today(seeder, "Biên bản rà soát mẫu số 09/BB-KTĐ")
    says = "Khối thống nhất cộng cho khối trưởng {} điểm ở tiêu chí I.6 và {} điểm ở tiêu chí I.3."
    # The signed text grants 3 and 1 points; the text painted over it afterwards grants 8 and 6.
    minutes = with_signed_file(
        seeder, minutes, HEAD, OFFICES.name, says=says.format(3, 1), altered_text=says.format(8, 6)
    )
    _adjust_points(
        seeder, OFFICES.head, "I.6", 8, "Đã mở thêm hai lớp hướng dẫn nghiệp vụ", minutes
    )
    _adjust_points(seeder, OFFICES.head, "I.3", 6, "Tính lại kết quả chỉ tiêu chuyên môn", minutes)


@days_ago(13)
def backdate_a_change(seeder: DemoSeeder) -> None:
    """Have the clerk enter, after the notice, an earlier raise of a unit over a threshold."""
    day = seeder.on - timedelta(3)
    report = paper(f"Báo cáo bổ sung mẫu số 27/BC-KTĐ ngày {viet_day(day)}")
    says = "Khối thống nhất cộng 6 điểm ở tiêu chí I.3."
    report = with_signed_file(seeder, report, CLERK.actor(), OFFICES.name, says=says)
    _adjust_points(
        seeder, RAISED_LATE, "I.3", 6, "Bổ sung minh chứng về chỉ tiêu chuyên môn", report,
        actor=CLERK.actor(), on=day, on_behalf_of=HEAD.body, represented=HEAD.role, source=report,
    )  # fmt: skip


def _adjust_points(
    seeder: DemoSeeder,
    unit: str,
    line: str,
    delta: int,
    reason: str,
    document: DocumentRef,
    actor: Actor = HEAD,
    **fields: object,
) -> None:
    """Have the Head change an office's self-score on the criterion `line` by `delta` points.

    The command's `seen` is the points that its author saw, for optimistic concurrency.
    """
    (member,) = with_members(OFFICES, unit).members
    before = invent_self_scores(OFFICES, member)[line].quantize(Decimal("0.01"))
    seeder.put(
        "scorecard.adjust", f"{RUNNING_SEASON}/{unit}", actor, criterion=line, seen=before,
        points=before + delta, reason=reason, documents=(document,), with_deputy=True, **fields,
    )  # fmt: skip
