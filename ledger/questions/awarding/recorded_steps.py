"""Which steps towards awards the ledger has for a cluster: «not recorded» is not «not done»."""

from collections.abc import Iterable, Sequence

from ledger.aggregates.award import AwardNominated, AwardProposed
from ledger.aggregates.award.procedure_events import (
    AwardBallotRecorded,
    FileReceived,
    NominationPublished,
    StandardsFound,
)
from ledger.kernel.events import AnyRecorded, EnteredInError, voided
from ledger.rulebook.awarding import STEP_NAMES

CODES: dict[type, str] = {
    AwardNominated: "NOT_NOMINATED",
    FileReceived: "NO_FILE",
    StandardsFound: "NO_STANDARDS",
    NominationPublished: "NOT_PUBLISHED",
    AwardBallotRecorded: "NO_BALLOT",
    AwardProposed: "NOT_PROPOSED",
}
"""The event of each step, with the code of its absence."""


def steps_in(events: Iterable[AnyRecorded]) -> frozenset[str]:
    """Return the codes of the steps among some events; a ballot must be the council's."""
    return frozenset(
        CODES[type(e)]
        for r in events
        if type(e := r.facts) in CODES
        and not (type(e) is AwardBallotRecorded and e.voters == "CLUSTER")
    )


def unrecorded(of_cluster: frozenset[str], history: Sequence[AnyRecorded], level: str) -> set[str]:
    """Return the steps of one award that the ledger knows nothing of, so blames nobody for.

    `history` is the unit's stored one. It knows of a step that was voided, unless a correction
    replaced that.
    """
    replaced = {r.facts.position for r in history if type(r.facts) is EnteredInError and r.corrects}
    gone = {*voided(history)} - replaced
    own = (r for r in history if r.position in gone and type(r.facts) in CODES)
    return STEP_NAMES.keys() - of_cluster - steps_in(r for r in own if r.facts.level == level)
