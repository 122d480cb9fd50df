"""Find the totals that a paper states in sentences, as in «thứ nhất thôn Đông 94 điểm; …»."""

from collections.abc import Iterable, Iterator, Mapping
from decimal import Decimal

from ledger.kernel import patterns as re
from ledger.text.names import units_mentioned

_NUMBER = r"\d{1,3}(?:\.\d{3})+(?:,\d\d?)?|\d{1,5}(?:[.,]\d\d?)?"
_POINTS = re.compile(rf"(?i)(?<![\w.,/])({_NUMBER})(?: ?/ ?[\d.]{{1,6}})? ?điểm\b")
_FORMER = re.compile(rf"(?i)\btừ (?:{_NUMBER})(?: ?điểm)?")
"""The old value in «từ 92 điểm lên 93 điểm» (from 92 to 93 points)."""
_ITEM = re.compile(r"(?:[-+*•–]|(?:\d{1,3}|[a-zđ])[.)]) ?")
_SENTENCE_END = re.compile(r"(?<!TP)(?<!Tp)\.\s+")
_TOTAL = re.compile(r"(?i)\btổng (?:số )?điểm\b")
# Words which show that a number is a part, a difference or a limit rather than a total.
_NO_TOTAL = re.compile(
    r"(?i)\b(?:tiêu chí|mục|điểm thưởng|thưởng \d|trừ|(?<!tổng )cộng|tăng|giảm|thêm|hơn|kém"
    r"|tối đa|trở lên)\b"
)
# Words of self-scores, proposals, last year, conditions and objections.
_NOT_DECIDED = re.compile(
    r"(?i)\b(?:tự (?:chấm|đánh giá)|đề nghị|đề xuất|năm (?:trước|ngoái)|nếu"
    r"|(?:không|chưa) (?:nhất trí|đồng ý|thống nhất|chấp nhận))\b"
)


def totals_in_prose(
    paragraphs: Iterable[str], units: Mapping[str, str]
) -> Iterator[tuple[str, Decimal]]:
    """Yield each unit with a total: from a list of several units, or where it is called a total.

    >>> units = {"A": "Thôn Đông", "B": "Thôn Đoài"}
    >>> def read(*paragraphs):
    ...     return [(unit, str(total)) for unit, total in totals_in_prose(paragraphs, units)]
    >>> read("Khối thống nhất:", "1. Thôn Đông: 94,5 điểm.", "2. Thôn Đoài đạt 90/100 điểm.")
    [('A', '94.5'), ('B', '90')]
    >>> read("Hủy 1 điểm trừ; nâng tổng điểm của thôn Đoài từ 92 điểm lên 93 điểm.")
    [('B', '93')]
    >>> read("Điểm thưởng:", "- Thôn Đông 2 điểm;", "- Thôn Đoài 1 điểm.", "Thôn Đông còn 5 điểm.")
    []
    """
    for statement in _statements(paragraphs):
        if _NOT_DECIDED.search(statement):
            continue
        text = _FORMER.sub("", statement)
        figures: list[tuple[str, Decimal, str]] = []
        start = 0
        for points in _POINTS.finditer(text):
            clause = text[start : points.start()].rpartition(";")[2]
            start = points.end()
            if len(named_units := units_mentioned(clause, units)) == 1:
                figures.append((named_units.pop(), _figure(points[1]), clause))
        is_list = len(figures) > 1 and not _NO_TOTAL.search(text)
        for unit, total, clause in figures:
            if is_list or (_TOTAL.search(clause) and not _NO_TOTAL.search(clause)):
                yield unit, total


def sentences_of(paragraphs: Iterable[str]) -> Iterator[str]:
    """Yield the sentences of some paragraphs, without the marks of list items."""
    for paragraph in paragraphs:
        item = _ITEM.match(paragraph)
        yield from _SENTENCE_END.split(paragraph[item.end() if item else 0 :].rstrip("./"))


def _statements(paragraphs: Iterable[str]) -> Iterator[str]:
    """Yield sentences; one that ends with a colon includes the items that give points below it."""
    listing = list[str]()
    for paragraph in paragraphs:
        sentences = [*sentences_of([paragraph])]
        is_single_item = len(sentences) <= 1 and ";" not in paragraph[:-1]
        if listing and is_single_item and _POINTS.search(paragraph):
            listing += sentences
            continue
        yield "; ".join(listing)
        listing = [sentences.pop()] if paragraph.endswith(":") else []
        yield from sentences
    yield "; ".join(listing)


def _figure(text: str) -> Decimal:
    return Decimal(re.sub(r"\.(?=\d{3})", "", text).replace(",", "."))
