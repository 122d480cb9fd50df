"""The request that exchanges a code: whom it trusts, how the client proves itself, what is logged."""

import json
import ssl
import subprocess
import threading
from base64 import b64decode
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from api.incidents import Incidents, reporting_to
from api.sign_in.provider import Attempt, NotSignedIn, Provider, ProviderUnavailable
from tests.mail.mail_server import certified

EXPIRED = 400, {"error": "invalid_grant"}
"""What a provider says only after it has accepted the client."""
STRANGER = 401, {"error": "invalid_client"}


class _Answers(BaseHTTPRequestHandler):
    def do_GET(self):
        at = self.server.issuer
        names = ("authorization_endpoint", "token_endpoint", "jwks_uri", "end_session_endpoint")
        self.answer(200, {"issuer": at, **{name: f"{at}/{name}" for name in names}})

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        client = b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        self.server.clients.append(client)
        self.answer(*self.server.token(client))

    def answer(self, status, body):
        written = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(written)))
        self.end_headers()
        self.wfile.write(written)

    def log_message(self, *_):
        pass


@contextmanager
def small_provider(token=lambda _: EXPIRED, context=None):
    """A provider that describes itself, and answers a client at its token endpoint as told."""
    with HTTPServer(("127.0.0.1", 0), _Answers) as server:
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        server.issuer = f"http{'s' if context else ''}://127.0.0.1:{server.server_port}"
        server.token, server.clients = token, []
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()


def exchange(server, client="so-cai", secret="bi-mat"):  # noqa: S107 — of a test
    provider = Provider(server.issuer, client, secret)
    provider.finish_sign_in(Attempt.begin("/"), "http://127.0.0.1/back", {"code": "ma-mot-lan"})


def test_the_token_endpoint_is_trusted_by_the_same_roots_as_the_description(tmp_path, monkeypatch):
    context, root = certified(tmp_path)
    roots = tmp_path / "roots"
    roots.mkdir()
    root.rename(roots / root.name)
    monkeypatch.setenv("SSL_CERT_FILE", ssl.get_default_verify_paths().openssl_cafile)
    monkeypatch.setenv("SSL_CERT_DIR", str(roots))
    with small_provider(context=context) as server:
        with pytest.raises(ProviderUnavailable):
            exchange(server)
        subprocess.run(["openssl", "rehash", roots], check=True)
        with pytest.raises(NotSignedIn, match="hết hạn"):
            exchange(server)


@pytest.mark.parametrize(
    ("known", "asked"), [("urn%3Aso:a%2Bb+%25", 1), ("urn:so:a+b %", 2)], ids=["RFC 6749", "raw"]
)
def test_id_and_secret_are_form_encoded_and_sent_raw_only_if_that_is_refused(known, asked):
    with (
        small_provider(lambda client: EXPIRED if client == known else STRANGER) as server,
        pytest.raises(NotSignedIn, match="hết hạn"),
    ):
        exchange(server, "urn:so", "a+b %")
    assert len(server.clients) == asked


@pytest.mark.parametrize("refusal", ["Unauthorized", {"error": "Unauthorized"}])
def test_a_provider_that_refuses_the_encoded_secret_in_other_words_gets_it_raw(refusal):
    with (
        small_provider(lambda client: EXPIRED if client.endswith("+") else (401, refusal)) as at,
        pytest.raises(NotSignedIn, match="hết hạn"),
    ):
        exchange(at, secret="a+")


@pytest.mark.parametrize(
    ("answer", "logged"),
    [
        (STRANGER, "invalid_client"),
        ((502, "Bad Gateway"), "502"),
        ((200, "a page"), "not a JSON object"),
        ((200, {"access_token": "x"}), "không có ID token"),
        ((200, {"id_token": "x"}), "ID token không dùng được"),
    ],
)
def test_the_administrator_reads_why_the_token_endpoint_signed_nobody_in(capsys, answer, logged):
    with (
        small_provider(lambda _: answer) as server,
        Incidents() as incidents,
        reporting_to(incidents),
        pytest.raises((NotSignedIn, ProviderUnavailable)),
    ):
        exchange(server)
    said = capsys.readouterr().err
    assert "sự cố, đăng nhập qua nơi cấp danh tính" in said
    assert logged in said
    assert "bi-mat" not in said
    assert "ma-mot-lan" not in said
    assert len(server.clients) == 1
