"""Slips (phiếu việc): a web form for any command, generated from the command's model.

The user picks a command («act»), then its subject (the `place`: path parameters such as
season and unit), and gets a prefilled form or the colleagues' shared draft. Commands with a
hand-made page (a «sheet») redirect there. `hat` is the user's role, and a «letter» is an
uploaded file to attach. What happens to a slip once it is submitted is in `recording`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.awarding.award_ballots import AWARD_BALLOT, ballot_preview
from api.desk.correcting.correction_form import render_correction_form
from api.desk.forms.act_menu import act_groups, heading_of_act, unavailable_reasons, usual_first
from api.desk.forms.charges import charges_for_form, with_tariff
from api.desk.forms.cited_uploads import LETTER, ballot_form_url, has_letter, letter_in, with_letter
from api.desk.forms.generated_codes import (
    with_code_folded,
    with_proposed_defaults,
    with_row_codes_folded,
)
from api.desk.forms.places import choose_place, describe_place, on_behalf_place, single_subjects
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS, Action
from ledger.acts.rights import LEADS
from ledger.aggregates.reading_pass import PASSES_STREAM as PASSES
from ledger.aggregates.reprimand import batch_label
from ledger.desk.correcting.wrong_entry import REASON, is_correction
from ledger.desk.drafts import ownership, shared
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.uploads import list_uploads
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.draft_day import form_day
from ledger.desk.forms.effective_dates import earliest_missed_deadline
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.forms.prefill import prefill_fields, without_needless_fields
from ledger.desk.forms.verifying import cards_to_verify, units_lacking_penalty_criterion
from ledger.importing.documents.inbox import waiting_files
from ledger.kernel.refusals import NotAllowed, Refused, Unknown
from ledger.kernel.values import parse_position
from ledger.ledger import Ledger
from ledger.questions.inspecting.inquiries import InquiryView, inquiries
from ledger.questions.organising.coming_season import next_opened_season
from ledger.questions.organising.directory import names_now, names_over_time
from ledger.questions.plain_words import reword_for_officials

router = page_router("/desk/{hat}")


@router.get("")
def others(request: Request, ledger: CurrentLedger, hat: CurrentHat, q: str = "") -> Response:
    """Return the acts that a role can do now, or all that match a search, and waiting forms."""
    groups = act_groups(hat.actor.role, q, hat.scopes, {*filter(hat.may_enter, ACTIONS)})
    return render(
        request,
        "desk/acts.html",
        Page("Việc khác"),
        hat=hat,
        names=names_now(ledger),
        subjects=groups if q else usual_first(groups),
        not_now=unavailable_reasons(ledger, hat, [act for group in groups for act in group.acts]),
        subject_of=heading_of_act,
        asked=q,
        waiting=shared.drafts(ledger, hat.actor),
        table=ACTIONS,
    )


@router.get("/acts/{act}")
def blank(request: Request, ledger: CurrentLedger, hat: CurrentHat, act: str) -> Response:
    """Return the new form of an act; or first ask what it concerns, if the address does not say."""
    action = action_of(act)
    query = dict(request.query_params)
    if action.stream == PASSES:  # a slip is stored as it is typed, and a secret must not be
        return RedirectResponse(hat.link("/reading-passes"), 303)
    if "position" in action.parameters:
        return _to_correction(hat, query)
    place = choose_place(
        ledger, hat.actor, action, query, again="choose" in query, whole=act in SHEETS
    )
    if place.fields_to_ask or place.unavailable:  # the subject is not determined yet
        return render(
            request,
            "desk/place.html",
            Page(action.says),
            hat=hat,
            names=names_now(ledger),
            action=action,
            place=place,
            besides={  # the presets for the form, which that page passes on
                name: value
                for name, value in query.items()
                if name.partition(".")[0] in {*action.body.model_fields, LETTER}
            },
        )
    parameters = {name: place.codes[name] for name in action.parameters}
    if page := _other_page(ledger, hat, act, parameters, query):
        return RedirectResponse(page, 303)
    if draft := _shared_draft(ledger, hat, act, parameters, query):
        form = draft._replace(by=hat.actor)
        return render_form(
            request, ledger, hat, form, FormInput(form.typed, files=list_uploads(ledger, form))
        )
    inputs = _initial_values(request, ledger, hat, action, place.codes)
    cut, head = ledger.cut(as_of=None)
    form = Form(
        id="", by=hat.actor, act=act, place=parameters, typed=inputs, version=0,
        changed=head.recorded_at, recorded=None, opened_position=cut.position,
    )  # fmt: skip
    return render_form(request, ledger, hat, form, with_letter(ledger, hat, inputs, query))


def _initial_values(
    request: Request, ledger: Ledger, hat: Hat, action: Action, place: Mapping[str, str]
) -> list[tuple[str, str]]:
    """Return a new form's (field, value) pairs, from the URL, its subject and the regulation."""
    query = dict(request.query_params)
    choices = Choices(ledger, hat.actor, action, place)
    known_codes = dict(place)
    # Reprimands come in monthly batches. The batch in the path may be a mere default for today,
    # so the month is not prefilled from it.
    if "batch" in action.parameters:
        del known_codes["batch"]
    is_cluster_leader = hat.actor.role in LEADS
    takes_season = "season" in action.names
    if takes_season and is_cluster_leader and next_opened_season(ledger, choices.season):
        # Without an explicit season, the command would belong to next season's cluster head.
        query.setdefault("season", choices.season)
    # `query` holds only the last value of a repeated parameter, so begin with the other values.
    inputs = [
        (name, value)
        for name, value in request.query_params.multi_items()
        if name in action.body.model_fields and value != query[name]
    ]
    inputs += prefill_fields(action, choices, {**query, **known_codes})
    # Propose the deduction that the regulation sets (its tariff), if the command deducts points.
    parameters = {name: place[name] for name in action.parameters}
    charges = charges_for_form(ledger, action.name, parameters)
    inputs = with_tariff(inputs, action.name, charges, choices)
    return [*with_proposed_defaults(ledger, action.name, choices.season, inputs, query)]


def _shared_draft(
    ledger: Ledger, hat: Hat, act: str, parameters: Mapping[str, str], query: Mapping[str, str]
) -> Form | None:
    """Return the command's shared draft, or None; if a file is named, only a draft that has it."""
    if not (owner := ownership.owner(ledger, hat.actor, act, parameters)):
        return None
    if LETTER not in query:
        return shared.pending_form(ledger, owner, act, parameters)
    drafts = [form for form in shared.unfinished_drafts(ledger, hat.actor) if form.act == act]
    letters = letter_in(ledger, hat, query)
    for draft in drafts:
        if any(has_letter(ledger, draft, letter) for letter in letters):
            return draft
    return None


def _other_page(
    ledger: Ledger, hat: Hat, act: str, parameters: Mapping[str, str], query: Mapping[str, str]
) -> str:
    """Return the URL of a command's sheet, or of a ballot prefilled from minutes; else ""."""
    presets = {name: value for name, value in query.items() if name not in parameters}
    if sheet := SHEETS.get(act):
        suffix = f"?{urlencode(presets)}" if presets else ""
        return hat.link(sheet.path.format(**parameters)) + suffix
    # A ballot for which only the award (`level`) is given can be read from minutes in the inbox.
    if act != AWARD_BALLOT or presets.keys() != {"level"}:
        return ""
    level = presets["level"]
    files = (file for bundle in waiting_files(ledger, hat.actor) for file in bundle)
    minutes = [file for file in files if file.place == parameters and level in dict(file.ballots)]
    return ballot_form_url(ledger, hat, minutes[0], level) if len(minutes) == 1 else ""


def _to_correction(hat: Hat, place: Mapping[str, str]) -> Response:
    """Redirect a command on an event to the correction pages, so that nobody types a position."""
    position = parse_position(place.get("position", ""))
    return RedirectResponse(hat.link(f"/corrections/{position or ''}".rstrip("/")), 303)


def render_form(
    request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput
) -> Response:
    """Return a form's page with its current values and validation errors.

    A stored draft always opens: if its subject no longer exists, the page shows the error and
    the plain fields.
    """
    try:
        return _form_page(request, ledger, hat, form, form_data)
    except (Refused, Unknown, NotAllowed) as refusal:
        if not form.id:
            raise
        action = action_of(form.act)
        names = names_over_time(ledger, None, None)
        fields = draw_fields(action.body, FormInput(form.typed, files=[*form_data.files.values()]))
        reason = FormField(REASON, "line", "Nhầm ở chỗ nào?", value=form_data.value(REASON))
        return render(
            request, "desk/stranded.html", Page(action.says), hat=hat, names=names, form=form,
            action=action, refusal=reword_for_officials(refusal.says, names),
            fields=[field for field in (reason, *fields) if field.has_input],
        )  # fmt: skip


def _form_page(
    request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput
) -> Response:
    """Return a form's page: a correction form, a hand-made sheet, or a generated slip."""
    action = action_of(form.act)
    names = names_over_time(ledger, None, None)
    if "position" in action.parameters:
        return _to_correction(hat, form.place)
    form_data.faults = {
        name: [reword_for_officials(message, names) for message in says]
        for name, says in form_data.faults.items()
    }
    if is_correction(form.typed):
        return render_correction_form(request, ledger, hat, form, form_data)
    if "source" in form_data.faults and not form_data.is_filled("source."):
        _move_missing_source_fault(ledger, hat, form, form_data)
    if sheet := SHEETS.get(form.act):
        return sheet.draw(request, ledger, hat, form, form_data)
    return _generated_page(request, ledger, hat, form, form_data, names)


def _move_missing_source_fault(ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> None:
    """Show the error about a missing `source` at the field in which this form asks for it.

    A clerk who acts for somebody must cite a source, but the command's own document can be that.
    """
    entry_place = {**on_behalf_place(dict(form.typed)), **form.place}
    if paper_field := Choices(ledger, hat.actor, action_of(form.act), entry_place).paper_needed:
        faults = dict(form_data.faults)
        faults.setdefault(paper_field, faults.pop("source"))
        form_data.faults = faults


def _with_calendar_urls(
    request: Request, form: Form, fields: Sequence[FormField]
) -> tuple[FormField, ...]:
    """Give each field of the kind `address` its full calendar subscription URL as a hint."""
    base = f"{request.base_url}calendars/{form.place.get('season')}/{form.place.get('cluster')}"
    return tuple(
        replace(field, hint=f"{base}/{field.values[0]}.ics") if field.kind == "address" else field
        for field in fields
    )


def _generated_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    form: Form,
    form_data: FormInput,
    names: Mapping[str, str],
) -> Response:
    """Return the slip proper: the page whose fields are generated from the command's model."""
    action = action_of(form.act)
    # If all rows are about one unit or criterion, it becomes part of the form's subject.
    row_subjects = single_subjects(action, form_data)
    full_place = {**on_behalf_place(dict(form.typed)), **form.place, **row_subjects}
    choices = Choices(ledger, hat.actor, action, full_place).on_day(form_day(form))
    fields = without_needless_fields(
        draw_fields(action.body, form_data, choices=choices), row_subjects, choices
    )
    # Put the inputs for a custom code into a collapsed section.
    fields = with_code_folded(ledger, form.act, fields)
    fields = with_row_codes_folded(ledger, form.act, fields, form_data)
    fields = _with_calendar_urls(request, form, fields)
    subject_labels = choose_place(
        choices.ledger, hat.actor, action, {**form.place, **row_subjects}
    ).chosen_labels
    batch = batch_label(form.place.get("batch", ""))
    month = dict(form.typed).get("month")
    if month and f" {month}" in batch:  # show the batch only while the typed month matches it
        all_labels = describe_place(action, form.place, names, choices)
        subject_labels += [(label, name) for label, name in all_labels if name == batch]
    is_ballot = form.act == AWARD_BALLOT
    return render(
        request,
        "desk/ballot.html" if is_ballot else "desk/slip.html",
        Page(action.says),
        hat=hat,
        names=names,
        form=form,
        letter=request.query_params.get(LETTER),
        overdue=earliest_missed_deadline(ledger, form),
        action=action,
        fields=fields,
        place=subject_labels,
        besides=row_subjects,
        hindrance=choices.blocking_stage,
        charged=charges_for_form(ledger, form.act, form.place),
        ballot=ballot_preview(ledger, form.place["season"], choices.rules, form_data)
        if is_ballot
        else None,
        verified=cards_to_verify(ledger, form),
        without_line=units_lacking_penalty_criterion(ledger, form, choices),
        inquiries=_inquiries_to_answer(ledger, form, form_data),
        general=faults_outside_fields(fields, form_data),
        wrong=list(fields_with_faults(fields)),
        **sharing_state(ledger, form),
    )


def _inquiries_to_answer(ledger: Ledger, form: Form, form_data: FormInput) -> list[InquiryView]:
    """Return the inspector's question that an answer form names, or else the unit's open ones."""
    if form.act != "inquiry.answer":
        return []
    try:
        all_inquiries = inquiries(ledger, form.place["season"]).inquiries
    except Unknown:  # the form says so itself
        return []
    of_unit = [inquiry for inquiry in all_inquiries if inquiry.asked_of == form.place["unit"]]
    matches = [
        inquiry
        for inquiry in of_unit
        if str(inquiry.question.position) == form_data.value("inquiry")
    ]
    return matches or [inquiry for inquiry in of_unit if inquiry.is_waiting]


def action_of(act: str) -> Action:
    """Return the definition of the command with this name. Raises Unknown if there is none."""
    if act not in ACTIONS:
        raise Unknown(f"không có việc «{act[:80]}»")
    return ACTIONS[act]
