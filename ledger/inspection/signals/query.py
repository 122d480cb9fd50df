"""Queries for signals: those of a season, and those that a previewed command would raise.

A signal is a hint for inspectors, computed from events: for example, a unit gained points
without a recorded reason. It is STRONG or WEAK and proves nothing. A "listed" signal is shown
on the inspectors' main list; a "routine" one is common in honest reviews. An override is a
command that voids or changes what was recorded, and a strong one gives a signal too.

A `Reckoning` is a cached view of the journal at a point in time (a `Cut`). A `SeasonRecord` is
the input data that the signals are computed from, grouped by cluster of competing units.
"""

from collections.abc import Collection, Sequence
from datetime import date
from decimal import Decimal
from itertools import chain

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.objection import EntryObjected
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.inspection.signals.catalogue import signals_in
from ledger.inspection.signals.override_signals import is_strong, override_signals, weighed_changes
from ledger.inspection.signals.record import SeasonRecord, season_record
from ledger.inspection.signals.view import SignalView
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.questions.answer import Answer, Moment, cut_view, unknown_season
from ledger.questions.inspecting.document import units_citing
from ledger.questions.inspecting.overrides import Override, changes_in
from ledger.questions.inspecting.signatures import cited_pdfs
from ledger.questions.organising.season_streams import season_of, season_partitions
from ledger.questions.supposing.previews import before_and_after, unit_of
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
        reckoning, unsorted_signals, weighed_changes(reckoning, season, record.on), record.on
    )
    return SignalsView(
        as_of=cut_view(point_in_time), valid_on=valid_on, season=season, cluster=cluster,
        on=record.on, regulation=rules.id,
        regulation_status=ledger.regulations.status(rules, year, record.on, cut),
        signals=tuple(s for s in sorted_signals if cluster in {None, s.cluster, *s.other_clusters}),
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


def signals_of_preview(
    ledger: Ledger, events: Sequence[AnyRecorded], *, own_overrides: bool = True
) -> tuple[SignalView, ...]:
    """Return the strong signals that a previewed command would create or enlarge.

    `events` are the command's events, not yet recorded. A page that shows `overrides_foreseen`
    can leave out the signals of the command's `own_overrides`.
    """
    by_season = previewed_signals_by_season(ledger, events, own_overrides=own_overrides)
    return tuple(chain.from_iterable(by_season.values()))


def previewed_signals_by_season(
    ledger: Ledger, events: Sequence[AnyRecorded], *, own_overrides: bool = True
) -> dict[str, list[SignalView]]:
    """Return `signals_of_preview` by season.

    Only the clusters that the events concern are read, and those of units that cite the same
    evidence files. Other comparisons with the rest of the season are missing.
    """
    if not events:
        return {}
    before, after = before_and_after(ledger, events)
    objected_positions = [
        event.facts.entry for event in events if type(event.facts) is EntryObjected
    ]
    subjects = [*events, *before.events_at(objected_positions)]
    streams = {event.stream for event in subjects}
    codes, today = {*map(season_of, streams)}, ledger.today()
    by_season = {}
    for season, year in after.states(Season).items():
        if not (year.starts_on and codes & {season, None}):
            continue
        units = _units_to_read(ledger, after, season, subjects)
        strong_signals = _strong_signals(after, season, today, units)
        sizes = {
            signal.key: _size(signal)
            for signal in (_strong_signals(before, season, today, units) if strong_signals else ())
        }
        # Keep the new signals, and those that grew and cite one of the command's events.
        raised_signals = [
            signal
            for signal in strong_signals
            if signal.key not in sizes
            or (_size(signal) > sizes[signal.key] and signal.positions[-1] >= events[0].position)
        ]
        first = events[0].position
        changes = changes_in(after, season, streams, with_late=True)
        changes = [change for change in changes if own_overrides or change.event.position < first]
        changes = [change for change in changes if _is_touched_from(change, first)]
        strong = [change for change in changes if is_strong(after, change, today)]
        older_entries = {change.entry for change in strong if change.event.position < first}
        strong_before = {
            change.entry
            for change in (
                changes_in(before, season, streams, with_late=True) if older_entries else ()
            )
            if change.entry in older_entries and is_strong(before, change, today)
        }
        overrides = [change for change in strong if change.entry not in strong_before]
        by_key = {
            signal.key: signal
            for signal in (
                *override_signals(after, overrides, today, strong_signals),
                *raised_signals,
            )
        }
        by_season[season] = sorted(by_key.values(), key=lambda signal: signal.order)
    return by_season


def _units_to_read(
    ledger: Ledger, reckoning: Reckoning, season: str, events: Sequence[AnyRecorded]
) -> set[str]:
    """Return the units whose clusters' signals some events may change."""
    units = {unit for event in events for unit in units_of(event)}
    if unit_events := [event for event in events if unit_of(event)]:
        return units | {*units_citing(ledger, season, unit_events, _MOST_CITING_UNITS)}
    streams = {event.stream for event in events if season_of(event.stream) == season}
    clusters = season_partitions(reckoning, season, streams) if streams and not units else ()
    members = rosters(reckoning, season)
    return units | {unit for cluster in clusters for unit, _ in members.get(cluster, ())}


def _strong_signals(
    reckoning: Reckoning, season: str, on: date, units: Collection[str]
) -> list[SignalView]:
    """Return the strong signals, other than OVERRIDE, in the clusters of some units."""
    if not (units and reckoning.state(Season, season).starts_on):
        return []
    record = season_record(reckoning, season, on, units)
    return [signal for signal in signals_in(reckoning, record) if signal.strength == "STRONG"]


def _is_touched_from(change: Override, first: int) -> bool:
    """Return whether events from a position on make a change, correct it or object to it."""
    ends = (max(span.chain_span + (span.reentry_span or ())) for span in change.spans)
    return max((change.event.position, *ends, *(r.position for r in change.objections))) >= first


def _size(signal: SignalView) -> tuple[Decimal, int]:
    """Return a key for comparing how large a signal is: its points, then its number of units."""
    return signal.points, len(signal.units)
