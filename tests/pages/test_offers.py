"""What somebody may do, offered where they look for it."""

from urllib.parse import parse_qs, urlsplit

import pytest

from ledger.acts.act import ACTIONS
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput, walk_fields
from ledger.kernel.actors import Actor, Role

CARD = "/seasons/2024/units/PB/scorecard"
DESK = "/desk/PNV:STANDING_BODY"


def offered(page):
    """The acts that a page offers: names by address."""
    return {
        a.attributes["href"]: a.text
        for d in page.main.all("details", class_="offers")
        for a in d.all("a")
    }


def test_a_card_offers_the_acts_about_its_unit_to_whoever_may_submit_them(stranger):
    stranger.sign_in("p-011")
    found = offered(stranger.read(CARD))
    assert found["/desk/PA:HEAD/acts/award.nominate?season=2024&unit=PB"] == "Suy tôn"
    stranger.sign_in("p-012")
    assert not any("award.nominate" in path for path in offered(stranger.read(CARD)))


def test_a_card_offers_nothing_that_its_stage_refuses(stranger):
    """The council has verified this one, so its unit and its cluster change nothing there."""
    for person in ("p-011", "p-012"):
        stranger.sign_in(person)
        assert not any("/acts/scorecard." in path for path in offered(stranger.read(CARD)))


def test_a_head_hears_before_typing_that_agreed_scores_are_not_adjusted(stranger):
    stranger.sign_in("p-011")
    form = stranger.read("/desk/PA:HEAD/acts/scorecard.adjust?season=2024&unit=PB&criterion=I.3")
    assert "Sổ sẽ không nhận việc này" in form.main.text


def test_whoever_only_reads_is_offered_nothing(visit):
    assert offered(visit.read(CARD)) == {}


def test_an_event_offers_to_declare_it_an_error_only_to_whoever_may(stranger):
    stranger.sign_in("p-001")
    assert "/events/49/correction" in stranger.read("/events/49").links
    stranger.sign_in("p-011")  # the head recorded it, but the card is locked
    assert "/events/49/correction" not in stranger.read("/events/49").links
    assert stranger.client.get("/events/49/correction").url.path == "/desk/PA:HEAD/corrections/49"
    stranger.sign_in("p-013")
    assert not any("correction" in path for path in stranger.read("/events/49").links)


def test_an_event_is_filled_into_the_act_that_answers_it(stranger):
    """Event 49 adjusted a figure: the unit may disagree about exactly that."""
    stranger.sign_in("p-011")
    path = next(p for p in offered(stranger.read("/events/49")) if "dispute.raise" in p)
    assert parse_qs(urlsplit(path).query)["disputed"] == ["49"]
    form = stranger.read(path)
    chosen = [
        o
        for o in form.main.one("select", name="disputed").all("option")
        if "selected" in o.attributes
    ]
    assert [o.attributes["value"] for o in chosen] == ["49"]


def test_the_list_of_acts_is_searched_without_marks(stranger):
    stranger.sign_in("p-001")
    found = stranger.read(f"{DESK}?q=phe+binh").main.one("div", id="acts").all("a")
    assert found
    assert all("phê bình" in a.text for a in found)


def test_the_list_says_what_an_act_still_lacks(stranger):
    stranger.sign_in("p-001")
    acts = stranger.read(DESK).main.one("div", id="acts")
    item = next(li for li in acts.all("li") if li.text.startswith("Rút khiếu nại"))
    assert "Chưa có khiếu nại nào" in item.text


def test_a_form_first_asks_by_name_what_it_is_about_then_says_so(stranger):
    stranger.sign_in("p-001")
    asked = stranger.read(f"{DESK}/acts/conduct.record-discipline").main
    names = {o.text for o in asked.one("select", name="unit").all("option")}
    assert "Phường Bắc Sơn" in names
    form = stranger.read(f"{DESK}/acts/conduct.record-discipline?unit=PB").main
    assert "Đơn vị: Phường Bắc Sơn" in form.text
    assert not form.all("select", name="unit")


@pytest.mark.parametrize("act", ACTIONS)
def test_whatever_can_be_chosen_in_a_form_is_told_by_name(told, act):
    action, place = ACTIONS[act], {"season": "2024", "cluster": "C1", "unit": "PB", "council": "HD"}
    role = next((right.role for right in action.may if right.role), Role.COUNCIL)
    body = {Role.COUNCIL: "HD", Role.HEAD: "PA", Role.DEPUTY: "PB", Role.MEMBER: "PB"}.get(
        role, "PNV"
    )
    choices = Choices(told.ledger, Actor(person="p-001", body=body, role=role), action, place)
    for field in walk_fields(draw_fields(action.body, FormInput(), choices=choices)):
        assert field.label != field.name.rpartition(".")[2], field.name
        for code, name in field.choices.items():
            assert name, (field.name, code)
            assert name != code, field.name
