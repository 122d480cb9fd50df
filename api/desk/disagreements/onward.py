"""Links to the next steps (việc tiếp theo) of a dispute or council session after a command.

For example, after a successful vote the receipt links to the decision form, and then to the
next dispute on the agenda. An «act» is a command and `place` holds its path parameters. A
«hat» is a role of the user; it `may` submit a command itself, or `enters` it for somebody
else. The `turn` is the party that must act next, and a `Debt` is an outstanding task.
"""

from collections.abc import Iterator, Mapping
from urllib.parse import urlencode

from api.desk.awarding.award_ballots import AWARD_BALLOT
from api.desk.disagreements.roll_form import HOLD
from api.desk.hats import Hat
from api.pages.rendering import address, called
from ledger.acts.act import ACTIONS
from ledger.aggregates.dispute import DisputeStage
from ledger.desk.forms.open_matters import takes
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
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import council_of, names_now
from ledger.questions.organising.present_roles import at_work
from ledger.questions.owed.debts import debts, debts_around
from ledger.questions.owed.terms import Debt, OwedTold
from ledger.questions.working_year.turns import council_ballots

BALLOT, DECISION = "dispute.record-ballot", "dispute.decide"
SEND_BACK, POSITION = "dispute.send-back", "dispute.state-position"
IN_SESSION = frozenset({BALLOT, DECISION, SEND_BACK, AWARD_BALLOT})
"""The commands that are recorded during a council session."""
_STEPS = {
    DisputeStage.RAISED: ("dispute.escalate", "dispute.settle"),
    DisputeStage.DECIDED: ("dispute.notify",),
}
"""What the head of the cluster can do next, by stage; the council does its part on the sheet."""
_Links = list[tuple[str, str]]


def steps_of(
    ledger: Ledger, person: str, clerk: Hat | None, season: str, row: DisputeRow
) -> tuple[_Links, _Links]:
    """Return two lists of (label, URL): a person's usual next commands, and the other ones.

    Both include commands that the role `clerk` can enter on behalf of another party.
    """
    roles = at_work(ledger, person, ledger.today(), season).roles
    actors = [role.actor(person) for role in roles]
    usual_links, other_links = _Links(), _Links()
    place = {"season": season, "dispute": row.dispute}
    state = dispute_progress(ledger, season, row.dispute)
    names = names_now(ledger)
    turn = row.turn
    if not turn and state.stage is DisputeStage.DECIDED:  # a notice that is not owed is still usual
        turn = notifier(ledger, season, row.cluster)
    for party, act in _possible_acts(row, turn, state, council_of(ledger, season)):
        says = ACTIONS[act].says
        if act == "dispute.settle" and row.kind == "SCORE" and row.unit:
            is_locked = is_card_locked(ledger, season, row.unit)
            says += " (phiếu đã khóa, không đổi được điểm)" if is_locked else ""
        if actor := next(filter(party.is_owed_by, actors), None):
            is_usual = act != SEND_BACK or (state.ballot and state.ballot.sends_back)
            form = Hat(actor).offer(ledger, act, **place)
        else:
            is_usual = party == turn and act in _STEPS.get(state.stage, ())
            says = f"{'Ghi thay' if is_usual else names.get(party.code or '', party.code)}: {says}"
            has_roles = party.role == Role.MEMBER or act == POSITION
            on_behalf_of = f"{party.code}:{party.role}" if has_roles and party.code else party.code
            form = (
                clerk.offer(ledger, act, **place, on_behalf_of=on_behalf_of)
                if clerk and on_behalf_of
                else None
            )
        if form:
            (usual_links if is_usual else other_links).append((says, form))
    return [*dict(usual_links).items()], other_links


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


def after_step(ledger: Ledger, hat: Hat, season: str, dispute: str) -> _Links:
    """Return links to what a role can record next on a dispute, each for the responsible body."""
    rows = disputes(ledger, season, code=dispute).disputes
    if not rows:
        return []
    [row] = rows
    clerk = hat if hat.actor.role is Role.STANDING_BODY else None
    steps, _ = steps_of(ledger, hat.actor.person, clerk, season, row)
    state = dispute_progress(ledger, season, dispute)
    if state.is_with_council and not state.ballot and (hat.may(BALLOT) or hat.enters(BALLOT)):
        sheet = _hearing_url(season, dispute)
        steps += [
            ("Ghi biểu quyết", f"{sheet}#ballot"),
            ("Ghi quyết định", f"{sheet}?decide#decide"),
        ]
    names = names_now(ledger)
    for party in (party for party in row.unheard if party.code) if clerk else ():
        on_behalf_of = f"{party.code}:{party.role}"
        if form := hat.offer(
            ledger, POSITION, season=season, dispute=dispute, on_behalf_of=on_behalf_of
        ):
            steps.append((f"Ghi quan điểm của {called(party.code or '', names)}", form))
    return steps


def after_act(
    ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str], names: Mapping[str, str]
) -> list[tuple[str, str]]:
    """Return the next steps after a command, as (label, URL).

    In a session, the first one ends a dispute that was voted on, or gives notice of its decision.
    The last one leads to the next matter.
    """
    if act == HOLD and is_council_session(ledger, place["season"], place["meeting"]):
        return [("Chương trình phiên họp", hat.link(f"/seasons/{place['season']}/session"))]
    if act not in IN_SESSION:
        return (
            after_step(ledger, hat, place["season"], place["dispute"]) if "dispute" in place else []
        )
    season, heard, steps = place["season"], place.get("dispute", ""), []
    state = dispute_progress(ledger, season, heard) if heard else None
    ballot = state.ballot if state else None
    meeting = ballot.meeting.rpartition("/")[2] if ballot and ballot.meeting else None
    if state and state.is_with_council and ballot:
        if not ballot.ballot.carried:
            steps.append(("Biểu quyết phương án khác", _hearing_url(season, heard, meeting)))
        elif ballot.sends_back:
            form = hat.offer(ledger, SEND_BACK, season=season, dispute=heard, meeting=meeting)
            steps += [("Ghi điều cần làm rõ và hạn", form)] if form else []
        elif hat.may(DECISION) or hat.enters(DECISION):
            steps.append(("Ghi quyết định về ý kiến này", f"{_hearing_url(season, heard)}#decide"))
    if act == DECISION:
        steps += after_step(ledger, hat, season, heard)
    if act == DECISION and not ballot and hat.enters(DECISION):  # typed from the minutes
        rows = disputes(ledger, season, state="OPEN").disputes
        waiting = [r for r in rows if takes(ledger, act, {"season": season, "dispute": r.dispute})]
        for row in waiting[:1]:
            form = hat.form_of(DECISION, season=season, dispute=row.dispute)
            steps.append((f"Ghi quyết định về ý kiến của {called(row.raised_by, names)}", form))
    return [*steps, next_matter(ledger, hat, season, heard, meeting, names)]


def owed_after(ledger: Ledger, act: str, place: Mapping[str, str]) -> list[Debt]:
    """Return the outstanding tasks of a command's dispute, or of disputes around its unit."""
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
        for debt in debts_around(reckoning, season, ledger.today(), place["unit"])
        if debt.dispute
    ]


def next_matter(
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
    start = next((n for n, row in enumerate(rows) if row.dispute == current_dispute), 0)
    for row in (*rows[start:], *rows[:start]):
        if row.dispute != current_dispute and not row.voted:
            unit = called(row.raised_by, names)
            return f"Việc tiếp theo: ý kiến của {unit}", _hearing_url(season, row.dispute, meeting)
    for ballot in council_ballots(ledger, season):
        level = str(ballot.asked["level"])
        award = rules_at_hand(ledger, season).award_name(level)
        if form := hat.offer(ledger, AWARD_BALLOT, season=season, level=level):
            return f"Việc tiếp theo: bỏ phiếu đề nghị {award}", form
    return "Chương trình phiên họp", hat.link(f"/seasons/{season}/session")


def _hearing_url(season: str, dispute: str, meeting: str | None = None) -> str:
    path = address(f"/seasons/{season}/disputes/{dispute}/hearing")
    return f"{path}?{urlencode({'meeting': meeting})}" if meeting else path
