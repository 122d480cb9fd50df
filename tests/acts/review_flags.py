"""The review flags on a unit's award, as all their readers show them."""

from datetime import date

from ledger.questions.awarding.award_register import award_register
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.card_page import card_page
from ledger.questions.working_year.calendar import findings_of_season
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import COUNCIL, A

AWARD = {"season": "2024", "unit": A, "level": "CITY_FLAG"}
YEAR_END = date(2024, 12, 31)


def open_flags(ledger):
    """Return how many flags are open; register, findings, feed, card and list of work agree."""
    award = award_register(ledger, "2024").awards[0]
    findings = findings_of_season(ledger, "2024", valid_on=YEAR_END).findings
    uncured = [f for f in findings if f.finding == "MOVED_AFTER_AWARD" and not f.cured_on]
    assert len(uncured) == len(award.flagged)
    assert {bool(uncured)} == {
        award.review_flagged,
        any(row["review_flagged"] for row in feed(ledger, "awards").rows),
        any(one.flagged for one in card_page(ledger, "2024", A).awards),
        any(turn.is_award_review for turn in turns(ledger, "2024", COUNCIL)),
    }
    return len(uncured)
