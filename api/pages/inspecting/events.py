"""Pages of one event, with all its data ("facts"), and of one clause of the regulation.

`cut` is the requested point in time (`as_of`, `valid_on`), and `to` or `seer` says whose names the
caller may see. A clause's page shows its "coverage" (how the ledger implements it, if at all) and
its "readings" (numbered interpretations of it).
"""

from collections.abc import Iterator, Sequence
from http import HTTPStatus
from typing import Annotated

from fastapi import Path, Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, CurrentSeer, caller_of, ledger_of, page_router
from api.pages.current_page import Page
from api.pages.inspecting.event_fields import SHOWN_APART, event_of
from api.pages.offers import desk_to_object
from api.pages.rendering import CutAsked, PageCut, render
from api.pages.scoring.units import disagreement_form_url
from ledger.acts.overrulings import rulings_recorded_with
from ledger.aggregates.dispute.terms import DISPUTABLE_EXTERNAL_TOPICS
from ledger.aggregates.scorecard.movements import LineMovement, line_movements
from ledger.audit.evidence.glossary import OPEN_NAMES
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.events import STREAMS, Event, viet_stream
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import LAST_POSITION, Code
from ledger.ledger import Ledger
from ledger.projections.projection import kind_of
from ledger.questions.answer import EventTold
from ledger.questions.inspecting.history import event, units_concerned
from ledger.questions.inspecting.stored_event import entry, is_in_effect, raw_event
from ledger.questions.organising.clauses import ClauseTold, rules_of_clause
from ledger.questions.organising.clauses import clause as clause_of
from ledger.questions.organising.directory import names_over_time
from ledger.questions.organising.persons import NameAccess
from ledger.questions.organising.season_streams import season_of
from ledger.questions.scoring.explanation import restated_criterion
from ledger.rulebook.regulation import DEFAULT, Coverage, coverage, readings_of
from ledger.rulebook.unitemised import rest_name

router = page_router()

_NO_COVERAGE = Coverage(needs_no_code={}, not_yet={}, carried_out={})
_WITHOUT_SELF_SCORING = {"SELF": "nơi chấm điểm đơn vị"}
"""Where units do not score themselves, the code SELF is displayed as "whoever scores the unit"."""


@router.get("/events/{position}")
def event_page(
    request: Request,
    ledger: CurrentLedger,
    position: Annotated[int, Path(ge=1, le=LAST_POSITION)],
    cut: CutAsked,
    to: CurrentSeer,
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
    request: Request, ledger: Ledger, position: int, cut: PageCut, seer: NameAccess
) -> Response:
    # An event that takes effect after the requested day is still shown, without that limit.
    if cut.valid_on and not is_in_effect(ledger, position, cut.valid_on):
        cut = cut._replace(valid_on=None)
    answer = event(ledger, position, **cut._asdict(), to=seer)
    recorded = answer.event
    title = f"Sự kiện số {position}"
    facts = event_of(recorded.topic, answer.facts)
    rules = ledger.regulations.by_id(recorded.regulation or DEFAULT)
    # An organisation may object to a valid event that someone else entered on its behalf.
    may_object = recorded.on_behalf_of and not recorded.voided_by and cut.as_of is None
    units = units_concerned(ledger, position)
    is_present = cut == (None, None)
    dispute_url = _dispute_url(request, ledger, recorded, units) if is_present else None
    return render(
        request,
        "event.html",
        Page(
            title, *cut, trail=((title, f"/events/{position}"),), season=season_of(recorded.stream)
        ),
        answer=answer,
        names=names_over_time(ledger, **cut._asdict()),
        happened=facts,
        moves=[*_point_changes(facts)],
        overruled=rulings_recorded_with(ledger, position),  # corrections to how a file was read
        objecting=may_object and desk_to_object(ledger, caller_of(request).person, position),
        disagreeing=dispute_url and f"{dispute_url}&disputed={position}",
        apart=SHOWN_APART,  # the fields that the page shows outside the list of fields
        codes=OPEN_NAMES if rules.scoring.self else OPEN_NAMES | _WITHOUT_SELF_SCORING,
        stored=entry(ledger, position, **cut._asdict()),  # its stored text and related events
        rule=_clause_cited(ledger, recorded),
        voids=_voiding_reason(ledger, recorded),
        stream_name=viet_stream(recorded.stream),
        card=_scorecard_url(recorded.stream),
        units={unit: _unit_history_url(recorded.stream, unit) for unit in units},
    )


def _dispute_url(
    request: Request, ledger: Ledger, recorded: EventTold, units: Sequence[str]
) -> str | None:
    """Return the form by which the reader's unit disputes a rating, reprimand or the like."""
    if not recorded.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS) or recorded.voided_by:
        return None
    season = recorded.stream.split("/")[1]  # these streams are named `kind/season/…`
    return disagreement_form_url(request, ledger, season, "ELIGIBILITY", units)


def _voiding_reason(ledger: Ledger, recorded: EventTold) -> dict[int, str | None]:
    """Return why an event was declared an error, by that declaration's position; {} if valid."""
    if not recorded.voided_by:
        return {}
    return {recorded.voided_by: event(ledger, recorded.voided_by).event.reason}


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
    # Coverage is only written down for the regulations that ship with the program.
    clause_coverage = coverage(rules.id) if rules.is_shipped else _NO_COVERAGE
    title = f"Điều khoản {id}" if rules.is_shipped else rules.citation(id)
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


def _clause_cited(ledger: Ledger, event: EventTold) -> ClauseTold | None:
    """Return the clause of an event; None if it names no known clause."""
    rules = rules_of_clause(ledger, event)
    try:
        return clause_of(event.clause, rules) if event.clause and rules else None
    except Unknown:
        return None


def _scorecard_url(stream: str) -> str | None:
    """Return the address of the scorecard page for a scorecard's stream; None for other streams."""
    kind, *codes = stream.split("/")
    if kind != "scorecard":
        return None
    season, unit = codes[:2]
    return f"/seasons/{season}/units/{unit}/scorecard"


def _unit_history_url(stream: str, unit: str) -> str:
    """Return the address of a unit's history in a stream's season, or else of all its years."""
    aggregate = STREAMS[kind_of(stream)]
    if "season" not in aggregate.stream_key:
        return f"/units/{unit}/years"
    return f"/seasons/{aggregate.part(stream, 'season')}/units/{unit}/history"


def _point_changes(facts: Event) -> Iterator[tuple[str, LineMovement]]:
    """Yield the changes of points that an event makes, each with its criterion's label."""
    groups = _groups_scored_as_whole(facts) if line_movements(facts) else set()
    for move in line_movements(facts):
        code = move.criterion
        if move.before is None or move.before == move.after:  # first points, or the same again
            continue
        if restated_criterion(facts, code):  # it only offsets another criterion's change
            continue
        # For a group, what changes is its "rest": its points less the sum of its criteria.
        yield rest_name(code) if code in groups else f"Tiêu chí {code}", move


def _groups_scored_as_whole(facts: Event) -> set[str]:
    """Return the groups of criteria that an event gives points to, which it marks with `covers`."""
    entries = (facts, *vars(facts).get("lines", ()))  # an event has one criterion, or many `lines`
    return {fields["criterion"] for fields in map(vars, entries) if fields.get("covers")}
