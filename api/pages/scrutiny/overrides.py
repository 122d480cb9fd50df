"""The page of overrides (ghi đè), of one season or of all."""

from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, caller_of, page_router
from api.pages.mending import objecting_desks
from api.pages.rendering import CutAsked, Page, render
from api.pages.working_year.narrowing import NarrowedTo, page_of
from ledger.audit.signals.override_list import (
    OverrideFilter,
    bodies_concerned,
    override_views,
    ranked_overrides,
)
from ledger.audit.signals.overriding import override_said
from ledger.kernel.values import Code
from ledger.questions.answer import Answer, cut_view
from ledger.questions.inspecting.event_list import Sorting, Wanted, event_list
from ledger.questions.organising.directory import names_over_time

router = page_router()

_ROWS = 10
_ENTRIES = {
    "late": (Wanted(late=True, without_setup=True), Sorting("DELAY")),
    "entered": (Wanted(entered=True), Sorting()),
}
"""The lists of events that the page takes in, by `kind`."""


@router.get("/overrides")
@router.get("/seasons/{season}/overrides")
def overrides_page(
    request: Request,
    ledger: Asked,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    season: Code | None = None,
    person: Code | None = None,
    body: Code | None = None,
    event: Annotated[int, Query(ge=0)] = 0,
) -> Response:
    """Return a page of overrides, or that of one `event`; `kind` asks for another list."""
    until, at = ledger.cut(*cut)
    read, entries = ledger.reckoning(until), None
    weighty, harmless = ranked_overrides(ledger, read, OverrideFilter(season, body=body))
    every = [*weighty, *harmless]
    listed = [
        one
        for one in (every if event else harmless if asked.kind == "corrections" else weighty)
        if person in {None, one.by.person} and (one.objections or asked.kind != "objected")
        if event in {0, *(link.event.position for link in one.links)}
    ]
    if season and asked.kind in _ENTRIES:
        wanted, order = _ENTRIES[asked.kind]
        wanted, listed = wanted.model_copy(update={"person": person}), []
        entries = event_list(ledger, season, wanted, order, size=_ROWS, **cut._asdict())
    shown = page_of(listed, asked, {}, _ROWS)
    return render(
        request,
        "scrutiny/overrides.html",
        Page(f"Ghi đè, năm {season}" if season else "Ghi đè, mọi năm", *cut),
        answer=Answer(as_of=cut_view(at), valid_on=cut.valid_on),
        names=names_over_time(ledger, *cut),
        season=season,
        filters={"person": person, "body": body, "event": event},
        persons=dict.fromkeys(filter(None, (person, *(one.by.person for one in every)))),
        shown=shown,
        rows=override_views(ledger, read, shown.rows),
        harmless=[one for one in harmless if person in {None, one.by.person}],
        override_said=override_said,
        concerned=[*map(bodies_concerned, shown.rows)],
        entries=entries,
        units={one.position: one.units for one in entries.events} if entries else {},
        objecting=objecting_desks(ledger, caller_of(request).person) if cut.as_of is None else {},
    )
