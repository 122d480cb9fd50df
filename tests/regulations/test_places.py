"""Places, grades and conditions in a ledger: questions, pages, feeds, the past and suppositions."""

import re
from datetime import date

import pytest

from api.sign_in.tokens import Issuer
from ledger.exports.workbooks.results import cluster_results
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import ADMIN, COUNCIL, HEAD, PAPER, STANDING, UNITS, member
from tests.cli.english import in_english, vietnamese_in
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.regulations.test_small_seasons import paper
from tests.regulations.ward import PROVINCE, SCHOOLS, SEASON, under

A, B, C, D, E = UNITS[:5]
BY_PLACE = """
id = "theo-hang"
title = "Quy chế theo thứ hạng"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "1000.00" }
awards = [
  { clause = "2", code = "CO", name = "Cờ", by_place = true, places = 2 },
  { clause = "2", code = "GK", name = "Giấy khen", by_place = true, places = 1 },
]
discipline_forms = [{ clause = "3", code = "WARNING", name = "cảnh cáo", who = "CHIEFS", excludes = true }]
conditions = [{ clause = "3", code = "KHONG-DANG-KY", name = "không đăng ký thi đua", excludes = true }]
clauses = [
  { id = "1", cited = "Điều 1", about = ["criteria", "score"] },
  { id = "2", cited = "Điều 2", about = ["award"] },
  { id = "3", cited = "Điều 3", text = "Không xét đơn vị không đăng ký." },
]
"""


def text_of(client, path: str) -> str:
    answer = client.get(path)
    assert answer.status_code == 200, path
    return " ".join(re.sub(r"<[^>]+>", "", answer.text.partition("<main")[2]).split())


def winners(ward, **cut):
    places = standings(ward.stand.ledger, SEASON, "C1", **cut).places
    return {award.level: award.inside for award in places}


def warn(ward, unit, **post):
    return ward.put(
        "conduct.record-discipline", STANDING, code="KL1", form="WARNING", leader=True,
        person="p-1", document=PAPER, on_behalf_of="UBQ", **post, **ward.of(unit),
    )  # fmt: skip


def test_awards_go_by_place_in_every_answer(office, at_desk):  # noqa: F811
    ward = under(office.stand, BY_PLACE)
    ledger, client = ward.stand.ledger, at_desk(STANDING.person).client
    for n, unit in enumerate((A, B, C, D, E)):
        ward.submitted(unit, I_1=str(380 - 10 * n))
    assert eligibility(ledger, SEASON, A).verdicts[0].headline == "PENDING"
    page = text_of(client, f"/seasons/{SEASON}/units/{A}/eligibility")
    assert "trước khi hạ" not in page
    assert "Chưa xác nhận: không đăng ký thi đua; nếu có thì không xét khen thưởng" in page
    form = f"/desk/PNV:STANDING_BODY/acts/conduct.confirm-conditions?season={SEASON}&unit={A}"
    assert "«Không xét đơn vị không đăng ký.»" in text_of(client, form)
    confirm = "conduct.confirm-conditions"
    wrong = ward.refused(Refused, confirm, STANDING, applies=["KHAC"], **ward.of(A))
    assert [fault.path for fault in wrong.errors] == [("applies", 0), ("reason",)]
    ward.put(confirm, STANDING, alike=[B, C, D, E], **ward.of(A))
    before = ledger.journal.head()[0]
    assert eligibility(ledger, SEASON, A).verdicts[0].headline == "ELIGIBLE"
    assert "được xét Giấy khen" in text_of(client, f"/seasons/{SEASON}/units/{C}/scorecard")

    warned = warn(ward, A, post="CHIEF")
    warn(ward, B, post="OTHER")
    warn(ward, E)
    assert winners(ward) == {"CO": (B, C), "GK": (D,)}
    assert winners(ward, valid_on=date(2026, 12, 26)) == winners(ward)
    assert winners(ward, as_of=before) == {"CO": (A, B), "GK": (C,)}
    assert eligibility(ledger, SEASON, C, as_of=before).place.awards == ("GK",)
    assert "chưa ghi người đó" in eligibility(ledger, SEASON, E).verdicts[0].findings[0].says
    for path in ("clusters/C1/standings", f"units/{D}/eligibility", f"units/{D}/scorecard"):
        page = text_of(client, f"/seasons/{SEASON}/{path}")
        assert re.search(r"Đứng thứ 4, được xét Giấy khen \(có 1 suất\); .*bị loại nên", page), path
        assert not re.search(r"R-\d\d|B\.III|tổ chức đảng|theo-hang", page), path
    rows = text_of(client, f"/seasons/{SEASON}").partition("Ghi chú")[2].split("tạm tính")
    assert ["được xét theo thứ hạng" in row for row in rows[:5]] == [False, True, True, True, False]
    said = {unit: [v.says for v in eligibility(ledger, SEASON, unit).verdicts] for unit in (C, D)}
    inside, outside = "Đủ điều kiện xét theo thứ hạng", "Ngoài số được xét theo thứ hạng"
    assert said == {C: [inside, inside], D: [outside, inside]}
    assert "Có 2 suất, xét theo thứ hạng; đơn vị đứng thứ 4" in page
    supposed = what_if(ledger, Scenario(season=SEASON, without=(warned.position,)))
    assert [award.inside for award in supposed.clusters[0].places_after] == [(A, B), (C,)]
    assert {one.unit for one in supposed.units if one.changed} == {A, C, D}
    higher = f"/seasons/{SEASON}/units/{E}/what-if?criterion=I.1&points=400"
    row = re.search(rf"theo giả định.*{E} [\d,]+ → [\d,]+ \d → 1 (.*)", text_of(client, higher))
    assert re.match(r"[^→]*(→ Cờ[^→]*)?không → Cờ", row[1]), row[1]

    for unit, level in ((B, "GK"), (C, "CO"), (D, "CO")):
        ward.put("award.propose", COUNCIL, level=level, document=PAPER, **ward.of(unit))
    register = award_register(ledger, SEASON)
    assert [(row.level, row.quota) for row in register.structure] == [("CO", 2), ("GK", 1)]
    assert {a.unit: [(c.code, c.clause) for c in a.contradictions] for a in register.awards} == {
        B: [], C: [], D: [("OUTSIDE_PLACES", "2")],
    }  # fmt: skip

    found = client.get(f"/v1/seasons/{SEASON}/clusters/C1/findings").json()["findings"]
    assert [one["unit"] for one in found if one["finding"] == "OUTSIDE_PLACES"] == [D]

    ward.put(confirm, COUNCIL, applies=["KHONG-DANG-KY"], reason="không có đăng ký", **ward.of(B))
    for cut, headline in ((None, "EXCLUDED"), (before, "ELIGIBLE")):
        rows = [r for r in feed(ledger, "eligibility", as_of=cut).rows if r["unit"] == B]
        assert {r["requested"]: r["headline"] for r in rows} == {"CO": headline, "GK": headline}


def test_a_unit_that_lost_a_tie_is_told_so_with_the_councils_order(office, at_desk):  # noqa: F811
    ward = under(office.stand, BY_PLACE)
    for unit, points in ((A, "380"), (B, "370"), (C, "370"), (D, "370")):
        ward.submitted(unit, I_1=points)
    ward.put(
        "guidance.decide-tie", COUNCIL, season=SEASON, cluster="C1", level="CO", units=[D, C, B],
        document=PAPER, reason="bằng điểm",
    )  # fmt: skip
    answer, told = eligibility(ward.stand.ledger, SEASON, B), "thứ tự do Hội đồng quyết định: "
    assert answer.verdicts[0].findings[-1].says.endswith(f"xếp sau theo {told}{D}, {C}, {B}")
    assert f"Hội đồng đã quyết định thứ tự: {D}, {C}, {B}" in answer.place.says
    for leaf in ("eligibility", "scorecard"):
        page = text_of(at_desk(STANDING.person).client, f"/seasons/{SEASON}/units/{B}/{leaf}")
        assert (told in page, "nên ở ngoài" in page) == (True, False)


def test_a_lost_tie_is_told_where_only_the_guidance_sets_the_number(office, at_desk):  # noqa: F811
    ward = under(
        office.stand, re.sub(r", by_place = true, places = \d|conditions = .*", "", BY_PLACE)
    )
    for unit in (A, B):
        ward.submitted(unit, I_1="380")
    ward.put(
        "guidance.issue", STANDING, season=SEASON, document=PAPER, on_behalf_of="UBQ",
        quotas=[{"cluster": "C1", "level": "CO", "number": 1}],
    )  # fmt: skip
    client, leaves = at_desk(STANDING.person).client, ("eligibility", "scorecard", "history")

    def pages(unit, cut=""):
        return [text_of(client, f"/seasons/{SEASON}/units/{unit}/{leaf}{cut}") for leaf in leaves]

    undecided, verdicts = pages(A), eligibility(ward.stand.ledger, SEASON, A)
    ward.put(
        "guidance.decide-tie", COUNCIL, season=SEASON, cluster="C1", level="CO", units=[B, A],
        document=PAPER, reason="bằng điểm",
    )  # fmt: skip
    for page in pages(A):
        assert "được Cờ vì ngang điểm nhưng xếp sau ở suất cuối" in page
        assert "xếp sau theo thứ tự do Hội đồng quyết định: " in page
    assert "Nếu đề nghị Cờ Đủ điều kiện (tạm tính). Nhưng ngoài số suất." in pages(A)[0]
    for page in (*undecided, *pages(B), *pages(A, f"?as_of={verdicts.as_of.position}")):
        assert "goài số suất" not in page
        assert "xếp sau" not in page
    assert eligibility(ward.stand.ledger, SEASON, A).verdicts == verdicts.verdicts


def test_a_regulation_without_awards_shows_grades_and_compares_with_a_shipped_one(
    office,
    at_desk,  # noqa: F811
):
    criteria = [
        {"code": "I", "name": "Tất cả", "max": "100", "type": "graded", "scored_by": "SELF"}
    ]
    ward = under(office.stand, PROVINCE, criteria)
    ledger, client = ward.stand.ledger, at_desk(STANDING.person).client
    for unit, points in ((A, "98"), (B, "84.99")):
        lines = [{"criterion": "I", "points": points}]
        ward.put("scorecard.submit", member(unit), lines=lines, **ward.of(unit))
    warn(ward, A)
    for path in ("clusters/C1/standings", f"units/{A}/eligibility", f"units/{A}/scorecard"):
        page = text_of(client, f"/seasons/{SEASON}/{path}")
        assert "Khá (tạm tính)" in page, path
        assert not re.search("[Nn]ếu đề nghị|tổ chức đảng|Sổ khen thưởng", page), path
    for path in ("awards", "papers"):
        assert "trình" not in text_of(client, f"/seasons/{SEASON}/{path}"), path
    board = client.get(f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/work").text
    assert (">Phiên họp</a>" in board, ">Khen thưởng</a>" in board) == (True, False)
    assert ("Thẩm định điểm" in board, "Đề nghị khen thưởng" in board) == (True, False)
    ward.put("grade.decide", COUNCIL, grade="TOT", document=PAPER, **ward.of(A))
    first = standings(ledger, SEASON, "C1").rows[0]
    assert first.grade.says == "Tốt (đã quyết định; theo quy định là Khá)"
    for ask, of in (standings, "C1"), (eligibility, A), (explanation, A):
        english = in_english(ledger, ask(ledger, SEASON, of))
        assert re.search(r"rade: Tốt, decided in event \d+, the rules give Khá", english), english
        assert ("award" in english, vietnamese_in(english, ledger)) == (False, []), english
    assert {r["unit"]: r["grade"] for r in feed(ledger, "standings").rows} == {A: "TOT", B: None}
    assert feed(ledger, "eligibility").rows == ()

    supposed = what_if(ledger, Scenario(season=SEASON, regulation="ha-dong-2024"))
    merit = {one.unit: one.after.verdicts[-1] for one in supposed.units}
    assert (merit[A].merit, merit[B].headline) == ("CITY_MERIT", "NOT_ELIGIBLE")
    assert "84,99 % thang điểm 100,00" in merit[B].findings[0].says

    page = f"/seasons/{SEASON}/what-if"
    assert f'href="{page}"' in client.get(f"/seasons/{SEASON}").text
    assert "Theo " not in text_of(client, page)
    other = f"{page}?regulation=ha-dong-2024"
    compared = f"/regulations/ha-dong-2024/compare?with={from_text(PROVINCE).id}"
    assert f'href="{other}"' in client.get(compared).text
    assert re.search("Xếp loại.*Tốt → không", text_of(client, other))
    assert "Không có gì thay đổi" in text_of(client, f"{page}?regulation={from_text(PROVINCE).id}")
    assert "Chưa đơn vị nào" in text_of(client, "/seasons/2024/what-if?regulation=sau-2025-07")
    for unknown in (f"{page}?regulation=x", "/seasons/1999/what-if"):
        assert client.get(unknown).status_code == 404

    client.cookies.clear()  # the calculator is for programs, which bring a token
    identity = client.app.state.identity
    identity.issuers = (Issuer(identity.demo.name, "thidua-ledger", identity.demo),)
    token = identity.demo.issue(STANDING.person)
    bearer, asked = {"Authorization": f"Bearer {token}"}, {"points": "65.00"}
    calculator, clause = (
        f"/v1/{path}?regulation={from_text(PROVINCE).id}" for path in ("assessments", "clauses/4.1")
    )
    assert client.post(calculator, json=asked, headers=bearer).json()["grade"] == "KHA"
    assert client.get(clause, headers=bearer).json()["cited"] == "Điều 4 khoản 1"
    for stranger in (client.post(calculator, json=asked), client.get(clause)):
        assert stranger.status_code == 404
        assert stranger.json()["detail"].endswith("hiện có: ha-dong-2024, sau-2025-07")
    assert client.post("/v1/assessments", json=asked).status_code == 422


def test_a_shipped_season_is_supposed_under_an_issued_regulation(office):
    office.submitted(A, I_1="382.50")
    office.submitted(B, I_1="382.49")
    office.put("regulation.issue", ADMIN, text=PROVINCE, document=PAPER)
    scenario = Scenario(season="2024", regulation=from_text(PROVINCE).id)
    units = {one.unit: one for one in what_if(office.stand.ledger, scenario).units}
    assert [units[unit].after.grade.grade for unit in (A, B)] == ["XUAT-SAC", "TOT"]
    assert (units[B].states.before.grade, units[B].states.after.grade) == (None, "TOT")


@pytest.mark.parametrize(("points", "ranks"), [("135", [1, 1]), ("134.99", [1, 2])])
def test_schools_with_different_scales_are_ranked_in_per_cent(office, points, ranks):
    ward = under(office.stand, SCHOOLS, None)
    for unit, most, own in ((A, "120", "108"), (B, "150", points)):
        criteria = [
            {"code": "I", "name": "Tất cả", "max": most, "type": "graded", "scored_by": "SELF"}
        ]
        ward.put(
            "criteria.issue", HEAD, season=SEASON, cluster="C1", group=f"G{most}", units=[unit],
            criteria=criteria, document=PAPER,
        )  # fmt: skip
        lines = [{"criterion": "I", "points": own}]
        ward.put("scorecard.submit", member(unit), lines=lines, **ward.of(unit))
    answer = standings(ward.stand.ledger, SEASON, "C1")
    assert [row.rank for row in answer.rows[:2]] == ranks
    assert "phần trăm" in answer.compared
    for shown in (paper(ward), repr(cluster_results(ward.stand.ledger, SEASON, "C1").sheets[0])):
        assert "90,00 % của 120,00 điểm" in shown
        assert "năm học 2026-2027" in shown.lower()
    fed = {row["unit"]: row["rank"] for row in feed(ward.stand.ledger, "standings").rows}
    assert [fed[A], fed[B]] == ranks
