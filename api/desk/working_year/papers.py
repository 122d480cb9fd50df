"""Pages for generated documents («papers»): their lists, and the steps of issuing one.

A draft is viewed, then issued with its number and date (its «particulars»), signed, and
uploaded again. The form of the related command («act») then offers the signed file. With
`?form=`, the document is generated from that form's events (`coming`) before they are
recorded. A `DocumentBuilder` (`drawing`) generates a season's documents as of one point in time
(`cut`). A `hat` is the role in which the user works, and an «office» issues a document;
`offices` maps documents to theirs.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from functools import partial
from hashlib import sha256
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.dependencies import By, CurrentLedger, page_router
from api.desk.forms.drafting import cite_signed_document, draft_of, redirect_to_draft
from api.desk.forms.submissions import Submission, SubmittedForm, read_as
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import CutAsked, render
from api.routes.papers import Format, folder_file, paper_file
from ledger.acts.custom_regulations import current_scopes
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form, new_id
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.signing import letterheads, paper_drafts, papers
from ledger.desk.signing.paper_drafts import RehearsedPaper
from ledger.desk.signing.papers import IssuedPaper
from ledger.exports.documents.award_proposal import proposed_awards
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind, kinds_about
from ledger.exports.documents.office import Particulars
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import LedgerError, Refused, Unknown
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.loose_ends import loose_ends
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.vote_warnings import contradicted_vote_warnings
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import NamesView, council_of, names_in_season
from ledger.questions.organising.present_roles import work_context
from ledger.questions.plain_words import reword_for_officials
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.questions.working_year.calendar import clusters_of

router = page_router()

_MEETING_FIELDS = frozenset({"began", "ended", "hall", "chair", "secretary"})


class PaperOffer(NamedTuple):
    """A listed document, its subject's name, and the URL to issue it if the reader may."""

    paper: PaperRequest
    subject_name: str
    issuing_url: str | None


class PaperProgress(NamedTuple):
    """An issued paper with what comes next for it."""

    paper: IssuedPaper
    is_outdated: bool
    recording_url: str | None
    """The URL of the form of the command that cites it, once it is signed."""


@router.get("/seasons/{season}/papers")
def of_season(
    request: Request, ledger: CurrentLedger, caller: By, season: Code, cut: CutAsked
) -> Response:
    """Return the papers of the council, and the way to those of each cluster."""
    dispute_rows = disputes(ledger, season, **cut._asdict()).disputes
    council = council_of(ledger, season)
    names = names_in_season(ledger, season, **cut._asdict())
    council_kinds = kinds_about("council", rules_for_wording(ledger, season))
    council_papers = [PaperRequest(kind, council) for kind in council_kinds]
    council_papers += [PaperRequest(PaperKind.HEARING_PAPER, row.dispute) for row in dispute_rows]
    council_offices = dict.fromkeys(council_papers, council)
    drawing = papers.drawing(ledger, season, **cut._asdict())
    proceedings = _proceedings_offices(drawing)
    meeting_labels = {
        paper.subject: _with_capital_initial(drawing.subject_name(paper))
        for paper in proceedings
        if paper.kind.trait.has_meeting_details
    }
    labels = _names_with_disputes(dispute_rows, names) | meeting_labels
    # Among the proceedings, a paper filed under the council bears the organiser's name instead.
    proceedings_labels = labels | {
        paper.subject: drawing.subject_name(paper)
        for paper in proceedings
        if paper.kind.trait.subject_type == "council"
    }
    offer = partial(_offer_papers, ledger, caller.person, season, as_of=cut.as_of)
    return render(
        request,
        "desk/papers.html",
        Page(f"Văn bản, biểu mẫu năm {season}", *cut),
        season=season,
        clusters=clusters_of(ledger, season),
        cluster=None,
        groups=[
            ("Của Hội đồng", offer(council_offices, labels)),
            ("Biên bản, quyết định, tờ trình cấp trên", offer(proceedings, proceedings_labels)),
        ],
        issued=papers.issued_papers(ledger, season),
        names=labels,
        unclear=_award_concerns(ledger, season, **cut._asdict()),
        unit_names=names,
        letterhead=_letterhead(ledger, caller.person, council),
    )


@router.get("/seasons/{season}/clusters/{cluster}/papers")
def of_cluster(
    request: Request, ledger: CurrentLedger, caller: By, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the papers of a cluster and its units."""
    rows = standings(ledger, season, cluster, **cut._asdict()).rows
    dispute_rows = disputes(ledger, season, cluster=cluster, **cut._asdict()).disputes
    names = names_in_season(ledger, season, **cut._asdict())
    rules = rules_for_wording(ledger, season)
    cluster_papers = [
        *(PaperRequest(kind, cluster) for kind in kinds_about("cluster", rules)),
        *(PaperRequest(PaperKind.DISAGREEMENT_REPORT, row.dispute) for row in dispute_rows),
        *(
            PaperRequest(PaperKind.DISPUTE_NOTICE, row.dispute)
            for row in dispute_rows
            if row.outcome
        ),
    ]
    units = sorted((row.unit for row in rows if row.has_points), key=lambda u: names.get(u, u))
    without_self_score = {row.unit for row in rows if row.own is None}
    council = council_of(ledger, season)
    unit_offices = {}
    for unit in units:
        for kind in kinds_about("unit", rules):
            if kind is PaperKind.SELF_SCORE and unit in without_self_score:
                continue
            office = council if kind is PaperKind.RESULT_STATEMENT else unit
            unit_offices[PaperRequest(kind, unit)] = office
    cluster_offices = dict.fromkeys(cluster_papers, cluster)
    labels = _names_with_disputes(dispute_rows, names)
    offer = partial(_offer_papers, ledger, caller.person, season, as_of=cut.as_of)
    return render(
        request,
        "desk/papers.html",
        Page(
            f"Văn bản, biểu mẫu: {names.get(cluster, cluster)}, năm {season}",
            *cut,
            trail=(("Văn bản, biểu mẫu", f"/seasons/{season}/papers"),),
        ),
        season=season,
        clusters=(),
        cluster=cluster,
        groups=[
            ("Của cụm, khối", offer(cluster_offices, labels)),
            ("Của từng đơn vị", offer(unit_offices, labels)),
        ],
        issued=[
            paper
            for paper in papers.issued_papers(ledger, season)
            if paper.request in cluster_offices or paper.request in unit_offices
        ],
        names=labels,
        letterhead=_letterhead(ledger, caller.person, cluster),
    )


@router.get("/seasons/{season}/clusters/{cluster}/papers.zip")
def folder(ledger: CurrentLedger, season: Code, cluster: Code, cut: CutAsked) -> Response:
    """Return all papers for a cluster's meeting in one file."""
    return folder_file(papers.drawing(ledger, season, **cut._asdict()), season, cluster)


@router.get("/seasons/{season}/papers/{paper}/{about}")
def draft(
    ledger: CurrentLedger,
    season: Code,
    paper: PaperKind,
    about: Code,
    cut: CutAsked,
    format: Format = "pdf",  # noqa: A002 — the name in the address
    *,
    caller: By,
) -> Response:
    """Return a draft as a file."""
    drawing = papers.drawing(ledger, season, **cut._asdict(), reader=caller.person)
    paper_request = PaperRequest(paper, about)
    return paper_file(drawing, paper_request, drawing.paper(paper_request), format)


@router.get("/desk/{hat}/seasons/{season}/papers/{paper}/{about}")
def steps(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    season: Code,
    paper: PaperKind,
    about: Code,
) -> Response:
    """Return the page that leads from a draft to the signed paper."""
    return _issuing_page(request, ledger, hat, season, PaperRequest(paper, about), FormInput())


@router.post("/desk/{hat}/seasons/{season}/papers/{paper}/{about}")
def go_on(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    season: Code,
    paper: PaperKind,
    about: Code,
    sent: SubmittedForm,
) -> Response:
    """Do the step that was chosen: a draft, the paper with its number, or the signed file."""
    paper_request = PaperRequest(paper, about)
    button = sent.controls.get("_do", "issue")
    form_data = FormInput(sent.typed)
    form = _drafted_for(request, ledger, hat)
    page_with = partial(_issuing_page, request, ledger, hat, season, paper_request)
    particulars, form_data.faults = read_as(Particulars, form_data)
    if particulars is None:
        return page_with(_data_after_error(button, form_data))
    draft = RehearsedPaper(paper_request, pending_events=())
    generates_paper = button in {"pdf", "docx", "issue"}
    if form and generates_paper:
        form_draft = draft_of(ledger, form, particulars.date)
        # The form has errors (a `FormInput`), or by now it calls for another paper.
        if isinstance(form_draft, FormInput) or form_draft.request != paper_request:
            return redirect_to_draft(request, ledger, hat, form)
        draft = form_draft
    download = None
    try:
        if button in {"pdf", "docx"}:
            file_format: Format = "docx" if button == "docx" else "pdf"
            download = _draft_file(ledger, hat, season, draft, particulars, file_format)
        elif button == "issue":
            papers.issue(
                ledger, season, paper_request, particulars, by=hat.actor,
                id=sent.controls.get("_id") or None, coming=draft.pending_events,
            )  # fmt: skip
        elif button != "record":
            _sign_or_withdraw(ledger, hat, button, sent, particulars)
        elif form:  # "record": go on to the form, which then cites the signed paper
            signed_paper = papers.issued_paper(ledger, sent.controls.get("_paper", "")).document
            return cite_signed_document(ledger, hat, form, signed_paper)
    except LedgerError as refusal:
        form_data.faults = {
            ".".join(map(str, error.path)): [error.says] for error in refusal.errors
        }
        return page_with(_data_after_error(button, form_data))
    if form and generates_paper:
        paper_drafts.remember_draft(ledger, form, draft)
    query = f"?form={form.id}" if form else ""
    return download or RedirectResponse(
        f"{_issuing_url(hat, season, paper_request)}{query}#issued", 303
    )


def _draft_file(
    ledger: Ledger, hat: Hat, season: str, draft: RehearsedPaper, particulars: Particulars,
    file_format: Format,
) -> Response:  # fmt: skip
    drawing = papers.drawing(ledger, season, coming=draft.pending_events, reader=hat.actor.person)
    return paper_file(
        drawing, draft.request, drawing.paper(draft.request, particulars), file_format
    )


def _data_after_error(button: str, form_data: FormInput) -> FormInput:
    """Return the form data to show after an error.

    Errors about a signed copy become general messages, so that they do not appear at the fields
    of the next draft.
    """
    if button != "sign":
        return form_data
    labels = {"number": "Số trên bản đã ký: ", "date": "Ngày trên bản đã ký: "}
    faults = [
        labels.get(name, "") + says
        for name, messages in form_data.faults.items()
        for says in messages
    ]
    return FormInput((), {"": faults})


def _unnamed_above(kind: PaperKind, above: str) -> str | None:
    """Return the addressee of a proposal to a higher authority, if it is only a generic level.

    >>> [_unnamed_above(PaperKind.UPWARD_PROPOSAL, n) for n in ("UBND cấp tỉnh", "UBND tỉnh Mẫu")]
    ['UBND cấp tỉnh', None]
    """
    is_level = above.endswith(("cấp tỉnh", "cấp trên"))
    return above if kind is PaperKind.UPWARD_PROPOSAL and is_level else None


def _drafted_for(request: Request, ledger: Ledger, hat: Hat) -> Form | None:
    """Return the unrecorded form named by `?form=`, if its command cites a generated document."""
    id_ = request.query_params.get("form", "")
    form = shared.open_form(ledger, hat.actor, id_) if id_.isalnum() else None
    awaits_paper = form and form.recorded is None and paper_drafts.paper_field(form.act)
    return form if awaits_paper else None


def _sign_or_withdraw(
    ledger: Ledger, hat: Hat, button: str, submission: Submission, particulars: Particulars
) -> None:
    """Withdraw an issued document, or attach the signed copy that the user uploaded.

    `button` chooses which. Without an upload, a document that already has a signed copy keeps
    it, and only `particulars` (number and date) are applied. Raises Refused if a needed file is
    missing or unusable, and NotAllowed if another office issued the document.
    """
    paper = papers.issued_paper(ledger, submission.controls.get("_paper", ""))
    if button == "withdraw":
        papers.withdraw(ledger, paper, hat.actor)
        return
    if paper.signed and not submission.files:
        papers.keep_signed(ledger, paper, paper.signed, hat.actor, particulars)
        return
    if not submission.files:
        raise Refused("hãy chọn tệp đã ký")
    (file, *_) = submission.files
    if file.fault:
        raise Refused(file.fault)
    letterheads.expect_may_issue(ledger, paper.office, hat.actor)
    command = f"signed-{paper.id}-{sha256(file.body).hexdigest()[:16]}"
    stored_file = ledger.keep_file(file.body, file.media_type, by=hat.actor, command=command)
    papers.keep_signed(ledger, paper, stored_file.sha256, hat.actor, particulars)


def _issuing_page(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    season: str,
    paper_request: PaperRequest,
    form_data: FormInput,
) -> Response:
    """Return the page that leads through drafting, issuing and signing one document."""
    form = _drafted_for(request, ledger, hat)
    trait = paper_request.kind.trait  # the properties of this kind of document
    draft = draft_of(ledger, form) if form else RehearsedPaper(paper_request, pending_events=())
    if form and (isinstance(draft, FormInput) or draft.request != paper_request):
        return redirect_to_draft(request, ledger, hat, form)
    coming = draft.pending_events if isinstance(draft, RehearsedPaper) else ()
    drawing = papers.drawing(ledger, season, coming=coming)
    office = drawing.office(paper_request)
    # Whoever comes from a form may view its draft, even if another office issues the paper.
    offers_issuing = form is None or office in letterheads.issuing_offices(ledger, hat.actor)
    if offers_issuing:
        letterheads.expect_may_issue(ledger, office, hat.actor)
    names = names_in_season(ledger, season, as_of=None, valid_on=None)
    is_award_proposal = paper_request.kind is PaperKind.AWARD_PROPOSAL
    fields = _fields(paper_request, form_data)
    field_names = {field.name for field in fields}
    return render(
        request,
        "desk/paper.html",
        Page(f"{trait.viet_name}: {drawing.subject_name(paper_request)}"),
        status=422 if form_data.faults else 200,
        hat=hat,
        names=names,
        season=season,
        wanted=paper_request,
        trait=trait,
        about=drawing.subject_name(paper_request),
        office=office,
        issues=offers_issuing,
        from_form=form,
        departing=list(contradicted_vote_warnings(ledger, coming)),
        caused=findings_caused(ledger, coming),
        unnamed=_unnamed_above(  # "CITY" is the authority above the organiser
            paper_request.kind, rules_for_wording(ledger, season).name_of("CITY")
        ),
        sheet=_recording_url(hat, season, paper_request),
        typed=drawing.letterhead(paper_request, Particulars()).office,
        fields=fields,
        general=[
            says
            for name, messages in form_data.faults.items()
            if name not in field_names
            for says in messages
        ],
        unclear=_award_concerns(ledger, season) if is_award_proposal else [],
        new_id=new_id(),
        steps=[
            PaperProgress(
                paper,
                not paper.signed and _is_outdated(ledger, paper, form),
                paper.signed and _recording_url(hat, season, paper_request, paper.signed),
            )
            for paper in papers.issued_papers(ledger, season, paper_request)
        ],
    )


def _is_outdated(ledger: Ledger, paper: IssuedPaper, form: Form | None) -> bool:
    """Return whether an issued paper would say something else now, by the ledger or by a form."""
    # `drafted` is the digest of its content, if it was generated from an unrecorded form.
    draft = draft_of(ledger, form, paper.typed.date) if form and paper.drafted else None
    if isinstance(draft, RehearsedPaper):
        return paper.drafted != papers.content_digest(ledger, paper.season, *draft)
    return papers.is_outdated(ledger, paper)


def _fields(paper_request: PaperRequest, form_data: FormInput) -> tuple[FormField, ...]:
    """Return the fields that a kind of paper needs."""
    trait = paper_request.kind.trait
    left_out = set() if trait.symbol else {"number"}
    if not trait.has_meeting_details:
        left_out |= _MEETING_FIELDS
    return tuple(
        replace(field, seldom=False, required=False)
        for field in draw_fields(Particulars, form_data)
        if field.name not in left_out
    )


def _award_concerns(
    ledger: Ledger, season: str, as_of: Moment = None, valid_on: date | None = None
) -> list[tuple[str, list[str]]]:
    """Return, by unit, the problems with proposed awards that should be seen before signing."""
    concerns_by_unit: dict[str, list[str]] = {}
    for award in proposed_awards(award_register(ledger, season, as_of=as_of, valid_on=valid_on)):
        concerns_by_unit.setdefault(award.unit, []).extend(fault.says for fault in award.faults)
    if not concerns_by_unit:
        return []
    for end in loose_ends(ledger, season, as_of=as_of, valid_on=valid_on):
        if end.unit in concerns_by_unit:
            concerns_by_unit[end.unit].append(end.says)
    return [(unit, says) for unit, says in concerns_by_unit.items() if says]


def _recording_url(
    hat: Hat, season: str, paper_request: PaperRequest, signed_hash: str | None = None
) -> str | None:
    """Return the URL of the form that records what a paper is about, citing any signed file.

    Return None if the paper has no command, or the role may neither submit nor enter it.
    """
    trait = paper_request.kind.trait
    if trait.act is None or not (hat.may(trait.act) or hat.may_enter(trait.act)):
        return None
    presets = {trait.subject_type: paper_request.subject, "season": season, "period": trait.period}
    presets[f"{paper_drafts.paper_field(trait.act)}.file"] = signed_hash
    return hat.form_url(trait.act, **presets)


def _proceedings_offices(drawing: DocumentBuilder) -> dict[PaperRequest, str]:
    """Return the papers of what was voted or decided, with the office that issues each."""
    offices = {}
    for paper in drawing.proceedings_requests():
        with suppress(Unknown):  # the body that issues it is not registered
            offices[paper] = drawing.office(paper)
    return offices


def _names_with_disputes(dispute_rows: Iterable[DisputeRow], names: NamesView) -> dict[str, str]:
    """Return names by code, with what each disagreement is about."""
    subjects = {row.dispute: reword_for_officials(row.says, names) for row in dispute_rows}
    return {**names, **{code: _with_capital_initial(text) for code, text in subjects.items()}}


def _with_capital_initial(text: str) -> str:
    return f"{text[:1].upper()}{text[1:]}"


def _offer_papers(
    ledger: Ledger,
    person: str,
    season: str,
    offices: Mapping[PaperRequest, str],
    labels: Mapping[str, str],
    as_of: object,
) -> list[PaperOffer]:
    """Return papers with the address on which the reader can issue them, if any."""
    hats = _hats(ledger, person) if as_of is None else {}  # nothing is issued from a past view
    return [
        PaperOffer(
            paper,
            labels.get(paper.subject, paper.subject),
            _issuing_url(hats[office], season, paper) if office in hats else None,
        )
        for paper, office in offices.items()
    ]


def _letterhead(ledger: Ledger, person: str, office: str) -> str | None:
    """Return the address on which the reader can change an office's letterhead."""
    hat = _hats(ledger, person).get(office)
    return hat.link(f"/letterheads/{office}") if hat else None


def _hats(ledger: Ledger, person: str) -> dict[str, Hat]:
    """Return, by office, a role in which a person can issue that office's papers today."""
    actors: Iterable[Actor] = (
        role.actor(person) for role in work_context(ledger, person, ledger.today()).roles
    )
    hats = [Hat(actor, scopes=current_scopes(ledger, actor)) for actor in actors]
    return {
        office: hat for hat in hats for office in letterheads.issuing_offices(ledger, hat.actor)
    }


def _issuing_url(hat: Hat, season: str, paper_request: PaperRequest) -> str:
    return hat.link(f"/seasons/{season}/papers/{paper_request.kind.value}/{paper_request.subject}")
