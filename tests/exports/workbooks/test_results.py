"""Which units stand together in a table of points by criterion."""

from ledger.exports.workbooks.results import _by_criteria
from ledger.questions.scoring.card_results import CardResult
from ledger.questions.scoring.scorecard import LineTold, ScorecardTold


def card(criteria, **maxima):
    lines = [LineTold(criterion=code, name="Mẫu", max=most) for code, most in maxima.items()]
    return CardResult(
        ScorecardTold.model_construct(criteria=criteria, lines=tuple(lines)), None, ()
    )


def test_units_are_apart_where_their_criteria_differ_and_together_where_one_lacks_some():
    cards = {
        "A": card("MN", I=600, II=400),
        "B": card("MN", II=400),  # the other one does not apply to it
        "C": card("MN", I=500, II=500),  # scored before the set was issued anew
        "D": card("TH", I=600, II=400),
        "E": card("MN", I=600),
    }
    found = [[name for name, _ in alike] for alike in _by_criteria([*cards.items()])]
    assert found == [["A", "B", "E"], ["C"], ["D"]]
