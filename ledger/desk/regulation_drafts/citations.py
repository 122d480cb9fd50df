"""Turn citations (viện dẫn) into clause ids, and split a pasted legal text into clauses.

Vietnamese legal texts are divided into articles (Điều), paragraphs (khoản) and points
(điểm), or else into parts (Phần) and sections (Mục). «Điều 7 khoản 2» has the id `7.2`.

A "letter" is such a text, pasted from Word or PDF, so its lines may break in mid-sentence. A line
that starts with «2.» may thus begin a clause or finish a reference. After an unfinished sentence,
it begins a clause only if its number fits the sequence. In the patterns, `label` is a clause's
numbering as printed, `n` its number or letter, and `bare` matches if no punctuation follows it.
"""

import unicodedata
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.values import fold_accents

_NUMBER = r"\d+(?:\.\d+)*"
_ARTICLE_PARTS = (r"điều\s*(\d+[a-zđ]?(?:\.\d+)?)\b",)
_SECTION_PARTS = (r"phần\s+([A-HIVX]+|\d+)\b(?!\.\w)", r"mục\s+((?:[A-HIVX]+|\d+)(?:\.[a-zđ\d]+)*)")
_PARAGRAPH_PART = rf"khoản\s*({_NUMBER})"
_LOWER_PARTS = (_PARAGRAPH_PART, rf"điểm\s+({_NUMBER})\b", r"(?:điểm|tiết)\s+([a-zđ])\b")
_NO_PART_OF_ID = frozenset({"muc", "phan", "khoan", "diem", "cua"})

_ARTICLE = re.compile(
    r"(?P<label>Đ(?:iều|IỀU) ?(?P<n>\d{1,3}[a-zđ]?)\b ?(?:[.:](?!\d)|[-–—]|$|"
    r"(?P<bare>(?<= )(?!Quy chế|Quy định này|Luật|Nghị|Thông tư|Quyết định))))\s*(?P<text>.*)"
)
_PART = re.compile(r"(?P<label>(?P<n>[A-H]) ?[./-])\s+(?P<text>.*)")
_SECTION = re.compile(r"(?P<label>(?P<n>[IVX]{1,5}) ?[./-])\s+(?P<text>.*)")
_PARAGRAPH = re.compile(r"(?P<label>(?P<n>\d{1,2})[.)/])(?!\d)\s*(?P<text>.*)")
_SUBPARAGRAPH = re.compile(r"(?P<label>(?P<n>\d{1,2}\.\d{1,2})[.)]?)\s+(?P<text>.*)")
_POINT = re.compile(r"(?P<label>(?P<n>[a-zđ])(?:\)|[./]\s))\s*(?P<text>.*)")
_LOWER_LEVELS = (("khoản", _PARAGRAPH), ("điểm", _SUBPARAGRAPH), ("điểm", _POINT))
_ROMAN = [tens + ones for tens in ("", "X") for ones in "I II III IV V VI VII VIII IX X".split()]  # noqa: SIM905
_ORDERS = (_ROMAN, [*"ABCDEFGH"], [*"abcdđeghiklmnopqrstuvxy"], [*"defghijklmnopqrstuvwxyz"])

_SIGNATURE_BLOCK = re.compile(
    r"Nơi nhận ?:?(?:$| TM\.| KT\.|(?<=:) (?:[^\Wa-z]{2}|- ))|(?:TM|KT|TL)\. ?[A-ZĐỦ]"
)
_HEADING = re.compile(
    r"(?i:(?:chương|mục|phần) (?:[ivx]+|\d+|thứ \w+)\b|phụ lục\b(?: (?:số )?[ivx\d]+\b)?)"
    r"(?:[.:]| [-–])? ?(?P<title>.*)"
)
_RULES_TITLE = re.compile(r"QUY (?:ĐỊNH|CHẾ|ƯỚC)|HƯỚNG DẪN|KẾ HOẠCH|THỂ LỆ|(?:BỘ )?TIÊU CH")
_SENTENCE_END = re.compile(r"[.;:!?…)”»]$")
# Line endings, such as «theo» (according to), after which an article or a number is a reference.
_LEADS_TO_ARTICLE = re.compile(
    r"(?:,|\b(?:tại|theo|của|và|hoặc|ở|đến|từ|với|như|trong|(?i:khoản) \d+|điểm [a-zđ]))$"
)
_LEADS_TO_NUMBER = re.compile(r"\b(?:Điều|[Kk]hoản|[Mm]ục|tại)$")
_LONGEST_JOINED = 2_000  # characters; no more broken lines are joined to a line this long
_AFTER_BASES = re.compile(r"Theo đề nghị|Xét |Nhằm |Kính gửi|QUYẾT ĐỊNH")


def clause_id(citation: str) -> str:
    """Return the id of the clause that a citation means, in whichever order its parts stand.

    >>> clause_id("Điều 7 khoản 2"), clause_id("điểm đ, khoản 2 Điều 7"), clause_id("Mục II điểm 3")
    ('7.2', '7.2.dd', 'II.3')
    >>> clause_id("điểm 1.2 khoản 1 mục III phần B"), clause_id("mục B.III.1.2")
    ('B.III.1.2', 'B.III.1.2')
    """
    parts, remainder = _take_divisions(unicodedata.normalize("NFC", citation))
    # Any other words join the id too, in ASCII.
    words = ("dd" if word == "đ" else word for word in re.findall(r"\w[\w+-]*", remainder))
    ascii_words = (word if word.isascii() else fold_accents(word) for word in words)
    parts += [word for word in ascii_words if word.lower() not in _NO_PART_OF_ID]
    return ".".join(parts) or "0"


def _take_divisions(citation: str) -> tuple[list[str], str]:
    """Return the numbers of the divisions in a citation, highest first, and the remaining text."""
    parts: list[str] = []
    paragraph_prefix = ""
    for top_patterns in (_ARTICLE_PARTS, _SECTION_PARTS):
        if not any(re.search(pattern, citation, re.IGNORECASE) for pattern in top_patterns):
            continue
        for pattern in (*top_patterns, *_LOWER_PARTS):
            if match := re.search(pattern + r"(?![\w+-]|\.\w)", citation, re.IGNORECASE):
                number = match[1] if pattern in _SECTION_PARTS else match[1].lower()
                parts.append(number.replace("đ", "dd").removeprefix(paragraph_prefix))
                # Point 1.2 of paragraph 1 repeats the "1.", which the id must have only once.
                paragraph_prefix = f"{number}." if pattern == _PARAGRAPH_PART else ""
                citation = citation.replace(match[0], " ", 1)
        if parts:
            break
    return parts, citation


def is_subclause(id: str, above: str) -> bool:  # noqa: A002 — the word that fits
    """Return whether a clause is a paragraph or point of another, by their ids in lower case.

    >>> is_subclause("1.2.a", "1"), is_subclause("1.quyet.dinh", "1")
    (True, False)
    """
    return bool(re.fullmatch(rf"{re.escape(above)}(?:\.(?:\d+|[a-z]|dd|[ivx]+))+", id))


class PastedClause(NamedTuple):
    """An article, paragraph or point, without the text of those below it."""

    citation: str
    label: str
    lines: list[str]


class PastedLetter(NamedTuple):
    """A letter's text; `left_out` has each line that is in no clause and no legal basis."""

    legal_bases: list[str]
    clauses: list[PastedClause]
    left_out: list[str]


def split_letter(text: str) -> PastedLetter:
    r"""Split a letter into Điều, khoản and điểm; one without articles into Phần, Mục and so on.

    A letter may start with the decision that issues the rules, whose clauses are cited with
    «của Quyết định» (of the decision). The rules then begin where the articles restart at 1, or
    where parts or sections follow the articles under their own title.

    >>> [c.citation for c in split_letter("Điều 2. Điểm\n1. Thang 100:\na) Thưởng").clauses]
    ['Điều 2', 'Điều 2 khoản 1', 'Điều 2 khoản 1 điểm a']
    """
    lines = [line for line in map(_clean_line, text.splitlines()) if line]
    articles = _articles(lines)
    splitter = _Splitter(_levels(lines, has_articles=bool(articles)), PastedLetter([], [], []))
    annex = _annex(lines, articles)
    rules_start = None  # the index of the first clause after the issuing decision
    for index, line in enumerate(lines):
        if index == annex:
            rules_start = len(splitter.letter.clauses)
            splitter = _Splitter(_levels(lines[index:], has_articles=False), splitter.letter)
        splitter.feed(line, articles.get(index), before_article=index + 1 in articles)
    clauses = splitter.letter.clauses
    if rules_start is None:
        citations = [clause.citation for clause in clauses]
        rules_start = citations.index("Điều 1", 1) if "Điều 1" in citations[1:] else 0
    _make_citations_unique(clauses, rules_start)
    return splitter.letter


def _make_citations_unique(clauses: list[PastedClause], rules_start: int) -> None:
    """Mark the issuing decision's clauses, and number repeats: «lần thứ 2» (second time)."""
    counts = Counter[str]()
    for index, clause in enumerate(clauses):
        citation = f"{clause.citation} của Quyết định" if index < rules_start else clause.citation
        counts[citation] += 1
        repeat_suffix = f" (lần thứ {counts[citation]})" if counts[citation] > 1 else ""
        clauses[index] = clause._replace(citation=citation + repeat_suffix)


def _clean_line(line: str) -> str:
    """Return a line without what Word and PDF add: unseen marks, bullets, an Eth for a Đ."""
    line = " ".join(line.replace("**", "").replace("\u00d0", "Đ").split())
    line = re.sub("^[\ue000-\uf8ff]", "-", line)
    visible = "".join(c for c in line if unicodedata.category(c) not in {"Cc", "Cf"})
    return unicodedata.normalize("NFC", visible).strip()


def _is_unfinished(line: str) -> bool:
    """Return whether this line's sentence may continue on the next line."""
    return bool(line) and not (_SENTENCE_END.search(line) or line.isupper())


def _articles(lines: Sequence[str]) -> dict[int, re.Match[str]]:
    """Return the lines that begin an article, by index; a reference to one begins none."""
    candidates = _article_candidates(lines)
    numbers = [int(re.sub(r"\D", "", mark["n"])) for _, mark, _ in candidates]
    articles = {}
    last_number = 0
    for (index, mark, is_doubtful), number, next_number in zip(
        candidates, numbers, [*numbers[1:], 0], strict=False
    ):
        restarts = number == 1 and last_number != 1 and next_number == number + 1
        is_in_order = last_number < number < next_number or restarts
        has_letter = not mark["n"].isdecimal()  # such as «Điều 7a»
        is_next = number != next_number and (number == last_number + 1 or has_letter)
        if not is_doubtful or is_in_order or is_next:
            articles[index] = mark
            last_number = number
    return articles


def _article_candidates(lines: Sequence[str]) -> list[tuple[int, re.Match[str], bool]]:
    """Return (line index, match, whether it may be a mere reference) for each «Điều n» line."""
    candidates = []
    previous_line = ""
    for index, line in enumerate(lines):
        mark = _ARTICLE.match(line)
        if mark and not _LEADS_TO_ARTICLE.search(previous_line):
            lacks_punctuation = mark["bare"] is not None
            if not lacks_punctuation or mark["text"][:1].isupper():
                candidates.append((index, mark, lacks_punctuation or _is_unfinished(previous_line)))
        if not line.isdecimal():  # skip page numbers
            previous_line = line
    return candidates


def _annex(lines: Sequence[str], articles: dict[int, re.Match[str]]) -> int | None:
    """Return the line at which a decision ends, if rules in Phần or Mục follow its articles."""
    if [mark["n"] for mark in articles.values()].count("1") != 1:
        return None  # no articles, or they restart at 1 and the rules are articles too
    # Does the first article «issue», «approve» or «attach» something?
    issues_rules = re.search(r"(?i)ban hành|phê duyệt|kèm", lines[min(articles)])
    decision_end = None
    for index in range(max(articles) + 1, len(lines)):
        line = lines[index]
        if decision_end is None and (
            _RULES_TITLE.match(line) or (issues_rules and _SIGNATURE_BLOCK.match(line))
        ):
            decision_end = index
        mark = _PART.match(line) or _SECTION.match(line)
        if decision_end and mark and mark["n"] in {"A", "I"}:  # the first part or section
            return decision_end
    return None


_Levels = Sequence[tuple[str, re.Pattern[str]]]


def _levels(lines: Sequence[str], *, has_articles: bool) -> _Levels:
    """Return what a letter's divisions are called and how they begin, the highest first."""
    if has_articles:
        return (("Điều", _ARTICLE), *_LOWER_LEVELS)
    tops = [
        (word, pattern)
        for word, pattern, first in (("Phần", _PART, "A"), ("Mục", _SECTION, "I"))
        if any((mark := pattern.match(line)) and mark["n"] == first for line in lines)
    ]
    return (*tops, *_LOWER_LEVELS) if tops else (("Mục", _SECTION), *_LOWER_LEVELS)


def _follows(number: str, last: str | None) -> bool:
    """Return whether a number or letter is the next after another, or the first after None."""
    last_part = number.rpartition(".")[2]
    if last is None:
        return last_part in {"1", "a", "A", "I"}
    if last_part.isdecimal():
        return last_part == str(int(last.rpartition(".")[2]) + 1)
    return any(
        last in order and last_part in order[order.index(last) + 1 :][:1] for order in _ORDERS
    )


class _Splitter:
    """A parser that sorts a text's lines, one by one, into clauses, legal bases and the rest."""

    def __init__(self, levels: _Levels, letter: PastedLetter) -> None:
        """Start a parse whose results `feed` adds to `letter`.

        `levels` are the text's kinds of division, such as article and paragraph, highest first.
        """
        self.letter = letter
        self._levels = levels
        self._open_headings: dict[int, tuple[str, str]] = {}
        """The word and number of the clause that is being read and those above it, by depth."""
        self._last_numbers: dict[int, str] = {}
        """The number of the last clause at each depth, to recognise the next in sequence."""
        self._previous_line = ""
        """The previous line, ignoring lines of digits only, such as page numbers."""
        self._in_basis = False
        """Whether the last legal basis («Căn cứ …») is unfinished, so a line may continue it."""

    def feed(self, line: str, article: re.Match[str] | None, *, before_article: bool) -> None:
        """Process a line; `article` is its heading's match if it begins an article."""
        new_clause = (0, article) if article else self._clause_start(line)
        if new_clause:
            self._begin(*new_clause)
        elif not self._open_headings or self._is_between(line, before_article=before_article):
            self._open_headings = {}
            self._add_outside_clause(line)
        else:
            clause_lines = self.letter.clauses[-1].lines
            last = (
                clause_lines[-1] if clause_lines and len(clause_lines[-1]) < _LONGEST_JOINED else ""
            )
            if line[0].islower() and _is_unfinished(last) and not last.isdecimal():
                clause_lines[-1] += f" {line}"
            else:
                clause_lines.append(line)
        # «./.» marks the end of an official text.
        if line.endswith("./."):
            self._open_headings = {}
        if not line.isdecimal():
            self._previous_line = line

    def _clause_start(self, line: str) -> tuple[int, re.Match[str]] | None:
        """Return the depth and the mark of the clause that a line begins, if it begins one."""
        for depth, (word, pattern) in enumerate(self._levels):
            mark = pattern.match(line)
            if not mark or pattern is _ARTICLE:  # `_articles` has decided on those
                continue
            if not self._open_headings and word not in {"Phần", "Mục"}:
                continue  # a paragraph or point needs a clause above it
            if pattern is _SUBPARAGRAPH and not mark["text"][0].isupper():
                continue  # such as 1.5 điểm
            last = self._last_numbers.get(depth)
            is_next = _follows(mark["n"], last) or (
                pattern is _SUBPARAGRAPH and _follows(mark["n"], None)
            )
            refers = _LEADS_TO_NUMBER.search(self._previous_line)
            if not _is_unfinished(self._previous_line) or (is_next and not refers):
                return depth, mark
        return None

    def _begin(self, depth: int, mark: re.Match[str]) -> None:
        word, pattern = self._levels[depth]
        number = mark["n"]
        above = {n: heading for n, heading in self._open_headings.items() if n < depth}
        parent_word, parent_number = above.get(depth - 1, ("", ""))
        is_under_its_paragraph = parent_word == "khoản" and parent_number == number.split(".")[0]
        if pattern is _SUBPARAGRAPH and not is_under_its_paragraph:
            word = "khoản"  # «2.1» without a paragraph 2 above it is itself a paragraph
            above.pop(depth - 1, None)
        elif pattern is _POINT and parent_word == word:
            word = "tiết"  # a point within a point
        self._open_headings = above | {depth: (word, number)}
        self._last_numbers = {
            level: last for level, last in self._last_numbers.items() if level < depth
        }
        self._last_numbers[depth] = number
        citation = " ".join(" ".join(heading) for heading in self._open_headings.values())
        lines = [mark["text"]] if mark["text"] else []
        self.letter.clauses.append(PastedClause(citation, mark["label"].strip(), lines))

    def _is_between(self, line: str, *, before_article: bool) -> bool:
        """Return whether a line ends the current clause: a chapter heading or signature block."""
        if _SIGNATURE_BLOCK.match(line) or (
            line.isupper() and before_article and not _SENTENCE_END.search(line)
        ):
            return True
        heading = _HEADING.match(line)
        if heading is None or _LEADS_TO_ARTICLE.search(self._previous_line) or line[0].islower():
            return False
        title = heading["title"]
        return not _SENTENCE_END.search(line) and (before_article or not title or title.isupper())

    def _add_outside_clause(self, line: str) -> None:
        """Add a line that is in no clause to the legal bases («Căn cứ …») or to `left_out`."""
        bases = self.letter.legal_bases
        if line.lstrip("- ").startswith("Căn cứ") and not self.letter.clauses:
            bases.append(line.lstrip("- "))
        elif self._in_basis and not _AFTER_BASES.match(line):
            bases[-1] += f" {line}"
        else:
            self.letter.left_out.append(line)
            self._in_basis = False
            return
        self._in_basis = not line.endswith((";", ".")) and len(bases[-1]) < _LONGEST_JOINED
