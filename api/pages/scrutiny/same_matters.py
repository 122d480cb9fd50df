"""Findings and signals about the same matter. Pages tell it once; routes and feeds keep both."""

from collections.abc import Iterable, Sequence
from operator import attrgetter

from api.pages.rendering import PageCut
from api.pages.scrutiny.overview import grouped
from ledger.audit.signals.query import signals
from ledger.audit.signals.view import SignalView
from ledger.ledger import Ledger
from ledger.questions.supposing.foreseen_findings import ForeseenFinding
from ledger.questions.working_year.calendar import FindingsView, FindingView

_SIGNAL_OF = {
    "MOVED_AFTER_AWARD": "AWARD_MOVED",
    "AGAINST_RULES": "AWARD_AGAINST_RULES",
    "OUTSIDE_PLACES": "AWARD_AGAINST_RULES",
    "OVER_QUOTA": "AWARD_AGAINST_RULES",
    "BALLOT_UNMET": "AGAINST_BALLOT",
    "REPRIMAND_TWICE": "TWICE",
    "UNAPPLIED_REPRIMAND": "UNEVEN",
    "OFF_TARIFF": "UNEVEN",
}
"""By a finding's code, the kind of signal that can say the same."""


def told_as_signals(
    ledger: Ledger, answer: FindingsView, cut: PageCut
) -> dict[FindingView, SignalView]:
    """Return the open findings that a signal tells too: of no other unit, with a common event."""
    alike = [f for f in answer.findings if f.finding in _SIGNAL_OF and not f.cured_on]
    every = signals(ledger, answer.season, **cut._asdict()).signals if alike else ()
    by_kind = grouped(every, attrgetter("signal"))
    return {
        finding: signal
        for finding in alike
        for signal in by_kind.get(_SIGNAL_OF[finding.finding], ())
        if finding.unit in {None, *signal.units[:1]}
        and not {*signal.positions}.isdisjoint(finding.positions)
    }


def not_among(raised: Sequence[SignalView], caused: Iterable[ForeseenFinding]) -> list[SignalView]:
    """Return the signals of an act that say more than the findings which it causes."""
    told = {(_SIGNAL_OF.get(one.code), unit) for one in caused for unit in one.units}
    return [signal for signal in raised if (signal.signal, *signal.units[:1]) not in told]
