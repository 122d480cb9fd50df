"""A log whose policy names keys of other kinds runs with the witnesses that are left, and says so."""

import threading

import pytest

from tests.log.logged import LOG, WITNESS
from tests.proofs.merkle.test_notes import ML_DSA


class Once(threading.Event):
    """Stops a log after its first round."""

    def wait(self, timeout=None):
        self.set()
        return True


@pytest.mark.parametrize(("needed", "published"), [("any", True), ("all", False)])
def test_a_log_runs_with_the_witnesses_whose_keys_it_can_verify(logged, needed, published):
    logged.record(3)
    (logged.directory / "policy").write_text(
        f"log {LOG.vkey}\nwitness mot {WITNESS.vkey}\nwitness pq {ML_DSA}\n"
        f"group du {needed} mot pq\nquorum du\n",
        "utf-8",
    )
    said, log = [], logged.log()
    log.refuse_behind(logged.stand.service)
    log.run(Once(), 0, said.append)
    assert "ML-DSA-44" in said[0]
    assert (logged.view.published() is not None) == published
    assert [trouble.code for trouble in log.troubles] == ([] if published else ["POLICY_UNUSABLE"])
    assert len(said) == (1 if published else 2)
