"""The pages «Sửa sai»: reopen an entry's form to correct it, or void an entry made in error.

Events are never deleted. An error declaration (`EnteredInError`) voids an event, and
voiding that declaration restores the event. A misspelt name can be corrected separately
(«respelling»). Each page first rehearses the command (a dry run) to show its effects. An
«act» is the events of one command, an «entry» those that one form corrects, and `along`
chooses what is voided with the named event: NOTHING, the events DEPENDENT on it, or its whole ACT.
A correction «in place» replaces events; its own have `corrects` set. A `hat` is a user in a role.

Hidden fields carry what the user saw: `_id` identifies the page, `_opened` is the journal's last
position then, `_mark` a digest of the previewed voidings, and `_warned` the new name for which they
were warned of «overrides» (changes that overrule another organisation or a settled result).
"""

from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from http import HTTPStatus
from typing import Annotated, NamedTuple, get_args

from fastapi import Path, Query
from pydantic import BaseModel
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import By, CurrentLedger, page_router
from api.desk.correcting.refilling import act_that_records, refill_form
from api.desk.forms.recording import describe_for_desk, describe_net_effect
from api.desk.forms.slips import render_form
from api.desk.forms.submissions import SubmittedForm, read_as
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.spellings import name_given
from ledger.acts.correcting.void_cascade import (
    Along,
    VoidCascade,
    default_void_scope,
    find_void_cascade,
)
from ledger.acts.dry_runs import preview_ledger
from ledger.acts.notices import notices_on
from ledger.acts.rehearsal import Rehearsal, record_as_seen, rehearse
from ledger.acts.scope import scope_codes_of_stream
from ledger.aggregates.award import AwardReviewFlagged
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.desk.correcting.descriptions import replacement
from ledger.desk.correcting.targets import (
    correctable_acts_of,
    correcting_role,
    correction_at,
    enclosing_act,
    may_correct_in_place,
    named_entry,
    still_misspelt,
    voiding_position,
)
from ledger.desk.correcting.wrong_entry import POSITION, REASON, WHOLE
from ledger.desk.drafts.concurrent_changes import changes_to_entry
from ledger.desk.drafts.forms import Form, Typed, events_of_command, new_id
from ledger.desk.drafts.office_files import recent_unused_file, unfinished_file
from ledger.desk.forms.form_fields import FormInput
from ledger.inspection.scrutiny.duplicates import without_duplicates_of
from ledger.inspection.signals.override_list import OverrideView, overrides_foreseen
from ledger.inspection.signals.query import signals_of_preview
from ledger.kernel.events import (
    AnyRecorded,
    EnteredInError,
)
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.values import LAST_POSITION, parse_position, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import event_view
from ledger.questions.organising.directory import NamesView, names_now, names_over_time
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.questions.supposing.previews import (
    PreviewedTotal,
    declared_errors,
    preview_awards,
    preview_totals,
)

router = page_router()

DECLARE, RESPELL = "event.declare-error", "event.correct-name"
_PATH = "/desk/{hat}/corrections"
_PREVIEW_REASON = "xem trước"
"""«Preview»: stands in for the required reason in a dry run."""
EventPosition = Annotated[int, Path(ge=1, le=LAST_POSITION)]


@router.get("/events/{position}/correction")
def in_a_role(
    request: Request, ledger: CurrentLedger, caller: By, position: EventPosition
) -> Response:
    """Lead to the correction of an event, in the first of the reader's roles that may make it."""
    role = correcting_role(ledger, caller.person, position, along="along" in request.query_params)
    hat = Hat(role.actor(caller.person))
    query = f"?{request.url.query}" if request.url.query else ""
    return RedirectResponse(hat.link(f"/corrections/{position}") + query, HTTPStatus.SEE_OTHER)


@router.get(_PATH)
def latest(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the latest acts that a role may correct, each as its first event and a count."""
    recent_acts = [_main_events(act) for act in correctable_acts_of(ledger, hat.actor.person)]
    names = names_now(ledger)
    titles = describe_for_desk(ledger, [_title_event(act) for act in recent_acts], names)
    acts_listed = [*zip(titles, map(len, recent_acts), strict=True)]
    page = Page("Sửa sai")
    return render(request, "desk/corrections.html", page, hat=hat, names=names, acts=acts_listed)


def _title_event(act: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return an act's first event, skipping prerequisites that the ledger added (`implied`)."""
    return next((event for event in act if not vars(event.facts).get("implied")), act[0])


def _main_events(act: Sequence[AnyRecorded]) -> Sequence[AnyRecorded]:
    """Return the events that stand for an act in a list: for a correction, those that it changed.

    Events that only make room for a late document are left out, unless there are no others.
    """
    events = [event for event in act if not event.makes_room] or act
    return _changed_by_correction(events) or events


def _changed_by_correction(events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    return [event for event in events if event.corrects and event.corrects.changes]


@router.get(_PATH + "/{position}")
def show(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    position: EventPosition,
    along: Annotated[Along | None, Query()] = None,
) -> Response:
    """Return an entry's form as it was filled in, with `whole` that of its whole act.

    With `along`, or without a form, the page says what taking the event back would do; for a void
    one, what restoring it would. A name is first offered for respelling, unless `form` is asked.
    """
    query = request.query_params
    whole_act = "whole" in query
    entry = named_entry(ledger, position, whole_act=whole_act)
    if declaration_at := voiding_position(ledger, entry):
        return _redirect_from_void_entry(ledger, hat, declaration_at, whole_act=whole_act)
    wants_form = not along and ("form" in query or not name_given(ledger, entry))
    if wants_form and (form := _correction_form(ledger, hat, entry, whole_act=whole_act)):
        form = form._replace(typed=_with_presets(form.typed, query, entry))
        return render_form(request, ledger, hat, form, FormInput(form.typed))
    # An event that another one caused is by default voided with its whole act.
    voids_act = (whole_act or entry.causation) and not entry.corrects
    default_along: Along = "ACT" if voids_act else default_void_scope(entry)
    form_data = FormInput([("name", query.get("name", ""))])
    return _voiding_page(request, ledger, hat, entry, along or default_along, form_data)


def _redirect_from_void_entry(
    ledger: Ledger, hat: Hat, declaration_at: int, *, whole_act: bool
) -> Response:
    """Lead to the entry's corrected version, or else to the declaration, which can be undone."""
    if corrected_entry := replacement(ledger, declaration_at):
        query = "?whole=1" if whole_act else ""
        return RedirectResponse(hat.link(f"/corrections/{corrected_entry.position}") + query, 303)
    return RedirectResponse(hat.link(f"/corrections/{declaration_at}"), 303)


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


def _correction_form(
    ledger: Ledger, hat: Hat, entry: AnyRecorded, *, whole_act: bool
) -> Form | None:
    """Return the prefilled form that corrects an entry.

    None if another role recorded the entry, or if this role has no form that can correct it.
    """
    if (entry.by.body, entry.by.role) != (hat.actor.body, hat.actor.role):
        return None
    try:
        wrong_events = entry_at(ledger, entry.position, whole=whole_act)
    except Refused:
        return None
    if not any(may_correct_in_place(ledger, hat.actor.role, event) for event in wrong_events):
        return None
    hat = hat.for_season(scope_codes_of_stream(entry.stream).get("season"))
    if (action := act_that_records(hat, wrong_events)) is None:
        return None
    act, place, inputs = refill_form(ledger, hat, action, wrong_events)
    head, head_time = ledger.journal.head()
    inputs = [*inputs, (POSITION, str(entry.position)), (WHOLE, "1" if whole_act else "")]
    return Form(
        id="", by=hat.actor, act=act, place=place, typed=inputs, version=0, changed=head_time,
        recorded=None, opened_position=head,
    )  # fmt: skip


@router.post(_PATH + "/{position}")
def record(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    position: EventPosition,
    sent: SubmittedForm,
) -> Response:
    """Record what the page showed, or a name's right spelling; sent twice, it records once."""
    entry = named_entry(ledger, position)
    form_data = FormInput(sent.typed)
    act = RESPELL if sent.controls.get("_do") == "respell" else DECLARE
    # The command id follows from the page and its input, so a second submission has the same id.
    content = repr((sent.controls.get("_id"), position, [*sent.typed])).encode()
    command = f"desk-{sha256(content).hexdigest()[:16]}"
    if earlier_events := events_of_command(ledger, hat.actor, command):
        return _redirect_to_receipt(hat, earlier_events)
    body, faults = read_as(ACTIONS[act].body, form_data)
    rehearsal, faults = _try_act(ledger, hat, act, position, body) if body else (None, faults)
    is_unwarned_name = act == RESPELL and sent.controls.get("_warned") != form_data.value("name")
    if rehearsal and is_unwarned_name and _overrides_strongly(ledger, rehearsal):
        retry_data = FormInput([*sent.typed, ("act", act)])
        return _voiding_page(request, ledger, hat, entry, "DEPENDENT", retry_data)
    seen_mark = sent.controls.get("_mark")
    if rehearsal and body and (act == RESPELL or _digest_of_targets(rehearsal) == seen_mark):
        place = {"position": position}
        try:
            events = record_as_seen(
                ledger, act, place, body, by=hat.actor, command=command, marks=rehearsal.marks
            ).events
        except LedgerError as refusal:
            faults = {"": [refusal.says]}
        else:
            if events:
                return _redirect_to_receipt(hat, events)
    # Nothing was recorded: the input is wrong, or the preview is out of date.
    inputs = [*sent.typed, ("act", act), ("_opened", sent.controls.get("_opened", ""))]
    retry_data = FormInput(inputs, faults or {"": [_LEDGER_CHANGED]})
    chosen_along = form_data.value("along")
    along = chosen_along if chosen_along in get_args(Along) else "DEPENDENT"
    return _voiding_page(request, ledger, hat, entry, along, retry_data)  # type: ignore[arg-type]


def _overrides_strongly(ledger: Ledger, rehearsal: Rehearsal) -> bool:
    return any(override.strong for override in overrides_foreseen(ledger, rehearsal.events))


def _redirect_to_receipt(hat: Hat, events: Sequence[AnyRecorded]) -> Response:
    return RedirectResponse(hat.link(f"/corrections/{events[0].position}/receipt"), 303)


@router.get(_PATH + "/{position}/receipt")
def receipt(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, position: EventPosition
) -> Response:
    """Return what a correction recorded."""
    events = correction_at(ledger, position)
    in_place = any(r.corrects for r in events)
    void_events, restored_events = _effects(ledger, events)
    names = _names(ledger, void_events)
    lists = {
        "Đã bỏ vì ghi nhầm": void_events,
        "Đã khôi phục": restored_events,
        "Đã ghi": _without_declarations(events),
    }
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
        net=describe_net_effect(ledger, events, names) if in_place else None,
        card=next(
            (scope_codes_of_stream(e.stream) for e in events if Scorecard.owns(e.stream)), {}
        ),
        file=recent_unused_file(ledger, hat.actor),
        unfinished=unfinished_file(ledger, hat.actor),
        misspelt=still_misspelt(ledger, events[0]),
    )


def _totals_moved_by(ledger: Ledger, act: Sequence[AnyRecorded]) -> list[PreviewedTotal]:
    """Return the totals that an act changed, or would change."""
    return [total for total in preview_totals(ledger, act) if total.before != total.after]


_LEDGER_CHANGED = "Sổ vừa thay đổi. Dưới đây là nội dung mới; anh/chị xem lại rồi hãy sửa."


def _try_act(
    ledger: Ledger, hat: Hat, act: str, position: int, body: BaseModel
) -> tuple[Rehearsal | None, dict[str, list[str]]]:
    """Dry-run a command on an event; return (rehearsal, {}) or (None, errors by field)."""
    try:
        return rehearse(ledger, act, {"position": position}, body, by=hat.actor), {}
    except LedgerError as refusal:
        names = names_over_time(ledger, None, None)
        faults: dict[str, list[str]] = {}
        field_errors = [(error.path, error.says) for error in refusal.errors]
        for path, says in field_errors or [((), refusal.says)]:
            # The page has only these two fields; "" files an error under the whole form.
            field = str(path[0]) if path and path[0] in {"reason", "name"} else ""
            faults.setdefault(field, []).append(reword_for_officials(says, names))
        return None, faults


def _respelling_overrides(
    ledger: Ledger, hat: Hat, entry: AnyRecorded, name: str
) -> Sequence[OverrideView]:
    """Return the override warnings that correcting an entry's name to `name` would cause."""
    form_data = FormInput([("name", name), ("reason", _PREVIEW_REASON)])
    body, _ = read_as(ACTIONS[RESPELL].body, form_data)
    rehearsal: Rehearsal | None = None
    if body:
        rehearsal, _ = _try_act(ledger, hat, RESPELL, entry.position, body)
    return overrides_foreseen(ledger, rehearsal.events if rehearsal else ())


def _digest_of_targets(rehearsal: Rehearsal) -> str:
    """Return a digest of the positions that a correction voids, to detect a stale preview."""
    positions = [e.facts.position for e in rehearsal.events if isinstance(e.facts, EnteredInError)]
    return sha256(repr(positions).encode()).hexdigest()


class _Preview(NamedTuple):
    """Descriptions of the events that are voided, restored, and kept (each with the reason)."""

    voided: Sequence[object]
    restored: Sequence[object]
    staying: Sequence[tuple[object, str]]


def _voiding_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    entry: AnyRecorded,
    along: Along,
    form_data: FormInput,
) -> Response:
    """Return the page that previews voiding an entry, and offers to respell a name that it gave."""
    hat = hat.for_season(scope_codes_of_stream(entry.stream).get("season"))
    body = ACTIONS[DECLARE].body(reason=_PREVIEW_REASON, along=along)
    rehearsal, hindrances = _try_act(ledger, hat, DECLARE, entry.position, body)
    events = rehearsal.events if rehearsal else ()
    cascade = find_void_cascade(ledger, entry.position, along)
    names = _names(ledger, cascade.restored)
    # Granted awards stay granted, but are flagged for review if their basis changes.
    review_flags = [event for event in events if isinstance(event.facts, AwardReviewFlagged)]
    act = enclosing_act(ledger, entry, along)
    opened_at = parse_position(form_data.value("_opened"))
    conflicts = notices_on(preview_ledger(ledger), rehearsal.events) if rehearsal else []
    new_findings = findings_caused(ledger, events)
    spelling = name_given(ledger, entry)
    # Until a name is typed, rehearse an arbitrary change: any change shows the warnings.
    new_spelling = form_data.value("name") or f"{spelling}x"
    return render(
        request,
        "desk/correction.html",
        Page("Sửa sai"),
        status=HTTPStatus.UNPROCESSABLE_ENTITY if form_data.faults else HTTPStatus.OK,
        hat=hat,
        names=names,
        in_sentences=names_over_time(ledger, None, None),
        named=describe_for_desk(ledger, [entry], names)[0],
        along=along,
        in_its_act=len(act.events),
        preview=_preview(ledger, cascade, events, names),
        hindrances=[says for messages in hindrances.values() for says in messages],
        conflicts=conflicts,
        notices=[says for says in rehearsal.notices if says not in conflicts] if rehearsal else (),
        totals=_totals_moved_by(ledger, events),
        awards=[award for award in preview_awards(ledger, events) if award.before or award.after],
        flags=describe_for_desk(
            ledger,
            [flag for flag in review_flags if flag.facts.after.differs(flag.facts.before)],
            names,
        ),
        caused=new_findings,
        raised=without_duplicates_of(
            signals_of_preview(ledger, events, own_overrides=False), new_findings
        ),
        overriding=overrides_foreseen(ledger, events),
        spelling=spelling,
        respelling=_respelling_overrides(ledger, hat, entry, new_spelling) if spelling else (),
        has_form=_correction_form(ledger, hat, entry, whole_act=False) is not None,
        undone=describe_for_desk(ledger, _changed_by_correction(act.undone), names),
        corrected_since=act.is_corrected_again,
        filled=form_data,
        opened=ledger.journal.head()[0],
        meanwhile=changes_to_entry(ledger, entry.position, opened_at) if opened_at else (),
        mark=_digest_of_targets(rehearsal) if rehearsal else "",
        id=new_id(),
    )


def _preview(
    ledger: Ledger, cascade: VoidCascade, events: Sequence[AnyRecorded], names: dict[str, str]
) -> _Preview:
    """Describe what the dry run's `events` void or, if it was refused, what the cascade would."""
    to_void = _effects(ledger, events).voided if events else cascade.events_to_void
    staying = [cascade.events[position] for position in sorted(cascade.still_valid)]
    reasons = [  # reworded from «on this supposition» to «after the correction»
        cascade.still_valid[event.position].why.replace("theo giả định", "sau khi sửa")
        for event in staying
    ]
    return _Preview(
        describe_for_desk(ledger, _without_declarations(to_void), names),
        describe_for_desk(ledger, cascade.restored, names),
        [*zip(describe_for_desk(ledger, staying, names), reasons, strict=True)],
    )


def _without_declarations(events: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    return [event for event in events if not isinstance(event.facts, EnteredInError)]


class _Effects(NamedTuple):
    voided: list[AnyRecorded]
    restored: list[AnyRecorded]


def _effects(ledger: Ledger, events: Sequence[AnyRecorded]) -> _Effects:
    """Return the events that some error declarations void, and the events that they restore."""
    effects = _Effects(voided=[], restored=[])
    # Voiding a declaration restores its target, so along a chain of them the effect alternates.
    is_voiding = True
    while events := [*declared_errors(ledger, events).values()]:
        affected_events = effects.voided if is_voiding else effects.restored
        affected_events.extend(_without_declarations(events))
        is_voiding = not is_voiding
    return effects


def _names(ledger: Ledger, void: Sequence[AnyRecorded]) -> NamesView:
    """Return the current display names, plus those that only the voided events define."""
    names = names_now(ledger)
    naming_events = (event for event in void if event.facts.named_from)
    for recorded in naming_events:
        code = recorded.stream.rpartition("/")[2]
        if not names.get(code) and not Season.owns(recorded.stream):
            names[code] = getattr(recorded.facts, "name", code)
    return names
