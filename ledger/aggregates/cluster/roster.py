"""Roster (danh sách): who belongs to a cluster, leads it and acts for its Head, by date.

This is the state that the cluster's events fold into. Decisions are in `cluster`.
"""

from dataclasses import dataclass, field, replace
from datetime import date
from typing import Self

from ledger.aggregates.cluster.events import (
    ClusterDissolved,
    ClusterEstablished,
    ClusterRenamed,
    DelegationEnded,
    DelegationGranted,
    LeadershipAssigned,
    LeadershipEnded,
    LeadershipIntroduced,
    MemberAdmitted,
    MemberLeft,
)
from ledger.kernel.events import AnyRecorded, NameCorrected, State
from ledger.rulebook.binding import Binding, Bindings, Names
from ledger.rulebook.delegation import Delegated, Delegations
from ledger.rulebook.leadership import Leader, Leadership, Leads


@dataclass(frozen=True, kw_only=True)
class Roster(State):
    """The cluster with its members, leaders and delegations by date."""

    kind: str = ""
    council: str = ""
    names: Names = field(default_factory=Names)
    from_day: date | None = None
    to_day: date | None = None
    members: Bindings[str] = field(default_factory=Bindings)
    introduced: tuple[Leader, ...] = ()
    leadership: Leadership = field(default_factory=Leadership)
    delegations: Delegations = field(default_factory=Delegations)

    # Who is what

    def stood(self, on: date) -> bool:
        """Tell whether the cluster existed on a day."""
        begun = self.from_day is not None and self.from_day <= on
        return begun and (self.to_day is None or on <= self.to_day)

    def roster(self, on: date) -> tuple[str, ...]:
        """Return the members on a day in the order of admission, including Head and Deputy."""
        return self.members.on(on) if self.to_day is None or on <= self.to_day else ()

    @property
    def memberships(self) -> Bindings[str]:
        """Return all memberships by date, limited to the time in which the cluster existed."""
        found = (self.as_far_as_it_stood(b) for b in self.members)
        return Bindings(tuple(b for b in found if b is not None))

    def as_far_as_it_stood(self, membership: Binding[str]) -> Binding[str] | None:
        """Return a membership that ends with the cluster at the latest; None if it never began."""
        last = self.to_day
        if last is None or (membership.to_day is not None and membership.to_day <= last):
            return membership
        return replace(membership, to_day=last) if membership.from_day <= last else None

    def holder(self, role: Leads, on: date, season: str | None = None) -> str | None:
        """Return the unit that leads on a day; with a season, the one that leads in its matters."""
        return self.leadership.holder(role, on, season, self.roster(on))

    def outgoing_season(self, role: Leads, unit: str, on: date) -> str | None:
        """Return the season that a unit still leads while the leader of a later one has begun."""
        running = [
            term.what
            for term in self.leadership.terms
            if term.what.role == role and term.what.season and term.covers(on)
        ]
        latest = self.holder(role, on)
        if latest == unit or all(leader.unit != latest for leader in running):
            return None
        led = (one.season for one in running if self.holder(role, on, one.season) == unit)
        return next(led, None)

    def delegated(
        self, on: date, season: str | None = None, act: str | None = None
    ) -> tuple[Delegated, ...]:
        """Return the delegations in force on a day: both units must still hold their roles.

        With an act, only those that allow it.
        """
        return tuple(
            d
            for d in self.delegations.rows.on(on)
            if d.allows(act)
            and (season is None or d.season in {None, season})
            and self.holder("HEAD", on, season or d.season) == d.head
            and self.holder("DEPUTY", on, season or d.season) == d.deputy
        )

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: C901, PLR0911, PLR0912 — one case per event
        """Return the roster after one more event."""
        match recorded.facts:
            case ClusterEstablished() as e if self.from_day and e.from_day < self.from_day:
                names = self.names.borne_before(e.name, e.from_day)
                return replace(self, from_day=e.from_day, names=names)
            case ClusterEstablished() as e:
                return replace(
                    self,
                    kind=e.kind,
                    council=e.council,
                    from_day=e.from_day,
                    names=self.names.borne_before(e.name, e.from_day),
                )
            case ClusterRenamed() as e:
                return replace(self, names=self.names.borne(e.name, e.from_day))
            case NameCorrected() as e:
                return replace(self, names=self.names.respelt(e.name, e.from_day))
            case ClusterDissolved() as e:
                return replace(self, to_day=e.to_day)
            case MemberAdmitted() as e:
                return replace(self, members=self.members.bound(e.unit, e.from_day, e.to_day))
            case MemberLeft() as e:
                return replace(self, members=self.members.cut(e.unit, e.to_day))
            case LeadershipIntroduced() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(self, introduced=(*self.introduced, leader))
            case LeadershipAssigned() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(self, leadership=self.leadership.bound(leader, e.from_day, e.to_day))
            case LeadershipEnded() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(self, leadership=self.leadership.cut(leader, e.to_day))
            case DelegationGranted() as e:
                acts = e.acts or ()
                what = Delegated(recorded.position, e.head, e.deputy, e.scope, e.season, acts)
                return replace(self, delegations=self.delegations.bound(what, e.from_day, e.to_day))
            case DelegationEnded() as e:
                return replace(self, delegations=self.delegations.cut(e.delegation, e.to_day))
            case _:
                return self
