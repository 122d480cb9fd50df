"""An office starts alone: one command, a browser and its own two tables, into the next year.

Everything is done in the browser, on today's date, by clicking what can be seen. The only addresses
that are entered are the printed one and the invitations. `THIDUA_PROGRAM` names another `thidua`
than the clone's, such as that of an installed wheel.
"""

import os
import re
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Callable
from contextlib import contextmanager
from datetime import date, datetime
from io import BytesIO
from pathlib import Path
from zoneinfo import ZoneInfo

import openpyxl
import pytest
from docx import Document

from tests import server
from tests.operations.running import PATIENCE_SECONDS, Running
from tests.pages.test_browser import browser
from tests.preloaded import THIDUA

__all__ = ["browser"]

pytestmark = [pytest.mark.browser, pytest.mark.slow]

PROGRAM = [other] if (other := os.environ.get("THIDUA_PROGRAM")) else THIDUA
TODAY = datetime.now(ZoneInfo("Asia/Ho_Chi_Minh")).date()
YEAR = TODAY.year
CALENDAR = """import datetime
from ledger.operations import bootstrap
bootstrap.today = bootstrap.opening.today = lambda: {!r}
"""
PASSWORD = "bảy con cò đậu sau vườn nhà"
FLOWERS = ("Sen", "Mai", "Đào", "Cúc", "Lan", "Huệ", "Sim")
BLOCKS = {
    "Khối các trường học": [f"Trường Tiểu học Hoa {name}" for name in FLOWERS],
    "Khối các tổ dân phố": [f"Tổ dân phố số {n}" for n in range(1, 8)],
}
"""The first unit of a block is its head, the second its deputy."""
UNITS = [unit for units in BLOCKS.values() for unit in units]
COLLEAGUE = UNITS[2]
CRITERIA = (
    (None, "Tổng cộng", 100),
    ("I", "Thực hiện nhiệm vụ chính trị", 60),
    ("1", "Hoàn thành kế hoạch năm", 40),
    (None, "Mỗi chỉ tiêu không đạt trừ 0,5 điểm", None),
    ("2", "Cải cách hành chính", 20),
    ("II", "Công tác thi đua, khen thưởng", 40),
    ("1", "Phát động phong trào", "27,5"),
    ("2", "Báo cáo đúng hạn", "12.5"),
)


class Official:
    """Somebody at a browser of their own, whose clicks are counted; typing is no click."""

    def __init__(self, browser, address: str) -> None:
        self.page = browser.new_context(locale="vi-VN").new_page()
        self.clicks = 1  # the address itself
        self.page.goto(address)

    @property
    def sees(self) -> str:
        above, main = self.page.evaluate(
            "['main > .context', 'main'].map(part => document.querySelector(part).innerText)"
        )
        return main.removeprefix(above).lstrip()

    def _shown(self, selector: str, words: str):
        """Return the first thing that can be seen and says the words, or else begins so."""
        begins = re.compile(rf"^\s*{re.escape(words)}")
        found = self.page.locator(f":is({selector}):not(.unseen):visible").filter(has_text=begins)
        matches = found.count()
        assert matches, f"no «{words}» in: {self.sees}"
        exact = found.filter(has_text=re.compile(rf"{begins.pattern}\s*$"))
        return (exact if matches > 1 and exact.count() else found).first

    def click(self, *labels: str) -> str:
        """Click links or buttons that lead to another page; return the last page's text."""
        for label in labels:
            self.clicks += 1
            with self.page.expect_event("load"):  # saving a draft changes the address too
                self._shown("a, button", label).click()
        return self.sees

    def tick(self, label: str) -> None:
        """Click a radio button, a check box or a fold."""
        self.clicks += 1
        self._shown("label, summary", label).click()

    def choose(self, label: str, option: str, nth: int = 0) -> None:
        """Open a list and pick from it: two clicks."""
        self.clicks += 2
        field = self.page.get_by_label(label).and_(self.page.locator("select")).nth(nth)
        field.select_option(field.locator("option", has_text=option).first.get_attribute("value"))

    def attach(self, name: str, content: bytes) -> None:
        self.pick([{"name": name, "mimeType": "", "buffer": content}])

    def pick(self, files: list) -> None:
        """Open the file chooser and pick a file, or all of a folder: two clicks."""
        self.clicks += 2
        field = self.page.locator("input[type=file]:visible")
        assert field.count(), f"no file is asked for in: {self.sees}"
        with self.page.expect_file_chooser() as opened:
            field.first.click()
        opened.value.set_files(files)

    def type(self, label: str, *values: str) -> None:
        """Type into the first fields with a label."""
        fields = self.page.get_by_label(label).and_(
            self.page.locator(":is(input, textarea):visible")
        )
        assert fields.count() >= len(values), f"no «{label}» in: {self.sees}"
        for n, value in enumerate(values):
            assert fields.nth(n).get_attribute("name") != "code"
            fields.nth(n).fill(value)

    def record(self, check: str = "Kiểm tra") -> str:
        """Check a form and record it; return what the check said."""
        checked = self.click(check)
        assert checked.startswith("Kiểm tra trước khi ghi"), checked
        if self.page.locator("[name=_sure]").count():
            self.clicks += 1
            self.page.check("[name=_sure]")
        assert self.click("Ghi vào sổ").startswith("Đã ghi vào sổ"), self.sees
        return checked

    def download(self, label: str) -> bytes:
        self.clicks += 1
        with self.page.expect_download() as coming:
            self._shown("a, button", label).click()
        return Path(coming.value.path()).read_bytes()

    def home(self, *labels: str) -> str:
        return self.click("Sổ cái thi đua", *labels)


@pytest.fixture
def printed_address(request):
    with started(workers=getattr(request, "param", 1)) as address:
        yield address


@contextmanager
def started(
    *, workers: int = 1, today: date | None = None, before: Callable[[dict], None] | None = None
):
    """Yield the address that `thidua start` prints on an empty data directory.

    `today` is the day that its first process takes for today. `before` gets the environment, and
    may put a ledger there; the address is then that of its start page.
    """
    python = Path(other).with_name("python") if other else THIDUA[0]
    program = (python, "-c", CALENDAR.format(today) + THIDUA[2]) if today else PROGRAM
    data = Path(tempfile.mkdtemp(prefix="thidua-test-", dir=server.place()))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    ours = ("THIDUA_", "DATABASE_URL", "PYTHONPATH", "HOST")
    settings = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    settings |= {"THIDUA_DATA": str(data), "THIDUA_WORKERS": str(workers), "PORT": str(port)}
    if before:
        before(settings)
    with (
        tempfile.NamedTemporaryFile("w+") as errors,
        subprocess.Popen(
            [*program, "start"], env=settings, cwd=data, stdout=subprocess.PIPE, stderr=errors,
            text=True,
        ) as process,
    ):  # fmt: skip
        try:
            service = Running(process, Path(errors.name), data)
            printed = (line.strip() for line in process.stdout if f"{service.address}/" in line)
            yield service.address if before else next(printed)
        finally:
            process.terminate()
            status = process.wait(PATIENCE_SECONDS)
            shutil.rmtree(data)
        assert (status, service.lines("Traceback")) == (0, []), service.said()


def saved(file) -> bytes:
    file.save(content := BytesIO())
    return content.getvalue()


def workbook(rows) -> bytes:
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    return saved(book)


def unit_list() -> bytes:
    """A letterhead and a title, a row before each block, units numbered anew, a signature."""
    rows = [["UBND PHƯỜNG MẪU"], [f"DANH SÁCH CÁC KHỐI THI ĐUA NĂM {YEAR}"], []]
    rows.append(["STT", "Tên đơn vị", "Người liên hệ", "Email", "Ghi chú"])
    for roman, (block, units) in zip(("I", "II"), BLOCKS.items(), strict=True):
        rows.append([roman, f"{block} (7 đơn vị)"])
        for n, unit in enumerate(units, 1):
            k, lead = UNITS.index(unit) + 1, {1: "Khối trưởng", 2: "Khối phó"}.get(n)
            rows.append([n, unit, f"Người Mẫu {k}", f"mau{k}@example.vn", lead])
    return workbook([*rows, [], [None, None, None, "NGƯỜI LẬP BIỂU"]])


def criteria_table(year: int) -> bytes:
    """In Word: a merged header of two rows, the total first, a note between the criteria."""
    word = Document()
    word.add_paragraph(f"BẢNG TIÊU CHÍ CHẤM ĐIỂM THI ĐUA NĂM {year}")
    header = (("STT", "Nội dung", "ĐIỂM"), (None, None, "Chuẩn", "Thưởng", "Trừ"))
    table = word.add_table(len(header) + len(CRITERIA), 5)
    for first, last in (((0, 0), (1, 0)), ((0, 1), (1, 1)), ((0, 2), (0, 4))):
        table.cell(*first).merge(table.cell(*last))
    for r, row in enumerate((*header, *CRITERIA)):
        for c, value in enumerate(row):
            if value is not None:
                table.cell(r, c).text = str(value)
    return saved(word)


def self_scores(units: list[str]) -> bytes:
    """A sheet for each unit: 83 points for the first, one less for each after it."""
    book = openpyxl.Workbook()
    book.remove(book.active)
    for n, unit in enumerate(units):
        sheet, points = book.create_sheet(unit), iter((30 - n, 18, 25, 10))
        sheet.append([f"Đơn vị: {unit}"])
        sheet.append(["STT", "Nội dung", "Điểm chuẩn", "Điểm tự chấm"])
        for row in CRITERIA[1:]:
            sheet.append([*row, next(points) if row[0] in {"1", "2"} else None])
    return saved(book)


def found_office(clerk: Official, year: int = YEAR, office: str = "Phường Mẫu") -> None:
    clerk.type("Tên cơ quan", office)
    clerk.type("Năm thi đua cần ghi", str(year))
    clerk.tick(next(filter(office.startswith, ("Xã", "Tỉnh")), "Phường"))
    clerk.click("Tiếp tục")
    clerk.type("Họ và tên", "Nguyễn Văn Mẫu")
    clerk.type("Tên đăng nhập", "van.mau")
    clerk.type("mật khẩu", PASSWORD, PASSWORD)
    assert "Chuẩn bị sổ: còn 7 việc" in clerk.click("Mở sổ")


def adopt_regulation(clerk: Official) -> None:
    """Take the likeliest example, and bring it from 1000 points to the office's 100."""
    clerk.click("Ghi quy chế", "Dùng mẫu cho")
    clerk.type("Số (nếu có)", "15")
    clerk.type("Ngày ký", f"01/01/{YEAR}")
    assert "Giấy khen của Chủ tịch UBND phường" in clerk.click("Lưu và tiếp tục")
    clerk.click("3. ")
    clerk.type("Thang điểm", "100")
    clerk.click("4. ")
    clerk.type("Mốc điểm", "93", "88", "80")
    assert "lấy từ mẫu" in clerk.click("Lưu và tiếp tục")
    clerk.record()
    clerk.home("Mở năm thi đua")
    assert not clerk.page.locator("[name=code]").is_visible()
    clerk.record()


def load_tables(clerk: Official) -> dict[str, str]:
    """Load both tables; return the address on each unit's invitation."""
    clerk.home("Nạp danh sách đơn vị")
    clerk.attach("DS khối thi đua.xlsx", unit_list())
    assert "Sẽ ghi cho 14 đơn vị" in clerk.click("Đọc danh sách")
    clerk.click("Ghi vào sổ")
    slips = clerk.page.locator(".invitation-slip")
    invitations = {
        unit: slips.filter(has_text=unit).locator("input").input_value() for unit in UNITS
    }
    clerk.home("Nạp bảng tiêu chí")
    clerk.attach("Bảng điểm chuẩn.docx", criteria_table(YEAR))
    assert "4 tiêu chí có điểm, cộng lại 100,00 điểm" in clerk.click("Đọc tệp")
    clerk.type("Ngày của việc", f"{TODAY:%d/%m/%Y}")
    clerk.tick("Dùng cho cả 1 cụm, khối khác")
    checked = clerk.record("Đưa vào phiếu")
    assert len(re.findall("; ghi thay .*UBND phường Mẫu", checked)) == len(BLOCKS)
    return invitations


def invited(browser, address: str) -> Official:
    person = Official(browser, address)
    person.type("mật khẩu", PASSWORD, PASSWORD)
    person.click("Đặt mật khẩu và vào sổ cái")
    return person


def send_self_score(colleague: Official) -> None:
    colleague.click("Tự chấm điểm")
    for n, points in enumerate(("38", "19,5", "27", "12")):
        colleague.page.locator("td.points input").nth(n).fill(points)
    assert "96,50" in colleague.record()


def open_for_block(clerk: Official, page: str, block: str) -> None:
    clerk.click(page)
    clerk.choose("Cụm, khối", block)
    clerk.click("Tiếp tục")


def enter_for_the_others(clerk: Official) -> None:
    """Load the self-scores that came as files, and record the party ratings."""
    for block, units in BLOCKS.items():
        open_for_block(clerk, "Nhập điểm tự chấm", block)
        clerk.attach("Tự chấm.xlsx", self_scores([u for u in units if u != COLLEAGUE]))
        clerk.click("Đọc tệp")
        clerk.type("Ngày của việc", f"{TODAY:%d/%m/%Y}")
        clerk.record("Đưa vào phiếu")
    clerk.click("Việc khác", "Ghi nhận xếp loại tổ chức đảng theo danh sách")
    for n in range(len(UNITS)):
        clerk.choose("Mức", "Hoàn thành nhiệm vụ", n)
    clerk.tick("chính thức")
    clerk.type("Nơi xếp loại", "Đảng ủy phường Mẫu")
    clerk.type("Tính đến ngày", f"01/01/{YEAR}")
    clerk.type("Loại, số và ngày", "Thông báo số 9-TB/ĐU")
    clerk.record()


def review_and_nominate(head: Official, best: str) -> None:
    """Review a block and hold both meetings; the best unit is to lead next year."""
    for step in ("7 phiếu đã gửi", "7 phiếu đã đủ điểm"):
        head.home("Rà soát điểm")
        head.record(step)
    head.click("Họp trừ bị")
    head.record()
    head.click("Hội nghị tổng kết")
    head.choose(f"Mức khen thưởng, {best}", "Giấy khen")
    head.choose("Cụm, khối trưởng", best)
    head.type("Loại, số và ngày", "Biên bản số 3/BB-KTĐ")
    head.record()


def sign_proposal(clerk: Official) -> None:
    for block in BLOCKS:
        open_for_block(clerk, "Thẩm định điểm", block)
        clerk.record()
    clerk.home("Ghi thể thức văn bản")
    clerk.type("Địa danh", "Mẫu")
    clerk.type("Chữ viết tắt", "HĐTĐKT")
    clerk.click("Lưu")
    clerk.home("Khen thưởng", "Lập tờ trình", "Lập bản để ký")
    word = Document(BytesIO(clerk.download("Tải bản Word")))
    cells = [cell for table in word.tables for row in table.rows for cell in row.cells]
    paper = " | ".join(part.text for part in (*word.paragraphs, *cells))
    for says in (
        "Chủ tịch UBND phường Mẫu",
        f"số 15/QĐ-UBND ngày 01/01/{YEAR} của UBND phường Mẫu",
        f"{COLLEAGUE} | Khối các trường học | 96,50",
        "Tổ dân phố số 1 | Khối các tổ dân phố | 83,00",
    ):
        assert says in paper
    assert not any(word in paper for word in ("ví dụ", "quận", "Điều 9", "KHOI-"))
    clerk.type("Số", "7")
    clerk.type("Ngày ban hành", f"{TODAY:%d/%m/%Y}")
    assert "7/TTr-HĐTĐKT" in clerk.click("Lập bản để ký")
    signed = clerk.download("tải bản để ký") + b"\n% signed\n"
    clerk.attach("Tờ trình đã ký.pdf", signed)
    clerk.click("Gửi bản đã ký")
    assert clerk.download("bản đã ký") == signed


@pytest.mark.parametrize("printed_address", [2], ids=["two workers"], indirect=True)
@pytest.mark.resting
def test_from_one_command_to_a_signed_proposal_and_into_the_next_year(browser, printed_address):
    clerk = Official(browser, printed_address)
    found_office(clerk)
    adopt_regulation(clerk)
    invitations = load_tables(clerk)
    colleague = invited(browser, invitations[COLLEAGUE])
    send_self_score(colleague)
    to_first_score = clerk.clicks + colleague.clicks
    assert to_first_score <= 40

    enter_for_the_others(clerk)
    heads = [invited(browser, invitations[head]) for head, *_ in BLOCKS.values()]
    for head, best in zip(heads, (COLLEAGUE, "Tổ dân phố số 1"), strict=True):
        review_and_nominate(head, best)
    sign_proposal(clerk)
    to_proposal = sum(person.clicks for person in (clerk, colleague, *heads))

    clerk.clicks = 0
    clerk.home("Mở năm sau từ năm nay")
    assert clerk.record().count("chép từ bộ tiêu chí") == len(BLOCKS)
    assert clerk.clicks <= 6
    assert f"Khối trưởng, {COLLEAGUE}, năm {YEAR + 1}" in colleague.home()
    counts = {"first self-score": to_first_score, "signed": to_proposal, "next year": clerk.clicks}
    print("Clicks:", counts)  # noqa: T201 — shown with -s
    for person in (clerk, colleague, *heads):
        person.page.context.close()
