"""A small HTTP client for the log's signer, witnesses and timestamps, and identity providers."""

import socket
import ssl
import time
from collections.abc import Mapping
from math import inf
from typing import NamedTuple
from urllib.parse import urlsplit

PLAIN = "text/plain; charset=utf-8"
OK = 200
BAD_REQUEST = 400
FORBIDDEN = 403
NOT_FOUND = 404
CONFLICT = 409
UNPROCESSABLE = 422
UNAVAILABLE = 503
ANSWER_BYTES = 1_000_000
"""The longest answer that is read; a longer one is truncated and thus invalid."""

_PATIENCE_SECONDS = 10


class WebResponse(NamedTuple):
    """The status and the body of an answer."""

    status: int
    body: bytes
    media_type: str = PLAIN

    @classmethod
    def with_text(cls, status: int, words: str, media_type: str = PLAIN) -> WebResponse:
        """Return an answer of one line."""
        return cls(status, f"{words}\n".encode(), media_type)

    def words(self) -> str:
        """Return the body as text that can be shown to people."""
        return self.body.decode("utf-8", "replace").strip()[:300]


class NoAnswer(Exception):  # noqa: N818 — a condition outside the program
    """There was no HTTP answer from an address in time; the text says why."""


def send_request(
    url: str,
    body: bytes | None = None,
    headers: Mapping[str, str] | None = None,
    *,
    seconds: float = _PATIENCE_SECONDS,
    until: float = inf,
    by_proxy: bool = False,
) -> WebResponse:
    """Send a POST with a body, or a GET without one, and return the response.

    No redirect is followed. `seconds` limits each wait, and reading the body ends at the
    monotonic time `until`. `by_proxy` uses the proxy that the environment names. Raises
    NoAnswer if no response came.
    """
    import httpx2  # noqa: PLC0415 — few commands send a request

    parts = urlsplit(url)
    # Messages leave out what may be secret: a password, the query, and what vouches for a log.
    public = parts._replace(netloc=parts.netloc.rpartition("@")[2], query="", fragment="")
    place = public.geturl().partition("/logs/")[0]
    if parts.scheme not in {"http", "https"} or not parts.hostname:
        raise NoAnswer(f"{place} không phải địa chỉ http hay https")
    try:
        _ = parts.port
    except ValueError:
        raise NoAnswer(f"{place}: cổng không hợp lệ") from None
    content = bytearray()
    try:
        with httpx2.stream(
            "GET" if body is None else "POST",
            url,
            content=body,
            headers=httpx2.Headers({"Accept-Encoding": "identity", **(headers or {})}, "utf-8"),
            timeout=seconds,
            trust_env=by_proxy,
            # Loading the system's roots takes 25 ms, and plain HTTP has no use for them.
            verify=parts.scheme != "http" and ssl.create_default_context(),
        ) as response:
            for chunk in response.iter_raw():
                content += chunk
                if len(content) >= ANSWER_BYTES:
                    break
                if time.monotonic() > until:
                    raise TimeoutError
    except httpx2.ProtocolError:  # its text may quote a secret header
        raise NoAnswer(f"{place}: câu trả lời bị cắt giữa chừng, hoặc không phải HTTP") from None
    except (httpx2.HTTPError, httpx2.InvalidURL, OSError, UnicodeError) as error:
        raise NoAnswer(f"{place}: {_reason(error)}") from None
    media_type = response.headers.get("Content-Type", PLAIN).partition(";")[0].strip().lower()
    return WebResponse(response.status_code, bytes(content[:ANSWER_BYTES]), media_type)


def _reason(error: BaseException) -> str:
    """Return why there was no answer: in words for an administrator, and in the system's own."""
    while not isinstance(error, OSError) and error.__context__:
        error = error.__context__
    system_text = getattr(error, "strerror", None) or str(error) or type(error).__name__
    if isinstance(error, ssl.SSLCertVerificationError):
        system_text = f"certificate verify failed: {error.verify_message}"
    plain = next((words for kind, words in _REASONS.items() if isinstance(error, kind)), None)
    return f"{plain} ({system_text})" if plain else system_text


_REASONS: Mapping[type[Exception], str] = {
    ssl.SSLCertVerificationError: "không tin được chứng thư của máy đó",
    ConnectionRefusedError: "không có chương trình nào nghe ở địa chỉ này",
    TimeoutError: "máy đó không trả lời kịp",
    socket.gaierror: "không tìm thấy máy có tên này",
    ConnectionError: "máy đó ngắt kết nối",
}


def join_url(prefix: str, path: str) -> str:
    """Return the address of a path under a prefix."""
    return f"{prefix.rstrip('/')}/{path}"
