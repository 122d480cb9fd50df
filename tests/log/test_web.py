"""One request: where it goes, how much is read, and how a failure is worded."""

import socket

import pytest
from starlette.applications import Starlette
from starlette.responses import Response
from starlette.routing import Route

from ledger.log.web import ANSWER_BYTES, NoAnswer, send_request
from tests.log.trees import served


def test_a_long_answer_is_cut_and_no_proxy_is_asked(monkeypatch):
    app = Starlette(routes=[Route("/", lambda _: Response(b"x" * (ANSWER_BYTES + 1)))])
    with served(app) as address:
        monkeypatch.setenv("http_proxy", "http://127.0.0.1:0")
        assert len(send_request(address).body) == ANSWER_BYTES


def test_a_header_is_sent_in_utf8():
    app = Starlette(routes=[Route("/", lambda got: Response(dict(got.headers.raw)[b"secret"]))])
    with served(app) as address:
        assert send_request(address, headers={"Secret": "bí mật"}).words() == "bí mật"


def test_a_failure_is_explained_without_the_secrets_of_the_request():
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        address = f"http://127.0.0.1:{silent.getsockname()[1]}/logs/secret"
        with pytest.raises(NoAnswer, match="không có chương trình nào nghe") as refused:
            send_request(address)
        silent.listen()
        with pytest.raises(NoAnswer, match="không trả lời kịp") as late:
            send_request(address, seconds=0.05)
        with pytest.raises(NoAnswer) as malformed:
            send_request(address, headers={"Authorization": "a\nsecret"})
    assert "secret" not in f"{refused.value} {late.value} {malformed.value}"
