"""When pages offer an act, and what its form may name: `@act(…, offer=Offering(…))`.

`guard.py` asks the conditions. Give it the property of the aggregate that the decision asks too.
"""

from collections.abc import Callable, Collection
from typing import Any, NamedTuple

from ledger.aggregates.award import Award, Level
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import Scorecard
from ledger.rulebook.eligibility import to_confirm
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import has_meeting


class OptionalStep(NamedTuple):
    """A step that only some regulations have, and what to say of one that lacks it."""

    lacking: str
    is_in: Callable[[Regulation], object]


SELF_SCORING = OptionalStep("không có bước đơn vị tự chấm điểm", lambda rules: rules.scoring.self)
HEADS = OptionalStep("không có cụm, khối trưởng và cụm, khối phó", lambda r: r.scoring.review)
AGREEING = OptionalStep("không có bước thống nhất điểm", lambda rules: rules.scoring.agreed)
PREPARING = OptionalStep("không có họp trừ bị", lambda rules: has_meeting(rules, "PREPARATORY"))
CONFERRING = OptionalStep("không có hội nghị tổng kết", lambda rules: has_meeting(rules, "YEAREND"))
CONFIRMING = OptionalStep("không có điều kiện nào phải xác nhận", to_confirm)
GRADING = OptionalStep("không có xếp loại", lambda rules: rules.grades)

AT_PREPARATORY = frozenset({MeetingKind.PREPARATORY})
"""Stands for every meeting that may agree scores, so also for the conference."""
AT_CONFERENCE = frozenset({MeetingKind.YEAREND})
IN_SESSION = frozenset({MeetingKind.COUNCIL})
AT_ANY_MEETING = frozenset(MeetingKind) - IN_SESSION


class Offering(NamedTuple):
    """How an act is offered; by default always, and to one person at a time."""

    when: Callable[[Any], object] | None = None
    """Whether the matter that its path ends with allows it.

    By default a meeting always does, and another matter until it has ended.
    """
    when_under: Callable[[Any, Regulation], object] | None = None
    """In place of `when`, if the answer depends on the regulation too."""
    left_to: Callable[[Any, str, str, Regulation], object] | None = None
    """Who may do it, given matter or award, body, role (empty if not named) and regulation."""
    levels: Callable[[Award, Level], object] | None = None
    """For which of a unit's awards it is possible."""
    as_debtors: Collection[str] = ()
    """The roles to which only a debt of theirs offers it."""
    takes_back: bool = False
    """Whether it also takes an award that was recorded under an earlier regulation."""
    stages: Callable[[Regulation], Collection[str]] | None = None
    """The stages of a card in which it is possible, where they depend on the regulation."""
    cards: Callable[[Scorecard, Regulation], object] | None = None
    """Whether a card is ready for it, where its stage does not say all."""
    until_agreed: bool = False
    """Whether it is on all cards of a cluster, until that has agreed its scores."""
    until_closed: bool = False
    """The season's own decision refuses it once the season is closed."""
    ends_cluster: bool = False
    """Whether it is refused as soon as the cluster has a last day, even one that is to come."""
    needs: tuple[OptionalStep, ...] = ()
    """A regulation without these does not have the act."""
    asked: Callable[[Regulation], object] | None = None
    """Whether an issued regulation leads people to it; it can be recorded all the same."""
    usual: Callable[[Regulation], object] = lambda _: True
    """Whether it is everyday work under a regulation, and so may stand in a role's menu."""
    then_at: Collection[str] = ()
    """What follows it is offered only if it leaves a card in one of these stages."""
    holds_meeting: bool = False
    """Whether it records a new meeting, to which the desk gives a code that nobody sees."""
    meetings: frozenset[MeetingKind] = frozenset()
    """The kinds of meetings at which it is done; its form lists those that were held."""
    before_meeting: bool = False
    """Whether it is about a meeting that was not held yet."""
    done_now: bool = False
    """Whether it is done in the ledger itself, so that its paper allows it but gives it no day."""
    shared: bool = False
    """Whether colleagues fill in one form together."""
    creates: tuple[str, ...] = ()
    """The kinds of things or events that it makes; a form that lacks one leads here."""
    numbered: str = ""
    """How the code begins that its form proposes for the first of those, such as TT for TT-01."""
    outsiders: bool = False
    """Whether an act on a cluster names other units too: a new member, or guests."""
    latest_criteria: bool = False
    """Whether its lines are those of the latest criteria, rather than those that a card has."""

    @property
    def follows_award(self) -> bool:
        """Return whether it needs an earlier step on an award, such as a file or a grant."""
        return self.levels not in {None, Award.is_open}

    def has_level(self, award: Award) -> bool:
        """Return whether it is possible for one of the awards on which a unit has a step."""
        return any(self.levels and self.levels(award, step.facts.level) for step in award.past)


ALWAYS = Offering()
OFFERS: dict[str, Offering] = {}
"""By the name of the act; filled by `act`."""


def offer_of(act: str) -> Offering:
    """Return how an act is offered; one that only a command puts has no conditions."""
    return OFFERS.get(act, ALWAYS)
