"""Two ways to write one name are found by rule; the names of an ordinary list are not."""

from itertools import product

import pytest

from ledger.text.names import Namesakes

SAME = [
    ("Tổ dân phố số 5", "TDP số 5"),
    ("Tổ dân phố số 5", "tdp5"),
    ("Tổ dân phố số 5", "T.D.P. 05"),
    ("Tổ dân phố số 5", "TỔ DÂN PHỐ 5"),
    ("Tổ dân phố số 5", "To dan pho so 5"),
    ("Khu phố 10", "KP 10"),
    ("Phường 5", "P.5"),
    ("Ủy ban nhân dân P. Mẫu", "UBND phường Mẫu"),
    ("UBND phường Mẫu", "Phường Mẫu"),
    ("Công an phường Mẫu", "CA phường Mẫu"),
    ("Trường Trung học cơ sở Nguyễn Du", "THCS Nguyễn Du"),
    ("Trường Tiểu học Kim Đồng", "Trường TH Kim Đồng"),
    ("Trường Mầm non Hoa Sen", "TRƯỜNG MN HOA SEN"),
    ("Trường Tiểu học Lê Văn Tám", "Trường Tiểu học Lê Văn Tấm"),
    ("Trung tâm Y tế", "TT Y tế"),
    ("Phòng Giáo dục và Đào tạo", "Phòng GD&ĐT"),
    ("Phòng VH-XH", "Phòng VHXH"),
    ("Cụm thi đua số 1", "Cụm 01"),
    ("Cụm thi đua số II", "Cụm TĐ II"),
]
OTHERS = [
    ("Tổ dân phố số 5", "Tổ dân phố số 6"),
    ("Tổ dân phố số 5", "TDP số 50"),
    ("Tổ dân phố số 101", "Tổ dân phố số 11"),
    ("Tổ dân phố 5A", "Tổ dân phố 5B"),
    ("Tổ dân phố 5", "Tổ dân phố 5A"),
    ("Trường TH Kim Đồng", "Trường THCS Kim Đồng"),
    ("Trường Mầm non Hoa Sen", "Trường Mầm non Hồng Sơn"),
    ("UBND phường Mẫu", "UBND xã Mẫu"),
    ("UBND phường Mẫu", "Đảng ủy phường Mẫu"),
    ("UBND phường Mẫu A", "UBND phường Mẫu An"),
    ("Trường Mẫu (cơ sở 1)", "Trường Mẫu (cơ sở 2)"),
    ("Cụm I các phường", "Cụm II các phường"),
    ("Cụm V các phường", "Cụm VI các phường"),
]


@pytest.mark.parametrize(("one", "other"), [*SAME, *OTHERS])
def test_a_name_is_found_from_another_way_to_write_it_and_from_no_other_name(one, other):
    found = [bool(Namesakes({"A": a}).similar_to(b)) for a, b in ((one, other), (other, one))]
    assert found == [(one, other) in SAME] * 2


def test_no_name_of_an_ordinary_long_list_is_taken_for_another():
    kinds = ("Trường Mầm non", "Trường Tiểu học", "Trường THCS", "UBND xã", "Trạm Y tế xã")
    first = ("An", "Bình", "Đông", "Hòa", "Hồng", "Phú", "Phước", "Tân", "Tây", "Trung")
    last = ("An", "Hà", "Hải", "Hưng", "Lâm", "Long", "Sơn", "Thịnh", "Thọ", "Trì")
    names = [*map(" ".join, product(kinds, first, last)), *(f"Tổ dân phố {n}" for n in range(100))]
    known = Namesakes({name: name for name in names})
    assert len(names) == 600
    assert [name for name in names if [*known.similar_to(name)] != [name]] == []
