"""A season's changes of points, and their sums by author and by criterion."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date
from decimal import Decimal

from ledger.aggregates.cluster import Cluster
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import join_messages
from ledger.ledger import Ledger
from ledger.questions.answer import Moment, no_cluster
from ledger.questions.inspecting.event_list import (
    EventList,
    EventListFilter,
    ListedEvent,
    whole_event_list,
)
from ledger.questions.quotations import signed_change
from ledger.rulebook.total_line import TOTAL_LINE


def score_changes(
    ledger: Ledger, season: str, cluster: str | None, *, as_of: Moment, valid_on: date | None
) -> EventList:
    """Return all events that changed points. Raises `Unknown` for an unknown season or cluster."""
    if cluster is not None and not ledger.state(Cluster, cluster).version:
        raise no_cluster(cluster, "cluster")
    filters = EventListFilter(change="ANY", cluster=cluster)
    return whole_event_list(ledger, season, filters, as_of=as_of, valid_on=valid_on)


def group_by_author(events: Iterable[ListedEvent]) -> dict[str, list[ListedEvent]]:
    """Return events in the order of their days, under the organisation that decided them."""
    authors = defaultdict(list)
    for event in sorted(events, key=lambda event: (event.on, event.position)):
        authors[event.on_behalf_of or event.by.body].append(event)
    return authors


def describe_totals(events: Iterable[ListedEvent]) -> str:
    """Return in words how often some events cut and raised points, and by how much in all."""
    amounts = [amount for _, amount in _amounts(events)]
    cuts, raises = [a for a in amounts if a < 0], [a for a in amounts if a > 0]
    return phrase(
        "giảm {cuts} lần ({cut}), tăng {raises} lần ({raised})",
        cuts=len(cuts),
        cut=signed_change(sum(cuts, Decimal())),
        raises=len(raises),
        raised=signed_change(sum(raises, Decimal())),
    )


def net_by_criterion(events: Iterable[ListedEvent]) -> str:
    """Return in words the net change of each criterion, one on a line, the greatest loss first."""
    nets: dict[str, Decimal] = defaultdict(Decimal)
    for criterion, amount in _amounts(events):
        nets[criterion] += amount
    by_loss = sorted(nets, key=nets.__getitem__)
    rows = [join_messages("", ("  ", name, ": ", signed_change(nets[name]))) for name in by_loss]
    return join_messages("\n", [phrase("Cộng theo tiêu chí:"), *rows]) if rows else ""


def _amounts(events: Iterable[ListedEvent]) -> Iterator[tuple[str, Decimal]]:
    """Yield (criterion, amount) for each change, except voided ones and first scores.

    A criterion is given with its name, because clusters use the same codes for different ones.
    """
    for event in events:
        for change in () if event.voided_by else event.changes:
            if change.before is not None:
                is_total = change.criterion == TOTAL_LINE
                name = phrase("Tổng điểm") if is_total else f"{change.criterion} {change.name}"
                yield name, change.after - change.before
