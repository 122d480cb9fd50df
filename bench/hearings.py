"""The first view of a hearing, after a figure in its cluster changed: by claims, and by units."""

from collections.abc import Iterator
from decimal import Decimal
from itertools import cycle

from bench.figures import Figure, Turns
from bench.invented.honest import SEASON, rosters
from bench.invented.ledgers import InventedLedgers
from bench.invented.playing import claim
from bench.views import first_views, worker
from ledger.questions.scoring.scorecard import scorecard

BY_CLAIMS, BY_UNITS = NAMES = "hearing-claims", "hearing-units"
_CLAIMS, _MORE, _EACH = 10, Decimal(4), 3


def figures(ledgers: InventedLedgers, rounds: int) -> Iterator[Figure]:
    """Raise ten claims in one cluster and one in another of its size, and open their pages."""
    *_, (busy, many), (quiet, few) = rosters(ledgers.sizes).items()
    for ledger in (ledgers.small.ledger, ledgers.large.ledger):
        for cluster, members, count in ((busy, many, _CLAIMS), (quiet, few, 1)):
            lines = (
                (unit, line.criterion, min(now + _MORE, line.max))
                for unit in members
                for line in scorecard(ledger, SEASON, unit).lines[1:]
                if line.max and (now := line.council or line.agreed) and now < line.max
            )
            by_line = sorted(lines, key=lambda one: one[1])
            for n, line in enumerate(by_line[:count]):
                claim(ledger, cluster, f"YK-{cluster}-{n}", *line)
    path, units = f"/seasons/{SEASON}/disputes/YK-{{}}-0/hearing", sum(ledgers.sizes)
    with worker(ledgers.small) as small, worker(ledgers.large) as large:
        sides = {"ten": (small, busy, cycle(many)), "one": (small, quiet, cycle(few))}
        sides["large"] = large, busy, cycle(many)
        _, *seen = [
            [
                {
                    name: first_views({name: of}, path.format(cluster), next(moved))[name].seconds
                    for name, (of, cluster, moved) in sides.items()
                }
                for _ in range(_EACH)
            ]
            for _ in range(rounds + 1)
        ]
    for name, compared, says, bound in (
        (BY_CLAIMS, ("ten", "one"), f"{_CLAIMS} ý kiến đang chờ so với một", 3.0),
        (BY_UNITS, ("large", "ten"), f"{10 * units} so với {units} đơn vị", 2.0),
    ):
        turns = Turns(*([[views[side] for views in some] for some in seen] for side in compared))
        yield Figure(
            name=name, says=f"lần xem đầu phiếu xét, {says}", rounds=turns.ratios, bound=bound,
            beside=turns.milliseconds(),
        )  # fmt: skip
