"""Query: which awards rely on a total that has changed since, and which events changed it.

For example, a unit was proposed with 905 points, and a later deduction left it 899. Below, the
"act" is the award's last nomination, proposal or decision, and the "figure" is the total.
"""

from dataclasses import dataclass
from datetime import date

from ledger.aggregates.award import Award
from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import Answer, EventTold, Moment, event_view
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.award_views import AwardTold
from ledger.questions.inspecting.event_list import (
    EventListFilter,
    ListedEvent,
    Sorting,
    whole_event_list,
)


@dataclass(frozen=True, kw_only=True)
class ChangedAward:
    """An award with the act that went by the old figure, and what changed the figure since."""

    award: AwardTold
    act: EventTold
    changes: tuple[ListedEvent, ...]


class ChangedAwards(Answer):
    """The awards of a season whose points are not those that the last act went by."""

    season: str
    awards: tuple[ChangedAward, ...]


def changed_awards(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> ChangedAwards:
    """Return the awards whose unit's total has changed since their last step.

    That step is the last nomination, proposal or decision; its event stores the total it relied
    on. Nominations that have ended are left out. Raises Unknown if the season did not exist at the
    requested time.
    """
    register = award_register(ledger, season, as_of=as_of, valid_on=valid_on)
    position = register.as_of.position
    rows = []
    for award in (award for award in register.awards if award.points_moved and not award.dropped):
        state = ledger.state(Award, season, award.unit, until=Cut(position, valid_on))
        act = ledger.journal.at(state.verdict_events(award.level)[-1].position)
        changes = whole_event_list(
            ledger,
            season,
            EventListFilter(unit=award.unit, change="ANY"),
            Sorting(descending=False),
            as_of=position,
            valid_on=valid_on,
        )
        versions = FactVersions(
            ledger.journal.events_at([e.position for e in changes.events]), ledger.journal
        )
        # A replayed copy of an event has a new position, so use the one at which it was typed.
        # `stands_at` is the act's place in business order, which a correction does not move.
        entered_at = {
            current: versions.last_typed_version(event).position
            for current, event in versions.events.items()
        }
        since = tuple(e for e in changes.events if entered_at[e.position] > act.stands_at)
        rows.append(ChangedAward(award=award, act=event_view(act), changes=since))
    return ChangedAwards(as_of=register.as_of, valid_on=valid_on, season=season, awards=tuple(rows))
