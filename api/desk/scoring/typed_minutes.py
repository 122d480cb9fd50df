"""The page on which a clerk types in a cluster's table of reviewed points from its minutes.

The typed cells are stored like an uploaded file, and go through the same preview.
"""

import json
from collections.abc import Iterator, Mapping
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.file_flow import expect_clerk, upload_address
from api.desk.forms.beside_tables import LETTER, letter_in
from api.desk.forms.on_page import page_of
from api.desk.forms.sent import SentForm
from api.desk.forms.sheets import shared_or_new_form
from api.desk.hats import Hat, Worn
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import OfficeFile, explain, files_with, keep_file, office_file
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import Filled
from ledger.importing.documents.scores.reviews import ACT
from ledger.importing.documents.scores.typed_table import (
    CELLS,
    PAPER,
    open_cards,
    shown_now,
    typed_cards,
)
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}")

PATH = "/seasons/{season}/clusters/{cluster}/review"


def typing_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    form: Form,
    form_data: Filled,
    *,
    cells: Mapping[str, str] = {},
    faults: Mapping[str, str] = {},
) -> Response:
    """Return the table as it was typed, or else as the ledger has it; above it a waiting draft."""
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    status = 422 if faults else 200
    if (table := _table(request, ledger, hat, form)) and not cells:
        cells = json.loads(table.answers[CELLS]) | {PAPER: table.answers[PAPER]}
        faults = typed_cards(choices, cells)[1]
    refusals = dict.fromkeys(says for messages in form_data.faults.values() for says in messages)
    likely = form_data.value(PAPER) or choices.likely_entry.get(PAPER, "")
    query = {LETTER: request.query_params.get(LETTER), "table": table and table.id}
    query = {name: value for name, value in query.items() if value}
    return render(
        request, "desk/typed_minutes.html", Page("Rà soát điểm"), status=status,
        hat=hat, names=names_now(ledger), form=form, choices=choices, cards=open_cards(choices),
        cells=cells, faults=faults,
        wrong=[*_locate_faults(choices, faults), *(("", says) for says in refusals)],
        paper=cells.get(PAPER, request.query_params.get("document.printed") or likely),
        goes_to=hat.link(PATH.format(**form.place)) + (f"?{urlencode(query)}" if query else ""),
        preview=page_of(ledger, hat, form), shown=shown_now(choices),
        left=None if cells else _unfinished_table(ledger, hat, form),
    )  # fmt: skip


@router.post(PATH)
def take(
    request: Request, ledger: Asked, hat: Worn, season: Code, cluster: Code, sent: SentForm
) -> Response:
    """Store the table and lead to its preview; or return it with all its errors."""
    expect_clerk(hat, "ghi thay cụm, khối")
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "cluster": cluster})
    cells = {name: value.replace("\0", "").strip() for name, value in sent.typed}
    cards, faults = typed_cards(Choices(ledger, hat.actor, ACTIONS[ACT], form.place), cells)
    if not (cards or faults):
        faults[""] = "bảng chưa có điểm nào"
    if not cells.get(PAPER):
        faults[PAPER] = "phải dẫn văn bản của cụm, khối"
    if faults:
        return typing_page(request, ledger, hat, form, Filled(), cells=cells, faults=faults)
    answers = {PAPER: cells.pop(PAPER), CELLS: json.dumps(cells)}
    if table := _table(request, ledger, hat, form):
        explain(ledger, table, {**table.answers, **answers}, {})
    id_ = table.id if table else keep_file(
        ledger, by=hat.actor, act=ACT, place=form.place, name="Bảng đã gõ", content=b"",
        answers=answers,
    )  # fmt: skip
    for letter in letter_in(ledger, hat, request.query_params):
        if stored_table := office_file(ledger, id_, hat.actor):  # it waits there as the signed copy
            holder, field = forms.store_form(ledger, stored_table.holder(ACT)), "source.upload"
            uploads.keep(ledger, holder, field, letter.name, letter.kind, letter.body)
    return RedirectResponse(upload_address(hat, ACT, f"/{id_}"), 303)


def _locate_faults(choices: Choices, faults: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each cell with its error, which names the cell's unit and criterion."""
    cards, names = open_cards(choices), choices.names_of_units
    for cell, says in faults.items():
        unit, _, code = cell.partition("/")
        yield cell, f"{names[unit]}, {cards[unit][code].name}: {says}" if code else says


def _unfinished_table(ledger: Ledger, hat: Hat, form: Form) -> OfficeFile | None:
    """Return the table that was last typed for the cluster, unless it is recorded."""
    for id_, *_, is_recorded in reversed(files_with(ledger, hat.actor, CELLS)):
        if (file := office_file(ledger, id_, hat.actor)) and file.place == form.place:
            return None if is_recorded else file
    return None


def _table(request: Request, ledger: Ledger, hat: Hat, form: Form) -> OfficeFile | None:
    """Return the typed table that the address names."""
    id_ = request.query_params.get("table", "")
    file = office_file(ledger, id_, hat.actor) if id_.isalnum() else None
    return file if file and CELLS in file.answers and file.place == form.place else None
