"""Check the rows that were read from prose, without the grammar that read them.

A person must confirm the rows unless all of this holds:

1. Every known unit that the operative text names is a row.
2. Every row is a known unit, or stands in the text word for word.
3. Stated counts equal the rows.
4. The lists are plain: only commas, semicolons or «và» stand between names.

The check cannot tell a wrong award or level, so the confirmation shows each row's value.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.faults import shown
from ledger.tables.mentions import Token, UnitFinder, UnitMention, tokens_of
from ledger.tables.names import spelling
from ledger.tables.prose_clauses import COUNT, DENIED, LEVEL
from ledger.tables.sheets import Listed, Prose, ProseRow

_AWARD = re.compile(
    r"(?i)cờ thi đua|(?:bằng|giấy) khen|huân chương|tập thể lao động(?: tiên tiến| xuất sắc)?"
)
_VALUES: dict[Listed, re.Pattern[str]] = {
    "units": re.compile(r"(?i)\b(?:cụm|khối) (?!trưởng|phó)[^.,;:(]{1,80}?(?=,? (?:bao )?gồm|:)"),
    "ratings": LEVEL,
    "awards": _AWARD,
    "proposals": _AWARD,
    "reprimands": re.compile(r"(?i)phê bình|nhắc nhở"),
}
"""The words by which a sentence says what its units get."""
_LETTERS = [chr(code) for code in (*range(0x1B1), *range(0x1EA0, 0x1EFA))]
_UPPER = f"[{''.join(filter(str.isupper, _LETTERS))}]"
_LOWER = f"[{''.join(filter(str.islower, _LETTERS))}]"
_SENTENCE_END = re.compile(
    r"(?:(?<=[^\W\d_]{2})|(?<=[)”\"])|(?<=\w \d)|(?<=\w \d\d)|(?<=\w \d{3})|(?<=\w \d{4}))"
    r"(?<!TP)(?<!Điều \d)(?<!Điều \d\d)\. (?=[^a-z])|\n"
)
_MARKER = re.compile(r"(?:\(?(?:\d+(?:\.\d+)*|[a-zđ])[.)/]|[-–—+•*]) ?")
_HEADING = re.compile(r"(?i)về việc|v/v|kính gửi")
_CITATION = re.compile(r"(?i)căn cứ|theo đề nghị|xét ")
_ARTICLE = re.compile(r"(?i)điều \d")
_OTHER_BUSINESS = re.compile(
    r"(?i)^\W*(?:\w{1,2}[.)] )?(?:giao|biểu dương|không xét|không đề nghị) |nhiệm thi hành"
)
_ATTENDANCE = re.compile(r"/\d+ thành viên")
_ON_POINTS = re.compile(r"\b(?:điểm|kiến nghị)\b")
_TURNS = re.compile(r"(?i)\b(?:không|chưa|nếu|sẽ|đã|từng|trừ|ngoài|thay|tự|trước|ông|bà)\b")
_RECEIVES = re.compile(r":| (?:được|bị|đạt) ")
_PROPER_NAME = re.compile(rf"(?<=[^\W\d_]|[,:]) {_UPPER}{_LOWER}* (?:{_UPPER}{_LOWER}|\d)")
_WITHIN_LIST = re.compile(
    r"(?i)\W*(?:\w{1,3}[.)] )?(?:(?:các |đơn vị )*(?:tập thể|thành viên|cá nhân|khối|cụm)[^,]{0,25}"
    r"(?:(?<=thể|phó|gồm)|(?<=viên|nhân)|(?<=trưởng))\W*$|(?:đã )?có thành tích)|\("
)
"""Labels and remarks after which a list goes on."""
_ASIDE = re.compile(r"\([^()]*\)")
_BETWEEN = re.compile(r" ?(?:[,;]|[,;]? và) (?:tập thể |đơn vị )?")
_GOES_ON = re.compile(
    rf",? (?:và|cùng|hoặc)\b|, (?:các|những) |[^;]*?(?:,| và) (?:{_LOWER}+ )?{_UPPER}"
)
_OF_ALL = re.compile(r"$| ?[^\w ]| (?:do|vì|về|đã có|có thành|đạt|được|bị|năm|xếp loại)\b")
_BEFORE_NAME = frozenset({",", ";", ":", ".", ")", "-", "và", "là", "gồm", "có"})
_TRIED = 50
"""How many later occurrences of a name's last word are tried, which keeps the search linear."""


class OfferedRow(NamedTuple):
    """A row that a person can tick. `row` is None for a unit that is named, but was not read."""

    name: str
    value: str
    is_preset: bool
    row: ProseRow | None
    paragraph: int
    span: tuple[int, int] | None


class ProseCheck(NamedTuple):
    """Why a person must confirm the rows, in Vietnamese; no `doubts` if nobody must."""

    doubts: Sequence[str]
    candidates: Sequence[OfferedRow]


class _Placed(NamedTuple):
    """A row, where its paragraph has it, and its unit if the ledger knows it."""

    start: int
    end: int
    row: ProseRow
    unit: str | None


@dataclass
class _Sentence:
    """A sentence with its rows, its units and its words for values. Places are the paragraph's."""

    paragraph: int
    start: int
    text: str
    values: list[Token]
    rows: list[_Placed] = field(default_factory=list)
    mentions: list[UnitMention] = field(default_factory=list)
    is_operative: bool = True

    def part(self, start: int, end: int) -> str:
        return self.text[start - self.start : end - self.start]


def check_prose(prose: Prose, listed: Listed, units: Mapping[str, str]) -> ProseCheck:
    """Return the doubts about a document's rows; `units` has the ledger's names by code."""
    finder = UnitFinder(units)
    sentences, unplaced = _sentences(prose, listed, finder)
    _mark_operative(sentences, prose, listed)
    placed = [one for sentence in sentences for one in sentence.rows]
    doubts = [*_wrong_counts(sentences, prose)]
    unticked = set[ProseRow]()
    for sentence, interruption in _interrupted(sentences):
        doubts.append(f"không rõ từ câu «{shown(interruption.text)}» có còn là danh sách trên")
        if interruption is sentence or interruption.text.endswith(":"):
            unticked.update(one.row for one in sentence.rows)
    for sentence in sentences:
        unticked.update(extra := _second_names(sentence))
        if extra or not _is_plain(sentence):
            doubts.append(f"không rõ câu «{shown(sentence.text)}» kể những đơn vị nào")
        for start, end, row, unit in sentence.rows:
            if not unit and spelling(sentence.part(start, end)) != spelling(row.name):
                doubts.append("có tên do sổ tự ghép, không đúng từng chữ như văn bản")
    unknown = [row for row in prose.rows if not (row.is_person or finder.unit_of(row.name))]
    if listed == "units" and unknown:  # rule 1 cannot protect units that the list creates
        doubts.append(f"có {len(unknown)} đơn vị mới; hãy xem đã đủ và đúng tên chưa")
    doubts += (f"không thấy «{shown(r.name)}» trong câu" for r in unknown if r in unplaced)

    # A value without rows may refer to names anywhere, as «phê bình các đơn vị nêu trên» does.
    loose = [*_without_rows(sentences)]
    doubts += (f"có thể chưa đọc hết câu «{shown(s.text)}»" for s in loose if _may_matter(s))
    omitted = _named_not_taken(sentences, prose, finder)
    if names := [one.name for one, is_operative in omitted if is_operative or loose or unplaced]:
        doubts.append(f"văn bản còn nêu {', '.join(dict.fromkeys(names))}")

    spans = {one.row: (one.start, one.end) for one in placed}
    read = (
        OfferedRow(row.name, row.value, row not in unticked, row, row.paragraph, spans.get(row))
        for row in prose.rows
        if not row.is_person
    )
    return ProseCheck([*dict.fromkeys(doubts)], [*read, *(one for one, _ in omitted)])


def _sentences(
    prose: Prose, listed: Listed, finder: UnitFinder
) -> tuple[list[_Sentence], set[ProseRow]]:
    """Return the sentences, and the rows that their paragraphs do not have."""
    rows = defaultdict[int, list[ProseRow]](list)
    for row in prose.rows:
        rows[row.paragraph].append(row)
    sentences, unplaced = list[_Sentence](), set[ProseRow]()
    for at, text in prose.paragraphs.items():
        marker, first = _MARKER.match(text), rows[at][:1]
        is_of_person = first and all(row.is_person for row in rows[at])
        if marker and is_of_person and text.startswith(first[0].name, marker.end()):
            continue  # the unit in a person's item is their workplace
        tokens, starts = tokens_of(text), [0, *(end.end() for end in _SENTENCE_END.finditer(text))]
        own = []
        for start, end in pairwise([*starts, len(text)]):
            values = _VALUES[listed].finditer(text, start, end)
            own.append(
                _Sentence(at, start, text[start:end], [Token(v[0], *v.span()) for v in values])
            )
        for mention in finder.mentions(tokens):
            own[bisect_right(starts, mention.start) - 1].mentions.append(mention)
        for row, span in _located([row for row in rows[at] if not row.is_person], tokens):
            if span:
                placed = _Placed(*span, row, finder.unit_of(row.name))
                own[bisect_right(starts, span[0]) - 1].rows.append(placed)
            else:
                unplaced.add(row)
        sentences += own
    for sentence in sentences:
        sentence.rows.sort(key=lambda one: one.start)
    return sentences, unplaced


def _located(
    rows: Sequence[ProseRow], tokens: Sequence[Token]
) -> Iterator[tuple[ProseRow, tuple[int, int] | None]]:
    """Yield each row with its place: its whole name, or the end of it as an item of a list."""
    words, places = [token.text.lower() for token in tokens], defaultdict[str, list[int]](list)
    for at, word in enumerate(words):
        places[word].append(at)
    cursor = 0
    for row in rows:
        name, span = [token.text.lower() for token in tokens_of(row.name)], None
        ends = places[name[-1]] if name else []
        later = bisect_left(ends, cursor)
        for last in (*ends[later : later + _TRIED], *ends[: min(later, _TRIED)]):
            size = 1
            while size < len(name) and size <= last and words[last - size] == name[-size - 1]:
                size += 1
            is_item = size > last or words[last - size] in _BEFORE_NAME
            if size == len(name) or (is_item and not _runs_on(tokens, last)):
                span, cursor = (tokens[last - size + 1].start, tokens[last].end), last + 1
                break
        yield row, span


def _runs_on(tokens: Sequence[Token], last: int) -> bool:
    return any(token.text.istitle() for token in tokens[last + 1 : last + 2])


def _mark_operative(sentences: Sequence[_Sentence], prose: Prose, listed: Listed) -> None:
    """Mark the preamble, the recipients and sentences on other business as not operative."""
    articles = (at for at, text in prose.paragraphs.items() if _ARTICLE.match(text))
    first_article, has_begun, is_recipient = next(articles, 0), False, False
    for sentence in sentences:
        text = prose.paragraphs[sentence.paragraph]
        is_cited = sentence.paragraph < first_article and _CITATION.match(text[:20])
        is_title = _HEADING.match(text[:20]) or (not has_begun and sentence.text.isupper())
        if (is_cited or is_title) and not sentence.rows:
            sentence.values = []
        is_recipient = text.startswith("Nơi nhận") or (is_recipient and text.startswith("-"))
        speaks = bool(sentence.rows or sentence.values)
        has_begun |= speaks
        # Reprimands begin with an account of the facts, and conclusions with disputed points.
        is_account = listed == "reprimands" and not _MARKER.match(text[:20])
        is_account |= listed == "proposals" and bool(_ON_POINTS.search(sentence.text))
        is_preamble = not has_begun and (is_cited or is_title or is_account)
        is_other = is_preamble or is_recipient or _OTHER_BUSINESS.search(sentence.text)
        sentence.is_operative = speaks or not is_other


def _is_same(value: str, other: str) -> bool:
    """Tell whether one value begins the other, as «Giấy khen» does «Giấy khen của Chủ tịch»."""
    short, long = sorted((f"{spelling(value)} ", f"{spelling(other)} "), key=len)
    return long.startswith(short)


def _without_rows(sentences: Sequence[_Sentence]) -> Iterator[_Sentence]:
    """Yield the sentences with a value that neither their rows have, nor the next row below."""
    below = list[ProseRow]()
    for sentence in reversed(sentences):
        own = {one.row.value for one in sentence.rows} or {row.value for row in below}
        spelt = {spelling(value) for value in own}
        stated = (v.text for v in sentence.values if spelling(v.text) not in spelt)
        if not all(any(_is_same(text, value) for value in own) for text in stated):
            yield sentence
        elif sentence.values and not sentence.rows and sentence.text.rstrip().endswith("."):
            yield from () if COUNT.search(sentence.text) else [sentence]
        below = [one.row for one in sentence.rows[:1]] or below


def _may_matter(sentence: _Sentence) -> bool:
    """Tell whether an unread sentence may take a row back, or have a misspelt unit's name."""
    return bool((DENIED if sentence.mentions else _PROPER_NAME).search(sentence.text))


def _interrupted(sentences: Sequence[_Sentence]) -> Iterator[tuple[_Sentence, _Sentence]]:
    """Yield each sentence whose rows got their value from above other words, with those words."""
    has_rows, interruption = False, None
    for sentence in sentences:
        if sentence.values:
            has_rows, interruption = bool(sentence.rows), None
        elif sentence.rows:
            before = sentence.part(sentence.start, sentence.rows[0].start)
            is_item = not sentence.start or _MARKER.match(before) or _WITHIN_LIST.match(before)
            if interruption or (has_rows and not is_item):
                yield sentence, interruption or sentence
            has_rows = True
        elif has_rows and not sentence.start and not _WITHIN_LIST.match(sentence.text):
            interruption = sentence


def _named_not_taken(
    sentences: Sequence[_Sentence], prose: Prose, finder: UnitFinder
) -> list[tuple[OfferedRow, bool]]:
    """Return the units that lack a row with the value nearest to them, and if that is operative."""
    taken = defaultdict[str | None, list[str]](list)
    for row in prose.rows:
        taken[None if row.is_person else finder.unit_of(row.name)].append(row.value)
    values = (value.text for sentence in sentences for value in sentence.values)
    latest = prose.rows[0].value if prose.rows else next(values, "Phê bình")
    offered = dict[tuple[str, str], tuple[OfferedRow, bool]]()
    for sentence in sentences:
        read = {(one.end, one.unit) for one in sentence.rows}
        starts, is_clear = [value.start for value in sentence.values], _is_clear(sentence)
        for start, end, codes in sentence.mentions:
            if any((end, code) in read for code in codes):
                continue
            at = bisect_left(starts, start)
            near = [value.text for value in sentence.values[max(at - 1, 0) : at + 1]]
            is_item = len(sentence.text) - (end - start) <= len("100. UBND ;")
            had = [value for code in codes for value in taken[code]]
            for word in near or [latest]:
                if had and (not (near or is_item) or any(_is_same(word, v) for v in had)):
                    continue
                value = latest if _is_same(word, latest) else word
                value = value[0].upper() + value[1:]
                for code in codes:
                    key, is_preset = (code, spelling(word)), is_clear and len(codes) == 1
                    if key not in offered or sentence.is_operative > offered[key][1]:
                        place = sentence.paragraph, (start, end)
                        candidate = OfferedRow(finder.units[code], value, is_preset, None, *place)
                        offered[key] = candidate, sentence.is_operative
        stated = [one.row.value for one in sentence.rows] or [v.text for v in sentence.values]
        latest = stated[-1] if stated else latest
    return [*offered.values()]


def _is_clear(sentence: _Sentence) -> bool:
    """Tell whether a sentence without rows names units, and then the one thing that they get."""
    if len(sentence.values) != 1 or sentence.rows or not sentence.mentions:
        return False
    (value,) = sentence.values
    receives = _RECEIVES.match(sentence.part(sentence.mentions[-1].end, value.start))
    return bool(receives) and not _TURNS.search(sentence.text.replace(value.text, ""))


def _wrong_counts(sentences: Sequence[_Sentence], prose: Prose) -> Iterator[str]:
    """Yield a doubt for each count that is not that of its sentence's rows, or of those below."""
    total = sum(not row.is_person for row in prose.rows)
    by_value = Counter(row.value for row in prose.rows if not row.is_person)
    below, value_below, doubts = 0, "", list[str]()
    for sentence in reversed(sentences):
        own = len(sentence.rows)
        is_list = sentence.rows or sentence.values or sentence.text.endswith(":")
        matches = [*COUNT.finditer(sentence.text)] if is_list and sentence.is_operative else []
        matches = [match for match in matches if not _ATTENDANCE.search(match[0])]
        first, *rest = counts = [int(match[1]) for match in matches] or [0]
        if own:
            is_whole = len(rest) > 1 and sum(rest) == own and first in {own, total}
            fits = sum(counts) in {own, own + below} or is_whole
        else:
            fits = first in {0, below} or sum(counts) == below
            fits |= not below and first in {total, by_value[value_below]}
            fits |= not sentence.values and first == total
        if matches and not fits:
            stated = ", ".join(f"«{match[0]}»" for match in matches)
            doubts.append(f"văn bản ghi {stated}, đọc được {own or below}")
        below = 0 if sentence.values else below + own
        value_below = sentence.rows[0].row.value if own else value_below
    yield from reversed(doubts)


def _second_names(sentence: _Sentence) -> list[ProseRow]:
    """Return the further names of a numbered item; they may say whose the first one is."""
    marker = None if sentence.start or sentence.values else _MARKER.match(sentence.text)
    if not (marker and sentence.rows) or ":" in sentence.part(0, sentence.rows[0].start):
        return []
    pairs = pairwise(sentence.rows)
    return [b.row for a, b in pairs if sentence.part(a.end, b.start).strip() == ","]


def _is_plain(sentence: _Sentence) -> bool:
    """Tell whether each run of names with one value is a plain list that nothing continues."""
    rows, end = sentence.rows, sentence.start + len(sentence.text)
    before = sentence.part(sentence.start, rows[0].start) if rows else ""
    if before.count("(") > before.count(")"):
        return False
    marks, joint = set[str](), ""
    for n, one in enumerate(rows, 1):
        following = rows[n] if n < len(rows) else None
        gap = _ASIDE.sub("", sentence.part(one.end, following.start if following else end))
        gap = " ".join(f"|{gap}|".split())[1:-1]
        if following and following.row.value == one.row.value:
            marks.add(joint := gap.strip())
            may_own_it = joint == "," and following.unit and not one.unit
            if may_own_it or {",", ";"} <= marks or not _BETWEEN.fullmatch(gap):
                return False
            continue
        # After a bare comma the last name may be the subject of a new clause.
        is_subject = joint == "," and not _OF_ALL.match(gap)
        if is_subject or (not following and _GOES_ON.match(gap)):
            return False
        marks, joint = set(), ""
    return True
