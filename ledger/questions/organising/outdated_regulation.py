"""Is a season's regulation still in force on the season's days?"""

from collections.abc import Callable, Iterator, Mapping
from datetime import date, timedelta
from typing import NamedTuple

from ledger.aggregates.season import AdoptedRegulation, Season
from ledger.rulebook.regulation import DEFAULT, Regulation, regulation
from ledger.rulebook.validity import OutOfDate, out_of_date


class OutdatedPeriod(NamedTuple):
    """A period of a season in which its regulation is no longer in force.

    `adopted_from` is the day from which the season adopted that regulation. `from_day` is the
    first day of the period.
    """

    adopted_from: date
    from_day: date
    expiry: OutOfDate


def outdated_periods(
    season: Season,
    by_id: Callable[[str], Regulation] = regulation,
    successors: Mapping[str, Regulation] | None = None,
) -> Iterator[OutdatedPeriod]:
    """Yield the periods of a season in which its regulation is not in force, in order."""
    if season.starts_on is None or season.ends_on is None:
        return
    regulations = season.regulations or (AdoptedRegulation(season.starts_on, DEFAULT, ""),)
    ends = [later.from_day - timedelta(days=1) for later in regulations[1:]]
    for adoption, to_day in zip(regulations, [*ends, season.ends_on], strict=True):
        from_day = max(adoption.from_day, season.starts_on)
        if from_day > to_day:
            continue
        successor = successors.get(adoption.regulation) if successors else None
        if late := out_of_date(by_id(adoption.regulation), to_day, successor):
            yield OutdatedPeriod(adoption.from_day, max(late.since, from_day), late)
