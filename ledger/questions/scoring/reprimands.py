"""Query: the state of each reprimand of a season, and who has to act on it (C.3-2, R-28).

A reprimand («paper») is a document that costs units points, and is forwarded in a batch. It
belongs to the season of its own date, whatever batch brought it. It is listed once for each
unit that it names. If several batches bring it, the later ones are duplicates.

A «finding» is the council's conclusion that a unit had a shortcoming. If it is based on a
reprimand that already cost points, that reprimand has a «double effect».

A `Cut` is a point in time: a journal position and, unless it is «undated», an effective date.
A `Reckoning` is a read-only view of the journal at a cut.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from functools import partial

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct, ShortcomingFound
from ledger.aggregates.reprimand import (
    ReprimandBatch,
    ReprimandBatchForwarded,
    batch_even_if_voided,
)
from ledger.aggregates.scorecard import ReprimandApplied, Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.checking.checked_reads import Damaged, sound_histories
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded, Event, standing
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.projections.reprimand_citations import citations, cites
from ledger.projections.rosters import season_members
from ledger.questions.answer import Answer, Moment, cut_view, no_cluster, no_unit, unknown_season
from ledger.questions.scoring.reprimand_states import (
    ReprimandTold,
    accounts_on,
    listed_reprimands,
    reprimand_states,
)


class Reprimands(Answer):
    """The documents that belong to a season or came in its batches, in the order of their dates."""

    season: str
    cluster: str | None = None
    unit: str | None = None
    papers: tuple[ReprimandTold, ...]


def reprimands(
    ledger: Ledger,
    season: str,
    *,
    cluster: str | None = None,
    unit: str | None = None,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> Reprimands:
    """Return the reprimands of a season, a cluster or a unit.

    Raises `Unknown` if the season, cluster or unit did not exist at the requested point in time.
    """
    cut, moment = ledger.cut(as_of, valid_on)
    # Bypass the shared cache: reading scorecards of all seasons would evict the current season.
    reckoning = Reckoning(ledger.journal, ledger.regulations, cut)
    year = reckoning.states(Season, undated=True).get(season)
    if year is None or year.starts_on is None:
        raise unknown_season(ledger, season, "season")
    return Reprimands(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        cluster=cluster,
        unit=unit,
        papers=reprimands_in(reckoning, season, _requested_units(ledger, year, cluster, unit, cut)),
    )


def unapplied_reprimands(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> list[ReprimandTold]:
    """Return the reprimands of a unit that its points in a season do not count yet."""
    reckoning = ledger.reckoning(ledger.cut(as_of, valid_on)[0])
    papers = reprimands_in(reckoning, season, {unit})
    return [p for p in papers if p.state == "UNAPPLIED" and (p.belongs_to or p.season) == season]


def reprimands_in(
    reckoning: Reckoning, season: str, only_units: Collection[str] | None = None
) -> tuple[ReprimandTold, ...]:
    """Return a season's reprimands, for `only_units` or for all units. The season must exist."""
    seasons = reckoning.states(Season, undated=True)
    council_seasons = {
        code: state for code, state in seasons.items() if state.council == seasons[season].council
    }
    all_batches = reckoning.below(ReprimandBatch.stream_prefix())
    batches = {
        stream: history
        for stream, history in all_batches.items()
        if ReprimandBatch.part(stream, "season") in council_seasons
    }
    named_units = {u for history in batches.values() for r in history for u in r.facts.concerns()}
    units = named_units if only_units is None else named_units.intersection(only_units)
    streams = [Scorecard.stream_id(code, u) for code in council_seasons for u in sorted(units)]
    cards, damages = sound_histories(reckoning.histories, streams)
    return _of_season(season, reprimand_states(batches, cards, council_seasons, units), damages)


def _of_season(
    season: str, states: Iterable[ReprimandTold], damages: Mapping[str, Damaged]
) -> tuple[ReprimandTold, ...]:
    """Return the reprimands among `states` that belong to `season` or came in its batches.

    Raises `Damaged` only if one of them may have changed a damaged scorecard.
    """
    documents = tuple(r for r in states if season in {r.belongs_to, r.season})
    for document in documents if damages else ():
        for code in filter(None, (season, document.belongs_to, document.season)):
            if damage := damages.get(Scorecard.stream_id(code, document.unit)):
                raise damage
    return documents


def reprimands_of_card(
    ledger: Ledger,
    season: str,
    unit: str,
    card: Sequence[AnyRecorded],
    around: Mapping[str, Sequence[AnyRecorded]],
    cut: Cut,
) -> tuple[ReprimandTold, ...]:
    """Return one unit's reprimands in a season, reusing histories that are already loaded.

    `card` is the history of the unit's scorecard up to `cut`. `around` has the histories of all
    seasons and of this season's batches. The journal is read again only if the council has
    other seasons, because a document may come in a batch of the next one.
    """
    seasons = {
        stream.partition("/")[2]: Season.folded(stream, history)
        for stream, history in around.items()
        if _is_of_kind(stream, "season")
    }
    council_seasons = {
        code: state for code, state in seasons.items() if state.council == seasons[season].council
    }
    batches: dict[str, Sequence[AnyRecorded]] = {
        stream: [r for r in history if cut.keeps(r)]
        for stream, history in around.items()
        if _is_of_kind(stream, "reprimand")
    }
    others = sorted(council_seasons.keys() - {season})
    if others:
        batches |= ledger.journal.below(
            *(ReprimandBatch.stream_prefix(code) for code in others), until=cut
        )
    if not any(unit in r.facts.concerns() for history in batches.values() for r in history):
        return ()
    cards: dict[str, Sequence[AnyRecorded]] = {Scorecard.stream_id(season, unit): card}
    damages: dict[str, Damaged] = {}
    if others:
        load = partial(ledger.journal.histories, until=cut)
        other_cards, damages = sound_histories(
            load, [Scorecard.stream_id(code, unit) for code in others]
        )
        cards |= other_cards
    states = reprimand_states(batches, cards, council_seasons)
    return _of_season(season, (r for r in states if r.unit == unit), damages)


def _is_of_kind(stream: str, kind: str) -> bool:
    return stream.startswith(f"{kind}/")


def _requested_units(
    ledger: Ledger, season: Season, cluster: str | None, unit: str | None, cut: Cut
) -> set[str] | None:
    """Return the units that are asked for; None: all."""
    undated_cut = Cut(cut.position)
    units: set[str] | None = None
    if cluster is not None:
        state = ledger.state(Cluster, cluster, until=undated_cut)
        if state.from_day is None:
            raise no_cluster(cluster, "cluster")
        units = {p.unit for p in season_members(state, season, cut.valid_on)}
    if unit is not None:
        if not ledger.journal.histories([Unit.stream_id(unit)], undated_cut)[Unit.stream_id(unit)]:
            raise no_unit(unit, "unit")
        units = {unit} if units is None else units & {unit}
    return units


def double_effects(
    ledger: Ledger, season: str, unit: str, cut: Cut, only_findings: Collection[int] | None = None
) -> Mapping[int, tuple[int, ...]]:
    """Map each finding's position to the positions of deductions for the reprimands it cites.

    `only_findings` limits the result to the findings at these positions.
    """
    journal = ledger.journal
    undated_cut = Cut(cut.position)
    conduct = Conduct.stream_id(season, unit)
    card_stream = Scorecard.stream_id(season, unit)
    unit_histories = journal.histories([conduct, card_stream], cut)
    findings = [
        event
        for event in unit_histories[conduct]
        if isinstance(event.facts, ShortcomingFound)
        and (only_findings is None or event.position in only_findings)
    ]
    if not findings:
        return {}
    card = Scorecard.folded(card_stream, unit_histories[card_stream])
    seasons = journal.below(Season.stream_prefix(), until=undated_cut)
    states = {
        Season.part(stream, "season"): Season.folded(stream, history)
        for stream, history in seasons.items()
    }
    council_seasons = {
        code: state
        for code, state in states.items()
        if season in states and state.council == states[season].council
    }
    histories = journal.below(*map(ReprimandBatch.stream_prefix, council_seasons), until=cut)
    batches = [batch_even_if_voided(stream, history) for stream, history in histories.items()]
    ground_positions = sorted({p for event in findings for p in event.facts.relies_on})
    grounds = {event.position: event for event in journal.events_at(ground_positions)}
    return {
        event.position: deductions_behind_finding(
            [grounds[p] for p in event.facts.relies_on if p in grounds],
            event.facts.document,
            batches,
            card,
            council_seasons,
        )
        for event in findings
    }


def deductions_behind_finding(
    grounds: Iterable[AnyRecorded],
    document: DocumentRef | None,
    batches: Sequence[ReprimandBatch],
    card: Scorecard,
    seasons: Mapping[str, Season] | None = None,
) -> tuple[int, ...]:
    """Return the positions of the deductions for the reprimands that a finding is based on (R-20).

    `grounds` are the events that the finding cites, and `document` is its own document.
    Deductions that were refunded are left out.
    """
    unit = card.unit
    histories = {batch.stream: batch.past for batch in batches}
    books = accounts_on(card, listed_reprimands(histories, seasons or {}, {unit}).get(unit, ()))
    cited_grounds = {g for g in books if document and g.document and cites(document, g.document)}
    for recorded in grounds:
        if isinstance(facts := recorded.facts, ReprimandBatchForwarded):
            places = {(recorded.stream, paper.code) for paper in facts.documents}
            cited_grounds |= {ground for ground in books if not places.isdisjoint(ground.places)}
        elif recorded.stream == card.stream:
            cited_grounds |= {citation.ground for citation in citations(facts, books)}
    # `books` has an account of deductions per document; `most` is the most that one still costs.
    costly = (books[ground] for ground in cited_grounds if books[ground].most)
    return tuple(sorted({d.event.position for book in costly for d in book.deductions if d.most}))


def forwarded_at(ledger: Ledger, facts: Event) -> int | None:
    """Return the position of the event that forwarded the reprimand `facts` applies, or None."""
    if isinstance(facts, ReprimandApplied):
        for event in standing(ledger.journal.history(facts.reprimand)):
            if any(
                paper.code == facts.reprimand_code
                for paper in getattr(event.facts, "documents", ())
            ):
                return event.position
    return None
