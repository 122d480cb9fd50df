"""The events that a what-if scenario leaves out: those it names, and all that depend on them.

A scenario may also suppose that a reprimand document (a «paper», forwarded in a batch) is
withdrawn, which leaves out the deductions for it. The whole season is read from the first such
event on, because any stream may depend on it. `cut` is the point in time of the query.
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
from ledger.questions.answer import EventTold, event_views_at
from ledger.questions.supposing.consequences import (
    WITHDRAWN_REASON,
    ExclusionCause,
    Paper,
    dependants,
    scan_start_position,
)
from ledger.questions.supposing.reliant_decisions import decisions_on_changed_figures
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


class Omissions(NamedTuple):
    """The positions that do not count, with their events.

    `consequences` describes those that drop out without being named. `reliant_events` still count,
    but cite an omitted event or relied on points that the scenario changes.
    """

    positions: frozenset[int] = frozenset()
    events: tuple[AnyRecorded, ...] = ()
    consequences: tuple[Affected, ...] = ()
    reliant_events: tuple[Affected, ...] = ()


def scenario_omissions(journal: Journal, scenario: Scenario, cut: Cut) -> Omissions:
    """Return the events that do not count under a scenario.

    Raises Refused if an event to leave out does not exist, or was recorded after `cut`. Raises
    Unknown if a document to withdraw does not exist.
    """
    scenario_events = journal.events_at(scenario.without)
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
    scenario_events = [_current_version(journal, recorded, cut) for recorded in scenario_events]
    positions = {r.position for r in scenario_events}
    papers = _withdrawn_documents(journal, scenario, cut)
    citing = {*_changes_citing(journal, scenario.season, papers, cut)} - positions
    start_positions = [*positions, *papers.values(), *citing]
    if not start_positions:
        return Omissions()
    season_streams = [s for k in _KINDS for s in journal.streams(f"{k}/{scenario.season}/", cut)]
    clusters = journal.streams(Cluster.stream_prefix(), cut)
    guidance = Guidance.stream_id(scenario.season)
    streams = dict.fromkeys(
        [*season_streams, *clusters, guidance, *(r.stream for r in scenario_events)]
    )
    events = journal.events_after(
        list(streams), scan_start_position(journal.events_at(start_positions)), Cut(cut.position)
    )
    outcome = dependants(events, positions | citing, papers)
    drop_causes = {
        **dict.fromkeys(citing, ExclusionCause(None, WITHDRAWN_REASON)),
        **outcome.dropped,
    }
    omissions = positions.union(drop_causes)
    touched_streams = {r.stream for r in events if r.position in omissions}
    reliant = decisions_on_changed_figures(
        journal.histories(sorted(touched_streams), cut), omissions, events
    )
    events_at = {r.position: r for r in events if cut.keeps(r)}
    return Omissions(
        positions=frozenset(omissions),
        events=tuple(r for r in events if r.position in omissions),
        consequences=_affected_events(events_at, drop_causes),
        reliant_events=_affected_events(events_at, {**outcome.citing_dropped, **reliant}),
    )


def named_events(ledger: Ledger, scenario: Scenario, upto: int) -> list[tuple[EventTold, bool]]:
    """Return the events that a scenario names, each with whether it stands for a correction."""
    events = ledger.journal.events_at(scenario.without)
    views = event_views_at(ledger, events, Cut(upto, scenario.valid_on))
    return [*zip(views, map(is_correction, events), strict=True)]


def _current_version(journal: Journal, recorded: AnyRecorded, cut: Cut) -> AnyRecorded:
    """Return an event, or the one that corrections have put in its place, in whichever stream."""
    if is_correction(recorded):
        return recorded
    later = FactVersions.around(journal, [recorded], cut).replacement(recorded)
    return _current_version(journal, later, cut) if later else recorded


def _withdrawn_documents(journal: Journal, scenario: Scenario, cut: Cut) -> dict[Paper, int]:
    """Return the documents that the scenario withdraws, with the position of each one's batch."""
    batch_positions: dict[Paper, int] = {}
    for decision in scenario.decisions:
        if not isinstance(decision, WithdrawReprimand):
            continue
        stream = ReprimandBatch.stream_id(scenario.season, decision.batch)
        batch = as_corrected(journal.history(stream, cut))
        brought = [r for r in batch if _forwards_document(r, decision.document)]
        if not brought:
            raise Unknown(
                both(
                    f"không có văn bản {decision.document} trong đợt {decision.batch}",
                    f"Batch {decision.batch} has no document {decision.document}.",
                )
            )
        batch_positions[stream, decision.document] = brought[0].position
    return batch_positions


def _changes_citing(
    journal: Journal, season: str, papers: Mapping[Paper, int], cut: Cut
) -> Iterator[int]:
    """Yield the positions of the deductions whose only ground is one of these documents."""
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


def _forwards_document(recorded: AnyRecorded, code: str) -> bool:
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
