"""The pages of the demo's running season say that its regulation is invented; no others do."""

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.demo.persons import INSPECTOR
from ledger.demo.places import RUNNING_SEASON
from tests.demo.whole import demo_application, whole_demo

pytestmark = pytest.mark.slow
PAGES = (
    "",
    "/awards",
    "/units/PA/scorecard",
    "/units/PA/eligibility",
    "/clusters/CUM-06/standings",
)


@pytest.mark.resting
def test_the_pages_of_the_running_season_say_so(postgres, template):
    with whole_demo(postgres, template) as ledger:
        client = TestClient(demo_application(ledger))
        client.cookies.set("thidua-session", sessions.begin(ledger, INSPECTOR.id))
        for season in RUNNING_SEASON, "2024":
            for page in PAGES:
                answer = client.get(f"/seasons/{season}{page}")
                assert answer.status_code == 200
                assert ("Quy chế hư cấu" in answer.text) == (season == RUNNING_SEASON), (
                    season,
                    page,
                )
