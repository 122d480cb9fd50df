"""Query: the total that a unit was notified of (điểm đã thông báo), and what has changed it since.

A «notice» is the event that told a unit its result. Points can change afterwards through a
new event, or through a correction that replaces an earlier event with a new version. The new
version sorts where the original did (`stands_at`), but has a later `position`. Later events are
replayed as copies, so a notice too can have versions with different totals. `FactVersions` links
the versions, and `standing` drops voided events. `@reckoned` caches a query's result.
"""

from collections.abc import Sequence
from decimal import Decimal
from itertools import pairwise
from typing import NamedTuple

from ledger.aggregates.scorecard import ResultNotified, Scorecard, ScoresAgreed
from ledger.aggregates.scorecard.movements import line_movements
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.card_score import scores_from_histories
from ledger.projections.day_order import given_day, in_day_order, is_before
from ledger.projections.entry_keys import entry_keys
from ledger.projections.versions import FactVersions, first_position, is_within_grace, went_by_paper


class NotifiedTotal(NamedTuple):
    """A scorecard's last notice or agreement, the total it first stated, and the current total."""

    event: AnyRecorded
    notified: Decimal
    current: Decimal | None


@reckoned
def outdated_notice(reckoning: Reckoning, season: str, unit: str) -> NotifiedTotal | None:
    """Return a unit's last notice or agreement if its total has changed since; else None."""
    stream = Scorecard.stream_id(season, unit)
    history = reckoning.histories([stream])[stream]
    notices = [r for r in standing(history) if type(r.facts) in {ResultNotified, ScoresAgreed}]
    if not notices:
        return None
    last_notice = notices[-1]
    # A correction may have replayed the notice with a new total, but the unit saw the original.
    notice_as_sent = FactVersions(history).original_if_figures_changed(last_notice) or last_notice
    notified_total = notice_as_sent.facts.total
    scores = scores_from_histories([(stream, history)]).values()
    current_total = next((score.figure for score in scores), None)
    is_outdated = notified_total not in {None, current_total}
    return NotifiedTotal(last_notice, notified_total, current_total) if is_outdated else None


def changed_after_notice(
    card: Sequence[AnyRecorded], effective_events: Sequence[AnyRecorded]
) -> list[int]:
    """Return the positions of the events that changed points after a scorecard's first notice.

    An earlier event counts if its points were corrected after the notice. `card` is the whole
    history, and `effective_events` are those that had taken effect by the requested day.
    """
    notices = (event for event in standing(card) if type(event.facts) is ResultNotified)
    notice = next(iter(in_day_order(notices)), None)
    if notice is None:
        return []
    versions = FactVersions(effective_events)

    def is_late_change(event: AnyRecorded) -> bool:
        if is_before(notice, event):
            # Giving a criterion its first points, or the same ones again, is not a change.
            return any(
                line.before not in {None, line.after} for line in line_movements(event.facts)
            )
        corrections = (
            version for version in _corrections(event, versions) if not version.makes_room
        )
        return any(version.position > first_position(notice) for version in corrections)

    return [event.position for event in versions.visible_history() if is_late_change(event)]


def corrections_after_notice(notice: AnyRecorded, card: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the corrections that changed the total of a notice.

    A typo that was corrected soon is left out if the notice relied on the paper documents rather
    than on the mistyped entry. A late document counts only against a notice without a given day,
    which was sent with the ledger's total.
    """
    versions = FactVersions(card)
    if versions.original_if_figures_changed(notice) is None:
        return []
    version_pairs = pairwise(versions.versions_up_to(notice))
    # The events that one correction wrote share a key. Take those that changed the notice's total.
    key_of = entry_keys(card)
    keys = {
        key_of(new)
        for old, new in version_pairs
        if old.facts.total != new.facts.total and not (new.makes_room and given_day(notice))
    }
    corrections = []
    for key in keys:
        written_events = [event for event in card if key_of(event) == key]
        # The event that the author asked for, as opposed to the replayed copies.
        correction = next(versions.requested_events(written_events), written_events[0])
        mistyped_event = versions.fact(correction)
        is_harmless_typo = (
            mistyped_event.source  # it was transcribed from a document
            and went_by_paper(notice, mistyped_event)
            and is_within_grace(correction, mistyped_event)
        )
        if not is_harmless_typo:
            corrections.append(correction)
    return sorted(corrections, key=lambda event: event.position)


def _corrections(step: AnyRecorded, versions: FactVersions) -> list[AnyRecorded]:
    """Return the corrections that changed or removed the points that the event `step` set."""

    def points(event: AnyRecorded | None) -> dict[str, Decimal]:
        return {line.criterion: line.after for line in line_movements(event.facts)} if event else {}

    copies = versions.versions_up_to(step)
    # Pair each version with its predecessor. The first counts only if a correction inserted it.
    pairs: list[tuple[AnyRecorded | None, AnyRecorded]] = [*pairwise(copies)]
    if copies[0].corrects:
        pairs.insert(0, (None, copies[0]))
    # A correction may also have removed the event. No event has the position 0.
    voider = versions.events.get(versions.voiders.get(step.position, 0))
    if voider and voider.corrects:
        pairs.append((step, voider))
    return [new for old, new in pairs if points(old) != points(new)]
