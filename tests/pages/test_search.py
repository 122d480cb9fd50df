"""The search finds each kind of thing by its words, with and without marks, and leads to it."""

from collections.abc import Iterator
from datetime import date

import pytest
from psycopg.conninfo import make_conninfo
from starlette.testclient import TestClient

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import viet_day
from ledger.questions.organising.body import body
from tests import server
from tests.conftest import Stand
from tests.opening import open_ledger
from tests.pages.conftest import Visit, application, begin_session, with_story

NAME = "Đặng Thị Ước"
CARD = "/seasons/2024/units/PB/scorecard"


@pytest.fixture(scope="module")
def place(postgres, template) -> Iterator[Stand]:
    """The season, and a person with a name."""
    with server.database(postgres, with_story(postgres, template)) as owner:
        ledger = open_ledger(make_conninfo(owner, user="thidua_app"), pool=4)
        ledger.today = lambda: date(2024, 12, 20)
        stand = Stand(owner, make_conninfo(owner, user="thidua_app"), ledger)
        try:
            clerk = Actor(person="p-001", body="PNV", role=Role.STANDING_BODY)
            named = ACTIONS["person.name"].body.model_validate({"name": NAME})
            put(ledger, "person.name", {"council": "HD", "person": "n-007"}, named, by=clerk)
            yield stand
            stand.check()
        finally:
            ledger.close()


@pytest.fixture
def search(place):
    """Search as one of the persons."""
    app = application(place.ledger)

    def searched(words: str, *, person: str = "p-003", **cut: str):
        visit = Visit(place.ledger, app, TestClient(app, raise_server_exceptions=False))
        visit.sign_in(person)
        visit.client.params = {"q": words, **cut}
        return visit.read("/search")

    return searched


@pytest.mark.parametrize(
    ("words", "leads_to", "where"),
    [
        ("Phường Bắc Sơn", CARD, "Phường Bắc Sơn"),
        ("phuong bac son", CARD, "Phường Bắc Sơn"),
        ("SON bac", CARD, "Phường Bắc Sơn"),
        ("pb", CARD, "Phường Bắc Sơn"),
        ("bắc s", CARD, "bắt đầu như vậy"),
        ("cum thi dua so 1", "/seasons/2024/clusters/C1/standings", "Cụm thi đua số 1"),
        ("cum truong cum so 1", "/bodies/PA", "Cụm thi đua số 1, năm 2024"),
        ("thanh tra vien", "/persons/p-003", "Thanh tra viên"),
        ("don vi thanh vien bac son", "/persons/p-012", "Phường Bắc Sơn"),
        ("cải cách hành chính", "/seasons/2024/events?criterion=II.2", "bộ tiêu chí năm 2024"),
        ("II.2", "/seasons/2024/events?criterion=II.2", "Cải cách hành chính"),
        ("bd1", "/seasons/2024/disputes/BD1", "Phường An Bình, năm 2024"),
        ("140/ubnd", "/documents/", "Nêu gần nhất tại"),
        ("van ban so 140", "/documents/", "Nêu gần nhất tại"),
        ("sự kiện số 49", "/events/49", "Sự kiện số 49"),
        ("49", "/events/49", "Sự kiện số 49"),
    ],
)
def test_each_kind_of_thing_is_found_by_its_words_in_any_writing(search, words, leads_to, where):
    page = search(words)
    assert [link for link in page.links if link.startswith(leads_to)]
    assert where in page.main.text


def test_words_that_nothing_has_are_answered_with_what_else_to_try(search):
    assert "Không tìm thấy gì cho «xyz»" in search("xyz").main.text
    assert "Hãy thử ít chữ hơn" in search("xyz").main.text


def test_signs_of_query_languages_are_ordinary_text(search):
    for words in ("' & | !", "%", "\\", "a:*b", "<b>", "*", "b'"):
        assert search(words).main.one("input", id="again").attributes["value"] == words


def test_a_person_is_found_by_name_only_by_those_who_may_see_names(search):
    for person, sees in (("p-003", True), ("p-001", True), ("p-002", True), ("p-011", False)):
        page = search("dang thi uoc", person=person)
        assert ("/persons/n-007" in page.links) is sees, person
        assert (NAME in page.main.text) is sees
    assert NAME not in search("n-007", person="p-011").main.text


def test_a_search_at_a_past_point_in_time_finds_what_was_known_then_and_says_so(search):
    assert "/documents/" in "".join(search("140/ubnd").links)
    then = search("140/ubnd", as_of="40")
    assert "/documents/" not in "".join(then.links)
    assert "Chỉ tìm trong những gì sổ cái đã biết đến sự kiện số 40" in then.main.text


def test_a_document_has_a_page_with_every_event_that_names_it(search, place):
    found = search("88/ubnd")
    (path,) = {link for link in found.links if link.startswith("/documents/")}
    app = application(place.ledger)
    visit = Visit(place.ledger, app, TestClient(app))
    visit.sign_in()
    page = visit.read(path)
    events = {link for link in page.links if link.startswith("/events/")}
    assert len(events) == 2  # forwarded with the month's documents, and applied to the card
    assert "Phê bình chậm báo cáo" in page.main.text
    visit.read("/documents/0123456789abcdef", 404)


def test_a_document_s_page_names_everybody_who_cites_its_file_under_whatever_name(search, place):
    ledger, clerk = place.ledger, Actor(person="p-001", body="PNV", role=Role.STANDING_BODY)
    file = ledger.keep_file(b"Ket qua", "text/plain", by=clerk, command="shared-file").sha256
    for printed in ("Báo cáo 901", "Kế hoạch 902"):
        given = {"subject": "Kết quả", "document": {"printed": printed, "file": file}}
        body = ACTIONS["evidence.provide"].body.model_validate(given | {"on_behalf_of": "HD"})
        put(ledger, "evidence.provide", {"season": "2024", "unit": "PB"}, body, by=clerk)
    app = application(ledger)
    visit = Visit(ledger, app, TestClient(app))
    visit.sign_in()
    path = next(link for link in search("bao cao 901").links if link.startswith("/documents/"))
    own, other = visit.read(path).main.one(class_="citing").all("li")
    assert "dẫn là văn bản này" in own.text
    assert "dẫn dưới tên khác: Kế hoạch 902" in other.text


def test_a_person_and_a_body_have_pages_that_lead_to_each_other(place):
    app = application(place.ledger)
    visit = Visit(place.ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in()
    person = visit.read("/persons/p-012")
    assert "Đơn vị thành viên, Phường Bắc Sơn" in person.main.text
    assert "/seasons/2024/events?person=p-012" in person.links
    body = visit.read("/bodies/PB")
    assert {"/persons/p-012", CARD} <= set(body.links)
    visit.read("/persons/p-999", 404)
    visit.read("/bodies/XX", 404)


def test_who_led_a_cluster_stands_on_its_page_on_the_unit_s_and_on_the_person_s(place):
    app = application(place.ledger)
    visit = Visit(place.ledger, app, TestClient(app, raise_server_exceptions=False))
    visit.sign_in()
    head = next(t for t in body(place.ledger, "C1").led if t.title.endswith("trưởng"))
    people = body(place.ledger, head.unit).people
    pages = ["/bodies/C1", f"/bodies/{head.unit}", *(f"/persons/{p.person}" for p in people)]
    for path in pages:
        text = visit.read(path).main.text
        assert head.title in text, path
        assert viet_day(head.from_day) in text, path


def test_programs_find_the_same_things_and_see_names_by_the_same_rule(place):
    client = TestClient(application(place.ledger))
    for person, sees in (("p-003", True), ("p-011", False)):
        begin_session(client, person)
        found = client.get("/v1/search", params={"q": "phuong bac son"}).json()
        assert [hit["code"] for hit in found["hits"][0]["found"]] == ["PB"]
        assert (NAME in client.get("/v1/search", params={"q": "dang thi uoc"}).text) is sees
        (paper,) = client.get("/v1/search", params={"q": "88/ubnd"}).json()["hits"]
        document = client.get(f"/v1/documents/{paper['found'][0]['code']}").json()
        assert document["total"] == 2
        assert client.get("/v1/persons/p-012").json()["roles"][0]["body"] == "PB"
        assert client.get("/v1/bodies/PB").json()["names"][0]["name"] == "Phường Bắc Sơn"
