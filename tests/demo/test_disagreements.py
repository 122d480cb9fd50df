"""On the demo, in a browser: each party has its turn, and each ending takes effect."""

from datetime import timedelta
from hashlib import sha256

import pytest
import typst

from ledger import public
from ledger.aggregates.meeting import Meeting
from ledger.demo.places import RUNNING_SEASON
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.inspection.signals.query import signals
from ledger.kernel.values import viet_day
from ledger.questions.disagreements.dispute import hearing_file
from tests.demo.whole import demo_application, whole_demo
from tests.mistyping import accepted
from tests.pages.axe import violations
from tests.pages.clicks import follow
from tests.pages.test_browser import serving
from tests.season.oracle import Put

pytestmark = [pytest.mark.slow, pytest.mark.browser]

HEAD, CLERK = ("p-pc", "PC", "HEAD"), ("p-noi-vu", "PNV", "STANDING_BODY")
COUNCIL = ("p-hoi-dong", "HDTDKT", "COUNCIL")
OWN_WORDS = "main > :not(.context, .foot):visible"
DECISION = {"document": {"printed": "Quyết định số 28"}, "reasons": "Thiếu minh chứng"}


@pytest.fixture
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


@pytest.fixture
def address(ledger):
    yield from serving(demo_application(ledger))


@pytest.fixture
def put(ledger):
    def recorded(act, by, code=None, season=RUNNING_SEASON, path=None, /, **body):
        by = (f"p-{by.lower()}", by, "MEMBER") if isinstance(by, str) else by
        where = {"season": season, **(path or ({"dispute": code} if code else {}))}
        return accepted(ledger, Put(act, where, body, by, None))

    return recorded


def disagree(put, by, season=RUNNING_SEASON, **about):
    given = {"kind": "SCORE", "unit": by, "reason": "Đã có báo cáo của Trạm y tế", **about}
    return put(
        "dispute.raise", by, None, season, {"cluster": "CUM-06"}, **{"code": "YK-09", **given}
    )


def sheet(code, season=RUNNING_SEASON):
    return f"/seasons/{season}/disputes/{code}/hearing"


def shown(page, path):
    page.goto(path)
    return " ".join(page.inner_text("main").split())


def record(page):
    """Send the form to its check, and record it; return the words of check page and receipt."""
    page.locator("button[value=check]:not(.unseen):visible").first.click()
    checked = " ".join(page.locator(OWN_WORDS).all_inner_texts())
    if page.is_visible("[name=_sure]"):
        page.check("[name=_sure]")
    page.click("button:text-is('Ghi vào sổ')")
    assert "Đã ghi vào sổ" in page.inner_text("h1")
    return " ".join(checked.split()), " ".join(page.locator(OWN_WORDS).all_inner_texts())


def sit(ledger, put):
    """Hold a session today: yesterday's cannot have heard what is raised now."""
    members = [*ledger.state(Meeting, RUNNING_SEASON, "HD-01").members]
    came = {"chair": members[0], "members": members, "present": members}
    put("meeting.hold", CLERK, None, RUNNING_SEASON, {"meeting": "HD-02"}, kind="COUNCIL", **came)


def on_paper(ledger, code, season=RUNNING_SEASON):
    drawing = DocumentBuilder(ledger, season, lambda _: OfficeSettings())
    return repr(drawing.paper(PaperRequest(PaperKind.HEARING_PAPER, code)).parts)


def test_the_flag_hangs_on_one_claim_while_another_is_pending(ledger, put, open_page):
    put("dispute.state-position", HEAD, "YK-03", statement="Chỉ trừ 3 điểm", points="62")
    put("dispute.escalate", HEAD, "YK-03", reason="Chưa thống nhất")
    sit(ledger, put)
    page = open_page(person="p-hoi-dong", width=1280, scripts=True)
    text = shown(page, sheet("YK-03"))
    assert page.inner_text("h1").endswith("về Mẫu D hay Mẫu A?")
    for said in ("Trên 61,50 điểm", "Mẫu A giữ 928,00 điểm", "Mẫu A lên 936,00 điểm"):
        assert said in text
        assert said in on_paper(ledger, "YK-03")
    assert "không đổi" not in text
    assert page.locator(".endings label").all_inner_texts()[1].startswith("Nâng lên 62")
    assert violations(page) == []
    page.set_viewport_size({"width": 360, "height": 800})
    assert page.evaluate("document.documentElement.scrollWidth") <= 360


@pytest.mark.resting
def test_a_second_round_shows_the_first_decision_and_what_reopened_it(ledger, put, open_page):
    put("dispute.decide", COUNCIL, "YK-02", **DECISION)
    first = hearing_file(ledger, RUNNING_SEASON, "YK-02")
    reason, pdf = "Nay có xác nhận của Sở", typst.compile("Xác nhận".encode())
    unit = open_page(person="p-pa")
    unit.goto(sheet("YK-02"))
    follow(unit, "a[href*='dispute.reopen']")
    unit.fill("[name=reason]", reason)
    unit.fill("[name='document.printed']", "Công văn số 45")
    upload = {"name": "cv-45.pdf", "mimeType": "application/pdf", "buffer": pdf}
    unit.set_input_files("[name='document.upload']", upload)
    record(unit)
    put("dispute.escalate", HEAD, "YK-02", reason="Xin xét lại")
    page = open_page(person="p-hoi-dong")
    for text in (
        shown(page, sheet("YK-02")), shown(page, f"{sheet('YK-02')}-file"), on_paper(ledger, "YK-02"),
    ):  # fmt: skip
        for said in ("Thiếu minh chứng", "Quyết định số 28", reason, "Công văn số 45"):
            assert said in text
    digest = sha256(pdf).hexdigest()
    for path in (sheet("YK-02"), f"{sheet('YK-02')}-file"):
        page.goto(path)
        assert page.locator(f"a[href*='{digest}']").count(), path
    files = [hearing_file(ledger, RUNNING_SEASON, "YK-02", n) for n in (1, 2)]
    assert [one.reproduced for one in files] == [True, True]
    assert digest in files[1].file.model_dump_json()
    assert (files[0].sha256, files[0].file.all_rounds) == (first.sha256, None)


@pytest.mark.resting
def test_the_agreed_figure_is_on_the_card_with_the_settlement(ledger, open_page):
    page = open_page(person="p-pc", width=360)
    page.goto(sheet("YK-03"))
    page.click("text=Ghi nhận đã thống nhất")
    page.fill("[name=outcome]", "Trừ 1,75 điểm")
    page.fill("[name=points]", "63,25")
    for text in record(page):
        assert "63,25" in text
    lines = public.scorecard(ledger, RUNNING_SEASON, "PD").lines
    assert [str(line.review) for line in lines if line.criterion == "I.6"] == ["63.25"]


@pytest.mark.resting
def test_a_disputed_rating_becomes_the_task_of_the_body_that_recorded_it(ledger, put, open_page):
    page = open_page(person="p-pa")
    page.goto("/seasons/2024/units/PA/eligibility")
    page.click("text=Nêu ý kiến về điều kiện xét")
    page.fill("[name=reason]", "Đảng bộ phải được xếp loại xuất sắc")
    record(page)
    [row] = (one for one in public.disputes(ledger, "2024").disputes if one.kind == "ELIGIBILITY")
    path, rater = sheet(row.dispute, "2024"), open_page(person="p-ban-to-chuc")
    assert "trình bày quan điểm" in shown(rater, "/")
    put("dispute.escalate", CLERK, row.dispute, "2024", reason="Đơn vị kiến nghị")
    text = shown(page, path)
    for said in ("Ban Tổ chức", "Việc có ý kiến", "B.III.1.2", "được xếp loại cao nhất"):
        assert said in text
    assert "Cụm trưởng" not in page.inner_text(".sides >> nth=0")
    put("dispute.decide", COUNCIL, row.dispute, "2024", outcome="ACCEPTED", **DECISION)
    assert "Trong khi chờ trả lời" in shown(page, "/seasons/2024/units/PA/eligibility")
    rater.goto("/")
    rater.click("text=căn cứ, cách xử lý khác")
    rater.click("text=Trả lời Hội đồng")
    rater.fill("[name=statement]", "Giữ xếp loại")
    record(rater)
    assert public.eligibility(ledger, "2024", "PA").referred == ()
    assert "xem xét lại" not in shown(rater, "/")


@pytest.mark.resting
def test_a_unit_hears_of_a_claim_against_it_and_answers(put, open_page):
    disagree(put, "PA", unit="PD", criterion="I.3", claimed="60")
    page = open_page(person="p-pd")
    assert "UBND phường Mẫu A nêu ý kiến về tiêu chí I.3" in shown(page, "/")
    page.click("text=trình bày quan điểm, nếu có")
    assert not page.is_visible("text=Rút ý kiến")
    page.click("a.button:has-text('Trình bày quan điểm')")
    page.fill("[name=statement]", "Phường đã xử lý xong")
    record(page)
    assert "trình bày quan điểm, nếu có" not in shown(page, "/")


@pytest.mark.resting
def test_a_unit_withdraws_and_the_council_sends_back(ledger, open_page):
    unit = open_page(person="p-pb", width=360)
    unit.goto(sheet("YK-01"))
    unit.click("a.button:has-text('Rút ý kiến')")
    record(unit)
    assert "Đơn vị đã rút ý kiến" in shown(unit, sheet("YK-01"))

    page, due = open_page(person="p-hoi-dong", width=360), ledger.today() + timedelta(5)
    page.goto(f"{sheet('YK-02')}?meeting=HD-01")
    page.check("text=Trả lại để làm rõ")
    for opinion in page.locator("[name$='.opinion'][value=FOR]").all():
        opinion.check()
    for text in record(page):
        assert len(text.split()) <= 85
    page.click("text=Ghi điều cần làm rõ và hạn")
    page.fill("[name=question]", "Hai điểm rác thuộc dự án nào?")
    page.fill("[name=due]", viet_day(due))
    record(page)
    head = open_page(person="p-pc")
    assert "làm rõ và báo cáo lại" in shown(head, "/desk/PC:HEAD/work")
    text = shown(head, sheet("YK-02"))
    assert "Hai điểm rác thuộc dự án nào?" in text
    assert viet_day(due) in text


@pytest.mark.parametrize(("opinion", "hangs"), [("FOR", True), ("ASIDE", False)])
@pytest.mark.resting
def test_a_member_whose_unit_is_a_party_is_pointed_out(ledger, open_page, opinion, hangs):
    clerk = open_page(person="p-noi-vu")
    clerk.goto(f"/seasons/{RUNNING_SEASON}/disputes")
    clerk.click("text=Điểm danh phiên họp mới")
    clerk.select_option("[name='seats.6.unit']", "PA")
    record(clerk)
    page = open_page(person="p-hoi-dong", width=1280)
    assert "Đặng Văn Mẫu đứng ngoài vì công tác tại UBND phường Mẫu A" in shown(
        page, sheet("YK-02")
    )
    page.check("text=Nâng lên")
    for n, said in enumerate(["FOR"] * 4 + ["AGAINST"] * 2 + [opinion] + ["AGAINST"] * 2):
        page.check(f"[name='votes.{n}.opinion'][value={said}]")
    checked, _ = record(page)
    assert ("Đặng Văn Mẫu công tác tại" in checked) is hangs
    assert "chưa đủ ý kiến" not in checked
    found = [
        one for one in signals(ledger, RUNNING_SEASON).signals if one.signal == "INTERESTED_VOTE"
    ]
    assert [one.units for one in found] == [("PA",)] * hangs


@pytest.mark.resting
def test_a_complaint_waits_on_a_list_with_its_time_limit(ledger, put, open_page):
    [decision] = (r for r in ledger.journal.history("award/2024/PA") if "decided" in r.topic)
    given = {"unit": "PA", "against": decision.position, "known_on": decision.on}
    put("complaint.receive", "PA", None, "2024", code="KN-09", content="Phải được Cờ", **given)
    for person in ("p-noi-vu", "p-thanh-pho"):
        page = open_page(person=person)
        page.goto("/")
        task = page.locator("li:has-text('Khiếu nại lần đầu về khen thưởng: thụ lý')").last
        assert "Hạn " in task.text_content()
    page.click("text=Khiếu nại lần đầu")
    record(page)
    assert "khen thưởng: giải quyết" in shown(page, "/")


@pytest.mark.resting
def test_a_unit_disagrees_from_the_page_of_a_reprimand(ledger, open_page):
    batches = ledger.journal.below("reprimand/2024/").values()
    position = next(r.position for past in batches for r in past if "PA" in r.facts.concerns())
    page = open_page(person="p-pa")
    page.goto(f"/events/{position}")
    page.click("text=Nêu ý kiến về việc này")
    page.fill("[name=reason]", "Phê bình nhầm đơn vị")
    record(page)
    [row] = (one for one in public.disputes(ledger, "2024").disputes if one.fact_at)
    assert (row.fact_at, [party.code for party in row.unheard]) == (position, ["VP"])


def test_a_conceded_figure_makes_a_tie_which_the_council_orders(ledger, put, open_page):
    paper = [{"printed": "Biên bản 5"}]
    put("dispute.settle", HEAD, "YK-03", outcome="Trả nửa điểm", points="61.5", documents=paper)
    line = {"unit": "PA", "criterion": "I.4", "points": "62", "seen": "54"}
    put("dispute.decide", COUNCIL, "YK-02", effects=[line], **DECISION)
    disagree(put, "PD", kind="RANKING")
    put("dispute.escalate", HEAD, "YK-09", reason="Chưa thống nhất")
    page = open_page(person="p-hoi-dong", width=1280, scripts=True)
    assert "Xếp hạng hiện nay" in shown(page, sheet("YK-09"))
    page.click("#decide summary")
    page.select_option("#order-0", "PD")
    page.select_option("#order-1", "PA")
    page.fill("#decide [name=reasons]", "Nhiều sáng kiến hơn")
    page.fill("#decide [name='document.printed']", "Quyết định số 29")
    assert violations(page) == []
    record(page)
    assert "Thứ tự xét" in shown(page, sheet("YK-09"))
    assert page.inner_text("h1").startswith("Hội đồng chấp nhận")
