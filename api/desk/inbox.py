"""The clerk's inbox: upload any file, then open it to reach the right preview or form.

Each file's type is guessed on upload (its `glance`), and the clerk can override the guess.
A table goes to the preview of the command («act») that it feeds. Any other document
(«paper») opens that command's form, prefilled from its text and with the file attached.

The clerk works for the council's secretariat, and often enters a document on behalf of its author.
`hat` is the user's role, a `place` is a command's subject (season, cluster, unit), a `bundle` is a
group of files that are recorded together, and a file's `head` is the text above its tables.
"""

from collections.abc import Mapping

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.file_flow import Id, expect_clerk, upload_address
from api.desk.forms.cited_uploads import ballot_form_url, manual_form_url, paper_field_for_role
from api.desk.forms.places import Place, choose_place
from api.desk.forms.sheets import SHEETS
from api.desk.forms.submissions import SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.office_files import ReceivedUpload
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.guard import is_open
from ledger.desk.drafts.office_files import (
    assign_file_to_act,
    office_file,
    remove_file,
    save_file_answers,
)
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.on_behalf import representable_bodies
from ledger.importing.documents import proposals, ratings, reprimands
from ledger.importing.documents.inbox import (
    GLANCE,
    DroppedFile,
    drop_files,
    needs_confirming,
    paragraphs,
    waiting_files,
)
from ledger.importing.documents.letter_fields import (
    quote_paragraphs,
    ruled_points,
    suggested_fields,
)
from ledger.importing.documents.letters import dispute_awaiting_claim
from ledger.importing.documents.minutes.council_minutes import (
    is_council_minutes,
    ruling_on,
    vote_on_ruling,
)
from ledger.importing.documents.recognising import (
    DISAGREEMENT,
    KIND_LABELS,
    LETTER_PATTERNS,
    POSITION,
    REGULATION,
    UNITS,
    FileSummary,
)
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import UNIT_ACT
from ledger.importing.documents.table_papers import as_letter_attachment, fields_from_heads
from ledger.kernel.refusals import Invalid, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import council_of, names_now

router = page_router("/desk/{hat}")

_INBOX_URL = "/#inbox"
_GONE = "tệp này không còn chờ ghi: đã ghi vào sổ, đã bỏ, hoặc gửi đã lâu"

USUAL_PAPERS = {act: says for act, (says, _) in LETTER_PATTERNS.items()} | {
    reviews.ACT: "biên bản, điểm rà soát của cụm, khối",
    UNIT_ACT: "báo cáo tự chấm điểm của đơn vị",
    ratings.UNIT_RATINGS_ACT: "thông báo xếp loại tổ chức đảng",
    "dispute.decide": "kết luận của Hội đồng về kiến nghị",
}
"""The kinds of papers that offices usually get, by the act that records each."""


@router.post("/inbox")
def take(ledger: CurrentLedger, hat: CurrentHat, sent: ReceivedUpload) -> Response:
    """Keep the files, and lead to their list."""
    expect_clerk(hat, "nhận tệp của các nơi")
    if sent.fault:
        raise Invalid(sent.fault)
    drop_files(ledger, hat.actor, sent.files)
    return RedirectResponse(_INBOX_URL, 303)


@router.get("/inbox/{id}")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Lead to a file's preview; ask what it is if that is unclear, or with `choose`."""
    file, bundle = _waiting_file(ledger, hat, id)
    if form_url := _requested_form_url(ledger, hat, file, request.query_params):
        return RedirectResponse(form_url, 303)
    names = names_now(ledger)
    wants_to_choose = "choose" in request.query_params
    # The command whose form would be filled in by hand: the clerk's choice, or else a guess.
    manual_act = request.query_params.get("as") or file.glance.manual_act
    if manual_act == reprimands.ACT and needs_confirming(ledger, hat.actor, file):
        # This reprimand may name more units or be recorded already, so preview it like a table.
        file = file._replace(glance=file.glance._replace(kind=manual_act))
    elif manual_act in USUAL_PAPERS and not wants_to_choose:
        _remember_manual_act(ledger, hat, file, manual_act)
        return RedirectResponse(_manual_form_url(ledger, hat, file, manual_act), 303)
    allowed_kinds = {
        kind: label
        for kind, label in KIND_LABELS.items()
        if kind == UNITS or hat.may(kind) or hat.may_enter(kind)
    }
    table_kind = file.glance.kind  # the command that its table feeds; empty without such a table
    must_ask = wants_to_choose or table_kind not in allowed_kinds
    place = _place_of_table(ledger, hat, file, bundle, ask_again=must_ask)
    if not (must_ask or place.fields_to_ask or place.unavailable):
        assign_file_to_act(ledger, id, table_kind, place.codes)
        return RedirectResponse(upload_address(hat, table_kind, f"/{id}"), 303)
    stored_file = office_file(ledger, id, hat.actor)
    return render(
        request, "desk/taken_for.html", Page(f"Tệp {file.name}"), hat=hat, names=names,
        file=file, place=place, kinds=allowed_kinds, usual=USUAL_PAPERS,
        text=paragraphs(stored_file) if stored_file and not table_kind else (),
        others=_acts_with_paper(hat),
    )  # fmt: skip


def _waiting_file(ledger: Ledger, hat: Hat, file_id: str) -> tuple[DroppedFile, list[DroppedFile]]:
    """Return a file of the inbox and its bundle. Raises Unknown if it is gone or has no content."""
    for bundle in waiting_files(ledger, hat.actor):
        for file in bundle:
            # An unreadable file keeps its content, and so has a digest, only if it can be attached.
            has_content = not file.glance.fault or file.glance.digest
            if file.id == file_id and has_content:
                return file, bundle
    raise Unknown(_GONE)


def _remember_manual_act(ledger: Ledger, hat: Hat, file: DroppedFile, act: str) -> None:
    """Note that a table is typed in by hand, so that recording `act` takes it out of the inbox."""
    if file.glance.kind and (stored_file := office_file(ledger, file.id, hat.actor)):
        glance = file.glance._replace(typed_as=act)
        answers = {**stored_file.answers, GLANCE: glance.json}
        save_file_answers(ledger, stored_file, answers, stored_file.column_meanings)


def _place_of_table(
    ledger: Ledger, hat: Hat, file: DroppedFile, bundle: list[DroppedFile], *, ask_again: bool
) -> Place:
    """Work out a table's subject from what it and its bundle say, and what is left to ask."""
    # A list of units has no command. Borrow one whose subject is likewise only a season.
    action = ACTIONS.get(file.glance.kind) or ACTIONS[proposals.ACT]
    bundle_codes = {  # the file's own codes come last, and so win
        name: code for member in (*bundle, file) for name, code in member.place.items() if code
    }
    codes = file.place if ask_again else bundle_codes
    return choose_place(ledger, hat.actor, action, codes, again=ask_again, whole=True)


def _manual_form_url(ledger: Ledger, hat: Hat, file: DroppedFile, act: str) -> str:
    """Return the URL of a command's form, with the file attached and values from its text."""
    if act == REGULATION:  # it has a page of its own, not a form
        return hat.link("/regulations")
    head = file.glance.head
    names = names_now(ledger)
    choices = Choices(ledger, hat.actor, ACTIONS[act], file.place)
    issuer = fields_from_heads([head], act, choices, names).get("on_behalf_of", "")
    presets = {**file.place, "on_behalf_of": issuer or file.place.get("unit", "")}
    is_from_council = act in {proposals.BALLOT, proposals.ACT} and is_council_minutes(head)
    stored_file = office_file(ledger, file.id, hat.actor)
    # A command on behalf of the council needs the minutes attached as a file.
    if stored_file and is_from_council and as_letter_attachment(stored_file):
        presets["on_behalf_of"] = council_of(ledger, choices.season)
    lines = paragraphs(stored_file) if stored_file else head.lines
    if act == DISAGREEMENT and (dispute := dispute_awaiting_claim(ledger, file.place)):
        # The unit has an open dispute already: its letter states a position there instead.
        act = POSITION
        presets = _position_presets(ledger, hat, file, dispute)
    if act == UNIT_ACT:  # a unit's report of its self-score: its heading names the unit
        presets["unit"] = head.unit_code(choices.names("unit")) or ""
    presets |= suggested_fields(act, lines, choices)
    return manual_form_url(hat, act, presets, head, names, file.id)


def _position_presets(ledger: Ledger, hat: Hat, file: DroppedFile, dispute: str) -> dict[str, str]:
    """Return the form values with which the clerk enters a unit's position in a dispute."""
    unit = file.place["unit"]
    place = {**file.place, "dispute": dispute}
    represented_bodies = representable_bodies(ledger, hat.actor, POSITION, place)
    # A unit that heads its cluster has two roles, so say that it writes as a member.
    author = unit if unit in represented_bodies else f"{unit}:MEMBER"
    return {**place, "on_behalf_of": author}


def _acts_with_paper(hat: Hat) -> dict[str, str]:
    """Return, by command, the labels of the generated forms in which a role can cite a file."""
    labels = {}
    for act, action in sorted(ACTIONS.items(), key=lambda pair: pair[1].says):
        can_cite = (hat.may(act) or hat.may_enter(act)) and paper_field_for_role(hat, act)
        # Sheets, regulations and commands on an event (at a `position`) have their own pages.
        has_own_page = act in {*SHEETS, REGULATION} or "position" in action.parameters
        if can_cite and not has_own_page:
            labels[act] = action.says
    return labels


def _requested_form_url(
    ledger: Ledger, hat: Hat, file: DroppedFile, query: Mapping[str, str]
) -> str:
    """Return the URL of the form that `?dispute=`, `?ballot=` or `?act=` asks for; else ""."""
    if dispute := query.get("dispute"):
        return _ruling_form_url(ledger, hat, file, dispute)
    if level := query.get("ballot"):
        return (
            ballot_form_url(ledger, hat, file, level) if level in dict(file.ballots) else _INBOX_URL
        )
    if (act := query.get("act")) and act in _acts_with_paper(hat):
        return manual_form_url(hat, act, file.place, file.glance.head, names_now(ledger), file.id)
    return ""


def _ruling_form_url(ledger: Ledger, hat: Hat, file: DroppedFile, dispute: str) -> str:
    """Return the URL of a dispute's decision form, prefilled from the council's minutes.

    If the dispute cannot be decided yet, return that of the form which escalates it. Return the
    inbox's URL if that is not offered, or if the minutes do not concern this undecided dispute.
    """
    matches = ((row, author) for row, author in file.undecided_disputes if row.dispute == dispute)
    row, author = next(matches, (None, ""))
    if row is None or not author:
        return _INBOX_URL
    place = {"season": file.place["season"], "dispute": dispute}
    if not is_open(ledger, "dispute.decide", place):
        return hat.offer(ledger, "dispute.escalate", **place) or _INBOX_URL
    stored_file = office_file(ledger, file.id, hat.actor)
    lines = paragraphs(stored_file) if stored_file else ()
    ruling = ruling_on(lines, author)  # the paragraphs about the dispute that `author` raised
    presets = dict(place)
    if row.unit and row.criterion:  # the dispute is about points
        choices = Choices(ledger, hat.actor, ACTIONS["dispute.decide"], place)
        presets |= ruled_points(ruling, row.unit, row.criterion, choices)
    presets |= vote_on_ruling(lines, author) | {"reasons": quote_paragraphs(ruling)}
    return manual_form_url(
        hat, "dispute.decide", presets, file.glance.head, names_now(ledger), file.id
    )


@router.post("/inbox/{id}")
def overrule(ledger: CurrentLedger, hat: CurrentHat, id: Id, sent: SubmittedForm) -> Response:  # noqa: A002
    """Store what the clerk says that a file is, or remove it."""
    file = office_file(ledger, id, hat.actor)
    place = dict(sent.typed)
    if file is None or GLANCE not in file.answers:
        raise Unknown(_GONE)
    if sent.controls.get("_do") == "drop":
        remove_file(ledger, file)
        return RedirectResponse(_INBOX_URL, 303)
    if (kind := sent.controls.get("_kind", "")) in KIND_LABELS:
        glance = FileSummary.of(file.answers[GLANCE])._replace(kind=kind, bundle="", chosen=place)
        save_file_answers(ledger, file, {GLANCE: glance.json}, {})
    return RedirectResponse(hat.link(f"/inbox/{id}"), 303)
