"""The page on which the council's secretariat uploads, previews and records its list of units.

The list is compared with the ledger, and only the differences are recorded. They cite a
document: a signed copy if one is attached, or else the list itself.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.administering.invitations import invitation_ways, invited_page
from api.desk.file_flow import FileFlow, Id, asking_page, expect_clerk
from api.desk.forms.sent import Sent, SentForm
from api.desk.hats import Hat, Worn
from api.desk.office_files import Received
from api.downloads import download
from ledger.desk.drafts import forms, uploads
from ledger.desk.drafts.office_files import remove_file
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.form_fields import FormField
from ledger.desk.forms.paper_lines import details_in
from ledger.exports.workbooks.sheet import XLSX
from ledger.importing.documents.recognising import UNITS
from ledger.importing.documents.table_papers import as_paper, keeping_offer
from ledger.importing.enrolment.unit_changes import ListTerms, UnitChanges, units_listed
from ledger.importing.enrolment.unit_list import UNIT_LIST, read_unit_list, unit_list_template
from ledger.journal.beside.document_files import storing
from ledger.kernel.refusals import Conflict
from ledger.kernel.values import viet_day
from ledger.questions.inspecting.signatures import signatures_of
from ledger.questions.organising.directory import unit_names
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, a_text, typed_day
from ledger.tables.faults import FileFault
from ledger.tables.paper_head import paper_head
from ledger.tables.scores.printed_sums import is_doubt

router = page_router("/desk/{hat}")

_PATH = "/unit-list"
_TITLE = "Danh sách đơn vị"


@router.get(_PATH)
def ask(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the page that takes the list."""
    return asking_page(request, ledger, hat, UNITS, _TITLE, "", season=_season(hat))


@router.get(_PATH + ".xlsx")
def template(ledger: Asked, hat: Worn) -> Response:
    """Return the template, with the units that the season has."""
    season = _season(hat)
    rows = units_listed(ledger, season) if season else []
    return download(unit_list_template(rows), XLSX, UNIT_LIST.file)


@router.post(_PATH)
def take(request: Request, ledger: Asked, hat: Worn, sent: Received) -> Response:
    """Keep the list, and lead to what it would record."""
    season = _season(hat)
    if (fault := sent.unreadable()) or season is None:
        return asking_page(
            request, ledger, hat, UNITS, _TITLE, fault or "Chưa có năm thi đua.", season=season
        )
    return sent.store(ledger, hat, UNITS, {"season": season})


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what the list would record now, or everything that is wrong with it."""
    return _UnitList.of(ledger, hat, UNITS, id).shown(request)


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: Asked, hat: Worn, id: Id, name: str) -> Response:  # noqa: A002
    """Return the list as a workbook with a note at each cell that has an error."""
    return _UnitList.of(ledger, hat, UNITS, id).marked(name)


@router.post(_PATH + "/{id}")
def record(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Record what the page showed; or read the list again with what its author says of it."""
    return _UnitList.of(ledger, hat, UNITS, id).answer(request, sent)


class _UnitList(FileFlow):
    """A list of units with what it would change."""

    template, cited_by = "desk/unit_changes.html", "cluster.establish"

    def read(self, answers: Answers) -> None:
        ledger, file, settings = self.ledger, self.file, self.file.answers
        table = read_unit_list(file.name, file.content, answers, unit_names(ledger))
        day = typed_day(settings.get("from_day", ""))
        if settings.get("from_day") and day is None:
            fault = FileFault(
                "Ô «Từ ngày»", 0, "", "không phải là ngày", settings["from_day"], "31/12/2026"
            )
            table.faults.append(fault)
        papers = {}
        for name in ("document", "certificate"):
            try:
                papers[name] = a_text(settings[name]) if settings.get(name) else ""
            except BadCell as bad:
                table.faults.append(
                    FileFault("Tên văn bản", 0, "", bad.says, settings[name], bad.accepts)
                )
        document, certificate = (papers.get(name, "") for name in ("document", "certificate"))
        self.signed = signed_copy = next(iter(uploads.list_uploads(ledger, self.holder)), None)
        heads = [paper_head(sheet) for sheet in self.preview.sheets.values() if not sheet.hidden]
        lines = (
            head.document
            or head.paper
            or (f"{head.title or _TITLE} ngày {viet_day(head.day)}" if head.day else "")
            for head in heads
        )
        document = document or (signed_copy.line if signed_copy else "")
        issuer = "" if document else max((head.issuer for head in heads), key=bool, default="")
        document = document or max(lines, key=bool, default="")
        signed_on = typed_day(details_in(document).get("date", ""))
        # A kept file cannot be erased, so a list with persons is not kept (ADR 14).
        has_persons = any(row["person"] or row["email"] for row in table.rows)
        self.own = None if signed_copy or has_persons else as_paper(file, "document.upload")
        self.kept = self.own if keeping_offer(settings, self.preview).value else None
        copy = (
            signed_copy.sha256 if signed_copy else self.kept and sha256(self.kept.body).hexdigest()
        )
        appointer = settings.get("appointer", "")
        terms = ListTerms(day, document, certificate, signed_on, copy, issuer, appointer)
        self.changes = changes = UnitChanges(
            ledger, table, file.place["season"], by=file.by, answers=answers, terms=terms
        )
        self.faults, self.state = changes.faults, (changes.mark, signed_copy and signed_copy.sha256)
        self.lines = [f"{u.name}: {says}" for u in changes.units.values() for says in u.changes]

    def asked(self) -> Sequence[FormField]:
        terms, line = self.changes.terms, self.file.answers.get("document", "")
        name, citation = (self.signed.name, self.signed.line) if self.signed else ("", "")
        typed_date = self.file.answers.get("from_day", "")
        day_hint = "Ngày các đơn vị vào cụm, khối."
        if terms.from_day and not typed_date:
            day_hint += f" Để trống thì sổ ghi: {viet_day(terms.from_day)}."
        hint = "Có quyết định thì ghi số và ngày của quyết định."
        hint += "" if line else f" Để trống thì sổ ghi: {terms.document}."
        certificate_label = "Văn bản xác nhận tổ chức đảng của nhiều đơn vị"
        appointers = self.changes.appointers
        appointer = FormField(
            "appointer", "select", "Nơi phân công trưởng, phó",
            f"Sổ sẽ ghi: {appointers[terms.appointer]}.", required=True,
            value=self.file.answers.get("appointer", ""),
            groups=(ChoiceGroup("", {"": "Theo văn bản", **appointers}),),
        )  # fmt: skip
        return [
            FormField("from_day", "day", "Từ ngày", day_hint, value=typed_date),
            FormField("document", "line", "Văn bản chia cụm, khối", hint, value=line),
            FormField("document.upload", "upload", "Bản đã ký", value=name, values=("", citation)),
            *([keeping_offer(self.file.answers, self.preview)] if self.own else ()),
            *([appointer] if self.changes.appoints else ()),
            FormField("certificate", "line", certificate_label, value=terms.certificate),
        ]

    def template_context(self, request: Request) -> Mapping[str, object]:
        verdicts = signatures_of(
            self.ledger, [self.signed.sha256 if self.signed else None]
        ).values()
        doubts = [*filter(is_doubt, self.changes.remarks)]
        ways = invitation_ways(request, self.ledger)
        return {"verdicts": verdicts, "ways": ways, "doubts": doubts}

    def follow(self, request: Request, submission: Sent) -> Response:
        ledger, changes = self.ledger, self.changes
        # If its paper changes now, nothing is recorded.
        holder = forms.store_form(ledger, self.holder)
        if (
            changes.faults
            or not changes.changed
            or self.signed != next(iter(uploads.list_uploads(ledger, holder)), None)
        ):
            raise Conflict("danh sách đã khác lúc xem")
        way = invitation_ways(request, ledger).inviting_for(dict(submission.typed).get("way", ""))
        writes = forms.recording(holder)
        if self.kept:
            writes.append(storing(self.kept.body, self.kept.kind))
        invitees = changes.record(way, writes)
        remove_file(ledger, self.file)
        many = sum(bool(unit.changes) for unit in changes.units.values())
        says = [f"Đã ghi theo danh sách: {many} đơn vị."]
        return invited_page(
            request, ledger, self.hat, "Đã ghi vào sổ", invitees, says, changes.first
        )


def _season(hat: Hat) -> str | None:
    """Return the page's season, if any. Raises NotAllowed unless the role is the secretariat."""
    expect_clerk(hat, "gửi danh sách đơn vị")
    return hat.season or next(iter(hat.seasons), None)
