"""Issue signed access tokens (JWT) for the demo's persons, without an identity provider.

Such a token needs only the data directory, can name any person, and outlives an account. So an
office's ledger refuses it once a public address is set, and in any request with signs of a proxy,
unless THIDUA_ISSUER=demo and THIDUA_DEMO=1 are both set. `person_choosing.py` decides where these
tokens are accepted.
"""

import json
import secrets
import time
from collections.abc import Callable
from pathlib import Path

from joserfc import jwt
from joserfc.jwk import KeySet, OKPKey

from ledger.kernel.durable import write_first

NAME = "urn:thidua:demo-issuer"
TOKEN_SECONDS = 12 * 3600
_FILE = "demo-issuer-key.json"


class DemoIssuer:
    """An issuer with one key of its own."""

    name = NAME

    def __init__(
        self, key: OKPKey, audience: str, *, clock: Callable[[], float] = time.time
    ) -> None:
        """Take the key that signs."""
        self._key = key
        self._audience = audience
        self._clock = clock
        self._public = KeySet.import_key_set({"keys": [_public(key)]})

    def issue(self, person: str) -> str:
        """Return an access token for a person."""
        now = int(self._clock())
        header = {"alg": "Ed25519", "typ": "at+jwt", "kid": self._key.thumbprint()}
        claims = {
            "iss": NAME,
            "aud": self._audience,
            "sub": person,
            "client_id": "thidua-demo",
            "iat": now,
            "exp": now + TOKEN_SECONDS,
            "jti": secrets.token_urlsafe(12),
        }
        return jwt.encode(header, claims, self._key, algorithms=["Ed25519"])

    def key_set_for(self, kid: str | None) -> KeySet:
        """Return the public key."""
        del kid
        return self._public


def demo_issuer(data: Path, audience: str) -> DemoIssuer:
    """Return the demo's token issuer, creating its key in the data directory on first use.

    If processes race, the first one's key wins. The file appears only when complete, and only its
    owner can read it.
    """
    file = data / _FILE
    if not file.exists():
        data.mkdir(parents=True, exist_ok=True)
        key = OKPKey.generate_key("Ed25519")
        write_first(file, json.dumps(key.as_dict(private=True)).encode(), mode=0o600)
    return DemoIssuer(OKPKey.import_key(json.loads(file.read_text())), audience)


def _public(key: OKPKey) -> dict[str, str | list[str]]:
    return {**key.as_dict(private=False), "kid": key.thumbprint(), "use": "sig"}
