"""The hearing sheet (phiếu xét): from it the council hears a disagreement, votes and decides.

The forms on the sheet are those of the acts, sent to the same address as their slips. So they are
stored, checked and recorded in the same way.
"""

from collections.abc import Container
from dataclasses import replace
from decimal import Decimal
from functools import cache, partial
from typing import Annotated

from fastapi import Query
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, By, page_router
from api.desk.disagreements.hearing_stands import cautions, foremost, motion_of, option_of, stands
from api.desk.disagreements.onward import BALLOT, DECISION, next_matter
from api.desk.forms.fields import drawn, with_file_needed
from api.desk.forms.on_page import PAGES, WITH_FIELDS, reopened
from api.desk.hats import Hat
from api.pages.rendering import CutAsked, Page, called, render
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import DisagreementEscalated, Dispute, DisputeStage
from ledger.aggregates.dispute.terms import Opinion
from ledger.aggregates.meeting import Meeting
from ledger.journal.journal import Cut
from ledger.kernel.actors import Actor, Role
from ledger.kernel.code_names import names_of
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import Code, points
from ledger.ledger import Ledger
from ledger.office.desk.form_fields import Filled, FormField
from ledger.projections.versions import FactVersions
from ledger.questions.answer import EventView, event_view
from ledger.questions.disagreements.hearing_sheet import HearingSheet, hearing_sheet
from ledger.questions.disagreements.roll_call import member_names
from ledger.questions.inspecting.attribution import objections_at
from ledger.questions.organising.directory import names_in_season, standing_bodies
from ledger.questions.organising.persons import seer
from ledger.questions.organising.present_roles import at_work

router = page_router()

_STEPS = {
    DisputeStage.RAISED: ("dispute.settle", "dispute.escalate"),
    DisputeStage.DECIDED: ("dispute.notify",),
}
"""What the head of the cluster can do next, by stage; the council does its part on the sheet."""

_AGAIN = "/seasons/{season}/disputes/{dispute}/hearing"
PAGES.update({BALLOT: f"{_AGAIN}#ballot", DECISION: f"{_AGAIN}#decide"})
WITH_FIELDS.update((BALLOT, DECISION))


@router.get("/seasons/{season}/disputes/{dispute}/hearing")
def hearing_page(
    request: Request,
    ledger: Asked,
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
    figure, fault = _read(tried)
    answer = hearing_sheet(ledger, season, dispute, tried=figure, **cut._asdict())
    now = cut.as_of is None and cut.valid_on is None
    path = f"/seasons/{season}/disputes"
    hats = {
        act: _hat(ledger, caller.person, act, answer.council) if now and possible else None
        for act, possible in ((BALLOT, answer.votable), (DECISION, answer.decidable))
    }
    vote, decision = (reopened(ledger, hats[act], act, request) for act in (BALLOT, DECISION))
    motion = motion_of(answer, figure)
    after = answer.consequences
    names = names_in_season(ledger, season, **cut._asdict())
    meeting = vote.value("meeting") or meeting
    sitting = next((one for one in answer.sessions if one.code == meeting), answer.session)
    is_sitting = bool(sitting and (sitting.code == meeting or sitting.held_on == ledger.today()))
    to = seer(ledger, caller.person, ledger.today())
    voter, voted = hats[BALLOT], answer.ballot if answer.matter.voted else None
    until = Cut(answer.as_of.position, answer.valid_on)
    contested = {at for one in objections_at(ledger, until) for at in one.events}
    return render(
        request,
        "desk/hearing.html",
        Page(
            f"Ý kiến của {called(answer.matter.raised_by, names)}, số {dispute}, năm {season}",
            *cut,
            trail=(("Ý kiến khác nhau", path),),
        ),
        answer=answer,
        names=names,
        members=member_names(ledger, season, to),
        voters=cache(partial(member_names, ledger, season, to, Cut(answer.as_of.position))),
        opinions=names_of(Opinion),
        stands=stands(answer, contested),
        voided=_voided(ledger, Dispute.stream_id(season, dispute), until, contested),
        motion=motion,
        option=option_of(answer, motion),
        alike=after.same_award and len({o.rank for o in after.options if not o.refused}) == 1,
        cautions=list(cautions(answer, motion, cut.valid_on or ledger.today(), sitting, names)),
        foremost=foremost,
        sitting=sitting,
        is_sitting=is_sitting,
        sitting_present=ledger.state(Meeting, season, sitting.code).present if sitting else (),
        ticked={
            vote.value(f"votes.{n}.member"): vote.value(f"votes.{n}.opinion")
            for n in vote.rows("votes")
        },
        named_session=meeting if is_sitting else "",
        onward=voter
        and voted
        and next_matter(ledger, voter, season, dispute, voted.meeting, names),
        tried=tried,
        fault=fault,
        steps=[*_steps(ledger, caller.person, answer), *_unreported(hats[DECISION], answer)]
        if now
        else (),
        voting=hats[BALLOT],
        deciding=hats[DECISION],
        typed={BALLOT: vote, DECISION: decision},
        labels={
            field.name: field.label
            for act, filled in ((BALLOT, vote), (DECISION, decision))
            for field in (drawn(ACTIONS[act].body, filled) if filled.faults else ())
        },
        motion_fields=_motion(vote),
        ballot_fields=tuple(
            f.within("ballot") for f in _fields(BALLOT, vote, "document", "dissent")
        ),
        ballot_day=tuple(f.within("ballot") for f in _fields(BALLOT, vote, "on")),
        decision_fields=_decision(decision, hats[DECISION]),
        outcome_fields=_fields(
            DECISION, decision if decision.typed else _as_voted(answer), "outcome"
        ),
    )


def _voided(ledger: Ledger, stream: str, cut: Cut, contested: Container[int]) -> list[EventView]:
    """Return a disagreement's void escalations, and other steps whose voiding is contested."""
    versions = FactVersions(ledger.journal.histories([stream], cut)[stream])
    void = versions.voiders
    return [
        event_view(r, void[r.position])
        for r in versions.listed()
        if r.position in void and r.facts.nature != "DERIVED" and r.topic != EnteredInError.topic
        if isinstance(r.facts, DisagreementEscalated) or void[r.position] in contested
    ]


def _steps(ledger: Ledger, person: str, answer: HearingSheet) -> list[tuple[str, str]]:
    """Return the next acts of a head whose turn it is, or of the clerk who enters them."""
    turn, held = answer.matter.turn, at_work(ledger, person, ledger.today()).roles
    if turn is None or turn.code is None:
        return []
    acts = _STEPS.get(DisputeStage(answer.matter.stage), ())
    place = {"season": answer.season, "dispute": answer.dispute}
    if (turn.role, turn.code) in {(r.role.value, r.body) for r in held}:
        hat = Hat(Actor(person=person, body=turn.code, role=Role(turn.role)))
        return [(ACTIONS[act].says, hat.form_of(act, **place)) for act in acts]
    clerk = _hat(ledger, person, "dispute.notify", answer.council) if turn.role == "HEAD" else None
    return [
        (f"Ghi thay: {ACTIONS[act].says}", clerk.form_of(act, **place, on_behalf_of=turn.code))
        for act in acts
        if clerk
    ]


def _unreported(hat: Hat | None, answer: HearingSheet) -> list[tuple[str, str]]:
    """Return the way to a decision that needs no report before it, for a role that records it."""
    if hat is None or answer.matter.stage != DisputeStage.RAISED:
        return []
    says = ("" if hat.may(DECISION) else "Ghi thay: ") + ACTIONS[DECISION].says
    return [(says, hat.form_of(DECISION, season=answer.season, dispute=answer.dispute))]


def _read(typed: str) -> tuple[Decimal | None, str | None]:
    """Return the figure to be tried besides, or why what was typed is none."""
    if not typed.strip():
        return None, None
    try:
        return points(typed.strip()), None
    except Invalid as answer:
        return None, answer.says


def _hat(ledger: Ledger, person: str, act: str, council: str) -> Hat | None:
    """Return the role in which a person may submit an act for a council today; None: in none."""
    today = ledger.today()
    bodies = {
        Role.COUNCIL: council,
        Role.STANDING_BODY: standing_bodies(ledger, today).get(council),
    }
    hats = [
        Hat(Actor(person=person, body=held.body, role=held.role))
        for held in at_work(ledger, person, today).roles
        if bodies.get(held.role) == held.body
    ]
    own = next((hat for hat in hats if hat.may(act)), None)
    return own or next((hat for hat in hats if hat.enters(act)), None)


def _motion(vote: Filled) -> tuple[FormField, ...]:
    """Return the field for what is voted on where no points are in dispute."""
    (motion,) = _fields(BALLOT, vote, "motion")
    outcome = next(part for part in motion.parts if part.name == "motion.outcome")
    return (replace(outcome, label=motion.label, hint=motion.hint),)


def _as_voted(answer: HearingSheet) -> Filled:
    """Return a decision's form with the outcome that was carried."""
    motion = answer.ballot.motion if answer.ballot and answer.matter.voted else None
    return Filled([("outcome", motion.outcome)] if motion and motion.outcome else [])


def _decision(filled: Filled, hat: Hat | None) -> tuple[FormField, ...]:
    """Return the fields of a decision; whoever enters it for the council adds the signed copy."""
    fields = _fields(DECISION, filled, "reasons", "document", "on")
    is_entered = hat is not None and hat.actor.role is not Role.COUNCIL
    return with_file_needed(fields, "document") if is_entered else fields


def _fields(act: str, filled: Filled, *names: str) -> tuple[FormField, ...]:
    """Return some fields of an act's form, in this order."""
    fields = {field.name: field for field in drawn(ACTIONS[act].body, filled)}
    return tuple(fields[name] for name in names)
