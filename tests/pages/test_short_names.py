"""Short names in charts and grids."""

import pytest

from api.pages.short_names import short_names


@pytest.mark.parametrize(
    "names",
    [
        {"UBND phường Mẫu A": "Mẫu A", "UBND phường Mẫu 01": "Mẫu 01"},
        {"Trường THCS Lê Lợi": "Lê Lợi", "Trường THCS Lê Lai": "Lê Lai"},
        {"Phòng Tài chính": "Tài chính", "Phòng Tài nguyên": "Tài nguyên"},
        {"Trường Tiểu học số 1": "Tiểu học số 1", "Trường Tiểu học số 2": "Tiểu học số 2"},
        {"Phòng Nội vụ": "Phòng Nội vụ", "Thanh tra": "Thanh tra"},
        {"Chi bộ Tổ dân phố 12": "Chi bộ Tổ dân phố 12"},
        {"Cụm các tổ dân phố phía Bắc": "Tổ dân phố phía Bắc", "Khối Đảng": "Khối Đảng"},
        {
            "Cụm dân cư phía Bắc": "Cụm dân cư phía Bắc",
            "Cụm dân cư phía Nam": "Cụm dân cư phía Nam",
        },
        {"Phường 1": "Phường 1", "Phường 2": "Phường 2"},
        {
            "Cụm thi đua số 6, các phường Mẫu A đến G": "Cụm 6",
            "Khối thi đua các phòng, ban Mẫu": "Phòng, ban",
            "Khối thi đua các trường THCS Mẫu": "THCS",
        },
    ],
)
def test_a_short_name_lacks_only_the_kind_that_the_group_shares(names):
    assert short_names(names, {name: name for name in names}) == names


def test_names_that_would_become_alike_stay_whole():
    names = {"A": "Cụm thi đua số 1, các xã", "B": "Cụm thi đua số 1, các trường"}
    assert short_names(names, names) == names
