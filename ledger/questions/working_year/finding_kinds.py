"""The kinds of findings, the most harmful first, and what each code rests on and is called."""

from collections.abc import Mapping
from typing import Final, Literal, NamedTuple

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
    FindingKind("AWARDS", "Khen thưởng chưa đúng", {
        "MOVED_AFTER_AWARD": (FACT, "Đã tặng, cần xem xét lại"),
        "AGAINST_RULES": (FACT, "Chưa đủ điều kiện khi xét"),
        "COMPLAINT_DECIDED_BELOW": (FACT, "Cấp dưới giải quyết khiếu nại"),
        "OUT_OF_ORDER": (FACT, "Việc cũ ghi đè việc mới hơn"),
        "RATING_CONFLICT": (FACT, "Xếp loại tổ chức đảng không khớp"),
        "RECALLED_GROUND": (FACT, "Còn tính theo văn bản đã thu hồi, thay thế"),
        "OTHER_YEAR": (FACT, "Căn cứ thuộc năm khác"),
        "OPEN_FROM_EARLIER_YEAR": (FACT, "Việc của năm trước chưa kết thúc"),
        "BALLOT_UNMET": (FACT, "Không đủ phiếu của Hội đồng"),
        "BALLOT_OTHER_SIZE": (FACT, "Số thành viên khi bỏ phiếu không khớp"),
        "BALLOT_NO_QUORUM": (FACT, "Bỏ phiếu khi thiếu người dự"),
        "STANDARDS_UNMET": (FACT, "Không đạt tiêu chuẩn"),
        "GRADE_AGAINST_RULES": (FACT, "Xếp loại trái quy định"),
        "OUTSIDE_PLACES": (FACT, "Không đúng thứ hạng"),
        "OVER_QUOTA": (FACT, "Vượt số lượng"),
        "NEEDS_TITLE": (FACT, "Thiếu danh hiệu cần có"),
        "NOT_IN_REGULATION": (FACT, "Mức khen không còn trong quy định"),
        "CLUSTER_BALLOT_UNMET": (FACT, "Không đủ phiếu của cụm, khối"),
        "UNEQUAL_TIE": (FACT, "Xếp thứ tự khi không ngang điểm"),
        "NO_BALLOT": (ABSENCE, "Chưa bỏ phiếu"),
        "NO_STANDARDS": (ABSENCE, "Chưa xét tiêu chuẩn"),
        "NOT_PROPOSED": (ABSENCE, "Tặng khi chưa trình khen"),
        "NOT_NOMINATED": (ABSENCE, "Chưa được suy tôn đúng mức"),
        "NOT_PUBLISHED": (ABSENCE, "Chưa công khai"),
        "NO_FILE": (ABSENCE, "Chưa có hồ sơ"),
        "FILE_RETURNED": (FACT, "Hồ sơ bị trả lại"),
        "FILE_INCOMPLETE": (FACT, "Hồ sơ chưa đủ"),
        "FILE_LATE": (FACT, "Hồ sơ gửi muộn"),
    }),
    FindingKind("SCORES", "Chấm điểm chưa đúng", {
        "IMPOSSIBLE_STREAM": (FACT, "Hồ sơ không còn khớp sau khi bỏ việc ghi nhầm"),
        "REPRIMAND_TWICE": (FACT, "Một văn bản trừ điểm hai lần"),
        "REPRIMAND_RESIZED": (FACT, "Mức trừ bị đổi khi sửa việc khác"),
        "FLAWED_DECISION": (FACT, "Hội đồng quyết định sai trình tự"),
        "MOVED_AFTER_NOTICE": (FACT, "Đổi điểm sau thông báo"),
        "WITHDRAWAL_UNANSWERED": (FACT, "Văn bản đã rút, chưa xét lại điểm"),
        "UNAPPLIED_REPRIMAND": (FACT, "Văn bản phê bình chưa tính vào điểm"),
        "OFF_TARIFF": (FACT, "Trừ điểm khác mức quy định"),
        "NOT_ESCALATED": (ABSENCE, "Ý kiến khác nhau chưa báo cáo Hội đồng"),
        "NOT_AGREED": (ABSENCE, "Tổng kết khi chưa thống nhất điểm"),
        "WITHOUT_DEPUTY": (ABSENCE, "Đổi điểm không có cấp phó cùng rà soát"),
        "NO_SELF_SCORE": (FACT, "Không gửi điểm tự chấm"),
        "DECISION_NOT_TOLD": (ABSENCE, "Quyết định chưa được thông báo"),
    }),
    FindingKind("PAPERS", "Văn bản cần đối chiếu", {
        "PAPER_CHANGED": (FACT, "Nội dung đã đổi sau khi ký"),
        "PAPER_BROKEN": (FACT, "Chữ ký không còn khớp với tệp"),
        "PAPER_EXPIRED": (FACT, "Ký bằng chứng thư hết hiệu lực"),
        "PAPER_MISTYPED": (FACT, "Số, ngày ghi khác với tệp"),
    }),
    FindingKind("OWN", "Tự quyết việc của mình", {
        "OWN_UNIT": (FACT, "Tự quyết việc của đơn vị mình"),
    }),
    FindingKind("MEETINGS", "Hội nghị chưa đúng, chưa đủ", {
        "COUNCIL_OTHER_SIZE": (FACT, "Sai số thành viên Hội đồng"),
        "COUNCIL_NO_QUORUM": (FACT, "Hội đồng họp thiếu người"),
        "NO_QUORUM": (FACT, "Họp không đủ số đơn vị"),
        "NO_SESSION": (FACT, "Quyết định không qua cuộc họp"),
        "NO_PREPARATORY": (FACT, "Thống nhất điểm ngay tại hội nghị tổng kết"),
        "FEW_SESSIONS": (ABSENCE, "Họp chưa đủ số lần"),
        "AGAINST_CONCURRENCE": (FACT, "Họp khác ý kiến của Hội đồng"),
        "WRONG_COMPOSITION": (FACT, "Dự họp không đúng thành phần"),
        "NOT_TREATED": (ABSENCE, "Hội nghị thiếu nội dung"),
        "NO_OBSERVER": (ABSENCE, "Không ghi đại diện dự họp"),
        "ABSENT": (FACT, "Vắng họp"),
    }),
    FindingKind("CLUSTERS", "Tổ chức cụm, khối", {
        "REGULATION_OUT_OF_DATE": (FACT, "Quy định không còn áp dụng"),
        "WITHOUT_CLUSTER": (ABSENCE, "Đơn vị không thuộc cụm, khối nào"),
        "ENDED_MEMBER": (FACT, "Thành viên đã kết thúc hoạt động"),
        "LONG_TERM": (FACT, "Phân công dài hơn nhiệm kỳ"),
        "DAY_OUTSIDE_SEASON": (FACT, "Hạn tự chấm ngoài năm thi đua"),
        "SAME_LEADER": (FACT, "Hai nhiệm kỳ liền nhau"),
    }),
    FindingKind("DEADLINES", "Việc quá hạn", {}),
)  # fmt: skip
"""The last kind has the findings about duties, whose codes are made of a state and a duty."""

TITLES = {code: title for kind in KINDS for code, (_, title) in kind.findings.items()}
_KIND = {code: kind for kind in KINDS for code in kind.findings}


def kind_by_code(code: str) -> FindingKind:
    """Return the kind of the findings that have a code."""
    return _KIND.get(code, KINDS[-1])


def basis_of(code: str) -> Basis:
    """Return what the findings with a code rest on; a duty that was done has a recorded day."""
    if code in _KIND:
        return _KIND[code].findings[code][0]
    return ABSENCE if code.startswith(("MISSING_", "VOIDED_")) else FACT
