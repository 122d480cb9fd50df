"""Find in the prose of a cluster's minutes whom it nominates (suy tôn), and for which award.

The award stands before the names, after them, or in a heading above a list. What is found only
presets the answers of the minutes' form.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple
from unicodedata import normalize

from ledger.tables.cells import words
from ledger.tables.headings import plain
from ledger.tables.names import is_collective, unit_named, units_mentioned
from ledger.tables.proposals import award_named, says_more
from ledger.tables.sheets import Sheet

_KINDS = r"cờ thi đua|(?<=tặng )cờ|(?<=nhận )cờ|(?:bằng|giấy) khen|huân chương|tập thể lao động"
_GIVER = r"(?:(?! (?:cho|đối với|gồm|là|và|thuộc về|đơn vị|tập thể)\b| [-–])[^:,;()“”\"«»])*"
"""The rest of an award's name, such as «của UBND tỉnh»."""
_MARK = re.compile(r"^(?:[-+*•–] ?|(?:\d{1,2}(?:\.\d{1,2})*|[IVX]+|[a-zđ])[.)/] ?)+")
_SENTENCE = re.compile(r"(?<!TP)(?<!Tp)\.(?:/\.|\s+|$)")
_NOMINATES = re.compile(
    r"(?i)\b(?:suy tôn|bình (?:xét|chọn|bầu)|bầu chọn|(?:đề nghị|đề xuất|trình|nhất trí|thống nhất)"
    r"\b.*\b(?:tặng|nhận|khen thưởng|xét)|đề nghị|đề xuất)\b"
)
_ANY_AWARD = re.compile(r"(?i)\b(?:suy tôn|đề (?:nghị|xuất)(?: xét)? khen thưởng)\b")
_DISSENTS = re.compile(r"(?i)\b(?:(?:không|chưa) (?:nhất trí|đồng ý)|kiến nghị|bảo lưu)\b")
_HONOURS = re.compile(r"(?i)\bsuy tôn\b")
_REWARDS = re.compile(rf"(?i)\b(?:khen thưởng|danh hiệu|{_KINDS})\b")
_ASKED_OF = re.compile(r"(?i).*\b(?:đề nghị|trình) ((?:chủ tịch|ubnd|[ủu]\w+ ban|thủ tướng|bộ) .+?)"
    r",? (?:xem xét,? |xét |quyết định )*tặng(?: thưởng)?[ \d]*")  # fmt: skip
_OTHER_MATTER = re.compile(
    r"(?i)\b(?:(?:cộng|trừ|tính)(?: \w+)?(?: [\d,]+)? điểm|điểm thưởng|năm (?:trước|ngoái)"
    r"|đã (?:được|nhận)|(?:làm|là) (?:cụm|khối) (?:trưởng|phó)|cá nhân(?! và))\b"
)
_DENIED = re.compile(
    r"(?i)\b(?:không|chưa) (?:được|đề nghị|xét|tặng|đạt|đủ|suy tôn|nhất trí|thống nhất|đồng ý)\b"
)
_PERSON = re.compile(r"(?i)(?:^|[,;:] ?|\b(?:cho|với|và) )(?:ông|bà|đồng chí|đ/c) [^;]*")
_BEFORE_NAMES = re.compile(
    r"(?i)^(?:\W|(?:cho|đối với|gồm có|gồm|là|và|thuộc về|các|đơn vị|tập thể|có tên|sau đây|sau"
    r"|như|\d+(?= đơn vị| tập thể|\W*$))\b)*"
)
_AFTER_NAME = re.compile(r"(?i):| [-–] | (?:vì|do|với|đạt|được|nhận|đã|có|xếp|dẫn đầu)\b")
_TELLS = re.compile(
    r"(?i)\b(?:hội nghị|cuộc họp|biên bản|đề nghị|giới thiệu|làm|là|giao|nhất trí|thống nhất"
    r"|phát biểu|ý kiến|thư ký|chủ trì|không|sẽ|báo cáo|trách nhiệm)\b"
)
"""Words of a sentence, which no name in a list has."""
_COUNT = re.compile(
    r"(?i)(?<![/\d])(\d{1,2}) (?:đơn vị|tập thể)(?! (?:nhất trí|đồng ý|tán thành|có mặt|dự))"
    r"|^\W*\((\d{1,2})\)"
)
_VOTES = re.compile(r"(?<![/\d])(\d{1,2}) ?/ ?(\d{1,2})(?![/\d])")
_BRACKETS = re.compile(r"\([^()]*\)")


class Nominee(NamedTuple):
    """A name in the minutes. `unit` is empty if it is no member's, `level` if that is not clear."""

    name: str
    unit: str
    level: str
    says: str
    """The words that name it."""

    @property
    def is_for_award(self) -> bool:
        """Tell whether its words speak of a reward; a bare «suy tôn» may be only an honour."""
        return not _HONOURS.search(self.says) or bool(_REWARDS.search(self.says))


@dataclass
class NomineeList:
    """The names under one award, and how many the minutes say they are."""

    award: str
    level: str
    count: int | None = None
    nominees: list[Nominee] = field(default_factory=list)


def paragraphs_of(sheets: Iterable[Sheet]) -> Iterator[str]:
    """Yield the paragraphs of a paper, headings in capitals too; a table's row is an empty one."""
    for row in (row for sheet in sheets if not sheet.hidden for row in sheet.rows):
        texts = [*filter(None, map(words, row.cells or ()))]
        lines = normalize("NFC", texts[0]).split("\n") if len(texts) == 1 else [""] * bool(texts)
        yield from (" ".join(line.split()) for line in lines)


def nominees_in(
    paragraphs: Iterable[str], units: Mapping[str, str], awards: Mapping[str, str]
) -> list[NomineeList]:
    """Return the lists of nominees in some minutes.

    >>> units, awards = {"A": "Thôn Đông", "B": "Thôn Đoài"}, {"GK": "Giấy khen"}
    >>> (one,) = nominees_in(["Đề nghị tặng Giấy khen cho:", "1. Thôn Đoài."], units, awards)
    >>> [(nominee.unit, nominee.level) for nominee in one.nominees]
    [('B', 'GK')]
    """
    reader = _Reader(units, awards)
    for paragraph in paragraphs:
        sentences = [*filter(None, _SENTENCE.split(_MARK.sub("", paragraph)))]
        for sentence in sentences or [""]:
            reader.read(sentence.strip(" ;"))
    return [one for one in reader.lists if one.nominees or one.count]


class _Reader:
    """Reads sentence by sentence; a list stays open while only names follow."""

    def __init__(self, units: Mapping[str, str], awards: Mapping[str, str]) -> None:
        self._units, self._awards = units, awards
        own = (re.escape(name.partition(" của ")[0]) for name in awards.values())
        self._award = re.compile(rf"(?i)\b((?:{'|'.join((*own, _KINDS))})\b{_GIVER})")
        self.lists: list[NomineeList] = []
        self._open: NomineeList | None = None

    def read(self, sentence: str) -> None:
        if self._award.search(sentence) or _ANY_AWARD.search(sentence):
            # A part without an award goes on with the names of the part before it.
            first, *others = sentence.split(";")
            clauses = [first]
            for part in others:
                is_new = self._award.search(part) or _DENIED.search(part)
                clauses[-1:] = [clauses[-1], part] if is_new else [f"{clauses[-1]};{part}"]
            is_decided = bool(_NOMINATES.search(first))
            for clause in clauses:
                self._read_awards(_MARK.sub("", clause.strip()), is_decided=is_decided)
        elif self._open and self._is_list(sentence) and self._goes_on(self._open, sentence):
            self._add(self._open, sentence, sentence)
        else:
            self._open = None

    def _goes_on(self, listed: NomineeList, sentence: str) -> bool:
        """Tell whether a sentence adds to a list: any item below a heading, else bare names."""
        if not any(
            self._award.search(n.says) or _ANY_AWARD.search(n.says) for n in listed.nominees
        ):
            return not _DISSENTS.search(sentence)
        return all(unit_named(name.strip(), self._units) for name in re.split("[,;]", sentence))

    def _is_list(self, sentence: str) -> bool:
        """Tell whether a sentence begins with a name, and is no statement about it."""
        first = re.split("[,;]", _AFTER_NAME.split(_names_in(sentence))[0])[0].strip()
        said = _BRACKETS.sub("", _DENIED.sub("", sentence))
        if _OTHER_MATTER.search(said) or _TELLS.search(re.split(r":| [-–] ", said)[0]):
            return False
        return _is_name(first) or bool(self._mentioned(first))

    def _read_awards(self, clause: str, *, is_decided: bool) -> None:
        self._open, (before, *parts) = None, self._award.split(clause)
        if _OTHER_MATTER.search(_BRACKETS.sub("", clause)):
            return
        if not parts:
            if verb := _ANY_AWARD.search(clause):
                self._read_unnamed(clause, clause[verb.end() :])
            return
        awards, tails = parts[::2], parts[1::2]
        for n in reversed(range(len(tails) - 1)):  # «Cờ thi đua và Bằng khen cho …»
            tails[n] = tails[n + 1] if tails[n].strip() == "và" else tails[n]
        lead = re.sub(r"(?i)danh hiệu|tặng|thưởng|về|đối với|[\W\d]", "", before)
        is_row = self._is_list(before) and before.rstrip().endswith((":", "-", "–"))
        if lead and not (is_decided or is_row or _NOMINATES.search(before)):
            return
        asked_of = _ASKED_OF.fullmatch(before)
        named_first = set() if asked_of else self._mentioned(before)
        is_after = bool(named_first) and not self._mentioned(tails[-1])
        # «Thôn Đông đề nghị tặng …» may be only that member's wish.
        subject = _NOMINATES.split(before)[0]
        is_wish = bool(self._mentioned(subject)) and not (is_row or subject.endswith("được "))
        if _DENIED.search(before) and not any(map(self._mentioned, tails[1:])):
            return
        for award, names in zip(awards, [before, *tails] if is_after else tails, strict=False):
            whose = f" của {asked_of[1]}" if asked_of and " của " not in award else ""
            level = "" if is_wish or _DENIED.search(before) else self._level(award + whose)
            count = _count(names) or (None if tails[1:] else _count(f"{before} đơn vị"))
            self._open = NomineeList(award.strip(), level, count)
            self.lists.append(self._open)
            self._add(self._open, _after_verb(names) if is_after else names, clause)
        self._open = None if is_after else self._open

    def _read_unnamed(self, clause: str, names: str) -> None:
        """Read a nomination that names no award, or the heading above those that do."""
        if not _DENIED.search(clause):
            self._open = NomineeList("", "")
            self.lists.append(self._open)
            self._add(self._open, names if self._mentioned(names) else "", clause)

    def _level(self, award: str) -> str:
        written = re.sub(r"(?i)^cờ(?! thi đua)", "Cờ thi đua", award)
        level = award_named(written, awards=self._awards)
        is_others = level and " của " in written and says_more(written, self._awards[level])
        return "" if is_others or not level else level

    def _mentioned(self, text: str) -> set[str]:
        return units_mentioned(_PERSON.sub("", _BRACKETS.sub(" ", text)), self._units)

    def _add(self, to: NomineeList, text: str, says: str) -> None:
        """Add the names in some words; one with too few votes, or a denial, is not clear."""
        lost = any(2 * int(got) <= int(of) for got, of in _VOTES.findall(text))
        level = "" if lost or _DENIED.search(text) else to.level
        names = _names_in(text)
        found = self._mentioned(names)
        to.nominees += (Nominee(n, u, level, says) for u, n in self._units.items() if u in found)
        known = [plain(self._units[unit]) for unit in found]
        for item in re.split(r"[,;]| và ", names):
            name = _AFTER_NAME.split(_BEFORE_NAMES.sub("", item))[0].strip(" .")
            is_part = any(plain(name) in whole for whole in known)  # of a name with «và»
            if _is_name(name) and not (is_part or self._mentioned(item)):
                to.nominees.append(Nominee(name, "", level, says))


def _names_in(text: str) -> str:
    """Return words without brackets, persons, and what leads up to the first name."""
    return _BEFORE_NAMES.sub("", _PERSON.sub("", _BRACKETS.sub(" ", text)))


def _after_verb(text: str) -> str:
    """Return what follows «suy tôn» or «đề nghị», unless the names stand before that."""
    last = re.split(r"(?i)\b(?:suy tôn|đề nghị|đề xuất|bình (?:xét|chọn|bầu))\b", text)[-1]
    return last if any(map(str.isupper, last)) else text


def _is_name(text: str) -> bool:
    """Tell whether some words look like the name of a body."""
    *first, last = text.split() or [""]
    is_proper = last[:1].isupper() or (last.isdigit() and last[:2] != "20")
    begins = is_collective(text) or text[:1].isupper()
    return bool(first) and is_proper and begins and not (_TELLS.search(text) or text.isupper())


def _count(text: str) -> int | None:
    return next((int(one or other) for one, other in _COUNT.findall(" ".join(text.split()))), None)
