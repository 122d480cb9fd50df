"""Pages of a cluster's working year: the calendar of its duties, and the findings."""

from collections import Counter
from collections.abc import Mapping
from functools import partial
from typing import Annotated, Any

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.pages.rendering import CutAsked, Page, PageCut, called, render
from api.pages.scrutiny.same_matters import told_as_signals
from api.pages.working_year.duty_grid import by_month
from api.pages.working_year.harm import (
    findings_said,
    first_to_see,
    kind_of,
    serious,
    spread,
    topic_name,
)
from api.pages.working_year.narrowing import Narrowed, NarrowedTo, duties_shown, findings_shown
from ledger.audit.signals.view import SignalView
from ledger.kernel.values import VIETNAM, Code
from ledger.ledger import Ledger
from ledger.projections.versions import GRACE, carried_from
from ledger.questions.organising.directory import names_in_season
from ledger.questions.working_year.calendar import (
    FindingsView,
    FindingView,
    calendar,
    findings_of_cluster,
    findings_of_season,
)
from ledger.questions.working_year.findings.kinds import KINDS

router = page_router()


@router.get("/seasons/{season}/clusters/{cluster}/calendar")
def calendar_page(
    request: Request, ledger: Asked, season: Code, cluster: Code, cut: CutAsked, asked: NarrowedTo
) -> Response:
    """Return the duties of a cluster's year, as of a day."""
    answer = calendar(ledger, season, cluster, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    shown, routine = duties_shown(answer.duties, asked, answer.on, partial(called, names=names))
    page = _page("Lịch nghĩa vụ", answer.name or cluster, season, cluster, cut, "calendar")
    return render(
        request, "calendar.html", page, answer=answer, names=names, shown=shown, routine=routine,
        months=by_month(answer.duties),
    )  # fmt: skip


@router.get("/seasons/{season}/clusters/{cluster}/findings")
def findings_page(
    request: Request, ledger: Asked, season: Code, cluster: Code, cut: CutAsked, asked: NarrowedTo
) -> Response:
    """Return what was not done as the guidance asks in a cluster's year."""
    answer = findings_of_cluster(ledger, season, cluster, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    name = names.get(cluster, cluster)
    page = _page("Phát hiện", name, season, cluster, cut, "findings")
    return _findings(request, ledger, page, answer, names, asked)


@router.get("/seasons/{season}/findings")
def findings_of_season_page(
    request: Request,
    ledger: Asked,
    season: Code,
    cut: CutAsked,
    asked: NarrowedTo,
    *,
    cluster: Annotated[str, Query(max_length=64)] = "",
) -> Response:
    """Return what was not done as the guidance asks in all clusters of a season."""
    answer = findings_of_season(ledger, season, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    title = f"Phát hiện: tất cả cụm, khối, năm {season}"
    page = Page(title, *cut, trail=(("Phát hiện", f"/seasons/{season}/findings"),))
    return _findings(request, ledger, page, answer, names, asked._replace(cluster=cluster))


def _findings(
    request: Request,
    ledger: Ledger,
    page: Page,
    answer: FindingsView,
    names: Mapping[str, str],
    asked: Narrowed,
) -> Response:
    signalled = told_as_signals(ledger, answer, PageCut(page.as_of, page.valid_on))
    sorted_out = ledger.kept.made_from(
        (answer.findings, answer.on, signalled, names, asked),
        (
            "findings shown",
            answer.season,
            answer.cluster,
            (page.as_of, page.valid_on) == (None, None),
        ),
        partial(_sorted_out, answer, signalled, names, asked),
    )
    cures = {at for f in sorted_out["shown"].rows for at in f.cured_by}
    events = ledger.reckoning().chosen(cures) if cures else ()
    entered = {
        r.position: (r.first_recorded_at if carried_from(r) else r.recorded_at)
        .astimezone(VIETNAM)
        .date()
        for r in events
    }
    return render(
        request, "findings.html", page, answer=answer, names=names, topic_name=topic_name,
        signalled=signalled, entered=entered, grace=GRACE, **sorted_out,
    )  # fmt: skip


def _sorted_out(
    answer: FindingsView,
    signalled: Mapping[FindingView, SignalView],
    names: Mapping[str, str],
    asked: Narrowed,
) -> dict[str, Any]:
    """Return the counts and lists of the page, without the findings that signals tell."""
    found = [finding for finding in answer.findings if finding not in signalled]
    counts, harmful = Counter(kind_of(finding).code for finding in found), serious(found)
    cured = {k.code for k in KINDS if k.serious} - {kind_of(finding).code for finding in harmful}
    to_see = (finding for finding in found if kind_of(finding).code not in cured)
    return {
        "heading": findings_said(answer.findings),
        "all": len(found),
        "unmended": not all(finding.cured_on for finding in found),
        "serious": len(harmful),
        "cured": cured,
        "kinds": [(kind, counts[kind.code]) for kind in KINDS if counts[kind.code]],
        "topics": first_to_see(found),
        "spread": spread(to_see, by_unit=bool(answer.cluster)),
        "shown": findings_shown(found, asked, answer.on, partial(called, names=names)),
        "elsewhere": findings_shown(signalled, asked._replace(first=1), answer.on, str),
    }


def _page(what: str, name: str, season: str, cluster: str, cut: PageCut, leaf: str) -> Page:
    at = f"/seasons/{season}/clusters/{cluster}"
    trail = ((name, f"{at}/standings"), (what, f"{at}/{leaf}"))
    return Page(f"{what}: {name}, năm {season}", *cut, trail=trail)
