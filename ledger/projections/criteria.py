"""Read model of every version of each criteria set, and of the version that each scorecard uses.

A set is named `<cluster>/<group>`, which is unique within a season.
"""

from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, tombstone_for
from ledger.projections.projection import Projection, RowBuilder, Table
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of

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
"""`full_marks` lists the criteria that do not apply to the unit and so earn full points.

Each code has a space on both sides.
"""


def _set_of(stream: str) -> str:
    return "/".join(stream.split("/")[2:])


class CriterionDraft(StateDraft[CriteriaSet]):
    """Builds the rows of all versions of a criteria set. A null name marks a voided version."""

    kind = CriteriaSet
    tables: ClassVar[tuple[Table, ...]] = (CRITERION,)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(CRITERION)

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Return a row for each criterion and heading in every version of the criteria set."""
        del recorded
        rows: dict[tuple[Any, ...], tuple[Any, ...]] = {}
        set_key = self.path[1], _set_of(self.stream)
        for version, criteria_set in self.state.sets.items():
            names: dict[str | None, str] = {c.code: c.name for c in criteria_set.criteria}
            for ordinal, criterion in enumerate(criteria_set.criteria, start=1):
                rows[*set_key, version, criterion.code] = (
                    ordinal, criterion.name, criterion.parent, names.get(criterion.parent),
                    criterion.type, criterion.max, criterion.scored_by,
                )  # fmt: skip
        return {CRITERION.name: rows}


class CardCriteriaDraft(RowBuilder):
    """Builds the row with the criteria set version of a scorecard's latest self-score."""

    tables: ClassVar[tuple[Table, ...]] = (CARD_CRITERIA,)

    def on_self_score(self, recorded: AnyRecorded, submission: SelfScoreSubmitted) -> None:
        """Store a self-score's criteria set version, and the criteria that do not apply."""
        full_marks = " ".join(line.criterion for line in submission.lines if line.full_marks)
        rows, key = self.rows[CARD_CRITERIA.name], (self.path[1], self.path[2])
        row = [_set_of(submission.criteria), submission.criteria_version, f" {full_marks} "]
        # A new position here makes the feeds redeliver all of the scorecard's earlier changes.
        if rows.get(key, [])[:-1] != row:
            rows[key] = [*row, recorded.position]

    folds: ClassVar[Mapping[type, Callable[[Any, AnyRecorded, Any], None]]] = {
        SelfScoreSubmitted: on_self_score
    }


CRITERIA = Projection(
    "criteria",
    (CRITERION, CARD_CRITERIA),
    {"criteria": CriterionDraft, "scorecard": CardCriteriaDraft},
)


def with_group(reckoning: Reckoning, card: Scorecard, code: str | None) -> Scorecard:
    """Return a scorecard that knows the criteria below `code`, if that is a group or the total."""
    if not (code and card.leaves) or code in card.leaves or code in card.groups:
        return card
    [history] = reckoning.histories([card.criteria], undated=True).values()
    table = CriteriaSet.folded(card.criteria, history)
    below = (
        table.codes_below(code, card.criteria_version)
        if card.criteria_version in table.sets
        else ()
    )
    return card.with_group(code, tuple(c for c in card.leaves if c in below or code == TOTAL_LINE))


def line_of(card: Scorecard, code: str) -> str:
    """Return the line that takes points for a code: the criterion, or a group's difference."""
    return code if code in card.leaves else rest_of(code)
