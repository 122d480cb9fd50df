"""Views of a cluster's placing: who gets each award's slots, and what each unit's rank earns.

A "placing" is the allocation of awards and grades by rank. An award's "places" are its slots,
its `number` is its quota, `inside` are the units within it, and `contending` those in an open
tie for it. `unasked` slots stay unused because no unit was put forward. Most functions build
Vietnamese sentences, such as «Đứng thứ 2, được xét Cờ» (ranks second, considered for the flag).

Awards form a ladder, highest first. A `beside` award is a title held in addition, and a
`lowered_only` one cannot be requested. An `unnumbered` award goes by rank but has no quota yet; an
`on_request` one has no quota and takes only units put forward. A quota is `rounded_away` if the
cluster's share is under one unit. `placing.grounds[unit]` holds what counts against a unit.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from operator import not_
from typing import Annotated

from pydantic import Field

from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, english_of
from ledger.kernel.topics import clause_about
from ledger.rulebook.case import Facts
from ledger.rulebook.eligibility import GradeVerdict, UnitGrounds
from ledger.rulebook.placing import AwardPlaces, Placing, points_may_change
from ledger.rulebook.quota import TIES
from ledger.rulebook.regulation import AwardRule, Regulation

IN_PER_CENT = "Các phiếu có thang điểm khác nhau nên so theo phần trăm thang điểm của từng phiếu"
ROUNDED_AWAY = phrase(
    "tỷ lệ tính riêng trong cụm, khối chưa đủ một suất; sổ không xác nhận được suất này"
)
UNVERIFIED = "chưa ghi nhận thẩm định"
"""«No verification recorded»: the only note on such points once awards were granted on them."""


@dataclass(frozen=True, kw_only=True)
class PlacesOfAward:
    """The units that the rules give one award; `number` is None without a limit, or while unset."""

    level: str
    name: str
    clause: str
    number: int | None = None
    unasked: int = 0
    """So many of them count for nobody, because no unit is up for the award."""
    inside: tuple[str, ...] = ()
    tie: str = "NONE"
    tied: tuple[str, ...] = ()
    order: Annotated[tuple[str, ...], Field(exclude_if=not_)] = ()
    """The tied units in the order that the council decided; empty if it decided none."""
    says: str


@dataclass(frozen=True, kw_only=True)
class PlaceOfUnit:
    """What a unit's place in its cluster gives it: an award, and any titles beside it.

    `provisional`: points, facts or a tie in the cluster can still change it. `tied`: its own
    award waits for a tie. `gist` is `says` without the rank, the rivals and the awards missed.
    """

    rank: int | None = None
    awards: tuple[str, ...] = ()
    provisional: bool
    says: str
    tied: bool = False
    gist: str = ""


@dataclass(frozen=True, kw_only=True)
class GradeOfUnit:
    """A unit's grade: the decided one once there is one, else `by_rules`, which the rules give.

    `decided` is the position of the decision. `pending`: the rules wait for a fact.
    """

    grade: str | None = None
    by_rules: str | None = None
    decided: int | None = None
    pending: bool
    says: str


def grades_of_units(placing: Placing, rules: Regulation) -> dict[str, GradeOfUnit]:
    """Return each unit's grade; nothing under a regulation without grades."""
    return {
        unit: grade_of_unit(verdict, placing.grounds[unit].facts, rules, placing)
        for unit, verdict in placing.grades.items()
    }


def grade_of_unit(
    verdict: GradeVerdict, facts: Facts, rules: Regulation, placing: Placing | None = None
) -> GradeOfUnit:
    """Return a unit's grade, from what the rules give and what was decided in its cluster."""
    names: dict[str | None, str] = {grade.code: grade.name for grade in rules.grades}
    decided_grade = facts.grade if facts.grade in names else None
    if decided_grade:
        differs = verdict.grade not in {None, decided_grade}
        by_rules = f"; theo quy định là {names[verdict.grade]}" if differs else ""
        says = f"{names[decided_grade]} (đã quyết định{by_rules})"
    elif verdict.grade:
        early = points_may_change(facts) and not (placing and placing.holders)
        says = f"{names[verdict.grade]} ({'tạm tính' if early else 'chưa quyết định'})"
    elif verdict.pending and verdict.by_points and verdict.highest:
        says = f"Chưa đủ thông tin; cao nhất là {names[verdict.highest]}"
    else:
        says = "Chưa đủ thông tin" if verdict.pending else "Không xếp loại"
    return GradeOfUnit(
        grade=decided_grade or verdict.grade,
        by_rules=verdict.grade,
        decided=facts.grade_positions[0] if decided_grade and facts.grade_positions else None,
        pending=verdict.pending,
        says=says,
    )


def places_of_awards(placing: Placing, rules: Regulation) -> tuple[PlacesOfAward, ...]:
    """Return who gets each award, highest first, omitting those neither offered nor given."""
    if not placing.has_places:
        return ()
    return tuple(
        PlacesOfAward(
            level=award.code,
            name=award.name,
            clause=_clause(award, places, rules),
            number=None if places.number is None else places.number + places.unasked,
            unasked=places.unasked,
            inside=places.inside,
            tie=places.state,
            tied=places.tied,
            order=places.order,
            says="; ".join(_describe_award(placing, award)),
        )
        for award in rules.awards
        if (places := placing.awards[award.code]).inside or _is_offered(award, places)
    )


def _clause(award: AwardRule, places: AwardPlaces, rules: Regulation) -> str:
    """Return the clause to cite for an award's slots.

    The certificate of merit (Giấy khen) cites the quota clause, as its own is only about
    downgrades.
    """
    # "Guided": only the annual guidance, not the regulation, gives this award a quota.
    is_guided = award.lowered_only and places.number is not None and not award.is_limited
    return (is_guided and rules.cite(clause_about("award.quota"))) or award.clause


def _is_offered(award: AwardRule, places: AwardPlaces) -> bool:
    return not award.lowered_only or (award.at_discretion and places.number is not None)


def places_of_units(
    placing: Placing, rules: Regulation, units: Sequence[str] | None = None
) -> dict[str, PlaceOfUnit]:
    """Return what each unit's rank earns; empty if no award depends on rank or a quota."""
    if not placing.has_places:
        return {}
    provisional = placing.is_provisional
    return {
        unit: PlaceOfUnit(
            rank=placing.ranks.get(unit),
            awards=placing.awards_of(unit),
            provisional=provisional,
            says=_describe_unit(placing, rules, unit),
            tied=bool(placing.tied_awards_of(unit)),
            gist=_describe_unit(placing, rules, unit, brief=True),
        )
        for unit in units or placing.grounds
    }


def why_ranked_too_low(placing: Placing, rules: Regulation, unit: str, code: str) -> str | None:
    """Return why a unit ranks too low for an award; None if it does not, or that is unknown.

    A unit with a slot or an open tie for a higher award does not rank too low, except for a title.
    The unit's own unmet conditions are not reported here.
    """
    award = rules.award(code)
    if award is None or unit not in placing.ranks:
        return None
    grounds = placing.grounds[unit]
    if not grounds.qualifies_for(code):
        # Rank is still the reason if the unit fails only by being `beyond` a needed grade's quota.
        would_qualify = UnitGrounds(grounds.facts._replace(beyond=()), rules).qualifies_for(code)
        beyond = [f.says for f in grounds.verdict(code).findings if f.fact == "beyond"]
        english = "The unit is outside the quota for the grade that this award needs"
        return (
            both(beyond[0], english_of(beyond[0]) or english) if would_qualify and beyond else None
        )
    as_high = [rung for rung in rules.awards[: rules.rank[code] + 1] if not rung.beside]
    for higher in [award] if award.beside else as_high:  # No higher award replaces a title.
        places = placing.awards[higher.code]
        has_slot = unit in (*places.inside, *places.contending)
        if has_slot or places.unnumbered or placing.lowered_from.get(unit) == higher.code:
            return None
    places = placing.awards[code]
    if not award.by_place or places.on_request or places.rounded_away:
        return None
    holders_text = "; ".join(_describe_award(placing, award))
    return both(
        f"Đơn vị đứng thứ {placing.ranks[unit]}, ngoài số được xét theo thứ hạng: {holders_text}",
        f"The unit ranks {placing.ranks[unit]}, outside the slots that go by rank; "
        f"in them: {', '.join(places.inside) or 'no unit'}",
    )


def why_outside(placing: Placing, unit: str, code: str) -> str:
    """Explain why a unit is outside an award's quota: its rank, or a tie that it lost."""
    places = placing.awards[code]
    number = f"Có {places.number} suất, xét theo thứ hạng"
    number += f", {describe_used_places(places)}" if places.used_by else ""
    if unit not in places.tied:
        return f"{number}; đơn vị đứng thứ {placing.ranks[unit]} nên ở ngoài số này"
    tie_breaker = f"theo quy tắc: {places.source}" if places.state == "BY_RULE" else "theo quy tắc"
    if unit in places.order:
        tie_breaker = f"theo thứ tự do Hội đồng quyết định: {', '.join(places.order)}"
    return f"{number}; đơn vị ngang điểm với đơn vị khác ở suất cuối và xếp sau {tie_breaker}"


def describe_unasked_places(placing: Placing, code: str) -> str:
    """Return in words how many slots of an award stay unused because no unit was put forward."""
    never = "chưa" if placing.may_grow else "không"
    return f"{placing.awards[code].unasked} suất {never} có đơn vị được xét"


def describe_used_places(places: AwardPlaces) -> str:
    """Return in words how many slots of an award went to units that also have a higher slot."""
    return f"{len(places.used_by)} suất đã tặng cho {', '.join(places.used_by)}"


def quota_excess_message(placing: Placing, code: str) -> str:
    """Return a message if an award was granted more often than its quota allows; otherwise ""."""
    places, grant_count = placing.awards[code], len(placing.units_granted(code))
    if places.limit is None or grant_count <= (quota := places.limit + places.unasked):
        return ""
    return f"có {quota} suất, đã tặng {grant_count}"


def _describe_award(placing: Placing, award: AwardRule) -> Iterator[str]:
    """Yield the phrases that describe an award's quota and who fills it."""
    places = placing.awards[award.code]
    if places.unnumbered:
        yield "xét theo thứ hạng, nhưng hướng dẫn hằng năm chưa giao số lượng"
        return
    if places.rounded_away:
        yield ROUNDED_AWAY
        return
    if places.on_request:
        yield "không có số lượng được giao, chỉ xét đơn vị được suy tôn"
        if places.inside:
            yield f"xét {', '.join(places.inside)}"
        return
    quota = (places.number or 0) + places.unasked
    number = "không giới hạn số lượng" if places.number is None else f"có {quota} suất"
    yield quota_excess_message(placing, award.code) or number
    if places.unasked:
        yield describe_unasked_places(placing, award.code)
    if places.used_by:
        yield describe_used_places(places)
    if places.inside:
        yield f"xét {', '.join(places.inside)}"
    elif not (places.contending or places.used_by) and (places.number or not places.unasked):
        yield "không có đơn vị nào" if places.settled else "chưa xác định được đơn vị"
    yield from _describe_moved_up(placing, award.code, list(places.moved_up))
    yield from _describe_tie(places)


def _describe_tie(places: AwardPlaces) -> Iterator[str]:
    if places.tied:
        tie_breaker = f": {places.source}" if places.state == "BY_RULE" else ""
        tie_breaker = f": {', '.join(places.order)}" if places.order else tie_breaker
        yield f"{', '.join(places.contending or places.tied)} {TIES[places.state]}{tie_breaker}"
    elif places.contending:
        yield f"{', '.join(places.contending)} còn chờ phân định ở mức trên"


def _describe_moved_up(placing: Placing, code: str, units: Sequence[str]) -> Iterator[str]:
    """Yield a phrase naming the better-ranked units whose slots passed to `units`, if any."""
    moved_up = placing.awards[code].moved_up
    if out := dict.fromkeys(other for unit in units for other in moved_up.get(unit, ())):
        reasons = ", ".join(f"{other} {_why_out(placing, other, code)}" for other in out)
        yield f"{reasons} nên {', '.join(units)} được xét thay"


def _why_out(placing: Placing, unit: str, code: str) -> str:
    headline = placing.grounds[unit].verdict(code).headline
    if headline == "EXCLUDED":
        return "bị loại"
    if headline == "DEFERRED":
        return "chưa được xét"
    return "bị hạ mức" if unit in placing.lowered_from else "không đủ điều kiện"


def _describe_unit(placing: Placing, rules: Regulation, unit: str, *, brief: bool = False) -> str:
    """Return a unit's place and what follows from it, such as «Đứng thứ 2, được xét Cờ»."""
    if unit not in placing.ranks:
        return "Chưa có điểm nên chưa xếp hạng"
    parts = list(_describe_chances(placing, rules, unit, brief=brief)) or [
        _why_out(placing, unit, rules.awards[0].code)
    ]
    for code, places in placing.awards.items():
        if instead := [other for other, out in places.moved_up.items() if unit in out]:
            parts.append(f"{', '.join(instead)} được xét thay ở mức {rules.award_label(code)}")
    if brief:
        return "; ".join(parts)
    scale_note = " theo phần trăm thang điểm" if placing.in_per_cent else ""
    return f"Đứng thứ {placing.ranks[unit]}{scale_note}, {'; '.join(parts)}"


def _describe_chances(  # noqa: C901, PLR0912 — one branch for each wording
    placing: Placing, rules: Regulation, unit: str, *, brief: bool
) -> Iterator[str]:
    """Yield phrases on what a unit gets or may get, or else on the quotas that it misses."""
    tied_names = [a.name for a in rules.awards if unit in placing.awards[a.code].contending]
    is_tie_moot = tied_names and placing.ties_are_overtaken  # still open, but all slots are granted
    if is_tie_moot:
        yield "ngang nhau ở suất cuối; đã tặng hết suất mà sổ chưa ghi thứ tự phân định"
    elif brief and tied_names:  # One phrase for all open ties; the full form has one for each.
        yield f"có thể được xét {', '.join(tied_names)}; ngang nhau, chờ phân định"
    if downgraded_from := placing.lowered_from.get(unit):
        yield f"bị hạ mức từ {rules.award_name(downgraded_from)}"
    # Once the unit has an award of the ladder, only a title beside it can still count as missed.
    has_award = bool(downgraded_from)
    missed_awards: list[AwardRule] = []
    unasked_names: list[str] = []
    for award in rules.awards:
        code, places = award.code, placing.awards[award.code]
        if unit in places.inside:
            is_pending = placing.grounds[unit].verdict(code).headline == "PENDING"
            pending_note = ", còn thiếu thông tin" if is_pending else ""  # "facts are missing"
            yield f"được xét {_name_with_quota(placing, award)}{pending_note}"
            yield from _describe_moved_up(placing, code, [unit])
            has_award |= not award.beside
        elif unit in places.contending:
            if not (is_tie_moot or brief):
                yield f"có thể được xét {_name_with_quota(placing, award)}"  # "may be considered"
                yield from _describe_tie(places)
        elif placing.grounds[unit].qualifies_for(code) and _is_offered(award, places):
            is_outranked = places.settled or places.inside or places.contending
            if places.unnumbered and (award.beside or not has_award):
                yield f"{award.name} chưa được giao số lượng"  # "has no quota yet"
            elif places.unasked and not has_award:
                unasked_names.append(award.name)
            elif is_outranked and not places.on_request:
                missed_awards.append(award)
        if unit in places.tied and not places.contending:  # Tell how its tie was broken.
            yield from _describe_tie(places)
    if missed_awards := [award for award in missed_awards if award.beside or not has_award]:
        if not brief:
            names = ", ".join(_name_with_quota(placing, award) for award in missed_awards)
            yield f"ngoài số lượng {names}"  # "outside the quota"
        elif not (tied_names or placing.awards_of(unit)):
            yield "ngoài số lượng được xét"
    elif unasked_names and not (has_award or tied_names):  # "not (yet) considered"
        yield f"{'chưa' if placing.may_grow else 'không'} được xét {', '.join(unasked_names)}"


def _name_with_quota(placing: Placing, award: AwardRule) -> str:
    """Return an award's name, followed by "(has N slots)" if it has a quota."""
    places = placing.awards[award.code]
    if places.number is None:
        return award.name
    return f"{award.name} (có {places.number + places.unasked} suất)"
