"""Pages of papers: what can be drawn for a cluster, and the way of one paper until it is signed.

A draft is looked at, then made with its number and day, signed, and sent back. The form of the act
that the paper is about offers the signed file. With `?form=`, the paper is drawn from that form.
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
from ledger.desk.forms.fields import drawn
from ledger.desk.forms.form_fields import Filled, FormField
from ledger.desk.signing import letterheads, paper_drafts, papers
from ledger.desk.signing.paper_drafts import Drafted
from ledger.desk.signing.papers import IssuedPaper
from ledger.exports.documents.award_proposal import proposed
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
    """A paper on the list: what it is about by name, and the address on which it is issued."""

    wanted: WantedPaper
    about: str
    issuing: str | None


class PaperProgress(NamedTuple):
    """An issued paper with what comes next for it."""

    paper: IssuedPaper
    outdated: bool
    recording: str | None
    """The address of the form of the act that names it."""


@router.get("/seasons/{season}/papers")
def of_season(request: Request, ledger: Asked, caller: By, season: Code, cut: CutAsked) -> Response:
    """Return the papers of the council, and the way to those of each cluster."""
    found = disputes(ledger, season, **cut._asdict()).disputes
    council = council_of(ledger, season)
    names = names_in_season(ledger, season, **cut._asdict())
    of_council = kinds_about("council", rules_at_hand(ledger, season))
    wanted = [WantedPaper(kind, council) for kind in of_council]
    wanted += [WantedPaper(PaperKind.HEARING_PAPER, row.dispute) for row in found]
    offices = dict.fromkeys(wanted, council)
    drawing = papers.drawing(ledger, season, **cut._asdict())
    decided = _of_proceedings(drawing)
    said = {one.about: drawing.named(one) for one in decided if one.kind.trait.meeting}
    said = _said(found, names) | {code: f"{n[:1].upper()}{n[1:]}" for code, n in said.items()}
    issuers = {
        one.about: drawing.named(one) for one in decided if one.kind.trait.about == "council"
    }
    return render(
        request,
        "desk/papers.html",
        Page(f"Văn bản, biểu mẫu năm {season}", *cut),
        season=season,
        clusters=clusters_of(ledger, season),
        cluster=None,
        groups=[
            ("Của Hội đồng", _offered(ledger, caller.person, season, offices, said, cut.as_of)),
            (
                "Biên bản, quyết định, tờ trình cấp trên",
                _offered(ledger, caller.person, season, decided, said | issuers, cut.as_of),
            ),
        ],
        issued=papers.issued_papers(ledger, season),
        names=said,
        unclear=_unclear(ledger, season, **cut._asdict()),
        unit_names=names,
        letterhead=_letterhead(ledger, caller.person, council),
    )


@router.get("/seasons/{season}/clusters/{cluster}/papers")
def of_cluster(
    request: Request, ledger: Asked, caller: By, season: Code, cluster: Code, cut: CutAsked
) -> Response:
    """Return the papers of a cluster and its units."""
    rows = standings(ledger, season, cluster, **cut._asdict()).rows
    found = disputes(ledger, season, cluster=cluster, **cut._asdict()).disputes
    names = names_in_season(ledger, season, **cut._asdict())
    rules = rules_at_hand(ledger, season)
    of = [
        *(WantedPaper(kind, cluster) for kind in kinds_about("cluster", rules)),
        *(WantedPaper(PaperKind.DISAGREEMENT_REPORT, row.dispute) for row in found),
        *(WantedPaper(PaperKind.DISPUTE_NOTICE, row.dispute) for row in found if row.outcome),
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
    own = dict.fromkeys(of, cluster)
    said = _said(found, names)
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
            ("Của cụm, khối", _offered(ledger, caller.person, season, own, said, cut.as_of)),
            ("Của từng đơn vị", _offered(ledger, caller.person, season, of_units, said, cut.as_of)),
        ],
        issued=[
            paper
            for paper in papers.issued_papers(ledger, season)
            if paper.wanted in own or paper.wanted in of_units
        ],
        names=said,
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
    wanted = WantedPaper(paper, about)
    return paper_file(drawing, wanted, drawing.paper(wanted), format)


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
    wanted = WantedPaper(paper, about)
    do = sent.own.get("_do", "issue")
    filled = Filled(sent.typed)
    form = _drafted_for(request, ledger, hat)
    typed, filled.faults = read_as(Particulars, filled)
    if typed is None:
        return _steps(request, ledger, hat, season, wanted, _as_refused(do, filled))
    draft = Drafted(wanted, ())
    draws = do in {"pdf", "docx", "issue"}
    if form and draws:
        of_form = draft_of(ledger, form, typed.date)
        if isinstance(of_form, Filled) or of_form.wanted != wanted:
            return to_draft(request, ledger, hat, form)
        draft = of_form
    try:
        file = None
        if do in {"pdf", "docx"}:
            drawing = papers.drawing(ledger, season, coming=draft.coming, reader=hat.actor.person)
            as_: Format = "docx" if do == "docx" else "pdf"
            file = paper_file(drawing, wanted, drawing.paper(wanted, typed), as_)
        elif do == "issue":
            id_ = sent.own.get("_id") or None
            papers.issue(ledger, season, wanted, typed, by=hat.actor, id=id_, coming=draft.coming)
        elif do == "record" and form:
            signed = papers.issued_paper(ledger, sent.own.get("_paper", "")).document
            return with_signed(ledger, hat, form, signed)
        elif do != "record":
            _with_issued(ledger, hat, do, sent, typed)
    except LedgerError as answer:
        filled.faults = {".".join(map(str, f.path)): [f.says] for f in answer.errors}
        return _steps(request, ledger, hat, season, wanted, _as_refused(do, filled))
    if form and draws:
        paper_drafts.remember(ledger, form, draft)
    query = f"?form={form.id}" if form else ""
    return file or RedirectResponse(f"{_issuing(hat, season, wanted)}{query}#issued", 303)


def _as_refused(do: str, filled: Filled) -> Filled:
    """Return a step's faults; those of a signed paper apart from the fields of the next draft."""
    if do != "sign":
        return filled
    labels = {"number": "Số trên bản đã ký: ", "date": "Ngày trên bản đã ký: "}
    faults = [labels.get(name, "") + says for name, of in filled.faults.items() for says in of]
    return Filled((), {"": faults})


def _unnamed_above(kind: PaperKind, above: str) -> str | None:
    """Return the addressee of a proposal upward if the regulation gives only its level.

    >>> [_unnamed_above(PaperKind.UPWARD_PROPOSAL, n) for n in ("UBND cấp tỉnh", "UBND tỉnh Mẫu")]
    ['UBND cấp tỉnh', None]
    """
    is_level = above.endswith(("cấp tỉnh", "cấp trên"))
    return above if kind is PaperKind.UPWARD_PROPOSAL and is_level else None


def _drafted_for(request: Request, ledger: Ledger, hat: Hat) -> Form | None:
    """Return the form that an address names, while it waits for its paper."""
    id_ = request.query_params.get("form", "")
    form = shared.opened_by(ledger, hat.actor, id_) if id_.isalnum() else None
    waits = form and form.recorded is None and paper_drafts.paper_field(form.act)
    return form if waits else None


def _with_issued(ledger: Ledger, hat: Hat, do: str, sent: Sent, added: Particulars) -> None:
    """Keep the signed file of a paper, or forget the paper. Refused: the file will not do."""
    paper = papers.issued_paper(ledger, sent.own.get("_paper", ""))
    if do == "withdraw":
        papers.withdraw(ledger, paper, hat.actor)
        return
    if paper.signed and not sent.files:
        papers.keep_signed(ledger, paper, paper.signed, hat.actor, added)
        return
    if not sent.files:
        raise Refused("hãy chọn tệp đã ký")
    (file, *_) = sent.files
    if file.fault:
        raise Refused(file.fault)
    letterheads.expect_own(ledger, paper.office, hat.actor)
    command = f"signed-{paper.id}-{sha256(file.body).hexdigest()[:16]}"
    kept = ledger.keep_file(file.body, file.kind, by=hat.actor, command=command)
    papers.keep_signed(ledger, paper, kept.sha256, hat.actor, added)


def _steps(
    request: Request,
    ledger: Ledger,
    hat: Hat,
    season: str,
    paper_request: WantedPaper,
    filled: Filled,
) -> Response:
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
    fields = _fields(paper_request, filled)
    shown = {field.name for field in fields}
    return render(
        request,
        "desk/paper.html",
        Page(f"{trait.viet}: {drawing.named(paper_request)}"),
        status=422 if filled.faults else 200,
        hat=hat,
        names=names,
        season=season,
        wanted=paper_request,
        trait=trait,
        about=drawing.named(paper_request),
        office=office,
        issues=issues,
        from_form=form,
        departing=list(against_the_vote(ledger, coming)),
        caused=findings_caused(ledger, coming),
        unnamed=_unnamed_above(paper_request.kind, rules_at_hand(ledger, season).name_of("CITY")),
        sheet=_form(hat, season, paper_request),
        typed=drawing.letter(paper_request, Particulars()).office,
        fields=fields,
        general=[says for name, of in filled.faults.items() if name not in shown for says in of],
        unclear=_unclear(ledger, season) if paper_request.kind is PaperKind.AWARD_PROPOSAL else [],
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


def _fields(paper_request: WantedPaper, filled: Filled) -> tuple[FormField, ...]:
    """Return the fields that a kind of paper needs."""
    trait = paper_request.kind.trait
    left_out = (frozenset() if trait.symbol else {"number"}) | (
        frozenset() if trait.meeting else _MEETING
    )
    return tuple(
        replace(field, seldom=False, required=False)
        for field in drawn(Particulars, filled)
        if field.name not in left_out
    )


def _unclear(
    ledger: Ledger, season: str, as_of: Moment = None, valid_on: date | None = None
) -> list[tuple[str, list[str]]]:
    """Return what the ledger holds against proposed awards, by unit: to be seen before signing."""
    against: dict[str, list[str]] = {}
    for award in proposed(award_register(ledger, season, as_of=as_of, valid_on=valid_on)):
        against.setdefault(award.unit, []).extend(one.says for one in award.faults)
    for end in loose_ends(ledger, season, as_of=as_of, valid_on=valid_on) if against else ():
        if end.unit in against:
            against[end.unit].append(end.says)
    return [(unit, says) for unit, says in against.items() if says]


def _form(hat: Hat, season: str, wanted: WantedPaper, signed: str | None = None) -> str | None:
    """Return the address of the form that records what a paper is about, with its signed file."""
    trait = wanted.kind.trait
    if trait.act is None or not (hat.may(trait.act) or hat.enters(trait.act)):
        return None
    about = {trait.about: wanted.about, "season": season, "period": trait.period}
    about[f"{paper_drafts.paper_field(trait.act)}.file"] = signed
    return hat.form_of(trait.act, **about)


def _of_proceedings(drawing: Drawing) -> dict[WantedPaper, str]:
    """Return the papers of what was voted or decided, with the office that issues each."""
    offices = {}
    for wanted in drawing.of_proceedings():
        with suppress(Unknown):  # the body that issues it is not registered
            offices[wanted] = drawing.office(wanted)
    return offices


def _said(found: Iterable[DisputeRow], names: NamesView) -> dict[str, str]:
    """Return names by code, with what each disagreement is about."""
    said = {row.dispute: for_officials(row.says, names) for row in found}
    return {**names, **{code: f"{text[:1].upper()}{text[1:]}" for code, text in said.items()}}


def _offered(
    ledger: Ledger,
    person: str,
    season: str,
    offices: Mapping[WantedPaper, str],
    said: Mapping[str, str],
    as_of: object,
) -> list[Offered]:
    """Return papers with the address on which the reader can issue them, if any."""
    hats = {} if as_of is not None else _hats(ledger, person)
    return [
        Offered(
            wanted,
            said.get(wanted.about, wanted.about),
            _issuing(hats[office], season, wanted) if office in hats else None,
        )
        for wanted, office in offices.items()
    ]


def _letterhead(ledger: Ledger, person: str, office: str) -> str | None:
    """Return the address on which the reader can change an office's letterhead."""
    hat = _hats(ledger, person).get(office)
    return hat.link(f"/letterheads/{office}") if hat else None


def _hats(ledger: Ledger, person: str) -> dict[str, Hat]:
    """Return in which role a person can issue papers today, by office."""
    held: Iterable[Actor] = (
        role.actor(person) for role in at_work(ledger, person, ledger.today()).roles
    )
    hats = [Hat(actor, scopes=present_scopes(ledger, actor)) for actor in held]
    return {office: hat for hat in hats for office in letterheads.offices(ledger, hat.actor)}


def _issuing(hat: Hat, season: str, paper_request: WantedPaper) -> str:
    return hat.link(f"/seasons/{season}/papers/{paper_request.kind.value}/{paper_request.about}")
