"""Make a table of what a paper lists in its prose (danh sách trong lời văn).

    title -> what the paper is about -> clauses that open a list -> the names in and below them

A list is the units of a cluster, or those that get one rating, award or reprimand. The table has
the usual headings, so the usual reader takes it. What may be a row, but is not read, is a warning.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.kernel.values import viet_day
from ledger.tables.faults import shown
from ledger.tables.headings import plain
from ledger.tables.names import unit_named, units_mentioned
from ledger.tables.paper_head import TableHead
from ledger.tables.printed_sums import LOOK_AGAIN
from ledger.tables.prose_names import LEADING, is_name, names_in_row, shared_kind

SOURCE = "Theo câu"
"""The heading of the column with the sentence that grants a row's award."""
_LONGEST = 4_000
"""Of a paragraph; it bounds the time of the patterns."""
_MARKER = re.compile(
    r"(?:(?i:điều) \d+ ?[.:]|\(?(?:\d{1,3}(?:\.\d+)*|[IVX]+|[a-zđ])(?:[.)](?!\d)|/ )|\d+\.\d+|[-–—+•*])\s*"
)
_CLAUSE_ENDS = re.compile(
    r";\s*(?![^()]*\))|(?<=\w{3}|.\d\)|\w\w\)| \w\w|. \d)(?<!TP)\.\s+(?=[^a-z])"
    r"|(?<!phê bình)(?<!Phê bình)(?<!nhắc nhở)(?<!Nhắc nhở)(?:,? và|,)(?: đồng thời)? "
    r"(?=(?:nghiêm khắc )?phê bình|nhắc nhở|tặng )"
)
_CITES = re.compile(r"(?i)(?:căn cứ|theo đề nghị|xét (?:đề nghị|tờ trình)|về việc|v/v|kính gửi)\b")
_COUNT = re.compile(
    r"(?i)(?<![\d/.,])(?<!số )(?<!năm )(\d{1,3})(?:/\d+)?(?: \(\w+(?: \w+)?\))? "
    r"(?:đơn vị|tập thể|thành viên|chi bộ|đảng bộ|tổ chức|trường|thôn|tổ dân phố|xã|phường|cơ quan)"
)
_LABEL = re.compile(
    rf"(?i)(?:đối với |về |các |đơn vị |\d+ )*(tập thể|cá nhân|{LEADING}|thành viên|gồm|cụ thể"
    r"|(?:cụm|khối) [^:]*(?=:))(?: có| gồm| là| như sau| khác| còn lại)*(?: ?\([^()]*\))?(?::|$)(.*)"
)
"""A heading within a list, with the names after it."""
_FOLLOW = re.compile(r"(?i):|\b(?:bao )?gồm(?: có)?\b(?!.*:)|\b(?:sau đây|cụ thể) là\b")
_BRACKETS = re.compile(r" ?\([^()]*\)")
_QUOTES = str.maketrans("", "", '"“”«»')


class ProseTable(NamedTuple):
    """Rows by the paragraphs that they stand in. `items` are paragraphs that have only names."""

    header: Sequence[str]
    rows: Sequence[tuple[int, Sequence[str]]]
    items: frozenset[int]
    remarks: Sequence[str]


class _Topic(NamedTuple):
    """What a clause gives to units, and the words in it that may name them."""

    value: str
    whom: str


@dataclass
class _List:
    """The names under one clause, each with its paragraph."""

    value: str
    clause: str
    marker: str
    bodies: dict[str, int] = field(default_factory=dict)
    persons: dict[str, int] = field(default_factory=dict)
    item_marker: str | None = None
    is_of_persons: bool = False


class _Subject(NamedTuple):
    """How papers of one kind open a list. `speaks` finds the clauses that may do so."""

    topic: Callable[[str], _Topic | None]
    speaks: re.Pattern[str]
    header: Sequence[str]


# Clusters

_CLUSTER = re.compile(
    r"(?:(?i:.*\b(?:thành lập|kiện toàn)) )?((?i:cụm|khối)(?! (?:trưởng|phó)) .+?)"
    r"(?: (?:thuộc|trên địa bàn|năm (?:học )?20\d\d)[^,:(]*?)?"
    r"(,? (?:bao gồm|gồm|có \d|với \d|như sau).*|:.*| ?\(.*|$)"
)
_LEAD = re.compile(
    rf"(?i)(?P<after>(?:\blàm|\blà|vai trò|nhiệm vụ|đảm nhiệm|[-–(:,])(?: đơn vị)? ?)?({LEADING})"
    r"(?P<before>(?: năm(?: học)? [\d –-]+| của \w+)?(?: ?:| là))?"
)


def _cluster(clause: str) -> _Topic | None:
    named = _CLUSTER.fullmatch(clause)
    if not named or re.search(r" (?:có|chịu|được|do|là|phải|tổ chức|hoạt động) ", f"{named[1]} "):
        return None
    name = named[1][0].upper() + named[1][1:]
    if re.fullmatch(r"(?i)\w+(?: thi đua)?(?: số)? \w{1,3}: ?(?:các|khối|cụm) [^:]*", clause):
        return _Topic(name, "")  # «Khối 1: Các trường mầm non»
    return _Topic(name, _after_introduction(named[2]))


def _leaders(clauses: Sequence[str], members: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each member that a clause makes a head or a deputy, with that title."""
    for clause in clauses:
        titles = [*_LEAD.finditer(clause)]
        ends = [0, *(at for title in titles for at in title.span()), len(clause)]
        for n, title in enumerate(titles):
            before, after = (
                clause[ends[2 * n] : title.start()],
                clause[title.end() : ends[2 * n + 3]],
            )
            if title["before"]:
                said = re.split(r"(?i)thành viên|gồm", after)[0]
            elif not title["after"]:
                continue
            else:  # of names in a row, only the last has the title
                is_plural = "phó" in title[2] and title["after"].startswith("là")
                said = re.split(r":|\bdo |, " + ("" if is_plural else "|$^"), before.strip(" ,"))[
                    -1
                ]
                said = said if is_plural else "".join(names_in_row(said).bodies[-1:]) or said
            lead = "Phó" if "phó" in title[2].lower() else "Trưởng"
            yield from ((name, lead) for name in units_mentioned(said, members))


# Ratings

_LEVEL = re.compile(
    r"(?i)(?:không )?hoàn thành (?:(?:xuất sắc|tốt)(?: nhiệm vụ)?|nhiệm vụ)|\bK?HT(?:XS|T)?NV\b"
)


def _rating(clause: str) -> _Topic | None:
    bare = _BRACKETS.sub("", clause)
    levels = [*_LEVEL.finditer(bare)]
    if len(levels) != 1 or re.search(r"(?i)\b(?:tự (?:xếp|nhận|đánh)|năm trước|phấn đấu)", bare):
        return None
    before, after = bare[: levels[0].start()], bare[levels[0].end() :]
    before = re.sub(
        r"(?i)^.*\b(?:công nhận|xếp loại(?: chất lượng)?(?= \w+ (?:bộ|ủy)))\s", "", before
    )
    whom = re.split(r" (?:đối với|cho|là) ", after, maxsplit=1)
    named = _after_introduction(after) or (_whom(whom[1]) if whom[1:] else "")
    is_before = is_name(before) and not re.match(r"(?i)đảng (?:ủy|uỷ)|ban thường vụ", before)
    return _Topic(levels[0][0].capitalize(), named or (before.rstrip(" -–,") if is_before else ""))


# Awards

_AWARD = (
    r"(?i:cờ thi đua|(?:bằng|giấy) khen|huân chương|danh hiệu|tập thể lao động|chiến s[ĩỹ] thi đua)"
)
_GRANT = re.compile(
    rf"(?P<before>.*?)(?P<award>{_AWARD}.*?)"
    r"(?: năm (?:học )?20\d\d[\d –-]*)?(?:,? (?:kèm theo|và tiền)[^:]*?)?"
    r"(?:,? (?:cho|đối với)\b(?P<whom>.*)|(?P<rest>(?::|,? gồm| vì | do ).*)|$)"
)
_GIVES = re.compile(
    r"(?i)(?:nay |(?:hội đồng|hội nghị)(?:(?! đề nghị| trình).)*? |(?:thống nhất|nhất trí|kính) )*"
    r"(?:(?:đề nghị|trình) (?P<giver>.*?),? ?)?(?:xem xét,? )?(?:quyết định |xét )?"
    r"(?:(?:tặng(?: thưởng| bổ sung)?|công nhận|khen thưởng(?: bằng hình thức)?|đối với|về) ?)?"
    r"(?:\d+ )?"
)
_GETS = re.compile(r"(?i)(.+?)(?: ?[:–-]| được(?: đề nghị)?(?: tặng| công nhận)?| đạt)(?: tặng)? ")
_DENIED = re.compile(r"(?i)\b(?:không|chưa|thay vì|thu hồi|h[ủu][yỷ])\b")


def _award(clause: str) -> _Topic | None:
    grant = _GRANT.fullmatch(_BRACKETS.sub("", clause))
    if not grant or _DENIED.search(grant["before"] + grant["award"]):
        return None
    award = re.sub(r"(?i)^danh hiệu ", "", grant["award"])
    if gives := _GIVES.fullmatch(grant["before"]):
        whose = f" của {gives['giver']}" if gives["giver"] and " của " not in award else ""
        whom = _whom(grant["whom"] or "") or _after_introduction(grant["rest"] or "")
        return _Topic(award + whose, whom)
    gets = _GETS.fullmatch(grant["before"])
    return _Topic(award, gets[1]) if gets and is_name(gets[1]) else None


# Reprimands

_BLAME = r"(?i:(?:phê bình|nhắc nhở)(?:(?:,| và) (?:phê bình|nhắc nhở))?)"
_BLAMES = re.compile(
    r"(?i)(?:đối với (?P<before>.+?)[:,] |.*[,:] )?(?:(?:chủ tịch|ubnd|(?:ủy|uỷ) ban|giám đốc|ban|sở"
    r"|phòng|thường trực)\b(?:(?! (?:đã|sẽ|từng|có|không|chưa|đề nghị|yêu cầu|giao|đôn đốc)\b)[^,])*? )?"
    rf"(?:(?:nay|đồng thời|nghiêm khắc|nghiêm túc) )*(?P<kind>{_BLAME})"
    r"(?: nghiêm khắc| chung| lần (?:thứ )?\w+)?(?: đối với)?(?P<whom>.*)"
)
_IS_BLAMED = re.compile(rf"(.+?)(?<! đã)(?<! sẽ)(?<! không) bị (?:nghiêm khắc )?({_BLAME}).*")
_NOT_NOW = re.compile(
    r"(?i)\b(?:nếu|trường hợp|mặc dù|(?:đã|sẽ|từng)(?: \w+,?){0,6} (?:phê bình|nhắc nhở))\b"
)
_ADDRESSEE = re.compile(r"(?i) (?:nhà trường|(?:quý )?(?:đơn vị|cơ quan)(?! (?:sau|có tên|nào)))\b")
YOU = "\0"
"""Stands for the addressee of a letter."""


def _reprimand(clause: str) -> _Topic | None:
    blames, blamed = _BLAMES.fullmatch(clause), _IS_BLAMED.fullmatch(clause)
    if blamed and is_name(clause) and not _NOT_NOW.search(clause[: blamed.end(2)]):
        return _Topic(blamed[2].capitalize(), blamed[1])
    if not blames or _NOT_NOW.search(clause[: blames.end("kind")]):
        return None
    whom = blames["before"] or _whom(blames["whom"])
    return _Topic(blames["kind"].capitalize(), whom or YOU * bool(_ADDRESSEE.match(blames["whom"])))


def _whom(text: str) -> str:
    """Return the names in the object of a verb: at its start, or after «03 tập thể …:»."""
    text = text.strip()
    is_many = re.match(r"(?i)(?:\d+|các|những) ", text)
    is_direct = is_name(text) or (is_many and shared_kind(text) and ":" not in text)
    return text if is_direct and "gồm" not in text else _after_introduction(text)


def _after_introduction(text: str) -> str:
    """Return what follows the colon or the «gồm» of a clause, if that is not only a count."""
    rest = [*_FOLLOW.split(text, maxsplit=1), ""][1].strip()
    return "" if _COUNT.match(rest) and ":" not in rest else rest


_CLUSTERS = _Subject(_cluster, re.compile("$^"), ("Tên đơn vị", "Cụm, khối", "Trưởng, phó"))
_RATINGS = _Subject(_rating, _LEVEL, ("Tổ chức đảng", "Xếp loại"))
_AWARDS = _Subject(
    _award,
    re.compile(rf"(?i)\b(?:tặng|đề nghị|công nhận)\b.*{_AWARD}"),
    ("Tên tập thể, cá nhân", "Hình thức khen thưởng", "Đối tượng", SOURCE),
)
_REPRIMANDS = _Subject(
    _reprimand,
    re.compile(rf"^(?!.*{_NOT_NOW.pattern.removeprefix('(?i)')}).*{_BLAME}", re.IGNORECASE),
    ("Đơn vị", "Hình thức", "Số, ký hiệu", "Ngày ban hành", "Trích yếu", "Cơ quan ban hành"),
)
_TITLE = re.compile(r"(?:quyet dinh|thong bao|to trinh|bien ban|bao cao|ke hoach|nghi quyet)\b")


def _subject(head: TableHead) -> _Subject | None:
    """Return what a paper lists, by its title; None for those that only speak of such lists."""
    lines = [plain(line) for line in head.lines]
    at = next((n for n, line in enumerate(lines[:10]) if _TITLE.match(line)), None)
    letter = next((line[line.index("v v") :] for line in lines[:8] if "v v " in line), "")
    title = letter or ("" if at is None else " ".join(lines[at : at + 2]))
    if re.search(r"huy (?:bo|quyet)|thu hoi|dinh chinh|sua doi|kien nghi|khieu nai|quy che", title):
        return None
    if (
        title.startswith(("bien ban", "thong bao ket luan"))
        and plain(head.issuer)[:8] == "hoi dong"
    ):
        return None if re.search(r"\bphieu\b", " ".join(lines)) else _AWARDS  # a ballot's form
    if title.startswith(("bien ban", "bao cao")):
        return None
    told = (
        (_REPRIMANDS, "phe binh|nhac nho"),
        (_RATINGS, "^(?:thong bao|quyet dinh|nghi quyet).* xep loai .*(?:chi bo|dang)"),
        (_CLUSTERS, r"(?:thanh lap|kien toan|chia|phan|sap xep|to chuc)(?: \w+){0,2} (?:cum|khoi)"),
        (_AWARDS, "^(?:quyet dinh|to trinh).* (?:khen|tang|danh hieu)"),
        (_REPRIMANDS, "^(?:v v|thong bao)"),
    )
    subject = next((subject for subject, words in told if re.search(words, title)), None)
    return None if subject is _REPRIMANDS and not head.paper else subject


@dataclass
class _Reading:
    """Goes through the paragraphs; at most one list is open."""

    subject: _Subject
    addressee: str
    lists: list[_List] = field(default_factory=list)
    items: set[int] = field(default_factory=set)
    clauses: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)
    open: _List | None = None

    def paragraph(self, at: int, text: str) -> None:
        marked = _MARKER.match(text)
        text = text[marked.end() if marked else 0 :].translate(_QUOTES)
        marker = (
            re.sub(r"[a-zđ](?=\W*$)", "a", re.sub(r"\d+", "1", marked[0].strip())) if marked else ""
        )
        if _CITES.match(text) and not re.search(rf", [^,]*{_BLAME}", text):
            return
        if (
            not marker
            and re.match(r"(?i)\(|danh sách\b(?!.*:.)", text)
            and not self.subject.topic(text)
        ):
            self.open = next((one for one in self.lists[-1:] if not one.bodies), None)
            return  # «(Có danh sách kèm theo)», and the title of that annex
        goes_on, has_names = True, False
        clauses = (one.strip(" .;/") for one in _CLAUSE_ENDS.split(text))
        for n, clause in enumerate(filter(None, clauses)):
            self.clauses.append(clause)
            topic, label = self.subject.topic(clause), _LABEL.fullmatch(clause)
            if topic:
                self.open = _List(topic.value, clause, marker)
                self.open.is_of_persons = bool(re.search(r"^(?!.*tập thể).*\bcá nhân", clause))
                self.lists.append(self.open)
                has_names = bool(topic.whom)
                goes_on = self._add(at, topic.whom.replace(YOU, self.addressee), clause)
            elif self.open and label and not marker.startswith("Đ"):
                self.open.item_marker = None
                self.open.is_of_persons = label[1].lower() == "cá nhân"
                goes_on = self._add(at, label[2].strip(), clause)
            elif self.subject.speaks.search(clause) and not (self.open and is_name(clause)):
                self.unread.append(clause)
                self.open = None
            elif self.open and (
                goes_on and _is_more(clause) if n else self._is_item(marker, clause)
            ):
                self.items.update(() if n else [at])
                goes_on = self._add(at, clause, self.open.clause)
                self.unread += [clause] if self.subject.speaks.search(clause) else []
            elif n:
                goes_on = False
            else:
                self._close(marker, clause)
        if has_names and self.open and self.subject is not _CLUSTERS and not text.endswith(":"):
            self.open = None

    def _is_item(self, marker: str, clause: str) -> bool:
        """Tell whether a paragraph is marked as the list's others are; the first must be a name."""
        assert self.open  # noqa: S101 — the caller has looked
        own, is_first = self.open, self.open.item_marker is None
        is_bare = is_name(clause) and not names_in_row(clause).tail.strip(":")[:1].islower()
        if marker.lower().startswith("điều") or not (is_first or marker == own.item_marker):
            return False
        if not marker or marker == own.marker:
            is_item = is_bare
        else:
            is_known = own.is_of_persons or shared_kind(own.clause) or _COUNT.search(own.clause)
            is_item = is_name(clause) or not is_first or bool(is_known)
        own.item_marker = marker if is_item else own.item_marker
        return is_item

    def _close(self, marker: str, clause: str) -> None:
        """End the open list; a name that is marked otherwise may still have been one of it."""
        is_alone = is_name(clause) and not names_in_row(clause).tail
        self.unread += [clause] if is_alone and marker and self.open else []
        self.open = None

    def _add(self, at: int, text: str, clause: str) -> bool:
        """Add the names in a text to the open list; tell whether more may follow in this row."""
        if not (self.open and text) or re.match(r"(?i)không(?: có)?\b", text):
            return True
        own = self.open
        names = names_in_row(text, shared_kind(clause.removesuffix(text)))
        is_denied = self.subject is _AWARDS and _DENIED.search(names.tail)
        if names.may_have_more or is_denied or (at in self.items and not any(names[:2])):
            self.unread.append(text)
        if not is_denied:
            persons = names.persons or (names.bodies[:1] if own.is_of_persons else [])
            known = {name: name for name in own.bodies}
            new = (name for name in names.bodies if not unit_named(name, known, whole=True))
            own.bodies |= dict.fromkeys(() if persons else new, at)
            own.persons |= dict.fromkeys(persons, at)
        return not names.tail or self.subject is _REPRIMANDS

    def remarks(self) -> Iterator[str]:
        """Yield a warning for each count that is not that of the names, and each unread clause."""
        for one in self.lists:
            alike = [one] if one.bodies else [o for o in self.lists if o.value == one.value]
            count, read = _COUNT.search(one.clause), sum(len(o.bodies) for o in alike)
            is_letters = self.subject is _REPRIMANDS and not (read or one.persons)
            if count and int(count[1]) != read:
                yield f"văn bản ghi «{count[0]}» ({one.value}), đọc được {read}, {LOOK_AGAIN}"
            elif is_letters:
                self.unread.append(one.clause)
            if one.persons and self.subject is not _AWARDS:
                yield f"cá nhân không ghi vào sổ này: {', '.join(one.persons)}"
        for clause in dict.fromkeys(self.unread):
            yield f"có thể chưa đọc hết câu «{shown(clause)}», {LOOK_AGAIN}"


def _is_more(clause: str) -> bool:
    """Tell whether a clause after a semicolon is one more name, and no sentence about one."""
    tail = names_in_row(clause).tail
    return is_name(clause) and not re.match(r"(?:có|chịu|theo|cần|phải|được|thực hiện)\b", tail)


def prose_table(paragraphs: Mapping[int, str], head: TableHead) -> ProseTable | None:
    """Return the table of a paper's lists; None if it has none."""
    if (subject := _subject(head)) is None:
        return None
    to = next((line.partition(":")[2] for line in head.lines if line.startswith("Kính gửi")), "")
    reading = _Reading(subject, to.strip())
    for at, text in paragraphs.items():
        for line in text[:_LONGEST].split("\n"):
            reading.paragraph(at, " ".join(line.split()))
    rows = {(*cells[:2],): (at, cells) for at, cells in _rows(reading, head)}.values()
    is_simple = subject is _REPRIMANDS and len(rows) == 1 and re.search(_BLAME, _about(head))
    if is_simple or not any(one.bodies for one in reading.lists):
        return None  # a letter that blames one unit is its form's only document
    numbered = [(at, (str(n), *cells)) for n, (at, cells) in enumerate(rows, 1)]
    remarks = ["các dòng của bảng được đọc từ lời văn", *reading.remarks()]
    return ProseTable(("STT", *subject.header), numbered, frozenset(reading.items), remarks)


def _about(head: TableHead) -> str:
    """Return a paper's subject (trích yếu)."""
    said = (re.search(r"(?:V/v|Về việc):? (.*)", line) for line in head.lines)
    return next((one[1][0].upper() + one[1][1:] for one in said if one), "")


def _rows(reading: _Reading, head: TableHead) -> Iterator[tuple[int, Sequence[str]]]:
    subject, members = reading.subject, {n: n for one in reading.lists for n in one.bodies}
    leads = dict(_leaders(reading.clauses, members)) if subject is _CLUSTERS else {}
    letter = (
        head.paper.partition(" ngày ")[0],
        viet_day(head.day) if head.day else "",
        _about(head),
        head.issuer,
    )
    for one in reading.lists:
        for name, at in one.bodies.items():
            more = {
                _CLUSTERS: (leads.get(name, ""),),
                _AWARDS: ("Tập thể", one.clause),
                _REPRIMANDS: letter,
            }
            yield at, (name, one.value, *more.get(subject, ()))
        for name, at in one.persons.items() if subject is _AWARDS else ():
            yield at, (name, one.value, "Cá nhân", one.clause)
