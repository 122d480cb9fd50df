"""Rendering: the Jinja environment, and the values that every page gets.

All values are escaped, so text that a person wrote can never become markup. A page shows the ledger
at a point in time (a "cut"): as recorded by `as_of`, and as effective on `valid_on`.
"""

from collections.abc import MutableMapping
from contextlib import suppress
from datetime import date, datetime
from http import HTTPStatus
from threading import RLock
from typing import Annotated, Any, NamedTuple

from fastapi import Depends
from jinja2 import Environment, PackageLoader, StrictUndefined, Template
from pydantic import BeforeValidator
from starlette.requests import Request
from starlette.responses import HTMLResponse

from api.pages import words
from api.pages.current_page import RENDER_STATE, Page, RenderState, address
from api.pages.filters import (
    attribution_of,
    award_short_name,
    called,
    clause_link,
    correction_link,
    debt_links,
    desk_for,
    event_clause,
    files_waiting_for,
    layer_label,
    name_of_code,
    name_then,
    official_label,
    reader_inspects,
    reading_link,
    regulation_label,
    regulation_title,
    report_obstacles,
    rfc3339,
    role_label,
    rules_of,
    season_label,
    sentence_about,
    stage_label,
    subjects_of,
    with_events,
    with_leader_title,
    with_names,
)
from api.pages.inspecting.event_fields import fact_rows
from api.pages.menu import Menu, menu_of, menu_of_error
from api.pages.offers import Offer, offers
from api.pages.short_names import short_names
from api.pages.starting.tours import tour_progress
from api.pages.viewpoint import Viewpoint, time_asked
from api.sign_in.guard import SAFE_METHODS
from api.sign_in.identity import Caller
from ledger.aggregates.document_register import paper_code
from ledger.aggregates.reprimand import batch_label
from ledger.desk.correcting.descriptions import describe_corrections, replacement
from ledger.desk.correcting.targets import (
    changes_undone_by,
    declaration_target,
    find_event_position,
)
from ledger.desk.drafts.concurrent_changes import changes_while_open
from ledger.inspection.signals.override_effects import EFFECT_KINDS
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel import patterns as re
from ledger.kernel.values import (
    VIETNAM,
    viet,
    viet_day,
    viet_integer,
    viet_moment,
    viet_signed,
    viet_whole,
)
from ledger.ledger import Ledger
from ledger.proofs.paper_signatures.verdicts import FAULTY, PAPER_VERDICTS
from ledger.questions.answer import CutTold, EventTold
from ledger.questions.cuts import IsoDay, WrittenMoment
from ledger.questions.inspecting.attribution import (
    CONTESTED,
    objections_at,
    objections_to,
)
from ledger.questions.inspecting.proof import clock_reset_position, doubt_declared_at, proof_view
from ledger.questions.inspecting.signatures import AS_ISSUED, signatures_of
from ledger.questions.organising.directory import names_over_time, season_in_words
from ledger.questions.organising.present_roles import work_context
from ledger.questions.plain_words import (
    dossier_item_name,
    reword_plainly,
    role_with_workplace,
)
from ledger.questions.scoring.explanation import Explanation
from ledger.rulebook.total_line import code_prefix
from ledger.rulebook.validity import out_of_date


class PageCut(NamedTuple):
    """The point in time that a page is asked for. An empty form field counts as not given."""

    as_of: int | datetime | None
    valid_on: date | None


_UNLESS_EMPTY = BeforeValidator(lambda given: None if given == "" else given)


async def _cut(
    as_of: Annotated[WrittenMoment | None, _UNLESS_EMPTY] = None,
    valid_on: Annotated[IsoDay | None, _UNLESS_EMPTY] = None,
) -> PageCut:
    return PageCut(as_of, valid_on)


_ERRORS = 400
"""The first status code of HTTP that says that something went wrong."""

_ERROR_PAGES = ("problem.html", "stored_event.html")

CutAsked = Annotated[PageCut, Depends(_cut)]


# `context["answer"]` is the query result that the page shows. "Invented" means demo data.
def render(
    request: Request, template: str, page: Page, *, status: int = 200, **context: object
) -> HTMLResponse:
    """Render a page, with the answer's position in `Ledger-Position` and its proof at the foot.

    The page of an error other than 423 has a short menu: the database may be what failed.
    """
    caller: Caller | None = getattr(request.state, "caller", None)
    ledger: Ledger = request.app.state.ledger
    is_error_page = status >= _ERRORS and template in _ERROR_PAGES  # not a form with faults in it
    is_refused_as_damaged = status == HTTPStatus.LOCKED  # such a page says so itself
    chosen_time = page if is_error_page else Page("", *time_asked(request.query_params))
    menu: Menu | None = None
    to_do: list[Offer] = []
    if is_error_page:
        menu = _error_page_menu(request, status, caller)
    elif caller:
        menu, to_do = _for_reader(request, caller, page.season, chosen_time.day)
    answer = context.get("answer")
    cut = getattr(answer, "as_of", None)
    position = cut.position if isinstance(cut, CutTold) else None
    proof = answer.proof if isinstance(answer, Explanation) else None
    if proof is None and position is not None:
        proof = proof_view(ledger, position)
    query = request.scope["query_string"].decode("latin-1")
    place = getattr(context.get("form"), "place", {})
    season = request.path_params.get("season") or place.get("season")
    if season and not is_error_page:
        page = _with_season_named(page, ledger, season)
    path_codes = {**place, **request.path_params}
    subjects = tuple(path_codes[name] for name in ("unit", "cluster") if name in path_codes)
    is_invented = not is_error_page and _is_demo(request)
    if isinstance(event := getattr(answer, "event", None), EventTold):
        subjects = subjects_of(event)
    drawing = RenderState(page, ledger, season, caller, context, subjects)
    RENDER_STATE.set(drawing)
    is_demo_season = is_invented and season and menu and not is_refused_as_damaged
    rules = drawing.rules if is_demo_season else None
    may_warn = caller and not is_refused_as_damaged
    body = ENVIRONMENT.get_template(template).render(
        page=page,
        chosen_time=chosen_time,
        shown_at=request.scope["path"] + (f"?{query}" if query else ""),
        in_address=request.query_params.multi_items(),
        caller=caller,
        menu=menu,
        proof=proof,
        offers=to_do,
        invented=is_invented,
        example_rules=rules if rules and rules.paper and rules.paper.example else None,
        ledger_warning=may_warn and ledger.checked.verdicts.last.warning,
        day_in_use=None if template.startswith("guide/") else ledger.today(),
        tour=tour_progress(request, template, context) if is_invented and caller else None,
        **context,
    )
    if caller and caller.may_read and not is_error_page:
        body = _with_objections(RENDER_STATE.get(), body)
    body = _with_verdicts(ledger, body)
    if menu and not is_error_page:
        ignores_as_of = chosen_time.as_of is not None and page.as_of is None
        path = request.scope["path"]
        viewpoint = Viewpoint(
            path, chosen_time.time_params, menu.season_code, menu.must_name_season, ignores_as_of
        )
        body = viewpoint.applied_to(ledger, body)  # links keep the chosen season and point in time
    response = HTMLResponse(body, status)
    if position is not None:
        response.headers["Ledger-Position"] = str(position)
    return response


def _error_page_menu(request: Request, status: int, caller: Caller | None) -> Menu | None:
    """Return the short menu; for a damaged ledger (423) the full one, if it can still be read."""
    if status == HTTPStatus.LOCKED and caller:
        ledger: Ledger = request.app.state.ledger
        with suppress(Damaged):
            return menu_of(request, work_context(ledger, caller.person, ledger.today()))
    return menu_of_error(status, caller)


_EVENT_LINK = re.compile(r'(<a (?:class="[^"]*" )?href="/events/(\d+)[?#"].*?)</a>', re.DOTALL)


def _with_objections(drawing: RenderState, body: str) -> str:
    """Mark each link to a contested event, and put the objections to a page's events at its top."""
    ledger, page = drawing.ledger, drawing.page
    is_past = page.as_of is not None or page.valid_on
    objections = objections_at(
        ledger, ledger.cut(page.as_of, page.valid_on)[0] if is_past else None
    )
    if not objections:
        return body
    contested_events = {position for objection in objections for position in objection.events}

    def mark_link(link: re.Match[str]) -> str:
        drawing.shown_events.add(position := int(link[2]))
        is_marked = position in contested_events and "<text" not in link[1]  # a chart has no room
        is_marked = is_marked and f" {CONTESTED}" not in link[1]
        return f'{link[1]} <mark class="contested">{CONTESTED}</mark></a>' if is_marked else link[0]

    top, _, main = body.partition("<!--objections-->")
    main = _EVENT_LINK.sub(mark_link, main)
    names = names_over_time(ledger, page.as_of, page.valid_on)
    sentences = (
        with_events(objection.words(names))
        for objection in objections_to(objections, drawing.shown_events)
    )
    banners = [f'<p class="warn">{text}</p>' for text in sentences]
    if folded_banners := banners[2:]:
        summary = f"<summary>Còn {len(folded_banners)} phản đối nữa</summary>"
        banners[2:] = ['<details class="fold">', summary, *folded_banners, "</details>"]
    return "".join([top, *banners, main])


_VERDICT = re.compile("<!--(verdict|fault) ([0-9a-f]{64})-->")


def _with_verdicts(ledger: Ledger, body: str) -> str:
    """Replace the placeholders of the macro `file_verdict` with each file's signature verdict.

    A `fault` placeholder shows only a faulty verdict. This runs after rendering, so that all the
    files of a page are looked up together.
    """
    if not (marks := _VERDICT.findall(body)):
        return body
    draw = vars(ENVIRONMENT.get_template("signature_parts.html").module)["verdict_line"]
    answers = signatures_of(ledger, (file for _, file in marks))

    def line(mark: re.Match[str]) -> str:
        answer, is_full = answers.get(mark[2]), mark[1] == "verdict"
        is_told = answer and (is_full or answer.verdict in FAULTY)
        return f" · {draw(answer, whole=is_full)}" if is_told else ""

    return _VERDICT.sub(line, body)


def _is_demo(request: Request) -> bool:
    """Return whether the ledger holds the demo and nothing else."""
    ledger: Ledger = request.app.state.ledger
    holds_only_demo = request.app.state.identity.choosing.is_invented
    return ledger.cache.cached_result("invented", lambda: bool(holds_only_demo(ledger)))


def _with_season_named(page: Page, ledger: Ledger, season: str) -> Page:
    """Return a page whose title and trail call a school year by its years, not by its code."""
    by_code, by_years = f"năm {season}", season_in_words(ledger, season)

    def rename(text: str) -> str:
        return text.removesuffix(by_code) + by_years if text.endswith(by_code) else text

    trail = tuple((rename(name), path) for name, path in page.trail)
    return page._replace(title=rename(page.title), trail=trail)


def _for_reader(
    request: Request, caller: Caller, season: str | None, day: date | None
) -> tuple[Menu | None, list[Offer]]:
    """Return the reader's menu, and the commands offered for what the page shows."""
    ledger: Ledger = request.app.state.ledger
    # Something may have been recorded since the request came.
    if request.method not in SAFE_METHODS:
        ledger.cache.refresh()
    menu = menu_of(request, work_context(ledger, caller.person, ledger.today()), season, day)
    if menu is None or not menu.desks or request.scope["path"].startswith("/desk/"):
        return menu, []
    return menu, offers(ledger, caller.person, request.path_params)


class _CurrentPage:
    """A proxy for the current `Page`. Macros need it because all pages share their globals."""

    def __getattr__(self, name: str) -> Any:  # noqa: ANN401 — whatever a page has
        """Forward the attribute to the page being rendered."""
        return getattr(RENDER_STATE.get().page, name)


class _Environment(Environment):
    _loading = RLock()

    def get_template(
        self,
        name: str | Template,
        parent: str | None = None,
        globals: MutableMapping[str, Any] | None = None,  # noqa: A002 — as Jinja calls it
    ) -> Template:
        """Return a template. When a crowd opens a page first, only one thread compiles it."""
        with self._loading:
            return super().get_template(name, parent, globals)


def _environment() -> Environment:
    environment = _Environment(
        loader=PackageLoader("api.pages"),
        autoescape=True,
        undefined=StrictUndefined,
        auto_reload=False,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters.update(
        viet=viet,
        counted=viet_integer,
        day=viet_day,
        moment=viet_moment,
        local_day=lambda moment: moment.astimezone(VIETNAM).date(),
        instant=rfc3339,
        signed=viet_signed,
        whole=viet_whole,
        uncapped=lambda text: text[:1].lower() + text[1:],
        said=name_of_code,
        award=award_short_name,
        layer=layer_label,
        season=season_label,
        stage=stage_label,
        batch=batch_label,
        called=called,
        short_names=short_names,
        role=role_label,
        official=official_label,
        regulation=regulation_label,
        paper_code=paper_code,
        sentence=sentence_about,
        with_names=with_names,
        with_events=with_events,
        plain=reword_plainly,
        before_name=code_prefix,
        led=with_leader_title,
        item=lambda code, on=None: dossier_item_name(RENDER_STATE.get().ledger, code, on),
        at=role_with_workplace,
        address=address,
    )
    environment.globals.update(
        words=words,
        AS_ISSUED=AS_ISSUED,
        EFFECT_KINDS=EFFECT_KINDS,
        FAULTY=FAULTY,
        PAPER_VERDICTS=PAPER_VERDICTS,
        facts=fact_rows,
        page=_CurrentPage(),
        waiting_files=files_waiting_for,
        desk_for=desk_for,
        offered=lambda hat, act, /, **fields: (
            hat and hat.offer(RENDER_STATE.get().ledger, act, **fields)
        ),
        given_to_page=lambda: RENDER_STATE.get().context,
        reader_inspects=reader_inspects,
        rules_of=rules_of,
        reports_lacking=report_obstacles,
        regulation_title=regulation_title,
        out_of_date=out_of_date,
        attribution=attribution_of,
        name_then=name_then,
        mend=correction_link,
        overtaking_changes=lambda form, refused: changes_while_open(
            RENDER_STATE.get().ledger, form, refused=refused
        ),
        debt_links=debt_links,
        corrections_said=lambda event: describe_corrections(RENDER_STATE.get().ledger, event),
        replacement=lambda event: replacement(RENDER_STATE.get().ledger, event.voided_by),
        doubted_by=lambda position: doubt_declared_at(RENDER_STATE.get().ledger, position),
        set_back_by=lambda position, moment: clock_reset_position(
            RENDER_STATE.get().ledger, position, moment
        ),
        entry_of=lambda stream, **facts: find_event_position(
            RENDER_STATE.get().ledger, stream, **facts
        ),
        undone_by=lambda position: changes_undone_by(RENDER_STATE.get().ledger, position),
        meant_by=lambda position: declaration_target(RENDER_STATE.get().ledger, position),
        clause_link=clause_link,
        event_clause=event_clause,
        reading_link=reading_link,
    )
    return environment


ENVIRONMENT = _environment()
"""The templates, compiled once."""
