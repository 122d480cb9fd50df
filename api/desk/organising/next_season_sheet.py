"""The page that opens the next season, prefilled from the current one and fully editable.

It carries over the clusters, their member units and their tables of criteria, as proposed by
`coming_season`. A "sheet" is a command's custom form page, and `hat` the role in which the user
works. The form's draft is stored and shared by the council's secretariat (the "standing body").
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from itertools import count
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import SHEETS, ActSheet, shared_or_new_form, stored_form_data
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.menu import NEXT_SEASON
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.acts.custom_regulations import scopes_of
from ledger.acts.organising.next_season import NextCluster, NextMember, NextTable, proposed_row
from ledger.aggregates.criteria import Criterion
from ledger.desk.drafts.forms import Form, Typed
from ledger.desk.drafts.rebasing import INITIAL_VALUES
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import draw_fields, faults_outside_fields, fields_with_faults
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormField, FormInput
from ledger.desk.forms.request_body import value_as_fields
from ledger.desk.forms.rows import ROW_NUMBER_GAP
from ledger.desk.signing import letterheads
from ledger.kernel.actors import Actor
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.organising.coming_season import (
    ComingSeason,
    coming_season,
    next_opened_season,
    regulation_remarks,
)
from ledger.questions.organising.directory import names_now

router = page_router("/desk/{hat}")

ACT = "season.open-next"
_SEASON_FIELDS = ("name", "starts_on", "ends_on", "regulation")


class CarriedRow(NamedTuple):
    """A cluster's or unit's row: its code, the prefix of its field names, and their values."""

    code: str
    prefix: str
    values: Mapping[str, str]


class CarriedTable(NamedTuple):
    """A table of criteria copied to the next season; `rows` is empty until somebody edits it."""

    cluster: str
    group: str
    prefix: str
    rows: tuple[FormField, ...]


@router.get(NEXT_SEASON)
def page(request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code) -> Response:
    """Return the sheet with the draft that the people of the standing body share."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season})
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


def initial_values(ledger: Ledger, _by: Actor, place: Mapping[str, str]) -> Typed:
    """Fill in what the next season takes over."""
    coming = coming_season(ledger, place["season"])
    parts = {name: getattr(coming, name) for name in _SEASON_FIELDS}
    parts |= {"clusters": _clusters(coming), "members": _members(coming)}
    return [pair for name, value in parts.items() for pair in value_as_fields(value, name)]


def _clusters(coming: ComingSeason) -> tuple[NextCluster, ...]:
    return tuple(proposed_row(coming, cluster) for cluster in coming.clusters)


def _members(coming: ComingSeason) -> tuple[NextMember, ...]:
    return tuple(NextMember(unit=unit, cluster=cluster) for unit, cluster in coming.members.items())


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Return the sheet as far as it is filled in, with what is wrong."""
    season, action, names = form.place["season"], ACTIONS[ACT], names_now(ledger)
    coming = coming_season(ledger, season)
    (scope,) = scopes_of(ledger, hat.actor, [season])
    regulation = coming.regulation
    with suppress(Unknown):  # the command itself reports an unknown regulation
        regulation = ledger.regulations.by_id(form_data.value("regulation") or regulation).id
    has_review = ledger.regulations.by_id(regulation).scoring.review
    season_state = scope.season_state
    choices = Choices(ledger, hat.actor, action, form.place)
    of_season = draw_fields(action.body, form_data, choices=choices, only=_SEASON_FIELDS)
    besides = ("from_day", "document", "on") if has_review else ("document", "on")
    fields = draw_fields(action.body, form_data, choices=choices, only=besides)
    clusters = list(_rows(form_data, "clusters", "cluster", _clusters(coming)))
    tables = list(_tables(ledger, hat.actor, season, coming, clusters, form_data))
    all_fields = (*of_season, *fields, *(field for table in tables for field in table.rows))
    at_fields = [(f.name, says) for _, f in fields_with_faults(all_fields) for says in f.faults]
    others = faults_outside_fields(all_fields, form_data)
    members = list(_rows(form_data, "members", "unit", _members(coming)))
    return render(
        request,
        "desk/next_season.html",
        Page(action.says),
        hat=hat,
        names=names,
        form=form,
        action=action,
        this=season_state,
        opened=next_opened_season(ledger, season),
        coming=coming,
        remarks=list(regulation_remarks(ledger, season_state, regulation, coming.ends_on))
        if season_state
        else [],
        led=has_review,
        of_season=[replace(field, required=True) for field in of_season],
        fields=fields,
        clusters=clusters,
        with_criteria=[code for code, cluster in coming.clusters.items() if cluster.criteria],
        tables=tables,
        members=members,
        moved=any(row.values["cluster"] != (coming.members[row.code] or "") for row in members),
        letterheads={
            office: letterheads.letterhead(ledger, office)
            for office in (scope.council or "", *coming.clusters)
        },
        own_offices=letterheads.issuing_offices(ledger, hat.actor),
        faults=form_data.faults,
        wrong=[*at_fields, *(("", says) for says in others)],
        **sharing_state(ledger, form),
    )


def _rows(
    form_data: FormInput, rows: str, key: str, proposed_rows: Iterable[NextCluster | NextMember]
) -> Iterator[CarriedRow]:
    """Yield the rows as they were typed; one that the draft lacks is as the ledger proposes it."""
    numbers = {form_data.value(f"{rows}.{n}.{key}"): n for n in form_data.row_numbers(rows)}
    free = count(max(numbers.values()) + 1)
    for row in proposed_rows:
        code = getattr(row, key)
        name = f"{rows}.{numbers[code] if code in numbers else next(free)}."
        values = {
            part: form_data.value(name + part) if code in numbers else default or ""
            for part, default in row
        }
        yield CarriedRow(code, name, values)


def _tables(
    ledger: Ledger,
    actor: Actor,
    season: str,
    coming: ComingSeason,
    clusters: Iterable[CarriedRow],
    form_data: FormInput,
) -> Iterator[CarriedTable]:
    """Yield the criteria tables to copy; one just opened for editing gets this season's rows."""
    numbers = form_data.row_numbers("tables")
    number_of = {
        (
            form_data.value(f"tables.{number}.cluster"),
            form_data.value(f"tables.{number}.group"),
        ): number
        for number in numbers
    }
    free = count(numbers[-1] + 1)
    for row in clusters:
        source = coming.clusters.get(row.values["criteria_of"])
        for criteria_set in source.criteria if source else ():
            group = criteria_set.code(3)  # from its stream id: kind/season/cluster/group
            key = row.code, group
            name = f"tables.{number_of[key] if key in number_of else next(free)}."
            rows: tuple[FormField, ...] = ()
            if typed_fields := form_data.names_under(f"{name}criteria."):
                is_new = all(field.endswith(f".{PREFILLED_MARKER}") for field in typed_fields)
                table_data = (
                    _as_issued(name, criteria_set.sets[criteria_set.latest_version].criteria)
                    if is_new
                    else form_data
                )
                place = {"season": season, "cluster": criteria_set.code(2), "group": group}
                choices = Choices(ledger, actor, ACTIONS["criteria.issue"], place)
                rows = draw_fields(NextTable, table_data, name, choices, only=("criteria",))
            yield CarriedTable(*key, name, rows)


def _as_issued(name: str, criteria: Iterable[Criterion]) -> FormInput:
    """Return criteria as form values, with gaps in the row numbers for inserting new rows."""
    inputs = []
    for number, criterion in enumerate(criteria, start=1):
        row = f"{name}criteria.{number * ROW_NUMBER_GAP}"
        inputs += [(f"{row}.{PREFILLED_MARKER}", ""), *value_as_fields(criterion, row)]
    return FormInput(inputs)


SHEETS[ACT] = ActSheet(NEXT_SEASON, draw)
INITIAL_VALUES[ACT] = initial_values
