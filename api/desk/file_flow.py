"""The common workflow of uploaded tables: upload, store, preview, answer, record or discard.

Each kind of upload subclasses `FileFlow` with its parser, the body of its preview, and the step
after the preview. The preview carries a digest of what it would record. If the ledger has changed
since, the preview is shown again, so that nobody records what they have not seen. A list of units
and a season's files fit no single form, so they are recorded straight from the preview.

The preview asks about whatever is unclear in the file. The user's `answers` are stored with the
file, which is parsed again with them. A `hat` is the user in their current role, an `act` a
command's name, and `mark` the digest. A file with a `GLANCE` was "dropped" into the clerk's inbox.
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

from api.desk.forms.cited_uploads import store_paper_files
from api.desk.forms.submissions import Submission
from api.desk.hats import Hat
from api.desk.previews import ShownPreview, preview_query, updated_answers
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.desk.drafts import shared, uploads
from ledger.desk.drafts.concurrent_changes import changes_since
from ledger.desk.drafts.office_files import (
    FORM,
    KEPT_DAYS,
    OfficeFile,
    office_file,
    remove_file,
    save_file_answers,
)
from ledger.desk.forms.form_fields import FormField
from ledger.exports.workbooks.sheet import XLSX
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX
from ledger.importing.documents.inbox import GLANCE, bundle_of, share_answers
from ledger.importing.documents.recognising import UNITS
from ledger.importing.documents.table_papers import (
    drop_preset_tick,
)
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, NotAllowed, Unknown
from ledger.kernel.values import parse_position
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.annotated_copy import annotate_file
from ledger.tables.answers import Answers, Preview, parse_answers
from ledger.tables.choice_questions import NO, YES, name_in_unit_question
from ledger.tables.faults import FileFault
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES, reading_in_time

Id = Annotated[str, Path(pattern="^[0-9a-f]{16}$")]
CHECK = "summary.check"
"""The pseudo-command of a file that is only checked, and never recorded."""
_PATHS = {UNITS: "/unit-list", "season.load": "/season-files", CHECK: "/summary-check"}


def upload_address(hat: Hat, act: str, suffix: str = "") -> str:
    """Return the URL of the upload page for a command's files, with `suffix` appended."""
    return hat.link(_PATHS.get(act, f"/loads/{act}")) + suffix


def expect_clerk(hat: Hat, work: str) -> None:
    """Raise NotAllowed unless the user acts for the council's secretariat (standing body)."""
    if hat.actor.role is not Role.STANDING_BODY:
        raise NotAllowed(f"việc {work} là của {Role.STANDING_BODY.viet}")


def attachment_response(name: str, content: bytes, media_type: str = XLSX) -> Response:
    """Return a file that the browser saves under a name."""
    disposition = f"attachment; filename*=UTF-8''{quote(name)}"
    return Response(content, media_type=media_type, headers={"Content-Disposition": disposition})


def upload_page(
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
    accept_button: ClassVar[str] = "record"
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
        self.ledger = ledger
        self.hat = hat
        self.files = bundle_of(ledger, file)
        self.uploads_form = file.attachment_form(self.cited_by or file.act)
        self.address = upload_address(hat, file.act, f"/{file.id}")
        self._read(file)
        self._adopt_shared_answers(file)

    def _adopt_shared_answers(self, file: OfficeFile) -> None:
        """Turn answers given for another upload into this file's own, so they can be undone."""
        answers = dict(file.answers)
        shared_keys = {
            own_key: shared_key
            for own_key, shared_key in self._name_question_keys()
            if shared_key in answers and own_key not in answers
        }
        if not shared_keys:
            return
        answers |= {own_key: answers[shared_key] for own_key, shared_key in shared_keys.items()}
        answers = {key: value for key, value in answers.items() if key not in shared_keys.values()}
        save_file_answers(self.ledger, file, answers, file.column_meanings)
        self._read(replace(file, answers=answers))

    def _name_question_keys(self) -> list[tuple[str, str]]:
        """Return two keys for each question of the kind «which unit does this name mean?».

        The first holds the answer in this file. The second is the same in all files with that name.
        """
        faults = (*self.faults, *self.preview.answered.values())
        questions = (fault.asked for fault in faults if fault.asked)
        return [
            (question.key, f"_name {name}")
            for question in questions
            if (name := name_in_unit_question(question))
        ]

    @classmethod
    def of(cls, ledger: Ledger, hat: Hat, act: str, id_: str) -> Self:
        """Load an upload of this role. Raises Unknown if there is no such file."""
        file = office_file(ledger, id_, hat.actor)
        if file is None or file.act != act:
            reasons = f"đã ghi vào sổ, là tệp của người khác, hoặc đã quá {KEPT_DAYS} ngày"
            raise Unknown(f"không có tệp này: có thể {reasons}")
        return cls(ledger, hat.for_season(file.place.get("season")), file)

    def _read(self, file: OfficeFile) -> None:
        self.file, self.preview = file, Preview()
        with reading_in_time(file.name):
            self.read(parse_answers(file.answers, self.preview))

    @abstractmethod
    def read(self, answers: Answers) -> None:
        """Set `faults`, `state` and `lines`."""

    @abstractmethod
    def extra_fields(self) -> Sequence[FormField]:
        """Return the fields beside the table, whose values are kept with the file."""

    @abstractmethod
    def template_context(self, request: Request) -> Mapping[str, object]:
        """Return what the template needs besides this object."""

    @abstractmethod
    def accept(self, request: Request, submission: Submission) -> Response:
        """Accept the file as previewed. Raises Conflict if the ledger has changed since."""

    @property
    def plan_to_store(self) -> Mapping[str, str]:
        """Return what `accept` stores with the file's answers, to be checked when recording."""
        return {}

    def drop(self) -> None:
        """Remove the files, which their author does not want any more."""
        for file in self.files:
            remove_file(self.ledger, file)

    def files_with_faults(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return (content, errors) by file name; by default the one file, even without errors."""
        return {self.file.name: (self.file.content, self.faults)}

    @property
    def mark(self) -> str:
        """Return a digest of what would be recorded, then one of each line of the preview."""
        return " ".join(map(_digest, (self.state, *self.lines)))

    def annotated_download(self, name: str = "") -> Response:
        """Return a file as a workbook with a note at each cell that has an error."""
        name = name or self.file.name
        faulty_files = self.files_with_faults()
        if name not in faulty_files:
            raise Unknown(f"trong các tệp này không có tệp {name[:80]} có lỗi")
        content, faults = faulty_files[name]
        workbook = annotate_file(name, content, faults)
        if workbook.is_copy:
            return attachment_response(workbook.name, workbook.content)
        # A copy would lose content, so the workbook lists the errors separately («để riêng»).
        list_name = f"{workbook.name.removesuffix('.xlsx')}-de-rieng.xlsx"
        return attachment_response(list_name, workbook.content)

    def render_preview(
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
        since = parse_position(opened or request.query_params.get("outdated", ""))
        window = request.query_params.get("rows", "")
        changed_lines: list[str] | None = None  # None means that the preview was not outdated
        if seen is not None:
            seen_digests = set(seen.split())
            changed_lines = [line for line in self.lines if _digest(line) not in seen_digests]
        elif "outdated" in request.query_params:
            changed_lines = []
        preview = ShownPreview(self.preview, self.faults, self.file.answers, window, self.remarks)
        return render(
            request, self.template, Page(f"Đọc tệp {self.file.name}"),
            status=422 if refused else 200, hat=self.hat, names=names_now(self.ledger), flow=self,
            file=self.file, refused=refused, dropped=GLANCE in self.file.answers,
            preview=preview, opened=self.ledger.journal.head()[0],
            meanwhile=changes_since(self.ledger, since, self.file.place) if since else (),
            asked=[replace(f, faults=tuple(refused.get(f.name, ()))) for f in self.extra_fields()],
            moved=changed_lines,
            edited="edited" in request.query_params, **self.template_context(request),
        )  # fmt: skip

    def submit_answers(self, request: Request, submission: Submission) -> Response:
        """Store the author's answers; then show the preview again, or accept the file as shown."""
        file = self.file
        button = submission.controls.get("_do")
        if button == "drop":
            self.drop()
            upload_url = upload_address(self.hat, file.act, f"?{urlencode(dict(file.place))}")
            return RedirectResponse("/" if GLANCE in file.answers else upload_url.rstrip("?"), 303)
        answers = updated_answers(file.answers, submission)
        fields = self.extra_fields()
        mark_before_input = self.mark
        # "keep" leads to a form and a preview of its own, which show the edits.
        has_unseen_edits = self._has_edits(answers) and self.accept_button != "keep"
        upload_fields = {field.name for field in fields if field.kind == "upload"}
        text_fields = {field.name for field in fields} - upload_fields
        answers |= {name: value.strip() for name, value in submission.typed if name in text_fields}
        drop_preset_tick(answers, self.preview)  # a default tick is no consent to store the file
        save_file_answers(self.ledger, file, answers, file.column_meanings)
        self._share_name_answers(answers)
        refusals = self._store_signed_copies(submission, upload_fields, answers.get(FORM, ""))
        wants_to_accept = button == self.accept_button
        has_unseen_files = self.accept_button == "record" and submission.files
        accepts_as_shown = wants_to_accept and not has_unseen_edits and not has_unseen_files
        if not refusals and not accepts_as_shown:
            query = preview_query(submission, is_edited=wants_to_accept)
            return RedirectResponse(self.address + query, 303)
        if answers != file.answers:
            self._read(replace(file, answers=answers))
        if refusals:  # «the signed copy was not accepted», and why
            faults = {
                field: [f"Chưa nhận bản đã ký. {reasons[0]}"] for field, reasons in refusals.items()
            }
            return self.render_preview(request, faults)
        return self._accept_unless_outdated(request, submission, mark_before_input)

    def _has_edits(self, answers: Mapping[str, str]) -> bool:
        """Return whether the user changed a stored answer; a default left alone is no change."""
        default_ticks = dict.fromkeys(self.preview.confirmations, YES)
        old_answers = default_ticks | dict(self.file.answers)
        new_answers = default_ticks | dict(answers)
        differences = new_answers.items() ^ old_answers.items()
        return any(not key.startswith(DEFAULTED_PREFIX) for key, _ in differences)

    def _share_name_answers(self, answers: Mapping[str, str]) -> None:
        """Apply new answers about a unit's name to the user's other files in the inbox."""
        changes = answers.items() - self.file.answers.items()
        new_answers = {key: answer for key, answer in changes if answer != NO}
        shared_answers = {
            shared_key: new_answers[own_key]
            for own_key, shared_key in self._name_question_keys()
            if own_key in new_answers
        }
        share_answers(self.ledger, self.file, shared_answers)

    def _store_signed_copies(
        self, submission: Submission, upload_fields: set[str], draft_id: str
    ) -> dict[str, list[str]]:
        """Store or remove the documents attached to the table; return any refusals, by field.

        A removed document is also removed from the draft form that this table has filled in.
        """
        removed_field = submission.controls.get("_remove", "")
        if removed_field in upload_fields and (
            draft := shared.open_form(self.ledger, self.file.by, draft_id)
        ):
            uploads.remove(self.ledger, draft, removed_field)
        return store_paper_files(self.ledger, self.uploads_form, submission, upload_fields)

    def _accept_unless_outdated(
        self, request: Request, submission: Submission, mark_before_input: str
    ) -> Response:
        """Accept the file if it is as the user saw it; otherwise show what has changed."""
        records_now = self.accept_button == "record"
        # If a check page follows, the mark is optional and leaves out what was just typed.
        seen_mark = submission.controls.get("_mark", "" if records_now else mark_before_input)
        try:
            expected_mark = self.mark if records_now else mark_before_input
            if seen_mark == expected_mark:
                self.file = replace(self.file, answers={**self.file.answers, **self.plan_to_store})
                return self.accept(request, submission)
        except Conflict:
            self._read(self.file)
        return self.render_preview(
            request, seen=seen_mark, opened=submission.controls.get("_opened", "")
        )


def _digest(content: object) -> str:
    return sha256(repr(content).encode()).hexdigest()[:16]
