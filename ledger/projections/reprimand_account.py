"""Account of a reprimand (điểm trừ theo văn bản): what it costs one unit, by line (ADR 68).

The account is folded from a card's statement when it is read. A step that names its paper and its
amount is exact. Where a step leaves that open, the account gives the least and the most that the
paper can still hold, and never guesses. Disciplines use the same fold.
"""

from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from itertools import groupby
from typing import Literal

from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    CriterionAdjusted,
    CriterionScored,
    Layer,
    ReprimandApplied,
    ReprimandReversed,
    Scorecard,
    SelfScoreSubmitted,
)
from ledger.aggregates.scorecard.movements import is_early
from ledger.aggregates.scorecard.statement import Posting, statement
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, Event
from ledger.kernel.values import Points
from ledger.projections.reprimand_citations import Citation, ScoreGround, citations
from ledger.rulebook.leaf import NOTHING, Leaf

DeductedBy = Literal["UNIT", "HEAD", "COUNCIL", "STANDING_BODY"]
DEDUCTED_BY: dict[DeductedBy, str] = {
    "UNIT": "đơn vị tự chấm",
    "HEAD": "cụm trưởng, khối trưởng",
    "COUNCIL": "Hội đồng",
    "STANDING_BODY": "Thường trực thẩm định",
}
name_codes(DeductedBy, DEDUCTED_BY)


@dataclass(unsafe_hash=True, kw_only=True)
class LineCost:
    """What a paper still holds of one line: at `least` and at `most`, and what came back.

    `lost` lies between the two. It counts doubtful points once, for the earliest paper.
    """

    criterion: str
    least: Points = NOTHING
    most: Points = NOTHING
    lost: Points = NOTHING
    returned: Points = NOTHING


@dataclass(kw_only=True)
class Deduction:
    """One event's deduction from one line for a paper: at `least` and at `most`.

    `earlier` is a deduction for the same paper that stood then. `given_back` is the event after
    which raises may have covered it; `unreturned` is what they have not.
    """

    event: AnyRecorded
    criterion: str
    before: Decimal | None
    after: Decimal
    least: Decimal
    most: Decimal
    unreturned: Decimal
    is_applied: bool
    """Whether its event names the paper by its place in a batch."""
    earlier: "Deduction | None" = None
    given_back: int | None = None

    @property
    def by(self) -> DeductedBy:
        """Whose act it was."""
        match self.event.facts:
            case SelfScoreSubmitted(unsent=None):
                return "UNIT"
            case CouncilScoreDetermined(by_standing_body=True):
                return "STANDING_BODY"
            case CouncilScoreDetermined():
                return "COUNCIL"
            case CriterionScored(scored_by=scorer) if scorer != "HEAD":
                return "COUNCIL"
        return "HEAD"


@dataclass(kw_only=True)
class Account:
    """A paper's deductions on a card since its last self-score, and what it holds by line.

    `ended_by` is the event since which it holds nothing. `is_wiped`: nobody decided so; either an
    adjustment that named no paper took its points away, or all of them are `unpaid`. That is the
    part of its amount which the line's floor stopped, as far as the line has risen since.
    `course` has, by line and position, its `lost` after each event that set the line.
    """

    deductions: list[Deduction] = field(default_factory=list)
    lines: dict[str, LineCost] = field(default_factory=dict)
    ended_by: AnyRecorded | None = None
    is_wiped: bool = False
    unpaid: Decimal = NOTHING
    course: dict[str, dict[int, Decimal]] = field(default_factory=dict, compare=False)

    @property
    def least(self) -> Decimal:
        """The points that it holds for certain."""
        return sum((line.least for line in self.lines.values()), NOTHING)

    @property
    def most(self) -> Decimal:
        """The points that it may hold."""
        return sum((line.most for line in self.lines.values()), NOTHING)

    def of_lines(self, criteria: Collection[str]) -> "Account":
        """Return what remains of it when all lines but some begin anew."""
        if not (lines := {code: cost for code, cost in self.lines.items() if code in criteria}):
            return Account()
        deductions = [one for one in self.deductions if one.criterion in criteria]
        course = {code: self.course[code] for code in lines}
        return replace(self, deductions=deductions, lines=lines, course=course)

    def most_of(self, criterion: str) -> Decimal:
        """Return the points that it may hold of one line."""
        return self.lines[criterion].most if criterion in self.lines else NOTHING

    @property
    def held(self) -> list[LineCost]:
        """The lines of which it may hold points."""
        return [line for line in self.lines.values() if line.most]

    @property
    def application(self) -> list[Deduction]:
        """The deductions of the first event whose points stand, or else of the last one."""
        standing = (one for one in self.deductions if one.unreturned)
        first = next(standing, None) or next(reversed(self.deductions), None)
        return [one for one in self.deductions if first and one.event is first.event]


Accounts = Mapping[ScoreGround, Account]


def accounts(card: Scorecard, grounds: Iterable[ScoreGround]) -> Accounts:
    """Return the account of each paper on a card; `grounds` come with the earliest first.

    A paper that the card applies and `grounds` lack gets an account too, under its place alone.
    """
    papers = dict.fromkeys(grounds)
    known = {place for ground in papers for place in ground.places}
    papers |= {ScoreGround(None, (place,)): None for place in card.reprimands if place not in known}
    books = {ground: Account() for ground in papers}
    cited = {r.position: named for r in card.past if (named := citations(r.facts, books))}
    lines: dict[str, _Line] = {}
    decided = set[str]()  # the lines of early decisions, which a new self-score keeps
    for _, (*postings,) in groupby(
        statement(card.past) if cited else (), lambda p: p.event.position
    ):
        event = postings[0].event
        named = cited.get(event.position, [])
        if isinstance(sent := event.facts, SelfScoreSubmitted):
            leaves = sent.summing().leaves
            decided &= leaves.keys()
            books |= {ground: account.of_lines(decided) for ground, account in books.items()}
            lines = {
                n.criterion: _Line(n.criterion, leaves[n.criterion], books, n.points, n.points)
                for n in sent.lines
            } | {code: lines[code] for code in decided}
            for code in dict.fromkeys(
                str(n.criterion) for n in named if n.criterion not in decided
            ):
                lines[code].begin(event, lines[code].now, _on(code, named))
            continue
        decided |= {str(p.criterion) for p in postings if is_early(sent)}
        cuts = sum(p.kind == "CHANGE" and p.amount < 0 for p in postings)
        for posting in postings:
            line = lines[str(posting.criterion)]
            if posting.kind == "SCORING" or (
                posting.is_first and posting.kind == "CHANGE" and type(sent) is ReprimandApplied
            ):
                line.begin(event, posting.after, _on(line.code, named))
            else:
                own = _on(line.code, named) if posting.kind == "CHANGE" else []
                line.post(posting, own, is_alone=cuts <= 1)
    for account in (one for one in books.values() if one.unpaid):
        line = lines[account.deductions[-1].criterion]
        account.unpaid = min(account.unpaid, line.now - line.leaf.span()[0])
        account.is_wiped |= bool(account.unpaid) and not account.most
    return books


def owed(card: Scorecard, account: Account, withdrawals: Iterable[int]) -> list[LineCost]:
    """Return the lines that a withdrawn paper holds, and for which nobody has answered.

    A reversal answers for its own line, and the council for all.
    """
    answers = {card.answered.get(position) for position in withdrawals} - {None}
    if any(type(r.facts) is CouncilScoreDetermined for r in card.past if r.position in answers):
        return []
    returned = {
        e.criterion
        for r in card.past
        if type(e := r.facts) is ReprimandReversed and card.answered.get(e.withdrawal) in answers
    }
    return [line for line in account.held if line.criterion not in returned]


def unattributed(card: Scorecard, criterion: str, others: Iterable[Account]) -> Decimal:
    """Return what a line lacks of its full points, less what some papers hold for certain."""
    leaf = card.leaves[criterion]
    now = {**card.own, **card.figures(Layer.COUNCIL)}.get(criterion, leaf.full)
    held = (one.lines[criterion].least for one in others if criterion in one.lines)
    return max(leaf.full - now - sum(held), NOTHING)


def _on(criterion: str, named: Sequence[Citation]) -> list[Citation]:
    return [one for one in named if one.criterion in {None, criterion}]


@dataclass
class _Line:
    """One line of a card, with the accounts that it posts to.

    `peak` is its highest figure, plus what was raised for other reasons or was deducted before its
    first figure. `pool` is the most that all papers hold together; it never exceeds `peak - now`.
    """

    code: str
    leaf: Leaf
    books: Accounts
    now: Decimal
    peak: Decimal
    pool: Decimal = NOTHING

    @property
    def costs(self) -> dict[ScoreGround, LineCost]:
        return {g: a.lines[self.code] for g, a in self.books.items() if self.code in a.lines}

    def begin(self, event: AnyRecorded, points: Decimal, named: Sequence[Citation]) -> None:
        """Take the line's first figure. Only a penalty line tells what its papers cost."""
        full = self.leaf.full
        self.now = self.peak = points
        applies = any(one.applies for one in named)
        if applies or (named and points < full):
            self.peak = max(full, points)
            figures, is_exact = (None if applies else full, points), self.leaf.type == "penalty"
            self._share(event, figures, named, self.peak - points, is_exact=is_exact)
        self._settle(event)

    def post(self, posting: Posting, named: Sequence[Citation], *, is_alone: bool) -> None:
        """Take a change. `is_alone`: its event cuts no other line."""
        event = posting.event
        figures = None if posting.is_first else posting.before, posting.after
        facts: Event = event.facts
        costs, self.now = self.costs, posting.after
        holds = {ground for ground, cost in costs.items() if cost.most}
        is_raise = posting.amount > 0
        returning = [c for c in named if c.ground in holds and (c.returns or is_raise)]
        taking = [c for c in named if c not in returning and not c.returns]
        stated = [c for c in taking if c.amount is not None]
        unstated = [c for c in taking if c.amount is None]

        # One step can return for one paper and take for another, so the raise is worked out gross.
        cut, due = -posting.amount, sum((c.amount or NOTHING for c in stated), NOTHING)
        raised = max(due - cut if returning else -cut, NOTHING)
        cut += raised
        rest = self._give_back(event, returning, raised)
        if vars(facts).get("for_other"):
            self.peak += rest
        else:
            self._doubt(event, self.costs, rest)

        is_stopped = cut > 0 and self.now == self.leaf.span()[0]
        for one in stated:
            amount = one.amount or NOTHING
            taken = min(amount, cut)
            cut -= taken
            if one.includes and taken < amount and not is_stopped:
                self._include(event, figures, one.ground, amount, taken)
            else:
                self._share(event, figures, [one], taken, is_exact=not posting.is_first)
                if type(facts) is ReprimandApplied and self.now == self.leaf.span()[0]:
                    self.books[one.ground].unpaid = amount - taken
        hidden = {one.ground: costs[one.ground] for one in returning}
        doubtful = sum((cost.most for cost in hidden.values()), NOTHING)
        if unstated and doubtful:  # what one paper gave back, another may have taken
            self._doubt(event, hidden, doubtful)
            self._share(event, figures, unstated, cut + doubtful, is_exact=False)
            self.pool -= doubtful
        elif unstated := [c for c in unstated if cut or c.applies]:
            self._share(event, figures, unstated, cut, is_exact=is_alone)
        wipes = type(facts) is CriterionAdjusted and posting.kind == "CHANGE"
        wiped = {*costs} - {c.ground for c in named} if wipes else set()
        self._settle(event, wiped, is_open=bool(rest or returning[1:]))

    def _share(
        self,
        event: AnyRecorded,
        figures: tuple[Decimal | None, Decimal],
        named: Sequence[Citation],
        points: Decimal,
        *,
        is_exact: bool,
    ) -> None:
        """Take points for some papers; if they are several, any of them may have all or none."""
        least = points if is_exact and len(named) == 1 else NOTHING
        self.pool += points
        for one in named:
            account = self.books[one.ground]
            cost = account.lines.setdefault(self.code, LineCost(criterion=self.code))
            cost.least += least
            cost.most += points
            standing = [d for d in account.deductions if d.unreturned and d.event is not event]
            # What the floor had stopped, or the council knowingly adds, is no second deduction.
            adds = points <= account.unpaid or (one.includes and one.amount is not None)
            account.ended_by, account.is_wiped, account.unpaid = None, False, NOTHING
            own = (d for d in standing if d.is_applied and d.criterion == self.code)
            if points and adds and (first := next(own, None)):
                first.least += least
                first.most += points
                first.unreturned += points
                continue
            account.deductions.append(
                Deduction(
                    event=event, criterion=self.code, before=figures[0], after=figures[1],
                    least=least, most=points, unreturned=points, is_applied=one.applies,
                    earlier=standing[0] if points and standing else None,
                )
            )  # fmt: skip

    def _include(
        self,
        event: AnyRecorded,
        figures: tuple[Decimal | None, Decimal],
        ground: ScoreGround,
        amount: Decimal,
        taken: Decimal,
    ) -> None:
        """Post a paper's amount: `taken` is cut now, and the rest was deducted earlier."""
        full, costs = self.leaf.full, self.costs
        own = costs.pop(ground, None)
        others = sum((cost.least for cost in costs.values()), NOTHING)
        amount = max(min(amount, full - self.now - others), taken)
        if own and own.most:  # this only says how much an earlier step took
            own.least = own.most = amount
            self.pool = max(self.pool + taken, others + amount)
        else:
            self._share(event, figures, [Citation(ground)], amount, is_exact=True)
        self.peak = max(
            min(self.peak + amount - taken, full), self.peak, self.now + others + amount
        )

    def _give_back(self, event: AnyRecorded, named: Sequence[Citation], points: Decimal) -> Decimal:
        """Give a raise back to the papers that it names; return the points left over."""
        costs = self.costs
        unstated = [one for one in named if one.amount is None]
        exact = [one for one in named if one.amount is not None] + unstated * (len(unstated) == 1)
        for one in exact:
            cost = costs[one.ground]
            back = min(points, cost.most, points if one.amount is None else one.amount)
            self._doubt(event, {one.ground: cost}, back)
            cost.most -= back
            cost.lost = max(cost.lost - back, NOTHING)
            cost.returned += back
            self.books[one.ground].unpaid = NOTHING
            self.pool -= back
            points -= back
        if len(unstated) > 1:
            among = {one.ground: costs[one.ground] for one in unstated}
            back = min(points, self.pool, sum((cost.most for cost in among.values()), NOTHING))
            self._doubt(event, among, back)
            self.pool -= back
            points -= back
        return points

    def _doubt(
        self, event: AnyRecorded, costs: Mapping[ScoreGround, LineCost], points: Decimal
    ) -> None:
        """Lower each paper's least by a raise that may be its own, latest deduction first."""
        for ground, cost in costs.items() if points else ():
            cost.least, left = max(cost.least - points, NOTHING), points
            for one in reversed(self.books[ground].deductions):
                if one.criterion == self.code and (back := min(one.unreturned, left)):
                    one.unreturned -= back
                    one.given_back = None if one.unreturned else event.position
                    left -= back

    def _settle(
        self, event: AnyRecorded, wiped: Container[ScoreGround] = (), *, is_open: bool = False
    ) -> None:
        """Bound each paper by what the line has fallen, and count the doubtful points once.

        `is_open`: the event raised the line without saying for whom.
        """
        costs = self.costs
        self.peak = max(self.peak, self.now)
        certain = sum((cost.least for cost in costs.values()), NOTHING)
        possible = sum((cost.most for cost in costs.values()), NOTHING)
        self.pool = max(min(self.pool, self.peak - self.now, possible), certain)
        doubtful = uncounted = self.pool - certain
        for ground, cost in costs.items():
            account, was = self.books[ground], cost.lost
            cost.most = min(cost.most, cost.least + doubtful)
            cost.lost = min(cost.most, cost.least + uncounted)
            uncounted -= cost.lost - cost.least
            account.course.setdefault(self.code, {})[event.position] = cost.lost
            cost.returned += max(was - cost.lost, NOTHING) if is_open else NOTHING
            if not (account.most or account.ended_by) and any(d.most for d in account.deductions):
                account.ended_by, account.is_wiped = event, ground in wiped
                account.unpaid = NOTHING
