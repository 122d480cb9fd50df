"""Commands for disputes (ý kiến khác nhau): a cluster's members raise them, the council rules.

A member may dispute, for example, the points for a criterion. The cluster either settles the
dispute itself or escalates it to the council, whose decision can change points, nominations or next
season's leaders. The subject of a dispute is called its "matter".
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import partial
from typing import Annotated, Any

from pydantic import BeforeValidator, create_model

from ledger.acts.act import Desk, act
from ledger.acts.awarding.awards import must_be_award
from ledger.acts.combined import Combined
from ledger.acts.faults import at_places
from ledger.acts.judging import would_record
from ledger.acts.lookups import (
    meeting_named,
    new,
    of_cluster,
    require_not_before,
    require_registered,
    with_groups,
)
from ledger.acts.needed import Needed, NeededWhen, Paper, Reason, Seen
from ledger.acts.offering import AT_ANY_MEETING, IN_SESSION, Offering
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
from ledger.acts.scoring.determining import CitedForUnit, Withdrawals, determining
from ledger.acts.scoring.repeated_cuts import (
    OtherMatter,
    PointCut,
    places_of_cited,
    refuse_repeated,
)
from ledger.acts.scoring.scorecards import CARD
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
    Effect,
    Kind,
    MembersVotes,
    Motion,
)
from ledger.aggregates.dispute.terms import (
    KINDS,
    OUTCOMES,
    OUTSIDE_FACTS,
    UNREFERRED,
    ChosenLevel,
    ChosenUnit,
    ClaimedPoints,
    Clarification,
    CouncilOutcome,
    DisputedAt,
    DisputeKind,
    Dissent,
    InsteadUnit,
    ProposedPoints,
    ReportBy,
    SettledPoints,
    Settlement,
    Statement,
    Unreferred,
)
from ledger.aggregates.meeting import Meeting, MeetingHeld, MeetingKind
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Layer, Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.terms import ForOther
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Receipt
from ledger.journal.journal import Decided as Decision
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.fields import ORDERED, Called, blank_counts
from ledger.kernel.refusals import Conflict, Moved, OutOfRange, Refused
from ledger.kernel.terms import (
    Addressees,
    ClusterCode,
    CriterionCode,
    CriterionPoints,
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
from ledger.kernel.values import Code, Value, viet, viet_day
from ledger.projections.criteria import with_group
from ledger.projections.history import units_of
from ledger.questions.disagreements.dispute_list import arose_on
from ledger.questions.disagreements.disputed import only_fact, outside_fact
from ledger.questions.disagreements.hearing import papers, prepare_hearing, procedure_heard
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.disagreements.remedies import (
    DisputeRemedy,
    Parts,
    Ruling,
    TieRemedy,
    remedy_of,
)
from ledger.questions.disagreements.ties import outcome_by_order
from ledger.questions.organising.coming_season import coming_season, opened_after
from ledger.questions.organising.season_streams import season_of
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.questions.working_year.dossier import Upto
from ledger.rulebook.leadership import LeadingRole
from ledger.rulebook.regulation import NominatedLevel
from ledger.rulebook.steps import asks_for_report, scoring_meeting
from ledger.rulebook.total_line import TOTAL_LINE

DISPUTE = Dispute.stream_template
OF_DISPUTE = "seasons/{season}/disputes/{dispute}"
COLLECTIVE = clause_about("dispute.council")
_RECORDERS = (
    OFFICE, FINANCE, INSPECTORATE, PARTY_ORG_COMMITTEE, PARTY_INSPECTION, PARTY_COMMITTEE, DISTRICT,
    SCORER,
)  # fmt: skip
"""The other organisations whose scores, ratings and documents can be disputed."""


def _with_zero_counts(ballot: object) -> object:
    """Default the vote counts that a request omits to 0; in a stored ballot they mean unknown."""
    return dict.fromkeys(blank_counts(Ballot), 0) | ballot if isinstance(ballot, dict) else ballot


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
    offer=Offering(meetings=AT_ANY_MEETING, creates=("dispute",), numbered="YK"),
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
    of_cluster(desk, [unit] if unit else [], "unit")
    of_cluster(desk, [instead] if instead else [], "instead")
    matter = DisputeMatter(
        raised_by=desk.mandate.by.body, kind=kind, unit=unit, criterion=criterion, level=level,
        instead=instead, role=role,
    )  # fmt: skip
    if not desk.replays:  # a stored dispute may have a field of another kind
        _must_fit_kind(desk, kind, {**dict(matter), "claimed": claimed, "disputed": disputed})
    card = desk.state(Scorecard, CARD.format(season=season, unit=unit))
    is_about_points = kind == "SCORE" or claimed is not None
    submissions = [
        event
        for event in card.past
        if is_about_points and isinstance(event.facts, SelfScoreSubmitted)
    ][:1]
    for earlier in (*submissions, *_disputed_event(desk, season, card, disputed)):
        require_not_before(desk, earlier)
    if criterion is not None and not (criterion == TOTAL_LINE and card.leaves):
        _must_be_scored(desk, season, card, unit, criterion, kind)
    if claimed is not None and abs(claimed) > card.scale.top:
        says = both(
            f"điểm đề nghị {viet(claimed)} vượt quá {viet(card.scale.top)} điểm của cả phiếu",
            f"The claim of {claimed} exceeds the scorecard's maximum, {card.scale.top}.",
        )
        desk.faults.add(OutOfRange(says, under=clause_about("criteria.scale"), field="claimed"))
    card, notices = with_groups(desk, card, [criterion] if criterion else []), []
    leaf = card.leaf_or_group(criterion) if criterion and card.has(criterion) else None
    figure = card.figure(criterion, Layer.COUNCIL) if criterion and leaf else None
    if leaf and leaf.type == "penalty" and claimed and claimed > 0:
        notices.append(
            both(
                f"tiêu chí {criterion} là điểm trừ, nên sổ hiểu là trừ {viet(claimed)} điểm",
                f"{criterion} is a penalty, so the claim is read as a deduction of {claimed}.",
            )
        )
        claimed = -claimed
    if kind == "ELIGIBILITY" and not disputed and unit == matter.raised_by:
        fact = only_fact(desk.ledger.reckoning(), season, matter.raised_by, desk.mandate.on)
        disputed = fact.position if fact else None
        notices += [_assumed_fact_notice(fact)] if fact else []
    if kind == "LEADERSHIP":
        matter = _with_leader(desk, season, cluster, matter)
    if level:
        notices += _nomination_notices(desk, season, matter, level)
    meeting_state = meeting_named(desk, season, meeting)
    receipt = desk.on(Dispute, season, code).decide(
        new(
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
        new_dispute = Dispute.folded(Dispute.stream_id(season, code), receipt.events[:1])
        notices.append(_assumed_fact_notice(outside_fact(new_dispute, desk.ledger.journal.below)))
    return receipt._replace(notices=(*receipt.notices, *notices))


def _must_fit_kind(desk: Desk, kind: Kind, fields: Mapping[str, object]) -> None:
    """Add a validation error for each given field that does not apply to this kind of dispute.

    A SCORE dispute may also name the change that it contests, although its form does not ask.
    """
    allowed_fields = {*KINDS[kind].takes, *(["disputed"] if kind == "SCORE" else [])}
    for name in sorted(
        fields.keys() - allowed_fields - {"raised_by", "kind", "unit", "for_season"}
    ):
        says = both(
            f"ý kiến về {KINDS[kind].name} không có mục này; hãy để trống",
            f"A disagreement of the kind {kind} does not take this field.",
        )
        desk.faults.check(
            fields[name] is None, says, under=COLLECTIVE, field=name, code="not-taken"
        )


def _disputed_event(
    desk: Desk, season: str, card: Scorecard, position: int | None
) -> list[AnyRecorded]:
    """Load the event at `position`, as a list of one; empty if absent or invalid.

    Adds a validation error unless the event is on the unit's scorecard, or is a rating, reprimand
    or disciplinary record about the unit in this season.
    """
    if position is None:
        return []
    event = desk.ledger.journal.at(position, "disputed")
    is_outside = event.topic.startswith(OUTSIDE_FACTS) and card.code(2) in units_of(event)
    fits = desk.faults.check(
        event.stream == card.stream or (is_outside and season_of(event.stream) == season),
        both(
            f"sự kiện số {position} không thuộc phiếu của đơn vị, cũng không phải là xếp loại, "
            "phê bình hay kỷ luật đối với đơn vị trong năm này",
            f"Event {position} is not about this unit in this season.",
        ),
        under=COLLECTIVE,
        field="disputed",
    )
    return [event] if fits else []


def _assumed_fact_notice(fact: AnyRecorded | None) -> str:
    """Return a Vietnamese notice of which event an eligibility dispute is assumed to be about.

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
    coming, role = coming_season(desk.ledger, season), matter.role or "HEAD"
    next_season = opened_after(desk.ledger, season)
    next_cluster = coming.clusters.get(cluster)
    year = next_season.code(1) if next_season else coming.code
    candidate = (
        next_cluster.leaders.get(role)
        if next_cluster and role not in next_cluster.staying
        else None
    )
    unit = matter.unit or (None if candidate == matter.instead else candidate)
    return matter.model_copy(update={"role": role, "for_season": year, "unit": unit})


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
    criteria_sets = [table for table in desk.states(CriteriaSet, streams) if table.latest]
    codes = {
        row.code
        for table in criteria_sets
        if unit is None or table.covers(unit)
        for row in table.sets[table.latest].criteria
    }
    desk.faults.check(
        criterion in {*codes, *card.leaves} or (kind == "CRITERION" and not criteria_sets),
        both(
            f"không có tiêu chí {criterion} trong bảng tiêu chí của "
            f"{f'đơn vị {unit}' if unit else 'cụm, khối'}",
            f"There is no criterion {criterion}.",
        ),
        under=COLLECTIVE,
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
        left_to=lambda dispute, body, *_: body == dispute.awaits or not dispute.is_closed,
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
        _figure_replaced(desk, season, desk.ledger.state(Dispute, season, dispute), points)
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
        when=lambda d: d.may_be_withdrawn, left_to=lambda d, body, *_: d.brought_by == body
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
        left_to=lambda dispute, body, *_: body not in dispute.reserved,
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
        lambda state: state.reserve(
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
    transaction = Combined(desk)
    state = desk.ledger.state(Dispute, season, dispute)
    if state.is_with_council and not documents:
        minutes = (
            event.facts.minutes
            for event in (meeting_state.past if meeting_state else ())
            if type(event.facts) is MeetingHeld
        )
        documents = (*filter(None, (desk.mandate.source, *minutes)),)[:1]
    matter, figure = state.matter, _figure_replaced(desk, season, state, points)
    if matter and state.may_be_settled and points not in {None, figure} and not desk.faults:
        party_papers = [paper for event in state.past for paper in papers(event.facts, None)]
        transaction.put(
            "scorecard.adjust", (), unit=matter.unit, criterion=matter.criterion, points=points,
            seen=figure, reason=outcome or "-",
            documents=documents or [*dict.fromkeys(party_papers)],
            meeting=(
                meeting
                if meeting_state and meeting_state.kind == scoring_meeting(desk.scope.rules)
                else None
            ),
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
    elif matter and (matter.level or matter.role):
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
    registered_only = actor.role is Role.STANDING_BODY
    stream = DISPUTE.format(season=season, dispute=dispute)
    journal, cluster = desk.ledger.journal, desk.scope.cluster
    desk.ledger.kept.expect_complete(recount_for=desk.mandate)
    head, _ = journal.head()
    findings = (
        procedure_heard(stream, partial(Upto, journal), cluster, head, desk.mandate.on)
        if cluster
        else None
    )
    hearing = prepare_hearing(stream, journal.histories, findings)

    def decision(state: Dispute) -> Sequence[Decision]:
        escalation = state.escalate(
            desk.mandate.on_behalf_of or actor.body,
            "STANDING_BODY" if registered_only else "HEAD",
            reason=reason,
            document=document,
        )
        if hearing is None:
            raise Moved("ý kiến vừa được nêu", stream=stream)
        file, sha256, _ = hearing
        return escalation, lambda first: state.freeze(file, sha256, escalated=first)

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
    offer=Offering(when=lambda dispute: dispute.votable, meetings=IN_SESSION),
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
    meeting_state = _session(desk, season, meeting, current)
    units = (
        {workplace.member: workplace.unit for workplace in meeting_state.workplaces}
        if meeting_state
        else {}
    )
    session = (
        CouncilSession(
            meeting_state.stream,
            meeting_state.members,
            meeting_state.quorate,
            meeting_state.quorum_of,
            units,
        )
        if meeting_state
        else None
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
    return _warn_if_vote_differs(receipt, current)


def _session(desk: Desk, season: str, code: str | None, dispute: Dispute) -> Meeting | None:
    """Return the council meeting with this code, or None if the command names no meeting.

    Adds a validation error if the meeting was held before the dispute was raised.
    """
    meeting = meeting_named(desk, season, code, MeetingKind.COUNCIL)
    if meeting and meeting.held_on and dispute.arose:
        arose = arose_on(desk.ledger, dispute)
        desk.faults.check(
            meeting.held_on >= arose,
            both(
                f"phiên họp ngày {viet_day(meeting.held_on)} diễn ra trước khi có ý kiến này (ngày "
                f"{viet_day(arose)}, sự kiện số {dispute.arose.position}); hãy chọn phiên họp từ "
                "ngày đó trở đi, hoặc không nêu phiên họp",
                f"The session of {meeting.held_on} precedes the disagreement ({arose}, event "
                f"{dispute.arose.position}). Name a later session, or none.",
            ),
            under=COLLECTIVE,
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
    desk.faults.check(
        [motion.points, motion.outcome, motion.back].count(None) == len(Motion.model_fields) - 1,
        both(
            "phương án biểu quyết là một mức điểm, một hướng giải quyết, hoặc trả lại; hãy chọn "
            "một",
            "A motion is a number of points, an outcome, or sending back. Choose one.",
        ),
        under=COLLECTIVE,
        field="motion",
    )
    if motion.points is None:
        return None
    return _figure_replaced(desk, season, dispute, motion.points, "motion")


def _figure_replaced(
    desk: Desk, season: str, dispute: Dispute, points: Decimal | None, *path: str
) -> Decimal | None:
    """Return the disputed criterion's current points, and validate the proposed `points`.

    Returns None if the dispute is not about a criterion with points on a scorecard. If `points` is
    not allowed, adds a validation error at the field path `path`.
    """
    if dispute.matter is None:
        return None
    card = desk.state(Scorecard, CARD.format(season=season, unit=dispute.matter.unit))
    criterion = dispute.matter.criterion or ""
    card = with_groups(desk, card, [criterion] if criterion else [])
    with desk.faults.at(*path):
        if points is not None and not card.has(criterion):
            says = both(
                "ý kiến này không nói về điểm của một tiêu chí; hãy để trống mức điểm",
                "This disagreement is not about a criterion's points. Omit them.",
            )
            raise Refused(says, under=COLLECTIVE, field="points")
        if points is not None:
            card.check_points(criterion, points)
    return card.figure(criterion, Layer.COUNCIL) if card.has(criterion) else None


def _warn_if_vote_differs(receipt: Receipt, before: Dispute) -> Receipt:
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
    session = _session(desk, season, meeting, desk.ledger.state(Dispute, season, dispute))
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
        when_under=lambda dispute, rules: dispute.is_decidable(needs_report=asks_for_report(rules)),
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
    cluster_units = of_cluster(desk, (line.unit for line in effects), "effects")
    of_cluster(desk, [chosen] if chosen else [], "chosen")
    require_registered(desk, voters_from, "voters_from")
    current = desk.state(Dispute, DISPUTE.format(season=season, dispute=dispute))
    session = _session(desk, season, meeting, current)
    effects = tuple(_with_seen(desk, season, line) for line in effects)
    lines = [
        Effect(
            unit=line.unit,
            criterion=line.criterion,
            before=line.seen,
            after=line.points,
            itemises=line.itemises,
        )
        for line in effects
    ]
    units = tuple(dict.fromkeys(line.unit for line in effects if line.unit in cluster_units))
    leaders = Leaders(desk.ledger.reckoning(), desk.ledger.state(Season, season), desk.mandate.on)
    cards = list[Act[Scorecard]]()
    relies_on = dict[str, int]()
    for index, reprimand in enumerate(reprimands):
        says = both(
            f"quyết định không nêu điểm nào của {reprimand.unit}",
            f"The decision sets no points of {reprimand.unit}.",
        )
        desk.faults.check(reprimand.unit in units, says, path=("reprimands", index, "unit"))
    withdrawal_units = {
        event.position: event.facts.concerns() for event in desk.ledger.journal.chosen(withdrawals)
    }
    for unit in units:
        unit_lines = {
            line.criterion: (index, line) for index, line in enumerate(effects) if line.unit == unit
        }
        places = places_of_cited(
            season, (reprimand for reprimand in reprimands if reprimand.unit == unit)
        )
        cuts = [
            PointCut(line.criterion, line.seen, line.points, reasons, [document], places=places)
            for _, line in unit_lines.values()
            if not (other_matter or line.itemises)
        ]
        refuse_repeated(desk, desk.state(Scorecard, Scorecard.stream_id(season, unit)), cuts)
        decision, versions = determining(
            desk, unit, [line for _, line in unit_lines.values()],
            reprimands={
                index: reprimand for index, reprimand in enumerate(reprimands)
                if reprimand.unit == unit
            },
            withdrawals=_withdrawals_for(unit, units, withdrawals, withdrawal_units),
            document=document, reason=reasons, for_other=for_other, dispute=current.stream,
            itemises={code: line.itemises for code, (_, line) in unit_lines.items()},
        )  # fmt: skip
        card_decision = at_places(
            decision, "lines", [("effects", index) for index, _ in unit_lines.values()]
        )
        cards.append(Act(Scorecard, Scorecard.stream_id(season, unit), card_decision))
        relies_on |= versions
    after = leaders.read
    with suppress(Refused, Conflict):  # reported later, with the decision's other errors
        after = after.supposing(would_record(desk.ledger.journal, cards, desk.mandate))
    ruling = Ruling(
        outcome, lines, order, chosen, session.stream if session else None, chosen_level
    )
    parts = Parts()
    notices = list[str]()
    referee, applies_fact = None, False
    if matter := current.matter:
        context = leaders, desk.scope.cluster, current, matter
        remedy = TieRemedy(*context) if order else remedy_of(*context)
        ruling = _validate_ruling(desk, remedy, _with_group_outcome(remedy, ruling, after))
        if document and reasons and not desk.faults:
            parts = remedy.parts(ruling._replace(document=document, reason=reasons))
            desk.faults.check(
                parts or not order,
                both(
                    "quy định không giao Hội đồng xếp thứ tự",
                    "The regulation does not let the council set an order.",
                ),
                field="order",
            )
        if order and isinstance(remedy, TieRemedy) and remedy.result:
            relies_on = {entry.card.stream: entry.card.version for entry in remedy.result.staying}
        referee, applies_fact = remedy.referee(ruling, after), remedy.applies_fact
        notices += _no_change_notices(remedy, ruling, parts)
    decision_act = Act(
        Dispute,
        current.stream,
        lambda state: state.decide(
            lines,
            document=document,
            reasons=reasons,
            outcome=ruling.outcome,
            ballot=ballot,
            dissent=dissent,
            meeting=ruling.meeting,
            voters_from=voters_from,
            needs_report=asks_for_report(desk.scope.rules),
            fact_of=referee,
            unreferred=unreferred,
            chosen=ruling.chosen,
            chosen_level=ruling.level,
            applies_fact=applies_fact,
            carried_out=bool(parts and not order),
        ),
    )
    parts = [replace(part, caused_by=0) for part in parts]
    receipt = desk.record([decision_act, *cards, *parts], relies_on=relies_on)
    notices = notices or [
        _interpretation_notice(receipt.events[0].facts, order, is_named=outcome is not None)
    ]
    notices += _uncited_reprimand_notices(after, season, lines, reprimands)
    return _warn_if_vote_differs(
        receipt._replace(notices=(*receipt.notices, *filter(None, notices))), current
    )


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
    for paper in reprimands_in(reckoning, season, units) if units else ():
        if paper.state == "UNAPPLIED" and paper.belongs_to == season:
            yield both(
                f"quyết định giảm điểm của {paper.unit} mà không dẫn {paper.document.printed}, "
                "nên văn bản đó vẫn chưa được áp dụng",
                f"The decision lowers {paper.unit} without citing {paper.document.printed}, "
                "which is therefore still unapplied.",
            )


def _with_group_outcome(remedy: DisputeRemedy, ruling: Ruling, after: Reckoning) -> Ruling:
    """Infer that a claim on a group or the total is accepted, if decided criteria add up to it."""
    code, claimed_points = remedy.matter.criterion, remedy.state.claimed
    if (
        ruling.outcome
        or not code
        or claimed_points is None
        or all(e.before == e.after for e in ruling.effects)
    ):
        return ruling
    card = with_group(after, after.state(Scorecard, remedy.season, remedy.unit), code)
    is_met = code in card.groups and card.figure(code, Layer.COUNCIL) == claimed_points
    return ruling._replace(outcome="ACCEPTED") if is_met else ruling


def _validate_ruling(desk: Desk, remedy: DisputeRemedy, ruling: Ruling) -> Ruling:
    """Validate the council's ruling against the dispute, and infer its outcome if none is given.

    The outcome follows from the points, the tie-break order, or the chosen unit or award. Adds
    validation errors if these do not fit the dispute or the stated outcome.
    """
    matter, outcome, chosen_unit = remedy.matter, ruling.outcome, ruling.chosen
    if ruling.effects and not (outcome or ruling.order or chosen_unit):
        outcome = remedy.outcome_by_points(ruling.effects)
    if ruling.order and isinstance(remedy, TieRemedy):
        tied_units = remedy.tied
        says = both(
            f"hãy xếp đủ {', '.join(tied_units)}, mỗi đơn vị một lần, và không đổi điểm cùng lúc",
            f"List each of {', '.join(tied_units)} once, "
            "and change no points in the same decision.",
        )
        says = (
            says
            if tied_units
            else both(
                "ý kiến này không về các đơn vị ngang nhau ở suất cuối",
                "This disagreement is not about units that tie for the last slot.",
            )
        )
        fits = not ruling.effects and sorted(ruling.order) == sorted(tied_units)
        desk.faults.check(fits, says, under=COLLECTIVE, field="order")
        outcome = outcome or outcome_by_order(matter, ruling.order)
    if level := ruling.level:
        says = both(
            "chỉ nêu khi Hội đồng chuyển đơn vị đang được suy tôn sang một mức khen khác",
            "Give this only if the council moves the nominee to another award.",
        )
        is_other = level in desk.scope.rules.rank and matter.level not in {None, level}
        fits = is_other and bool(matter.unit) and outcome != "STANDS"
        desk.faults.check(fits, says, field="chosen_level")
        chosen_unit = None if chosen_unit == matter.unit else chosen_unit
        outcome = outcome or (None if chosen_unit else "OTHERWISE")
    if chosen_unit:
        follows = remedy.outcome_by(chosen_unit)
        says = both(
            f"chọn {chosen_unit} là {OUTCOMES[follows]}; hãy sửa kết quả, hoặc để trống đơn vị",
            f"Choosing {chosen_unit} means the outcome {follows}. "
            "Change the outcome, or omit the unit.",
        )
        if not (chooses := "instead" in KINDS[matter.kind].takes):
            says = both(
                f"ý kiến về {matter.subject} không chọn đơn vị nào; hãy để trống",
                "This kind of disagreement chooses no unit. Omit it.",
            )
        desk.faults.check(chooses and outcome in {None, follows}, says, field="chosen")
        outcome, chosen_unit = follows, chosen_unit if follows == "OTHERWISE" else None
    return ruling._replace(outcome=outcome, chosen=chosen_unit)


def _no_change_notices(remedy: DisputeRemedy, ruling: Ruling, parts: Parts) -> Iterator[str]:
    """Yield Vietnamese warnings where a council decision changes less than its author may expect.

    `parts` are the follow-up commands that the decision carries out.
    """
    matter = remedy.matter
    if ruling.outcome in {None, "STANDS"} and remedy.was_carried_out:
        yield both(
            "việc đã thi hành theo quyết định trước vẫn giữ nguyên; muốn đổi thì phải ghi rõ",
            "What was done under the earlier decision stays, unless you record a change.",
        )
    if matter.role and ruling.chosen and parts:
        yield both(
            "nếu quyết định còn phân công đơn vị khác, hãy ghi khi mở năm thi đua sau",
            "If the decision assigns other units too, record that when the next season is opened.",
        )
    if ruling.effects or parts or remedy.fact:
        return
    if isinstance(remedy, TieRemedy) and remedy.tied:
        yield both(
            "quyết định không nêu thứ tự xét của các đơn vị ngang nhau, nên kết quả xét chưa đổi",
            "The decision gives no order for the tied units, so the result has not changed.",
        )
    elif "instead" in KINDS[matter.kind].takes:
        if ruling.is_in_words:
            choice = "đơn vị hay mức khen" if matter.level else "đơn vị"
            yield both(
                f"chưa nêu {choice} Hội đồng chọn, nên sổ chưa đổi gì",
                "The council's choice is not named, so nothing changed.",
            )
        elif matter.role and ruling.outcome not in {None, "STANDS"}:
            yield both(
                "sổ không phân công thêm: đơn vị đã được phân công, hoặc năm sau không còn ở đây",
                "Nobody was assigned: the unit already is, or it leaves the cluster next season.",
            )
    elif ruling.outcome not in {None, "STANDS"} and matter.kind != "OTHER":
        yield both(
            "quyết định không nêu điểm, cũng không về việc nào đã ghi, nên số liệu chưa đổi",
            "The decision names no points and no recorded event, so nothing changed.",
        )


def _interpretation_notice(
    decision: CouncilDecisionIssued, order: Sequence[str], *, is_named: bool
) -> str:
    """Return a Vietnamese notice of how an ambiguous council decision was interpreted, or "".

    `is_named` is whether the request stated the outcome explicitly.
    """
    unit, is_score = decision.matter.raised_by, decision.matter.kind == "SCORE"
    if is_score and not (decision.effects or is_named):
        return both(
            "chưa ghi mức điểm, nên sổ ghi là Hội đồng giữ nguyên điểm",
            "No points were given, so the council is recorded as keeping the points.",
        )
    if is_score and decision.referred_to:
        return both(
            f"sổ ghi là Hội đồng đề nghị {decision.referred_to} xem xét lại văn bản của nơi đó; "
            f"nếu không phải vậy, hãy đánh dấu «{UNREFERRED}»",
            f"The council is recorded as asking {decision.referred_to} to review its document. "
            "If it did not, set unreferred.",
        )
    if decision.outcome == "ACCEPTED" and unit in order[-1:]:
        return both(
            f"quyết định chấp nhận ý kiến của {unit}, mà xếp đơn vị đó sau cùng",
            f"The decision accepts the claim of {unit}, yet puts that unit last.",
        )
    if decision.outcome == "STANDS" and not (is_named or decision.effects):
        return both(
            "chưa ghi kết quả, nên sổ ghi là Hội đồng không chấp nhận ý kiến",
            "No outcome was given, so the council is recorded as rejecting the disagreement.",
        )
    return ""


def _with_seen(desk: Desk, season: str, line: Decided) -> Decided:
    """Fill in a decided criterion's `seen` (the expected current points) where it may be omitted.

    It may be omitted if the points are unchanged and the cluster has not finished the scorecard.
    """
    if line.seen is not None:
        return line
    card = with_groups(desk, desk.ledger.state(Scorecard, season, line.unit), [line.criterion])
    is_kept = line.points == card.figure(line.criterion, Layer.COUNCIL)
    is_open = not card.is_determinable(desk.scope.rules)
    return line.model_copy(update={"seen": line.points}) if is_kept and is_open else line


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
        asked=lambda rules: rules.asks_for("dispute.notice"),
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
