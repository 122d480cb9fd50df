"""Build a table from the lists that a document gives in sentences (danh sách trong lời văn).

Example: «Tặng Giấy khen cho Thôn A và Thôn B» becomes two rows with the "value" Giấy khen. A
value is a cluster, rating, award or reprimand; a "body" is an organisation; a "marker" is a
bullet or item number. The title says which kind of list to look for, then each clause may open
a list, add names to it or end it.

The table has the standard headings, so the ordinary readers accept it. It is made when the file
is opened, so previews and corrections need no second code path. `prose_check.py` decides
whether its rows are certain. If not, a person chooses the rows, so a new wording needs no new
pattern here.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.kernel.values import viet_day
from ledger.tables.files.sheets import Listed, Prose, ProseRow
from ledger.tables.headings import plain
from ledger.tables.paper_head import TableHead
from ledger.tables.prose_lists import prose_clauses as clauses
from ledger.tables.prose_lists.mentions import UnitFinder, tokens_of
from ledger.tables.prose_lists.prose_clauses import BLAME, COUNT, DENIED, VALUE_WORDS, Given
from ledger.tables.prose_lists.prose_names import (
    LEADING,
    PROPER_NAME,
    is_name,
    names_in_row,
    shared_kind,
)
from ledger.text.names import is_collective, spelling, unit_named

SOURCE = "Theo câu"
"""The heading of the column with the clause that grants a row's award."""
_SOURCE_LENGTH = 300
"""Characters kept at each end of a long clause, because every row repeats its clause."""
_MARKER = re.compile(
    r"(?:(?i:điều) \d+ ?[.:]|\(?(?:\d{1,3}(?:\.\d+)*|[IVX]+|[a-zđA-E])(?:[.)](?!\d)|[/-] )"
    r"|\d+\.\d+|[-–—+•*])\s*"
)
_CLAUSE_ENDS = re.compile(
    r";\s*(?![^();]{0,80}\))|(?<!\bTP)(?<!\b\w)\.\s+(?=[^a-z])|(?<=\d)\.\s+(?=\D)"
)
_CITES = re.compile(r"(?i)(?:căn cứ|theo đề nghị|xét (?!tặng)|về việc|v/v|kính gửi)")
_ANNEX = re.compile(r"(?i)\(.*\)\.?$|(?:danh sách|phụ lục)\b(?!.*:.)")
_LABEL = re.compile(
    rf"(?i)(?:đối với |về |các |đơn vị |\d+ )*(tập thể|cá nhân|(?:phó )?{LEADING}|thành viên|gồm"
    r"|cụ thể|(?:cụm|khối) [^:]*(?=:))(?: có| gồm| là| như sau| khác| còn lại)*"
    r"(?: ?\([^()]*\))?(?::|$)(.*)"
)
"""A heading within a list, with the names after it."""
_NOBODY = re.compile(r"(?i)(?:^|: )(?:không(?: có)?|00?)\b(?! hoàn)|\(00? ")
_NO_VERB = re.compile(
    rf"(?i)$|[:–-]|(?:do|vì|đạt \d+|(?:đã )?có thành tích|(?:l[àa]m? )?(?:phó )?{LEADING})\b"
)
_TASK = r"có trách nhiệm|chịu|theo dõi|cần|phải|chủ trì|phối hợp|tổng hợp"
_QUOTES = str.maketrans("", "", '"“”«»')


class ProseTable(NamedTuple):
    """The generated table; each row comes with its paragraph's number.

    `items` are the numbers of the paragraphs that are only list items.
    """

    listed: Listed
    header: Sequence[str]
    rows: Sequence[tuple[int, Sequence[str]]]
    items: frozenset[int]
    remarks: Sequence[str]
    prose: Prose


class _Subject(NamedTuple):
    """How to recognise one kind of list, and the header of its table.

    `topic` parses a clause that opens a list. `speaks` matches clauses that mention such a
    value even if `topic` rejects them. `denies` matches words after a name that exclude it
    from the list.
    """

    listed: Listed
    topic: Callable[[str], Given | None]
    speaks: re.Pattern[str]
    header: Sequence[str]
    denies: re.Pattern[str] = DENIED


_CLUSTERS = _Subject(
    "units",
    clauses.cluster_in,
    re.compile(r"\bgồm\b.*:."),
    ("Tên đơn vị", "Cụm, khối", "Trưởng, phó"),
)
_RATINGS = _Subject("ratings", clauses.rating_in, clauses.LEVEL, ("Tổ chức đảng", "Xếp loại"))
_AWARD_HEADER = "Tên tập thể, cá nhân", "Hình thức khen thưởng", "Đối tượng", SOURCE
_AWARDS = _Subject("awards", clauses.award_in, clauses.GRANTS, _AWARD_HEADER)
_PROPOSALS = _AWARDS._replace(listed="proposals")
_CONCLUSIONS = _PROPOSALS._replace(topic=clauses.conclusion_in)
_REPRIMANDS = _Subject(
    "reprimands",
    clauses.reprimand_in,
    clauses.BLAMES,
    ("Đơn vị", "Hình thức", "Số, ký hiệu", "Ngày ban hành", "Trích yếu", "Cơ quan ban hành"),
    re.compile(rf"biểu dương|^(?:đã (?:\w+ ){{1,3}}đúng|(?:{_TASK})\b)"),
)
_TITLE = re.compile(r"(?:quyet dinh|thong bao|to trinh|bien ban|bao cao|ke hoach|nghi quyet)\b")
_NO_LIST = re.compile(r"huy (?:bo|quyet)|thu hoi|dinh chinh|sua doi|kien nghi|khieu nai|quy che")
_BY_TITLE = (
    (_REPRIMANDS, "phe binh|nhac nho"),
    (_AWARDS, "^quyet dinh.* (?:khen|tang|danh hieu)"),
    (_PROPOSALS, "^to trinh.* (?:khen|tang|danh hieu)"),
    (_RATINGS, "^(?:thong bao|quyet dinh|nghi quyet)(?!.* khen).* (?:chi bo|dang|xep loai)"),
    (_CLUSTERS, r"^(?!.*\b(?:khen|ket qua|diem so|xep hang)\b).* (?:cum|khoi)\b"),
    (_REPRIMANDS, "^(?:v v|thong bao)"),
)


def prose_table(paragraphs: Mapping[int, str], head: TableHead) -> ProseTable | None:
    """Return the table of a paper's lists; None if it has none."""
    paragraphs = {
        number: "\n".join(" ".join(line.split()) for line in text.split("\n"))
        for number, text in paragraphs.items()
    }
    for subject in _subjects(head):
        reading = _Reading(subject)
        for number, text in paragraphs.items():
            for line in text.split("\n"):
                reading.paragraph(number, line)
        # A paper that surely has a list gets its table even without rows, for a person to fill.
        is_reprimand = subject is _REPRIMANDS and re.match(BLAME, _subject_line(head))
        if is_reprimand or reading.may_have_list(paragraphs.values()):
            break
    else:
        return None
    rows = {
        (spelling(row.name), row.value): (row, extra_cells)
        for row, extra_cells in reading.rows(head)
    }
    numbered_rows = [
        (row.paragraph, (str(ordinal), row.name, row.value, *extra_cells))
        for ordinal, (row, extra_cells) in enumerate(rows.values(), 1)
    ]
    remarks = ["các dòng của bảng được đọc từ lời văn"]
    persons = [name for name_list in reading.lists for name in name_list.persons]
    if persons and subject.header != _AWARD_HEADER:
        remarks.append(f"cá nhân không ghi vào sổ này: {', '.join(persons)}")
    prose = Prose(paragraphs, [row for row, _ in rows.values()], _other_cells(subject, head))
    header = "STT", *subject.header
    return ProseTable(
        subject.listed, header, numbered_rows, frozenset(reading.items), remarks, prose
    )


def _subjects(head: TableHead) -> list[_Subject]:
    """Return what a paper may list, by its title; reports and minutes only speak of such lists."""
    lines = [plain(line) for line in head.lines]
    title_index = next((n for n, line in enumerate(lines[:10]) if _TITLE.match(line)), None)
    letter = next((line[line.index("v v") :] for line in lines[:8] if "v v " in line), "")
    title = letter or (
        "" if title_index is None else " ".join(lines[title_index : title_index + 2])
    )
    if _NO_LIST.search(title):
        return []
    if "hoi dong" in f"{plain(head.issuer)} {title}" and re.match("bien ban|.* ket luan", title):
        is_ballot = title.startswith("bien ban") and re.search(r"\bphieu\b", " ".join(lines))
        return [] if is_ballot else [_CONCLUSIONS]
    if title.startswith(("bien ban", "bao cao")):
        return []
    matches = (subject for subject, words in _BY_TITLE if re.search(words, title))
    return [subject for subject in matches if head.paper or subject is not _REPRIMANDS]


def _subject_line(head: TableHead) -> str:
    """Return a paper's subject (trích yếu)."""
    matches = (re.search(r"(?:V/v|Về việc):? (.+)", line) for line in head.lines)
    return next((match[1][0].upper() + match[1][1:] for match in matches if match), "")


def _other_cells(subject: _Subject, head: TableHead) -> Sequence[str]:
    """Return the cells after name and value that all rows of a paper share."""
    if subject is not _REPRIMANDS:
        return ("Tập thể",) if subject.header == _AWARD_HEADER else ()
    day = viet_day(head.day) if head.day else ""
    return head.paper.partition(" ngày ")[0], day, _subject_line(head), head.issuer


@dataclass
class _List:
    """The names under one clause, each with its paragraph. Markers are normalised: «3.» is «1.»."""

    value: str
    clause: str
    marker: str
    is_of_persons: bool
    bodies: dict[str, int] = field(default_factory=dict)
    persons: dict[str, int] = field(default_factory=dict)
    item_marker: str | None = None

    def takes(self, marker: str, clause: str) -> bool:
        """Return whether a paragraph is an item of this list; if so, remember its marker.

        Items must share one marker, and the first must look like a name or have been announced.
        """
        is_first = self.item_marker is None
        if marker.lower().startswith("điều") or not (is_first or marker == self.item_marker):
            return False
        if not marker or marker == self.marker:
            is_item = is_name(clause) and not names_in_row(clause).tail[:1].islower()
            is_item &= bool(marker) or not clause.isupper()  # not «CHỦ TỊCH …»
        else:
            is_announced = (
                self.is_of_persons or shared_kind(self.clause) or COUNT.search(self.clause)
            )
            is_item = is_name(clause) or not is_first or bool(is_announced)
        self.item_marker = marker if is_item else self.item_marker
        return is_item


@dataclass
class _Reading:
    """A state machine that collects lists from paragraphs; at most one list is open at a time."""

    subject: _Subject
    lists: list[_List] = field(default_factory=list)
    items: set[int] = field(default_factory=set)
    clauses: list[str] = field(default_factory=list)
    open: _List | None = None
    is_in_row: bool = False
    """Whether the last clause had names, so that the next may have more."""

    def may_have_list(self, paragraphs: Iterable[str]) -> bool:
        """Return whether a body was read, or a paragraph has a name and the title's topic."""
        if any(
            name_list.bodies or any(map(is_collective, name_list.persons))
            for name_list in self.lists
        ):
            return True
        if self.subject in (_CONCLUSIONS, _REPRIMANDS):
            return False  # their titles announce no list
        words = VALUE_WORDS[self.subject.listed]
        return any(PROPER_NAME.search(words.sub("", p)) for p in paragraphs if words.search(p))

    def paragraph(self, number: int, text: str) -> None:
        """Read a paragraph as clauses that open a list, add to the open one, or end it."""
        marker_match = _MARKER.match(text)
        text = text[marker_match.end() if marker_match else 0 :].translate(_QUOTES)
        marker = re.sub(r"\d+", "1", marker_match[0].strip()) if marker_match else ""
        marker = re.sub(r"\b[a-zđ]\b", "a", marker)
        if _CITES.match(text) and not re.search(f", [^,]*{BLAME}", text):
            return
        if not marker and _ANNEX.match(text) and not self.subject.topic(text):
            self.open = next(
                (name_list for name_list in self.lists[-1:] if not name_list.bodies), self.open
            )
            return
        parts = (_MARKER.sub("", c, 1) if _MARKER.match(c) else c for c in _CLAUSE_ENDS.split(text))
        self.is_in_row = is_whole = False
        for index, clause in enumerate(filter(None, (part.strip(" .;/") for part in parts))):
            self.clauses.append(clause)
            if topic := self.subject.topic(clause):
                opening = clause.removesuffix(topic.whom)
                is_of_persons = bool(re.search(r"^(?!.*tập thể).*\bcá nhân", opening))
                self.open = _List(topic.value, abridge(clause), marker, is_of_persons)
                self.lists.append(self.open)
                self._add(self.open, number, topic.whom, clause)
                is_whole = bool(topic.whom) or (self.subject is _REPRIMANDS and bool(index))
            else:
                self._read_other_clause(number, clause, None if index else marker)
        if is_whole and self.subject is not _CLUSTERS and not text.endswith(":"):
            self.open = None

    def _read_other_clause(self, paragraph: int, clause: str, marker: str | None) -> None:
        """Read a clause that opens no list; `marker` is None unless it begins its paragraph."""
        open_list, label = self.open, _LABEL.fullmatch(clause)
        speaks = self.subject.speaks.search(clause)
        if open_list and label and not (marker or "").startswith("Đ"):
            open_list.item_marker, open_list.is_of_persons = None, label[1].lower() == "cá nhân"
            self._add(open_list, paragraph, label[2].strip(), clause)
        elif speaks:
            self.open = (
                open_list
                if open_list and marker is not None and open_list.takes(marker, clause)
                else None
            )
        elif open_list and marker is not None and open_list.takes(marker, clause):
            self.items.add(paragraph)
            self._add(open_list, paragraph, clause, open_list.clause)
        elif marker is not None:
            self.open = None
        elif (
            open_list
            and self.is_in_row
            and is_name(clause)
            and _NO_VERB.match(names_in_row(clause).tail)
        ):
            self._add(open_list, paragraph, clause, open_list.clause)
        else:
            self.is_in_row = False

    def _add(self, name_list: _List, paragraph: int, text: str, clause: str) -> None:
        """Add the names in a text to a list, unless the words after them say otherwise."""
        self.is_in_row = True
        if not text or _NOBODY.match(text):
            return
        names = names_in_row(text, shared_kind(clause.removesuffix(text)))
        is_denied = self.subject.denies.search(names.tail)
        if persons := names.persons or (names.bodies[:1] if name_list.is_of_persons else []):
            name_list.persons |= dict.fromkeys(persons, paragraph)
        elif not is_denied:
            name_list.bodies |= dict.fromkeys(names.bodies, paragraph)

    def rows(self, head: TableHead) -> Iterator[tuple[ProseRow, Sequence[str]]]:
        """Yield each row with the cells that follow its name and value."""
        leads = self._leads() if self.subject is _CLUSTERS else {}
        cells = _other_cells(self.subject, head)
        for name_list in self.lists:
            for name, paragraph in name_list.bodies.items():
                cells_by_header = {
                    _CLUSTERS.header: (leads.get(name, ""),),
                    _AWARD_HEADER: ("Tập thể", name_list.clause),
                }
                yield (
                    ProseRow(paragraph, name, name_list.value),
                    cells_by_header.get(self.subject.header, cells),
                )
            for name, paragraph in (
                name_list.persons.items() if self.subject.header == _AWARD_HEADER else ()
            ):
                yield (
                    ProseRow(paragraph, name, name_list.value, is_person=True),
                    ("Cá nhân", name_list.clause),
                )

    def _leads(self) -> dict[str, str]:
        """Return «Trưởng» (head) or «Phó» (deputy) by member name.

        Also removes from the lists a shorter duplicate of a leader's name.
        """
        finder = UnitFinder({name: name for name_list in self.lists for name in name_list.bodies})

        def members_in(text: str) -> set[str]:
            return {name for mention in finder.mentions(tokens_of(text)) for name in mention.codes}

        leads: dict[str, str] = {}
        for clause in self.clauses:
            for members, lead in clauses.leaders_in(clause, members_in):
                leads |= dict.fromkeys(members, lead)
        for name_list in self.lists:
            for name in sorted(filter(leads.__contains__, name_list.bodies), key=len):
                if (
                    unit_named(
                        name, {n: n for n in name_list.bodies if n != name}, keep_brackets=True
                    )
                    in leads
                ):
                    del name_list.bodies[name]
        return leads


def abridge(clause: str) -> str:
    """Return a clause without the middle of a long list; its ends say what is given, and why."""
    if len(clause) <= 2 * _SOURCE_LENGTH:
        return clause
    return f"{clause[:_SOURCE_LENGTH]} … {clause[-_SOURCE_LENGTH:]}"
