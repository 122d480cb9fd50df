"""Work out what can be done next (việc tiếp theo), by whom, and with which command (act).

A turn is a piece of work that waits for a role. A duty is an item of a cluster's yearly
calendar. A clerk enters commands on behalf of another organisation (body).
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from ledger.acts.guard import allows
from ledger.acts.scope import Scope, scope_of
from ledger.aggregates.body import BodyKind
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.season import Season
from ledger.desk.forms.meetings import can_name_meeting
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.coming_season import a_year_later
from ledger.questions.organising.directory import bodies_of_kinds, names_now
from ledger.questions.organising.present_roles import leader_title
from ledger.questions.working_year.board import LEADS
from ledger.questions.working_year.calendar import clusters_of
from ledger.questions.working_year.turns import Turn, turns
from ledger.rulebook.steps import scoring_meeting

_OFFICES = (
    BodyKind.OFFICE, BodyKind.PARTY_COMMITTEE, BodyKind.PARTY_ORG_COMMITTEE, BodyKind.DISTRICT,
    BodyKind.CITY,
)  # fmt: skip


def open_turns(ledger: Ledger, season: str, actor: Actor, clerk: Actor | None = None) -> list[Turn]:
    """Return the work waiting for a role that it can do now, or that `clerk` can enter for it.

    An outstanding obligation (`debt`) stays listed, without a command, until its season is
    closed.
    """
    waiting = []
    common_place = {"season": season, "on_behalf_of": clerk and actor.body}
    for turn in turns(ledger, season, actor):
        place = {"cluster": turn.cluster, **common_place, **turn.form_values}
        if not turn.act or allows(ledger, clerk or actor, turn.act, place):
            waiting.append(turn)
        elif turn.debt and not ledger.state(Season, season).closed:
            waiting.append(replace(turn, act=None))
    return waiting


def duty_step(
    ledger: Ledger, season: str, cluster: str | None, duty: str, act: str | None
) -> tuple[str | None, dict[str, str]]:
    """Return the command that can fulfil a duty now, and the values to prefill in its form.

    `act` is the usual command. Two duties need a meeting that was held. Without one, reporting
    the agreed scores has no command (None), and introducing next year's leaders keeps `act`.
    """
    # For example, the duty `NEXT_HEAD` has the code `NEXT` and the part `HEAD`.
    code, _, part = duty.partition("/")[0].partition("_")
    if act == "year.adopt-document":
        return act, {"kind": part or code}
    is_succession = code == "NEXT"  # the duty to introduce next year's leaders
    next_act = "cluster.introduce-leadership" if is_succession else act
    if next_act not in {"cluster.introduce-leadership", "year.report-agreed-scores"}:
        return act, {}
    rules = rules_for_wording(ledger, season)
    meetings = ledger.reckoning().states(Meeting, season)
    held_meetings = [
        meeting
        for meeting in meetings.values()
        if meeting.cluster == cluster and can_name_meeting(next_act, meeting, rules)
    ]
    if not is_succession:  # that report is due before the conference
        held_meetings = [
            meeting for meeting in held_meetings if meeting.kind == scoring_meeting(rules)
        ]
    if not held_meetings:
        return (act if is_succession else None), {}
    preset = {"role": part, "for_season": a_year_later(season) or ""} if is_succession else {}
    if len(held_meetings) == 1:
        preset["meeting"] = held_meetings[0].code(2)
    return next_act, preset


def working_bodies(ledger: Ledger, person: str, season: str) -> Iterator[tuple[Actor, str]]:
    """Yield `person` as an actor for each organisation with work in a season, and its label."""
    year = ledger.state(Season, season)
    names = names_now(ledger)
    has_heads = rules_for_wording(ledger, season).scoring.review
    for code in clusters_of(ledger, season) if has_heads else ():
        cluster = ledger.state(Cluster, code)
        for role, leads in LEADS.items():
            if unit := cluster.holder(leads, year.clamp_date(ledger.today()), season):
                title = leader_title(cluster, leads).lower()
                yield Actor(person=person, body=unit, role=role), title
    yield Actor(person=person, body=year.council, role=Role.COUNCIL), "Hội đồng"
    for kind in _OFFICES:
        for body, name in bodies_of_kinds(ledger, [kind]).items():
            yield Actor(person=person, body=body, role=Role(kind.value)), name
    sets = (table for table in ledger.states(CriteriaSet, season).values() if table.latest_version)
    scorers = {
        leaf.scored_by for table in sets for leaf in table.sets[table.latest_version].criteria
    }
    for body in sorted(names.keys() - bodies_of_kinds(ledger, _OFFICES).keys()):
        if body in scorers:
            yield Actor(person=person, body=body, role=Role.SCORER), names[body]


class EventSubject(NamedTuple):
    """What an event is about, for the acts that can name it."""

    scope: Scope
    topic: str
    criterion: str
    as_head: bool
    """Whether it is an inquiry that was put to a unit as the head of its cluster."""


def event_subject(ledger: Ledger, position: int) -> EventSubject:
    """Return what the event at a position is about."""
    recorded = ledger.journal.at(position)
    scope, facts = scope_of(ledger, recorded, ledger.today()), recorded.facts
    criterion = getattr(facts, "criterion", None) or ""
    return EventSubject(scope, recorded.topic, criterion, getattr(facts, "as_head", False))
