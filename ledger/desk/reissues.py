"""A draft of a self-score follows its criteria when they are issued again (ban hành lại).

A new line often shifts the codes of those below it, so a line is recognised by its name first.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from datetime import datetime

from ledger.actors import Actor
from ledger.acts.act import ACTIONS
from ledger.desk.draft_rows import row_of
from ledger.desk.forms import Typed
from ledger.desk.known_place import KnownPlace
from ledger.ledger import Ledger

ACT = "scorecard.submit"
REMARK = "reissued"
"""The field that says what became of typed lines; it goes when a page that showed it is saved."""

_Titles = Mapping[str, tuple[str, str]]
"""The name of each criterion and that of the heading above it, by code."""
_LAST = (
    "select coalesce(max(notification_id), 0) from ledger.events"
    " where originator_id >= %s and originator_id < %s"
)


def last_issue(ledger: Ledger, act: str, place: Mapping[str, str]) -> int:
    """Return the position of the last event on criteria that a form may have to follow, or 0."""
    if act != ACT:
        return 0
    begins = f"criteria/{place.get('season')}"
    with ledger.glancing() as connection:
        [(position,)] = connection.execute(_LAST, (f"{begins}/", f"{begins}0"))
    return int(position)


def followed(
    ledger: Ledger,
    by: Actor,
    place: Mapping[str, str],
    typed: Typed,
    opened: int,
    saved: datetime | None = None,
) -> Typed:
    """Return what was typed, on the lines of the present criteria; rows keep their numbers.

    It was typed on the criteria up to the position `opened`, or up to `saved` if that is later.
    """
    known = KnownPlace(ledger, by, ACTIONS[ACT], place)
    now = known.titles(lambda _: True)
    then = known.titles(lambda r: r.position <= opened or bool(saved and r.recorded_at <= saved))
    if then == now or not then:
        return typed
    successors = _successors(then, now)
    codes = {row_of(name): code for name, code in typed if name == f"{row_of(name)}criterion"}
    kept = [
        (name, successors[value] if name == f"{row_of(name)}criterion" else value)
        for name, value in typed
        if row_of(name) not in codes or codes[row_of(name)] in successors
    ]
    remarks = _remarks(typed, codes, then, now, successors)
    return [*kept, *((REMARK, says) for says in remarks)]


def _successors(then: _Titles, now: _Titles) -> dict[str, str]:
    """Return the present code of each criterion that is still there.

    That is the only one with its name and heading, or else the only one with its name, or else the
    one with its code if no other criterion has become that.
    """
    found: dict[str, str] = {}
    for parts in (2, 1):
        old = {c: title[:parts] for c, title in then.items() if c not in found}
        new = {c: title[:parts] for c, title in now.items() if c not in found.values()}
        before, after = Counter(old.values()), Counter(new.values())
        codes = {title: code for code, title in new.items()}
        found |= {c: codes[title] for c, title in old.items() if before[title] == after[title] == 1}
    left = now.keys() - found.values()
    return {code: code for code in then if code in left} | found


def _remarks(
    typed: Typed, codes: Mapping[str, str], then: _Titles, now: _Titles, became: Mapping[str, str]
) -> Iterator[str]:
    """Yield in Vietnamese what became of each changed criterion on which something was typed."""
    texts: dict[str, list[str]] = {}
    for name, value in typed:
        if row_of(name) in codes and value.strip() and not name.endswith(("._", ".criterion")):
            texts.setdefault(codes[row_of(name)], []).append(value)
    for code, written in texts.items():
        was = f"{code} «{then[code][0]}»" if code in then else code
        if code not in became:
            yield f"{was} không còn phải chấm; bản nháp đã ghi: {'; '.join(written)}"
        elif became[code] != code:
            yield f"{was} nay là {became[code]}; điểm đã ghi chuyển theo"
        elif then[code][0] != now[code][0]:
            yield f"{was} nay là «{now[code][0]}»; hãy xem lại điểm đã ghi"
