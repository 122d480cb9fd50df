"""Timestamps from a real authority of time, made with `openssl ts` and run on the loopback."""

import shutil
from functools import partial
from hashlib import sha256

import pytest
from starlette.applications import Starlette
from starlette.responses import Response
from starlette.routing import Route

from ledger.audit.evidence.stamps import read_stamp
from ledger.log.timestamps import EVERY_SECONDS, TimestampAuthority, TimestampUnavailable
from tests.log import authority
from tests.log.authority import openssl, running
from tests.log.trees import Clock, Tree, served

NOTE = Tree(5).note(5).bytes()
pytestmark = pytest.mark.skipif(shutil.which("openssl") is None, reason="không có openssl")


@pytest.fixture(scope="module")
def tsa(tmp_path_factory):
    """The directory of an authority: its root, its certificate and its key."""
    directory = tmp_path_factory.mktemp("tsa")
    authority.make(directory)
    return directory


def test_a_checkpoint_is_stamped_and_openssl_verifies_it(tsa, tmp_path):
    with running(tsa) as url:
        answer = TimestampAuthority(url, Clock(), tsa / "ca.crt").stamp(NOTE)
    (tmp_path / "note").write_bytes(NOTE)
    (tmp_path / "tsr").write_bytes(answer)
    said = openssl(
        tmp_path, "ts", "-verify", "-data", "note", "-in", "tsr", "-CAfile", tsa / "ca.crt"
    )
    assert b"OK" in said
    (tmp_path / "note").write_bytes(NOTE + b"x")
    with pytest.raises(AssertionError, match=r"(?i)mismatch|failed"):
        openssl(tmp_path, "ts", "-verify", "-data", "note", "-in", "tsr", "-CAfile", tsa / "ca.crt")


@pytest.mark.parametrize("roots", ["ca.crt", None])
def test_a_stamp_granted_with_modifications_is_a_stamp(tsa, roots):
    changed = partial(replaced, b"\x30\x03\x02\x01\x00", b"\x30\x03\x02\x01\x01")
    with running(tsa, answer=changed) as url:
        stamp = TimestampAuthority(url, Clock(), roots and tsa / roots).stamp(NOTE)
    assert read_stamp(stamp).imprint == sha256(NOTE).digest()


def test_a_stamp_granted_with_modifications_is_verified_as_any_other(tsa):
    changed = partial(replaced, b"\x30\x03\x02\x01\x00", b"\x30\x03\x02\x01\x01")
    with (
        running(tsa, answer=changed) as url,
        pytest.raises(TimestampUnavailable, match="không dùng được"),
    ):
        TimestampAuthority(url, Clock(), tsa / "khac.crt").stamp(NOTE)


@pytest.mark.parametrize("backwards", [False, True])
def test_a_stamp_that_brings_its_chain_in_any_order_is_a_stamp(tsa, tmp_path, backwards):
    def ordered(answer):
        certificates = read_stamp(answer).certificates
        assert len(certificates) == 2
        written = b"".join(sorted(certificates, reverse=backwards))
        return answer.replace(b"".join(certificates), written)

    with running(tsa, answer=ordered, more=("-chain", "ca.crt")) as url:
        answer = TimestampAuthority(url, Clock(), tsa / "ca.crt").stamp(NOTE)
    assert ordered(answer) == answer
    (tmp_path / "note").write_bytes(NOTE)
    (tmp_path / "tsr").write_bytes(answer)
    said = openssl(
        tmp_path, "ts", "-verify", "-data", "note", "-in", "tsr", "-CAfile", tsa / "ca.crt"
    )
    assert b"OK" in said


def replaced(old, new, answer):
    """An authority's answer with its status changed."""
    assert old in answer[:12]
    return answer.replace(old, new, 1)


def test_stamps_are_asked_for_once_an_hour(tsa):
    clock = Clock()
    with running(tsa) as url:
        asked = TimestampAuthority(url, clock)
        assert asked.stamp(NOTE)
        clock.now += EVERY_SECONDS - 1
        assert asked.stamp(NOTE) is None
        clock.now += 1
        assert asked.stamp(NOTE)


def test_a_stamp_of_an_authority_that_is_not_trusted_is_not_kept(tsa):
    with running(tsa) as url, pytest.raises(TimestampUnavailable, match="không dùng được"):
        TimestampAuthority(url, Clock(), tsa / "khac.crt").stamp(NOTE)


def test_a_stamp_over_something_else_is_not_kept(tsa):
    other = openssl(tsa, "ts", "-query", "-data", "cnf", "-sha256", "-cert")
    with (
        running(tsa, lambda _: other) as url,
        pytest.raises(TimestampUnavailable, match="câu hỏi này"),
    ):
        TimestampAuthority(url, Clock()).stamp(NOTE)


def test_an_authority_that_is_away_is_left_alone_for_a_minute(tsa):
    clock = Clock()
    with running(tsa) as url:
        pass
    authority = TimestampAuthority(url, clock)
    for _ in range(2):
        with pytest.raises(TimestampUnavailable, match="không gặp được"):
            authority.stamp(NOTE)
    with running(tsa) as url:
        authority._url = url
        with pytest.raises(TimestampUnavailable, match="không gặp được"):
            authority.stamp(NOTE)
        clock.now += 60
        assert authority.stamp(NOTE)
        assert authority.stamp(NOTE) is None


def test_a_refusal_and_nonsense_are_no_stamp(tsa):
    with running(tsa, lambda _: b"\x30\x00") as url, pytest.raises(TimestampUnavailable):
        TimestampAuthority(url, Clock()).stamp(NOTE)
    nonsense = Starlette(routes=[Route("/", lambda _: Response(b"\x00" * 9), methods=["POST"])])
    with served(nonsense) as url, pytest.raises(TimestampUnavailable):
        TimestampAuthority(url, Clock()).stamp(NOTE)
    with pytest.raises(TimestampUnavailable, match="không gặp được"):
        TimestampAuthority(url, Clock()).stamp(NOTE)
