"""The page on which people see and end their open sessions."""

import pytest

from tests.pages.conftest import begin_session
from tests.pages.reading import Read


@pytest.fixture
def signed_in(browser_of):
    """Open a browser in which somebody is signed in."""

    def opened(person):
        browser = browser_of()
        begin_session(browser, person)
        return browser

    return opened


def marks(browser):
    buttons = Read(browser.get("/sessions")).main.all("button", name="mark")
    return [button.attributes["value"] for button in buttons]


def is_in(browser):
    return browser.get("/v1/events").status_code == 200


def test_people_end_their_own_sessions_elsewhere_and_see_nobody_elses(signed_in):
    here, there = signed_in("p-thanhtra"), signed_in("p-thanhtra")
    stranger = signed_in("p-truong")
    (elsewhere,) = marks(here)
    here.post("/sessions", data={"mark": elsewhere})
    assert [is_in(b) for b in (here, there, stranger)] == [True, False, True]


def test_nobody_but_an_administrator_ends_the_session_of_somebody_else(signed_in):
    administrator, clerk, other = (
        signed_in("p-admin"),
        signed_in("p-truong"),
        signed_in("p-thanhtra"),
    )
    ids = marks(administrator)
    assert len(ids) == 2
    for mark in ids:
        clerk.post("/sessions", data={"mark": mark})
    assert [is_in(b) for b in (administrator, other)] == [True, True]
    for mark in marks(administrator):
        administrator.post("/sessions", data={"mark": mark})
    assert [is_in(b) for b in (administrator, clerk, other)] == [True, False, False]


def test_all_other_sessions_of_a_person_end_at_once(signed_in):
    here, *elsewhere = (signed_in("p-thanhtra") for _ in range(3))
    here.post("/sessions", data={"all_others": "1"})
    assert [is_in(b) for b in (here, *elsewhere)] == [True, False, False]
