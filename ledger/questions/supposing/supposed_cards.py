"""The points that a scorecard would have without some of its events, or with other amounts.

Dropping an event is not enough, because each later event on its criterion stores the resulting
points. So later events are read by their authors' intent: newly set points stay, a reprimand
keeps its amount, and an event that only confirmed the points does nothing. For example, after
10 → 8 and a reprimand's 8 → 7, leaving out the first change gives 9.

The same holds for points (a "figure") stated for a group of criteria or for the total. A
group's "difference" is its stated points minus the sum of its parts. It is derived again from
the points that the criteria would have had at that time. `rest_of(group)` is its key in a mapping
of points.

A "leaf" is a criterion without parts. Points are given in "layers" (self-score, review, agreement,
council), where a later layer overrides an earlier one. A "supposed" event is never stored.
"""

from collections import defaultdict
from collections.abc import Collection, Container, Iterator, Mapping, Sequence
from datetime import UTC, date, datetime
from decimal import Decimal
from itertools import groupby
from typing import Literal

from ledger.aggregates.scorecard import (
    CardStage,
    CouncilScoreDetermined,
    CriterionAdjusted,
    Figure,
    Layer,
    ReprimandApplied,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import movements_with_restatements, moves_by_amount
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.scorecard.terms import AdjustedLayer
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, viet
from ledger.projections.entry_keys import EntryKey
from ledger.questions.inspecting.corrections import original_entry_key
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.unitemised import (
    Groups,
    enclosing_groups,
    inner_first,
    lines_in_group,
    rest_of,
)

SUPPOSED_PAPER = DocumentRef(printed="giả định")


def _incomputable(cause: str, in_english: str) -> Refused:
    """Return the refusal of a scenario whose result would be a guess."""
    says = both(
        f"không tính được giả định này: {cause}", f"This what-if cannot be computed: {in_english}."
    )
    return Refused(says, field="without")


def present_points(card: Scorecard) -> dict[str, Decimal]:
    """Return a scorecard's points, with the self-score where the scorer has given none yet."""
    submissions = [event.facts for event in card.past if type(event.facts) is SelfScoreSubmitted]
    self_score = submissions[-1].lines if submissions and not card.own else ()
    return {line.criterion: line.points for line in self_score} | card.counted_points()


def points_without(
    history: Sequence[AnyRecorded], omissions: Collection[int]
) -> dict[str, Decimal]:
    """Return a scorecard's points by criterion, without the events at positions `omissions`."""
    if not history:
        return {}
    dropped_events = (event for event in history if event.position in omissions)
    entry_of = original_entry_key(history)
    entries = {entry_of(r) for r in dropped_events if type(r.facts) is ReprimandApplied}
    applications = (r for r in history if type(r.facts) is ReprimandApplied)
    # The deductions that were entered together with an omitted one, as rows of one table.
    table_rows = {r.position for r in applications if entry_of(r) in entries}
    card = Scorecard.folded(history[0].stream, history, omissions)
    residue_today = _carried_points(standing(history), table_rows)
    residue_supposed = _carried_points(card.past, table_rows)
    # Remove what the omitted events left in later values, but keep what voided events left there.
    points = present_points(card)
    points = {code: points[code] - residue_supposed[code] + residue_today[code] for code in points}
    if card.groups:
        recorded = Scorecard.folded(card.stream, history)
        present = present_points(recorded)
        intent = _differences(recorded, recorded, table_rows, entry_of)
        for line, difference in _differences(card, recorded, table_rows, entry_of).items():
            # A remainder that a voided event has left today is no effect of the scenario.
            points[line] = difference + present.get(line, NOTHING) - intent.get(line, NOTHING)
    return points


def _differences(  # noqa: C901 — one case for each meaning of a figure
    what_if: Scorecard, recorded: Scorecard, table_rows: Container[int], entry_of: EntryKey
) -> dict[str, Decimal]:
    """Return each group's difference (stated points minus its parts), by the authors' intent.

    `recorded` is the scorecard with all its events. An itemising change assigns part of a
    group's points to a criterion, so each enclosing group that has a difference keeps its
    earlier points. If none has one, the change counts as a new one.
    """
    card = Scorecard(stream=what_if.stream)
    leaf_points: dict[str, Decimal] = {}
    differences: dict[str, Decimal] = {}
    for _, command in groupby(what_if.past, entry_of):
        at_start = {**differences}
        before_change: dict[str, dict[str, Decimal]] = {}
        for event in command:
            card = card.after(event).but(past=(*card.past, event))
            leaves = _leaf_points(card, recorded, table_rows)
            if type(event.facts) is SelfScoreSubmitted:
                leaf_points, differences = leaves, {}
                continue
            for move, itemised_code in movements_with_restatements(event.facts):
                code, line = move.criterion, rest_of(move.criterion)
                before_change[code] = leaf_points | differences
                if code not in card.groups:
                    if code in leaves:
                        leaf_points[code] = leaves[code]
                    continue
                differences.setdefault(line, NOTHING)
                figures: Mapping[str, Decimal | None] = {}  # the points that groups must now have
                if itemised_code not in {None, code}:
                    # The event only offsets this command's change of `itemised_code`.
                    if earlier := before_change.get(itemised_code or ""):
                        figures = _group_points_to_keep(card, code, earlier, at_start)
                elif move.before is not None and _moves_by_amount(event, table_rows):
                    differences[line] += move.after - move.before  # a reprimand keeps its amount
                elif move.before != move.after:  # newly set points stay
                    figures = {code: move.after}
                for group, figure in figures.items():
                    if figure is not None:
                        differences |= card.line_change(group, figure, leaf_points | differences)
    return differences


def _group_points_to_keep(
    card: Scorecard, group: str, before_change: dict[str, Decimal], at_start: Mapping[str, Decimal]
) -> dict[str, Decimal | None]:
    """Return the points before an itemising change, of `group` and the groups that enclose it.

    Only those count that had a difference then, or at the start of the change's command.
    """
    return {
        code: card.group_figure(code, before_change)
        for code in (group, *enclosing_groups(card.groups, group))
        if at_start.get(rest_of(code)) or before_change.get(rest_of(code))
    }


def _leaf_points(
    card: Scorecard, recorded: Scorecard, table_rows: Container[int]
) -> dict[str, Decimal]:
    """Return the points that the criteria would have after the events that `card` has so far."""
    points = {c: p for c, p in present_points(card).items() if c in card.leaves}
    so_far = tuple(r for r in recorded.past if r.order <= card.past[-1].order)
    if so_far == card.past:
        return points
    residue_supposed = _carried_points(card.past, table_rows)
    residue_today = _carried_points(so_far, table_rows)
    return {code: points[code] - residue_supposed[code] + residue_today[code] for code in points}


def _moves_by_amount(event: AnyRecorded, table_rows: Container[int]) -> bool:
    """Return whether an event means "so many points less or more", rather than "these points"."""
    return event.position in table_rows or moves_by_amount(event.facts)


def _carried_points(
    events: Sequence[AnyRecorded], table_rows: Container[int]
) -> dict[str, Decimal]:
    """Return by criterion the "residue": points that absent events left in later events' values.

    They are cleared when a later author sets new points. If a table of reprimands loses a row,
    its other rows, at the positions `table_rows`, count only by their amounts.
    """
    carry_over = defaultdict[str, Decimal](Decimal)
    # `statement` lists the changes of points like a bank statement. Of an event's rows, those
    # before its own bridge the gap to the points that its author saw. A self-score has no code.
    by_event = groupby(statement(events), lambda row: (row.event.position, row.criterion))
    for (_, code), event_rows in by_event:
        rows = list(event_rows)
        event, last = rows[0].event, rows[-1]
        if code is None:
            carry_over.clear()
        elif last.kind == "REMAINDER":
            continue  # A higher layer overrides the event.
        else:
            carry_over[code] += sum(row.amount for row in rows[:-1])
            # A reprimand never raises points: if those that it states are higher, it only deducts.
            would_raise = type(event.facts) is ReprimandApplied and carry_over[code] > -last.amount
            if last.amount and not (would_raise or _moves_by_amount(event, table_rows)):
                del carry_over[code]
    return carry_over


def events_setting_points(
    history: Sequence[AnyRecorded],
    gone: Collection[int],
    points: Mapping[str, Decimal],
    after: int,
    groups: Groups | None = None,
    *,
    exact: bool = False,
) -> Iterator[AnyRecorded]:
    """Yield supposed events that give a scorecard these points, within each criterion's range.

    They follow the events of `history` that are not `gone`, at positions above `after`. `groups`
    are those for which `points` has a difference although no event states their figure.
    With `exact`, points outside their range are refused rather than limited to it.
    """
    if not history:
        return
    stream = history[0].stream
    card, actual_card = Scorecard.folded(stream, history, gone), Scorecard.folded(stream, history)
    for code, present in present_points(card).items():
        if code not in card.leaves:
            continue
        target = points.get(code, present)
        # Without its first scoring, a criterion has the self-score rather than no points.
        is_unscored = code not in card.figures(Layer.COUNCIL) and code in actual_card.moved
        if target != present or (is_unscored and card.stage is not CardStage.SUBMITTED):
            facts = _event_setting_criterion(
                card, code, present, _in_range(card, code, target, exact=exact)
            )
            after += 1
            event = hypothetical_event(stream, facts, after)
            yield event
            card = card.after(event).but(past=(*card.past, event))
    has_group_differences = not points.keys() <= card.leaves.keys()
    if has_group_differences:
        # Where an event or one of its `lines` states a group's points, `covers` has the criteria.
        # Voided events count here: the points that a voiding gave back can be supposed away.
        payloads = (vars(event.facts) for event in history)
        rows = (row for fields in payloads for row in (fields, *map(vars, fields.get("lines", ()))))
        stated_groups = {row["criterion"]: row["covers"] for row in rows if row.get("covers")}
        all_groups = {**stated_groups, **(groups or {}), **card.groups}
        yield from _events_setting_groups(card, all_groups, points, after, exact=exact)


def _in_range(card: Scorecard, code: str, points: Decimal, *, exact: bool) -> Decimal:
    """Return points limited to the range of a criterion or group; with `exact`, refuse others."""
    lowest, highest = card.span_of(code)
    if exact and not lowest <= points <= highest:
        unit = card.unit
        raise _incomputable(
            f"tiêu chí {code} của {unit} sẽ có {viet(points)} điểm, ngoài khoảng từ "
            f"{viet(lowest)} đến {viet(highest)}",
            f"criterion {code} of {unit} would have {points} points, outside its range of "
            f"{lowest} to {highest}",
        )
    return min(max(points, lowest), highest)


def check_formulas(now: Sequence[Scorecard], what_if: Sequence[Scorecard]) -> None:
    """Refuse a scenario in which a formula against the cluster's leader would give other points.

    The points of each card depend on the results that were known when it was sent or locked.
    """
    if len(now) == len(what_if) and all(
        card is other or card.achievements() == other.achievements()
        for card, other in zip(now, what_if, strict=True)
    ):
        return
    if stale := sorted(_stale_formula_points(what_if) - _stale_formula_points(now)):
        unit, code, _ = stale[0]
        raise _incomputable(
            f"tiêu chí {code} chấm so với đơn vị dẫn đầu, nên điểm của {unit} cũng phải tính lại",
            f"criterion {code} is scored against the cluster's leader, so the points of {unit} "
            "would change too",
        )


def _stale_formula_points(cards: Sequence[Scorecard]) -> set[tuple[str, str, Decimal]]:
    """Return the unit, criterion and formula's points wherever a card has other points."""
    results = [
        (card, code, result) for card in cards for code, result in card.achievements().items()
    ]
    stale = set()
    for card in cards:
        others = {
            code: tuple(
                result for other, line, result in results if line == code and other is not card
            )
            for code in card.achievements()
        }
        changes = (
            due
            for due in card.outdated_figures(others)
            if due.computation.points != due.current_points
        )
        for due in changes:
            stale.add((card.unit, due.criterion, due.computation.points))
    return stale


def _events_setting_groups(
    card: Scorecard, groups: Groups, points: Mapping[str, Decimal], after: int, *, exact: bool
) -> Iterator[AnyRecorded]:
    """Yield supposed events that give groups the differences in `points`, within their ranges."""
    for group in sorted(groups, key=lambda code: inner_first(groups, code)):
        line, covers = rest_of(group), groups[group]
        is_right = points.get(line) in {None, card.figures(Layer.COUNCIL).get(line, NOTHING)}
        if is_right or card.leaves.keys().isdisjoint(covers):
            continue
        card = card.with_group(group, covers)
        figures = card.figures(Layer.COUNCIL)
        before = card.group_figure(group, figures)
        target = card.group_figure(group, figures | {line: points[line]})
        if before is None or target is None:
            continue
        target = _in_range(card, group, target, exact=exact)
        figure = Figure(criterion=group, before=before, after=target, covers=covers)
        facts: Event = CriterionAdjusted(**dict(figure))
        is_councils = any(code in card.determined for code in lines_in_group(card.groups, group))
        if is_councils or card.stage is CardStage.SUBMITTED:
            facts = supposed_decision(card, [figure])
        after += 1
        event = hypothetical_event(card.stream, facts, after)
        yield event
        card = card.after(event)


def _event_setting_criterion(card: Scorecard, code: str, before: Decimal, points: Decimal) -> Event:
    """Return an event that sets a criterion in its current layer, without changing the stage."""
    if code in card.determined:  # the council has set its points
        return supposed_decision(card, [Figure(criterion=code, before=before, after=points)])
    if card.stage is CardStage.SUBMITTED:  # only the self-score counts yet
        *_, submission = (r.facts for r in card.past if type(r.facts) is SelfScoreSubmitted)
        update = {"points": points}
        lines = (
            line.model_copy(update=update) if line.criterion == code else line
            for line in submission.lines
        )
        return submission.model_copy(update={"lines": tuple(lines)})
    layer: AdjustedLayer = "AGREED" if code in card.settled else "REVIEW"  # settled by the meeting
    return CriterionAdjusted(criterion=code, layer=layer, before=before, after=points)


def supposed_decision(card: Scorecard, lines: Sequence[Figure]) -> CouncilScoreDetermined:
    """Return a hypothetical council decision on some criteria; it does not lock the scorecard."""
    early: Literal[True] | None = None if card.is_locked else True
    return CouncilScoreDetermined(lines=tuple(lines), document=SUPPOSED_PAPER, early=early)


def hypothetical_event(stream: str, event: Event, position: int) -> AnyRecorded:
    """Return a supposed event as if it were recorded at a position."""
    nobody = Actor(person="gia-dinh", body="gia-dinh", role=Role.COUNCIL)
    return AnyRecorded(
        stream=stream,
        version=0,
        position=position,
        topic=event.topic,
        recorded_at=datetime(2000, 1, 1, tzinfo=UTC),
        on=date(2000, 1, 1),
        by=nobody,
        facts=event,
    )
