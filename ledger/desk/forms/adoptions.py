"""List the regulations that a season can adopt (áp dụng quy định), and propose one.

A season is one round of emulation. It adopts a regulation from a certain day on. A shipped
regulation comes with the software; an issued one was recorded in this ledger.
"""

from collections import Counter
from datetime import date

from ledger.aggregates.season import Season
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import out_of_date


def regulation_labels(ledger: Ledger, season: str = "") -> dict[str, str]:
    """Return regulations' labels by id, latest first; with `season`, only those it can adopt."""
    regulations = _adoptable_regulations(ledger, _season(ledger, season).council if season else "")
    replaced_ids = {rules.replaces for rules in regulations}
    titles = Counter(rules.title for rules in regulations)
    labels = {}
    for rules in regulations:
        remark = "" if rules.paper and rules.paper.is_real else f"; {rules.status}"
        remark += "; đã có bản thay thế" if rules.id in replaced_ids else ""
        title = ledger.regulations.title(rules.id)
        if rules.paper and title == rules.title and titles[title] > 1:
            title += f", {rules.paper.number_and_day}"
        labels[rules.id] = f"{title} (từ {viet_day(rules.valid_from)}{remark})"
    return labels


def proposed_adoption(ledger: Ledger, season: str, wanted_id: str = "") -> tuple[str, date] | None:
    """Return the regulation that a season most likely adopts, and from which day.

    It is `wanted_id`, or else the latest issued one that serves the season. A first regulation
    applies from the season's first day, a later one from today, but neither before it is valid.
    Return None if there is no such regulation, or it is in force on that day already.
    """
    state = _season(ledger, season)
    if state.starts_on is None or state.ends_on is None:
        return None
    first = state.clamp_date(ledger.today()) if state.regulations else state.starts_on
    for rules in _adoptable_regulations(ledger, state.council):
        day = max(first, rules.valid_from)
        serves = not rules.is_shipped and day <= state.ends_on and not out_of_date(rules, day)
        if rules.id == wanted_id or (serves and not wanted_id):
            in_force = state.regulation(day)
            return None if in_force and in_force.regulation == rules.id else (rules.id, day)
    return None


def _adoptable_regulations(ledger: Ledger, council: str) -> list[Regulation]:
    """Return the adoptable regulations, latest first, except those issued for another council."""
    foreign = {
        state.code(1)
        for state in ledger.regulations.issued_regulations()
        if council and state.council not in {None, council}
    }
    return [rules for rules in reversed(ledger.regulations.adoptable()) if rules.id not in foreign]


def _season(ledger: Ledger, season: str) -> Season:
    return ledger.state(Season, season)
