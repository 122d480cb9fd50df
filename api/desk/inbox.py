"""The clerk's one place for files: dropping them, opening one, and saying what it is."""

from collections.abc import Mapping

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.file_flow import Id, expect_clerk, upload_address
from api.desk.forms.beside_tables import ballot_form, hand_form, paper_of
from api.desk.forms.places import chosen
from api.desk.forms.sent import SentForm
from api.desk.forms.sheets import SHEETS
from api.desk.hats import Hat, Worn
from api.desk.office_files import Received
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.acts.guard import is_open
from ledger.kernel.refusals import Invalid, Unknown
from ledger.ledger import Ledger
from ledger.office.desk.choices import Choices
from ledger.office.desk.office_files import explain, office_file, remove_file, take_file_as
from ledger.office.desk.represented import represented
from ledger.office.filling import proposals
from ledger.office.filling.council_minutes import is_minutes, vote_on_ruling
from ledger.office.filling.inbox import GLANCE, DroppedFile, drop_files, waiting_files
from ledger.office.filling.letter_fields import suggested_fields
from ledger.office.filling.letters import disagreement_begun
from ledger.office.filling.recognising import (
    DISAGREEMENT,
    HOLDS,
    LETTERS,
    POSITION,
    REGULATION,
    UNITS,
    FileGlance,
)
from ledger.office.filling.table_papers import as_paper, from_heads
from ledger.questions.organising.directory import council_of, names_now

router = page_router("/desk/{hat}")

_LIST, _GONE = "/#inbox", "tệp này không còn chờ ghi: đã ghi vào sổ, đã bỏ, hoặc gửi đã lâu"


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
    file, bundle = next(((f, of) for of in waiting for f in of if f.id == id), (None, []))
    if file is None or (file.glance.fault and not file.glance.digest):
        raise Unknown(_GONE)
    if form := _form_asked(ledger, hat, file, request.query_params):
        return RedirectResponse(form, 303)
    names = names_now(ledger)
    by_hand = {a: hand_form(hat, a, file.place, file.glance.head, names, id) for a in LETTERS}
    by_hand[REGULATION] = hat.link("/regulations")
    if file.glance.by_hand and "choose" not in request.query_params:
        act, head = file.glance.by_hand, file.glance.head
        if act == REGULATION:
            return RedirectResponse(by_hand[act], 303)
        choices = Choices(ledger, hat.actor, ACTIONS[act], file.place)
        issuer = from_heads([head], act, choices, names).get("on_behalf_of", "")
        filled = {**file.place, "on_behalf_of": issuer or file.place.get("unit", "")}
        is_councils = act in {proposals.BALLOT, proposals.ACT} and is_minutes(head)
        kept = office_file(ledger, id, hat.actor) if is_councils else None
        if kept and as_paper(kept):  # an act in the council's name needs its paper's file
            filled["on_behalf_of"] = council_of(ledger, choices.season)
        filled |= suggested_fields(act, head.lines, choices)
        if act == DISAGREEMENT and (begun := disagreement_begun(ledger, file.place)):
            unit = file.place["unit"]
            theirs = represented(ledger, hat.actor, POSITION, {**file.place, "dispute": begun})
            author = unit if unit in theirs else f"{unit}:MEMBER"  # a head has two roles here
            act, filled = POSITION, {**file.place, "dispute": begun, "on_behalf_of": author}
        return RedirectResponse(hand_form(hat, act, filled, head, names, id), 303)
    kinds = {
        act: says for act, says in HOLDS.items() if act == UNITS or hat.may(act) or hat.enters(act)
    }
    act = file.glance.kind
    again = "choose" in request.query_params or act not in kinds
    action = ACTIONS.get(act) or ACTIONS[proposals.ACT]  # a list of units has only a season, too
    given = {name: code for one in (*bundle, file) for name, code in one.place.items() if code}
    place = chosen(
        ledger, hat.actor, action, file.place if again else given, again=again, whole=True
    )
    if not (again or place.asked or place.lacking):
        take_file_as(ledger, id, act, place.codes)
        return RedirectResponse(upload_address(hat, act, f"/{id}"), 303)
    return render(
        request, "desk/taken_for.html", Page(f"Tệp {file.name}"), hat=hat, names=names,
        file=file, place=place, kinds=kinds, by_hand=by_hand, letters=LETTERS,
        others=_acts_with_paper(hat),
    )  # fmt: skip


def _acts_with_paper(hat: Hat) -> dict[str, str]:
    """Return the names of the acts on whose slip a role can cite any file, in their order."""
    return {
        act: action.says
        for act, action in sorted(ACTIONS.items(), key=lambda one: one[1].says)
        if (hat.may(act) or hat.enters(act)) and paper_of(hat, act)
        if act not in {*SHEETS, REGULATION} and "position" not in action.parameters
    }


def _form_asked(ledger: Ledger, hat: Hat, file: DroppedFile, asked: Mapping[str, str]) -> str:
    """Return the form with a file that an address asks for: of a ruling, a ballot or any act."""
    if dispute := asked.get("dispute"):
        return _ruling(ledger, hat, file, dispute)
    if level := asked.get("ballot"):
        return ballot_form(ledger, hat, file, level) if level in dict(file.ballots) else _LIST
    if (act := asked.get("act")) and act in _acts_with_paper(hat):
        return hand_form(hat, act, file.place, file.glance.head, names_now(ledger), file.id)
    return ""


def _ruling(ledger: Ledger, hat: Hat, file: DroppedFile, dispute: str) -> str:
    """Return the form of the council's decision by its minutes, or of the report before it."""
    if not (author := next((by for row, by in file.undecided if row.dispute == dispute), "")):
        return _LIST
    place = {"season": file.place["season"], "dispute": dispute}
    if is_open(ledger, "dispute.decide", place):
        place |= vote_on_ruling(file.glance.head, author)
        return hand_form(hat, "dispute.decide", place, file.glance.head, names_now(ledger), file.id)
    return hat.offer(ledger, "dispute.escalate", **place) or _LIST


@router.post("/inbox/{id}")
def overrule(ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Store what the clerk says that a file is, or remove it."""
    file, place = office_file(ledger, id, hat.actor), dict(sent.typed)
    if file is None or GLANCE not in file.answers:
        raise Unknown(_GONE)
    if sent.own.get("_do") == "drop":
        remove_file(ledger, file)
        return RedirectResponse(_LIST, 303)
    if (kind := sent.own.get("_kind", "")) in HOLDS:
        glance = FileGlance.of(file.answers[GLANCE])._replace(kind=kind, bundle="", chosen=place)
        explain(ledger, file, {GLANCE: glance.written}, {})
    return RedirectResponse(hat.link(f"/inbox/{id}"), 303)
