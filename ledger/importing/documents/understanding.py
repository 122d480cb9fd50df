"""Read an uploaded table into a form, for the page «Ghi từ tệp» and for `thidua record`.

`UnderstoodTable` is the base that the two share. `read` parses the file, compares it with
earlier imports (the plan) and fills the command's form; `asked` lists the remaining questions.
A paper is a cited document. `heads` are the texts above the tables: letterhead, date and title.
`headless` concerns another kind of head, the unit that leads a cluster.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import cached_property

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import recorded_papers
from ledger.acts.organising.new_codes import code_from_name
from ledger.aggregates.body import BodyKind
from ledger.aggregates.season import Season
from ledger.desk.drafts import uploads
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import DAY, with_day_explained
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import Filled, FormField, every
from ledger.desk.forms.proposals import propose_fields
from ledger.importing.documents import (
    KINDS,
    FilledForm,
    TableReading,
    proposals,
    ratings,
    read_sheets,
    reprimands,
)
from ledger.importing.documents.authorship import AUTHOR, party_kind
from ledger.importing.documents.forwarding import list_heads
from ledger.importing.documents.inbox import GLANCE, as_one_file
from ledger.importing.documents.overlaps import PLAN, PLANNED_AT, plan_mark
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.recognising import FileGlance
from ledger.importing.documents.row_limits import check_row_limits
from ledger.importing.documents.scores import reviews, verifications
from ledger.importing.documents.scores.totals import prose_totals
from ledger.importing.documents.scores.typed_table import CELLS, PAPER
from ledger.importing.documents.table_papers import (
    as_paper,
    from_heads,
    is_dated,
    issuer_of,
    keeping_offer,
)
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds, names_now
from ledger.questions.organising.season_names import years_of
from ledger.tables.answers import Answers
from ledger.tables.candidates import YES, choose
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheets
from ledger.tables.headings import plain
from ledger.tables.outsiders import ask_about_outsiders
from ledger.tables.overruling import apply_rulings
from ledger.tables.paper_head import draft_word, paper_head
from ledger.tables.prose_lists.prose_confirming import confirm_prose_rows
from ledger.tables.scores.printed_sums import is_doubt
from ledger.tables.table import ask_for_missing

NO_DAY = "Tệp không ghi ngày. Việc này làm ngày nào? Hãy ghi ở đây, hoặc trong tên văn bản"
_SINGLE = frozenset({"line", "day", "radio", "select"})
_OF_CLUSTER = re.compile(r"\b(?:cum|khoi)\b")
_RATINGS = ratings.OF_UNITS, ratings.ACT
ISSUED = reprimands.ACT, reviews.ACT, *_RATINGS, proposals.DECISION
"""The commands that import other organisations' documents, whose gaps are shown or asked about."""


class UnderstoodTable:
    """An uploaded file and the form that it fills. `form` is None if no table was found."""

    ledger: Ledger
    file: OfficeFile
    files: list[OfficeFile]
    """The file, and those that are read with it."""
    holder: Form
    """The form that holds the signed copies uploaded with the file."""

    @cached_property
    def sheets(self) -> Sheets:
        """Return the sheets of all its files."""
        return Sheets(self.file.name, ()) if self.is_typed else as_one_file(self.files)

    @property
    def lacking_columns(self) -> list[str]:
        """Return the headings of the needed columns that the table lacks; prose has no table."""
        if all(sheet.marks.is_prose for sheet in self.sheets.visible):
            return []
        return [column.called for column in self.kind.columns if column.name in self.table.missing]

    @property
    def is_typed(self) -> bool:
        """Return whether the table was typed from its paper."""
        return CELLS in self.file.answers

    @property
    def headless(self) -> str:
        """Return the regulation's id if a cluster reviews though it has no heads; else empty."""
        rules = self.choices.rules
        return rules.id if self._is_clusters_review and not rules.scoring.review else ""

    @property
    def _is_clusters_review(self) -> bool:
        is_clusters = any(plain(head.issuer).startswith(("cum ", "khoi ")) for head in self.heads)
        return is_clusters and self.file.act == reviews.ACT

    def _is_on_organisers_form(self, issuer: str) -> bool:
        """Return whether a review's title names a cluster, below the organiser's letterhead."""
        is_titled = any(_OF_CLUSTER.search(plain(head.title)) for head in self.heads)
        own_names = (
            self.choices.rules.name_of("DISTRICT"),
            *self.choices.bodies_of(BodyKind.DISTRICT),
        )
        return self.file.act == reviews.ACT and is_titled and plain(issuer) in map(plain, own_names)

    @property
    def _draft_word(self) -> str:
        """Return «dự thảo» or «dự kiến» if a title or a column heading has it."""
        parts = () if self.files[1:] else self.table.parts
        heads = [*self.heads, *(paper_head(part.sheet, part.header) for part in parts)]
        headings = (
            part.header.heading(column) for part in parts for column in part.places.values()
        )
        return draft_word([*(line for head in heads for line in head.lines), *headings])

    def _ask_about_draft(self) -> None:
        """Ask before a draft grants awards, agrees scores or reprimands anybody."""
        agrees = self.form and any(name.endswith(".agreed") for name, _ in self.form.typed)
        is_final = bool(agrees) or self.file.act in {proposals.DECISION, reprimands.ACT}
        is_final |= bool(self.plan.changed) and self.file.act == reviews.ACT
        if is_final and (word := self._draft_word):
            fault = FileFault(self.table.file, 0, "", "văn bản chưa ban hành thì chưa ghi vào sổ")
            question = f"Tệp ghi «{word}». Văn bản đã được ký, ban hành đúng như tệp này chưa?"
            choose(self.table, fault, question, {YES: "Đã ban hành đúng như vậy"})

    def _ask_without_heads(self) -> None:
        """Ask before a cluster's points are recorded as the standing body's."""
        if self.headless:
            fault = FileFault(self.table.file, 0, "", "quy định đã ghi không có cụm, khối trưởng")
            question = "Đây là văn bản của cụm, khối. Sửa quy định trước, hay vẫn ghi?"
            choose(self.table, fault, question, {YES: "Vẫn ghi, đứng tên Thường trực Hội đồng"})

    def begun(self) -> Form:
        """Return the command's form as it is before the file fills it."""
        author, act, place = self.file.by, self.file.act, self.file.place
        defaults = propose_fields(
            self.action, Choices(self.ledger, author, self.action, place), place
        )
        cut, moment = self.ledger.cut(None)
        return Form("", author, act, place, defaults, 0, moment.recorded_at, None, cut.position)

    def read(self, answers: Answers) -> None:
        """Read the table, and fill the form with it."""
        ledger, file, self._preview = self.ledger, self.file, answers.preview
        self.kind, self.action = KINDS[file.act], ACTIONS[file.act]
        self.choices = Choices(ledger, file.by, self.action, file.place)
        is_listed = any(sheet.marks.listed for sheet in self.sheets.visible)
        units = self.choices.named_in_season(*self.choices.names("unit")) if is_listed else {}
        awards = self.choices.names("award") if is_listed else {}
        sheets, prose_faults = confirm_prose_rows(self.sheets, answers, units, awards)
        sheets = apply_rulings(sheets, answers)
        self.heads = [paper_head(sheet) for sheet in sheets.visible if not self.files[1:]]
        self.heads = list_heads(sheets) if file.act == reprimands.ACT else self.heads
        self.before = self.begun()
        season = ledger.state(Season, self.choices.season)
        years = years_of(season.starts_on, season.ends_on) if "season" in file.place else ()
        self._starts_on = season.starts_on
        self.table: TableReading = read_sheets(
            sheets, self.kind.columns, answers, file.meanings, years
        )
        self.table.faults[:0] = prose_faults
        is_bare = file.act == reviews.ACT and reviews.has_no_scores(sheets)
        is_scoring = file.act in {reviews.ACT, verifications.ACT}
        if is_bare := is_bare or (is_scoring and bool(prose_totals(self.table, self.choices))):
            self.table.faults.clear()  # it needs no table
        self._lacking = self.table.missing
        self.form: FilledForm | None = None
        self.stated = from_heads(self.heads, file.act, self.choices, names_now(ledger))
        is_draft = file.act in _RATINGS and self._draft_word
        stated_fields = self.stated | ({"status": "PROVISIONAL"} if is_draft else {})
        stated_fields |= {name: value for name, value in file.answers.items() if value}
        self.plan = plan = FilePlan(ledger, file, stated_fields)
        if not self.kind.has_layouts:
            ask_for_missing(self.table)
        if self.is_typed:
            cells = json.loads(file.answers[CELLS]) | {PAPER: file.answers[PAPER]}
            self.form = reviews.fill(self.table, self.choices, self.before.typed, cells)
        elif is_bare or (self.table.parts and (self.kind.has_layouts or not self.table.missing)):
            plan_argument = {"plan": plan} if self.kind.is_planned else {}
            self.form = self.kind.fill(self.table, self.choices, self.before.typed, **plan_argument)
            self.form.read += () if self.table.faults else plan.notes  # a row may be unread yet
            self.form.is_known &= not (plan.acts or plan.unanswered)
            check_row_limits(self.table, self.form, self.action)
            self.table.name_left_out()
            ask_about_outsiders(self.table)
            self._ask_without_heads()
            self._ask_about_draft()
            differing = [says for says in self.table.remarks if is_doubt(says)]
            self.form.doubts = [*differing, *self.form.doubts]
            self.table.remarks = [r for r in self.table.remarks if r not in differing]

    @property
    def keeping(self) -> FormField:
        """Return the question whether the file is kept, with its answer so far."""
        return keeping_offer(self.file.answers, self._preview)

    @property
    def plan_noted(self) -> dict[str, str]:
        """Return the values to store with the file, so that recording can detect a stale plan."""
        marks = {PLAN: plan_mark(self.plan), PLANNED_AT: str(self.before.opened)}
        return marks if self.kind.is_planned else {}

    def missed_day(self) -> date | None:
        """Return a missed deadline to mention in the date's hint. Only the web page finds one."""
        return None

    def asked(self) -> list[FormField]:
        """Return the questions that the rows do not answer: document, date, author and so on."""
        ledger, act, form = self.ledger, self.action.name, self.form or FilledForm(())
        files = uploads.list_uploads(ledger, self.holder)
        from_file, doubts = self.stated, self.doubtful_fields()
        blanks = dict.fromkeys(doubts, "")
        values = dict(self.before.typed) | from_file | blanks | dict(self.file.answers)
        reason = FormField("reason", "area", "Lý do thay đổi", required=True)
        reason_text = self.file.answers.get("reason") or form.reason
        questions = [replace(reason, value=reason_text)] if form.reason_in else []
        for field in draw_fields(
            self.action.body, Filled([*values.items()], None, files), choices=self.choices
        ):
            parts = {part.name: replace(part, seldom=False) for part in every(field.parts)}
            if field.name in recorded_papers(act) or f"{field.name}.printed" in from_file:
                label = f"{field.label}: loại, số và ngày"
                questions.append(
                    replace(
                        parts.pop(f"{field.name}.printed"), label=label, required=field.required
                    )
                )
                questions += [
                    part
                    for name, part in parts.items()
                    if part.kind == "upload" or name in from_file
                ]
            elif field.name in doubts:
                questions.append(
                    replace(field, label=f"{field.label} ({doubts[field.name]})", seldom=False)
                )
            elif field.name == DAY or (field.required and field.kind in _SINGLE):
                questions.append(field)
            elif field.name in form.asks or (
                field.name == AUTHOR and (field.name in from_file or not field.seldom)
            ):
                questions.append(replace(field, seldom=False))
        # What the clerk dropped is for all clusters, unless it names one.
        glance = FileGlance.of(values[GLANCE]) if GLANCE in values else None
        for_all = glance and not (glance.chosen or glance.head.named(self.choices.names("cluster")))
        for name, says in form.offers.items():
            tick = self.file.answers.get(name, "1" if for_all and name == "all_clusters" else "")
            questions.append(FormField(name, "offer", says, value=tick))
        cites = form.papers or any(field.kind == "upload" for field in questions)
        cites = cites or any(act.papers and not act.has_signed_copy for act in self.plan.acts)
        if cites and any(map(as_paper, self.files)):
            questions.append(self.keeping)
        # Only the clerk is asked for the day: others mostly record an act on the day they do it.
        needs_day = self.file.by.role is Role.STANDING_BODY and not is_dated(
            act, questions, form.typed
        )
        fields = with_day_explained(questions, act, self.missed_day())
        return [_with_hint(field, from_file, needs_day=needs_day) for field in fields]

    def doubtful_fields(self) -> dict[str, str]:
        """Return the fields whose default the file contradicts, each with the reason."""
        act, behalf, doubts = self.file.act, self.choices.behalf, dict[str, str]()
        issuer, from_file = issuer_of(self.heads, names_now(self.ledger)), self.stated
        if act in ISSUED and behalf and behalf.required and AUTHOR not in from_file:
            if issuer and not (self._is_clusters_review or self._is_on_organisers_form(issuer)):
                doubts[AUTHOR] = f"đầu tệp ghi «{issuer}»"
            if body := self.unregistered:
                lacks = (
                    f"sổ chưa có {'cơ quan này' if body['name'] else BodyKind(body['kind']).viet}"
                )
                doubts[AUTHOR] = "; ".join(filter(None, (doubts.get(AUTHOR), lacks)))
        if act in _RATINGS and issuer and "rated_by" not in from_file:
            doubts["rated_by"] = f"«{issuer}» không phải cơ quan đảng; chỉ ghi xếp loại của Đảng"
        if act in _RATINGS and (word := self._draft_word):
            doubts["status"] = f"tệp ghi «{word}»"
        return doubts

    @property
    def unregistered(self) -> dict[str, str]:
        """Return the fields to register the file's issuer; empty unless that is needed."""
        act, choices, names = self.file.act, self.choices, names_now(self.ledger)
        issuer, kinds = issuer_of(self.heads, names), choices.behalf.kinds if choices.behalf else ()
        if act not in ISSUED or not kinds or AUTHOR in self.stated:
            return {}
        if act == reprimands.ACT and choices.behalf and not choices.behalf.required:
            return {}  # its author only forwards the papers, and the clerk may do that too
        if act == proposals.DECISION:
            values = dict(self.form.typed if self.form else ())
            granted_rows = (n.removesuffix("outcome") for n, v in values.items() if v == "GRANTED")
            grantors = {choices.rules.grantor(values[f"{row}level"]) for row in granted_rows}
            kinds = tuple(
                BodyKind.__members__.get(grantor, BodyKind.OTHER) for grantor in sorted(grantors)
            )
        elif act in _RATINGS:
            kinds = (kind,) if (kind := party_kind(issuer)) else kinds[::-1]
        is_new_rater = act in _RATINGS and party_kind(issuer) and issuer not in names.values()
        if not kinds or (bodies_of_kinds(self.ledger, kinds) and not is_new_rater):
            return {}
        is_other = issuer in names.values() or (act in _RATINGS and not party_kind(issuer))
        name, first = "" if is_other else issuer, self._starts_on or self.choices.today
        code = code_from_name(name or kinds[0].viet, names)
        return {"code": code, "name": name, "kind": kinds[0].value, "from_day": first.isoformat()}

    def papers(self, values: Mapping[str, str], questions: Sequence[FormField]) -> list[SentFile]:
        """Return the uploaded files as attachments of the documents that were read from them."""
        paper_fields = (
            question.name.removesuffix(".upload")
            for question in questions
            if question.kind == "upload"
        )
        files = dict.fromkeys(
            [field for field in paper_fields if values.get(f"{field}.printed")][:1], self.file
        )
        if self.files[1:]:
            sheets = self.form.papers.items() if self.form else ()
            files = {
                field: file
                for field, sheet in sheets
                for file in self.files
                if sheet.endswith(f" ({file.name})")
            }
        elif self.form:
            files |= dict.fromkeys(self.form.papers, self.file)
        return [*filter(None, (as_paper(file, f"{field}.upload") for field, file in files.items()))]


def _with_hint(field: FormField, from_file: Mapping[str, str], *, needs_day: bool) -> FormField:
    """Return a field with a hint if its day is missing, or if its value came from the file."""
    if field.name == DAY and needs_day:
        return replace(field, hint=f"{NO_DAY}.", required=True)
    if field.value and from_file.get(field.name) == field.value:
        return replace(field, hint="Theo phần đầu của tệp.")
    return field


def with_reason(form: FilledForm, reason: str) -> Typed:
    """Return the form's fields with `reason` put before any text in its `reason_in` fields."""
    values = dict(form.typed)
    reasons = {
        name: f"{reason}. {values[name]}" if values.get(name) else reason for name in form.reason_in
    }
    return with_values(form.typed, reasons)
