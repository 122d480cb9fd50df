"""Small seasons from the criteria to the decisions, with only the steps that a regulation has."""

from datetime import date
from decimal import Decimal
from pathlib import Path

import pytest

from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.workbooks.results import cluster_results
from ledger.importing.season_files.recording import season_load
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.grades import cluster_grades
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.working_year.calendar import findings_of_cluster
from ledger.questions.working_year.turns import turns
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    CRITERIA,
    DISTRICT,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    actor,
    lines,
    member,
)
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.regulations.ward import PROVINCE, SCHOOLS, SEASON, WARD, Ward, under

B, C = UNITS[3:5]
C1 = {"season": SEASON, "cluster": "C1"}
CAN_THO = Path(__file__).with_name("real").joinpath("can-tho-2579-2025.toml").read_text("utf-8")


def table(*leaves: tuple[str, str, str]) -> list[dict[str, str]]:
    return [
        {"code": code, "name": f"Tiêu chí {code}", "max": most, "type": "graded", "scored_by": by}
        for code, most, by in leaves
    ]


HUNDRED = table(("1", "60", "SELF"), ("2", "40", "SELF"))


def points(*figures: str) -> list[dict[str, str]]:
    return [{"criterion": str(n), "points": p} for n, p in enumerate(figures, start=1)]


def send(ward: Ward, unit: str, *figures: str) -> None:
    ward.put("scorecard.submit", member(unit), lines=points(*figures), **ward.of(unit))


def card(ward: Ward, unit: str) -> Scorecard:
    stream = f"scorecard/{SEASON}/{unit}"
    return Scorecard.folded(stream, ward.stand.journal.history(stream))


def waiting(ward: Ward, by) -> dict[str | None, tuple[str, ...]]:
    return {turn.act: turn.units for turn in turns(ward.stand.ledger, SEASON, by)}


def granted(ward: Ward, by):
    ward.put(
        "role.grant", ADMIN, FIRST, person=by.person, body=by.body, role=by.role, from_day=FIRST
    )
    return by


def through_the_meetings(ward: Ward, nominated: dict[str, str]) -> None:
    """Review the cards, agree and verify them, and nominate at the year-end conference."""
    ward.put("cluster.open-reviews", HEAD, **C1)
    ward.put("cluster.complete-reviews", HEAD, **C1)
    cards = [{"unit": unit} for unit in nominated]
    assert ward.refused(Refused, "cluster.agree-scores", HEAD, cards=cards, **C1).field == "meeting"
    for code, kind in (("TB", "PREPARATORY"), ("TK", "YEAREND")):
        ward.put(
            "meeting.hold", HEAD, meeting=code, kind=kind, chair=HEAD_UNIT, present=UNITS, **C1
        )
    ward.put("cluster.agree-scores", HEAD, meeting="TB", cards=cards, **C1)
    ward.put("cluster.verify-scores", STANDING, **C1)
    for unit, level in nominated.items():
        ward.put("award.nominate", HEAD, level=level, meeting="TK", **ward.of(unit))


def decide(ward: Ward, by, unit: str, level: str):
    ward.put("award.propose", COUNCIL, level=level, document=PAPER, **ward.of(unit))
    given = {"outcome": "GRANTED", "level": level, "document": PAPER, **ward.of(unit)}
    return ward.put("award.decide", by, **given).events[0].facts


def paper(ward: Ward, kind=PaperKind.SUMMARY, about="C1") -> str:
    drawing = DocumentBuilder(ward.stand.ledger, SEASON, lambda _: OfficeSettings())
    return repr(drawing.paper(PaperRequest(kind, about)))


def test_a_ward_gives_its_awards_on_the_ratings_of_its_own_party_committee(stand):
    ward = under(stand, WARD, CRITERIA)
    committee = granted(ward, actor("q-20", "QU", "PARTY_COMMITTEE"))
    for unit in (A, B):
        ward.put("scorecard.submit", member(unit), lines=lines(), **ward.of(unit))
    ratings = [
        {"organisation": f"DB-{A}", "level": "EXCELLENT"},
        {"organisation": f"DB-{B}", "level": "COMPLETED"},
    ]
    rated = ward.put(
        "party-rating.record-all", committee, season=SEASON, ratings=ratings, status="OFFICIAL",
        rated_by="Đảng ủy phường Mẫu", rated_by_body="QU", as_of="2026-11-30", document=PAPER,
    )  # fmt: skip
    assert not any("Quận" in event.facts.words() for event in rated.events)
    through_the_meetings(ward, {A: "CO-TP", B: "BK-TP"})
    assert not decide(ward, CITY, A, "CO-TP").contradicts
    assert decide(ward, CITY, B, "BK-TP").contradicts  # its rating allows only the ward's award
    ward.refused(Refused, "grade.decide", COUNCIL, grade="TOT", document=PAPER, **ward.of(A))


def test_schools_with_two_totals_are_rewarded_by_per_cent_in_a_school_year(stand):
    ward = under(stand, SCHOOLS, None)
    for group, unit, most in (("TH", A, "120"), ("THCS", B, "150")):
        ward.put(
            "criteria.issue", HEAD, group=group, units=[unit], criteria=table(("1", most, "SELF")),
            document=PAPER, **C1,
        )  # fmt: skip
        send(ward, unit, "108")
    stand.ledger.today = lambda: date(2027, 5, 28)
    through_the_meetings(ward, {A: "BK-TINH", B: "BK-TINH"})
    assert not decide(ward, CITY, A, "BK-TINH").contradicts
    assert decide(ward, CITY, B, "BK-TINH").verdict.award == "GK-XA"
    assert not decide(ward, DISTRICT, B, "GK-XA").contradicts
    assert all(
        name in paper(ward) for name in ("Khen thưởng", from_text(SCHOOLS).award_name("GK-XA"))
    )


def test_a_province_grades_straight_after_the_review(stand, at_desk):  # noqa: F811
    ward, ledger = under(stand, PROVINCE, HUNDRED), stand.ledger
    send(ward, A, "58", "37")
    send(ward, B, "58", "36.99")
    ward.put("cluster.open-reviews", HEAD, **C1)
    early = ward.refused(Refused, "scorecard.verify", STANDING, **ward.of(A))
    assert early.says.startswith("chỉ thẩm định được phiếu đã hoàn thành rà soát")
    ward.put("cluster.complete-reviews", HEAD, **C1)
    absent = ward.refused(Refused, "cluster.agree-scores", HEAD, cards=[{"unit": A}], **C1)
    assert "không có bước thống nhất điểm" in absent.says
    assert waiting(ward, STANDING)["cluster.verify-scores"] == (A, B)
    ward.put("scorecard.verify", STANDING, **ward.of(A))
    lower = [{"criterion": "1", "points": "57", "seen": "58"}]
    ward.put(
        "scorecard.determine", COUNCIL, lines=lower, document=PAPER, reason="Sai", **ward.of(B)
    )
    assert card(ward, B).stage is CardStage.VERIFIED
    assert waiting(ward, COUNCIL)["grade.decide-all"] == (A, B)

    both = [{"unit": unit, "grade": "XUAT-SAC"} for unit in (A, B)]
    strange = [{"unit": A, "grade": "GIOI"}]
    refusal = ward.refused(Refused, "grade.decide-all", COUNCIL, lines=strange, **C1)
    assert {fault.path for fault in refusal.errors} >= {("lines", 0, "grade")}
    fits, against = ward.put("grade.decide-all", COUNCIL, lines=both, document=PAPER, **C1).events
    assert (fits.facts.contradicts, fits.clause) == (False, "3.3")
    assert against.facts.words() == (
        "Xếp loại Xuất sắc theo QĐ 12/QĐ-UBND (xét theo quy định: 93,99 điểm, loại Tốt; TRÁI với "
        "kết quả xét theo quy định)"
    )
    assert "grade.decide-all" not in waiting(ward, COUNCIL)
    assert "Xuất sắc (đã quyết định; theo quy định là Tốt)" in paper(ward)
    assert "Thống nhất" not in paper(ward)
    results = cluster_results(ledger, SEASON, "C1")
    assert results.workbook()
    assert [column.name for column in results.sheets[0].columns][3:7] == [
        "Tự chấm", "Cụm, khối chấm", "Hội đồng", "Tổng điểm",
    ]  # fmt: skip
    assert "Tốt)" in repr(results.sheets[0].rows)

    ledger.today = lambda: date(2026, 12, 28)
    again = {"grade": "TOT", "document": PAPER, **ward.of(B)}
    assert ward.refused(Refused, "grade.decide", COUNCIL, **again).field == "reason"
    (mended,) = ward.put("grade.decide", COUNCIL, reason="Đính chính", **again).events
    found = findings_of_cluster(ledger, SEASON, "C1").findings
    (finding,) = [one for one in found if one.finding == "GRADE_AGAINST_RULES"]
    assert (finding.unit, finding.cured_by) == (B, (mended.position,))
    then = cluster_grades(ledger, SEASON, "C1", valid_on=date(2026, 12, 27))
    assert (then[B].decided.grade, then[B].differs) == ("XUAT-SAC", True)

    head = at_desk(HEAD.person)
    page = head.read(f"/seasons/{SEASON}/units/{B}/scorecard").main.text
    assert "Tốt (đã quyết định)" in page
    assert "Thống nhất" not in page
    assert "Xếp loại Tốt theo" in head.read(f"/seasons/{SEASON}/units/{B}/history").main.text
    assert "trừ bị" not in head.read(f"/desk/{HEAD_UNIT}:HEAD?season={SEASON}").response.text


def test_without_head_or_conference_the_standing_body_does_their_work(stand, at_desk):  # noqa: F811
    criteria = table(("1", "80", "SELF"), ("2", "10", "TTT"), ("3", "10", C))
    ward, ledger = under(stand, CAN_THO, criteria), stand.ledger
    scorer = granted(ward, actor("q-21", "TTT", "SCORER"))
    leading = {"unit": A, "role": "HEAD", "from_day": date(2026, 12, 1), **C1}
    ward.refused(Refused, "cluster.assign-leadership", COUNCIL, **leading)
    for unit in (A, B):
        send(ward, unit, "79", "10", "10")
    assert "cluster.verify-scores" not in waiting(ward, STANDING)  # lines still lack their points
    ward.put("cluster.open-reviews", STANDING, **C1)
    for by, criterion in ((scorer, "2"), (member(C), "3")):
        assert waiting(ward, by)["cluster.score"] == (A, B)
        desk = f"/desk/{by.body}:{by.role}/acts/cluster.score?season={SEASON}&cluster=C1"
        assert at_desk(by.person).read(desk).main.one("input", name="lines.1.points")
        given = [{"unit": unit, "criterion": criterion, "points": "9"} for unit in (A, B)]
        ward.refused(NotAllowed, "cluster.score", member(A), lines=given, **C1)
        ward.put("cluster.score", by, lines=given, **C1)
    change = {"criterion": "1", "points": "70", "seen": "79", "reason": "Thiếu minh chứng"}
    ward.put("scorecard.adjust", STANDING, documents=[PAPER], **change, **ward.of(B))
    clerk = at_desk(STANDING.person)
    review = clerk.read(f"/desk/PNV:STANDING_BODY/seasons/{SEASON}/clusters/C1/review?criterion=1")
    assert "phó" not in review.main.text
    assert "trưởng" not in review.main.text
    ward.put("cluster.complete-reviews", STANDING, **C1)
    ward.put("cluster.notify-results", STANDING, units=[B], addressees=[{"kind": "UNIT", "code": B}], **C1)  # fmt: skip

    ward.put(
        "dispute.raise", member(B), code="YK", kind="SCORE", unit=B, criterion="1", claimed="79",
        reason="Đã có minh chứng", **C1,
    )  # fmt: skip
    (row,) = disputes(ledger, SEASON).disputes
    assert (row.turn.role, row.turn.code) == ("STANDING_BODY", "PNV")
    assert "Báo cáo Hội đồng" in clerk.read(f"/seasons/{SEASON}/disputes/YK/hearing").main.text
    matter = {"season": SEASON, "dispute": "YK"}
    ward.put("dispute.escalate", STANDING, reason="Chưa thống nhất", **matter)
    file = clerk.read(f"/seasons/{SEASON}/disputes/YK/hearing-file").main
    assert file.one("table", class_="grid").one("thead").all("th")[-1].text == "Điểm sau cùng"
    effects = [{"unit": B, "criterion": "1", "points": "72", "seen": "70"}]
    ward.put("dispute.decide", COUNCIL, effects=effects, document=PAPER, reasons="Đúng", **matter)
    ward.put("dispute.notify", STANDING, addressees=[B], **matter)
    ward.put("cluster.verify-scores", STANDING, **C1)
    page = clerk.read(f"/seasons/{SEASON}/units/{B}/scorecard").main.text
    assert "Thường trực chấm" in page
    assert "Cụm, khối chấm" not in page
    assert "TT: Thường trực chấm" in paper(ward)

    for unit in (A, B):
        ward.put("conduct.confirm-conditions", STANDING, document=PAPER, **ward.of(unit))
    grades = [{"unit": A, "grade": "XS"}, {"unit": B, "grade": "TOT"}]
    decided = ward.put("grade.decide-all", DISTRICT, lines=grades, document=PAPER, **C1).events
    assert [event.facts.by_rules.points for event in decided] == [Decimal(97), Decimal(90)]
    assert not any(event.facts.contradicts for event in decided)
    (nominated,) = ward.put("award.nominate", STANDING, level="BK", **ward.of(A)).events
    assert "cuộc họp" not in nominated.facts.words()
    assert not decide(ward, DISTRICT, A, "BK").contradicts
    lowered = ward.put("grade.decide", DISTRICT, grade="TOT", document=PAPER, reason="Xét lại", **ward.of(A))  # fmt: skip
    assert lowered.events[1].facts.cause == "GRADE_MOVED"  # the award needs the highest grade
    assert [one.review_flagged for one in award_register(ledger, SEASON).awards] == [True]


@pytest.mark.parametrize("agreed", [True, False])
@pytest.mark.parametrize("review", [True, False])
@pytest.mark.parametrize("own", [True, False])
def test_a_card_goes_through_the_steps_that_exist_and_no_others(stand, own, review, agreed):
    steps = f"self = {own}\nreview = {review}\nagreed = {agreed}".lower()
    text = PROVINCE.partition("[[cases]]")[0].replace("agreed = false", steps)
    ward, reviewer = under(stand, text, HUNDRED), HEAD if review else STANDING
    first = {True: ("scorecard.submit", member(A)), False: ("scorecard.enter", reviewer)}
    ward.refused(Refused, *first[not own], lines=points("50", "30"), **ward.of(A))
    begun = ward.put(*first[own], lines=points("50", "30"), **ward.of(A)).events[0]
    assert ("tự chấm" in begun.facts.words()) is own
    if review:
        if own:
            ward.put("scorecard.open-review", HEAD, **ward.of(A))
        ward.refused(Refused, "scorecard.verify", COUNCIL, **ward.of(A))
        ward.put("scorecard.complete-review", HEAD, **ward.of(A))
    if agreed:
        ward.refused(Refused, "scorecard.verify", COUNCIL, **ward.of(A))
        ward.put("cluster.agree-scores", reviewer, cards=[{"unit": A}], **C1)
    (verified,) = ward.put("scorecard.verify", COUNCIL, **ward.of(A)).events
    assert verified.facts.total == 80
    shown = paper(ward, PaperKind.SCORE_SHEET, A)
    assert ("Tự chấm" in shown, "Cụm chấm" in shown, "Thống nhất" in shown) == (own, review, agreed)


def test_a_ward_founds_its_own_blocks_before_it_has_issued_anything(office, at_desk):  # noqa: F811
    block = {"name": "Khối", "kind": "KHOI", "from_day": FIRST, "document": PAPER}
    refusal = office.refused(
        Refused, "cluster.establish", STANDING, code="K", council="HD", **block
    )
    assert refusal.field == "on_behalf_of"  # a district's clusters are the City's
    office.put("council.establish", CITY, code="HDP", name="Hội đồng", level="COMMUNE", from_day=FIRST)  # fmt: skip
    office.put("body.register", STANDING, code="VHXH", name="Phòng", kind="STANDING_BODY", from_day=FIRST)  # fmt: skip
    chair = granted(office, actor("q-22", "HDP", "COUNCIL"))
    office.put("council.name-standing-body", chair, council="HDP", body="VHXH", from_day=FIRST)
    office.put("unit.register", STANDING, code="TH1", name="Trường Mẫu", from_day=FIRST)
    clerk = granted(office, actor("q-23", "VHXH", "STANDING_BODY"))
    form = at_desk(clerk.person).read("/desk/VHXH:STANDING_BODY/acts/cluster.establish").main
    assert "required" not in form.one("select", name="on_behalf_of").attributes
    founded = office.put("cluster.establish", clerk, code="K", council="HDP", **block)
    admitted = office.put(
        "cluster.admit", DISTRICT, cluster="K", unit="TH1", from_day=FIRST, document=PAPER
    )
    assert [receipt.events[0].on_behalf_of for receipt in (founded, admitted)] == [None, None]


def test_a_regulation_that_asks_for_the_committee_is_told_of_any_other_rater(stand):
    asking = WARD.replace("\n[paper]", "party_committee_rates = true\n\n[paper]", 1)
    ward = under(stand, asking, None)

    def evaluator(unit: str, body: str) -> str | None:
        given = {"organisation": f"DB-{unit}", "rated_by": body, "rated_by_body": body}
        return ward.put(
            "party-rating.record", STANDING, season=SEASON, level="GOOD", status="OFFICIAL",
            as_of="2026-11-30", document=PAPER, on_behalf_of="QU", **given,
        ).events[0].facts.evaluator  # fmt: skip

    assert (evaluator(A, "QU"), evaluator(B, "VP")) == (None, "OTHER")


def test_season_files_found_an_office_s_own_block_without_a_head(office, tmp_path):
    office.put("regulation.issue", ADMIN, text=CAN_THO, document=PAPER)
    for name, text in {
        "season.toml": 'id = "2026"\nkind = "CALENDAR"\nstarts_on = 2026-01-01\nends_on = 2026-12-31\n'
        'council = "HD"\nregulation = "can-tho-2579-2025"\n',
        "clusters.csv": "cluster,kind,name,decision\nK,KHOI,Khối các sở,Quyết định số 1/QĐ-UBND\n",
        "units.csv": "unit,name,cluster,from,to\nS1,Sở Mẫu,K,2026-01-01,\n",
        "criteria.csv": "cluster,code,parent,name,max,type,scored_by\nK,1,,Dân vận,100,graded,S1\n",
        "leaders.csv": "cluster,unit,role,from,to\n",
        "self_scores.csv": "unit,code,points\n",
    }.items():
        (tmp_path / name).write_text(text, "utf-8")
    loaded = season_load(office.stand.ledger, tmp_path, by=STANDING, on=date(2026, 2, 1))
    own = [e for e in loaded.events if e.stream.startswith(("cluster/", "criteria/"))]
    assert [event.on_behalf_of for event in own] == [None, None, None]
