"""Identity: whose token is believed, whose session, and what is served to nobody in particular."""

import base64
import json
import shlex
import socket
import stat
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from threading import Event

import pytest
from joserfc import jwt
from joserfc.jwk import ECKey, KeySet, OctKey, OKPKey, RSAKey

from api.sign_in.demo_issuer import TOKEN_SECONDS, demo_issuer
from api.sign_in.identity import identity
from api.sign_in.keys import (
    CACHE_SECONDS,
    KEPT_SECONDS,
    MAX_KEY_SET_BYTES,
    NEW_KEY_SECONDS,
    IssuerKeys,
    KeysUnavailable,
    fetch_in_time,
    key_set,
    keys_at,
)
from api.sign_in.tokens import TOKEN_BYTES, Issuer, Unauthenticated, verified_subject
from ledger.settings import Settings
from tests.api.office import AUDIENCE, CARD
from tests.server import CLONE

NOW = 1_800_000_000
ISSUER = "https://danh-tinh.example"
KEY = OKPKey.generate_key("Ed25519")
OTHER = OKPKey.generate_key("Ed25519")
RSA = RSAKey.generate_key(2048)
CLAIMS = {"iss": ISSUER, "aud": AUDIENCE, "sub": "p-01", "exp": NOW + 300, "iat": NOW}
HEADER = {"alg": "Ed25519", "typ": "at+jwt", "kid": KEY.thumbprint()}


class Fixed:
    """Keys that are simply there."""

    def __init__(self, *keys):
        told = [{**k.as_dict(private=False), "kid": k.thumbprint()} for k in keys]
        self.keys = KeySet.import_key_set({"keys": told})

    def key_set_for(self, kid):
        return self.keys


def subject_of(sent, issuers):
    return verified_subject(sent, issuers).subject


def issuer(*keys):
    return Issuer(ISSUER, AUDIENCE, Fixed(*keys), clock=lambda: NOW)


def token(key=KEY, *, header=None, **claims):
    """A token, good but for what is given; a claim given as None is left out."""
    told = {**HEADER, "kid": key.thumbprint(), **(header or {})}
    told = {k: v for k, v in told.items() if v is not None}
    facts = {k: v for k, v in {**CLAIMS, **claims}.items() if v is not None}
    algorithms = [told["alg"]]
    return jwt.encode(told, facts, key, algorithms=algorithms, default_type=None)


def unsigned(header, claims=CLAIMS, signature=b""):
    parts = (json.dumps(header).encode(), json.dumps(claims).encode(), signature)
    return ".".join(base64.urlsafe_b64encode(p).decode().rstrip("=") for p in parts)


# Tokens


@pytest.mark.parametrize(
    "claims",
    [
        {},
        {"aud": ["khac", AUDIENCE]},
        {"exp": NOW - 29},
        {"nbf": NOW, "iat": NOW, "jti": "1", "client_id": "x", "scope": "all"},
    ],
)
def test_a_good_token_names_its_person(claims):
    assert subject_of(token(**claims), [issuer(KEY)]) == "p-01"


@pytest.mark.parametrize("kind", ["at+jwt", "application/at+jwt"])
def test_access_tokens_are_of_their_own_type(kind):
    assert subject_of(token(header={"typ": kind}), [issuer(KEY)]) == "p-01"


@pytest.mark.parametrize(
    ("key", "algorithm"),
    [
        (RSAKey.generate_key(2048), "RS256"),
        (RSAKey.generate_key(2048), "RS384"),
        (RSAKey.generate_key(2048), "RS512"),
        (RSAKey.generate_key(2048), "PS256"),
        (RSAKey.generate_key(2048), "PS384"),
        (RSAKey.generate_key(2048), "PS512"),
        (ECKey.generate_key("P-256"), "ES256"),
        (ECKey.generate_key("P-384"), "ES384"),
        (ECKey.generate_key("P-521"), "ES512"),
        (KEY, "Ed25519"),
    ],
)
def test_each_algorithm_of_the_list_is_believed(key, algorithm):
    assert subject_of(token(key, header={"alg": algorithm}), [issuer(key)]) == "p-01"


def test_a_key_of_another_curve_is_passed_over():
    older, newer = ECKey.generate_key("P-256"), ECKey.generate_key("P-384")
    for key, algorithm in ((older, "ES256"), (newer, "ES384")):
        sent = token(key, header={"alg": algorithm, "kid": None})
        assert subject_of(sent, [issuer(older, newer)]) == "p-01"


def test_a_token_that_lists_as_many_groups_as_entra_writes_is_believed():
    groups = [f"{n:08x}-0000-4000-8000-000000000000" for n in range(200)]
    sent = token(RSA, header={"alg": "RS256"}, groups=groups, roles=["Ghi"] * 200)
    assert len(sent) > 12_000
    assert subject_of(sent, [issuer(RSA)]) == "p-01"


def test_a_key_may_name_its_algorithm_otherwise_than_its_tokens():
    published = json.dumps({"keys": [KEY.as_dict() | {"kid": HEADER["kid"], "alg": "EdDSA"}]})
    assert subject_of(token(), [issuer(*key_set(published.encode()).keys)]) == "p-01"


def test_the_older_name_of_ed25519_is_believed():
    signed = token()
    header, claims, _ = signed.split(".")
    del header
    named = json.dumps({**HEADER, "alg": "EdDSA"}).encode()
    head = base64.urlsafe_b64encode(named).decode().rstrip("=")
    signature = KEY.private_key.sign(f"{head}.{claims}".encode())
    tail = base64.urlsafe_b64encode(signature).decode().rstrip("=")
    assert subject_of(f"{head}.{claims}.{tail}", [issuer(KEY)]) == "p-01"


BAD = {
    "another issuer": token(iss="https://ke-gian.example"),
    "no issuer": token(iss=None),
    "an issuer that is no text": token(iss=[ISSUER]),
    "another audience": token(aud="he-thong-khac"),
    "no audience": token(aud=None),
    "expired": token(exp=NOW - 31),
    "no expiry": token(exp=None),
    "an expiry that is no number": token(exp="2030"),
    "not yet": token(nbf=NOW + 120),
    "no person": token(sub=None),
    "an empty person": token(sub=""),
    "a person that is no text": token(sub=7),
    "an identity token": token(header={"typ": "JWT"}),
    "no type": token(header={"typ": None}),
    "another's key under our id": token(OTHER, header={"kid": KEY.thumbprint()}),
    "another's key": token(OTHER),
    "an unknown key id": token(header={"kid": "la"}),
    "a key id that is no text": unsigned({**HEADER, "kid": ["x"]}),
    "no signature": unsigned({**HEADER, "alg": "none"}),
    "an empty signature": unsigned(HEADER),
    "an algorithm that the key is not for": unsigned(
        {**HEADER, "alg": "PS256"}, signature=b"x" * 64
    ),
    "an algorithm off the list": unsigned({**HEADER, "alg": "ES256K"}, signature=b"x" * 64),
    "an algorithm that is no text": unsigned({**HEADER, "alg": ["Ed25519"]}),
    "a header that must be understood": unsigned({**HEADER, "crit": ["x"], "x": 1}),
    "a header with a key of its own": unsigned(
        {**HEADER, "kid": OTHER.thumbprint(), "jwk": OTHER.as_dict(private=False)}
    ),
    "no JSON": "abc.def.ghi",
    "not Base64": "ä.ö.ü",
    "two parts": "a.b",
    "five parts": "a.b.c.d.e",
    "nothing": "",
    "too long": token(note="x" * TOKEN_BYTES),
    "claims that are no object": unsigned(HEADER, ["p-01"]),
    "deeply nested": ".".join([base64.urlsafe_b64encode(b"[" * 5_000).decode().rstrip("=")] * 3),
}


def by_shared_secret():
    """The public key taken for a shared secret: the classic forgery."""
    secret = OctKey.import_key(KEY.public_key.public_bytes_raw())
    header = {**HEADER, "alg": "HS256"}
    return jwt.encode(header, dict(CLAIMS), secret, algorithms=["HS256"], default_type=None)


BAD["the public key as a shared secret"] = by_shared_secret()


@pytest.mark.parametrize("bad", BAD.values(), ids=BAD.keys())
def test_a_bad_token_proves_nothing(bad):
    with pytest.raises(Unauthenticated):
        subject_of(bad, [issuer(KEY)])


def test_a_token_altered_after_it_was_signed_proves_nothing():
    header, _, signature = token().split(".")
    claims = json.dumps({**CLAIMS, "sub": "p-02"}).encode()
    altered = base64.urlsafe_b64encode(claims).decode().rstrip("=")
    with pytest.raises(Unauthenticated):
        subject_of(f"{header}.{altered}.{signature}", [issuer(KEY)])


def test_a_token_is_verified_once_and_believed_until_its_end_or_that_of_its_key(monkeypatch):
    now, keys, verified = [NOW], Fixed(KEY), []
    decode = jwt.decode

    def counted(*given, **more):
        verified.append(given)
        return decode(*given, **more)

    monkeypatch.setattr(jwt, "decode", counted)
    believing = [Issuer(ISSUER, AUDIENCE, keys, clock=lambda: now[0])]
    good = token()
    assert [subject_of(good, believing) for _ in range(3)] == ["p-01"] * 3
    assert len(verified) == 1
    now[0] = NOW + 400
    with pytest.raises(Unauthenticated, match="hết hạn"):
        subject_of(good, believing)
    now[0], keys.keys = NOW, Fixed(OTHER).keys
    with pytest.raises(Unauthenticated, match="kid"):
        subject_of(good, believing)


def test_an_issuer_vouches_only_with_its_own_keys():
    theirs = Issuer("https://khac.example", AUDIENCE, Fixed(OTHER), clock=lambda: NOW)
    with pytest.raises(Unauthenticated):
        subject_of(token(OTHER), [issuer(KEY), theirs])


KEYCLOAK = {
    "aud": [AUDIENCE, "account"], "sub": "7f6c1e34-0b1f-4a53-9d8e-2f6a4d1f0c55", "typ": "Bearer",
    "azp": "van-phong", "sid": "s", "scope": "openid profile", "preferred_username": "an",
}  # fmt: skip
ENTRA_PROGRAM = {
    "aio": "k2Rg", "azp": "5c1e", "azpacr": "1", "oid": "9d2f", "rh": "0.A", "roles": ["Ghi"],
    "sub": "9d2f", "tid": "31a0", "uti": "x", "ver": "2.0", "nbf": NOW,
}  # fmt: skip
"""Client credentials: no person gave leave, so there is no `scp`."""
TAKEN = {
    "Keycloak's": KEYCLOAK,
    "an older Keycloak's, with the nonce": {**KEYCLOAK, "nonce": "n"},
    "Entra's": {"scp": "ledger.write", "ver": "2.0", "sub": "_x-|@"},
    "one with its client": {"client_id": "van-phong"},
    "Entra's of a program": ENTRA_PROGRAM,
    "Entra's of a program that calls itself": {**ENTRA_PROGRAM, "azp": AUDIENCE},
    "Entra's older one of a program": {"appid": "may", "appidacr": "2", "sub": "s", "ver": "1.0"},
    "an older one that names only its client": {"appid": "may"},
    "one with Entra's optional mark": {"idtyp": "app"},
    "Auth0's of a program": {"azp": "may", "gty": "client-credentials", "sub": "may@clients"},
}


@pytest.mark.parametrize("kind", ["JWT", "jwt", "application/jwt", None])
@pytest.mark.parametrize("claims", TAKEN.values(), ids=TAKEN.keys())
def test_an_access_token_of_the_general_type_is_taken_by_its_claims(kind, claims):
    assert verified_subject(token(header={"typ": kind}, **claims), [issuer(KEY)]) == (
        ISSUER,
        claims.get("sub", "p-01"),
    )


@pytest.mark.parametrize(
    "subject", ["an@example.vn", "auth0|5f7c8ec7c33c6c004bbafe82", "_an", "-an", "Nguyễn Văn A"]
)
def test_whatever_a_subject_is_called_it_is_one(subject):
    assert verified_subject(token(sub=subject), [issuer(KEY)]) == (ISSUER, subject)


GENERAL = {"typ": "JWT"}
SAID = {
    "định danh (ID token)": [
        token(header=GENERAL, **{**KEYCLOAK, "typ": "ID"}),
        token(header={"typ": "at+jwt"}, typ="ID"),
        token(header=GENERAL, nonce="n", scope="openid"),
        token(header=GENERAL, at_hash="h"),
        token(header=GENERAL, token_use="id"),
        token(header=GENERAL),
        token(header=GENERAL, azp=AUDIENCE),
        token(header=GENERAL, client_id=AUDIENCE),
        token(header=GENERAL, **ENTRA_PROGRAM, nonce="n"),
        token(header=GENERAL, appid=AUDIENCE),
        token(header=GENERAL, appid=AUDIENCE, aud=[AUDIENCE, "khac"]),
        token(header=GENERAL, azp="may", gty="password"),
        token(header=GENERAL, azp="may"),
        token(header=GENERAL, idtyp="user"),
    ],
    "dài quá": [token(note="x" * TOKEN_BYTES)],
    "loại «Refresh»": [token(header=GENERAL, typ="Refresh")],
    "(typ)": [token(header={"typ": "logout+jwt"})],
    "(alg)": [unsigned({**HEADER, "alg": "HS256"})],
    "(iss)": [token(iss=f"{ISSUER}/")],
    "(kid)": [token(header={"kid": "la"}), token(OTHER)],
    "chữ ký của thẻ không đúng": [token(OTHER, header={"kid": KEY.thumbprint()})],
    "audience mapper": [token(aud="account"), token(header=GENERAL, **{**KEYCLOAK, "aud": "x"})],
    "đã hết hạn": [token(exp=NOW - 31)],
    "(exp)": [token(exp=None), token(exp=float("inf"))],
    "không hợp lệ (nbf)": [token(nbf="2030"), token(nbf=True), token(nbf=float("nan"))],
    "chưa có hiệu lực (nbf)": [token(nbf=NOW + 31)],
    "chưa có hiệu lực (iat)": [token(iat=NOW + 31)],
    "(sub)": [
        token(sub=None),
        token(sub=""),
        token(sub=7),
        token(sub="a\nb"),
        token(sub="a" * 256),
    ],
}


@pytest.mark.parametrize(
    ("says", "bad"), [(says, bad) for says, tokens in SAID.items() for bad in tokens]
)
def test_a_refusal_says_which_check_failed(says, bad):
    with pytest.raises(Unauthenticated) as refused:
        verified_subject(bad, [issuer(KEY)])
    assert says in str(refused.value)


def test_without_a_key_id_every_key_of_the_issuer_is_tried():
    for key in (KEY, OTHER):
        assert (
            verified_subject(token(key, header={"kid": None}), [issuer(OTHER, KEY)]).subject
            == "p-01"
        )


# Keys


class Source:
    """Somewhere keys are fetched from, and a clock."""

    def __init__(self, *keys):
        self.now = 0.0
        self.fetched = 0
        self.away = False
        self.keys = list(keys)

    def fetch(self):
        self.fetched += 1
        if self.away:
            raise OSError("away")
        told = [{**k.as_dict(private=False), "kid": k.thumbprint()} for k in self.keys]
        return json.dumps({"keys": told}).encode()

    def issuer_keys(self):
        return IssuerKeys(self.fetch, clock=lambda: self.now)


def test_keys_are_kept_for_two_minutes():
    source = Source(KEY)
    keys = source.issuer_keys()
    for source.now in (0, 10, 119):
        keys.key_set_for(KEY.thumbprint())
    assert source.fetched == 1
    source.now = 120
    keys.key_set_for(KEY.thumbprint())
    assert source.fetched == 2


def test_the_last_key_can_be_withdrawn_too():
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(KEY.thumbprint())
    source.keys, source.now = [], CACHE_SECONDS
    with pytest.raises(KeysUnavailable):
        keys.key_set_for(KEY.thumbprint())


def test_an_unknown_key_is_asked_for_at_most_once_a_minute():
    source = Source(KEY)
    keys = source.issuer_keys()
    for source.now in (0, 30, 61, 70, 121, 122):
        keys.key_set_for("la")
    assert source.fetched == 3
    source.keys.append(OTHER)
    source.now = 182
    assert keys.key_set_for(OTHER.thumbprint()).get_by_kid(OTHER.thumbprint())


def test_a_key_that_is_new_is_looked_for_soon_after_any_fetch():
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(None)
    source.keys.append(OTHER)
    source.now = NEW_KEY_SECONDS
    assert keys.key_set_for(OTHER.thumbprint()).get_by_kid(OTHER.thumbprint())
    for source.now in range(10, 65):
        keys.key_set_for(f"la-{source.now}")  # who writes key ids of his own
    assert source.fetched == 2 + 55 // NEW_KEY_SECONDS


def test_nobody_waits_for_a_second_fetch_that_takes_as_long_as_the_first():
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(None)
    source.away, source.now = True, 10

    def slow():
        source.now += NEW_KEY_SECONDS
        return source.fetch()

    keys._fetch = slow
    for _ in range(3):
        with pytest.raises(KeysUnavailable):
            keys.key_set_for("la")
    assert source.fetched == 2


def test_a_new_key_while_the_issuer_is_away_is_nobodys_fault():
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(None)
    source.keys.append(OTHER)
    source.away, source.now = True, 10
    with pytest.raises(KeysUnavailable):
        keys.key_set_for(OTHER.thumbprint())
    assert keys.key_set_for(KEY.thumbprint())
    assert keys.lagging() == "away"
    source.away, source.now = False, 10 + NEW_KEY_SECONDS
    assert keys.key_set_for(OTHER.thumbprint())
    assert keys.lagging() is None


def test_without_keys_nobody_is_recognised_and_the_source_is_left_in_peace():
    source = Source(KEY)
    source.away = True
    keys = source.issuer_keys()
    for source.now in (0, 1, 59):
        with pytest.raises(KeysUnavailable):
            keys.key_set_for(None)
    assert source.fetched == 1
    source.away, source.now = False, 60
    assert keys.key_set_for(None)


def test_the_last_good_keys_stay_in_use_while_new_ones_cannot_be_had(caplog):
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(None)
    source.away = True
    for source.now in (CACHE_SECONDS, CACHE_SECONDS + 1, KEPT_SECONDS - 1):
        assert keys.key_set_for(KEY.thumbprint()).get_by_kid(KEY.thumbprint())
    assert source.fetched == 3
    assert [r.levelname for r in caplog.records] == ["WARNING"] * 2
    source.now = KEPT_SECONDS
    with pytest.raises(KeysUnavailable) as refused:
        keys.key_set_for(KEY.thumbprint())
    assert isinstance(refused.value.__cause__, OSError)


def test_nobody_whose_key_is_known_waits_for_another_fetch():
    source = Source(KEY)
    keys = source.issuer_keys()
    keys.key_set_for(None)
    begun, go_on = Event(), Event()

    def slow():
        begun.set()
        assert go_on.wait(10)
        return source.fetch()

    keys._fetch, source.now = slow, CACHE_SECONDS
    with ThreadPoolExecutor(1) as pool:
        other = pool.submit(keys.key_set_for, KEY.thumbprint())
        assert begun.wait(10)
        assert keys.key_set_for(KEY.thumbprint())
        go_on.set()
        assert other.result(10)


def jwk(key, **more):
    return {**key.as_dict(private=False), "kid": key.thumbprint(), **more}


NOT_UNDERSTOOD = {
    "an unknown type": {"kty": "AKP", "alg": "ML-DSA-44", "kid": "pq", "pub": "AAAA"},
    "an unknown curve": {"kty": "EC", "crv": "brainpoolP256r1", "x": "AA", "y": "AA", "kid": "b"},
    "an unknown curve of Edwards'": {"kty": "OKP", "crv": "Ed999", "x": "AA", "kid": "e"},
    "no curve": {"kty": "EC", "kid": "k"},
    "a point off its curve": {"kty": "EC", "crv": "P-256", "x": "AQ", "y": "AQ", "kid": "p"},
    "not Base64": {"kty": "RSA", "n": "?", "e": "AQAB", "kid": "n"},
    "numbers for text": {"kty": "RSA", "n": 5, "e": 3, "kid": 7},
    "a shared secret": {"kty": "oct", "k": "AAAA", "kid": "s"},
    "a type that is no text": {"kty": ["EC"]},
    "no object": "EC",
}


@pytest.mark.parametrize("odd", NOT_UNDERSTOOD.values(), ids=NOT_UNDERSTOOD.keys())
def test_a_key_that_is_not_understood_is_skipped_and_the_others_count(odd):
    content = json.dumps({"keys": [odd, jwk(KEY)]}).encode()
    keys = IssuerKeys(lambda: content, clock=lambda: 0.0)
    assert [key.kid for key in keys.key_set_for(None)] == [KEY.thumbprint()]
    assert (
        verified_subject(token(), [Issuer(ISSUER, AUDIENCE, keys, clock=lambda: NOW)]).subject
        == "p-01"
    )


def test_a_key_counts_whatever_else_its_issuer_writes_beside_it():
    sealing = jwk(RSAKey.generate_key(2048), use="enc", alg="RSA-OAEP")
    written = jwk(KEY, use="sig", key_ops=["odd"], x5c=7, **{"x5t#S256": None})
    content = json.dumps({"keys": [sealing, written]}).encode()
    keys = IssuerKeys(lambda: content, clock=lambda: 0.0)
    assert [key.kid for key in keys.key_set_for(None)] == [KEY.thumbprint()]


@contextmanager
def answering(raw):
    """A server of one connection that answers these very bytes."""
    with socket.create_server(("127.0.0.1", 0)) as made, ThreadPoolExecutor(1) as pool:

        def answer():
            connection, _ = made.accept()
            with connection:
                connection.recv(4096)
                connection.sendall(raw)

        done = pool.submit(answer)
        yield f"http://127.0.0.1:{made.getsockname()[1]}/jwks"
        done.result(10)


@pytest.mark.parametrize(
    "raw",
    [
        b"HTTP/1.1 200 OK\r\nContent-Length: 500\r\n\r\n{}",
        b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n50\r\n{}",
        b"rubbish\r\n\r\n",
        b"",
    ],
    ids=["cut off", "a chunk cut off", "no HTTP", "nothing"],
)
def test_an_answer_that_is_cut_off_or_no_http_is_no_answer(raw):
    with answering(raw) as address:
        keys = IssuerKeys(lambda: fetch_in_time(address), clock=lambda: 0.0)
        with pytest.raises(KeysUnavailable):
            keys.key_set_for(None)


def test_keys_are_not_taken_from_where_a_redirect_leads():
    redirect = b"HTTP/1.1 302 Found\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n"
    with answering(redirect) as address, pytest.raises(OSError, match="trả lời 302"):
        fetch_in_time(address)


def test_a_set_that_is_too_large_is_refused():
    large = b"HTTP/1.1 200 OK\r\n\r\n" + b" " * (MAX_KEY_SET_BYTES + 1)
    with answering(large) as address, pytest.raises(OSError, match="quá lớn"):
        fetch_in_time(address)


def test_a_set_that_drips_is_given_up_as_a_whole(monkeypatch):
    monkeypatch.setattr("api.sign_in.keys.FETCH_SECONDS", 0.3)
    done = Event()
    with socket.create_server(("127.0.0.1", 0)) as made, ThreadPoolExecutor(1) as pool:

        def drip():
            connection, _ = made.accept()
            with connection, suppress(OSError):
                connection.recv(4096)
                connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 900\r\n\r\n")
                while not done.wait(0.05):
                    connection.sendall(b" ")

        dripping, began = pool.submit(drip), time.monotonic()
        try:
            with pytest.raises(OSError, match="không trả lời xong"):
                fetch_in_time(f"http://127.0.0.1:{made.getsockname()[1]}/jwks")
            assert time.monotonic() - began < 5
        finally:
            done.set()
            dripping.result(10)


@pytest.mark.parametrize(
    "content", [b"", b"[]", b"{}", b'{"keys": 1}', b'{"keys": [{"kty": "?"}]}']
)
def test_what_is_no_key_set_is_no_key_set(content):
    with pytest.raises(KeysUnavailable):
        IssuerKeys(lambda: content, clock=lambda: 0.0).key_set_for(None)


def test_keys_come_from_a_file_or_over_https_only(tmp_path):
    file = tmp_path / "jwks.json"
    file.write_text(json.dumps({"keys": [KEY.as_dict(private=False)]}))
    assert keys_at(str(file)).key_set_for(None).keys
    for address in ("http://danh-tinh.example/jwks", "file:///etc/passwd", "ftp://x/y"):
        with pytest.raises(ValueError, match="https"):
            keys_at(address)


# The demo's issuer


def test_the_demos_key_is_made_once_and_only_its_owner_can_read_it(tmp_path):
    first, second = demo_issuer(tmp_path, AUDIENCE), demo_issuer(tmp_path, AUDIENCE)
    (file,) = tmp_path.iterdir()
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    issuers = [Issuer(second.name, AUDIENCE, second)]
    assert subject_of(first.issue("p-01"), issuers) == "p-01"


def test_the_demos_tokens_expire(tmp_path):
    demo = demo_issuer(tmp_path, AUDIENCE)
    late = Issuer(demo.name, AUDIENCE, demo, clock=lambda: time.time() + TOKEN_SECONDS + 60)
    with pytest.raises(Unauthenticated):
        subject_of(demo.issue("p-01"), [late])


def settings(tmp_path, **given):
    return Settings(_env_file=None).model_copy(
        update={"data": tmp_path, "issuer": None, "jwks": None, "demo": False, **given}
    )


@pytest.mark.parametrize("host", ["127.0.0.1", "::1", "localhost"])
def test_the_demos_issuer_is_believed_on_the_loopback_address(tmp_path, host):
    assert identity(settings(tmp_path, host=host)).demo is not None


def test_the_documented_settings_of_two_hosts_let_people_sign_in(tmp_path):
    text = (CLONE / "docs" / "deploy" / "env-two-hosts").read_text("utf-8")
    written = dict(word.split("=", 1) for word in shlex.split(text, comments=True))
    given = settings(tmp_path, host=written["HOST"], issuer=written.get("THIDUA_ISSUER"))
    assert identity(given).demo is None


def test_it_is_not_believed_elsewhere(tmp_path):
    with pytest.raises(ValueError, match="THIDUA_ISSUER"):
        identity(settings(tmp_path, host="0.0.0.0"))  # noqa: S104 — the case itself
    assert identity(settings(tmp_path, host="0.0.0.0", demo=True)).demo is not None  # noqa: S104


def test_an_office_whose_people_have_passwords_only_names_the_ledger_itself(tmp_path):
    people = identity(settings(tmp_path, host="0.0.0.0", issuer="urn:thidua:local"))  # noqa: S104
    assert (people.issuers, people.demo, people.provider) == ((), None, None)


def test_it_is_not_believed_beside_a_real_one_unless_that_is_said(tmp_path):
    real = {"issuer": ISSUER, "jwks": str(tmp_path / "jwks.json")}
    alone = identity(settings(tmp_path, **real))
    assert (alone.demo, [i.name for i in alone.issuers]) == (None, [ISSUER])
    assert len(identity(settings(tmp_path, **real, demo=True)).issuers) == 2


def test_a_client_without_its_issuer_is_an_error(tmp_path):
    with pytest.raises(ValueError, match="THIDUA_ISSUER"):
        identity(Settings(THIDUA_DATA=tmp_path, THIDUA_CLIENT_ID="so-cai"))


def test_an_issuer_without_keys_is_an_error(tmp_path):
    with pytest.raises(ValueError, match="THIDUA_JWKS"):
        identity(settings(tmp_path, issuer=ISSUER))


# Over the web


@pytest.mark.parametrize(
    "path", [CARD, "/v1/events", "/v1/feeds/scores", "/v1/khong-co", "/docs/x", "/redoc", "/x"]
)
def test_without_credentials_every_other_path_answers_401(fresh, path):
    response = fresh.get(path, None)
    assert response.status_code == 401
    assert response.json()["type"] == "urn:thidua:problem:unauthenticated"
    basic = ['Basic realm="thidua"'] if path.startswith("/v1/feeds/") else []
    assert response.headers.get_list("www-authenticate") == [*basic, 'Bearer realm="thidua"']


@pytest.mark.parametrize("host", ["x/healthz?", "x/healthz#", "x/v1/clauses/", "", "a b"])
def test_the_name_of_the_host_opens_nothing(fresh, host):
    assert fresh.get(CARD, None, Host=host).status_code == 401


@pytest.mark.parametrize(
    "path",
    ["/v1/clauses/../events", "/v1/clauses/%2e%2e/events", "/static/../v1/events", "//v1/events"],
)
def test_no_spelling_of_a_path_opens_another(fresh, path):
    scope = {"raw_path": path.encode()}
    assert fresh.get(path, None).status_code in {401, 404}, scope


@pytest.mark.parametrize("method", ["POST", "PUT", "DELETE", "PATCH", "OPTIONS"])
def test_without_credentials_no_method_is_served(fresh, method):
    assert fresh.client.request(method, CARD).status_code == 401


@pytest.mark.parametrize(
    "path", ["/healthz", "/readyz", "/openapi.json", "/v1/clauses/B.III.1.2-1"]
)
@pytest.mark.parametrize("authorization", [None, "Bearer hỏng".encode()])
def test_the_open_paths_are_served_to_anybody(fresh, path, authorization):
    headers = {"Authorization": authorization} if authorization else {}
    assert fresh.client.get(path, headers=headers).status_code == 200


@pytest.mark.parametrize(
    "authorization", ["Basic cDpw", "Bearer", "Bearer ", "p-01", "bearer a.b.c", "Bearer x y z"]
)
def test_credentials_that_prove_nothing_are_401(fresh, authorization):
    response = fresh.client.get(CARD, headers={"Authorization": authorization})
    assert response.status_code == 401
    assert 'error="invalid_token"' in response.headers["www-authenticate"]


def test_a_session_is_as_good_as_a_token(reviewed):
    session = reviewed.people.sessions.begin("p-thanhtra")
    cookie = {"Cookie": f"thidua-session={session}"}
    assert reviewed.client.get(CARD, headers=cookie).status_code == 200
    reviewed.people.sessions.end(session)
    assert reviewed.client.get(CARD, headers=cookie).status_code == 401


@pytest.mark.parametrize(
    ("headers", "status"),
    [
        ({"Sec-Fetch-Site": "same-origin"}, 422),
        ({"Origin": "http://testserver"}, 422),
        ({"Sec-Fetch-Site": "cross-site"}, 403),
        ({"Sec-Fetch-Site": "same-site"}, 403),
        ({"Origin": "http://ke-gian.example"}, 403),
        ({"Origin": "null"}, 403),
        ({"Sec-Fetch-Site": "cross-site", "Origin": "http://testserver"}, 403),
        ({}, 403),
    ],
)
def test_a_browser_changes_something_only_from_our_own_pages(fresh, headers, status):
    session = fresh.people.sessions.begin("p-donvi")
    sent = {
        "Cookie": f"thidua-session={session}",
        "Acting-As": "PX03:MEMBER",
        "Idempotency-Key": "1",
        **headers,
    }
    response = fresh.client.post(f"{CARD}/submissions", json={}, headers=sent)
    assert response.status_code == status


@pytest.mark.parametrize("person", ["p-laai", "p-quantri"])
def test_only_who_holds_a_role_may_read(fresh, person):
    for path in ("/v1/events", "/v1/feeds/scores", CARD, "/v1/files/" + "0" * 64):
        response = fresh.get(path, person)
        assert response.status_code == 403
        assert "vai trò" in response.json()["detail"]


def test_every_answer_carries_the_security_headers(fresh):
    for path, person in (("/healthz", None), (CARD, None), ("/v1/events", "p-thanhtra")):
        headers = fresh.get(path, person).headers
        assert "frame-ancestors 'none'" in headers["content-security-policy"]
        assert "unsafe" not in headers["content-security-policy"]
        assert headers["x-content-type-options"] == "nosniff"
        assert headers["referrer-policy"] == "same-origin"
        assert headers["cache-control"] == "no-store"
