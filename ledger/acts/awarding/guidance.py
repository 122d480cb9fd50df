"""Commands on the annual guidance (hướng dẫn hằng năm), and on ties at a quota's limit.

The guidance says how many of each award a cluster (a group of competing units) gets in a season,
and which documents an application (dossier) needs, and by when.
"""

from collections.abc import Iterable
from typing import Annotated

from ledger.acts.act import JUDGES_OTHERS, Desk, act
from ledger.acts.awarding.awards import must_be_award, must_be_awards
from ledger.acts.lookups import check_cluster_members, council_meeting
from ledger.acts.offering import IN_SESSION, Offering
from ledger.acts.required_fields import Paper, Reason
from ledger.acts.rights import COUNCIL, DISTRICT, standing_body
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import DossierDeadline, DossierItems, Guidance, Quotas, TiedUnits
from ledger.journal.journal import Receipt
from ledger.kernel.refusals import Faults
from ledger.kernel.terms import ClusterCode, MeetingCode, SeasonCode
from ledger.kernel.topics import clause_about
from ledger.rulebook.regulation import AwardLevel

GUIDANCE = Guidance.stream_template
OF_SEASON = "seasons/{season}/guidance"


@act(
    "guidance.issue",
    OF_SEASON + "/issues",
    says="Ban hành hướng dẫn khen thưởng hằng năm",
    records="guidance.issued",
    about="award.quota",
    may=(DISTRICT, standing_body(BodyKind.DISTRICT)),
    stream=GUIDANCE,
    looks_ahead=True,
    offer=Offering(called_for=lambda rules: rules.awards, restates=True, creates=("dossier-item",)),
)
def issue(
    desk: Desk,
    season: SeasonCode,
    *,
    quotas: Annotated[Quotas, JUDGES_OTHERS] = (),
    dossier_items: Annotated[DossierItems, JUDGES_OTHERS] = (),
    dossier_deadline: DossierDeadline | None = None,
    document: Paper = None,
) -> Receipt:
    """Issue the guidance of a season: quotas by cluster (B.III.2), files and deadline (B.III.3)."""
    with desk.faults.at():
        must_be_awards(desk, "quotas", (q.level for q in quotas))
    _require_council_clusters(desk, (q.cluster for q in quotas))
    return desk.on(Guidance, season).decide(
        lambda guidance: guidance.issue(
            quotas=quotas,
            items=dossier_items,
            deadline=dossier_deadline,
            document=document,
            rules=desk.scope.rules,
        )
    )


@act(
    "guidance.decide-tie",
    OF_SEASON + "/ties",
    says="Quyết định thứ tự giữa các đơn vị ngang nhau ở suất cuối",
    records="guidance.tie-decided",
    about="award.quota",
    may=(COUNCIL,),
    stream=GUIDANCE,
    names=("cluster",),
    offer=Offering(meetings=IN_SESSION),
)
def decide_tie(
    desk: Desk,
    season: SeasonCode,
    *,
    cluster: ClusterCode,
    level: AwardLevel,
    units: TiedUnits,
    meeting: MeetingCode | None = None,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Decide the order of a cluster's units that are tied for the last place of a quota (R-25)."""
    check_cluster_members(desk, units, "units")
    must_be_award(desk, level)
    session = council_meeting(desk, season, meeting)
    return desk.on(Guidance, season).decide(
        lambda guidance: guidance.decide_tie(
            cluster,
            level,
            units,
            meeting=session,
            document=document,
            reason=reason,
            rules=desk.scope.rules,
        )
    )


def _require_council_clusters(desk: Desk, clusters: Iterable[str]) -> None:
    """Refuse clusters that do not exist or belong to another council."""
    codes = list(clusters)
    faults = Faults()
    states = desk.states(Cluster, [Cluster.stream_id(code) for code in dict.fromkeys(codes)])
    council_clusters = {c.code(1) for c in states if c.council == desk.scope.council}
    for index, code in enumerate(codes):
        says = f"Hội đồng này không có cụm, khối {code}"
        faults.check(
            code in council_clusters,
            says,
            under=clause_about("award.quota"),
            path=("quotas", index),
        )
    faults.refuse()
