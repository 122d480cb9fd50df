"""The page on which the standing body sends its list of units: seen first, recorded as seen."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Annotated

from fastapi import Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.desk.administering.invitations import invitation_ways, invited_page
from api.desk.forms.beside_tables import keep_papers
from api.desk.forms.sent import SentForm
from api.desk.hats import Hat, Worn
from api.desk.previews import ShownPreview, back_to, said_about
from api.downloads import download
from api.pages.rendering import Page, render
from ledger.exports.workbooks.sheet import XLSX
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, NotAllowed, Unknown
from ledger.ledger import Ledger
from ledger.office.desk import forms, uploads
from ledger.office.desk.form_fields import FormField
from ledger.office.desk.office_files import (
    KEPT_DAYS,
    OfficeFile,
    explain,
    keep_file,
    office_file,
    remove_file,
)
from ledger.office.desk.paper_lines import details_in
from ledger.office.enrolment.unit_changes import ListTerms, UnitChanges, units_listed
from ledger.office.enrolment.unit_list import UNIT_LIST, read_unit_list, unit_list_template
from ledger.questions.inspecting.signatures import signatures_of
from ledger.questions.organising.directory import names_now
from ledger.tables.cells import BadCell, a_text, typed_day
from ledger.tables.faults import FileFault
from ledger.tables.limits import MEGABYTE, MOST_BYTES
from ledger.tables.questions import Preview, answered, answers_in

router = page_router("/desk/{hat}")

_ACT, _PATH = "unit-list", "/unit-list"
_TERMS = ("from_day", "document", "certificate")
_SIGNED = "document.upload"
_CITED_BY = "cluster.establish"
"""The act in whose form the signed paper waits."""
Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]


@router.get(_PATH)
def ask(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the page that takes the list."""
    return _page(request, ledger, hat, _season(hat))


@router.get(_PATH + ".xlsx")
def template(ledger: Asked, hat: Worn) -> Response:
    """Return the template, with the units that the season has."""
    season = _season(hat)
    rows = units_listed(ledger, season) if season else []
    return download(unit_list_template(rows), XLSX, UNIT_LIST.file)


@router.post(_PATH)
def take(request: Request, ledger: Asked, hat: Worn, sent: SentForm) -> Response:
    """Keep the list, and lead to what it would record."""
    season, file = _season(hat), next(iter(sent.files), None)
    if season is None or file is None:
        return _page(request, ledger, hat, season, fault="Anh/chị chưa chọn tệp nào.")
    if len(file.body) > MOST_BYTES:
        fault = f"Tệp lớn hơn {MOST_BYTES // MEGABYTE} MB, nên không đọc."
        return _page(request, ledger, hat, season, fault=fault)
    place = {"season": season}
    id_ = keep_file(ledger, by=hat.actor, act=_ACT, place=place, name=file.name, content=file.body)
    if paper := dict(sent.typed).get("document", "").strip():
        explain(ledger, _file(ledger, hat, id_), {"document": paper}, {})
    return RedirectResponse(hat.link(f"{_PATH}/{id_}"), HTTPStatus.SEE_OTHER)


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what the list would record now, or everything that is wrong with it."""
    file = _file(ledger, hat, id)
    return _preview(request, ledger, hat, file, _changes(ledger, file, file.answers))


@router.post(_PATH + "/{id}")
def record(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Record what the page showed; or read the list again with what its author says of it."""
    file, typed = _file(ledger, hat, id), dict(sent.typed)
    terms = {name: typed[name].strip() for name in _TERMS if name in typed}
    said = said_about(file.answers, sent) | terms
    explain(ledger, file, said, {})
    unseen = sent.files or answers_in(said) != answers_in(file.answers)
    file, holder = replace(file, answers=said), file.holder(_CITED_BY)
    if refused := keep_papers(ledger, holder, sent, [_SIGNED]):
        return _preview(request, ledger, hat, file, _changes(ledger, file, said), refused=refused)
    if sent.own.get("_do") != "record" or unseen:
        query = back_to(sent)
        if sent.own.get("_do") == "record":
            query += "&edited" if query else "?edited"
        return RedirectResponse(hat.link(f"{_PATH}/{file.id}") + query, HTTPStatus.SEE_OTHER)
    holder = forms.stored(ledger, holder)  # if its paper changes from now on, nothing is recorded
    changes = _changes(ledger, file, said)
    if changes.faults or not changes.changed or changes.mark != sent.own.get("_mark"):
        return _preview(request, ledger, hat, file, changes, again=True)
    try:
        enrolled = changes.record(
            invitation_ways(request, ledger).chosen(typed.get("way", "")), forms.recording(holder)
        )
    except Conflict:
        return _preview(request, ledger, hat, file, _changes(ledger, file, said), again=True)
    remove_file(ledger, file)
    says = f"Đã ghi theo danh sách: {sum(bool(u.changes) for u in changes.units.values())} đơn vị."
    return invited_page(request, ledger, hat, "Đã ghi vào sổ", enrolled, [says], changes.first)


def _changes(ledger: Ledger, file: OfficeFile, said: Mapping[str, str]) -> UnitChanges:
    answers = answered(said, Preview())
    table = read_unit_list(file.name, file.content, answers)
    day = typed_day(said.get("from_day", ""))
    if said.get("from_day") and day is None:
        fault = FileFault(
            "Ô «Từ ngày»", 0, "", "không phải là ngày", said["from_day"], "31/12/2026"
        )
        table.faults.append(fault)
    papers = {}
    for name in _TERMS[1:]:
        try:
            papers[name] = a_text(said[name]) if said.get(name) else ""
        except BadCell as bad:
            table.faults.append(FileFault("Tên văn bản", 0, "", bad.says, said[name], bad.accepts))
    document, certificate = (papers.get(name, "") for name in _TERMS[1:])
    signed = _signed(ledger, file)
    document = document or (signed.line if signed else "")
    signed_on = typed_day(details_in(document).get("date", ""))
    terms = ListTerms(day, document, certificate, signed_on, signed.sha256 if signed else None)
    return UnitChanges(
        ledger, table, file.place["season"], by=file.by, answers=answers, terms=terms
    )


def _signed(ledger: Ledger, file: OfficeFile) -> uploads.Upload | None:
    return next(iter(uploads.listed(ledger, file.holder(_CITED_BY))), None)


def _preview(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    file: OfficeFile,
    changes: UnitChanges,
    *,
    again: bool = False,
    refused: Mapping[str, Sequence[str]] | None = None,
) -> Response:
    signed, refused = _signed(ledger, file), refused or {}
    return render(
        request,
        "desk/unit_changes.html",
        Page("Danh sách đơn vị"),
        hat=hat.about(file.place["season"]),
        names=names_now(ledger),
        file=file,
        changes=changes,
        preview=ShownPreview(
            changes.answers.preview or Preview(),
            changes.faults,
            file.answers,
            request.query_params.get("rows", ""),
        ),
        again=again,
        edited="edited" in request.query_params,
        status=422 if refused else 200,
        refused=refused,
        verdicts=signatures_of(ledger, [changes.terms.file]).values(),
        signed=FormField(
            _SIGNED,
            "upload",
            "Bản đã ký",
            value=signed.name if signed else "",
            values=("", signed.line if signed else ""),
            faults=tuple(refused.get(_SIGNED, ())),
        ),
        ways=invitation_ways(request, ledger),
    )


def _page(
    request: Request, ledger: Ledger, hat: Hat, season: str | None, fault: str = ""
) -> Response:
    return render(
        request,
        "desk/unit_list.html",
        Page("Danh sách đơn vị"),
        status=422 if fault else 200,
        hat=hat,
        names=names_now(ledger),
        season=season,
        fault=fault,
    )


def _season(hat: Hat) -> str | None:
    """Return the season that the page is about. NotAllowed: this is not the standing body."""
    if hat.actor.role is not Role.STANDING_BODY:
        raise NotAllowed(f"việc gửi danh sách đơn vị là của {Role.STANDING_BODY.viet}")
    return hat.season or next(iter(hat.seasons), None)


def _file(ledger: Ledger, hat: Hat, id: str) -> OfficeFile:  # noqa: A002 — the word that fits
    file = office_file(ledger, id, hat.actor)
    if file is None or file.act != _ACT:
        raise Unknown(f"danh sách này đã ghi vào sổ, hoặc đã gửi quá {KEPT_DAYS} ngày")
    return file
