"""Read the date, attendance and votes from the council's minutes (biên bản họp Hội đồng).

The minutes are Vietnamese prose, so this matches stock phrases, and returns nothing when in doubt.
Patterns without diacritics apply to `normalised_text`, which also drops case and punctuation. For
example, «có mặt 9/11 thành viên» becomes "co mat 9 11 thanh vien": 9 of 11 members were present.

A ruling is the passage in which the council decides a unit's dispute over its points. A `TableHead`
holds a document's opening lines, and the issuer and date found in them.
"""

from collections.abc import Iterable, Sequence
from datetime import date

from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.tables.headings import normalised_text
from ledger.tables.paper_head import TableHead
from ledger.text.names import units_mentioned

_CONCLUSIONS = "ket luan phien hop", "ket luan cuoc hop", "thong bao ket luan", "ket luan cua"
_COUNT = r"(\d{1,3}) (?:tren )?(?:tong so )?(\d{1,3})"
_MEMBER = "(?:thanh vien|uy vien|dong chi)"
_PRESENT = "(?:co mat|du hop|tham du)"
_ATTENDANCE = re.compile(
    rf"\b{_PRESENT} (?:co |gom )?{_COUNT} {_MEMBER}|\b{_COUNT} {_MEMBER} (?:hoi dong )?{_PRESENT}"
)
# An opening sentence starts with a time or date («hồi 8 giờ ngày 5…») and mentions a meeting.
_SESSION = re.compile(r"\b(?:hoi dong\b.* hop|(?:phien|cuoc) hop)\b")
_OPENS_WITH_DAY = re.compile(r"(?:(?:vao|hoi|luc|sang|chieu|gio|phut|\d+|\d+h\d*) )*ngay \d")
_VOTES = (
    r"(?i)(?:(?<=[,;:] )|(?<=có )|(?<=\()|(?=\d+(?:/| phiếu)))"
    r"(?<![\d/,.])(\d{1,3})(?:/\d{1,3})? (?:phiếu |(?:thành|ủy|uỷ) viên (?:có mặt |dự họp )?)?"
    r"(?:biểu quyết )?"
)
"""A count of votes; not the number in a name, as in «Thôn 2 không đồng ý»."""
_FOR, _AGAINST = (re.compile(f"{_VOTES}{no}(?:tán thành|đồng ý|nhất trí)") for no in ("", "không "))
# A claim is upheld by "accept", "adjust" or "agree with the petition". It is rejected by "dismiss",
# "refuse", "keep unchanged", or a negation such as "not accept" or "no grounds".
_UPHELD = re.compile(
    r"(?i)\b(?:chấp (?:nhận|thuận)|điều chỉnh|(?:tán thành|đồng ý|nhất trí)"
    r"(?: với)? (?:kiến nghị|khiếu nại))"
)
_REJECTED = re.compile(
    r"(?i)\b(?:bác|từ chối|giữ nguyên|(?:không|chưa)(?: \w+)? "
    r"(?:chấp (?:nhận|thuận)|điều chỉnh|xem xét|giải quyết|cơ sở|căn cứ))\b"
)
# «Về …» ("Regarding …") opens a topic, unless it is "this matter" or "the vote". `_AWARDS` finds
# words for awards, except in «thi đua - khen thưởng», which is part of the council's name.
_NEW_TOPIC = re.compile(r"(?i)(?:[-+] |[a-zđ]\) )?về (?!việc này|nội dung này|biểu quyết)")
_AWARDS = re.compile(r"(?i)(?<!đua - )(?<!đua – )(?<!đua, )(?<!đua )\b(?:khen|tặng|cờ|danh hiệu)\b")
_VOTING_WORDS = re.compile(
    r"\b(?:ket qua|bieu quyet|bo phieu|phieu|hoi dong|thanh vien|uy vien|co mat|du hop|tan thanh"
    r"|dong y|nhat tri|y kien|ty le|dat|khong|co|va|voi|\d+)\b"
)
"""Voting vocabulary. A sentence with no other words reports the vote on the previous one."""
_OPENING_LENGTH = 60
"""How many leading characters are searched for the date. A later date is a cited document's."""
_ITEM = re.compile(r"(?:\d{1,2}|[IVX]+)[.)] ")
# The words for a dispute: petition, complaint, differing opinion, disagree with.
RULING = re.compile(r"\b(?:kien nghi|khieu nai|y kien khac nhau|khong (?:nhat tri|dong y) voi)\b")


def is_council_minutes(head: TableHead) -> bool:
    """Return whether a paper is the council's minutes, or the notice of its conclusions."""
    titles = (normalised_text(line) for line in (head.paper, *head.lines))
    is_councils = normalised_text(head.issuer).startswith("hoi dong")
    return is_councils and any(title.startswith(("bien ban", *_CONCLUSIONS)) for title in titles)


def day_held(head: TableHead) -> date | None:
    """Return the meeting's date, from the title of its conclusions or their opening sentence.

    The document's own date is not used, because it is signed later. None if no date is found.
    """
    if not is_council_minutes(head):
        return None
    for line in head.lines:
        text = normalised_text(line)
        opens_session = _OPENS_WITH_DAY.match(text) and _SESSION.search(text)
        if opens_session or text.startswith(_CONCLUSIONS):
            day = printed_day(line[:_OPENING_LENGTH] if opens_session else line)
            if day and day <= (head.day or day):
                return day
    return None


def attendance_in(lines: Iterable[str]) -> dict[str, str]:
    """Return the fields `present` and `members` of a ballot; none unless the lines give both."""
    attendance = _ATTENDANCE.search(normalised_text(" ".join(lines)))
    counts = [str(int(count)) for count in attendance.groups() if count] if attendance else ()
    return dict(zip(("present", "members"), counts, strict=False))


def ruling_on(lines: Sequence[str], author: str) -> list[str]:
    """Return the paragraphs about the dispute raised by the unit named `author`.

    If such a paragraph is a numbered item, the paragraphs that continue the item are included.
    """
    ruling = []
    is_in_item = False
    for line in lines:
        is_ruling = bool(RULING.search(normalised_text(line)))
        is_authors = is_ruling and bool(units_mentioned(line, {"": author}))
        if _ITEM.match(line):
            is_in_item = is_authors
        elif is_ruling or _NEW_TOPIC.match(line):
            is_in_item = False
        if is_authors or (is_in_item and line.endswith((".", ";"))):
            ruling.append(line)
        if line.endswith("./."):  # the end of an official text
            is_in_item = False
    return ruling


def vote_on_ruling(lines: Sequence[str], author: str) -> dict[str, str]:
    """Return the ballot fields of the vote on a unit's dispute; empty if the vote is ambiguous.

    Also empty if the dispute is rejected, because «đồng ý» (agree) could then mean either side.
    """
    ruling = " ".join(ruling_on(lines, author))
    members = attendance_in(lines).get("members")
    votes_for = _FOR.findall(ruling)
    against = _AGAINST.findall(ruling)
    if not members or len(votes_for) != 1 or len(against) > 1 or _REJECTED.search(ruling):
        return {}
    motion = _motion_voted_on(ruling)
    if not _UPHELD.search(motion) or _AWARDS.search(motion):
        return {}
    is_other_topic = _NEW_TOPIC.match(motion) and not RULING.search(normalised_text(motion))
    if is_other_topic:
        return {}
    counts = {"members": members, "votes_for": votes_for[0]}
    if against:
        counts["votes_against"] = against[0]
    return {f"ballot.{name}": str(int(count)) for name, count in counts.items()}


def _motion_voted_on(ruling: str) -> str:
    """Return the sentence with the votes in favour, or the one before if it has only the vote."""
    sentences = re.split(r"(?<=[.;])\s+", ruling)
    index = next(index for index, sentence in enumerate(sentences) if _FOR.search(sentence))
    is_only_vote = not _VOTING_WORDS.sub("", normalised_text(sentences[index])).strip()
    motion = sentences[index - 1] if index and is_only_vote else sentences[index]
    # Drop bracketed asides, which may cite an award as a reason, unless they contain the vote.
    return re.sub(r"\([^()]*\)", lambda aside: aside[0] if _FOR.search(aside[0]) else "", motion)
