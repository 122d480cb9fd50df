"""Query: the deductions that a regulation's tariffs propose for a unit, beside its scorecard.

A «tariff» is a fixed deduction for a kind of fault, and a «charge» is one case of it.
"""

from ledger.journal.journal import Cut
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.working_year.calendar import dossiers_of_season
from ledger.questions.working_year.findings.charges import ChargedCard, charged_cards


def charges_of(
    ledger: Ledger, season: str, unit: str, cut: Cut | None = None
) -> ChargedCard | None:
    """Return a unit's charges, by default now; None if no tariff has anything against it."""
    cut = cut or ledger.cut(None)[0]
    on = cut.valid_on or ledger.today()
    if not rules_for_wording(ledger, season, on).tariffs:
        return None
    years = dossiers_of_season(ledger, season, cut, on, unit=unit)
    cards = (card for year in years for card in charged_cards(year) if card.unit == unit)
    return max(cards, key=lambda card: len(card.charges), default=None)
