"""The common workflow of uploaded tables: upload, store, preview, answer, record or discard.

Each kind of upload subclasses `FileFlow` with its parser, the body of its preview, and the step
after the preview. The preview carries a digest of what it would record. If the ledger has changed
since, the preview is shown again, so that nobody records what they have not seen. A list of units
and a season's files fit no single form, so they are recorded straight from the preview.
"""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Annotated, ClassVar, Self
from urllib.parse import quote, urlencode

from fastapi import Path
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.desk.forms.beside_tables import keep_papers
from api.desk.forms.sent import Sent
from api.desk.hats import Hat
from api.desk.previews import ShownPreview, back_to, said_about
from api.pages.rendering import Page, render
from ledger.desk.drafts import shared, uploads
from ledger.desk.drafts.office_files import (
    FORM,
    KEPT_DAYS,
    OfficeFile,
    explain,
    office_file,
    remove_file,
)
from ledger.desk.drafts.overtaking import changes_since
from ledger.desk.forms.form_fields import FormField
from ledger.exports.workbooks.sheet import XLSX
from ledger.importing.documents.filled_form import DEFAULT
from ledger.importing.documents.inbox import GLANCE, read_with, tell_waiting
from ledger.importing.documents.recognising import UNITS
from ledger.importing.documents.table_papers import KEEPS, keeping_offer
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, NotAllowed, Unknown
from ledger.kernel.values import position_written
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.answers import Answers, Preview, parse_answers
from ledger.tables.candidates import NO, YES, name_asked
from ledger.tables.faults import FileFault
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES, reading_in_time
from ledger.tables.noted import with_notes

Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]
CHECK = "summary.check"
"""The pseudo-command of a file that is only checked, and never recorded."""
_PATHS = {UNITS: "/unit-list", "season.load": "/season-files", CHECK: "/summary-check"}


def upload_address(hat: Hat, act: str, suffix: str = "") -> str:
    """Return the URL of the upload page for a command's files, with `suffix` appended."""
    return hat.link(_PATHS.get(act, f"/loads/{act}")) + suffix


def expect_clerk(hat: Hat, work: str) -> None:
    """Raise NotAllowed unless the role is the standing body."""
    if hat.actor.role is not Role.STANDING_BODY:
        raise NotAllowed(f"việc {work} là của {Role.STANDING_BODY.viet}")


def attachment_response(name: str, content: bytes, media_type: str = XLSX) -> Response:
    """Return a file that the browser saves under a name."""
    disposition = f"attachment; filename*=UTF-8''{quote(name)}"
    return Response(content, media_type=media_type, headers={"Content-Disposition": disposition})


def asking_page(
    request: Request, ledger: Ledger, hat: Hat, act: str, title: str, fault: str, **context: object
) -> Response:
    """Return the upload page; `fault` says why the previous upload was rejected."""
    return render(
        request, "desk/load.html", Page(title), status=422 if fault else 200, hat=hat,
        names=names_now(ledger), goes_to=upload_address(hat, act), fault=fault,
        most=MOST_BYTES // MEGABYTE, kept_days=KEPT_DAYS, **context,
    )  # fmt: skip


class FileFlow(ABC):
    """A stored upload, parsed anew with the answers and corrections of its author."""

    template: ClassVar[str]
    """Extends `desk/previewed.html`."""
    goes_on: ClassVar[str] = "record"
    """The value of the button that accepts the file: `record`; `fill` or `keep` lead to a form."""
    cited_by: ClassVar[str] = ""
    """The command whose draft form holds the signed document; by default the file's own."""
    faults: Sequence[FileFault]
    remarks: Sequence[FileFault] = ()
    """Notes that are shown beside their rows, but are not errors."""
    state: object
    """What would be recorded."""
    lines: Sequence[str] = ()
    """`state` as Vietnamese sentences, used to show what has changed since the preview."""

    def __init__(self, ledger: Ledger, hat: Hat, file: OfficeFile) -> None:
        """Read the file, and those that were dropped with it and share its preview."""
        self.ledger, self.hat, self.files = ledger, hat, read_with(ledger, file)
        self.holder = file.holder(self.cited_by or file.act)
        self.address = upload_address(hat, file.act, f"/{file.id}")
        self._read(file)
        answers = dict(file.answers)
        shared_keys = {
            key: name for key, name in self._names_asked() if name in answers and key not in answers
        }
        # Move answers given for another upload to this file's own keys, so they can be undone.
        if shared_keys:
            answers |= {key: answers[name] for key, name in shared_keys.items()}
            answers = {
                key: answer for key, answer in answers.items() if key not in shared_keys.values()
            }
            explain(ledger, file, answers, file.meanings)
            self._read(replace(file, answers=answers))

    def _names_asked(self) -> list[tuple[str, str]]:
        """Return (key, cross-file key) for each question about an inexactly matched name."""
        questions = (f.asked for f in (*self.faults, *self.preview.answered.values()) if f.asked)
        return [
            (question.key, f"_name {name}")
            for question in questions
            if (name := name_asked(question))
        ]

    @classmethod
    def of(cls, ledger: Ledger, hat: Hat, act: str, id_: str) -> Self:
        """Load an upload of this role. Raises Unknown if there is no such file."""
        file = office_file(ledger, id_, hat.actor)
        if file is None or file.act != act:
            reasons = f"đã ghi vào sổ, là tệp của người khác, hoặc đã quá {KEPT_DAYS} ngày"
            raise Unknown(f"không có tệp này: có thể {reasons}")
        return cls(ledger, hat.about(file.place.get("season")), file)

    def _read(self, file: OfficeFile) -> None:
        self.file, self.preview = file, Preview()
        with reading_in_time(file.name):
            self.read(parse_answers(file.answers, self.preview))

    @abstractmethod
    def read(self, answers: Answers) -> None:
        """Set `faults`, `state` and `lines`."""

    @abstractmethod
    def asked(self) -> Sequence[FormField]:
        """Return the fields beside the table, whose values are kept with the file."""

    @abstractmethod
    def template_context(self, request: Request) -> Mapping[str, object]:
        """Return what the template needs besides this object."""

    @abstractmethod
    def follow(self, request: Request, submission: Sent) -> Response:
        """Accept the file as previewed. Raises Conflict if the ledger has changed since."""

    @property
    def plan_noted(self) -> Mapping[str, str]:
        """Return what `follow` stores with the file's answers, to be checked when recording."""
        return {}

    def drop(self) -> None:
        """Remove the files, which their author does not want any more."""
        for file in self.files:
            remove_file(self.ledger, file)

    def faulty(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return content and errors of each file that has some, by its name."""
        return {self.file.name: (self.file.content, self.faults)}

    @property
    def mark(self) -> str:
        """Return a digest of what would be recorded, then one of each line of the preview."""
        return " ".join(map(_digest, (self.state, *self.lines)))

    def marked(self, name: str = "") -> Response:
        """Return a file as a workbook with a note at each cell that has an error."""
        name, faulty = name or self.file.name, self.faulty()
        if name not in faulty:
            raise Unknown(f"trong các tệp này không có tệp {name[:80]} có lỗi")
        annotated_file = with_notes(name, *faulty[name])
        apart = f"{annotated_file.name.removesuffix('.xlsx')}-de-rieng.xlsx"
        return attachment_response(
            annotated_file.name if annotated_file.is_copy else apart, annotated_file.content
        )

    def shown(
        self,
        request: Request,
        refused: Mapping[str, Sequence[str]] = {},
        seen: str | None = None,
        opened: str = "",
    ) -> Response:
        """Return the preview page, with the errors in `refused` at their fields.

        If an earlier preview is outdated, `seen` is its `mark` and `opened` is the ledger's
        position when it was shown. The page then lists what has changed.
        """
        since = position_written(opened or request.query_params.get("outdated", ""))
        window = request.query_params.get("rows", "")
        seen_digests = {*(seen or "").split()}
        no_changes: list[str] | None = [] if "outdated" in request.query_params else None
        preview = ShownPreview(self.preview, self.faults, self.file.answers, window, self.remarks)
        return render(
            request, self.template, Page(f"Đọc tệp {self.file.name}"),
            status=422 if refused else 200, hat=self.hat, names=names_now(self.ledger), flow=self,
            file=self.file, refused=refused, dropped=GLANCE in self.file.answers,
            preview=preview, opened=self.ledger.journal.head()[0],
            meanwhile=changes_since(self.ledger, since, self.file.place) if since else (),
            asked=[replace(f, faults=tuple(refused.get(f.name, ()))) for f in self.asked()],
            moved=no_changes
            if seen is None
            else [line for line in self.lines if _digest(line) not in seen_digests],
            edited="edited" in request.query_params, **self.template_context(request),
        )  # fmt: skip

    def answer(self, request: Request, submission: Sent) -> Response:
        """Store the author's answers; then show the preview again, or accept the file as shown."""
        ledger, file, button = self.ledger, self.file, submission.own.get("_do")
        if button == "drop":
            self.drop()
            upload_url = upload_address(self.hat, file.act, f"?{urlencode(dict(file.place))}")
            return RedirectResponse("/" if GLANCE in file.answers else upload_url.rstrip("?"), 303)
        answers = said_about(file.answers, submission)
        fields = self.asked()
        mark = self.mark
        # Confirmations are ticked by default, so a tick that was left alone is not an edit.
        shown_answers = dict.fromkeys(self.preview.confirmations, YES) | dict(file.answers)
        changes = (
            dict.fromkeys(self.preview.confirmations, YES) | answers
        ).items() ^ shown_answers.items()
        is_edited = any(not key.startswith(DEFAULT) for key, _ in changes)
        is_edited = is_edited and self.goes_on != "keep"  # its form and preview show the edits
        papers = {field.name for field in fields if field.kind == "upload"}
        text_fields = {field.name for field in fields} - papers
        answers |= {name: value.strip() for name, value in submission.typed if name in text_fields}
        if answers.get(KEEPS) and keeping_offer({}, self.preview).value:
            del answers[KEEPS]  # a preset tick is no consent to columns that are left unread later
        explain(ledger, file, answers, file.meanings)
        new = {k: v for k, v in answers.items() - file.answers.items() if v != NO}
        tell_waiting(ledger, file, {name: new[k] for k, name in self._names_asked() if k in new})
        if (removed_field := submission.own.get("_remove", "")) in papers and (
            draft := shared.opened_by(ledger, file.by, answers.get(FORM, ""))
        ):
            uploads.remove(ledger, draft, removed_field)
        refusals = keep_papers(ledger, self.holder, submission, papers)
        records = self.goes_on == "record"
        if not refusals and (button != self.goes_on or is_edited or (records and submission.files)):
            return RedirectResponse(
                self.address + back_to(submission, is_edited=button == self.goes_on), 303
            )
        if answers != file.answers:
            self._read(replace(file, answers=answers))
        if refusals:
            return self.shown(
                request, {n: [f"Chưa nhận bản đã ký. {w[0]}"] for n, w in refusals.items()}
            )
        # If a check page follows, the mark is optional and leaves out what was just typed.
        seen_mark = submission.own.get("_mark", "" if records else mark)
        try:
            if seen_mark == (self.mark if records else mark):
                self.file = replace(self.file, answers={**self.file.answers, **self.plan_noted})
                return self.follow(request, submission)
        except Conflict:
            self._read(self.file)
        return self.shown(request, seen=seen_mark, opened=submission.own.get("_opened", ""))


def _digest(content: object) -> str:
    return sha256(repr(content).encode()).hexdigest()[:16]
