"""Facts behind a unit's result that are no obstacle now, but that its reader would ask about."""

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
    reckoning: Reckoning, contender: Contender, award: str | None, wanted: str | None
) -> Iterator[Background]:
    """Yield the facts for a unit that has or stands to get an `award`, and misses `wanted`."""
    yield from _unsent(contender)
    yield from _lifted_deferrals(contender)
    if contender.rules.awards:
        yield from _deferring_decisions(contender)
        yield from _broken_ties(contender, wanted)
        yield from _raised_rating(reckoning, contender, award) if award else ()


def _unsent(contender: Contender) -> Iterator[Background]:
    """Yield that the unit sent no self-score, if that is recorded and none has come since."""
    missing = None
    for r in standing(contender.result.units[contender.unit].card_events):
        if type(r.facts) is SelfScoreMissing:
            missing = r
        elif type(r.facts) is SelfScoreSubmitted and not r.facts.unsent:
            missing = None
    if missing:
        yield Background("Đơn vị không gửi điểm tự chấm", (missing.position,))


def _lifted_deferrals(contender: Contender) -> Iterator[Background]:
    """Yield the grounds for a deferral that have ended, or have an exception."""
    rules, facts = contender.rules, contender.placing.grounds[contender.unit].facts
    ended = "Có thời gian đơn vị {}; nay việc đó không còn là lý do chưa xét"
    for signs, status, exception, positions in facts.inspections:
        passed = status, *(["REMEDIATION_PENDING"] if status == "REMEDIATED" else []), "OPEN"
        grounds = (rules.deferral.get(one) for one in passed)
        rule = next((one for one in grounds if one and (signs or not one.with_signs_only)), None)
        if rule and rule.status != status:
            yield Background(ended.format(rule.name), positions)
        elif rule and exception:
            says = f"Đơn vị {rule.name}, nhưng {exception.authority} chấp thuận ngoại lệ"
            yield Background(f"{says} ({exception.document})", (*positions, *exception.positions))
    for kind, violation, positions in facts.matters:
        if violation is not None and (matter := rules.matter.get(kind)):
            yield Background(ended.format(matter.name), positions)


def _deferring_decisions(contender: Contender) -> Iterator[Background]:
    """Yield the decisions to defer an award that a later decision has replaced."""
    award = contender.result.units[contender.unit].award
    for r in award.past:
        is_deferral = type(e := r.facts) is AwardDecided and e.outcome == "DEFERRED"
        if is_deferral and award.status(e.level) != "DEFERRED":
            says = f"Trước đó đã có quyết định chưa xét tặng {contender.rules.award_label(e.level)}"
            yield Background(f"{says} ({e.document.printed})", (r.position,))


def _broken_ties(contender: Contender, wanted: str | None) -> Iterator[Background]:
    """Yield what won the unit a tie, and the paper by which it lost one."""
    unit, result = contender.unit, contender.result
    for code, places in contender.placing.awards.items():
        if unit not in places.tied or places.state == "OPEN":
            continue
        orders = [
            r
            for r in (result.guidance.past if places.order else ())
            if type(r.facts) is QuotaTieDecided
            and (r.facts.cluster, r.facts.level) == (result.cluster, code)
        ][-1:]
        how = f"quy tắc: {places.source}"
        if orders:
            how = f"thứ tự do Hội đồng quyết định ({orders[0].facts.document.printed})"
        where = f"ở suất cuối {contender.rules.award_label(code)}"
        has_won, at = unit in places.inside, tuple(r.position for r in orders)
        others = ", ".join(u for u in places.tied if (u in places.inside) != has_won)
        if has_won or (orders and code == wanted):
            order = "trước" if has_won else "sau"
            yield Background(f"Ngang điểm với {others} {where}, xếp {order} theo {how}", at)


def _raised_rating(reckoning: Reckoning, contender: Contender, award: str) -> Iterator[Background]:
    """Yield the last change of the party rating without which an award would be closed."""
    unit, rules, result = contender.unit, contender.rules, contender.result
    grounds = contender.placing.grounds[unit]
    if not (result.cluster and grounds.facts.party_positions and grounds.admits(award)):
        return
    prefix = PartyRating.stream_prefix(result.units[unit].season)
    rating_positions = {*grounds.facts.party_positions}
    for history in reckoning.histories(bearing_on(reckoning, result.cluster, prefix)).values():
        if rating_positions.isdisjoint(map(attrgetter("position"), history)):
            continue
        for r in reversed(standing(history)):
            e = r.facts
            changes = isinstance(e, PartyRatingRecorded | PartyRatingRevised | PartyRatingCancelled)
            if not (changes and e.before and unit in e.covers):
                continue
            if not UnitGrounds(grounds.facts._replace(party_rating=e.before), rules).admits(award):
                level = rules.party_names.get(e.before, PARTY_LEVELS[e.before])
                says = (
                    f"Xếp loại «{level}» trước đó của tổ chức đảng đã được thay đổi "
                    f"({e.document.printed}); với xếp loại đó, đơn vị không đủ điều kiện xét "
                    f"{rules.award_label(award)}"
                )
                yield Background(says, tuple({r.position, grounds.facts.party_positions[-1]}))
                return
