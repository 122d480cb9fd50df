"""`signals`, `outcomes` and `what-if` in both languages, from the same cached answers."""

import json
import re

import pytest

from ledger.inspection.case_files.pinning import finding_as_signal
from ledger.inspection.signals.query import signals
from ledger.kernel.bilingual import prefer_english
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import HEAD, PAPER, A, Office, with_office
from tests.conftest import standing

OUR_WORDS = re.compile(r"\b(?:điểm|được|không|Nếu|việc|sự kiện|suất)\b")


@pytest.fixture(scope="module")
def office(postgres, template):
    """An office in which the head has cut a unit from 947.50 to just below a threshold."""
    with standing(postgres, with_office(postgres, template)) as stand:
        office = Office(stand)
        office.reviewing(A)
        office.put(
            "cluster.adjust", HEAD, season="2024", cluster="C1", reason="Late report",
            lines=[{"unit": A, "criterion": "I.1", "points": "332", "seen": "380"}],
            documents=[PAPER],
        )  # fmt: skip
        yield office


@pytest.mark.parametrize("command", ["signals 2024", "outcomes 2024", "what-if -"])
def test_both_languages_give_the_same_rows_and_totals(thidua, office, command):
    scenario = json.dumps({"season": "2024", "without": [office.stand.ledger.journal.head()[0]]})
    english, vietnamese = (
        thidua(office, "--lang", language, *command.split(), "--all", given=scenario)[1]
        for language in ("en", "vi")
    )
    assert "899.50" in english
    assert not OUR_WORDS.search(english.replace(PAPER["printed"], ""))
    assert len(english.splitlines()) == len(vietnamese.splitlines())
    totals = re.findall(r"\b(\d{3})\.(\d\d)\b", english.replace("900.00", ""))
    assert totals == re.findall(r"\b(\d{3}),(\d\d)\b", vietnamese.replace("900,00", ""))


def test_a_scenario_may_call_the_total_by_its_english_code(thidua, office):
    def answer(criterion):
        decision = {"kind": "SET_LINE", "unit": A, "criterion": criterion, "points": "910"}
        scenario = json.dumps({"season": "2024", "decisions": [decision]})
        return thidua(office, "what-if", "-", given=scenario)

    assert answer("TOTAL") == answer("TONG-DIEM")
    assert "→ 910,00" in answer("TOTAL")[1]


def test_reading_a_cached_signal_in_english_leaves_it_vietnamese(office):
    ledger = office.stand.ledger
    first = signals(ledger, "2024")
    sent = first.model_dump_json()
    assert "below the threshold of 900.00" in prefer_english(first.signals[0].says)
    again = signals(ledger, "2024")
    assert again.model_dump_json() == sent
    assert "dưới mốc 900" in sent
    assert "threshold" not in sent


def test_the_key_of_a_pinned_finding_depends_only_on_its_vietnamese(office):
    findings = findings_of_season(office.stand.ledger, "2024").findings
    assert findings
    for finding in findings:
        as_stored = type(finding)(**{**vars(finding), "says": "".join(finding.says)})
        assert finding_as_signal(finding).key == finding_as_signal(as_stored).key
