"""Split a run of names in a sentence («Thôn A, Thôn B và Thôn C») without knowing the units.

A "body" is an organisation, and its "kind" is the leading noun, such as thôn (village) or
trường (school). A wrongly split name matches no unit, so the table's reader asks about it.
"""

from typing import NamedTuple

from ledger.kernel import patterns as re

LEADING = r"(?:(?:cụm|khối) (?:trưởng|phó)|(?:trưởng|phó) (?:cụm|khối))"
_LETTERS = [chr(code) for code in (*range(0x1B1), *range(0x1EA0, 0x1EFA))]
UPPER = f"[{''.join(filter(str.isupper, _LETTERS))}]"
LOWER = f"[{''.join(filter(str.islower, _LETTERS))}]"
PROPER_NAME = re.compile(rf"(?<=[^\W\d_]|[,:]) {UPPER}{LOWER}* (?:{UPPER}{LOWER}|\d)")
_PLACES = (
    "ấp|thôn|bản|buôn|làng|xóm|khóm|khu phố|tổ dân phố|xã|phường|thị trấn|đặc khu"
    "|quận|huyện|thị xã|thành phố|tỉnh"
)
_OFFICES = (
    r"sở|phòng|ban|văn phòng|trung tâm|chi cục|cục|hội|đài|viện|công ty|ngân hàng|đội|liên đoàn"
    r"|(?:ủy|uỷ) ban(?! nhân dân)|hợp tác xã|htx|xí nghiệp|bql|doanh nghiệp|báo|quỹ|hạt"
)
"""Their names may have commas and «và», as «Sở Văn hóa, Thể thao và Du lịch» has."""
_SCHOOLS = r"mầm non|mẫu giáo|tiểu học|trung học (?:cơ sở|phổ thông)|thcs|thpt|th|mn"
_OTHERS = (
    r"trường|tổ|tdp|trạm|ubnd|(?:ủy|uỷ) ban|bệnh viện|công an|thanh tra|(?:chi|đảng) (?:bộ|ủy)"
    r"|(?:chi |công )?đoàn|chi (?:hội|nhánh)|kho bạc|bảo hiểm|nhân dân và cán bộ|cán bộ và nhân dân"
    r"|t(?:òa|oà) án|nhà máy|mặt trận"
)
_KIND = (
    rf"(?>(?i:{_PLACES}|{_OFFICES}|{_SCHOOLS}|{_OTHERS})\b)"
    r"(?! (?i:hội|chức|hành|nghị|hợp|viên|trưởng|phó|mình|này|trên|cáo|chế|đồng kết)\b|,? chống)"
)
_BEGINS = re.compile(_KIND)
_KINDS = re.compile(rf"(?:{_KIND} (?:số )?)+")
_OFFICE = re.compile(rf"(?i)(?:(?:chi|đảng) bộ )?(?:{_OFFICES})\b")
_PERSON = re.compile(
    r"(?i)(?:ông|bà|đồng chí|đ/c|cô|thầy|anh|chị|(?:hộ )?gia đình)\b(?! (?:nhà|các) )"
)
_OF_UNIT = re.compile(
    r"(?i)(?:hiệu trưởng|giám đốc|chủ tịch|trưởng|lãnh đạo|ban giám hiệu|người đứng đầu) "
)
_SHARED = re.compile(rf"(?i:các|\d+) (?!doanh nghiệp)((?:{_KIND} ?)+)")
_IDLE = re.compile(r"(?i)^(?:(?:và|là|gồm(?: có)?|đối với|tập thể|đơn vị) )+")
_BETWEEN = re.compile(
    r"(,? và |, )(?<!HĐND và )(?<!THCS và )(?<! TH và )"
    r"(?<!Trường Tiểu học và )(?<![Nn]hân dân và )(?<![Cc]án bộ và )"
)
_ASIDE = re.compile(r" ?\((?!(?i:cơ sở|phân hiệu|điểm trường|khu) )[^()]*\)")
_TAIL = re.compile(
    r" (?:do|vì|đã|chưa|không|chậm|về|trong|có(?! công\b)|để|còn|thiếu|nộp|gửi|vắng"
    r"|được|bị|đạt|là|giữ|(?<!iệc )làm|nêu|trên|sau"
    r"|tại|thuộc|theo|với|kèm|vi phạm|thực hiện|xếp loại|năm (?:học )?20\d\d|rút kinh|cần)\b"
    rf"|:| [-–] (?=\d|(?i:{LEADING}|phó|thành viên|đơn vị|có |đã |chậm |không |chưa ))"
    rf"| (?i:(?:phó )?{LEADING}|thành viên$)"
)
_GOES_ON = re.compile(rf"(?:và|số|cơ sở|phân hiệu|{_KIND})")
"""Lower-case words that may continue a name after its capitalised part."""


class NamesInRow(NamedTuple):
    """The names at the start of a text, and what it says after them."""

    bodies: list[str]
    persons: list[str]
    tail: str


def is_name(text: str) -> bool:
    """Return whether a text begins as the name of a body or a person does."""
    text = _IDLE.sub("", text)
    return bool(_BEGINS.match(text) or _PERSON.match(text) or _OF_UNIT.match(text))


def shared_kind(text: str) -> str:
    """Return the kind that an introduction gives to bare names, as «các trường tiểu học» does."""
    return kinds[-1].strip() if (kinds := _SHARED.findall(text)) else ""


def names_in_row(text: str, kind: str = "") -> NamesInRow:
    """Return the names with which a text begins; `kind` is put before those that have none.

    >>> names_in_row("Trường Tiểu học Mẫu, Mẫu Lạ và Phòng Văn hóa và Thông tin do chậm").bodies
    ['Trường Tiểu học Mẫu', 'Trường Tiểu học Mẫu Lạ', 'Phòng Văn hóa và Thông tin']
    >>> names_in_row("các thôn 1, 2 (chậm 3 ngày) và thôn Mẫu Hạ báo cáo sai")[::2]
    (['Thôn 1', 'Thôn 2', 'Thôn Mẫu Hạ'], 'báo cáo sai')
    """
    text = _IDLE.sub("", _ASIDE.sub("", text).strip(" .;/"))
    if _PERSON.match(text):
        person = re.split(r",| [-–] |:| và ", text)[0]
        return NamesInRow([], [person], text[len(person) :])
    if kind_match := _SHARED.match(text):
        kind, text = kind_match[1].strip(), text[kind_match.end() :]
    names: list[str] = []
    parts = _BETWEEN.split(text)
    for index in range(0, len(parts), 2):
        part = _IDLE.sub("", parts[index])
        piece, last = part[: _end_of_name(part)], names[-1] if names else ""
        if _BEGINS.match(piece) or _OF_UNIT.match(piece):
            names.append(piece)
        elif last and piece and not kind and _belongs_to(piece, last):
            names[-1] += parts[index - 1] + piece
        elif piece[:1] != piece[:1].lower() or (piece[:1].isdigit() and (kind or last)):
            prefix = kinds[0] if (kinds := _KINDS.match(last)) and not kind else f"{kind} "
            names.append(f"{prefix}{piece}".strip())
        else:
            return _bodies_in_row(names, "".join(parts[index:]))
        if piece != part:
            return _bodies_in_row(names, part[len(piece) :] + "".join(parts[index + 1 :]))
    return _bodies_in_row(names, "")


def _belongs_to(piece: str, name: str) -> bool:
    """Return whether words without a kind continue the name before them, not begin a new one."""
    is_proper = all(word[0].isupper() or word[0].isdigit() for word in piece.split())
    is_part = bool(_OFFICE.match(name)) or (piece[0].isupper() and not is_proper)
    return is_part and not _PERSON.match(piece)


def _bodies_in_row(names: list[str], tail: str) -> NamesInRow:
    """Build the result: capitalise the names, and drop those that are only a kind, as «thôn»."""
    full_names = (
        name for name in names if not _KINDS.fullmatch(f"{name} ") or name != name.lower()
    )
    return NamesInRow([name[0].upper() + name[1:] for name in full_names], [], tail.strip())


def _end_of_name(text: str) -> int:
    """Return where a name ends: at a word that no name has, or after its capitals or its number."""
    end = tail.start() if (tail := _TAIL.search(f" {text}")) else len(text) + 1
    text = text[: max(end - 1, 0)]
    kinds = _KINDS.match(text)
    words = [*re.finditer(r"\S+", text[kinds.end() if kinds else 0 :])]
    for index, word in enumerate(words[1:-1], 1):
        is_proper = words[index - 1][0][0].isdigit() or (
            index > 1 and words[index - 1][0].istitle() and words[index - 2][0].istitle()
        )
        offset = word.start() + (kinds.end() if kinds else 0)
        if is_proper and word[0].islower() and not _GOES_ON.match(text, offset):
            return offset - 1
    return len(text)
