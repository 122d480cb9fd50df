"""Read an uploaded table into a form, for the page «Ghi từ tệp» and for `thidua record`.

`TableImport` is the base that the two share. `read` parses the file, compares it with earlier
imports (the plan) and fills the form of a command (`act`); `extra_fields` lists the remaining
questions. The user's replies are kept in `file.answers`. `choices` has what the author's role may
choose in that form, and a form's `typed` holds its (field name, value) pairs.

A paper is a cited document, and its `.printed` field is the citation. `AUTHOR` is the field for
the organisation ("body") on whose behalf the command is recorded. The clerk works for the standing
body, the council's secretariat. `heads` are the texts above the tables: letterhead, date and
title. `headless_regulation` concerns another kind of head, the unit that leads a cluster.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import cached_property

from ledger.acts.act import ACTIONS
from ledger.acts.default_day import dating_paper_fields
from ledger.acts.organising.new_codes import code_from_name
from ledger.aggregates.body import BodyKind
from ledger.aggregates.season import Season
from ledger.desk.drafts import uploads
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.drafts.office_files import OfficeFile
from ledger.desk.drafts.paper_files import SentFile
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.effective_dates import DAY, with_day_explained
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormField, FormInput, walk_fields
from ledger.desk.forms.prefill import prefill_fields
from ledger.importing.documents import (
    FILE_KINDS,
    FilledForm,
    TableReading,
    proposals,
    ratings,
    read_sheets,
    reprimands,
)
from ledger.importing.documents.authorship import AUTHOR, party_kind
from ledger.importing.documents.concurrent_imports import (
    PLAN_DIGEST_KEY,
    PLAN_POSITION_KEY,
    plan_digest,
)
from ledger.importing.documents.forwarding import list_heads
from ledger.importing.documents.inbox import GLANCE, as_one_file
from ledger.importing.documents.plan import FilePlan
from ledger.importing.documents.recognising import FileSummary
from ledger.importing.documents.row_limits import check_row_limits
from ledger.importing.documents.scores import reviews, verifications
from ledger.importing.documents.scores.totals import prose_totals
from ledger.importing.documents.scores.typed_table import CITATION_FIELD, TYPED_CELLS_KEY
from ledger.importing.documents.table_papers import (
    as_attachment,
    fields_from_heads,
    is_dated,
    issuer_of,
    keep_file_checkbox,
)
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds, names_now
from ledger.questions.organising.season_names import years_of
from ledger.tables.answers import Answers
from ledger.tables.choice_questions import YES, choose
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Sheets
from ledger.tables.headings import normalised_text
from ledger.tables.outsiders import ask_about_outsiders
from ledger.tables.overruling import apply_rulings
from ledger.tables.paper_head import draft_word, paper_head
from ledger.tables.prose_lists.prose_confirming import confirm_prose_rows
from ledger.tables.scores.printed_sums import is_warning
from ledger.tables.table import ask_for_missing

ASK_FOR_DAY = "Tệp không ghi ngày. Việc này làm ngày nào? Hãy ghi ở đây, hoặc trong tên văn bản"
_SINGLE_VALUE_KINDS = frozenset({"line", "day", "radio", "select"})
_OF_CLUSTER = re.compile(r"\b(?:cum|khoi)\b")
_RATINGS = ratings.UNIT_RATINGS_ACT, ratings.ACT
OTHER_ISSUER_ACTS = reprimands.ACT, reviews.ACT, *_RATINGS, proposals.DECISION
"""The commands that import other organisations' documents, whose gaps are shown or asked about."""


class TableImport:
    """An uploaded file and the form that it fills. `form` is None if no table was found."""

    ledger: Ledger
    file: OfficeFile
    files: list[OfficeFile]
    """The file, and those that are read with it."""
    uploads_form: Form
    """The form that holds the signed copies uploaded with the file."""

    @cached_property
    def sheets(self) -> Sheets:
        """Return the sheets of all its files."""
        return Sheets(self.file.name, ()) if self.is_typed else as_one_file(self.files)

    @property
    def missing_columns(self) -> list[str]:
        """Return the headings of the needed columns that the table lacks; prose has no table."""
        if all(sheet.marks.is_prose for sheet in self.sheets.visible):
            return []
        return [
            column.usual_heading
            for column in self.kind.columns
            if column.name in self.table.missing
        ]

    @property
    def is_typed(self) -> bool:
        """Return whether the user typed the table in by hand, so that the file has no content."""
        return TYPED_CELLS_KEY in self.file.answers

    @property
    def headless_regulation(self) -> str:
        """Return the id of a regulation without heads if a cluster sent this review; else ""."""
        rules = self.choices.rules
        return rules.id if self._is_clusters_review and not rules.scoring.review else ""

    @property
    def _is_clusters_review(self) -> bool:
        is_clusters = any(
            normalised_text(head.issuer).startswith(("cum ", "khoi ")) for head in self.heads
        )
        return is_clusters and self.file.act == reviews.ACT

    def _is_on_organisers_form(self, issuer: str) -> bool:
        """Return whether a review's title names a cluster, below the organiser's letterhead."""
        is_titled = any(_OF_CLUSTER.search(normalised_text(head.title)) for head in self.heads)
        own_names = (
            self.choices.rules.name_of("DISTRICT"),
            *self.choices.bodies_of(BodyKind.DISTRICT),
        )
        return (
            self.file.act == reviews.ACT
            and is_titled
            and normalised_text(issuer) in map(normalised_text, own_names)
        )

    @property
    def _draft_word(self) -> str:
        """Return «dự thảo» (draft) or «dự kiến» (planned) if a title or column heading has it."""
        parts = () if self._has_many_files else self.table.parts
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
        if self.headless_regulation:
            fault = FileFault(self.table.file, 0, "", "quy định đã ghi không có cụm, khối trưởng")
            question = "Đây là văn bản của cụm, khối. Sửa quy định trước, hay vẫn ghi?"
            choose(self.table, fault, question, {YES: "Vẫn ghi, đứng tên Thường trực Hội đồng"})

    def initial_form(self) -> Form:
        """Return the command's form as it is before the file fills it."""
        author, act, place = self.file.by, self.file.act, self.file.place
        defaults = prefill_fields(
            self.action, Choices(self.ledger, author, self.action, place), place
        )
        cut, moment = self.ledger.cut(None)
        return Form("", author, act, place, defaults, 0, moment.recorded_at, None, cut.position)

    def read(self, answers: Answers) -> None:
        """Read the table, and fill the form with it."""
        ledger, file, self._preview = self.ledger, self.file, answers.preview
        self.kind, self.action = FILE_KINDS[file.act], ACTIONS[file.act]
        self.choices = Choices(ledger, file.by, self.action, file.place)
        sheets, prose_faults = self._sheets_as_confirmed(answers)
        # Several files that are read together have no common heading.
        self.heads = [] if self._has_many_files else [paper_head(sheet) for sheet in sheets.visible]
        if file.act == reprimands.ACT:
            self.heads = list_heads(sheets)
        self.base_form = self.initial_form()
        season = ledger.state(Season, self.choices.season)
        years = years_of(season.starts_on, season.ends_on) if "season" in file.place else ()
        self._starts_on = season.starts_on
        self.table: TableReading = read_sheets(
            sheets, self.kind.columns, answers, file.column_meanings, years
        )
        self.table.faults[:0] = prose_faults
        needs_no_table = self._needs_no_table(sheets)
        if needs_no_table:
            self.table.faults.clear()
        self._initially_missing = self.table.missing
        self.form: FilledForm | None = None
        self.heading_fields = fields_from_heads(
            self.heads, file.act, self.choices, names_now(ledger)
        )
        is_draft = file.act in _RATINGS and self._draft_word
        stated_fields = self.heading_fields | ({"status": "PROVISIONAL"} if is_draft else {})
        stated_fields |= {name: value for name, value in file.answers.items() if value}
        self.plan = FilePlan(ledger, file, stated_fields)
        if not self.kind.has_layouts:
            ask_for_missing(self.table)
        if self.is_typed:
            cells = json.loads(file.answers[TYPED_CELLS_KEY]) | {
                CITATION_FIELD: file.answers[CITATION_FIELD]
            }
            self.form = reviews.fill(self.table, self.choices, self.base_form.typed, cells)
        elif needs_no_table or (
            self.table.parts and (self.kind.has_layouts or not self.table.missing)
        ):
            self._fill_form()

    @property
    def _has_many_files(self) -> bool:
        return len(self.files) > 1

    def _sheets_as_confirmed(self, answers: Answers) -> tuple[Sheets, Sequence[FileFault]]:
        """Return the sheets with the user's corrections of cells, and the faults of their prose.

        A table may have been generated from the lists in running text; the user confirms its rows.
        """
        is_listed = any(sheet.marks.listed for sheet in self.sheets.visible)
        units = self.choices.named_in_season(*self.choices.names("unit")) if is_listed else {}
        awards = self.choices.names("award") if is_listed else {}
        sheets, prose_faults = confirm_prose_rows(self.sheets, answers, units, awards)
        return apply_rulings(sheets, answers), prose_faults

    def _needs_no_table(self, sheets: Sheets) -> bool:
        """Return whether the file is a review without scores, or states its totals in sentences."""
        if self.file.act == reviews.ACT and reviews.has_no_scores(sheets):
            return True
        is_scoring = self.file.act in {reviews.ACT, verifications.ACT}
        return is_scoring and bool(prose_totals(self.table, self.choices))

    def _fill_form(self) -> None:
        """Fill the form from the table, then add the questions and doubts that this raises."""
        plan, table = self.plan, self.table
        plan_argument = {"plan": plan} if self.kind.is_planned else {}
        self.form = self.kind.fill(table, self.choices, self.base_form.typed, **plan_argument)
        self.form.read += () if table.faults else plan.notes  # a row may be unread yet
        self.form.is_known &= not (plan.acts or plan.unanswered)
        check_row_limits(table, self.form, self.action)
        table.report_skipped_rows()
        ask_about_outsiders(table)
        self._ask_without_heads()
        self._ask_about_draft()
        doubts = [says for says in table.remarks if is_warning(says)]
        self.form.doubts = [*doubts, *self.form.doubts]
        table.remarks = [says for says in table.remarks if says not in doubts]

    @property
    def keep_file_question(self) -> FormField:
        """Return the question whether the file is kept, with its answer so far."""
        return keep_file_checkbox(self.file.answers, self._preview)

    @property
    def plan_to_store(self) -> dict[str, str]:
        """Return the values to store with the file, so that recording can detect a stale plan."""
        marks = {
            PLAN_DIGEST_KEY: plan_digest(self.plan),
            PLAN_POSITION_KEY: str(self.base_form.opened_position),
        }
        return marks if self.kind.is_planned else {}

    def missed_day(self) -> date | None:
        """Return a missed deadline to mention in the date's hint. Only the web page finds one."""
        return None

    def extra_fields(self) -> list[FormField]:
        """Return the questions that the rows do not answer: document, date, author and so on."""
        ledger, act, form = self.ledger, self.action.name, self.form or FilledForm(())
        files = uploads.list_uploads(ledger, self.uploads_form)
        from_file, doubts = self.heading_fields, self.doubtful_fields()
        blanks = dict.fromkeys(doubts, "")
        values = dict(self.base_form.typed) | from_file | blanks | dict(self.file.answers)
        reason = FormField("reason", "area", "Lý do thay đổi", required=True)
        reason_text = self.file.answers.get("reason") or form.reason
        questions = [replace(reason, value=reason_text)] if form.reason_in else []
        for field in draw_fields(
            self.action.body, FormInput([*values.items()], None, files), choices=self.choices
        ):
            if field.name in dating_paper_fields(act) or f"{field.name}.printed" in from_file:
                questions += _paper_questions(field, from_file)
            elif field.name in doubts:
                questions.append(
                    replace(field, label=f"{field.label} ({doubts[field.name]})", seldom=False)
                )
            elif field.name == DAY or (field.required and field.kind in _SINGLE_VALUE_KINDS):
                questions.append(field)
            elif field.name in form.asks or (
                field.name == AUTHOR and (field.name in from_file or not field.seldom)
            ):
                questions.append(replace(field, seldom=False))
        questions += self._offer_checkboxes(form, values)
        cites = form.papers or any(field.kind == "upload" for field in questions)
        cites = cites or any(act.papers and not act.has_signed_copy for act in self.plan.acts)
        if cites and any(map(as_attachment, self.files)):
            questions.append(self.keep_file_question)
        # Only the clerk is asked for the day: others mostly record an act on the day they do it.
        needs_day = self.file.by.role is Role.STANDING_BODY and not is_dated(
            act, questions, form.typed
        )
        fields = with_day_explained(questions, act, self.missed_day())
        return [_with_hint(field, from_file, needs_day=needs_day) for field in fields]

    def _offer_checkboxes(self, form: FilledForm, values: Mapping[str, str]) -> Iterator[FormField]:
        """Yield the check boxes that the form offers, each with its answer or default."""
        # A file dropped in the clerk's inbox has a summary under `GLANCE`. By default it is for
        # all clusters, unless the clerk chose its scope or its heading names a cluster.
        file_summary = FileSummary.of(values[GLANCE]) if GLANCE in values else None
        for_all = file_summary and not (
            file_summary.chosen or file_summary.head.unit_code(self.choices.names("cluster"))
        )
        for name, label in form.offers.items():
            default = "1" if for_all and name == "all_clusters" else ""
            yield FormField(name, "offer", label, value=self.file.answers.get(name, default))

    def doubtful_fields(self) -> dict[str, str]:
        """Return the fields whose default the file contradicts, each with the reason."""
        act, behalf, doubts = self.file.act, self.choices.behalf, dict[str, str]()
        issuer, from_file = issuer_of(self.heads, names_now(self.ledger)), self.heading_fields
        if act in OTHER_ISSUER_ACTS and behalf and behalf.required and AUTHOR not in from_file:
            if issuer and not (self._is_clusters_review or self._is_on_organisers_form(issuer)):
                doubts[AUTHOR] = f"đầu tệp ghi «{issuer}»"
            if body := self.issuer_to_register:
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
    def issuer_to_register(self) -> dict[str, str]:
        """Return the fields to register the file's issuer; empty unless that is needed."""
        act, choices, names = self.file.act, self.choices, names_now(self.ledger)
        issuer, kinds = issuer_of(self.heads, names), choices.behalf.kinds if choices.behalf else ()
        if act not in OTHER_ISSUER_ACTS or not kinds or AUTHOR in self.heading_fields:
            return {}
        if act == reprimands.ACT and choices.behalf and not choices.behalf.required:
            return {}  # its author only forwards the papers, and the clerk may do that too
        issuer_kinds = self._issuer_kinds(issuer, kinds)
        is_registered = issuer in names.values()
        # Only a party organisation rates, so another issuer of ratings is not the body we need.
        is_rater = act in _RATINGS and party_kind(issuer)
        is_new_rater = is_rater and not is_registered
        if not issuer_kinds or (bodies_of_kinds(self.ledger, issuer_kinds) and not is_new_rater):
            return {}
        names_other_body = is_registered or (act in _RATINGS and not is_rater)
        name = "" if names_other_body else issuer
        kind = issuer_kinds[0]
        from_day = self._starts_on or self.choices.today
        code = code_from_name(name or kind.viet, names)
        return {"code": code, "name": name, "kind": kind.value, "from_day": from_day.isoformat()}

    def _issuer_kinds(self, issuer: str, allowed_kinds: Sequence[BodyKind]) -> Sequence[BodyKind]:
        """Return the kinds of body that can have issued the file, the one to propose first."""
        if self.file.act == proposals.DECISION:  # whoever grants the awards in it
            values = dict(self.form.typed if self.form else ())
            granted_rows = (n.removesuffix("outcome") for n, v in values.items() if v == "GRANTED")
            grantors = {self.choices.rules.grantor(values[f"{row}level"]) for row in granted_rows}
            return tuple(
                BodyKind.__members__.get(grantor, BodyKind.OTHER) for grantor in sorted(grantors)
            )
        if self.file.act in _RATINGS:
            rater_kind = party_kind(issuer)
            return (rater_kind,) if rater_kind else allowed_kinds[::-1]
        return allowed_kinds

    def attachments(
        self, values: Mapping[str, str], questions: Sequence[FormField]
    ) -> list[SentFile]:
        """Return the uploaded files as attachments of the documents that were read from them."""
        paper_fields = (
            question.name.removesuffix(".upload")
            for question in questions
            if question.kind == "upload"
        )
        cited_fields = [field for field in paper_fields if values.get(f"{field}.printed")]
        files = dict.fromkeys(cited_fields[:1], self.file)
        if self._has_many_files:  # each sheet's title then ends with its file's name
            sheets = self.form.papers.items() if self.form else ()
            files = {
                field: file
                for field, sheet in sheets
                for file in self.files
                if sheet.endswith(f" ({file.name})")
            }
        elif self.form:
            files |= dict.fromkeys(self.form.papers, self.file)
        return [
            *filter(None, (as_attachment(file, f"{field}.upload") for field, file in files.items()))
        ]


def _paper_questions(paper: FormField, from_file: Mapping[str, str]) -> list[FormField]:
    """Return a document's citation, its upload and the details read from the file, all unfolded."""
    parts = {part.name: replace(part, seldom=False) for part in walk_fields(paper.parts)}
    citation = parts.pop(f"{paper.name}.printed")
    label = f"{paper.label}: loại, số và ngày"  # "kind, number and date"
    details = [part for name, part in parts.items() if part.kind == "upload" or name in from_file]
    return [replace(citation, label=label, required=paper.required), *details]


def _with_hint(field: FormField, from_file: Mapping[str, str], *, needs_day: bool) -> FormField:
    """Return a field with a hint if its day is missing, or if its value came from the file."""
    if field.name == DAY and needs_day:
        return replace(field, hint=f"{ASK_FOR_DAY}.", required=True)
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
