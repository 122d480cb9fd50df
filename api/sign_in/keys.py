"""Keys: the public keys of an issuer, read from a file or fetched from an https address."""

import json
import logging
import time
from collections.abc import Callable
from pathlib import Path
from queue import Empty, Queue
from threading import Lock, Thread
from urllib.parse import urlsplit

from cryptography.exceptions import UnsupportedAlgorithm
from joserfc.errors import JoseError
from joserfc.jwk import Key, KeySet, import_key

from ledger.log.web import OK, NoAnswer, send_request

CACHE_SECONDS = 120
"""How long keys are cached, and so how long a withdrawn key may still be accepted."""
REFETCH_SECONDS = 60
NEW_KEY_SECONDS = 5
"""The shortest time between fetches for unknown key ids. An issuer may start using a new key at any
moment, but tokens with invented key ids must not cause more fetches than this."""
KEPT_SECONDS = 7 * 24 * 3600
"""How long the last good set stays in use while no newer one is available."""
FETCH_SECONDS = 5
"""The time limit for a whole fetch."""
MAX_KEY_SET_BYTES = 256 * 1024

OLD_KEYS = "không lấy được khóa mới, dùng tiếp bộ khóa cũ"

_LOGGER = logging.getLogger("nơi cấp danh tính")
_MEMBERS = frozenset({"kty", "kid", "alg", "crv", "x", "y", "n", "e"})
"""The fields that verifying needs; all others are ignored, so they cannot make a key invalid.
A shared secret (`k`) is not among them."""


class KeysUnavailable(Exception):  # noqa: N818 — an outage, not a program error
    """The issuer's keys are unavailable, so no token can be verified at present (503)."""


class IssuerKeys:
    """An issuer's keys, fetched again every two minutes and when a token names an unknown key.

    They are fetched at most once a minute, and sooner for a key that is new. If that fails, the
    last good set stays in use. A request whose key is in the set never waits for another's fetch.
    """

    def __init__(
        self, fetch: Callable[[], bytes], *, clock: Callable[[], float] = time.monotonic
    ) -> None:
        """Take the function that fetches the key set; it is not called yet."""
        self._fetch = fetch
        self._clock = clock
        self._fetching = Lock()
        self._keys: KeySet | None = None
        self._read_at = self._tried_at = float("-inf")
        self._fetch_error: Exception | None = None
        self._missing_at: dict[str | None, float] = {}
        """When the issuer's set was last found to lack a key."""

    def key_set_for(self, kid: str | None) -> KeySet:
        """Return the keys, refetching them if they are old or none has the id `kid`.

        Raises KeysUnavailable if there are no keys, if they are older than `KEPT_SECONDS`, or if
        `kid` is unknown and the last fetch failed.
        """
        if self._is_fetch_due(kid) and self._fetching.acquire(blocking=not self._knows(kid)):
            try:
                if self._is_fetch_due(kid):
                    self._refetch(kid)
            finally:
                self._fetching.release()
        keys = self._keys
        old = self._clock() - self._read_at >= KEPT_SECONDS
        if keys is None or old or (self._fetch_error is not None and not self._knows(kid)):
            raise KeysUnavailable("chưa lấy được khóa của nơi cấp danh tính") from self._fetch_error
        return keys

    def lagging(self) -> str | None:
        """Return why the last fetch failed, if an older key set is still held; else None."""
        error = self._fetch_error
        return None if error is None or self._keys is None else str(error)

    def _is_fetch_due(self, kid: str | None) -> bool:
        now = self._clock()
        unknown = not self._knows(kid)
        new = unknown and kid is not None and kid not in self._missing_at
        needs_fetch = now - self._read_at >= CACHE_SECONDS or unknown
        return needs_fetch and now - self._tried_at >= (NEW_KEY_SECONDS if new else REFETCH_SECONDS)

    def _knows(self, kid: str | None) -> bool:
        keys = self._keys.keys if self._keys else []
        return bool(keys) if kid is None else any(key.kid == kid for key in keys)

    def _refetch(self, kid: str | None) -> None:
        now = self._clock()
        try:
            keys = key_set(self._fetch())
        except (OSError, ValueError) as error:
            self._fetch_error = error
            if self._keys is not None:
                _LOGGER.warning("%s: %s", OLD_KEYS, error)
            return
        finally:
            self._tried_at = self._clock()  # the end: who waited meanwhile must not fetch again
        if not keys.keys:  # the issuer has withdrawn them all
            self._keys, self._fetch_error = None, ValueError("bộ khóa không có khóa nào dùng được")
            return
        self._keys, self._read_at, self._fetch_error = keys, now, None
        recent = {
            key_id: lacked_at
            for key_id, lacked_at in self._missing_at.items()
            if now - lacked_at < REFETCH_SECONDS
        }
        self._missing_at = recent if self._knows(kid) else {**recent, kid: now}


_NO_SET = "nội dung không phải là một bộ khóa (JWK set)"


def key_set(content: bytes) -> KeySet:
    """Parse a JWK set and return its usable keys. Raises ValueError if it is not a JWK set.

    Incomplete keys, and those of an unknown type or curve, are ignored (RFC 7517, section 5).
    """
    try:
        members = json.loads(content)["keys"]
    except (KeyError, TypeError, ValueError, RecursionError) as error:
        raise ValueError(_NO_SET) from error
    if not isinstance(members, list):
        raise ValueError(_NO_SET)  # noqa: TRY004 — what was fetched, not a caller's mistake
    return KeySet([key for key in map(_usable_key, members) if key is not None])


def _usable_key(member: object) -> Key | None:
    """Return a JWK as a public key; None if it is malformed or not meant for signatures."""
    if not isinstance(member, dict) or member.get("use", "sig") != "sig":
        return None
    # EdDSA is the older name of Ed25519 (RFC 9864), and a key may use another than its tokens.
    is_edwards = member.get("kty") == "OKP" and str(member.get("alg")) in {"EdDSA", "Ed25519"}
    fields = _MEMBERS - {"alg"} if is_edwards else _MEMBERS
    try:
        key = import_key({k: v for k, v in member.items() if k in fields})
        key.ensure_kid()
        return key if isinstance(key.kid, str) else None
    except JoseError, ValueError, TypeError, LookupError, AttributeError, UnsupportedAlgorithm:
        return None


def keys_at(address: str) -> IssuerKeys:
    """Return the keys at an https URL or in a file. Raises ValueError for any other URL."""
    if "://" not in address:
        return IssuerKeys(Path(address).read_bytes)
    if urlsplit(address).scheme != "https":
        raise ValueError(
            f"THIDUA_JWKS phải là một tệp hoặc một địa chỉ https, không phải {address}"
        )
    return IssuerKeys(lambda: fetch_in_time(address))


def fetch_in_time(address: str) -> bytes:
    """Download a URL. Raises OSError if that fails or takes longer than `FETCH_SECONDS`.

    The HTTP library's timeout applies to each chunk, so the download runs in a thread that we time.
    """
    answers: Queue[bytes | OSError] = Queue()
    until = time.monotonic() + FETCH_SECONDS
    Thread(target=lambda: answers.put(_answer(address, until)), name="keys", daemon=True).start()
    try:
        answer = answers.get(timeout=FETCH_SECONDS)
    except Empty:
        raise OSError(_TOO_SLOW) from None
    if isinstance(answer, OSError):
        raise answer
    return answer


_TOO_SLOW = f"không trả lời xong trong {FETCH_SECONDS} giây"


def _answer(address: str, until: float) -> bytes | OSError:
    """Return what is at an address, or why it could not be had, in words for the administrator."""
    try:
        answer = send_request(address, seconds=FETCH_SECONDS, until=until, by_proxy=True)
    except (NoAnswer, ImportError, ValueError) as error:  # also a proxy that cannot be used
        return OSError(_TOO_SLOW if time.monotonic() > until else f"không kết nối được: {error}")
    if answer.status != OK:
        return OSError(f"trả lời {answer.status}")
    return answer.body if len(answer.body) <= MAX_KEY_SET_BYTES else OSError("bộ khóa quá lớn")
