"""The page of a scorecard keeps parts between requests, and still shows what is recorded now."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from api.pages.scoring.units import line_for_table, row_start_html
from ledger.aggregates.party_rating import PartyRating
from ledger.questions.scoring.explanation import LineExplained
from tests.pages.conftest import Visit, application
from tests.pages.stage import HOSTILE, OWN, Stage, paper
from tests.pages.test_compare import LAST_YEAR, submit

CARD = "/seasons/2024/units/PA/scorecard"
SENT, RATED = date(2024, 11, 25), date(2024, 12, 10)


@pytest.fixture
def stage(stand):
    stage = Stage(stand.ledger)
    stage.who()
    stage.criteria()
    return stage


def send(stage, unit, points):
    figures = dict(zip(stage.leaves(), points, strict=True))
    submit(stage, f"scorecard/2024/{unit}", LAST_YEAR, figures, SENT)


def rate(stage):
    def record(rating):
        facts = {"rated_by": "QU", "as_of": RATED, "document": paper(300, RATED)}
        return rating.record("COMPLETED", status="OFFICIAL", covers=("PA",), **facts)

    return stage.put(PartyRating, "party-rating/2024/CB1", record, on=RATED)


def verdicts(ledger):
    """Return a function that reads the verdicts on the page, from one application."""
    app = application(ledger)
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in()

    def read(asked=""):
        sections = visit.read(CARD + asked).main.all("section")
        return next(one.text for one in sections if one.text.startswith("Khen thưởng"))

    return read


def test_the_rank_follows_the_other_cards_of_the_cluster(stand, stage):
    app = application(stand.ledger)
    visit = Visit(stand.ledger, app, TestClient(app))
    visit.sign_in()
    lower = ("100.00", *OWN["PA"][1:])
    send(stage, "PA", OWN["PA"])
    assert "dẫn đầu" not in visit.read(CARD).main.text
    send(stage, "PB", lower)
    assert "dẫn đầu" in visit.read(CARD).main.text
    send(stage, "PB", OWN["PA"])
    assert "đồng hạng 1" in visit.read(CARD).main.text


def test_the_verdicts_follow_the_card_and_the_party_rating(stand, stage):
    read = verdicts(stand.ledger)
    send(stage, "PA", OWN["PA"])
    first = read()
    send(stage, "PB", OWN["PB"])
    assert read() == first
    send(stage, "PA", ("100.00", *OWN["PA"][1:]))
    lowered = read()
    assert "752,00" in lowered
    assert "752,00" not in first
    rated = rate(stage)
    assert read() != lowered
    assert read(f"?as_of={rated - 1}") == lowered
    assert read("?valid_on=2024-12-09") == lowered


def test_the_name_of_a_criterion_is_never_markup():
    line = LineExplained(criterion="I.1", name=HOSTILE)
    row = row_start_html(line, line_for_table(line), {})
    assert "<script>" not in row
    assert "I.1. Thiếu biên bản &lt;script&gt;" in row
