"""Follow a cluster's events in order, and tell which earlier events each one overrides.

An override overrules another organisation ("body") or a settled result, as when a unit's points
change after it was notified. `overrides.py` groups these links by command ("act"). Their kinds:
OTHERS voids or replaces another body's event; ANEW changes or repeats something settled; BACKDATED
is recorded after a decision but dated before it; LATE is inserted before events whose points it
changes; CONTESTED was entered for a body that objects; OWN is a plain correction, no override.

Notices, votes and decisions "settle" something. Each is indexed under keys for what it relied on:
a notice its scorecard, criteria and reprimands; a vote or decision on an award also the rival
units, the guidance and the council. A later event looks up its own keys to find these "dependents".
Each relies on itself, so a second ballot on a motion is an override. The meeting and the council
have their own layers of a scorecard, and their first points for a criterion override nothing. A
council's decision before the scorecard is locked settles only its own criteria.

A body's own document ("paper"), entered for it under the document's date, is an override only if
the body objects, if it repeats a vote or decision, or if it changes what a notice, vote or decision
of a later day relied on. The same day counts as later once 14 days (the "grace") have passed.
Any other entry that is dated before a step which relied on it gets a link from `late_link`.

A DERIVED event is computed by the ledger; a DEED took place whatever is corrected later.
`carried_from` recognises a copy that the ledger replayed after a correction or a late document.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from operator import attrgetter
from typing import Literal, NamedTuple

from ledger.aggregates.award import AwardNominated, AwardReviewClosed, AwardReviewFlagged
from ledger.aggregates.council import Council
from ledger.aggregates.dispute import DisagreementRaised, Dispute, PositionStated
from ledger.aggregates.document_register import is_same_document
from ledger.aggregates.meeting import Meeting
from ledger.aggregates.objection import EntryObjected
from ledger.aggregates.scorecard import (
    ChangesConfirmed,
    CouncilScoreDetermined,
    CriterionAdjusted,
    Layer,
    ResultNotified,
    ReviewCompleted,
    ReviewOpened,
    Scorecard,
    ScoresAgreed,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import (
    is_self_score_restatement,
    line_movements,
    sets_same_criterion,
)
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, EnteredInError, Event
from ledger.kernel.fields import STATED, fields_with
from ledger.projections.day_order import given_day
from ledger.projections.history import units_of
from ledger.projections.projection import kind_of
from ledger.projections.versions import (
    FactVersions,
    carried_from,
    figures_of,
    is_inserted,
    is_moved,
    is_within_grace,
    keeps_agreed,
    mistaken_positions,
    typist,
)
from ledger.questions.answer import documents_of
from ledger.questions.inspecting.required_steps import is_requested_by, is_task_of
from ledger.questions.organising.council_size import head_count
from ledger.questions.organising.season_streams import season_of

OverrideKind = Literal["OTHERS", "ANEW", "BACKDATED", "CONTESTED", "OWN", "LATE"]
OVERRIDE_KINDS: dict[OverrideKind, str] = {
    "OTHERS": "bỏ hoặc sửa việc của nơi khác",
    "ANEW": "đổi việc đã thông báo, bỏ phiếu hoặc quyết định",
    "BACKDATED": "ghi sau quyết định, đề ngày trước",
    "CONTESTED": "ghi thay, bị phản đối",
    "OWN": "tự sửa việc của mình",
    "LATE": "ghi muộn, làm đổi việc có ngày muộn hơn",
}
name_codes(OverrideKind, OVERRIDE_KINDS)

_OF_POINTS = ("criteria", "season", "unit", "reprimand")
_OF_AWARDS = (*_OF_POINTS, "grade", "dispute", "guidance", "council")
_OF_RIVALS = ("scorecard", "party-rating", "conduct", "matter", "cluster")
_DEPENDENCY_KINDS: Mapping[str, tuple[Sequence[str], Sequence[str]]] = {
    "scorecard": (_OF_POINTS, ()),
    "dispute": (("council",), ()),
    **dict.fromkeys(("award", "grade", "guidance"), (_OF_AWARDS, _OF_RIVALS)),
}
"""What a notice, vote or decision relies on besides its own stream and meeting, by kind of stream.

The first list has the kinds of stream that count if they are about the same unit or about none.
The second has those that count whichever member of the cluster they are about.
"""
_OF_WHOLE_CLUSTER = {"meeting", "dispute", "criteria", "reprimand"}
"""The kinds of stream whose late entries can bear on any later notice, vote or decision."""
_EXCHANGES = ("dispute", "complaint", "inquiry", "scorecard.explanation")
"""Topic prefixes of the events by which organisations reply to each other."""
_STEPS = {
    ReviewOpened, ReviewCompleted, ChangesConfirmed, ResultNotified, ScoresAgreed,
    DisagreementRaised, PositionStated,
}  # fmt: skip
"""Events that only record the progress of the procedure."""
BY_POSITION = attrgetter("position")


class OverrideLink(NamedTuple):
    """One overriding `event`, with what it overrides.

    `earlier` is the event that it voids, replaces or restates. `dependent` is a notice, vote,
    decision or reply that had relied on what it changes.
    """

    kind: OverrideKind
    event: AnyRecorded
    earlier: AnyRecorded | None = None
    dependent: AnyRecorded | None = None


def is_late(link: OverrideLink) -> bool:
    """Return whether a link's event is dated before an already recorded step that relied on it."""
    kind, event, _, dependent = link
    if kind in {"BACKDATED", "LATE"} or is_inserted(event):
        return True
    return bool(dependent and _earliest_day(event) < dependent.on)


def is_statement(event: AnyRecorded) -> bool:
    """Return whether an event holds text addressed to others, who may reply or decide on it."""
    model: type[Event] = type(event.facts)
    is_addressed = event.topic.startswith(_EXCHANGES) or model is EntryObjected
    return is_addressed and bool(fields_with(model, STATED))


def same_source(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were entered from one document with one file, or both from none."""
    if event.source and other.source:
        return (
            is_same_document(event.source, other.source) and event.source.file == other.source.file
        )
    return event.source is other.source


def _from_one_paper(event: AnyRecorded, other: AnyRecorded) -> bool:
    """Return whether two events were typed from one paper: their source, or their own document."""
    if event.source or not event.entered_for:
        return bool(event.source) and same_source(event, other)
    documents, others = ([*documents_of(r.facts)] for r in (event, other))
    return bool(documents) and documents == others and event.entered_for == other.entered_for


def has_paper(event: AnyRecorded) -> bool:
    """Return whether the event has a source, cites a document or names a meeting."""
    return bool(event.source or documents_of(event.facts) or vars(event.facts).get("meeting"))


def _changes_no_results(event: AnyRecorded) -> bool:
    """Return whether an event leaves all points, facts and award slots as they were."""
    if type(event.facts) is CriterionAdjusted:
        return event.facts.before == event.facts.after
    return Meeting.owns(event.stream) or type(event.facts) in _STEPS


class OverrideTracker:
    """Finds overrides in a cluster's commands, which must be given to it in recorded order.

    `is_latest` tells whether a change outside all seasons is listed under this one, `is_asked`
    whether the procedure required it, `answers_referral` whether it amends a record referred back.

    Call `links` to judge a command, then `remember` to add it to the state, which is:

    - `events_by_position`: all events by position.
    - `settling_events`: the notices, votes and decisions so far, under their `_dependency_keys`.
    - `settled`: the same events, in order.
    - `exchanges`: the statements and replies so far, by stream.
    - `closed_reviews`: the events that upheld an award after a review.
    - `decided_on`: the latest effective date of any decision so far.
    - `overriding_positions`: the positions of events that changed something settled or another's.
    - `corrections`: the corrections, replayed copies and error declarations so far.
    - `own_voidings`: bodies' voidings of their own events, not yet re-entered, by the voided topic.
    - `reentering_acts`: the commands that re-entered such events.
    """

    def __init__(
        self,
        versions: FactVersions,
        openings: Sequence[AnyRecorded],
        is_latest: Callable[[AnyRecorded], bool],
        is_asked: Callable[[AnyRecorded], bool],
        answers_referral: Callable[[AnyRecorded], bool],
    ) -> None:
        self.versions, self.events_by_position = versions, versions.events
        self.is_listed_in_season = is_latest
        self.is_required_step = is_asked
        self.answers_referral = answers_referral
        self.opened_at, self.ends_on = openings[0].position, openings[-1].facts.ends_on
        self.settling_events: dict[object, list[AnyRecorded]] = defaultdict(list)
        self.settled: list[AnyRecorded] = []
        self.exchanges: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.closed_reviews: list[AnyRecorded] = []
        self.decided_on = date.min
        self.overriding_positions: set[int] = set()
        self.corrections: list[AnyRecorded] = []
        self.own_voidings: dict[str, list[AnyRecorded]] = defaultdict(list)
        self.reentering_acts: set[object] = set()

    def remember(self, act: Sequence[AnyRecorded], links: Iterable[OverrideLink]) -> None:
        """Remember a command's events and their links, for judging the commands after it."""
        self.overriding_positions.update(
            link.event.position for link in links if link.kind != "OWN"
        )
        for event in act:
            is_declaration = type(event.facts) is EnteredInError
            if event.corrects or is_declaration:
                self.corrections.append(event)
            if is_declaration and not event.corrects:
                void = self.events_by_position.get(event.facts.position)
                if void and void.by.body == event.by.body:
                    self.own_voidings[void.topic].append(event)
            if not carried_from(event):
                self._index_step(event)

    def _index_step(self, event: AnyRecorded) -> None:
        """Remember an event on which later commands may intrude."""
        if type(event.facts) is AwardReviewClosed:
            self.closed_reviews.append(event)
        if event.topic.startswith(_EXCHANGES):
            self.exchanges[event.stream].append(event)
        if settles(event):
            self.settled.append(event)
            for key in _dependency_keys(event):
                self.settling_events[key].append(event)
            if event.facts.nature == "DECISION":
                self.decided_on = max(self.decided_on, event.on)

    def reentered_events(self, act: Sequence[AnyRecorded]) -> dict[object, AnyRecorded]:
        """Return the events that a command re-enters soon after the same body voided them.

        They are keyed by the voiding command. An event is left out if a notice, vote or decision
        relied on its absence meanwhile.
        """
        acts: dict[object, AnyRecorded] = {}
        for event in act:
            for declaration in [*self.own_voidings.get(event.topic, ())]:
                void = self.events_by_position[declaration.facts.position]
                is_same = event.subject == void.subject or _from_one_paper(event, void)
                if (
                    is_same
                    and event.by.body == declaration.by.body
                    and is_within_grace(event, declaration)
                ):
                    self.own_voidings[event.topic].remove(declaration)
                    dependents = self._dependents(void, declaration.position)
                    if {dependent.act for dependent in dependents} <= self.reentering_acts:
                        acts[declaration.act] = void
                        self.reentering_acts.add(event.act)
        return acts

    def links(self, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return the next command's overriding links or, if none, its plain corrections."""
        links, plain = [], []
        for event in self.versions.requested_events(act):
            if is_self_score_restatement(event.facts):
                continue
            if is_inserted(event):
                links += self._late_links(event, act)
                continue
            earlier = self.versions.target_of(event)
            if self._is_out_of_scope(event, earlier):
                continue
            is_change = bool(earlier or event.corrects)
            is_listed = is_change and (season_of(event.stream) or self.is_listed_in_season(event))
            link = self._link(event, earlier)
            if link and (is_listed or self._changes_opened_season(event, earlier)):
                links.append(link)
            elif is_listed:
                plain.append(OverrideLink("OWN", event, earlier))
        return links or plain

    def late_link(self, act: Sequence[AnyRecorded]) -> OverrideLink | None:
        """Return a link from a command without `links` to a later-dated step that relied on it."""
        for event in self.versions.requested_events(act):
            if event.facts.nature == "DERIVED" or not self._changes_opened_season(event, None):
                continue
            is_of_cluster = kind_of(event.stream) in _OF_WHOLE_CLUSTER
            day = _earliest_day(event)
            steps = self.settled if is_of_cluster else self._dependents(event, since=0)
            reviews = (r for r in self.closed_reviews if {*units_of(r)} & {*units_of(event)})
            later = [step for step in (*steps, *reviews) if day < step.on]
            if is_inserted(event):
                later += (old for old, _ in self._replayed_pairs(event.stream, act))
            void = mistaken_positions(self.corrections) if later else ()
            if step := _first_decision_or_notice(
                step
                for step in _same_unit_first(event, later)
                if step.position not in void and not self._is_requested(event, step, void)
            ):
                return OverrideLink("LATE", event, None, step)
        return None

    def _is_out_of_scope(self, event: AnyRecorded, earlier: AnyRecorded | None) -> bool:
        """Return whether an event, which voids or replaces `earlier`, is not judged at all."""
        if event.facts.nature == "DERIVED" or (earlier and not _is_open_to_change(earlier)):
            return True
        if not earlier or event.corrects:
            return False
        # A target that is missing here is dated after the day asked for.
        return self.versions.fact(earlier).position not in self.events_by_position

    def _changes_opened_season(self, event: AnyRecorded, earlier: AnyRecorded | None) -> bool:
        """Return whether a change affects the season, and was recorded after its opening."""
        affects_season = self.affects_season(earlier or event) or (
            bool(event.corrects) and self.affects_season(event)
        )
        return affects_season and event.position > self.opened_at

    def _unsettled_by(self, act: Sequence[AnyRecorded]) -> dict[str, AnyRecorded]:
        """Map scorecards to the notice, lock or decision whose points a late document alters."""
        by_card = {}
        late_events = {event.stream: event for event in act if is_inserted(event)}
        for stream, late_event in late_events.items():
            card = [event for event in self.events_by_position.values() if event.stream == stream]
            before, after = (
                Scorecard.folded(stream, [event for event in card if event.position < end])
                for end in (act[0].position, act[-1].position + 1)
            )
            affected_steps = [
                old
                for old, new in self._replayed_pairs(stream, act)
                if new.facts.settles and figures_of(old) != figures_of(new)
            ]
            if before.figures(Layer.COUNCIL) != after.figures(Layer.COUNCIL):
                affected_steps += (
                    event
                    for event in self._valid_dependents(late_event)
                    if event.on >= late_event.on and event.act != late_event.act
                )
            if weightiest := _first_decision_or_notice(affected_steps):
                by_card[stream] = weightiest
        return by_card

    def _late_links(self, event: AnyRecorded, act: Sequence[AnyRecorded]) -> list[OverrideLink]:
        """Return a link if a late document changes settled points or a later change's amount.

        A late document is inserted before events that are already recorded. A self-score replaces
        the previous one's claims and evidence, even if no points change.
        """
        if _changes_no_results(event):
            return []
        if type(event.facts) is SelfScoreSubmitted and (anew := self._restatement_link(event)):
            return [anew]
        is_kept = any(other.stream == event.stream and keeps_agreed(other) for other in act)
        changed_steps = (
            old
            for old, new in self._replayed_pairs(event.stream, act)
            if _change_amounts(old) != _change_amounts(new)
            or (is_kept and type(old.facts) is ScoresAgreed)
        )
        affected_step = self._unsettled_by(act).get(event.stream) or next(changed_steps, None)
        if not affected_step or self._is_requested(
            event, affected_step, mistaken_positions(self.corrections)
        ):
            return []
        return [OverrideLink("LATE", event, None, affected_step)]

    def _replayed_pairs(
        self, stream: str, act: Sequence[AnyRecorded]
    ) -> Iterator[tuple[AnyRecorded, AnyRecorded]]:
        """Yield (original, copy) for each event of a stream that a command replays."""
        copies = (r for r in act if r.stream == stream and r.facts.nature != "DERIVED")
        return ((old, r) for r in copies if carried_from(r) and (old := self.versions.target_of(r)))

    def affects_season(self, event: AnyRecorded) -> bool:
        """Return whether an event can affect the season.

        It can if it is in a season's or a council's stream, or takes effect by the season's end.
        """
        event = self.versions.fact(event)
        return (
            bool(season_of(event.stream))
            or Council.owns(event.stream)
            or _claimed_day(event) <= self.ends_on
        )

    def corrects_own_typo(self, link: OverrideLink) -> bool:
        """Return whether a body soon changed its own entry, before anything depended on it."""
        if (earlier := link.earlier) is None:  # the correction adds an omitted event
            return link.kind == "OWN" and is_within_grace(link.event, link.event)
        if earlier.facts.nature == "DERIVED":
            return False
        since = earlier.stands_at if carried_from(earlier) else earlier.position
        is_version = self.versions.target_of(link.event) is not None
        dependents = (
            self._dependents_and_replies(link.event, earlier, since) if is_version else None
        )
        dependents = [
            step
            for step in dependents or self._dependents(earlier, since)
            if step.act != link.event.act
        ]
        if earlier.source and is_version:  # a transcribed notice or vote did not rely on its typo
            dependents = [
                step
                for step in dependents
                if not step.facts.settles
                or (step.stands_at != earlier.stands_at and step.act != earlier.act)
            ]
        is_own = typist(earlier).body == typist(link.event).body
        return is_own and is_within_grace(link.event, earlier) and not dependents

    def restores_own(self, links: Sequence[OverrideLink]) -> bool:
        """Return whether a body only undoes the act by which another voided its event."""
        voids = [link.earlier for link in links if link.earlier and link.kind == "OTHERS"]
        voids = [r for r in voids if type(r.facts) is EnteredInError]
        authors = (r.whose for r in map(self.versions.target_of, voids) if r)
        return len(voids) == len(links) and links[0].event.by.body in authors

    def _link(self, event: AnyRecorded, earlier: AnyRecorded | None) -> OverrideLink | None:
        """Return how an event overrides, or None; `earlier` is what it voids or replaces."""
        replacement = self._replacement_link(event, earlier) if earlier else None
        has_no_new_version = earlier and not event.corrects  # it voids or respells `earlier`
        was_relied_on = replacement and replacement.dependent
        is_out_of_view = event.position not in self.events_by_position  # moved by a correction
        if event.facts.nature == "DEED" or has_no_new_version or was_relied_on or is_out_of_view:
            return replacement
        # Judge the content too: a harmless entry can be corrected into one that overrides.
        by_content = self._restatement_link(event) or self._backdating_link(
            event, min(_claimed_day(event), event.on)
        )
        if not by_content:
            return replacement
        # The next three cases are excused, but remembered: changing them again is an override.
        if self.answers_referral(event):  # whatever its date: the fact may have ended earlier
            self.overriding_positions.add(event.position)
            return None
        if self.is_required_step(event):  # unless it is dated before a decision
            self.overriding_positions.add(event.position)
            return self._backdating_link(event, event.on)
        if self._is_only_entered(by_content):
            self.overriding_positions.add(event.position)
            return None
        return by_content._replace(earlier=earlier) if earlier else by_content

    def _is_only_entered(self, link: OverrideLink) -> bool:
        """Return whether a link is merely a body's document, entered for it under its date.

        It must change nothing that a later day's notice, vote or decision relied on. A repeated
        vote, notice or decision overrides the first, whoever enters it.
        """
        kind, event, earlier, _ = link
        is_entered_document = event.entered_for and event.dated and has_paper(event)
        if not is_entered_document or event.corrects or head_count(event):
            return False
        if kind == "OTHERS" or (earlier and settles(event)):
            return False
        day = min(_claimed_day(event), event.on)
        later = [
            step
            for step in self._valid_dependents(event)
            if step.on > day or (step.on == day and not is_within_grace(event, step))
        ]
        # A nomination entered long afterwards could cover up an award granted without one.
        if type(event.facts) is AwardNominated:
            return all(is_within_grace(event, step) for step in later)
        return not later or _changes_no_results(event)

    def _replacement_link(self, event: AnyRecorded, earlier: AnyRecorded) -> OverrideLink | None:
        """Return a link if `earlier` was another body's, was relied on, or was an override."""
        dependent = _first_decision_or_notice(
            self._dependents_and_replies(event, earlier, self._first_reliance_position(earlier))
        )
        if earlier.whose != typist(event).body:
            return OverrideLink("OTHERS", event, earlier, dependent)
        is_anew = dependent or earlier.position in self.overriding_positions
        return OverrideLink("ANEW", event, earlier, dependent) if is_anew else None

    def _dependents_and_replies(
        self, event: AnyRecorded, earlier: AnyRecorded, since: int
    ) -> list[AnyRecorded]:
        """Return the events that relied on `earlier`, and other bodies' replies to it.

        If the correction `event` moves it elsewhere, events that relied on the destination count.
        """
        sides = [earlier, event] if event.corrects and is_moved(earlier, event) else [earlier]
        dependents = [
            step
            for side in sides
            if side.position in self.events_by_position
            for step in self._dependents(side, since)
        ]
        line, author = vars(earlier.facts).get("criterion"), earlier.whose
        later = self.exchanges[earlier.stream] if is_statement(earlier) else ()
        answers = (step for step in later if step.position > since and step.whose != author)
        return dependents + [
            step for step in answers if line in {None, vars(step.facts).get("criterion")}
        ]

    def _restatement_link(self, event: AnyRecorded) -> OverrideLink | None:
        """Return a link if an event sets again a value that was relied on or another body set."""
        for earlier in self.versions.previous_setters_of(event) or self._voided_step(event):
            # An event outside seasons changes a value only from its effective date on.
            first_day = date.min if season_of(event.stream) else _claimed_day(event)
            # An event about a reprimand is new information, unless dated before what was settled.
            if "reprimand" in event.facts.identity:
                first_day = event.on + timedelta(days=1)
            dependents = (
                step
                for step in self._dependents(event, self._first_reliance_position(earlier))
                if step.on >= first_day
            )
            link = OverrideLink("ANEW", event, earlier, _first_decision_or_notice(dependents))
            if _displaces(event, earlier) and self._is_valid(earlier):
                return link._replace(kind="OTHERS")
            if link.dependent:
                # To review a self-score is the procedure. Only what relied on it is overridden.
                is_review = (
                    type(earlier.facts) is SelfScoreSubmitted and earlier.topic != event.topic
                )
                return link._replace(earlier=None) if is_review else link
        return self._council_size_link(event) if Meeting.owns(event.stream) else None

    def _voided_step(self, event: AnyRecorded) -> list[AnyRecorded]:
        """Return the void opening or completion of a review that `event` repeats.

        Such a step sets no value, so it is looked up here and not by `previous_setters_of`.
        """
        if (
            type(event.facts) not in {ReviewOpened, ReviewCompleted}
            or event.corrects
            or event.facts.implied
        ):
            return []
        void_events = filter(
            None, map(self.events_by_position.get, sorted(mistaken_positions(self.corrections)))
        )
        same_steps = (
            step for step in void_events if (step.stream, step.topic) == (event.stream, event.topic)
        )
        return [step for step in same_steps if not step.facts.implied][-1:]

    def _is_valid(self, event: AnyRecorded) -> bool:
        """Return whether an event, or an earlier version with its subject, is not a mistake."""
        versions = {
            version.position
            for version in self.versions.versions_up_to(event)
            if version.subject == event.subject
        }
        return bool(versions - mistaken_positions(self.corrections))

    def _council_size_link(self, event: AnyRecorded) -> OverrideLink | None:
        """Return a link if a roll call changes the council's size for days when it has voted."""
        roll = head_count(event)
        if not roll:
            return None
        votes = [vote for vote in self._dependents(event, since=0) if vote.on >= roll.on]
        if not votes:
            return None
        counts = (
            head_count(other)
            for position, other in self.events_by_position.items()
            if position < event.position
        )
        earlier = next(
            (count.event for count in counts if count and count.members != roll.members), None
        )
        return OverrideLink("ANEW", event, earlier, votes[0]) if earlier else None

    def _backdating_link(self, event: AnyRecorded, day: date) -> OverrideLink | None:
        """Return a link if `event`, dated `day`, claims to precede a decision already recorded."""
        if self.decided_on == date.min or day > self.decided_on:
            return None
        void = mistaken_positions(self.corrections)
        for step in _same_unit_first(event, self._dependents(event, since=0)):
            is_before = day < step.on or (
                day == step.on and event.dated and not is_within_grace(event, step)
            )
            is_decision = step.facts.nature == "DECISION" and step.position not in void
            if is_before and is_decision and not self._is_requested(event, step, void):
                return OverrideLink("BACKDATED", event, None, step)
        return None

    def _is_requested(
        self, event: AnyRecorded, decision: AnyRecorded, void: Collection[int]
    ) -> bool:
        """Return whether the council asked for an event in the disagreement that it decided."""
        stream = vars(decision.facts).get("dispute") or decision.stream
        history = [step for step in self.exchanges.get(stream, ()) if step.position not in void]
        if event.corrects or not Dispute.owns(stream):
            return False
        # Points are asked for only once, and only as far as the decision explains them.
        return is_requested_by(history, event) or (
            any(is_task_of(step, event) for step in history) and self.is_required_step(event)
        )

    def _first_reliance_position(self, event: AnyRecorded) -> int:
        """Return the first position at which anything can have relied on an event's subject."""
        if event.stands_at in self.overriding_positions or event.facts.nature == "DERIVED":
            return 0
        return event.stands_at

    def _valid_dependents(self, event: AnyRecorded) -> list[AnyRecorded]:
        """Return all of an event's `_dependents`, except those that were voided as mistakes."""
        void = mistaken_positions(self.corrections)
        return [step for step in self._dependents(event, since=0) if step.position not in void]

    def _dependents(self, event: AnyRecorded, since: int) -> list[AnyRecorded]:
        """Return in order the settling events from position `since` on that rely on its subject."""
        kind = (
            "council" if Meeting.owns(event.stream) and head_count(event) else kind_of(event.stream)
        )
        units = () if kind == "council" else units_of(event)
        keys = event.stream, kind, *((kind, unit) for unit in units or [None])
        dependents = (
            step
            for key in keys
            for step in self.settling_events.get(key, ())
            if step.position >= since
        )
        return sorted(
            (step for step in dependents if not _is_left_open(event, step)), key=BY_POSITION
        )


def _is_left_open(event: AnyRecorded, decision: AnyRecorded) -> bool:
    """Return whether an event only continues a review beside criteria that were decided early."""
    facts, decision_facts = event.facts, decision.facts
    if type(decision_facts) is not CouncilScoreDetermined or not decision_facts.early:
        return False
    is_review = type(facts) in _STEPS or (
        line_movements(facts) and type(facts) is not SelfScoreSubmitted
    )
    return bool(is_review) and not sets_same_criterion(facts, decision_facts)


def _change_amounts(event: AnyRecorded) -> list[object]:
    """Return the amount by which an event changes each criterion that it sets."""
    return [line.after - (line.before or 0) for line in line_movements(event.facts)]


def settles(event: AnyRecorded) -> bool:
    """Return whether the event settles something, as a notice, vote or decision does."""
    return bool(event.facts.settles or event.facts.nature == "DECISION")


def _first_decision_or_notice(dependents: Iterable[AnyRecorded]) -> AnyRecorded | None:
    """Return the first decision, or else the first notice or vote."""
    return max(dependents, key=lambda r: r.facts.nature == "DECISION", default=None)


def _same_unit_first(event: AnyRecorded, steps: Iterable[AnyRecorded]) -> list[AnyRecorded]:
    """Return the steps on the event's own units before those on their rivals."""
    return sorted(steps, key=lambda step: {*units_of(step)}.isdisjoint(units_of(event)))


def _dependency_keys(event: AnyRecorded) -> Iterator[object]:
    """Yield the keys of what a notice, vote or decision depends on; see `_DEPENDENCY_KINDS`."""
    unit_kinds, member_kinds = _DEPENDENCY_KINDS.get(kind_of(event.stream), ((), ()))
    yield from (event.stream, vars(event.facts).get("meeting"), *member_kinds)
    # Units compete for the same award slots, so a decision relies on the other units' too.
    if member_kinds and event.facts.nature == "DECISION":
        yield kind_of(event.stream)
    yield from ((kind, unit) for unit in (None, *units_of(event)) for kind in unit_kinds)


def _is_open_to_change(event: AnyRecorded) -> bool:
    """Return whether a person can change an event: not a derived one, except review flags."""
    return event.facts.nature != "DERIVED" or type(event.facts) is AwardReviewFlagged


def _displaces(event: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Return whether an event of a season replaces another body's statement.

    A review does not, nor does a further entry by the same body on behalf of the same one.
    """
    is_review = Scorecard.owns(event.stream) and type(event.facts) is not SelfScoreSubmitted
    is_own = event.by.body == earlier.whose
    next_paper = (event.by.body, event.whose) == (earlier.by.body, earlier.whose)
    return bool(season_of(event.stream)) and not (is_review or is_own or next_paper)


def _earliest_day(event: AnyRecorded) -> date:
    """Return the earliest day at which any reader may place an event."""
    return min(_claimed_day(event), event.on, given_day(event) or event.on)


def _claimed_day(event: AnyRecorded) -> date:
    """Return the day from which an event claims to count."""
    fields = vars(event.facts)
    day: date = (
        fields.get("from_day")
        or fields.get("to_day")
        or fields.get(event.facts.happened)
        or event.on
    )
    return min(day, event.on) if season_of(event.stream) else day
