"""A clock that is ahead or behind, by seven hours or by a year, does no lasting harm."""

import subprocess
import sys
import tempfile
import zipfile
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from ledger.kernel.values import VIETNAM, viet_day
from tests.failover.cluster import until
from tests.operations.breakage.clocked import LIBRARY, Clocked
from tests.pages.reading import Read
from tests.server import place

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(LIBRARY is None, reason="apt-get install libfaketime"),
]

HOURS, YEAR = timedelta(hours=7), timedelta(days=365)
WRONG = {"7h-ahead": HOURS, "7h-behind": -HOURS, "year-ahead": YEAR, "year-behind": -YEAR}
ADMIN = ("--as", "admin:PNV:ADMIN", "--reason", "đã chỉnh đồng hồ")
BUNDLE = ("bundle", "2024", "PA", "--as", "clerk:PNV:STANDING_BODY", "--reason", "thanh tra")


@pytest.fixture
def machine():
    with tempfile.TemporaryDirectory(dir=place()) as home, tempfile.TemporaryDirectory() as built:
        yield Clocked(Path(home).resolve(), Path(built))


def is_now(machine, event):
    return abs(datetime.fromisoformat(event["recorded_at"]) - machine.now()) < timedelta(minutes=2)


@pytest.mark.resting
def test_a_jump_stops_recording_until_the_clock_is_right_or_confirmed(machine):
    with machine.served():
        last = machine.witnessed_act()["position"]
        for wrong in WRONG.values():
            machine.set(wrong)
            refused = machine.act()
            assert (refused.status_code, "giờ có thể sai" in refused.text) == (503, True)
            assert machine.unwell() == {"clock"}
            machine.set()
            event = machine.witnessed_act()
            assert (event["position"], is_now(machine, event)) == (last := last + 1, True)
            until("all is well", lambda: not machine.unwell())
        assert machine.service.lines("sự cố, đồng hồ")
        machine.set(HOURS)
        assert machine.unwell() == {"clock"}

    status, said = machine.thidua(*BUNDLE)  # a new process, which has seen no jump
    assert (status, "đồng hồ đã nhảy" in said) == (2, True), said
    with machine.served():
        assert "Xác nhận giờ của sổ" in machine.act().json()["detail"]
        confirmed = machine.post("/v1/clock-confirmations", {"reason": "máy vừa thức dậy"})
        assert confirmed.status_code == 201, confirmed.text
        assert is_now(machine, machine.witnessed_act())
    status, said = machine.thidua("verify")
    assert (status, "không chắc" in said) == (0, False), said


def test_a_start_behind_the_last_event_waits_for_the_right_clock(machine):
    machine.set(-YEAR)
    with machine.served():
        assert "sổ đã ghi đến" in machine.act().json()["detail"]
        assert machine.post("/v1/clock-confirmations", {"reason": "đúng"}).status_code == 422
        machine.set()
        assert is_now(machine, machine.witnessed_act())
    assert machine.thidua("verify")[0] == 0


@pytest.mark.parametrize("wrong", ["year-ahead", "7h-ahead", "7h-behind"])
@pytest.mark.resting
def test_one_step_brings_back_true_times_and_proofs(machine, wrong):
    """A ledger that starts under a wrong clock cannot know it, and names the day that it uses."""
    machine.set(WRONG[wrong])
    with machine.served():
        doubtful = machine.witnessed_act()
        first = doubtful["position"]
        assert is_now(machine, doubtful)
        today = viet_day(machine.now().astimezone(VIETNAM).date())
        assert f"Hôm nay theo sổ: {today}" in machine.get("/seasons/2024").text
        assert machine.thidua(*BUNDLE, "--out", "early.zip")[0] == 0

        machine.set()
        assert machine.act().status_code == 503
        named = ("--from", first)
        if "ahead" in wrong:  # then the ledger knows which events are meant
            named, (status, said) = (), machine.thidua("verify")
            assert (status, "thidua log clock" in said) == (2, True), said
            said = machine.thidua("log", "clock")[1]
            assert (f"Từ sự kiện số {first} " in said, "--as admin:PNV:" in said) == (True, True)
        status, said = machine.thidua("log", "clock", *ADMIN, *named)
        declared = f"số {first} đến số {first + 1} mang giờ không chắc"
        assert (status, declared in said) == (0, True), said

        later = machine.witnessed_act()
        assert is_now(machine, later)
        assert not machine.unwell()
        known = machine.get("/v1/events/1", as_of=later["recorded_at"]).json()
        assert known["as_of"]["position"] == later["position"]
        stored = machine.get(f"/v1/events/{first}").json()["event"]
        assert stored["recorded_at"] == doubtful["recorded_at"]
        for position, is_marked in (first - 1, False), (first, True), (later["position"], False):
            page = Read(machine.get(f"/events/{position}")).main.text
            assert ("(giờ không chắc)" in page.replace("( ", "(").replace(" )", ")")) == is_marked
        assert ("sau khi giờ của sổ được lùi lại" in page) == ("ahead" in wrong)

        assert machine.thidua(*BUNDLE, "--out", "late.zip")[0] == 0
        assert machine.thidua("bundle", "2024", "--made", first + 1, "--out", "again.zip")[0] == 0
    for name in "late.zip", "again.zip":
        zipfile.ZipFile(machine.home / name).extract("verify.py", machine.home)
        outsider = [sys.executable, "-I", "verify.py", name, "--policy", "data/log/policy"]
        done = subprocess.run(
            outsider, cwd=machine.home, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        assert f"sự kiện {first} tới {first + 1} mang giờ không chắc" in done.stdout

    machine.set(2 * YEAR)  # the false times have come and gone, and the ledger was switched off
    with machine.served():
        known = machine.get("/v1/events/1", as_of=(machine.now() - YEAR / 2).isoformat())
        assert known.json()["as_of"]["position"] == later["position"] + 1
        assert is_now(machine, machine.witnessed_act())
    status, said = machine.thidua("verify")
    assert (status, declared in said) == (0, True), said
