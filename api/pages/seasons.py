"""Pages of a season: its clusters, and their standings.

Each calls the same queries as its address under /v1, all for one point in time.
"""

from collections import Counter
from collections.abc import Sequence
from decimal import ROUND_FLOOR, Decimal
from typing import Annotated, NamedTuple
from urllib.parse import urlencode

from fastapi import APIRouter, Depends, Query
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, reader
from api.pages.places import next_season_link
from api.pages.rendering import CutAsked, Page, address, render
from ledger.questions.answer import unknown_season
from ledger.questions.directory import directory, names_in_season, names_now
from ledger.questions.eligibility import eligibilities_at
from ledger.questions.present_roles import at_work
from ledger.questions.standings import standings
from ledger.values import SCALE, Code

router = APIRouter(include_in_schema=False, dependencies=[Depends(reader)])

_STEPS = 20
"""Bars of the standings begin at a round figure below the lowest total: one of so many steps."""


class BarScale(NamedTuple):
    """Where the bars of the standings begin and end, in points."""

    low: Decimal
    high: Decimal

    @property
    def cropped(self) -> bool:
        """Return whether the bars begin above zero."""
        return self.low > 0

    def place(self, points: Decimal) -> Decimal:
        """Return where a figure ends, in per cent of the scale."""
        share = (points - self.low) * 100 / (self.high - self.low)
        return share.quantize(Decimal("0.01"))


@router.get("/cut")
def cut(
    season: Code, cluster: Code, as_of: Annotated[str, Query()] = "", valid_on: str = ""
) -> Response:
    """Redirect from the form of the start page to a cluster's standings at a point in time."""
    asked = {k: v for k, v in {"as_of": as_of, "valid_on": valid_on}.items() if v}
    path = address(f"/seasons/{season}/clusters/{cluster}/standings")
    return RedirectResponse(path + (f"?{urlencode(asked)}" if asked else ""), 303)


@router.get("/seasons/{season}")
def season_page(request: Request, ledger: Asked, season: Code, cut: CutAsked) -> Response:
    """Return the page of a season: its present clusters, with links for the point in time asked."""
    known = next((s for s in directory(ledger).seasons if s.season == season), None)
    if known is None:
        raise unknown_season(ledger, season)
    page = Page(known.name, *cut)
    caller = getattr(request.state, "caller", None) if cut == (None, None) else None
    roles = at_work(ledger, caller.person, ledger.today(), season).roles if caller else ()
    onward = [link for role in roles if (link := next_season_link(ledger, role, season))]
    names = names_now(ledger)
    return render(request, "season.html", page, season=known, names=names, onward=onward)


@router.get("/seasons/{season}/clusters/{cluster}/standings")
def standings_page(
    request: Request, ledger: Asked, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the standings of a cluster."""
    answer = standings(ledger, season, cluster, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    name = names.get(cluster, cluster)
    path = f"/seasons/{season}/clusters/{cluster}/standings"
    units = [row.unit for row in answer.rows]
    at = answer.as_of.position
    rules = ledger.regulations.by_id(answer.regulation)
    awards = [award.code for award in rules.awards if not (award.lowered_only or award.by_place)]
    verdicts = eligibilities_at(ledger, season, units, at, **cut._asdict()) if awards else []
    percents = [row.percent for row in answer.rows if row.percent is not None]
    return render(
        request,
        "standings.html",
        Page(
            f"{name}, năm {season}",
            *cut,
            trail=((name, path),),
        ),
        answer=answer,
        names=names,
        awards=awards,
        graded=bool(rules.grades),
        verdicts={(e.unit, v.requested): v for e in verdicts for v in e.verdicts},
        lowered={e.unit: e.lowered for e in verdicts},
        rules=[f"{rules.known_as} ({answer.regulation_status})"],
        ties={rank for rank, n in Counter(row.rank for row in answer.rows).items() if n > 1},
        scale=scale_of(percents, Decimal(100))
        or scale_of(
            [row.figure for row in answer.rows if row.figure is not None],
            max((row.out_of for row in answer.rows if row.out_of), default=SCALE),
        ),
    )


def scale_of(figures: Sequence[Decimal], whole: Decimal = SCALE) -> BarScale | None:
    """Return the scale that shows these totals apart; None when there are none.

    `whole` are the points in all of the cards; a total may exceed them.

    >>> scale_of([Decimal("938.50"), Decimal("871.25")])
    BarScale(low=Decimal('850'), high=Decimal('1000.00'))
    """
    if not figures:
        return None
    step = (whole / _STEPS).to_integral_value() or Decimal(1)
    low = ((min(figures) - step / 5) / step).to_integral_value(ROUND_FLOOR) * step
    return BarScale(max(low, Decimal(0)), max(whole, *figures))
