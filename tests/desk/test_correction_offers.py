"""Who is offered a correction, and the sheet on which a self-score is corrected."""

from tests.acts.conftest import HEAD, PAPER, STANDING, UNITS, A, lines, member
from tests.desk.mistakes import mend, resent


def offers(browser, position):
    page = browser.read(f"/events/{position}").main
    return [link.text for link in page.all("a", href=f"/events/{position}/correction")]


def test_a_unit_is_offered_the_correction_of_its_self_score_until_the_review(office, at_desk):
    sent = office.put("scorecard.submit", member(A), lines=lines(), **office.of(A)).position
    unit, latest = at_desk(member(A).person), f"/desk/{A}:MEMBER/corrections"
    assert offers(unit, sent) == ["Sửa sai"]
    assert offers(at_desk(STANDING.person), sent) == ["Bỏ nếu ghi sai"]
    assert any(f"/{sent}" in link for link in unit.read(latest).links)
    office.put("scorecard.open-review", HEAD, **office.of(A))
    assert offers(unit, sent) == []
    assert not any(f"/{sent}" in link for link in unit.read(latest).links)
    asked = mend(unit, sent).main
    assert not asked.all(name="corrects.reason")
    assert "Thường trực" in asked.one(class_="faults").text


def test_a_head_is_offered_no_correction_on_a_locked_card(office, at_desk):
    office.verified(A)
    own = [event.position for event in office.card(A).past if event.by == HEAD]
    assert own
    assert not any(offers(at_desk(HEAD.person), position) for position in own)


def test_a_self_score_is_corrected_on_its_sheet_with_the_evidence_folded(office, at_desk):
    sent = office.put("scorecard.submit", member(A), lines=lines(), **office.of(A)).position
    sheet = mend(at_desk(member(A).person), sent).main.one("table", class_="sheet")
    figures = [cell for cell in sheet.all("td", class_="points") if cell.all("input")]
    assert len(figures) == len(sheet.all("details", class_="fold")) == len(lines())


def test_one_of_the_self_scores_that_a_clerk_entered_together_has_the_same_sheet(office, at_desk):
    entered = office.put(
        "cluster.submit-scores", STANDING, season="2024", cluster="C1", document=PAPER,
        lines=[line | {"unit": unit} for unit in (A, UNITS[3]) for line in lines()],
    )  # fmt: skip
    clerk = at_desk(STANDING.person)
    form = mend(clerk, entered.events[0].position)
    assert len(form.main.one("table", class_="sheet").all("details", class_="fold")) >= len(lines())
    assert "380 thành 379" in resent(clerk, form, {"lines.0.points": "379"}).main.text
