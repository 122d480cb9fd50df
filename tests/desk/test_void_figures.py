"""A unit's pages tell its totals as they were: void figures, cards sent again, and every reason."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.questions.disagreements.dispute_list import disputes
from tests.acts.conftest import HEAD, PAPER, STANDING, A, Office, member

CARD = f"/seasons/2024/units/{A}/scorecard"


def december(day: int) -> date:
    return date(2024, 12, day)


@pytest.fixture
def office(stand) -> Office:
    office = Office(stand)
    stand.ledger.today = lambda: december(1)
    return office


@pytest.fixture
def read(office, at_desk):
    return lambda path=CARD: at_desk(STANDING.person).read(path).main


def cut(office, points: str, on: int, seen: str = "380") -> int:
    office.stand.ledger.today = lambda: december(20)
    return office.put(
        "scorecard.adjust", HEAD, december(on), criterion="I.1", points=points, seen=seen,
        reason="Báo cáo chậm", documents=[PAPER], **office.of(A),
    ).position  # fmt: skip


def void(office, position: int, reason: str = "Nhầm đơn vị") -> int:
    return office.put("event.declare-error", HEAD, position=position, reason=reason).position


def totals(page) -> list[Decimal]:
    """Return the totals of the list less the first, the earliest first."""
    shown = [Decimal(n.text.replace(",", ".")) for n in reversed(page.all(class_="after"))]
    return [total - shown[0] for total in shown]


def test_a_cut_shows_its_reason_beside_its_paper(office, read):
    office.reviewing(A)
    cut(office, "372", on=5)
    assert "Báo cáo chậm" in read().all("li", class_="change")[0].text


def test_the_statement_gives_a_cut_its_own_size_and_the_remainder_no_author(office, read):
    office.reviewing(A)
    first = cut(office, "370", on=5)
    cut(office, "364", on=6, seen="370")
    void(office, first)
    for page in (read(), read(f"{CARD}?valid_on=2024-12-10")):
        assert [n.text for n in page.all(class_="amount")] == ["−10,00", "−6,00"]
        assert [n.text for n in page.all(class_="running")] == ["947,50", "937,50", "931,50"]
        assert page.all(class_="delta")[0].text == "−6,00"
        _, remainder, second = page.all(class_="posting")
        for part in ("Cụm trưởng", "Báo cáo chậm"):
            assert (part in remainder.text, part in second.text) == (False, True)


def test_a_void_cut_stays_in_chart_and_list_and_its_disagreement_says_so(office, read):
    office.reviewing(A)
    made = cut(office, "372", on=5)
    office.put(
        "dispute.raise", member(A), december(6), season="2024", cluster="C1", code="YK1", unit=A,
        kind="SCORE", criterion="I.1", claimed="380", reason="Đã gửi đúng hạn",
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, december(7), season="2024", dispute="YK1", reason="Khác ý")
    claim = read().one("text", class_="disputed").text
    assert disputes(office.stand.ledger, "2024").disputes[0].changed_to is None

    declared = void(office, made)
    page = read()
    assert "Trở lại 947,50 điểm" in page.one(class_="lead").text
    assert totals(page) == [0, -8, 0]
    assert "Cụm trưởng bỏ ngày 20/12 · Nhầm đơn vị" in page.one("li", class_="undone").text
    assert page.all("line", class_="void")
    assert page.one("text", class_="disputed").text == claim
    assert "thay cho 372,00; điểm này đã đổi, nay là 380,00" in page.text
    assert "Đã đổi từ 372 thành 380" in read("/seasons/2024/disputes").text
    assert "Điểm hiện nay là 380" in read("/seasons/2024/disputes/YK1/hearing").text
    assert not read(f"{CARD}?valid_on=2024-12-10").all("text", class_="disputed")

    void(office, declared, "Trừ là đúng")
    page = read()
    assert totals(page) == [0, -8, 0, -8]
    assert "Khôi phục" in page.all("li", class_="change")[0].text
    assert "đã đổi, nay là" not in page.text


def test_a_figure_and_its_correction_never_count_together(office, read):
    office.reviewing(A)
    void(office, cut(office, "372", on=5))
    cut(office, "375", on=5)
    for page in (read(), read(CARD.replace("scorecard", "history"))):
        assert totals(page) == [0, -8, 0, -5]
        assert "380 xuống 372" in page.one("li", class_="undone").text


def test_a_void_self_score_stays_beside_the_one_that_replaces_it(office, read):
    office.submitted(A, I_1="38")
    sent = office.stand.journal.head()[0]
    office.put("event.declare-error", STANDING, position=sent, reason="Thiếu số 0")
    assert "Thiếu số 0" in read().one("li", class_="undone").text
    office.submitted(A)
    assert totals(read()) == [0, 342]
    office.put("scorecard.open-review", HEAD, **office.of(A))
    cut(office, "379", on=5)
    cut(office, "380", on=6, seen="379")
    assert "Bằng điểm tự chấm sau khi sửa sai" in read().one(class_="lead").text


@pytest.mark.parametrize(("notified", "shown"), [(10, [0]), (20, [0, -8, 0])])
def test_an_error_that_was_voided_before_an_earlier_notice_was_typed_never_counted(
    office, read, notified, shown
):
    office.reviewing(A)
    void(office, cut(office, "372", on=5))
    office.put("scorecard.complete-review", HEAD, december(notified), **office.of(A))
    given = {
        "season": "2024",
        "cluster": "C1",
        "units": [A],
        "addressees": [{"kind": "UNIT", "code": A}],
        "document": PAPER,
    }
    office.put("cluster.notify-results", HEAD, december(notified), **given)
    page = read()
    assert totals(page) == shown
    assert "Thông báo (tổng còn tính điểm ghi nhầm)" not in page.text


def test_a_corrected_version_shows_when_it_was_recorded_itself(office, read):
    office.reviewing(A)
    wrong = cut(office, "372", on=5)
    right = office.put(
        "scorecard.adjust", HEAD, december(5), criterion="I.1", points="373", seen="380",
        reason="Báo cáo chậm", documents=[PAPER],
        corrects={"position": wrong, "reason": "Gõ nhầm"}, **office.of(A),
    ).position  # fmt: skip
    assert "(bản này: " in read(f"/events/{right}").text
    assert "(bản này: " not in read(f"/events/{wrong}").text


def test_a_card_that_was_sent_again_says_so_and_why(office, read):
    office.submitted(A, I_1="355")
    office.put("scorecard.return", HEAD, reason="Chấm lại mục I", **office.of(A))
    office.reviewing(A)
    page = read()
    assert "Tăng 25 điểm so với lần gửi đầu" in page.one(class_="lead").text
    assert totals(page) == [0, 25]
    assert "Chấm lại mục I" in page.one("section", class_="story").text
