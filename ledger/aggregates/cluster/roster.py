"""A cluster's roster (danh sách): who belongs to it, leads it and acts for its Head, by date.

A cluster is a group of competing units. Commands can take effect in the past, so the state holds
every period (`Binding`), not just the current one. The commands are in `cluster.py`.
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
from ledger.rulebook.binding import Binding, Bindings, NameHistory
from ledger.rulebook.delegation import Delegation, Delegations
from ledger.rulebook.leadership import Leader, Leadership, Leads


@dataclass(frozen=True, kw_only=True)
class Roster(State):
    """The cluster with its members, leaders and delegations by date."""

    kind: str = ""
    council: str = ""
    names: NameHistory = field(default_factory=NameHistory)
    from_day: date | None = None
    to_day: date | None = None
    members: Bindings[str] = field(default_factory=Bindings)
    introduced: tuple[Leader, ...] = ()
    """The units that the members put forward as Head or Deputy for a coming season."""
    leadership: Leadership = field(default_factory=Leadership)
    delegations: Delegations = field(default_factory=Delegations)

    # Queries

    def existed_on(self, on: date) -> bool:
        """Return whether the cluster existed on the date `on`."""
        has_begun = self.from_day is not None and self.from_day <= on
        return has_begun and (self.to_day is None or on <= self.to_day)

    def roster(self, on: date) -> tuple[str, ...]:
        """Return the member units on a date, including Head and Deputy, in admission order."""
        return self.members.on(on) if self.to_day is None or on <= self.to_day else ()

    @property
    def memberships(self) -> Bindings[str]:
        """Return all membership periods, truncated at the cluster's dissolution."""
        if self.to_day is None:
            return self.members
        periods = (self.truncated_at_dissolution(b) for b in self.members)
        return Bindings(tuple(b for b in periods if b is not None))

    def truncated_at_dissolution(self, membership: Binding[str]) -> Binding[str] | None:
        """Return a membership period truncated at the cluster's dissolution.

        Returns None if the membership would have begun only after the dissolution.
        """
        last = self.to_day
        if last is None or (membership.to_day is not None and membership.to_day <= last):
            return membership
        return replace(membership, to_day=last) if membership.from_day <= last else None

    def holder(self, role: Leads, on: date, season: str | None = None) -> str | None:
        """Return the code of the unit that is Head or Deputy on a date, or None if there is none.

        With `season`, return the unit in charge of that season, even if its term has run out
        (R-31).
        """
        return self.leadership.holder(role, on, season, self.roster(on))

    def outgoing_season(self, role: Leads, unit: str, on: date) -> str | None:
        """Return the season that an outgoing Head or Deputy still leads while two terms overlap.

        Returns None unless, on the date `on`, a successor's term for another season has begun and
        `unit` is still in charge of its own. Callers use this as the outgoing unit's default
        season.
        """
        running = [
            term.what
            for term in self.leadership.terms
            if term.what.role == role and term.what.season and term.covers(on)
        ]
        latest = self.holder(role, on)
        if latest == unit or all(leader.unit != latest for leader in running):
            return None
        seasons = (
            leader.season for leader in running if self.holder(role, on, leader.season) == unit
        )
        return next(seasons, None)

    def delegations_in_force(
        self, on: date, season: str | None = None, act: str | None = None
    ) -> tuple[Delegation, ...]:
        """Return the Head's delegations to the Deputy that are in force on a date.

        A delegation counts only while both units still hold their roles. `season` and `act` (a
        command's name) narrow the result to the delegations that cover them.
        """

        def is_in_force(delegation: Delegation) -> bool:
            if not delegation.allows(act):
                return False
            if season is not None and delegation.season not in {None, season}:
                return False
            led_season = season or delegation.season
            return (
                self.holder("HEAD", on, led_season) == delegation.head
                and self.holder("DEPUTY", on, led_season) == delegation.deputy
            )

        return tuple(filter(is_in_force, self.delegations.rows.on(on)))

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:  # noqa: C901, PLR0911, PLR0912 — one case per event
        """Apply one event and return the new state."""
        match recorded.facts:
            case ClusterEstablished() as e if self.from_day and e.from_day < self.from_day:
                names = self.names.with_original_name(e.name, e.from_day)
                return replace(self, from_day=e.from_day, names=names)
            case ClusterEstablished() as e:
                return replace(
                    self,
                    kind=e.kind,
                    council=e.council,
                    from_day=e.from_day,
                    names=self.names.with_original_name(e.name, e.from_day),
                )
            case ClusterRenamed() as e:
                return replace(self, names=self.names.with_name(e.name, e.from_day))
            case NameCorrected() as e:
                return replace(self, names=self.names.with_spelling(e.name, e.from_day))
            case ClusterDissolved() as e:
                return replace(self, to_day=e.to_day)
            case MemberAdmitted() as e:
                return replace(
                    self, members=self.members.with_binding(e.unit, e.from_day, e.to_day)
                )
            case MemberLeft() as e:
                return replace(self, members=self.members.with_end_on(e.unit, e.to_day))
            case LeadershipIntroduced() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(self, introduced=(*self.introduced, leader))
            case LeadershipAssigned() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(
                    self, leadership=self.leadership.with_term(leader, e.from_day, e.to_day)
                )
            case LeadershipEnded() as e:
                leader = Leader(e.unit, e.role, e.season)
                return replace(self, leadership=self.leadership.with_end_on(leader, e.to_day))
            case DelegationGranted() as e:
                acts = e.acts or ()
                delegation = Delegation(
                    recorded.position, e.head, e.deputy, e.scope, e.season, acts
                )
                return replace(
                    self,
                    delegations=self.delegations.with_delegation(delegation, e.from_day, e.to_day),
                )
            case DelegationEnded() as e:
                return replace(
                    self, delegations=self.delegations.with_end_on(e.delegation, e.to_day)
                )
            case _:
                return self
