"""Refilling (điền lại): the form of an act as it was filled in, read back from its events."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pydantic import BaseModel

from api.desk.forms.days import without_days_derived
from api.desk.forms.fields import GIVEN, SEEN, Filled, variants
from api.desk.forms.filled import typed_from
from api.desk.forms.rows import APART
from api.desk.forms.sheets import new_form
from api.desk.hats import Hat
from ledger.acts.act import Action
from ledger.acts.correcting.falling import DERIVED
from ledger.acts.correcting.requests import (
    Known,
    acts_that_record,
    request_of,
    row_model,
    typed_into,
)
from ledger.acts.lookups import BEGINNINGS
from ledger.kernel.events import AnyRecorded
from ledger.ledger import Ledger
from ledger.office.desk.forms import Typed
from ledger.office.desk.represented import represented

_ROW_IS_ABOUT = ("unit", "criterion", "organisation", "cluster")


class Refilled(NamedTuple):
    """An act, what it concerns, and its fields."""

    act: str
    place: Mapping[str, str]
    typed: Typed


def act_that_records(hat: Hat, events: Sequence[AnyRecorded]) -> Action | None:
    """Return the act by which a role records such events; None if it has none, as for an upload."""
    own = [r for r in events if not isinstance(r.facts, DERIVED)]
    acts = acts_that_record(own) if own else []
    role = own[0].represented if own and own[0].source else None
    theirs = [a for a in acts if hat.enters(a.name) and any(r.role is role for r in a.may)]
    acts = theirs or [a for a in acts if hat.may(a.name)]
    if own[1:] and isinstance(own[0].facts, BEGINNINGS) and own[0].stream != own[-1].stream:
        return None
    return next(iter(acts), None)


def refilled(ledger: Ledger, hat: Hat, action: Action, events: Sequence[AnyRecorded]) -> Refilled:
    """Return an act's form with what its events say, over what a new one proposes."""
    own, first = [r for r in events if not isinstance(r.facts, DERIVED)], events[0]
    whole = request_of(ledger, action, own)
    is_asked = any(r.behalf for r in hat.rights(action.name) if r.role is hat.actor.role)
    whole["on_behalf_of"] = first.on_behalf_of if is_asked or first.source else None
    whole["source"], whole["represented"] = first.source, None
    place = {name: str(whole.get(name, "")) for name in action.parameters}
    if first.represented:
        at = {"cluster": whole["cluster"], **place} if whole["cluster"] else place
        in_role = f"{first.on_behalf_of}:{first.represented.value}"
        if in_role in represented(ledger, hat.actor, action.name, at):
            whole["on_behalf_of"] = in_role
    typed = [*new_form(ledger, hat.actor, action, place)]
    for name, field in action.body.model_fields.items():
        if item := row_model(field.annotation):
            typed = _with_rows(typed, name, item, whole[name])
        elif name in whole and name != SEEN:
            others = [(n, v) for n, v in typed if n.partition(".")[0] != name]
            typed = [*others, *_fields(action.body, {name: whole[name]}, "")]
    return Refilled(action.name, place, without_days_derived(action.name, typed))


def _with_rows(
    typed: Typed, name: str, item: type[BaseModel], rows: Sequence[Known]
) -> list[tuple[str, str]]:
    """Return a form with rows in a list; each replaces the proposed row on the same thing."""
    filled, about = Filled(typed), [n for n in _ROW_IS_ABOUT if n in item.model_fields]
    if about == ["cluster"] and "level" in item.model_fields:  # a cluster has a quota for each
        about.append("level")
    numbers = filled.rows(name) if about or not rows else []
    proposed = {tuple(filled.value(f"{name}.{n}.{a}") for a in about): n for n in numbers}
    fields = [(n, v) for n, v in typed if numbers or not n.startswith(f"{name}.")]
    for nth, row in enumerate(rows, start=1):
        key = tuple(str(row.get(a) or "") for a in about)
        n = proposed.pop(key) if about and key in proposed else max(numbers or [0]) + nth * APART
        begins = f"{name}.{n}."
        fields = [(f, v) for f, v in fields if not f.startswith(begins) or f == begins + GIVEN]
        fields += _fields(item, row, begins)
    return fields


def _fields(model: type[BaseModel], known: Known, begins: str) -> Iterator[tuple[str, str]]:
    """Yield the fields of a model that were typed."""
    for name, value in typed_into(model, known).items():
        field = model.model_fields[name]
        if (item := row_model(field.annotation)) and not variants(field.annotation):
            for n, row in enumerate(value):
                yield from _fields(item, dict(row), f"{begins}{name}.{n}.")
        else:
            yield from typed_from(value, begins + name)
