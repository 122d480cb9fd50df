"""What was overruled in a table, and its signed paper, are recorded with the act that it fills."""

from hashlib import sha256

import pytest

from ledger.acts.overrulings import acts_recording_rulings
from ledger.desk.drafts import forms
from ledger.kernel.events import standing
from tests.acts.conftest import COUNCIL, HEAD, STANDING, member
from tests.acts.test_corrections import take_back
from tests.acts.test_erasures import ORDER
from tests.desk.test_office_files import A, load, score, workbook
from tests.desk.test_preview import PLACE, SOUND, Previewing
from tests.desk.test_season_files_page import clerk, directory  # noqa: F401
from tests.desk.test_season_files_page import load as load_season
from tests.proofs.paper_signatures.signing import LINE, sign

HAT = "PNV:STANDING_BODY"


def noted(browser):
    histories = browser.ledger.journal.below("overruling/").values()
    return [r for history in histories for r in standing(history)]


def results(browser, year=2022):
    rows = [
        (f"Phường {u}", 2019, "Giấy khen", f"Quyết định số 5/QĐ ngày 30/12/{year}")
        for u in (A, "PX04")
    ]
    book = workbook(("Đơn vị", "Năm", "Khen thưởng", "Quyết định"), *rows)
    seen = Previewing(browser, load(browser, HAT, "results.record", book))
    seen.rule(B2=str(year), B3=str(year))
    seen.press("Đưa vào phiếu")
    return seen


def attach(browser, seen, body, status=200):
    assert seen.page.main.all("input", name="document.upload")
    files = {"document.upload": ("qd.pdf", body)}
    seen.page = browser.send(seen.page.response.url.path, status, files=files)
    return seen.page.main.text


@pytest.mark.parametrize("another_file", [False, True])
@pytest.mark.resting
def test_rulings_outlive_edits_of_a_shared_sheet_but_not_another_file(
    office, at_desk, another_file
):
    unit = at_desk(member(A).person)
    seen = Previewing(unit, score(unit, workbook(*SOUND)))
    seen.rule(G7="Đã có số liệu")
    seen.press("Đưa vào phiếu")
    seen.click("Sửa lại phiếu")
    assert "sửa thành «Đã có số liệu»" in seen.press("Kiểm tra")
    if another_file:
        seen.page = score(unit, workbook(*SOUND))
        assert "sửa thành" not in seen.press("Đưa vào phiếu")
    seen.press("Ghi vào sổ")
    assert len(noted(unit)) == (not another_file)
    for note in noted(unit):
        take_back(office, note.causation, member(A))
    assert not noted(unit)


def test_rulings_are_on_the_page_of_each_event_until_they_are_erased(office, at_desk):
    browser = at_desk(STANDING.person)
    seen = results(browser)
    seen.click("Mở phiếu đầy đủ")
    assert "«2019» sửa thành «2022»" in seen.press("Kiểm tra")
    seen.press("Ghi vào sổ")
    (note,) = noted(browser)
    pages = [f"/events/{at}" for at in range(note.causation, note.position + 1)]
    assert ["«2019»" in seen.open(page) for page in pages] == [True] * 3
    assert "«2019»" not in seen.open(f"/events/{note.causation - 1}")
    office.put("erasure.order", COUNCIL, council="HD", positions=[note.position], **ORDER)
    assert not any("«2019»" in seen.open(page) for page in pages)


@pytest.mark.resting
def test_rulings_go_with_the_last_event_of_their_act_and_come_back_with_it(office, at_desk):
    browser = at_desk(STANDING.person)
    results(browser).press("Ghi vào sổ")
    (note,) = noted(browser)
    take_back(office, note.causation)
    assert noted(browser)
    gone = take_back(office, note.causation + 1)
    assert not noted(browser)
    results(browser, 2023).press("Ghi vào sổ")
    take_back(office, gone.events[0].position, along="ACT")
    assert len(noted(browser)) == 2


@pytest.mark.resting
def test_a_head_sends_the_signed_paper_with_the_table_and_takes_all_back(office, at_desk):
    head, signed = at_desk(HEAD.person), sign()
    book = workbook(("TT", "Nội dung", "Điểm tối đa"), (1, "Thu", 400), (2, "Chi", 600))
    group = head.ledger.journal.streams("criteria/2024/C1/")[0].rpartition("/")[2]
    seen = Previewing(
        head, load(head, f"{HEAD.body}:HEAD", "criteria.issue", book, group=group, **PLACE)
    )
    assert "không phải là tệp pdf" in attach(head, seen, b"x", 422)
    attach(head, seen, signed)
    assert LINE not in seen.press("Bỏ tệp này")
    attach(head, seen, signed)
    assert LINE in seen.rule(B2="Thu ngân sách")
    assert not forms.pending_forms(head.ledger, HEAD.person)
    assert f"sổ đọc ra: {LINE}" in seen.press("Đưa vào phiếu", {"reason": "Ban hành lại"})
    seen.press("Ghi vào sổ")
    (note,) = noted(head)
    assert head.ledger.journal.at(note.causation).facts.document.file == sha256(signed).hexdigest()
    take_back(office, note.causation, HEAD, "ACT")
    assert not noted(head)


@pytest.mark.resting
def test_a_list_of_units_is_recorded_with_its_rulings_and_its_signed_paper(at_desk):
    browser, signed = at_desk(STANDING.person), sign()
    files = {"file": ("ds.xlsx", workbook(("Đơn vị", "Cụm, khối"), ("Trường Sen", "Khối Trường")))}
    seen = Previewing(browser, browser.send(f"/desk/{HAT}/unit-list?season=2024", files=files))
    assert "Chưa xác định được nơi cấp" in attach(browser, seen, signed)
    seen.rule(A2="Trường Hoa Sen")
    seen.press("Ghi vào sổ")
    (note,) = noted(browser)
    paper = browser.ledger.journal.at(note.causation).facts.document
    assert (paper.printed, paper.file) == (LINE, sha256(signed).hexdigest())
    assert not browser.ledger.unkept([paper.file])
    assert "«Trường Sen» sửa thành" in seen.open(f"/events/{note.position - 1}")


def test_a_ruling_quotes_no_person_in_a_column_of_units(at_desk):
    browser = at_desk(STANDING.person)
    rows = [(unit, "Khối Trường") for unit in ("Trường Sen - bà Lan", "Lò Một", "Trường Mai")]
    table = workbook(("Đơn vị", "Cụm, khối"), *rows, sheet="Lê Thị Mai")
    files = {"file": ("DS_Lê_Mai.xlsx", table)}
    seen = Previewing(browser, browser.send(f"/desk/{HAT}/unit-list?season=2024", files=files))
    seen.rule(A2="Trường Sen", A3="Lò Hai", _3="Bỏ qua")
    seen.press("Ghi vào sổ")
    rulings = browser.ledger.journal.at(noted(browser)[0].position).facts.rulings
    assert "Lê" not in str(rulings)
    assert [says.partition("», ")[2] for says in rulings[:3]] == [
        "ô A2: thông tin cá nhân sửa thành «Trường Sen»",
        "dòng 3: bỏ qua",
        "ô A3: đã sửa, ở chỗ sổ không đọc",
    ]


@pytest.mark.resting
def test_the_files_of_a_season_are_recorded_with_their_rulings(clerk, directory):  # noqa: F811
    seen = Previewing(clerk, load_season(clerk, directory))
    assert "sửa thành" in seen.press("Đọc lại", {seen.named("-C2")[1]: "Tên đã sửa"})
    seen.press("Ghi vào sổ")
    (note,) = noted(clerk)
    assert "sửa thành «Tên đã sửa»" in seen.open(f"/events/{note.causation}")


def test_no_ruling_is_lost_to_the_length_of_a_text():
    rulings = ["x" * 9_000, *(f"ô D{n}: «1» sửa thành «2»" for n in range(3_000))]
    (act,) = acts_recording_rulings(STANDING, rulings)
    assert "".join(act.decision(None).rulings) == "".join(rulings)
