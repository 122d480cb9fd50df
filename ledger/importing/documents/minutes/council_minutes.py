"""Read the date, attendance and votes from the council's minutes (biên bản họp Hội đồng).

A ruling is the passage in which the council decides a unit's dispute over its points.
"""

from collections.abc import Iterable, Sequence
from datetime import date

from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.tables.headings import plain
from ledger.tables.paper_head import TableHead
from ledger.text.names import units_mentioned

_CONCLUSIONS = "ket luan phien hop", "ket luan cuoc hop", "thong bao ket luan", "ket luan cua"
_COUNT = r"(\d{1,3}) (?:tren )?(?:tong so )?(\d{1,3})"
_MEMBER = "(?:thanh vien|uy vien|dong chi)"
_PRESENT = "(?:co mat|du hop|tham du)"
_CAME = re.compile(
    rf"\b{_PRESENT} (?:co |gom )?{_COUNT} {_MEMBER}|\b{_COUNT} {_MEMBER} (?:hoi dong )?{_PRESENT}"
)
_SITS = re.compile(r"\b(?:hoi dong\b.* hop|(?:phien|cuoc) hop)\b")
_OPENS_WITH_DAY = re.compile(r"(?:(?:vao|hoi|luc|sang|chieu|gio|phut|\d+|\d+h\d*) )*ngay \d")
_VOTES = (
    r"(?i)(?:(?<=[,;:] )|(?<=có )|(?<=\()|(?=\d+(?:/| phiếu)))"
    r"(?<![\d/,.])(\d{1,3})(?:/\d{1,3})? (?:phiếu |(?:thành|ủy|uỷ) viên (?:có mặt |dự họp )?)?"
    r"(?:biểu quyết )?"
)
"""A count of votes; not the number in a name, as in «Thôn 2 không đồng ý»."""
_FOR, _AGAINST = (re.compile(f"{_VOTES}{no}(?:tán thành|đồng ý|nhất trí)") for no in ("", "không "))
_UPHELD = re.compile(
    r"(?i)\b(?:chấp (?:nhận|thuận)|điều chỉnh|(?:tán thành|đồng ý|nhất trí)"
    r"(?: với)? (?:kiến nghị|khiếu nại))"
)
_REJECTED = re.compile(
    r"(?i)\b(?:bác|từ chối|giữ nguyên|(?:không|chưa)(?: \w+)? "
    r"(?:chấp (?:nhận|thuận)|điều chỉnh|xem xét|giải quyết|cơ sở|căn cứ))\b"
)
_NEW_TOPIC = re.compile(r"(?i)(?:[-+] |[a-zđ]\) )?về (?!việc này|nội dung này|biểu quyết)")
_AWARDS = re.compile(r"(?i)(?<!đua - )(?<!đua – )(?<!đua, )(?<!đua )\b(?:khen|tặng|cờ|danh hiệu)\b")
_OF_A_VOTE = re.compile(
    r"\b(?:ket qua|bieu quyet|bo phieu|phieu|hoi dong|thanh vien|uy vien|co mat|du hop|tan thanh"
    r"|dong y|nhat tri|y kien|ty le|dat|khong|co|va|voi|\d+)\b"
)
"""Voting vocabulary. A sentence with no other words reports the vote on the previous one."""
_OPENING = 60
"""How many leading characters are searched for the date. A later date is a cited document's."""
_ITEM = re.compile(r"(?:\d{1,2}|[IVX]+)[.)] ")
RULING = re.compile(r"\b(?:kien nghi|khieu nai|y kien khac nhau|khong (?:nhat tri|dong y) voi)\b")


def is_minutes(head: TableHead) -> bool:
    """Return whether a paper is the council's minutes, or the notice of its conclusions."""
    titles = (plain(line) for line in (head.paper, *head.lines))
    is_councils = plain(head.issuer).startswith("hoi dong")
    return is_councils and any(title.startswith(("bien ban", *_CONCLUSIONS)) for title in titles)


def day_held(head: TableHead) -> date | None:
    """Return the meeting's date, from the title of its conclusions or their opening sentence.

    The document's own date is not used, because it is signed later. None if no date is found.
    """
    if not is_minutes(head):
        return None
    for line in head.lines:
        text = plain(line)
        opens_session = _OPENS_WITH_DAY.match(text) and _SITS.search(text)
        if opens_session or text.startswith(_CONCLUSIONS):
            day = printed_day(line[:_OPENING] if opens_session else line)
            if day and day <= (head.day or day):
                return day
    return None


def attendance_in(lines: Iterable[str]) -> dict[str, str]:
    """Return the fields `present` and `members` of a ballot; none unless the lines give both."""
    came = _CAME.search(plain(" ".join(lines)))
    counts = [str(int(count)) for count in came.groups() if count] if came else ()
    return dict(zip(("present", "members"), counts, strict=False))


def ruling_on(lines: Sequence[str], author: str) -> list[str]:
    """Return the paragraphs about the dispute raised by the unit named `author`.

    If such a paragraph is a numbered item, the paragraphs that continue the item are included.
    """
    ruling, goes_on = list[str](), False
    for line in lines:
        is_own = bool(RULING.search(plain(line)) and units_mentioned(line, {"": author}))
        goes_on = is_own if _ITEM.match(line) else goes_on and not RULING.search(plain(line))
        goes_on = goes_on and (is_own or not _NEW_TOPIC.match(line))
        ruling += [line] if is_own or (goes_on and line.endswith((".", ";"))) else []
        goes_on = goes_on and not line.endswith("./.")
    return ruling


def vote_on_ruling(lines: Sequence[str], author: str) -> dict[str, str]:
    """Return the ballot fields of the vote on a unit's dispute; empty if the vote is ambiguous.

    Also empty if the dispute is rejected, because «đồng ý» (agree) could then mean either side.
    """
    ruling = " ".join(ruling_on(lines, author))
    members = attendance_in(lines).get("members")
    votes_for = _FOR.findall(ruling)
    against = _AGAINST.findall(ruling)
    if not members or len(votes_for) != 1 or against[1:] or _REJECTED.search(ruling):
        return {}
    sentences = re.split(r"(?<=[.;])\s+", ruling)
    index = next(n for n, sentence in enumerate(sentences) if _FOR.search(sentence))
    is_bare = not _OF_A_VOTE.sub("", plain(sentences[index])).strip()
    motion = sentences[index - 1] if index and is_bare else sentences[index]
    # Drop bracketed asides, which may cite an award as a reason, unless they contain the vote.
    motion = re.sub(r"\([^()]*\)", lambda aside: aside[0] if _FOR.search(aside[0]) else "", motion)
    if not _UPHELD.search(motion) or _AWARDS.search(motion):
        return {}
    if _NEW_TOPIC.match(motion) and not RULING.search(plain(motion)):
        return {}
    counts = zip(
        ("members", "votes_for", "votes_against"), (members, *votes_for, *against), strict=False
    )
    return {f"ballot.{name}": str(int(count)) for name, count in counts}
