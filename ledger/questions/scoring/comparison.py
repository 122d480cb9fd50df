"""Query: the differences between two versions of a criteria set.

Criteria are compared by their codes. A criterion may be added, removed, moved to another heading or
place, or changed in its name, maximum, type, scorer or rule. The sets are also compared as a whole:
for which units they are, where the bonus counts, and how criteria are treated that do not apply.
"""

from collections.abc import Iterator
from datetime import date
from typing import Any, Literal

from pydantic import SkipValidation

from ledger.aggregates.criteria import (
    VIET_REWARDED,
    VIET_TREATMENT,
    CriteriaSet,
    CriteriaSetIssued,
    Criterion,
    Origin,
)
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, Moment, cut_view
from ledger.rulebook.notation import notation
from ledger.rulebook.scale import SHIPPED_SCALE

LAST_VERSION = 100_000
"""An upper bound on the version numbers of criteria sets."""

FIELDS = {
    "name": phrase("tên"),
    "max": phrase("điểm tối đa"),
    "type": phrase("loại"),
    "scored_by": phrase("người chấm"),
    "rule": phrase("cách tính"),
    "parent": phrase("mục"),
    "cap": phrase("nhóm tính tối đa"),
    "rewards": phrase("đối chiếu với"),
}

SET_FIELDS = {
    "units": phrase("đơn vị áp dụng"),
    "bonus_inside": phrase("điểm thưởng"),
    "not_applicable": phrase("tiêu chí không áp dụng"),
    "scale": phrase("thang điểm"),
}
"""The fields of a criteria set as a whole, with their names for readers."""


class FieldCompared(Value):
    """One field of a criterion or of the set, as it was and as it is; `says` is of the set's."""

    field: str
    before: Any = None
    after: Any = None
    says: SkipValidation[str | None] = None


class CriterionCompared(Value):
    """A criterion that is not the same in both versions."""

    criterion: str
    name: str
    kinds: tuple[Literal["ADDED", "REMOVED", "CHANGED", "MOVED"], ...]
    fields: tuple[FieldCompared, ...] = ()
    says: SkipValidation[str]


class Comparison(Answer):
    """Two versions set against each other; rows in the order of the later, the removed last."""

    before: Origin
    after: Origin
    same: bool
    fields: tuple[FieldCompared, ...] = ()
    """What differs in the set as a whole."""
    rows: tuple[CriterionCompared, ...] = ()


def comparison(
    ledger: Ledger,
    key: tuple[str, str, str],
    earlier: int,
    later: int,
    *,
    from_season: str | None = None,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> Comparison:
    """Return the differences between two versions of a criteria set.

    `key` is (season, cluster, group). The earlier version may be from `from_season`. Raises
    `Unknown` if either version had not been issued by the requested point in time.
    """
    season, cluster, group = key
    old_stream, new_stream = (
        CriteriaSet.stream_id(year, cluster, group) for year in (from_season or season, season)
    )
    histories, _, moment = ledger.histories([old_stream, new_stream], as_of, valid_on)
    sets = []
    for stream, version in ((old_stream, earlier), (new_stream, later)):
        issues = [
            event.facts
            for event in standing(histories[stream])
            if isinstance(event.facts, CriteriaSetIssued) and event.facts.version == version
        ]
        if not issues:
            raise Unknown(
                phrase(
                    "chưa ban hành bộ tiêu chí {stream} lần {version}",
                    stream=stream,
                    version=version,
                )
            )
        sets.append(issues[-1])
    rows = tuple(_compare_criteria(sets[0].criteria, sets[1].criteria))
    fields = tuple(_compare_sets(*sets))
    return Comparison(
        as_of=cut_view(moment),
        valid_on=valid_on,
        before=Origin(criteria=old_stream, version=earlier),
        after=Origin(criteria=new_stream, version=later),
        same=not rows and not fields,
        fields=fields,
        rows=rows,
    )


def _compare_sets(old: CriteriaSetIssued, new: CriteriaSetIssued) -> Iterator[FieldCompared]:
    """Yield the differences between two sets as a whole."""
    versions = [issue.model_dump(mode="json") for issue in (old, new)]
    for name, viet_name in SET_FIELDS.items():
        before, after = (fields[name] for fields in versions)
        if before != after:
            change = join_messages(" → ", [_set_field_text(old, name), _set_field_text(new, name)])
            says = join_messages(": ", [viet_name, change])
            yield FieldCompared(field=name, before=before, after=after, says=says)


def _set_field_text(issue: CriteriaSetIssued, name: str) -> str:
    if name == "units":
        return ", ".join(issue.units) or phrase("mọi đơn vị")
    if name == "scale":
        return (issue.scale or SHIPPED_SCALE).says
    if name == "bonus_inside":
        return phrase("trong thang điểm" if issue.bonus_inside else "ngoài thang điểm")
    return phrase(VIET_TREATMENT[issue.not_applicable] if issue.not_applicable else "không miễn")


def _compare_criteria(
    before: tuple[Criterion, ...], after: tuple[Criterion, ...]
) -> list[CriterionCompared]:
    old = {c.code: c for c in before}
    new = {c.code: c for c in after}
    moved_codes = _reordered_codes([c for c in old if c in new], [c for c in new if c in old])
    rows = []
    for code, criterion in new.items():
        if code not in old:
            says = phrase("thêm: {criterion}", criterion=_in_words(criterion))
            rows.append(_row(criterion, ("ADDED",), (), says))
        elif row := _compare_criterion(old[code], criterion, is_reordered=code in moved_codes):
            rows.append(row)
    rows += [
        _row(criterion, ("REMOVED",), (), phrase("bỏ: {criterion}", criterion=_in_words(criterion)))
        for code, criterion in old.items()
        if code not in new
    ]
    return rows


def _compare_criterion(
    old: Criterion, new: Criterion, *, is_reordered: bool
) -> CriterionCompared | None:
    differing = [name for name in FIELDS if getattr(old, name) != getattr(new, name)]
    fields = tuple(
        FieldCompared(field=name, before=_plain(old, name), after=_plain(new, name))
        for name in differing
    )
    kinds: list[Literal["ADDED", "REMOVED", "CHANGED", "MOVED"]] = []
    if set(differing) - {"parent"}:
        kinds.append("CHANGED")
    if is_reordered or "parent" in differing:
        kinds.append("MOVED")
    if not kinds:
        return None
    says = [
        join_messages(" ", [FIELDS[name], _field_text(old, name), "→", _field_text(new, name)])
        for name in differing
    ]
    if is_reordered:
        says.append(phrase("chuyển thứ tự"))
    return _row(new, tuple(kinds), fields, join_messages("; ", says))


def _reordered_codes(before: list[str], after: list[str]) -> set[str]:
    """Return the fewest codes whose change of place explains the new order."""
    old_index = {code: n for n, code in enumerate(before)}
    # Find the longest subsequence that kept its order; every other code counts as moved.
    best: list[list[str]] = []
    none: list[str] = []
    for code in after:
        shorter = [run for run in best if old_index[run[-1]] < old_index[code]]
        longest: list[str] = max(shorter, key=len, default=none)
        best.append([*longest, code])
    stable_run: list[str] = max(best, key=len, default=none)
    return set(after) - set(stable_run)


def _row(
    criterion: Criterion,
    kinds: tuple[Literal["ADDED", "REMOVED", "CHANGED", "MOVED"], ...],
    fields: tuple[FieldCompared, ...],
    says: str,
) -> CriterionCompared:
    return CriterionCompared(
        criterion=criterion.code, name=criterion.name, kinds=kinds, fields=fields, says=says
    )


def _in_words(criterion: Criterion) -> str:
    return phrase(
        "{name}, tối đa {most} điểm, loại {type}" if criterion.type
        else "{name}, tối đa {most} điểm",
        name=criterion.name, most=criterion.max, type=criterion.type,
    )  # fmt: skip


def _plain(criterion: Criterion, name: str) -> object:
    """Return a field as in JSON: points as text, a rule as an object."""
    return criterion.model_dump(mode="json", exclude_none=True).get(name)


def _field_text(criterion: Criterion, name: str) -> str:
    value = getattr(criterion, name)
    if name in {"max", "cap"}:
        return phrase("{figure}", figure=value)
    if name == "rewards":
        return phrase("«{fact}»", fact=phrase(VIET_REWARDED[value])) if value else "—"
    if name == "rule":
        return f"«{notation(value)}»" if value else "—"
    return f"«{value}»" if value else "—"
