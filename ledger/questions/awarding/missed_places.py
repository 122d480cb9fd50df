"""Find the documents ("papers") that cost a unit a higher award or grade.

Such a document is a deduction from the unit's own points, a rival's raise or revised fact, or a
decision on quotas or ties. Each candidate is tested by a "what-if": the result of the unit's
cluster, recomputed without the document's events. For example, a unit is 3 points short of the
last award slot ("place"), and without a 5-point deduction it would have that slot. The resulting
`CauseClaim` is conditional, and states exactly that what-if. If no document suffices alone, a set
from which none can be spared is claimed together.

Only the valid events, their effective dates and the corrections of self-scores are read, and never
what the ledger knew at some moment. So the order of data entry changes nothing.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import chain
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.guidance import AnnualGuidanceIssued, Guidance
from ledger.aggregates.scorecard import ReprimandApplied, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import is_self_score_restatement, moves_by_amount
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import viet
from ledger.projections.cluster_result import ClusterResult, cluster_histories, cluster_result
from ledger.projections.history import units_of
from ledger.projections.versions import is_correction
from ledger.questions.answer import documents_of
from ledger.questions.awarding.award_state import StatePair, award_state
from ledger.questions.awarding.obstacles import Contender, Obstacle
from ledger.questions.awarding.outcome_causes import CauseClaim, cause_claim, causes_among
from ledger.questions.inspecting.corrections import original_entry_key


class CostlyPaper(NamedTuple):
    """What one document changed for one unit; `unit` is None if it is about quotas or ties.

    `points` is its net change of that unit's points, and zero for a change of another fact.
    `later_positions` are the positions of later events that set the same criteria, and reversed
    only part of the change. `says` describes a correction, whose `events` are only its error
    declarations.
    """

    unit: str | None
    events: tuple[AnyRecorded, ...]
    points: Decimal = Decimal(0)
    later_positions: frozenset[int] = frozenset()
    says: str = ""

    @property
    def positions(self) -> frozenset[int]:
        """The positions of its events."""
        return frozenset(event.position for event in self.events)


def costly_papers(
    reckoning: Reckoning, season: str, cluster: str, unit: str, obstacles: Sequence[Obstacle]
) -> list[tuple[CostlyPaper, CauseClaim]]:
    """Return each paper without which the unit would get more, and what it would then have.

    The list is empty unless the unit lacks points or a slot, or is in an open tie.
    """
    now = Contender(cluster_result(reckoning, season, cluster).as_requested, unit)
    ranks = now.placing.ranks
    lacks_place = any(
        obstacle.kind == "POINTS" or obstacle.fact == "quota" for obstacle in obstacles
    )
    if unit not in ranks or not (lacks_place or now.placing.tied_awards_of(unit)):
        return []
    from ledger.questions.supposing.effect import effect  # noqa: PLC0415 — `explain` seldom needs it

    threshold = next((obstacle.threshold for obstacle in obstacles if obstacle.threshold), None)

    def claim(papers: Sequence[CostlyPaper]) -> CauseClaim | None:
        # A what-if keeps points that were set later, which would hide a document that they only
        # partly reversed. So if need be, try again without those later events too.
        paper_positions = [paper.positions for paper in papers]
        omissions = frozenset(chain(*paper_positions))
        trims = frozenset(chain(*(paper.later_positions for paper in papers))) - omissions
        for later in dict.fromkeys((frozenset[int](), trims)):
            what_if = effect(reckoning, season, cluster, omissions | later, ()).after
            if is_gain(what_if):
                states = StatePair(unit, award_state(now.result, unit), award_state(what_if, unit))
                return cause_claim(paper_positions, states, now.rules, what_if.rules, later=later)
        return None

    def is_gain(what_if: ClusterResult) -> bool:
        if unit not in what_if.placing.ranks:
            return False
        if (gets_more := _gets_more(now, Contender(what_if, unit))) or not what_if.ceilings:
            return gets_more
        # `ceilings` leave empty the slots that nobody requested. That may be only because this unit
        # fell below the award's threshold, so try without them. The claim then shows only that the
        # unit would meet the conditions.
        points = what_if.placing.grounds[unit].facts.points or 0
        without_ceilings = replace(what_if, ceilings={})
        is_reached = threshold is not None and points >= threshold
        return is_reached and _gets_more(now, Contender(without_ceilings, unit))

    rivals = {other for other, rank in ranks.items() if rank <= ranks[unit] and other != unit}
    if not now.result.needs_placing:  # no award or grade depends on other units
        rivals = set()
    all_papers = _papers(reckoning, season, cluster)
    harms = [paper for paper in all_papers if _costs_ground(paper, unit, rivals)]
    facts = [paper for paper in all_papers if not paper.points and paper.unit in {None, *rivals}]
    # A fact may as well have helped the unit, so facts are tried only one by one.
    causes: list[Sequence[CostlyPaper]] = [[paper] for paper in facts if claim([paper])]
    causes += causes_among(harms, lambda papers: bool(claim(papers)), only_singly=bool(causes))
    return [(paper, cause) for papers in causes if (cause := claim(papers)) for paper in papers]


def _costs_ground(paper: CostlyPaper, unit: str, rivals: set[str]) -> bool:
    """Return whether a paper lowered the unit's points, or raised those of a rival."""
    if paper.unit == unit:
        return paper.points < 0
    return paper.points > 0 and paper.unit in rivals


def _gets_more(now: Contender, what_if: Contender) -> bool:
    """Return whether the what-if gives a unit a higher award or grade, or a tie for one.

    Return False if the unit was already granted something higher still.
    """
    unit, ladder = now.unit, [*now.ladder]

    def reach(contender: Contender) -> tuple[int, bool]:
        """Return the ladder index of the unit's best award (0 is the top), and if it only ties."""
        ties = (
            (ladder.index(award), True)
            for award in contender.placing.tied_awards_of(unit)
            if award in ladder
        )
        sure_rung = contender.sure_rung
        sure_index = ladder.index(sure_rung) if sure_rung else len(ladder)
        return min([(sure_index, False), *ties])

    index, is_tied = reach(what_if)
    holds_more = {*ladder[:index]} & {*now.result.units[unit].entrant.facts.holds}
    return (index, is_tied) < reach(now) and not holds_more


@reckoned
def _papers(reckoning: Reckoning, season: str, cluster: str) -> Sequence[CostlyPaper]:
    """Return in date order the papers that changed points, a fact, a quota or a tie."""
    result = cluster_result(reckoning, season, cluster)
    papers: list[CostlyPaper] = []
    for member in result.current_members:
        papers += _changes_of_points(member.unit, member.card_events)
    for stream, history in cluster_histories(reckoning, season, cluster, result.members).items():
        if Scorecard.owns(stream):
            papers += _corrections_of_self_score(Scorecard.part(stream, "unit"), history)
        if any(kind.owns(stream) for kind in (Scorecard, Award, UnitGrade, Season)):
            continue
        # Without the first rating or quota paper there would be no fact at all, not another one.
        for index, event in enumerate(standing(history)):
            if Guidance.owns(stream):
                if type(event.facts) is not AnnualGuidanceIssued or event.facts.replaces:
                    papers.append(CostlyPaper(None, (event,)))
            elif index and (units := [unit for unit in units_of(event) if unit in result.units]):
                papers.append(CostlyPaper(units[0], (event,)))
    return sorted(papers, key=lambda p: (p.events[0].on, p.unit or "", p.points))


def _changes_of_points(unit: str, card: Sequence[AnyRecorded]) -> Iterator[CostlyPaper]:
    """Yield the changes on a scorecard; those of one command and one basis are one paper."""
    events: dict[object, dict[int, AnyRecorded]] = defaultdict(dict)
    points: dict[object, Decimal] = defaultdict(Decimal)
    # `statement` itemises the total like a bank statement. Keep the rows that are real changes.
    rows = [row for row in statement(card) if row.amount and row.kind not in {"FIRST", "REMAINDER"}]
    rows = [row for row in rows if not is_self_score_restatement(row.event.facts)]
    entry_of = original_entry_key(card)
    for row in rows:
        event, facts = row.event, row.event.facts
        reprimand = facts.reprimand_code if type(facts) is ReprimandApplied else None
        paper = entry_of(event), event.on, reprimand, *(doc.printed for doc in documents_of(facts))
        events[paper][event.position] = event
        points[paper] += row.amount
    for paper_key, net in points.items():
        if net:
            later_positions = _partial_reversals(rows, events[paper_key], net)
            yield CostlyPaper(unit, (*events[paper_key].values(),), net, later_positions)


def _partial_reversals(
    rows: Sequence[Posting], paper_positions: Container[int], net: Decimal
) -> frozenset[int]:
    """Return the positions of later events that set a paper's criteria back part of the way.

    `net` is the paper's change of points. The result is empty if nothing of that change remains.
    """
    criteria, reversals, remaining = set(), set(), net
    for row in rows:
        is_opposite = row.amount * net < 0
        if row.event.position in paper_positions:
            criteria.add(row.criterion)
        elif row.criterion in criteria and is_opposite:
            remaining += row.amount
            if not moves_by_amount(row.event.facts):  # only stated points can hide the paper
                reversals.add(row.event.position)
    is_partly_left = remaining * net > 0
    return frozenset(reversals if is_partly_left else ())


def _corrections_of_self_score(unit: str, card: Sequence[AnyRecorded]) -> Iterator[CostlyPaper]:
    """Yield each correction of the present self-score, with those that followed it.

    A what-if takes the position of a correction's error declaration for the whole correction.
    """
    submissions = [r for r in standing(card) if type(r.facts) is SelfScoreSubmitted]
    if not (submissions and submissions[-1].corrects):
        return
    old_positions, now = submissions[-1].corrects.replaced, submissions[-1].facts.total
    totals = {r.position: r.facts.total for r in card if r.position in old_positions}
    declarations = [r for r in card if is_correction(r) and r.facts.position in totals]
    for index, declaration in enumerate(declarations):
        if (old_total := totals[declaration.facts.position]) != now:
            says = f"Sửa tổng điểm tự chấm từ {viet(old_total)} thành {viet(now)} điểm"
            yield CostlyPaper(unit, (*declarations[index:],), now - old_total, says=says)
