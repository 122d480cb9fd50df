"""The filters and functions that templates call.

Most turn a code into its Vietnamese display name, in the words of the regulation that the page
uses. `RENDER_STATE` is a context variable with the page being rendered, its ledger and its reader.
A "shipped" regulation comes with the program, and has "readings": documented interpretations of its
clauses. To "mend" an event is to correct it.
"""

from collections.abc import Mapping
from datetime import UTC, date, datetime
from functools import lru_cache
from typing import cast
from urllib.parse import urlencode

from markupsafe import Markup, escape

from api.pages import words
from api.pages.current_page import RENDER_STATE, Page, address
from api.pages.offers import debt_forms, desks_for
from ledger.aggregates.award import AUTHORITIES
from ledger.aggregates.award.terms import body_name
from ledger.aggregates.meeting.terms import anonymous_member_label
from ledger.desk.correcting.descriptions import replacement
from ledger.desk.correcting.targets import (
    UNCORRECTABLE_TOPICS,
    changes_undone_by,
    declaration_target,
    is_locked_for,
    may_only_void,
    origin_of,
    role_to_correct,
    role_to_restore,
)
from ledger.exports.documents.kinds import PERIODIC_REPORTS, PaperKind
from ledger.exports.documents.period_facts import why_no_report
from ledger.importing.documents.inbox import DroppedFile, waiting_files
from ledger.inspection.case_files.cases import inspector_roles
from ledger.kernel import patterns as re
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.attribution import (
    Attribution,
    attribution,
    former_spelling,
)
from ledger.questions.organising.clauses import rules_of_clause
from ledger.questions.organising.directory import NamesView, season_in_words
from ledger.questions.organising.officials import official_called, official_qualifier
from ledger.questions.organising.present_roles import work_context
from ledger.questions.owed.debt_types import Debt
from ledger.questions.plain_words import (
    adapt_leader_titles,
    reword_for_officials,
    reword_plainly,
)
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation
from ledger.rulebook.steps import layer_names, stages_under, with_last_layer


def files_waiting_for(body: str) -> list[list[DroppedFile]]:
    """Return the pending files that the reader uploaded as clerk of an organisation."""
    drawing = RENDER_STATE.get()
    clerk = drawing.caller and Actor(
        person=drawing.caller.person, body=body, role=Role.STANDING_BODY
    )
    return waiting_files(drawing.ledger, clerk) if clerk else []


def desk_for(act: str, **place: str) -> str | None:
    """Return the URL of a desk (a role's pages) where the reader may submit a command, or None."""
    ledger, caller = RENDER_STATE.get().ledger, RENDER_STATE.get().caller
    return caller and next(iter(desks_for(ledger, caller.person, act, **place).values()), None)


def attribution_of(event: EventTold) -> Attribution:
    """Return an event's attribution, and note it as shown so `render` adds its objections."""
    drawing, behalf = RENDER_STATE.get(), event.on_behalf_of
    drawing.shown_events.add(event.position)
    names = cast("Mapping[str, str]", (drawing.context or {}).get("names", {}))
    return attribution(event, called(behalf, names, event.on))


def rfc3339(moment: datetime) -> str:
    """Return an instant in the format of RFC 3339, in UTC."""
    return moment.astimezone(UTC).isoformat().replace("+00:00", "Z")


def name_of_code(code: str | None, names: Mapping[str, str]) -> str:
    """Return the name of a code, a dash for None, and the code itself if it has no name."""
    return "—" if code is None else names.get(code, code)


def rules_of(under: str | None = None) -> Regulation:
    """Return a regulation by its id; without one, that of the page that is being drawn."""
    drawing = RENDER_STATE.get(None)
    if drawing is None:
        return regulation(under or DEFAULT)
    return drawing.ledger.regulations.by_id(under) if under else drawing.rules


def season_label(code: str, word: str = "năm") -> str:
    """Return a season's name after a word such as «Năm thi đua»; a school year shows its years."""
    drawing = RENDER_STATE.get(None)
    return season_in_words(drawing.ledger, code, word) if drawing else f"{word} {code}"


def report_obstacles(season: str, page: Page) -> list[tuple[PaperKind, str | None]]:
    """Return each periodic report with the reason why it cannot be drafted, or with None."""
    ledger = RENDER_STATE.get().ledger
    day = page.valid_on or ledger.today()
    periods = ((kind, kind.trait.period) for kind in PERIODIC_REPORTS)
    return [
        (kind, why_no_report(ledger, season, period, day)) for kind, period in periods if period
    ]


def layer_label(code: str | None) -> str:
    """Return the name of a scoring layer, such as the self-score, under the page's regulation."""
    return name_of_code(code, with_last_layer(layer_names(rules_of().scoring), rules_of()))


def stage_label(code: str | None) -> str:
    """Return the name of a scorecard's stage under the regulation of the page."""
    return name_of_code(code, stages_under(rules_of()))


def award_short_name(code: str | None, regulation_id: str | None = None) -> str:
    """Return the short name of an award under a regulation; without one, under that of the page."""
    if code is None:
        return "—"
    rules = rules_of(regulation_id)
    drawing = RENDER_STATE.get(None)
    return award_named(drawing.ledger, code, rules) if drawing else rules.award_label(code)


def award_named(ledger: Ledger, code: str, rules: Regulation) -> str:
    """Return an award's short name, taken from another regulation if `rules` lacks the award."""
    if code not in rules.rank:
        others = reversed(ledger.regulations.adoptable())
        rules = next((other for other in others if code in other.rank), rules)
    return rules.award_label(code)


def clause_label(clause: str | None, rules: Regulation | None = None) -> str:
    """Return the name of a clause for a Vietnamese sentence.

    >>> clause_label("B.II.2"), clause_label("B.III.1.2-3")
    ('điều khoản B.II.2', 'mục B.III.1.2, gạch đầu dòng thứ 3')
    """
    rules = rules or regulation()
    said_so = rules.citation(clause)
    return f"điều khoản {clause}" if rules.is_shipped and said_so == clause else said_so


def clause_link(clause: str | None, under: str | None = None) -> Markup:
    """Return the link to a clause, given by id or by `clause_about`; else words that there is none.

    >>> clause_link("B.II.2")
    Markup('<a class="clause" href="/clauses/B.II.2">điều khoản B.II.2</a>')
    """
    rules = rules_of(under)
    citation = rules.cite(clause)
    return (
        _clause_anchor(citation, rules.id, clause_label(citation, rules))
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
    rules = rules_of_clause(RENDER_STATE.get().ledger, event)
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
        return anonymous_member_label(str(code)) or code  # a field of an event may be a number
    return body_name(code, rules_of()) if RENDER_STATE.get(None) else AUTHORITIES[code]


def sentence_about(event: EventTold, names: Mapping[str, str]) -> str:
    """Return the sentence about an event, with the names of its day in place of codes."""
    if drawing := RENDER_STATE.get(None):
        drawing.shown_events.add(event.position)
    if not isinstance(names, NamesView):
        return words.attributed_sentence(event)
    papers = [paper.printed for paper in event.documents]
    return reword_for_officials(
        words.attributed_sentence(event),
        names,
        event.on,
        context_codes=subjects_of(event),
        keep=papers,
    )


def subjects_of(event: EventTold) -> tuple[str, ...]:
    """Return the codes in an event's stream id, and the code of its author's organisation."""
    return (*event.stream.split("/")[1:], event.author.body)


def with_names(text: str, names: Mapping[str, str], on: date | None = None) -> str:
    """Return a sentence with the names of units and bodies in place of their codes.

    With a day, they are the names that were effective on that day.
    """
    if not isinstance(names, NamesView):
        return reword_plainly(text)
    return reword_for_officials(
        text,
        names,
        on,
        context_codes=RENDER_STATE.get().subject_codes if RENDER_STATE.get(None) else (),
    )


def with_leader_title(title: str, code: str | None = None, on: date | None = None) -> str:
    """Return «Cụm trưởng» or «Khối trưởng», as a unit's cluster calls it; any other title as it is.

    Without a code, it is the unit or the cluster that the page is about.
    """
    drawing = RENDER_STATE.get(None)
    if drawing is None:
        return title
    return adapt_leader_titles(drawing.ledger, title, [code] if code else drawing.subject_codes, on)


def regulation_title(code: str) -> str:
    """Return a regulation's title, worded to distinguish a corrected version from the earlier."""
    drawing = RENDER_STATE.get(None)
    return drawing.ledger.regulations.title(code) if drawing else rules_of(code).title


def regulation_label(code: str) -> str:
    """Return what officials call a regulation; «quy định» and its code if it is unknown here."""
    try:
        rules = rules_of(code)
        return rules.known_as if rules.is_shipped else f"«{regulation_title(code)}»"
    except Unknown:
        return f"quy định {code}"


def role_label(code: str) -> str:
    """Return the Vietnamese name of a role."""
    return Role(code).called(rules_of().names) if code in Role.__members__ else code


def official_label(person: str, *, apart: bool = False) -> str:
    """Return how to describe an official to the page's reader, instead of by their code.

    With `apart`, leave out the role and organisation, because the page already shows them.
    """
    drawing = RENDER_STATE.get(None)
    if drawing is None or drawing.caller is None:
        return ""
    describe = official_qualifier if apart else official_called
    return describe(drawing.ledger, person, drawing.caller.person)


def reader_inspects() -> bool:
    """Return whether the page's reader has an inspecting role, and so may keep case files."""
    drawing = RENDER_STATE.get(None)
    return bool(
        drawing and drawing.caller and inspector_roles(drawing.ledger, drawing.caller.person)
    )


def correction_link(
    event: EventTold | int | None, says: str = "Sửa sai", *, whole: bool = False
) -> Markup:
    """Return the link to correct an event; empty if the reader may not correct it.

    With `whole`, the link corrects all events of the same command. The link of a voided event leads
    to restoring it.
    """
    drawing = RENDER_STATE.get()
    if not event or drawing.caller is None or drawing.page.as_of is not None:
        return Markup()
    ledger, person = drawing.ledger, drawing.caller.person
    position = event if isinstance(event, int) else event.position
    restorer = None
    if isinstance(event, int):
        topic, stream, author = origin_of(ledger, position)
    else:
        topic, stream, author = event.topic, event.stream, event.by
        # The link restores if the event is void with no replacement, or if it is a valid error
        # declaration that only voided something.
        takes_back = topic == EnteredInError.topic and not declaration_target(ledger, position)[1]
        is_void = bool(event.voided_by) and not replacement(ledger, event.voided_by)
        if is_void != takes_back:
            undoes_correction = takes_back and changes_undone_by(ledger, position)
            says = "Khôi phục lần sửa" if undoes_correction else "Khôi phục"
            restorer = role_to_restore(ledger, person, event.voided_by or position)
    role = role_to_correct(ledger, person, stream, author) or restorer
    if topic in UNCORRECTABLE_TOPICS or not role or is_locked_for(ledger, role.role, stream, topic):
        return Markup()
    if (
        says == "Sửa sai"
        and topic != EnteredInError.topic
        and may_only_void(ledger, person, stream, author)
    ):
        says = "Bỏ nếu ghi sai"
    return _CORRECTION_LINK.format(position, "?whole=1" if whole else "", says)


_CORRECTION_LINK = Markup(' <a class="mend" href="/events/{}/correction{}">{}</a>')


def name_then(unit: str, decision: int) -> tuple[str, int] | None:
    """Return a unit's name as spelt when a decision was recorded, and its later correction."""
    ledger, page = RENDER_STATE.get().ledger, RENDER_STATE.get().page
    return former_spelling(ledger, unit, decision, page.as_of, page.valid_on)


def debt_links(season: str, debt: Debt) -> list[tuple[str, str]]:
    """Return the label and URL of each form by which the reader can do an owed follow-up."""
    drawing = RENDER_STATE.get()
    if drawing.caller is None or drawing.page.as_of is not None or drawing.page.valid_on:
        return []
    ledger, person = drawing.ledger, drawing.caller.person
    present_roles = work_context(ledger, person, ledger.today(), season).roles
    roles = [role.actor(person) for role in present_roles]
    return [*debt_forms(ledger, season, debt, roles)]


def with_events(text: str) -> Markup:
    """Return a sentence in which each event that it names leads to its page.

    >>> with_events("đã ghi lại ở sự kiện số 12")
    Markup('đã ghi lại ở <a class="event" href="/events/12">sự kiện số 12</a>')
    """
    link_template = r'<a class="event" href="/events/\1">\g<0></a>'
    return Markup(re.sub(r"sự kiện số (\d+)", link_template, str(escape(text))))  # noqa: S704 — escaped
