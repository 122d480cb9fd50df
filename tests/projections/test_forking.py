"""The helper of a rebuild is a copy of a process whose other threads are at work."""

import signal
from concurrent.futures import ThreadPoolExecutor
from threading import Event, Timer

import pytest

from ledger.kernel.values import Value
from ledger.projections.rebuilding import forked_worker


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_helper_builds_records_though_another_thread_was_building_one():
    building, built = Event(), Event()

    class Waiting:
        @classmethod
        def __get_pydantic_core_schema__(cls, _, handler):
            building.set()
            built.wait()
            return handler(int)

    class Slow(Value):
        number: Waiting

    class Other(Value):
        number: int

    def work(done):
        signal.alarm(10)
        done(Other(number=7).number)

    with ThreadPoolExecutor(1) as thread:
        thread.submit(Slow, number=1)
        building.wait()
        Timer(0.2, built.set).start()
        with forked_worker(work) as helps:
            pass
    assert helps.folded_count == 7
