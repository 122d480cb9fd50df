"""The basis of an award: the verdict that its last step relied on, today's, and what changed.

A "step" is a nomination, proposal or decision. Each stores the eligibility verdict and the
total that it relied on ("went by"). A command that changes the basis of a granted award records
a review flag (R-27), using the same verdict and comparison as here. `Award.reviews` says which
flags are open. A mistyped total that was corrected in place does not count as a change: the
step keeps the total that it relied on, and queries report the right one.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from itertools import chain, groupby

from ledger.aggregates.award import Award, Level, Verdict, contradicts
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.award.events import only_lowered
from ledger.aggregates.award.wording import Wording
from ledger.aggregates.scorecard import LineRecomputed, SelfScoreSubmitted
from ledger.kernel.events import STREAMS, AnyRecorded, EnteredInError, standing
from ledger.kernel.values import VIETNAM, Points, viet, viet_day
from ledger.projections.card_score import scores_of
from ledger.projections.cluster_result import MemberResult
from ledger.projections.eligibility import (
    NOTHING_KNOWN,
    UnitCase,
    case,
    known_in_memory,
    verdict_for,
)
from ledger.projections.entry_keys import entry_keys
from ledger.projections.history import units_of
from ledger.projections.inversions import happened_after
from ledger.projections.projection import kind_of
from ledger.rulebook.regulation import Regulation

_FROM_FILES = (SelfScoreSubmitted, LineRecomputed)


@dataclass(frozen=True, kw_only=True)
class AwardReason:
    """An event by which the basis of an award changed, in words."""

    position: int
    on: date
    says: str


@dataclass(frozen=True, kw_only=True)
class CorrectedTotal(AwardReason):
    """The correction of a mistyped total that a step went by; `on` is the day of correcting."""

    points: Points
    """The total that the step would have gone by."""


def corrected_total(
    went_by: Points | None, stands_at: int, card: Sequence[AnyRecorded]
) -> CorrectedTotal | None:
    """Return the right total at position `stands_at`, if a later correction changed it.

    `went_by` is the total that the step there relied on. `card` is the stored history of the unit's
    scorecard.
    """
    if went_by is None or not any(event.corrects and event.position > stands_at for event in card):
        return None
    earlier_events: dict[int, AnyRecorded] = {}
    for event in card:
        if (
            event.facts.position in earlier_events
            if type(event.facts) is EnteredInError
            else event.stands_at < stands_at
        ):
            earlier_events[event.position] = event
    before = [*earlier_events.values()]
    points = _total(before)
    fix = next(
        (event for event in _giving_the_total(before) if event.corrects or event.inserted_at), None
    )
    # A late document is not a typo: the total really changed.
    fix = fix if fix and fix.corrects and not fix.makes_room else None
    if points is None or points == went_by or fix is None or fix.position < stands_at:
        return None
    valid = standing(before)
    since = next(valid[n].on for n in reversed(range(len(valid))) if _total(valid[:n]) != points)
    says = (
        f"sổ ghi nhầm {viet(went_by)} điểm, đã sửa ngày {viet_day(_entered_on(fix))}; "
        f"đúng là {viet(points)} điểm từ ngày {viet_day(since)}"
    )
    return CorrectedTotal(position=fix.position, on=_entered_on(fix), says=says, points=points)


def _total(card: Sequence[AnyRecorded]) -> Points | None:
    scores = scores_of([(card[0].stream, card)]) if card else {}
    return next((score.figure for score in scores.values()), None)


def _moves_total(event: AnyRecorded, card: Sequence[AnyRecorded]) -> bool:
    before = [r for r in card if r.position < event.position]
    return _total(before) != _total([*before, event])


def _giving_the_total(card: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield one event per command that brought a corrected scorecard to its total, last first."""
    if not any(r.corrects for r in card):
        return
    total = after = _total(card)
    for _, events in groupby(reversed(card), entry_keys(card)):
        act = [*events]
        card = card[: -len(act)]
        if (before := _total(card)) != after == total:
            original_events = (
                (r for r in reversed(act) if not r.makes_room) if act[-1].makes_room else ()
            )
            corrections = (r for r in act if r.corrects and r.corrects.changes)
            yield next(chain(corrections, original_events), act[0])
        after = before


def _entered_on(recorded: AnyRecorded) -> date:
    return recorded.recorded_at.astimezone(VIETNAM).date()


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
            unit_case, level, higher or award.judged_from(level), rules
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


def facts_after(
    histories: Mapping[str, Sequence[AnyRecorded]], unit: str, day: date
) -> list[AnyRecorded]:
    """Return, in order, the events behind a unit's verdicts that happened after `day`."""
    of_facts = (h for stream, h in histories.items() if STREAMS[kind_of(stream)].review_cause)
    valid = (r for h in of_facts if any(unit in units_of(r) for r in h) for r in standing(h))
    return sorted((r for r in valid if happened_after(r, day)), key=lambda r: r.order)


def case_without(
    histories: Mapping[str, Sequence[AnyRecorded]],
    award: Award,
    on: date,
    events: Sequence[AnyRecorded],
) -> UnitCase:
    """Return the case of an award's unit without some events, under the regulation of a day."""
    excluded_positions = {r.position for r in events}
    left = {
        **histories,
        **{s: standing(histories[s], excluded_positions) for s in {r.stream for r in events}},
    }
    return case(known_in_memory(left, award.code(1), award.code(2)) or NOTHING_KNOWN, on)


@dataclass(frozen=True)
class AwardGrounds:
    """The grounds of an award that a unit was nominated or proposed for, or that was decided."""

    member: MemberResult
    step: AnyRecorded
    """The last of those steps."""

    @property
    def then(self) -> Verdict:
        """The verdict that the step relied on."""
        verdict: Verdict = self.step.facts.verdict
        return verdict

    @cached_property
    def now(self) -> Verdict | None:
        """The verdict under today's facts; None if the regulation no longer has the award."""
        member, level = self.member, self.step.facts.level
        if level not in member.rules.rank:
            return None
        return verdict_to_record(case(member.known), level, member.award, member.rules)

    @property
    def improved_verdict(self) -> Verdict | None:
        """Today's verdict, if it has another conclusion that calls for no review."""
        now, level, rules = self.now, self.step.facts.level, self.member.rules
        if now is None or now.conclusion == self.then.conclusion:
            return None
        return None if needs_review(level, self.then, now, rules) else now

    @property
    def flags(self) -> list[AnyRecorded]:
        """The review flags on the step if it is a grant, including closed ones."""
        return [r for r, _ in self.member.award.reviews if r.facts.decided == self.step.position]

    @property
    def unflagged_event(self) -> AnyRecorded | None:
        """The event that moved a grant's total without a flag, as loaded files did before 0.6.0."""
        flags, card = self.flags, self.member.card_events
        since = max(r.position for r in (self.step, *flags))
        later = standing([r for r in card if r.position > since])
        file_events = [r for r in later if isinstance(r.facts, _FROM_FILES) and not r.corrects]
        file_events = [r for r in file_events if _moves_total(r, card)]
        if not file_events or self.now is None:
            return None
        last_known = flags[-1].facts.after if flags else self.corrected or self.then
        return file_events[-1] if self.now.points != last_known.points else None

    @cached_property
    def is_unmet(self) -> bool:
        """Whether today's verdict forbids the award; a downgrade spoils no mere nomination."""
        rules, level = self.member.rules, self.step.facts.level
        if self.now is None or not contradicts(level, self.now, rules):
            return False
        only_nominated = self.member.award.stages(level) == {"NOMINATED"}
        return not (only_nominated and only_lowered(level, self.now, Wording.of(rules)))

    @property
    def has_lapsed(self) -> bool:
        """Whether the award is still pursued, and its conditions failed only after its steps.

        A review does not change that. An award is no longer pursued once it is refused or
        cancelled, or the unit went on to another award that is not a title.
        """
        award, level, titles = self.member.award, self.step.facts.level, self.member.rules.titles
        if not self.is_unmet or award.against_rules(level):
            return False
        if award.status(level) not in {"NOMINATED", "PROPOSED"}:
            return award.granted(level)
        ladder = [r for r in award.verdict_events() if r.facts.level not in titles]
        return level in titles or ladder[-1] is self.step

    @property
    def corrected(self) -> CorrectedTotal | None:
        """The right total if the step relied on a mistyped one; otherwise None."""
        return corrected_total(self.then.points, self.step.stands_at, self.member.card_events)

    @property
    def moved_by(self) -> AwardReason | None:
        """The reason why today's total differs from the one that the award relied on.

        That is the correction that produced today's total, or else the event that the current
        score comes from. Making room for a late document does not count as a correction. None if
        the totals are equal, or if there is no such event.
        """
        member = self.member
        if member.score.figure == self.then.points:
            return None
        last = next(_giving_the_total(member.card_events), None)
        if last and last.corrects and not last.makes_room:
            changes = "; ".join(last.corrects.changes) or "điểm được tính lại"
            says = f"{last.corrects.by.body} sửa sai, {changes}"
            return AwardReason(position=last.position, on=_entered_on(last), says=says)
        if (scoring_event := member.scored) is None:
            return None
        return AwardReason(
            position=scoring_event.position, on=scoring_event.on, says=scoring_event.facts.words()
        )
