"""Check `season.toml` (năm thi đua), and plan to open the season if the ledger lacks it.

Checks that need an invalid entry are skipped, and the user is told which.
"""

from ledger.aggregates.council import Council
from ledger.aggregates.season import RegulationAdopted, Season, SeasonKind, SeasonOpened
from ledger.importing.season_files.check import (
    STAND_IN,
    Check,
    by_act,
    by_correcting,
    by_declaring,
    with_clause,
)
from ledger.importing.season_files.files import SEASON
from ledger.kernel.bilingual import both, extended
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.refusals import Refused

_RIGHT = "người nạp có quyền nạp hay không"
_DAYS = "các ngày trong tệp khác có nằm trong năm thi đua hay không"
_SUMS = "các bảng tiêu chí có cộng đúng thang điểm hay không"
_RESTS = {
    "id": "nhiệm kỳ, tiêu chí, điểm tự chấm đã có trong sổ cái hay chưa",
    "council": _RIGHT,
    "starts_on": _DAYS,
    "ends_on": _DAYS,
    "regulation": _SUMS,
    "bonus_inside": _SUMS,
    "not_applicable": "bộ tiêu chí có khác sổ cái hay không",
    "criteria_on": "đơn vị nào là cụm, khối trưởng vào ngày ban hành tiêu chí",
    "self_scored_on": "đơn vị chuyển cụm, khối được chấm ở cụm, khối nào",
}
"""What cannot be checked without a valid entry."""


def check_season(check: Check) -> None:
    """Plan to open the season and adopt its regulation, unless the ledger has it."""
    known = _council(check), _regulation(check)
    _days_of_papers(check)
    held = check.held(Season, Season.stream_id(check.season))
    if held.starts_on is not None:
        _same_season(check, held)
    elif check.files.season["starts_on"] and check.files.season["ends_on"]:
        _open(check, held)
    _what_waits(check, *known)


def _council(check: Check) -> bool:
    council = check.council
    if council is None:
        return False
    if check.plan.state(Council, Council.stream_id(council)).name:
        return True
    there = ", ".join(check.known.councils) or both(
        "chưa có; lập bằng lệnh thidua init", "none yet; run «thidua init»"
    )
    check.season_fault(
        "council",
        both("không phải là Hội đồng có trong sổ cái", "The ledger has no such council."),
        there,
    )
    return False


def _regulation(check: Check) -> bool:
    if why := check.known.not_adoptable:
        check.season_fault("regulation", extended(why, before="không dùng được: "))
    return check.adopted is not None


def _days_of_papers(check: Check) -> None:
    first, last = check.days
    issued, sent = check.files.season["criteria_on"], check.files.season["self_scored_on"]
    if issued is not None and not first <= issued <= last:
        check.season_fault(
            "criteria_on", both("nằm ngoài năm thi đua", "This is outside the season.")
        )
    if sent is not None and sent < (issued or first):
        check.season_fault(
            "self_scored_on",
            both(
                "trước ngày đầu năm thi đua hoặc ngày ban hành tiêu chí",
                "This is before starts_on or criteria_on.",
            ),
        )


def _what_waits(check: Check, council_known: bool, regulation_known: bool) -> None:  # noqa: FBT001
    """Record which checks are skipped because of invalid entries."""
    season = check.files.season
    if not season.readable:
        check.waits(SEASON, f"{_DAYS}; {_SUMS}; {_RESTS['id']}; {_RIGHT}")
        return
    unusable = {
        *season.broken,
        *(() if council_known else ("council",)),
        *(() if regulation_known else ("regulation",)),
        *(() if check.days_known else ("ends_on",)),
    }
    waiting: set[str] = set()
    for key, says in _RESTS.items():
        if key in unusable and says not in waiting:
            waiting.add(says)
            check.waits(SEASON, says, season.lines.get(key, 0), key)


def _open(check: Check, held: Season) -> None:
    given, stream, plan = check.files.season, held.stream, check.plan
    starts_on, ends_on, council = given["starts_on"], given["ends_on"], check.council or STAND_IN
    name = given["name"] or as_recorded(
        both(f"Năm thi đua {check.season}", f"Season {check.season}")
    )
    kind: SeasonKind = given["kind"] or "CALENDAR"
    try:
        plan.put(
            Season,
            stream,
            lambda season: season.open(
                name, kind=kind, starts_on=starts_on, ends_on=ends_on, council=council
            ),
            on=starts_on,
            behalf=council,
        )
        chosen = check.known.adoptable
        # A season whose opening was declared an error may have its regulation already.
        adopted = {(one.regulation, one.digest) for one in held.regulations}
        if chosen and (chosen.rules.id, chosen.rules.digest) not in adopted:
            from_day = max(starts_on, chosen.rules.valid_from)
            plan.put(
                Season,
                stream,
                lambda season: chosen.adopted_by(season, from_day),
                on=starts_on,
                behalf=council,
            )
    except Refused as refused:
        field = "ends_on" if refused.field == "to_day" else refused.field
        at = field if field and field in given.lines else "id"
        check.season_fault(at, with_clause(refused, check.regulation))


def _same_season(check: Check, held: Season) -> None:
    """Add errors where the files' season differs from the ledger's with the same id."""
    given = check.files.season
    opened = check.recorded(held.stream, SeasonOpened)
    for key in ("name", "kind", "starts_on", "ends_on", "council"):
        value = getattr(held, key)
        if given[key] is not None and given[key] != value:
            way = by_correcting(opened) if key == "name" else by_declaring(opened)
            check.season_differs(key, value, opened, way)
    adopted = held.regulation(held.starts_on or check.days[0])
    if adopted and given["regulation"] not in {None, adopted.regulation}:
        by = check.recorded(
            held.stream, RegulationAdopted, fits=lambda e: e.from_day == adopted.from_day
        )
        way = by_act("season.adopt-regulation")
        check.season_differs("regulation", adopted.regulation, by, way)
    if held.closed:
        check.season_fault("id", both("là năm thi đua đã kết thúc", "This season is closed."))
