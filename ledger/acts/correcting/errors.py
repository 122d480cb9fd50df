"""The command that voids an event by declaring it entered in error (ghi nhầm).

Nothing is deleted: an `EnteredInError` event (a "declaration") makes its target count as if
it had never happened, though it stays visible. Voiding a declaration restores its target.
Events that needed the target "fall" with it, that is, are voided too; `void_cascade.py` finds
them (the "fallout"). This module checks that the author may void each one, and that the
remaining history is consistent.

A scorecard is "locked" once its points are agreed. From then on only the council and its
standing body (secretariat), the roles `ABOVE_THE_LOCK`, may void its events.

`desk` is the command context, an `Act` is a pending decision on one stream, and a `Chronicle` is
any stream's raw history. `positions` maps each stream to its events to void. The checks return the
stream versions that they read, so that a concurrent change prevents the commit (`relies_on`).
"""

from collections.abc import Callable, Container, Mapping, Sequence
from itertools import chain, product
from typing import Annotated, NamedTuple

from ledger.acts.act import Desk, act
from ledger.acts.administering.administrators import require_remaining_admin
from ledger.acts.awarding.shared_cases import (
    case_code_of,
    catch_up_acts,
    counterparts_to_void,
    records_sharing_case,
)
from ledger.acts.correcting.remaining_dependents import describe_dependents
from ledger.acts.correcting.replaying import (
    PastJournal,
    differing_fields,
    keys_affected_by,
    mentions_any_key,
    replay_event,
    valid_events_from,
)
from ledger.acts.correcting.void_cascade import (
    Along,
    VoidCascade,
    default_void_scope,
    find_void_cascade,
    restore_obstacles,
)
from ledger.acts.policy import require
from ledger.acts.required_fields import Reason
from ledger.acts.rights import ADMIN_OF_ROLES, COUNCIL, RECORDER, REGISTRY
from ledger.acts.scope import event_voided_by, is_author, scope_of
from ledger.acts.scoring.recomputing import preview_events, stream_versions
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
from ledger.aggregates.unit import Unit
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
_SECRETARIAT_NAME = "Thường trực Hội đồng TĐKT"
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
    along = along or default_void_scope(target)
    is_alone = along == "NOTHING"
    is_recorder = (target.by.body, target.by.role) == (actor.body, actor.role)
    may_void_alone = is_recorder or actor.role in {*ABOVE_THE_LOCK, Role.ADMIN}
    if is_alone and not may_void_alone:
        raise NotAllowed("muốn khôi phục việc bị nơi khác bỏ, hãy chọn phạm vi cả lần ghi")
    fallout = find_void_cascade(desk.ledger, position, along)
    dependents = describe_dependents(desk, target, None if is_alone else fallout)
    receipt = _declare(desk, fallout, reason, alone=is_alone)
    if not dependents:
        return receipt
    if not is_alone:
        says = f"còn dựa vào những việc vừa bỏ: {'; '.join(dependents)}"
        return receipt._replace(notices=(says,))
    # The dependents lost their basis: advise entering the right event now, or undoing this.
    declaration = receipt.events[0].position
    says = (
        f"còn dựa vào sự kiện số {position}: {'; '.join(dependents)}. "
        "Phải ghi lại việc đúng ngay; nếu "
        f"sự kiện đó không nhầm thì tuyên bố sự kiện số {declaration} ghi nhầm để lấy lại"
    )
    return receipt._replace(notices=(says,))


def _declare(desk: Desk, fallout: VoidCascade, reason: str | None, *, alone: bool) -> Receipt:
    """Check and record all declarations, with the recomputations and award flags they cause.

    `alone` means that only the named event is voided, without its dependents.
    """
    to_void = fallout.events_to_void
    target, *others = to_void
    _must_be_declarable(desk, target)
    authors: dict[str, Actor] = {}
    cascade_versions: dict[str, int] = {}
    if not alone:
        _require_unobstructed(desk, fallout, others)
        authors = _voiding_actors(desk, fallout, others)
        cascade_versions = _versions_read(fallout)
    positions: dict[str, list[int]] = {}
    for event in to_void:
        positions.setdefault(event.stream, []).append(event.position)
    shared_cases = _with_shared_cases(desk, fallout, positions, reason)
    acts = _declaration_acts(target.stream, positions, authors, reason) + shared_cases.acts

    relies_on = dict[str, int]()
    for event in to_void:
        relies_on |= _check_voidable(desk, event, positions)
    _require_groups_in_range(desk, positions)
    relies_on |= shared_cases.relies_on | cascade_versions
    if not alone:
        relies_on |= _require_restorable(desk, fallout, positions)
    relies_on = require_one_cluster_per_unit(desk, acts) | relies_on
    # An award whose decision is voided needs no flag for review.
    void_awards = {event.stream for event in to_void if isinstance(event.facts, AwardDecided)}
    return desk.record(acts, relies_on=relies_on, unflagged=void_awards)


def _require_groups_in_range(desk: Desk, positions: Mapping[str, Sequence[int]]) -> None:
    """Refuse if the voiding takes the points of a group of criteria out of its range."""
    histories = desk.ledger.journal.histories([*filter(Scorecard.owns, positions)])
    for stream, history in histories.items():
        card_after = Scorecard.folded(stream, history, without=positions[stream])
        if card_after.groups:
            card_after.require_groups_in_range(Scorecard.folded(stream, history))


def _declaration_acts(
    target_stream: str,
    positions: Mapping[str, Sequence[int]],
    authors: Mapping[str, Actor],
    reason: str | None,
) -> list[Act[Chronicle]]:
    """Return the decisions that void `positions`. The target's is first, and causes the rest."""

    def voiding(stream: str, to_void: Sequence[int], *, caused_by: int | None) -> Act[Chronicle]:
        decision = _voiding_decision(to_void, reason)
        return Act(Chronicle, stream, decision, caused_by=caused_by, by=authors.get(stream))

    target, *rest_of_stream = positions[target_stream]
    acts = [voiding(target_stream, [target], caused_by=None)]
    if rest_of_stream:
        acts.append(voiding(target_stream, rest_of_stream, caused_by=0))
    for stream, to_void in positions.items():
        if stream != target_stream:
            acts.append(voiding(stream, to_void, caused_by=0))
    return acts


@resuming_folds()
def _require_restorable(
    desk: Desk, fallout: VoidCascade, positions: Mapping[str, Sequence[int]]
) -> dict[str, int]:
    """Check that the events to restore fit today's history; return the stream versions read.

    Replays them, and the related events recorded since, as if they had never been void. Adds a
    validation error for each event that would then be refused or have different data.
    """
    if not fallout.restored:
        return {}
    ledger, to_void = desk.ledger, {*chain(*positions.values())}
    voided_at = fallout.targets[0].position  # the declaration that is being undone
    restored_positions = {event.position for event in fallout.restored}
    # Three views for dry runs: before the voiding, as it is now, and with the voiding undone.
    before_voiding = PastJournal(ledger, upto=voided_at - 1)
    present = PastJournal(ledger)
    restored_history = PastJournal(ledger, without=to_void)
    affected_keys = set[str]().union(*(keys_affected_by(ledger, r) for r in fallout.restored))
    start = min(event.stands_at for event in fallout.restored)
    for event in valid_events_from(ledger.journal, start, without=to_void):
        if event.position in restored_positions:
            obstacle = _replay_obstacle(event, before_voiding, restored_history)
            subject = f" {_describe_event(event)}"
        elif event.position >= voided_at and mentions_any_key(event, affected_keys):
            obstacle = _replay_obstacle(event, present, restored_history)
            subject = f", vì trái với {_describe_event(event)}, ghi sau đó"
        else:
            continue
        says = f"chưa khôi phục được{subject}: {obstacle}"
        desk.faults.check(not obstacle, says, field="position")
    return stream_versions(present.base_histories) | restored_history.versions_read(affected_keys)


def _replay_obstacle(
    event: AnyRecorded, original_history: PastJournal, restored_history: PastJournal
) -> str:
    """Return in Vietnamese why an event does not fit `restored_history`, or "" if it fits."""
    try:
        restored_history.go_to(event)
        predecessors = restored_history.history(event.stream)
        # A predecessor that was stored later came from a correction or a late document.
        if any(predecessor.position > event.position for predecessor in predecessors):
            return "việc trước đó đã được sửa; hãy ghi lại việc đã bỏ"
        facts = replay_event(event, original_history, restored_history)
        return f"lẽ ra phải là «{facts.words()}»" if differing_fields(event.facts, facts) else ""
    except LedgerError as refusal:
        return refusal.says


def _versions_read(fallout: VoidCascade) -> dict[str, int]:
    """Return the versions of the streams whose ids name something that has an event to void.

    If a unit is voided, its scorecards that do not exist yet are included, at version 0.
    """
    voided_streams = [event.stream for event in fallout.events_to_void]
    codes = {stream.rpartition("/")[2] for stream in voided_streams}
    versions = {event.stream: event.version for event in fallout.events.values()}
    seasons = [Season.part(stream, "season") for stream in versions if Season.owns(stream)]
    units = [Unit.part(stream, "unit") for stream in voided_streams if Unit.owns(stream)]
    empty_cards = {Scorecard.stream_id(season, unit): 0 for season, unit in product(seasons, units)}
    return empty_cards | {
        stream: version for stream, version in versions.items() if codes & {*stream.split("/")}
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


def _require_unobstructed(desk: Desk, fallout: VoidCascade, others: Sequence[AnyRecorded]) -> None:
    """Raise Refused if a decision would fall with the target, or an event cannot be restored."""
    entry_of = entry_keys(fallout.events.values())
    target_entry = entry_of(fallout.targets[0])
    for event in others:
        # A decision may be voided only as a target, or as part of the target's own entry.
        is_side_effect = event.position in fallout.dependents and entry_of(event) != target_entry
        desk.faults.check(
            not (is_side_effect and event.facts.nature == "DECISION"),
            f"đã có quyết định dựa vào việc này: {_describe_event(event)}; "
            "nếu quyết định đó cũng ghi nhầm thì sửa quyết định đó trước",
            field="position",
        )
    for position, cause in restore_obstacles(fallout).items():
        says = f"chưa khôi phục được «{fallout.events[position].facts.words()}»: {cause.why}"
        desk.faults.check(sound=False, says=says, field="position")
    desk.faults.refuse()


def _voiding_actors(
    desk: Desk, fallout: VoidCascade, others: Sequence[AnyRecorded]
) -> dict[str, Actor]:
    """Return, by stream, the actor and role under which the dependent events are voided.

    Role grants are voided in the author's administrator role, the role in which an uploaded
    list of units grants them. Raises NotAllowed if the author may not void one of the events.
    """
    ledger, actor, on = desk.ledger, desk.mandate.by, desk.mandate.on
    roles = usable_roles(ledger, actor.person, on)
    admin_body = next((grant.body for grant in roles if grant.role is Role.ADMIN), None)
    admin = Actor(person=actor.person, body=admin_body, role=Role.ADMIN) if admin_body else actor
    exempt_positions = _voided_with_own_event(ledger, actor, fallout)
    # Events with the same stream and authors need the same rights, so one of each is checked.
    samples = {
        (event.stream, event.by, _voided_author(fallout, event)): event
        for event in others
        if event.position not in exempt_positions
    }
    authors = {}
    for event in samples.values():
        is_role_grant = RoleBinding.owns(event.stream)
        author = admin if is_role_grant else actor
        try:
            require(ledger, SAYS, None, MAY, author, on, scope_of(ledger, event, on))
        except NotAllowed as refusal:
            whom_to_ask = "người quản trị" if is_role_grant else _SECRETARIAT_NAME
            raise NotAllowed(
                f"phải bỏ theo cả việc {_describe_event(event)}, "
                f"mà anh/chị không được bỏ việc đó; hãy nhờ {whom_to_ask} sửa"
            ) from refusal
        authors[event.stream] = author
    return authors


def _voided_author(fallout: VoidCascade, recorded: AnyRecorded) -> object:
    """Return who made the event that a declaration voids, and for whom; None for other events."""
    if type(recorded.facts) is not EnteredInError:
        return None
    target = fallout.events[recorded.facts.position]
    return target.author, target.entered_for


def _voided_with_own_event(ledger: Ledger, actor: Actor, fallout: VoidCascade) -> set[int]:
    """Return the positions of declarations that the author may undo without a rights check.

    Whoever restores their own event may also restore what fell with it. The exceptions are role
    grants, and what the same command had entered for another organisation.
    """
    first_declaration = min(fallout.targets, key=lambda event: event.position)
    if first_declaration.causation:  # It only followed from voiding something else.
        return set()
    own_event = event_voided_by(ledger, first_declaration)
    if not (own_event and is_author(actor.body, actor.role, own_event)):
        return set()
    positions = set[int]()
    for declaration in fallout.targets:
        if type(declaration.facts) is not EnteredInError:
            continue
        event = fallout.events[declaration.facts.position]
        is_same_command = event.act == own_event.act
        is_for_another = event.entered_for not in {None, own_event.entered_for}
        if not (RoleBinding.owns(event.stream) or (is_same_command and is_for_another)):
            positions.add(declaration.position)
    return positions


def _describe_event(recorded: AnyRecorded) -> str:
    return f"«{recorded.facts.words()}» (sự kiện số {recorded.position})"


class _CaseUpdates(NamedTuple):
    """Decisions that bring the copies of shared conduct cases up to date, and the versions read."""

    acts: list[Act[Chronicle]]
    relies_on: dict[str, int]


def _with_shared_cases(
    desk: Desk, fallout: VoidCascade, positions: dict[str, list[int]], reason: str | None
) -> _CaseUpdates:
    """Extend `positions` with the copies of the targeted conduct events on other units' records.

    A conduct case that concerns several units is copied to each unit's stream (its "record").
    Returns the decisions that give a restored record the events that it missed while void.
    """
    cases = _CaseUpdates([], {})
    handled_cases: set[tuple[str, str]] = set()
    for target in (r for r in fallout.targets if Conduct.owns(r.stream)):
        _, season, unit = target.stream.split("/")
        if (code := case_code_of(desk, target)) is None or (target.stream, code) in handled_cases:
            continue
        records = records_sharing_case(desk, season, unit, code)
        for stream, copies in counterparts_to_void(target.position, records).items():
            positions[stream] = [*dict.fromkeys([*positions.get(stream, ()), *copies])]
        of_case = {stream: positions[stream] for stream in positions if stream in records}
        cases.acts.extend(catch_up_acts(desk, code, records, of_case, reason))
        cases.relies_on.update(stream_versions(records))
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
    declaration = Act(Chronicle, stream, _voiding_decision(positions[stream], "ghi nhầm"))
    match kind_of(stream):
        case "regulation":
            return _require_not_adopted(desk, stream.partition("/")[2], declaration, positions)
        case "role":
            others = [
                Act(Chronicle, other, _voiding_decision(in_stream, "ghi nhầm"))
                for other, in_stream in positions.items()
                if kind_of(other) == "role" and other != stream
            ]
            return require_remaining_admin(desk, declaration, "position", others)
        case "scorecard":
            return require_unlocked_card(desk, target)
    if isinstance(target.facts, MeetingHeld):
        return _require_no_agreement(desk, target)
    return _require_no_effects_left(desk, target, positions)


def _require_single_registration(
    desk: Desk, target: AnyRecorded, falling_too: Container[int]
) -> None:
    """Add an error if a registration to restore has been superseded by a new one."""
    original = _underlying_event(desk.ledger, target)
    if original is target or not original.facts.begins:  # `begins`: it claims its stream's code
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


def _underlying_event(ledger: Ledger, event: AnyRecorded) -> AnyRecorded:
    """Follow a chain of declarations to the event that it is about; other events are their own."""
    while isinstance(event.facts, EnteredInError):
        event = ledger.journal.at(event.facts.position)
    return event


def _voiding_decision(
    positions: Sequence[int], reason: str | None
) -> Callable[[Chronicle], Sequence[EnteredInError]]:
    """Return the decision that declares the events at several positions of a stream errors."""
    return lambda chronicle: [
        chronicle.declare_error(position, reason=reason) for position in positions
    ]


def require_one_cluster_per_unit(desk: Desk, acts: Sequence[Act[Chronicle]]) -> dict[str, int]:
    """Check that no unit would be in two clusters on one day after `acts`; raise Refused if so.

    Returns the versions of all cluster streams, or nothing if `acts` touch no cluster.
    """
    if not (acts := [command for command in acts if Cluster.owns(command.stream)]):
        return {}
    histories = desk.ledger.journal.below(Cluster.stream_prefix())
    new_events = preview_events(desk, acts)
    histories = {command.stream: () for command in acts} | histories
    clusters_after = {
        stream: Cluster.folded(stream, [*history, *(r for r in new_events if r.stream == stream)])
        for stream, history in histories.items()
    }
    for stream in {command.stream for command in acts}:
        old_memberships = {*Cluster.folded(stream, histories[stream]).memberships}
        new_memberships = {*clusters_after[stream].memberships} - old_memberships
        for membership, cluster in product(new_memberships, clusters_after.values()):
            unit = membership.what
            if cluster.stream != stream and cluster.memberships.overlapping(
                unit, membership.from_day, membership.to_day
            ):
                raise Refused(
                    f"đơn vị {unit} đã là thành viên của {cluster.names.last}; "
                    "phải tuyên bố việc đưa vào cụm, khối đó ghi nhầm trước",
                    under=clause_about("cluster.members"),
                    field="position",
                )
    return stream_versions(histories)


def _require_not_adopted(
    desk: Desk, code: str, declaration: Act[Chronicle], positions: Container[str]
) -> dict[str, int]:
    """Raise Refused if a season would be left under a void regulation; return season versions."""
    stream, seasons = declaration.stream, desk.states_below(Season, Season.stream_prefix())
    history = (
        *desk.ledger.journal.histories([stream])[stream],
        *preview_events(desk, [declaration]),
    )
    adopting = [
        season.name
        for season in desk.ledger.regulations.seasons_adopting(code)
        if season.stream not in positions
    ]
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
    cards, card_versions = cards_agreed_at(desk.ledger, target.stream)
    if cards:
        raise NotAllowed(
            f"{viet_stream(cards[0])}: đã thống nhất tại cuộc họp này; chỉ Hội đồng TĐKT, "
            "Thường trực Hội đồng TĐKT còn tuyên bố được cuộc họp ghi nhầm",
            under=clause_about("score.agree"),
        )
    return card_versions


def cards_agreed_at(ledger: Ledger, meeting: str) -> tuple[list[str], dict[str, int]]:
    """Return the cards that were agreed at a meeting, and the versions of all in its season."""
    season = meeting.split("/")[1]
    cards = ledger.journal.below(Scorecard.stream_prefix(season))
    agreements = (
        event
        for history in cards.values()
        for event in standing(history)
        if isinstance(event.facts, ScoresAgreed)
    )
    agreed_cards = [event.stream for event in agreements if event.facts.meeting == meeting]
    return agreed_cards, stream_versions(cards)


def _require_no_effects_left(
    desk: Desk, target: AnyRecorded, positions: Mapping[str, Sequence[int]]
) -> dict[str, int]:
    """Check that a council decision on a dispute has no valid effects; return the versions read.

    Raises Refused while an event that carried out the decision is valid. That event must be
    voided first, or it would depend on a void decision.
    """
    if not isinstance(target.facts, CouncilDecisionIssued):
        return {}
    season = target.stream.split("/")[1]
    cards = [Scorecard.stream_id(season, effect.unit) for effect in target.facts.effects]
    command_streams = {event.stream for event in desk.ledger.journal.with_its_act(target)}
    histories = desk.ledger.journal.histories(sorted({*cards, *command_streams - {target.stream}}))
    for stream, history in histories.items():
        for event in standing(history, without=positions.get(stream, ())):
            if _carries_out(event, target):
                raise Refused(
                    f"{viet_stream(stream)}: còn theo quyết định này ở sự kiện số "
                    f"{event.position}; phải tuyên bố sự kiện đó ghi nhầm trước",
                    under=clause_about("cluster.quorum"),
                    field="position",
                )
    return {stream: len(history) for stream, history in histories.items()}


def _carries_out(event: AnyRecorded, decision: AnyRecorded) -> bool:
    """Return whether an event puts an earlier council decision on a dispute into effect."""
    facts = event.facts
    sets_its_points = isinstance(facts, CouncilScoreDetermined) and facts.dispute == decision.stream
    is_caused_by_it = facts.nature != "DERIVED" and event.causation == decision.position
    return (sets_its_points or is_caused_by_it) and event.position > decision.position


def require_unlocked_card(desk: Desk, target: AnyRecorded) -> dict[str, int]:
    """Check that the author may still void a scorecard's event; return the scorecard's version.

    Raises NotAllowed if the scorecard is locked, or the event is a self-score whose review has
    begun: from then on, only the review changes the unit's points (R-11). The council and its
    standing body are exempt.
    """
    if desk.mandate.by.role in ABOVE_THE_LOCK:
        return {}
    stream = target.stream
    card = desk.state(Scorecard, stream)
    original = _underlying_event(desk.ledger, target)
    is_under_review = card.stage in OPEN_FOR_HEAD
    if isinstance(original.facts, SelfScoreSubmitted) and is_under_review:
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
