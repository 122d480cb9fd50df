"""The query results from which a cluster's documents are made, all for one point in time.

A "card" is a unit's scorecard, a "line" one of its criteria, and a "figure" a line's points.
A "layer" is the points at one stage of scoring: self-score, review, agreed, or council.
A "reckoning" is a view of the journal at a point in time.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.document_register import distinct_documents, is_same_document
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import DocumentRef, viet, viet_day, viet_whole
from ledger.ledger import AsOf, Ledger
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.answer import EventTold, ObjectionView
from ledger.questions.inspecting.attribution import Attribution, attribution, objections_at
from ledger.questions.organising.directory import NamesView, names_in_season, standing_bodies
from ledger.questions.organising.present_roles import leader_title
from ledger.questions.plain_words import reword_plainly, sentence
from ledger.questions.scoring.explanation import (
    Explanation,
    FigureStep,
    LineExplained,
    build_explanation,
)
from ledger.questions.scoring.scorecard import LineTold, load_card_from, prefetch_cards
from ledger.questions.scoring.standings import Standing, Standings, standings_in
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.scale import codes_under
from ledger.rulebook.steps import first_points_label

LATER_LAYERS = tuple(LAYER_FIELDS)[1:]
"""The layers in which somebody else than the unit sets the figures."""


@dataclass(frozen=True)
class ClusterNames:
    """Names and titles that the papers of a cluster use."""

    names: NamesView
    cluster: str
    council: str
    """The council's name; `standing_body` is the name of its secretariat."""
    standing_body: str
    head_unit: str | None
    titles: Mapping[Role, str]
    """What the head and the deputy of the cluster are called."""
    rules: Regulation
    deputy_unit: str | None = None
    objections: Sequence[ObjectionView] = ()

    @property
    def reviewer(self) -> str:
        """Return who reviews the scores: the head, or the standing body where there is none."""
        return self.titles[Role.HEAD] if self.rules.scoring.review else self.standing_body

    @property
    def first_points_label(self) -> str:
        """Return the words before a criterion's initial points, such as «đơn vị tự chấm»."""
        return "đơn vị tự chấm" if self.rules.scoring.self else f"điểm {self.first_points}"

    @property
    def first_points(self) -> str:
        """Return the regulation's term for a scorecard's initial points."""
        return first_points_label(self.rules.scoring)

    @property
    def kind(self) -> str:
        """Return «Cụm» or «Khối»."""
        return self.titles[Role.HEAD].partition(" ")[0]

    @property
    def scale(self) -> str:
        """Return the maximum total as text; empty if each criteria set has its own."""
        total = self.rules.scale.total
        return "" if total == "CRITERIA" else viet_whole(total)

    def within(self, text: str) -> str:
        """Return a sentence with the names of units and bodies in place of their codes."""
        return self.names.replace_codes(text)

    def author(self, step: FigureStep) -> str:
        """Return who set a figure, as a paper says it."""
        leader_name = self.titles.get(Role(step.author.role))
        title = step.author_title(leader_name) if leader_name else step.author.role_name
        return f"{title}{self.attribution_of(step)}"

    def attribution_of(self, event: EventTold) -> Attribution:
        """Return what follows an event's author or words on a paper."""
        return attribution(event, self.names.get(event.on_behalf_of or ""), self.objections)


@dataclass(frozen=True)
class ClusterScores:
    """The standings of a cluster, and the card of each unit that has one."""

    season: str
    naming: ClusterNames
    standings: Standings
    cards: Mapping[str, Explanation]

    @property
    def scale(self) -> str:
        """Return the scorecards' distinct maximum totals as text."""
        totals = {card.card_scale.total for card in self.cards.values() if card.card_scale}
        return "; ".join(map(viet_whole, sorted(totals))) or self.naming.scale

    def unit_name(self, code: str) -> str:
        """Return the name of a unit."""
        return self.naming.names.get(code, code)

    def rows_by_name(self) -> list[Standing]:
        """Return the units in the order of their names, not of their ranks."""
        return sorted(self.standings.rows, key=lambda row: self.unit_name(row.unit))


def scores_in(
    ledger: Ledger, reckoning: Reckoning, point: AsOf, season: str, cluster: str
) -> ClusterScores:
    """Return a cluster's standings and scorecards from a reckoning.

    The reckoning may include events after `point` that are only supposed, not recorded.
    """
    standings = standings_in(ledger, reckoning, point, season, cluster)
    cards = {}
    units = [row.unit for row in standings.rows if row.has_points]
    prefetch_cards(reckoning, season, units)
    for unit in units:
        card = load_card_from(ledger, reckoning, point, season, unit)
        cards[unit] = build_explanation(ledger, card, season, unit, valid_on=reckoning.valid_on)
    names = cluster_names(
        ledger, season, cluster, as_of=point.position, valid_on=reckoning.valid_on
    )
    return ClusterScores(season, names, standings, cards)


def cluster_names(
    ledger: Ledger, season: str, cluster: str, *, as_of: int, valid_on: date | None = None
) -> ClusterNames:
    """Return the names and titles for a cluster's documents.

    Raises Unknown if the cluster did not exist by then.
    """
    if not (state := ledger.state(Cluster, cluster, until=Cut(as_of))).version:
        raise Unknown(f"không có cụm, khối {cluster}")
    year = ledger.state(Season, season, until=Cut(as_of))
    day = year.clamp_date(valid_on or date.max)
    names = names_in_season(ledger, season, as_of, valid_on, known=year)
    standing = standing_bodies(ledger, day, Cut(as_of)).get(year.council, "")
    return ClusterNames(
        names=names,
        cluster=names.get(cluster, cluster),
        council=names.get(year.council, year.council),
        standing_body=names.get(standing, standing),
        head_unit=state.holder("HEAD", day, season),
        titles={
            Role.HEAD: leader_title(state, "HEAD"),
            Role.DEPUTY: leader_title(state, "DEPUTY"),
        },
        rules=ledger.regulations.for_season(year, day),
        deputy_unit=state.holder("DEPUTY", day, season),
        objections=objections_at(ledger, Cut(as_of, valid_on)),
    )


def self_score_text(row: Standing) -> str:
    """Return the self-score of a unit that has points, or that it sent none."""
    return "Không gửi" if row.own is None else viet(row.own)


def changing_steps(line: LineExplained, layers: Collection[str] = LATER_LAYERS) -> list[FigureStep]:
    """Return the steps by which others than the unit changed a figure, in order."""
    valid_steps = (step for step in line.steps if step.voided_by is None and step.layer in layers)
    return [step for step in valid_steps if step.before != step.after and not step.is_first]


def change_reason(step: FigureStep, besides: DocumentRef | None = None) -> str:
    """Return the reason for a change of points and the documents cited, or "no reason given".

    `besides` is the document being written, which must not cite itself.
    """
    reason = "lý do đã được xóa theo quyết định" if step.erased else step.reason
    if step.restates:
        return reword_plainly(
            f"Giữ nguyên {viet(step.after)} điểm: thay đổi ở {step.restates} đã tính trong đó."
        )
    deduction = None
    if step.reprimands:
        is_refund = step.before is not None and step.after > step.before
        deduction = (
            f"{'trả lại điểm đã ' if is_refund else ''}trừ theo {'; '.join(step.reprimands)}"
        )
    documents = [
        paper for paper in step.documents if not (besides and is_same_document(paper, besides))
    ]
    parts = (reason, deduction, document_names(documents))
    return " ".join(sentence(part) for part in parts if part) or "Không ghi lý do."


def document_names(documents: Sequence[DocumentRef]) -> str:
    """Return the distinct documents' printed names, joined by semicolons."""
    return "; ".join(dict.fromkeys(paper.printed for paper in distinct_documents(documents)))


def change_notes(line: LineExplained, names: ClusterNames) -> tuple[str, ...]:
    """Return each change of a figure: the day, who changed it, and why."""
    return tuple(
        f"{viet_day(step.on)}, {names.author(step)}: {change_reason(step)}"
        for step in changing_steps(line)
    )


def remainder_notes(
    card: Explanation, line: LineExplained, layers: Collection[str] = LATER_LAYERS
) -> list[str]:
    """Return a sentence for each change of a criterion's points that no valid act explains."""
    return [
        f"{row.kind_name}: từ {viet(row.before)} thành {viet(row.after)} điểm."
        for row in card.postings
        if row.kind == "REMAINDER" and row.criterion == line.stated_as and row.layer in layers
    ]


def max_points_text(line: LineTold) -> str:
    """Return a criterion's maximum points as text.

    >>> max_points_text(LineTold(criterion="P.1", type="penalty", max=Decimal("25.00")))
    'trừ 25'
    """
    figure = "" if line.max is None or line.rest_of else viet_whole(line.max)
    return f"trừ {figure}" if line.type == "penalty" and figure else figure


def heading_sums(
    lines: Sequence[LineExplained], heading: str, layers: Sequence[str]
) -> tuple[Decimal | None, ...]:
    """Return the sum below a heading for each layer; None where a line has no figure."""
    codes = {*codes_under({line.criterion: line.parent for line in lines}, heading)}
    below = [line for line in lines if line.criterion in codes and not line.heading]
    return tuple(_sum([getattr(line, LAYER_FIELDS[layer]) for line in below]) for layer in layers)


def _sum(figures: Sequence[Decimal | None]) -> Decimal | None:
    present = [figure for figure in figures if figure is not None]
    return sum(present, Decimal("0.00")) if figures and len(present) == len(figures) else None


def layers_reached(cards: Collection[Explanation]) -> tuple[str, ...]:
    """Return the layers up to the last in which some card has a total; at least two."""
    layers = tuple(LAYER_FIELDS)
    count = 2
    for number, layer in enumerate(layers, start=1):
        if any(getattr(card.totals, LAYER_FIELDS[layer]) is not None for card in cards):
            count = max(count, number)
    return layers[:count]
