"""The page on which the council's secretariat uploads, previews and records its list of units.

The list is compared with the ledger, and only the differences are recorded. They cite a
document ("paper"): a signed copy if one is attached, or else the list itself.

A `hat` is the role in which the user works. A file's `answers` are what the user entered on its
preview page. `certificate` is the document by which one party organisation counts for several
units, and `appointer` is the organisation that appoints the clusters' heads and deputies.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from hashlib import sha256

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.administering.invitations import invitation_methods, invited_page
from api.desk.file_flow import FileFlow, Id, expect_clerk, upload_page
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.office_files import ReceivedUpload
from api.downloads import download
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.office_files import remove_file
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.citation_details import parse_citation
from ledger.desk.forms.form_fields import FormField
from ledger.exports.workbooks.sheet import XLSX
from ledger.importing.documents.recognising import UNITS
from ledger.importing.documents.table_papers import as_attachment, keep_file_checkbox
from ledger.importing.enrolment.unit_changes import ListTerms, UnitChanges, units_listed
from ledger.importing.enrolment.unit_list import UNIT_LIST, read_unit_list, unit_list_template
from ledger.journal.beside.document_files import file_insertion
from ledger.kernel.refusals import Conflict
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.questions.inspecting.signatures import signatures_of
from ledger.questions.organising.directory import unit_names
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, a_text, typed_day
from ledger.tables.faults import FileFault
from ledger.tables.paper_head import TableHead, paper_head
from ledger.tables.scores.printed_sums import is_warning

router = page_router("/desk/{hat}")

_PATH = "/unit-list"
_TITLE = "Danh sách đơn vị"


@router.get(_PATH)
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the page that takes the list."""
    return upload_page(request, ledger, hat, UNITS, _TITLE, fault="", season=_season(hat))


@router.get(_PATH + ".xlsx")
def template(ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the template, with the units that the season has."""
    season = _season(hat)
    rows = units_listed(ledger, season) if season else []
    return download(unit_list_template(rows), XLSX, UNIT_LIST.file)


@router.post(_PATH)
def take(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: ReceivedUpload
) -> Response:
    """Keep the list, and lead to what it would record."""
    season = _season(hat)
    if (fault := sent.why_unreadable()) or season is None:
        return upload_page(
            request, ledger, hat, UNITS, _TITLE, fault or "Chưa có năm thi đua.", season=season
        )
    return sent.store(ledger, hat, UNITS, {"season": season})


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what the list would record now, or everything that is wrong with it."""
    return _UnitList.of(ledger, hat, UNITS, id).render_preview(request)


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: CurrentLedger, hat: CurrentHat, id: Id, name: str) -> Response:  # noqa: A002
    """Return the list as a workbook with a note at each cell that has an error."""
    return _UnitList.of(ledger, hat, UNITS, id).annotated_download(name)


@router.post(_PATH + "/{id}")
def record(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Record what the page showed; or read the list again with what its author says of it."""
    return _UnitList.of(ledger, hat, UNITS, id).submit_answers(request, sent)


class _UnitList(FileFlow):
    """An uploaded list and the changes it would record; `FileFlow` calls `read` on each request."""

    template, cited_by = "desk/unit_changes.html", "cluster.establish"

    def read(self, answers: Answers) -> None:
        ledger, file = self.ledger, self.file
        table = read_unit_list(file.name, file.content, answers, unit_names(ledger))
        from_day = self._typed_from_day(table.faults)
        typed_document = self._typed_citation("document", table.faults)
        certificate = self._typed_citation("certificate", table.faults)
        self.signed_copy = signed_copy = _signed_copy_in(ledger, self.uploads_form)
        document, issuer = self._citation_and_issuer(typed_document)
        signed_on = typed_day(parse_citation(document).get("date", ""))

        # Without a signed copy, the user may have the list itself stored as the document. A stored
        # file cannot be erased, so that is not offered for a list that names persons (ADR 14).
        has_persons = any(row["person"] or row["email"] for row in table.rows)
        self.list_as_paper = (
            None if signed_copy or has_persons else as_attachment(file, "document.upload")
        )
        wants_list_stored = keep_file_checkbox(file.answers, self.preview).value
        self.paper_to_store = self.list_as_paper if wants_list_stored else None

        appointer = file.answers.get("appointer", "")
        terms = ListTerms(
            from_day, document, certificate, signed_on, self._document_hash(), issuer, appointer
        )
        self.changes = changes = UnitChanges(
            ledger, table, file.place["season"], by=file.by, answers=answers, terms=terms
        )
        self.faults = changes.faults
        # The preview is outdated as soon as `state` differs; `lines` then show the user how.
        self.state = (changes.fingerprint, signed_copy and signed_copy.sha256)
        self.lines = [
            f"{unit.name}: {change}" for unit in changes.units.values() for change in unit.changes
        ]

    def _typed_from_day(self, faults: list[FileFault]) -> date | None:
        """Return the day on which the units join their clusters; add to `faults` if mistyped."""
        text = self.file.answers.get("from_day", "")
        day = typed_day(text)
        if text and day is None:
            faults.append(FileFault("Ô «Từ ngày»", 0, "", "không phải là ngày", text, "31/12/2026"))
        return day

    def _typed_citation(self, field: str, faults: list[FileFault]) -> str:
        """Return the citation typed in a field; if it is invalid, add to `faults` and return ""."""
        text = self.file.answers.get(field, "")
        try:
            return a_text(text) if text else ""
        except BadCell as error:
            faults.append(FileFault("Tên văn bản", 0, "", error.says, text, error.accepts))
            return ""

    def _citation_and_issuer(self, typed_citation: str) -> tuple[str, str]:
        """Cite what the user typed, or else the signed copy, or else the text above the table.

        Only in the last case is the issuer known, from the letterhead.
        """
        heads = [paper_head(sheet) for sheet in self.preview.sheets.values() if not sheet.hidden]
        if typed_citation:
            return typed_citation, ""
        if self.signed_copy and self.signed_copy.citation:
            return self.signed_copy.citation, ""
        issuer = _first_not_empty(head.issuer for head in heads)
        return _first_not_empty(map(_citation_in, heads)), issuer

    def _document_hash(self) -> str | None:
        if self.signed_copy:
            return self.signed_copy.sha256
        return sha256(self.paper_to_store.body).hexdigest() if self.paper_to_store else None

    def extra_fields(self) -> Sequence[FormField]:
        """Return the questions beside the table. Their hints say what a blank would record."""
        terms, answers, signed_copy = self.changes.terms, self.file.answers, self.signed_copy
        typed_date = answers.get("from_day", "")
        day_hint = "Ngày các đơn vị vào cụm, khối."
        if terms.from_day and not typed_date:
            day_hint += f" Để trống thì sổ ghi: {viet_day(terms.from_day)}."
        typed_citation = answers.get("document", "")
        hint = "Có quyết định thì ghi số và ngày của quyết định."
        if not typed_citation:
            hint += f" Để trống thì sổ ghi: {terms.document}."
        appointers = self.changes.appointers
        appointer_field = FormField(
            "appointer", "select", "Nơi phân công trưởng, phó",
            f"Sổ sẽ ghi: {appointers[terms.appointer]}.", required=True,
            value=answers.get("appointer", ""),
            groups=(ChoiceGroup("", {"": "Theo văn bản", **appointers}),),
        )  # fmt: skip
        fields = [
            FormField("from_day", "day", "Từ ngày", day_hint, value=typed_date),
            FormField("document", "line", "Văn bản chia cụm, khối", hint, value=typed_citation),
            FormField(
                "document.upload", "upload", "Bản đã ký",
                value=signed_copy.name if signed_copy else "",
                values=("", signed_copy.citation if signed_copy else ""),
            ),
        ]  # fmt: skip
        if self.list_as_paper:
            fields.append(keep_file_checkbox(answers, self.preview))
        if self.changes.appoints:
            fields.append(appointer_field)
        label = "Văn bản xác nhận tổ chức đảng của nhiều đơn vị"
        return [*fields, FormField("certificate", "line", label, value=terms.certificate)]

    def template_context(self, request: Request) -> Mapping[str, object]:
        """Return the signature checks, the ways to invite the persons listed, and warnings."""
        signed_hash = self.signed_copy.sha256 if self.signed_copy else None
        verdicts = signatures_of(self.ledger, [signed_hash]).values()
        doubts = [*filter(is_warning, self.changes.remarks)]
        ways = invitation_methods(request, self.ledger)
        return {"verdicts": verdicts, "ways": ways, "doubts": doubts}

    def accept(self, request: Request, submission: Submission) -> Response:
        """Record the changes and invite the persons listed. Raises Conflict if outdated."""
        ledger, changes = self.ledger, self.changes
        # The signed copy is held by a draft form. `recording_writes` checks that form's version
        # in the events' transaction, so nothing is recorded if the copy changes from now on.
        draft_form = forms.store_form(ledger, self.uploads_form)
        if (
            changes.faults
            or not changes.has_changes
            or self.signed_copy != _signed_copy_in(ledger, draft_form)
        ):
            raise Conflict("danh sách đã khác lúc xem")
        invitation_method = dict(submission.typed).get("way", "")
        invitation_settings = invitation_methods(request, ledger).inviting_for(invitation_method)
        writes = forms.recording_writes(draft_form)
        if self.paper_to_store:
            writes.append(file_insertion(self.paper_to_store.body, self.paper_to_store.media_type))
        invitees = changes.record(invitation_settings, writes)
        remove_file(ledger, self.file)
        changed_count = sum(bool(unit.changes) for unit in changes.units.values())
        says = [f"Đã ghi theo danh sách: {changed_count} đơn vị."]
        return invited_page(
            request, ledger, self.hat, "Đã ghi vào sổ", invitees, says, changes.first_position
        )


def _signed_copy_in(ledger: Ledger, form: forms.Form) -> uploads.Upload | None:
    return next(iter(uploads.list_uploads(ledger, form)), None)


def _first_not_empty(texts: Iterable[str]) -> str:
    return max(texts, key=bool, default="")


def _citation_in(head: TableHead) -> str:
    """Return how to cite a list by its heading; "" if that names neither a document nor a date."""
    by_date = f"{head.title or _TITLE} ngày {viet_day(head.day)}" if head.day else ""
    # `document` is the decision that the list is attached to; `paper` cites the list's own number.
    return head.document or head.paper or by_date


def _season(hat: Hat) -> str | None:
    """Return the page's season, if any. Raises NotAllowed unless the role is the secretariat."""
    expect_clerk(hat, "gửi danh sách đơn vị")
    return hat.season or next(iter(hat.seasons), None)
