"""Pages on which officials send the spreadsheet that they have, and see how it was understood.

The file then fills the act's own form, which is checked and recorded like one that was typed.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import PurePath
from typing import Annotated, NamedTuple
from urllib.parse import quote, urlencode

from fastapi import Depends, Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.bodies import LimitedRequest
from api.desk.forms.beside_tables import keep_papers
from api.desk.forms.days import DAY, overdue, recorded_papers, with_day_explained
from api.desk.forms.fields import drawn
from api.desk.forms.on_page import ON_PAGE
from api.desk.forms.places import chosen
from api.desk.forms.proposals import proposed
from api.desk.forms.sent import NAME_LENGTH, PLACE, ROWS, SentForm
from api.desk.forms.sheets import SHEETS, action_for
from api.desk.forms.slips import action_of
from api.desk.hats import Hat, Worn
from api.desk.previews import ShownPreview, back_to, said_about
from api.pages.rendering import ENVIRONMENT, Page, render
from api.problems import NotServed
from ledger.acts.act import Action
from ledger.aggregates.season import Season
from ledger.exports.workbooks.sheet import XLSX, workbook
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.office.desk import forms, shared, uploads
from ledger.office.desk.choices import Choices
from ledger.office.desk.form_fields import Filled, FormField
from ledger.office.desk.forms import Form, Typed
from ledger.office.desk.office_files import (
    KEPT_DAYS,
    OfficeFile,
    explain,
    keep_file,
    office_file,
    remove_file,
)
from ledger.office.filling import IGNORED, KINDS, FileKind, FilledForm, TableReading, read_sheets
from ledger.office.filling.filled_form import DEFAULT
from ledger.office.filling.refilling import rows_changed, without_changes
from ledger.questions.organising.directory import names_now
from ledger.tables import UnreadableFile, open_sheets
from ledger.tables.candidates import years_of
from ledger.tables.headings import plain
from ledger.tables.limits import MEGABYTE, MOST_BYTES
from ledger.tables.noted import with_notes
from ledger.tables.overruling import overruled, rulings_said
from ledger.tables.printed_sums import is_doubt
from ledger.tables.questions import Preview, answered
from ledger.tables.table import ask_for_missing

ENVIRONMENT.globals["filled_from_files"] = KINDS

router = page_router("/desk/{hat}")

Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]
_AROUND = MEGABYTE
"""What a browser sends with a file: its other fields, and the marks between them."""
_TOO_LARGE = 413
_MOST_ROWS = 2 * ROWS
"""The lines that a form holds, and as many again for titles, groups and totals."""
_FORM = "_form"
"""Among what was said about a file, the form that it filled last."""
_CHANGED = "_changed"
"""Likewise, the rows that it changed there."""
_SINGLE = frozenset({"line", "day", "radio", "select"})


class SentTable(NamedTuple):
    """A spreadsheet as a browser sent it, and what the act concerns; or why it was not read."""

    place: Mapping[str, str]
    name: str = ""
    content: bytes = b""
    fault: str = ""


async def _sent(request: Request) -> SentTable:
    """Return the file; one that is too large is refused before all of it has come."""
    place = dict(request.query_params)
    request = LimitedRequest(request, MOST_BYTES + _AROUND)
    try:
        async with request.form(max_files=1, max_fields=20) as form:
            place |= {
                name.removeprefix(PLACE): value
                for name, value in form.multi_items()
                if isinstance(value, str) and name.startswith(PLACE)
            }
            file = form.get("file")
            if file is None or isinstance(file, str) or not file.filename:
                return SentTable(place, fault="Anh/chị chưa chọn tệp nào.")
            name = PurePath(file.filename).name[-NAME_LENGTH:]
            content = await file.read()
    except NotServed as refused:
        if refused.status_code != _TOO_LARGE:
            raise
        return SentTable(place, fault=f"Tệp lớn hơn {MOST_BYTES // MEGABYTE} MB, nên không đọc.")
    return SentTable(place, name, content, "" if content else f"«{name}» là tệp rỗng.")


@router.get("/loads/{act}")
def ask(request: Request, ledger: Asked, hat: Worn, act: str) -> Response:
    """Return the page that takes a file; or its `template`; or first ask what the act concerns."""
    return _asking(request, ledger, hat, _kind(act), dict(request.query_params))


@router.post("/loads/{act}")
def take(
    request: Request,
    ledger: Asked,
    hat: Worn,
    act: str,
    sent: Annotated[SentTable, Depends(_sent)],
) -> Response:
    """Keep a file and lead to the page that shows how it was understood."""
    kind, fault = _kind(act), sent.fault
    place = {name: sent.place.get(name, "") for name in action_for(hat, act).parameters}
    if not fault:
        try:
            open_sheets(sent.name, sent.content, most_rows=_MOST_ROWS)
        except UnreadableFile as unreadable:
            fault = _why(sent.name, unreadable)
    if fault:
        return _asking(request, ledger, hat, kind, sent.place, fault)
    id_ = keep_file(
        ledger, by=hat.actor, act=act, place=place, name=sent.name, content=sent.content
    )
    return RedirectResponse(hat.link(f"/loads/{act}/{id_}"), 303)


def _why(name: str, unreadable: UnreadableFile) -> str:
    line = f", dòng {unreadable.line}" if unreadable.line else ""
    accepts = f". Cách làm: {unreadable.accepts}" if unreadable.accepts else ""
    return f"«{name}»{line}: {unreadable.says}{accepts}."


def _asking(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    kind: FileKind,
    asked: Mapping[str, str],
    fault: str = "",
) -> Response:
    action = action_for(hat, kind.act)
    place = chosen(ledger, hat.actor, action, asked, again="choose" in asked, whole=True)
    waits = bool(place.asked or place.lacking)
    if "template" in asked and not (waits or fault):
        table = kind.to_fill(Choices(ledger, hat.actor, action, place.codes))
        return attached(f"Mẫu {kind.holds}.xlsx", workbook([table]))
    return render(
        request,
        "desk/place.html" if waits else "desk/load.html",
        Page(f"Nạp {kind.holds} từ bảng tính"),
        status=422 if fault else 200,
        hat=hat,
        names=names_now(ledger),
        action=action,
        place=place,
        besides={},
        goes_to=hat.link(f"/loads/{kind.act}"),
        kind=kind,
        fault=fault,
        most=MOST_BYTES // MEGABYTE,
        kept_days=KEPT_DAYS,
    )


@router.get("/loads/{act}/{id}")
def show(request: Request, ledger: Asked, hat: Worn, act: str, id: Id) -> Response:  # noqa: A002
    """Return how a file was understood: what is read, what is left out, and all errors."""
    file = _file(ledger, hat, act, id)
    return _shown(request, ledger, hat, file)


def _shown(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    file: OfficeFile,
    *,
    reason_missing: bool = False,
    refused: Mapping[str, Sequence[str]] | None = None,
) -> Response:
    found = _Understood(ledger, hat, file)
    return render(
        request,
        "desk/loaded.html",
        Page(f"Đọc tệp {file.name}"),
        status=422 if reason_missing or refused else 200,
        hat=hat,
        names=names_now(ledger),
        action=found.action,
        place=chosen(ledger, hat.actor, found.action, file.place, whole=True).named,
        file=file,
        kind=found.kind,
        table=found.table,
        form=found.form,
        preview=ShownPreview(
            found.preview, found.table.faults, file.answers, request.query_params.get("rows", "")
        ),
        missing=[
            (*c.headings, c.name)[0] for c in found.kind.columns if c.name in found.table.missing
        ],
        asked=found.asked(ledger, refused),
        refused=refused or {},
        reason_missing=reason_missing,
        units=found.choices.names_of_units,
        kept_days=KEPT_DAYS,
    )


@router.post("/loads/{act}/{id}")
def go_on(
    request: Request,
    ledger: Asked,
    hat: Worn,
    act: str,
    id: Id,  # noqa: A002 — the word that fits
    sent: SentForm,
) -> Response:
    """Store what the author says about the file; then show it again, or fill the form with it."""
    file, do = _file(ledger, hat, act, id), sent.own.get("_do", "read")
    if do == "drop":
        remove_file(ledger, file)
        return RedirectResponse(_address(hat, act, file.place), 303)
    typed, answers = dict(sent.typed), said_about(file.answers, sent)
    changed = any(not key.startswith(DEFAULT) for key, _ in answers.items() ^ file.answers.items())
    found = _Understood(ledger, hat, replace(file, answers=answers))
    asked = found.asked(ledger)
    papers = {one.name for one in asked if one.kind == "upload"}
    said = {one.name: typed[one.name] for one in asked if one.name in typed.keys() - papers}
    answers |= said | {"reason": typed.get("reason", "")}
    explain(ledger, file, answers, file.meanings)
    if (unwanted := sent.own.get("_remove", "")) in papers and (
        begun := shared.opened_by(ledger, hat.actor, answers.get(_FORM, ""))
    ):
        uploads.remove(ledger, begun, unwanted)
    if refused := keep_papers(ledger, file.holder(act), sent, papers):
        return _shown(request, ledger, hat, replace(file, answers=answers), refused=refused)
    if do != "fill" or changed:  # what was not seen yet is shown first
        return RedirectResponse(hat.link(f"/loads/{act}/{id}") + back_to(sent), 303)
    file = replace(file, answers=answers)
    reason = typed.get("reason", "").strip()
    if found.form is None or found.table.questions:
        return RedirectResponse(hat.link(f"/loads/{act}/{id}"), 303)
    if found.form.reason_in and not reason:
        return _shown(request, ledger, hat, file, reason_missing=True)
    ticked = [(name, "1") for name in found.form.offers if typed.get(name)]
    said |= {} if act in SHEETS else {ON_PAGE: id}
    kept = [(name, value) for name, value in found.form.typed if name not in said]
    found.form.typed = [*kept, *said.items(), *ticked]
    form = _filled(ledger, hat, found, reason)
    uploads.copy_all(ledger, file.holder(act), form)
    said[_CHANGED] = rows_changed(found.before.typed, form.typed) if form.owner else "{}"
    explain(ledger, file, {**answers, **said, _FORM: form.id}, found.meanings())
    return RedirectResponse(hat.link(f"/forms/{form.id}"), 303)


@router.get("/loads/{act}/{id}/marked")
def marked(ledger: Asked, hat: Worn, act: str, id: Id) -> Response:  # noqa: A002
    """Return the file as a workbook with a note at each cell that has an error."""
    file = _file(ledger, hat, act, id)
    found = _Understood(ledger, hat, file)
    return attached(*with_notes(file.name, file.content, found.table.faults))


def attached(name: str, content: bytes, media_type: str = XLSX) -> Response:
    """Return a file that the browser saves under a name."""
    there = f"attachment; filename*=UTF-8''{quote(name)}"
    return Response(content, media_type=media_type, headers={"Content-Disposition": there})


class _Understood:
    """A file with the form that it fills; without a table in it there is no form."""

    def __init__(self, ledger: Ledger, hat: Hat, file: OfficeFile) -> None:
        self.file = file
        self.kind = _kind(file.act)
        self.action: Action = action_for(hat, file.act)
        self.preview = Preview()
        answers = answered(file.answers, self.preview)
        sheets = overruled(open_sheets(file.name, file.content, most_rows=_MOST_ROWS), answers)
        self.before = _begun(ledger, hat, self.action, file.place)
        if self.before.id == file.answers.get(_FORM):
            earlier = without_changes(self.before.typed, file.answers.get(_CHANGED, "{}"))
            self.before = self.before._replace(typed=earlier)
        self.choices = Choices(ledger, hat.actor, self.action, file.place)
        season = ledger.state(Season, self.choices.season)
        years = years_of(season.starts_on, season.ends_on) if "season" in file.place else ()
        self.table: TableReading = read_sheets(
            sheets, self.kind.columns, answers, file.meanings, years
        )
        self._lacking = self.table.missing
        self.form: FilledForm | None = None
        if not self.kind.has_layouts:
            ask_for_missing(self.table)
        if self.table.parts and (self.kind.has_layouts or not self.table.missing):
            self.form = self.kind.fill(self.table, self.choices, self.before.typed)
            self.table.name_left_out()
            differing = [says for says in self.table.remarks if is_doubt(says)]
            self.form.doubts = [*differing, *self.form.doubts]
            self.table.remarks = [r for r in self.table.remarks if r not in differing]

    def meanings(self) -> dict[str, str]:
        """Return what the office's headings mean, with those that its author has just explained."""
        names = {(*c.headings, c.name)[0]: c.name for c in self.kind.columns}
        usual = {plain(h): c.name for c in self.kind.columns for h in (c.name, *c.headings)}
        meanings = dict(self.file.meanings)
        for part in self.table.parts:
            grid, written = part.sheet.grid, Counter(plain(one.says) for one in part.headings)
            for at, says, _ in part.headings:
                means, heading = names.get(grid.meanings.get(at, ""), IGNORED), plain(says)
                before = meanings.get(heading) or usual.get(heading, IGNORED)
                is_said = at in grid.ruled_columns or means in self._lacking
                if is_said and heading and written[heading] == 1 and means != before:
                    meanings[heading] = means
        return meanings

    def asked(
        self, ledger: Ledger, faults: Mapping[str, Sequence[str]] | None = None
    ) -> list[FormField]:
        """Return the fields for what no table has: its paper, its day, and what else is needed."""
        act = self.action.name
        files = uploads.listed(ledger, self.file.holder(act))
        filled = Filled([*self.before.typed, *self.file.answers.items()], faults, files)
        found = []
        for one in drawn(self.action.body, filled, choices=self.choices):
            if one.name in recorded_papers(act):
                line = next(part for part in one.parts if part.name.endswith(".printed"))
                label = f"{one.label}: loại, số và ngày"
                found.append(replace(line, label=label, required=one.required))
                found += [
                    replace(part, seldom=False) for part in one.parts if part.kind == "upload"
                ]
            elif one.name == DAY or (one.required and one.kind in _SINGLE):
                found.append(one)
        return with_day_explained(found, act, overdue(ledger, self.before))


def _begun(ledger: Ledger, hat: Hat, action: Action, place: Mapping[str, str]) -> Form:
    """Return the form that the file goes into: the draft that others share, or a new one."""
    owner = shared.owner(ledger, hat.actor, action.name, place)
    if owner and (waiting := shared.waiting(ledger, owner, action.name, place)):
        return waiting._replace(by=hat.actor)
    typed = proposed(action, Choices(ledger, hat.actor, action, place), place)
    cut, at = ledger.cut(None)
    return Form(
        "", hat.actor, action.name, place, typed, 0, at.recorded_at, None, cut.position, owner=owner
    )


def _filled(ledger: Ledger, hat: Hat, found: _Understood, reason: str) -> Form:
    """Store the form with the content of the file; a shared draft keeps its other fields."""
    filled, before = found.form, found.before
    if filled is None:
        raise Unknown("tệp không có bảng nào để đưa vào phiếu")
    typed = [field for field in _with_reason(filled, reason) if field[0] != forms.OVERRULED]
    # Figures of another file may stay in a shared draft, and so do its rulings.
    others = [] if found.kind.replaces_draft else before.rulings
    others = [says for says in others if not says.startswith(f"{found.file.name},")]
    rulings = [*others, *rulings_said(found.preview)] or ([""] if before.rulings else [])
    typed += [(forms.OVERRULED, says) for says in rulings]
    file = found.file
    if before.owner is None:
        return forms.keep(
            ledger,
            by=hat.actor,
            act=file.act,
            place=file.place,
            typed=typed,
            id=file.answers.get(_FORM),
            opened=before.opened,
        )
    seen = shared.saves(ledger, before) if before.id else 0
    return shared.save(
        ledger,
        by=hat.actor,
        act=file.act,
        place=file.place,
        owner=before.owner,
        typed=typed,
        page=shared.OpenedPage(file.id, seen, (), before.id),
        begun_with=lambda: before.typed,
        opened=before.opened,
    )


def _with_reason(filled: FilledForm, reason: str) -> Typed:
    """Return the fields with the reason for what differs, beside what the file says there."""
    values = dict(filled.typed)
    added = {
        name: f"{reason}. {values[name]}" if values.get(name) else reason
        for name in filled.reason_in
    }
    return [*((n, v) for n, v in filled.typed if n not in added), *added.items()]


def _file(ledger: Ledger, hat: Hat, act: str, id: str) -> OfficeFile:  # noqa: A002
    file = office_file(ledger, id, hat.actor)
    if file is None or file.act != act:
        raise Unknown(
            f"không có tệp này: có thể là tệp của người khác, hoặc đã quá {KEPT_DAYS} ngày"
        )
    return file


def _kind(act: str) -> FileKind:
    """Return the kind of file that fills an act's form. Unknown: no file does."""
    if act not in KINDS:
        says = action_of(act).says
        raise Unknown(f"việc «{says}» không nạp từ bảng tính được; hãy điền phiếu")
    return KINDS[act]


def _address(hat: Hat, act: str, place: Mapping[str, str]) -> str:
    return hat.link(f"/loads/{act}") + (f"?{urlencode(dict(place))}" if place else "")
