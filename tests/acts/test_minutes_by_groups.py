"""The printed minutes of a preparatory meeting that left a group or the total unsettled."""

import pytest

from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from tests.acts.conftest import HEAD, A, member
from tests.acts.test_group_figures import CARD, CLUSTER, TOTAL, adjust_all
from tests.exports.documents.test_papers import texts


@pytest.mark.parametrize(
    ("code", "unsettled"),
    [("I", [True, False, False]), ("II", [False, True, True]), (TOTAL, [True, True, True])],
)
def test_no_line_below_an_unsettled_figure_is_printed_as_agreed(office, code, unsettled):
    office.reviewing(A)
    adjust_all(office, ("I.3", "74", "75"), ("II.4", "19", "20"), ("II", "187", "190"))
    office.put("scorecard.complete-review", HEAD, **CARD)
    about = {"kind": "SCORE", "unit": A, "criterion": code, "reason": "Trừ chưa đúng"}
    office.put("dispute.raise", member(A), code="KN", **about, **CLUSTER)
    cards = [{"unit": A, "unsettled": [code]}]
    office.put("cluster.agree-scores", HEAD, meeting=office.prepared(), cards=cards, **CLUSTER)
    drawing = DocumentBuilder(office.stand.ledger, "2024", lambda _: OfficeSettings())
    printed = texts(drawing.paper(PaperRequest(PaperKind.MINUTES, "C1")))
    assert ["chưa thống nhất" in text for text in printed if "Cụm chấm" in text] == unsettled
