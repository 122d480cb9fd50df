"""Itemising (chia theo tiêu chí): what a change of points does to the figures stated above it.

A review cut group II from 30 to 29 without naming a criterion. Later a document cuts II.1 by one
point. That may explain the earlier cut, or it may be a new one, and only the author knows which. So
the command must say so, in `itemises`. If it does itemise, the group is restated at 29.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import product
from typing import NamedTuple

from ledger.aggregates.scorecard.computing import Computing
from ledger.aggregates.scorecard.figures import REVIEW, SCALE, Lines
from ledger.aggregates.scorecard.stages import Layer
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.values import viet
from ledger.rulebook.leaf import NOTHING
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import above, group_named, inner_first, rest_of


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

    source: int
    criterion: str
    points: Decimal
    restates: str | None = None
    itemises: bool | None = None


@dataclass(frozen=True, kw_only=True)
class Itemising(Computing):
    """The part of a scorecard that reconciles new points with the figures stated for groups."""

    def plan_figures(  # noqa: C901 — one pass over the figures
        self,
        stated_figures: Sequence[StatedFigure],
        layer: Layer,
        *,
        alongside: Collection[str] = (),
        as_given: bool = False,
        is_list: bool = True,
        since: Itemising | None = None,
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
            replays: A correction decides the command again. It keeps all its figures, and is not
                checked, because the later events of its command are decided separately.

        Raises:
            Refused: A change lacks the answer `itemises`, or takes a group out of its range.
        """
        faults = Faults()
        current = self.figures(layer)
        plan: list[PlannedFigure] = []
        answers = {figure.criterion: figure.itemises for figure in stated_figures}
        stated_codes = {*answers, *alongside}
        changed_by: dict[str, int] = {}
        summed_groups = (
            {} if as_given else self._fully_stated_groups(stated_figures, stated_codes, layer)
        )
        may_omit = since is not None or not (as_given or replays)
        codes = [*enumerate(answers), *((index, group) for group, index in summed_groups.items())]
        if since or skips_groups:
            codes = [
                (index, code) for index, code in codes if (code in self.groups) != skips_groups
            ]
        for index, code in sorted(codes, key=lambda pair: inner_first(self.groups, pair[1])):
            points: Decimal | None = stated_figures[index].points
            if code in summed_groups:
                points = self.group_figure(code, {**current, rest_of(code): NOTHING})
            before = self.group_figure(code, current) if code in self.groups else current.get(code)
            is_moved = code in changed_by or (since and since.figure(code, layer) != before)
            if points is None or (points == before and is_moved and may_omit):
                continue
            outer = above(self.groups, code)
            outer_answers = (answers[c] for c in (code, *outer) if answers.get(c) is not None)
            itemises = next(outer_answers, None) if outer else None
            open_groups = [
                group
                for group in self.unitemised_groups(code, layer)
                if group not in {*stated_codes, *summed_groups}
            ]
            figures_before = {group: self.group_figure(group, current) for group in open_groups}
            plan.append(PlannedFigure(index, code, points, itemises=itemises))
            current |= self.as_line(code, points, current)
            if points == before:
                continue
            changed_by |= dict.fromkeys(outer, index)
            if open_groups and not replays:
                faults.check(
                    itemises is not None, self._question(code, open_groups[0], layer), under=REVIEW,
                    path=("lines", index, "itemises") if is_list else ("itemises",),
                )  # fmt: skip
            for group, figure in figures_before.items() if itemises else ():
                if figure is not None and figure != self.group_figure(group, current):
                    plan.append(PlannedFigure(index, group, figure, restates=code))
                    current |= self.as_line(group, figure, current)
        faults.refuse()
        for group, index in () if replays else changed_by.items():
            if group not in {TOTAL_LINE, *stated_codes, *summed_groups}:
                self._check_range(
                    faults, group, current, self.figure(group, layer), index if is_list else None
                )
        faults.refuse()
        return plan

    def require_groups_in_range(self, before: Itemising) -> None:
        """Refuse a rewritten history that has taken a group out of its range."""
        for group, layer in product(self.groups, Layer):
            low, high = self.span_of(group)
            after = self.figure(group, layer)
            if not (after is None or low <= after <= high or after == before.figure(group, layer)):
                raise Refused(
                    both(
                        f"mục {group} của đơn vị {self.code(2)} có điểm chưa chia theo tiêu chí "
                        f"nên sẽ thành {viet(after)} điểm, ngoài khoảng từ {viet(low)} đến "
                        f"{viet(high)}; hãy sửa hoặc bỏ trước việc đổi điểm sau cùng của mục",
                        f"The group {group} of {self.code(2)} has points not split by criterion, "
                        f"and would get {after}, outside {low} to {high}. First correct or void "
                        "its last change.",
                    ),
                    under=SCALE,
                )

    def _fully_stated_groups(
        self, figures: Sequence[StatedFigure], stated_codes: Collection[str], layer: Layer
    ) -> dict[str, int]:
        """Return the groups with a rest whose lines are all stated, each with one line's index."""
        groups = {}
        for index, (code, _, itemises) in enumerate(figures):
            for group in self.unitemised_groups(code, layer) if itemises is None else ():
                inner = (f.criterion for f in figures if group in above(self.groups, f.criterion))
                stated_leaves = {leaf for c in inner for leaf in self.groups.get(c, (c,))}
                if group not in stated_codes and stated_leaves >= {*self.groups[group]}:
                    groups[group] = index
        return groups

    def _question(self, code: str, group: str, layer: Layer) -> str:
        """Ask in Vietnamese whether a change is already counted in a group's stated figure."""
        rest = self.figures(layer)[rest_of(group)]
        return (
            f"{group_named(group)} đã được {'cộng' if rest > 0 else 'trừ'} {viet(abs(rest))} điểm "
            f"chưa chia theo tiêu chí; hãy cho biết thay đổi ở {code} đã nằm trong số đó, hay là "
            "thay đổi mới"
        )

    def _check_range(
        self, faults: Faults, group: str, points: Lines, before: Decimal | None, line: int | None
    ) -> None:
        """Add an error if the changes below a group have taken it out of its range."""
        low, high = self.span_of(group)
        after = self.group_figure(group, points)
        faults.check(
            after is None or after == before or low <= after <= high,
            both(
                f"mục {group} có điểm chưa chia theo tiêu chí nên sẽ thành {viet(after)} điểm, "
                f"ngoài khoảng từ {viet(low)} đến {viet(high)}; hãy ghi cả điểm của mục",
                f"The group {group} has points not split by criterion, and would get {after}, "
                f"outside {low} to {high}. Give the group's points too.",
            ),
            under=SCALE,
            path=("points",) if line is None else ("lines", line, "points"),
            code="out-of-range",
        )
