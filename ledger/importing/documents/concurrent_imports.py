"""Detect concurrent imports of one document, so that the later one sees the earlier's events.

A plan (the comparison of a file with the ledger) is computed outside the transaction. The
transaction then checks that the streams it read have no new events. A file's "answers" are the
user's stored replies to questions about it.
"""

from collections.abc import Iterable
from hashlib import sha256

from ledger.acts.rehearsal import PlanBasis
from ledger.aggregates.scorecard import Scorecard
from ledger.importing.documents.plan import FilePlan
from ledger.kernel.events import AnyRecorded

PLAN_DIGEST_KEY = "_plan"
"""The key, in a file's answers, of the `plan_digest` with which it last filled a form."""
PLAN_POSITION_KEY = "_planned_at"
"""The key, in a file's answers, of a log position taken no later than that plan was computed."""


def plan_basis(position: int, events: Iterable[AnyRecorded]) -> PlanBasis:
    """Return `position` and the stream prefixes to which a concurrent import would append.

    That import may give a batch or a meeting another code, so sibling streams are included.
    A scorecard's stream is fixed, so it is listed alone.
    """
    streams = {event.stream for event in events}
    prefixes = {s if Scorecard.owns(s) else f"{s.rpartition('/')[0] or s}/" for s in streams}
    return PlanBasis(position, sorted(prefixes))


def plan_digest(plan: FilePlan) -> str:
    """Return a digest of which rows the plan found unchanged, added, changed and gone."""
    rows = [sorted(keys) for keys in (plan.unchanged, plan.added, plan.changed, plan.missing)]
    return sha256(repr(rows).encode()).hexdigest()[:16]
