"""The editor for a criteria set (bộ tiêu chí), starting from this season's or last season's.

Criteria form a tree of groups. Nobody types a group's maximum: it is the sum of its
criteria. A criterion's formula and the fact that it rewards are shown for one criterion at
a time. A row without a `kind` is a group. The "scale" is the regular total, which penalties and
usually bonuses are outside of. A "hat" is the role in which the user works.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import (
    OPEN_CRITERION,
    SHEETS,
    ActSheet,
    shared_or_new_form,
    stored_form_data,
)
from api.desk.hats import CurrentHat, Hat
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.aggregates.criteria import VIET_REWARDED, Criterion
from ledger.desk.drafts.forms import Form, Typed, kept_until
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.effective_dates import earliest_missed_deadline
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.actors import Role
from ledger.kernel.values import Code, typed_number, viet
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.criteria_source import criteria_source
from ledger.rulebook.leaf import OUTSIDE_BASE

router = page_router("/desk/{hat}")

ACT = "criteria.issue"
_PATH = "/seasons/{season}/clusters/{cluster}/criteria/{group}"
_TABLE = "criteria"
_FOLDED_FIELDS = ("rule", "rewards")


@dataclass(frozen=True, kw_only=True)
class TableRow:
    """A row of the table as it was typed; `depth` is the number of groups above it."""

    name: str
    """The row's name in the form, such as `criteria.1024`."""
    code: str
    parent: str
    kind: str
    max_points: Decimal | None
    cap: Decimal | None = None
    depth: int
    rule: tuple[tuple[str, str], ...]
    """What was typed about how its points are computed."""


@router.get(_PATH)
def page(
    request: Request,
    ledger: CurrentLedger,
    hat: CurrentHat,
    season: Code,
    cluster: Code,
    group: Code,
) -> Response:
    """Return the sheet with the draft that the head and the deputy share."""
    form = shared_or_new_form(
        ledger, hat, ACT, {"season": season, "cluster": cluster, "group": group}
    )
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Return the table as far as it is written, with what is wrong."""
    season, cluster, group = (form.place[name] for name in ("season", "cluster", "group"))
    body = ACTIONS[ACT].body
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    rules = rules_for_wording(ledger, season, ledger.today())
    rows = list(_rows(form_data))
    wrong = [*_faults(rows, form_data)]
    open_name = request.query_params.get("criterion") or next(
        (name for name, _ in wrong if ".rule" in name or name.endswith(".rewards")), ""
    )
    open_row = next((row for row in rows if f"{open_name}.".startswith(f"{row.name}.")), None)
    is_standing = hat.actor.role is Role.STANDING_BODY
    hidden_fields = {_TABLE} if is_standing else {_TABLE, "all_clusters"}
    fields = draw_fields(
        body, form_data, choices=choices, only=body.model_fields.keys() - hidden_fields
    )
    return render(
        request,
        "desk/criteria.html",
        Page("Bộ tiêu chí"),
        hat=hat,
        names=names_in_season(ledger, season, None, None),
        form=form,
        overdue=earliest_missed_deadline(ledger, form),
        source=criteria_source(ledger, season, cluster, group),
        rows=rows,
        filled=form_data,
        lists={f.name: f.groups for f in draw_fields(Criterion, FormInput(), choices=choices)},
        folded=draw_fields(Criterion, form_data, f"{open_row.name}.", choices, only=_FOLDED_FIELDS)
        if open_row
        else (),
        rewarded=VIET_REWARDED,
        open_row=open_row,
        opens=OPEN_CRITERION,
        fields=fields,
        wrong=[*wrong, *((f.name, f"{f.label}: {s}") for f in fields for s in f.faults)],
        total=_sums(rows, form_data).get("", Decimal(0)),
        scale=None if rules.scale.total == "CRITERIA" else rules.scale.total,
        is_standing=is_standing,
        may_cap=not rules.is_shipped,
        leaves=sum(bool(row.kind) for row in rows),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def _rows(form_data: FormInput) -> Iterator[TableRow]:
    """Yield the rows in order, each with what is typed about it."""
    rules: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for name, values in form_data.typed.items():
        row_name, separator, _ = name.partition(".rule.")
        if separator:
            rules[row_name].extend((name, value) for value in values)
    depths: dict[str, int] = {}
    for number in form_data.row_numbers(_TABLE):
        name = f"{_TABLE}.{number}"
        code, parent = (form_data.value(f"{name}.{part}").strip() for part in ("code", "parent"))
        depths[code] = depths.get(parent, -1) + 1
        yield TableRow(
            name=name,
            code=code,
            parent=parent,
            kind=form_data.value(f"{name}.type"),
            max_points=typed_number(form_data.value(f"{name}.max")),
            cap=typed_number(form_data.value(f"{name}.cap")),
            depth=depths[code],
            rule=tuple(rules[name]),
        )


def _faults(rows: Sequence[TableRow], form_data: FormInput) -> Iterator[tuple[str, str]]:
    """Yield what is wrong with the table, with the field or the row that it is about."""
    codes = {row.name: row.code for row in rows}
    for name, messages in form_data.faults.items():
        row = ".".join(name.split(".")[:2])
        if row in codes:
            code = codes[row]
            yield from ((name, says if code in says else f"{code}: {says}") for says in messages)
        elif name.partition(".")[0] in {"", _TABLE}:
            yield from (("", says) for says in messages)


def with_group_sums(inputs: Typed) -> Typed:
    """Return the inputs with each group's maximum set to its sum, whatever was typed there."""
    form_data = FormInput(inputs)
    rows = list(_rows(form_data))
    sums = _sums(rows, form_data)
    groups = {
        f"{row.name}.max": sums.get(row.code) if row.code else None for row in rows if not row.kind
    }
    other_inputs = [(name, value) for name, value in inputs if name not in groups]
    return [
        *other_inputs,
        *((name, viet(most)) for name, most in groups.items() if most is not None),
    ]


def _sums(rows: Sequence[TableRow], form_data: FormInput) -> Mapping[str, Decimal]:
    """Return each group's maximum points by code, counting only criteria within the scale.

    A capped group has no more than its cap. The key "" has the total of the whole table.
    """
    apart = _kinds_outside_scale(form_data)
    groups = {row.code: row for row in rows if row.code}
    sums: dict[str, Decimal] = {}
    for row in rows:
        if not row.kind or row.kind in apart or row.max_points is None:
            continue
        # Add the points to each ancestor, passing up only what fits under its cap. Typed
        # parents may form a cycle.
        points, group, visited_codes = row.max_points, groups.get(row.parent), {row.code}
        while group and group.code not in visited_codes:
            visited_codes.add(group.code)
            so_far = sums.get(group.code, Decimal(0))
            points = min(points, group.cap - so_far) if group.cap else points
            sums[group.code] = so_far + points
            group = groups.get(group.parent)
        sums[""] = sums.get("", Decimal(0)) + points
    return sums


def _kinds_outside_scale(form_data: FormInput) -> frozenset[str]:
    """Return the kinds of criteria that are outside the scale."""
    return OUTSIDE_BASE - ({"bonus"} if form_data.value("bonus_inside") == "1" else set())


SHEETS[ACT] = ActSheet(_PATH, draw, with_group_sums)
