"""A commune's year leaves a record that is true to its papers, and survives its computer.

The clerk has the files of S03, types the schools' minutes, and makes three typos. Files are taken as
the inbox offers them. Clicks are counted as in `test_office_journey.py`. The regulation is entered
without its deadlines.
"""

import os
import pty
import shutil
import subprocess
from datetime import date
from decimal import Decimal
from functools import partial
from pathlib import Path

import pytest

from ledger.rulebook.tariffs import TARIFF_LINE
from tests.operations.from_the_top import ClerkFromTheTop
from tests.operations.running import PATIENCE_SECONDS
from tests.operations.test_clerk_alone import LINE, Clerk
from tests.operations.test_office_journey import PASSWORD, PROGRAM, found_office, started
from tests.operations.test_year_of_papers import ON, YEAR, paper
from tests.pages.test_browser import browser
from tests.tan_khe import AWARDS, NOMINATED, UNITS

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

MOST_CLICKS = 110
FILES = Path(__file__).parents[1] / "importing/season_files/kept/S03-mot-nam-cua-xa"
SEASON = f"/v1/seasons/{YEAR}"
SCORES = UNITS["TRUONG"] | UNITS["THON"]
NAMES = {unit: name for unit, (name, *_) in SCORES.items()}
LEVELS = {"CO": "Cờ thi đua", "GK": "Giấy khen"}
CHANGED = {"DOAI": {"5": 1}, "TK2": {"5": 2}, "TK1": {TARIFF_LINE: -2}, "THUONG": {TARIFF_LINE: -2}}
"""By the verification and the council."""
COMMUNE, CLERK = "UBND xã Tân Khê", None
MINUTES = "review-opened criterion-adjusted review-completed scores-agreed nominated"
PAPERS = (
    ("25/QĐ-UBND", "02-10", COMMUNE, "set-issued"),
    ("214/UBND-VP", "06-15", CLERK, "batch-forwarded"),
    ("371/UBND-VP", "09-22", CLERK, "batch-forwarded"),
    *(("tự chấm", "11-18", name, "self-score-submitted") for name in NAMES.values()),
    ("03/BB-KTH", "11-26", NAMES["THCSTK"], MINUTES),
    ("02/BB-KT", "11-27", NAMES["TRUNG"], MINUTES),
    ("58-QĐ/ĐU", "12-04", "Đảng ủy xã Tân Khê", "recorded"),
    ("41/BC-VHXH", "12-08", CLERK, "council-score-determined verified"),
    ("19/CV-THTK2", "12-11", NAMES["TK2"], "disagreement-raised"),
    (
        "05/BB-HĐTĐKT", "12-18", "Hội đồng Thi đua - Khen thưởng xã Tân Khê",
        "council-decision-issued council-score-determined proposed",
    ),
    ("412/QĐ-UBND", "12-25", COMMUNE, "decided"),
)  # fmt: skip
"""Number, day and author of each paper, and what it bears out."""
STREAMS = ("criteria", "reprimand", "scorecard", "party-rating", "dispute", "award")


def click(clerk: Clerk, control) -> None:
    clerk.clicks += 1
    control.click()


def prepare(clerk: Clerk) -> None:
    found_office(clerk, YEAR, "Xã Tân Khê")
    clerk.click("Ghi quy chế", "Soạn từ đầu")
    clerk.type("Số (nếu có)", "25")
    clerk.type("Ngày ký", f"10/02/{YEAR}")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Thang điểm", "100")
    clerk.type("Điểm thưởng tối đa", "5")
    clerk.tick("Văn bản có quy định")
    clerk.choose("Trừ khi", "Bị phê bình")
    clerk.type("Số điểm trừ", "2")
    clerk.click("Lưu và tiếp tục")
    clerk.type("Tên danh hiệu", *LEVELS.values())
    clerk.type("Số lượng", "1", "2")
    clerk.type("Mốc điểm", "", "85")
    for n in range(2):
        click(clerk, clerk.page.get_by_label("Xét theo thứ hạng").nth(n))
        clerk.choose("Tổ chức đảng ít nhất", "Hoàn thành tốt", n)
    clerk.click("5. Xem lại")
    clerk.record()
    clerk.click("Mở năm thi đua")
    clerk.record()

    clerk.pick(sorted(FILES.iterdir()))
    assert "Chưa rõ" not in clerk.click("Nhận tệp")


def enter_units(clerk: Clerk) -> None:
    clerk.type("Văn bản chia", paper("Quyết định số 25/QĐ-UBND", "10/02"))
    clerk.click("Ghi vào sổ")


def enter_table(clerk: Clerk) -> None:
    clerk.record(ON)


def record_minutes(clerk: Clerk, block: str) -> None:
    for unit in sorted(NOMINATED.keys() & UNITS[block]):
        answers = clerk.page.get_by_role("group", name=NAMES[unit], exact=True)
        click(clerk, answers.get_by_label(LEVELS[NOMINATED[unit]]))
    clerk.type("Lý do", "Khối họp thống nhất")
    clerk.record(ON)


def enter_self_scores(clerk: Clerk) -> None:
    clerk.type(LINE, paper("Bảng tổng hợp điểm tự chấm", "18/11"))
    clerk.record(ON)


def enter_reprimand(clerk: Clerk) -> None:
    assert "điền sẵn theo lời của văn bản" in clerk.sees
    clerk.record()


def mistype_reprimand(clerk: ClerkFromTheTop) -> None:
    clerk.type(LINE, paper("Công văn số 317/UBND-VP", "22/09"))  # the first typo
    clerk.record()
    clerk.mistyped = "phe-binh-2"


def enter_minutes(clerk: Clerk) -> None:
    """The villages' minutes are a file; the schools' are typed from the list of work."""
    record_minutes(clerk, "THON")
    clerk.follow("ghi theo văn bản", "Rà soát", "Khối Trường học")
    clerk.type(LINE, paper("Biên bản số 03/BB-KTH", "26/11"))
    for name, _, agreed in UNITS["TRUONG"].values():
        for code, points in enumerate(agreed.split(), 1):
            clerk.score(name, str(code), points)
    clerk.score(NAMES["SONCA"], "1", "41")  # the other two
    clerk.score(NAMES["LELOI"], "3", "13")
    clerk.click("Tiếp tục")
    record_minutes(clerk, "TRUONG")


def enter_verification(clerk: Clerk) -> None:
    assert clerk.page.is_checked("[name=all_clusters]:visible")
    clerk.page.fill("[name='lines.0.points']", "1")
    clerk.type("Lý do", "Mô hình chưa được công nhận", "Bị phê bình", "Bị phê bình")
    clerk.record()


def search(clerk: Clerk, words: str) -> None:
    """Count the Enter in the search box as a click."""
    clerk.clicks += 1
    clerk.page.fill("#find", words)
    with clerk.page.expect_navigation():
        clerk.page.press("#find", "Enter")


def mend(clerk: Clerk) -> None:
    clerk.type("Nhầm ở chỗ nào?", "Gõ khác với văn bản")
    clerk.record()


def correct_the_review(clerk: Clerk, unit: str) -> None:
    """Open the correction of a unit's first step after its self-score."""
    clerk.click(NAMES[unit])
    with clerk.page.expect_navigation():
        click(clerk, clerk.page.locator("main a:visible", has_text="Sửa sai").nth(1))


def mend_reprimand(clerk: Clerk) -> None:
    search(clerk, "317/UBND-VP")
    clerk.click("sự kiện số", "Sửa sai")
    clerk.type(LINE, paper("Công văn số 371/UBND-VP", "22/09"))
    mend(clerk)


def enter_complaint(clerk: Clerk) -> None:
    clerk.type("Đề nghị", "3")
    clerk.type("Lý do", "Trường có hai giải cấp tỉnh")
    clerk.record()


def mend_a_score(clerk: Clerk) -> None:
    search(clerk, "Sơn Ca")
    correct_the_review(clerk, "SONCA")
    clerk.page.fill("[name=points]", "44")
    mend(clerk)


def enter_ruling(clerk: Clerk) -> None:
    clerk.type("Lý do", "Giải còn lại thuộc năm 2025")
    clerk.page.fill("[name='effects.0.points']", "2")
    clerk.record()


def enter_awards(clerk: Clerk, answers: tuple[str, ...] = ("cột B",)) -> None:
    for answer in answers:
        clerk.tick(answer)
    clerk.click("Trả lời")
    clerk.record(ON)


BEFORE_COUNCIL = {
    "02-danh-sach": enter_units, "01-quy-che": enter_table,  # the criteria are its annex
    "tu-cham-thon": enter_self_scores, "tu-cham-truong": enter_self_scores,
    "phe-binh-1": enter_reprimand, "phe-binh-2": mistype_reprimand, "khoi-thon": enter_minutes,
    "xep-loai": enter_table, "tham-dinh": enter_verification, "kien-nghi": enter_complaint,
}  # fmt: skip
FROM_COUNCIL = {
    "Ghi kết luận về kiến nghị": enter_ruling,
    "hoi-dong": partial(enter_awards, answers=("dùng cho năm", "cột B")),
    "quyet-dinh": enter_awards,
}


def mend_a_skipped_score(clerk: Clerk) -> None:
    search(clerk, "Lê Lợi")
    correct_the_review(clerk, "LELOI")
    clerk.click("Sửa cả lần ghi")
    with clerk.page.expect_navigation():
        click(clerk, clerk.page.locator("[value='add:lines']"))
    last = clerk.page.locator("[name^='lines.'][name$='.points']").last
    row = last.get_attribute("name").removesuffix("points")
    clerk.clicks += 4
    clerk.page.select_option(f"[name='{row}unit']", label=NAMES["LELOI"])
    clerk.page.select_option(f"[name='{row}criterion']", "3")
    last.fill("12")
    mend(clerk)


def check_record(clerk: Clerk) -> None:
    events = [
        event for event in clerk.news()
        if event["topic"].startswith(STREAMS) and not event["voided_by"]
    ]  # fmt: skip
    authors = {event["on_behalf_of"] for event in events} - {None}
    names = {code: clerk.ask(f"/v1/bodies/{code}")["names"][-1]["name"] for code in authors}
    assert {(e["on"], names.get(e["on_behalf_of"]), e["topic"].split(".")[1]) for e in events} == {
        (f"{YEAR}-{day}", author, what) for _, day, author, of in PAPERS for what in of.split()
    }
    numbers = {f"{YEAR}-{day}": number for number, day, *_ in PAPERS}
    for event in events:
        assert any(numbers[event["on"]] in one["printed"] for one in event["documents"]), event
        # That a meeting nominated its own chair is marked; that it lowered its points is not.
        assert not event["conflict"] or "nominated" in event["topic"], event
        assert "adjusted" not in event["topic"] or event["says"].startswith("Cuộc họp"), event

    codes = {name: code for code, name in names.items()}
    for unit, (name, *layers) in SCORES.items():
        own, agreed = (
            dict(zip([*"12345", TARIFF_LINE], map(Decimal, [*layer.split(), 0]), strict=True))
            for layer in layers
        )
        lines = clerk.ask(f"{SEASON}/units/{codes[name]}/scorecard")["lines"]
        assert [
            {line["criterion"]: Decimal(line[layer]) for line in lines}
            for layer in ("own", "agreed", "council")
        ] == [own, agreed, agreed | CHANGED.get(unit, {})], name
    awards = clerk.ask(f"{SEASON}/awards")["awards"]
    assert {(names[a["unit"]], a["level_name"]) for a in awards if a["status"] == "GRANTED"} == {
        (NAMES[unit], LEVELS[level]) for unit, level in AWARDS.items()
    }
    assert [one["says"] for one in clerk.ask(f"{SEASON}/findings")["findings"]] == []
    signals = clerk.ask(f"{SEASON}/signals")["signals"]
    assert [one["says"] for one in signals if one["strength"] == "STRONG"] == []


def restore(saved: Path, settings: dict) -> None:
    """Run the command that the page of backups names, and answer it at a terminal."""
    keyboard, terminal = pty.openpty()
    try:
        os.write(keyboard, f"{saved / 'keys'}\ncó\nvan.mau\nHỏng máy\n\n".encode())
        subprocess.run(
            [*PROGRAM, "restore", "so.backup"], env=settings, cwd=saved, stdin=terminal,
            stdout=terminal, timeout=PATIENCE_SECONDS, check=True,
        )  # fmt: skip
    finally:
        os.close(keyboard)
        os.close(terminal)


def test_a_year_with_three_typos_is_true_to_its_papers_and_is_restored(browser, tmp_path):
    with started(today=date(YEAR, 12, 28)) as address:
        clerk = ClerkFromTheTop(browser, address)
        prepare(clerk)
        clerk.work_off(BEFORE_COUNCIL)
        mend_reprimand(clerk)
        mend_a_score(clerk)
        clerk.work_off(FROM_COUNCIL)
        mend_a_skipped_score(clerk)
        print("Clicks:", clerk.clicks)  # noqa: T201 — shown with -s
        clerk.expect_nothing_left(str(YEAR))
        check_record(clerk)
        clerk.expect_nothing_red(str(YEAR))
        assert clerk.clicks <= MOST_CLICKS
        clerk.home("Sao lưu", "Sao lưu ngay")
        backup = Path(clerk.page.locator("main pre").first.inner_text())
        shutil.copy(backup, tmp_path / "so.backup")
        shutil.copytree(backup.parents[1] / "keys", tmp_path / "keys")
        clerk.page.context.close()

    with started(before=partial(restore, tmp_path)) as address:
        clerk = Clerk(browser, f"{address}/sign-in")
        clerk.type("Tên đăng nhập", "van.mau")
        clerk.type("Mật khẩu", PASSWORD)
        with clerk.page.expect_navigation():
            clerk.page.keyboard.press("Enter")
        check_record(clerk)
        search(clerk, "Gò Sim")
        clerk.click(NAMES["GOSIM"], "Đơn vị ghi trùng, sai tên?")
        clerk.type("Tên viết đúng", "Thôn Gò Sim 1")
        clerk.click("Sửa tên")
        assert "Thôn Gò Sim 1" in clerk.news()[-1]["says"]
        clerk.page.context.close()
