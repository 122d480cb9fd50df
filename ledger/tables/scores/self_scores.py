"""Define the columns of self-scores (điểm tự chấm) and the headings that offices use for them."""

from collections.abc import Mapping, Sequence

from ledger.tables.cells import a_code, a_criterion, a_day, a_score, a_text, an_achieved_result
from ledger.tables.file_table import Column, Layout, optional_column

MAXIMUM_HEADINGS = (
    "Điểm tối đa", "Điểm chuẩn", "Thang điểm", "Tối đa", "Chuẩn", "Điểm quy định", "Khung điểm",
    "Mức điểm", "Thang điểm tối đa",
)  # fmt: skip
POINTS_HEADINGS = (
    "Điểm tự chấm", "Điểm đơn vị tự chấm", "Đơn vị tự chấm", "Tự chấm", "Điểm tự đánh giá",
    "Đơn vị tự đánh giá", "Điểm tự chấm của đơn vị", "Điểm do đơn vị tự chấm", "Số điểm tự chấm",
    *(f"{unit} tự chấm" for unit in ("Thôn", "Tổ dân phố", "Trường", "Phòng", "Cơ quan")),
    "Kết quả tự chấm", "Điểm cá nhân tự chấm", "Điểm đạt được", "Điểm đạt", "Số điểm đạt được",
    "Số điểm", "Điểm",
)  # fmt: skip
EVIDENCE_HEADINGS = (
    "Tài liệu chứng minh", "Minh chứng", "Tài liệu minh chứng", "Tài liệu kiểm chứng",
    "Căn cứ chấm điểm", "Căn cứ",
)  # fmt: skip
CAP_HEADINGS = ("Nhóm tính tối đa", "Tính tối đa", "Mức trần")
NOTE_HEADINGS = (
    "Ghi chú", "Giải trình", "Lý do", "Thuyết minh", "Lý do điều chỉnh", "Lý do trừ điểm",
)  # fmt: skip
ACHIEVED_HEADINGS = ("Kết quả đạt được", "Mức đạt được", "Kết quả thực hiện", "Kết quả")

FORM_HEADINGS: Mapping[str, Sequence[str]] = {
    "number": ("Mục", "Mã tiêu chí", "Mã", "STT", "TT", "Số TT", "Số thứ tự"),
    "name": (
        "Nội dung tiêu chí", "Nội dung", "Tiêu chí", "Tên tiêu chí", "Tiêu chuẩn thi đua",
        "Tiêu chí chấm điểm", "Nội dung, tiêu chí", "Nội dung chấm điểm", "Tiêu chuẩn",
        "Nội dung tiêu chí thi đua", "Tiêu chí thi đua", "Nội dung thi đua", "Nội dung đánh giá",
        "Tiêu chí đánh giá", "Nội dung tiêu chí chấm điểm", "Chỉ tiêu",
        "Lĩnh vực/Tiêu chí/Tiêu chí thành phần",
    ),
    "max": MAXIMUM_HEADINGS,
    "points": POINTS_HEADINGS,
    "bonus": ("Điểm thưởng", "Điểm cộng", "Thưởng", "Cộng"),
    "penalty": ("Điểm trừ", "Trừ"),
    "measured": ACHIEVED_HEADINGS,
    "evidence": EVIDENCE_HEADINGS,
    "note": NOTE_HEADINGS,
}  # fmt: skip
"""The columns of a form, with the headings that offices use."""


SELF_SCORES = Layout(
    "self_scores.csv",
    (
        Column("unit", a_code, headings=("Mã đơn vị", "Đơn vị", "Tên đơn vị")),
        Column("code", a_criterion, headings=("Mã tiêu chí", "Mã", "Mục")),
        Column("points", a_score, blank=True, headings=POINTS_HEADINGS),
        optional_column("evidence", a_text, *EVIDENCE_HEADINGS),
        optional_column("note", a_text, *NOTE_HEADINGS),
        optional_column("measured", an_achieved_result, *ACHIEVED_HEADINGS),
        optional_column("on", a_day, "Ngày gửi"),
    ),
)
