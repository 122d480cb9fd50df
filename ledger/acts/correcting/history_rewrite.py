"""Replay the events that follow a corrected entry, and find what to void and record again.

An "entry" is the events that one command recorded; a "step" is one event. Stored events never
change: an error declaration voids one. From its first changed event on, a stream is voided and
recorded again, so a fold in stored order gives the right state. For example, if a self-score of 8
is corrected to 9, a later adjustment from 8 to 7 has to be replayed from 9.

An event's `nature` limits the replay: a DERIVED event is recomputed, and a DECISION must not
change. A new event carries `corrects`, which says what it replaces and where it sorts
(`stands_at`). The `desk` is the correcting command's context, and a `mandate` a command's metadata.

A replay may change the running total beside a criterion, which the ledger derives, but not
the points before a cluster head's own deduction, which would change its size. On a locked (agreed)
scorecard, the cited document and the points are corrected one at a time, so that the
organisation for which they were entered sees both changes.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import chain, count
from operator import attrgetter
from typing import Any

from ledger.acts.act import ACTIONS, Desk
from ledger.acts.awarding.award_flags import CAUSES, verdict_now
from ledger.acts.correcting.changes import describe_changes, without_files
from ledger.acts.correcting.errors import (
    ABOVE_THE_LOCK,
    LOCKED,
    cards_agreed_at,
    require_unlocked_card,
)
from ledger.acts.correcting.replaying import (
    PastJournal,
    differing_fields,
    fields_to_keep,
    keys_affected_by,
    mentions_any_key,
    points_before,
    renumber,
    replay_event,
)
from ledger.acts.correcting.requests import acts_that_record
from ledger.acts.correcting.sizes import describe_resizing
from ledger.acts.correcting.stated_points import restatement_notice, restatements
from ledger.acts.correcting.void_cascade import find_void_cascade
from ledger.acts.scope import scope_codes_of_stream
from ledger.acts.scoring.recomputing import (
    outdated_lines_of_set,
    recomputation_decision,
)
from ledger.aggregates.award import (
    Award,
    AwardDecided,
    AwardReviewClosed,
    AwardReviewFlagged,
)
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.dispute import HearingFileFrozen
from ledger.aggregates.document_register import distinct_documents, is_same_document
from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.party_rating import PartyRating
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
from ledger.aggregates.scorecard.movements import is_self_score_restatement
from ledger.journal.journal import Act, Mandate
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.events import (
    STREAMS,
    AnyRecorded,
    Chronicle,
    Event,
    InPlace,
    viet_stream,
)
from ledger.kernel.fields import values_in
from ledger.kernel.refusals import (
    LedgerError,
    NotAllowed,
    Refused,
    StreamChanged,
    Unjustified,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import LAST_POSITION, viet_day
from ledger.ledger import Ledger
from ledger.projections.entry_keys import LOAD, entered_with
from ledger.projections.inversions import day_on_paper
from ledger.projections.projection import kind_of
from ledger.questions.answer import event_view
from ledger.questions.inspecting.stored_event import positions_named

Steps = Sequence[AnyRecorded]
TO_THE_COUNCIL = "Hãy đưa việc này ra Hội đồng TĐKT quyết định"
_ASK_THE_COUNCIL = "Only a new decision of the council can change that."
_COMPUTED = (LineRecomputed, RecomputationFlagged)


def is_single_adjustment(ledger: Ledger, step: AnyRecorded) -> bool:
    """Return whether `step` is a lone adjustment, not from a table, minutes or a formula."""
    if not isinstance(facts := step.facts, CriterionAdjusted) or facts.by_meeting or facts.computed:
        return False
    if is_self_score_restatement(facts):
        return False
    return len(original_entry_events(ledger, step)) == 1


def original_entry_events(ledger: Ledger, step: AnyRecorded) -> list[AnyRecorded]:
    """Return what the author entered with `step` at first, without events that the ledger added."""
    first = first_entry(ledger, step)
    entry = entered_with(first, ledger.journal.with_its_act(first))
    # An event that `makes_room` is a copy, replayed only to insert a late document before it.
    originals = (event for event in entry if not event.makes_room)
    return [r for r in originals if r.facts.nature != "DERIVED" and acts_that_record([r])]


def first_entry(ledger: Ledger, step: AnyRecorded) -> AnyRecorded:
    """Return the first version of `step`, or, if a correction added it, an event of its entry."""
    if (corrects := step.corrects) is None:
        return step
    if corrects.replaced:
        return first_entry(ledger, ledger.journal.at(corrects.replaced[0]))
    # A correction added this step. Its neighbour stands for the entry if it belongs to the same
    # command, which `act_from` identifies by its first position.
    neighbour = ledger.journal.at(corrects.stands_at)
    if neighbour.act_from == corrects.act_from:
        return first_entry(ledger, neighbour)
    return first_entry(ledger, ledger.journal.at(corrects.act_from))


class HistoryRewrite:
    """Builds the corrected history in memory, collecting `events_to_void` and `new_events`.

    Call `queue_corrections` once, `process_event` for each event from the wrong one on, `recompute`
    after each command, and finally `flag_new_grants` and `build_acts`. A replacement keeps the old
    event's position until `build_acts`.

    `present` reads the stored history, and `past` the history being rewritten. With `keep_size`, a
    later lone adjustment keeps the size of its change rather than its result. `keep_stated` says
    whether the cluster's points stay when the self-score that they repeat is corrected.
    """

    def __init__(
        self,
        desk: Desk,
        present: PastJournal,
        past: PastJournal,
        *,
        keep_size: bool | None,
        keep_stated: bool | None = None,
    ) -> None:
        self._desk, self._present, self._past = desk, present, past
        self._keep_size, self._keep_stated = keep_size, keep_stated
        self.notices: list[str] = []
        """Messages for the author, such as that a later change of points now has another size."""
        self._temporary_positions = count(LAST_POSITION // 2)
        """Temporary positions for added events, far above any stored position."""
        self._queued_events: dict[int, list[AnyRecorded]] = defaultdict(list)
        """The corrected events, by the position of the stored event at which they are inserted."""
        self.affected_keys: set[str] = set()
        """The streams and codes affected so far. Later events that name one are replayed."""
        self._comparing_criteria: set[str] = set()
        """The criteria sets of rewritten cards that score units against each other."""
        self._unchanged: set[int] = set()
        self._last_replayed: AnyRecorded | None = None
        self._corrected_pairs: list[tuple[AnyRecorded, AnyRecorded]] = []
        """Each wrong event that changes or goes, with the right one."""
        self._rejudged: set[int] = set()
        """The positions of award decisions whose verdict, and so review flags, are redone."""
        self._is_locked = False
        self.events_to_void: list[AnyRecorded] = []
        self.new_events: list[AnyRecorded] = []

    def queue_corrections(
        self, wrong: Steps, right: Steps, after: AnyRecorded | None, *, keep_files: bool = False
    ) -> None:
        """Pair each right event with a wrong one, and queue it for insertion at that position.

        No event is inserted before `after`. With `keep_files`, attached files are not compared.
        """
        streams = {r.stream for r in wrong}
        if any(isinstance(r.facts, HearingFileFrozen) and r.stream not in streams for r in right):
            raise Refused("hồ sơ đã chốt không chuyển sang việc khác được; hãy bỏ rồi ghi lại")
        right = [r for r in right if r.facts.nature != "DERIVED"]
        pairs, unpaired_events = _pair_events(wrong, right)
        new_positions = {r.position: next(self._temporary_positions) for r in right}
        new_positions |= {position: old.position for position, old in pairs.items()}
        # An event that the ledger added itself (`implied`) keeps that mark when it is corrected.
        is_implied = all(vars(r.facts).get("implied") for r in wrong)
        last_anchors = dict[str, AnyRecorded]()
        for event in right:
            old = pairs.get(event.position)
            origin = old or wrong[0]
            new = self._replacement_for(old, event, new_positions, is_implied=is_implied)
            # The anchor is the stored event at which `new` is inserted: the last it must follow.
            predecessors = (after, old, wrong[0], last_anchors.get(new.stream))
            anchor = max(filter(None, predecessors), key=attrgetter("order"))
            last_anchors[new.stream] = anchor
            if keep_files and old:
                changes = describe_changes(without_files(old), without_files(new))
            else:
                changes = describe_changes(old, new)
            if changes:
                self._corrected_pairs.append((origin, new))
            elif old is anchor:  # same content at the same position
                self._unchanged.add(anchor.position)
                continue
            corrects = self._correction_metadata(old, origin)
            envelope = {
                "by": new.by.model_copy(update={"person": self._desk.mandate.by.person}),
                "corrects": corrects.model_copy(
                    update={"stands_at": anchor.stands_at, "changes": changes}
                ),
                # The correction of a late document remains a late document.
                "inserted_at": origin.inserted_at
                if kind_of(new.stream) == kind_of(origin.stream)
                else None,
            }
            self._queued_events[anchor.position].append(new.model_copy(update=envelope))
        self._corrected_pairs += [(old, right[0] if right else old) for old in unpaired_events]
        self._check_corrections(wrong, right, unpaired_events)

    def _replacement_for(
        self,
        old: AnyRecorded | None,
        right: AnyRecorded,
        new_positions: Mapping[int, int],
        *,
        is_implied: bool,
    ) -> AnyRecorded:
        """Return `right`, renumbered and with the fields that it inherits from the wrong `old`."""
        inherited_fields = {"implied": True} if old and is_implied else _verdict_to_keep(old, right)
        if old and not inherited_fields and self._is_unreviewed(old):
            self._rejudged.add(old.position)
        inherited_fields = {**inherited_fields, **fields_to_keep(old, right)}
        envelope = {
            "position": new_positions[right.position],
            "causation": new_positions.get(right.causation or 0),
            "facts": renumber(right.facts, new_positions).model_copy(update=inherited_fields),
        }
        return right.model_copy(update=envelope)

    def _check_corrections(self, wrong: Steps, right: Steps, unpaired: Steps) -> None:
        """Refuse a correction that breaks a lock, changes nothing or removes a needed event.

        `unpaired` holds the wrong events that have no replacement.
        """
        for recorded in chain(*self._corrected_pairs):
            if not self._check_lock(recorded) and Scorecard.owns(recorded.stream):
                require_unlocked_card(self._desk, recorded)
        if self._is_locked and unpaired:
            step = describe_step(unpaired[0])
            raise Refused(f"phiếu đã khóa; muốn bỏ {step} thì chọn «Việc này không hề có»")
        if not self._corrected_pairs:
            raise Refused("nội dung không khác gì lần đã ghi; hãy sửa chỗ ghi nhầm")
        for old in (r for r in wrong if r.subject not in {new.subject for new in right}):
            _require_no_dependents(self._desk.ledger, old, wrong)

    def _is_unreviewed(self, decision: AnyRecorded) -> bool:
        """Return whether an event is an award decision with no review closed after it."""
        return type(facts := decision.facts) is AwardDecided and not any(
            type(event.facts) is AwardReviewClosed
            and event.facts.level == facts.level
            and event.order > decision.order
            for event in self._desk.state(Award, decision.stream).past
        )

    def process_event(self, step: AnyRecorded, *, is_wrong: bool) -> None:
        """Process the next stored event: void it, keep it, or replace it with its replay."""
        self._past.go_to(step)
        if is_wrong and step.position not in self._unchanged:
            self._drop(step)
        elif mentions_any_key(step, self.affected_keys):
            if not is_wrong:
                self._keep_stated_points(step)
            self._replace_with_replay(step)
        self._past.cursor = (step.stands_at, step.position + 1)  # just after `step`
        for new in self._queued_events.get(step.position, ()):
            self._add(new)
            self._last_replayed = new

    def _replace_with_replay(self, step: AnyRecorded) -> None:
        """Replay an event, and void it in favour of the result unless it can stay as stored."""
        facts = self._replay(step)
        has_changed = facts != step.facts
        if has_changed or step.stream in self._past.rewritten or self._must_be_copied(step):
            self._drop(step)
            if facts is not None:
                corrects = self._correction_metadata(step, step)
                self._add(step.model_copy(update={"facts": facts, "corrects": corrects}))
        if facts and facts.nature != "DERIVED":
            self._last_replayed = step

    def _keep_stated_points(self, step: AnyRecorded) -> None:
        """If a step closes a review of a corrected self-score, restate the cluster's points."""
        if type(step.facts) not in {ReviewCompleted, ScoresAgreed}:
            return
        if not self._corrects_self_score(step.stream):
            return
        entry = original_entry_events(self._desk.ledger, step)
        is_own = step.by.body == self._desk.mandate.by.body
        for facts in restatements(
            step, entry, self._present, self._past, keep=self._keep_stated, may_ask=is_own
        ):
            envelope = {
                "position": next(self._temporary_positions),
                "topic": facts.topic,
                "causation": None,
            }
            envelope |= {"facts": facts, "corrects": self._correction_metadata(None, step)}
            self._add(step.model_copy(update=envelope))
            self.notices.append(restatement_notice(step, facts))

    def _corrects_self_score(self, stream: str) -> bool:
        return any(
            isinstance(wrong.facts, SelfScoreSubmitted) and not wrong.facts.entered_by
            for wrong, right in self._corrected_pairs
            if wrong.stream == right.stream == stream
        )

    def recompute(self) -> None:
        """Recompute the criteria that compare units, after the command just replayed."""
        cause, self._last_replayed = self._last_replayed, None
        if cause is None:
            return
        for card, due in self._lines_due():
            causing_unit = scope_codes_of_stream(cause.stream).get("unit")
            is_own_result = causing_unit == card.unit
            moved_by = None if is_own_result else causing_unit
            facts = recomputation_decision(card, due, nth=0, moved_by=moved_by)(cause.position)
            stands_at, _ = self._past.cursor
            corrects = self._correction_metadata(old=None, place=cause)
            envelope = {
                "stream": card.stream,
                "position": next(self._temporary_positions),
                "topic": facts.topic,
                "facts": facts,
                "corrects": corrects.model_copy(update={"stands_at": stands_at}),
                "causation": None,
            }
            self._add(cause.model_copy(update=envelope))

    def flag_new_grants(self) -> None:
        """Flag for review each award that the correction grants or rejudges, if it needs one."""
        for decision in [r for r in self.new_events if isinstance(r.facts, AwardDecided)]:
            if flag := self._review_flag_for(decision):
                # The flag is the corrector's own event, of today, and replaces nothing.
                envelope = {
                    "position": next(self._temporary_positions),
                    "facts": flag,
                    "by": self._desk.mandate.by,
                    "on": self._desk.mandate.on,
                    **dict.fromkeys(("dated", "on_behalf_of", "represented", "source", "corrects")),
                }
                self.new_events.append(decision.model_copy(update=envelope))

    def _review_flag_for(self, decision: AnyRecorded) -> Event | None:
        """Return a flag if the award is new or rejudged, and its verdict has worsened since."""
        desk, stream, level = self._desk, decision.stream, decision.facts.level
        award = Award.folded(stream, self._past.before_cursor(stream))
        was_granted = desk.state(Award, stream).is_granted(level)
        is_new_or_rejudged = not was_granted or decision.position in self._rejudged
        if not (award.is_granted(level) and is_new_or_rejudged):
            return None
        _, season, unit = stream.split("/")
        old_verdict = decision.facts.verdict
        verdict, _ = verdict_now(desk, season, unit, level, award)
        is_worse = needs_review(level, old_verdict, verdict, desk.scope.rules)
        if not (decision.facts.outcome == "GRANTED" and is_worse):
            return None
        # The cause is the last event that only one of the two verdicts relies on.
        changed_positions = {*verdict.positions} ^ {*old_verdict.positions}
        cause = self._past.at(max(changed_positions, default=decision.position))
        return award.flag_review(
            level, because_of=cause.position, now=verdict, rules=desk.scope.rules,
            cause=CAUSES.get(kind_of(cause.stream), "SCORE_MOVED"),
        )  # fmt: skip

    def build_acts(self, reason: str | None) -> list[Act[Any]]:
        """Return the decisions that record the result: error declarations, then new events.

        The first declaration is the cause of the other declarations.
        """
        for stream in filter(Scorecard.owns, self._past.rewritten):
            if (card := Scorecard.folded(stream, self._past.rewritten[stream])).groups:
                card.require_groups_in_range(self._desk.state(Scorecard, stream))
        declarations = [
            self._voiding_act(old, reason, caused_by=0 if index else None)
            for index, old in enumerate(self.events_to_void)
        ]
        offsets = {event.position: n for n, event in enumerate(self.new_events, len(declarations))}
        return declarations + [self._recording_act(event, offsets) for event in self.new_events]

    def _voiding_act(
        self, old: AnyRecorded, reason: str | None, *, caused_by: int | None
    ) -> Act[Any]:
        """Return the act that declares `old` an error, unless its stream changed meanwhile."""

        def declare(chronicle: Chronicle) -> Event:
            history_read = self._past.base_histories.get(old.stream, chronicle.history)
            if chronicle.version != len(history_read):
                says = f"{viet_stream(old.stream)}: vừa có thay đổi"
                raise StreamChanged(says, stream=old.stream)
            return chronicle.declare_error(old.position, reason=reason)

        corrects = self._correction_metadata(None, old) if self._has_replacement(old) else None
        mandate = replace(self._desk.mandate, corrects=corrects)
        return Act(Chronicle, old.stream, declare, caused_by=caused_by, mandate=mandate)

    def _recording_act(self, event: AnyRecorded, offsets: Mapping[int, int]) -> Act[Any]:
        """Return the act that records a new event with its own metadata.

        `offsets` maps each new event's provisional position to its index in the transaction.
        """

        def with_real_positions(first_position: int) -> Event:  # known only on recording
            positions = {old: first_position + offset for old, offset in offsets.items()}
            facts: Event = renumber(event.facts, positions)
            return facts

        if (corrects := event.corrects) and corrects.changes and self._is_locked:
            corrects = corrects.model_copy(update={"locked": True})
        mandate = Mandate(
            by=event.by, on=event.on, dated=event.dated,
            on_behalf_of=event.on_behalf_of, source=event.source,
            represented=event.represented, causation=event.causation, corrects=corrects,
            inserted_at=event.inserted_at, regulation=event.regulation,
            rules=self._desk.ledger.regulations.by_id(event.regulation),
        )  # fmt: skip
        cause = offsets.get(event.causation or 0)
        return Act(
            Chronicle, event.stream, lambda _: with_real_positions, caused_by=cause, mandate=mandate
        )

    def _has_replacement(self, old: AnyRecorded) -> bool:
        """Return whether a voided event has a replacement among the new events."""
        return any(r.position == old.position for r in self.new_events)

    def _replay(self, step: AnyRecorded) -> Event | None:
        """Replay a later event and return its new data; None if it would no longer be recorded."""
        old: Event = step.facts
        if old.nature == "DERIVED":
            return self._replay_derived(step)
        keep_size = bool(self._keep_size) and is_single_adjustment(self._desk.ledger, step)
        try:
            facts = replay_event(step, self._present, self._past, keep_size=keep_size)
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
        if is_self_score_restatement(facts):
            # It held the cluster's points steady. Drop it if they are to follow the self-score now,
            # or if it has nothing left to offset.
            is_unwanted = self._keep_stated is False and self._corrects_self_score(step.stream)
            return None if is_unwanted or vars(facts)["before"] == vars(facts)["after"] else facts
        self._check_replay(step, facts)
        return facts

    def _check_replay(self, step: AnyRecorded, facts: Event) -> None:
        """Refuse a replay that changes a decision, or the points that another body entered.

        Any other change of points must pass the lock, and adds a notice if it resizes a step.
        """
        old: Event = step.facts
        ledger = self._desk.ledger
        # A row of an imported table need not say which points a decision started from; if it does,
        # it is checked. `LOAD` marks imported events, and a snapshot journal has no read models.
        is_row = (
            not ledger.journal.has_read_models and first_entry(ledger, step).correlation == LOAD
        )
        changed_fields = differing_fields(
            _as_stated(old, is_row=is_row), _as_stated(facts, is_row=is_row)
        )
        is_anothers = step.by.body != self._desk.mandate.by.body
        moves_points = _figures(old, changed_fields) != _figures(facts, changed_fields)
        if (old.nature == "DECISION" and changed_fields) or (is_anothers and moves_points):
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
            self._check_lock(step)
        if moves_points and isinstance(old, Move) and isinstance(facts, Move):
            unit = Scorecard.part(step.stream, "unit")
            earlier_points = points_before(step, self._present)
            if change := describe_resizing(old, facts, earlier_points):
                self.notices.append(f"{unit}: việc {describe_step(step)} {change}")

    def _check_lock(self, event: AnyRecorded) -> bool:
        """Return whether the correction touches anything locked.

        The first time that it does, refuse it unless it only mends a miscopied source document.
        """
        if not self._is_locked and _is_locked(self._desk, event):
            self._is_locked = True
            for wrong, right in self._corrected_pairs:
                _require_copying_error(self._desk, wrong, right)
        return self._is_locked

    def _replay_derived(self, step: AnyRecorded) -> Event | None:
        """Return the new data of a derived event, or None if it no longer arises."""
        facts, stream = step.facts, step.stream
        if isinstance(facts, _COMPUTED) and self._comparing_criteria:
            for card, due in self._lines_due(only=stream):
                if due.criterion == facts.criterion:
                    recompute = recomputation_decision(card, due, nth=0, moved_by=facts.moved_by)
                    return recompute(facts.because_of)
            return None
        if isinstance(facts, AwardReviewFlagged):
            (award,) = self._past.ledger.states_of(Award, [stream])
            if stream in self._past.rewritten and not award.is_granted(facts.level):
                return None
            if facts.decided in self._rejudged and facts.after.differs(facts.before):
                return None  # `flag_new_grants` judges this decision afresh.
        # Any other derived event stays, unless it refers to an event that its stream has lost.
        remaining_positions = {event.position for event in self._past.before_cursor(stream)}
        void_positions = {event.position for event in self.events_to_void if event.stream == stream}
        lost_positions = void_positions - remaining_positions
        return facts if lost_positions.isdisjoint(positions_named(facts)) else None

    def _lines_due(self, only: str = "") -> Iterator[tuple[Scorecard, RecomputedFigure]]:
        """Yield the criteria with outdated computed points, on all compared cards or on `only`."""
        desk = replace(self._desk, ledger=self._past.ledger)
        sets = {desk.state(Scorecard, only).criteria} if only else self._comparing_criteria
        for criteria in sorted(filter(None, sets)):
            for card, due in outdated_lines_of_set(desk, criteria):
                if not only or card.stream == only:
                    yield card, due

    def _must_be_copied(self, step: AnyRecorded) -> bool:
        """Return whether an unchanged event must be recorded again because another one moves."""
        if step.facts.nature in {"DERIVED", "DEED"} or STREAMS[kind_of(step.stream)].final:
            return False
        if any(
            _must_be_stored_after(step, old) for old in (*self.events_to_void, *self.new_events)
        ):
            return True
        void = {r.position: 0 for r in self.events_to_void}
        # Renumbering changes the data only if it refers to a voided position.
        return step.causation in void or bool(renumber(step.facts, void) != step.facts)

    def _drop(self, step: AnyRecorded) -> None:
        self._rewrite(step)
        self.events_to_void.append(step)

    def _add(self, new: AnyRecorded) -> None:
        self._rewrite(new, new)
        self.new_events.append(new)

    def _rewrite(self, event: AnyRecorded, *new_events: AnyRecorded) -> None:
        """Cut an event's stream off at the cursor, append `new_events`, and mark it as affected."""
        past, stream = self._past, event.stream
        past.rewritten[stream] = (*past.before_cursor(stream), *new_events)
        self.affected_keys |= keys_affected_by(self._desk.ledger, event)
        card = Scorecard.folded(stream, past.rewritten[stream]) if Scorecard.owns(stream) else None
        if card and card.has_relative_criteria and card.criteria not in self._comparing_criteria:
            self._comparing_criteria.add(card.criteria)
            # If all events of the criteria set are void, fall back on the stored ones.
            criteria_events = past.history(card.criteria) or past.base_histories[card.criteria]
            self.affected_keys |= keys_affected_by(self._desk.ledger, criteria_events[0])

    def _correction_metadata(self, old: AnyRecorded | None, place: AnyRecorded) -> InPlace:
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
    """Return an event without starting points that no document states, for comparing.

    Those are a group's points and, with `is_row`, all those of a council's determination.
    """
    if isinstance(facts, CouncilScoreDetermined):
        no_before = {"before": None}
        lines = (f.model_copy(update=no_before) if f.covers or is_row else f for f in facts.lines)
        return facts.model_copy(update={"lines": tuple(lines)})
    if isinstance(facts, CriterionAdjusted) and facts.covers:
        return facts.model_copy(update={"before": None, "for_other": None})
    return facts


def _pair_events(wrong: Steps, right: Steps) -> tuple[dict[int, AnyRecorded], Steps]:
    """Pair right and wrong events by subject, then topic; also return the unpaired wrong ones."""
    unpaired_events, pairs = [*wrong], dict[int, AnyRecorded]()
    for key in map(attrgetter, ("subject", "topic")):
        for new in (r for r in right if r.position not in pairs):
            if old := next((r for r in unpaired_events if key(r) == key(new)), None):
                pairs[new.position] = unpaired_events.pop(unpaired_events.index(old))
    return pairs, unpaired_events


def _verdict_to_keep(wrong: AnyRecorded | None, right: AnyRecorded) -> dict[str, Any]:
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
    is_same = {"outcome", "grade"}.isdisjoint(differing_fields(wrong.facts, right.facts))
    return {name: getattr(wrong.facts, name) for name in right.facts.as_known if is_same}


def _must_be_stored_after(step: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether `step` must stay stored after `other`, although their streams differ.

    A scorecard uses the criteria stored before it, and a unit has its last stored party rating.
    """
    if isinstance(facts := step.facts, SelfScoreSubmitted):
        return other.subject == (facts.criteria, CriteriaSetIssued.topic, facts.criteria_version)
    ratings = PartyRating.stream_prefix(scope_codes_of_stream(step.stream).get("season"))
    are_ratings = step.stream.startswith(ratings) and other.stream.startswith(ratings)
    return are_ratings and not {*facts.concerns()}.isdisjoint(other.facts.concerns())


def _is_locked(desk: Desk, recorded: AnyRecorded) -> bool:
    """Return whether an event is locked by a closed season or by an agreed scorecard.

    A meeting that agreed a scorecard is locked too, except for the roles `ABOVE_THE_LOCK`.
    """
    season = desk.scope.season_state
    if (
        season
        and season.closed
        and (ACTIONS[str(desk.scope.act)].ends_with_season or Scorecard.owns(recorded.stream))
    ):
        return True
    if isinstance(recorded.facts, MeetingHeld):
        if desk.mandate.by.role in ABOVE_THE_LOCK:
            return False
        agreed_cards, _ = cards_agreed_at(desk.ledger, recorded.stream)
        return bool(agreed_cards)
    if not Scorecard.owns(recorded.stream):
        return False
    return desk.state(Scorecard, recorded.stream).stage in LOCKED


def _require_copying_error(desk: Desk, wrong: AnyRecorded, right: AnyRecorded) -> None:
    """Refuse a correction after the lock, unless it fixes a copying error from a source document.

    The entry must remain on behalf of the same organisation.
    """
    old_papers, new_papers = (event_view(r).documents for r in (wrong, right))
    clause = clause_about("score.agree")
    was_copied = wrong.entered_for or old_papers  # typed for another organisation, or from a paper
    if desk.mandate.by.role not in ABOVE_THE_LOCK or not was_copied:
        says = f"phiếu đã khóa, nên chỉ còn sửa được việc chép từ văn bản. {TO_THE_COUNCIL}"
        raise NotAllowed(says, under=clause)
    if not new_papers:
        raise Unjustified("phiếu đã khóa, nên phải dẫn văn bản đã chép nhầm", under=clause)
    fields = differing_fields(wrong.facts, right.facts) if wrong.topic == right.topic else []
    old_points, new_points = ((r.subject, _figures(r.facts, fields)) for r in (wrong, right))
    sources = distinct_documents(r.source for r in (wrong, right) if r.source)
    still_cited = all(any(is_same_document(old, new) for new in new_papers) for old in old_papers)
    changes_document = len(sources) > 1 or not still_cited
    if old_points != new_points and changes_document:
        titles = "; ".join(sorted({document.printed for document in old_papers}))
        raise Refused(
            f"phiếu đã khóa, chỉ sửa điểm theo đúng văn bản đã dẫn: {titles}", under=clause
        )
    changes_organisation = wrong.entered_for not in {None, right.entered_for}
    # A unit's own sheet that moves to another unit's stream has to change its organisation.
    moves_own_sheet = wrong.stream != right.stream and wrong.represented in {None, Role.MEMBER}
    if changes_organisation and not moves_own_sheet:
        says = f"phiếu đã khóa, nên vẫn phải ghi thay {wrong.entered_for}. {TO_THE_COUNCIL}"
        raise Refused(says, under=clause, field="on_behalf_of")


def _require_no_dependents(ledger: Ledger, old: AnyRecorded, wrong: Steps) -> None:
    """Refuse to remove a register entry on which later events depend."""
    if "season" in scope_codes_of_stream(old.stream) and not old.facts.registers:
        return
    fallout = find_void_cascade(ledger, old.position, "DEPENDENT")
    if dependents := fallout.dependents.keys() - {event.position for event in wrong}:
        says = (
            f"việc {describe_step(fallout.events[min(dependents)])} dựa vào lần ghi này. "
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
