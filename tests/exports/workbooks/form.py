"""A self-scoring form with a criterion of every kind, and what a unit fills in."""

from datetime import UTC, date, datetime
from decimal import Decimal

from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued, Criterion
from ledger.exports.workbooks.self_score_form import SelfScoreForm, TypedLine
from ledger.questions.answer import CutTold
from ledger.questions.scoring.unit_criteria import UnitCriteria

TREE = (
    ("I", None, "Phát triển kinh tế, thu ngân sách", "700", None, None),
    ("I.1", "I", "Thu ngân sách trên địa bàn", "300", "quantitative",
     {"kind": "quantitative", "formula": "LINEAR_CAPPED", "target": "120"}),
    ("I.2", "I", "Giải ngân đầu tư công", "100", "quantitative",
     {"kind": "quantitative", "formula": "AGAINST_LEADER", "target": "100"}),
    ("I.3", "I", "Hồ sơ đúng hạn (%)", "100", "graded",
     {"kind": "graded", "bands": [{"at_least": "80", "points": "62.5"}, {"at_least": "50", "points": "30"}]}),
    ("I.4", "I", "Quản lý đất đai, trật tự xây dựng", "200", "graded", None),
    ("II", None, "Xây dựng Đảng, chính quyền", "250", None, None),
    ("II.1", "II", "Xếp loại tổ chức cơ sở đảng", "150", "lookup",
     {"kind": "lookup", "table": [{"key": "HTXS", "points": "150"}, {"key": "HTT", "points": "112.5"}]}),
    ("II.2", "II", "Ban hành kế hoạch đúng hạn", "50", "pass_fail", {"kind": "pass_fail"}),
    ("II.3", "II", "Báo cáo chậm", "50", "per_occurrence",
     {"kind": "per_occurrence", "start": "50", "each": "-2.5", "at_least": "10"}),
    ("V", None, "Mô hình mới", "50", "bonus", None),
    ("P", None, "Văn bản phê bình", "20", "penalty", None),
)  # fmt: skip
FILLED = {
    "I.1": TypedLine(entered="97,25", note="Số liệu đến 30/11; chờ quyết toán"),
    "I.2": TypedLine(entered="101,5"),
    "I.3": TypedLine(entered="80"),
    "I.4": TypedLine(points="185,5", evidence=("Báo cáo số 12/BC-UBND", "=1+1/QĐ-UBND")),
    "II.1": TypedLine(entered="HTT", evidence=("Thông báo số 5-TB/ĐU",)),
    "II.2": TypedLine(entered="PASS"),
    "II.3": TypedLine(entered="3"),
    "V": TypedLine(points="0"),
    "P": TypedLine(points="-5"),
}
POINTS = {
    "I.1": "243.13", "I.3": "62.50", "I.4": "185.50", "II.1": "112.50", "II.2": "50.00",
    "II.3": "42.50", "V": "0.00", "P": "-5.00",
}  # fmt: skip
"""What each criterion gives; I.2 depends on the other units."""
CRITERIA = tuple(
    Criterion.model_validate(
        {"code": code, "parent": parent, "name": name, "max": most, "type": kind, "rule": rule}
        | ({"scored_by": "SELF"} if kind else {})
    )
    for code, parent, name, most, kind, rule in TREE
)


def form(entries=None) -> SelfScoreForm:
    issued = CriteriaSetIssued(
        version=2, criteria=CRITERIA, bonus_inside=True, base_total=Decimal(950),
        bonus_total=Decimal(50),
    )  # fmt: skip
    state = CriteriaSet(stream="criteria/2024/C1/CHUNG", sets={2: issued})
    at = CutTold(position=185, recorded_at=datetime(2024, 3, 15, 2, tzinfo=UTC))
    return SelfScoreForm(
        criteria=UnitCriteria("2024", "PA", "C1", state, at),
        unit_name="UBND phường Mẫu A",
        cluster_name="Cụm thi đua số 1",
        due=date(2024, 12, 6),
        entries=entries or {},
    )
