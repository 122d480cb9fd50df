"""Read a list of award proposals (danh sách đề nghị khen thưởng): nominee, award and votes.

Collectives (tập thể: organisations) are matched to units by name. Persons (cá nhân) are outside
this ledger; they are listed as left out. Every other row is a heading, an error, or reported as
skipped. The award, whose code is called a `level`, may come from a column, a heading between the
rows, or the text of the document (the "paper") above the table.

`units` and `awards` map codes to names. A `part` is one table of a sheet, and its `places` map
column names to indexes. A row's `ruled_role` is what the user said it is, such as a data "line" or
a "group" heading. Patterns without diacritics match `normalised_text`.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.rulebook.regulation import AWARDS
from ledger.tables.cells import a_text, cell_text
from ledger.tables.choice_questions import (
    NO,
    choose,
    with_chosen_columns,
    with_named_columns,
)
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column
from ledger.tables.headings import find_header, normalised_text
from ledger.tables.occasions import Occasion, occasion
from ledger.tables.outsiders import NOT_IN_LEDGER, listed_unit
from ledger.tables.paper_head import is_dateline_or_signers, paper_head
from ledger.tables.prose_lists.prose import SOURCE_HEADING
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.shorthand import AWARD_BEGINS, says_none, split_items
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import (
    is_collective,
    suggest_units,
    unit_named,
    units_mentioned,
    without_own_place,
)

HEADINGS: Mapping[str, Sequence[str]] = {
    "name": (
        "Tên tập thể, cá nhân", "Tên tập thể", "Họ tên", "Họ và tên", "Tên đơn vị", "Đơn vị",
        "Tập thể, cá nhân", "Tên tập thể, cá nhân, hộ gia đình",
    ),
    "award": (
        "Danh hiệu, hình thức đề nghị", "Hình thức khen thưởng", "Danh hiệu thi đua", "Danh hiệu",
        "Danh hiệu, hình thức khen thưởng", "Đề nghị khen thưởng", "Hình thức, danh hiệu",
        "Đề nghị", "Danh hiệu thi đua, hình thức khen thưởng",
        "Hình thức khen thưởng, danh hiệu thi đua",
    ),
    "position": ("Chức vụ, đơn vị công tác", "Chức vụ", "Phân loại cán bộ", "Đơn vị công tác"),
    "kind": ("Phân loại khen thưởng", "Đối tượng", "Loại đối tượng", "Phân loại đối tượng"),
    "votes": ("Số phiếu đồng ý", "Số phiếu", "Phiếu đồng ý", "Kết quả bỏ phiếu"),
    "clause": (SOURCE_HEADING,),
}  # fmt: skip

_VOTES = re.compile(r"([0-9]{1,4})(?:\s*/\s*([0-9]{1,4}))?(?:\s*phiếu)?")
_NEEDED = frozenset(("name", "award"))
_COLLECTIVE, _PERSON = "tap the", "ca nhan"  # the kinds of nominee, as normalised text
COLUMNS = tuple(
    Column(
        name,
        a_text,
        optional=name not in _NEEDED,
        headings=tuple(headings),
        may_be_in_title=name == "award",
        personal=name in {"name", "position"},
    )
    for name, headings in HEADINGS.items()
)
_NAME_HEADINGS = frozenset(map(normalised_text, HEADINGS["name"]))
# A heading that begins the collectives or the persons.
_SECTION = re.compile(
    r"(?:\w{1,3} )?(?:(?:doi voi|khen thuong|danh sach|ve|cac) )*(tap the|ca nhan)\b"
)
_AN_AWARD = re.compile(r"\b(?:co thi dua|(?:bang|giay) khen|danh hieu|chien si|huan chuong)\b")
_DENIED = re.compile(r"\b(?:khong|chua) (?:duoc |de nghi|xet|tang|dat|du )")  # "not proposed", etc.
_GIVER = re.compile(r"\b(?:khen|thi dua) cua\b")  # "award of", followed by its issuer
_GIVES = re.compile(
    r"(?i)(?!căn cứ |theo |xét đề ).*\b(?:tặng(?: thưởng)?|công nhận(?= danh hiệu| tập thể)) (.+?)"
    r"(?:,? (?:cho|đối với|vì|kèm theo) (.*)|[:.])?"
)
"""A sentence that grants something: what, and to whom."""
_MANY = re.compile(r"(?i)(?:\d+|các|những) ")  # a count or a plural marker
_FOR_MERITS = re.compile(r"(?i) (?:đã|vì|có thành tích) .*")  # the reason that follows the names
_NUMBERED = re.compile(r"(?:[IVX]+|[A-E]|\d)[.)] (.+?):?")
_A_TITLE = re.compile(r"\blao dong (?:tien tien|xuat sac)\b")
_FOR_PERSONS = re.compile(r"(?!.*\b(?:tap the|don vi)\b).*\b(?:ca nhan|ong|dong chi)\b")
_COUNTED = re.compile(r"tong (?:cong |so )?([0-9]{1,4}) tap the")  # "in total N collectives"
_COMMITTEE = re.compile(r"\b(?:ubnd|uy ban nhan dan)\b.*")
_AROUND = re.compile(
    r"^(?:[ivx]+|[a-e]) |\b(?:de nghi|danh (?:hieu|sach)|hinh thuc|khen thuong|tap the|ca nhan"
    r"|don vi|doi voi|cac|cap|cho|xet|nam(?: hoc)?|\d+)\b"
)
"""Words around the name of an award that do not make it another one."""
_COMMON_WORDS = frozenset({"cua", "ubnd", "chu", "tich", "tang", "uy", "ban", "nhan", "dan"})


class Proposal(NamedTuple):
    """A collective proposed for an award, with the votes in favour and the number of voters."""

    unit: str
    level: str
    in_favour: int | None
    voters: int | None
    line: int


@dataclass(slots=True)
class ProposalList:
    """The proposals of a list, the persons left out, all errors, and what else was not read."""

    proposals: list[Proposal] = field(default_factory=list)
    skipped_persons: list[str] = field(default_factory=list)
    faults: list[FileFault] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    occasions: dict[Proposal, Occasion] = field(default_factory=dict)
    """The reason that the document gives for each proposal."""


def choose_award_columns(table: TableReading) -> None:
    """Decide which column of each sheet holds the award, asking a person if it is unclear.

    «Danh hiệu» (title) and «Hình thức khen thưởng» (form of award) are both kept. A sheet
    is dropped if it names no award, or while its question is open.
    """
    parts = []
    for part in table.parts:
        header, rivals = part.header, part.header.rivals.get("award", ())
        if "award" not in header.places and not _granting_lines(part):
            header = with_named_columns(table, part.sheet, header, {"award"})
            if "award" not in header.places:
                continue
        headings = [
            normalised_text(header.heading(index)).removesuffix(" thi dua") for index in rivals
        ]
        if sorted(headings) == ["danh hieu", "hinh thuc khen thuong"]:
            header = header.with_place("title", rivals[headings.index("danh hieu")])
            header = header._replace(
                rivals={}, usual_headings={**header.usual_headings, "title": "Danh hiệu"}
            )
        if chosen_header := with_chosen_columns(table, part.sheet, header, ["award"]):
            parts.append(part.with_header(chosen_header))
    table.parts = tuple(parts)


def _award_granted_in(line: str) -> str:
    """Return the award in a sentence or a numbered heading; the whole line if it has several."""
    text = normalised_text(line)
    gives = _GIVES.fullmatch(line[:500])
    is_named = _AN_AWARD.search(text) or _A_TITLE.search(text)
    match = gives or (is_named and _NUMBERED.fullmatch(line))
    if not match or _DENIED.search(text):
        return ""
    return line if len({*_AN_AWARD.findall(text)} - {"danh hieu"}) > 1 else match[1]


def _granting_lines(part: SheetLayout) -> list[str]:
    """Return the lines above a table without a column of awards that may name its award.

    That is the heading or sentence that introduces it, or else every article that grants one.
    """
    lines = () if "award" in part.places else paper_head(part.sheet, part.header).lines
    for line in lines[::-1]:
        is_article = normalised_text(line).startswith("dieu ")
        if _award_granted_in(line) and (line.endswith(":") or not is_article):
            return [line]
        if is_article or is_dateline_or_signers([line]):
            break
    granting = [line for line in lines if _award_granted_in(line)]
    return [line for line in granting if normalised_text(line).startswith("dieu ")] or granting


def _award_of_paper(part: SheetLayout, units: Mapping[str, str], awards: Mapping[str, str]) -> str:
    """Return the award of a table's collectives, if the text above it leaves only one."""
    lines = _granting_lines(part)
    if len(lines) > 1:  # drop those that are for persons, or that name their own recipients
        lines = [
            line
            for line in lines
            if not (_FOR_PERSONS.match(normalised_text(line)) or _grantees(line, units))
        ]
    grants = {
        award_named(award, "", awards) or award: award
        for award in map(_award_granted_in, lines[::-1])
    }
    return grants.popitem()[1] if len(grants) == 1 else ""


def _grantees(line: str, units: Mapping[str, str]) -> set[str]:
    """Return the units to which a sentence itself grants something."""
    gives = _GIVES.fullmatch(line[:500])
    whom = (gives and gives[2]) or ""
    if _MANY.match(whom):  # names may follow a colon; others only say whose collectives they are
        whom = whom.partition(":")[2]
    return units_mentioned(_FOR_MERITS.sub("", whom), units) if whom else set()


def remark_on_prose_grants(
    table: TableReading,
    proposal_list: ProposalList,
    units: Mapping[str, str],
    awards: Mapping[str, str],
) -> None:
    """Remark on each award that a sentence grants but no row lists; only rows are recorded."""
    listed_awards = {(proposal.unit, proposal.level) for proposal in proposal_list.proposals}
    sheets = (s for s in table.sheets.visible if not s.marks.listed)  # those have their own check
    cells = (c for sheet in sheets for row in sheet.rows for c in row.cells or ())
    for line in (" ".join(cell_text(cell).split()) for cell in cells):
        if (grantees := _grantees(line, units)) and not _FOR_PERSONS.match(normalised_text(line)):
            award = _award_granted_in(line)
            level = award_named(award, "", awards)
            unlisted_units = [units[u] for u in sorted(grantees) if (u, level) not in listed_awards]
            if award and unlisted_units:
                says = f"không ghi «{printable_excerpt(award)}» của {', '.join(unlisted_units)}"
                table.remark(f"{says}, vì chỉ nêu trong câu văn, không có trong bảng, {LOOK_AGAIN}")


def proposals_in(
    table: TableReading,
    units: Mapping[str, str],
    awards: Mapping[str, str],
    bodies: Sequence[str] = (),
) -> ProposalList:
    """Return the proposals in the tables that were found.

    A place in one of the names in `bodies` («huyện B») is ignored after a nominee's name.
    """
    result = ProposalList(faults=table.faults, remarks=table.remarks)
    heads = [paper_head(sheet_part.sheet, sheet_part.header).lines for sheet_part in table.parts]
    paper = [line for lines in heads for line in lines]
    for sheet_part, lines in zip(table.parts, heads, strict=True):
        introducing = [line for line in lines if _award_granted_in(line)]
        if introducing and introducing[-1].endswith(":"):
            introducing = introducing[-1:]
        collectives: set[str] = set()
        for part in _tables(sheet_part):
            of_paper = _award_of_paper(part, units, awards)
            listing = _ProposalReader(table, units, bodies, result, awards, collectives, of_paper)
            for row in table.walk(part, sums=True, is_note=RowReading.is_signature):
                count_before = len(result.proposals)
                listing.read(row)
                for proposal in result.proposals[count_before:]:
                    cells = [cell_text(cell) for cell in row.cells]
                    clause = row.text("clause")
                    above = [clause] if clause else [listing.award_above, *introducing]
                    result.occasions[proposal] = occasion(cells, above, paper)
    table.report_skipped_rows()
    return result


def _tables(part: SheetLayout) -> Iterator[SheetLayout]:
    """Yield the tables on a sheet; that of the persons often has other columns."""
    sheet = part.sheet
    for index, row in enumerate(sheet.rows[part.last_header_row + 1 :], part.last_header_row + 1):
        is_named = _NAME_HEADINGS.intersection(map(normalised_text, row.cells or ()))
        header = find_header([row], HEADINGS, _NEEDED) if is_named else None
        if header and header.places.keys() >= _NEEDED and row.number not in sheet.grid.ruled_rows:
            yield replace(part, sheet=replace(sheet, rows=sheet.rows[:index]))
            is_same = header.headings == part.header.headings
            part = SheetLayout.of(
                sheet,
                (part.header if is_same else header)._replace(first_row=index, last_row=index),
            )
            sheet.grid.note_role(row.number, "heading")
    yield part


@dataclass(slots=True)
class _ProposalReader:
    """Reads one table row by row; headings between rows name the award, or begin the persons."""

    table: TableReading
    units: Mapping[str, str]
    bodies: Sequence[str]
    result: ProposalList
    awards: Mapping[str, str]
    collectives: set[str]
    document_award: str
    """The award of all rows for which the table names none, until a heading names another."""
    section: str = ""
    """`_COLLECTIVE` or `_PERSON`, if a heading has said which kind of nominee follows."""
    award_above: str = ""
    """The text of the last heading between the rows, which may name their award."""

    def read(self, row: RowReading) -> None:
        """Read a row as a heading, a person or a collective, or say that it is none of these."""
        texts = [text for cell in row.cells if (text := cell_text(cell))]
        name = row.text("name")
        award_cells = filter(None, map(row.text_unless_none, ("title", "award")))
        name = without_own_place(name, self.units, self.bodies)
        award = "; ".join(award_cells) or row.text("award") or row.text("title")
        if not row.is_usable():  # a cell cannot be stored; that error has been added
            looks_like_nominee = (name and award) or texts[0].isdigit()
            if not looks_like_nominee:  # it may be a heading, which ends the previous award
                self.award_above = ""
        elif row.ruled_role == "line":
            self._read_nominee(row, name, award)
        elif row.ruled_role:
            if row.ruled_role == "group":
                self.award_above = " ".join(texts)
        elif not name and award_named(award, self.award_above, self.awards):
            self.table.fault(row, "name", "để trống")  # "left blank"
        elif name and (award or self._is_listed(row, name)):
            self._read_nominee(row, name, award)
        else:
            self._read_heading(row, name or " ".join(texts))

    def _is_listed(self, row: RowReading, name: str) -> bool:
        """Return whether a row without an award is a nominee rather than a heading."""
        if unit_named(name, self.units):
            return True
        if _SECTION.match(normalised_text(name)) or self._names_award(name):
            return False
        first = cell_text((row.cells or [""])[0])
        return bool(first.isdigit() or is_collective(name) or row.text("position"))

    def _names_award(self, text: str) -> bool:
        matches = (normalised_text(name) in normalised_text(text) for name in self.awards.values())
        return bool(
            _AN_AWARD.search(normalised_text(text)) or _A_TITLE.search(normalised_text(text))
        ) or any(matches)

    @property
    def _level_of_paper(self) -> str:
        return award_named(self.document_award, "", self.awards) or ""

    def _read_heading(self, row: RowReading, text: str) -> None:
        section = _SECTION.match(normalised_text(text))
        is_award = self._names_award(text)
        self.award_above = text
        if is_award and award_named(text, "", self.awards) != self._level_of_paper:
            self.document_award = ""
        row.note_role("total" if _COUNTED.match(normalised_text(text)) else "group")
        if section:
            self.section = section[1]
        elif total := _COUNTED.match(normalised_text(text)):
            if int(total[1]) != len(self.collectives):
                says = f"ghi {total[1]} tập thể, đọc được {len(self.collectives)}"
                self.result.remarks.append(f"{self._line(row)} {says}")
        elif not is_award:
            self.table.leave_out(row, "không phải là một đề nghị")

    def _read_nominee(self, row: RowReading, name: str, award: str) -> None:
        """Add a collective's proposals, or list a person as skipped; if unclear, add an error."""
        unit = unit_named(name, self.units)
        kind = self._nominee_kind(row, name, unit)
        may_be_person = kind is None and row.text("position")  # a job title or a workplace
        if kind == _PERSON or (may_be_person and unit is None):
            self.result.skipped_persons.append(name)
            row.note_role("out", "cá nhân")
            return
        if award and says_none(award):
            self.table.leave_out(row, "không đề nghị khen thưởng")
            return
        self.collectives.add(unit or name)
        if may_be_person:  # wards and schools are named after persons
            says = "không rõ là tập thể hay cá nhân"  # "unclear whether collective or person"
            self.table.fault(row, "name", says, suggest_units(name, self.units))
        elif not unit_named(name, self.units, keep_brackets=True):
            fault = row.fault_at("name", "không rõ là đơn vị nào trong sổ cái")  # "unknown unit"
            unit = listed_unit(self.table, fault, name, self.units)
            if unit == "":  # the user chose to skip it; None means that the question is open
                row.note_role("out", NOT_IN_LEDGER)
                return
        levels = [level for text in self._award_texts(award) if (level := self._level(row, text))]
        row.note_value("name", self.units.get(unit or ""))
        row.note_value("award", "; ".join(self.awards[level] for level in levels) or None)
        if unit and levels and not may_be_person:
            votes = self._votes(row)
            self.result.proposals += (Proposal(unit, level, *votes, row.number) for level in levels)

    def _nominee_kind(self, row: RowReading, name: str, unit: str | None) -> str | None:
        """Return `_COLLECTIVE` or `_PERSON` by the strongest sign; None if there is no sign."""
        if row.ruled_role:  # the user said that the row is to be recorded
            return _COLLECTIVE
        stated_kind = normalised_text(row.text("kind"))
        for kind in (_PERSON, _COLLECTIVE):
            if kind in stated_kind:
                return kind
        if is_collective(name) or name == self.units.get(unit or ""):
            return _COLLECTIVE
        if self.section:
            return self.section
        name_heading = normalised_text(row.part.header.heading(row.part.places["name"]))
        return _PERSON if name_heading.startswith("ho") else None  # «Họ tên» (full name)

    def _award_texts(self, award: str) -> Sequence[str]:
        """Return the awards in a cell; if it has none, the document's award or the last heading."""
        if _DENIED.search(normalised_text(award)):  # not split, so that no part loses its "not"
            return [award]
        if cell_awards := split_items(award, AWARD_BEGINS):
            return cell_awards
        if self.document_award and not self._names_award(self.award_above):
            self.table.remark(f"khen thưởng của cả bảng: {self.document_award}")
            return [self.document_award]
        return [self.award_above]

    def _level(self, row: RowReading, award: str) -> str | None:
        """Return the code of the award in a text, or None; ask if the match is only partial."""
        level = award_named(award, self.award_above, self.awards)
        if level is None:
            return self._chosen_level(row, award)
        name = self.awards[level]
        is_headed = _distinctive_words(award) <= _distinctive_words(self.award_above)
        texts = [award, self.award_above] if is_headed else [award]
        if not (longer_texts := [text for text in texts if suggests_other_issuer(text, name)]):
            return level
        fault = row.fault_at("award", f"chỉ giống một phần với «{name}»")
        candidates = {level: "đúng", NO: "không, là khen thưởng khác; không ghi"}
        answer = choose(
            self.table, fault, f"«{longer_texts[0]}» có phải là «{name}» không?", candidates
        )
        if answer == NO:
            self.table.leave_out(
                row, f"«{printable_excerpt(longer_texts[0])}» không thuộc quy định này"
            )
        return level if answer == level else None

    def _chosen_level(self, row: RowReading, award: str) -> str | None:
        """Ask which award a text means. In an award column, a blank or a denial is an error."""
        says = "không rõ là hình thức khen thưởng nào"
        fault = row.fault_at("award", says, ", ".join(self.awards.values()))
        if "award" in row.part.places and (not award or _DENIED.search(normalised_text(award))):
            self.table.add(fault)
            return None
        subject = (
            f"«{printable_excerpt(award)}»"
            if award
            else f"Danh sách từ {self._line(row, first=True)}"
        )
        candidates = {**self.awards, NO: "khen thưởng khác; không ghi"}
        answer = choose(self.table, fault, f"{subject} là khen thưởng nào?", candidates)
        if answer == NO:
            self.table.leave_out(row, "khen thưởng không thuộc quy định này")
        return None if answer == NO else answer

    def _votes(self, row: RowReading) -> tuple[int | None, int | None]:
        text = row.text("votes")
        if votes := _VOTES.fullmatch(text):
            return int(votes[1]), int(votes[2]) if votes[2] else None
        if text:
            self.result.remarks.append(
                f"{self._line(row)}: không đọc được số phiếu «{printable_excerpt(text)}»"
            )
        return None, None

    def _line(self, row: RowReading, *, first: bool = False) -> str:
        sheet = row.part.sheet
        number = sheet.rows[row.part.last_header_row + 1].number if first else row.number
        return f"dòng {number}" + (f" của trang «{sheet.name}»" if sheet.name else "")


def award_named(award: str, above: str = "", awards: Mapping[str, str] = AWARDS) -> str | None:
    """Return the award that a cell means, with the help of the heading above it.

    >>> award_named("Cờ thi đua", "Cờ thi đua của UBND Thành phố"), award_named("Bằng khen")
    ('CITY_FLAG', 'CITY_MERIT')
    >>> award_named("Cờ thi đua") is None
    True
    >>> award_named("Không đề nghị Giấy khen"), award_named("Bằng khen, Giấy khen")
    (None, None)
    >>> award_named("Bằng khen", "Bằng khen của Thủ tướng Chính phủ") is None
    True
    """
    text = normalised_text(award.replace("(", " "))
    kinds = {*_AN_AWARD.findall(text)} - {"danh hieu"}
    if _DENIED.search(text) or len(kinds) > 1:
        return None
    if _distinctive_words(award) <= _distinctive_words(above) and _GIVER.search(
        normalised_text(above)
    ):
        award = above  # the heading says whose award it is
    # An award matches if the cell, or else cell and heading, has all its distinctive words. Keep
    # the most specific matches. If there are none, the cell may be a shortened name.
    cell_words, all_words = _distinctive_words(award), _distinctive_words(f"{award} {above}")
    award_words = {code: _distinctive_words(name) for code, name in awards.items()}
    matches = [code for code, name_words in award_words.items() if name_words <= cell_words]
    matches = matches or [
        code for code, name_words in award_words.items() if name_words <= all_words
    ]
    matches = [
        code
        for code in matches
        if not any(award_words[code] < award_words[other] for other in matches)
    ]
    likely = matches or [
        code for code, name_words in award_words.items() if cell_words and cell_words <= name_words
    ]
    return likely[0] if len(likely) == 1 else None


def suggests_other_issuer(wording: str, name: str) -> bool:
    """Return whether `wording` has words beyond `name` that suggest another issuer's award.

    The name of a People's Committee (UBND) does not count, unless `name` has another
    issuer.

    >>> issuers = "Quận ủy", "UBND quận Mẫu"
    >>> [suggests_other_issuer(f"Giấy khen của {by}", "Giấy khen") for by in issuers]
    [True, False]
    """
    text, plain_name = (normalised_text(phrase.replace("(", " ")) for phrase in (wording, name))
    if _COMMITTEE.search(plain_name) or " cua " not in plain_name:
        text = _COMMITTEE.sub("", text)
    return bool(
        {*_AROUND.sub(" ", text).split()} - {*plain_name.split(), "cua", "chu", "tich", "tang"}
    )


def _distinctive_words(text: str) -> set[str]:
    """Return the words that tell awards apart."""
    return set(normalised_text(text).split()) - _COMMON_WORDS
