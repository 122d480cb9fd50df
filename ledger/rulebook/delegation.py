"""Delegation (ủy quyền): the work that a cluster's Head lets a Deputy do in the Head's place.

Clause A.II.2.2 says: «Thay mặt Cụm, khối trưởng giải quyết một số công việc khi Cụm, khối trưởng ủy
quyền.» As we read it (R-03), a delegation is in writing, names its scope and its period, and lapses
when either unit loses its role. `Bindings` stores each delegation (`what`) with its period.
"""

from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, viet_day
from ledger.rulebook.binding import Bindings, require_days_in_order

DELEGATION = clause_about("cluster.delegation")


class Delegation(NamedTuple):
    """One delegation, by the position of the event that granted it."""

    position: int
    head: str
    deputy: str
    scope: str
    season: str | None = None
    acts: tuple[str, ...] = ()
    """The only acts it is for; if empty, every act of the Head within the scope."""

    def allows(self, act: str | None) -> bool:
        """Return whether the delegation covers an act; None means no act in particular."""
        return act is None or not self.acts or act in self.acts


@dataclass(frozen=True, slots=True)
class Delegations:
    """All delegations of a cluster."""

    rows: Bindings[Delegation] = field(default_factory=Bindings)

    def with_delegation(self, delegation: Delegation, from_day: date, to_day: date) -> Delegations:
        """Return a copy with one more delegation."""
        return Delegations(self.rows.with_binding(delegation, from_day, to_day))

    def with_end_on(self, position: int, to_day: date) -> Delegations:
        """Return a copy in which the delegation granted at a position, if any, ends on a day."""
        matches = [b.what for b in self.rows if b.what.position == position]
        return Delegations(self.rows.with_end_on(matches[0], to_day)) if matches else self

    def running(self, position: int, to_day: date) -> Delegation:
        """Return the delegation granted at `position`, if it continues after `to_day`.

        Raises Refused if it does not.
        """
        for row in self.rows:
            if row.what.position == position and self.rows.running(row.what, to_day):
                return row.what
        raise Refused(
            f"sự kiện số {position} không phải là ủy quyền còn hiệu lực "
            f"ngày {viet_day(to_day)} để chấm dứt",
            under=DELEGATION,
            field="delegation",
        )


def require_written_delegation(
    scope: str | None, from_day: date, to_day: date | None, document: DocumentRef | None
) -> tuple[str, date, DocumentRef]:
    """Return a delegation's scope, last day and document; raise Refused if one is missing."""
    faults = Faults(DELEGATION)
    stated_scope = faults.require(scope, "ủy quyền phải nêu phạm vi công việc", field="scope")
    last = faults.require(to_day, "ủy quyền phải có thời hạn", field="to_day")
    with faults.at():
        require_days_in_order(from_day, to_day, under=DELEGATION)
    paper = faults.require_justification(document, "ủy quyền phải bằng văn bản", field="document")
    faults.refuse()
    return stated_scope, last, paper
