"""Remarks on a unit's result: facts that block no award now, but that a reader would ask about.

Examples are an inspection that once deferred the unit's award, or the rule that won it a tie.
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
from ledger.kernel.events import standing
from ledger.projections.rosters import bearing_on
from ledger.questions.awarding.obstacles import Contender
from ledger.rulebook.eligibility import UnitGrounds
from ledger.rulebook.regulation import PARTY_LEVELS


class Background(NamedTuple):
    """A fact in Vietnamese, and the positions of its events."""

    says: str
    positions: tuple[int, ...]


def background(
    reckoning: Reckoning, contender: Contender, award: str | None, next_level: str | None
) -> Iterator[Background]:
    """Yield the remarks for a unit that has or expects `award`, and misses `next_level`."""
    yield from _missing_self_score(contender)
    yield from _lifted_deferrals(contender)
    if contender.rules.awards:
        yield from _deferring_decisions(contender)
        yield from _broken_ties(contender, next_level)
        yield from _raised_rating(reckoning, contender, award) if award else ()


def _missing_self_score(contender: Contender) -> Iterator[Background]:
    """Yield that the unit sent no self-score, if that is recorded and none has come since."""
    missing = None
    for event in standing(contender.result.units[contender.unit].card_events):
        if type(event.facts) is SelfScoreMissing:
            missing = event
        elif type(event.facts) is SelfScoreSubmitted and not event.facts.unsent:
            missing = None
    if missing:
        yield Background("Đơn vị không gửi điểm tự chấm", (missing.position,))


def _lifted_deferrals(contender: Contender) -> Iterator[Background]:
    """Yield the grounds for a deferral that have ended, or have an exception."""
    rules, facts = contender.rules, contender.placing.grounds[contender.unit].facts
    ended_text = "Có thời gian đơn vị {}; nay việc đó không còn là lý do chưa xét"
    for signs, status, exception, positions in facts.inspections:
        statuses = status, *(["REMEDIATION_PENDING"] if status == "REMEDIATED" else []), "OPEN"
        grounds = (rules.deferral.get(stage) for stage in statuses)
        rule = next(
            (ground for ground in grounds if ground and (signs or not ground.with_signs_only)), None
        )
        if rule and rule.status != status:
            yield Background(ended_text.format(rule.name), positions)
        elif rule and exception:
            says = f"Đơn vị {rule.name}, nhưng {exception.authority} chấp thuận ngoại lệ"
            yield Background(f"{says} ({exception.document})", (*positions, *exception.positions))
    for kind, violation, positions in facts.matters:
        if violation is not None and (matter := rules.matter.get(kind)):
            yield Background(ended_text.format(matter.name), positions)


def _deferring_decisions(contender: Contender) -> Iterator[Background]:
    """Yield the decisions to defer an award that a later decision has replaced."""
    award = contender.result.units[contender.unit].award
    for event in award.past:
        is_deferral = type(facts := event.facts) is AwardDecided and facts.outcome == "DEFERRED"
        if is_deferral and award.status(facts.level) != "DEFERRED":
            says = (
                "Trước đó đã có quyết định chưa xét tặng "
                f"{contender.rules.award_label(facts.level)}"
            )
            yield Background(f"{says} ({facts.document.printed})", (event.position,))


def _broken_ties(contender: Contender, next_level: str | None) -> Iterator[Background]:
    """Yield how the unit won a tie, or the council decision by which it lost one."""
    unit, result = contender.unit, contender.result
    for code, places in contender.placing.awards.items():
        if unit not in places.tied or places.state == "OPEN":
            continue
        orders = [
            event
            for event in (result.guidance.past if places.order else ())
            if type(event.facts) is QuotaTieDecided
            and (event.facts.cluster, event.facts.level) == (result.cluster, code)
        ][-1:]
        tie_breaker = f"quy tắc: {places.source}"
        if orders:
            tie_breaker = f"thứ tự do Hội đồng quyết định ({orders[0].facts.document.printed})"
        slot_text = f"ở suất cuối {contender.rules.award_label(code)}"
        has_won, positions = unit in places.inside, tuple(event.position for event in orders)
        others = ", ".join(u for u in places.tied if (u in places.inside) != has_won)
        if has_won or (orders and code == next_level):
            order = "trước" if has_won else "sau"
            yield Background(
                f"Ngang điểm với {others} {slot_text}, xếp {order} theo {tie_breaker}", positions
            )


def _raised_rating(reckoning: Reckoning, contender: Contender, award: str) -> Iterator[Background]:
    """Yield the last change of party rating without which the unit would be ineligible."""
    unit, rules, result = contender.unit, contender.rules, contender.result
    grounds = contender.placing.grounds[unit]
    if not (result.cluster and grounds.facts.party_positions and grounds.admits(award)):
        return
    prefix = PartyRating.stream_prefix(result.units[unit].season)
    rating_positions = {*grounds.facts.party_positions}
    for history in reckoning.histories(bearing_on(reckoning, result.cluster, prefix)).values():
        if rating_positions.isdisjoint(map(attrgetter("position"), history)):
            continue
        for event in reversed(standing(history)):
            facts = event.facts
            changes = isinstance(
                facts, PartyRatingRecorded | PartyRatingRevised | PartyRatingCancelled
            )
            if not (changes and facts.before and unit in facts.covers):
                continue
            if not UnitGrounds(grounds.facts._replace(party_rating=facts.before), rules).admits(
                award
            ):
                level = rules.party_names.get(facts.before, PARTY_LEVELS[facts.before])
                says = (
                    f"Xếp loại «{level}» trước đó của tổ chức đảng đã được thay đổi "
                    f"({facts.document.printed}); với xếp loại đó, đơn vị không đủ điều kiện xét "
                    f"{rules.award_label(award)}"
                )
                yield Background(says, tuple({event.position, grounds.facts.party_positions[-1]}))
                return
