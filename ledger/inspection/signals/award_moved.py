"""The signal AWARD_MOVED: a unit's total or eligibility changed after it got an award.

A verdict is what the rules say about the unit's eligibility. A flag is an event that marks the
award for review, with the new verdict. The last flag's verdict is used, or today's if the
change has no flag.
"""

from collections.abc import Iterator, Sequence
from itertools import takewhile

from ledger.aggregates.award.terms import CAUSES
from ledger.aggregates.award.wording import Wording
from ledger.english.phrases import phrase
from ledger.inspection.signals.grants import (
    standing_grants,
)
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import rank_of
from ledger.inspection.signals.view import NO_POINTS, NO_STAKE, SignalKind, SignalView, Stake
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.questions.awarding.award_grounds import AwardGrounds
from ledger.questions.quotations import verdict_quoted

AWARD_MOVED = SignalKind(
    "AWARD_MOVED",
    phrase("Căn cứ thay đổi sau khi đã khen thưởng"),
    phrase("Cấp quyết định đã xem lại và giữ nguyên khen thưởng."),
    rests_on="FACT",
)
_AS_THEN = phrase("Nếu điểm không đổi sau khi tặng")


def award_moved(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each such award; strong if the change takes or gives an award.

    A change that was undone is ignored, as is a corrected typo that leaves the verdict's
    conclusion as it was.
    """
    for grant in standing_grants(record):
        grounds = AwardGrounds(record.result.units[grant.unit], grant.decided)
        decision_position, old_verdict, flags = grant.decided.position, grounds.then, grounds.flags
        last = flags[-1].facts if flags else None
        unit = record.units.get(grant.unit)
        changes = [c for c in unit.changes if c.event.order > grant.decided.order] if unit else []
        correction, unflagged_event = grounds.corrected, grounds.unflagged_event
        old_points = correction.points if correction else old_verdict.points
        gain = unit.total - old_points if unit and old_points is not None else NO_POINTS
        if last and last.after.conclusion != old_verdict.conclusion:
            now = last.after.model_copy(update={"points": unit.total}) if unit else last.after
            cause = _deciding_flag(flags).facts.cause
            since = phrase(
                "sau đó {cause}, nay xét theo quy định: {verdict}",
                cause=phrase(CAUSES[cause]),
                verdict=verdict_quoted(now, last.said),
            )
        elif not flags and (better := grounds.improved_verdict):
            since = phrase(
                "nay xét theo quy định: {verdict}",
                verdict=verdict_quoted(better, Wording.of(record.rules)),
            )
        elif unit and gain and (changes or flags or unflagged_event):
            since = phrase("tổng điểm nay là {total}", total=unit.total)
        else:
            continue
        stake = NO_STAKE
        if unit and gain and unit.lasting(changes)[1] == gain:
            stake = record.stakes.of(unit, without=[c.position for c in changes], lead=_AS_THEN)
        elif unit and gain:  # a correction or a voiding has moved the total
            stake = record.stakes.of_points(unit, gain, lead=_AS_THEN)
        is_unmet = grounds.is_unmet if unflagged_event else last and last.contradicts
        if is_unmet and not (grant.decided.facts.against_rules or stake.is_award):
            rank = rank_of(record.rules, grant.decided.facts.level)
            stake = Stake(
                "AWARD", phrase("Không còn đủ điều kiện: {award}", award=grant.award), rank=rank
            )
        total = (
            ""
            if old_verdict.points is None
            else phrase(" khi có {points} điểm", points=old_verdict.points)
        )
        if correction:
            total = both(
                f" khi {correction.says}",
                f", with {old_verdict.points} points (since corrected to {correction.points})",
            )
        yield AWARD_MOVED.seen(
            phrase(
                "{unit} được tặng {award} ngày {day}{total}; {since}.",
                unit=grant.name,
                award=grant.award,
                day=grant.decided.on,
                total=total,
                since=since,
            ),
            cluster=grant.cluster,
            units=[grant.unit],
            about=[grant.unit, grant.decided.facts.level],
            positions=[
                decision_position,
                *([unflagged_event.position] if unflagged_event else ()),
                *(change.position for change in changes),
                *(position for r in flags for position in (r.facts.because_of, r.position)),
            ],
            strong=stake.is_award,
            points=gain,
            stake=stake,
            figures=[*grant.figures(), *(unit.figures(changes) if unit else ())],
        )


def _deciding_flag(flags: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return the first of the trailing flags that all have the latest conclusion."""
    conclusion = flags[-1].facts.after.conclusion
    *_, first = takewhile(lambda flag: flag.facts.after.conclusion == conclusion, reversed(flags))
    return first
