"""What an award's step said when it was first recorded, if its verdict by date differs.

The ledger cannot know that a late entry or a correction is honest. So wherever one has changed the
verdict of a nomination, proposal or decision, inspectors see both verdicts and that entry (ADR 66).
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date

from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.award_verdicts import STEPS, RejudgedStep
from ledger.projections.cluster_result import step_by_date
from ledger.questions.quotations import quote_verdict


@dataclass(frozen=True, kw_only=True)
class StepVerdictTold:
    """One verdict on a step. `allowed` is the highest award that it allows."""

    says: str
    headline: str
    allowed: str | None
    points: Points | None
    against_rules: bool


@dataclass(frozen=True, kw_only=True)
class RejudgedTold:
    """A step whose verdict by date is not the one first recorded.

    `late` holds the positions of the late entries and corrections that made the difference.
    """

    position: int
    on: date
    first_recorded: StepVerdictTold
    by_date: StepVerdictTold
    late: tuple[int, ...]
    says: str


def rejudged_view(step: AnyRecorded) -> RejudgedTold | None:
    """Return both verdicts of a step from `award_history`; None if it has only one."""
    if not isinstance(step, RejudgedStep):
        return None
    first, by_date = (
        StepVerdictTold(
            says=quote_verdict(facts.verdict, facts.display_names), headline=facts.verdict.headline,
            allowed=facts.verdict.award, points=facts.verdict.points,
            against_rules=facts.against_rules,
        )
        for facts in (step.first_facts, step.facts)
    )  # fmt: skip
    says = phrase(
        "khi ghi sổ: {first}; xét theo ngày {day}: {by_date}",
        first=_with_breach(first), day=step.on, by_date=_with_breach(by_date),
    )  # fmt: skip
    return RejudgedTold(
        position=step.position, on=step.on, first_recorded=first, by_date=by_date, late=step.late,
        says=says,
    )  # fmt: skip


def rejudged_views(
    ledger: Ledger, cut: Cut, events: Iterable[AnyRecorded]
) -> dict[int, RejudgedTold]:
    """Return by position both verdicts of those stored events that have two."""
    if not (steps := [event for event in events if type(event.facts) in STEPS]):
        return {}
    reckoning = ledger.reckoning(cut)
    views = (rejudged_view(step_by_date(reckoning, step)) for step in steps)
    return {view.position: view for view in views if view}


def _with_breach(verdict: StepVerdictTold) -> str:
    if not verdict.against_rules:
        return verdict.says
    return phrase("{verdict} (trái quy định)", verdict=verdict.says)


def late_entries(step: AnyRecorded) -> tuple[int, ...]:
    """Return the positions of the entries that changed a step's verdict after it was recorded."""
    return step.late if isinstance(step, RejudgedStep) else ()


def with_first_verdict(says: str, step: AnyRecorded) -> str:
    """Add to a message about a step's verdict the one first recorded, if that differs."""
    if not (view := rejudged_view(step)):
        return says
    return phrase("{says}; khi ghi sổ: {first}", says=says, first=_with_breach(view.first_recorded))
