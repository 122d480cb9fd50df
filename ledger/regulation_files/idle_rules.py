"""Find the rules in a regulation's file that have no effect, given what else it says or lacks.

An example is a term of office for cluster heads in a regulation that has no heads. They are
not faults, since the signed document may well contain them. The summary lists each of them.

Awards form a ladder, down which «grounds» (shortcomings and conditions) lower a unit; a title
that is held `beside` an award is off that ladder. `scoring.self`, `.review` and `.agreed` say
which stages of scoring exist. A «lead» is a deadline in days before the year-end conference, and
a «tariff» is a fixed deduction of points.
"""

from collections.abc import Iterator

from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import agrees_at_conference, has_meeting
from ledger.rulebook.tariffs import REPORT_DUTIES

_Lines = Iterator[tuple[str, str | None]]


def idle_rules(rules: Regulation) -> _Lines:
    """Yield in Vietnamese each rule without an effect, and why, with the id of its clause."""
    for part in (_of_awards, _of_ties, _of_grounds, _of_steps, _of_tariffs):
        yield from part(rules)


def _of_awards(rules: Regulation) -> _Lines:
    for award in rules.awards:
        counts_higher = award.at_most and award.at_most.with_higher
        for idle, says in (
            (award.beside and award.lowered_only, "danh hiệu xét riêng không có do hạ mức"),
            (
                award.beside and counts_higher,
                "danh hiệu xét riêng không tính chung với mức cao hơn",
            ),
            (
                award.cluster_ballot_percent and not has_meeting(rules, "YEAREND"),
                "có tỷ lệ phiếu của cụm, khối, nhưng không có hội nghị tổng kết để bỏ phiếu",
            ),
            (
                award.publication_law and "PUBLISHED" not in award.before,
                "có căn cứ công khai, nhưng không có bước công khai",
            ),
        ):
            if idle:
                yield f"{award.name}: {says}", award.clause
    if rules.party_committee_rates and not any(award.party_least for award in rules.awards):
        yield "Cấp ủy có thẩm quyền xếp loại: không mức khen thưởng nào đòi xếp loại đảng", None


def _of_ties(rules: Regulation) -> _Lines:
    if rules.women_percent and "WOMEN" not in rules.ties:
        yield "Tỷ lệ nữ: khi bằng điểm không có bước ưu tiên tập thể nhiều nữ", None
    if "COUNCIL" in rules.ties[:-1]:
        yield "Các cách phân định ghi sau bước Hội đồng quyết định: không dùng đến", None


def _of_grounds(rules: Regulation) -> _Lines:
    lowers = any(not (kind.excludes or kind.ceiling) for kind in rules.shortcomings)
    if rules.downgrade and not lowers:
        yield "Số mức bị hạ: không có hạn chế, khuyết điểm nào làm hạ mức", rules.downgrade.clause
    for row in rules.conditions:
        for idle, says in (
            (row.excludes and row.steps, "đã không xét thì không còn gì để hạ mức"),
            (row.fact and not rules.scoring.self, "không có bước đơn vị tự chấm điểm"),
            (row.fact and (row.count or row.years), "sổ xét riêng năm này, không đếm lần hay năm"),
        ):
            if idle:
                yield f"{row.name}: {says}", row.clause


def _of_steps(rules: Regulation) -> _Lines:
    scoring, no_head = rules.scoring, "không có cụm trưởng, khối trưởng"
    if rules.leadership and not scoring.review:
        yield f"Nhiệm kỳ: {no_head}", rules.leadership.clause
    idle_reasons = {
        "SELF_SCORE": not scoring.self and "không có bước đơn vị tự chấm điểm",
        "NOTICE": not scoring.review and no_head,
        "PREPARATORY": not scoring.agreed and "không có bước thống nhất điểm",
    }
    if agrees_at_conference(rules):
        idle_reasons["PREPARATORY"] = "điểm được thống nhất tại hội nghị tổng kết"
    elif scoring.at_conference:
        yield "Thống nhất điểm tại hội nghị tổng kết: không có bước thống nhất điểm", None
    for row in rules.deadlines + rules.leads:
        if reason := idle_reasons.get(row.code):
            yield f"{row.name}: {reason}", row.clause


def _of_tariffs(rules: Regulation) -> _Lines:
    has_report_deadline = any(deadline.code in REPORT_DUTIES for deadline in rules.deadlines)
    for row in rules.tariffs:
        if row.on == "LATE_REPORT" and not has_report_deadline:
            yield "Mức trừ do báo cáo chậm: quy định không đặt hạn cho báo cáo nào", row.clause
        if row.on != "DISCIPLINE" and row.who != "LEADERS":
            yield "Người bị kỷ luật là ai: chỉ dùng cho mức trừ do kỷ luật", row.clause
