"""`explain` takes TOTAL for the total, unless a criterion has that code."""

import json

from tests.acts.conftest import HEAD, PAPER, A, member, office, template

__all__ = ["office", "template"]


def explained(thidua, office, *criterion):
    status, printed, complaint = thidua(office, "explain", "2024", A, *criterion, "--json")
    assert status == 0, complaint
    return [line["criterion"] for line in json.loads(printed)["lines"]]


def test_total_in_any_case_is_the_stated_total_or_else_the_whole_card(thidua, office):
    office.reviewing(A)
    assert explained(thidua, office, "total") == explained(thidua, office)
    stated = {"criterion": "TONG-DIEM", "seen": "947.5", "points": "940", "documents": [PAPER]}
    office.put("scorecard.adjust", HEAD, reason="x", **stated, **office.of(A))
    for word in ("TOTAL", "Total"):
        assert explained(thidua, office, word) == explained(thidua, office, "TONG-DIEM")


def test_a_criterion_with_the_code_total_is_explained_itself(thidua, office):
    criteria = [
        {"code": code, "name": code, "max": "500", "type": "graded", "scored_by": "SELF"}
        for code in ("I", "TOTAL")
    ]
    issue = {"group": "CHUNG", "criteria": criteria, "reason": "x", "document": PAPER}
    office.put("criteria.issue", HEAD, season="2024", cluster="C1", **issue)
    own = [{"criterion": code, "points": "450"} for code in ("I", "TOTAL")]
    office.put("scorecard.submit", member(A), lines=own, **office.of(A))
    assert explained(thidua, office, "TOTAL") == ["TOTAL"]
