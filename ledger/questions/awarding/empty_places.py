"""Query: award slots (places) that stay unused although a unit's rank earns them.

For example, a grant is cancelled, and the next unit in rank has not been proposed instead. The
functions differ in why the slot is free. `places.number` is an award's quota, `places.inside` are
the units ranked within it, and `places.order` is the council's order of tied units.

A `level` is an award's code. A unit's status for it goes from PREPARED (no step taken) through
NOMINATED and PROPOSED to a decision. Awards form a ladder on which a higher one excludes the lower
ones; `rules.titles` are held in addition. A `Reckoning` is the journal at a point in time.
`as_requested` is a cluster's result with no slots filled for awards that nobody requested.
"""

from collections.abc import Iterable, Iterator, Sequence

from ledger.aggregates.award import Award, AwardProposed, ProposalReturned
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.award_register import listing_cluster_by_unit, quotas_and_awards
from ledger.questions.awarding.ended_nominations import ended_nominations
from ledger.questions.organising.directory import NamesView
from ledger.questions.supposing.previews import before_and_after
from ledger.rulebook.placing import depends_on_cluster
from ledger.rulebook.regulation import Regulation


def empty_places(
    reckoning: Reckoning, season: str, cluster: str, rules: Regulation
) -> dict[str, list[str]]:
    """Return, for each award with a free slot, the units whose rank earns it.

    A unit is left out once that award is proposed or decided for it. On the ladder it is also left
    out if a higher award is proposed, granted or deferred for it. If only the annual guidance sets
    quotas, a slot counts as free only if a nominee for the award no longer qualifies.
    """
    result, empty = cluster_result(reckoning, season, cluster, rules), {}
    on_ladder: set[str] = set()
    for level, places in result.placing.awards.items():  # the highest first
        status = {
            unit: member.award.status(level) for unit, member in result.members_using_slots.items()
        }
        holders = {unit for unit in status if status[unit] in {"PROPOSED", "GRANTED", "DEFERRED"}}
        units = [unit for unit in places.inside if status[unit] in {"PREPARED", "NOMINATED"}]
        if level not in rules.titles:
            on_ladder |= holders
            units = [unit for unit in units if unit not in on_ladder]
        nominees = (
            member.unit for member in result.current_members if status[member.unit] == "NOMINATED"
        )
        # `grounds` holds each unit's eligibility for the awards.
        is_vacated = not all(result.placing.grounds[unit].qualifies_for(level) for unit in nominees)
        has_free_slot = len(holders) < (places.number or 0)
        # Unless the regulation itself ranks the units, only a vacated slot is reported.
        if units and has_free_slot and (is_vacated or depends_on_cluster(rules)):
            empty[level] = units
    return empty


def vacated_places(reckoning: Reckoning, season: str, cluster: str) -> list[tuple[str, str]]:
    """Return (unit, award) for each unit whose rank earns the slot of a cancelled grant.

    A unit is left out once it is nominated, proposed or decided on for that award.
    """
    result = cluster_result(reckoning, season, cluster)
    awards = {member.unit: member.award for member in result.current_members}
    cancellations = [
        (unit, code)
        for unit, award in awards.items()
        for code, decision in award.decisions.items()
        if decision.cancelled
    ]
    if not (cancellations and result.has_places):
        return []
    vacancies = []
    for level, places in result.as_requested.placing.awards.items():
        former_holders = [
            unit for unit, code in cancellations if code == level and unit not in places.inside
        ]
        used_slots = sum(bool(award.stages_in_quota(level)) for award in awards.values())
        due = [unit for unit in places.inside if awards[unit].status(level) == "PREPARED"]
        room = min(len(former_holders), max((places.number or 0) - used_slots, 0))
        vacancies += [(unit, level) for unit in due[:room]]
    return vacancies


def unclaimed_places(
    reckoning: Reckoning, season: str, cluster: str
) -> Iterator[tuple[str, str, str]]:
    """Yield (unit, award, reason in Vietnamese) for each slot that awaits a nomination.

    The unit won the slot when the council resolved a tie, or the slot is free because a
    proposal was returned, or because its nominee lost it and was proposed for another award.
    """
    full_result = cluster_result(reckoning, season, cluster)
    if not (full_result.has_nominations and full_result.has_places):
        return
    awards = {member.unit: member.award for member in full_result.current_members}
    steps = ((unit, r.facts) for unit, award in awards.items() for r in award.past)
    returns = {(unit, e.level) for unit, e in steps if type(e) is ProposalReturned}
    # Units that were nominated for one award, but then proposed for another.
    diversions = {
        (unit, award.nominated)
        for unit, award in awards.items()
        if award.proposals and award.nominated and award.status(award.nominated) == "NOMINATED"
    }
    if not (returns or diversions or full_result.guidance.ties):
        return
    result = full_result.as_requested
    has_decisions = any(award.decisions for award in awards.values())
    for level, places in result.placing.awards.items():
        is_returned = _has_lost_slot(returns, level, places.inside)
        is_decided = any(level in award.decisions for award in awards.values())
        is_diverted = not has_decisions and _has_lost_slot(diversions, level, places.inside)
        due = []
        for unit in places.inside:
            awaits_after_tie = unit in places.order and not is_decided
            if not (is_returned or is_diverted or awaits_after_tie):
                continue
            if awards[unit].status(level) == "PREPARED" and level not in awards[unit].ended:
                due.append(unit)
        endings = ended_nominations(result) if due else {}
        holders = [
            unit
            for unit in awards
            if awards[unit].stages_in_quota(level) and (unit, level) not in endings
        ]
        if is_returned:
            reason = "thay cho đề nghị đã trả lại"  # "instead of the returned proposal"
        elif is_diverted:
            reason = "thay cho đơn vị đã được xét mức khác"  # "instead of one up for another award"
        else:
            reason = "theo thứ tự Hội đồng đã xếp"  # "in the order that the council decided"
        free_slots = max((places.number or 0) - len(holders), 0)
        yield from ((unit, level, reason) for unit in due[:free_slots])


def _has_lost_slot(claims: Iterable[tuple[str, str]], level: str, inside: Sequence[str]) -> bool:
    """Return whether any (unit, award) claim to `level` is by a unit now outside the quota."""
    return any(claimed_level == level and unit not in inside for unit, claimed_level in claims)


def free_place_warnings(
    ledger: Ledger, events: Sequence[AnyRecorded], names: NamesView, *, all_clusters: bool
) -> Iterator[str]:
    """Yield warnings on the free slots and open ties that previewed proposals would leave.

    `events` are not recorded yet. The warnings cover the proposed units' clusters; with
    `all_clusters`, also the other clusters that have nominated.
    """
    if not (streams := [r.stream for r in events if isinstance(r.facts, AwardProposed)]):
        return
    season = Award.part(streams[0], "season")
    _, after = before_and_after(ledger, events)
    rules = after.regulations.for_season(after.state(Season, season), ledger.today())
    quotas, _ = quotas_and_awards(after, season, rules.id)
    clusters = {
        listing_cluster_by_unit(after, season).get(Award.part(stream, "unit")) for stream in streams
    }
    clusters |= {quota.cluster for quota in quotas if all_clusters and quota.nominated}
    for quota in (quota for quota in quotas if quota.cluster in clusters):
        heading = f"{quota.name}, {quota.level_name}"
        if units := empty_places(after, season, quota.cluster, rules).get(quota.level):
            unit_names = ", ".join(names.get(unit, unit) for unit in units)
            # "A slot stays empty, although these units qualify by rank."
            yield f"{heading}: còn suất để trống, trong khi {unit_names} được xét theo thứ hạng"
        if quota.tie == "OPEN":
            unit_names = ", ".join(names.get(unit, unit) for unit in quota.tied)
            yield f"{heading}: {unit_names} {quota.tie_says}"
