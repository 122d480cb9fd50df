"""Which steps of the award procedure a cluster records in the ledger at all.

"Not recorded" does not mean "not done". If no unit of a cluster has a ballot, for example, it
may just not have been entered, so its absence is not held against any award.
"""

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

MISSING_STEP_CODES: dict[type, str] = {
    AwardNominated: "NOT_NOMINATED",
    FileReceived: "NO_FILE",
    StandardsFound: "NO_STANDARDS",
    NominationPublished: "NOT_PUBLISHED",
    AwardBallotRecorded: "NO_BALLOT",
    AwardProposed: "NOT_PROPOSED",
}
"""The event of each step, with the code of its absence."""


def step_codes_in(events: Iterable[AnyRecorded]) -> frozenset[str]:
    """Return the codes of the steps among some events; a ballot must be the council's."""
    return frozenset(
        MISSING_STEP_CODES[type(facts)]
        for event in events
        if type(facts := event.facts) in MISSING_STEP_CODES
        and not (type(facts) is AwardBallotRecorded and facts.voters == "CLUSTER")
    )


def unrecorded_step_codes(
    of_cluster: frozenset[str], history: Sequence[AnyRecorded], level: str
) -> set[str]:
    """Return the codes of the steps whose absence must not be held against the award `level`.

    `of_cluster` are the steps that some unit of the cluster has; all others are returned, except
    one that was voided, and not replaced by a correction, in the unit's award stream `history`.
    """
    replaced_at = {
        event.facts.position
        for event in history
        if type(event.facts) is EnteredInError and event.corrects
    }
    void_positions = {*voided(history)} - replaced_at
    void_steps = (
        event
        for event in history
        if event.position in void_positions and type(event.facts) in MISSING_STEP_CODES
    )
    return (
        STEP_NAMES.keys()
        - of_cluster
        - step_codes_in(event for event in void_steps if event.facts.level == level)
    )
