"""Refilling (điền lại): rebuild a command's form values from the events that it recorded.

A correction starts from this form. If somebody else corrects the same entry while the form
is open, `rebase_correction` merges the two sets of changes. An «act» is a command, and
`place` holds its path parameters. A clerk may enter a command on behalf of another
organisation, whose role is then `represented`, citing a `source` document. An entry is the
events of one command; `DERIVED` events are those that the ledger added by itself.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.acts.correcting.requests import (
    RequestValues,
    acts_that_record,
    lead_event,
    request_of,
)
from ledger.acts.correcting.void_cascade import DERIVED
from ledger.acts.custom_regulations import rights_in
from ledger.acts.policy import TABLE
from ledger.acts.proxy_entry import DOCUMENT_FIELDS, rights_by_role, rights_open_to_proxy
from ledger.acts.rights import LEADS
from ledger.acts.scope import scope_of
from ledger.desk.correcting.targets import entry_then_and_now
from ledger.desk.correcting.wrong_entry import POSITION, WHOLE
from ledger.desk.drafts.forms import OVERTAKEN_SINCE, Form, Typed, with_values
from ledger.desk.drafts.merging import Difference, differences, merge_fields
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.effective_dates import without_days_derived
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.on_behalf import representable_bodies
from ledger.desk.forms.request_body import typed_fields
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.awarding.party_basis import units_covered


class RefilledForm(NamedTuple):
    """A rebuilt form: the command's name, its path parameters, and its field values."""

    act: str
    place: Mapping[str, str]
    typed: Typed


def act_that_records(hat: Hat, events: Sequence[AnyRecorded]) -> Action | None:
    """Return the command by which a role records such events; None if none, as for an upload."""
    direct_events = _without_derived(events)
    if not direct_events:
        return None
    actions = acts_that_record(direct_events)  # the best fit comes first
    lead = lead_event(direct_events)
    represented_role = lead.represented if lead.source else None
    clerk_actions = [
        action
        for action in actions
        if hat.may_enter(action.name) and _grants_right_to(action, represented_role)
    ]
    allowed_actions = clerk_actions or [action for action in actions if hat.may(action.name)]
    first, last = direct_events[0], direct_events[-1]
    # No form is offered for an entry that begins one stream and ends in another.
    if first.facts.begins and first.stream != last.stream:
        return None
    return next(iter(allowed_actions), None)


def _without_derived(events: Sequence[AnyRecorded]) -> list[AnyRecorded]:
    return [event for event in events if not isinstance(event.facts, DERIVED)]


def _grants_right_to(action: Action, role: Role | None) -> bool:
    return any(right.role is role for right in action.may)


def refill_form(
    ledger: Ledger, hat: Hat, action: Action, events: Sequence[AnyRecorded]
) -> RefilledForm:
    """Return a command's form, filled in from its events, as the start of a correction.

    `hat` is the user and the role in which they act now. Values that the ledger filled in by
    default are left blank, so that they are derived again from the corrected input.
    """
    direct_events = _without_derived(events)
    values = request_of(ledger, action, direct_events)
    lead = lead_event(direct_events)  # it has the command's author, date and document
    values["on_behalf_of"] = lead.on_behalf_of if _was_party_typed(hat, action, lead) else None
    # `source` defaults to the command's own minutes or document; leave it blank if it is that.
    own_documents = [
        values.get(name) for name in DOCUMENT_FIELDS if name in action.body.model_fields
    ]
    values["source"] = None if lead.source in own_documents else lead.source
    values["represented"] = None
    place = {name: str(values.get(name, "")) for name in action.parameters}
    if lead.represented:
        cluster_place = {"cluster": values["cluster"], **place} if values["cluster"] else place
        body_and_role = f"{lead.on_behalf_of}:{lead.represented.value}"
        # Add the role if today's form offers that choice, or if the body alone was ambiguous then.
        was_ambiguous = _had_several_roles(ledger, hat, action, lead)
        offered_choices = representable_bodies(ledger, hat.actor, action.name, cluster_place)
        if body_and_role in offered_choices or was_ambiguous:
            values["on_behalf_of"] = body_and_role
    if "as_of" in vars(lead.facts):
        _clear_default_covers(ledger, values, as_of=vars(lead.facts)["as_of"])
    # If `seen` (for optimistic concurrency) is required, it gets the current party rating.
    if (seen_field := action.body.model_fields.get(SEEN)) and seen_field.is_required():
        values[SEEN] = Choices(ledger, hat.actor, action, place).present_rating
    inputs = [*typed_fields(action.body, values)]
    return RefilledForm(action.name, place, without_days_derived(action.name, inputs))


def _was_party_typed(hat: Hat, action: Action, event: AnyRecorded) -> bool:
    """Return whether an event's `on_behalf_of` was typed into the form, rather than derived.

    An entry for a cluster's head or deputy (`LEADS`) names them only if it cites a source.
    """
    may_act_for_others = any(
        right.behalf for right in hat.rights(action.name) if right.role is hat.actor.role
    )
    return (may_act_for_others and event.represented not in LEADS) or bool(event.source)


def _had_several_roles(ledger: Ledger, hat: Hat, action: Action, event: AnyRecorded) -> bool:
    """Return whether, on an event's date, its author had several roles that allow the command."""
    scope = replace(scope_of(ledger, event, event.on), act=action.name)
    rights = rights_open_to_proxy(TABLE[action.name], rights_in(scope, action.name))
    roles = rights_by_role(ledger, rights, hat.actor.person, event.author.body, event.on, scope)
    return len(roles) > 1


def _clear_default_covers(ledger: Ledger, values: RequestValues, *, as_of: date) -> None:
    """Blank the units that a party organisation's rating `covers`, where they are the default.

    They then follow the organisation if that is corrected. A form has one rating or rows of them.
    """
    for rating in (values, *values.get("ratings", ())):
        default_units = units_covered(ledger, rating.get("organisation"), as_of)
        if {*rating.get("covers", ())} == default_units:
            rating["covers"] = ()


def rebase_correction(ledger: Ledger, form: Form) -> Form:
    """Rebase a correction form onto the current version of an entry that was replaced meanwhile.

    The form keeps its author's changes and takes the rest from that version, so that it does
    not undo the other correction. Raises Refused if the entry was voided.
    """
    head, _ = ledger.journal.head()
    position, old_form, new_form = _then_and_now(ledger, form, form.opened_position)
    notes = {POSITION: str(position), OVERTAKEN_SINCE: str(form.settled_position)}
    return form._replace(
        place=new_form.place if form.place == old_form.place else form.place,
        typed=with_values(merge_fields(old_form.typed, form.typed, new_form.typed), notes),
        opened_position=head,
    )


def correction_differences(ledger: Ledger, form: Form) -> list[Difference]:
    """Return what others have corrected in the entry of a rebased form. Raises Refused if void."""
    _, old_form, new_form = _then_and_now(ledger, form, form.settled_position)
    return differences(old_form.typed, form.typed, new_form.typed)


def _then_and_now(
    ledger: Ledger, form: Form, seen_at: int
) -> tuple[int, RefilledForm, RefilledForm]:
    """Return the present position of a correction's entry, and its form at `seen_at` and now."""
    values, action = dict(form.typed), ACTIONS[form.act]
    hat = Hat(form.by).for_season(form.place.get("season"))
    position, seen_events, current_events = entry_then_and_now(
        ledger, int(values[POSITION]), seen_at, whole_act=values.get(WHOLE) == "1"
    )
    old_form = refill_form(ledger, hat, action, seen_events or current_events)
    return position, old_form, refill_form(ledger, hat, action, current_events)
