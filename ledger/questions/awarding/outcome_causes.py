"""What counts as a change of a unit's outcome, and which source documents (papers) caused it.

A document is a cause if leaving it out moves the most important changed part of the outcome
back towards the baseline (the earlier outcome that today's is compared with). For example, a
unit needs 900 points, and falls from 905 to 896 by deductions of 8 and 1: only the 8 is a
cause. From 900 points, neither is a cause alone, and both are named together. `effect` computes
each such what-if.

The same holds for two deductions on one criterion ("line"), where leaving out the earlier one
also means leaving out the points that the later one set. An "act" is one command's events.

An outcome's fields hold award codes. The unit is eligible for those in `open`, though for those in
`waiting` a fact is still missing. It ranks within an award's quota (has a "slot") if `inside`, ties
for a slot if `tied`, and ranks too low if `outside`. `grade` is the computed grade and `graded`
the decided one; `left` means that the unit is in no cluster any more.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import chain
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.scorecard import (
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScoresAgreed,
    ScoreVerified,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, standing, successors
from ledger.kernel.values import Points
from ledger.projections.day_order import DayKey
from ledger.projections.history import units_of
from ledger.projections.versions import is_correction, mistaken_positions
from ledger.questions.awarding.award_state import AwardState, StatePair
from ledger.questions.awarding.effect_table import effect_table
from ledger.questions.awarding.outcome_acts import BEGINNING, ActEvents, ReplayAct
from ledger.questions.awarding.outcomes import (
    AwardOutcome,
    Baseline,
    BaselineKind,
    OutcomeHistory,
    ReplayedYear,
    SeasonSnapshot,
    compared_outcomes,
    first_ratings,
    replayed_year,
)
from ledger.rulebook.regulation import Regulation

Traits = set[tuple[str, str]]
"""An outcome as pairs of a field name and a code in that field, for set comparisons."""
_SLOT_FIELDS = "inside", "tied"
_WEIGHTIEST_FIRST = (
    "left", "open", *_SLOT_FIELDS, "grade", "graded", "granted", "nominated", "outside", "waiting",
)  # fmt: skip


@dataclass(frozen=True, kw_only=True)
class CauseClaim:
    """What a unit would have without a paper. A what-if `without` these positions gives `total`.

    `together`: no paper suffices alone, and `without` has the events of all that are named.
    `without` also has the later changes on the paper's lines, if `says` tells so.
    `says` has the condition, then the unit's state as it is and as it would be.
    """

    without: tuple[int, ...]
    total: Points | None
    together: bool
    says: str


class CausingDocument(NamedTuple):
    """A document that caused a change of outcome.

    It may cover a table of units, so `decisive_positions` says which of its events mattered.
    `omissions` has the positions to leave out, one entry per document; a joint cause has several.
    `state_without` is the unit's state without them. `is_correction` means that the cause is a
    correction, not the corrected document. `later_positions` are the positions in `omissions` of
    later changes that are no cause themselves, but whose points include the cause's amount.
    """

    events: ActEvents
    decisive_positions: tuple[int, ...]
    omissions: Sequence[Collection[int]]
    state_without: AwardState
    is_correction: bool
    later_positions: Collection[int] = ()


class _Candidate(NamedTuple):
    """A command that may be a cause.

    `replayed` is the command as it was replayed, `shown_events` the current versions to
    display, and `changes` the events to leave out in order to test it.
    """

    replayed: ReplayAct
    shown_events: ActEvents
    changes: ActEvents


def cause_claim(
    papers: Sequence[Collection[int]],
    states: StatePair,
    *rules: Regulation,
    later: Collection[int] = (),
) -> CauseClaim:
    """Return the claim that a unit would have the second of two `states` without some papers.

    `later` are the positions of later changes on their lines that are left out with them.
    """
    others = len(papers) - 1
    subject = (
        phrase("cả việc này và {count} việc khác nêu ở đây", count=others)
        if others
        else both("việc này", "this")
    )
    if later:
        subject = phrase(
            "{what} và các lần đổi điểm sau đó ở cùng tiêu chí"
            if len(later) > 1
            else "{what} và lần đổi điểm sau đó ở cùng tiêu chí",
            what=subject,
        )
    table = effect_table([states], *rules)
    says = phrase("Nếu không có {what} – {effect}", what=subject, effect=table.line(table.rows[0]))
    return CauseClaim(
        without=tuple(sorted({*chain(*papers, later)})), total=states.after.total,
        together=bool(others), says=says,
    )  # fmt: skip


def causes_among[P](
    papers: Sequence[P], suffice: Callable[[Sequence[P]], bool], *, only_singly: bool = False
) -> list[Sequence[P]]:
    """Return each paper that suffices alone; if none does, one set that can spare no paper.

    The set keeps the later papers where there is a choice, and need not be the smallest.

    >>> causes_among([1, 9, 12], lambda some: sum(some) >= 9)
    [[9], [12]]
    >>> causes_among([1, 2, 3, 4, 5], lambda some: sum(some) >= 9)
    [[4, 5]]
    """
    singles: list[Sequence[P]] = [[paper] for paper in papers if suffice([paper])]
    if singles or only_singly or not (papers[1:] and suffice(papers)):
        return singles
    needed_papers, size = papers, 0
    while size != len(needed_papers):  # Sparing one paper can make an earlier one needless.
        size = len(needed_papers)
        for paper in needed_papers:
            if (rest := [other for other in needed_papers if other is not paper]) and suffice(rest):
                needed_papers = rest
    return [needed_papers]


def traits_of(outcome: AwardOutcome) -> Traits:
    """Flatten an outcome into pairs of a field's name and an award or grade in it."""
    return {
        (part, code)
        for part, value in outcome._asdict().items()
        if value
        for code in (value if isinstance(value, tuple) else [str(value)])
    }


def changed_traits(before: AwardOutcome, now: AwardOutcome) -> Traits:
    """Return the parts of an outcome that a unit really gained or lost.

    Expected progress does not count, such as being granted an award for which it had a slot.
    Nor does a slot that merely comes or goes with eligibility for the award. A slot for the
    certificate of merit (Giấy khen) does not depend on such eligibility.
    """
    always_open: set[str] = set()  # eligible both before and now
    never_open: set[str] = set()  # ranked for without eligibility, as the certificate is
    if before.left == now.left:
        ranked_for = {code for o in (before, now) for code in (*o.inside, *o.tied, *o.outside)}
        always_open = {*before.open} & {*now.open}
        never_open = ranked_for - {*before.open, *now.open}
    # If no quota applied before, a slot under a new quota is no gain: the unit stood to get it.
    had_no_quota = before.open and not (before.inside or before.tied or before.outside)
    uncapped_awards = (*before.open, *never_open) if had_no_quota else ()
    expected_gains = {
        "inside": uncapped_awards,
        "tied": uncapped_awards,
        "nominated": now.nominated,
        "granted": [*_awards_in_reach(before), *_awards_in_reach(now)],
        "graded": (before.grade, now.grade),
    }
    had, has = traits_of(before), traits_of(now)
    # To stop waiting for a fact is no loss.
    losses = {(field, code) for field, code in had - has if field != "waiting"}
    gains = {
        (field, code) for field, code in has - had if code not in expected_gains.get(field, ())
    }
    # In these fields a change counts only if eligibility for the award stayed as it was.
    relevant_codes = {
        "inside": always_open | never_open,
        "tied": always_open | never_open,
        "outside": (always_open | never_open) if had_no_quota else always_open,
        "waiting": always_open,
    }
    return {
        (field, code)
        for field, code in losses | gains
        if field not in relevant_codes or code in relevant_codes[field]
    }


def _awards_in_reach(outcome: AwardOutcome) -> list[str]:
    """Return the awards that a unit is eligible or has a slot for, unless it ranks too low."""
    return [code for code in (*outcome.open, *outcome.inside) if code not in outcome.outside]


@reckoned
def outcome_causes(
    reckoning: Reckoning, season: str, cluster: str, on: date, since: BaselineKind
) -> Mapping[tuple[str, int], Sequence[CausingDocument]]:
    """Return the causes of each gain or loss in a cluster, since baselines of the kind `since`.

    The keys are pairs of a unit and its baseline's position. The causes are in date order.
    """
    from ledger.questions.supposing.effect import effect  # noqa: PLC0415 — `explain` seldom needs it

    # `True` is `reviews`: replay from the first score on.
    year = replayed_year(reckoning, season, cluster, on, True)  # noqa: FBT003
    # Maps the position of each event that a correction replaced to its current version.
    present = successors(chain(*map(standing, year.events.values())))

    def without(positions: frozenset[int], undone: ActEvents) -> SeasonSnapshot:
        # A late document may have changed the size of a change that was typed before it.
        undone = tuple(present.get(event.position, event) for event in undone)
        # Without a move between clusters, a unit would be in a neighbouring one.
        results = [
            effect(
                reckoning,
                season,
                result.cluster,
                positions,
                _reversing_amounts(undone, result.units),
            ).after
            for result in year.now.results
        ]
        units = {unit: member for result in results for unit, member in result.units.items()}
        return replace(year.now, units={**year.now.units, **units}, results=results)

    changes = [
        (history, baseline)
        for history in compared_outcomes(reckoning, season, cluster, on).values()
        for baseline in history.baselines
        if baseline.kind == since and changed_traits(baseline.outcome, history.outcome)
    ]
    if not changes:
        return {}
    candidates = _candidates(year, present)
    reaches = _affected_units(reckoning, year.now, candidates)
    causes = {}
    for history, baseline in changes:
        unit = history.unit
        near = [act for act, units in zip(candidates, reaches, strict=True) if unit in units]
        causes[unit, baseline.position] = [*_causes(year, near, without, history, baseline)]
    return causes


def _affected_units(
    reckoning: Reckoning, year_state: SeasonSnapshot, candidates: Sequence[_Candidate]
) -> list[Collection[str]]:
    """Return for each candidate the units whose outcome could differ without it.

    This saves what-ifs. If units do not compete, a command on which no event depends affects
    only the units that it names.
    """
    from ledger.questions.supposing.effect import cluster_events  # noqa: PLC0415 — as above

    streams = {event.stream for act in candidates for event in act.changes}
    may_compete = any(kind.owns(s) for s in streams for kind in (Season, Cluster, Guidance))
    if may_compete or len(year_state.results) != 1 or year_state.results[0].needs_placing:
        return [year_state.units] * len(candidates)
    leaf_positions = cluster_events(
        reckoning, year_state.season, year_state.results[0].cluster
    ).independent_events
    reaches: list[Collection[str]] = []
    for act in candidates:
        if all(event.position in leaf_positions for event in act.changes):
            reaches.append({unit for event in act.changes for unit in units_of(event)})
        else:
            reaches.append(year_state.units)
    return reaches


def main_changed_fields(before: AwardOutcome, now: AwardOutcome) -> tuple[str, ...]:
    """Return the most important outcome field that changed; causes are judged by it alone.

    `inside` and `tied` are returned together, since a slot and a tie for it form one scale.
    """
    part = min((part for part, _ in changed_traits(before, now)), key=_WEIGHTIEST_FIRST.index)
    return _SLOT_FIELDS if part in _SLOT_FIELDS else (part,)


def has_gained(before: AwardOutcome, now: AwardOutcome, rules: Sequence[Regulation]) -> bool:
    """Return whether a change of outcome is a gain, judging by `main_changed_fields`."""
    part = main_changed_fields(before, now)
    if part == ("graded",) and not before.graded:
        before = before._replace(graded=now.grade)
    has_risen = outcome_sort_key(now, part, rules) > outcome_sort_key(before, part, rules)
    more_is_worse = part[0] in {"left", "outside", "waiting"}
    return not has_risen if more_is_worse else has_risen


def outcome_sort_key(
    outcome: AwardOutcome, part: Collection[str], rules: Sequence[Regulation]
) -> list[tuple[int, bool, str]]:
    """Return a key that is greater for an outcome with higher awards or grades in `part`."""
    ranks = {
        code: rank
        for edition in rules
        for code, rank in {**edition.rank, **edition.grade_rank}.items()
    }
    traits = ((field, code) for field, code in traits_of(outcome) if field in part)
    # Rank 0 is the highest award. For the same award, a sure slot beats a tie.
    keys = ((-ranks.get(code, 0), field != "tied", code) for field, code in traits)
    return sorted(keys, reverse=True)


def _candidates(year: ReplayedYear, present: Mapping[int, AnyRecorded]) -> list[_Candidate]:
    """Return the commands that changed points or a fact, in date order.

    A correction is represented by its error declarations, which a what-if reads as the whole
    correction. A first party rating is no candidate: without it the fact would be missing, not
    different.
    """
    wrong = set[int]().union(*map(mistaken_positions, year.events.values()))
    ratings = {r.position for r in first_ratings(year.events)}

    def valid(events: ActEvents) -> ActEvents:
        own_events = (r for r in events if r.position not in ratings)
        today = (present.get(r.position) if r.position in wrong else r for r in own_events)
        return tuple({r.position: r for r in today if r}.values())

    candidates = []
    for act in year.acts:
        shown_events = act.shown_events
        if declarations := {r.stream: r for r in reversed(act.amendment) if is_correction(r)}:
            candidates.append(_Candidate(act, shown_events, (*declarations.values(),)))
        elif changes := tuple(filter(is_change, valid(act.events))):
            # Without a self-score that was typed again, the unit would have the one before it.
            voids = [d for r in changes for d in _voided_self_score(r, year.events[r.stream])]
            shown_events = valid(shown_events) or changes
            candidates.append(_Candidate(act, (*shown_events, *voids), (*voids, *changes)))
    return candidates


def _voided_self_score(event: AnyRecorded, history: Sequence[AnyRecorded]) -> ActEvents:
    """Return the error declaration of the self-score that an event replaces, if it is one."""
    if type(event.facts) is not SelfScoreSubmitted:
        return ()
    earlier = [r for r in history if r.position < event.stands_at]
    submissions = [r.position for r in earlier if type(r.facts) is SelfScoreSubmitted]
    declarations = (r for r in earlier if type(r.facts) is EnteredInError and not r.corrects)
    return tuple(r for r in declarations if r.facts.position in submissions[-1:])


def _causes(
    year: ReplayedYear,
    candidates: Sequence[_Candidate],
    without: Callable[[frozenset[int], ActEvents], SeasonSnapshot],
    history: OutcomeHistory,
    baseline: Baseline,
) -> Iterator[CausingDocument]:
    """Yield the causes of one unit's change since a baseline; none if no document explains it.

    `without` computes the what-if. It takes the positions to leave out, and the events whose
    amounts to reverse.
    """
    unit, part = history.unit, main_changed_fields(baseline.outcome, history.outcome)
    rules = (*history.regulations.values(), year.now.units[unit].rules)
    height = partial(outcome_sort_key, part=part, rules=rules)
    present_height = height(history.outcome)
    was_higher = height(baseline.outcome) > present_height

    def is_back(year_state: SeasonSnapshot) -> bool:
        # Only the direction counts: without a deduction, a unit may rise above its old slot.
        new_height = height(year_state.outcome(unit))
        return new_height > present_height if was_higher else new_height < present_height

    def moves_back(*papers: Iterable[AnyRecorded]) -> bool:
        return is_back(without(frozenset(r.position for r in chain(*papers)), ()))

    whole_papers = {event.position: act.changes for act in candidates for event in act.changes}

    def suffice_by_size(papers: Sequence[ActEvents]) -> bool:
        # A table's other rows count too: they may have moved a rival just as far.
        tables = [whole_papers[paper[0].position] for paper in papers]
        return all(is_back(without(frozenset(), (*chain(*side),))) for side in (papers, tables))

    def suffice(subset: Sequence[_Candidate]) -> bool:
        return moves_back(*(act.changes for act in subset))

    for cause in _sufficient_candidates(history, baseline, candidates, suffice):
        # Narrow each document to the events that matter, while the others are left out too.
        papers = [act.changes for act in cause]
        for index, paper in enumerate(papers):
            other_papers = (*papers[:index], *papers[index + 1 :])
            papers[index] = _narrow_to_one_unit(paper, unit, partial(moves_back, *other_papers))
        # Blame only the documents whose amounts made the difference. The others are later changes
        # of the same criteria, which the what-if must still leave out.
        blamed_papers = _needed_by_size(papers, suffice_by_size)
        later = [r.position for paper in papers if paper not in blamed_papers for r in paper]
        blamed_acts = [
            act for act, paper in zip(cause, papers, strict=True) if paper in blamed_papers
        ]
        omissions = [[r.position for r in paper] for paper in blamed_papers]
        omissions[-1] += later
        supposed_state = without(frozenset(chain(*omissions)), ()).state(unit)
        for act, positions in zip(blamed_acts, omissions, strict=True):
            shown_positions = tuple(event.position for event in act.shown_events)
            decisive = tuple(position for position in shown_positions if position in positions)
            yield CausingDocument(
                events=act.shown_events, decisive_positions=decisive or shown_positions,
                omissions=omissions, state_without=supposed_state,
                is_correction=is_correction(act.changes[0]), later_positions=later,
            )  # fmt: skip


def _sufficient_candidates(
    history: OutcomeHistory,
    baseline: Baseline,
    candidates: Sequence[_Candidate],
    suffice: Callable[[Sequence[_Candidate]], bool],
) -> list[Sequence[_Candidate]]:
    """Return the single or joint causes since a baseline; use last resorts only if need be."""
    acts = _candidates_since(baseline, history, candidates)
    last_resorts = _last_resorts(history, baseline)
    ordinary_acts = [act for act in acts if act.replayed.when not in last_resorts]
    causes = causes_among(ordinary_acts, suffice)
    if not causes and len(acts) > len(ordinary_acts):
        return causes_among(acts, suffice)
    return causes


def _candidates_since(
    baseline: Baseline, history: OutcomeHistory, candidates: Sequence[_Candidate]
) -> list[_Candidate]:
    """Return the candidates that came after a baseline, and that it does not already count."""
    # The first baseline counts the rivals' first scores, and with them their admission.
    admitted_by = max(history.counted_acts, default=BEGINNING)
    acts = []
    for act in candidates:
        when = act.replayed.when
        is_admission = Cluster.owns(act.replayed.events[0].stream) and when < admitted_by
        if when > baseline.when and when not in history.counted_acts and not is_admission:
            acts.append(act)
    return acts


def _needed_by_size(
    papers: Sequence[ActEvents], suffice: Callable[[Sequence[ActEvents]], bool]
) -> Sequence[ActEvents]:
    """Return the joint causes whose amounts really made the difference.

    A what-if keeps the points that a later event set, so any change after a deduction on the same
    criterion looks necessary.
    """
    events = [*chain(*papers)]
    lines = [(event.stream, line) for event in events for line in line_movements(event.facts)]
    shares_line = len({(stream, line.criterion) for stream, line in lines}) < len(lines)
    has_amounts = all(
        line_movements(event.facts) and type(event.facts) is not SelfScoreSubmitted
        for event in events
    ) and all(line.before is not None for _, line in lines)
    if not (papers[1:] and shares_line and has_amounts):
        return papers
    return next(iter(causes_among(papers, suffice)), papers)


def _reversing_amounts(
    events: ActEvents, units: Collection[str]
) -> tuple[tuple[str, str, Decimal], ...]:
    """Return the (unit, criterion, points) that reverse the events' changes for these units."""
    return tuple(
        (unit, line.criterion, line.before - line.after)
        for event in events
        for line in line_movements(event.facts)
        if line.before is not None and (unit := Scorecard.part(event.stream, "unit")) in units
    )


def _last_resorts(history: OutcomeHistory, baseline: Baseline) -> set[DayKey]:
    """Return the `when` of the steps that are blamed only if nothing else explains a change.

    The first quota document only reveals which slots the points had already won. A step that
    restores an earlier outcome and total is taken to correct a typo.
    """
    last_resorts, earlier_states = set(), set()
    for step in history.steps_since(baseline):
        had_places = step.before.inside or step.before.tied or step.before.outside
        is_first_quota = Guidance.owns(step.events[0].stream) and not had_places
        if step.changed_outcome and (
            is_first_quota or (step.after, step.total_after) in earlier_states
        ):
            last_resorts.add(step.when)
        earlier_states.add((step.before, step.total_before))
    return last_resorts


def _narrow_to_one_unit(
    paper: ActEvents, unit: str, suffice: Callable[[ActEvents], bool]
) -> ActEvents:
    """Narrow a document on several units to one unit's events, if those alone are the cause.

    The events of `unit` are tried first. If no unit's events suffice, return the whole
    document.
    """
    streams = dict.fromkeys(r.stream for r in sorted(paper, key=lambda r: not is_about(unit, r)))
    # A correction goes as a whole, and so does an act that moves units between clusters.
    if len(streams) == 1 or any(is_correction(r) or Cluster.owns(r.stream) for r in paper):
        return paper
    rows = (tuple(r for r in paper if r.stream == stream) for stream in streams)
    return next(filter(suffice, rows), paper)


def is_about(unit: str, recorded: AnyRecorded) -> bool:
    """Return whether an event is in one of a unit's streams, or names the unit."""
    return recorded.stream.endswith(f"/{unit}") or unit in recorded.facts.concerns()


def is_change(recorded: AnyRecorded) -> bool:
    """Return whether an event changes points or a fact, rather than only a scorecard's stage."""
    if lines := line_movements(recorded.facts):
        return any(line.before != line.after for line in lines)
    return type(recorded.facts) not in {ReviewOpened, ReviewCompleted, ScoresAgreed, ScoreVerified}
