"""The scores that a form of verification (thẩm định) is about, shown above its fields."""

from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import before_council
from ledger.ledger import Ledger
from ledger.office.desk.forms import Form
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.scoring.awaited_scores import cards_in
from ledger.questions.scoring.scorecard import ScorecardView, scorecard


def cards_to_verify(ledger: Ledger, form: Form) -> list[ScorecardView]:
    """Return the cards that wait for a form's verification; none for a form of another act."""
    place = form.place
    if form.act == "cluster.verify-scores":
        cards = cards_in(ledger, place["season"], place["cluster"])
    elif form.act == "scorecard.verify":
        cards = [ledger.state(Scorecard, place["season"], place["unit"])]
    else:
        return []
    rules = rules_at_hand(ledger, place["season"])
    waiting = [card for card in cards if card.stage in before_council(rules) and card.leaves]
    return [scorecard(ledger, place["season"], card.code(2)) for card in waiting]
