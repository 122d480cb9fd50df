"""The page on which the council's secretariat previews and then imports a season's files.

The files are those that `thidua season load` takes, and the same code reads and records
them. The preview is a dry run, and the import must produce exactly the events that it
showed; `marks` are their fingerprints. A `hat` is the user's current role and organisation.
"""

import io
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from hashlib import sha256
from pathlib import Path as FilePath
from pathlib import PurePath
from tempfile import TemporaryDirectory
from typing import Annotated, NamedTuple

from fastapi import Depends
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.file_flow import FileFlow, Id, attachment_response, expect_clerk, upload_page
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.office_files import ReceivedUpload, UploadedTable
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.dry_runs import preview_ledger
from ledger.acts.policy import SEASON_LOAD
from ledger.acts.rehearsal import rehearsed_marks, with_preview_check
from ledger.desk.forms.form_fields import FormField
from ledger.importing.season_files import FaultyFiles, FileFault, SeasonLoadResult, season_load
from ledger.importing.season_files.files import LAYOUTS
from ledger.importing.season_files.season_toml import SEASON
from ledger.importing.season_files.sheets_to_fill import SEASON_TO_FILL, TITLES, fillable_workbook
from ledger.inspection.signals.override_list import overrides_foreseen
from ledger.inspection.signals.query import signals_of_preview
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.tables import FileQuestion, FileTable
from ledger.tables.answers import Answers, Preview, parse_answers
from ledger.tables.faults import questions_of
from ledger.tables.files.limits import check_unpacked

router = page_router("/desk/{hat}")

ACT = SEASON_LOAD.act
_PATH = "/season-files"


class UploadedArchive(NamedTuple):
    """The files as one archive; or why they were not taken."""

    archive: bytes = b""
    names: str = ""
    fault: str = ""


class LoadPreview(NamedTuple):
    """What a load would record, or did; or all errors of the files."""

    loaded: SeasonLoadResult | None = None
    marks: Sequence[str] = ()
    faults: Sequence[FileFault] = ()
    unjudged: Sequence[FileFault] = ()

    @property
    def mark(self) -> str:
        """Return a digest of the events that the preview shows."""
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


async def _zip_upload(upload: ReceivedUpload) -> UploadedArchive:
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in upload.files:
            await run_in_threadpool(archive.writestr, name, content)
    return UploadedArchive(
        buffer.getvalue(), ", ".join(name for name, _ in upload.files), upload.fault
    )


@router.get(_PATH)
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the page that takes the files; or one of them to fill in, if `template` names it."""
    expect_clerk(hat, f"«{SEASON_LOAD.says}»")
    name = request.query_params.get("template")
    if name == SEASON:
        return attachment_response(SEASON, SEASON_TO_FILL.encode(), "text/plain; charset=utf-8")
    if layout := next((candidate for candidate in LAYOUTS if candidate.file == name), None):
        return attachment_response(
            f"{PurePath(layout.file).stem}.xlsx", fillable_workbook(FileTable(layout))
        )
    return _page(request, ledger, hat)


@router.post(_PATH)
def take(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    sent: Annotated[UploadedArchive, Depends(_zip_upload)],
) -> Response:
    """Keep the files, and lead to what they would record."""
    expect_clerk(hat, f"«{SEASON_LOAD.says}»")
    if sent.fault:
        return _page(request, ledger, hat, fault=sent.fault)
    return UploadedTable({}, sent.names, sent.archive).store(ledger, hat, ACT, {})


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what the files would record now, or everything that is wrong with them."""
    return _SeasonFiles.of(ledger, hat, ACT, id).render_preview(request)


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: CurrentLedger, hat: CurrentHat, id: Id, name: str) -> Response:  # noqa: A002
    """Return one of the files as a workbook with a note at each cell that has an error."""
    return _SeasonFiles.of(ledger, hat, ACT, id).annotated_download(name)


@router.post(_PATH + "/{id}")
def record(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Record what the page showed; or read the files again with what their author says of them."""
    return _SeasonFiles.of(ledger, hat, ACT, id).submit_answers(request, sent)


class _SeasonFiles(FileFlow):
    """A season's files with what they would record."""

    template = "desk/season_files.html"

    def _load(self, ledger: Ledger, answers: Answers) -> SeasonLoadResult:
        author, reason = self.file.by, self.file.answers.get("correcting") or None
        with _unpack(self.file.content) as directory:
            return season_load(ledger, directory, by=author, answers=answers, correcting=reason)

    def read(self, answers: Answers) -> None:
        twin = preview_ledger(self.ledger)
        try:
            outcome = self._load(twin, answers)
        except FaultyFiles as faulty:
            self.load_preview = LoadPreview(faults=faulty.faults, unjudged=faulty.skipped_checks)
        else:
            self.load_preview = LoadPreview(outcome, rehearsed_marks(twin))
            self.lines = [f"{name}: {many}" for name, many in outcome.counts.items()]
        self.faults, self.state = self.load_preview.faults, self.load_preview.mark

    def extra_fields(self) -> Sequence[FormField]:
        label, hint = "Lý do thay điều sổ đã ghi khác tệp", "Nếu muốn thay tiêu chí, điểm tự chấm."
        reason = self.file.answers.get("correcting", "")
        return [FormField("correcting", "area", label, hint, value=reason)]

    def files_with_faults(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        with _unpack(self.file.content) as directory:
            return {
                file.name: (file.read_bytes(), [f for f in self.faults if f.file == file.name])
                for file in sorted(directory.iterdir())
                if file.name in self.load_preview.faulty_tables
            }

    def template_context(self, _request: Request) -> Mapping[str, object]:
        ledger, outcome = self.ledger, self.load_preview.loaded
        coming = outcome.events if outcome and not outcome.again else ()
        return {
            "overriding": overrides_foreseen(ledger, coming),
            "raised": signals_of_preview(ledger, coming, own_overrides=False),
            "caused": findings_caused(ledger, coming),
        }

    def accept(self, request: Request, _sent: Submission) -> Response:
        if self.faults:
            return self.render_preview(request)
        twin = with_preview_check(self.ledger, self.load_preview.marks)
        outcome = self._load(twin, parse_answers(self.file.answers, Preview()))
        page = Page("Đã ghi vào sổ")
        names = names_now(self.ledger)
        return render(
            request, "desk/season_loaded.html", page, hat=self.hat, names=names, loaded=outcome
        )


@contextmanager
def _unpack(content: bytes) -> Iterator[FilePath]:
    """Extract an archive into a temporary directory, flattening its folders."""
    with TemporaryDirectory() as name, zipfile.ZipFile(io.BytesIO(content)) as archive:
        check_unpacked(sum(part.file_size for part in archive.infolist()))
        for part in archive.infolist():
            if not part.is_dir():
                (FilePath(name) / PurePath(part.filename).name).write_bytes(archive.read(part))
        yield FilePath(name)


def _page(request: Request, ledger: Ledger, hat: Hat, fault: str = "") -> Response:
    title, templates = "Nạp năm thi đua từ tệp", {SEASON: "Năm thi đua", **TITLES}
    return upload_page(request, ledger, hat, ACT, title, fault, templates=templates)
