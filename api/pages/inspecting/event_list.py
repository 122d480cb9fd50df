"""The pages that list a season's events.

Filters, order and page number are query parameters, so every state of the list can be linked to.
"""

from calendar import monthrange
from collections.abc import Mapping
from datetime import date
from typing import Any, NamedTuple
from urllib.parse import urlencode

from pydantic import ValidationError
from starlette.requests import Request
from starlette.responses import Response

from api.dependencies import CurrentLedger, page_router
from api.downloads import dated_name, download
from api.pages.current_page import Page, address
from api.pages.rendering import CutAsked, PageCut, render
from ledger.exports.workbooks.events import sheet_of_events
from ledger.exports.workbooks.sheet import CSV, XLSX, Tab, csv_text, workbook
from ledger.kernel import patterns as re
from ledger.kernel.actors import Role
from ledger.kernel.json_input import in_vietnamese
from ledger.kernel.refusals import Invalid
from ledger.kernel.values import Code
from ledger.ledger import Ledger
from ledger.questions.answer import CutTold
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.inspecting.event_list import (
    CHANGES,
    KINDS,
    ORDERS,
    EventListFilter,
    Sorting,
    event_list,
    whole_event_list,
)
from ledger.questions.inspecting.proxy_entries import bodies_entered_for
from ledger.questions.organising.clauses import event_clauses, rules_for_wording
from ledger.questions.organising.directory import (
    NamesView,
    SeasonListed,
    names_in_season,
    people,
    season_listed,
    units_in_season,
)
from ledger.questions.organising.officials import with_official_qualifier
from ledger.questions.plain_words import role_with_workplace

router = page_router()

_VIET_DAY = re.compile(r"(\d{1,2})[/.-](\d{1,2})[/.-](\d{4})")
_ISO_DAY = re.compile(r"(\d{4})-(\d\d)-(\d\d)")
_MONTH = re.compile(r"(\d{1,2})[/.-](\d{4})")
_NO_DAY = "hãy ghi một ngày có thật như 05/12/2024, hoặc cả tháng như 12/2024"
FIELDS = {
    "cluster": "Cụm, khối",
    "unit": "Đơn vị",
    "person": "Người ghi",
    "role": "Với tư cách",
    "entered_for": "Ghi thay cho",
    "kind": "Loại việc",
    "change": "Điểm",
    "criterion": "Tiêu chí",
    "paper": "Văn bản",
    "since": "Từ ngày",
    "until": "Đến hết ngày",
    "late": "Ghi vào sổ sau ngày của việc, trừ việc lập sổ ban đầu",
    "after_notice": "Làm đổi điểm sau khi đã thông báo kết quả cho đơn vị",
    "own_unit": "Làm cho chính đơn vị của người ghi",
    "unexplained": "Làm đổi điểm mà không ghi lý do hay văn bản",
    "entered": "Do Thường trực ghi thay nơi khác",
}
"""The filters, in the order of the form, by the names of `EventListFilter`."""


_ROWS = 25
_TICKS = ("late", "after_notice", "own_unit", "unexplained", "entered")


class ListQuery(NamedTuple):
    """A parsed query string: the filters as typed and as parsed, sorting, page and errors."""

    typed: Mapping[str, str]
    event_filter: EventListFilter
    sorting: Sorting
    page: int
    faults: Mapping[str, str]


def parse_list_query(query: Mapping[str, str]) -> ListQuery:
    """Parse the list's query string. Empty fields are ignored; 12/2024 means that whole month.

    If `since` is a month and `until` is missing, the list ends with that month.
    """
    inputs = {name: query[name].strip() for name in FIELDS if query.get(name, "").strip()}
    since = inputs.get("since", "")
    if _MONTH.fullmatch(since) and isinstance(_parse_filter("since", since), date):
        inputs.setdefault("until", since)
    values: dict[str, Any] = {name: _parse_filter(name, value) for name, value in inputs.items()}
    faults = {}
    try:
        event_filter = EventListFilter.model_validate({**values, "without_setup": "late" in values})
    except ValidationError as error:
        faults = {str(d["loc"][0]): in_vietnamese(dict(d)) for d in error.errors()}
        faults |= dict.fromkeys(faults.keys() & {"since", "until"}, _NO_DAY)
        event_filter = EventListFilter()
    sort_key = query.get("sort", "")
    sorting = Sorting(sort_key if sort_key in ORDERS else "RECORDED", query.get("order") != "asc")  # type: ignore[arg-type]
    page = query.get("page", "")
    number = int(page) if re.fullmatch(r"[1-9]\d{0,5}", page) else 1
    return ListQuery(inputs, event_filter, sorting, number, faults)


def _parse_filter(name: str, value: str) -> object:
    """Convert a filter's text: a date for `since` and `until`, True for a checkbox.

    Any other text, and a date that cannot be parsed, is returned as it was typed.
    """
    if name in _TICKS:
        return True
    if name not in {"since", "until"}:
        return value
    if (month := _MONTH.fullmatch(value)) and (first := _day(1, int(month[1]), int(month[2]))):
        return first if name == "since" else _last_of_month(first)
    return day_typed(value) or value


def day_typed(value: str) -> date | None:
    """Parse a day typed as 5/12/2024 or 2024-12-05; None if it is not a valid date."""
    if viet := _VIET_DAY.fullmatch(value.strip()):
        return _day(int(viet[1]), int(viet[2]), int(viet[3]))
    if iso := _ISO_DAY.fullmatch(value.strip()):
        return _day(int(iso[3]), int(iso[2]), int(iso[1]))
    return None


def _day(of_month: int, month: int, year: int) -> date | None:
    try:
        return date(year, month, of_month)
    except ValueError:
        return None


def _last_of_month(first: date) -> date:
    return first.replace(day=monthrange(first.year, first.month)[1])


class ListLinks:
    """Addresses of the same list, changed in one respect."""

    def __init__(self, path: str, list_query: ListQuery, cut: PageCut) -> None:
        """Take what the present page was asked for."""
        page = Page("", *cut)
        self.path = path
        self._parameters: dict[str, str] = dict(list_query.typed)
        self._parameters |= {"as_of": page.moment} if page.moment else {}
        self._parameters |= {"valid_on": cut.valid_on.isoformat()} if cut.valid_on else {}
        if (list_query.sorting.by, list_query.sorting.descending) != ("RECORDED", True):
            self._parameters["sort"] = list_query.sorting.by
            self._parameters["order"] = "desc" if list_query.sorting.descending else "asc"
        self._sorting = list_query.sorting

    def to(self, leaf: str = "", **changes: str) -> str:
        """Return the address with some values changed; an empty value is left out."""
        query = {name: value for name, value in (self._parameters | changes).items() if value}
        return address(self.path + leaf) + (f"?{urlencode(query)}" if query else "")

    def sorted_by(self, sort_key: str) -> str:
        """Return the URL that sorts by a key, reversing the order if already sorted by it."""
        descending = not self._sorting.descending if self._sorting.by == sort_key else True
        return self.to(sort=sort_key, order="desc" if descending else "asc")

    def direction(self, sort_key: str) -> str | None:
        """Return "ascending" or "descending" if the list is sorted by `sort_key`, else None."""
        if self._sorting.by != sort_key:
            return None
        return "descending" if self._sorting.descending else "ascending"


@router.get("/seasons/{season}/events")
def events_page(request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return a page of the events of a season that an address asks for."""
    list_query = parse_list_query(request.query_params)
    names = names_in_season(ledger, season, **cut._asdict())
    season_info = season_listed(ledger, season)
    answer = event_list(
        ledger,
        season,
        list_query.event_filter,
        list_query.sorting,
        page=list_query.page,
        size=_ROWS,
        **cut._asdict(),
    )
    path = f"/seasons/{season}/events"
    caller = getattr(request.state, "caller", None)
    choices = _choices(ledger, season_info, names, caller.person if caller else "")
    # Keep a typed value selectable even if it is no longer an option, such as a unit that left.
    for name in choices.keys() & list_query.typed.keys():
        value = list_query.typed[name]
        choices[name].setdefault(value, names.get(value, value))
    return render(
        request,
        "event_list.html",
        Page(f"Các việc đã ghi: {season_info.name}", *cut, trail=_trail(season, list_query, names)),
        status=422 if list_query.faults else 200,
        answer=answer,
        season=season_info,
        names=names,
        asked=list_query,
        links=ListLinks(path, list_query, cut),
        fields=FIELDS,
        ticks=_TICKS,
        orders=ORDERS,
        choices=choices,
        chosen=_describe_filters(list_query.typed, choices),
    )


@router.get("/seasons/{season}/events.xlsx")
def events_as_workbook(
    request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked
) -> Response:
    """Return all events that an address asks for as a spreadsheet."""
    sheet, as_of = _sheet(request, ledger, season, cut)
    ledger.expect_verified()
    return download(
        workbook([sheet], as_of), XLSX, dated_name(f"cac-viec-da-ghi-{season}.xlsx", *cut), as_of
    )


@router.get("/seasons/{season}/events.csv")
def events_as_csv(request: Request, ledger: CurrentLedger, season: Code, cut: CutAsked) -> Response:
    """Return all events that an address asks for as CSV."""
    sheet, as_of = _sheet(request, ledger, season, cut)
    ledger.expect_verified()
    return download(csv_text(sheet), CSV, dated_name(f"cac-viec-da-ghi-{season}.csv", *cut), as_of)


def _sheet(request: Request, ledger: Ledger, season: str, cut: PageCut) -> tuple[Tab, CutTold]:
    """Return all matching events as a sheet, with its point in time.

    Raises Invalid if a filter cannot be parsed.
    """
    list_query = parse_list_query(request.query_params)
    if list_query.faults:
        raise Invalid(
            "; ".join(f"{FIELDS[name]}: {says}" for name, says in list_query.faults.items())
        )
    answer = whole_event_list(
        ledger, season, list_query.event_filter, list_query.sorting, **cut._asdict()
    )
    names = names_in_season(ledger, season, **cut._asdict())
    is_shipped = rules_for_wording(ledger, season).is_shipped
    clauses = None if is_shipped else event_clauses(ledger, answer.events)
    return sheet_of_events(with_objections(ledger, answer), names, clauses), answer.as_of


def _describe_filters(
    inputs: Mapping[str, str], choices: Mapping[str, Mapping[str, str]]
) -> list[str]:
    """Return the filters in words, as they stand in a sentence."""
    since, until = inputs.get("since", ""), inputs.get("until", "")
    if not _MONTH.fullmatch(since) or since != until:
        return [_describe_filter(name, value, choices) for name, value in inputs.items()]
    days = {"since", "until"}
    others = [_describe_filter(name, inputs[name], choices) for name in inputs if name not in days]
    return [*others, f"trong tháng {since}"]


def _describe_filter(name: str, value: str, choices: Mapping[str, Mapping[str, str]]) -> str:
    label = FIELDS[name][0].lower() + FIELDS[name][1:]
    if name in _TICKS:
        return label
    if name in {"since", "until"} and _MONTH.fullmatch(value):
        label = label.replace("ngày", "tháng")
    choice_name = choices.get(name, {}).get(value, value)
    if name in {"change", "kind"}:
        return choice_name[0].lower() + choice_name[1:]
    return choice_name if name == "cluster" else f"{label} {choice_name}"


def _trail(season: str, list_query: ListQuery, names: NamesView) -> tuple[tuple[str, str], ...]:
    season_path = f"/seasons/{season}"
    trail = []
    if cluster := list_query.event_filter.cluster:
        trail.append((names.get(cluster, cluster), f"{season_path}/clusters/{cluster}/standings"))
    if unit := list_query.event_filter.unit:
        trail.append((names.get(unit, unit), f"{season_path}/units/{unit}/scorecard"))
    return (*trail, ("Các việc đã ghi", f"{season_path}/events"))


def _choices(
    ledger: Ledger, season: SeasonListed, names: Mapping[str, str], reader: str
) -> dict[str, dict[str, str]]:
    """Return the options of each drop-down filter, as labels by code."""
    clusters = {c.cluster: c.name for c in season.clusters}
    persons = {
        person.person: "; ".join(
            dict.fromkeys(
                role_with_workplace(held_role.role.viet, names.get(held_role.body, held_role.body))
                for held_role in person.roles
            )
        )
        for person in people(ledger)
    }
    rules = rules_for_wording(ledger, season.season)
    members = units_in_season(ledger, season.season)
    units = {unit: names.get(unit, unit) for codes in members.values() for unit in codes}
    return {
        "cluster": clusters,
        "unit": dict(sorted(units.items(), key=lambda unit: unit[1])),
        "entered_for": {code: names.get(code, code) for code in bodies_entered_for(ledger)},
        "person": {
            person: with_official_qualifier(ledger, roles_text, person, reader)
            for person, roles_text in sorted(persons.items(), key=lambda pair: pair[1])
        },
        "role": {
            role.value: role.called(rules.names)
            for role in Role
            if rules.scoring.review or role not in {Role.HEAD, Role.DEPUTY}
        },
        "kind": {code: name.capitalize() for code, name in KINDS.items()},
        "change": {code: name.capitalize() for code, name in CHANGES.items()},
    }
