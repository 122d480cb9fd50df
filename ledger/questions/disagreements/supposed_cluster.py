"""What-if calculations: a cluster's ranks and awards if some criteria had other points.

They use the same code as the real ranking (ADR 56), on a view of the journal («reckoning»)
with hypothetical events added. A «line» is a criterion, group or total on a unit's
scorecard, and a «figure» is its points. A «placing» is the ranks, grades and awards.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from decimal import Decimal

from ledger.aggregates.scorecard import CouncilScoreDetermined, Figure, Layer, Scorecard
from ledger.aggregates.season import Season
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import Refused
from ledger.projections.cluster_result import (
    NO_CLUSTER,
    MemberResult,
    result_among,
    result_of_units_cluster,
)
from ledger.projections.criteria import with_group
from ledger.projections.rosters import MemberPlace
from ledger.questions.supposing.supposed_cards import hypothetical_event, supposed_decision
from ledger.rulebook.placing import Placing
from ledger.rulebook.unitemised import inner_first

Lines = Mapping[tuple[str, str], Decimal]
"""Points by unit and criterion."""
_TIE_NUDGE = Decimal("1e-12")
"""A fraction of the scale, so small that adding it breaks a tie but reorders no other totals."""


class SupposedCluster:
    """The cluster of a unit, or the unit alone if it is in none."""

    def __init__(
        self,
        reckoning: Reckoning,
        season: str,
        unit: str,
        coming: Sequence[AnyRecorded] = (),
        without: Sequence[AnyRecorded] = (),
    ) -> None:
        """Load the cluster, with the events `coming` added and those in `without` left out."""
        self._reckoning, self._season, self._added_events, self._omitted_events = (
            reckoning,
            season,
            coming,
            without,
        )
        self.rules = reckoning.regulations.for_season(
            reckoning.state(Season, season), reckoning.valid_on or date.max
        )
        reckoning = reckoning.supposing(coming, without) if coming or without else reckoning
        result = result_of_units_cluster(reckoning, season, unit, self.rules) or result_among(
            reckoning, season, NO_CLUSTER, [MemberPlace(unit, None)], self.rules
        )
        self.result = result.as_requested
        self._members: dict[object, MemberResult] = {}

    def figure(self, unit: str | None, criterion: str | None) -> Decimal | None:
        """Return the present points of a member's line; None if it has none."""
        if not (unit and criterion) or unit not in self.result.units:
            return None
        card = self.card(unit, criterion)
        if criterion in card.groups:
            return card.figure(criterion, Layer.COUNCIL)
        return card.counted_points().get(criterion)

    def card(self, unit: str, criterion: str) -> Scorecard:
        """Return a member's scorecard, on which `criterion` may be a group or the total."""
        return with_group(self._reckoning, self.result.units[unit].card, criterion)

    def refusal(self, unit: str, criterion: str, points: Decimal) -> str | None:
        """Return why a line cannot have some points; None if it can."""
        try:
            self.card(unit, criterion).check_points(criterion, points)
        except Refused as answer:
            return answer.says
        return None

    def member(self, unit: str, lines: Lines) -> MemberResult:
        """Return a unit's result if the council set its points as in `lines`."""
        figures = tuple(
            Figure(criterion=criterion, before=before, after=points)
            for (owner, criterion), points in sorted(lines.items())
            if owner == unit and (before := self.figure(owner, criterion)) != points
        )
        if figures and (unit, figures) not in self._members:
            decision = self._decision(self.result.units[unit].card, figures)
            position = self._reckoning.cut.position + len(self._added_events) + 1
            event = hypothetical_event(Scorecard.stream_id(self._season, unit), decision, position)
            reckoning = self._reckoning.supposing(
                [*self._added_events, event], self._omitted_events
            )
            alone = [MemberPlace(unit, None)]
            result = result_among(reckoning, self._season, self.result.cluster, alone, self.rules)
            self._members[unit, figures] = result.units[unit]
        return self._members.get((unit, figures), self.result.units[unit])

    def _decision(self, card: Scorecard, figures: Sequence[Figure]) -> CouncilScoreDetermined:
        """Combine separate claims into one hypothetical decision of the council.

        A change to a group is added on top of the changes to the criteria within it.
        """
        for figure in figures:
            card = with_group(self._reckoning, card, figure.criterion)
        if not card.groups:
            return supposed_decision(card, figures)
        points = card.figures(Layer.COUNCIL)
        decided_figures = []
        for figure in sorted(
            figures, key=lambda figure: inner_first(card.groups, figure.criterion)
        ):
            code, after = figure.criterion, figure.after
            if covers := card.groups.get(code):
                after += (card.group_figure(code, points) or 0) - (figure.before or 0)
            points |= card.line_change(code, after, points)
            decided_figures.append(figure.model_copy(update={"after": after, "covers": covers}))
        return supposed_decision(card, decided_figures)

    def placing(self, lines: Lines) -> Placing:
        """Return the ranks, grades and awards that would follow from the points in `lines`."""
        return self.result.placing_with({u: self.member(u, lines).entrant for u, _ in lines})

    def placing_after_tie(self, lines: Lines, unit: str, *, wins: bool) -> Placing:
        """Return the placing if a unit came first or last in its open tie; rivals stay tied."""
        placing = self.placing(lines)
        ahead: set[str] = set()
        for places in placing.awards.values():
            ahead |= {*places.inside}
            if unit in places.contending:
                break
        else:
            return placing
        # Nudge the totals to force this order: units that already have a slot, `unit` if it wins,
        # its tied rivals, `unit` if it loses, everyone else.
        leads = dict.fromkeys(ahead, 2) | dict.fromkeys(places.contending, 0)
        leads[unit] = 1 if wins else -1
        entrants = {code: self.member(code, lines).entrant for code in placing.ranks}
        for code, entrant in entrants.items():
            lead = leads.get(code, -2) * _TIE_NUDGE * (entrant.facts.scale or 1)
            entrants[code] = entrant._replace(ranks_by=(entrant.ranks_by or 0) + lead)
        return self.result.placing_with(entrants)
