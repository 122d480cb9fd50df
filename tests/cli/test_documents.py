"""Papers written to files by commands, as the pages offer them."""

from ledger.audit.evidence.zip import unpack_zip


def test_a_draft_is_written_to_a_file(thidua, review, tmp_path):
    file = tmp_path / "bang.pdf"
    status, said, _ = thidua(review, "paper", "summary", "2024", "C1", "--out", file)
    assert (status, str(file) in said) == (0, True)
    assert file.read_bytes().startswith(b"%PDF-")
    word = tmp_path / "bien-ban.docx"
    assert thidua(review, "paper", "minutes", "2024", "C1", "--word", "--out", word)[0] == 0
    assert word.read_bytes().startswith(b"PK")


def test_what_cannot_be_written_is_said(thidua, review, tmp_path):
    out = ("--out", tmp_path / "x")
    status, _, complained = thidua(review, "paper", "score-sheet", "2024", "PX01", "--word", *out)
    assert (status, "chỉ có bản PDF" in complained) == (1, True)
    status, _, complained = thidua(review, "paper", "score-sheet", "2024", "PX01", *out)
    assert status == 1
    assert "chưa" in complained
    for name in ("x.docx", "x.xlsx"):
        assert thidua(review, "paper", "summary", "2024", "C1", "--out", tmp_path / name)[0] == 2
    assert not [*tmp_path.glob("x*")]


def test_the_papers_for_a_meeting_are_one_file(thidua, review, tmp_path):
    file = tmp_path / "hop.zip"
    assert thidua(review, "meeting-papers", "2024", "C1", "--out", file)[0] == 0
    assert any(name.endswith(".xlsx") for name in unpack_zip(file.read_bytes()))
