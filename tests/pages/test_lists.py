"""The order of findings and the columns of awards, without a database."""

import re
from dataclasses import replace
from datetime import date
from itertools import pairwise
from pathlib import Path
from typing import get_args

from api.pages.awarding.pipeline import marks_of, pipeline_of
from ledger.proofs.paper_signatures.verdicts import FAULTY
from ledger.questions.awarding.award_views import AwardRegister, AwardTold, ContradictionTold
from ledger.questions.awarding.ground_conflicts import ConflictCode
from ledger.questions.organising import council_size
from ledger.questions.working_year import findings
from ledger.questions.working_year.calendar import DutyFinding
from ledger.questions.working_year.finding_kinds import kind_by_code
from ledger.questions.working_year.finding_severity import (
    TITLES,
    most_urgent_by_topic,
    open_serious_findings,
    sorted_by_harm,
)
from ledger.rulebook.awarding import ContradictionCode
from ledger.rulebook.regulation import regulation

DAY = date(2024, 12, 20)
NOMINATED = AwardTold(unit="A", level="CITY_FLAG", status="NOMINATED", nominated=True)
WITHOUT_BALLOT = replace(
    NOMINATED,
    status="GRANTED",
    contradictions=(ContradictionTold(code="NO_BALLOT", clause=None, says=""),),
)


def finding(code: str, cured_on: date | None = None) -> DutyFinding:
    return DutyFinding(
        finding=code,
        clause=None,
        rule="",
        says="",
        arose_on=DAY,
        cured_on=cured_on,
        serious=kind_by_code(code).serious,
    )


def test_every_finding_that_is_not_about_a_duty_has_a_kind_and_a_title():
    source = "".join(p.read_text("utf-8") for p in Path(findings.__file__).parent.glob("*.py"))
    codes = {*re.findall(r'code="(\w+)"', source), *re.findall(r'yield "(PAPER_\w+)"', source)}
    counts = re.findall(
        r'CountFault\(\s*f"{prefix}(\w+)"', Path(council_size.__file__).read_text("utf-8")
    )
    codes |= {of + fault for of in ("BALLOT", "COUNCIL") for fault in counts}
    codes |= {*get_args(ConflictCode)}
    assert {*codes, *get_args(ContradictionCode), *(f"PAPER_{v}" for v in FAULTY)} == set(TITLES)


def test_an_award_against_the_rules_comes_first_and_what_is_mended_last():
    late, absent, against = map(finding, ("MISSING_MODELS", "ABSENT", "AGAINST_RULES"))
    mended = finding("MOVED_AFTER_AWARD", DAY)
    assert sorted_by_harm([mended, late, absent, against]) == [against, absent, late, mended]
    assert open_serious_findings([mended, late, absent, against]) == [against]
    assert most_urgent_by_topic([mended, late, absent]) == {"ABSENT": [absent], "DEADLINES": [late]}
    assert most_urgent_by_topic([mended]) == {"MOVED_AFTER_AWARD": [mended]}


def test_a_step_is_still_to_come_until_the_award_passes_it_by():
    assert marks_of(NOMINATED, regulation(), files=False)["BALLOT"] == "todo"
    assert marks_of(WITHOUT_BALLOT, regulation(), files=False)["BALLOT"] == "fault"
    assert marks_of(NOMINATED, regulation(), files=True)["FILE"] == "todo"
    assert marks_of(NOMINATED, regulation(), files=False)["FILE"] == "needless"


def test_one_skipped_step_among_six_hundred_awards_keeps_a_column_that_can_be_seen():
    register = AwardRegister.model_construct(awards=(*[NOMINATED] * 599, WITHOUT_BALLOT))
    columns = pipeline_of(register, regulation()).columns
    assert [len(column.awards) for column in columns] == [1, 599]
    assert columns[0].width > 1.5
    assert all(left.x + left.width < right.x for left, right in pairwise(columns))
    assert columns[-1].x + columns[-1].width <= 100
