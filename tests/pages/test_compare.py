"""Two seasons of one unit side by side: criteria may have been renamed, added or left out."""

from datetime import date
from decimal import Decimal

from starlette.testclient import TestClient

from ledger.aggregates.criteria import CriteriaDraft, CriteriaSet
from ledger.aggregates.scorecard import Scorecard, SelfScored
from ledger.aggregates.season import Season
from ledger.questions.scoring.side_by_side import side_by_side
from ledger.rulebook.regulation import regulation
from tests.pages.conftest import Visit, application
from tests.pages.stage import COUNCIL, HEAD, OWN, Stage, member, paper

LAST_YEAR, THIS_YEAR = "criteria/2024/C1/CHUNG", "criteria/2025/C1/CHUNG"


def submit(stage, stream, criteria, points, on):
    known = CriteriaSet.folded(criteria, stage.journal.history(criteria))
    lines = [SelfScored(criterion=c, points=p) for c, p in points.items()]
    stage.put(
        Scorecard, stream,
        lambda s: s.submit(lines, known.leaves("PA"), criteria=criteria, criteria_version=1),
        member("PA"), on,
    )  # fmt: skip


def test_two_seasons_of_a_unit_are_matched_by_criteria(stand):
    stage = Stage(stand.ledger)
    stage.who()
    stage.criteria()
    points = dict(zip(stage.leaves(), OWN["PA"], strict=True))
    submit(stage, "scorecard/2024/PA", LAST_YEAR, points, date(2024, 11, 25))

    first, last = date(2025, 1, 1), date(2025, 12, 31)
    stage.put(
        Season, "season/2025",
        lambda s: s.open(
            "Năm thi đua 2025", kind="CALENDAR", starts_on=first, ends_on=last, council=COUNCIL
        ),
        on=first,
    )  # fmt: skip
    (issued,) = stage.journal.history(LAST_YEAR)
    again = tuple(
        c.model_copy(update={"name": "Đất đai, môi trường"} if c.code == "I.3" else
                     {"code": "III.3"} if c.code == "III.1" else {})
        for c in issued.facts.criteria
    )  # fmt: skip
    stage.put(
        CriteriaSet, THIS_YEAR,
        lambda s: s.issue(CriteriaDraft(criteria=again, bonus_inside=True),
                          regulation=regulation(), document=paper(16, first)),
        HEAD, first,
    )  # fmt: skip
    points["III.3"] = points.pop("III.1")
    points["I.1"] = Decimal("290.00")
    submit(stage, "scorecard/2025/PA", THIS_YEAR, points, date(2025, 11, 25))

    answer = side_by_side(stand.ledger, ("2024", "PA"), ("2025", "PA"))
    rows = {row.criterion: row for row in answer.rows}
    assert rows["I.1"].difference == Decimal("290.00") - Decimal(OWN["PA"][0])
    assert (rows["I.3"].first.name, rows["I.3"].second.name) == (
        "Quản lý đất đai, trật tự xây dựng", "Đất đai, môi trường",
    )  # fmt: skip
    assert (rows["III.1"].second.on_card, rows["III.3"].first.on_card) == (False, False)

    app = application(stand.ledger)
    visit = Visit(stand.ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in()
    page = visit.read("/seasons/2024/units/PA/compare?in=2025")
    assert "năm 2025" in page.main.one("h1").text
    heads = [th.text for th in page.main.all("thead")[0].all("th")]
    assert heads[1:3] == ["Phường An Bình, năm 2024", "Phường An Bình, năm 2025"]
    assert page.main.text.count("không có tiêu chí này") == 2
