"""Plan self-scores whose points are computed by comparing a cluster's units (tính theo cụm, khối).

With such a criterion, one unit's result can change the points on other units' scorecards.
Each scorecard is planned using those planned before it. The recomputations that it causes
are planned directly after it, with its date, and name its future position as their cause.
The files' points are checked against the result. `Desk.record` adds all other consequences.

`check.plan` holds the events that the import will record. `criteria` is the stream id of a
criteria set; its third part is the code of the cluster (the group of competing units).
"""

from collections.abc import Sequence
from datetime import date
from functools import partial

from ledger.acts.days import is_later
from ledger.acts.scoring.recomputing import ComparisonGroup, comparison_of, recomputation_decision
from ledger.aggregates.cluster import Cluster, MemberAdmitted
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.season_files.check import LoadCheck
from ledger.importing.season_files.files import SeasonFiles
from ledger.journal.journal import Decided
from ledger.ledger import Ledger


def planned_comparison(check: LoadCheck, criteria: str) -> ComparisonGroup:
    """Return the scorecards under a criteria set, with their planned changes."""
    cluster = check.plan.state(Cluster, Cluster.stream_id(criteria.split("/")[2]))
    streams = [
        Scorecard.stream_id(check.season, unit)
        for unit in dict.fromkeys(b.what for b in cluster.members)
    ]
    cards = [check.plan.state(Scorecard, stream) for stream in streams]
    return comparison_of(criteria, cards, cluster, check.days[1])


def has_later_rivals(check: LoadCheck, criteria: str, day: date) -> bool:
    """Return whether a stored scorecard under a criteria set has an event of a later day."""
    cluster = check.plan.state(Cluster, Cluster.stream_id(criteria.split("/")[2]))
    streams = {Scorecard.stream_id(check.season, member.what) for member in cluster.members}
    cards = (check.stored_state(Scorecard, stream) for stream in streams)
    return any(is_later(r, day) for card in cards if card.criteria == criteria for r in card.past)


def recompute(check: LoadCheck, criteria: str, unit: str, on: date) -> None:
    """Plan the changes that the last planned scorecard causes on others."""
    _recompute(check, criteria, unit, on, len(check.plan.planned) - 1)


def recompute_after_rejoining(check: LoadCheck) -> None:
    """Plan the changes caused by units that join a cluster again where they have a scorecard."""
    for nth, (stream, event, on, _) in enumerate(tuple(check.plan.planned)):
        if isinstance(event, MemberAdmitted):
            card = check.plan.state(Scorecard, Scorecard.stream_id(check.season, event.unit))
            if card.has_relative_criteria and card.criteria.split("/")[2] == stream.split("/")[1]:
                _recompute(check, card.criteria, event.unit, min(on, check.on), nth)


def _recompute(check: LoadCheck, criteria: str, unit: str, on: date, nth: int) -> None:
    """Plan the recomputations caused by the `nth` planned event, which concerns `unit`."""
    for card, due in planned_comparison(check, criteria).outdated_lines():
        events = recomputation_decision(card, due, nth, None if card.unit == unit else unit)
        check.plan.put(Scorecard, card.stream, partial(_fixed_decision, events), on=on)


def _fixed_decision(events: Decided, _: Scorecard) -> Decided:
    """Return a ready-made decision whatever the state, for `Plan.put`."""
    return events


def scorecard_streams_to_read(
    ledger: Ledger, files: SeasonFiles, units: Sequence[str]
) -> list[str]:
    """Return the scorecard streams that a load reads: its units', and all others of the season."""
    season = files.season["id"]
    streams = [Scorecard.stream_id(season, unit) for unit in units]
    return [*dict.fromkeys([*streams, *ledger.journal.streams(Scorecard.stream_prefix(season))])]


def compared_card_versions(check: LoadCheck) -> dict[str, int]:
    """Return the versions of the scorecards with which a load's self-scores were compared."""
    streams = [p.stream for p in check.plan.planned if Scorecard.owns(p.stream)]
    if not streams:
        return {}
    cards = [check.plan.state(Scorecard, stream) for stream in streams]
    sets = {card.criteria for card in cards if card.has_relative_criteria}
    versions = {}
    for criteria in sorted(sets):
        cluster = check.plan.state(Cluster, Cluster.stream_id(criteria.split("/")[2]))
        for unit in {b.what for b in cluster.members}:
            stream = Scorecard.stream_id(check.season, unit)
            versions[stream] = len(check.plan.histories.get(stream, ()))
    return versions
