"""Invented papers in prose, as Word files."""

import io

import docx

MOTTO = "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM\nĐộc lập - Tự do - Hạnh phúc"


def paper(number, *paragraphs, by="ỦY BAN NHÂN DÂN\nQUẬN MẪU", day="20 tháng 12 năm 2024"):
    """Return a paper with letterhead and signature; «•» begins one of Word's own bullets."""
    document = docx.Document()

    def table(*rows):
        added = document.add_table(0, 2)
        for row in rows:
            for cell, text in zip(added.add_row().cells, row, strict=True):
                cell.text = text

    table((by, MOTTO), (f"Số: {number}", f"Mẫu, ngày {day}"))
    for text in paragraphs:
        style = "List Bullet" if text.startswith("•") else None
        document.add_paragraph(text.removeprefix("•"), style)
    table(("Nơi nhận:\n- UBND phường Mẫu Lạ;\n- Lưu: VT.", "CHỦ TỊCH\nNguyễn Văn Mẫu"))
    document.save(saved := io.BytesIO())
    return saved.getvalue()
