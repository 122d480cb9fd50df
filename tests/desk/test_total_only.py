"""Minutes that give only a total for a unit without a self-score: no criterion gets points."""

import re
from io import BytesIO

import pytest
from openpyxl import load_workbook

from ledger.aggregates.scorecard import Layer
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.workbooks.results import cluster_results
from ledger.kernel.refusals import Refused
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import findings_of_cluster
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from tests.acts.conftest import HEAD, PAPER, STANDING, member
from tests.acts.following import said
from tests.desk.test_office_files import load, workbook
from tests.desk.test_preview import Previewing
from tests.desk.test_review_table import (
    EARLY,
    MINUTES,
    ONE,
    RULES,
    TWO,
    TYPING,
    WHY,
    A,
    B,
    dropped_rows,
    past,
    record,
    steps,
    typed_in,
    word_minutes,
)
from tests.regulations.test_scales import Log, proven
from tests.regulations.test_small_seasons import C1, HUNDRED, card, paper, points
from tests.regulations.ward import SEASON, under

GRADES = """
grades = [
  { clause = "1", code = "TOT", name = "Tốt", threshold = "75.00", no_zero = true },
  { clause = "1", code = "DAT", name = "Đạt" },
]
"""
TOTAL = [{"criterion": TOTAL_LINE, "points": "80"}]
CARD = f"/seasons/{SEASON}/units/{B}/scorecard"


def labels(seen):
    return re.findall('aria-label="Cột . là"><option value="">(.*?)<', seen.page.response.text)


def agreed(stand, at_desk, rules=RULES):
    """Record minutes in which A has its own 70 points, and B only a total of 80."""
    ward = under(stand, rules, HUNDRED)
    typed_in(ward, EARLY, A)
    seen = word_minutes(at_desk, (1, ONE, 70, 70, ""), (2, TWO, "Không gửi", 80, ""))
    assert labels(seen)[2:4] == ["Tổng tự chấm", "Tổng cụm, khối chấm"]
    seen.press("Đọc lại", {seen.named(f"thieu-{B}")[0]: "co"})
    record(seen, {}, **{f"hop_{B}": "+NHAT"})
    assert steps(ward, B) == "missing submitted opened completed agreed"
    return ward, seen


def verification(at_desk, *rows):
    clerk, book = at_desk(STANDING.person), workbook(*rows)
    return Previewing(clerk, load(clerk, "PNV:STANDING_BODY", "cluster.verify-scores", book, **C1))


@pytest.mark.parametrize(("total", "rank"), [(80, 1), (68, 2)])
@pytest.mark.resting
def test_a_total_goes_from_the_minutes_to_a_rank_and_a_bundle(
    office, at_desk, tmp_path, total, rank
):
    log, ledger = Log(office.stand, tmp_path / "log"), office.stand.ledger
    ward, _ = agreed(office.stand, at_desk)
    seen = verification(
        at_desk, ("TT", "Đơn vị", "Điểm khối chấm", "Điểm thẩm định", "Lý do"),
        (1, ONE, 70, 70), (2, TWO, 80, total, "Thiếu hồ sơ"),
    )  # fmt: skip
    assert labels(seen)[2:4] == ["Tổng cụm, khối chấm", "Tổng thẩm định"]
    record(
        seen,
        {"document.printed": "Báo cáo số 5/BC ngày 04/12/2026"}
        if total < 80
        else {"on": "04/12/2026"},
    )
    of = card(ward, B)
    assert (of.stage, of.own, of.figures(Layer.COUNCIL)) == ("VERIFIED", {}, {TOTAL_LINE: total})
    (row,) = (row for row in standings(ledger, SEASON, "C1").rows if row.unit == B)
    assert (row.rank, row.own, row.agreed, row.council) == (rank, None, 80, total)
    found = findings_of_cluster(ledger, SEASON, "C1").findings
    assert not [one for one in found if "CRITERIA" in one.finding and B in repr(one)]

    page = seen.open(CARD)
    assert (TOTAL_NAME in page, "Tiêu chí 1" in page) == (True, False)
    clerk = at_desk(STANDING.person)
    for path in (
        "/clusters/C1/standings",
        f"/units/{B}/history",
        f"/units/{B}/compare?with={A}",
    ):
        assert TWO in clerk.read(f"/seasons/{SEASON}{path}").main.text
    for path in (
        CARD,
        *(f"/seasons/{SEASON}/units/{B}/{page}" for page in ("history", f"compare?with={A}")),
        *(f"/seasons/{SEASON}/{page}" for page in ("events", "signals", "clusters/C1/standings")),
        f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/clusters/C1/review",
        *(f"/events/{one.position}" for one in of.past),
        f"/events/{of.submitted_at}/correction",
    ):
        text = seen.open(path).replace(f'"{TOTAL_LINE}"', "")  # the stored record has it
        assert not re.findall(f"{TOTAL_LINE}.{{0,40}}|cả 1 tiêu chí|lần gửi 1", text), path
    for path in ("", "/signals"):
        clerk.read(f"/seasons/{SEASON}{path}")
    assert said(office, "scores", "criterion_name lost", unit=B) == [(TOTAL_NAME, None)]
    assert TOTAL_NAME in seen.open(f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/clusters/C1/review")
    for kind in (PaperKind.REVIEW_NOTICE, PaperKind.SUMMARY):
        assert "80,00" in paper(ward, kind)
    assert TOTAL_NAME in paper(ward, PaperKind.SCORE_SHEET, B)
    book = load_workbook(BytesIO(cluster_results(ledger, SEASON, "C1").workbook()))
    (sheet,) = (s for s in book if s.title.startswith("Điểm theo") and TWO in repr([*s.values]))
    assert (TOTAL_NAME in repr([*sheet.values]), ONE in repr([*sheet.values])) == (True, False)
    _, findings = proven(ward, log, B)
    assert findings.code == 0, findings.text()


@pytest.mark.resting
def test_the_total_is_corrected_and_lines_that_come_later_replace_it(office, at_desk):
    ward, seen = agreed(office.stand, at_desk)
    seen.open(f"/events/{card(ward, B).submitted_at}/correction?points.{TOTAL_LINE}=81&reason=Nhầm")
    seen.record()
    assert (past(ward, B)[-1].facts.total, card(ward, B).is_total_only) == (81, True)

    headings = ("TT", "Nội dung", TWO, None), (None, None, "Khối chấm", "Thẩm định")
    seen = verification(at_desk, *headings, (1, "Tiêu chí 1", 51, 51), (2, "Tiêu chí 2", 30, 30))
    assert f"{TWO}: 81,00 điểm, khớp với sổ" in seen.page.main.text
    assert "Không đọc" not in labels(seen)
    rows = ["Bảng điểm khối chấm"], ("TT", "Đơn vị", "Tiêu chí 1", "Tiêu chí 2"), (1, TWO, 51, 30)
    seen = dropped_rows(at_desk, *rows)
    preview, at = seen.page.response.url.path, card(ward, B).submitted_at
    assert "sổ chỉ lấy tổng của bảng" in seen.page.main.text
    assert f"/events/{at}" in seen.page.links
    ward.put("event.declare-error", STANDING, position=at, along="DEPENDENT", **WHY)
    seen.open(preview)
    record(seen, MINUTES)
    assert card(ward, B).figures(Layer.COUNCIL) == {"1": 51, "2": 30}


@pytest.mark.resting
def test_a_grade_that_allows_no_zero_is_not_given_on_a_total(office, at_desk, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    rules = RULES.replace("by_place = true, places = 1", 'needs = ["TOT"]') + GRADES
    ward, seen = agreed(office.stand, at_desk, rules)
    ward.put("cluster.verify-scores", STANDING, **C1)
    assert "chưa biết có tiêu chí nào bị 0 điểm" in seen.open(
        f"/seasons/{SEASON}/units/{B}/eligibility"
    )
    files, findings = proven(ward, log, B)
    assert findings.code == 0, findings.text()
    assert "PENDING" in str(files["result.json"])


def test_no_other_card_has_only_a_total(office):
    ward = under(office.stand, RULES, HUNDRED)
    ward.refused(Refused, "scorecard.submit", member(A), lines=TOTAL, **ward.of(A))
    ward.refused(Refused, "scorecard.enter", HEAD, lines=TOTAL, **ward.of(A))
    ward.put("scorecard.miss", HEAD, reason="Quá hạn", **ward.of(A))
    for lines in (TOTAL + points("50", "20"), [{"criterion": TOTAL_LINE, "points": "101"}]):
        ward.refused(Refused, "scorecard.enter", HEAD, lines=lines, **ward.of(A))


def test_the_total_of_such_a_card_can_be_typed(stand, office, at_desk):
    ward, clerk = under(stand, RULES, HUNDRED), at_desk(STANDING.person)
    row = {"unit": B, "first": TOTAL, "unsent": True, "missing": "Quá hạn"}
    ward.put("cluster.adjust", HEAD, EARLY, table=[row], documents=[PAPER], **C1)
    seen = Previewing(clerk, clerk.read(TYPING))
    typed = {"source.printed": "Biên bản ngày 03/12/2026", f"{B}/{TOTAL_LINE}": "78"}
    seen.press("Tiếp tục", typed)
    record(seen, WHY)
    assert past(ward, B)[3].facts.after == 78
