"""The progress of a season's awards as a chart: a column per award, a row per stage.

A "step" here is a stage of the award procedure, from nomination to grant. Each cell has a mark:
done, not required ("needless"), against the rules ("fault"), or still to come ("todo").
"""

from collections.abc import Sequence
from itertools import groupby
from typing import Literal, NamedTuple

from ledger.questions.awarding.award_register import asks_for_files
from ledger.questions.awarding.award_views import MENDED, AwardRegister, AwardTold
from ledger.rulebook.regulation import Regulation

Mark = Literal["done", "needless", "fault", "todo"]
_ORDER: tuple[Mark, ...] = ("done", "needless", "fault", "todo")

STEPS = {
    "NOMINATED": "Suy tôn",
    "CONDITIONS": "Điều kiện, chỉ tiêu",
    "FILE": "Nhận hồ sơ",
    "STANDARDS": "Xét tiêu chuẩn",
    "PUBLISHED": "Công khai",
    "BALLOT": "Bỏ phiếu",
    "PROPOSED": "Trình khen",
    "GRANTED": "Đã tặng",
}
_STEP_OF = {
    "NOT_NOMINATED": "NOMINATED", "CLUSTER_BALLOT_UNMET": "NOMINATED",
    "NO_FILE": "FILE", "FILE_INCOMPLETE": "FILE", "FILE_RETURNED": "FILE", "FILE_LATE": "FILE",
    "NO_STANDARDS": "STANDARDS", "STANDARDS_UNMET": "STANDARDS", "NOT_PUBLISHED": "PUBLISHED",
    "NO_BALLOT": "BALLOT", "BALLOT_UNMET": "BALLOT", "NOT_PROPOSED": "PROPOSED",
    "BALLOT_OTHER_SIZE": "BALLOT", "BALLOT_NO_QUORUM": "BALLOT",
}  # fmt: skip
"""The stage of each rule violation, by its code. Other codes belong to `CONDITIONS`."""
_COLUMNS = 48
"""With more awards than this, those with identical marks share a column."""


class AwardColumn(NamedTuple):
    """Awards with the same marks; `x` and `width` are in per cent."""

    x: float
    width: float
    awards: tuple[AwardTold, ...]
    marks: dict[str, Mark]


class PipelineRow(NamedTuple):
    """A step, and for how many awards it is done, at fault, or still to come."""

    step: str
    name: str
    done: int
    fault: int
    todo: int


class Pipeline(NamedTuple):
    """The chart; `merged` if a column may stand for several awards."""

    columns: tuple[AwardColumn, ...]
    rows: tuple[PipelineRow, ...]
    merged: bool

    @property
    def dropped_count(self) -> int:
        """Return how many nominations ended without a proposal."""
        return sum(bool(award.dropped) for column in self.columns for award in column.awards)

    def awards_past(self, step: str) -> list[AwardTold]:
        """Return the awards whose mark at a step is "done": not at fault, and not needless."""
        return [a for column in self.columns if column.marks[step] == "done" for a in column.awards]


def marks_of(award: AwardTold, rules: Regulation, *, files: bool) -> dict[str, Mark]:
    """Return an award's mark for each stage. `files` says whether a dossier is required."""
    is_granted, is_proposed = award.status == "GRANTED", bool(award.proposed_by)
    # Per stage: true if passed, False if failed, None if nothing is recorded.
    met = {
        "NOMINATED": award.nominated or None,
        "CONDITIONS": (award.nominated and not award.dropped) or is_proposed or is_granted or None,
        "FILE": award.file == "COMPLETE" if award.file else None,
        "STANDARDS": award.standards_met,
        "PUBLISHED": True if award.published_from else None,
        "BALLOT": award.ballot_met,
        "PROPOSED": is_proposed or None,
        "GRANTED": is_granted or None,
    }
    # MENDED means that a condition was unmet when the award was considered, but is met now.
    faults = {_STEP_OF.get(c.code, "CONDITIONS") for c in award.faults if c.code != MENDED}
    rule = rules.award(award.level)
    expected_steps = {*(rule.before if rule else ()), "CONDITIONS", "PROPOSED", "GRANTED"}
    if files:
        expected_steps.add("FILE")
    has_ended = award.dropped or award.ended
    if has_ended or award.status not in {"PREPARED", "NOMINATED", "PROPOSED", "DEFERRED"}:
        expected_steps = set()
    elif is_proposed:
        expected_steps.discard("NOMINATED")

    def mark(step: str) -> Mark:
        if step in faults or met[step] is False:
            return "fault"
        if met[step]:
            return "done"
        return "todo" if step in expected_steps else "needless"

    return {step: mark(step) for step in STEPS}


def pipeline_of(register: AwardRegister, rules: Regulation) -> Pipeline:
    """Return the chart of a register's awards, most advanced first, omitting unused stages."""
    files = asks_for_files(register, rules)
    award_marks = [(award, marks_of(award, rules, files=files)) for award in register.awards]
    rows = []
    for step, name in STEPS.items():
        marks = [by_step[step] for _, by_step in award_marks]
        row = PipelineRow(
            step, name, marks.count("done"), marks.count("fault"), marks.count("todo")
        )
        if row.done or row.fault or row.todo:
            rows.append(row)
    return Pipeline(_columns(award_marks), tuple(rows), len(award_marks) > _COLUMNS)


def _columns(award_marks: Sequence[tuple[AwardTold, dict[str, Mark]]]) -> tuple[AwardColumn, ...]:
    """Lay out the columns. Even one award among hundreds stays wide enough to draw a cross."""

    def progress_key(pair: tuple[AwardTold, dict[str, Mark]]) -> tuple[int, ...]:
        marks = [*pair[1].values()]
        return (marks.count("todo"), marks.count("fault"), *map(_ORDER.index, reversed(marks)))

    furthest_first = sorted(award_marks, key=progress_key)
    if len(award_marks) > _COLUMNS:
        groups = [[*group] for _, group in groupby(furthest_first, progress_key)]
    else:
        groups = [[pair] for pair in furthest_first]
    weights = [max(len(group), len(award_marks) / _COLUMNS) for group in groups]
    # No single award is wider than a quarter of the chart. The gap is 22 % of the narrowest column.
    total_weight = max(sum(weights), 4)
    gap = min(weights, default=0) * 22 / total_weight
    columns, left_edge = [], 0.0
    for group, weight in zip(groups, weights, strict=True):
        width = weight * 100 / total_weight
        awards = tuple(award for award, _ in group)
        columns.append(AwardColumn(round(left_edge, 2), round(width - gap, 2), awards, group[0][1]))
        left_edge += width
    return tuple(columns)
