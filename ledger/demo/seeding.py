"""Demo: fill an empty ledger with the demo data (nạp dữ liệu mẫu), one season after the other.

The demo is a script ("the story") of steps, each a function that records commands on a given day.
It has the season 2024 and a "running" season that is under way on the day of loading. Its command
ids begin with `COMMAND_PREFIX` and the date, which shows how far an interrupted load has come.

Events get backdated recording times ("the story's times"). Otherwise the demo could not show
what was known on a day, and nearly everything would count as recorded late. But a ledger in
which anybody can choose the time proves nothing. So only the database owner can give times,
only this module does, and only in an empty ledger whose signed log has no entries yet. A time
parameter of `ledger.advance` would be open to the service's role too. No cosignature is
backdated: the log proves only that the events existed on the day of loading.

The running season counts its days from the day of loading, so some weeks later its duties are
overdue. The season 2024 stays open, so that visitors can try commands on a finished year that a
closed season would refuse.
"""

from collections.abc import Callable
from datetime import date, timedelta
from typing import Literal, NamedTuple

from ledger.accounts.person_choice import seasons_saved_in_trial
from ledger.acts.policy import LEDGER_INIT
from ledger.aggregates.issued_regulation import IssuedRegulation
from ledger.aggregates.season import Season
from ledger.demo import (
    award_procedure,
    awards,
    reviews,
    running,
    running_end,
    running_signs,
    story,
    story_end,
    working_year,
    year,
)
from ledger.demo.letterheads import save_letterheads
from ledger.demo.office_hours import office_time
from ledger.demo.persons import ADMIN, STANDING
from ledger.demo.places import COUNCIL, RUNNING_SEASON, SEASON
from ledger.demo.running_rules import FIRST_DAY_AGO, REGULATION, season_span
from ledger.demo.steps import COMMAND_PREFIX, RUNNING_STEPS, STEPS, DemoSeeder, Step
from ledger.importing.season_files import init
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger

FOUNDED = date(2024, 1, 1)
COUNCIL_NAME = "Hội đồng Thi đua - Khen thưởng quận Mẫu"
LAST_DAY_PREFIX = f"{COMMAND_PREFIX}.{max(STEPS).isoformat()}."
"""Prefix of the command ids of the last day."""
CHAPTERS = (
    year, reviews, awards, award_procedure, story, story_end, working_year, running, running_end,
    running_signs,
)  # fmt: skip
"""The modules with the steps; importing them registers the steps."""

SeedState = Literal["EMPTY", "BEGUN", "TOLD", "OTHER"]
"""Whether a ledger is empty, has a part of the demo (BEGUN), all of it (TOLD), or other data."""


class DemoSummary(NamedTuple):
    """The number of events in the demo, and the last position of each day."""

    events: int
    days: tuple[tuple[date, int], ...]

    def words(self) -> str:
        """Return the printed table of days and positions."""
        rows = [f"  {viet_day(day)}  {position:>6}" for day, position in self.days]
        return "\n".join(["Biết đến hết ngày  →  mốc (as_of)", *rows])


def seed_state(ledger: Ledger) -> SeedState:
    """Return how much of the demo a ledger has."""
    journal = ledger.journal
    head, _ = journal.head()
    if head == 0:
        return "EMPTY"
    founding = journal.at(1)
    if founding.command != LEDGER_INIT.act or getattr(founding.facts, "name", "") != COUNCIL_NAME:
        return "OTHER"
    last_stream = journal.history(story_end.AWARD_OF_B)  # the last command of 2024 writes to it
    if not any((event.command or "").startswith(LAST_DAY_PREFIX) for event in last_stream):
        return "BEGUN"
    # A demo loaded by an earlier release has no running season, and is complete at this point.
    expects_running_season = _loaded_on(ledger) or _began_at_story_time(ledger)
    if not expects_running_season:
        return "TOLD"
    return "TOLD" if running_end.is_fully_recorded(ledger) else "BEGUN"


def _is_by_seeder(event: AnyRecorded) -> bool:
    return (event.command or "").startswith(f"{COMMAND_PREFIX}.")


def has_only_demo_data(ledger: Ledger) -> bool:
    """Return whether every season is the demo's own, or was made from a visitor's table.

    An office could give its council the demo's name, so the first season must be the seeder's too.
    """
    if seed_state(ledger) not in {"BEGUN", "TOLD"}:
        return False
    season_events = ledger.journal.history(Season.stream_id(SEASON))
    if not season_events or not _is_by_seeder(season_events[0]):
        return False
    rows = ledger.rows("select season, council from reading.season where starts_on is not null")
    demo_seasons = (SEASON, RUNNING_SEASON) if _loaded_on(ledger) else (SEASON,)
    other_rows = {*rows} - {(season, COUNCIL) for season in demo_seasons}
    other_seasons = {season for season, _council in other_rows}
    return not other_seasons or other_seasons <= seasons_saved_in_trial(ledger)


def seed(
    ledger: Ledger, owner: Ledger, report: Callable[[date], None] = lambda _: None
) -> DemoSummary:
    """Record the demo, or the rest of it after an interruption; `owner` founds the ledger.

    `report` is called at the beginning of each day. If the demo is complete, nothing is recorded.
    Where the log may have signed something, or anybody else has recorded, the events get the
    clock's time and not their story's.
    Refused: the ledger has other data.
    """
    state = seed_state(ledger)
    if state == "TOLD":
        return summary(ledger)
    seeder = DemoSeeder(ledger, FOUNDED)
    may_backdate = _is_unsigned(ledger) and (state == "EMPTY" or _has_only_the_story(ledger))
    if may_backdate:
        owner = owner.at_given_times(seeder.time)
        seeder.ledger = owner
    init(
        owner,
        person=ADMIN.id,
        body=STANDING,
        council=COUNCIL,
        council_name=COUNCIL_NAME,
        body_name="Phòng Nội vụ quận Mẫu",
        from_day=FOUNDED,
    )
    seeder.loaded_on = _loaded_on(ledger) or ledger.latest_day()
    opens, _ = season_span(seeder.loaded_on)
    for day, steps in sorted(_days(seeder.loaded_on).items()):
        if day == opens and not _loaded_on(ledger):
            save_letterheads(ledger)  # as the leaders of the season that ends
        report(day)
        seeder.begin_day(day)
        seeder.season = RUNNING_SEASON if day >= opens else SEASON
        for step in steps:
            step(seeder)
    return summary(ledger)


def fraction_loaded(ledger: Ledger, day: date) -> float:
    """Return the fraction of the demo's days that precede `day`, as a measure of progress."""
    days = _days(_loaded_on(ledger) or ledger.latest_day())
    return sum(demo_day < day for demo_day in days) / len(days)


def _days(loaded_on: date) -> dict[date, list[Step]]:
    """Return the steps of both seasons by their days."""
    under_way = {loaded_on - timedelta(ago): steps for ago, steps in RUNNING_STEPS.items()}
    return {**STEPS, **under_way}


def _loaded_on(ledger: Ledger) -> date | None:
    """Return the day of loading, from the running season's regulation; None if it has none yet."""
    history = ledger.journal.history(IssuedRegulation.stream_id(REGULATION))
    if not history or not _is_by_seeder(history[0]):
        return None
    return history[0].on + timedelta(FIRST_DAY_AGO)


def _is_unsigned(ledger: Ledger) -> bool:
    """Return whether the signed log is known to be empty; False for one on another machine."""
    log = ledger.log
    if log is None:
        return True
    if log.policy_text() is None:  # it has never started here, so it may run elsewhere
        return False
    return not log.integrated_size() and not log.published()  # no entries, and no checkpoint


def _began_at_story_time(ledger: Ledger) -> bool:
    """Return whether the first event has the backdated recording time that `seed` gives it."""
    return ledger.journal.at(1).recorded_at == office_time(FOUNDED, 0)


def _has_only_the_story(ledger: Ledger) -> bool:
    """Return whether loading began at the story's times, and nothing else was recorded."""
    return _began_at_story_time(ledger) and all(
        event.command == LEDGER_INIT.act or _is_by_seeder(event) for event in ledger.journal.all()
    )


def summary(ledger: Ledger) -> DemoSummary:
    """Return the summary of the recorded demo; each act's command id contains its date."""
    days: dict[date, int] = {}
    position = 0
    for recorded in ledger.journal.all():
        position = recorded.position
        prefix, _, rest = (recorded.command or "").partition(".")
        if prefix == COMMAND_PREFIX:
            days[date.fromisoformat(rest.partition(".")[0])] = position
        elif recorded.command == LEDGER_INIT.act:
            days[recorded.on] = position
    return DemoSummary(position, tuple(sorted(days.items())))
