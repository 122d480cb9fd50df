"""Sign-in at the office's identity provider, by OpenID Connect's code flow with PKCE.

The browser goes to the provider, where the person signs in, and comes back with a code. The service
exchanges the code for an ID token, which says who it was. The state of a sign-in (an `Attempt`) is
kept in a cookie, so no other browser can finish it, and strangers cannot fill a table. The
provider's "description" is its discovery document.

Our content security policy lets no form redirect to another site, so signing out answers with a
page that leads on to the provider. The ID token is stored with the session, because the provider
asks for it then.
"""

import json
import logging
import secrets
import ssl
import time
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, NamedTuple
from urllib.parse import quote, quote_plus, unquote, urlencode, urlsplit

import httpx2
from authlib.integrations.base_client import OAuthError
from authlib.integrations.httpx_client import OAuth2Client
from authlib.oidc.core import CodeIDToken
from joserfc.errors import JoseError

from api.sign_in.keys import FETCH_SECONDS, IssuerKeys, KeysUnavailable, fetch_in_time
from api.sign_in.person_choosing import is_loopback
from api.sign_in.tokens import (
    LEEWAY_SECONDS,
    SUBJECT_LENGTH,
    Issuer,
    Keys,
    Subject,
    Unauthenticated,
    unverified_parts,
)

DESCRIPTION = "/.well-known/openid-configuration"
DESCRIPTION_SECONDS = 3600
"""How long the discovery document is cached."""
HINT_LENGTH = 4096
"""The longest ID token that fits into an address; one that lists many groups is longer."""
_TO_BYTES = 3500
"""The longest return URL, once encoded for the cookie; browsers drop a cookie of over 4 kB."""

_LOGGER = logging.getLogger("đăng nhập qua nơi cấp danh tính")


class ProviderUnavailable(Exception):  # noqa: N818 — an outage, not a program error
    """The provider does not answer, or not as OpenID Connect has it (503); in Vietnamese."""


class NotSignedIn(Exception):  # noqa: N818 — an expected outcome, not a program error
    """The provider signed nobody in, or this sign-in was not begun here; in Vietnamese."""


class Attempt(NamedTuple):
    """A sign-in in progress: the secrets that the answer must fit, and the return URL (`to`)."""

    state: str
    nonce: str
    verifier: str
    to: str

    @classmethod
    def begin(cls, target: str) -> Attempt:
        """Return a new attempt, which nobody can guess.

        >>> Attempt.begin("/search?q=an").to, Attempt.begin("/search?q=" + "&" * 1200).to
        ('/search?q=an', '/')
        """
        state, nonce, verifier = (secrets.token_urlsafe(32) for _ in range(3))
        return cls(state, nonce, verifier, target if len(quote(target)) <= _TO_BYTES else "/")

    @classmethod
    def read(cls, cookie: str) -> Attempt | None:
        """Parse the value that `as_cookie` wrote; None if it is malformed."""
        parts = cookie.split("|")
        if len(parts) != len(cls._fields):
            return None
        state, nonce, verifier, target = parts
        return cls(state, nonce, verifier, unquote(target))

    def as_cookie(self) -> str:
        """Return the attempt for a cookie."""
        return "|".join((self.state, self.nonce, self.verifier, quote(self.to)))


class ProviderSignIn(NamedTuple):
    """Whom the provider signed in, and its ID token, which signs them out again."""

    subject: Subject
    id_token: str


class Provider:
    """An OpenID provider at which this service is registered as a client."""

    def __init__(
        self,
        issuer: str,
        client: str,
        secret: str | None = None,
        *,
        keys: Keys | None = None,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        """Take the provider's `iss` and our client id; without a secret the client is public.

        `keys` defaults to those at the provider's `jwks_uri`. Raises ValueError if the issuer's
        URL is neither https nor on this machine.
        """
        self.issuer = issuer
        self.keys = keys or IssuerKeys(
            lambda: fetch_in_time(_require_https(self._description()["jwks_uri"]))
        )
        self._client = client
        self._secret = secret
        self._clock = clock
        self._cached_description: tuple[float, Mapping[str, Any]] | None = None
        _require_https(issuer)

    @property
    def host(self) -> str:
        """Return the name by which people know the provider's pages."""
        return urlsplit(self.issuer).hostname or self.issuer

    def sign_in_url(self, attempt: Attempt, callback: str, *, again: bool = False) -> str:
        """Return the provider's sign-in URL. `again` forces a login despite a session there."""
        description = self._usable_description()
        with self._oauth_client(callback, description) as client:
            address, _ = client.create_authorization_url(
                description["authorization_endpoint"],
                state=attempt.state,
                nonce=attempt.nonce,
                code_verifier=attempt.verifier,
                **({"prompt": "login"} if again else {}),
            )
        return str(address)

    def finish_sign_in(
        self, attempt: Attempt, callback: str, answer: Mapping[str, str]
    ) -> ProviderSignIn:
        """Finish a sign-in from the callback's query parameters, and return who signed in.

        Raises NotSignedIn if nobody did, and ProviderUnavailable if the provider is unavailable.
        """
        if answer.get("error"):
            raise NotSignedIn(_refusal(answer["error"]))
        if answer.get("iss", self.issuer) != self.issuer:  # RFC 9207
            raise NotSignedIn("câu trả lời đến từ một nơi cấp danh tính khác")
        try:
            token = self._exchange_code(answer.get("code", ""), attempt, callback)
        except OAuthError as error:
            _LOGGER.warning("không đổi được mã lấy thẻ: %.60r", error.error)
            raise NotSignedIn(_refusal(str(error.error))) from error
        except (httpx2.HTTPError, OSError, ValueError) as error:
            _LOGGER.warning("không hỏi được nơi cấp thẻ: %s: %s", type(error).__name__, error)
            raise ProviderUnavailable(_AWAY) from error
        id_token = token.get("id_token")
        if not isinstance(id_token, str):
            _LOGGER.warning("câu trả lời không có ID token")
            raise NotSignedIn("nơi cấp danh tính không gửi thẻ định danh (ID token)")
        return ProviderSignIn(self._subject(id_token, attempt.nonce, token), id_token)

    def sign_out_url(self, id_token: str, callback: str) -> str | None:
        """Return the provider's sign-out URL; None if it has no usable one, or is unavailable.

        The provider then leads back to `callback`.
        """
        try:
            end = self._usable_description().get("end_session_endpoint")
            if not isinstance(end, str):
                return None
            _require_https(end)
        except ProviderUnavailable, ValueError:
            return None  # signed out here in any case
        params = {"client_id": self._client, "post_logout_redirect_uri": callback}
        if len(id_token) <= HINT_LENGTH:
            params["id_token_hint"] = id_token
        return f"{end}{'&' if '?' in end else '?'}{urlencode(params)}"

    def _exchange_code(self, code: str, attempt: Attempt, callback: str) -> Mapping[str, Any]:
        """Exchange an authorization code for tokens. Raises OAuthError if that is refused.

        In a Basic header, id and secret are form-encoded (RFC 6749, 2.3.1). Some providers do not
        decode them, so if the client is refused, try once more without the encoding.
        """
        description = self._usable_description()
        with self._oauth_client(callback, description) as client:
            exchange: Callable[..., Mapping[str, Any]] = partial(
                client.fetch_token,
                description["token_endpoint"],
                grant_type="authorization_code",
                code=code,
                code_verifier=attempt.verifier,
            )
            if client.token_endpoint_auth_method != "client_secret_basic":  # noqa: S105 — a method
                return exchange()
            plain = self._client, self._secret or ""
            form_encoded = tuple(map(quote_plus, plain))
            try:
                return exchange(auth=form_encoded)
            except (OAuthError, httpx2.HTTPStatusError) as error:
                if form_encoded == plain or not _refuses_client(error):
                    raise
            return exchange(auth=plain)

    def _subject(self, id_token: str, nonce: str, token: Mapping[str, Any]) -> Subject:
        """Return the person of an ID token that was made for this client and this attempt."""
        try:
            header, _ = unverified_parts(id_token)
            issuer = Issuer(self.issuer, self._client, self.keys)
            claims = CodeIDToken(
                dict(issuer.verified_claims(id_token, header)),
                dict(header),
                {
                    "iss": {"essential": True, "value": self.issuer},
                    "aud": {"essential": True, "value": self._client},
                },
                {
                    "nonce": nonce,
                    "client_id": self._client,
                    "access_token": token.get("access_token"),
                },
            )
            claims.validate(leeway=LEEWAY_SECONDS)
        except KeysUnavailable as error:
            _LOGGER.warning("không lấy được khóa: %s", error.__cause__ or error)
            raise ProviderUnavailable(_AWAY) from error
        except (JoseError, Unauthenticated) as error:
            _LOGGER.warning("ID token không dùng được: %s", error)
            raise NotSignedIn(
                f"thẻ định danh của nơi cấp danh tính không dùng được ({error})"
            ) from error
        subject = claims["sub"]
        if not isinstance(subject, str) or not 0 < len(subject.strip()) <= SUBJECT_LENGTH:
            _LOGGER.warning("ID token không có sub dùng được")
            raise NotSignedIn("thẻ định danh không ghi người được cấp (sub)")
        return Subject(self.issuer, subject)

    def _oauth_client(self, callback: str, description: Mapping[str, Any]) -> OAuth2Client:
        """Return an OAuth client that authenticates by a method the provider supports."""
        auth_methods = description.get(
            "token_endpoint_auth_methods_supported", ["client_secret_basic"]
        )
        has_basic = "client_secret_basic" in auth_methods
        auth_method = "client_secret_basic" if has_basic else "client_secret_post"
        return OAuth2Client(
            self._client,
            self._secret,
            token_endpoint_auth_method=auth_method if self._secret else "none",
            scope="openid",
            redirect_uri=callback,
            code_challenge_method="S256",
            timeout=FETCH_SECONDS,
            verify=ssl.create_default_context(),  # the same roots as for keys and email
        )

    def _usable_description(self) -> Mapping[str, Any]:
        """Return the discovery document. Raises ProviderUnavailable if there is no usable one."""
        try:
            return self._description()
        except (OSError, ValueError) as error:
            _LOGGER.warning("không đọc được bản tự mô tả: %s", error)
            raise ProviderUnavailable(_AWAY) from error

    def _description(self) -> Mapping[str, Any]:
        now, cache = self._clock(), self._cached_description
        if cache is not None and now - cache[0] < DESCRIPTION_SECONDS:
            return cache[1]
        try:
            description = _description(
                fetch_in_time(f"{self.issuer.rstrip('/')}{DESCRIPTION}"), self.issuer
            )
        except OSError, ValueError:
            if cache is None:
                raise
            description = cache[1]
        self._cached_description = now, description
        return description


_REQUIRED_ENDPOINTS = {"authorization_endpoint", "token_endpoint", "jwks_uri"}
_AWAY = "chưa liên lạc được với nơi cấp danh tính của cơ quan; hãy thử lại sau ít phút"


def _refuses_client(error: Exception) -> bool:
    """Return whether the client was refused, also by a web server in front that knows no OAuth."""
    if isinstance(error, httpx2.HTTPStatusError):
        return error.response.status_code == httpx2.codes.UNAUTHORIZED
    says = str(getattr(error, "error", "")).lower()
    return says in {"invalid_client", "unauthorized_client", "unauthorized"}


def _description(content: bytes, issuer: str) -> Mapping[str, Any]:
    """Parse a discovery document.

    Raises ValueError for another issuer, a missing endpoint, or an insecure sign-in or token URL.
    """
    description = json.loads(content)
    if not isinstance(description, dict) or description.get("issuer") != issuer:
        raise ValueError("nơi cấp danh tính tự xưng tên khác với THIDUA_ISSUER")
    if lacking := _REQUIRED_ENDPOINTS - description.keys():
        raise ValueError(f"nơi cấp danh tính không nêu {', '.join(sorted(lacking))}")
    _require_https(description["authorization_endpoint"])
    _require_https(description["token_endpoint"])
    return description


def _refusal(error: str) -> str:
    """Return in words why the provider signed nobody in (RFC 6749, 4.1.2.1 and 5.2)."""
    if error in {"access_denied", "login_required", "consent_required", "interaction_required"}:
        return "chưa đăng nhập xong ở nơi cấp danh tính"
    if error in {"invalid_grant", "authentication_expired", "temporarily_unavailable"}:
        return "lần đăng nhập này đã hết hạn; hãy đăng nhập lại"
    return (
        f"nơi cấp danh tính không nhận sổ cái này ({error[:60]}); người quản trị cần xem lại "
        "THIDUA_CLIENT_ID và THIDUA_CLIENT_SECRET"
    )


def _require_https(address: object) -> str:
    """Return a URL unchanged. Raises ValueError unless it is https, or http on this machine."""
    if isinstance(address, str) and (
        urlsplit(address).scheme == "https"
        or (urlsplit(address).scheme == "http" and is_loopback(address))
    ):
        return address
    raise ValueError(f"địa chỉ của nơi cấp danh tính phải là https, không phải {address}")
