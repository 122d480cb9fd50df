"""What the council's minutes (biên bản họp Hội đồng) say in prose: day, attendance and votes."""

import re
from collections.abc import Iterable
from datetime import date

from ledger.kernel.values import printed_day
from ledger.tables.headings import plain
from ledger.tables.paper_head import TableHead

_CONCLUSIONS = "ket luan phien hop", "ket luan cuoc hop", "thong bao ket luan"
_CAME = re.compile(r"\bco mat (\d{1,3}) (?:tren )?(?:tong so )?(\d{1,3}) (?:thanh|uy) vien")
_VOTES = (
    r"(?i)(?:(?<=[,;:] )|(?<=có )|(?=\d+(?:/| phiếu)))"
    r"(?<![\d/,.])(\d{1,3})(?:/\d{1,3})? (?:phiếu )?"
)
"""A count of votes; not the number in a name, as in «Thôn 2 không đồng ý»."""
_FOR, _AGAINST = (re.compile(f"{_VOTES}{no}(?:tán thành|đồng ý)") for no in ("", "không "))
RULING = re.compile(r"\b(?:kien nghi|khieu nai|y kien khac nhau|khong (?:nhat tri|dong y) voi)\b")


def is_minutes(head: TableHead) -> bool:
    """Tell whether a paper is the council's minutes, or the notice of its conclusions."""
    titles = (plain(line) for line in (head.paper, *head.lines))
    is_councils = plain(head.issuer).startswith("hoi dong")
    return is_councils and any(one.startswith(("bien ban", *_CONCLUSIONS)) for one in titles)


def day_held(head: TableHead) -> date | None:
    """Return the session's day if the title of its conclusions has it; they are signed later."""
    titles = (line for line in head.lines if plain(line).startswith(_CONCLUSIONS))
    return printed_day(next(titles, "")) if is_minutes(head) else None


def attendance_in(lines: Iterable[str]) -> dict[str, str]:
    """Return the fields `present` and `members` of a ballot; none unless the lines give both."""
    came = _CAME.search(plain(" ".join(lines)))
    return {"present": came[1], "members": came[2]} if came else {}


def vote_on_ruling(head: TableHead, author: str) -> dict[str, str]:
    """Return the fields of the vote on a unit's disagreement, if just one vote can be meant."""
    own = (line for line in head.lines if f" {plain(author)} " in f" {plain(line)} ")
    said = " ".join(line for line in own if RULING.search(plain(line)))
    members = attendance_in(head.lines).get("members")
    votes_for, against = _FOR.findall(said), _AGAINST.findall(said)
    if not members or len(votes_for) != 1 or against[1:]:
        return {}
    counts = zip(
        ("members", "votes_for", "votes_against"), (members, *votes_for, *against), strict=False
    )
    return {f"ballot.{name}": str(int(count)) for name, count in counts}
