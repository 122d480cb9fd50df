"""Characters that do not belong: NUL anywhere, line feeds in a name."""

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from ledger.accounts import sessions
from ledger.aggregates.unit import Unit
from ledger.journal.mapper import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.operations.bootstrap import rebuild
from tests.api.office import FIRST, TODAY
from tests.api.test_accounts import ADMIN, office, signed_in  # noqa: F401 — a fixture

STANDING = "p-thuongtruc:TT:STANDING_BODY"
DESK = "/desk/TT:STANDING_BODY"
FORGED = "Phường Mới\nĐã duyệt: 1000 điểm"


@pytest.fixture(scope="module")
def pages(_still):
    return create_app(_still.ledger, _still.people.identity)


@pytest.fixture
def browser(pages, fresh):
    client = TestClient(pages, headers={"Origin": "http://testserver", "Accept": "text/html"})
    client.cookies.set("thidua-session", sessions.begin(fresh.ledger, "p-thuongtruc"))
    return client


@pytest.mark.parametrize(
    "address",
    [
        "/search?q=a%00b",
        "/v1/search?q=a%00b",
        "/persons/a%00b",
        "/documents/a%00b",
        "/seasons/2024/events?paper=a%00b",
        f"{DESK}/acts/unit.rename?unit=a%00b",
        f"{DESK}/acts/unit.rename?a%00b=1",
    ],
)
def test_an_address_with_a_nul_is_refused(browser, address):
    refused = browser.get(address)
    assert (refused.status_code, "U+0000" in refused.text) == (422, True)


@pytest.mark.parametrize(
    ("address", "sent"),
    [
        ("/sign-in/password", {"data": {"name": "a\0b", "password": "x"}}),
        (f"{DESK}/acts/unit.register", {"data": {"name": "a\0b"}}),
        (f"{DESK}/acts/unit.register", {"data": {"a\0b": "x"}}),
        (f"{DESK}/acts/unit.register", {"files": {"name": (None, "a\0b")}}),
    ],
)
def test_a_form_with_a_nul_is_refused(browser, address, sent):
    refused = browser.post(address, **sent)
    assert (refused.status_code, "U+0000" in refused.text) == (422, True)


@pytest.mark.parametrize(
    ("address", "field"),
    [
        (f"{DESK}/acts/unit.register", "document.upload"),
        ("/evidence", "bundle"),
        (f"{DESK}/season-files", "files"),
        (f"{DESK}/loads/reprimand.forward", "file"),
    ],
)
def test_a_file_with_a_nul_in_its_name_is_refused(browser, address, field):
    part = f'Content-Disposition: form-data; name="{field}"; filename="a\0b.txt"'
    refused = browser.post(
        address,
        content=f"--x\r\n{part}\r\n\r\nnội dung\r\n--x--\r\n".encode(),
        headers={"Content-Type": "multipart/form-data; boundary=x"},
    )
    assert (refused.status_code, "U+0000" in refused.text) == (422, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("address", "field", "content", "status"),
    [
        ("season-files", "files", "code,name,cluster\nPX09,Phường\0A,C1\n", 200),
        (
            "loads/reprimand.forward?season=2024",
            "file",
            "Văn bản,Đơn vị,\0\nCông văn\0 số 5,Phường\0 PX01,\0\n",
            422,
        ),
    ],
)
def test_a_table_with_a_nul_in_a_cell_is_answered_by_a_page(
    browser, address, field, content, status
):
    files = {field: ("units.csv", content.encode())}
    assert browser.post(f"{DESK}/{address}", files=files).status_code == status


def test_an_account_with_a_nul_is_nobodys(office):  # noqa: F811
    office.done(
        office.post(
            "/v1/persons/p-donvi/accounts", {"identity_issuer": "https://a", "account": "a"}, ADMIN
        )
    )
    assert signed_in(office, "p-\0").status_code in {401, 403}


@pytest.mark.parametrize("name", [FORGED, "Phường\tMới"])
@pytest.mark.parametrize("address", ["units/PX01/names", "bodies/TT/names", "clusters/C1/names"])
def test_a_name_of_several_lines_is_refused(fresh, address, name):
    refused = fresh.post(f"/v1/{address}", {"name": name, "from_day": "2024-06-01"}, STANDING)
    fault = refused.json()["errors"][0]
    assert (fault["pointer"], "một dòng" in fault["says"]) == ("/body/name", True)


def test_a_name_that_was_stored_with_several_lines_is_shown_on_one(web):
    def as_once_stored(unit):
        return unit.register("x", from_day=FIRST).model_copy(update={"name": FORGED})

    under = Mandate(by=Actor(person="p-quantri", body="TT", role=Role.ADMIN), on=TODAY)
    web.ledger.journal.decide(Unit, "unit/PX09", as_once_stored, under=under)
    rebuild(web.stand.owner, [])  # as the first start after an upgrade does
    for address in ("bodies/PX09", f"events/{web.head + 1}"):
        shown = web.get(f"/v1/{address}").text
        assert "Phường Mới Đã duyệt: 1000 điểm" in shown
        assert "Mới\\n" not in shown
