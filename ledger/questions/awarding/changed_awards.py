"""Query: which awards rely on a total that has changed since, and which events changed it.

For example, a unit was proposed with 905 points, and a later deduction left it 899. Below, the
"act" is the award's last nomination, proposal or decision, and the "figure" is the total.
"""

from dataclasses import dataclass
from datetime import date

from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.projections.award_verdicts import counts_for
from ledger.projections.cluster_result import award_by_date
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

    That step is the last nomination, proposal or decision, with the total of its own
    day; a late document may have changed that too. Nominations that have ended are left out.
    Raises Unknown if the season did not exist at the requested time.
    """
    register = award_register(ledger, season, as_of=as_of, valid_on=valid_on)
    position = register.as_of.position
    rows = []
    for award in (award for award in register.awards if award.is_on_changed_total):
        state = award_by_date(ledger.reckoning(Cut(position, valid_on)), season, award.unit)
        act = ledger.journal.at(state.verdict_events(award.level)[-1].position)
        changes = whole_event_list(
            ledger,
            season,
            EventListFilter(unit=award.unit, change="ANY"),
            Sorting(descending=False),
            as_of=position,
            valid_on=valid_on,
        )
        events = ledger.journal.events_at([change.position for change in changes.events])
        later = {event.position for event in events if not counts_for(act, event)}
        since = tuple(change for change in changes.events if change.position in later)
        rows.append(ChangedAward(award=award, act=event_view(act), changes=since))
    return ChangedAwards(as_of=register.as_of, valid_on=valid_on, season=season, awards=tuple(rows))
