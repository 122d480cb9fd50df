"""Compare a scorecard's deductions with those that the regulation prescribes (điểm trừ theo mức).

A "tariff" is the regulation's standard deduction for a reprimand, a disciplinary measure or a
late report. A "charge" is one such incident with its tariff. A "line" is a criterion, and a
`Dossier` holds a cluster's valid events of one season. Where later changes make it uncertain what
a document still costs on a line, its `LineCost` gives the bounds `least` and `most`, and an
estimate `lost` between them.

A reprimand or a discipline is matched with the deduction that applies or cites its document.
Late reports have no such link, so the sum of all charges is also compared with what the
scorecard has lost. It may lose more, for other reasons. Nothing here changes a scorecard: a
person applies the points.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from decimal import Decimal

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.scorecard import (
    CardStage,
    CouncilScoreDetermined,
    Layer,
    ReviewCompleted,
    Scorecard,
    ScoresAgreed,
    ScoreVerified,
)
from ledger.aggregates.scorecard.movements import is_early_decision
from ledger.english.phrases import phrase
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import join_messages
from ledger.kernel.values import Points
from ledger.projections.criteria import line_of
from ledger.projections.reprimand_account import LineCost, accounts
from ledger.projections.reprimand_citations import ScoreGround
from ledger.questions.quotations import bilingual_days
from ledger.questions.scoring.reprimand_states import (
    ApplicationTold,
    ReprimandTold,
    application_of,
    describe_cost,
)
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties import duties
from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.reprimands import reprimands_of_members
from ledger.rulebook.regulation import DISCIPLINES
from ledger.rulebook.tariffs import (
    REPORT_DUTIES,
    discipline_tariff,
    late_report_tariff,
    reprimand_tariff,
)
from ledger.rulebook.unitemised import rest_of

_PAST_REVIEW = frozenset({CardStage.REVIEWED, CardStage.AGREED, CardStage.VERIFIED})
_ENDS_REVIEW = (ReviewCompleted, ScoresAgreed, ScoreVerified, CouncilScoreDetermined)
_NOTHING = Decimal("0.00")


@dataclass(frozen=True, kw_only=True)
class Charge:
    """One matter, since when it is known, and the points that its tariff takes off.

    `paper` is set for a reprimand; `application` is the deduction that names the document, and
    `line_costs` what the document costs now. `is_relieved`: the council has returned points of it.
    """

    says: str
    points: Points
    clause: str
    on: date
    positions: tuple[int, ...] = ()
    paper: ReprimandTold | None = None
    application: ApplicationTold | None = None
    line_costs: tuple[LineCost, ...] = ()
    is_relieved: bool = False

    @property
    def due(self) -> Decimal:
        """Return the points to deduct: the tariff, or less if the council returned some."""
        left = sum((line.least for line in self.line_costs), _NOTHING)
        return min(self.points, left) if self.is_relieved else self.points

    @property
    def cost(self) -> str:
        """Return in Vietnamese what the document costs now."""
        return describe_cost(self.line_costs)


@dataclass(frozen=True, kw_only=True)
class ChargedCard:
    """A unit's charges against its card; all points are those taken off, so none is negative.

    `proposed` is their sum, without what the council returned, and `room` what may still be taken,
    both within the scale's `limit` on deductions.
    `to_apply` is what the card lacks, apart from reprimands that are yet to be applied.
    `difference` says how the card departs from the tariffs, since the day `differs_since`.
    `undecided` are the charges that would apply if a leader of unknown post is a chief or a deputy.
    """

    unit: str
    regulation: str
    charges: tuple[Charge, ...]
    proposed: Points
    deducted: Points
    to_apply: Points
    limit: Points | None = None
    room: Points | None = None
    difference: str | None = None
    differs_since: date | None = None
    undecided: tuple[Charge, ...] = ()


def off_tariff(dossier: Dossier) -> Iterator[Finding]:
    """Cards whose deductions are not those that the tariffs propose."""
    for card in charged_cards(dossier):
        if card.difference and card.differs_since:
            yield Finding(
                code="OFF_TARIFF", clause=card.charges[0].clause, rule="",
                unit=card.unit,
                says=phrase(
                    "Điểm trừ của {unit} khác mức quy định: {how}",
                    unit=card.unit, how=card.difference,
                ),
                positions=tuple(
                    sorted({position for charge in card.charges for position in charge.positions})
                ),
                arose_on=card.differs_since,
            )  # fmt: skip


def charged_cards(dossier: Dossier) -> Iterator[ChargedCard]:
    """Yield the comparison of charges and deductions for each member that has any charge."""
    if not dossier.rules.tariffs:
        return
    streams = {
        place.unit: Scorecard.stream_id(dossier.code, place.unit) for place in dossier.members
    }
    cards = {unit: Scorecard.folded(s, dossier.streams.get(s, ())) for unit, s in streams.items()}
    charges = [*_reprimands(dossier), *_disciplines(dossier, cards), *_late_reports(dossier)]
    certain_keys = {(charge.positions, charge.points) for _, charge in charges}
    # The further charges that would apply if every leader of unknown post were a chief.
    if_chiefs = [
        (unit, charge)
        for unit, charge in _disciplines(dossier, cards, if_chief=True)
        if (charge.positions, charge.points) not in certain_keys
    ]
    for unit, card in cards.items():
        unit_charges = [charge for code, charge in charges if code == unit]
        doubtful = tuple(charge for code, charge in if_chiefs if code == unit)
        if unit_charges or doubtful:
            yield replace(_compare_with_card(dossier, unit, card, unit_charges), undecided=doubtful)


def _reprimands(dossier: Dossier) -> Iterator[tuple[str, Charge]]:
    # Any tariff for reprimands covers a reminder (NHAC_NHO), so this tests whether there is one.
    if reprimand_tariff(dossier.rules, "NHAC_NHO"):
        for paper in reprimands_of_members(dossier):
            tariff = reprimand_tariff(dossier.rules, paper.kind)
            if tariff and paper.state in {"UNAPPLIED", "APPLIED"}:
                known_on = paper.document.date if paper.day_assumed else paper.sent_on
                yield paper.unit, Charge(
                    says=paper.document.printed, points=abs(tariff.points), clause=tariff.clause,
                    on=known_on or dossier.starts_on, positions=(paper.forwarded,), paper=paper,
                    application=paper.application, line_costs=paper.lines,
                    is_relieved=paper.relieved,
                )  # fmt: skip


def _disciplines(
    dossier: Dossier, cards: dict[str, Scorecard], *, if_chief: bool = False
) -> Iterator[tuple[str, Charge]]:
    """Yield the charges for disciplines; `if_chief` takes a leader of unknown post for a chief."""
    by_unit: dict[str, list[tuple[ScoreGround, Charge]]] = defaultdict(list)
    for stream, history in dossier.streams.items():
        if not Conduct.owns(stream):
            continue
        conduct, events = Conduct.folded(stream, history), {r.position: r for r in history}
        for discipline in conduct.disciplines.values():
            unit = discipline.counts_for or conduct.unit
            chief = discipline.post == "CHIEF" or (
                if_chief and discipline.leader and discipline.post is None
            )
            tariff = discipline_tariff(
                dossier.rules, discipline.form, leader=discipline.leader, chief=chief
            )
            if tariff is None or discipline.withdrawn or unit not in cards:
                continue
            recorded = events[discipline.positions[0]]
            document = recorded.facts.document
            charge = Charge(
                says=phrase(
                    "Kỷ luật {form}, theo {document}",
                    form=phrase(DISCIPLINES[discipline.form]), document=document.printed,
                ),
                points=abs(tariff.points), clause=tariff.clause, on=recorded.on,
                positions=(recorded.position,),
            )  # fmt: skip
            # One decision may discipline several people; stream and position tell them apart.
            by_unit[unit].append(
                (ScoreGround(document, ((stream, str(recorded.position)),)), charge)
            )
    for unit, unit_charges in by_unit.items():
        # Trace what each discipline's document has cost on the scorecard.
        books = accounts(cards[unit], (ground for ground, _ in unit_charges))
        for ground, charge in unit_charges:
            account = books[ground]
            application = None if account.is_wiped else application_of(account.application)
            yield unit, replace(
                charge, application=application, line_costs=(*account.lines.values(),),
                is_relieved=account.is_relieved,
            )  # fmt: skip


def _late_reports(dossier: Dossier) -> Iterator[tuple[str, Charge]]:
    if not any(tariff.on == "LATE_REPORT" for tariff in dossier.rules.tariffs):
        return
    for duty in duties(dossier):
        late = duty.code in REPORT_DUTIES and duty.state in {"LATE", "MISSING"}
        tariff = late_report_tariff(dossier.rules, duty.days) if late else None
        if tariff and duty.unit and duty.owed.role is Role.MEMBER:
            yield duty.unit, Charge(
                says=phrase(
                    "{duty} (hạn {due}): gửi muộn {days} ngày" if duty.done_on
                    else "{duty} (hạn {due}): chưa gửi, quá hạn {days} ngày",
                    duty=duty.name, due=duty.last_day, days=bilingual_days(duty.days),
                ),
                points=abs(tariff.points), clause=tariff.clause, positions=duty.done_by,
                on=duty.last_day + timedelta(days=tariff.from_days or 1),
            )  # fmt: skip


def _compare_with_card(
    dossier: Dossier, unit: str, card: Scorecard, charges: Sequence[Charge]
) -> ChargedCard:
    """Compare a unit's charges with its deductions.

    A shortfall in the total counts as a difference only once the review is over.
    """
    # One deduction for both a reprimand and a discipline shows in full in each; count it once.
    sharing_charges = _sharing_a_deduction(charges)
    counted_once = [charge for charge in charges if charge.paper or charge not in sharing_charges]
    limit = dossier.rules.scale.penalty_highest
    points_lost = _points_lost(card, counted_once)

    def capped_total(counted_charges: Sequence[Charge]) -> Decimal:
        points = sum((charge.due for charge in counted_charges), _NOTHING)
        return points if limit is None else min(points, limit)

    # A reprimand that is not applied yet has a finding of its own.
    expected = [charge for charge in charges if charge.application or not charge.paper]
    to_apply = max(capped_total(expected) - points_lost, _NOTHING)
    room = None if limit is None else max(limit - points_lost, _NOTHING)
    day_by_position = {event.position: event.on for event in card.past}
    # Deductions that name no document may make up for a charge that is short.
    attributed_points = sum(line.least for charge in counted_once for line in charge.line_costs)
    unattributed_points = max(points_lost - attributed_points, _NOTHING)
    differences = []
    for charge in charges:
        if charge in sharing_charges or not charge.application:
            continue
        least = sum((line.least for line in charge.line_costs), _NOTHING)
        is_excessive = least > charge.points
        is_short = least + unattributed_points < charge.due and room != _NOTHING
        if is_excessive or is_short:
            applied_on = day_by_position.get(charge.application.position, dossier.on)
            differences.append((applied_on, _describe_wrong_deduction(charge, least)))
    if to_apply and not differences and card.stage in _PAST_REVIEW:
        short_since = max(_review_ended_on(card), *(charge.on for charge in expected))
        says = _describe_shortfall(expected, deducted=points_lost, tariff=capped_total(expected))
        differences.append((short_since, says))
    return ChargedCard(
        unit=unit, regulation=dossier.rules.id, charges=tuple(charges),
        proposed=capped_total(charges),
        deducted=points_lost, to_apply=to_apply, limit=limit, room=room,
        difference=join_messages("; ", (says for _, says in differences)) or None,
        differs_since=min((day for day, _ in differences), default=None),
    )  # fmt: skip


def _review_ended_on(card: Scorecard) -> date:
    """Return the day on which the review ended; an early decision of the council is no end."""
    ends = (event for event in card.past if isinstance(event.facts, _ENDS_REVIEW))
    return min(event.on for event in ends if not is_early_decision(event.facts))


def _describe_wrong_deduction(charge: Charge, least: Decimal) -> str:
    """Say how many points were deducted for a charge, and what its tariff is."""
    most = sum((line.most for line in charge.line_costs), _NOTHING)
    return phrase(
        "{charge} đã trừ {least} điểm, mức là {tariff} điểm" if least == most
        else "{charge} đã trừ từ {least} đến {most} điểm, mức là {tariff} điểm",
        charge=charge.says, least=least, most=most, tariff=charge.points,
    )  # fmt: skip


def _describe_shortfall(charges: Sequence[Charge], *, deducted: Decimal, tariff: Decimal) -> str:
    """Say how many points a card lost in all, and what the tariffs add up to, charge by charge."""
    amounts = [
        phrase("{what}: {points}", what=charge.says, points=charge.due)
        for charge in charges
        if charge.due
    ]
    return phrase(
        "đã trừ {deducted} điểm, mức là {tariff} điểm ({charges})",
        deducted=deducted, tariff=tariff, charges=join_messages("; ", amounts),
    )  # fmt: skip


def _sharing_a_deduction(charges: Sequence[Charge]) -> list[Charge]:
    """Return the charges whose deduction is for both a reprimand and a discipline."""
    applied_charges = [
        (charge.application.position, charge) for charge in charges if charge.application
    ]
    for_reprimands = {position for position, charge in applied_charges if charge.paper}
    for_disciplines = {position for position, charge in applied_charges if not charge.paper}
    return [
        charge
        for position, charge in applied_charges
        if position in for_reprimands & for_disciplines
    ]


def _points_lost(card: Scorecard, charges: Sequence[Charge]) -> Decimal:
    """Return what a card has lost: its deductions, and what charges took from other lines.

    On a card without lines for deductions, all that was taken off the self-score counts.
    """
    penalties = {code: _NOTHING for code, leaf in card.leaves.items() if leaf.type == "penalty"}
    # Losses are measured from zero on the penalty lines; without any, from the self-score (`own`);
    # without that, from the points that the review starts from (`counting`).
    start = penalties or card.own or card.counting
    now = {**card.own, **card.figures(Layer.COUNCIL)}
    losses = {code: max(before - now.get(code, before), _NOTHING) for code, before in start.items()}
    charge_losses: dict[str, Decimal] = defaultdict(Decimal)
    for charge in charges:
        for line in charge.line_costs:
            if line.criterion not in penalties:
                charge_losses[line_of(card, line.criterion)] += line.lost
    refunds = _NOTHING
    # A document may state points for a whole group. Their difference to the sum of its criteria
    # (the group's "rest") is a loss if negative, and on a group of penalties a refund if positive.
    for group, covers in card.groups.items():
        difference = now.get(rest_of(group), _NOTHING)
        of_penalties = penalties.keys() >= {*covers}
        if of_penalties or not penalties:
            losses[rest_of(group)] = max(-difference, _NOTHING)
        refunds += max(difference, _NOTHING) if of_penalties else _NOTHING
    # Both measures may show the same loss on a line, so take the larger and not their sum.
    lines = {*losses, *charge_losses}
    line_losses = (max(losses.get(code, _NOTHING), charge_losses[code]) for code in lines)
    total_loss = sum(line_losses, _NOTHING)
    return max(total_loss - refunds, _NOTHING)
