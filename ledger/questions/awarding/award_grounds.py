"""The grounds of an award: the verdict that its last step went by, that of today, and what moved.

An act that moves the grounds of a granted award records a flag (R-27), by the same verdict and the
same comparison. `Award.reviews` says which flags are open.
"""

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from itertools import groupby

from ledger.aggregates.award import Award, Level, Verdict, contradicts
from ledger.aggregates.award.events import only_lowered
from ledger.aggregates.award.wording import Wording, recorded_names
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import VIETNAM
from ledger.projections.eligibility import UnitCase, case, verdict_for
from ledger.questions.awarding.cluster_result import MemberResult
from ledger.questions.scoring.card_score import NO_SCORE, scores_of
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class AwardReason:
    """An event by which the basis of an award changed, in words."""

    position: int
    on: date
    says: str


def relied(of: UnitCase, level: Level, award: Award, rules: Regulation | None = None) -> Verdict:
    """Return the verdict on one award in the form that award events record."""
    requested, verdict = verdict_for(of, level, award.nominated_for, rules)
    positions = {p for f in verdict.findings for p in f.positions}
    positions.update(of.facts.points_positions, of.facts.party_positions)
    return Verdict(
        headline=verdict.headline,
        requested=requested,
        award=verdict.award,
        merit=verdict.merit,
        points=of.facts.points,
        layer=of.layer,
        positions=tuple(sorted(positions)),
        regulation=verdict.regulation,
    )


@dataclass(frozen=True)
class AwardGrounds:
    """The grounds of an award that a unit was nominated or proposed for, or that was decided."""

    member: MemberResult
    step: AnyRecorded
    """The last of those steps."""

    @property
    def then(self) -> Verdict:
        """The verdict that the step went by."""
        verdict: Verdict = self.step.facts.verdict
        return verdict

    @cached_property
    def now(self) -> Verdict | None:
        """The verdict that it would go by today; None if the regulation no longer has the award."""
        member, level = self.member, self.step.facts.level
        if level not in member.rules.rank:
            return None
        return relied(case(member.known), level, member.award, member.rules)

    @property
    def flags(self) -> list[AnyRecorded]:
        """The flags on the step, if it is a grant; also the closed ones."""
        return [r for r, _ in self.member.award.reviews if r.facts.decided == self.step.position]

    @cached_property
    def is_unmet(self) -> bool:
        """Whether today's verdict is against the award; being lowered spoils no nomination."""
        rules, level = self.member.rules, self.step.facts.level
        if self.now is None or not contradicts(level, self.now, rules):
            return False
        only_nominated = self.member.award.stages(level) == {"NOMINATED"}
        return not (only_nominated and only_lowered(level, self.now, Wording.of(rules)))

    @property
    def has_lapsed(self) -> bool:
        """Whether it is unmet and still pursued, and neither a step nor a flag says so.

        Nobody pursues it once it is refused or cancelled, or the unit went on to another award of
        the ladder.
        """
        award, level, titles = self.member.award, self.step.facts.level, self.member.rules.titles
        if not self.is_unmet or award.against_rules(level) or award.is_flagged(level):
            return False
        if award.status(level) not in {"NOMINATED", "PROPOSED"}:
            return award.granted(level)
        ladder = [r for r in award.judged() if r.facts.level not in titles]
        return level in titles or ladder[-1] is self.step

    @property
    def moved_by(self) -> AwardReason | None:
        """The correction or else the step that gave the points, if they differ from those then."""
        member = self.member
        history, points = member.card_events, member.score.figure
        if points == self.then.points:
            return None
        is_corrected = any(r.corrects for r in history)
        for _, events in groupby(reversed(history) if is_corrected else (), lambda r: r.act):
            act = [*events]
            history = history[: -len(act)]
            if scores_of([(act[0].stream, history)]).get(member.unit, NO_SCORE).figure == points:
                continue
            last = next((r for r in act if r.corrects and r.corrects.changes), act[0])
            if not last.corrects:
                break
            what = "; ".join(last.corrects.changes) or "điểm được tính lại"
            return AwardReason(
                position=last.position,
                on=last.recorded_at.astimezone(VIETNAM).date(),
                says=f"{last.corrects.by.body} sửa sai, {what}",
            )
        if (scored := member.scored) is None:
            return None
        return AwardReason(position=scored.position, on=scored.on, says=scored.facts.words())


@reckoned
def to_review(read: Reckoning, season: str) -> list[tuple[str, tuple[str, ...]]]:
    """Return the name of each award that has grants with open flags, and the units of those."""
    units: dict[Level, list[str]] = {}
    names: dict[Level, str] = {}
    for unit, award in read.states(Award, season).items():
        for level in filter(award.is_flagged, award.decisions):
            names |= recorded_names(award.past)
            units.setdefault(level, []).append(unit)
    return [(names[level], tuple(flagged)) for level, flagged in units.items()]
