"""HEAD and If-None-Match, which every route answers without knowing of them."""

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from tests.api.office import CARD
from tests.api.test_files import PDF, send


def test_every_path_that_answers_get_answers_head_with_the_same_head_and_nothing_else(
    fresh,
):
    client = TestClient(create_app(fresh.ledger, fresh.people.identity))
    headers = fresh.bearer("p-thanhtra")
    for path in (
        "/", "/healthz", "/readyz", "/openapi.json", "/static/ledger.css", "/v1/clauses/B.II.2",
        "/tlog/checkpoint", CARD, "/v1/events", "/v1/feeds/scores", "/v1/khong-co",
    ):  # fmt: skip
        got, head = (client.request(m, path, headers=headers) for m in ("GET", "HEAD"))
        assert (head.status_code, head.content) == (got.status_code, b""), path
        one, other = ({**r.headers, "x-request-id": ""} for r in (head, got))
        assert one == other, path


def test_a_path_that_takes_no_get_takes_no_head(fresh):
    asked = fresh.client.head("/v1/assessments")
    assert (asked.status_code, asked.headers["allow"]) == (405, "POST")
    refused = fresh.client.post("/healthz", json={})
    assert (refused.status_code, refused.headers["allow"]) == (405, "GET, HEAD")


def test_a_path_with_two_routes_allows_the_methods_of_both(fresh):
    token = {"Authorization": f"Bearer {fresh.people.token('p-thanhtra')}"}
    refused = fresh.client.put("/v1/regulations", headers=token)
    assert (refused.status_code, refused.headers["allow"]) == (405, "GET, HEAD, POST")


@pytest.mark.parametrize("method", ["GET", "HEAD"])
def test_a_file_that_the_client_has_is_not_sent_again(fresh, method):
    kept = f"/v1/files/{send(fresh, PDF).json()['sha256']}"
    tag = fresh.get(kept).headers["etag"]

    def ask(given):
        headers = {**fresh.bearer("p-thanhtra"), "If-None-Match": given}
        return fresh.client.request(method, kept, headers=headers)

    for given in (tag, f"W/{tag}", f'"x", {tag}', "*"):
        again = ask(given)
        assert (again.status_code, again.content, again.headers["etag"]) == (304, b"", tag)
        assert "content-length" not in again.headers
    for given in ('"x"', tag.strip('"'), ""):
        assert ask(given).status_code == 200
