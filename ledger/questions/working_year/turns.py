"""Query: the tasks that wait for a role (đến lượt) but are not on the calendar of duties.

A "turn" is one such task, usually with the command (`act`) that does it and the values that
prefill its form (`asked`). `turns` collects them from one generator for each kind:

- first criteria, the self-score and meetings, where the regulation sets no day for them;
- explanations that a unit was asked for, and its points that others changed;
- reviews, changes for the deputy to confirm, criteria to score, and meetings to approve;
- disagreements, complaints, the annual guidance, grades and awards;
- "debts": the follow-up work that a decision or a change has left to somebody.

The "standing body" is the council's secretariat, and a "place" is a slot of an award's quota.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from functools import partial

from ledger.aggregates.complaint import Complaint, ComplaintStage
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.meeting import ConcurrenceWithheld, Meeting, MeetingProposed
from ledger.aggregates.scorecard import (
    TAKES,
    CardStage,
    CriterionAdjusted,
    Layer,
    ReprimandApplied,
    Scorecard,
    head_alone,
)
from ledger.aggregates.scorecard.stages import before_agreement, scores_as
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Event, standing
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_candidates import awaited_awards, placed_awards, vacated_awards
from ledger.questions.awarding.award_register import (
    AwardRegister,
    AwardTold,
    asks_for_files,
    award_register,
)
from ledger.questions.awarding.empty_places import unclaimed_places, vacated_places
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.moved_places import lost_places
from ledger.questions.disagreements.remedies import nominating
from ledger.questions.disagreements.ties import has_open_tie
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import is_former_standing_body, names_now
from ledger.questions.organising.present_roles import bygone_seasons, roles_of_unit
from ledger.questions.owed.debts import debts
from ledger.questions.owed.terms import Debt
from ledger.questions.scoring.awaited_scores import awaited_scores, stages_in
from ledger.questions.scoring.cluster_review import cluster_review
from ledger.rulebook.complaints import INSTANCES, clocks
from ledger.rulebook.eligibility import to_confirm
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import ClusterMeeting, agreeing_meeting, first_points, has_meeting
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of

UPWARD = "upward"
"""The parameter that makes the proposal form list the awards to pass to a higher authority."""
_OF_UNITS = frozenset({Role.HEAD, Role.DEPUTY, Role.MEMBER})
_AUTHORITIES = {Role.CITY: "CITY", Role.DISTRICT: "DISTRICT"}
_SCORERS = frozenset(
    {
        Role.HEAD, Role.DEPUTY, Role.STANDING_BODY, Role.DISTRICT, Role.OFFICE, Role.FINANCE,
        Role.INSPECTORATE, Role.PARTY_ORG_COMMITTEE, Role.PARTY_INSPECTION, Role.SCORER,
    }
)  # fmt: skip
_ALSO_SCORERS = frozenset({Role.MEMBER, Role.CITY, Role.PARTY_COMMITTEE})
"""Who else can be given lines to score under an office's own regulation."""


@dataclass(frozen=True, kw_only=True)
class Turn:
    """Something that waits for a role: in which cluster, for which units, and where it is done.

    That is the form of an act, opened with `asked`, the hearing sheet of a disagreement, or one of
    the pages that have a field of their own.
    """

    says: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    act: str | None = None
    dispute: str | None = None
    voted: bool = False
    """Whether the council has voted on that disagreement, so that its decision can be drafted."""
    debt: Debt | None = None
    reviews: bool = False
    """Whether it is about an award whose basis has changed."""
    own_card: bool = False
    """Whether it is on the page of the unit's own card."""
    asked: Mapping[str, str | int] = field(default_factory=dict)
    due: date | None = None
    """The day that the law on complaints sets, or the council."""


def turns(ledger: Ledger, season: str, actor: Actor) -> tuple[Turn, ...]:
    """Return what waits for a role in a season now."""
    if is_former_standing_body(ledger, actor, season):
        return ()
    alone, in_clusters = (ledger, season, actor), (ledger, ledger.reckoning(), season, actor)
    return (
        *_criteria(*in_clusters), *_self_score(*in_clusters), *_explanations(*alone),
        *_changed_points(*alone), *_debts(*in_clusters), *_disputes(*alone),
        *_complaints(*in_clusters), *_meetings(*in_clusters),
        *_reviews(*in_clusters), *_changes(*in_clusters), *_cards(*in_clusters),
        *_closing(*in_clusters), *_guidance(*alone), *_conditions(*in_clusters),
        *_grades(*in_clusters), *_nominations(*in_clusters), *_awards(*alone),
    )  # fmt: skip


def _criteria(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield a head's clusters without criteria."""
    if actor.role is not Role.HEAD or _is_on_calendar(ledger, season, "CRITERIA"):
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        if not _has_criteria(ledger, season, cluster):
            says = "Đưa bộ tiêu chí vào sổ, để các đơn vị chấm điểm"
            yield Turn(says=says, cluster=cluster, act="criteria.issue")


def _has_criteria(ledger: Ledger, season: str, cluster: str) -> bool:
    return any(
        map(standing, ledger.journal.below(CriteriaSet.stream_prefix(season, cluster)).values())
    )


def _is_on_calendar(ledger: Ledger, season: str, duty: str) -> bool:
    """Return whether the calendar already shows a duty, so that it needs no turn.

    It does if the regulation sets a day for it. In a ledger that an office set up in the web
    pages the answer is always no, because that ledger may have begun after the day.
    """
    rules = rules_at_hand(ledger, season)
    dated_duties = {*(day.code for day in rules.deadlines), *(lead.code for lead in rules.leads)}
    return (rules.is_shipped or duty in dated_duties) and not started_by_page(ledger)


def _self_score(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield a unit's self-score, from the day that there are criteria until it is sent."""
    if actor.role is not Role.MEMBER or _is_on_calendar(ledger, season, "SELF_SCORE"):
        return
    stage = ledger.state(Scorecard, season, actor.body).stage
    if rules_at_hand(ledger, season).scoring.self and stage in _UNSENT:
        for cluster in _clusters_of_role(ledger, reckoning, season, actor):
            if _has_criteria(ledger, season, cluster):
                yield Turn(
                    says="Gửi điểm tự chấm", cluster=cluster, units=(actor.body,),
                    act="scorecard.submit", asked={"unit": actor.body},
                )  # fmt: skip


_UNSENT = frozenset({CardStage.EMPTY, CardStage.RETURNED})
_CLOSING: tuple[tuple[ClusterMeeting, str, str], ...] = (
    ("PREPARATORY", "Họp trừ bị, thống nhất điểm", "cluster.hold-preparatory"),
    ("YEAREND", "Họp hội nghị tổng kết", "cluster.hold-conference"),
)


def _closing(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the next of a head's two closing meetings, once the cluster's cards are reviewed."""
    rules = rules_at_hand(ledger, season)
    if actor.role is not (Role.HEAD if rules.scoring.review else Role.STANDING_BODY):
        return
    if all(_is_on_calendar(ledger, season, kind) for kind, *_ in _CLOSING):
        return
    ready, meetings = before_agreement(rules), [*reckoning.states(Meeting, season).values()]
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        stages = {*stages_in(reckoning, season, cluster).values()}
        if stages & (TAKES - ready) or stages <= _UNSENT:
            continue
        held_kinds = {
            meeting.kind.value
            for meeting in meetings
            if meeting.cluster == cluster and meeting.held_on and meeting.kind
        }
        has_met = agreeing_meeting(rules) in {None, *held_kinds} or "YEAREND" in held_kinds
        if rules.scoring.agreed and has_met and stages & ready:
            yield Turn(says="Thống nhất điểm", cluster=cluster, act="cluster.agree-scores")
        ahead = [row for row in _CLOSING if has_meeting(rules, row[0]) and row[0] not in held_kinds]
        for kind, says, act in ahead[:1] if "YEAREND" not in held_kinds else ():
            if not _is_on_calendar(ledger, season, kind):
                yield Turn(says=says, cluster=cluster, act=act)


def _explanations(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield what the unit was asked to explain and has not explained yet."""
    card = _card_in_review(ledger, season, actor)
    if card is None:
        return
    for position, criterion in card.open_requests.items():
        yield Turn(
            says=f"Giải trình tiêu chí {criterion}", units=(actor.body,), act="scorecard.explain",
            asked={"unit": actor.body, "criterion": criterion, "request": position},
        )  # fmt: skip


def _changed_points(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the unit's points that others changed, as long as it can answer before the meeting."""
    card = _card_in_review(ledger, season, actor)
    now = {code: card.figure(code, Layer.COUNCIL) for code in card.leaves} if card else {}
    changes = [
        code for code, points in now.items() if card and points not in {None, card.own.get(code)}
    ]
    if card and card.groups:
        changes += (g for g in card.groups if card.figures(Layer.COUNCIL).get(rest_of(g)))
    is_unsent = card and not card.own
    if changes:
        first = first_points(rules_at_hand(ledger, season).scoring)
        says = f"Xem điểm khác điểm {first} ({len(changes)} tiêu chí), giải trình hoặc nêu ý kiến"
        says = "Xem điểm cụm, khối đã chấm, giải trình hoặc nêu ý kiến" if is_unsent else says
        yield Turn(says=says, units=(actor.body,), own_card=True)


def _card_in_review(ledger: Ledger, season: str, actor: Actor) -> Scorecard | None:
    """Return the card of a member's unit while it is reviewed, or waits for the meeting."""
    if actor.role is not Role.MEMBER:
        return None
    card = ledger.state(Scorecard, season, actor.body)
    return card if card.stage in _IN_REVIEW else None


def _meetings(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the meetings that await the council's approval, or must be proposed again."""
    is_required = rules_at_hand(ledger, season).asks_for("meeting.concurrence")
    if actor.role not in {Role.STANDING_BODY, Role.HEAD} or not is_required:
        return
    clusters = _clusters_of_role(ledger, reckoning, season, actor)
    event_type, says, act = _WORDS_ON_MEETINGS[actor.role]
    for meeting in _not_held(reckoning, season):
        if (
            isinstance(meeting.past[-1].facts, event_type)
            and meeting.kind
            and meeting.cluster in clusters
        ):
            yield Turn(
                says=says.format(meeting.kind.viet), cluster=meeting.cluster, act=act,
                asked={"meeting": meeting.code(2)},
            )  # fmt: skip


@reckoned
def _not_held(reckoning: Reckoning, season: str) -> list[Meeting]:
    return [m for m in reckoning.states(Meeting, season).values() if m.past and m.held_on is None]


_WORDS_ON_MEETINGS: Mapping[Role, tuple[type[Event], str, str]] = {
    Role.STANDING_BODY: (
        MeetingProposed, "Cho ý kiến về nội dung, thời gian {}", "meeting.concur",
    ),
    Role.HEAD: (
        ConcurrenceWithheld, "Báo cáo lại nội dung, thời gian {}", "meeting.propose",
    ),
}  # fmt: skip
"""By role: the meeting's last event that makes it the role's turn, the task's text, its command."""


def _reviews(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the reviews in which something waits for the head and the deputy."""
    scoring = rules_at_hand(ledger, season).scoring
    if actor.role not in ({Role.HEAD, Role.DEPUTY} if scoring.review else {Role.STANDING_BODY}):
        return
    active_stages = _TO_REVIEW if scoring.self else {CardStage.EMPTY, *_TO_REVIEW}
    needless = () if scoring.review else ("cluster.open-reviews", "cluster.complete-reviews")
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        if active_stages.isdisjoint(stages_in(reckoning, season, cluster).values()):
            continue
        tasks = cluster_review(ledger, season, cluster).awaited
        waiting = [task for task in tasks if task.act not in {None, *_SHOWN_ELSEWHERE, *needless}]
        if waiting:
            says = f"Rà soát điểm ({len(waiting)} việc cần xem)"
            yield Turn(says=says, cluster=cluster, act="cluster.adjust")


_IN_REVIEW = frozenset({CardStage.REVIEW, CardStage.REVIEWED})
_TO_REVIEW = _IN_REVIEW | {CardStage.SUBMITTED}
_SHOWN_ELSEWHERE = frozenset(
    {"scorecard.miss", "cluster.score", "cluster.notify-results", "cluster.confirm-changes",
     "scorecard.reverse-reprimand"}
)  # fmt: skip
"""Acts for which the board has lines of their own."""


def _changes(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters in which the head changed points that the deputy has not confirmed."""
    must_confirm = actor.role is Role.DEPUTY and rules_at_hand(ledger, season).asks_for(
        "score.review"
    )
    for cluster in _clusters_of_role(ledger, reckoning, season, actor) if must_confirm else ():
        members = cluster_result(reckoning, season, cluster).units.values()
        waiting = {member.unit: head_alone(member.card.past).waiting for member in members}
        if changes := [_describe_change(r.facts) for events in waiting.values() for r in events]:
            units = tuple(unit for unit, events in waiting.items() if events)
            details = f": {'; '.join(changes)}" if len(changes) <= _MOST_CHANGES_LISTED else ""
            says = f"Xác nhận {len(changes)} thay đổi điểm của cụm, khối trưởng{details}"
            yield Turn(says=says, cluster=cluster, units=units, act="cluster.confirm-changes")


_MOST_CHANGES_LISTED = 3
"""The most changes that a turn's text lists individually."""


def _describe_change(change: Event) -> str:
    """Return a change of the head in a few words."""
    if not isinstance(change, CriterionAdjusted | ReprimandApplied):
        return change.words()
    subject = "tổng điểm" if change.criterion == TOTAL_LINE else change.criterion
    return f"{subject} từ {viet(change.before)} thành {viet(change.after)}"


def _guidance(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the task to issue the annual guidance, if the award quotas are left to it."""
    if actor.role is not Role.DISTRICT:
        return
    rules = rules_at_hand(ledger, season)
    is_required = rules.asks_for("award.quota") and not any(
        award.is_limited for award in rules.awards
    )
    if is_required and not standing(ledger.journal.history(Guidance.stream_id(season))):
        yield Turn(says="Ban hành hướng dẫn khen thưởng hằng năm", act="guidance.issue")


def _clusters_of_role(
    ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor
) -> Sequence[str]:
    """Return the clusters in which a role works: a unit's own, or all of the season."""
    if actor.role not in _OF_UNITS:
        return [*rosters(reckoning, season, None)]
    roles = roles_of_unit(ledger, actor.body, ledger.today(), season)
    return [r.cluster for r in roles if r.role is actor.role and r.cluster]


def _disputes(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the disagreements in which a role has a step, the longest waiting first."""
    for row in disputes(ledger, season).disputes:
        signs = row.voted and actor.role in {Role.COUNCIL, Role.STANDING_BODY}
        if step := _step_of(row, actor) or _unowed_notice(ledger, season, row, actor):
            says = f"Ý kiến khác nhau về {row.subject}: {step}"
            yield Turn(
                says=says, cluster=row.cluster, dispute=row.dispute,
                units=tuple(dict.fromkeys((row.raised_by, row.unit or row.raised_by))),
                voted=signs and not has_open_tie(ledger.reckoning(), season, row.dispute),
                due=row.due if row.sent_back and _has_turn(row, actor) else None,
            )  # fmt: skip


def _unowed_notice(ledger: Ledger, season: str, row: DisputeRow, actor: Actor) -> str | None:
    """Return the head's task to notify a decision, where no clause makes that a duty.

    The members still have to learn of it, so it is listed while the season is active.
    """
    if actor.role is not Role.HEAD or row.turn or row.stage != DisputeStage.DECIDED:
        return None
    if ledger.state(Season, season).closed or season in bygone_seasons(ledger, ledger.today()):
        return None
    is_own = row.cluster in _clusters_of_role(ledger, ledger.reckoning(), season, actor)
    return "thông báo quyết định cho các thành viên" if is_own else None


def _is_headless(row: DisputeRow) -> bool:
    return row.turn is not None and row.turn.role == Role.HEAD and row.turn.code is None


def _has_turn(row: DisputeRow, actor: Actor) -> bool:
    """Return whether a role owes the next step; the standing body stands in for a missing head."""
    stands_in = actor.role is Role.STANDING_BODY and _is_headless(row)
    return stands_in or bool(row.turn and row.turn.is_owed_by(actor))


def _step_of(row: DisputeRow, actor: Actor) -> str | None:
    """Return what a role has to do. After the vote, the standing body has the decision signed."""
    if row.voted and actor.role is Role.STANDING_BODY:
        return "trình ký và ghi quyết định"
    if _has_turn(row, actor):
        return row.next_step
    if _is_headless(row) and actor.role is Role.COUNCIL:
        return "chưa có cụm, khối trưởng để giải quyết; cần phân công"
    is_unheard = any(party.is_owed_by(actor) for party in row.unheard)
    return "trình bày quan điểm, nếu có" if is_unheard else None


def _debts(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield a role's follow-up tasks.

    The council and its secretariat also get those that nobody is assigned to, and the
    secretariat gets those that it prepares for the council.
    """
    clusters = (
        _clusters_of_role(ledger, reckoning, season, actor) if actor.role in _OF_UNITS else None
    )
    for debt in debts(reckoning, season, ledger.today(), clusters):
        is_on_place = debt.code in {"PLACE_LOST", "TIE_UNORDERED"}
        with_names = names_now(ledger).within if is_on_place else str  # it names rivals
        is_prepared = (debt.dispute or is_on_place) and debt.debtor.role == Role.COUNCIL
        says, way = with_names(debt.says[0].upper() + debt.says[1:]), debt.ways[0]
        turn = partial(
            Turn, cluster=debt.cluster, units=(debt.unit,), dispute=debt.dispute, debt=debt,
            reviews=debt.code == "MOVED_AFTER_AWARD",
        )  # fmt: skip
        if debt.debtor.is_owed_by(actor):
            yield turn(says=f"{says}: {debt.step}", act=way.act, asked=way.asked)
        elif own_way := next(
            (w for w in debt.ways if w.step and w.by and w.by.is_owed_by(actor)), None
        ):
            yield turn(
                says=f"{says}: {with_names(own_way.step or '')}",
                act=own_way.act,
                asked=own_way.asked,
            )
        elif not debt.debtor.code and actor.role in {Role.COUNCIL, Role.STANDING_BODY}:
            yield turn(says=f"{says}: cần phân công {debt.debtor.role_name}")
        elif actor.role is Role.STANDING_BODY and is_prepared:
            yield turn(says=f"{says}: trình Hội đồng")


def _complaints(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the complaints whose next step the law requires, each with its deadline.

    The secretariat gets all. An authority gets first-instance complaints about its own
    decisions, and the City gets the second-instance ones.
    """
    if actor.role not in {Role.STANDING_BODY, *_AUTHORITIES}:
        return
    for code, state in reckoning.states(Complaint, season).items():
        if state.matter is None or state.stage not in _COMPLAINT_STEPS:
            continue
        [against] = reckoning.chosen([state.matter.against])
        kind, act, step = _COMPLAINT_STEPS[state.stage]
        is_first, is_theirs = state.instance == "FIRST", against.whose == actor.body
        if actor.role is Role.STANDING_BODY or (is_theirs if is_first else actor.role is Role.CITY):
            known_on = state.known_on  # none if its receipt was declared an error
            running = clocks(known_on, state.courses, on=ledger.today()) if known_on else ()
            due = (
                clock.due
                for clock in running
                if (clock.kind, clock.instance) == (kind, state.instance)
            )
            yield Turn(
                says=f"Khiếu nại {INSTANCES[state.instance]} về khen thưởng: {step}", act=act,
                units=(state.matter.unit,), asked={"complaint": code}, due=next(due, None),
            )  # fmt: skip


_COMPLAINT_STEPS = {
    ComplaintStage.RECEIVED: ("ACCEPT", "complaint.accept", "thụ lý, hoặc báo không thụ lý"),
    ComplaintStage.ACCEPTED: ("SETTLE", "complaint.decide", "giải quyết"),
    ComplaintStage.DECIDED: ("SEND", "complaint.send", "gửi quyết định giải quyết"),
}
"""By stage: the clock that runs, the act that stops it, and that act in words."""


def _cards(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters in which criteria wait for the role's points, or cards for its check."""
    rules = rules_at_hand(ledger, season)
    if actor.role not in _SCORERS and (rules.is_shipped or actor.role not in _ALSO_SCORERS):
        return
    anywhere = actor.role is Role.MEMBER  # a unit may be given lines of any cluster
    for cluster in (
        [*rosters(reckoning, season, None)]
        if anywhere
        else _clusters_of_role(ledger, reckoning, season, actor)
    ):
        to_verify, cards, scorers = _open_cards(reckoning, season, cluster, rules.id)
        if to_verify and actor.role is Role.STANDING_BODY:
            says = "Thẩm định điểm đã thống nhất" if rules.scoring.agreed else "Thẩm định điểm"
            yield Turn(says=says, cluster=cluster, units=to_verify, act="cluster.verify-scores")
        if scorers & scores_as(actor, rules) and (
            open_scores := awaited_scores(cards, actor, rules)
        ):
            units = tuple(dict.fromkeys(score.unit for score in open_scores))
            says = f"Chấm tiêu chí được giao ({len(open_scores)} mục)"
            yield Turn(says=says, cluster=cluster, units=units, act="cluster.score")


@reckoned
def _open_cards(
    reckoning: Reckoning, season: str, cluster: str, regulation: str
) -> tuple[tuple[str, ...], list[Scorecard], set[str]]:
    """Return the units that await verification, the scorecards still open, and their scorers."""
    rules = reckoning.regulations.by_id(regulation)
    stages = stages_in(reckoning, season, cluster)
    result = cluster_result(reckoning, season, cluster)
    members = result.units
    cards = {unit: members[unit].card for unit in stages if stages[unit] in TAKES}
    ahead = (unit for unit in stages if unit in cards or stages[unit] is CardStage.AGREED)
    to_verify = tuple(unit for unit in ahead if members[unit].card.waits_for_council(rules))
    scorers = {leaf.scored_by for card in cards.values() for leaf in card.leaves.values()}
    return () if result.went_unverified else to_verify, [*cards.values()], scorers


def _conditions(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the units whose conditions a person has to confirm before awards are decided.

    Until a cluster's first decision that is each unit with final points, as any may move up.
    """
    conditions = {condition.code for condition in to_confirm(rules_at_hand(ledger, season))}
    if actor.role not in {Role.COUNCIL, Role.STANDING_BODY} or not conditions:
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        members = cluster_result(reckoning, season, cluster).units
        is_open = not any(member.award.decisions for member in members.values())
        units = []
        for unit, stage in stages_in(reckoning, season, cluster).items():
            award = members[unit].award
            is_candidate = not award.decisions and (
                award.proposals or (is_open and (award.nominated or stage is CardStage.VERIFIED))
            )
            if is_candidate and conditions - {
                answer.code for answer in members[unit].facts.confirmed
            }:
                units.append(unit)
        if units:
            yield Turn(
                says="Xác nhận điều kiện trước khi khen thưởng", cluster=cluster, units=(*units,),
                act="conduct.confirm-conditions", asked={"unit": units[0]},
            )  # fmt: skip


def _grades(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters in which units have the council's points, and no grade yet."""
    if (
        actor.role not in {Role.COUNCIL, Role.STANDING_BODY}
        or not rules_at_hand(ledger, season).grades
    ):
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        gradable = [
            unit
            for unit, stage in stages_in(reckoning, season, cluster).items()
            if stage in _TO_GRADE
        ]
        members = cluster_result(reckoning, season, cluster).units
        if units := tuple(unit for unit in gradable if not members[unit].facts.grade):
            says = "Quyết định xếp loại"
            yield Turn(says=says, cluster=cluster, units=units, act="grade.decide-all")


_TO_GRADE = frozenset({CardStage.VERIFIED, CardStage.MISSING})


def _nominations(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield nominations to make for slots freed by cancellations, returned proposals and ties."""
    rules = rules_at_hand(ledger, season)
    if actor.role is not (Role.HEAD if rules.scoring.review else Role.STANDING_BODY):
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        due = {
            (unit, level): reason
            for unit, level, reason in unclaimed_places(reckoning, season, cluster)
        }
        due |= dict.fromkeys(
            vacated_places(reckoning, season, cluster), "thay cho quyết định tặng đã hủy"
        )
        for (unit, level), reason in due.items():
            if (rule := rules.award(level)) and "NOMINATED" in rule.before:
                way = nominating(reckoning, season, cluster, unit, level)
                yield Turn(
                    says=f"Suy tôn {rules.award_name(level)} {reason}",
                    cluster=cluster, units=(unit,), act=way.act, asked=way.asked,
                )  # fmt: skip


def _awards(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the proposed awards that the role decides, or the steps that it takes towards them."""
    rules = rules_at_hand(ledger, season)
    if authority := _AUTHORITIES.get(actor.role):
        proposals = [a for a in award_register(ledger, season).awards if a.status == "PROPOSED"]
        for level in rules.rank:
            units = tuple(award.unit for award in proposals if award.level == level)
            if units and rules.grantor(level) == authority:
                says = f"Quyết định {rules.award_name(level)}"
                yield Turn(says=says, units=units, act="award.decide-all")
        upward = (a for a in proposals if a.goes_upward and actor.role is Role.DISTRICT)
        if units := tuple(dict.fromkeys(a.unit for a in upward if not _is_lost(ledger, season, a))):
            says = "Trình cấp trên khen thưởng"
            yield Turn(says=says, units=units, act="award.propose-all", asked={UPWARD: 1})
    elif actor.role in {Role.STANDING_BODY, Role.COUNCIL}:
        register = award_register(ledger, season)
        nominations = before_council(ledger, season, register)
        if actor.role is Role.STANDING_BODY:
            yield from _steps_before_proposal(
                nominations, rules, files=asks_for_files(register, rules)
            )
        if units := tuple(dict.fromkeys(a.unit for a in nominations if a.ballot_met is not False)):
            council = ledger.state(Season, season).council
            may_be_own = actor.role is Role.COUNCIL or not rules.is_shipped
            form_values = {} if may_be_own else {"on_behalf_of": council}
            yield Turn(
                says="Đề nghị khen thưởng", units=units, act="award.propose-all", asked=form_values
            )


def _is_lost(ledger: Ledger, season: str, award: AwardTold) -> bool:
    """Return whether an award lost its place, so that the council's review comes first."""
    lost_slots = lost_places(ledger.reckoning(), season, award.cluster or "")
    return any((slot.unit, slot.level) == (award.unit, award.level) for slot in lost_slots)


def council_ballots(ledger: Ledger, season: str) -> tuple[Turn, ...]:
    """Return the ballots that the council has still to hold, one for each award."""
    return tuple(_ballots(before_council(ledger, season), rules_at_hand(ledger, season)))


def before_council(
    ledger: Ledger, season: str, register: AwardRegister | None = None
) -> list[AwardTold]:
    """Return the awards that wait for the council's proposal.

    They are the nominations that can still lead to an award, the awards that passed a ballot
    without a nomination, and those that need no nomination. The last kind is listed once the
    council has verified all of a cluster's submitted scorecards, or to replace a cancelled grant.
    """
    rules = rules_at_hand(ledger, season)
    reckoning = ledger.reckoning()
    awards = (register or award_register(ledger, season)).awards
    nominations = _undecided_nominations(awards, rules)
    awaited_units = awaited_awards(ledger, season) if nominations else {}
    waiting = [
        award
        for award in nominations
        if (not _is_lost(ledger, season, award) if award.beside else award.unit in awaited_units)
    ]
    settled_units = {award.unit for award in awards if not award.beside and _has_step(award)}
    # A unit whose nomination has ended may still wait for the lower award that it is allowed.
    waiting = [
        award
        for award in waiting
        if not award.passed_over and not (award.dropped and award.allowed_now == award.level)
    ]
    waiting += (
        award for award in awards if _passed_ballot_only(award) and award.unit not in settled_units
    )
    for cluster in () if rules.is_shipped else rosters(reckoning, season, None):
        if {*stages_in(reckoning, season, cluster).values()} <= _TO_GRADE | _UNSENT:
            for award in placed_awards(ledger, season, cluster, awards):
                is_new = not (award.authority or award in waiting)
                if is_new and (award.level in rules.titles or award.unit not in settled_units):
                    waiting.append(award)
    by_key = {(award.unit, award.level): award for award in awards}
    for cluster in sorted(
        {award.cluster for award in awards if award.cluster and award.status == "CANCELLED"}
    ):
        successors = (
            by_key.get((award.unit, award.level), award)
            for award in vacated_awards(ledger, season, cluster)
        )
        waiting += [award for award in successors if award not in waiting]
    return waiting


def _has_step(award: AwardTold) -> bool:
    """Return whether an award was nominated, proposed or decided."""
    return bool(award.nominated or award.proposed_by or award.authority)


def _passed_ballot_only(award: AwardTold) -> bool:
    """Return whether an award is only prepared so far, has passed its ballot and has not ended."""
    return bool(award.status == "PREPARED" and award.ballot_met and not award.ended)


def _undecided_nominations(awards: Sequence[AwardTold], rules: Regulation) -> list[AwardTold]:
    """Return the nominations on which the council has taken no decision.

    A unit that is proposed for a lower award, or has been granted one, no longer waits for more,
    unless it was nominated on a later day.
    """
    rung, waiting = rules.rank, [award for award in awards if award.level in rules.rank]
    lowest = {
        award.unit: award
        for award in waiting
        if award.status in {"PROPOSED", "GRANTED"} and not award.beside
    }

    def is_settled(nomination: AwardTold) -> bool:
        other = lowest.get(nomination.unit)
        if nomination.beside or not other or rung[other.level] <= rung[nomination.level]:
            return False
        return (nomination.points_then_on or date.min) <= (other.points_then_on or date.max)

    return [award for award in waiting if award.status == "NOMINATED" and not is_settled(award)]


def _steps_before_proposal(
    nominations: Sequence[AwardTold], rules: Regulation, *, files: bool
) -> Iterator[Turn]:
    """Yield the secretariat's remaining `_STEPS` for nominated units, and the ballots to hold."""
    for cluster in sorted({award.cluster for award in nominations if award.cluster}):
        cluster_awards = [award for award in nominations if award.cluster == cluster]
        for act, says, step, is_done in _STEPS:
            asked_of = (
                award for award in cluster_awards if (step in award.steps if step else files)
            )
            units = tuple(dict.fromkeys(award.unit for award in asked_of if not is_done(award)))
            if units:
                yield Turn(says=says, cluster=cluster, units=units, act=act)
    yield from _ballots(nominations, rules)


def _ballots(nominations: Sequence[AwardTold], rules: Regulation) -> Iterator[Turn]:
    for level in rules.rank:
        voted_on = (a for a in nominations if a.level == level and "BALLOT" in a.steps)
        units = tuple(award.unit for award in voted_on if award.ballot_met is None)
        if units:
            says = f"Ghi kết quả bỏ phiếu của Hội đồng: {rules.award_name(level)}"
            form_values = {"level": level}
            yield Turn(says=says, units=units, act="award.record-ballot", asked=form_values)


_STEPS: tuple[tuple[str, str, str | None, Callable[[AwardTold], object]], ...] = (
    ("cluster.receive-files", "Nhận hồ sơ khen thưởng", None, lambda award: award.file),
    (
        "cluster.find-standards",
        "Thẩm định tiêu chuẩn theo luật",
        "STANDARDS",
        lambda award: award.standards_met is not None,
    ),
    (
        "cluster.publish-awards",
        "Công khai đơn vị được đề nghị",
        "PUBLISHED",
        lambda award: award.published_from,
    ),
)
"""What the standing body does for nominated units: act, name, step, and whether it is done."""
