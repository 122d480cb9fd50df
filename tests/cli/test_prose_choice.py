"""`thidua record` asks what each unit of a doubtful sentence gets, and records the answer."""

import re

import pytest

from tests.cli.issued import district
from tests.tables.papers_in_prose import paper

__all__ = ["district"]


@pytest.mark.resting
def test_the_command_shows_the_sentence_and_takes_awards_and_an_edited_name(district, tmp_path):
    sentence = (
        "Điều 1. Tặng Cờ thi đua cho UBND phường Mẫu Đào và Giấy khen cho UBND phường Mẫu Mai, "
        "UBND phường Mẫu Xen."
    )
    head = "3/QĐ-UBND", "QUYẾT ĐỊNH", "Về việc khen thưởng năm 2024"
    (file := tmp_path / "a.docx").write_bytes(paper(*head, sentence))
    said = district.record(file, status=1)
    assert sentence in " ".join(said.split())
    assert "1b Cờ thi đua Thành phố" in said
    (key,) = district.asks(file)
    edit = re.search(r"3\. UBND phường Mẫu Xen \(sửa tên: --choose (\S+)=", said)[1]
    district.record(file, f"{key}=2d,3d", f"{edit}=UBND phường Mẫu Sen", "anyway=co")
    assert district.granted == {("MAI", "LOCAL_MERIT"), ("SEN", "LOCAL_MERIT")}
