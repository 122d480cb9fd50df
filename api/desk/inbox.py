"""The clerk's inbox: upload any file, then open it to reach the right preview or form.

Each file's type is guessed on upload (its `glance`), and the clerk can override the guess.
A table goes to the preview of the command («act») that it feeds. Any other document
(«paper») opens that command's form, prefilled from its text and with the file attached.
"""

from collections.abc import Mapping

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.file_flow import Id, expect_clerk, upload_address
from api.desk.forms.beside_tables import ballot_form, hand_form, paper_of
from api.desk.forms.places import choose_place
from api.desk.forms.sent import SentForm
from api.desk.forms.sheets import SHEETS
from api.desk.hats import Hat, Worn
from api.desk.office_files import Received
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.acts.guard import is_open
from ledger.desk.drafts.office_files import explain, office_file, remove_file, take_file_as
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.represented import representable_bodies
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
from ledger.importing.documents.letters import disagreement_begun
from ledger.importing.documents.minutes.council_minutes import is_minutes, ruling_on, vote_on_ruling
from ledger.importing.documents.recognising import (
    DISAGREEMENT,
    HOLDS,
    LETTERS,
    POSITION,
    REGULATION,
    UNITS,
    FileGlance,
)
from ledger.importing.documents.scores import reviews
from ledger.importing.documents.scores.self_scores import ONE
from ledger.importing.documents.table_papers import as_letter, from_heads
from ledger.kernel.refusals import Invalid, Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import council_of, names_now

router = page_router("/desk/{hat}")

_LIST, _GONE = "/#inbox", "tệp này không còn chờ ghi: đã ghi vào sổ, đã bỏ, hoặc gửi đã lâu"

USUAL = {act: says for act, (says, _) in LETTERS.items()} | {
    reviews.ACT: "biên bản, điểm rà soát của cụm, khối",
    ONE: "báo cáo tự chấm điểm của đơn vị",
    ratings.OF_UNITS: "thông báo xếp loại tổ chức đảng",
    "dispute.decide": "kết luận của Hội đồng về kiến nghị",
}
"""The kinds of papers that offices usually get, by the act that records each."""


@router.post("/inbox")
def take(ledger: Asked, hat: Worn, sent: Received) -> Response:
    """Keep the files, and lead to their list."""
    expect_clerk(hat, "nhận tệp của các nơi")
    if sent.fault:
        raise Invalid(sent.fault)
    drop_files(ledger, hat.actor, sent.files)
    return RedirectResponse(_LIST, 303)


@router.get("/inbox/{id}")
def show(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Lead to a file's preview; ask what it is if that is unclear, or with `choose`."""
    waiting = waiting_files(ledger, hat.actor)
    file, bundle = next(((f, files) for files in waiting for f in files if f.id == id), (None, []))
    if file is None or (file.glance.fault and not file.glance.digest):
        raise Unknown(_GONE)
    if form := _requested_form_url(ledger, hat, file, request.query_params):
        return RedirectResponse(form, 303)
    names = names_now(ledger)
    act = request.query_params.get("as") or file.glance.by_hand
    if act == reprimands.ACT and needs_confirming(ledger, hat.actor, file):
        file = file._replace(glance=file.glance._replace(kind=act))
    elif act in USUAL and "choose" not in request.query_params:
        if file.glance.kind and (stored_file := office_file(ledger, id, hat.actor)):
            glance = file.glance._replace(typed_as=act)  # so that it leaves the list with that act
            explain(
                ledger,
                stored_file,
                {**stored_file.answers, GLANCE: glance.written},
                stored_file.meanings,
            )
        return RedirectResponse(_manual_form_url(ledger, hat, file, act), 303)
    kinds = {
        act: says for act, says in HOLDS.items() if act == UNITS or hat.may(act) or hat.enters(act)
    }
    act = file.glance.kind
    ask_again = "choose" in request.query_params or act not in kinds
    action = ACTIONS.get(act) or ACTIONS[proposals.ACT]  # a list of units has only a season, too
    known_codes = {
        name: code for part in (*bundle, file) for name, code in part.place.items() if code
    }
    place = choose_place(
        ledger,
        hat.actor,
        action,
        file.place if ask_again else known_codes,
        again=ask_again,
        whole=True,
    )
    if not (ask_again or place.asked or place.lacking):
        take_file_as(ledger, id, act, place.codes)
        return RedirectResponse(upload_address(hat, act, f"/{id}"), 303)
    stored_file = office_file(ledger, id, hat.actor)
    return render(
        request, "desk/taken_for.html", Page(f"Tệp {file.name}"), hat=hat, names=names,
        file=file, place=place, kinds=kinds, usual=USUAL,
        text=paragraphs(stored_file) if stored_file and not file.glance.kind else (),
        others=_acts_with_paper(hat),
    )  # fmt: skip


def _manual_form_url(ledger: Ledger, hat: Hat, file: DroppedFile, act: str) -> str:
    """Return the URL of a command's form, with the file attached and values from its text."""
    if act == REGULATION:
        return hat.link("/regulations")
    head, names = file.glance.head, names_now(ledger)
    choices = Choices(ledger, hat.actor, ACTIONS[act], file.place)
    issuer = from_heads([head], act, choices, names).get("on_behalf_of", "")
    presets = {**file.place, "on_behalf_of": issuer or file.place.get("unit", "")}
    is_councils = act in {proposals.BALLOT, proposals.ACT} and is_minutes(head)
    stored_file = office_file(ledger, file.id, hat.actor)
    # An act in its name needs the paper's file.
    if stored_file and is_councils and as_letter(stored_file):
        presets["on_behalf_of"] = council_of(ledger, choices.season)
    lines = paragraphs(stored_file) if stored_file else head.lines
    if act == DISAGREEMENT and (dispute := disagreement_begun(ledger, file.place)):
        unit = file.place["unit"]
        represented_bodies = representable_bodies(
            ledger, hat.actor, POSITION, {**file.place, "dispute": dispute}
        )
        # A head has two roles here.
        author = unit if unit in represented_bodies else f"{unit}:MEMBER"
        act, presets = POSITION, {**file.place, "dispute": dispute, "on_behalf_of": author}
    if act == ONE:
        presets["unit"] = head.named(choices.names("unit")) or ""
    presets |= suggested_fields(act, lines, choices)
    return hand_form(hat, act, presets, head, names, file.id)


def _acts_with_paper(hat: Hat) -> dict[str, str]:
    """Return the labels of the commands whose form lets this role cite a file, by command."""
    labels = {}
    for act, action in sorted(ACTIONS.items(), key=lambda pair: pair[1].says):
        can_cite = (hat.may(act) or hat.enters(act)) and paper_of(hat, act)
        if can_cite and act not in {*SHEETS, REGULATION} and "position" not in action.parameters:
            labels[act] = action.says
    return labels


def _requested_form_url(
    ledger: Ledger, hat: Hat, file: DroppedFile, query: Mapping[str, str]
) -> str:
    """Return the URL of the form that `?dispute=`, `?ballot=` or `?act=` asks for; else ""."""
    if dispute := query.get("dispute"):
        return _ruling_form_url(ledger, hat, file, dispute)
    if level := query.get("ballot"):
        return ballot_form(ledger, hat, file, level) if level in dict(file.ballots) else _LIST
    if (act := query.get("act")) and act in _acts_with_paper(hat):
        return hand_form(hat, act, file.place, file.glance.head, names_now(ledger), file.id)
    return ""


def _ruling_form_url(ledger: Ledger, hat: Hat, file: DroppedFile, dispute: str) -> str:
    """Return the URL of a dispute's decision form, prefilled from the council's minutes.

    If the dispute cannot be decided yet, return that of the form which escalates it.
    """
    if not (
        author := next((raiser for row, raiser in file.undecided if row.dispute == dispute), "")
    ):
        return _LIST
    place = {"season": file.place["season"], "dispute": dispute}
    if is_open(ledger, "dispute.decide", place):
        stored_file = office_file(ledger, file.id, hat.actor)
        lines = paragraphs(stored_file) if stored_file else ()
        ruling = ruling_on(lines, author)
        row = next(r for r, _ in file.undecided if r.dispute == dispute)
        if row.unit and row.criterion:
            choices = Choices(ledger, hat.actor, ACTIONS["dispute.decide"], {**place})
            place |= ruled_points(ruling, row.unit, row.criterion, choices)
        place |= vote_on_ruling(lines, author) | {"reasons": quote_paragraphs(ruling)}
        return hand_form(hat, "dispute.decide", place, file.glance.head, names_now(ledger), file.id)
    return hat.offer(ledger, "dispute.escalate", **place) or _LIST


@router.post("/inbox/{id}")
def overrule(ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Store what the clerk says that a file is, or remove it."""
    file = office_file(ledger, id, hat.actor)
    place = dict(sent.typed)
    if file is None or GLANCE not in file.answers:
        raise Unknown(_GONE)
    if sent.own.get("_do") == "drop":
        remove_file(ledger, file)
        return RedirectResponse(_LIST, 303)
    if (kind := sent.own.get("_kind", "")) in HOLDS:
        glance = FileGlance.of(file.answers[GLANCE])._replace(kind=kind, bundle="", chosen=place)
        explain(ledger, file, {GLANCE: glance.written}, {})
    return RedirectResponse(hat.link(f"/inbox/{id}"), 303)
