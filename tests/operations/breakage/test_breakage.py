"""Whatever breaks a running service, every place tells the operator why, and that it is over."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager

import httpx2
import pytest

from ledger.operations.health import ServicePart
from tests.operations.breakage.installation import LIMIT_SECONDS, Installation
from tests.operations.breakage.places import Fault, disagreeing

pytestmark = pytest.mark.slow

WAYS = {
    "standbys_away": (ServicePart.STANDBY, "máy dự phòng"),
    "primary_frozen": (ServicePart.DATABASE, "không trả lời"),
    "disk_full": (ServicePart.DISK, "đã đầy"),
    "disk_read_only": (ServicePart.DISK, "chỉ cho đọc"),
    "keys_gone": (ServicePart.KEYS, "khóa"),
    "witness_away": (ServicePart.LOG, "nhân chứng"),
    "directory_hanging": (ServicePart.DISK, "bị treo"),
}
NOTHING_IS_SAFE = {"standbys_away", "primary_frozen"}


@pytest.fixture(scope="module", params=["one_ledger", "many_ledgers"])
def sound(request):
    """Lends a sound installation. It serves the next test too, unless this one fails."""
    installation = None

    @contextmanager
    def lend():
        nonlocal installation
        start = len(installation.service.said()) if installation else 0
        try:
            if installation is None:
                installation = Installation(stack, many=request.param == "many_ledgers")
                record_and_publish(installation)
                assert not disagreeing(installation, start, None)
            yield installation
        except BaseException:
            if installation:
                sys.stdout.write(f"\nThe service printed:\n{installation.service.said()[start:]}\n")
            installation = None
            stack.close()
            raise

    with ExitStack() as stack:
        yield lend


def record_and_publish(installation):
    """Each ledger takes an act at the first try, and publishes it."""
    for name in installation.names:
        answer = installation.act(name)
        assert answer.status_code == 201, answer.text
    expect_published(installation, time.monotonic())


def expect_published(installation, since):
    """Each ledger has all that it acknowledged, and within the limit all it has is published."""

    def read(name, position):
        # Each worker finds out for itself that a primary is gone, by a request that gets 503.
        while (answer := installation.get(name, f"/v1/events/{position}")).status_code == 503:
            assert time.monotonic() - since <= LIMIT_SECONDS, answer.text
            time.sleep(0.2)
        assert answer.status_code == 200, answer.text
        return answer.json()

    for name, events in installation.acknowledged.items():
        head = read(name, 1)["as_of"]["position"]
        while (size := installation.published(name)) < head:
            late = time.monotonic() - since > LIMIT_SECONDS
            assert not late, f"ledger «{name}» has published {size} of its {head} events"
            time.sleep(0.2)
        for event in events:
            stored = read(name, event["position"])
            for field in ("stream", "version", "recorded_at"):
                assert stored["event"][field] == event[field], stored


def attempt(installation, name):
    """Return the status of the answer to an act; None if there is none within the limit."""
    try:
        return installation.act(name).status_code
    except httpx2.TimeoutException:
        return None


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.resting
def test_every_place_names_the_cause_and_is_green_after_the_repair(sound, way):
    with sound() as installation, ThreadPoolExecutor() as pool:
        names, start = installation.names, len(installation.service.said())
        hit = names[:1] if way == "keys_gone" else names
        fault = Fault(*WAYS[way], ledgers=hit, hangs=way == "directory_hanging")
        with getattr(installation, way)():
            acts = [pool.submit(attempt, installation, name) for name in names]
            silent = disagreeing(installation, start, fault)
            if not fault.hangs:  # nothing interrupts a call on a directory that hangs
                wait(acts)
        repaired = time.monotonic()
        still_red = disagreeing(installation, start, None)
        statuses = [act.result() for act in acts]
        sys.stdout.write(f"\nThe acts got: {statuses}\n")
        assert (silent, still_red) == ([], [])
        assert set(statuses) <= ({503} if way in NOTHING_IS_SAFE else {201, 503})
        expect_published(installation, repaired)
        record_and_publish(installation)
        assert f"{ServicePart.HISTORY.value}:" not in installation.service.said()[start:]


@pytest.mark.resting
def test_acts_and_the_log_go_on_while_the_sessions_that_were_open_stay_frozen(sound):
    with sound() as installation, ThreadPoolExecutor() as pool:
        start = len(installation.service.said())

        def record(name):
            while (status := attempt(installation, name)) != 201:
                assert (status, time.monotonic() - began < LIMIT_SECONDS) == (503, True)

        record_and_publish(installation)  # the log of each ledger has a session, and its lock
        with installation.sessions_frozen():
            began = time.monotonic()
            list(pool.map(record, installation.names))
            recorded = time.monotonic() - began
            expect_published(installation, began)
            published = time.monotonic() - began
            sys.stdout.write(
                f"\nRecorded after {recorded:.0f} s, published after {published:.0f} s\n"
            )
            assert not disagreeing(installation, start, None)
        record_and_publish(installation)
