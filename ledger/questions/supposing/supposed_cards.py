"""What a scorecard would hold if some of its events had not happened, or with other amounts.

Dropping an event is not enough, because each later event on its criterion stores the resulting
points. So the later events are read by what their authors meant: a new figure stands, a reprimand
keeps its amount, and an event that only confirmed the points does nothing.

The same holds for a figure that is stated for a group of criteria or for the total. Its difference
to the criteria is derived again from the points that they would have had at that time.
"""

from collections import defaultdict
from collections.abc import Collection, Container, Iterator, Mapping, Sequence
from datetime import UTC, date, datetime
from decimal import Decimal
from itertools import groupby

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
from ledger.aggregates.scorecard.movements import moves_by_amount, with_restatements
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.scorecard.terms import AdjustedLayer
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.refusals import Refused
from ledger.kernel.values import DocumentRef, viet
from ledger.projections.entry_keys import EntryKey
from ledger.questions.inspecting.corrected import first_acts
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.unitemised import Groups, above, inner_first, rest_of, within

SUPPOSED_PAPER = DocumentRef(printed="giả định")


def _incomputable(cause: str, in_english: str) -> Refused:
    """Return the refusal of a scenario whose result would be a guess."""
    says = both(
        f"không tính được giả định này: {cause}", f"This what-if cannot be computed: {in_english}."
    )
    return Refused(says, field="without")


def present_points(card: Scorecard) -> dict[str, Decimal]:
    """Return a scorecard's points, with the self-score where the scorer has given none yet."""
    sent = [event.facts for event in card.past if type(event.facts) is SelfScoreSubmitted]
    first = {} if card.own else {n.criterion: n.points for e in sent[-1:] for n in e.lines}
    return first | card.counted()


def points_without(history: Sequence[AnyRecorded], gone: Collection[int]) -> dict[str, Decimal]:
    """Return the points by criterion that a scorecard would have without the events at `gone`."""
    if not history:
        return {}
    dropped = (event for event in history if event.position in gone)
    entry_of = first_acts(history)
    entries = {entry_of(r) for r in dropped if type(r.facts) is ReprimandApplied}
    applications = (r for r in history if type(r.facts) is ReprimandApplied)
    table_rows = {r.position for r in applications if entry_of(r) in entries}
    card = Scorecard.folded(history[0].stream, history, gone)
    today, supposed = (_carried(events, table_rows) for events in (standing(history), card.past))
    points = {c: points - supposed[c] + today[c] for c, points in present_points(card).items()}
    if card.groups:
        recorded = Scorecard.folded(card.stream, history)
        present = present_points(recorded)
        meant = _differences(recorded, recorded, table_rows, entry_of)
        for line, difference in _differences(card, recorded, table_rows, entry_of).items():
            # A remainder that a voided event has left today is no effect of the scenario.
            points[line] = difference + present.get(line, NOTHING) - meant.get(line, NOTHING)
    return points


def _differences(  # noqa: C901 — one case for each meaning of a figure
    supposed: Scorecard, recorded: Scorecard, table_rows: Container[int], entry_of: EntryKey
) -> dict[str, Decimal]:
    """Return the differences of groups that the authors of a scorecard's events meant.

    `recorded` is the scorecard with all its events. After an itemising change, each group above it
    that has a difference keeps its earlier figure. Without any, the change counts as a new one.
    """
    card = Scorecard(stream=supposed.stream)
    known: dict[str, Decimal] = {}
    differences: dict[str, Decimal] = {}
    for _, command in groupby(supposed.past, entry_of):
        held, before_change = {**differences}, dict[str, dict[str, Decimal]]()
        for event in command:
            card = card.after(event).but(past=(*card.past, event))
            leaves = _leaf_points(card, recorded, table_rows)
            if type(event.facts) is SelfScoreSubmitted:
                known, differences = leaves, {}
                continue
            for move, itemised in with_restatements(event.facts):
                code, line = move.criterion, rest_of(move.criterion)
                before_change[code] = known | differences
                if code not in card.groups:
                    known |= {code: leaves[code]} if code in leaves else {}
                    continue
                differences.setdefault(line, NOTHING)
                figures: dict[str, Decimal | None] = {}
                if itemised not in {None, code}:
                    if earlier := before_change.get(itemised or ""):
                        outer = (code, *above(card.groups, code))
                        kept = (g for g in outer if held.get(rest_of(g)) or earlier.get(rest_of(g)))
                        figures = {group: card.group_figure(group, earlier) for group in kept}
                elif move.before is not None and _moves_by_amount(event, table_rows):
                    differences[line] += move.after - move.before
                elif move.before != move.after:
                    figures = {code: move.after}
                for group, figure in figures.items():
                    if figure is not None:
                        differences |= card.as_line(group, figure, known | differences)
    return differences


def _leaf_points(
    card: Scorecard, recorded: Scorecard, table_rows: Container[int]
) -> dict[str, Decimal]:
    """Return the points that the criteria would have after the events that `card` has so far."""
    points = {c: p for c, p in present_points(card).items() if c in card.leaves}
    so_far = tuple(r for r in recorded.past if r.order <= card.past[-1].order)
    if so_far == card.past:
        return points
    supposed, today = _carried(card.past, table_rows), _carried(so_far, table_rows)
    return {c: p - supposed[c] + today[c] for c, p in points.items()}


def _moves_by_amount(event: AnyRecorded, table_rows: Container[int]) -> bool:
    is_row = event.position in table_rows
    return is_row or moves_by_amount(event.facts)


def _carried(events: Sequence[AnyRecorded], table_rows: Container[int]) -> dict[str, Decimal]:
    """Return by criterion the points that come from absent events, and that no later author chose.

    A table of reprimands that loses a row keeps only the amounts of its other rows. `table_rows`
    has their positions.
    """
    carried = defaultdict[str, Decimal](Decimal)
    for (_, code), (*rows,) in groupby(
        statement(events), lambda r: (r.event.position, r.criterion)
    ):
        event, last = rows[0].event, rows[-1]
        is_row = event.position in table_rows
        if code is None:
            carried.clear()
        elif last.kind == "REMAINDER":
            continue  # A higher layer overrides the event.
        elif last.amount and not (is_row or moves_by_amount(event.facts)):
            carried.pop(code, None)
        else:
            carried[code] += sum(row.amount for row in rows[:-1])
    return carried


def settings(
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
    card, scored = Scorecard.folded(stream, history, gone), Scorecard.folded(stream, history)
    for code, present in present_points(card).items():
        if code not in card.leaves:
            continue
        wanted = points.get(code, present)
        # Without its first scoring, a criterion has the self-score rather than no points.
        is_unscored = code not in card.figures(Layer.COUNCIL) and code in scored.moved
        if wanted != present or (is_unscored and card.stage is not CardStage.SUBMITTED):
            facts = _setting(card, code, present, _in_range(card, code, wanted, exact=exact))
            yield (event := imagined(stream, facts, after := after + 1))
            card = card.after(event).but(past=(*card.past, event))
    if not points.keys() <= card.leaves.keys():
        # Voided events count here: the points that a voiding gave back can be supposed away.
        rows = (vars(n) for r in history for n in (r.facts, *vars(r.facts).get("lines", ())))
        stated = {row["criterion"]: row["covers"] for row in rows if row.get("covers")}
        known = {**stated, **(groups or {}), **card.groups}
        yield from _group_settings(card, known, points, after, exact=exact)


def _in_range(card: Scorecard, code: str, points: Decimal, *, exact: bool) -> Decimal:
    """Return points limited to the range of a criterion or group; with `exact`, refuse others."""
    lowest, highest = card.span_of(code)
    if exact and not lowest <= points <= highest:
        raise _incomputable(
            f"tiêu chí {code} của {card.code(2)} sẽ có {viet(points)} điểm, ngoài khoảng từ "
            f"{viet(lowest)} đến {viet(highest)}",
            f"criterion {code} of {card.code(2)} would have {points} points, outside its range of "
            f"{lowest} to {highest}",
        )
    return min(max(points, lowest), highest)


def check_formulas(now: Sequence[Scorecard], supposed: Sequence[Scorecard]) -> None:
    """Refuse a scenario in which a formula against the cluster's leader would give other points.

    The points of each card depend on the results that were known when it was sent or locked.
    """
    if [card.achieved() for card in now] == [card.achieved() for card in supposed]:
        return
    if outdated := sorted(_outdated(supposed) - _outdated(now)):
        unit, code, _ = outdated[0]
        raise _incomputable(
            f"tiêu chí {code} chấm so với đơn vị dẫn đầu, nên điểm của {unit} cũng phải tính lại",
            f"criterion {code} is scored against the cluster's leader, so the points of {unit} "
            "would change too",
        )


def _outdated(cards: Sequence[Scorecard]) -> set[tuple[str, str, Decimal]]:
    """Return the unit, criterion and formula's points wherever a card has other points."""
    results = [(card, code, result) for card in cards for code, result in card.achieved().items()]
    outdated = set()
    for card in cards:
        others = {
            code: tuple(result for of, line, result in results if line == code and of is not card)
            for code in card.achieved()
        }
        changed = (due for due in card.recomputed(others) if due.how.points != due.standing)
        outdated |= {(card.code(2), due.criterion, due.how.points) for due in changed}
    return outdated


def _group_settings(
    card: Scorecard, groups: Groups, points: Mapping[str, Decimal], after: int, *, exact: bool
) -> Iterator[AnyRecorded]:
    """Yield supposed events that give groups the differences in `points`, within their ranges."""
    for group in sorted(groups, key=lambda code: inner_first(groups, code)):
        line, covers = rest_of(group), groups[group]
        is_right = points.get(line) in {None, card.figures(Layer.COUNCIL).get(line, NOTHING)}
        if is_right or card.leaves.keys().isdisjoint(covers):
            continue
        card = card.knowing(group, covers)
        known = card.figures(Layer.COUNCIL)
        before, wanted = (
            card.group_figure(group, n) for n in (known, known | {line: points[line]})
        )
        if before is None or wanted is None:
            continue
        wanted = _in_range(card, group, wanted, exact=exact)
        figure = Figure(criterion=group, before=before, after=wanted, covers=covers)
        facts: Event = CriterionAdjusted(**dict(figure))
        is_councils = any(code in card.determined for code in within(card.groups, group))
        if is_councils or card.stage is CardStage.SUBMITTED:
            facts = supposed_decision(card, [figure])
        yield (event := imagined(card.stream, facts, after := after + 1))
        card = card.after(event)


def _setting(card: Scorecard, code: str, before: Decimal, points: Decimal) -> Event:
    """Return an event that sets a criterion in the layer that has it, and leaves the stage."""
    if code in card.determined:
        return supposed_decision(card, [Figure(criterion=code, before=before, after=points)])
    if card.stage is CardStage.SUBMITTED:  # only the self-score counts yet
        *_, sent = (e for r in card.past if type(e := r.facts) is SelfScoreSubmitted)
        own = {"points": points}
        lines = (n.model_copy(update=own) if n.criterion == code else n for n in sent.lines)
        return sent.model_copy(update={"lines": tuple(lines)})
    layer: AdjustedLayer = "AGREED" if code in card.settled else "REVIEW"
    return CriterionAdjusted(criterion=code, layer=layer, before=before, after=points)


def supposed_decision(card: Scorecard, lines: Sequence[Figure]) -> CouncilScoreDetermined:
    """Return a decision of the council on some lines, which leaves an open card open."""
    early = not card.is_locked or None
    return CouncilScoreDetermined(lines=tuple(lines), document=SUPPOSED_PAPER, early=early)


def imagined(stream: str, event: Event, position: int) -> AnyRecorded:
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
