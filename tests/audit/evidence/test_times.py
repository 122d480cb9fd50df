"""When events were recorded, as the checkpoints of a bundle prove it."""

from datetime import timedelta

import pytest

from ledger.audit.evidence.app_keys import KEY_REPLACED_TOPIC
from ledger.audit.evidence.checkpoint_checks import WitnessedSize
from ledger.audit.evidence.times import (
    MAX_CLOCK_ERROR,
    MAX_CLOCK_SKEW,
    RecordingWindow,
    recording_windows,
)
from ledger.audit.evidence.zip import unpack_zip
from tests.audit.evidence.synthetic import ABOUT, CARD, ORIGIN, OTHER, SEASON, Key, World, repacked
from tests.audit.evidence.test_verifier import NOTHING, says

SECOND = 1_000_000
OPENED = "scorecard.review-opened.v1"


def test_the_windows_between_cosigned_sizes():
    """Ten events by second 1000, twenty by 2000, thirty by 3000; the tenth was recorded at 900."""
    known = {10: 900 * SECOND, 20: 5000 * SECOND}
    bounds = [
        WitnessedSize(20, 2000),
        WitnessedSize(10, 1000),
        WitnessedSize(30, 3000),
        WitnessedSize(10, 1500),
    ]
    assert list(recording_windows(bounds, known.get, MAX_CLOCK_SKEW)) == [
        RecordingWindow(0, 10, None, (1000 + MAX_CLOCK_SKEW) * SECOND),
        RecordingWindow(10, 20, 900 * SECOND, (2000 + MAX_CLOCK_SKEW) * SECOND),
        # What the twentieth claims is later than when it was cosigned: that alone is proven.
        RecordingWindow(20, 30, 2000 * SECOND, (3000 + MAX_CLOCK_SKEW) * SECOND),
        RecordingWindow(30, None, (2000 - MAX_CLOCK_ERROR) * SECOND, None),
    ]
    assert list(recording_windows([], known.get, MAX_CLOCK_SKEW)) == [
        RecordingWindow(0, None, None, None)
    ]


def bundle(world, *streams):
    """A bundle of the card, with the last entries of earlier trees."""
    made = world.make(CARD, *streams)
    world.witness()
    return world.bundle(
        made, whole=(CARD, *streams), result={"about": ABOUT, "score": NOTHING},
        entry_at=lambda position: world.rows[position - 1].entry,
    )  # fmt: skip


def test_what_is_recorded_between_reading_the_head_and_cosigning_is_sound():
    world = World()
    world.record(SEASON, "season.opened.v1", {})
    for _ in range(3):
        size = len(world.rows)
        world.record(CARD, OPENED, {})
        world.clock += timedelta(seconds=40)
        world.witness(size)
    found = world.check(bundle(world, SEASON))
    assert (found.code, says(found)) == (0, "")


@pytest.mark.parametrize(("slow", "code"), [(60, 0), (MAX_CLOCK_ERROR + 60, 1)])
def test_a_witness_whose_clock_is_slow_forges_nothing(slow, code):
    world = World()
    for _ in range(2):
        world.record(CARD, OPENED, {})
        world.witness(at=world.clock - timedelta(seconds=slow))
    made = world.make(CARD)
    world.witness(at=world.clock - timedelta(seconds=slow))
    data = world.bundle(made, whole=(CARD,), result={"about": ABOUT, "score": NOTHING})
    assert world.check(data).code == code


@pytest.fixture
def back_dated():
    return back_dating(World())


def back_dating(world):
    """A card's only event, stamped days before another card's event that was cosigned before it."""
    world.clock += timedelta(days=9)
    world.record(OTHER, OPENED, {})
    world.witness()
    world.record(CARD, OPENED, {}, at=world.clock - timedelta(days=3))
    return world, bundle(world)


def test_an_event_is_not_earlier_than_the_last_one_cosigned_before_it(back_dated):
    world, data = back_dated
    found = world.check(data)
    assert says(found) == "1 sự kiện 2: mang giờ sớm hơn lúc chưa có nó (01:00:00 11/03/2026 UTC)"


def test_nor_in_a_log_that_follows_another():
    world, data = back_dating(World(log=Key(f"{ORIGIN}/tiep.1.0f1e2d3c0f1e2d3c")))
    assert "sự kiện 2: mang giờ sớm hơn lúc chưa có nó" in says(world.check(data))


def test_nor_where_a_key_signed_the_last_one_that_the_key_before_it_announced():
    first, second = Key(f"{ORIGIN}/app"), Key(f"{ORIGIN}/app", seed=b"s" * 32)
    world = World(app=first, first=first)
    world.record("log/1", KEY_REPLACED_TOPIC, {"app": second.vkey, "before": first.k})
    world.app = second
    world, _ = back_dating(world)
    data = bundle(world, "log/1")
    assert "sự kiện 3: mang giờ sớm hơn lúc chưa có nó" in says(world.check(data))


@pytest.mark.parametrize(
    ("name", "change", "code", "told"),
    [
        ("history/1.entry", lambda d: d.replace(b'"ov":1', b'"ov":2'), 1, "history/1.entry: "),
        ("history/1.inclusion", lambda _: b"A" * 43 + b"=\n", 1, "history/1.entry: "),
        ("history/1.inclusion", None, 1, "history/1.inclusion: không có trong gói"),
        ("history/1.entry", None, 0, ""),  # as in older bundles: the time is proven less closely
    ],
)
def test_the_last_entry_of_an_earlier_tree_is_checked(back_dated, name, change, code, told):
    world, data = back_dated
    parts = unpack_zip(data)
    parts[name] = change(parts[name]) if change else b""
    if change is None:
        del parts[name]
    found = world.check(repacked(parts))
    assert (found.code, told in says(found)) == (code, True)


def test_an_earlier_entry_under_a_key_that_is_gone_says_nothing():
    world = World(app=Key(f"{ORIGIN}/app", seed=b"o" * 32))
    world.record(OTHER, OPENED, {})
    world.witness()
    world.app = Key(f"{ORIGIN}/app")
    world.record(CARD, OPENED, {})
    found = world.check(bundle(world))
    assert (found.code, says(found)) == (0, "")


def test_an_earlier_entry_with_a_wrong_signature_is_told():
    world = World()
    world.record(OTHER, OPENED, {})
    row = world.rows[0]
    at = row.entry.index(b'"sig":"') + 7
    other = b"A" if row.entry[at] != ord("A") else b"B"
    world.rows[0] = row._replace(entry=row.entry[:at] + other + row.entry[at + 1 :])
    world.witness()
    world.record(CARD, OPENED, {})
    found = world.check(bundle(world))
    assert says(found) == "1 history/1.entry: chữ ký của ứng dụng sai"
