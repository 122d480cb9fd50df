"""Split one cell of a list of units into unit names, titles and remarks.

«Xã Một (cụm trưởng), Xã Hai» names two units, and gives the first the title of cluster
head. A unit's kind is the word that its name begins with, such as «xã» or «trường».
Commas, line breaks and brackets can also be parts of a name, so the user is asked whenever
the split is uncertain.
"""

from collections.abc import Callable, Mapping, Sequence

from ledger.kernel import patterns as re
from ledger.tables.faults import printable_excerpt
from ledger.tables.headings import normalised_text
from ledger.tables.prose_lists.prose_names import LEADER_TITLE

Ask = Callable[[str, Mapping[str, str]], str | None]
"""Asks about a cell, offering labels by key. Returns the chosen key, or None if unanswered."""
SKIP_ENTRY = "bo-qua"
"""The answer that an entry is not to be recorded."""
TITLES = {"truong": "cụm, khối trưởng", "pho": "cụm, khối phó", "thanh-vien": "thành viên"}

_PLACES = (
    "ấp|thôn|khóm|khu phố", "xã|phường|thị trấn|đặc khu", "huyện|quận|thị xã|thành phố", "tỉnh",
)  # fmt: skip
"""Kinds of localities, a pattern per level: «Xã Một, huyện Hai» may be a unit and its address."""
_OFFICES = "sở|phòng|ban|văn phòng|trung tâm|chi cục|cục|hội|đài|viện|công ty|ngân hàng"
"""Kinds of units whose names may contain commas, as in «Sở Văn hóa, Thể thao và Du lịch»."""
_OTHERS = "trường|tổ|trạm|ubnd|ủy ban|bệnh viện|công an|thanh tra"
_KINDS = rf"(?:{'|'.join(_PLACES)}|{_OFFICES}|{_OTHERS})\b(?! hội| chức|,? chống)"
_KIND = re.compile(_KINDS, re.IGNORECASE)
_ONLY_KIND = re.compile(
    rf"{_KINDS}(?: (?:th\w{{,2}}|mn|mầm non|(?:tiểu|trung) học|trung học \w+ \w+))?", re.IGNORECASE
)
"""The first line of a name that was wrapped, as in «Trường THCS / Trường Chinh»."""
# The words that introduce a list, such as «gồm 5 xã:». The groups are the count and the kind.
_OPENING = re.compile(
    rf"(?:(?:bao )?gồm )?(?:có )?(?:(\d{{1,3}}) |các )(?:đơn vị|thành viên|({_KINDS}))"
    r"(?: thành viên)?(?:,? gồm(?: có)?:?| ?:)\s*|(?:bao )?gồm(?: có)?:?\s+",
    re.IGNORECASE,
)
_CLOSING = re.compile(r"\s*\((\d{1,3}) đơn vị\)\.?$")
_BULLET = re.compile(r"^(?:[-–+•*]|\(?\d{1,2}[.)/](?!\d)|[a-zđ]\))\s*")
_OUTSIDE_BRACKETS = r"(?![^()]*\))"
_LINES = re.compile(rf"[;\n](?!\(\D){_OUTSIDE_BRACKETS}")
_COMMAS = re.compile(rf",(?! ?(?i:{LEADER_TITLE})(?!:)){_OUTSIDE_BRACKETS}")
# A comma or «và» (and) that is followed by a kind of unit, and so probably starts a new name.
_BEFORE_KIND = re.compile(
    r"(?:, ?|(?<!HĐND)(?<!đồng nhân dân) và )"
    rf"(?=(?i:{_KINDS}|{LEADER_TITLE}:)){_OUTSIDE_BRACKETS}"
)
# Text attached to a name: in brackets, as asterisks, as a title or status, or after a colon.
_REMARK = re.compile(
    rf"\s*(?:\(([^()]*)\)|\[([^][]*)\]|(\*+)$|(?:[-–,:] ?| (?=là|{LEADER_TITLE}))"
    rf"((?:(?:là|làm|đơn vị|phó) )*(?:{LEADER_TITLE}|(?<=[-–,:] )(?:(?:trưởng|phó|thành viên)$"
    r"|(?:thư ký|thường trực|nhóm trưởng|nhóm phó|mới|đã|từ ngày|sáp nhập)\b)).*)|: (.+))",
    re.IGNORECASE,
)
_PERSON = re.compile(r"(?:ông|bà|đồng chí|đ/c)\b", re.IGNORECASE)


def title_in(text: str) -> str | None:
    """Return the key in `TITLES` that some words mean; None if they say anything else.

    >>> title_in("Đơn vị Khối trưởng"), title_in("Phó trưởng cụm"), title_in("Thư ký")
    ('truong', 'pho', None)
    """
    key = normalised_text(re.sub(r"[()]", " ", text))
    key = "-".join(re.sub(r"\b(?:cum|khoi|don vi|thi dua|lam?|cac)\b", "", key).split())
    if key in {"truong-nam-truoc", "pho-nam-truoc", "vien"}:
        return "thanh-vien"
    if key == "pho-truong":
        return "pho"
    return key if key in TITLES else None


def read_or_ask_title(text: str, ask: Ask) -> str:
    """Return the title that a cell gives its unit, or `SKIP_ENTRY`; "" until answered."""
    question = f"Đơn vị có ghi «{text}» là gì trong cụm, khối?"
    return title_in(text) or ask(question, TITLES | {SKIP_ENTRY: "không ghi đơn vị này"}) or ""


def units_in(text: str, ask: Ask) -> list[tuple[str, str]]:
    """Return each unit that a cell names, with its title if it has one there."""
    units = []
    for entry in _split_names(text, ask):
        before, _, after = entry.partition(":")
        title = title_in(before) if after else None
        name, remark_title = without_remarks(after.strip() if title else entry, ask, TITLES)
        candidates = {"don-vi": "tên đơn vị", SKIP_ENTRY: "tên người, không ghi"}
        if not _PERSON.match(name) or ask(f"«{name}» là gì?", candidates) == "don-vi":
            units.append((name, title or remark_title))
    return units


def without_remarks(entry: str, ask: Ask, titles: Mapping[str, str]) -> tuple[str, str]:
    """Return a name without its remarks, and the key in `titles` that they give it, if any."""
    name, title = entry, ""
    candidates = {"ten": "một phần của tên", "ghi-chu": "lời ghi chú, không ghi"}
    candidates |= {key: f"cho biết đơn vị là {says}" for key, says in titles.items()}
    for remark in _REMARK.finditer(entry):
        says = "".join(filter(None, remark.groups()))
        meaning = title_in(says) if titles else None
        meaning = meaning or ask(f"«{says}» ghi kèm tên là gì?", candidates) or ""
        if meaning != "ten":
            name = name.replace(remark[0], "", 1)
            title = meaning if meaning in titles else title
    return name.strip() or entry, title


def _split_names(text: str, ask: Ask) -> Sequence[str]:
    """Return the names in a cell; none while the user has yet to say where each one ends."""
    opening = _OPENING.match(text)
    closing = _CLOSING.search(text)
    count = int((opening and opening[1]) or (closing and closing[1]) or 0)
    list_text = text[opening.end() if opening else 0 : closing.start() if closing else None]
    lines = _split(_LINES, [list_text])
    by_kind = _split(_BEFORE_KIND, lines)
    by_comma = _split(_COMMAS, by_kind)
    by_and = (*by_comma[:-1], *_split(re.compile(" và "), by_comma[-1:]))
    # The candidate ways to split the cell. The first is used if nothing casts doubt on it.
    splits = [by_kind, lines, by_comma, by_and]
    # After «gồm các xã:», the names may omit «Xã», so it is put back.
    if opening and (kind := opening[2]):
        splits = [
            tuple(name if _KIND.match(name) else f"{kind.capitalize()} {name}" for name in names)
            for names in splits
        ]
    if count and len(fitting := {names for names in splits if len(names) == count}) == 1:
        return fitting.pop()
    kinds = [_kind(name.rpartition(": ")[2]) for name in by_kind]
    are_alike = all(kinds) and len({*kinds}) == 1 and not any(map(_ONLY_KIND.fullmatch, by_kind))
    are_set_apart = by_kind == lines and all(
        _BULLET.match(line) or title_in(line.partition(":")[0])
        for line in re.split(r"(?<!;)\n(?!\(\D)", list_text)[1:]
    )
    has_no_more = all(
        _is_one_name(name, kind, in_list=bool(opening))
        for kind, name in zip(kinds, by_kind, strict=True)
    )
    if not count and has_no_more and (are_set_apart or are_alike):
        return splits[0]
    splits = [*dict.fromkeys([*splits, (" ".join(list_text.split()),)])]
    candidates = {
        str(index): f"{len(names)} đơn vị: «{'», «'.join(names)}»"
        for index, names in enumerate(splits)
    }
    answer = ask(
        f"Ô «{printable_excerpt(' '.join(text.split()))}» ghi những đơn vị nào?", candidates
    )
    return splits[int(answer)] if answer else ()


def _is_one_name(name: str, kind: str, *, in_list: bool) -> bool:
    """Return whether no comma or «và» in a name is likely to begin another name.

    `in_list` means that the cell opens by announcing a list, where «và» may separate names.
    """
    has_and = " và " in name
    if kind in _OFFICES.split("|") and (has_and or "," not in name):
        return True
    return not (_COMMAS.search(name) or (in_list and has_and))


def _kind(name: str) -> str:
    """Return the kind of unit that a name begins with; places of one level are of one kind."""
    match = _KIND.match(name)
    kind = match[0].lower() if match else ""
    return next((level for level in _PLACES if kind in level.split("|")), kind)


def _split(between: re.Pattern[str], texts: Sequence[str]) -> tuple[str, ...]:
    parts = (" ".join(part.split()) for text in texts for part in between.split(text))
    return tuple(filter(None, (_BULLET.sub("", part).strip(" ,.") for part in parts)))
