"""Query: the most recent criteria table, from which to draft a new criteria set (bộ tiêu chí).

A cluster can issue separate tables for different «groups» of its units.
"""

from typing import NamedTuple

from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued
from ledger.ledger import Ledger


class CriteriaSource(NamedTuple):
    """A table that was issued, with its season and group."""

    season: str
    group: str
    issued: CriteriaSetIssued


def criteria_source(ledger: Ledger, season: str, cluster: str, group: str) -> CriteriaSource | None:
    """Return the criteria table from which to draft a group's new one, or None if there is none.

    That is the group's table in `season`. Failing that, it comes from the most recent earlier
    season in which the cluster had any: the same group's, or else the first one found. It is
    always the table's latest version.
    """
    before = ledger.column(
        "select season from reading.season where starts_on is not null and starts_on <"
        " (select starts_on from reading.season where season = %s) order by starts_on desc",
        (season,),
    )
    for candidate in (season, *before):
        sets = ledger.states(CriteriaSet, candidate, cluster).values()
        tables = {s.code(3): s.sets[s.latest_version] for s in sets if s.latest_version}
        if candidate == season:
            tables = {code: table for code, table in tables.items() if code == group}
        if tables:
            code = group if group in tables else next(iter(tables))
            return CriteriaSource(candidate, code, tables[code])
    return None
