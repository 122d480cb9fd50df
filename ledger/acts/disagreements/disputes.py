"""Commands for disputes (ý kiến khác nhau): a cluster's members raise them, the council rules.

A member may dispute, for example, the points for a criterion. The cluster either settles the
dispute itself or escalates it to the council, whose decision is in `council_decisions.py`. The
subject of a dispute is called its "matter".

`desk` is the command's context: `desk.mandate` has its author and date, and `desk.faults` collects
validation errors. A "body" is an organisation, and a "figure" a criterion's current points. In
`@act`, `may` lists who may submit the command, and `offer` says when web pages offer it.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import partial
from typing import Annotated, Any

from pydantic import BeforeValidator, create_model

from ledger.acts.act import Desk, act
from ledger.acts.awarding.awards import must_be_award
from ledger.acts.combined import CombinedCommand
from ledger.acts.lookups import (
    check_cluster_members,
    meeting_named,
    on_new_stream,
    require_not_before,
    require_registered,
    with_groups,
)
from ledger.acts.offering import AT_ANY_MEETING, IN_SESSION, Offering
from ledger.acts.required_fields import Needed, NeededWhen, Reason
from ledger.acts.rights import (
    CITY,
    COUNCIL,
    DELEGATED,
    DISTRICT,
    FINANCE,
    HEAD,
    INSPECTORATE,
    MEMBER,
    OFFICE,
    PARTY_COMMITTEE,
    PARTY_INSPECTION,
    PARTY_ORG_COMMITTEE,
    SCORER,
    STANDING_BODY,
)
from ledger.acts.scoring.cited_numbers import CitedNumbers
from ledger.acts.scoring.repeated_deductions import (
    OtherMatter,
)
from ledger.acts.scoring.scorecards import CARD_STREAM
from ledger.aggregates.award import Award
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import (
    Ballot,
    CouncilBallot,
    CouncilBallotRecorded,
    CouncilDecisionIssued,
    CouncilMotion,
    CouncilSession,
    Dispute,
    DisputeMatter,
    Kind,
    MembersVotes,
    Motion,
)
from ledger.aggregates.dispute.terms import (
    DISPUTABLE_EXTERNAL_TOPICS,
    KINDS,
    ClaimedPoints,
    Clarification,
    DisputedAt,
    DisputeKind,
    Dissent,
    InsteadUnit,
    ProposedPoints,
    ReportBy,
    SettledPoints,
    Settlement,
    Statement,
)
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.terms import ForOther
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Receipt
from ledger.journal.journal import Decided as Decision
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.fields import blank_counts
from ledger.kernel.refusals import OutOfRange, Refused, StreamChanged
from ledger.kernel.terms import (
    ClusterCode,
    CriterionCode,
    Document,
    Documents,
    Itemises,
    MeetingCode,
    NewCode,
    ReasonText,
    SeasonCode,
    UnitCode,
    WithDeputy,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Code, DocumentRef, viet, viet_day
from ledger.projections.history import units_of
from ledger.questions.disagreements.dispute_list import arose_on
from ledger.questions.disagreements.disputed_facts import only_adverse_fact, outside_fact
from ledger.questions.disagreements.hearing import (
    evidence_documents,
    prepare_hearing,
    procedure_findings,
)
from ledger.questions.organising.coming_season import coming_season, next_opened_season
from ledger.questions.organising.season_streams import season_of
from ledger.questions.working_year.dossier import JournalUpToCut
from ledger.rulebook.leadership import LeadingRole
from ledger.rulebook.regulation import NominatedLevel
from ledger.rulebook.steps import scoring_meeting
from ledger.rulebook.total_line import TOTAL_LINE

DISPUTE = Dispute.stream_template
OF_DISPUTE = "seasons/{season}/disputes/{dispute}"
DISPUTE_CLAUSE = clause_about("dispute.council")
_RECORDERS = (
    OFFICE, FINANCE, INSPECTORATE, PARTY_ORG_COMMITTEE, PARTY_INSPECTION, PARTY_COMMITTEE, DISTRICT,
    SCORER,
)  # fmt: skip
"""The other organisations whose scores, ratings and documents can be disputed."""


def _with_zero_counts(ballot: object) -> object:
    """Default the vote counts that a request omits to 0; in a stored ballot they mean unknown."""
    return dict.fromkeys(blank_counts(Ballot), 0) | ballot if isinstance(ballot, dict) else ballot


# Only for the published JSON schema, so that it shows the defaults of `_with_zero_counts`.
_ZERO_COUNT_FIELDS: dict[str, Any] = {
    name: (Annotated[field.annotation, field], 0)
    for name, field in Ballot.model_fields.items()
    if name in blank_counts(Ballot)
}
_BALLOT_SCHEMA = create_model(
    "BallotSent",
    __base__=Ballot,
    __doc__="The council's ballot in a request. A count that is left out is 0; null is unknown.",
    **_ZERO_COUNT_FIELDS,
)
GivenBallot = Annotated[
    CouncilBallot, BeforeValidator(_with_zero_counts, json_schema_input_type=_BALLOT_SCHEMA)
]


@act(
    "dispute.raise",
    "seasons/{season}/clusters/{cluster}/disputes",
    says="Nêu ý kiến khác nhau",
    records="dispute.disagreement-raised",
    about="dispute.council",
    may=(MEMBER,),
    then=("dispute.state-position", "dispute.settle", "dispute.escalate"),
    offer=Offering(meetings=AT_ANY_MEETING, creates=("dispute",), code_prefix="YK"),
)
def raise_disagreement(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    cluster: ClusterCode,
    *,
    code: NewCode,
    kind: DisputeKind,
    unit: Annotated[
        UnitCode | None, NeededWhen("khi ý kiến về điểm hoặc về điều kiện khen thưởng")
    ] = None,
    criterion: Annotated[
        CriterionCode | None, NeededWhen("khi ý kiến về điểm hoặc về tiêu chí")
    ] = None,
    claimed: ClaimedPoints | None = None,
    disputed: DisputedAt | None = None,
    level: Annotated[NominatedLevel | None, NeededWhen("khi ý kiến về việc suy tôn")] = None,
    instead: Annotated[InsteadUnit | None, NeededWhen("khi ý kiến về trưởng, phó năm sau")] = None,
    role: LeadingRole | None = None,
    meeting: MeetingCode | None = None,
    documents: Documents = (),
    reason: Reason = None,
) -> Receipt:
    """Raise a dispute on behalf of the author's unit; any member of the cluster may do so (R-04).

    The disputed points are read from the scorecard. Until it exists, members can dispute a
    criterion but not its points. For a penalty criterion, `claimed` is read as a deduction.

    An ELIGIBILITY dispute without a `disputed` event is taken to be about the unit's own party
    rating or conduct case, if exactly one counts against it. A NOMINATION dispute names the award
    `level`, the nominated `unit`, and the unit to nominate `instead`. A LEADERSHIP dispute is about
    next season's head, unless it names another `role`.
    """
    check_cluster_members(desk, [unit] if unit else [], "unit")
    check_cluster_members(desk, [instead] if instead else [], "instead")
    matter = DisputeMatter(
        raised_by=desk.mandate.by.body, kind=kind, unit=unit, criterion=criterion, level=level,
        instead=instead, role=role,
    )  # fmt: skip
    if not desk.replays:  # a stored dispute may have a field of another kind
        _must_fit_kind(desk, kind, {**dict(matter), "claimed": claimed, "disputed": disputed})
    card = desk.state(Scorecard, CARD_STREAM.format(season=season, unit=unit))
    disputed_event = _disputed_event(desk, season, card, disputed)
    is_about_points = kind == "SCORE" or claimed is not None
    first_self_score = _first_self_score(card) if is_about_points else None
    for prerequisite in filter(None, (first_self_score, disputed_event)):
        require_not_before(desk, prerequisite)
    is_about_card_total = criterion == TOTAL_LINE and bool(card.leaves)
    if criterion is not None and not is_about_card_total:
        _must_be_scored(desk, season, card, unit, criterion, kind)
    _check_claim_within_scale(desk, card, claimed)
    card = with_groups(desk, card, [criterion] if criterion else [])
    notices = []
    figure = None
    is_penalty = False
    if criterion and card.has_criterion_or_group(criterion):
        is_penalty = card.leaf_or_group(criterion).type == "penalty"
        figure = card.figure(criterion, Layer.COUNCIL)
    if is_penalty and claimed and claimed > 0:
        notices.append(
            both(
                f"tiêu chí {criterion} là điểm trừ, nên sổ hiểu là trừ {viet(claimed)} điểm",
                f"{criterion} is a penalty, so the claim is read as a deduction of {claimed}.",
            )
        )
        claimed = -claimed
    if kind == "ELIGIBILITY" and not disputed and unit == matter.raised_by:
        fact = only_adverse_fact(desk.ledger.reckoning(), season, matter.raised_by, desk.mandate.on)
        disputed = fact.position if fact else None
        notices += [_assumed_fact_notice(fact)] if fact else []
    if kind == "LEADERSHIP":
        matter = _with_leader(desk, season, cluster, matter)
    if level:
        notices += _nomination_notices(desk, season, matter, level)
    meeting_state = meeting_named(desk, season, meeting)
    receipt = desk.on(Dispute, season, code).decide(
        on_new_stream(
            lambda state: state.raise_disagreement(
                matter,
                reason=reason,
                figure=figure,
                claimed=claimed,
                disputed=disputed,
                meeting=meeting_state.stream if meeting_state else None,
                documents=documents,
            )
        )
    )
    if kind == "ELIGIBILITY" and not disputed:
        # Still no event is named, so tell the author which one later steps will assume, if any.
        new_dispute = Dispute.folded(Dispute.stream_id(season, code), receipt.events[:1])
        notices.append(_assumed_fact_notice(outside_fact(new_dispute, desk.ledger.journal.below)))
    return receipt._replace(notices=(*receipt.notices, *notices))


def _first_self_score(card: Scorecard) -> AnyRecorded | None:
    return next((event for event in card.past if isinstance(event.facts, SelfScoreSubmitted)), None)


def _check_claim_within_scale(desk: Desk, card: Scorecard, claimed: Decimal | None) -> None:
    if claimed is not None and abs(claimed) > card.scale.highest_total:
        says = both(
            f"điểm đề nghị {viet(claimed)} vượt quá {viet(card.scale.highest_total)} điểm "
            f"của cả phiếu",
            f"The claim of {claimed} exceeds the scorecard's maximum, {card.scale.highest_total}.",
        )
        desk.faults.add(OutOfRange(says, under=clause_about("criteria.scale"), field="claimed"))


def _must_fit_kind(desk: Desk, kind: Kind, fields: Mapping[str, object]) -> None:
    """Add a validation error for each given field that does not apply to this kind of dispute.

    A SCORE dispute may also name the change that it contests, although its form does not ask.
    """
    allowed_fields = {"raised_by", "kind", "unit", "for_season", *KINDS[kind].allowed_fields}
    if kind == "SCORE":
        allowed_fields.add("disputed")
    for name in sorted(fields.keys() - allowed_fields):
        says = both(
            f"ý kiến về {KINDS[kind].name} không có mục này; hãy để trống",
            f"A disagreement of the kind {kind} does not take this field.",
        )
        desk.faults.check(
            fields[name] is None, says, under=DISPUTE_CLAUSE, field=name, code="not-taken"
        )


def _disputed_event(
    desk: Desk, season: str, card: Scorecard, position: int | None
) -> AnyRecorded | None:
    """Load the event at `position`; None if there is no position or the event is not disputable.

    Adds a validation error unless the event is on the unit's scorecard, or is a rating, reprimand
    or disciplinary record about the unit in this season.
    """
    if position is None:
        return None
    event = desk.ledger.journal.at(position, "disputed")
    unit = card.unit
    is_unit_record = event.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS) and unit in units_of(event)
    is_disputable = desk.faults.check(
        event.stream == card.stream or (is_unit_record and season_of(event.stream) == season),
        both(
            f"sự kiện số {position} không thuộc phiếu của đơn vị, cũng không phải là xếp loại, "
            "phê bình hay kỷ luật đối với đơn vị trong năm này",
            f"Event {position} is not about this unit in this season.",
        ),
        under=DISPUTE_CLAUSE,
        field="disputed",
    )
    return event if is_disputable else None


def _assumed_fact_notice(fact: AnyRecorded | None) -> str:
    """Return a notice of which event an eligibility dispute is assumed to be about.

    This is for disputes that name no event. `fact` is None if none could be inferred.
    """
    if fact is None:
        return both(
            "chưa nêu việc có ý kiến, nên nơi đã ghi việc đó không được báo",
            "No disputed event is named, so its author is not told.",
        )
    subject = (
        "xếp loại tổ chức đảng" if PartyRating.owns(fact.stream) else f"«{fact.facts.words()}»"
    )
    return both(
        f"chưa nêu việc có ý kiến, nên sổ hiểu là ý kiến về {subject}",
        f"No disputed event is named, so event {fact.position} is assumed.",
    )


def _with_leader(desk: Desk, season: str, cluster: str, matter: DisputeMatter) -> DisputeMatter:
    """Complete a leadership dispute's subject with the role, next season and the contested unit.

    The role defaults to HEAD, and the unit to the one already put forward for that role.
    """
    role = matter.role or "HEAD"
    forecast = coming_season(desk.ledger, season)
    opened_season = next_opened_season(desk.ledger, season)
    next_season = Season.part(opened_season.stream, "season") if opened_season else forecast.code
    next_cluster = forecast.clusters.get(cluster)
    candidate = None
    # For a carried-over role nobody was put forward: the forecast only repeats today's holder.
    if next_cluster and role not in next_cluster.carried_over_roles:
        candidate = next_cluster.leaders.get(role)
    if candidate == matter.instead:  # the dispute asks for this unit, so does not contest it
        candidate = None
    unit = matter.unit or candidate
    return matter.model_copy(update={"role": role, "for_season": next_season, "unit": unit})


def _nomination_notices(
    desk: Desk, season: str, matter: DisputeMatter, level: str
) -> Iterator[str]:
    """Yield warnings that a nomination dispute would have less effect than its author may expect.

    Adds a validation error if `level` is not an award for which units can be nominated.
    """
    with desk.faults.at():
        must_be_award(desk, level, desk.scope.rules.requestable)
    if matter.unit and not desk.ledger.state(Award, season, matter.unit).is_nominated(level):
        yield both(
            f"sổ chưa ghi việc suy tôn {matter.unit} ở mức này",
            f"No nomination of {matter.unit} for this award is recorded.",
        )
    elif not matter.unit:
        yield both(
            "chưa nêu đơn vị đang được suy tôn, nên nếu chấp nhận thì không ai bị thay",
            "No nominee is named, so accepting this replaces nobody.",
        )
    if not matter.instead:
        yield both(
            "chưa nêu đơn vị thay vào, nên nếu chấp nhận thì suất này để trống",
            "No unit is named instead, so accepting this leaves the slot empty.",
        )


def _must_be_scored(
    desk: Desk, season: str, card: Scorecard, unit: str | None, criterion: str, kind: Kind
) -> None:
    """Check that a disputed criterion is on the unit's scorecard or in an issued criteria set.

    Until the cluster has a set, a CRITERION dispute may name any criterion, such as a drafted one.
    """
    streams = desk.ledger.journal.streams(CriteriaSet.stream_prefix(season, desk.scope.cluster))
    criteria_sets = [table for table in desk.states(CriteriaSet, streams) if table.latest_version]
    codes = {
        row.code
        for table in criteria_sets
        if unit is None or table.covers(unit)
        for row in table.sets[table.latest_version].criteria
    }
    desk.faults.check(
        criterion in {*codes, *card.leaves} or (kind == "CRITERION" and not criteria_sets),
        both(
            f"không có tiêu chí {criterion} trong bảng tiêu chí của "
            f"{f'đơn vị {unit}' if unit else 'cụm, khối'}",
            f"There is no criterion {criterion}.",
        ),
        under=DISPUTE_CLAUSE,
        field="criterion",
        code="unknown",
    )


@act(
    "dispute.state-position",
    OF_DISPUTE + "/positions",
    says="Trình bày quan điểm về ý kiến khác nhau",
    records="dispute.position-stated",
    about="dispute.council",
    may=(MEMBER, HEAD, DELEGATED, STANDING_BODY, COUNCIL, CITY, *_RECORDERS),
    stream=DISPUTE,
    offer=Offering(
        when=lambda dispute: dispute.awaits or not dispute.is_closed,
        author_test=lambda dispute, body, *_: body == dispute.awaits or not dispute.is_closed,
    ),
)
def state_position(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    statement: Annotated[
        Statement | None, Needed(both("phải ghi quan điểm", "State the position."))
    ] = None,
    documents: Documents = (),
    points: ProposedPoints | None = None,
) -> Receipt:
    """Record the position of the author's unit or organisation on a dispute.

    After the council's decision, this is how the organisation asked to follow up gives its answer.
    """
    if points is not None:
        # Only for its validation of `points`.
        _validate_and_get_figure(desk, season, desk.ledger.state(Dispute, season, dispute), points)
    body = desk.mandate.by.body
    of_council = desk.mandate.by.role in {Role.COUNCIL, Role.STANDING_BODY}
    is_answer = desk.ledger.state(Dispute, season, dispute).awaits == body
    receipt = desk.on(Dispute, season, dispute).decide(
        lambda state: state.state_position(
            body, statement=statement, documents=documents, points=points, of_council=of_council
        )
    )
    says = both(
        "đây là trả lời cuối cùng cho Hội đồng: việc này sẽ hết chờ, và trả lời không làm đổi điểm "
        "hay kết quả xét. Còn việc phải thực hiện thì hãy làm trước",
        "This is the final answer to the council, and changes no points or results. "
        "Carry out first whatever is still to be done.",
    )
    return receipt._replace(notices=(*receipt.notices, says)) if is_answer else receipt


@act(
    "dispute.withdraw",
    OF_DISPUTE + "/withdrawals",
    says="Rút ý kiến khác nhau",
    records="dispute.disagreement-withdrawn",
    about="dispute.council",
    may=(MEMBER,),
    stream=DISPUTE,
    offer=Offering(
        when=lambda d: d.may_be_withdrawn, author_test=lambda d, body, *_: d.brought_by == body
    ),
)
def withdraw(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    reason: ReasonText | None = None,
    document: Document | None = None,
) -> Receipt:
    """Withdraw a dispute that the author's unit raised or reopened."""
    return desk.on(Dispute, season, dispute).decide(
        lambda d: d.withdraw(desk.mandate.by.body, reason=reason, document=document)
    )


@act(
    "dispute.reserve",
    OF_DISPUTE + "/reservations",
    says="Bảo lưu ý kiến",
    records="dispute.opinion-reserved",
    about="dispute.council",
    may=(MEMBER,),
    stream=DISPUTE,
    offer=Offering(
        when=lambda dispute: dispute.matter,
        author_test=lambda dispute, body, *_: body not in dispute.reserved,
        meetings=AT_ANY_MEETING,
    ),
)
def reserve(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    meeting: MeetingCode | None = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Record that the author's unit maintains its dissenting opinion on a dispute."""
    meeting_state = meeting_named(desk, season, meeting)
    current = desk.ledger.state(Dispute, season, dispute)
    receipt = desk.on(Dispute, season, dispute).decide(
        lambda state: state.reserve_opinion(
            desk.mandate.by.body,
            reason=reason,
            meeting=meeting_state.stream if meeting_state else None,
        )
    )
    return _warn_if_meeting_precedes(desk, current, meeting_state, receipt)


def _warn_if_meeting_precedes(
    desk: Desk, dispute: Dispute, meeting: Meeting | None, receipt: Receipt
) -> Receipt:
    """Add a warning to the receipt if the meeting was held before the dispute was raised.

    This is not an error: a dispute raised at that meeting may have been entered later without
    naming the meeting.
    """
    arose = arose_on(desk.ledger, dispute) if meeting else date.min
    if meeting is None or meeting.held_on is None or meeting.held_on >= arose:
        return receipt
    says = both(
        f"cuộc họp đã chọn họp ngày {viet_day(meeting.held_on)}, trước ngày ý kiến được nêu "
        f"({viet_day(arose)}); chỉ đúng nếu ý kiến đã nêu tại cuộc họp đó mà ghi vào sổ sau",
        f"The meeting of {meeting.held_on} precedes the disagreement ({arose}). That is "
        "right only if it was raised there and entered later.",
    )
    return receipt._replace(notices=(*receipt.notices, says))


@act(
    "dispute.settle",
    OF_DISPUTE + "/settlements",
    says="Ghi nhận đã thống nhất ý kiến trong cụm, khối",
    records="dispute.disagreement-settled",
    about="dispute.council",
    may=(HEAD, DELEGATED),
    stream=DISPUTE,
    offer=Offering(when=lambda dispute: dispute.may_be_settled, meetings=AT_ANY_MEETING),
)
def settle(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    outcome: Annotated[
        Settlement | None, Needed(both("phải nêu kết quả thống nhất", "State what was agreed."))
    ] = None,
    points: Annotated[SettledPoints | None, NeededWhen("khi thống nhất một mức điểm")] = None,
    documents: Annotated[
        Documents,
        NeededWhen("khi đổi điểm ngoài cuộc họp thống nhất điểm, hoặc đã báo cáo Hội đồng"),
    ] = (),
    meeting: MeetingCode | None = None,
    with_deputy: WithDeputy = False,
    cited_numbers: CitedNumbers = None,
    for_other: ForOther = False,
    itemises: Itemises = None,
    other_matter: OtherMatter = False,
) -> Receipt:
    """Record that the cluster settled a dispute itself, without a council decision.

    If `points` differs from the scorecard, an adjustment is recorded in the same transaction,
    subject to the usual permissions and locks. Without `documents`, the adjustment cites the
    documents that the parties presented.

    An escalated dispute can be settled until the council votes or decides, but needs a document:
    `documents`, the command's source document, or the meeting's minutes.
    """
    meeting_state = meeting_named(desk, season, meeting)
    transaction = CombinedCommand(desk)
    state = desk.ledger.state(Dispute, season, dispute)
    if state.is_with_council and not documents:
        documents = _source_or_minutes(desk, meeting_state)
    matter = state.matter
    figure = _validate_and_get_figure(desk, season, state, points)
    changes_points = points is not None and points != figure
    if matter and state.may_be_settled and changes_points and not desk.faults:
        presented_documents = [
            paper for event in state.past for paper in evidence_documents(event.facts, None)
        ]
        # An adjustment names a meeting only if it is of the kind that agrees the scores.
        agrees_scores = meeting_state and meeting_state.kind == scoring_meeting(desk.scope.rules)
        transaction.add_command(
            "scorecard.adjust", (), unit=matter.unit, criterion=matter.criterion, points=points,
            seen=figure, reason=outcome or "-",
            documents=documents or [*dict.fromkeys(presented_documents)],
            meeting=meeting if agrees_scores else None,
            with_deputy=with_deputy, cited_numbers=cited_numbers, for_other=for_other,
            itemises=itemises, other_matter=other_matter,
        )  # fmt: skip
    decision = partial(
        Dispute.settle, outcome=outcome, meeting=meeting_state.stream if meeting_state else None,
        points=points, documents=documents,
    )  # fmt: skip
    with transaction.part() as part:
        part.decide(Dispute, state.stream, decision)
    receipt = _warn_if_meeting_precedes(desk, state, meeting_state, transaction.record())
    notices = _settlement_notices(desk, state, points, figure)
    return receipt._replace(notices=(*receipt.notices, *notices))


def _source_or_minutes(desk: Desk, meeting: Meeting | None) -> tuple[DocumentRef, ...]:
    """Return the command's source document, or else the meeting's minutes; () if it has neither."""
    if desk.mandate.source:
        return (desk.mandate.source,)
    for event in meeting.past if meeting else ():
        if type(event.facts) is MeetingHeld and event.facts.minutes:
            return (event.facts.minutes,)
    return ()


def _settlement_notices(
    desk: Desk, dispute: Dispute, points: Decimal | None, figure: Decimal | None
) -> Iterator[str]:
    """Yield warnings about what a settlement leaves unchanged.

    `points` are the agreed points, and `figure` those that the scorecard had.
    """
    matter = dispute.matter
    if points is None and figure is not None and dispute.claimed not in {None, figure}:
        yield both(
            f"không ghi mức điểm đã thống nhất, nên phiếu vẫn giữ {viet(figure)} điểm",
            f"No agreed points were given, so the scorecard keeps {figure}.",
        )
    if outside_fact(dispute, desk.ledger.journal.below):
        yield both(
            "việc do nơi khác ghi vẫn giữ nguyên; muốn nơi đó xem lại thì báo cáo Hội đồng",
            "Another body's record stays as it is. To have it reviewed, escalate to the council.",
        )
    elif matter and matter.kind in {"RANKING", "ELIGIBILITY"}:
        yield both(
            "việc thống nhất không làm đổi thứ hạng hay kết quả xét; muốn đổi thì điều chỉnh "
            "điểm, hoặc báo cáo Hội đồng",
            "Settling changes no rank or result. For that, adjust the points or escalate.",
        )
    elif matter and (matter.level or matter.role):  # about a nomination or next season's leaders
        yield both(
            "nếu cụm, khối thống nhất chọn đơn vị khác, hãy ghi tiếp việc đó",
            "If the cluster agreed on another unit, record that next.",
        )


@act(
    "dispute.escalate",
    OF_DISPUTE + "/escalations",
    says="Báo cáo Hội đồng về ý kiến khác nhau",
    records="dispute.disagreement-escalated",
    about="dispute.council",
    may=(HEAD, DELEGATED, STANDING_BODY),
    stream=DISPUTE,
    then=("dispute.record-ballot", "dispute.decide"),
    offer=Offering(when=lambda dispute: dispute.is_with_cluster),
)
def escalate(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    reason: Reason = None,
    document: Document | None = None,
) -> Receipt:
    """Escalate a dispute to the council for a decision.

    The council's secretariat may do so if the cluster's head has not. The same transaction freezes
    the hearing file, a snapshot of the case just before the escalation. The command checks the
    version of every stream from which the file was computed. Findings on procedure are exempt,
    because they state the journal position at which they were computed.
    """
    actor = desk.mandate.by
    is_secretariat = actor.role is Role.STANDING_BODY
    stream = DISPUTE.format(season=season, dispute=dispute)
    journal, cluster = desk.ledger.journal, desk.scope.cluster
    desk.ledger.cache.expect_complete(recount_for=desk.mandate)  # raises if events were deleted
    last_position, _ = journal.head()
    findings = None
    if cluster:
        findings = procedure_findings(
            stream, partial(JournalUpToCut, journal), cluster, last_position, desk.mandate.on
        )
    hearing = prepare_hearing(stream, journal.histories, findings)

    def decision(state: Dispute) -> Sequence[Decision]:
        escalation = state.escalate(
            desk.mandate.on_behalf_of or actor.body,
            "STANDING_BODY" if is_secretariat else "HEAD",
            reason=reason,
            document=document,
        )
        if hearing is None:  # the dispute was raised only after the file was prepared
            raise StreamChanged("ý kiến vừa được nêu", stream=stream)
        file, sha256, _ = hearing
        # The second event refers to the first, so it is a function of the first's position.
        return escalation, lambda first: state.freeze_hearing_file(file, sha256, escalated=first)

    return desk.record(
        [Act(Dispute, stream, decision)],
        relies_on=hearing.versions if hearing else None,
    )


@act(
    "dispute.record-ballot",
    OF_DISPUTE + "/ballots",
    says="Ghi kết quả biểu quyết của Hội đồng",
    records="dispute.ballot-recorded",
    about="dispute.council",
    may=(COUNCIL, STANDING_BODY),
    stream=DISPUTE,
    then=("dispute.decide",),
    offer=Offering(when=lambda dispute: dispute.can_record_ballot, meetings=IN_SESSION),
)
def record_ballot(  # noqa: PLR0913 — each is a field of the body
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    motion: CouncilMotion | None = None,
    votes: MembersVotes = (),
    ballot: Annotated[
        GivenBallot | None, NeededWhen("khi không ghi ý kiến của từng thành viên")
    ] = None,
    meeting: MeetingCode | None = None,
    document: Document | None = None,
    dissent: Dissent | None = None,
) -> Receipt:
    """Record the vote of all council members on a dispute; absentees vote in writing.

    A vote with no session, no quorum or missing members is still recorded, and shown as such. So is
    a vote with no `motion`, but the decision cannot then be checked against it.
    """
    require_registered(desk, (v.unit for v in votes), "votes")
    current = desk.state(Dispute, DISPUTE.format(season=season, dispute=dispute))
    meeting_state = deciding_session(desk, season, meeting, current)
    session = None
    if meeting_state:
        units = {workplace.member: workplace.unit for workplace in meeting_state.workplaces}
        session = CouncilSession(
            meeting_state.stream,
            meeting_state.members,
            meeting_state.quorate,
            meeting_state.quorum_of,
            units,
        )
    figure = _points_replaced_by_motion(desk, season, current, motion) if motion else None
    receipt = desk.decide(
        Dispute,
        current.stream,
        lambda state: state.record_ballot(
            votes=votes,
            ballot=ballot,
            session=session,
            document=document,
            dissent=dissent,
            motion=motion,
            figure=figure,
        ),
        relies_on={meeting_state.stream: meeting_state.version} if meeting_state else None,
    )
    if motion is None:
        says = both(
            "chưa ghi phương án biểu quyết, nên sổ không cho biết các thành viên đồng ý điều gì",
            "No motion is recorded, so the ledger cannot say what the members voted for.",
        )
        return receipt._replace(notices=(*receipt.notices, says))
    return warn_if_vote_differs(receipt, current)


def deciding_session(desk: Desk, season: str, code: str | None, dispute: Dispute) -> Meeting | None:
    """Return the council meeting with this code, or None if the command names no meeting.

    Adds a validation error if the meeting was held before the dispute was raised.
    """
    meeting = meeting_named(desk, season, code, MeetingKind.COUNCIL)
    if meeting and meeting.held_on and dispute.opening_event:
        arose = arose_on(desk.ledger, dispute)
        desk.faults.check(
            meeting.held_on >= arose,
            both(
                f"phiên họp ngày {viet_day(meeting.held_on)} diễn ra trước khi có ý kiến này (ngày "
                f"{viet_day(arose)}, sự kiện số {dispute.opening_event.position}); "
                f"hãy chọn phiên họp từ "
                "ngày đó trở đi, hoặc không nêu phiên họp",
                f"The session of {meeting.held_on} precedes the disagreement ({arose}, event "
                f"{dispute.opening_event.position}). Name a later session, or none.",
            ),
            under=DISPUTE_CLAUSE,
            field="meeting",
        )
    return meeting


def _points_replaced_by_motion(
    desk: Desk, season: str, dispute: Dispute, motion: Motion
) -> Decimal | None:
    """Return the current points that a council motion would replace; None if it sets no points.

    Adds a validation error unless the motion proposes exactly one of: valid points, an outcome, or
    sending the dispute back.
    """
    proposals = [motion.points, motion.outcome, motion.back]
    desk.faults.check(
        sum(proposal is not None for proposal in proposals) == 1,
        both(
            "phương án biểu quyết là một mức điểm, một hướng giải quyết, hoặc trả lại; hãy chọn "
            "một",
            "A motion is a number of points, an outcome, or sending back. Choose one.",
        ),
        under=DISPUTE_CLAUSE,
        field="motion",
    )
    if motion.points is None:
        return None
    return _validate_and_get_figure(desk, season, dispute, motion.points, "motion")


def _validate_and_get_figure(
    desk: Desk, season: str, dispute: Dispute, points: Decimal | None, *path: str
) -> Decimal | None:
    """Return the disputed criterion's current points, and validate the proposed `points`.

    Returns None if the dispute is not about a criterion with points on a scorecard. If `points` is
    not allowed, adds a validation error at the field path `path`.
    """
    if dispute.matter is None:
        return None
    card = desk.state(Scorecard, CARD_STREAM.format(season=season, unit=dispute.matter.unit))
    criterion = dispute.matter.criterion or ""
    card = with_groups(desk, card, [criterion] if criterion else [])
    with desk.faults.at(*path):
        if points is not None and not card.has_criterion_or_group(criterion):
            says = both(
                "ý kiến này không nói về điểm của một tiêu chí; hãy để trống mức điểm",
                "This disagreement is not about a criterion's points. Omit them.",
            )
            raise Refused(says, under=DISPUTE_CLAUSE, field="points")
        if points is not None:
            card.check_points(criterion, points)
    return card.figure(criterion, Layer.COUNCIL) if card.has_criterion_or_group(criterion) else None


def warn_if_vote_differs(receipt: Receipt, before: Dispute) -> Receipt:
    """Add a warning to the receipt if the council's vote and decision now contradict each other.

    `before` is the dispute's state before the receipt's events.
    """
    payloads = [recorded.facts for recorded in receipt.events]
    ballot = next((e for e in payloads if isinstance(e, CouncilBallotRecorded)), before.ballot)
    decision = next((e for e in payloads if isinstance(e, CouncilDecisionIssued)), before.decision)
    if ballot is None or decision is None or not ballot.is_contradicted_by(decision):
        return receipt
    says = both(
        f"quyết định khác với kết quả biểu quyết: {ballot.motion_words()}",
        "The decision differs from the motion that was voted on.",
    )
    return receipt._replace(notices=(*receipt.notices, says))


@act(
    "dispute.send-back",
    OF_DISPUTE + "/returns",
    says="Trả lại ý kiến khác nhau để làm rõ",
    records="dispute.disagreement-sent-back",
    about="dispute.council",
    may=(COUNCIL,),
    stream=DISPUTE,
    offer=Offering(when=lambda dispute: dispute.is_with_council, meetings=IN_SESSION),
)
def send_back(
    desk: Desk,
    season: SeasonCode,
    dispute: Code,
    *,
    question: Annotated[
        Clarification | None,
        Needed(both("phải nêu điều cần làm rõ", "State what must be clarified.")),
    ] = None,
    due: Annotated[
        ReportBy | None,
        Needed(both("phải nêu hạn báo cáo lại", "Give the day by which to report back.")),
    ] = None,
    meeting: MeetingCode | None = None,
    document: Document | None = None,
) -> Receipt:
    """Send a dispute back for clarification; the cluster then settles it or escalates it again."""
    session = deciding_session(desk, season, meeting, desk.ledger.state(Dispute, season, dispute))
    session_stream = session.stream if session else None
    return desk.on(Dispute, season, dispute).decide(
        lambda state: state.send_back(
            question=question,
            due=due,
            on=desk.mandate.on,
            meeting=session_stream,
            document=document,
        )
    )
