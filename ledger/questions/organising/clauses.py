"""Query: the text of a clause, and the regulation in whose words something is shown."""

from collections.abc import Collection
from datetime import date

from ledger.aggregates.season import Season
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import LedgerError
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.questions.answer import EventTold
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation


class ClauseTold(Value):
    """A clause, verbatim, with its label as printed and what people call it (`cited`).

    `status`: taken from a document, or the ledger's own construction, whose clauses have a source.
    """

    id: str
    label: str
    text: str
    regulation: str
    status: str
    source: str | None = None
    cited: str | None = None


def clause(id: str, under: str | Regulation = DEFAULT) -> ClauseTold:  # noqa: A002 — the word that fits
    """Return a clause of a regulation, or of a shipped one by its id. Unknown: there is none."""
    rules = regulation(under) if isinstance(under, str) else under
    entry = rules.clause(id)
    construction = rules.construction
    return ClauseTold(
        id=entry.id,
        label=entry.label,
        text=entry.text,
        regulation=rules.id,
        status=rules.status,
        source=construction.sources[entry.source] if construction and entry.source else None,
        cited=rules.cited(id),
    )


def rules_at_hand(ledger: Ledger, season: str | None = None, day: date | None = None) -> Regulation:
    """Return the regulation whose words are used: a season's, else that of the nearest season."""
    on = day or ledger.today()

    def looked_up() -> Regulation:
        state = ledger.state(Season, season) if season else None
        if state and state.starts_on:  # one that adopted none is under the default, like its acts
            return ledger.regulations.of(state, state.within(on))
        return ledger.regulations.nearest(None, on)

    return ledger.kept.cached_result(("rules at hand", season, on), looked_up)


def rules_of_clause(ledger: Ledger, event: EventTold | AnyRecorded) -> Regulation | None:
    """Return the regulation that has an event's clause; None if no clause is to be shown.

    An event that names no regulation has a clause of the shipped ones, which says nothing in an
    office that works under its own.
    """
    if event.clause is None:
        return None
    if event.regulation:
        return ledger.regulations.by_id(event.regulation)
    rules = rules_at_hand(ledger, day=event.on)
    return rules if rules.is_shipped else None


def event_clause(ledger: Ledger, event: EventTold | AnyRecorded) -> str | None:
    """Return what people call an event's clause; None if it has none to show."""
    rules = rules_of_clause(ledger, event)
    return rules.cited(event.clause) if rules else None


def event_clauses(ledger: Ledger, events: Collection[EventTold]) -> dict[int, str]:
    """Return what people call the clauses of events, by position; only those that are shown."""
    keys = {e.position: (e.clause, e.regulation or e.on) for e in events if e.clause}
    one_of_each = {keys[e.position]: e for e in events if e.clause}
    citations = {key: event_clause(ledger, event) for key, event in one_of_each.items()}
    return {position: says for position, key in keys.items() if (says := citations[key])}


def cite_refusal(ledger: Ledger, answer: LedgerError, season: str | None = None) -> None:
    """Give a refusal its regulation, and each of its errors the clause of that one."""
    if answer.rules or not any(error.under for error in answer.errors):
        return
    if answer.regulation:
        answer.rules = ledger.regulations.by_id(answer.regulation)
    else:
        answer.rules = rules_at_hand(ledger, season)
    answer.cite(answer.rules.id, answer.rules.cite)
