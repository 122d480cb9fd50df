"""Build `UnitRecord`: a unit's self-score, each later change, and what reprimands cost it.

This is the per-unit input of the signals, which point inspectors to suspicious scoring. A line is
one criterion of the unit's scorecard (card), and a paper is a reprimand document, for which points
are deducted. A `Posting` holds a line's points before and after an event, and the running total.
A reviewer may also state points (a "figure") for a whole group of criteria, without itemising them.
Itemising them later only moves points within the group, and must not count as a second change.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from itertools import groupby
from statistics import median
from typing import NamedTuple

from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    ExplanationGiven,
    Layer,
    ResultNotified,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_early_decision, is_self_score_restatement
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.inspection.signals.view import NO_POINTS, SignalFigure
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded, Recorded
from ledger.kernel.values import SCALE, DocumentRef
from ledger.projections.cluster_result import MemberResult
from ledger.projections.day_order import in_day_order, is_before
from ledger.projections.entry_keys import EntryKey
from ledger.projections.reprimand_account import Account, DeductedBy
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.corrections import has_given_reason, original_entry_key
from ledger.questions.scoring.reprimand_states import Listed, accounts_on
from ledger.questions.supposing.supposed_cards import present_points
from ledger.rulebook.case import Facts
from ledger.rulebook.unitemised import codes_below, enclosing_groups, rest_of


class ScoreChange(NamedTuple):
    """One event's change to one criterion; a first scoring is compared with the self-score.

    `is_deduction`: it is for a valid reprimand. `is_judged`: it is the reviewer's own judgement,
    neither for a reprimand nor its reversal. `is_prompted`: it was made at the meeting, by the
    council on a dispute, or after the unit's explanation or disagreement on the criterion.
    `is_late`: it is judged, unprompted, and made after the result was first notified.
    `is_explained`: it has a reason, even an erased one, or a document.
    """

    event: AnyRecorded
    criterion: str
    before: Decimal
    after: Decimal
    is_deduction: bool
    is_judged: bool
    is_prompted: bool
    is_late: bool
    is_explained: bool

    @property
    def position(self) -> int:
        """The position of its event."""
        return self.event.position

    @property
    def on(self) -> date:
        """The effective date of its event."""
        return self.event.on

    @property
    def points(self) -> Decimal:
        """The points that the line gained; below zero if it lost some."""
        return self.after - self.before


class ReprimandDeduction(NamedTuple):
    """The points, above zero, that one event took for a reprimand, and from which lines.

    Unless it `is_exact`, that is the most which the event may have taken for it.
    """

    position: int
    by: DeductedBy
    points: Decimal
    criteria: tuple[str, ...]
    is_exact: bool = True


class UnitReprimand(NamedTuple):
    """A valid reprimand that names a unit; `batch_position` is the position of its batch.

    `deductions` are in order, without those that were given back.
    """

    batch: str
    code: str
    kind: str
    document: DocumentRef
    batch_position: int
    deductions: tuple[ReprimandDeduction, ...]
    cost_bounds: tuple[Decimal, Decimal] = (NO_POINTS, NO_POINTS)
    """The lower and upper bound of the points that it currently costs the unit."""
    is_returned: bool = False
    """Whether the council gave back points that it had cost."""


@dataclass(frozen=True, kw_only=True)
class UnitRecord:
    """A unit since its last self-score. `has_left`: it left its cluster before the season's end.

    `lines` are its present points, with the self-score where nobody has scored a line yet; `total`
    is their total, and `net_change` the sum of its judged changes. `notice` is the event that first
    notified it of its result. `facts` are its party rating, discipline and so on, without points.
    """

    code: str
    name: str
    cluster: str
    has_left: bool
    card: Scorecard
    self_score: Recorded[SelfScoreSubmitted]
    notice: Recorded[ResultNotified] | None
    lines: Mapping[str, Decimal]
    total: Decimal
    net_change: Decimal
    changes: tuple[ScoreChange, ...]
    reprimands: tuple[UnitReprimand, ...]
    facts: Facts
    postings: tuple[Posting, ...]

    @property
    def judged_changes(self) -> list[ScoreChange]:
        """The changes that were a reviewer's own judgement, not deductions for reprimands."""
        return [change for change in self.changes if change.is_judged]

    def net_by_criterion(self, changes: Sequence[ScoreChange]) -> dict[str, Decimal]:
        """Return by criterion the sum of `changes`, less what other changes reversed since.

        For example, +6 and then another change of -2 leave +4. Wholly reversed ones are omitted.
        """
        chosen_lines = {(change.position, change.criterion) for change in changes}
        chosen_points: dict[str, Decimal] = {}
        others_since: dict[str, Decimal] = {}
        for change in self.changes:
            line = change.criterion
            if (change.position, line) in chosen_lines:
                chosen_points[line] = chosen_points.get(line, NO_POINTS) + change.points
            elif line in chosen_points:
                others_since[line] = others_since.get(line, NO_POINTS) + change.points
            elif self.card.groups and not change.is_deduction:
                # A later figure for a group can take back what its criteria have gained or lost.
                unspent = change.points
                for code in chosen_points.keys() & codes_below(self.card.groups, line):
                    so_far = others_since.get(code, NO_POINTS)
                    still_standing = surviving_points(
                        chosen_points[code], chosen_points[code] + so_far
                    )
                    taken_back = surviving_points(unspent, -still_standing)
                    others_since[code] = so_far + taken_back
                    unspent -= taken_back
        net = {
            line: surviving_points(points, points + others_since.get(line, NO_POINTS))
            for line, points in chosen_points.items()
        }
        return {line: points for line, points in net.items() if points}

    def points(self, code: str) -> Decimal | None:
        """Return the present points of a criterion, or of a group whose figure was stated."""
        is_group = code in self.card.groups
        return self.card.group_figure(code, self.lines) if is_group else self.lines.get(code)

    def unitemised_cut(self, lines: Iterable[str]) -> Decimal:
        """Return the points deducted from the groups containing `lines`, on no named criterion."""
        groups = {g for line in lines for g in enclosing_groups(self.card.groups, line)}
        return max(
            -sum((self.lines.get(rest_of(g), NO_POINTS) for g in groups), NO_POINTS), NO_POINTS
        )

    def unreversed(self, changes: Sequence[ScoreChange]) -> tuple[list[ScoreChange], Decimal]:
        """Return the changes that were not wholly taken back, and the points left of them."""
        net = self.net_by_criterion(changes)
        return [c for c in changes if c.criterion in net], sum(net.values(), NO_POINTS)

    def total_at(self, order: tuple[int, int]) -> Decimal:
        """Return the unit's total as of an event's `order`; at the earliest, its first total."""
        until = (row for row in reversed(self.postings) if row.event.order <= order)
        return next(until, self.postings[0]).total

    def totals_around(self, changes: Sequence[ScoreChange]) -> tuple[Decimal, Decimal]:
        """Return its totals before the first and after the last of some changes."""
        first = next(
            row for row in self.postings
            if row.event.position == changes[0].position and row.kind != "REMAINDER"
        )  # fmt: skip
        return first.total - first.effect, self.total_at(changes[-1].event.order)

    def on_scale(self, points: int) -> Decimal:
        """Convert points from a scale of 1000 to this scorecard's scale."""
        return points * self.card.scale.total / SCALE

    @property
    def own_total(self) -> Decimal:
        """The total of the self-score, with formulas as all units' results leave them."""
        total, _ = self.card.total_and_missing(Layer.SELF)
        return self.self_score.facts.total if total is None else total

    def per_cent(self, points: Decimal) -> Decimal:
        """Return points in per cent of this card's scale, by which units are compared."""
        return points * 100 / (self.card.scale.total or 1)

    def peer_figures(self, peers: Iterable[UnitRecord]) -> Iterator[SignalFigure]:
        """Yield figures for a chart: this unit's net judged change, then each peer's."""
        for unit in (self, *peers):
            yield SignalFigure(
                name=f"Thay đổi khi rà soát của {unit.name}", value=unit.net_change,
                part="OWN" if unit is self else "PEER", unit=unit.code,
            )  # fmt: skip

    def figures(self, changes: Iterable[ScoreChange]) -> Iterator[SignalFigure]:
        """Yield the recorded points that each of some changes set."""
        for change in changes:
            yield SignalFigure(
                name=f"Điểm tiêu chí {change.criterion} sau thay đổi", value=change.after,
                position=change.position, unit=self.code, criterion=change.criterion,
            )  # fmt: skip


def surviving_points(points: Decimal, net: Decimal) -> Decimal:
    """Return how much of a change of `points` survives, if all changes add up to `net`.

    >>> [int(surviving_points(Decimal(6), Decimal(net))) for net in (9, 4, -2)]
    [6, 4, 0]
    """
    # The median clamps `net` to the range between 0 and `points`, whatever their signs.
    return median((NO_POINTS, points, net))


def points_of(changes: Iterable[ScoreChange]) -> Decimal:
    """Return the sum of changes."""
    return sum((change.points for change in changes), NO_POINTS)


def unit_record(
    member: MemberResult,
    *,
    name: str,
    cluster: str,
    left: bool,
    papers: Sequence[Listed],
    first_disputes: Mapping[str, AnyRecorded],
    reasoned_commands: Collection[object] = (),
) -> UnitRecord:
    """Return the record of a member that has a self-score.

    `papers` are the reprimands that name the unit. `first_disputes` has
    for a line the unit's first disagreement on it. `reasoned_commands` are the
    commands whose author gave a reason on the check page.
    """
    card, rules = member.card, member.rules
    facts = member.facts._replace(points=None, zero=False)
    self_score, *since = (event for event in card.past if event.position >= card.submitted_at)
    notice = next(
        (event for event in in_day_order(since) if type(event.facts) is ResultNotified), None
    )
    # An early decision counts on top of a self-score that was sent after it.
    earlier = (event for event in card.past if event.position < card.submitted_at)
    early = [event for event in earlier if is_early_decision(event.facts)]
    postings = tuple(statement([*early, self_score, *since]))
    moves = list(_moves(postings))
    unit_papers = tuple(_unit_papers(card, papers))
    deductions = (deduction for paper in unit_papers for deduction in paper.deductions)
    deducted_lines = {(cost.position, code) for cost in deductions for code in cost.criteria}
    statements = _first_statements(card, since, first_disputes)
    reviewers = {Role.HEAD, Role.DEPUTY} if rules.scoring.review else {Role.STANDING_BODY}
    changes = []
    for event, criterion, before, after in moves:
        is_deduction = (event.position, criterion) in deducted_lines
        by_hand = type(event.facts) in {CriterionScored, CriterionAdjusted}
        is_judged = by_hand and event.author.role in reviewers and not is_deduction
        is_prompted = _is_prompted(event, statements.get(criterion))
        is_after_notice = notice is not None and is_before(notice, event)
        change = ScoreChange(
            event=event,
            criterion=criterion,
            before=before,
            after=after,
            is_deduction=is_deduction,
            is_judged=is_judged,
            is_prompted=is_prompted,
            is_late=is_judged and not is_prompted and is_after_notice,
            is_explained=_is_explained(event, reasoned_commands),
        )
        changes.append(change)
    if card.groups:
        changes = _without_itemising(card, changes, original_entry_key(member.card_events))
    return UnitRecord(
        code=member.unit, name=name, cluster=cluster, has_left=left, card=card,
        self_score=self_score, notice=notice, lines=present_points(card), total=postings[-1].total,
        changes=tuple(changes),
        net_change=points_of(change for change in changes if change.is_judged),
        reprimands=unit_papers, facts=facts, postings=postings,
    )  # fmt: skip


def _is_prompted(event: AnyRecorded, first_statement: AnyRecorded | None) -> bool:
    """Return whether a change was made at the meeting, on a dispute, or after the unit spoke."""
    facts = event.facts
    return (
        (type(facts) is CriterionAdjusted and facts.is_of_meeting)
        or (type(facts) is CouncilScoreDetermined and facts.dispute is not None)
        or (first_statement is not None and is_before(first_statement, event))
    )


def _is_explained(event: AnyRecorded, reasoned_commands: Collection[object]) -> bool:
    """Return whether a change has a reason, even an erased one, or a document."""
    return bool(
        event.commitment
        or event.facts.reason
        or documents_of(event.facts)
        or has_given_reason(event, reasoned_commands)
    )


def _unit_papers(card: Scorecard, papers: Sequence[Listed]) -> Iterator[UnitReprimand]:
    """Yield the standing reprimands of a scorecard's season, each with what it cost the unit."""
    accounts = accounts_on(card, papers)
    season = Scorecard.part(card.stream, "season")
    for paper in papers:
        # A `Listed` view ignores scorecards, so a valid reprimand is UNAPPLIED even if deducted.
        view = paper.view
        if view.state == "UNAPPLIED" and (view.belongs_to or view.season) == season:
            account = accounts[paper.account_key(season)]
            yield UnitReprimand(
                batch=view.batch,
                code=view.code,
                kind=view.kind,
                document=view.document,
                batch_position=view.forwarded,
                deductions=(*_costs(account),),
                cost_bounds=(account.least, account.most),
                is_returned=account.is_relieved,
            )


def _first_statements(
    card: Scorecard, events: Iterable[AnyRecorded], first_disputes: Mapping[str, AnyRecorded]
) -> dict[str, AnyRecorded]:
    """Return by line the unit's first explanation or disagreement on it."""
    statements = [*first_disputes.items()]
    statements += ((r.facts.criterion, r) for r in events if type(r.facts) is ExplanationGiven)
    first: dict[str, AnyRecorded] = {}
    for code, event in statements:
        # Speaking about a group is speaking about its criteria, and its figure may answer for one.
        for line in (code, *codes_below(card.groups, code), *enclosing_groups(card.groups, code)):
            if line not in first or is_before(event, first[line]):
                first[line] = event
    return first


def _without_itemising(
    card: Scorecard, changes: Sequence[ScoreChange], entry_of: EntryKey
) -> list[ScoreChange]:
    """Return the changes without points that one command only shifted within a group.

    A change to a group's figure cancels the opposite changes that the same command made to
    its criteria. A deduction for a reprimand is never cancelled: the group's earlier
    reductions, which already contained it, are reduced instead.
    """
    remaining = [*changes]

    def cancel_out(index: int, other_index: int, limit: Decimal | None = None) -> None:
        """Shrink two opposite changes by the points that they have in common, up to `limit`."""
        change, other = remaining[index], remaining[other_index]
        common = surviving_points(change.points, -other.points)
        if limit is not None:
            common = surviving_points(common, limit)
        remaining[index] = change._replace(before=change.before + common)
        remaining[other_index] = other._replace(before=other.before - common)

    for index, change in enumerate(changes):
        group_criteria = codes_below(card.groups, change.criterion)
        earlier_changes = changes[:index] if group_criteria else ()  # only a group has criteria
        deducted_points = NO_POINTS
        for earlier_index, earlier in enumerate(earlier_changes):
            is_in_group = earlier.criterion in group_criteria
            if is_in_group and entry_of(earlier.event) == entry_of(change.event):  # same command
                if earlier.is_deduction:
                    deducted_points += earlier.points
                else:
                    cancel_out(index, earlier_index)
        if not deducted_points:
            continue
        # Take the deduction out of the group's own earlier changes, the latest first.
        for earlier_index in reversed(range(index)):
            earlier = changes[earlier_index]
            if earlier.criterion == change.criterion and not earlier.is_deduction:
                old_points = remaining[index].points
                cancel_out(index, earlier_index, limit=-deducted_points)
                deducted_points += old_points - remaining[index].points
    return [change for change in remaining if change.points]


def _moves(postings: Sequence[Posting]) -> Iterator[tuple[AnyRecorded, str, Decimal, Decimal]]:
    """Yield each line that somebody moved, with its points before and after.

    A formula's recomputation is nobody's change. Neither are a line's first points where units do
    not score themselves.
    """
    seen_lines = set()
    for row in postings:
        facts, line = row.event.facts, row.criterion
        provisional = (
            type(facts) is CriterionScored and facts.no_self_score and line not in seen_lines
        )
        seen_lines.add(line)
        is_change = row.kind in {"SCORING", "CHANGE"} and not is_self_score_restatement(facts)
        if line and row.amount and is_change and not provisional:
            yield row.event, line, row.before, row.after


def _costs(account: Account) -> Iterator[ReprimandDeduction]:
    """Yield a reprimand's unreturned deductions, one per event.

    If it may still cost points but no deduction is marked unreturned, yield the first.
    """
    # Amounts may be known only as a range, from `least` to `most` points.
    deductions = [cut for cut in account.deductions if cut.most and account.most]
    unreturned_cuts = [cut for cut in deductions if cut.unreturned] or deductions[:1]
    for position, group in groupby(unreturned_cuts, lambda cut: cut.event.position):
        cuts = list(group)
        least = sum((cut.least for cut in cuts), NO_POINTS)
        most = sum((cut.most for cut in cuts), NO_POINTS)
        criteria = tuple(cut.criterion for cut in cuts)
        yield ReprimandDeduction(position, cuts[0].by, most, criteria, is_exact=least == most)
