"""Pages of a unit in a season: its scorecard ("card"), its eligibility and its history.

Each runs the same queries as its URL under /v1, all for one point in time. The scorecard's table
has a "line" per criterion and a column per "layer", which is a stage of scoring: self-score,
review, agreed, council. A "figure" is a number of points. If points were stated only for a whole
group or for the total, a remainder line (`rest_of`) holds what the criteria do not account for.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property, lru_cache, partial
from typing import NamedTuple
from urllib.parse import urlencode

from markupsafe import Markup, escape
from starlette.requests import Request
from starlette.responses import Response

from api.asking import Asked, Sees, caller_of, page_router
from api.pages.hat import Hat
from api.pages.rendering import CutAsked, Page, PageCut, address, render
from api.pages.scoring.unit_course import (
    UnitCourse,
    course_of,
    course_without_card,
    drawn_once,
)
from api.pages.scrutiny.matter_rows import UnitMatters, unit_matters
from ledger.aggregates.scorecard import Scorecard
from ledger.inspection.case_files.cases import inspecting_as
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Code, viet
from ledger.ledger import Ledger
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.awarding.eligibility import Eligibility, eligibility
from ledger.questions.awarding.unit_result import UnitResult, result_on_card, unit_result
from ledger.questions.disagreements.dispute_list import DisputeRow
from ledger.questions.inspecting.history import History, history
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import names_in_season
from ledger.questions.organising.present_roles import PresentRole, at_work
from ledger.questions.plain_words import plainly
from ledger.questions.scoring.card_page import CardPage, card_alone, card_page
from ledger.questions.scoring.explanation import Explanation, LineExplained, named_for_most
from ledger.questions.scoring.own_card import AskedToExplain, OwnLine, asked_to_explain, own_lines
from ledger.questions.scoring.reprimands import unapplied_reprimands
from ledger.questions.scoring.scorecard import LayerPoints
from ledger.rulebook.regulation import ScoringSteps
from ledger.rulebook.steps import layer_names, layers_under
from ledger.rulebook.total_line import TOTAL_LINE, before_name
from ledger.rulebook.unitemised import UNITEMISED

router = page_router()


Cell = tuple[Decimal | None, int | None, bool]
"""A line's points in one layer, the position of their event, and whether they changed there."""


class LineShown(NamedTuple):
    """A criterion's row in the scorecard's table.

    `changed`: its points differ from the self-score, once did, or have a change pending. A line
    whose scorer confirmed the unit's points is unchanged.
    """

    cells: tuple[Cell, ...]
    changed: bool
    comment: str
    surplus: bool = False
    """Whether a figure is above the line's maximum."""


@dataclass(frozen=True)
class OwnDesk:
    """The forms by which a reader who works for the unit can respond to its scorecard."""

    role: PresentRole
    card: Scorecard
    disagreements: Sequence[DisputeRow]
    form: Callable[..., str | None]
    """Returns the URL of a command's prefilled form, or None if the command is not allowed."""

    @cached_property
    def lines(self) -> Mapping[str, OwnLine]:
        """The lines that have points, by criterion."""
        lines = own_lines(self.card, self.disagreements, {})
        return {line.criterion: line for line in lines if line.now is not None}

    @property
    def asked(self) -> Sequence[AskedToExplain]:
        """The explanations that the unit owes."""
        return asked_to_explain(self.card)

    @cached_property
    def disagreeing(self) -> str | None:
        """The form of a disagreement about the unit's points."""
        return self.form(
            "dispute.raise", cluster=self.role.cluster, unit=self.role.body, kind="SCORE"
        )

    @cached_property
    def explaining(self) -> str | None:
        """The form of an explanation."""
        return self.form("scorecard.explain", unit=self.role.body)

    @cached_property
    def replies(self) -> Mapping[str, Mapping[str, str | None]]:
        """For each disagreement, the forms by which the unit adds to it."""
        acts = {"Trình bày thêm": "dispute.state-position", "Bảo lưu ý kiến": "dispute.reserve"}
        return {
            row.dispute: {says: self.form(act, dispute=row.dispute) for says, act in acts.items()}
            for row in self.disagreements
        }

    def answers(self, criterion: str, position: int | None = None) -> Markup:
        """Return the links by which the unit disputes or explains a criterion's points.

        With `position`, there are links only if that event made the last change. For a changed
        criterion, the dispute form is prefilled with the self-scored points.
        """
        line = self.lines.get(criterion)
        if line is None or position not in {None, line.changed and line.changed.position}:
            return Markup()
        links, line_query = [], f"&criterion={address(criterion)}"
        if line.dispute:
            links.append('<a href="#disagreements">Đã nêu ý kiến</a>')
        elif self.disagreeing:
            claims = line.own is not None and line.own != line.now
            claim = f"&{urlencode({'claimed': viet(line.own)})}" if claims else ""
            links.append(
                _answer(self.disagreeing + line_query + claim, "Nêu ý kiến khác", criterion)
            )
        if self.explaining:
            links.append(_answer(self.explaining + line_query, "Giải trình", criterion))
        return Markup(f'<span class="own-acts">{" ".join(links)}</span>')  # noqa: S704 — escaped


def _answer(path: str, says: str, criterion: str) -> str:
    label = f"{says} về {escape(plainly(criterion))}"
    return f'<a class="to" href="{escape(path)}" aria-label="{label}">{says}</a>'


@router.get("/seasons/{season}/units/{unit}/scorecard")
def scorecard_page(
    request: Request, ledger: Asked, season: Code, unit: Code, cut: CutAsked
) -> Response:
    """Return a unit's result, and its card with the course of the total and of each line."""
    inspects = bool(inspecting_as(ledger, caller_of(request).person))
    page_data = own_desk = result = matters = None
    course = course_without_card(())
    with suppress(Damaged):  # each step needs more streams; the page shows what it has got
        page_data = card_page(ledger, season, unit, **cut._asdict())
        course, position = course_of(ledger, page_data, cut), page_data.explained.as_of.position
        own_desk = _own_desk(request, ledger, page_data, course) if cut == (None, None) else None
        result, matters = ledger.kept.cached_result(
            ("unit's result", season, unit, cut.valid_on, ledger.day_asked(*cut), inspects),
            partial(_result_and_matters, ledger, page_data.explained, cut, inspects=inspects),
            at=position,
            source=(position, inspects and ledger.certificates.version()),
        )
    page_data = page_data or card_alone(ledger, season, unit, **cut._asdict())
    course = course if result else course._replace(rank=None)
    card, names = page_data.explained, page_data.names
    totals = _by_layer(card.totals)
    scoring = rules_at_hand(ledger, season, cut.valid_on).scoring
    layers = _layers(card, scoring)
    table_lines = {
        line.criterion: line_for_table(line, layers) for line in card.lines if not line.heading
    }
    table_lines |= as_stated(card.lines, table_lines, [*layers])
    page = _page_of("Phiếu chấm điểm", card, names, cut, "scorecard")
    linked_events = {
        position for line in table_lines.values() for _, position, _ in line.cells if position
    }
    forms = own_desk and (own_desk.disagreeing, own_desk.explaining, own_desk.replies)
    around = (course._replace(rank=None), page_data.papers, page_data.charged, forms)
    return render(
        request,
        "scorecard.html",
        page,
        answer=card,
        explained=card,
        names=names,
        totals=totals,
        layers=layers,
        whole=next((layer for layer in reversed(totals) if totals[layer] is not None), None),
        sums=_by_layer(card.sums) if card.sums else None,
        uncut=_by_layer(card.uncut) if card.uncut else None,
        drawn=table_lines,
        events={position: escape(page.link(f"/events/{position}")) for position in linked_events},
        line_begun=line_begun,
        changed=[n for n in card.lines if not n.heading and table_lines[n.criterion].changed],
        common=named_for_most(card.lines),
        course=course,
        result=result,
        matters=matters,
        own=own_desk,
        objecting=_objecting(request, ledger, card) if cut == (None, None) else None,
        once=drawn_once(ledger, card, (own_desk is not None, _roles(request, ledger)), cut, around),
        voids={e.position: e.reason for e in card.other if e.topic == EnteredInError.topic},
        papers=page_data.papers,
        charged=page_data.charged,
        disagreements=page_data.disagreements,
        awards=page_data.awards,
    )


@router.get("/seasons/{season}/units/{unit}/eligibility")
def eligibility_page(
    request: Request, ledger: Asked, season: Code, unit: Code, cut: CutAsked
) -> Response:
    """Return what a unit can be proposed for, and why."""
    answer = eligibility(ledger, season, unit, **cut._asdict())
    names = names_in_season(ledger, season, **cut._asdict())
    page = _page_of("Điều kiện xét", answer, names, cut, "eligibility")
    result, reprimands = None, []
    with suppress(Damaged):  # it depends on the other units too
        position = answer.as_of.position
        reprimands = unapplied_reprimands(
            ledger, season, unit, as_of=position, valid_on=cut.valid_on
        )
        result = unit_result(ledger, season, unit, as_of=position, valid_on=cut.valid_on)
    return render(
        request,
        "eligibility.html",
        page,
        answer=answer,
        names=names,
        result=result,
        unapplied=reprimands,
        disagreeing=cut == (None, None) and raising(request, ledger, season, "ELIGIBILITY", [unit]),
    )


@router.get("/seasons/{season}/units/{unit}/history")
def history_page(
    request: Request, ledger: Asked, season: Code, unit: Code, cut: CutAsked, to: Sees
) -> Response:
    """Return everything recorded of a unit in a season."""
    try:
        page_data = card_page(ledger, season, unit, **cut._asdict())
    except Unknown:
        page_data = None
    except Damaged:
        page_data = card_alone(ledger, season, unit, **cut._asdict())
    as_of = page_data.explained.as_of.position if page_data else cut.as_of
    answer = history(ledger, season, unit, as_of=as_of, valid_on=cut.valid_on, to=to)
    names = page_data.names if page_data else names_in_season(ledger, season, **cut._asdict())
    page = _page_of("Lịch sử", answer, names, cut, "history", card=page_data is not None)
    events = answer.entries
    course, result = None, None
    with suppress(Damaged):  # they depend on other streams too
        if page_data:
            result = result_on_card(ledger, page_data.explained)
            course = course_of(ledger, page_data, cut, events)
    course = course or course_without_card(events)
    around = course._replace(rank=None)
    once = (
        drawn_once(ledger, page_data.explained, (to, _roles(request, ledger)), cut, around)
        if page_data
        else None
    )
    return render(
        request, "history.html", page, answer=answer, names=names, voids=void_reasons(answer),
        whole=page_data, course=course, once=once or (lambda _, caller: caller()),
        result=result,
    )  # fmt: skip


def _result_and_matters(
    ledger: Ledger, card: Explanation, cut: PageCut, *, inspects: bool
) -> tuple[UnitResult, UnitMatters | None]:
    """Return a unit's result and, for inspectors, the matters that deserve their attention.

    Those include the matters of the rival unit, `result.taken_by`.
    """
    result = result_on_card(ledger, card)
    units = [*filter(None, (card.unit, result.taken_by))]
    if inspects and (result.cluster or card.cluster):
        with suppress(Unknown):  # the season had not begun on that day
            return result, unit_matters(ledger, card.season, units, *cut)
    return result, None


def _own_desk(
    request: Request, ledger: Ledger, page_data: CardPage, course: UnitCourse
) -> OwnDesk | None:
    """Return what the reader can do for the unit; None unless they work for it."""
    season, unit = page_data.explained.season, page_data.explained.unit
    caller = getattr(request.state, "caller", None)
    roles = at_work(ledger, caller.person, ledger.today(), season).roles if caller else ()
    role = next((r for r in roles if r.role is Role.MEMBER and r.body == unit), None)
    if caller is None or role is None:
        return None
    actor = Actor(person=caller.person, body=unit, role=role.role)
    offer = partial(Hat(actor).offer, ledger, season=season)
    return OwnDesk(
        role,
        page_data.scorecard(),
        [disagreement.row for disagreement in course.disagreements],
        offer,
    )


def raising(
    request: Request, ledger: Ledger, season: str, kind: str, units: Sequence[str]
) -> str | None:
    """Return the URL of the form to raise a disagreement, if the reader's unit is in `units`."""
    caller = getattr(request.state, "caller", None)
    roles = at_work(ledger, caller.person, ledger.today(), season).roles if caller else ()
    for role in roles:
        if caller and role.role is Role.MEMBER and role.cluster and role.body in units:
            hat = Hat(role.actor(caller.person))
            fields = {"season": season, "cluster": role.cluster, "unit": role.body, "kind": kind}
            return hat.offer(ledger, "dispute.raise", **fields)
    return None


def _objecting(request: Request, ledger: Ledger, card: Explanation) -> str | None:
    """Return the URL at which the secretariat enters a unit's disagreement with its points."""
    role = next((r for r in _roles(request, ledger) if r.role is Role.STANDING_BODY), None)
    if role is None or not card.cluster or not card.way:
        return None
    actor = role.actor(request.state.caller.person)
    fields = {"season": card.season, "cluster": card.cluster, "unit": card.unit, "kind": "SCORE"}
    return Hat(actor).offer(ledger, "dispute.raise", **fields, on_behalf_of=card.unit)


def _layers(card: Explanation, scoring: ScoringSteps) -> dict[str, str]:
    """Return the layers that a card's page shows: the regulation's, and any that has been used."""
    exist = layers_under(scoring, has_review=card.layer == "REVIEW")
    if len(exist) == len(LAYER_FIELDS):
        return exist
    used_layers = {step.layer for line in card.lines for step in line.steps} - {"SELF"}
    return {
        code: name for code, name in layer_names(scoring).items() if code in {*exist, *used_layers}
    }


def line_for_table(line: LineExplained, layers: Container[str] = LAYER_FIELDS) -> LineShown:
    """Return a line with each layer's figure, the event that gave it, and the last reason."""
    cells: list[Cell] = []
    giver: int | None = None
    before: Decimal | None = None
    last = {step.layer: step.position for step in line.steps if step.voided_by is None}
    for layer, name in LAYER_FIELDS.items():
        points: Decimal | None = getattr(line, name)
        position = last.get(layer)
        if layer == "AGREED" and not position and points not in {None, before}:
            position = last.get("COUNCIL")  # the agreement starts from an early decision
        giver = position or giver
        has_moved = position is not None and layer != "SELF" and points != before
        has_moved = has_moved and not any(
            step.is_first and step.position == position for step in line.steps
        )
        if layer in layers:
            cells.append((points, giver if points is not None else None, has_moved))
        before = before if points is None and line.council is not None else points
    surplus = not line.rest_of and any(
        figure and line.max is not None and figure > line.max for figure, _, _ in cells
    )
    later = [step for step in line.steps if step.layer != "SELF" and not step.is_first]
    if not later:
        return LineShown(tuple(cells), line.due is not None, "", surplus)
    valid = [step for step in later if step.voided_by is None]
    reasons = [step.reason for step in valid if step.reason]
    void_note = "Ghi nhầm, đã vô hiệu." if not valid else ""
    is_changed = line.due is not None or any(step.before != step.after for step in later)
    return LineShown(tuple(cells), is_changed, reasons[-1] if reasons else void_note, surplus)


def as_stated(
    lines: Sequence[LineExplained], table_lines: Mapping[str, LineShown], layers: Sequence[str]
) -> dict[str, LineShown]:
    """Return replacement rows for a scorecard with points stated per group or only as a total.

    Group rows get their points. From the first layer with such a statement, a criterion whose
    points were merely carried over is blank, since nobody gave them in that layer. A group is
    blank too if only the total was stated. The result is empty for any other scorecard.
    """
    scored_layers = {
        line.criterion: {s.layer for s in line.steps if s.voided_by is None} for line in lines
    }
    rests = [line for line in lines if line.rest_of and scored_layers[line.criterion]]
    if not rests:
        return {}
    of_groups = {layer for line in rests if line.parent for layer in scored_layers[line.criterion]}
    of_any = {layer for line in rests for layer in scored_layers[line.criterion]}
    parents, below = (
        {line.criterion: line.parent for line in lines},
        defaultdict[str, list[str]](list),
    )
    for code in table_lines:
        group = parents[code]
        while group:
            below[group].append(code)
            group = parents.get(group)
    rows = {}
    for line in (line for line in lines if not line.rest_of):
        codes, cells = below[line.criterion] if line.heading else [line.criterion], list[Cell]()
        for index, layer in enumerate(layers):
            parts, so_far = [table_lines[code].cells[index] for code in codes], layers[: index + 1]
            figures = [points for points, _, _ in parts if points is not None]
            is_stated = of_groups.intersection(so_far) and (line.heading or not line.parent)
            is_carried = of_any.intersection(so_far) and not any(
                layer in scored_layers[code] for code in codes
            )
            if not parts or len(figures) < len(parts) or (is_carried and not is_stated):
                cells.append((None, None, False))
            elif line.heading:
                cells.append(
                    (sum(figures, Decimal(0)), None, any(has_moved for *_, has_moved in parts))
                )
            else:
                cells.append(parts[0])
        row = table_lines.get(line.criterion, LineShown((), changed=False, comment=""))
        rows[line.criterion] = row._replace(cells=tuple(cells))
    return rows


def line_begun(line: LineExplained, table_line: LineShown, links: Mapping[int, Markup]) -> Markup:
    """Return a line's table row up to its last figure, each figure with the link to its event.

    A card has hundreds of cells, which a template draws slowly.
    """
    label = before_name(line.criterion, ". ") + line.name if line.name else line.criterion
    if line.rest_of == TOTAL_LINE:
        label = f"Phần chênh của tổng điểm, {UNITEMISED}"
    most = "" if line.rest_of else viet(line.max)
    parts: list[str] = [_row_head(line.stated_as, label, most, table_line.changed)]
    for points, position, has_moved in table_line.cells:
        if points is None and not has_moved:
            parts.append(_NO_FIGURE)
            continue
        text = ("+" if line.rest_of and points and points > 0 else "") + viet(points)
        if position:
            text = f'<a class="event" href="{links[position]}">{text}</a>'
        parts.append(f'<td class="{"figure moved" if has_moved else "figure"}">{text}</td>')
    return Markup("\n".join(parts))  # noqa: S704 — numbers, and texts that are escaped


@lru_cache(maxsize=4_096)  # all units of a cluster have the same criteria
def _row_head(criterion: str, label: str, most: str, is_changed: bool) -> Markup:  # noqa: FBT001
    css_class = Markup(' class="changed"') if is_changed else ""
    return _ROW_HEAD.format(criterion, css_class, label, most)


_NO_FIGURE = f'<td class="figure">{viet(None)}</td>'
_ROW_HEAD = Markup('<tr id="{}"{}>\n<th scope="row">{}</th>\n<td class="figure">{}</td>')


def void_reasons(unit_history: History) -> Mapping[int, str | None]:
    """Return why facts were declared entered in error, by the declaration's position."""
    return {e.position: e.reason for e in unit_history.entries if e.topic == EnteredInError.topic}


def _by_layer(points: LayerPoints) -> dict[str, Decimal | None]:
    return {layer: getattr(points, name) for layer, name in LAYER_FIELDS.items()}


def _page_of(
    title: str,
    answer: Explanation | Eligibility | History,
    names: Mapping[str, str],
    cut: PageCut,
    leaf: str,
    *,
    card: bool = True,
) -> Page:
    season, unit = answer.season, answer.unit
    name = names.get(unit, unit)
    unit_path = f"/seasons/{season}/units/{unit}"
    cluster = getattr(answer, "cluster", None)
    trail = [(f"{name}, năm {season}", f"{unit_path}/scorecard" if card else f"/bodies/{unit}")]
    if cluster:
        above = (names.get(cluster, cluster), f"/seasons/{season}/clusters/{cluster}/standings")
        trail.insert(0, above)
    if leaf != "scorecard":
        trail.append((title, f"{unit_path}/{leaf}"))
    return Page(f"{title}: {name}, năm {season}", *cut, trail=tuple(trail))


def _roles(request: Request, ledger: Ledger) -> tuple[PresentRole, ...]:
    """Return the reader's roles, which determine the correction links that a page offers."""
    return at_work(ledger, caller_of(request).person, ledger.today()).roles
