"""Detect when a finding and a signal report the same thing, so that pages show it once.

A finding is a breach of a rule, and a signal is a computed hint for inspectors. For example, a
reprimand deducted twice gives both REPRIMAND_TWICE and TWICE. Routes and feeds keep both.
"""

from collections.abc import Iterable, Sequence

from ledger.inspection.signals.view import SignalView
from ledger.questions.supposing.foreseen_findings import ForeseenFinding
from ledger.questions.working_year.calendar import DutyFinding

SIGNAL_OF = {
    "MOVED_AFTER_AWARD": "AWARD_MOVED",
    "AGAINST_RULES": "AWARD_AGAINST_RULES",
    "OUTSIDE_PLACES": "AWARD_AGAINST_RULES",
    "OVER_QUOTA": "AWARD_AGAINST_RULES",
    "BALLOT_UNMET": "AGAINST_BALLOT",
    "REPRIMAND_TWICE": "TWICE",
    "UNAPPLIED_REPRIMAND": "UNEVEN",
    "OFF_TARIFF": "UNEVEN",
}
"""Maps a finding's code to the kind of signal that can report the same thing."""


def reports_same_matter(signal: SignalView, finding: DutyFinding, units: Sequence[str]) -> bool:
    """Return whether a signal duplicates an uncured finding; `units` are the finding's."""
    if finding.cured_on or [*signal.units[:1]] != [*units[:1]]:
        return False
    if finding.finding == "MOVED_AFTER_NOTICE":
        return signal.signal in {"CROSSED", "OVERRIDE", "BACKDATED"}
    is_alike = signal.signal == SIGNAL_OF.get(finding.finding)
    return is_alike and not {*signal.positions}.isdisjoint(finding.positions)


def without_duplicates_of(
    signals: Sequence[SignalView], findings: Iterable[ForeseenFinding]
) -> list[SignalView]:
    """Return the signals that do not duplicate one of a previewed command's findings."""
    covered_pairs = {
        (SIGNAL_OF.get(finding.code), unit) for finding in findings for unit in finding.units
    }
    return [signal for signal in signals if (signal.signal, *signal.units[:1]) not in covered_pairs]
