"""Workbooks from the command line: the same as over the web, and no file is ever overwritten."""

from io import BytesIO

import openpyxl

from tests.api.office import UNITS


def test_results_are_the_same_as_over_the_web(thidua, reviewed, tmp_path):
    for words, path in (((), ""), (("C1",), "clusters/C1/")):
        file = tmp_path / f"kq{len(words)}.xlsx"
        head = reviewed.head
        status, says, _ = thidua(
            reviewed, "results", "2024", *words, "--out", file, "--as-of", head
        )
        assert status == 0, says
        assert f"{file}, đến hết sự kiện số {head}" in says
        web = reviewed.get(f"/v1/seasons/2024/{path}results.xlsx?as_of={head}", "p-thanhtra")
        assert file.read_bytes() == web.content


def test_another_file_in_the_place_is_kept(thidua, reviewed, tmp_path):
    file = tmp_path / "kq.xlsx"
    file.write_bytes(b"minutes")
    status, _, complains = thidua(reviewed, "results", "2024", "--out", file)
    assert (status, file.read_bytes()) == (2, b"minutes")
    assert "--replace" in complains


def test_every_unit_of_a_cluster_gets_its_form(thidua, reviewed, tmp_path):
    asked = ("self-score-form", "2024", "--cluster", "C1", "--out", tmp_path)
    assert thidua(reviewed, *asked)[0] == 0
    assert {f.name for f in tmp_path.glob("*.xlsx")} == {
        f"phieu-tu-cham-2024-{unit}.xlsx" for unit in UNITS
    }
    own = (tmp_path / f"phieu-tu-cham-2024-{UNITS[0]}.xlsx").read_bytes()
    marks = openpyxl.load_workbook(BytesIO(own))["thidua"]
    assert ("unit", UNITS[0]) in {(row[0].value, row[1].value) for row in marks}
    web = reviewed.get(f"/v1/seasons/2024/units/{UNITS[0]}/self-score-form.xlsx", "p-thanhtra")
    assert web.content == own


def test_no_form_is_written_where_one_would_take_the_place_of_another_file(
    thidua, reviewed, tmp_path
):
    there = tmp_path / f"phieu-tu-cham-2024-{UNITS[2]}.xlsx"
    there.write_bytes(b"filled in already")
    status, _, complains = thidua(reviewed, "self-score-form", "2024", *UNITS, "--out", tmp_path)
    assert (status, [*tmp_path.glob("*.xlsx")]) == (2, [there])
    assert there.name in complains


def test_a_form_needs_a_unit_that_is_known(thidua, reviewed, tmp_path):
    assert thidua(reviewed, "self-score-form", "2024", "--out", tmp_path)[0] == 2
    status, _, complains = thidua(reviewed, "self-score-form", "2024", "PX99", "--out", tmp_path)
    assert status == 1
    assert "PX99" in complains
    assert [*tmp_path.glob("*.xlsx")] == []
