"""Every kind of file in the inbox is attached to what was recorded from it."""

from hashlib import sha256
from io import BytesIO
from pathlib import Path
from typing import NamedTuple

import openpyxl
import pytest

from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.importing.documents.inbox import waiting_files
from ledger.importing.documents.recognising import LETTER_PATTERNS, RECORDING_ORDER
from ledger.projections.cited_documents import every_paper
from ledger.rulebook.regulation import regulation
from tests.acts.conftest import COUNCIL, PAPER, STANDING, lines
from tests.pages.clerk import Clerk

A, DESK = "PX01", "/desk/PNV:STANDING_BODY"
RULES = Path(__file__).parents[1] / "regulations" / "real" / "hung-yen-2021.toml"
AWARD = regulation().awards[-1]
HEAD = "{};\nSố: 31/{};Mẫu, ngày 21 tháng 12 năm 2024\n"
LETTER, DECISION = HEAD.format("UBND QUẬN", "UBND-VP"), HEAD.format("UBND QUẬN", "QĐ-UBND")
MINUTES, OWN = HEAD.format("HỘI ĐỒNG TĐKT", "BB-HĐ"), HEAD.format("UBND PHƯỜNG PX01", "CV-UBND")
PROPOSAL = HEAD.format("HỘI ĐỒNG TĐKT", "TTr-HĐ") + "TỜ TRÌNH\nVề việc đề nghị khen thưởng\n"
GRANT = DECISION + "QUYẾT ĐỊNH\nVề việc tặng Giấy khen\n"
LISTED = f"TT;Đơn vị;Hình thức khen thưởng\n1;Phường PX01;{AWARD.name}"
SCORES = "\n".join(f"{n['criterion']};Tiêu chí {n['criterion']};{n['points']}" for n in lines())
SELF_SCORE = f"{OWN}BẢNG TỰ CHẤM\nTT;Nội dung;Điểm tự chấm\n{SCORES}"
REVIEW = f"{LETTER}KẾT QUẢ RÀ SOÁT\nTT;Nội dung;Phường PX01\nI.1;Tiêu chí I.1;301"
RATED = f"{DECISION}TT;Tên chi bộ;Xếp loại\n1;Phường PX01;Hoàn thành tốt nhiệm vụ"
BY_GRANTOR = {"on_behalf_of": "UBQ"}
BY_PARTY = {"on_behalf_of": "QU", "status": "OFFICIAL", "rated_by": "Quận ủy"}
BY_HEAD = {"on_behalf_of": "Cụm trưởng", "reason": "Theo quyết toán"}


def proposed(office):
    office.verified(A)
    office.put("award.propose", COUNCIL, **office.of(A), level=AWARD.code, document=PAPER)


class Paper(NamedTuple):
    text: str
    typed: dict = {}  # noqa: RUF012
    before: object = lambda _: None


TABLES = {
    "unit-list": Paper(f"{DECISION}Đơn vị;Khối\nTrường Sen;Khối Trường"),
    "criteria.issue": Paper(
        f"{DECISION}TT;Nội dung;Điểm chuẩn\n1;Thu;600\n2;Chi;400", {"reason": "Đổi tiêu chí"}
    ),
    "results.record": Paper(
        f"{DECISION}Đơn vị;Năm;Khen thưởng;Quyết định\nPhường PX01;2022;Giấy khen;3/QĐ-UBND"
    ),
    "cluster.submit-scores": Paper(SELF_SCORE),
    "scorecard.submit": Paper(SELF_SCORE),
    "reprimand.forward": Paper(
        f"{LETTER}Số, ký hiệu;Ngày;Đơn vị;Hình thức\n45/UBND;21/11/2024;Phường PX01;Phê bình",
        {"on_behalf_of": "VP"},
    ),
    "cluster.adjust": Paper(REVIEW, BY_HEAD, lambda o: o.reviewing(A)),
    "party-rating.record-units": Paper(RATED, BY_PARTY),
    "party-rating.record-all": Paper(RATED.replace("Phường", "Đảng bộ"), BY_PARTY),
    "cluster.verify-scores": Paper(
        f"{LETTER}TT;Nội dung;Phường PX01\n{SCORES}", before=lambda o: o.agreed(A)
    ),
    "award.record-ballot": Paper(
        f"{MINUTES}BIÊN BẢN\nKết quả bỏ phiếu\n{LISTED.replace('thưởng', 'thưởng;Số phiếu đồng ý')};9/9"
    ),
    "award.propose-all": Paper(PROPOSAL + LISTED, before=lambda o: o.verified(A)),
    "award.decide-all": Paper(GRANT + LISTED, BY_GRANTOR, proposed),
}
BY_HAND = {
    "dispute.raise": Paper(
        f"{OWN}V/v kiến nghị điểm thi đua",
        {"criterion": "I.3", "reason": "Sai"},
        lambda o: o.agreed(A),
    ),
    "regulation.issue": Paper(f"{DECISION}QUYẾT ĐỊNH\nBan hành Quy chế thi đua", {"document.printed": "Quyết định số 31/QĐ-UBND", "document.date": "21/12/2024"}),
    "reprimand.forward": Paper(
        f"{LETTER}V/v phê bình",
        {"on_behalf_of": "VP", "documents.0.kind": "NHAC_NHO", "documents.0.units": A},
    ),
    "award.record-ballot": Paper(
        f"{MINUTES}BIÊN BẢN KIỂM PHIẾU",
        {"level": "CITY_FLAG", "members": "9", "results.0.unit": "Phường PX01",
         "results.0.in_favour": "8"},
    ),
    "award.decide-all": Paper(GRANT, {"outcome": "tặng", **BY_GRANTOR}, proposed),
    "award.propose-all": Paper(PROPOSAL, {".level": "Giấy khen"}, lambda o: o.verified(A)),
    "cluster.verify-scores": Paper(
        f"{LETTER}BÁO CÁO THẨM ĐỊNH ĐIỂM\nPhường PX01 giữ nguyên.", before=lambda o: o.agreed(A)
    ),
}  # fmt: skip


def as_workbook(text):
    book = openpyxl.Workbook()
    for line in text.splitlines():
        book.active.append(line.split(";"))
    book.save(saved := BytesIO())
    return saved.getvalue()


def opened(browser, name, content, kind=None):
    """Drop a file and open it; as a table of a `kind`, if one is given."""
    browser.send(f"{DESK}/inbox", files=[("files", (name, content))])
    [[file]], clerk = waiting_files(browser.ledger, STANDING), Clerk(browser.client)
    if kind:
        browser.send(
            f"{DESK}/inbox/{file.id}",
            _kind=kind,
            season="2024",
            cluster="C1",
            unit=A,
            group="CHUNG",
        )
    clerk.open(f"{DESK}/inbox/{file.id}")
    return clerk


def recorded(browser, clerk, typed):
    """Go on to the receipt, typing where a page asks; return the new events."""
    since = browser.recorded
    for label in ("Đưa vào phiếu", "Kiểm tra", "Ghi vào sổ"):
        if any(button.text.startswith(label) for button in clerk.page.main.all("button")):
            asked = {"_sure": "1", **typed}.items()
            clerk.press(label, {n: value for end, value in asked for n in clerk.named(end)[:1]})
    assert browser.recorded > since, clerk.page.main.text
    return browser.ledger.journal.since(since, limit=500)


def expect_attached(browser, events, content):
    digest = sha256(content).hexdigest()
    assert digest in {paper.file for r in events for paper in every_paper(r.facts, r.source)}
    assert browser.ledger.file(digest)[1] == content
    assert not waiting_files(browser.ledger, STANDING)


@pytest.mark.rotates(parts=4)
@pytest.mark.parametrize("kind", RECORDING_ORDER)
def test_every_kind_of_table(office, at_desk, kind):
    text, typed, before = TABLES[kind]
    before(office)
    browser, content = at_desk(STANDING.person), as_workbook(text)
    clerk = opened(browser, "a.xlsx", content, kind)
    expect_attached(browser, recorded(browser, clerk, typed), content)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_a_table_in_a_text_file(office, at_desk, encoding):
    browser, content = at_desk(STANDING.person), f"sep=;\n{RATED}".encode(encoding)
    expect_attached(
        browser, recorded(browser, opened(browser, "a.csv", content), BY_PARTY), content
    )


@pytest.mark.parametrize("act", LETTER_PATTERNS)
def test_every_kind_of_letter(office, at_desk, act):
    text, typed, before = BY_HAND[act]
    before(office)
    browser, content = at_desk(STANDING.person), f"sep=;\n{text}".encode()
    clerk = opened(browser, "a.txt", content)
    if act == "regulation.issue":
        clerk.page = browser.send(
            f"{DESK}/regulations", files={"file": ("a.toml", RULES.read_bytes())}
        )
    expect_attached(browser, recorded(browser, clerk, typed), content)


UNKNOWN = {"a.pdf": b"%PDF-1.7 scan", "a.txt": "sep=;\nGIẤY MỜI".encode()}


@pytest.mark.parametrize("name", UNKNOWN)
def test_a_file_that_no_reader_knows_is_attached_to_the_chosen_act(office, at_desk, name):
    office.agreed(A)
    clerk = opened(browser := at_desk(STANDING.person), name, UNKNOWN[name])
    assert f"Đã nhận: {name}" in clerk.press(
        "Mở phiếu kèm tệp", {"act": "Thẩm định điểm của nhiều"}
    )
    events = recorded(browser, clerk, {"document.printed": "Báo cáo ngày 21/12/2024"})
    expect_attached(browser, events, UNKNOWN[name])


def test_a_scan_is_attached_on_a_sheet_of_awards(office, at_desk):
    office.verified(A)
    clerk = opened(browser := at_desk(STANDING.person), "a.pdf", UNKNOWN["a.pdf"])
    assert "Đã nhận: a.pdf" in clerk.click("Tờ trình khen thưởng")
    typed = {".level": "Giấy khen", "document.printed": "Tờ trình", "on_behalf_of": "Hội đồng"}
    expect_attached(browser, recorded(browser, clerk, typed), UNKNOWN["a.pdf"])


@pytest.mark.resting
def test_every_form_that_is_offered_for_a_file_has_a_field_for_it(office, at_desk):
    office.agreed(A)
    clerk = opened(at_desk(STANDING.person), "a.pdf", UNKNOWN["a.pdf"])
    address, options = clerk.page.response.url.path, clerk.page.main.all("option")
    without = []
    for act in filter(None, (one.attributes["value"] for one in options)):
        clerk.open(f"{address}?act={act}")
        is_form = bool(clerk.named("_opened"))  # else it first asks what the act concerns
        if is_form and "Đã nhận: a.pdf" not in clerk.page.main.text:
            without.append(act)
    assert without == []


@pytest.mark.parametrize("number", ["031", "32"])
def test_a_letter_is_attached_to_a_form_that_only_cites_it(office, at_desk, number):
    text, typed, _ = BY_HAND["reprimand.forward"]
    clerk = opened(browser := at_desk(STANDING.person), "a.txt", f"sep=;\n{text}".encode())
    clerk.open(f"{DESK}/acts/reprimand.forward?season=2024")
    clerk.press("Kiểm tra", {"documents.0.document.printed": "CV số 31/UBND-VP"})  # lacks the rest
    assert "Đã nhận: a.txt" in clerk.page.main.text
    cited = {"documents.0.document.printed": f"CV số {number}/UBND-VP ngày 21/12/2024"}
    [batch] = recorded(browser, clerk, typed | cited)
    is_attached = batch.facts.documents[0].document.file is not None
    assert is_attached == (number == "031") != bool(waiting_files(browser.ledger, STANDING))


@pytest.mark.resting
def test_an_unfinished_review_rests_on_the_paper_that_it_is_entered_from(office, at_desk):
    office.reviewing(A)
    clerk = opened(
        browser := at_desk(STANDING.person), "a.xlsx", as_workbook(REVIEW), "cluster.adjust"
    )
    [cut] = recorded(browser, clerk, {"-bang": "nhap", **BY_HEAD})
    assert (cut.facts.after, cut.facts.documents[0].number) == (301, "31")


@pytest.mark.resting
def test_ratings_are_read_from_the_headings_above_them(office, at_desk):
    text = (
        f"{DECISION}TT;Tên tổ chức cơ sở đảng;Ghi chú\nI;Hoàn thành xuất sắc nhiệm vụ\n"
        "1;Phường PX01\n2;Phường PX02;hoàn thành 100%\nII. Không hoàn thành nhiệm vụ (01 đảng bộ)\n1;Phường PX03\n"
        "III;Chưa xếp loại\n1;Phường PX04"
    )
    clerk = opened(browser := at_desk(STANDING.person), "a.xlsx", as_workbook(text))
    rated = (r.facts for r in recorded(browser, clerk, BY_PARTY))
    assert {e.concerns()[0]: e.level for e in rated if type(e) is PartyRatingRecorded} == {
        A: "EXCELLENT", "PX02": "EXCELLENT", "PX03": "NOT_COMPLETED",
    }  # fmt: skip


def test_a_list_that_another_replaced_in_the_draft_still_waits(office, at_desk):
    browser, listed = (
        at_desk(STANDING.person),
        "Số văn bản;Ngày;Đơn vị\n{}/UBND;21/11/2024;Phường PX01",
    )
    browser.send(
        f"{DESK}/inbox",
        files=[("files", (f"{n}.csv", listed.format(n).encode())) for n in (45, 46)],
    )
    clerk = Clerk(browser.client)
    for [file] in waiting_files(browser.ledger, STANDING):
        clerk.open(f"{DESK}/inbox/{file.id}")
        clerk.press("Đưa vào phiếu", {"on_behalf_of": "VP"})
    [batch] = recorded(browser, clerk, {".kind": "PHE_BINH"})
    assert (batch.facts.month, batch.facts.documents[0].document.number) == ("2024-11", "46")
    assert batch.facts.listing.file
    assert [file.name for [file] in waiting_files(browser.ledger, STANDING)] == ["45.csv"]
