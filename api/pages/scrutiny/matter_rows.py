"""Matters as one reader sees them: the rows of the season's list, and those of a unit's page."""

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from api.pages.offers import objecting_desks
from api.pages.rendering import PageCut
from ledger.aggregates.unit import Unit
from ledger.audit.scrutiny.matters import (
    FOLDS,
    TAGS,
    CheckAnswers,
    SeasonMatter,
    entered_late,
    matters_of,
)
from ledger.audit.signals.catalogue import signals_within
from ledger.audit.signals.override_list import OverrideView, bodies_concerned, override_views
from ledger.audit.signals.query import in_order
from ledger.audit.signals.record import season_record
from ledger.audit.signals.view import SignalView
from ledger.journal.reckoning import Reckoning
from ledger.ledger import Ledger
from ledger.office.case_files.contents import ConcludedSignal
from ledger.office.case_files.pinning import finding_as_signal
from ledger.office.case_files.reading import concluded_signals, pinned_subjects
from ledger.questions.inspecting.overrides import changes_in
from ledger.questions.organising.directory import names_in_season
from ledger.questions.working_year.calendar import borne_out, findings_of_cluster

_COMPARING = frozenset({"UNEVEN", "SAME_FILE", "COPIED"})
"""Signals that only the whole season can tell."""


class MatterRow(NamedTuple):
    """A matter with its texts.

    `overrides` come with the desks from which the reader may object. `pins` are kind and subject,
    one for each remark; `pin` is the row's own. `entered`: the days of cures recorded much later.
    """

    matter: SeasonMatter
    tags: Sequence[str]
    overrides: Sequence[tuple[OverrideView, Sequence[str]]]
    entered: Mapping[int, date]
    pins: Sequence[tuple[str, str] | None]
    pin: tuple[str, str]
    pinned: Collection[str]
    concluded: Sequence[ConcludedSignal]


class UnitMatters(NamedTuple):
    """The rows about some units, and by fold how many more matters they have."""

    season: str
    units: Sequence[str]
    names: Mapping[str, str]
    rows: Sequence[MatterRow]
    folded: Mapping[str, int]


def signals_of(matter: SeasonMatter) -> list[SignalView]:
    """Return a matter's signals and findings in the form in which they are pinned."""
    return [*matter.of("signal"), *map(finding_as_signal, matter.of("finding"))]


def unit_matters(
    ledger: Ledger,
    season: str,
    cluster: str,
    units: Sequence[str],
    as_of: int | datetime | None = None,
    valid_on: date | None = None,
) -> UnitMatters:
    """Return the matters of some units of one cluster, the same for every reader."""
    cut, matters = PageCut(as_of, valid_on), []
    read = ledger.reckoning(ledger.cut(*cut)[0])
    record = season_record(read, season, valid_on or ledger.today(), units)
    if own := record.clusters.get(cluster):
        overrides = changes_in(read, season, [*map(Unit.stream_id, units)])
        within = signals_within(read, own)
        checks = CheckAnswers(
            record,
            borne_out(findings_of_cluster(ledger, season, cluster, **cut._asdict()).findings),
            [s for s in in_order(read, within, overrides, record.on) if s.signal not in _COMPARING],
            overrides,
        )
        matters = [m for m in matters_of(ledger, read, checks) if {*units} & {*m.units}]
    rows = matter_rows(ledger, None, read, cut, [m for m in matters if not m.part], season)
    folded = {part: sum(m.part == part for m in matters) for part in FOLDS}
    return UnitMatters(season, units, names_in_season(ledger, season, *cut), rows, folded)


def matter_rows(
    ledger: Ledger,
    person: str | None,
    read: Reckoning,
    cut: PageCut,
    matters: Sequence[SeasonMatter],
    season: str | None,
) -> list[MatterRow]:
    """Return the rows of some matters; those of several seasons have no `season`."""
    overrides = [one for matter in matters for one in matter.of("override")]
    views = iter(override_views(ledger, read, overrides) if overrides else ())
    desks = objecting_desks(ledger, person) if person and overrides and cut.as_of is None else {}
    pinnable = {
        remark: remark.item if remark.source == "signal" else finding_as_signal(remark.item)
        for matter in matters
        for remark in matter.remarks
        if remark.source in {"signal", "finding"}
    }
    pinned, concluded = set[str](), {}
    if person and season and cut == (None, None):
        pinned = pinned_subjects(ledger, person, season)
        concluded = concluded_signals(ledger, person, season, pinnable.values())
    rows, entered = [], entered_late(read, matters)
    for matter in matters:
        pins = [("SIGNAL", pinnable[r].key) if r in pinnable else None for r in matter.remarks]
        acts = (r.events[0] for r in matter.remarks if r.source in {"override", "cancellation"})
        plain = next(
            (("EVENT", str(r.position)) for r in acts), ("FIGURE", "".join(matter.units[:1]))
        )
        tags = (r.tag or TAGS[s] for s in TAGS for r in matter.remarks if r.label == s)
        objecting = (
            bodies_concerned(one) - {r.by.body for r in one.objections}
            for one in matter.of("override")
        )
        rows.append(
            MatterRow(
                matter=matter,
                tags=[*dict.fromkeys(tags)],
                overrides=[
                    (next(views), [desks[b] for b in desks if b in may]) for may in objecting
                ],
                entered=entered,
                pins=pins,
                pin=next(filter(None, pins), plain),
                pinned=pinned,
                concluded=[concluded[pin[1]] for pin in pins if pin and pin[1] in concluded],
            )
        )
    return rows
