"""Find in the text of a cluster's minutes which units it nominates (suy tôn), for which award.

The award may come before the names, after them, or in a heading above a list, as in «Đề nghị
tặng Giấy khen cho: 1. Thôn Đoài». The result only sets the default answers of the minutes'
form. Only names joined by separators count as a list. Any other unit in the sentence gets an
empty `level` (award code), so the form asks about it.

The parser is a set of heuristics. It splits each sentence at the names of awards; the text after an
award is its "tail". In «A được đề nghị tặng Giấy khen» the names precede the award, and in «Đề nghị
tặng Giấy khen cho A» they follow it. The patterns below recognise verbs of nominating, filler words
around names, and signs that a sentence is no nomination: denial, dissent, persons or points.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from textwrap import shorten
from typing import NamedTuple
from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.tables.cells import cell_text
from ledger.tables.files.sheets import Sheet
from ledger.tables.headings import normalised_text
from ledger.tables.proposals import award_named, suggests_other_issuer
from ledger.tables.scores.row_reasons import begins_as_body
from ledger.text.names import is_collective, unit_named, units_mentioned

_AWARD_KINDS = (
    r"cờ thi đua|(?<=tặng )cờ|(?<=nhận )cờ|(?:bằng|giấy) khen|huân chương|tập thể lao động"
)
_GIVER = r"(?:(?! (?:cho|đối với|gồm|là|và|thuộc về|đơn vị|tập thể)\b| [-–])[^:,;()“”\"«»])*"
"""The rest of an award's name, such as «của UBND tỉnh»."""
_LIST_MARKER = re.compile(r"^(?:[-+*•–] ?|(?:\d{1,2}(?:\.\d{1,2})*|[IVX]+|[a-zđ])[.)/] ?)+")
_SENTENCE = re.compile(r"(?<!TP)(?<!Tp)\.(?:/\.|\s+|$)")
_NOMINATES = re.compile(
    r"(?i)\b(?:suy tôn|bình (?:xét|chọn|bầu)|bầu chọn|(?:đề nghị|đề xuất|trình|nhất trí|thống nhất)"
    r"\b.*\b(?:tặng|nhận|khen thưởng|xét)|đề nghị|đề xuất)\b"
)
# A nomination that need not name an award.
_ANY_AWARD = re.compile(r"(?i)\b(?:suy tôn|đề (?:nghị|xuất)(?: xét)? khen thưởng)\b")
_DISSENTS = re.compile(r"(?i)\b(?:(?:không|chưa) (?:nhất trí|đồng ý)|kiến nghị|bảo lưu)\b")
_HONOURS = re.compile(r"(?i)\bsuy tôn\b")
_REWARDS = re.compile(rf"(?i)\b(?:khen thưởng|danh hiệu|{_AWARD_KINDS})\b")
# «Đề nghị UBND tỉnh tặng …»: group 1 is the authority that is asked to give the award.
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
_MAX_PARSED_LENGTH = 600
"""How many characters of a sentence are parsed, because the patterns take superlinear time."""
_PARTS_OF_NAME = 3
"""The most parts that separators can split one name into: «Sở Văn hóa, Thể thao và Du lịch»."""
_STATEMENT_WORDS = re.compile(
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
        """Return False if it is a «suy tôn» that names no reward, so may be only an honour."""
        return not _HONOURS.search(self.says) or bool(_REWARDS.search(self.says))


@dataclass
class NomineeList:
    """The names under one award, and how many the minutes say they are."""

    award: str
    level: str
    count: int | None = None
    nominees: list[Nominee] = field(default_factory=list)


def paragraphs_of(sheets: Iterable[Sheet]) -> Iterator[str]:
    """Yield a document's paragraphs and headings; a row of several texts yields ""."""
    for row in (row for sheet in sheets if not sheet.hidden for row in sheet.rows):
        texts = [*filter(None, map(cell_text, row.cells or ()))]
        if len(texts) == 1:
            yield from (" ".join(line.split()) for line in normalize("NFC", texts[0]).split("\n"))
        elif texts:
            yield ""


def nominees_in(
    paragraphs: Iterable[str], units: Mapping[str, str], awards: Mapping[str, str]
) -> list[NomineeList]:
    """Return the lists of nominees in some minutes.

    >>> units, awards = {"A": "Thôn Đông", "B": "Thôn Đoài"}, {"GK": "Giấy khen"}
    >>> (one,) = nominees_in(["Đề nghị tặng Giấy khen cho:", "1. Thôn Đoài."], units, awards)
    >>> [(nominee.unit, nominee.level) for nominee in one.nominees]
    [('B', 'GK')]
    """
    reader = _NomineeParser(units, awards)
    for paragraph in paragraphs:
        sentences = [*filter(None, _SENTENCE.split(_LIST_MARKER.sub("", paragraph)))]
        for sentence in sentences or [""]:
            reader.read(sentence.strip(" ;"))
    return [listing for listing in reader.lists if listing.nominees or listing.count]


class _NomineeParser:
    """Reads sentence by sentence; a list stays open while only names follow."""

    def __init__(self, units: Mapping[str, str], awards: Mapping[str, str]) -> None:
        self._units, self._awards = units, awards
        award_names = (re.escape(name.partition(" của ")[0]) for name in awards.values())
        self._award_pattern = re.compile(
            rf"(?i)\b((?:{'|'.join((*award_names, _AWARD_KINDS))})\b{_GIVER})"
        )
        self.lists: list[NomineeList] = []
        self._open_list: NomineeList | None = None

    def read(self, sentence: str) -> None:
        # An award beyond the parsed length is not interpreted; the form asks about every unit.
        if self._award_pattern.search(sentence, _MAX_PARSED_LENGTH) or _ANY_AWARD.search(
            sentence, _MAX_PARSED_LENGTH
        ):
            self._open_list = None
            self._add_nominees(self._begin_unclear_list(), sentence, sentence)
        elif self._award_pattern.search(sentence) or _ANY_AWARD.search(sentence):
            self._read_award_sentence(sentence)
        elif (
            self._open_list
            and self._is_list(sentence)
            and self._continues_list(self._open_list, sentence)
        ):
            self._add_nominees(self._open_list, sentence, sentence)
        elif not sentence.casefold().startswith("tập thể") or _names_in(sentence):
            self._open_list = None

    def _read_award_sentence(self, sentence: str) -> None:
        """Read a sentence by clauses. A semicolon ends one only before an award or a denial."""
        first, *others = sentence.split(";")
        clauses = [[first]]
        for part in others:
            if self._award_pattern.search(part) or _DENIED.search(part):
                clauses.append([])
            clauses[-1].append(part)
        is_decided = bool(_NOMINATES.search(first[:_MAX_PARSED_LENGTH]))
        for clause in map(";".join, clauses):
            self._read_awards(_LIST_MARKER.sub("", clause.strip()), is_decided=is_decided)

    def _continues_list(self, listing: NomineeList, sentence: str) -> bool:
        """Return whether a sentence continues an open list of nominees.

        If no nominee's own sentence mentions an award, the list stands below a heading that
        does, and anything but an objection continues it. Otherwise the sentence must consist
        only of names of units.
        """
        if not any(
            self._award_pattern.search(nominee.says) or _ANY_AWARD.search(nominee.says)
            for nominee in listing.nominees
        ):
            return not _DISSENTS.search(sentence)
        return all(unit_named(name.strip(), self._units) for name in re.split("[,;]", sentence))

    def _is_list(self, sentence: str) -> bool:
        """Return whether a sentence begins with a name, and is no statement about it."""
        first = re.split("[,;]", _AFTER_NAME.split(_names_in(sentence))[0])[0].strip()
        text = _BRACKETS.sub("", _DENIED.sub("", sentence))
        text = re.split(", đơn vị | vì ", _FIGURES.sub("", text))[0]
        if _OTHER_MATTER.search(text) or _STATEMENT_WORDS.search(re.split(r":| [-–] ", text)[0]):
            return False
        return _is_name(first) or bool(self._units_in(first))

    def _read_awards(self, clause: str, *, is_decided: bool) -> None:
        """Pair each award in a clause with the names before or after it, and add those lists.

        `is_decided` is whether the sentence has a verb of nominating before any semicolon.
        """
        text = _AND_PERSONS.sub("", clause)
        self._open_list = None
        before, *parts = self._award_pattern.split(text)
        if self._is_other_matter(text):
            return
        if not parts:
            if verb := _ANY_AWARD.search(text):
                self._read_unnamed(clause, text[verb.end() :])
            return
        awards, tails = _awards_and_tails(parts)
        # Other words before the award must nominate, or be a list's row: «Thôn Đoài: Giấy khen».
        other_words = re.sub(r"(?i)danh hiệu|tặng|thưởng|về|đối với|[\W\d]", "", before)
        is_row = self._is_list(before) and before.rstrip().endswith((":", "-", "–"))
        is_decided = is_decided or bool(_NOMINATES.search(before))
        if other_words and not (is_decided or is_row):
            return
        # A denial covers the whole clause, unless a later award has units of its own.
        if _DENIED.search(before) and not any(map(self._units_in, tails[1:])):
            return
        asked_of = _ASKED_OF.fullmatch(before)
        front = before[: asked_of.start(1)] if asked_of else before
        names_come_first = bool(self._units_in(front)) and not self._units_in(tails[-1])
        # «Thôn Đông đề nghị tặng …» may be only that member's wish.
        subject = _NOMINATES.split(before)[0]
        is_wish = bool(self._units_in(subject)) and not (is_row or subject.endswith("được "))
        doubtful = _FIGURES.sub("", _BRACKETS.sub("", before if is_decided else text))
        is_unclear = is_wish or _DENIED.search(before) or _OTHER_MATTER.search(doubtful)
        if names_come_first:
            lists = [_RECEIVES.sub("", self._after_verb(part)) for part in (front, *tails[:-1])]
        else:
            lists = self._with_receivers(tails)
        first_new_list = len(self.lists)
        for award, names in zip(awards, lists, strict=True):
            giver = f" của {asked_of[1]}" if asked_of and " của " not in award else ""
            level = "" if is_unclear else self._level(award + giver)
            count = _count(names)
            if not count:  # for a single award, the count may stand before it
                count = _count(f"{before} đơn vị") if len(awards) == 1 else None
            self._open_list = NomineeList(award.strip(), level, count)
            self.lists.append(self._open_list)
            self._add_nominees(self._open_list, names, clause)
        if names_come_first:  # then no more names follow in the next sentences
            self._open_list = None
        award_names = (award.partition(" của ")[0] for award in awards)
        without_givers = "; ".join(("" if is_wish else front, *award_names, *tails))
        self._add_unlisted_units(without_givers, self.lists[first_new_list:], clause)

    def _add_unlisted_units(self, text: str, lists: list[NomineeList], clause: str) -> None:
        """Add the units that `text` names and `lists` lack, so that the form asks their award."""
        listed_units = {nominee.unit for listing in lists for nominee in listing.nominees}
        units = self._units_in(text) - listed_units
        self._begin_unclear_list().nominees += self._members(units, level="", says=clause)

    def _is_other_matter(self, clause: str) -> bool:
        """Return whether a clause is only about points, posts or persons."""
        text = _BRACKETS.sub("", clause)
        if not (matter := _OTHER_MATTER.search(text)):
            return False
        head, rest = text[: matter.start()], text[matter.end() : _MAX_PARSED_LENGTH]
        if not (award := self._award_pattern.search(head) or re.search("(?i)khen thưởng", head)):
            return not (_ASKS_TO_GIVE.search(rest) and "cá nhân" not in text.casefold())
        is_given = re.search(r"(?i)\b(?:suy tôn|tặng)\b", head)
        return not self._units_in(head if is_given else head[award.end() :])

    def _with_receivers(self, tails: list[str]) -> list[str]:
        """Return each award's names; in «Cờ cho A, B nhận Giấy khen», B is the second award's."""
        lists = [*tails]
        for index, tail in enumerate(tails[:-1]):
            names = _RECEIVES.sub("", tail)
            ends_with_verb = tail[len(names) :].startswith((" nhận", " được"))
            if ends_with_verb and not self._units_in(tails[index + 1]):
                # Where the first list ends is clear only at its first name.
                first, *others = names.split(",")
                if others and self._units_in(others[-1]):
                    lists[index] = first
                    lists[index + 1] = others[0] if len(others) == 1 else ""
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
            self._open_list = NomineeList("", "")
            self.lists.append(self._open_list)
            self._add_nominees(self._open_list, names if self._units_in(names) else "", clause)

    def _level(self, award: str) -> str:
        """Return the code of a named award; empty if it is unknown or has another giver."""
        full_name = re.sub(r"(?i)^cờ(?! thi đua)", "Cờ thi đua", award)
        level = award_named(full_name, awards=self._awards)
        is_others = (
            level and " của " in full_name and suggests_other_issuer(full_name, self._awards[level])
        )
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

    def _add_nominees(self, listing: NomineeList, text: str, says: str) -> None:
        """Add the names in `text` to a list; without award if outvoted, withdrawn or denied."""
        is_outvoted = any(2 * int(votes) <= int(voters) for votes, voters in _VOTES.findall(text))
        is_withdrawn = _WITHDRAWN.search(" ".join(_BRACKETS.findall(text)))
        level = "" if is_outvoted or is_withdrawn or _DENIED.search(text) else listing.level
        names = _names_in(text)
        says = _shorten_quote(says)
        units = self._units_in(names)
        sure_units = units & self._leading_units(names) if level else units
        listing.nominees += self._members(sure_units, level, says)
        unit_names = [normalised_text(self._units[unit]) for unit in units]
        for item in dict.fromkeys(re.split(r"[,;]| và ", names)):
            name = _AFTER_NAME.split(_BEFORE_NAMES.sub("", item))[0].strip(" .")
            # Splitting at «và» may have cut a known unit's name into pieces.
            is_part = any(normalised_text(name) in unit_name for unit_name in unit_names)
            if _is_name(name) and not (is_part or self._units_in(item)):
                listing.nominees.append(Nominee(name, "", level, says))
        if others := units - sure_units:
            self._begin_unclear_list().nominees += self._members(others, "", says)

    def _past_lead_in(self, names: str) -> str:
        """Return names without words such as «các trường có thành tích xuất sắc:» before them."""
        start = 0
        for lead in _LEAD_IN.finditer(names, 0, _MAX_PARSED_LENGTH):
            if _EXCEPTS.search(front := names[: lead.start()]) or self._units_in(front):
                break
            start = lead.end()
        return names[start:]

    def _leading_units(self, names: str) -> set[str]:
        """Return the units at the start of some words, as far as only separators join them.

        The first unit is sure, and so are those before a semicolon. The others (`joined_units`) are
        dropped if the text after them suggests that they are the subject of a new statement.
        """
        parts = _SEPARATOR.split(_FIGURES.sub("", self._past_lead_in(names)))
        sure, joined_units, index = set[str](), set[str](), 0
        while index < len(parts):
            if index and parts[index - 1] == ";":
                sure |= joined_units
            # `parts` alternates text and separators. Try the longest possible name first.
            for size in range(2 * _PARTS_OF_NAME - 1, 0, -2):
                item = _BEFORE_NAMES.sub("", "".join(parts[index : index + size]))
                name = _AFTER_NAME.split(item)[0]
                is_whole = size == 1 or not _SEPARATOR.search(item[len(name) :])
                unit = self._only_name(name) if is_whole else None
                if unit:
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
        if len(text) > _MAX_PARSED_LENGTH or len(units := self._units_in(text)) != 1:
            return None
        (unit,) = units
        name_words = {*normalised_text(self._units[unit]).split(), "so", "truong"}
        spelt_out = normalised_text(" ".join(word for word in text.split() if not word.isupper()))
        is_bare = name_words.issuperset(spelt_out.split()) or unit_named(
            text.strip(" ."), self._units
        )
        return unit if is_bare else None


def _awards_and_tails(parts: list[str]) -> tuple[list[str], list[str]]:
    """Separate alternating awards and tails. In «Cờ và Bằng khen cho A», both get the last tail."""
    awards, tails = parts[::2], parts[1::2]
    for index in reversed(range(len(tails) - 1)):
        if tails[index].strip() == "và":
            tails[index] = tails[index + 1]
    return awards, tails


def _shorten_quote(says: str) -> str:
    if len(says) <= _MAX_PARSED_LENGTH:
        return says
    return shorten(says[: 2 * _MAX_PARSED_LENGTH], _MAX_PARSED_LENGTH, placeholder=" …")


def _names_in(text: str) -> str:
    """Return words without brackets, persons, and what leads up to the first name."""
    return _BEFORE_NAMES.sub("", _PERSON.sub("", _BRACKETS.sub(" ", text)))


def _is_name(text: str) -> bool:
    """Return whether some words look like the name of a body."""
    *first, last = text.split() or [""]
    is_proper = last[:1].isupper() or (last.isdigit() and last[:2] != "20")
    begins = is_collective(text) or text[:1].isupper()
    return (
        bool(first)
        and is_proper
        and begins
        and not (_STATEMENT_WORDS.search(text) or text.isupper())
    )


def _count(text: str) -> int | None:
    """Return the number of nominees that a text announces, as in «03 đơn vị», or None."""
    match = _COUNT.search(" ".join(text.split()))
    return int(match[1] or match[2]) if match else None
