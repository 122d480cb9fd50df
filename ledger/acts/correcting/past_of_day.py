"""The ledger as it was on a late document's date, by everything known now (ADR 66).

`Steps` are events. A "card" is a scorecard.
"""

from datetime import date
from typing import NamedTuple

from ledger.acts.correcting.history_rewrite import Steps
from ledger.acts.correcting.replaying import PastJournal, waits_for_its_day
from ledger.acts.days import is_later
from ledger.aggregates.scorecard import CardStage, ReviewOpened, Scorecard
from ledger.aggregates.scorecard.movements import depends_on_points_of
from ledger.journal.overlay import History
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.projections.inversions import stated_day
from ledger.questions.inspecting.stored_event import positions_named


class StreamAtDay(NamedTuple):
    """A stream's valid events, split at the date of a late document.

    Attributes:
        untouched: The events before the first one that has a later date.
        moved_ahead: Events stored after that point, but dated no later than the document and
            independent of `later`. They are moved in front of the document.
        later: All remaining events. They are replayed after the document.
    """

    untouched: Steps
    moved_ahead: Steps
    later: Steps


def stream_at_day(valid: Steps, day: date, wrong: Steps = ()) -> StreamAtDay:
    """Split a stream's valid events into those that belong before and after a date.

    If the document replaces `wrong` events, nothing is `untouched` from those on.
    """
    since = min([day, *(event.on for event in wrong)])
    wrong_positions = {event.position for event in wrong}
    is_touched = [is_later(r, since) or r.position in wrong_positions for r in valid]
    split = is_touched.index(True) if any(is_touched) else len(valid)
    ahead, later = list[AnyRecorded](), list[AnyRecorded]()
    for event in valid[split:]:
        references = {*positions_named(event.facts)}
        is_on_or_before = (stated_day(event) or (date.max if later else day)) <= day
        dependencies = (
            depends_on_points_of(event.facts, other.facts) or other.position in references
            for other in later
        )
        if is_on_or_before and not any(dependencies):
            ahead.append(event)
        else:
            later.append(event)
    return StreamAtDay(valid[:split], ahead, later)


class PastOfDay(PastJournal):
    """A journal for dry runs that shows a season without its later-dated events.

    Scorecards ignore the cursor: a replay shows their later events one by one, in the order of
    their days, by adding to `passed_positions`.
    """

    def __init__(
        self, ledger: Ledger, day: date, wrong: Steps = (), *, opens: bool = False
    ) -> None:
        """Rewind to `day`, without the `wrong` events that the document replaces.

        With `opens`, treat a review that was opened later as already open.
        """
        super().__init__(ledger, without={event.position for event in wrong})
        self.wrong = wrong
        self.cursor, self.day = (LAST_POSITION, 0), day
        self.first_day, self._open_reviews = day, opens
        self.cards: dict[str, StreamAtDay] = {}
        """By stream, the scorecards read so far."""
        self.openings: dict[str, AnyRecorded] = {}
        """By stream, the `ReviewOpened` events that `opens` added."""
        self.passed_positions: set[int] | None = None
        """The events to show besides a card's `untouched` ones; by default, its `moved_ahead`."""
        self.last_of_day = (LAST_POSITION, 0)
        """The order up to which a card's events of the day itself are shown."""

    def hidden_events(self) -> list[AnyRecorded]:
        """Return the later events of the streams read so far: on scorecards last."""
        valid = (event for history in self.base_histories.values() for event in standing(history))
        return [
            *(event for event in valid if waits_for_its_day(event, self.first_day)),
            *(event for card in self.cards.values() for event in card.later),
        ]

    def _events_before(self, stream: str, history: History) -> History:
        """Return a stream's valid events, without the later events of a scorecard."""
        if not Scorecard.owns(stream):
            return super()._events_before(stream, history)
        if stream not in self.cards:
            self.cards[stream] = stream_at_day(standing(history), self.first_day, self.wrong)
        first_events, moved_ahead, later = self.cards[stream]
        if self.passed_positions is not None:
            steps = (*moved_ahead, *later)
            passed_events = (r for r in steps if r.position in self.passed_positions)
            return (*first_events, *passed_events)
        steps = (*first_events, *(r for r in moved_ahead if r.position not in self._without))
        earlier = tuple(r for r in steps if r.on < self.first_day or r.order <= self.last_of_day)
        return (*earlier, *self._implied_opening(stream, earlier, later))

    def _implied_opening(self, stream: str, earlier: Steps, later: Steps) -> Steps:
        """With `opens`, return the later opening of the review, redated, if the card needs it."""
        opening = next((event for event in later if type(event.facts) is ReviewOpened), None)
        if not (self._open_reviews and opening):
            return ()
        card = Scorecard.folded(stream, earlier)
        if card.stage is not CardStage.SUBMITTED:
            return ()
        changes = {"on": self.first_day, "facts": card.open_review(implied=True)}
        return [self.openings.setdefault(stream, opening.model_copy(update=changes))]
