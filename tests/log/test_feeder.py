"""The feeder finds out what each witness needs, holds no one up for one that is away, and stops at a fork."""

from base64 import b64encode
from contextlib import ExitStack

import pytest
from starlette.applications import Starlette
from starlette.responses import PlainTextResponse
from starlette.routing import Route

from ledger.log.alarm import Alarm
from ledger.log.feeder import UNKNOWN_ROOT, Feeder
from ledger.log.serving import witness_app
from ledger.log.witness import Witness
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import key_id
from ledger.proofs.merkle.policy import Policy
from ledger.proofs.signing.keys import SigningKey
from ledger.proofs.signing.signatures import verify
from tests.log.trees import LOG, ORIGIN, WITNESS, Tree, served, submission_only

TREE = Tree(700)
FORK = Tree(700, other_from=200)
SECOND = SigningKey.new("to-chuc.vi-du/1", COSIGNATURE)


@pytest.fixture
def here(tmp_path, clock):
    return standing(tmp_path, WITNESS, clock)


def standing(directory, key, clock):
    file = directory / f"{key.k}.sqlite"
    Witness.begin(file)
    return Witness(file, key, [LOG.verifier], clock)


def policy(*lines, quorum="một"):
    return Policy.parse("\n".join([f"log {LOG.vkey}", *lines, f"quorum {quorum}", ""]))


ONE = policy(f"witness một {WITNESS.vkey}")


def fed(feeder, tree, size):
    note = tree.note(size)
    return note.with_signatures(*feeder.collect_cosignatures(note, tree.read))


def test_a_new_feeder_learns_from_the_witness_where_it_is(here, clock):
    here.add(TREE.to_cosign(0, 300))
    opened = ONE.open(fed(Feeder(ONE, here, clock), TREE, 700), verify)
    assert opened.cosigning_times == {"một": clock.now}
    assert here.last(ORIGIN).size == 700


def test_it_goes_on_and_asks_again_for_the_same_size(here, clock):
    feeder = Feeder(ONE, here, clock)
    for size in (700, 700):
        assert ONE.open(fed(feeder, TREE, size), verify).checkpoint.size == size


def test_a_larger_tree_at_a_witness_is_an_alarm(here, clock):
    here.add(TREE.to_cosign(0, 700))
    small = Tree(600)
    with pytest.raises(Alarm, match="cây 700 mục, nhật ký ở đây chỉ còn 600") as raised:
        Feeder(ONE, here, clock).collect_cosignatures(small.note(600), small.read)
    assert raised.value.code == "WITNESS_AHEAD"


def test_another_tree_at_a_witness_is_an_alarm_and_the_witness_keeps_the_evidence(here, clock):
    here.add(TREE.to_cosign(0, 600))
    with pytest.raises(Alarm, match="không nối tiếp") as raised:
        Feeder(ONE, here, clock).collect_cosignatures(FORK.note(700), FORK.read)
    assert raised.value.code == "WITNESS_REFUSES"
    assert [size for _, size, _ in here.evidence()] == [700]


def test_of_two_at_addresses_one_that_is_away_holds_nobody_up(tmp_path, here, clock):
    with ExitStack() as standing_by:
        one = standing_by.enter_context(served(witness_app(here)))
        with served(witness_app(standing(tmp_path, SECOND, clock))) as gone:
            pass
        any_of = policy(
            f"witness một {WITNESS.vkey} {one}/",
            f"witness hai {SECOND.vkey} {gone}",
            "group đủ any một hai",
            quorum="đủ",
        )
        feeder = Feeder(any_of, None, clock)
        assert set(any_of.open(fed(feeder, TREE, 700), verify).cosigning_times) == {"một"}
        assert feeder.troubles["hai"].code == "WITNESS_AWAY"
        assert "nhân chứng hai" in feeder.troubles["hai"].words
        clock.now += 1
        kept = feeder.last_cosigned(ORIGIN)
        assert {who: checkpoint.size for who, checkpoint in kept.items()} == {"một": 700}


def test_at_its_submission_prefix_a_witness_tells_by_a_conflict_how_far_it_is(here, clock):
    here.add(TREE.to_cosign(0, 300))
    with served(submission_only(here)) as address:
        at = policy(f"witness một {WITNESS.vkey} {address}/w1/")
        for size in (100, 700):
            kept = Feeder(at, None, clock).last_cosigned(ORIGIN, TREE.note(size))
            assert kept == {"một": Checkpoint(ORIGIN, 300, UNKNOWN_ROOT)}
        assert here.last(ORIGIN).size == 300
        assert Feeder(at, None, clock).last_cosigned("thidua.khac/so", TREE.note(700)) == {}
        opened = at.open(fed(Feeder(at, None, clock), TREE, 700), verify)
        assert opened.cosigning_times == {"một": clock.now}


def test_a_witness_that_has_cosigned_nothing_begins_with_what_it_is_shown(here, clock):
    with served(submission_only(here)) as address:
        at = policy(f"witness một {WITNESS.vkey} {address}/w1")
        kept = Feeder(at, None, clock).last_cosigned(ORIGIN, TREE.note(300))
    assert kept == {"một": TREE.checkpoint(300)}
    assert here.last(ORIGIN).size == 300


def test_where_a_witness_serves_its_checkpoint_too_its_root_is_known(here, clock):
    here.add(TREE.to_cosign(0, 300))
    with served(witness_app(here)) as address:
        at = policy(f"witness một {WITNESS.vkey} {address}")
        assert Feeder(at, None, clock).last_cosigned(ORIGIN, TREE.note(700)) == {
            "một": TREE.checkpoint(300)
        }


def test_another_root_of_the_same_size_is_an_alarm_by_the_older_answer_too(here, clock):
    app = Starlette(
        routes=[
            Route("/add-checkpoint", lambda _: PlainTextResponse("700\n", 409), methods=["POST"])
        ]
    )
    with served(app) as address:
        at = policy(f"witness một {WITNESS.vkey} {address}")
        with pytest.raises(Alarm, match="gốc khác") as raised:
            Feeder(at, None, clock).collect_cosignatures(TREE.note(700), TREE.read)
    assert raised.value.code == "WITNESS_REFUSES"


def test_a_quorum_that_skipped_keys_put_out_of_reach_is_among_the_troubles(here, clock):
    key = b"\x06" + bytes(1312)
    known = key_id("pq.test", 0x06, key[1:]).hex()
    two = policy(
        f"witness một {WITNESS.vkey}",
        f"witness hai pq.test+{known}+{b64encode(key).decode()}",
        "group đủ all một hai",
        quorum="đủ",
    )
    feeder = Feeder(two, here, clock)
    assert feeder.collect_cosignatures(TREE.note(700), TREE.read)
    (trouble,) = feeder.troubles.values()
    assert trouble.code == "POLICY_UNUSABLE"
    assert "không đủ cho đủ" in trouble.words


def test_one_that_is_away_is_asked_ever_more_seldom_and_forgiven(here, clock):
    asked = []

    def away(body):
        asked.append(clock.now)
        from ledger.log.web import WebResponse  # noqa: PLC0415

        return WebResponse.with_text(503, "chưa được")

    feeder = Feeder(ONE, here, clock)
    feeder._links[0].add_checkpoint, well = away, feeder._links[0].add_checkpoint
    begun = clock.now
    while clock.now < begun + 1000:
        assert feeder.collect_cosignatures(TREE.note(700), TREE.read) == ()
        clock.now += 1
    assert [at - begun for at in asked] == [0, 1, 3, 7, *range(15, 1000, 15)]
    feeder._links[0].add_checkpoint = well
    clock.now += 15
    assert feeder.collect_cosignatures(TREE.note(700), TREE.read)
    assert feeder.troubles == {}


def test_one_that_is_back_is_found_without_a_new_checkpoint(here, clock):
    feeder = Feeder(ONE, here, clock)
    feeder._back_off(feeder._links[0], "không trả lời")
    clock.now += 1
    feeder.ask_again(TREE.note(700), TREE.read)
    assert (feeder.troubles, here.last(ORIGIN).size) == ({}, 700)


@pytest.mark.parametrize(
    ("answer", "says"),
    [
        (PlainTextResponse("không biết", 404), "404 không biết"),
        (PlainTextResponse("rác", 409), "không hiểu trả lời 409"),
        (PlainTextResponse("0\n", 409), "liên tục đổi kích thước"),
        (PlainTextResponse("rác\n", 200), "không phải của khóa"),
        (PlainTextResponse("", 200), "không phải của khóa"),
        (PlainTextResponse(f"— {WITNESS.name} {'A' * 104}\n", 200), "không phải của khóa"),
    ],
)
def test_nonsense_is_no_cosignature(answer, says, clock):
    app = Starlette(routes=[Route("/add-checkpoint", lambda _: answer, methods=["POST"])])
    with served(app) as address:
        at = policy(f"witness một {WITNESS.vkey} {address}")
        feeder = Feeder(at, None, clock)
        assert feeder.collect_cosignatures(TREE.note(700), TREE.read) == ()
    assert says in feeder.troubles["một"].words


def test_a_witness_without_an_address_whose_key_is_not_here_is_told(clock):
    feeder = Feeder(ONE, None, clock)
    assert feeder.collect_cosignatures(TREE.note(700), TREE.read) == ()
    assert "không ghi địa chỉ" in feeder.troubles["một"].words


def test_what_a_witness_keeps_counts_only_under_its_own_signature(here, clock):
    feeder = Feeder(ONE, here, clock)
    assert feeder.last_cosigned(ORIGIN) == {}
    here.add(TREE.to_cosign(0, 300))
    assert feeder.last_cosigned(ORIGIN)["một"] == TREE.checkpoint(300)
    pretender = policy(f"witness một {SECOND.vkey}")
    stranger = Feeder(pretender, None, clock)
    stranger._links[0].fetch_checkpoint = feeder._links[0].fetch_checkpoint
    assert stranger.last_cosigned(ORIGIN) == {}
    assert "không có chữ ký của khóa" in stranger.troubles["một"].words
