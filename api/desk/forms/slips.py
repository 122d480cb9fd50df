"""Slips (phiếu việc): a page for any act, drawn from the act's own model.

What happens to a slip once it is sent is in `recording`.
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
from api.desk.forms.charges import charged, with_tariff
from api.desk.forms.made_codes import as_proposed, with_code_folded, with_row_codes_folded
from api.desk.forms.places import about_one, chosen, concerned, entered_at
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
from ledger.desk.drafts.uploads import listed
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import overdue
from ledger.desk.forms.fields import drawn, elsewhere, wrong_fields
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.forms.proposals import proposed, without_what_stands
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
    found = subjects(hat.actor.role, q, hat.scopes, {*filter(hat.enters, ACTIONS)})
    return render(
        request,
        "desk/acts.html",
        Page("Việc khác"),
        hat=hat,
        names=names_now(ledger),
        subjects=found if q else usual_first(found),
        not_now=not_now(ledger, hat, [act for one in found for act in one.acts]),
        subject_of=subject_of,
        asked=q,
        waiting=shared.drafts(ledger, hat.actor),
        table=ACTIONS,
    )


@router.get("/acts/{act}")
def blank(request: Request, ledger: Asked, hat: Worn, act: str) -> Response:
    """Return the new form of an act; or first ask what it concerns, if the address does not say."""
    action = action_of(act)
    asked = dict(request.query_params)
    if action.stream == PASSES:  # a slip is stored as it is typed, and a secret must not be
        return RedirectResponse(hat.link("/reading-passes"), 303)
    if "position" in action.parameters:
        return _to_correction(hat, asked)
    place = chosen(ledger, hat.actor, action, asked, again="choose" in asked, whole=act in SHEETS)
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
                n: v
                for n, v in asked.items()
                if n.partition(".")[0] in {*action.body.model_fields, LETTER}
            },
        )
    where = {name: place.codes[name] for name in action.parameters}
    if page := _other_page(ledger, hat, act, where, asked):
        return RedirectResponse(page, 303)
    if begun := _begun(ledger, hat, act, where, asked):
        form = begun._replace(by=hat.actor)
        return slip(request, ledger, hat, form, Filled(form.typed, files=listed(ledger, form)))
    choices = Choices(ledger, hat.actor, action, place.codes)
    # A batch that the address does not name is only today's: it says nothing about the month.
    known = {n: code for n, code in place.codes.items() if n != "batch" or n not in where}
    if (
        "season" in action.names
        and hat.actor.role in LEADS
        and opened_after(ledger, choices.season)
    ):
        asked.setdefault("season", choices.season)  # without it, the act is the next head's
    lists = (
        one for one in request.query_params.multi_items() if one[0] in action.body.model_fields
    )
    typed = [(name, value) for name, value in lists if value != asked[name]]  # all but the last
    typed += proposed(action, choices, {**asked, **known})
    typed = with_tariff(typed, act, charged(ledger, act, where), choices)
    typed = [*as_proposed(ledger, act, choices.season, typed, asked)]
    cut, at = ledger.cut(None)
    form = Form("", hat.actor, act, where, typed, 0, at.recorded_at, None, cut.position)
    return slip(request, ledger, hat, form, with_letter(ledger, hat, typed, asked))


def _begun(
    ledger: Ledger, hat: Hat, act: str, where: Mapping[str, str], asked: Mapping[str, str]
) -> Form | None:
    """Return the draft that is shared at a place; for a waiting file, only one that holds it."""
    if not (owner := shared.owner(ledger, hat.actor, act, where)):
        return None
    if LETTER not in asked:
        return shared.waiting(ledger, owner, act, where)
    drafts = [form for form in shared.begun(ledger, hat.actor) if form.act == act]
    letters = letter_in(ledger, hat, asked)
    return next((f for f in drafts for one in letters if has_letter(ledger, f, one)), None)


def _other_page(
    ledger: Ledger, hat: Hat, act: str, where: Mapping[str, str], asked: Mapping[str, str]
) -> str:
    """Return the address of an act's sheet, or of a ballot whose minutes wait; else nothing."""
    besides = {n: v for n, v in asked.items() if n not in where}
    if sheet := SHEETS.get(act):
        return hat.link(sheet.path.format(**where)) + (f"?{urlencode(besides)}" if besides else "")
    if act != AWARD_BALLOT or besides.keys() != {"level"}:
        return ""
    files = (file for bundle in waiting_files(ledger, hat.actor) for file in bundle)
    minutes = [f for f in files if f.place == where and besides["level"] in dict(f.ballots)]
    return ballot_form(ledger, hat, minutes[0], besides["level"]) if len(minutes) == 1 else ""


def _to_correction(hat: Hat, place: Mapping[str, str]) -> Response:
    """Lead from the form of an act on an event to «Sửa sai», where nobody types a position."""
    position = position_written(place.get("position", ""))
    return RedirectResponse(hat.link(f"/corrections/{position or ''}".rstrip("/")), 303)


def slip(request: Request, ledger: Ledger, hat: Hat, form: Form, filled: Filled) -> Response:
    """Return the page of a form as far as it is filled in, with what is wrong.

    A stored draft always opens: if its subject is gone, with the refusal and its bare fields.
    """
    try:
        return _form_page(request, ledger, hat, form, filled)
    except (Refused, Unknown, NotAllowed) as refusal:
        if not form.id:
            raise
        action = action_of(form.act)
        names = names_over_time(ledger, None, None)
        fields = drawn(action.body, Filled(form.typed, files=[*filled.files.values()]))
        reason = FormField(REASON, "line", "Nhầm ở chỗ nào?", value=filled.value(REASON))
        return render(
            request, "desk/stranded.html", Page(action.says), hat=hat, names=names, form=form,
            action=action, refusal=for_officials(refusal.says, names),
            fields=[field for field in (reason, *fields) if field.filled],
        )  # fmt: skip


def _form_page(request: Request, ledger: Ledger, hat: Hat, form: Form, filled: Filled) -> Response:
    """Return the page that a form has: that of a correction, a sheet or a slip."""
    action = action_of(form.act)
    names = names_over_time(ledger, None, None)
    if "position" in action.parameters:
        return _to_correction(hat, form.place)
    filled.faults = {
        n: [for_officials(one, names) for one in says] for n, says in filled.faults.items()
    }
    if is_correction(form.typed):
        return correcting_slip(request, ledger, hat, form, filled)
    if "source" in filled.faults and not filled.is_filled("source."):
        entered = {**entered_at(dict(form.typed)), **form.place}
        if paper := Choices(ledger, hat.actor, action, entered).paper_needed:  # it may be its own
            says = filled.faults.pop("source")
            filled.faults.setdefault(paper, says)
    if sheet := SHEETS.get(form.act):
        return sheet.draw(request, ledger, hat, form, filled)
    besides = about_one(action, filled)
    at_place = {**entered_at(dict(form.typed)), **form.place, **besides}
    choices = Choices(ledger, hat.actor, action, at_place)
    fields = without_what_stands(drawn(action.body, filled, choices=choices), besides, choices)
    fields = with_code_folded(ledger, form.act, fields)
    fields = with_row_codes_folded(ledger, form.act, fields, filled)
    at = f"{request.base_url}calendars/{form.place.get('season')}/{form.place.get('cluster')}"
    fields = tuple(
        replace(field, hint=f"{at}/{field.values[0]}.ics") if field.kind == "address" else field
        for field in fields
    )
    place = chosen(ledger, hat.actor, action, {**form.place, **besides}).named
    batch = batch_named(form.place.get("batch", ""))
    month = dict(form.typed).get("month")
    if month and f" {month}" in batch:  # another month makes it another batch
        place += [
            part for part in concerned(action, form.place, names, choices) if part[1] == batch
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
        charged=charged(ledger, form.act, form.place),
        ballot=ballot_ahead(ledger, form.place["season"], choices.rules, filled) if votes else None,
        verified=cards_to_verify(ledger, form),
        without_line=without_tariff_line(ledger, form, choices),
        inquiries=_to_answer(ledger, form, filled),
        general=elsewhere(fields, filled),
        wrong=list(wrong_fields(fields)),
    )


def _to_answer(ledger: Ledger, form: Form, filled: Filled) -> list[InquiryView]:
    """Return for an answer's form the question that it names, or else those that are open."""
    if form.act != "inquiry.answer":
        return []
    try:
        asked = inquiries(ledger, form.place["season"]).inquiries
    except Unknown:  # the form says so itself
        return []
    own = [one for one in asked if one.asked_of == form.place["unit"]]
    named = [one for one in own if str(one.question.position) == filled.value("inquiry")]
    return named or [one for one in own if one.is_waiting]


def action_of(act: str) -> Action:
    """Return an act of the table. Unknown: there is none of this name."""
    if act not in ACTIONS:
        raise Unknown(f"không có việc «{act[:80]}»")
    return ACTIONS[act]
