"""The pages on which people are invited, sign in with a password, and change it."""

import pytest

from ledger.accounts import local_accounts, one_time_codes, sessions
from ledger.accounts.password_attempts import FREE_ATTEMPTS
from tests.pages.conftest import as_demo
from tests.pages.reading import Read
from tests.sign_in.conftest import ADMIN
from tests.sign_in.test_local_accounts import OTHER, PASSWORD, opened

DESK = "/desk/TT:ADMIN/accounts"


def enter(browser, password=PASSWORD, name="van.an", **more):
    told = {"name": name, "password": password, **more}
    return browser.post("/sign-in/password", data=told, follow_redirects=False)


@pytest.fixture
def administrator(ledger, browser_of):
    """An administrator who has signed in."""
    opened(ledger, "p-admin", "quan.tri")
    browser = browser_of()
    assert enter(browser, name="quan.tri").status_code == 303
    return browser


def test_an_administrator_invites_on_a_page_and_the_link_lets_its_person_in(
    administrator, browser_of
):
    shown = Read(administrator.post(DESK, data={"person": "p-donvi"}))
    address = shown.main.one("input", id="address").attributes["value"]
    browser = browser_of()
    form = Read(browser.get(address))
    assert "Đặt tên đăng nhập" in form.main.text
    chosen = {"name": "van.an", "password": PASSWORD, "again": PASSWORD}
    entered = browser.post(address, data=chosen, follow_redirects=False)
    assert (entered.status_code, entered.headers["location"]) == (303, "/")
    assert "p-donvi" in browser.get("/").text
    used = browser.get(address)
    assert (used.status_code, "dùng một lần" in used.text) == (404, True)
    assert "van.an" in administrator.get(DESK).text


@pytest.mark.parametrize("path", [DESK, "/desk/PX03:MEMBER/accounts"])
def test_nobody_else_sees_accounts_or_invites(ledger, browser_of, path):
    opened(ledger)
    browser = browser_of()
    enter(browser)
    assert browser.get(path).status_code == 403
    assert browser.post(path, data={"person": "p-donvi"}).status_code == 403


def test_what_was_typed_on_an_invitation_comes_back_with_every_fault_but_never_a_password(
    ledger, browser_of
):
    invitation = local_accounts.invite(ledger, "p-donvi", by=ADMIN)
    told = {"name": "van.an", "password": "ngắn quá", "again": "khác", "email": "an"}
    answer = browser_of().post(invitation.path, data=told)
    assert answer.status_code == 422
    page = Read(answer)
    assert [a.attributes["href"] for a in page.main.one("section", class_="faults").all("a")] == [
        "#email",
        "#password",
        "#again",
    ]
    assert page.main.one("input", id="name").attributes["value"] == "van.an"
    assert "ngắn quá" not in answer.text


def test_every_field_for_a_password_is_masked_and_says_to_programs_what_it_is(ledger, browser_of):
    invitation = local_accounts.invite(ledger, "p-truong", by=ADMIN)
    opened(ledger)
    browser = browser_of()
    enter(browser)
    for path, filled in {
        invitation.path: ["new-password"] * 2,
        "/sign-in/password": ["current-password"],
        "/account": [
            "current-password",
            "new-password",
            "new-password",
            *["current-password"] * 2,
        ],
    }.items():
        fields = Read(browser.get(path)).main.all("input", type="password")
        assert [field.attributes["autocomplete"] for field in fields] == filled


def test_a_wrong_name_and_a_wrong_password_are_answered_alike(ledger, browser_of):
    opened(ledger)
    wrong = [
        enter(browser_of(), OTHER, name)
        for name in ("van.an", "khong.co")
        for _ in range(FREE_ATTEMPTS + 1)
    ]
    texts = [answer.text.replace("khong.co", "van.an") for answer in wrong]
    assert texts[: FREE_ATTEMPTS + 1] == texts[FREE_ATTEMPTS + 1 :]
    assert [answer.status_code for answer in wrong] == [*[403] * FREE_ATTEMPTS, 429] * 2
    assert wrong[FREE_ATTEMPTS].headers["retry-after"] == "5"


@pytest.mark.parametrize(
    ("to", "leads"),
    [
        ("/seasons/2024?as_of=5", "/seasons/2024?as_of=5"),
        ("https://ke-gian.example/", "/"),
        ("//ke-gian.example/", "/"),
        ("/\\ke-gian.example/", "/"),
        ("\t//ke-gian.example/", "/"),
    ],
)
def test_signing_in_leads_back_to_a_page_of_ours_only(ledger, browser_of, to, leads):
    opened(ledger)
    assert enter(browser_of(), to=to).headers["location"] == leads


def test_nobody_is_signed_in_from_another_sites_page(ledger, browser_of):
    opened(ledger)
    told = {"name": "van.an", "password": PASSWORD}
    elsewhere = {"Origin": "https://ke-gian.example"}
    answer = browser_of().post("/sign-in/password", data=told, headers=elsewhere)
    assert (answer.status_code, "set-cookie" in answer.headers) == (403, False)


def test_signing_in_begins_another_session_and_ends_the_one_before(ledger, browser_of):
    opened(ledger)
    browser = browser_of()
    enter(browser)
    first = browser.cookies["thidua-session"]
    answer = enter(browser)
    assert {"HttpOnly", "SameSite=lax"} <= {*answer.headers["set-cookie"].split("; ")}
    assert browser.cookies["thidua-session"] != first
    assert sessions.person_of(ledger, first) is None


def test_a_changed_password_ends_the_other_sessions_but_not_this_one(ledger, browser_of):
    opened(ledger)
    here, there = browser_of(), browser_of()
    enter(here)
    enter(there)
    told = {"now": PASSWORD, "password": OTHER, "again": OTHER}
    assert "Đã đổi mật khẩu" in here.post("/account/password", data=told).text
    assert there.get("/account").status_code == 401
    assert enter(there).status_code == 403
    assert enter(there, OTHER).status_code == 303


def test_people_change_their_address_for_letters_with_their_password(ledger, browser_of):
    opened(ledger, email="an@don-vi.example")
    browser = browser_of()
    enter(browser)

    def shown(**told):
        page = Read(browser.post("/account/email", data=told) if told else browser.get("/account"))
        return page.main.one("input", id="email").attributes.get("value", "")

    assert shown() == "an@don-vi.example"
    assert shown(now=OTHER, email="khac@don-vi.example") == "khac@don-vi.example"  # typed, not kept
    assert shown() == "an@don-vi.example"
    assert shown(now=PASSWORD, email="khac@don-vi.example") == shown() == "khac@don-vi.example"
    assert shown(now=PASSWORD, email="") == shown() == ""


def test_a_key_stays_while_its_code_is_mistyped(ledger, browser_of):
    opened(ledger)
    browser = browser_of()
    enter(browser)
    key = Read(browser.get("/account")).main.one("input", name="key").attributes["value"]
    answer = browser.post("/account/codes", data={"now": PASSWORD, "key": key, "code": "1"})
    assert answer.status_code == 422
    assert Read(answer).main.one("input", name="key").attributes["value"] == key
    assert one_time_codes.read_key(key)


def test_with_the_first_account_nobody_is_chosen_in_the_demo_any_more(ledger, pages, browser_of):
    as_demo(pages)
    browser = browser_of("127.0.0.1")
    assert browser.post("/", data={"person": "p-admin"}).status_code == 200
    others = browser.post(DESK, data={"person": "p-donvi"})
    assert (others.status_code, "mời chính anh/chị trước" in others.text) == (422, True)
    assert browser.post(DESK, data={"person": "p-admin"}).status_code == 200
    assert browser.get(DESK).status_code == 401  # whoever was chosen may have been anybody
    assert browser.post("/", data={"person": "p-admin"}).status_code == 403
    assert "Chọn một người" not in browser.get("/").text
    local_accounts.invite(ledger, "p-admin", by=ADMIN)
    assert browser.post("/", data={"person": "p-admin"}).status_code == 403
