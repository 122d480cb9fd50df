"""The page «Cần xem» ("to look at"): a season's list of matters, and its filtered URLs.

A matter is an item that deserves an inspector's attention. It groups remarks from several checks:
signals (suspicious patterns), findings (breaches of the rules) and overrides (one party overruling
another's entry). Minor matters belong to a "fold" (`part`), a collapsed section that is only
counted unless the reader asks for it.
"""

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated

from fastapi import Depends, Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, caller_of, page_router
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, PageCut, render
from api.pages.scrutiny.matter_rows import matter_rows
from api.pages.scrutiny.overview import other_seasons
from api.pages.working_year.list_filters import (
    ListFilters,
    ListFiltersAsked,
    findings_shown,
    page_of,
)
from ledger.inspection.scrutiny.matters import (
    FOLDS,
    TAGS,
    CheckRemark,
    SeasonMatter,
    override_remark,
    season_matters,
)
from ledger.inspection.signals.override_list import (
    OverrideFilter,
    bodies_concerned,
    ranked_overrides,
)
from ledger.inspection.signals.query import SignalsView
from ledger.journal.reckoning import Reckoning
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, cut_view
from ledger.questions.organising.directory import names_in_season, names_over_time
from ledger.questions.working_year.calendar import (
    Findings,
    describe_unrecorded_duties,
    findings_of_cluster,
    unrecorded_steps,
)

router = page_router()

_Short = Annotated[str, Query(max_length=200)]


@dataclass
class MatterFilter:
    """The list's filters. `why` holds tags; `person`, `body` and `event` select overrides."""

    why: list[str] | None = None
    part: str = ""
    unit: str = ""
    author: str = ""
    person: str | None = None
    body: str | None = None
    event: int = 0

    def matches_matter(self, matter: SeasonMatter, cluster: str) -> bool:
        """Return whether a matter matches the cluster, fold, unit and author filters."""
        return (
            (not cluster or matter.concerns(cluster))
            and self.part in {"", "all", matter.fold}
            and (not self.unit or any(unit in matter.units for unit in self.unit.split(",")))
            and self.author in {"", *matter.authors}
        )

    def matches_remark(self, remark: CheckRemark, filters: ListFilters, on: date) -> bool:
        """Return whether a remark matches the filters on tag, kind, timing, turn and overrides."""
        subject = remark.item
        if remark.label not in (self.why or TAGS):
            return False
        if filters.kind and {*remark.kinds}.isdisjoint(filters.kind.split(",")):
            return False
        if filters.late or filters.month or filters.turn:
            return remark.source == "finding" and bool(
                findings_shown([subject], filters, on, str).total
            )
        return not (self.person or self.body or self.event) or (
            remark.source == "override"
            and self.person in {None, subject.by.person}
            and self.body in {None, *bodies_concerned(subject)}
            and self.event in {0, *(link.event.position for link in subject.links)}
        )

    def without_other_overrides(
        self, matter: SeasonMatter, filters: ListFilters, on: date
    ) -> SeasonMatter:
        """Return a matter with only those of its overrides that are asked for."""
        remarks = [
            remark
            for remark in matter.remarks
            if remark.source != "override" or self.matches_remark(remark, filters, on)
        ]
        return replace(matter, remarks=remarks)


async def _filter_from_query(
    why: Annotated[list[str] | None, Query()] = None,
    *,
    part: _Short = "",
    unit: _Short = "",
    author: _Short = "",
    person: Code | None = None,
    body: Code | None = None,
    event: Annotated[int, Query(ge=0)] = 0,
) -> MatterFilter:
    """Build the filter. This is async because FastAPI would call a class in a worker thread."""
    return MatterFilter(why, part, unit, author, person, body, event)


@router.get("/overrides")
@router.get("/seasons/{season}/signals")
@router.get("/seasons/{season}/overrides")
@router.get("/seasons/{season}/matters")
def matters_page(
    request: Request,
    ledger: CurrentLedger,
    cut: CutAsked,
    asked: ListFiltersAsked,
    wanted: Annotated[MatterFilter, Depends(_filter_from_query)],
    *,
    season: Code | None = None,
    cluster: str = "",
) -> Response:
    """Return a page of matters. Unlisted ones are only counted, unless they are asked for."""
    page = Page(f"Cần xem, năm {season}" if season else "Ghi đè, mọi năm", *cut)
    ticked_tags = ",".join(wanted.why or ()).split(",")
    # A path such as /signals or /overrides selects the tag of that name.
    wanted.why = [
        tag for tag in TAGS if tag in ticked_tags or request.url.path.endswith(f"/{tag}s")
    ]
    answer: Answer
    findings_view, known_clusters = None, None
    if season:
        reckoning, answer, findings_view, known_clusters, all_matters = season_matters(
            ledger, season, *cut, whole=wanted.part == "all"
        )
    else:
        reckoning, answer, all_matters = _all_overrides(ledger, cut)
    names = names_in_season(ledger, season, *cut) if season else names_over_time(ledger, *cut)
    if cluster and cluster not in (names if known_clusters is None else known_clusters):
        raise Unknown("không có cụm, khối này")
    if season and cluster:
        findings_view = findings_of_cluster(ledger, season, cluster, **cut._asdict())
    unrecorded_notes = _unrecorded_notes(answer, findings_view, cluster, wanted.unit)
    has_scope_filter = cluster or wanted.part or wanted.unit or wanted.author
    matters = [
        matter
        for matter in all_matters
        if not has_scope_filter or wanted.matches_matter(matter, cluster)
    ]
    is_pointed = bool(asked.is_filtering or wanted.person or wanted.body or wanted.event)
    if is_pointed:
        matters = _with_matching_remarks(matters, wanted, asked, ledger.day_asked(*cut))
    # The part "" is the main list. A specific filter merges folds into it.
    open_parts = {"", *(FOLDS if is_pointed or wanted.part else ())}
    open_parts |= {"other"} if wanted.why or wanted.unit or not season else set()
    counts = Counter(
        tag for matter in matters if matter.fold in {*open_parts, "other"} for tag in matter.labels
    )
    parts: dict[str, list[SeasonMatter]] = {part: [] for part in ("", *FOLDS)}
    for matter in matters:
        if not wanted.why or any(tag in matter.labels for tag in wanted.why):
            parts["" if matter.fold in open_parts else matter.fold].append(matter)
    topics = {
        part: _count_topics([] if part == "late" else parts[part], wanted.why or TAGS)
        for part in FOLDS
    }
    listed_matters = parts.pop("")
    is_now = cut == (None, None)
    rows_page = page_of(listed_matters, asked._replace(cluster=cluster), {})
    return render(
        request, "scrutiny/matter_list.html", page, answer=answer, season=season, names=names,
        wanted=vars(wanted), is_pointed=is_pointed, tags=TAGS, counts=counts,
        shown=rows_page, unrecorded=unrecorded_notes,
        rows=matter_rows(ledger, caller_of(request).person, reckoning, cut, rows_page.rows, season),
        added=0 if wanted.part else sum(bool(matter.fold) for matter in listed_matters),
        folded={part: len(members) for part, members in parts.items()},
        topics=topics,
        clusters=sorted({cluster, *(matter.cluster for matter in all_matters)} - {""}),
        authors=sorted({body for matter in all_matters for body in matter.authors}),
        other_seasons=other_seasons(ledger, season) if season and is_pointed and is_now else (),
    )  # fmt: skip


@router.get("/seasons/{season}/clusters/{cluster}/findings")
def findings_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cluster: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
) -> Response:
    """Return the matters of a cluster that have findings."""
    return findings_of_season_page(request, ledger, season, cut, asked, cluster=cluster)


@router.get("/seasons/{season}/findings")
def findings_of_season_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    cut: CutAsked,
    asked: ListFiltersAsked,
    *,
    cluster: _Short = "",
) -> Response:
    """Return the matters that have findings."""
    matter_filter = MatterFilter(["finding", "absence"], part=request.query_params.get("part", ""))
    return matters_page(request, ledger, cut, asked, matter_filter, season=season, cluster=cluster)


def _unrecorded_notes(
    answer: Answer, findings_view: Findings | None, cluster: str, unit_filter: str
) -> dict[str, str]:
    """Return notes on steps never recorded; also on such duties, unless units are chosen."""
    units = unit_filter.split(",")
    findings = findings_view.findings if findings_view else ()
    signals = answer.signals if isinstance(answer, SignalsView) else ()
    with_gaps = (
        signal for signal in signals if signal.unrecorded and cluster in {"", signal.cluster}
    )
    notes = unrecorded_steps(
        (finding for finding in findings if not unit_filter or finding.unit in units),
        (
            (signal.cluster, signal.unrecorded)
            for signal in with_gaps
            if not unit_filter or signal.units[0] in units
        ),
    )
    if findings_view and findings_view.unrecorded_duties and not unit_filter:
        notes[""] = describe_unrecorded_duties(findings_view.unrecorded_duties)
    return notes


def _with_matching_remarks(
    matters: Sequence[SeasonMatter], wanted: MatterFilter, filters: ListFilters, on: date
) -> list[SeasonMatter]:
    """Return the matters that have a matching remark, without overrides that were not asked for."""
    matches = [
        matter
        for matter in matters
        if any(wanted.matches_remark(remark, filters, on) for remark in matter.remarks)
    ]
    if wanted.person or wanted.body or wanted.event:
        return [wanted.without_other_overrides(matter, filters, on) for matter in matches]
    return matches


def _count_topics(
    matters: Sequence[SeasonMatter], labels: Collection[str]
) -> Counter[tuple[str, str]]:
    """Return how many matters have each kind of remark, among the remarks with these labels."""
    return Counter(topic for matter in matters for topic in matter.topics(labels))


def _all_overrides(
    ledger: Ledger, cut: PageCut
) -> tuple[Reckoning, Answer, Sequence[SeasonMatter]]:
    """Return the overrides of all seasons as matters."""
    until, point = ledger.cut(*cut)
    on = ledger.day_asked(*cut)
    reckoning = ledger.reckoning(until)
    overrides = (
        override
        for group in ranked_overrides(ledger, reckoning, OverrideFilter())
        for override in group
    )
    matters = [
        SeasonMatter(override.season, "", [override_remark(reckoning, override, on)])
        for override in overrides
    ]
    return reckoning, Answer(as_of=cut_view(point), valid_on=cut.valid_on), matters
