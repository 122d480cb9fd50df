"""Tables that programs for the first release import, built from the current fields and events.

The ledger itself does not use them; see `ledger/compat/old_names.txt`.
"""

from typing import Final

from ledger.aggregates import KINDS
from ledger.kernel.code_names import every_name
from ledger.kernel.events import TOPICS
from ledger.kernel.fields import EVENT, STREAM, fields_with, words_of

FIELDS: Final = {
    name: words.label
    for kind in TOPICS.values()
    for name, field in kind.model_fields.items()
    if (words := words_of(field))
}
"""The names of events' fields; if two events name a field differently, the later one counts."""

NAMES_EVENTS: Final = frozenset(n for k in TOPICS.values() for n in fields_with(k, EVENT))
"""Fields whose whole numbers are positions in the journal."""

NAMES_STREAM: Final = tuple(sorted({n for k in TOPICS.values() for n in fields_with(k, STREAM)}))
"""Fields that name another stream whose state the event was based on."""

STREAM_NAMES: Final = {kind: state.stream_name for kind, state in KINDS.items()}
"""The name of each kind of stream."""

CODES: Final = every_name()
"""A name for each code; a code with different names in two lists has one of them."""


def field(name: str) -> str:
    """Return a field's Vietnamese name."""
    return FIELDS.get(name, name.replace("_", " "))
