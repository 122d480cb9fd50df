"""Papers that are typed late, for a walk's ledger and its laws."""

from collections.abc import Iterator
from datetime import date, timedelta
from itertools import takewhile
from random import Random

from ledger.acts.dry_runs import preview_ledger
from ledger.aggregates.scorecard import Layer, ReviewOpened, Scorecard
from ledger.aggregates.scorecard.movements import line_movements
from ledger.journal.journal import Cut
from ledger.kernel.events import standing
from ledger.kernel.values import LAST_POSITION
from ledger.ledger import Ledger
from ledger.projections.versions import is_inserted
from tests.season.clerk import roles_today
from tests.season.oracle import Put
from tests.season.playing import told


def card_on(ledger: Ledger, season: str, unit: str, day: date | None) -> Scorecard:
    return ledger.state(Scorecard, season, unit, until=Cut(LAST_POSITION, day))


def card_before_paper(ledger: Ledger, season: str, unit: str, day: date | None) -> Scorecard:
    """Return the card that a paper of a day goes by; an undated step is not taken for a later one."""
    card = ledger.state(Scorecard, season, unit)
    if day is None:
        return card
    kept = [*takewhile(lambda r: not r.dated or r.on <= day, card.past)]
    kept += (r for r in card.past[len(kept) :] if r.on <= day)
    return Scorecard.folded(card.stream, kept)


def late_cuts(ledger: Ledger, rng: Random) -> Iterator[Put]:
    """Yield cuts of heads that the standing body can enter before steps of later days.

    Each is on another card, the longest first, and on a line of a later step if there is one.
    """
    clerks = [by for by in roles_today(ledger) if by.role == "STANDING_BODY"]
    cards = {stream: standing(of) for stream, of in ledger.journal.below("scorecard/").items()}
    for stream in sorted(cards, key=lambda stream: (-len(cards[stream]), stream)):
        past, (_, season, unit) = standing(ledger.journal.history(stream)), stream.split("/")
        opened = next((r for r in past if type(r.facts) is ReviewOpened and r.dated), None)
        if not (clerks and opened):
            continue
        day, head = opened.on - timedelta(rng.choice((0, 0, 1))), opened.author
        later = [line.criterion for r in past if r.on > day for line in line_movements(r.facts)]
        points = card_on(ledger, season, unit, day).figures(Layer.AGREED)
        paper = {"printed": f"Biên bản số {ledger.journal.head()[0]}/BB-GM"}
        entered = {"on_behalf_of": head.body, "represented": head.role.value, "source": paper}
        by = clerks[0].person, clerks[0].body, clerks[0].role.value
        for line in (
            k for k in dict.fromkeys((*later, *points)) if points.get(k) and k[-2:] != "._"
        ):
            cut = {"criterion": line, "seen": points[line], "points": points[line] - 1}
            body = cut | entered | {"reason": "thiếu", "documents": [paper]}
            act = Put("scorecard.adjust", {"season": season, "unit": unit}, body, by, day)
            if any(map(is_inserted, told(preview_ledger(ledger), act)[0])):
                yield act
                break
