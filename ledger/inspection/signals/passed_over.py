"""The signal PASSED_OVER: a unit is nominated, and eligible units with more points are not.

A signal is a hint for inspectors, computed from events. A cluster of competing units nominates some
of them for an award (`level` is its code). Units are compared by their `_share`: points in per cent
of their own scale.

A unit that got fewer votes in the cluster's ballot does not count as passed over. A nomination has
no field for a reason; what the author wrote on the preview (check) page counts as one.
"""

from collections import defaultdict
from collections.abc import Iterator
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.award import Award, AwardNominated
from ledger.aggregates.dispute import CouncilDecisionIssued
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.grants import (
    nomination_stake,
    nominations,
)
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import SignalFigure, SignalKind, SignalView
from ledger.kernel.events import AnyRecorded, Recorded
from ledger.projections.day_order import is_before
from ledger.questions.disagreements.moved_places import carries_out
from ledger.questions.inspecting.corrections import has_given_reason
from ledger.questions.quotations import award_name
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.regulation import Regulation

PASSED_OVER = SignalKind(
    "PASSED_OVER",
    phrase("Suy tôn bỏ qua đơn vị xếp trên"),
    phrase("Hội nghị có lý do ghi trong biên bản, hoặc chưa ghi hết các đơn vị được suy tôn."),
    rests_on="FACT",
)


class _SkippingNomination(NamedTuple):
    """A nomination, with the units that it passed over, the best first."""

    nomination: Recorded[AwardNominated]
    unit: UnitRecord
    passed_over: list[UnitRecord]


def passed_over_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each award; weak if each such nomination has a reason.

    `units` are the nominated ones, the lowest first, then those passed over.
    """
    by_level: dict[str, list[_SkippingNomination]] = defaultdict(list)
    for passing in _skipping_nominations(record):
        by_level[passing.nomination.facts.level].append(passing)
    for level, passings in by_level.items():
        without_reason = [
            passing
            for passing in passings
            if not has_given_reason(passing.nomination, record.reasoned_commands)
        ]
        nomination, unit, passed_units = min(
            without_reason or passings, key=lambda passing: _share(passing.unit)
        )
        totals = {member.code: _total_at(member, nomination) for member in (unit, *passed_units)}
        award, best = award_name(record.rules, level), passed_units[0]
        yield PASSED_OVER.signal(
            phrase(
                "{unit} ({total} điểm) được suy tôn {award}, bỏ qua {count} đơn vị đủ điều "
                "kiện, cao nhất là {best} ({best_total} điểm); {reason}."
                if len(passed_units) > 1
                else "{unit} ({total} điểm) được suy tôn {award}, bỏ qua {best} ({best_total} "
                "điểm) cũng đủ điều kiện; {reason}.",
                unit=unit.name,
                total=totals[unit.code],
                award=award,
                count=len(passed_units),
                best=best.name,
                best_total=totals[best.code],
                reason=phrase("sổ không ghi lý do" if without_reason else "sổ có ghi lý do"),
            ),
            cluster=record.code,
            units=[*dict.fromkeys((unit.code, *(p.unit.code for p in passings), *totals))],
            about=[record.code, level],
            positions=(passing.nomination.position for passing in passings),
            strong=bool(without_reason),
            stake=nomination_stake(record.rules, level, award),
            figures=[
                SignalFigure(
                    name=f"Điểm của {member.name}", value=totals[member.code], unit=member.code
                )
                for member in (unit, *passed_units)
            ],
        )


def _skipping_nominations(record: ClusterRecord) -> Iterator[_SkippingNomination]:
    """Yield the nominations that passed over a unit which stood higher then, and still does."""
    rules, members, votes = record.rules, record.result.units, record.result.votes
    units = sorted((u for u in record.units.values() if not u.has_left), key=_share, reverse=True)
    rulings = defaultdict(list)
    for decision in record.dossier.events_of(CouncilDecisionIssued, "dispute"):
        rulings[decision.facts.matter.level].append(decision)
    for event, unit in nominations(record):
        level = event.facts.level
        # A nomination that implements the council's ruling on a dispute is not suspect.
        if any(
            is_before(ruling, event) and carries_out(ruling.facts, ruling.stream, event)
            for ruling in rulings[level]
        ):
            continue
        own_votes = votes.get(unit.code, {}).get(level)
        passed_units = []
        for other in _ranked_above(unit, units, event):
            if level in rules.rank and _is_left_out(other, members[other.code].award, level, rules):
                is_outvoted = (
                    own_votes is not None
                    and votes.get(other.code, {}).get(level, own_votes) < own_votes
                )
                if not is_outvoted:
                    passed_units.append(other)
        if passed_units:
            yield _SkippingNomination(event, unit, passed_units)


def _ranked_above(
    unit: UnitRecord, units: list[UnitRecord], nomination: AnyRecorded
) -> Iterator[UnitRecord]:
    """Yield those of the `units` that are above `unit` now, and were at its nomination."""
    share_then = unit.per_cent(_total_at(unit, nomination))
    for other in units:
        is_above_now = _share(other) > _share(unit)
        was_above = other.per_cent(_total_at(other, nomination)) > share_then
        if is_above_now and was_above and is_before(other.self_score, nomination):
            yield other


def _total_at(unit: UnitRecord, nomination: AnyRecorded) -> Decimal:
    """Return a unit's total on the day of a nomination; at the earliest, its first total."""
    earlier = (row for row in reversed(unit.postings) if is_before(row.event, nomination))
    return next(earlier, unit.postings[0]).total


def _share(unit: UnitRecord) -> Decimal:
    return unit.per_cent(unit.total)


def _is_left_out(unit: UnitRecord, award: Award, level: str, rules: Regulation) -> bool:
    """Return whether a unit is eligible, but not put forward for this award or a higher one."""
    # Awards form a ladder, the highest first. Titles (`beside`) are held outside that ladder.
    higher = [rule.code for rule in rules.awards[: rules.rank[level] + 1] if not rule.beside]
    proposals = {code for _, code in award.proposals}
    for code in [level] if level in rules.titles else higher:
        if award.is_nominated(code) or code in proposals | award.ended or award.is_granted(code):
            return False
    facts = unit.facts._replace(points=unit.total, scale=unit.card.scale.total)
    grounds = UnitGrounds(facts, rules)
    if not grounds.qualifies_for(level):
        return False
    _, award_after_downgrade = grounds.at_best(level)  # if all unknown facts turn out well
    return award_after_downgrade == level
