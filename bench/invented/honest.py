"""An honest season: what each unit claims, and what a fair reviewer makes of it.

Totals lie around 900. Most units claim a few points too much, some too little, 6 % far too much.
Each head notices a share of that, the same for every unit. Every change has its reason, and every
reprimand is deducted once at the usual price. `slip` adds what honest people get wrong.
"""

import csv
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from hashlib import sha256
from importlib.resources import files
from random import Random
from typing import Literal, NamedTuple

from ledger.aggregates.reprimand import ReprimandKind
from ledger.kernel.values import DocumentRef

SEASON = "2024"
SIXTY = (7, 15, 8, 12, 9, 9)
"""The sizes of the clusters of a season of 60 units."""
TABLE = list(
    csv.DictReader(files("ledger.demo").joinpath("tables/ward.csv").read_text("utf-8").splitlines())
)
"""The criteria of the demo's wards."""
LEAVES = {row["code"]: row for row in TABLE if row["type"]}
MOST = {
    code: Decimal(0 if row["type"] == "penalty" else row["max"]) for code, row in LEAVES.items()
}
REGISTRATION = "IV.1"
"""The line that rewards the registration of a model in January."""
PRICES: dict[ReprimandKind, tuple[str, Decimal]] = {
    "PHE_BINH": ("P.1", Decimal(5)),
    "NHAC_NHO": ("P.2", Decimal(2)),
}
"""The line from which each kind of paper takes points, and how many."""
EVIDENCED = ("I.3", "I.4")
"""The lines for which each unit has a file of its own."""
WORK = [
    code
    for code, row in LEAVES.items()
    if row["type"] not in {"penalty", "bonus"} and code != REGISTRATION
]
_BONUSES = {"V.1": (0, 0, 0, 10), "V.2": (0, 0, 10, 15)}
_SHARES = {"registered": 0.92, "boastful": 0.06, "modest": 0.12, "heard": 0.05, "own": 0.25}

_SLIPS = {"RETYPED": 0.05, "VOIDED": 0.05, "LATE": 0.02, "BACKDATED": 0.01}
"""The share of cards with each kind of slip."""

Step = Literal["SCORED", "UNEXPLAINED", "ADJUSTED", "BACKDATED", "LATE", "MEETING"]


class Typo(NamedTuple):
    """A line that the head enters without its last digit, before the notice or after it.

    It is put right at once: by another adjustment, or `voided` as an error.
    """

    criterion: str
    late: bool
    voided: bool


class Move(NamedTuple):
    """Points added to a line at one step of the review; `paper` replaces the usual minutes."""

    step: Step
    criterion: str
    points: Decimal
    paper: DocumentRef | None = None


class Rebuke(NamedTuple):
    """A reprimand paper that names one unit, and who deducts for it."""

    kind: ReprimandKind
    number: str
    month: int
    deducted_by: Literal["UNIT", "HEAD", "NOBODY"]
    season: str

    @property
    def document(self) -> DocumentRef:
        """Return the paper as everybody cites it."""
        return DocumentRef.model_validate(
            {
                "printed": f"Văn bản mẫu số {self.number}/UBND-VP",
                "number": self.number, "symbol": "UBND-VP", "issuer": "UBND Mẫu",
                "date": f"{self.season}-{self.month:02d}-10",
            }
        )  # fmt: skip


@dataclass
class Story:
    """Everything that happens to one unit in the season."""

    unit: str
    cluster: str
    is_head: bool
    registered: bool
    claimed: dict[str, Decimal]
    evidence: dict[str, DocumentRef]
    moves: list[Move] = field(default_factory=list)
    rebukes: list[Rebuke] = field(default_factory=list)
    typos: list[Typo] = field(default_factory=list)
    has_case: bool = False
    season: str = SEASON

    def line(self, criterion: str) -> Decimal:
        """Return a line's points after all moves, without the head's deductions."""
        moved = (move.points for move in self.moves if move.criterion == criterion)
        return sum(moved, self.claimed[criterion])

    @property
    def total(self) -> Decimal:
        """Return the total at the end of the season."""
        deducted = sum(PRICES[r.kind][1] for r in self.rebukes if r.deducted_by == "HEAD")
        return sum(map(self.line, LEAVES), Decimal(0)) - deducted

    def rebuke(
        self, rng: Random, kind: ReprimandKind, by: Literal["UNIT", "HEAD", "NOBODY"]
    ) -> Rebuke:
        """Add a paper that names the unit, and return it."""
        rebuke = Rebuke(
            kind, f"{self.unit[1:]}{len(self.rebukes)}", rng.randint(2, 11), by, self.season
        )
        self.rebukes.append(rebuke)
        if by == "UNIT":
            criterion, price = PRICES[kind]
            self.claimed[criterion] -= price
            self.evidence[criterion] = rebuke.document
        return rebuke


def rosters(sizes: Sequence[int]) -> dict[str, list[str]]:
    """Return the units of each cluster: the head, the deputy, the others."""
    return {
        f"CUM-{c:02d}": [f"P{c:02d}{n:02d}" for n in range(1, size + 1)]
        for c, size in enumerate(sizes, 1)
    }


def file_of(season: str, owner: str, criterion: str = "") -> bytes:
    """Return a unit's file for a criterion, or a cluster's common table."""
    return f"%PDF-1.4\n% {season} {owner} {criterion}\n%%EOF\n".encode()


def halves(rng: Random, least: float, most: float) -> Decimal:
    """Draw points in steps of a half."""
    return Decimal(rng.randint(round(2 * least), round(2 * most))) / 2


def honest(sizes: Sequence[int], rng: Random, season: str = SEASON) -> list[Story]:
    """Draw a season with clusters of these sizes."""
    stories = []
    for cluster, units in rosters(sizes).items():
        strictness = rng.uniform(0.5, 0.95)
        ours = [_deserving(season, unit, cluster, rng, is_head=unit == units[0]) for unit in units]
        for story in ours:
            _review(story, strictness, rng)
        if rng.randrange(6) == 0:  # joint work, cited under its one title
            first, second = rng.sample(ours, 2)
            second.evidence[EVIDENCED[1]] = first.evidence[EVIDENCED[1]]
        stories += ours
    return stories


def slip(stories: Sequence[Story], rng: Random) -> None:
    """Add typos that are put right, and honest corrections that come after the notice.

    Such a correction is one of the review's own, made late, or made in time and entered late.
    """
    for story in stories:
        touched = [move.criterion for move in story.moves]
        free = [c for c in WORK if c not in touched and LEAVES[c]["scored_by"] == "SELF"]
        free = [code for code in free if story.claimed[code]]
        for kind in ("RETYPED", "VOIDED"):
            if rng.random() < _SLIPS[kind]:
                line = free.pop(rng.randrange(len(free)))
                story.typos.append(Typo(line, rng.randrange(2) == 0, kind == "VOIDED"))
        for step in ("LATE", "BACKDATED"):
            once = (
                m for m in story.moves if m.step == "ADJUSTED" and touched.count(m.criterion) == 1
            )
            if rng.random() < _SLIPS[step] and (move := next(once, None)):
                story.moves[story.moves.index(move)] = move._replace(step=step)


def _deserving(season: str, unit: str, cluster: str, rng: Random, *, is_head: bool) -> Story:
    """Draw a unit that claims exactly what it deserves."""
    registered = rng.random() < _SHARES["registered"]
    points = MOST | {code: Decimal(rng.choice(of)) for code, of in _BONUSES.items()}
    if not registered:
        points[REGISTRATION] = Decimal(0)
    lost = max(15, float(sum(points.values())) - rng.gauss(900, 25))
    weights = {code: float(MOST[code]) * rng.uniform(0.3, 1) for code in rng.sample(WORK, 14)}
    for code, weight in weights.items():
        points[code] -= Decimal(round(2 * lost * weight / sum(weights.values()))) / 2
    evidence = {
        code: _filed(f"Báo cáo mẫu về tiêu chí {code} của {unit}", file_of(season, unit, code))
        for code in EVIDENCED
    }
    evidence["I.1"] = _filed(f"Bảng số liệu chung của {cluster}", file_of(season, cluster))
    story = Story(unit, cluster, is_head, registered, points, evidence, season=season)
    for kind in PRICES:
        if rng.randrange(6) == 0:
            story.rebuke(rng, kind, "UNIT" if rng.random() < _SHARES["own"] else "HEAD")
    return story


def _review(story: Story, strictness: float, rng: Random) -> None:
    """Let the unit misjudge some lines, and the reviewers correct those that they notice."""
    short = [code for code in WORK if story.claimed[code] < MOST[code]]
    rng.shuffle(short)
    boastful = rng.random() < _SHARES["boastful"]
    errors = {
        code: min(MOST[code] - story.claimed[code], halves(rng, *(4, 10) if boastful else (1, 5)))
        for code in short[: rng.randint(5, 8) if boastful else rng.randint(0, 4)]
    }
    if rng.random() < _SHARES["modest"]:
        errors[short[-1]] = -halves(rng, 0.5, 3)
    for code, error in errors.items():
        story.claimed[code] += error
        if rng.random() < strictness:
            step: Step = "ADJUSTED" if LEAVES[code]["scored_by"] == "SELF" else "SCORED"
            story.moves.append(Move(step, code, -error))
    if story.moves and rng.random() < _SHARES["heard"]:  # the meeting takes one correction back
        _, code, points, _ = story.moves[0]
        story.moves.append(Move("MEETING", code, -points))


def _filed(title: str, content: bytes) -> DocumentRef:
    return DocumentRef(printed=title, file=sha256(content).hexdigest())
