"""A paper that two people record at the same time is recorded once."""

import errno

import pytest

from ledger.aggregates.reprimand import ReprimandBatch
from ledger.importing.documents.whole_file import WholeFile
from ledger.journal.recorder import LedgerRecorder
from tests.cli.issued import AS, dropped, signed_in
from tests.cli.mended_papers import CLERK

LISTED = (
    "Số, ký hiệu;Ngày;Đơn vị;Hình thức\n45/UBND-VP;21/05/2024;UBND phường Mẫu Mai;Phê bình\n"
).encode()


def batches(ledger):
    return [*ledger.journal.streams(ReprimandBatch.stream_prefix("2024"))]


def record_copy(ledger, content=LISTED + b"\n"):
    """Record the list as saved again, so that its command is another."""
    return WholeFile("khac.csv", content, {"anyway": "co"}).record(ledger, CLERK)


def once_before(monkeypatch, kind, method, other):
    """Let something else happen just before a method is first called."""
    own = getattr(kind, method)

    def overtaken(*given, **named):
        monkeypatch.setattr(kind, method, own)
        other()
        return own(*given, **named)

    monkeypatch.setattr(kind, method, overtaken)


@pytest.mark.parametrize("moment", [(WholeFile, "_steps"), (LedgerRecorder, "transaction")])
def test_a_run_that_is_overtaken_plans_again(district, monkeypatch, moment):
    ledger = district.stand.ledger
    once_before(monkeypatch, *moment, lambda: record_copy(ledger))
    assert record_copy(ledger, LISTED) is None
    assert len(batches(ledger)) == 1


@pytest.mark.resting
def test_a_run_that_another_paper_overtakes_is_recorded(district, monkeypatch):
    ledger = district.stand.ledger
    other = LISTED.replace(b"45/", b"46/").replace(b"21/05", b"22/05")
    once_before(monkeypatch, WholeFile, "_steps", lambda: record_copy(ledger, other))
    assert record_copy(ledger).events
    assert len(batches(ledger)) == 2


@pytest.mark.resting
def test_a_page_does_not_record_what_a_command_has_recorded_meanwhile(district):
    ledger = district.stand.ledger
    clerk = dropped(signed_in(district.stand), "a.csv", LISTED)
    clerk.press("Đưa vào phiếu")
    check = clerk.page.response.url.path
    record_copy(ledger)
    clerk.open(check)
    page = clerk.press("Ghi vào sổ")
    assert len(batches(ledger)) == 1
    assert "đã khác lúc anh/chị xem" in page
    assert "đã có trong sổ" in page


def test_on_a_full_disk_the_advice_is_to_run_the_command_again(district, monkeypatch):
    def full():
        raise OSError(errno.ENOSPC, "No space left on device")

    once_before(monkeypatch, LedgerRecorder, "transaction", full)
    file = district.file(LISTED.decode())
    said = district.run("record", file, *AS, status=2)
    assert "chạy lại đúng lệnh này" in said
    assert "--key" not in said
