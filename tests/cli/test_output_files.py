"""No command overwrites a file unless it is told to."""

import pytest

TABLE = "STT,Đơn vị,Tổng điểm,Xếp hạng\n1,Phường An,95,1\n2,Phường Bình,90,2\n"


@pytest.fixture
def folder(monkeypatch, tmp_path):
    """An empty working directory, below one with two tables of the same stem."""
    for name in "bang.csv", "bang.txt":
        (tmp_path / name).write_text(TABLE, "utf-8")
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    return tmp_path / "work"


@pytest.mark.parametrize(
    ("line", "in_name"),
    [
        ("paper minutes 2024 C1 --word", "2024"),
        ("paper summary 2024 C1", "2024"),
        ("meeting-papers 2024 C1", "2024"),
        ("results 2024", "2024"),
        ("self-score-form 2024 PX03", "2024"),
        ("check ../bang.csv --notes .", "bang"),
        ("regulation copy ha-dong-2024 rules.toml", "rules"),
    ],
)
def test_an_edited_file_is_replaced_only_on_request(thidua, review, folder, line, in_name):
    status, _, complained = thidua(review, *line.split())
    assert status == 0, complained
    (file,) = folder.iterdir()
    file.write_bytes(b"edited")
    status, _, complained = thidua(review, *line.split())
    assert (status, file.read_bytes()) == (2, b"edited")
    assert (file.name in complained, "--replace" in complained) == (True, True)
    assert thidua(review, *line.split(), "--replace")[0] == 0
    assert file.read_bytes() != b"edited"
    assert ([*folder.iterdir()], in_name in file.name) == ([file], True)


def test_tables_of_one_stem_each_get_their_notes(thidua, review, folder):
    thidua(review, "check", "../bang.csv", "../bang.txt", "--notes", ".")
    assert len([*folder.iterdir()]) == 2
