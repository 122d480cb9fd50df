"""Signals of a real ledger: at points in time, by cluster, and before an act is recorded."""

from datetime import date

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.inspection.signals.query import signals_of_preview
from ledger.public import Unknown, signals
from tests.acts.conftest import HEAD, HEAD_UNIT, PAPER, STANDING, A, office, template  # noqa: F401 — fixtures


def test_a_strong_signal_is_foreseen_and_then_found_from_its_event_on(office):  # noqa: F811
    ledger = office.stand.ledger
    office.reviewing(A)
    office.reviewing(HEAD_UNIT, I_1="327.50")

    def raised(unit, **body):
        change = ACTIONS["scorecard.adjust"].body.model_validate(
            {"reason": "theo minh chứng", **body}
        )
        return signals_of_preview(
            ledger, rehearse(ledger, "scorecard.adjust", office.of(unit), change, by=HEAD).events
        )

    change = {
        "criterion": "I.1",
        "seen": "327.50",
        "points": "333.50",
        "reason": "tính lại",
        "documents": [PAPER],
    }
    (foreseen,) = raised(HEAD_UNIT, **change)
    before = signals(ledger, "2024")
    office.put("scorecard.adjust", HEAD, date(2024, 12, 20), **office.of(HEAD_UNIT), **change)
    (at,) = foreseen.positions
    assert (foreseen.signal, foreseen.strength, foreseen.units) == (
        "OWN_UNIT",
        "STRONG",
        (HEAD_UNIT,),
    )
    assert raised(A, **change | {"seen": "380", "points": "379"}) == ()

    def keys(**asked):
        return [signal.key for signal in signals(ledger, "2024", **asked).signals]

    assert signals(ledger, "2024").signals[0] == foreseen
    office.put(
        "unit.rename",
        STANDING,
        unit=HEAD_UNIT,
        name="Phường Mới",
        from_day=date(2024, 6, 1),
        document=PAPER,
    )
    then = signals(ledger, "2024", as_of=at).signals[0]
    assert (then, signals(ledger, "2024", as_of=at - 1)) == (foreseen, before)
    assert "Phường Mới" in signals(ledger, "2024").signals[0].says
    assert foreseen.key in keys(as_of=at, cluster="C1")
    assert foreseen.key not in keys(as_of=at - 1) + keys(valid_on=date(2024, 12, 19))
    for season, cluster in ("2031", None), ("2024", "C9"):
        with pytest.raises(Unknown, match=cluster or season):
            signals(ledger, season, cluster=cluster)
