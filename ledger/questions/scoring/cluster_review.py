"""Query: the review (rà soát điểm) of a cluster's scorecards, with all its units side by side.

The cluster's head checks the units' self-scores one criterion at a time, comparing each
unit's result and evidence. The reviewer's to-do list (`ReviewTask`) is derived from the events.

A «figure» is a number of points, and an «act» is a command. An «issue» is a version of a
criteria table. Points may be stated for a whole group of criteria; the «rest» is the
difference between those points and the sum of the group's criteria.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet, Criterion
from ledger.aggregates.evidence import Evidence, EvidenceProvided
from ledger.aggregates.scorecard import (
    CardStage,
    Layer,
    Scorecard,
    SelfScoreSubmitted,
    head_only_changes,
)
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef, Points, viet, viet_signed, viet_whole
from ledger.ledger import Ledger
from ledger.projections.rosters import season_members
from ledger.questions.answer import Answer, cut_view, no_cluster, season_at
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.scoring.charges import charges_of
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.calendar import duties_of_cluster
from ledger.rulebook.leadership import VIET_LEADS
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.scale import codes_under
from ledger.rulebook.total_line import TOTAL_LINE, TOTAL_NAME
from ledger.rulebook.unitemised import itemises_question, rest_name, rest_of

_NOT_SENT = frozenset({CardStage.EMPTY, CardStage.RETURNED})
_Table = Mapping[str, Criterion]
_OPEN = frozenset({CardStage.REVIEW, CardStage.REVIEWED})


@dataclass(frozen=True, kw_only=True)
class ReviewedUnit:
    """A member unit; `leads` is its leader's title, `lacking` counts its unscored criteria."""

    unit: str
    stage: CardStage
    leads: str | None = None
    total: Points | None = None
    lacking: int = 0


class ReviewedFigure(NamedTuple):
    """A unit's own points on a criterion, and those that stand now."""

    own: Points | None
    now: Points | None
    instead: Criterion | None = None
    """What the code means on the unit's card, if that is not the criterion of the row."""

    @property
    def is_changed(self) -> bool:
        """Return whether somebody has set other points than the unit's."""
        return self.now is not None and self.own is not None and self.now != self.own


@dataclass(frozen=True, kw_only=True)
class ReviewedRow:
    """A criterion with the figures of the units that are scored on it, by unit; or a heading."""

    criterion: Criterion
    figures: Mapping[str, ReviewedFigure]

    @property
    def is_heading(self) -> bool:
        """Return whether it only groups others."""
        return self.criterion.type is None


@dataclass(frozen=True, kw_only=True)
class ReviewTask:
    """Something to look at before the review can be completed, and the act that settles it."""

    says: str
    unit: str | None = None
    criterion: str | None = None
    act: str | None = None
    asked: Mapping[str, str | int] = field(default_factory=dict)
    """What the act's form is opened with."""


@dataclass(frozen=True, kw_only=True)
class UnitOnCriterion:
    """What is known of one unit on one criterion: its result, its evidence, what others sent."""

    unit: str
    stage: CardStage
    scored_by: str | None
    figure: ReviewedFigure
    measured: str | None = None
    note: str | None = None
    evidence: tuple[DocumentRef, ...] = ()
    # Evidence that was provided separately; `evidence` came with the self-score.
    handed: tuple[DocumentRef, ...] = ()
    itemising: str = ""
    """If an enclosing group has a rest: the question whether a change is already part of it."""
    explained: int | None = None
    """The event of an explanation that is not answered yet."""


class ClusterReview(Answer):
    """The review of a cluster; `open` are the units on the criterion that was asked for."""

    season: str
    cluster: str
    units: tuple[ReviewedUnit, ...]
    rows: tuple[ReviewedRow, ...]
    awaited: tuple[ReviewTask, ...]
    criterion: Criterion | None = None
    open: tuple[UnitOnCriterion, ...] = ()
    rests: Mapping[str, Mapping[str, Points]] = {}
    """By name and unit, what the figures stated for groups differ by from their criteria."""

    def neighbour_criterion(self, step: int) -> str | None:
        """Return the criterion `step` rows from the selected one; None beyond either end."""
        leaves = [row.criterion.code for row in self.rows if not row.is_heading]
        if self.criterion is None or self.criterion.code not in leaves:
            return None
        index = leaves.index(self.criterion.code) + step
        return leaves[index] if 0 <= index < len(leaves) else None


def cluster_review(
    ledger: Ledger, season: str, cluster: str, criterion: str | None = None
) -> ClusterReview:
    """Return a cluster's current review, with each unit's details on `criterion` if given.

    Raises `Unknown` if there is no such season, cluster or criterion.
    """
    cut, moment = ledger.cut(None)
    year = season_at(ledger, season, cut)
    state = ledger.state(Cluster, cluster, until=cut)
    if not state.version:
        raise no_cluster(cluster)
    members = [m.unit for m in season_members(state, year) if m.left_on is None]
    cards = _cards(ledger, season, members, cut)
    table, on_cards = _tables(ledger, season, cluster, cards, cut)
    open_criterion = table.get(criterion or "")
    if criterion == TOTAL_LINE and open_criterion is None:
        open_criterion = Criterion(code=TOTAL_LINE, name="Tổng điểm")
    if criterion and open_criterion is None:
        raise Unknown(
            phrase(
                "bộ tiêu chí của cụm, khối {cluster} không có tiêu chí {criterion}",
                cluster=cluster,
                criterion=criterion,
            )
        )
    rests = defaultdict[str, dict[str, Decimal]](dict)
    for unit, card in cards.items():
        for group in card.groups:
            rests[rest_name(group)][unit] = card.figures(Layer.COUNCIL).get(rest_of(group), NOTHING)
    if open_criterion and open_criterion.type is None:
        cards = {
            unit: _with_group(card, open_criterion.code, on_cards.get(unit, {}))
            for unit, card in cards.items()
        }
    open_row = _row(open_criterion, cards, on_cards) if open_criterion else None
    return ClusterReview(
        as_of=cut_view(moment),
        season=season,
        cluster=cluster,
        units=tuple(
            ReviewedUnit(
                unit=unit,
                stage=card.stage,
                leads=_leads(state, unit, ledger.today(), season),
                total=card.total,
                lacking=len(_unscored_criteria(card, Layer.COUNCIL)),
            )
            for unit, card in cards.items()
        ),
        rows=tuple(_row(row, cards, on_cards) for row in table.values()),
        awaited=tuple(_open_tasks(ledger, season, cluster, cards)),
        criterion=open_criterion,
        rests=dict(sorted(rests.items())),
        open=tuple(_units_on_criterion(ledger, season, cards, open_row, cut)) if open_row else (),
    )


def _unscored_criteria(card: Scorecard, layer: Layer) -> tuple[str, ...]:
    _, codes = card.total_and_missing(layer)
    return codes


def _cards(ledger: Ledger, season: str, members: Sequence[str], cut: Cut) -> dict[str, Scorecard]:
    streams = [Scorecard.stream_id(season, unit) for unit in members]
    cards = ledger.states_of(Scorecard, streams, cut)
    return {card.unit: card for card in cards}


def _tables(
    ledger: Ledger, season: str, cluster: str, cards: Mapping[str, Scorecard], cut: Cut
) -> tuple[_Table, dict[str, _Table]]:
    """Return all criteria on which any unit is scored, and each unit's own criteria table.

    A scorecard keeps the table version under which it was submitted, and a later version may
    reuse codes for other criteria. On a conflict, the latest version in use defines the code.
    """
    sets = [*ledger.states(CriteriaSet, season, cluster, until=cut).values()]
    elsewhere = {c.criteria for c in cards.values() if c.criteria} - {s.stream for s in sets}
    sets += ledger.states_of(CriteriaSet, sorted(elsewhere), cut)
    by_code: dict[str, Criterion] = {}
    on_cards: dict[str, _Table] = {}
    for criteria_set in sets:
        versions = {
            unit: card.criteria_version
            for unit, card in cards.items()
            if card.criteria == criteria_set.stream
        }
        tables = {
            number: {c.code: c for c in issue.criteria}
            for number, issue in criteria_set.sets.items()
        }
        on_cards |= {unit: tables.get(number, {}) for unit, number in versions.items()}
        versions_in_use = sorted({*versions.values()}, reverse=True)
        for number in versions_in_use or [criteria_set.latest_version]:
            for code, row in tables.get(number, {}).items():
                # A heading has no `type`, and gives way to a scored criterion with its code.
                if code not in by_code or (by_code[code].type is None and row.type is not None):
                    by_code[code] = row
    for card in (card for card in cards.values() if card.is_total_only):
        by_code[TOTAL_LINE] = Criterion(
            code=TOTAL_LINE,
            name=TOTAL_NAME,
            max=card.scale.highest_total,
            type="graded",
            scored_by="HEAD",
        )
    return by_code, on_cards


def _with_group(card: Scorecard, group: str, table: _Table) -> Scorecard:
    """Return a copy of `card` that knows which criteria make up `group`, a heading or the total."""
    if group in card.leaves:
        return card
    below = {*codes_under({code: row.parent for code, row in table.items()}, group)}
    return card.with_group(
        group, tuple(c for c in card.leaves if c in below or group == TOTAL_LINE)
    )


def _leads(cluster: Cluster, unit: str, today: date, season: str) -> str | None:
    """Return the Vietnamese title of the unit's leading role in the cluster, or None."""
    return next(
        (says for role, says in VIET_LEADS.items() if cluster.holder(role, today, season) == unit),
        None,
    )


def _row(
    criterion: Criterion, cards: Mapping[str, Scorecard], on_cards: Mapping[str, _Table]
) -> ReviewedRow:
    code = criterion.code
    others = {
        unit: on_card
        for unit, table in on_cards.items()
        if (on_card := table.get(code))
        and (on_card.name, on_card.max) != (criterion.name, criterion.max)
    }
    figures = {
        unit: ReviewedFigure(
            card.figure(code, Layer.SELF), card.figure(code, Layer.COUNCIL), others.get(unit)
        )
        for unit, card in cards.items()
        if code in (card.groups if criterion.type is None else card.leaves)
    }
    return ReviewedRow(criterion=criterion, figures=figures)


def _open_tasks(
    ledger: Ledger, season: str, cluster: str, cards: Mapping[str, Scorecard]
) -> Iterator[ReviewTask]:
    """Yield the reviewer's open tasks, in the order of the review procedure."""
    scoring = rules_for_wording(ledger, season).scoring
    if scoring.self:
        yield from _missing_self_scores(ledger, season, cluster, cards)
    else:
        unscored_units = (unit for unit, card in cards.items() if card.stage in _NOT_SENT)
        yield from (
            ReviewTask(says="chưa chấm", unit=unit, act="scorecard.enter")
            for unit in unscored_units
        )
    if submitted_cards := [card for card in cards.values() if card.stage is CardStage.SUBMITTED]:
        says = f"{len(submitted_cards)} phiếu đã gửi, chưa mở rà soát"
        yield ReviewTask(says=says, act="cluster.open-reviews")
    yield from _reprimands(ledger, season, cluster)
    if rules_for_wording(ledger, season).tariffs:  # it deducts points at fixed rates
        for unit, card in cards.items():
            charges = charges_of(ledger, season, unit) if card.stage in _OPEN else None
            if charges and charges.to_apply:
                says = f"còn {viet(charges.to_apply)} điểm chưa trừ theo mức quy định"
                yield ReviewTask(says=says, unit=unit, act="scorecard.adjust")
    for unit, card in cards.items():
        for position, criterion in _open_explanations(card).items():
            yield ReviewTask(
                says="đơn vị đã giải trình, chưa trả lời", unit=unit, criterion=criterion,
                act="scorecard.answer-explanation", asked={"explanation": position},
            )  # fmt: skip
    yield from _unconfirmed_changes(cards)
    yield from _missing_points(cards, "HEAD" if scoring.review else "STANDING_BODY")
    yield from _next_steps(cards)


def self_score_deadlines(ledger: Ledger, season: str, cluster: str) -> dict[str | None, date]:
    """Return by unit the last day for its self-score, if that has not passed."""
    duties = (
        duty
        for duty in duties_of_cluster(ledger, season, cluster)
        if duty.duty.startswith("SELF_SCORE")
    )
    return {duty.unit: duty.due for duty in duties if duty.due and duty.due >= ledger.today()}


def _missing_self_scores(
    ledger: Ledger, season: str, cluster: str, cards: Mapping[str, Scorecard]
) -> Iterator[ReviewTask]:
    """Yield a task for each missing self-score; it can be marked missed only after its deadline."""
    last_days = self_score_deadlines(ledger, season, cluster)
    for unit, card in cards.items():
        if card.stage in _NOT_SENT:
            if due := last_days.get(unit):
                yield ReviewTask(says=f"chưa gửi điểm tự chấm, hạn {due:%d/%m/%Y}", unit=unit)
            else:
                says = "chưa gửi điểm tự chấm; ghi nhận là không gửi"
                yield ReviewTask(says=says, unit=unit, act="scorecard.miss")


def _unconfirmed_changes(cards: Mapping[str, Scorecard]) -> Iterator[ReviewTask]:
    """Yield a task for each unit with changes by the head that await the deputy's consent."""
    for unit, card in cards.items():
        if waiting := head_only_changes(card.past).unconfirmed:
            yield ReviewTask(
                says=f"cụm, khối phó chưa xác nhận {len(waiting)} thay đổi của cụm, khối trưởng",
                unit=unit, act="cluster.confirm-changes", asked={"units": unit},
            )  # fmt: skip


_REPRIMANDS = {
    "UNAPPLIED": ("scorecard.apply-reprimand", "chưa áp dụng"),
    "APPLIED": ("scorecard.apply-reprimand", "chưa trừ đủ điểm"),
    "WITHDRAWN_UNANSWERED": ("scorecard.reverse-reprimand", "đã thu hồi, chưa trả lại điểm"),
}


def _reprimands(ledger: Ledger, season: str, cluster: str) -> Iterator[ReviewTask]:
    """Yield a task for each reprimand whose points the head has yet to deduct or refund."""
    for paper in reprimands(ledger, season, cluster=cluster).papers:
        if paper.turn != "HEAD":
            continue
        act, says = _REPRIMANDS[paper.state]
        arguments = {"batch": paper.batch, "document": paper.code}
        if paper.unpaid:
            arguments |= {
                "criterion": paper.lines[-1].criterion,
                "amount": viet_whole(paper.unpaid),
            }
        if paper.season != season:
            arguments["batch_season"] = paper.season
        if paper.withdrawal:
            arguments = {"withdrawal": str(paper.withdrawal)}
        yield ReviewTask(
            says=f"{paper.document.printed} {says}", unit=paper.unit, act=act, asked=arguments
        )


def _open_explanations(card: Scorecard) -> dict[int, str]:
    """Map each unanswered explanation's position to its criterion; empty outside the review."""
    return card.open_explanations if card.stage in _OPEN else {}


def _missing_points(cards: Mapping[str, Scorecard], reviewer: str) -> Iterator[ReviewTask]:
    """Yield one task for each scorer, listing its unscored criteria on cards under review."""
    units: dict[str, dict[str, int]] = defaultdict(lambda: defaultdict(int))
    for card in cards.values():
        if card.stage in _OPEN:
            for criterion in _unscored_criteria(card, Layer.REVIEW):
                role = card.leaves[criterion].scored_by
                units[reviewer if role == "HEAD" else role][criterion] += 1
    for scorer, criteria in units.items():
        says = f"chưa chấm cho {max(criteria.values())} đơn vị"
        act = "cluster.score" if scorer == reviewer else None
        scorer_name = _SCORERS.get(scorer, scorer)
        yield ReviewTask(says=f"{', '.join(criteria)}: {scorer_name} {says}", act=act)


_SCORERS = {"HEAD": "cụm, khối trưởng", "STANDING_BODY": "Thường trực Hội đồng", "SELF": "đơn vị"}


def _next_steps(cards: Mapping[str, Scorecard]) -> Iterator[ReviewTask]:
    """Yield the steps that can be taken for the whole cluster now."""
    at_work = [card for card in cards.values() if card.stage is CardStage.REVIEW]
    if complete_cards := [card for card in at_work if not _unscored_criteria(card, Layer.REVIEW)]:
        says = f"{len(complete_cards)} phiếu đã đủ điểm, có thể hoàn thành rà soát"
        yield ReviewTask(says=says, act="cluster.complete-reviews")
    reviewed_cards = [card for card in cards.values() if card.stage is CardStage.REVIEWED]
    if unnotified_cards := [card for card in reviewed_cards if card.notified_at != card.figures_at]:
        says = f"{len(unnotified_cards)} phiếu đã rà soát xong, chưa thông báo kết quả"
        yield ReviewTask(says=says, act="cluster.notify-results")


def _units_on_criterion(
    ledger: Ledger, season: str, cards: Mapping[str, Scorecard], row: ReviewedRow, cut: Cut
) -> Iterator[UnitOnCriterion]:
    """Yield each unit's points, result, note and evidence on the criterion of `row`."""
    criterion = row.criterion.code
    evidence = ledger.journal.histories([Evidence.stream_id(season, unit) for unit in cards], cut)
    submissions = {unit: _submission(card) for unit, card in cards.items()}
    full_events = ledger.journal.events_at(
        [r.position for r in submissions.values() if r is not None]
    )
    notes = {r.stream.rpartition("/")[2]: r.facts.notes for r in full_events}
    for unit, card in cards.items():
        submission = submissions[unit]
        leaf = card.leaves.get(criterion)
        leaf = card.leaf_or_group(criterion) if criterion in card.groups else leaf
        lines = submission.facts.lines if submission else ()
        line = next((row for row in lines if row.criterion == criterion), None)
        explanations = [
            position for position, code in _open_explanations(card).items() if code == criterion
        ]
        yield UnitOnCriterion(
            unit=unit,
            stage=card.stage,
            scored_by=leaf.scored_by if leaf else None,
            figure=row.figures.get(unit, ReviewedFigure(None, None)),
            measured=card.entered.get(criterion) or (line.measured if line else None),
            note=next((n.note for n in notes.get(unit, ()) if n.criterion == criterion), None),
            evidence=line.evidence if line else (),
            handed=tuple(
                _provided_documents(evidence[Evidence.stream_id(season, unit)], criterion)
            ),
            itemising=_itemising_question(card, criterion) if leaf else "",
            explained=max(explanations, default=None),
        )


def _itemising_question(card: Scorecard, criterion: str) -> str:
    """Ask whether the innermost rest around `criterion` includes a change; "" if there is none."""
    if not (groups := card.unitemised_groups(criterion, Layer.COUNCIL)):
        return ""
    group = groups[0]
    return itemises_question(group, viet_signed(card.figures(Layer.COUNCIL)[rest_of(group)]))


def _submission(card: Scorecard) -> AnyRecorded | None:
    """Return the event of the scorecard's latest self-score, or None."""
    submissions = (r for r in reversed(card.past) if isinstance(r.facts, SelfScoreSubmitted))
    return next(submissions, None)


def _provided_documents(history: Sequence[AnyRecorded], criterion: str) -> Iterator[DocumentRef]:
    for recorded in standing(history):
        facts = recorded.facts
        if isinstance(facts, EvidenceProvided) and facts.criterion == criterion:
            yield facts.document
