"""Correct a wrong entry (sửa sai) by running the right command at its position (ADR 51).

An "entry" is the events that one command recorded; a "step" is one event. Each later event
that the correction may affect is replayed. From its first changed event on, a stream is
voided and recorded again, in one transaction, so a fold in stored order gives the right state.

A replay may change the running total beside a criterion, which the ledger derives, but not
the points before a head's own deduction, which would change its size. On a locked (agreed)
scorecard, the cited document and the points are corrected one at a time, so that the
organisation for which they were entered sees both changes.

Two limits: a list of party ratings is corrected without the organisations that it founded,
and the form for an upload of units cannot be filled in again, because its file is not kept.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import partial
from itertools import chain, count, groupby
from operator import attrgetter
from typing import Any

from ledger.acts.act import ACTIONS, Action, Corrects, Desk
from ledger.acts.administering.administrators import keep_administrator
from ledger.acts.awarding.award_flags import CAUSES, verdict_now
from ledger.acts.correcting.changes import changes, without_files
from ledger.acts.correcting.errors import (
    ABOVE_THE_LOCK,
    LOCKED,
    agreed_at,
    below_the_lock,
    in_one_cluster,
)
from ledger.acts.correcting.falling import falling
from ledger.acts.correcting.replaying import (
    Past,
    agreeing_with,
    borne_on,
    decided_again,
    differing,
    is_near,
    mark_kept,
    renumber,
    reproduce,
    stood_before,
    valid_from,
)
from ledger.acts.correcting.requests import acts_that_record, leading
from ledger.acts.correcting.sizes import describe_resizing
from ledger.acts.correcting.stated_points import notice_of, restatements
from ledger.acts.days import overrules
from ledger.acts.policy import holds_role, require
from ledger.acts.rights import RECORDER
from ledger.acts.scope import named_by_stream, scope_of
from ledger.acts.scoring.recomputing import decision, lines_due, versions
from ledger.aggregates.award import (
    Award,
    AwardDecided,
    AwardReviewClosed,
    AwardReviewFlagged,
    NominationEnded,
)
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.dispute import DisagreementSettled, HearingFileFrozen
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.paper import distinct_papers, same_paper
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.role_binding import RoleBinding, RoleGranted
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    LineRecomputed,
    RecomputationFlagged,
    RecomputedFigure,
    ReviewCompleted,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.figures import Move
from ledger.aggregates.scorecard.movements import keeps_stated
from ledger.journal.journal import Act, Cut, Mandate, Receipt
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import (
    STREAMS,
    AnyRecorded,
    Chronicle,
    Event,
    InPlace,
    resuming_folds,
    standing,
    viet_stream,
    voided,
)
from ledger.kernel.fields import values_in
from ledger.kernel.refusals import (
    Conflict,
    Faults,
    LedgerError,
    Moved,
    NotAllowed,
    Refused,
    Unjustified,
    Unknown,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import LAST_POSITION, viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.entry_keys import LOAD, entered_with
from ledger.projections.inversions import day_on_paper, inversions
from ledger.projections.projection import kind_of
from ledger.projections.versions import carried_from
from ledger.questions.answer import event_view
from ledger.questions.inspecting.corrected import copies_from, first_acts
from ledger.questions.inspecting.entry import positions_named
from ledger.questions.organising.directory import names_now

Steps = Sequence[AnyRecorded]
TO_THE_COUNCIL = "Hãy đưa việc này ra Hội đồng TĐKT quyết định"
_ASK_THE_COUNCIL = "Only a new decision of the council can change that."
_SEND_AGAIN = "sau đó hãy gửi lại tệp biên bản và sửa sai theo tệp ấy"
_KEEP_AGREED = "hãy ghi với «Giữ điểm đã thống nhất»"
_COMPUTED = (LineRecomputed, RecomputationFlagged)


def entry_at(ledger: Ledger, position: int, *, whole: bool = False) -> list[AnyRecorded]:
    """Return the valid events that a correction of the event at `position` replaces.

    That is its `whole` entry, or else the event and those that cannot be recorded without it.
    Raises Refused if the event is void, was replaced, or was derived by the ledger.
    """
    journal, target = ledger.journal, ledger.journal.at(position, "corrects")
    if position not in {other.position for other in standing(journal.history(target.stream))}:
        raise Refused(f"sự kiện số {position} đã được sửa hoặc đã bỏ", field="corrects")
    if target.facts.nature == "DERIVED":
        raise Refused(f"sự kiện số {position} do phần mềm tự ghi", field="corrects")
    first = _first_entry(ledger, target)
    act = journal.with_its_act(first)
    begins, act = act[0].position, [other for other in act if not other.makes_room]
    act += [
        other
        for other in copies_from(ledger, begins)
        if other.corrects and other.corrects.act_from == begins
    ]
    entry_of = first_acts(act)
    act = [other for other in act if entry_of(other) == entry_of(first)]
    void = voided(journal.errors([*{other.stream for other in act}], Cut(LAST_POSITION)))
    events = []
    for event in sorted(act, key=attrgetter("order")):
        if event.position in void or event.facts.nature == "DERIVED":
            continue
        # No command records `NominationEnded` alone; a decision does.
        if acts_that_record([event]) or type(event.facts) is NominationEnded:
            events.append(event)
    if PartyRating.owns(target.stream):  # the organisations that its list founded stay
        events = [other for other in events if not PartyOrganisation.owns(other.stream)]
    if whole or not events[1:] or type(events[-1].facts) is DisagreementSettled:  # and its points
        return events or [target]
    past = Past(ledger)
    for lead in (events[0], target):  # a decision on a disagreement also sets lines, for one
        purposes = {
            _purpose(other) for other in reproduce(lead, past)[1] if other.subject != lead.subject
        }
        together = [
            other
            for other in events
            if other.position == lead.position or _purpose(other) in purposes
        ]
        if position in {other.position for other in together}:
            return together
    return [target]


def _purpose(event: AnyRecorded) -> object:
    """Return an event's subject, with a restatement kept apart from the figure that it repeats."""
    return event.subject, vars(event.facts).get("restates")


def is_single_adjustment(ledger: Ledger, step: AnyRecorded) -> bool:
    """Return whether `step` is a lone adjustment, not from a table, minutes or a formula."""
    if not isinstance(facts := step.facts, CriterionAdjusted) or facts.by_meeting or facts.computed:
        return False
    if keeps_stated(facts):
        return False
    return len(typed_with(ledger, step)) == 1


def typed_with(ledger: Ledger, step: AnyRecorded) -> list[AnyRecorded]:
    """Return the non-derived events of the entry that first recorded `step`."""
    first = _first_entry(ledger, step)
    act = (r for r in entered_with(first, ledger.journal.with_its_act(first)) if not r.makes_room)
    return [r for r in act if r.facts.nature != "DERIVED" and acts_that_record([r])]


def adjustments_moved(ledger: Ledger, events: Steps) -> Steps:
    """Return the single adjustments whose starting points a correction changes."""
    corrections = (event for event in events if not event.makes_room)
    copies = (
        (ledger.journal.at(position), event)
        for event in corrections
        if (position := carried_from(event))
    )
    return [
        old
        for old, new in copies
        if vars(old.facts).get("before") != vars(new.facts).get("before")
        and is_single_adjustment(ledger, old)
    ]


def agreements_moved(ledger: Ledger, events: Steps) -> list[str]:
    """Return a warning for each later agreement whose total a correction changes.

    A line that minutes left as it was has no event, so it follows the corrected figure.
    """
    copies = (
        (ledger.journal.at(position).facts, event)
        for event in events
        if (position := carried_from(event))
    )
    corrected_papers = {
        event.source.printed
        for event in events
        if event.source and event.corrects and not carried_from(event)
    }
    warnings = []
    for old, new in copies:
        if not isinstance(old, ScoresAgreed) or old.total == new.facts.total:
            continue
        if new.source and new.source.printed in corrected_papers:
            continue
        unit_name = names_now(ledger)[Scorecard.part(new.stream, "unit")]
        warnings.append(
            f"tổng điểm của {unit_name} đã thống nhất ngày {viet_day(new.on)} "
            f"đổi từ {viet(old.total)} thành {viet(new.facts.total)}; nếu biên bản "
            f"ghi điểm cũ, {_KEEP_AGREED if new.makes_room else _SEND_AGAIN}"
        )
    return warnings


def doubts_of_correction(ledger: Ledger, events: Steps) -> list[str]:
    """Return the warnings to confirm before a correction, given the events of its dry run."""
    positions: list[int] = []
    for event in events:
        has_text = any(getattr(event.facts, name) for name in event.facts.erasable)
        if event.corrects and has_text and not carried_from(event):
            positions += event.corrects.replaced
    return agreements_moved(ledger, events) + [
        f"lời ở sự kiện số {old.position} đã xóa theo luật; bản sửa có thể ghi lại lời ấy"
        for old in ledger.journal.chosen(positions)
        if old.erased
    ]


def _first_entry(ledger: Ledger, step: AnyRecorded) -> AnyRecorded:
    """Return an event of the entry that first recorded a step, or omitted it."""
    if (corrects := step.corrects) is None:
        return step
    first = ledger.journal.at((*corrects.replaced, corrects.stands_at)[0])
    if not corrects.replaced and first.act_from != corrects.act_from:
        first = ledger.journal.at(corrects.act_from)
    return _first_entry(ledger, first)


@resuming_folds()
def correct(
    desk: Desk, action: Action, corrects: Corrects, decide: Callable[[Desk], Receipt]
) -> Receipt:
    """Record a command in place of a wrong entry, and replay the later events that it affects.

    Raises:
        NotAllowed: Another organisation typed the entry, or its scorecard is locked.
        Refused: The command or a later event would be refused in the corrected history, or the
            correction would change a decision or another organisation's entry.
    """
    ledger, actor = desk.ledger, desk.mandate.by
    present, past = Past(ledger), Past(ledger)
    wrong = entry_at(ledger, corrects.position, whole=corrects.whole)
    first, today = wrong[0], Mandate(by=actor, on=ledger.today(), command=desk.mandate.command)
    scope = scope_of(ledger, first, today.on)
    for event in {r.by: r for r in wrong}.values():
        if event.by.body != actor.body:
            raise NotAllowed(
                both(
                    f"việc này do {event.by.body} ghi vào sổ, nên chỉ nơi đó sửa được",
                    f"{event.by.body} entered this event, so only that body may correct it.",
                )
            )
        require(
            ledger, "Sửa sai", None, (RECORDER,), actor, today.on, replace(scope, recorded=event)
        )
    faults = Faults()
    if action not in acts_that_record(wrong):
        raise Refused(f"«{action.says}» không ghi việc {describe_step(first)}", field="corrects")
    faults.basis(corrects.reason, "sửa sai phải nêu lý do", path=("corrects", "reason"))

    wrong_positions = {r.position for r in wrong}
    later = [r for r in valid_from(ledger.journal, first.stands_at) if r.order >= first.order]
    # Rights are those of the first typist: the corrector may have had no role then.
    typist = first.by.model_copy(update={"person": _first_entry(ledger, first).by.person})
    past_mandate = replace(desk.mandate, by=typist, command=None)
    past_mandate = (
        past_mandate
        if past_mandate.dated
        else replace(past_mandate, on=leading(wrong).on, dated=leading(wrong).dated)
    )
    by_meeting = _by_meeting(wrong, whole=corrects.whole)
    agreeing = agreeing_with(first, present)
    with faults.at():
        after, right, writes = _decide_in_place(
            ledger,
            wrong,
            later,
            lambda past_ledger: decide(
                Desk(
                    past_ledger,
                    past_mandate,
                    scope,
                    by_meeting=by_meeting,
                    agreeing=agreeing,
                    replays=True,
                )
            ),
            present,
        )
    faults.refuse()

    mandate = replace(today, regulation=scope.regulation, rules=scope.rules)
    desk = replace(desk, mandate=mandate, scope=replace(scope, act=action.name))
    rewriting = Rewriting(
        desk, present, past, keep_size=corrects.keep_size, keep_stated=corrects.keep_stated
    )
    rewriting.pair(wrong, right.events, after, keep_files=bool(corrects.keep_files))
    for _, steps in groupby(later, first_acts(later)):
        for step in steps:
            rewriting.take(step, is_wrong=step.position in wrong_positions)
        rewriting.recompute()
    _must_keep_the_order(ledger, past)
    rewriting.flag_new_grants()
    acts = rewriting.acts(corrects.reason)
    relies_on = versions(present.read) | past.relied_on(rewriting.near)
    if roles := [act for act in acts if RoleBinding.owns(act.stream)]:
        relies_on |= keep_administrator(desk, roles[0], "corrects", roles[1:])
    awards = {r.stream for r in rewriting.void if r.facts.nature == "DECISION"}
    relies_on = in_one_cluster(desk, acts) | relies_on
    receipt = desk.record(acts, relies_on=relies_on, beside=writes, unflagged=awards)
    return receipt._replace(notices=(*right.notices, *rewriting.notices))


def _must_keep_the_order(ledger: Ledger, past: Past) -> None:
    """Raise Refused if the correction newly lets an earlier-dated event override a later one."""
    for stream, history in ledger.journal.histories([*past.rewritten]).items():
        existing = {inversion.older.stands_at for inversion in inversions(standing(history))}
        for inversion in inversions(past.rewritten[stream]):
            if (
                inversion.is_impossible
                and not inversion.ended_by
                and inversion.older.stands_at not in existing
            ):
                raise overrules(inversion)


def _by_meeting(wrong: Steps, *, whole: bool) -> bool | None:
    """Return whether the corrected points count as set by a meeting; None lets the table decide."""
    payloads = [r.facts for r in wrong if r.author.role is not Role.MEMBER]
    marking = [event for event in payloads if hasattr(event, "by_meeting")]
    marks = [event.by_meeting for event in marking if event.by_meeting or not event.settles]
    has_met = any(type(event) in {MeetingHeld, ScoresAgreed} for event in payloads)
    # Older ledgers have minutes without the mark; a correction must not change their author.
    return None if not marks or (whole and any(marks) == has_met) else any(marks)


def _decide_in_place(
    ledger: Ledger, wrong: Steps, later: Steps, decide: Callable[[Ledger], Receipt], present: Past
) -> tuple[AnyRecorded | None, Receipt, Any]:
    """Run the corrected command at the wrong entry's position, recording nothing.

    Returns the later event that it has to follow (or None), its receipt, and its other writes. An
    entry that moves to a card entered later is tried after each event there, up to its own day.
    """
    first, past = wrong[0], Past(ledger, {r.position for r in wrong})
    past.read = present.read
    past.go_to(first)
    _date_back_the_role(past, _first_entry(ledger, first))
    try:
        return None, decide(past.ledger), past.writes
    except (Refused, Conflict, Unknown) as refusal:
        last = refusal
    cards = {*filter(Scorecard.owns, past.asked)}
    for step in later if cards.isdisjoint(r.stream for r in wrong) else ():
        if step.stream in cards and step.on <= first.on and last.field != "seen":
            past.before = (step.stands_at, step.position + 1)
            try:
                return step, decide(past.ledger), past.writes
            except (Refused, Conflict) as refusal:
                last = refusal if refusal.field else last
    raise last


def _date_back_the_role(past: Past, entry: AnyRecorded) -> None:
    """Backdate the typist's role, since the entries of a loaded season can be older than it."""
    if not holds_role(past.ledger, entry.by, entry.on):
        stream = RoleBinding.stream_id(entry.by.person)
        past.rewritten[stream] = tuple(
            event.model_copy(
                update={"facts": event.facts.model_copy(update={"from_day": date.min})}
            )
            if isinstance(event.facts, RoleGranted) and event.facts.role is entry.by.role
            else event
            for event in past.history(stream)
        )


class Rewriting:
    """Builds the corrected history in memory, collecting events to `void` and `new` ones.

    Call `pair` once, `take` for each event from the wrong one on, `recompute` after each
    command, and finally `acts`. A replacement keeps the old event's position until `acts`.
    `present` reads the stored history, and `past` the history being rewritten.
    """

    def __init__(
        self,
        desk: Desk,
        present: Past,
        past: Past,
        *,
        keep_size: bool | None,
        keep_stated: bool | None = None,
    ) -> None:
        self._desk, self._present, self._past = desk, present, past
        self._keep_size, self._keep_stated = keep_size, keep_stated
        self.notices: list[str] = []
        """Messages for the author, such as that a later change of points now has another size."""
        self._unused = count(LAST_POSITION // 2)
        """Temporary positions for added events, far above any stored position."""
        self._coming: dict[int, list[AnyRecorded]] = defaultdict(list)
        """The corrected events, by the position of the stored event at which they are inserted."""
        self.near: set[str] = set()
        """The streams and codes affected so far. Later events that name one are replayed."""
        self._comparing: set[str] = set()
        """The criteria sets of rewritten cards that score units against each other."""
        self._unchanged: set[int] = set()
        self._last: AnyRecorded | None = None
        self._mended: list[tuple[AnyRecorded, AnyRecorded]] = []
        """Each wrong event that changes or goes, with the right one."""
        self._rejudged: set[int] = set()
        """The positions of award decisions whose verdict, and so review flags, are redone."""
        self._is_locked = False
        self.void: list[AnyRecorded] = []
        self.new: list[AnyRecorded] = []

    def pair(
        self, wrong: Steps, right: Steps, after: AnyRecorded | None, *, keep_files: bool = False
    ) -> None:
        """Match each corrected event to a wrong one, by subject or kind, and queue it there."""
        streams = {r.stream for r in wrong}
        if any(isinstance(r.facts, HearingFileFrozen) and r.stream not in streams for r in right):
            raise Refused("hồ sơ đã chốt không chuyển sang việc khác được; hãy bỏ rồi ghi lại")
        right = [r for r in right if r.facts.nature != "DERIVED"]
        pairs, left = _pair_events(wrong, right)
        numbers = {r.position: next(self._unused) for r in right}
        numbers |= {position: old.position for position, old in pairs.items()}
        places = dict[str, AnyRecorded]()
        # A step that the ledger added stays marked so, though a person's act corrects it.
        is_implied = all(vars(r.facts).get("implied") for r in wrong)
        for event in right:
            old = pairs.get(event.position)
            overrides = {"implied": True} if old and is_implied else _verdict_kept(old, event)
            if old and not overrides and self._is_unreviewed(old):
                self._rejudged.add(old.position)
            overrides = {**overrides, **mark_kept(old, event)}
            facts = renumber(event.facts, numbers).model_copy(update=overrides)
            envelope = {
                "position": numbers[event.position],
                "causation": numbers.get(event.causation or 0),
            }
            new = event.model_copy(update=envelope | {"facts": facts})
            behind = (after, old, wrong[0], places.get(new.stream))
            place = places[new.stream] = max(filter(None, behind), key=attrgetter("order"))
            differences = (
                changes(*map(without_files, (old, new)))
                if keep_files and old
                else changes(old, new)
            )
            if not differences and old and old is place:
                self._unchanged.add(old.position)
                continue
            self._mended += [(old or wrong[0], new)] if differences else []
            author = new.by.model_copy(update={"person": self._desk.mandate.by.person})
            corrects = self._in_place(old, old or wrong[0]).model_copy(
                update={"stands_at": place.stands_at, "changes": differences}
            )
            late = (old or wrong[0]).inserted_at if Scorecard.owns(new.stream) else None
            self._coming[place.position].append(
                new.model_copy(update={"by": author, "corrects": corrects, "inserted_at": late})
            )
        self._mended += [(old, right[0] if right else old) for old in left]
        for recorded in chain(*self._mended):
            if not self._meets_the_lock(recorded) and Scorecard.owns(recorded.stream):
                below_the_lock(self._desk, recorded)
        if self._is_locked and left:
            raise Refused(
                f"phiếu đã khóa; muốn bỏ {describe_step(left[0])} thì chọn «Việc này không hề có»"
            )
        if not self._mended:
            raise Refused("nội dung không khác gì lần đã ghi; hãy sửa chỗ ghi nhầm")
        for old in (r for r in wrong if r.subject not in {new.subject for new in right}):
            _must_be_unused(self._desk.ledger, old, wrong)

    def _is_unreviewed(self, decision: AnyRecorded) -> bool:
        """Return whether an event is an award decision with no review closed after it."""
        return type(facts := decision.facts) is AwardDecided and not any(
            type(event.facts) is AwardReviewClosed
            and event.facts.level == facts.level
            and event.order > decision.order
            for event in self._desk.state(Award, decision.stream).past
        )

    def take(self, step: AnyRecorded, *, is_wrong: bool) -> None:
        """Process the next stored event: void it, keep it, or replace it with its replay."""
        self._past.go_to(step)
        if is_wrong and step.position not in self._unchanged:
            self._drop(step)
        elif is_near(step, self.near):
            if not is_wrong:
                self._keep_stated_points(step)
            facts = self._again(step)
            if facts != step.facts or step.stream in self._past.rewritten or self._goes_along(step):
                self._drop(step)
                if facts is not None:
                    in_place = {"facts": facts, "corrects": self._in_place(step, step)}
                    self._add(step.model_copy(update=in_place))
            self._last = step if facts and facts.nature != "DERIVED" else self._last
        self._past.before = (step.stands_at, step.position + 1)
        for new in self._coming.get(step.position, ()):
            self._add(new)
            self._last = new

    def _keep_stated_points(self, step: AnyRecorded) -> None:
        """If a step closes a review of a corrected self-score, restate the cluster's points."""
        if type(step.facts) not in {ReviewCompleted, ScoresAgreed}:
            return
        if not self._corrects_self_score(step.stream):
            return
        entry = typed_with(self._desk.ledger, step)
        is_own = step.by.body == self._desk.mandate.by.body
        for facts in restatements(
            step, entry, self._present, self._past, keep=self._keep_stated, may_ask=is_own
        ):
            envelope = {"position": next(self._unused), "topic": facts.topic, "causation": None}
            envelope |= {"facts": facts, "corrects": self._in_place(None, step)}
            self._add(step.model_copy(update=envelope))
            self.notices.append(notice_of(step, facts))

    def _corrects_self_score(self, stream: str) -> bool:
        return any(
            isinstance(wrong.facts, SelfScoreSubmitted) and not wrong.facts.entered_by
            for wrong, right in self._mended
            if wrong.stream == right.stream == stream
        )

    def recompute(self) -> None:
        """Recompute the criteria that compare units, after the command just replayed."""
        cause, self._last = self._last, None
        if cause is None:
            return
        for card, due in self._lines_due():
            unit = named_by_stream(cause.stream).get("unit")
            facts = decision(card, due, 0, None if unit == card.code(2) else unit)(cause.position)
            corrects = self._in_place(None, cause).model_copy(
                update={"stands_at": self._past.before[0]}
            )
            envelope = {"stream": card.stream, "position": next(self._unused), "topic": facts.topic}
            self._add(
                cause.model_copy(
                    update=envelope | {"facts": facts, "corrects": corrects, "causation": None}
                )
            )

    def flag_new_grants(self) -> None:
        """Flag for review each award that the correction grants or rejudges, if it needs one."""
        desk, today = self._desk, self._desk.mandate
        for grant in [r for r in self.new if isinstance(r.facts, AwardDecided)]:
            award = Award.folded(grant.stream, self._past.history(grant.stream))
            level = grant.facts.level
            is_known = desk.state(Award, grant.stream).granted(level)
            if not award.granted(level) or (is_known and grant.position not in self._rejudged):
                continue
            verdict, _ = verdict_now(desk, award.code(1), award.code(2), level, award)
            is_worse = needs_review(level, grant.facts.verdict, verdict, desk.scope.rules)
            if grant.facts.outcome == "GRANTED" and is_worse:
                changed_positions = {*verdict.positions} ^ {*grant.facts.verdict.positions}
                last = self._past.at(max(changed_positions, default=grant.position))
                facts = award.flag_review(
                    level, because_of=last.position, now=verdict, rules=desk.scope.rules,
                    cause=CAUSES.get(kind_of(last.stream), "SCORE_MOVED"),
                )  # fmt: skip
                envelope = {
                    "position": next(self._unused),
                    "facts": facts,
                    "by": today.by,
                    "on": today.on,
                }
                unset = dict.fromkeys(
                    ("dated", "on_behalf_of", "represented", "source", "corrects")
                )
                self.new.append(grant.model_copy(update=envelope | unset))

    def acts(self, reason: str | None) -> list[Act[Any]]:
        """Return the commands that record the result: error declarations, then new events.

        The first declaration is the cause of the other declarations.
        """
        desk, acts = self._desk, list[Act[Any]]()
        for stream in filter(Scorecard.owns, self._past.rewritten):
            if (card := Scorecard.folded(stream, self._past.rewritten[stream])).groups:
                card.require_groups_in_range(desk.state(Scorecard, stream))

        def declaring(old: AnyRecorded, chronicle: Chronicle) -> Event:
            if chronicle.version != len(self._past.read.get(old.stream, chronicle.history)):
                raise Moved(f"{viet_stream(old.stream)}: vừa có thay đổi", stream=old.stream)
            return chronicle.declare_error(old.position, reason=reason)

        for old in self.void:
            declare = partial(declaring, old)
            corrects = self._in_place(None, old) if self._is_carried(old) else None
            mandate = replace(desk.mandate, corrects=corrects)
            acts.append(
                Act(Chronicle, old.stream, declare, caused_by=0 if acts else None, mandate=mandate)
            )
        offsets = {event.position: n for n, event in enumerate(self.new, len(acts))}

        # Real positions are known only on recording, when `first` is that of the first event.
        def deciding(facts: Event) -> Callable[[Chronicle], Callable[[int], Event]]:
            return lambda _: (
                lambda first: renumber(facts, {p: first + n for p, n in offsets.items()})
            )

        for event in self.new:
            if (corrects := event.corrects) and corrects.changes and self._is_locked:
                corrects = corrects.model_copy(update={"locked": True})
            mandate = Mandate(
                by=event.by, on=event.on, dated=event.dated,
                on_behalf_of=event.on_behalf_of, source=event.source,
                represented=event.represented, causation=event.causation, corrects=corrects,
                inserted_at=event.inserted_at,
                regulation=event.regulation, rules=desk.ledger.regulations.by_id(event.regulation),
            )  # fmt: skip
            cause = offsets.get(event.causation or 0)
            acts.append(
                Act(
                    Chronicle, event.stream, deciding(event.facts), caused_by=cause, mandate=mandate
                )
            )
        return acts

    def _is_carried(self, old: AnyRecorded) -> bool:
        """Return whether a voided event has a replacement among the new events."""
        return any(r.position == old.position for r in self.new)

    def _again(self, step: AnyRecorded) -> Event | None:
        """Replay a later event and return its new data; None if it would no longer be recorded."""
        old: Event = step.facts
        if old.nature == "DERIVED":
            return self._replay_derived(step)
        keep_size = bool(self._keep_size) and is_single_adjustment(self._desk.ledger, step)
        try:
            facts = decided_again(step, self._present, self._past, keep_size=keep_size)
        except LedgerError as refusal:
            advice = TO_THE_COUNCIL if old.nature == "DECISION" else "Hãy sửa hoặc bỏ việc đó trước"
            says = (
                f"sửa như vậy thì việc {describe_step(step)} "
                f"không còn ghi được: {refusal.says}. {advice}"
            )
            english = (
                f"After this correction, the later event {step.position} of {step.on} could no "
                "longer be recorded. "
                + (_ASK_THE_COUNCIL if old.nature == "DECISION" else "Correct or void it first.")
            )
            raise Refused(both(says, english), under=refusal.under) from None
        if keeps_stated(facts):
            follows = self._keep_stated is False and self._corrects_self_score(step.stream)
            return None if follows or vars(facts)["before"] == vars(facts)["after"] else facts
        # A flat table need not say which points a decision started from; if it does, it is checked.
        ledger = self._desk.ledger
        is_row = (
            not ledger.journal.has_read_models and _first_entry(ledger, step).correlation == LOAD
        )
        names = differing(_as_stated(old, is_row=is_row), _as_stated(facts, is_row=is_row))
        is_anothers = step.by.body != self._desk.mandate.by.body
        moves_points = _figures(old, names) != _figures(facts, names)
        if (old.nature == "DECISION" and names) or (is_anothers and moves_points):
            ownership = "là quyết định" if old.nature == "DECISION" else f"do {step.by.body} tự ghi"
            raise Refused(
                both(
                    f"sửa như vậy sẽ làm đổi {describe_step(step)}, "
                    f"mà việc đó {ownership}. {TO_THE_COUNCIL}",
                    f"This correction would change the later event {step.position} of {step.on}, "
                    f"which is a decision or another body's entry. {_ASK_THE_COUNCIL}",
                ),
                under=clause_about("score.council"),
            )
        if moves_points:
            self._meets_the_lock(step)
        if moves_points and isinstance(old, Move) and isinstance(facts, Move):
            unit = Scorecard.part(step.stream, "unit")
            stood = stood_before(step, self._present)
            if change := describe_resizing(old, facts, stood):
                self.notices.append(f"{unit}: việc {describe_step(step)} {change}")
        return facts

    def _meets_the_lock(self, event: AnyRecorded) -> bool:
        """Return whether the correction touches anything locked.

        The first time that it does, refuse it unless it only mends a miscopied source document.
        """
        if not self._is_locked and _is_locked(self._desk, event):
            self._is_locked = True
            for wrong, right in self._mended:
                _must_go_by_the_paper(self._desk, wrong, right)
        return self._is_locked

    def _replay_derived(self, step: AnyRecorded) -> Event | None:
        """Return the new data of a derived event, or None if it no longer arises."""
        facts = step.facts
        if isinstance(facts, _COMPUTED) and self._comparing:
            dues = (
                (card, due)
                for card, due in self._lines_due(step.stream)
                if due.criterion == facts.criterion
            )
            return next(
                (decision(card, due, 0, facts.moved_by)(facts.because_of) for card, due in dues),
                None,
            )
        if isinstance(facts, AwardReviewFlagged):
            (award,) = self._past.ledger.states_of(Award, [step.stream])
            if step.stream in self._past.rewritten and not award.granted(facts.level):
                return None
            if facts.decided in self._rejudged and facts.after.differs(facts.before):
                return None
        remaining = {r.position for r in self._past.history(step.stream)}
        lost_positions = {r.position for r in self.void if r.stream == step.stream} - remaining
        return facts if lost_positions.isdisjoint(positions_named(facts)) else None

    def _lines_due(self, only: str = "") -> Iterator[tuple[Scorecard, RecomputedFigure]]:
        """Yield the lines to compute again, of one card or of all that are compared."""
        desk = replace(self._desk, ledger=self._past.ledger)
        sets = {desk.state(Scorecard, only).criteria} if only else self._comparing
        for criteria in sorted(filter(None, sets)):
            yield from (line for line in lines_due(desk, criteria) if only in {"", line[0].stream})

    def _goes_along(self, step: AnyRecorded) -> bool:
        """Return whether an unchanged event must be recorded again because another one moves."""
        if step.facts.nature in {"DERIVED", "DEED"} or STREAMS[kind_of(step.stream)].final:
            return False
        if any(_is_read_after(step, old) for old in (*self.void, *self.new)):
            return True
        void = {r.position: 0 for r in self.void}
        # Renumbering changes the data only if it refers to a voided position.
        return step.causation in void or bool(renumber(step.facts, void) != step.facts)

    def _drop(self, step: AnyRecorded) -> None:
        self._rewrite(step)
        self.void.append(step)

    def _add(self, new: AnyRecorded) -> None:
        self._rewrite(new, new)
        self.new.append(new)

    def _rewrite(self, event: AnyRecorded, *new_events: AnyRecorded) -> None:
        """Cut an event's stream off at the cursor, append `new_events`, and extend `near`."""
        past, stream = self._past, event.stream
        past.rewritten[stream] = (*past.history(stream), *new_events)
        self.near |= borne_on(self._desk.ledger, event)
        card = Scorecard.folded(stream, past.rewritten[stream]) if Scorecard.owns(stream) else None
        if card and card.compares and card.criteria not in self._comparing:
            self._comparing.add(card.criteria)
            # If all events of the criteria set are void, fall back on the stored ones.
            criteria_events = past.history(card.criteria) or past.read[card.criteria]
            self.near |= borne_on(self._desk.ledger, criteria_events[0])

    def _in_place(self, old: AnyRecorded | None, place: AnyRecorded) -> InPlace:
        """Return the metadata of an event that replaces `old`, if any, and sorts at `place`."""
        earlier = old.corrects.replaced if old and old.corrects else ()
        act_from = (place.corrects or place).act_from
        return InPlace(
            act_from=act_from or self._desk.ledger.journal.with_its_act(place)[0].position,
            replaced=(*earlier, old.position) if old else (),
            stands_at=place.stands_at,
            first_recorded_at=place.first_recorded_at,
            by=self._desk.mandate.by,
        )


def _as_stated(facts: Event, *, is_row: bool) -> Event:
    """Return an event without the points that its groups had before: no document states those."""
    if isinstance(facts, CouncilScoreDetermined):
        no_before = {"before": None}
        lines = (f.model_copy(update=no_before) if f.covers or is_row else f for f in facts.lines)
        return facts.model_copy(update={"lines": tuple(lines)})
    if isinstance(facts, CriterionAdjusted) and facts.covers:
        return facts.model_copy(update={"before": None, "for_other": None})
    return facts


def _pair_events(wrong: Steps, right: Steps) -> tuple[dict[int, AnyRecorded], Steps]:
    """Pair right and wrong events by subject, then topic; also return the unpaired wrong ones."""
    left, pairs = [*wrong], dict[int, AnyRecorded]()
    for key in map(attrgetter, ("subject", "topic")):
        for new in (r for r in right if r.position not in pairs):
            if old := next((r for r in left if key(r) == key(new)), None):
                pairs[new.position] = left.pop(left.index(old))
    return pairs, left


def _verdict_kept(wrong: AnyRecorded | None, right: AnyRecorded) -> dict[str, Any]:
    """Return the verdict fields to copy from a wrong award or grade event to its replacement.

    These fields (`as_known`) record what was known at the time, so fixing a typo should not
    recompute them. Returns {} to let the new verdict stand: if the subject, outcome or grade
    changes, or if the date changes and either the event now contradicts the rules or the new
    date is that of its document.
    """
    if wrong is None or wrong.subject != right.subject or "contradicts" not in right.facts.as_known:
        return {}
    # If the author gave no date, `wrong.on` is only the date of entry; a later one is no change.
    is_redated = right.on != wrong.on if wrong.dated else right.on < wrong.on
    if is_redated and (right.facts.contradicts or right.on == day_on_paper(right)):
        return {}  # the old verdict relied on the facts of another day
    is_same = {"outcome", "grade"}.isdisjoint(differing(wrong.facts, right.facts))
    return {name: getattr(wrong.facts, name) for name in right.facts.as_known if is_same}


def _is_read_after(step: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether `step` must stay stored after `other`, although their streams differ.

    A scorecard uses the criteria stored before it, and a unit has its last stored party rating.
    """
    if isinstance(facts := step.facts, SelfScoreSubmitted):
        return other.subject == (facts.criteria, CriteriaSetIssued.topic, facts.criteria_version)
    ratings = PartyRating.stream_prefix(named_by_stream(step.stream).get("season"))
    are_ratings = step.stream.startswith(ratings) and other.stream.startswith(ratings)
    return are_ratings and not {*facts.concerns()}.isdisjoint(other.facts.concerns())


def _is_locked(desk: Desk, recorded: AnyRecorded) -> bool:
    """Return whether an event is locked by a closed season or by an agreed scorecard."""
    season = desk.scope.season_state
    if (
        season
        and season.closed
        and (ACTIONS[str(desk.scope.act)].ends_with_season or Scorecard.owns(recorded.stream))
    ):
        return True
    if isinstance(recorded.facts, MeetingHeld):
        return desk.mandate.by.role not in ABOVE_THE_LOCK and bool(
            agreed_at(desk.ledger, recorded.stream)[0]
        )
    if not Scorecard.owns(recorded.stream):
        return False
    return desk.state(Scorecard, recorded.stream).stage in LOCKED


def _must_go_by_the_paper(desk: Desk, wrong: AnyRecorded, right: AnyRecorded) -> None:
    """Refuse a correction after the lock, unless it fixes a copying error from a source document.

    The entry must remain on behalf of the same organisation.
    """
    old_papers, new_papers = (event_view(r).documents for r in (wrong, right))
    clause = clause_about("score.agree")
    if desk.mandate.by.role not in ABOVE_THE_LOCK or not (wrong.entered_for or old_papers):
        says = f"phiếu đã khóa, nên chỉ còn sửa được việc chép từ văn bản. {TO_THE_COUNCIL}"
        raise NotAllowed(says, under=clause)
    if not new_papers:
        raise Unjustified("phiếu đã khóa, nên phải dẫn văn bản đã chép nhầm", under=clause)
    names = differing(wrong.facts, right.facts) if wrong.topic == right.topic else []
    before, after = ((r.subject, _figures(r.facts, names)) for r in (wrong, right))
    sources = distinct_papers(r.source for r in (wrong, right) if r.source)
    still_cited = all(any(same_paper(old, new) for new in new_papers) for old in old_papers)
    if before != after and (len(sources) > 1 or not still_cited):
        titles = "; ".join(sorted({document.printed for document in old_papers}))
        raise Refused(
            f"phiếu đã khóa, chỉ sửa điểm theo đúng văn bản đã dẫn: {titles}", under=clause
        )
    moves_own_sheet = wrong.stream != right.stream and wrong.represented in {None, Role.MEMBER}
    if wrong.entered_for not in {None, right.entered_for} and not moves_own_sheet:
        says = f"phiếu đã khóa, nên vẫn phải ghi thay {wrong.entered_for}. {TO_THE_COUNCIL}"
        raise Refused(says, under=clause, field="on_behalf_of")


def _must_be_unused(ledger: Ledger, old: AnyRecorded, wrong: Steps) -> None:
    """Refuse to remove a register entry on which later events depend."""
    if "season" in named_by_stream(old.stream) and not old.facts.registers:
        return
    fallout = falling(ledger, old.position, "DEPENDENT")
    for position in sorted(fallout.along.keys() - {r.position for r in wrong})[:1]:
        says = (
            f"việc {describe_step(fallout.events[position])} dựa vào lần ghi này. "
            "Hãy sửa hoặc bỏ việc đó trước"
        )
        raise Refused(says)


def _figures(facts: Event, names: Sequence[str]) -> list[Decimal]:
    """Return the points in some fields of an event."""
    only = facts.model_copy(update=dict.fromkeys(vars(facts).keys() - {*names}))
    return [value for *_, value in values_in(only) if isinstance(value, Decimal)]


def describe_step(step: AnyRecorded) -> str:
    """Return how a refusal or a notice names a step."""
    return f"«{step.facts.words()}» ngày {viet_day(step.on)} (sự kiện số {step.position})"
