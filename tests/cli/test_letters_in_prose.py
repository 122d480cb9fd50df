"""What `thidua record` makes of a letter in prose, and of its corrected copy."""

import pytest

from tests.cli.issued import AS
from tests.tables.papers_in_prose import paper


def letter(folder, unit):
    text = f"Phê bình UBND phường Mẫu {unit} do chậm báo cáo."
    (file := folder / f"{unit}.docx").write_bytes(paper("7/UBND-VP\nV/v phê bình chậm trễ", text))
    return file


def stored(district):
    (batch,) = (e.facts for e in district.events if e.topic == "reprimand.batch-forwarded.v1")
    (row,) = batch.documents
    return row.units, row.document.file and district.stand.ledger.file(row.document.file)[1]


def test_a_letter_is_known_by_its_subject_and_has_no_ignored_column(district, tmp_path):
    assert "bỏ qua cột" not in district.record(file := letter(tmp_path, "Mai"))
    assert stored(district) == (("MAI",), file.read_bytes())


@pytest.mark.resting
def test_a_correction_cites_the_corrected_letter_and_never_the_first(district, tmp_path):
    correcting = "paper=correct", "correct=Bản đính chính"
    district.record(letter(tmp_path, "Mai"))
    district.record(file := letter(tmp_path, "Sen"), *correcting)
    assert stored(district) == (("SEN",), file.read_bytes())
    district.record(letter(tmp_path, "Đào"), *correcting, "keeps_file=0")
    assert stored(district) == (("DAO",), None)


def test_prose_in_a_text_file_is_told_to_come_as_word(district, tmp_path):
    (file := tmp_path / "a.txt").write_text("THÔNG BÁO\nKết quả như sau.\n", "utf-8")
    assert "hãy gửi tệp Word" in district.record(file, status=1)


@pytest.mark.resting
def test_a_corrected_decision_cites_its_file_or_the_signed_copy_sent_with_it(district, tmp_path):
    def record(unit, *words):
        head = "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng năm 2024"
        text = f"Điều 1. Tặng Giấy khen cho UBND phường Mẫu Đào và UBND phường Mẫu {unit}."
        (file := tmp_path / f"{unit}.docx").write_bytes(paper(*head, text))
        district.run("record", file, *AS, "--choose", "anyway=co", *words)
        journal = district.stand.ledger.journal
        events = journal.history(f"award/2024/{unit.upper()}")
        cited = [e.facts.document.file for e in events if e.topic == "award.decided.v1"][-1]
        return district.stand.ledger.file(cited)[1], file.read_bytes()

    def signed(text):
        (file := tmp_path / "signed.pdf").write_bytes(b"%PDF-1.4\n" + text)
        return "--attach", file

    record("Mai")
    cited, sent = record("Sen", "--correct", "Nhầm đơn vị")
    assert cited == sent
    again = "--correct", "Nhầm lần nữa", "--choose", "paper=again"
    assert record("Mai", *again, *signed(b"first"))[0].endswith(b"first")
    assert record("Sen", *again, *signed(b"second"))[0].endswith(b"second")
