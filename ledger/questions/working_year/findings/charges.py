"""Compare a scorecard's deductions with those that the regulation prescribes (điểm trừ theo mức).

A "tariff" is the regulation's standard deduction for a reprimand, a disciplinary measure or a
late report. A "charge" is one such incident with its tariff. A "line" is a criterion.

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
from ledger.aggregates.scorecard.movements import is_early
from ledger.english.phrases import phrase
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import join_messages
from ledger.kernel.values import Points
from ledger.projections.criteria import line_of
from ledger.projections.reprimand_account import LineCost, accounts
from ledger.projections.reprimand_citations import ScoreGround
from ledger.questions.quotations import days_in_english
from ledger.questions.scoring.reprimand_states import (
    ApplicationTold,
    ReprimandTold,
    application_of,
    cost_said,
)
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties import duties
from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.reprimands import papers_of
from ledger.rulebook.regulation import DISCIPLINES
from ledger.rulebook.tariffs import REPORTS, for_discipline, for_late_report, for_reprimand
from ledger.rulebook.unitemised import rest_of

_PAST_REVIEW = frozenset({CardStage.REVIEWED, CardStage.AGREED, CardStage.VERIFIED})
_ENDS_REVIEW = (ReviewCompleted, ScoresAgreed, ScoreVerified, CouncilScoreDetermined)
_NOTHING = Decimal("0.00")


@dataclass(frozen=True, kw_only=True)
class Charge:
    """One matter, since when it is known, and the points that its tariff takes off.

    `paper` is set for a reprimand; `application` is the deduction that names the document, and
    `lines` what the document costs now. `relieved`: the council has returned points of it.
    """

    says: str
    points: Points
    clause: str
    on: date
    positions: tuple[int, ...] = ()
    paper: ReprimandTold | None = None
    application: ApplicationTold | None = None
    lines: tuple[LineCost, ...] = ()
    relieved: bool = False

    @property
    def due(self) -> Decimal:
        """Return the points to deduct: the tariff, or less if the council returned some."""
        left = sum((line.least for line in self.lines), _NOTHING)
        return min(self.points, left) if self.relieved else self.points

    @property
    def cost(self) -> str:
        """Return in Vietnamese what the document costs now."""
        return cost_said(self.lines)


@dataclass(frozen=True, kw_only=True)
class ChargedCard:
    """A unit's charges against its card; all points are those taken off, so none is negative.

    `proposed` is their sum, without what the council returned, and `room` what may still be taken,
    both within the scale's `limit` on deductions.
    `to_apply` is what the card lacks, apart from reprimands that are yet to be applied.
    `differs` says how the card departs from the tariffs, since the day `since`.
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
    differs: str | None = None
    since: date | None = None
    undecided: tuple[Charge, ...] = ()


def off_tariff(dossier: Dossier) -> Iterator[Finding]:
    """Cards whose deductions are not those that the tariffs propose."""
    for card in charged_cards(dossier):
        if card.differs and card.since:
            yield Finding(
                code="OFF_TARIFF", clause=card.charges[0].clause, rule="",
                unit=card.unit,
                says=phrase(
                    "Điểm trừ của {unit} khác mức quy định: {how}", unit=card.unit, how=card.differs
                ),
                positions=tuple(
                    sorted({position for charge in card.charges for position in charge.positions})
                ),
                arose_on=card.since,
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
    if for_reprimand(dossier.rules, "NHAC_NHO"):  # any tariff for these documents prices a reminder
        for paper in papers_of(dossier):
            tariff = for_reprimand(dossier.rules, paper.kind)
            if tariff and paper.state in {"UNAPPLIED", "APPLIED"}:
                known_on = paper.document.date if paper.day_assumed else paper.sent_on
                yield paper.unit, Charge(
                    says=paper.document.printed, points=abs(tariff.points), clause=tariff.clause,
                    on=known_on or dossier.starts_on, positions=(paper.forwarded,), paper=paper,
                    application=paper.application, lines=paper.lines, relieved=paper.relieved,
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
            tariff = for_discipline(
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
            # One decision may discipline several people, so the place tells them apart.
            by_unit[unit].append(
                (ScoreGround(document, ((stream, str(recorded.position)),)), charge)
            )
    for unit, unit_charges in by_unit.items():
        books = accounts(cards[unit], (ground for ground, _ in unit_charges))
        for ground, charge in unit_charges:
            account = books[ground]
            application = None if account.is_wiped else application_of(account.application)
            yield unit, replace(
                charge, application=application, lines=(*account.lines.values(),),
                relieved=account.is_relieved,
            )  # fmt: skip


def _late_reports(dossier: Dossier) -> Iterator[tuple[str, Charge]]:
    if not any(tariff.on == "LATE_REPORT" for tariff in dossier.rules.tariffs):
        return
    for duty in duties(dossier):
        late = duty.code in REPORTS and duty.state in {"LATE", "MISSING"}
        tariff = for_late_report(dossier.rules, duty.days) if late else None
        if tariff and duty.unit and duty.owed.role is Role.MEMBER:
            yield duty.unit, Charge(
                says=phrase(
                    "{duty} (hạn {due}): gửi muộn {days} ngày" if duty.done_on
                    else "{duty} (hạn {due}): chưa gửi, quá hạn {days} ngày",
                    duty=duty.name, due=duty.last, days=days_in_english(duty.days),
                ),
                points=abs(tariff.points), clause=tariff.clause, positions=duty.done_by,
                on=duty.last + timedelta(days=tariff.from_days or 1),
            )  # fmt: skip


def _compare_with_card(
    dossier: Dossier, unit: str, card: Scorecard, charges: Sequence[Charge]
) -> ChargedCard:
    """Compare a unit's charges with its deductions.

    A shortfall in the total counts as a difference only once the review is over.
    """
    # One deduction for both a reprimand and a discipline shows in full in each; count it once.
    deductions = [
        (charge.application.position, bool(charge.paper), charge)
        for charge in charges
        if charge.application
    ]
    kinds = {(position, is_paper) for position, is_paper, _ in deductions}
    shared_cuts = [
        charge for position, is_paper, charge in deductions if (position, not is_paper) in kinds
    ]
    counted_once = [charge for charge in charges if charge.paper or charge not in shared_cuts]
    limit = dossier.rules.scale.penalty_highest
    points_lost = _points_lost(card, counted_once)

    def in_all(counted_charges: Sequence[Charge]) -> Decimal:
        points = sum((charge.due for charge in counted_charges), _NOTHING)
        return points if limit is None else min(points, limit)

    due = [charge for charge in charges if charge.application or not charge.paper]
    to_apply = max(in_all(due) - points_lost, _NOTHING)
    room = None if limit is None else max(limit - points_lost, _NOTHING)
    days = {r.position: r.on for r in card.past}
    differences = []
    # Deductions that name no paper may make up for a charge that is short.
    spare = max(
        points_lost - sum(line.least for charge in counted_once for line in charge.lines), _NOTHING
    )
    for charge in (charge for charge in charges if charge not in shared_cuts):
        least = sum((line.least for line in charge.lines), _NOTHING)
        is_short = least + spare < charge.due and room != _NOTHING
        if charge.application and (least > charge.points or is_short):
            most = sum((line.most for line in charge.lines), _NOTHING)
            says = phrase(
                "{charge} đã trừ {least} điểm, mức là {tariff} điểm" if least == most
                else "{charge} đã trừ từ {least} đến {most} điểm, mức là {tariff} điểm",
                charge=charge.says, least=least, most=most, tariff=charge.points,
            )  # fmt: skip
            differences.append((days.get(charge.application.position, dossier.on), says))
    if to_apply and not differences and card.stage in _PAST_REVIEW:
        ends = (r for r in card.past if isinstance(r.facts, _ENDS_REVIEW))
        review_end = min(r.on for r in ends if not is_early(r.facts))
        due_texts = [
            phrase("{what}: {points}", what=charge.says, points=charge.due)
            for charge in due
            if charge.due
        ]
        says = phrase(
            "đã trừ {deducted} điểm, mức là {tariff} điểm ({charges})",
            deducted=points_lost, tariff=in_all(due), charges=join_messages("; ", due_texts),
        )  # fmt: skip
        differences.append((max(review_end, *(charge.on for charge in due)), says))
    return ChargedCard(
        unit=unit, regulation=dossier.rules.id, charges=tuple(charges), proposed=in_all(charges),
        deducted=points_lost, to_apply=to_apply, limit=limit, room=room,
        differs=join_messages("; ", (says for _, says in differences)) or None,
        since=min((day for day, _ in differences), default=None),
    )  # fmt: skip


def _points_lost(card: Scorecard, charges: Sequence[Charge]) -> Decimal:
    """Return what a card has lost: its deductions, and what charges took from other lines.

    On a card without lines for deductions, all that was taken off the self-score counts.
    """
    penalties = {code: _NOTHING for code, leaf in card.leaves.items() if leaf.type == "penalty"}
    start = penalties or card.own or card.counting
    now = {**card.own, **card.figures(Layer.COUNCIL)}
    losses = {code: max(before - now.get(code, before), _NOTHING) for code, before in start.items()}
    charge_losses: dict[str, Decimal] = defaultdict(Decimal)
    for line in (
        line for charge in charges for line in charge.lines if line.criterion not in penalties
    ):
        charge_losses[line_of(card, line.criterion)] += line.lost
    refunds = _NOTHING
    for group, covers in card.groups.items():
        difference, of_penalties = now.get(rest_of(group), _NOTHING), penalties.keys() >= {*covers}
        if of_penalties or not penalties:
            losses[rest_of(group)] = max(-difference, _NOTHING)
        refunds += max(difference, _NOTHING) if of_penalties else _NOTHING
    total_loss = sum(
        (max(losses.get(c, _NOTHING), charge_losses[c]) for c in {*losses, *charge_losses}),
        _NOTHING,
    )
    return max(total_loss - refunds, _NOTHING)
