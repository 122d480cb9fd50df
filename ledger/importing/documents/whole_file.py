"""Import a file without the web preview (ghi từ tệp): all of it, or nothing.

The file is read exactly as the preview reads it: it fills the form of a command (`act`), and
unclear points become questions, whose answers are given here in advance. Where the page would
record only a part, the import is refused. If the same document was imported before, the plan (see
`plan.py`) may put corrections before the file's own command. Each of these steps is first
rehearsed: run without storing.

A `place` is a command's scope (season, cluster), and `papers` are files to store. The signed copy
is a second file: the document as signed. `glance` is a summary of the file, with its kind.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from hashlib import sha256
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.in_place import correction_warnings
from ledger.acts.correcting.stated_points import (
    FOLLOW_ANSWERS,
    FOLLOW_CHOICE,
    KEEP_STATED,
    asks_to_keep,
    keep_stated,
)
from ledger.acts.days import later_dated_predecessors
from ledger.acts.overrulings import acts_recording_rulings
from ledger.acts.rehearsal import Rehearsal, record_as_seen, rehearse
from ledger.acts.scoring.repeated_deductions import OTHER_MATTER, asks_other_matter
from ledger.desk.correcting.wrong_entry import wrong_entry
from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.drafts.office_files import OfficeFile, known_meanings
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.citation_details import with_parsed_details
from ledger.desk.forms.effective_dates import derived_batch_values, with_paper_day
from ledger.desk.forms.form_fields import FormField, FormInput, walk_fields
from ledger.desk.forms.reprimand_batch import place_with_month_batch
from ledger.desk.forms.request_body import body_of, field_name_at
from ledger.importing.documents import reprimands
from ledger.importing.documents.assumptions import assumptions
from ledger.importing.documents.concurrent_imports import plan_basis
from ledger.importing.documents.filled_form import DEFAULTED_PREFIX, FilledForm
from ledger.importing.documents.inbox import DroppedFile, group_by_recording_order, sheets_or_fault
from ledger.importing.documents.plan import (
    AGAIN,
    ANSWER,
    ANSWERS,
    CORRECT,
    REASON,
    SHARED_REASON_KEY,
    PlannedAct,
)
from ledger.importing.documents.recognising import KIND_LABELS, summarise_file
from ledger.importing.documents.scores import self_scores
from ledger.importing.documents.table_import import OTHER_ISSUER_ACTS, TableImport, with_reason
from ledger.importing.documents.table_papers import KEEP_FILE_FIELD, as_attachment
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both, join_messages
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.kernel.json_input import in_vietnamese, validation_errors
from ledger.kernel.refusals import Invalid, LedgerError, Unknown
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.scoring.standings import standings_in
from ledger.questions.supposing.previews import before_and_after, preview_totals
from ledger.tables.answers import Preview, parse_answers
from ledger.tables.choice_questions import YES
from ledger.tables.files.limits import reading_in_time
from ledger.tables.overruling import describe_all_rulings
from ledger.tables.questions import CHOICE_PREFIX, QUESTIONS

_PLACE = {"season": "Năm thi đua", "cluster": "Cụm, khối"}
_KINDS = (self_scores.CLUSTER_ACT, *OTHER_ISSUER_ACTS)
_KIND, _ANYWAY = "kind", "anyway"
_TRIES = 4
_ONLY_TABLES = both(
    "tệp .txt chỉ được đọc như bảng; nếu là lời văn, hãy gửi tệp Word (.docx)",
    "A .txt file is only read as a table. Send prose as a Word file (.docx).",
)


class _Step(NamedTuple):
    """A command to run, with the files to store. `unsigned_body` is its request without them."""

    act: str
    place: Mapping[str, str]
    body: BaseModel
    papers: Sequence[SentFile]
    unsigned_body: BaseModel | None = None

    def ledger(self, ledger: Ledger) -> Ledger:
        return ledger.expecting(paper.sha256 for paper in self.papers)


class WholeFile(TableImport):
    """A file, with the answers to its page's questions by their names."""

    def __init__(self, name: str, content: bytes, answers: Mapping[str, str] = {}) -> None:
        """Open the file and recognise its kind. Raises Invalid if it cannot be opened."""
        if isinstance(sheets := sheets_or_fault(name, content), str):
            raise Invalid(sheets)
        self.name, self._content, self._answers, self.sheets = name, content, answers, sheets
        with reading_in_time(name):
            glance = summarise_file(sheets, "")
        is_letter = glance.manual_act == reprimands.ACT and sheets.sheets[0].marks.listed
        kind = answers.get(_KIND, reprimands.ACT if is_letter else glance.kind)
        place = {part: answers[part] for part in _PLACE if part in answers}
        self.glance = glance._replace(kind=kind if kind in _KINDS else "", chosen=place)
        self.remarks: list[str] = []
        """What was read, and what was left out."""
        if not glance.kind and name.lower().endswith(".txt"):
            self.remarks.append(_ONLY_TABLES)
        self.differences: list[str] = []
        """How the file differs from what was recorded earlier from the same document."""
        self.assumed: list[FormField] = []
        """The questions that have an answer."""
        self.unanswered: list[FormField] = []
        """After a refusal, the questions whose answers may lift it."""

    def record(
        self, ledger: Ledger, by: Actor, *, signed: SentFile | None = None, dry: bool = False
    ) -> Receipt | None:
        """Record the file, with its `signed` copy; None if the ledger has all that it says.

        If this user recorded the same file before and asks for no change, return those events.
        Nothing is stored if it is `dry`. All steps are rehearsed first; if a later one still fails,
        the earlier ones stay. If somebody else records meanwhile, the file is planned anew.
        """
        for _ in range(_TRIES - 1):
            since, receipts = ledger.journal.head()[0], list[Receipt]()
            try:
                return self._record(ledger, by, signed, receipts, dry=dry)
            except LedgerError:
                if receipts or ledger.journal.head()[0] == since:
                    raise
            self.remarks, self.assumed, self.unanswered = [], [], []
        return self._record(ledger, by, signed, [], dry=dry)

    def _record(
        self,
        ledger: Ledger,
        actor: Actor,
        signed_copy: SentFile | None,
        receipts: list[Receipt],
        *,
        dry: bool,
    ) -> Receipt | None:
        """Plan the file and record its steps, adding each to `receipts`."""
        since = ledger.journal.head()[0]
        act, place = self.glance.kind, self._place(ledger, actor)
        digest = sha256(json.dumps([act, place]).encode() + self._content).hexdigest()
        command, earlier_events = _earlier_recording(ledger, actor, digest)
        self.file = OfficeFile(
            id="", by=actor, act=act, place=place, name=self.name, content=self._content,
            answers=self._answers, column_meanings=known_meanings(ledger, actor, act),
            sent_at=ledger.cut(None)[1].recorded_at,
        )  # fmt: skip
        self.ledger, self.files = ledger, [self.file]
        self.uploads_form = self.file.attachment_form(act)
        self.read(parse_answers(self._answers, preview := Preview()))
        plan, self.differences = self.plan, self.plan.difference_lines
        # This file was recorded before and no change is asked for, so its answers may be missing.
        if earlier_events and not (plan.answer or plan.reason or plan.is_unfinished):
            self._expect_stored(ledger, signed_copy)
            self.remarks += plan.notes
            return Receipt(earlier_events, again=True)
        if (form := self._whole_form()).is_known:
            self._expect_stored(ledger, signed_copy)
            return None
        steps = self._steps(form, signed_copy)
        self._refuse_if_any(self._stray_answers())
        rehearsals = [*map(self._rehearse, steps)]  # all of them, before the first is recorded
        correction_doubts = self._confirm_doubts(form, rehearsals)
        notices = [says for trial in rehearsals for says in self._result_changes(trial.events)]
        notices += correction_doubts
        if not form.is_empty:
            notices += assumptions(self, self.extra_fields())
        # Use the id derived from the file only if it is unused, and there is just one step.
        command_id = None if earlier_events or plan.acts else command
        if dry:
            return _receipt(rehearsals, notices)
        # Rulings, the user's choices on how to read the file, are recorded with the first step.
        rulings = acts_recording_rulings(actor, describe_all_rulings(preview))
        basis = plan_basis(since, (event for trial in rehearsals for event in trial.events))
        while steps:  # each has its transaction; after a crash, the next run plans what is left
            step, *steps = steps
            # `record_as_seen` records the step only if its events match these rehearsed hashes.
            marks = (self._rehearse(step) if receipts else rehearsals[0]).marks
            receipts.append(
                record_as_seen(
                    step.ledger(ledger), step.act, step.place, step.body, by=actor, marks=marks,
                    command=command_id,
                    extra_writes=[p.store_statement for p in step.papers],
                    along=() if receipts else rulings,
                    plan_basis=basis,
                )
            )  # fmt: skip
            if receipts[-1].events:
                basis = basis._replace(position=receipts[-1].position)
            is_correction = vars(step.body).get("corrects") or step.act == "event.declare-error"
            if is_correction and (steps or self.plan.has_more_to_record):
                # The correction gave the recorded events new positions, so plan the rest again.
                steps = self._steps_left(signed_copy, receipts)
        return _receipt(receipts, notices)

    def _confirm_doubts(self, form: FilledForm, rehearsals: Sequence[Rehearsal]) -> list[str]:
        """Raise Invalid if there are warnings, unless the user answered "record anyway".

        Returns the warnings about corrections, which the receipt repeats.
        """
        doubts = [*form.doubts]
        for trial in rehearsals:
            later_events = later_dated_predecessors(self.ledger, trial.events)
            # "It is dated before event number …"
            doubts += [f"đề ngày trước sự kiện số {event.position}" for event in later_events]
        correction_doubts = [
            says for trial in rehearsals for says in correction_warnings(self.ledger, trial.events)
        ]
        doubts += correction_doubts
        if doubts and self._answers.get(_ANYWAY) != YES:
            self._require_answers([_question(_ANYWAY, "; ".join(doubts), {YES: "vẫn ghi"})])
        return correction_doubts

    def _steps_left(self, signed_copy: SentFile | None, receipts: Sequence[Receipt]) -> list[_Step]:
        """Plan the file again after a correction. Raises Invalid if that made no progress."""
        planned_count, remarks = len(self.plan.acts), [*self.remarks]
        self.read(parse_answers(self._answers, Preview()))
        self.remarks = [f"đã sửa một phần, từ sự kiện số {receipts[0].events[0].position}"]
        form = self._whole_form()
        if len(self.plan.acts) >= planned_count:
            raise Invalid("sổ vẫn khác với tệp; hãy dùng «Sửa sai» ở trang của việc này")
        steps = [] if form.is_known else self._steps(form, signed_copy)
        self.remarks = remarks
        return steps

    def _steps(self, form: FilledForm, signed_copy: SentFile | None) -> list[_Step]:
        """Return the plan's commands, followed by the command of the file's own form."""
        steps = [self._planned_step(planned_act, signed_copy) for planned_act in self.plan.acts]
        if form.is_empty:
            return steps
        act, place, questions = self.file.act, self.file.place, self.extra_fields()
        values = self._with_answers(form, questions)
        papers = self._files_to_store(dict(values), questions, signed_copy)
        body = self._body(act, values, papers)
        if act == reprimands.ACT:
            place = {**place, "batch": self.choices.free_batch(dict(body)["month"])}
        unsigned_body = self._body(act, values, []) if papers and not signed_copy else None
        return [*steps, _Step(act, place, body, papers, unsigned_body)]

    def _planned_step(self, planned_act: PlannedAct, signed_copy: SentFile | None) -> _Step:
        """Return the step for one of the plan's commands, with a copy for each paper it cites."""
        act, place, values, paper_fields, has_signed_copy = planned_act
        lacks_copy = paper_fields and not (signed_copy or has_signed_copy)
        copy = as_attachment(self.file) if lacks_copy and self._keeps_file() else signed_copy
        papers = [copy._replace(field=f"{field}.upload") for field in paper_fields] if copy else []
        is_correction = "corrects.position" in dict(values)
        # The user's answer to whether points stated later stay, or follow the correction.
        keeps_points = keep_stated(self._answers.get(FOLLOW_CHOICE)) if is_correction else None
        answer = {} if keeps_points is None else {KEEP_STATED: str(int(keeps_points))}
        body = self._body(act, with_values(values, answer), papers)
        step_form = self.base_form._replace(act=act, place=place, typed=values)
        return _Step(act, place_with_month_batch(self.ledger, step_form, body), body, papers)

    def _rehearse(self, step: _Step) -> Rehearsal:
        """Return what a step would record. Raises LedgerError if the step is refused."""
        rehearsing = partial(
            rehearse, step.ledger(self.ledger), step.act, step.place, by=self.file.by
        )
        try:
            if step.unsigned_body:  # the table itself must not satisfy a demand for a signed copy
                rehearsing(step.unsigned_body)
            return rehearsing(step.body)
        except LedgerError as refusal:
            wrong = {fault.path[0] for fault in refusal.errors if fault.path}
            self.unanswered = [
                field
                for field in self.extra_fields()
                if field.name.removesuffix(".printed") in wrong
            ]
            if asks_other_matter(refusal):
                self.unanswered = [_question(OTHER_MATTER, "Là việc khác?", {"1": "vẫn trừ"})]
            if asks_to_keep(refusal):
                self.unanswered = [_question(FOLLOW_CHOICE, refusal.says, FOLLOW_ANSWERS)]
            elif vars(step.body).get("corrects"):
                plan = self.plan
                others = {a: plan.labels[a] for a in plan.options if a not in {CORRECT, AGAIN}}
                question = _question(ANSWER, "Không sửa sai được theo tệp; có thể chọn", others)
                self.unanswered = [question] if others else []
            raise

    def _result_changes(self, events: Sequence[AnyRecorded]) -> Iterator[str]:
        """Yield the totals and the ranks that a corrected or late review would change."""
        if "cluster" not in self.file.place or not any(r.corrects for r in events):
            return
        ledger, place, names = self.ledger, self.file.place, names_now(self.ledger)
        for _, unit, before, after, _ in preview_totals(ledger, events):
            if before != after:
                yield f"tổng điểm của {names[unit]}: {viet(before)} thành {viet(after)}"
        old, new = (
            standings_in(
                ledger, reckoning, ledger.cut(None)[1], place["season"], place["cluster"]
            ).rows
            for reckoning in before_and_after(ledger, events)
        )
        ranks = {row.unit: row.rank for row in old}
        for row in (r for r in new if r.rank and ranks.get(r.unit) not in {None, r.rank}):
            slot_note = f"; {row.place.says}" if row.place else ""
            yield f"{row.name}: hạng {ranks[row.unit]} thành hạng {row.rank}{slot_note}"

    def _expect_stored(self, ledger: Ledger, signed_copy: SentFile | None) -> None:
        """Raise Invalid if a repeated import has a new signed copy or declines a stored file."""
        if signed_copy and not _is_stored(ledger, signed_copy.body):
            raise Invalid(
                f"sổ đã có việc này nên không lưu «{signed_copy.name}»; kèm thêm bằng sửa sai"
            )
        if self._answers.get(KEEP_FILE_FIELD) == "0" and _is_stored(ledger, self._content):
            raise Invalid(
                f"sổ đã lưu tệp này từ trước và không xóa được; hãy bỏ {KEEP_FILE_FIELD}=0"
            )

    def _refuse_if_any(self, faults: Iterable[object], questions: Iterable[FormField] = ()) -> None:
        """Raise Invalid if there is an error or a question."""
        self.unanswered = [*questions]
        says = join_messages("\n", map(str, faults))
        if says or self.unanswered:
            raise Invalid(says or "còn câu hỏi chưa trả lời")

    def _require_answers(self, questions: Iterable[FormField]) -> None:
        """Raise Invalid if there is a question."""
        self._refuse_if_any(faults=(), questions=questions)

    def _place(self, ledger: Ledger, actor: Actor) -> dict[str, str]:
        """Return the season and cluster: as chosen, as the file names them, or the only ones."""
        if not self.glance.kind:
            kind_labels = {kind: KIND_LABELS[kind] for kind in _KINDS}
            self._require_answers([_question(_KIND, "Tệp này là", kind_labels)])
        action, place = ACTIONS[self.glance.kind], dict[str, str]()
        ((file,),) = group_by_recording_order(
            ledger, actor, [DroppedFile("", self.name, self.glance)]
        )
        self._refuse_if_any([f"sổ chưa có {file.waits_for}"] if file.waits_for else [])
        for part in (part for part in _PLACE if part in action.parameters):
            names = Choices(ledger, actor, action, place).names(part)
            only = next(iter(names)) if len(names) == 1 else ""
            place[part] = self._answers.get(part) or file.place.get(part) or only
            if place[part] not in names:
                self._require_answers([_question(part, _PLACE[part], names)])
            self.remarks.append(names[place[part]])
        return place

    def _whole_form(self) -> FilledForm:
        """Return the filled form. Raises Invalid if part of the file could not be recorded."""
        table, form = self.table, self.form or FilledForm((), is_empty=True)
        self.remarks += [*form.read, *table.remarks, *form.doubts]
        self.assumed = [field for field in walk_fields(form.defaults) if not field.parts]
        self.assumed = [field for field in self.assumed if field not in form.unanswered]
        self._refuse_if_any(
            (f._replace(accepts=None) if f.question else f for f in table.faults),
            (_question(q.key, q.asks, dict(q.choices)) for q in table.questions),
        )
        self._refuse_if_any(
            f"{change.label}: sổ ghi {change.before}, tệp ghi {change.after}; "
            f"sửa bằng «{ACTIONS[change.act].says}»"
            for change in form.sent
            if change.act
        )
        self._require_answers([*form.unanswered, *self.plan.unanswered])
        if form.waits or form.links:
            raise Invalid("có phần chưa ghi được, như nêu ở trên")
        if form.is_empty and not (form.is_known or self.plan.acts):
            self._refuse_if_any(f"thiếu cột «{heading}»" for heading in self.missing_columns)
            raise Invalid("không đọc được dòng nào để ghi")
        return form

    def _with_answers(self, form: FilledForm, questions: Sequence[FormField]) -> Typed:
        """Return the form's fields with the answers. Raises Invalid if one is missing."""
        fields = [field for field in questions if field.kind != "upload"]
        self.assumed += [field for field in fields if field.value and field not in self.assumed]
        answers = {
            field.name: field.value for field in fields if field.value
        } | self._answers_for_act
        lacking = [field for field in fields if field.required and not answers.get(field.name)]
        self._refuse_if_any(self._stray_answers() if lacking else (), lacking)
        reason = answers.pop("reason") if form.reason_in else ""
        form.typed = with_values(form.typed, answers)
        form.typed = [(n, v) for n, v in form.typed if n != "assumed" or v not in self._answers]
        return with_reason(form, reason)

    @property
    def _answers_for_act(self) -> dict[str, str]:
        """Return the answers that are fields of the act."""
        model = self.action.body
        return {n: v for n, v in self._answers.items() if body_of(model, FormInput([(n, v)]))}

    def _stray_answers(self) -> Iterator[str]:
        """Yield an error for each unused answer, lest a typo silently leave a default in force."""
        used_answers = {field.name: field.value for field in self.assumed} | self._answers_for_act
        for name, value in self._answers.items():
            is_of_table = name.startswith(CHOICE_PREFIX) and not name.startswith(DEFAULTED_PREFIX)
            is_general = name in {
                _KIND,
                _ANYWAY,
                KEEP_FILE_FIELD,
                REASON,
                SHARED_REASON_KEY,
                *_PLACE,
                *QUESTIONS,
            }
            is_general |= name == ANSWER and value in ANSWERS
            if name == KEEP_FILE_FIELD and value not in {"1", "0", ""}:
                yield (
                    f"{KEEP_FILE_FIELD} chỉ nhận 1 (lưu tệp) hoặc 0 (không lưu), "
                    f"không nhận «{value}»"
                )
            elif not (is_of_table or is_general or used_answers.get(name) == value):
                yield f"tệp này không có lựa chọn {name}={value}"

    def _keeps_file(self) -> bool:
        """Return whether to store the file.

        Raises Invalid if parts of it were not read and the user has not decided.
        """
        offer = self.keep_file_question
        if not offer.value and KEEP_FILE_FIELD not in self._answers and as_attachment(self.file):
            self._refuse_if_any(self._stray_answers(), [offer])
        return offer.value == "1"

    def _files_to_store(
        self,
        values: Mapping[str, str],
        questions: Sequence[FormField],
        signed_copy: SentFile | None,
    ) -> list[SentFile]:
        """Return the files to store: the signed copy, or else the table's own."""
        if signed_copy is None:
            papers = self.attachments(values, questions)
            return papers if papers and self._keeps_file() else []
        for field in questions:
            if field.kind == "upload" and values.get(field.name.replace(".upload", ".printed")):
                return [signed_copy._replace(field=field.name)]
        raise Invalid("chưa nêu văn bản nào để kèm bản đã ký")

    def _body(self, act: str, values: Typed, papers: Sequence[SentFile]) -> BaseModel:
        """Return a command's request body. Raises Invalid if a field is missing or malformed."""
        model, wrong = ACTIONS[act].body, wrong_entry(self.ledger, values)
        files = {paper.field.replace(".upload", ".file"): paper.sha256 for paper in papers}
        values = with_values(values, files)
        form = FormInput(
            wrong.with_paper_details(values, {}) if wrong else with_parsed_details(values)
        )
        request = body_of(model, form)
        request |= derived_batch_values(act, request)
        faults = validation_errors(model, request, json.dumps(request))
        self._require_answers(
            _question(field_name_at(fault["loc"], form), in_vietnamese(fault)) for fault in faults
        )
        with_day = wrong.with_effective_day if wrong else with_paper_day
        return with_day(act, model.model_validate(request))


def _receipt(parts: Sequence[Receipt | Rehearsal], notices: Sequence[str]) -> Receipt:
    """Return one receipt for all steps, with further notices."""
    step_notices = (says for part in parts for says in part.notices)
    events = tuple(r for part in parts for r in part.events)
    return Receipt(events, notices=tuple(dict.fromkeys((*step_notices, *notices))))


def _earlier_recording(
    ledger: Ledger, actor: Actor, digest: str
) -> tuple[str, tuple[AnyRecorded, ...]]:
    """Return a file's command id, and its events if they are still valid or were corrected."""
    command = digest
    while events := ledger.journal.events_of_command(actor.person, command):
        histories = ledger.journal.histories([*{event.stream for event in events}]).values()
        valid_events = [event for history in histories for event in standing(history)]
        valid_or_corrected = {event.position for event in valid_events}
        valid_or_corrected.update(successors(valid_events))
        if any(event.position in valid_or_corrected for event in events):
            break
        command = f"{digest}.{events[0].position}"  # those events were voided: try a new id
    return command, events


def _is_stored(ledger: Ledger, content: bytes) -> bool:
    with suppress(Unknown):
        return bool(ledger.file(sha256(content).hexdigest()))
    return False


def _question(name: str, asks: str, options: Mapping[str, str] = {}) -> FormField:
    return FormField(name, "select", asks, groups=(ChoiceGroup("", options),))
