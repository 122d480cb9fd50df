"""Findings on complaints decided by an authority below the one that decided the award.

A finding is a detected breach of procedure; a dossier has the events of one cluster's season.
These findings are not frozen into hearing files (the sealed records for a council's hearing).
"""

from collections.abc import Iterator

from ledger.aggregates.award.terms import Authority
from ledger.aggregates.body import Body
from ledger.aggregates.complaint import Complaint, ComplaintDecided
from ledger.aggregates.council import Council
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import names_of
from ledger.kernel.events import AnyRecorded, standing
from ledger.ledger import Ledger
from ledger.questions.organising.season_streams import streams_of
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.findings.finding import Finding, cure_fields

_AUTHORITIES_ABOVE = {"DISTRICT": ("CITY", "PRIME_MINISTER"), "CITY": ("PRIME_MINISTER",)}
_AUTHORITIES_ABOVE["COMMUNE"] = _AUTHORITIES_ABOVE[
    "DISTRICT"
]  # a commune grants its own awards in that role


def beyond_authority(source: Reckoning | Ledger, decider: str, award: AnyRecorded) -> str | None:
    """Return a sentence if a body above `decider` decided the award; else None."""
    level = source.state(Body, decider).kind or source.state(Council, decider).level
    if award.facts.authority not in _AUTHORITIES_ABOVE.get(level or "", ()):
        return None
    body = award.facts.display_names.body(award.facts.authority)
    if not award.facts.wording:
        body = both(body, english(names_of(Authority)[award.facts.authority]))
    return phrase(
        "Quyết định bị khiếu nại là của {body}, nhưng nơi giải quyết khiếu nại là cấp dưới",
        body=body,
    )


def complaints_decided_too_low(reckoning: Reckoning, dossier: Dossier) -> Iterator[Finding]:
    """Yield findings on complaints about the members' awards that were decided too low.

    A later decision by an authority that is high enough cures the finding.
    """
    streams = [
        *filter(Complaint.owns, streams_of(reckoning, dossier.code, dossier.cluster.code(1)))
    ]
    members = {member.unit for member in dossier.members}

    def fault(decision: ComplaintDecided) -> str | None:
        return beyond_authority(
            reckoning, decision.settled_by, *reckoning.events_at([decision.matter.against])
        )

    for history in reckoning.histories(streams).values() if streams else ():
        decisions = [
            event
            for event in standing(history)
            if type(event.facts) is ComplaintDecided and event.on <= dossier.on
        ]
        for index, event in enumerate(decisions):
            if event.facts.matter.unit in members and (says := fault(event.facts)):
                yield Finding(
                    code="COMPLAINT_DECIDED_BELOW", clause=None, rule="", says=says,
                    unit=event.facts.matter.unit, positions=(event.position,), arose_on=event.on,
                    **cure_fields(later for later in decisions[index:] if not fault(later.facts)),
                )  # fmt: skip
