"""Query: why does a scorecard have these points? All points are traced to their events.

Each criterion lists the changes to its points (steps), in order. A step gives the layer,
the old and new points, who acted in what role, the document, the clause, and the event that
caused it. A layer is a stage of scoring: self-score, review, agreement or council.

The result also has a statement like a bank's, whose rows (postings) add up to the total.
The "way" is the history of the total: those postings grouped by event and criterion. A
"figure" is a number of points. A document's "fates" are what later happened to it: it was
recalled, replaced, corrected or withdrawn.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby, pairwise
from operator import not_
from typing import Annotated

from pydantic import Field

from ledger.aggregates.document_register import (
    DocumentCorrected,
    DocumentRecalled,
    DocumentReplaced,
    PaperRegister,
    is_same_document,
)
from ledger.aggregates.evidence import EvidenceProvided
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandDocumentWithdrawn,
)
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionScored,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import (
    LineMovement,
    is_early_decision,
    line_movements,
    movements,
)
from ledger.aggregates.scorecard.statement import POSTING_KINDS, Posting, PostingKind, statement
from ledger.journal.checking.checked_reads import Damaged, sound_histories
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, EnteredInError, Event, standing
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import VIETNAM, DocumentRef, Points
from ledger.ledger import Ledger
from ledger.projections.day_order import in_day_order
from ledger.projections.reprimand_citations import rests_on
from ledger.projections.rosters import clusters_by_unit
from ledger.projections.versions import GRACE, FactVersions
from ledger.questions.answer import (
    Answer,
    By,
    EventTold,
    Moment,
    cut_view,
    event_view,
    version_fields,
    version_view,
)
from ledger.questions.inspecting.proof import ProofTold, proof_view
from ledger.questions.scoring.change_causes import Cause, causes_of
from ledger.questions.scoring.scorecard import (
    CardHistory,
    LayerPoints,
    LineTold,
    ScaleCut,
    TotalParts,
    load_card,
    names_of_lines,
    scorecard_view,
    with_scale,
)
from ledger.rulebook.formulas import Computed
from ledger.rulebook.scale import ZERO_POINTS, Scale
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import group_of_rest, stated_name

_FIRST_POINTS = (SelfScoreSubmitted.topic, CriterionScored.topic)


@dataclass(unsafe_hash=True, kw_only=True)
class FigureStep(EventTold):
    """An event together with the change that it made to one criterion's points."""

    layer: str
    criterion: str
    before: Points | None = None
    after: Points
    computed: Computed | None = None
    """For a criterion with a formula: how the points were computed (exact value, leading unit)."""
    cited_numbers: tuple[str, ...] = ()
    """The reprimands that the event cites only by document number."""
    causes: tuple[Cause, ...] = ()
    restates: str | None = None
    """If this only keeps a group's figure: the criterion whose change was already in it."""
    overruled_by: Annotated[int | None, Field(exclude_if=not_)] = None
    """Set if these points do not count: the position of the council's earlier decision on them."""

    @property
    def reprimands(self) -> tuple[str, ...]:
        """Return the reprimands that this change deducts for, other than those in `documents`."""
        if not (self.causes or self.cited_numbers):
            return ()
        papers = [*dict.fromkeys(paper for cause in self.causes for paper in cause.reprimands)]
        others = (
            number
            for number in self.cited_numbers
            if not any(re.search(rf"\b{re.escape(number)}\b", paper) for paper in papers)
        )
        return (*papers, *(f"văn bản số {number}" for number in others))

    @property
    def is_first(self) -> bool:
        """Return whether the event gives the criterion its first points, rather than a change."""
        return self.before is None and self.topic in _FIRST_POINTS


@dataclass(frozen=True, kw_only=True)
class LineExplained(LineTold):
    """A scorecard's criterion with the changes to its points, in the order they were recorded."""

    steps: tuple[FigureStep, ...] = ()
    papers: tuple[DocumentRef, ...] = ()
    """The documents that the unit cited for this criterion in its self-score."""
    note: str | None = None
    """The unit's note on this criterion in its self-score."""
    evidence: tuple[EventTold, ...] = ()
    """The evidence that other offices provided on this criterion (C.3-1), in order."""

    @property
    def latest(self) -> Points | None:
        """Return the points of the last layer that has any for this criterion."""
        layers = (self.council, self.agreed, self.review, self.own)
        return next((points for points in layers if points is not None), None)


@dataclass(unsafe_hash=True, kw_only=True)
class TotalStep:
    """A change of a scorecard's total: the event, the difference (`delta`) and the new total.

    `amount` is the change that the author recorded. `remainder` is any further change of the
    criterion's points that no valid event accounts for.
    """

    position: int
    criterion: str | None = None
    layer: str
    says: str
    delta: Points
    total: Points
    amount: Points = ZERO_POINTS
    remainder: Points = ZERO_POINTS


@dataclass(unsafe_hash=True, kw_only=True)
class PostingView:
    """A row of a scorecard's statement. The `effect` of all rows adds up to the last `total`.

    `amount` is the change that the author recorded. A self-score has no `criterion`, and its
    `before` and `after` are totals. A recomputation has no author. A remainder (a difference that
    no valid event accounts for) has no author, reason or document: its `position` and date are
    those of the event next to which it is shown.
    """

    position: int
    kind: PostingKind
    kind_name: str
    on: date
    layer: str
    criterion: str | None = None
    criterion_name: str | None = None
    restates: str | None = None
    """If this only keeps a group's figure: the criterion whose change was already in it."""
    before: Points
    after: Points
    amount: Points
    effect: Points
    total: Points
    author: By | None = None
    reason: str | None = None
    documents: tuple[DocumentRef, ...] = ()
    reprimands: tuple[str, ...] = ()
    """The reprimands that this row deducts for, other than those in `documents`."""
    entered_on: date | None = None
    """The date of first entry, if that was more than two weeks after the effective date."""
    withdrawals: tuple[EventTold, ...] = ()
    """The withdrawals of reprimands that this row depends on."""
    amendments: tuple[EventTold, ...] = ()
    """The recalls, replacements and corrections of its documents, from the document register."""


class Explanation(Answer):
    """A scorecard with the changes behind each criterion's points and behind the total (`way`)."""

    season: str
    unit: str
    cluster: str | None = None
    stage: str
    version: int
    # The scorecard's current total, taken from the layer `layer`.
    figure: Points | None = None
    layer: str | None = None
    lacking: tuple[str, ...] = ()
    totals: LayerPoints
    # If totals are rescaled: the most points that the criteria within the scale can give.
    reach: Points | None = None
    # Each layer's plain sum of points, if totals are rescaled or a part of them was capped.
    sums: LayerPoints | None = None
    # Each layer's total before it was capped to the scale; None if none was capped.
    uncut: LayerPoints | None = None
    scale: ScaleCut | None = None
    card_scale: Scale | None = None
    parts: TotalParts | None = None
    lines: tuple[LineExplained, ...]
    # The changes of the total, in order.
    way: tuple[TotalStep, ...]
    other: tuple[EventTold, ...] = ()
    """The scorecard's events that changed no points, in order."""
    proof: ProofTold
    postings: tuple[PostingView, ...] = ()
    """The statement of the whole scorecard, including rows that changed nothing."""
    off_the_card: tuple[FigureStep, ...] = Field(default=(), exclude=True)
    """Changes to criteria that are no longer on the scorecard."""

    def events(self) -> dict[int, FigureStep]:
        """Return the events that set points on the scorecard, keyed by position."""
        steps = (step for line in self.lines for step in line.steps)
        return {step.position: step for step in (*self.off_the_card, *steps)}


def explanation(
    ledger: Ledger,
    season: str,
    unit: str,
    criterion: str | None = None,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> Explanation:
    """Return the events that explain the points of a scorecard, or of one of its criteria.

    Raises `Unknown` if there is no such scorecard or criterion.
    """
    card_history = load_card(ledger, season, unit, as_of, valid_on, whole=True)
    return build_explanation(ledger, card_history, season, unit, criterion, valid_on=valid_on)


def build_explanation(
    ledger: Ledger,
    card_history: CardHistory,
    season: str,
    unit: str,
    criterion: str | None = None,
    *,
    valid_on: date | None = None,
    around: Mapping[str, Sequence[AnyRecorded]] | None = None,
) -> Explanation:
    """Build the explanation of a scorecard's points from its history, loaded with `whole=True`.

    `around` only saves reads: it maps the streams of disagreements and reprimand batches to
    histories that the caller has already loaded. Raises `Unknown` if the scorecard has no such
    criterion.
    """
    plain = with_scale(ledger, scorecard_view(card_history, season, unit, valid_on))
    criterion = criterion and (group_of_rest(criterion) or criterion)
    versions = FactVersions(card_history.history, ledger.journal)
    card_history = card_history._replace(history=(*versions.visible_history(),))
    causes = causes_of(ledger, card_history, around or {})
    evidence = _evidence(FactVersions(card_history.evidence, ledger.journal))
    papers, notes = _self_score_papers_and_notes(card_history.history)
    moves = movements(Scorecard.stream_id(season, unit), card_history.history)
    steps, views, other = _trace_steps(moves, versions, causes, criterion)
    lines = tuple(
        LineExplained(
            **vars(line),
            steps=() if line.heading else tuple(steps.get(line.stated_as, ())),
            papers=papers.get(line.criterion, ()),
            note=notes.get(line.criterion),
            evidence=tuple(evidence.get(line.criterion, ())),
        )
        for line in plain.lines
        if criterion is None or line.stated_as == criterion
    )
    lines = lines[-1:] if criterion else lines  # a group's figures are on its derived line
    if criterion is not None and not lines:
        raise Unknown(
            both(
                f"phiếu của đơn vị {unit} không có tiêu chí {criterion}",
                f"The scorecard of {unit} has no criterion {criterion}.",
            )
        )
    postings = [*statement([r for r in card_history.history if r.position not in versions.voiders])]
    names = {TOTAL_LINE: stated_name(TOTAL_LINE, {})} | names_of_lines(plain.lines)
    on_card = {line.stated_as for line in plain.lines if not line.heading}
    cites = papers or any(step.documents for step in views.values())
    fates = _document_changes(ledger, card_history.cut, unit) if cites else ()
    return Explanation(
        as_of=cut_view(card_history.as_of),
        valid_on=valid_on,
        **{name: getattr(plain, name) for name in _SHARED},
        lines=lines,
        way=tuple(_total_steps(postings, lambda r: views[r.position].says)),
        postings=tuple(_posting_view(p, views[p.event.position], names, fates) for p in postings),
        off_the_card=tuple(step for step in views.values() if step.criterion not in on_card),
        other=tuple(other),
        proof=proof_view(ledger, card_history.cut.position),
    )


_SHARED = (
    "season", "unit", "cluster", "stage", "version", "figure", "layer", "lacking", "totals",
    "reach", "sums", "uncut", "scale", "card_scale", "parts",
)  # fmt: skip


def _trace_steps(
    moves_by_event: Iterable[tuple[AnyRecorded, Sequence[LineMovement]]],
    versions: FactVersions,
    causes: Mapping[int, tuple[Cause, ...]],
    criterion: str | None,
) -> tuple[dict[str, list[FigureStep]], dict[int, FigureStep], list[EventTold]]:
    """Return the steps by criterion, one step by position, and the events that set no points.

    If a `criterion` is given, only its steps are complete.
    """
    steps: defaultdict[str, list[FigureStep]] = defaultdict(list)
    other: list[EventTold] = []
    views: dict[int, FigureStep] = {}
    decided_at: dict[str, int] = {}  # the council's early decisions outlast the cluster's steps
    for recorded, moves in moves_by_event:
        position = recorded.position
        fields = version_fields(recorded, versions)
        if not moves:
            other.append(EventTold(**fields))
            continue
        step_causes = causes.get(position, ())
        numbers = vars(recorded.facts).get("cited_numbers") or ()
        for layer, code, before, after, computation in moves:
            is_valid = not fields["voided_by"]
            is_council_step = is_valid and layer == "COUNCIL"
            if is_council_step and (code in decided_at or is_early_decision(recorded.facts)):
                decided_at[code] = position
            is_requested = criterion is None or code == criterion
            if is_requested or position not in views:  # the statement needs a view of each event
                views[position] = FigureStep(
                    layer=layer, criterion=code, before=before, after=after, computed=computation,
                    causes=step_causes, cited_numbers=numbers,
                    restates=restated_criterion(recorded.facts, code), **fields,
                    overruled_by=decided_at.get(code) if is_valid and layer != "COUNCIL" else None,
                )  # fmt: skip
                steps[code].append(views[position])
    return steps, views, other


def restated_criterion(facts: Event, code: str) -> str | None:
    """Return the criterion whose change an event offsets by keeping the figure of group `code`."""
    if type(facts) is CouncilScoreDetermined:
        return next((line.restates for line in facts.lines if line.criterion == code), None)
    return vars(facts).get("restates")


def with_ranking_cluster(reckoning: Reckoning, card: Explanation) -> Explanation:
    """Return the explanation with `cluster` set to the cluster in which the unit is ranked.

    That can differ from the cluster whose criteria the scorecard uses.
    """
    cluster = clusters_by_unit(reckoning, card.season).get(card.unit, card.cluster)
    return card if cluster == card.cluster else card.model_copy(update={"cluster": cluster})


def commonly_cited_documents(lines: Sequence[LineExplained]) -> tuple[DocumentRef, ...]:
    """Return the documents that the self-score cites as evidence for over half of the criteria.

    They can then be shown once, rather than beside each criterion.
    """
    counts = Counter(document for line in lines for document in line.papers)
    half = sum(not line.heading for line in lines) / 2
    return tuple(document for document, times in counts.items() if times > half)


def late_entry_day(event: EventTold) -> date | None:
    """Return the date on which an event was first entered, if it was entered late.

    Returns None if that was no more than `GRACE` (two weeks) after its effective date.
    """
    entry_day = event.first_recorded_at.astimezone(VIETNAM).date()
    return entry_day if entry_day - event.on > GRACE else None


def _posting_view(
    posting: Posting, step: FigureStep, names: Mapping[str, str], fates: Sequence[AnyRecorded]
) -> PostingView:
    """Build a statement row for display, with any later changes (`fates`) to its documents."""
    event, kind, layer, code, before, after, effect, total, _ = posting
    row = PostingView(
        position=event.position, kind=kind, kind_name=POSTING_KINDS[kind], on=event.on, layer=layer,
        criterion=code, criterion_name=names.get(code or ""), before=before, after=after,
        amount=posting.amount, effect=effect, total=total,
    )  # fmt: skip
    if kind == "REMAINDER":
        return row
    row.restates = restated_criterion(event.facts, code or "")
    row.author = None if kind == "RECOMPUTATION" else step.author
    row.reason, row.documents, row.reprimands = step.reason, step.documents, step.reprimands
    row.entered_on = late_entry_day(step)
    if not fates:
        return row
    reprimand_papers = [DocumentRef(printed=title) for title in row.reprimands]

    def is_withdrawal_of_its_paper(fate: AnyRecorded) -> bool:
        facts = fate.facts
        raises_points = kind == "CHANGE" and after > before  # so it is no deduction to take back
        if type(facts) is not ReprimandDocumentWithdrawn or raises_points:
            return False
        return rests_on(event, facts.withdrawn) or any(
            is_same_document(paper, facts.withdrawn) for paper in reprimand_papers
        )

    row.withdrawals = tuple(event_view(fate) for fate in fates if is_withdrawal_of_its_paper(fate))
    row.amendments = tuple(
        event_view(fate)
        for fate in fates
        if isinstance(fate.facts, DocumentRecalled | DocumentReplaced | DocumentCorrected)
        if any(
            is_same_document(paper, fate.facts.document)
            for paper in (*row.documents, *reprimand_papers)
        )
    )
    return row


def _document_changes(ledger: Ledger, cut: Cut, unit: str) -> list[AnyRecorded]:
    """Return the valid events of the document register, and withdrawals of the unit's reprimands.

    They are read from all seasons, because any season may record them.
    """
    try:
        events = ledger.of_kinds(cut, ReprimandBatch, PaperRegister)
    except Damaged:  # these only annotate points, and every result carries the ledger's warning
        reckoning = ledger.reckoning(cut)
        streams = [
            stream
            for kind in (ReprimandBatch, PaperRegister)
            for stream in reckoning.streams(kind.stream_prefix())
        ]
        events = [
            event
            for history in sound_histories(reckoning.histories, streams)[0].values()
            for event in history
        ]
    return [
        event
        for event in standing(events)
        if PaperRegister.owns(event.stream)
        or (type(event.facts) is ReprimandDocumentWithdrawn and unit in event.facts.units)
    ]


def _total_steps(
    postings: Iterable[Posting], says: Callable[[AnyRecorded], str]
) -> Iterator[TotalStep]:
    """Yield the changes of the total, merging the postings of each event and criterion into one.

    `says` returns an event's description.
    """
    for (position, code), (*rows,) in groupby(postings, lambda p: (p.event.position, p.criterion)):
        first, last = rows[0], rows[-1]
        amount = next(p.amount for p in rows if p.kind != "REMAINDER")
        yield TotalStep(
            position=position, criterion=code, layer=last.layer, says=says(last.event),
            delta=last.total - first.total + first.effect, total=last.total, amount=amount,
            remainder=last.after - first.before - amount,
        )  # fmt: skip


def historical_totals(history: Sequence[AnyRecorded]) -> list[TotalStep]:
    """Return the totals that a scorecard had over time, including the changes voided since.

    They are in recorded order. An error declaration is a change too: to the total without the
    voided event, or with it restored. It names the criterion if that event set only one. The total
    of a voided self-score remains until the next one is submitted.
    """
    history = FactVersions(history).visible_history(with_undone=False)
    by_position = {r.position: r for r in history}
    steps: list[TotalStep] = []
    declarations = [n for n, r in enumerate(history) if isinstance(r.facts, EnteredInError)]
    # Each error declaration changes which earlier events count. So split the history at the
    # declarations, and recompute the totals as they were known at the end of each segment.
    for begin, end in pairwise([-1, *declarations, len(history)]):
        steps_then = [*_total_steps(statement(history[:end]), lambda r: r.facts.words())]
        declared_at = history[begin].position if begin >= 0 else 0  # 0 in the first segment
        target = by_position[declared_at].facts if declared_at else None
        # A declaration may void another one. Follow the chain to the event voided or restored.
        while isinstance(target, EnteredInError):
            target = by_position[target.position].facts
        lines = line_movements(target) if target else ()
        # The last of these is the total just after the declaration.
        remaining_totals = [
            step.total for step in steps_then if by_position[step.position].stands_at < declared_at
        ]
        # The declaration is a step of its own if its target set points, or if the total changed.
        if steps and (lines or (remaining_totals and remaining_totals[-1] != steps[-1].total)):
            is_one_criterion = len(lines) == 1 and not isinstance(target, SelfScoreSubmitted)
            old_total = steps[-1].total
            layer = lines[0].layer if lines else steps[-1].layer
            criterion = lines[0].criterion if is_one_criterion else None
            new_total = remaining_totals[-1] if remaining_totals else old_total
            says = by_position[declared_at].facts.words()
            declaration = TotalStep(
                position=declared_at, criterion=criterion, layer=layer, says=says,
                delta=new_total - old_total, total=new_total,
            )  # fmt: skip
            steps.append(declaration)
        # Add this segment's own changes, each measured from the total listed before it.
        for step in steps_then:
            if by_position[step.position].stands_at > declared_at:
                steps.append(replace(step, delta=step.total - steps[-1].total) if steps else step)
    return steps


def _evidence(versions: FactVersions) -> dict[str, list[EventTold]]:
    """Return the evidence that other offices provided, by criterion. It changes no points."""
    by_criterion: dict[str, list[EventTold]] = {}
    for recorded in in_day_order(versions.visible_history()):
        facts = recorded.facts
        if isinstance(facts, EvidenceProvided) and facts.criterion:
            by_criterion.setdefault(facts.criterion, []).append(version_view(recorded, versions))
    return by_criterion


def _self_score_papers_and_notes(
    history: Sequence[AnyRecorded],
) -> tuple[Mapping[str, tuple[DocumentRef, ...]], Mapping[str, str]]:
    """Return the documents and the notes of the last valid self-score, by criterion."""
    for recorded in reversed(standing(history)):
        if isinstance(facts := recorded.facts, SelfScoreSubmitted):
            papers = {line.criterion: line.evidence for line in facts.lines if line.evidence}
            return papers, {note.criterion: note.note for note in facts.notes}
    return {}, {}
