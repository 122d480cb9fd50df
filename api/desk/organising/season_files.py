"""The page on which the standing body loads a season's files: seen first, then recorded as seen.

The files are those that `thidua season load` takes, and the same code reads and records them.
"""

import io
import zipfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from copy import copy
from hashlib import sha256
from http import HTTPStatus
from pathlib import Path as FilePath
from pathlib import PurePath
from tempfile import TemporaryDirectory
from typing import Annotated, NamedTuple

from fastapi import Depends, Path
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, page_router
from api.bodies import LimitedRequest
from api.desk.forms.sent import SentForm
from api.desk.hats import Hat, Worn
from api.desk.office_files import attached
from api.desk.previews import ShownPreview, back_to, said_about
from api.pages.rendering import Page, render
from api.problems import NotServed
from ledger.acts.judging import Rehearsing, rehearsing
from ledger.acts.policy import SEASON_LOAD
from ledger.acts.rehearsal import RecordingAsSeen
from ledger.audit.signals.override_list import overrides_foreseen
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, NotAllowed, Unknown
from ledger.ledger import Ledger
from ledger.office.desk.office_files import KEPT_DAYS, OfficeFile, explain, keep_file, office_file
from ledger.office.season_files import FaultyFiles, FileFault, Loaded, season_load
from ledger.office.season_files.files import LAYOUTS, SEASON
from ledger.office.season_files.sheets_to_fill import SEASON_TO_FILL, TITLES, to_fill
from ledger.questions.organising.directory import names_now
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.tables import FileQuestion, FileTable
from ledger.tables.faults import questions_of
from ledger.tables.limits import MEGABYTE, MOST_BYTES, check_unpacked
from ledger.tables.noted import with_notes
from ledger.tables.questions import Preview, answered

router = page_router("/desk/{hat}")

ACT = SEASON_LOAD.act
_PATH = "/season-files"
_MOST_FILES = 60
"""Each unit may send its self-score as a file of its own."""
Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]


class SentFiles(NamedTuple):
    """The files as one archive; or why they were not taken."""

    archive: bytes = b""
    names: str = ""
    fault: str = ""


class LoadPreview(NamedTuple):
    """What a load would record, or did; or all errors of the files."""

    loaded: Loaded | None = None
    marks: Sequence[str] = ()
    faults: Sequence[FileFault] = ()
    unjudged: Sequence[FileFault] = ()
    preview: Preview | None = None

    @property
    def mark(self) -> str:
        """Return what identifies the events that the page shows."""
        return sha256(" ".join(self.marks).encode()).hexdigest()

    @property
    def faulty_tables(self) -> list[str]:
        """Return the names of the files with errors that can be shown as a table."""
        names = dict.fromkeys(fault.file for fault in self.faults)
        return [name for name in names if name and not name.endswith(".toml")]

    @property
    def questions(self) -> list[FileQuestion]:
        """Return what only a person can decide about the files."""
        return questions_of(self.faults)


async def _sent(request: Request) -> SentFiles:
    request = LimitedRequest(request, MOST_BYTES + MEGABYTE)
    packed = io.BytesIO()
    names: list[str] = []
    try:
        async with request.form(max_files=_MOST_FILES, max_fields=20) as form:
            with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
                for file in form.getlist("files"):
                    if not isinstance(file, str) and file.filename:
                        names.append(PurePath(file.filename).name)
                        await run_in_threadpool(archive.writestr, names[-1], await file.read())
    except NotServed as refused:
        if refused.status_code != HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
            raise
        return SentFiles(fault=f"Các tệp lớn hơn {MOST_BYTES // MEGABYTE} MB, nên không đọc.")
    if not names:
        return SentFiles(fault="Anh/chị chưa chọn tệp nào.")
    return SentFiles(packed.getvalue(), ", ".join(names))


@router.get(_PATH)
def ask(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the page that takes the files; or one of them to fill in, if `template` names it."""
    _allowed(hat)
    name = request.query_params.get("template")
    if name == SEASON:
        return attached(SEASON, SEASON_TO_FILL.encode(), "text/plain; charset=utf-8")
    if layout := next((one for one in LAYOUTS if one.file == name), None):
        return attached(f"{PurePath(layout.file).stem}.xlsx", to_fill(FileTable(layout)))
    return _page(request, ledger, hat)


@router.post(_PATH)
def take(
    request: Request, ledger: Asked, hat: Worn, sent: Annotated[SentFiles, Depends(_sent)]
) -> Response:
    """Keep the files, and lead to what they would record."""
    _allowed(hat)
    if sent.fault:
        return _page(request, ledger, hat, fault=sent.fault)
    id_ = keep_file(ledger, by=hat.actor, act=ACT, place={}, name=sent.names, content=sent.archive)
    return RedirectResponse(hat.link(f"{_PATH}/{id_}"), 303)


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what the files would record now, or everything that is wrong with them."""
    file = _file(ledger, hat, id)
    return _page(request, ledger, hat, file=file, seen=_tried(ledger, file))


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: Asked, hat: Worn, id: Id, name: str) -> Response:  # noqa: A002
    """Return one of the files as a workbook with a note at each cell that has an error."""
    file = _file(ledger, hat, id)
    faults = [fault for fault in _tried(ledger, file).faults if fault.file == name]
    with _unpacked(file.content) as directory:
        raw = next((f.read_bytes() for f in directory.iterdir() if f.name == name), None)
    if raw is None or not faults:
        raise Unknown(f"trong các tệp này không có tệp {name[:80]} có lỗi")
    return attached(*with_notes(name, raw, faults))


@router.post(_PATH + "/{id}")
def record(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Record what the page showed; or read the files again with what their author says of them."""
    file, typed = _file(ledger, hat, id), dict(sent.typed)
    answers = said_about(file.answers, sent)
    if correcting := typed.get("correcting", "").strip():
        answers["correcting"] = correcting
    if sent.own.get("_do") != "record" or answers != file.answers:
        explain(ledger, file, answers, {})
        return RedirectResponse(hat.link(f"{_PATH}/{file.id}") + back_to(sent), 303)
    seen = _tried(ledger, file)
    if seen.faults or seen.mark != sent.own.get("_mark"):
        return _page(request, ledger, hat, file=file, seen=seen)
    twin = copy(ledger)
    twin.journal = RecordingAsSeen(ledger.journal, seen.marks, ())
    try:
        loaded = _load(twin, file, Preview())
    except Conflict:
        return _page(request, ledger, hat, file=file, seen=_tried(ledger, file))
    return _page(request, ledger, hat, file=file, seen=LoadPreview(loaded), done=True)


def _tried(ledger: Ledger, file: OfficeFile) -> LoadPreview:
    """Return what the files would record, without recording it."""
    twin, preview = rehearsing(ledger), Preview()
    try:
        loaded = _load(twin, file, preview)
    except FaultyFiles as faulty:
        return LoadPreview(faults=faulty.faults, unjudged=faulty.unjudged, preview=preview)
    marks = twin.journal.marks if isinstance(twin.journal, Rehearsing) else ()
    return LoadPreview(loaded, marks, preview=preview)


def _load(ledger: Ledger, file: OfficeFile, preview: Preview) -> Loaded:
    with _unpacked(file.content) as directory:
        return season_load(
            ledger,
            directory,
            by=file.by,
            answers=answered(file.answers, preview),
            correcting=file.answers.get("correcting"),
        )


@contextmanager
def _unpacked(content: bytes) -> Iterator[FilePath]:
    """Lend a directory with the files; folders in an archive do not matter."""
    with TemporaryDirectory() as name, zipfile.ZipFile(io.BytesIO(content)) as archive:
        check_unpacked(sum(part.file_size for part in archive.infolist()))
        for part in archive.infolist():
            if not part.is_dir():
                (FilePath(name) / PurePath(part.filename).name).write_bytes(archive.read(part))
        yield FilePath(name)


def _page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    *,
    fault: str = "",
    file: OfficeFile | None = None,
    seen: LoadPreview | None = None,
    done: bool = False,
) -> Response:
    _allowed(hat)
    coming = seen.loaded.events if seen and seen.loaded and not (done or seen.loaded.again) else ()
    return render(
        request,
        "desk/season_files.html",
        Page("Nạp năm thi đua từ tệp"),
        status=422 if fault else 200,
        hat=hat,
        names=names_now(ledger),
        fault=fault,
        file=file,
        seen=seen,
        done=done,
        preview=file
        and seen
        and seen.preview
        and ShownPreview(
            seen.preview, seen.faults, file.answers, request.query_params.get("rows", "")
        ),
        overriding=overrides_foreseen(ledger, coming),
        caused=findings_caused(ledger, coming),
        wanted=[SEASON, *(layout.file for layout in LAYOUTS)],
        templates={SEASON: "Năm thi đua", **TITLES},
        most=MOST_BYTES // MEGABYTE,
        kept_days=KEPT_DAYS,
    )


def _file(ledger: Ledger, hat: Hat, id: str) -> OfficeFile:  # noqa: A002 — the word that fits
    _allowed(hat)
    file = office_file(ledger, id, hat.actor)
    if file is None or file.act != ACT:
        raise Unknown(f"không có các tệp này, hoặc đã quá {KEPT_DAYS} ngày")
    return file


def _allowed(hat: Hat) -> None:
    if hat.actor.role is not Role.STANDING_BODY:
        raise NotAllowed(f"việc «{SEASON_LOAD.says}» là của {Role.STANDING_BODY.viet}")
