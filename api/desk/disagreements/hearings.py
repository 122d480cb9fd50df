"""The hearing sheet (phiếu xét): the page where the council hears a dispute, votes and decides.

It embeds the forms of the ballot and decision commands («acts»). They post to the same URL
as the stand-alone forms, so they are stored, checked and recorded in the same way. The
`matter` is the dispute's summary, and the `stake` is the awards that depend on its outcome.
A «hat» is a role of the user; it `may` submit a command itself, or `may_enter` it for somebody
else. A reprimand (a `paper`) is an official document that costs a unit points.
"""

from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache, partial
from typing import Annotated, Any

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import By, CurrentLedger, page_router
from api.desk.disagreements.hearing_cautions import cautions, motion_of, option_of
from api.desk.disagreements.next_steps import BALLOT, DECISION, dispute_step_links, next_agenda_link
from api.desk.disagreements.stake_chart import stake_chart
from api.desk.forms.embedded_forms import EMBEDDING_PAGES, PAGES_WITH_FIELDS, reopen_form
from api.desk.hats import Hat
from api.pages.current_page import Page
from api.pages.filters import called
from api.pages.rendering import CutAsked, render
from api.pages.short_names import short_names
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import Dispute, DisputeStage
from ledger.aggregates.dispute.terms import OUTCOMES, Opinion
from ledger.desk.forms.choices import ChoiceGroup, Choices
from ledger.desk.forms.fields import draw_fields, with_file_needed
from ledger.desk.forms.form_fields import FormField, FormInput
from ledger.desk.forms.reprimand_fields import (
    raise_explanation_fields,
    reprimand_checkboxes,
    under_reprimand_question,
)
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import TEXT_LENGTH, Code, DocumentRef, points, typed_points
from ledger.ledger import Ledger
from ledger.projections.reprimand_citations import cites
from ledger.questions.disagreements.dispute import voided_steps
from ledger.questions.disagreements.hearing_sheet import HearingSheet, hearing_sheet
from ledger.questions.disagreements.roll_call import member_names, present_at
from ledger.questions.disagreements.stake_words import (
    describe_winner_at,
    stake_answer,
    stake_question,
)
from ledger.questions.inspecting.attribution import objections_at
from ledger.questions.organising.directory import (
    NamesView,
    names_in_season,
    standing_bodies,
)
from ledger.questions.organising.persons import name_access_of
from ledger.questions.organising.present_roles import work_context
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.rulebook.unitemised import ITEMISES_OPTIONS

router = page_router()

_HEARING_PATH = "/seasons/{season}/disputes/{dispute}/hearing"
EMBEDDING_PAGES.update({BALLOT: f"{_HEARING_PATH}#ballot", DECISION: f"{_HEARING_PATH}#decide"})
PAGES_WITH_FIELDS.update((BALLOT, DECISION))


@router.get("/seasons/{season}/disputes/{dispute}/hearing")
def hearing_page(
    request: Request,
    ledger: CurrentLedger,
    caller: By,
    season: Code,
    dispute: Code,
    cut: CutAsked,
    tried: Annotated[str, Query(alias="points", max_length=40)] = "",
    meeting: Annotated[str, Query(max_length=80)] = "",
) -> Response:
    """Return the sheet, and the forms for whoever may vote and decide for the council.

    Those who vote are the members of `meeting`, else of the last session. That session is chosen
    beforehand only if it is named, or held today.
    """
    figure, fault = _parse_points(tried)
    answer = hearing_sheet(ledger, season, dispute, tried=figure, **cut._asdict())
    now = cut.as_of is None and cut.valid_on is None
    path = f"/seasons/{season}/disputes"
    hats = {
        act: _council_hat(ledger, caller.person, act, answer.council) if now and possible else None
        for act, possible in ((BALLOT, answer.votable), (DECISION, answer.decidable))
    }
    vote, decision = (reopen_form(ledger, hats[act], act, request) for act in (BALLOT, DECISION))
    motion = motion_of(answer, figure)
    names = names_in_season(ledger, season, **cut._asdict())
    meeting = vote.value("meeting") or meeting
    sitting = next(
        (session for session in answer.sessions if session.code == meeting), answer.session
    )
    is_sitting = bool(sitting and (sitting.code == meeting or sitting.held_on == ledger.today()))
    viewer = name_access_of(ledger, caller.person, ledger.today())
    voter = hats[BALLOT]
    last_ballot = answer.ballot if answer.matter.voted else None
    until = Cut(answer.as_of.position, answer.valid_on)
    contested_positions = {
        position for objection in objections_at(ledger, until) for position in objection.events
    }
    in_cluster = [peer.unit for peer in answer.peers or answer.standings] or answer.stake.units
    clerk = _council_hat(ledger, caller.person, "dispute.notify", answer.council) if now else None
    steps, for_others = (
        dispute_step_links(ledger, caller.person, clerk, season, answer.matter) if now else ([], [])
    )
    return render(
        request,
        "desk/hearing.html",
        Page(
            f"Ý kiến của {called(answer.matter.raised_by, names)}, số {dispute}, năm {season}",
            *cut,
            trail=(("Ý kiến khác nhau", path),),
        ),
        answer=answer,
        reprimands=_reprimands(ledger, answer),
        names=names,
        members=member_names(ledger, season, viewer),
        voters=cache(partial(member_names, ledger, season, viewer, Cut(answer.as_of.position))),
        opinions=names_of(Opinion),
        short=NamesView({**names, **short_names(in_cluster, names)}, {}),
        question=stake_question(answer),
        stake_answer=stake_answer(answer),
        chart=stake_chart(answer),
        at_figure=partial(describe_winner_at, answer.stake),
        outcomes=_outcomes(answer),
        voided=voided_steps(ledger, Dispute.stream_id(season, dispute), until, contested_positions),
        motion=motion,
        option_of=partial(option_of, answer),
        cautions=list(cautions(answer, motion, ledger.day_asked(*cut), sitting, names)),
        sitting=sitting,
        is_sitting=is_sitting,
        sitting_present=present_at(ledger, season, sitting.code) if sitting else (),
        ticked={
            vote.value(f"votes.{row}.member"): vote.value(f"votes.{row}.opinion")
            for row in vote.row_numbers("votes")
        },
        named_session=meeting if is_sitting else "",
        onward=voter
        and last_ballot
        and next_agenda_link(ledger, voter, season, dispute, last_ballot.meeting, names),
        tried=tried,
        decides_now="decide" in request.query_params,
        fault=fault,
        steps=[*steps, *_direct_decision_link(hats[DECISION], answer)],
        for_others=for_others,
        voting=voter,
        **_forms_context(ledger, answer, vote, decision, hats[DECISION]),
    )


def _forms_context(
    ledger: Ledger, answer: HearingSheet, vote: FormInput, decision: FormInput, decider: Hat | None
) -> dict[str, Any]:
    """Return the template variables of the two embedded forms: the ballot and the decision."""
    return {
        "deciding": decider,
        "typed": {BALLOT: vote, DECISION: decision},
        "labels": {
            field.name: field.label
            for act, form_data in ((BALLOT, vote), (DECISION, decision))
            if form_data.faults
            for field in draw_fields(ACTIONS[act].body, form_data)
        },
        "ballot_fields": tuple(
            field.in_form("ballot") for field in _fields(BALLOT, vote, "document", "dissent")
        ),
        "ballot_day": tuple(field.in_form("ballot") for field in _fields(BALLOT, vote, "on")),
        "decision_fields": _decision_fields(answer, decision, decider),
        "paper_fields": _reprimand_fields(ledger, answer, decision, decider),
        "itemises_fields": _itemises_fields(ledger, answer, decision, decider),
        "outcome_fields": _outcome_fields(ledger, answer, decision, decider),
    }


def _reprimands(ledger: Ledger, answer: HearingSheet) -> Sequence[ReprimandTold]:
    """Return the reprimands of the unit whose points are disputed."""
    unit, season = answer.matter.unit, answer.season
    if unit is None or answer.matter.criterion is None:
        return ()
    position = answer.as_of.position
    register = reprimands(ledger, season, unit=unit, as_of=position, valid_on=answer.valid_on)
    return [p for p in register.papers if p.belongs_to == season and not p.duplicate_of]


def _direct_decision_link(hat: Hat | None, answer: HearingSheet) -> list[tuple[str, str]]:
    """Return a link to decide a dispute that was not escalated, if the role may record that."""
    if hat is None or answer.matter.stage != DisputeStage.RAISED:
        return []
    says = ("" if hat.may(DECISION) else "Ghi thay: ") + ACTIONS[DECISION].says
    return [(says, hat.form_url(DECISION, season=answer.season, dispute=answer.dispute))]


def _parse_points(text: str) -> tuple[Decimal | None, str | None]:
    """Parse points that a reader wants to try out. Return (points, error); both None if blank."""
    if not text.strip():
        return None, None
    try:
        return points(typed_points(text)), None
    except Invalid as answer:
        return None, answer.says


def _council_hat(ledger: Ledger, person: str, act: str, council: str) -> Hat | None:
    """Return the role in which a person may submit a command for a council today, or None."""
    today = ledger.today()
    bodies = {
        Role.COUNCIL: council,
        Role.STANDING_BODY: standing_bodies(ledger, today).get(council),
    }
    hats = [
        Hat(role.actor(person))
        for role in work_context(ledger, person, today).roles
        if bodies.get(role.role) == role.body
    ]
    direct_hat = next((hat for hat in hats if hat.may(act)), None)
    return direct_hat or next((hat for hat in hats if hat.may_enter(act)), None)


def _outcomes(answer: HearingSheet) -> dict[str, str]:
    """Return the outcomes to offer, with their names. An open tie has no result to keep."""
    return {c: name for c, name in OUTCOMES.items() if not (answer.open_tie and c == "STANDS")}


def _outcome_fields(
    ledger: Ledger, answer: HearingSheet, form_data: FormInput, hat: Hat | None
) -> tuple[FormField, ...]:
    """Return the outcome field, preset to the motion voted on.

    A dispute about a nomination or next year's leader also gets fields to choose another unit.
    """
    motion = answer.ballot.motion if answer.ballot and answer.matter.voted else None
    if not form_data.typed and motion and motion.outcome and motion.outcome in _outcomes(answer):
        form_data = FormInput([("outcome", motion.outcome)])
    [outcome] = _fields(DECISION, form_data, "outcome")
    labels = {code: name for code, name in outcome.choices.items() if code in _outcomes(answer)}
    by_order = {"": "theo thứ tự xét ở dưới"} if answer.tied else {}
    outcome = replace(outcome, hint="", groups=(ChoiceGroup("", by_order | labels),))
    if hat is None or not (answer.matter.level or answer.matter.instead):
        return (outcome,)
    place = {"season": answer.season, "cluster": answer.matter.cluster or ""}
    choices = Choices(ledger, hat.actor, ACTIONS["dispute.raise"], place)
    only = {"chosen", "chosen_level"} if answer.matter.level and answer.matter.unit else {"chosen"}
    return outcome, *draw_fields(ACTIONS[DECISION].body, form_data, choices=choices, only=only)


def _decision_fields(
    answer: HearingSheet, form_data: FormInput, hat: Hat | None
) -> tuple[FormField, ...]:
    """Return the fields of a decision; whoever enters it for the council adds the signed copy."""
    reasons, *others = _fields(DECISION, form_data, "reasons", "document", "on")
    if answer.matter.kind != "SCORE":
        reasons = replace(reasons, label="Hội đồng kết luận cụ thể thế nào, vì sao", hint="")
    fields = reasons, *others
    is_entered = hat is not None and hat.actor.role is not Role.COUNCIL
    return with_file_needed(fields, "document") if is_entered else fields


def _itemises_fields(
    ledger: Ledger, answer: HearingSheet, form_data: FormInput, hat: Hat | None
) -> tuple[FormField, ...]:
    """Return the field that asks if the decided points are already part of a stated subtotal."""
    if hat is None or not answer.unitemised:
        return ()
    unit, name = answer.matter.unit or "", "effects.0.itemises"
    choices = Choices(ledger, hat.actor, ACTIONS[DECISION], {"season": answer.season, "unit": unit})
    asks = choices.itemising_question(unit, answer.matter.criterion or "")
    answers = ChoiceGroup("", ITEMISES_OPTIONS)
    return (
        FormField(
            name, "radio", asks, value=form_data.value(name), groups=(answers,), sometimes=True
        ),
    )


def _reprimand_fields(
    ledger: Ledger, answer: HearingSheet, form_data: FormInput, hat: Hat | None
) -> tuple[FormField, ...]:
    """Return the fields that say which reprimands a decision's change of points is for."""
    unit, line = answer.matter.unit, answer.matter.criterion or ""
    if hat is None or unit is None:
        return ()
    place = {"season": answer.season, "unit": unit}
    if not (papers := Choices(ledger, hat.actor, ACTIONS[DECISION], place).reprimands_of(unit)):
        return ()
    likely = () if form_data.typed else _asked_to_deduct(answer, papers)
    others = {field.name: field for field in draw_fields(ACTIONS[DECISION].body, form_data)}
    others["withdrawals"] = replace(
        others["withdrawals"], value="", values=tuple(form_data.typed.get("withdrawals", ()))
    )
    ticks = reprimand_checkboxes(papers, form_data, criterion=line, with_unit=True, likely=likely)
    raise_fields = [*raise_explanation_fields(others, papers, line)]
    return under_reprimand_question(
        [*ticks, *raise_fields, *([others["unreferred"]] if raise_fields else ())]
    )


def _asked_to_deduct(answer: HearingSheet, papers: Sequence[ReprimandTold]) -> list[ReprimandTold]:
    """Return the unapplied reprimands that a dispute cites or concerns; none if no points fall."""
    matter = answer.matter
    motion = answer.ballot.motion if answer.ballot and matter.voted else None
    target_points = motion.points if motion else matter.claimed
    current_points = matter.figure if matter.changed_to is None else matter.changed_to
    if target_points is not None and current_points is not None and target_points >= current_points:
        return []
    sides = [side for side in answer.sides if side.raised]
    texts = (statement.says for side in sides for statement in side.statements if statement.says)
    citations = [DocumentRef(printed=text[:TEXT_LENGTH]) for text in texts]
    citations += [evidence.document for side in sides for evidence in side.papers]
    open_papers = [paper for paper in papers if paper.state == "UNAPPLIED"]
    cited_papers = [
        paper
        for paper in open_papers
        if any(cites(citation, paper.document) for citation in citations)
    ]
    return cited_papers or [paper for paper in open_papers if paper.forwarded == matter.fact_at]


def _fields(act: str, form_data: FormInput, *names: str) -> tuple[FormField, ...]:
    """Return some fields of an act's form, in this order."""
    fields = {field.name: field for field in draw_fields(ACTIONS[act].body, form_data)}
    return tuple(fields[name] for name in names)
