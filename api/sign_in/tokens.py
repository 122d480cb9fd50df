"""Access tokens of an issuer, as in RFC 9068 or in the formats that issuers used before it.

The claims `iss` and `sub` together identify the person. What the person may do is never read from a
token, because the ledger records it.

RFC 9068 marks an access token with the type `at+jwt`. Keycloak, Microsoft Entra and others write
`JWT`, as they do in ID tokens, which are meant for the program that signs people in and never for
this one. A token of that type is taken only where its claims say that it is an access token.
"""

import json
import time
from base64 import urlsafe_b64decode
from collections.abc import Callable, Mapping, Sequence
from hashlib import sha256
from typing import Any, NamedTuple, Protocol

from joserfc import jwt
from joserfc.errors import (
    BadSignatureError,
    ClaimError,
    ExpiredTokenError,
    InvalidKeyTypeError,
    JoseError,
    MissingClaimError,
    UnsupportedAlgorithmError,
)
from joserfc.jwk import KeySet
from joserfc.jws import JWSRegistry

ALGORITHMS = (
    "Ed25519", "EdDSA", "ES256", "ES384", "ES512",
    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512",
)  # fmt: skip
"""The only accepted algorithms; never `none`, never one with a shared secret."""

TYPES = ("at+jwt", "application/at+jwt")
"""The types that only access tokens have."""
GENERAL_TYPES = ("jwt", "application/jwt", "")
"""The types that any token may have; without one, a token is a JWT (RFC 7519, 5.1)."""
LEEWAY_SECONDS = 30
TOKEN_BYTES = 32 * 1024
"""The longest token. Entra lists up to 200 groups, which makes 12 kB, and Keycloak every role; with
the other headers it must stay below the 64 kB that the server reads of a request's head."""
SUBJECT_LENGTH = 255
"""The longest `sub` (OpenID Connect Core, section 2)."""

MOST_CACHED_TOKENS = 10_000
"""How many verified tokens are cached, so that not every request verifies a signature."""

_CHECKED_CLAIMS = ("aud", "exp", "nbf", "iat")
_ACCESS_TOKEN_KINDS = frozenset({"bearer", "access", "at+jwt"})
_ONLY_IN_ID_TOKENS = ("nonce", "at_hash", "c_hash", "s_hash")
_FOR_SIGN_IN = (
    "đây là thẻ định danh (ID token), không phải thẻ truy cập; chương trình gọi phải gửi "
    "access token"
)


class Unauthenticated(Exception):  # noqa: N818 — an answer, as those of the ledger
    """The caller could not be identified (401); the text says why, in Vietnamese."""


class Subject(NamedTuple):
    """A person as their issuer names them. The same `sub` of another issuer is another person."""

    issuer: str
    subject: str


class _VerifiedToken(NamedTuple):
    """The cache entry of a verified token, with the keys that verified it."""

    subject: Subject
    kid: str | None
    keys: KeySet | None
    expires: float


class Keys(Protocol):
    """Where an issuer's keys come from."""

    def key_set_for(self, kid: str | None) -> KeySet:
        """Return the keys, if possible with one of that id."""


class _Registry(JWSRegistry):
    """Our algorithms only, without a warning for EdDSA: issuers still write that older name."""

    def get_alg(self, name: str) -> Any:  # noqa: ANN401 — the library's model of an algorithm
        """Return an allowed algorithm."""
        if name not in ALGORITHMS:
            raise UnsupportedAlgorithmError(f"Algorithm of '{name}' is not allowed")
        return self.algorithms[name]


_REGISTRY = _Registry(algorithms=ALGORITHMS, strict_check_header=False)


class Issuer:
    """An issuer whose tokens are accepted: its name, and the keys that verify them."""

    def __init__(
        self, name: str, audience: str, keys: Keys, *, clock: Callable[[], float] = time.time
    ) -> None:
        """Take the `iss` and `aud` that a token must carry."""
        self.name = name
        self._audience = audience
        self._keys = keys
        self._clock = clock
        self._verified: dict[bytes, _VerifiedToken] = {}

    def verify(self, token: str, header: Mapping[str, Any]) -> Subject:
        """Verify a token and return its subject. Raises Unauthenticated if it is invalid."""
        kid = header.get("kid")
        # Taken before the signature is verified: if new keys come meanwhile, it is verified again.
        keys = self._keys.key_set_for(kid) if isinstance(kid, str | None) else None
        claims = self.verified_claims(token, header)
        _refuse_other_kinds(header, claims)
        self._check_audience_and_times(claims)
        subject = claims.get("sub")
        if not isinstance(subject, str) or not subject.strip() or not subject.isprintable():
            raise Unauthenticated("thẻ không ghi người được cấp (sub)")
        if len(subject) > SUBJECT_LENGTH:
            raise Unauthenticated(f"người được cấp (sub) dài quá {SUBJECT_LENGTH} ký tự")
        entry = _VerifiedToken(Subject(self.name, subject), kid, keys, claims["exp"])
        if len(self._verified) >= MOST_CACHED_TOKENS:
            self._verified = {}
        self._verified[_cache_key(token)] = entry
        return entry.subject

    def cached_subject(self, token: str) -> Subject | None:
        """Return the person of a token that was verified before; None if it must be verified now.

        Its signature and claims cannot have changed. So this checks only its expiry, and whether
        the issuer's keys are still those that it was verified with.
        """
        entry = self._verified.get(_cache_key(token))
        if entry is None or self._keys.key_set_for(entry.kid) is not entry.keys:
            return None
        return entry.subject if self._clock() < entry.expires + LEEWAY_SECONDS else None

    def ready(self) -> None:
        """Check that its keys are available; otherwise raise the error of `key_set_for`."""
        self._keys.key_set_for(None)

    def lagging(self) -> str | None:
        """Return why newer keys are unavailable while older ones are in use; else None."""
        lagging: Callable[[], str | None] = getattr(self._keys, "lagging", lambda: None)
        return lagging()

    def verified_claims(self, token: str, header: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return a token's claims. Raises Unauthenticated unless this issuer signed it."""
        _refuse_other_algorithms(header)
        kid = header.get("kid")
        if kid is not None and not isinstance(kid, str):
            raise Unauthenticated("mã khóa của thẻ (kid) không phải là chữ")
        keys = [
            key
            for key in self._keys.key_set_for(kid)
            if kid in {None, key.kid} and _REGISTRY.filter_algorithms(key, [header["alg"]])
        ]
        if not keys:
            raise Unauthenticated(
                "thẻ ký bằng khóa (kid) không có trong bộ khóa của nơi cấp danh tính"
            )
        for key in keys:
            try:
                return jwt.decode(token, key, algorithms=ALGORITHMS, registry=_REGISTRY).claims
            except BadSignatureError, InvalidKeyTypeError:
                continue
            except (JoseError, ValueError, TypeError) as error:
                raise Unauthenticated("thẻ có phần đầu (header) không được hỗ trợ") from error
        raise Unauthenticated("chữ ký của thẻ không đúng")

    def _check_audience_and_times(self, claims: Mapping[str, Any]) -> None:
        to_check = {name: claims[name] for name in _CHECKED_CLAIMS if claims.get(name) is not None}
        try:
            jwt.JWTClaimsRegistry(
                int(self._clock()),
                LEEWAY_SECONDS,
                aud={"essential": True, "values": [self._audience]},
                exp={"essential": True},
            ).validate(to_check)
        except ClaimError as error:
            raise Unauthenticated(self._refusal(error)) from error

    def _refusal(self, error: ClaimError) -> str:
        """Return in Vietnamese which claim is wrong, and what to do."""
        if "aud" in error.claim:
            return (
                f"thẻ không cấp cho sổ cái này: phần người nhận (aud) phải có «{self._audience}»; "
                "hãy thêm người nhận đó ở nơi cấp danh tính (Keycloak: audience mapper), hoặc sửa "
                "THIDUA_AUDIENCE"
            )
        if isinstance(error, MissingClaimError):
            return "thẻ không ghi lúc hết hạn (exp)"
        if isinstance(error, ExpiredTokenError):
            return "thẻ đã hết hạn; hãy lấy thẻ mới"
        if "NumericDate" in error.description:
            return f"thẻ ghi thời điểm không hợp lệ ({error.claim})"
        return (
            f"thẻ chưa có hiệu lực ({error.claim}); hãy so đồng hồ của máy này với nơi cấp danh "
            "tính"
        )


def verified_subject(token: str, issuers: Sequence[Issuer]) -> Subject:
    """Return a token's subject. Raises Unauthenticated unless it is valid for a trusted issuer."""
    for issuer in issuers:
        if (subject := issuer.cached_subject(token)) is not None:
            return subject
    header, claims = unverified_parts(token)
    _refuse_other_algorithms(header)
    if _type(header) not in (*TYPES, *GENERAL_TYPES):
        raise Unauthenticated("thẻ không phải là thẻ truy cập (typ)")
    for issuer in issuers:
        if issuer.name == claims.get("iss"):
            return issuer.verify(token, header)
    raise Unauthenticated(
        "thẻ không do nơi cấp danh tính được tin cậy cấp: phần nơi cấp (iss) phải đúng từng ký tự "
        "như THIDUA_ISSUER"
        if issuers
        else "sổ này không nhận thẻ truy cập; chương trình dùng khóa ghi sổ («thidua acting-pass»)"
    )


def _cache_key(token: str) -> bytes:
    """Return a token's cache key: its hash, so that the token itself is never stored."""
    return sha256(token.encode()).digest()


def _refuse_other_algorithms(header: Mapping[str, Any]) -> None:
    if header.get("alg") not in ALGORITHMS:
        raise Unauthenticated(
            f"thẻ không ký bằng thuật toán được nhận (alg): {', '.join(ALGORITHMS)}"
        )


def _type(header: Mapping[str, Any]) -> str | None:
    """Return the header's `typ` in lower case, for comparing; None if it is not a string."""
    token_type = header.get("typ", "")
    return token_type.lower() if isinstance(token_type, str) else None


def _refuse_other_kinds(header: Mapping[str, Any], claims: Mapping[str, Any]) -> None:
    """Refuse an ID token, and whatever may be one.

    Keycloak tells in the claim `typ`, Amazon Cognito in `token_use`. Else a token that is not of an
    access token's own type must carry what RFC 9068 has for access tokens: `scope`, or `client_id`
    with another audience than that client. An ID token's audience is the client.

    A program that asks for itself (client credentials) gets a token without a scope from Entra and
    Auth0; those are known by claims that only such tokens have.
    """
    declared_type = claims.get("typ", claims.get("token_use"))
    if isinstance(declared_type, str) and declared_type.lower() not in _ACCESS_TOKEN_KINDS:
        other = f"thẻ loại «{declared_type[:20]}» không phải là thẻ truy cập"
        raise Unauthenticated(_FOR_SIGN_IN if declared_type.lower() == "id" else other)
    if declared_type is not None or _type(header) in TYPES:
        return
    if any(name in claims for name in _ONLY_IN_ID_TOKENS):
        raise Unauthenticated(_FOR_SIGN_IN)
    audience, client = claims.get("aud"), claims.get("client_id")
    client_is_only_audience = audience in (client, [client])
    has_scope = (
        "scope" in claims or "scp" in claims or (client is not None and not client_is_only_audience)
    )
    if not has_scope and not _is_client_credentials_token(claims):
        raise Unauthenticated(
            "không phân biệt được thẻ này với thẻ định danh (ID token): hãy cho nơi cấp danh tính "
            "ghi loại at+jwt vào phần đầu của thẻ truy cập (RFC 9068), hoặc ghi phạm vi (scope)"
        )


def _is_client_credentials_token(claims: Mapping[str, Any]) -> bool:
    """Return whether a token without a scope is an access token that a program got for itself.

    Entra writes `azpacr` (version 2) or `appidacr` (version 1), how the client proved itself, and
    `idtyp`, in access tokens only. AD FS may copy `appid` into an ID token, whose audience is then
    that client. Auth0 names the grant, under which no ID token is given.
    """
    if "azpacr" in claims or "appidacr" in claims or claims.get("idtyp") == "app":
        return True
    if claims.get("gty") == "client-credentials":
        return True
    client, audience = claims.get("appid"), claims.get("aud")
    audiences = audience if isinstance(audience, list) else [audience]
    return client is not None and client not in audiences


def unverified_parts(token: str) -> tuple[Mapping[str, Any], Mapping[str, Any]]:
    """Decode a token's header and claims without verifying them, in order to select the keys."""
    if len(token) > TOKEN_BYTES:
        raise Unauthenticated(
            f"thẻ truy cập dài quá {TOKEN_BYTES // 1024} kB; hãy bớt danh sách nhóm và vai trò mà "
            "nơi cấp danh tính ghi vào thẻ"
        )
    try:
        header, claims, _ = token.split(".")
        parts = [json.loads(urlsafe_b64decode(p + "=" * (-len(p) % 4))) for p in (header, claims)]
    except ValueError, RecursionError:
        parts = []
    if not parts or not all(isinstance(part, dict) for part in parts):
        raise Unauthenticated("thẻ truy cập không đọc được")
    return parts[0], parts[1]
