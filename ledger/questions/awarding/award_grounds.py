"""The basis of an award: the verdict that its last step relied on, today's, and what changed.

A "step" is a nomination, proposal or decision. It comes with the eligibility verdict and the total
of its own day (see `award_verdicts`). A `level` is an award's code. A later change to the basis of
a granted award flags it for review (R-27), and `Award.reviews` says which flags are open. A
mistyped total that was corrected is no such change: queries report it beside the right one.

An event's `position` is where it was appended, and `stands_at` where it sorts: a correction sorts
where the event that it `corrects` did. To insert a document that is entered late, the events after
it are voided and replayed; those have `makes_room`. `standing` returns a history's valid events.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from itertools import groupby

from ledger.aggregates.award import Verdict, contradicts
from ledger.aggregates.award.award import needs_review
from ledger.aggregates.award.events import is_merely_downgraded
from ledger.aggregates.award.wording import Wording
from ledger.kernel.events import AnyRecorded, EnteredInError, standing
from ledger.kernel.values import VIETNAM, Points, viet, viet_day
from ledger.projections.award_verdicts import RejudgedStep, verdict_to_record
from ledger.projections.card_score import scores_from_histories
from ledger.projections.cluster_result import MemberResult
from ledger.projections.eligibility import (
    build_unit_case,
)
from ledger.projections.entry_keys import entry_keys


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
    before = _corrected_history_before(stands_at, card)
    points = _total(before)
    fix = _typo_fix_giving_total(before)
    if points is None or points == went_by or fix is None or fix.position < stands_at:
        return None
    valid = standing(before)
    # The date of the last event that changed the total, which brought it to `points`.
    newest_first = reversed(range(len(valid)))
    since = next(valid[index].on for index in newest_first if _total(valid[:index]) != points)
    says = (  # "mistyped as X points, corrected on …; it is really Y points since …"
        f"sổ ghi nhầm {viet(went_by)} điểm, đã sửa ngày {viet_day(_entered_on(fix))}; "
        f"đúng là {viet(points)} điểm từ ngày {viet_day(since)}"
    )
    return CorrectedTotal(position=fix.position, on=_entered_on(fix), says=says, points=points)


def corrected_total_of(step: AnyRecorded, card: Sequence[AnyRecorded]) -> CorrectedTotal | None:
    """Return the right total, if a step from `award_history` was recorded with a mistyped one."""
    if not isinstance(step, RejudgedStep):
        return None
    return corrected_total(step.first_facts.verdict.points, step.stands_at, card)


def _corrected_history_before(stands_at: int, card: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    """Return a scorecard's events that sort before a position, with later corrections of them."""
    earlier_events: dict[int, AnyRecorded] = {}
    for event in card:
        if type(event.facts) is EnteredInError:
            is_earlier = event.facts.position in earlier_events
        else:
            is_earlier = event.stands_at < stands_at
        if is_earlier:
            earlier_events[event.position] = event
    return [*earlier_events.values()]


def _typo_fix_giving_total(card: Sequence[AnyRecorded]) -> AnyRecorded | None:
    """Return the last correction that gave the total; None if a late document gave it since."""
    for event in _events_giving_total(card):
        if event.corrects and not event.makes_room:
            return event
        if event.corrects or event.inserted_at:  # a late document: the total really changed
            return None
    return None


def _total(card: Sequence[AnyRecorded]) -> Points | None:
    scores = scores_from_histories([(card[0].stream, card)]) if card else {}
    return next((score.figure for score in scores.values()), None)


def _events_giving_total(card: Sequence[AnyRecorded]) -> Iterator[AnyRecorded]:
    """Yield one event per command that brought a corrected scorecard to its total, last first."""
    if not any(r.corrects for r in card):
        return
    # Remove commands from the end one by one, and compare the total before and after each.
    total = after = _total(card)
    for _, events in groupby(reversed(card), entry_keys(card)):
        command = [*events]
        card = card[: -len(command)]
        before = _total(card)
        if after == total and before != total:
            yield _main_event(command)
        after = before


def _main_event(newest_first: Sequence[AnyRecorded]) -> AnyRecorded:
    """Return a command's typed correction, else its late document's event, else its last event."""
    for event in newest_first:
        if event.corrects and event.corrects.changes:
            return event
    last, first = newest_first[0], newest_first[-1]
    if first.makes_room:
        return next((event for event in reversed(newest_first) if not event.makes_room), last)
    return last


def _entered_on(recorded: AnyRecorded) -> date:
    return recorded.recorded_at.astimezone(VIETNAM).date()


@dataclass(frozen=True)
class AwardGrounds:
    """The grounds of an award that a unit was nominated or proposed for, or that was decided."""

    member: MemberResult
    step: AnyRecorded
    """The last of those steps."""

    @property
    def recorded_verdict(self) -> Verdict:
        """The verdict of the step's own day."""
        verdict: Verdict = self.step.facts.verdict
        return verdict

    @cached_property
    def current_verdict(self) -> Verdict | None:
        """The verdict under today's facts; None if the regulation no longer has the award."""
        member, level = self.member, self.step.facts.level
        if level not in member.rules.rank:
            return None
        return verdict_to_record(
            build_unit_case(member.known_facts), level, member.award, member.rules
        )

    @property
    def improved_verdict(self) -> Verdict | None:
        """Today's verdict, if it has another conclusion that calls for no review."""
        now, level, rules = self.current_verdict, self.step.facts.level, self.member.rules
        if now is None or now.conclusion == self.recorded_verdict.conclusion:
            return None
        return None if needs_review(level, self.recorded_verdict, now, rules) else now

    @property
    def flags(self) -> list[AnyRecorded]:
        """The review flags on the step if it is a grant, including closed ones."""
        reviews = self.member.award.reviews
        return [flag for flag, _ in reviews if flag.facts.decided == self.step.position]

    @cached_property
    def is_unmet(self) -> bool:
        """Whether today's verdict forbids the award. A downgraded unit may still be nominated."""
        rules, level = self.member.rules, self.step.facts.level
        if self.current_verdict is None or not contradicts(level, self.current_verdict, rules):
            return False
        only_nominated = self.member.award.stages(level) == {"NOMINATED"}
        return not (
            only_nominated and is_merely_downgraded(level, self.current_verdict, Wording.of(rules))
        )

    @property
    def has_lapsed(self) -> bool:
        """Whether the award is still pursued, and its conditions failed only after its steps.

        A review does not change that. An award is no longer pursued once it is refused or
        cancelled, or the unit went on to another award that is not a title.
        """
        award, level, titles = self.member.award, self.step.facts.level, self.member.rules.titles
        if not self.is_unmet or award.rule_breaking_positions(level):
            return False
        if award.status(level) not in {"NOMINATED", "PROPOSED"}:
            return award.is_granted(level)
        ladder = [r for r in award.verdict_events() if r.facts.level not in titles]
        return level in titles or ladder[-1] is self.step

    @property
    def total_correction(self) -> CorrectedTotal | None:
        """The right total if the step was first recorded with a mistyped one; otherwise None."""
        return corrected_total_of(self.step, self.member.card_events)

    @property
    def total_change_reason(self) -> AwardReason | None:
        """The reason why today's total differs from the one that the award relied on.

        That is the correction that produced today's total, or else the event that the current
        score comes from. Making room for a late document does not count as a correction. None if
        the totals are equal, or if there is no such event.
        """
        member = self.member
        if member.score.figure == self.recorded_verdict.points:
            return None
        last = next(_events_giving_total(member.card_events), None)
        if last and last.corrects and not last.makes_room:
            changes = "; ".join(last.corrects.changes) or "điểm được tính lại"
            says = f"{last.corrects.by.body} sửa sai, {changes}"
            return AwardReason(position=last.position, on=_entered_on(last), says=says)
        if (scoring_event := member.score_event) is None:
            return None
        return AwardReason(
            position=scoring_event.position, on=scoring_event.on, says=scoring_event.facts.words()
        )
