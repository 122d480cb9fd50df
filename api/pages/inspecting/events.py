"""Pages of one event, with all its facts, and of one clause of the regulation."""

from collections.abc import Iterator
from http import HTTPStatus
from typing import Annotated

from fastapi import Path, Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, Sees, caller_of, ledger_of, page_router
from api.pages.inspecting.facts import SHOWN_APART, event_of
from api.pages.offers import desk_to_object
from api.pages.rendering import CutAsked, Page, PageCut, render
from api.pages.scoring.units import raising
from ledger.acts.overrulings import overruled_with
from ledger.aggregates.dispute.terms import OUTSIDE_FACTS
from ledger.aggregates.scorecard.movements import LineMovement, lines_set
from ledger.audit.evidence.glossary import OPEN_NAMES
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.events import STREAMS, Event, viet_stream
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import LAST_POSITION, Code
from ledger.ledger import Ledger
from ledger.projections.projection import kind_of
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.entry import entry, is_in_effect, raw_event
from ledger.questions.inspecting.history import event, units_concerned
from ledger.questions.organising.clauses import ClauseTold, rules_of_clause
from ledger.questions.organising.clauses import clause as clause_of
from ledger.questions.organising.directory import names_over_time
from ledger.questions.organising.persons import Seer
from ledger.questions.organising.season_streams import season_of
from ledger.questions.scoring.explanation import restated_criterion
from ledger.rulebook.regulation import DEFAULT, Coverage, coverage, readings_of
from ledger.rulebook.unitemised import rest_name

router = page_router()

_NO_COVERAGE = Coverage(needs_no_code={}, not_yet={}, carried_out={})


@router.get("/events/{position}")
def event_page(
    request: Request,
    ledger: Asked,
    position: Annotated[int, Path(ge=1, le=LAST_POSITION)],
    cut: CutAsked,
    to: Sees,
) -> Response:
    """Return one event with all its facts, and its neighbours in the stream.

    If that needs damaged data, an inspector still gets the stored text, labelled as signed or not.
    """
    try:
        return _event_page(request, ledger, position, cut, to)
    except Damaged as damage:
        if (stored_event := raw_event(ledger, position)) is None:
            raise
        page = Page(f"Sự kiện số {position}")
        context = {"stored": stored_event, "damage": str(damage)}
        return render(request, "stored_event.html", page, status=HTTPStatus.LOCKED, **context)


def _event_page(
    request: Request, ledger: Ledger, position: int, cut: PageCut, seer: Seer
) -> Response:
    if cut.valid_on and not is_in_effect(ledger, position, cut.valid_on):
        cut = cut._replace(valid_on=None)  # a later event; the layout says that the day is passed
    answer = event(ledger, position, **cut._asdict(), to=seer)
    recorded = answer.event
    title = f"Sự kiện số {position}"
    facts = event_of(recorded.topic, answer.facts)
    rules = ledger.regulations.by_id(recorded.regulation or DEFAULT)
    is_open = recorded.on_behalf_of and not recorded.voided_by and cut.as_of is None
    disagreeing, units = None, units_concerned(ledger, position)
    if recorded.topic.startswith(OUTSIDE_FACTS) and not recorded.voided_by and cut == (None, None):
        season = recorded.stream.split("/")[1]
        disagreeing = raising(request, ledger, season, "ELIGIBILITY", units)
    return render(
        request,
        "event.html",
        Page(
            title, *cut, trail=((title, f"/events/{position}"),), season=season_of(recorded.stream)
        ),
        answer=answer,
        names=names_over_time(ledger, **cut._asdict()),
        happened=facts,
        moves=[*_moves(facts)],
        overruled=overruled_with(ledger, position),
        objecting=is_open and desk_to_object(ledger, caller_of(request).person, position),
        disagreeing=disagreeing and f"{disagreeing}&disputed={position}",
        apart=SHOWN_APART,
        codes=OPEN_NAMES if rules.scoring.self else OPEN_NAMES | {"SELF": "nơi chấm điểm đơn vị"},
        stored=entry(ledger, position, **cut._asdict()),
        rule=_rule(ledger, recorded),
        voids={recorded.voided_by: event(ledger, recorded.voided_by).event.reason}
        if recorded.voided_by
        else {},
        stream_name=viet_stream(recorded.stream),
        card=_card(recorded.stream),
        units={unit: _unit_page(recorded.stream, unit) for unit in units},
    )


@router.get("/clauses/{id}")
def clause_page(
    request: Request,
    id: Annotated[str, Path(min_length=1, max_length=40)],  # noqa: A002 — the word that fits
    under: Annotated[Code, Query(alias="regulation")] = DEFAULT,
    reading: str = "",
) -> Response:
    """Return a clause verbatim, what the ledger does under it, and its readings of it.

    `reading` is the number of one that whoever follows the link wants to see too.
    """
    rules = ledger_of(request).regulations.by_id(under)
    rule = clause_of(id, rules)
    clause_coverage = coverage(rules.id) if rules.is_shipped else _NO_COVERAGE
    title = f"Điều khoản {id}" if rules.is_shipped else rules.cited(id)
    return render(
        request,
        "clause.html",
        Page(title, trail=((title, f"/clauses/{id}"),) if rules.is_shipped else ()),
        rule=rule,
        rules=rules,
        title=rules.title,
        carried_out=clause_coverage.carried_out.get(id),
        no_code=clause_coverage.needs_no_code.get(id),
        not_yet=clause_coverage.not_yet.get(id),
        readings=readings_of(rules, id, reading),
        reading=reading,
    )


def _rule(ledger: Ledger, event: EventTold) -> ClauseTold | None:
    """Return the clause of an event; None if it names no known clause."""
    rules = rules_of_clause(ledger, event)
    try:
        return clause_of(event.clause, rules) if event.clause and rules else None
    except Unknown:
        return None


def _card(stream: str) -> str | None:
    """Return the address of the scorecard page for a scorecard's stream; None for other streams."""
    kind, *codes = stream.split("/")
    return f"/seasons/{codes[0]}/units/{codes[1]}/scorecard" if kind == "scorecard" else None


def _unit_page(stream: str, unit: str) -> str:
    """Return the address of a unit's history in a stream's season, or else of all its years."""
    aggregate = STREAMS[kind_of(stream)]
    if "season" not in aggregate.stream_key:
        return f"/units/{unit}/years"
    return f"/seasons/{aggregate.part(stream, 'season')}/units/{unit}/history"


def _moves(facts: Event) -> Iterator[tuple[str, LineMovement]]:
    """Yield the changes of points that an event makes, each with its criterion's label."""
    figures = (facts, *vars(facts).get("lines", ())) if lines_set(facts) else ()
    groups = {vars(figure)["criterion"] for figure in figures if vars(figure).get("covers")}
    for move in lines_set(facts):
        code = move.criterion
        if move.before not in {None, move.after} and not restated_criterion(facts, code):
            yield rest_name(code) if code in groups else f"Tiêu chí {code}", move
