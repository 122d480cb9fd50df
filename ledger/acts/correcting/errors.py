"""The command that voids an event by declaring it entered in error (ghi nhầm).

Nothing is deleted: an `EnteredInError` event (a "declaration") makes its target count as if
it had never happened, though it stays visible. Voiding a declaration restores its target.
Events that needed the target "fall" with it, that is, are voided too; `falling.py` finds
them (the "fallout"). This module checks that the author may void each one, and that the
remaining history is consistent.

A scorecard is "locked" once its points are agreed. From then on only the council and its
standing body (secretariat), the roles `ABOVE_THE_LOCK`, may void its events.
"""

from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import replace
from itertools import chain, product
from typing import Annotated, NamedTuple

from ledger.acts.act import Desk, act
from ledger.acts.administering.administrators import keep_administrator
from ledger.acts.awarding.shared_cases import case_meant, catch_up_acts, falls_with, records_of
from ledger.acts.correcting.depending import depending
from ledger.acts.correcting.falling import Along, Falling, falling, obstacles, usual_along
from ledger.acts.correcting.replaying import (
    Past,
    borne_on,
    decided_again,
    differing,
    is_near,
    valid_from,
)
from ledger.acts.needed import Reason
from ledger.acts.policy import require
from ledger.acts.rights import ADMIN_OF_ROLES, COUNCIL, RECORDER, REGISTRY
from ledger.acts.scope import is_author, scope_of, taken_away
from ledger.acts.scoring.recomputing import preview_events, versions
from ledger.aggregates.award import AwardDecided, AwardReviewFlagged
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import (
    Conduct,
)
from ledger.aggregates.dispute import CouncilDecisionIssued, HearingFileFrozen
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.name_register import NameErased
from ledger.aggregates.objection import Objections
from ledger.aggregates.role_binding import RoleBinding
from ledger.aggregates.scorecard import (
    OPEN_FOR_HEAD,
    CardStage,
    CouncilScoreDetermined,
    LineRecomputed,
    RecomputationFlagged,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Receipt
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import (
    STREAMS,
    AnyRecorded,
    Chronicle,
    EnteredInError,
    resuming_folds,
    standing,
    viet_stream,
)
from ledger.kernel.fields import Called
from ledger.kernel.refusals import LedgerError, NotAllowed, Refused
from ledger.kernel.topics import clause_about
from ledger.kernel.values import Position
from ledger.ledger import Ledger
from ledger.projections.entry_keys import entry_keys
from ledger.projections.projection import kind_of
from ledger.questions.organising.directory import usable_roles
from ledger.rulebook.steps import stages_under

LOCKED = frozenset({CardStage.AGREED, CardStage.VERIFIED, CardStage.CLOSED})
ABOVE_THE_LOCK = frozenset({Role.COUNCIL, Role.STANDING_BODY})
FINAL = {kind: state.final for kind, state in STREAMS.items() if state.final}
"""Kinds of streams whose events cannot be declared errors, with the reason and the alternative."""

SAYS, MAY = "Tuyên bố sự kiện ghi nhầm", (RECORDER, COUNCIL, REGISTRY, ADMIN_OF_ROLES)
_ABOVE = "Thường trực Hội đồng TĐKT"
AlongWith = Annotated[
    Along | None,
    Called("Phạm vi", "Những việc cùng bị bỏ; bỏ trống là cả những việc dựa vào nó.", "DEPENDENT"),
]


@act("event.declare-error", "events/{position}/errors", says=SAYS, may=MAY, entering="NEVER")
def declare_error(
    desk: Desk, position: Position, *, reason: Reason = None, along: AlongWith = None
) -> Receipt:
    """Declare an event entered in error; it may itself be such a declaration.

    All that rests on the event is declared an error too, or nothing is: the author must be allowed
    each, and no decision falls with something else. A declaration or a late document is taken back
    with its whole act. `along` chooses otherwise: the whole act, or the event alone.
    What stays and still depends on the event is listed in the result.

    After the cluster has locked a card, only the council and its standing body may do so. A case on
    the records of several units becomes void on all of them; if it becomes valid on a record again,
    the record gets the events that it missed. An award that relied on a void event is flagged for
    review in the same act. Only the council and its standing body may declare such a flag an error,
    whoever caused it.

    A body may restore its own event that another voided, with what fell along, but not that event
    alone: nothing else checks that the event can stand again.
    """
    actor, target = desk.mandate.by, desk.ledger.journal.at(position)
    along = along or usual_along(target)
    is_recorder = (target.by.body, target.by.role) == (actor.body, actor.role)
    if along == "NOTHING" and not (is_recorder or actor.role in {*ABOVE_THE_LOCK, Role.ADMIN}):
        raise NotAllowed("muốn khôi phục việc bị nơi khác bỏ, hãy chọn phạm vi cả lần ghi")
    fallout = falling(desk.ledger, position, along)
    dependents = depending(desk, target, None if along == "NOTHING" else fallout)
    receipt = _declare(desk, fallout, reason, alone=along == "NOTHING")
    if not dependents:
        return receipt
    if along != "NOTHING":
        return receipt._replace(
            notices=(f"còn dựa vào những việc vừa bỏ: {'; '.join(dependents)}",)
        )
    declaration = receipt.events[0].position
    says = (
        f"còn dựa vào sự kiện số {position}: {'; '.join(dependents)}. "
        "Phải ghi lại việc đúng ngay; nếu "
        f"sự kiện đó không nhầm thì tuyên bố sự kiện số {declaration} ghi nhầm để lấy lại"
    )
    return receipt._replace(notices=(says,))


def _declare(desk: Desk, fallout: Falling, reason: str | None, *, alone: bool) -> Receipt:
    """Check and record all declarations, with the recomputations and award flags they cause.

    `alone` means that only the named event is voided, without its dependents.
    """
    target, *others = to_void = fallout.declared
    _must_be_declarable(desk, target)
    authors, read_versions = (
        ({}, {}) if alone else (_authors(desk, fallout, others), _versions_read(fallout))
    )
    positions: dict[str, list[int]] = {}
    for recorded in to_void:
        positions.setdefault(recorded.stream, []).append(recorded.position)
    shared_cases = _with_shared_cases(desk, fallout, positions, reason)
    acts = [
        Act(
            Chronicle,
            stream,
            _declaring(in_stream, reason),
            caused_by=0 if index else None,
            by=authors.get(stream),
        )
        for index, (stream, in_stream) in enumerate(positions.items())
    ]
    # Split off the target's own declaration, so that it can be the cause of all the others.
    if len(positions[target.stream]) > 1:
        first, *rest = positions[target.stream]
        rest_act = Act(
            Chronicle, target.stream, _declaring(rest, reason), caused_by=0, by=acts[0].by
        )
        acts[:1] = [replace(acts[0], decision=_declaring([first], reason)), rest_act]
    relies_on = dict[str, int]()
    for recorded in to_void:
        relies_on |= _check_voidable(desk, recorded, positions)
    for stream, history in desk.ledger.journal.histories(
        [*filter(Scorecard.owns, positions)]
    ).items():
        if (card := Scorecard.folded(stream, history, positions[stream])).groups:
            card.require_groups_in_range(Scorecard.folded(stream, history))
    void_awards = {r.stream for r in to_void if isinstance(r.facts, AwardDecided)}
    relies_on |= (
        shared_cases.relies_on
        | read_versions
        | ({} if alone else _require_restorable(desk, fallout, positions))
    )
    acts += shared_cases.acts
    return desk.record(
        acts, relies_on=in_one_cluster(desk, acts) | relies_on, unflagged=void_awards
    )


@resuming_folds()
def _require_restorable(
    desk: Desk, fallout: Falling, positions: Mapping[str, Sequence[int]]
) -> dict[str, int]:
    """Check that the events to restore fit today's history; return the stream versions read.

    Replays them, and the related events recorded since, as if they had never been void. Adds a
    validation error for each event that would then be refused or have different data.
    """
    if not fallout.restored:
        return {}
    ledger, to_void = desk.ledger, {*chain(*positions.values())}
    since, restored_positions = fallout.meant[0].position, {r.position for r in fallout.restored}
    before_voiding, present, past = (
        Past(ledger, upto=since - 1),
        Past(ledger),
        Past(ledger, to_void),
    )
    near = set[str]().union(*(borne_on(ledger, r) for r in fallout.restored))
    for step in valid_from(ledger.journal, min(r.stands_at for r in fallout.restored), to_void):
        is_restored = step.position in restored_positions
        if not is_restored and (step.position < since or not is_near(step, near)):
            continue
        try:
            past.go_to(step)
            if any(r.position > step.position for r in past.history(step.stream)):
                raise Refused("việc trước đó đã được sửa; hãy ghi lại việc đã bỏ")
            facts = decided_again(step, before_voiding if is_restored else present, past)
            obstacle = f"lẽ ra phải là «{facts.words()}»" if differing(step.facts, facts) else ""
        except LedgerError as refusal:
            obstacle = refusal.says
        subject = (
            f" {_describe_event(step)}"
            if is_restored
            else f", vì trái với {_describe_event(step)}, ghi sau đó"
        )
        desk.faults.check(
            not obstacle, f"chưa khôi phục được{subject}: {obstacle}", field="position"
        )
    return versions(present.read) | past.relied_on(near)


def _versions_read(fallout: Falling) -> dict[str, int]:
    """Return the versions of the streams that concern the events to void.

    If a unit is voided, its scorecards that do not exist yet are included, at version 0.
    """
    codes = {recorded.stream.rpartition("/")[2] for recorded in fallout.declared}
    read_versions = {recorded.stream: recorded.version for recorded in fallout.events.values()}
    seasons = [stream.partition("/")[2] for stream in read_versions if kind_of(stream) == "season"]
    units = [r.stream.partition("/")[2] for r in fallout.declared if kind_of(r.stream) == "unit"]
    cards = {Scorecard.stream_id(season, unit): 0 for season, unit in product(seasons, units)}
    return cards | {
        stream: version for stream, version in read_versions.items() if codes & {*stream.split("/")}
    }


def _must_be_declarable(desk: Desk, target: AnyRecorded) -> None:
    """Raise Refused if an event is computed or final, or NotAllowed if not the author's to void."""
    if isinstance(target.facts, LineRecomputed | RecomputationFlagged):
        raise Refused(
            f"sự kiện số {target.position} do phần mềm tính từ "
            f"sự kiện số {target.facts.because_of}; "
            "nếu sự kiện đó ghi nhầm thì tuyên bố sự kiện đó, điểm được tính lại ngay",
            under=clause_about("criteria.scale"),
            field="position",
        )
    if (kind := kind_of(target.stream)) in FINAL:
        raise Refused(FINAL[kind], field="position")
    if isinstance(target.facts, NameErased):
        raise Refused(
            "tên đã xóa không lấy lại được, nên việc xóa không tuyên bố ghi nhầm; nếu xóa nhầm "
            "người, hãy thêm người đó như người mới",
            field="position",
        )
    own_objections = Objections.stream_id(desk.mandate.by.body)
    if Objections.owns(target.stream) and target.stream != own_objections:
        raise NotAllowed("chỉ nơi đã phản đối mới rút được lời phản đối")
    if isinstance(target.facts, HearingFileFrozen):
        raise Refused(
            "hồ sơ giải quyết do phần mềm chốt cùng báo cáo tại sự kiện số "
            f"{target.facts.escalated}; nếu báo cáo ghi nhầm thì tuyên bố báo cáo đó",
            under=clause_about("cluster.quorum"),
            field="position",
        )
    if isinstance(target.facts, AwardReviewFlagged) and desk.mandate.by.role not in ABOVE_THE_LOCK:
        raise NotAllowed(
            "đánh dấu xem xét lại khen thưởng là để cấp trên xem xét, dù do việc của ai mà có; "
            "chỉ Hội đồng TĐKT, Thường trực Hội đồng TĐKT còn tuyên bố được là ghi nhầm",
            under=clause_about("score.council"),
        )


def _authors(desk: Desk, fallout: Falling, others: Sequence[AnyRecorded]) -> dict[str, Actor]:
    """Return, by stream, the actor and role under which the dependent events are voided.

    Role grants are voided in the author's administrator role, the role in which an uploaded
    list of units grants them.

    Raises:
        NotAllowed: The author may not void one of the events.
        Refused: A dependent decision would be voided, or an event cannot be restored.
    """
    ledger, actor, on = desk.ledger, desk.mandate.by, desk.mandate.on
    entry_of = entry_keys(fallout.events.values())
    for recorded in others:
        is_own = recorded.position not in fallout.along or entry_of(recorded) == entry_of(
            fallout.meant[0]
        )
        desk.faults.check(
            is_own or recorded.facts.nature != "DECISION",
            f"đã có quyết định dựa vào việc này: {_describe_event(recorded)}; "
            "nếu quyết định đó cũng ghi nhầm thì sửa quyết định đó trước",
            field="position",
        )
    for position, cause in obstacles(fallout).items():
        says = f"chưa khôi phục được «{fallout.events[position].facts.words()}»: {cause.why}"
        desk.faults.check(False, says, field="position")  # noqa: FBT003
    desk.faults.refuse()
    roles = usable_roles(ledger, actor.person, on)
    admin_body = next((grant.body for grant in roles if grant.role is Role.ADMIN), None)
    admin = Actor(person=actor.person, body=admin_body, role=Role.ADMIN) if admin_body else actor
    authors, fell_along = {}, _fell_with_own(ledger, actor, fallout)
    others = [r for r in others if r.position not in fell_along]
    for recorded in {(r.stream, r.by, _voided_author(fallout, r)): r for r in others}.values():
        author = admin if RoleBinding.owns(recorded.stream) else actor
        try:
            require(ledger, SAYS, None, MAY, author, on, scope_of(ledger, recorded, on))
        except NotAllowed as refusal:
            says = (
                f"phải bỏ theo cả việc {_describe_event(recorded)}, "
                "mà anh/chị không được bỏ việc đó; "
            )
            helper = "người quản trị" if RoleBinding.owns(recorded.stream) else _ABOVE
            raise NotAllowed(f"{says}hãy nhờ {helper} sửa") from refusal
        authors[recorded.stream] = author
    return authors


def _voided_author(fallout: Falling, recorded: AnyRecorded) -> object:
    """Return who made the event that a declaration voids, and for whom; None for other events."""
    target = (
        fallout.events[recorded.facts.position] if type(recorded.facts) is EnteredInError else None
    )
    return target and (target.author, target.entered_for)


def _fell_with_own(ledger: Ledger, actor: Actor, fallout: Falling) -> set[int]:
    """Return the positions of declarations that the author may undo without a rights check.

    They voided other events only as a consequence of voiding the author's own event.
    """
    first = min(fallout.meant, key=lambda event: event.position)
    if first.causation or not (own_event := taken_away(ledger, first)):
        return set()
    declarations = (event for event in fallout.meant if type(event.facts) is EnteredInError)
    fallen = {event.position: fallout.events[event.facts.position] for event in declarations}
    positions = set[int]()
    for position, event in fallen.items():
        is_authorised = is_author(actor.body, actor.role, own_event) and not RoleBinding.owns(
            event.stream
        )
        if is_authorised and (
            event.act != own_event.act or event.entered_for in {None, own_event.entered_for}
        ):
            positions.add(position)
    return positions


def _describe_event(recorded: AnyRecorded) -> str:
    return f"«{recorded.facts.words()}» (sự kiện số {recorded.position})"


class _Cases(NamedTuple):
    """Commands that bring the copies of shared conduct cases up to date, and the versions read."""

    acts: list[Act[Chronicle]]
    relies_on: dict[str, int]


def _with_shared_cases(
    desk: Desk, fallout: Falling, positions: dict[str, list[int]], reason: str | None
) -> _Cases:
    """Extend `positions` with the copies of the targeted conduct events on other units' records.

    Returns the commands that give a restored record the events that it missed while void.
    """
    cases = _Cases([], {})
    handled_cases: set[tuple[str, str]] = set()
    for target in (r for r in fallout.meant if Conduct.owns(r.stream)):
        _, season, unit = target.stream.split("/")
        if (code := case_meant(desk, target)) is None or (target.stream, code) in handled_cases:
            continue
        records = records_of(desk, season, unit, code)
        for stream, copies in falls_with(target.position, records).items():
            positions[stream] = [*dict.fromkeys([*positions.get(stream, ()), *copies])]
        of_case = {stream: positions[stream] for stream in positions if stream in records}
        cases.acts.extend(catch_up_acts(desk, code, records, of_case, reason))
        cases.relies_on.update(versions(records))
        handled_cases |= {(stream, code) for stream in records}
    return cases


def _check_voidable(
    desk: Desk,
    target: AnyRecorded,
    positions: Mapping[str, Sequence[int]],
) -> dict[str, int]:
    """Check the rules for voiding this kind of event; return the stream versions that were read."""
    _require_single_registration(desk, target, positions[target.stream])
    stream = target.stream
    declaration = Act(Chronicle, stream, _declaring(positions[stream], "ghi nhầm"))
    match kind_of(stream):
        case "regulation":
            return _require_not_adopted(desk, stream.partition("/")[2], declaration, positions)
        case "role":
            others = [
                Act(Chronicle, other, _declaring(in_stream, "ghi nhầm"))
                for other, in_stream in positions.items()
                if kind_of(other) == "role" and other != stream
            ]
            return keep_administrator(desk, declaration, "position", others)
        case "scorecard":
            return below_the_lock(desk, target)
    if isinstance(target.facts, MeetingHeld):
        return _require_no_agreement(desk, target)
    return _require_no_effects_left(desk, target, positions)


def _require_single_registration(
    desk: Desk, target: AnyRecorded, falling_too: Container[int]
) -> None:
    """Refuse to restore an erroneous registration if there has been a new one since."""
    original = target
    while isinstance(original.facts, EnteredInError):
        original = desk.ledger.journal.at(original.facts.position)
    if original is target or not original.facts.begins:
        return
    history = desk.ledger.journal.histories([target.stream])[target.stream]
    others = (r for r in standing(history) if r.facts.begins and r.position not in falling_too)
    newer_position = next((r.position for r in others if r.position != original.position), None)
    desk.faults.check(
        newer_position is None,
        f"{viet_stream(target.stream)}: đã ghi lại ở sự kiện số {newer_position}; "
        "nếu lần ghi lại đó nhầm thì tuyên bố sự kiện đó ghi nhầm trước",
        field="position",
    )


def _declaring(
    positions: Sequence[int], reason: str | None
) -> Callable[[Chronicle], Sequence[EnteredInError]]:
    """Return the decision that declares the events at several positions of a stream errors."""
    return lambda chronicle: [
        chronicle.declare_error(position, reason=reason) for position in positions
    ]


def in_one_cluster(desk: Desk, acts: Sequence[Act[Chronicle]]) -> dict[str, int]:
    """Check that no unit would be in two clusters on one day after `acts`; raise Refused if so.

    Returns the versions of all cluster streams, or nothing if `acts` touch no cluster.
    """
    if not (acts := [command for command in acts if Cluster.owns(command.stream)]):
        return {}
    histories = desk.ledger.journal.below(Cluster.stream_prefix())
    new_events = preview_events(desk, acts)
    histories = {command.stream: () for command in acts} | histories
    after = {
        stream: Cluster.folded(stream, [*history, *(r for r in new_events if r.stream == stream)])
        for stream, history in histories.items()
    }
    for stream in {command.stream for command in acts}:
        before = {*Cluster.folded(stream, histories[stream]).memberships}
        for membership, cluster in product({*after[stream].memberships} - before, after.values()):
            if cluster.stream != stream and cluster.memberships.clash(
                membership.what, membership.from_day, membership.to_day
            ):
                raise Refused(
                    f"đơn vị {membership.what} đã là thành viên của {cluster.names.last}; "
                    "phải tuyên bố việc đưa vào cụm, khối đó ghi nhầm trước",
                    under=clause_about("cluster.members"),
                    field="position",
                )
    return versions(histories)


def _require_not_adopted(
    desk: Desk, code: str, declaration: Act[Chronicle], positions: Container[str]
) -> dict[str, int]:
    """Raise Refused if a season would be left under a void regulation; return season versions."""
    stream, seasons = declaration.stream, desk.states_below(Season, Season.stream_prefix())
    history = (
        *desk.ledger.journal.histories([stream])[stream],
        *preview_events(desk, [declaration]),
    )
    adopting = [s.name for s in desk.ledger.regulations.adopting(code) if s.stream not in positions]
    if adopting and not IssuedRegulation.folded(stream, history).issued:
        raise Refused(
            f"{', '.join(adopting)} đã áp dụng quy định này; hãy ban hành bản thay thế, hoặc tuyên "
            "bố việc áp dụng ghi nhầm trước",
            field="position",
        )
    return {season.stream: season.version for season in seasons}


def _require_no_agreement(desk: Desk, target: AnyRecorded) -> dict[str, int]:
    """Check that a meeting may be voided, and return the versions of the season's scorecards.

    Raises NotAllowed if a scorecard was agreed at the meeting, since a cluster may not undo the
    basis of its own lock. The council and its standing body are exempt.
    """
    if desk.mandate.by.role in ABOVE_THE_LOCK:
        return {}
    cards, card_versions = agreed_at(desk.ledger, target.stream)
    if cards:
        raise NotAllowed(
            f"{viet_stream(cards[0])}: đã thống nhất tại cuộc họp này; chỉ Hội đồng TĐKT, "
            "Thường trực Hội đồng TĐKT còn tuyên bố được cuộc họp ghi nhầm",
            under=clause_about("score.agree"),
        )
    return card_versions


def agreed_at(ledger: Ledger, meeting: str) -> tuple[list[str], dict[str, int]]:
    """Return the cards that were agreed at a meeting, and the versions of all in its season."""
    cards = ledger.journal.below(Scorecard.stream_prefix(meeting.split("/")[1]))
    agreements = (
        event
        for history in cards.values()
        for event in standing(history)
        if isinstance(event.facts, ScoresAgreed)
    )
    return [event.stream for event in agreements if event.facts.meeting == meeting], versions(cards)


def _require_no_effects_left(
    desk: Desk, target: AnyRecorded, positions: Mapping[str, Sequence[int]]
) -> dict[str, int]:
    """Check that a council decision on a dispute has no valid effects; return the versions read.

    Raises Refused while an event that carried out the decision is valid. That event must be
    voided first, or it would depend on a void decision.
    """
    if not isinstance(target.facts, CouncilDecisionIssued):
        return {}
    cards = [Scorecard.stream_id(target.stream.split("/")[1], e.unit) for e in target.facts.effects]
    parts = (
        event.stream
        for event in desk.ledger.journal.with_its_act(target)
        if event.stream != target.stream
    )
    histories = desk.ledger.journal.histories(sorted({*cards, *parts}))
    for stream, history in histories.items():
        for recorded in standing(history, positions.get(stream, ())):
            facts = recorded.facts
            follows_decision = (
                isinstance(facts, CouncilScoreDetermined) and facts.dispute == target.stream
            )
            follows_decision |= facts.nature != "DERIVED" and recorded.causation == target.position
            if follows_decision and recorded.position > target.position:
                raise Refused(
                    f"{viet_stream(stream)}: còn theo quyết định này ở sự kiện số "
                    f"{recorded.position}; phải tuyên bố sự kiện đó ghi nhầm trước",
                    under=clause_about("cluster.quorum"),
                    field="position",
                )
    return {stream: len(history) for stream, history in histories.items()}


def below_the_lock(desk: Desk, target: AnyRecorded) -> dict[str, int]:
    """Check that the author may still void a scorecard's event; return the scorecard's version.

    Raises NotAllowed if the scorecard is locked, or the event is a self-score whose review has
    begun: from then on, only the review changes the unit's points (R-11). The council and its
    standing body are exempt.
    """
    if desk.mandate.by.role in ABOVE_THE_LOCK:
        return {}
    stream = target.stream
    card = desk.state(Scorecard, stream)
    while isinstance(target.facts, EnteredInError):
        target = desk.ledger.journal.at(target.facts.position)
    if isinstance(target.facts, SelfScoreSubmitted) and card.stage in OPEN_FOR_HEAD:
        raise NotAllowed(
            "phiếu đã mở rà soát; chỉ Hội đồng TĐKT, Thường trực Hội đồng TĐKT còn tuyên bố được "
            "điểm tự chấm ghi nhầm, đơn vị thì giải trình",
            under=clause_about("score.self"),
        )
    if card.stage in LOCKED:
        rules = desk.scope.rules
        stage_name = stages_under(rules)[CardStage.AGREED if rules.scoring.agreed else card.stage]
        raise NotAllowed(
            f"phiếu {stage_name}; chỉ Hội đồng TĐKT, Thường trực Hội đồng TĐKT còn tuyên bố được "
            "sự kiện ghi nhầm",
            under=clause_about("score.agree"),
        )
    return {stream: card.version}
