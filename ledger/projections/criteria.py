"""Read model of criteria sets: the criteria of every version, and the version each card is on.

A set is named `<cluster>/<group>`, which is unique within a season.
"""

from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import SelfScoreSubmitted
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, nothing_of
from ledger.projections.projection import Projection, RowBuilder, Table

CRITERION = Table(
    "criterion",
    (
        ("season", "text"),
        ("criteria_set", "text"),
        ("version", "int8"),
        ("criterion", "text"),
        ("ordinal", "int4"),
        ("name", "text"),
        ("parent", "text"),
        ("parent_name", "text"),
        ("type", "text"),
        ("max", "numeric(6,2)"),
        ("scored_by", "text"),
        ("position", "int8"),
    ),
    key=4,
)
CARD_CRITERIA = Table(
    "card_criteria",
    (
        ("season", "text"),
        ("unit", "text"),
        ("criteria_set", "text"),
        ("version", "int8"),
        ("full_marks", "text"),
        ("position", "int8"),
    ),
    key=2,
)
"""`full_marks` are the criteria that do not apply to the unit and count in full, between blanks."""


def _set_of(stream: str) -> str:
    return "/".join(stream.split("/")[2:])


class CriterionDraft(StateDraft[CriteriaSet]):
    """The rows of a set's versions; without a name: the version was issued by error."""

    kind = CriteriaSet
    tables: ClassVar[tuple[Table, ...]] = (CRITERION,)
    blank: ClassVar[Mapping[str, tuple[Any, ...]]] = nothing_of(CRITERION)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return every criterion and heading of every version."""
        del recorded
        rows: dict[tuple[Any, ...], tuple[Any, ...]] = {}
        of_set = self.path[1], _set_of(self.stream)
        for version, issued in self.state.sets.items():
            names: dict[str | None, str] = {c.code: c.name for c in issued.criteria}
            for ordinal, c in enumerate(issued.criteria, start=1):
                rows[*of_set, version, c.code] = (
                    ordinal, c.name, c.parent, names.get(c.parent), c.type, c.max, c.scored_by,
                )  # fmt: skip
        return {CRITERION.name: rows}


class CardCriteriaDraft(RowBuilder):
    """The version of the set on which a card was last submitted."""

    tables: ClassVar[tuple[Table, ...]] = (CARD_CRITERIA,)

    def submitted(self, recorded: AnyRecorded, e: SelfScoreSubmitted) -> None:
        """Note the version, and the criteria that do not apply."""
        full_marks = " ".join(line.criterion for line in e.lines if line.full_marks)
        rows, key = self.rows[CARD_CRITERIA.name], (self.path[1], self.path[2])
        row = [_set_of(e.criteria), e.criteria_version, f" {full_marks} "]
        # When this row moves, the feeds deliver every earlier change of the card again.
        if rows.get(key, [])[:-1] != row:
            rows[key] = [*row, recorded.position]

    folds: ClassVar[Mapping[type, Callable[[Any, AnyRecorded, Any], None]]] = {
        SelfScoreSubmitted: submitted
    }


CRITERIA = Projection(
    "criteria",
    (CRITERION, CARD_CRITERIA),
    {"criteria": CriterionDraft, "scorecard": CardCriteriaDraft},
)
