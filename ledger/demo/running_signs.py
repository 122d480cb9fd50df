"""Demo: irregularities (dấu hiệu) planted in the offices' cluster for an inspector to find.

They are a reprimand deducted unevenly, a head raising its own unit on altered minutes, and a
backdated raise. One more, a file that two offices cite under different titles, comes with the
self-scores in `running.py`.
"""

from datetime import timedelta
from decimal import Decimal

from ledger.aggregates.reprimand import ReprimandDocument
from ledger.demo.figures import self_scored
from ledger.demo.persons import OFFICER, lead
from ledger.demo.places import RUNNING
from ledger.demo.running import OFFICES, RAISED_LATE, of_today, only
from ledger.demo.signed_files import with_signed_file
from ledger.demo.steps import DemoSeeder, ago, paper
from ledger.kernel.values import DocumentRef, viet_day

HEAD = lead(OFFICES.head)
CHARGED, CHARGED_TWICE, SPARED = ("PB-02", "PB-05", "PB-07"), "PB-07", OFFICES.deputy
_NUMBER, _ISSUED_AGO, _PRICE = "518", 45, 5


def _month(seeder: DemoSeeder) -> str:
    """Return the month of the reprimand, which is also the code of its batch."""
    return f"{seeder.loaded_on - timedelta(_ISSUED_AGO):%Y-%m}"


def _reprimand(seeder: DemoSeeder) -> DocumentRef:
    day = seeder.loaded_on - timedelta(_ISSUED_AGO)
    document = paper(
        f"Văn bản mẫu số {_NUMBER}/UBND-VP ngày {viet_day(day)} về việc chậm báo cáo",
        number=_NUMBER, symbol="UBND-VP", issuer="UBND quận Mẫu", date=day,
    )  # fmt: skip
    says = "Phê bình bốn phòng, ban chậm gửi báo cáo."
    return with_signed_file(seeder, document, OFFICER.actor(), "UBND quận Mẫu", says)


@ago(_ISSUED_AGO)
def reprimand(seeder: DemoSeeder) -> None:
    """Forward one paper that reprimands four offices."""
    document = ReprimandDocument(
        code=_NUMBER, document=_reprimand(seeder), kind="PHE_BINH", units=(*CHARGED, SPARED)
    )
    seeder.put(
        "reprimand.forward", f"{RUNNING}/{_month(seeder)}", OFFICER.actor(), month=_month(seeder),
        documents=(document,),
    )  # fmt: skip


@ago(17)
def deductions(seeder: DemoSeeder) -> None:
    """Deduct for the paper from three of the four, and from one of them twice."""
    for unit in CHARGED:
        seeder.put(
            "scorecard.apply-reprimand", f"{RUNNING}/{unit}", HEAD, batch=_month(seeder),
            document=_NUMBER, criterion="P.1", points=-_PRICE, seen=0, with_deputy=True,
        )  # fmt: skip
    reason = "Chậm báo cáo chương trình công tác"
    _adjust_points(
        seeder, CHARGED_TWICE, "I.1", -_PRICE, reason, _reprimand(seeder), other_matter=True
    )


@ago(17)
def own_unit(seeder: DemoSeeder) -> None:
    """Raise two lines of the Head's own unit, to just above a threshold, on altered minutes."""
    minutes = of_today(seeder, "Biên bản rà soát mẫu số 09/BB-KTĐ")
    says = "Khối thống nhất cộng cho khối trưởng {} điểm ở tiêu chí I.6 và {} điểm ở tiêu chí I.3."
    minutes = with_signed_file(
        seeder, minutes, HEAD, OFFICES.name, says.format(3, 1), says.format(8, 6)
    )
    _adjust_points(
        seeder, OFFICES.head, "I.6", 8, "Đã mở thêm hai lớp hướng dẫn nghiệp vụ", minutes
    )
    _adjust_points(seeder, OFFICES.head, "I.3", 6, "Tính lại kết quả chỉ tiêu chuyên môn", minutes)


@ago(13)
def backdate_a_change(seeder: DemoSeeder) -> None:
    """Raise a unit over a threshold after the results were announced, with an earlier day."""
    day = seeder.on - timedelta(3)
    report = paper(f"Báo cáo bổ sung mẫu số 27/BC ngày {viet_day(day)}")
    _adjust_points(
        seeder, RAISED_LATE, "I.3", 6, "Bổ sung minh chứng về chỉ tiêu chuyên môn", report, on=day
    )


def _adjust_points(
    seeder: DemoSeeder,
    unit: str,
    line: str,
    delta: int,
    reason: str,
    document: DocumentRef,
    **fields: object,
) -> None:
    (member,) = only(OFFICES, unit).members
    before = self_scored(OFFICES, member)[line].quantize(Decimal("0.01"))
    seeder.put(
        "scorecard.adjust", f"{RUNNING}/{unit}", HEAD, criterion=line, seen=before,
        points=before + delta, reason=reason, documents=(document,), with_deputy=True, **fields,
    )  # fmt: skip
