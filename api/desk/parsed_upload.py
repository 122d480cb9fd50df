"""The preview of an uploaded table as it was parsed, and filling a command's form from it.

A table may need other commands («acts») to be recorded first. These form its `plan`, and the user
is led through their check pages before the table's own form is filled. That form may be a shared
draft, so the rows that a file changed are undone when it is read again or replaced.

A «paper» is a cited document. A form's `typed` is its list of (field name, value), `place` a
command's path parameters, and `hat` the user in a role. A file's `answers` store the user's
choices, and the ids of the form that it filled last (`FORM`), of its latest planned command's form
(`PLANNED`), and of the form that records all of it (`TAKEN_BY`).
"""

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.desk.file_flow import FileFlow
from api.desk.forms.cited_uploads import manual_form_url
from api.desk.forms.embedded_forms import ON_PAGE
from api.desk.forms.form_trials import try_form
from api.desk.forms.places import choose_place
from api.desk.forms.sheets import SHEETS, permitted_action
from api.desk.forms.slips import action_of
from api.desk.forms.submissions import Submission
from ledger.desk.drafts import forms, ownership, shared, uploads
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.drafts.office_files import (
    ASSUMPTIONS,
    FORM,
    PLANNED,
    TAKEN_BY,
    release_files,
    save_file_answers,
)
from ledger.desk.forms.effective_dates import DAY, earliest_missed_deadline
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents import FILE_KINDS, IGNORED, FileKind, FilledForm, proposals
from ledger.importing.documents.assumptions import assumptions
from ledger.importing.documents.draft_undo import rows_changed, without_changes
from ledger.importing.documents.recognising import FileSummary
from ledger.importing.documents.scores import reviews, self_scores
from ledger.importing.documents.table_import import ASK_FOR_DAY, TableImport, with_reason
from ledger.importing.documents.table_papers import KEEP_FILE_FIELD, as_attachment
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.answers import Answers
from ledger.tables.faults import FileFault
from ledger.tables.headings import normalised_text
from ledger.tables.overruling import describe_all_rulings

_CHANGED_ROWS = "_changed"
"""The key, in a file's answers, of the rows that it changed in its form."""
_LAST_FILE_ROWS = "filled_by_file"
"""The field of a shared draft that names the last file's rows, for the next file to remove."""
_NO_CHANGES = "{}"
"""What `rows_changed` returns for equal forms; it writes JSON."""
_IN_ROW = re.compile(r"\w+\.\d+\.")


class ParsedUpload(TableImport, FileFlow):
    """A table on its preview, from which it goes into its act's form."""

    template = "desk/loaded.html"
    accept_button = "fill"

    def initial_form(self) -> Form:
        """Return the shared draft that the file goes into, less earlier imports; or a new form."""
        ledger, file = self.ledger, self.file
        owner = ownership.owner(ledger, file.by, file.act, file.place)
        draft = shared.pending_form(ledger, owner, file.act, file.place) if owner else None
        form = draft._replace(by=file.by) if draft else super().initial_form()._replace(owner=owner)
        # Undo the file that this one replaces, or else an earlier reading of this very file.
        last_file_changes = None if self.is_typed else dict(form.typed).get(_LAST_FILE_ROWS)
        was_filled_by_this_file = form.id == file.answers.get(FORM)
        this_file_changes = file.answers.get(_CHANGED_ROWS) if was_filled_by_this_file else None
        self._undone_changes = last_file_changes or this_file_changes or _NO_CHANGES
        inputs = without_changes(form.typed, self._undone_changes)
        return form._replace(typed=_without_fields(inputs, [_LAST_FILE_ROWS]))

    @property
    def _draft_holds_one_file(self) -> bool:
        """Return whether a new file replaces the last one in the draft, instead of adding to it."""
        if self.file.act == reviews.ACT:
            return self._is_review_entered_by_clerk and not self.is_typed
        if self.file.act in {self_scores.UNIT_ACT, self_scores.CLUSTER_ACT}:
            return False  # score sheets gather several files
        return self.kind.is_planned or self.file.act in {proposals.ACT, proposals.BALLOT}

    @property
    def _is_review_entered_by_clerk(self) -> bool:
        return self.file.act == reviews.ACT and self.choices.is_clerk_only

    def read(self, answers: Answers) -> None:
        """Read the table, if the role may submit its act."""
        permitted_action(self.hat, file_kind(self.file.act).act)
        super().read(answers)
        self.faults = self.table.faults
        form = self.form or FilledForm(())
        fills_stored_draft = self._draft_holds_one_file and self.base_form.id
        if fills_stored_draft and self.file.act != reviews.ACT:
            form.doubts += self._hand_typed_rows_warning(form)
        # `state` and `lines` make up the preview's digest, which shows if it has changed.
        self.state = sorted(
            (name, value) for name, value in form.typed if value and _IN_ROW.match(name)
        )
        # Each says that the ledger (sổ) or draft (bản nháp) has one value, and the file another.
        difference_lines = [
            f"{difference.label}: {source} nay có {difference.before}; tệp ghi {difference.after}"
            for source, differences in (("sổ", form.sent), ("bản nháp", form.drafted))
            for difference in differences
        ]
        self.lines = [*form.read, *form.doubts, *self.plan.difference_lines, *difference_lines]

    @property
    def _hand_typed_rows(self) -> list[str]:
        """Return the prefixes (`lines.3.`) of the draft's rows that people typed, not a file."""
        new_form = super().initial_form()
        changes = json.loads(rows_changed(new_form.typed, self.base_form.typed))
        return [row for row, (_, fields) in changes.items() if fields and _IN_ROW.match(row)]

    def _hand_typed_rows_warning(self, form: FilledForm) -> list[str]:
        """Warn that the units typed into the shared draft will be recorded with this file."""
        inputs = dict(form.typed)
        names = names_now(self.ledger)
        rows = self._hand_typed_rows
        codes = (inputs.get(f"{row}unit") or inputs.get(f"{row}organisation") for row in rows)
        units = ", ".join(dict.fromkeys(names.get(code, code) for code in codes if code))
        return [f"bản nháp đã có phần của {units}, sẽ ghi cùng tệp này"] if units else []

    def extra_fields(self) -> list[FormField]:
        """Return the plan's questions, and the fields beside the table."""
        return [*self.plan.questions, *super().extra_fields()]

    def drop(self) -> None:
        """Remove the file, and the unrecorded forms that hold nothing but its content."""
        ledger, file = self.ledger, self.file
        holds_only_a_file = self._draft_holds_one_file and not self._hand_typed_rows
        no_file_came_since = file.answers.get(TAKEN_BY) == file.answers.get(FORM)
        form_keys = (PLANNED, FORM) if holds_only_a_file and no_file_came_since else (PLANNED,)
        for key in form_keys:
            form = shared.open_form(ledger, file.by, file.answers.get(key, ""))
            if form and form.recorded is None:
                forms.remove(ledger, form)
        super().drop()

    def missed_day(self) -> date | None:
        """Return the command's first deadline that has passed, or None."""
        return earliest_missed_deadline(self.ledger, self.base_form)

    def files_with_faults(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return the content and errors of each file that has errors, by its name."""
        if len(self.files) <= 1:
            return super().files_with_faults()
        by_name = {}
        for file in self.files:
            # Files that are read together have their name appended to their sheets' names.
            suffix = f" ({file.name})"
            faults = [f for f in self.faults if f.sheet.endswith(suffix) or not f.sheet]
            if faults:
                faults = [f._replace(sheet=f.sheet.removesuffix(suffix)) for f in faults]
                by_name[file.name] = (file.content, faults)
        return by_name

    def template_context(self, _request: Request) -> Mapping[str, object]:
        """Return what the preview shows besides the table."""
        file = self.file
        head = next(iter(self.heads), FileSummary().head)
        return {
            "place": choose_place(
                self.ledger, file.by, self.action, file.place, whole=True
            ).chosen_labels,
            "form": self.form,
            "assumptions": partial(assumptions, self),
            "by_hand": manual_form_url(
                self.hat, file.act, file.place, head, names_now(self.ledger)
            ),
            "units": self.choices.names_of_units,
            "missing": self.missing_columns,
        }

    def accept(self, request: Request, submission: Submission) -> Response:
        """Lead to the check page of the plan's next command, or else of the file's own form.

        The preview is shown again while questions are open or the table is not understood.
        """
        plan, filled_form = self.plan, self.form
        if filled_form is None or self.table.questions:  # not understood yet: back to the preview
            return RedirectResponse(self.address, 303)
        if open_questions := [*plan.unanswered, *(filled_form.unanswered if plan.acts else ())]:
            refusals = {field.name: [f"Hãy trả lời «{field.label}»"] for field in open_questions}
            return self.render_preview(request, refusals)
        if plan.acts:
            is_last = filled_form.is_empty and len(plan.acts) == 1 and not plan.has_more_to_record
            return self._start_planned_act(is_last=is_last)
        if filled_form.is_empty and plan.options:
            return RedirectResponse(self.address, 303)
        return self._fill_own_form(request, submission, filled_form)

    def _fill_own_form(
        self, request: Request, submission: Submission, filled_form: FilledForm
    ) -> Response:
        """Fill the command's form from the table and the fields beside it; lead to its check."""
        side_fields = super().extra_fields()
        side_values = {field.name: field.value for field in side_fields if field.kind != "upload"}
        reason = side_values.pop("reason", "")
        keep_file = bool(side_values.pop(KEEP_FILE_FIELD, ""))
        refusals = {}
        if filled_form.reason_in and not reason:  # the file replaces points already submitted
            refusals["reason"] = ["Hãy ghi lý do thay các số đã gửi"]
        comes_from_preview = "_mark" in submission.controls
        lacks_day = any(field.name == DAY and field.required for field in side_fields)
        if comes_from_preview and lacks_day:
            refusals[DAY] = [ASK_FOR_DAY]
        if refusals:
            return self.render_preview(request, refusals)
        form = _store_form(self.ledger, self, self._form_inputs(filled_form, side_values, reason))
        self._remove_copies_of_undone_citations(form)
        self._attach(form, side_fields, keep_file=keep_file)
        uploads.copy_all(self.ledger, self.uploads_form, form)  # the signed copies
        self._link_files_to(form, filled_form, side_fields)
        return RedirectResponse(self.hat.link(f"/forms/{form.id}"), 303)

    def _form_inputs(
        self, filled_form: FilledForm, side_values: Mapping[str, str], reason: str
    ) -> Typed:
        """Add the values beside the table to `filled_form`, and return all the fields to store."""
        file = self.file
        # A blank overwrites the form's value only if the user submitted it.
        values = {
            name: value for name, value in side_values.items() if value or name in file.answers
        }
        has_editing_page = file.act in SHEETS
        if self._is_review_entered_by_clerk or not has_editing_page:
            values[ON_PAGE] = file.id  # editing the form leads back to this preview
        filled_form.typed = with_values(filled_form.typed, values)
        inputs = with_reason(filled_form, reason)
        if self._draft_holds_one_file and self.base_form.owner:
            return [*inputs, (_LAST_FILE_ROWS, rows_changed(self.base_form.typed, inputs))]
        return inputs

    def _remove_copies_of_undone_citations(self, form: Form) -> None:
        """Where another file's citation (`.printed`) was undone, remove its signed copy too."""
        is_other_files_form = form.id != self.file.answers.get(FORM)
        for name in json.loads(self._undone_changes):
            if name.endswith(".printed") and is_other_files_form:
                uploads.remove(self.ledger, form, name.replace(".printed", ".upload"))

    def _link_files_to(
        self, form: Form, filled_form: FilledForm, side_fields: Sequence[FormField]
    ) -> None:
        """Note what the file changed in `form`, and which files `form` records completely."""
        ledger, file = self.ledger, self.file
        changes = rows_changed(self.base_form.typed, form.typed) if form.owner else _NO_CHANGES
        # Part of the table has errors, belongs on another page (`links`), or was postponed.
        has_more_to_record = self.faults or filled_form.links or filled_form.waits
        unfinished_files = self.files_with_faults() if has_more_to_record else ()
        if self.kind.replaces_draft or self._draft_holds_one_file:
            release_files(ledger, form.id)  # the files that this one replaces
        notes = {
            FORM: form.id,
            _CHANGED_ROWS: changes,
            ASSUMPTIONS: "".join(assumptions(self, side_fields)),
        }
        main_file = replace(file, answers={**file.answers, **notes})
        for upload in (main_file, *self.files[1:]):
            taken_by = "" if upload.name in unfinished_files else form.id
            meanings = self.meanings() if upload.id == file.id else {}
            save_file_answers(ledger, upload, {**upload.answers, TAKEN_BY: taken_by}, meanings)

    def _start_planned_act(self, *, is_last: bool) -> Response:
        """Lead to the check of the plan's first act. The file waits until the last is recorded."""
        ledger, file = self.ledger, self.file
        act, place, inputs, papers, has_signed_copy = self.plan.acts[0]
        signed_copies = uploads.list_uploads(ledger, self.uploads_form)
        # The table itself may stand in for a signed copy, but never replaces one.
        may_attach_table = self.keep_file_question.value and not has_signed_copy
        table = as_attachment(file) if may_attach_table else None
        if signed_copies or table:  # these replace the files that the documents have so far
            inputs = _without_fields(inputs, [f"{paper}.file" for paper in papers])
        present, _ = ledger.cut(None)
        form = forms.save_form(
            ledger, by=file.by, act=act, place=place, typed=[*inputs, (ON_PAGE, file.id)],
            id=file.answers.get(PLANNED), opened=present.position,
        )  # fmt: skip
        for paper in papers:
            if signed_copies:
                uploads.copy_all(ledger, self.uploads_form, form, f"{paper}.upload")
            elif table:
                uploads.store_upload(
                    ledger, form, f"{paper}.upload", table.name, table.media_type, table.body
                )
        notes = {PLANNED: form.id, TAKEN_BY: form.id if is_last and not self.faults else ""}
        save_file_answers(ledger, file, {**file.answers, **notes}, self.meanings())
        return RedirectResponse(self.hat.link(f"/forms/{form.id}"), 303)

    def _attach(self, form: Form, side_fields: Sequence[FormField], *, keep_file: bool) -> None:
        """Attach the uploaded file to each document the form cites, unless it has a signed copy.

        Where the command demands a signed copy, only the author can declare this file to be one.
        """
        ledger, inputs = self.ledger, dict(form.typed)
        papers = self.attachments(inputs, side_fields)
        uploads.remove_tables(ledger, form)  # those of an earlier reading
        if not (keep_file and papers):
            return
        files = uploads.list_uploads(ledger, form)
        # A dry run shows where a signed copy is demanded: it reports a fault at that `.file`.
        faults = try_form(ledger, form, files).faults if inputs.get("on_behalf_of") else {}
        reserved_fields = {file.field for file in files}
        reserved_fields |= {name.replace(".file", ".upload") for name in faults}
        for paper in papers:
            if paper.field not in reserved_fields:
                uploads.store_upload(
                    ledger, form, paper.field, paper.name, paper.media_type, paper.body
                )

    def meanings(self) -> dict[str, str]:
        """Map the office's column headings to our column names, to be used for its next file."""
        columns = self.kind.columns
        name_by_usual_heading = {column.usual_heading: column.name for column in columns}
        built_in_meanings = {
            normalised_text(heading): column.name
            for column in columns
            for heading in (column.name, *column.headings)
        }
        meanings = dict(self.file.column_meanings)
        for part in self.table.parts:
            grid = part.sheet.grid
            occurrences = Counter(normalised_text(header.says) for header in part.headings)
            for index, text, _ in part.headings:
                heading = normalised_text(text)
                meaning = name_by_usual_heading.get(grid.meanings.get(index, ""), IGNORED)
                known_meaning = meanings.get(heading) or built_in_meanings.get(heading, IGNORED)
                # The user picked it in the grid, or when asked for a missing column.
                is_users_choice = index in grid.ruled_columns or meaning in self._initially_missing
                is_unambiguous = heading and occurrences[heading] == 1
                if is_users_choice and is_unambiguous and meaning != known_meaning:
                    meanings[heading] = meaning
        return meanings


def _store_form(ledger: Ledger, upload: ParsedUpload, file_inputs: Typed) -> Form:
    """Store the form with the content of the file; a shared draft keeps its other fields."""
    actor, file, base_form = upload.hat.actor, upload.file, upload.base_form
    inputs = _without_fields(file_inputs, [forms.OVERRULED])
    inputs += [(forms.OVERRULED, ruling) for ruling in _rulings_to_store(upload)]
    if base_form.owner is None:  # not shared
        return forms.save_form(
            ledger,
            by=actor,
            act=file.act,
            place=file.place,
            typed=inputs,
            id=file.answers.get(FORM),
            opened=base_form.opened_position,
        )
    last_save = shared.last_save_number(ledger, base_form) if base_form.id else 0
    return shared.save(
        ledger,
        by=actor,
        act=file.act,
        place=file.place,
        owner=base_form.owner,
        typed=inputs,
        page=shared.OpenedPage(file.id, last_save, form=base_form.id),
        begun_with=lambda: base_form.typed,
        opened=base_form.opened_position,
    )


def _rulings_to_store(upload: ParsedUpload) -> list[str]:
    """Return the notes on where users overruled how the form's files were read.

    Each begins with its file's name. If another file's rows stay in the draft, so do its notes.
    """
    old_rulings = upload.base_form.rulings
    this_file = f"{upload.sheets.file},"
    rulings: list[str] = []
    if not upload.kind.replaces_draft:
        rulings = [ruling for ruling in old_rulings if not ruling.startswith(this_file)]
    rulings += describe_all_rulings(upload.preview)
    if old_rulings and not rulings:
        return [""]  # a shared draft would keep the old ones if the field were left out
    return rulings


def _without_fields(inputs: Typed, names: Sequence[str]) -> list[tuple[str, str]]:
    return [(name, value) for name, value in inputs if name not in names]


def file_kind(act: str) -> FileKind:
    """Return the kind of file that fills a command's form. Raises Unknown if there is none."""
    if act not in FILE_KINDS:
        says = action_of(act).says
        raise Unknown(f"việc «{says}» không nạp từ bảng tính được; hãy điền phiếu")
    return FILE_KINDS[act]
