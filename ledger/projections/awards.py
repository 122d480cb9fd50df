"""Read model of each award's progress: nomination, proposal, decision and cancellation.

`level` is an award's code. `headline`, `merited` and `points` come from the eligibility verdict in
the latest nomination, proposal or decision: its conclusion, the award that it allows, and the
unit's total. `contradicts` says that this step went against the rules. `file` is the state of the
unit's dossier. The status REPLACED means that the unit was nominated, but no longer is.
"""

from collections.abc import Mapping
from datetime import date
from typing import Any, ClassVar

from ledger.aggregates.award import (
    Award,
    AwardBallotRecorded,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    FileFoundIncomplete,
    FileReceived,
    FileReturned,
    NominationPublished,
    ProposalReturned,
    StandardsFound,
)
from ledger.kernel.events import AnyRecorded
from ledger.projections.directory import Contents, StateDraft, tombstone_for
from ledger.projections.projection import Projection, Table

AWARD = Table(
    "award",
    (
        ("season", "text"),
        ("unit", "text"),
        ("level", "text"),
        ("status", "text"),
        ("authority", "text"),
        ("headline", "text"),
        ("merited", "text"),
        ("points", "numeric(6,2)"),
        ("contradicts", "bool"),
        ("review_flagged", "bool"),
        ("nominated_on", "date"),
        ("proposed_on", "date"),
        ("decided_on", "date"),
        ("cancelled_on", "date"),
        ("document", "text"),
        ("ballot_met", "bool"),
        ("standards_met", "bool"),
        ("published_from", "date"),
        ("published_to", "date"),
        ("file", "text"),
        ("file_on", "date"),
        ("file_late", "bool"),
        ("returned_on", "date"),
        ("position", "int8"),
    ),
    key=3,
)
_COLUMNS = AWARD.names[AWARD.key : -1]


class AwardDraft(StateDraft[Award]):
    """Builds one row per award level that a unit was nominated, proposed or decided for.

    The row also covers ballots, publication, checks of standards and the award file. If any of
    these precedes a nomination or proposal, it creates the row with the status PREPARED.

    A null status means that all of the row's events were voided.
    """

    kind = Award
    tables: ClassVar[tuple[Table, ...]] = (AWARD,)
    tombstones: ClassVar[Mapping[str, tuple[Any, ...]]] = tombstone_for(AWARD)

    def __init__(self, stream: str) -> None:
        """Start with no award rows."""
        super().__init__(stream)
        self.levels: dict[str, dict[str, Any]] = {}

    def contents(self, recorded: AnyRecorded) -> Mapping[str, Contents]:
        """Update the award rows with an event, and return the current row of every award level."""
        facts = recorded.facts
        if isinstance(facts, AwardNominated):
            self._update_row(facts, nominated_on=recorded.on)
        elif isinstance(facts, AwardProposed):
            self._update_row(facts, proposed_on=recorded.on)
        elif isinstance(facts, AwardDecided):
            self._update_row(facts, authority=facts.authority, decided_on=recorded.on)
            self.levels[facts.level].update(cancelled_on=None)
        elif isinstance(facts, AwardCancelled) and facts.level in self.state.decisions:
            self.levels[facts.level].update(
                cancelled_on=recorded.on, document=facts.document.printed
            )
        elif isinstance(facts, ProposalReturned):
            self._row(facts.level)["returned_on"] = recorded.on
        elif step := _procedure_columns(facts):
            self._row(facts.level).update(step)
        for level in self.state.decisions:
            self.levels[level]["review_flagged"] = self.state.is_flagged(level)
        for level, row in self.levels.items():
            status = self.state.status(level)
            row["status"] = "REPLACED" if status == "PREPARED" and "nominated_on" in row else status
        season, unit = self.path[1], self.path[2]
        return {
            AWARD.name: {
                (season, unit, level): tuple(row.get(name) for name in _COLUMNS)
                for level, row in self.levels.items()
            }
        }

    def _update_row(
        self,
        facts: AwardNominated | AwardProposed | AwardDecided,
        *,
        authority: str | None = None,
        **days: date,
    ) -> None:
        row = self._row(facts.level)
        row.update(
            authority=authority or row.get("authority"),
            headline=facts.verdict.headline,
            merited=facts.verdict.award,
            points=facts.verdict.points,
            contradicts=facts.against_rules,
            document=facts.document.printed if facts.document else row.get("document"),
            **days,
        )

    def _row(self, level: str) -> dict[str, Any]:
        return self.levels.setdefault(level, {"review_flagged": False})


def _procedure_columns(facts: Any) -> dict[str, Any]:  # noqa: ANN401, PLR0911 — one return for each event
    """Return the award columns that an event sets, or an empty dict if it sets none.

    Only intermediate events count: council ballot, check of standards, publication and award file.
    """
    match facts:
        case AwardBallotRecorded(voters="COUNCIL"):
            return {"ballot_met": facts.met}
        case StandardsFound():
            return {"standards_met": facts.met}
        case NominationPublished():
            return {"published_from": facts.first_day, "published_to": facts.last_day}
        case FileReceived():
            state = "INCOMPLETE" if facts.missing else "COMPLETE"
            return {"file": state, "file_on": facts.received_on, "file_late": facts.late}
        case FileFoundIncomplete():
            return {"file": "INCOMPLETE"}
        case FileReturned():
            return {"file": "RETURNED"}
        case _:
            return {}


AWARDS = Projection("awards", (AWARD,), {"award": AwardDraft})
