"""Commands with which other offices supply evidence, and results are reported to the district.

The standing body is the council's secretariat. Văn phòng HĐND và UBND, phòng Tài chính - Kế hoạch
and Thanh tra (the office, finance and inspectorate) collect results with it (clause C.3-1 of the
regulation). It aggregates them and reports to the district (C.2-2).
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.lookups import criteria_for, require_registered
from ledger.acts.offering import Offering
from ledger.acts.organising.seasons import SEASON
from ledger.acts.required_fields import Paper
from ledger.acts.rights import COUNCIL, FINANCE, FOR_ANYBODY, INSPECTORATE, OFFICE, STANDING_BODY
from ledger.acts.working_year.meetings import LIST_LIMIT
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.evidence import Evidence
from ledger.aggregates.season import RecipientBody, Season
from ledger.journal.journal import Receipt
from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.terms import (
    ClusterCode,
    Content,
    CriterionCode,
    SeasonCode,
    SentOn,
    Subject,
    UnitCode,
)
from ledger.kernel.topics import clause_about

EVIDENCE = Evidence.stream_template


@act(
    "evidence.provide",
    "seasons/{season}/units/{unit}/evidence",
    says="Cung cấp kết quả thực hiện nhiệm vụ của đơn vị",
    records="evidence.provided",
    about="evidence.provide",
    may=(OFFICE, FINANCE, INSPECTORATE, FOR_ANYBODY),
    stream=EVIDENCE,
    offer=Offering(latest_criteria=True),
)
def provide(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    subject: Subject,
    criterion: CriterionCode | None = None,
    document: Paper = None,
    content: Content | None = None,
) -> Receipt:
    """Hand over a document on a unit's results, for an office; it may concern one criterion."""
    desk.faults.check(
        criterion is None or criterion in criteria_for(desk, season, unit)[1],
        both(
            f"tiêu chí {criterion} không chấm cho đơn vị {unit}",
            f"{criterion} is not scored for {unit}.",
        ),
        under=clause_about("criteria.scale"),
        field="criterion",
    )
    source = desk.mandate.on_behalf_of or desk.mandate.by.body
    return desk.on(Evidence, season, unit).decide(
        lambda evidence: evidence.provide(
            source, subject, document=document, criterion=criterion, content=content
        )
    )


@act(
    "season.report-results",
    "seasons/{season}/result-reports",
    says="Báo cáo tổng hợp kết quả",
    records="season.results-aggregated",
    about="council.results",
    may=(STANDING_BODY, COUNCIL),
    stream=SEASON,
)
def report_results(
    desk: Desk,
    season: SeasonCode,
    *,
    to: RecipientBody,
    clusters: Annotated[
        tuple[ClusterCode, ...],
        Called(
            "Cụm, khối",
            "Mã của từng cụm, khối; bỏ trống là tất cả cụm, khối của Hội đồng.",
            ["CUM-06"],
        ),
        LIST_LIMIT,
    ] = (),
    sent_on: SentOn | None = None,
    document: Paper = None,
    content: Content | None = None,
) -> Receipt:
    """Report the results of the clusters named, or of all the council's, to the district."""
    require_registered(desk, [to], "to", "body")
    desk.faults.check_unique(clusters, field="clusters")
    units = units_by_cluster(desk)
    for index, code in enumerate(clusters):
        desk.faults.check(
            code in units,
            both(
                f"{code} không phải là cụm, khối của Hội đồng trong năm thi đua này",
                f"{code} is not a cluster of the council in this season.",
            ),
            under=clause_about("cluster.members"),
            path=("clusters", index),
        )
    cluster_codes = clusters or tuple(units)
    return desk.on(Season, season).decide(
        lambda state: state.report_results(
            cluster_codes,
            tuple(dict.fromkeys(u for c in cluster_codes for u in units.get(c, ()))),
            to=to,
            sent_on=sent_on or desk.mandate.on,
            document=document,
            content=content,
        )
    )


def units_by_cluster(desk: Desk) -> dict[str, list[str]]:
    """Return the units of each of the council's clusters that had members in the season."""
    season = desk.scope.season_state
    if season is None or season.starts_on is None:
        return {}
    by_cluster = {}
    for cluster in desk.states_below(Cluster, Cluster.stream_prefix()):
        members = [b.what for b in cluster.members if b.overlaps(season.starts_on, season.ends_on)]
        if cluster.council == season.council and members:
            by_cluster[cluster.code(1)] = members
    return by_cluster
