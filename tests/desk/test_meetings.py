"""The sheets of a cluster's meetings: one draft for its leaders, one act for everything decided."""

from datetime import date

import pytest

from tests.acts.conftest import (
    DEPUTY,
    HEAD,
    HEAD_UNIT,
    STANDING,
    UNITS,
    A,
    Office,
    member,
)
from tests.conftest import Stand
from tests.desk.test_own_card import confirm_twice
from tests.desk.test_recording import Browser, confirm
from tests.pages.reading import Read

B = UNITS[3]
DAY = date(2024, 12, 21)
SHEET = f"/desk/{HEAD_UNIT}:HEAD/seasons/2024/clusters/C1/preparatory-meeting"
CONFERENCE = SHEET.replace("preparatory-meeting", "year-end-conference")


@pytest.fixture
def office(stand: Stand) -> Office:
    office = Office(stand)
    stand.ledger.today = lambda: DAY
    for unit in (A, B):
        office.reviewed(unit)
    return office


@pytest.fixture
def head(at_desk) -> Browser:
    return at_desk(HEAD.person)


def typed(page: Read) -> dict[str, list[str]]:
    """What a browser would send from the sheet's form: each name with its values."""
    found: dict[str, list[str]] = {}
    form = page.main.one("form", class_="meeting")
    for field in form.all("input"):
        its = field.attributes
        if its.get("type") in {"checkbox", "radio"} and "checked" not in its:
            continue
        if its.get("type") != "file" and "name" in its:
            found.setdefault(its["name"], []).append(its.get("value", ""))
    for choice in form.all("select"):
        chosen = [o.attributes["value"] for o in choice.all("option") if "selected" in o.attributes]
        found.setdefault(choice.attributes["name"], []).append(chosen[0] if chosen else "")
    return found


def send(browser: Browser, page: Read, do: str = "check", **changed: list[str]) -> Read:
    action = page.main.one("form", class_="meeting").attributes["action"]
    sent = {**typed(page), **changed, "_do": [do]}
    return browser.send(action, **{name: values for name, values in sent.items() if values})


def number(page: Read, unit: str) -> str:
    """The number that a unit's fields have."""
    (name,) = [n for n, v in typed(page).items() if n.startswith("attendance.") and v == [unit]]
    return name.split(".")[1]


def test_a_head_records_the_meeting_and_all_cards_from_what_is_filled_in(head, office):
    before = head.recorded
    check = send(head, head.read(SHEET), **{"minutes.printed": ["Biên bản 07"]})
    assert "7 trên 7 thành viên dự, đủ 2/3" in check.main.text
    assert "không điều chỉnh được điểm nữa" in check.main.text
    receipt = confirm(head, check, _sure="1")
    assert "Đã ghi vào sổ" in receipt.main.text
    assert {office.card(unit).stage.value for unit in (A, B)} == {"AGREED"}
    recorded = head.recorded
    assert recorded == before + 4  # the meeting, who came, two cards
    again = confirm(head, check, _sure="1")
    assert (again.main.text, head.recorded) == (receipt.main.text, recorded)
    held = head.read(SHEET).main.text
    assert "Đã họp ngày 21/12/2024" in held
    assert "đã thống nhất" in held


def test_a_disagreement_stays_open_for_the_council_unless_it_was_settled(head, office):
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK-01", kind="SCORE",
        unit=A, criterion="II.1", claimed="175", reason="Đã xử lý xong",
    )  # fmt: skip
    page = head.read(SHEET)
    assert typed(page)[f"cards.{number(page, A)}.unsettled"][0] == "II.1"
    before = head.recorded
    confirm(head, send(head, page), _sure="1")
    agreed = {r.stream[-4:]: r.facts for r in office.stand.journal.since(before)}
    assert (agreed[A].unsettled, agreed[B].unsettled) == (("II.1",), ())
    held = head.read(SHEET)
    assert any("acts/dispute.escalate?season=2024&dispute=YK-01" in link for link in held.links)


def test_head_and_deputy_note_who_is_absent_in_one_draft(head, at_desk):
    deputy = at_desk(DEPUTY.person)
    ours = head.read(SHEET)
    theirs = deputy.read(SHEET.replace(f"{HEAD_UNIT}:HEAD", f"{DEPUTY.body}:DEPUTY"))
    send(head, ours, "save", **{f"attendance.{number(ours, A)}.came": []})
    send(deputy, theirs, "save", **{f"attendance.{number(theirs, B)}.came": []})
    both = typed(head.read(SHEET))
    came = {n for n in both if n.endswith(".came")}
    assert len(came) == len(UNITS) - 2
    refused = send(deputy, deputy.read(theirs.response.url.path))
    assert "khi được ủy quyền" in refused.main.text  # the head records it, or delegates that


def test_a_sheet_says_which_draft_it_showed_so_that_a_later_one_is_not_taken_for_seen(head):
    send(head, head.read(SHEET), "save")
    shown = typed(head.read(SHEET))
    (draft,) = shown["_form"]
    assert draft
    assert shown["_seen"] == [f"{draft}:1"]


@pytest.mark.parametrize(("answer", "stage"), [("go", "AGREED"), ("leave", "REVIEWED")])
def test_a_card_that_moved_since_the_sheet_was_opened_is_asked_about(head, office, answer, stage):
    page = head.read(SHEET)
    office.put(
        "scorecard.adjust", DEPUTY, season="2024", unit=A, criterion="I.1", points="370",
        seen="380", reason="Sai số liệu", documents=[{"printed": "Biên bản"}],
    )  # fmt: skip
    asked = send(head, page)
    assert "nay là 937,50, không còn là 947,50" in asked.main.text
    name = f"_moved.cards.{number(page, A)}.seen"
    check = head.send(asked.response.url.path, _do="settle", **{name: answer})
    confirm(head, check, _sure="1")
    assert (office.card(A).stage, office.card(B).stage) == (stage, "AGREED")


def test_what_is_wrong_is_told_at_once_and_nothing_typed_is_lost(head):
    page = head.read(SHEET)
    wrong = send(
        head, page,
        **{
            "chair": [""], "content": ["Đã bàn"],
            "lines.0.unit": [A], "lines.0.criterion": ["I.1"], "lines.0.points": ["999"],
        },
    )  # fmt: skip
    told = wrong.main.one("section", **{"class": "faults"}).text
    assert "Chủ trì" in told
    assert "999" in told or "tối đa" in told or "nằm ngoài" in told
    assert typed(wrong)["lines.0.points"] == ["999"]


def test_the_conference_votes_nominates_and_introduces_in_one_act(head, office):
    page = head.read(CONFERENCE)
    n = number(page, A)
    assert typed(page)[f"elected.{n}.level"] == [""]  # no award is chosen beforehand
    check = send(
        head, page,
        **{
            f"elected.{n}.level": ["CITY_FLAG"], f"elected.{n}.in_favour": ["7"],
            "introduced.0.unit": [B], "minutes.printed": ["Biên bản 09"],
        },
    )  # fmt: skip
    assert "Cờ thi đua" in check.main.text
    before = head.recorded
    confirm_twice(head, check)
    topics = [r.topic for r in office.stand.journal.since(before)]
    assert topics[-3:] == [
        "award.ballot-recorded.v1", "award.nominated.v1", "cluster.leadership-introduced.v1",
    ]  # fmt: skip


def test_only_the_cluster_s_leaders_and_their_clerk_see_the_sheet(at_desk):
    sheet = "seasons/2024/clusters/C1/preparatory-meeting"
    refused = at_desk(member(A).person).read(f"/desk/{A}:MEMBER/{sheet}", status=403)
    assert "là của" in refused.main.text
    entered = at_desk(STANDING.person).read(f"/desk/PNV:STANDING_BODY/{sheet}")
    assert "Cụm trưởng" in entered.main.one("select", name="on_behalf_of").text


def test_a_conference_with_more_votes_than_members_comes_back_with_everything_typed(head):
    page = head.read(CONFERENCE)
    n = number(page, A)
    wrong = send(
        head, page, **{f"elected.{n}.level": ["CITY_FLAG"], f"elected.{n}.in_favour": ["9"]}
    )
    told = wrong.main.one("section", **{"class": "faults"})
    assert "Phường PX01: " in told.text
    assert any(a.attributes["href"] == f"#elected.{n}" for a in told.all("a"))
    assert typed(wrong)[f"elected.{n}.in_favour"] == ["9"]


def test_a_confirmation_of_the_deputy_is_recorded_once(at_desk, office):
    office.put(
        "scorecard.adjust", HEAD, season="2024", unit=A, criterion="I.1", points="370",
        seen="380", reason="Sai số liệu", documents=[{"printed": "Biên bản"}],
    )  # fmt: skip
    deputy = at_desk(DEPUTY.person)
    where = {"o.season": "2024", "o.cluster": "C1", "_do": "check"}
    check = deputy.send(f"/desk/{DEPUTY.body}:DEPUTY/acts/cluster.confirm-changes", **where)
    assert "I.1 từ 380,00 thành 370,00" in check.main.text
    confirm_twice(deputy, check)
