"""The council's desk on the demo season, on the day of its session: a disagreement is not decided yet."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from ledger.aggregates.meeting import MeetingKind
from ledger.demo.persons import CLERK, as_leader, as_member
from ledger.demo.steps import DemoSeeder, paper
from tests.demo.stopping import season_until
from tests.pages.axe import violations
from tests.pages.conftest import Visit, application
from tests.pages.test_browser import address, browser, open_page  # noqa: F401 — fixtures

pytestmark = pytest.mark.slow

SESSION = date(2024, 12, 23)
LIST = "/seasons/2024/disputes"
SHEET = f"{LIST}/YK-01/hearing"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    """The season up to the council's session; another unit now disagrees about the same criterion."""
    with season_until(postgres, template, SESSION) as known:
        seeder = DemoSeeder(known)
        seeder.begin_day(SESSION)
        seeder.put(
            "meeting.hold", "2024/HD-2312", CLERK.actor(), kind=MeetingKind.COUNCIL, chair="UBNDQ",
            members=("UBNDQ", "PNV", "VP", "TTQ", "TCKH"), present=("UBNDQ", "PNV", "VP", "TTQ"),
            absent_in_writing=("TCKH",),
        )  # fmt: skip
        seeder.put(
            "dispute.raise", "2024/CUM-06", as_member("PB"), code="YK-02", kind="SCORE", unit="PB",
            criterion="I.3", claimed="74.5", reason="Số liệu kiểm tra chưa cập nhật",
            documents=(paper("Báo cáo mẫu số 31/BC-UBND ngày 20/12/2024"),),
        )  # fmt: skip
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return application(ledger)


@pytest.fixture
def secretary(ledger, app):
    """The secretary of the council, signed in."""
    visit = Visit(ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in("p-hoi-dong")
    return visit


def rows(page) -> list[str]:
    return [row.text for row in page.main.one("ol", class_="agenda").all("li")]


# The list


def test_the_list_tells_since_when_a_disagreement_waits_for_whom_and_about_how_much(secretary):
    page = secretary.read(LIST)
    assert page.main.one("h1").text == "2 ý kiến khác nhau đang chờ giải quyết"
    (first, second) = rows(page)
    for part in ("phường Mẫu A", "22/12/2024", "1 ngày", "Đã chấm 70 Đề nghị 75", "biểu quyết"):
        assert part in first
    assert "Hội đồng Thi đua - Khen thưởng quận Mẫu" in first
    assert "UBND phường Mẫu B, tiêu chí I.3" in second
    assert "30/12/2024" in second  # the preparatory meeting is over: next comes the conference
    assert "UBND phường Mẫu C" in second  # the head of the cluster, who has to settle or report it


@pytest.mark.parametrize(
    ("asked", "found"),
    [
        ("turn=COUNCIL", ["YK-01"]),
        ("turn=HEAD", ["YK-02"]),
        ("state=OPEN&turn=&cluster=CUM-06", ["YK-01", "YK-02"]),
        ("state=CLOSED", []),
        ("cluster=CUM-01", []),
    ],
)
def test_the_list_is_filtered_by_state_by_whose_turn_it_is_and_by_cluster(secretary, asked, found):
    page = secretary.read(f"{LIST}?{asked}")
    links = [link.split("/")[-2] for link in page.links if link.endswith("/hearing")]
    assert links == found


def test_programs_get_the_same_list(secretary):
    told = secretary.client.get(f"/v1{LIST}?turn=COUNCIL").json()["disputes"]
    assert [(d["dispute"], d["in_dispute"], d["turn"]["code"]) for d in told] == [
        ("YK-01", "5.00", "HDTDKT")
    ]


# The sheet


def test_the_sheet_gives_both_sides_with_the_documents_by_name(secretary):
    text = secretary.read(SHEET).main.text
    for part in (
        "UBND phường Mẫu A được bao nhiêu điểm về quản lý đất đai, trật tự xây dựng?",
        "Tiêu chí I.3 , tối đa 75 điểm",
        "Hai trong ba công trình đã xử lý xong trước ngày kiểm tra",
        "Biên bản xử lý mẫu số 21/BB-UBND ngày 28/11/2024",
        "Cụm trưởng chấm UBND phường Mẫu C",
        "Cụm giữ mức 70 vì còn một công trình chưa xử lý xong",
        "Biên bản kiểm tra mẫu số 09/BB-KT ngày 05/12/2024",
    ):
        assert part in text
    assert "Tài liệu thứ" not in text


def test_before_anybody_votes_the_sheet_says_what_each_figure_means_for_the_award(secretary):
    page = secretary.read(f"{SHEET}?points=73")
    table = next(t for t in page.main.all("table") if "Được xét đến" in t.text)
    found = [[cell.text for cell in row.all("td")] for row in table.one("tbody").all("tr")]
    assert found == [
        ["935,50", "thứ 1", "Bằng khen Thành phố"],
        ["938,50", "thứ 1", "Bằng khen Thành phố"],
        ["940,50", "thứ 1", "Bằng khen Thành phố"],
    ]
    totals = [side.one("h2").one("small").one("a").text for side in page.main.all(class_="side")]
    assert totals == ["940,50", "935,50"]
    assert "Từ 70,00 đến 75,00 điểm, kết quả xét của các đơn vị không đổi." in page.main.text


@pytest.mark.parametrize(
    ("typed", "says"), [("80", "nằm ngoài khoảng"), ("bảy ba", "không phải là số")]
)
def test_a_figure_that_cannot_be_tried_is_answered_on_the_sheet(secretary, typed, says):
    page = secretary.read(f"{SHEET}?points={typed}")
    assert says in page.main.text
    assert page.main.one("input", id="points").attributes["value"] == typed


def test_a_like_case_before_is_named(secretary):
    assert "chưa có vụ tương tự" in secretary.read(SHEET).main.text
    later = secretary.read(f"{LIST}/YK-02/hearing")
    assert SHEET in later.links
    assert "đề nghị 75 thay cho 70" in later.main.text


def test_today_s_session_is_chosen_beforehand_but_no_vote_and_no_figure(secretary):
    page = secretary.read(SHEET).main
    for figure in ("motion.points", "effects.0.points"):
        assert page.one("input", name=figure).attributes["value"] == ""
    radios = page.all("input", type="radio")
    assert {r.attributes["name"] for r in radios} >= {"votes.0.opinion", "meeting"}
    assert [r.attributes["value"] for r in radios if "checked" in r.attributes] == ["HD-2312"]


def test_only_who_may_vote_and_decide_for_the_council_gets_the_forms(ledger, app):
    for person, acts in (
        ("p-giam-sat", []),
        ("p-pa", []),
        (
            "p-noi-vu",
            [f"/desk/PNV:STANDING_BODY/acts/dispute.{a}" for a in ("record-ballot", "decide")],
        ),
    ):
        visit = Visit(ledger, app, TestClient(app, raise_server_exceptions=False))
        visit.sign_in(person)
        forms = visit.read(SHEET).main.all("form", method="post")
        assert [form.attributes["action"] for form in forms] == acts


def test_the_frozen_file_names_its_documents_and_criteria(secretary):
    text = secretary.read(f"{SHEET}-file").main.text
    assert "I.3 Quản lý đất đai, trật tự xây dựng" in text
    assert "Biên bản xử lý mẫu số 21/BB-UBND ngày 28/11/2024 ( sự kiện" in text
    assert "Tài liệu thứ" not in text


# In a browser


@pytest.fixture
def at_the_session(open_page):  # noqa: F811
    """Open a browser as the council's secretary."""

    def opened(**how):
        return open_page(person="p-hoi-dong", **how)

    return opened


@pytest.mark.browser
@pytest.mark.parametrize("path", [LIST, SHEET])
@pytest.mark.resting
def test_the_council_s_pages_fit_a_telephone_and_axe_finds_nothing(at_the_session, path):
    page = at_the_session(width=320, scripts=True)
    for width in (320, 1100):
        page.set_viewport_size({"width": width, "height": 900})
        page.goto(path)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert violations(page) == []


@pytest.mark.browser
def test_nothing_that_is_spoken_about_is_smaller_than_twenty_pixels(at_the_session):
    page = at_the_session(width=1280, scripts=True)
    page.goto(f"{SHEET}?points=73")
    spoken = page.locator("main > :is(h1, .lead), :is(.sides, #ballot) :visible")
    sizes = spoken.evaluate_all("all => all.map(e => parseFloat(getComputedStyle(e).fontSize))")
    assert len(sizes) > 50
    assert min(sizes) >= 20


@pytest.mark.browser
@pytest.mark.resting
def test_a_decision_without_reason_and_paper_comes_back_with_its_figure(at_the_session):
    page = at_the_session()
    page.goto(SHEET)
    page.click("text=Quyết định, khi đã ký văn bản")
    page.fill("[name='effects.0.points']", "75,00")
    page.click("text=Kiểm tra quyết định")
    text = page.inner_text("main")
    assert "Chưa ghi gì" in text
    assert "phải nêu lý do" in text
    assert "về quản lý đất đai, trật tự xây dựng?" in text
    assert "Tiêu chí I.3" in text
    assert page.input_value("[name='effects.0.points']") == "75,00"


@pytest.mark.browser
def test_the_sheet_prints_without_its_forms(at_the_session):
    page = at_the_session(scripts=True)
    page.goto(SHEET)
    page.emulate_media(media="print")
    page.set_viewport_size({"width": 680, "height": 960})  # 180 mm of paper
    assert page.evaluate("document.documentElement.scrollWidth") <= 680
    assert page.is_visible("text=Biên bản xử lý mẫu số 21/BB-UBND")
    assert not page.is_visible("text=Kiểm tra biểu quyết")
    assert not page.is_visible("text=Việc anh/chị có thể làm ở đây")


@pytest.mark.browser
@pytest.mark.resting
def test_a_member_of_the_council_goes_from_the_list_to_the_ballot_and_the_decision(
    at_the_session, ledger
):
    page = at_the_session()
    page.click(".places >> text=Phiên họp")
    page.click("text=Tìm theo tình trạng")
    page.select_option("#turn", "COUNCIL")
    page.click("text=Lọc")
    page.click("text=UBND phường Mẫu A, tiêu chí I.3")
    for n, opinion in enumerate(("FOR", "FOR", "AGAINST", "FOR", "FOR")):
        page.check(f"input[name='votes.{n}.opinion'][value={opinion}]")
    page.check("#ballot input[name=meeting][value=HD-2312]")
    page.fill("[id='motion.points']", "73")
    page.click("text=Kiểm tra biểu quyết")
    assert "4 đồng ý, 1 không đồng ý" in page.inner_text("main")
    before, _ = ledger.journal.head()
    page.click("button:has-text('Ghi vào sổ')")
    assert ledger.journal.head()[0] == before + 1
    page.click("text=Ghi quyết định về ý kiến này")
    votes = page.inner_text("section[aria-labelledby=votes]")
    assert "4 đồng ý, 1 không đồng ý, 0 không có ý kiến, trên 5 thành viên" in votes
    assert "Phương án «tính 73,00 điểm» được quá nửa số thành viên đồng ý" in votes
    assert "Văn phòng HĐND và UBND quận Mẫu: không đồng ý" in votes
    assert "Phòng Tài chính - Kế hoạch quận Mẫu: đồng ý, bằng văn bản" in votes

    assert page.input_value("[id='effects.0.points']") == "73"
    page.fill("[name=reasons]", "Hai công trình đã xử lý xong, một công trình còn lại trừ 2 điểm")
    decision = page.locator("#decide")
    decision.locator("[name='document.printed']").fill("Quyết định số 30/QĐ-HĐTĐKT ngày 23/12/2024")
    page.click("text=Kiểm tra quyết định")
    assert "I.3 từ 70,00 thành 73,00" in page.inner_text("main")
    if page.is_visible("[name=_sure]"):
        page.check("[name=_sure]")
    page.click("button:has-text('Ghi vào sổ')")
    page.goto(SHEET)
    text = page.inner_text("main")
    assert "UBND phường Mẫu A được 73 điểm" in page.inner_text("h1")
    assert "thông báo quyết định cho các thành viên" in text
    assert not page.is_visible("text=Kiểm tra quyết định")


def test_a_disagreement_about_something_else_than_points_is_decided_by_its_outcome(
    ledger, secretary
):
    seeder = DemoSeeder(ledger)
    seeder.begin_day(SESSION)
    for code, question, fields in (
        ("YK-03", "UBND phường Mẫu D có đủ điều kiện", {"kind": "ELIGIBILITY", "unit": "PD"}),
        ("YK-04", "Hiểu tiêu chí I.3 thế nào?", {"kind": "CRITERION", "criterion": "I.3"}),
        ("YK-05", "Xếp hạng thế nào?", {"kind": "RANKING"}),
    ):
        of = {"code": code, "reason": "Nêu lại", **fields}
        seeder.put("dispute.raise", "2024/CUM-06", as_member("PD"), **of)
        seeder.put(
            "dispute.escalate", f"2024/{code}", as_leader("PC"), reason="Chưa thống nhất được"
        )
        page = secretary.read(f"{LIST}/{code}/hearing")
        assert question in page.main.one("h1").text
        names = {r.attributes.get("name") for r in page.main.all("input")}
        assert "outcome" in names
        assert "effects.0.points" not in names
