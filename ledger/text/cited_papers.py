"""Extract from a spreadsheet note (ghi chú) the documents that it cites, and the points for each.

«Trừ 5 điểm theo CV 305/UBND-VP» gives the document (paper) 305/UBND-VP the amount 5. The note
is split into tokens, which are document numbers and amounts, and into clauses and sentences.
Each amount is then paired with a neighbouring document, its owner. An amount that could
belong to several documents, or to another matter, is given to none: it is loose.
"""

import unicodedata
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cache, lru_cache
from itertools import pairwise
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents

_NUMBER = re.compile(
    r"(?<![\w/])(?<!\w[.-])0*(\d+[a-z]?)(?: ?/ ?|-)"
    r"((?:\d{4}/)?(?:[A-ZĐ]|(?=[a-zđ]+-[a-zđ]))\w*"
    r"(?:(?:[/&-]|\.(?=[A-ZĐ]{2}))(?!\d+(?:[.,]\d+)? ?(?:đ|điểm)\b)\w+)*)"
)
"""A document number, such as 305/UBND-VP. Most other patterns expect lower case, no diacritics."""
_PAPER = r"(?:van ban|cong van|thong bao|cv|vb|tb)"  # document, letter, notice
_DAY = re.compile(r"\b\d{1,2}[/.-]\d{1,2}[/.-]\d{2,4}\b|\b(?:ngay|thang) \d+(?:[/.-]\d+)?")
# A number, perhaps after "deduct" or "give back", or before "points"; not a count or percentage.
_FIGURE = re.compile(
    r"(?P<verb>\b(?:tru|giam|tra lai|cong lai|hoan lai)(?: di| diem)?:? ?)?"
    r"(?P<minus>(?<!\w)[-−–])?(?<![\w/])(?<!\d[.,])(?P<figure>\d{1,4}(?:[.,]\d\d?)?)"
    r"(?![\d/]|[.,]\d)(?P<unit>(?: \([a-z ]+\))? ?(?:diem|d)\b)?"
    rf"(?! ?(?:%|(?:lan|ngay|thang|ho so|{_PAPER})\b(?(unit)(?!))))"
)
_BEFORE_NUMBER = re.compile(rf"\b{_PAPER}\.?(?: so)?:? ?$")
# "Remaining", "down to", "at most" and the like precede a score, not a deduction.
_NO_AMOUNT = re.compile(r"\b(?:con|con lai|tu|xuong|thanh|dat|duoc|toi da|cham|tong)\b[ :]*$")
_TOTAL = re.compile(r"\btong(?: cong| so| diem| bi)*:? ?$")
_EACH = re.compile(rf"(?:\bmoi |/ ?0?1? ?)(?:lan|{_PAPER})\b")  # "each time", "per document"
_BREAK = re.compile(r"[;\n]|\.(?= |$)|,| va ")
# A clause, with its amount blanked out, that has only fillers or names a rule or criterion.
_ONLY_AMOUNT = re.compile(
    r"\W*+(?:(?:nen|bi|da|thi|do do) )*\W*+(?:(?:theo quy|(?:o |tai )?(?:tieu chi|muc))\b.*)?"
)
_SUBJECT = re.compile(r"\b(?:ve viec|v/v)\b")  # "regarding", which starts a document's title
_NO_REPRIMAND = re.compile(r"/(?:BC|KH|BB|HD|NQ|TTR)\b")
# "Not deducted", "recalled", "cancelled", "points given back".
_SPARED = re.compile(
    r"\b(?:(?:khong|chua|mien|bo|thoi)(?: bi| con)? tru|(?:da|duoc|bi) (?:thu hoi|huy)"
    rf"|(?:thu hoi|huy|huy bo) {_PAPER}|(?:tra lai|cong lai|hoan lai|khoi phuc) (?:diem|\d))"
)
_DEDUCTED = re.compile(r"(?<!khong )(?<!chua )(?<!mien )(?<!khong bi )(?<!con )\btru:? \d")
_LOOKED_BACK = 60
"""How many letters before a figure may say what it is."""
_Span = tuple[int, int | None]
"""Where a clause or a sentence begins and ends."""


@dataclass
class CitedDocument:
    """A document that a note cites.

    `number` is in the form that `numbers_cited` gives, or lacks the symbol. `is_spared` means
    that the note says no points are deducted for it, or that its `amount` is given back.
    """

    number: str
    sentence: str
    amount: Decimal | None = None
    is_spared: bool = False

    @property
    def may_reprimand(self) -> bool:
        """Whether it could be a reprimand: it is not a report, a plan, minutes or the like."""
        return not _NO_REPRIMAND.search(self.number)

    def may_cost(self, cut: Decimal) -> bool:
        """Return whether a deduction of `cut` points can be for this document.

        Even a spared one can if its sentence states a deduction, as the sparing words may be
        about something else.
        """
        is_stated = (
            self.amount and self.amount <= cut and _DEDUCTED.search(fold_accents(self.sentence))
        )
        return not self.is_spared or bool(is_stated)


class CellNote(NamedTuple):
    """The documents of a note, each once, and the amounts that belong to none."""

    mentions: tuple[CitedDocument, ...]
    unassigned_amounts: tuple[Decimal, ...]


class _Token(NamedTuple):
    start: int
    end: int
    value: str | Decimal
    """A document's number, or an amount."""


@lru_cache(maxsize=256)  # a row's note stands on each of its cells
def read_note(note: str) -> CellNote:
    """Return what a note in a table of reviewed points cites, and cache the note."""
    return parse_note(note)


def parse_note(note: str) -> CellNote:
    """Return what a note cites. Nothing is cached, so an erased note leaves no copy in memory.

    >>> said = parse_note("Trừ 5 điểm theo CV 305/UBND-VP; nhắc nhở tại 412/UBND-VP (−2,5)")
    >>> [(one.number, str(one.amount)) for one in said.mentions]
    [('305/UBND-VP', '5'), ('412/UBND-VP', '2.5')]
    """
    original = re.sub(r"[^\S\n]+", " ", unicodedata.normalize("NFC", note))
    original = re.sub(r"(?<=[A-ZĐ]{2}) ?[-–] ?(?=[A-ZĐ]{2,}\b)", "-", original)  # «UBND - VP»
    text = "".join(fold_accents(letter)[:1] or " " for letter in original)
    # `text` has one plain letter for each of `original`, so an offset is valid in both.
    tokens = sorted(_tokens(original, text))
    masked_text = _blank_out(text, ((token.start, token.end) for token in tokens), " ")
    clause_ends = [match.start() for match in _BREAK.finditer(masked_text)]
    sentence_ends = [index for index in clause_ends if text[index] in ";\n."]
    clause = {token: _span_around(token, clause_ends) for token in tokens}
    sentence = {token: _span_around(token, sentence_ends) for token in tokens}

    @cache
    def says(pattern: re.Pattern[str], place: _Span) -> bool:
        return bool(pattern.search(text[slice(*place)]))

    papers = {
        token: CitedDocument(token.value, original[slice(*sentence[token])].strip(";.\n "))
        for token in tokens
        if isinstance(token.value, str)
    }
    in_sentence = _group_by_span(papers, sentence)
    for token, mention in papers.items():
        is_alone = len(in_sentence[sentence[token]]) == 1
        mention.is_spared = says(_SPARED, (sentence if is_alone else clause)[token])
    # Beside a possible reprimand, reports and plans get no amount.
    if any(mention.may_reprimand for mention in papers.values()):
        tokens = [token for token in tokens if token not in papers or papers[token].may_reprimand]

    per_paper_amounts = dict.fromkeys(
        token for token in tokens if token not in papers and says(_EACH, clause[token])
    )
    tokens = [token for token in tokens if token not in per_paper_amounts]
    owners = _owners(tokens, masked_text, clause)
    _unpair_shared_amounts(owners, tokens, papers, sentence)
    for amount, paper in owners.items():
        papers[paper].amount = Decimal(amount.value)
    # An amount «for each document» (mỗi văn bản) goes to those that have none of their own.
    eligible_tokens = set(tokens)
    for amount in per_paper_amounts:
        sentence_papers = in_sentence.pop(sentence[amount], [])  # a sentence's first amount counts
        covers_whole_note = len(per_paper_amounts) == 1 and len(sentence_papers) <= 1
        for paper in papers if covers_whole_note else sentence_papers:
            if paper in eligible_tokens and papers[paper].amount is None:
                papers[paper].amount = Decimal(amount.value)

    loose = (
        Decimal(token.value) for token in tokens if token not in papers and token not in owners
    )
    return CellNote(_merge_mentions(papers.values()), tuple(loose))


def _unpair_shared_amounts(
    owners: dict[_Token, _Token],
    tokens: Sequence[_Token],
    papers: Mapping[_Token, CitedDocument],
    sentence: Mapping[_Token, _Span],
) -> None:
    """Remove from `owners` each amount that the document on its owner's other side may share.

    In «305 và 412 (trừ 7 điểm)», the 7 points deducted may be for both documents.
    """
    token_indexes = {token: index for index, token in enumerate(tokens)}
    papers_with_amount = {*owners.values()}
    for amount, paper in [*owners.items()]:
        follows_paper = paper < amount  # tokens compare by their offset in the text
        rival_index = token_indexes[paper] + (-1 if follows_paper else 1)
        if not 0 <= rival_index < len(tokens):
            continue
        rival = tokens[rival_index]
        if rival not in papers or rival in papers_with_amount or papers[rival].is_spared:
            continue
        if follows_paper and sentence[amount] == sentence[paper] != sentence[rival]:
            continue  # the document and its amount have a sentence without the rival
        papers_with_amount.remove(owners.pop(amount))


def _merge_mentions(mentions: Iterable[CitedDocument]) -> tuple[CitedDocument, ...]:
    """Return the first mention of each document, updated with what its later mentions add."""
    by_number: dict[str, CitedDocument] = {}
    for mention in mentions:
        first = by_number.setdefault(mention.number, mention)
        first.amount = mention.amount if first.amount is None else first.amount
        first.is_spared |= mention.is_spared or mention.amount == 0
    return tuple(by_number.values())


def _tokens(original: str, text: str) -> Iterator[_Token]:
    """Yield the numbers of documents, and the amounts; days, totals and other figures are none."""
    numbers = [*_NUMBER.finditer(original)]
    previous_end = -1
    for match in numbers:
        start, end = match.span()
        # A number within the title of the previous document is not itself cited.
        if previous_end < 0 or not _SUBJECT.search(_BREAK.split(text[previous_end:start])[-1]):
            yield _Token(start, end, f"{match[1]}/{match[2].upper()}")
        previous_end = end
    rest = _blank_out(text, (match.span() for match in numbers), "_")
    rest = _DAY.sub(lambda day: "_" * len(day[0]), rest)
    previous_end = -1
    for match in _FIGURE.finditer(rest):
        start, figure = match.start(), match["figure"]
        before = rest, max(start - _LOOKED_BACK, 0), start  # the text and range to search
        if match["verb"] or match["minus"] or match["unit"]:
            if not (_TOTAL.search(*before) or (_NO_AMOUNT.search(*before) and not match["verb"])):
                yield _Token(*match.span(), Decimal(figure.replace(",", ".")))
        elif figure.isdecimal():
            # A bare number is a document's after a word such as «CV», or in a list that began so.
            continues_list = previous_end > 0 and rest[previous_end:start] in {", ", " va "}
            if continues_list or _BEFORE_NUMBER.search(*before):
                yield _Token(*match.span(), figure.lstrip("0"))
                previous_end = match.end()


def _blank_out(text: str, spans: Iterable[tuple[int, int]], blank: str) -> str:
    letters = [*text]
    for start, end in spans:
        letters[start:end] = blank * (end - start)
    return "".join(letters)


def _span_around(token: _Token, breaks: Sequence[int]) -> _Span:
    """Return the place of the clause or sentence that has a token."""
    before, after = bisect_left(breaks, token.start), bisect_left(breaks, token.end)
    return breaks[before - 1] + 1 if before else 0, breaks[after] if after < len(breaks) else None


def _group_by_span(
    tokens: Iterable[_Token], place: Mapping[_Token, _Span]
) -> dict[_Span, list[_Token]]:
    groups = defaultdict[_Span, list[_Token]](list)
    for token in tokens:
        groups[place[token]].append(token)
    return groups


def _owners(
    tokens: Sequence[_Token], masked_text: str, clause: Mapping[_Token, _Span]
) -> dict[_Token, _Token]:
    """Pair amounts one-to-one with adjacent documents, preferably in the same clause.

    Across clauses, the amount must be nearly alone in its own, or follow the document's title.
    `masked_text` is the text with blanks for all tokens.
    """
    pairs: list[tuple[bool, bool, _Token, _Token]] = []
    in_clause = _group_by_span(tokens, clause)
    for left, right in pairwise(tokens):
        if isinstance(left.value, str) == isinstance(right.value, str):
            continue
        paper, amount = (left, right) if isinstance(left.value, str) else (right, left)
        clause_tokens = in_clause[clause[amount]]
        is_apart = clause[amount] != clause[paper]
        is_subject = (
            _SUBJECT.search(gap := masked_text[paper.end : amount.start]) and ";" not in gap
        )
        if (
            not is_apart
            or is_subject
            or _ONLY_AMOUNT.fullmatch(masked_text[slice(*clause[amount])])
        ):
            first, last = clause_tokens[0].value, clause_tokens[-1].value
            amounts_come_first = isinstance(last, str) and not isinstance(first, str)
            breaks_clause_order = (amount is left) != amounts_come_first
            pairs.append((is_apart, breaks_clause_order, amount, paper))
    owners: dict[_Token, _Token] = {}
    owning: set[_Token] = set()
    # Pairs within one clause come first, then those in the clause's order of amount and document.
    for *_, amount, paper in sorted(pairs):
        if amount not in owners and paper not in owning:
            owners[amount] = paper
            owning.add(paper)
    return owners
