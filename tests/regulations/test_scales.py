"""Other scales: totals and formulas by hand, then real cards through pages, workbooks and bundles."""

import json
import tomllib
from datetime import date
from decimal import Decimal
from io import BytesIO

import openpyxl
import pytest
from hypothesis import given
from hypothesis import strategies as st
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.aggregates.criteria import CriteriaDraft, CriteriaSet, Criterion
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.card import ReplayedCard
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.audit.evidence.zip import pack_zip, unpack_zip
from ledger.exports.workbooks.results import cluster_results
from ledger.exports.workbooks.rule_formulas import points_formula, total_formula
from ledger.exports.workbooks.self_score_form import TypedLine, self_score_form
from ledger.exports.workbooks.sheet import workbook
from ledger.importing.season_files.scoring_rules import a_rule
from ledger.kernel.refusals import Refused
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from ledger.rulebook.formulas import FormulaInput
from ledger.rulebook.leaf import Leaf
from ledger.rulebook.regulation import from_text, regulation
from ledger.rulebook.scale import Rescaling, Scale
from ledger.tables.files.opening import open_sheets
from ledger.tables.scores.reference_data import ReferenceData
from ledger.tables.scores.score_forms import find_self_scores
from tests.acts.conftest import ADMIN, HEAD, INSPECTOR, PAPER, STANDING, UNITS, member
from tests.audit.evidence.published import Log
from tests.importing.summary_check.summaries import passed
from tests.pages.conftest import application
from tests.regulations.ward import PROVINCE, SCHOOLS, SEASON, WARD, under
from tests.spreadsheet import Computed, worked_out

D = Decimal
A, B, C = UNITS[0], UNITS[3], UNITS[4]
OF_CLUSTER = {"season": SEASON, "cluster": "C1"}


def leaf(code, most, kind="graded", rule=None):
    parent = code.rpartition(".")[0] or None
    return Criterion(
        code=code, parent=parent, name=f"Tiêu chí {code}", max=most, type=kind, scored_by="SELF",
        rule=rule and a_rule(rule),
    )  # fmt: skip


def group(code, most=None, cap=None):
    parent = code.rpartition(".")[0] or None
    return Criterion(code=code, parent=parent, name=f"Nhóm {code}", max=most, cap=cap)


def issued(criteria, rules=None, **scale):
    rules = rules or from_text(PROVINCE)
    limits = {name: D(points) if points[0].isdigit() else points for name, points in scale.items()}
    rules = rules.model_copy(update={"scale": rules.scale.model_copy(update=limits)})
    return CriteriaSet(stream="criteria/2026/C1/G").issue(
        CriteriaDraft(criteria=criteria), regulation=rules
    )


def summing(criteria, **scale):
    state = CriteriaSet(stream="criteria/2026/C1/G", sets={1: issued(criteria, **scale)})
    return state.summing(A)


PROVINCIAL = Scale(total="100", highest="110")
CAN_THO = Scale(total="100", highest="103", bonus_highest="3", penalty_highest="3")


@pytest.mark.parametrize(
    ("scale", "base", "bonus", "penalty", "reach", "total", "cut"),
    [
        (PROVINCIAL, "99", "11", "0", None, "110.00", ()),
        (PROVINCIAL, "99", "11.01", "0", None, "110.00", ("TOTAL",)),
        (PROVINCIAL, "99", "12", "-3", None, "108.00", ()),
        (PROVINCIAL, "5", "0", "-5", None, "0.00", ()),
        (PROVINCIAL, "4.99", "0", "-5", None, "0.00", ("TOTAL",)),
        (PROVINCIAL, "85", "0.55", "0", "90", "94.99", ()),
        (PROVINCIAL, "85", "0.56", "0", "90", "95.00", ()),
        (Scale(total="100"), "99", "2", "0", None, "100.00", ("TOTAL",)),
        (CAN_THO, "93", "3", "-1", None, "95.00", ()),
        (CAN_THO, "91", "5", "0", None, "94.00", ("BONUS",)),
        (CAN_THO, "88", "0", "-3", None, "85.00", ()),
        (CAN_THO, "88", "0", "-5", None, "85.00", ("PENALTY",)),
    ],
)
def test_parts_are_cut_first_and_the_total_once(scale, base, bonus, penalty, reach, total, cut):
    tally = scale.tally(D(base), D(bonus), D(penalty), reach=reach and D(reach))
    assert (str(tally.total), tuple(limit.kind for limit in tally.limits)) == (total, cut)


def test_a_bonus_is_rescaled_only_where_it_is_inside_the_scale():
    scale = Scale(total="100")
    assert scale.tally(D(60), D(12), reach=D(80), bonus_inside=True).total == 90
    assert scale.tally(D(60), D(12), reach=D(80)).total == 87


LATE = "bands 5=-5 10=-10 15=-20"


@pytest.mark.parametrize(
    ("kind", "most", "rule", "result", "points"),
    [
        ("quantitative", "50", "target 200 surplus:10", "180", "45.00"),
        ("quantitative", "50", "target 200 surplus:10", "214", "53.50"),
        ("quantitative", "50", "target 200 surplus:10", "250", "55.00"),
        ("quantitative", "50", "target 200", "250", "50.00"),
        ("quantitative", "40", "target 2 lower surplus:10", "2.5", "32.00"),
        ("quantitative", "40", "target 2 lower surplus:10", "1.6", "44.00"),
        ("quantitative", "40", "target 2 lower", "0", "40.00"),
        *(
            ("penalty", "20", LATE, str(days), f"{off}.00")
            for days, off in ((4, 0), (5, -5), (9, -5), (10, -10), (14, -10), (15, -20))
        ),
    ],
)
def test_ledger_and_spreadsheet_compute_hung_yens_cases(kind, most, rule, result, points):
    one = Leaf(kind, D(most), "SELF", rule=a_rule(rule))
    assert str(one.resolve_points("X", None, FormulaInput(A, result))[0]) == points
    assert worked_out(points_formula(one.rule, one, result, A)[1:]) == float(points)


def test_all_bonuses_for_exceeding_plans_have_a_limit_of_their_own():
    measured = {"A": "60", "B": "60", "C": "50", "D": "50"}
    table = (
        *(leaf(c, most, "quantitative", "target 100 surplus:10") for c, most in measured.items()),
        leaf("E", "780"), leaf("T1", "5", "bonus"), leaf("T2", "5", "bonus"),
    )  # fmt: skip
    of = summing(table, total="1000", highest="1030", surplus_highest="20")
    figures = {c: of.leaves[c].resolve_points(c, None, FormulaInput(A, "115"))[0] for c in measured}
    assert "MIN(MAX(SUM(A1)-60" in total_formula(of, {"A": 0}, 0)  # the others have no points yet
    tally = of.tally(figures | {"E": D(780), "T1": D(5), "T2": D(5)})
    assert (tally.base, tally.bonus, tally.total) == (1000, 30, 1030)
    assert [limit.says for limit in tally.limits] == [
        "Điểm thưởng vượt chỉ tiêu cộng lại là 22,00, chỉ tính 20,00"
    ]
    of.leaves["A"].check("A", D("66.00"))
    with pytest.raises(Refused, match="từ 0,00 đến 66,00"):
        of.leaves["A"].check("A", D("66.01"))


TABLE = (
    group("I", "70"),
    leaf("I.1", "50", "quantitative", "target 200 surplus:10"),
    group("I.2", cap="20"), leaf("I.2.a", "15"), leaf("I.2.b", "15"),
    leaf("II", "20"), leaf("III", "10"),
    group("T", cap="12"), leaf("T.1", "10", "bonus"), leaf("T.2", "10", "bonus"),
    group("P", cap="25"), leaf("P.1", "20", "penalty", LATE), leaf("P.2", "10", "penalty"),
)  # fmt: skip


@pytest.mark.parametrize(
    ("table", "says"),
    [
        ((leaf("I", "100.01"),), "là 100,01, phải là 100,00"),
        ((leaf("I", "100"), leaf("P", "20", "penalty", "bands 5=5")), "từ −20,00 đến 0,00"),
        (
            (leaf("I", "100", "quantitative", "leader 5 lower"),),
            "chỉ dùng với cách tính theo tỷ lệ",
        ),
        ((group("I", cap="100"), leaf("I.1", "99.99")), "không quá 99,99"),
        (
            (group("I", cap="100"), leaf("I.1", "110"), leaf("I.2", "5", "bonus")),
            "chỉ gồm một loại",
        ),
        ((leaf("I", "100").model_copy(update={"cap": D(90)}),), "không phải nhóm"),
    ],
)
def test_a_table_that_does_not_fit_its_scale_is_refused(table, says):
    with pytest.raises(Refused, match=says):
        issued(table)


def test_a_scale_of_the_criteria_ends_where_the_ledgers_figures_do():
    most = (leaf("I", "5000"), leaf("II", "4999.99"))
    assert issued(most, total="CRITERIA").scale.total == D("9999.99")
    with pytest.raises(Refused, match=r"không quá 9\.999,99"):
        issued((*most, leaf("III", "0.01")), total="CRITERIA")


def test_under_a_shipped_regulation_a_set_names_no_scale_and_only_adds_up():
    assert issued((leaf("I", "1000"),), regulation()).scale is None
    capped = (group("I", cap="1000"), leaf("I.1", "600"), leaf("I.2", "600"))
    for table in (capped, (leaf("I", "1000", "quantitative", "target 5 surplus:10"),)):
        with pytest.raises(Refused, match="ban hành quy định riêng"):
            issued(table, regulation())


LIMITED = summing(TABLE, bonus_highest="14", penalty_highest="22", surplus_highest="4")


@given(
    st.fixed_dictionaries(
        {c: st.decimals(*one.span(), places=2) for c, one in LIMITED.leaves.items()}
    ),
    st.sampled_from([None, ("P.1", "P.2"), ("T.1", "T.2", "P.1", "P.2")]),
)
@pytest.mark.slow
def test_ledger_spreadsheet_and_verifier_give_one_total(figures, outside):
    of = LIMITED._replace(rescaling=outside and Rescaling(reach="90", outside=outside))
    total = of.total(figures)
    rows = {code: 2 * n for n, code in enumerate(figures)}
    book = openpyxl.Workbook()
    for code, row in rows.items():
        book.active.cell(row + 1, 1, float(figures[code]))
    book.active["B1"] = f"={total_formula(of, rows, 0)}"
    book.save(file := BytesIO())
    assert Computed(file.getvalue()).value("Sheet", "B1") == pytest.approx(float(total), abs=1e-6)
    card = ReplayedCard()
    card.scale = of.scale.model_dump(mode="json", exclude_none=True)
    card.rescaling = of.rescaling and of.rescaling.model_dump(mode="json")
    card.lines = {c.code: c.model_dump(mode="json", exclude_none=True) for c in TABLE if c.type}
    card.self_score = figures
    assert card.total("SELF") == total


# Real acts


def submit(ward, unit, given, computed=()):
    lines = [
        {"criterion": c, "measured" if c in computed else "points": p} for c, p in given.items()
    ]
    return ward.put("scorecard.submit", member(unit), lines=lines, **ward.of(unit)).events[0].facts


def proven(ward, log, unit):
    """Return a unit's bundle, and the findings of the verifier on it."""
    made = ward.put("evidence-bundle.make", INSPECTOR, reason="kiểm tra", **ward.of(unit))
    log.publish()
    data = bundle(ward.stand.ledger, made.events[0].position)
    return unpack_zip(data), check_bundle(data, VerifierInput(log.policy.encode()))


def totals_in_workbook(ward):
    """Return the totals as the workbook's formulas give them, and the scales."""
    book = Computed(cluster_results(ward.stand.ledger, SEASON, "C1").workbook())
    rows = [
        (sheet.title, row)
        for sheet in book.book
        for row in sheet.iter_rows()
        if row[0].value == "TỔNG CỘNG"
    ]
    return {
        (round(book.value(name, cell.coordinate), 2), row[2].value)
        for name, row in rows
        for cell in row[3:]
        if cell.value is not None
    }


FULL = {
    "I.1": "214", "I.2.a": "15", "I.2.b": "10", "II": "20", "III": "9", "T.1": "10", "T.2": "4",
    "P.1": "0", "P.2": "0",
}  # fmt: skip
COMPUTED = ("I.1", "P.1")


def test_a_provinces_card_of_100_points_from_its_form_to_its_bundle(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    ward = under(office.stand, PROVINCE, TABLE, bonus_inside=None, not_applicable="RESCALE")
    ledger, of_set = ward.stand.ledger, {**OF_CLUSTER, "group": "CHUNG"}

    # 99 and a bonus of 3.50 and 12 are 114.50. The form says 110, and is read back without doubt.
    typed = {c: TypedLine(entered=p) if c in COMPUTED else TypedLine(p) for c, p in FULL.items()}
    form = self_score_form(ledger, SEASON, A, typed)
    content = workbook([form], form.criteria.as_of)
    book = Computed(content)
    (last,) = (row for row in book.book["Tự chấm"].iter_rows() if row[0].value == "TỔNG CỘNG")
    assert (last[2].value, book.value("Tự chấm", last[4].coordinate)) == (100, 110)
    known = ReferenceData(
        {A: form.unit_name}, lambda _: TABLE, total_calculator=form.criteria.criteria_set.summing
    )
    read = find_self_scores(open_sheets("phieu.xlsx", content), known)
    assert (read.faults, read.remarks, len(read.rows)) == ([], [], len(FULL))

    sent = submit(ward, A, FULL, COMPUTED)
    assert (sent.total, sent.scale.highest_total) == (110, 110)
    ward.put(
        "criteria.mark-not-applicable",
        HEAD,
        unit=B,
        criterion="I.2.a",
        reason="không giao",
        **of_set,
    )
    less = {c: p for c, p in FULL.items() if c != "I.2.a"} | {"T.1": "0", "P.1": "10"}
    sent = submit(ward, B, less, COMPUTED)
    assert (sent.rescaling.reach, sent.total) == (95, D("91.18"))  # 89 × 100 / 95 + 7.50 − 10

    ward.put("scorecard.open-review", HEAD, **ward.of(A))
    for criterion, seen, points, total in (
        ("I.2.b", "10", "5", "110.00"), ("P.2", "0", "-4.51", "109.99"), ("T.2", "4", "2", "109.99"),
    ):  # fmt: skip
        adjusted = ward.put(
            "scorecard.adjust", HEAD, criterion=criterion, seen=seen, points=points,
            reason="theo minh chứng", documents=[PAPER], **ward.of(A),
        )  # fmt: skip
        assert adjusted.events[0].facts.total == D(total)
    assert [str(step.delta) for step in explanation(ledger, SEASON, A).way] == [
        "110.00", "0.00", "-0.01", "0.00",
    ]  # fmt: skip
    assert scorecard(ledger, SEASON, A).uncut.own == D("114.50")
    claim = {"code": "YK1", "kind": "SCORE", "unit": A, "criterion": "II", "reason": "chấm thiếu"}
    ward.refused(Refused, "dispute.raise", member(A), claimed="110.01", **claim, **OF_CLUSTER)

    client = TestClient(application(ledger))
    client.cookies.set("thidua-session", sessions.begin(ledger, member(C).person))
    submit(ward, C, FULL, COMPUTED)
    page = client.get(f"/seasons/{SEASON}/units/{C}/scorecard").text
    for says in (
        "Nhóm I.2 cộng lại là 25,00, chỉ tính 20,00", "Nhóm T cộng lại là 14,00, chỉ tính 12,00",
        "cộng lại là 114,50, tính là 110,00", "Phần trên 50,00 là điểm thưởng",
    ):  # fmt: skip
        assert says in page
    assert "1.000" not in page
    assert totals_in_workbook(ward) == {(110, 100), (109.99, 100), (91.18, 100)}

    rules = f"rules/{from_text(PROVINCE).id}.toml"
    for unit, total in ((B, "91.18"), (A, "110.00")):
        parts, found = proven(ward, log, unit)
        assert found.code == 0, found.text()
        assert json.loads(parts["result.json"])["score"]["layers"]["SELF"]["total"] == total
    assert parts[rules] == PROVINCE.encode()
    assert "· quy định: «" in found.text()
    other = pack_zip(parts | {rules: PROVINCE.replace('"110.00"', '"120.00"').encode()})
    assert (
        "không phải văn bản ban hành"
        in check_bundle(other, VerifierInput(log.policy.encode())).text()
    )


def test_each_kind_of_school_has_its_own_total_and_a_card_keeps_its_scale(office, tmp_path):
    log = Log(office.stand, tmp_path / "log")
    ward = under(office.stand, SCHOOLS, None)

    def issue(name, most, units, **more):
        table = (leaf("I", "100"), leaf("II", str(most - 100)))
        ward.put(
            "criteria.issue", HEAD, group=name, criteria=table, units=units, **more, **OF_CLUSTER
        )

    issue("TH", 120, [A, C])
    issue("THCS", 150, [B])
    for unit in (A, B):
        submit(ward, unit, {"I": "100", "II": "8"})
    issue("TH", 130, [A, C], reason="thêm điểm")
    submit(ward, C, {"I": "100", "II": "8"})
    rows = standings(ward.stand.ledger, SEASON, "C1").rows
    assert {r.unit: r.out_of for r in rows if r.figure} == {A: 120, B: 150, C: 130}
    assert totals_in_workbook(ward) == {(108, 120), (108, 150), (108, 130)}
    checked = passed(cluster_results(ward.stand.ledger, SEASON, "C1"))
    assert [*checked.places.values()] == [1, 2, 3]
    merits = {}
    for unit in (A, B, C):
        parts, found = proven(ward, log, unit)
        assert found.code == 0, found.text()
        verdicts = json.loads(parts["result.json"])["eligibility"]["verdicts"]
        merits[unit] = verdicts["CO-TINH"]["merit"]
    assert merits == {A: "CO-TINH", B: "GK-XA", C: "BK-TINH"}


def test_after_a_change_of_regulation_the_next_issue_has_the_new_scale(office):
    table = (leaf("I", "100"), leaf("T", "20", "bonus"))
    ward = under(office.stand, PROVINCE, table)
    figures, old = {"I": "100", "T": "8"}, tomllib.loads(PROVINCE)["id"]
    text = PROVINCE.partition("[[cases]]")[0].replace(f'"{old}"', '"sua-doi"')
    text = text.replace('highest = "110.00"', 'highest = "105.00"')
    ward.put("regulation.issue", ADMIN, text=text, document=PAPER)
    ward.put(
        "season.adopt-regulation", STANDING, season=SEASON, regulation="sua-doi",
        from_day=date(2026, 12, 1),
    )  # fmt: skip
    assert submit(ward, A, figures).total == 108
    ward.put(
        "criteria.issue", HEAD, group="CHUNG", criteria=table, reason="quy định mới", **OF_CLUSTER
    )
    assert submit(ward, B, figures).total == 105
    assert scorecard(ward.stand.ledger, SEASON, A).figure == 108


def test_a_table_with_its_bonus_elsewhere_than_the_regulation_says_is_warned_of(office):
    ward = under(office.stand, WARD, None)

    def notices(base: str, *, inside: bool) -> tuple[str, ...]:
        rows = [
            {"code": "I", "name": "Việc", "max": base, "type": "graded", "scored_by": "SELF"},
            {"code": "II", "name": "Thưởng", "max": "20", "type": "bonus", "scored_by": "SELF"},
        ]
        return ward.put(
            "criteria.issue", HEAD, season=SEASON, cluster="C1", group="CHUNG", criteria=rows,
            bonus_inside=inside, document=PAPER, reason="sửa",
        ).notices  # fmt: skip

    assert notices("980", inside=True) == ()
    (says,) = notices("1000", inside=False)
    assert "điểm thưởng ngoài thang điểm, còn quy định để trong thang điểm (Điều" in says
