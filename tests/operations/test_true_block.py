"""A province's block agrees its scores at the conference, and the record is true to its papers.

The clerk has the files of S04, and its regulation as a file. The block's own ballots and its
leaders of the next year are not entered. The files are taken as the inbox offers them.
"""

from collections import Counter
from datetime import date
from pathlib import Path

import pytest

from tests.operations.from_the_top import ClerkFromTheTop
from tests.operations.test_clerk_alone import Clerk
from tests.operations.test_office_journey import found_office, started
from tests.pages.test_browser import browser

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MOST_CLICKS = 80
FILES = Path(__file__).parents[1] / "importing/season_files/kept/S04-mot-nam-cua-khoi"
SEASON, ON = "/v1/seasons/2026", "Đưa vào phiếu"
HEAD, OBJECTING, OFFICE = "SO-TAI-CHINH", "SO-TU-PHAP", "VAN-PHONG-UBND-TINH"
LATE, BARRED, LAST = "SO-KHOA-HOC-VA-CONG-NGHE", "THANH-TRA-TINH", "SO-NOI-VU"
FLAG, MERIT = "Cờ thi đua của UBND tỉnh", "Bằng khen của Chủ tịch UBND tỉnh"
MINUTES = "Biên bản số 09/BB-KTĐ ngày 15/12/2026"
NOT_PROPOSED = "Không đề nghị Sở Khoa học và Công nghệ: xếp sau Sở Tư pháp"
TOTALS = {
    HEAD: [976, 973, 973], BARRED: [964, 964, 964], OFFICE: [955, 955, 955],
    OBJECTING: [958.5, 948.5, 953.5], LATE: [965, 952, 952], LAST: [934, 934, 934],
}  # fmt: skip
"""The unit's own, the conference's, and the last."""
CLERK, SENT = None, "self-score-submitted"
PAPERS = (
    ("164/QĐ-UBND", "02-03", CLERK, "established member-admitted leadership-assigned"),
    ("02/QĐ-KTĐ", "03-10", HEAD, "set-issued"),
    ("3120/UBND-TH", "08-18", CLERK, "batch-forwarded"),
    ("412/BC-STC", "12-01", HEAD, SENT),
    ("233/BC-STP", "12-02", OBJECTING, SENT),
    ("356/BC-SNV", "12-03", LAST, SENT),
    ("98/BC-TTr", "12-04", BARRED, SENT),
    ("187/BC-VP", "12-04", OFFICE, SENT),
    ("271/BC-SKHCN", "12-07", LATE, SENT),
    ("57-TB/ĐU", "12-11", "DANG-UY-UBND-TINH-AN-HAI", "recorded"),
    (MINUTES, "12-15", HEAD, "held criterion-adjusted reprimand-applied scores-agreed nominated"),
    (MINUTES, "12-15", OBJECTING, "disagreement-raised"),
    (MINUTES, "12-16", CLERK, "file-received conditions-confirmed"),
    ("1542/STP-VP", "12-17", OBJECTING, "position-stated"),
    (
        "21/TB-HĐTĐKT", "12-23", "HDTDKT",
        "council-decision-issued council-score-determined ballot-recorded proposed",
    ),
    ("2875/QĐ-UBND", "12-29", "UBND-TINH-AN-HAI", "decided"),
)  # fmt: skip
"""Each paper's number, and the day, author and kinds of what it bears out."""
STREAMS = (
    "cluster", "criteria", "reprimand", "scorecard", "party-rating", "meeting", "dispute",
    "conduct", "award",
)  # fmt: skip


def fill(clerk: Clerk, fields: dict[str, str]) -> None:
    for name, value in fields.items():
        clerk.page.fill(f"[name='{name}']", value)


def prepare(clerk: Clerk) -> None:
    found_office(clerk, 2026, "Tỉnh An Hải")
    clerk.click("Ghi quy chế")
    clerk.pick([FILES / "regulation.toml"])
    clerk.click("Mở tệp", "11. Xem lại")
    clerk.pick([FILES / "01-QD-118-quy-dinh.docx"])
    clerk.record()
    clerk.click("Mở năm thi đua")
    clerk.record()
    clerk.pick(sorted(FILES.glob("*x")))
    assert "Sổ không đọc được" not in clerk.click("Nhận tệp")
    assert "ban hành quy chế, điền tay: 01-QD" in clerk.sees
    clerk.click("Đã ghi xong, bỏ tệp")


def enter_units(clerk: Clerk) -> None:
    clerk.page.select_option("[name^=sua-][name$='-8']", label="Nhóm")  # the title names the block
    clerk.click("Đọc lại", "Ghi vào sổ")


def enter_table(clerk: Clerk) -> None:
    clerk.record(ON)


def enter_ratings(clerk: Clerk) -> None:
    clerk.tick("chính thức")
    clerk.record(ON)


def enter_conference(clerk: Clerk) -> None:
    clerk.tick("cột «Khối thống nhất»")
    clerk.tick("bỏ qua")  # the table of ranks and nominees, which are chosen below
    clerk.click("Trả lời")
    clerk.tick("V.1: từ")
    clerk.choose("Sở Tài chính", FLAG)
    clerk.choose("Văn phòng UBND tỉnh", MERIT)
    clerk.choose("Sở Khoa học và Công nghệ", MERIT)
    assert "03 nhiệm vụ quá hạn" in clerk.record(ON)  # not folded behind the ledger's own steps

    for task in ("Xác nhận điều kiện", "Nhận hồ sơ"):  # the minutes also state these
        clerk.follow(task)
        fill(clerk, {"document.printed": MINUTES, "on": "16/12/2026"})
        clerk.record()


def enter_position(clerk: Clerk) -> None:
    fill(clerk, {"statement": "Sở có 02 Bằng khen của Bộ Tư pháp trong năm", "points": "20"})
    clerk.record()


def enter_ruling(clerk: Clerk) -> None:
    clerk.type("Lý do", "Bằng khen thứ hai là khen chuyên đề, tính 5 điểm")
    fill(clerk, {"effects.0.points": "15"})
    votes = (
        f"[name='ballot.{name}']:visible" for name in ("members", "votes_for", "votes_against")
    )
    assert [*map(clerk.page.input_value, votes)] == ["15", "12", "1"]
    clerk.record()


def enter_ballot(clerk: Clerk) -> None:
    fill(clerk, {"results.0.in_favour": "13"})
    assert "trên tổng số 15 thành viên (có mặt 13)" in clerk.record()


def enter_proposals(clerk: Clerk) -> None:
    awards = {
        "Sở Tài chính": "Cờ thi đua",
        "Văn phòng UBND": "Bằng khen",
        "Sở Tư pháp": "Bằng khen",
    }
    for unit, award in awards.items():
        clerk.clicks += 1
        clerk.page.get_by_role("group", name=unit).last.get_by_label(award).check()
    clerk.click("Trả lời và đọc lại")
    assert NOT_PROPOSED in clerk.record(ON)


STEPS = {
    "02-QD": enter_units, "03-bang": enter_table, "6 tệp": enter_table, "05-CV": Clerk.record,
    "06-TB": enter_ratings, "07-bien-ban": enter_conference, "08-CV": enter_position,
    "Ghi kết luận về kiến nghị": enter_ruling, "Ghi số phiếu": enter_ballot,
    "Đề nghị khen thưởng: 09-TB": enter_proposals, "10-QD": enter_table,
}  # fmt: skip


def check_entries(clerk: Clerk) -> None:
    events = [event for event in clerk.news() if event["topic"].startswith(STREAMS)]
    added = [event for event in events if event["implied"]]
    assert Counter(event["topic"] for event in added) == {
        "scorecard.review-opened.v1": 6, "scorecard.review-completed.v1": 6,
    }  # fmt: skip
    assert all(event["says"].startswith("Sổ tự thêm") for event in added)

    told = [event for event in events if not event["implied"]]
    assert {(e["on"][5:], e["on_behalf_of"], e["topic"].split(".")[1]) for e in told} == {
        (day, author, what) for _, day, author, of in PAPERS for what in of.split()
    }
    numbers = {(day, author): number for number, day, author, _ in PAPERS}
    for event in told:
        number = numbers[event["on"][5:], event["on_behalf_of"]]
        assert any(number in paper["printed"] for paper in event["documents"]), event
        for unsaid in ("rà soát", "trừ bị", "không có đại diện", "không có giấy tờ"):
            assert unsaid not in event["says"]
    assert NOT_PROPOSED in {event["reason"] for event in told if "proposed" in event["topic"]}
    (meeting,) = (event for event in told if event["topic"].startswith("meeting"))
    assert "hội nghị tổng kết" in meeting["says"]
    assert {event["reason"] for event in told if event["says"].startswith("Cuộc họp")} == {
        "03 nhiệm vụ quá hạn", "Chỉ có 01 Bằng khen của Bộ Tư pháp",
        "Gửi bảng tự chấm chậm 02 ngày", "Bị phê bình tại Công văn 3120/UBND-TH",
    }  # fmt: skip


def check_results(clerk: Clerk) -> None:
    for unit, totals in TOTALS.items():
        card = clerk.ask(f"{SEASON}/units/{unit}/scorecard")
        figures = card["totals"]["own"], card["totals"]["agreed"], card["figure"]
        assert [*map(float, figures)] == totals, unit
        steps = clerk.ask(f"{SEASON}/units/{unit}/result")["steps"]
        assert not any(step["event"]["implied"] for step in steps), unit
        lost_to = [step["rival"] for step in steps if step["decisive"] and step["rival"]]
        assert lost_to == ([OBJECTING] if unit == LATE else []), unit
    awards = clerk.ask(f"{SEASON}/awards")["awards"]
    granted = {(a["unit"], a["level_name"]) for a in awards if a["status"] == "GRANTED"}
    assert granted == {(HEAD, FLAG), (OFFICE, MERIT), (OBJECTING, MERIT)}
    findings = clerk.ask(f"{SEASON}/findings")["findings"]
    assert [(one["finding"], one["unit"]) for one in findings] == [("LATE_SELF_SCORE", LATE)]
    signals = clerk.ask(f"{SEASON}/signals")["signals"]
    assert [one["says"] for one in signals if one["strength"] == "STRONG"] == []


@pytest.mark.resting
def test_a_block_that_agrees_at_its_conference_is_true_to_its_papers(browser):
    with started(today=date(2026, 12, 30)) as address:
        clerk = ClerkFromTheTop(browser, address)
        prepare(clerk)
        clerk.work_off(STEPS)
        print("Clicks:", clerk.clicks)  # noqa: T201 — shown with -s
        clerk.expect_nothing_left("2026")
        check_entries(clerk)
        check_results(clerk)
        clerk.expect_nothing_red("2026")
        assert clerk.clicks <= MOST_CLICKS
        clerk.page.context.close()
