"""Refilling (điền lại): rebuild a command's form values from the events that it recorded.

A correction starts from this form. If somebody else corrects the same entry while the form
is open, `rebase_correction` merges the two sets of changes. An «act» is a command, and
`place` holds its path parameters. A clerk may enter a command on behalf of another
organisation, whose role is then `represented`, citing a `source` document. An entry is the
events of one command; `DERIVED` events are those that the ledger added by itself.
"""

from collections import defaultdict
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
from ledger.desk.drafts.draft_rows import row_of
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.effective_dates import without_days_derived
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.on_behalf import representable_bodies
from ledger.desk.forms.request_body import typed_fields
from ledger.kernel.actors import Role
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.awarding.party_basis import units_covered

_Fields = dict[tuple[str, str], list[str]]
"""A form's non-empty values, by what their row is about and by their name within the row."""
_ADDED_ROWS = 100_000
"""The first number for rows that another correction added; no page numbers its rows so high."""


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


def rebase_correction(ledger: Ledger, hat: Hat, form: Form) -> Form:
    """Rebase a correction form onto the current version of an entry that was replaced meanwhile.

    The form keeps its author's changes and takes the rest from that version, so that it does
    not undo the other correction. Raises Refused if the entry was voided.
    """
    values = dict(form.typed)
    action = ACTIONS[form.act]
    head, _ = ledger.journal.head()
    is_whole_act = values.get(WHOLE) == "1"
    position, seen_events, current_events = entry_then_and_now(
        ledger, int(values[POSITION]), form.opened_position, whole_act=is_whole_act
    )
    before = refill_form(ledger, hat, action, seen_events or current_events)
    now = refill_form(ledger, hat, action, current_events)
    return form._replace(
        place=now.place if form.place == before.place else form.place,
        typed=with_values(
            _merge_inputs(form.typed, before.typed, now.typed), {POSITION: str(position)}
        ),
        opened_position=head,
    )


def _merge_inputs(inputs: Typed, before: Typed, now: Typed) -> Typed:
    """Merge three ways: apply the changes from `before` to `now` to fields the user left alone.

    Rows are matched by subject, since their numbers may differ: the user's `lines.0.points` and the
    other version's `lines.3.points` are one field if both rows have the same unit and criterion.
    """
    user_values, user_prefixes = _by_subject(inputs)
    old_values, _ = _by_subject(before)
    new_values, new_prefixes = _by_subject(now)
    changes: dict[str, list[str]] = {}
    for key in old_values | new_values:
        user_changed_it = user_values.get(key) != old_values.get(key)
        if user_changed_it or new_values.get(key) == old_values.get(key):
            continue
        subject, name = key
        if subject not in user_prefixes:  # the user's form lacks this row, so add it
            is_known_by_number = new_prefixes.get(subject) == subject
            list_name = subject.partition(".")[0]
            unused_prefix = f"{list_name}.{_ADDED_ROWS + len(user_prefixes)}."
            user_prefixes[subject] = subject if is_known_by_number else unused_prefix
        changes[user_prefixes[subject] + name] = new_values.get(key, [])
    unchanged_inputs = [(name, value) for name, value in inputs if name not in changes]
    return [
        *unchanged_inputs,
        *((name, value) for name, values in changes.items() for value in values),
    ]


def _by_subject(inputs: Typed) -> tuple[_Fields, dict[str, str]]:
    """Return a form's values keyed by row subject, and the field name prefix of each subject.

    A row's subject is its unit and criterion; a row without them is identified by its number.
    """
    values = dict(inputs)
    prefixes = {"": ""}  # fields outside any row have neither subject nor prefix
    fields: _Fields = defaultdict(list)
    for name, value in inputs:
        prefix = row_of(name)  # such as `lines.3.`
        codes = [values.get(prefix + part, "") for part in ("unit", "criterion")] if prefix else []
        list_name = prefix.partition(".")[0]
        subject = ".".join([list_name, *codes]) if any(codes) else prefix
        prefixes[subject] = prefix
        if value:
            fields[subject, name.removeprefix(prefix)].append(value.replace("\r\n", "\n"))
    return fields, prefixes
