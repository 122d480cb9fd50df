"""The route to download an evidence bundle, a ZIP file that can be verified offline.

A command creates the bundle (`api.routes.acts`), and its event's position identifies it. Only the
season's council, its secretariat and inspectors may download it.
"""

from typing import Annotated

from fastapi import Path
from starlette.responses import Response

from api.bodies import StrictBodyRoute
from api.contract import errors
from api.dependencies import CurrentLedger, CurrentSeer, api_router
from api.routes.log import read_log
from ledger.audit.evidence.bundle import bundle, council_of
from ledger.kernel.refusals import NotAllowed
from ledger.kernel.values import LAST_POSITION

ZIP = "application/zip"

router = api_router("/v1/evidence-bundles", "evidence-bundle", StrictBodyRoute)


@router.get(
    "/{position}",
    operation_id="evidence-bundle",
    summary="Một gói chứng cứ đã lập",
    response_class=Response,
    responses={
        200: {
            "description": "Gói: tệp zip, kiểm chứng được không cần mạng",
            "content": {ZIP: {"schema": {"type": "string", "format": "binary"}}},
        },
        **errors(403, 404, 422, 503),
    },
)
def fetched(
    ledger: CurrentLedger,
    sees: CurrentSeer,
    position: Annotated[int, Path(ge=1, le=LAST_POSITION, description="Sự kiện lập gói.")],
) -> Response:
    """Return the bundle made by the event at a position, once a published checkpoint covers it."""
    if not sees.sees(council_of(ledger, position)):
        raise NotAllowed("gói chứng cứ dành cho Hội đồng, Thường trực của Hội đồng và thanh tra")
    return Response(
        read_log(lambda: bundle(ledger, position)),
        headers={
            "Content-Type": ZIP,
            "Content-Disposition": f'attachment; filename="goi-chung-cu-{position}.zip"',
            "Cache-Control": "no-store",
        },
    )
