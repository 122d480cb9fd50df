"""Suggest what a small office's clerk can record next (ghi tiếp), after a command succeeds."""

from api.pages.hat import Hat
from api.pages.starting.awaited import Awaiting, keeps_small_office, papers_to_enter
from api.pages.starting.places import address_of
from ledger.desk.forms.next_steps import open_turns
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import clusters_of


def up_next(
    ledger: Ledger, hat: Hat, season: str | None, cluster: str | None
) -> dict[str | None, list[Awaiting]]:
    """Return by cluster what waits for others or for the clerk, beginning with one cluster."""
    if not season or not keeps_small_office(ledger, hat, season):
        return {}
    clusters = clusters_of(ledger, season)
    others = papers_to_enter(ledger, hat, season)
    by_cluster = {code: [*others.get(code, ())] for code in (cluster, *clusters, None)}
    for turn in open_turns(ledger, season, hat.actor):
        path = address_of(turn, season, f"/desk/{hat.written}")
        own_turn = Awaiting("", turn.says, path, turn.cluster, turn.units)
        by_cluster.setdefault(turn.cluster, []).append(own_turn)
    return {code: items for code, items in by_cluster.items() if items}
