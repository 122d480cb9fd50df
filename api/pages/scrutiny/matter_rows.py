"""Rows that show matters to one reader, in the season's list and on a unit's page.

A matter is an item that deserves an inspector's attention. An inspector can "pin" it to a case
file. An override is an entry that overrules another party's, which may object. A "fold" is a
collapsed section of minor matters.
"""

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from itertools import chain
from typing import NamedTuple

from api.pages.offers import objecting_desks
from api.pages.rendering import PageCut
from ledger.inspection.case_files.contents import ConcludedSignal
from ledger.inspection.case_files.pinning import signals_of
from ledger.inspection.case_files.reading import concluded_signals, pinned_subjects
from ledger.inspection.scrutiny.matters import (
    FOLDS,
    TAGS,
    SeasonMatter,
    entered_late,
    season_matters,
)
from ledger.inspection.signals.override_list import OverrideView, bodies_concerned, override_views
from ledger.journal.reckoning import Reckoning
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season


class MatterRow(NamedTuple):
    """A matter with what its row displays.

    Each override comes with the URLs of the desks (roles) from which the reader may object. `pin`
    is the (kind, subject) under which the matter is pinned. `entered` has the recording dates of
    remedies that were recorded long after their effective date.
    """

    matter: SeasonMatter
    tags: Sequence[str]
    overrides: Sequence[tuple[OverrideView, Sequence[str]]]
    entered: Mapping[int, date]
    pin: tuple[str, str]
    is_pinned: bool
    concluded: Sequence[ConcludedSignal]


class UnitMatters(NamedTuple):
    """The rows about some units, and the number of their other matters in each fold."""

    season: str
    units: Sequence[str]
    names: Mapping[str, str]
    rows: Sequence[MatterRow]
    folded: Mapping[str, int]


def unit_matters(
    ledger: Ledger,
    season: str,
    units: Sequence[str],
    as_of: int | datetime | None = None,
    valid_on: date | None = None,
) -> UnitMatters:
    """Return the part of the season's list that is about some units, the same for every reader."""
    cut = PageCut(as_of, valid_on)
    season_list = season_matters(ledger, season, *cut)
    reckoning = season_list.read
    matters = [matter for matter in season_list.matters if {*units} & {*matter.units}]
    rows = matter_rows(ledger, None, reckoning, cut, [m for m in matters if not m.part], season)
    fold_counts = {part: sum(m.part == part for m in matters) for part in FOLDS}
    return UnitMatters(season, units, names_in_season(ledger, season, *cut), rows, fold_counts)


def matter_rows(
    ledger: Ledger,
    person: str | None,
    reckoning: Reckoning,
    cut: PageCut,
    matters: Sequence[SeasonMatter],
    season: str | None,
) -> list[MatterRow]:
    """Build the rows of some matters for a reader. `season` is None if they span several."""
    overrides = [override for matter in matters for override in matter.of("override")]
    views = iter(override_views(ledger, reckoning, overrides) if overrides else ())
    desks = objecting_desks(ledger, person) if person and overrides and cut.as_of is None else {}
    pinnable = {matter: signals_of(matter) for matter in matters}
    pins, conclusions = set[str](), {}
    if person and season and cut == (None, None):
        pins = pinned_subjects(ledger, person, season)
        conclusions = concluded_signals(ledger, person, season, chain(*pinnable.values()))
    rows, entry_days = [], entered_late(reckoning, matters)
    for matter in matters:
        keys = [signal.key for signal in pinnable[matter]]
        # Pin by the first signal, else by an overriding or cancelling event, else by the unit.
        acts = (r.events[0] for r in matter.remarks if r.source in {"override", "cancellation"})
        fallback_pin = next(
            (("EVENT", str(r.position)) for r in acts), ("FIGURE", "".join(matter.units[:1]))
        )
        pin = ("SIGNAL", keys[0]) if keys else fallback_pin
        tags = (r.tag or TAGS[s] for s in TAGS for r in matter.remarks if r.label == s)
        objecting = (
            bodies_concerned(override) - {r.by.body for r in override.objections}
            for override in matter.of("override")
        )
        rows.append(
            MatterRow(
                matter=matter,
                tags=[*dict.fromkeys(tags)],
                overrides=[
                    (next(views), [desks[b] for b in desks if b in may]) for may in objecting
                ],
                entered=entry_days,
                pin=pin,
                is_pinned=not pins.isdisjoint((pin[1], *keys)),
                concluded=[conclusions[key] for key in keys if key in conclusions],
            )
        )
    return rows
