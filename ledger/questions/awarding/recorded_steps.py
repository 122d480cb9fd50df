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
        CODES[type(facts)]
        for event in events
        if type(facts := event.facts) in CODES
        and not (type(facts) is AwardBallotRecorded and facts.voters == "CLUSTER")
    )


def unrecorded_step_codes(
    of_cluster: frozenset[str], history: Sequence[AnyRecorded], level: str
) -> set[str]:
    """Return the steps of one award that the ledger knows nothing of, so blames nobody for.

    `history` is the unit's stored one. It knows of a step that was voided, unless a correction
    replaced that.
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
