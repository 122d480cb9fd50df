"""Find on whose behalf the council's secretariat can enter a command (ghi thay).

The secretariat (the standing body) types in what another organisation (body) did, from that
organisation's paper, a source document. A form names the organisation by its code; where it
can act in several roles, as `BODY:ROLE`. A place is the codes in the command's URL path.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import UTC, datetime, timedelta

from ledger.acts.act import Action
from ledger.acts.custom_regulations import rights_in
from ledger.acts.policy import TABLE
from ledger.acts.proxy_entry import DOCUMENT_FIELDS, rights_by_role, rights_open_to_proxy
from ledger.acts.rights import LEADS, Right
from ledger.acts.scope import Scope, resolve
from ledger.aggregates.body import BodyKind
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import ReviewCompleted
from ledger.kernel.actors import Actor, Role
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.questions.organising.directory import bodies_of_kinds, names_now
from ledger.questions.organising.present_roles import leader_title
from ledger.questions.plain_words import role_with_workplace

_AT_ONE_SITTING = timedelta(hours=12)
_POINT_CHANGE_TOPICS = frozenset({"scorecard.criterion-adjusted", "scorecard.reprimand-applied"})
_LAST_ENTRY_POSITION = (
    "select max(at_position) from reading.event where behalf = %s and person = %s"
)


def representable_bodies(
    ledger: Ledger, actor: Actor, act: str, place: Mapping[str, str]
) -> dict[str, str]:
    """Return the names of those for whom a role can enter an act, the likeliest first."""
    if actor.role is not Role.STANDING_BODY:
        return {}
    today = ledger.today()
    scope = replace(resolve(ledger, place, today, strict=False), act=act)
    rights = rights_open_to_proxy(TABLE[act], rights_in(scope, act))
    day = scope.day(today)
    names = names_now(ledger) if rights else {}
    labels = {}
    for body in dict.fromkeys(body for right in rights for body in _bodies(ledger, right, scope)):
        roles = rights_by_role(ledger, rights, actor.person, body, day, scope)
        for role in roles:
            title = role.called(scope.rules.names)
            if role in LEADS and scope.cluster_state:
                title = leader_title(scope.cluster_state, LEADS[role])
            name = names.get(body, body)
            label = role_with_workplace(title, name) if role in LEADS or len(roles) > 1 else name
            labels[f"{body}:{role.value}" if len(roles) > 1 else body] = label
    return labels


def _bodies(ledger: Ledger, right: Right, scope: Scope) -> Iterator[str]:
    """Yield the bodies that may hold a right here, as candidates to act on behalf of."""
    cluster, day = scope.cluster_state, scope.day(ledger.today())
    if right.role is Role.COUNCIL:
        yield from filter(None, [scope.council])
    elif right.role and right.role in LEADS:
        yield from filter(None, [cluster and cluster.holder(LEADS[right.role], day, scope.season)])
    elif right.role is Role.MEMBER:
        yield from filter(None, [scope.unit])
        yield from cluster.roster(day) if cluster and right.scope == "cluster" else ()
    else:
        kinds = [kind for kind in BodyKind if right.role and kind.value == right.role.value]
        yield from bodies_of_kinds(ledger, kinds or [BodyKind.OTHER])


def last_source(ledger: Ledger, actor: Actor, body: str, act: Action) -> DocumentRef | None:
    """Return the source document of the actor's last entry for `body`, if it likely applies again.

    One set of minutes usually covers several steps of a review. Return None if that entry is
    over 12 hours old, cited its own document, was a member's letter on a dispute, or
    completed the review while `act` changes points.
    """
    [(position,)] = ledger.rows(_LAST_ENTRY_POSITION, (body, actor.person))
    if position is None:
        return None
    events = ledger.journal.with_its_act(last := ledger.journal.at(position))
    cited_own_document = any(
        last.source == getattr(event.facts, field_name, None)
        for event in events
        for field_name in DOCUMENT_FIELDS
    )
    is_recent = abs(datetime.now(UTC) - last.recorded_at) < _AT_ONE_SITTING
    completed_review = any(isinstance(event.facts, ReviewCompleted) for event in events)
    is_letter = Dispute.owns(last.stream) and last.author.role is Role.MEMBER
    is_spent = (
        cited_own_document
        or is_letter
        or (completed_review and not _POINT_CHANGE_TOPICS.isdisjoint(act.records))
    )
    return last.source if is_recent and not is_spent else None
