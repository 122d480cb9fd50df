"""Events, verdicts and names as parts of a sentence that has both languages.

An event describes itself only in Vietnamese. Its English is its kind's name and its figures.
"""

from decimal import Decimal

from ledger.aggregates.award import AwardDecided, Verdict
from ledger.aggregates.award.wording import SHIPPED_WORDING, EventOnAwards, Wording
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.events import Event
from ledger.kernel.values import DocumentRef, counted
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES
from ledger.rulebook.regulation import AWARDS
from ledger.rulebook.total_line import TOTAL_LINE


def award_named(name: str) -> str:
    """Return an award's name; an office's own stays as it was typed."""
    return phrase(name) if name in AWARDS.values() else name


def capitalised(text: str) -> str:
    """Return a text with a capital first letter and no other, in both languages."""
    return both(text.capitalize(), prefer_english(text).capitalize())


def in_figures(count: int) -> str:
    """Return a whole number as each language writes it."""
    return both(counted(count), str(count))


def days_in_english(days: int) -> str:
    """Return a number of days: in Vietnamese the figure alone, in English with its noun."""
    return both(counted(days), "1 day" if days == 1 else f"{days} days")


def verdict_quoted(verdict: Verdict, names: Wording) -> str:
    """Return a stored verdict: its points, its conclusion and the best award that it allows."""
    parts = [] if verdict.points is None else [f"{verdict.points:.2f} points"]
    if verdict.headline != "ELIGIBLE" or not verdict.award:
        headlines = HEADLINES if names is SHIPPED_WORDING else ANY_HEADLINES
        parts.append(english(headlines[verdict.headline]).lower())
    if verdict.award:
        parts.append(f"eligible for {prefer_english(award_named(names.award(verdict.award)))}")
    return both(verdict.words(names), ", ".join(parts))


def event_quoted(event: Event) -> str:
    """Return an event's own sentence, with a shorter one in English."""
    facts, details = vars(event), []
    if facts.get("criterion") not in {None, TOTAL_LINE}:
        details.append(f"criterion {facts['criterion']}")
    if isinstance(event, EventOnAwards) and "level" in facts:
        details.append(prefer_english(award_named(event.said.award(facts["level"]))))
    if isinstance(event, AwardDecided):
        details.append(event.outcome.lower())
    details += (
        f"{field.replace('_', ' ')} {value:.2f}"
        for field, value in facts.items()
        if isinstance(value, Decimal) and not (field == "total" and "after" in facts)
    )
    name, sentence = english(event.viet_name), event.words()
    if isinstance(document := facts.get("document"), DocumentRef) and document.printed in sentence:
        details.append(document.printed)
    return both(sentence, f"{name} ({', '.join(details)})" if details else name)
