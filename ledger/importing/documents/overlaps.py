"""Detect concurrent recordings of one document: the later must see the earlier's events.

A plan is made outside the transaction. The transaction then checks that nothing it read has grown.
"""

from collections.abc import Iterable
from hashlib import sha256

from ledger.acts.rehearsal import PlanBasis
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.documents.plan import FilePlan
from ledger.kernel.events import AnyRecorded

PLAN = "_plan"
"""The key, in a file's answers, of the `plan_mark` with which it last filled a form."""
PLANNED_AT = "_planned_at"
"""The key of a position that is not later than that plan."""


def planned_at(position: int, events: Iterable[AnyRecorded]) -> PlanBasis:
    """Return where another recording of the same paper would put such events.

    It may give a batch or a meeting another code, so their siblings count. A card has only one.
    """
    streams = {event.stream for event in events}
    prefixes = {s if Scorecard.owns(s) else f"{s.rpartition('/')[0] or s}/" for s in streams}
    return PlanBasis(position, sorted(prefixes))


def plan_mark(plan: FilePlan) -> str:
    """Return a digest of which rows of a file the ledger has, and which it has otherwise."""
    rows = [sorted(keys) for keys in (plan.same, plan.added, plan.changed, plan.gone)]
    return sha256(repr(rows).encode()).hexdigest()[:16]
