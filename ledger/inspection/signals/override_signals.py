"""The signal OVERRIDE: warn inspectors of an override that mattered or was objected to.

An override is a command that overrules another organisation or a settled result, such as a change
of points after the unit was notified of them. `override_effects.py` works out what it changed, and
`override_wording.py` describes it. This module decides if it is "strong", and so gets a signal:

- A late entry, correction or voiding is always strong if it clears a breach, or moves a place that
  was notified, nominated, proposed or granted. The ledger cannot tell a true one from a false one.
- Otherwise clerical work is weak, unless somebody objects: a late entry, the fix of one's own typo
  on which nothing relied, and an organisation's restoring of its own event.
- One typist's late entries and corrections of one day are one signal. So are a correction and its
  undoing. Another override that only changed an outcome adds none if a strong signal cites it.

Each of an override's `links` pairs one of its events with the `earlier` one that it overrides. An
outcome is the awards that a unit may get, a place is a quota slot, and ceilings cap the slots to
fill. A span has the positions before and after an override, alone (`command_span`) or together with
the corrections of its typos (`chain_span`). A `Reckoning` is the journal at a point in time.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardNominated
from ledger.aggregates.scorecard import Scorecard
from ledger.english.phrases import phrase
from ledger.inspection.signals.override_effects import (
    EFFECT_KINDS,
    Gravity,
    OverrideEffect,
    effects_of,
    grave_effects,
    snapshot_at,
)
from ledger.inspection.signals.override_wording import cleared_by_day, signal_sentence
from ledger.inspection.signals.record import season_record
from ledger.inspection.signals.view import MOVES_AWARD, SignalKind, SignalView, Stake, StakeLevel
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import EnteredInError
from ledger.projections.cluster_result import cluster_result
from ledger.projections.entry_keys import entered_with
from ledger.projections.history import units_of
from ledger.projections.rosters import rosters
from ledger.projections.versions import is_correction, mistaken_positions
from ledger.questions.awarding.empty_places import vacated_places
from ledger.questions.inspecting.overrides import Override, changes_in
from ledger.questions.quotations import (
    capitalise,
)

OVERRIDE = SignalKind(
    "OVERRIDE",
    phrase("Ghi đè việc đã ghi"),
    phrase("Việc trước đúng là ghi nhầm, hoặc văn bản đến muộn."),
    rests_on="FACT",
)

_MOST_NAMED = 3
"""How many of a typist's entries of one day their signal describes; the rest are counted."""


class _Report(NamedTuple):
    """A strong override, the strong ones that undo it, and its effects other than remarks."""

    override: Override
    gravity: Gravity
    undoing: Sequence[Override]
    effects: Sequence[OverrideEffect]


def weighed_changes(
    reckoning: Reckoning, season: str, on: date, streams: Collection[str] | None = None
) -> list[Override]:
    """Return `changes_in`, with those of the entries that are only late which are strong."""
    changes = changes_in(reckoning, season, streams, with_late=True)
    return [
        change for change in changes if not change.is_only_late or is_strong(reckoning, change, on)
    ]


def is_strong(reckoning: Reckoning, override: Override, on: date) -> bool:
    """Return whether an override deserves a strong signal.

    A plain correction (of one's own entry, on which nothing relied) is not strong merely
    because it changed an outcome.
    """
    if override.objections or _gravity(reckoning, override, on):
        return True
    # A REMARK is the loss of a minor finding or weak signal. An effect `has_lapsed` if it only
    # changed a slot for an award that nobody requested in the end.
    minor_kinds = {"REMARK", "OUTCOME"} if override.is_plain else {"REMARK"}
    return (
        not (override.is_clerical or override.is_only_late)
        and any(
            not (effect.kind in minor_kinds or effect.has_lapsed)
            for effect in effects_of(reckoning, override, on)
        )
        and not _follows_places(reckoning, override, on)
    )


def _gravity(reckoning: Reckoning, override: Override, on: date) -> Gravity:
    """Return the gravity of an override's gravest effect."""
    if cleared_by_day(override):
        return Gravity.AWARDS
    effects = grave_effects(reckoning, override, on)
    return effects[0].gravity if effects else Gravity.NONE


def _follows_places(reckoning: Reckoning, override: Override, on: date) -> bool:
    """Return whether an override only nominates units again, for slots they have won since.

    Whatever changed the slots is weighed separately. A clerk may enter the cluster's new
    nomination, and a slot freed by a cancelled grant counts as won.
    """
    season = override.season
    cluster = next(iter(override.clusters), "")
    for kind, event, earlier, _ in override.links:
        # ANEW changes what was notified, voted on or decided; OTHERS changes another body's event.
        is_anew = kind == "ANEW" or (kind == "OTHERS" and earlier and earlier.whose == event.whose)
        is_nomination = type(event.facts) is AwardNominated and not event.corrects
        if not (is_anew and is_nomination and earlier and cluster in rosters(reckoning, season)):
            return False
        [unit] = units_of(event)
        # `as_requested` fills no slots for the awards that nobody requested.
        ceilings = cluster_result(reckoning, season, cluster).as_requested.ceilings
        before_override, _ = override.spans[0].command_span
        # Judge both moments by today's ceilings. `inside` has the awards for which the unit's rank
        # earns a slot.
        old_outcome, new_outcome = (
            snapshot_at(reckoning, season, cluster, on, position).outcome_under(
                unit, cluster, ceilings
            )
            for position in (earlier.position, before_override)
        )
        award = event.facts.level
        journal_before = reckoning.at(before_override)
        is_won = award in {*new_outcome.inside} - {*old_outcome.inside}
        if not (is_won or (unit, award) in vacated_places(journal_before, season, cluster)):
            return False
    return True


def is_harmless(reckoning: Reckoning, change: Override, on: date) -> bool:
    """Return whether a plain correction fixed a typo in time, or had no effect at all.

    An entry that is only late is harmless too. Neither is if it is strong.
    """
    if not (change.is_plain or change.is_only_late) or is_strong(reckoning, change, on):
        return False
    return change.is_clerical or not effects_of(reckoning, change, on)


def override_signals(
    reckoning: Reckoning, overrides: Sequence[Override], on: date, others: Sequence[SignalView]
) -> Iterator[SignalView]:
    """Yield the signals of the strong overrides, sorted before all other kinds.

    If one of the `others` already covers all that an override did, yield that signal instead.
    """
    strong_signal_at = {
        position: signal
        for signal in reversed(others)
        if signal.strength == "STRONG"
        for position in signal.positions
    }
    strong = {
        override.entry: override for override in overrides if is_strong(reckoning, override, on)
    }
    # `entry` is the key of an override's command, and `undone_entry` of the one that it undoes.
    undone_keys = {key: undo.undone_entry for key, undo in strong.items() if undo.undoes}
    by_typing_day = defaultdict[object, list[_Report]](list)
    for key, override in strong.items():
        if undone_keys.get(key) in strong and not override.objections:
            continue  # it is reported with the override that it undoes
        effects = [
            effect for effect in effects_of(reckoning, override, on) if effect.kind != "REMARK"
        ]
        gravity = _gravity(reckoning, override, on)
        undoing = [strong[undo_key] for undo_key, target in undone_keys.items() if target == key]
        only_moves_outcome = {effect.kind for effect in effects} == {"OUTCOME"}
        cited_positions = strong_signal_at.keys() & _chain_positions(override, overrides)
        if override.rewrites_past:
            by_typing_day[override.typing_day].append(_Report(override, gravity, undoing, effects))
        elif only_moves_outcome and cited_positions and not override.objections:
            yield _at_the_top(strong_signal_at[min(cited_positions)])
        else:
            yield _at_the_top(
                _own_signal(reckoning, _Report(override, gravity, undoing, effects), on)
            )
    for typing_day, reports in by_typing_day.items():
        of_day = (override for override in overrides if override.typing_day == typing_day)
        weak_entries = [
            override
            for override in of_day
            if override.rewrites_past
            and override.entry not in strong
            and not is_harmless(reckoning, override, on)
        ]
        yield _signal_of_day(reckoning, reports, weak_entries, on)


def _signal_of_day(
    reckoning: Reckoning, reports: Sequence[_Report], weak_entries: Sequence[Override], on: date
) -> SignalView:
    """Return the one signal of a typist's late entries and corrections of a day.

    It has the key of the first strong entry, so that a further entry reopens a closed matter.
    """
    gravest_first = sorted(
        reports, key=lambda report: (-report.gravity, not report.override.objections)
    )
    signals = [_own_signal(reckoning, report, on) for report in gravest_first]
    sentences = [signal.says for signal in signals[:_MOST_NAMED]]
    if unnamed_count := len(signals[_MOST_NAMED:]) + len(weak_entries):
        sentences.append(
            phrase("Cùng ngày, người này còn ghi muộn hoặc sửa {count} việc.", count=unnamed_count)
        )
    positions = {position for signal in signals for position in signal.positions}
    positions.update(link.event.position for entry in weak_entries for link in entry.links)
    signal = replace(
        signals[0],
        key=signal_key(reports[0].override),
        says=join_messages(" ", sentences),
        units=tuple(dict.fromkeys(unit for signal in signals for unit in signal.units)),
        positions=tuple(sorted(positions)),
        other_clusters=tuple(sorted({signal.cluster for signal in signals} - {signals[0].cluster})),
    )
    is_only_on_procedure = all(
        report.gravity is Gravity.PROCEDURE and not (report.effects or report.override.objections)
        for report in reports
    )
    return signal if is_only_on_procedure else _at_the_top(signal)


def signal_key(override: Override) -> str:
    """Return the key of the signal that begins with an override."""
    return f"{OVERRIDE.code}~{override.event.position}"


def _chain_positions(override: Override, overrides: Sequence[Override]) -> Iterator[int]:
    """Yield the positions of the events of all `overrides` that share a chain with `override`."""
    chain_spans = {span.chain_span for span in override.spans}
    for other in overrides:
        if any(span.chain_span in chain_spans for span in other.spans):
            yield from (link.event.position for link in other.links)


def _home_cluster(reckoning: Reckoning, override: Override, units: Sequence[str]) -> str:
    """Return the cluster to list a signal under: a unit's, else the override's, else any."""
    roster_by_cluster = rosters(reckoning, override.season)
    clusters_of_units = (
        cluster
        for unit in units
        for cluster in override.clusters
        if unit in dict(roster_by_cluster.get(cluster, ()))
    )
    return next(clusters_of_units, None) or next(iter(override.clusters or roster_by_cluster), "")


def _own_signal(reckoning: Reckoning, report: _Report, on: date) -> SignalView:
    """Return the OVERRIDE signal of a strong override, and of the overrides that undo it."""
    override, _, undoing, effects = report
    grave = grave_effects(reckoning, override, on)
    kinds = dict.fromkeys(effect.kind for effect in effects or grave)
    affected_units = [effect.unit for effect in effects or grave if effect.unit]
    # The affected units that the override itself names come first.
    named_units = [unit for unit in override.units if unit in affected_units]
    units = [*dict.fromkeys(named_units + affected_units)] or override.units
    consequences = [phrase(EFFECT_KINDS[kind]) for kind in kinds]
    if override.objections:
        consequences.append(phrase("bị phản đối"))  # "was objected to"
    # Each further undoing reverses the last, so an odd count means that it is undone now.
    undo_note = [phrase("Lần sửa này đã bị bỏ.")] if len(undoing) % 2 else []
    home = _home_cluster(reckoning, override, units)
    level: StakeLevel = "AWARD" if kinds.keys() & {"OUTCOME", "FINDING"} else "NONE"
    is_on_points = [*kinds] == ["OUTCOME"] and Scorecard.owns(override.event.stream)
    moves_place = any(effect.kind == "OUTCOME" for effect in grave)
    has_stake = is_on_points or (moves_place and not Award.owns(override.event.stream))
    computed_stake = _stake(reckoning, override, home, units, on) if has_stake else None
    events = [link.event for command in (override, *undoing) for link in command.links]
    return OVERRIDE.signal(
        join_messages(" ", (signal_sentence(reckoning, override, units, grave), *undo_note)),
        cluster=home,
        units=units,
        about=[str(override.event.position)],
        positions=[event.position for event in (*events, *override.objections)],
        strong=True,
        stake=computed_stake or Stake(level, capitalise(join_messages("; ", consequences))),
    )


def _at_the_top(signal: SignalView) -> SignalView:
    """Return the signal of a strong override, sorted before all other kinds.

    It often removes the very signal or finding that would have stood there, and a season's doubtful
    awards alone can fill the first page.
    """
    _section, award_rank = signal.priority
    return replace(signal, priority=(MOVES_AWARD - 1, award_rank))


def _stake(
    reckoning: Reckoning, override: Override, cluster: str, units: Sequence[str], on: date
) -> Stake | None:
    """Return the total and the award that would differ today without an override, if any would.

    The total is that of the first of the `units`.
    """
    record = season_record(reckoning, override.season, on, units[:1]).clusters.get(cluster)
    if not (record and (unit := record.units.get(units[0]))) or override.undoes:
        return None
    # One error declaration stands for the whole correction that recorded it.
    command_events = entered_with(override.event, record.events.recorded_events)
    declarations = [event for event in command_events if is_correction(event)]
    without = declarations[:1] or [link.event for link in override.links]
    for event in without:
        is_voiding = type(event.facts) is EnteredInError and not is_correction(event)
        if is_voiding or event.position in mistaken_positions(
            record.events.histories.get(event.stream, ())
        ):
            return None  # a what-if can leave out neither a voiding nor what is void
    stake = record.stakes.what_if(unit, without=[event.position for event in without])
    return stake if stake.is_award and stake.scenario else None
