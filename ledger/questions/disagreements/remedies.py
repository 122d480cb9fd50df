"""Defines, for each kind of disagreement, what the council's decision records and who follows up.

Units compete for awards in clusters, each led by a «head» unit. The council decides the disputes
that a cluster cannot settle. The «matter» is what is disputed: the unit `raised_by` contests a
result of `unit`, which is itself or a rival. It may cite a «fact», a recorded event such as a
rating or a reprimand («paper»). A «level» is a kind of award, or the grade of a rating.

Each kind of matter has a remedy class (table in docs/rules.md). Its «parts» are the commands that
`dispute.decide` runs with the decision; previews simulate them, and the decision's document
describes them. What remains is referred to a «body» (organisation, described by an `OwedTold`),
which then has a «debt» (open task) with «ways» (`OwedAct`s: commands that discharge it).

The outcome is ACCEPTED (the matter is upheld), STANDS (rejected) or OTHERWISE (neither side is
followed). Only ACCEPTED carries out a remedy, or a decision with `chosen` or `chosen_level`. STANDS
changes nothing; in a reopened dispute it preserves what the first round did. A decision binds
the standing body (the council's secretariat, or «clerk»), the cluster and its units. Other
bodies can only be asked.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cached_property, partial
from itertools import takewhile
from typing import Any, ClassVar, NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct, ShortcomingFound
from ledger.aggregates.dispute import CouncilDecisionIssued, Dispute, DisputeMatter, Effect, Outcome
from ledger.aggregates.dispute.terms import DISPUTABLE_EXTERNAL_TOPICS, OUTCOMES
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CouncilScoreDetermined, Scorecard
from ledger.aggregates.scorecard.stages import OPEN_FOR_HEAD
from ledger.aggregates.season import Season
from ledger.english.phrases import phrase
from ledger.journal.journal import Act
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.values import ONE_DAY, DocumentRef
from ledger.projections.cluster_result import ClusterResult, cluster_result, result_of_units_cluster
from ledger.projections.criteria import with_group
from ledger.projections.day_order import in_day_order, is_before
from ledger.projections.reprimand_account import LineCost
from ledger.questions.disagreements.disputed_facts import (
    RATING_LEVEL_FIELDS,
    is_cited_fact_upheld,
    is_referral_open,
    outside_fact,
    refunded_reprimands,
    stands_against,
)
from ledger.questions.disagreements.figures_by_date import dispute_by_date, split_at
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.ties import open_levels, orders_by_award, tied_units
from ledger.questions.owed.debt_types import Debt, OwedAct, OwedTold
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.rulebook.unitemised import codes_below

ACCEPTED_IN_PART = "chấp nhận một phần ý kiến"
_OR_REPLY_THAT_IT_STAYS = "hoặc trả lời là giữ nguyên"
Parts = list[Act[Any]]
NewDebt = Callable[..., Debt]
"""Builds the `Debt` of a referral from its description, next step and discharging commands."""


class Ruling(NamedTuple):
    """What the council decides; by default it upholds the matter as it was raised.

    `effects` are the points that it sets, `order` is its ranking of tied units, and `chosen` is
    the unit that it picks as nominee or leader.
    """

    outcome: Outcome | None = "ACCEPTED"
    effects: Sequence[Effect] = ()
    order: tuple[str, ...] = ()
    chosen: str | None = None
    meeting: str | None = None
    level: str | None = None
    """The award that the contested nominee gets instead."""
    document: DocumentRef = DocumentRef(printed="quyết định của Hội đồng")
    reason: str = "Theo quyết định của Hội đồng"

    @property
    def is_in_words(self) -> bool:
        """Whether it follows neither side, and says what to do only in free text."""
        specifics = self.effects or self.order or self.chosen or self.level
        return self.outcome == "OTHERWISE" and not specifics


class UpheldScenario(NamedTuple):
    """The hypothetical changes if a matter were upheld and the body concerned complied.

    `parts` are commands to simulate, and `omitted_events` are events to leave out. `refunds` are
    refunded points by criterion. The `winner` would come first in its open tie.
    """

    label: str
    parts: Sequence[Act[Any]] = ()
    omitted_events: Sequence[AnyRecorded] = ()
    refunds: Mapping[str, Decimal] = {}
    winner: str | None = None


class _PointsChange(NamedTuple):
    before: Decimal
    after: Decimal


@dataclass(frozen=True)
class DisputeRemedy:
    """The base remedy: the decision is only text, records nothing more and needs no follow-up."""

    leaders: Leaders
    cluster: str | None
    state: Dispute
    matter: DisputeMatter
    fact: AnyRecorded | None = None
    """The disputed rating, finding or document."""
    applies_fact: ClassVar[bool] = False
    """Whether the disputed fact is to count against the unit, rather than be reconsidered."""

    def parts(self, ruling: Ruling) -> Parts:
        """Return the commands that carry out a ruling, apart from setting points."""
        del ruling
        return []

    def declares(self, ruling: Ruling) -> Iterator[str]:
        """Yield sentences for what a ruling decides but none of its `parts` records."""
        del ruling
        return iter(())

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the body that must follow up; `after` has the cards as the ruling leaves them."""
        del ruling, after
        return None

    def request(self, ruling: Ruling) -> str:
        """Return the text of the request to the body that must follow up."""
        del ruling
        return phrase("thực hiện kết luận của Hội đồng")

    def reprimands(self, ruling: Ruling) -> list[DocumentRef]:
        """Return the reprimands that a ruling asks to have looked at again."""
        del ruling
        return []

    def awaited_body(self) -> OwedTold | None:
        """Return who has yet to follow up the recorded decision."""
        if not (body := self.state.awaits) or self._is_fact_void:
            return None
        # A head whose term has ended still answers.
        former = OwedTold(role=Role.MEMBER.value, role_name=Role.MEMBER.viet, code=body)
        return next((office for office in (self.head, self.clerk) if office.code == body), former)

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield the open tasks of `body`, to which the decision was referred."""
        del debt, body
        return iter(())

    def upheld_scenario(self) -> UpheldScenario | None:
        """Return the changes to simulate for upholding; None if no rank or award can change."""
        return None

    def award_at_decision(self, unit: str) -> Award:
        """Return a unit's awards as they stood on the day of the decision."""
        now = self.reckoning.state(Award, self.season, unit)
        if not self.state.decision:
            return now
        return Award.folded(now.stream, split_at(now.past, self.decision)[0])

    def outcome_by_points(self, effects: Sequence[Effect]) -> Outcome:
        """Return the outcome of a decision that sets points and names no outcome.

        A complaint about a reprimand seldom claims a figure. It is accepted if the unit gets back
        what the reprimand costs, or a part of that after the council voted to accept it. A rival's
        complaint is accepted if the unit loses points.
        """
        outcome = self.state.outcome_of(effects)
        if outcome != "OTHERWISE":
            return outcome
        if (claim := self.state.claimed) is not None:
            change = self._disputed_change(effects)
            return "ACCEPTED" if change and change.after == claim else outcome
        if self.unit != self.matter.raised_by:
            is_met = self._is_on_reprimand and sum(self._gains(effects).values()) < 0
            return "ACCEPTED" if is_met else outcome
        vote = self.state.ballot
        motion = vote.motion if vote and vote.ballot.has_passed else None
        is_met = any(
            refund >= sum(cost.lost for cost in costs) > 0
            or (motion and motion.outcome == "ACCEPTED")
            for refund, costs in self._refunds(effects)
        )
        return "ACCEPTED" if is_met else outcome

    def is_partial(self, ruling: Ruling) -> bool:
        """Return whether a ruling moves the points in the direction asked for, but less far."""
        if ruling.outcome != "OTHERWISE":
            return False
        if (claim := self.state.claimed) is None:
            return any(
                refund < sum(cost.lost + cost.returned for cost in costs)
                for refund, costs in self._refunds(ruling.effects)
            )
        if (change := self._disputed_change(ruling.effects)) is None:
            return False
        return min(change.before, claim) < change.after < max(change.before, claim)

    def _disputed_change(self, effects: Sequence[Effect]) -> _PointsChange | None:
        """Return the disputed points before and after a decision; None if it does not set them.

        The dispute may be about a group of criteria or the total. That also changes with the
        criteria in it, except where a change only breaks down points already stated for the group.
        """
        code = self.matter.criterion
        changes: dict[str, _PointsChange] = {}
        for effect in effects:
            if effect.unit != self.unit or effect.before is None:
                continue
            if effect.criterion == code or not effect.itemises:
                changes[effect.criterion] = _PointsChange(effect.before, effect.after)
        if code is None or code in changes:
            return changes.get(code or "")
        return self._group_change(code, changes)

    def _group_change(
        self, group: str, changes: Mapping[str, _PointsChange]
    ) -> _PointsChange | None:
        """Return how `changes` to the criteria below a group move its points; None if none do."""
        card = self.reckoning.state(Scorecard, self.season, self.unit)
        before_decision = takewhile(lambda event: not self._is_own_decision(event), card.past)
        card = with_group(self.reckoning, Scorecard.folded(card.stream, [*before_decision]), group)
        if group not in card.groups:
            return None
        if (points := card.group_figure(group, card.counted_points())) is None:
            return None
        members = changes.keys() & codes_below(card.groups, group)
        # A changed subgroup already includes the changes below it.
        outermost = members.difference(*(codes_below(card.groups, code) for code in members))
        gain = sum(changes[code].after - changes[code].before for code in outermost)
        return _PointsChange(points, points + gain) if members else None

    def _is_own_decision(self, event: AnyRecorded) -> bool:
        facts = event.facts
        return isinstance(facts, CouncilScoreDetermined) and facts.dispute == self.state.stream

    def outcome_says(self) -> str:
        """Return what the last decision did, in Vietnamese words that follow «Hội đồng»."""
        is_partial = self.is_partial(self.last_ruling)
        return (
            ACCEPTED_IN_PART
            if is_partial
            else OUTCOMES[(self.state.decision or self.decision.facts).outcome]
        )

    def _gains(self, effects: Sequence[Effect]) -> dict[str, Decimal]:
        """Return by criterion the points that a decision adds to the unit; negative for a cut."""
        on_unit = (e for e in effects if e.unit == self.unit)
        return {e.criterion: e.after - e.before for e in on_unit if e.before is not None}

    def _refunds(self, effects: Sequence[Effect]) -> Iterator[tuple[Decimal, list[LineCost]]]:
        """Yield (points refunded, deductions) for each contested reprimand with a refund.

        Unless the unit named a reprimand, it contests those on the disputed criterion, or
        all of them if no criterion is disputed.
        """
        matter, gains = self.matter, self._gains(effects)
        is_on_line = matter.kind == "SCORE" and self.state.figure is not None
        may_contest = (
            self._is_on_reprimand if self.fact else is_on_line or matter.kind == "ELIGIBILITY"
        )
        if not (gains and may_contest and self.unit == matter.raised_by):
            return
        code = matter.criterion or ""
        card = with_group(
            self.reckoning, self.reckoning.state(Scorecard, self.season, self.unit), code
        )
        criteria = {code, *codes_below(card.groups, code)}
        for paper in reprimands_in(self.reckoning, self.season, {self.unit}):
            costs = [cost for cost in paper.lines if not code or cost.criterion in criteria]
            refund = sum((gains.get(cost.criterion, Decimal(0)) for cost in costs), Decimal(0))
            if refund > 0 and (self.fact is None or paper.forwarded == self.fact.position):
                yield refund, costs

    @property
    def _is_on_reprimand(self) -> bool:
        return bool(self.fact and ReprimandBatch.owns(self.fact.stream))

    def outcome_by_choice(self, chosen_unit: str) -> Outcome:
        """Return the outcome of a decision that names a nominee or leader."""
        if chosen_unit == self.matter.instead:
            return "ACCEPTED"
        return (
            "STANDS"
            if chosen_unit == self.matter.unit and not self.was_carried_out
            else "OTHERWISE"
        )

    @property
    def was_carried_out(self) -> bool:
        """Whether the decision of an earlier round has changed the disputed fact."""
        return any(vars(r.facts).get("carried_out") for r in self.state.past)

    @property
    def reckoning(self) -> Reckoning:
        """The view of the journal from which the remedy is computed."""
        return self.leaders.reckoning

    @property
    def season(self) -> str:
        """The code of the season."""
        return self.state.code(1)

    @property
    def unit(self) -> str:
        """The unit that the disagreement is about, or else the one that raised it."""
        return self.matter.unit or self.matter.raised_by

    @property
    def head(self) -> OwedTold:
        """Who reviews the cluster's cards and nominates."""
        return self.leaders.reviewer(self.cluster)

    @property
    def clerk(self) -> OwedTold:
        """The standing body, which is the council's secretariat."""
        return self.leaders.role_holder(Role.STANDING_BODY, None)

    @property
    def reply_act(self) -> OwedAct:
        """The act by which a body answers the council."""
        return OwedAct("dispute.state-position", {"dispute": self.state.code(2)})

    @property
    def decision(self) -> AnyRecorded:
        """The last decision, of whichever round."""
        return next(r for r in self.state.past[::-1] if type(r.facts) is CouncilDecisionIssued)

    @property
    def last_ruling(self) -> Ruling:
        """The latest decision, as a `Ruling`."""
        facts = self.state.decision or self.decision.facts
        return Ruling(facts.outcome, facts.effects, chosen=facts.chosen, level=facts.chosen_level)

    @property
    def _is_fact_void(self) -> bool:
        """Whether the disagreement named a rating, reprimand or conduct event.

        Callers use this only when no valid `fact` was found, so that event was voided.
        """
        position = self.state.past[0].facts.disputed
        return bool(
            position
            and self.reckoning.events_at([position])[0].topic.startswith(DISPUTABLE_EXTERNAL_TOPICS)
        )


class PointsRemedy(DisputeRemedy):
    """The decision sets points. A reprimand that it fully refunds is referred to its sender."""

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the body that forwarded a reprimand whose whole cost the ruling gives back."""
        papers = refunded_reprimands(after, self.state, ruling.effects)
        return next(
            (r.whose for r in self.reckoning.events_at([p.forwarded for p in papers])), None
        )

    def request(self, ruling: Ruling) -> str:
        """Return a request to reconsider the refunded reprimands."""
        titles = ", ".join(f"«{paper.printed}»" for paper in self.reprimands(ruling))
        papers = titles or both("văn bản phê bình, nhắc nhở", "the reprimand")
        return phrase("xem xét lại {papers} đã làm căn cứ trừ điểm", papers=papers)

    def reprimands(self, ruling: Ruling) -> list[DocumentRef]:
        """Return the reprimands that the decision left without cost, even if since withdrawn."""
        units = {effect.unit for effect in ruling.effects}
        events = (
            event
            for unit in units
            for event in self.reckoning.state(Scorecard, self.season, unit).past
        )
        positions = {
            event.position
            for event in events
            if vars(event.facts).get("dispute") == self.state.stream
        }
        papers = reprimands_in(self.reckoning, self.season, units) if positions else ()
        return [paper.document for paper in papers if paper.ended in positions]

    def awaited_body(self) -> OwedTold | None:
        """Return the body that forwarded a refunded reprimand, while that is in force."""
        if not self.state.awaits or self._is_fact_void:
            return None
        papers = refunded_reprimands(self.reckoning, self.state, self.last_ruling.effects)
        batches = self.reckoning.events_at([paper.forwarded for paper in papers])
        return next((body_of(r) for r in batches if r.whose == self.state.awaits), None)

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield a debt for each of the body's reprimands whose whole cost was given back."""
        for paper in refunded_reprimands(self.reckoning, self.state, self.last_ruling.effects):
            if self.reckoning.events_at([paper.forwarded])[0].whose == body.code:
                arguments = {"season": paper.season, "batch": paper.batch, "code": paper.code}
                arguments["units"] = paper.unit
                yield debt(
                    says="Hội đồng đã trả lại hết điểm trừ theo văn bản phê bình, nhắc nhở",
                    step=f"thu hồi «{paper.document.printed}» đối với đơn vị này, "
                    f"{_OR_REPLY_THAT_IT_STAYS}",
                    ways=(OwedAct("reprimand.withdraw", arguments), self.reply_act),
                    fact=paper.forwarded,
                )  # fmt: skip


class ReplyingRemedy(DisputeRemedy, ABC):
    """A remedy that another body may have to carry out, and then confirm to the council.

    `undone` names, in Vietnamese, what the decision does not change by itself.
    """

    undone: ClassVar[str] = "kết quả xét"

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the head, or else the standing body; None if the ruling sets points."""
        del after
        return None if ruling.effects else self.head.code or self.clerk.code

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield the task of replying to the council, with commands that may be needed first."""
        yield debt(
            says=f"Hội đồng đã quyết định về {self.matter.subject}, {self.undone} chưa tự đổi theo",
            step="thực hiện xong mới trả lời Hội đồng",
            ways=(self.reply_act, *self.ways(body)),
        )

    @abstractmethod
    def ways(self, body: OwedTold) -> Iterator[OwedAct]:
        """Yield the commands that may have to be run before `body` answers."""


class CriterionRemedy(ReplyingRemedy):
    """The council interprets a criterion in free text, and the head rescores accordingly."""

    undone = "điểm"

    def request(self, ruling: Ruling) -> str:
        """Ask the head to score anew."""
        del ruling
        return phrase(
            "rà soát lại điểm tiêu chí {criterion} theo kết luận của Hội đồng",
            criterion=self.matter.criterion,
        )

    def ways(self, body: OwedTold) -> Iterator[OwedAct]:
        """Yield the head's commands to reissue the criteria and to adjust the points.

        Once the head can no longer change the card, the council's command sets the points instead.
        """
        if body == self.head:
            yield OwedAct("criteria.issue", {"cluster": self.cluster or ""})
        line = {"unit": self.unit, "criterion": self.matter.criterion or ""}
        if self.reckoning.state(Scorecard, self.season, self.unit).stage not in OPEN_FOR_HEAD:
            council = self.leaders.role_holder(Role.COUNCIL, None)
            yield OwedAct("scorecard.determine", {"unit": self.unit}, council)
        elif body == self.head:
            yield OwedAct("scorecard.adjust", line)


class UnspecifiedFactRemedy(ReplyingRemedy):
    """A matter of eligibility that names no fact is left to the standing body."""

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the standing body, unless the decision sets points itself."""
        del after
        return None if ruling.effects else self.clerk.code

    def awaited_body(self) -> OwedTold | None:
        """Return the standing body, if it is still the one that was asked."""
        body = super().awaited_body()
        return body if body in {self.head, self.clerk} else None

    def ways(self, body: OwedTold) -> Iterator[OwedAct]:
        """Yield the council's acts: to withdraw a finding, or to make one against a rival."""
        del body
        council, unit = self.leaders.role_holder(Role.COUNCIL, None), {"unit": self.unit}
        if self.unit != self.matter.raised_by:
            yield OwedAct("conduct.find-shortcoming", unit, council)
            return
        for code, finding in self.reckoning.state(
            Conduct, self.season, self.unit
        ).shortcomings.items():
            if finding.counts:
                yield OwedAct("conduct.withdraw-shortcoming", unit | {"shortcoming": code}, council)


class TieRemedy(ReplyingRemedy):
    """The decision orders the tied units. A ranking without a tie is left to the head."""

    @cached_property
    def result(self) -> ClusterResult | None:
        """The result of the cluster."""
        return result_of_units_cluster(self.reckoning, self.season, self.unit, self.leaders.rules)

    @property
    def tied_units(self) -> tuple[str, ...]:
        """The units to order."""
        return tied_units(self.result, self.matter)

    @property
    def open_levels(self) -> list[str]:
        """The awards for which they are still tied, the highest first."""
        return open_levels(self.result, self.matter)

    def parts(self, ruling: Ruling) -> Parts:
        """Return the command that records the ruling's order for each tied award."""
        orders = orders_by_award(self.result, ruling.order) if self.result and ruling.order else {}
        tie = partial(
            Guidance.decide_tie, cluster=self.cluster or "", meeting=ruling.meeting,
            document=ruling.document, reason=ruling.reason, rules=self.leaders.rules,
        )  # fmt: skip

        def decide_ties(guidance: Guidance) -> list[Event]:
            return [tie(guidance, level=level, units=units) for level, units in orders.items()]

        return [Act(Guidance, Guidance.stream_id(self.season), decide_ties)] if orders else []

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return None if the ruling orders units or a tie is open; else the usual body."""
        return None if ruling.order or self.open_levels else super().follow_up_body(ruling, after)

    def ways(self, body: OwedTold) -> Iterator[OwedAct]:
        """Yield the command to nominate the unit, if `body` is the head."""
        if body == self.head:
            yield OwedAct("award.nominate", {"unit": self.unit})

    def upheld_scenario(self) -> UpheldScenario | None:
        """Suppose that the unit comes first."""
        if not self.tied_units:
            return None
        unit = self.unit if self.unit in self.tied_units else self.tied_units[0]
        label = "nếu được xếp trước"
        if self.open_levels:
            return UpheldScenario(label, winner=unit)
        return UpheldScenario(
            label, self.parts(Ruling(order=(*dict.fromkeys((unit, *self.tied_units)),)))
        )


_REVISED_BY = {
    "party-rating.recorded": ("party-rating.revise", "organisation"),
    "party-rating.revised": ("party-rating.revise", "organisation"),
    "reprimand.batch-forwarded": ("reprimand.withdraw", "batch"),
    "conduct.discipline-recorded": ("conduct.annul-discipline", "discipline"),
    "conduct.shortcoming-found": ("conduct.withdraw-shortcoming", "shortcoming"),
    "conduct.inspection-opened": ("conduct.conclude-inspection", "inspection"),
    "conduct.inspection-concluded": ("conduct.complete-remediation", "inspection"),
    "conduct.prosecution-recorded": ("conduct.end-prosecution", "prosecution"),
}
"""Maps an event's topic to the command that revises it, and the argument that identifies it."""


@dataclass(frozen=True, kw_only=True)
class ReferralRemedy(DisputeRemedy):
    """A disputed rating, reprimand, discipline or inspection goes to its body to reconsider."""

    fact: AnyRecorded

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the body that is responsible for the disputed record."""
        del ruling, after
        return self.fact.by.body if self._is_clerks_record else self.fact.whose

    def request(self, ruling: Ruling) -> str:
        """Return a request to reconsider the disputed record."""
        del ruling
        return phrase("xem xét lại {fact} đối với {unit}", fact=self._fact_name, unit=self.unit)

    def reprimands(self, ruling: Ruling) -> list[DocumentRef]:
        """Return the disputed reprimand documents."""
        del ruling
        return [paper.document for paper in self._papers]

    def awaited_body(self) -> OwedTold | None:
        """Return the body that was asked, until it replies or changes the record."""
        is_open = is_referral_open(self.reckoning, self.state, self.fact)
        return replace(body_of(self.fact), code=self.state.awaits) if is_open else None

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield the task of revising the record, or else replying that it stays."""
        debtor = self.clerk if self._is_clerks_record else body
        yield debt(
            says=f"Hội đồng đề nghị xem xét lại {self._fact_name}",
            step=f"xem xét lại, {_OR_REPLY_THAT_IT_STAYS}",
            ways=(
                self._revision_act(), replace(self.reply_act, by=None if debtor == body else body)
            ),
            fact=self.fact.position, debtor=debtor,
        )  # fmt: skip

    def upheld_scenario(self) -> UpheldScenario | None:
        """Return the changes to simulate if the disputed record were withdrawn or revised.

        A unit's own party rating becomes the highest; a rival's drops by one level.
        """
        if self._is_on_reprimand:
            return self._reprimand_refunded_scenario()
        if PartyRating.owns(self.fact.stream):
            return self._rating_revised_scenario()
        # A conduct case, such as a discipline or an inspection: drop all events with its code.
        past = self.reckoning.state(Conduct, self.season, self.unit).past
        case = [r for r in past if vars(r.facts).get("code") == vars(self.fact.facts)["code"]]
        return UpheldScenario("nếu được bỏ", omitted_events=case)

    def _reprimand_refunded_scenario(self) -> UpheldScenario:
        papers = reprimands_in(self.reckoning, self.season, {self.unit})
        costs = [cost for p in papers if p.forwarded == self.fact.position for cost in p.lines]
        refunds = {
            criterion: sum((cost.lost for cost in costs if cost.criterion == criterion), Decimal(0))
            for criterion in {cost.criterion for cost in costs}
        }
        return UpheldScenario("nếu được thu hồi và trả lại điểm", refunds=refunds)

    def _rating_revised_scenario(self) -> UpheldScenario:
        fact, fields = self.fact, vars(self.fact.facts)
        level_field = next(name for name in RATING_LEVEL_FIELDS if name in fields)
        levels = [*PARTY_LEVELS]  # the highest first
        if self.unit == self.matter.raised_by:
            level, label = levels[0], "nếu được xếp loại cao nhất"
        else:
            next_lower = min(levels.index(fields[level_field]) + 1, len(levels) - 1)
            level, label = levels[next_lower], "nếu bị hạ một mức xếp loại"
        rating = fact.facts.model_copy(update={level_field: level})
        return UpheldScenario(
            label, [Act(PartyRating, fact.stream, lambda _: rating)], omitted_events=[fact]
        )

    @property
    def _papers(self) -> list[Any]:
        papers = self.fact.facts.documents if self._is_on_reprimand else ()
        return [paper for paper in papers if self.unit in paper.units]

    @property
    def _fact_name(self) -> str:
        titles = (f"«{paper.document.printed}»" for paper in self._papers)
        return ", ".join(titles) or phrase(
            "việc {event_name}", event_name=phrase(self.fact.facts.viet_name)
        )

    @property
    def _is_clerks_record(self) -> bool:
        """Whether only the standing body can change the record, whoever signed its source."""
        return Conduct.owns(self.fact.stream) and self.fact.author.role is Role.STANDING_BODY

    def _revision_act(self) -> OwedAct:
        """Return the command, with its arguments, that revises the disputed record."""
        fact, fields = self.fact, vars(self.fact.facts)
        command, id_argument = _REVISED_BY[fact.topic.rpartition(".")[0]]
        stream_code = fact.stream.split("/")[-1]
        if case_code := fields.get("code"):  # a conduct case, in the unit's stream
            on_behalf = {"on_behalf_of": fact.on_behalf_of or ""} if self._is_clerks_record else {}
            return OwedAct(command, {"unit": stream_code, id_argument: case_code} | on_behalf)
        if rater := fields.get("rated_by"):  # a party rating
            rated_by = {"rated_by": rater, "rated_by_body": fields.get("rated_by_body") or ""}
            return OwedAct(command, {id_argument: stream_code} | rated_by)
        # A batch of reprimands. The document is preselected only if just one names the unit.
        codes = [paper.code for paper in self._papers]
        arguments = {id_argument: stream_code} | ({"units": self.unit} if codes else {})
        return OwedAct(command, arguments | ({"code": codes[0]} if len(codes) == 1 else {}))


class ShortcomingRemedy(ReferralRemedy):
    """If it upholds the matter, the council withdraws its own finding of a shortcoming.

    Otherwise the finding is referred like any other record.
    """

    def parts(self, ruling: Ruling) -> Parts:
        """Return the command that withdraws the finding, if upheld and not withdrawn yet."""
        code, stream = self.fact.facts.code, self.fact.stream
        finding = self.reckoning.state(Conduct, self.season, self.unit).shortcomings[code]
        withdraw = partial(
            Conduct.withdraw_shortcoming, code=code, document=ruling.document, reason=ruling.reason
        )
        is_due = ruling.outcome == "ACCEPTED" and not finding.withdrawn
        return [Act(Conduct, stream, withdraw)] if is_due else []

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return nobody if the matter is upheld."""
        return None if ruling.outcome == "ACCEPTED" else super().follow_up_body(ruling, after)

    def upheld_scenario(self) -> UpheldScenario:
        """Return the scenario in which the finding is withdrawn."""
        return UpheldScenario("nếu rút kết luận", self.parts(Ruling()))


class RivalRemedy(ReferralRemedy):
    """A rival cites a fact against a unit. The fact stands, and the unit's award is referred."""

    applies_fact = True

    def declares(self, ruling: Ruling) -> Iterator[str]:
        """Yield a sentence that the cited fact stands, if the matter is upheld."""
        if ruling.outcome == "ACCEPTED":
            yield phrase(
                "Giữ nguyên {fact} đối với {unit}, làm căn cứ khi xét khen thưởng",
                fact=self._fact_name,
                unit=self.unit,
            )

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return who granted the award; else the standing body, if anything is left to do."""
        del after
        if step := self._contested_step(ruling):
            return step.whose if self._award.is_granted(step.facts.level) else self.clerk.code
        return self.clerk.code if ruling.is_in_words else None

    def request(self, ruling: Ruling) -> str:
        """Return a request to reconsider the unit's nomination, proposal or grant."""
        if not (step := self._contested_step(ruling)):
            return DisputeRemedy.request(self, ruling)
        level, unit = step.facts.level, self.unit
        status = self._award.status(level)
        award = phrase(self.leaders.rules.award_name(level))
        if status == "GRANTED":
            return phrase("xem xét lại việc đã tặng {award} cho {unit}", award=award, unit=unit)
        if status == "NOMINATED":
            return phrase("xem xét lại việc đã suy tôn {award} cho {unit}", award=award, unit=unit)
        return phrase("xem xét lại việc đã đề nghị {award} cho {unit}", award=award, unit=unit)

    def awaited_body(self) -> OwedTold | None:
        """Return the body that was asked, until it replies or the award ends."""
        if not (self.state.awaits and is_cited_fact_upheld(self.state)):
            return super().awaited_body()  # an earlier round may have referred the fact
        if not (step := self._contested_step(self.last_ruling)):
            return self.clerk
        awards_now, level = self.reckoning.state(Award, self.season, self.unit), step.facts.level
        if not self._award.is_granted(level):  # it was only nominated or proposed at the decision
            return self.clerk if awards_now.stages_in_quota(level) else None
        if not awards_now.is_granted(level):  # the grant has ended since
            return None
        return replace(grantor_of(self.leaders, step)[0], code=self.state.awaits)

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield the task of cancelling the grant, or else replying to the council."""
        if not is_cited_fact_upheld(self.state):
            yield from super().debts(debt, body)
            return
        step = self._contested_step(self.last_ruling)
        says = f"Hội đồng đề nghị {self.request(self.last_ruling)}"
        if not (step and self._award.is_granted(level := step.facts.level)):
            yield debt(
                says=says, step="thực hiện xong mới trả lời Hội đồng", ways=(self.reply_act,)
            )
            return
        debtor, on_behalf_arguments = grantor_of(self.leaders, step)
        cancel = OwedAct("award.cancel", {"unit": self.unit, "level": level} | on_behalf_arguments)
        yield debt(
            says=says, level=level, fact=step.position, debtor=debtor,
            step=f"hủy quyết định tặng, {_OR_REPLY_THAT_IT_STAYS}",
            ways=(cancel, replace(self.reply_act, by=None if debtor == body else body)),
        )  # fmt: skip

    def upheld_scenario(self) -> None:
        """Return None: the allocation of awards already takes the cited fact into account."""

    @cached_property
    def _award(self) -> Award:
        return self.award_at_decision(self.unit)

    def _contested_step(self, ruling: Ruling) -> AnyRecorded | None:
        """Return the latest nomination, proposal or decision event of the award to reconsider.

        That is the unit's highest granted award, or else its highest one under way. Returns None
        if there is none, or if the ruling sets points or does not uphold the matter.
        """
        award = self._award
        levels = self.leaders.rules.in_order(filter(award.stages_in_quota, award.levels))
        level = next(filter(award.is_granted, levels), next(iter(levels), None))
        is_upheld = ruling.outcome == "ACCEPTED" and not ruling.effects
        return award.verdict_events(level)[-1] if level and is_upheld else None


class ChoiceRemedy(ReplyingRemedy):
    """A choice between units. A ruling that takes none of them is left to the standing body."""

    undone = "sổ"

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the standing body if the ruling chooses no unit and is only in words."""
        del after
        return self.clerk.code if ruling.is_in_words else None

    def ways(self, body: OwedTold) -> Iterator[OwedAct]:
        """Yield a proposal or an assignment for the unit that was asked for."""
        del body
        unit = {"unit": self.matter.instead or self.unit}
        if self.matter.level:
            yield OwedAct("award.propose", unit, self.leaders.role_holder(Role.COUNCIL, None))
        else:
            yield OwedAct("cluster.assign-leadership", unit | {"cluster": self.cluster or ""})


class NominationRemedy(ChoiceRemedy):
    """The decision ends a nomination. The head nominates another unit, or for another award."""

    def parts(self, ruling: Ruling) -> Parts:
        """Return commands that end the old nomination and any earlier round's replacement."""
        matter, level, rules = self.matter, self.matter.level or "", self.leaders.rules
        if not (ruling.outcome == "ACCEPTED" or ruling.chosen or ruling.level):
            return []
        earlier = (matter.instead, *(vars(r.facts).get("chosen") for r in self.state.past))
        units = {matter.unit, *(earlier if self.was_carried_out else ())}
        units.discard(_wanted_unit(matter, ruling))
        end = partial(Award.end_nomination, level=level, document=ruling.document, rules=rules)
        return [
            Act(Award, old.stream, end)
            for old in (
                self.reckoning.state(Award, self.season, unit)
                for unit in sorted(filter(None, units))
            )
            if old.is_nominated(level) and old.verdict_events(level)[0].on <= self.leaders.on
        ]

    def declares(self, ruling: Ruling) -> Iterator[str]:
        """Yield the award that the unit gets instead."""
        if ruling.level:
            award = phrase(self.leaders.rules.award_name(ruling.level))
            yield phrase("Chuyển {unit} sang xét {award}", unit=self.unit, award=award)

    def follow_up_body(self, ruling: Ruling, after: Reckoning) -> str | None:
        """Return the head if a unit is to be nominated; otherwise as for any choice."""
        if self._nominees(ruling):
            return self.head.code or self.clerk.code
        return super().follow_up_body(ruling, after)

    def request(self, ruling: Ruling) -> str:
        """Ask the head to nominate."""
        name = self.leaders.rules.award_name
        texts = [
            phrase("{award} đối với {unit}", award=phrase(name(level)), unit=unit)
            for unit, level in self._requested_nominations(ruling)
        ]
        return phrase("suy tôn {nominees}", nominees=texts) if texts else super().request(ruling)

    def awaited_body(self) -> OwedTold | None:
        """Return the head, until the units are nominated."""
        is_open = not self.state.awaits or self.last_ruling.is_in_words or self._missing_nominations
        return super().awaited_body() if is_open else None

    def debts(self, debt: NewDebt, body: OwedTold) -> Iterator[Debt]:
        """Yield a task for each requested nomination that has not been made yet."""
        if self.last_ruling.is_in_words:
            yield from super().debts(debt, body)
        for unit, level in self._missing_nominations:
            yield debt(
                unit=unit, level=level, step="ghi việc suy tôn",
                says=f"Hội đồng đề nghị suy tôn {self.leaders.rules.award_name(level)}",
                ways=(
                    nomination_act(self.reckoning, self.season, self.cluster, unit, level),
                    self.reply_act,
                ),
            )  # fmt: skip

    @property
    def _missing_nominations(self) -> list[tuple[str, str]]:
        missing = []
        for unit, level in self._nominees(self.last_ruling):
            steps = self.reckoning.state(Award, self.season, unit).verdict_events(level)
            if not any(is_before(self.decision, step) for step in steps):
                missing.append((unit, level))
        return missing

    def _requested_nominations(self, ruling: Ruling) -> list[tuple[str, str]]:
        """Return the units that a ruling wants nominated, each with its award."""
        pairs = (_wanted_unit(self.matter, ruling), self.matter.level), (self.unit, ruling.level)
        return [
            (unit, level)
            for unit, level in pairs
            if unit and level and level in self.leaders.rules.requestable
        ]

    def _nominees(self, ruling: Ruling) -> list[tuple[str, str]]:
        awards = partial(self.reckoning.state, Award, self.season)
        return [
            (unit, level)
            for unit, level in self._requested_nominations(ruling)
            if not awards(unit).stages(level)
        ]


class LeaderRemedy(ChoiceRemedy):
    """The decision assigns next year's head or deputy."""

    def parts(self, ruling: Ruling) -> Parts:
        """Return the command that ends conflicting terms and assigns the chosen unit."""
        # Imported here because «thidua explain» loads this module, and must start quickly.
        from ledger.questions.organising.coming_season import next_season_days  # noqa: PLC0415

        unit = _wanted_unit(self.matter, ruling)
        role, season = self.matter.role, self.matter.for_season
        if not (unit and role and season and self.cluster):
            return []
        coming = self.reckoning.state(Season, season)
        current = self.reckoning.state(Season, self.season)
        first, last = next_season_days(current)  # defaults, if the coming season has no dates yet
        first, last = max(coming.starts_on or first, self.leaders.on), coming.ends_on or last
        cluster_state = self.reckoning.state(Cluster, self.cluster, undated=True)
        is_assigned = any(
            term.what == (unit, role, season)
            for term in cluster_state.leadership.running_terms_of(unit, first)
        )
        if is_assigned or unit not in cluster_state.roster(first):
            return []
        concurrent = (
            term
            for term in cluster_state.leadership.terms
            if term.what.season in {season, None} and term.overlaps(first, last)
        )
        terms = [term for term in concurrent if role == term.what.role or unit == term.what.unit]
        # A term cannot be ended before its first day.
        first = max([first, *(term.from_day + ONE_DAY for term in terms)])
        paper, eve = ruling.document, first - ONE_DAY

        def assign(cluster: Cluster) -> Iterator[Event]:
            for old in (term.what for term in terms):
                yield cluster.end_leadership(
                    old.unit, old.role, to_day=eve, season=old.season, reason=ruling.reason,
                    document=paper,
                )  # fmt: skip
                cluster = cluster.but(leadership=cluster.leadership.with_end_on(old, eve))
            yield cluster.assign(
                unit, role, from_day=first, to_day=last, season=season, document=paper
            )

        return [Act(Cluster, cluster_state.stream, lambda cluster: [*assign(cluster)])]


REMEDIES: Mapping[str, type[DisputeRemedy]] = {
    "SCORE": PointsRemedy,
    "RANKING": TieRemedy,
    "SHORTCOMING": ShortcomingRemedy,
    "OUTSIDE_FACT": ReferralRemedy,
    "RIVALS_FACT": RivalRemedy,
    "ELIGIBILITY": UnspecifiedFactRemedy,
    "NOMINATION": NominationRemedy,
    "LEADERSHIP": LeaderRemedy,
    "CRITERION": CriterionRemedy,
    "OTHER": DisputeRemedy,
}
"""Remedy classes by kind of matter. `remedy_of` derives the kind from a disputed fact, if any."""


def remedy_of(
    leaders: Leaders, cluster: str | None, state: Dispute, matter: DisputeMatter
) -> DisputeRemedy:
    """Return the remedy that fits a disagreement."""
    state = dispute_by_date(leaders.reckoning, state)
    fact = outside_fact(state, leaders.reckoning.below)
    kind = _kind_for_fact(leaders.reckoning, state, matter, fact) if fact else matter.kind
    return REMEDIES[kind](leaders, cluster, state, matter, fact=fact)


def _kind_for_fact(
    reckoning: Reckoning, state: Dispute, matter: DisputeMatter, fact: AnyRecorded
) -> str:
    """Return the key in `REMEDIES` for a matter that cites a rating, finding or document.

    A rival that cites a finding against a unit wants it applied, not withdrawn.
    """
    if state.decision:  # earlier releases referred a rival's fact, and their decisions still do
        if state.decision.applies_fact:
            return "RIVALS_FACT"
    elif matter.unit and matter.unit != matter.raised_by:
        season = state.code(1)
        if stands_against(reckoning, season, matter.unit, fact):
            return "RIVALS_FACT"
    is_own_finding = type(fact.facts) is ShortcomingFound and matter.unit == matter.raised_by
    return "SHORTCOMING" if is_own_finding else "OUTSIDE_FACT"


def body_of(fact: AnyRecorded) -> OwedTold:
    """Return the body to which a recorded fact belongs."""
    role = fact.author.role
    return OwedTold(role=role.value, role_name=role.viet, code=fact.whose or fact.by.body)


def grantor_of(leaders: Leaders, decision: AnyRecorded) -> tuple[OwedTold, dict[str, str]]:
    """Return who can revise the award `decision`, and extra arguments for that command.

    The standing body acts on behalf of a grantor that has no role in the ledger.
    """
    if (authority := decision.facts.authority) in {Role.CITY, Role.DISTRICT}:
        return OwedTold(role=authority, role_name=Role(authority).viet, code=decision.whose), {}
    return leaders.role_holder(Role.STANDING_BODY, None), {
        "on_behalf_of": decision.on_behalf_of or ""
    }


def nomination_act(
    reckoning: Reckoning, season: str, cluster: str | None, unit: str, level: str
) -> OwedAct:
    """Return the act that nominates a unit, at the conference of the cluster's last nomination."""
    members = cluster_result(reckoning, season, cluster).current_members if cluster else ()
    steps = in_day_order(r for member in members for r in member.award.verdict_events())
    meetings = [stream for r in steps if (stream := vars(r.facts).get("meeting"))]
    meeting = {"meeting": meetings[-1].rpartition("/")[2]} if meetings else {}
    return OwedAct("award.nominate", {"unit": unit, "level": level} | meeting)


def _wanted_unit(matter: DisputeMatter, ruling: Ruling) -> str | None:
    """Return the unit that a ruling wants nominated, or leading."""
    return ruling.chosen or (matter.instead if ruling.outcome == "ACCEPTED" else None)
