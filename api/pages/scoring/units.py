"""Pages of a unit in a season: its scorecard ("card"), its eligibility and its history.

Each runs the same queries as its URL under /v1, all for one point in time. The scorecard's table
has a "line" per criterion and a column per "layer", which is a stage of scoring: self-score,
review, agreed, council. A "figure" is a number of points. If points were stated only for a whole
group or for the total, a remainder line (`rest_of`) holds what the criteria do not account for.

The `cut` is the point in time, (as_of, valid_on); forms are offered only for the present.
A "step" is an event that set a line's points. The "course" is the unit's timeline.
`Damaged` means that a stream cannot be trusted; the pages then omit whatever depends on it.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property, lru_cache, partial
from typing import NamedTuple
from urllib.parse import urlencode

from markupsafe import Markup, escape
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, CurrentSeer, caller_of, page_router
from api.pages.current_page import Page, address
from api.pages.hat import Hat
from api.pages.rendering import CutAsked, PageCut, render
from api.pages.scoring.unit_course import (
    FragmentCache,
    UnitCourse,
    course_of,
    course_without_card,
    unit_fragment_cache,
)
from api.pages.scrutiny.matter_rows import UnitMatters, unit_matters
from ledger.aggregates.scorecard import Scorecard
from ledger.inspection.case_files.cases import inspector_roles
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
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import names_in_season
from ledger.questions.organising.present_roles import PresentRole, work_context
from ledger.questions.plain_words import reword_plainly
from ledger.questions.scoring.card_page import CardPage, card_page, card_page_fallback
from ledger.questions.scoring.explanation import (
    Explanation,
    FigureStep,
    LineExplained,
    commonly_cited_documents,
)
from ledger.questions.scoring.own_card import AskedToExplain, OwnLine, explanations_owed, own_lines
from ledger.questions.scoring.reprimands import unapplied_reprimands
from ledger.questions.scoring.scorecard import LayerPoints
from ledger.rulebook.regulation import ScoringSteps
from ledger.rulebook.steps import layer_names, layers_under
from ledger.rulebook.total_line import TOTAL_LINE, code_prefix
from ledger.rulebook.unitemised import UNITEMISED

router = page_router()


Cell = tuple[Decimal | None, int | None, bool]
"""A line's points in one layer, the position of their event, and whether they changed there."""
_BLANK_CELL: Cell = (None, None, False)


class TableLine(NamedTuple):
    """A criterion's row in the scorecard's table.

    `changed`: its points differ from the self-score, once did, or have a change pending. A line
    whose scorer confirmed the unit's points is unchanged.
    """

    cells: tuple[Cell, ...]
    changed: bool
    comment: str
    exceeds_max: bool = False
    """Whether a figure is above the line's maximum."""


@dataclass(frozen=True)
class UnitResponseForms:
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
    def explanations_owed(self) -> Sequence[AskedToExplain]:
        """The explanations that the unit owes."""
        return explanations_owed(self.card)

    @cached_property
    def disagreement_form(self) -> str | None:
        """The URL of the form on which the unit disputes its points; None if not allowed."""
        return self.form(
            "dispute.raise", cluster=self.role.cluster, unit=self.role.body, kind="SCORE"
        )

    @cached_property
    def explanation_form(self) -> str | None:
        """The URL of the form on which the unit explains its points; None if not allowed."""
        return self.form("scorecard.explain", unit=self.role.body)

    @cached_property
    def replies(self) -> Mapping[str, Mapping[str, str | None]]:
        """For each disagreement, the forms by which the unit adds to it."""
        acts = {"Trình bày thêm": "dispute.state-position", "Bảo lưu ý kiến": "dispute.reserve"}
        return {
            row.dispute: {says: self.form(act, dispute=row.dispute) for says, act in acts.items()}
            for row in self.disagreements
        }

    def response_links(self, criterion: str, position: int | None = None) -> Markup:
        """Return the links by which the unit disputes or explains a criterion's points.

        With `position`, there are links only if that event made the last change. For a changed
        criterion, the dispute form is prefilled with the self-scored points.
        """
        line = self.lines.get(criterion)
        if line is None:
            return Markup()
        last_change_position = line.changed.position if line.changed else None
        if position is not None and position != last_change_position:
            return Markup()
        links = []
        line_query = f"&criterion={address(criterion)}"
        if line.dispute:
            links.append('<a href="#disagreements">Đã nêu ý kiến</a>')  # "already disputed"
        elif self.disagreement_form:
            differs_from_self_score = line.own is not None and line.own != line.now
            claim = f"&{urlencode({'claimed': viet(line.own)})}" if differs_from_self_score else ""
            dispute_url = self.disagreement_form + line_query + claim
            links.append(_response_link(dispute_url, "Nêu ý kiến khác", criterion))
        if self.explanation_form:
            links.append(
                _response_link(self.explanation_form + line_query, "Giải trình", criterion)
            )
        return Markup(f'<span class="own-acts">{" ".join(links)}</span>')  # noqa: S704 — escaped


def _response_link(path: str, says: str, criterion: str) -> str:
    label = f"{says} về {escape(reword_plainly(criterion))}"
    return f'<a class="to" href="{escape(path)}" aria-label="{label}">{says}</a>'


@router.get("/seasons/{season}/units/{unit}/scorecard")
def scorecard_page(
    request: Request, ledger: CurrentLedger, season: Code, unit: Code, cut: CutAsked
) -> Response:
    """Return a unit's result, and its card with the course of the total and of each line."""
    inspects = bool(inspector_roles(ledger, caller_of(request).person))
    is_present = cut == (None, None)
    page_data = response_forms = result = matters = None
    course = course_without_card(events=())
    with suppress(Damaged):  # each statement needs more streams; the page shows what it has got
        page_data = card_page(ledger, season, unit, **cut._asdict())
        course = course_of(ledger, page_data, cut)
        position = page_data.explanation.as_of.position
        response_forms = _response_forms(request, ledger, page_data, course) if is_present else None
        result, matters = ledger.cache.cached_result(
            ("unit's result", season, unit, cut.valid_on, ledger.day_asked(*cut), inspects),
            partial(_result_and_matters, ledger, page_data.explanation, cut, inspects=inspects),
            at=position,
            source=(position, inspects and ledger.certificates.version()),
        )
    page_data = page_data or card_page_fallback(ledger, season, unit, **cut._asdict())
    if not result:  # some stream is damaged, so show no rank either
        course = course._replace(rank=None)
    card, names = page_data.explanation, page_data.names
    totals = _by_layer(card.totals)
    scoring = rules_for_wording(ledger, season, cut.valid_on).scoring
    layers = _layers(card, scoring)
    table_lines = {
        line.criterion: line_for_table(line, layers) for line in card.lines if not line.heading
    }
    table_lines |= rows_for_stated_totals(card.lines, table_lines, [*layers])
    page = _page_of("Phiếu chấm điểm", card, names, cut, "scorecard")
    linked_events = {
        position for line in table_lines.values() for _, position, _ in line.cells if position
    }
    form_urls = response_forms and (
        response_forms.disagreement_form,
        response_forms.explanation_form,
        response_forms.replies,
    )
    # The template caches fragments through `once`, until any of this data changes.
    fragment_data = (course._replace(rank=None), page_data.reprimands, page_data.charges, form_urls)
    reader = (response_forms is not None, _roles(request, ledger))
    latest_layer = next((layer for layer in reversed(totals) if totals[layer] is not None), None)
    return render(
        request,
        "scorecard.html",
        page,
        answer=card,
        explained=card,
        names=names,
        totals=totals,
        layers=layers,
        whole=latest_layer,
        sums=_by_layer(card.sums) if card.sums else None,  # the plain sum of the criteria
        uncut=_by_layer(card.uncut) if card.uncut else None,  # the total before it was capped
        drawn=table_lines,
        events={position: escape(page.link(f"/events/{position}")) for position in linked_events},
        line_begun=row_start_html,
        changed=[
            line for line in card.lines if not line.heading and table_lines[line.criterion].changed
        ],
        common=commonly_cited_documents(card.lines),
        course=course,
        result=result,
        matters=matters,
        own=response_forms,
        objecting=_disagreement_on_behalf_url(request, ledger, card) if is_present else None,
        once=unit_fragment_cache(ledger, card, reader, cut, fragment_data),
        voids={e.position: e.reason for e in card.other if e.topic == EnteredInError.topic},
        papers=page_data.reprimands,
        charged=page_data.charges,
        disagreements=page_data.disagreements,
        awards=page_data.awards,
    )


@router.get("/seasons/{season}/units/{unit}/eligibility")
def eligibility_page(
    request: Request, ledger: CurrentLedger, season: Code, unit: Code, cut: CutAsked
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
        disagreeing=cut == (None, None)
        and disagreement_form_url(request, ledger, season, "ELIGIBILITY", [unit]),
    )


@router.get("/seasons/{season}/units/{unit}/history")
def history_page(
    request: Request,
    ledger: CurrentLedger,
    season: Code,
    unit: Code,
    cut: CutAsked,
    to: CurrentSeer,
) -> Response:
    """Return everything recorded of a unit in a season."""
    try:
        page_data = card_page(ledger, season, unit, **cut._asdict())
    except Unknown:  # the unit has no scorecard, but it may have other events
        page_data = None
    except Damaged:
        page_data = card_page_fallback(ledger, season, unit, **cut._asdict())
    as_of = page_data.explanation.as_of.position if page_data else cut.as_of
    answer = history(ledger, season, unit, as_of=as_of, valid_on=cut.valid_on, to=to)
    names = page_data.names if page_data else names_in_season(ledger, season, **cut._asdict())
    page = _page_of("Lịch sử", answer, names, cut, "history", has_card=page_data is not None)
    events = answer.entries
    course, result = None, None
    with suppress(Damaged):  # they depend on other streams too
        if page_data:
            result = result_on_card(ledger, page_data.explanation)
            course = course_of(ledger, page_data, cut, events)
    course = course or course_without_card(events)
    fragment_cache: FragmentCache = _uncached_fragment
    if page_data:
        reader = (to, _roles(request, ledger))  # `to` says whose names the reader may see
        fragment_data = course._replace(rank=None)
        fragment_cache = unit_fragment_cache(
            ledger, page_data.explanation, reader, cut, fragment_data
        )
    return render(
        request, "history.html", page, answer=answer, names=names, voids=void_reasons(answer),
        whole=page_data, course=course, once=fragment_cache, result=result,
    )  # fmt: skip


def _uncached_fragment(_name: str, caller: Callable[[], str]) -> str:
    return caller()  # Jinja passes the block to render as `caller`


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


def _response_forms(
    request: Request, ledger: Ledger, page_data: CardPage, course: UnitCourse
) -> UnitResponseForms | None:
    """Return what the reader can do for the unit; None unless they work for it."""
    season, unit = page_data.explanation.season, page_data.explanation.unit
    caller = getattr(request.state, "caller", None)
    roles = work_context(ledger, caller.person, ledger.today(), season).roles if caller else ()
    role = next((r for r in roles if r.role is Role.MEMBER and r.body == unit), None)
    if caller is None or role is None:
        return None
    actor = Actor(person=caller.person, body=unit, role=role.role)
    offer = partial(Hat(actor).offer, ledger, season=season)
    return UnitResponseForms(
        role,
        page_data.scorecard(),
        [disagreement.row for disagreement in course.disagreements],
        offer,
    )


def disagreement_form_url(
    request: Request, ledger: Ledger, season: str, kind: str, units: Sequence[str]
) -> str | None:
    """Return the URL of the form to raise a disagreement, if the reader's unit is in `units`."""
    caller = getattr(request.state, "caller", None)
    roles = work_context(ledger, caller.person, ledger.today(), season).roles if caller else ()
    for role in roles:
        if caller and role.role is Role.MEMBER and role.cluster and role.body in units:
            hat = Hat(role.actor(caller.person))
            fields = {"season": season, "cluster": role.cluster, "unit": role.body, "kind": kind}
            return hat.offer(ledger, "dispute.raise", **fields)
    return None


def _disagreement_on_behalf_url(request: Request, ledger: Ledger, card: Explanation) -> str | None:
    """Return the URL at which the secretariat enters a unit's disagreement with its points."""
    role = next((r for r in _roles(request, ledger) if r.role is Role.STANDING_BODY), None)
    has_points = bool(card.way)  # the steps of its total
    if role is None or not card.cluster or not has_points:
        return None
    actor = role.actor(request.state.caller.person)
    fields = {"season": card.season, "cluster": card.cluster, "unit": card.unit, "kind": "SCORE"}
    return Hat(actor).offer(ledger, "dispute.raise", **fields, on_behalf_of=card.unit)


def _layers(card: Explanation, scoring: ScoringSteps) -> dict[str, str]:
    """Return the layers that a card's page shows: the regulation's, and any that has been used."""
    prescribed_layers = layers_under(scoring, has_review=card.layer == "REVIEW")
    if len(prescribed_layers) == len(LAYER_FIELDS):  # all there are
        return prescribed_layers
    used_layers = {step.layer for line in card.lines for step in line.steps} - {"SELF"}
    shown_layers = {*prescribed_layers, *used_layers}
    return {code: name for code, name in layer_names(scoring).items() if code in shown_layers}


def line_for_table(line: LineExplained, layers: Container[str] = LAYER_FIELDS) -> TableLine:
    """Return a line with each layer's figure, the event that gave it, and the last reason."""
    cells = _cells_of(line, layers)
    exceeds_max = not line.rest_of and any(
        figure and line.max is not None and figure > line.max for figure, _, _ in cells
    )
    is_change_pending = line.due is not None  # its formula now gives other points than it has
    revisions = [step for step in line.steps if step.layer != "SELF" and not step.is_first]
    if not revisions:
        return TableLine(cells, is_change_pending, comment="", exceeds_max=exceeds_max)
    is_changed = is_change_pending or any(step.before != step.after for step in revisions)
    return TableLine(cells, is_changed, _last_reason(revisions), exceeds_max)


def _cells_of(line: LineExplained, layers: Container[str]) -> tuple[Cell, ...]:
    """Return a line's cells. Points that a layer only carries over link to the earlier event."""
    cells: list[Cell] = []
    source_position: int | None = None
    previous_points: Decimal | None = None
    last_in_layer = {step.layer: step.position for step in line.steps if step.voided_by is None}
    for layer, field in LAYER_FIELDS.items():
        points: Decimal | None = getattr(line, field)
        position = last_in_layer.get(layer)
        # Agreed points that differ without an event of their own come from a decision that the
        # council made before the agreement.
        if layer == "AGREED" and not position and points not in {None, previous_points}:
            position = last_in_layer.get("COUNCIL")
        source_position = position or source_position
        differs = position is not None and layer != "SELF" and points != previous_points
        # A criterion's first points are no change, in whichever layer they are given.
        has_moved = differs and not any(
            step.is_first and step.position == position for step in line.steps
        )
        if layer in layers:
            cells.append((points, source_position if points is not None else None, has_moved))
        is_layer_skipped = points is None and line.council is not None
        if not is_layer_skipped:
            previous_points = points
    return tuple(cells)


def _last_reason(steps: Sequence[FigureStep]) -> str:
    valid_steps = [step for step in steps if step.voided_by is None]
    if not valid_steps:
        return "Ghi nhầm, đã vô hiệu."  # entered in error, and voided
    reasons = [step.reason for step in valid_steps if step.reason]
    return reasons[-1] if reasons else ""


def rows_for_stated_totals(
    lines: Sequence[LineExplained], table_lines: Mapping[str, TableLine], layers: Sequence[str]
) -> dict[str, TableLine]:
    """Return replacement rows for a scorecard with points stated per group or only as a total.

    Group rows get their points. From the first layer with such a statement, a criterion whose
    points were merely carried over is blank, since nobody gave them in that layer. A group is
    blank too if only the total was stated. The result is empty for any other scorecard.
    """
    scored_in = {
        line.criterion: {step.layer for step in line.steps if step.voided_by is None}
        for line in lines
    }
    remainders = [line for line in lines if line.rest_of and scored_in[line.criterion]]
    if not remainders:
        return {}
    # The layers that state any sum, and those that state a group's: its remainder has a parent.
    sum_layers = {layer for line in remainders for layer in scored_in[line.criterion]}
    group_layers = {
        layer for line in remainders if line.parent for layer in scored_in[line.criterion]
    }
    members = _members_by_group(lines, table_lines)
    rows = {}
    for line in lines:
        if line.rest_of:
            continue
        codes = members[line.criterion] if line.heading else [line.criterion]
        is_group_level = line.heading or not line.parent
        cells = []
        for index, layer in enumerate(layers):
            layers_so_far = layers[: index + 1]
            is_stated = is_group_level and group_layers.intersection(layers_so_far)
            is_carried_over = sum_layers.intersection(layers_so_far) and not any(
                layer in scored_in[code] for code in codes
            )
            if is_carried_over and not is_stated:
                cells.append(_BLANK_CELL)
            else:
                parts = [table_lines[code].cells[index] for code in codes]
                cells.append(_combined_cell(parts, is_group=line.heading))
        row = table_lines.get(line.criterion, TableLine(cells=(), changed=False, comment=""))
        rows[line.criterion] = row._replace(cells=tuple(cells))
    return rows


def _members_by_group(
    lines: Sequence[LineExplained], codes: Iterable[str]
) -> defaultdict[str, list[str]]:
    """Return, for each group, those of `codes` that are in it at any depth."""
    parents = {line.criterion: line.parent for line in lines}
    members = defaultdict[str, list[str]](list)
    for code in codes:
        group = parents[code]
        while group:
            members[group].append(code)
            group = parents.get(group)
    return members


def _combined_cell(parts: Sequence[Cell], *, is_group: bool) -> Cell:
    """Return the sum of a group's cells, or a criterion's only cell; blank if any lacks points."""
    figures = [points for points, _, _ in parts if points is not None]
    if not parts or len(figures) < len(parts):
        return _BLANK_CELL
    if not is_group:
        return parts[0]
    return sum(figures, Decimal(0)), None, any(has_moved for _, _, has_moved in parts)


def row_start_html(
    line: LineExplained, table_line: TableLine, links: Mapping[int, Markup]
) -> Markup:
    """Return a line's table row up to its last figure, each figure with the link to its event.

    A card has hundreds of cells, which a template draws slowly.
    """
    label = code_prefix(line.criterion, ". ") + line.name if line.name else line.criterion
    if line.rest_of == TOTAL_LINE:
        label = f"Phần chênh của tổng điểm, {UNITEMISED}"  # the total's remainder
    max_points = "" if line.rest_of else viet(line.max)
    parts: list[str] = [_row_head(line.stated_as, label, max_points, table_line.changed)]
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
def _row_head(criterion: str, label: str, max_points: str, is_changed: bool) -> Markup:  # noqa: FBT001
    css_class = Markup(' class="changed"') if is_changed else ""
    return _ROW_HEAD.format(criterion, css_class, label, max_points)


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
    subpage: str,
    *,
    has_card: bool = True,
) -> Page:
    season, unit = answer.season, answer.unit
    name = names.get(unit, unit)
    unit_path = f"/seasons/{season}/units/{unit}"
    cluster = getattr(answer, "cluster", None)
    trail = [(f"{name}, năm {season}", f"{unit_path}/scorecard" if has_card else f"/bodies/{unit}")]
    if cluster:
        cluster_link = (
            names.get(cluster, cluster),
            f"/seasons/{season}/clusters/{cluster}/standings",
        )
        trail.insert(0, cluster_link)
    if subpage != "scorecard":
        trail.append((title, f"{unit_path}/{subpage}"))
    return Page(f"{title}: {name}, năm {season}", *cut, trail=tuple(trail))


def _roles(request: Request, ledger: Ledger) -> tuple[PresentRole, ...]:
    """Return the reader's roles, which determine the correction links that a page offers."""
    return work_context(ledger, caller_of(request).person, ledger.today()).roles
