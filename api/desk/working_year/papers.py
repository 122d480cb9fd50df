"""Pages for generated documents («papers»): their lists, and the steps of issuing one.

A draft is viewed, then issued with its number and date (its «particulars»), signed, and
uploaded again. The form of the related command («act») then offers the signed file. With
`?form=`, the document is generated from that form's events (`coming`) before they are
recorded. A `Drawing` generates a season's documents as of one point in time.
"""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response

from api.asking import Asked, By, page_router
from api.desk.forms.drafting import draft_of, to_draft, with_signed
from api.desk.forms.sent import Sent, SentForm, read_as
from api.desk.hats import Hat, Worn
from api.pages.rendering import CutAsked, Page, render
from api.routes.papers import Format, folder_file, paper_file
from ledger.acts.steps import present_scopes
from ledger.desk.drafts import shared
from ledger.desk.drafts.forms import Form, new_id
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.signing import letterheads, paper_drafts, papers
from ledger.desk.signing.paper_drafts import Drafted
from ledger.desk.signing.papers import IssuedPaper
from ledger.exports.documents.award_proposal import proposed_awards
from ledger.exports.documents.drawing import Drawing, WantedPaper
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
from ledger.questions.disagreements.vote_warnings import against_the_vote
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import NamesView, council_of, names_in_season
from ledger.questions.organising.present_roles import at_work
from ledger.questions.plain_words import for_officials
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.foreseen_findings import findings_caused
from ledger.questions.working_year.calendar import clusters_of

router = page_router()

_MEETING = frozenset({"began", "ended", "hall", "chair", "secretary"})


class Offered(NamedTuple):
    """A listed document, its subject's name, and the URL to issue it if the reader may."""

    wanted: WantedPaper
    about: str
    issuing: str | None


class PaperProgress(NamedTuple):
    """An issued paper with what comes next for it."""

    paper: IssuedPaper
    outdated: bool
    recording: str | None
    """The URL of the form of the command that cites it, once it is signed."""


@router.get("/seasons/{season}/papers")
def of_season(request: Request, ledger: Asked, caller: By, season: Code, cut: CutAsked) -> Response:
    """Return the papers of the council, and the way to those of each cluster."""
    dispute_rows = disputes(ledger, season, **cut._asdict()).disputes
    council = council_of(ledger, season)
    names = names_in_season(ledger, season, **cut._asdict())
    of_council = kinds_about("council", rules_at_hand(ledger, season))
    council_papers = [WantedPaper(kind, council) for kind in of_council]
    council_papers += [WantedPaper(PaperKind.HEARING_PAPER, row.dispute) for row in dispute_rows]
    offices = dict.fromkeys(council_papers, council)
    drawing = papers.drawing(ledger, season, **cut._asdict())
    proceedings = _of_proceedings(drawing)
    labels = {
        paper.about: drawing.subject_name(paper)
        for paper in proceedings
        if paper.kind.trait.meeting
    }
    labels = _names_with_disputes(dispute_rows, names) | {
        code: f"{label[:1].upper()}{label[1:]}" for code, label in labels.items()
    }
    issuers = {
        paper.about: drawing.subject_name(paper)
        for paper in proceedings
        if paper.kind.trait.about == "council"
    }
    return render(
        request,
        "desk/papers.html",
        Page(f"Văn bản, biểu mẫu năm {season}", *cut),
        season=season,
        clusters=clusters_of(ledger, season),
        cluster=None,
        groups=[
            (
                "Của Hội đồng",
                _offer_papers(ledger, caller.person, season, offices, labels, cut.as_of),
            ),
            (
                "Biên bản, quyết định, tờ trình cấp trên",
                _offer_papers(
                    ledger, caller.person, season, proceedings, labels | issuers, cut.as_of
                ),
            ),
        ],
        issued=papers.issued_papers(ledger, season),
        names=labels,
        unclear=_award_concerns(ledger, season, **cut._asdict()),
        unit_names=names,
        letterhead=_letterhead(ledger, caller.person, council),
    )


@router.get("/seasons/{season}/clusters/{cluster}/papers")
def of_cluster(
    request: Request, ledger: Asked, caller: By, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the papers of a cluster and its units."""
    rows = standings(ledger, season, cluster, **cut._asdict()).rows
    dispute_rows = disputes(ledger, season, cluster=cluster, **cut._asdict()).disputes
    names = names_in_season(ledger, season, **cut._asdict())
    rules = rules_at_hand(ledger, season)
    cluster_papers = [
        *(WantedPaper(kind, cluster) for kind in kinds_about("cluster", rules)),
        *(WantedPaper(PaperKind.DISAGREEMENT_REPORT, row.dispute) for row in dispute_rows),
        *(
            WantedPaper(PaperKind.DISPUTE_NOTICE, row.dispute)
            for row in dispute_rows
            if row.outcome
        ),
    ]
    units = sorted((row.unit for row in rows if row.has_points), key=lambda u: names.get(u, u))
    unsent = {row.unit for row in rows if row.own is None}
    council = council_of(ledger, season)
    of_units = {}
    for unit in units:
        for kind in kinds_about("unit", rules):
            if kind is PaperKind.SELF_SCORE and unit in unsent:
                continue
            issuer = council if kind is PaperKind.RESULT_STATEMENT else unit
            of_units[WantedPaper(kind, unit)] = issuer
    cluster_offices = dict.fromkeys(cluster_papers, cluster)
    labels = _names_with_disputes(dispute_rows, names)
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
            (
                "Của cụm, khối",
                _offer_papers(ledger, caller.person, season, cluster_offices, labels, cut.as_of),
            ),
            (
                "Của từng đơn vị",
                _offer_papers(ledger, caller.person, season, of_units, labels, cut.as_of),
            ),
        ],
        issued=[
            paper
            for paper in papers.issued_papers(ledger, season)
            if paper.wanted in cluster_offices or paper.wanted in of_units
        ],
        names=labels,
        letterhead=_letterhead(ledger, caller.person, cluster),
    )


@router.get("/seasons/{season}/clusters/{cluster}/papers.zip")
def folder(ledger: Asked, season: Code, cluster: Code, cut: CutAsked) -> Response:
    """Return all papers for a cluster's meeting in one file."""
    return folder_file(papers.drawing(ledger, season, **cut._asdict()), season, cluster)


@router.get("/seasons/{season}/papers/{paper}/{about}")
def draft(
    ledger: Asked,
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
    paper_request = WantedPaper(paper, about)
    return paper_file(drawing, paper_request, drawing.paper(paper_request), format)


@router.get("/desk/{hat}/seasons/{season}/papers/{paper}/{about}")
def steps(
    request: Request, ledger: Asked, hat: Worn, season: Code, paper: PaperKind, about: Code
) -> Response:
    """Return the page that leads from a draft to the signed paper."""
    return _steps(request, ledger, hat, season, WantedPaper(paper, about), Filled())


@router.post("/desk/{hat}/seasons/{season}/papers/{paper}/{about}")
def go_on(
    request: Request,
    ledger: Asked,
    hat: Worn,
    season: Code,
    paper: PaperKind,
    about: Code,
    sent: SentForm,
) -> Response:
    """Do the step that was chosen: a draft, the paper with its number, or the signed file."""
    paper_request = WantedPaper(paper, about)
    button = sent.own.get("_do", "issue")
    form_data = Filled(sent.typed)
    form = _drafted_for(request, ledger, hat)
    particulars, form_data.faults = read_as(Particulars, form_data)
    if particulars is None:
        return _steps(request, ledger, hat, season, paper_request, _as_refused(button, form_data))
    draft = Drafted(paper_request, ())
    draws = button in {"pdf", "docx", "issue"}
    if form and draws:
        of_form = draft_of(ledger, form, particulars.date)
        if isinstance(of_form, Filled) or of_form.wanted != paper_request:
            return to_draft(request, ledger, hat, form)
        draft = of_form
    try:
        file = None
        if button in {"pdf", "docx"}:
            drawing = papers.drawing(ledger, season, coming=draft.coming, reader=hat.actor.person)
            as_: Format = "docx" if button == "docx" else "pdf"
            file = paper_file(
                drawing, paper_request, drawing.paper(paper_request, particulars), as_
            )
        elif button == "issue":
            id_ = sent.own.get("_id") or None
            papers.issue(
                ledger,
                season,
                paper_request,
                particulars,
                by=hat.actor,
                id=id_,
                coming=draft.coming,
            )
        elif button == "record" and form:
            signed_paper = papers.issued_paper(ledger, sent.own.get("_paper", "")).document
            return with_signed(ledger, hat, form, signed_paper)
        elif button != "record":
            _sign_or_withdraw(ledger, hat, button, sent, particulars)
    except LedgerError as answer:
        form_data.faults = {".".join(map(str, f.path)): [f.says] for f in answer.errors}
        return _steps(request, ledger, hat, season, paper_request, _as_refused(button, form_data))
    if form and draws:
        paper_drafts.remember(ledger, form, draft)
    query = f"?form={form.id}" if form else ""
    return file or RedirectResponse(
        f"{_issuing_url(hat, season, paper_request)}{query}#issued", 303
    )


def _as_refused(button: str, form_data: Filled) -> Filled:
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
    return Filled((), {"": faults})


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
    form = shared.opened_by(ledger, hat.actor, id_) if id_.isalnum() else None
    waits = form and form.recorded is None and paper_drafts.paper_field(form.act)
    return form if waits else None


def _sign_or_withdraw(
    ledger: Ledger, hat: Hat, button: str, submission: Sent, particulars: Particulars
) -> None:
    """Withdraw an issued document, or attach the signed copy that the user uploaded.

    `button` chooses which. Without an upload, a document that already has a signed copy keeps
    it, and only `particulars` (number and date) are applied. Raises Refused if a needed file is
    missing or unusable, and NotAllowed if another office issued the document.
    """
    paper = papers.issued_paper(ledger, submission.own.get("_paper", ""))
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
    letterheads.expect_own(ledger, paper.office, hat.actor)
    command = f"signed-{paper.id}-{sha256(file.body).hexdigest()[:16]}"
    stored_file = ledger.keep_file(file.body, file.kind, by=hat.actor, command=command)
    papers.keep_signed(ledger, paper, stored_file.sha256, hat.actor, particulars)


def _steps(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    season: str,
    paper_request: WantedPaper,
    form_data: Filled,
) -> Response:
    """Return the page that leads through drafting, issuing and signing one document."""
    form, trait = _drafted_for(request, ledger, hat), paper_request.kind.trait
    draft = draft_of(ledger, form) if form else Drafted(paper_request, ())
    if form and (isinstance(draft, Filled) or draft.wanted != paper_request):
        return to_draft(request, ledger, hat, form)
    coming = draft.coming if isinstance(draft, Drafted) else ()
    drawing = papers.drawing(ledger, season, coming=coming)
    office = drawing.office(paper_request)
    issues = form is None or office in letterheads.offices(ledger, hat.actor)
    if issues:
        letterheads.expect_own(ledger, office, hat.actor)
    names = names_in_season(ledger, season, None, None)
    fields = _fields(paper_request, form_data)
    field_names = {field.name for field in fields}
    return render(
        request,
        "desk/paper.html",
        Page(f"{trait.viet}: {drawing.subject_name(paper_request)}"),
        status=422 if form_data.faults else 200,
        hat=hat,
        names=names,
        season=season,
        wanted=paper_request,
        trait=trait,
        about=drawing.subject_name(paper_request),
        office=office,
        issues=issues,
        from_form=form,
        departing=list(against_the_vote(ledger, coming)),
        caused=findings_caused(ledger, coming),
        unnamed=_unnamed_above(paper_request.kind, rules_at_hand(ledger, season).name_of("CITY")),
        sheet=_form(hat, season, paper_request),
        typed=drawing.letter(paper_request, Particulars()).office,
        fields=fields,
        general=[
            says
            for name, messages in form_data.faults.items()
            if name not in field_names
            for says in messages
        ],
        unclear=_award_concerns(ledger, season)
        if paper_request.kind is PaperKind.AWARD_PROPOSAL
        else [],
        new_id=new_id(),
        steps=[
            PaperProgress(
                paper,
                not paper.signed and _is_outdated(ledger, paper, form),
                paper.signed and _form(hat, season, paper_request, paper.signed),
            )
            for paper in papers.issued_papers(ledger, season, paper_request)
        ],
    )


def _is_outdated(ledger: Ledger, paper: IssuedPaper, form: Form | None) -> bool:
    """Return whether an issued paper would say something else now, by the ledger or by a form."""
    draft = draft_of(ledger, form, paper.typed.date) if form and paper.drafted else None
    if isinstance(draft, Drafted):
        return paper.drafted != papers.digest_of(ledger, paper.season, *draft)
    return papers.is_outdated(ledger, paper)


def _fields(paper_request: WantedPaper, form_data: Filled) -> tuple[FormField, ...]:
    """Return the fields that a kind of paper needs."""
    trait = paper_request.kind.trait
    left_out = (frozenset() if trait.symbol else {"number"}) | (
        frozenset() if trait.meeting else _MEETING
    )
    return tuple(
        replace(field, seldom=False, required=False)
        for field in draw_fields(Particulars, form_data)
        if field.name not in left_out
    )


def _award_concerns(
    ledger: Ledger, season: str, as_of: Moment = None, valid_on: date | None = None
) -> list[tuple[str, list[str]]]:
    """Return, by unit, the problems with proposed awards that should be seen before signing."""
    against: dict[str, list[str]] = {}
    for award in proposed_awards(award_register(ledger, season, as_of=as_of, valid_on=valid_on)):
        against.setdefault(award.unit, []).extend(fault.says for fault in award.faults)
    for end in loose_ends(ledger, season, as_of=as_of, valid_on=valid_on) if against else ():
        if end.unit in against:
            against[end.unit].append(end.says)
    return [(unit, says) for unit, says in against.items() if says]


def _form(hat: Hat, season: str, wanted: WantedPaper, signed: str | None = None) -> str | None:
    """Return the address of the form that records what a paper is about, with its signed file."""
    trait = wanted.kind.trait
    if trait.act is None or not (hat.may(trait.act) or hat.enters(trait.act)):
        return None
    presets = {trait.about: wanted.about, "season": season, "period": trait.period}
    presets[f"{paper_drafts.paper_field(trait.act)}.file"] = signed
    return hat.form_of(trait.act, **presets)


def _of_proceedings(drawing: Drawing) -> dict[WantedPaper, str]:
    """Return the papers of what was voted or decided, with the office that issues each."""
    offices = {}
    for paper in drawing.of_proceedings():
        with suppress(Unknown):  # the body that issues it is not registered
            offices[paper] = drawing.office(paper)
    return offices


def _names_with_disputes(dispute_rows: Iterable[DisputeRow], names: NamesView) -> dict[str, str]:
    """Return names by code, with what each disagreement is about."""
    subjects = {row.dispute: for_officials(row.says, names) for row in dispute_rows}
    return {**names, **{code: f"{text[:1].upper()}{text[1:]}" for code, text in subjects.items()}}


def _offer_papers(
    ledger: Ledger,
    person: str,
    season: str,
    offices: Mapping[WantedPaper, str],
    labels: Mapping[str, str],
    as_of: object,
) -> list[Offered]:
    """Return papers with the address on which the reader can issue them, if any."""
    hats = {} if as_of is not None else _hats(ledger, person)
    return [
        Offered(
            paper,
            labels.get(paper.about, paper.about),
            _issuing_url(hats[office], season, paper) if office in hats else None,
        )
        for paper, office in offices.items()
    ]


def _letterhead(ledger: Ledger, person: str, office: str) -> str | None:
    """Return the address on which the reader can change an office's letterhead."""
    hat = _hats(ledger, person).get(office)
    return hat.link(f"/letterheads/{office}") if hat else None


def _hats(ledger: Ledger, person: str) -> dict[str, Hat]:
    """Return in which role a person can issue papers today, by office."""
    actors: Iterable[Actor] = (
        role.actor(person) for role in at_work(ledger, person, ledger.today()).roles
    )
    hats = [Hat(actor, scopes=present_scopes(ledger, actor)) for actor in actors]
    return {office: hat for hat in hats for office in letterheads.offices(ledger, hat.actor)}


def _issuing_url(hat: Hat, season: str, paper_request: WantedPaper) -> str:
    return hat.link(f"/seasons/{season}/papers/{paper_request.kind.value}/{paper_request.about}")
