"""Run every kind of signal (a computed hint for inspectors), and drop duplicates.

To add a kind, write a module with a function of a `ClusterRecord` (the scoring history of one
cluster of competing units), and add it to `FINDERS`. Kinds that need more data, such as those that
compare clusters, are called by name below. `@reckoned` caches a function of a `Reckoning`, the
journal at a point in time. `Prices` are the points usually deducted for each kind of reprimand.

Duplicates arise from CROSSED, the general signal that a command changed which awards a unit may
get: a more specific signal often cites the same events.
"""

from collections.abc import Callable, Container, Iterable, Sequence
from datetime import date

from ledger.inspection.signals.against_ballot import against_ballot_signals
from ledger.inspection.signals.award_against_rules import award_against_rules_signals
from ledger.inspection.signals.award_moved import award_moved_signals
from ledger.inspection.signals.backdated import backdated_signals
from ledger.inspection.signals.contradicted import contradicted_signals
from ledger.inspection.signals.copied import copied_signals
from ledger.inspection.signals.crossed import crossed_signals
from ledger.inspection.signals.deducted_twice import deducted_twice_signals
from ledger.inspection.signals.interested_vote import interested_vote_signals
from ledger.inspection.signals.lenient import lenient_signals
from ledger.inspection.signals.overturned import overturned_signals
from ledger.inspection.signals.own_cluster import own_cluster_signals
from ledger.inspection.signals.own_unit import own_unit_signals
from ledger.inspection.signals.passed_over import passed_over_signals
from ledger.inspection.signals.postdated import postdated_signals
from ledger.inspection.signals.record import (
    ClusterRecord,
    SeasonRecord,
    cluster_record,
    season_record,
)
from ledger.inspection.signals.rival import rival_signals
from ledger.inspection.signals.same_file import same_file_signals
from ledger.inspection.signals.self_scores import comparable_self_scores
from ledger.inspection.signals.signed_late import signed_late_signals
from ledger.inspection.signals.uneven_deductions import Prices, uneven_signals, usual_prices
from ledger.inspection.signals.unexplained import unexplained_signals
from ledger.inspection.signals.view import SignalView
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.questions.inspecting.signatures import CitedPdf

FINDERS: tuple[Callable[[ClusterRecord], Iterable[SignalView]], ...] = (
    own_unit_signals, rival_signals, unexplained_signals, backdated_signals, deducted_twice_signals,
    contradicted_signals, award_against_rules_signals, against_ballot_signals, award_moved_signals,
    own_cluster_signals, passed_over_signals, postdated_signals, overturned_signals,
)  # fmt: skip


def signals_in(
    reckoning: Reckoning, record: SeasonRecord, pdfs: Sequence[CitedPdf] = ()
) -> tuple[SignalView, ...]:
    """Return the signals of some clusters and between them, in no order."""
    signals = _season_signals(reckoning, record.season, (*record.clusters,), record.on)
    late = {position for cluster in record.clusters.values() for position in cluster.late_positions}
    return _without_repeats((*signals, *signed_late_signals(record, pdfs)), late)


def signals_within(reckoning: Reckoning, record: ClusterRecord) -> tuple[SignalView, ...]:
    """Return the signals that a cluster has without a comparison with others, in no order."""
    season, on = record.dossier.code, record.dossier.on
    local_signals = _cluster_signals(
        reckoning, season, record.code, on, usual_prices(record.units.values())
    )
    return _without_repeats(
        (*local_signals, *_self_score_signals(reckoning, season, (record.code,), on)),
        record.late_positions,
    )


@reckoned
def _season_signals(
    reckoning: Reckoning, season: str, clusters: tuple[str, ...], on: date
) -> list[SignalView]:
    record = SeasonRecord(
        season, on, {c: cluster_record(reckoning, season, c, on) for c in clusters}
    )
    prices = usual_prices(record.units.values())
    local_signals = (
        signal
        for code in clusters
        for signal in _cluster_signals(reckoning, season, code, on, prices)
    )
    return [
        *local_signals,
        *_self_score_signals(reckoning, season, clusters, on),
        *lenient_signals(record),
    ]


@reckoned
def _cluster_signals(
    reckoning: Reckoning, season: str, cluster: str, on: date, prices: Prices
) -> tuple[SignalView, ...]:
    record = cluster_record(reckoning, season, cluster, on)
    rivals_record = season_record(reckoning, season, on, record.names.keys() - record.members)
    return (
        *crossed_signals(record, prices, rivals_record.clusters.values()),
        *uneven_signals(record, prices),
        *interested_vote_signals(reckoning, record),
        *(signal for find in FINDERS for signal in find(record)),
    )


@reckoned
def _self_score_signals(
    reckoning: Reckoning, season: str, clusters: tuple[str, ...], on: date
) -> tuple[SignalView, ...]:
    scores = [
        score for code in clusters for score in comparable_self_scores(reckoning, season, code, on)
    ]
    return *same_file_signals(scores), *copied_signals(scores)


def _without_repeats(signals: Sequence[SignalView], late: Container[int]) -> tuple[SignalView, ...]:
    """Drop each CROSSED signal whose events are all cited by signals at least as important.

    `late` are the positions of changes after the result was notified, whose timing only CROSSED
    reports. BACKDATED depends on the order of typing, so it stands in for no other signal.
    """
    weights: dict[int, tuple[bool, bool]] = {}
    for signal in sorted(signals, key=_weight):
        if signal.signal not in {"CROSSED", "BACKDATED"}:
            positions = (position for position in signal.positions if position not in late)
            weights |= dict.fromkeys(positions, _weight(signal))

    def is_repeat(signal: SignalView) -> bool:
        return signal.signal == "CROSSED" and all(
            position in weights and weights[position] >= _weight(signal)
            for position in signal.positions
        )

    return tuple(signal for signal in signals if not is_repeat(signal))


def _weight(signal: SignalView) -> tuple[bool, bool]:
    """Return a key that orders signals by importance: strong first, then not routine."""
    return signal.strength == "STRONG", not signal.routine
