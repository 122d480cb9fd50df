"""Summaries for tests."""

from pathlib import Path

from ledger.importing.summary_check.checking import check_files
from ledger.tables.answers import Answers

KEPT = Path(__file__).parents[1] / "season_files/kept"
S02 = KEPT / "S02-bang-tong-hop-co-loi/tonghop.xlsx"


def checked(*texts, rules=None):
    """Return what is found in the last of some tables, each written as CSV."""
    return check_files([(f"{n}.csv", text.encode()) for n, text in enumerate(texts)], rules)[-1]


def found(*texts, rules=None):
    """Return kind and cell of each finding and remark."""
    return [f"{one.kind} {one.fault.cell}" for one in checked(*texts, rules=rules).findings]


def told(result):
    """Return the wrong cells, and a question mark for each question."""
    return " ".join([*(fault.cell for fault in result.faults), *"?" * len(result.questions)])


def answered(raw, name="a.csv"):
    """Return what is told at first, after a yes to each question, and after a no."""
    (first,) = check_files(files := [(name, raw)])
    chosen = (tuple((one.question, said) for one in first.questions) for said in ("co", "khong"))
    return [told(first), *(told(*check_files(files, None, Answers(chosen=c))) for c in chosen)]


def passed(results):
    """Check the ledger's own results, see that they have no fault, and return what was found."""
    (result,) = check_files([("ket-qua.xlsx", results.workbook())])
    assert (result.faults, result.questions) == ([], []), (result.faults, result.questions)
    return result
