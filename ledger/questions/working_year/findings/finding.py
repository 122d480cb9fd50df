"""Finding (phát hiện): a breach of the regulation, when it arose, and whether it was cured.

A finding is "cured" or "mended" when a later event puts it right. A hearing file "seals"
(freezes) the findings of its time, so their `says` text must stay reproducible. A "rule card",
such as R-26, is the project's interpretation of a built-in ("shipped") regulation.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date
from typing import TypedDict

from ledger.aggregates.award.wording import EventOnAwards
from ledger.kernel.events import AnyRecorded
from ledger.projections.day_order import in_day_order
from ledger.rulebook.regulation import SHIPPED, Regulation


@dataclass(frozen=True, kw_only=True)
class Finding:
    """One finding: what, under which clause and rule card, on which events, since when.

    `unit` is the unit it concerns where that is not the whole cluster. `positions` are the events
    it rests on; a finding about what is missing may have none. `arose_on` is an effective date.
    `cured_on` and `cured_by` tell when and by what it was mended; empty until then. `clause` is
    None where the regulation is silent, and only the shipped regulations have rule cards.
    `says` is Vietnamese, and carries its English (`ledger.english.phrases`).
    """

    code: str
    clause: str | None
    rule: str
    says: str
    unit: str | None = None
    positions: tuple[int, ...] = ()
    arose_on: date
    before_ledger: bool = False
    """It only says that nothing is recorded of what was due before the ledger began."""
    as_unknown: str = ""
    """Shown for `before_ledger` instead of `says`, which is sealed and names pinned findings."""
    detail: str = ""
    """Text that queries add to `says`. It may change while the finding is open: never sealed."""
    cured_on: date | None = None
    cured_by: tuple[int, ...] = ()
    only_unrecorded: bool = False
    """It only says that the ledger lacks a step, which may have been taken."""
    is_absence: bool = False
    """It rests only on a missing record, although findings of its code usually rest on events."""


class Cure(TypedDict, total=False):
    """The fields of a finding that say that it was mended."""

    cured_on: date
    cured_by: tuple[int, ...]


def cure_fields(
    cures: Iterable[AnyRecorded], day: Callable[[AnyRecorded], date] = lambda r: r.on
) -> Cure:
    """Return when and by which event a finding was cured: the first of these, if any."""
    first = next(iter(in_day_order(cures)), None)
    return {"cured_on": day(first), "cured_by": (first.position,)} if first else {}


def clause_of(recorded: AnyRecorded, rules: Regulation) -> str | None:
    """Return an event's stored clause if it applies under `rules`, else their equivalent."""
    if rules.is_shipped and recorded.regulation in {None, *SHIPPED}:
        return recorded.clause
    is_its_own = recorded.regulation == rules.id and isinstance(recorded.facts, EventOnAwards)
    if is_its_own and recorded.clause:
        return recorded.clause
    return rules.cite(recorded.facts.governing_clause())
