"""The page on which a clerk types in a cluster's table of reviewed points from its minutes.

The typed cells are stored as the `answers` of an empty uploaded file (`OfficeFile`), so they go
through the same preview as a real upload before the command `ACT` records them. A cell is named
`unit/criterion`, or `unit/` for a unit's reason; `faults` maps cell names to error messages.

`hat` is the user's current role, a form's `place` is its season and cluster, and `Choices` has the
units and criteria on offer there.
"""

import json
from collections.abc import Iterator, Mapping
from urllib.parse import urlencode

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import CurrentLedger, page_router
from api.desk.file_flow import expect_clerk, upload_address
from api.desk.forms.cited_uploads import LETTER, letter_in
from api.desk.forms.embedded_forms import embedding_page_url
from api.desk.forms.sheets import shared_or_new_form
from api.desk.forms.submissions import SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.forms import Form
from ledger.desk.drafts.office_files import (
    OfficeFile,
    files_with_answer,
    keep_file,
    office_file,
    save_file_answers,
)
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormInput
from ledger.importing.documents.scores.reviews import ACT
from ledger.importing.documents.scores.typed_table import (
    CITATION_FIELD,
    TYPED_CELLS_KEY,
    on_cited_day,
    open_cards,
    shown_points_value,
    typed_cards,
)
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}")

PATH = "/seasons/{season}/clusters/{cluster}/review"
_NO_CELL = ""
"""Stands for the cell's name in an error about the table as a whole."""


def typing_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    form: Form,
    form_data: FormInput,
    *,
    cells: Mapping[str, str] = {},
    faults: Mapping[str, str] = {},
) -> Response:
    """Render the table as typed, or else as recorded, with a link to any unrecorded draft.

    `cells` and `faults` are those of a rejected submission. `form_data` has the command's refusals.
    """
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    status = 422 if faults else 200
    stored_table = _stored_table(request, ledger, hat, form)
    if stored_table and not cells:  # the user came back to edit it
        cells = _cells_of(stored_table)
        _, faults = typed_cards(on_cited_day(choices, cells[CITATION_FIELD]), cells)
    refusals = dict.fromkeys(says for messages in form_data.faults.values() for says in messages)
    # Cite the minutes as typed here, or else as the URL, the form or the ledger proposes.
    citation = form_data.value(CITATION_FIELD) or choices.clerk_defaults.get(CITATION_FIELD, "")
    citation = request.query_params.get("document.printed") or citation
    citation = cells.get(CITATION_FIELD, citation)
    if cells or "document.printed" in request.query_params:
        choices = on_cited_day(choices, citation)
    return render(
        request, "desk/typed_minutes.html", Page("Rà soát điểm"), status=status,
        hat=hat, names=names_now(ledger), form=form, choices=choices, cards=open_cards(choices),
        cells=cells, faults=faults,
        wrong=[*_locate_faults(choices, faults), *((_NO_CELL, says) for says in refusals)],
        paper=citation, goes_to=_submit_url(request, hat, form, stored_table),
        preview=embedding_page_url(ledger, hat, form),
        shown=shown_points_value(choices),  # sent back, to detect points that change meanwhile
        left=None if cells else _unfinished_table(ledger, hat, form),
    )  # fmt: skip


def _cells_of(table: OfficeFile) -> dict[str, str]:
    cells = json.loads(table.answers[TYPED_CELLS_KEY])
    return {**cells, CITATION_FIELD: table.answers[CITATION_FIELD]}


def _submit_url(request: Request, hat: Hat, form: Form, table: OfficeFile | None) -> str:
    """Return where the page is posted, passing on the upload to attach and the table to update."""
    query = {LETTER: request.query_params.get(LETTER), "table": table and table.id}
    query = {name: value for name, value in query.items() if value}
    return hat.link(PATH.format(**form.place)) + (f"?{urlencode(query)}" if query else "")


@router.post(PATH)
def take(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    season: Code,
    cluster: Code,
    sent: SubmittedForm,
) -> Response:
    """Store the table and lead to its preview; or return it with all its errors."""
    expect_clerk(hat, "ghi thay cụm, khối")
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "cluster": cluster})
    cells = {name: value.replace("\0", "").strip() for name, value in sent.typed}
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    cards, faults = typed_cards(on_cited_day(choices, cells.get(CITATION_FIELD, "")), cells)
    if not (cards or faults):
        faults[_NO_CELL] = "bảng chưa có điểm nào"  # the table has no points yet
    if not cells.get(CITATION_FIELD):
        faults[CITATION_FIELD] = "phải dẫn văn bản của cụm, khối"  # cite the cluster's document
    if faults:
        return typing_page(request, ledger, hat, form, FormInput(), cells=cells, faults=faults)
    citation = cells.pop(CITATION_FIELD)
    answers = {CITATION_FIELD: citation, TYPED_CELLS_KEY: json.dumps(cells)}
    if table := _stored_table(request, ledger, hat, form):
        save_file_answers(ledger, table, {**table.answers, **answers}, meanings={})
        table_id = table.id
    else:
        table_id = keep_file(
            ledger, by=hat.actor, act=ACT, place=form.place, name="Bảng đã gõ", content=b"",
            answers=answers,
        )  # fmt: skip
    _attach_signed_copy(request, ledger, hat, table_id)
    return RedirectResponse(upload_address(hat, ACT, f"/{table_id}"), 303)


def _attach_signed_copy(request: Request, ledger: Ledger, hat: Hat, table_id: str) -> None:
    """Attach the upload that the URL's `LETTER` names, if any, as the minutes' signed copy."""
    for copy in letter_in(ledger, hat, request.query_params):
        if table := office_file(ledger, table_id, hat.actor):
            holder = forms.store_form(ledger, table.attachment_form(ACT))
            uploads.store_upload(
                ledger, holder, "source.upload", copy.name, copy.media_type, copy.body
            )


def _locate_faults(choices: Choices, faults: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each cell with its error, which names the cell's unit and criterion."""
    cards, names = open_cards(choices), choices.names_of_units
    for cell, says in faults.items():
        unit, _, criterion = cell.partition("/")
        location = f"{names[unit]}, {cards[unit][criterion].name}: " if criterion else ""
        yield cell, location + says


def _unfinished_table(ledger: Ledger, hat: Hat, form: Form) -> OfficeFile | None:
    """Return the table that was last typed for the cluster, unless it is recorded."""
    for id_, *_, is_recorded in reversed(files_with_answer(ledger, hat.actor, TYPED_CELLS_KEY)):
        if (file := office_file(ledger, id_, hat.actor)) and file.place == form.place:
            return None if is_recorded else file
    return None


def _stored_table(request: Request, ledger: Ledger, hat: Hat, form: Form) -> OfficeFile | None:
    """Return the user's stored table that the URL's `table` names, if it is for this cluster."""
    table_id = request.query_params.get("table", "")
    file = office_file(ledger, table_id, hat.actor) if table_id.isalnum() else None
    is_typed_for_cluster = file and TYPED_CELLS_KEY in file.answers and file.place == form.place
    return file if is_typed_for_cluster else None
