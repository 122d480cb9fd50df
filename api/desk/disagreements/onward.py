"""Where a session of the council goes on (việc tiếp theo) after a ballot or a decision."""

from collections.abc import Mapping
from urllib.parse import urlencode

from api.desk.awarding.award_ballots import AWARD_BALLOT
from api.desk.disagreements.roll_form import HOLD
from api.desk.hats import Hat
from api.pages.rendering import address, called
from ledger.ledger import Ledger
from ledger.office.desk.open_matters import takes
from ledger.questions.disagreements.dispute import dispute_progress
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.roll_call import is_council_session
from ledger.questions.disagreements.stake import agenda_order, stakes_of
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.working_year.turns import council_ballots

BALLOT, DECISION = "dispute.record-ballot", "dispute.decide"
SEND_BACK = "dispute.send-back"
IN_SESSION = frozenset({BALLOT, DECISION, SEND_BACK, AWARD_BALLOT})
"""The acts that are recorded while the council watches."""


def after_act(
    ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str], names: Mapping[str, str]
) -> list[tuple[str, str]]:
    """Return at most two ways on, in words and by address; none unless the council is next.

    The first ends a disagreement that was voted on, the last leads to the next matter.
    """
    if act == HOLD and is_council_session(ledger, place["season"], place["meeting"]):
        return [("Chương trình phiên họp", hat.link(f"/seasons/{place['season']}/session"))]
    if act not in IN_SESSION:
        return []
    season, heard, steps = place["season"], place.get("dispute", ""), []
    state = dispute_progress(ledger, season, heard) if heard else None
    ballot = state.ballot if state else None
    meeting = ballot.meeting.rpartition("/")[2] if ballot and ballot.meeting else None
    if state and state.is_with_council and ballot:
        if not ballot.ballot.carried:
            steps.append(("Biểu quyết phương án khác", _sheet(season, heard, meeting)))
        elif ballot.sends_back:
            form = hat.offer(ledger, SEND_BACK, season=season, dispute=heard, meeting=meeting)
            steps += [("Ghi điều cần làm rõ và hạn", form)] if form else []
        elif hat.may(DECISION) or hat.enters(DECISION):
            steps.append(("Ghi quyết định về ý kiến này", f"{_sheet(season, heard)}#decide"))
    if act == DECISION and not ballot and hat.enters(DECISION):  # typed from the minutes
        rows = disputes(ledger, season, state="OPEN").disputes
        waiting = [r for r in rows if takes(ledger, act, {"season": season, "dispute": r.dispute})]
        for row in waiting[:1]:
            form = hat.form_of(DECISION, season=season, dispute=row.dispute)
            steps.append((f"Ghi quyết định về ý kiến của {called(row.raised_by, names)}", form))
    return [*steps, next_matter(ledger, hat, season, heard, meeting, names)]


def next_matter(
    ledger: Ledger, hat: Hat, season: str, heard: str, meeting: str | None, names: Mapping[str, str]
) -> tuple[str, str]:
    """Return the next disagreement to vote on, else a ballot on an award, else the agenda."""
    waiting = disputes(ledger, season, turn="COUNCIL").disputes
    order = agenda_order(stakes_of(ledger.reckoning(), season, (row.dispute for row in waiting)))
    rows = sorted(waiting, key=lambda row: order.index(row.dispute))
    at = next((n for n, row in enumerate(rows) if row.dispute == heard), 0)
    for row in (*rows[at:], *rows[:at]):
        if row.dispute != heard and not row.voted:
            unit = called(row.raised_by, names)
            return f"Việc tiếp theo: ý kiến của {unit}", _sheet(season, row.dispute, meeting)
    for ballot in council_ballots(ledger, season):
        level = str(ballot.asked["level"])
        award = rules_at_hand(ledger, season).award_name(level)
        if form := hat.offer(ledger, AWARD_BALLOT, season=season, level=level):
            return f"Việc tiếp theo: bỏ phiếu đề nghị {award}", form
    return "Chương trình phiên họp", hat.link(f"/seasons/{season}/session")


def _sheet(season: str, dispute: str, meeting: str | None = None) -> str:
    path = address(f"/seasons/{season}/disputes/{dispute}/hearing")
    return f"{path}?{urlencode({'meeting': meeting})}" if meeting else path
