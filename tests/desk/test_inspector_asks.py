"""By pages: an inspector asks, and the unit or its head finds the question and answers."""

from datetime import date

import pytest

from ledger.questions.inspecting.inquiries import inquiries
from tests.acts.conftest import HEAD, HEAD_UNIT, INSPECTOR, PAPER, STANDING, A, member
from tests.desk.test_recording import PDF, confirm

QUESTION = "Vì sao tiêu chí I.1 được cộng điểm? " * 6 + "Xin nêu rõ."


def waiting(page):
    return [a.attributes["href"] for a in page.main.all("a") if "Trả lời yêu cầu" in a.text]


@pytest.mark.resting
def test_a_head_answers_late_about_a_closed_season_while_the_next_one_runs(office, at_desk):
    office.reviewing(A)
    about = office.card(A).submitted_at
    office.put("season.close", STANDING, season="2024", reason="hết năm", document=PAPER)
    office.put(
        "season.open", STANDING, code="2025", name="Năm thi đua 2025", kind="CALENDAR",
        starts_on=date(2025, 1, 1), ends_on=date(2025, 12, 31), council="HD",
    )  # fmt: skip
    inspector, ask = at_desk(INSPECTOR.person), "/desk/TTT:INSPECTOR/acts/inquiry.ask"
    form = inspector.read(f"{ask}?season=2024&unit={A}&events={about}").main
    assert "checked" in form.one("input", name="events", value=str(about)).attributes
    typed = {"o.season": "2024", "o.unit": A, "on": "10/12/2024", "due": "12/12/2024"}
    check = inspector.send(ask, question=QUESTION, of_head="1", events=str(about), **typed)
    for link in confirm(inspector, check).main.all("a"):
        inspector.read(link.attributes["href"])
    asked = inspector.recorded

    head = at_desk(HEAD.person)
    (open_one,) = head.client.get("/v1/seasons/2024/inquiries").json()["inquiries"]
    assert (open_one["question"]["reason"], open_one["answers"]) == (QUESTION, [])
    assert head.client.get("/v1/seasons/1999/inquiries").status_code == 404
    (path,) = waiting(head.read("/"))
    assert waiting(head.read(f"/desk/{HEAD_UNIT}:HEAD/seasons/2024/work")) == [path]
    assert waiting(at_desk(member(A).person).read("/")) == []
    assert path.startswith(f"/desk/{HEAD_UNIT}:HEAD/")
    offered = [link for link in head.read(f"/events/{asked}").links if "inquiry.answer" in link]
    assert offered == [path]
    assert path in head.read(path.replace(":HEAD", ":MEMBER")).links
    form = head.read(path).main
    assert QUESTION in form.text
    assert "Vẫn trả lời được" in form.text
    typed = {"o.season": "2024", "o.unit": HEAD_UNIT, "document.printed": "Báo cáo số 5"}
    check = head.send(
        path.partition("?")[0], files={"document.upload": PDF}, inquiry=str(asked),
        answer="Minh chứng đến muộn.", on="15/12/2024", **typed,
    )  # fmt: skip
    assert "muộn 3 ngày" in confirm(head, check).main.text
    assert waiting(head.read("/")) == []
    (one,) = inquiries(head.ledger, "2024").inquiries
    assert (one.events, one.answers[0].reason) == ((about,), "Minh chứng đến muộn.")
    assert one.answers[0].documents[0].file
    assert one.answers[0].by.role == "HEAD"
