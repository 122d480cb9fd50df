"""The sheet for a cluster's review (rà soát điểm): one criterion open over all its units.

The head and the deputy share it. All changes on it are recorded as one act: all of them or none.
A clerk who enters their paper gets the page of `typed_minutes` instead.
"""

from collections.abc import Iterator
from decimal import Decimal, InvalidOperation
from functools import partial
from typing import NamedTuple

from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, page_router
from api.desk.forms.on_page import PAGES
from api.desk.forms.sharing_state import sharing_state
from api.desk.forms.sheets import OPEN, SHEETS, ActSheet, as_stored, begun
from api.desk.hats import Hat, Worn
from api.desk.scoring.typed_minutes import PATH, typing_page
from api.pages.rendering import Page, render
from ledger.acts.act import ACTIONS
from ledger.aggregates.scorecard import CardStage
from ledger.desk.drafts import reissues
from ledger.desk.drafts.forms import Form, Typed, kept_until
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.fields import drawn
from ledger.desk.forms.form_fields import GIVEN, Filled
from ledger.desk.forms.line_names import LineNames
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code, typed_points
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season
from ledger.questions.scoring.cluster_review import Awaited, ClusterReview, cluster_review
from ledger.rulebook.unitemised import ITEMISES

router = page_router("/desk/{hat}")

ACT = "cluster.adjust"
_WHOLE = ("reason", "documents", "meeting", "with_deputy", "on_behalf_of", "source", "on")
"""The fields for all lines together."""
_IN_ROW = frozenset({GIVEN, "unit", "criterion", "seen", "points", "reason", "itemises"})


class Change(NamedTuple):
    """A line that waits in the draft: what would be set, and what is wrong with it."""

    name: str
    """Begins the names of its fields."""
    unit: str
    criterion: str
    seen: str
    points: str
    reason: str
    faults: tuple[str, ...]


@router.get(PATH)
def page(request: Request, ledger: Asked, hat: Worn, season: Code, cluster: Code) -> Response:
    """Return the sheet with the draft that the head and the deputy share."""
    form = begun(ledger, hat, ACT, {"season": season, "cluster": cluster})
    return draw(request, ledger, hat, form, as_stored(ledger, form))


def draw(request: Request, ledger: Ledger, hat: Hat, form: Form, filled: Filled) -> Response:
    """Return the sheet as far as it is filled in, with one criterion open."""
    choices = Choices(ledger, hat.actor, ACTIONS[ACT], form.place)
    if choices.only_enters:
        return typing_page(request, ledger, hat, form, filled)
    season, cluster = form.place["season"], form.place["cluster"]
    changes = list(_changes(filled))
    wrong = [change for change in changes if change.faults]
    criterion = request.query_params.get("criterion") or (wrong[0].criterion if wrong else None)
    try:
        answer = cluster_review(ledger, season, cluster, criterion)
    except Unknown:  # the criterion may have left the table; its line can still be dropped
        answer = cluster_review(ledger, season, cluster)
    lines = LineNames(
        {(change.unit, change.criterion): change.name for change in changes},
        [row.criterion.code for row in answer.rows],
    )
    rows = _rows_with_fields(answer, lines, filled)
    fields = {f.name: f for f in drawn(ACTIONS[ACT].body, filled, choices=choices, only=_WHOLE)}
    return render(
        request,
        "desk/review.html",
        Page("Rà soát điểm"),
        hat=hat,
        names=names_in_season(ledger, season, None, None),
        form=form,
        answer=answer,
        scorers=choices.scorers,
        filled=filled,
        line=lines,
        with_fields=rows,
        opens=OPEN,
        itemises=ITEMISES,
        changes=changes,
        with_table=filled.is_filled("table."),
        deductions=list(_deductions(filled, choices)),
        wrong=wrong,
        ungrounded=any(
            name.startswith("lines.") and not name.endswith((".points", ".reason", ".itemises"))
            for name in filled.faults
        ),
        general=[
            *dict.fromkeys(
                says
                for name, messages in filled.faults.items()
                if not any(f"{name}.".startswith(change.name) for change in changes)
                for says in messages
            )
        ],
        fields=list(fields.values()),
        parts=" ".join([*rows, *_WHOLE, reissues.REMARK]),
        address_of=lambda awaited: _address(ledger, hat, form, awaited),
        offer=partial(hat.offer, ledger, season=form.place["season"]),
        at_once=_AT_ONCE.get(hat.actor.role, frozenset()) if hat.may(ACT) else (),
        kept_until=kept_until(ledger, form),
        **sharing_state(ledger, form),
    )


def cleaned(typed: Typed) -> Typed:
    """Leave out the lines whose points are those that stood there, unless a reason was given."""
    filled = Filled(typed)
    kept = {name for name, _ in typed}
    for n in filled.rows("lines"):
        begins = f"lines.{n}."
        given = {f"{begins}{name}" for name in ("unit", "criterion", "seen", GIVEN)}
        same = _figure(filled.value(f"{begins}points")) == _figure(filled.value(f"{begins}seen"))
        own = {name for name in kept if name.startswith(begins) and filled.value(name).strip()}
        if same and own <= {*given, f"{begins}points", f"{begins}itemises"}:
            kept -= {name for name in kept if name.startswith(begins)}
    return [(name, value) for name, value in typed if name in kept]


def _figure(written: str) -> Decimal | str:
    try:
        return Decimal(typed_points(written))
    except InvalidOperation:
        return written.strip()


def _changes(filled: Filled) -> Iterator[Change]:
    for n in filled.rows("lines"):
        begins = f"lines.{n}."
        if filled.is_filled(begins):
            unit, criterion, seen, points, reason = (
                filled.value(f"{begins}{name}")
                for name in ("unit", "criterion", "seen", "points", "reason")
            )
            faults = tuple(
                one
                for name, says in filled.faults.items()
                if f"{name}.".startswith(begins)
                for one in says
            )
            yield Change(begins, unit, criterion, seen, points, reason, faults)


def _deductions(filled: Filled, choices: Choices) -> Iterator[dict[str, str]]:
    """Yield the reprimands that the draft's table applies, each with its unit and its title."""
    for row in (f"table.{n}." for n in filled.rows("table")):
        for line in (f"{row}reprimands.{n}." for n in filled.rows(f"{row}reprimands")):
            own = {p: filled.value(line + p) for p in ("criterion", "amount", "included", "points")}
            place = filled.value(f"{line}batch"), filled.value(f"{line}document")
            papers = (p for p in choices.reprimands_of() if (p.batch, p.code) == place)
            if filled.is_filled(line):
                printed = next((paper.document.printed for paper in papers), place[1])
                yield own | {"unit": filled.value(f"{row}unit"), "printed": printed}


def _rows_with_fields(answer: ClusterReview, lines: LineNames, filled: Filled) -> dict[str, Typed]:
    """Return the open criterion's rows that can be typed in, each with its fields that are unseen.

    The page sends these rows whole, and leaves all others as the draft has them.
    """
    rows: dict[str, Typed] = {}
    for one in answer.open if answer.criterion else ():
        row = lines(one.unit, answer.criterion.code if answer.criterion else "")
        is_open = one.stage in {CardStage.REVIEW, CardStage.REVIEWED}
        will_open = one.stage == CardStage.SUBMITTED and filled.is_filled(row)
        if one.scored_by is not None and one.figure.now is not None and (is_open or will_open):
            rows[row] = [
                (name, value)
                for name, values in filled.typed.items()
                if name.startswith(row) and name.removeprefix(row) not in _IN_ROW
                for value in values
            ]
    return rows


_AT_ONCE = {
    Role.HEAD: frozenset({"cluster.open-reviews", "cluster.complete-reviews"}),
    Role.STANDING_BODY: frozenset({"cluster.open-reviews", "cluster.complete-reviews"}),
    Role.DEPUTY: frozenset(
        {"cluster.open-reviews", "cluster.complete-reviews", "cluster.confirm-changes"}
    ),
}
"""Acts for which nothing has to be filled in: a button leads to what they would record."""
PAGES.update(dict.fromkeys(_AT_ONCE[Role.DEPUTY], f"{PATH.removeprefix('/')}#todo"))


def _address(ledger: Ledger, hat: Hat, form: Form, awaited: Awaited) -> str | None:
    """Return the form that settles what has to be looked at; None if this role has none."""
    given = {**form.place, "unit": awaited.unit, "criterion": awaited.criterion, **awaited.asked}
    return awaited.act and hat.offer(ledger, awaited.act, **given)


SHEETS[ACT] = ActSheet(PATH, draw, cleaned)
