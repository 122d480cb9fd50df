"""Ways of reading events, the cache and a card's rows that only earlier programs use."""

from collections.abc import Callable, Collection, Hashable, Sequence
from decimal import Decimal
from functools import lru_cache
from typing import Any, TypeVar

from psycopg import Connection
from psycopg.rows import tuple_row

from ledger.aggregates.scorecard import Layer
from ledger.journal.event_rows import Row
from ledger.journal.kept import Kept
from ledger.journal.mapper import decode, with_erasable
from ledger.journal.reads import all_under, note
from ledger.kernel.events import AnyRecorded, Event
from ledger.projections.scores import SCORE, CardDraft

T = TypeVar("T")
FIGURE = SCORE.names[SCORE.key :].index("figure")
_ERASED_BY = (
    "select position, min(ordered) from ledger.erasures where position = any(%s) group by position"
)

decode_known = lru_cache(maxsize=16_384)(decode)
"""`decode` with a cache. Like `decoded`, it does not check that an event is the signed one."""


def decoded(connection: Connection[Any], rows: Sequence[Row], *, whole: bool) -> list[AnyRecorded]:
    """Return rows as events; an erased one has the position of the order that erased it."""
    if not whole:
        return [decode_known(topic, state) for topic, state, *_ in rows]
    found = [with_erasable(decode_known(*row[:2]), row[2]) for row in rows]
    if not (gone := [r.position for r in found if r.erased]):
        return found
    orders: dict[int, int] = dict(
        connection.cursor(row_factory=tuple_row).execute(_ERASED_BY, (gone,))
    )
    return [
        r.model_copy(update={"erased_by": orders.get(r.position)}) if r.erased else r for r in found
    ]


class OldKept(Kept):
    """The cache as it was asked when an answer named what it depends on."""

    def answer(
        self, kinds: Collection[str], key: Hashable, ask: Callable[[], T], *, at: int | None = None
    ) -> T:
        """Return a cached answer that also depends on some streams or kinds of streams."""

        def asked() -> T:
            note(name if "/" in name else all_under(f"{name}/") for name in kinds)
            return ask()

        return self.cached(key, asked, at=at)


class OldCardDraft(CardDraft):
    """The steps of the fold that a card's rows once had for themselves."""

    def entered(self, recorded: AnyRecorded, e: Event) -> None:  # noqa: ARG002 — it is promised
        """Fold an event of any type."""
        self.fold(recorded)

    def fill(self) -> None:
        """Fill in the layers of each line that the card has reached."""
        self.finish()

    def totals(self) -> tuple[list[object], object, tuple[object, object]]:
        """Return each layer's total, how many lines the last lacks, and the last whole layer."""
        self.finish()
        row = self.rows[SCORE.name].get((self.season, self.unit))
        of = SCORE.by_name(row).get if row else {"lacking": 0}.get
        whole = of("whole_layer"), of("whole_sum")
        return [of(layer.lower()) for layer in Layer], of("lacking"), whole

    def standing(self, sums: list[Decimal | None]) -> tuple[Decimal | None, str | None]:
        """Return the card's current total and its layer."""
        last = len(Layer) - 1 if self.card.early else self.reached - 1
        return (sums[last], [*Layer][last].value) if self.reached else (None, None)
