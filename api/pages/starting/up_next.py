"""Suggest what to record next (ghi tiếp), on the receipt that follows a successful command.

In a small office, one clerk of the council's secretariat types in the documents of all the other
organisations. So the receipt links to the forms that are needed next, grouped by the cluster (a
group of competing units) that they concern. `hat` is the role in which the reader works.
"""

from api.pages.hat import Hat
from api.pages.starting.awaited_work import AwaitedItem, keeps_small_office, papers_to_enter
from api.pages.starting.role_overviews import turn_address
from ledger.desk.forms.next_steps import open_turns
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import clusters_of


def up_next(
    ledger: Ledger, hat: Hat, season: str | None, cluster: str | None
) -> dict[str | None, list[AwaitedItem]]:
    """Return by cluster the documents to enter for others, followed by the clerk's own tasks.

    `cluster` is that of the command just recorded, and comes first. The key None holds what
    concerns no cluster. The result is empty unless the reader is a small office's clerk.
    """
    if not season or not keeps_small_office(ledger, hat, season):
        return {}
    display_order = (cluster, *clusters_of(ledger, season), None)
    documents = papers_to_enter(ledger, hat, season)
    by_cluster = {code: list(documents.get(code, ())) for code in display_order}
    for turn in open_turns(ledger, season, hat.actor):  # steps that wait for the clerk's own role
        url = turn_address(turn, season, desk_path=f"/desk/{hat.url_part}")
        own_task = AwaitedItem(  # `who` would name the other organisation that is awaited
            who="", says=turn.says, path=url, cluster=turn.cluster, units=turn.units
        )
        by_cluster.setdefault(turn.cluster, []).append(own_task)
    return {code: items for code, items in by_cluster.items() if items}
