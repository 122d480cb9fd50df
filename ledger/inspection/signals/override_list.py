"""Queries for overrides (ghi đè): all, those that concern a body, and those of a preview.

An override is a command (act) that goes over something already recorded: for example, it voids
another organisation's (body's) event, or changes points after a vote relied ("rested") on them.
A correction of one's own entry that changed nothing of consequence is "harmless", and is only
counted unless asked for. An override is "strong" if it deserves attention, as when somebody
objected to it. A `Reckoning` is the journal at a point in time.
"""

from collections.abc import Collection, Iterable, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.erasure_register import ErasureOrdered
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.inspection.signals.override_effects import EffectKind, effects_of
from ledger.inspection.signals.override_signals import is_harmless, is_strong, weighed_changes
from ledger.inspection.signals.override_wording import (
    describe_override,
    names_other_body,
    override_deed,
)
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    no_cluster,
    season_at,
    version_view,
)
from ledger.questions.inspecting.override_tracker import OverrideKind, OverrideLink
from ledger.questions.inspecting.overrides import Override, changes_by, changes_in
from ledger.questions.organising.directory import directory
from ledger.questions.supposing.previews import before_and_after

_LATELY = timedelta(days=60)
"""A season counts as in use if it had an event within this period."""


class OverrideStep(Value):
    """An event, the `earlier` fact that it goes over, and what had `rested` on the matter."""

    kind: OverrideKind
    event: EventTold
    earlier: EventTold | None = None
    rested: EventTold | None = None


class OverrideChange(Value):
    """A change of a unit's outcome, or what was removed, in the words that it had."""

    kind: EffectKind
    unit: str | None = None
    says: str


class OverrideView(Value):
    """An act that overrides: who typed it, `over` which bodies' acts, and what it changed."""

    season: str
    position: int
    strong: bool
    by: Actor
    says: str
    over: tuple[str, ...]
    units: tuple[str, ...]
    clusters: tuple[str, ...]
    steps: tuple[OverrideStep, ...]
    effects: tuple[OverrideChange, ...]
    objections: tuple[EventTold, ...]
    deed: str = ""
    """`says`, without whose act was changed."""
    of_others: bool = False
    """Whether `deed` ends with an act of the bodies in `over`."""

    @property
    def anonymous_description(self) -> str:
        """Its sentence, in which the other bodies have no name."""
        return self.describe("nơi khác")

    def describe(self, others: str) -> str:
        """Return its description, with `others` as the name of the overridden organisations.

        The wording shows if the author had itself entered the overridden event on their behalf.
        """
        is_own = all(s.earlier.by.body == self.by.body for s in self.steps if s.earlier)
        owner = f" {'mình đã ghi thay' if is_own else 'của'} {others}" if self.of_others else ""
        return self.deed + owner


class OverridesView(Answer):
    """Overrides, the strong ones first, then the latest. An act is listed once a season."""

    overrides: tuple[OverrideView, ...]
    corrections: int = 0
    """How many harmless corrections there are; they are listed only when asked for."""


class OverrideFilter(NamedTuple):
    """A filter: `person` entered the override, `body` is affected by it. None matches any."""

    season: str | None = None
    cluster: str | None = None
    person: str | None = None
    body: str | None = None
    corrections: bool = False
    """Whether to return the harmless corrections instead of the overrides."""


def overrides(
    ledger: Ledger, selection: OverrideFilter, *, as_of: Moment = None, valid_on: date | None = None
) -> OverridesView:
    """Return the selected overrides with their texts and effects.

    Raises Unknown if the season or the cluster did not exist at that time.
    """
    cut, point_in_time = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    notable, harmless = ranked_overrides(ledger, reckoning, selection)
    views = override_views(ledger, reckoning, harmless if selection.corrections else notable)
    return OverridesView(
        as_of=cut_view(point_in_time), valid_on=valid_on, overrides=views, corrections=len(harmless)
    )


def ranked_overrides(
    ledger: Ledger, reckoning: Reckoning, selection: OverrideFilter
) -> tuple[list[Override], list[Override]]:
    """Return two lists, notable overrides and harmless corrections: strong first, then latest.

    Raises Unknown if the season or the cluster did not exist at that time.
    """
    season, cluster, person, body, _ = selection
    on = reckoning.valid_on or ledger.today()
    if season:
        season_at(ledger, season, reckoning.cut)
    if cluster and not reckoning.state(Cluster, cluster, undated=True).version:
        raise no_cluster(cluster, "cluster")

    def matches(override: Override) -> bool:
        return (
            cluster in {None, *override.clusters}
            and person in {None, override.by.person}
            and (body is None or body in bodies_concerned(override))
        )

    def rank(override: Override) -> tuple[bool, int]:
        return not is_strong(reckoning, override, on), -override.event.position

    seasons = [season] if season else reckoning.states(Season)
    changes = (change for code in seasons for change in weighed_changes(reckoning, code, on))
    notable: list[Override] = []
    harmless: list[Override] = []
    for override in sorted(filter(matches, changes), key=rank):
        (harmless if is_harmless(reckoning, override, on) else notable).append(override)
    return notable, harmless


def override_views(
    ledger: Ledger, reckoning: Reckoning, changes: Sequence[Override]
) -> tuple[OverrideView, ...]:
    """Return views of overrides, with their effects and their events' unerased texts."""
    on = reckoning.valid_on or ledger.today()
    links = [link for change in changes for link in change.links]
    events = [r for link in links for r in (link.event, link.earlier, link.dependent) if r]
    events += [r for change in changes for r in change.objections]
    histories = reckoning.histories(
        sorted({r.stream for r in events}), whole=True, undated=True
    ).values()
    versions = FactVersions((r for history in histories for r in history), reckoning)

    def view(event: AnyRecorded) -> EventTold:
        return version_view(versions.events.get(event.position, event), versions)

    def fact(event: AnyRecorded | None) -> EventTold | None:
        return view(versions.fact(event)) if event else None

    def step_view(link: OverrideLink) -> OverrideStep:
        return OverrideStep(
            kind=link.kind,
            event=view(link.event),
            earlier=fact(link.earlier),
            rested=fact(link.dependent),
        )

    return tuple(
        OverrideView(
            season=change.season,
            position=change.event.position,
            strong=is_strong(reckoning, change, on),
            by=change.by,
            says=describe_override(change),
            over=change.overridden_bodies,
            units=change.units,
            clusters=change.clusters,
            objections=tuple(map(view, change.objections)),
            deed=override_deed(change),
            of_others=names_other_body(change),
            steps=tuple(map(step_view, change.links)),
            effects=tuple(
                OverrideChange(kind=effect.kind, unit=effect.unit, says=effect.says)
                for effect in effects_of(reckoning, change, on)
            ),
        )
        for change in changes
    )


def overrides_foreseen(ledger: Ledger, events: Sequence[AnyRecorded]) -> tuple[OverrideView, ...]:
    """Return the overrides, except harmless ones, that a previewed command would cause."""
    if not events:
        return ()
    _, reckoning = before_and_after(ledger, events)
    notable = (
        change
        for change in changes_by(reckoning, events)
        if not is_harmless(reckoning, change, ledger.today())
    )
    return override_views(ledger, reckoning, [*notable])


def bodies_concerned(override: Override) -> set[str]:
    """Return the organisations that are notified of an override and may object to it.

    These are the authors that it overrides, the units that it is about, and the approver of
    an erasure, but never its own author.
    """
    # CONTESTED is an entry made on an organisation's behalf, to which somebody has objected.
    units = () if override.kinds == ("CONTESTED",) else override.units
    facts = override.event.facts
    approving = [facts.approver.body] if type(facts) is ErasureOrdered else []
    return {*override.overridden_bodies, *units, *approving} - {override.by.body}


def overrides_of_body(
    reckoning: Reckoning, seasons: Iterable[str], body: str, roles: Collection[Role]
) -> list[Override]:
    """Return the overrides that concern an organisation, one per command, the latest first.

    Clerical ones come last, unless the organisation is among their gaining or losing units. Of an
    undone correction, only the undoing is returned. Merely CONTESTED entries are left out.
    """
    is_only_a_unit = {*roles} <= {Role.MEMBER, Role.HEAD, Role.DEPUTY}
    streams = [Unit.stream_id(body)] if is_only_a_unit else None
    by_command = {
        change.entry: change
        for season in seasons
        for change in changes_in(reckoning, season, streams)
        if body in bodies_concerned(change) and change.kinds != ("CONTESTED",)
    }
    # The last undo or redo of a correction decides whether it is in force.
    in_order = sorted(by_command.values(), key=lambda change: change.event.position)
    in_force = {change.undone_entry: change.undoes.is_redo for change in in_order if change.undoes}

    def rank(change: Override) -> tuple[bool, int]:
        is_minor = change.is_clerical and body not in change.losing_units | change.gaining_units
        return is_minor, -change.event.position

    current = (change for command, change in by_command.items() if in_force.get(command, True))
    return sorted(current, key=rank)


def seasons_in_use(ledger: Ledger) -> list[str]:
    """Return the two latest seasons, and those in which something was recorded lately."""
    listing = directory(ledger)
    seasons = [entry.season for entry in listing.seasons]
    latest, older = seasons[:2], seasons[2:]
    if not older:
        return seasons
    since, _ = ledger.cut(listing.as_of.recorded_at - _LATELY)
    query = "select distinct season from reading.event where at_position > %s"
    active_seasons = set(ledger.column(query, (since.position,)))
    return [*latest, *(season for season in older if season in active_seasons)]
