"""Under every setting of the steps, the start pages' tasks lead to a decision, and to nothing else.

Each task's page is opened. Meetings, files and confirmations go by their forms, the rest as acts.
"""

import re
from itertools import product

import pytest

from ledger.acts.correcting.requests import acts_that_record, request_of
from ledger.aggregates.scorecard import Scorecard
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import DISTRICT, HEAD, PAPER, STANDING, UNITS, A, member
from tests.pages.clerk import Clerk
from tests.regulations.ward import SEASON, under

RULES = """
id = "xa"
title = "Quy chế thi đua xã Mẫu"
valid_from = 2026-01-01
paper = { example = true, issuer = "UBND xã Mẫu", symbol = "QĐ-UBND", year = 2026, subject = "Quy chế" }
scale = { clause = "1", total = "100.00" }
scoring = { %s }
awards = [
  { clause = "1", code = "CO", name = "Cờ", by_place = true, places = 1, %s },
  { clause = "2", code = "GK", name = "Giấy khen", by_place = true, places = 1, threshold = "90.00" },
]
clauses = [{ id = "1", about = ["award"] }, { id = "2" }, %s]
"""
BEFORE = (
    'ballot_percent = 80, before = ["NOMINATED", "PROPOSED", "STANDARDS", "BALLOT", "PUBLISHED"]'
)
CLAUSES = """
  { id = "3", about = ["score.agree", "meeting.yearend", "award.file"] },
  { id = "4", text = "Có mô hình mới.", by_hand = true },
"""
OPTIONAL = {
    "cluster.hold-conference", "cluster.receive-files", "cluster.find-standards",
    "cluster.publish-awards", "award.record-ballot", "conduct.confirm-conditions",
}  # fmt: skip
CRITERIA = [
    {"code": "1", "name": "Nhiệm vụ", "max": "100", "type": "graded", "scored_by": "SELF"},
    {"code": "2", "name": "Bị phê bình", "type": "penalty", "scored_by": "SELF"},
]
POINTS = {unit: 80 - n for n, unit in enumerate(UNITS)} | {A: 99, UNITS[-1]: 95}
AWARDS = [{"unit": A, "level": "CO"}, {"unit": UNITS[-1], "level": "GK"}]
C1 = {"season": SEASON, "cluster": "C1"}
SWITCHES = ("self", "review", "agreed", "at_conference")
SETTINGS = [
    pytest.param(on, optional, id="-".join((*on, "all" if optional else "none")), marks=marks)
    for *values, optional in product((True, False), repeat=5)
    for on in [[name for name, value in zip(SWITCHES, values, strict=True) if value]]
    for marks in [() if optional and all(values) else pytest.mark.rotates(parts=10)]
    if "agreed" in on or "at_conference" not in on
]


def tasks(clerk: Clerk) -> dict[str, str]:
    """Return the addresses of the start page's tasks, by act."""
    clerk.open("/")
    links = (a for card in clerk.page.main.all("section", class_="tasks") for a in card.all("a"))
    paths = (a.attributes["href"] for a in links if f"season={SEASON}" in a.attributes["href"])
    return {re.findall(r"/acts/([\w.-]+)", path)[0]: path for path in paths}


def first_points(ward, act: str, by=None) -> None:
    for unit, points in POINTS.items():
        lines = [{"criterion": "1", "points": str(points)}, {"criterion": "2", "points": "-1"}]
        ward.put(act, by or member(unit), lines=lines, **ward.of(unit))


def do(ward, clerk: Clerk, by, act: str) -> None:  # noqa: C901 — a case for each act
    stage, signed = ward.stand.ledger.state(Scorecard, SEASON, A).stage, {"document": PAPER}
    match act:
        case "scorecard.submit":
            first_points(ward, act)
        case "cluster.adjust" if stage == "EMPTY":
            first_points(ward, "scorecard.enter", by)
        case "cluster.adjust":
            table = [{"unit": u, "opened": stage == "SUBMITTED", "completed": True} for u in UNITS]
            ward.put(act, by, table=table, with_deputy=True, **C1)
        case "cluster.agree-scores":
            ward.put(act, by, cards=[{"unit": unit} for unit in UNITS], **C1)
        case "cluster.verify-scores":
            ward.put(act, by, **C1)
        case "cluster.find-standards":
            ward.put(act, by, lines=AWARDS[:1], standards=["Điều 26"], **signed, **C1)
        case "cluster.publish-awards":
            days = {"first_day": "2026-12-01", "last_day": "2026-12-25"}
            ward.put(act, by, lines=AWARDS[:1], **days, **signed, **C1)
        case "award.record-ballot":
            votes = {"members": 5, "present": 5, "results": [{"unit": A, "in_favour": 5}]}
            ward.put(act, by, season=SEASON, level="CO", **votes, **signed)
        case "award.propose-all":
            ward.put(act, by, season=SEASON, lines=AWARDS, **signed)
        case "award.decide-all":
            lines = [award | {"outcome": "GRANTED"} for award in AWARDS]
            ward.put(act, by, season=SEASON, lines=lines, **signed)
        case _:
            send(clerk)


def send(clerk: Clerk) -> None:
    typed = {
        name: "Biên bản số 3/BB ngày 26/12/2026"
        for name in clerk.named(".printed")
        if name in ("minutes.printed", "document.printed")
    }
    typed |= {name: [*UNITS[1:]] for name in clerk.named("alike")}
    typed |= dict.fromkeys(clerk.named("chair"), f"Phường {HEAD.body}")
    checked = clerk.press("Kiểm tra", typed)
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    assert clerk.press("Ghi vào sổ", dict.fromkeys(clerk.named("_sure"), "1")).startswith("Đã ghi")


def steps_of(on: list[str], *, optional: bool) -> set[str]:
    agreement = "cluster.hold-preparatory" if optional else "cluster.agree-scores"
    exists = {
        "scorecard.submit": "self" in on,
        "cluster.adjust": "review" in on or "self" not in on,
        "cluster.hold-conference" if "at_conference" in on else agreement: "agreed" in on,
    }
    always = {"cluster.verify-scores", "award.propose-all", "award.decide-all"}
    return always.union(filter(exists.get, exists), OPTIONAL if optional else ())


@pytest.mark.parametrize(("on", "optional"), SETTINGS)
def test_the_tasks_are_the_steps_of_the_regulation(stand, at_desk, on, optional):
    scoring = ", ".join(f"{name} = {str(name in on).lower()}" for name in SWITCHES)
    text = RULES % (scoring, *((BEFORE, CLAUSES) if optional else ("before = []", "")))
    ward, steps, done = under(stand, text, CRITERIA), steps_of(on, optional=optional), []
    people = (member(A), *([HEAD] if "review" in on else []), STANDING, DISTRICT)
    for by in people:
        clerk = Clerk(at_desk(by.person).client)
        while waiting := tasks(clerk):
            assert waiting.keys() <= steps
            act, path = next(iter(waiting.items()))
            assert done.count(act) <= (act == "cluster.adjust"), done
            page = clerk.open(path)
            assert "cluster.hold-preparatory" in steps or "trừ bị" not in page
            do(ward, clerk, by, act)
            done.append(act)
    assert {*done} == steps
    assert [one.says for one in findings_of_season(stand.ledger, SEASON).findings] == []
    decided = [stand.ledger.journal.history(f"award/{SEASON}/{a['unit']}")[-1] for a in AWARDS]
    assert [(r.facts.outcome, r.clause) for r in decided] == [("GRANTED", "1"), ("GRANTED", "2")]
    card = " ".join(r.facts.words() for r in stand.ledger.state(Scorecard, SEASON, A).past)
    assert ("trừ bị" in card) == ("cluster.hold-preparatory" in steps)


@pytest.mark.parametrize("agreed", [[], [A]])
def test_a_conference_is_read_back_with_only_the_cards_that_it_agreed(office, agreed):
    text = RULES % ("review = false, at_conference = true", "before = []", "")
    first_points(ward := under(office.stand, text, CRITERIA), "scorecard.submit")
    events = ward.put(
        "cluster.hold-conference", STANDING, meeting="TK", chair=A, elected=AWARDS, minutes=PAPER,
        attendance=[{"unit": unit, "came": ["LEADER"]} for unit in UNITS],
        cards=[{"unit": unit} for unit in agreed], **C1,
    ).events  # fmt: skip
    act, *_ = acts_that_record(events)
    cards = request_of(office.stand.ledger, act, events)["cards"]
    assert (act.name, [card["unit"] for card in cards]) == ("cluster.hold-conference", agreed)
