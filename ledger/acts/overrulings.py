"""Record where a person overruled the reading of an imported file, and look that up again.

A "ruling" is a line of text that describes one such override, for example what a column
means or a missing date. The rulings are stored as a `ReadingOverruled` event, in the same
transaction as the command that imported the file.
"""

from collections.abc import Sequence
from textwrap import wrap
from unicodedata import normalize

from ledger.aggregates.overruling import Overrulings, ReadingOverruled
from ledger.journal.journal import Act, Cut
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import TEXT_LENGTH
from ledger.ledger import Ledger


def acts_recording_rulings(actor: Actor, rulings: Sequence[str]) -> list[Act[Overrulings]]:
    """Return the decision that records `rulings`, to append to a command's own; [] if none.

    The text is cleaned and wrapped, because it quotes arbitrary file and sheet names, which
    must not get the command refused.
    """
    printable = ("".join(c if c.isprintable() else " " for c in says) for says in rulings)
    lines = tuple(line for says in printable for line in wrap(normalize("NFC", says), TEXT_LENGTH))
    if not lines:
        return []
    event = ReadingOverruled(rulings=lines)
    return [Act(Overrulings, Overrulings.stream_id(actor.body), lambda _: event, caused_by=0)]


def rulings_recorded_with(ledger: Ledger, position: int) -> AnyRecorded | None:
    """Return the `ReadingOverruled` event recorded with the event at `position`, or None.

    For a copy made by a correction, the original command counts too: it cites the same file.
    """
    journal = ledger.journal
    if not (streams := journal.streams(Overrulings.stream_prefix())):
        return None
    event = journal.at(position)
    # `act` identifies one execution of a command; `act_from` is the original's first position.
    acts = {event.act, journal.at((event.corrects or event).act_from or position).act}
    for recorded in reversed(journal.events_after(streams, 0, Cut(journal.head()[0]))):
        if recorded.act in acts and isinstance(recorded.facts, ReadingOverruled):
            return journal.at(recorded.position)
    return None
