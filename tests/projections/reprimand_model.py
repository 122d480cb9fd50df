"""A small model of one line with two reprimands. It keeps what each really costs.

Each step changes the model and returns the request that an office would send for it, or nothing
if the step is not possible. The model knows what a request leaves out, such as whose points an
unexplained raise returns.
"""

from copy import deepcopy
from dataclasses import dataclass, field

FULL = 125
"""The line's maximum; its floor is zero."""
AMOUNTS = {"A": 5, "B": 2}
INCLUDED, OTHER = 3, 4


@dataclass
class Model:
    """`ceiling` is the highest figure, with what law 2 adds back."""

    figure: int
    ceiling: int
    held: dict[str, int] = field(default_factory=lambda: dict.fromkeys(AMOUNTS, 0))
    other: int = 0
    touched: set[str] = field(default_factory=set)
    withdrawn: bool = False
    answered: bool = False
    locked: bool = False
    is_exact: bool = True

    def move(self, by):
        seen, self.figure = self.figure, self.figure + by
        self.ceiling = max(self.ceiling, self.figure)
        return {"seen": seen, "points": self.figure}

    def can_take(self, *papers):
        stand = not (self.withdrawn and "A" in papers)
        return stand and self.figure >= sum(AMOUNTS[p] for p in papers)

    def take(self, *papers):
        self.touched |= {*papers}
        for paper in papers:
            self.held[paper] += AMOUNTS[paper]
        return self.move(-sum(AMOUNTS[paper] for paper in papers))

    def give_back(self, paper):
        back, self.held[paper] = self.held[paper], 0
        return self.move(back)


def applying(paper):
    def step(m):
        if m.locked or paper in m.touched or (m.withdrawn and paper == "A"):
            return None
        m.touched.add(paper)
        m.held[paper] = min(AMOUNTS[paper], m.figure)
        m.move(-m.held[paper])
        return "apply", {"paper": paper, "amount": AMOUNTS[paper]}

    return step


def include(m):
    """The self-score had deducted for A without saying so."""
    if not (m.locked or m.withdrawn or "A" in m.touched):
        m.touched.add("A")
        m.held["A"] = INCLUDED
        m.ceiling += INCLUDED
        return "apply", {"paper": "A", "amount": INCLUDED, "included": True}
    return None


def cutting(*papers):
    def step(m):
        if m.locked or not m.can_take(*papers):
            return None
        m.is_exact &= len(papers) == 1
        return "adjust", m.take(*papers) | {"cites": papers}

    return step


def cut_other(m):
    if m.locked or m.figure < OTHER:
        return None
    m.other += OTHER
    return "adjust", m.move(-OTHER)


def raising_other(*, says_so):
    def step(m):
        if m.locked or not m.other:
            return None
        m.other -= OTHER
        m.ceiling += OTHER * says_so
        m.is_exact &= says_so
        return "adjust", m.move(OTHER) | {"for_other": says_so}

    return step


def returning(*, says_so):
    def step(m):
        if m.locked or not m.held["A"]:
            return None
        m.is_exact &= says_so
        return "adjust", m.give_back("A") | {"cites": ("A",) * says_so}

    return step


def withdraw(m):
    if m.withdrawn:
        return None
    m.withdrawn = True
    return "withdraw", {}


def reverse(m):
    if m.locked or m.answered or not (m.withdrawn and m.held["A"]):
        return None
    m.answered, amount = True, m.held["A"]
    m.give_back("A")
    return "reverse", {"amount": amount}


def deciding(*papers, stated):
    def step(m):
        if m.touched & {*papers} or not m.can_take(*papers):
            return None
        m.locked = True
        m.is_exact &= stated or len(papers) == 1
        amounts = {paper: AMOUNTS[paper] if stated else None for paper in papers}
        return "determine", m.take(*papers) | {"amounts": amounts}

    return step


def decide_return(m):
    if m.withdrawn or not m.held["A"]:
        return None
    m.locked = True
    return "determine", m.give_back("A") | {"amounts": {"A": None}}


def answering(*, stated):
    """The council returns the withdrawn A and deducts B in one figure."""

    def step(m):
        if m.answered or "B" in m.touched or not (m.withdrawn and m.held["A"] >= AMOUNTS["B"]):
            return None
        m.locked = m.answered = True
        m.is_exact &= stated
        seen = m.give_back("A")["seen"]
        amounts = {"B": AMOUNTS["B"] if stated else None}
        return "determine", m.take("B") | {"seen": seen, "amounts": amounts, "answers": True}

    return step


STEPS = {
    "applyA": applying("A"),
    "applyB": applying("B"),
    "includeA": include,
    "cutA": cutting("A"),
    "cutAB": cutting("A", "B"),
    "cut": cut_other,
    "raise": raising_other(says_so=False),
    "raiseOther": raising_other(says_so=True),
    "wipeA": returning(says_so=False),
    "returnA": returning(says_so=True),
    "withdrawA": withdraw,
    "reverseA": reverse,
    "councilB": deciding("B", stated=False),
    "councilAB": deciding("A", "B", stated=False),
    "councilAmounts": deciding("A", "B", stated=True),
    "councilReturnsA": decide_return,
    "councilAnswers": answering(stated=False),
    "councilAnswersAmount": answering(stated=True),
}
OF_A_ALONE = {"applyA", "includeA", "cutA", "returnA", "withdrawA", "reverseA", "councilReturnsA"}


def after(model, name):
    """Return the model after a step, and the request; None if the step is not possible."""
    then = deepcopy(model)
    request = STEPS[name](then)
    return request and (then, request)


def sequences(model, length):
    """Yield the names of all possible sequences of so many steps."""
    if not length:
        yield ()
        return
    for name in STEPS:
        if made := after(model, name):
            yield from ((name, *rest) for rest in sequences(made[0], length - 1))


def costs(views):
    return {v.code: (v.points_least, v.points_most) for v in views}


def check(model, views, name, earlier):
    """Hold the accounts of both papers against laws 1 to 3; `earlier` are those before the step."""
    for view in views:
        held = model.held[view.code]
        assert view.points_least <= held <= view.points_most
        assert view.points_least <= view.points_lost <= view.points_most
        assert view.points_least == view.points_most or not model.is_exact
    assert sum(view.points_lost for view in views) <= model.ceiling - model.figure
    was, now = costs(earlier)["B"], costs(views)["B"]
    assert name not in OF_A_ALONE or was == now or was[0] < was[1]
