"""Import a file without the web preview (ghi từ tệp): all of it, or nothing.

The file is read exactly as the preview reads it, with the answers given in advance. Where the
page would record only a part, the import is refused. The plan (see `plan.py`) may put corrections
before the file's own command. Each of these steps is first rehearsed: run without storing.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from hashlib import sha256
from typing import NamedTuple

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.in_place import doubts_of_correction
from ledger.acts.correcting.stated_points import (
    FOLLOW_ANSWERS,
    FOLLOW_CHOICE,
    KEEP_STATED,
    asks_to_keep,
    keep_stated,
)
from ledger.acts.days import out_of_order
from ledger.acts.overrulings import noting_rulings
from ledger.acts.rehearsal import Rehearsal, record_as_seen, rehearse
from ledger.acts.scoring.repeated_cuts import OTHER_MATTER, asks_other_matter
from ledger.desk.correcting.wrong_entry import wrong_entry
from ledger.desk.drafts.forms import Typed, with_values
from ledger.desk.drafts.office_files import OfficeFile, known_meanings
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.batch_place import place_for
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.days import batches_of, with_paper_day
from ledger.desk.forms.filled import body_of, name_of
from ledger.desk.forms.form_fields import Filled, FormField, every
from ledger.desk.forms.paper_lines import with_details_read
from ledger.importing.documents import reprimands
from ledger.importing.documents.assumptions import assumptions
from ledger.importing.documents.filled_form import DEFAULT, FilledForm
from ledger.importing.documents.inbox import DroppedFile, placed_files, sheets_or_fault
from ledger.importing.documents.overlaps import planned_at
from ledger.importing.documents.plan import AGAIN, ANSWER, ANSWERS, CORRECT, REASON, SEVERAL
from ledger.importing.documents.recognising import HOLDS, glance_at
from ledger.importing.documents.scores import self_scores
from ledger.importing.documents.table_papers import KEEPS, as_paper
from ledger.importing.documents.understanding import ISSUED, UnderstoodTable, with_reason
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.kernel.json_input import faults_of_form, in_vietnamese
from ledger.kernel.refusals import Invalid, LedgerError, Unknown
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.scoring.standings import standings_in
from ledger.questions.supposing.foreseen import before_and_after, totals_moved
from ledger.tables.answers import Preview, parse_answers
from ledger.tables.candidates import YES
from ledger.tables.files.limits import reading_in_time
from ledger.tables.overruling import rulings_said
from ledger.tables.questions import CHOICE, QUESTIONS

_PLACE = {"season": "Năm thi đua", "cluster": "Cụm, khối"}
_KINDS = (self_scores.MANY, *ISSUED)
_KIND, _ANYWAY = "kind", "anyway"
_TRIES = 4
_ONLY_TABLES = both(
    "tệp .txt chỉ được đọc như bảng; nếu là lời văn, hãy gửi tệp Word (.docx)",
    "A .txt file is only read as a table. Send prose as a Word file (.docx).",
)


class _Step(NamedTuple):
    """A command to run, with the files to store. `unsigned` is its request without those files."""

    act: str
    place: Mapping[str, str]
    body: BaseModel
    papers: Sequence[SentFile]
    unsigned: BaseModel | None = None

    def ledger(self, ledger: Ledger) -> Ledger:
        return ledger.expecting(paper.sha256 for paper in self.papers)


class WholeFile(UnderstoodTable):
    """A file, with the answers to its page's questions by their names."""

    def __init__(self, name: str, content: bytes, answers: Mapping[str, str] = {}) -> None:
        """Open the file and recognise its kind. Raises Invalid if it cannot be opened."""
        if isinstance(sheets := sheets_or_fault(name, content), str):
            raise Invalid(sheets)
        self.name, self._content, self._answers, self.sheets = name, content, answers, sheets
        with reading_in_time(name):
            glance = glance_at(sheets, "")
        is_letter = glance.by_hand == reprimands.ACT and sheets.sheets[0].marks.listed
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
        command, events = _earlier_recording(ledger, actor, digest)
        self.file = OfficeFile(
            id="", by=actor, act=act, place=place, name=self.name, content=self._content,
            answers=self._answers, meanings=known_meanings(ledger, actor, act),
            sent=ledger.cut(None)[1].recorded_at,
        )  # fmt: skip
        self.ledger, self.files, self.holder = ledger, [self.file], self.file.holder(act)
        self.read(parse_answers(self._answers, preview := Preview()))
        plan, self.differences = self.plan, self.plan.lines
        # A retry; its answers may be missing.
        if events and not (plan.answer or plan.reason or plan.is_unfinished):
            self._expect_stored(ledger, signed_copy)
            self.remarks += plan.notes
            return Receipt(events, again=True)
        if (form := self._whole_form()).is_known:
            self._expect_stored(ledger, signed_copy)
            return None
        steps = self._steps(form, signed_copy)
        self._refuse(self._stray_answers())
        rehearsals = [*map(self._rehearse, steps)]  # all of them, before the first is recorded
        later = (e for trial in rehearsals for e in out_of_order(ledger, trial.events))
        doubts = [*form.doubts, *(f"đề ngày trước sự kiện số {e.position}" for e in later)]
        doubts += (
            correction_doubts := [
                says for trial in rehearsals for says in doubts_of_correction(ledger, trial.events)
            ]
        )
        if doubts and self._answers.get(_ANYWAY) != YES:
            self._refuse((), [_question(_ANYWAY, "; ".join(doubts), {YES: "vẫn ghi"})])
        notices = [
            *(says for trial in rehearsals for says in self._results_moved(trial.events)),
            *correction_doubts,
        ]
        notices += [] if form.is_empty else assumptions(self, self.asked())
        if dry:
            return _receipt(rehearsals, notices)
        rulings = noting_rulings(actor, rulings_said(preview))
        basis = planned_at(since, (event for trial in rehearsals for event in trial.events))
        while steps:  # each has its transaction; after a crash, the next run plans what is left
            step, *steps = steps
            marks = (self._rehearse(step) if receipts else rehearsals[0]).marks
            receipts.append(
                record_as_seen(
                    step.ledger(ledger), step.act, step.place, step.body, by=actor, marks=marks,
                    command=None if events or plan.acts else command,
                    extra_writes=[p.storing for p in step.papers],
                    along=() if receipts else rulings,
                    plan_basis=basis,
                )
            )  # fmt: skip
            if receipts[-1].events:
                basis = basis._replace(position=receipts[-1].position)
            is_correction = vars(step.body).get("corrects") or step.act == "event.declare-error"
            if is_correction and (steps or self.plan.goes_on):
                # The entries have other positions now.
                steps = self._steps_left(signed_copy, receipts)
        return _receipt(receipts, notices)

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
        steps = []
        for act, place, values, fields, has_signed_copy in self.plan.acts:
            takes_file = fields and not (signed_copy or has_signed_copy) and self._keeps_file()
            copy = as_paper(self.file) if takes_file else signed_copy
            papers = [copy._replace(field=f"{field}.upload") for field in fields] if copy else []
            keep = (
                keep_stated(self._answers.get(FOLLOW_CHOICE))
                if "corrects.position" in dict(values)
                else None
            )
            answer = {} if keep is None else {KEEP_STATED: str(int(keep))}
            body = self._body(act, with_values(values, answer), papers)
            step_form = self.before._replace(act=act, place=place, typed=values)
            steps.append(_Step(act, place_for(self.ledger, step_form, body), body, papers))
        if form.is_empty:
            return steps
        act, place, questions = self.file.act, self.file.place, self.asked()
        values = self._with_answers(form, questions)
        papers = self._copies(dict(values), questions, signed_copy)
        body = self._body(act, values, papers)
        if act == reprimands.ACT:
            place = {**place, "batch": self.choices.free_batch(dict(body)["month"])}
        unsigned_body = self._body(act, values, []) if papers and not signed_copy else None
        return [*steps, _Step(act, place, body, papers, unsigned_body)]

    def _rehearse(self, step: _Step) -> Rehearsal:
        """Return what a step would record. Raises LedgerError if the step is refused."""
        rehearsing = partial(
            rehearse, step.ledger(self.ledger), step.act, step.place, by=self.file.by
        )
        try:
            if step.unsigned:  # the table itself must not satisfy a demand for a signed copy
                rehearsing(step.unsigned)
            return rehearsing(step.body)
        except LedgerError as refusal:
            wrong = {fault.path[0] for fault in refusal.errors if fault.path}
            self.unanswered = [f for f in self.asked() if f.name.removesuffix(".printed") in wrong]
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

    def _results_moved(self, events: Sequence[AnyRecorded]) -> Iterator[str]:
        """Yield the totals and the ranks that a corrected or late review would change."""
        if "cluster" not in self.file.place or not any(r.corrects for r in events):
            return
        ledger, place, names = self.ledger, self.file.place, names_now(self.ledger)
        for _, unit, before, after, _ in totals_moved(ledger, events):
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
        """Raise Invalid if a repeated import asks to add a signed copy or not to store the file."""
        if signed_copy and not _is_stored(ledger, signed_copy.body):
            raise Invalid(
                f"sổ đã có việc này nên không lưu «{signed_copy.name}»; kèm thêm bằng sửa sai"
            )
        if self._answers.get(KEEPS) == "0" and _is_stored(ledger, self._content):
            raise Invalid(f"sổ đã lưu tệp này từ trước và không xóa được; hãy bỏ {KEEPS}=0")

    def _refuse(self, faults: Iterable[object], questions: Iterable[FormField] = ()) -> None:
        """Raise Invalid if there is an error or a question."""
        self.unanswered, says = [*questions], "\n".join(map(str, faults))
        if says or self.unanswered:
            raise Invalid(says or "còn câu hỏi chưa trả lời")

    def _place(self, ledger: Ledger, actor: Actor) -> dict[str, str]:
        """Return the season and cluster that were chosen, or else that the file names."""
        if not self.glance.kind:
            self._refuse((), [_question(_KIND, "Tệp này là", {a: HOLDS[a] for a in _KINDS})])
        action, place = ACTIONS[self.glance.kind], dict[str, str]()
        ((file,),) = placed_files(ledger, actor, [DroppedFile("", self.name, self.glance)])
        self._refuse([f"sổ chưa có {file.waits}"] if file.waits else [])
        for part in (part for part in _PLACE if part in action.parameters):
            names = Choices(ledger, actor, action, place).names(part)
            only = next(iter(names)) if len(names) == 1 else ""
            place[part] = self._answers.get(part) or file.place.get(part) or only
            if place[part] not in names:
                self._refuse((), [_question(part, _PLACE[part], names)])
            self.remarks.append(names[place[part]])
        return place

    def _whole_form(self) -> FilledForm:
        """Return the filled form. Raises Invalid if part of the file could not be recorded."""
        table, form = self.table, self.form or FilledForm((), is_empty=True)
        self.remarks += [*form.read, *table.remarks, *form.doubts]
        self.assumed = [field for field in every(form.defaults) if not field.parts]
        self.assumed = [field for field in self.assumed if field not in form.unanswered]
        self._refuse(
            (f._replace(accepts=None) if f.question else f for f in table.faults),
            (_question(q.key, q.asks, dict(q.choices)) for q in table.questions),
        )
        self._refuse(
            f"{change.what}: sổ ghi {change.before}, tệp ghi {change.after}; "
            f"sửa bằng «{ACTIONS[change.act].says}»"
            for change in form.sent
            if change.act
        )
        self._refuse((), [*form.unanswered, *self.plan.unanswered])
        if form.waits or form.links:
            raise Invalid("có phần chưa ghi được, như nêu ở trên")
        if form.is_empty and not (form.is_known or self.plan.acts):
            self._refuse(f"thiếu cột «{heading}»" for heading in self.lacking_columns)
            raise Invalid("không đọc được dòng nào để ghi")
        return form

    def _with_answers(self, form: FilledForm, questions: Sequence[FormField]) -> Typed:
        """Return the form's fields with the answers. Raises Invalid if one is missing."""
        fields = [field for field in questions if field.kind != "upload"]
        self.assumed += [field for field in fields if field.value and field not in self.assumed]
        answers = {field.name: field.value for field in fields if field.value} | self._of_act
        lacking = [field for field in fields if field.required and not answers.get(field.name)]
        self._refuse(self._stray_answers() if lacking else (), lacking)
        reason = answers.pop("reason") if form.reason_in else ""
        form.typed = with_values(form.typed, answers)
        form.typed = [(n, v) for n, v in form.typed if n != "assumed" or v not in self._answers]
        return with_reason(form, reason)

    @property
    def _of_act(self) -> dict[str, str]:
        """Return the answers that are fields of the act."""
        model = self.action.body
        return {n: v for n, v in self._answers.items() if body_of(model, Filled([(n, v)]))}

    def _stray_answers(self) -> Iterator[str]:
        """Yield an error for each unused answer, lest a typo silently leave a default in force."""
        used_answers = {field.name: field.value for field in self.assumed} | self._of_act
        for name, value in self._answers.items():
            is_of_table = name.startswith(CHOICE) and not name.startswith(DEFAULT)
            is_general = name in {_KIND, _ANYWAY, KEEPS, REASON, SEVERAL, *_PLACE, *QUESTIONS}
            is_general |= name == ANSWER and value in ANSWERS
            if name == KEEPS and value not in {"1", "0", ""}:
                yield f"{KEEPS} chỉ nhận 1 (lưu tệp) hoặc 0 (không lưu), không nhận «{value}»"
            elif not (is_of_table or is_general or used_answers.get(name) == value):
                yield f"tệp này không có lựa chọn {name}={value}"

    def _keeps_file(self) -> bool:
        """Return whether to store the file.

        Raises Invalid if parts of it were not read and the user has not decided.
        """
        offer = self.keeping
        if not offer.value and KEEPS not in self._answers and as_paper(self.file):
            self._refuse(self._stray_answers(), [offer])
        return offer.value == "1"

    def _copies(
        self,
        values: Mapping[str, str],
        questions: Sequence[FormField],
        signed_copy: SentFile | None,
    ) -> list[SentFile]:
        """Return the files to store: the signed copy, or else the table's own."""
        if signed_copy is None:
            papers = self.papers(values, questions)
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
        form = Filled(wrong.with_paper_details(values, {}) if wrong else with_details_read(values))
        request = body_of(model, form)
        request |= batches_of(act, request)
        faults = faults_of_form(model, request, json.dumps(request))
        self._refuse((), (_question(name_of(f["loc"], form), in_vietnamese(f)) for f in faults))
        return (wrong.with_effective_day if wrong else with_paper_day)(
            act, model.model_validate(request)
        )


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
    while events := ledger.journal.of_command(actor.person, command):
        pasts = ledger.journal.histories([*{event.stream for event in events}]).values()
        valid = [r for past in pasts for r in standing(past)]
        if {r.position for r in events} & {*(r.position for r in valid), *successors(valid)}:
            break
        command = f"{digest}.{events[0].position}"  # that entry was taken back
    return command, events


def _is_stored(ledger: Ledger, content: bytes) -> bool:
    with suppress(Unknown):
        return bool(ledger.file(sha256(content).hexdigest()))
    return False


def _question(name: str, asks: str, options: Mapping[str, str] = {}) -> FormField:
    return FormField(name, "select", asks, groups=(ChoiceGroup("", options),))
