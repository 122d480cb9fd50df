"""Name the fields of a form that others changed in the ledger meanwhile; see `rebasing`."""

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pydantic import BaseModel

from api.desk.correcting.refilling import correction_differences
from api.pages.current_page import RENDER_STATE
from api.pages.rendering import ENVIRONMENT
from ledger.acts.act import ACTIONS
from ledger.desk.correcting.wrong_entry import is_correction
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.drafts.merging import Difference, own_fields
from ledger.desk.drafts.rebasing import ledger_differences
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormField, FormInput, walk_fields
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now


class NamedDifference(NamedTuple):
    """A difference with the label of its field, and its values as a page shows them."""

    difference: Difference
    label: str
    then: str
    typed: str
    now: str


def named_differences(ledger: Ledger, form: Form) -> list[NamedDifference]:
    """Return what the ledger has changed in a form since its author last settled it."""
    if form.settled_position == form.opened_position:
        return []
    try:
        compare = correction_differences if is_correction(form.typed) else ledger_differences
        changes = compare(ledger, form)
    except Refused:  # the entry was voided, which the form's page says
        return []
    names = names_now(ledger)
    action = ACTIONS[form.act]
    rows = [name_difference(action.body, change, names) for change in changes]
    if action.offer.restates or is_correction(form.typed):
        return rows
    # Other forms list what is still to do, so a row leaves them when somebody has done it.
    return [row if row.difference.now else row._replace(now="như đã ghi") for row in rows]


def name_difference(
    model: type[BaseModel], change: Difference, names: Mapping[str, str]
) -> NamedDifference:
    """Word a difference in a form of this model; `names` has the names of codes."""
    texts = []
    labels: dict[str, str] = {}
    top_field = change.name.partition(".")[0]
    for version in (change.then, change.typed, change.now):
        page_fields = [*walk_fields(draw_fields(model, FormInput(version), only=[top_field]))]
        labels |= {field.name: field.label for field in page_fields}
        values = [names.get(value, value) for value in _shown_values(page_fields, version)]
        texts.append(", ".join(values) or "để trống")
    label = labels.get(change.name) or labels.get(top_field)
    subject = (names.get(code, code) for code in change.subject)
    return NamedDifference(change, ", ".join(filter(None, (*subject, label))), *texts)


def _shown_values(page_fields: Sequence[FormField], fields: Typed) -> Iterator[str]:
    """Yield the texts of the fields that a person sees, with choices by their names."""
    visible = {field.name: field for field in page_fields if field.kind != "hidden"}
    for name, value in own_fields(fields):
        if name in visible:
            yield visible[name].choices.get(value, value)


def _draft_as_json(form: Form) -> str:
    """Return what a page must send back of a draft, in case a colleague records that first."""
    if not (form.id and ACTIONS[form.act].offer.restates):
        return ""
    fields = [(name, value) for name, value in form.typed if value and not name.startswith("_")]
    return json.dumps(fields, ensure_ascii=False)


ENVIRONMENT.globals["shown_values"] = _draft_as_json
ENVIRONMENT.globals["named_differences"] = lambda form: named_differences(
    RENDER_STATE.get().ledger, form
)
