"""Query: award slots (places) that stay unused although a unit's rank earns them.

For example, a grant is cancelled, and the next unit in rank has not been proposed instead. The
functions differ in why the slot is free. `places.number` is an award's quota, and
`places.inside` are the units ranked within it.
"""

from collections.abc import Iterator, Sequence

from ledger.aggregates.award import Award, AwardProposed, ProposalReturned
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.questions.awarding.award_register import homes, quotas_and_awards
from ledger.questions.awarding.nominations import dropped_in
from ledger.questions.organising.directory import NamesView
from ledger.questions.supposing.foreseen import before_and_after
from ledger.rulebook.placing import depends_on_cluster
from ledger.rulebook.regulation import Regulation


def empty_places(
    reckoning: Reckoning, season: str, cluster: str, rules: Regulation
) -> dict[str, list[str]]:
    """Return, for each award with a free slot, the units whose rank earns it.

    Units are left out once they are proposed or decided for that award or a higher one. If only
    the annual guidance sets quotas, a slot counts as free only if its nominee no longer
    qualifies.
    """
    result, empty = cluster_result(reckoning, season, cluster, rules), {}
    on_ladder: set[str] = set()
    for level, places in result.placing.awards.items():  # the highest first
        status = {unit: member.award.status(level) for unit, member in result.counted.items()}
        holders = {unit for unit in status if status[unit] in {"PROPOSED", "GRANTED", "DEFERRED"}}
        units = [unit for unit in places.inside if status[unit] in {"PREPARED", "NOMINATED"}]
        if level not in rules.titles:
            on_ladder |= holders
            units = [unit for unit in units if unit not in on_ladder]
        nominees = (member.unit for member in result.staying if status[member.unit] == "NOMINATED")
        is_vacated = not all(result.placing.grounds[unit].admits(level) for unit in nominees)
        if (
            units
            and len(holders) < (places.number or 0)
            and (is_vacated or depends_on_cluster(rules))
        ):
            empty[level] = units
    return empty


def vacated_places(reckoning: Reckoning, season: str, cluster: str) -> list[tuple[str, str]]:
    """Return (unit, award) for each unit whose rank earns the slot of a cancelled grant.

    A unit is left out once it is nominated, proposed or decided on for that award.
    """
    result = cluster_result(reckoning, season, cluster)
    awards = {member.unit: member.award for member in result.staying}
    cancellations = [
        (unit, code)
        for unit, award in awards.items()
        for code, decision in award.decisions.items()
        if decision.cancelled
    ]
    if not (cancellations and result.has_places):
        return []
    vacancies = []
    for level, places in result.as_asked.placing.awards.items():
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
    awards = {member.unit: member.award for member in full_result.staying}
    steps = ((unit, r.facts) for unit, award in awards.items() for r in award.past)
    returns = {(unit, e.level) for unit, e in steps if type(e) is ProposalReturned}
    diversions = {
        (unit, award.nominated)
        for unit, award in awards.items()
        if award.proposals and award.nominated and award.status(award.nominated) == "NOMINATED"
    }
    if not (returns or diversions or full_result.guidance.ties):
        return
    result = full_result.as_asked
    for level, places in result.placing.awards.items():
        is_freed = any(code == level and unit not in places.inside for unit, code in returns)
        is_decided = any(level in award.decisions for award in awards.values())
        is_left = not any(award.decisions for award in awards.values()) and any(
            code == level and unit not in places.inside for unit, code in diversions
        )
        due = []
        for unit in places.inside:
            has_claim = is_freed or is_left or (unit in places.order and not is_decided)
            if not has_claim:
                continue
            if awards[unit].status(level) == "PREPARED" and level not in awards[unit].ended:
                due.append(unit)
        endings = dropped_in(result) if due else {}
        holders = [
            unit
            for unit in awards
            if awards[unit].stages_in_quota(level) and (unit, level) not in endings
        ]
        reason = (
            "thay cho đơn vị đã được xét mức khác" if is_left else "theo thứ tự Hội đồng đã xếp"
        )
        reason = "thay cho đề nghị đã trả lại" if is_freed else reason
        yield from (
            (unit, level, reason) for unit in due[: max((places.number or 0) - len(holders), 0)]
        )


def places_left(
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
    rules = after.regulations.of(after.state(Season, season), ledger.today())
    quotas, _ = quotas_and_awards(after, season, rules.id)
    clusters = {homes(after, season).get(Award.part(stream, "unit")) for stream in streams}
    clusters |= {quota.cluster for quota in quotas if all_clusters and quota.nominated}
    for quota in (quota for quota in quotas if quota.cluster in clusters):
        heading = f"{quota.name}, {quota.level_name}"
        if units := empty_places(after, season, quota.cluster, rules).get(quota.level):
            unit_names = ", ".join(names.get(unit, unit) for unit in units)
            yield f"{heading}: còn suất để trống, trong khi {unit_names} được xét theo thứ hạng"
        if quota.tie == "OPEN":
            unit_names = ", ".join(names.get(unit, unit) for unit in quota.tied)
            yield f"{heading}: {unit_names} {quota.tie_says}"
