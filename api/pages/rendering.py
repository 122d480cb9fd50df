"""Rendering: the Jinja environment, its filters, and the values that every page gets.

All values are escaped, so text that a person wrote can never become markup. A page shows the ledger
at a point in time (a "cut"): as recorded by `as_of`, and as effective on `valid_on`.

`render` stores the page being rendered in the context variable `_DRAWN`, where filters and macros
find the ledger, the reader and the regulation. Functions named `…_said` turn a code into its
Vietnamese display name. To "mend" an event is to correct it.
"""

from collections.abc import Mapping, MutableMapping
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from functools import cached_property, lru_cache
from http import HTTPStatus
from threading import RLock
from typing import Annotated, Any, NamedTuple, cast
from urllib.parse import quote, urlencode

from fastapi import Depends
from jinja2 import Environment, PackageLoader, StrictUndefined, Template
from markupsafe import Markup, escape
from pydantic import BeforeValidator
from starlette.requests import Request
from starlette.responses import HTMLResponse

from api.pages import words
from api.pages.inspecting.facts import rows
from api.pages.menu import Menu, menu_of, menu_of_error
from api.pages.offers import Offer, debt_forms, desks_for, offers
from api.pages.short_names import short_names
from api.pages.starting.tours import strip
from api.pages.viewpoint import TIME_PARAMETERS, Viewpoint, day_of, time_asked
from api.sign_in.guard import SAFE
from api.sign_in.identity import Caller
from ledger.aggregates.award import AUTHORITIES
from ledger.aggregates.award.terms import body_name
from ledger.aggregates.meeting.terms import member_called
from ledger.aggregates.paper import paper_code
from ledger.aggregates.reprimand import batch_named
from ledger.desk.correcting.corrected import describe_corrections, replacement
from ledger.desk.correcting.mending import (
    COMPUTED,
    entry_of,
    is_locked_for,
    may_only_void,
    meant_by,
    origin_of,
    role_to_mend,
    role_to_restore,
    undone_by,
)
from ledger.desk.drafts.overtaking import overtaking_changes
from ledger.exports.documents.kinds import PERIODIC_REPORTS, PaperKind
from ledger.exports.documents.period_facts import why_no_report
from ledger.importing.documents.inbox import DroppedFile, waiting_files
from ledger.inspection.case_files.cases import inspecting_as
from ledger.inspection.signals.overriding import EFFECT_KINDS
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import (
    VIETNAM,
    end_of_day,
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
    Attribution,
    attribution,
    concerning,
    objections_at,
    respelt_since,
)
from ledger.questions.inspecting.proof import doubted_by, proof_view, set_back_by
from ledger.questions.inspecting.signatures import AS_ISSUED, signatures_of
from ledger.questions.organising.clauses import rules_at_hand, rules_of_clause
from ledger.questions.organising.directory import NamesView, names_over_time, season_in_words
from ledger.questions.organising.officials import official_apart, official_called
from ledger.questions.organising.present_roles import at_work
from ledger.questions.owed.terms import Debt
from ledger.questions.plain_words import (
    for_officials,
    item_named,
    plainly,
    role_at,
    with_titles,
)
from ledger.questions.scoring.explanation import Explanation
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation
from ledger.rulebook.steps import layer_names, stages_under, with_last_layer
from ledger.rulebook.total_line import before_name
from ledger.rulebook.validity import out_of_date


class Page(NamedTuple):
    """What every page has: its title, the point in time, and links back to the start page."""

    title: str
    as_of: int | datetime | None = None
    valid_on: date | None = None
    trail: tuple[tuple[str, str], ...] = ()
    """The breadcrumbs, as (name, address) pairs from the start page on."""
    season: str | None = None
    """The season of what the page shows, if its address names none."""

    def link(self, path: str, fragment: str = "", **params: str) -> str:
        """Return an address with the same point in time, and with what else it asks for.

        >>> Page("", as_of=12).link("/seasons/2024/units/A/scorecard", "I.3")
        '/seasons/2024/units/A/scorecard?as_of=12#I.3'
        """
        params |= self.time
        url = address(path)
        if params and (
            query := urlencode({name: value for name, value in params.items() if value})
        ):
            url += f"?{query}"
        return f"{url}#{fragment}" if fragment else url

    @property
    def time(self) -> dict[str, str]:
        """Return the point in time as parameters of an address; none for the present."""
        if self.as_of is None and self.valid_on is None:
            return {}
        values = self.moment, self.valid_on.isoformat() if self.valid_on else ""
        return {name: value for name, value in zip(TIME_PARAMETERS, values, strict=True) if value}

    @property
    def day(self) -> date | None:
        """Return the day that was asked for; None for the present or an event's position."""
        return self.valid_on or day_of(self.as_of)

    def now(self, word: str = "nay") -> str:
        """Return `word` for the present, and otherwise the page's point in time in its place.

        >>> Page("").now("Nay"), Page("", valid_on=date(2024, 12, 15)).now("Nay")
        ('Nay', 'Đến ngày 15/12/2024')
        """
        if not self.time:
            return word
        until = f"ngày {viet_day(self.day)}" if self.day else f"sự kiện số {self.as_of}"
        return f"{'Đến' if word[0].isupper() else 'đến'} {until}"

    def on(self, day: date, path: str) -> str:
        """Return an address as of the end of another day.

        >>> Page("").on(date(2024, 12, 20), "/seasons/2024")
        '/seasons/2024?valid_on=2024-12-20'
        """
        return self._replace(valid_on=day).link(path)

    def before(self, position: int, path: str, fragment: str = "") -> str:
        """Return an address as its page was known just before an event.

        >>> Page("").before(12, "/seasons/2024/units/A/scorecard", "I.3")
        '/seasons/2024/units/A/scorecard?as_of=11#I.3'
        """
        return self._replace(as_of=position - 1).link(path, fragment)

    @property
    def moment(self) -> str:
        """Return what was asked as `as_of`, as it is written in an address; empty for now."""
        if isinstance(self.as_of, datetime):
            day = _whole_day(self.as_of)
            return self.as_of.isoformat() if day is None else day.isoformat()
        return "" if self.as_of is None else str(self.as_of)

    @property
    def moment_typed(self) -> str:
        """Return `as_of` as people type it: a day as 20/12/2024.

        >>> Page("", as_of=end_of_day(date(2024, 12, 20))).moment_typed
        '20/12/2024'
        """
        day = _whole_day(self.as_of) if isinstance(self.as_of, datetime) else None
        return self.moment if day is None else viet_day(day)


def _whole_day(moment: datetime) -> date | None:
    """Return the day that ends at an instant; None if it is another instant."""
    day = moment.astimezone(VIETNAM).date()
    return day if moment == end_of_day(day) else None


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


def render(
    request: Request, template: str, page: Page, *, status: int = 200, **context: object
) -> HTMLResponse:
    """Return a page; an answer's cut goes into `Ledger-Position`, and its proof under the page.

    The page of an error other than 423 has a short menu: the database may be what failed.
    """
    caller: Caller | None = getattr(request.state, "caller", None)
    ledger: Ledger = request.app.state.ledger
    is_error_page = status >= _ERRORS and template in _ERROR_PAGES  # not a form with faults in it
    menu = menu_of_error(status, caller)
    to_do: list[Offer] = []
    answer = context.get("answer")
    card = answer if isinstance(answer, Explanation) else None
    is_refused_as_damaged = status == HTTPStatus.LOCKED  # such a page says so itself
    chosen_time = Page("", *time_asked(request.query_params)) if not is_error_page else page
    if not is_error_page:
        menu, to_do = (
            _for_reader(request, caller, page.season, chosen_time.day) if caller else (None, [])
        )
    elif is_refused_as_damaged and caller:
        with suppress(Damaged):
            menu = menu_of(request, at_work(ledger, caller.person, ledger.today()))
    cut = getattr(answer, "as_of", None)
    position = cut.position if isinstance(cut, CutTold) else None
    proof = card.proof if card else None
    if proof is None and position is not None:
        proof = proof_view(request.app.state.ledger, position)
    query = request.scope["query_string"].decode("latin-1")
    place = getattr(context.get("form"), "place", {})
    season = request.path_params.get("season") or place.get("season")
    if season and not is_error_page:
        page = _with_season_named(page, request.app.state.ledger, season)
    path_codes = {**place, **request.path_params}
    subjects = tuple(path_codes[name] for name in ("unit", "cluster") if name in path_codes)
    is_invented = not is_error_page and _is_invented(request)
    if isinstance(event := getattr(answer, "event", None), EventTold):
        subjects = _subjects_of(event)
    _DRAWN.set(_Drawing(page, request.app.state.ledger, season, caller, context, subjects))
    rules = (
        _DRAWN.get().rules
        if is_invented and season and menu and not is_refused_as_damaged
        else None
    )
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
        ledger_warning=caller
        and not is_refused_as_damaged
        and ledger.checked.verdicts.last.warning,
        day_in_use=None if template.startswith("guide/") else ledger.today(),
        tour=strip(request, template, context) if is_invented and caller else None,
        **context,
    )
    if caller and caller.reads and not is_error_page:
        body = _with_objections(_DRAWN.get(), body)
    body = _with_verdicts(ledger, body)
    if menu and not is_error_page:
        ignores_as_of = chosen_time.as_of is not None and page.as_of is None
        path = request.scope["path"]
        viewpoint = Viewpoint(path, chosen_time.time, menu.shown, menu.names_season, ignores_as_of)
        body = viewpoint.kept_in(ledger, body)
    response = HTMLResponse(body, status)
    if position is not None:
        response.headers["Ledger-Position"] = str(position)
    return response


_EVENT_LINK = re.compile(r'(<a (?:class="[^"]*" )?href="/events/(\d+)[?#"].*?)</a>', re.DOTALL)


def _waiting_files(body: str) -> list[list[DroppedFile]]:
    """Return the pending files that the reader uploaded as clerk of an organisation."""
    drawing = _DRAWN.get()
    clerk = drawing.caller and Actor(
        person=drawing.caller.person, body=body, role=Role.STANDING_BODY
    )
    return waiting_files(drawing.ledger, clerk) if clerk else []


def _desk_for(act: str, **place: str) -> str | None:
    """Return the URL of a desk (a role's pages) where the reader may submit a command, or None."""
    ledger, caller = _DRAWN.get().ledger, _DRAWN.get().caller
    return caller and next(iter(desks_for(ledger, caller.person, act, **place).values()), None)


def _with_objections(drawing: _Drawing, body: str) -> str:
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
        drawing.shown.add(position := int(link[2]))
        is_marked = position in contested_events and "<text" not in link[1]  # a chart has no room
        is_marked = is_marked and f" {CONTESTED}" not in link[1]
        return f'{link[1]} <mark class="contested">{CONTESTED}</mark></a>' if is_marked else link[0]

    top, _, main = body.partition("<!--objections-->")
    main = _EVENT_LINK.sub(mark_link, main)
    names = names_over_time(ledger, page.as_of, page.valid_on)
    sentences = (
        with_events(objection.words(names)) for objection in concerning(objections, drawing.shown)
    )
    banners = [f'<p class="warn">{text}</p>' for text in sentences]
    if folded_banners := banners[2:]:
        summary = f"<summary>Còn {len(folded_banners)} phản đối nữa</summary>"
        banners[2:] = ['<details class="fold">', summary, *folded_banners, "</details>"]
    return "".join([top, *banners, main])


def attribution_of(event: EventTold) -> Attribution:
    """Return the attribution of an event that the page shows; `render` adds the objections."""
    drawing, behalf = _DRAWN.get(), event.on_behalf_of
    drawing.shown.add(event.position)
    names = cast("Mapping[str, str]", (drawing.given or {}).get("names", {}))
    return attribution(event, called(behalf, names, event.on))


_VERDICT = re.compile("<!--(verdict|fault) ([0-9a-f]{64})-->")


def _with_verdicts(ledger: Ledger, body: str) -> str:
    """Replace the placeholders of the macro `file_verdict` with each file's signature verdict.

    This runs after rendering, so that all the files of a page are looked up together.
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


def _is_invented(request: Request) -> bool:
    """Return whether the ledger holds the demo and nothing else."""
    ledger: Ledger = request.app.state.ledger
    holds_only_demo = request.app.state.identity.choosing.is_invented
    return ledger.kept.cached_result("invented", lambda: bool(holds_only_demo(ledger)))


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
    if request.method not in SAFE:  # something may have been recorded since the request came
        ledger.kept.look()
    menu = menu_of(request, at_work(ledger, caller.person, ledger.today()), season, day)
    if menu is None or not menu.desks or request.scope["path"].startswith("/desk/"):
        return menu, []
    return menu, offers(ledger, caller.person, request.path_params)


def address(path: str) -> str:
    """Return a path, percent-encoded.

    >>> address("/clauses/B.III.1.2-5+1")
    '/clauses/B.III.1.2-5+1'
    """
    return path if _UNCHANGED.fullmatch(path) else quote(path, safe="/+:")


_UNCHANGED = re.compile(r"[A-Za-z0-9/+:._-]*")


def instant(moment: datetime) -> str:
    """Return an instant in the format of RFC 3339, in UTC."""
    return moment.astimezone(UTC).isoformat().replace("+00:00", "Z")


def name_of_code(code: str | None, names: Mapping[str, str]) -> str:
    """Return the name of a code, a dash for None, and the code itself if it has no name."""
    return "—" if code is None else names.get(code, code)


def rules_of(under: str | None = None) -> Regulation:
    """Return a regulation by its id; without one, that of the page that is being drawn."""
    drawing = _DRAWN.get(None)
    if drawing is None:
        return regulation(under or DEFAULT)
    return drawing.ledger.regulations.by_id(under) if under else drawing.rules


def season_said(code: str, word: str = "năm") -> str:
    """Return a season's name after a word such as «Năm thi đua»; a school year shows its years."""
    drawing = _DRAWN.get(None)
    return season_in_words(drawing.ledger, code, word) if drawing else f"{word} {code}"


def reports_lacking(season: str, page: Page) -> list[tuple[PaperKind, str | None]]:
    """Return each periodic report with the reason why it cannot be drafted, or with None."""
    ledger = _DRAWN.get().ledger
    day, periods = page.valid_on or ledger.today(), ((k, k.trait.period) for k in PERIODIC_REPORTS)
    return [
        (kind, why_no_report(ledger, season, period, day)) for kind, period in periods if period
    ]


def layer_said(code: str | None) -> str:
    """Return the name of a scoring layer, such as the self-score, under the page's regulation."""
    return name_of_code(code, with_last_layer(layer_names(rules_of().scoring), rules_of()))


def stage_said(code: str | None) -> str:
    """Return the name of a scorecard's stage under the regulation of the page."""
    return name_of_code(code, stages_under(rules_of()))


def award_said(code: str | None, regulation_id: str | None = None) -> str:
    """Return the short name of an award under a regulation; without one, under that of the page."""
    if code is None:
        return "—"
    rules = rules_of(regulation_id)
    drawing = _DRAWN.get(None)
    return award_named(drawing.ledger, code, rules) if drawing else rules.award_label(code)


def award_named(ledger: Ledger, code: str, rules: Regulation) -> str:
    """Return an award's short name, taken from another regulation if `rules` lacks the award."""
    if code not in rules.rank:
        others = reversed(ledger.regulations.adoptable())
        rules = next((other for other in others if code in other.rank), rules)
    return rules.award_label(code)


def clause_said(clause: str | None, rules: Regulation | None = None) -> str:
    """Return the name of a clause for a Vietnamese sentence.

    >>> clause_said("B.II.2"), clause_said("B.III.1.2-3")
    ('điều khoản B.II.2', 'mục B.III.1.2, gạch đầu dòng thứ 3')
    """
    rules = rules or regulation()
    said_so = rules.cited(clause)
    return f"điều khoản {clause}" if rules.is_shipped and said_so == clause else said_so


def clause_link(clause: str | None, under: str | None = None) -> Markup:
    """Return the link to a clause, given by its id or by `clause_about`; or that there is none.

    >>> clause_link("B.II.2")
    Markup('<a class="clause" href="/clauses/B.II.2">điều khoản B.II.2</a>')
    """
    rules = rules_of(under)
    citation = rules.cite(clause)
    return (
        _clause_anchor(citation, rules.id, clause_said(citation, rules))
        if citation
        else Markup("không có điều khoản riêng")
    )


@lru_cache(maxsize=4_096)
def _clause_anchor(clause: str, regulation_id: str, says: str) -> Markup:
    """Return the link to a clause. It is drawn once: a regulation has few, and pages many links."""
    params = {"regulation": regulation_id} if regulation_id != DEFAULT else {}
    return _CLAUSE.format("clause", address(f"/clauses/{clause}"), _query(params), says)


def event_clause(event: EventTold, before: str = "") -> Markup:
    """Return `before` and a link to the event's clause; empty if there is no clause to show."""
    rules = rules_of_clause(_DRAWN.get().ledger, event)
    return before + clause_link(event.clause, rules.id) if rules else Markup()


def reading_link(
    rule: str | None, clause: str | None, regulation_id: str | None = None, before: str = ""
) -> Markup:
    """Return the link to how the ledger understands a clause; only shipped ones have readings.

    >>> reading_link("R-17", "B.II.2")
    Markup('<a class="plain" href="/clauses/B.II.2?reading=R-17#readings">cách hiểu của sổ</a>')
    """
    rules = rules_of(regulation_id)
    if not (rule and clause and rules.is_shipped):
        return Markup()
    params = {"regulation": rules.id} if rules.id != DEFAULT else {}
    query = f"{_query({**params, 'reading': rule})}#readings"
    path = address(f"/clauses/{clause}")
    return before + _CLAUSE.format("plain", path, query, "cách hiểu của sổ")


_CLAUSE = Markup('<a class="{}" href="{}{}">{}</a>')


def _query(params: Mapping[str, str]) -> str:
    return f"?{urlencode(params)}" if params else ""


def called(code: str | None, names: Mapping[str, str], on: date | None = None) -> str:
    """Return the display name of a code from `names`, falling back on the code itself.

    With a day, return the name that was effective on that day.
    """
    if code is None:
        return "—"
    if on is not None and isinstance(names, NamesView):
        borne = names.on(code, on)
        return _authority(code) if borne in {code, ""} else borne
    return names.get(code) or _authority(code)


def _authority(code: str) -> str:
    """Return the name of a code that stands for nothing registered, such as CITY or a member."""
    if code not in AUTHORITIES:
        return member_called(str(code)) or code  # a field of an event may be a number
    return body_name(code, rules_of()) if _DRAWN.get(None) else AUTHORITIES[code]


def sentence_about(event: EventTold, names: Mapping[str, str]) -> str:
    """Return the sentence about an event, with the names of its day in place of codes."""
    if drawing := _DRAWN.get(None):
        drawing.shown.add(event.position)
    if not isinstance(names, NamesView):
        return words.attributed_sentence(event)
    papers = [paper.printed for paper in event.documents]
    return for_officials(
        words.attributed_sentence(event),
        names,
        event.on,
        context_codes=_subjects_of(event),
        keep=papers,
    )


def _subjects_of(event: EventTold) -> tuple[str, ...]:
    """Return the codes in an event's stream id, and the code of its author's organisation."""
    return (*event.stream.split("/")[1:], event.author.body)


def with_names(text: str, names: Mapping[str, str], on: date | None = None) -> str:
    """Return a sentence with the names of units and bodies in place of their codes.

    With a day, they are the names that were effective on that day.
    """
    if not isinstance(names, NamesView):
        return plainly(text)
    return for_officials(
        text, names, on, context_codes=_DRAWN.get().about if _DRAWN.get(None) else ()
    )


def led(title: str, code: str | None = None, on: date | None = None) -> str:
    """Return «Cụm trưởng» or «Khối trưởng», as a unit's cluster calls it; any other title as it is.

    Without a code, it is the unit or the cluster that the page is about.
    """
    drawing = _DRAWN.get(None)
    if drawing is None:
        return title
    return with_titles(drawing.ledger, title, [code] if code else drawing.about, on)


def regulation_title(code: str) -> str:
    """Return a regulation's title, worded to distinguish a corrected version from the earlier."""
    drawing = _DRAWN.get(None)
    return drawing.ledger.regulations.title(code) if drawing else rules_of(code).title


def regulation_said(code: str) -> str:
    """Return what officials call a regulation; its code if this ledger does not have it."""
    try:
        rules = rules_of(code)
        return rules.known_as if rules.is_shipped else f"«{regulation_title(code)}»"
    except Unknown:
        return f"quy định {code}"


def role_said(code: str) -> str:
    """Return the Vietnamese name of a role."""
    return Role(code).called(rules_of().names) if code in Role.__members__ else code


def official_said(person: str, *, apart: bool = False) -> str:
    """Return how to describe an official to the page's reader, instead of by their code.

    With `apart`, leave out the role and organisation, because the page already shows them.
    """
    drawing = _DRAWN.get(None)
    if drawing is None or drawing.caller is None:
        return ""
    describe = official_apart if apart else official_called
    return describe(drawing.ledger, person, drawing.caller.person)


def reader_inspects() -> bool:
    """Return whether the page's reader has an inspecting role, and so may keep case files."""
    drawing = _DRAWN.get(None)
    return bool(drawing and drawing.caller and inspecting_as(drawing.ledger, drawing.caller.person))


def mend_link(
    event: EventTold | int | None, says: str = "Sửa sai", *, whole: bool = False
) -> Markup:
    """Return the link to correct an event; empty if the reader may not correct it.

    With `whole`, the link corrects all events of the same command. The link of a voided event leads
    to restoring it.
    """
    drawing = _DRAWN.get()
    if not event or drawing.caller is None or drawing.page.as_of is not None:
        return Markup()
    ledger, position = drawing.ledger, event if isinstance(event, int) else event.position
    person, restorer = drawing.caller.person, None
    if isinstance(event, int):
        topic, stream, author = origin_of(ledger, position)
    else:
        topic, stream, author = event.topic, event.stream, event.by
        # The link restores if the event is void with no replacement, or if it is a valid error
        # declaration that only voided something.
        takes_back = topic == EnteredInError.topic and not meant_by(ledger, position)[1]
        is_void = bool(event.voided_by) and not replacement(ledger, event.voided_by)
        says = "Khôi phục" if is_void != takes_back else says
        says += " lần sửa" if takes_back and not is_void and undone_by(ledger, position) else ""
        if is_void != takes_back:
            restorer = role_to_restore(ledger, person, event.voided_by or position)
    role = role_to_mend(ledger, person, stream, author) or restorer
    if topic in COMPUTED or not role or is_locked_for(ledger, role.role, stream, topic):
        return Markup()
    if (
        says == "Sửa sai"
        and topic != EnteredInError.topic
        and may_only_void(ledger, person, stream, author)
    ):
        says = "Bỏ nếu ghi sai"
    return _MEND.format(position, "?whole=1" if whole else "", says)


_MEND = Markup(' <a class="mend" href="/events/{}/correction{}">{}</a>')


def _name_then(unit: str, decision: int) -> tuple[str, int] | None:
    ledger, page = _DRAWN.get().ledger, _DRAWN.get().page
    return respelt_since(ledger, unit, decision, page.as_of, page.valid_on)


def debt_links(season: str, debt: Debt) -> list[tuple[str, str]]:
    """Return the label and URL of each form by which the reader can do an owed follow-up."""
    drawing = _DRAWN.get()
    if drawing.caller is None or drawing.page.as_of is not None or drawing.page.valid_on:
        return []
    ledger, person = drawing.ledger, drawing.caller.person
    present_roles = at_work(ledger, person, ledger.today(), season).roles
    roles = [role.actor(person) for role in present_roles]
    return [*debt_forms(ledger, season, debt, roles)]


def with_events(text: str) -> Markup:
    """Return a sentence in which each event that it names leads to its page.

    >>> with_events("đã ghi lại ở sự kiện số 12")
    Markup('đã ghi lại ở <a class="event" href="/events/12">sự kiện số 12</a>')
    """
    link_template = r'<a class="event" href="/events/\1">\g<0></a>'
    return Markup(re.sub(r"sự kiện số (\d+)", link_template, str(escape(text))))  # noqa: S704 — escaped


@dataclass
class _Drawing:
    """The state of the page being rendered, which filters and macros read from `_DRAWN`."""

    page: Page
    ledger: Ledger
    season: str | None
    caller: Caller | None = None
    given: Mapping[str, object] | None = None
    """What the template was given; imported macros do not see its variables."""
    about: tuple[str, ...] = ()
    """The unit or the cluster that its address or its event names."""
    shown: set[int] = field(default_factory=set)
    """The positions of the events that the page has described or linked to so far."""

    @cached_property
    def rules(self) -> Regulation:
        """The regulation whose words the page uses."""
        return rules_at_hand(self.ledger, self.season, self.page.valid_on)


_DRAWN: ContextVar[_Drawing] = ContextVar("drawn")


class _DrawnPage:
    """A proxy for the current `Page`. Macros need it because all pages share their globals."""

    def __getattr__(self, name: str) -> Any:  # noqa: ANN401 — whatever a page has
        """Forward the attribute to the page being rendered."""
        return getattr(_DRAWN.get().page, name)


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
        instant=instant,
        signed=viet_signed,
        whole=viet_whole,
        uncapped=lambda text: text[:1].lower() + text[1:],
        said=name_of_code,
        award=award_said,
        layer=layer_said,
        season=season_said,
        stage=stage_said,
        batch=batch_named,
        called=called,
        short_names=short_names,
        role=role_said,
        official=official_said,
        regulation=regulation_said,
        paper_code=paper_code,
        sentence=sentence_about,
        with_names=with_names,
        with_events=with_events,
        plain=plainly,
        before_name=before_name,
        led=led,
        item=lambda code, on=None: item_named(_DRAWN.get().ledger, code, on),
        at=role_at,
        address=address,
    )
    environment.globals.update(
        words=words,
        AS_ISSUED=AS_ISSUED,
        EFFECT_KINDS=EFFECT_KINDS,
        FAULTY=FAULTY,
        PAPER_VERDICTS=PAPER_VERDICTS,
        facts=rows,
        page=_DrawnPage(),
        waiting_files=_waiting_files,
        desk_for=_desk_for,
        offered=lambda hat, act, /, **fields: hat and hat.offer(_DRAWN.get().ledger, act, **fields),
        given_to_page=lambda: _DRAWN.get().given,
        reader_inspects=reader_inspects,
        rules_of=rules_of,
        reports_lacking=reports_lacking,
        regulation_title=regulation_title,
        out_of_date=out_of_date,
        attribution=attribution_of,
        name_then=_name_then,
        mend=mend_link,
        overtaking_changes=lambda form, refused: overtaking_changes(
            _DRAWN.get().ledger, form, refused=refused
        ),
        debt_links=debt_links,
        corrections_said=lambda event: describe_corrections(_DRAWN.get().ledger, event),
        replacement=lambda event: replacement(_DRAWN.get().ledger, event.voided_by),
        doubted_by=lambda position: doubted_by(_DRAWN.get().ledger, position),
        set_back_by=lambda position, moment: set_back_by(_DRAWN.get().ledger, position, moment),
        entry_of=lambda stream, **facts: entry_of(_DRAWN.get().ledger, stream, **facts),
        undone_by=lambda position: undone_by(_DRAWN.get().ledger, position),
        meant_by=lambda position: meant_by(_DRAWN.get().ledger, position),
        clause_link=clause_link,
        event_clause=event_clause,
        reading_link=reading_link,
    )
    return environment


ENVIRONMENT = _environment()
"""The templates, compiled once."""
