"""Find the scorecards to show above the fields of a verification form (thẩm định).

Verification is the council's check of the units' points. The command `VERIFY` covers one cluster or
all of them, and "scorecard.verify" one unit. A scorecard's `leaves` are its criteria.
"""

from collections.abc import Iterator

from ledger.acts.scoring.verification import VERIFY
from ledger.aggregates.criteria import CriteriaSetIssued
from ledger.aggregates.scorecard import Scorecard, SelfScoreSubmitted
from ledger.aggregates.scorecard.stages import stages_ready_for_council
from ledger.desk.drafts.forms import Form
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel.events import standing
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import units_in_season
from ledger.questions.scoring.awaited_scores import cards_in
from ledger.questions.scoring.scorecard import ScorecardTold, scorecard
from ledger.rulebook.tariffs import tariff_line_name


def cards_to_verify(ledger: Ledger, form: Form) -> list[ScorecardTold]:
    """Return the cards that wait for a form's verification; none for a form of another act."""
    place = form.place
    if form.act == VERIFY:
        is_of_all = FormInput(form.typed).value("all_clusters") == "1"
        clusters = units_in_season(ledger, place["season"]) if is_of_all else [place["cluster"]]
        cards = [card for code in clusters for card in cards_in(ledger, place["season"], code)]
    elif form.act == "scorecard.verify":
        cards = [ledger.state(Scorecard, place["season"], place["unit"])]
    else:
        return []
    rules = rules_for_wording(ledger, place["season"])
    waiting = [
        card for card in cards if card.stage in stages_ready_for_council(rules) and card.leaves
    ]
    return [scorecard(ledger, place["season"], card.unit) for card in waiting]


def units_lacking_penalty_criterion(
    ledger: Ledger, form: Form, choices: Choices
) -> Iterator[tuple[str, int]]:
    """Yield the units whose deduction names no criterion and whose scorecard has no penalty one.

    Each comes with the position of the event that issued the unit's criteria.
    """
    if form.act != VERIFY or not tariff_line_name(choices.rules):
        return
    form_input = FormInput(form.typed)
    for number in form_input.row_numbers("lines"):
        unit = form_input.value(f"lines.{number}.unit")
        if form_input.value(f"lines.{number}.criterion") or unit not in choices.names("unit"):
            continue
        card = choices.card_of(unit)
        submissions = [
            event.facts for event in card.past if isinstance(event.facts, SelfScoreSubmitted)
        ]
        if submissions and all(leaf.type != "penalty" for leaf in card.leaves.values()):
            for event in standing(ledger.journal.history(submissions[-1].criteria)):
                if (
                    isinstance(event.facts, CriteriaSetIssued)
                    and event.facts.version == submissions[-1].criteria_version
                ):
                    yield unit, event.position
