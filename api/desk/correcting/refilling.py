"""Refilling (điền lại): rebuild a command's form values from the events that it recorded.

A correction starts from this form. If somebody else corrects the same entry while the form
is open, `on_present_entry` merges the two sets of changes. An «act» is a command, and
`place` holds its path parameters. A clerk may enter a command on behalf of another
organisation, whose role is then `represented`, citing a `source` document.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from api.desk.hats import Hat
from ledger.acts.act import ACTIONS, Action
from ledger.acts.correcting.falling import DERIVED
from ledger.acts.correcting.requests import (
    acts_that_record,
    leading,
    request_of,
)
from ledger.acts.policy import TABLE
from ledger.acts.rights import LEADS
from ledger.acts.scope import scope_of
from ledger.acts.standing_in import OWN_PAPERS, entered_rights, rights_of
from ledger.acts.steps import rights_in
from ledger.desk.correcting.mending import entry_since
from ledger.desk.correcting.wrong_entry import POSITION, WHOLE
from ledger.desk.drafts.draft_rows import row_of
from ledger.desk.drafts.forms import Form, Typed, with_values
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.days import without_days_derived
from ledger.desk.forms.fields import SEEN
from ledger.desk.forms.filled import typed_fields
from ledger.desk.forms.represented import representable_bodies
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.questions.awarding.party_basis import units_covered

_Fields = dict[tuple[str, str], list[str]]
"""A form's non-empty values, by what their row is about and by their name within the row."""
_ADDED_ROWS = 100_000
"""The first number for rows that another correction added; no page numbers its rows so high."""


class Refilled(NamedTuple):
    """A rebuilt form: the command's name, its path parameters, and its field values."""

    act: str
    place: Mapping[str, str]
    typed: Typed


def act_that_records(hat: Hat, events: Sequence[AnyRecorded]) -> Action | None:
    """Return the command by which a role records such events; None if none, as for an upload."""
    direct_events = [r for r in events if not isinstance(r.facts, DERIVED)]
    acts = acts_that_record(direct_events) if direct_events else []
    role = (
        leading(direct_events).represented
        if direct_events and leading(direct_events).source
        else None
    )
    on_behalf_acts = [a for a in acts if hat.enters(a.name) and any(r.role is role for r in a.may)]
    acts = on_behalf_acts or [a for a in acts if hat.may(a.name)]
    if (
        direct_events[1:]
        and direct_events[0].facts.begins
        and direct_events[0].stream != direct_events[-1].stream
    ):
        return None
    return next(iter(acts), None)


def refill_form(
    ledger: Ledger, hat: Hat, action: Action, events: Sequence[AnyRecorded]
) -> Refilled:
    """Return a command's form, filled in from its events, as the start of a correction.

    `hat` is the user and the role in which they act now. Values that the ledger filled in by
    default are left blank, so that they are derived again from the corrected input.
    """
    direct_events = [r for r in events if not isinstance(r.facts, DERIVED)]
    values = request_of(ledger, action, direct_events)
    first = leading(direct_events)
    # Fill in `on_behalf_of` if the user's role may act for others, or a source document is cited.
    # An entry made for a cluster's head or deputy without such a document did not name them.
    is_asked = any(r.behalf for r in hat.rights(action.name) if r.role is hat.actor.role)
    is_asked = is_asked and first.represented not in LEADS
    values["on_behalf_of"] = first.on_behalf_of if is_asked or first.source else None
    # `source` defaults to the command's own minutes or document; leave it blank if it is that.
    is_own_paper = first.source in [
        values.get(name) for name in OWN_PAPERS if name in action.body.model_fields
    ]
    values["source"] = None if is_own_paper else first.source
    values["represented"] = None
    place = {name: str(values.get(name, "")) for name in action.parameters}
    if first.represented:
        cluster_place = {"cluster": values["cluster"], **place} if values["cluster"] else place
        in_role = f"{first.on_behalf_of}:{first.represented.value}"
        scope = replace(scope_of(ledger, first, first.on), act=action.name)
        rights_then = rights_of(
            ledger,
            entered_rights(TABLE[action.name], rights_in(scope, action.name)),
            hat.actor.person,
            first.author.body,
            first.on,
            scope,
        )
        # Use the value "organisation:role" if the form offers it today, or if several rights
        # applied on the entry's date, when a unit may have had more roles than it has now.
        if (
            in_role in representable_bodies(ledger, hat.actor, action.name, cluster_place)
            or len(rights_then) > 1
        ):
            values["on_behalf_of"] = in_role
    # A party rating's `covers` is left blank if it is just the units that its organisation covers.
    as_of: date = vars(first.facts).get("as_of", first.on)
    for rating in (values, *values.get("ratings", ())) if "as_of" in vars(first.facts) else ():
        covered_units = units_covered(ledger, rating.get("organisation"), as_of)
        if {*rating.get("covers", ())} == covered_units:  # they then follow another organisation
            rating["covers"] = ()
    if (seen_field := action.body.model_fields.get(SEEN)) and seen_field.is_required():
        values[SEEN] = Choices(ledger, hat.actor, action, place).present_rating
    inputs = [*typed_fields(action.body, values)]
    return Refilled(action.name, place, without_days_derived(action.name, inputs))


def on_present_entry(ledger: Ledger, hat: Hat, form: Form) -> Form:
    """Rebase a correction form onto the current version of an entry that was replaced meanwhile.

    The form keeps its author's changes and takes the rest from that version, so that it does
    not undo the other correction. Raises Refused if the entry was voided.
    """
    values, action, head = dict(form.typed), ACTIONS[form.act], ledger.journal.head()[0]
    is_whole_act = values.get(WHOLE) == "1"
    position, seen_events, present = entry_since(
        ledger, int(values[POSITION]), form.opened, whole_act=is_whole_act
    )
    before, now = (
        refill_form(ledger, hat, action, events) for events in (seen_events or present, present)
    )
    return form._replace(
        place=now.place if form.place == before.place else form.place,
        typed=with_values(
            _merge_inputs(form.typed, before.typed, now.typed), {POSITION: str(position)}
        ),
        opened=head,
    )


def _merge_inputs(inputs: Typed, before: Typed, now: Typed) -> Typed:
    """Merge three ways: apply the changes from `before` to `now` to fields the user left alone."""
    (user_values, user_rows), (old, _), (new, new_rows) = map(_by_subject, (inputs, before, now))
    changes: dict[str, list[str]] = {}
    for key in old | new:
        if user_values.get(key) == old.get(key) != new.get(key):
            subject, name = key
            new_prefix = f"{subject.partition('.')[0]}.{_ADDED_ROWS + len(user_rows)}."
            is_numbered = new_rows.get(subject) == subject
            row = user_rows.setdefault(subject, subject if is_numbered else new_prefix)
            changes[row + name] = new.get(key, [])
    unchanged_inputs = [(name, value) for name, value in inputs if name not in changes]
    return [
        *unchanged_inputs,
        *((name, value) for name, values in changes.items() for value in values),
    ]


def _by_subject(inputs: Typed) -> tuple[_Fields, dict[str, str]]:
    """Return a form's values keyed by row subject, and the field name prefix of each subject.

    A row's subject is its unit and criterion; a row without them is identified by its number.
    """
    values, rows = dict(inputs), {"": ""}
    fields: _Fields = defaultdict(list)
    for name, value in inputs:
        row = row_of(name)
        key_parts = [values.get(row + part, "") for part in ("unit", "criterion")] if row else []
        subject = ".".join([row.partition(".")[0], *key_parts]) if any(key_parts) else row
        rows[subject] = row
        if value:
            fields[subject, name.removeprefix(row)].append(value.replace("\r\n", "\n"))
    return fields, rows
