"""What happens to a submitted form: it is stored, checked and recorded.

Each step has its own URL, and the user's input (`typed`) is stored at each:

1. `send` stores the form: as a draft that colleagues share, or as its author's own.
2. `check` rehearses the command («act») as a dry run, shows the events with any warnings, and
   stores `marks`, which identify those events.
3. `record` succeeds only if the command still produces those events.

A figure has «moved» if somebody changed those points after the form was opened. `place` holds the
command's path parameters, `hat` is the user's role, a «slip» is a generated form and a «sheet» a
hand-made one. `controls` holds the page's control fields, such as the pressed button `_do` and the
form's id `_form`. A «paper» or «letter» is an official document. A «signal» is a suspicious pattern
that the events would show to inspectors; the author may give a reason for it.
"""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Annotated, NamedTuple
from urllib.parse import urlencode

from fastapi import Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.disagreements.motion_form import with_motion
from api.desk.disagreements.next_steps import BALLOT, IN_SESSION
from api.desk.disagreements.roll_form import HOLD_MEETING, roll_for_check_page, with_attendance
from api.desk.forms.charges import doubtful_lines, reprimands_affected
from api.desk.forms.cited_again import with_document_details
from api.desk.forms.cited_uploads import attach_cited_letters, began_from_letter, letter_in
from api.desk.forms.drafting import redirect_to_draft
from api.desk.forms.embedded_forms import ON_PAGE, embedding_page_url
from api.desk.forms.form_trials import (
    FormTrial,
    MovedFigure,
    try_form,
    whole_body,
    with_figures_accepted,
    without_rows_of,
)
from api.desk.forms.generated_codes import with_free_numbers
from api.desk.forms.places import describe_place
from api.desk.forms.replanning import outdated_preview, planned_files
from api.desk.forms.sheets import OPEN_CRITERION, SHEETS
from api.desk.forms.signal_reasons import SIGNAL_REASON, fault_of, signal_reason_acts
from api.desk.forms.signed_files import cited_signatures
from api.desk.forms.slips import action_of, render_form
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.filters import called, sentence_about
from api.pages.rendering import render
from ledger.acts.correcting.in_place import adjustments_with_new_start, correction_warnings
from ledger.acts.correcting.insertion import effect_on_agreement
from ledger.acts.days import later_dated_predecessors
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.rehearsal import PlanBasis, record_as_seen
from ledger.acts.scope import scope_codes_of_stream, scope_of
from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute.hearing import CouncilBallotRecorded, flaw_words
from ledger.aggregates.reprimand import ReprimandBatch, batch_label
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.desk.correcting.descriptions import net_effect
from ledger.desk.correcting.wrong_entry import KEEP_SIZE, count_left_uncorrected, is_correction
from ledger.desk.drafts import forms, ownership, shared, uploads
from ledger.desk.drafts.forms import REBASE_FIELDS, SHOWN, Form, with_values
from ledger.desk.drafts.merging import with_ledger_values, within
from ledger.desk.drafts.office_files import assumption_notices
from ledger.desk.drafts.rebasing import new_form
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.citation_details import describe_parsed_details, uploads_filling_citations
from ledger.desk.forms.dispute_fields import normalise_dispute_input
from ledger.desk.forms.form_fields import FormInput
from ledger.desk.forms.non_proposal_reasons import with_reasons_moved
from ledger.desk.forms.reprimand_batch import place_with_month_batch
from ledger.desk.forms.rows import ADD, DROP, apply_row_button, list_of_button
from ledger.desk.signing.paper_drafts import outdated_draft_day, paper_field
from ledger.desk.signing.papers import mismatch_notices, outdated_among
from ledger.importing.documents.concurrent_imports import plan_basis
from ledger.importing.documents.inbox import early_date_warnings, other_unit_warnings
from ledger.inspection.scrutiny.duplicates import without_duplicates_of
from ledger.inspection.signals.override_list import overrides_foreseen
from ledger.inspection.signals.query import signals_of_preview
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import LedgerError, Unknown
from ledger.kernel.values import parse_position, viet, viet_moment
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold, event_view
from ledger.questions.awarding.empty_places import free_place_warnings
from ledger.questions.awarding.loose_ends import loose_end_warnings
from ledger.questions.disagreements.vote_warnings import (
    absent_voter_warnings,
    interested_voter_warnings,
    session_date_warnings,
)
from ledger.questions.inspecting.fact_versions import act_views
from ledger.questions.organising.directory import names_now, names_over_time, season_in_words
from ledger.questions.organising.namesakes import duplicate_name_warnings
from ledger.questions.organising.regulation_change import regulation_change
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.questions.supposing.previews import (
    declared_errors,
    last_event_setting_points,
    preview_awards,
    preview_totals,
    unit_of,
    units_concerned,
)

_PAUSE_DAYS = 60
"""After this many days without an event, the check page asks whether the clock is right."""

router = page_router("/desk/{hat}")

Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]
_FOUNDING = frozenset({"cluster.establish", "unit.register", "unit.reorganise"})
"""The acts that make units or clusters."""
_BATCHES = ReprimandBatch.stream_prefix()
_OPTION_FIELDS = {"_keep_size": KEEP_SIZE, "_keep_agreed": "keep_agreed"}
"""The buttons of a check page that answer yes or no, each with its field."""


@router.post("/acts/{act}")
def send(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, act: str, sent: SubmittedForm
) -> Response:
    """Store what was typed and the files with it, and lead to its check."""
    button = sent.controls.get("_do", "check")
    if recorded := _recorded_already(ledger, hat, sent):
        return redirect_to_form(hat, recorded, "/receipt")
    form = _store_with_files(ledger, hat, act, sent)
    if file_faults := {file.field: [file.fault] for file in sent.files if file.fault}:
        form_data = FormInput(form.typed, file_faults, uploads.list_uploads(ledger, form))
        return render_form(
            request, ledger, hat.for_season(form.place.get("season")), form, form_data
        )
    removed_field = ""
    if field_to_remove := sent.controls.get("_remove"):
        removed_field = _stored_name(ledger, form, sent, field_to_remove)
        uploads.remove(ledger, form, removed_field)
    if not is_correction(form.typed):
        attach_cited_letters(ledger, form, removed_field)
    if button.startswith(DROP):
        _remove_files_of_row(ledger, form, sent, button.removeprefix(DROP))
    if button in {"check", "draft"} and not field_to_remove:
        return redirect_to_form(hat, form, "/draft" if button == "draft" else "")
    if button == "present" and form.owner:  # hand a shared draft to a colleague to send
        shared.mark_ready(ledger, form, hat.actor)
        if try_form(ledger, form, uploads.list_uploads(ledger, form)).faults:
            return redirect_to_form(hat, form)  # it says what the leader would have to correct
    if act in SHEETS and not is_correction(form.typed):
        return _back_to_sheet(hat, form, SHEETS[act].path, sent)
    return redirect_to_form(hat, form, f"?edit#{list_of_button(button)}")


def _back_to_sheet(hat: Hat, form: Form, path: str, submission: Submission) -> Response:
    """Reopen a sheet at the criterion that the button opens, or else at the one that was open."""
    button = submission.controls.get("_do", "check")
    if button.startswith(OPEN_CRITERION):
        criterion = button.removeprefix(OPEN_CRITERION)
    else:
        criterion = submission.controls.get("_criterion", "")
    query = f"?{urlencode({'criterion': criterion})}" if criterion else ""
    sheet_url = hat.link(path.format(**form.place))
    return RedirectResponse(f"{sheet_url}{query}#{list_of_button(button)}", 303)


def _remove_files_of_row(
    ledger: Ledger, form: Form, submission: Submission, dropped_row: str
) -> None:
    for upload in uploads.list_uploads(ledger, form):
        row = _stored_name(ledger, form, submission, f"{dropped_row}.")
        if row and upload.field.startswith(row):
            uploads.remove(ledger, form, upload.field)


def _recorded_already(ledger: Ledger, hat: Hat, submission: Submission) -> Form | None:
    """Return the recorded form if this save only repeats its content; otherwise None."""
    id_ = submission.controls.get("_form", "")
    if submission.controls.get("_do") != "save" or submission.files or not id_.isalnum():
        return None
    form = forms.form(ledger, id_, hat.actor.person, ownership.owners(ledger, hat.actor))
    if form is None or form.recorded is None:
        return None
    sheet = SHEETS.get(form.act)
    inputs = sheet.normalise(submission.typed) if sheet else submission.typed
    return form if forms.was_recorded_with(ledger, form, inputs) else None


def _store_with_files(ledger: Ledger, hat: Hat, act: str, submission: Submission) -> Form:
    """Store the submitted values, then the uploaded files.

    If a colleague records the form in between, both are stored again in a new form.
    """
    is_new = not submission.controls.get("_form")
    letters = letter_in(ledger, hat, submission.controls) if is_new else []
    while True:
        form = stored_form(ledger, hat, act, submission)
        if all(
            uploads.store_upload(ledger, form, field, file.name, file.media_type, file.body)
            for file in (*letters, *submission.files)
            if file.fault is None and (field := _stored_name(ledger, form, submission, file.field))
        ):
            return form


def _stored_name(ledger: Ledger, form: Form, submission: Submission, name: str) -> str:
    """Return the name under which a field of the submitted page is stored in the draft."""
    opened_at = _number(submission.controls.get("_opened", ""))
    return shared.stored_name(ledger, form, submission.typed, opened_at, name)


def stored_form(ledger: Ledger, hat: Hat, act: str, submission: Submission) -> Form:
    """Store the submitted values in the shared draft, or else in the author's private form."""
    action = action_of(act)
    place = {name: submission.place.get(name, "") for name in action.parameters}
    corrects = is_correction(submission.typed)
    sheet = None if corrects else SHEETS.get(act)
    button = submission.controls.get("_do", "")
    # The `owner` of a draft is the group that shares it; not every command has one.
    is_private = corrects or (not sheet and began_from_letter(ledger, hat, submission))
    owner = None if is_private else ownership.owner(ledger, hat.actor, act, place)
    draft = owner and button.startswith(ADD) and shared.pending_form(ledger, owner, act, place)
    inputs = apply_row_button(submission.typed, button, draft.typed if draft else ())
    inputs = sheet.normalise(inputs) if sheet else inputs
    inputs = _normalise_for_act(ledger, hat, act, place, inputs, submission)
    opened_at = _number(submission.controls.get("_opened", ""))
    if _cited_file_hashes(inputs):
        inputs = with_document_details(
            ledger, hat.actor, inputs, _uploads_by_field(ledger, hat, submission)
        )
    if owner:
        page = _opened_page(submission.controls)
        shown_form = (
            forms.form(ledger, page.form, "", [owner]) if submission.controls.get(SHOWN) else None
        )
        if shown_form and shown_form.recorded is not None:
            inputs = [*inputs, (SHOWN, submission.controls[SHOWN])]
        return shared.save(
            ledger,
            by=hat.actor,
            owner=owner,
            act=act,
            place=place,
            typed=inputs,
            page=page,
            begun_with=lambda: new_form(ledger, hat.actor, act, place),
            opened=opened_at,
        )
    id_ = submission.controls.get("_form") or None
    return shared.save_personal_form(
        ledger, author=hat.actor, act=act, place=place, fields=inputs, id=id_, opened_at=opened_at
    )


def _normalise_for_act(
    ledger: Ledger,
    hat: Hat,
    act: str,
    place: Mapping[str, str],
    inputs: forms.Typed,
    submission: Submission,
) -> forms.Typed:
    """Convert the inputs of the few commands whose page differs from their request body."""
    if act == HOLD_MEETING:
        return with_attendance(inputs)
    if act == BALLOT:
        return with_motion(inputs)
    if act == "dispute.raise":
        return normalise_dispute_input(ledger, inputs, hat.actor.body)
    is_done_editing = submission.controls.get("_do", "check") in {"check", "draft"}
    if act == "award.propose-all" and is_done_editing:
        return with_reasons_moved(ledger, place["season"], inputs)
    return inputs


def _uploads_by_field(
    ledger: Ledger, hat: Hat, submission: Submission
) -> dict[str, uploads.Upload]:
    """Return the files that earlier submissions of this form have attached."""
    owners = ownership.owners(ledger, hat.actor)
    form = forms.form(ledger, submission.controls.get("_form", ""), hat.actor.person, owners)
    return {file.field: file for file in uploads.list_uploads(ledger, form)} if form else {}


def _opened_page(controls: Mapping[str, str]) -> shared.OpenedPage:
    """Return which save and which rows of a shared draft the page showed, for merging edits."""
    seen_form, _, last_save = controls.get("_seen", "").rpartition(":")
    shown_prefixes = controls.get("_parts", "").split()  # none if it showed the whole form
    button = controls.get("_do", "")
    if shown_prefixes and button.startswith(DROP):  # a row can be dropped without being open
        shown_prefixes.append(f"{button.removeprefix(DROP)}.")
    page_id = controls.get("_page", "")
    return shared.OpenedPage(page_id, _number(last_save), shown_prefixes, seen_form)


def _clock_warnings(ledger: Ledger) -> list[str]:
    """Warn before the first command in months, since the gap may mean that the clock is wrong."""
    clocks = ledger.clocks()
    days = (clocks.now - clocks.last_recorded_at).days
    if days < _PAUSE_DAYS:
        return []
    last_position, _ = ledger.journal.head()
    if not last_position:  # the ledger is empty
        return []
    says = f"Theo đồng hồ của sổ, bây giờ là {viet_moment(clocks.now)}, sau lần ghi trước {days}"
    return [f"{says} ngày. Nếu giờ này sai, đừng ghi: hãy chỉnh đồng hồ của máy giữ sổ"]


def _number(text: str) -> int:
    return parse_position(text) or 0


@router.get("/forms/{id}")
def check(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what a form would record; or the form again, with everything that is wrong."""
    form = opened_form(ledger, hat, id)
    if form.recorded is not None:
        return redirect_to_form(hat, form, "/receipt")
    hat = hat.for_season(form.place.get("season"))
    files = uploads.list_uploads(ledger, form)
    if "edit" in request.query_params:
        if "slip" not in request.query_params and (page := embedding_page_url(ledger, hat, form)):
            return RedirectResponse(page, 303)
        return render_form(request, ledger, hat, form, FormInput(form.typed, files=files))
    form, trial, renumbering_warnings = _try_or_renumber(ledger, form, files)
    if trial.faults:
        if page := embedding_page_url(ledger, hat, form, faults=True):
            return RedirectResponse(page, 303)
        return render_form(request, ledger, hat, form, FormInput(form.typed, trial.faults, files))
    if not trial.has_questions:
        marks = trial.rehearsal.marks if trial.rehearsal else ()
        form = _remember_shown(ledger, form, trial.typed, marks)
    return _check_page(request, ledger, hat, form, trial, files, renumbering_warnings)


def _check_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    form: Form,
    trial: FormTrial,
    files: Sequence[uploads.Upload],
    renumbering_warnings: Sequence[str],
) -> Response:
    """Return the page that shows a valid form's events, with their effects and all warnings."""
    events = trial.rehearsal.events if trial.rehearsal else ()
    names = names_now(ledger)
    reason = dict(form.typed).get(SIGNAL_REASON, "")
    corrects = is_correction(form.typed)
    # Correcting, or inserting a late document, voids and replays events: show only the net effect.
    rewrites = corrects or any(event.makes_room for event in events)
    main_events = net_effect(ledger, events).changed if rewrites else events
    appended_events = () if rewrites else events
    paper_mismatches = mismatch_notices(ledger, trial.body, main_events) if trial.body else []
    signatures = cited_signatures(ledger, main_events)
    reprimands = reprimands_affected(ledger, appended_events)
    findings = findings_caused(ledger, events)
    signals = signals_of_preview(ledger, events, own_overrides=False)
    return render(
        request,
        "desk/check.html",
        Page("Kiểm tra trước khi ghi vào sổ"),
        hat=hat,
        names=names,
        form=form,
        in_session=form.act in IN_SESSION,
        action=action_of(form.act),
        place=place_of_form(ledger, hat, form, names, events),
        found=trial,
        twice=shared.edit_conflicts(ledger, form) if form.owner else [],
        notices=[
            *(trial.rehearsal.notices if trial.rehearsal else ()),
            *renumbering_warnings,
            *(correction_warnings(ledger, events) if corrects else ()),
            *_clock_warnings(ledger),
            *paper_mismatches,
            *signatures.notices,
            *other_unit_warnings(ledger, form, files, main_events),
            *early_date_warnings(ledger, form, main_events),
            *_ballot_flaws(main_events),
            *_reprimand_notices(reprimands, names),
            *absent_voter_warnings(ledger, main_events),
            *interested_voter_warnings(ledger, main_events),
            *session_date_warnings(ledger, main_events),
            *loose_end_warnings(ledger, events, names),
            *free_place_warnings(
                ledger, appended_events, names, all_clusters="unit" not in form.place
            ),
        ],
        files=files,
        doubtful=doubtful_lines(reprimands),
        verdicts=signatures.verdicts,
        lines_read=uploads_filling_citations(trial.typed, files).values(),
        details_read={} if corrects else describe_parsed_details(trial.typed),
        roll=roll_for_check_page(trial.typed, names),
        events=describe_for_desk(ledger, main_events, names),
        net=describe_net_effect(ledger, events, names) if corrects else None,
        adjusted=describe_for_desk(ledger, adjustments_with_new_start(ledger, events), names),
        left_as_typed=count_left_uncorrected(ledger, form.typed, main_events),
        totals=preview_totals(ledger, events),
        units=units_concerned(events),
        awards=preview_awards(ledger, events),
        caused=findings,
        raised=signals,
        overriding=overrides_foreseen(ledger, events),
        untold=without_duplicates_of(signals, findings),
        why=reason,
        why_fault=fault_of(reason),
        change=regulation_change(ledger, events),
        in_sentences=names_over_time(ledger, None, None),
        outdated=outdated_among(ledger, _cited_file_hashes(trial.typed)),
        drafted_on=(
            None if paper_mismatches else outdated_draft_day(ledger, form, trial.body, events)
        ),
        questions=_conflict_questions(ledger, form, trial.moved_figures, names),
        agreed=effect_on_agreement(ledger, events),
        dated_later=describe_for_desk(ledger, later_dated_predecessors(ledger, events), names),
        to_confirm=_to_confirm(ledger, form, events),
        unsure="unsure" in request.query_params,
        has_page=bool(dict(form.typed).get(ON_PAGE)),
        changed="changed" in request.query_params,
    )


def _cited_file_hashes(inputs: forms.Typed) -> list[str]:
    return [value for name, value in inputs if name.endswith(".file") and value]


def _reprimand_notices(papers: Sequence[ReprimandTold], names: Mapping[str, str]) -> Iterator[str]:
    for paper in papers:
        unit = names.get(paper.unit, paper.unit)
        yield f"Sau khi ghi, với {unit}, {paper.document.printed}: {paper.state_text}"


def _try_or_renumber(
    ledger: Ledger, form: Form, files: Sequence[uploads.Upload]
) -> tuple[Form, FormTrial, list[str]]:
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
    renumbered_form = forms.store_with_fields(
        ledger, free_form, free_form.typed, form.opened_position
    )
    return renumbered_form, retrial, [warning]


@router.get("/forms/{id}/draft")
def draft(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Lead to the paper that a form's act will cite; or return the form, with what is wrong."""
    form = opened_form(ledger, hat, id)
    if form.recorded is not None or paper_field(form.act) is None:
        return redirect_to_form(hat, form)
    return redirect_to_draft(request, ledger, hat, form)


@router.post("/forms/{id}")
def record(ledger: CurrentLedger, hat: CurrentHat, id: Id, sent: SubmittedForm) -> Response:  # noqa: A002, PLR0911
    """Record what the check page showed; sent twice, it leads to the same receipt.

    If anything changed since, nothing is recorded, and the check page says what.
    """
    head_position, _ = ledger.journal.head()
    form = opened_form(ledger, hat, id)
    if form.recorded is not None:
        return redirect_to_form(hat, form, "/receipt")
    for button in sent.controls.keys() & _OPTION_FIELDS:  # a page sends one button at most
        return _store_option(ledger, hat, form, _OPTION_FIELDS[button], sent.controls[button])
    if sent.controls.get("_do") == "settle":
        return _settle(ledger, hat, form, sent.controls, head_position)
    reason = sent.controls.get(SIGNAL_REASON, "").replace("\r\n", "\n").strip()
    # The author must have seen the check page, and for this version of the form.
    if form.marks is None or sent.controls.get("_version") != str(form.version):
        return _back_to_check(ledger, hat, form, reason, "?changed")
    files = uploads.list_uploads(ledger, form)
    imported_tables = planned_files(ledger, form)  # the uploads whose import the form carries out
    if preview := outdated_preview(ledger, hat, imported_tables, head_position):
        return RedirectResponse(preview, 303)
    # Only these cases need the events beforehand: to look for duplicate names, to record `rulings`
    # (the user's corrections to how an upload was read), and to detect a concurrent import.
    needs_rehearsal = form.act in _FOUNDING or form.rulings or imported_tables
    rehearsal = try_form(ledger, form, files).rehearsal if needs_rehearsal else None
    events = rehearsal.events if rehearsal else ()
    ruling_acts = acts_recording_rulings(form.by, form.rulings) if events else []
    if _lacks_confirmation(ledger, form, events, sent.controls):
        return _back_to_check(ledger, hat, form, reason, "?unsure")
    if fault_of(reason):
        return _back_to_check(ledger, hat, form, reason, query="")
    try:
        body = whole_body(ledger, form, form.typed, files)
        receipt = record_as_seen(
            ledger.expecting(file.sha256 for file in files),
            form.act,
            place_with_month_batch(ledger, form, body),
            body,
            by=form.by,
            command=form.command,
            marks=form.marks,
            extra_writes=forms.recording_writes(form),
            along=[
                *(signal_reason_acts(ledger, form, files, reason) if reason else ()),
                *ruling_acts,
            ],
            plan_basis=plan_basis(head_position, events)
            if imported_tables and rehearsal
            else _restated_record(form, head_position),
        )
    except LedgerError:
        return _back_to_check(ledger, hat, form, reason, "?changed")
    notices = [*receipt.notices, *assumption_notices(ledger, form.id)]
    # `extra_writes` marked the form as recorded, but without notices and only along with events.
    if notices or not form.marks:
        forms.mark_recorded(ledger, form, receipt.position, notices)
    forms.remember_content(ledger, form)
    return redirect_to_form(hat, form, "/receipt")


@router.post("/forms/{id}/removal")
def give_up(ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Remove a form that its author does not want to go on with."""
    form = opened_form(ledger, hat, id)
    if form.recorded is None:
        forms.remove(ledger, form)
    return RedirectResponse(hat.link(), 303)


def _restated_record(form: Form, head: int) -> PlanBasis | None:
    """Return the stream that a form replaces whole: it must not have grown since it was merged."""
    action = action_of(form.act)
    if action.offer.restates and action.stream:
        return PlanBasis(head, [action.stream.format(**form.place)])
    return None


def _lacks_confirmation(
    ledger: Ledger, form: Form, events: Sequence[AnyRecorded], controls: Mapping[str, str]
) -> bool:
    """Return whether the author left a required box on the check page unticked."""
    if not controls.get("_sure") and _to_confirm(ledger, form, events):
        return True
    # This box is shown if the command is dated before an event that it builds on.
    return bool(controls.get("_days_asked")) and not controls.get("_days")


def _to_confirm(ledger: Ledger, form: Form, events: Sequence[AnyRecorded]) -> str | None:
    """Return the label of the box that the author must tick before recording; None without one."""
    if is_correction(form.typed):
        return None
    if duplicate_name_warnings(ledger, events):
        return "Tôi đã xem tên gần giống ở trên: đây là nơi khác, không phải ghi trùng."
    return action_of(form.act).locks  # a warning of what the command makes impossible, if any


def _ballot_flaws(events: Sequence[AnyRecorded]) -> list[str]:
    """Return in Vietnamese the flaws with which a ballot of the council would be recorded."""
    ballots = (e.facts for e in events if isinstance(e.facts, CouncilBallotRecorded))
    return [flaw_words(flaw, ballot) for ballot in ballots for flaw in ballot.flaws]


def place_of_form(
    ledger: Ledger, hat: Hat, form: Form, names: Mapping[str, str], events: Sequence[AnyRecorded]
) -> list[tuple[str, str]]:
    """Return what a form concerns, as (label, name); batches are those that its events are in."""
    action = action_of(form.act)
    place = dict(form.place)
    if "batch" in place and events:
        batches = dict.fromkeys(e.stream for e in events if e.stream.startswith(_BATCHES))
        place["batch"] = "; ".join(batch_label(stream.rpartition("/")[2]) for stream in batches)
    labels = dict(names)
    clusters = _clusters_scored(ledger, form.act, events)
    if "cluster" in place and clusters:  # one form may cover more clusters than its path names
        labels[place["cluster"]] = ", ".join(called(code, names) for code in clusters)
    if season := place.get("season"):
        # Keep just the code or years, without the words «năm học» (school year).
        labels[season] = season_in_words(ledger, season, word="").strip().removeprefix("học ")
    meeting = place.get("meeting")
    if meeting and (meetings := names_over_time(ledger, None, None).meetings):
        labels[meeting] = meetings.on(meeting, None) or meeting
    return describe_place(action, place, labels, Choices(ledger, hat.actor, action, place))


def _clusters_scored(ledger: Ledger, act: str, events: Sequence[AnyRecorded]) -> list[str]:
    """Return the clusters whose scores the events verify or submit, without duplicates."""
    if act == VERIFY:
        card_events = (event for event in events if Scorecard.owns(event.stream))
        clusters = (scope_of(ledger, event, event.on).cluster for event in card_events)
        return [*dict.fromkeys(filter(None, clusters))]
    criteria_streams = (
        event.facts.criteria for event in events if isinstance(event.facts, SelfScoreSubmitted)
    )
    return [*dict.fromkeys(CriteriaSet.part(stream, "cluster") for stream in criteria_streams)]


def describe_for_desk(
    ledger: Ledger, events: Sequence[AnyRecorded], names: Mapping[str, str]
) -> list[tuple[str, str, EventTold]]:
    """Return (name of the unit or cluster, sentence, view) for each event.

    The sentence of an error declaration quotes the event that it voids. References to events
    that are not recorded yet are reworded, since nobody could look up their numbers.
    """
    targets = declared_errors(ledger, events)
    head, _ = ledger.journal.head()
    last_position = max((event.position for event in events), default=0)
    # «Event number n», highest first, so that replacing number 10 cannot spoil number 100.
    future_numbers = [f"sự kiện số {position}" for position in range(last_position, head, -1)]
    descriptions = []
    for event, view in zip(events, act_views(ledger, events), strict=True):
        subject = unit_of(event)
        says = sentence_about(view, names)
        if target := targets.get(getattr(event.facts, "position", 0)):
            says += f": «{sentence_about(event_view(target), names)}»"
        for number in future_numbers:
            says = says.replace(number, "việc này")  # «this entry»
        is_of_cluster = Cluster.owns(event.stream) or CriteriaSet.owns(event.stream)
        cluster = scope_codes_of_stream(event.stream)["cluster"] if is_of_cluster else None
        if cluster and cluster in names and names[cluster] not in says:
            subject = cluster
        descriptions.append((called(subject, names) if subject else "", says, view))
    return descriptions


def describe_net_effect(
    ledger: Ledger, events: Sequence[AnyRecorded], names: Mapping[str, str]
) -> dict[str, list[tuple[str, str, EventTold]]]:
    """Return a correction's net effect by part, each as `describe_for_desk` gives it."""
    parts = net_effect(ledger, events)._asdict()
    return {part: describe_for_desk(ledger, group, names) for part, group in parts.items()}


class _ConflictQuestion(NamedTuple):
    """A concurrent change that the author must decide about: the unit, new points and event."""

    figure: MovedFigure
    unit_name: str
    current_points: str
    """The points now; empty if this is about no points."""
    points: str
    """What the author would set."""
    last_change: EventTold | None


def _conflict_questions(
    ledger: Ledger, form: Form, moved_figures: Sequence[MovedFigure], names: Mapping[str, str]
) -> list[_ConflictQuestion]:
    form_data = FormInput(form.typed)
    questions = []
    for figure in moved_figures:
        unit = form_data.value(f"{figure.row}unit") or form.place.get("unit", "")
        criterion = form_data.value(f"{figure.row}criterion")
        last = last_event_setting_points(ledger, form.place.get("season", ""), unit, criterion)
        unit_name = called(unit, names) if unit else ""
        change = event_view(last) if last and last.position > form.opened_position else None
        points = form_data.value(f"{figure.row}points")
        now = viet(Decimal(figure.current_points)) if points and figure.current_points else ""
        questions.append(_ConflictQuestion(figure, unit_name, now, points, change))
    return questions


def _remember_shown(ledger: Ledger, form: Form, inputs: forms.Typed, marks: forms.Marks) -> Form:
    """Store the values and marks that the check page shows; a change raises the form's version."""
    if [*inputs] != [*form.typed]:
        form = forms.store_with_fields(ledger, form, inputs, form.opened_position)
    return forms.remember_marks(ledger, form, marks) or form


def _store_option(ledger: Ledger, hat: Hat, form: Form, field: str, answer: str) -> Response:
    """Store the answer to a yes/no question of the check page, and show that page again."""
    if field != KEEP_SIZE or is_correction(form.typed):  # only corrections have that option
        inputs = with_values(form.typed, {field: "1" if answer == "1" else "0"})
        forms.store_with_fields(ledger, form, inputs, form.opened_position)
    return redirect_to_form(hat, form)


def _settle(
    ledger: Ledger, hat: Hat, form: Form, buttons: Mapping[str, str], head: int
) -> Response:
    """Apply the author's choice for each concurrent change: «go» overwrites it, «leave» keeps it.

    The form is updated only if each has an answer, given on a page that showed the ledger's
    present values. «Leave» drops a moved figure's row, and deletes a form without rows.
    `head` is the ledger's position from before the form was read.
    """
    files = uploads.list_uploads(ledger, form)
    trial = try_form(ledger, form, files)
    answers = {figure: buttons.get(f"_moved.{figure.name}") for figure in trial.moved_figures}
    abandoned_figures = [figure for figure, answer in answers.items() if answer == "leave"]
    if any(not figure.row for figure in abandoned_figures):  # the form was about this figure alone
        forms.remove(ledger, form)
        return RedirectResponse(hat.link(), 303)
    clashes = [(c.difference, buttons.get(f"_moved.{c.difference.name}")) for c in trial.clashes]
    is_answered = {*answers.values(), *(answer for _, answer in clashes)} <= {"go", "leave"}
    if not is_answered or (clashes and buttons.get("_opened") != str(form.opened_position)):
        return redirect_to_form(hat, form)
    ledger_wins = [change for change, answer in clashes if answer == "leave"]
    for change in ledger_wins:
        for field, _ in within(change.name, [(file.field, "") for file in files]):
            uploads.remove(ledger, form, field)
    inputs = with_figures_accepted(with_ledger_values(form.typed, ledger_wins), trial.moved_figures)
    inputs = without_rows_of(inputs, abandoned_figures)
    shared.replace_fields(ledger, form, [f for f in inputs if f[0] not in REBASE_FIELDS], head)
    return redirect_to_form(hat, form)


def _back_to_check(ledger: Ledger, hat: Hat, form: Form, reason: str, query: str) -> Response:
    """Redirect to the check page, preserving the reason that was typed there."""
    # Reload the form, so that saving the reason does not undo a change made since it was read.
    latest = opened_form(ledger, hat, form.id) if reason else form
    if latest.recorded is None and reason != dict(latest.typed).get(SIGNAL_REASON, ""):
        inputs = with_values(latest.typed, {SIGNAL_REASON: reason.replace("\0", " ")})
        forms.store_with_fields(ledger, latest, inputs, latest.opened_position)
    return redirect_to_form(hat, form, query)


def opened_form(ledger: Ledger, hat: Hat, id: str) -> Form:  # noqa: A002 — the word that fits
    """Return the stored form with this id. Raises Unknown unless this role may open it."""
    form = shared.open_form(ledger, hat.actor, id)
    if form is None:
        raise Unknown(
            "không có phiếu việc này: có thể là phiếu của người khác, hoặc đã quá "
            f"{forms.KEPT_DAYS} ngày"
        )
    return form


def redirect_to_form(hat: Hat, form: Form, suffix: str = "") -> Response:
    """Redirect to a page of the form; `suffix` is the rest of its path, and any query."""
    path, _, query = suffix.partition("?")
    return RedirectResponse(
        hat.link(f"/forms/{form.id}{path}") + (f"?{query}" if query else ""), 303
    )
