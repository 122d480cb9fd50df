"""The command by which an organisation ("body") objects to a recorded command (phản đối).

It may object to an entry that the council's secretariat made on its behalf, or to an override that
concerns it: a command that overrules another organisation or a settled result. Nothing is voided.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.days import must_not_precede
from ledger.acts.proxy_entry import REPRESENTABLE_ROLES
from ledger.acts.required_fields import Reason
from ledger.acts.rights import LEADS, Right
from ledger.aggregates.objection import Objections
from ledger.inspection.signals.override_list import bodies_concerned
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Position
from ledger.ledger import Ledger
from ledger.questions.inspecting.overrides import changes_by
from ledger.questions.inspecting.proxy_entries import first_of_entry

OBJECTING = REPRESENTABLE_ROLES - {*LEADS} | {Role.INSPECTOR}
"""Inspectors, and the roles for which entries can be made, except a cluster's head and deputy."""


@act(
    "event.object",
    "objections",
    says="Phản đối việc ghi thay, ghi đè",
    records="objection.raised",
    may=tuple(Right(role, "ledger") for role in sorted(OBJECTING)),
    entering="NEVER",
)
def object_to(
    desk: Desk,
    *,
    entry: Annotated[
        Position,
        Called("Việc bị phản đối", "Phản đối không tự hủy việc đã ghi.", 305),
        CodeOf("entry"),
    ],
    reason: Reason = None,
) -> Receipt:
    """Object to the whole act of an event; a head or deputy does so as a member of the unit."""
    journal, body = desk.ledger.journal, desk.mandate.by.body
    last_position, _ = journal.head()
    target = journal.at(entry) if entry <= last_position else None
    position = _objectable_position(desk.ledger, target, body) if target else None
    if target is None or position is None:
        says = f"sự kiện số {entry} không phải việc ghi thay {body} hay ghi đè việc của nơi này"
        raise Refused(says, field="entry")
    # Only a backdated objection is checked: one dated today may be about a future-dated event.
    is_backdated = desk.mandate.on < desk.ledger.today()
    if is_backdated:
        must_not_precede(desk.mandate.on, target, field="on")
    return desk.on(Objections, body).decide(
        lambda objections: objections.object_to(position, reason=reason)
    )


def _objectable_position(ledger: Ledger, event: AnyRecorded, body: str) -> int | None:
    """Return the position under which `body` objects to the command that recorded `event`.

    It is the first one that qualifies, so any event of the command leads to the same objection.
    None if the command was neither entered on behalf of `body`, nor an override that concerns it.
    """
    if event.entered_for == body:
        return first_of_entry(ledger.journal, event)
    overrides = changes_by(ledger.reckoning(), ledger.journal.with_its_act(event))
    positions = (
        override.event.position for override in overrides if body in bodies_concerned(override)
    )
    return min(positions, default=None)
