"""What the pages say of the demo season: sentences that an official can rely on."""

import pytest
from starlette.testclient import TestClient

from tests.demo.test_seeding import demo  # noqa: F401 — the fixture
from tests.pages.conftest import Visit, application

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def inspector(demo):  # noqa: F811
    client = TestClient(application(demo.ledger), raise_server_exceptions=False)
    visit = Visit(demo.ledger, client.app, client)
    visit.sign_in("p-giam-sat")
    return visit


def position(inspector, stream: str, topic: str) -> int:
    history = inspector.ledger.journal.history(stream)
    return next(r.position for r in history if r.topic.startswith(topic))


def rows(page, heading: str) -> list[str]:
    """The items of the list under a heading."""
    nodes = page.main.find(lambda n: n.tag in {"h3", "ul"})
    found = list(nodes)
    at = next(i for i, n in enumerate(found) if n.tag == "h3" and n.text == heading)
    return [item.text for item in found[at + 1].all("li")] if at + 1 < len(found) else []


def test_the_columns_of_a_hearing_file_are_named_by_the_steps_of_scoring(inspector):
    at = position(inspector, "dispute/2024/YK-01", "dispute.hearing-file-frozen")
    heads = [h.text for h in inspector.read(f"/events/{at}").main.all("th")]
    assert heads[:5] == ["Tiêu chí", "Tối đa", "Tự chấm", "Cụm, khối chấm", "Thống nhất"]
    assert "Tổ chức đảng riêng" not in heads


def test_a_unit_just_below_the_flag_does_not_read_as_eligible_for_it(inspector):
    page = inspector.read("/seasons/2024/clusters/CUM-06/standings")
    ranked, row = [r for r in page.main.all("tr") if "UBND phường Mẫu C" in r.text]
    assert ranked.all("td")[-1].one("a").text == "Đã tặng Bằng khen Thành phố"
    assert [v.text for v in row.all("b", class_="verdict")] == [
        "Chưa đủ điều kiện; chỉ được xét Bằng khen Thành phố",
        "Chưa đủ điều kiện; chỉ được xét Bằng khen Thành phố",
        "Đủ điều kiện",
    ]


def test_a_disputed_change_of_a_figure_leads_to_the_disagreement_about_it(inspector):
    history = inspector.ledger.journal.history("scorecard/2024/PA")
    changed = next(
        r.position
        for r in history
        if r.topic == "scorecard.criterion-adjusted.v1" and r.facts.criterion == "I.3"
    )
    raised = position(inspector, "dispute/2024/YK-01", "dispute.disagreement-raised")
    after = rows(inspector.read(f"/events/{changed}"), "Dẫn tới")
    assert any(f"sự kiện số {raised}" in item for item in after)
    before = rows(inspector.read(f"/events/{raised}"), "Dựa trên")
    assert any(f"sự kiện số {changed}" in item for item in before)


def test_what_was_said_about_a_disagreement_follows_from_it(inspector):
    raised = position(inspector, "dispute/2024/YK-01", "dispute.disagreement-raised")
    after = " ".join(rows(inspector.read(f"/events/{raised}"), "Dẫn tới"))
    for word in ("trình bày quan điểm", "bảo lưu ý kiến", "báo cáo Hội đồng quyết định"):
        assert word in after


@pytest.mark.parametrize(
    ("stream", "earlier", "later"),
    [
        ("award/2024/PA", "award.nominated", "award.proposed"),
        ("award/2024/PA", "award.proposed", "award.decided"),
        ("scorecard/2024/PB", "scorecard.scores-agreed", "scorecard.verified"),
    ],
)
def test_a_step_leads_to_the_next_one_though_that_does_not_name_it(
    inspector, stream, earlier, later
):
    first, then = (position(inspector, stream, topic) for topic in (earlier, later))
    after = rows(inspector.read(f"/events/{first}"), "Dẫn tới")
    assert any(item.startswith(f"sự kiện số {then} ") for item in after)
    before = rows(inspector.read(f"/events/{then}"), "Dựa trên")
    assert any(item.startswith(f"sự kiện số {first} ") for item in before)


def test_the_calendar_has_the_self_score_of_a_unit_that_left_later(inspector):
    page = inspector.read("/seasons/2024/clusters/CUM-06/calendar")
    duties = [r.text for r in page.main.all("tr") if "Gửi điểm tự chấm" in r.text]
    assert any("UBND phường Mẫu F" in duty and "đã làm" in duty for duty in duties)
    assert sum(duty.count("UBND phường") for duty in duties) == 7


def test_pages_name_units_and_clusters_as_people_do(inspector):
    raised = position(inspector, "dispute/2024/YK-01", "dispute.disagreement-raised")
    lead = inspector.read(f"/events/{raised}").main.one(class_="head").text
    assert "của UBND phường Mẫu A về điểm tiêu chí I.3: hiện 70,00" in lead
    founded = position(inspector, "cluster/KHOI-05", "cluster.established")
    lead = inspector.read(f"/events/{founded}").main.one(class_="head").text
    assert "Thành lập Khối thi đua các trường THCS Mẫu từ ngày" in lead


def test_what_an_event_holds_is_told_by_names_too(inspector):
    raised = position(inspector, "dispute/2024/YK-01", "dispute.disagreement-raised")
    text = inspector.read(f"/events/{raised}").main.text
    assert "Đơn vị nêu ý kiến UBND phường Mẫu A" in text
    scored = position(inspector, "scorecard/2024/PA", "scorecard.self-score-submitted")
    assert "phiếu chấm điểm của UBND phường Mẫu A, năm 2024" in (
        inspector.read(f"/events/{scored}").main.text
    )


def test_a_page_says_how_far_its_figures_go(inspector):
    text = inspector.read("/seasons/2024/clusters/CUM-06/standings").main.text
    assert "Số liệu cập nhật đến" in text


def test_somebody_without_a_session_is_told_so_in_plain_words(inspector):
    client = TestClient(inspector.app, raise_server_exceptions=False)
    stranger = Visit(inspector.ledger, inspector.app, client)
    page = stranger.read("/seasons/2024/clusters/CUM-06/standings", 401)
    assert "Anh/chị chưa đăng nhập" in page.root.text
