"""The kinds of findings, the most harmful first, and a short title for each code."""

from collections.abc import Mapping
from typing import NamedTuple


class FindingKind(NamedTuple):
    """A kind of findings; `titles` names its findings in a few words, by code, the worst first."""

    code: str
    name: str
    titles: Mapping[str, str]

    @property
    def serious(self) -> bool:
        """Whether it bears on an award, a grade or a score."""
        return self.code in {"AWARDS", "SCORES"}


KINDS = (
    FindingKind("AWARDS", "Khen thưởng chưa đúng", {
        "MOVED_AFTER_AWARD": "Đã tặng, cần xem xét lại",
        "AGAINST_RULES": "Chưa đủ điều kiện khi xét",
        "COMPLAINT_DECIDED_BELOW": "Cấp dưới giải quyết khiếu nại",
        "OUT_OF_ORDER": "Việc cũ ghi đè việc mới hơn",
        "RATING_CONFLICT": "Xếp loại tổ chức đảng không khớp",
        "RECALLED_GROUND": "Còn tính theo văn bản đã thu hồi, thay thế",
        "OTHER_YEAR": "Căn cứ thuộc năm khác",
        "OPEN_FROM_EARLIER_YEAR": "Việc của năm trước chưa kết thúc",
        "BALLOT_UNMET": "Không đủ phiếu của Hội đồng",
        "BALLOT_OTHER_SIZE": "Số thành viên khi bỏ phiếu không khớp",
        "BALLOT_NO_QUORUM": "Bỏ phiếu khi thiếu người dự",
        "STANDARDS_UNMET": "Không đạt tiêu chuẩn",
        "GRADE_AGAINST_RULES": "Xếp loại trái quy định",
        "OUTSIDE_PLACES": "Không đúng thứ hạng",
        "OVER_QUOTA": "Vượt số lượng",
        "NEEDS_TITLE": "Thiếu danh hiệu cần có",
        "NOT_IN_REGULATION": "Mức khen không còn trong quy định",
        "CLUSTER_BALLOT_UNMET": "Không đủ phiếu của cụm, khối",
        "UNEQUAL_TIE": "Xếp thứ tự khi không ngang điểm",
        "NO_BALLOT": "Chưa bỏ phiếu",
        "NO_STANDARDS": "Chưa xét tiêu chuẩn",
        "NOT_PROPOSED": "Tặng khi chưa trình khen",
        "NOT_NOMINATED": "Chưa được suy tôn đúng mức",
        "NOT_PUBLISHED": "Chưa công khai",
        "NO_FILE": "Chưa có hồ sơ",
        "FILE_RETURNED": "Hồ sơ bị trả lại",
        "FILE_INCOMPLETE": "Hồ sơ chưa đủ",
        "FILE_LATE": "Hồ sơ gửi muộn",
    }),
    FindingKind("SCORES", "Chấm điểm chưa đúng", {
        "IMPOSSIBLE_STREAM": "Hồ sơ không còn khớp sau khi bỏ việc ghi nhầm",
        "REPRIMAND_TWICE": "Một văn bản trừ điểm hai lần",
        "REPRIMAND_RESIZED": "Mức trừ bị đổi khi sửa việc khác",
        "FLAWED_DECISION": "Hội đồng quyết định sai trình tự",
        "MOVED_AFTER_NOTICE": "Đổi điểm sau thông báo",
        "WITHDRAWAL_UNANSWERED": "Văn bản đã rút, chưa xét lại điểm",
        "UNAPPLIED_REPRIMAND": "Văn bản phê bình chưa tính vào điểm",
        "OFF_TARIFF": "Trừ điểm khác mức quy định",
        "NOT_ESCALATED": "Ý kiến khác nhau chưa báo cáo Hội đồng",
        "NOT_AGREED": "Tổng kết khi chưa thống nhất điểm",
        "WITHOUT_DEPUTY": "Đổi điểm không có cấp phó cùng rà soát",
        "NO_SELF_SCORE": "Không gửi điểm tự chấm",
        "DECISION_NOT_TOLD": "Quyết định chưa được thông báo",
    }),
    FindingKind("PAPERS", "Văn bản cần đối chiếu", {
        "PAPER_CHANGED": "Nội dung đã đổi sau khi ký",
        "PAPER_BROKEN": "Chữ ký không còn khớp với tệp",
        "PAPER_EXPIRED": "Ký bằng chứng thư hết hiệu lực",
        "PAPER_MISTYPED": "Số, ngày ghi khác với tệp",
    }),
    FindingKind("OWN", "Tự quyết việc của mình", {"OWN_UNIT": "Tự quyết việc của đơn vị mình"}),
    FindingKind("MEETINGS", "Hội nghị chưa đúng, chưa đủ", {
        "COUNCIL_OTHER_SIZE": "Sai số thành viên Hội đồng",
        "COUNCIL_NO_QUORUM": "Hội đồng họp thiếu người",
        "NO_QUORUM": "Họp không đủ số đơn vị",
        "NO_SESSION": "Quyết định không qua cuộc họp",
        "FEW_SESSIONS": "Họp chưa đủ số lần",
        "AGAINST_CONCURRENCE": "Họp khác ý kiến của Hội đồng",
        "WRONG_COMPOSITION": "Dự họp không đúng thành phần",
        "NOT_TREATED": "Hội nghị thiếu nội dung",
        "NO_OBSERVER": "Không ghi đại diện dự họp",
        "ABSENT": "Vắng họp",
    }),
    FindingKind("CLUSTERS", "Tổ chức cụm, khối", {
        "REGULATION_OUT_OF_DATE": "Quy định không còn áp dụng",
        "WITHOUT_CLUSTER": "Đơn vị không thuộc cụm, khối nào",
        "ENDED_MEMBER": "Thành viên đã kết thúc hoạt động",
        "LONG_TERM": "Phân công dài hơn nhiệm kỳ",
        "DAY_OUTSIDE_SEASON": "Hạn tự chấm ngoài năm thi đua",
        "SAME_LEADER": "Hai nhiệm kỳ liền nhau",
    }),
    FindingKind("DEADLINES", "Việc không đúng hạn", {}),
)  # fmt: skip
"""The last kind has the findings about duties, whose codes are made of a state and a duty."""

TITLES = {code: title for kind in KINDS for code, title in kind.titles.items()}
_KIND = {code: kind for kind in KINDS for code in kind.titles}


def kind_by_code(code: str) -> FindingKind:
    """Return the kind of the findings that have a code."""
    return _KIND.get(code, KINDS[-1])
