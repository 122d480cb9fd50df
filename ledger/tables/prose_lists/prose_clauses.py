"""Parse Vietnamese clauses that put units in a cluster, or rate, reward or reprimand them.

Example: «Tặng Giấy khen cho Thôn A» gives the value «Giấy khen» to «Thôn A». The parsers return
a `ParsedClause`, or None if the clause gives nothing of their kind. Each finds the words of the
value with a pattern, rejects negated or hypothetical clauses, and looks for the recipients in the
verb's object, after a colon or «gồm» ("consisting of"), or in the subject.
"""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.tables.files.sheets import ListKind
from ledger.tables.prose_lists.prose_names import LEADER_TITLE, is_name, shared_kind

# A number of units, such as «03 tập thể».
COUNT = re.compile(
    r"(?i)(?<![\d/.,])(?<!số )(?<!năm )(\d{1,3})(?:/\d+)?(?: \(\w+(?: \w+)?\))? (?:đơn vị|tập thể"
    r"|thành viên|chi bộ|đảng bộ|tổ chức|trường|thôn|tổ dân phố|xã|phường|cơ quan)"
)
DENIED = re.compile(r"(?i)\b(?:không|chưa|thay vì|thu hồi|h[ủu][yỷ])\b")
_FOLLOW = re.compile(r"(?i):|\b(?:bao )?gồm(?: có)?\b(?!.*:)|\b(?:sau đây|cụ thể) là\b")
_BRACKETS = re.compile(r" ?\((?!cơ sở|phân hiệu)[^()]*\)")


class ParsedClause(NamedTuple):
    """What a clause gives (`value`), and the part of the clause that may name the `recipients`."""

    value: str
    recipients: str


def _object(text: str) -> str:
    """Return the names in the object of a verb: at its start, or after «03 tập thể …:»."""
    text = text.strip()
    is_many = re.match(r"(?i)(?:\d+|các|những) ", text)
    is_direct = is_name(text) or (is_many and shared_kind(text) and ":" not in text)
    return text if is_direct and "gồm" not in text else _after_introduction(text)


def _after_introduction(text: str) -> str:
    """Return what follows the colon or the «gồm» of a clause, if that is not only a count."""
    rest = _text_after(_FOLLOW, text).strip()
    if re.match(r"\d+(?:/\d+)?(?:,? (?:chiếm|đạt|tỷ lệ)|$)", rest) or COUNT.match(rest):
        return _after_introduction(rest)
    return rest


def _text_after(separator: re.Pattern[str], text: str) -> str:
    return text[match.end() :] if (match := separator.search(text)) else ""


def _subject(text: str) -> str:
    """Return the names before a verb."""
    return text.rstrip(" -–,") if is_name(text) else ""


# «Thành lập Cụm 1 gồm …»: group 1 is the cluster's name, and group 2 introduces its members.
_CLUSTER = re.compile(
    r"(?:(?i:.*\b(?:lập|kiện toàn)) )?((?i:cụm|khối)(?! (?:trưởng|phó)) .+?)"
    r"(?: (?:thuộc|trên địa bàn|năm (?:học )?20\d\d)[^,:(]*?)?"
    r"(,? (?:bao gồm|gồm|có \d|với \d|như sau).*|:.*| ?\(.*|$)"
)
# A head's (trưởng) or deputy's (phó) title, with the words that link it to its holders: `after`
# in «A làm khối trưởng», where it comes after the names, and `before` in «khối trưởng: A».
_LEAD = re.compile(
    r"(?i)(?P<after>(?:\blàm|\blà|vai trò|nhiệm vụ|đảm nhiệm|[-–(:,])(?: đơn vị)? ?)?"
    rf"(?P<title>(?:phó )?{LEADER_TITLE})"
    r"(?P<before>(?: năm(?: học)? [\d –-]+| của \w+)?(?: ?:| là))?"
)
_LEADERS_NAMES = 400
"""How many characters may name the holders of one title."""


def cluster_in(clause: str) -> ParsedClause | None:
    """Return the cluster that a clause forms, or is the heading of."""
    match = _CLUSTER.fullmatch(clause)
    if not match or re.search(r" (?:có|chịu|được|do|là|phải|tổ chức|hoạt động) ", f"{match[1]} "):
        return None
    is_described = re.fullmatch(r"(?i): ?(?:các|khối|cụm) [^:,]*", match[2])
    return ParsedClause(
        match[1][0].upper() + match[1][1:], "" if is_described else _after_introduction(match[2])
    )


def leaders_in(
    clause: str, members_in: Callable[[str], set[str]]
) -> Iterator[tuple[set[str], str]]:
    """Yield for each title that a clause gives the members who get it, and «Trưởng» or «Phó».

    >>> members_in = lambda text: {name for name in "AB" if name in text}
    >>> [*leaders_in("Thôn A, Thôn B (khối trưởng), khối phó: Thôn A", members_in)]
    [({'B'}, 'Trưởng'), ({'A'}, 'Phó')]
    """
    titles = [*_LEAD.finditer(clause)]
    for index, title in enumerate(titles):
        lead = "Phó" if "phó" in title["title"].lower() else "Trưởng"
        if title["before"]:
            end = titles[index + 1].start() if index + 1 < len(titles) else len(clause)
            # Ordinary members follow «thành viên» (members) or «gồm».
            holders = re.split(r"(?i)thành viên|gồm", clause[title.end() : end])[0]
            yield members_in(holders), lead
        elif title["after"]:
            start = titles[index - 1].end() if index else 0
            names = re.split(r":(?=.)|\bdo ", clause[start : title.start()])[-1]
            # Of names in a row only the last has the title, but «A và B làm khối phó» are two.
            is_shared = lead == "Phó" and title["after"].startswith("l")  # «làm» or «là»
            yield _title_holders(names, members_in, is_shared=is_shared), lead


def _title_holders(
    names: str, members_in: Callable[[str], set[str]], *, is_shared: bool
) -> set[str]:
    """Return the last member in `names`, or all of them if they share the title."""
    separators = () if is_shared else re.finditer(", | và ", names)
    for start in reversed([0, *(separator.end() for separator in separators)]):
        if members := members_in(names[start : start + _LEADERS_NAMES]):
            return members
    return set()


# A rating of how well the tasks were completed, in full or abbreviated.
LEVEL = re.compile(
    r"(?i)(?:không )?hoàn thành (?:(?:xuất sắc|tốt)(?: nhiệm vụ)?|nhiệm vụ)|\bK?HT(?:XS|T)?NV\b"
)
_BEFORE_RATED = re.compile(r" (?:đối với|cho|là) ")  # "for", "to", "are"
_NOT_THE_RATING = re.compile(r"(?i)\b(?:tự (?:xếp|nhận|đánh)|năm trước|phấn đấu|đảng viên)")
_RATES = re.compile(r"(?i)^.*\b(?:công nhận|xếp loại(?: chất lượng)?) (?=(?:chi|đảng) bộ)")


def rating_in(clause: str) -> ParsedClause | None:
    """Return the single rating that a clause gives; not a self-rating or an earlier one."""
    bare = _BRACKETS.sub("", clause)
    levels = [*LEVEL.finditer(bare)]
    if len(levels) != 1 or _NOT_THE_RATING.search(bare):
        return None
    before, after = _RATES.sub("", bare[: levels[0].start()]), bare[levels[0].end() :]
    if DENIED.search(before) or re.search(r"\b(?:để|cần|nếu)\b", before):
        return None
    whom = _text_after(_BEFORE_RATED, after)
    # The subject may be the party committee that gives the rating, not the body that gets it.
    is_rater = re.match(r"(?i)đảng (?:ủy|uỷ)|ban thường vụ|(?:chi|đảng) bộ ?$", before)
    names = _object(whom) or _after_introduction(after) or ("" if is_rater else _subject(before))
    return ParsedClause(levels[0][0].capitalize(), names)


_AWARD = (
    r"(?i:cờ thi đua|(?:bằng|giấy) khen|huân chương|danh hiệu|tập thể lao động|chiến s[ĩỹ] thi đua)"
)
_AWARD_WORDS = re.compile(
    r"(?i)cờ thi đua|(?:bằng|giấy) khen|huân chương|tập thể lao động(?: tiên tiến| xuất sắc)?"
)
VALUE_WORDS: dict[ListKind, re.Pattern[str]] = {
    "units": re.compile(r"(?i)\b(?:cụm|khối) (?!trưởng|phó)[^.,;:(]{1,80}?(?=,? (?:bao )?gồm|:)"),
    "ratings": LEVEL,
    "awards": _AWARD_WORDS,
    "proposals": _AWARD_WORDS,
    "reprimands": re.compile(r"(?i)phê bình|nhắc nhở"),
}
"""The words by which a sentence says what its units get."""
GRANTS = re.compile(rf"(?i)\b(?:tặng|đề nghị|công nhận)\b.*{_AWARD}")
_GRANT = re.compile(
    rf"(?P<before>.*?)(?P<award>{_AWARD}.*?)"
    r"(?: năm (?:học )?20\d\d[\d –-]*?)?(?:,? (?:kèm theo|và tiền)[^:]*?)?"
    r"(?:,? (?:cho|đối với)\b(?P<whom>.*)|(?P<rest>(?::|,? gồm| vì | do ).*)|$)"
)
# What may precede an award that is granted or proposed; `giver` is who is asked to grant it.
_GIVES = re.compile(
    r"(?i)(?:nay |(?P<by>.*)\b(?:đề nghị|trình) (?P<giver>.*?),? ?"
    r"|(?P<agrees>.*)\b(?:thống nhất|nhất trí|quyết định) "
    r"|(?:chủ tịch|ubnd|(?:ủy|uỷ) ban|giám đốc) .*(?=tặng))?(?:xem xét,? )?(?:quyết định |xét )?"
    r"(?:(?:tặng(?: thưởng| bổ sung)?|công nhận|khen thưởng(?: bằng hình thức)?|đối với|về) ?)?"
    r"(?:\d+ )?"
)
_OF_OTHERS = re.compile(r"(?i)\b(?:cụm|khối|kiến nghị|ý kiến|đã)\b")


def award_in(clause: str) -> ParsedClause | None:
    """Return the award that a clause grants or proposes, with the issuer that is asked for it."""
    grant = _GRANT.fullmatch(_BRACKETS.sub("", clause))
    if not grant or DENIED.search(grant["before"] + grant["award"]):
        return None
    award = re.sub(r"(?i)^danh hiệu ", "", grant["award"])
    if not (gives := _GIVES.fullmatch(grant["before"])):
        return None
    is_title = award != grant["award"] or "lao động" in award.lower()
    giver_suffix = (
        f" của {gives['giver']}" if gives["giver"] and not (is_title or " của " in award) else ""
    )
    return ParsedClause(
        award + giver_suffix,
        _object(grant["whom"] or "") or _after_introduction(grant["rest"] or ""),
    )


def conclusion_in(clause: str) -> ParsedClause | None:
    """Return the award that the council itself proposes, ignoring what others asked for."""
    grant = _GRANT.fullmatch(clause)
    return None if grant and _OF_OTHERS.search(grant["before"]) else award_in(clause)


BLAME = r"(?i:(?:phê bình|nhắc nhở)(?:(?:,| và) (?:phê bình|nhắc nhở))?)"
_NOT_NOW = r"\b(?:nếu|trường hợp|mặc dù|(?:đã|sẽ|từng)(?: \w+,?){0,6} (?:phê bình|nhắc nhở))\b"
BLAMES = re.compile(rf"(?i)^(?!.*{_NOT_NOW}).*{BLAME}")
# The active form: «[đối với <about>,] [issuer] phê bình <whom>». `_IS_BLAMED` is the passive.
_BLAMING = re.compile(
    r"(?i)(?:đối với (?P<about>.+?)[:,] (?:.*(?:,| nên) )?|(?P<before>.*)[,:] )?"
    r"(?:(?:chủ tịch|ubnd|(?:ủy|uỷ) ban|giám đốc|ban|sở|phòng|thường trực|đảng (?:ủy|uỷ))\b"
    r"(?:(?! (?:có|không|chưa|đề nghị|yêu cầu|giao|đôn đốc)\b)[^,])*? )?"
    rf"(?:(?:nay|đồng thời|nghiêm khắc|nghiêm túc) )*(?P<kind>{BLAME})"
    r"(?: nghiêm khắc| chung| lần (?:thứ )?\w+)?(?: đối với)?(?P<whom>.*)"
)
_IS_BLAMED = re.compile(rf"(.+?)(?<! không) bị (?:nghiêm khắc )?({BLAME}).*")


def reprimand_in(clause: str) -> ParsedClause | None:
    """Return the reprimand that a clause gives; not one that it recalls, or threatens."""
    passive = _IS_BLAMED.fullmatch(clause)
    active = _BLAMING.fullmatch(clause)
    if passive and BLAMES.match(clause[: passive.end(2)]) and (is_name(clause) or ":" in clause):
        return ParsedClause(
            passive[2].capitalize(), _subject(passive[1]) or _after_introduction(clause)
        )
    if not active or not BLAMES.match(clause[: active.end("kind")]):
        return None
    item = active["before"] if ":" in clause and is_name(active["before"] or "") else ""
    return ParsedClause(
        active["kind"].capitalize(), active["about"] or _object(active["whom"]) or item
    )
