"""Queries for signals: those of a season, and those that a previewed command would raise.

A signal is a hint for inspectors, computed from events: for example, a unit gained points
without a recorded reason. It is STRONG or WEAK and proves nothing. A "listed" signal is shown
on the inspectors' main list; a "routine" one is common in honest reviews. An override is a
command that voids or changes what was recorded, and a strong one gives a signal too.

A `Reckoning` is a cached view of the journal at a point in time (a `Cut`). A `SeasonRecord` is
the input data that the signals are computed from, grouped by cluster of competing units.
"""

from collections.abc import Sequence
from datetime import date
from decimal import Decimal

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.inspection.signals.catalogue import signals_in
from ledger.inspection.signals.override_signals import override_signals
from ledger.inspection.signals.record import SeasonRecord, season_record
from ledger.inspection.signals.view import SignalView
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import STREAMS, AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.projection import kind_of
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
from ledger.questions.inspecting.document import units_citing
from ledger.questions.inspecting.overrides import Override, changes_in
from ledger.questions.inspecting.signatures import cited_pdfs
from ledger.questions.supposing.previews import unit_of
from ledger.questions.working_year.findings.signed_papers import streams_outside_seasons

_MOST_CITING_UNITS = 4
"""The most units to look up per evidence file; one cited by this many is a shared table."""


class SignalsView(Answer):
    """The signals of a season or of one of its clusters as of a day, the listed ones first.

    Routine review comes last, also where it is listed.

    `regulation` is the one in force on the day, `regulation_status` whether a document has it.
    """

    season: str
    cluster: str | None = None
    on: date
    regulation: str
    regulation_status: str
    signals: tuple[SignalView, ...]


def signals(
    ledger: Ledger,
    season: str,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
    cluster: str | None = None,
) -> SignalsView:
    """Return a season's signals at a point in time, the most important first.

    `cluster` filters the list after it is computed for the whole season, because some signals
    compare clusters. Raises Unknown if the season or the cluster did not exist at that time.
    """
    cut, point_in_time = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    record = read_record(ledger, reckoning, season, cluster)
    year = reckoning.state(Season, season)
    rules = ledger.regulations.for_season(year, record.on)
    other_streams = streams_outside_seasons([rules.id], record.clusters, record.units)
    unsorted_signals = signals_in(reckoning, record, cited_pdfs(ledger, season, cut, other_streams))
    sorted_signals = rank_with_overrides(
        reckoning, unsorted_signals, changes_in(reckoning, season), record.on
    )
    return SignalsView(
        as_of=cut_view(point_in_time), valid_on=valid_on, season=season, cluster=cluster,
        on=record.on, regulation=rules.id,
        regulation_status=ledger.regulations.status(rules, year, record.on, cut),
        signals=tuple(s for s in sorted_signals if cluster in {None, s.cluster}),
    )  # fmt: skip


def rank_with_overrides(
    reckoning: Reckoning, candidates: Sequence[SignalView], overrides: Sequence[Override], on: date
) -> list[SignalView]:
    """Add the signals of the strong overrides to `candidates`, and sort all by importance."""
    # An override may return one of the candidates with a higher priority, which then replaces it.
    by_key = {
        signal.key: signal
        for signal in (*candidates, *override_signals(reckoning, overrides, on, candidates))
    }
    return sorted(by_key.values(), key=lambda signal: (signal.order, signal.key))


def read_record(
    ledger: Ledger, reckoning: Reckoning, season: str, cluster: str | None
) -> SeasonRecord:
    """Return the input data for the signals of a whole season.

    `cluster` is only validated and does not narrow the result. Raises Unknown if the season
    does not exist or has no such cluster.
    """
    if reckoning.state(Season, season).starts_on is None:
        raise unknown_season(ledger, season)
    record = season_record(reckoning, season, reckoning.valid_on or ledger.today())
    if cluster is not None and cluster not in record.clusters:
        raise Unknown(
            phrase(
                "năm thi đua {season} không có cụm, khối {cluster}", season=season, cluster=cluster
            ),
            field="cluster",
        ).with_missing_code(Cluster.stream_prefix(), cluster)
    return record


def signals_of_preview(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[SignalView, ...]:
    """Return the strong signals that a previewed command would create or enlarge.

    `events` are the command's events, not yet recorded. Only the clusters of the units that
    they concern are read, and those of units that cite the same evidence files. Other
    comparisons with the rest of the season are missing.
    """
    unit_events = [event for event in events if unit_of(event)]
    if not unit_events:
        return ()
    # `cut` is the point in time just before the command.
    stream, cut = unit_events[0].stream, Cut(events[0].position - 1)
    season = STREAMS[kind_of(stream)].part(stream, "season")
    only = {
        *filter(None, map(unit_of, unit_events)),
        *units_citing(ledger, season, unit_events, _MOST_CITING_UNITS),
    }

    def strong(reckoning: Reckoning) -> list[SignalView]:
        record = season_record(reckoning, season, ledger.today(), only)
        strong_signals = (
            signal for signal in signals_in(reckoning, record) if signal.strength == "STRONG"
        )
        return sorted(strong_signals, key=lambda signal: signal.order)

    recorded = ledger.reckoning(cut)
    after = strong(recorded.supposing(events))
    before = {signal.key: _size(signal) for signal in strong(recorded)} if after else {}
    # Keep the new signals, and those that grew and cite one of the command's events.
    return tuple(
        signal
        for signal in after
        if signal.key not in before
        or (_size(signal) > before[signal.key] and signal.positions[-1] > cut.position)
    )


def _size(signal: SignalView) -> tuple[Decimal, int]:
    """Return a key for comparing how large a signal is: its points, then its number of units."""
    return signal.points, len(signal.units)
