"""Steps that the procedure itself asks for, which override nothing.

Only what was valid when a step was recorded counts, and a cause asks for each step once.

Such steps are: another motion while none has carried; the steps of a disagreement that was sent
back or reopened; what a council's decision leaves to another command; a cancellation or new
decision after an upheld complaint or an open flag; points set anew after a withdrawn reprimand,
voided points or a flagged recomputation, as far as that explains them; the council's first
deduction for a forwarded reprimand, up to the tariff or else a hundredth of the scale; a void
registration entered again unchanged; a document that the council asked for; a further notice whose
figures or addressees are new; points that repeat the council's; and a task that was listed as owed.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from decimal import Decimal

from ledger.aggregates import award, dispute, scorecard
from ledger.aggregates.complaint import ComplaintDecided
from ledger.aggregates.conduct import ShortcomingFound, ShortcomingWithdrawn
from ledger.aggregates.guidance import QuotaTieDecided
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandDocumentWithdrawn
from ledger.aggregates.scorecard.movements import lines_set, with_restatements
from ledger.aggregates.scorecard.statement import statement
from ledger.aggregates.unit import UnitRegistered
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.reprimand_account import Accounts
from ledger.questions.disagreements.moved_places import OUTSIDE, carries_out, moved_places
from ledger.questions.organising.season_streams import season_of, streams_of
from ledger.questions.owed.debts import debts_around
from ledger.questions.scoring.reprimand_states import accounts_on, listed

_WITH_CAUSES = ("dispute", "complaint", "reprimand")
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


def is_asked_for(reckoning: Reckoning, cluster: str, step: AnyRecorded) -> bool:
    """Tell whether an event does what a vote, decision, flag or withdrawal had left to be done."""
    if isinstance(step.facts, scorecard.ResultNotified) and not step.corrects:
        card = reckoning.histories([step.stream])[step.stream]
        return _tells_news(step.facts, [r for r in card if r.position < step.position])
    return not step.corrects and _is_asked_for(reckoning, cluster, step.stream, step.position)


def is_requested_by(heard: Sequence[AnyRecorded], step: AnyRecorded) -> bool:
    """Return whether the council asked for a document in one disagreement, whose events are given.

    Its decision asks the body to which it refers the matter. Sending the matter back asks for
    whatever other bodies say about the unit from that day on. Such a document may bear a day before
    the decision, and still be typed after it.
    """
    for event in heard:
        facts = event.facts
        if isinstance(facts, dispute.CouncilDecisionIssued):
            if not lines_set(step.facts) and carries_out(facts, event.stream, step):
                return True
        elif isinstance(facts, dispute.DisagreementSentBack):
            is_on_unit = kind_of(step.stream) in OUTSIDE and facts.matter.unit in units_of(step)
            if is_on_unit and event.on <= step.on:
                return True
    return False


@reckoned
def _is_asked_for(reckoning: Reckoning, cluster: str, own: str, position: int) -> bool:
    step = next((r for r in reckoning.histories([own])[own] if r.position == position), None)
    if step and type(step.facts) is UnitRegistered:  # owed once its first entry is void
        return any(
            r.facts == step.facts for r in reckoning.histories([own])[own] if r.position < position
        )
    if step is None or not (season := season_of(own)):
        return False
    facts = step.facts
    # Clusters share the streams of ties and outside facts, and must all get the same answer.
    near = streams_of(
        reckoning, season, facts.cluster if type(facts) is QuotaTieDecided else cluster
    )
    if kind_of(step.stream) in OUTSIDE:
        near = (*reckoning.streams(dispute.Dispute.stream_prefix(season)),)
    streams = sorted({step.stream, *(s for s in near if kind_of(s) in _WITH_CAUSES)})
    known = {
        stream: [r for r in history if r.position < step.position]
        for stream, history in reckoning.histories(streams).items()
    }
    past = sorted((r for events in known.values() for r in standing(events)), key=lambda r: r.order)
    has_cause = any(_asks(cause, step, past[n + 1 :]) for n, cause in enumerate(past))
    if has_cause or _repeats_council(step, known[step.stream]):
        return True
    if not isinstance(facts, scorecard.CriterionAdjusted | scorecard.CouncilScoreDetermined):
        follows = award.Award.owns(step.stream) and _follows_place(reckoning, season, cluster, step)
        return follows or _was_owed(reckoning, season, step)
    if _deducts_first(reckoning, step, known[step.stream]):
        return True
    due = [*_points_due(step, known[step.stream], past)]

    def is_due(criterion: str, points: Decimal) -> bool:
        return any(criterion == line and low <= points <= high for line, low, high in due)

    return bool(due) and all(
        after == before or is_due(code, after)
        for (_, code, before, after, _), restates in with_restatements(facts)
        if not restates
    )


def _repeats_council(step: AnyRecorded, history: Sequence[AnyRecorded]) -> bool:
    """Return whether the cluster gives a criterion the points that the council has decided."""
    facts = step.facts
    if not isinstance(facts, scorecard.CriterionAdjusted | scorecard.CriterionScored):
        return False
    decided = scorecard.Scorecard.folded(step.stream, history).determined
    return decided.get(facts.criterion) == facts.after


def _was_owed(reckoning: Reckoning, season: str, step: AnyRecorded) -> bool:
    """Return whether an event does a task that was listed as owed just before its command."""
    command = _TASK_COMMANDS.get(type(step.facts))
    units = units_of(step)
    if not (command and units):
        return False
    before = reckoning.at((step.act_from or step.position) - 1)
    fields = {**vars(step.facts), "shortcoming": vars(step.facts).get("code"), "unit": units[0]}
    for debt in debts_around(before, season, step.on, units[0]):
        for way in debt.ways:
            # Cancelling a grant that still qualifies is offered, but is nobody's task.
            is_task = debt.code != "MOVED_AFTER_AWARD" or way is debt.ways[0] or way.step
            named = way.asked.keys() & {"unit", "level", "cluster", "shortcoming"}
            if is_task and way.act == command and all(way.asked[n] == fields.get(n) for n in named):
                return True
    return False


def _tells_news(notice: scorecard.ResultNotified, card: Sequence[AnyRecorded]) -> bool:
    """Return whether a notice has an addressee who has not had its figures yet."""
    sent = (r.facts for r in standing(card) if not r.corrects)
    same = (e for e in sent if isinstance(e, scorecard.ResultNotified) and e.told == notice.told)
    return bool({*notice.addressees}.difference(*(earlier.addressees for earlier in same)))


def _asks(cause: AnyRecorded, step: AnyRecorded, since: Sequence[AnyRecorded]) -> bool:
    """Return whether an event asks for a step, and no event `since` has answered or replaced it."""
    why, facts = cause.facts, step.facts
    is_asked = False
    if isinstance(why, dispute.DisagreementReopened | dispute.DisagreementSentBack):
        is_asked = cause.stream in {step.stream, vars(facts).get("dispute")}
    elif isinstance(why, dispute.DisagreementEscalated):
        if step.stream != cause.stream:
            return vars(facts).get("dispute") == cause.stream and why.matter.unit in units_of(step)
        if isinstance(facts, dispute.CouncilBallotRecorded):
            votes = (event.facts for event in since if event.subject == step.subject)
            return all(
                facts.motion and vote.motion not in {None, facts.motion} and not vote.ballot.carried
                for vote in votes
            )
        is_asked = isinstance(facts, dispute.DisagreementSentBack)
    elif isinstance(why, dispute.CouncilDecisionIssued):
        answers = (vars(r.facts).get("stated_by", "") for r in since if r.stream == cause.stream)
        is_asked = carries_out(why, cause.stream, step) and why.referred_to not in answers
    elif isinstance(facts, award.AwardCancelled | award.AwardDecided | award.AwardReviewClosed):
        own = (r.facts for r in since if r.stream == step.stream)
        code = cause.stream.rpartition("/")[2] if isinstance(why, ComplaintDecided) else None
        ends = (
            type(e)
            for e in own
            if e.level == facts.level and vars(e).get("complaint", code) == code
        )
        if isinstance(why, award.AwardReviewFlagged):
            is_asked = why.level == facts.level and why.after.differs(why.before)
            return is_asked and {type(why), *_REVIEWED}.isdisjoint(ends)
        if isinstance(why, ComplaintDecided) and why.matter.unit in units_of(step):
            is_asked = why.effect != "STANDS" and _REVIEWED.isdisjoint(ends)
    return is_asked and not any(
        r.subject == step.subject or (r.stream, r.topic) == (cause.stream, cause.topic)
        for r in since
    )


def _follows_place(reckoning: Reckoning, season: str, cluster: str, step: AnyRecorded) -> bool:
    """Return whether a step on an award is the first to follow a place that a decision moved."""
    [unit] = units_of(step)
    level = vars(step.facts).get("level")
    [own] = reckoning.histories([step.stream]).values()
    same = (r.position for r in own if r.subject == step.subject and r.position < step.position)
    since = max(same, default=0)
    return any(
        level in (moved.lost if type(step.facts) in _ENDING else moved.won)
        for moved in moved_places(reckoning, season, cluster)
        if moved.unit == unit and since < moved.step.position < step.position
    )


def _deducts_first(reckoning: Reckoning, step: AnyRecorded, card: Sequence[AnyRecorded]) -> bool:
    """Return whether the council only deducts for forwarded reprimands, at an ordinary price.

    That is the higher of their tariffs; without one, at most a hundredth of the scale.
    """
    facts = step.facts
    if not isinstance(facts, scorecard.CouncilScoreDetermined) or not (facts.reprimands and card):
        return False
    tariffs = reckoning.regulations.by_id(step.regulation).tariffs
    scale = scorecard.Scorecard.folded(card[0].stream, card).scale.total
    prices = (abs(row.points) for row in tariffs if row.on in {"REPRIMAND", "REMINDER"})
    price = max(prices, default=scale / 100)
    cuts = [(line.before or 0) - line.after for line in facts.lines]
    is_one_each = len(cuts) <= len(facts.reprimands) and all(cut >= 0 for cut in cuts)
    return is_one_each and sum(cuts) <= price * len(facts.reprimands)


def _points_due(
    step: AnyRecorded, card: Sequence[AnyRecorded], past: Sequence[AnyRecorded]
) -> Iterator[tuple[str | None, Decimal, Decimal]]:
    """Yield the lines of a card that wait to be set anew, each with its least and most points."""
    unit = scorecard.Scorecard.part(step.stream, "unit")
    causes = [r for r in past if type(r.facts) in _RESETTING and unit in units_of(r)]
    voidings = [r for r in card if type(r.facts) is EnteredInError]
    postings = [*statement(card)] if causes or voidings else []
    last = {p.criterion: p for p in postings}
    withdrawals = {r.position for r in causes if type(r.facts) is ReprimandDocumentWithdrawn}

    def waits(line: str | None, cause: AnyRecorded) -> bool:
        later = [p for p in postings if p.criterion == line and p.event.order >= cause.order]
        if cause.position in withdrawals:  # a cut is no answer, nor is the answer to another one
            others = withdrawals - {cause.position}
            return all(
                cause.position not in _relied_on(p.event)
                and (p.amount < 0 or others & _relied_on(p.event))
                for p in later
            )
        return not later

    remainders = [p for p in postings if p.kind == "REMAINDER"]
    owed = [
        (p.criterion, -p.amount) for p in remainders if any(waits(p.criterion, r) for r in voidings)
    ]
    named = [r for r in causes if r.position in (withdrawals & _relied_on(step) or withdrawals)]
    for ground, account in _accounts(step.stream, card, past).items() if named else ():
        own = [r for r in named if r.position in ground.withdrawals]
        owed += (
            (n.criterion, n.most) for n in account.held if any(waits(n.criterion, r) for r in own)
        )
    for line in dict(owed):
        ends = last[line].after, last[line].after + sum(n for code, n in owed if code == line)
        yield line, min(ends), max(ends)
    for r in causes:
        why, decided = r.facts, dict[str | None, Decimal]()
        if isinstance(why, scorecard.RecomputationFlagged):
            decided = {why.criterion: why.computed.points}
        elif isinstance(why, dispute.CouncilDecisionIssued):
            decided = {e.criterion: e.after for e in why.effects if e.unit == unit}
        elif isinstance(why, dispute.DisagreementSettled) and why.points is not None:
            decided = {why.matter.criterion: why.points} if why.matter.unit == unit else {}
        yield from ((line, points, points) for line, points in decided.items() if waits(line, r))


def _accounts(stream: str, card: Sequence[AnyRecorded], past: Sequence[AnyRecorded]) -> Accounts:
    """Return the accounts of the reprimands that the batches among some events bring on a card."""
    state = scorecard.Scorecard.folded(stream, card)
    batches = defaultdict(list)
    for event in past:
        if ReprimandBatch.owns(event.stream):
            batches[event.stream].append(event)
    return accounts_on(state, listed(batches, {}, {state.code(2)}).get(state.code(2), ()))


def _relied_on(step: AnyRecorded) -> set[int]:
    if isinstance(step.facts, scorecard.ReprimandReversed):
        return {step.facts.withdrawal}
    return {*(vars(step.facts).get("relies_on") or ())}
