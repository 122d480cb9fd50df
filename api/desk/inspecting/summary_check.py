"""The page that checks a summary (soát bảng tổng hợp), in any role; it records nothing.

A summary is an uploaded table of units with their points, ranks and awards. It is checked
against a chosen regulation or against award thresholds typed on the page, and optionally
compared with an earlier version of the same table.

The upload is stored with its "answers", the values typed on the page, and is checked anew on each
request. `hat` is the role in which the user acts. An award's `places` is its quota per cluster.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import By, CurrentLedger, page_router
from api.desk.file_flow import CHECK, FileFlow, Id, attachment_response, upload_address
from api.desk.forms.submissions import Submission, SubmittedForm
from api.desk.hats import CurrentHat, Hat
from api.desk.office_files import ReceivedUpload
from api.pages.current_page import Page, address
from api.pages.menu import SUMMARY_CHECK, checking_role, desk
from api.pages.rendering import render
from api.pages.scoring.dot_plot import MANY_CLUSTERS, DotChart, dot_chart
from ledger.desk.drafts.office_files import KEPT_DAYS, keep_file, office_file
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.importing.summary_check import sample
from ledger.importing.summary_check.awards import TypedAward, typed_award, typed_rules
from ledger.importing.summary_check.checking import check_files, conclusion, describe_coverage
from ledger.importing.summary_check.findings import CheckedSummary, notes_on
from ledger.importing.summary_check.ranks import by_cluster, group_rows, rank_rows
from ledger.importing.summary_check.sums import self_score_of
from ledger.kernel.refusals import Invalid
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import work_context
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.regulation import Regulation
from ledger.tables.answers import Answers
from ledger.tables.faults import FaultyFiles, FileFault
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES
from ledger.tables.shorthand import AWARD_BEGINS, split_items

router = page_router()

_PATH = "/desk/{hat}/summary-check"

IMPORT_TITLE = "Giữ bảng này làm năm thi đua"
_EARLIER = "_earlier"
"""The key, in a file's answers, of the file with its earlier version."""
_MOST_AWARDS = 6
_AWARD_FIELD_LABELS = {
    "name": "Mức khen thưởng",
    "threshold": "Từ bao nhiêu điểm",
    "places": "Mỗi cụm, khối mấy suất",
}


@router.get("/summary-check")
def lead(ledger: CurrentLedger, caller: By) -> Response:
    """Lead to the check in one of the reader's roles."""
    role = checking_role(work_context(ledger, caller.person, ledger.today()).roles)
    return RedirectResponse(address(f"{desk(role)}/summary-check"), 303)


@router.get(_PATH)
def ask(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return the page that takes a summary; with `template`, the sample."""
    if "template" in request.query_params:
        return attachment_response(sample.NAME, sample.sample())
    return _upload_page(request, ledger, hat)


@router.post(_PATH)
def take(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, sent: ReceivedUpload
) -> Response:
    """Keep a summary and its earlier version, or the `sample`, and lead to what is found."""
    files = [(sample.NAME, sample.sample())] if "sample" in sent.place else sent.files[:2]
    readings = (sheets_or_fault(*file) for file in files)
    errors = [reading for reading in readings if isinstance(reading, str)]
    fault = " ".join(errors) if files else sent.fault
    if fault:
        return _upload_page(request, ledger, hat, fault)
    return RedirectResponse(upload_address(hat, CHECK, f"/{_store(ledger, hat, files)}"), 303)


def _store(ledger: Ledger, hat: Hat, files: Sequence[tuple[str, bytes]]) -> str:
    """Store a summary and, if given second, its earlier version; return the summary's id."""

    def keep(name: str, content: bytes, earlier_id: str = "") -> str:
        return keep_file(
            ledger, by=hat.actor, act=CHECK, place={}, name=name, content=content,
            answers={_EARLIER: earlier_id},
        )  # fmt: skip

    if not files:
        return ""
    name, content = files[0]
    if len(files) == 1:
        return keep(name, content)
    earlier_name, earlier_content = files[1]
    if earlier_name == name:  # findings refer to files by name; «bản trước» is «earlier version»
        earlier_name = f"ban-truoc-{name}"
    return keep(name, content, earlier_id=keep(earlier_name, earlier_content))


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: CurrentLedger, hat: CurrentHat, id: Id) -> Response:  # noqa: A002
    """Return what is found in a summary."""
    return CheckedFile.of(ledger, hat, CHECK, id).render_preview(request)


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: CurrentLedger, hat: CurrentHat, id: Id, name: str) -> Response:  # noqa: A002
    """Return a summary as a workbook with a note at each cell with a finding."""
    return CheckedFile.of(ledger, hat, CHECK, id).annotated_download(name)


@router.post(_PATH + "/{id}")
def answer(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    id: Id,  # noqa: A002
    sent: SubmittedForm,
) -> Response:
    """Check a summary again, with the rules and corrections that were typed."""
    return CheckedFile.of(ledger, hat, CHECK, id).submit_answers(request, sent)


def _upload_page(request: Request, ledger: Ledger, hat: Hat, fault: str = "") -> Response:
    return render(
        request, "desk/summary_asked.html", Page(SUMMARY_CHECK), status=422 if fault else 200,
        hat=hat, names=names_now(ledger), fault=fault, most=MOST_BYTES // MEGABYTE,
        kept_days=KEPT_DAYS,
    )  # fmt: skip


class CheckedFile(FileFlow):
    """An uploaded summary and its findings; an earlier version comes first in `results`."""

    template = "desk/summary_checked.html"
    accept_button = "keep"
    rules: Regulation | None
    """What awards are checked against; None if no rules are chosen."""

    def read(self, answers: Answers) -> None:
        """Check the file under the rules that its author chose or typed."""
        earlier = office_file(self.ledger, self.file.answers.get(_EARLIER, ""), self.file.by)
        self.files = [self.file, earlier] if earlier else [self.file]
        self._choose_rules()
        self.results: Sequence[CheckedSummary] = ()
        try:
            versions = ((version.name, version.content) for version in reversed(self.files))
            self.results = check_files(versions, self.rules, answers)
            self.faults = _faults_and_questions(self.results)
        except FaultyFiles as unreadable:
            self.faults = unreadable.faults
        self.remarks = [remark for result in self.results for remark in result.remarks]
        self.state = self.faults  # nothing is recorded, so the preview is identified by its faults

    def _choose_rules(self) -> None:
        """Set `rules` from the typed awards, else the chosen regulation, else the last issued."""
        self.mistyped: dict[str, str] = {}
        self.regulations = {
            rules.id: rules.title for rules in self.ledger.regulations.adoptable()[::-1]
        }
        typed_rows = (self._typed_award(row) for row in range(_MOST_AWARDS))
        self.typed_awards = [award for award in typed_rows if award]
        self.rules = typed_rules(self.typed_awards) if self.typed_awards else None
        issued_rules = self.ledger.regulations.issued_regulations()
        self.regulation_id = ""
        if not self.typed_awards:
            last_id = issued_rules[-1].code(1) if issued_rules else ""  # from `regulation/<id>`
            self.regulation_id = self.file.answers.get("regulation", last_id)
        if self.regulation_id in self.regulations:
            self.rules = self.ledger.regulations.by_id(self.regulation_id)

    def _typed_award(self, row: int) -> TypedAward | None:
        """Parse a row of the typed awards; None if unused or invalid (noted in `mistyped`)."""
        name, threshold, places = (
            self.file.answers.get(f"{part}-{row}", "") for part in _AWARD_FIELD_LABELS
        )
        try:
            return typed_award(name, threshold, places) if threshold or places else None
        except Invalid as invalid:
            self.mistyped[f"name-{row}"] = invalid.says
            return None

    def extra_fields(self) -> Sequence[FormField]:
        """Return the choice of a regulation, then three fields for each award of the table."""
        answers = self.file.answers
        rows = (row for result in self.results for row in result.summary.rows)
        award_names = dict.fromkeys(  # one cell of the table may list several awards
            name for row in rows for name in split_items(row.text_in("award"), AWARD_BEGINS)
        )
        regulation_field = FormField(
            "regulation", "select", "Hoặc theo một quy định", value=self.regulation_id,
            groups=(ChoiceGroup("", self.regulations),),
        )  # fmt: skip
        fields = [regulation_field]
        names_and_blank_row = [*award_names, ""]
        for index, award_name in enumerate(names_and_blank_row[:_MOST_AWARDS]):
            for part, label in _AWARD_FIELD_LABELS.items():
                field_name = f"{part}-{index}"
                value = answers.get(field_name, award_name if part == "name" else "")
                fields.append(FormField(field_name, "line", label, value=value, sometimes=True))
        return fields

    def files_with_faults(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return each file that has findings or remarks, with them."""
        contents = {file.name: file.content for file in self.files}
        return {
            name: (content, notes)
            for name, content in contents.items()
            if (notes := notes_on(name, self.results))
        }

    def template_context(self, _request: Request) -> Mapping[str, object]:
        """Return the conclusion, and the chart with the names of its rows and dots."""
        if not self.results:
            return {"conclusion": "Chưa soát được bảng này", "chart": None}
        chart, labels = _chart(self.results[-1], self.rules or typed_rules(()))
        # With many clusters, the chart's rows are drawn closer together.
        close = chart is not None and len(chart.rows) > MANY_CLUSTERS
        return {
            "conclusion": conclusion(self.results),
            "extent": describe_coverage(self.results),
            "chart": chart,
            "called": labels,
            "close": close,
        }

    def accept(self, _request: Request, _sent: Submission) -> Response:
        """Redirect to the form that imports the summary as a season."""
        return RedirectResponse(f"{self.address}/keep", 303)


def _faults_and_questions(results: Sequence[CheckedSummary]) -> list[FileFault]:
    """Return the errors of reading and checking, then the doubts that the user is asked about."""
    faults = [fault for result in results for fault in (*result.summary.faults, *result.faults)]
    questions = [doubt for result in results for doubt in result.doubts if doubt.asked]
    return faults + questions


def _chart(summary: CheckedSummary, rules: Regulation) -> tuple[DotChart | None, dict[str, str]]:
    """Return the chart of the totals as they are printed, and the names for its codes.

    The chart expects a ledger's standings, so the table's clusters and units get made-up codes.
    """
    totals = summary.printed_totals
    full_score = summary.scale or _guess_full_score(max(totals.values(), default=Decimal(0)))
    names: dict[str, str] = {}
    standings: dict[str, list[Standing]] = {}
    for index, rows in enumerate(group_rows(totals, by_cluster)):
        ranks = rank_rows(rows, totals)
        cluster_code = f"C{index}"
        names[cluster_code] = rows[0].cluster or rows[0].table.sheet.name or "Cả bảng"
        names |= {f"U{index}-{row.number}": row.unit for row in rows}
        standings[cluster_code] = [
            Standing(
                unit=f"U{index}-{row.number}", rank=rank, stage="VERIFIED", figure=totals[row],
                own=self_score_of(row), out_of=full_score,
            )
            for row, rank in ranks.items()
        ]  # fmt: skip
    return dot_chart(standings, rules, names, shows_names=len(standings) == 1), names


def _guess_full_score(best_total: Decimal) -> Decimal:
    """Return a likely power of ten: 100 if the best total is from 20 to under 200, and so on."""
    exponent = (best_total * 5).adjusted()  # that of the leading digit
    return Decimal(10) ** exponent
