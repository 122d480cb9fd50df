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
from ledger.tables.files.sheets import ListKind, Prose, ProseRow
from ledger.tables.headings import normalised_text
from ledger.tables.paper_head import TableHead
from ledger.tables.prose_lists import prose_clauses as clauses
from ledger.tables.prose_lists.mentions import UnitFinder, tokens_of
from ledger.tables.prose_lists.prose_clauses import BLAME, COUNT, DENIED, VALUE_WORDS, ParsedClause
from ledger.tables.prose_lists.prose_names import (
    LEADER_TITLE,
    PROPER_NAME,
    is_name,
    leading_names,
    shared_kind,
)
from ledger.text.names import is_collective, spelling, unit_named

SOURCE_HEADING = "Theo câu"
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
# The start of a preamble, such as "pursuant to" or "at the request of".
_CITES = re.compile(r"(?i)(?:căn cứ|theo đề nghị|xét (?!tặng)|về việc|v/v|kính gửi)")
# A bracketed note, or the title of an attached list or annex.
_ANNEX = re.compile(r"(?i)\(.*\)\.?$|(?:danh sách|phụ lục)\b(?!.*:.)")
_LABEL = re.compile(
    rf"(?i)(?:đối với |về |các |đơn vị |\d+ )*(tập thể|cá nhân|(?:phó )?{LEADER_TITLE}|thành viên"
    r"|gồm|cụ thể|(?:cụm|khối) [^:]*(?=:))(?: có| gồm| là| như sau| khác| còn lại)*"
    r"(?: ?\([^()]*\))?(?::|$)(.*)"
)
"""A heading within a list, with the names after it."""
_NOBODY = re.compile(r"(?i)(?:^|: )(?:không(?: có)?|00?)\b(?! hoàn)|\(00? ")
# What may follow a name that is only listed: nothing, punctuation, a reason or a leader's role.
_NO_VERB = re.compile(
    rf"(?i)$|[:–-]|(?:do|vì|đạt \d+|(?:đã )?có thành tích|(?:l[àa]m? )?(?:phó )?{LEADER_TITLE})\b"
)
_TASK = r"có trách nhiệm|chịu|theo dõi|cần|phải|chủ trì|phối hợp|tổng hợp"
_QUOTES = str.maketrans("", "", '"“”«»')


class ProseTable(NamedTuple):
    """The generated table; each row comes with its paragraph's number.

    `items` are the numbers of the paragraphs that are only list items.
    """

    list_kind: ListKind
    header: Sequence[str]
    rows: Sequence[tuple[int, Sequence[str]]]
    items: frozenset[int]
    remarks: Sequence[str]
    prose: Prose


class _Subject(NamedTuple):
    """How to recognise one kind of list, and the header of its table.

    `parse_opening` parses a clause that opens a list. `value_pattern` matches clauses that mention
    such a value even if `parse_opening` rejects them. `denial_pattern` matches words after a name
    that exclude it from the list.
    """

    list_kind: ListKind
    parse_opening: Callable[[str], ParsedClause | None]
    value_pattern: re.Pattern[str]
    header: Sequence[str]
    denial_pattern: re.Pattern[str] = DENIED


_CLUSTERS = _Subject(
    "units",
    clauses.cluster_in,
    re.compile(r"\bgồm\b.*:."),
    ("Tên đơn vị", "Cụm, khối", "Trưởng, phó"),
)
_RATINGS = _Subject("ratings", clauses.rating_in, clauses.LEVEL, ("Tổ chức đảng", "Xếp loại"))
_AWARD_HEADER = "Tên tập thể, cá nhân", "Hình thức khen thưởng", "Đối tượng", SOURCE_HEADING
_AWARDS = _Subject("awards", clauses.award_in, clauses.GRANTS, _AWARD_HEADER)
_PROPOSALS = _AWARDS._replace(list_kind="proposals")
_CONCLUSIONS = _PROPOSALS._replace(parse_opening=clauses.conclusion_in)
_REPRIMANDS = _Subject(
    "reprimands",
    clauses.reprimand_in,
    clauses.BLAMES,
    ("Đơn vị", "Hình thức", "Số, ký hiệu", "Ngày ban hành", "Trích yếu", "Cơ quan ban hành"),
    re.compile(rf"biểu dương|^(?:đã (?:\w+ ){{1,3}}đúng|(?:{_TASK})\b)"),
)
_TITLE = re.compile(r"(?:quyet dinh|thong bao|to trinh|bien ban|bao cao|ke hoach|nghi quyet)\b")
# Unaccented titles of cancellations, corrections, amendments, petitions, complaints and rules.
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
        reading = _ListCollector(subject)
        for number, text in paragraphs.items():
            for line in text.split("\n"):
                reading.read_paragraph(number, line)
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
        subject.list_kind, header, numbered_rows, frozenset(reading.items), remarks, prose
    )


def _subjects(head: TableHead) -> list[_Subject]:
    """Return the kinds of list that a document may have, by its title, in the order to try them.

    Reports and minutes only speak of such lists, so they have none, except the council's minutes.
    """
    lines = [normalised_text(line) for line in head.lines]
    title_index = next((n for n, line in enumerate(lines[:10]) if _TITLE.match(line)), None)
    # "v v" is the normalised «V/v» ("Re:"), which begins the subject line of a letter.
    letter = next((line[line.index("v v") :] for line in lines[:8] if "v v " in line), "")
    title = letter or (
        "" if title_index is None else " ".join(lines[title_index : title_index + 2])
    )
    if _NO_LIST.search(title):
        return []
    if "hoi dong" in f"{normalised_text(head.issuer)} {title}" and re.match(
        "bien ban|.* ket luan", title
    ):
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
class _NameList:
    """The names under one clause, each with its paragraph. Markers are normalised: «3.» is «1.»."""

    value: str
    clause: str
    marker: str
    is_of_persons: bool
    bodies: dict[str, int] = field(default_factory=dict)
    persons: dict[str, int] = field(default_factory=dict)
    item_marker: str | None = None

    def accept_item(self, marker: str, clause: str) -> bool:
        """Return whether a paragraph is an item of this list; if so, remember its marker.

        Items must share one marker, and the first must look like a name or have been announced.
        """
        is_first = self.item_marker is None
        if marker.lower().startswith("điều") or not (is_first or marker == self.item_marker):
            return False
        if not marker or marker == self.marker:
            is_item = is_name(clause) and not leading_names(clause).tail[:1].islower()
            is_item &= bool(marker) or not clause.isupper()  # not «CHỦ TỊCH …»
        else:
            is_announced = (
                self.is_of_persons or shared_kind(self.clause) or COUNT.search(self.clause)
            )
            is_item = is_name(clause) or not is_first or bool(is_announced)
        self.item_marker = marker if is_item else self.item_marker
        return is_item


@dataclass
class _ListCollector:
    """A state machine that collects lists from paragraphs; at most one list is open at a time."""

    subject: _Subject
    lists: list[_NameList] = field(default_factory=list)
    items: set[int] = field(default_factory=set)
    clauses: list[str] = field(default_factory=list)
    open_list: _NameList | None = None
    expects_more_names: bool = False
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
        words = VALUE_WORDS[self.subject.list_kind]
        return any(PROPER_NAME.search(words.sub("", p)) for p in paragraphs if words.search(p))

    def read_paragraph(self, number: int, text: str) -> None:
        """Read a paragraph as clauses that open a list, add to the open one, or end it."""
        marker, text = _split_marker(text)
        if _CITES.match(text) and not re.search(f", [^,]*{BLAME}", text):
            return  # a preamble, unless it goes on to reprimand after a comma
        if not marker and _ANNEX.match(text) and not self.subject.parse_opening(text):
            if self.lists and not self.lists[-1].bodies:  # the names may follow in the annex
                self.open_list = self.lists[-1]
            return
        parts = (_MARKER.sub("", c, 1) if _MARKER.match(c) else c for c in _CLAUSE_ENDS.split(text))
        self.expects_more_names = is_list_complete = False
        for index, clause in enumerate(filter(None, (part.strip(" .;/") for part in parts))):
            self.clauses.append(clause)
            begins_paragraph = index == 0
            if opening := self.subject.parse_opening(clause):
                self._start_list(number, clause, marker, opening)
                is_passing_reprimand = self.subject is _REPRIMANDS and not begins_paragraph
                is_list_complete = bool(opening.recipients) or is_passing_reprimand
            else:
                self._read_other_clause(number, clause, marker if begins_paragraph else None)
        # A cluster's list stays open for later paragraphs, as does any list after a final colon.
        if is_list_complete and self.subject is not _CLUSTERS and not text.endswith(":"):
            self.open_list = None

    def _start_list(self, paragraph: int, clause: str, marker: str, opening: ParsedClause) -> None:
        introduction = clause.removesuffix(opening.recipients)
        # It speaks of «cá nhân» (persons), and not of «tập thể» (collectives).
        is_of_persons = bool(re.search(r"^(?!.*tập thể).*\bcá nhân", introduction))
        self.open_list = _NameList(opening.value, abridge(clause), marker, is_of_persons)
        self.lists.append(self.open_list)
        self._add(self.open_list, paragraph, opening.recipients, clause)

    def _read_other_clause(self, paragraph: int, clause: str, marker: str | None) -> None:
        """Read a clause that opens no list; `marker` is None unless it begins its paragraph."""
        open_list, label = self.open_list, _LABEL.fullmatch(clause)
        mentions_value = self.subject.value_pattern.search(clause)
        # A new article («Điều») is never a heading within the open list.
        if open_list and label and not (marker or "").startswith("Đ"):
            open_list.item_marker, open_list.is_of_persons = None, label[1].lower() == "cá nhân"
            self._add(open_list, paragraph, label[2].strip(), clause)
        elif mentions_value:  # its names may get another value, so they are never added
            if not (open_list and marker is not None and open_list.accept_item(marker, clause)):
                self.open_list = None
        elif open_list and marker is not None and open_list.accept_item(marker, clause):
            self.items.add(paragraph)
            self._add(open_list, paragraph, clause, open_list.clause)
        elif marker is not None:  # a new paragraph that is no item ends the list
            self.open_list = None
        elif (
            open_list
            and self.expects_more_names
            and is_name(clause)
            and _NO_VERB.match(leading_names(clause).tail)
        ):
            self._add(open_list, paragraph, clause, open_list.clause)
        else:
            self.expects_more_names = False

    def _add(self, name_list: _NameList, paragraph: int, text: str, clause: str) -> None:
        """Add the names in a text to a list, unless the words after them say otherwise."""
        self.expects_more_names = True
        if not text or _NOBODY.match(text):
            return
        names = leading_names(text, shared_kind(clause.removesuffix(text)))
        is_denied = self.subject.denial_pattern.search(names.tail)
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
            if self.subject.header != _AWARD_HEADER:
                continue
            for name, paragraph in name_list.persons.items():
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
                other_names = {other: other for other in name_list.bodies if other != name}
                if unit_named(name, other_names, keep_brackets=True) in leads:
                    del name_list.bodies[name]
        return leads


def _split_marker(paragraph: str) -> tuple[str, str]:
    """Return the marker, normalised («3.» to «1.», «c)» to «a)»), and the text without quotes."""
    match = _MARKER.match(paragraph)
    marker = re.sub(r"\d+", "1", match[0].strip()) if match else ""
    text = paragraph[match.end() :] if match else paragraph
    return re.sub(r"\b[a-zđ]\b", "a", marker), text.translate(_QUOTES)


def abridge(clause: str) -> str:
    """Return a clause without the middle of a long list; its ends say what is given, and why."""
    if len(clause) <= 2 * _SOURCE_LENGTH:
        return clause
    return f"{clause[:_SOURCE_LENGTH]} … {clause[-_SOURCE_LENGTH:]}"
