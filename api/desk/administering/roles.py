"""The administrator's pages on people and roles: who holds which, and what each permits.

A "hat" is the organisation and role in which the signed-in user is working.
"""

from datetime import date
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.act_menu import act_groups
from api.desk.forms.sheets import permitted_action
from api.desk.hats import CurrentHat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.rights import granted_role
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import PersonListed, RoleListed, names_now, people
from ledger.questions.organising.officials import official_names
from ledger.tables.headings import normalised_text

router = page_router("/desk/{hat}/roles")

_BY_LEADING = frozenset({role for role in Role if granted_role(role) is not role})
"""Roles that nobody is given: people have them while their unit leads a cluster."""
_ONLY_READ = frozenset({Role.FEED_CONSUMER, Role.INSPECTOR})


class RoleHolder(NamedTuple):
    """A person, and their term in a role at an organisation."""

    person: str
    role: RoleListed


def people_by_name(ledger: Ledger) -> list[PersonListed]:
    """Return everyone who ever had a role, sorted by given name (the last word of the name).

    People without a stored name come first.
    """
    words = {
        code: normalised_text(official.name).split()
        for code, official in official_names(ledger).items()
    }
    return sorted(people(ledger), key=lambda person: words.get(person.person, [])[::-1])


@router.get("")
def people_page(request: Request, ledger: CurrentLedger, hat: CurrentHat) -> Response:
    """Return everybody with the roles that they have today or later, and the roles to be given."""
    permitted_action(hat, "role.grant")
    today = ledger.today()
    return render(
        request,
        "desk/roles.html",
        Page("Người và vai trò"),
        hat=hat,
        names=names_now(ledger),
        people=[
            (person.person, [r for r in person.roles if _has_not_ended(r, today)])
            for person in people_by_name(ledger)
        ],
        roles=[role for role in Role if role not in _BY_LEADING],
        today=today,
    )


@router.get("/{role}")
def role_page(request: Request, ledger: CurrentLedger, hat: CurrentHat, role: Role) -> Response:
    """Return what a role opens and who has it, before it is given to somebody."""
    permitted_action(hat, "role.grant")
    today = ledger.today()
    return render(
        request,
        "desk/role.html",
        Page(role.called(rules_for_wording(ledger).names)),
        hat=hat,
        names=names_now(ledger),
        role=role,
        opens=act_groups(role, scopes=hat.scopes),
        led={
            lead: act_groups(lead, scopes=hat.scopes)
            for lead in Role
            if granted_role(lead) is role and lead is not role
        },
        holders=[
            RoleHolder(person.person, term)
            for person in people_by_name(ledger)
            for term in person.roles
            if term.role is role and _has_not_ended(term, today)
        ],
        only_reads=role in _ONLY_READ,
    )


def _has_not_ended(role: RoleListed, today: date) -> bool:
    return role.to_day is None or role.to_day >= today
