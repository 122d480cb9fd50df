"""Query: the state of each reprimand of a season, and who has to act on it (C.3-2, R-28).

A document belongs to the season of its own date, whatever batch brought it. It is listed once for
each unit that it names. If two batches bring it, the later ones are duplicates.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date
from functools import partial

from ledger.aggregates.cluster import Cluster
from ledger.aggregates.conduct import Conduct, ShortcomingFound
from ledger.aggregates.reprimand import ReprimandBatch, ReprimandBatchForwarded, batch_known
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
from ledger.projections.rosters import places
from ledger.questions.answer import Answer, Moment, cut_view, no_cluster, no_unit, unknown_season
from ledger.questions.scoring.reprimand_states import (
    ReprimandTold,
    accounts_on,
    listed,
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

    Unknown: there is no such season, cluster or unit by that cut.
    """
    cut, at = ledger.cut(as_of, valid_on)
    # Cards of all seasons are read, which would crowd the present one out of the shared memory.
    read = Reckoning(ledger.journal, ledger.regulations, cut)
    year = read.states(Season, undated=True).get(season)
    if year is None or year.starts_on is None:
        raise unknown_season(ledger, season, "season")
    return Reprimands(
        as_of=cut_view(at),
        valid_on=valid_on,
        season=season,
        cluster=cluster,
        unit=unit,
        papers=reprimands_in(read, season, _among(ledger, year, cluster, unit, cut)),
    )


def unapplied_reprimands(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> list[ReprimandTold]:
    """Return the reprimands of a unit that its points in a season do not count yet."""
    reckoning = ledger.reckoning(ledger.cut(as_of, valid_on)[0])
    papers = reprimands_in(reckoning, season, {unit})
    return [p for p in papers if p.state == "UNAPPLIED" and (p.belongs_to or p.season) == season]


def reprimands_in(
    reckoning: Reckoning, season: str, among: Collection[str] | None = None
) -> tuple[ReprimandTold, ...]:
    """Return the documents of a season that exists, on some units or on all."""
    seasons = reckoning.states(Season, undated=True)
    here = {c: s for c, s in seasons.items() if s.council == seasons[season].council}
    every = reckoning.below(ReprimandBatch.stream_prefix())
    batches = {s: h for s, h in every.items() if ReprimandBatch.part(s, "season") in here}
    named = {u for h in batches.values() for r in h for u in r.facts.concerns()}
    units = named if among is None else named.intersection(among)
    streams = [Scorecard.stream_id(c, u) for c in here for u in sorted(units)]
    cards, damages = sound_histories(reckoning.histories, streams)
    return _of_season(season, reprimand_states(batches, cards, here, units), damages)


def _of_season(
    season: str, states: Iterable[ReprimandTold], damages: Mapping[str, Damaged]
) -> tuple[ReprimandTold, ...]:
    """Return the documents of a season. Damaged: one of them may have changed a damaged scorecard.

    A damaged scorecard of another season does not stop this one otherwise.
    """
    documents = tuple(r for r in states if season in {r.belongs_to, r.season})
    for document in documents if damages else ():
        for of in filter(None, (season, document.belongs_to, document.season)):
            if damage := damages.get(Scorecard.stream_id(of, document.unit)):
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
    """Return the same as `reprimands` for one unit, from histories that were read already.

    `card` is the unit's in this season up to the cut; `around` are all seasons, and the batches of
    this season, as they were known then. Another read is needed only if the council has had other
    seasons, because a document may come in a batch of the next one.
    """
    seasons = {
        s.partition("/")[2]: Season.folded(s, h) for s, h in around.items() if _is(s, "season")
    }
    here = {c: s for c, s in seasons.items() if s.council == seasons[season].council}
    batches: dict[str, Sequence[AnyRecorded]] = {
        s: [r for r in h if cut.keeps(r)] for s, h in around.items() if _is(s, "reprimand")
    }
    others = sorted(here.keys() - {season})
    if others:
        batches |= ledger.journal.below(
            *(ReprimandBatch.stream_prefix(c) for c in others), until=cut
        )
    if not any(unit in r.facts.concerns() for history in batches.values() for r in history):
        return ()
    cards: dict[str, Sequence[AnyRecorded]] = {Scorecard.stream_id(season, unit): card}
    damages: dict[str, Damaged] = {}
    if others:
        load = partial(ledger.journal.histories, until=cut)
        other_cards, damages = sound_histories(load, [Scorecard.stream_id(c, unit) for c in others])
        cards |= other_cards
    states = reprimand_states(batches, cards, here)
    return _of_season(season, (r for r in states if r.unit == unit), damages)


def _is(stream: str, kind: str) -> bool:
    return stream.startswith(f"{kind}/")


def _among(
    ledger: Ledger, season: Season, cluster: str | None, unit: str | None, cut: Cut
) -> set[str] | None:
    """Return the units that are asked for; None: all."""
    known = Cut(cut.position)
    among: set[str] | None = None
    if cluster is not None:
        state = ledger.state(Cluster, cluster, until=known)
        if state.from_day is None:
            raise no_cluster(cluster, "cluster")
        among = {p.unit for p in places(state, season, cut.valid_on)}
    if unit is not None:
        if not ledger.journal.histories([Unit.stream_id(unit)], known)[Unit.stream_id(unit)]:
            raise no_unit(unit, "unit")
        among = {unit} if among is None else among & {unit}
    return among


def double_effects(
    ledger: Ledger, season: str, unit: str, cut: Cut, among: Collection[int] | None = None
) -> Mapping[int, tuple[int, ...]]:
    """Return, by the position of each finding, where its reprimands had cost the unit points.

    `among`: of these findings only.
    """
    journal = ledger.journal
    known = Cut(cut.position)
    conduct = Conduct.stream_id(season, unit)
    at = Scorecard.stream_id(season, unit)
    own = journal.histories([conduct, at], cut)
    findings = [
        r
        for r in own[conduct]
        if isinstance(r.facts, ShortcomingFound) and (among is None or r.position in among)
    ]
    if not findings:
        return {}
    card = Scorecard.folded(at, own[at])
    seasons = journal.below(Season.stream_prefix(), until=known)
    states = {Season.part(s, "season"): Season.folded(s, h) for s, h in seasons.items()}
    here = {
        c: s for c, s in states.items() if season in states and s.council == states[season].council
    }
    histories = journal.below(*map(ReprimandBatch.stream_prefix, here), until=cut)
    batches = [batch_known(stream, history) for stream, history in histories.items()]
    named = sorted({p for r in findings for p in r.facts.relies_on})
    grounds = {r.position: r for r in journal.chosen(named)}
    return {
        r.position: already_cost(
            [grounds[p] for p in r.facts.relies_on if p in grounds],
            r.facts.document,
            batches,
            card,
            here,
        )
        for r in findings
    }


def already_cost(
    grounds: Iterable[AnyRecorded],
    document: DocumentRef | None,
    batches: Sequence[ReprimandBatch],
    card: Scorecard,
    seasons: Mapping[str, Season] | None = None,
) -> tuple[int, ...]:
    """Return where reprimands that a finding is drawn from had cost points on a card (R-20).

    `grounds` are the events that the finding names, `document` its own document. A paper whose
    points have come back costs nothing.
    """
    unit = card.code(2)
    histories = {batch.stream: batch.past for batch in batches}
    books = accounts_on(card, listed(histories, seasons or {}, {unit}).get(unit, ()))
    named = {g for g in books if document and g.document and cites(document, g.document)}
    for recorded in grounds:
        if isinstance(facts := recorded.facts, ReprimandBatchForwarded):
            places = {(recorded.stream, paper.code) for paper in facts.documents}
            named |= {ground for ground in books if not places.isdisjoint(ground.places)}
        elif recorded.stream == card.stream:
            named |= {one.ground for one in citations(facts, books)}
    held = (books[ground] for ground in named if books[ground].most)
    return tuple(sorted({d.event.position for one in held for d in one.deductions if d.most}))


def forwarded_at(ledger: Ledger, facts: Event) -> int | None:
    """Return the position of the entry of the reprimand for which an event takes points."""
    if isinstance(facts, ReprimandApplied):
        for r in standing(ledger.journal.history(facts.reprimand)):
            if any(one.code == facts.reprimand_code for one in getattr(r.facts, "documents", ())):
                return r.position
    return None
