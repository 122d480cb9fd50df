"""What happens to acts counts, also for a cause that no check looks for."""

from contextlib import closing
from threading import Event, active_count

import psycopg
import pytest

from api.opening import ServedLedger, believed
from ledger.kernel.time_limit import call_with_timeout
from ledger.operations.bootstrap import addresses, promise_file
from ledger.operations.failed_acts import failed_act, note_failed_act, promises_size
from ledger.operations.health import ServicePart
from ledger.operations.hosting.state import state_of
from tests.failover.cluster import until
from tests.operations.hosting.test_switchboard import found
from tests.operations.hosting.wards import registered


@pytest.fixture
def register(postgres, tmp_path):
    with registered(postgres, tmp_path, "an") as made:
        yield made


def test_an_act_that_failed_for_no_known_cause_is_told_until_one_succeeds(register):
    settings = register.settings_of("an")
    with (
        addresses(settings) as where,
        closing(ServedLedger(settings, where.service, believed(settings))) as served,
    ):
        served.health.act_failed(KeyError("Nguyễn Văn An"), "1228-101500-abcd")
        until("it is noted", lambda: failed_act(promise_file(settings)))
        (says,) = state_of(register, "an", sparing=True).faults
        assert ("1228-101500-abcd" in says, "Nguyễn" in says) == (True, False)
        assert served.health.faults() == {ServicePart.ACTS: says}
        found(register, "an")
        assert (served.health.faults(), state_of(register, "an").faults) == ({}, [])


@pytest.mark.parametrize(("since", "is_late"), [(None, False), (0, True)])
def test_a_slow_start_is_no_late_checkpoint_unless_the_log_ran_meanwhile(
    register, monkeypatch, since, is_late
):
    monkeypatch.setattr("ledger.operations.probes._LATE", "select %s::int, %s::int")  # all are old
    settings = register.settings_of("an")
    with (
        addresses(settings) as where,
        closing(ServedLedger(settings, where.service, believed(settings), since=since)) as served,
    ):

        def fill_for_a_minute(*_):
            found(register, "an")
            served.health._log_started_at -= 60

        assert served.check(where, fill_for_a_minute).catch_up()
        assert (ServicePart.CHECKPOINT in served.health.faults()) is is_late


def test_a_failed_act_is_rehearsed_until_that_works(register):
    settings = register.settings_of("an")
    promises = promise_file(settings)
    with psycopg.connect(settings.database_url) as forgotten:
        forgotten.execute("select from ledger.head for update")
        note_failed_act(promises, promises_size(promises))
        assert (
            "đang giữ sổ" in state_of(register, "an", sparing=True).faults_by_part[ServicePart.ACTS]
        )
    state = state_of(register, "an")
    assert (state.faults, state.stage, failed_act(promises)) == ([], "EMPTY", None)


def test_what_hangs_keeps_one_thread():
    before, mended = active_count(), Event()
    for _ in range(50):
        with pytest.raises(TimeoutError):
            call_with_timeout(0, mended, mended.wait)
    assert active_count() < before + 10
    mended.set()
    assert call_with_timeout(60, mended, mended.wait) is True
