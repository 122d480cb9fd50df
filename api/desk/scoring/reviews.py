"""The page on which a cluster reviews its units' points (rà soát điểm), a criterion at a time.

The cluster's head and deputy share one draft, whose changes are recorded atomically by one
command. A clerk who enters their signed minutes gets the page of `typed_minutes` instead.
Each changed line has `seen`, the points that its author saw, to detect concurrent changes.

A line is one criterion of one unit. A `Hat` is the user in one role, and a "sheet" is a command's
hand-made page. `itemises` says whether a change is already part of a stated subtotal.
"""

from collections.abc import Iterator
from decimal import Decimal, InvalidOperation
from functools import partial
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.desk.forms.embedded_forms import EMBEDDING_PAGES
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import (
    OPEN_CRITERION,
    SHEETS,
    ActSheet,
    shared_or_new_form,
    stored_form_data,
)
from api.desk.hats import CurrentHat, Hat
from api.desk.scoring.typed_minutes import PATH, typing_page
from api.pages.current_page import Page
from api.pages.rendering import render
from ledger.acts.act import ACTIONS
from ledger.aggregates.scorecard import CardStage
from ledger.desk.drafts import reissues
from ledger.desk.drafts.forms import Form, Typed, kept_until
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.draft_day import form_day
from ledger.desk.forms.fields import draw_fields
from ledger.desk.forms.form_fields import PREFILLED_MARKER, FormInput
from ledger.desk.forms.line_names import RowPrefixes
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code, typed_points
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.cluster_review import ClusterReview, ReviewTask, cluster_review
from ledger.rulebook.unitemised import ITEMISES_OPTIONS

router = page_router("/desk/{hat}")

ACT = "cluster.adjust"
_COMMON_FIELDS = ("reason", "documents", "meeting", "with_deputy", "on_behalf_of", "source", "on")
"""The fields for all lines together."""
_ROW_FIELDS = frozenset(
    {PREFILLED_MARKER, "unit", "criterion", "seen", "points", "reason", "itemises"}
)


class Change(NamedTuple):
    """A change of points that is pending in the draft, with its validation errors."""

    prefix: str
    """The prefix of its field names, such as `lines.3.`."""
    unit: str
    criterion: str
    seen_points: str
    points: str
    reason: str
    faults: tuple[str, ...]


@router.get(PATH)
def page(
    request: Request, ledger: CurrentLedger, hat: CurrentHat, season: Code, cluster: Code
) -> Response:
    """Return the sheet with the draft that the head and the deputy share."""
    form = shared_or_new_form(ledger, hat, ACT, {"season": season, "cluster": cluster})
    return draw(request, ledger, hat, form, stored_form_data(ledger, form))


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, form_data: FormInput) -> Response:
    """Render the review with one criterion open; a mere clerk gets `typing_page` instead."""
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    if choices.is_clerk_only:
        return typing_page(request, ledger, hat, form, form_data)
    season, cluster = form.place["season"], form.place["cluster"]
    choices = choices.on_day(form_day(form))
    changes = list(_changes(form_data))
    wrong = [change for change in changes if change.faults]
    criterion = request.query_params.get("criterion") or (wrong[0].criterion if wrong else None)
    try:
        answer = cluster_review(choices.ledger, season, cluster, criterion)
    except Unknown:  # the criterion may have left the table; its line can still be dropped
        answer = cluster_review(choices.ledger, season, cluster)
    lines = RowPrefixes(
        {(change.unit, change.criterion): change.prefix for change in changes},
        [row.criterion.code for row in answer.rows],
    )
    rows = _rows_with_fields(answer, lines, form_data)
    fields = {
        f.name: f
        for f in draw_fields(ACTIONS[ACT].body, form_data, choices=choices, only=_COMMON_FIELDS)
    }
    return render(
        request,
        "desk/review.html",
        Page("Rà soát điểm"),
        hat=hat,
        names=names_in_season(ledger, season, None, None),
        form=form,
        answer=answer,
        scorers=choices.scorers,
        filled=form_data,
        line=lines,
        with_fields=rows,
        opens=OPEN_CRITERION,
        itemises=ITEMISES_OPTIONS,
        changes=changes,
        with_table=form_data.is_filled("table."),
        deductions=list(_deductions(form_data, choices)),
        wrong=wrong,
        # Whether the page should ask for a supporting document for the lines.
        ungrounded=any(
            name.startswith("lines.") and not name.endswith((".points", ".reason", ".itemises"))
            for name in form_data.faults
        ),
        general=[
            *dict.fromkeys(
                says
                for name, messages in form_data.faults.items()
                if not any(f"{name}.".startswith(change.prefix) for change in changes)
                for says in messages
            )
        ],
        fields=list(fields.values()),
        parts=" ".join([*rows, *_COMMON_FIELDS, reissues.REMARK]),
        address_of=lambda task: _address(ledger, hat, form, task),
        offer=partial(hat.offer, ledger, season=form.place["season"]),
        at_once=_ACTS_WITHOUT_INPUT.get(hat.actor.role, frozenset()) if hat.may(ACT) else (),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def without_unchanged_lines(inputs: Typed) -> Typed:
    """Drop the lines with unchanged points and no other input, such as a reason."""
    form_data = FormInput(inputs)
    kept_names = {name for name, _ in inputs}
    for number in form_data.row_numbers("lines"):
        prefix = f"lines.{number}."
        preset_names = {
            f"{prefix}{name}" for name in ("unit", "criterion", "seen", PREFILLED_MARKER)
        }
        points = _figure(form_data.value(f"{prefix}points"))
        is_unchanged = points == _figure(form_data.value(f"{prefix}seen"))
        filled_names = {
            name for name in kept_names if name.startswith(prefix) and form_data.value(name).strip()
        }
        if is_unchanged and filled_names <= {*preset_names, f"{prefix}points", f"{prefix}itemises"}:
            kept_names -= {name for name in kept_names if name.startswith(prefix)}
    return [(name, value) for name, value in inputs if name in kept_names]


def _figure(text: str) -> Decimal | str:
    try:
        return Decimal(typed_points(text))
    except InvalidOperation:
        return text.strip()


def _changes(form_data: FormInput) -> Iterator[Change]:
    for number in form_data.row_numbers("lines"):
        prefix = f"lines.{number}."
        if form_data.is_filled(prefix):
            unit, criterion, seen_points, points, reason = (
                form_data.value(f"{prefix}{name}")
                for name in ("unit", "criterion", "seen", "points", "reason")
            )
            faults = tuple(
                message
                for name, says in form_data.faults.items()
                if f"{name}.".startswith(prefix)
                for message in says
            )
            yield Change(prefix, unit, criterion, seen_points, points, reason, faults)


def _deductions(form_data: FormInput, choices: Choices) -> Iterator[dict[str, str]]:
    """Yield the draft table's reprimands: their values, unit and document's citation."""
    for row in (f"table.{n}." for n in form_data.row_numbers("table")):
        for line in (f"{row}reprimands.{n}." for n in form_data.row_numbers(f"{row}reprimands")):
            values = {
                part: form_data.value(line + part)
                for part in ("criterion", "amount", "included", "points")
            }
            place = form_data.value(f"{line}batch"), form_data.value(f"{line}document")
            papers = (
                paper for paper in choices.reprimands_of() if (paper.batch, paper.code) == place
            )
            if form_data.is_filled(line):
                citation = next((paper.document.printed for paper in papers), place[1])
                yield values | {"unit": form_data.value(f"{row}unit"), "printed": citation}


def _rows_with_fields(
    answer: ClusterReview, lines: RowPrefixes, form_data: FormInput
) -> dict[str, Typed]:
    """Return the open criterion's editable rows, each with the fields that it does not display.

    The page sends these rows whole, and leaves all others as the draft has them.
    """
    rows: dict[str, Typed] = {}
    if not answer.criterion:
        return rows
    for card in answer.open:
        row = lines(card.unit, answer.criterion.code)
        is_open = card.stage in {CardStage.REVIEW, CardStage.REVIEWED}
        will_open = card.stage == CardStage.SUBMITTED and form_data.is_filled(row)
        if card.scored_by is not None and card.figure.now is not None and (is_open or will_open):
            rows[row] = [
                (name, value)
                for name, values in form_data.typed.items()
                if name.startswith(row) and name.removeprefix(row) not in _ROW_FIELDS
                for value in values
            ]
    return rows


_ACTS_WITHOUT_INPUT = {
    Role.HEAD: frozenset({"cluster.open-reviews", "cluster.complete-reviews"}),
    Role.STANDING_BODY: frozenset({"cluster.open-reviews", "cluster.complete-reviews"}),
    Role.DEPUTY: frozenset(
        {"cluster.open-reviews", "cluster.complete-reviews", "cluster.confirm-changes"}
    ),
}
"""By role, the commands that need no input: a button leads straight to their check page."""
EMBEDDING_PAGES.update(
    dict.fromkeys(_ACTS_WITHOUT_INPUT[Role.DEPUTY], f"{PATH.removeprefix('/')}#todo")
)


def _address(ledger: Ledger, hat: Hat, form: Form, task: ReviewTask) -> str | None:
    """Return the URL of the form that resolves a pending task; None if this role has none."""
    presets = {**form.place, "unit": task.unit, "criterion": task.criterion, **task.asked}
    return task.act and hat.offer(ledger, task.act, **presets)


SHEETS[ACT] = ActSheet(PATH, draw, without_unchanged_lines)
