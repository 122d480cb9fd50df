"""The page that checks a summary (soát bảng tổng hợp), in any role; it records nothing.

A summary is an uploaded table of units with their points, ranks and awards. It is checked
against a chosen regulation or against award thresholds typed on the page, and optionally
compared with an earlier version of the same table.
"""

from collections.abc import Mapping, Sequence
from decimal import Decimal

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, By, page_router
from api.desk.file_flow import CHECK, FileFlow, Id, attachment_response, upload_address
from api.desk.forms.sent import Sent, SentForm
from api.desk.hats import Hat, Worn
from api.desk.office_files import Received
from api.pages.menu import SUMMARY_CHECK, checking_role, desk
from api.pages.rendering import Page, address, render
from api.pages.scoring.dots import MANY, DotChart, dot_chart
from ledger.desk.drafts.office_files import KEPT_DAYS, keep_file, office_file
from ledger.desk.forms.choices import ChoiceGroup
from ledger.desk.forms.form_fields import FormField
from ledger.importing.documents.inbox import sheets_or_fault
from ledger.importing.summary_check import sample
from ledger.importing.summary_check.awards import TypedAward, typed_award, typed_rules
from ledger.importing.summary_check.checking import check_files, conclusion, extent
from ledger.importing.summary_check.findings import CheckedSummary, notes_on
from ledger.importing.summary_check.order import by_cluster, group_rows, rank_rows
from ledger.importing.summary_check.sums import own_total
from ledger.kernel.refusals import Invalid
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now
from ledger.questions.organising.present_roles import at_work
from ledger.questions.scoring.standings import Standing
from ledger.rulebook.regulation import Regulation
from ledger.tables.answers import Answers
from ledger.tables.faults import FaultyFiles, FileFault
from ledger.tables.files.limits import MEGABYTE, MOST_BYTES
from ledger.tables.shorthand import AWARD_BEGINS, several

router = page_router()

_PATH = "/desk/{hat}/summary-check"

KEEP = "Giữ bảng này làm năm thi đua"
_EARLIER = "_earlier"
"""The key, in a file's answers, of the file with its earlier version."""
_MOST_AWARDS = 6
_OF_AWARD = {
    "name": "Mức khen thưởng",
    "threshold": "Từ bao nhiêu điểm",
    "places": "Mỗi cụm, khối mấy suất",
}


@router.get("/summary-check")
def lead(ledger: Asked, caller: By) -> Response:
    """Lead to the check in one of the reader's roles."""
    role = checking_role(at_work(ledger, caller.person, ledger.today()).roles)
    return RedirectResponse(address(f"{desk(role)}/summary-check"), 303)


@router.get(_PATH)
def ask(request: Request, ledger: Asked, hat: Worn) -> Response:
    """Return the page that takes a summary; with `template`, the sample."""
    if "template" in request.query_params:
        return attachment_response(sample.NAME, sample.sample())
    return _upload_page(request, ledger, hat)


@router.post(_PATH)
def take(request: Request, ledger: Asked, hat: Worn, sent: Received) -> Response:
    """Keep a summary and its earlier version, or the `sample`, and lead to what is found."""
    files = [(sample.NAME, sample.sample())] if "sample" in sent.place else sent.files[:2]
    readings = (sheets_or_fault(*file) for file in files)
    errors = [reading for reading in readings if isinstance(reading, str)]
    if fault := " ".join(errors) if files else sent.fault:
        return _upload_page(request, ledger, hat, fault)
    id_ = ""
    for index, (name, content) in reversed([*enumerate(files)]):
        id_ = keep_file(
            ledger, by=hat.actor, act=CHECK, place={}, content=content, answers={_EARLIER: id_},
            name=f"ban-truoc-{name}" if index and name == files[0][0] else name,
        )  # fmt: skip
    return RedirectResponse(upload_address(hat, CHECK, f"/{id_}"), 303)


@router.get(_PATH + "/{id}")
def show(request: Request, ledger: Asked, hat: Worn, id: Id) -> Response:  # noqa: A002
    """Return what is found in a summary."""
    return CheckedFile.of(ledger, hat, CHECK, id).shown(request)


@router.get(_PATH + "/{id}/marked/{name}")
def marked(ledger: Asked, hat: Worn, id: Id, name: str) -> Response:  # noqa: A002
    """Return a summary as a workbook with a note at each cell with a finding."""
    return CheckedFile.of(ledger, hat, CHECK, id).marked(name)


@router.post(_PATH + "/{id}")
def answer(request: Request, ledger: Asked, hat: Worn, id: Id, sent: SentForm) -> Response:  # noqa: A002
    """Check a summary again, with the rules and corrections that were typed."""
    return CheckedFile.of(ledger, hat, CHECK, id).answer(request, sent)


def _upload_page(request: Request, ledger: Ledger, hat: Hat, fault: str = "") -> Response:
    return render(
        request, "desk/summary_asked.html", Page(SUMMARY_CHECK), status=422 if fault else 200,
        hat=hat, names=names_now(ledger), fault=fault, most=MOST_BYTES // MEGABYTE,
        kept_days=KEPT_DAYS,
    )  # fmt: skip


class CheckedFile(FileFlow):
    """An uploaded summary and its findings; an earlier version comes first in `results`."""

    template, goes_on = "desk/summary_checked.html", "keep"

    def read(self, answers: Answers) -> None:
        """Check the file under the rules that its author chose or typed."""
        file, self.mistyped = self.file, dict[str, str]()
        earlier = office_file(self.ledger, file.answers.get(_EARLIER, ""), file.by)
        self.files = [file, *filter(None, [earlier])]
        self.regulations = {
            rules.id: rules.title for rules in self.ledger.regulations.adoptable()[::-1]
        }
        self.typed = [award for n in range(_MOST_AWARDS) if (award := self._typed_award(n))]
        self.rules: Regulation | None = typed_rules(self.typed) if self.typed else None
        issued_ids = (rules.code(1) for rules in self.ledger.regulations.issued_regulations()[::-1])
        self.chosen = "" if self.typed else file.answers.get("regulation", next(issued_ids, ""))
        if self.chosen in self.regulations:
            self.rules = self.ledger.regulations.by_id(self.chosen)
        self.results: Sequence[CheckedSummary] = ()
        try:
            versions = ((version.name, version.content) for version in self.files[::-1])
            self.results = check_files(versions, self.rules, answers)
            self.faults = [
                fault
                for result in self.results
                for fault in (*result.summary.faults, *result.faults)
            ]
            self.faults += [
                fault for result in self.results for fault in result.doubts if fault.asked
            ]
        except FaultyFiles as faulty:
            self.faults = faulty.faults
        self.remarks = [remark for result in self.results for remark in result.remarks]
        self.state = self.faults

    def _typed_award(self, n: int) -> TypedAward | None:
        name, threshold, places = (self.file.answers.get(f"{part}-{n}", "") for part in _OF_AWARD)
        try:
            return typed_award(name, threshold, places) if threshold or places else None
        except Invalid as invalid:
            self.mistyped[f"name-{n}"] = invalid.says
            return None

    def asked(self) -> Sequence[FormField]:
        """Return the choice of a regulation, then three fields for each award of the table."""
        answers = self.file.answers
        rows = (row for result in self.results for row in result.summary.rows)
        names = [
            *dict.fromkeys(
                name for row in rows for name in several(row.text_in("award"), AWARD_BEGINS)
            )
        ]
        groups, label = (ChoiceGroup("", self.regulations),), "Hoặc theo một quy định"
        fields = [FormField("regulation", "select", label, value=self.chosen, groups=groups)]
        for index, name in enumerate([*names, ""][:_MOST_AWARDS]):
            for part, label in _OF_AWARD.items():
                value = answers.get(f"{part}-{index}", name if part == "name" else "")
                fields.append(
                    FormField(f"{part}-{index}", "line", label, value=value, sometimes=True)
                )
        return fields

    def faulty(self) -> Mapping[str, tuple[bytes, Sequence[FileFault]]]:
        """Return each file that has findings or remarks, with them."""
        notes = {
            file.name: (file.content, notes_on(file.name, self.results)) for file in self.files
        }
        return {name: entry for name, entry in notes.items() if entry[1]}

    def template_context(self, _request: Request) -> Mapping[str, object]:
        """Return the conclusion, and the chart with the names of its rows and dots."""
        if not self.results:
            return {"conclusion": "Chưa soát được bảng này", "chart": None}
        chart, labels = _chart(self.results[-1], self.rules or typed_rules(()))
        close = chart is not None and len(chart.rows) > MANY
        return {
            "conclusion": conclusion(self.results),
            "extent": extent(self.results),
            "chart": chart,
            "called": labels,
            "close": close,
        }

    def follow(self, _request: Request, _sent: Sent) -> Response:
        """Redirect to the form that imports the summary as a season."""
        return RedirectResponse(f"{self.address}/keep", 303)


def _chart(summary: CheckedSummary, rules: Regulation) -> tuple[DotChart | None, dict[str, str]]:
    """Return the chart of the totals as they are printed, and the names for its codes."""
    totals, names, clusters = summary.printed, {}, {}
    scale = (
        summary.scale or Decimal(10) ** (max(totals.values(), default=Decimal(0)) * 5).adjusted()
    )
    for index, rows in enumerate(group_rows(totals, by_cluster)):
        ranks = rank_rows(rows, totals)
        names[f"C{index}"] = rows[0].cluster or rows[0].table.sheet.name or "Cả bảng"
        names |= {f"U{index}-{row.number}": row.unit for row in rows}
        clusters[f"C{index}"] = [
            Standing(
                unit=f"U{index}-{row.number}", rank=rank, stage="VERIFIED", figure=totals[row],
                own=own_total(row), out_of=scale,
            )
            for row, rank in ranks.items()
        ]  # fmt: skip
    return dot_chart(clusters, rules, names, shows_names=len(clusters) == 1), names
