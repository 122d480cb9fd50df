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
from ledger.projections.cluster_result import award_by_date
from ledger.projections.rosters import clusters_by_unit, rosters, streams_relevant_to
from ledger.questions.disagreements.leaders import Leaders
from ledger.questions.owed.debt_types import Debt, OwedAct
from ledger.questions.owed.on_awards import award_debts, place_debts, tie_debts
from ledger.questions.owed.on_cards import card_debts, withdrawal_debts
from ledger.questions.owed.on_disputes import dispute_debts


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


def debts_of_unit_cluster(reckoning: Reckoning, season: str, today: date, unit: str) -> list[Debt]:
    """Return the debts of a unit's cluster."""
    return debts(reckoning, season, today, [clusters_by_unit(reckoning, season).get(unit)])


@reckoned
def _cluster_debts(
    reckoning: Reckoning, season: str, cluster: str | None, on: date
) -> tuple[Debt, ...]:
    """Collect the debts of one cluster's units. `@reckoned` memoises this on the journal view."""
    cluster_of = clusters_by_unit(reckoning, season)
    leaders = Leaders(reckoning, reckoning.state(Season, season), on)  # finds who owes a task
    # Units in no cluster are found through their award streams.
    award_streams = () if cluster else reckoning.streams(Award.stream_prefix(season))
    known_units = [*cluster_of, *(Award.part(stream, "unit") for stream in award_streams)]
    units = [unit for unit in known_units if cluster_of.get(unit) == cluster]
    open_debts: list[Debt] = []
    for stream, history in reckoning.histories([Award.stream_id(season, u) for u in units]).items():
        if history:
            award = award_by_date(reckoning, season, Award.part(stream, "unit"))
            open_debts += award_debts(leaders, award)
    is_ranking_disputed = False
    prefix = Dispute.stream_prefix(season)
    dispute_streams = (
        streams_relevant_to(reckoning, cluster, prefix) if cluster else reckoning.streams(prefix)
    )
    for stream, history in reckoning.histories(dispute_streams).items():
        dispute = Dispute.folded(stream, history)
        matter = dispute.matter  # what is disputed
        if matter and cluster_of.get(matter.unit or matter.raised_by) == cluster:
            open_debts += dispute_debts(leaders, cluster, dispute, matter)
            is_ranking_disputed |= matter.kind == "RANKING" and not dispute.is_closed
    open_debts = _without_reviews_of_referred_grants(open_debts)
    if cluster:
        open_debts += place_debts(leaders, season, cluster)
        has_tie_debt = any(debt.code == "TIE_UNORDERED" for debt in open_debts)
        if not (is_ranking_disputed or has_tie_debt):  # either would already cover a tie
            awards_under_review = {debt.level for debt in open_debts if debt.code == "PLACE_LOST"}
            open_debts += tie_debts(leaders, season, cluster, awards_under_review)
    open_debts += withdrawal_debts(leaders, season, cluster, units)
    for history in reckoning.histories([Scorecard.stream_id(season, u) for u in units]).values():
        open_debts += card_debts(leaders, cluster, history)
    return tuple(
        replace(_redirect_if_unregistered(leaders, debt), cluster=cluster) for debt in open_debts
    )


def _without_reviews_of_referred_grants(open_debts: list[Debt]) -> list[Debt]:
    """Drop the council's task to review a grant if its grantor was asked to reconsider it."""
    referred_events = {debt.fact for debt in open_debts if debt.code == "REFERRED"}
    return [
        debt
        for debt in open_debts
        if debt.code != "MOVED_AFTER_AWARD" or debt.fact not in referred_events
    ]


def _redirect_if_unregistered(leaders: Leaders, debt: Debt) -> Debt:
    """Redirect a debt to re-registering its unit, if a void registration blocks its command."""
    unit = leaders.reckoning.state(Unit, debt.unit, undated=True)
    is_registration_void = unit.version and not unit.from_day  # it has events, but no start date
    # The first of `ways` is the command that ends the debt; `asked` has its prefilled values.
    is_blocked = is_registration_void and debt.unit in debt.ways[0].asked.values()
    if not is_blocked:
        return debt
    return replace(
        debt, debtor=leaders.role_holder(Role.STANDING_BODY, None),
        step="đăng ký lại đơn vị, vì lần đăng ký trước đã bị bỏ",
        ways=(OwedAct("unit.register", {"code": debt.unit}),),
    )  # fmt: skip
