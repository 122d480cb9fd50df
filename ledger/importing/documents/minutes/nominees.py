"""Find in the text of a cluster's minutes which units it nominates (suy tôn), for which award.

The award may come before the names, after them, or in a heading above a list, as in «Đề nghị
tặng Giấy khen cho: 1. Thôn Đoài». The result only sets the default answers of the minutes'
form. Only names joined by separators count as a list. Any other unit in the sentence gets an
empty `level` (award code), so the form asks about it.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from textwrap import shorten
from typing import NamedTuple
from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.tables.cells import words
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import plain
from ledger.tables.proposals import award_named, says_more
from ledger.tables.scores.row_reasons import begins_as_body
from ledger.text.names import is_collective, unit_named, units_mentioned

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
_PERSON = re.compile(
    r"(?i)(?:^|[,;:] ?|\b(?:cho|với|và) )(?:ông|bà|đồng chí|đ/c) (?:(?! và )[^;])*"
)
_AND_PERSONS = re.compile(r"(?i)(?<=tập thể| đơn vị)(?:,| và) (?:\d+ |các )?cá nhân")
_BEFORE_NAMES = re.compile(
    r"(?i)^(?:\W|(?:cho|đối với|gồm có|gồm|là|và|thuộc về|các|đơn vị|tập thể|có tên|sau đây|sau"
    r"|như|\d+(?= đơn vị| tập thể|\W*$))\b)*"
)
_AFTER_NAME = re.compile(
    r"(?i):| [-–] | (?:vì|do|với|đạt|được|nhận|đã|có|xếp|là|dẫn đầu|thay cho)\b"
)
_SEPARATOR = re.compile(r"([,;]| và )")
_FIGURES = re.compile(
    r"(?i)(?: ?[,:–-])?(?: (?:đơn vị|đã|được|đạt|với|có|tổng|số)){0,4}"
    r" (?:\d[\d,./]{0,8} (?:điểm|phiếu(?: nhất trí| tán thành| đồng ý)?)|xếp (?:thứ|hạng) \w+"
    r"|năm (?:học )?20\d\d(?: ?[-–] ?20\d\d)?|theo quy định)\b"
)
"""What may stand beside a name in a list: its points, votes, rank or year."""
_LEAD_IN = re.compile(r"(?i):|\b(?:gồm|là|cán bộ(?: và nhân dân)?)\b")
_EXCEPTS = re.compile(r"(?i)\b(?:cá nhân|trừ|thay|riêng|giao|hơn|rút)\b")
_PRAISE = re.compile(
    r"(?i) (?:(?:vì|do|đã|có|đạt|nhiều) ){1,4}(?:thành tích|điểm cao|hoàn thành (?:tốt|xuất sắc))"
)
_WITHDRAWN = re.compile(r"(?i)\b(?:rút|bị loại|hoặc|nếu)\b")
_RECEIVES = re.compile(r"(?i)(?: (?:được|đề nghị|xét|nhận|tặng|thưởng|danh hiệu)){1,6}\W*$")
_ASKS_TO_GIVE = re.compile(r"(?i)\b(?:đề nghị|đề xuất)\b.*\btặng\b")
_LONGEST = 600
"""How many characters of a sentence are parsed, because the patterns take superlinear time."""
_PARTS_OF_NAME = 3
"""The most parts that separators can split one name into: «Sở Văn hóa, Thể thao và Du lịch»."""
_TELLS = re.compile(
    r"(?i)\b(?:hội nghị|cuộc họp|biên bản|đề nghị|giới thiệu|làm|là|giao|nhất trí|thống nhất"
    r"|phát biểu|ý kiến|thư ký|chủ trì|không|sẽ|báo cáo|trách nhiệm)\b"
)
"""Words that show a text to be a statement rather than a name."""
_COUNT = re.compile(
    r"(?i)(?<![/\d])(\d{1,2}) (?:đơn vị|tập thể)(?! (?:nhất trí|đồng ý|tán thành|có mặt|dự))"
    r"|^\W*\((\d{1,2})\)"
)
_VOTES = re.compile(r"(?<![/\d])(\d{1,2}) ?/ ?(\d{1,2})(?![/\d])")
_BRACKETS = re.compile(r"\([^()]*\)")


class Nominee(NamedTuple):
    """A name found in the minutes.

    `unit` is empty if the name matches no member; `level` is empty if the award is unclear.
    """

    name: str
    unit: str
    level: str
    says: str
    """The quotation from the minutes that contains the name."""

    @property
    def is_for_award(self) -> bool:
        """Return whether its words speak of a reward; a bare «suy tôn» may be only an honour."""
        return not _HONOURS.search(self.says) or bool(_REWARDS.search(self.says))


@dataclass
class NomineeList:
    """The names under one award, and how many the minutes say they are."""

    award: str
    level: str
    count: int | None = None
    nominees: list[Nominee] = field(default_factory=list)


def paragraphs_of(sheets: Iterable[Sheet]) -> Iterator[str]:
    """Yield a document's paragraphs, including headings; a table row yields an empty string."""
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
    return [listing for listing in reader.lists if listing.nominees or listing.count]


class _Reader:
    """Reads sentence by sentence; a list stays open while only names follow."""

    def __init__(self, units: Mapping[str, str], awards: Mapping[str, str]) -> None:
        self._units, self._awards = units, awards
        award_names = (re.escape(name.partition(" của ")[0]) for name in awards.values())
        self._award = re.compile(rf"(?i)\b((?:{'|'.join((*award_names, _KINDS))})\b{_GIVER})")
        self.lists: list[NomineeList] = []
        self._open: NomineeList | None = None

    def read(self, sentence: str) -> None:
        if self._award.search(sentence, _LONGEST) or _ANY_AWARD.search(sentence, _LONGEST):
            self._open = None
            self._add(self._begin_unclear_list(), sentence, sentence)
        elif self._award.search(sentence) or _ANY_AWARD.search(sentence):
            # A part without an award goes on with the names of the part before it.
            first, *others = sentence.split(";")
            clauses = [[first]]
            for part in others:
                if self._award.search(part) or _DENIED.search(part):
                    clauses.append([])
                clauses[-1].append(part)
            is_decided = bool(_NOMINATES.search(first[:_LONGEST]))
            for clause in map(";".join, clauses):
                self._read_awards(_MARK.sub("", clause.strip()), is_decided=is_decided)
        elif self._open and self._is_list(sentence) and self._goes_on(self._open, sentence):
            self._add(self._open, sentence, sentence)
        elif not sentence.casefold().startswith("tập thể") or _names_in(sentence):
            self._open = None

    def _goes_on(self, listing: NomineeList, sentence: str) -> bool:
        """Return whether a sentence continues an open list of nominees.

        If no nominee's own sentence mentions an award, the list stands below a heading that
        does, and anything but an objection continues it. Otherwise the sentence must consist
        only of names of units.
        """
        if not any(
            self._award.search(nominee.says) or _ANY_AWARD.search(nominee.says)
            for nominee in listing.nominees
        ):
            return not _DISSENTS.search(sentence)
        return all(unit_named(name.strip(), self._units) for name in re.split("[,;]", sentence))

    def _is_list(self, sentence: str) -> bool:
        """Return whether a sentence begins with a name, and is no statement about it."""
        first = re.split("[,;]", _AFTER_NAME.split(_names_in(sentence))[0])[0].strip()
        text = _BRACKETS.sub("", _DENIED.sub("", sentence))
        text = re.split(", đơn vị | vì ", _FIGURES.sub("", text))[0]
        if _OTHER_MATTER.search(text) or _TELLS.search(re.split(r":| [-–] ", text)[0]):
            return False
        return _is_name(first) or bool(self._units_in(first))

    def _read_awards(self, clause: str, *, is_decided: bool) -> None:
        """Pair each award in a clause with the names before or after it, and add those lists.

        `is_decided` is whether the sentence opens with a verb of nominating.
        """
        text = _AND_PERSONS.sub("", clause)
        self._open, (before, *parts) = None, self._award.split(text)
        if self._is_other_matter(text):
            return
        if not parts:
            if verb := _ANY_AWARD.search(text):
                self._read_unnamed(clause, text[verb.end() :])
            return
        awards, tails = parts[::2], parts[1::2]
        for index in reversed(range(len(tails) - 1)):  # «Cờ thi đua và Bằng khen cho …»
            tails[index] = tails[index + 1] if tails[index].strip() == "và" else tails[index]
        lead = re.sub(r"(?i)danh hiệu|tặng|thưởng|về|đối với|[\W\d]", "", before)
        is_row = self._is_list(before) and before.rstrip().endswith((":", "-", "–"))
        is_decided = is_decided or bool(_NOMINATES.search(before))
        if lead and not (is_decided or is_row):
            return
        if _DENIED.search(before) and not any(map(self._units_in, tails[1:])):
            return
        asked_of = _ASKED_OF.fullmatch(before)
        front = before[: asked_of.start(1)] if asked_of else before
        is_after = bool(self._units_in(front)) and not self._units_in(tails[-1])
        # «Thôn Đông đề nghị tặng …» may be only that member's wish.
        subject = _NOMINATES.split(before)[0]
        is_wish = bool(self._units_in(subject)) and not (is_row or subject.endswith("được "))
        doubtful = _FIGURES.sub("", _BRACKETS.sub("", before if is_decided else text))
        is_unclear = is_wish or _DENIED.search(before) or _OTHER_MATTER.search(doubtful)
        if is_after:
            lists = [_RECEIVES.sub("", self._after_verb(part)) for part in (front, *tails[:-1])]
        else:
            lists = self._with_receivers(tails)
        first = len(self.lists)
        for award, names in zip(awards, lists, strict=True):
            giver = f" của {asked_of[1]}" if asked_of and " của " not in award else ""
            level = "" if is_unclear else self._level(award + giver)
            count = _count(names) or (None if tails[1:] else _count(f"{before} đơn vị"))
            self._open = NomineeList(award.strip(), level, count)
            self.lists.append(self._open)
            self._add(self._open, names, clause)
        self._open = None if is_after else self._open
        award_names = (award.partition(" của ")[0] for award in awards)
        other_units = self._units_in("; ".join(("" if is_wish else front, *award_names, *tails)))
        other_units -= {
            nominee.unit for listing in self.lists[first:] for nominee in listing.nominees
        }
        self._begin_unclear_list().nominees += self._members(other_units, "", clause)

    def _is_other_matter(self, clause: str) -> bool:
        """Return whether a clause is only about points, posts or persons."""
        text = _BRACKETS.sub("", clause)
        if not (matter := _OTHER_MATTER.search(text)):
            return False
        head, rest = text[: matter.start()], text[matter.end() : _LONGEST]
        if not (award := self._award.search(head) or re.search("(?i)khen thưởng", head)):
            return not (_ASKS_TO_GIVE.search(rest) and "cá nhân" not in text.casefold())
        is_given = re.search(r"(?i)\b(?:suy tôn|tặng)\b", head)
        return not self._units_in(head if is_given else head[award.end() :])

    def _with_receivers(self, tails: list[str]) -> list[str]:
        """Return each award's names; in «Cờ cho A, B nhận Giấy khen», B is the second award's."""
        lists = [*tails]
        for index, tail in enumerate(tails[:-1]):
            names = _RECEIVES.sub("", tail)
            if tail[len(names) :].startswith((" nhận", " được")) and not self._units_in(
                tails[index + 1]
            ):
                # Where the first list ends is clear only at its first name.
                first, *others = names.split(",")
                if others and self._units_in(others[-1]):
                    lists[index], lists[index + 1] = first, "" if others[1:] else others[0]
        return lists

    def _after_verb(self, text: str) -> str:
        """Return the last part that names a unit, between verbs such as «suy tôn» and «đề nghị»."""
        parts = re.split(
            r"(?i)\b(?:suy tôn|nhất trí|đề nghị|đề xuất|bình (?:xét|chọn|bầu))\b", text
        )
        return next(filter(self._units_in, reversed(parts)), parts[-1])

    def _read_unnamed(self, clause: str, names: str) -> None:
        """Read a nomination that names no award, or the heading above those that do."""
        if not _DENIED.search(clause):
            self._open = NomineeList("", "")
            self.lists.append(self._open)
            self._add(self._open, names if self._units_in(names) else "", clause)

    def _level(self, award: str) -> str:
        """Return the code of a named award; empty if it is unknown or has another giver."""
        full_name = re.sub(r"(?i)^cờ(?! thi đua)", "Cờ thi đua", award)
        level = award_named(full_name, awards=self._awards)
        is_others = level and " của " in full_name and says_more(full_name, self._awards[level])
        return "" if is_others or not level else level

    def _units_in(self, text: str) -> set[str]:
        return units_mentioned(_PERSON.sub("", _BRACKETS.sub(" ", text)), self._units)

    def _begin_unclear_list(self) -> NomineeList:
        """Begin a list of names whose award is to be asked; they are in no other list's count."""
        self.lists.append(NomineeList("", ""))
        return self.lists[-1]

    def _members(self, units: set[str], level: str, says: str) -> list[Nominee]:
        return [
            Nominee(name, unit, level, _shorten_quote(says))
            for unit, name in self._units.items()
            if unit in units
        ]

    def _add(self, listing: NomineeList, text: str, says: str) -> None:
        """Add the names in `text` to a list; an outvoted or denied nomination gets no award."""
        is_outvoted = any(2 * int(votes) <= int(voters) for votes, voters in _VOTES.findall(text))
        is_withdrawn = _WITHDRAWN.search(" ".join(_BRACKETS.findall(text)))
        level = "" if is_outvoted or is_withdrawn or _DENIED.search(text) else listing.level
        names = _names_in(text)
        says = _shorten_quote(says)
        units = self._units_in(names)
        sure_units = units & self._leading_units(names) if level else units
        listing.nominees += self._members(sure_units, level, says)
        unit_names = [plain(self._units[unit]) for unit in units]
        for item in dict.fromkeys(re.split(r"[,;]| và ", names)):
            name = _AFTER_NAME.split(_BEFORE_NAMES.sub("", item))[0].strip(" .")
            # Splitting at «và» may have cut a known unit's name into pieces.
            is_part = any(plain(name) in unit_name for unit_name in unit_names)
            if _is_name(name) and not (is_part or self._units_in(item)):
                listing.nominees.append(Nominee(name, "", level, says))
        if others := units - sure_units:
            self._begin_unclear_list().nominees += self._members(others, "", says)

    def _past_lead_in(self, names: str) -> str:
        """Return names without words such as «các trường có thành tích xuất sắc:» before them."""
        start = 0
        for lead in _LEAD_IN.finditer(names, 0, _LONGEST):
            if _EXCEPTS.search(front := names[: lead.start()]) or self._units_in(front):
                break
            start = lead.end()
        return names[start:]

    def _leading_units(self, names: str) -> set[str]:
        """Return the units at the start of some words, as far as only separators join them."""
        parts = _SEPARATOR.split(_FIGURES.sub("", self._past_lead_in(names)))
        sure, joined_units, index = set[str](), set[str](), 0
        while index < len(parts):
            if index and parts[index - 1] == ";":
                sure |= joined_units
            for size in range(2 * _PARTS_OF_NAME - 1, 0, -2):
                item = _BEFORE_NAMES.sub("", "".join(parts[index : index + size]))
                name = _AFTER_NAME.split(item)[0]
                is_whole = size == 1 or not _SEPARATOR.search(item[len(name) :])
                if unit := self._only_name(name) if is_whole else None:
                    break
            remark = item[len(name) :].rstrip(" .")
            index += size + 1
            is_body = begins_as_body(item, self._units)
            if not name or (is_body and _is_name(item) and not self._units_in(item)):
                continue  # skip an organisation that is not a member; the user is asked about it
            if not unit:
                return sure if is_body or item[:1].isupper() else sure | joined_units
            if remark and (_WITHDRAWN.search(remark) or (sure and not _PRAISE.match(remark))):
                return sure  # the names joined to it may be the subject of the same words
            (joined_units if sure else sure).add(unit)
            if remark:
                break
        return sure | joined_units

    def _only_name(self, text: str) -> str | None:
        """Return the unit that some words name, if they say nothing else."""
        if len(text) > _LONGEST or len(units := self._units_in(text)) != 1:
            return None
        (unit,) = units
        name_words = {*plain(self._units[unit]).split(), "so", "truong"}
        spelt_out = plain(" ".join(word for word in text.split() if not word.isupper()))
        is_bare = name_words.issuperset(spelt_out.split()) or unit_named(
            text.strip(" ."), self._units
        )
        return unit if is_bare else None


def _shorten_quote(says: str) -> str:
    return (
        says if len(says) <= _LONGEST else shorten(says[: 2 * _LONGEST], _LONGEST, placeholder=" …")
    )


def _names_in(text: str) -> str:
    """Return words without brackets, persons, and what leads up to the first name."""
    return _BEFORE_NAMES.sub("", _PERSON.sub("", _BRACKETS.sub(" ", text)))


def _is_name(text: str) -> bool:
    """Return whether some words look like the name of a body."""
    *first, last = text.split() or [""]
    is_proper = last[:1].isupper() or (last.isdigit() and last[:2] != "20")
    begins = is_collective(text) or text[:1].isupper()
    return bool(first) and is_proper and begins and not (_TELLS.search(text) or text.isupper())


def _count(text: str) -> int | None:
    """Return the number of nominees that a text announces, as in «03 đơn vị», or None."""
    return next(
        (
            int(count or bracketed_count)
            for count, bracketed_count in _COUNT.findall(" ".join(text.split()))
        ),
        None,
    )
