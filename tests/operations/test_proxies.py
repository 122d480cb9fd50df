"""The shipped files of nginx and Caddy let through what the service accepts and answers."""

import re
import socket
import ssl
import threading
from contextlib import ExitStack, contextmanager

import httpx2
import pytest
import uvicorn
from starlette.applications import Starlette
from starlette.responses import PlainTextResponse
from starlette.routing import Route

from api.app import create_app
from api.desk.forms import submissions
from api.pages.inspecting import evidence_bundles
from api.sign_in.identity import identity
from api.sign_in.provider import HINT_LENGTH
from api.sign_in.sessions import SECURE_COOKIE
from ledger.desk.drafts.paper_files import FILE_BYTES
from ledger.projections.code_fingerprint import ROW_SOURCE_PATHS
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES
from tests.api.test_identity import settings
from tests.operations.test_deploying import (  # noqa: F401 — a fixture among them
    DEPLOY,
    NGINX,
    authority,
    free_port,
    nginx,
)
from tests.sign_in.conftest import *  # noqa: F403 — the fixtures
from tests.sign_in.test_token_endpoint import small_provider


@pytest.mark.parametrize(
    ("file", "limit"),
    [("nginx.conf", r"client_max_body_size (\d+)m;"), ("Caddyfile", r"max_size (\d+)MiB\n")],
)
def test_a_proxy_takes_the_largest_upload_that_a_page_takes(file, limit):
    [megabytes] = re.findall(limit, (DEPLOY / file).read_text())
    largest = max(
        MOST_BYTES, FILE_BYTES, submissions.SUBMISSION_BYTES, evidence_bundles.MAX_BUNDLE_BYTES
    )
    assert largest + MEGABYTE < int(megabytes) * MEGABYTE < 2 * largest


def test_nginx_names_the_limit_that_the_upload_page_names():
    assert f"quá {MOST_BYTES // MEGABYTE} MB" in (DEPLOY / "nginx.conf").read_text()


@pytest.mark.parametrize(
    ("one", "two"), [("nginx.conf", "nginx-two-hosts.conf"), ("Caddyfile", "Caddyfile-two-hosts")]
)
def test_the_file_for_two_hosts_has_all_that_the_file_for_one_has(one, two):
    lines = {line.partition("#")[0].strip() for line in (DEPLOY / one).read_text().splitlines()}
    text = (DEPLOY / two).read_text()
    lacking = {line for line in lines if line not in text}
    assert {line for line in lacking if not re.search(r"127\.0\.0\.1|don-vi\.vn", line)} == set()


def test_the_runbook_compares_all_code_that_forbids_two_releases_at_once():
    runbook = (DEPLOY.parent / "operator" / "two-hosts.md").read_text().replace("\\\n", "")
    [paths] = re.findall(r"git diff .* -- (.*)", runbook)
    assert {*paths.split()} == {f"ledger/{part}" for part in (*ROW_SOURCE_PATHS, "journal/schema")}


@contextmanager
def served(application):
    with socket.create_server(("127.0.0.1", 0)) as listening:
        server = uvicorn.Server(uvicorn.Config(application, log_level="error"))
        thread = threading.Thread(target=server.run, kwargs={"sockets": [listening]})
        thread.start()
        try:
            yield listening.getsockname()[1]
        finally:
            server.should_exit = True
            thread.join()


@pytest.mark.slow
def test_nginx_passes_a_ledgers_name_to_both_hosts_and_goes_on_with_one(tmp_path, authority):  # noqa: F811
    if NGINX is None:
        pytest.skip("thiếu nginx: apt-get install nginx-light")

    def host(name):
        def answer(request):
            return PlainTextResponse(f"{name} {request.headers['host']}")

        return served(Starlette(routes=[Route("/", answer, methods=["POST"])]))

    tls, ward = free_port(), "an.thidua.don-vi.vn"
    trusting = httpx2.HTTPTransport(verify=ssl.create_default_context(cafile=authority), retries=6)
    with (
        ExitStack() as first,
        host("app2") as second,
        nginx(tmp_path, tls, first.enter_context(host("app1")), free_port(), second),
        httpx2.Client(transport=trusting, headers={"Host": ward}) as client,
    ):
        for expected in ({"app1", "app2"}, {"app2"}):
            answers = {client.post(f"https://localhost:{tls}/").text for _ in range(4)}
            assert answers == {f"{name} {ward}" for name in expected}
            first.close()


@pytest.mark.slow
def test_behind_nginx_long_tokens_sign_out_and_large_files_arrive(ledger, tmp_path, authority):  # noqa: F811
    if NGINX is None:
        pytest.skip("thiếu nginx: apt-get install nginx-light")
    tls = free_port()
    address = f"https://localhost:{tls}"
    with small_provider() as provider:
        given = {"issuer": provider.issuer, "client_id": "so-cai", "public_url": address}
        application = create_app(ledger, identity(settings(tmp_path, **given)))
        with (
            served(application) as port,
            nginx(tmp_path, tls, port, free_port()),
            httpx2.Client(
                base_url=address,
                transport=httpx2.HTTPTransport(
                    verify=ssl.create_default_context(cafile=authority), retries=6
                ),
                headers={"Accept": "text/html", "Origin": address},
                timeout=60,
            ) as browser,
        ):

            def signed_in(token):
                sessions = application.state.identity.sessions
                session = sessions.begin("p-thuongtruc", "", id_token=token)
                return {"Cookie": f"{SECURE_COOKIE}={session}"}

            for length in (3400, 4000, HINT_LENGTH, HINT_LENGTH + 1):
                left = browser.post("/", data={"leave": "1"}, headers=signed_in("t" * length))
                assert left.status_code == 200
                [there] = re.findall(r'<meta http-equiv="refresh" content="0;url=(.*?)"', left.text)
                assert ("t" * length in there) == (length <= HINT_LENGTH)
                # An office's own file for nginx may keep the default buffer.
                assert sum(len(name + value) for name, value in left.headers.raw) < 2048

            long = browser.get("/sign-in/provider", params={"to": "/search?q=" + "&" * 1150})
            assert long.status_code == 303

            def upload(size):
                file = {"file": ("bang.csv", b"\0" * size)}
                return browser.post(
                    "/desk/TT:STANDING_BODY/loads/reprimand.forward",
                    files=file,
                    headers=signed_in("t"),
                )

            assert "bang.csv" in upload(MOST_BYTES).text
            # The service refuses these before it has read them; its answer must still arrive.
            assert "Tệp lớn hơn 50 MB" in upload(MOST_BYTES + MEGABYTE + 1).text
            assert browser.post("/v1/files", content=b"0" * 3 * FILE_BYTES).status_code == 401
            assert upload(MOST_BYTES + 3 * MEGABYTE).json()["status"] == 413

            assert browser.get("/sign-in/letters/bi-mat").status_code == 404
    assert "bi-mat" not in "".join(path.read_text() for path in tmp_path.glob("*.log"))
