"""Slips (phiếu việc): a web form for any command, generated from the command's model.

The user picks a command («act»), then its subject (the `place`: path parameters such as
season and unit), and gets a prefilled form or the colleagues' shared draft. Commands with a
hand-made page (a «sheet») redirect there. `hat` is the user's role, and a «letter» is an
uploaded file to attach. What happens to a slip once it is submitted is in `recording`.
"""

from collections.abc import Mapping
from dataclasses import replace
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.awarding.award_ballots import AWARD_BALLOT, ballot_ahead
from api.desk.correcting.correcting_slip import correcting_slip
from api.desk.forms.beside_tables import LETTER, ballot_form, has_letter, letter_in, with_letter
from api.desk.forms.charges import charges_for_form, with_tariff
from api.desk.forms.made_codes import as_proposed, with_code_folded, with_row_codes_folded
from api.desk.forms.places import about_one, choose_place, describe_place, entered_at
from api.desk.forms.sheets import SHEETS
from api.desk.forms.subjects import not_now, subject_of, subjects, usual_first
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS, Action
from ledger.acts.rights import LEADS
from ledger.aggregates.reading_pass import STREAM as PASSES
from ledger.aggregates.reprimand import batch_named
from ledger.desk.correcting.wrong_entry import REASON, is_correction
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.uploads import list_uploads
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import overdue
from ledger.desk.forms.fields import draw_fields, elsewhere, wrong_fields
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.forms.proposals import propose_fields, without_what_stands
from ledger.desk.forms.verifying import cards_to_verify, without_tariff_line
from ledger.importing.documents.inbox import waiting_files
from ledger.kernel.refusals import NotAllowed, Refused, Unknown
from ledger.kernel.values import position_written
from ledger.ledger import Ledger
from ledger.questions.inspecting.inquiries import InquiryView, inquiries
from ledger.questions.organising.coming_season import opened_after
from ledger.questions.organising.directory import names_now, names_over_time
from ledger.questions.plain_words import for_officials

router = page_router("/desk/{hat}")


@router.get("")
def others(request: Request, ledger: Asked, hat: Worn, q: str = "") -> Response:
    """Return the acts that a role can do now, or all that match a search, and waiting forms."""
    groups = subjects(hat.actor.role, q, hat.scopes, {*filter(hat.enters, ACTIONS)})
    return render(
        request,
        "desk/acts.html",
        Page("Việc khác"),
        hat=hat,
        names=names_now(ledger),
        subjects=groups if q else usual_first(groups),
        not_now=not_now(ledger, hat, [act for group in groups for act in group.acts]),
        subject_of=subject_of,
        asked=q,
        waiting=shared.drafts(ledger, hat.actor),
        table=ACTIONS,
    )


@router.get("/acts/{act}")
def blank(request: Request, ledger: Asked, hat: Worn, act: str) -> Response:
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
    if place.asked or place.lacking:
        return render(
            request,
            "desk/place.html",
            Page(action.says),
            hat=hat,
            names=names_now(ledger),
            action=action,
            place=place,
            besides={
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
        return slip(
            request, ledger, hat, form, Filled(form.typed, files=list_uploads(ledger, form))
        )
    choices = Choices(ledger, hat.actor, action, place.codes)
    # A batch that the address does not name is only today's: it says nothing about the month.
    known_codes = {
        name: code
        for name, code in place.codes.items()
        if name != "batch" or name not in parameters
    }
    if (
        "season" in action.names
        and hat.actor.role in LEADS
        and opened_after(ledger, choices.season)
    ):
        query.setdefault("season", choices.season)  # without it, the act is the next head's
    lists = (
        pair for pair in request.query_params.multi_items() if pair[0] in action.body.model_fields
    )
    inputs = [(name, value) for name, value in lists if value != query[name]]  # all but the last
    inputs += propose_fields(action, choices, {**query, **known_codes})
    inputs = with_tariff(inputs, act, charges_for_form(ledger, act, parameters), choices)
    inputs = [*as_proposed(ledger, act, choices.season, inputs, query)]
    cut, head = ledger.cut(None)
    form = Form("", hat.actor, act, parameters, inputs, 0, head.recorded_at, None, cut.position)
    return slip(request, ledger, hat, form, with_letter(ledger, hat, inputs, query))


def _shared_draft(
    ledger: Ledger, hat: Hat, act: str, parameters: Mapping[str, str], query: Mapping[str, str]
) -> Form | None:
    """Return the command's shared draft, or None; if a file is named, only a draft that has it."""
    if not (owner := shared.owner(ledger, hat.actor, act, parameters)):
        return None
    if LETTER not in query:
        return shared.waiting(ledger, owner, act, parameters)
    drafts = [form for form in shared.unfinished_drafts(ledger, hat.actor) if form.act == act]
    letters = letter_in(ledger, hat, query)
    return next((f for f in drafts for letter in letters if has_letter(ledger, f, letter)), None)


def _other_page(
    ledger: Ledger, hat: Hat, act: str, parameters: Mapping[str, str], query: Mapping[str, str]
) -> str:
    """Return the URL of a command's sheet, or of a ballot prefilled from minutes; else ""."""
    besides = {n: v for n, v in query.items() if n not in parameters}
    if sheet := SHEETS.get(act):
        return hat.link(sheet.path.format(**parameters)) + (
            f"?{urlencode(besides)}" if besides else ""
        )
    if act != AWARD_BALLOT or besides.keys() != {"level"}:
        return ""
    files = (file for bundle in waiting_files(ledger, hat.actor) for file in bundle)
    minutes = [f for f in files if f.place == parameters and besides["level"] in dict(f.ballots)]
    return ballot_form(ledger, hat, minutes[0], besides["level"]) if len(minutes) == 1 else ""


def _to_correction(hat: Hat, place: Mapping[str, str]) -> Response:
    """Redirect a command on an event to the correction pages, so that nobody types a position."""
    position = position_written(place.get("position", ""))
    return RedirectResponse(hat.link(f"/corrections/{position or ''}".rstrip("/")), 303)


def slip(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled) -> Response:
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
        fields = draw_fields(action.body, Filled(form.typed, files=[*form_data.files.values()]))
        reason = FormField(REASON, "line", "Nhầm ở chỗ nào?", value=form_data.value(REASON))
        return render(
            request, "desk/stranded.html", Page(action.says), hat=hat, names=names, form=form,
            action=action, refusal=for_officials(refusal.says, names),
            fields=[field for field in (reason, *fields) if field.filled],
        )  # fmt: skip


def _form_page(
    request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: Filled
) -> Response:
    """Return the page that a form has: that of a correction, a sheet or a slip."""
    action = action_of(form.act)
    names = names_over_time(ledger, None, None)
    if "position" in action.parameters:
        return _to_correction(hat, form.place)
    form_data.faults = {
        name: [for_officials(message, names) for message in says]
        for name, says in form_data.faults.items()
    }
    if is_correction(form.typed):
        return correcting_slip(request, ledger, hat, form, form_data)
    if "source" in form_data.faults and not form_data.is_filled("source."):
        entry_place = {**entered_at(dict(form.typed)), **form.place}
        if paper := Choices(
            ledger, hat.actor, action, entry_place
        ).paper_needed:  # it may be its own
            says = form_data.faults.pop("source")
            form_data.faults.setdefault(paper, says)
    if sheet := SHEETS.get(form.act):
        return sheet.draw(request, ledger, hat, form, form_data)
    besides = about_one(action, form_data)
    at_place = {**entered_at(dict(form.typed)), **form.place, **besides}
    choices = Choices(ledger, hat.actor, action, at_place)
    fields = without_what_stands(
        draw_fields(action.body, form_data, choices=choices), besides, choices
    )
    fields = with_code_folded(ledger, form.act, fields)
    fields = with_row_codes_folded(ledger, form.act, fields, form_data)
    calendar_url = (
        f"{request.base_url}calendars/{form.place.get('season')}/{form.place.get('cluster')}"
    )
    fields = tuple(
        replace(field, hint=f"{calendar_url}/{field.values[0]}.ics")
        if field.kind == "address"
        else field
        for field in fields
    )
    place = choose_place(ledger, hat.actor, action, {**form.place, **besides}).named
    batch = batch_named(form.place.get("batch", ""))
    month = dict(form.typed).get("month")
    if month and f" {month}" in batch:  # another month makes it another batch
        place += [
            part for part in describe_place(action, form.place, names, choices) if part[1] == batch
        ]
    votes = form.act == AWARD_BALLOT
    return render(
        request,
        "desk/ballot.html" if votes else "desk/slip.html",
        Page(action.says),
        hat=hat,
        names=names,
        form=form,
        letter=request.query_params.get(LETTER),
        overdue=overdue(ledger, form),
        action=action,
        fields=fields,
        place=place,
        besides=besides,
        hindrance=choices.hindrance,
        charged=charges_for_form(ledger, form.act, form.place),
        ballot=ballot_ahead(ledger, form.place["season"], choices.rules, form_data)
        if votes
        else None,
        verified=cards_to_verify(ledger, form),
        without_line=without_tariff_line(ledger, form, choices),
        inquiries=_to_answer(ledger, form, form_data),
        general=elsewhere(fields, form_data),
        wrong=list(wrong_fields(fields)),
    )


def _to_answer(ledger: Ledger, form: Form, form_data: Filled) -> list[InquiryView]:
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
