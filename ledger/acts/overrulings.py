"""Record with an act what was overruled in the file that it was read from, and find it again."""

from collections.abc import Sequence
from textwrap import wrap
from unicodedata import normalize

from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.journal.journal import Act, Cut
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import TEXT_LENGTH
from ledger.ledger import Ledger


def noting_rulings(actor: Actor, rulings: Sequence[str]) -> list[Act[Overrulings]]:
    """Return the decision to put after those of an act; none without rulings.

    Names of files and sheets can be anything, and must not get the act refused.
    """
    printable = ("".join(c if c.isprintable() else " " for c in says) for says in rulings)
    lines = tuple(line for says in printable for line in wrap(normalize("NFC", says), TEXT_LENGTH))
    if not lines:
        return []
    event = ReadingOverruled(rulings=lines)
    return [Act(Overrulings, Overrulings.stream_id(actor.body), lambda _: event, caused_by=0)]


def overruled_with(ledger: Ledger, position: int) -> AnyRecorded | None:
    """Return what was overruled in the act of an event, with its text; None if nothing was.

    A copy that a correction made still cites the file of the act that first entered it.
    """
    journal = ledger.journal
    if not (streams := journal.streams(Overrulings.stream_prefix())):
        return None
    event = journal.at(position)
    acts = {event.act, journal.at((event.corrects or event).act_from or position).act}
    for recorded in reversed(journal.later(streams, 0, Cut(journal.head()[0]))):
        if recorded.act in acts and isinstance(recorded.facts, ReadingOverruled):
            return journal.at(recorded.position)
    return None
