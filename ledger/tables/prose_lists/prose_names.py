"""Split a run of names in a sentence («Thôn A, Thôn B và Thôn C») without knowing the units.

A "body" is an organisation, and its "kind" is the leading noun, such as thôn (village) or
trường (school). A wrongly split name matches no unit, so the table's reader asks about it.

The text is cut at commas and «và» (and). A piece that begins with a kind is a new name. Any other
continues the previous name, or is a bare name that inherits its kind, or ends the list.
"""

from typing import NamedTuple

from ledger.kernel import patterns as re

LEADER_TITLE = r"(?:(?:cụm|khối) (?:trưởng|phó)|(?:trưởng|phó) (?:cụm|khối))"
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
# The lookahead rejects ordinary words that begin like a kind, such as «ban hành» (to issue).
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
_OF_UNIT = re.compile(  # "principal of", "director of" and the like, before a unit's name
    r"(?i)(?:hiệu trưởng|giám đốc|chủ tịch|trưởng|lãnh đạo|ban giám hiệu|người đứng đầu) "
)
# A plural kind for the names that follow, as in «các thôn 1, 2» (villages 1, 2).
_SHARED = re.compile(rf"(?i:các|\d+) (?!doanh nghiệp)((?:{_KIND} ?)+)")
_FILLER_WORDS = re.compile(r"(?i)^(?:(?:và|là|gồm(?: có)?|đối với|tập thể|đơn vị) )+")
_BETWEEN = re.compile(  # a separator, except the «và» within some fixed names
    r"(,? và |, )(?<!HĐND và )(?<!THCS và )(?<! TH và )"
    r"(?<!Trường Tiểu học và )(?<![Nn]hân dân và )(?<![Cc]án bộ và )"
)
# A remark in brackets, unless it names a campus or branch.
_ASIDE = re.compile(r" ?\((?!(?i:cơ sở|phân hiệu|điểm trường|khu) )[^()]*\)")
_TAIL = re.compile(  # where the rest of the sentence begins: "because", "has", "was late" …
    r" (?:do|vì|đã|chưa|không|chậm|về|trong|có(?! công\b)|để|còn|thiếu|nộp|gửi|vắng"
    r"|được|bị|đạt|là|giữ|(?<!iệc )làm|nêu|trên|sau"
    r"|tại|thuộc|theo|với|kèm|vi phạm|thực hiện|xếp loại|năm (?:học )?20\d\d|rút kinh|cần)\b"
    rf"|:| [-–] (?=\d|(?i:{LEADER_TITLE}|phó|thành viên|đơn vị|có |đã |chậm |không |chưa ))"
    rf"| (?i:(?:phó )?{LEADER_TITLE}|thành viên$)"
)
_GOES_ON = re.compile(rf"(?:và|số|cơ sở|phân hiệu|{_KIND})")
"""Lower-case words that may continue a name after its capitalised part."""


class LeadingNames(NamedTuple):
    """The names at the start of a text, and what it says after them."""

    bodies: list[str]
    persons: list[str]
    tail: str


def is_name(text: str) -> bool:
    """Return whether a text begins as the name of a body or a person does."""
    text = _FILLER_WORDS.sub("", text)
    return bool(_BEGINS.match(text) or _PERSON.match(text) or _OF_UNIT.match(text))


def shared_kind(text: str) -> str:
    """Return the kind that an introduction gives to bare names, as «các trường tiểu học» does."""
    return kinds[-1].strip() if (kinds := _SHARED.findall(text)) else ""


def leading_names(text: str, kind: str = "") -> LeadingNames:
    """Return the names with which a text begins; `kind` is put before those that have none.

    >>> leading_names("Trường Tiểu học Mẫu, Mẫu Lạ và Phòng Văn hóa và Thông tin do chậm").bodies
    ['Trường Tiểu học Mẫu', 'Trường Tiểu học Mẫu Lạ', 'Phòng Văn hóa và Thông tin']
    >>> leading_names("các thôn 1, 2 (chậm 3 ngày) và thôn Mẫu Hạ báo cáo sai")[::2]
    (['Thôn 1', 'Thôn 2', 'Thôn Mẫu Hạ'], 'báo cáo sai')
    """
    text = _FILLER_WORDS.sub("", _ASIDE.sub("", text).strip(" .;/"))
    if _PERSON.match(text):
        person = re.split(r",| [-–] |:| và ", text)[0]
        return LeadingNames([], [person], text[len(person) :])
    if kind_match := _SHARED.match(text):
        kind, text = kind_match[1].strip(), text[kind_match.end() :]
    names: list[str] = []
    parts = _BETWEEN.split(text)  # the separators are at the odd indexes
    for index in range(0, len(parts), 2):
        part = _FILLER_WORDS.sub("", parts[index])
        piece = part[: _end_of_name(part)]
        previous_name = names[-1] if names else ""
        is_capitalised = piece[:1] != piece[:1].lower()
        if _BEGINS.match(piece) or _OF_UNIT.match(piece):
            names.append(piece)
        elif previous_name and piece and not kind and _belongs_to(piece, previous_name):
            names[-1] += parts[index - 1] + piece
        elif is_capitalised or (piece[:1].isdigit() and (kind or previous_name)):
            # A bare name takes the list's kind, or else that of the previous name.
            previous_kind = _KINDS.match(previous_name)
            prefix = previous_kind[0] if previous_kind and not kind else f"{kind} "
            names.append(f"{prefix}{piece}".strip())
        else:
            return _bodies_in_row(names, "".join(parts[index:]))
        if piece != part:  # the rest of the sentence begins within this part
            return _bodies_in_row(names, part[len(piece) :] + "".join(parts[index + 1 :]))
    return _bodies_in_row(names, "")


def _belongs_to(piece: str, name: str) -> bool:
    """Return whether words without a kind continue the name before them, not begin a new one."""
    is_proper = all(word[0].isupper() or word[0].isdigit() for word in piece.split())
    is_part = bool(_OFFICE.match(name)) or (piece[0].isupper() and not is_proper)
    return is_part and not _PERSON.match(piece)


def _bodies_in_row(names: list[str], tail: str) -> LeadingNames:
    """Build the result: capitalise the names, and drop those that are only a kind, as «thôn»."""
    full_names = (
        name for name in names if not _KINDS.fullmatch(f"{name} ") or name != name.lower()
    )
    return LeadingNames([name[0].upper() + name[1:] for name in full_names], [], tail.strip())


def _end_of_name(text: str) -> int:
    """Return where a name ends: at a word that no name has, or after its capitals or its number."""
    if tail := _TAIL.search(f" {text}"):  # the added space lets the first word match too
        text = text[: max(tail.start() - 1, 0)]
    kinds = _KINDS.match(text)
    kind_end = kinds.end() if kinds else 0
    matches = [*re.finditer(r"\S+", text[kind_end:])]
    words = [match[0] for match in matches]
    for index in range(1, len(words) - 1):
        follows_number = words[index - 1][0].isdigit()
        follows_capitals = index > 1 and words[index - 1].istitle() and words[index - 2].istitle()
        may_end_name = (follows_number or follows_capitals) and words[index].islower()
        offset = kind_end + matches[index].start()
        if may_end_name and not _GOES_ON.match(text, offset):
            return offset - 1
    return len(text)
