"""Remarks on a unit's result: facts that block no award now, but that a reader would ask about.

Examples are an inspection that once deferred the unit's award, or the rule that won it a tie.
A contender is the unit, seen as competing in its cluster. Its `placing` has each unit's eligibility
facts (`grounds`) and, for each award, the units that are `inside` its quota or `tied` for its last
slot. A reckoning is a view of the journal at one point in time; `standing` drops voided events.
"""

from collections.abc import Iterator
from operator import attrgetter
from typing import NamedTuple

from ledger.aggregates.award import AwardDecided
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.party_rating import (
    PartyRating,
    PartyRatingCancelled,
    PartyRatingRecorded,
    PartyRatingRevised,
)
from ledger.aggregates.scorecard import SelfScoreMissing, SelfScoreSubmitted
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, standing
from ledger.projections.cluster_result import ClusterResult
from ledger.projections.rosters import streams_relevant_to
from ledger.questions.awarding.obstacles import Contender
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.regulation import PARTY_LEVELS


class ResultRemark(NamedTuple):
    """A fact in Vietnamese, and the positions of its events."""

    says: str
    positions: tuple[int, ...]


def result_remarks(
    reckoning: Reckoning, contender: Contender, award: str | None, next_level: str | None
) -> Iterator[ResultRemark]:
    """Yield the remarks for a unit that has or expects `award`, and misses `next_level`."""
    yield from _missing_self_score(contender)
    yield from _lifted_deferrals(contender)
    if contender.rules.awards:
        yield from _deferring_decisions(contender)
        yield from _broken_ties(contender, next_level)
        if award:
            yield from _raised_rating(reckoning, contender, award)


def _missing_self_score(contender: Contender) -> Iterator[ResultRemark]:
    """Yield that the unit sent no self-score, if that is recorded and none has come since."""
    missing = None
    for event in standing(contender.result.units[contender.unit].card_events):
        if type(event.facts) is SelfScoreMissing:
            missing = event
        elif type(event.facts) is SelfScoreSubmitted and not event.facts.unsent:
            missing = None
    if missing:
        yield ResultRemark("Đơn vị không gửi điểm tự chấm", (missing.position,))


def _lifted_deferrals(contender: Contender) -> Iterator[ResultRemark]:
    """Yield the inquiries that no longer defer the award: they ended, or have an exception."""
    rules, facts = contender.rules, contender.placing.grounds[contender.unit].facts
    ended_text = "Có thời gian đơn vị {}; nay việc đó không còn là lý do chưa xét"
    for signs, status, exception, positions in facts.inspections:
        # Find the rule that defers awards at this status, or else at one that came before it.
        earlier_statuses = ["REMEDIATION_PENDING", "OPEN"] if status == "REMEDIATED" else ["OPEN"]
        grounds = filter(None, map(rules.deferral.get, (status, *earlier_statuses)))
        rule = next((ground for ground in grounds if signs or not ground.with_signs_only), None)
        if rule and rule.status != status:
            yield ResultRemark(ended_text.format(rule.name), positions)
        elif rule and exception:
            says = f"Đơn vị {rule.name}, nhưng {exception.authority} chấp thuận ngoại lệ"
            yield ResultRemark(f"{says} ({exception.document})", (*positions, *exception.positions))
    for kind, violation, positions in facts.matters:
        # `violation` is None while the inquiry is open.
        if violation is not None and (matter := rules.matter.get(kind)):
            yield ResultRemark(ended_text.format(matter.name), positions)


def _deferring_decisions(contender: Contender) -> Iterator[ResultRemark]:
    """Yield the decisions to defer an award that a later decision has replaced."""
    award = contender.result.units[contender.unit].award
    for event in award.past:
        facts = event.facts
        is_deferral = type(facts) is AwardDecided and facts.outcome == "DEFERRED"
        if is_deferral and award.status(facts.level) != "DEFERRED":
            says = (
                "Trước đó đã có quyết định chưa xét tặng "
                f"{contender.rules.award_label(facts.level)}"
            )
            yield ResultRemark(f"{says} ({facts.document.printed})", (event.position,))


def _broken_ties(contender: Contender, next_level: str | None) -> Iterator[ResultRemark]:
    """Yield how the unit won a tie, or the council decision by which it lost one."""
    unit, result = contender.unit, contender.result
    for code, places in contender.placing.awards.items():
        if unit not in places.tied or places.state == "OPEN":
            continue
        decision = _tie_decision(result, code) if places.order else None
        tie_breaker = f"quy tắc: {places.source}"  # "the rule"
        positions: tuple[int, ...] = ()
        if decision:
            tie_breaker = f"thứ tự do Hội đồng quyết định ({decision.facts.document.printed})"
            positions = (decision.position,)
        slot_text = f"ở suất cuối {contender.rules.award_label(code)}"
        has_won = unit in places.inside
        opponents = ", ".join(other for other in places.tied if (other in places.inside) != has_won)
        if has_won or (decision and code == next_level):
            order = "trước" if has_won else "sau"  # placed "before" or "after" them
            yield ResultRemark(
                f"Ngang điểm với {opponents} {slot_text}, xếp {order} theo {tie_breaker}", positions
            )


def _tie_decision(result: ClusterResult, level: str) -> AnyRecorded | None:
    """Return the council's latest decision on the cluster's tie for the award `level`."""
    for event in reversed(result.guidance.past):
        is_tie_decision = type(event.facts) is QuotaTieDecided
        if is_tie_decision and (event.facts.cluster, event.facts.level) == (result.cluster, level):
            return event
    return None


def _raised_rating(
    reckoning: Reckoning, contender: Contender, award: str
) -> Iterator[ResultRemark]:
    """Yield the last change of party rating without which the unit would be ineligible."""
    unit, rules, result = contender.unit, contender.rules, contender.result
    grounds = contender.placing.grounds[unit]
    if not (result.cluster and grounds.facts.party_positions and grounds.qualifies_for(award)):
        return
    prefix = PartyRating.stream_prefix(result.units[unit].season)
    rating_positions = {*grounds.facts.party_positions}
    rating_streams = streams_relevant_to(reckoning, result.cluster, prefix)
    for history in reckoning.histories(rating_streams).values():
        if rating_positions.isdisjoint(map(attrgetter("position"), history)):
            continue
        for event in reversed(standing(history)):
            facts = event.facts
            changes = isinstance(
                facts, PartyRatingRecorded | PartyRatingRevised | PartyRatingCancelled
            )
            if not (changes and facts.before and unit in facts.covers):
                continue
            former_grounds = UnitGrounds(grounds.facts._replace(party_rating=facts.before), rules)
            if not former_grounds.qualifies_for(award):
                level = rules.party_names.get(facts.before, PARTY_LEVELS[facts.before])
                says = (
                    f"Xếp loại «{level}» trước đó của tổ chức đảng đã được thay đổi "
                    f"({facts.document.printed}); với xếp loại đó, đơn vị không đủ điều kiện xét "
                    f"{rules.award_label(award)}"
                )
                yield ResultRemark(says, tuple({event.position, grounds.facts.party_positions[-1]}))
                return
