"""Links to the next steps (việc tiếp theo) of a dispute or council session after a command.

For example, after a successful vote the receipt links to the decision form, and then to the
next dispute on the agenda. An «act» is a command and `place` holds its path parameters. A
«hat» is a role of the user; it `may` submit a command itself, or `may_enter` it as a clerk for
somebody else. `Hat.offer` returns the URL of a command's form, or None if the role would be
refused. An `OwedTold` is a party: an organisation in a role. The `turn` is the party that must
act next, and a `Debt` is an outstanding task.
"""

from collections.abc import Iterator, Mapping
from urllib.parse import urlencode

from api.desk.awarding.award_ballots import AWARD_BALLOT
from api.desk.disagreements.roll_form import HOLD_MEETING
from api.desk.hats import Hat
from api.pages.current_page import address
from api.pages.filters import called
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.dispute.hearing import CouncilBallotRecorded
from ledger.desk.forms.open_matters import is_matter_offered
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.disagreements.dispute import (
    DisputeProgress,
    dispute_progress,
    is_card_locked,
    notifier,
)
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.roll_call import is_council_session
from ledger.questions.disagreements.stake import agenda_order, stakes_of
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.organising.present_roles import work_context
from ledger.questions.owed.debt_types import Debt, OwedTold
from ledger.questions.owed.debts import debts, debts_of_unit_cluster
from ledger.questions.working_year.turns import council_ballots

BALLOT, DECISION = "dispute.record-ballot", "dispute.decide"
SEND_BACK, POSITION = "dispute.send-back", "dispute.state-position"
IN_SESSION = frozenset({BALLOT, DECISION, SEND_BACK, AWARD_BALLOT})
"""The commands that are recorded during a council session."""
_STEPS = {
    DisputeStage.RAISED: ("dispute.escalate", "dispute.settle"),
    DisputeStage.DECIDED: ("dispute.notify",),
}
"""The cluster head's next commands, by stage. The council uses the hearing page instead."""
_Links = list[tuple[str, str]]


def dispute_step_links(
    ledger: Ledger, person: str, clerk: Hat | None, season: str, row: DisputeRow
) -> tuple[_Links, _Links]:
    """Return two lists of (label, URL): a person's usual next commands, and the other ones.

    Both include commands that the role `clerk` can enter on behalf of another party.
    """
    roles = work_context(ledger, person, ledger.today(), season).roles
    actors = [role.actor(person) for role in roles]
    usual_links: _Links = []
    other_links: _Links = []
    place = {"season": season, "dispute": row.dispute}
    state = dispute_progress(ledger, season, row.dispute)
    names = names_now(ledger)
    turn = row.turn
    # Notifying the cluster is the usual step after a decision, even if nobody is obliged to.
    if not turn and state.stage is DisputeStage.DECIDED:
        turn = notifier(ledger, season, row.cluster)
    for party, act in _possible_acts(row, turn, state, council_of(ledger, season)):
        label = _act_label(ledger, season, row, act)
        url = None
        if actor := next(filter(party.is_owed_by, actors), None):  # the person is this party
            # Sending a dispute back for clarification is usual only after a vote to do so.
            is_usual = act != SEND_BACK or (state.ballot and state.ballot.sends_back)
            url = Hat(actor).offer(ledger, act, **place)
        else:
            is_usual = party == turn and act in _STEPS.get(state.stage, ())
            # «Ghi thay» means «enter on behalf»; an unusual command names the party instead.
            label_prefix = "Ghi thay" if is_usual else names.get(party.code or "", party.code)
            label = f"{label_prefix}: {label}"
            if clerk and party.code:
                url = clerk.offer(ledger, act, **place, on_behalf_of=_on_behalf_of(party, act))
        if url:
            (usual_links if is_usual else other_links).append((label, url))
    one_link_per_label = [*dict(usual_links).items()]
    return one_link_per_label, other_links


def _act_label(ledger: Ledger, season: str, row: DisputeRow, act: str) -> str:
    """Return a command's label, with a note if settling can no longer change the unit's points."""
    label = ACTIONS[act].says
    settles_score = act == "dispute.settle" and row.kind == "SCORE"
    if settles_score and row.unit and is_card_locked(ledger, season, row.unit):
        return f"{label} (phiếu đã khóa, không đổi được điểm)"
    return label


def _on_behalf_of(party: OwedTold, act: str) -> str | None:
    """Return a party's code, plus its role where it may have two: a unit can lead its cluster."""
    needs_role = party.role == Role.MEMBER or act == POSITION
    return f"{party.code}:{party.role}" if needs_role else party.code


def _possible_acts(
    row: DisputeRow, turn: OwedTold | None, state: DisputeProgress, council: str
) -> Iterator[tuple[OwedTold, str]]:
    """Yield (party, command) for each way to advance a dispute, except vote and decision."""
    if turn and not state.is_with_council:
        yield from ((turn, act) for act in _STEPS.get(state.stage, ()))
    yield OwedTold(role=Role.COUNCIL, role_name=Role.COUNCIL.viet, code=council), SEND_BACK
    for party in row.parties:
        if not state.is_closed:
            yield party, POSITION
        if party.role == Role.MEMBER:
            yield party, "dispute.withdraw"


def dispute_links(ledger: Ledger, hat: Hat, season: str, dispute: str) -> _Links:
    """Return links to what a role can record next on a dispute, each for the responsible body."""
    rows = disputes(ledger, season, code=dispute).disputes
    if not rows:
        return []
    [row] = rows
    clerk = hat if hat.actor.role is Role.STANDING_BODY else None
    steps, _ = dispute_step_links(ledger, hat.actor.person, clerk, season, row)
    state = dispute_progress(ledger, season, dispute)
    awaits_vote = state.is_with_council and not state.ballot
    if awaits_vote and (hat.may(BALLOT) or hat.may_enter(BALLOT)):
        hearing_url = _hearing_url(season, dispute)
        steps += [
            ("Ghi biểu quyết", f"{hearing_url}#ballot"),
            ("Ghi quyết định", f"{hearing_url}?decide#decide"),
        ]
    names = names_now(ledger)
    # A clerk can enter the position of each party that has not stated one yet.
    unheard_parties = [party for party in row.unheard if party.code] if clerk else []
    for party in unheard_parties:
        on_behalf_of = f"{party.code}:{party.role}"
        if form := hat.offer(
            ledger, POSITION, season=season, dispute=dispute, on_behalf_of=on_behalf_of
        ):
            steps.append((f"Ghi quan điểm của {called(party.code or '', names)}", form))
    return steps


def links_after_act(
    ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str], names: Mapping[str, str]
) -> list[tuple[str, str]]:
    """Return the next steps after a command, as (label, URL)."""
    if act == HOLD_MEETING and is_council_session(ledger, place["season"], place["meeting"]):
        return [_agenda_link(hat, place["season"])]
    if act in IN_SESSION:
        return _session_links(ledger, hat, act, place, names)
    if "dispute" in place:
        return dispute_links(ledger, hat, place["season"], place["dispute"])
    return []


def _session_links(
    ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str], names: Mapping[str, str]
) -> _Links:
    """Return the links that finish the current dispute, then one to the session's next matter."""
    season = place["season"]
    dispute = place.get("dispute", "")  # a ballot on awards has none
    state = dispute_progress(ledger, season, dispute) if dispute else None
    ballot = state.ballot if state else None
    meeting = ballot.meeting.rpartition("/")[2] if ballot and ballot.meeting else None
    links: _Links = []
    if state and state.is_with_council and ballot:
        links += _links_after_vote(ledger, hat, season, dispute, ballot, meeting)
    if act == DECISION:
        links += dispute_links(ledger, hat, season, dispute)
        # No vote is recorded: a clerk is typing decisions from the minutes, so offer the next one.
        if not ballot and hat.may_enter(DECISION):
            links += _link_to_next_decision(ledger, hat, season, names)
    return [*links, next_agenda_link(ledger, hat, season, dispute, meeting, names)]


def _links_after_vote(
    ledger: Ledger,
    hat: Hat,
    season: str,
    dispute: str,
    vote: CouncilBallotRecorded,
    meeting: str | None,
) -> _Links:
    """Link to what the vote calls for: another motion, a request to clarify, or the decision."""
    if not vote.ballot.has_passed:
        return [("Biểu quyết phương án khác", _hearing_url(season, dispute, meeting))]
    if vote.sends_back:
        url = hat.offer(ledger, SEND_BACK, season=season, dispute=dispute, meeting=meeting)
        return [("Ghi điều cần làm rõ và hạn", url)] if url else []
    if hat.may(DECISION) or hat.may_enter(DECISION):
        return [("Ghi quyết định về ý kiến này", f"{_hearing_url(season, dispute)}#decide")]
    return []


def _link_to_next_decision(
    ledger: Ledger, hat: Hat, season: str, names: Mapping[str, str]
) -> _Links:
    """Link to the decision form of the first open dispute that can be decided, if there is one."""
    decidable_rows = [
        row
        for row in disputes(ledger, season, state="OPEN").disputes
        if is_matter_offered(ledger, DECISION, {"season": season, "dispute": row.dispute})
    ]
    if not decidable_rows:
        return []
    next_row = decidable_rows[0]
    url = hat.form_url(DECISION, season=season, dispute=next_row.dispute)
    return [(f"Ghi quyết định về ý kiến của {called(next_row.raised_by, names)}", url)]


def debts_after_act(ledger: Ledger, act: str, place: Mapping[str, str]) -> list[Debt]:
    """Return the outstanding tasks of a command's dispute, to list on its receipt.

    After a unit's award, conduct or party-rating command, return those of its cluster's disputes.
    """
    reckoning = ledger.reckoning()
    season, dispute = place.get("season", ""), place.get("dispute")
    if dispute:
        clusters = [row.cluster for row in disputes(ledger, season, code=dispute).disputes]
        return [
            debt
            for debt in debts(reckoning, season, ledger.today(), clusters)
            if debt.dispute == dispute
        ]
    if "unit" not in place or not act.startswith(("award.", "conduct.", "party-rating.")):
        return []
    return [
        debt
        for debt in debts_of_unit_cluster(reckoning, season, ledger.today(), place["unit"])
        if debt.dispute
    ]


def next_agenda_link(
    ledger: Ledger,
    hat: Hat,
    season: str,
    current_dispute: str,
    meeting: str | None,
    names: Mapping[str, str],
) -> tuple[str, str]:
    """Return (label, URL) of the next dispute to vote on, else an award ballot, else the agenda."""
    waiting = disputes(ledger, season, turn="COUNCIL").disputes
    order = agenda_order(stakes_of(ledger.reckoning(), season, (row.dispute for row in waiting)))
    rows = sorted(waiting, key=lambda row: order.index(row.dispute))
    # Go through the agenda from the current dispute on, and then wrap around.
    start = next((index for index, row in enumerate(rows) if row.dispute == current_dispute), 0)
    for row in (*rows[start:], *rows[:start]):
        if row.dispute != current_dispute and not row.voted:
            unit = called(row.raised_by, names)
            return f"Việc tiếp theo: ý kiến của {unit}", _hearing_url(season, row.dispute, meeting)
    for ballot in council_ballots(ledger, season):
        level = str(ballot.form_values["level"])
        award = rules_for_wording(ledger, season).award_name(level)
        if form := hat.offer(ledger, AWARD_BALLOT, season=season, level=level):
            return f"Việc tiếp theo: bỏ phiếu đề nghị {award}", form
    return _agenda_link(hat, season)


def _agenda_link(hat: Hat, season: str) -> tuple[str, str]:
    return "Chương trình phiên họp", hat.link(f"/seasons/{season}/session")


def _hearing_url(season: str, dispute: str, meeting: str | None = None) -> str:
    path = address(f"/seasons/{season}/disputes/{dispute}/hearing")
    return f"{path}?{urlencode({'meeting': meeting})}" if meeting else path
