"""Query: a unit's own card (phiếu của đơn vị), as the unit reads it after the review.

Which points differ from its self-score, who changed them and why, what it was asked to explain, and
what became of its disagreements.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.dispute import DisputeStage
from ledger.aggregates.scorecard import (
    OPEN_FOR_HEAD,
    Layer,
    Scorecard,
)
from ledger.aggregates.scorecard.movements import line_movements
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import Points, viet, viet_day
from ledger.ledger import Ledger
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    event_view,
    season_at,
)
from ledger.questions.disagreements.dispute_list import DisputeRow, dispute_rows
from ledger.questions.inspecting.history import history
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.owed.debts import debts_of_unit_cluster
from ledger.questions.working_year.calendar import clusters_of
from ledger.rulebook.steps import stages_under
from ledger.rulebook.unitemised import stated_name

_LATEST = 12
"""How many events of the unit's history the page has."""


@dataclass(frozen=True, kw_only=True)
class OwnLine:
    """A criterion of the unit: its own points, those that stand now, and the event that set them.

    `dispute` is the unit's open disagreement about it.
    """

    criterion: str
    name: str
    own: Points | None = None
    now: Points | None = None
    changed: EventTold | None = None
    dispute: str | None = None


@dataclass(frozen=True, kw_only=True)
class AskedToExplain:
    """An explanation that the unit was asked for and has not given."""

    criterion: str
    position: int
    reason: str | None = None


class OwnCard(Answer):
    """What a unit sees of its card, and what it can still do about it."""

    season: str
    unit: str
    cluster: str | None
    stage_name: str
    sent: bool
    """Whether the unit has sent a self-score."""
    explains: bool
    """Whether explanations are taken: the review is open and nothing is agreed yet."""
    own: Points | None = None
    total: Points | None = None
    lacking: tuple[str, ...] = ()
    changed: tuple[OwnLine, ...] = ()
    same: tuple[OwnLine, ...] = ()
    unscored: tuple[OwnLine, ...] = ()
    """Those on which somebody else has still to give the points."""
    asked: tuple[AskedToExplain, ...] = ()
    disputes: tuple[DisputeRow, ...] = ()
    """Those that the unit raised, and those about its points."""
    latest: tuple[EventTold, ...] = ()
    """The latest events about the unit, the last one first."""


@dataclass(frozen=True, kw_only=True)
class OwnDisagreement:
    """A disagreement, with Vietnamese texts for its unit: what it is about, and its outcome."""

    row: DisputeRow
    matter_text: str
    outcome_text: str


def own_disagreements(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> tuple[OwnDisagreement, ...]:
    """Return the disagreements that a unit raised or that are about it, those that wait first."""
    reckoning = ledger.reckoning(ledger.cut(as_of, valid_on)[0])
    # A "debt" is a step that somebody must still take, here on a disagreement.
    waits = {
        debt.dispute: f"; còn {debt.waiting_text}"
        for debt in debts_of_unit_cluster(reckoning, season, ledger.today(), unit)
    }
    return tuple(
        OwnDisagreement(
            row=row,
            matter_text=_describe_matter(row, unit),
            outcome_text=_describe_outcome(row, waits.get(row.dispute, "")),
        )
        for row in dispute_rows(ledger, reckoning, season)
        if unit in {row.raised_by, row.unit}
    )


def _describe_matter(row: DisputeRow, unit: str) -> str:
    if not row.criterion:
        return row.says[:1].upper() + row.says[1:]
    claim = f": đề nghị {viet(row.claimed)} điểm" if row.claimed is not None else ""
    instead = f" thay cho {viet(row.figure)}" if claim and row.figure is not None else ""
    is_changed = row.changed_to is not None and row.unit == unit
    link = ", nay là" if row.is_unresolved else " thành"
    since = f"; điểm này đã đổi{link} {viet(row.changed_to)}" if is_changed else ""
    opening = f"{row.raised_by} nêu ý kiến về tiêu chí" if row.raised_by != unit else "Tiêu chí"
    of_other = f" của {row.unit}" if row.unit not in {None, unit} else ""
    return f"{opening} {row.criterion}{of_other}{claim}{instead}{since}"


def _describe_outcome(row: DisputeRow, waits: str) -> str:
    if row.decided_on:
        outcome = row.outcome_says if row.decided is None else f"{viet(row.decided)} điểm"
        day = viet_day(row.decided_on)
        return f"Hội đồng đã quyết định ngày {day}: {outcome}{row.declined_suffix}{waits}"
    if row.sent_back:
        return f"Hội đồng trả lại; đang chờ {row.head} làm rõ"
    if row.stage == DisputeStage.ESCALATED:
        return f"Đã báo cáo Hội đồng{waits}" if waits else "Đang chờ Hội đồng quyết định"
    return (row.settlement or f"Đang chờ {row.head} xem xét") + waits


def own_card(ledger: Ledger, season: str, unit: str) -> OwnCard:
    """Return a unit's current view of its scorecard. Raises `Unknown` for an unknown season."""
    cut, moment = ledger.cut(None)
    season_at(ledger, season, cut)
    stream = Scorecard.stream_id(season, unit)
    histories = ledger.journal.histories([stream], cut, whole=True)
    card = Scorecard.folded(stream, histories[stream])
    disputes = [disagreement.row for disagreement in own_disagreements(ledger, season, unit)]
    cluster = next(reversed(clusters_of(ledger, season, unit)), None)
    lines = own_lines(card, disputes, _names(ledger, card))
    return OwnCard(
        as_of=cut_view(moment),
        season=season,
        unit=unit,
        cluster=cluster,
        stage_name=stages_under(rules_for_wording(ledger, season))[card.stage],
        sent=bool(card.leaves),
        explains=card.stage in OPEN_FOR_HEAD,
        own=card.total_and_missing(Layer.SELF)[0],
        total=card.total,
        lacking=card.total_and_missing(Layer.COUNCIL)[1],
        changed=tuple(line for line in lines if line.now is not None and line.now != line.own),
        same=tuple(line for line in lines if line.now is not None and line.now == line.own),
        unscored=tuple(line for line in lines if line.now is None),
        asked=tuple(explanations_owed(card)),
        disputes=tuple(disputes),
        latest=_latest(ledger, season, unit),
    )


def _names(ledger: Ledger, card: Scorecard) -> Mapping[str, str]:
    """Return the names of the criteria, in the issue under which a card was sent."""
    if not card.criteria:
        return {}
    (criteria_set,) = ledger.states_of(CriteriaSet, [card.criteria])
    return line_names(criteria_set.sets.get(card.criteria_version))


def own_lines(
    card: Scorecard, disputes: Sequence[DisputeRow], names: Mapping[str, str]
) -> list[OwnLine]:
    """Return each criterion's self-score and current points, and the event that changed them.

    `disputes` are the unit's disagreements, and `names` maps criterion codes to names.
    """
    unit = card.unit
    # A disagreement is open while it is somebody's `turn` to act on it.
    open_now = {
        row.criterion: row.dispute for row in disputes if row.turn and row.raised_by == unit
    }
    figures = card.figures(Layer.COUNCIL)
    setting = card.past if figures != card.own else ()
    last = {move.criterion: r for r in setting for move in line_movements(r.facts)}
    lines = []
    for criterion in (*card.leaves, *card.groups):
        self_score = card.own.get(criterion)
        now = figures.get(criterion)
        name = names.get(criterion, "")
        if criterion in card.groups:
            self_score = card.figure(criterion, Layer.SELF)
            now = card.figure(criterion, Layer.COUNCIL)
            name = stated_name(criterion, names)
        change = last.get(criterion) if now != self_score else None
        lines.append(
            OwnLine(
                criterion=criterion,
                name=name,
                own=self_score,
                now=now,
                changed=event_view(change) if change else None,
                dispute=open_now.get(criterion),
            )
        )
    return lines


def explanations_owed(card: Scorecard) -> list[AskedToExplain]:
    """Return the explanations that a unit still owes."""
    requests = card.open_requests if card.stage in OPEN_FOR_HEAD else {}
    return [
        AskedToExplain(
            criterion=requests[event.position],
            position=event.position,
            reason=event_view(event).reason,
        )
        for event in card.past
        if event.position in requests
    ]


def _latest(ledger: Ledger, season: str, unit: str) -> tuple[EventTold, ...]:
    try:
        return tuple(reversed(history(ledger, season, unit).entries[-_LATEST:]))
    except Unknown:
        return ()
