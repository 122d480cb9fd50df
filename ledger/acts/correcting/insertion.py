"""Put a late document's events before the later-dated ones, and replay those (ADR 66).

Stored events cannot be reordered. So the later events are voided and recorded anew, as after a
correction (`HistoryRewrite`). That always happens on the document's scorecards, whose running
totals must add up, and on those that its exemption or a formula changes. Any other stream is
rewritten only if the order makes a difference to its state.

`Steps` are events, and `standing` selects the valid ones. A "figure" is the points given to a
criterion, a group of criteria or the total. A later step keeps what its document stated: its
points, or a reprimand's amount. A later opening, completion or deduction that the late document
makes redundant is dropped. Verdicts on awards stay as recorded; they are judged again on reading.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal
from itertools import groupby
from operator import itemgetter
from typing import Literal

from ledger.acts.act import Corrects, Desk
from ledger.acts.correcting.errors import ABOVE_THE_LOCK
from ledger.acts.correcting.history_rewrite import (
    HistoryRewrite,
    Steps,
    describe_step,
    is_single_adjustment,
    original_entry_events,
)
from ledger.acts.correcting.past_of_day import PastOfDay, StreamAtDay, stream_at_day
from ledger.acts.correcting.replaying import (
    PastJournal,
    keys_affected_by,
    mentions_any_key,
    renumber,
    replay_event,
    valid_events_from,
)
from ledger.acts.correcting.requests import is_table
from ledger.acts.correcting.sizes import describe_resizing
from ledger.acts.scoring.recomputing import load_others_results
from ledger.aggregates.criteria import CriterionMarkedNotApplicable
from ledger.aggregates.scorecard import (
    Layer,
    ReprimandApplied,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.figures import Move
from ledger.aggregates.scorecard.movements import line_movements
from ledger.aggregates.scorecard.review import ChangeOrigin
from ledger.english.phrases import phrase
from ledger.journal.journal import Mandate, Receipt
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.events import STREAMS, AnyRecorded, Event, InPlace, resuming_folds, standing
from ledger.kernel.refusals import LedgerError, Refused
from ledger.kernel.terms import Conflicted
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.projections.inversions import inversions, stated_day
from ledger.projections.projection import kind_of
from ledger.projections.versions import carried_from, keeps_agreed
from ledger.questions.answer import event_view
from ledger.questions.inspecting.corrections import original_entry_key
from ledger.questions.organising.directory import names_now
from ledger.rulebook.unitemised import enclosing_groups, group_label, inner_first

_TEMPORARY_NUMBER = re.compile(r"sự kiện số \d{19}")
"""How a refusal cites an event that has no position yet."""
_SEND_AGAIN = "sau đó hãy gửi lại tệp biên bản và sửa sai theo tệp ấy"
_KEEP_AGREED = "hãy ghi với «Giữ điểm đã thống nhất»"


class Insertion(HistoryRewrite):
    """The events to void and to append in order to insert a late document, computed in memory.

    Attributes:
        displaced: By stream, the split of each stream that is rewritten from the document's date.
    """

    def __init__(
        self,
        desk: Desk,
        rewound: PastOfDay,
        receipt: Receipt,
        *,
        keep_agreed: bool | None,
        corrects: Corrects | None = None,
    ) -> None:
        """Take the `receipt` of the document's dry run on `rewound`, and a correction's options."""
        ledger, scope, mandate, day = desk.ledger, desk.scope, desk.mandate, rewound.first_day
        present, past = PastOfDay(ledger, day), PastOfDay(ledger, day)
        # Share what was read, so that `record` also checks the versions seen by the dry run.
        present.base_histories = past.base_histories = rewound.base_histories
        present.cards = past.cards = rewound.cards
        self._passed_positions = present.passed_positions = past.passed_positions = set[int]()
        # The error declarations are dated today, not on the date of the document.
        today = Mandate(
            by=mandate.by, on=ledger.today(), command=mandate.command,
            regulation=scope.regulation, rules=scope.rules,
        )  # fmt: skip
        keep_size, keep_stated = (
            (corrects.keep_size, corrects.keep_stated) if corrects else (None, None)
        )
        desk = replace(desk, mandate=today)
        super().__init__(desk, present, past, keep_size=keep_size, keep_stated=keep_stated)
        self._day, self._rewound, self._keep_agreed = day, rewound, keep_agreed
        self.writes = rewound.writes
        self.notices += receipt.notices
        own_events = [event for event in receipt.events if event.facts.nature != "DERIVED"]
        self.late_events = [*self._with_positions(own_events)]
        self._streams = dict.fromkeys(map(_stream_changed_by, (*own_events, *rewound.wrong)))
        splits = {stream: self._split(stream) for stream in self._streams}
        self.displaced = {s: split for s, split in splits.items() if self._is_rewritten(s, split)}
        self._compared_cards = self._cards_compared()
        self.late_events = [*map(self._before_later_events, self.late_events)]

    @property
    def rivals_later_events(self) -> Steps:
        """The later events of the scorecards that a formula ties to the document."""
        return [r for card in sorted(self._compared_cards) for r in self._rewound.cards[card].later]

    def _split(self, stream: str) -> StreamAtDay:
        self._rewound.histories([stream])
        valid = standing(self._rewound.base_histories[stream])
        return stream_at_day(valid, self._day, self._rewound.wrong)

    def _own_events(self, stream: str) -> list[AnyRecorded]:
        return [event for event in self.late_events if event.stream == stream]

    def _is_rewritten(self, stream: str, split: StreamAtDay) -> bool:
        """Return whether a stream loses a wrong event, or its later ones must follow the new."""
        own_events, kind = self._own_events(stream), STREAMS[kind_of(stream)]
        has_wrong_event = any(event.stream == stream for event in self._rewound.wrong)
        if has_wrong_event or not split.later:
            return has_wrong_event
        if kind is Scorecard:  # An exemption has no event here, and counts from a self-score on.
            return bool(own_events) or any(type(r.facts) is SelfScoreSubmitted for r in split.later)
        hidden_positions = {event.position for event in self._rewound.hidden_events()}
        if hidden_positions.isdisjoint(event.position for event in split.later):
            return False
        by_day = (*split.untouched, *split.moved_ahead, *own_events, *split.later)
        if_appended = (*standing(self._rewound.base_histories[stream]), *own_events)
        state_by_day, other = (
            kind.folded(stream, order).but(version=0) for order in (by_day, if_appended)
        )
        return state_by_day != other or any(
            inversion.older in own_events for inversion in inversions(if_appended)
        )

    def _cards_compared(self) -> set[str]:
        """Return the scorecards whose formulas may give other points because of the document."""
        desk = replace(self._desk, ledger=self._rewound.ledger)
        streams = set[str]()
        for stream in filter(Scorecard.owns, self._streams):
            split = self._split(stream)
            own_events = self._own_events(stream)
            before, after, last = (
                Scorecard.folded(stream, (*split.untouched, *split.moved_ahead, *tail))
                for tail in ((), own_events, (*own_events, *split.later))
            )
            steps = (*split.moved_ahead, *split.later)
            is_recomputed = any(r.facts.nature == "DERIVED" or has_formula(r) for r in steps)
            if last.has_relative_criteria and (
                is_recomputed or before.achievements() != after.achievements()
            ):
                self._comparing_criteria.add(last.criteria)
                streams.update(load_others_results(desk, last.code(1), last.unit, last.criteria)[1])
        return {*filter(Scorecard.owns, streams)}

    def _before_later_events(self, event: AnyRecorded) -> AnyRecorded:
        """Return an event so that it sorts just before those that it displaces, if any."""
        stream = _stream_changed_by(event)
        rivals = [self._rewound.cards[card] for card in self._compared_cards]
        splits = [self.displaced[stream]] if stream in self.displaced else []
        splits += rivals if stream in self._compared_cards else []
        if not (places := [split.later[0].stands_at for split in splits if split.later]):
            return event
        # Events that were inserted before share a position, and sort there as they are stored.
        earlier = [r.stands_at for split in splits for r in split.untouched[-1:]]
        own_splits = map(self._split, {stream, event.stream})
        own_earlier = (r.stands_at for split in own_splits for r in split.untouched)
        place = max(min(places) - (min(places) not in earlier), 1, *own_earlier)
        if event.stands_at <= place:
            return event
        corrects = event.corrects and event.corrects.model_copy(update={"stands_at": place})
        return event.model_copy(update={"inserted_at": place, "corrects": corrects})

    @resuming_folds()
    def replay(self) -> None:
        """Insert the document's events, and replay the later events after them."""
        cards = {stream: self._rewound.cards[stream] for stream in self._compared_cards}
        splits = [*(cards | self.displaced).values()]
        self.affected_keys |= cards.keys()
        for stream, card in self._rewound.cards.items():
            if stream not in cards and stream not in self.displaced:
                self._passed_positions.update(event.position for event in card.moved_ahead)
        for stream, split in (cards | self.displaced).items():
            if split.moved_ahead or stream in self.displaced:
                self._past.rewritten[stream] = tuple(split.untouched)
                self.affected_keys |= keys_affected_by(
                    self._desk.ledger, [*split.moved_ahead, *split.later][0]
                )
        self._replay_in_turn([split.moved_ahead for split in splits])
        self.new_events = [*map(self._before_later_events, self.new_events)]
        for stream in {event.stream for event in self.new_events}:  # They sort elsewhere now.
            copies = (event for event in self.new_events if event.stream == stream)
            self._past.rewritten[stream] = (*self._split(stream).untouched, *copies)
        ahead = {event.position for event in self.new_events}
        for event in self.late_events:
            self._add_own(event)
        self._past.cursor = (self.late_events[-1].stands_at, 0)
        self.recompute()
        self._replay_in_turn([split.later for split in splits])
        self._require_others_possible()
        self._copy_referring_events()
        self._sort_for_storage(ahead)

    def recompute(self) -> None:
        """Recompute the criteria that compare units, if the document can affect them."""
        if self._compared_cards:
            super().recompute()

    def _replay_in_turn(self, streams: Sequence[Steps]) -> None:
        """Replay some events of several streams in the order of their days."""
        steps = _merge_by_day(streams)
        wrong_positions = {event.position for event in self._rewound.wrong}
        for _, command in groupby(steps, original_entry_key(steps)):
            for event in command:
                self.process_event(event, is_wrong=event.position in wrong_positions)
                self._passed_positions.add(event.position)
            self.recompute()

    def _add_own(self, event: AnyRecorded) -> None:
        """Add one of the document's events."""
        if Scorecard.owns(event.stream) or event.stream in self.displaced:
            self._add(event)
            self._last_replayed = event
        else:
            self._past.append(event)

    def _require_others_possible(self) -> None:
        """Refuse if the document rules out a later event of its own kind that stays as stored."""
        appended_events = [r for r in self.late_events if r.stream not in self._past.rewritten]
        kinds = {kind_of(event.stream) for event in appended_events}
        keys = set[str]().union(*(keys_affected_by(self._desk.ledger, r) for r in appended_events))
        for step in self._rewound.hidden_events():
            is_related = kind_of(step.stream) in kinds and mentions_any_key(step, keys)
            if is_related and step.stream not in self._past.rewritten:
                self._replay_or_refuse(step)

    def _copy_referring_events(self) -> None:
        """Record anew the events of other streams that refer to a voided one."""
        if not self.events_to_void:
            return
        by_day, self._past = self._past, PastJournal(self._desk.ledger)
        self._past.base_histories, self._past.rewritten = by_day.base_histories, by_day.rewritten
        finished_streams = {*by_day.rewritten}
        since = min(event.stands_at for event in self.events_to_void)
        for event in valid_events_from(self._desk.ledger.journal, since):
            if event.stream not in finished_streams:
                self.process_event(event, is_wrong=False)

    def _sort_for_storage(self, ahead: set[int]) -> None:
        """Order `new_events`: by stream as replayed, and other streams' copies before cards'."""
        late_positions = {event.position for event in self.late_events}
        copies = [event for event in self.new_events if event.position not in late_positions]
        following = {
            event.position: event
            for event in copies
            if (Scorecard.owns(event.stream) or event.stream in self.displaced)
            and event.position not in ahead
        }
        preceding = [event for event in copies if event.position not in following]
        by_position = {event.position: event for event in self.new_events}
        own_events = [by_position.get(event.position, event) for event in self.late_events]
        self.new_events = [*preceding, *own_events, *following.values()]

    def record(self, reason: str | None = None) -> Receipt:
        """Record the error declarations, the document and the replayed copies atomically."""
        papers = (paper for event in self.late_events for paper in event_view(event).documents)
        reasons = (f"Ghi muộn {paper.printed}" for paper in papers)
        acts = self.build_acts(reason or next(reasons, "Ghi muộn"))
        versions = self._past.versions_read(self.affected_keys)
        receipt = self._desk.record(acts, relies_on=versions, beside=self.writes)
        self.notices += agreed_total_warnings(self._desk.ledger, self.new_events)
        if self.displaced:
            self.notices.insert(
                0,
                phrase(
                    "văn bản được ghi vào đúng ngày {day}, theo thứ tự ngày của các việc trên "
                    "phiếu; sổ nêu rõ là ghi muộn",
                    day=self._day,
                ),
            )
        return receipt._replace(notices=tuple(self.notices))

    def _with_positions(self, events: Steps) -> Iterator[AnyRecorded]:
        """Yield the document's events with temporary positions.

        If a review had to be opened early, its `ReviewOpened` precedes that scorecard's events.
        """
        new_positions = {event.position: next(self._temporary_positions) for event in events}
        openings = dict(self._rewound.openings)
        for event in events:
            new = event.model_copy(
                update={
                    "position": new_positions[event.position],
                    "causation": new_positions.get(event.causation or 0),
                    "facts": renumber(event.facts, new_positions),
                }
            )
            if opening := openings.pop(event.stream, None):
                yield self._with_envelope_of(new, opening.facts)
            yield new

    def _with_envelope_of(self, template: AnyRecorded, facts: Event) -> AnyRecorded:
        """Wrap `facts` in a new envelope with the author, date and source of `template`."""
        changes = {
            "position": next(self._temporary_positions),
            "topic": facts.topic,
            "causation": None,
        }
        return template.model_copy(update=changes | {"facts": facts})

    def _add(self, new: AnyRecorded) -> None:
        """Add an event; one that the ledger makes never sorts before the rest of its stream."""
        earlier = self._past.before_cursor(new.stream)[-1:]
        if new.corrects and earlier and new.stands_at < earlier[0].stands_at:
            corrects = new.corrects.model_copy(update={"stands_at": earlier[0].stands_at})
            new = new.model_copy(update={"corrects": corrects})
        super()._add(new)

    def _replay(self, step: AnyRecorded) -> Event | None:
        """Replay a later event after the document; return its new data, or None to drop it."""
        old: Event = step.facts
        by_day = isinstance(self._past, PastOfDay)  # if not, it only copies what refers to others
        if old.nature == "DERIVED":
            is_computed = Scorecard.owns(step.stream)
            return old if is_computed and not by_day else self._replay_derived(step)
        # Any author may cause a recomputation, which then follows a rival's event as it is.
        is_recomputed = has_formula(step) and self._desk.mandate.by.role in ABOVE_THE_LOCK
        if not (by_day and (step.stream in self._past.rewritten or is_recomputed)):
            return old
        if self._is_redundant(step):
            return None
        new = self._replay_or_refuse(step)
        self._warn_of_change(step, new)
        return new

    def _replay_or_refuse(self, step: AnyRecorded) -> Event:
        """Return a later event's new data. Raises Refused if the document makes it impossible."""
        try:
            if type(step.facts) is ScoresAgreed and self._should_keep_agreed(step):
                self._restore_agreed_points(step)
            keep_size = bool(self._keep_size) and is_single_adjustment(self._desk.ledger, step)
            return replay_event(step, self._present, self._past, keep_size=keep_size)
        except LedgerError as error:
            cause = (self._own_events(step.stream) or self.late_events)[-1]
            raise Refused(
                both(
                    f"sau việc «{cause.facts.words()}» ngày {viet_day(cause.on)} thì việc "
                    f"{describe_step(step)} không còn ghi được: "
                    f"{_TEMPORARY_NUMBER.sub('văn bản này', error.says)}. "
                    "Hãy xem lại ngày của hai văn bản",
                    f"Inserted at {cause.on}, this makes the later event {step.position} "
                    "impossible. Check both days.",
                ),
                under=error.under,
                field="on",
            ) from None

    def _warn_of_change(self, step: AnyRecorded, new: Event) -> None:
        """Add a notice if a replay changes a notified total, or the size of a change of points."""
        old: Event = step.facts
        unit = step.stream.rpartition("/")[2]
        if (
            isinstance(old, ResultNotified)
            and isinstance(new, ResultNotified)
            and old.total != new.total
        ):
            notice = f"đã thông báo {viet(old.total)} điểm ngày {viet_day(step.on)}"
            self.notices.append(f"{unit}: {notice}, mà theo văn bản này là {viet(new.total)}")
        if (
            isinstance(old, Move)
            and isinstance(new, Move)
            and (change := describe_resizing(old, new, stood=None))
        ):
            self.notices.append(f"{unit}: việc {describe_step(step)} {change}")

    def _is_redundant(self, event: AnyRecorded) -> bool:
        """Return whether the late document already does what this later event did.

        That is: open the review, complete the review, or deduct points for the same reprimand.
        """
        kind = type(event.facts)
        same_kind = [
            late.facts
            for late in self.late_events
            if late.stream == event.stream and type(late.facts) is kind
        ]
        if kind is ReviewCompleted:  # Keep the later event if it alone has the deputy's consent.
            return any(late.with_deputy or not event.facts.with_deputy for late in same_kind)
        if kind is ReprimandApplied:  # A later table of scores merely repeats the deduction.
            return event.facts.states_resulting_points and event.subject in {
                late.subject for late in self.late_events
            }
        return kind is ReviewOpened and bool(same_kind)

    def _should_keep_agreed(self, agreement: AnyRecorded) -> bool:
        """Return whether the points of a later agreement take precedence over the late document.

        They never do if the agreement cites no meeting or document. Otherwise the author chooses.
        By default they do if they were entered from minutes or as a table, which state points.
        """
        if not (agreement.facts.meeting or event_view(agreement).documents):
            return False
        if self._keep_agreed is not None:
            return self._keep_agreed
        return bool(agreement.facts.by_meeting) or is_table(
            original_entry_events(self._desk.ledger, agreement)
        )

    def _restore_agreed_points(self, agreement: AnyRecorded) -> None:
        """Add adjustments that set each criterion back to the points that the meeting agreed.

        A meeting records no event for a criterion that it leaves unchanged. Without these
        adjustments, the late document would change the agreed points of such a criterion.
        """
        stream = agreement.stream
        self._present.go_to(agreement)
        agreed_card = Scorecard.folded(stream, self._present.history(stream))
        # Each group of criteria that was given a figure of its own, with the criteria in it.
        groups = Scorecard.folded(stream, self._past.history(stream)).groups
        groups = {**groups, **agreed_card.groups}
        agreed_groups = agreed_card.groups.keys()
        criteria = (*agreed_card.leaves, *groups)
        for criterion in sorted(criteria, key=lambda code: inner_first(groups, code)):
            # Below a stated figure the meeting agreed that figure, and not the points of its parts.
            is_agreed_group = criterion in agreed_groups
            if not is_agreed_group and agreed_groups & enclosing_groups(groups, criterion):
                continue
            covers = groups.get(criterion)
            points = agreed_card.with_group(criterion, covers).figure(criterion, Layer.AGREED)
            if points is not None:
                self._restore_criterion(agreement, criterion, covers, points)

    def _restore_criterion(
        self,
        agreement: AnyRecorded,
        criterion: str,
        covers: tuple[str, ...] | None,
        points: Decimal,
    ) -> None:
        """Set a criterion, or a group that `covers` several, to `points` in the meeting's name."""
        stream = agreement.stream
        card = Scorecard.folded(stream, self._past.history(stream)).with_group(criterion, covers)
        current = card.figure(criterion, Layer.AGREED)
        if current in {None, points}:
            return
        unit = Scorecard.part(stream, "unit")
        # It is a conflict of interest if the unit that recorded the agreement owns the scorecard.
        conflict: Conflicted = "OWN_UNIT" if agreement.whose == unit else None
        facts = card.adjust(
            criterion, points, seen=current, reason="Biên bản thống nhất mức điểm này",
            documents=event_view(agreement).documents, meeting=agreement.facts.meeting,
            origin=ChangeOrigin(by_meeting=True, conflict=conflict),
        )  # fmt: skip
        corrects = self._correction_metadata(old=None, place=agreement)
        adjustment = self._with_envelope_of(agreement, facts)
        self._add(adjustment.model_copy(update={"corrects": corrects}))
        label = group_label(criterion) if covers else f"tiêu chí {criterion}"
        self.notices.append(
            f"{unit}: {label} vẫn là {viet(points)} điểm như đã thống nhất ngày "
            f"{viet_day(agreement.on)}; sổ ghi là cuộc họp đổi từ {viet(current)}"
        )

    def _correction_metadata(self, old: AnyRecorded | None, place: AnyRecorded) -> InPlace:
        """Mark the envelope as caused by a late document, so it does not count as a correction."""
        return super()._correction_metadata(old, place).model_copy(update={"late": True})

    def _has_replacement(self, old: AnyRecorded) -> bool:
        del old
        return True  # Even an event dropped as redundant must not be reported as a mistake.


def _stream_changed_by(event: AnyRecorded) -> str:
    """Return an event's own stream or, for an exemption, its unit's scorecard."""
    if type(event.facts) is CriterionMarkedNotApplicable:
        return Scorecard.stream_id(event.stream.split("/")[1], event.facts.unit)
    return event.stream


def has_formula(event: AnyRecorded) -> bool:
    """Return whether an event sets points that a formula computed."""
    return any(line.computed for line in line_movements(event.facts))


def _merge_by_day(streams: Sequence[Steps]) -> list[AnyRecorded]:
    """Merge the events of several streams by day, keeping the order of each stream."""
    keyed_events = []
    for events in streams:
        key = (date.min, 0, 0)
        for event in events:
            key = max(key, (stated_day(event) or key[0], *event.order))
            keyed_events.append((key, event))
    return [event for _, event in sorted(keyed_events, key=itemgetter(0))]


def agreed_total_warnings(ledger: Ledger, events: Steps) -> list[str]:
    """Return a warning for each later agreement whose total a correction changes.

    An agreement is a meeting's approval of a unit's scores. A criterion that the meeting left
    unchanged has no event of its own, so correcting its earlier points changes the agreed total.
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
            continue  # The agreement's own document is being corrected.
        unit_name = names_now(ledger)[Scorecard.part(new.stream, "unit")]
        warnings.append(
            f"tổng điểm của {unit_name} đã thống nhất ngày {viet_day(new.on)} "
            f"đổi từ {viet(old.total)} thành {viet(new.facts.total)}; nếu biên bản "
            f"ghi điểm cũ, {_KEEP_AGREED if new.makes_room else _SEND_AGAIN}"
        )
    return warnings


def effect_on_agreement(ledger: Ledger, events: Steps) -> Literal["KEPT", "MOVED"] | None:
    """Report how inserting a late document affects the points agreed at a later meeting.

    The confirmation page uses this to offer the `keep_agreed` choice.

    Returns:
        "MOVED" if an agreed total changes, "KEPT" if adjustments were added to preserve the agreed
        points, or None if the insertion's `events` affect no agreement.
    """
    copies = [event for event in events if event.makes_room]
    if agreed_total_warnings(ledger, copies):
        return "MOVED"
    return "KEPT" if any(map(keeps_agreed, copies)) else None
