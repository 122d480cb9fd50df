"""English answers, and the Vietnamese of ours that is left in them."""

import re

from ledger.cli.inspecting import awards, disputes, events, explaining, standings
from ledger.cli.inspecting.wording import AnswerFormatter
from ledger.kernel.chosen_language import using_language
from ledger.ledger import Ledger

_LETTER = re.compile("[À-ÖØ-öø-ưẠ-ỹ]")
_WORDED_BY_US = {"says", "verdict", "before", "after", "changes"}
"""The fields in which events keep our own sentences."""
_LAYOUTS = {
    "AwardRegister": lambda words, answer: awards.register_lines(words, answer, whole=True),
    "DisputeTold": disputes._dispute_lines,
    "Eligibility": lambda words, case: [
        *standings._eligibility_lines(words, case),
        *words.footer_lines(),
    ],
    "Explanation": lambda words, answer: explaining.explanation_lines(words, answer, None),
    "History": events.history_lines,
    "Standings": standings._standings_lines,
}


def _typed(value):
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        yield from _typed([part for name, part in value.items() if name not in _WORDED_BY_US])
    elif isinstance(value, list | tuple):
        for part in value:
            yield from _typed(part)


def vietnamese_in(answer: str, ledger: Ledger) -> list[str]:
    """Return the lines with Vietnamese that nobody typed, and that is not announced as such."""
    events = ledger.journal.events_at(range(1, ledger.journal.head()[0] + 1))
    typed = {text for r in events for text in _typed(r.facts.model_dump())}
    typed |= {r.source.printed for r in events if r.source}
    for rules in ledger.regulations.adoptable():
        if not rules.is_shipped:
            typed |= {*_typed(rules.model_dump())}
    for text in sorted(filter(_LETTER.search, typed), key=len, reverse=True):
        answer = answer.replace(text, "…")
    lines = (line.partition("(in Vietnamese)")[0] for line in answer.splitlines())
    return [*filter(_LETTER.search, lines)]


def in_english(ledger: Ledger, answer) -> str:
    """Return an answer as its command prints it with `--all`."""
    words = AnswerFormatter(ledger, answer, answer.season, whole=True)
    with using_language(english=True):
        return "\n".join(_LAYOUTS[type(answer).__name__](words, answer))


def vietnamese_lines(printed: str) -> list[str]:
    """Return the lines with Vietnamese."""
    lines = printed.splitlines()
    return [line for line in lines if _LETTER.search(line) or "in Vietnamese" in line]
