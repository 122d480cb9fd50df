"""A ward's clerk goes from a new ledger to the Tờ trình, by links, buttons and offered choices."""

from datetime import date
from io import BytesIO

import pytest
from docx import Document
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.importing.season_files.founding import init
from tests.opening import open_ledger
from tests.pages.clerk import Clerk, value_of
from tests.pages.conftest import application

pytestmark = pytest.mark.slow

LETTER = """Căn cứ Luật Thi đua, khen thưởng;
Điều 1. Chấm điểm
1. Thang 100 điểm; điểm thưởng tính ngoài, không quá 5 điểm.
2. Khối trưởng ban hành tiêu chí chậm nhất ngày 31/3.
3. Mỗi văn bản phê bình trừ 2 điểm.
Điều 2. Khen thưởng
1. Theo thứ tự điểm, Chủ tịch UBND phường tặng 01 giải Nhất, 01 giải Nhì, 01 giải Ba.
2. Không xét đơn vị có người đứng đầu bị kỷ luật.
"""
AWARDS = ("Giải Nhất", "Giải Nhì", "Giải Ba")
POINTS = {"Trường Sen": "99", "Trường Mai": "98", "Trường Đào": "97", "Trường Cúc": "96"}
FOUNDED = {"document.printed": "Quyết định số 16/QĐ-UBND", "from_day": "01/01/2026"}
OWN, HEAD = "/desk/VH:STANDING_BODY", "/desk/DV-04:HEAD"


@pytest.fixture
def clerk(stand) -> Clerk:
    founding = open_ledger(stand.owner, pool=1)
    try:
        init(founding, person="p-vh", body="VH", level="COMMUNE", from_day=date(2026, 1, 1))
    finally:
        founding.close()
    stand.ledger.today = lambda: date(2026, 12, 26)
    client = TestClient(application(stand.ledger))
    client.cookies.set("thidua-session", sessions.begin(stand.ledger, "p-vh"))
    return Clerk(client)


def grant(clerk: Clerk, body: str, role: str) -> None:
    assert "quận" not in clerk.open("/desk/VH:ADMIN/roles")
    assert "quận" not in clerk.click("Giao thêm vai trò")
    clerk.record({"body": body, "role": role, "from_day": "01/01/2026"})


def enter_regulation(clerk: Clerk) -> None:
    def go_on(typed: dict, keep: str | None = None) -> str:
        topics = [] if keep is None else [n for n in clerk.named(".on") if n.count(".") == 1]
        return clerk.press("Lưu và tiếp", {n: [] for n in topics if n != f"{keep}.on"} | typed)

    clerk.open("/regulations", "Soạn quy định")
    clerk.press("Quy chế hoạt động và bình xét")
    go_on({
        "paper.0.title": "Quy chế thi đua phường Mẫu", "paper.0.paper.issuer": "UBND phường Mẫu",
        "paper.0.paper.number": "15", "paper.0.paper.symbol": "QĐ-UBND",
        "paper.0.paper.date": "01/01/2026", "paper.0.valid_from": "01/01/2026",
        "names.0.DISTRICT": "UBND phường Mẫu", "names.0.CHAIR": "Chủ tịch UBND phường Mẫu",
    })  # fmt: skip
    clerk.press("Tách thành", {"clauses.pasted": LETTER})
    go_on({})
    tariff = clerk.named(".points")[0].removesuffix(".points")
    go_on({
        "scale.clause": "Điều 1 khoản 1", "scale.0.total": "100", "scale.0.bonus_highest": "5",
        "scale.0.bonus_inside": [], "scoring.0.scoring.agreed": [], "tariffs.on": "1",
        "tariffs.clause": "Điều 1 khoản 3", f"{tariff}.on": "Bị phê bình", f"{tariff}.points": "2",
    })  # fmt: skip
    same = {
        "granted_by": "Cơ quan mình", "by_place": "1", "places": "1", "ballot_percent": "",
        "threshold": "", "party_least": "Không đòi", "before": ["NOMINATED"],
    }  # fmt: skip
    awards = {"awards.clause": "Điều 2 khoản 1"}
    for field, name in zip(clerk.named(".name"), AWARDS, strict=True):
        awards |= {field.removesuffix("name") + k: v for k, v in (same | {"name": name}).items()}
    go_on(awards)
    go_on({})
    who = clerk.named(".who")[0]
    go_on({
        "discipline_forms.clause": "Điều 2 khoản 2", who: "Chỉ người đứng đầu",
        who.replace(".who", ".code"): "khiển trách",
    }, keep="discipline_forms")  # fmt: skip
    while len(days := clerk.named(".day-month")) > 1:
        clerk.press("Bỏ thời hạn này")
    go_on({
        "deadlines.clause": "Điều 1 khoản 2", days[0]: "31/3",
        days[0].replace("day-month", "code"): "Ban hành bộ tiêu chí",
    }, keep="deadlines")  # fmt: skip
    go_on({}, keep="")
    go_on({})
    assert "tổng vẫn bị chặn ở 100,00 điểm" in go_on({})
    clerk.click("3. Chấm điểm")
    summary = clerk.press("11. Xem lại", {"scale.0.highest": "105"})
    assert "vẫn bị chặn" not in summary
    assert "do Chủ tịch UBND phường Mẫu quyết định" in summary
    clerk.record()


def found_block(clerk: Clerk) -> None:
    clerk.open("/regulations", "Quy chế thi đua phường Mẫu", "Mở năm thi đua mới")
    year = {"name": "Năm 2026", "starts_on": "01/01/2026", "ends_on": "31/12/2026"}
    assert "Hội đồng Hội đồng" not in clerk.record(year | {"kind": "CALENDAR"})
    assert "Áp dụng quy định cho năm" not in clerk.page.main.text
    clerk.open(OWN, "Thành lập cụm")
    clerk.record(FOUNDED | {"name": "Khối các trường", "kind": "KHOI"})
    for unit in POINTS:
        clerk.open(OWN, "Đăng ký đơn vị")
        clerk.record({"name": unit, "from_day": "01/01/2026"})
        clerk.open(OWN, "Đưa đơn vị vào")
        clerk.record(FOUNDED | {"unit": unit})
    clerk.open(OWN, "Phân công cụm trưởng")
    clerk.record(FOUNDED | {"unit": "Trường Cúc", "role": "HEAD", "season": "Năm 2026"})
    grant(clerk, "Trường Cúc", "Đơn vị thành viên")


def score(clerk: Clerk) -> None:
    assert "31/03/2026" in clerk.open(f"{HEAD}/work")
    clerk.click("Bộ tiêu chí")
    clerk.press("Thêm dưới")
    clerk.press("Thêm dưới")
    rows = (("100", "định lượng"), ("5", "điểm thưởng"), ("10", "điểm trừ"))
    typed = {"on": "20/03/2026"}
    for n, (code, (most, kind)) in enumerate(zip(clerk.named(".code"), rows, strict=True), 1):
        row = {"code": str(n), "name": kind, "max": most, "type": kind, "scored_by": "Chính"}
        typed |= {code.removesuffix("code") + name: value for name, value in row.items()}
    clerk.record(typed)
    for unit, points in POINTS.items():
        clerk.open(OWN, "Nhập điểm tự chấm", "Nhập tay")
        clerk.press("Tiếp tục", {"unit": unit})
        clerk.record({f"lines.{n}.points": one for n, one in enumerate((points, "4", "0"))})
    clerk.open(OWN, "Chuyển văn bản phê bình")
    assert "Quy định không nói" not in clerk.record({
        "month": "10/2026", "documents.0.document.printed": "Công văn số 2/UBND ngày 12/10/2026",
        "documents.0.kind": "PHE_BINH", "documents.0.units": "DV-03",
    })  # fmt: skip
    clerk.open(HEAD, "Rà soát điểm")
    clerk.press("4 phiếu đã gửi")
    clerk.press("Ghi vào sổ")
    clerk.open(HEAD, "Rà soát điểm", "Công văn số 2/UBND")
    clerk.press("Tiếp tục", {"criterion": "3."})
    assert "theo Điều 1 khoản 3" in clerk.record()
    clerk.open(HEAD, "Rà soát điểm")
    clerk.press("4 phiếu đã đủ điểm")
    clerk.press("Ghi vào sổ")
    clerk.open(OWN, "Thẩm định điểm của nhiều đơn vị")
    clerk.record()


def discipline_the_best(clerk: Clerk) -> None:
    clerk.open(OWN, "Đăng ký cơ quan")
    clerk.record({"name": "UBND phường Mẫu", "kind": "UBND phường", "from_day": "01/01/2026"})
    clerk.open(OWN, "Ghi nhận kỷ luật")
    clerk.press("Tiếp tục", {"unit": "Trường Sen"})
    assert value_of(clerk.page.main.one("select", name="person")) == [""]  # never the clerk
    assert "chưa ghi ô «Chức vụ lãnh đạo»" in clerk.press("Kiểm tra", {
        "on_behalf_of": "UBND phường Mẫu", "form": "REPRIMAND", "leader": "1",
        "person": "Người khác", "document.printed": "Quyết định số 30/QĐ-UBND",
    })  # fmt: skip
    clerk.click("Sửa lại phiếu")
    assert "chưa ghi ô" not in clerk.record({"post": "CHIEF"})


def test_from_a_new_ledger_to_a_proposal_that_is_fit_to_sign(clerk):
    grant(clerk, "Thường trực", "Thường trực")
    enter_regulation(clerk)
    found_block(clerk)
    score(clerk)
    discipline_the_best(clerk)
    for unit, level in (("Mai", "NHAT"), ("Cúc", "NHI"), ("Đào", "BA")):
        clerk.open(HEAD, "Suy tôn")
        clerk.press("Tiếp tục", {"unit": f"Trường {unit}"})
        clerk.record({"level": f"GIAI-{level}"})
    assert "Không có việc cần xem" in clerk.open("/seasons/2026/findings?part=all")
    clerk.open("/seasons/2026/awards", "Lập tờ trình")
    drawn = clerk.client.get(clerk.address("Word"))
    assert drawn.status_code == 200, drawn.text
    word = Document(BytesIO(drawn.content))
    cells = [cell for table in word.tables for row in table.rows for cell in row.cells]
    paper = " | ".join(part.text for part in (*word.paragraphs, *cells))
    for says in (
        "Kính gửi: Chủ tịch UBND phường Mẫu.",
        "Căn cứ Luật Thi đua, khen thưởng ngày 15 tháng 6 năm 2022;",
        "số 15/QĐ-UBND ngày 01/01/2026 của UBND phường Mẫu ban hành Quy chế thi đua phường Mẫu.",
        "Trường Sen (103,00 điểm, đứng thứ 1 Khối các trường) không được đề nghị: người đứng đầu",
        "Đề nghị Chủ tịch UBND phường Mẫu tặng:",
        "Giải Nhất cho 01 tập thể, theo Điều 2 khoản 1",
        "Trường Mai | Khối các trường | 102,00",
        "Trường Đào | Khối các trường | 99,00",
    ):
        assert says in paper
    assert not any(word in paper for word in ("quận", "Thành phố", "GIAI-", "DV-0"))
