"""The signal AWARD_MOVED: a unit's total or eligibility changed after it got an award.

A signal is a pattern in the events that an inspector should look at. Its stake is what the changed
points decide, such as an award. For each award still in force, this compares the verdict (what the
rules say about the unit's eligibility) that the decision relied on with a later one.

A flag is an event that marks the award for review, with the new verdict. The last flag's verdict is
used, or today's if the change has no flag. Verdicts and flags are those by date, so a late entry or
a correction of an earlier day is no change.
"""

from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import takewhile

from ledger.aggregates.award.terms import CAUSES
from ledger.aggregates.award.wording import Wording
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import ScoreChange, UnitRecord
from ledger.inspection.signals.grants import StandingGrant, standing_grants
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.stake import rank_of
from ledger.inspection.signals.view import NO_POINTS, NO_STAKE, SignalKind, SignalView, Stake
from ledger.kernel.events import AnyRecorded
from ledger.projections.award_verdicts import counts_for
from ledger.questions.awarding.award_grounds import AwardGrounds
from ledger.questions.quotations import quote_verdict

AWARD_MOVED = SignalKind(
    "AWARD_MOVED",
    phrase("Căn cứ thay đổi sau khi đã khen thưởng"),
    phrase("Cấp quyết định đã xem lại và giữ nguyên khen thưởng."),
    rests_on="FACT",
)
_AS_THEN = phrase("Nếu điểm không đổi sau khi tặng")


def award_moved_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each such award; strong if the change takes or gives an award.

    A change that was undone is ignored, as is a corrected typo that leaves the verdict's
    conclusion as it was.
    """
    for grant in standing_grants(record):
        if signal := _grant_signal(record, grant):
            yield signal


def _grant_signal(record: ClusterRecord, grant: StandingGrant) -> SignalView | None:
    grounds = AwardGrounds(record.result.units[grant.unit], grant.decision)
    old_verdict = grounds.recorded_verdict
    flags = grounds.flags
    unit = record.units.get(grant.unit)  # None if the unit has no self-score
    all_changes = unit.changes if unit else ()
    changes = [change for change in all_changes if not counts_for(grant.decision, change.event)]
    old_points = old_verdict.points
    gain = unit.total - old_points if unit and old_points is not None else NO_POINTS

    if flags and flags[-1].facts.after.conclusion != old_verdict.conclusion:
        what_changed = _describe_flagged_verdict(flags, unit)
    elif not flags and (better := grounds.improved_verdict):
        what_changed = phrase(
            "nay xét theo quy định: {verdict}",
            verdict=quote_verdict(better, Wording.of(record.rules)),
        )
    elif unit and gain and (changes or flags):  # only the total has changed
        what_changed = phrase("tổng điểm nay là {total}", total=unit.total)
    else:
        return None

    stake = _stake_of_gain(record, unit, changes, gain) if unit and gain else NO_STAKE
    # The award is also at stake if the rules now forbid it, unless it was granted against them.
    is_forbidden = flags and flags[-1].facts.contradicts
    if is_forbidden and not (grant.decision.facts.against_rules or stake.is_award):
        rank = rank_of(record.rules, grant.decision.facts.level)
        says = phrase("Không còn đủ điều kiện: {award}", award=grant.award)
        stake = Stake("AWARD", says, rank=rank)

    total_then = "" if old_points is None else phrase(" khi có {points} điểm", points=old_points)
    return AWARD_MOVED.signal(
        phrase(
            "{unit} được tặng {award} ngày {day}{total}; {since}.",
            unit=grant.name,
            award=grant.award,
            day=grant.decision.on,
            total=total_then,
            since=what_changed,
        ),
        cluster=grant.cluster,
        units=[grant.unit],
        about=[grant.unit, grant.decision.facts.level],
        positions=[
            grant.decision.position,
            *(change.position for change in changes),
            *(position for flag in flags for position in (flag.facts.because_of, flag.position)),
        ],
        strong=stake.is_award,
        points=gain,
        stake=stake,
        figures=[*grant.figures(), *(unit.figures(changes) if unit else ())],
    )


def _describe_flagged_verdict(flags: Sequence[AnyRecorded], unit: UnitRecord | None) -> str:
    """Say what caused the last flag's conclusion, and quote its verdict with today's total."""
    last_flag = flags[-1].facts
    verdict = last_flag.after.model_copy(update={"points": unit.total}) if unit else last_flag.after
    return phrase(
        "sau đó {cause}, nay xét theo quy định: {verdict}",
        cause=phrase(CAUSES[_deciding_flag(flags).facts.cause]),
        verdict=quote_verdict(verdict, last_flag.display_names),
    )


def _stake_of_gain(
    record: ClusterRecord, unit: UnitRecord, changes: Sequence[ScoreChange], gain: Decimal
) -> Stake:
    """Return what would differ if the unit's total had not changed by `gain` since the award."""
    _, changed_points = unit.unreversed(changes)
    if changed_points == gain:
        positions = [change.position for change in changes]
        return record.stakes.what_if(unit, without=positions, lead=_AS_THEN)
    # A correction or a voiding has moved the total.
    return record.stakes.of_points(unit, gain, lead=_AS_THEN)


def _deciding_flag(flags: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return the first of the trailing flags that all have the latest conclusion."""
    conclusion = flags[-1].facts.after.conclusion
    *_, first = takewhile(lambda flag: flag.facts.after.conclusion == conclusion, reversed(flags))
    return first
