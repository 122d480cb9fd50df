"""The command that corrects a misspelt name (sửa tên viết sai), retroactively.

It needs no source document, and applies from the day on which the name took effect.
"""

from typing import Annotated

from ledger.acts.act import Desk, act
from ledger.acts.required_fields import Reason
from ledger.acts.rights import COUNCIL, RECORDER, REGISTRY
from ledger.journal.journal import Receipt
from ledger.kernel.events import TOPICS, AnyRecorded, Chronicle, NameCorrected, spelling_at
from ledger.kernel.fields import Called, Topics
from ledger.kernel.terms import Name
from ledger.kernel.values import Position
from ledger.ledger import Ledger

# The topics of the events that give or correct a name.
_NAMING = Topics(NameCorrected.topic, *(t for t, kind in TOPICS.items() if kind.named_from))


@act(
    "event.correct-name",
    "events/{position}/name-corrections",
    says="Sửa tên viết sai",
    may=(RECORDER, COUNCIL, REGISTRY),
    entering="NEVER",
)
def correct_name(
    desk: Desk,
    position: Annotated[Position, _NAMING],
    *,
    name: Annotated[Name, Called("Tên đúng", "Tên đầy đủ, như trong văn bản.", "Trường Mẫu")],
    reason: Reason = None,
) -> Receipt:
    """Correct the spelling of the name that an event gave, for every day on which it is borne.

    The event registered or renamed a unit, body, cluster, council, party organisation or season, or
    it corrected such a name before. An issued regulation keeps its words; a notice says if one
    has the old spelling.
    """
    stream = desk.ledger.journal.at(position).stream
    receipt = desk.decide(
        Chronicle, stream, lambda c: c.correct_name(position, name, reason=reason)
    )
    before, regulations = receipt.events[0].facts.before, desk.ledger.regulations
    rulebooks = [regulations.by_id(state.code(1)) for state in regulations.issued_regulations()]
    replaced_ids = {rules.replaces for rules in rulebooks}
    notices = (
        f"«{rules.title}» vẫn viết «{before}»; muốn sửa cả ở đó thì ban hành bản thay thế"
        for rules in rulebooks
        if rules.id not in replaced_ids and before in rules.names.values()
    )
    return receipt._replace(notices=(*receipt.notices, *notices))


def name_given(ledger: Ledger, recorded: AnyRecorded) -> str | None:
    """Return the present spelling of the name that an event gave; None if it gave none or is void.

    A correction stands for the event that it corrects.
    """
    if recorded.topic not in _NAMING.prefixes:
        return None
    spelling = spelling_at(ledger.journal.history(recorded.stream), recorded.position)
    return spelling.name if spelling else None
