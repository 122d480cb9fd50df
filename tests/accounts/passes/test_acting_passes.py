"""An acting pass acts as one person in one role, under /v1, and only while that role lasts."""

import re
from datetime import timedelta
from uuid import uuid4

import pytest
from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.accounts.passes.overview import own_passes
from ledger.accounts.passes.secret import PREFIX, issue_acting
from ledger.acts.act import ACTIONS
from ledger.aggregates.reading_pass import PASSES_STREAM
from ledger.kernel.actors import Role
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import viet_day
from ledger.settings import FIRST_START
from tests.acts.conftest import ADMIN, COUNCIL, FIRST, HEAD, OFFICE, PAPER, STANDING, A, actor
from tests.pages.conftest import application, as_demo

PAGE = "/acting-passes"
DAY = timedelta(days=1)
BATCH = "/v1/seasons/2024/reprimand-batches/2024-11/forwardings"
ERASURE = {
    "council": "HD",
    "law": "Nghị định 13/2023/NĐ-CP",
    "document": PAPER,
    "reason": "Yêu cầu",
}


def program(office, by, secret=None, **how):
    ledger = office.stand.ledger
    secret = secret or issue_acting(ledger, uuid4().hex, by=by, **how).secret
    headers = {"Authorization": f"Bearer {secret}", "Acting-As": f"{by.body}:{by.role}"}
    app = as_demo(application(ledger)) if how.get("on_trial") else application(ledger)
    return TestClient(app, headers=headers, follow_redirects=False)


def post(client, path, status=201, **body):
    answer = client.post(path, json=body, headers={"Idempotency-Key": uuid4().hex})
    assert answer.status_code == status, answer.text
    return answer.json()


def works(client):
    return {200: True, 401: False}[client.get("/v1/events/1").status_code]


def grant(office, person, body, role, day=FIRST):
    return office.put("role.grant", ADMIN, person=person, body=body, role=role, from_day=day)


def reprimand(kind):
    paper = {"printed": "Công văn 412", "date": "2024-11-05"}
    documents = [{"code": "R1", "kind": kind, "units": [A], "document": paper}]
    return {"month": "2024-11", "documents": documents}


def test_a_person_issues_a_pass_sees_it_once_and_revokes_it(office, at_desk):
    own, other, ledger = at_desk(OFFICE.person), at_desk(STANDING.person), office.stand.ledger
    role = own.read(PAGE).main.one("option").attributes["value"]
    form = {"name": "Văn thư", "until": viet_day(ledger.today()), "role": role}
    secret = own.send(PAGE, **form).main.one("input", id="secret").attributes["value"]
    client = program(office, OFFICE, secret)
    assert works(client)
    assert secret not in own.read(PAGE).response.text
    assert secret.removeprefix(PREFIX) not in repr(ledger.journal.history(PASSES_STREAM))
    assert "mang tên này" in own.send(PAGE, 422, **form).main.text
    assert "Văn thư" in at_desk(ADMIN.person).read("/desk/PNV:ADMIN/reading-passes").main.text
    assert "Văn thư" not in other.read(PAGE).main.text
    other.send(PAGE, 403, **form)
    other.send(f"{PAGE}/revocations", 403, number="1")
    own.send(f"{PAGE}/revocations", number="1")
    assert not works(client)


def test_the_person_sees_what_the_operator_issued(office, at_desk, thidua):
    who = ("--as", "q-06:VP:OFFICE")
    for number, revoker in enumerate((who, ("--as", "q-01:PNV:ADMIN")), 1):
        secret = thidua(office, "acting-pass", "issue", "Văn thư", *who)[1].splitlines()[-1]
        assert works(client := program(office, OFFICE, secret))
        assert thidua(office, "acting-pass", "revoke", number, *revoker)[0] == 0
        assert not works(client)
    assert "do người vận hành cấp" in at_desk(OFFICE.person).read(PAGE).main.text
    assert "nhân danh q-06:VP:OFFICE" in thidua(office, "acting-pass", "list", *who)[1]


def test_the_token_command_sends_an_office_to_the_pass(office, thidua, tmp_path, monkeypatch):
    monkeypatch.setenv("THIDUA_DATA", str(tmp_path))
    status, said, told = thidua(office, "token", "q-06")
    assert (status, said.count("."), "acting-pass issue" in told) == (0, 2, True)
    (tmp_path / FIRST_START).touch()
    status, said, told = thidua(office, "token", "q-06")
    assert (status, said, "acting-pass issue" in told) == (2, "", True)
    assert "THIDUA_ISSUER" not in told


def test_no_pass_is_issued_for_an_administrator_or_a_role_that_is_not_held(office):
    for by in (ADMIN, *(actor(f"n-{A}", A, role) for role in Role if role is not Role.MEMBER)):
        with pytest.raises(NotAllowed):
            issue_acting(office.stand.ledger, "Máy", by=by)


def test_no_route_takes_a_pass_in_another_role_or_outside_v1(office):
    for role in ("ADMIN", "STANDING_BODY"):
        grant(office, OFFICE.person, "PNV", role)
    client, refused = program(office, OFFICE), set()
    stranger = TestClient(client.app, follow_redirects=False, headers={"Authorization": "Bearer x"})
    head = office.stand.journal.head()[0]
    for route in client.app.routes:
        path = re.sub(r"\{[^}]*\}", "1", route.path.replace("{hat}", "VP:OFFICE"))
        for method in getattr(route, "methods", None) or {"GET"}:
            if not path.startswith("/v1/"):
                status = client.request(method, path).status_code
                assert status == 401 or status == stranger.request(method, path).status_code, path
            elif method not in {"GET", "HEAD"}:
                body = {"file": "0" * 64} if route.operation_id == "paper.sign" else {}
                for role in ("PNV:ADMIN", "PNV:STANDING_BODY"):
                    answer = client.request(method, path, json=body, headers={"Acting-As": role})
                    if answer.status_code == 403 and "Acting-As: VP:OFFICE" in answer.text:
                        refused.add((route.operation_id, role))
    acting = {
        operation["operationId"]
        for operations in client.app.openapi()["paths"].values()
        for operation in operations.values()
        if any(p["name"] == "acting-as" for p in operation.get("parameters", ()))
    }
    assert acting > {*ACTIONS}
    assert refused == {(name, r) for name in acting for r in ("PNV:ADMIN", "PNV:STANDING_BODY")}
    assert {r.role for a in ACTIONS.values() if a.stream == PASSES_STREAM for r in a.may} == {
        Role.ADMIN
    }
    today = str(office.stand.ledger.today())
    post(client, "/v1/reading-passes", 403, name="Máy", until=today, pass_sha256="0" * 64)
    assert office.stand.journal.head()[0] == head
    secret = client.headers["Authorization"].split()[1]
    for path in ("/v1/events/1", "/v1/feeds/scores"):
        assert client.get(path).status_code == 200
        assert client.get(path, auth=("x", secret)).status_code == 401


def test_entries_for_others_and_corrections_name_their_own_pass(office, at_desk):
    one, two = program(office, STANDING), program(office, STANDING)
    first = post(one, BATCH, on_behalf_of="VP", **reprimand("PHE_BINH"))["position"]
    corrects = {"position": first, "reason": "gõ nhầm"}
    events = post(two, BATCH, on_behalf_of="VP", corrects=corrects, **reprimand("NHAC_NHO"))[
        "events"
    ]
    at = office.stand.journal.at
    assert (at(first).by, at(first).correlation) == (STANDING, "pass/1")
    assert {at(event["position"]).correlation for event in events} == {"pass/2"}
    assert '"correlation":"pass/1"' in one.get(f"/v1/events/{first}").text
    assert "khóa ghi sổ số 1" in at_desk(OFFICE.person).read(f"/events/{first}").main.text
    assert grant(office, "q-99", "VP", "OFFICE").events[0].correlation is None


def test_a_pass_takes_no_role_back_though_its_person_is_an_administrator(office):
    grant(office, STANDING.person, "PNV", "ADMIN")
    body = office.put(
        "body.register", STANDING, code="MOI", name="Ban Mới", kind="OFFICE", from_day=FIRST
    )
    grant(office, "q-99", "MOI", "OFFICE")
    asked = {"reason": "nhầm", "along": "DEPENDENT"}
    refusal = post(program(office, STANDING), f"/v1/events/{body.position}/errors", 403, **asked)
    assert "nhờ người quản trị" in refusal["detail"]
    office.put("event.declare-error", STANDING, position=body.position, **asked)


def test_a_pass_reads_no_name_that_only_another_role_of_its_person_sees(office):
    grant(office, STANDING.person, "VP", "OFFICE")
    named = office.put("person.name", STANDING, council="HD", person="q-07", name="Lê Một")
    for by, sees in ((STANDING, True), (actor(STANDING.person, "VP", "OFFICE"), False)):
        answer = program(office, by).get(f"/v1/events/{named.position}")
        assert (answer.status_code, "Lê Một" in answer.text) == (200, sees)


@pytest.mark.parametrize("again", ["granted", "ending taken back"])
def test_a_pass_ends_with_its_role_for_good(office, again):
    client, today = program(office, OFFICE), office.stand.ledger.today()
    grant(office, OFFICE.person, "TTT", "INSPECTOR")
    assert works(client)
    ended = office.put("role.end", ADMIN, to_day=today - DAY, **OFFICE.model_dump())
    assert not works(client)
    if again == "granted":
        grant(office, OFFICE.person, "VP", "OFFICE", today)
    else:
        office.put("event.declare-error", ADMIN, position=ended.position, reason="nhầm")
    assert (works(client), works(program(office, OFFICE))) == (False, True)
    assert [row.valid for row in own_passes(office.stand.ledger, OFFICE.person)] == [True, False]


def test_a_heads_pass_ends_when_the_unit_no_longer_leads(office):
    assert works(client := program(office, HEAD))
    history = office.stand.journal.history("cluster/C1")
    (assigned,) = (r for r in history if getattr(r.facts, "role", None) == "HEAD")
    office.put("event.declare-error", COUNCIL, position=assigned.position, reason="nhầm")
    assert not works(client)


def test_a_pass_ends_with_its_last_day_its_trial_or_its_persons_account(office, monkeypatch):
    ledger, today = office.stand.ledger, office.stand.ledger.today()
    clients = [program(office, OFFICE, **how) for how in ({"until": today}, {"on_trial": True}, {})]
    assert [*map(works, clients)] == [True, True, True]
    monkeypatch.setattr(ledger, "today", lambda: today + DAY)
    assert [*map(works, clients)] == [False, True, True]
    local_accounts.invite(ledger, OFFICE.person, by=ADMIN)
    assert [*map(works, clients)] == [False, False, True]
    local_accounts.invite(ledger, OFFICE.person, by=ADMIN)
    assert not works(clients[2])
    assert works(client := program(office, OFFICE))
    office.put("person.name", STANDING, council="HD", person=OFFICE.person, name="Lê Một")
    office.put("person.erase", STANDING, person=OFFICE.person, **ERASURE)
    assert not works(client)
