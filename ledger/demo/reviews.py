"""Demo: the reviews (rà soát) of the five clusters, from opening to announcing the results."""

from collections.abc import Callable, Iterator
from decimal import Decimal
from typing import Any

from ledger.acts.scoring.adjustments import Adjusted
from ledger.aggregates.scorecard import Conflicted, Scorecard
from ledger.demo.cards import LOWERED_LATE, addressees, apply_to_cards
from ledger.demo.invented_scores import invent_self_scores, stable_random
from ledger.demo.persons import CLERK, as_leader
from ledger.demo.places import CLUSTERS, SEASON, DemoCluster, Member
from ledger.demo.steps import DemoSeeder, on, paper

LOWERED_ONE_IN = 3
"""About one unit in three has a criterion that its Head scores lower than the unit did."""
ADJUSTED_ONE_IN = 4
"""About one unit in four has a criterion that is adjusted because of evidence."""


@on("2024-12-09")
def reviews_opened(seeder: DemoSeeder) -> None:
    """Open the review of every card of a cluster."""
    for cluster in CLUSTERS:
        apply_to_cards(
            seeder, "scorecard.open-review", cluster, as_leader(cluster.head), opening_decisions
        )


def opening_decisions(_: DemoCluster, __: Member) -> Iterator[Callable[[Scorecard], Any]]:
    """Yield the decision that opens the review of a card."""
    yield lambda card: card.open_review()


@on("2024-12-11")
def heads_score(seeder: DemoSeeder) -> None:
    """Score the lines that the Head scores, sometimes lower than the unit did."""
    for cluster in CLUSTERS:
        apply_to_cards(
            seeder, "scorecard.score", cluster, as_leader(cluster.head), scoring_decisions("HEAD")
        )


@on("2024-12-12")
def standing_body_scores(seeder: DemoSeeder) -> None:
    """Score the lines that the standing body scores, all as the units did."""
    for cluster in CLUSTERS:
        apply_to_cards(
            seeder, "scorecard.score", cluster, CLERK.actor(), scoring_decisions("STANDING_BODY")
        )


def scoring_decisions(
    body: str,
) -> Callable[[DemoCluster, Member], Iterator[Callable[[Scorecard], Any]]]:
    """Return a function that yields the decisions scoring a card's lines for `body`."""

    def decisions(cluster: DemoCluster, member: Member) -> Iterator[Callable[[Scorecard], Any]]:
        is_own_unit = body == "HEAD" and member.code == cluster.head
        leaves = [leaf.code for leaf in cluster.leaves if leaf.scored_by == body]
        self_scores = invent_self_scores(cluster, member)
        is_lowered = (
            body == "HEAD"
            and member.code not in LOWERED_LATE
            and not stable_random(LOWERED_ONE_IN, member.code)
        )
        for code in leaves:
            less = Decimal(1) if is_lowered and code == leaves[-1] else Decimal(0)
            yield _score(code, self_scores[code] - less, body, "OWN_UNIT" if is_own_unit else None)

    return decisions


def _score(
    code: str, points: Decimal, body: str, conflict: Conflicted
) -> Callable[[Scorecard], Any]:
    return lambda card: card.score(
        code, points.quantize(Decimal("0.01")), scored_by=body, conflict=conflict
    )


@on("2024-12-13")
def adjustments(seeder: DemoSeeder) -> None:
    """Lower a line of some units because of evidence, one act per cluster; apply reminders."""
    for cluster in CLUSTERS:
        lines = [
            _lowering(cluster, member)
            for member in cluster.members
            if member.code not in {*LOWERED_LATE, cluster.head}
            and not stable_random(ADJUSTED_ONE_IN, member.code, "lower")
        ]
        if lines:
            seeder.put(
                "cluster.adjust",
                f"{SEASON}/{cluster.code}",
                as_leader(cluster.head),
                lines=lines,
                reason="Minh chứng chưa đủ so với điểm tự chấm",
                documents=(paper(f"Biên bản rà soát của {cluster.name}"),),
                with_deputy=True,
            )
    for cluster, unit in ((CLUSTERS[0], "PM05"), (CLUSTERS[3], "TH03")):
        seeder.put(
            "scorecard.apply-reprimand",
            f"{SEASON}/{unit}",
            as_leader(cluster.head),
            batch=f"{SEASON}-06",
            document="205",
            criterion="P.2",
            points="-2",
            seen="0",
            with_deputy=True,
        )


def _lowering(cluster: DemoCluster, member: Member) -> Adjusted:
    self_scores = invent_self_scores(cluster, member)
    graded_leaves = [c for c in cluster.leaves if c.type == "graded" and c.scored_by == "SELF"]
    leaf = graded_leaves[stable_random(len(graded_leaves), member.code, "which")]
    less = Decimal(2) + stable_random(4, member.code, "less")
    before = self_scores[leaf.code].quantize(Decimal("0.01"))
    return Adjusted(unit=member.code, criterion=leaf.code, points=before - less, seen=before)


@on("2024-12-16")
def reviews_completed(seeder: DemoSeeder) -> None:
    """Complete the review of every card."""
    for cluster in CLUSTERS:
        apply_to_cards(
            seeder,
            "scorecard.complete-review",
            cluster,
            as_leader(cluster.head),
            completing_decisions,
        )


def completing_decisions(
    cluster: DemoCluster, member: Member
) -> Iterator[Callable[[Scorecard], Any]]:
    """Yield the decision that completes the review of a card."""
    conflict: Conflicted = "OWN_UNIT" if member.code == cluster.head else None
    yield lambda card: card.complete_review(with_deputy=True, conflict=conflict)


@on("2024-12-17")
def notices(seeder: DemoSeeder) -> None:
    """Announce the results to members and council, a week before the conference (B.II.2)."""
    for cluster in CLUSTERS:
        seeder.put(
            "cluster.notify-results",
            f"{SEASON}/{cluster.code}",
            as_leader(cluster.head),
            addressees=addressees(cluster),
            document=paper(f"Thông báo kết quả rà soát của {cluster.name}"),
        )
