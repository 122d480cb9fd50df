"""The signals of the demo's first season."""

import pytest

from ledger.public import signals
from tests.demo.whole import whole_demo


@pytest.mark.resting
def test_the_point_that_a_school_lost_without_a_reason_stands_at_the_top(postgres, template):
    with whole_demo(postgres, template) as ledger:
        first = signals(ledger, "2024").signals[:4]
    assert [s.strength for s in first] == ["STRONG"] * 3 + ["WEAK"]
    (signal,) = (s for s in first if s.positions == (803,))
    assert (signal.signal, signal.stake) == ("UNEXPLAINED", "AWARD")
    assert "từ 900,00 xuống 899,00; sổ không ghi lý do" in signal.says
