"""The data types of a signal, a hint for inspectors that is computed from events.

A signal has a kind, a message, the events that it cites, and figures (numbers for a chart). Its
stake is what would differ without it: an award, a rank (PLACE) or nothing. A mark is an award's
threshold, and a scenario is the what-if request that shows the stake. A listed signal appears
on the inspectors' main list, whose sections are called parts. `unrecorded` names data, such as
reasons for changes, that nobody in the cluster has recorded.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Annotated, Literal, NamedTuple

from pydantic import Field

from ledger.kernel.code_names import name_codes
from ledger.questions.awarding.effect_table import EffectTable
from ledger.questions.working_year.finding_kinds import Basis

Strength = Literal["STRONG", "WEAK"]
STRENGTHS: dict[Strength, str] = {"STRONG": "mạnh", "WEAK": "yếu"}
name_codes(Strength, STRENGTHS)

StakeLevel = Literal["AWARD", "PLACE", "NONE"]
STAKES: dict[StakeLevel, str] = {
    "AWARD": "ảnh hưởng đến khen thưởng",
    "PLACE": "ảnh hưởng đến thứ hạng",
    "NONE": "không ảnh hưởng",
}
name_codes(StakeLevel, STAKES)

FigurePart = Literal["BEFORE", "AFTER", "MARK", "OWN", "PEER", "OTHER"]
NO_POINTS = Decimal("0.00")
MOVES_AWARD, CROSSES_MARK, ONLY_STRONG, UNLISTED = range(4)
"""The parts of the inspectors' list, in order."""
NO_AWARD = 1_000
"""A rank below that of every award."""


@dataclass(frozen=True, kw_only=True)
class SignalFigure:
    """A named number behind a signal. It is recorded in the event at `position`, or else computed.

    `part` says how a graphic shows it: a total BEFORE and AFTER with a threshold as MARK, or the
    OWN figure of the observed unit among those of each PEER. `is_count`: it is not in points.
    """

    name: str
    value: Decimal
    position: int | None = None
    part: FigurePart = "OTHER"
    unit: str | None = None
    criterion: str | None = None
    is_count: bool = False


@dataclass(frozen=True, kw_only=True)
class SignalDeduction:
    """Points that a scenario deducts from a criterion; negative ones are given back."""

    kind: Literal["DEDUCT_REPRIMAND"] = "DEDUCT_REPRIMAND"
    unit: str
    criterion: str
    points: Decimal


@dataclass(frozen=True, kw_only=True)
class SignalScenario:
    """What a signal's `at_stake` supposes. With `season`, it is a request for `/v1/what-if`."""

    without: tuple[int, ...]
    decisions: tuple[SignalDeduction, ...]

    @property
    def deductions(self) -> str:
        """The deductions as the address of a page has them, such as `I.1:5.00,II:-2.00`."""
        return ",".join(f"{cut.criterion}:{cut.points}" for cut in self.decisions)


@dataclass(frozen=True, kw_only=True)
class SignalView:
    """One signal. `key` names it within its season, whatever events come later.

    `units` are those observed, the main one first; `cluster` is the first unit's. `positions` are
    the events to open, ascending. `points` is its size, never negative. `at_stake` says the stake
    in words, and is empty where none is computed. `rule_out` is the innocent explanation.
    """

    signal: str
    strength: Strength
    units: tuple[str, ...]
    cluster: str
    positions: tuple[int, ...]
    says: str
    key: str
    title: str
    stake: StakeLevel
    at_stake: str
    points: Decimal
    rule_out: str
    figures: tuple[SignalFigure, ...] = ()
    routine: bool = False
    """Honest review often does this; it is weak, and comes after all other signals."""
    unrecorded: Annotated[str, Field(exclude=True)] = ""
    """What the ledger has for nobody in the cluster, if the signal rests only on that."""
    scenario: SignalScenario | None = None
    supposed_total: Annotated[Decimal | None, Field(exclude=True)] = None
    listed: bool = False
    """Whether inspectors get it listed: an award or a threshold is at stake, or it is strong."""
    priority: Annotated[tuple[int, int], Field(exclude=True)] = (UNLISTED, NO_AWARD)
    """Its part of the list, and the rank of the award at stake."""
    supposes: Annotated[str, Field(exclude=True)] = ""
    """The condition of its `scenario`, such as «Nếu không có việc này»."""
    table: Annotated[EffectTable | None, Field(exclude=True)] = None
    """The units as they are and as they would be. `at_stake` has `supposes` and its lines."""
    other_clusters: Annotated[tuple[str, ...], Field(exclude=True)] = ()
    """The further clusters that a typist's entries of one day concern."""

    @property
    def order(self) -> tuple[int, int, bool, int, Decimal]:
        """The key that sorts signals: listed ones by part and award, routine review last."""
        part, rank = self.priority
        if self.routine:
            part += UNLISTED + 1  # after the last part
        return part, rank, self.strength != "STRONG", [*STAKES].index(self.stake), -self.points

    @property
    def grouping_key(self) -> object:
        """A grouping key, equal for listed signals that give a unit the same what-if total.

        Without a scenario, it is equal for signals about the same award of the same unit.
        """
        if self.listed and self.scenario:
            return self.units[0], self.supposed_total
        _part, rank = self.priority
        return self.key if rank == NO_AWARD else (self.units[0], "award", rank)


class Stake(NamedTuple):
    """What some points decide for a unit, and the figures that show it.

    `total_without` is the unit's total without them; `threshold` lies between it and the real one.
    `rank` is that of the highest award at stake, from 0. `losers` would lose an award.
    """

    level: StakeLevel = "NONE"
    says: str = ""
    total_without: Decimal | None = None
    threshold: Decimal | None = None
    figures: tuple[SignalFigure, ...] = ()
    scenario: SignalScenario | None = None
    rank: int = NO_AWARD
    losers: frozenset[str] = frozenset()
    supposes: str = ""
    table: EffectTable | None = None

    @property
    def is_award(self) -> bool:
        """Whether a threshold or a limited place depends on the points."""
        return self.level == "AWARD"

    @property
    def decides_award(self) -> bool:
        """Whether `is_award`, or, without a quota, a grant followed the changed ranking."""
        return self.is_award or self.rank != NO_AWARD


NO_STAKE = Stake()
"""For signals whose stake is not computed."""


def _list_part(stake: Stake, *, strong: bool) -> int:
    """Return the part of the inspectors' list in which a signal belongs."""
    names_an_award = stake.rank != NO_AWARD
    if stake.is_award:
        only_crosses_mark = stake.threshold is not None and not names_an_award
        return CROSSES_MARK if only_crosses_mark else MOVES_AWARD
    if strong:
        return MOVES_AWARD if names_an_award else ONLY_STRONG
    return UNLISTED


class SignalKind(NamedTuple):
    """A kind of signal: its code, its Vietnamese name, the innocent explanation, and its basis."""

    code: str
    title: str
    rule_out: str
    rests_on: Basis

    def signal(  # noqa: PLR0913 — the fields of a signal
        self,
        says: str,
        *,
        cluster: str,
        units: Sequence[str],
        positions: Iterable[int],
        strong: bool,
        points: Decimal = NO_POINTS,
        stake: Stake = NO_STAKE,
        figures: Iterable[SignalFigure] = (),
        about: Sequence[str] = (),
    ) -> SignalView:
        """Create a signal of this kind, and derive its priority from strength and stake.

        `about` are the codes that make its key unique within the kind; by default the first unit.
        The stake's figures are appended to `figures`.
        """
        part = _list_part(stake, strong=strong)
        return SignalView(
            signal=self.code, strength="STRONG" if strong else "WEAK", units=tuple(units),
            cluster=cluster, positions=tuple(sorted({*positions})), says=says,
            key="~".join((self.code, *(about or units[:1] or (cluster,)))), title=self.title,
            stake=stake.level, at_stake=stake.says, points=abs(points), rule_out=self.rule_out,
            figures=(*figures, *stake.figures), scenario=stake.scenario, listed=part != UNLISTED,
            priority=(part, stake.rank), supposed_total=stake.total_without,
            supposes=stake.supposes, table=stake.table,
        )  # fmt: skip
