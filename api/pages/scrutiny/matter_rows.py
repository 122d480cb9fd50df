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
    backdated_cures,
    season_matters,
)
from ledger.inspection.signals.override_list import OverrideView, bodies_concerned, override_views
from ledger.journal.reckoning import Reckoning
from ledger.ledger import Ledger
from ledger.questions.inspecting.overrides import Override
from ledger.questions.organising.directory import names_in_season


class MatterRow(NamedTuple):
    """A matter with what its row displays.

    Each override comes with the URLs of the desks (roles) from which the reader may object. `pin`
    is the (kind, subject) under which the matter is pinned. `late_entry_days` maps the position of
    each remedy that was recorded long after its effective date to its recording date.
    """

    matter: SeasonMatter
    tags: Sequence[str]
    overrides: Sequence[tuple[OverrideView, Sequence[str]]]
    late_entry_days: Mapping[int, date]
    pin: tuple[str, str]
    is_pinned: bool
    concluded: Sequence[ConcludedSignal]


class UnitMatters(NamedTuple):
    """The rows about some units, and the number of their other matters in each fold."""

    season: str
    units: Sequence[str]
    names: Mapping[str, str]
    rows: Sequence[MatterRow]
    fold_counts: Mapping[str, int]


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
    reckoning = season_list.reckoning
    matters = [matter for matter in season_list.matters if {*units} & {*matter.units}]
    rows = matter_rows(ledger, None, reckoning, cut, [m for m in matters if not m.fold], season)
    fold_counts = {part: sum(m.fold == part for m in matters) for part in FOLDS}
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
    overrides = [override for matter in matters for override in matter.results_from("override")]
    views = iter(override_views(ledger, reckoning, overrides) if overrides else ())
    desks = objecting_desks(ledger, person) if person and overrides and cut.as_of is None else {}
    pinnable = {matter: signals_of(matter) for matter in matters}
    pins, conclusions = set[str](), {}
    if person and season and cut == (None, None):
        pins = pinned_subjects(ledger, person, season)
        conclusions = concluded_signals(ledger, person, season, chain(*pinnable.values()))
    entry_days = backdated_cures(reckoning, matters)
    rows = []
    for matter in matters:
        keys = [signal.key for signal in pinnable[matter]]
        pin = ("SIGNAL", keys[0]) if keys else _pin_without_signal(matter)
        tags = (
            remark.tag or TAGS[label]
            for label in TAGS
            for remark in matter.remarks
            if remark.label == label
        )
        desks_by_override = (
            _desks_to_object(each, desks) for each in matter.results_from("override")
        )
        rows.append(
            MatterRow(
                matter=matter,
                tags=[*dict.fromkeys(tags)],
                overrides=[(next(views), paths) for paths in desks_by_override],
                late_entry_days=entry_days,
                pin=pin,
                is_pinned=not pins.isdisjoint((pin[1], *keys)),
                concluded=[conclusions[key] for key in keys if key in conclusions],
            )
        )
    return rows


def _pin_without_signal(matter: SeasonMatter) -> tuple[str, str]:
    """Pin a matter by an overriding or cancelling event, else by its unit."""
    for remark in matter.remarks:
        if remark.source in {"override", "cancellation"}:
            return "EVENT", str(remark.events[0].position)
    return "FIGURE", matter.units[0] if matter.units else ""


def _desks_to_object(override: Override, desks: Mapping[str, str]) -> list[str]:
    """Return the URLs of the `desks` whose organisation is concerned and has not objected."""
    bodies = bodies_concerned(override) - {objection.by.body for objection in override.objections}
    return [path for body, path in desks.items() if body in bodies]
