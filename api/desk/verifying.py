"""The scores that a form of verification (thẩm định) is about, shown above its fields."""

from ledger.acts.scorecards import CARD
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.desk.forms import Form
from ledger.ledger import Ledger
from ledger.questions.awaited_scores import cards_in
from ledger.questions.scorecard import ScorecardView, scorecard


def cards_to_verify(ledger: Ledger, form: Form) -> list[ScorecardView]:
    """Return the cards that wait for a form's verification; none for a form of another act."""
    place = form.place
    if form.act == "cluster.verify-scores":
        cards = cards_in(ledger, place["season"], place["cluster"])
    elif form.act == "scorecard.verify":
        stream = CARD.format(**place)
        cards = [Scorecard.folded(stream, ledger.journal.history(stream))]
    else:
        return []
    waiting = [card for card in cards if card.stage is CardStage.AGREED and card.leaves]
    return [scorecard(ledger, place["season"], card.code(2)) for card in waiting]
