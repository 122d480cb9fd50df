"""What each reprimand costs a unit: by line, the least and the most that it can hold."""

from collections import defaultdict
from decimal import Decimal
from types import SimpleNamespace
from typing import Any

from tests.season.oracle_facts import ENDS, STARTS, Fact, of, spares, withdrawals
from tests.season.oracle_figures import LOCKED, card_of, point
from tests.season.oracle_registers import same_paper

ZERO = Decimal("0.00")
MOVES = {"adjusted", "reprimand applied", "reprimand reversed"}


def everywhere(history: list[Fact], known: list[Fact], place: Any) -> list[Any]:
    """Return every place of a paper: (batch, code), this one first.

    A batch entered in error is remembered.
    """
    brought = {
        f["batch"]: f for f in [*of(history, "batch forwarded"), *of(known, "batch forwarded")]
    }
    papers = {(b, p["code"]): p["document"] for b, f in brought.items() for p in f["papers"]}
    own = papers.pop(place, None)
    return [place, *(at for at, other in papers.items() if own and same_paper(own, other))]


def full(leaf: Fact) -> Decimal:
    """Return a line's points when nothing is deducted."""
    return ZERO if leaf["type"] == "penalty" else leaf["max"]


def floor(leaf: Fact) -> Decimal:
    """Return a line's lowest points."""
    return -leaf["max"] if leaf["type"] == "penalty" else leaf["max"] if leaf["full"] else ZERO


class Line:
    """A line's points, its highest ones, and what papers hold of the fall: each, and `together`."""

    def __init__(self, points: Decimal) -> None:
        self.now = self.highest = points
        self.together = ZERO
        self.least: dict[Any, Decimal] = defaultdict(Decimal)
        self.most: dict[Any, Decimal] = defaultdict(Decimal)

    def take(self, papers: list[Any], points: Decimal, *, is_exact: bool) -> None:
        self.together += points if papers else 0
        for paper in papers:
            self.least[paper] += points if is_exact and len(papers) == 1 else 0
            self.most[paper] += points

    def give(self, papers: list[Any], points: Decimal) -> None:
        """Return points to the papers that a raise names; the rest may have been anybody's."""
        back = min(points, self.together, sum(self.most[paper] for paper in papers))
        self.together -= back
        for paper in papers:
            self.most[paper] -= back if len(papers) == 1 else 0
        for paper in self.least:
            lost = points if paper in papers else points - back
            self.least[paper] = max(self.least[paper] - lost, ZERO)

    def reach(self, points: Decimal) -> None:
        """Stand at some points. Papers together never hold more than the line has fallen."""
        self.now, self.highest = points, max(self.highest, points)
        self.together = min(self.together, self.highest - points, sum(self.most.values()))
        open_ = max(self.together - sum(self.least.values()), ZERO)
        for paper in self.most:
            self.most[paper] = min(self.most[paper], self.least[paper] + open_)

    def drift(self, points: Decimal) -> None:
        """Move by a step that names no paper."""
        self.give([], max(points - self.now, ZERO))
        self.reach(points)


class Accounts:
    """The lines of a unit's card, and each paper's story there since the last self-score."""

    def __init__(self, history: list[Fact], known: list[Fact], unit: str) -> None:
        self._history, self._known = history, known
        self.lines: dict[str, Line] = {}
        self._stories: dict[Any, Any] = {}
        own = [f for f in known if f.get("card") == unit]
        for n, f in enumerate(own, 1):
            c = card_of(own[:n], unit)
            if f["what"] == "self-scored":
                kept = {k: line for k, line in self.lines.items() if k in c.early}
                self.lines = {k: Line(points) for k, points in f["lines"].items()} | kept
                for story in self._stories.values():
                    story.lines = [k for k in story.lines if k in kept]
                self._stories = {p: story for p, story in self._stories.items() if story.lines}
            if f["what"] in {"scored", *MOVES} and f["criterion"] in c.early.keys() & self.lines:
                now = self.lines[f["criterion"]].now  # the council's figure does not move
                leaf, kept = c.leaves[f["criterion"]], {"seen": now, "points": now}
                if f["what"] != "scored":  # only a floor leaves an amount to be paid later
                    self._moved(f | kept | ({} if now == floor(leaf) else {"amount": 0}), leaf)
            elif f["what"] == "scored" and f["criterion"] in self.lines:
                line = self.lines[f["criterion"]]
                line.now = line.highest = f["points"]
            elif f["what"] in MOVES and f["criterion"] in self.lines:
                self._moved(f, c.leaves[f["criterion"]])
            elif f["what"] == "determined":
                self._determined(f)
            for k, line in self.lines.items():
                figure = point(c, k, "COUNCIL")
                line.drift(line.now if figure is None else figure)
            self._note_ends()

    def of(self, place: Any) -> Any:
        """Return what a paper holds by line, the last line that it was put on, and how it ended."""
        paper = self._paper(place)
        story = self._stories.get(paper) or SimpleNamespace(
            lines=[], cost=False, end=None, stopped=None
        )
        held = {k: most for k in story.lines if (most := self.lines[k].most[paper])}
        has_room = bool(story.stopped) and self.lines[story.lines[-1]].now > story.stopped[0]
        return SimpleNamespace(
            held=held, least=sum(line.least.get(paper, ZERO) for line in self.lines.values()),
            line=next(iter(held or story.lines[-1:]), None), ever_cost=story.cost,
            unpaid=has_room, is_wiped=story.end == "wiped" or (has_room and not held),
        )  # fmt: skip

    def unattributed(self, criterion: str, leaf: Fact, place: Any) -> Decimal:
        """Return what a line lacks of its full points, but for what other papers surely hold."""
        line, paper = self.lines[criterion], self._paper(place)
        return full(leaf) - line.now - sum(p for other, p in line.least.items() if other != paper)

    def _paper(self, place: Any) -> Any:
        return min(everywhere(self._history, self._known, place))

    def _withdrawn(self, position: int) -> Any:
        (f,) = of(self._history, "paper withdrawn", at=position)
        return self._paper((f["batch"], f["code"]))

    def _begin(self, criterion: str, seen: Decimal | None) -> Line:
        """Return a line at the points that a step's author saw; a gap belongs to nobody."""
        line = self.lines[criterion]
        line.drift(line.now if seen is None else seen)
        self._note_ends()
        return line

    def _take(self, k: str, papers: list[Any], points: Decimal, *, is_exact: bool) -> None:
        self.lines[k].take(papers, points, is_exact=is_exact)
        for paper in papers:
            story = self._stories.setdefault(paper, SimpleNamespace(lines=[], cost=False))
            story.lines.append(k)
            story.cost, story.end, story.stopped = story.cost or bool(points), None, None

    def _moved(self, f: Fact, leaf: Fact) -> None:
        k = f["criterion"]
        line = self._begin(k, f["seen"])
        cut = line.now - f["points"]
        if f["what"] == "reprimand reversed":
            line.give([self._withdrawn(f["withdrawal"])], -cut)
        elif f["what"] == "adjusted":
            line.give([], max(-cut, ZERO))
        elif f["included"]:
            amount = max(min(f["included"], self.unattributed(k, leaf, f["paper"])), ZERO)
            self._take(k, [self._paper(f["paper"])], amount, is_exact=True)
            line.highest = max(line.highest, min(line.highest + amount, full(leaf)))
        elif f["seen"] is None:  # the line's first score, of which only a penalty tells the cause
            line.highest, is_exact = max(full(leaf), f["points"]), leaf["type"] == "penalty"
            self._take(k, [self._paper(f["paper"])], line.highest - f["points"], is_exact=is_exact)
        else:
            self._take(k, [self._paper(f["paper"])], cut, is_exact=True)
            if (f.get("amount") or 0) > cut:  # the floor stopped it, until the line rises
                self._stories[self._paper(f["paper"])].stopped = (floor(leaf),)
        line.reach(f["points"])
        self._note_ends("wiped" if f["what"] == "adjusted" else "returned")

    def _determined(self, f: Fact) -> None:
        """A cut takes for the cited papers, and a raise returns; with no amounts, that is a range."""
        cited, answered = [*map(self._paper, f["papers"])], [*map(self._withdrawn, f["answers"])]
        lines = {k: self._begin(k, f["seen"][k]) for k in f["lines"] if k in self.lines}
        cuts = {k: line.now - f["lines"][k] for k, line in lines.items()}
        for k, line in lines.items():
            named = [*answered, *(cited if cuts[k] < 0 else ())]
            owed = [paper for paper in dict.fromkeys(named) if line.most[paper]]
            taking = [paper for paper in cited if paper not in owed]
            line.give(owed, max(-cuts[k], ZERO))
            # What the line does not show as returned, the cited papers may have taken.
            swapped = sum(line.most[paper] for paper in owed) if taking else ZERO
            for paper in owed if swapped else ():
                line.least[paper] = ZERO
            is_exact = not swapped and sum(cut > 0 for cut in cuts.values()) == 1
            self._take(k, taking, max(cuts[k], ZERO) + swapped, is_exact=is_exact)
            line.together -= swapped
            line.reach(f["lines"][k])

    def _note_ends(self, how: str = "returned") -> None:
        for paper, story in self._stories.items():
            if story.cost and not any(self.lines[k].most[paper] for k in story.lines):
                story.stopped = story.stopped if story.end else None
                story.end = story.end or how


def states(history: list[Fact], known: list[Fact]) -> list[Any]:
    """Return each paper for each unit: its state, whose turn it is, and its least and most cost."""
    batches = sorted(of(known, "batch forwarded"), key=lambda f: f["at"])
    places = {(f["batch"], p["code"]): p for f in batches for p in f["papers"]}
    units = {unit for paper in places.values() for unit in paper["units"]}
    books, found = {unit: Accounts(history, known, unit) for unit in units}, []
    for place, unit in ((at, unit) for at, paper in places.items() for unit in paper["units"]):
        copies, c, cost = (
            everywhere(history, known, place),
            card_of(known, unit),
            books[unit].of(place),
        )
        ever, withdrawn = (
            {f["at"] for f in some if (f["batch"], f["code"]) in copies and spares(f, unit)}
            for some in (of(history, "paper withdrawn"), withdrawals(known))
        )
        own = (
            at for at, p in places.items() if at in copies and p["district"] and unit in p["units"]
        )
        is_first = next(own, place) == place
        state = (
            "NOT_DISTRICT" if not places[place]["district"]
            else "DUPLICATE" if not is_first
            else ("APPLIED" if cost.line and not cost.is_wiped else "UNAPPLIED") if not withdrawn
            else "WITHDRAWN_ANSWERED" if cost.line and c.answered & ever
            else "WITHDRAWN_UNANSWERED" if cost.held
            else "WITHDRAWN_ANSWERED" if cost.ever_cost else "WITHDRAWN_UNAPPLIED"
        )  # fmt: skip
        turn = None if c.stage == "CLOSED" else "HEAD"
        turn = "COUNCIL" if LOCKED & {c.stage, c.closed_from} else turn
        due = (
            state in {"UNAPPLIED", "WITHDRAWN_UNANSWERED"} or (state == "APPLIED" and cost.unpaid)
        ) and STARTS <= places[place]["date"] <= ENDS
        points = (cost.least, sum(cost.held.values())) if is_first else (0, 0)
        found.append((*place, unit, state, turn if due else None, *points))
    return sorted(found)
