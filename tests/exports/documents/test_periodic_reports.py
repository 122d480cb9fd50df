"""A cluster's reports count what happened in their period, and lead to the act that records them."""

from datetime import date
from hashlib import sha256

import pytest

from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PERIODIC_REPORTS, PaperKind
from ledger.exports.documents.office import Particulars
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.word import render_docx
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import viet
from ledger.questions.scoring.standings import standings
from tests.acts.conftest import CITY, FIRST, HEAD, PAPER, STANDING, A, member, office, template
from tests.exports.documents.reprinting import made_again
from tests.exports.documents.test_pages import LIST, TYPED, head, link, post
from tests.exports.documents.test_papers import rows, texts
from tests.regulations.ward import SCHOOLS, SEASON, under

__all__ = ["head", "office", "template"]

HALF, YEAR = (PaperRequest(kind, "C1") for kind in PERIODIC_REPORTS)
C1 = {"season": "2024", "cluster": "C1"}


def drawn(office, wanted, season="2024"):
    return papers.drawing(office.stand.ledger, season).paper(wanted)


def cells(paper):
    return [[cell.text for cell in row.cells[1:]] for row in rows(paper)]


def test_six_months_end_with_their_last_day_and_the_year_has_the_scores(office):
    for day, title in ((date(2024, 6, 30), "Kịp"), (date(2024, 7, 1), "Sau")):
        office.put("year.register-model", member(A), day, kind="MODEL", title=title, **C1)
    office.put(
        "year.hold-activity", HEAD, date(2024, 7, 5), title="Hội thao", held_on=date(2024, 6, 29),
        took_part=[A], **C1,
    )  # fmt: skip
    office.reviewed(A)
    half, year = cells(drawn(office, HALF)), cells(drawn(office, YEAR))
    first = standings(office.stand.ledger, "2024", "C1").rows[0]
    assert [first.name, "Mô hình “Kịp”", "30/06/2024"] in half
    assert ["Hội thao", "29/06/2024", "1"] in half
    late = [first.name, "Mô hình “Sau”", "01/07/2024"]
    scored = [first.name, viet(first.figure), "Cụm, khối chấm", "1"]
    assert [(row in half, row in year) for row in (late, scored)] == [(False, True)] * 2
    assert any(row[-1].startswith(f"1/7 đơn vị hoàn thành. Muộn: {first.name}.") for row in half)
    assert "Điểm của các đơn vị còn là tạm tính" in " ".join(texts(drawn(office, YEAR)))


def test_a_registration_that_the_council_lacks_is_named(office):
    office.put("year.register-model", member(A), kind="MODEL", title="Kịp", sent_to=["HEAD"], **C1)
    assert " ".join(texts(drawn(office, YEAR))).count("Chưa gửi bản đăng ký tới") == 1
    office.put(
        "year.register-model", member(A), kind="MODEL", title="Lại", sent_to=["COUNCIL"], **C1
    )
    assert "Chưa gửi bản đăng ký tới" not in " ".join(texts(drawn(office, YEAR)))


def test_a_year_is_set_against_the_one_before(office):
    office.reviewed(A)
    ledger, begins = office.stand.ledger, date(2025, 1, 1)
    ledger.today = lambda: date(2025, 12, 1)
    office.put(
        "season.open", STANDING, begins, code="2025", name="Năm thi đua 2025", kind="CALENDAR",
        starts_on=begins, ends_on=date(2025, 12, 31), council="HD",
    )  # fmt: skip
    office.put(
        "year.register-model", member(A), begins, kind="MODEL", title="Mới", season="2025",
        cluster="C1",
    )  # fmt: skip
    figure = viet(standings(ledger, "2024", "C1").rows[0].figure)
    compared = cells(drawn(office, YEAR, "2025"))
    assert ["Mô hình, chuyên đề đăng ký", "0", "1"] in compared
    assert ["Điểm bình quân", f"{figure} trên\u00a01.000", "—"] in compared


def test_only_drafts_that_can_be_made_are_offered_where_a_year_was_opened_late(office, head):
    ledger, late = office.stand.ledger, date(2025, 12, 1)
    ledger.today = lambda: late
    for year in (2025, 2026):
        office.put(
            "season.open", STANDING, late, code=str(year), name=f"Năm {year}", kind="CALENDAR",
            starts_on=date(year, 1, 1), ends_on=date(year, 12, 31), council="HD",
        )  # fmt: skip
    for season, offered, why in (
        ("2025", 1, "sổ mở Năm 2025 vào ngày 01/12/2025, nên không có số liệu 6 tháng đầu"),
        ("2026", 0, "Năm 2026 chưa bắt đầu"),
    ):
        page = head.read(f"/seasons/{season}/reports")
        drafts = {at for at in page.links if at.endswith("-report/C1?format=docx")}
        assert [head.client.get(at).status_code for at in drafts] == [200] * offered
        assert f"Không có dự thảo: {why}." in page.main.text
        with pytest.raises(Unknown, match=why):
            drawn(office, HALF, season)
    ledger.today = lambda: date(2026, 7, 1)
    assert "So với cùng kỳ" not in " ".join(texts(drawn(office, HALF, "2026")))


def test_six_months_of_a_school_year_under_an_own_regulation(office):
    paper = drawn(under(office.stand, SCHOOLS), HALF, SEASON)
    words = " ".join(texts(paper))
    assert "6 tháng đầu năm học 2026-2027 (từ ngày 01/08/2026 đến ngày 31/01/2027" in words
    assert "tính đến ngày 26/12/2026" in words
    assert "A.II" not in words


def test_a_duty_that_is_not_due_yet_counts_all_who_owe_it(office):
    office.put("year.register-model", member(A), date(2024, 1, 10), kind="MODEL", title="Sớm", **C1)
    early = papers.drawing(office.stand.ledger, "2024", valid_on=date(2024, 1, 20)).paper(HALF)
    assert [row[-1] for row in cells(early) if "Đăng ký" in row[0]] == ["1/7 đơn vị hoàn thành."]


@pytest.mark.parametrize("kind", PERIODIC_REPORTS)
def test_a_cluster_without_members_gets_a_draft_too(office, kind):
    office.put(
        "cluster.establish", CITY, FIRST, code="C9", name="Cụm thi đua số 9", kind="CUM",
        council="HD", from_day=FIRST, document=PAPER,
    )  # fmt: skip
    drawing = papers.drawing(office.stand.ledger, "2024")
    paper = drawing.paper(PaperRequest(kind, "C9"))
    assert "Cụm thi đua số 9 không có đơn vị thành viên." in texts(paper)
    assert texts(paper).count("[Cần viết thêm:") == 5
    assert (render_pdf(paper, drawing.recorded_at)[:4], render_docx(paper)[:2]) == (b"%PDF", b"PK")


def test_an_issued_report_is_the_same_on_a_later_day(office, head):
    post(head, link(head.read(LIST), "Thể thức văn bản"), TYPED)
    ledger, typed = office.stand.ledger, Particulars(number="9", date=date(2024, 12, 18))
    issued = papers.issue(ledger, "2024", YEAR, typed, by=HEAD)
    ledger.today = lambda: date(2025, 3, 1)
    assert sha256(made_again(ledger, issued)).hexdigest() == issued.sha256


@pytest.mark.resting
def test_from_the_board_to_the_form_that_names_the_signed_report(head):
    post(head, link(head.read(LIST), "Thể thức văn bản"), TYPED)
    board = head.read(f"/desk/{HEAD.body}:HEAD/seasons/2024/work")
    assert head.client.get(link(board, "Word")).content.startswith(b"PK")
    issuing = link(board, "lập bản để ký")
    assert PaperKind.HALF_YEAR_REPORT in issuing
    post(head, issuing, {"_do": "issue", "number": "7", "date": "05/07/2024"})
    sent = {
        "_do": "sign",
        "_paper": head.read(issuing).main.one("input", name="_paper").attributes["value"],
    }
    post(head, issuing, sent, signed=("bc.pdf", b"%PDF-1.7 x", "application/pdf"))
    form = head.read(link(head.read(issuing), "Ghi việc này vào sổ"))
    chosen = [
        one.attributes["value"]
        for tag, mark in (("option", "selected"), ("input", "checked"))
        for one in form.main.all(tag)
        if mark in one.attributes
    ]
    assert {"HALF_YEAR", sha256(b"%PDF-1.7 x").hexdigest()} <= {*chosen}
    assert link(form, "lập bản để ký") == issuing
