"""A verification is one recording, and what it changes stands in its author's name."""

import re
from datetime import date
from random import Random

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.acts.act import ACTIONS
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.desk.forms.choices import Choices
from ledger.importing.documents.recognising import summarise_file
from ledger.inspection.signals.query import signals
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef
from ledger.projections.reprimand_account import accounts
from ledger.projections.reprimand_citations import ScoreGround
from ledger.questions.awarding.outcome_changes import outcome_changes
from ledger.questions.inspecting.overrides import overrides_in
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of
from ledger.tables.choice_questions import NO
from ledger.tables.files.opening import open_sheets
from tests import tan_khe
from tests.acts.conftest import ADMIN, CITY, COUNCIL, HEAD, OFFICE, PAPER, STANDING, UNITS, actor
from tests.conftest import standing
from tests.desk.conftest import Browser
from tests.desk.test_office_files import load, workbook
from tests.desk.test_preview import Previewing
from tests.pages.conftest import application
from tests.regulations.test_small_seasons import C1, HUNDRED, points
from tests.regulations.ward import SEASON, under
from tests.season.clerk import Clerk

RULES = """
id = "xa"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
scoring = { agreed = AGREED }
clauses = [{ id = "1", cited = "Điều 1", about = ["award"] }]
awards = [{ clause = "1", code = "NHAT", name = "Giải Nhất", by_place = true, places = 1 }]
"""
A, B, C = UNITS[2:5]
VERIFY, DESK = "cluster.verify-scores", "/desk/PNV:STANDING_BODY"
REVIEWED_ON = date(2026, 12, 3)
HEAD_OF_PAPER = (
    ("THƯỜNG TRỰC HỘI ĐỒNG THI ĐUA",), ("Số: 6/BC-TT",), ("Mẫu, ngày 16 tháng 12 năm 2026",),
    ("BẢNG TỔNG HỢP ĐIỂM NĂM 2026",),
)  # fmt: skip
TOTALS = ("TT", "Đơn vị", "Điểm khối chấm", "Điểm thẩm định", "Ghi chú")


def reviewed(stand, *, agreed=True):
    ward = under(stand, RULES.replace("AGREED", str(agreed).lower()), HUNDRED)
    lines = [{"unit": unit, **line} for unit in (A, B, C) for line in points("50", "30")]
    ward.put("cluster.submit-scores", STANDING, REVIEWED_ON, lines=lines, **C1)
    ward.put("cluster.complete-reviews", HEAD, REVIEWED_ON, opening=True, **C1)
    if agreed:
        cards = [{"unit": unit} for unit in (A, B, C)]
        ward.put("cluster.agree-scores", HEAD, REVIEWED_ON, cards=cards, **C1)
    return ward


@pytest.fixture
def ward(stand, office):
    return reviewed(stand)


def card(ward, unit):
    return ward.stand.ledger.state(Scorecard, SEASON, unit)


def totals(ward):
    cards = (card(ward, unit) for unit in (A, B, C))
    return [(one.total_and_missing(Layer.COUNCIL)[0], one.stage == "VERIFIED") for one in cards]


def line(unit, to="28", seen="30"):
    return {"unit": unit, "criterion": "2", "points": to, "seen": seen, "reason": "Nộp muộn"}


def by_council(ward, unit):
    decided = [{"criterion": "2", "points": "31", "seen": "30"}]
    ward.put(
        "scorecard.determine", COUNCIL, date(2026, 12, 10), lines=decided, document=PAPER,
        reason="Đủ hồ sơ", **ward.of(unit),
    )  # fmt: skip


def dropped(at_desk, *rows):
    browser = at_desk(STANDING.person)
    book = workbook(*HEAD_OF_PAPER, *rows, sheet="Trang 1")
    seen = Previewing(browser, browser.send(f"{DESK}/inbox", files={"files": ("a.xlsx", book)}))
    seen.click("Điểm thẩm định: a.xlsx")
    return seen


def record(seen, typed=()):
    checked = seen.press("Đưa vào phiếu", dict(typed))
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    assert seen.press("Ghi vào sổ").startswith("Đã ghi vào sổ")
    return checked


@pytest.mark.parametrize("total", ["0", "1"])
def test_a_unit_without_a_verified_total_is_postponed_for_that_reason(
    stand, office, at_desk, total
):
    ward = under(stand, RULES.replace("AGREED", "false"), HUNDRED)
    lines = [{"unit": unit, **line} for unit in (A, B) for line in points(total, "0")]
    ward.put("cluster.submit-scores", STANDING, REVIEWED_ON, lines=lines, **C1)
    ward.put("cluster.complete-reviews", HEAD, REVIEWED_ON, opening=True, **C1)
    seen = dropped(at_desk, TOTALS, (1, f"Phường {A}", total), (2, f"Phường {B}", total, total))
    assert f"Chưa ghi Phường {A}: bảng không có điểm thẩm định" in seen.page.main.text


@pytest.mark.parametrize("agreed", [True, False])
def test_a_changed_line_is_its_authors_and_cards_passed_over_are_named(stand, office, agreed):
    ward = reviewed(stand, agreed=agreed)
    by_council(ward, C)
    given = {"document": PAPER, **C1}
    assert "văn bản" in ward.refused(Refused, VERIFY, STANDING, lines=[line(A)], **C1).says
    over = ward.refused(Refused, VERIFY, STANDING, lines=[line(C, seen="31")], **given)
    assert "đã do Hội đồng quyết định" in over.says
    done = ward.put(VERIFY, STANDING, lines=[line(A)], **given)
    assert totals(ward) == [(78, True), (80, True), (81, True)]
    assert {r.author for r in done.events} == {STANDING}
    assert not any("Hội đồng" in r.facts.words() for r in done.events)
    assert done.events[0].facts.words().startswith("Thường trực thẩm định")
    assert (f"lần này không thẩm định {C}: Hội đồng đã quyết định điểm" in done.notices) != agreed
    assert any(UNITS[0] in says and "chưa có phiếu" in says for says in done.notices)
    again = ward.put(VERIFY, COUNCIL, lines=[line(A, "29", "28")], **given)
    assert again.events[0].facts.words().startswith("Hội đồng quyết định")


def test_only_the_council_changes_points_where_the_regulation_says_so(office):
    office.agreed(A)
    lines = [line(A, "73", "75") | {"criterion": "I.3"}]
    given = {"lines": lines, "document": PAPER, "season": "2024", "cluster": "C1"}
    assert "ghi thay Hội đồng" in office.refused(Refused, VERIFY, STANDING, **given).says
    assert len(office.put(VERIFY, COUNCIL, **given).events) == 2


@pytest.mark.parametrize(("by", "strengths"), [(STANDING, ["WEAK"]), (COUNCIL, [])])
def test_a_verification_is_no_override_and_a_second_one_is(ward, by, strengths):
    ledger, given = ward.stand.ledger, {"document": PAPER, **C1}
    changed = ward.put(VERIFY, by, lines=[line(A)], **given).events[0]
    assert not overrides_in(ledger.reckoning(), SEASON)
    raised = [s for s in signals(ledger, SEASON).signals if changed.position in s.positions]
    assert [signal.strength for signal in raised] == strengths
    (moved,) = (one for one in outcome_changes(ledger, SEASON).units if one.unit == A)
    assert changed.position in {e.position for act in moved.acts for e in act.events}
    again = ward.put(VERIFY, by, lines=[line(A, "31", "28")], **given).events[0]
    (override,) = overrides_in(ledger.reckoning(), SEASON)
    assert (override.event.position, override.kinds) == (again.position, ("ANEW",))
    assert signals(ledger, SEASON).signals[0].strength == "STRONG"


def test_a_verification_is_a_strong_signal_where_the_standing_body_competes(ward):
    day, clerk = date(2026, 12, 10), actor("tt-2", B, "STANDING_BODY")
    ward.put("council.end-standing-body", COUNCIL, council="HD", body="PNV", to_day="2026-12-09")
    ward.put(
        "council.name-standing-body",
        COUNCIL,
        day,
        council="HD",
        body=B,
        from_day=day,
        document=PAPER,
    )
    ward.put(
        "role.grant", ADMIN, day, person=clerk.person, body=B, role="STANDING_BODY", from_day=day
    )
    raised = ward.put(VERIFY, clerk, lines=[line(B, "31")], document=PAPER, **C1).events[0]
    first = signals(ward.stand.ledger, SEASON).signals[0]
    assert (first.strength, raised.position in first.positions) == ("STRONG", True)


@pytest.mark.resting
def test_a_table_of_totals_changes_the_total_and_is_corrected_in_place(ward, at_desk):
    paper = {"code": "V1", "document": {"printed": "Công văn số 4/VP", "date": "2026-08-03"}}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    rows = (1, f"Phường {A}", 80, 78, "Bị nhắc nhở 1 lần"), (2, f"Phường {B}", 79, 80)
    seen = dropped(at_desk, TOTALS, *rows)
    text = seen.page.main.text
    assert f"cho Phường {B} khác với sổ: sổ ghi 80,00, bảng ghi 79,00" in text
    assert f"Bảng không có Phường {C}" in text
    record(seen, {seen.named("V1")[0]: "2"})
    assert totals(ward) == [(78, True), (80, True), (80, False)]
    changed = ward.stand.journal.at(card(ward, A).past[-2].position)
    assert (changed.author, changed.on) == (STANDING, date(2026, 12, 16))
    assert changed.facts.document.printed == "Báo cáo số 6/BC-TT ngày 16/12/2026"
    assert (changed.facts.reason, changed.facts.reprimands[0].code) == ("Bị nhắc nhở 1 lần", "V1")
    assert "Thẩm định: từ 80,00 thành 78,00" in seen.open(f"/seasons/{SEASON}/units/{A}/scorecard")
    assert "16/12/2026 Thẩm định −2,00" in seen.page.main.text
    for whole, to in (("", 77), ("?whole=1", 76)):
        seen.open(f"/events/{card(ward, A).past[-2].position}/correction{whole}")
        seen.press("Kiểm tra", {"lines.0.points": str(to), "corrects.reason": "Gõ nhầm"})
        seen.press("Ghi")
        assert totals(ward) == [(to, True), (80, True), (80, False)]
        assert card(ward, A).past[-2].facts.by_standing_body


@pytest.mark.resting
def test_a_table_of_lines_needs_no_question_and_leaves_what_the_council_decided(ward, at_desk):
    by_council(ward, C)
    seen = dropped(
        at_desk,
        ("TT", "Nội dung", *(cell for unit in (A, B, C) for cell in (f"Phường {unit}", None))),
        (None, None, *("Điểm khối chấm", "Điểm thẩm định") * 3),
        (1, "Tiêu chí 1", 50, 51, 49, 50, 50, 50),
        (2, "Tiêu chí 2", 30, 27, 30, 30, 30, 30),
    )
    text = seen.page.main.text
    assert f"Phường {B} khác với sổ: 1 sổ ghi 50,00, bảng ghi 49,00" in text
    assert f"Chưa ghi Phường {C}: bảng khác điểm Hội đồng đã quyết định ở 2" in text
    assert "ỏ qua cột" not in text
    record(seen, {"reason": "Theo hồ sơ"})
    assert totals(ward) == [(78, True), (80, True), (81, False)]


def test_one_table_verifies_several_clusters(ward, at_desk):
    first, other = date(2026, 1, 1), C1 | {"cluster": "C2"}
    ward.put("unit.register", STANDING, first, code="PX99", name="Phường Mới", from_day=first)
    ward.put(
        "cluster.establish", CITY, first, code="C2", name="Cụm 2", kind="CUM", council="HD",
        from_day=first, document=PAPER,
    )  # fmt: skip
    ward.put(
        "cluster.admit", CITY, first, cluster="C2", unit="PX99", from_day=first, document=PAPER
    )
    ward.put(
        "cluster.assign-leadership", COUNCIL, first, cluster="C2", unit="PX99", role="HEAD",
        from_day=first, season=SEASON,
    )  # fmt: skip
    head = {"on_behalf_of": "PX99", "represented": "HEAD", "source": PAPER, **other}
    ward.put(
        "criteria.issue", STANDING, first, group="CHUNG", criteria=HUNDRED, document=PAPER, **head
    )
    lines = [{"unit": "PX99", **line} for line in points("50", "30")]
    ward.put("cluster.submit-scores", STANDING, REVIEWED_ON, lines=lines, **other)
    ward.put("cluster.complete-reviews", STANDING, REVIEWED_ON, opening=True, **head)
    ward.put("cluster.agree-scores", STANDING, REVIEWED_ON, cards=[{"unit": "PX99"}], **head)
    seen = dropped(at_desk, TOTALS, (1, f"Phường {A}", 80, 80), (2, "Phường Mới", 80, 82))
    assert "Cụm" not in seen.page.main.all("p", **{"class": "lead"})[0].text
    assert "nhiều cụm, khối" in at_desk(STANDING.person).read("/").main.text
    record(seen, {"reason": "Đủ hồ sơ"})
    assert "Cụm 2, Cụm thi đua số 1" in seen.page.main.text
    assert totals(ward) == [(80, True), (80, False), (80, False)]
    assert (card(ward, "PX99").stage, card(ward, "PX99").determined) == (
        "VERIFIED",
        {rest_of(TOTAL_LINE): 2},
    )


def test_the_form_takes_a_changed_line(ward, at_desk):
    browser = at_desk(STANDING.person)
    form = browser.read(f"{DESK}/acts/{VERIFY}?season={SEASON}&cluster=C1")
    assert form.main.all("input", name="lines.0.points")
    typed = {f"lines.0.{part}": value for part, value in line(A, seen="").items()}
    typed |= {"o.season": SEASON, "o.cluster": "C1", "document.printed": "Báo cáo số 6/BC"}
    seen = Previewing(browser, browser.send(f"{DESK}/acts/{VERIFY}", **typed))
    seen.press("Ghi vào sổ")
    assert totals(ward) == [(78, True), (80, True), (80, True)]


def test_the_paper_of_a_finished_review_is_not_proposed_for_a_later_change(stand, office):
    ward = under(stand, RULES.replace("AGREED", "false"), HUNDRED)
    lines = [{"unit": A, **line} for line in points("50", "30")]
    ward.put("cluster.submit-scores", STANDING, lines=lines, **C1)
    entered = {"on_behalf_of": HEAD.body, "source": PAPER, **C1}
    for step, is_proposed in (("open-reviews", True), ("complete-reviews", False)):
        ward.put(f"cluster.{step}", STANDING, **entered)
        likely = Choices(stand.ledger, STANDING, ACTIONS["cluster.adjust"], C1).clerk_defaults
        assert bool(likely["source.printed"]) is is_proposed


@pytest.mark.parametrize(
    ("issuer", "columns", "act"),
    [
        ("", ("Điểm khối chấm", "Điểm thẩm định"), VERIFY),
        ("", ("Tổng điểm khối chấm", "Tổng điểm sau thẩm định"), VERIFY),
        ("HỘI ĐỒNG THI ĐUA XÃ MẪU", ("Tự chấm", "Thẩm định"), VERIFY),
        ("KHỐI CÁC TRƯỜNG HỌC", ("Tự chấm", "Thẩm định"), "cluster.adjust"),
        ("HỘI ĐỒNG THI ĐUA XÃ MẪU", ("Tự chấm", "Khối chấm"), "cluster.adjust"),
    ],
)
def test_a_verification_is_told_from_a_review(issuer, columns, act):
    book = workbook((issuer,), ("TT", "Đơn vị", *columns), (1, "Trường Hoa Sen", 80, 78))
    assert summarise_file(open_sheets("a.xlsx", book), "").kind == act


def test_a_report_without_a_table_leads_to_the_form():
    book = workbook(*HEAD_OF_PAPER[:3], ("BÁO CÁO",), ("Kết quả thẩm định điểm thi đua năm 2026",))
    assert summarise_file(open_sheets("a.xlsx", book), "").manual_act == VERIFY


@pytest.mark.resting
def test_a_report_on_two_blocks_gives_each_line_its_own_criteria_and_letter(postgres, template):
    with standing(postgres, template) as stand:
        tan_khe.found(stand, without_line="THON")
        text = "sep=;\nBÁO CÁO;\nKết quả thẩm định điểm thi đua năm 2023"
        for block, unit, month in (("TRUONG", "TK1", "06"), ("THON", "THUONG", "09")):
            day, batch = f"{month}-15", f"2023-{month}"
            paper = tan_khe.paper("Công văn", f"{month}/VP", day)
            sent = [{"code": "VB-01", "document": paper, "kind": "PHE_BINH", "units": [unit]}]
            tan_khe.enter(stand, "reprimand.forward", day, batch=batch, month=batch, documents=sent)
            tan_khe.score(stand, block)
            text += f"\n{tan_khe.UNITS[block][unit][0]} bị trừ 2 điểm vì bị phê bình."
        app = application(stand.ledger)
        browser = Browser(stand.ledger, app, TestClient(app))
        browser.client.cookies.set("thidua-session", sessions.begin(stand.ledger, "x-vhxh"))
        files = {"files": ("a.csv", text.encode())}
        seen = Previewing(browser, browser.send("/desk/VHXH:STANDING_BODY/inbox", files=files))
        page = seen.click("Báo cáo thẩm định điểm, điền tay: a.csv")

        def chosen(name):
            options = seen.page.main.one("select", name=f"lines.{name}").all("option")
            (option,) = (one for one in options if "selected" in one.attributes)
            return option.text

        assert "Điểm trừ theo quy định" in chosen("0.criterion")
        assert chosen("0.reprimands.0.document") == "Công văn số 06/VP"
        assert chosen("1.reprimands.0.document") == "Công văn số 09/VP"
        assert "Từng tiêu chí của 16 đơn vị" in page
        assert "Phiếu của Thôn Thượng không có dòng điểm trừ" in page
        assert "Thêm dòng điểm trừ theo quy định" in seen.click("sửa lần ban hành tiêu chí")


def test_the_standing_bodys_change_is_nowhere_called_the_councils(ward, at_desk):
    ward.put(VERIFY, STANDING, lines=[line(A)], document=PAPER, **C1)
    page = at_desk(STANDING.person).read(f"/seasons/{SEASON}/units/{A}/scorecard").main
    headings = {heading.text for heading in page.all("th")}
    assert ("Điểm sau cùng" in headings, "Hội đồng" in headings) == (True, False)
    cited = ScoreGround(DocumentRef.model_validate(PAPER))
    deductions = accounts(card(ward, A), [cited])[cited].deductions
    assert [one.by for one in deductions] == ["STANDING_BODY"]


def test_the_head_of_a_block_is_called_so_on_a_card(stand, office, at_desk):
    ward, first = under(stand, RULES.replace("AGREED", "true"), HUNDRED), date(2026, 1, 1)
    since = {"from_day": first, "document": PAPER}
    ward.put(
        "cluster.establish",
        STANDING,
        first,
        code="K",
        name="Khối",
        kind="KHOI",
        council="HD",
        **since,
    )
    ward.put("unit.register", STANDING, first, code="T5", name="Tổ 5", from_day=first)
    ward.put("cluster.admit", STANDING, first, cluster="K", unit="T5", **since)
    ward.put(
        "cluster.assign-leadership", COUNCIL, first, cluster="K", unit="T5", role="HEAD",
        from_day=first, season=SEASON,
    )  # fmt: skip
    ward.put(
        "scorecard.miss",
        STANDING,
        season=SEASON,
        unit="T5",
        on_behalf_of="T5",
        source=PAPER,
        reason="Không gửi",
    )
    page = at_desk(STANDING.person).read(f"/seasons/{SEASON}/units/T5/scorecard").main
    assert "Ghi nhận đơn vị không gửi" in page.text
    assert ("khối trưởng" in page.text.lower(), "cụm trưởng" in page.text.lower()) == (True, False)


@pytest.mark.resting
def test_a_table_of_totals_shows_its_rows_and_can_be_the_councils(ward, at_desk):
    seen = dropped(at_desk, TOTALS, (1, f"Phường {A}", 80, 78), (2, f"Phường {B}", 80, 80))
    assert "đọc 2 dòng" in seen.page.main.text
    (council,) = seen.page.main.all("input", type="radio", value=COUNCIL.body)
    seen.press("Đọc lại", {council.attributes["name"]: COUNCIL.body})
    unsigned = seen.press("Đưa vào phiếu", {"reason": "Theo hồ sơ"})
    assert "ghi thay việc của hội đồng thì phải kèm bản đã ký" in unsigned.lower()
    assert totals(ward) == [(80, False)] * 3


def test_a_cell_that_cannot_be_used_keeps_its_unit_from_being_verified(ward, at_desk):
    seen = dropped(
        at_desk,
        ("TT", "Nội dung", *(cell for unit in (A, B) for cell in (f"Phường {unit}", None))),
        (None, None, *("Điểm khối chấm", "Điểm thẩm định") * 2),
        (1, "Tiêu chí 1", 50, 500, 50, 50),
        (2, "Tiêu chí 2", 30, 30, 30, 30),
    )
    assert f"Chưa ghi Phường {A}: còn ô không dùng được" in seen.page.main.text


def test_totals_of_another_year_are_asked_about(ward, at_desk):
    title = ("KẾT QUẢ THẨM ĐỊNH NĂM 2025",)
    book = workbook(title, TOTALS, (1, f"Phường {A}", 80, 80))
    page = load(at_desk(STANDING.person), "PNV:STANDING_BODY", VERIFY, book, **C1)
    assert any("2025" in question.text for question in page.main.all("legend"))
    assert not page.main.all("button", value="fill")


@pytest.mark.parametrize(("answer", "applied"), [(None, ["V14"]), (NO, [])])
@pytest.mark.resting
def test_a_reason_that_cites_a_reprimand_proposes_it(ward, at_desk, answer, applied):
    papers = [
        {"code": f"V{n}", "document": {"printed": f"Công văn số {n}/VP", "date": "2026-08-03"}}
        for n in (4, 14)
    ]
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"kind": "NHAC_NHO", "units": [A]} for paper in papers],
    )  # fmt: skip
    seen = dropped(at_desk, TOTALS, (1, f"Phường {A}", 80, 78, "Nhắc nhở ở văn bản 14/VP"))
    assert "mà sổ chưa có" not in seen.page.main.text
    record(seen, {seen.named("V14")[0]: answer} if answer else {})
    papers = reprimands(ward.stand.ledger, SEASON).papers
    assert [one.code for one in papers if one.state == "APPLIED"] == applied


@pytest.mark.parametrize("total", [72, 73, 75, 80])
@pytest.mark.rotates
def test_each_paper_of_a_reason_costs_its_amount_and_a_raise_returns_one(ward, at_desk, total):
    papers = [
        {"code": f"V{n}", "document": {"printed": f"Công văn số {n}/VP", "date": "2026-08-03"}}
        for n in (4, 7)
    ]
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"kind": "NHAC_NHO", "units": [A]} for paper in papers],
    )  # fmt: skip

    def verify(figure, reason, number=6):
        heading = (HEAD_OF_PAPER[0], (f"Số: {number}/BC-TT",), *HEAD_OF_PAPER[2:])
        head = ("Đơn vị", "Mã tiêu chí", "Điểm thẩm định", "Ghi chú")
        book, browser = (
            workbook(*heading, head, (f"Phường {A}", 2, figure, reason)),
            at_desk(STANDING.person),
        )
        record(Previewing(browser, load(browser, "PNV:STANDING_BODY", VERIFY, book, **C1)))
        return [
            (p.points_least, p.points_most) for p in reprimands(ward.stand.ledger, SEASON).papers
        ]

    assert verify(total - 50, "Phê bình tại 4/VP (-5đ), nhắc nhở tại 7/VP (-2đ)") == [
        (5, 5),
        (2, 2),
    ]
    assert totals(ward)[0] == (total, True)
    assert verify(total - 48, "Trả lại 2 điểm đã trừ theo 7/VP", 8) == [(5, 5), (0, 0)]


@pytest.mark.parametrize(
    ("number", "answer", "state"),
    [("14", None, "APPLIED"), ("14", NO, "UNAPPLIED"), ("4", None, "UNAPPLIED")],
)
@pytest.mark.resting
def test_a_number_ties_a_reprimand_that_is_recorded_later(ward, at_desk, number, answer, state):
    reason = "Trừ 2 điểm tiêu chí 2: bị phê bình tại Công văn số 14/VP ngày 3/8/2026"
    seen = dropped(at_desk, TOTALS, (1, f"Phường {A}", 80, 78, reason))
    assert "theo văn bản số 14/VP, mà sổ chưa có" in seen.page.main.text
    record(seen, {seen.named("14/VP")[0]: answer} if answer else {})
    for whole, to in (("", "27"), ("?whole=1", "26")) if state == "APPLIED" else ():
        seen.open(f"/events/{card(ward, A).past[-2].position}/correction{whole}")
        seen.press("Kiểm tra", {"lines.0.points": to, "corrects.reason": "Gõ nhầm"})
        assert "Đã sửa sai" in seen.press("Ghi")
    paper = {"printed": f"Công văn số {number}/VP", "date": "2026-08-03"}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": paper, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    assert [one.state for one in reprimands(ward.stand.ledger, SEASON).papers] == [state]


def test_a_reprimands_own_letter_is_nowhere_said_to_be_forwarded(ward, at_desk):
    ward.put(
        "body.register",
        STANDING,
        date(2026, 1, 1),
        code="UB",
        name="UBND xã Mẫu",
        kind="DISTRICT",
        from_day=date(2026, 1, 1),
    )
    head = ("ỦY BAN NHÂN DÂN\nXÃ MẪU",), ("Số: 14/UBND-VP", "Mẫu, ngày 18 tháng 9 năm 2026")
    browser, book = at_desk(STANDING.person), workbook(*head, ("V/v phê bình",), sheet="Trang 1")
    seen = Previewing(browser, browser.send(f"{DESK}/inbox", files={"files": ("a.xlsx", book)}))
    seen.click("Văn bản phê bình, nhắc nhở, điền tay: a.xlsx")
    seen.press("Kiểm tra", {"documents.0.kind": "PHE_BINH", "documents.0.units": A})
    seen.press("Ghi vào sổ")
    (paper,) = reprimands(ward.stand.ledger, SEASON).papers
    entry = ward.stand.journal.at(paper.forwarded)
    assert (entry.author, entry.on, paper.sent_on) == (STANDING, date(2026, 9, 18), None)
    says = f"Công văn số 14/UBND-VP ngày 18/09/2026 của UBND xã Mẫu phê bình {A}"
    assert entry.facts.words() == says
    pages = f"units/{A}/scorecard", f"units/{A}/history", "reprimands"
    for page in (f"/events/{entry.position}", *(f"/seasons/{SEASON}/{one}" for one in pages)):
        text = seen.open(page)
        assert "UBND xã Mẫu" in text
        assert not re.findall("(?i).{0,40}(?:chuyển|gửi ngày 18|ngày gửi).{0,40}", text)
    seen.open(f"/events/{entry.position}/correction")
    seen.press("Kiểm tra", {"documents.0.kind": "NHAC_NHO", "corrects.reason": "Gõ nhầm"})
    seen.press("Ghi")
    assert [(p.kind, p.sent_on) for p in reprimands(ward.stand.ledger, SEASON).papers] == [
        ("NHAC_NHO", None)
    ]


def test_the_clerk_of_the_walks_changes_a_line(ward):
    clerk = Clerk(Random(0), ward.stand.ledger, frozenset())  # noqa: S311 — must repeat
    clerk.tables = True
    put = clerk.fills_in(STANDING, VERIFY, ("C1", SEASON))
    ward.put(VERIFY, STANDING, **put.path, **put.body)
    assert sorted(totals(ward)) == [(79, True), (80, True), (80, True)]
