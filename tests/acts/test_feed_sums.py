"""What reports add up from the feeds is right, also for a reader who only follows changes."""

from collections import Counter
from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import ReviewOpened
from tests.acts.conftest import (
    COUNCIL,
    DEPUTY_UNIT,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.acts.following import Mirrored, live, open_season, said
from tests.acts.reprimanding import agree, apply, determine, forward, paper, reverse, withdraw

B = UNITS[3]
FIRST = {"batch": "2024-11", "document": "VB1"}


def adjust(office, points, seen, criterion="P.1", **more):
    return office.put(
        "scorecard.adjust", HEAD, criterion=criterion, points=points, seen=seen, reason="xem lại",
        documents=[PAPER], **more, **office.of(A),
    )  # fmt: skip


def by_council(office, **more):
    agree(office)
    return determine(office, "0", "-5", **more)


def beside_another_line(office):
    withdrawal = withdraw(office)
    agree(office)
    decided = [("P.1", "0", "-5"), ("I.3", "70", "75")]
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="xét lại",
        lines=[{"criterion": c, "points": points, "seen": seen} for c, points, seen in decided],
        withdrawals=[withdrawal], **office.of(A),
    )  # fmt: skip


def corrected(office):
    slip = office.last()
    office.put("event.declare-error", STANDING, position=slip, reason="nhầm")
    typed = {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": PAPER, **office.of(A)}
    typed |= {"criterion": "P.1", **FIRST}
    slip = office.put("scorecard.apply-reprimand", STANDING, amount="5", **typed).position
    mended = {"position": slip, "reason": "nhầm"}
    office.put("scorecard.apply-reprimand", STANDING, amount="2", corrects=mended, **typed)


def sent_again(office):
    office.declare(next(r.position for r in office.card(A).past if type(r.facts) is ReviewOpened))
    office.reviewing(A)
    apply(office, document="VB2", points="-3")


def summed(office):
    """Return what each reprimand cost by the feed `changes`, if that is what `reprimands` says."""
    sums = Counter()
    for row in live(office, "changes"):
        if row["reprimand_code"]:
            sums[row["reprimand_code"]] -= Decimal(row["reprimand_amount"])
        for share in filter(None, (row["other_reprimands"] or "").split("; ")):
            place, _, points = share.partition("=")
            sums[place.partition("/")[2]] -= Decimal(points)
    costs = {code: Decimal(lost) for code, lost in said(office, "reprimands", "code points_lost")}
    assert sums == Counter(costs)
    return costs


WAYS_BACK = {
    "reversal": (lambda o: reverse(o, withdraw(o)), 0),
    "reversal in part": (lambda o: reverse(o, withdraw(o), points="-2"), 2),
    "void reversal": (lambda o: o.declare(reverse(o, withdraw(o)).position), 5),
    "withdrawal alone": (withdraw, 5),
    "council on the withdrawal": (lambda o: by_council(o, withdrawals=[withdraw(o)]), 0),
    "council naming nothing": (by_council, 0),
    "council on two lines": (beside_another_line, 0),
    "adjustment citing it": (lambda o: adjust(o, "-1", "-5", cited_numbers="12/UBND-VP"), 1),
    "adjustment naming nothing": (lambda o: adjust(o, "0", "-5"), 0),
    "voiding": (lambda o: o.declare(o.last()), 0),
    "correction": (corrected, 2),
}


@pytest.fixture
def reprimanded(office):
    forward(office, "2024-11", paper(), paper("VB2", "13"))
    office.reviewing(A)
    office = Mirrored(office, "changes")
    apply(office)
    return office


@pytest.mark.parametrize("way", WAYS_BACK)
def test_the_changes_of_a_reprimand_add_up_to_what_it_cost(reprimanded, way):
    give_back, cost = WAYS_BACK[way]
    give_back(reprimanded)
    assert summed(reprimanded) == {"VB1": cost, "VB2": 0}
    differences = said(reprimanded, "changes", "difference", reprimand_code="VB1")
    assert sum(Decimal(points) for (points,) in differences) == -cost


def test_one_raise_gives_back_the_points_of_two_reprimands(reprimanded):
    apply(reprimanded, document="VB2", points="-8", seen="-5")
    adjust(reprimanded, "-9", "-8")
    adjust(reprimanded, "0", "-9")
    assert summed(reprimanded) == {"VB1": 0, "VB2": 0}
    assert said(reprimanded, "changes", "amount reprimand_amount other_reprimands")[2:] == [
        ("-1.00", None, None),
        ("9.00", "5.00", "2024-11/VB2=3.00"),
    ]


def test_a_new_self_score_ends_what_a_reprimand_cost_before(reprimanded):
    sent_again(reprimanded)
    assert summed(reprimanded) == {"VB1": 0, "VB2": 3}


def test_a_self_score_that_cites_a_reprimand_has_the_same_row_on_every_page(office):
    forward(office, "2024-11", paper())
    office.submitted(A)
    office = Mirrored(office, "changes")
    cut = {"points": "70", "evidence": [paper()["document"]]}
    again = [line | cut if line["criterion"] == "I.3" else line for line in lines()]
    office.put("scorecard.submit", member(A), lines=again, **office.of(A))
    office.put("scorecard.open-review", HEAD, **office.of(A))
    adjust(office, "68", "70", "I.3")
    assert said(office, "changes", "amount reprimand_code") == [("-5.00", None), ("-2.00", None)]


def test_a_paper_in_a_batch_of_the_next_season_names_the_cut_that_cited_it(office):
    office.reviewing(A)
    open_season(office, 2025)
    office = Mirrored(office, "changes")
    adjust(office, "-4", "0", cited_numbers="12/UBND-VP")
    batch = forward(office, "2024-12", paper(), season="2025")
    assert summed(office) == {"VB1": 4}
    office.declare(batch.position)
    assert said(office, "changes", "reprimand_code") == [(None,)]


def test_a_paper_of_another_season_moves_no_change(reprimanded):
    open_season(reprimanded, 2023)
    seen = reprimanded.last()
    forward(reprimanded, "2023-11", paper("VB9", "9", "2023-11-12"), season="2023")
    assert live(reprimanded, "changes", after=seen) == []


def play(office, story):
    """Play words such as `a` (raised), `66` (the head's points), `a=66` and `a-` (its endings).

    With `a>66` the council sets the points, and with `a>` it rejects the disagreement.
    """
    seen, ended = "75", {}
    for word in story.split():
        of = {"season": "2024", "dispute": word[0].upper()}
        if word.isdecimal():
            adjust(office, word, seen, "I.3")
            seen = word
        elif len(word) == 1:
            office.put(
                "dispute.raise", member(A), season="2024", cluster="C1", code=of["dispute"],
                kind="SCORE", unit=A, criterion="I.3", reason="chấm thấp",
            )  # fmt: skip
        elif word[1] == "=":
            receipt = office.put(
                "dispute.settle", HEAD, outcome="đồng ý", points=word[2:], documents=[PAPER], **of
            )
            ended[word[0]] = receipt.events[0].position
        elif word[1] == "-":
            office.put("dispute.withdraw", member(A), reason="thôi", **of)
        elif word[1] == "!":
            office.declare(ended[word[0]])
        else:
            office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **of)
            line = {"unit": A, "criterion": "I.3", "points": word[2:], "seen": seen}
            effects, seen = [line] if word[2:] else [], word[2:] or seen
            office.put(
                "dispute.decide", COUNCIL, reasons="xét", document=PAPER, effects=effects, **of
            )


@pytest.mark.parametrize(
    ("story", "returned"),
    [
        ("60 a b 66 a=66 b=66", ("6.00", "0.00")),
        ("60 a b b>66 a-", ("0.00", "6.00")),
        ("60 a b a>66 b>", ("6.00", "0.00")),
        ("60 a b b> a>66", ("6.00", "0.00")),
        ("60 a b a>63 b>66", ("3.00", "3.00")),
        ("60 a b a>66 b>60", ("6.00", "-6.00")),
        ("60 a b a- b>66", ("0.00", "6.00")),
        ("60 a 63 b 66 a- b-", ("6.00", "0.00")),
        ("60 a 63 b 66 b- a-", ("3.00", "3.00")),
        ("60 a 66 a- 60 b 66 b-", ("6.00", "6.00")),
        ("60 a b 66 a=66 b- a!", (None, "6.00")),
        ("60 a b a=63 c b=66 c-", ("3.00", "3.00", "0.00")),
    ],
)
def test_points_that_return_to_a_line_are_counted_for_one_disagreement(office, story, returned):
    office.reviewing(A)
    play(Mirrored(office, "disagreements"), story)
    assert (
        *(n for _, n in sorted(said(office, "disagreements", "code points_returned"))),
    ) == returned


def test_a_cluster_has_the_head_and_deputy_of_its_seasons_end(office):
    office = Mirrored(office, "clusters")
    day = {"cluster": "C1", "role": "HEAD", "season": "2024", "document": PAPER}
    office.put(
        "cluster.end-leadership", COUNCIL, unit=HEAD_UNIT, to_day="2024-06-30", reason="thay", **day
    )
    assert said(office, "clusters", "head head_name deputy") == [(None, None, DEPUTY_UNIT)]
    assigned = office.put(
        "cluster.assign-leadership", COUNCIL, unit=B, from_day="2024-07-01", **day
    )
    office.put(
        "unit.rename", STANDING, unit=B, name="Phường Mới", from_day="2024-08-01", document=PAPER
    )
    assert said(office, "clusters", "head head_name") == [(B, "Phường Mới")]
    office.declare(assigned.position)
    assert said(office, "clusters", "head") == [(None,)]
