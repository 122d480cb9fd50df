"""Keep the reader's season and point in time from one page to the next.

A reader who looks at season 2024 as of 15/12/2024 and opens a clause must find both again in that
page's menu. So `render` passes every finished page through `Viewpoint.applied_to`, which completes
its links and search forms, and marks each link that leads back to the present.
"""

from collections.abc import Mapping
from datetime import date, datetime
from html import escape, unescape
from typing import NamedTuple
from urllib.parse import parse_qsl, urlencode, urlsplit

from api.parameters import TIME_PARAMETERS
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import VIETNAM
from ledger.ledger import Ledger
from ledger.questions.cuts import parse_day, parse_moment
from ledger.questions.inspecting.event_seasons import events_outside

_LINK = re.compile(r'<a ((?:[^>]* )?)href="(/[^"]*)"([^>]*)>(.*?)</a>', re.DOTALL)
_SEARCH_FORM = re.compile(r'(<form(?![^>]*method="post")[^>]*>)(.*?</form>)', re.DOTALL)
_EVENT_LINK = re.compile(r'href="/events/(\d{1,15})[?#"]')
_TIMELESS = re.compile(r"/(v1|static|tlog|docs)\b|/(regulations/[^/]+/file|evidence/verify\.py)$")
_OF_THE_PRESENT = re.compile(r"/$|/(desk|summary-check|sign-in)\b|/events/\d+/correction")
"""Matches the pages that always show the present: the start page, sign-in, and data entry."""
_OWN_SEASON = re.compile(r"/(seasons|cases)/|/overrides$")
"""Pages that know their season, or that take one only as a filter."""
_BACK_TO_TODAY_TITLE = ' title="Rời mốc đã chọn, về hôm nay"'


def time_asked(query: Mapping[str, str]) -> tuple[int | datetime | None, date | None]:
    """Return an address's `as_of` and `valid_on`; neither if one of them cannot be read.

    A page that answers for a point in time has refused such an address before it is drawn.
    """
    as_of, valid_on = (query.get(name, "").strip() for name in TIME_PARAMETERS)
    try:
        return parse_moment(as_of) if as_of else None, parse_day(valid_on)
    except Invalid, ValueError:
        return None, None


def day_of(as_of: int | datetime | None) -> date | None:
    """Return the day of an instant in Vietnam; None for an event's position or the present."""
    return as_of.astimezone(VIETNAM).date() if isinstance(as_of, datetime) else None


class Viewpoint(NamedTuple):
    """The season and point in time that a page's links must preserve."""

    path: str
    """The page's own address, to which a form without an action is sent."""
    time: Mapping[str, str]
    """The chosen point in time, as parameters of an address; empty for the present."""
    season: str | None
    names_season: bool
    """Whether links must name the season, because their pages would otherwise show another."""
    shows_later_events: bool
    """Whether the page ignores `as_of`, so that the events it links to may be unknown by then."""

    def applied_to(self, ledger: Ledger, html: str) -> str:
        """Return a page whose links and search forms keep the season and the point in time."""
        if not (self.time or self.names_season):
            return html
        foreign_events: set[str] = set()
        if self.season and self.names_season:
            positions = {int(position) for position in _EVENT_LINK.findall(html)}
            foreign_events = {
                f"/events/{position}" for position in events_outside(ledger, self.season, positions)
            }
        html = _LINK.sub(lambda link: self._completed_link(link, foreign_events), html)
        return _SEARCH_FORM.sub(self._completed_form, html)

    def _completed_link(self, link: re.Match[str], foreign_events: set[str]) -> str:
        before, href, after, text = link.groups()
        target = urlsplit(unescape(href))
        if _TIMELESS.match(target.path):
            return link[0]
        query = dict(parse_qsl(target.query))
        own_time = {name: query[name] for name in TIME_PARAMETERS if name in query}
        names_other_time = 'class="today"' in before or not own_time.items() <= self.time.items()
        params: dict[str, str] = {}
        if (
            self.time
            and not own_time
            and not names_other_time
            and self._leads_to_present(target.path, query)
        ):
            after += _BACK_TO_TODAY_TITLE
            text += "" if 'class="brand"' in before else " (hôm nay)"
        elif not names_other_time:
            params |= self.time
        if target.path in foreign_events or not target.path.startswith("/events/"):
            params |= self._season_for(target.path)
        missing = urlencode({name: value for name, value in params.items() if name not in query})
        target = target._replace(query="&".join(filter(None, (target.query, missing))))
        return f'<a {before}href="{escape(target.geturl())}"{after}>{text}</a>'

    def _leads_to_present(self, path: str, query: Mapping[str, str]) -> bool:
        """Return whether a link that names no point in time leads to the present."""
        season = path.split("/")[2] if path.startswith("/seasons/") else query.get("season")
        if season and season != self.season:  # it may not have existed by then
            return True
        is_event = path.startswith("/events/")
        return bool(_OF_THE_PRESENT.match(path)) or (is_event and self.shows_later_events)

    def _season_for(self, path: str) -> dict[str, str]:
        """Return the parameter that tells a page the season, if it needs one."""
        has_its_own = _OWN_SEASON.match(path) or _OF_THE_PRESENT.match(path)
        return (
            {"season": self.season} if self.season and self.names_season and not has_its_own else {}
        )

    def _completed_form(self, form: re.Match[str]) -> str:
        tag, fields = form.groups()
        action = tag.partition('action="')[2].partition('"')[0]
        if _OF_THE_PRESENT.match(action):
            return form[0]
        params = {**self.time, **self._season_for(action or self.path)}
        hidden = (
            f'<input type="hidden" name="{name}" value="{escape(value)}">'
            for name, value in params.items()
            if f'name="{name}"' not in fields
        )
        return "".join((tag, *hidden, fields))
