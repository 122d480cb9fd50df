"""The award register said in lines: what there is room for, how far each award is, what does not fit."""

import sys
from datetime import date
from decimal import Decimal

import pytest

from ledger.aggregates.reprimand import ReprimandDocument
from ledger.aggregates.year import DocumentAdopted
from ledger.cli.inspecting import awards, feeds
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.exports.reporting.feed_requests import FeedRequest
from ledger.kernel.values import DocumentRef
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardTold, QuotaTold
from ledger.rulebook.quota import TIES


@pytest.fixture
def words(reviewed):
    ledger = reviewed.stand.ledger
    return AnswerFormatter(ledger, award_register(ledger, "2024"), "2024")


def test_a_quota_says_how_many_and_by_how_many_too_many(words):
    told = QuotaTold(
        cluster="C1", level="CITY_FLAG", quota=2, nominated=4, proposed=3, granted=1, over=2
    )
    assert awards._quota(words, told) == (
        "Cờ thi đua Thành phố: số lượng 2; suy tôn 4, đề nghị 3, đã tặng 1; vượt 2"
    )
    without = QuotaTold(cluster="C1", level="LOCAL_MERIT", tied=("PA", "PB"), tie="OPEN")
    assert awards._quota(words, without).endswith(
        f"không nêu số lượng; suy tôn 0, đề nghị 0, đã tặng 0; {TIES['OPEN']}: PA, PB"
    )


def test_an_award_says_its_state_its_points_and_that_its_file_was_late(words):
    told = AwardTold(
        unit="PA", level="CITY_MERIT", status="PROPOSED", points=Decimal("938.50"), file="COMPLETE",
        file_late=True, review_flagged=True,
    )  # fmt: skip
    [line] = awards.award_lines(words, told)
    assert line.endswith(": được đề nghị; 938,50 điểm; hồ sơ: đã nhận, muộn; cần được xem xét lại")


def test_a_feed_names_its_columns_on_a_screen_and_to_no_program(monkeypatch, capsys):
    feeds._say_rows(FeedRequest(name="scores"), [], None)
    assert capsys.readouterr().out == ""
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True, raising=False)
    feeds._say_rows(FeedRequest(name="scores"), [], None)
    assert capsys.readouterr().out.startswith("season\tunit\tcriterion")


def test_a_paper_says_what_it_is_about_once():
    about = DocumentRef(printed="Văn bản số 412/UBND-VP phê bình PA")
    paper = ReprimandDocument(code="412", document=about, kind="PHE_BINH", units=("PA",))
    assert paper.words() == "Văn bản số 412/UBND-VP phê bình PA"
    rules = DocumentRef(printed="Quy chế mẫu số 1/QC ngày 15/03/2024")
    adopted = DocumentAdopted(
        kind="REGULATION", adopted_on=date(2024, 3, 15), document=rules, units=("PA",)
    )
    assert adopted.words().count("15/03/2024") == 1
