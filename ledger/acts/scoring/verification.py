"""The command that verifies (thẩm định) many scorecards at once, and may change their points.

Verification is the council's check of the scorecards ("cards") that a cluster has scored. A
"line" sets new points on one criterion, on a group of criteria or on the total. Its `seen`
is the points that its author saw, for optimistic concurrency. The lines are recorded first,
then the verifications, all in one transaction.

A group may have points that were never broken down by criterion. A line that `itemises`
only explains some of those, so the group's points stay the same. The offsetting entry that
keeps them the same is a "restatement".
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Annotated, NamedTuple

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.combined import CombinedCommand
from ledger.acts.faults import errors_at_line_paths, with_line_paths, with_path_prefix
from ledger.acts.lookups import CLUSTER_PATH, check_handled_units, handled_units, with_groups
from ledger.acts.offering import Offering
from ledger.acts.required_fields import NeededWhen, Reason, Seen
from ledger.acts.rights import COUNCIL, STANDING_BODY
from ledger.acts.scope import Scope, resolve
from ledger.acts.scoring.bulk_commands import Units, no_card_waiting_error
from ledger.acts.scoring.cited_numbers import CitedNumbers
from ledger.acts.scoring.determinations import CitedPapers, Withdrawals, build_determination
from ledger.acts.scoring.repeated_deductions import (
    OtherMatter,
    PointCut,
    cited_reprimand_keys,
    refuse_repeated_deductions,
)
from ledger.aggregates.scorecard import CardStage, Layer, Scorecard, StatedFigure
from ledger.aggregates.scorecard.stages import stages_ready_for_council
from ledger.aggregates.scorecard.terms import ForOther
from ledger.journal.journal import Act, Receipt
from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.terms import (
    ClusterCode,
    CriterionCode,
    CriterionPoints,
    Document,
    Itemises,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, Value
from ledger.questions.organising.directory import names_now, units_in_season

VERIFY = "cluster.verify-scores"


class VerifiedLine(Value):
    """The points that a verification gives on a criterion, in place of those that were `seen`."""

    unit: UnitCode
    criterion: CriterionCode
    points: CriterionPoints
    seen: Seen = None
    reason: Reason = None
    reprimands: CitedPapers = ()
    cited_numbers: CitedNumbers = None
    withdrawals: Withdrawals = ()
    for_other: ForOther = False
    itemises: Itemises = None


class _Step(NamedTuple):
    """A line to record as one event.

    Attributes:
        line_index: The index of the request's line that it comes from, for error paths.
        line: The points to record.
        alongside: The groups on the same scorecard whose points this request also sets.
    """

    line_index: int
    line: VerifiedLine
    alongside: Collection[str]


@act(
    VERIFY,
    CLUSTER_PATH + "/verifications",
    says="Thẩm định điểm của nhiều đơn vị",
    records="scorecard.verified",
    about="score.council",
    may=(COUNCIL, STANDING_BODY),
    stages={CardStage.AGREED},
    offer=Offering(
        stages=stages_ready_for_council, cards=lambda card, _: card.leaves, names_outsiders=True
    ),
)
def verify_scores(
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    units: Units = (),
    document: Annotated[Document | None, NeededWhen("khi có điểm thay đổi")] = None,
    all_clusters: Annotated[
        bool | None,
        Called("Cả các cụm, khối khác", "Mọi phiếu của năm đang chờ thẩm định, theo cùng văn bản."),
    ] = None,
    lines: Annotated[
        tuple[VerifiedLine, ...],
        Called(
            "Điểm thay đổi khi thẩm định",
            "Tiêu chí bị trừ hoặc được cộng; ghi số điểm sau thẩm định.",
        ),
        Field(max_length=1_000),
    ] = (),
    other_matter: OtherMatter = False,
) -> Receipt:
    """Verify several cards: `units`, or else all that wait. Notices name the others.

    With `all_clusters`, these are of all the season's clusters. `lines` are set first, in the name
    of whoever verifies; their units are verified too, and may be of any cluster.
    """
    # If `units` is empty, the receipt's notices list the scorecards that were skipped, and why.
    faults, rules = desk.faults, desk.scope.rules
    season_clusters = units_in_season(desk.ledger, season) if all_clusters or lines else ()
    scopes = _scopes_by_unit(desk, season, (cluster, *season_clusters))
    units_in_scope = [u for u, scope in scopes.items() if all_clusters or scope.cluster == cluster]
    faults.check_unique(units, field="units")
    if not {*units} <= {*units_in_scope}:
        # Called only to report an error for each unit that this cluster does not handle.
        check_handled_units(desk, units, "units")
    _check_lines(desk, season, lines, scopes, document, other_matter=other_matter)

    cards = desk.states(Scorecard, [Scorecard.stream_id(season, unit) for unit in units_in_scope])
    waiting = [card.unit for card in cards if card.waits_for_council(rules)]
    changed_units = [line.unit for line in lines]
    units_to_verify = dict.fromkeys((*(units or waiting), *changed_units))
    if not units_to_verify:
        raise no_card_waiting_error(cards)
    transaction = CombinedCommand(desk)
    for index, line, alongside in _ordered_steps(desk, season, lines):
        with transaction.part("lines", index) as part:
            _record_line(replace(part, scope=scopes[line.unit]), season, line, document, alongside)
    verify = partial(Scorecard.verify, document=document, rules=rules)
    # Add one part of the transaction per cluster, each with that cluster's scope.
    for scope in {scope.cluster: scope for scope in scopes.values()}.values():
        with transaction.part() as part:
            acts = []
            for index, unit in enumerate(units_to_verify):
                # A unit listed in `units` must be in scope; the error for one that is not was
                # reported above. A unit that only `lines` name may be in any cluster.
                allowed_units = units_in_scope if unit in units else scopes
                if unit not in allowed_units or scopes[unit] is not scope:
                    continue
                # If the cluster never agreed this scorecard, the line recorded above has already
                # made it final, so there is nothing left to verify.
                if unit in changed_units:
                    changed_card = part.ledger.state(Scorecard, season, unit)
                    if not changed_card.waits_for_council(rules):
                        continue
                # `with_path_prefix` makes the decision's errors point to this path in the request.
                path = ("units", index) if unit in units else ()
                acts.append(
                    Act(
                        Scorecard,
                        Scorecard.stream_id(season, unit),
                        with_path_prefix(verify, *path),
                    )
                )
            if acts:
                replace(part, scope=scope).record(acts)
    receipt = transaction.record()
    skipped_cards = (card for card in cards if not units and card.unit not in units_to_verify)
    notices = map(names_now(desk.ledger).replace_codes, _skipped_notices(skipped_cards))
    return receipt._replace(notices=(*receipt.notices, *notices))


def _check_lines(
    desk: Desk,
    season: str,
    lines: Sequence[VerifiedLine],
    scopes: Mapping[str, Scope],
    document: DocumentRef | None,
    *,
    other_matter: bool,
) -> None:
    """Refuse lines that are duplicated, lack a card or document, or may repeat a deduction."""
    faults = desk.faults
    faults.check_unique((f"{line.unit}, {line.criterion}" for line in lines), field="lines")
    for index, line in enumerate(lines):
        says = both(
            f"{line.unit} không có phiếu chấm điểm trong năm này",
            f"{line.unit} has no scorecard in this season.",
        )
        faults.check(line.unit in scopes, says, path=("lines", index, "unit"))
    faults.require_justification(
        document or not lines,
        both(
            "thẩm định có đổi điểm thì phải dẫn văn bản",
            "A verification that changes points must cite a document.",
        ),
        under=clause_about("score.council"),
        field="document",
    )
    if lines:
        faults.refuse()
    for line in (line for line in lines if not (other_matter or line.itemises)):
        reprimand_keys = cited_reprimand_keys(season, line.reprimands)
        grounds = line.reason, [document], line.cited_numbers, reprimand_keys
        card = desk.state(Scorecard, Scorecard.stream_id(season, line.unit))
        refuse_repeated_deductions(
            desk, card, [PointCut(line.criterion, line.seen, line.points, *grounds)]
        )


def _scopes_by_unit(desk: Desk, season: str, clusters: Iterable[str]) -> Mapping[str, Scope]:
    """Return for each unit the scope of the cluster that handles its card."""
    scopes = (
        desk.scope
        if cluster == desk.scope.cluster
        else resolve(desk.ledger, {"season": season, "cluster": cluster}, desk.mandate.on)
        for cluster in dict.fromkeys(clusters)
    )
    return {unit: scope for scope in scopes for unit in handled_units(replace(desk, scope=scope))}


def _ordered_steps(desk: Desk, season: str, lines: Sequence[VerifiedLine]) -> list[_Step]:
    """Return the steps that record `lines`, in the order in which to record them.

    That is the request's order, unless a unit's scorecard has groups to take into account.
    Then `_plan_steps` orders all of that unit's lines, and they go where its first line was.
    """
    steps = {n: [_Step(n, line, ())] for n, line in enumerate(lines)}
    for unit in dict.fromkeys(line.unit for line in lines):
        indexes = [n for n, line in enumerate(lines) if line.unit == unit]
        card = desk.state(Scorecard, Scorecard.stream_id(season, unit))
        card = with_groups(desk, card, [lines[n].criterion for n in indexes])
        if card.groups:
            steps |= {n: [] for n in indexes}
            # Collect the plan's errors. They index this unit's lines only, so
            # `errors_at_line_paths` maps them back to indexes in the whole request.
            with desk.faults.at(), errors_at_line_paths("lines", [("lines", n) for n in indexes]):
                steps[indexes[0]] = [*_plan_steps(card, lines, indexes)]
    return [step for line_steps in steps.values() for step in line_steps]


def _plan_steps(
    card: Scorecard, lines: Sequence[VerifiedLine], places: Sequence[int]
) -> Iterator[_Step]:
    """Yield the steps for one scorecard: single criteria first, then groups, then the total.

    `places` are the indexes of that scorecard's lines in `lines`. Restatements are not
    yielded, because each is recorded in the event of the line that causes it.
    """
    figures = [StatedFigure(lines[n].criterion, lines[n].points, lines[n].itemises) for n in places]
    plan = card.plan_figures(figures, Layer.COUNCIL)
    line_points = card.figures(Layer.COUNCIL)
    stated_codes = {f.criterion for f in figures} | {f.criterion for f in plan if not f.restates}
    for source, code, points, restates, itemises in plan:
        line = lines[places[source]]
        current = card.figure(code, Layer.COUNCIL)
        # The plan may add points for a group that the request has no line for.
        if code != line.criterion:
            line = VerifiedLine(
                unit=line.unit, criterion=code, points=points, seen=current, reason=line.reason
            )
        seen_points = line.seen
        # Earlier steps may change a group's points. If the author saw the current ones, expect
        # the changed ones instead, or the request would fail its own concurrency check.
        if code in card.groups and seen_points == current:
            seen_points = card.group_figure(code, line_points)
        if not restates:
            line = line.model_copy(update={"seen": seen_points, "itemises": bool(itemises)})
            yield _Step(places[source], line, stated_codes & card.groups.keys())
        # Track the points after this step. For a group, `line_change` sets the part of its points
        # that is not broken down by criterion.
        line_points |= card.line_change(code, points, line_points)


def _record_line(
    desk: Desk,
    season: str,
    line: VerifiedLine,
    document: DocumentRef | None,
    alongside: Collection[str],
) -> None:
    """Record one line as its own event, so that a reprimand is charged only with that line."""
    decision, relies_on = build_determination(
        desk, line.unit, [line], reprimands=dict(enumerate(line.reprimands)),
        withdrawals=dict(enumerate(line.withdrawals)), document=document, reason=line.reason,
        cited_numbers=line.cited_numbers, for_other=line.for_other,
        itemises={line.criterion: line.itemises}, alongside=alongside,
    )  # fmt: skip
    desk.faults.refuse()
    # The caller's part already prefixes errors with this line's path, so `[()]` strips the
    # decision's own prefix, ("lines", 0).
    desk.on(Scorecard, season, line.unit).decide(
        with_line_paths(decision, "lines", [()]), relies_on=relies_on
    )


def _skipped_notices(cards: Iterable[Scorecard]) -> Iterator[str]:
    """Yield one message for each reason why scorecards were skipped, listing their units."""
    units = defaultdict(list)
    for card in cards:
        units[card.why_not_waiting].append(card.unit)
    for reason, codes in units.items():
        yield both(
            f"lần này không thẩm định {', '.join(codes)}: {reason}",
            f"Not verified this time: {', '.join(codes)}.",
        )
