"""Decide whether a write API key ("acting pass") has lapsed, though not expired or revoked.

The person must have held the role without a break since the pass was issued; getting it
again does not revive the pass. For a head or deputy, the unit must also have led the cluster
on each of those days. Unlinking any of the person's accounts ends the pass. A pass issued
in trial mode, without credentials, ends when that mode does (see `person_choice.py`).
"""

from datetime import date, timedelta

from ledger.accounts import person_choice
from ledger.acts.rights import LEADS, granted_role
from ledger.aggregates.account import Accounts, AccountUnlinked
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.reading_pass import PassIssued
from ledger.aggregates.role_binding import HeldRole, RoleBinding
from ledger.kernel.actors import Actor
from ledger.kernel.events import Recorded
from ledger.ledger import Ledger
from ledger.questions.organising.present_roles import work_context


def has_lapsed(ledger: Ledger, issue_event: Recorded[PassIssued]) -> bool:
    """Return whether an acting pass has lost its role, an account of its person, or its trial."""
    if not issue_event.facts.acting:
        return False
    accounts = ledger.journal.history(Accounts.stream_id(issue_event.by.person))
    return (
        any(
            isinstance(event.facts, AccountUnlinked) and event.position > issue_event.position
            for event in accounts
        )
        or bool(issue_event.facts.on_trial and person_choice.has_ended(ledger))
        or not has_held_role_since(ledger, issue_event.by, issue_event.on, issue_event.position)
    )


def has_held_role_since(ledger: Ledger, actor: Actor, first_day: date, position: int) -> bool:
    """Return whether a role was held without a break from a day until today.

    Every version of the person's roles since `position` must say so. Thus neither a backdated grant
    nor an ending that is taken back revives a pass. A head's or deputy's unit must also have held
    that post in its cluster on each of those days.
    """
    today = ledger.today()
    held_role = HeldRole(actor.body, granted_role(actor.role))
    stream = RoleBinding.stream_id(actor.person)
    history = ledger.journal.history(stream)
    first_version = sum(event.position <= position for event in history)
    for version in range(first_version, len(history) + 1):
        bindings = RoleBinding.folded(stream, history[:version]).bindings
        if not any(
            binding.what == held_role and binding.covers(first_day) and binding.covers(today)
            for binding in bindings
        ):
            return False
    if actor.role not in LEADS:
        return True
    days = [first_day + timedelta(n) for n in range((today - first_day).days + 1)]
    for role in work_context(ledger, actor.person, today).roles:
        if (role.body, role.role) == (actor.body, actor.role) and role.cluster:
            cluster = ledger.state(Cluster, role.cluster)
            for season in role.seasons:
                if all(
                    cluster.holder(LEADS[actor.role], day, season) == actor.body for day in days
                ):
                    return True
    return False
