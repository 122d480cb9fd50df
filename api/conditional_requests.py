"""HTTP rules that apply to every route: HEAD, If-None-Match and If-Match.

RFC 9110: HEAD returns the headers of GET without the content (9.3.2). A request with the current
entity tag gets status 304 without the content (13.1.2). Both are handled here, not in the routes.
"""

from collections.abc import Container
from email.utils import parsedate_to_datetime
from urllib.parse import unquote

from starlette.datastructures import Headers, MutableHeaders
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from ledger.acts.act import EVERY_VERSION
from ledger.kernel import patterns as re

_OK, _NOT_MODIFIED = 200, 304
_TAG = r'(?:W/)?"[!\x23-\x7e\x80-\xff]*"'
_TAGS = re.compile(rf"[ \t]*(?:\*|(?:,[ \t]*)*{_TAG}(?:[ \t]*,(?:[ \t]*{_TAG})?)*)[ \t]*")
_ABSOLUTE = re.compile(rb"(?i:https?)://([^/?#]+)(/.*)?", re.DOTALL)
_CONDITIONS = frozenset({b"if-none-match", b"if-modified-since"})
_CONTENT_HEADERS = ("content-length", "content-type", "content-disposition", "content-encoding")


def entity_tags(header: str) -> frozenset[str] | None:
    """Parse If-Match or If-None-Match into its tags; None for `*`, which matches any.

    Raises ValueError if the header is malformed.

    >>> sorted(entity_tags('"7", W/"8"')), entity_tags("*")
    (['"7"', 'W/"8"'], None)
    """
    if not _TAGS.fullmatch(header):
        raise ValueError("no list of entity tags")
    return None if header.strip() == "*" else frozenset(re.findall(_TAG, header))


def if_match_versions(header: str) -> Container[int]:
    """Return the stream versions that If-Match names; a weak tag never matches (13.1.1).

    `*` matches every version. A scorecard's tag has a digest after its version, because
    responses for one version differ by their point in time. Raises ValueError if the header is
    malformed.

    >>> if_match_versions('"7", W/"8", "x"'), if_match_versions('"7.0123456789abcdef"')
    (frozenset({7}), frozenset({7}))
    """
    tags = entity_tags(header)
    if tags is None:
        return EVERY_VERSION
    matches = (re.fullmatch(r'"([0-9]{1,18})(?:\.[0-9a-f]{16})?"', tag) for tag in tags)
    return frozenset(int(version[1]) for version in matches if version)


def matches_if_none_match(headers: Headers, tag: str | None) -> bool:
    """Return whether the client has the content with this tag, by weak comparison."""
    if tag is None or "if-none-match" not in headers:
        return False
    try:
        tags = entity_tags(", ".join(headers.getlist("if-none-match")))
    except ValueError:
        return False
    return tags is None or tag.removeprefix("W/") in {t.removeprefix("W/") for t in tags}


def is_unmodified_since(headers: Headers, last_modified: str | None) -> bool:
    """Return whether nothing changed after If-Modified-Since; False with If-None-Match."""
    if last_modified is None or "if-none-match" in headers or "if-modified-since" not in headers:
        return False
    try:
        since = parsedate_to_datetime(headers["if-modified-since"])
        return parsedate_to_datetime(last_modified) <= since
    except TypeError, ValueError:  # no date, or one without a zone: the header is ignored
        return False


class AbsoluteForm:
    """Takes a request for `http://host/path` as one for `/path` of that host (RFC 9112, 3.2.2)."""

    def __init__(self, app: ASGIApp) -> None:
        """Take the application; everything that looks at the path must be inside it."""
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass the request on with its path alone, and with the host that its address names."""
        match = _ABSOLUTE.fullmatch(scope.get("raw_path") or b"") if "path" in scope else None
        if match is not None:
            host, path = match[1], match[2] or b"/"
            others = [(name, value) for name, value in scope["headers"] if name != b"host"]
            scope = {
                **scope,
                "raw_path": path,
                "path": unquote(path.decode("latin-1")),
                "headers": [(b"host", host), *others],
            }
        await self.app(scope, receive, send)


class ConditionalRequests:
    """Answers HEAD like GET, and sends no content that the client already has."""

    def __init__(self, app: ASGIApp) -> None:
        """Take the application that responds to GET."""
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on, and remove content that the client does not need."""
        if scope["type"] != "http" or _unconditional_get(scope):
            await self.app(scope, receive, send)
            return
        request_headers = Headers(scope=scope)
        omits_body = scope["method"] == "HEAD"
        reads = omits_body or scope["method"] == "GET"

        async def answer(message: Message) -> None:
            nonlocal omits_body
            if message["type"] == "http.response.start":
                headers = MutableHeaders(scope=message)
                if reads and message["status"] == _OK and _is_cached(request_headers, headers):
                    omits_body, message["status"] = True, _NOT_MODIFIED
                    for name in _CONTENT_HEADERS:
                        del headers[name]
            elif omits_body and message["type"] == "http.response.body":
                message = {**message, "body": b""}
            await send(message)

        inner_scope = {**scope, "method": "GET"} if omits_body else scope
        await self.app(inner_scope, receive, answer)
        scope["route"] = inner_scope.get("route")  # by which the request is counted


def _is_cached(request_headers: Headers, response_headers: Headers) -> bool:
    tag = response_headers.get("etag")
    last_modified = response_headers.get("last-modified")
    return matches_if_none_match(request_headers, tag) or is_unmodified_since(
        request_headers, last_modified
    )


def _unconditional_get(scope: Scope) -> bool:
    return scope["method"] == "GET" and _CONDITIONS.isdisjoint(dict(scope["headers"]))
