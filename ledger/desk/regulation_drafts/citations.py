"""Turn citations (viện dẫn) into clause ids, and split a pasted legal text into clauses.

Vietnamese legal texts are divided into articles (Điều), paragraphs (khoản) and points
(điểm), or else into parts (Phần) and sections (Mục). «Điều 7 khoản 2» has the id `7.2`. A
letter is such a text, pasted from Word or PDF, so its lines may break in mid-sentence.
"""

import unicodedata
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.values import fold_marks

_NUMBER = r"\d+(?:\.\d+)*"
_OF_ARTICLE = (r"điều\s*(\d+[a-zđ]?(?:\.\d+)?)\b",)
_OF_SECTION = (r"phần\s+([A-HIVX]+|\d+)\b(?!\.\w)", r"mục\s+((?:[A-HIVX]+|\d+)(?:\.[a-zđ\d]+)*)")
_BELOW = (rf"khoản\s*({_NUMBER})", rf"điểm\s+({_NUMBER})\b", r"(?:điểm|tiết)\s+([a-zđ])\b")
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

_SIGNED = re.compile(
    r"Nơi nhận ?:?(?:$| TM\.| KT\.|(?<=:) (?:[^\Wa-z]{2}|- ))|(?:TM|KT|TL)\. ?[A-ZĐỦ]"
)
_HEADING = re.compile(
    r"(?i:(?:chương|mục|phần) (?:[ivx]+|\d+|thứ \w+)\b|phụ lục\b(?: (?:số )?[ivx\d]+\b)?)"
    r"(?:[.:]| [-–])? ?(?P<title>.*)"
)
_RULES_TITLE = re.compile(r"QUY (?:ĐỊNH|CHẾ|ƯỚC)|HƯỚNG DẪN|KẾ HOẠCH|THỂ LỆ|(?:BỘ )?TIÊU CH")
_ENDED = re.compile(r"[.;:!?…)”»]$")
_LEADS_TO_ARTICLE = re.compile(
    r"(?:,|\b(?:tại|theo|của|và|hoặc|ở|đến|từ|với|như|trong|(?i:khoản) \d+|điểm [a-zđ]))$"
)
_LEADS_TO_NUMBER = re.compile(r"\b(?:Điều|[Kk]hoản|[Mm]ục|tại)$")
_LONGEST_JOINED = 2_000
_AFTER_BASES = re.compile(r"Theo đề nghị|Xét |Nhằm |Kính gửi|QUYẾT ĐỊNH")


def clause_id(citation: str) -> str:
    """Return the id of the clause that a citation means, in whichever order its parts stand.

    >>> clause_id("Điều 7 khoản 2"), clause_id("điểm đ, khoản 2 Điều 7"), clause_id("Mục II điểm 3")
    ('7.2', '7.2.dd', 'II.3')
    >>> clause_id("điểm 1.2 khoản 1 mục III phần B"), clause_id("mục B.III.1.2")
    ('B.III.1.2', 'B.III.1.2')
    """
    remainder = unicodedata.normalize("NFC", citation)
    parts: list[str] = []
    paragraph = ""
    for top in (_OF_ARTICLE, _OF_SECTION):
        if not parts and any(re.search(pattern, remainder, re.IGNORECASE) for pattern in top):
            for pattern in (*top, *_BELOW):
                if match := re.search(pattern + r"(?![\w+-]|\.\w)", remainder, re.IGNORECASE):
                    part = match[1] if pattern in _OF_SECTION else match[1].lower()
                    parts.append(part.replace("đ", "dd").removeprefix(paragraph))
                    paragraph = f"{part}." if pattern == _BELOW[0] else ""
                    remainder = remainder.replace(match[0], " ", 1)
    plain = ("dd" if word == "đ" else word for word in re.findall(r"\w[\w+-]*", remainder))
    plain = (word if word.isascii() else fold_marks(word) for word in plain)
    parts += [word for word in plain if word.lower() not in _NO_PART_OF_ID]
    return ".".join(parts) or "0"


def is_below(id: str, above: str) -> bool:  # noqa: A002 — the word that fits
    """Return whether a clause is a paragraph or point of another, by their ids in lower case.

    >>> is_below("1.2.a", "1"), is_below("1.quyet.dinh", "1")
    (True, False)
    """
    return bool(re.fullmatch(rf"{re.escape(above)}(?:\.(?:\d+|[a-z]|dd|[ivx]+))+", id))


class PastedClause(NamedTuple):
    """An article, paragraph or point, without the text of those below it."""

    cited: str
    label: str
    lines: list[str]


class PastedLetter(NamedTuple):
    """A letter's text; `left_out` has each line that is in no clause and no legal basis."""

    legal_bases: list[str]
    clauses: list[PastedClause]
    left_out: list[str]


def split_letter(text: str) -> PastedLetter:
    r"""Split a letter into Điều, khoản and điểm; one without articles into Phần, Mục and so on.

    Where the articles begin again with 1, those before are of the decision that issues the rules.
    So are all articles, where the rules follow them under their own title in Phần or Mục.
    A line that goes on with a sentence begins no clause, although it begins like one.

    >>> [c.cited for c in split_letter("Điều 2. Điểm\n1. Thang 100:\na) Thưởng").clauses]
    ['Điều 2', 'Điều 2 khoản 1', 'Điều 2 khoản 1 điểm a']
    """
    lines = [line for line in map(_clean_line, text.splitlines()) if line]
    articles = _articles(lines)
    splitter = _Splitter(_levels(lines, has_articles=bool(articles)), PastedLetter([], [], []))
    annex = _annex(lines, articles)
    # Indexes of clauses at which the rules proper may begin, after the issuing decision.
    firsts: list[int] = []
    for index, line in enumerate(lines):
        if index == annex:
            firsts.append(len(splitter.letter.clauses))
            splitter = _Splitter(_levels(lines[index:], has_articles=False), splitter.letter)
        splitter.take(line, articles.get(index), before_article=index + 1 in articles)
    clauses = splitter.letter.clauses
    counts = Counter[str]()
    firsts += [index for index, clause in enumerate(clauses) if clause.cited == "Điều 1" and index]
    for index, clause in enumerate(clauses):
        citation = (
            f"{clause.cited} của Quyết định" if firsts and index < firsts[0] else clause.cited
        )
        counts[citation] += 1
        repeat_suffix = f" (lần thứ {counts[citation]})" if counts[citation] > 1 else ""
        clauses[index] = clause._replace(cited=citation + repeat_suffix)
    return splitter.letter


def _clean_line(line: str) -> str:
    """Return a line without what Word and PDF add: unseen marks, bullets, an Eth for a Đ."""
    line = " ".join(line.replace("**", "").replace("\u00d0", "Đ").split())
    line = re.sub("^[\ue000-\uf8ff]", "-", line)
    visible = "".join(c for c in line if unicodedata.category(c) not in {"Cc", "Cf"})
    return unicodedata.normalize("NFC", visible).strip()


def _is_open(line: str) -> bool:
    """Return whether the next line may go on with this one's sentence."""
    return bool(line) and not (_ENDED.search(line) or line.isupper())


def _articles(lines: Sequence[str]) -> dict[int, re.Match[str]]:
    """Return the lines that begin an article, by index; a reference to one begins none."""
    marks, before = [], ""
    for index, line in enumerate(lines):
        mark = _ARTICLE.match(line)
        if mark and not _LEADS_TO_ARTICLE.search(before):
            is_bare = mark["bare"] is not None
            if not is_bare or mark["text"][:1].isupper():
                marks.append((index, mark, is_bare or _is_open(before)))
        before = before if line.isdecimal() else line  # the number of a page
    # A doubtful heading may be a reference in a sentence; it counts only if its number fits.
    numbers = [int(re.sub(r"\D", "", mark["n"])) for _, mark, _ in marks]
    articles, last = {}, 0
    for (index, mark, doubtful), number, next_number in zip(
        marks, numbers, [*numbers[1:], 0], strict=False
    ):
        in_order = last < number < next_number or (
            number == 1 != last and next_number == number + 1
        )
        is_next = number != next_number and (number == last + 1 or not mark["n"].isdecimal())
        if not doubtful or in_order or is_next:
            articles[index], last = mark, number
    return articles


def _annex(lines: Sequence[str], articles: dict[int, re.Match[str]]) -> int | None:
    """Return the line at which a decision ends, if rules in Phần or Mục follow its articles."""
    if [mark["n"] for mark in articles.values()].count("1") != 1:
        return None
    issues = re.search(r"(?i)ban hành|phê duyệt|kèm", lines[min(articles)])
    title = None
    for index in range(max(articles) + 1, len(lines)):
        if title is None and (
            _RULES_TITLE.match(lines[index]) or (issues and _SIGNED.match(lines[index]))
        ):
            title = index
        mark = _PART.match(lines[index]) or _SECTION.match(lines[index])
        if title and mark and mark["n"] in {"A", "I"}:
            return title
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
        """Start a parse whose results `take` adds to `letter`.

        `levels` are the text's kinds of division, such as article and paragraph, highest first.
        """
        self.letter = letter
        self._levels = levels
        self._open: dict[int, tuple[str, str]] = {}
        """The word and number of the clause that is being read and those above it, by depth."""
        self._last: dict[int, str] = {}
        """The number of the last clause at each depth, to recognise the next in sequence."""
        self._before = ""
        """The previous line, ignoring lines of digits only, such as page numbers."""
        self._in_basis = False
        """Whether the last legal basis («Căn cứ …») is unfinished, so a line may continue it."""

    def take(self, line: str, article: re.Match[str] | None, *, before_article: bool) -> None:
        """Process a line; `article` is its heading's match if it begins an article."""
        new_clause = (0, article) if article else self._clause_start(line)
        if new_clause:
            self._begin(*new_clause)
        elif not self._open or self._is_between(line, before_article=before_article):
            self._open = {}
            self._outside(line)
        else:
            clause_lines = self.letter.clauses[-1].lines
            last = (
                clause_lines[-1] if clause_lines and len(clause_lines[-1]) < _LONGEST_JOINED else ""
            )
            if line[0].islower() and _is_open(last) and not last.isdecimal():
                clause_lines[-1] += f" {line}"
            else:
                clause_lines.append(line)
        # «./.» marks the end of an official text.
        if line.endswith("./."):
            self._open = {}
        if not line.isdecimal():
            self._before = line

    def _clause_start(self, line: str) -> tuple[int, re.Match[str]] | None:
        """Return the depth and the mark of the clause that a line begins, if it begins one."""
        for depth, (word, pattern) in enumerate(self._levels):
            mark = pattern.match(line)
            if not mark or pattern is _ARTICLE or not (self._open or word in {"Phần", "Mục"}):
                continue
            if pattern is _SUBPARAGRAPH and not mark["text"][0].isupper():
                continue  # such as 1.5 điểm
            last = self._last.get(depth)
            is_next = _follows(mark["n"], last) or (
                pattern is _SUBPARAGRAPH and _follows(mark["n"], None)
            )
            refers = _LEADS_TO_NUMBER.search(self._before)
            if not _is_open(self._before) or (is_next and not refers):
                return depth, mark
        return None

    def _begin(self, depth: int, mark: re.Match[str]) -> None:
        (word, pattern), number = self._levels[depth], mark["n"]
        above = {n: heading for n, heading in self._open.items() if n < depth}
        if pattern is _SUBPARAGRAPH and above.get(depth - 1) != ("khoản", number.split(".")[0]):
            word = "khoản"
            above.pop(depth - 1, None)
        elif pattern is _POINT and above.get(depth - 1, ("",))[0] == word:
            word = "tiết"
        self._open = above | {depth: (word, number)}
        self._last = {n: last_number for n, last_number in self._last.items() if n < depth} | {
            depth: number
        }
        citation = " ".join(" ".join(heading) for heading in self._open.values())
        lines = [mark["text"]] if mark["text"] else []
        self.letter.clauses.append(PastedClause(citation, mark["label"].strip(), lines))

    def _is_between(self, line: str, *, before_article: bool) -> bool:
        """Return whether a line begins what belongs to no clause: a heading, or the signature."""
        if _SIGNED.match(line) or (line.isupper() and before_article and not _ENDED.search(line)):
            return True
        heading = _HEADING.match(line)
        if heading is None or _LEADS_TO_ARTICLE.search(self._before) or line[0].islower():
            return False
        title = heading["title"]
        return not _ENDED.search(line) and (before_article or not title or title.isupper())

    def _outside(self, line: str) -> None:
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
