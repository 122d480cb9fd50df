"""The page being rendered: its address, its point in time, and its reader.

`render` stores it in the context variable `RENDER_STATE`, where filters and macros find the
ledger, the reader and the regulation. The point in time has two parts: `as_of` limits the events by
position or recording time, and `valid_on` by effective date.
"""

from collections.abc import Mapping
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple
from urllib.parse import quote, urlencode

from api.pages.viewpoint import day_of
from api.parameters import TIME_PARAMETERS
from api.sign_in.identity import Caller
from ledger.kernel import patterns as re
from ledger.kernel.values import (
    VIETNAM,
    end_of_day,
    viet_day,
)
from ledger.ledger import Ledger
from ledger.questions.organising.clauses import rules_for_wording
from ledger.rulebook.regulation import Regulation


class Page(NamedTuple):
    """What every page has: its title, the point in time, and links back to the start page."""

    title: str
    as_of: int | datetime | None = None
    valid_on: date | None = None
    trail: tuple[tuple[str, str], ...] = ()
    """The breadcrumbs, as (name, address) pairs from the start page on."""
    season: str | None = None
    """The season of what the page shows, if its address names none."""

    def link(self, path: str, fragment: str = "", **params: str) -> str:
        """Return the URL of `path` with the page's point in time and the non-empty `params`.

        >>> Page("", as_of=12).link("/seasons/2024/units/A/scorecard", "I.3")
        '/seasons/2024/units/A/scorecard?as_of=12#I.3'
        """
        params |= self.time_params
        url = address(path)
        if params and (
            query := urlencode({name: value for name, value in params.items() if value})
        ):
            url += f"?{query}"
        return f"{url}#{fragment}" if fragment else url

    @property
    def time_params(self) -> dict[str, str]:
        """Return the point in time as parameters of an address; none for the present."""
        if self.as_of is None and self.valid_on is None:
            return {}
        values = self.moment, self.valid_on.isoformat() if self.valid_on else ""
        return {name: value for name, value in zip(TIME_PARAMETERS, values, strict=True) if value}

    @property
    def day(self) -> date | None:
        """Return the day that was asked for; None for the present or an event's position."""
        return self.valid_on or day_of(self.as_of)

    def time_phrase(self, word: str = "nay") -> str:
        """Return `word` for the present, and otherwise the page's point in time in its place.

        >>> Page("").time_phrase("Nay"), Page("", valid_on=date(2024, 12, 15)).time_phrase("Nay")
        ('Nay', 'Đến ngày 15/12/2024')
        """
        if not self.time_params:
            return word
        until = f"ngày {viet_day(self.day)}" if self.day else f"sự kiện số {self.as_of}"
        return f"{'Đến' if word[0].isupper() else 'đến'} {until}"

    def link_on_day(self, day: date, path: str) -> str:
        """Return an address as of the end of another day.

        >>> Page("").link_on_day(date(2024, 12, 20), "/seasons/2024")
        '/seasons/2024?valid_on=2024-12-20'
        """
        return self._replace(valid_on=day).link(path)

    def link_before_event(self, position: int, path: str, fragment: str = "") -> str:
        """Return the URL of a page as it stood just before an event was recorded.

        >>> Page("").link_before_event(12, "/seasons/2024/units/A/scorecard", "I.3")
        '/seasons/2024/units/A/scorecard?as_of=11#I.3'
        """
        return self._replace(as_of=position - 1).link(path, fragment)

    @property
    def moment(self) -> str:
        """Return what was asked as `as_of`, as it is written in an address; empty for now."""
        if isinstance(self.as_of, datetime):
            day = _whole_day(self.as_of)
            return self.as_of.isoformat() if day is None else day.isoformat()
        return "" if self.as_of is None else str(self.as_of)

    @property
    def moment_typed(self) -> str:
        """Return `as_of` as people type it: a day as 20/12/2024.

        >>> Page("", as_of=end_of_day(date(2024, 12, 20))).moment_typed
        '20/12/2024'
        """
        day = _whole_day(self.as_of) if isinstance(self.as_of, datetime) else None
        return self.moment if day is None else viet_day(day)


def _whole_day(moment: datetime) -> date | None:
    """Return the day that ends at an instant; None if it is another instant."""
    day = moment.astimezone(VIETNAM).date()
    return day if moment == end_of_day(day) else None


def address(path: str) -> str:
    """Return a path, percent-encoded.

    >>> address("/clauses/B.III.1.2-5+1")
    '/clauses/B.III.1.2-5+1'
    """
    return path if _UNCHANGED.fullmatch(path) else quote(path, safe="/+:")


_UNCHANGED = re.compile(r"[A-Za-z0-9/+:._-]*")


@dataclass
class RenderState:
    """The state of the page being rendered, which filters and macros read from `RENDER_STATE`."""

    page: Page
    ledger: Ledger
    season: str | None
    caller: Caller | None = None
    context: Mapping[str, object] | None = None
    """What the template was given; imported macros do not see its variables."""
    subject_codes: tuple[str, ...] = ()
    """The unit or the cluster that its address or its event names."""
    shown_events: set[int] = field(default_factory=set)
    """The positions of the events that the page has described or linked to so far."""

    @cached_property
    def rules(self) -> Regulation:
        """The regulation whose words the page uses."""
        return rules_for_wording(self.ledger, self.season, self.page.valid_on)


RENDER_STATE: ContextVar[RenderState] = ContextVar("drawn")
