"""All aggregates and their events, one module per kind of stream.

Importing this package registers every event type ("topic").
"""

from ledger.aggregates.account import Accounts
from ledger.aggregates.award import Award
from ledger.aggregates.body import Body
from ledger.aggregates.calendar_feed import CalendarFeed
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.document_register import PaperRegister
from ledger.aggregates.erasure_register import ErasureRegister
from ledger.aggregates.evidence import Evidence
from ledger.aggregates.evidence_bundle import EvidenceBundles
from ledger.aggregates.grade import UnitGrade
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.log import Log
from ledger.aggregates.matter import Matters
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.name_register import NameRegister
from ledger.aggregates.objection import Objections
from ledger.aggregates.overruling import Overrulings
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reading_pass import ReadingPasses
from ledger.aggregates.report_sharing import ReportSharing
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.results import UnitResults
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.aggregates.year import ClusterYear
from ledger.kernel.events import State

KINDS: dict[str, type[State]] = {
    state.stream_kind: state
    for state in (
        Accounts,
        Award,
        Body,
        CalendarFeed,
        Cluster,
        Complaint,
        Conduct,
        Council,
        CriteriaSet,
        Dispute,
        ErasureRegister,
        Evidence,
        EvidenceBundles,
        UnitGrade,
        Guidance,
        Inquiries,
        IssuedRegulation,
        Log,
        Matters,
        Meeting,
        PaperRegister,
        NameRegister,
        Objections,
        Overrulings,
        PartyOrganisation,
        PartyRating,
        ReadingPasses,
        ReportSharing,
        ReprimandBatch,
        UnitResults,
        RoleBinding,
        Scorecard,
        Season,
        Unit,
        ClusterYear,
    )
}
"""Aggregate classes by stream id prefix, in the order that docs/reference/codes.md shows."""
