"""Downgrading ("lowering") of an award by one level, which must happen only once (R-20).

A unit with a shortcoming is downgraded from the award that its rank earns, or from its nomination
if it has one. A proposal or grant of the lower award is then judged as a request for the higher one
(`verdict.requested`); judged alone, it would be downgraded again. If no document sets quotas, a
step one level below an award whose conditions the unit meets gets only a remark, since nothing
shows that there was no slot for the higher award.

A `level` is an award's code, and `rules.rank` numbers the awards from the highest down. A step is a
nomination, proposal or decision; it stores a verdict on eligibility. A placing allots a cluster's
quota slots by rank, and `open_placing` assumes room for everybody where a quota is unset.
`grounds.at_best` returns the awards before and after a downgrade, if unknown facts are favourable.
"""

from collections.abc import Callable

from ledger.aggregates.award import Award, Level
from ledger.english.phrases import phrase
from ledger.projections.cluster_result import ClusterResult
from ledger.questions.awarding.ended_nominations import ended_nominations
from ledger.questions.quotations import translate_award_name
from ledger.rulebook.regulation import Regulation


def downgrade_slot_fault(
    award: Award, level: Level, rules: Regulation, home: Callable[[], ClusterResult]
) -> str | None:
    """Return a fault message if a unit was downgraded from an award it had no slot for, or None.

    A nomination for the higher award counts as a slot, if all nominees fit into the quota.
    `home` loads the result of the unit's cluster.
    """
    higher = award.evaluated_level(level)
    is_proposed_or_granted = level in rules.requestable and award.status(level) in {
        "PROPOSED",
        "GRANTED",
    }
    if not (is_proposed_or_granted and higher and higher != level and higher in rules.rank):
        return None
    result = home().as_requested  # with no slots filled for awards that nobody requested
    unit = Award.part(award.stream, "unit")
    if unit not in (placing := result.open_placing).ranks:
        return None
    grounds, slot_count = placing.grounds[unit], result.placing.awards[higher].limit
    is_omitted_by_quota_document = result.quotas and higher in result.omitted_levels
    if is_omitted_by_quota_document and not result.units[unit].is_candidate_for(higher):
        slot_count = 0
    if slot_count is None or not (grounds.is_downgraded and grounds.qualifies_for(higher)):
        return None
    endings = ended_nominations(result)
    nominees = [
        member.unit
        for member in result.current_members
        if member.award.is_nominated(higher)
        and (placing.grounds[member.unit].is_downgraded or (member.unit, higher) not in endings)
    ]
    has_slot_as_nominee = unit in nominees and len(nominees) <= slot_count
    if result.downgrade_by_rank(unit, level) or has_slot_as_nominee:
        return None
    # "Counted as downgraded from that award, although its rank gives it no slot there."
    return phrase(
        "Tính là hạ mức từ {award}, mà theo thứ hạng đơn vị không có suất đó",
        award=translate_award_name(rules.award_name(higher)),
    )
