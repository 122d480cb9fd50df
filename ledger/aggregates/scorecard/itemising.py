"""Itemising (chia theo tiêu chí): reconcile new points with those stated for whole groups.

Criteria ("leaves" or "lines") nest in groups, up to the total. A "figure" is the points of any of
them in one "layer", or stage of scoring. If a document states a group's figure, the difference from
the sum of its criteria is kept as the group's "rest".

A review cut group II from 30 to 29 without naming a criterion, so its rest is -1. Later a document
cuts II.1 by one point. That may explain the earlier cut, or it may be a new one, and only the
author knows which. So the command must say so, in `itemises`. If it does itemise, the group is
restated at 29 and its rest becomes 0; otherwise the group falls to 28.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import product
from typing import NamedTuple

from ledger.aggregates.scorecard.computing import RecomputationRules
from ledger.aggregates.scorecard.figures import REVIEW_CLAUSE, SCALE_CLAUSE, Lines
from ledger.aggregates.scorecard.stages import Layer
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.values import viet
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import enclosing_groups, group_label, inner_first, rest_of


class StatedFigure(NamedTuple):
    """The points that a document gives to a criterion, a group or the total."""

    criterion: str
    points: Decimal
    itemises: bool | None = None


class PlannedFigure(NamedTuple):
    """A figure to record, with the index of the stated figure that causes it.

    Attributes:
        restates: If this only keeps a group's figure, the criterion whose change it offsets.
        itemises: The answer that applies to this figure's own change.
    """

    source_index: int
    criterion: str
    points: Decimal
    restates: str | None = None
    itemises: bool | None = None


@dataclass(frozen=True, kw_only=True)
class ItemisationRules(RecomputationRules):
    """The part of a scorecard that reconciles new points with the figures stated for groups."""

    def plan_figures(
        self,
        stated_figures: Sequence[StatedFigure],
        layer: Layer,
        *,
        alongside: Collection[str] = (),
        as_given: bool = False,
        is_list: bool = True,
        since: ItemisationRules | None = None,
        skips_groups: bool = False,
        replays: bool = False,
    ) -> list[PlannedFigure]:
        """Return the figures that one command records, in order: leaves, groups, then the total.

        A group's figure is omitted if the command's other figures already give it. If the command
        gives all the lines of a group, the group becomes their sum.

        Args:
            stated_figures: The command's figures, each for a different code.
            layer: The layer that has the scorecard's current points.
            alongside: Groups that the same document states in another event.
            as_given: Omit no figure, and derive no group's figure from its lines.
            is_list: Errors point into the request's `lines`, rather than at its own fields.
            skips_groups: Plan only the leaves; a second call, with `since`, plans the groups.
            since: The scorecard as it was before this command changed any leaves.
            replays: A correction is deciding the command again, and its later events separately.
                So nothing is checked and, unless `since` is given, no figure is omitted.

        Raises:
            Refused: A change lacks the answer `itemises`, or takes a group out of its range.
        """
        faults = Faults()
        running_points = self.figures(layer)  # updated with each planned figure
        plan: list[PlannedFigure] = []
        itemises_by_code = {figure.criterion: figure.itemises for figure in stated_figures}
        stated_codes = {*itemises_by_code, *alongside}
        summed_groups = (
            {} if as_given else self._fully_stated_groups(stated_figures, stated_codes, layer)
        )
        codes_set_by_command = {*stated_codes, *summed_groups}
        last_change_below: dict[str, int] = {}  # group -> index of the stated figure
        may_omit = since is not None or not (as_given or replays)
        for index, code in self._recording_order(
            itemises_by_code, summed_groups, only_leaves=skips_groups, only_groups=bool(since)
        ):
            points: Decimal | None = stated_figures[index].points
            if code in summed_groups:
                points = self.group_figure(code, {**running_points, rest_of(code): NOTHING})
            if points is None:  # A criterion of the group has no points to add up.
                continue
            before = self._points_in(running_points, code)
            has_changed_below = code in last_change_below or (
                since and since.figure(code, layer) != before
            )
            if may_omit and has_changed_below and points == before:
                continue  # The command's other figures already give this one.

            outer_groups = enclosing_groups(self.groups, code)
            itemises = _nearest_answer(itemises_by_code, code, outer_groups)
            # The groups, innermost first, whose rest may already include this change.
            old_group_figures = {
                group: self.group_figure(group, running_points)
                for group in self.unitemised_groups(code, layer)
                if group not in codes_set_by_command
            }
            change = PlannedFigure(index, code, points, itemises=itemises)
            plan.append(change)
            running_points |= self.line_change(code, points, running_points)
            if points == before:
                continue
            last_change_below |= dict.fromkeys(outer_groups, index)
            if old_group_figures and not replays:
                innermost_group = next(iter(old_group_figures))
                faults.check(
                    itemises is not None,
                    self._itemises_question(code, innermost_group, layer),
                    under=REVIEW_CLAUSE,
                    path=("lines", index, "itemises") if is_list else ("itemises",),
                )
            if itemises:
                plan += self._restate_groups(change, old_group_figures, running_points)
        faults.refuse()
        if not replays:
            shifted_groups = {
                group: index
                for group, index in last_change_below.items()
                if group != TOTAL_LINE and group not in codes_set_by_command
            }
            self._require_in_range(shifted_groups, running_points, layer, is_list=is_list)
        return plan

    def _recording_order(
        self,
        stated_codes: Iterable[str],
        summed_groups: Mapping[str, int],
        *,
        only_leaves: bool,
        only_groups: bool,
    ) -> list[tuple[int, str]]:
        """Return (index of the stated figure, code) for each figure to plan, innermost first."""
        entries = [*enumerate(stated_codes)]
        entries += [(index, group) for group, index in summed_groups.items()]
        if only_leaves:
            entries = [(index, code) for index, code in entries if code not in self.groups]
        elif only_groups:
            entries = [(index, code) for index, code in entries if code in self.groups]
        return sorted(entries, key=lambda entry: inner_first(self.groups, code=entry[1]))

    def _points_in(self, points: Lines, code: str) -> Decimal | None:
        return self.group_figure(code, points) if code in self.groups else points.get(code)

    def _restate_groups(
        self,
        change: PlannedFigure,
        old_figures: Mapping[str, Decimal | None],
        running_points: dict[str, Decimal],
    ) -> list[PlannedFigure]:
        """Plan to set groups back to their `old_figures`, which already included `change`.

        Updates `running_points`.
        """
        restatements = []
        for group, old_figure in old_figures.items():
            if old_figure is not None and old_figure != self.group_figure(group, running_points):
                restatements.append(
                    PlannedFigure(change.source_index, group, old_figure, restates=change.criterion)
                )
                running_points |= self.line_change(group, old_figure, running_points)
        return restatements

    def require_groups_in_range(self, before: ItemisationRules) -> None:
        """Raise Refused if a correction or voiding moves a group's figure outside its range.

        `self` is the scorecard after it. A figure that is the same on `before` is not checked.
        """
        for group, layer in product(self.groups, Layer):
            low, high = self.span_of(group)
            after = self.figure(group, layer)
            is_in_range = after is None or low <= after <= high
            if not is_in_range and after != before.figure(group, layer):
                raise Refused(
                    both(
                        f"mục {group} của đơn vị {self.unit} có điểm chưa chia theo tiêu chí "
                        f"nên sẽ thành {viet(after)} điểm, ngoài khoảng từ {viet(low)} đến "
                        f"{viet(high)}; hãy sửa hoặc bỏ trước việc đổi điểm sau cùng của mục",
                        f"The group {group} of {self.unit} has points not split by "
                        f"criterion, and would get {after}, outside {low} to {high}. First correct "
                        "or void its last change.",
                    ),
                    under=SCALE_CLAUSE,
                )

    def _fully_stated_groups(
        self, figures: Sequence[StatedFigure], stated_codes: Collection[str], layer: Layer
    ) -> dict[str, int]:
        """Return the unstated groups that have a rest, and whose leaves `figures` all cover.

        Each maps to the index of its last figure that has no `itemises`; without one it is omitted.
        """
        groups = {}
        for index, figure in enumerate(figures):
            if figure.itemises is not None:  # The author has said what becomes of the groups.
                continue
            for group in self.unitemised_groups(figure.criterion, layer):
                if group not in stated_codes and self._states_every_leaf(figures, group):
                    groups[group] = index
        return groups

    def _states_every_leaf(self, figures: Sequence[StatedFigure], group: str) -> bool:
        """Return whether `figures` cover each leaf of a group, directly or by an inner group."""
        stated_leaves: set[str] = set()
        for figure in figures:
            if group in enclosing_groups(self.groups, figure.criterion):
                stated_leaves.update(self.groups.get(figure.criterion, [figure.criterion]))
        return stated_leaves >= {*self.groups[group]}

    def _itemises_question(self, code: str, group: str, layer: Layer) -> str:
        """Ask in Vietnamese whether a change is already counted in a group's stated figure."""
        rest = self.figures(layer)[rest_of(group)]
        return (
            f"{group_label(group)} đã được {'cộng' if rest > 0 else 'trừ'} {viet(abs(rest))} điểm "
            f"chưa chia theo tiêu chí; hãy cho biết thay đổi ở {code} đã nằm trong số đó, hay là "
            "thay đổi mới"
        )

    def _require_in_range(
        self, groups: Mapping[str, int], new_points: Lines, layer: Layer, *, is_list: bool
    ) -> None:
        """Raise Refused if the changes below some groups have taken them out of their ranges.

        `groups` maps each to the index of the stated figure at which its error points.
        """
        faults = Faults()
        for group, index in groups.items():
            before = self.figure(group, layer)
            low, high = self.span_of(group)
            after = self.group_figure(group, new_points)
            faults.check(
                after is None or after == before or low <= after <= high,
                both(
                    f"mục {group} có điểm chưa chia theo tiêu chí nên sẽ thành {viet(after)} điểm, "
                    f"ngoài khoảng từ {viet(low)} đến {viet(high)}; hãy ghi cả điểm của mục",
                    f"The group {group} has points not split by criterion, and would get {after}, "
                    f"outside {low} to {high}. Give the group's points too.",
                ),
                under=SCALE_CLAUSE,
                path=("lines", index, "points") if is_list else ("points",),
                code="out-of-range",
            )
        faults.refuse()


def _nearest_answer(
    itemises_by_code: Mapping[str, bool | None], code: str, outer_groups: Sequence[str]
) -> bool | None:
    """Return the `itemises` given for a code, or else for the nearest group above it."""
    if not outer_groups:  # There is no rest that the change could itemise.
        return None
    answers = map(itemises_by_code.get, (code, *outer_groups))
    return next((answer for answer in answers if answer is not None), None)
