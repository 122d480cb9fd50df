"""A paper with figures for groups or totals is recorded as it stands, without an invented line."""

import re
from datetime import date
from decimal import Decimal
from io import BytesIO
from pathlib import Path
from types import SimpleNamespace

import pytest
from docx import Document
from openpyxl import load_workbook
from pypdf import PdfReader

from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.scorecard import CardStage, CriterionAdjusted, Layer, Scorecard
from ledger.importing.documents.plan import REASON
from ledger.importing.documents.whole_file import WholeFile
from ledger.kernel.refusals import Invalid
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.side_by_side import side_by_side
from tests.acts.conftest import ADMIN, CITY, COUNCIL, HEAD, OFFICE, PAPER, STANDING
from tests.cli.conftest import thidua
from tests.desk.test_office_files import load, workbook
from tests.desk.test_preview import Previewing
from tests.pages.conftest import HTML
from tests.pages.reading import Read
from tests.regulations.test_small_seasons import C1
from tests.regulations.ward import SEASON, under

__all__ = ["thidua"]

FILES = Path(__file__).parents[1] / "importing/season_files/kept/S06-mot-nam-cua-khoi-thon"
RULES = """
id = "xa"
title = "Quy chế thi đua xã Hòa Khê"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
clauses = [{ id = "1", cited = "Điều 1", about = ["award", "meeting.yearend"] }]
awards = [{ clause = "1", code = "GK", name = "Giấy khen", by_place = true, places = 3 }]
tariffs = [{ clause = "1", on = "REPRIMAND", points = "-2" }]
"""
VILLAGES = {
    "DONG": ("Đông", "94"), "DOAI": ("Đoài", "92.5"), "HOA": ("Trung Hòa", "96.5"),
    "DO": ("Bến Đò", "82.5"), "GAO": ("Cầu Gạo", "89.5"), "SEN": ("Đồng Sen", "92"),
    "MOI": ("Trại Mới", "80.5"), "LOI": ("Vân Lôi", "88"),
}  # fmt: skip
"""Each village's name, and its total in the head's review."""
GAO = f"/seasons/{SEASON}/units/GAO"
CODES = re.compile(r".{0,60}(?:\w\._|TONG-DIEM).{0,40}")
HAT = "PNV:STANDING_BODY"
FIRST = date(2026, 1, 1)


def record(ward, number, **answers):
    path = [*FILES.glob(f"{number:02}-*"), *FILES.glob(f"da-sua/{number:02}-*")][-1]
    file = WholeFile(path.name, path.read_bytes(), answers)
    file.record(ward.stand.ledger, STANDING)
    return file


def block(stand, at_desk, rules):
    """Return the block of S06 with its criteria, reprimands and self-scores."""
    ward = under(stand, rules, None)
    ward.put(
        "cluster.establish", CITY, FIRST, code="K2", name="Khối thi đua số 2", kind="KHOI",
        council="HD", from_day=FIRST, document=PAPER,
    )  # fmt: skip
    for unit, (name, _) in VILLAGES.items():
        ward.put("unit.register", STANDING, FIRST, code=unit, name=f"Thôn {name}", from_day=FIRST)
        ward.put(
            "cluster.admit", STANDING, FIRST, cluster="K2", unit=unit, from_day=FIRST,
            document=PAPER, on_behalf_of="TP",
        )  # fmt: skip
    ward.put(
        "cluster.assign-leadership", COUNCIL, FIRST, cluster="K2", unit="DONG", role="HEAD",
        from_day=FIRST, season=SEASON,
    )  # fmt: skip
    ward.put(
        "role.grant",
        ADMIN,
        FIRST,
        person="p-khoi-truong",
        body="DONG",
        role="MEMBER",
        from_day=FIRST,
    )
    clerk, criteria = at_desk(STANDING.person), next(FILES.glob("02-*"))
    place = {"season": SEASON, "cluster": "K2", "group": "CHUNG"}
    sent = load(clerk, HAT, "criteria.issue", criteria.read_bytes(), criteria.name, **place)
    (seen := Previewing(clerk, sent)).press("Đưa vào phiếu")
    seen.press("Ghi vào sổ")
    for code, number, day, kind, units in (
        ("V1", 214, date(2026, 5, 12), "PHE_BINH", ["DO"]),
        ("V2", 377, date(2026, 7, 6), "NHAC_NHO", ["SEN", "MOI"]),
    ):
        paper = {"printed": f"Công văn số {number}/UBND-VHXH", "date": day}
        ward.put(
            "reprimand.forward", OFFICE, day, season=SEASON, batch=code, month=f"{day:%Y-%m}",
            documents=[{"code": code, "document": paper, "kind": kind, "units": units}],
        )  # fmt: skip
    for number in range(5, 13):
        try:
            record(ward, number)
        except Invalid:  # the Word forms ask which column has the self-score
            record(ward, number, **{"chon-5b457f": "D"})
    return ward


@pytest.mark.resting
def test_a_review_by_group_minutes_in_prose_and_a_ruling_need_no_answer(stand, office, at_desk):
    ward = block(stand, at_desk, RULES)
    for number in (13, 14):
        seen = dropped(at_desk, number)
        preview = seen.click(f"Biên bản, điểm rà soát: {number}-")
        assert not re.search("Không khớp|Không tìm thấy", preview), preview
        assert seen.press("Đưa vào phiếu").startswith("Kiểm tra trước khi ghi")
        assert seen.press("Ghi vào sổ", ticked(seen)).startswith("Đã ghi vào sổ")
    cards = {unit: stand.ledger.state(Scorecard, SEASON, unit) for unit in VILLAGES}
    for unit, (_, total) in VILLAGES.items():
        assert cards[unit].total_and_missing(Layer.AGREED)[0] == Decimal(total), unit
        assert cards[unit].stage is CardStage.AGREED
    moves = [
        stand.journal.at(r.position).facts
        for c in cards.values()
        for r in c.past
        if type(r.facts) is CriterionAdjusted
    ]
    assert {move.criterion for move in moves if not move.covers} <= {"V.1", "VI"}
    assert {move.reason for move in moves if move.covers} == {"Văn bản không nêu lý do"}
    assert cards["SEN"].past[-1].facts.unsettled == ("TRU-QD",)
    papers = reprimands(stand.ledger, SEASON).papers
    assert {p.unit: p.points_most for p in papers} == {"DO": 2, "SEN": 1, "MOI": 1}

    seen = dropped(at_desk, 17)
    seen.click("Ghi kết luận về kiến nghị")
    checked = seen.press("Kiểm tra")
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    seen.press("Ghi vào sổ", ticked(seen))
    assert total_of(ward, "SEN") == 93
    assert {p.unit: p.points_most for p in reprimands(stand.ledger, SEASON).papers}["SEN"] == 0


def dropped(at_desk, number):
    clerk, paper = at_desk(STANDING.person), next(FILES.glob(f"{number}-*"))
    files = {"files": (paper.name, paper.read_bytes())}
    return Previewing(clerk, clerk.send(f"/desk/{HAT}/inbox", files=files))


def ticked(seen):
    boxes = (box.attributes for box in seen.page.main.all("input", type="checkbox"))
    return {box["name"]: box["value"] for box in boxes}


def total_of(ward, unit="GAO"):
    return ward.stand.ledger.state(Scorecard, SEASON, unit).total_and_missing(Layer.COUNCIL)[0]


def by_group(ward, *figures, **answers):
    """Record a review of Cầu Gạo, which gave itself 23, 27.5, 14.5, 14, 9 and a bonus of 2."""
    columns = (*(f"Mục {n}" for n in ("I", "II", "III", "IV", "V")), "Điểm thưởng", "Khối chấm")
    book = workbook(
        ["BÁO CÁO kết quả rà soát"], ["Số: 05/BC-KTĐ2 ngày 20/11/2026"],
        ("TT", "Đơn vị", *columns), (1, "Thôn Cầu Gạo", *figures),
    )  # fmt: skip
    paper = {"source.printed": "Báo cáo số 05/BC-KTĐ2 ngày 20/11/2026", "cluster": "K2"}
    file = WholeFile("a.xlsx", book, {"kind": "cluster.adjust", **paper, **answers})
    file.record(ward.stand.ledger, STANDING)
    card = ward.stand.ledger.state(Scorecard, SEASON, "GAO")
    return {code: str(points) for code, points in card.moved.items() if points}


@pytest.mark.resting
def test_groups_that_do_not_add_up_are_doubted_and_a_mended_table_corrects_them(
    stand, office, at_desk
):
    ward = block(stand, at_desk, RULES)
    with pytest.raises(Invalid):
        by_group(ward, 22, 27.5, 14.5, 14, 9, 2, 88)
    assert by_group(ward, 22, 27.5, 14.5, 14, 9, 2, 89) == {"I._": "-1.00"}
    mended = {REASON: "Gõ nhầm cột"}
    assert by_group(ward, 23, 26.5, 14.5, 14, 9, 2, 89, **mended) == {"II._": "-1.00"}


@pytest.fixture
def small(stand, office):
    """A ward whose unit PX03 gave itself 30 + 20 in group A and 40 on B, and has no deductions."""
    leaf = {"type": "graded", "scored_by": "SELF"}
    ward = under(stand, RULES, [
        {"code": "A", "name": "Kinh tế", "max": 60},
        *({"code": f"A.{n}", "parent": "A", "name": f"Việc {n}", "max": 30, **leaf} for n in (1, 2)),
        {"code": "B", "name": "Văn hóa", "max": 40, **leaf},
    ])  # fmt: skip
    own = {"A.1": 30, "A.2": 20, "B": 40}
    lines = [{"unit": "PX03", "criterion": code, "points": n} for code, n in own.items()]
    ward.put("cluster.submit-scores", STANDING, date(2026, 11, 2), lines=lines, **C1)
    return ward


def reviewed(ward, day, *rows, **answers):
    """Record a review's table; return the points that differ from the self-score."""
    paper = {"source.printed": f"Báo cáo số {day}/BC ngày {day}/11/2026", "kind": "cluster.adjust"}
    WholeFile("a.xlsx", workbook(*rows), paper | answers).record(ward.stand.ledger, STANDING)
    card = ward.stand.ledger.state(Scorecard, SEASON, "PX03")
    return {c: n for c, n in card.figures(Layer.AGREED).items() if n != card.own.get(c, 0)}


GROUPS = "TT", "Đơn vị", "Mục A", "Văn hóa", "Khối chấm"
LINES = "Đơn vị", "Mã tiêu chí", "Điểm khối chấm", "Ghi chú"


@pytest.mark.parametrize(
    ("lines", "answers", "moved"),
    [
        ({"A.1": 29}, {}, {"A.1": 29, "A._": -1}),
        ({"A.1": 29}, {"chon-san-da-tinh-PX03-A.1": "0"}, {"A.1": 29, "A._": -2}),
        ({"A.1": 27}, {}, {"A.1": 27, "A._": -2}),
        ({"A.1": 29, "A.2": 20, "B": 40}, {}, {"A.1": 29}),
    ],
)
def test_a_later_table_of_lines_itemises_a_group_or_moves_it(small, lines, answers, moved):
    assert reviewed(small, 10, GROUPS, (1, "Phường PX03", 48, 40, 88)) == {"A._": -2}
    rows = (("Phường PX03", code, n, "Theo hồ sơ") for code, n in lines.items())
    answers = {"reason": "Theo hồ sơ", **answers} | ({} if "B" in lines else {"anyway": "co"})
    assert reviewed(small, 12, LINES, *rows, **answers) == moved


@pytest.mark.parametrize(("group", "total"), [(50, 88), (49, 87)])
def test_a_deduction_without_a_line_of_its_own_goes_on_the_total(small, group, total):
    paper = {"printed": "Công văn số 4/VP", "date": date(2026, 8, 3)}
    small.put(
        "reprimand.forward", OFFICE, date(2026, 8, 3), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": paper, "kind": "PHE_BINH", "units": ["PX03"]}],
    )  # fmt: skip
    moved = reviewed(
        small, 10, (*GROUPS[:-1], "Điểm trừ", "Khối chấm"), (1, "Phường PX03", group, 40, 2, total),
        ["Phường PX03 bị trừ 02 điểm theo Công văn số 4/VP."],
    )  # fmt: skip
    assert moved == {"TONG-DIEM._": -2} | ({"A._": -1} if group == 49 else {})
    assert [p.points_most for p in reprimands(small.stand.ledger, SEASON).papers] == [2]


def test_the_heads_sheet_takes_a_group_and_then_asks_about_its_criteria(small, at_desk):
    small.put("cluster.open-reviews", HEAD, date(2026, 11, 3), **C1)
    head, sheet = (
        at_desk(HEAD.person),
        f"/desk/{HEAD.body}:HEAD/seasons/{SEASON}/clusters/C1/review",
    )
    seen = Previewing(head, head.read(sheet))
    for line, points, answer in (("A. Kinh tế", "48", ""), ("A.1. Việc 1", "29", "Đã tính rồi")):
        seen.open(sheet, line)
        assert len(seen.named("itemises")) == bool(answer)
        typed = {seen.named(".points")[0]: points, seen.named(".reason")[0]: "Thiếu hồ sơ"}
        typed |= dict.fromkeys(seen.named("itemises"), answer)
        seen.record(typed | {"documents.0.printed": f"Biên bản kiểm tra số {points}/BB"})
        assert total_of(small, "PX03") == 88


def stated_in_all_layers(ward, at_desk):
    """Give Cầu Gạo figures for a group and the total in each layer, by the forms of the desk."""
    record(ward, 13)
    clerk = at_desk(STANDING.person)
    seen = Previewing(clerk, clerk.read(f"/desk/{HAT}/seasons/{SEASON}/clusters/K2/review"))
    for paper, kind, typed in (
        ("Báo cáo số 7/BC ngày 21/11/2026", "ra-soat", {"GAO/TONG-DIEM": "89"}),
        ("Biên bản số 8/BB ngày 25/11/2026", "tong-ket", {"GAO/I": "22", "GAO/TONG-DIEM": "87"}),
    ):
        seen.open(f"/desk/{HAT}/seasons/{SEASON}/clusters/K2/review")
        seen.press("Tiếp tục", {"source.printed": paper, **typed})
        assert not CODES.findall(seen.page.main.text)
        checked = seen.press("Đưa vào phiếu", {seen.named("bang")[0]: kind, "reason": "Theo hồ sơ"})
        assert not CODES.findall(checked)
        assert not CODES.findall(seen.press("Ghi vào sổ"))
        assert total_of(ward) == Decimal(typed["GAO/TONG-DIEM"])

    council = at_desk(COUNCIL.person)
    form = f"/desk/HD:COUNCIL/acts/scorecard.determine?season={SEASON}&unit=GAO"
    seen = Previewing(council, council.read(form))
    for points, answers, total in (
        ({"II.1": "8"}, {"II.1": "Đã tính rồi"}, 87),
        ({"III": "14", "TONG-DIEM": "89"}, {}, 89),
    ):
        assert not CODES.findall(seen.open(form))
        inputs = (one.attributes for one in seen.page.main.all("input"))
        rows = {i["value"]: i["name"][:-9] for i in inputs if i["name"].endswith(".criterion")}
        assert not any(code.endswith("._") for code in rows)
        typed = {f"{rows[code]}points": figure for code, figure in points.items()}
        typed |= {f"{rows[code]}itemises": says for code, says in answers.items()}
        paper = f"Thông báo số {total}/TB-HĐ ngày 10/12/2026"
        typed |= {"document.printed": paper, "reason": "Hội đồng xét lại"}
        assert not CODES.findall(seen.press("Kiểm tra", typed))
        receipt = seen.press("Ghi vào sổ", ticked(seen))
        assert receipt.startswith("Đã ghi vào sổ")
        assert not CODES.findall(receipt)
        assert total_of(ward) == total


def text_of(response):
    """Return what a person reads in a page, a document or a workbook."""
    kind, content = response.headers["content-type"], BytesIO(response.content)
    if "pdf" in kind:
        return " ".join(" ".join(p.extract_text().split()) for p in PdfReader(content).pages)
    if "spreadsheet" in kind:
        rows = (row for sheet in load_workbook(content) for row in sheet.values)
        return " ".join(str(cell) for row in rows for cell in row)
    if "wordprocessing" in kind:
        return "".join(Document(content).element.itertext())
    main = Read(response).main
    stored = "".join(block.text for block in main.all("pre"))  # an event's own bytes
    return main.text.replace(stored, "")


@pytest.mark.resting
def test_every_place_names_the_difference_in_words_and_adds_up(stand, office, at_desk, thidua):
    ward = block(stand, at_desk, RULES)
    since = stand.ledger.journal.head()[0]
    stated_in_all_layers(ward, at_desk)
    card, reader = stand.ledger.state(Scorecard, SEASON, "GAO"), at_desk(STANDING.person)
    season, papers = f"/seasons/{SEASON}", f"/seasons/{SEASON}/papers"
    naming = [
        f"{GAO}/scorecard", f"{GAO}/history", f"{GAO}/compare?with=LOI", f"{season}/events",
        f"{season}/results.xlsx", f"{season}/events.xlsx", f"{papers}/score-sheet/GAO",
        f"{papers}/review-notice/K2", f"{season}/losses?cluster=K2&group=CHUNG&criterion=II._",
        *(f"/events/{r.position}" for r in card.past if "determined" in r.topic),
    ]  # fmt: skip
    others = [
        "/", season, f"{season}/clusters/K2/standings", f"{season}/reports", f"{GAO}/eligibility",
        f"{season}/reports.xlsx", f"{season}/changes", f"{season}/matters", f"{season}/signals",
        f"{season}/reprimands", f"{papers}/self-score/GAO", f"{papers}/summary/K2",
        f"{papers}/result-statement/GAO", f"{papers}/year-report/K2", f"{GAO}/evidence",
        f"/desk/{HAT}/acts/{VERIFY}?season={SEASON}&cluster=K2", "/search?q=Cầu Gạo",
        *(f"/events/{r.position}" for r in card.past if r.position > since),
    ]  # fmt: skip
    texts = {}
    for path in {*naming, *others}:
        response = reader.client.get(path, headers=HTML)
        assert response.is_success, path
        texts[path] = text_of(response)
    head = at_desk("p-khoi-truong")
    for query in ("", "?criterion=II", "?criterion=TONG-DIEM"):
        naming.append(path := f"/desk/DONG:HEAD{season}/clusters/K2/review{query}")
        texts[path] = head.read(path).main.text
    for line in (
        "scorecard 2026 GAO", "explain 2026 GAO --all", "explain 2026 GAO II --all",
        "explain 2026 GAO TONG-DIEM --all", "--lang en explain 2026 GAO --all",
        "--lang en explain 2026 GAO TONG-DIEM", "history 2026 GAO",
        "--lang en history 2026 GAO", "standings 2026 K2", "reprimands 2026",
    ):  # fmt: skip
        status, texts[line], complaint = thidua(SimpleNamespace(stand=stand), *line.split())
        assert not status, complaint
        if line.startswith("--lang en explain"):
            assert "not itemised" in texts[line]
        naming += [line] if line.startswith(("explain", "scorecard")) else []
    assert {at: codes for at, text in texts.items() if (codes := CODES.findall(text))} == {}
    assert [at for at in naming if "chưa chia theo tiêu chí" not in texts[at].lower()] == []
    assert "giữ nguyên 27" in texts[f"{GAO}/scorecard"]

    shown = scorecard(stand.ledger, SEASON, "GAO")
    for layer, total in {"own": 90, "review": 89, "agreed": 87, "council": 89}.items():
        lines = (getattr(line, layer) for line in shown.lines if not line.heading)
        assert sum(lines) == getattr(shown.totals, layer) == total
    both = side_by_side(stand.ledger, (SEASON, "GAO"), (SEASON, "DONG"))
    assert sum(row.difference for row in both.rows) == 94 - 89
    scores, changes = (
        [row for row in feed(stand.ledger, name, limit=1000).rows if row["unit"] == "GAO"]
        for name in ("scores", "changes")
    )
    assert all(row["criterion_name"] for row in (*scores, *changes))
    assert sum(Decimal(row["points"]) for row in scores) == 89
    assert sum(Decimal(row["difference"]) for row in changes) == 89 - 90


def card_rows(at_desk):
    """Return the figures of each row in the table of Cầu Gạo's scorecard."""
    table = (
        at_desk(STANDING.person).read(f"{GAO}/scorecard").main.one("table", **{"class": "lines"})
    )
    return {
        row.all("th")[0].text: [cell.text for cell in row.all("td")[1:4]] for row in table.all("tr")
    }


@pytest.mark.resting
def test_the_card_shows_the_stated_figures_and_none_that_nobody_gave(stand, office, at_desk):
    ward = block(stand, at_desk, RULES)
    by_group(ward, 22, 27.5, 14.5, 14, 9, 2, 89)
    ward.put(
        "cluster.adjust", STANDING, date(2026, 11, 21), season=SEASON, cluster="K2", source=PAPER,
        on_behalf_of="DONG", reason="Theo hồ sơ",
        lines=[{"unit": "GAO", "criterion": "TONG-DIEM", "seen": "89", "points": "90.5"}],
    )  # fmt: skip
    rows = card_rows(at_desk)
    by_code = {name.split()[0]: cells[:2] for name, cells in rows.items()}
    assert (by_code["I."], by_code["II."]) == (["23,00", "22,00"], ["27,50", "27,50"])
    assert by_code["I.1."][0] != "—" == by_code["I.1."][1] == by_code["II.1."][1]
    assert rows["Phần chênh của tổng điểm, chưa chia theo tiêu chí"][1] == "+1,50"


@pytest.mark.resting
def test_the_summary_speaks_once_of_the_groups_differences(stand, office, at_desk):
    record(block(stand, at_desk, RULES), 13)
    summary = at_desk(STANDING.person).client.get(
        f"/seasons/{SEASON}/papers/summary/K2", headers=HTML
    )
    assert text_of(summary).count("đã tính trong") == 1


@pytest.mark.resting
def test_a_deduction_without_a_note_is_preset_for_the_waiting_letter(stand, office, at_desk):
    ward = block(stand, at_desk, RULES)
    card = stand.ledger.state(Scorecard, SEASON, "MOI")
    total = card.total_and_missing(Layer.SELF)[0] - 1
    own = card.figures(Layer.SELF)
    groups = [
        sum(n for c, n in own.items() if c.split(".")[0] == g)
        for g in ["I", "II", "III", "IV", "V", "VI"]
    ]
    columns = (*(f"Mục {n}" for n in ("I", "II", "III", "IV", "V")), "Điểm thưởng", "Điểm trừ")
    book = workbook(
        ["BÁO CÁO kết quả rà soát"], ("TT", "Đơn vị", *columns, "Khối chấm"),
        (1, "Thôn Trại Mới", *map(float, groups), 1, float(total)),
    )  # fmt: skip
    answers = {
        "kind": "cluster.adjust",
        "cluster": "K2",
        "source.printed": "Báo cáo số 5/BC ngày 20/11/2026",
    }
    with pytest.raises(Invalid):
        (file := WholeFile("a.xlsx", book, answers)).record(stand.ledger, STANDING)
    assert "sổ tính cho «Công văn số 377" in str(file.unanswered)
    WholeFile("a.xlsx", book, answers | {"anyway": "co"}).record(stand.ledger, STANDING)
    assert total_of(ward, "MOI") == total
    assert {p.unit: p.points_most for p in reprimands(stand.ledger, SEASON).papers}["MOI"] == 1
    past = stand.ledger.state(Scorecard, SEASON, "MOI").past
    reasons = {getattr(stand.journal.at(r.position).facts, "reason", None) for r in past}
    assert "Trừ điểm theo Công văn số 377/UBND-VHXH" in reasons


@pytest.mark.resting
def test_the_start_page_names_a_disputed_deduction_in_words(stand, office, at_desk):
    ward = block(stand, at_desk, RULES)
    record(ward, 13)
    ward.put(
        "dispute.raise", STANDING, date(2026, 11, 22), season=SEASON, cluster="K2", unit="SEN",
        code="YK-1", kind="SCORE", criterion="TRU-QD", claimed="0", reason="Đã nộp đúng hạn", source=PAPER,
        on_behalf_of="SEN",
    )  # fmt: skip
    work = f"/desk/{HAT}/seasons/{SEASON}/work"  # with one cluster, the start page has this list
    for person, path in ((STANDING.person, work), (OFFICE.person, "/")):
        text = at_desk(person).read(path).main.text
        assert "tiêu chí «Điểm trừ theo quy định»: trình bày" in text
        assert "TRU-QD" not in text
