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
        CODES[type(facts)]
        for event in events
        if type(facts := event.facts) in CODES
        and not (type(facts) is AwardBallotRecorded and facts.voters == "CLUSTER")
    )


def unrecorded_step_codes(
    of_cluster: frozenset[str], history: Sequence[AnyRecorded], level: str
) -> set[str]:
    """Return the codes of an award's steps whose absence proves nothing, so is no fault.

    `of_cluster` are the steps that some unit of the cluster has. `history` is the unit's stored
    award stream. A step that was voided there counts as known, unless a correction replaced it.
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
        if event.position in void_positions and type(event.facts) in CODES
    )
    return (
        STEP_NAMES.keys()
        - of_cluster
        - steps_in(event for event in void_steps if event.facts.level == level)
    )
