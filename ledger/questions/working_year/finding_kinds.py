"""The catalogue of findings (breaches of the regulation), by kind, the most harmful first.

Each code has a short title and a basis: a recorded FACT, or the ABSENCE of a record.
"""

from collections.abc import Mapping
from typing import Final, Literal, NamedTuple

from ledger.english.phrases import phrase

Basis = Literal["FACT", "ABSENCE"]
"""What a finding or a signal rests on: something that is recorded, or that something is not."""
FACT: Final = "FACT"
ABSENCE: Final = "ABSENCE"


class FindingKind(NamedTuple):
    """A kind of findings; `findings` has by code the basis and a short title, the worst first."""

    code: str
    name: str
    findings: Mapping[str, tuple[Basis, str]]

    @property
    def serious(self) -> bool:
        """Whether it bears on an award, a grade or a score."""
        return self.code in {"AWARDS", "SCORES"}


KINDS = (
    FindingKind("AWARDS", phrase("Khen thưởng chưa đúng"), {
        "MOVED_AFTER_AWARD": (FACT, phrase("Đã tặng, cần xem xét lại")),
        "AGAINST_RULES": (FACT, phrase("Chưa đủ điều kiện khi xét")),
        "COMPLAINT_DECIDED_BELOW": (FACT, phrase("Cấp dưới giải quyết khiếu nại")),
        "OUT_OF_ORDER": (FACT, phrase("Việc cũ ghi đè việc mới hơn")),
        "RATING_CONFLICT": (FACT, phrase("Xếp loại tổ chức đảng không khớp")),
        "RECALLED_GROUND": (FACT, phrase("Còn tính theo văn bản đã thu hồi, thay thế")),
        "OTHER_YEAR": (FACT, phrase("Căn cứ thuộc năm khác")),
        "OPEN_FROM_EARLIER_YEAR": (FACT, phrase("Việc của năm trước chưa kết thúc")),
        "BALLOT_UNMET": (FACT, phrase("Không đủ phiếu của Hội đồng")),
        "BALLOT_OTHER_SIZE": (FACT, phrase("Số thành viên khi bỏ phiếu không khớp")),
        "BALLOT_NO_QUORUM": (FACT, phrase("Bỏ phiếu khi thiếu người dự")),
        "STANDARDS_UNMET": (FACT, phrase("Không đạt tiêu chuẩn")),
        "GRADE_AGAINST_RULES": (FACT, phrase("Xếp loại trái quy định")),
        "OUTSIDE_PLACES": (FACT, phrase("Không đúng thứ hạng")),
        "OVER_QUOTA": (FACT, phrase("Vượt số lượng")),
        "NEEDS_TITLE": (FACT, phrase("Thiếu danh hiệu cần có")),
        "NOT_IN_REGULATION": (FACT, phrase("Mức khen không còn trong quy định")),
        "CLUSTER_BALLOT_UNMET": (FACT, phrase("Không đủ phiếu của cụm, khối")),
        "UNEQUAL_TIE": (FACT, phrase("Xếp thứ tự khi không ngang điểm")),
        "NO_BALLOT": (ABSENCE, phrase("Chưa bỏ phiếu")),
        "NO_STANDARDS": (ABSENCE, phrase("Chưa xét tiêu chuẩn")),
        "NOT_PROPOSED": (ABSENCE, phrase("Tặng khi chưa trình khen")),
        "NOT_NOMINATED": (ABSENCE, phrase("Chưa được suy tôn đúng mức")),
        "NOT_PUBLISHED": (ABSENCE, phrase("Chưa công khai")),
        "NO_FILE": (ABSENCE, phrase("Chưa có hồ sơ")),
        "FILE_RETURNED": (FACT, phrase("Hồ sơ bị trả lại")),
        "FILE_INCOMPLETE": (FACT, phrase("Hồ sơ chưa đủ")),
        "FILE_LATE": (FACT, phrase("Hồ sơ gửi muộn")),
    }),
    FindingKind("SCORES", phrase("Chấm điểm chưa đúng"), {
        "IMPOSSIBLE_STREAM": (FACT, phrase("Hồ sơ không còn khớp sau khi bỏ việc ghi nhầm")),
        "REPRIMAND_TWICE": (FACT, phrase("Một văn bản trừ điểm hai lần")),
        "REPRIMAND_RESIZED": (FACT, phrase("Mức trừ bị đổi khi sửa việc khác")),
        "FLAWED_DECISION": (FACT, phrase("Hội đồng quyết định sai trình tự")),
        "MOVED_AFTER_NOTICE": (FACT, phrase("Đổi điểm sau thông báo")),
        "WITHDRAWAL_UNANSWERED": (FACT, phrase("Văn bản đã rút, chưa xét lại điểm")),
        "UNAPPLIED_REPRIMAND": (FACT, phrase("Văn bản phê bình chưa tính vào điểm")),
        "OFF_TARIFF": (FACT, phrase("Trừ điểm khác mức quy định")),
        "NOT_ESCALATED": (ABSENCE, phrase("Ý kiến khác nhau chưa báo cáo Hội đồng")),
        "NOT_AGREED": (ABSENCE, phrase("Tổng kết khi chưa thống nhất điểm")),
        "WITHOUT_DEPUTY": (ABSENCE, phrase("Đổi điểm không có cấp phó cùng rà soát")),
        "NO_SELF_SCORE": (FACT, phrase("Không gửi điểm tự chấm")),
        "DECISION_NOT_TOLD": (ABSENCE, phrase("Quyết định chưa được thông báo")),
    }),
    FindingKind("PAPERS", phrase("Văn bản cần đối chiếu"), {
        "PAPER_CHANGED": (FACT, phrase("Nội dung đã đổi sau khi ký")),
        "PAPER_BROKEN": (FACT, phrase("Chữ ký không còn khớp với tệp")),
        "PAPER_EXPIRED": (FACT, phrase("Ký bằng chứng thư hết hiệu lực")),
        "PAPER_MISTYPED": (FACT, phrase("Số, ngày ghi khác với tệp")),
    }),
    FindingKind("OWN", phrase("Tự quyết việc của mình"), {
        "OWN_UNIT": (FACT, phrase("Tự quyết việc của đơn vị mình")),
    }),
    FindingKind("MEETINGS", phrase("Hội nghị chưa đúng, chưa đủ"), {
        "COUNCIL_OTHER_SIZE": (FACT, phrase("Sai số thành viên Hội đồng")),
        "COUNCIL_NO_QUORUM": (FACT, phrase("Hội đồng họp thiếu người")),
        "NO_QUORUM": (FACT, phrase("Họp không đủ số đơn vị")),
        "NO_SESSION": (FACT, phrase("Quyết định không qua cuộc họp")),
        "NO_PREPARATORY": (FACT, phrase("Thống nhất điểm ngay tại hội nghị tổng kết")),
        "FEW_SESSIONS": (ABSENCE, phrase("Họp chưa đủ số lần")),
        "AGAINST_CONCURRENCE": (FACT, phrase("Họp khác ý kiến của Hội đồng")),
        "WRONG_COMPOSITION": (FACT, phrase("Dự họp không đúng thành phần")),
        "NOT_TREATED": (ABSENCE, phrase("Hội nghị thiếu nội dung")),
        "NO_OBSERVER": (ABSENCE, phrase("Không ghi đại diện dự họp")),
        "ABSENT": (FACT, phrase("Vắng họp")),
    }),
    FindingKind("CLUSTERS", phrase("Tổ chức cụm, khối"), {
        "REGULATION_OUT_OF_DATE": (FACT, phrase("Quy định không còn áp dụng")),
        "WITHOUT_CLUSTER": (ABSENCE, phrase("Đơn vị không thuộc cụm, khối nào")),
        "ENDED_MEMBER": (FACT, phrase("Thành viên đã kết thúc hoạt động")),
        "LONG_TERM": (FACT, phrase("Phân công dài hơn nhiệm kỳ")),
        "DAY_OUTSIDE_SEASON": (FACT, phrase("Hạn tự chấm ngoài năm thi đua")),
        "SAME_LEADER": (FACT, phrase("Hai nhiệm kỳ liền nhau")),
    }),
    FindingKind("DEADLINES", phrase("Việc quá hạn"), {}),
)  # fmt: skip
"""The last kind has the findings about duties, whose codes are made of a state and a duty."""

TITLES = {code: title for kind in KINDS for code, (_, title) in kind.findings.items()}
_KIND = {code: kind for kind in KINDS for code in kind.findings}


def kind_by_code(code: str) -> FindingKind:
    """Return the kind of the findings that have a code."""
    return _KIND.get(code, KINDS[-1])


def basis_of(code: str) -> Basis:
    """Return whether a code's findings are based on a recorded fact or on a missing record.

    For duties, it is ABSENCE if the duty is missing or its entry was voided.
    """
    if code in _KIND:
        return _KIND[code].findings[code][0]
    return ABSENCE if code.startswith(("MISSING_", "VOIDED_")) else FACT
