"""After awards are granted without a verification, only the missing record is mentioned."""

import re

import pytest

from ledger.desk.signing import papers
from ledger.exports.documents.document_builder import PaperRequest
from ledger.exports.documents.kinds import PERIODIC_REPORTS
from ledger.questions.awarding.eligibility import eligibility, is_unverified
from ledger.questions.awarding.unit_result import unit_result
from tests.acts.conftest import STANDING, UNITS, A, office, template
from tests.cli.conftest import thidua
from tests.desk.conftest import at_desk

__all__ = ["at_desk", "office", "template", "thidua"]

STILL_OPEN = re.compile("tạm tính|chờ thẩm định|có thể thay đổi", re.IGNORECASE)
NOT_RECORDED = re.compile("chưa ghi nhận (việc )?thẩm định", re.IGNORECASE)
PAGES = (
    "/seasons/2024",
    "/seasons/2024/units",
    "/seasons/2024/reports",
    "/seasons/2024/clusters/C1/standings",
    *(
        f"/seasons/2024/units/{u}/{page}"
        for u in UNITS[:2]
        for page in ("scorecard", "eligibility")
    ),
    f"/units/{A}/years",
)


@pytest.fixture
def agreed(office):
    for unit in UNITS:
        office.agreed(unit)
    office.rated(A)
    return office


@pytest.mark.resting
def test_pages_and_the_report_say_only_that_no_verification_is_recorded(agreed, at_desk):
    clerk = at_desk(STANDING.person)
    assert STILL_OPEN.search(clerk.read(PAGES[0]).main.text)
    agreed.granted(A)
    texts = {path: clerk.read(path).main.text for path in PAGES}
    year = PaperRequest(PERIODIC_REPORTS[1], "C1")
    texts["report"] = repr(papers.drawing(agreed.stand.ledger, "2024").paper(year))
    assert [name for name, text in texts.items() if STILL_OPEN.search(text)] == []
    assert [name for name, text in texts.items() if not NOT_RECORDED.search(text)] == []


def test_verdicts_stay_provisional_and_are_unverified_from_a_grant_until_a_verification(agreed):
    ledger, other = agreed.stand.ledger, UNITS[1]

    def state():
        answer = eligibility(ledger, "2024", other)
        assert unit_result(ledger, "2024", other).unverified == is_unverified(ledger, answer)
        return answer.verdicts[0].provisional, is_unverified(ledger, answer)

    assert state() == (True, False)
    agreed.granted(A)
    assert state() == (True, True)
    agreed.put("scorecard.verify", STANDING, **agreed.of(other))
    assert state() == (False, False)


@pytest.mark.resting
def test_commands_say_only_that_no_verification_is_recorded(agreed, thidua):
    agreed.granted(A)
    for unit in UNITS[:2]:
        said = {
            (language, command): thidua(agreed, "--lang", language, command, "2024", of)[1]
            for language in ("vi", "en")
            for command, of in (("eligibility", unit), ("explain", unit), ("standings", "C1"))
        }
        assert all(said.values())
        assert [
            k for k, text in said.items() if STILL_OPEN.search(text) or "provisional" in text
        ] == []
        assert NOT_RECORDED.search(said["vi", "eligibility"])
        assert "No verification of these points is recorded" in said["en", "eligibility"]
