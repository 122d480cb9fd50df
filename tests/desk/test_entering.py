"""The clerk enters others' papers on their sheets; they see it, and can object."""

import pytest

from ledger.questions.organising.directory import names_now
from tests.acts.conftest import HEAD, HEAD_UNIT, PAPER, STANDING, UNITS, A
from tests.acts.test_disputes import escalated
from tests.acts.test_standing_in import MINUTES, adjusted
from tests.desk.test_recording import confirm

DESK = f"/desk/{STANDING.body}:STANDING_BODY"
AT = {"o.season": "2024", "o.cluster": "C1"}
REVIEW = f"{DESK}/seasons/2024/clusters/C1/review"


def links(page, says):
    return [a.attributes["href"] for a in page.main.all("a") if a.text.startswith(says)]


def chosen(page, name):
    options = page.main.one("select", name=name).all("option")
    return [one.attributes["value"] for one in options if "selected" in one.attributes]


@pytest.mark.resting
def test_the_list_of_work_leads_from_what_waits_for_the_head_to_the_heads_sheet(office, at_desk):
    office.submitted(A)
    clerk = at_desk(STANDING.person)
    board = clerk.read(f"{DESK}/seasons/2024/work")
    assert "Chờ cụm trưởng" in board.main.text
    assert f"Chờ đơn vị · {len(UNITS) - 1} đơn vị" in board.main.text
    (review,) = links(board, "ghi theo văn bản của cụm trưởng : Rà soát điểm")
    assert clerk.read(review).response.url.path == REVIEW
    for path in links(board, "ghi theo văn bản") + links(board, "nạp từ bảng tính"):
        clerk.read(path)


def test_a_step_is_entered_on_its_papers_day_and_the_next_form_has_that_paper(office, at_desk):
    office.submitted(A)
    clerk, act = at_desk(STANDING.person), f"{DESK}/acts/cluster.open-reviews"
    blank = clerk.read(f"{act}?season=2024&cluster=C1")
    assert chosen(blank, "on_behalf_of") == [HEAD_UNIT]
    assert "phải dẫn văn bản" in clerk.send(act, on_behalf_of=HEAD_UNIT, **AT).main.text
    check = clerk.send(act, on_behalf_of=HEAD_UNIT, **AT, **{"source.printed": MINUTES["printed"]})
    assert "ghi thay Cụm trưởng" in check.main.one("p", **{"class": "lead"}).text
    confirm(clerk, check)
    event = office.stand.journal.at(clerk.recorded)
    assert (event.by, event.author.role, str(event.on)) == (STANDING, "HEAD", "2024-12-10")
    sheet = clerk.read(REVIEW)
    assert sheet.main.one("input", name="source.printed").attributes["value"] == MINUTES["printed"]
    preview = clerk.send(REVIEW, **{"source.printed": MINUTES["printed"], f"{A}/I.1": "1"})
    assert chosen(preview, "on_behalf_of") == [HEAD_UNIT]


def test_a_body_with_two_roles_is_offered_in_each(office, at_desk):
    office.agreed(A)
    escalated(office)
    clerk, act = at_desk(STANDING.person), f"{DESK}/acts/dispute.state-position"
    offered = clerk.read(f"{act}?season=2024&dispute=YK1").main.one("select", name="on_behalf_of")
    values = {one.attributes["value"] for one in offered.all("option")}
    assert {f"{HEAD_UNIT}:HEAD", f"{HEAD_UNIT}:MEMBER", A, "HD"} <= values
    typed = {"o.season": "2024", "o.dispute": "YK1", "source.printed": PAPER["printed"]}
    confirm(clerk, clerk.send(act, on_behalf_of=f"{HEAD_UNIT}:HEAD", statement="Giữ", **typed))
    assert office.stand.journal.at(clerk.recorded).author.role == "HEAD"


def test_the_hearing_sheet_takes_the_councils_decision_from_the_clerk(office, at_desk):
    office.agreed(A)
    escalated(office)
    sheet = at_desk(STANDING.person).read("/seasons/2024/disputes/YK1/hearing")
    form = sheet.main.one("form", action=f"{DESK}/acts/dispute.decide")
    assert form.one("input", name="on_behalf_of").attributes["value"] == "HD"
    assert form.one("label", **{"for": "document.upload"}).text == "Bản đã ký"


def test_the_head_sees_the_entry_objects_and_the_clerk_is_told(office, at_desk):
    office.reviewing(A)
    entry = adjusted(office).position
    head, clerk = at_desk(HEAD.person), at_desk(STANDING.person)
    (about,) = head.read("/").main.all("a", href=f"/events/{entry}")
    assert about.text.startswith(f"{names_now(office.stand.ledger)[A]}: Điều chỉnh")
    (way,) = links(head.read("/"), "Phản đối")
    offered = head.read(way).main.all("input", name="entry")
    assert [one.attributes["value"] for one in offered if "checked" in one.attributes] == [
        str(entry)
    ]
    confirm(head, head.send(way.partition("?")[0], entry=str(entry), reason="Biên bản ghi 375"))
    assert "đã phản đối" in head.read("/").main.text
    (task,) = links(clerk.read(f"{DESK}/seasons/2024/work"), "Xem lại việc ghi thay bị phản đối")
    assert "Biên bản ghi 375" in clerk.read(task).main.text


def test_pages_and_feeds_name_who_did_it_and_who_entered_it(office, at_desk):
    office.reviewing(A)
    adjusted(office)
    clerk = at_desk(STANDING.person)
    for path in (f"/seasons/2024/units/{A}/scorecard", "/seasons/2024/events?entered=1"):
        assert "(Thường trực ghi thay)" in clerk.read(path).main.text
    (row,) = clerk.client.get("/v1/feeds/changes?season=2024").json()["rows"]
    assert (row["body"], row["on_behalf_of"], row["represented"]) == ("PNV", HEAD_UNIT, "HEAD")
    assert "3/BB-KTĐ" in row["document_number"]


def test_a_corrected_entry_opens_again_as_it_was_entered(office, at_desk):
    office.reviewing(A)
    entry, clerk = adjusted(office).position, at_desk(STANDING.person)
    again = clerk.read(f"{DESK}/corrections/{entry}")
    assert chosen(again, "on_behalf_of") == [HEAD_UNIT]
    assert again.main.one("input", name="source.printed").attributes["value"] == MINUTES["printed"]


def test_the_signed_copy_is_marked_optional_only_where_an_entry_needs_none(office, at_desk):
    office.reviewing(A)
    clerk = at_desk(STANDING.person)

    def label(act, paper):
        page = clerk.read(f"{DESK}/acts/{act}?season=2024&cluster=C1")
        return page.main.one("label", **{"for": f"{paper}.upload"}).text

    assert label("cluster.confirm-changes", "document") == "Bản đã ký"
    assert label("cluster.complete-reviews", "source") == "Bản đã ký (nếu có)"


def test_an_entry_for_nobody_asks_for_whom_it_is(office, at_desk):
    office.submitted(A)
    page = at_desk(STANDING.person).send(f"{DESK}/acts/cluster.open-reviews", **AT)
    assert "Ghi thay cho: còn để trống" in page.main.text
