"""The standing body keeps a checked summary as a season, in a ledger that has only just begun."""

from concurrent.futures import ThreadPoolExecutor
from copy import copy
from dataclasses import replace
from datetime import date
from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import Identity
from api.sign_in.sessions import BrowserSessions
from ledger.acts.act import ACTIONS
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.series import ActSeries
from ledger.acts.submitting import put
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import Layer
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.journal.journal import Mandate
from ledger.kernel.events import standing
from ledger.kernel.refusals import Conflict
from ledger.operations.first_start.address import new_address
from ledger.rulebook.regulation import SHIPPED, regulation
from ledger.tables.choice_questions import NO
from tests.acts.conftest import STANDING, member
from tests.audit.evidence.published import Log
from tests.demo.whole import demo_application, whole_demo
from tests.importing.summary_check.summaries import S02
from tests.pages.clerk import Clerk
from tests.pages.conftest import HTML

PASSWORD = "bảy con cò đậu sau vườn nhà"
ME = {"person": "Nguyễn Văn Mẫu", "name": "van.mau", "password": PASSWORD, "again": PASSWORD}
KEEP = "Giữ bảng này làm năm thi đua"
RULES = {"keep-rules": "Quyết định số 1/QĐ-UBND ngày 05/01/2026"}
OWN = {"keep-own": "Bảng tự chấm ngày 16/11/2026"}
REVIEW = {"keep-review": "Biên bản số 3/BB-KTĐ ngày 25/11/2026"}
LATER = {"keep-review": "Biên bản số 4/BB-KTĐ ngày 02/12/2026"}
GROUPS = """BẢNG TỔNG HỢP ĐIỂM THI ĐUA NĂM 2026;;;;;;;
Đơn vị;Nhiệm vụ (60 điểm);;Phong trào (40 điểm);;Tổng điểm;;Ghi chú
;Tự chấm;Khối chấm;Tự chấm;Khối chấm;Tự chấm;Khối chấm;
Trường Hoa Sen;58;55;38;38;96;93;Nộp báo cáo muộn
Trường Sơn Ca;50;50;40;40;90;90;"""
TOTALS = """BẢNG TỔNG HỢP ĐIỂM THI ĐUA NĂM 2026;;;
Đơn vị;Khối;Điểm tự chấm;Điểm khối chấm
Trường Hoa Sen;Khối trường học;{};{}
Trường Sơn Ca;Khối trường học;90;90"""
HEAD = {"keep-head-KHOI-TRUONG-HOC": "TRUONG-SON-CA"}
SEN = "TRUONG-HOA-SEN"


class Keeper(Clerk):
    def check(self, name: str, content) -> str:
        self.open("/summary-check")
        path = self.page.response.url.path
        return self._arrive(self.client.post(path, files={"file": (name, content)}, headers=HTML))

    def keep(self, table: str) -> str:
        self.check("bang.csv", table)
        return self.press(KEEP)

    @property
    def asked(self) -> set[str]:
        return {name.removeprefix("keep-") for name in self.named("") if name.startswith("keep-")}

    def enter(self, typed: dict) -> str:
        shown = self.press("Kiểm tra", typed)
        assert shown.startswith("Kiểm tra trước khi ghi"), shown
        self.press("Ghi vào sổ")
        assert self.page.response.url.path == "/seasons/2026", self.page.main.text
        return shown

    def card(self, unit: str = SEN) -> Scorecard:
        return self.ledger.state(Scorecard, "2026", unit)

    def steps(self, unit: str = SEN) -> list[tuple[str, str, str | None]]:
        events = standing(self.ledger.journal.history(self.card(unit).stream))
        return [(e.topic.split(".")[1], f"{e.on:%d/%m}", e.on_behalf_of) for e in events]

    @property
    def recorded(self) -> int:
        return self.ledger.journal.head()[0]


@pytest.fixture
def clerk(stand, tmp_path) -> Keeper:
    stand.ledger.today = lambda: date(2026, 12, 26)
    identity = Identity([], BrowserSessions(), data=tmp_path)
    clerk = Keeper(TestClient(create_app(stand.ledger, identity)))
    clerk.ledger = stand.ledger
    clerk.open(new_address(tmp_path))
    clerk.press("Tiếp tục", {"office": "Phường An Hòa", "kind": "WARD"})
    clerk.press("Mở sổ", ME)
    return clerk


def first_version(clerk: Keeper) -> None:
    clerk.keep(TOTALS.format(96, 93))
    said = {"keep-scale": "100", "keep-reason": "Theo hồ sơ", "keep-issuer": "-"}
    clerk.enter(RULES | OWN | REVIEW | said | HEAD)


def mend(clerk: Keeper, table: str) -> str:
    clerk.keep(table)
    clerk.press("Kiểm tra", {"keep-later": "correct"})
    assert clerk.asked == {"later", "mistake"}
    return clerk.enter({"keep-mistake": "Gõ nhầm"})


@pytest.mark.resting
def test_a_summary_becomes_a_season_once_its_sum_is_settled(clerk, stand, tmp_path):
    head = clerk.recorded
    clerk.check(S02.name, S02.read_bytes())
    total = clerk.page.main.all("td", class_="bad")[1].attributes["id"]
    refused = clerk.press(KEEP, {"threshold-0": "90", "places-0": "2"})
    assert "Phải sửa trong bảng trước" in refused
    assert "H22" in refused
    assert "J14" not in refused
    clerk.click("Sửa trong bảng")
    clerk.press(KEEP, {total: "95"})
    heads = {
        "keep-head-KHOI-CAC-PHONG-CHUYEN-MON": "VAN-PHONG-HDND-VA-UBND",
        "keep-head-KHOI-CAC-TRUONG-HOC": "TRUONG-THCS-AN-HOA",
        "keep-head-KHOI-CAC-TO-DAN-PHO": "TO-DAN-PHO-SO-1",
    }
    asked = {"rules", "headless", "own", "review", "reason", "issuer"}
    assert clerk.asked == asked | {name.removeprefix("keep-") for name in heads}
    wrong = clerk.press("Kiểm tra", {"keep-own": "Bảng tự chấm"})
    assert "Văn bản tự chấm: cần có «ngày»" in wrong
    assert "Lý do thay đổi điểm: còn để trống" in wrong
    assert clerk.recorded == head

    said = {"keep-reason": "Khối chấm theo hồ sơ", "keep-issuer": "UBND-PHUONG-AN-HOA"}
    shown = clerk.enter(RULES | OWN | REVIEW | heads | said)
    for says in ("Các cột «Thực hiện nhiệm vụ", "Đề nghị khen thưởng", "mặc định", "từ 90,00"):
        assert says in shown
    unit = "TO-DAN-PHO-SO-4"
    by_head = ("review-opened", "criterion-adjusted", "review-completed")
    assert clerk.steps(unit) == [
        ("self-score-submitted", "16/11", unit),
        *((step, "25/11", "TO-DAN-PHO-SO-1") for step in by_head),
    ]
    assert clerk.card(unit).total_and_missing(Layer.REVIEW)[0] == 95
    journal = clerk.ledger.journal
    events = journal.with_its_act(journal.at(head + 1))
    assert len(events) == clerk.recorded - head
    kinds = {event.stream.partition("/")[0] for event in events}
    assert kinds == {
        "regulation", "season", "unit", "cluster", "criteria", "scorecard", "overruling",
    }  # fmt: skip
    for event in journal.history(clerk.card(unit).stream):
        page = clerk.open(f"/events/{event.position}")
        assert "sửa thành «95»" in page
        assert "do người ghi chọn" not in page
    assert sum(event.stream.startswith("overruling") for event in events) == 1
    paper = journal.history(clerk.card(unit).stream)[-1].source
    assert clerk.ledger.file(paper.file)[1] == S02.read_bytes()

    at = f"/seasons/2026/units/{unit}"
    assert "Khối chấm theo hồ sơ" in clerk.open(f"{at}/scorecard")
    assert "Giấy khen" in clerk.open(f"{at}/eligibility")
    papers = clerk.client.get("/seasons/2026/clusters/KHOI-CAC-TO-DAN-PHO/papers.zip")
    assert ZipFile(BytesIO(papers.content)).namelist()
    log, make = Log(stand, tmp_path / "log"), "evidence-bundle.make"
    where = {"season": "2026", "unit": unit}
    body = ACTIONS[make].body(reason="Thanh tra", **where)
    made = put(clerk.ledger, make, where, body, by=events[0].by).position
    log.publish()
    assert check_bundle(bundle(clerk.ledger, made), VerifierInput(log.policy.encode())).code == 0


@pytest.mark.resting
def test_groups_become_criteria_and_without_heads_the_standing_body_reviews(clerk):
    clerk.keep(GROUPS)
    assert {"cluster-0", "headless"} <= clerk.asked
    assert not {"reason", "scale"} & clerk.asked
    said = {"keep-cluster-0": "Khối trường học", "keep-headless": "1", "keep-issuer": "-"}
    shown = clerk.enter(RULES | OWN | REVIEW | said)
    assert "Nhiệm vụ (60 điểm); Phong trào (40 điểm)" in shown
    assert "Các cột" not in shown
    assert clerk.card().figures(Layer.REVIEW) == {"1": Decimal(55), "2": Decimal(38)}
    assert clerk.steps()[-2] == ("criterion-adjusted", "25/11", None)
    assert "Nộp báo cáo muộn" in clerk.open(f"/seasons/2026/units/{SEN}/scorecard")
    assert "không phải ghi thêm gì" in clerk.keep(GROUPS)

    for row in ("58;54;38;37;96;91", "58;53;38;36;96;89", "58;58;39;36;97;94"):
        mend(clerk, table := GROUPS.replace("58;55;38;38;96;93", row))
        assert "không phải ghi thêm gì" in clerk.keep(table)
        assert {day for _, day, _ in clerk.steps()} == {"16/11", "25/11"}


@pytest.mark.resting
def test_a_later_version_is_an_adjustment_or_a_correction_as_the_clerk_says(clerk):
    first_version(clerk)
    untouched, first = clerk.card("TRUONG-SON-CA").version, clerk.steps()
    clerk.keep(TOTALS.format(96, 94))
    clerk.press("Kiểm tra", {"keep-later": "adjust"})
    assert clerk.asked == {"later", "review", "reason"}
    clerk.enter(LATER | {"keep-reason": "Bổ sung hồ sơ"})
    both = [*first, ("criterion-adjusted", "02/12", "TRUONG-SON-CA")]
    assert clerk.steps() == both

    clerk.keep(TOTALS.format(95, 92))
    clerk.press("Kiểm tra", {"keep-later": "adjust"})
    assert "không gửi lại điểm" in clerk.press("Kiểm tra", OWN | LATER | {"keep-reason": "Hồ sơ"})
    assert "Sửa sai điểm đã chấm: 94 thành 92" in mend(clerk, TOTALS.format(95, 92))
    assert clerk.steps() == both
    events = standing(clerk.ledger.journal.history(clerk.card().stream))
    moves = [(e.facts.before, e.facts.after, e.source.printed) for e in (events[2], events[4])]
    assert moves == [(95, 93, *REVIEW.values()), (93, 92, *LATER.values())]
    assert events[4].corrects.replaced
    assert "Gõ nhầm" in clerk.open(f"/seasons/2026/units/{SEN}/scorecard")
    mend(clerk, TOTALS.format(95, 93))
    assert clerk.steps() == first
    assert [clerk.card().total_and_missing(layer)[0] for layer in (Layer.SELF, Layer.REVIEW)] == [
        95,
        93,
    ]
    assert clerk.card("TRUONG-SON-CA").version == untouched


def test_corrections_are_not_recorded_at_other_positions_than_planned(clerk):
    first_version(clerk)
    wrong = clerk.ledger.journal.history(clerk.card().stream)[0]
    series = ActSeries(clerk.ledger, wrong.by)
    series.put(
        "cluster.submit-scores", season="2026", cluster="KHOI-TRUONG-HOC",
        lines=[{"unit": SEN, "criterion": "1", "points": Decimal(95)}],
        document=wrong.facts.document, corrects={"position": wrong.position, "reason": "Gõ nhầm"},
    )  # fmt: skip
    clerk.ledger.journal.record(
        [replace(*acts_recording_rulings(wrong.by, ["Việc khác"]), caused_by=None)],
        under=Mandate(by=wrong.by, on=wrong.on),
    )
    with pytest.raises(Conflict, match="vừa có việc mới"):
        series.record_all((), ())


def test_a_near_name_is_asked_and_a_unit_without_a_self_score_needs_a_reason(clerk):
    first_version(clerk)
    table = TOTALS.format(96, 93).replace("Trường Hoa Sen", "Truong Hoa Sen.")
    assert "đã có trong sổ chưa" in clerk.keep(f"{table}\nTrạm Y tế;Khối trường học;;80")
    asked = (name for name in clerk.named("") if name != "keeps_file")
    clerk.press("Kiểm tra", dict(zip(asked, (SEN, NO), strict=True)))
    assert clerk.asked == {"review", "missing"}
    clerk.enter(LATER | {"keep-missing": "Mới thành lập"})
    assert len(clerk.ledger.journal.streams("unit/")) == 3
    assert clerk.steps("TRAM-Y-TE")[0][0] == "self-score-missing"
    assert clerk.card("TRAM-Y-TE").total_and_missing(Layer.REVIEW)[0] == 80


def test_nothing_is_recorded_that_the_preview_did_not_show(clerk):
    clerk.keep(TOTALS.format(96, 96))
    said = {"keep-scale": "95", "keep-headless": "1", "keep-issuer": "-"}
    head = clerk.recorded
    assert "nằm ngoài khoảng" in clerk.press("Kiểm tra", RULES | OWN | REVIEW | said)
    clerk.press("Kiểm tra", {"keep-scale": "100"})
    preview = clerk.page
    clerk.click("Sửa lại")
    clerk.press("Kiểm tra", LATER)
    clerk.page = preview
    assert "đã khác lúc anh/chị xem" in clerk.press("Ghi vào sổ")
    assert clerk.recorded == head


def test_a_table_with_one_total_is_a_review_without_self_scores(clerk):
    clerk.keep("Đơn vị;Khối;Tổng điểm (100 điểm);Xếp thứ\nTrường Hoa Sen;Khối trường học;93;1")
    assert clerk.asked == {"year"}
    clerk.press("Kiểm tra", {"keep-year": "2026"})
    assert clerk.asked == {"year", "rules", "headless", "review", "issuer"}
    shown = clerk.enter(RULES | REVIEW | {"keep-headless": "1", "keep-issuer": "-"})
    assert "chấm lại" not in shown.lower()
    assert (clerk.card().stage, clerk.card().total_and_missing(Layer.REVIEW)[0]) == ("REVIEWED", 93)
    assert "chờ thẩm định" in clerk.page.main.text
    assert "Thẩm định điểm" in clerk.open("/")
    assert "điểm thưởng" not in clerk.open(f"/seasons/2026/units/{SEN}/scorecard")

    entered = clerk.ledger.journal.history(clerk.card().stream)[0]
    assert "chính đơn vị" not in clerk.open(f"/events/{entered.position}")
    steps = clerk.steps()
    assert "không có bước tự chấm" in mend(clerk, TOTALS.format(96, 94).rpartition("\n")[0])
    assert (clerk.steps(), clerk.card().total_and_missing(Layer.REVIEW)[0]) == (steps, 94)

    clerk.ledger.today = lambda: date(2027, 12, 26)
    clerk.keep("NĂM 2027;;\nĐơn vị;Tổng điểm (100 điểm);Xếp thứ\nTrường Hoa Sen;91;1")
    assert clerk.asked == {"review", "issuer"}
    clerk.press("Kiểm tra", {"keep-review": "Bảng điểm ngày 01/12/2027", "keep-issuer": "-"})
    clerk.press("Ghi vào sổ")
    assert clerk.ledger.state(Scorecard, "2027", SEN).total_and_missing(Layer.REVIEW)[0] == 91


def test_totals_are_not_spread_over_the_criteria_of_a_season_and_only_the_clerk_keeps(
    office, at_desk
):
    office.reviewed("PX01")
    table = "NĂM 2024;;\nĐơn vị;Điểm tự chấm;Điểm cụm chấm\nPhường PX01;947,5;{}"

    def keep(person: str, total: str, status: int = 200):
        browser = at_desk(person)
        path = browser.read("/summary-check").response.url.path
        page = browser.send(path, files={"file": ("a.csv", table.format(total))})
        assert (KEEP in page.main.text) == (status == 200)
        return browser.send(page.response.url.path, status, _do="keep").main.text

    assert "không phải ghi thêm gì" in keep(STANDING.person, "947,5")
    assert "sổ chấm theo các tiêu chí mà bảng này không có" in keep(STANDING.person, "940")
    keep(member("PX01").person, "940", 403)


@pytest.mark.resting
def test_what_cannot_be_kept_truly_is_refused_or_left_out(clerk):
    head, title = clerk.recorded, "BẢNG TỔNG HỢP NĂM 2026\n"
    clerk.keep(TOTALS.format(96, 93))
    assert "từ năm 2000" in clerk.press("Kiểm tra", {"keep-own": "Bảng ngày 16/11/1026"})
    clerk.keep(TOTALS.format(96, 93).partition("\n")[2])
    assert "ghi như 2026" in clerk.press("Kiểm tra", {"keep-year": "2026-2020"})
    clerk.check("bang.csv", TOTALS.format(96, 93))
    assert "có thang 1.000" in clerk.press(KEEP, {"regulation": regulation("sau-2025-07").title})
    clerk.keep(f"{title}Đơn vị;Khối;Hội đồng chấm\nTrường Hoa Sen;Khối trường học;90")
    assert "không có cột điểm tự chấm" in clerk.press("Kiểm tra", RULES)
    assert clerk.recorded == head

    headings = "Đơn vị;Khối;Tự chấm;Khối chấm;Hội đồng chấm;Tổng điểm"
    clerk.keep(f"{title}{headings}\nTrường Hoa Sen;Khối trường học;95;93;90;90")
    said = {"keep-scale": "100", "keep-reason": "Theo hồ sơ", "keep-issuer": "-"}
    assert "Các cột «Hội đồng chấm», «Tổng điểm»" in clerk.enter(RULES | OWN | REVIEW | said)
    assert clerk.card().total_and_missing(Layer.REVIEW)[0] == 93


@pytest.mark.parametrize("shipped", sorted(SHIPPED))
def test_a_table_is_kept_under_a_shipped_regulation(clerk, shipped):
    clerk.check("bang.csv", TOTALS.format(960, 930).replace("90;90", "900;900"))
    clerk.press(KEEP, {"regulation": regulation(shipped).title})
    shown = clerk.enter(OWN | REVIEW | HEAD | {"keep-reason": "Theo hồ sơ"})
    assert regulation(shipped).title in shown
    assert clerk.card().total_and_missing(Layer.REVIEW)[0] == 930


def test_a_table_of_another_scale_gets_a_regulation_of_its_own(clerk):
    clerk.check("bang.csv", TOTALS.format(96, 96))
    assert "mở một năm riêng" in clerk.press(KEEP, {"regulation": regulation().title})
    clerk.press("Kiểm tra", {"keep-apart": "1"})
    clerk.enter(RULES | OWN | REVIEW | HEAD | {"keep-scale": "100", "keep-issuer": "-"})
    assert clerk.card().total_and_missing(Layer.REVIEW)[0] == 96


def test_every_click_of_a_double_click_leads_to_the_season_which_is_recorded_once(clerk):
    clerk.keep(TOTALS.format(96, 96))
    clerk.press("Kiểm tra", RULES | OWN | REVIEW | HEAD | {"keep-scale": "100", "keep-issuer": "-"})
    head, clicks = clerk.recorded, [copy(clerk) for _ in range(3)]
    with ThreadPoolExecutor(2) as pool:  # two at once, and one after them
        [*pool.map(lambda one: one.press("Ghi vào sổ"), clicks)]
    assert {one.page.response.url.path for one in clicks} == {"/seasons/2026"}
    journal = clerk.ledger.journal
    assert len(journal.with_its_act(journal.at(head + 1))) == clerk.recorded - head


@pytest.mark.slow
@pytest.mark.parametrize(
    "how",
    [{"is_open_to_all": True, "barred_reason": "như trong Compose"}, {}],
    ids=["open to all", "local"],
)
def test_a_table_that_a_visitor_keeps_does_not_end_the_demo(postgres, template, how):
    with whole_demo(postgres, template) as ledger:
        app = demo_application(ledger)
        identity = app.state.identity
        identity.choosing = identity.choosing._replace(**how)
        clerk = Keeper(TestClient(app))
        clerk.client.post("/", data={"person": "p-noi-vu"})
        clerk.keep(TOTALS.format(96, 96).replace("2026", "2024").replace("trường học", "Hoa"))
        clerk.press("Kiểm tra", {"keep-apart": "1"})
        said = {name: says.replace("2026", "2024") for name, says in (RULES | OWN | REVIEW).items()}
        said |= {"keep-scale": "100", "keep-headless": "1", "keep-issuer": "-"}
        assert "ai vào cũng xem và sửa được" in clerk.press("Kiểm tra", said)
        clerk.press("Ghi vào sổ")
        assert clerk.page.response.url.path == "/seasons/NAM-2024-BANG-2"
        assert not identity.choosing.is_invented(ledger)
