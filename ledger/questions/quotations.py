"""Format events, verdicts, names and numbers for messages in both Vietnamese and English.

`both(vi, en)` returns the Vietnamese string with the English attached; `english` looks a fixed text
up in the catalogue. An event describes itself only in Vietnamese, so its English is the name of its
type and its numbers. A verdict says which award a unit is eligible for. A "shipped" regulation
comes with the program; the names in an office's own regulation are not translated.
"""

from decimal import Decimal

from ledger.aggregates.award import AwardDecided, Verdict
from ledger.aggregates.award.wording import SHIPPED_WORDING, EventOnAwards, Wording
from ledger.english import english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.events import Event
from ledger.kernel.values import DocumentRef, viet_integer, viet_signed, viet_whole
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES
from ledger.rulebook.regulation import AWARDS, Regulation
from ledger.rulebook.total_line import TOTAL_LINE


def award_label(rules: Regulation, code: str) -> str:
    """Return an award's short name for tables; an office's own award is not translated."""
    label = rules.award_label(code)
    is_own = not rules.is_shipped and rules.award(code)
    return label if is_own else both(label, english(rules.award_name(code)))


def award_name(rules: Regulation, code: str) -> str:
    """Return an award's name in a sentence; an office's own stays as it was typed."""
    name = rules.award_name(code)
    return name if not rules.is_shipped and rules.award(code) else both(name, english(name))


def translate_award_name(name: str) -> str:
    """Translate the name of a shipped award; any other name stays as it was typed."""
    return phrase(name) if name in AWARDS.values() else name


def event_name(facts: Event) -> str:
    """Return what a sentence calls an event."""
    return both(facts.short_label, english(facts.viet_name))


def with_others(name: str, others: int) -> str:
    """Return a unit's name, and how many more units there are."""
    return phrase("{name} và {count} đơn vị khác", name=name, count=others) if others > 0 else name


def capitalise(text: str) -> str:
    """Return a text with a capital first letter in both languages."""
    in_english = prefer_english(text)
    return both(text[:1].upper() + text[1:], in_english[:1].upper() + in_english[1:])


def sentence_cased(text: str) -> str:
    """Return a text with a capital first letter and no other, in both languages."""
    return both(text.capitalize(), prefer_english(text).capitalize())


def whole_points(points: Decimal) -> str:
    """Return points, in Vietnamese without decimals that are zero."""
    return both(viet_whole(points), f"{points:.2f}")


def signed_change(points: Decimal) -> str:
    """Return a change of points with its sign."""
    return both(viet_signed(points), f"{points:+.2f}" if points else "0.00")


def bilingual_number(count: int) -> str:
    """Return a whole number as each language writes it."""
    return both(viet_integer(count), str(count))


def bilingual_days(days: int) -> str:
    """Return a number of days: in Vietnamese the figure alone, in English with its noun."""
    return both(viet_integer(days), "1 day" if days == 1 else f"{days} days")


def quote_verdict(verdict: Verdict, names: Wording) -> str:
    """Return a stored verdict: its points, its conclusion and the best award that it allows."""
    parts = [] if verdict.points is None else [f"{verdict.points:.2f} points"]
    if verdict.headline != "ELIGIBLE" or not verdict.award:
        headlines = HEADLINES if names is SHIPPED_WORDING else ANY_HEADLINES
        parts.append(english(headlines[verdict.headline]).lower())
    if verdict.award:
        parts.append(
            f"eligible for {prefer_english(translate_award_name(names.award(verdict.award)))}"
        )
    return both(verdict.words(names), ", ".join(parts))


def quote_event(event: Event) -> str:
    """Return an event's own sentence, with a shorter one in English."""
    facts, details = vars(event), []
    if facts.get("criterion") not in {None, TOTAL_LINE}:
        details.append(f"criterion {facts['criterion']}")
    if isinstance(event, EventOnAwards) and "level" in facts:
        details.append(
            prefer_english(translate_award_name(event.display_names.award(facts["level"])))
        )
    if isinstance(event, AwardDecided):
        details.append(event.outcome.lower())
    details += (
        f"{field.replace('_', ' ')} {value:.2f}"
        for field, value in facts.items()
        if isinstance(value, Decimal) and not (field == "total" and "after" in facts)
    )
    name = english(event.viet_name)
    sentence = event.words()
    if isinstance(document := facts.get("document"), DocumentRef) and document.printed in sentence:
        details.append(document.printed)
    return both(sentence, f"{name} ({', '.join(details)})" if details else name)
