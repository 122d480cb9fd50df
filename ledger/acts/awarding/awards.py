"""Commands that nominate a unit for an award (khen thưởng), then propose, decide or cancel it.

Nominations, proposals and decisions are recorded even if they break the rules. Each event stores
the eligibility verdict of its date. The command checks the version of every stream from which that
verdict was computed (`relies_on`, optimistic concurrency). A "level" is an award's code, and a
"slot" one of the awards that a quota allows. `desk.mandate` holds the command's author and date.
"""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.awarding.award_flags import (
    award_under_review,
    eligibility_histories,
    step_verdict,
    verdict_now,
)
from ledger.acts.lookups import cluster_meeting, conflict_of_interest, roster
from ledger.acts.offering import AT_CONFERENCE, Offering
from ledger.acts.required_fields import NeededWhen, Paper, Reason
from ledger.acts.rights import (
    CITY,
    COUNCIL,
    DELEGATED,
    DISTRICT,
    HEAD,
    STANDING_BODY,
    standing_body,
)
from ledger.aggregates.award import (
    Award,
    AwardNominated,
    Level,
)
from ledger.aggregates.award.terms import (
    AmendingComplaint,
    Authority,
    AwardOutcome,
    CancelledFor,
    CauseOfReview,
    Outcome,
    ProposedBy,
    body_name,
)
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.meeting import Meeting, MeetingHeld
from ledger.aggregates.party_rating import PartyRating
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Faults, NotAllowed, Refused
from ledger.kernel.terms import (
    BecauseOf,
    CouncilOrDistrict,
    Document,
    MeetingCode,
    ReasonText,
    SeasonCode,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.projections.award_verdicts import counts_for
from ledger.projections.versions import carried_from
from ledger.questions.disagreements.moved_places import lost_places
from ledger.questions.owed.on_awards import decision_overruled_by
from ledger.rulebook.regulation import AwardLevel, NominatedLevel, Regulation

AWARD_STREAM = Award.stream_template
AWARD_PATH = "seasons/{season}/units/{unit}/award"

DecidingAuthority = Annotated[
    Authority,
    Called("Người có thẩm quyền", "Bỏ trống nếu là cấp có quyền tặng mức khen thưởng này."),
]
FOR_PROPOSER = standing_body(BodyKind.DISTRICT, council=True)
FOR_AUTHORITY = standing_body(BodyKind.CITY, BodyKind.DISTRICT, BodyKind.OTHER)
AUTHORITY_RIGHTS = (CITY, DISTRICT, FOR_AUTHORITY)


def must_be_award(desk: Desk, level: Level, allowed_levels: Sequence[Level] | None = None) -> None:
    """Raise Refused unless `level` is in `allowed_levels`, by default the regulation's awards."""
    rules = desk.scope.rules
    valid_levels = tuple(rules.rank) if allowed_levels is None else allowed_levels
    if level in valid_levels:
        return
    if level in rules.rank:
        says = f"{rules.award_name(level)} không suy tôn ở đây được"
    else:
        says = f"quy định đang áp dụng không có mức khen thưởng «{level}»"
    level_list = ", ".join(f"{code} ({rules.award_name(code)})" for code in valid_levels)
    hint = f"chỉ nhận: {level_list}" if level_list else "quy định này không nêu mức nào như vậy"
    english = (
        f"The award {level} is not accepted here. Accepted: {', '.join(valid_levels) or 'none'}."
    )
    raise Refused(
        both(f"{says}; {hint}", english), under=clause_about("award.threshold"), field="level"
    )


def must_be_awards(desk: Desk, field: str, levels: Iterable[Level]) -> None:
    """Check that every level in a request's list is an award of the current regulation.

    Raises Refused, reporting each invalid item by its index in `field`.
    """
    faults = Faults()
    for index, level in enumerate(levels):
        with faults.at(field, index):
            must_be_award(desk, level)
    faults.refuse()


def rules_defining_award(desk: Desk, season: str, unit: str, level: Level) -> Regulation:
    """Return the regulation to apply when undoing or reviewing an earlier event about an award.

    This is the current regulation if it defines `level`, or else the one under which the unit's
    latest event for that level was recorded. Raises Refused if there is no such event either.
    """
    if level not in desk.scope.rules.rank:
        award = desk.state(Award, AWARD_STREAM.format(season=season, unit=unit))
        for recorded in reversed(award.past):
            if recorded.facts.level == level:
                return desk.ledger.regulations.by_id(recorded.regulation)
        must_be_award(desk, level)
    return desk.scope.rules


@act(
    "award.nominate",
    AWARD_PATH + "/nominations",
    says="Suy tôn",
    records="award.nominated",
    about="meeting.yearend",
    may=(HEAD, DELEGATED),
    stream=AWARD_STREAM,
    offer=Offering(levels=Award.is_open, meetings=AT_CONFERENCE),
)
def nominate(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: NominatedLevel,
    meeting: Annotated[MeetingCode | None, NeededWhen("khi quy định có hội nghị tổng kết")] = None,
    document: Document | None = None,
) -> Receipt:
    """Nominate a member of the cluster for an award.

    If the regulation has a year-end conference, `meeting` must name it. A nomination is not told
    as made at that conference if `on` is a later day, or if it later replaces one of its nominees.
    """
    must_be_award(desk, level, desk.scope.rules.requestable)
    conference = cluster_meeting(desk, season, meeting, "YEAREND")
    desk.faults.check(
        unit in (conference.members if conference else roster(desk)),
        both(
            f"đơn vị {unit} không phải thành viên cụm, khối"
            f"{' ngày hội nghị' if conference else ''}",
            f"{unit} is not a member of the cluster.",
        ),
        under=clause_about("cluster.members"),
        field="unit",
    )
    verdicts = step_verdict(desk, season, unit, level, nominates=True)
    conference_version = {conference.stream: conference.version} if conference else {}
    return desk.on(Award, season, unit).decide(
        lambda award: award.nominate(
            level,
            meeting=conference.stream if conference else None,
            quorate=conference is None or conference.quorate,
            verdict=verdicts.then,
            document=document,
            conflict=conflict_of_interest(desk, unit),
            by_meeting=desk.by_meeting,
            after_meeting=bool(conference and _is_made_after(desk, conference, season, level)),
            rules=desk.scope.rules,
        ),
        relies_on=conference_version | verdicts.relies_on,
    )


def _is_made_after(desk: Desk, meeting: Meeting, season: str, level: Level) -> bool:
    """Return whether a nomination was made after its conference, and not merely entered late."""
    is_from_minutes = desk.by_meeting
    if is_from_minutes or not _is_after(meeting, desk.mandate.on):
        return False
    is_date_stated = desk.mandate.dated
    if is_date_stated:
        return True
    # A default date proves nothing. But a replacement for a nominee must have come later.
    return _has_nominee_dropped_out(desk, meeting, season, level)


def _has_nominee_dropped_out(desk: Desk, meeting: Meeting, season: str, level: Level) -> bool:
    """Return whether one of a conference's nominations for an award has ended or lost its slot."""
    reckoning = desk.ledger.reckoning()
    streams = [Award.stream_id(season, unit) for unit in meeting.members]
    awards = (Award.folded(stream, past) for stream, past in reckoning.histories(streams).items())
    nominees = {
        Award.part(award.stream, "unit"): award
        for award in awards
        if _was_nominated_at(award, meeting, level)
    }
    if not nominees:
        return False
    for award in nominees.values():
        if not award.is_nominated(level) or award.status(level) in {"REFUSED", "CANCELLED"}:
            return True
    lost_slots = lost_places(reckoning, season, meeting.cluster or "")
    return any(slot.level == level and slot.unit in nominees for slot in lost_slots)


def _was_nominated_at(award: Award, meeting: Meeting, level: Level) -> bool:
    nominations = (event.facts for event in award.past if type(event.facts) is AwardNominated)
    return any((facts.meeting, facts.level) == (meeting.stream, level) for facts in nominations)


def _is_after(meeting: Meeting, day: date) -> bool:
    """Return whether a day is later than a meeting, and is not the day of its minutes."""
    minutes = (event for event in meeting.past if type(event.facts) is MeetingHeld)
    return all(day > event.facts.held_on and day != event.on for event in minutes)


@act(
    "award.propose",
    AWARD_PATH + "/proposals",
    says="Đề nghị khen thưởng",
    records="award.proposed",
    about="award.propose",
    may=(COUNCIL, DISTRICT, FOR_PROPOSER),
    stream=AWARD_STREAM,
    then=("award.decide",),
    offer=Offering(levels=Award.is_open),
)
def propose(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    document: Paper = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Propose a unit for an award, as the council or the district.

    The council's secretariat may enter the proposal on behalf of either.
    """
    must_be_award(desk, level)
    verdicts = step_verdict(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.propose(
            level,
            proposer(desk),
            submitted_by=submitter(desk),
            document=document,
            verdict=verdicts.then,
            reason=reason,
            rules=desk.scope.rules,
        ),
        relies_on=verdicts.relies_on,
    )


def proposer(desk: Desk) -> CouncilOrDistrict:
    """Return whether the current command's award proposal is the council's or the district's.

    A proposal entered by the secretariat counts as that of the organisation it acts for.
    """
    represented_body = desk.mandate.on_behalf_of or desk.scope.council
    is_district = desk.mandate.by.role is Role.DISTRICT or represented_body != desk.scope.council
    return "DISTRICT" if is_district else "COUNCIL"


def submitter(desk: Desk) -> str | None:
    """Return the secretariat's code if it is proposing an award in its own name, else None."""
    author = desk.mandate.by
    return (
        author.body if author.role is Role.STANDING_BODY and not desk.mandate.on_behalf_of else None
    )


def _has_proposal_to_return(award: Award, _body: str, role: str, _rules: Regulation) -> bool:
    """Return whether somebody other than `role` has proposed an award that is still open."""
    return any(
        proposed_by != role and award.is_open(level) for proposed_by, level in award.proposals
    )


@act(
    "award.return-proposal",
    AWARD_PATH + "/proposal-returns",
    says="Trả lại đề nghị khen thưởng",
    records="award.proposal-returned",
    about="award.propose",
    may=AUTHORITY_RIGHTS,
    stream=AWARD_STREAM,
    offer=Offering(
        levels=Award.is_returnable,
        accepts_earlier_rules=True,
        author_test=_has_proposal_to_return,
    ),
)
def return_proposal(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    proposed_by: ProposedBy,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Send an award proposal back to its proposer. Only a higher authority may do so."""
    rules = rules_defining_award(desk, season, unit, level)
    authority = _acting_authority(desk, named_authority=None, level=level, rules=rules)
    if authority == proposed_by:
        raise NotAllowed(
            both(
                f"đề nghị của {body_name(proposed_by, rules)} do cấp trên trả lại",
                "Only a higher authority can return this proposal.",
            ),
            under=clause_about("award.propose"),
        )
    return desk.on(Award, season, unit).decide(
        lambda award: award.return_proposal(
            level, proposed_by, returned_by=authority, document=document, reason=reason, rules=rules
        )
    )


@act(
    "award.decide",
    AWARD_PATH + "/decisions",
    says="Quyết định khen thưởng",
    records="award.decided",
    about="award.decide",
    may=AUTHORITY_RIGHTS,
    stream=AWARD_STREAM,
    locks=(
        "Khen thưởng đã quyết định thì chỉ thôi được bằng quyết định hủy của cấp có thẩm quyền."
    ),
    offer=Offering(levels=Award.is_open),
)
def decide(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    outcome: AwardOutcome,
    level: AwardLevel,
    authority: DecidingAuthority | None = None,
    document: Paper = None,
    reason: ReasonText | None = None,
) -> Receipt:
    """Record an authority's decision to grant, refuse or defer an award, even against the rules.

    Only the authority responsible for an award can grant it; a lower one may refuse or defer it.
    """
    must_be_award(desk, level)
    acting_authority = deciding_authority(desk, outcome, level, authority)
    verdicts = step_verdict(desk, season, unit, level)
    return desk.on(Award, season, unit).decide(
        lambda award: award.decide(
            outcome,
            level,
            authority=acting_authority,
            document=document,
            verdict=verdicts.then,
            reason=reason,
            rules=desk.scope.rules,
        ),
        relies_on=verdicts.relies_on,
    )


def deciding_authority(
    desk: Desk, outcome: Outcome, level: Level, named_authority: Authority | None = None
) -> Authority:
    """Return the authority to which an award decision is attributed.

    Raises NotAllowed if the author cannot act for `named_authority`, or if the outcome is GRANTED
    and only another authority can grant this award.
    """
    rules = desk.scope.rules
    authority = _acting_authority(desk, named_authority, level, rules)
    if outcome == "GRANTED" and authority != rules.grantor(level):
        raise NotAllowed(
            both(
                f"{rules.award_name(level)} do {body_name(rules.grantor(level), rules)} tặng, "
                f"không do {body_name(authority, rules)}",
                f"{level} is granted by {rules.grantor(level)}, not by {authority}.",
            ),
            under=clause_about("award.decide"),
        )
    return authority


def _has_granted(award: Award, _body: str, role: str, _rules: Regulation) -> bool:
    """Return whether to offer a role the command that cancels one of the unit's awards.

    The city and the district must have granted an award that is still valid. Other roles always
    qualify, because a clerk names the granting authority in the request.
    """
    grantors = {
        decision.authority for level, decision in award.decisions.items() if award.is_granted(level)
    }
    return role not in _GRANTORS or role in grantors


@act(
    "award.cancel",
    AWARD_PATH + "/cancellations",
    says="Hủy quyết định khen thưởng",
    records="award.cancelled",
    about="award.standards",
    may=AUTHORITY_RIGHTS,
    stream=AWARD_STREAM,
    offer=Offering(author_test=_has_granted, levels=Award.is_granted, accepts_earlier_rules=True),
)
def cancel(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    ground: CancelledFor,
    authority: DecidingAuthority | None = None,
    document: Paper = None,
    reason: Reason = None,
) -> Receipt:
    """Cancel a granted award. Only the authority that granted it may do so."""
    rules = rules_defining_award(desk, season, unit, level)
    acting_authority = _acting_authority(desk, authority, level, rules)
    return desk.on(Award, season, unit).decide(
        lambda award: award.cancel(
            level, ground, authority=acting_authority, document=document, reason=reason, rules=rules
        )
    )


def _acting_authority(
    desk: Desk, named_authority: Authority | None, level: Level, rules: Regulation
) -> Authority:
    """Return the authority (city, district or Prime Minister) for which the author is acting.

    If the author has none of their own, it is `named_authority`, or else the authority that grants
    `level`. Raises NotAllowed if `named_authority` conflicts with the author's own.
    """
    own_authority = _own_authority(desk)
    authority = named_authority or own_authority or rules.grantor(level)
    if own_authority is not None and authority != own_authority:
        raise NotAllowed(
            both(
                f"quyết định của {body_name(authority, rules)} "
                f"không do {body_name(own_authority, rules)} đưa ra",
                f"{own_authority} cannot make a decision of {authority}.",
            ),
            under=clause_about("award.decide"),
        )
    return authority


def _own_authority(desk: Desk) -> Authority | None:
    """Return the authority that the author is, or on whose behalf they enter the command."""
    authority_by_role: dict[Role, Authority] = {Role.CITY: "CITY", Role.DISTRICT: "DISTRICT"}
    if authority := authority_by_role.get(desk.mandate.by.role):
        return authority
    if not desk.mandate.on_behalf_of:
        return None
    represented_body = desk.ledger.state(Body, desk.mandate.on_behalf_of)
    authority_by_kind: dict[BodyKind | None, Authority] = {
        BodyKind.CITY: "CITY",
        BodyKind.DISTRICT: "DISTRICT",
    }
    # Any other organisation stands for the Prime Minister.
    return authority_by_kind.get(represented_body.kind, "PRIME_MINISTER")


@act(
    "award.flag-review",
    AWARD_PATH + "/review-flags",
    says="Đánh dấu xem xét lại khen thưởng",
    records="award.review-flagged",
    about="award.decide",
    may=(STANDING_BODY,),
    stream=AWARD_STREAM,
    offer=Offering(levels=Award.is_granted),
)
def flag_review(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    because_of: BecauseOf,
    cause: CauseOfReview,
) -> Receipt:
    """Flag a granted award for review because of a later event; the award stays granted.

    `because_of` is that event's position. It must concern the unit and come after the grant.
    """
    must_be_award(desk, level)
    award, read_versions = award_under_review(desk, season, unit)
    verdict, relies_on = verdict_now(desk, season, unit, level, award)
    if award.is_granted(level) and not _is_later_ground(desk, award, level, because_of):
        raise Refused(
            f"sự kiện số {because_of} không phải là sự kiện về đơn vị sau quyết định tặng",
            under=clause_about("award.decide"),
            field="because_of",
        )
    return desk.on(Award, season, unit).decide(
        lambda _: award.flag_review(
            level, because_of=because_of, cause=cause, now=verdict, rules=desk.scope.rules
        ),
        relies_on=relies_on | read_versions,
    )


def _is_later_ground(desk: Desk, award: Award, level: Level, position: int) -> bool:
    """Return whether an event affects a unit's eligibility, and came after its grant."""
    season, unit = Award.part(award.stream, "season"), Award.part(award.stream, "unit")
    grant = next(event for event in award.past if event.position == award.decisions[level].position)
    for stream, history in eligibility_histories(desk, season, unit).items():
        is_rating_of_others = PartyRating.owns(stream) and not any(
            unit in event.facts.concerns() for event in history
        )
        for event in () if is_rating_of_others else history:
            if event.position == position:
                # A late entry or a correction is news too; a replayed copy is not.
                is_typed_since = position > grant.stands_at and not carried_from(event)
                return is_typed_since or not counts_for(grant, event)
    return False


_GRANTORS = (Role.CITY, Role.DISTRICT)


@act(
    "award.close-review",
    AWARD_PATH + "/review-closings",
    says="Kết thúc xem xét lại khen thưởng",
    records="award.review-closed",
    about="award.decide",
    may=(COUNCIL, STANDING_BODY, CITY, DISTRICT),
    stream=AWARD_STREAM,
    offer=Offering(levels=Award.is_flagged, only_for_duty_of=_GRANTORS, accepts_earlier_rules=True),
)
def close_review(
    desk: Desk,
    season: SeasonCode,
    unit: UnitCode,
    *,
    level: AwardLevel,
    reason: Reason = None,
    document: Document | None = None,
    complaint: AmendingComplaint | None = None,
) -> Receipt:
    """Record that an award was reviewed and is upheld; a later change requires a new review.

    This closes a grant's open review flags, and the review of a nomination, proposal or grant that
    lost its award slot. Alternatively it closes a `complaint` whose ruling
    amends the grant, which is the only case open to the granting authority. A complaint whose
    ruling cancels the grant cannot be closed this way.
    """
    rules = rules_defining_award(desk, season, unit, level)
    award, read_versions = award_under_review(desk, season, unit)
    lost_slots = lost_places(desk.ledger.reckoning(), season, desk.scope.cluster or "")
    has_lost_slot = any((slot.unit, slot.level) == (unit, level) for slot in lost_slots)
    is_grantor = desk.mandate.by.role in _GRANTORS
    has_ordinary_review = has_lost_slot or award.is_flagged(level)
    if complaint or is_grantor or not has_ordinary_review:
        complaint, complaint_version = _complaint_to_close(desk, season, award, level, complaint)
        read_versions |= complaint_version
    return desk.on(Award, season, unit).decide(
        lambda _: award.close_review(
            level,
            reason=reason,
            document=document,
            rules=rules,
            complaint=complaint,
            is_lost=has_lost_slot,
        ),
        relies_on=read_versions,
    )


def _complaint_to_close(
    desk: Desk, season: str, award: Award, level: Level, named_complaint: str | None
) -> tuple[str | None, dict[str, int]]:
    """Return the complaint whose ruling amends a grant, and the version of its stream.

    If there is none, return `named_complaint`; it is an error if that is set, or if another kind of
    ruling is pending. Raises NotAllowed for the city or the district, unless a ruling went against
    its own decision.
    """
    complaints = desk.ledger.states(Complaint, season)
    pending_rulings = filter(
        None, (decision_overruled_by(complaint, award) for complaint in complaints.values())
    )
    rulings = [
        ruling
        for ruling in pending_rulings
        if ruling.level == level and named_complaint in {None, ruling.complaint}
    ]
    role = desk.mandate.by.role
    if role in _GRANTORS and not (rulings and role == award.decisions[level].authority):
        raise NotAllowed("cấp đã tặng chỉ ghi việc sửa đổi quyết định của mình sau khiếu nại")
    # `may_stay`: the ruling amends a grant rather than cancelling it.
    if code := next((ruling.complaint for ruling in rulings if ruling.may_stay), None):
        return code, {complaints[code].stream: complaints[code].version}
    if rulings or named_complaint:
        says = "chỉ giữ được khen thưởng khi khiếu nại được giải quyết theo hướng sửa đổi"
        desk.faults.add(Refused(says, field="complaint"))
    return named_complaint, {}
