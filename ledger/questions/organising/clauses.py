"""Query: the text and citation of a regulation's clauses, and which regulation to cite.

Events and errors refer to clauses by id. A «shipped» regulation is built into the program;
an office may issue its own instead, with other clauses and terminology.
"""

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
    """Return a clause of `under`, which is a regulation or the id of a built-in one.

    Raises `Unknown` if there is no such clause.
    """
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
        cited=rules.citation(id),
    )


def rules_for_wording(
    ledger: Ledger, season: str | None = None, day: date | None = None
) -> Regulation:
    """Return the regulation to use for wording: that of `season`, else that of the nearest one."""
    on = day or ledger.today()

    def looked_up() -> Regulation:
        state = ledger.state(Season, season) if season else None
        if state and state.starts_on:  # if it adopted no regulation, the default one applies
            return ledger.regulations.for_season(state, state.clamp_date(on))
        return ledger.regulations.nearest(None, on)

    return ledger.cache.cached_result(("rules at hand", season, on), looked_up)


def rules_of_clause(ledger: Ledger, event: EventTold | AnyRecorded) -> Regulation | None:
    """Return the regulation that contains an event's clause; None if no clause is to be shown.

    An event that names no regulation cites a built-in one. That clause is hidden in an office
    that works under its own regulation, where it would be meaningless.
    """
    if event.clause is None:
        return None
    if event.regulation:
        return ledger.regulations.by_id(event.regulation)
    rules = rules_for_wording(ledger, day=event.on)
    return rules if rules.is_shipped else None


def event_clause(ledger: Ledger, event: EventTold | AnyRecorded) -> str | None:
    """Return the human-readable citation of an event's clause; None if it has none to show."""
    rules = rules_of_clause(ledger, event)
    return rules.citation(event.clause) if rules else None


def event_clauses(ledger: Ledger, events: Collection[EventTold]) -> dict[int, str]:
    """Map the positions of events to the citations of their clauses, where one is to be shown."""
    keys = {e.position: (e.clause, e.regulation or e.on) for e in events if e.clause}
    one_of_each = {keys[e.position]: e for e in events if e.clause}
    citations = {key: event_clause(ledger, event) for key, event in one_of_each.items()}
    return {position: says for position, key in keys.items() if (says := citations[key])}


def cite_refusal(ledger: Ledger, answer: LedgerError, season: str | None = None) -> None:
    """Attach the applicable regulation and its clause citations to the error `answer`, in place."""
    if answer.rules or not any(error.under for error in answer.errors):
        return
    if answer.regulation:
        answer.rules = ledger.regulations.by_id(answer.regulation)
    else:
        answer.rules = rules_for_wording(ledger, season)
    answer.cite(answer.rules.id, answer.rules.cite)
