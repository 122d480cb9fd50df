"""Query: the events of a season, filtered and sorted as an inspector asks for them.

The read model `event` finds and sorts them (`ledger.projections.events` explains its columns); the
events of one page are read from the journal. An event without a season, such as a new role,
belongs to the season on whose days it falls. A "notice" is the event that tells a unit its result,
and the "standing body" is the council's secretariat. A `Cut` is the point in time that is read.

A "mended" stream has corrections in place: new versions of events, which sort at the position
("place") of the original. What SQL cannot evaluate, Python passes to the query as `lookups`:
`mended` lists those streams, `hidden` the positions of superseded versions and of the events that
voided them, and `since_notice` and `among` the matches of `after_notice` and `unexplained`.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Any, Literal, NamedTuple

from psycopg import Connection

from ledger.aggregates.criteria.events import line_names
from ledger.aggregates.inquiry import Inquiries
from ledger.aggregates.scorecard import CriterionScored, ResultNotified, SelfScoreSubmitted
from ledger.aggregates.scorecard.movements import line_movements, movements_with_restatements
from ledger.journal.journal import Cut
from ledger.kernel.actors import Role
from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import VIETNAM, Code, Points, Value, fold_accents
from ledger.ledger import Ledger
from ledger.projections.history import units_of
from ledger.projections.versions import FactVersions
from ledger.questions.answer import (
    Answer,
    EventTold,
    Moment,
    cut_view,
    season_at,
    version_fields,
)
from ledger.questions.awarding.award_grounds import CorrectedTotal
from ledger.questions.awarding.first_verdicts import RejudgedTold, rejudged_views
from ledger.questions.inspecting.corrections import (
    acts_with_reason,
    corrected_streams,
    has_given_reason,
)
from ledger.questions.inspecting.history import total_correction_for
from ledger.questions.inspecting.proof import clock_corrections, doubt_declared_at
from ledger.questions.scoring.notified_totals import changed_after_notice
from ledger.rulebook.total_line import TOTAL_LINE
from ledger.rulebook.unitemised import stated_name

PAGE_SIZE = 50
MAX_EXPORTED_EVENTS = 20_000
"""No more events than this are put into one file."""

Kind = Literal[
    "scorecard", "dispute", "reprimand", "award", "guidance", "meeting", "criteria", "year",
    "cluster", "unit", "party-rating", "party-organisation", "conduct", "matter", "evidence",
    "complaint", "paper", "season", "council", "body", "role", "account", "evidence-bundle",
    "erasure", "name-register", "calendar-feed", "grade", "inquiry", "reading-pass",
    "report-sharing", "objection", "results", "overruling",
]  # fmt: skip
KINDS: dict[str, str] = {
    "scorecard": "phiếu chấm điểm",
    "dispute": "ý kiến khác nhau",
    "reprimand": "văn bản phê bình, nhắc nhở",
    "grade": "xếp loại đơn vị",
    "award": "khen thưởng",
    "results": "thành tích ghi theo văn bản",
    "guidance": "hướng dẫn khen thưởng hằng năm",
    "meeting": "cuộc họp, hội nghị",
    "criteria": "bộ tiêu chí",
    "year": "hoạt động trong năm của cụm, khối",
    "cluster": "cụm, khối: thành viên, cụm trưởng, cụm phó",
    "unit": "đơn vị: tên, thành lập, sắp xếp lại",
    "party-rating": "xếp loại tổ chức đảng",
    "party-organisation": "tổ chức đảng",
    "conduct": "kỷ luật, thanh tra, kiểm tra",
    "matter": "vụ việc đang xem xét",
    "inquiry": "giải trình với thanh tra",
    "objection": "phản đối việc ghi thay, ghi đè",
    "overruling": "sửa cách đọc tệp",
    "evidence": "tài liệu phục vụ chấm điểm",
    "complaint": "khiếu nại",
    "paper": "văn bản bị thay thế, đính chính, thu hồi",
    "season": "năm thi đua",
    "council": "Hội đồng",
    "body": "cơ quan",
    "role": "phân quyền",
    "account": "tài khoản đăng nhập",
    "evidence-bundle": "gói chứng cứ",
    "erasure": "lệnh xóa theo luật",
    "name-register": "sổ tên",
    "calendar-feed": "địa chỉ lịch nghĩa vụ",
    "reading-pass": "khóa của chương trình",
    "report-sharing": "gửi số liệu sang kho báo cáo chung",
}
name_codes(Kind, KINDS)

Change = Literal["ANY", "DOWN", "UP"]
CHANGES: dict[str, str] = {
    "ANY": "làm đổi điểm",
    "DOWN": "làm giảm điểm",
    "UP": "làm tăng điểm",
}
name_codes(Change, CHANGES)

Order = Literal["RECORDED", "DAY", "PERSON", "KIND", "CHANGE", "DELAY"]
ORDERS: dict[str, str] = {
    "RECORDED": "thứ tự ghi vào sổ",
    "DAY": "ngày của việc",
    "PERSON": "người ghi",
    "KIND": "loại việc",
    "CHANGE": "mức đổi điểm",
    "DELAY": "số ngày ghi sau",
}
name_codes(Order, ORDERS)
_ORDER_BY: dict[Order, str] = {
    "RECORDED": "{place}",
    "DAY": "e.on_day",
    "PERSON": "e.person",
    "KIND": "e.topic",
    "CHANGE": "coalesce(e.raised - e.lowered, 0)",
    "DELAY": "e.recorded_on - e.on_day",
}


class EventListFilter(Value):
    """Which events are asked for; what is None or False excludes nothing."""

    cluster: Code | None = None
    unit: Code | None = None
    person: Code | None = None
    role: Role | None = None
    kind: Kind | None = None
    paper: str | None = None
    """A part of a document's number, with or without accents."""
    criterion: Code | None = None
    since: date | None = None
    until: date | None = None
    """The first and last day of the events, by the day they concern."""
    late: bool = False
    """Only what was recorded after the day it concerns."""
    without_setup: bool = False
    """Not the units, clusters, roles and criteria that were entered before the season's work."""
    change: Change | None = None
    after_notice: bool = False
    """Only what changed a unit's figures after its result was made known."""
    own_unit: bool = False
    """Only what somebody did for the unit that they belong to."""
    unexplained: bool = False
    """Only what changed a figure with neither reason nor document; an erased reason is a reason."""
    entered: bool = False
    """Only what the standing body entered for others."""
    entered_for: Code | None = None


class Sorting(NamedTuple):
    """By what a list is sorted, and whether the greatest comes first."""

    by: Order = "RECORDED"
    descending: bool = True


NEWEST = Sorting()


@dataclass(frozen=True, kw_only=True)
class FigureChange:
    """A criterion's points before and after an event."""

    criterion: str
    name: str
    before: Points | None = None
    after: Points


@dataclass(unsafe_hash=True, kw_only=True)
class ListedEvent(EventTold):
    """An event of a list: which units it concerns, what it changed, how late it was recorded."""

    units: tuple[str, ...] = ()
    changes: tuple[FigureChange, ...] = ()
    days_late: int = 0
    has_doubtful_time: bool = False
    corrected: CorrectedTotal | None = None
    """As in a unit's history."""
    rejudged: RejudgedTold | None = None
    """Set if an award's verdict by date is not the one first recorded, which `says` quotes."""


class EventList(Answer):
    """One page of the events that were asked for, and how many there are on all pages."""

    season: str
    total: int
    page: int
    pages: int
    events: tuple[ListedEvent, ...]


def event_list(
    ledger: Ledger,
    season: str,
    filters: EventListFilter,
    sorting: Sorting = NEWEST,
    *,
    page: int = 1,
    size: int = PAGE_SIZE,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> EventList:
    """Return a page of a season's events. Raises Unknown if the season did not exist at `as_of`."""
    cut, moment = ledger.cut(as_of, valid_on)
    season_at(ledger, season, Cut(cut.position))
    mended_histories = corrected_streams(ledger, season, cut)
    lookups: dict[str, Sequence[object]] = {
        "among": _unexplained_changes(ledger, season, cut) if filters.unexplained else [],
        "hidden": [
            position
            for history in mended_histories.values()
            for position in FactVersions(history).hidden_positions(by_unit=True)
        ],
        "since_notice": _since_notice(ledger, mended_histories, cut)
        if filters.after_notice
        else [],
        "mended": [*mended_histories],
    }
    with ledger.reading() as connection:
        find_page = partial(
            _find_page,
            connection,
            season,
            filters,
            sorting,
            cut,
            lookups=lookups,
            size=size,
        )
        total, positions = find_page(offset=(page - 1) * size)
        pages = max(-(-total // size), 1)  # rounded up
        if page > pages:
            page = pages
            _, positions = find_page(offset=(page - 1) * size)
    return EventList(
        as_of=cut_view(moment),
        valid_on=valid_on,
        season=season,
        total=total,
        page=page,
        pages=pages,
        events=_listed_events(ledger, positions, cut, mended_histories),
    )


def whole_event_list(
    ledger: Ledger,
    season: str,
    filters: EventListFilter,
    sorting: Sorting = NEWEST,
    *,
    as_of: Moment = None,
    valid_on: date | None = None,
) -> EventList:
    """Return all matching events on one page. Raises Invalid above `MAX_EXPORTED_EVENTS`."""
    listing = event_list(
        ledger, season, filters, sorting, size=MAX_EXPORTED_EVENTS, as_of=as_of, valid_on=valid_on
    )
    if listing.pages > 1:
        raise Invalid(
            both(
                f"danh sách có {listing.total} việc, một tệp chỉ chứa được {MAX_EXPORTED_EVENTS}: "
                "hãy lọc bớt, chẳng hạn theo tháng hoặc theo cụm, khối",
                f"The list has {listing.total} events, and the limit is {MAX_EXPORTED_EVENTS}. "
                "Ask for one cluster.",
            )
        )
    return listing


# Aliases in the SQL: `e` is the listed event, `n` a notice, `d` an event that voids `n`, `dd` one
# that voids `d`, and `w` an event of the season's work (not setup). `upto` is the last position
# read. Columns: `lowered` and `raised` are the points lost and gained, null if none changed;
# `behalf` is the organisation for which the event was entered, and `represented` its role.
_IS_NOT_VOIDED = """not exists (
    select from reading.event d where d.voids = n.at_position and d.at_position <= %(upto)s
       and not exists (select from reading.event dd
                        where dd.voids = d.at_position and dd.at_position <= %(upto)s))"""
_NOTICES = (
    "left join (select n.stream, min(n.at_position) as first from reading.event n"  # noqa: S608 — ours
    f" where n.topic = %(notice)s and n.at_position <= %(upto)s and {_IS_NOT_VOIDED}"
    " group by n.stream)"
    " notice on notice.stream = e.stream"
)
"""Joins to each event the first valid notice of its scorecard's result."""
_PAGE_QUERY = (
    "with found as {once} (select e.at_position, {place} as place, {order} as by"
    " from reading.event e {notices} where {where})"
    " select (select count(*) from found), array(select at_position from found"
    " order by by {direction}, place desc, at_position desc"
    " limit %(size)s offset %(skipped)s)"
)
_OF_SEASON = (
    "(e.season = %(season)s or e.season = '' and e.on_day between"
    " (select starts_on from reading.season where season = %(season)s) and"
    " (select ends_on from reading.season where season = %(season)s))"
)
_OF_UNITS = (
    "e.at_position in (select at_position from reading.history h"
    " where h.season in (%(season)s, '') and h.unit {})"
)
_OF_CLUSTER = (
    "(e.cluster = %(cluster)s or "  # noqa: S608 — likewise
    + _OF_UNITS.format(
        "in (select m.unit from reading.member m join reading.season s on s.season = %(season)s"
        " where m.cluster = %(cluster)s and m.from_day <= s.ends_on"
        " and coalesce(m.to_day, s.starts_on) >= s.starts_on)"
    )
    + ")"
)
_SETUP = (
    "split_part({}.stream, '/', 1) in ('unit', 'cluster', 'body', 'council', 'role', 'account',"
    " 'party-organisation', 'season', 'criteria')"
)
_WITHOUT_SETUP = (
    f"(not {_SETUP.format('e')} or e.at_position > (select min(w.at_position) from reading.event w"  # noqa: S608 — likewise
    f" where w.season = %(season)s and not {_SETUP.format('w')}))"
)
_CHANGED = "e.lowered is not null"
_AS_REPRESENTED = "case when e.represented is not null then e.behalf end"
# The SQL condition for each field of `EventListFilter`. In a stream id such as
# `scorecard/2024/PX01`, part 1 is the kind of stream and part 3 is the unit.
_CONDITIONS = {
    "cluster": _OF_CLUSTER,
    "unit": _OF_UNITS.format("= %(unit)s"),
    "person": "e.person = %(person)s",
    "role": "%(role)s in (e.role, e.represented)",
    "kind": "split_part(e.stream, '/', 1) = %(kind)s",
    "paper": "position(%(paper)s in e.papers) > 0",
    "criterion": "position(%(criterion)s in e.criteria) > 0",
    "since": "e.on_day >= %(since)s",
    "until": "e.on_day <= %(until)s",
    "late": "e.recorded_on > e.on_day",
    "without_setup": _WITHOUT_SETUP,
    "after_notice": "case when e.stream = any(%(mended)s::text[])"
    " then e.at_position = any(%(since_notice)s::int8[])"
    f" else {_CHANGED} and e.at_position > notice.first end",
    "own_unit": "split_part(e.stream, '/', 3) in (e.body, " + _AS_REPRESENTED + ")",
    "entered": "e.behalf is not null and e.role = 'STANDING_BODY'",
    "entered_for": "e.behalf = %(entered_for)s and e.role = 'STANDING_BODY'",
    "unexplained": "e.at_position = any(%(among)s::int8[])",
}
_OF_CHANGE: dict[Change, str] = {"ANY": _CHANGED, "DOWN": "e.lowered > 0", "UP": "e.raised > 0"}


def _since_notice(
    ledger: Ledger, mended_histories: Mapping[str, Sequence[AnyRecorded]], cut: Cut
) -> list[int]:
    """Return the positions of events that changed points after the result was notified.

    This covers only streams with corrections; SQL finds such events in the others.
    """
    full_histories = (
        ledger.journal.histories([*mended_histories], Cut(cut.position))
        if cut.valid_on
        else mended_histories
    )
    return [
        position
        for stream, history in mended_histories.items()
        for position in changed_after_notice(full_histories[stream], history)
    ]


def _unexplained_changes(ledger: Ledger, season: str, cut: Cut) -> list[int]:
    """Return the positions of changes with neither reason nor document.

    Only a criterion's first scoring can be one. Reasons are erasable, so no read model has them.
    A reason that was given in the same command, on being warned of a signal, counts.
    """
    query = (
        "select at_position from reading.event where season = %s and topic = %s"
        " and lowered is not null and papers is null and at_position <= %s"
    )
    positions = ledger.column(query, (season, CriterionScored.topic, cut.position))
    scorings = ledger.journal.events_at(positions)
    inquiries = ledger.journal.below(Inquiries.stream_prefix(season), until=cut).values()
    with_reason = acts_with_reason(event for history in inquiries for event in standing(history))
    return [
        event.position
        for event in scorings
        if not (event.facts.reason or event.erased or has_given_reason(event, with_reason))
    ]


def _find_page(
    connection: Connection[Any], season: str, filters: EventListFilter, sorting: Sorting, cut: Cut,
    *, lookups: Mapping[str, Sequence[object]], offset: int, size: int,
) -> tuple[int, list[int]]:  # fmt: skip
    """Return how many events are found, and the positions of those on one page."""
    active_filters = {name: value for name, value in filters if value}
    clauses = ["e.at_position <= %(upto)s", _OF_SEASON]
    clauses += [clause for name, clause in _CONDITIONS.items() if name in active_filters]
    if filters.change:
        clauses.append(_OF_CHANGE[filters.change])
    if lookups["hidden"]:
        clauses.append("e.at_position <> all(%(hidden)s::int8[])")
    if cut.valid_on:
        clauses.append("e.on_day <= %(valid_on)s")
    # If the filters exclude little, it is quicker not to materialise the matches: they are then
    # counted separately, and one page is found by the key alone.
    selective_filters = active_filters.keys() - {"late", "without_setup", "since", "until"}
    place = "coalesce(e.stands_at, e.at_position)" if lookups["mended"] else "e.at_position"
    query = _PAGE_QUERY.format(
        place=place,
        once="materialized" if selective_filters else "not materialized",
        order=_ORDER_BY[sorting.by].format(place=place),
        direction="desc" if sorting.descending else "asc",
        notices=_NOTICES if filters.after_notice else "",
        where=" and ".join(clauses),
    )
    params = active_filters | {
        "season": season,
        "upto": cut.position,
        "valid_on": cut.valid_on,
        "notice": ResultNotified.topic,
        "role": filters.role and filters.role.value,
        "paper": fold_accents(" ".join((filters.paper or "").split())),
        "criterion": f" {filters.criterion} ",
        **lookups,
        "size": size,
        "skipped": offset,
    }
    row = connection.execute(query, params).fetchone()
    return (row[0], row[1]) if row else (0, [])


def _listed_events(
    ledger: Ledger,
    positions: Sequence[int],
    cut: Cut,
    mended_histories: Mapping[str, Sequence[AnyRecorded]],
) -> tuple[ListedEvent, ...]:
    """Return the events at these positions, in this order."""
    events = {event.position: event for event in ledger.journal.events_at(positions)}
    versions = FactVersions.around(ledger.journal, events.values(), cut)
    names = _criterion_names(ledger, events.values())
    corrected_totals = (
        {
            position: total_correction_for(ledger, event, mended_histories.get)
            for position, event in events.items()
        }
        if mended_histories
        else {}
    )
    views = tuple(
        _view(events[position], versions, names, corrected_totals.get(position))
        for position in positions
    )
    rejudged_steps = rejudged_views(ledger, cut, events.values())
    for view in views:
        view.rejudged = rejudged_steps.get(view.position)
    if clock_corrections(ledger):  # do not report a delay if the clock was unreliable
        for view in views:
            if doubt_declared_at(
                ledger, view.corrects.act_from if view.corrects else view.position
            ):
                view.days_late, view.has_doubtful_time = 0, True
    return views


def _view(
    recorded: AnyRecorded,
    versions: FactVersions,
    names: Mapping[tuple[str, str], str],
    corrected_total: CorrectedTotal | None,
) -> ListedEvent:
    lines = (
        ()
        if isinstance(recorded.facts, SelfScoreSubmitted)
        else movements_with_restatements(recorded.facts)
    )
    changes = [
        change
        for change, restates in lines
        if not restates and change.layer != "SELF" and change.before != change.after
    ]
    day = recorded.first_recorded_at.astimezone(VIETNAM).date()
    return ListedEvent(
        **version_fields(recorded, versions),
        units=units_of(recorded),
        changes=tuple(
            FigureChange(
                criterion=change.criterion,
                name=names.get((recorded.stream, change.criterion), ""),
                before=change.before,
                after=change.after,
            )
            for change in changes
        ),
        days_late=max((day - recorded.on).days, 0),
        corrected=corrected_total,
    )


def _criterion_names(ledger: Ledger, events: Iterable[AnyRecorded]) -> dict[tuple[str, str], str]:
    """Return the names of the criteria of the cards that events changed, by stream and code."""
    cards = sorted({r.stream for r in events if line_movements(r.facts)})
    names = {}
    for stream, history in ledger.journal.histories(cards).items():
        submissions = [r for r in standing(history) if isinstance(r.facts, SelfScoreSubmitted)]
        if not submissions:
            continue
        facts = submissions[-1].facts
        if version := ledger.issued(
            facts.criteria, facts.criteria_version, submissions[-1].position
        ):
            names_by_code = line_names(version)
            # Points may also be stated for a group (a row without a type), or for the total.
            groups = [row.code for row in version.criteria if row.type is None]
            groups += [] if facts.is_total_only else [TOTAL_LINE]
            names_by_code |= {group: stated_name(group, names_by_code) for group in groups}
            names.update({(stream, code): name for code, name in names_by_code.items()})
    return names
