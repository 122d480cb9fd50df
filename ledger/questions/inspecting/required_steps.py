"""Recognise events that the procedure required, so inspectors do not see them as overrides.

An override is a command that overrules another organisation or a settled result. An event (a
"step") is required instead if an earlier cause, valid when the event was recorded, called for
it. Each cause excuses each step only once. Such steps are:

- another motion while none has carried; the steps of a sent-back or reopened disagreement;
- what a council's decision leaves to another command; a document that the council asked for;
- an award's cancellation or new decision after an upheld complaint or an open review flag;
- points set anew after a withdrawn reprimand, voided points or a flagged recomputation, as
  far as that explains them; points that repeat the council's;
- the council's first deduction for a forwarded reprimand, up to the tariff (the
  regulation's standard deduction) or else a hundredth of the scale;
- a voided registration entered again unchanged; a further notice with new points or
  addressees; and a task that was on somebody's list of outstanding work (an "owed" "debt").

A `Reckoning` is the journal as read at one point in time, and `standing` drops voided events. A
posting is one change in the `statement` that explains a scorecard's total; a line is a criterion.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal
from functools import partial

from ledger.aggregates import award, dispute, scorecard
from ledger.aggregates.complaint import ComplaintDecided
from ledger.aggregates.conduct import ShortcomingFound, ShortcomingWithdrawn
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandDocumentWithdrawn
from ledger.aggregates.scorecard.movements import line_movements, movements_with_restatements
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.aggregates.unit import UnitRegistered
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.reprimand_account import Accounts
from ledger.questions.disagreements.moved_places import (
    REFERABLE_STREAM_KINDS,
    carries_out,
    moved_places,
)
from ledger.questions.organising.season_streams import season_of, streams_of
from ledger.questions.owed.debts import debts_of_unit_cluster
from ledger.questions.scoring.reprimand_states import accounts_on, listed_reprimands

_WITH_CAUSES = ("dispute", "complaint", "reprimand")
"""The kinds of stream, besides an event's own, that are searched for its cause."""
_REVIEWED = {award.AwardDecided, award.AwardReviewClosed}
_ENDING = {award.AwardCancelled, award.ProposalReturned, award.AwardReviewClosed}
_RESETTING = {
    ReprimandDocumentWithdrawn, scorecard.RecomputationFlagged, dispute.CouncilDecisionIssued,
    dispute.DisagreementSettled,
}  # fmt: skip
_TASK_COMMANDS: dict[type, str] = {
    award.AwardNominated: "award.nominate",
    award.AwardProposed: "award.propose",
    award.ProposalReturned: "award.return-proposal",
    award.AwardDecided: "award.decide",
    award.AwardCancelled: "award.cancel",
    award.AwardReviewClosed: "award.close-review",
    QuotaTieDecided: "guidance.decide-tie",
    ShortcomingFound: "conduct.find-shortcoming",
    ShortcomingWithdrawn: "conduct.withdraw-shortcoming",
    scorecard.ReviewOpened: "scorecard.open-review",
}
"""The command of each event that can do an owed task. Points are judged by their size instead."""


def is_required_step(reckoning: Reckoning, cluster: str, step: AnyRecorded) -> bool:
    """Return whether the procedure required an event. A correction or replayed copy never is."""
    if isinstance(step.facts, scorecard.ResultNotified) and not step.corrects:
        card = reckoning.histories([step.stream])[step.stream]
        return _notifies_anything_new(
            step.facts, [event for event in card if event.position < step.position]
        )
    return not step.corrects and _is_required_step(reckoning, cluster, step.stream, step.position)


def is_task_of(event: AnyRecorded, step: AnyRecorded) -> bool:
    """Return whether `event` is a council's decision that leaves a task of the kind of `step`."""
    facts = event.facts
    return isinstance(facts, dispute.CouncilDecisionIssued) and carries_out(
        facts, event.stream, step
    )


def is_requested_by(history: Sequence[AnyRecorded], step: AnyRecorded) -> bool:
    """Return whether the council asked for the document that `step` records.

    `history` holds the events of one disagreement. A decision requests a document from the
    organisation to which it refers the case. Sending the case back requests whatever other
    organisations say about the unit from that day on. A requested document may be dated
    before the decision, and still be entered after it.
    """
    for event in history:
        facts = event.facts
        if is_task_of(event, step) and not line_movements(step.facts):
            return True
        if isinstance(facts, dispute.DisagreementSentBack):
            is_on_unit = kind_of(
                step.stream
            ) in REFERABLE_STREAM_KINDS and facts.matter.unit in units_of(step)
            if is_on_unit and event.on <= step.on:
                return True
    return False


@reckoned
def _is_required_step(reckoning: Reckoning, cluster: str, stream_id: str, position: int) -> bool:
    """Return whether the event at `position` was required, judging only by earlier events."""
    history = reckoning.histories([stream_id])[stream_id]
    step = next((event for event in history if event.position == position), None)
    if step and type(step.facts) is UnitRegistered:  # owed once its first entry is void
        return any(event.facts == step.facts for event in history if event.position < position)
    if step is None or not (season := season_of(stream_id)):
        return False
    facts = step.facts
    # Clusters share the streams of ties and outside facts, and must all get the same answer.
    cluster_streams = streams_of(
        reckoning, season, facts.cluster if type(facts) is QuotaTieDecided else cluster
    )
    if kind_of(step.stream) in REFERABLE_STREAM_KINDS:
        cluster_streams = (*reckoning.streams(dispute.Dispute.stream_prefix(season)),)
    streams = sorted({step.stream, *(s for s in cluster_streams if kind_of(s) in _WITH_CAUSES)})
    histories = {
        stream: [event for event in events if event.position < step.position]
        for stream, events in reckoning.histories(streams).items()
    }
    past = sorted(
        (event for events in histories.values() for event in standing(events)),
        key=lambda event: event.order,
    )
    has_cause = any(_calls_for(cause, step, past[index + 1 :]) for index, cause in enumerate(past))
    if has_cause or _repeats_council(step, histories[step.stream]):
        return True
    if not isinstance(facts, scorecard.CriterionAdjusted | scorecard.CouncilScoreDetermined):
        follows = award.Award.owns(step.stream) and _follows_slot_change(
            reckoning, season, cluster, step
        )
        return follows or _was_owed(reckoning, season, step)
    if _is_ordinary_deduction(reckoning, step, histories[step.stream]):
        return True
    return _sets_only_due_points(step, histories[step.stream], past)


def _sets_only_due_points(
    step: AnyRecorded, card: Sequence[AnyRecorded], past: Sequence[AnyRecorded]
) -> bool:
    """Return whether some points are due, and every change that `step` makes is among them."""
    due_ranges = [*_points_due(step, card, past)]

    def is_due(criterion: str, points: Decimal) -> bool:
        return any(criterion == line and low <= points <= high for line, low, high in due_ranges)

    return bool(due_ranges) and all(
        change.after == change.before or is_due(change.criterion, change.after)
        for change, restates in movements_with_restatements(step.facts)
        if not restates  # a restatement only offsets the change of another criterion
    )


def _repeats_council(step: AnyRecorded, history: Sequence[AnyRecorded]) -> bool:
    """Return whether the cluster gives a criterion the points that the council has decided."""
    facts = step.facts
    if not isinstance(facts, scorecard.CriterionAdjusted | scorecard.CriterionScored):
        return False
    council_points = scorecard.Scorecard.folded(step.stream, history).determined
    return council_points.get(facts.criterion) == facts.after


def _was_owed(reckoning: Reckoning, season: str, step: AnyRecorded) -> bool:
    """Return whether an event does a task that was listed as owed just before its command."""
    command = _TASK_COMMANDS.get(type(step.facts))
    units = units_of(step)
    if not (command and units):
        return False
    before = reckoning.at((step.act_from or step.position) - 1)
    fields = {**vars(step.facts), "shortcoming": vars(step.facts).get("code"), "unit": units[0]}
    # A debt's `ways` are commands (`act`) with preset fields (`asked`). The first one completes
    # it; the others decline or accompany it, and with a `step` are another body's task.
    for debt in debts_of_unit_cluster(before, season, step.on, units[0]):
        for way in debt.ways:
            # Cancelling a grant that still qualifies is offered, but is nobody's task.
            is_task = debt.code != "MOVED_AFTER_AWARD" or way is debt.ways[0] or way.step
            keys = way.asked.keys() & {"unit", "level", "cluster", "shortcoming"}
            if (
                is_task
                and way.act == command
                and all(way.asked[key] == fields.get(key) for key in keys)
            ):
                return True
    return False


def _notifies_anything_new(notice: scorecard.ResultNotified, card: Sequence[AnyRecorded]) -> bool:
    """Return whether a notice has an addressee who has not had its figures yet."""
    valid_facts = (event.facts for event in standing(card) if not event.corrects)
    same_notices = (
        facts
        for facts in valid_facts
        if isinstance(facts, scorecard.ResultNotified) and facts.told == notice.told
    )
    return bool({*notice.addressees}.difference(*(earlier.addressees for earlier in same_notices)))


def _calls_for(cause: AnyRecorded, step: AnyRecorded, since: Sequence[AnyRecorded]) -> bool:
    """Return whether `cause` calls for `step`, and no event `since` answered or replaced it."""
    if isinstance(cause.facts, dispute.DisagreementReopened | dispute.DisagreementSentBack):
        is_in_disagreement = cause.stream in {step.stream, vars(step.facts).get("dispute")}
        return is_in_disagreement and _is_first_response(cause, step, since)
    if isinstance(cause.facts, dispute.DisagreementEscalated):
        return _escalation_calls_for(cause, step, since)
    if isinstance(cause.facts, dispute.CouncilDecisionIssued):
        replied_by = (vars(r.facts).get("stated_by", "") for r in since if r.stream == cause.stream)
        return (
            carries_out(cause.facts, cause.stream, step)
            and cause.facts.referred_to not in replied_by
            and _is_first_response(cause, step, since)
        )
    if isinstance(step.facts, award.AwardCancelled | award.AwardDecided | award.AwardReviewClosed):
        return _calls_for_award_review(cause, step, since)
    return False


def _is_first_response(cause: AnyRecorded, step: AnyRecorded, since: Sequence[AnyRecorded]) -> bool:
    """Return whether no event `since` took the same step, or repeated `cause`."""
    return not any(
        event.subject == step.subject or (event.stream, event.topic) == (cause.stream, cause.topic)
        for event in since
    )


def _escalation_calls_for(
    escalation: AnyRecorded, step: AnyRecorded, since: Sequence[AnyRecorded]
) -> bool:
    """Return whether `step` belongs to the council's handling of a disagreement sent up to it."""
    facts = step.facts
    if step.stream != escalation.stream:
        cites_dispute = vars(facts).get("dispute") == escalation.stream
        return cites_dispute and escalation.facts.matter.unit in units_of(step)
    if isinstance(facts, dispute.CouncilBallotRecorded):  # a new motion, while none has carried
        earlier_votes = (event.facts for event in since if event.subject == step.subject)
        return all(
            facts.motion and vote.motion not in {None, facts.motion} and not vote.ballot.has_passed
            for vote in earlier_votes
        )
    is_sent_back = isinstance(facts, dispute.DisagreementSentBack)
    return is_sent_back and _is_first_response(escalation, step, since)


def _calls_for_award_review(
    cause: AnyRecorded, step: AnyRecorded, since: Sequence[AnyRecorded]
) -> bool:
    """Return whether `cause` is a review flag or upheld complaint that awaits an award's review."""
    cause_facts, level = cause.facts, step.facts.level
    is_complaint = isinstance(cause_facts, ComplaintDecided)
    complaint_code = cause.stream.rpartition("/")[2] if is_complaint else None
    # Later events on the same award, except those with a `complaint` field that differs.
    later_facts = (event.facts for event in since if event.stream == step.stream)
    later_types = (
        type(later)
        for later in later_facts
        if later.level == level and vars(later).get("complaint", complaint_code) == complaint_code
    )
    if isinstance(cause_facts, award.AwardReviewFlagged):
        is_flagged = cause_facts.level == level and cause_facts.after.differs(cause_facts.before)
        return is_flagged and {type(cause_facts), *_REVIEWED}.isdisjoint(later_types)
    if is_complaint and cause_facts.matter.unit in units_of(step):
        awaits_review = cause_facts.effect != "STANDS" and _REVIEWED.isdisjoint(later_types)
        return awaits_review and _is_first_response(cause, step, since)
    return False


def _follows_slot_change(
    reckoning: Reckoning, season: str, cluster: str, step: AnyRecorded
) -> bool:
    """Return whether an award event is the first since its unit won or lost that award slot."""
    [unit] = units_of(step)
    level = vars(step.facts).get("level")
    [history] = reckoning.histories([step.stream]).values()
    positions = (
        event.position
        for event in history
        if event.subject == step.subject and event.position < step.position
    )
    since = max(positions, default=0)
    return any(
        level in (change.lost_awards if type(step.facts) in _ENDING else change.won_awards)
        for change in moved_places(reckoning, season, cluster)
        if change.unit == unit and since < change.step.position < step.position
    )


def _is_ordinary_deduction(
    reckoning: Reckoning, step: AnyRecorded, card: Sequence[AnyRecorded]
) -> bool:
    """Return whether the council only makes ordinary deductions for forwarded reprimands.

    Each reprimand may cost up to the regulation's highest tariff for reprimands and reminders
    or, if it has none, a hundredth of the scorecard's scale.
    """
    facts = step.facts
    if not isinstance(facts, scorecard.CouncilScoreDetermined) or not (facts.reprimands and card):
        return False
    tariffs = reckoning.regulations.by_id(step.regulation).tariffs
    scale = scorecard.Scorecard.folded(card[0].stream, card).scale.total
    prices = (abs(row.points) for row in tariffs if row.on in {"REPRIMAND", "REMINDER"})
    price = max(prices, default=scale / 100)
    deductions = [(line.before or 0) - line.after for line in facts.lines]
    is_one_each = len(deductions) <= len(facts.reprimands) and all(cut >= 0 for cut in deductions)
    return is_one_each and sum(deductions) <= price * len(facts.reprimands)


def _points_due(
    step: AnyRecorded, card: Sequence[AnyRecorded], past: Sequence[AnyRecorded]
) -> Iterator[tuple[str | None, Decimal, Decimal]]:
    """Yield (criterion, lowest, highest) for each range of points that `step` is expected to set.

    Points are due after a voiding, a withdrawn reprimand, a flagged recomputation or the
    outcome of a disagreement. `card` is the scorecard's history before `step`; `past` also has
    the valid events of the related disagreements, complaints and reprimands.
    """
    unit = scorecard.Scorecard.part(step.stream, "unit")
    causes = [
        event for event in past if type(event.facts) in _RESETTING and unit in units_of(event)
    ]
    voidings = [event for event in card if type(event.facts) is EnteredInError]
    postings = [*statement(card)] if causes or voidings else []
    last_postings = {posting.criterion: posting for posting in postings}
    withdrawals = {
        event.position for event in causes if type(event.facts) is ReprimandDocumentWithdrawn
    }

    awaits_response = partial(_awaits_response, postings, withdrawals)
    # A remainder is a difference in points that no valid event explains; reversing it is due.
    remainders = [posting for posting in postings if posting.kind == "REMAINDER"]
    amounts_due = [
        (posting.criterion, -posting.amount)
        for posting in remainders
        if any(awaits_response(posting.criterion, event) for event in voidings)
    ]
    # The withdrawals that the step cites, or all of them if it cites none.
    relevant_withdrawals = withdrawals & _positions_relied_on(step) or withdrawals
    relevant_causes = [event for event in causes if event.position in relevant_withdrawals]
    accounts = _accounts(step.stream, card, past) if relevant_causes else {}
    # What a withdrawn reprimand still costs is due to be refunded.
    for reprimand, account in accounts.items():
        withdrawn_by = [r for r in relevant_causes if r.position in reprimand.withdrawals]
        amounts_due += (
            (cost.criterion, cost.most)
            for cost in account.outstanding_costs
            if any(awaits_response(cost.criterion, event) for event in withdrawn_by)
        )
    # Anything from the present points to full restitution is expected: at 15 with 3 due, 15 to 18.
    for line in dict(amounts_due):
        present = last_postings[line].after
        restored_points = present + sum(amount for code, amount in amounts_due if code == line)
        yield line, min(present, restored_points), max(present, restored_points)
    for cause in causes:
        for line, points in _points_prescribed(cause, unit).items():
            if awaits_response(line, cause):
                yield line, points, points


def _awaits_response(
    postings: Sequence[Posting], withdrawals: set[int], line: str | None, cause: AnyRecorded
) -> bool:
    """Return whether no change to the criterion `line` has responded to `cause` yet."""
    on_line = (posting for posting in postings if posting.criterion == line)
    later = [posting for posting in on_line if posting.event.order >= cause.order]
    if cause.position not in withdrawals:
        return not later
    # A deduction is no response to a withdrawal, nor is the response to another withdrawal.
    other_withdrawals = withdrawals - {cause.position}
    return all(
        cause.position not in _positions_relied_on(posting.event)
        and (posting.amount < 0 or other_withdrawals & _positions_relied_on(posting.event))
        for posting in later
    )


def _points_prescribed(cause: AnyRecorded, unit: str) -> dict[str | None, Decimal]:
    """Return by criterion the points that a recomputation, decision or settlement gives a unit."""
    facts = cause.facts
    if isinstance(facts, scorecard.RecomputationFlagged):
        return {facts.criterion: facts.computed.points}
    if isinstance(facts, dispute.CouncilDecisionIssued):
        return {effect.criterion: effect.after for effect in facts.effects if effect.unit == unit}
    if isinstance(facts, dispute.DisagreementSettled) and facts.points is not None:
        return {facts.matter.criterion: facts.points} if facts.matter.unit == unit else {}
    return {}


def _accounts(stream: str, card: Sequence[AnyRecorded], past: Sequence[AnyRecorded]) -> Accounts:
    """Return the scorecard's account of deductions for each reprimand recorded in `past`."""
    state = scorecard.Scorecard.folded(stream, card)
    batches = defaultdict(list)
    for event in past:
        if ReprimandBatch.owns(event.stream):
            batches[event.stream].append(event)
    return accounts_on(
        state, listed_reprimands(batches, {}, {state.code(2)}).get(state.code(2), ())
    )


def _positions_relied_on(step: AnyRecorded) -> set[int]:
    if isinstance(step.facts, scorecard.ReprimandReversed):
        return {step.facts.withdrawal}
    return {*(vars(step.facts).get("relies_on") or ())}
