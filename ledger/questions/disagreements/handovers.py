"""The awards that a council's decision moves between units, and who must then act.

A decision changes points and ranks, but no nomination, proposal or grant. If it puts another unit
first, the cluster must nominate again, or the grantor is asked to review its award.

The sentences have the codes of units and bodies; whoever shows them puts in the names.
"""

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ledger.aggregates.award import Award
from ledger.aggregates.award.terms import body_name
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import joined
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


def handovers(moved: Sequence[Shift], after: Placing, rules: Regulation) -> Iterator[Handover]:
    """Yield the awards that some shifts move, the highest first."""
    for level in (award.code for award in rules.awards):
        gained_by = tuple(shift.unit for shift in moved if level in shift.gains)
        lost = [s for s in moved if level in s.before.reach and level not in s.after.reach]
        held_by = [shift.unit for shift in lost if level in shift.before.awards]
        # The winner of a tie was tied for the lower awards too, and loses nothing by winning.
        beaten = [
            s.unit for s in lost if s.unit not in held_by and not _is_above(s.after, level, rules)
        ]
        is_tied = any(level in s.after.tied and level not in s.before.tied for s in moved)
        tied = tuple(u for u in sorted(after.grounds) if is_tied and level in after.may_give(u))
        dropped = beaten if gained_by else [*held_by, *beaten]
        instead = f" thay cho {', '.join(held_by)}" if held_by else ""
        parts = [
            *([f"xét cho {', '.join(gained_by)}{instead}"] if gained_by else ()),
            *([f"{', '.join(tied)} ngang nhau, chưa phân định"] if tied else ()),
            *([f"không xét cho {', '.join(dropped)}"] if dropped else ()),
        ]
        if parts:
            yield Handover(
                level=level, gained_by=gained_by, lost_by=tuple(shift.unit for shift in lost),
                tied=tied, says=f"{rules.award_name(level)}: {'; '.join(parts)}",
            )  # fmt: skip


def _is_above(has: Allotment, level: str, rules: Regulation) -> bool:
    """Return whether a unit gets an award that ranks higher than `level`."""
    ranks = [rules.rank[code] for code in has.awards if code in rules.rank]
    return level in rules.rank and any(rank < rules.rank[level] for rank in ranks)


def follow_ups(
    remedy: DisputeRemedy,
    moved: Sequence[Handover],
    ended: Sequence[tuple[str, str]],
    awards: Mapping[str, Award],
    ordered: Container[str] = (),
) -> tuple[FollowUp, ...]:
    """Return one request for each body that must act because awards change hands.

    `ended` has the unit and award of each nomination that the decision itself ends. `awards` are
    the cluster's awards by unit, as they stood when the council decided. `ordered` are the awards
    whose tie the decision breaks.
    """
    rules = remedy.leaders.rules
    clerk = remedy.clerk.code or remedy.clerk.role_name
    lost = [(unit, one.level) for one in moved for unit in one.lost_by]
    displaced = [(unit, level) for unit, level in lost if awards[unit].stages_in_quota(level)]
    asked: list[tuple[str, str]] = []
    reviewed: list[tuple[str, str]] = []
    for unit, level in dict.fromkeys((*displaced, *ended)):
        status = awards[unit].status(level)
        name = phrase(rules.award_name(level))
        if status == "GRANTED":
            asks = phrase("xem xét lại việc đã tặng {award} cho {unit}", award=name, unit=unit)
            asked.append((_grantor(awards[unit], level, rules), asks))
        elif status == "PROPOSED":
            asks = phrase(
                "trình Hội đồng xem xét lại việc đã đề nghị {award} cho {unit}",
                award=name,
                unit=unit,
            )
            asked.append((clerk, asks))
        else:
            continue
        reviewed.append((unit, level))
    if tied := [phrase(rules.award_name(one.level)) for one in moved if one.tied]:
        asks = phrase(
            "trình Hội đồng xếp thứ tự các đơn vị ngang nhau ở suất {award}", award=tied[0]
        )
        asked.append((clerk, asks))
    if any(award.nominated for award in awards.values()):
        anew = _nominations(moved, displaced, reviewed, awards, rules, ordered=ordered)
        asked += ((remedy.head.code or clerk, says) for says in anew)
    return tuple(
        FollowUp(body=body, asks=joined("; ", (says for of, says in asked if of == body)))
        for body in dict(asked)
    )


def _nominations(
    moved: Sequence[Handover],
    displaced: Sequence[tuple[str, str]],
    reviewed: Sequence[tuple[str, str]],
    awards: Mapping[str, Award],
    rules: Regulation,
    *,
    ordered: Container[str],
) -> Iterator[str]:
    """Yield which awards the cluster nominates again, and what that waits for.

    `displaced` are the units and awards whose nomination, proposal or grant lost its slot.
    `reviewed` are those of them that another body must review before the slot is free.
    """
    by_condition: dict[str, list[str]] = {}
    for one in (one for one in moved if one.level in rules.requestable):
        waiting = [unit for unit in one.gained_by if not awards[unit].stages(one.level)]
        losers = [unit for unit, level in displaced if level == one.level]
        is_stale = any((unit, one.level) not in reviewed for unit in losers)
        is_free = not any(award.stages_in_quota(one.level) for award in awards.values())
        has_fallen = any(unit in waiting for unit, _ in displaced)
        if not (
            is_stale or has_fallen or (waiting and (losers or is_free or one.level in ordered))
        ):
            continue
        condition = phrase("theo kết quả trên")
        if one.tied:
            condition = phrase("sau khi Hội đồng xếp thứ tự")
        elif any(level == one.level or unit in waiting for unit, level in reviewed):
            condition = phrase("sau khi có kết quả xem xét lại")
        by_condition.setdefault(condition, []).append(phrase(rules.award_name(one.level)))
    for condition, names in by_condition.items():
        yield phrase(
            "tổ chức suy tôn lại {awards} {condition}" if displaced
            else "tổ chức suy tôn bổ sung {awards} {condition}",
            awards=names, condition=condition,
        )  # fmt: skip


def _grantor(award: Award, level: str, rules: Regulation) -> str:
    """Return the code of the body that granted an award, or its name if the ledger has no code."""
    grant = next(r for r in award.past if r.position == award.decisions[level].position)
    code = grant.on_behalf_of or (grant.by.role == grant.facts.authority and grant.by.body)
    return body_name(code or grant.facts.authority, rules)
