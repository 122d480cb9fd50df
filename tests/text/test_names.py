"""Marks belong to a name, wherever a text names a unit."""

import unicodedata

import pytest

from ledger.text.names import SeasonNames, suggest_units, unit_in_head, unit_named

UNITS = {
    "A": "UBND phường Mẫu Thành",
    "B": "UBND phường Hoà Mẫu",
    "C": "UBND phường Mẫu Bình",
    "D": "UBND phường Mẫu Bính",
    "E": "UBND phường Thanh An",
    "F": "UBND phường Thành An",
    "G": "UBND phường Mẫu",
}


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("UBND phường Mẫu Bính", "D"),
        ("Ủy ban nhân dân phường Mẫu Bình", "C"),
        ("PHƯỜNG HÒA MẪU", "B"),
        (unicodedata.normalize("NFD", "phường Hòa Mẫu"), "B"),
        ("Mẫu Thành", "A"),
        ("Phường Mẫu Thành (cụm trưởng)", "A"),
        ("Thanh An", "E"),
        ("phuong Mau Thanh", "A"),
        ("a", "A"),
        ("phuong Mau Binh", None),
        ("phuong Thanh An", None),
        ("phường Mẫu Thạnh", None),
        ("phường Mẫu Thanh", None),
        ("xã Mẫu Thành", None),
        ("Thành", None),
        ("", None),
    ],
)
def test_an_exact_name_wins_and_one_without_marks_must_fit_one_unit(name, code):
    assert unit_named(name, UNITS) == code


def test_words_in_brackets_tell_two_units_apart():
    units = {"A": "Trường Mẫu (cơ sở 1)", "B": "Trường Mẫu (cơ sở 2)"}
    names = ("Trường Mẫu (cơ sở 2)", "Trường Mẫu (cơ sở 3)", "Trường Mẫu")
    assert [unit_named(name, units) for name in names] == ["B", None, None]


def test_a_name_that_two_units_had_in_one_season_is_only_suggested():
    names = SeasonNames(
        {"B": "Phường Mới", "C": "Phường Cũ"}, [("B", "Phường Cũ"), ("C", "Xã Xưa")]
    )
    assert [unit_named(name, names) for name in ("Phường Cũ", "Xã Xưa")] == [None, "C"]
    assert suggest_units("Phường Cũ", names).startswith(
        "«Phường Cũ» (mã C) hoặc «Phường Cũ» (mã B)"
    )


@pytest.mark.parametrize(
    ("head", "title", "code"),
    [
        ("Bảng tự chấm của UBND PHƯỜNG MẪU BÍNH năm 2024", "", "D"),
        ("UBND phường Hòa Mẫu, cụm các phường Mẫu Thành đến Mẫu Bình", "", "B"),
        ("UBND PHUONG MAU THANH", "", "A"),
        ("Bảng tự chấm", "Mẫu Bình", "C"),
        ("UBND PHƯỜNG MẪU THẠNH", "Mau Thanh", None),
        ("UBND PHƯỜNG MẪU LẠ", "", None),
        ("Bảng tự chấm", "Mẫu Thạnh", None),
    ],
)
def test_the_head_of_a_form_names_a_unit_by_its_whole_name(head, title, code):
    assert unit_in_head([head], title, UNITS) == code


@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("Đông Hải", "A"), ("Chi bộ Đông Hải", "A"), ("dong hai", "A"), ("Mẫu Sơn", "B"),
        ("Ấp Đông Hải", None), ("1", None), ("số 2", None), ("Mẫu Lộc", None),
    ],
)  # fmt: skip
def test_a_hamlet_is_known_by_its_proper_name_unless_that_is_a_number_or_shared(name, code):
    names = "Thôn Đông Hải|Bản Mẫu Sơn|Tổ dân phố 1|Khu phố số 2|Ấp Mẫu Lộc|Xã Mẫu Lộc"
    assert unit_named(name, dict(zip("ABCDEF", names.split("|"), strict=True))) == code
