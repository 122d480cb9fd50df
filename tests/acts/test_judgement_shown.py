"""What the pages say of lowering, of the scale's cut, of reviews under way, and of old regulations."""

from datetime import date, timedelta

import pytest
from starlette.testclient import TestClient

from ledger.kernel.values import VIETNAM, viet_day
from ledger.questions.inspecting.stored_event import entry
from tests.acts.conftest import HEAD, INSPECTOR, STANDING, A, Office
from tests.acts.test_lowered_once import lacking, nominate
from tests.acts.test_ranking import B, criteria, sent
from tests.pages.conftest import Visit, application


@pytest.fixture
def visit(office: Office) -> Visit:
    app = application(office.stand.ledger)
    visit = Visit(office.stand.ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in(INSPECTOR.person)
    return visit


@pytest.mark.clause("B.III.1.2-3")
def test_a_lowered_unit_is_told_for_what_it_may_be_proposed(office, visit):
    office.verified(A)
    office.rated(A)
    lacking(office)
    nominate(office, "GOV_FLAG", "TK")
    for page in ("eligibility", "scorecard"):
        text = visit.read(f"/seasons/2024/units/{A}/{page}").main.text
        assert "hạ một mức còn Cờ thi đua Thành phố" in text
        assert "không hạ thêm lần nữa" in text


@pytest.mark.clause("B.I")
def test_the_cut_is_named_with_its_clause_and_the_layer_of_each_rank_is_told(office, visit):
    criteria(office, **{"II.4": {"scored_by": "HEAD"}})
    sent(office, A, V_1="20")
    sent(office, B, V_1="5")
    office.put("scorecard.open-review", HEAD, **office.of(A))
    text = visit.read("/seasons/2024/clusters/C1/standings").main.text
    assert "cộng được 1.020,00" in text
    assert "tổng trước khi giới hạn" in text
    assert "còn thiếu 1 tiêu chí" in text
    assert "1.020,00" in visit.read(f"/seasons/2024/units/{A}/scorecard").main.text


@pytest.mark.clause("C.2")
def test_the_pages_of_a_season_say_that_its_regulation_has_ended(office, visit):
    first = date(2026, 1, 1)
    office.put(
        "season.open", STANDING, first, code="2026", name="Năm thi đua 2026", kind="CALENDAR",
        starts_on=first, ends_on=date(2026, 12, 31), council="HD",
    )  # fmt: skip
    office.put(
        "season.adopt-regulation", STANDING, first, season="2026", regulation="ha-dong-2024",
        from_day=first,
    )  # fmt: skip
    of_cluster = "/seasons/2026/clusters/C1"
    for path in (
        "/",
        "/seasons/2026/awards",
        *(f"{of_cluster}/{p}" for p in ("standings", "calendar", "findings")),
    ):
        assert (
            "không còn áp dụng từ ngày 01/07/2025; chưa có văn bản thay thế; sổ cái chỉ có bản "
            "dựng tham khảo sau-2025-07" in visit.read(path).main.text
        )


def test_what_was_known_is_asked_for_by_a_day(office, visit):
    entered = office.stand.journal.history("season/2024")[0].recorded_at.astimezone(VIETNAM)
    today = viet_day(entered.date())
    before = entered.date() - timedelta(days=1)
    path = "/seasons/2024/clusters/C1/standings"
    assert visit.read(f"{path}?as_of={today}").main.text
    for written in (viet_day(before), before.isoformat()):
        told = visit.client.get(f"{path}?as_of={written}")
        assert told.status_code == 404
        assert "sổ cái chưa biết gì về năm thi đua 2024; năm này được ghi vào sổ lúc" in told.text


def test_only_the_demo_season_is_said_to_be_fictional(office, visit):
    assert "hư cấu" not in visit.read("/").main.text


@pytest.mark.clause("B.II.3")
def test_an_event_leads_to_what_names_it_in_another_stream(office, visit):
    office.verified(A)
    at = office.stand.journal.history(f"scorecard/2024/{A}")[-1].position
    office.rated(A)
    nominate(office, "CITY_FLAG", "TK")
    nominated = office.stand.journal.head()[0]
    assert nominated in {e.position for e in entry(office.stand.ledger, at).followed_by}
    assert at in {e.position for e in entry(office.stand.ledger, nominated).rests_on}
