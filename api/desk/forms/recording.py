"""What happens to a submitted form: it is stored, checked, recorded, and gets a receipt.

Each step has its own URL, and the user's input is stored at each. The check page rehearses
the command («act») as a dry run and stores `marks`, which identify the events shown.
Recording succeeds only if the command still produces those events. A figure has «moved» if
somebody changed those points after the form was opened. `place` holds the command's path
parameters, `hat` is the user's role, a «slip» is a generated form and a «sheet» a hand-made
one. `own` holds the page's control fields, such as the button `_do`.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Annotated, NamedTuple
from urllib.parse import urlencode

from fastapi import Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.disagreements.ending_form import with_motion
from api.desk.disagreements.onward import BALLOT, IN_SESSION, after_act, owed_after
from api.desk.disagreements.roll_form import HOLD, roll_checked, with_attendance
from api.desk.forms.beside_tables import is_of_letter, keep_letters, letter_in
from api.desk.forms.charges import doubtful_lines, reprimands_moved
from api.desk.forms.cited_again import with_details
from api.desk.forms.drafting import to_draft
from api.desk.forms.forewarning import WHY, fault_of, reasons_given
from api.desk.forms.made_codes import with_free_numbers
from api.desk.forms.on_page import ON_PAGE, page_of
from api.desk.forms.places import describe_place
from api.desk.forms.replanning import outdated_preview, planned_files
from api.desk.forms.sent import Sent, SentForm
from api.desk.forms.sheets import OPEN, SHEETS, new_form
from api.desk.forms.signed_files import files_checked
from api.desk.forms.slips import action_of, slip
from api.desk.forms.trying import MovedFigure, Tried, go_on, try_form, whole_body, without
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, called, render, sentence_about
from api.pages.starting.preparations import next_preparation
from api.pages.starting.up_next import up_next
from ledger.acts.correcting.in_place import adjustments_moved, doubts_of_correction
from ledger.acts.correcting.late_papers import agreed_after
from ledger.acts.correcting.remaining_names import still_to_erase
from ledger.acts.days import out_of_order
from ledger.acts.guard import is_open
from ledger.acts.overrulings import noting_rulings
from ledger.acts.rehearsal import record_as_seen
from ledger.acts.scope import Scope, named_by_stream, scope_of
from ledger.acts.scoring.verification import VERIFY
from ledger.acts.steps import is_asked
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute.hearing import CouncilBallotRecorded, flaw_words
from ledger.aggregates.reprimand import ReprimandBatch, batch_named
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.season import RegulationAdopted
from ledger.desk.correcting.corrected import net_effect
from ledger.desk.correcting.wrong_entry import KEEP_SIZE, is_correction, left_as_typed
from ledger.desk.drafts import forms, shared, uploads
from ledger.desk.drafts.forms import Form, already_recorded, with_values
from ledger.desk.drafts.office_files import supposed_in, unfinished_file
from ledger.desk.forms.batch_place import place_for
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import Filled
from ledger.desk.forms.matter_fields import with_matter
from ledger.desk.forms.paper_lines import details_read, lines_read
from ledger.desk.forms.rows import DROP, list_of, with_rows
from ledger.desk.forms.unproposed import with_reasons_moved
from ledger.desk.signing.paper_drafts import changed_since, paper_field
from ledger.desk.signing.papers import departures, outdated_among
from ledger.importing.documents.inbox import days_before_season, other_units_named
from ledger.importing.documents.overlaps import planned_at
from ledger.importing.documents.resent.ratings import STEPS
from ledger.inspection.scrutiny.same_matters import not_among
from ledger.inspection.signals.override_list import overrides_foreseen
from ledger.inspection.signals.query import signals_raised
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.kernel.refusals import LedgerError, Unknown
from ledger.kernel.values import position_written, viet, viet_moment
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold, event_view
from ledger.questions.awarding.empty_places import places_left
from ledger.questions.awarding.loose_ends import left_open
from ledger.questions.disagreements.vote_warnings import (
    absent_voters,
    interested_voters,
    off_the_session,
)
from ledger.questions.inspecting.fact_versions import act_views
from ledger.questions.organising.directory import names_now, names_over_time, season_in_words
from ledger.questions.organising.namesakes import namesakes_made
from ledger.questions.organising.regulation_change import regulation_change
from ledger.questions.scoring.awaited_scores import stages_after
from ledger.questions.supposing.foreseen import (
    awards_moved,
    declared_errors,
    set_last,
    totals_moved,
    unit_of,
    units_concerned,
)
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.rulebook.leadership import leaders_called

_PAUSE_DAYS = 60
"""After this many days without an event, the check page asks whether the clock is right."""

router = page_router("/desk/{hat}")

Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]
_FOUNDING = frozenset({"cluster.establish", "unit.register", "unit.reorganise"})
"""The acts that make units or clusters."""
_BATCHES = ReprimandBatch.stream_prefix()
_APPLY = "scorecard.apply-reprimand"
_CHOICES = {"_keep_size": KEEP_SIZE, "_late": "late", "_keep_agreed": "keep_agreed"}
"""The buttons of a check page that answer yes or no, each with its field."""


@router.post("/acts/{act}")
def send(request: Request, ledger: Asked, hat: Worn, act: str, sent: SentForm) -> Response:
    """Store what was typed and the files with it, and lead to its check."""
    button = sent.own.get("_do", "check")
    if recorded := _recorded_already(ledger, hat, sent):
        return _redirect(hat, recorded, "/receipt")
    form = _store_with_files(ledger, hat, act, sent)
    if file_faults := {file.field: [file.fault] for file in sent.files if file.fault}:
        form_data = Filled(form.typed, file_faults, uploads.list_uploads(ledger, form))
        return slip(request, ledger, hat.about(form.place.get("season")), form, form_data)
    removed_field = ""
    if field_to_remove := sent.own.get("_remove"):
        uploads.remove(
            ledger, form, removed_field := _stored_name(ledger, form, sent, field_to_remove)
        )
    if not is_correction(form.typed):
        keep_letters(ledger, form, removed_field)
    if button.startswith(DROP):
        _remove_files_of_row(ledger, form, sent, button.removeprefix(DROP))
    if button in {"check", "draft"} and not field_to_remove:
        return _redirect(hat, form, "/draft" if button == "draft" else "")
    if button == "present" and form.owner:
        shared.present(ledger, form, hat.actor)
        if try_form(ledger, form, uploads.list_uploads(ledger, form)).faults:
            return _redirect(hat, form)  # it says what the leader would have to correct
    if act in SHEETS and not is_correction(form.typed):  # it stays open where its author works
        open_criterion = sent.own.get("_criterion", "")
        criterion = button.removeprefix(OPEN) if button.startswith(OPEN) else open_criterion
        query = f"?{urlencode({'criterion': criterion})}" if criterion else ""
        sheet = hat.link(SHEETS[act].path.format(**form.place))
        return RedirectResponse(f"{sheet}{query}#{list_of(button)}", 303)
    return _redirect(hat, form, f"?edit#{list_of(button)}")


def _remove_files_of_row(ledger: Ledger, form: Form, submission: Sent, dropped_row: str) -> None:
    for upload in uploads.list_uploads(ledger, form):
        row = _stored_name(ledger, form, submission, f"{dropped_row}.")
        if row and upload.field.startswith(row):
            uploads.remove(ledger, form, upload.field)


def _recorded_already(ledger: Ledger, hat: Hat, submission: Sent) -> Form | None:
    """Return the recorded form if this save only repeats its content; otherwise None."""
    id_ = submission.own.get("_form", "")
    if submission.own.get("_do") != "save" or submission.files or not id_.isalnum():
        return None
    form = forms.form(ledger, id_, hat.actor.person, shared.owners(ledger, hat.actor))
    if form is None or form.recorded is None:
        return None
    sheet = SHEETS.get(form.act)
    inputs = sheet.cleaned(submission.typed) if sheet else submission.typed
    return form if forms.was_recorded_with(ledger, form, inputs) else None


def _store_with_files(ledger: Ledger, hat: Hat, act: str, submission: Sent) -> Form:
    """Store the submitted values, then the uploaded files.

    If a colleague records the form in between, both are stored again in a new form.
    """
    letter = [] if submission.own.get("_form") else letter_in(ledger, hat, submission.own)
    while True:
        form = stored_form(ledger, hat, act, submission)
        if all(
            uploads.keep(ledger, form, field, file.name, file.kind, file.body)
            for file in (*letter, *submission.files)
            if file.fault is None and (field := _stored_name(ledger, form, submission, file.field))
        ):
            return form


def _stored_name(ledger: Ledger, form: Form, submission: Sent, name: str) -> str:
    """Return the name under which a field of the submitted page is stored in the draft."""
    opened_at = _number(submission.own.get("_opened", ""))
    return shared.stored_name(ledger, form, submission.typed, opened_at, name)


def stored_form(ledger: Ledger, hat: Hat, act: str, submission: Sent) -> Form:
    """Store the submitted values in the shared draft, or else in the author's private form."""
    action = action_of(act)
    place = {name: submission.place.get(name, "") for name in action.parameters}
    corrects = is_correction(submission.typed)
    sheet = None if corrects else SHEETS.get(act)
    inputs = with_rows(submission.typed, submission.own.get("_do", ""))
    inputs = sheet.cleaned(inputs) if sheet else inputs
    if act == HOLD:
        inputs = with_attendance(inputs)
    elif act == BALLOT:
        inputs = with_motion(inputs)
    if act == "dispute.raise":
        inputs = with_matter(ledger, inputs, hat.actor.body)
    if act == "award.propose-all" and submission.own.get("_do", "check") in {"check", "draft"}:
        inputs = with_reasons_moved(ledger, place["season"], inputs)
    opened_at = _number(submission.own.get("_opened", ""))
    if any(name.endswith(".file") and value for name, value in inputs):
        existing_form = forms.form(
            ledger,
            submission.own.get("_form", ""),
            hat.actor.person,
            shared.owners(ledger, hat.actor),
        )
        files = uploads.list_uploads(ledger, existing_form) if existing_form else []
        inputs = with_details(ledger, hat.actor, inputs, {file.field: file for file in files})
    is_own = corrects or (not sheet and is_of_letter(ledger, hat, submission))
    if not is_own and (owner := shared.owner(ledger, hat.actor, act, place)):
        seen_form, _, last_save = submission.own.get("_seen", "").rpartition(":")
        parts = submission.own.get("_parts", "").split()
        button = submission.own.get("_do", "")
        if parts and button.startswith(DROP):  # a row can be dropped without being open
            parts.append(f"{button.removeprefix(DROP)}.")
        page = shared.OpenedPage(
            submission.own.get("_page", ""), _number(last_save), parts, seen_form
        )
        return shared.save(
            ledger,
            by=hat.actor,
            owner=owner,
            act=act,
            place=place,
            typed=inputs,
            page=page,
            begun_with=lambda: new_form(ledger, hat.actor, action, place),
            opened=opened_at,
        )
    id_ = submission.own.get("_form") or None
    return shared.keep_own(
        ledger, author=hat.actor, act=act, place=place, fields=inputs, id=id_, opened_at=opened_at
    )


def _clock_warnings(ledger: Ledger) -> list[str]:
    """Warn before the first command in months, since the gap may mean that the clock is wrong."""
    clocks = ledger.clocks()
    if (days := (clocks.now - clocks.last).days) < _PAUSE_DAYS or not ledger.journal.head()[0]:
        return []
    says = f"Theo đồng hồ của sổ, bây giờ là {viet_moment(clocks.now)}, sau lần ghi trước {days}"
    return [f"{says} ngày. Nếu giờ này sai, đừng ghi: hãy chỉnh đồng hồ của máy giữ sổ"]


def _number(text: str) -> int:
    return position_written(text) or 0


@router.get("/forms/{id}")
def check(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what a form would record; or the form again, with everything that is wrong."""
    form = opened_form(ledger, hat, id)
    if form.recorded is not None:
        return _redirect(hat, form, "/receipt")
    hat = hat.about(form.place.get("season"))
    files = uploads.list_uploads(ledger, form)
    if "edit" in request.query_params:
        if "slip" not in request.query_params and (page := page_of(ledger, hat, form)):
            return RedirectResponse(page, 303)
        return slip(request, ledger, hat, form, Filled(form.typed, files=files))
    form, trial, overtaken = _try_or_renumber(ledger, form, files)
    if trial.faults:
        if page := page_of(ledger, hat, form, faults=True):
            return RedirectResponse(page, 303)
        return slip(request, ledger, hat, form, Filled(form.typed, trial.faults, files))
    events, marks = (trial.rehearsal.events, trial.rehearsal.marks) if trial.rehearsal else ((), ())
    if not trial.moved:
        form = _remember_shown(ledger, form, trial.typed, marks)
    names = names_now(ledger)
    reason = dict(form.typed).get(WHY, "")
    corrects = is_correction(form.typed)
    rewrites = corrects or any(r.makes_room for r in events)
    main_events = net_effect(ledger, events).changed if rewrites else events
    departing = departures(ledger, trial.body, main_events) if trial.body else []
    signatures = files_checked(ledger, main_events)
    papers = reprimands_moved(ledger, () if rewrites else events)
    return render(
        request,
        "desk/check.html",
        Page("Kiểm tra trước khi ghi vào sổ"),
        hat=hat,
        names=names,
        form=form,
        in_session=form.act in IN_SESSION,
        action=action_of(form.act),
        place=_place_of(ledger, hat, form, names, events),
        found=trial,
        notices=[
            *(trial.rehearsal.notices if trial.rehearsal else ()),
            *overtaken,
            *(doubts_of_correction(ledger, events) if corrects else ()),
            *_clock_warnings(ledger),
            *departing,
            *signatures.notices,
            *other_units_named(ledger, form, files, main_events),
            *days_before_season(ledger, form, main_events),
            *_flaws(main_events),
            *(
                f"Sau khi ghi, với {names.get(paper.unit, paper.unit)}, "
                f"{paper.document.printed}: {paper.standing}"
                for paper in papers
            ),
            *absent_voters(ledger, main_events),
            *interested_voters(ledger, main_events),
            *off_the_session(ledger, main_events),
            *left_open(ledger, events, names),
            *places_left(
                ledger, () if rewrites else events, names, all_clusters="unit" not in form.place
            ),
        ],
        files=files,
        doubtful=doubtful_lines(papers),
        verdicts=signatures.verdicts,
        lines_read=lines_read(trial.typed, files).values(),
        details_read={} if corrects else details_read(trial.typed),
        roll=roll_checked(trial.typed, names),
        events=describe_for_desk(ledger, main_events, names),
        net=net_described(ledger, events, names) if corrects else None,
        adjusted=describe_for_desk(ledger, adjustments_moved(ledger, events), names),
        left_as_typed=left_as_typed(ledger, form.typed, main_events),
        totals=totals_moved(ledger, events),
        units=units_concerned(events),
        awards=awards_moved(ledger, events),
        caused=(findings := findings_caused(ledger, events)),
        raised=(signals := signals_raised(ledger, events)),
        overriding=overrides_foreseen(ledger, events),
        untold=not_among(signals, findings),
        why=reason,
        why_fault=fault_of(reason),
        change=regulation_change(ledger, events),
        in_sentences=names_over_time(ledger, None, None),
        outdated=outdated_among(ledger, [v for n, v in trial.typed if n.endswith(".file") and v]),
        drafted_on=None if departing else changed_since(ledger, form, trial.body, events),
        questions=_questions(ledger, form, trial.moved, names),
        agreed=agreed_after(ledger, events),
        dated_later=describe_for_desk(ledger, out_of_order(ledger, events), names),
        to_confirm=_to_confirm(ledger, form, events),
        unsure="unsure" in request.query_params,
        has_page=bool(dict(form.typed).get(ON_PAGE)),
        changed="changed" in request.query_params,
    )


def _try_or_renumber(
    ledger: Ledger, form: Form, files: Sequence[uploads.Upload]
) -> tuple[Form, Tried, list[str]]:
    """Try a form, and renumber it if another form was recorded under its automatic code.

    Return the form, its trial, and a warning of a possible duplicate if it was renumbered.
    """
    trial = try_form(ledger, form, files)
    if not trial.faults or is_correction(form.typed):
        return form, trial, []
    free_form = with_free_numbers(ledger, form)
    if free_form == form:
        return form, trial, []
    retrial = try_form(ledger, free_form, files)
    if retrial.faults == trial.faults:
        return form, trial, []
    warning = "Sổ vừa có thêm một việc cùng loại; hãy xem phiếu này có ghi trùng không"
    return (
        forms.store_with_fields(ledger, free_form, free_form.typed, form.opened),
        retrial,
        [warning],
    )


@router.get("/forms/{id}/draft")
def draft(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Lead to the paper that a form's act will cite; or return the form, with what is wrong."""
    form = opened_form(ledger, hat, id)
    if form.recorded is not None or paper_field(form.act) is None:
        return _redirect(hat, form)
    return to_draft(request, ledger, hat, form)


@router.post("/forms/{id}")
def record(ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002, PLR0911
    """Record what the check page showed; sent twice, it leads to the same receipt.

    If anything changed since, nothing is recorded, and the check page says what.
    """
    form = opened_form(ledger, hat, id)
    if form.recorded is not None:
        return _redirect(hat, form, "/receipt")
    if sent.own.get("_do") == "settle" or sent.own.keys() & _CHOICES:
        return _apply_choices(ledger, hat, form, dict(sent.own))
    reason = sent.own.get(WHY, "").replace("\r\n", "\n").strip()
    if form.marks is None or sent.own.get("_version") != str(form.version):
        return _back_to_check(ledger, hat, form, reason, "?changed")
    files = uploads.list_uploads(ledger, form)
    since = ledger.journal.head()[0]
    tables = planned_files(ledger, form)
    if preview := outdated_preview(ledger, hat, tables, since):
        return RedirectResponse(preview, 303)
    is_needed = form.act in _FOUNDING or form.rulings or tables
    rehearsal = try_form(ledger, form, files).rehearsal if is_needed else None
    ruling_acts = noting_rulings(form.by, form.rulings) if rehearsal and rehearsal.events else []
    unsure = not sent.own.get("_sure") and _to_confirm(
        ledger, form, rehearsal.events if rehearsal else ()
    )
    unsure = unsure or (not sent.own.get("_days") and sent.own.get("_days_asked"))
    if unsure or fault_of(reason):
        return _back_to_check(ledger, hat, form, reason, "?unsure" if unsure else "")
    try:
        body = whole_body(ledger, form, form.typed, files)
        receipt = record_as_seen(
            ledger.expecting(file.sha256 for file in files),
            form.act,
            place_for(ledger, form, body),
            body,
            by=form.by,
            command=form.command,
            marks=form.marks,
            extra_writes=forms.recording(form),
            along=[*(reasons_given(ledger, form, files, reason) if reason else ()), *ruling_acts],
            plan_basis=planned_at(since, rehearsal.events) if tables and rehearsal else None,
        )
    except LedgerError:
        return _back_to_check(ledger, hat, form, reason, "?changed")
    if (notices := [*receipt.notices, *supposed_in(ledger, form.id)]) or not form.marks:
        forms.recorded(ledger, form, receipt.position, notices)
    forms.remember_content(ledger, form)
    return _redirect(hat, form, "/receipt")


@router.post("/forms/{id}/removal")
def give_up(ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Remove a form that its author does not want to go on with."""
    form = opened_form(ledger, hat, id)
    if form.recorded is None:
        forms.remove(ledger, form)
    return RedirectResponse(hat.link(), 303)


@router.get("/forms/{id}/receipt")
def receipt(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what a form recorded."""
    form = opened_form(ledger, hat, id)
    if form.recorded is None:
        return _redirect(hat, form)
    hat = hat.about(form.place.get("season"))
    names = names_now(ledger)
    events = tuple(r for r in already_recorded(ledger, form.by, form.command) if not r.makes_room)
    if (
        events
        and action_of(form.act).records
        and (events[0].corrects or isinstance(events[0].facts, EnteredInError))
    ):
        return RedirectResponse(hat.link(f"/corrections/{events[0].position}/receipt"), 303)
    is_adoption = any(isinstance(event.facts, RegulationAdopted) for event in events)
    offer = action_of(form.act).offer
    new_codes = named_by_stream(events[0].stream) if events and offer.numbered else {}
    recorded_form = form._replace(place={**new_codes, **form.place})
    stages = offer.then_at
    onward = after_act(ledger, hat, form.act, recorded_form.place, names)
    if positions := still_to_erase(form.notices):
        order, council = action_of("erasure.order"), form.place["council"]
        onward = [(order.says, hat.form_of(order.name, council=council, positions=positions))]
    if form.act in STEPS and (file := unfinished_file(ledger, hat.actor)):
        onward = [
            (f"Ghi tiếp bảng {file.name}: chưa ghi hết", hat.link(f"/loads/{file.act}/{file.id}"))
        ]
    onward = onward or next_preparation(ledger, hat.actor.person)
    waiting = up_next(ledger, hat, form.place.get("season"), form.place.get("cluster"))
    work = (task for items in waiting.values() for task in items)
    task_paths = [path for task in work for path in (task.path, *dict(task.ways).values())]
    is_past = stages and stages_after(ledger, events).isdisjoint(stages)
    is_last = is_adoption or is_past or form.act in IN_SESSION
    following = [] if is_last else _next_steps(ledger, hat, recorded_form, task_paths)
    # `onward` has its forms, each for the body whose act it is.
    if "dispute" in recorded_form.place:
        following = [step for step in following if not step.path]
    return render(
        request,
        "desk/receipt.html",
        Page("Đã ghi vào sổ"),
        hat=hat,
        names=names,
        form=form,
        in_session=form.act in IN_SESSION,
        action=action_of(form.act),
        place=_place_of(ledger, hat, form, names, events),
        events=describe_for_desk(ledger, events, names),
        onward=onward,
        debts=owed_after(ledger, form.act, recorded_form.place),
        following=[step for step in following if step.says not in dict(onward)],
        up_next=waiting,
        pages=list(dict.fromkeys(page for e in events for page in _pages(hat, e.stream, names))),
    )


def _to_confirm(ledger: Ledger, form: Form, events: Sequence[AnyRecorded]) -> str | None:
    """Return the label of the box that the author must tick before recording; None without one."""
    if is_correction(form.typed):
        return None
    if namesakes_made(ledger, events):
        return "Tôi đã xem tên gần giống ở trên: đây là nơi khác, không phải ghi trùng."
    return action_of(form.act).locks


def _flaws(events: Sequence[AnyRecorded]) -> list[str]:
    """Return in Vietnamese the flaws with which a ballot of the council would be recorded."""
    ballots = (e.facts for e in events if isinstance(e.facts, CouncilBallotRecorded))
    return [flaw_words(flaw, ballot) for ballot in ballots for flaw in ballot.flaws]


def _place_of(
    ledger: Ledger, hat: Hat, form: Form, names: Mapping[str, str], events: Sequence[AnyRecorded]
) -> list[tuple[str, str]]:
    """Return what a form concerns, as (label, name); batches are those that its events are in."""
    action = action_of(form.act)
    place = dict(form.place)
    if "batch" in place and events:
        batches = dict.fromkeys(e.stream for e in events if e.stream.startswith(_BATCHES))
        place["batch"] = "; ".join(batch_named(stream.rpartition("/")[2]) for stream in batches)
    labels = dict(names)
    sets = (e.facts.criteria for e in events if isinstance(e.facts, SelfScoreSubmitted))
    clusters = dict.fromkeys(CriteriaSet.part(s, "cluster") for s in sets)
    if form.act == VERIFY:
        cards = (e for e in events if Scorecard.owns(e.stream))
        clusters = dict.fromkeys(filter(None, (scope_of(ledger, e, e.on).cluster for e in cards)))
    if "cluster" in place and clusters:
        labels[place["cluster"]] = ", ".join(called(code, names) for code in clusters)
    if season := place.get("season"):
        labels[season] = season_in_words(ledger, season, "").strip().removeprefix("học ")
    if (meeting := place.get("meeting")) and (
        meetings := names_over_time(ledger, None, None).meetings
    ):
        labels[meeting] = meetings.on(meeting, None) or meeting
    return describe_place(action, place, labels, Choices(ledger, hat.actor, action, place))


def describe_for_desk(
    ledger: Ledger, events: Sequence[AnyRecorded], names: Mapping[str, str]
) -> list[tuple[str, str, EventTold]]:
    """Return (name of the unit or cluster, sentence, view) for each event.

    The sentence of an error declaration quotes the event that it voids. References to events
    that are not recorded yet are reworded, since nobody could look up their numbers.
    """
    targets = declared_errors(ledger, events)
    head = ledger.journal.head()[0]
    future_numbers = [
        f"sự kiện số {position}"
        for position in range(max([0, *(e.position for e in events)]), head, -1)
    ]
    descriptions = []
    for event, view in zip(events, act_views(ledger, events), strict=True):
        unit = unit_of(event)
        says = sentence_about(view, names)
        if target := targets.get(getattr(event.facts, "position", 0)):
            says += f": «{sentence_about(event_view(target), names)}»"
        for number in future_numbers:
            says = says.replace(number, "việc này")
        is_of_cluster = Cluster.owns(event.stream) or CriteriaSet.owns(event.stream)
        cluster = named_by_stream(event.stream)["cluster"] if is_of_cluster else None
        if cluster and cluster in names and names[cluster] not in says:
            unit = cluster
        descriptions.append((called(unit, names) if unit else "", says, view))
    return descriptions


def net_described(
    ledger: Ledger, events: Sequence[AnyRecorded], names: Mapping[str, str]
) -> dict[str, list[tuple[str, str, EventTold]]]:
    """Return a correction's net effect by part, each as `describe_for_desk` gives it."""
    parts = net_effect(ledger, events)._asdict()
    return {part: describe_for_desk(ledger, group, names) for part, group in parts.items()}


class _Question(NamedTuple):
    """A concurrent change that the author must decide about: the unit, new points and event."""

    moved: MovedFigure
    where: str
    now: str
    """The points now; empty if this is about no points."""
    points: str
    """What the author would set."""
    since: EventTold | None


def _questions(
    ledger: Ledger, form: Form, moved_figures: Sequence[MovedFigure], names: Mapping[str, str]
) -> list[_Question]:
    form_data, questions = Filled(form.typed), []
    for figure in moved_figures:
        unit = form_data.value(f"{figure.row}unit") or form.place.get("unit", "")
        criterion = form_data.value(f"{figure.row}criterion")
        last = set_last(ledger, form.place.get("season", ""), unit, criterion)
        unit_name = called(unit, names) if unit else ""
        since = event_view(last) if last and last.position > form.opened else None
        points = form_data.value(f"{figure.row}points")
        now = viet(Decimal(figure.standing)) if points and figure.standing else ""
        questions.append(_Question(figure, unit_name, now, points, since))
    return questions


class _Next(NamedTuple):
    """A command that usually comes next: its label, who may submit it, and its URL if allowed."""

    says: str
    who: str
    path: str | None


def acts_after(act: str, scopes: Sequence[Scope]) -> Iterator[str]:
    """Yield the commands that usually follow `act`, skipping over those that no rule requires."""
    for name in action_of(act).then:
        if any(is_asked(scope.rules, name) for scope in scopes):
            yield name
        else:
            yield from acts_after(name, scopes)


def _next_steps(ledger: Ledger, hat: Hat, form: Form, task_paths: Sequence[str]) -> list[_Next]:
    """Return the commands that usually follow a form's, with who may submit each.

    If exactly one of `task_paths` leads to the same form with more filled in, that URL is used.
    """
    steps = []
    kind = Choices(ledger, hat.actor, action_of(form.act), form.place).cluster_kind
    for name in dict.fromkeys(acts_after(form.act, hat.scopes)):
        action = action_of(name)
        own_form = hat.offer(ledger, name, **form.place)
        if not own_form and not is_open(ledger, name, form.place):
            continue
        if own_form and name == _APPLY and not _can_be_applied(ledger, hat, form):
            continue
        parameters = {n: form.place[n] for n in action.parameters if n in form.place}
        query = f"?{urlencode(parameters)}" if parameters else ""
        roles = "; ".join(dict.fromkeys(right.viet for right in hat.rights(name)))
        roles = leaders_called(roles, kind)
        says = action.says if hat.may(name) or not own_form else f"Ghi thay: {action.says}"
        path = hat.link(f"/acts/{name}") + query
        fuller = [url for url in task_paths if url.startswith(f"{path}&on_behalf_of=")]
        steps.append(
            _Next(says, roles, (fuller[0] if len(fuller) == 1 else path) if own_form else None)
        )
    return steps


def _can_be_applied(ledger: Ledger, hat: Hat, form: Form) -> bool:
    """Return whether a form has forwarded a reprimand that its unit's scorecard can accept now."""
    choices = Choices(ledger, hat.actor, action_of(_APPLY), {"season": form.place["season"]})
    positions = {event.position for event in already_recorded(ledger, form.by, form.command)}
    return any(
        paper.forwarded in positions and choices.takes(paper.unit)
        for paper in choices.unapplied_reprimands()
    )


def _pages(hat: Hat, stream: str, names: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield (label, URL) of the pages that a receipt links to for an event's stream."""
    kind, *codes = stream.split("/")
    if kind in {"scorecard", "award", "conduct", "grade"}:
        unit = names.get(codes[1], codes[1])
        of_unit = f"/seasons/{codes[0]}/units/{codes[1]}"
        yield f"Phiếu điểm của {unit}", f"{of_unit}/scorecard"
        if kind == "award":
            yield f"Khen thưởng của {unit}", f"{of_unit}/eligibility"
    elif kind == "evidence-bundle":
        unit = names.get(codes[1], codes[1])
        yield f"Tải gói chứng cứ về {unit}", f"/seasons/{codes[0]}/units/{codes[1]}/evidence"
    elif kind == "dispute":
        yield "Trang của ý kiến này", f"/seasons/{codes[0]}/disputes/{codes[1]}/hearing"
    elif kind == "year":
        cluster = names.get(codes[1], codes[1])
        yield f"Lịch của {cluster}", f"/seasons/{codes[0]}/clusters/{codes[1]}/calendar"
    elif kind == "guidance":
        yield f"Sổ khen thưởng năm {codes[0]}", f"/seasons/{codes[0]}/awards"
    elif kind in {"unit", "cluster", "body", "results"}:
        path = "/units/{}/years" if kind == "results" else "/bodies/{}"
        yield names.get(codes[0], codes[0]), path.format(codes[0])
    elif kind == "regulation":
        yield "Trang của quy định: xem, tải về, áp dụng", f"/regulations/{codes[0]}"
    elif kind == "role":
        yield "Vai trò và việc đã ghi của người này", f"/persons/{codes[0]}"
        yield "Tài khoản đăng nhập: mời người chưa có mật khẩu", hat.link("/accounts")


def _remember_shown(ledger: Ledger, form: Form, inputs: forms.Typed, marks: forms.Marks) -> Form:
    """Store the values and marks that the check page shows; a change raises the form's version."""
    if [*inputs] != [*form.typed]:
        form = forms.store_with_fields(ledger, form, inputs, form.opened)
    return forms.remember_marks(ledger, form, marks) or form


def _apply_choices(ledger: Ledger, hat: Hat, form: Form, buttons: dict[str, str]) -> Response:
    """Store the author's answers on the check page: a yes/no option, or how to handle conflicts.

    For each figure that changed concurrently, «go» overwrites it and «leave» drops the row.
    """
    for button in buttons.keys() & _CHOICES:
        field, value = _CHOICES[button], "1" if buttons[button] == "1" else "0"
        if field != KEEP_SIZE or is_correction(form.typed):
            forms.store_with_fields(
                ledger, form, with_values(form.typed, {field: value}), form.opened
            )
        return _redirect(hat, form)
    moved_figures = try_form(ledger, form, uploads.list_uploads(ledger, form)).moved
    abandoned_figures = [
        figure for figure in moved_figures if buttons.get(f"_moved.{figure.name}") == "leave"
    ]
    if any(not figure.row for figure in abandoned_figures):  # the form was about this figure alone
        forms.remove(ledger, form)
        return RedirectResponse(hat.link(), 303)
    accepted_figures = [
        figure for figure in moved_figures if buttons.get(f"_moved.{figure.name}") == "go"
    ]
    if len(accepted_figures) + len(abandoned_figures) == len(moved_figures):
        forms.store_with_fields(
            ledger,
            form,
            without(go_on(form.typed, accepted_figures), abandoned_figures),
            ledger.cut(None)[0].position,
        )
    return _redirect(hat, form)


def _back_to_check(ledger: Ledger, hat: Hat, form: Form, reason: str, query: str) -> Response:
    """Redirect to the check page, preserving the reason that was typed there."""
    now = opened_form(ledger, hat, form.id) if reason else form
    if now.recorded is None and reason != dict(now.typed).get(WHY, ""):
        forms.store_with_fields(
            ledger, now, with_values(now.typed, {WHY: reason.replace("\0", " ")}), now.opened
        )
    return _redirect(hat, form, query)


def opened_form(ledger: Ledger, hat: Hat, id: str) -> Form:  # noqa: A002 — the word that fits
    """Return the stored form with this id. Raises Unknown unless this role may open it."""
    form = shared.opened_by(ledger, hat.actor, id)
    if form is None:
        raise Unknown(
            "không có phiếu việc này: có thể là phiếu của người khác, hoặc đã quá "
            f"{forms.KEPT_DAYS} ngày"
        )
    return form


def _redirect(hat: Hat, form: Form, suffix: str = "") -> Response:
    path, _, query = suffix.partition("?")
    return RedirectResponse(
        hat.link(f"/forms/{form.id}{path}") + (f"?{query}" if query else ""), 303
    )
