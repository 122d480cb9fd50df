"""«Việc khác» lists what can be done now, the usual acts first; a search finds the rest."""

from ledger.acts.act import ACTIONS
from tests.acts.conftest import HEAD, STANDING, A
from tests.desk.test_recording import DESK


def listed(browser, path: str) -> list[str]:
    items = browser.read(path).main.one("div", id="acts").all("li")
    return [item.one("a").text for item in items if "hidden" not in item.attributes]


def test_an_act_is_listed_once_a_card_is_at_its_stage(office, at_desk):
    head, desk = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    adjust = ACTIONS["scorecard.adjust"].says
    assert adjust not in listed(head, desk)
    office.reviewing(A)
    assert adjust in listed(head, desk)


def test_usual_acts_come_first_and_a_search_finds_those_that_cannot_be_done_now(at_desk):
    clerk, accept = at_desk(STANDING.person), ACTIONS["complaint.accept"].says
    now = listed(clerk, DESK)
    assert now[0] == ACTIONS["season.open"].says
    assert accept not in now
    assert accept in listed(clerk, f"{DESK}?q=thu+ly")


def test_the_standing_body_sees_the_usual_acts_of_others_and_finds_their_rare_ones(office, at_desk):
    office.reviewing(A)
    clerk, rare = at_desk(STANDING.person), ACTIONS["scorecard.request-explanation"].says
    now = listed(clerk, DESK)
    assert ACTIONS["cluster.adjust"].says in now
    assert rare not in now
    assert rare in listed(clerk, f"{DESK}?q=giai+trinh")


def test_a_long_list_shows_the_usual_acts_and_folds_the_others(at_desk):
    acts = at_desk(STANDING.person).read(DESK).main.one("div", id="acts")
    (fold,) = [one for one in acts.all("details") if "open" not in one.attributes]
    assert {h.text for h in acts.all("h2")} - {h.text for h in fold.all("h2")} == {
        "Việc thường làm"
    }
    assert len(acts.all("li")) - len(fold.all("li")) < 20


def test_a_search_puts_an_act_before_those_that_only_share_its_heading(at_desk):
    found = listed(at_desk(STANDING.person), f"{DESK}?q=ra+soat")
    assert "rà soát" in found[0].lower()
    assert ACTIONS["cluster.adjust"].says in found
