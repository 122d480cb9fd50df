"""A program with a reading pass reads feeds and reports, nothing else, and only while it is valid."""

import json
import re
from contextlib import closing
from datetime import timedelta
from functools import partial
from hashlib import sha256

import psycopg
from starlette.testclient import TestClient

from api.app import create_app
from api.sign_in.identity import identity
from ledger.accounts.local_accounts import LOCAL
from ledger.accounts.passes.overview import list_passes
from ledger.accounts.passes.secret import PREFIX, issue
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.values import viet_day
from ledger.questions.reporting.feeds import FEEDS
from tests.acts.conftest import ADMIN, COUNCIL, STANDING, A
from tests.api.test_identity import settings
from tests.desk.test_own_card import fill, way
from tests.desk.test_recording import confirm
from tests.inspection.case_files.test_case_pages import LAW, tables_with
from tests.opening import open_ledger
from tests.pages.conftest import application

FEED = "/v1/feeds/scores"
PAGE = "/desk/PNV:ADMIN/reading-passes"
AS_ADMIN = ("--as", "q-01:PNV:ADMIN")
BASIC = 'Basic realm="thidua"'
WRONG = PREFIX + "0" * 64


def program(ledger):
    return TestClient(application(ledger), raise_server_exceptions=False)


def bearer(secret):
    return {"Authorization": f"Bearer {secret}"}


def test_a_pass_is_shown_once_stored_nowhere_and_revoked_on_the_page(office, at_desk):
    admin, ledger = at_desk(ADMIN.person), office.stand.ledger
    form = admin.read("/desk/PNV:ADMIN/acts/reading-pass.issue").main
    until = form.one("input", name="until").attributes["value"]
    assert until == viet_day(ledger.today() + timedelta(days=365))
    shown = admin.send(PAGE, name="Excel của Văn phòng", until=until)
    secret = shown.main.one("input", id="secret").attributes["value"]
    assert shown.response.headers["cache-control"] == "no-store"
    assert "chưa dùng" in admin.read(PAGE).main.text

    assert program(ledger).get(FEED, auth=("ai cũng được", secret)).status_code == 200
    after = admin.read(PAGE)
    assert "chưa dùng" not in after.main.text
    assert secret not in after.response.text
    assert tables_with(office, secret.removeprefix(PREFIX)) == set()

    yesterday = viet_day(ledger.today() - timedelta(days=1))
    again = admin.send(PAGE, 422, name="Excel của Văn phòng", until=yesterday).main.text
    assert "mang tên này" in again
    assert "cuối của khóa phải từ" in again
    assert len(admin.send(PAGE, 422, name="", until="mai").main.all("span", class_="fault")) == 2

    clerk, own = at_desk(STANDING.person), "/desk/PNV:STANDING_BODY/reading-passes"
    clerk.read(own, 403)
    clerk.send(own, 403, name="Máy khác", until=until)
    clerk.send(f"{own}/revocations", 403, number="1")
    for _ in range(2):
        assert "Đã thu hồi khóa số 1" in admin.send(f"{PAGE}/revocations", number="1").main.text
    assert program(ledger).get(FEED, headers=bearer(secret)).status_code == 401


def test_the_administrator_agrees_to_share_reports_and_withdraws_on_that_page(at_desk):
    admin = at_desk(ADMIN.person)
    assert "Kho báo cáo chung" not in admin.read(PAGE).main.text
    admin.client.app.state.shares_at_first = False
    for state, step in (("Sổ không gửi", "Đồng ý gửi"), ("Sổ đang gửi", "Thôi gửi")):
        page = admin.read(PAGE)
        assert state in page.main.text
        confirm(admin, fill(admin, way(page, step)))
    admin.client.app.state.shares_at_first = True
    assert "Sổ không gửi" in admin.read(PAGE).main.text


def test_a_pass_opens_feeds_and_reports_and_no_other_route(office):
    ledger = office.stand.ledger
    secret, client = issue(ledger, "Excel", by=ADMIN).secret, program(ledger)
    head, opened = ledger.journal.head()[0], set()
    given = {"season": "2024", "feed": "scores", "hat": "PNV:ADMIN", "unit": A}
    for route in client.app.routes:
        path = re.sub(r"\{(\w+)[^}]*\}", lambda name: given.get(name[1], "1"), route.path)
        for method in getattr(route, "methods", None) or {"GET"}:
            ask = partial(client.request, method, path, follow_redirects=False)
            for sent in ({"headers": bearer(secret)}, {"auth": ("x", secret)}):
                status = ask(**sent).status_code
                if status != 401 and status != ask().status_code:  # open paths answer anybody
                    opened.add((method, route.path))
    assert len(client.app.routes) > 300
    assert ("GET", "/v1/feeds/{feed}") in opened
    assert opened == {
        (method, route.path)
        for route in client.app.routes
        if route.path.startswith(("/v1/feeds", "/v1/seasons/{season}/reports/"))
        for method in route.methods & {"GET", "HEAD"}
    }
    assert ledger.journal.head()[0] == head
    described = {
        (method.upper(), path)
        for path, operations in client.app.openapi()["paths"].items()
        for method, operation in operations.items()
        if {"readingPassBasic": []} in operation["security"]
    }
    assert ("GET", "/v1/feeds/{feed}") in described


def test_a_pass_sees_what_a_reporting_system_sees_however_people_sign_in(office, at_desk, tmp_path):
    ledger = office.stand.ledger
    office.reviewed(A)
    role = {"body": "PNV", "role": "FEED_CONSUMER", "from_day": "2024-01-01"}
    office.put("role.grant", ADMIN, person="q-may", **role)
    secret, consumer = issue(ledger, "Excel", by=ADMIN).secret, at_desk("q-may").client
    for name in FEEDS:
        seen = consumer.get(f"/v1/feeds/{name}?format=csv&season=2024")
        own = program(ledger).get(seen.url, headers=bearer(secret))
        assert (name, own.status_code, own.content) == (name, 200, seen.content)
    provider = {"issuer": "https://danh-tinh.example", "client_id": "so-cai"}
    for given in ({"issuer": LOCAL}, provider, {"demo": True}):
        client = TestClient(create_app(ledger, identity(settings(tmp_path, **given)), pages=False))
        assert client.get(FEED, headers=bearer(secret)).status_code == 200
        assert client.get(FEED, auth=("", f" {secret}\n")).status_code == 200


def test_programs_are_asked_for_a_password_and_people_never(office, at_desk):
    client = program(office.stand.ledger)
    garbled = {"Authorization": "Basic ???a"}
    for path in (FEED, "/v1/seasons/2024/reports/awards.csv"):
        for sent in ({}, {"auth": ("x", WRONG)}, {"headers": bearer(WRONG)}, {"headers": garbled}):
            answer = client.get(path, **sent)
            assert answer.status_code == 401
            assert answer.headers.get_list("www-authenticate")[0] == BASIC
            assert WRONG not in answer.text
    for following in ({"Sec-Fetch-Mode": "navigate"}, {"Upgrade-Insecure-Requests": "1"}):
        for path in (FEED, "/seasons/2024"):
            answer = client.get(path, headers={"Accept": "text/html", **following})
            assert (answer.status_code, "Đăng nhập" in answer.text) == (401, True)
            assert "Basic" not in answer.headers["www-authenticate"]
    assert "Basic" not in client.get("/v1/events").headers["www-authenticate"]
    browser = at_desk(STANDING.person).client
    assert browser.get(FEED).status_code == 200
    assert browser.get(FEED, auth=("x", WRONG)).status_code == 200


def test_revocation_and_expiry_act_at_once_in_another_worker(office):
    ledger, today = office.stand.ledger, office.stand.ledger.today()
    short, long = issue(ledger, "Một ngày", today, by=ADMIN), issue(ledger, "Một năm", by=ADMIN)
    with closing(open_ledger(office.stand.service, pool=1)) as other:
        other.today, client = ledger.today, program(other)

        def statuses():
            return [client.get(FEED, headers=bearer(p.secret)).status_code for p in (short, long)]

        assert statuses() == [200, 200]
        other.today = lambda: today + timedelta(days=1)
        assert statuses() == [401, 200]
        (revoked,) = office.put("reading-pass.revoke", ADMIN, pass_number=2).events
        assert statuses() == [401, 401]
    office.refused(Refused, "reading-pass.revoke", ADMIN, pass_number=2)
    office.refused(Refused, "reading-pass.revoke", ADMIN, pass_number=3)
    office.refused(NotAllowed, "reading-pass.revoke", STANDING, pass_number=1)
    undone = {"position": revoked.position, "reason": "nhầm"}
    assert "hãy thu hồi" in office.refused(Refused, "event.declare-error", ADMIN, **undone).says
    again = {"name": "Lại", "pass_sha256": sha256(long.secret.encode()).hexdigest()}
    assert (
        "đã từng cấp"
        in office.refused(
            Refused, "reading-pass.issue", ADMIN, until=today.isoformat(), **again
        ).says
    )


def test_a_use_is_written_once_a_minute_and_an_erased_name_leaves_the_pass_valid(office):
    ledger = office.stand.ledger
    secret, client = issue(ledger, "Máy chị Hường", by=ADMIN).secret, program(ledger)
    issued = ledger.journal.head()[0]

    def used():
        assert client.get(FEED, headers=bearer(secret)).status_code == 200
        return list_passes(ledger, by=ADMIN)[0].last_used

    first = used()
    assert used() == first
    with psycopg.connect(office.stand.owner) as owner:
        owner.execute("update desk.pass_uses set used = used - interval '61 seconds'")
    approver = STANDING.model_dump(mode="json")
    office.put("erasure.order", COUNCIL, council="HD", positions=[issued], approver=approver, **LAW)
    assert used() > first
    assert list_passes(ledger, by=ADMIN)[0].name is None
    assert tables_with(office, "Hường") == set()


def test_passes_are_issued_listed_and_revoked_by_command(office, thidua):
    status, said, told = thidua(office, "reading-pass", "issue", "Power BI", *AS_ADMIN)
    assert (status, told) == (0, "")
    secret, client = said.splitlines()[-1], program(office.stand.ledger)
    assert client.get(FEED, headers=bearer(secret)).status_code == 200
    row = json.loads(thidua(office, "reading-pass", "list", *AS_ADMIN, "--json")[1])
    assert (row["name"], row["valid"], row["issuer_left"]) == ("Power BI", True, False)
    assert row["last_used"]
    assert thidua(office, "reading-pass", "list", "--as", "q-02:PNV:STANDING_BODY")[:2] == (1, "")
    assert thidua(office, "reading-pass", "revoke", "1", *AS_ADMIN)[0] == 0
    assert "1\tPower BI\tđã thu hồi lúc" in thidua(office, "reading-pass", "list", *AS_ADMIN)[1]
    assert client.get(FEED, headers=bearer(secret)).status_code == 401
