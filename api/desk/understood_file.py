"""The preview of an uploaded table as it was parsed, and filling a command's form from it.

A table may need other commands («acts») to be recorded first. These form its `plan`, and
the user is led through their check pages one by one before the table's own form is filled.
That form may be a draft shared with colleagues, so the rows that a file changed are
remembered, and undone when the file is read again or replaced. A «paper» is a cited
document.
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
from api.desk.forms.beside_tables import hand_form
from api.desk.forms.on_page import ON_PAGE
from api.desk.forms.places import choose_place
from api.desk.forms.sent import Sent
from api.desk.forms.sheets import SHEETS, action_for
from api.desk.forms.slips import action_of
from api.desk.forms.trying import try_form
from ledger.desk.drafts import forms, shared, uploads
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.drafts.office_files import (
    FORM,
    PLANNED,
    SUPPOSED,
    TAKEN_BY,
    explain,
    release_files,
)
from ledger.desk.forms.days import DAY, overdue
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents import IGNORED, KINDS, FileKind, FilledForm, proposals
from ledger.importing.documents.assumptions import assumptions
from ledger.importing.documents.recognising import FileGlance
from ledger.importing.documents.refilling import rows_changed, without_changes
from ledger.importing.documents.scores import reviews, self_scores
from ledger.importing.documents.table_papers import KEEPS, as_paper
from ledger.importing.documents.understanding import NO_DAY, UnderstoodTable, with_reason
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.tables.answers import Answers
from ledger.tables.faults import FileFault
from ledger.tables.headings import plain
from ledger.tables.overruling import rulings_said

_CHANGED = "_changed"
"""The key, in a file's answers, of the rows that it changed in its form."""
_LAST = "filled_by_file"
"""The field of a shared draft that names the last file's rows, for the next file to remove."""
_IN_ROW = re.compile(r"\w+\.\d+\.")


class UnderstoodFile(UnderstoodTable, FileFlow):
    """A table on its preview, from which it goes into its act's form."""

    template, goes_on = "desk/loaded.html", "fill"

    def begun(self) -> Form:
        """Return the form that the file goes into: the draft that others share, or a new one."""
        ledger, file = self.ledger, self.file
        owner = shared.owner(ledger, file.by, file.act, file.place)
        waiting = shared.waiting(ledger, owner, file.act, file.place) if owner else None
        form = waiting._replace(by=file.by) if waiting else super().begun()._replace(owner=owner)
        own_changes = file.answers.get(_CHANGED) if form.id == file.answers.get(FORM) else None
        last = None if self.is_typed else dict(form.typed).get(_LAST)
        self._taken_back = last or own_changes or "{}"
        inputs = without_changes(form.typed, self._taken_back)
        return form._replace(typed=[field for field in inputs if field[0] != _LAST])

    @property
    def _draft_holds_one_file(self) -> bool:
        """Return whether the draft is for a single document; score sheets gather several."""
        if self.file.act == reviews.ACT:
            return self.choices.only_enters and not self.is_typed
        if self.file.act in {self_scores.ONE, self_scores.MANY}:
            return False
        return self.kind.is_planned or self.file.act in {proposals.ACT, proposals.BALLOT}

    def read(self, answers: Answers) -> None:
        """Read the table, if the role may submit its act."""
        action_for(self.hat, file_kind(self.file.act).act)
        super().read(answers)
        form, self.faults = self.form or FilledForm(()), self.table.faults
        if self._draft_holds_one_file and self.before.id and self.file.act != reviews.ACT:
            form.doubts += self._left_in_draft(form)
        self.state = sorted((name, v) for name, v in form.typed if v and _IN_ROW.match(name))
        self.lines = [*form.read, *form.doubts, *self.plan.lines] + [
            f"{difference.what}: {source} nay có {difference.before}; tệp ghi {difference.after}"
            for source, differences in (("sổ", form.sent), ("bản nháp", form.drafted))
            for difference in differences
        ]

    @property
    def _typed_rows(self) -> list[str]:
        """Return the rows of the shared draft that no file has filled."""
        changes = json.loads(rows_changed(super().begun().typed, self.before.typed))
        return [*filter(_IN_ROW.match, changes)]

    def _left_in_draft(self, form: FilledForm) -> list[str]:
        """Return a warning naming the units that somebody typed into the shared draft, if any."""
        inputs = dict(form.typed)
        names = names_now(self.ledger)
        rows = self._typed_rows
        codes = (inputs.get(f"{row}unit") or inputs.get(f"{row}organisation") for row in rows)
        left = ", ".join(dict.fromkeys(names.get(code, code) for code in codes if code))
        return [f"bản nháp đã có phần của {left}, sẽ ghi cùng tệp này"] if left else []

    def asked(self) -> list[FormField]:
        """Return the plan's questions, and the fields beside the table."""
        return [*self.plan.questions, *super().asked()]

    def drop(self) -> None:
        """Remove the file, and the unrecorded forms that hold nothing but its content."""
        ledger, file = self.ledger, self.file
        is_alone = self._draft_holds_one_file and not self._typed_rows
        is_alone &= file.answers.get(TAKEN_BY) == file.answers.get(FORM)  # no other file came since
        for key in (PLANNED, FORM) if is_alone else (PLANNED,):
            form = shared.opened_by(ledger, file.by, file.answers.get(key, ""))
            if form and form.recorded is None:
                forms.remove(ledger, form)
        super().drop()

    def missed_day(self) -> date | None:
        """Return the command's first deadline that has passed, or None."""
        return overdue(self.ledger, self.before)

    def faulty(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return the content and errors of each file that has errors, by its name."""
        if not self.files[1:]:
            return super().faulty()
        by_name = {}
        for file in self.files:
            suffix = f" ({file.name})"
            faults = [f for f in self.faults if f.sheet.endswith(suffix) or not f.sheet]
            if faults:
                faults = [f._replace(sheet=f.sheet.removesuffix(suffix)) for f in faults]
                by_name[file.name] = (file.content, faults)
        return by_name

    def template_context(self, _request: Request) -> Mapping[str, object]:
        """Return what the preview shows besides the table."""
        file = self.file
        return {
            "place": choose_place(self.ledger, file.by, self.action, file.place, whole=True).named,
            "form": self.form,
            "assumptions": partial(assumptions, self),
            "by_hand": hand_form(
                self.hat,
                file.act,
                file.place,
                (*self.heads, FileGlance().head)[0],
                names_now(self.ledger),
            ),
            "units": self.choices.names_of_units,
            "missing": self.lacking_columns,
        }

    def follow(self, request: Request, submission: Sent) -> Response:
        """Lead to the check of what comes next: an act of the plan, or the file's own."""
        plan, filled_form = self.plan, self.form
        if filled_form is None or self.table.questions:
            return RedirectResponse(self.address, 303)
        if open_ := [*self.plan.unanswered, *(filled_form.unanswered if self.plan.acts else ())]:
            return self.shown(
                request, {field.name: [f"Hãy trả lời «{field.label}»"] for field in open_}
            )
        if self.plan.acts:
            return self._start_planned_act(
                is_last=filled_form.is_empty and not (plan.acts[1:] or plan.goes_on)
            )
        if filled_form.is_empty and self.plan.options:
            return RedirectResponse(self.address, 303)
        return self._fill_own_form(request, submission, filled_form)

    def _fill_own_form(self, request: Request, sent: Sent, filled: FilledForm) -> Response:
        """Fill the act's form, and lead to its check."""
        ledger, file, side_fields = self.ledger, self.file, super().asked()
        values = {field.name: field.value for field in side_fields if field.kind != "upload"}
        reason = values.pop("reason", "")
        keeps = bool(values.pop(KEEPS, ""))
        refusals = {}
        if filled.reason_in and not reason:
            refusals["reason"] = ["Hãy ghi lý do thay các số đã gửi"]
        if "_mark" in sent.own and any(f.name == DAY and f.required for f in side_fields):
            refusals[DAY] = [NO_DAY]
        if refusals:
            return self.shown(request, refusals)
        values = {name: value for name, value in values.items() if value or name in file.answers}
        is_entered = file.act == reviews.ACT and self.choices.only_enters
        values |= {} if file.act in SHEETS and not is_entered else {ON_PAGE: file.id}
        filled.typed = with_values(filled.typed, values)
        inputs = with_reason(filled, reason)
        if self._draft_holds_one_file and self.before.owner:
            inputs = [*inputs, (_LAST, rows_changed(self.before.typed, inputs))]
        form = _store_form(ledger, self, inputs)
        for name in json.loads(self._taken_back):  # another file's signed copy goes with its paper
            if name.endswith(".printed") and form.id != file.answers.get(FORM):
                uploads.remove(ledger, form, name.replace(".printed", ".upload"))
        self._attach(form, side_fields, keeps=keeps)
        uploads.copy_all(ledger, self.holder, form)
        changes = rows_changed(self.before.typed, form.typed) if form.owner else "{}"
        left = self.faulty() if self.faults or filled.links or filled.waits else ()  # these wait
        if self.kind.replaces_draft or self._draft_holds_one_file:
            release_files(ledger, form.id)
        notes = {
            FORM: form.id,
            _CHANGED: changes,
            SUPPOSED: "".join(assumptions(self, side_fields)),
        }
        first = replace(file, answers={**file.answers, **notes})
        for upload in (first, *self.files[1:]):
            answers = {**upload.answers, TAKEN_BY: "" if upload.name in left else form.id}
            explain(ledger, upload, answers, self.meanings() if upload.id == file.id else {})
        return RedirectResponse(self.hat.link(f"/forms/{form.id}"), 303)

    def _start_planned_act(self, *, is_last: bool) -> Response:
        """Lead to the check of the plan's first act. The file waits until the last is recorded."""
        ledger, file = self.ledger, self.file
        act, place, inputs, papers, has_signed_copy = self.plan.acts[0]
        signed_copies = uploads.list_uploads(ledger, self.holder)
        copy = as_paper(file) if self.keeping.value and not has_signed_copy else None
        replaced_fields = [f"{paper}.file" for paper in papers if signed_copies or copy]
        stays = [field for field in inputs if field[0] not in replaced_fields]
        form = forms.keep(
            ledger, by=file.by, act=act, place=place, typed=[*stays, (ON_PAGE, file.id)],
            id=file.answers.get(PLANNED), opened=ledger.cut(None)[0].position,
        )  # fmt: skip
        for paper in papers:
            if signed_copies:
                uploads.copy_all(ledger, self.holder, form, f"{paper}.upload")
            elif copy:
                uploads.keep(ledger, form, f"{paper}.upload", copy.name, copy.kind, copy.body)
        notes = {PLANNED: form.id, TAKEN_BY: form.id if is_last and not self.faults else ""}
        explain(ledger, file, {**file.answers, **notes}, self.meanings())
        return RedirectResponse(self.hat.link(f"/forms/{form.id}"), 303)

    def _attach(self, form: Form, side_fields: Sequence[FormField], *, keeps: bool) -> None:
        """Attach the uploaded file to each document the form cites, unless it has a signed copy.

        Where the command demands a signed copy, only the author can declare this file to be one.
        """
        ledger, inputs = self.ledger, dict(form.typed)
        papers = self.papers(inputs, side_fields)
        uploads.remove_tables(ledger, form)  # those of an earlier reading
        if not (keeps and papers):
            return
        files = uploads.list_uploads(ledger, form)
        faults = try_form(ledger, form, files).faults if inputs.get("on_behalf_of") else {}
        used_fields = {file.field for file in files} | {
            name.replace(".file", ".upload") for name in faults
        }
        for paper in papers:
            if paper.field not in used_fields:
                uploads.keep(ledger, form, paper.field, paper.name, paper.kind, paper.body)

    def meanings(self) -> dict[str, str]:
        """Map the office's column headings to column names, including those just explained."""
        names = {c.called: c.name for c in self.kind.columns}
        usual = {plain(h): c.name for c in self.kind.columns for h in (c.name, *c.headings)}
        meanings = dict(self.file.meanings)
        for part in self.table.parts:
            grid = part.sheet.grid
            occurrences = Counter(plain(header.says) for header in part.headings)
            for column, says, _ in part.headings:
                means = names.get(grid.meanings.get(column, ""), IGNORED)
                heading = plain(says)
                before = meanings.get(heading) or usual.get(heading, IGNORED)
                is_said = column in grid.ruled_columns or means in self._lacking
                if is_said and heading and occurrences[heading] == 1 and means != before:
                    meanings[heading] = means
        return meanings


def _store_form(ledger: Ledger, upload: UnderstoodFile, file_inputs: Typed) -> Form:
    """Store the form with the content of the file; a shared draft keeps its other fields."""
    hat, before = upload.hat, upload.before
    inputs = [field for field in file_inputs if field[0] != forms.OVERRULED]
    # Figures of another file may stay in a shared draft, and so do its rulings.
    others = [] if upload.kind.replaces_draft else before.rulings
    others = [says for says in others if not says.startswith(f"{upload.sheets.file},")]
    rulings = [*others, *rulings_said(upload.preview)] or ([""] if before.rulings else [])
    inputs += [(forms.OVERRULED, says) for says in rulings]
    file = upload.file
    if before.owner is None:
        return forms.keep(
            ledger,
            by=hat.actor,
            act=file.act,
            place=file.place,
            typed=inputs,
            id=file.answers.get(FORM),
            opened=before.opened,
        )
    last_save = shared.saves(ledger, before) if before.id else 0
    return shared.save(
        ledger,
        by=hat.actor,
        act=file.act,
        place=file.place,
        owner=before.owner,
        typed=inputs,
        page=shared.OpenedPage(file.id, last_save, (), before.id),
        begun_with=lambda: before.typed,
        opened=before.opened,
    )


def file_kind(act: str) -> FileKind:
    """Return the kind of file that fills a command's form. Raises Unknown if there is none."""
    if act not in KINDS:
        says = action_of(act).says
        raise Unknown(f"việc «{says}» không nạp từ bảng tính được; hãy điền phiếu")
    return KINDS[act]
