"""Query: all outstanding tasks ("debts") of a season. They are derived; no event records one.

A debt arises when a decision overrules a fact that only another organisation can change. For
example, a complaint is upheld, so the grantor must cancel an award. A debt names the debtor,
and the commands that would end it. Work lists, hearings, the award register and unit pages all
display this list.

An organisation that answers a referral and keeps its fact owes nothing more. A first-instance
ruling on a complaint stays owed while the second is pending. A scorecard that was closed
unfinished owes nothing for leftover points or a withdrawn reprimand, as nobody can set its
points.
"""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date

from ledger.aggregates.award import Award
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.aggregates.unit import Unit
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.actors import Role
from ledger.projections.rosters import bearing_on, clusters_by_unit, rosters
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.on_awards import award_debts, place_debts, tie_debts
from ledger.questions.owed.on_cards import card_debts, withdrawal_debts
from ledger.questions.owed.on_disputes import dispute_debts
from ledger.questions.owed.terms import Debt, OwedAct


def debts(
    reckoning: Reckoning, season: str, today: date, clusters: Iterable[str | None] | None = None
) -> list[Debt]:
    """Return the debts of some clusters or of all; None stands for the units that are in none."""
    if not reckoning.state(Season, season).council:
        return []
    codes = (
        (*rosters(reckoning, season, reckoning.valid_on), None) if clusters is None else clusters
    )
    on = reckoning.valid_on or today
    return [debt for cluster in codes for debt in _cluster_debts(reckoning, season, cluster, on)]


def debts_around(reckoning: Reckoning, season: str, today: date, unit: str) -> list[Debt]:
    """Return the debts of a unit's cluster."""
    return debts(reckoning, season, today, [clusters_by_unit(reckoning, season).get(unit)])


@reckoned
def _cluster_debts(
    reckoning: Reckoning, season: str, cluster: str | None, on: date
) -> tuple[Debt, ...]:
    homes = clusters_by_unit(reckoning, season)
    prefix = Dispute.stream_prefix(season)
    leaders = Leaders(reckoning, reckoning.state(Season, season), on)
    award_streams = () if cluster else reckoning.streams(Award.stream_prefix(season))
    units = [*homes, *(Award.part(stream, "unit") for stream in award_streams)]
    units = [unit for unit in units if homes.get(unit) == cluster]
    open_debts: list[Debt] = []
    for stream, history in reckoning.histories([Award.stream_id(season, u) for u in units]).items():
        open_debts += award_debts(leaders, Award.folded(stream, history))
    disputes = bearing_on(reckoning, cluster, prefix) if cluster else reckoning.streams(prefix)
    is_ranking_disputed = False
    for state in (Dispute.folded(*pair) for pair in reckoning.histories(disputes).items()):
        if (matter := state.matter) and homes.get(matter.unit or matter.raised_by) == cluster:
            open_debts += dispute_debts(leaders, cluster, state, matter)
            is_ranking_disputed |= matter.kind == "RANKING" and not state.is_closed
    # While the council waits for the grantor, it has nothing to review itself.
    referred_facts = {debt.fact for debt in open_debts if debt.code == "REFERRED"}
    open_debts = [
        debt
        for debt in open_debts
        if debt.code != "MOVED_AFTER_AWARD" or debt.fact not in referred_facts
    ]
    open_debts += place_debts(leaders, season, cluster) if cluster else ()
    # A tie that is before the head or the council as a disagreement is on a list already.
    if (
        cluster
        and not is_ranking_disputed
        and all(debt.code != "TIE_UNORDERED" for debt in open_debts)
    ):
        under_review = {debt.level for debt in open_debts if debt.code == "PLACE_LOST"}
        open_debts += tie_debts(leaders, season, cluster, under_review)
    open_debts += withdrawal_debts(leaders, season, cluster, units)
    for history in reckoning.histories([Scorecard.stream_id(season, u) for u in units]).values():
        open_debts += card_debts(leaders, cluster, history)
    return tuple(replace(_payable(leaders, debt), cluster=cluster) for debt in open_debts)


def _payable(leaders: Leaders, debt: Debt) -> Debt:
    """Redirect a debt to re-registering its unit, if a void registration blocks its command."""
    unit = leaders.read.state(Unit, debt.unit, undated=True)
    if unit.from_day or not unit.version or debt.unit not in debt.ways[0].asked.values():
        return debt
    return replace(
        debt, debtor=leaders.owes(Role.STANDING_BODY, None),
        step="đăng ký lại đơn vị, vì lần đăng ký trước đã bị bỏ",
        ways=(OwedAct("unit.register", {"code": debt.unit}),),
    )  # fmt: skip
