"""The page of a season's files tells what loading them will cause, as the check page of an act does."""

import re

import pytest

from ledger.questions.organising.directory import names_now
from ledger.questions.working_year.calendar import findings_of_season
from tests.desk import test_season_files_page as loading

clerk, directory = loading.clerk, loading.directory


@pytest.mark.resting
def test_the_findings_that_a_load_of_files_will_cause_are_shown_before_it(clerk, directory):
    page = loading.load(clerk, directory)
    shown = page.main.one("section", **{"aria-labelledby": "caused"}).all("li")
    assert "#caused" in page.links
    mark = page.main.one("input", name="_mark").attributes["value"]
    clerk.send(page.response.url.path, _do="record", _mark=mark)
    findings = findings_of_season(clerk.ledger, "2024").findings
    assert findings
    names = names_now(clerk.ledger)
    for finding in findings:
        parts = [names.replace_codes(part) for part in re.split("[()]", finding.says)]
        assert any(all(part in item.text for part in parts) for item in shown), finding.says
    assert len(shown) < len(findings)  # what several units owe is said once
    assert all(names.replace_codes(item.text) == item.text for item in shown)  # no codes
