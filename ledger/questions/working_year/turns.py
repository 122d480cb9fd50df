"""Query: the tasks that wait for a role (đến lượt) but are not on the calendar of duties.

A "turn" is one such task, usually with the command (`act`) that does it and the values that
prefill its form (`form_values`). `turns` collects them from one generator for each kind:

- first criteria, the self-score and meetings, where the regulation sets no day for them;
- explanations that a unit was asked for, and its points that others changed;
- reviews, changes for the deputy to confirm, criteria to score, and meetings to approve;
- disagreements, complaints, the annual guidance, grades and awards;
- "debts": the follow-up work that a decision or a change has left to somebody.

Units compete in clusters, each led by a head and a deputy unit. A unit scores itself on its "card"
(scorecard); the leaders review it, the cluster agrees, and the council verifies. An award (`level`)
is nominated by the cluster, proposed by the council and granted by an authority; one marked
`beside` is a title held in addition to another award. The "standing body" is the council's
secretariat, and a "place" is a slot of an award's quota. A "shipped" regulation comes with the
program. A `Reckoning` is a read-only view of the journal, on which `@reckoned` memoises results.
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
    RECOMPUTABLE_STAGES,
    CardStage,
    CriterionAdjusted,
    Layer,
    ReprimandApplied,
    Scorecard,
    head_only_changes,
)
from ledger.aggregates.scorecard.stages import scorer_codes_of, stages_ready_for_agreement
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import Event, standing
from ledger.kernel.values import viet
from ledger.ledger import Ledger
from ledger.projections.cluster_result import cluster_result
from ledger.projections.rosters import rosters
from ledger.questions.awarding.award_candidates import awaited_awards, placed_awards, vacated_awards
from ledger.questions.awarding.award_register import asks_for_files, award_register
from ledger.questions.awarding.award_views import AwardRegister, AwardTold
from ledger.questions.awarding.empty_places import unclaimed_places, vacated_places
from ledger.questions.disagreements.dispute_list import DisputeRow, disputes
from ledger.questions.disagreements.moved_places import lost_places
from ledger.questions.disagreements.remedies import nomination_act
from ledger.questions.disagreements.ties import has_open_tie
from ledger.questions.organising.accounts import started_by_page
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import is_former_standing_body, names_now
from ledger.questions.organising.present_roles import bygone_seasons, roles_of_unit
from ledger.questions.owed.debt_types import Debt
from ledger.questions.owed.debts import debts
from ledger.questions.scoring.awaited_scores import awaited_scores, stages_in
from ledger.questions.scoring.cluster_review import cluster_review
from ledger.rulebook.complaints import INSTANCES, clocks
from ledger.rulebook.eligibility import conditions_to_confirm
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import ClusterMeeting, agreeing_meeting, first_points_label, has_meeting
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import rest_of

UPWARD_PARAMETER = "upward"
"""The parameter that makes the proposal form list the awards to pass to a higher authority."""
_UNIT_ROLES = frozenset({Role.HEAD, Role.DEPUTY, Role.MEMBER})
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
    """A task that waits for a role: its Vietnamese text (`says`), cluster, units and page.

    The page is the form of the command `act`, prefilled with `form_values`. Without an `act`, it
    is the page of `debt`, the unit's own scorecard, or the hearing sheet of `dispute`.
    """

    says: str
    cluster: str | None = None
    units: tuple[str, ...] = ()
    act: str | None = None
    dispute: str | None = None
    is_voted: bool = False
    """Whether the council has voted on that disagreement, so that its decision can be drafted."""
    debt: Debt | None = None
    is_award_review: bool = False
    """Whether it is about an award whose basis has changed."""
    is_on_own_card: bool = False
    """Whether it is on the page of the unit's own card."""
    form_values: Mapping[str, str | int] = field(default_factory=dict)
    due: date | None = None
    """The deadline, if the law on complaints or the council sets one."""


def turns(ledger: Ledger, season: str, actor: Actor) -> tuple[Turn, ...]:
    """Return what waits for a role in a season now."""
    if is_former_standing_body(ledger, actor, season):
        return ()
    reckoning = ledger.reckoning()
    args = (ledger, season, actor)
    reckoning_args = (ledger, reckoning, season, actor)
    return (
        *_criteria(*reckoning_args), *_self_score(*reckoning_args), *_explanations(*args),
        *_changed_points(*args), *_debts(*reckoning_args), *_disputes(*args),
        *_complaints(*reckoning_args), *_meetings(*reckoning_args),
        *_reviews(*reckoning_args), *_changes(*reckoning_args), *_cards(*reckoning_args),
        *_closing_meetings(*reckoning_args), *_guidance(*args), *_conditions(*reckoning_args),
        *_grades(*reckoning_args), *_nominations(*reckoning_args), *_awards(*args),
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

    It does if the regulation is shipped or sets a day for it. In a ledger that an office set up
    in the web pages the answer is always no, because that ledger may have begun after the day.
    """
    rules = rules_for_wording(ledger, season)
    dated_duties = {*(day.code for day in rules.deadlines), *(lead.code for lead in rules.leads)}
    return (rules.is_shipped or duty in dated_duties) and not started_by_page(ledger)


def _self_score(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield a unit's self-score, from the day that there are criteria until it is sent."""
    if actor.role is not Role.MEMBER or _is_on_calendar(ledger, season, "SELF_SCORE"):
        return
    stage = ledger.state(Scorecard, season, actor.body).stage
    if rules_for_wording(ledger, season).scoring.self and stage in _UNSENT:
        for cluster in _clusters_of_role(ledger, reckoning, season, actor):
            if _has_criteria(ledger, season, cluster):
                yield Turn(
                    says="Gửi điểm tự chấm", cluster=cluster, units=(actor.body,),
                    act="scorecard.submit", form_values={"unit": actor.body},
                )  # fmt: skip


_UNSENT = frozenset({CardStage.EMPTY, CardStage.RETURNED})
_CLOSING_MEETINGS: tuple[tuple[ClusterMeeting, str, str], ...] = (
    ("PREPARATORY", "Họp trừ bị, thống nhất điểm", "cluster.hold-preparatory"),
    ("YEAREND", "Họp hội nghị tổng kết", "cluster.hold-conference"),
)


def _closing_meetings(
    ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor
) -> Iterator[Turn]:
    """Yield the tasks to agree scores and hold the next closing meeting, once cards are ready."""
    rules = rules_for_wording(ledger, season)
    if actor.role is not _role_leading_clusters(rules):
        return
    if all(_is_on_calendar(ledger, season, kind) for kind, *_ in _CLOSING_MEETINGS):
        return
    ready = stages_ready_for_agreement(rules)
    meetings = [*reckoning.states(Meeting, season).values()]
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        stages = {*stages_in(reckoning, season, cluster).values()}
        is_review_unfinished = bool(stages & (RECOMPUTABLE_STAGES - ready))
        is_nothing_submitted = stages <= _UNSENT
        if is_review_unfinished or is_nothing_submitted:
            continue
        held_kinds = {
            meeting.kind.value
            for meeting in meetings
            if meeting.cluster == cluster and meeting.held_on and meeting.kind
        }
        meeting_to_agree = agreeing_meeting(rules)  # None if agreement needs no meeting
        may_agree = meeting_to_agree in {None, *held_kinds} or "YEAREND" in held_kinds
        if rules.scoring.agreed and may_agree and stages & ready:
            yield Turn(says="Thống nhất điểm", cluster=cluster, act="cluster.agree-scores")
        if "YEAREND" in held_kinds:
            continue
        for kind, says, act in _CLOSING_MEETINGS:
            if has_meeting(rules, kind) and kind not in held_kinds:
                if not _is_on_calendar(ledger, season, kind):
                    yield Turn(says=says, cluster=cluster, act=act)
                break


def _role_leading_clusters(rules: Regulation) -> Role:
    """Return who does a head's work: the standing body, if the regulation has no head's review."""
    return Role.HEAD if rules.scoring.review else Role.STANDING_BODY


def _explanations(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield what the unit was asked to explain and has not explained yet."""
    card = _card_in_review(ledger, season, actor)
    if card is None:
        return
    for position, criterion in card.open_requests.items():
        yield Turn(
            says=f"Giải trình tiêu chí {criterion}", units=(actor.body,), act="scorecard.explain",
            form_values={"unit": actor.body, "criterion": criterion, "request": position},
        )  # fmt: skip


def _changed_points(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the unit's points that others changed, as long as it can answer before the meeting."""
    card = _card_in_review(ledger, season, actor)
    if card is None:
        return
    self_score = card.own
    current = {code: card.figure(code, Layer.COUNCIL) for code in card.leaves}
    changes = [
        code for code, points in current.items() if points not in {None, self_score.get(code)}
    ]
    # A group counts as changed if its points differ from the sum of its criteria.
    changes += (group for group in card.groups if card.figures(Layer.COUNCIL).get(rest_of(group)))
    if changes:
        first = first_points_label(rules_for_wording(ledger, season).scoring)
        says = f"Xem điểm khác điểm {first} ({len(changes)} tiêu chí), giải trình hoặc nêu ý kiến"
        if not self_score:
            says = "Xem điểm cụm, khối đã chấm, giải trình hoặc nêu ý kiến"
        yield Turn(says=says, units=(actor.body,), is_on_own_card=True)


def _card_in_review(ledger: Ledger, season: str, actor: Actor) -> Scorecard | None:
    """Return the card of a member's unit while it is reviewed, or waits for the meeting."""
    if actor.role is not Role.MEMBER:
        return None
    card = ledger.state(Scorecard, season, actor.body)
    return card if card.stage in _IN_REVIEW else None


def _meetings(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the meetings that await the council's approval, or must be proposed again."""
    is_required = rules_for_wording(ledger, season).asks_for("meeting.concurrence")
    if actor.role not in {Role.STANDING_BODY, Role.HEAD} or not is_required:
        return
    clusters = _clusters_of_role(ledger, reckoning, season, actor)
    event_type, says, act = _MEETING_TASKS[actor.role]
    for meeting in _not_held(reckoning, season):
        if (
            isinstance(meeting.past[-1].facts, event_type)
            and meeting.kind
            and meeting.cluster in clusters
        ):
            meeting_code = meeting.code(2)  # the part of its stream id after the season
            yield Turn(
                says=says.format(meeting.kind.viet), cluster=meeting.cluster, act=act,
                form_values={"meeting": meeting_code},
            )  # fmt: skip


@reckoned
def _not_held(reckoning: Reckoning, season: str) -> list[Meeting]:
    return [m for m in reckoning.states(Meeting, season).values() if m.past and m.held_on is None]


_MEETING_TASKS: Mapping[Role, tuple[type[Event], str, str]] = {
    Role.STANDING_BODY: (
        MeetingProposed, "Cho ý kiến về nội dung, thời gian {}", "meeting.concur",
    ),
    Role.HEAD: (
        ConcurrenceWithheld, "Báo cáo lại nội dung, thời gian {}", "meeting.propose",
    ),
}  # fmt: skip
"""By role: the meeting's last event that makes it the role's turn, the task's text, its command."""


def _reviews(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the reviews that wait for head and deputy, or the standing body in their place."""
    scoring = rules_for_wording(ledger, season).scoring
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
"""Commands that are listed as tasks of their own, and so are not counted in a review's task."""


def _changes(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters in which the head changed points that the deputy has not confirmed."""
    if actor.role is not Role.DEPUTY or not rules_for_wording(ledger, season).asks_for(
        "score.review"
    ):
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        members = cluster_result(reckoning, season, cluster).units.values()
        waiting = {
            member.unit: head_only_changes(member.card.past).unconfirmed for member in members
        }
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
    rules = rules_for_wording(ledger, season)
    is_required = rules.asks_for("award.quota") and not any(
        award.is_limited for award in rules.awards
    )
    if is_required and not standing(ledger.journal.history(Guidance.stream_id(season))):
        yield Turn(says="Ban hành hướng dẫn khen thưởng hằng năm", act="guidance.issue")


def _clusters_of_role(
    ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor
) -> Sequence[str]:
    """Return the clusters in which a role works: a unit's own, or all of the season."""
    if actor.role not in _UNIT_ROLES:
        return [*rosters(reckoning, season, None)]
    roles = roles_of_unit(ledger, actor.body, ledger.today(), season)
    return [r.cluster for r in roles if r.role is actor.role and r.cluster]


def _disputes(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the disagreements in which a role has a step, the longest waiting first."""
    for row in disputes(ledger, season).disputes:
        is_to_sign = row.voted and actor.role in {Role.COUNCIL, Role.STANDING_BODY}
        if step := _step_of(row, actor) or _unowed_notice(ledger, season, row, actor):
            says = f"Ý kiến khác nhau về {row.subject}: {step}"
            yield Turn(
                says=says, cluster=row.cluster, dispute=row.dispute,
                units=tuple(dict.fromkeys((row.raised_by, row.unit or row.raised_by))),
                is_voted=is_to_sign and not has_open_tie(ledger.reckoning(), season, row.dispute),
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
        _clusters_of_role(ledger, reckoning, season, actor) if actor.role in _UNIT_ROLES else None
    )
    for debt in debts(reckoning, season, ledger.today(), clusters):
        is_about_slot = debt.code in {"PLACE_LOST", "TIE_UNORDERED"}
        # Texts about an award slot contain the codes of rival units; show their names instead.
        with_names = names_now(ledger).replace_codes if is_about_slot else str
        is_for_council = (debt.dispute or is_about_slot) and debt.debtor.role == Role.COUNCIL
        is_unassigned = not debt.debtor.code
        says = with_names(debt.says[0].upper() + debt.says[1:])
        # `ways` are the commands that can end the task; the first completes it. A way's `step`
        # describes it, `by` is who takes it, and `asked` prefills its form.
        main_way = debt.ways[0]
        role_ways = (way for way in debt.ways if way.step and way.by and way.by.is_owed_by(actor))
        turn = partial(
            Turn, cluster=debt.cluster, units=(debt.unit,), dispute=debt.dispute, debt=debt,
            is_award_review=debt.code == "MOVED_AFTER_AWARD",
        )  # fmt: skip
        if debt.debtor.is_owed_by(actor):
            yield turn(says=f"{says}: {debt.step}", act=main_way.act, form_values=main_way.asked)
        elif role_way := next(role_ways, None):
            step = with_names(role_way.step or "")
            yield turn(says=f"{says}: {step}", act=role_way.act, form_values=role_way.asked)
        elif is_unassigned and actor.role in {Role.COUNCIL, Role.STANDING_BODY}:
            yield turn(says=f"{says}: cần phân công {debt.debtor.role_name}")  # "assign a …"
        elif actor.role is Role.STANDING_BODY and is_for_council:
            yield turn(says=f"{says}: trình Hội đồng")  # "submit to the council"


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
        [against] = reckoning.events_at([state.matter.against])
        kind, act, step = _COMPLAINT_STEPS[state.stage]
        is_first = state.instance == "FIRST"
        is_decider = against.whose == actor.body if is_first else actor.role is Role.CITY
        if actor.role is Role.STANDING_BODY or is_decider:
            known_on = state.known_on  # none if its receipt was declared an error
            running = clocks(known_on, state.courses, on=ledger.today()) if known_on else ()
            due = (
                clock.due
                for clock in running
                if (clock.kind, clock.instance) == (kind, state.instance)
            )
            yield Turn(
                says=f"Khiếu nại {INSTANCES[state.instance]} về khen thưởng: {step}", act=act,
                units=(state.matter.unit,), form_values={"complaint": code}, due=next(due, None),
            )  # fmt: skip


_COMPLAINT_STEPS = {
    ComplaintStage.RECEIVED: ("ACCEPT", "complaint.accept", "thụ lý, hoặc báo không thụ lý"),
    ComplaintStage.ACCEPTED: ("SETTLE", "complaint.decide", "giải quyết"),
    ComplaintStage.DECIDED: ("SEND", "complaint.send", "gửi quyết định giải quyết"),
}
"""By stage: the clock that runs, the act that stops it, and that act in words."""


def _cards(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters in which criteria wait for the role's points, or cards for its check."""
    rules = rules_for_wording(ledger, season)
    if actor.role not in _SCORERS and (rules.is_shipped or actor.role not in _ALSO_SCORERS):
        return
    clusters = (
        [*rosters(reckoning, season, None)]
        if actor.role is Role.MEMBER  # a unit may be given lines of any cluster
        else _clusters_of_role(ledger, reckoning, season, actor)
    )
    for cluster in clusters:
        to_verify, cards, scorers = _open_cards(reckoning, season, cluster, rules.id)
        if to_verify and actor.role is Role.STANDING_BODY:
            says = "Thẩm định điểm đã thống nhất" if rules.scoring.agreed else "Thẩm định điểm"
            yield Turn(says=says, cluster=cluster, units=to_verify, act="cluster.verify-scores")
        is_scorer = scorers & scorer_codes_of(actor, rules)
        if is_scorer and (open_scores := awaited_scores(cards, actor, rules)):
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
    cards = {unit: members[unit].card for unit in stages if stages[unit] in RECOMPUTABLE_STAGES}
    ahead = (unit for unit in stages if unit in cards or stages[unit] is CardStage.AGREED)
    to_verify = tuple(unit for unit in ahead if members[unit].card.waits_for_council(rules))
    scorers = {leaf.scored_by for card in cards.values() for leaf in card.leaves.values()}
    return () if result.went_unverified else to_verify, [*cards.values()], scorers


def _conditions(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the units whose conditions a person has to confirm before awards are decided.

    Those are the proposed units without a decision and, until a cluster's first decision, also
    each unit that is nominated or has final points, as any may move up.
    """
    conditions = {
        condition.code for condition in conditions_to_confirm(rules_for_wording(ledger, season))
    }
    if actor.role not in {Role.COUNCIL, Role.STANDING_BODY} or not conditions:
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        members = cluster_result(reckoning, season, cluster).units
        has_no_decision = not any(member.award.decisions for member in members.values())
        units = []
        for unit, stage in stages_in(reckoning, season, cluster).items():
            award = members[unit].award
            is_candidate = not award.decisions and (
                award.proposals
                or (has_no_decision and (award.nominated or stage is CardStage.VERIFIED))
            )
            if not is_candidate:
                continue
            if conditions - {answer.code for answer in members[unit].facts.confirmed}:
                units.append(unit)
        if units:
            yield Turn(
                says="Xác nhận điều kiện trước khi khen thưởng", cluster=cluster, units=(*units,),
                act="conduct.confirm-conditions", form_values={"unit": units[0]},
            )  # fmt: skip


def _grades(ledger: Ledger, reckoning: Reckoning, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the clusters with ungraded units whose card is verified or recorded as missing."""
    if (
        actor.role not in {Role.COUNCIL, Role.STANDING_BODY}
        or not rules_for_wording(ledger, season).grades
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
    rules = rules_for_wording(ledger, season)
    if actor.role is not _role_leading_clusters(rules):
        return
    for cluster in _clusters_of_role(ledger, reckoning, season, actor):
        reason_by_slot = {
            (unit, level): reason
            for unit, level, reason in unclaimed_places(reckoning, season, cluster)
        }
        reason_by_slot |= dict.fromkeys(
            vacated_places(reckoning, season, cluster), "thay cho quyết định tặng đã hủy"
        )
        for (unit, level), reason in reason_by_slot.items():
            if (rule := rules.award(level)) and "NOMINATED" in rule.before:
                way = nomination_act(reckoning, season, cluster, unit, level)
                yield Turn(
                    says=f"Suy tôn {rules.award_name(level)} {reason}",
                    cluster=cluster, units=(unit,), act=way.act, form_values=way.asked,
                )  # fmt: skip


def _awards(ledger: Ledger, season: str, actor: Actor) -> Iterator[Turn]:
    """Yield the proposed awards that the role decides, or the steps that it takes towards them."""
    rules = rules_for_wording(ledger, season)
    if actor.role in _AUTHORITIES:
        yield from _authority_award_tasks(ledger, season, actor, rules)
    elif actor.role in {Role.STANDING_BODY, Role.COUNCIL}:
        yield from _council_award_tasks(ledger, season, actor, rules)


def _authority_award_tasks(
    ledger: Ledger, season: str, actor: Actor, rules: Regulation
) -> Iterator[Turn]:
    """Yield the proposals that an authority decides, and those that the district passes upward."""
    awards = award_register(ledger, season).awards
    proposals = [award for award in awards if award.status == "PROPOSED"]
    for level in rules.rank:
        units = tuple(award.unit for award in proposals if award.level == level)
        if units and rules.grantor(level) == _AUTHORITIES[actor.role]:
            says = f"Quyết định {rules.award_name(level)}"
            yield Turn(says=says, units=units, act="award.decide-all")
    if actor.role is not Role.DISTRICT:
        return
    upward = [
        award for award in proposals if award.goes_upward and not _is_lost(ledger, season, award)
    ]
    if units := tuple(dict.fromkeys(award.unit for award in upward)):
        says = "Trình cấp trên khen thưởng"
        yield Turn(
            says=says, units=units, act="award.propose-all", form_values={UPWARD_PARAMETER: 1}
        )


def _council_award_tasks(
    ledger: Ledger, season: str, actor: Actor, rules: Regulation
) -> Iterator[Turn]:
    """Yield the secretariat's preparations, then the proposal of awards that failed no ballot."""
    register = award_register(ledger, season)
    waiting = awards_before_council(ledger, season, register)
    if actor.role is Role.STANDING_BODY:
        yield from _steps_before_proposal(waiting, rules, files=asks_for_files(register, rules))
    proposable = (award for award in waiting if award.ballot_met is not False)
    if units := tuple(dict.fromkeys(award.unit for award in proposable)):
        council = ledger.state(Season, season).council
        proposes_in_own_name = actor.role is Role.COUNCIL or not rules.is_shipped
        form_values = {} if proposes_in_own_name else {"on_behalf_of": council}
        says = "Đề nghị khen thưởng"
        yield Turn(says=says, units=units, act="award.propose-all", form_values=form_values)


def _is_lost(ledger: Ledger, season: str, award: AwardTold) -> bool:
    """Return whether an award lost its place, so that the council's review comes first."""
    lost_slots = lost_places(ledger.reckoning(), season, award.cluster or "")
    return any((slot.unit, slot.level) == (award.unit, award.level) for slot in lost_slots)


def council_ballots(ledger: Ledger, season: str) -> tuple[Turn, ...]:
    """Return the ballots that the council has still to hold, one for each award."""
    return tuple(_ballots(awards_before_council(ledger, season), rules_for_wording(ledger, season)))


def awards_before_council(
    ledger: Ledger, season: str, register: AwardRegister | None = None
) -> list[AwardTold]:
    """Return the awards that wait for the council's proposal.

    They are the nominations that can still lead to an award, the awards that passed a ballot
    without a nomination, and those that need no nomination. The last kind is listed once the
    council has verified all of a cluster's submitted scorecards, or to replace a cancelled grant.
    """
    rules = rules_for_wording(ledger, season)
    reckoning = ledger.reckoning()
    awards = (register or award_register(ledger, season)).awards
    waiting = _live_nominations(ledger, season, _undecided_nominations(awards, rules))
    # These units already have a nomination, proposal or decision for an award other than a title.
    settled_units = {award.unit for award in awards if not award.beside and _has_step(award)}
    waiting += (
        award for award in awards if _passed_ballot_only(award) and award.unit not in settled_units
    )
    if not rules.is_shipped:
        for cluster in rosters(reckoning, season, None):
            is_verified = {*stages_in(reckoning, season, cluster).values()} <= _TO_GRADE | _UNSENT
            if not is_verified:
                continue
            for award in placed_awards(ledger, season, cluster, awards):  # earned by rank alone
                is_new = not (award.authority or award in waiting)  # neither decided nor listed
                if is_new and (award.level in rules.titles or award.unit not in settled_units):
                    waiting.append(award)
    # A cancelled grant frees its slot for another unit.
    by_key = {(award.unit, award.level): award for award in awards}
    cancellations = (award for award in awards if award.status == "CANCELLED")
    for cluster in sorted({award.cluster for award in cancellations if award.cluster}):
        successors = (
            by_key.get((award.unit, award.level), award)
            for award in vacated_awards(ledger, season, cluster)
        )
        waiting += [award for award in successors if award not in waiting]
    return waiting


def _live_nominations(
    ledger: Ledger, season: str, nominations: Sequence[AwardTold]
) -> list[AwardTold]:
    """Return the nominations that can still lead to an award."""
    awaited_units = awaited_awards(ledger, season) if nominations else {}
    live_nominations = []
    for award in nominations:
        is_possible = (
            not _is_lost(ledger, season, award) if award.beside else award.unit in awaited_units
        )
        # A unit whose nomination has ended may still wait for the lower award that it is allowed.
        has_ended = award.dropped and award.allowed_now == award.level
        # `passed_over`: the council gave all of the cluster's slots to other units.
        if is_possible and not award.passed_over and not has_ended:
            live_nominations.append(award)
    return live_nominations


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
    rung = rules.rank  # by award; 0 is the highest
    waiting = [award for award in awards if award.level in rung]
    advanced_by_unit = {
        award.unit: award
        for award in waiting
        if award.status in {"PROPOSED", "GRANTED"} and not award.beside
    }

    def is_settled(nomination: AwardTold) -> bool:
        advanced_award = advanced_by_unit.get(nomination.unit)
        if (
            nomination.beside
            or not advanced_award
            or rung[advanced_award.level] <= rung[nomination.level]
        ):
            return False
        # `points_then_on` is the day of an award's last nomination, proposal or decision.
        return (nomination.points_then_on or date.min) <= (
            advanced_award.points_then_on or date.max
        )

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
            yield Turn(says=says, units=units, act="award.record-ballot", form_values=form_values)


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
"""The secretariat's tasks for a nomination: command, text, the code in `AwardTold.steps` that
requires it (None: required if award files are), and a test of whether it is done.
"""
