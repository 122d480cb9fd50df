"""Declare when web pages offer a command, and what its form lists: `@act(…, offer=Offering(…))`.

`guard.py` evaluates the conditions. Use the same property of the aggregate that the
command's decision checks, so that a page never offers what would be refused.

An "act" is a command, and a "card" a unit's scorecard. A "matter" is the case that the URL
path ends with, such as a dispute or a meeting. A "level" is a kind of award.
"""

from collections.abc import Callable, Collection
from typing import Any, NamedTuple

from ledger.aggregates.award import Award, Level
from ledger.aggregates.meeting import MeetingKind
from ledger.aggregates.scorecard import Scorecard
from ledger.rulebook.eligibility import conditions_to_confirm
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import has_meeting


class OptionalStep(NamedTuple):
    """A stage that only some regulations have: a message for its absence, and a test for it."""

    absence_message: str
    is_in: Callable[[Regulation], object]


SELF_SCORING = OptionalStep("không có bước đơn vị tự chấm điểm", lambda rules: rules.scoring.self)
HEADS = OptionalStep("không có cụm, khối trưởng và cụm, khối phó", lambda r: r.scoring.review)
AGREEING = OptionalStep("không có bước thống nhất điểm", lambda rules: rules.scoring.agreed)
PREPARING = OptionalStep("không có họp trừ bị", lambda rules: has_meeting(rules, "PREPARATORY"))
CONFERRING = OptionalStep("không có hội nghị tổng kết", lambda rules: has_meeting(rules, "YEAREND"))
CONFIRMING = OptionalStep("không có điều kiện nào phải xác nhận", conditions_to_confirm)
GRADING = OptionalStep("không có xếp loại", lambda rules: rules.grades)

AT_PREPARATORY = frozenset({MeetingKind.PREPARATORY})
"""Stands for every meeting that may agree scores, so also for the conference."""
AT_CONFERENCE = frozenset({MeetingKind.YEAREND})
IN_SESSION = frozenset({MeetingKind.COUNCIL})
AT_ANY_MEETING = frozenset(MeetingKind) - IN_SESSION


class Offering(NamedTuple):
    """The conditions for offering a command (by default none), and options for its form."""

    when: Callable[[Any], object] | None = None
    """Tests whether the target matter's state allows the command.

    By default a meeting always does, and another matter until it has ended.
    """
    when_with_rules: Callable[[Any, Regulation], object] | None = None
    """In place of `when`, if the answer depends on the regulation too."""
    author_test: Callable[[Any, str, str, Regulation], object] | None = None
    """Tests an author, given the matter or award, organisation, role (or "") and regulation."""
    levels: Callable[[Award, Level], object] | None = None
    """Tests whether the command is possible for one award level of a unit."""
    only_for_duty_of: Collection[str] = ()
    """The roles that are offered the command only through an outstanding duty of theirs."""
    accepts_earlier_rules: bool = False
    """Whether the command also accepts an award that was recorded under an earlier regulation."""
    stages: Callable[[Regulation], Collection[str]] | None = None
    """The stages of a card in which it is possible, where they depend on the regulation."""
    cards: Callable[[Scorecard, Regulation], object] | None = None
    """Tests whether a scorecard is ready for the command, if the stage alone does not decide."""
    until_agreed: bool = False
    """Whether the command covers a whole cluster, and is offered until the scores are agreed."""
    until_closed: bool = False
    """Whether the season aggregate itself refuses the command once the season is closed."""
    ends_cluster: bool = False
    """Whether it is refused as soon as the cluster has a last day, even one that is to come."""
    needs: tuple[OptionalStep, ...] = ()
    """The optional stages that a regulation must have for the command to exist."""
    called_for: Callable[[Regulation], object] | None = None
    """Tests whether an issued regulation calls for the command. If not, it is still accepted."""
    is_routine: Callable[[Regulation], object] = lambda _: True
    """Whether it is everyday work under a regulation, and so may stand in a role's menu."""
    follow_up_stages: Collection[str] = ()
    """Follow-up commands are offered only if this one leaves a scorecard in one of these stages."""
    holds_meeting: bool = False
    """Whether the command records a new meeting, whose code is generated and never shown."""
    meetings: frozenset[MeetingKind] = frozenset()
    """The kinds of meetings at which it is done; its form lists those that were held."""
    before_meeting: bool = False
    """Whether it is about a meeting that was not held yet."""
    done_now: bool = False
    """Whether the action happens in the ledger, so its document authorises but does not date it."""
    shared: bool = False
    """Whether colleagues fill in one form together."""
    restates: bool = False
    """Whether it replaces a whole record, so that its form is prefilled with the last one."""
    creates: tuple[str, ...] = ()
    """The kinds of things or events that it creates; a form that needs one links to this form."""
    code_prefix: str = ""
    """The prefix of the code that the form proposes for `creates[0]`, such as TT for TT-01."""
    names_outsiders: bool = False
    """Whether an act on a cluster names other units too: a new member, or guests."""
    latest_criteria: bool = False
    """Whether the form lists the latest criteria, rather than those already on the scorecard."""

    @property
    def follows_award(self) -> bool:
        """Return whether it needs an earlier step on an award, such as a file or a grant."""
        return self.levels not in {None, Award.is_open}

    def has_level(self, award: Award) -> bool:
        """Return whether the command is possible for any level in the unit's award events."""
        return any(self.levels and self.levels(award, step.facts.level) for step in award.past)


ALWAYS = Offering()
OFFERS: dict[str, Offering] = {}
"""Maps command names to their conditions; the `act` decorator fills it."""


def offer_of(act: str) -> Offering:
    """Return a command's conditions; an unregistered one (command line only) has none."""
    return OFFERS.get(act, ALWAYS)
