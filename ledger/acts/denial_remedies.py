"""Suggest on the command line how a command that was denied could be submitted.

There are three remedies: submit it as another person (`--as`), have a clerk of the
council's secretariat (`STANDING_BODY`) enter it on behalf of an organisation, or have an
administrator grant the missing role. A "body" is an organisation, except in the parameter
`body`, which is the request body. `may` lists the rights of which any one permits the command,
and `scope` is what the command concerns: its season, unit, cluster and council.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from datetime import date
from itertools import islice

from pydantic import BaseModel

from ledger.acts.act import Action, resolve_scope
from ledger.acts.custom_regulations import adapted_rights
from ledger.acts.default_day import with_default_day
from ledger.acts.policy import TABLE, Credentials, holds_role, matching_right
from ledger.acts.proxy_entry import rights_by_role, rights_open_to_proxy
from ledger.acts.rights import LEADS, REGISTRY, Right, granted_role
from ledger.acts.scope import Scope
from ledger.aggregates.role_binding import RoleBinding
from ledger.english.phrases import phrase
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds

_MOST_AUTHORS = 3


def remedies(
    ledger: Ledger,
    action: Action,
    path: Mapping[str, str],
    body: BaseModel,
    denied_actor: Actor,
    command: Callable[..., str],
) -> Iterator[str]:
    """Yield a message for each way to get permission for a denied command.

    Only permissions are checked, not the command's other rules. `command` builds a command
    line from its arguments.
    """
    path_values = action.parse_path(path)
    today = ledger.today()
    fields = dict(with_default_day(ledger, action.name, path_values, body)[0])
    day = fields["on"] or today
    scope = resolve_scope(action, ledger, path_values, fields, Mandate(by=denied_actor, on=day))
    scope = replace(scope, act=action.name)
    scope = replace(scope, unit=scope.unit or fields.get("unit"))
    may = adapted_rights(scope, action.name)
    actors = [*_actors_today(ledger)]
    able = (actor for actor in actors if any(right.role in {actor.role, None} for right in may))
    able = (actor for actor in able if Credentials.of(ledger, actor, day).right(may, scope))
    for actor in islice((actor for actor in able if actor != denied_actor), _MOST_AUTHORS):
        yield phrase("Người có quyền này: --as {author}", author=_as_option_value(actor))
    clerks = (actor for actor in actors if actor.role is Role.STANDING_BODY)
    clerks = (
        actor for actor in clerks if Credentials.of(ledger, actor, today).right((REGISTRY,), scope)
    )
    if (proxy_rights := rights_open_to_proxy(TABLE[action.name], may)) and (
        clerk := next(clerks, None)
    ):
        for code in _related_bodies(denied_actor, day, scope):
            if rights_by_role(ledger, proxy_rights, clerk.person, code, day, scope):
                yield phrase(
                    "Ghi thay theo văn bản: --as {clerk} --on-behalf-of {body} --source VĂN_BẢN",
                    clerk=_as_option_value(clerk), body=code,
                )  # fmt: skip
                break
    administrator = next((actor for actor in actors if actor.role is Role.ADMIN), None)
    if administrator and (grantee := _role_to_grant(ledger, may, denied_actor, day, scope)):
        grant = command(
            "role", "grant", grantee.person, grantee.body, granted_role(grantee.role).value,
            "--from", str(day), "--as", _as_option_value(administrator),
        )  # fmt: skip
        yield phrase(
            "Để ghi với --as {author}, hãy giao vai trò: {grant}",
            author=_as_option_value(grantee), grant=grant,
        )  # fmt: skip


def _role_to_grant(
    ledger: Ledger, may: tuple[Right, ...], denied_actor: Actor, day: date, scope: Scope
) -> Actor | None:
    """Return an organisation and role that would permit the denied person's command, or None.

    The result is an `Actor` for that person, in a role that they do not hold yet. The
    organisation and role that they named are tried first, then the command's unit, its
    cluster's head and its council.
    """
    credentials = Credentials.of(ledger, denied_actor, day)
    fits = matching_right(
        may, denied_actor, day, scope, credentials.standing_bodies, credentials.served_councils
    )
    if fits and denied_actor.role in {Role.STANDING_BODY, Role.INSPECTOR}:
        return None if holds_role(ledger, denied_actor, day) else denied_actor
    for body in _related_bodies(denied_actor, day, scope):
        roles = rights_by_role(ledger, may, denied_actor.person, body, day, scope)
        for role in sorted(roles, key=lambda role: role is not denied_actor.role):
            candidate = Actor(person=denied_actor.person, body=body, role=role)
            if not holds_role(ledger, candidate, day):
                return candidate
    return None


def _related_bodies(denied_actor: Actor, day: date, scope: Scope) -> Iterator[str]:
    head = scope.cluster_state.holder("HEAD", day, scope.season) if scope.cluster_state else None
    return filter(None, (denied_actor.body, scope.unit, head, scope.council))


def _as_option_value(actor: Actor) -> str:
    return f"{actor.person}:{actor.body}:{actor.role.value}"


def _actors_today(ledger: Ledger) -> Iterator[Actor]:
    """Yield every person in each role they hold today; a unit's member also as head and deputy."""
    for person, roles in ledger.states(RoleBinding).items():
        for held_role in roles.roles_on(ledger.today()):
            for role in (held_role.role, *(LEADS if held_role.role is Role.MEMBER else ())):
                yield Actor(person=person, body=held_role.body, role=role)


def default_on_behalf_of(ledger: Ledger, action: Action, role: Role) -> str | None:
    """Return the default for `on_behalf_of`, or None.

    There is one if `role` must name an organisation of certain kinds for this command, and
    exactly one such organisation is registered.
    """
    match [right.behalf for right in action.may if right.role is role]:
        case [behalf] if behalf and behalf.required and behalf.kinds and not behalf.allows_council:
            bodies = [*bodies_of_kinds(ledger, behalf.kinds)]
            return bodies[0] if len(bodies) == 1 else None
    return None
