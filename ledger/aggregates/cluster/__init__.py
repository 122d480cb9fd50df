"""The cluster aggregate (cụm, khối thi đua): a group of competing units, and who leads it."""

from ledger.aggregates.cluster.cluster import Cluster
from ledger.aggregates.cluster.events import (
    ClusterDissolved,
    ClusterEstablished,
    ClusterRenamed,
    DelegationEnded,
    DelegationGranted,
    LeadershipAssigned,
    LeadershipEnded,
    LeadershipIntroduced,
    MemberAdmitted,
    MemberLeft,
)
from ledger.aggregates.cluster.terms import ClusterKind, MemberMove

__all__ = [
    "Cluster",
    "ClusterDissolved",
    "ClusterEstablished",
    "ClusterKind",
    "ClusterRenamed",
    "DelegationEnded",
    "DelegationGranted",
    "LeadershipAssigned",
    "LeadershipEnded",
    "LeadershipIntroduced",
    "MemberAdmitted",
    "MemberLeft",
    "MemberMove",
]
