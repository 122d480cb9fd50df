"""What follows from facts by rule, whoever brings them: recomputed lines, and flags on awards."""

from collections import defaultdict
from collections.abc import Container, Sequence
from typing import Any

from ledger.acts.awarding.award_flags import CAUSES, flags_after
from ledger.acts.context import ActContext
from ledger.acts.judging import events_of
from ledger.acts.scoring.recomputing import Histories, comparing_in, lines_after, versions
from ledger.aggregates.award import Award
from ledger.aggregates.cluster import Cluster
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT
from ledger.journal.journal import Act
from ledger.kernel.events import State
from ledger.kernel.refusals import LedgerError
from ledger.projections.projection import kind_of
from ledger.rulebook.leaf import compares


def consequences(
    desk: ActContext, acts: Sequence[Act[Any]], unflagged: Container[str]
) -> tuple[list[Act[Any]], dict[str, int]]:
    """Return the acts that follow from some acts, and the versions of streams that they rely on."""
    cards, ratings = (_histories(desk, kind, acts) for kind in (Scorecard, PartyRating))
    reliance = versions(ratings)
    criteria = comparing_in(
        desk, {Cluster.part(a.stream, "cluster") for a in acts if Cluster.owns(a.stream)}
    )
    rated = {s: {unit for r in h for unit in r.facts.concerns()} for s, h in ratings.items()}
    # Only its event tells whom a new rating covers, and under which criteria a card is sent.
    for act in acts:
        try:
            if act.stream in ratings:
                events = events_of(act.decision(act.kind.folded(act.stream, ratings[act.stream])))
                rated[act.stream].update(unit for event in events for unit in event.concerns())
            elif act.kind is Scorecard:
                criteria += _sent_under(act, Scorecard.folded(act.stream, cards[act.stream]))
        except LedgerError:  # on the same versions the journal refuses it too, with all faults
            return [], reliance | versions(cards)

    lines = lines_after(desk, acts, cards, criteria)
    grounds = defaultdict[str, set[str]](set)
    for act in (*acts, *lines.acts):
        if kind_of(act.stream) in CAUSES:
            _, season, code = act.stream.split("/")
            for unit in sorted(rated.get(act.stream, [code])):
                if (award := Award.stream_id(season, unit)) not in unflagged:
                    grounds[award].add(act.stream)
    flags, read = flags_after(desk, [*acts, *lines.acts], grounds)
    return [*lines.acts, *flags], read | lines.reliance | reliance


def _histories(desk: ActContext, kind: type[State], acts: Sequence[Act[Any]]) -> Histories:
    streams = [act.stream for act in acts if kind.owns(act.stream)]
    return desk.ledger.journal.histories(streams) if streams else {}


def _sent_under(act: Act[Scorecard], card: Scorecard) -> list[str]:
    """Return the criteria set of a self-score that an act sends, if that set compares units."""
    events = events_of(act.decision(card)) if card.stage in OPEN_FOR_UNIT else ()
    sent = (event for event in events if isinstance(event, SelfScoreSubmitted))
    return [event.criteria for event in sent if any(compares(line.rule) for line in event.lines)]
