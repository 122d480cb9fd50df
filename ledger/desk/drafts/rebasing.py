"""Bring a form up to date with the ledger, so that its prefilled values undo nobody's work.

What its author left alone follows the ledger; see `merging`. The form remembers since when it was
overtaken, so its pages can name these changes and ask about those that the author made too.
"""

from collections.abc import Callable, Mapping
from contextlib import suppress

from pydantic import TypeAdapter, ValidationError

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.replaying import PastJournal
from ledger.desk.correcting.wrong_entry import is_correction
from ledger.desk.drafts import reissues
from ledger.desk.drafts.concurrent_changes import is_overtaken_by_its_kind
from ledger.desk.drafts.forms import OVERTAKEN_SINCE, SHOWN, Form, Typed, with_values
from ledger.desk.drafts.merging import Difference, differences, merge_fields
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.prefill import prefill_fields
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger

INITIAL_VALUES: dict[str, Callable[[Ledger, Actor, Mapping[str, str]], Typed]] = {}
"""By command, for hand-made pages that prefill their own: the function that does."""
_FIELDS = TypeAdapter(list[tuple[str, str]])


def new_form(ledger: Ledger, actor: Actor, act: str, place: Mapping[str, str]) -> Typed:
    """Return the initial values of a command's new form."""
    if initial_values := INITIAL_VALUES.get(act):
        return initial_values(ledger, actor, place)
    return prefill_fields(ACTIONS[act], Choices(ledger, actor, ACTIONS[act], place), place)


def rebase_form(ledger: Ledger, form: Form) -> Form:
    """Return a form with today's criterion codes and the others' changes; itself without any."""
    head, _ = ledger.journal.head()
    fields = reissues.follow_criteria(ledger, form)
    if versions := _then_and_now(ledger, form, form.opened_position):
        old_fields, new_fields = versions
        fields = merge_fields(
            old_fields, fields or form.typed, new_fields, adds=ACTIONS[form.act].offer.restates
        )
        fields = with_values(fields, {OVERTAKEN_SINCE: str(form.settled_position)})
        return form._replace(typed=fields, opened_position=head)
    if fields is None:
        return form
    issued_at = reissues.last_criteria_change(ledger, form.act, form.place)
    return form._replace(typed=fields, opened_position=issued_at)


def ledger_differences(ledger: Ledger, form: Form) -> list[Difference]:
    """Return what the ledger has changed in a rebased form since its author last settled it."""
    if form.settled_position == form.opened_position:
        return []
    old_fields, new_fields = _then_and_now(ledger, form, form.settled_position) or ((), ())
    return differences(old_fields, form.typed, new_fields, adds=ACTIONS[form.act].offer.restates)


def _then_and_now(ledger: Ledger, form: Form, position: int) -> tuple[Typed, Typed] | None:
    """Return a new form's values at `position` and now; None if they do not differ.

    A command with the field `seen` tells by itself which of its figures have moved.
    """
    if not position or form.act not in ACTIONS or is_correction(form.typed):
        return None
    if reissues.has_field(form.act, SEEN) or not is_overtaken_by_its_kind(ledger, form, position):
        return None
    past = PastJournal(ledger, upto=position)
    past.cursor = (LAST_POSITION, 0)
    place = {**{name: value for name, value in form.typed if name == "on_behalf_of"}, **form.place}
    try:
        old_fields, new_fields = (
            new_form(source, form.by, form.act, place) for source in (past.ledger, ledger)
        )
    except Refused, Unknown:  # the form's subject is gone, which its page says
        return None
    if position == form.settled_position:
        with suppress(KeyError, ValidationError):
            old_fields = _FIELDS.validate_json(dict(form.typed)[SHOWN])
    form_then = form._replace(id="", typed=old_fields, opened_position=position)
    old_fields = reissues.follow_criteria(ledger, form_then) or old_fields
    old_fields = [field for field in old_fields if field[0] != reissues.REMARK]
    adds = ACTIONS[form.act].offer.restates
    return (
        (old_fields, new_fields)
        if differences(old_fields, old_fields, new_fields, adds=adds)
        else None
    )
