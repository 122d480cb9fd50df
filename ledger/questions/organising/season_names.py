"""Query: the unit names and years that may appear in a season's files (tên trong năm thi đua).

A unit can be renamed during a season, so a file may use any name that it had then.
"""

from collections.abc import Iterable
from datetime import date

from ledger.aggregates.season import Season
from ledger.ledger import Ledger
from ledger.questions.organising.directory import names_in_season
from ledger.text.names import SeasonNames


def season_names(ledger: Ledger, season: str, units: Iterable[str]) -> SeasonNames:
    """Return the names that some units had in a season, whatever they were called afterwards."""
    year = _season(ledger, season)
    names = names_in_season(ledger, season, None, None, known=year)
    last = {unit: names.get(unit, unit) for unit in units}
    if year.starts_on is None or year.ends_on is None:
        return SeasonNames(last)
    earlier: list[tuple[str, str]] = []
    for unit, last_name in last.items():
        if unit in names.name_histories:
            days = (year.clamp_date(day) for day, _ in names.name_histories[unit].rows)
            season_spellings = dict.fromkeys(names.on(unit, day) for day in days)
            earlier += ((unit, name) for name in season_spellings if name != last_name)
    return SeasonNames(last, earlier)


def season_years(ledger: Ledger, season: str) -> tuple[int, ...]:
    """Return the years that the titles of a season's files may name."""
    year = _season(ledger, season)
    return years_of(year.starts_on, year.ends_on)


def years_of(starts_on: date | None, ends_on: date | None) -> tuple[int, ...]:
    """Return the years of a season; none if its days are not known."""
    return tuple(range(starts_on.year, ends_on.year + 1)) if starts_on and ends_on else ()


def _season(ledger: Ledger, season: str) -> Season:
    return ledger.state(Season, season)
