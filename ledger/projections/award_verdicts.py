"""A unit's awards, with each verdict and review flag worked out at its own day (ADR 66).

A "step" is a nomination, proposal or decision. It stores the eligibility verdict that was known
when it was typed. Its "grounds" are the events on which that verdict depends: the unit's scorecard,
conduct, grade and party rating. A ground may be typed later than the step, or corrected. Say that
an inspection was opened in October, but typed after December's award. The stored events then show a
lawful award with a review flag. By date the award was unlawful, and nothing changed after it.

`AwardJudge.history` returns the award stream that typing in the order of days would have given.
Queries read that in place of the stored stream. A `level` is an award's code.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property, partial
from itertools import groupby
from typing import Any, Protocol

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewFlagged,
    Level,
    Verdict,
    contradicts,
)
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.award.events import is_merely_downgraded
from ledger.aggregates.award.wording import Wording
from ledger.aggregates.grade import GradeByRules
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.kernel.events import (
    STREAMS,
    AnyRecorded,
    EnteredInError,
    Event,
    Histories,
    Recorded,
    standing,
)
from ledger.projections.day_order import day_keys, given_day, in_day_order, is_before
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    UnitCase,
    build_unit_case,
    fold_known_facts,
    verdict_for,
)
from ledger.projections.entry_keys import entry_keys
from ledger.projections.history import units_of
from ledger.projections.inversions import stated_day
from ledger.projections.projection import kind_of
from ledger.projections.versions import carried_from, first_position, mistaken_positions
from ledger.rulebook.regulation import DEFAULT, Regulation

STEPS = (AwardNominated, AwardProposed, AwardDecided)
EventTest = Callable[[AnyRecorded], bool]
"""Picks the events that count at some moment."""


class RejudgedStep(Recorded[Any]):
    """A copy of a step whose verdict by date differs from the one first recorded.

    `first_facts` is its data as first recorded. `late` holds the positions of the late entries,
    corrections and error declarations that made the difference.
    """

    first_facts: Any
    late: tuple[int, ...]

    @classmethod
    def of(
        cls, step: AnyRecorded, facts: Event, first_facts: Event, late: tuple[int, ...]
    ) -> RejudgedStep:
        """Return a copy of `step` that has the data `facts`."""
        changes: dict[str, Any] = {"facts": facts, "first_facts": first_facts, "late": late}
        return cls(**vars(step) | changes)


class Ranking(Protocol):
    """Reads a unit's cluster, which is needed only if a verdict downgrades the unit."""

    loaded: dict[str, Sequence[AnyRecorded]]
    """The streams that were read so far."""

    def histories(self, day: date | None) -> Histories:
        """Return the streams on which the ranking of the unit's cluster on a day depends."""
        ...

    def lowered_from(
        self,
        level: Level,
        rules: Regulation,
        day: date | None,
        counts: EventTest,
        *,
        nominates: bool,
    ) -> Level | None:
        """Return the higher award from which the unit's rank shows it downgraded to `level`."""
        ...


def counts_for(step: AnyRecorded, event: AnyRecorded) -> bool:
    """Return whether `event` had happened when `step` was taken.

    An inspection counts from the day of its opening, even if its entry has a later date.
    """
    step_day = given_day(step)
    began_on = stated_day(event)
    if is_before(event, step) or not (step_day and began_on) or began_on == given_day(event):
        return is_before(event, step)
    return (began_on, event.order) < (step_day, step.order)


def counts_on(day: date | None, event: AnyRecorded) -> bool:
    """Return whether `event` counts for a step of that day that is being recorded now."""
    days = filter(None, (given_day(event), stated_day(event)))
    return day is None or min(days, default=day) <= day


def events_counting(histories: Histories, counts: EventTest) -> Histories:
    """Return the valid events that count, by stream. A season's regulations have their own days."""
    return {
        stream: history if Season.owns(stream) else [*filter(counts, standing(history))]
        for stream, history in histories.items()
    }


def is_typed_out_of_order(step: AnyRecorded, histories: Iterable[Sequence[AnyRecorded]]) -> bool:
    """Return whether the events that count for a step may differ from those typed before it."""
    for event in (event for history in histories for event in history):
        is_typed_later = event.position > step.position
        if type(event.facts) is EnteredInError:
            if is_typed_later:
                return True
        elif event.position != step.position and is_typed_later == counts_for(step, event):
            return True
    return bool(step.corrects)


def verdict_to_record(
    unit_case: UnitCase,
    level: Level,
    award: Award,
    rules: Regulation | None = None,
    higher: Level | None = None,
) -> Verdict:
    """Return the verdict on one award in the form that award events record.

    A downgrade starts from the nominated award. If the result is below `level`, it starts from
    `higher` instead, which defaults to the award from which the last step was judged.
    """
    requested_level, verdict = verdict_for(unit_case, level, award.nominated_for, rules)
    if verdict.headline == "DOWNGRADED" and requested_level == level:
        requested_level, verdict = verdict_for(
            unit_case, level, higher or award.evaluated_level(level), rules
        )
    positions = {p for f in verdict.findings for p in f.positions}
    positions.update(unit_case.facts.points_positions, unit_case.facts.party_positions)
    return Verdict(
        headline=verdict.headline,
        requested=requested_level,
        award=verdict.award,
        merit=verdict.merit,
        points=unit_case.facts.points,
        layer=unit_case.layer,
        positions=tuple(sorted(positions)),
        regulation=verdict.regulation,
    )


@dataclass(frozen=True)
class AwardJudge:
    """Judges one unit's awards. `histories` holds their stored stream, grounds and season."""

    season: str
    unit: str
    histories: Histories
    ranking: Ranking
    rules_of: Callable[[str], Regulation]

    @cached_property
    def _stream(self) -> str:
        return Award.stream_id(self.season, self.unit)

    @cached_property
    def _stored_events(self) -> Sequence[AnyRecorded]:
        return self.histories.get(self._stream, ())

    @cached_property
    def _grounds(self) -> Histories:
        """The stored streams on which the unit's verdicts depend."""
        return {
            stream: history
            for stream, history in self.histories.items()
            if STREAMS[kind_of(stream)].review_cause
            and any(self.unit in units_of(event) for event in history)
        }

    def case(self, counts: EventTest, on: date) -> UnitCase:
        """Return the unit's facts from the events that count, under the regulation of a day."""
        season = Season.stream_id(self.season)
        histories = events_counting({season: self.histories[season], **self._grounds}, counts)
        return build_unit_case(
            fold_known_facts(histories, self.season, self.unit) or NOTHING_KNOWN, on
        )

    def verdict(
        self,
        unit_case: UnitCase,
        level: Level,
        award: Award,
        rules: Regulation,
        day: date | None,
        counts: EventTest,
        *,
        nominates: bool = False,
    ) -> tuple[Verdict, Level | None]:
        """Return the verdict on an award, and the higher award that the unit's rank earned.

        A unit is downgraded only once (R-20). So if the verdict falls below `level`, the ranking
        says whether `level` is itself the downgrade from a higher award.
        """
        verdict = verdict_to_record(unit_case, level, award, rules)
        if verdict.headline != "DOWNGRADED" or not verdict.requested == verdict.merit == level:
            return verdict, None
        higher = self.ranking.lowered_from(level, rules, day, counts, nominates=nominates)
        return verdict_to_record(unit_case, level, award, rules, higher or level), higher

    def history(self) -> Sequence[AnyRecorded]:
        """Return the valid award events by day, with the verdicts and flags of their days.

        A flag that was never stored has the position of its cause. If all of this changes nothing,
        the result is the stored history, voided events included.
        """
        valid = standing(self._stored_events)
        judged_events: list[AnyRecorded] = []
        seen_positions: set[int] = (
            set()
        )  # the grounds that a grant or a flag has taken into account
        award, has_changed = Award(stream=self._stream), False
        for event in (*_by_day([r for r in valid if not self._is_automatic_flag(r)]), None):
            if any(map(award.is_granted, award.decisions)):
                for change in self._changes(seen_positions, until=event):
                    judged_events += self._flags(award, seen_positions, change)
                    seen_positions.update(ground.position for ground in change)
                    award = Award.folded(self._stream, judged_events)
            if event is None:
                break
            is_step = type(event.facts) in STEPS
            judged_events.append(
                self._step(event, award, is_stale=has_changed) if is_step else event
            )
            has_changed |= judged_events[-1] is not event
            award = award.after(judged_events[-1]).but(past=tuple(judged_events))
            if type(event.facts) is AwardDecided and event.facts.outcome == "GRANTED":
                seen_positions.update(
                    r.position for r in self._valid_grounds if counts_for(event, r)
                )
        is_as_stored = [*map(id, judged_events)] == [*map(id, valid)]
        return self._stored_events if is_as_stored else tuple(judged_events)

    # Steps

    def _step(self, step: AnyRecorded, award: Award, *, is_stale: bool) -> AnyRecorded:
        """Return a step with the verdict of its day. `award` is the state just before it."""
        facts, day = step.facts, given_day(step)
        counts = partial(counts_for, step)
        own_events = [r for r in self._stored_events if type(r.facts) is not AwardReviewFlagged]
        sources = {**self._grounds, self._stream: own_events}
        if facts.verdict.headline == "DOWNGRADED":
            sources = {**self.ranking.histories(day), **sources}
            is_stale |= facts.against_rules  # releases before 0.8.0 could downgrade twice
        if not (is_stale or is_typed_out_of_order(step, sources.values())):
            return step
        rules = self.rules_of(facts.verdict.regulation or step.regulation or DEFAULT)
        verdict, _ = self.verdict(
            self.case(counts, step.on), facts.level, award, rules, day, counts,
            nominates=type(facts) is AwardNominated,
        )  # fmt: skip
        if _is_same(verdict, facts.verdict):
            verdict = facts.verdict
        judged_facts = _with_verdict(facts, verdict, award, rules)
        first = self._first_version(step)
        if _is_same(verdict, first.facts.verdict):
            return (
                step if judged_facts is facts else step.model_copy(update={"facts": judged_facts})
            )
        late = find_late_entries(step, first, first.facts.verdict, verdict, sources)
        return RejudgedStep.of(step, judged_facts, first.facts, late)

    def _first_version(self, step: AnyRecorded) -> AnyRecorded:
        """Return the oldest version of a step that was about the same award."""
        earlier_versions = step.corrects.replaced if step.corrects else ()
        versions = (
            r
            for r in self._stored_events
            if r.position in earlier_versions and r.subject == step.subject
        )
        return next(versions, step)

    # Review flags

    @cached_property
    def _valid_grounds(self) -> list[AnyRecorded]:
        return [event for history in self._grounds.values() for event in standing(history)]

    @cached_property
    def _by_position(self) -> dict[int, AnyRecorded]:
        histories = (*self._grounds.values(), self._stored_events)
        return {event.position: event for history in histories for event in history}

    def _is_automatic_flag(self, event: AnyRecorded) -> bool:
        """Return whether an event is a flag that was first recorded with its cause or its grant."""
        if type(event.facts) is not AwardReviewFlagged:
            return False
        flag = self._by_position.get(first_position(event), event)
        named_events = map(self._by_position.get, (flag.facts.because_of, flag.facts.decided))
        return any(other and other.act == flag.act for other in named_events)

    def _changes(
        self, seen_positions: set[int], until: AnyRecorded | None
    ) -> list[list[AnyRecorded]]:
        """Return by day the unseen grounds before an event, grouped by the entry that made them."""
        grounds = [
            event
            for event in self._valid_grounds
            if event.position not in seen_positions and (until is None or counts_for(until, event))
        ]
        entry_of = entry_keys(grounds)

        def origin(event: AnyRecorded) -> object:
            return event.on, event.corrects.act_from if event.corrects else entry_of(event)

        return [[*change] for _, change in groupby(in_day_order(grounds), origin)]

    def _flags(
        self, award: Award, seen_positions: set[int], change: Sequence[AnyRecorded]
    ) -> Iterator[AnyRecorded]:
        """Yield a flag on each grant whose verdict a change alters so that it needs a review."""
        cause, known_positions = change[0], seen_positions | {event.position for event in change}
        day = given_day(cause)
        grounds = {event.position for event in self._valid_grounds}

        def counts(event: AnyRecorded) -> bool:
            if event.position in grounds:
                return event.position in known_positions
            return counts_for(change[-1], event)

        new_case = self.case(counts, cause.on)
        rules = self.rules_of(new_case.regulation)
        for level, grant in award.decisions.items():
            if not grant.is_in_force or level not in rules.rank or cause.position in grant.flags:
                continue
            now, higher = self.verdict(new_case, level, award, rules, day, counts)
            # After a flag even an improvement is flagged, because that can close it.
            if not (grant.moved or needs_review(level, grant.verdict, now, rules)):
                continue
            old_case = self.case(lambda event: event.position in seen_positions, cause.on)
            if not now.differs(verdict_to_record(old_case, level, award, rules, higher)):
                continue
            facts = award.flag_review(
                level, because_of=cause.position, now=now, rules=rules,
                cause=STREAMS[kind_of(cause.stream)].review_cause,  # type: ignore[arg-type]
            )  # fmt: skip
            decision = next(event for event in award.past if event.position == grant.position)
            if flag := self._flag_event(facts, decision, change):
                yield flag

    def _flag_event(
        self, facts: AwardReviewFlagged, grant: AnyRecorded, change: Sequence[AnyRecorded]
    ) -> AnyRecorded | None:
        """Return a flag in its stored twin's envelope, if any; None if that was declared wrong."""
        causes, grants = _all_positions(change), _all_positions([grant])
        twins = {
            event.position: event
            for event in self._stored_events
            if type(event.facts) is AwardReviewFlagged
            and event.facts.because_of in causes
            and event.facts.decided in grants
        }
        valid = standing(self._stored_events)
        if twin := next((event for event in valid if event.position in twins), None):
            stored_flag = twin.facts
            if _is_same(stored_flag.before, facts.before) and _is_same(
                stored_flag.after, facts.after
            ):
                return twin
            return twin.model_copy(update={"facts": facts})
        for event in self._stored_events:
            is_declared = type(event.facts) is EnteredInError and not event.corrects
            if is_declared and event.facts.position in twins and not event.causation:
                return None
        cause = change[0]
        envelope = {
            "stream": grant.stream, "version": grant.version, "clause": grant.clause,
            "regulation": grant.regulation, "topic": facts.topic, "facts": facts,
            "on": max(given_day(cause) or cause.on, given_day(grant) or date.min),
            "corrects": None, "inserted_at": cause.stands_at, "source": None, "causation": None,
        }  # fmt: skip
        return cause.model_copy(update=envelope)


def _by_day(events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return an award's events by day, but none ahead of an earlier entry that it builds on."""
    keys = day_keys(events)
    ordered_events: list[AnyRecorded] = []
    for event in events:
        index = len(ordered_events)
        while index and keys[event.position] < keys[(other := ordered_events[index - 1]).position]:
            if _builds_on(event, other):
                break
            index -= 1
        ordered_events.insert(index, event)
    return ordered_events


def _builds_on(event: AnyRecorded, earlier: AnyRecorded) -> bool:
    """Return whether an event needs an earlier entry, or replaces it by a document's date only.

    Such a date may be mistyped, so the later entry holds, and a finding reports the inversion.
    """
    facts, other = event.facts, earlier.facts
    if type(other) in facts.follows and facts.level == other.level:
        return True
    is_grant = type(facts) is AwardDecided and facts.outcome == "GRANTED"
    if is_grant and type(other) is AwardCancelled and facts.level == other.level:
        return True  # the cancellation names the grant before it
    if event.dated and earlier.dated:
        return False
    own_keys, other_keys = (
        {key for rule in data.sets for key, _ in rule.values(data)} for data in (facts, other)
    )
    return not own_keys.isdisjoint(other_keys)


def _all_positions(events: Iterable[AnyRecorded]) -> set[int]:
    """Return the positions of some events, and of the versions that they replace."""
    return {p for r in events for p in (r.position, *(r.corrects.replaced if r.corrects else ()))}


def _is_same(verdict: Verdict, other: Verdict) -> bool:
    """Return whether two verdicts say the same, whichever events they cite."""
    return not verdict.differs(other) and verdict.awards == other.awards


def _with_verdict(
    facts: AwardNominated | AwardProposed | AwardDecided,
    verdict: Verdict,
    award: Award,
    rules: Regulation,
) -> AwardNominated | AwardProposed | AwardDecided:
    """Return a step's data as it would be recorded with this verdict, after the state `award`."""
    level, wording = facts.level, Wording.of(rules, deciding=type(facts) is AwardDecided)
    is_breach = contradicts(level, verdict, rules)
    earlier_step: dict[str, Level | None] = {}
    body: str | None = None
    if isinstance(facts, AwardNominated):
        is_breach &= not is_merely_downgraded(level, verdict, wording)
    elif isinstance(facts, AwardProposed):
        earlier_step["nominated"] = level if level in award.titles else award.nominated
        body = facts.proposed_by
    else:
        earlier_step["proposed"] = award.proposed_level
        body = facts.authority
        is_breach &= facts.outcome == "GRANTED"
    if verdict is facts.verdict and earlier_step.items() <= vars(facts).items():
        return facts
    names = wording.subset_to_store(level, *earlier_step.values(), *verdict.awards, body)
    changes = {"verdict": verdict, "contradicts": is_breach, "wording": names}
    return facts.model_copy(update=changes | earlier_step)


def find_late_entries(
    step: AnyRecorded,
    first: AnyRecorded,
    old_verdict: Verdict | GradeByRules,
    verdict: Verdict | GradeByRules,
    sources: Histories,
) -> tuple[int, ...]:
    """Return the positions of the entries that changed a verdict since its step's `first` version.

    If the verdicts do not show which entries mattered, all the late ones are returned.
    """
    changed_grounds = {*old_verdict.positions} ^ {*verdict.positions}
    decisive, others = list[int](), list[int]()
    for stream, history in sources.items():
        counted_positions = {r.position for r in history if r.position < first.position}
        counted_positions &= {r.position for r in history if counts_for(first, r)}
        wrong = mistaken_positions(history)
        entries = []
        for event in history:
            if event.position <= first.position or event.position in wrong or carried_from(event):
                continue
            if type(event.facts) is EnteredInError:
                is_late = not event.corrects and event.facts.position in counted_positions
            else:
                is_late = counts_for(step, event) or bool(
                    counted_positions & _all_positions([event])
                )
            if is_late:
                entries.append(event)
        if Scorecard.owns(stream):
            entries = [event for event in entries if _may_move_total(event)]
        is_decisive = any(event.position in changed_grounds for event in history)
        if Scorecard.owns(stream) and old_verdict.points == verdict.points:
            is_decisive = False
        (decisive if is_decisive else others).extend(event.position for event in entries)
    if step.on != first.on:  # the step itself was given another day
        decisive.append(step.position)
    return tuple(sorted(decisive or others))


def _may_move_total(event: AnyRecorded) -> bool:
    facts = event.facts
    return type(facts) is EnteredInError or bool(facts.sets)
