"""Every clause is carried out, needs no code, or is honestly not carried out yet."""

import re
from pathlib import Path

import pytest

from ledger.docs import main, rulebook_page
from ledger.rulebook.regulation import SHIPPED, coverage, regulation
from tests.rulebook.citations import cited_in_code, cited_in_tests

ROOT = Path(__file__).resolve().parents[2]
RULES = regulation("ha-dong-2024")
COVERED = coverage("ha-dong-2024")
SENTENCE_END = re.compile(r"\.(?= |$)")
CODED = re.compile(r"`|_|R-\d|[A-Z]{5,}")
"""What is a word of programs and not of officials."""


@pytest.mark.parametrize("clause", RULES.clauses, ids=lambda clause: clause.id)
@pytest.mark.slow
def test_a_clause_is_cited_by_code_or_test_or_says_why_not(clause):
    cited = clause.id in cited_in_code(ROOT) or clause.id in cited_in_tests(ROOT)
    assert cited or clause.id in COVERED.needs_no_code or clause.id in COVERED.not_yet


def test_what_is_not_carried_out_is_a_clause_and_stands_in_one_list():
    assert not {*COVERED.needs_no_code} & {*COVERED.not_yet}
    assert not {*COVERED.needs_no_code} & {*COVERED.carried_out}
    assert all(RULES.clause(clause) for clause in (*COVERED.needs_no_code, *COVERED.not_yet))


@pytest.mark.slow
def test_every_clause_that_code_cites_is_listed_as_carried_out():
    assert cited_in_code(ROOT).keys() - COVERED.carried_out.keys() == set()


@pytest.mark.parametrize("clause", COVERED.carried_out)
def test_a_clause_that_code_cites_says_in_plain_words_what_the_ledger_does(clause):
    told = COVERED.carried_out[clause]
    assert 1 <= len(SENTENCE_END.findall(told.does)) <= 3
    assert told.example.endswith(".")
    for words in (told.does, told.example):
        assert not CODED.search(words)


@pytest.mark.parametrize("clause", COVERED.carried_out)
@pytest.mark.slow
def test_the_file_named_for_a_clause_cites_it(clause):
    files = {cited.split(":")[0] for cited in cited_in_code(ROOT)[clause]}
    assert COVERED.carried_out[clause].code in files


@pytest.mark.parametrize("id_", SHIPPED)
def test_every_reading_settled_since_is_of_clauses_that_exist(id_):
    for reading in coverage(id_).readings:
        assert all(RULES.clause(clause) for clause in reading.clauses)


@pytest.mark.slow
def test_only_clauses_that_exist_are_cited():
    for clause in (*cited_in_tests(ROOT), *cited_in_code(ROOT)):
        assert RULES.clause(clause)


@pytest.mark.parametrize("parameter", [p for _, p in RULES.parameters()], ids=lambda p: p.clause)
@pytest.mark.slow
def test_every_clause_with_a_parameter_has_a_test(parameter):
    assert parameter.clause in cited_in_tests(ROOT)


def test_the_page_quotes_every_clause_and_names_what_is_not_yet_carried_out():
    page = rulebook_page()
    for clause in RULES.clauses:
        assert f"\n## {clause.id}\n" in page
        assert clause.verbatim.split("\n")[0] in page
        assert COVERED.not_yet.get(clause.id, "") in page
    assert "[quorum.py](../../ledger/rulebook/quorum.py)" in page


@pytest.mark.parametrize("id_", SHIPPED)
def test_the_page_says_what_the_ledger_does_with_an_example_and_leads_to_the_code(id_):
    page = rulebook_page(id_) + rulebook_page()  # An unchanged clause is only on the second page.
    for clause, told in coverage(id_).carried_out.items():
        of_clause = page.split(f"\n## {clause}\n")[1].split("\n## ")[0]
        assert f"- **Sổ cái làm gì:** {told.does}\n" in of_clause
        assert f"- **Ví dụ:** {told.example}\n" in of_clause
        assert f"](../../{told.code})" in of_clause
        assert (ROOT / told.code).is_file()
    assert "test_" not in page


@pytest.mark.slow
def test_a_page_out_of_date_is_told_and_then_written(tmp_path, capsys):
    assert main(["--check"], root=tmp_path) == 1
    assert "docs/reference/rulebook.md" in capsys.readouterr().err
    assert main([], root=tmp_path) == 0
    assert main(["--check"], root=tmp_path) == 0
