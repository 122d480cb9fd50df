"""Works out which awards a council's decision moves between units, and who must then act.

A decision changes points and ranks, but no nomination, proposal or grant. If it puts
another unit first, the cluster must nominate again, or the grantor is asked to review its
award. A «shift» is one unit's rank and awards before and after the decision. A «level» is
an award's code, and a «slot» is one of the awards that its quota allows.

The messages contain the codes of units and organisations; the caller replaces them by names.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import body_name
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import join_messages
from ledger.questions.disagreements.remedies import DisputeRemedy
from ledger.questions.supposing.shifts import Allotment, Shift
from ledger.rulebook.placing import Placing
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class Handover:
    """An award that changes hands: the units that gain it, lose it, or are now tied for it."""

    level: str
    gained_by: tuple[str, ...] = ()
    lost_by: tuple[str, ...] = ()
    tied: tuple[str, ...] = ()
    says: str


@dataclass(frozen=True, kw_only=True)
class FollowUp:
    """What a decision asks a body to do. `body` is a code, or the name of an unregistered body."""

    body: str
    asks: str

    @property
    def says(self) -> str:
        """The request as a sentence."""
        return phrase("Đề nghị {body} {asks}", body=phrase(self.body), asks=self.asks)


def handovers(
    unit_shifts: Sequence[Shift], after: Placing, rules: Regulation
) -> Iterator[Handover]:
    """Yield each award that changes hands in `unit_shifts`, the highest award first."""
    for level in (award.code for award in rules.awards):
        gained_by = tuple(shift.unit for shift in unit_shifts if level in shift.gains)
        losses = [
            shift
            for shift in unit_shifts
            if level in shift.before.within_reach and level not in shift.after.within_reach
        ]
        held_by = [shift.unit for shift in losses if level in shift.before.awards]
        # The winner of a tie was tied for the lower awards too, and loses nothing by winning.
        beaten_units = [
            shift.unit
            for shift in losses
            if shift.unit not in held_by and not _is_above(shift.after, level, rules)
        ]
        is_tied = any(
            level in shift.after.tied and level not in shift.before.tied for shift in unit_shifts
        )
        tied_units = tuple(
            unit
            for unit in sorted(after.grounds)
            if is_tied and level in after.tied_awards_of(unit)
        )
        dropped_units = beaten_units if gained_by else [*held_by, *beaten_units]
        instead = f" thay cho {', '.join(held_by)}" if held_by else ""
        parts = []
        if gained_by:
            parts.append(f"xét cho {', '.join(gained_by)}{instead}")
        if tied_units:
            parts.append(f"{', '.join(tied_units)} ngang nhau, chưa phân định")
        if dropped_units:
            parts.append(f"không xét cho {', '.join(dropped_units)}")
        if parts:
            yield Handover(
                level=level, gained_by=gained_by, lost_by=tuple(shift.unit for shift in losses),
                tied=tied_units, says=f"{rules.award_name(level)}: {'; '.join(parts)}",
            )  # fmt: skip


def _is_above(allotment: Allotment, level: str, rules: Regulation) -> bool:
    """Return whether a unit gets an award that ranks higher than `level`."""
    ranks = [rules.rank[code] for code in allotment.awards if code in rules.rank]
    return level in rules.rank and any(rank < rules.rank[level] for rank in ranks)


def follow_ups(
    remedy: DisputeRemedy,
    changes: Sequence[Handover],
    ended_nominations: Sequence[tuple[str, str]],
    awards: Mapping[str, Award],
    broken_ties: Container[str] = (),
) -> tuple[FollowUp, ...]:
    """Return one request for each body that must act because awards change hands.

    `ended_nominations` has the unit and award of each nomination that the decision itself ends.
    `awards` are the cluster's awards by unit, as they stood when the council decided.
    `broken_ties` are the awards whose tie the decision breaks.
    """
    rules = remedy.leaders.rules
    clerk = remedy.clerk.code or remedy.clerk.role_name
    losses = [(unit, handover.level) for handover in changes for unit in handover.lost_by]
    lost_slots = [(unit, level) for unit, level in losses if awards[unit].stages_in_quota(level)]
    requests: list[tuple[str, str]] = []
    under_review: list[tuple[str, str]] = []
    for unit, level in dict.fromkeys((*lost_slots, *ended_nominations)):
        status = awards[unit].status(level)
        name = phrase(rules.award_name(level))
        if status == "GRANTED":
            asks = phrase("xem xét lại việc đã tặng {award} cho {unit}", award=name, unit=unit)
            requests.append((_grantor(awards[unit], level, rules), asks))
        elif status == "PROPOSED":
            asks = phrase(
                "trình Hội đồng xem xét lại việc đã đề nghị {award} cho {unit}",
                award=name,
                unit=unit,
            )
            requests.append((clerk, asks))
        else:
            continue
        under_review.append((unit, level))
    tied_awards = [phrase(rules.award_name(change.level)) for change in changes if change.tied]
    if tied_awards:
        asks = phrase(
            "trình Hội đồng xếp thứ tự các đơn vị ngang nhau ở suất {award}", award=tied_awards[0]
        )
        requests.append((clerk, asks))
    if any(award.nominated for award in awards.values()):
        renominations = _renomination_requests(
            changes, lost_slots, under_review, awards, rules, broken_ties=broken_ties
        )
        requests += ((remedy.head.code or clerk, says) for says in renominations)
    return tuple(
        FollowUp(
            body=body,
            asks=join_messages("; ", (says for addressee, says in requests if addressee == body)),
        )
        for body in dict(requests)
    )


def _renomination_requests(
    changes: Sequence[Handover],
    lost_slots: Sequence[tuple[str, str]],
    under_review: Sequence[tuple[str, str]],
    awards: Mapping[str, Award],
    rules: Regulation,
    *,
    broken_ties: Container[str],
) -> Iterator[str]:
    """Yield requests that the cluster nominate again, each with the condition to wait for.

    `lost_slots` are the units and awards whose nomination, proposal or grant lost its slot.
    `under_review` are those of them that another body must review before the slot is free.
    """
    by_condition: dict[str, list[str]] = {}
    for handover in (handover for handover in changes if handover.level in rules.requestable):
        # The gainers that are not yet nominated for this award, proposed for it or granted it.
        waiting = [unit for unit in handover.gained_by if not awards[unit].stages(handover.level)]
        losers = [unit for unit, level in lost_slots if level == handover.level]
        has_outdated_nomination = any((unit, handover.level) not in under_review for unit in losers)
        is_unclaimed = not any(award.stages_in_quota(handover.level) for award in awards.values())
        gainer_lost_other_slot = any(unit in waiting for unit, _ in lost_slots)
        has_room = losers or is_unclaimed or handover.level in broken_ties
        if not (has_outdated_nomination or gainer_lost_other_slot or (waiting and has_room)):
            continue
        condition = phrase("theo kết quả trên")
        if handover.tied:
            condition = phrase("sau khi Hội đồng xếp thứ tự")
        elif any(level == handover.level or unit in waiting for unit, level in under_review):
            condition = phrase("sau khi có kết quả xem xét lại")
        by_condition.setdefault(condition, []).append(phrase(rules.award_name(handover.level)))
    for condition, names in by_condition.items():
        yield phrase(
            "tổ chức suy tôn lại {awards} {condition}" if lost_slots
            else "tổ chức suy tôn bổ sung {awards} {condition}",
            awards=names, condition=condition,
        )  # fmt: skip


def _grantor(award: Award, level: str, rules: Regulation) -> str:
    """Return the code of the body that granted an award, or its name if the ledger has no code."""
    grant = next(r for r in award.past if r.position == award.decisions[level].position)
    if grant.on_behalf_of:
        return body_name(grant.on_behalf_of, rules)
    if grant.by.role == grant.facts.authority and grant.by.body:  # The grantor entered it itself.
        return body_name(grant.by.body, rules)
    return body_name(grant.facts.authority, rules)
