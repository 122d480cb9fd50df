"""Query: the total that a unit was notified of (điểm đã thông báo), and what has changed it since.

A «notice» is the event that told a unit its result. Points can change afterwards through a
new event, or through a correction that replaces an earlier event with a new version.
"""

from collections.abc import Sequence
from decimal import Decimal
from itertools import pairwise
from typing import NamedTuple

from ledger.aggregates.scorecard import ResultNotified, Scorecard, ScoresAgreed
from ledger.aggregates.scorecard.movements import lines_set
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.card_score import scores_of
from ledger.projections.entry_keys import entry_keys
from ledger.projections.versions import FactVersions, is_soon, went_by_paper


class ToldTotal(NamedTuple):
    """A scorecard's last notice or agreement, the total it first stated, and the current total."""

    event: AnyRecorded
    told: Decimal
    now: Decimal | None


@reckoned
def outdated_notice(reckoning: Reckoning, season: str, unit: str) -> ToldTotal | None:
    """Return a unit's last notice or agreement if its total has changed since; else None."""
    stream = Scorecard.stream_id(season, unit)
    card = reckoning.histories([stream])[stream]
    notices = [r for r in standing(card) if type(r.facts) in {ResultNotified, ScoresAgreed}]
    if not notices:
        return None
    total = (FactVersions(card).first_told(notices[-1]) or notices[-1]).facts.total
    now = next((score.figure for score in scores_of([(stream, card)]).values()), None)
    return None if total in {None, now} else ToldTotal(notices[-1], total, now)


def changed_after_notice(
    card: Sequence[AnyRecorded], effective_events: Sequence[AnyRecorded]
) -> list[int]:
    """Return the positions of the events that changed points after a scorecard's first notice.

    An earlier event counts if its points were corrected after the notice. `card` is the whole
    history, and `effective_events` are those that had taken effect by the requested day.
    """
    notice = next((r.stands_at for r in standing(card) if type(r.facts) is ResultNotified), None)
    if notice is None:
        return []
    versions = FactVersions(effective_events)

    def is_late(event: AnyRecorded) -> bool:
        if event.stands_at > notice:
            return any(line.before not in {None, line.after} for line in lines_set(event.facts))
        return any(version.position > notice for version in _corrections(event, versions))

    return [r.position for r in versions.listed() if is_late(r)]


def corrected_after(notice: AnyRecorded, card: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return the corrections that changed the total of a notice.

    A typo that was corrected soon is left out if the notice relied on the paper documents rather
    than on the mistyped entry.
    """
    versions = FactVersions(card)
    if versions.first_told(notice) is None:
        return []
    copies = pairwise(versions.of(notice))
    entry_of = entry_keys(card)
    acts = {entry_of(new) for old, new in copies if old.facts.total != new.facts.total}
    corrections = []
    for act in ([r for r in card if entry_of(r) == key] for key in acts):
        correction = next(versions.done_in(act), act[0])
        slip = versions.fact(correction)
        if not (slip.source and went_by_paper(notice, slip) and is_soon(correction, slip)):
            corrections.append(correction)
    return sorted(corrections, key=lambda r: r.position)


def _corrections(step: AnyRecorded, versions: FactVersions) -> list[AnyRecorded]:
    """Return the corrections that changed or removed the points that the event `step` set."""

    def points(event: AnyRecorded | None) -> dict[str, Decimal]:
        return {line.criterion: line.after for line in lines_set(event.facts)} if event else {}

    copies = versions.of(step)
    # Pair each version with its predecessor. The first counts only if a correction inserted it.
    pairs = [*zip((None, *copies), copies, strict=False)][0 if copies[0].corrects else 1 :]
    voider = versions.events.get(versions.voiders.get(step.position, 0))
    pairs += [(step, voider)] if voider and voider.corrects else []
    return [new for old, new in pairs if points(old) != points(new)]
