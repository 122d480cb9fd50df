"""A campaign's decision is left out, and never takes the place of the year's."""

import pytest

from ledger.questions.awarding.award_register import award_register
from tests.cli.issued import district, finish, paper

__all__ = ["district"]

YEARS = {("SEN", "120"), ("DAO", "120")}
OCCASION = "chon-khen-thuong"


def campaign(subject="Về việc tặng Giấy khen trong đợt thi đua cao điểm", month=8):
    text = paper("awards", "Về việc tặng Giấy khen năm 2024", subject)
    return text.replace("120/", "80/").replace("tháng 12", f"tháng {month}").replace("Đào", "Mai")


def granted(district):
    awards = award_register(district.stand.ledger, "2024").awards
    return {(a.unit, a.decision.number) for a in awards if a.status == "GRANTED"}


@pytest.mark.resting
def test_a_campaign_s_decision_is_asked_about_and_left_out(district):
    for text in (campaign(), campaign(month=12), campaign("Về việc tặng Giấy khen năm 2024")):
        assert OCCASION in district.asks(district.file(text))
    said = district.record(district.file(campaign()), f"{OCCASION}=chuyen-de")
    assert "chuyên đề không ghi vào sổ này" in " ".join(said.split())
    assert ("sổ đã có" in said, district.events) == (False, [])
    clerk = district.preview(district.file(campaign()))
    clerk.press("Trả lời và đọc lại", {OCCASION: "chuyen-de"})
    assert "Không ghi gì thêm từ tệp này" in clerk.page.main.text
    silent = district.file(campaign("Về việc tặng Giấy khen", 12))
    silent = silent.rename(silent.with_name("khong-ghi.csv"))
    assert "Tệp không ghi khen về việc gì" in district.preview(silent).page.main.text
    district.record(silent, "chon-san-khen-thuong=chuyen-de")
    assert "khen về việc gì" not in district.record(district.file(paper("awards")))
    assert granted(district) == YEARS


@pytest.mark.resting
def test_the_year_s_decision_is_not_lost_behind_a_campaign_s_that_was_recorded(district):
    district.record(district.file(campaign()), f"{OCCASION}=nam")
    file = district.file(paper("awards"))
    ((key, asks),) = district.asks(file).items()
    assert "80/QĐ-UBND" in asks
    assert "đúng quyết định này" not in district.record(file, f"{key}=so")
    assert granted(district) == {("SEN", "80"), ("MAI", "80"), ("DAO", "120")}
    district.record(file, f"{key}=tep")
    assert granted(district) == YEARS


@pytest.mark.resting
def test_the_page_takes_out_a_late_campaign_s_decision_and_records_the_year_s(district):
    district.record(district.file(campaign(month=11)), f"{OCCASION}=nam")
    key = f"chon-quyet-dinh-{district.events[0].position}"
    clerk = district.preview(district.file(paper("awards")))
    assert "đúng quyết định này" not in clerk.page.main.text
    clerk.press("Đưa vào phiếu", {"paper": "new"})
    clerk.press("Trả lời và đọc lại", {key: "tep"})
    finish(clerk)
    assert not granted(district)
    clerk.click("Ghi tiếp bảng")
    finish(clerk)
    assert granted(district) == YEARS
