"""An office's files under its own regulation of 100 points."""

from datetime import date

import pytest

from ledger.importing.season_files import FaultyFiles, season_load
from ledger.importing.season_files.files import find_files
from ledger.questions.scoring.scorecard import scorecard
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import PAPER, Office
from tests.importing.season_files import office
from tests.importing.season_files.office import OFFICER
from tests.regulations.ward import PROVINCE

CRITERIA = """\
cluster,code,parent,name,max,type,scored_by,group,rule,cap
C1,I,,Nhiệm vụ,60,,,,,60
C1,I.1,I,Chương trình công tác,40,graded,SELF,,,
C1,I.2,I,Việc đột xuất,30,graded,SELF,,,
C1,II,,Thu ngân sách,40,quantitative,SELF,,target 200 surplus:10,
C1,P,,Báo cáo muộn,20,penalty,SELF,,bands 5=-5 10=-10,
K2,I,,Chuyên môn,100,graded,SELF,MN,,
K2,I,,Chuyên môn,100,graded,SELF,TH,,
"""
SELF_SCORES = "unit,code,points,measured\nPX01,I.1,40,\nPX01,I.2,25,\nPX01,II,,210\nPX01,P,,5\n"


def test_a_table_with_a_cap_and_a_bonus_over_plan_is_loaded_once(founded, tmp_path):
    rules, ledger, today = from_text(PROVINCE), founded.ledger, date(2026, 12, 5)
    ledger.today = lambda: today
    Office(founded).put(
        "regulation.issue", OFFICER, date(2026, 1, 1), text=PROVINCE, document=PAPER
    )
    files = {
        name.partition(".")[0]: text.replace("ha-dong-2024", rules.id).replace("2024", "2026")
        for name, text in office.FILES.items()
    } | {"criteria": CRITERIA, "self_scores": SELF_SCORES}
    short = files | {"criteria": CRITERIA.replace("60,,,,,60", "59,,,,,59")}
    with pytest.raises(FaultyFiles) as refused:
        season_load(ledger, office.write(tmp_path / "short", **short), by=OFFICER, on=today)
    (fault,) = refused.value.faults
    assert f"là 99,00, phải là 100,00 ({rules.citation(rules.scale.clause)})" in str(fault)

    directory = office.write(tmp_path / "2026", **files)
    season_load(ledger, directory, by=OFFICER, on=today)
    assert scorecard(ledger, "2026", "PX01").figure == 97  # 60 + 40 + 2 − 5
    head = ledger.journal.head()
    season_load(ledger, directory, by=OFFICER, on=today)
    assert ledger.journal.head() == head


def test_a_printed_total_may_be_the_one_that_the_limits_leave(tmp_path):
    criteria = "cluster,code,parent,name,max,type,scored_by\nC1,I,,Việc,100,graded,SELF\n"
    criteria += "C1,T,,Thưởng,20,bonus,SELF\n"
    asked = {}
    for total in ("110", "114.50", "111"):
        lines = f"unit,code,points\nPX01,I,99\nPX01,T,15.50\nPX01,Tổng cộng,{total}\n"
        found = find_files(office.write(tmp_path / total, criteria=criteria, self_scores=lines))
        read = found.read(rules=from_text(PROVINCE))
        asked[total] = "tổng cộng" in repr((read.faults, read.remarks))
    assert asked == {"110": False, "114.50": False, "111": True}
