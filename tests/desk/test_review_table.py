"""A cluster's table is one recording, of the steps that it shows and no others."""

from datetime import date
from io import BytesIO

import pytest
from docx import Document
from openpyxl import Workbook

from api.pages.rendering import PageCut
from api.pages.scoring.unit_course import course_of
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.joint_changes import head_only_changes
from ledger.desk.forms.effective_dates import with_paper_day
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.projections.cited_documents import every_paper
from ledger.questions.scoring.card_page import card_page
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of
from ledger.tables.choice_questions import NO
from tests.acts.conftest import (
    COUNCIL,
    DEPUTY,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    member,
)
from tests.desk.test_office_files import load, workbook
from tests.desk.test_preview import Previewing
from tests.regulations.test_small_seasons import C1, HUNDRED, points
from tests.regulations.ward import SEASON, under
from tests.tables import papers_in_prose

RULES = """
id = "xa"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1", about = ["award", "meeting.yearend"] }]
awards = [{ clause = "1", code = "NHAT", name = "Giải Nhất", by_place = true, places = 1 }]
"""
A, B, C = UNITS[2:5]
MINUTES = {"source.printed": "Biên bản số 3/BB ngày 03/12/2026", "on": "03/12/2026"}
PRINTED = "source.printed"
WHY = {"reason": "Thiếu minh chứng"}
TYPING = f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/clusters/C1/review"
EARLY = date(2026, 11, 16)


@pytest.fixture
def ward(stand, office):
    return under(stand, RULES, HUNDRED)


def shown(at_desk, by=STANDING, *, dropped=False, **units):
    """Send a table with «Tự chấm» and «Khối chấm» of two criteria for each unit."""
    book = workbook(
        ("TT", "Nội dung", *(cell for unit in units for cell in (f"Phường {unit}", None))),
        (None, None, *("Tự chấm", "Khối chấm") * len(units)),
        (1, "Tiêu chí 1", *(n for figures in units.values() for n in figures[:2])),
        (2, "Tiêu chí 2", *(n for figures in units.values() for n in figures[2:])),
    )
    browser = at_desk(by.person)
    if dropped:
        listed = browser.send("/desk/PNV:STANDING_BODY/inbox", files={"files": ("a.xlsx", book)})
        (seen := Previewing(browser, listed)).click("Biên bản, điểm rà soát: a.xlsx")
        return seen
    return Previewing(
        browser, load(browser, f"{by.body}:{by.role.value}", "cluster.adjust", book, **C1)
    )


def record(seen, typed, **answers):
    said = {seen.named(key.replace("_", "-"))[0]: answer for key, answer in answers.items()}
    checked = seen.press("Đưa vào phiếu", typed | said)
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    return seen.press("Ghi vào sổ")


def past(ward, unit):
    return ward.stand.ledger.state(Scorecard, SEASON, unit).past


def steps(ward, unit):
    return " ".join(r.topic.split(".")[1].rpartition("-")[2] for r in past(ward, unit))


def typed_in(ward, on, *units):
    lines = [{"unit": unit, **line} for unit in units for line in points("50", "20")]
    ward.put("cluster.submit-scores", STANDING, on, lines=lines, **C1)


def test_a_cell_that_cannot_be_used_leaves_its_unit_for_later(ward, at_desk):
    seen = shown(
        at_desk, **{A: (60, 59, 40, "#REF!"), B: (50, 50, 30, 30), C: ("#N/A", 50, 30, 30)}
    )
    assert f"Chưa ghi Phường {A}: còn ô không dùng được" in seen.page.main.text
    record(seen, MINUTES)
    assert [steps(ward, unit) for unit in (A, B, C)] == ["", "submitted opened completed", ""]


@pytest.mark.resting
def test_a_cut_is_tied_to_a_reprimand_that_is_recorded_later(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    why = "Trừ 2 điểm tiêu chí 2: bị phê bình tại Công văn số 4/VP"
    rows = [(n, f"Phường {unit}", 70, 68, why) for n, unit in enumerate((A, B), 1)]
    book = workbook(("TT", "Đơn vị", "Tự chấm", "Khối chấm", "Lý do"), *rows)
    browser = at_desk(STANDING.person)
    seen = Previewing(browser, load(browser, "PNV:STANDING_BODY", "cluster.adjust", book, **C1))
    record(seen, MINUTES, **{f"so-{B}-2-4/VP": NO})
    seen.open(f"/events/{past(ward, A)[1].position}/correction?whole=1")
    seen.press("Kiểm tra", {"corrects.reason": "Nhầm ngày", "on": "04/12/2026"})
    assert "Đã sửa sai" in seen.press("Ghi vào sổ")
    paper = {"code": "V1", "document": {"printed": "Công văn số 4/VP", "date": "2026-08-03"}}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"kind": "PHE_BINH", "units": [A, B]}],
    )  # fmt: skip
    papers = reprimands(ward.stand.ledger, SEASON).papers
    assert [one.state for one in papers] == ["APPLIED", "UNAPPLIED"]


@pytest.mark.resting
def test_minutes_are_recorded_corrected_objected_to_and_voided_as_one(ward, at_desk):
    paper = {"code": "V1", "document": {"printed": "Công văn số 4/VP", "date": "2026-08-03"}}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    seen = shown(at_desk, **{A: (60, 59, 40, 38), B: (50, 50, 30, 30), C: (50, 49, 30, None)})
    assert f"{C}: chưa rà soát xong, còn tiêu chí 2" in seen.page.main.text
    said = {f"hop_{A}": "+NHAT", f"hop_{C}": "khong", f"ngay_{A}": "16/11/2026"}
    record(seen, MINUTES | WHY, bang="tong-ket", V1="2", **said)
    expected = {
        A: "submitted opened adjusted applied completed agreed",
        B: "submitted opened completed agreed",
        C: "submitted opened adjusted",
        HEAD_UNIT: "",
    }
    assert {unit: steps(ward, unit) for unit in expected} == expected
    sent, opened, *_ = past(ward, A)
    assert [(r.author.body, r.on.day) for r in (sent, opened)] == [(A, 16), (HEAD_UNIT, 3)]
    assert sent.source == opened.source
    *_, held, nominated = ward.stand.journal.with_its_act(sent)
    assert ({*UNITS} - {*held.facts.present}, nominated.facts.level) == ({C}, "NHAT")

    ward.put("event.object", member(B), entry=past(ward, B)[0].position, reason="Chưa gửi")
    assert "Chưa gửi" in seen.open(f"/events/{past(ward, B)[0].position}")
    assert "Chưa gửi" not in seen.open(f"/events/{held.position}")

    seen.open(f"/events/{opened.position}/correction?whole=1")
    assert "không khác gì" in seen.press("Kiểm tra", {"corrects.reason": "Nhầm ngày"})
    assert "Không còn tính" not in seen.press("Kiểm tra", {"on": "04/12/2026"})
    assert "Đã sửa sai" in seen.press("Ghi vào sổ")
    assert {unit: steps(ward, unit) for unit in expected} == expected
    assert [r.on.day for r in past(ward, A)] == [16, 4, 4, 4, 4, 4]
    redated = past(ward, A)[1].act_from
    seen.open(f"/events/{sent.position}/correction?points.1=58&reason=Nhầm")
    seen.record()
    assert (past(ward, A)[0].facts.total, past(ward, A)[-1].facts.total) == (98, 97)
    for position in (past(ward, A)[0].act_from, redated, sent.position):
        ward.put("event.declare-error", STANDING, position=position, along="ACT", **WHY)
    assert not any(steps(ward, unit) for unit in UNITS)


@pytest.mark.parametrize("dropped", [True, False])
@pytest.mark.resting
def test_a_self_score_that_the_table_has_otherwise_is_corrected_and_no_rise(ward, at_desk, dropped):
    typed_in(ward, EARLY, B, A)
    seen = shown(at_desk, dropped=dropped, **{A: (50, 50, 30, 30)})
    assert "2 sổ ghi 20,00, bảng ghi 30,00" in seen.page.main.text
    assert not seen.page.main.all("button", value="fill")
    preview = seen.page.response.url.path
    seen.open(next(link for link in seen.page.links if "/correction?" in link))
    assert 'value="Bảng chấm điểm ghi điểm tự chấm khác với sổ"' in seen.page.response.text
    seen.record()
    seen.click("Biên bản, điểm rà soát: a.xlsx" if dropped else "Trở lại bảng")
    assert seen.page.response.url.path == preview
    record(seen, MINUTES)
    assert (steps(ward, A), past(ward, A)[-1].facts.total) == ("submitted opened completed", 80)
    assert (steps(ward, B), past(ward, A)[0].on) == ("submitted", EARLY)
    assert "không phải ghi lại" in shown(at_desk, **{A: (50, 50, 30, 30)}).page.main.text


def test_each_step_needs_its_own_right(stand, at_desk):
    ward = under(stand, RULES.replace("meeting.yearend", "score.agree"), HUNDRED)
    typed_in(ward, EARLY, A)
    first = {"unit": B, "first": points("1", "1")}
    ward.refused(NotAllowed, "cluster.adjust", HEAD, table=[first], **C1)
    agreed = {"unit": A, "opened": True, "completed": True, "agreed": True}
    ward.refused(
        NotAllowed, "cluster.adjust", DEPUTY, table=[agreed | {"at_preparatory": True}], **C1
    )
    entered = {"on_behalf_of": HEAD_UNIT, "source": PAPER, **C1}
    for row in (first | {"unit": A}, {"unit": A}, agreed):  # sent already; no step; no meeting
        ward.refused(Refused, "cluster.adjust", STANDING, table=[row], **entered)
    claim = {"kind": "SCORE", "unit": A, "criterion": "1", "claimed": "60"}
    ward.put("dispute.raise", member(A), code="YK1", **claim, **WHY, **C1)
    seen = shown(at_desk, HEAD, **{A: (50, 49, 20, 20), B: (50, 50, 30, 30)})
    assert f"{B}: sổ chưa có điểm tự chấm" in seen.page.main.text
    record(seen, WHY, bang="thong-nhat", van_ban="Biên bản số 3/BB")
    last = past(ward, A)[-1]
    assert (last.by, last.facts.unsettled, steps(ward, B)) == (HEAD, ("1",), "")
    assert last.facts.meeting


@pytest.mark.resting
def test_a_review_before_its_self_score_is_asked_about_and_the_chart_ends_right(ward, at_desk):
    typed_in(ward, None, A)
    seen = shown(at_desk, **{A: (50, 45, 20, 20)})
    assert "sớm hơn việc phải có trước" in record(seen, MINUTES | WHY)
    assert steps(ward, A) == "submitted"
    seen.press("Ghi vào sổ", {"_days": "1"})
    ledger = ward.stand.ledger
    days = course_of(ledger, card_page(ledger, SEASON, A), PageCut(None, None)).days
    assert [(day.total, day.delta) for day in days] == [(65, -5)]


@pytest.mark.resting
def test_self_scores_of_several_clusters_keep_their_own_papers_and_days(ward, at_desk):
    first = date(2026, 1, 1)
    own = {"from_day": first, "document": PAPER}
    ward.put(
        "cluster.establish",
        STANDING,
        first,
        code="C2",
        name="Cụm 2",
        kind="CUM",
        council="HD",
        **own,
    )
    ward.put("unit.register", STANDING, first, code="X9", name="Phường X9", from_day=first)
    ward.put("cluster.admit", STANDING, first, cluster="C2", unit="X9", **own)
    issued = {"season": SEASON, "cluster": "C2", "group": "CHUNG", "document": PAPER}
    ward.put("criteria.issue", DISTRICT, first, criteria=HUNDRED, bonus_inside=True, **issued)
    book, content = Workbook(), BytesIO()
    for unit, day in ((A, 16), ("X9", 18)):
        sheet = book.create_sheet(f"Trang {day}")
        for row in (
            [f"Phường {unit}"], [f"Mẫu, ngày {day} tháng 11 năm 2026"],
            ["TT", "Nội dung", "Điểm tự chấm"], [1, "Tiêu chí 1", 50], [2, "Tiêu chí 2", day],
        ):  # fmt: skip
            sheet.append(row)
    book.save(content)
    clerk = at_desk(STANDING.person)
    page = load(clerk, "PNV:STANDING_BODY", "cluster.submit-scores", content.getvalue(), **C1)
    record(seen := Previewing(clerk, page), {})
    seen.open(f"/events/{past(ward, A)[0].position}/correction?whole=1")
    seen.record({"corrects.reason": "Nhầm", "lines.0.points": "51"})
    sent = [*past(ward, A), *past(ward, "X9")]
    assert [(r.on.day, r.dated, r.facts.total) for r in sent] == [(16, True, 67), (18, True, 68)]
    assert all(r.on_behalf_of in r.facts.document.printed for r in sent)


@pytest.mark.resting
def test_minutes_lock_no_card_that_has_moved_and_none_under_the_next_paper(ward, at_desk):
    typed_in(ward, EARLY, A, B, C)
    ward.put("cluster.open-reviews", HEAD, EARLY, units=[A, B, C], **C1)
    seen = shown(at_desk, **{C: (50, 50, 20, 20)})
    seen.press("Đưa vào phiếu", MINUTES | {seen.named("bang")[0]: "tong-ket"})
    seen = shown(at_desk, **{B: (50, 50, 20, 20)})
    assert "Bản nháp còn phần của" not in seen.page.main.text
    record(seen, MINUTES)
    assert steps(ward, C) == "submitted opened"

    seen = shown(at_desk, **{A: (50, 50, 20, 20)})
    seen.press("Đưa vào phiếu", MINUTES | {seen.named("bang")[0]: "tong-ket"})
    cut = {"unit": A, "criterion": "1", "points": "40", "seen": "50"}
    ward.put("cluster.adjust", HEAD, EARLY, lines=[cut], documents=[PAPER], **WHY, **C1)
    assert "đã thay đổi sau khi đọc bảng" in seen.press("Ghi vào sổ")


def test_a_paper_of_a_unit_outside_the_season_is_refused(ward):
    ward.put("unit.register", STANDING, code="X9", name="Phường X9", from_day=EARLY)
    for unit in ("X9", "X0"):
        lines, papers = [{"unit": unit, **one} for one in points("50", "20")], [{"unit": unit}]
        ward.refused(Refused, "cluster.submit-scores", STANDING, lines=lines, papers=papers, **C1)


def dropped_rows(at_desk, *rows):
    browser = at_desk(STANDING.person)
    book = workbook(*rows)
    listed = browser.send("/desk/PNV:STANDING_BODY/inbox", files={"files": ("a.xlsx", book)})
    (seen := Previewing(browser, listed)).click("Biên bản, điểm rà soát: a.xlsx")
    return seen


def test_a_cut_for_a_reprimand_that_the_ledger_lacks_is_told_at_the_preview(ward, at_desk):
    typed_in(ward, EARLY, A)
    seen = dropped_rows(
        at_desk, ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Ghi chú"),
        (1, f"Phường {A}", 45, 20, "Bị phê bình tại Công văn 412/UBND-VP"),
    )  # fmt: skip
    assert "theo văn bản số 412/UBND-VP, mà sổ chưa có" in seen.page.main.text


BOTH = "Bị phê bình tại văn bản 305/VP (trừ 5 điểm); Bị nhắc nhở tại CV số 412/VP, trừ 02 điểm"


def reprimanded(ward, *numbers, reminders=()):
    papers = [
        {"code": f"V{n}", "document": {"printed": f"Công văn số {n}/VP", "date": "2026-08-03"}}
        | {"kind": "NHAC_NHO" if n in reminders else "PHE_BINH"}
        for n in numbers
    ]
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[paper | {"units": [A]} for paper in papers],
    )  # fmt: skip


def penalised(stand, own="0", *, by="SELF"):
    """Return a ward whose unit has two reprimands, and a line «3» that can lose 10 points."""
    penalty = {"code": "3", "name": "Điểm trừ", "max": "10", "type": "penalty", "scored_by": by}
    ward = under(stand, RULES, [*HUNDRED, penalty])
    lines = points("50", "20", own or "0")
    ward.put("scorecard.submit", member(A), EARLY, lines=lines, **ward.of(A))
    reprimanded(ward, 305, 412)
    return ward


def noted(at_desk, figure, note):
    rows = [(f"Phường {A}", *cell) for cell in ((1, 50, ""), (2, 20, ""), (3, figure, note))]
    head = ("Đơn vị", "Mã tiêu chí", "Điểm khối chấm", "Ghi chú")
    return dropped_rows(at_desk, ["Bảng điểm khối chấm"], head, *rows)


def costs(ward):
    """Return what each paper costs for certain, None if it is unapplied; then the unit's total."""
    papers = reprimands(ward.stand.ledger, SEASON).papers
    assert all(p.points_least == p.points_most and not p.repeated for p in papers)
    total = ward.stand.ledger.state(Scorecard, SEASON, A).total_and_missing(Layer.AGREED)[0]
    return [*(None if p.state == "UNAPPLIED" else p.points_lost for p in papers), total]


@pytest.mark.parametrize(
    ("own", "figure", "note", "expected", "made"),
    [
        ("0", -5, BOTH.partition(";")[0], [5, None, 65], "applied"),
        ("0", -7, BOTH, [5, 2, 63], "applied applied"),
        ("0", -8, BOTH, [5, 2, 62], "adjusted applied applied"),
        ("0", -3, "Bị nhắc nhở tại văn bản số 412", [None, 3, 67], "applied"),
        ("-7", -7, BOTH, [5, 2, 63], "applied applied"),
        ("-2", -7, BOTH, [5, 2, 63], "applied applied"),
        ("-1", -7, BOTH, [5, 2, 63], "adjusted applied applied"),
        ("-9", -7, BOTH, [5, 2, 63], "adjusted applied applied"),
        ("-4", -4, "Bị phê bình tại 305/VP", [4, None, 66], "applied"),
        ("0", -10, "305/VP, 412/VP: mỗi văn bản trừ 6 điểm", [6, 4, 60], "applied applied"),
        ("0", -2, "Nộp muộn; không trừ theo 305/VP", [None, None, 68], "adjusted"),
        ("0", -5, "Tự chấm chưa trừ điểm theo 305/VP, trừ 5 điểm", [5, None, 65], "applied"),
        ("0", -3, "Trễ hạn, trừ 3 điểm (305/VP đã trừ ở mục 2)", [None, None, 67], "adjusted"),
        (None, -7, BOTH, [5, 2, 63], "scored applied applied"),
    ],
)
@pytest.mark.rotates
def test_each_paper_of_a_note_costs_its_amount_and_the_cell_keeps_its_figure(
    stand, office, at_desk, own, figure, note, expected, made
):
    ward = penalised(stand, own, by="HEAD" if own is None else "SELF")
    record(noted(at_desk, figure, note), MINUTES)
    assert (costs(ward), steps(ward, A)) == (expected, f"submitted opened {made} completed")
    rest = (r.position for r in past(ward, A) if "adjusted" in r.topic)
    assert {ward.stand.journal.at(position).facts.reason for position in rest} <= {note}


@pytest.mark.parametrize(
    ("note", "says"),
    [
        ("Bị phê bình tại 305/VP và 412/VP", "chưa rõ mỗi văn bản trừ bao nhiêu điểm"),
        (BOTH, "các văn bản trừ 7 điểm, mà tiêu chí 3 chỉ bị trừ 6"),
    ],
)
@pytest.mark.resting
def test_a_unit_waits_for_amounts_that_its_cell_bears(stand, office, at_desk, note, says):
    ward = penalised(stand)
    seen = noted(at_desk, -6, note)
    assert says in seen.page.main.text
    assert not seen.page.main.all("button", value="fill")
    text = seen.press("Đọc lại", {seen.named("V305-3")[0]: "4,5", seen.named("V412-3")[0]: "-1,5"})
    assert "trừ 4,50 điểm theo «Công văn số 305/VP»; trừ 1,50 điểm theo «Công văn số 412" in text
    record(seen, MINUTES)
    assert costs(ward) == [4.5, 1.5, 64]


def test_a_paper_that_the_figure_cannot_have_is_doubted_and_stays_unapplied(stand, office, at_desk):
    ward = penalised(stand)
    seen = noted(at_desk, 0, BOTH)
    assert "nêu «Công văn số 305/VP», mà điểm trong bảng chưa trừ đủ" in seen.page.main.text
    record(seen, MINUTES)
    assert costs(ward) == [None, None, 70]


@pytest.mark.resting
def test_a_late_paper_takes_the_rest_of_its_cell_and_another_amount_is_doubted(ward, at_desk):
    typed_in(ward, EARLY, A)
    reprimanded(ward, 305)
    head = ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Ghi chú")
    text = dropped_rows(at_desk, *head, (1, f"Phường {A}", 42, 20, BOTH)).page.main.text
    assert "theo văn bản số 412/VP, mà sổ chưa có" in text
    assert "nêu 2 điểm theo văn bản số 412/VP, mà sổ sẽ tính theo bảng là 3" in text
    book = workbook(*head, (1, f"Phường {A}", 43, 20, BOTH))
    browser = at_desk(STANDING.person)
    seen = Previewing(browser, load(browser, "PNV:STANDING_BODY", "cluster.adjust", book, **C1))
    record(seen, MINUTES)
    paper = {"code": "V1", "document": {"printed": "Công văn số 412/VP", "date": "2026-09-03"}}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 10, 2), season=SEASON, batch="D2", month="2026-09",
        documents=[paper | {"kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    assert costs(ward) == [5, 2, 63]


@pytest.mark.parametrize(
    ("figure", "note", "expected"),
    [
        (-1, "Trả lại điểm đã trừ theo 305/VP", [0, None, 69]),
        (-1, "Theo văn bản 305/VP", [0, None, 69]),
        (-5, "Bị phê bình tại 305/VP (trừ 5 điểm)", [5, None, 65]),
        (-9, BOTH, [5, 2, 61]),
        (-3, "305/VP đã thu hồi; bị nhắc nhở tại 412/VP (trừ 2 điểm)", [0, 2, 67]),
    ],
)
@pytest.mark.rotates
def test_an_applied_paper_is_not_deducted_again_and_a_raise_may_return_it(
    stand, office, at_desk, figure, note, expected
):
    ward = penalised(stand, "-1")
    ward.put("scorecard.open-review", HEAD, EARLY, **ward.of(A))
    cited = {"batch": "D1", "document": "V305", "criterion": "3", "amount": "5"}
    ward.put("scorecard.apply-reprimand", HEAD, EARLY, **cited, **ward.of(A))
    record(noted(at_desk, figure, note), MINUTES)
    assert costs(ward) == expected


def test_a_rows_note_gives_each_paper_the_line_that_fell_by_its_amount(ward, at_desk):
    typed_in(ward, EARLY, A)
    reprimanded(ward, 305, 412)
    browser = at_desk(STANDING.person)
    seen = Previewing(browser, browser.read(TYPING))
    seen.press(
        "Tiếp tục", {f"{A}/1": "48", f"{A}/2": "15", f"{A}/": BOTH, PRINTED: MINUTES[PRINTED]}
    )
    record(seen, {})
    papers = reprimands(ward.stand.ledger, SEASON).papers
    assert [p.cost_text for p in papers] == ["trừ 5 điểm ở tiêu chí 2", "trừ 2 điểm ở tiêu chí 1"]


@pytest.mark.resting
def test_a_rows_note_does_not_charge_another_cut_to_an_applied_paper(stand, office, at_desk):
    ward = penalised(stand)
    record(noted(at_desk, -7, BOTH), MINUTES)
    browser = at_desk(STANDING.person)
    seen = Previewing(browser, browser.read(TYPING))
    seen.press(
        "Tiếp tục", {f"{A}/1": "48", f"{A}/": f"{BOTH}; nộp muộn", PRINTED: MINUTES[PRINTED]}
    )
    record(seen, {})
    assert costs(ward) == [5, 2, 61]


def test_the_heads_sheet_shows_a_tables_papers_and_posts_them(stand, office, at_desk):
    ward, browser = penalised(stand, "-2"), at_desk(HEAD.person)
    head = ("Đơn vị", "Mã tiêu chí", "Điểm khối chấm", "Ghi chú")
    book = workbook(head, (f"Phường {A}", 3, -7, BOTH))
    seen = Previewing(browser, load(browser, f"{HEAD_UNIT}:HEAD", "cluster.adjust", book, **C1))
    seen.press("Đưa vào phiếu", {seen.named("van-ban")[0]: MINUTES[PRINTED]})
    text = seen.open(f"/desk/{HEAD_UNIT}:HEAD/seasons/{SEASON}/clusters/C1/review?criterion=3")
    assert "đã trừ rồi 2 điểm theo «Công văn số 412/VP»" in text
    assert ": trừ 5 điểm theo «Công văn số 305/VP»" in text
    seen.press("Kiểm tra và ghi vào sổ")
    seen.press("Ghi vào sổ")
    assert costs(ward) == [5, 2, 63]


@pytest.mark.parametrize(("own", "row"), [("0", 0), ("-2", 1)])
@pytest.mark.resting
def test_a_whole_table_is_corrected_with_its_amounts(stand, office, at_desk, own, row):
    ward = penalised(stand, own)
    record(seen := noted(at_desk, -8, BOTH), MINUTES)
    for amount, expected in (("5", [5, 2, 62]), ("4", [4, 2, 63])):
        seen.open(f"/events/{past(ward, A)[1].position}/correction?whole=1")
        typed = {"on": "04/12/2026", f"table.0.reprimands.{row}.amount": amount}
        checked = seen.press("Kiểm tra", {"corrects.reason": "Gõ nhầm"} | typed)
        assert checked.startswith("Kiểm tra"), checked
        assert "Đã sửa sai" in seen.press("Ghi")
        assert costs(ward) == expected


@pytest.mark.resting
def test_a_table_need_not_have_the_regulations_line_of_deductions(stand, office, at_desk):
    ward = under(
        stand,
        RULES + 'tariffs = [{ clause = "1", on = "REPRIMAND", points = "-2" }]',
        HUNDRED,
        tariff_line=True,
    )
    typed_in(ward, EARLY, A)
    reprimanded(ward, 305, 412, 500)
    ward.put("scorecard.open-review", HEAD, EARLY, **ward.of(A))
    cited = {"batch": "D1", "document": "V500", "criterion": "TRU-QD", "amount": "2"}
    ward.put("scorecard.apply-reprimand", HEAD, EARLY, **cited, **ward.of(A))
    seen = dropped_rows(
        at_desk, ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Ghi chú"),
        (1, f"Phường {A}", 46, 20, "Bị nhắc nhở tại 305/VP và 412/VP"),
    )  # fmt: skip
    record(seen, MINUTES)
    assert (costs(ward), steps(ward, A).split()[-1]) == ([2, 2, 2, 64], "completed")


@pytest.mark.resting
def test_one_cut_is_shared_by_the_prices_of_a_reprimand_and_a_reminder(stand, office, at_desk):
    prices = """tariffs = [
      { clause = "1", on = "REPRIMAND", points = "-2" },
      { clause = "1", on = "REMINDER", points = "-1" },
    ]"""
    ward = under(stand, RULES + prices, HUNDRED)
    typed_in(ward, EARLY, A)
    reprimanded(ward, 305, 412, reminders=[412])
    seen = dropped_rows(
        at_desk, ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Ghi chú"),
        (1, f"Phường {A}", 47, 20, "Bị phê bình, nhắc nhở tại 305/VP và 412/VP"),
    )  # fmt: skip
    record(seen, MINUTES)
    assert costs(ward) == [2, 1, 67]


@pytest.mark.resting
def test_a_table_without_self_scores_invents_none_and_waits_for_a_unit_left_out(ward, at_desk):
    typed_in(ward, EARLY, A)
    seen = dropped_rows(
        at_desk, ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Ghi chú"),
        (1, f"Phường {A}", 50, 30, "Thêm hồ sơ"), (2, f"Phường {B}", 9, 9), (3, f"Phường {C}", 9, 9),
    )  # fmt: skip
    assert any("/correction?points.2=30" in link for link in seen.page.links)
    assert "Hoàn thành rà soát phiếu" not in record(seen, MINUTES, **{f"thieu_{B}": "co"})
    assert ("Thêm hồ sơ" in seen.page.main.text, steps(ward, C)) == (True, "")
    seen.click("Biên bản, điểm rà soát: a.xlsx")
    assert "tệp vẫn chờ" in seen.page.main.text
    seen.press("Đọc lại", {seen.named(f"thieu-{C}")[0]: "co"})
    assert "Biên bản, điểm rà soát: a.xlsx" not in record(seen, MINUTES)
    seen.open(f"/events/{past(ward, B)[0].position}/correction?whole=1")
    seen.record({"corrects.reason": "Nhầm ngày", "on": "04/12/2026"})
    assert {steps(ward, B), steps(ward, C)} == {"missing submitted opened completed"}
    assert [(r.on.day, getattr(r.facts, "unsent", None)) for r in past(ward, B)[:2]] == [
        (4, None), (4, True),
    ]  # fmt: skip


TOTAL = "Tổng điểm tự chấm"
ONE, TWO, OWN = f"Phường {A}", f"Phường {B}", ("Tự chấm", "Khối chấm")
WITH_TOTALS = {
    "down": [
        ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2", "Tổng điểm", TOTAL),
        (1, ONE, 50, 30, 80, 80), (2, TWO, 50, 20, 70, 70),
    ],
    "down, bare heading": [
        ("TT", "Đơn vị", "Tự chấm", "Tiêu chí 1", "Tiêu chí 2"),
        (1, ONE, 80, 50, 30), (2, TWO, 70, 50, 20),
    ],
    "across": [
        ("TT", "Nội dung", ONE, None, TWO, None), (None, None, *OWN, *OWN),
        (1, "Tiêu chí 1", None, 50, None, 50), (2, "Tiêu chí 2", None, 30, None, 20),
        (None, "Tổng cộng", 80, 80, 70, 70),
    ],
    "across, a row of its own": [
        ("TT", "Nội dung", ONE, TWO), (1, "Tiêu chí 1", 50, 50), (2, "Tiêu chí 2", 30, 20),
        (None, "Tổng cộng", 80, 70), (None, TOTAL, 80, 70),
    ],
    "lines": [
        ("Đơn vị", "Mã tiêu chí", *OWN),
        (ONE, 1, None, 50), (ONE, 2, None, 30), (ONE, "Tổng cộng", 80, 80),
        (TWO, 1, None, 50), (TWO, 2, None, 20), (TWO, "Tổng cộng", 70, 70),
    ],
}  # fmt: skip


@pytest.mark.resting
def test_a_total_of_self_scores_without_its_lines_is_compared_in_every_layout(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    clerk = at_desk(STANDING.person)
    for layout, rows in WITH_TOTALS.items():
        book = workbook(["Bảng điểm khối chấm"], *rows)
        seen = Previewing(clerk, load(clerk, "PNV:STANDING_BODY", "cluster.adjust", book, **C1))
        text = seen.page.main.text
        assert f"{A} khác với sổ: tổng điểm sổ ghi 70,00, bảng ghi 80,00" in text, (layout, text)
        assert f"{B} khác với sổ" not in text, layout
        mend = f"/events/{past(ward, A)[0].position}/correction"
        assert any(mend in link for link in seen.page.links), layout
    record(seen, MINUTES)
    assert (steps(ward, A), steps(ward, B)) == ("submitted", "submitted opened completed")


@pytest.mark.resting
def test_a_review_with_a_row_for_each_unit_and_criterion_is_recorded(ward, at_desk):
    seen = dropped_rows(
        at_desk, ("Đơn vị", "Mã tiêu chí", "Nội dung", *OWN),
        (ONE, 1, "Tiêu chí 1", 50, 45), (ONE, 2, "Tiêu chí 2", 30, 30),
        (TWO, 1, "Tiêu chí 1", 40, 40), (TWO, 2, "Tiêu chí 2", 20, 20),
    )  # fmt: skip
    record(seen, MINUTES | WHY)
    card = ward.stand.ledger.state(Scorecard, SEASON, A)
    assert (card.own, card.moved) == ({"1": 50, "2": 30}, {"1": 45})
    assert steps(ward, B) == "submitted opened completed"


@pytest.mark.parametrize("headings", [("Điểm khối chấm", "Xếp thứ"), ("Tổng điểm",)])
@pytest.mark.resting
def test_minutes_with_totals_only_are_recorded_without_a_criterion_or_a_reason(
    ward, at_desk, headings
):
    typed_in(ward, EARLY, A, B)
    book = workbook(
        ["BIÊN BẢN tổng kết"], ("TT", "Đơn vị", *headings),
        (1, f"Phường {A}", 70), (2, f"Phường {B}", 65),
    )  # fmt: skip
    clerk = at_desk(STANDING.person)
    seen = Previewing(clerk, load(clerk, "PNV:STANDING_BODY", "cluster.adjust", book, **C1))
    preview = seen.page.response.url.path
    assert "TONG-DIEM" not in seen.page.main.text
    record(seen, MINUTES, **{f"hop_{A}": "+NHAT"})
    assert steps(ward, A) == "submitted opened completed agreed"
    assert steps(ward, B) == "submitted opened adjusted completed agreed"
    cut = ward.stand.journal.at(past(ward, B)[2].position).facts
    assert (cut.criterion, cut.before, cut.after) == (TOTAL_LINE, 70, 65)
    assert cut.reason == "Văn bản không nêu lý do"
    assert "Sổ đã có đúng như tệp này" in seen.open(preview)


def word_minutes(at_desk, *rows, prose="", more=()):
    """Drop minutes as an office types them: a letterhead, a table of totals, and a conclusion."""
    paper, content = Document(), BytesIO()
    letterhead = [
        ("UBND XÃ MẪU\nKHỐI THI ĐUA", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"),
        ("Số: 01/BB-KTH", "Mẫu, ngày 24 tháng 11 năm 2026"),
    ]
    totals = [("STT", "Đơn vị", "Điểm tự chấm", "Điểm khối chấm", "Lý do", *more), *rows]
    end = f"Khối suy tôn {ONE}."
    for cells, below in ((letterhead, "BIÊN BẢN tổng kết"), (totals, end)):
        table = paper.add_table(len(cells), len(cells[0]))
        for r, row in enumerate(cells):
            for c, cell in enumerate(row):
                table.cell(r, c).text = str(cell)
        paper.add_paragraph(below)
    paper.add_paragraph(prose)
    paper.save(content)
    browser, files = at_desk(STANDING.person), {"files": ("a.docx", content.getvalue())}
    seen = Previewing(browser, browser.send("/desk/PNV:STANDING_BODY/inbox", files=files))
    seen.click("Biên bản, điểm rà soát: a.docx")
    return seen


@pytest.mark.resting
def test_minutes_with_totals_and_reasons_are_one_recording_that_invents_no_line(ward, at_desk):
    other, why = UNITS[5], "Trừ 3 điểm tiêu chí 2: nộp chậm 2 báo cáo"
    typed_in(ward, EARLY, A, B, other)
    seen = word_minutes(
        at_desk, (1, ONE, 70, 67, why), (2, TWO, 70, 69, "Thiếu hồ sơ"),
        (3, f"Phường {C}", "Không gửi", 80, "Theo hồ sơ"), (4, f"Phường {other}", 70, 68, "Theo mục 2"),
    )  # fmt: skip
    seen.press("Đọc lại", {seen.named(f"thieu-{C}")[0]: "co"})
    text = seen.page.main.text
    assert f"Phần lời của văn bản BIÊN BẢN tổng kết Khối suy tôn {ONE}." in text
    assert "Chưa ghi Phường" not in text
    assert "không phải là số" not in text
    assert "Biên bản, điểm rà soát: a.docx" not in record(
        seen, {}, **{f"tieu_chi_{other}": TOTAL_LINE}
    )
    moved = [ward.stand.ledger.state(Scorecard, SEASON, unit).moved for unit in (A, B, other)]
    assert moved == [{"2": 17}, {rest_of(TOTAL_LINE): -1}, {rest_of(TOTAL_LINE): -2}]
    assert (steps(ward, A), steps(ward, C)) == (
        "submitted opened adjusted completed agreed",
        "missing submitted opened completed agreed",
    )
    cut = ward.stand.journal.at(past(ward, A)[2].position)
    assert (cut.facts.reason, cut.on) == (why, date(2026, 11, 24))
    assert cut.source.printed == "Biên bản số 01/BB-KTH ngày 24/11/2026"
    assert ward.stand.journal.at(past(ward, C)[0].position).facts.reason == "Theo hồ sơ"


@pytest.mark.resting
def test_a_sheet_that_is_sent_back_keeps_all_that_a_table_put_into_it(ward, at_desk):
    typed_in(ward, EARLY, A)
    seen = shown(at_desk, **{A: (50, 49, 20, 20), B: (50, 48, 30, 30)})
    seen.press("Đưa vào phiếu", MINUTES | WHY)
    assert "Tệp được hiểu" in seen.click("Sửa lại phiếu")
    assert "Còn bản nháp" in seen.open(TYPING)
    seen.press("Tiếp tục", {f"{A}/1": "49", f"{A}/": "Nộp chậm"})
    record(seen, {}, bang="ra-soat")
    cuts = [ward.stand.journal.at(past(ward, unit)[2].position).facts for unit in (A, B)]
    assert [steps(ward, unit) for unit in (A, B)] == ["submitted opened adjusted completed"] * 2
    assert [cut.reason for cut in cuts] == ["Nộp chậm", WHY["reason"]]


@pytest.mark.resting
def test_typed_minutes_are_one_recording_with_their_nominations(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    clerk = at_desk(STANDING.person)
    refused = clerk.send(TYPING, status=422, **{f"{A}/1": "61", f"{B}/2": "2o"})
    assert len(refused.main.one("section", role="alert").all("li")) == 3  # the paper is missing too
    assert f"Phường {A}, Tiêu chí 1: phải từ" in refused.main.text
    seen = Previewing(clerk, clerk.read(TYPING))
    minutes = "Biên bản hội nghị tổng kết ngày 03/12/2026"
    seen.press("Tiếp tục", {"source.printed": minutes, f"{A}/1": "41", f"{B}/2": "19,5"})
    seen.open(TYPING, "Mở bảng đã gõ")
    seen.press("Tiếp tục")
    seen.press("Đưa vào phiếu", WHY)
    seen.click("Sửa lại phiếu")
    seen.click("Sửa điểm đã gõ")
    seen.press("Tiếp tục", {f"{A}/1": "50"})
    record(seen, {}, **{f"hop_{A}": "+NHAT"})
    assert steps(ward, A) == "submitted opened completed agreed"
    cut = ward.stand.journal.at(past(ward, B)[2].position)
    assert (str(cut.facts.after), cut.source.printed, cut.on.day) == ("19.50", minutes, 3)
    assert ward.stand.journal.at(clerk.recorded).topic == "award.nominated.v1"
    assert "Mở bảng đã gõ" not in seen.open(TYPING)


@pytest.mark.parametrize("is_sent", [False, True])
@pytest.mark.resting
def test_a_figure_that_was_left_as_shown_undoes_no_change_made_meanwhile(ward, at_desk, is_sent):
    typed_in(ward, EARLY, A, B)
    clerk = at_desk(STANDING.person)
    seen = Previewing(clerk, clerk.read(TYPING))
    typed = {"source.printed": MINUTES["source.printed"], f"{B}/2": "19"}
    if is_sent:
        seen.press("Tiếp tục", typed)
    other = Previewing(clerk, clerk.read(TYPING))
    other.open(f"/events/{past(ward, A)[0].position}/correction?points.1=48&reason=Nhầm")
    other.record()
    if is_sent:
        assert f"Chưa ghi Phường {A}: sổ đã đổi" in seen.open(seen.page.response.url.path)
        seen.click("Sửa điểm đã gõ")
    else:
        inputs = (one.attributes for one in seen.page.main.all("input"))
        cells = {one["name"]: one.get("value") or "" for one in inputs}
        seen.page = clerk.send(TYPING, status=422, **cells | typed)
    assert "vừa đổi thành 48,00" in seen.page.main.text
    seen.press("Tiếp tục")  # the paper does have 50
    record(seen, WHY)
    assert ward.stand.ledger.state(Scorecard, SEASON, A).moved == {"1": 50}


def test_figures_are_the_heads_once_a_correction_takes_the_meeting_away(ward, at_desk):
    typed_in(ward, EARLY, A)
    line = {"unit": A, "criterion": "1", "seen": "50", "points": "49"}
    row, day = {"unit": A, "opened": True, "completed": True}, date(2026, 12, 3)
    given = C1 | WHY | {"lines": [line], "on_behalf_of": HEAD_UNIT, "source": {"printed": "Bảng 3"}}
    for met in (True, False, True):
        chair = {"unit": HEAD_UNIT, "at_conference": met}
        ward.put("cluster.adjust", STANDING, day, table=[row, chair], **given)
        cut = past(ward, A)[2]
        assert bool(cut.facts.by_meeting) is met
        given["corrects"] = {"position": cut.position, "whole": True, "reason": "Nhầm loại bảng"}


@pytest.mark.parametrize("by", [HEAD, STANDING])
def test_only_minutes_that_the_head_did_not_enter_spare_the_deputy(ward, by):
    typed_in(ward, EARLY, A)
    line = {"unit": A, "criterion": "1", "seen": "50", "points": "49"}
    row, paper = dict.fromkeys(("opened", "completed", "agreed"), True), {"printed": "Biên bản 3"}
    given = {"documents": [paper]} if by is HEAD else {"on_behalf_of": HEAD_UNIT, "source": paper}
    given |= {"lines": [line], "table": [row | {"unit": A}]}
    ward.put("cluster.adjust", by, date(2026, 12, 3), **C1, **WHY, **given)
    assert bool(head_only_changes(past(ward, A))[0]) is (by is HEAD)


@pytest.mark.resting
def test_minutes_ask_for_a_reason_leave_the_list_and_do_not_undo_the_council(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    rows = (1, ONE, 73, 73, ""), (2, TWO, 70, 67, "Trừ 3 điểm tiêu chí 2")
    seen = word_minutes(at_desk, *rows, prose=f"{TWO} không nhất trí với điểm bị trừ.")
    preview = seen.page.response.url.path
    seen.answer("2. Tiêu chí 2: tự chấm 20,00, còn 17,00")
    seen.press("Đọc lại", {seen.named(f"tu-cham-{A}")[0]: "co"})
    assert "Lý do thay đổi" in seen.page.main.text
    record(seen, WHY)
    assert "a.docx" not in seen.open("/")
    effects = [{"unit": B, "criterion": "2", "points": "19", "seen": "17"}]
    decided = {"outcome": "OTHERWISE", "effects": effects, "reasons": "Có hồ sơ", "document": PAPER}
    ward.put(
        "dispute.decide", COUNCIL, date(2026, 12, 14), season=SEASON, dispute="YK-01", **decided
    )
    assert "Sổ đã có đúng như tệp này" in seen.open(preview)


@pytest.mark.resting
def test_a_dissent_in_the_minutes_is_asked_about_and_goes_on_to_the_council(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    says = f"{TWO} không nhất trí với điểm bị trừ, đề nghị Hội đồng xem xét."
    seen = word_minutes(
        at_desk, (1, ONE, 70, 70, ""), (2, TWO, 70, 67, "Trừ 3 điểm tiêu chí 2"),
        prose=f"{says} Không có kiến nghị khác.",
    )  # fmt: skip
    assert not seen.page.main.all("button", value="fill")
    seen.answer("2. Tiêu chí 2: tự chấm 20,00, còn 17,00")
    assert "Không khớp" not in seen.page.main.text
    record(seen, {})
    assert [past(ward, unit)[-1].facts.unsettled for unit in (A, B)] == [(), ("2",)]

    def raised():
        (one,) = ward.stand.ledger.state(Dispute, SEASON, "YK-01").past
        return ward.stand.journal.at(one.position)

    one = raised()
    assert (one.author.body, one.on.day, one.source) == (B, 24, past(ward, B)[-1].source)
    assert (one.facts.reason, one.facts.figure, one.facts.claimed) == (says, 17, None)

    seen.open(f"/events/{past(ward, B)[-1].position}/correction?whole=1")
    assert "không khác gì" in seen.press("Kiểm tra", {"corrects.reason": "Nhầm ngày"})
    seen.press("Kiểm tra", {"on": "25/11/2026"})
    assert "Đã sửa sai" in seen.press("Ghi vào sổ")
    assert raised().on.day == 25

    letter, content = Document(), BytesIO()
    left, right = letter.add_table(1, 2).rows[0].cells
    left.text, right.text = f"UBND {TWO.upper()}", "Mẫu, ngày 27 tháng 11 năm 2026"
    for line in ("Số: 61/CV", "V/v kiến nghị điểm thi đua"):
        letter.add_paragraph(line)
    letter.save(content)
    clerk, inbox = at_desk(STANDING.person), "/desk/PNV:STANDING_BODY/inbox"
    seen = Previewing(clerk, clerk.send(inbox, files={"files": ("b.docx", content.getvalue())}))
    seen.click("Kiến nghị về điểm")
    checked = seen.press("Kiểm tra", {"statement": "Đề nghị giữ 20 điểm"})
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    seen.press("Ghi vào sổ")
    assert "b.docx" not in seen.open("/desk/PNV:STANDING_BODY")
    _, stated = ward.stand.ledger.state(Dispute, SEASON, "YK-01").past
    assert (stated.facts.stated_by, stated.on.day) == (B, 27)
    assert "Hội đồng giải quyết" in seen.open(f"/seasons/{SEASON}/disputes/YK-01/hearing")


@pytest.mark.parametrize(
    ("prose", "answer", "told"),
    [
        ("Một đơn vị bảo lưu ý kiến.", "", "Không rõ đơn vị nào có ý kiến"),
        ("Riêng {} (chưa đồng ý).", "Việc khác: ghi riêng sau", "Chưa ghi ý kiến của"),
        ("{} rút kiến nghị.", "Đơn vị này không có ý kiến khác", "rút kiến nghị"),
    ],
)
@pytest.mark.resting
def test_no_disagreement_is_recorded_on_a_guess(ward, at_desk, prose, answer, told):
    typed_in(ward, EARLY, A)
    seen = word_minutes(at_desk, (1, ONE, 70, 70, ""), prose=prose.format(ONE))
    if answer:
        seen.answer(answer)
    assert told in seen.page.main.text
    record(seen, {})
    assert not ward.stand.journal.streams(Dispute.stream_prefix(SEASON))


@pytest.mark.resting
def test_two_columns_of_reasons_are_a_question(ward, at_desk):
    typed_in(ward, EARLY, A)
    row = 1, ONE, 70, 67, "Họp lần 2", "Trừ ở tiêu chí 2"
    seen = word_minutes(at_desk, row, more=["Ghi chú của khối"])
    seen.answer("cột F «Ghi chú của khối»")
    assert "Không khớp" not in seen.page.main.text
    record(seen, {})
    assert ward.stand.journal.at(past(ward, A)[2].position).facts.reason == row[-1]


@pytest.mark.parametrize(
    ("by", "cited"), [("văn bản này", "Biên bản số 01/BB-KTH"), ("bảng của đơn vị", "Báo cáo số 7")]
)
@pytest.mark.resting
def test_a_mended_self_score_cites_the_paper_that_has_its_figure(ward, at_desk, by, cited):
    lines = [{"unit": A, **line} for line in points("50", "20")]
    own = {"printed": "Báo cáo số 7/BC ngày 16/11/2026", "date": EARLY}
    ward.put("cluster.submit-scores", STANDING, EARLY, lines=lines, document=own, **C1)
    seen = word_minutes(at_desk, (1, ONE, 73, 73, ""))
    seen.click(f"Mở «Sửa điểm tự chấm của {ONE} theo {by}")
    seen.press("Kiểm tra", {"lines.1.points": "23"})
    seen.press("Ghi vào sổ")
    (sent,) = past(ward, A)
    assert (sent.facts.total, sent.on) == (73, EARLY)
    assert sent.facts.document.printed.startswith(cited)


@pytest.mark.parametrize(
    ("kind", "day"), [("Biên bản", date(2026, 11, 24)), ("Biên bản kiểm tra", None)]
)
def test_adjustments_take_the_day_of_the_minutes_but_not_that_of_evidence(kind, day):
    cited = {"printed": f"{kind} số 1/BB ngày 24/11/2026", "date": "2026-11-24"}
    lines = [{"unit": A, "criterion": "1", "points": "45", "seen": "50"}]
    body = ACTIONS["cluster.adjust"].body(lines=lines, documents=[cited])
    assert with_paper_day("cluster.adjust", body).on == day


@pytest.mark.resting
def test_criteria_get_the_regulations_line_which_no_later_table_needs(stand, office, at_desk):
    under(stand, RULES + 'tariffs = [{ clause = "1", on = "REPRIMAND", points = "-2" }]', None)
    book = workbook(("TT", "Nội dung", "Điểm tối đa"), (1, "Tiêu chí 1", 60), (2, "Tiêu chí 2", 40))
    browser = at_desk(STANDING.person)
    sent = load(browser, "PNV:STANDING_BODY", "criteria.issue", book, group="CHUNG", **C1)
    seen = Previewing(browser, sent)
    assert "Thêm dòng «Điểm trừ theo quy định (Điều 1)»" in seen.page.main.text
    record(seen, {"document.printed": "Quyết định số 2/QĐ-UBND ngày 03/02/2026"})
    seen = shown(at_desk, **{A: (60, 59, 40, 40)})
    assert "TRU-QD" not in seen.page.main.text
    record(seen, MINUTES | WHY)
    assert stand.ledger.state(Scorecard, SEASON, A).own == {"1": 60, "2": 40, "TRU-QD": 0}


@pytest.mark.parametrize("rest", [{}, {"con_lai": NO}])
@pytest.mark.resting
def test_minutes_of_the_changed_lines_agree_whole_cards(stand, at_desk, rest):
    ward = under(stand, RULES + "scoring = { at_conference = true }", HUNDRED)
    typed_in(ward, EARLY, A, B, C)
    book = workbook(
        ("BIÊN BẢN",),
        ("TT", "Nội dung", f"Phường {A}", f"Phường {B}"),
        (1, "Tiêu chí 1", None, 49),
        (2, "Tiêu chí 2", 18, None),
    )
    browser = at_desk(STANDING.person)
    seen = Previewing(browser, load(browser, "PNV:STANDING_BODY", "cluster.adjust", book, **C1))
    record(seen, MINUTES | WHY, **rest)
    if rest:
        assert [steps(ward, unit) for unit in (A, C)] == ["submitted opened adjusted", "submitted"]
        return
    assert [past(ward, unit)[-1].facts.words() for unit in (A, B, C)] == [
        f"Hội nghị tổng kết thống nhất tổng {total},00 điểm" for total in (68, 69, 70)
    ]
    [[held]] = stand.ledger.journal.below(f"meeting/{SEASON}/").values()
    assert (held.facts.kind, held.stream) == ("YEAREND", past(ward, C)[-1].facts.meeting)


@pytest.mark.resting
def test_a_note_with_only_a_number_and_an_amount_is_tied_to_its_late_paper(stand, office, at_desk):
    ward = penalised(stand)
    record(noted(at_desk, -4, "Trừ 4 điểm theo văn bản 471/VP"), MINUTES)
    late = {"printed": "Công văn số 471/VP", "date": "2026-09-03"}
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 22), season=SEASON, batch="D2", month="2026-09",
        documents=[{"code": "V1", "document": late, "kind": "PHE_BINH", "units": [A]}],
    )  # fmt: skip
    assert costs(ward) == [None, None, 4, 66]


@pytest.mark.resting
def test_a_note_that_places_a_paper_on_the_penalty_line_applies_it_there(stand, office, at_desk):
    ward = penalised(stand, "-5")
    why = "Trễ hạn, trừ 3 điểm (văn bản 305/VP đã trừ ở mục 3)"
    rows = [(f"Phường {A}", *cell) for cell in ((1, 47, why), (2, 20, ""), (3, -5, ""))]
    head = ("Đơn vị", "Mã tiêu chí", "Điểm khối chấm", "Ghi chú")
    record(dropped_rows(at_desk, ["Bảng điểm khối chấm"], head, *rows), MINUTES)
    assert costs(ward) == [5, None, 62]


@pytest.mark.resting
def test_leaving_out_the_first_paper_of_a_cell_gives_back_its_amount(stand, office, at_desk):
    ward = penalised(stand)
    record(noted(at_desk, -7, BOTH), MINUTES)
    first = next(r.position for r in past(ward, A) if "applied" in r.topic)
    supposed = what_if(ward.stand.ledger, Scenario(season=SEASON, without=(first,)))
    assert [one.after.figure for one in supposed.units if one.unit == A] == [68]


def minutes_in_prose(*more):
    return papers_in_prose.paper(
        "4/BB-CTĐ", "BIÊN BẢN", "Họp tổng kết, bình xét thi đua năm 2026",
        f"Chủ trì: Ông Mẫu Văn An, Chủ tịch Phường {A}.",
        f"Thành phần: đại diện {len(UNITS):02}/{len(UNITS):02} phường trong Cụm.", *more,
        f"Hội nghị đề nghị tặng Giải Nhất cho Phường {B}.",
        by="CỤM THI ĐUA SỐ 1", day="3 tháng 12 năm 2026",
    )  # fmt: skip


def dropped_paper(at_desk, content):
    browser = at_desk(STANDING.person)
    files = {"files": ("a.docx", content)}
    return browser, Previewing(browser, browser.send("/desk/PNV:STANDING_BODY/inbox", files=files))


def test_minutes_without_a_table_record_their_chair_and_nominees(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    minutes = minutes_in_prose(f"Phường {A} có điểm cao nhưng bị phê bình tại Công văn số 4/VP.")
    clerk, seen = dropped_paper(at_desk, minutes)
    page = seen.click("Biên bản, điểm rà soát: a.docx")
    assert "Không tìm thấy cột" not in page
    assert "Biên bản không có bảng điểm" in page
    assert f"Suy tôn Phường {B}: Giải Nhất" in page
    since = clerk.recorded
    record(seen, {})
    events = [ward.stand.journal.at(n + 1) for n in range(since, clerk.recorded)]
    (held,) = (event.facts for event in events if event.topic == "meeting.held.v1")
    assert (held.chair, held.present, held.assumed) == (A, tuple(UNITS), None)
    assert steps(ward, A) == "submitted opened completed agreed"
    assert events[-1].topic == "award.nominated.v1"
    assert clerk.ledger.file(events[-1].source.file)[1] == minutes
    assert "a.docx" not in seen.open("/")


@pytest.mark.resting
def test_minutes_whose_sentences_give_points_do_not_confirm_those_of_the_ledger(ward, at_desk):
    typed_in(ward, EARLY, A, B)
    _, seen = dropped_paper(at_desk, minutes_in_prose(f"Phường {A} còn 55 điểm."))
    page = seen.click("Biên bản, điểm rà soát: a.docx")
    assert "Điền phiếu bằng tay" in page
    assert "lấy theo sổ" not in page


@pytest.mark.resting
def test_a_self_score_in_prose_is_typed_with_its_file(ward, at_desk):
    report = papers_in_prose.paper(
        "7/BC", "BÁO CÁO", "Kết quả phong trào năm 2026", "Tiêu chí 1: 40/60 điểm.",
        by=f"UBND PHƯỜNG {A}", day="3 tháng 11 năm 2026",
    )  # fmt: skip
    clerk, seen = dropped_paper(at_desk, report)
    seen.click("Sổ không đọc được văn bản này: a.docx")
    seen.click("Báo cáo tự chấm điểm của đơn vị")
    seen.press("Kiểm tra", {"lines.0.points": "40", "lines.1.points": "30"})
    seen.press("Ghi vào sổ")
    (sent,) = past(ward, A)
    papers = every_paper(sent.facts, sent.source)
    assert {clerk.ledger.file(paper.file)[1] for paper in papers} == {report}
    assert sent.on == date(2026, 11, 3)
    assert "a.docx" not in seen.open("/")
