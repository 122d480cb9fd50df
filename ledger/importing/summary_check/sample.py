"""An invented summary with three faults, to try the check on."""

from decimal import Decimal

from ledger.exports.workbooks.sheet import Tab, TabColumn, workbook

NAME = "bang-tong-hop-mau.xlsx"
_COLUMNS = {
    "Khối": 20, "Đơn vị": 26, "Nhiệm vụ chính trị (70 điểm)": 13, "Công tác thi đua (30 điểm)": 13,
    "Điểm tự chấm": 9, "Điểm khối chấm": 9, "Xếp hạng": 7, "Đề nghị khen thưởng": 14,
}  # fmt: skip
_ROWS = """\
Khối trường học;Trường THCS Mẫu Hưng;68;28;97;96;1;Giấy khen
Khối trường học;Trường Tiểu học Mẫu Lộc;66;27.5;94;93.5;2;
Khối trường học;Trường Tiểu học Mẫu Ngọc;64;27;96;91;3;
Khối trường học;Trường Mầm non Mẫu Thịnh;62;25;92;87;4;Giấy khen
Khối tổ dân phố;Tổ dân phố Mẫu Đông;67;28;95;95;1;Giấy khen
Khối tổ dân phố;Tổ dân phố Mẫu Tây;65;27;94;94;2;Giấy khen
Khối tổ dân phố;Tổ dân phố Mẫu Nam;63.5;26;91;89.5;4;
Khối tổ dân phố;Tổ dân phố Mẫu Bắc;61;25;90;86;4;"""


def sample() -> bytes:
    """Return the sample summary as an .xlsx workbook."""
    rows = [
        tuple(Decimal(cell) if cell[:1].isdigit() else cell for cell in line.split(";"))
        for line in _ROWS.splitlines()
    ]
    columns = [TabColumn(name, width) for name, width in _COLUMNS.items()]
    subtitle = "Số liệu đặt ra để thử, có cài ba chỗ sai."
    return workbook([Tab("Tổng hợp", columns, rows, "BẢNG TỔNG HỢP ĐIỂM THI ĐUA", subtitle)])
