"""Sheets (bảng): hand-made pages with many rows, for the commands that fill most of a season.

Any other command has a slip, a form generated from its model. A sheet is submitted, checked and
recorded in the same way; it only shows its form beside what the ledger knows. A `hat` is the user's
current role, `place` holds a command's path parameters, and `Typed` is a form's raw input.
"""

from collections.abc import Callable, Mapping
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.desk.drafts import ownership, shared, uploads
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.drafts.rebasing import new_form
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.refusals import NotAllowed
from ledger.ledger import Ledger
from ledger.questions.organising.leadership import future_term_note


class ActSheet(NamedTuple):
    """A command's hand-made page: its path below the role's URL, and the function that draws it."""

    path: str
    draw: Callable[[Request, Ledger, Hat, Form, FormInput], Response]
    normalise: Callable[[Typed], Typed] = list
    """Normalises submitted values before they are stored, such as by dropping unchanged rows."""
    verbatim: tuple[str, ...] = ()
    """Fields that the sheet writes itself; they reach the act with their spaces and line ends."""


OPEN_CRITERION = "open:"
"""Begins the value of a button that saves the sheet and opens another criterion."""
SHEETS: dict[str, ActSheet] = {}
"""The sheets by command name. Each sheet's module registers itself here when imported."""


def permitted_action(hat: Hat, act: str) -> Action:
    """Return a command's definition. Raises NotAllowed if this role may not submit it."""
    action = ACTIONS[act]
    if not hat.rights(act):
        raise NotAllowed(f"quy định đang áp dụng không có việc «{action.says}»")
    if not (hat.may(act) or hat.may_enter(act)):
        roles = "; ".join(dict.fromkeys(right.viet for right in hat.rights(act)))
        raise NotAllowed(f"việc «{action.says}» là của: {roles}")
    return action


def stored_form_data(ledger: Ledger, form: Form) -> FormInput:
    """Return a form's values with its uploaded files; an unsaved form has no files."""
    return FormInput(form.typed, files=uploads.list_uploads(ledger, form) if form.id else [])


def shared_or_new_form(ledger: Ledger, hat: Hat, act: str, place: Mapping[str, str]) -> Form:
    """Return the shared draft of a command for these path parameters, or a new, unsaved form.

    Raises NotAllowed if the role is not responsible for the unit or cluster in `place`.
    """
    action = permitted_action(hat, act)
    owner = ownership.owner(ledger, hat.actor, act, place)
    if owner is None:
        says = f"việc «{action.says}» ở đây không thuộc vai trò đang dùng"
        raise NotAllowed(says + future_term_note(ledger, hat.actor, place))
    if waiting := shared.pending_form(ledger, owner, act, place):
        return waiting._replace(by=hat.actor)
    inputs = new_form(ledger, hat.actor, act, place)
    cut, head = ledger.cut(None)
    return Form(
        "", hat.actor, act, place, inputs, 0, head.recorded_at, None, cut.position, owner=owner
    )
