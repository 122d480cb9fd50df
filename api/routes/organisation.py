"""Routes for the organisation over time: predecessors, successors, and leaders of clusters."""

from typing import Annotated

from fastapi import Path
from starlette.responses import Response

from api.asking import Asked, AskedFor, api_router, marked
from api.contract import READ
from ledger.kernel.values import Code
from ledger.questions.organising import leadership as leaderships
from ledger.questions.organising import lineage as lineages
from ledger.questions.organising.leadership import ClusterLeadership
from ledger.questions.organising.lineage import Lineage

router = api_router("/v1", "questions")


@router.get(
    "/units/{unit}/lineage",
    operation_id="unit_lineage",
    summary="Đơn vị này từ đâu mà có, ai kế thừa, việc gì còn để mở",
    responses=READ,
)
def unit_lineage(
    ledger: Asked,
    response: Response,
    unit: Annotated[Code, Path(description="Mã đơn vị.", examples=["PA"])],
    cut: AskedFor,
) -> Lineage:
    """Return a unit's predecessors and successors all the way, under the names of their days."""
    answer = lineages.unit_lineage(ledger, unit, **cut._asdict())
    return marked(response, answer)


@router.get(
    "/bodies/{body}/lineage",
    operation_id="body_lineage",
    summary="Cơ quan này từ đâu mà có, ai kế thừa, việc gì còn để mở",
    responses=READ,
)
def body_lineage(
    ledger: Asked,
    response: Response,
    body: Annotated[Code, Path(description="Mã cơ quan.", examples=["VP"])],
    cut: AskedFor,
) -> Lineage:
    """Return a body's predecessors and successors all the way, under the names of their days."""
    answer = lineages.body_lineage(ledger, body, **cut._asdict())
    return marked(response, answer)


@router.get(
    "/clusters/{cluster}/leadership",
    operation_id="leadership",
    summary="Ai làm cụm trưởng, cụm phó khi nào; luân phiên, khuyết, ủy quyền",
    responses=READ,
)
def leadership(
    ledger: Asked,
    response: Response,
    cluster: Annotated[Code, Path(description="Mã cụm, khối.", examples=["C01"])],
    cut: AskedFor,
) -> ClusterLeadership:
    """Return a cluster's terms, vacancies and delegations, each with the events that made it."""
    answer = leaderships.leadership(ledger, cluster, **cut._asdict())
    return marked(response, answer)
