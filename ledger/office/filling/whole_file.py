"""Record an office's file without pages (ghi từ tệp): as one act, whole or not at all.

The file is read as its preview reads it. Where the page would record a part, it is refused.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from hashlib import sha256

from pydantic import BaseModel

from ledger.acts.act import ACTIONS
from ledger.acts.days import out_of_order
from ledger.acts.overrulings import noting_rulings
from ledger.acts.rehearsal import record_as_seen, rehearse
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded, standing, successors
from ledger.kernel.json_input import faults_of_form, in_vietnamese
from ledger.kernel.refusals import Invalid, LedgerError, Unknown
from ledger.ledger import Ledger
from ledger.office.desk.choices import ChoiceGroup, Choices
from ledger.office.desk.days import batches_of, with_paper_day
from ledger.office.desk.filled import body_of, name_of
from ledger.office.desk.form_fields import Filled, FormField, every
from ledger.office.desk.forms import Typed, with_values
from ledger.office.desk.office_files import OfficeFile, known_meanings
from ledger.office.desk.paper_files import SentFile
from ledger.office.desk.paper_lines import with_details_read
from ledger.office.filling import proposals, ratings, reprimands, reviews
from ledger.office.filling.filled_form import DEFAULT, FilledForm
from ledger.office.filling.inbox import DroppedFile, placed_files, sheets_or_fault
from ledger.office.filling.recognising import HOLDS, glance_at
from ledger.office.filling.table_papers import KEEPS
from ledger.office.filling.understanding import UnderstoodTable, with_reason
from ledger.tables.answers import Preview, answered
from ledger.tables.candidates import YES
from ledger.tables.overruling import rulings_said
from ledger.tables.questions import CHOICE, QUESTIONS

_ACTS = (reprimands.ACT, reviews.ACT, ratings.OF_UNITS, ratings.ACT, proposals.DECISION)
_PLACE = {"season": "Năm thi đua", "cluster": "Cụm, khối"}
_KIND, _ANYWAY = "kind", "anyway"


class WholeFile(UnderstoodTable):
    """A file, with the answers to its page's questions by their names."""

    def __init__(self, name: str, content: bytes, answers: Mapping[str, str] = {}) -> None:
        """Tell what kind of file it is. Invalid: it cannot be opened."""
        if isinstance(sheets := sheets_or_fault(name, content), str):
            raise Invalid(sheets)
        self.name, self._content, self._answers, self.sheets = name, content, answers, sheets
        glance = glance_at(sheets, "")
        kind = answers.get(_KIND, glance.kind)
        chosen = {part: answers[part] for part in _PLACE if part in answers}
        self.glance = glance._replace(kind=kind if kind in _ACTS else "", chosen=chosen)
        self.remarks: list[str] = []
        """What was read, and what was left out."""
        self.assumed: list[FormField] = []
        """The questions that have an answer."""
        self.unanswered: list[FormField] = []
        """After a refusal, the questions whose answers may lift it."""

    def record(
        self, ledger: Ledger, by: Actor, *, signed: SentFile | None = None, dry: bool = False
    ) -> Receipt | None:
        """Record the file, with its `signed` copy; None if the ledger has all that it says.

        Nothing is stored if it is `dry`, or after a LedgerError.
        """
        act, place = self.glance.kind, self._place(ledger, by)
        digest = sha256(json.dumps([act, place]).encode() + self._content).hexdigest()
        command, events = _entered(ledger, by, digest)
        if events:
            self._expect_stored(ledger, signed)
            return Receipt(events, again=True)
        self.file = OfficeFile(
            id="", by=by, act=act, place=place, name=self.name, content=self._content,
            answers=self._answers, meanings=known_meanings(ledger, by, act),
            sent=ledger.cut(None)[1].recorded_at,
        )  # fmt: skip
        self.ledger, self.files, self.holder = ledger, [self.file], self.file.holder(act)
        self.read(answered(self._answers, preview := Preview()))
        if (form := self._whole_form()).is_known:
            self._expect_stored(ledger, signed)
            return None
        if command == digest and _is_stored(ledger, self._content):
            form.doubts.append("tệp này đã được lưu kèm một lần ghi khác")
        asked = self.asked()
        typed = self._answered(form, asked)
        papers = self._copies(dict(typed), asked, signed)
        ledger, body = ledger.expecting(p.sha256 for p in papers), self._body(typed, papers)
        if act == reprimands.ACT:
            place = {**place, "batch": self.choices.free_batch(dict(body)["month"])}
        try:
            if papers and not signed:  # where a signed copy is demanded, a table is none
                rehearse(ledger, act, place, self._body(typed, []), by=by)
            seen = rehearse(ledger, act, place, body, by=by)
        except LedgerError as refusal:
            wrong = {fault.path[0] for fault in refusal.errors if fault.path}
            self.unanswered = [f for f in asked if f.name.removesuffix(".printed") in wrong]
            raise
        later = out_of_order(ledger, seen.events)
        doubts = [*form.doubts, *(f"đề ngày trước sự kiện số {e.position}" for e in later)]
        if doubts and self._answers.get(_ANYWAY) != YES:
            self._refuse((), [_question(_ANYWAY, "; ".join(doubts), {YES: "vẫn ghi"})])
        supposed = self.supposed(asked)
        if dry:
            return Receipt(tuple(seen.events), notices=(*seen.notices, *supposed))
        receipt = record_as_seen(
            ledger, act, place, body, by=by, command=command, marks=seen.marks,
            beside=[p.storing for p in papers], along=noting_rulings(by, rulings_said(preview)),
        )  # fmt: skip
        return receipt._replace(notices=(*receipt.notices, *supposed))

    def _expect_stored(self, ledger: Ledger, signed: SentFile | None) -> None:
        if signed and not _is_stored(ledger, signed.body):
            raise Invalid(f"sổ đã có việc này nên không lưu «{signed.name}»; kèm thêm bằng sửa sai")

    def _refuse(self, faults: Iterable[object], questions: Iterable[FormField] = ()) -> None:
        """Raise Invalid if there is an error or a question."""
        self.unanswered, says = [*questions], "\n".join(map(str, faults))
        if says or self.unanswered:
            raise Invalid(says or "còn câu hỏi chưa trả lời")

    def _place(self, ledger: Ledger, by: Actor) -> dict[str, str]:
        """Return the season and cluster that were chosen, or else that the file names."""
        if not self.glance.kind:
            self._refuse((), [_question(_KIND, "Tệp này là", {a: HOLDS[a] for a in _ACTS})])
        action, place = ACTIONS[self.glance.kind], dict[str, str]()
        ((file,),) = placed_files(ledger, by, [DroppedFile("", self.name, self.glance)])
        self._refuse([f"sổ chưa có {file.waits}"] if file.waits else [])
        for part in (part for part in _PLACE if part in action.parameters):
            names = Choices(ledger, by, action, place).names(part)
            only = next(iter(names)) if len(names) == 1 else ""
            place[part] = self._answers.get(part) or file.place.get(part) or only
            if place[part] not in names:
                self._refuse((), [_question(part, _PLACE[part], names)])
            self.remarks.append(names[place[part]])
        return place

    def _whole_form(self) -> FilledForm:
        """Return the filled form. Invalid: something of the file would be left behind."""
        table, form = self.table, self.form or FilledForm((), is_empty=True)
        self.remarks += [*form.read, *table.remarks, *form.doubts]
        self.assumed = [one for one in every(form.defaults) if not one.parts]
        self.assumed = [one for one in self.assumed if one not in form.unanswered]
        self._refuse(
            (f._replace(accepts=None) if f.question else f for f in table.faults),
            (_question(q.key, q.asks, dict(q.choices)) for q in table.questions),
        )
        self._refuse(
            f"{d.what}: sổ ghi {d.before}, tệp ghi {d.after}; sửa bằng «{ACTIONS[d.act].says}»"
            for d in form.sent
            if d.act
        )
        self._refuse((), form.unanswered)
        if form.waits or form.links:
            raise Invalid("có phần chưa ghi được, như nêu ở trên")
        if form.is_empty and not form.is_known:
            self._refuse(
                f"thiếu cột «{c.called}»" for c in table.columns if c.name in table.missing
            )
            raise Invalid("không đọc được dòng nào để ghi")
        return form

    def _answered(self, form: FilledForm, asked: Sequence[FormField]) -> Typed:
        """Return the form's fields with the answers. Invalid: one is missing, or fits nothing."""
        fields = [one for one in asked if one.kind != "upload"]
        self.assumed += [one for one in fields if one.value]
        model = self.action.body
        of_act = {n: v for n, v in self._answers.items() if body_of(model, Filled([(n, v)]))}
        said = {one.name: one.value for one in fields if one.value} | of_act
        lacking = [one for one in fields if one.required and not said.get(one.name)]
        self._refuse(self._stray_answers(of_act), lacking)
        reason = said.pop("reason") if form.reason_in else ""
        form.typed = with_values(form.typed, said)
        return with_reason(form, reason)

    def _stray_answers(self, of_act: Mapping[str, str]) -> Iterator[str]:
        """Yield an error for each mistyped answer that would let a default stand unnoticed."""
        taken = {one.name: one.value for one in self.assumed} | dict(of_act)
        for name, value in self._answers.items():
            is_of_table = name.startswith(CHOICE) and not name.startswith(DEFAULT)
            is_general = name in {_KIND, _ANYWAY, KEEPS, *_PLACE, *QUESTIONS}
            if name == KEEPS and value not in {"1", "0", ""}:
                yield f"{KEEPS} chỉ nhận 1 (lưu tệp) hoặc 0 (không lưu), không nhận «{value}»"
            elif not (is_of_table or is_general or taken.get(name) == value):
                yield f"tệp này không có lựa chọn {name}={value}"

    def _copies(
        self, typed: Mapping[str, str], asked: Sequence[FormField], signed: SentFile | None
    ) -> list[SentFile]:
        """Return the files to store: the signed copy, or else the table's own."""
        if signed is None:
            return self.papers(typed, asked) if self._answers.get(KEEPS, "1") == "1" else []
        for one in asked:
            if one.kind == "upload" and typed.get(one.name.replace(".upload", ".printed")):
                return [signed._replace(field=one.name)]
        raise Invalid("chưa nêu văn bản nào để kèm bản đã ký")

    def _body(self, typed: Typed, papers: Sequence[SentFile]) -> BaseModel:
        """Return the act's body. Invalid: a field is missing or cannot be read."""
        act, model = self.action.name, self.action.body
        files = [(paper.field.replace(".upload", ".file"), paper.sha256) for paper in papers]
        filled = Filled(with_details_read([*typed, *files]))
        given = body_of(model, filled)
        given |= batches_of(act, given)
        faults = faults_of_form(model, given, json.dumps(given))
        self._refuse((), (_question(name_of(f["loc"], filled), in_vietnamese(f)) for f in faults))
        return with_paper_day(act, model.model_validate(given))


def _entered(ledger: Ledger, by: Actor, digest: str) -> tuple[str, tuple[AnyRecorded, ...]]:
    """Return a file's command, and its events if they stand, corrected or not."""
    command = digest
    while events := ledger.journal.of_command(by.person, command):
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
