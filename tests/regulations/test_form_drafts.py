"""A regulation's file becomes a draft, and the draft a file again."""

import json
import re
import tomllib
from itertools import count
from pathlib import Path
from typing import get_args

import pytest

from api.desk.regulation_form.editing import _outcomes
from ledger.desk.regulation_drafts.citations import clause_id, split_letter
from ledger.desk.regulation_drafts.draft import PASTED, Draft
from ledger.desk.regulation_drafts.generated_file import GeneratedFile
from ledger.desk.regulation_drafts.outline import AWARDS, TOPICS
from ledger.regulation_files.copies import copy_of
from ledger.regulation_files.summary import summary
from ledger.rulebook.regulation import Duty, from_text, regulation
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD

LETTER = """ỦY BAN NHÂN DÂN
Căn cứ Luật Thi đua, khen thưởng;
Điều 1. Ban hành kèm theo Quyết định này Quy chế thi đua.
Nơi nhận:
- Như Điều 1;
Chương I
QUY ĐỊNH CHUNG
Điều 1. Thang điểm
Thang điểm là 100.
Điều 2. Khen thưởng
1. Mỗi khối được tặng:
a) 01 Cờ thi đua;
đ) 02 Giấy khen.
2. Đơn vị mất đoàn kết thì không xét.
"""


def meaning(text: str) -> dict:
    """What a file says, with citations for the ids of clauses, and without the order of cases."""
    rules = from_text(text)
    said = rules.model_dump(exclude={"digest", "clauses", "cases"})
    for name, table in said.items():
        for row in table if isinstance(table, tuple) else [table]:
            if isinstance(row, dict) and "clause" in row and name != "names":
                row["clause"] = rules.citation(row["clause"])
    said["clauses"] = {
        (rules.citation(c.id), c.text, c.by_hand, *sorted(c.about)) for c in rules.clauses
    }
    cases = json.dumps({case["says"]: case for case in rules.cases}, default=str)
    return said | json.loads(re.sub(r'(?:\.00|(\.\d)0)"', r'\1"', cases))  # 95.50 is 95.5


SHIPPED = copy_of(regulation(), None, "chep")
REAL = [file.read_text("utf-8") for file in sorted(Path(__file__).parent.glob("real/*.toml"))]
UNSEEN = WARD.replace(
    "[paper]", 'tie_sources = { COUNCIL = "Điều 11" }\n[paper]\nnot_found = ["Phụ lục"]'
)


@pytest.mark.parametrize("text", [UNSEEN, PROVINCE, SCHOOLS, SHIPPED, *REAL], ids=count())
def test_a_draft_loses_nothing_of_its_file(text):
    written = GeneratedFile(Draft(Draft.of(text, {}).as_fields, {}))
    assert written.faults == {}
    assert meaning(written.text) == meaning(text)
    assert text.splitlines()[0] in written.text  # a comment


@pytest.mark.parametrize("text", [WARD, PROVINCE, SCHOOLS, SHIPPED], ids=range(4))
def test_of_an_example_each_rule_must_be_cited_and_nothing_invented_stays(text):
    draft = Draft.of(text, {}, borrowed=True)
    written = GeneratedFile(draft)
    cited = {f"{name}.clause" for name, t in TOPICS.items() if t.cited and draft.is_on(t)}
    assert cited | {"paper.0.title", "names.0.DISTRICT"} <= written.faults.keys()
    assert {says for faults in written.faults.values() for says in faults} == {"còn để trống"}
    for invented in ("Mẫu", "Hà Đông", "ví dụ", "example", "Điều", "cases", "CO-TP", "CITY_FLAG"):
        assert invented not in written.text


def test_all_faults_stand_at_their_fields_in_a_clerks_words():
    draft = Draft.of(WARD, {})
    flag, merit, local = draft.rows(AWARDS)
    first, second, *_ = draft.rows(TOPICS["deadlines"])
    draft.set(f"{flag}.threshold", "850,5")
    draft.set(f"{first}.day-month", "31/02")
    draft.set(f"{second}.code", "MODELS")
    draft.set("quorum.0.present-of", "hai phần ba")
    draft.set("downgrade.on")
    draft.apply_button(f"drop:{local}")
    faults = {name: says for name, (says,) in GeneratedFile(draft).faults.items()}
    assert "không thấp hơn mốc 850,50 điểm" in faults[f"{merit}.threshold"]
    assert "không có ngày 31/02" in faults[f"{first}.day-month"]
    assert faults[f"{second}.code"].startswith("«Đăng ký mô hình")
    assert "như 2/3" in faults["quorum.0.present-of"]
    assert "không còn trong quy định" in faults[f"{draft.rows(TOPICS['party_levels'])[2]}.ceiling"]
    (shortcoming,) = draft.rows(TOPICS["shortcomings"])
    assert faults[shortcoming] == "chưa ghi hệ quả: hạ mấy mức, không xét hay mức cao nhất"


def test_a_row_that_is_moved_or_renamed_keeps_its_code_and_is_still_named_by_others():
    draft = Draft.of(WARD, {})
    _, merit, local = draft.rows(AWARDS)
    draft.set(f"{merit}.name", "Bằng khen")
    draft.apply_button(f"up:{local}")
    draft.set(f"{draft.apply_button('add:awards')}.name", "Thư khen")
    tables = GeneratedFile(draft).tables
    assert [a["code"] for a in tables["awards"]] == ["CO-TP", "GK-PHUONG", "BK-TP", "THU-KHEN"]
    assert tables["party_levels"][1]["ceiling"] == "BK-TP"


def test_a_letter_is_split_without_its_headings_and_the_decision_that_issues_it():
    letter = split_letter(LETTER)
    assert letter.legal_bases == ["Căn cứ Luật Thi đua, khen thưởng;"]
    assert [(clause_id(c.citation), " ".join(c.lines)) for c in letter.clauses] == [
        ("1.quyet.dinh", "Ban hành kèm theo Quyết định này Quy chế thi đua."),
        ("1", "Thang điểm Thang điểm là 100."),
        ("2", "Khen thưởng"),
        ("2.1", "Mỗi khối được tặng:"),
        ("2.1.a", "01 Cờ thi đua;"),
        ("2.1.dd", "02 Giấy khen."),
        ("2.2", "Đơn vị mất đoàn kết thì không xét."),
    ]


def test_a_citation_quotes_its_clause_with_the_points_below_it():
    draft = Draft.of(PROVINCE, {})
    draft.set(PASTED, LETTER)
    draft.split_pasted()
    draft.set("grades.clause", "khoản 1, Điều 2")
    draft.set("by_hand.on", "1")
    draft.set(f"{draft.rows(TOPICS['by_hand'])[0]}.clause", "Điều 2 khoản 2")
    written = GeneratedFile(draft)
    assert written.faults == {}
    rules = from_text(written.text)
    quoted = rules.clause(rules.grades[0].clause).verbatim
    assert quoted == "1. Mỗi khối được tặng:\na) 01 Cờ thi đua;\nđ) 02 Giấy khen."
    assert [clause.id for clause in rules.clauses if clause.by_hand] == ["2.2"]
    assert "Điều 4 khoản 2" in written.unquoted
    assert tomllib.loads(written.text)["paper"]["legal_bases"] == split_letter(LETTER).legal_bases


def test_every_deadline_of_the_format_can_be_chosen():
    assert {*TOPICS["deadlines"].entries[0].choices} == {*get_args(Duty)}


def test_a_share_is_not_taken_for_points_or_for_a_number_of_units():
    draft = Draft.of(WARD, {})
    flag, _, local = draft.rows(AWARDS)
    typed = {f"{local}.threshold": "80%", f"{local}.places": "20 %"}
    for name, value in {**typed, f"{flag}.ballot_percent": "75%"}.items():
        draft.set(name, value)
    written = GeneratedFile(draft)
    assert all("dấu %" in written.faults[name][0] for name in typed)
    assert written.tables["awards"][0]["ballot_percent"] == 75
    draft.set(f"{flag}.ballot_percent", "2 / 3")
    assert GeneratedFile(draft).tables["awards"][0]["ballot_percent"] == "2/3"


def test_a_draft_keeps_the_year_of_an_undated_paper_and_tells_like_citations_apart():
    text = """id = "a"
title = "Quy chế"
valid_from = 2026-01-01
paper = { issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2025, subject = "Quy chế" }
scale = { clause = "m", total = "100.00" }
clauses = [
  { id = "d", cited = "Điều 1", text = "Phạm vi" }, { id = "m", cited = "Mục 1", text = "100" },
]"""
    tables = GeneratedFile(Draft.of(text, {})).tables
    assert (tables["paper"]["year"], tables["scale"]["clause"]) == (2025, "m")


def test_two_cases_in_the_same_words_show_each_its_own_outcome():
    draft = Draft.of(WARD, {})
    right, wrong, *_ = draft.rows(TOPICS["cases_facts"])
    draft.set(f"{wrong}.says", draft.value(f"{right}.says"))
    draft.set(f"{wrong}.facts.points", "1")
    outcomes = _outcomes(draft)
    assert (outcomes[right].passed, outcomes[wrong].passed) == (True, False)


def test_the_summary_says_who_gets_a_grade_without_a_threshold_and_who_gets_none():
    draft = Draft.of(PROVINCE, {})
    best, *_, last = draft.rows(TOPICS["grades"])
    for row in (best, last):
        draft.set(f"{row}.threshold_percent")
    draft.set(f"{best}.threshold")
    draft.set(f"{best}.at_most.share", "1/5")
    draft.set(f"{last}.threshold", "10")
    draft.set("paper.0.paper.number", "12/QĐ-UBND")
    said = {
        s.key: [one.says for one in s.lines] for s in summary(from_text(GeneratedFile(draft).text))
    }
    assert "không đòi mốc điểm; không quá 1/5" in said["grades"][0]
    assert said["grades"][-1] == "Đơn vị không đạt từ 10,00 điểm: không thuộc loại nào"
    assert "số 12/QĐ-UBND ngày" in " ".join(said["paper"])
