"""Points, and names of awards and events, in both languages, as values for a `phrase`."""

from decimal import Decimal

from ledger.english import english
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both, prefer_english
from ledger.kernel.events import Event
from ledger.kernel.values import signed, viet_whole
from ledger.rulebook.regulation import Regulation


def award_label(rules: Regulation, code: str) -> str:
    """Return an award's name in a cell; an office's own stays as it was typed."""
    label = rules.award_label(code)
    is_own = not rules.is_shipped and rules.award(code)
    return label if is_own else both(label, english(rules.award_name(code)))


def award_name(rules: Regulation, code: str) -> str:
    """Return an award's name in a sentence; an office's own stays as it was typed."""
    name = rules.award_name(code)
    return name if not rules.is_shipped and rules.award(code) else both(name, english(name))


def event_name(facts: Event) -> str:
    """Return what a sentence calls an event."""
    return both(facts.called_in_short, english(facts.viet_name))


def with_others(name: str, others: int) -> str:
    """Return a unit's name, and how many more units there are."""
    return phrase("{name} và {count} đơn vị khác", name=name, count=others) if others > 0 else name


def capitalised(text: str) -> str:
    """Return a text with a capital first letter in both languages."""
    in_english = prefer_english(text)
    return both(text[:1].upper() + text[1:], in_english[:1].upper() + in_english[1:])


def whole_points(points: Decimal) -> str:
    """Return points, in Vietnamese without decimals that are zero."""
    return both(viet_whole(points), f"{points:.2f}")


def signed_change(points: Decimal) -> str:
    """Return a change of points with its sign."""
    return both(signed(points), f"{points:+.2f}" if points else "0.00")
