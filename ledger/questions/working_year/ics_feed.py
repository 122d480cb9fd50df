"""The calendar of duties as an iCalendar feed (RFC 5545, RFC 7986), for calendar programs.

Each duty and due date is one all-day event, which units with the same duty share. A duty without a
due date is not in the feed. An event keeps its UID if its date changes, so that programs move it.

A name may hold commas, semicolons and line breaks. `icalendar` escapes them only in properties of
RFC 5545 itself, so every text is given to it as one (vText).
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from hashlib import sha256
from itertools import groupby

import icalendar

from ledger.aggregates.calendar_feed import CalendarFeed
from ledger.kernel.values import VIETNAM, viet_day
from ledger.ledger import Ledger
from ledger.questions.working_year.calendar import Calendar, DutyTold
from ledger.rulebook.regulation import SHIPPED, Regulation

METHOD = "PUBLISH"
MEDIA_TYPE = f"text/calendar; charset=utf-8; method={METHOD}"
"""RFC 5545, 8.1: an object with a METHOD names it in its media type too."""

REFRESH = timedelta(hours=6)
"""How often a program is asked to look again."""
_ORGANIZER = "mailto:so-cai@thidua.invalid"
"""What is published names its organizer (RFC 5546, 3.2.1); nobody is to write there (RFC 2606)."""
_OPEN = frozenset({"NOT_YET_DUE", "MISSING"})


def ledger_fingerprint(ledger: Ledger) -> str:
    """Return a ledger's identifier: a hash of its first event's stream and time."""
    first = ledger.journal.at(1)
    return sha256(f"{first.stream} {first.recorded_at.isoformat()}".encode()).hexdigest()[:16]


def ics(answer: Calendar, ledger: str = "", rules: Regulation | None = None) -> bytes:
    """Return the calendar as a text/calendar body, in UTF-8.

    `ledger` is the `ledger_fingerprint`. It makes every UID globally unique (RFC 5545, 3.8.4.7),
    since somebody may subscribe to the calendars of two ledgers. `rules` is the regulation; unless
    it is shipped with the program, its clauses are shown as people cite them rather than by id.
    """
    feed = icalendar.Calendar()
    feed.add("prodid", "-//So cai thi dua//Lich nghia vu//VI")
    feed.add("version", "2.0")
    feed.add("method", METHOD)
    title = _line(f"Thi đua {answer.season}: {answer.name or answer.cluster}")
    regulation_name = answer.regulation if answer.regulation in SHIPPED else "của năm thi đua"
    description = _line(f"Theo quy định {regulation_name} ({answer.regulation_status}).")
    for name, text in (
        ("name", title), ("x-wr-calname", title),
        ("description", description), ("x-wr-caldesc", description),
    ):  # fmt: skip
        feed.add(name, icalendar.vText(text))
    feed.add("refresh-interval", REFRESH, parameters={"VALUE": "DURATION"})
    feed.add("x-published-ttl", icalendar.vDuration(REFRESH))  # bare, it would be "6:00:00"
    for due, duties in _group_by_due_date(answer.duties):
        if rules and not rules.is_shipped:
            duties[0] = replace(duties[0], clause=rules.citation(duties[0].clause))
        feed.add_component(_event(answer, due, duties, f"{ledger}.thidua".lstrip(".")))
    return bytes(feed.to_ical())


def _group_by_due_date(duties: Sequence[DutyTold]) -> Iterator[tuple[date, list[DutyTold]]]:
    def key(duty: DutyTold) -> tuple[date, str]:
        return duty.due or date.max, _kind(duty)

    dated_duties = sorted((d for d in duties if d.due), key=key)
    for (due, _), group in groupby(dated_duties, key=key):
        yield due, list(group)


def _kind(duty: DutyTold) -> str:
    """Return a duty's key without its unit, so that the units share one calendar event."""
    return duty.duty.removesuffix(f"/{duty.unit}") if duty.unit else duty.duty


def _event(answer: Calendar, due: date, duties: list[DutyTold], domain: str) -> icalendar.Event:
    first = duties[0]
    event = icalendar.Event()
    event.add("uid", f"{_kind(first)}.{answer.season}.{answer.cluster}@{domain}".replace("/", "."))
    event.add("organizer", _ORGANIZER, parameters={"CN": "Sổ cái thi đua"})
    event.add("dtstamp", last_modified(answer))
    event.add("last-modified", last_modified(answer))
    event.add("dtstart", first.opens or due)
    event.add("dtend", due + timedelta(days=1))
    event.add("summary", _line(f"{_status_tag(duties)} {first.name}"))
    event.add("description", "\n".join(map(_line, _description_lines(answer, duties))))
    event.add("categories", [first.clause])
    event.add("transp", "TRANSPARENT")
    event.add("sequence", answer.as_of.position)
    return event


def _status_tag(duties: list[DutyTold]) -> str:
    if any(d.state == "MISSING" for d in duties):
        return "[QUÁ HẠN]"
    if any(d.state in _OPEN for d in duties):
        return "[chưa xong]"
    return next((f"[{d.state_name}]" for d in duties if d.state == "BEFORE_LEDGER"), "[xong]")


def _description_lines(answer: Calendar, duties: list[DutyTold]) -> Iterator[str]:
    first = duties[0]
    debtors = dict.fromkeys(
        f"{duty.owed_by.role_name} {duty.owed_by.code or ''}".strip() for duty in duties
    )  # fmt: skip
    label = "Điều khoản" if answer.regulation in SHIPPED else "Căn cứ:"
    yield f"{label} {first.clause}. Trách nhiệm: {', '.join(debtors)}."
    if first.note:
        yield f"Lưu ý: {first.note}."
    for duty in duties:
        unit_prefix = f"{duty.unit}: " if duty.unit else ""
        day_suffix = (
            f", ngày {viet_day(duty.done_on)}" if duty.done_on and not duty.day_assumed else ""
        )
        yield f"{unit_prefix}{duty.state_name}{day_suffix}"
    yield f"Theo sổ cái đến sự kiện số {answer.as_of.position}, xét ngày {viet_day(answer.on)}."


def _line(text: str) -> str:
    """Return a text on one line, without the line breaks of names that it quotes."""
    return " ".join(text.split())


def last_modified(answer: Calendar) -> datetime:
    """Return when the calendar last changed: at the last event, or at the start of the day.

    A duty becomes overdue with the day, without an event.
    """
    day_start = datetime.combine(answer.on, time(), VIETNAM)
    return max(answer.as_of.recorded_at, day_start).astimezone(UTC).replace(microsecond=0)


def subscriber(ledger: Ledger, season: str, cluster: str, secret: str) -> str | None:
    """Return the person whose feed URL for a cluster's calendar has this secret, or None."""
    return ledger.state(CalendarFeed, season, cluster).requester_of(secret)
