"""What was recorded on a form's subject while the form was open.

A form remembers the ledger's position at which it was opened. If a second tab corrects the same
entry, or the head opens the review while a unit still types, the form's page lists those events.

Such events «overtake» the form. A place is the codes in its command's URL path.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ledger.acts.act import ACTIONS
from ledger.aggregates.season import Season
from ledger.desk.correcting.descriptions import net_effect
from ledger.desk.correcting.wrong_entry import corrected_position, is_entry_replaced
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.open_matters import is_draft_obsolete
from ledger.kernel.events import AnyRecorded, EnteredInError
from ledger.ledger import Ledger
from ledger.projections.rosters import rosters
from ledger.questions.answer import EventTold, event_view
from ledger.questions.supposing.previews import unit_of

_SINCE = (
    "select at_position from reading.event where at_position > %(opened)s"
    " and (%(season)s = '' or season in ('', %(season)s))"
    " and (cardinality(%(codes)s::text[]) = 0 or stream = %(season_stream)s"
    " or cluster = any(%(codes)s) or string_to_array(stream, '/') && %(codes)s)"
    " and topic ^@ any(%(topics)s) order by at_position desc limit 500"
)
_SUBJECT_FIELDS = frozenset({"code", "unit", "units"})


class LedgerChange(NamedTuple):
    """An event that was recorded or corrected, or one that was voided."""

    unit: str | None
    event: EventTold
    is_voided: bool


def changes_while_open(ledger: Ledger, form: Form, *, refused: bool = False) -> list[LedgerChange]:
    """Return the changes that overtook a form: voided events first, then recorded ones.

    While the form can still be recorded, only events of the kind that it would record count. Once
    it is `refused` or obsolete, every event on its subject does; if that is a whole season, only
    the season's own events are added. A correction form gets the changes to its entry if that was
    replaced, and otherwise those at its place, but only when `refused`.
    """
    if form.recorded is not None or not form.opened_position or form.act not in ACTIONS:
        return []
    since = form.settled_position
    if position := corrected_position(form.typed):
        if since < form.opened_position or is_entry_replaced(ledger, form):
            return changes_to_entry(ledger, position, since)
        return changes_since(ledger, since, form.place) if refused else []
    codes = [value for name, value in form.typed if name.rpartition(".")[2] in _SUBJECT_FIELDS]
    changes = changes_since(ledger, since, form.place, codes)
    is_stopped = bool(changes) and (refused or is_draft_obsolete(ledger, form))
    if is_stopped and (any(codes) or form.place.keys() - {"season"}):
        return changes
    own_topics = tuple(ACTIONS[form.act].records)
    return [
        change
        for change in changes
        if change.event.topic.startswith(own_topics)
        or (is_stopped and Season.owns(change.event.stream))
    ]


def changes_since(
    ledger: Ledger, opened_at: int, place: Mapping[str, str], codes: Sequence[str] = ()
) -> list[LedgerChange]:
    """Return the changes after `opened_at` that concern `place` or `codes`; see `_changes`."""
    positions = _positions_since(ledger, opened_at, place, codes)
    return _changes(ledger, ledger.journal.events_at(sorted(positions))) if positions else []


def is_overtaken_by_its_kind(ledger: Ledger, form: Form, position: int) -> bool:
    """Return whether the like of a form was recorded at its place after `position`, or voided."""
    topics = (*ACTIONS[form.act].records, EnteredInError.topic)
    return bool(_positions_since(ledger, position, form.place, topics=topics))


def _positions_since(
    ledger: Ledger,
    opened_at: int,
    place: Mapping[str, str],
    codes: Sequence[str] = (),
    topics: Sequence[str] = ("",),
) -> list[int]:
    if opened_at >= ledger.journal.head()[0]:
        return []
    season = place.get("season", "")
    subjects = {*codes, *(code for name, code in place.items() if name != "season")}
    if season and "cluster" in place:
        members = rosters(ledger.reckoning(), season).get(place["cluster"], ())
        subjects |= {member.unit for member in members}
    filters = {
        "opened": opened_at,
        "season": season,
        "season_stream": Season.stream_id(season) if season else "",
        "codes": sorted(subjects - {""}),
        "topics": [*topics],
    }
    return ledger.column(_SINCE, filters)


def changes_to_entry(ledger: Ledger, position: int, opened_at: int) -> list[LedgerChange]:
    """Return the acts on an entry's streams after `opened_at`.

    Whole acts are read, since one of them may have moved the entry to another stream.
    """
    journal = ledger.journal
    streams = {event.stream for event in journal.with_its_act(journal.at(position))}
    histories = journal.histories(sorted(streams)).values()
    later = [event for history in histories for event in history if event.position > opened_at]
    return _changes(ledger, journal.with_their_acts(later))


def _changes(ledger: Ledger, events: Sequence[AnyRecorded]) -> list[LedgerChange]:
    """Return voided, then recorded events, each latest first, without replayed or derived ones."""
    net = net_effect(ledger, sorted(events, key=lambda event: -event.position))
    return [
        LedgerChange(unit_of(event), event_view(event), is_voided)
        for is_voided, part in ((True, net.dropped), (False, net.changed))
        for event in part
        if event.facts.nature != "DERIVED"
    ]
