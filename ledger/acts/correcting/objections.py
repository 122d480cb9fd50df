"""The act by which a body objects to an entry made for it, or to an override (phản đối)."""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.days import must_not_precede
from ledger.acts.needed import Reason
from ledger.acts.rights import LEADS, Right
from ledger.acts.standing_in import REPRESENTABLE
from ledger.aggregates.objection import Objections
from ledger.inspection.signals.override_list import bodies_concerned
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Role
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Refused
from ledger.kernel.values import Position
from ledger.questions.inspecting.entries import first_of_entry
from ledger.questions.inspecting.overrides import changes_by

OBJECTING = REPRESENTABLE - {*LEADS} | {Role.INSPECTOR}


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
    target = journal.at(entry) if entry <= journal.head()[0] else None
    first = first_of_entry(journal, target) if target and target.entered_for == body else None
    if target and first is None:
        overrides = changes_by(desk.ledger.reckoning(), journal.with_its_act(target))
        first = min(
            (o.event.position for o in overrides if body in bodies_concerned(o)), default=None
        )
    if target is None or first is None:
        says = f"sự kiện số {entry} không phải việc ghi thay {body} hay ghi đè việc của nơi này"
        raise Refused(says, field="entry")
    if desk.mandate.on < desk.ledger.today():  # today will do, also for an act dated ahead
        must_not_precede(desk.mandate.on, target, field="on")
    return desk.on(Objections, body).decide(lambda o: o.object_to(first, reason=reason))
