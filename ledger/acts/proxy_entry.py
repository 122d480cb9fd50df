"""Authorise a command, including one that a clerk enters on another body's behalf (ghi thay).

The council's secretariat ("standing body") can enter another organisation's ("body's")
command from that organisation's document ("paper"). This is one rule for all commands
(ADR 53). The command is decided as if the represented body had submitted it, so rights,
locks and conflicts of interest are that body's. The metadata (`Mandate`) also names the clerk.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any

from ledger.acts.policy import (
    Credentials,
    PolicyRow,
    councils_served,
    matching_right,
    represented_body,
    require,
    require_current_role,
)
from ledger.acts.rights import LEADS, REGISTRY, Right
from ledger.acts.scope import Scope
from ledger.aggregates.body import Body, BodyKind
from ledger.aggregates.council import Council
from ledger.aggregates.role_binding import OFFICE_ROLES_OPEN_TO_UNITS
from ledger.aggregates.unit import Unit
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.bilingual import both
from ledger.kernel.refusals import Faults, NotAllowed, Refused
from ledger.kernel.values import DocumentRef, viet_day
from ledger.ledger import Ledger
from ledger.questions.organising.directory import standing_bodies, units_as_offices

REPRESENTABLE_ROLES = frozenset(Role) - {
    Role.ADMIN, Role.INSPECTOR, Role.FEED_CONSUMER, Role.STANDING_BODY,
}  # fmt: skip
DOCUMENT_FIELDS = ("minutes", "document")
"""Request fields that can cite a document; the first one filled in is the default `source`."""


def rights_open_to_proxy(row: PolicyRow, may: Sequence[Right]) -> tuple[Right, ...]:
    """Return the rights in `may` that the secretariat can exercise on their holders' behalf."""
    return () if row.entering == "NEVER" else tuple(r for r in may if r.role in REPRESENTABLE_ROLES)


def rights_by_role(
    ledger: Ledger, may: tuple[Right, ...], person: str, body: str, on: date, scope: Scope
) -> dict[Role, Right]:
    """Map each role in which `body` could submit the command on that date to its right.

    SCORER is included only if the body has no other role with such a right.
    """
    standing = standing_bodies(ledger, on)
    serves = councils_served(ledger, body, on, standing)
    rights = {}
    for role in ledger.remembered(("roles at", body), partial(_roles_at, ledger, body)):
        actor = Actor(person=person, body=body, role=role)
        of_body = () if role in {*LEADS, Role.MEMBER, Role.COUNCIL} else serves
        if right := matching_right(may, actor, on, scope, standing, of_body):
            rights[role] = right
    return {role: right for role, right in rights.items() if role is not Role.SCORER} or rights


def _roles_at(ledger: Ledger, body: str) -> list[Role]:
    """Return the roles that people of a body, a unit or a council can have."""
    if ledger.state(Council, body).name:
        return [Role.COUNCIL]
    if kind := ledger.state(Body, body).kind:
        return [*(role for role in REPRESENTABLE_ROLES if role.value == kind.value), Role.SCORER]
    if not ledger.state(Unit, body).from_day:
        return []
    offices = (
        role
        for role in sorted(OFFICE_ROLES_OPEN_TO_UNITS & REPRESENTABLE_ROLES)
        if role is not Role.SCORER
    )
    office_roles = (
        role for role in offices if body in units_as_offices(ledger, [BodyKind(role.value)])
    )
    return [*LEADS, Role.MEMBER, *office_roles, Role.SCORER]


def authorise(
    ledger: Ledger,
    row: PolicyRow,
    may: tuple[Right, ...],
    mandate: Mandate,
    scope: Scope,
    fields: Mapping[str, Any],
) -> Mandate:
    """Check the author's permission, and return the metadata under which the command runs.

    The author's own right is tried first. That includes a right to record for certain bodies,
    which needs no source document. Failing that, a secretariat clerk acts as the named body.
    Raises `NotAllowed`, saying who may submit the command, or `Refused` if the represented body
    or role does not fit. `check_source_document` checks the source document.
    """
    submitter, on, named_body = mandate.by, mandate.on, mandate.on_behalf_of
    proxy_rights = rights_open_to_proxy(row, may) if submitter.role is Role.STANDING_BODY else ()
    body_rights = (
        rights_by_role(ledger, proxy_rights, submitter.person, named_body, on, scope)
        if named_body and proxy_rights
        else {}
    )
    try:
        behalf_code = _behalf_by_own_right(ledger, row, may, mandate, scope)
    except (NotAllowed, Refused) as refusal:
        if named_body and body_rights:
            role = _represented_role(mandate, body_rights, scope)
            author = Actor(person=submitter.person, body=named_body, role=role)
            return _represented_mandate(
                ledger, row, mandate, scope, fields, author, body_rights[role]
            )
        is_proxy_only = proxy_rights and all(right.role is not submitter.role for right in may)
        if not is_proxy_only:
            raise
        if named_body:
            holder_names = ", ".join(
                dict.fromkeys(right.describe(scope.rules.names) for right in proxy_rights)
            )
            raise NotAllowed(
                both(
                    f"«{row.says}» là việc của {holder_names}; ngày {viet_day(on)} "
                    f"{named_body} không có quyền đó ở "
                    f"đây, nên không ghi thay {named_body} được",
                    f"{named_body} may not do this on {on}, so nobody can enter it on its behalf.",
                ),
                under=row.clause,
                field="on_behalf_of",
            ) from refusal
        if Credentials.of(ledger, submitter, ledger.today()).right((REGISTRY,), scope):
            raise NotAllowed(
                both(
                    f"{refusal.says}; để ghi theo văn bản của nơi đã làm, hãy "
                    "nêu nơi đó ở «Ghi thay»"
                    + _example_bodies(ledger, proxy_rights, mandate, scope),
                    "The secretariat can only enter this for the body that did it. Name that "
                    "body in on_behalf_of, and its document in source.",
                ),
                under=refusal.under,
                field="on_behalf_of",
                code="required-here",
            ) from refusal
        raise
    if named_body is None or submitter.role is not Role.STANDING_BODY:
        _refuse_proxy_fields(mandate)
        return replace(mandate, on_behalf_of=behalf_code)
    if not mandate.represented and len(body_rights) != 1:
        return mandate
    return replace(mandate, represented=_represented_role(mandate, body_rights, scope))


def _refuse_proxy_fields(mandate: Mandate) -> None:
    """Raise `Refused` if a field is set that only a clerk who acts for others may send."""
    for name in ("represented", "source"):
        if getattr(mandate, name):
            says = both(
                f"chỉ nêu khi {Role.STANDING_BODY.viet} ghi thay và nêu nơi được ghi thay",
                "Only the secretariat sends this, together with on_behalf_of.",
            )
            raise Refused(says, field=name)


def _example_bodies(ledger: Ledger, may: tuple[Right, ...], mandate: Mandate, scope: Scope) -> str:
    """Return in Vietnamese those of an act's unit, head and council that may submit it."""
    person, on, cluster = mandate.by.person, mandate.on, scope.cluster_state
    candidates = (
        scope.unit,
        cluster.holder("HEAD", on, scope.season) if cluster else None,
        scope.council,
    )
    entitled_bodies = [
        candidate
        for candidate in dict.fromkeys(candidates)
        if candidate and rights_by_role(ledger, may, person, candidate, on, scope)
    ]
    return f", như {' hoặc '.join(entitled_bodies)}" if entitled_bodies else ""


def _behalf_by_own_right(
    ledger: Ledger, row: PolicyRow, may: tuple[Right, ...], mandate: Mandate, scope: Scope
) -> str | None:
    """Check the author's own right, and return the body that they act for, or None.

    Raises `NotAllowed` without such a right, and `Refused` if `on_behalf_of` does not fit it.
    """
    right = require(ledger, row.says, row.clause, may, mandate.by, mandate.on, scope)
    if mandate.on != ledger.today():
        require_current_role(ledger, mandate.by)
    return represented_body(ledger, right, mandate.by, mandate.on, scope, mandate.on_behalf_of)


def _represented_role(mandate: Mandate, body_rights: Mapping[Role, Right], scope: Scope) -> Role:
    """Return the role that is represented: the named one, or the only one that fits."""
    role = mandate.represented or (next(iter(body_rights)) if len(body_rights) == 1 else None)
    if role not in body_rights or role is None:
        roles = "; ".join(
            f"{option.value} ({option.called(scope.rules.names)})" for option in body_rights
        )
        raise Refused(
            both(
                f"phải nêu {mandate.on_behalf_of} làm việc này với tư cách nào: {roles}",
                f"Say in which role {mandate.on_behalf_of} did this.",
            )
            if body_rights
            else both(
                f"{mandate.on_behalf_of} không có vai trò nào trong việc này; hãy để trống",
                f"{mandate.on_behalf_of} has no role in this act. Omit this field.",
            ),
            field="represented",
            expected=tuple(option.value for option in body_rights),
        )
    return role


def _represented_mandate(
    ledger: Ledger,
    row: PolicyRow,
    mandate: Mandate,
    scope: Scope,
    fields: Mapping[str, Any],
    author: Actor,
    right: Right,
) -> Mandate:
    """Return the mandate of the represented body; the clerk must be in office today."""
    clerk = mandate.by
    require(ledger, f"Ghi thay: {row.says}", None, (REGISTRY,), clerk, ledger.today(), scope)
    behalf_code = represented_body(
        ledger, right._replace(behalf=None), author, mandate.on, scope, None
    )
    papers = (mandate.source, *map(fields.get, DOCUMENT_FIELDS))
    source = next((paper for paper in papers if isinstance(paper, DocumentRef)), None)
    return replace(mandate, by=author, clerk=clerk, on_behalf_of=behalf_code, source=source)


def check_source_document(
    faults: Faults, row: PolicyRow, mandate: Mandate, fields: Mapping[str, Any]
) -> None:
    """Add an error if a clerk enters a command for others without the required source document.

    The council's commands and a deputy's confirmations also need the signed file, because
    nobody else has reviewed them.
    """
    if mandate.clerk is None:
        return
    paper: DocumentRef | None = mandate.source
    faults.require_justification(
        paper,
        both(
            "ghi thay thì phải dẫn văn bản của nơi đã làm việc này",
            "An act entered for another body must cite that body's document.",
        ),
        field="source",
    )
    confirms = row.entering == "FILE" or fields.get("with_deputy")
    if paper and (confirms or mandate.by.role is Role.COUNCIL):
        name = next((name for name in DOCUMENT_FIELDS if fields.get(name) == paper), "source")
        subject = "xác nhận của cụm, khối phó" if confirms else "việc của Hội đồng"
        faults.check(
            paper.file,
            both(
                f"ghi thay {subject} thì phải kèm bản đã ký",
                "Attach the signed copy: upload it to /v1/files, and cite its sha256 in the "
                "document.",
            ),
            path=(name, "file"),
            code="required-here",
        )
