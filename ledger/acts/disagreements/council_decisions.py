"""Commands by which the council decides an escalated dispute, gives notice of it, or reopens it.

Units in a cluster compete for awards, and may dispute points, a ranking, a nomination or next
season's leaders. The commands that lead up to the council's decision are in `disputes.py`.

The "matter" is what is disputed: its `unit`, and an award `level` or a leading `role` for which it
may propose another unit `instead`. The outcome is ACCEPTED (the claim is upheld), STANDS (it is
rejected) or OTHERWISE (the council follows neither side). A `Ruling` holds all that was decided.
Each kind of matter has a "remedy", which turns a ruling into further changes (its `parts`) and
names the organisation that must act on the rest.

`desk` is the command's context, and `desk.faults` collects validation errors. An `Act` is a pending
decision on one stream, and a "reckoning" is a read-only view of the journal.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.disagreements.disputes import (
    DISPUTE,
    DISPUTE_CLAUSE,
    OF_DISPUTE,
    GivenBallot,
    deciding_session,
    warn_if_vote_differs,
)
from ledger.acts.dry_runs import would_record
from ledger.acts.faults import with_line_paths
from ledger.acts.lookups import (
    check_cluster_members,
    require_registered,
    with_groups,
)
from ledger.acts.offering import IN_SESSION, Offering
from ledger.acts.required_fields import NeededWhen, Paper, Reason, Seen
from ledger.acts.rights import (
    COUNCIL,
    DELEGATED,
    HEAD,
    MEMBER,
    STANDING_BODY,
)
from ledger.acts.scoring.determinations import CitedForUnit, Withdrawals, build_determination
from ledger.acts.scoring.repeated_deductions import (
    OtherMatter,
    PointCut,
    cited_reprimand_keys,
    refuse_repeated_deductions,
)
from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    Dispute,
    DisputeMatter,
    Effect,
)
from ledger.aggregates.dispute.terms import (
    KINDS,
    OUTCOMES,
    UNREFERRED,
    ChosenLevel,
    ChosenUnit,
    CouncilOutcome,
    Dissent,
    Unreferred,
)
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.terms import ForOther
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Receipt
from ledger.journal.reckoning import Reckoning
from ledger.kernel.bilingual import both
from ledger.kernel.fields import ORDERED, Called
from ledger.kernel.refusals import Conflict, Refused
from ledger.kernel.terms import (
    Addressees,
    CriterionCode,
    CriterionPoints,
    Document,
    Itemises,
    MeetingCode,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.values import Code, Value
from ledger.projections.criteria import with_group
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import (
    DisputeRemedy,
    Parts,
    Ruling,
    TieRemedy,
    remedy_of,
)
from ledger.questions.disagreements.ties import outcome_by_order
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.steps import asks_for_report


class Decided(Value):
    """The points that the council sets for a criterion, a group or the total."""

    unit: UnitCode
    criterion: CriterionCode
    points: CriterionPoints
    seen: Seen = None
    itemises: Itemises = None


@act(
    "dispute.decide",
    OF_DISPUTE + "/decisions",
    says="Hội đồng giải quyết ý kiến khác nhau",
    records="dispute.council-decision-issued",
    about="dispute.council",
    may=(COUNCIL,),
    stream=DISPUTE,
    locks=(
        "Điều Hội đồng đã quyết định thì đơn vị và cụm, khối không sửa được; chỉ một quyết "
        "định khác của Hội đồng thay được."
    ),
    then=("dispute.notify",),
    offer=Offering(
        when_with_rules=lambda dispute, rules: dispute.is_decidable(
            needs_report=asks_for_report(rules)
        ),
        meetings=IN_SESSION,
    ),
)
def decide(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    effects: Annotated[
        tuple[Decided, ...],
        Called("Điểm sau quyết định", "Các tiêu chí Hội đồng quyết định điểm, nếu có."),
        NeededWhen("khi ý kiến về điểm mà Hội đồng không giữ nguyên điểm"),
    ] = (),
    order: Annotated[
        tuple[UnitCode, ...],
        Called("Thứ tự xét", "Khi ý kiến về xếp hạng mà các đơn vị ngang nhau ở suất cuối."),
        ORDERED,
    ] = (),
    outcome: CouncilOutcome | None = None,
    document: Paper = None,
    reasons: Reason = None,
    ballot: GivenBallot | None = None,
    dissent: Dissent | None = None,
    meeting: MeetingCode | None = None,
    voters_from: Annotated[
        tuple[UnitCode, ...],
        Called("Đơn vị có thành viên", "Mã các đơn vị có thành viên đã biểu quyết."),
    ] = (),
    reprimands: Annotated[
        tuple[CitedForUnit, ...],
        Called("Văn bản phê bình", "Văn bản mà quyết định trừ điểm, hoặc trả lại điểm."),
    ] = (),
    withdrawals: Withdrawals = (),
    for_other: ForOther = False,
    other_matter: OtherMatter = False,
    unreferred: Unreferred = False,
    chosen: ChosenUnit | None = None,
    chosen_level: ChosenLevel | None = None,
) -> Receipt:
    """Record the council's decision on a dispute, and apply its direct effects atomically.

    The decision sets the points of every criterion in `effects`. If the outcome is ACCEPTED, it
    also withdraws the disputed shortcoming, ends the disputed nomination, or assigns next year's
    leader. `chosen` does the last two in favour of a unit that no party asked for. `chosen_level`
    also ends the nomination, and gives the nominated unit a different award.

    A disputed record from another organisation is referred to that organisation. But if a rival
    cites the record against the unit, the record stays valid and the unit's award is referred.

    The council may decide at any time (A.I.3), even before the cluster has agreed the scorecard.
    `effects` may include unchanged criteria, which makes their current points the council's.

    `order` breaks the tie in a ranking dispute, as `guidance.decide-tie` does.
    """
    cluster_units = check_cluster_members(desk, (line.unit for line in effects), "effects")
    check_cluster_members(desk, [chosen] if chosen else [], "chosen")
    require_registered(desk, voters_from, "voters_from")
    dispute_state = desk.state(Dispute, DISPUTE.format(season=season, dispute=dispute))
    session = deciding_session(desk, season, meeting, dispute_state)
    effects = tuple(_with_seen_points(desk, season, line) for line in effects)
    point_changes = [_as_point_change(line) for line in effects]
    units = tuple(dict.fromkeys(line.unit for line in effects if line.unit in cluster_units))
    leaders = Leaders(desk.ledger.reckoning(), desk.ledger.state(Season, season), desk.mandate.on)
    scorecard_acts, relies_on = _scorecard_acts(
        desk, season, dispute_state, units, effects, reprimands, withdrawals,
        document=document, reasons=reasons, for_other=for_other, other_matter=other_matter,
    )  # fmt: skip
    view_after = _view_after(desk, leaders.reckoning, scorecard_acts)
    ruling = Ruling(
        outcome=outcome, effects=point_changes, order=order, chosen=chosen,
        meeting=session.stream if session else None, level=chosen_level,
    )  # fmt: skip
    remedy_acts = Parts()
    notices = list[str]()
    follow_up_body: str | None = None
    applies_fact = False  # whether a record that a rival cited is to count against the unit
    if matter := dispute_state.matter:  # if there is none, `Dispute.decide` refuses below
        context = leaders, desk.scope.cluster, dispute_state, matter
        remedy = TieRemedy(*context) if order else remedy_of(*context)
        ruling = _validate_ruling(desk, remedy, _with_group_outcome(remedy, ruling, view_after))
        if document and reasons and not desk.faults:
            remedy_acts = _remedy_acts(
                desk, remedy, ruling._replace(document=document, reason=reasons)
            )
        if order and isinstance(remedy, TieRemedy) and remedy.result:
            # Who is tied depends on every member's scorecard, so none may change meanwhile.
            relies_on = {
                member.card.stream: member.card.version for member in remedy.result.current_members
            }
        follow_up_body = remedy.follow_up_body(ruling, view_after)
        applies_fact = remedy.applies_fact
        notices += _no_change_notices(remedy, ruling, remedy_acts)
    decision_act = Act(
        Dispute,
        dispute_state.stream,
        lambda state: state.decide(
            point_changes,
            document=document,
            reasons=reasons,
            outcome=ruling.outcome,
            ballot=ballot,
            dissent=dissent,
            meeting=ruling.meeting,
            voters_from=voters_from,
            needs_report=asks_for_report(desk.scope.rules),
            fact_of=follow_up_body,
            unreferred=unreferred,
            chosen=ruling.chosen,
            chosen_level=ruling.level,
            applies_fact=applies_fact,
            carried_out=bool(remedy_acts and not order),
        ),
    )
    # The cause is the transaction's first event: the decision itself.
    caused_acts = [replace(remedy_act, caused_by=0) for remedy_act in remedy_acts]
    receipt = desk.record([decision_act, *scorecard_acts, *caused_acts], relies_on=relies_on)
    if not notices:
        decision = receipt.events[0].facts
        notices = [_interpretation_notice(decision, order, is_outcome_stated=outcome is not None)]
    notices += _uncited_reprimand_notices(view_after, season, point_changes, reprimands)
    return warn_if_vote_differs(
        receipt._replace(notices=(*receipt.notices, *filter(None, notices))), dispute_state
    )


def _as_point_change(line: Decided) -> Effect:
    return Effect(
        unit=line.unit,
        criterion=line.criterion,
        before=line.seen,
        after=line.points,
        itemises=line.itemises,
    )


def _view_after(desk: Desk, view: Reckoning, scorecard_acts: list[Act[Scorecard]]) -> Reckoning:
    """Return the ledger as it would be with the decided points; unchanged if they are refused."""
    with suppress(Refused, Conflict):  # reported later, with the decision's other errors
        view = view.supposing(would_record(desk.ledger.journal, scorecard_acts, desk.mandate))
    return view


def _remedy_acts(desk: Desk, remedy: DisputeRemedy, ruling: Ruling) -> Parts:
    """Return the acts that carry out a ruling; add an error if its tie-break order yields none."""
    acts = remedy.parts(ruling)
    says = both(
        "quy định không giao Hội đồng xếp thứ tự",
        "The regulation does not let the council set an order.",
    )
    desk.faults.check(acts or not ruling.order, says, field="order")
    return acts


def _scorecard_acts(  # noqa: PLR0913 — fields of the decision's body
    desk: Desk,
    season: str,
    dispute: Dispute,
    units: Sequence[str],
    effects: Sequence[Decided],
    reprimands: Sequence[CitedForUnit],
    withdrawals: Sequence[int],
    *,
    document: Paper,
    reasons: str | None,
    for_other: bool,
    other_matter: bool,
) -> tuple[list[Act[Scorecard]], dict[str, int]]:
    """Return the acts that set each unit's decided points, and the stream versions they rely on.

    `reprimands` are the documents for which points are deducted or restored, and `withdrawals` the
    positions of events that withdrew such documents. `for_other` says that a rise is not a refund
    of a reprimand, and `other_matter` that a deduction does not repeat an earlier one.
    """
    acts = list[Act[Scorecard]]()
    relies_on = dict[str, int]()
    for index, reprimand in enumerate(reprimands):
        says = both(
            f"quyết định không nêu điểm nào của {reprimand.unit}",
            f"The decision sets no points of {reprimand.unit}.",
        )
        desk.faults.check(reprimand.unit in units, says, path=("reprimands", index, "unit"))
    units_by_withdrawal = {
        event.position: event.facts.concerns()
        for event in desk.ledger.journal.events_at(withdrawals)
    }
    for unit in units:
        stream = Scorecard.stream_id(season, unit)
        # Each row keeps its index in the request, so that errors can point to it.
        index_by_criterion = {
            line.criterion: index for index, line in enumerate(effects) if line.unit == unit
        }
        unit_lines = [effects[index] for index in index_by_criterion.values()]
        unit_reprimands = {index: row for index, row in enumerate(reprimands) if row.unit == unit}
        keys = cited_reprimand_keys(season, unit_reprimands.values())
        # A line that `itemises` only breaks down points already stated for its group of criteria.
        possible_repeats = [
            PointCut(
                line.criterion, line.seen, line.points, reasons, [document], reprimand_keys=keys
            )
            for line in unit_lines
            if not (other_matter or line.itemises)
        ]
        refuse_repeated_deductions(desk, desk.state(Scorecard, stream), possible_repeats)
        decision, versions = build_determination(
            desk, unit, unit_lines, reprimands=unit_reprimands,
            withdrawals=_withdrawals_for(unit, units, withdrawals, units_by_withdrawal),
            document=document, reason=reasons, for_other=for_other, dispute=dispute.stream,
            itemises={line.criterion: line.itemises for line in unit_lines},
        )  # fmt: skip
        error_paths = [("effects", index) for index in index_by_criterion.values()]
        acts.append(Act(Scorecard, stream, with_line_paths(decision, "lines", error_paths)))
        relies_on |= versions
    return acts, relies_on


def _withdrawals_for(
    unit: str,
    units: Sequence[str],
    withdrawals: Sequence[int],
    units_by_withdrawal: Mapping[int, Sequence[str]],
) -> dict[int, int]:
    """Return the positions of the withdrawals to check for a unit, by index in the request.

    A withdrawal that concerns none of the decision's `units` is checked for each of them.
    """
    positions = {}
    for index, position in enumerate(withdrawals):
        named_units = units_by_withdrawal.get(position, ())
        if unit in named_units or {*units}.isdisjoint(named_units):
            positions[index] = position
    return positions


def _uncited_reprimand_notices(
    reckoning: Reckoning, season: str, lines: Sequence[Effect], reprimands: Sequence[CitedForUnit]
) -> Iterator[str]:
    """Warn of each unapplied reprimand of a unit that a decision lowers without citing any."""
    units = {line.unit for line in lines if line.before is not None and line.after < line.before}
    units -= {reprimand.unit for reprimand in reprimands}
    if not units:
        return
    for paper in reprimands_in(reckoning, season, units):
        if paper.state == "UNAPPLIED" and paper.belongs_to == season:
            yield both(
                f"quyết định giảm điểm của {paper.unit} mà không dẫn {paper.document.printed}, "
                "nên văn bản đó vẫn chưa được áp dụng",
                f"The decision lowers {paper.unit} without citing {paper.document.printed}, "
                "which is therefore still unapplied.",
            )


def _with_group_outcome(remedy: DisputeRemedy, ruling: Ruling, view_after: Reckoning) -> Ruling:
    """Infer that a claim on a group or the total is accepted, if decided criteria add up to it."""
    group = remedy.matter.criterion
    claimed_points = remedy.state.claimed
    if ruling.outcome or not group or claimed_points is None:
        return ruling
    if all(effect.before == effect.after for effect in ruling.effects):
        return ruling
    card = with_group(view_after, view_after.state(Scorecard, remedy.season, remedy.unit), group)
    is_claim_met = group in card.groups and card.figure(group, Layer.COUNCIL) == claimed_points
    return ruling._replace(outcome="ACCEPTED") if is_claim_met else ruling


def _validate_ruling(desk: Desk, remedy: DisputeRemedy, ruling: Ruling) -> Ruling:
    """Validate the council's ruling against the dispute, and infer its outcome if none is given.

    The outcome follows from the points, the tie-break order, or the chosen unit or award. Adds
    validation errors if these do not fit the dispute or the stated outcome.
    """
    if ruling.effects and not (ruling.outcome or ruling.order or ruling.chosen):
        ruling = ruling._replace(outcome=remedy.outcome_by_points(ruling.effects))
    if ruling.order and isinstance(remedy, TieRemedy):
        ruling = _validate_tie_order(desk, remedy, ruling)
    if ruling.level:
        ruling = _validate_other_award(desk, remedy.matter, ruling, ruling.level)
    if ruling.chosen:
        ruling = _validate_chosen_unit(desk, remedy, ruling, ruling.chosen)
    return ruling


def _validate_tie_order(desk: Desk, remedy: TieRemedy, ruling: Ruling) -> Ruling:
    """Check that a ruling orders exactly the tied units, and infer a missing outcome from that."""
    if tied_units := remedy.tied_units:
        says = both(
            f"hãy xếp đủ {', '.join(tied_units)}, mỗi đơn vị một lần, và không đổi điểm cùng lúc",
            f"List each of {', '.join(tied_units)} once, "
            "and change no points in the same decision.",
        )
    else:
        says = both(
            "ý kiến này không về các đơn vị ngang nhau ở suất cuối",
            "This disagreement is not about units that tie for the last slot.",
        )
    is_valid = not ruling.effects and sorted(ruling.order) == sorted(tied_units)
    desk.faults.check(is_valid, says, under=DISPUTE_CLAUSE, field="order")
    return ruling._replace(outcome=ruling.outcome or outcome_by_order(remedy.matter, ruling.order))


def _validate_other_award(desk: Desk, matter: DisputeMatter, ruling: Ruling, level: str) -> Ruling:
    """Check a ruling that moves the nominee to the award `level`, and infer its outcome."""
    says = both(
        "chỉ nêu khi Hội đồng chuyển đơn vị đang được suy tôn sang một mức khen khác",
        "Give this only if the council moves the nominee to another award.",
    )
    is_other_award = level in desk.scope.rules.rank and matter.level not in {None, level}
    is_valid = is_other_award and bool(matter.unit) and ruling.outcome != "STANDS"
    desk.faults.check(is_valid, says, field="chosen_level")
    if ruling.chosen == matter.unit:  # this names who gets the other award, not a replacement
        ruling = ruling._replace(chosen=None)
    if ruling.outcome or ruling.chosen:  # a chosen replacement implies the outcome
        return ruling
    return ruling._replace(outcome="OTHERWISE")


def _validate_chosen_unit(desk: Desk, remedy: DisputeRemedy, ruling: Ruling, unit: str) -> Ruling:
    """Check a ruling that picks `unit` as nominee or leader, and set the outcome it implies."""
    matter = remedy.matter
    implied_outcome = remedy.outcome_by_choice(unit)
    if _is_about_choosing_unit(matter):
        says = both(
            f"chọn {unit} là {OUTCOMES[implied_outcome]}; hãy sửa kết quả, hoặc để trống đơn vị",
            f"Choosing {unit} means the outcome {implied_outcome}. "
            "Change the outcome, or omit the unit.",
        )
        desk.faults.check(ruling.outcome in {None, implied_outcome}, says, field="chosen")
    else:
        says = both(
            f"ý kiến về {matter.subject} không chọn đơn vị nào; hãy để trống",
            "This kind of disagreement chooses no unit. Omit it.",
        )
        desk.faults.check(sound=False, says=says, field="chosen")
    # ACCEPTED and STANDS already say which side's unit was chosen.
    third_unit = unit if implied_outcome == "OTHERWISE" else None
    return ruling._replace(outcome=implied_outcome, chosen=third_unit)


def _is_about_choosing_unit(matter: DisputeMatter) -> bool:
    """Return whether a dispute is of a kind that proposes another nominee or leader."""
    return "instead" in KINDS[matter.kind].allowed_fields


def _no_change_notices(remedy: DisputeRemedy, ruling: Ruling, remedy_acts: Parts) -> Iterator[str]:
    """Yield warnings where a council decision changes less than its author may expect."""
    matter = remedy.matter
    is_about_leaders = bool(matter.role)
    rejects_claim = ruling.outcome in {None, "STANDS"}
    if rejects_claim and remedy.was_carried_out:  # by a decision before the dispute was reopened
        yield both(
            "việc đã thi hành theo quyết định trước vẫn giữ nguyên; muốn đổi thì phải ghi rõ",
            "What was done under the earlier decision stays, unless you record a change.",
        )
    if is_about_leaders and ruling.chosen and remedy_acts:
        yield both(
            "nếu quyết định còn phân công đơn vị khác, hãy ghi khi mở năm thi đua sau",
            "If the decision assigns other units too, record that when the next season is opened.",
        )
    # The rest is for decisions that change nothing, and concern no recorded rating or document.
    if ruling.effects or remedy_acts or remedy.fact:
        return
    if isinstance(remedy, TieRemedy) and remedy.tied_units:
        yield both(
            "quyết định không nêu thứ tự xét của các đơn vị ngang nhau, nên kết quả xét chưa đổi",
            "The decision gives no order for the tied units, so the result has not changed.",
        )
    elif _is_about_choosing_unit(matter):
        if ruling.is_in_words:  # it follows neither side, and says what to do only in free text
            choice = "đơn vị hay mức khen" if matter.level else "đơn vị"  # "unit or award", "unit"
            yield both(
                f"chưa nêu {choice} Hội đồng chọn, nên sổ chưa đổi gì",
                "The council's choice is not named, so nothing changed.",
            )
        elif is_about_leaders and not rejects_claim:
            yield both(
                "sổ không phân công thêm: đơn vị đã được phân công, hoặc năm sau không còn ở đây",
                "Nobody was assigned: the unit already is, or it leaves the cluster next season.",
            )
    elif not rejects_claim and matter.kind != "OTHER":
        yield both(
            "quyết định không nêu điểm, cũng không về việc nào đã ghi, nên số liệu chưa đổi",
            "The decision names no points and no recorded event, so nothing changed.",
        )


def _interpretation_notice(
    decision: CouncilDecisionIssued, order: Sequence[str], *, is_outcome_stated: bool
) -> str:
    """Return a notice of how an ambiguous council decision was interpreted; "" if it is clear."""
    unit = decision.matter.raised_by
    is_about_points = decision.matter.kind == "SCORE"
    states_no_result = not (is_outcome_stated or decision.effects)
    if is_about_points and states_no_result:
        return both(
            "chưa ghi mức điểm, nên sổ ghi là Hội đồng giữ nguyên điểm",
            "No points were given, so the council is recorded as keeping the points.",
        )
    if is_about_points and decision.referred_to:
        return both(
            f"sổ ghi là Hội đồng đề nghị {decision.referred_to} xem xét lại văn bản của nơi đó; "
            f"nếu không phải vậy, hãy đánh dấu «{UNREFERRED}»",
            f"The council is recorded as asking {decision.referred_to} to review its document. "
            "If it did not, set unreferred.",
        )
    if decision.outcome == "ACCEPTED" and order and order[-1] == unit:
        return both(
            f"quyết định chấp nhận ý kiến của {unit}, mà xếp đơn vị đó sau cùng",
            f"The decision accepts the claim of {unit}, yet puts that unit last.",
        )
    if decision.outcome == "STANDS" and states_no_result:
        return both(
            "chưa ghi kết quả, nên sổ ghi là Hội đồng không chấp nhận ý kiến",
            "No outcome was given, so the council is recorded as rejecting the disagreement.",
        )
    return ""


def _with_seen_points(desk: Desk, season: str, line: Decided) -> Decided:
    """Fill in a decided criterion's `seen` (the expected current points) where it may be omitted.

    It may be omitted if the points are unchanged and the cluster has not finished the scorecard.
    """
    if line.seen is not None:
        return line
    card = with_groups(desk, desk.ledger.state(Scorecard, season, line.unit), [line.criterion])
    is_unchanged = line.points == card.figure(line.criterion, Layer.COUNCIL)
    has_cluster_finished = card.is_determinable(desk.scope.rules)
    if is_unchanged and not has_cluster_finished:
        return line.model_copy(update={"seen": line.points})
    return line


@act(
    "dispute.notify",
    OF_DISPUTE + "/notices",
    says="Thông báo quyết định của Hội đồng",
    records="dispute.council-decision-notified",
    about="dispute.notice",
    may=(HEAD, DELEGATED),
    stream=DISPUTE,
    offer=Offering(
        when=lambda dispute: dispute.is_decided,
        called_for=lambda rules: rules.asks_for("dispute.notice"),
    ),
)
def notify(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    addressees: Addressees,
    document: Document | None = None,
) -> Receipt:
    """Record that the cluster's members were notified of the council's decision on a dispute."""
    require_registered(desk, addressees, "addressees")
    return desk.on(Dispute, season, dispute).decide(
        lambda d: d.notify_decision(addressees, document=document)
    )


@act(
    "dispute.reopen",
    OF_DISPUTE + "/reopenings",
    says="Mở lại ý kiến khác nhau",
    records="dispute.disagreement-reopened",
    about="dispute.council",
    may=(MEMBER, HEAD, DELEGATED, STANDING_BODY, COUNCIL),
    stream=DISPUTE,
    offer=Offering(when=lambda dispute: dispute.is_closed),
)
def reopen(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    reason: Reason = None,
    document: Document | None = None,
) -> Receipt:
    """Reopen a closed dispute; any earlier decision stays in force until the next one."""
    return desk.on(Dispute, season, dispute).decide(
        lambda d: d.reopen(reason=reason, document=document)
    )
