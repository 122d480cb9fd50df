"""The events that a scenario leaves out: those it names, and all that depend on them.

The whole season is read from the first such event on, because any stream may depend on it.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pydantic import SkipValidation

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.guidance import Guidance
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded
from ledger.aggregates.scorecard import CouncilScoreDetermined, CriterionAdjusted, Scorecard
from ledger.journal.journal import Cut, Journal
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import Position, Value
from ledger.ledger import Ledger
from ledger.projections.reprimand_account import accounts
from ledger.projections.reprimand_citations import ScoreGround
from ledger.projections.versions import FactVersions, as_corrected, is_correction
from ledger.questions.answer import EventTold, views_at
from ledger.questions.supposing.consequences import (
    WITHDRAWN,
    ExclusionCause,
    Paper,
    dependants,
    read_from,
)
from ledger.questions.supposing.resting import resting
from ledger.questions.supposing.scenario import Scenario, WithdrawReprimand

_KINDS = (
    "award", "conduct", "criteria", "dispute", "matter", "meeting", "party-rating", "reprimand",
    "scorecard", "year", "grade",
)  # fmt: skip
"""The streams of a season in which an event may follow from another."""


class Affected(Value):
    """An event affected by leaving out another: its words, the other event, and the reason.

    `because_of` is None if a supposed decision affects it.
    """

    position: Position
    stream: str
    topic: str
    says: str
    because_of: Position | None = None
    why: SkipValidation[str]  # validation would drop the English


class LeftOut(NamedTuple):
    """The positions that do not count, with their events and their descriptions."""

    gone: frozenset[int] = frozenset()
    events: tuple[AnyRecorded, ...] = ()
    consequences: tuple[Affected, ...] = ()
    resting: tuple[Affected, ...] = ()


def left_out(journal: Journal, scenario: Scenario, cut: Cut) -> LeftOut:
    """Return the events that do not count under a scenario.

    Raises Refused if an event to leave out does not exist, or was recorded after `cut`. Raises
    Unknown if a document to withdraw does not exist.
    """
    scenario_events = journal.chosen(scenario.without)
    positions = {r.position for r in scenario_events}
    if missing := sorted(set(scenario.without) - positions):
        raise Refused(
            both(
                f"không có sự kiện số {missing[0]} để bỏ ra",
                f"There is no event {missing[0]} to leave out.",
            ),
            field="without",
        )
    if later := sorted(p for p in positions if p > cut.position):
        says = both(
            f"ở mốc được hỏi chưa biết sự kiện số {later[0]} để bỏ ra",
            f"Event {later[0]} cannot be left out: it was not yet recorded at that point in time.",
        )
        raise Refused(says, field="without")
    scenario_events = [_present(journal, recorded, cut) for recorded in scenario_events]
    positions = {r.position for r in scenario_events}
    papers = _papers(journal, scenario, cut)
    citing = {*_citing(journal, scenario.season, papers, cut)} - positions
    begins = [*positions, *papers.values(), *citing]
    if not begins:
        return LeftOut()
    kinds = [s for k in _KINDS for s in journal.streams(f"{k}/{scenario.season}/", cut)]
    clusters = journal.streams(Cluster.stream_prefix(), cut)
    guidance = Guidance.stream_id(scenario.season)
    streams = dict.fromkeys([*kinds, *clusters, guidance, *(r.stream for r in scenario_events)])
    events = journal.later(list(streams), read_from(journal.chosen(begins)), Cut(cut.position))
    outcome = dependants(events, positions | citing, papers)
    left = {**dict.fromkeys(citing, ExclusionCause(None, WITHDRAWN)), **outcome.left}
    omissions = positions.union(left)
    touched_streams = {r.stream for r in events if r.position in omissions}
    reliant = resting(journal.histories(sorted(touched_streams), cut), omissions, events)
    events_at = {r.position: r for r in events if cut.keeps(r)}
    return LeftOut(
        gone=frozenset(omissions),
        events=tuple(r for r in events if r.position in omissions),
        consequences=_affected_events(events_at, left),
        resting=_affected_events(events_at, {**outcome.leaning, **reliant}),
    )


def named_events(ledger: Ledger, scenario: Scenario, upto: int) -> list[tuple[EventTold, bool]]:
    """Return the events that a scenario names, each with whether it stands for a correction."""
    events = ledger.journal.chosen(scenario.without)
    views = views_at(ledger, events, Cut(upto, scenario.valid_on))
    return [*zip(views, map(is_correction, events), strict=True)]


def _present(journal: Journal, recorded: AnyRecorded, cut: Cut) -> AnyRecorded:
    """Return an event, or the one that corrections have put in its place, in whichever stream."""
    if is_correction(recorded):
        return recorded
    later = FactVersions.around(journal, [recorded], cut).replacement(recorded)
    return _present(journal, later, cut) if later else recorded


def _papers(journal: Journal, scenario: Scenario, cut: Cut) -> dict[Paper, int]:
    """Return the documents that the scenario withdraws, with the position of each one's batch."""
    batch_positions: dict[Paper, int] = {}
    for decision in scenario.decisions:
        if not isinstance(decision, WithdrawReprimand):
            continue
        stream = ReprimandBatch.stream_id(scenario.season, decision.batch)
        batch = as_corrected(journal.history(stream, cut))
        brought = [r for r in batch if _brings(r, decision.document)]
        if not brought:
            raise Unknown(
                both(
                    f"không có văn bản {decision.document} trong đợt {decision.batch}",
                    f"Batch {decision.batch} has no document {decision.document}.",
                )
            )
        batch_positions[stream, decision.document] = brought[0].position
    return batch_positions


def _citing(journal: Journal, season: str, papers: Mapping[Paper, int], cut: Cut) -> Iterator[int]:
    """Yield the changes of points whose only ground is that they cite one of these documents."""
    for (_, code), position in papers.items():
        (paper,) = [entry for entry in journal.at(position).facts.documents if entry.code == code]
        cards = journal.histories([Scorecard.stream_id(season, unit) for unit in paper.units], cut)
        for stream, history in cards.items():
            ground = ScoreGround(paper.document)
            cuts = accounts(Scorecard.folded(stream, history), [ground])[ground].deductions
            for event in {deduction.event.position: deduction.event for deduction in cuts}.values():
                match event.facts:
                    case CriterionAdjusted(documents=[_]):
                        yield event.position
                    case CouncilScoreDetermined(reprimands=(), dispute=None, lines=lines):
                        if len(lines) == sum(deduction.event is event for deduction in cuts):
                            yield event.position
                    case _:
                        pass


def _brings(recorded: AnyRecorded, code: str) -> bool:
    """Return whether an event forwards a batch that contains the reprimand document `code`."""
    facts = recorded.facts
    return isinstance(facts, ReprimandBatchForwarded) and any(
        paper.code == code for paper in facts.documents
    )


def _affected_events(
    events_at: Mapping[int, AnyRecorded], causes: Mapping[int, ExclusionCause]
) -> tuple[Affected, ...]:
    return tuple(
        Affected(
            position=position,
            stream=events_at[position].stream,
            topic=events_at[position].topic,
            says=events_at[position].facts.words(),
            because_of=causes[position].because_of,
            why=causes[position].why,
        )
        for position in sorted(
            causes.keys() & events_at.keys(), key=lambda pos: events_at[pos].order
        )
    )
