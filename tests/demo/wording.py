"""What an official should never read: codes, English, and words that are said twice."""

import re
import unicodedata
from collections.abc import Iterator
from functools import cache

from ledger.acts.act import ACTIONS
from ledger.kernel.code_names import every_name
from ledger.kernel.events import TOPICS
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_now, people
from tests.pages.reading import Node

_INLINE = {"a", "abbr", "b", "cite", "code", "em", "i", "kbd", "q", "s", "strong", "time"}
_TIPS = ("title", "alt", "placeholder", "aria-label", "label", "data-label")


def passages(node: Node) -> Iterator[str]:
    """Yield each run of text of a page, folded or not, but for what is marked as technical."""
    for passage in "".join(_pieces(node)).split("\0"):
        if words := passage.split():
            yield " ".join(words).replace(" ,", ",")


def _pieces(node: Node) -> Iterator[str]:
    if node.has({"class_": "technical"}) or node.tag in {"script", "textarea"}:
        return
    edge = " " if node.tag in _INLINE else "\0"
    yield edge
    for child in node.children:
        yield from (child,) if isinstance(child, str) else _pieces(child)
    yield edge
    yield from (f"\0{node.attributes[tip]}\0" for tip in _TIPS if tip in node.attributes)


_NAMED_ELSEWHERE = ("meeting/", "season/", "party-organisation/")
"""Streams whose codes are not in the directory. Cases keep theirs, as numbers in a register."""
_TOKEN = re.compile(r"\w+(?:[-./:+]\w+)*")
_SYLLABLE = re.compile(
    r"(?:ngh?|[cgknpt]h|tr|qu|[bcdđghklmnprstvx])?[aeiouy]{1,3}(?:ch|n[gh]|[cmnpt])?"
)
_SHAPES = re.compile(
    r"R-\d\d|SHA-256|[0-9a-f]{12,}|\w+_\w+|(?:\d{4}/)?\d{4}-(?:0\d|1[0-2])(?:-\d\d)?(?:T.*)?"
)
"""Readings, digests, names of fields, and days or months as programs write them."""
_BORROWED = {
    "ctrl",
    "excel", "word", "libreoffice", "email", "web", "outlook", "google", "zalo", "pdf", "docx",
    "xlsx", "csv", "zip", "png", "jpg", "ods", "odt", "xls", "enter", "tab", "internet",
}  # fmt: skip
"""Names of programs, files and keys, which officials say too."""
_DOUBLED = re.compile(
    r"(?<![\w/.,-])(?:([^\W\d]\w*(?: [\w/]+){1,7}),? \1|([^\W\d]+) \2)(?![\w/-])", re.IGNORECASE
)
_BOTH_TITLES = re.compile(r"cụm (trưởng|phó), khối \1", re.IGNORECASE)
_OF_ONE = re.compile(r"{(unit|cluster|dispute|position|who)}|/work$")
"""The routes of pages on which a head is one unit, and not all heads."""


class Proofreader:
    """Finds slips in passages, knowing the codes of the program and of one ledger."""

    def __init__(self, ledger: Ledger) -> None:
        names, streams = names_now(ledger), ledger.journal.streams("")
        persons = [listed.person for listed in people(ledger)]
        unnamed = [s.rpartition("/")[2] for s in streams if s.startswith(_NAMED_ELSEWHERE)]
        regulations = [rules.id for rules in ledger.regulations.adoptable()]
        guidance = [r.facts for told in ledger.journal.below("guidance/").values() for r in told]
        items = [item.code for one in guidance for item in getattr(one, "dossier_items", ())]
        codes = {*names, *streams, *persons, *unnamed, *regulations, *items, *every_name()}
        in_names = {word for name in names.values() for word in _TOKEN.findall(name)}
        self.codes = {
            c for c in (*codes, *TOPICS, *ACTIONS) if len(c) > 1 and not c.isdigit()
        } - in_names

    def slips(self, passage: str, route: str = "") -> list[str]:
        """Return the codes, the foreign words and the doubled words of a passage."""
        found = [
            token
            for token in _TOKEN.findall(passage)
            if token in self.codes or _SHAPES.fullmatch(token) or _is_foreign(token)
        ]
        found += [hit[0] for hit in _DOUBLED.finditer(passage)]
        if (titles := _BOTH_TITLES.search(passage)) and (_OF_ONE.search(route) or "Mẫu" in passage):
            found.append(titles[0])  # every unit of the demo has «Mẫu» in its name
        return found


@cache
def _is_foreign(token: str) -> bool:
    """Tell whether a word is no Vietnamese syllable; abbreviations and numbers are no words."""
    if token.isupper() or any(letter.isdigit() for letter in token):
        return False
    bare = re.sub(r"[\u0300-\u036f]", "", unicodedata.normalize("NFD", token))
    words = [w.lower() for w in re.findall(r"\w{2,}", bare) if not w.isupper()]
    return any(word not in _BORROWED and not _SYLLABLE.fullmatch(word) for word in words)
