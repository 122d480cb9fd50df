"""Double-check the rows that `prose.py` extracted from a document's sentences.

A row pairs a name with a "value": a cluster, rating, award or reprimand. The "operative" text
excludes the preamble, recipients and other business. This check is independent of the
extracting grammar. It accepts the rows only if all of this holds:

1. Every known unit that the operative text names is a row.

2. Every row is a known unit, or a whole name that appears in the text word for word.

3. Counts stated in the text equal the number of rows.

4. The lists are plain: only commas, semicolons or «và» (and) separate names.

5. A clause gives one value, and makes no exception.

Otherwise no row is accepted, and a person chooses the value for each name.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby, pairwise
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.faults import printable_excerpt
from ledger.tables.files.sheets import ListKind, Prose, ProseRow
from ledger.tables.prose_lists.mentions import Token, UnitFinder, UnitMention, tokens_of
from ledger.tables.prose_lists.prose_clauses import COUNT, DENIED, VALUE_WORDS
from ledger.tables.prose_lists.prose_names import (
    LEADER_TITLE,
    LOWER,
    PROPER_NAME,
    UPPER,
    is_name,
    leading_names,
)
from ledger.text.names import spelling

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
_EXCEPTION = re.compile(r"\b(?:nếu|trừ(?! \d| điểm)|thay (?:cho|vì)|riêng|lần lượt)\b")
_OTHER_HEAD = re.compile(
    rf"(?i)(?=.*{LEADER_TITLE}).*\b(?:không làm|thôi|thay|luân phiên|năm trước)\b"
)
_AFTER_NEW_NAME = re.compile(
    rf"(?i)$| ?[,;.(:]| và | (?:[-–] |làm? )?(?:{LEADER_TITLE}|phó|thành viên)"
)
_ASIDE = re.compile(r"\([^()]*\)")
_BETWEEN = re.compile(r" ?(?:[,;]|[,;]? và) (?:tập thể |đơn vị )?")
_GOES_ON = re.compile(
    rf",? (?:và|cùng|hoặc)\b|, (?:các|những) |[^;]*?(?:,| và) (?:{LOWER}+ )?{UPPER}"
)
_OF_ALL = re.compile(r"$| ?[^\w ]| (?:do|vì|về|đã có|có thành|đạt|được|bị|năm|xếp loại)\b")
_BEFORE_NAME = frozenset({",", ";", ":", ".", ")", "-", "và", "là", "gồm", "có"})
_MOST_TRIES = 50
"""How many later occurrences of a name's last word are tried, which keeps the search linear."""


class OfferedName(NamedTuple):
    """A name for which a person can choose a value. `row` is None if it was only mentioned.

    `clause` is the nearest text that states a value, and `values` are the values to choose from.
    """

    name: str
    is_known: bool
    row: ProseRow | None
    paragraph: int | None
    clause: str
    values: Sequence[str]


class _PlacedRow(NamedTuple):
    """A row with its character span in its paragraph, and its unit's code if that is known."""

    start: int
    end: int
    row: ProseRow
    unit: str | None


@dataclass
class _Sentence:
    """A sentence with its rows, unit mentions and value words. Offsets are within the paragraph."""

    paragraph: int
    start: int
    text: str
    values: list[Token]
    rows: list[_PlacedRow] = field(default_factory=list)
    mentions: list[UnitMention] = field(default_factory=list)
    is_operative: bool = True

    def part(self, start: int, end: int) -> str:
        return self.text[start - self.start : end - self.start]


def check_prose(
    prose: Prose, subject: ListKind, units: Mapping[str, str]
) -> tuple[list[str], list[OfferedName]]:
    """Return the doubts about a document's rows, and its names; `units` has names by code."""
    finder = UnitFinder(units)
    rows = [row for row in prose.rows if not (row.is_person and finder.unit_of(row.name))]
    prose = prose._replace(rows=rows)
    sentences, unplaced_rows = _sentences(prose, subject, finder)
    _mark_operative(sentences, prose, subject)
    doubts = [*_wrong_counts(sentences, prose)]
    for sentence in (sentence for sentence in sentences if sentence.rows):
        if _has_second_name(sentence) or not _is_plain(sentence) or not _gives_one_thing(sentence):
            doubts.append(f"không rõ câu «{printable_excerpt(sentence.text)}» kể những đơn vị nào")
        elif not _has_whole_names(sentence, subject):
            doubts.append(f"không rõ từng tên trong câu «{printable_excerpt(sentence.text)}»")
    doubts += (
        f"không thấy «{printable_excerpt(row.name)}» trong câu"
        for row in rows
        if row in unplaced_rows
    )

    # A value without rows may refer to names anywhere, as «phê bình các đơn vị nêu trên» does.
    rowless_sentences = [*_without_rows(sentences)]
    suspects = [*filter(_may_revoke_or_misspell, rowless_sentences)]
    suspects += filter(_may_change_list, sentences)
    doubts += (
        f"có thể chưa đọc hết câu «{printable_excerpt(sentence.text)}»" for sentence in suspects
    )
    unread_names = [
        units[code]
        for code, sentence in _unread_units(sentences, prose, subject, finder)
        if sentence.is_operative or rowless_sentences
    ]
    if unread_names:  # "the document also names …"
        doubts.append(f"văn bản còn nêu {', '.join(dict.fromkeys(unread_names))}")
    return [*dict.fromkeys(doubts)], _offered_names(sentences, subject, finder)


def _sentences(
    prose: Prose, subject: ListKind, finder: UnitFinder
) -> tuple[list[_Sentence], set[ProseRow]]:
    """Split the text into sentences; also return the rows not found in their paragraphs."""
    rows = defaultdict[int, list[ProseRow]](list)
    for row in prose.rows:
        rows[row.paragraph].append(row)
    sentences: list[_Sentence] = []
    unplaced_rows: set[ProseRow] = set()
    for number, text in prose.paragraphs.items():
        marker, first = _MARKER.match(text), rows[number][:1]
        is_of_person = first and all(row.is_person for row in rows[number])
        if marker and is_of_person and text.startswith(first[0].name, marker.end()):
            continue  # the unit in a person's item is their workplace
        tokens, starts = tokens_of(text), [0, *(end.end() for end in _SENTENCE_END.finditer(text))]
        new_sentences = []
        for start, end in pairwise([*starts, len(text)]):
            values = VALUE_WORDS[subject].finditer(text, start, end)
            new_sentences.append(
                _Sentence(number, start, text[start:end], [Token(v[0], *v.span()) for v in values])
            )
        for mention in finder.mentions(tokens):
            new_sentences[bisect_right(starts, mention.start) - 1].mentions.append(mention)
        for row, span in _locate_rows([row for row in rows[number] if not row.is_person], tokens):
            if span:
                placed_row = _PlacedRow(*span, row, finder.unit_of(row.name))
                new_sentences[bisect_right(starts, span[0]) - 1].rows.append(placed_row)
            else:
                unplaced_rows.add(row)
        sentences += new_sentences
    for sentence in sentences:
        sentence.rows.sort(key=lambda entry: entry.start)
    return sentences, unplaced_rows


# An item of a list may omit the first words of its row's name. So names are matched backwards from
# their last word, searching first after the previous row's match (`cursor`), and then before it.
def _locate_rows(
    rows: Sequence[ProseRow], tokens: Sequence[Token]
) -> Iterator[tuple[ProseRow, tuple[int, int] | None]]:
    """Yield each row with the span of its name, or None; in a list, the name's end is enough."""
    words = [token.text.lower() for token in tokens]
    indexes_by_word = defaultdict[str, list[int]](list)
    for index, word in enumerate(words):
        if index or not word.isdigit():  # not the number of an item
            indexes_by_word[word].append(index)
    cursor = 0
    for row in rows:
        name, span = [token.text.lower() for token in tokens_of(row.name)], None
        ends = indexes_by_word[name[-1]] if name else []
        later = bisect_left(ends, cursor)
        for last in (*ends[later : later + _MOST_TRIES], *ends[: min(later, _MOST_TRIES)]):
            matched_words = 1
            while (
                matched_words < len(name)
                and matched_words <= last
                and words[last - matched_words] == name[-matched_words - 1]
            ):
                matched_words += 1
            is_item = matched_words > last or words[last - matched_words] in _BEFORE_NAME
            runs_on = any(token.text.istitle() for token in tokens[last + 1 : last + 2])
            if matched_words == len(name) or (is_item and not runs_on):
                span, cursor = (tokens[last - matched_words + 1].start, tokens[last].end), last + 1
                break
        yield row, span


def _mark_operative(sentences: Sequence[_Sentence], prose: Prose, subject: ListKind) -> None:
    """Mark the preamble, the recipients and sentences on other business as not operative."""
    articles = (number for number, text in prose.paragraphs.items() if _ARTICLE.match(text))
    first_article, has_begun, is_recipient = next(articles, 0), False, False
    for sentence in sentences:
        text = prose.paragraphs[sentence.paragraph]
        is_cited = sentence.paragraph < first_article and _CITATION.match(text[:20])
        is_title = _HEADING.match(text[:20]) or (not has_begun and sentence.text.isupper())
        if (is_cited or is_title) and not sentence.rows:
            sentence.values = []
        is_recipient = text.startswith("Nơi nhận") or (is_recipient and text.startswith("-"))
        has_row_or_value = bool(sentence.rows or sentence.values)
        has_begun |= has_row_or_value
        # Reprimands begin with an account of the facts, and conclusions with disputed points.
        is_account = subject == "reprimands" and not _MARKER.match(text[:20])
        is_account |= subject == "proposals" and bool(_ON_POINTS.search(sentence.text))
        is_preamble = not has_begun and (is_cited or is_title or is_account)
        is_other = is_preamble or is_recipient or _OTHER_BUSINESS.search(sentence.text)
        sentence.is_operative = has_row_or_value or not is_other


def _is_same(value: str, other: str) -> bool:
    """Return whether one value begins the other, as «Giấy khen» does «Giấy khen của Chủ tịch»."""
    short, long = sorted((f"{spelling(value)} ", f"{spelling(other)} "), key=len)
    return long.startswith(short)


def _without_rows(sentences: Sequence[_Sentence]) -> Iterator[_Sentence]:
    """Yield the sentences that state a value which no row accounts for, there or just below."""
    below = list[ProseRow]()
    for sentence in reversed(sentences):
        row_values = {entry.row.value for entry in sentence.rows} or {row.value for row in below}
        spelt = {spelling(value) for value in row_values}
        stated_values = (v.text for v in sentence.values if spelling(v.text) not in spelt)
        is_covered = all(any(_is_same(text, v) for v in row_values) for text in stated_values)
        is_alone = sentence.values and not sentence.rows and sentence.text.rstrip().endswith(".")
        if not is_covered or (is_alone and not COUNT.search(sentence.text)):
            yield sentence
        below = [entry.row for entry in sentence.rows[:1]] or below


def _may_revoke_or_misspell(sentence: _Sentence) -> bool:
    """Return whether a sentence denies something of a known unit, or has only unknown names."""
    pattern = DENIED if sentence.mentions else PROPER_NAME
    return bool(pattern.search(sentence.text))


def _may_change_list(sentence: _Sentence) -> bool:
    """Return whether a sentence without rows is an item with a name, or qualifies who is head."""
    if sentence.rows or not sentence.is_operative:
        return False
    text = _MARKER.sub("", sentence.text, 1) if _MARKER.match(sentence.text) else ""
    is_item = is_name(text) and not leading_names(text).tail and not sentence.mentions
    return is_item or bool(_OTHER_HEAD.match(sentence.text))


def _unread_units(
    sentences: Sequence[_Sentence], prose: Prose, subject: ListKind, finder: UnitFinder
) -> Iterator[tuple[str, _Sentence]]:
    """Yield the code of each unit that a sentence names without giving it a row."""
    values_by_unit = defaultdict[str | None, list[str]](list)
    for row in prose.rows:
        values_by_unit[None if row.is_person else finder.unit_of(row.name)].append(row.value)
    for sentence in sentences:
        row_ends = {(entry.end, entry.unit) for entry in sentence.rows}
        # Members are named again as heads, and reprimanded units in the account of the facts.
        may_repeat = subject in {"units", "reprimands"} or not sentence.is_operative
        for start, end, codes in sentence.mentions:
            unit_values = [value for code in codes for value in values_by_unit[code]]
            is_item = len(sentence.text) - (end - start) <= len("100. UBND ;")  # just the name
            is_same = all(
                any(_is_same(token.text, value) for value in unit_values)
                for token in sentence.values
            )
            is_repeated = may_repeat and unit_values and is_same and not is_item
            if not (is_repeated or any((end, code) in row_ends for code in codes)):
                yield from ((code, sentence) for code in codes)


def _offered_names(
    sentences: Sequence[_Sentence], subject: ListKind, finder: UnitFinder
) -> list[OfferedName]:
    """Return the names that a person can tick: rows, mentioned units, and a blank per value."""
    offers: list[OfferedName] = []
    seen_keys = {entry.unit for s in sentences for entry in s.rows}
    clause = ""
    values: list[str] = []
    all_values: dict[str, str] = {}
    for paragraph, group in groupby(sentences, lambda sentence: sentence.paragraph):
        paragraph_sentences = [*group]
        rows = [entry for sentence in paragraph_sentences for entry in sentence.rows]
        clause = (
            " ".join(sentence.text for sentence in paragraph_sentences if sentence.values) or clause
        )
        row_values = [*dict.fromkeys(entry.row.value for entry in rows)]
        stated_values = (
            token.text[0].upper() + token.text[1:]
            for sentence in paragraph_sentences
            for token in sentence.values
        )
        values = [
            *row_values,
            *(text for text in stated_values if not any(_is_same(text, r) for r in row_values)),
        ] or values
        all_values |= dict.fromkeys(values, clause)
        names: dict[str, tuple[int, str, ProseRow | None]] = {}
        for sentence in paragraph_sentences:
            for mention in sentence.mentions:
                for code in mention.codes:
                    if sentence.values or rows or code not in seen_keys:
                        names[code] = mention.start, finder.units[code], None
        for start, _, row, unit in rows:
            # An unknown name around a unit's was cut wrongly, unless the list makes new units.
            if unit or subject == "units" or not any(finder.mentions(tokens_of(row.name))):
                names[unit or row.name] = start, row.name, row
        seen_keys.update(names)
        for key, (_, name, source) in sorted(names.items(), key=lambda item: item[1][0]):
            offers.append(OfferedName(name, key in finder.units, source, paragraph, clause, values))
    blank = OfferedName("", is_known=False, row=None, paragraph=None, clause="", values=())
    return offers + [blank._replace(clause=c, values=[value]) for value, c in all_values.items()]


def _wrong_counts(sentences: Sequence[_Sentence], prose: Prose) -> Iterator[str]:
    """Yield a doubt for each stated count, such as «03 đơn vị», that the rows do not match."""
    total = sum(not row.is_person for row in prose.rows)
    by_value = Counter(row.value for row in prose.rows if not row.is_person)
    # A count often introduces the list under it, so walk upwards. `below` counts the rows passed
    # since the last sentence that stated a value; `value_below` is the nearest row's value.
    below, value_below, doubts = 0, "", list[str]()
    for sentence in reversed(sentences):
        row_count = len(sentence.rows)
        is_list = sentence.rows or sentence.values or sentence.text.endswith(":")
        matches = [*COUNT.finditer(sentence.text)] if is_list and sentence.is_operative else []
        matches = [match for match in matches if not _ATTENDANCE.search(match[0])]
        counts = [int(match[1]) for match in matches] or [0]
        first, *subcounts = counts
        if row_count:
            # As in «05 đơn vị, gồm 02 trường và 03 thôn» (5 units: 2 schools and 3 villages).
            is_broken_down = len(subcounts) > 1 and sum(subcounts) == row_count
            counts_own_rows = is_broken_down and first in {row_count, total}
            fits = sum(counts) in {row_count, row_count + below} or counts_own_rows
        else:
            counts_list_below = first in {0, below} or sum(counts) == below
            counts_later_lists = not below and first in {total, by_value[value_below]}
            counts_all_rows = not sentence.values and first == total
            fits = counts_list_below or counts_later_lists or counts_all_rows
        if matches and not fits:
            stated_counts = ", ".join(f"«{match[0]}»" for match in matches)
            # "The document says …, but … were read."
            doubts.append(f"văn bản ghi {stated_counts}, đọc được {row_count or below}")
        below = 0 if sentence.values else below + row_count
        value_below = sentence.rows[0].row.value if row_count else value_below
    yield from reversed(doubts)


def _has_second_name(sentence: _Sentence) -> bool:
    """Return whether a list item reads «A, B», where B may be A's parent and not a second name."""
    marker = None if sentence.start or sentence.values else _MARKER.match(sentence.text)
    if not marker or ":" in sentence.part(0, sentence.rows[0].start):
        return False
    return any(sentence.part(a.end, b.start).strip() == "," for a, b in pairwise(sentence.rows))


def _gives_one_thing(sentence: _Sentence) -> bool:
    """Return whether each part between semicolons states only its rows' value, unconditionally."""
    ends = [sentence.start + mark.start() for mark in re.finditer(";", sentence.text)]
    values_by_part = defaultdict[int, set[str]](set)
    for value in sentence.values:
        values_by_part[bisect_left(ends, value.start)].add(value.text)
    before = sentence.part(sentence.start, sentence.rows[0].start)
    is_afterthought = sentence.start and not (
        values_by_part or _MARKER.match(before) or ":" in before
    )
    if _EXCEPTION.search(sentence.text) or is_afterthought:
        return False
    return all(
        _is_same(value, entry.row.value)
        for entry in sentence.rows
        for value in values_by_part[bisect_left(ends, entry.start)]
    )


def _has_whole_names(sentence: _Sentence, subject: ListKind) -> bool:
    """Return whether each name that the ledger lacks is one name, written out in full."""
    previous_kind = ""
    for start, end, row, unit in sentence.rows:
        text = sentence.part(start, end)
        kind = row.name.split()[0].lower()
        if not unit and spelling(text) != spelling(row.name):
            return False
        if not unit and subject == "units":  # other lists ask about each unknown name anyway
            is_alone = len(sentence.rows) == 1 and not sentence.values
            may_be_several = re.search(r",|\bcác\b", text) or (" và " in text and not is_alone)
            # In «UBND xã Một, xã Hai» the second name may be a unit, a part of one, or an address.
            may_go_on = text[0].islower() and previous_kind not in {"", kind}
            is_cut = not _AFTER_NEW_NAME.match(sentence.text, end - sentence.start)
            if may_be_several or may_go_on or is_cut or not is_name(text):
                return False
        previous_kind = kind
    return True


def _is_plain(sentence: _Sentence) -> bool:
    """Return whether names with the same value form a simple list, with no unread continuation."""
    rows, end = sentence.rows, sentence.start + len(sentence.text)
    before = sentence.part(sentence.start, rows[0].start) if rows else ""
    if before.count("(") > before.count(")"):
        return False
    # Both are about the current run of rows with one value.
    separators, last_separator = set[str](), ""
    for next_index, entry in enumerate(rows, 1):
        following = rows[next_index] if next_index < len(rows) else None
        gap = _ASIDE.sub("", sentence.part(entry.end, following.start if following else end))
        gap = " ".join(f"|{gap}|".split())[1:-1]  # collapse spaces, but keep one at either end
        if following and following.row.value == entry.row.value:
            last_separator = gap.strip()
            separators.add(last_separator)
            # In «unknown name, known unit», the unit may be the parent of the first name.
            may_be_parent = last_separator == "," and following.unit and not entry.unit
            if may_be_parent or {",", ";"} <= separators or not _BETWEEN.fullmatch(gap):
                return False
            continue
        # After a bare comma the last name may be the subject of a new clause.
        is_subject = last_separator == "," and not _OF_ALL.match(gap)
        if is_subject or (not following and _GOES_ON.match(gap)):
            return False
        separators, last_separator = set(), ""
    return True
