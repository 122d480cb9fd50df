"""On every route that takes an Idempotency-Key, one key serves one request."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.desk.signing import papers
from tests.api.office import ADJUSTED, CARD, HEAD

MINUTES = "/v1/seasons/2024/papers/minutes/C1/issues"
NOTICE = "/v1/seasons/2024/papers/review-notice/C1/issues"
CAME = [{"unit": unit, "came": ["LEADER"]} for unit in ("PX01", "PX02")]
HELD = {"meeting": "TB", "chair": "PX01", "attendance": CAME}
OTHER_ROLE = {"acting": "p-truong:PX01:MEMBER"}
REQUESTS = {
    "scorecard.adjust": (
        {"url": f"{CARD}/adjustments", "json": ADJUSTED},
        {"json": {**ADJUSTED, "points": "384"}},
        {"url": f"{CARD}/adjustments".replace("PX03", "PX02")},
    ),
    "file.keep": ({"url": "/v1/files", "content": b"%PDF-1.7 a"}, {"content": b"%PDF-1.7 b"}),
    "paper.issue": (
        {"url": MINUTES, "json": {"act": HELD}},
        {"json": {"act": {**HELD, "chair": "PX02"}}},
        {"json": {"act": HELD, "number": "7"}},
        {"json": {}},
        {"url": NOTICE},
    ),
    "paper.issue of the past": (
        {"url": NOTICE, "json": {}},
        {"params": {"as_of": "1"}},
        {"params": {"valid_on": "2024-12-19"}},
    ),
}
"""For each function that serves keys: a request, and changes of it. All acts share one."""


def send(web, acting=HEAD, **request):
    headers = web.writing(acting, idempotency_key="k-1")
    if "content" in request:
        headers["Content-Type"] = "application/pdf"
    return web.client.post(**request, headers=headers)


def refuses_the_key(response):
    pointers = [error["pointer"] for error in response.json().get("errors", ())]
    return (response.status_code, pointers) == (422, ["/header/Idempotency-Key"])


@pytest.fixture
def office(review):
    review.done(review.post("/v1/letterheads/C1/versions", {"symbol": "CTĐ"}, HEAD))
    return review


@pytest.fixture
def keyed(app):
    """The operations that take a key, by their paths."""
    return {
        path: operation
        for path, methods in app.openapi()["paths"].items()
        for operation in methods.values()
        if any(one["name"].lower() == "idempotency-key" for one in operation.get("parameters", ()))
    }


def test_every_route_with_a_key_is_an_act_or_has_a_request_here(keyed):
    names = {operation["operationId"] for operation in keyed.values()}
    assert names == {*ACTIONS, *(name.split()[0] for name in REQUESTS)}


@pytest.mark.parametrize("name", REQUESTS)
def test_a_key_repeats_its_request_and_refuses_any_other(office, name):
    request, *changes = REQUESTS[name]
    first = office.done(send(office, **request)).json()
    head = office.ledger.journal.head()
    is_paper = name.startswith("paper")  # papers have keys of their own
    alike = (one for of, (one, *_) in REQUESTS.items() if of.startswith("paper") == is_paper)
    of_others = [other for other in alike if other is not request]
    for other in (*({**request, **change} for change in (*changes, OTHER_ROLE)), *of_others):
        assert refuses_the_key(send(office, **other)), other
    again = send(office, **request)
    assert again.is_success
    assert again.json() | {"again": True} == first | {"again": True}
    assert office.ledger.journal.head() == head
    assert len(papers.issued_papers(office.ledger, "2024")) == is_paper


def test_a_paper_and_its_act_may_have_one_key(office):
    office.done(send(office, url=NOTICE, json={}))
    office.done(send(office, **REQUESTS["scorecard.adjust"][0]))
