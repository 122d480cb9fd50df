"""What is proven of the time of events: people record while the log works, and nobody back-dates."""

import time

import pytest

from ledger.log.signer import Signer
from tests.audit.verification.lived import told, verified
from tests.log.logged import LOG


class Slow(Signer):
    """A signer that takes a minute, in which people go on recording."""

    def __init__(self, logged):
        super().__init__(logged.directory / "signer", LOG)
        self.logged = logged

    def sign(self, request):
        self.logged.record(30)
        now = self.logged.clock() + 60
        self.logged.clock = lambda: now
        return super().sign(request)


def test_what_is_recorded_while_the_log_signs_is_sound(logged):
    for size in (450, 480, 510):
        logged.record(1)
        assert logged.round(signer=Slow(logged)) == set()
        assert logged.view.size() < size
    since = verified(logged).newest
    logged.round()
    assert logged.view.size() == 513
    assert (verified(logged).code, told(verified(logged))) == (0, [])
    assert verified(logged, since=since).code == 0


def test_a_clock_that_stands_still_while_witnesses_go_on_is_found(logged):
    """The ledger's events all bear the time at which its clock was stopped."""
    began = int(time.time())
    for hours in (1, 2, 3):
        logged.record(10)
        logged.clock = lambda at=began + hours * 3600: at
        logged.round()
    assert logged.view.sizes() == [420, 430, 440, 450]
    verdict = verified(logged)
    says = "mang giờ sớm hơn lúc cây trước nó được đồng ký"
    assert (verdict.code, told(verdict)) == (
        1, [("times", f"vị trí {position}", says) for position in range(441, 451)],
    )  # fmt: skip


@pytest.mark.parametrize(("seconds", "code"), [(240, 0), (360, 1)])
def test_a_witness_whose_clock_is_slow_makes_no_ledger_tampered(spoiled, seconds, code):
    spoiled.clock = lambda: int(time.time()) - seconds
    spoiled.record(10)
    spoiled.round()
    assert verified(spoiled).code == code
