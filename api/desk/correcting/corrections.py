"""The pages «Sửa sai»: reopen an entry's form to correct it, or void an entry made in error.

Events are never deleted. An error declaration (`EnteredInError`) voids an event, and
voiding that declaration restores the event. A misspelt name can be corrected separately
(«respelling»). Each page first rehearses the command (a dry run) to show its effects. An
«act» is the events of one command, an «entry» those that one form corrects, and `along`
chooses which related events are voided together with the named one.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256
from http import HTTPStatus
from typing import Annotated, NamedTuple, get_args

from fastapi import Path, Query
from pydantic import BaseModel
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, By, page_router
from api.desk.correcting.refilling import act_that_records, refill_form
from api.desk.forms.recording import describe_for_desk, net_described
from api.desk.forms.sent import SentForm, read_as
from api.desk.forms.slips import slip
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.falling import Along, Falling, falling, usual_along
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.spellings import name_given
from ledger.acts.judging import rehearsing
from ledger.acts.notices import notices_on
from ledger.acts.rehearsal import Rehearsal, record_as_seen, rehearse
from ledger.acts.scope import named_by_stream
from ledger.aggregates.award import AwardReviewFlagged
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.desk.correcting.corrected import replacement
from ledger.desk.correcting.mending import (
    act_around,
    acts_to_mend,
    correcting_role,
    correction_at,
    may_correct_in_place,
    named_entry,
    still_misspelt,
    voiding_of,
)
from ledger.desk.correcting.wrong_entry import POSITION, REASON, WHOLE
from ledger.desk.drafts.forms import Form, Typed, already_recorded, new_id
from ledger.desk.drafts.office_files import file_at_hand, unfinished_file
from ledger.desk.drafts.overtaking import changes_to_entry
from ledger.desk.forms.form_fields import Filled
from ledger.inspection.scrutiny.same_matters import not_among
from ledger.inspection.signals.override_list import OverrideView, overrides_foreseen
from ledger.inspection.signals.query import signals_raised
from ledger.kernel.events import (
    AnyRecorded,
    EnteredInError,
)
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.values import LAST_POSITION, position_written, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import event_view
from ledger.questions.organising.directory import NamesView, names_now, names_over_time
from ledger.questions.plain_words import for_officials
from ledger.questions.supposing.foreseen import (
    TotalMoved,
    awards_moved,
    declared_errors,
    totals_moved,
)
from ledger.questions.supposing.foreseen_findings import findings_caused

router = page_router()

DECLARE, RESPELL = "event.declare-error", "event.correct-name"
_PATH = "/desk/{hat}/corrections"
At = Annotated[int, Path(ge=1, le=LAST_POSITION)]


@router.get("/events/{position}/correction")
def in_a_role(request: Request, ledger: Asked, caller: By, position: At) -> Response:
    """Lead to the correction of an event, in the first of the reader's roles that may make it."""
    role = correcting_role(ledger, caller.person, position, along="along" in request.query_params)
    hat = Hat(role.actor(caller.person))
    query = f"?{request.url.query}" if request.url.query else ""
    return RedirectResponse(hat.link(f"/corrections/{position}") + query, HTTPStatus.SEE_OTHER)


@router.get(_PATH)
def latest(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the latest acts that a role may correct, each as its first event and a count."""
    recent_acts = [_main_events(act) for act in acts_to_mend(ledger, hat.actor.person)]
    names = names_now(ledger)
    title_events = [
        min(act, key=lambda r: bool(vars(r.facts).get("implied"))) for act in recent_acts
    ]
    firsts = describe_for_desk(ledger, title_events, names)
    acts_listed = [*zip(firsts, map(len, recent_acts), strict=True)]
    page = Page("Sửa sai")
    return render(request, "desk/corrections.html", page, hat=hat, names=names, acts=acts_listed)


def _main_events(act: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return the events that stand for an act in a list: for a correction, those that it changed.

    Events that only make room for a late document are left out, unless there are no others.
    """
    events = [event for event in act if not event.makes_room] or act
    return [event for event in events if event.corrects and event.corrects.changes] or events


@router.get(_PATH + "/{position}")
def show(
    request: Request,
    ledger: Asked,
    hat: Worn,
    position: At,
    along: Annotated[Along | None, Query()] = None,
) -> Response:
    """Return an entry's form as it was filled in, with `whole` that of its whole act.

    With `along`, or without a form, the page says what taking the event back would do; for a void
    one, what restoring it would. A name is first offered for respelling, unless `form` is asked.
    """
    query = request.query_params
    entry = named_entry(ledger, position, whole_act="whole" in query)
    if declaration_at := voiding_of(ledger, entry):
        corrected_entry = replacement(ledger, declaration_at)
        url = hat.link(
            f"/corrections/{corrected_entry.position if corrected_entry else declaration_at}"
        )
        return RedirectResponse(
            url + ("?whole=1" if corrected_entry and "whole" in query else ""), 303
        )
    wants_form = not along and ("form" in query or not name_given(ledger, entry))
    if wants_form and (form := _form(ledger, hat, entry, whole="whole" in query)):
        form = form._replace(typed=_with_presets(form.typed, query, entry))
        return slip(request, ledger, hat, form, Filled(form.typed))
    is_part = ("whole" in query or entry.causation) and not entry.corrects
    likely: Along = "ACT" if is_part else usual_along(entry)
    form_data = Filled([("name", query.get("name", ""))])
    return _page(request, ledger, hat, entry, along or likely, form_data)


def _with_presets(inputs: Typed, query: Mapping[str, str], entry: AnyRecorded) -> Typed:
    """Return form values with `reason` and each `points.<criterion>` taken from the URL query.

    The query parameter `paper` replaces the entry's document, but keeps the entry's date.
    """
    if "paper" in query:
        inputs = [
            (name, value)
            for name, value in inputs
            if name.partition(".")[0] not in {"document", "source", "on"}
        ]
        inputs = [*inputs, ("document.printed", query["paper"]), ("on", viet_day(entry.on))]
    rows = (
        (name.removesuffix("criterion"), code)
        for name, code in inputs
        if name.endswith(".criterion")
    )
    preset_points = {f"{row}points": query.get(f"points.{code}") for row, code in rows}
    return [
        *((name, preset_points.get(name) or value) for name, value in inputs),
        (REASON, query.get("reason", "")),
    ]


def _form(ledger: Ledger, hat: Hat, named: AnyRecorded, *, whole: bool) -> Form | None:
    """Return the prefilled form that corrects an entry.

    None if another role recorded the entry, or if this role has no form that can correct it.
    """
    if (named.by.body, named.by.role) != (hat.actor.body, hat.actor.role):
        return None
    try:
        wrong_events = entry_at(ledger, named.position, whole=whole)
    except Refused:
        return None
    if not any(may_correct_in_place(ledger, hat.actor.role, event) for event in wrong_events):
        return None
    hat = hat.about(named_by_stream(named.stream).get("season"))
    if (action := act_that_records(hat, wrong_events)) is None:
        return None
    act, place, inputs = refill_form(ledger, hat, action, wrong_events)
    head, head_time = ledger.journal.head()
    inputs = [*inputs, (POSITION, str(named.position)), (WHOLE, "1" if whole else "")]
    return Form("", hat.actor, act, place, inputs, 0, head_time, None, head)


@router.post(_PATH + "/{position}")
def record(request: Request, ledger: Asked, hat: Worn, position: At, sent: SentForm) -> Response:
    """Record what the page showed, or a name's right spelling; sent twice, it records once."""
    entry = named_entry(ledger, position)
    form_data = Filled(sent.typed)
    act = RESPELL if sent.own.get("_do") == "respell" else DECLARE
    place = {"position": position}
    content = repr((sent.own.get("_id"), position, [*sent.typed])).encode()
    command = f"desk-{sha256(content).hexdigest()[:16]}"
    if not (events := already_recorded(ledger, hat.actor, command)):
        body, faults = read_as(ACTIONS[act].body, form_data)
        rehearsal, faults = _try_act(ledger, hat, act, position, body) if body else (None, faults)
        is_unwarned = act == RESPELL and sent.own.get("_warned") != form_data.value("name")
        if (
            rehearsal
            and is_unwarned
            and any(o.strong for o in overrides_foreseen(ledger, rehearsal.events))
        ):
            retry_data = Filled([*sent.typed, ("act", act)])
            return _page(request, ledger, hat, entry, "DEPENDENT", retry_data)
        if (
            rehearsal
            and body
            and (act == RESPELL or _digest_of_targets(rehearsal) == sent.own.get("_mark"))
        ):
            try:
                events = record_as_seen(
                    ledger, act, place, body, by=hat.actor, command=command, marks=rehearsal.marks
                ).events
            except LedgerError as answer:
                faults = {"": [answer.says]}
        if not events:
            inputs = [*sent.typed, ("act", act), ("_opened", sent.own.get("_opened", ""))]
            retry_data = Filled(inputs, faults or {"": [_CHANGED]})
            along = (
                form_data.value("along")
                if form_data.value("along") in get_args(Along)
                else "DEPENDENT"
            )
            return _page(request, ledger, hat, entry, along, retry_data)  # type: ignore[arg-type]
    return RedirectResponse(hat.link(f"/corrections/{events[0].position}/receipt"), 303)


@router.get(_PATH + "/{position}/receipt")
def receipt(request: Request, ledger: Asked, hat: Worn, position: At) -> Response:
    """Return what a correction recorded."""
    events = correction_at(ledger, position)
    in_place = any(r.corrects for r in events)
    void_events, restored_events = _effects(ledger, events)
    names = _names(ledger, void_events)
    others = [r for r in events if not isinstance(r.facts, EnteredInError)]
    lists = {"Đã bỏ vì ghi nhầm": void_events, "Đã khôi phục": restored_events, "Đã ghi": others}
    return render(
        request,
        "desk/corrected.html",
        Page("Đã sửa sai"),
        hat=hat,
        names=names,
        action=ACTIONS[DECLARE],
        first=event_view(events[0]),
        lists={
            title: describe_for_desk(ledger, group, names)
            for title, group in lists.items()
            if group
        },
        totals=_totals_moved_by(ledger, events) if in_place else (),
        net=net_described(ledger, events, names) if in_place else None,
        card=next((named_by_stream(e.stream) for e in events if Scorecard.owns(e.stream)), {}),
        file=file_at_hand(ledger, hat.actor),
        unfinished=unfinished_file(ledger, hat.actor),
        misspelt=still_misspelt(ledger, events[0]),
    )


def _totals_moved_by(ledger: Ledger, act: Sequence[AnyRecorded]) -> list[TotalMoved]:
    """Return the totals that an act changed, or would change."""
    return [total for total in totals_moved(ledger, act) if total.before != total.after]


_CHANGED = "Sổ vừa thay đổi. Dưới đây là nội dung mới; anh/chị xem lại rồi hãy sửa."


def _try_act(
    ledger: Ledger, hat: Hat, act: str, position: int, body: BaseModel
) -> tuple[Rehearsal | None, dict[str, list[str]]]:
    """Dry-run a command on an event; return (rehearsal, {}) or (None, errors by field)."""
    try:
        return rehearse(ledger, act, {"position": position}, body, by=hat.actor), {}
    except LedgerError as answer:
        names = names_over_time(ledger, None, None)
        faults: dict[str, list[str]] = {}
        for path, says in [(f.path, f.says) for f in answer.errors] or [((), answer.says)]:
            field = str(path[0]) if path and path[0] in {"reason", "name"} else ""
            faults.setdefault(field, []).append(for_officials(says, names))
        return None, faults


def _respelling_overrides(
    ledger: Ledger, hat: Hat, entry: AnyRecorded, name: str
) -> Sequence[OverrideView]:
    """Return the override warnings that correcting an entry's name to `name` would cause."""
    body, _ = read_as(ACTIONS[RESPELL].body, Filled([("name", name), ("reason", "xem trước")]))
    rehearsal = _try_act(ledger, hat, RESPELL, entry.position, body)[0] if body else None
    return overrides_foreseen(ledger, rehearsal.events if rehearsal else ())


def _digest_of_targets(rehearsal: Rehearsal) -> str:
    """Return a digest of the positions that a correction voids, to detect a stale preview."""
    positions = [e.facts.position for e in rehearsal.events if isinstance(e.facts, EnteredInError)]
    return sha256(repr(positions).encode()).hexdigest()


class _Preview(NamedTuple):
    """Descriptions of the events that are voided, restored, and kept (each with the reason)."""

    going: Sequence[object]
    restored: Sequence[object]
    staying: Sequence[tuple[object, str]]


def _page(
    request: Request, ledger: Ledger, hat: Hat, named: AnyRecorded, along: Along, filled: Filled
) -> Response:
    """Return the page of a correction, with what was typed into it."""
    hat = hat.about(named_by_stream(named.stream).get("season"))
    body = ACTIONS[DECLARE].body(reason="xem trước", along=along)
    rehearsal, hindrances = _try_act(ledger, hat, DECLARE, named.position, body)
    events = rehearsal.events if rehearsal else ()
    fallout = falling(ledger, named.position, along)
    names = _names(ledger, fallout.restored)
    flags = [r for r in events if isinstance(r.facts, AwardReviewFlagged)]
    act = act_around(ledger, named, along)
    opened_at = position_written(filled.value("_opened"))
    return render(
        request,
        "desk/correction.html",
        Page("Sửa sai"),
        status=HTTPStatus.UNPROCESSABLE_ENTITY if filled.faults else HTTPStatus.OK,
        hat=hat,
        names=names,
        in_sentences=names_over_time(ledger, None, None),
        named=describe_for_desk(ledger, [named], names)[0],
        along=along,
        in_its_act=len(act.events),
        preview=_preview(ledger, fallout, events, names),
        hindrances=[says for messages in hindrances.values() for says in messages],
        conflicts=(
            conflicts := notices_on(rehearsing(ledger), rehearsal.events) if rehearsal else []
        ),
        notices=[says for says in rehearsal.notices if says not in conflicts] if rehearsal else (),
        totals=_totals_moved_by(ledger, events),
        awards=[award for award in awards_moved(ledger, events) if award.before or award.after],
        flags=describe_for_desk(
            ledger, [r for r in flags if r.facts.after.differs(r.facts.before)], names
        ),
        caused=(new_findings := findings_caused(ledger, events)),
        raised=not_among(signals_raised(ledger, events), new_findings),
        overriding=overrides_foreseen(ledger, events),
        spelling=(spelling := name_given(ledger, named)),
        respelling=_respelling_overrides(ledger, hat, named, filled.value("name") or f"{spelling}x")
        if spelling
        else (),
        has_form=_form(ledger, hat, named, whole=False) is not None,
        undone=describe_for_desk(
            ledger, [r for r in act.undone if r.corrects and r.corrects.changes], names
        ),
        corrected_since=act.corrected_since,
        filled=filled,
        opened=ledger.journal.head()[0],
        meanwhile=changes_to_entry(ledger, named.position, opened_at) if opened_at else (),
        mark=_digest_of_targets(rehearsal) if rehearsal else "",
        id=new_id(),
    )


def _preview(
    ledger: Ledger, fallout: Falling, events: Sequence[AnyRecorded], names: dict[str, str]
) -> _Preview:
    """Return what the error declarations in `events` void; without events, what would be voided."""
    going = _effects(ledger, events)[0] if events else fallout.declared
    staying = [fallout.events[position] for position in sorted(fallout.staying)]
    reasons = [
        fallout.staying[event.position].why.replace("theo giả định", "sau khi sửa")
        for event in staying
    ]
    return _Preview(
        describe_for_desk(
            ledger, [event for event in going if not isinstance(event.facts, EnteredInError)], names
        ),
        describe_for_desk(ledger, fallout.restored, names),
        [*zip(describe_for_desk(ledger, staying, names), reasons, strict=True)],
    )


def _effects(
    ledger: Ledger, events: Sequence[AnyRecorded]
) -> tuple[list[AnyRecorded], list[AnyRecorded]]:
    """Return the events that some error declarations void, and the events that they restore."""
    # A declaration may void another declaration, so the levels alternate: voided, restored, …
    effects, depth = (list[AnyRecorded](), list[AnyRecorded]()), 0
    while events := [*declared_errors(ledger, events).values()]:
        effects[depth % 2].extend(r for r in events if not isinstance(r.facts, EnteredInError))
        depth += 1
    return effects


def _names(ledger: Ledger, void: Sequence[AnyRecorded]) -> NamesView:
    """Return the current display names, plus those that only the voided events define."""
    names = names_now(ledger)
    for recorded in (r for r in void if r.facts.named_from):
        code = recorded.stream.rpartition("/")[2]
        if not names.get(code) and not Season.owns(recorded.stream):
            names[code] = getattr(recorded.facts, "name", code)
    return names
