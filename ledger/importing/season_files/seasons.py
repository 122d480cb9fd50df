"""Check `season.toml` (năm thi đua), and plan to open the season if the ledger lacks it.

A season is one year of scoring, under a council and a regulation. This is one stage of loading a
folder of files: `check` collects the errors and the planned events, and nothing is recorded yet.
Checks that need an invalid entry of the file are skipped, and the user is told which.
"""

from ledger.aggregates.council import Council
from ledger.aggregates.season import RegulationAdopted, Season, SeasonKind, SeasonOpened
from ledger.importing.season_files.check import (
    PLACEHOLDER_CODE,
    LoadCheck,
    refusal_with_clause,
    remedy_by_command,
    remedy_by_respelling,
    remedy_by_voiding,
)
from ledger.importing.season_files.season_toml import SEASON
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.chosen_language import as_recorded
from ledger.kernel.refusals import Refused

_PERMISSION_CHECK = "người nạp có quyền nạp hay không"
_DATES_CHECK = "các ngày trong tệp khác có nằm trong năm thi đua hay không"
_SUMS_CHECK = "các bảng tiêu chí có cộng đúng thang điểm hay không"
_DEPENDENT_CHECKS = {
    "id": "nhiệm kỳ, tiêu chí, điểm tự chấm đã có trong sổ cái hay chưa",
    "council": _PERMISSION_CHECK,
    "starts_on": _DATES_CHECK,
    "ends_on": _DATES_CHECK,
    "regulation": _SUMS_CHECK,
    "bonus_inside": _SUMS_CHECK,
    "not_applicable": "bộ tiêu chí có khác sổ cái hay không",
    "criteria_on": "đơn vị nào là cụm, khối trưởng vào ngày ban hành tiêu chí",
    "self_scored_on": "đơn vị chuyển cụm, khối được chấm ở cụm, khối nào",
}
"""What cannot be checked without a valid entry."""


def check_season(check: LoadCheck) -> None:
    """Plan to open the season and adopt its regulation, unless the ledger has it."""
    council_known = _check_council(check)
    regulation_known = _check_regulation(check)
    _check_document_days(check)
    state = check.stored_state(Season, Season.stream_id(check.season))
    if state.starts_on is not None:
        _check_same_season(check, state)
    elif check.files.season["starts_on"] and check.files.season["ends_on"]:
        _plan_opening(check, state)
    _note_skipped_checks(check, council_known=council_known, regulation_known=regulation_known)


def _check_council(check: LoadCheck) -> bool:
    council = check.council
    if council is None:
        return False
    if check.plan.state(Council, Council.stream_id(council)).name:
        return True
    councils = ", ".join(check.known.councils) or both(
        "chưa có; lập bằng lệnh thidua init", "none yet; run «thidua init»"
    )
    check.season_fault(
        "council",
        both("không phải là Hội đồng có trong sổ cái", "The ledger has no such council."),
        councils,
    )
    return False


def _check_regulation(check: LoadCheck) -> bool:
    if reason := check.known.not_adoptable:
        check.season_fault("regulation", extend_message(reason, before="không dùng được: "))
    return check.adopted_regulation is not None


def _check_document_days(check: LoadCheck) -> None:
    first, last = check.days
    issued_on, sent_on = check.files.season["criteria_on"], check.files.season["self_scored_on"]
    if issued_on is not None and not first <= issued_on <= last:
        check.season_fault(
            "criteria_on", both("nằm ngoài năm thi đua", "This is outside the season.")
        )
    if sent_on is not None and sent_on < (issued_on or first):
        check.season_fault(
            "self_scored_on",
            both(
                "trước ngày đầu năm thi đua hoặc ngày ban hành tiêu chí",
                "This is before starts_on or criteria_on.",
            ),
        )


def _note_skipped_checks(check: LoadCheck, *, council_known: bool, regulation_known: bool) -> None:
    """Record which checks are skipped because of invalid entries."""
    season = check.files.season
    if not season.readable:
        check.note_unchecked(
            SEASON, f"{_DATES_CHECK}; {_SUMS_CHECK}; {_DEPENDENT_CHECKS['id']}; {_PERMISSION_CHECK}"
        )
        return
    validity = {
        "council": council_known,
        "regulation": regulation_known,
        "ends_on": check.days_known,
    }
    unusable = {*season.broken, *(key for key, is_valid in validity.items() if not is_valid)}
    noted_checks: set[str] = set()
    for key, says in _DEPENDENT_CHECKS.items():
        if key in unusable and says not in noted_checks:
            noted_checks.add(says)
            check.note_unchecked(SEASON, says, season.lines.get(key, 0), key)


def _plan_opening(check: LoadCheck, state: Season) -> None:
    toml, stream, plan = check.files.season, state.stream, check.plan
    starts_on, ends_on, council = (
        toml["starts_on"],
        toml["ends_on"],
        check.council or PLACEHOLDER_CODE,
    )
    name = toml["name"] or as_recorded(
        both(f"Năm thi đua {check.season}", f"Season {check.season}")
    )
    kind: SeasonKind = toml["kind"] or "CALENDAR"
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
        adoptable = check.known.adoptable
        # A season whose opening was declared an error may have its regulation already.
        adoptions = {(entry.regulation, entry.digest) for entry in state.regulations}
        if adoptable and (adoptable.rules.id, adoptable.rules.digest) not in adoptions:
            from_day = max(starts_on, adoptable.rules.valid_from)
            plan.put(
                Season,
                stream,
                lambda season: adoptable.adopted_by(season, from_day),
                on=starts_on,
                behalf=council,
            )
    except Refused as refused:
        field = "ends_on" if refused.field == "to_day" else refused.field
        key = field if field and field in toml.lines else "id"
        check.season_fault(key, refusal_with_clause(refused, check.regulation))


def _check_same_season(check: LoadCheck, state: Season) -> None:
    """Add errors where the files' season differs from the ledger's with the same id."""
    toml = check.files.season
    opening = check.last_event(state.stream, SeasonOpened)
    for key in ("name", "kind", "starts_on", "ends_on", "council"):
        value = getattr(state, key)
        if toml[key] is not None and toml[key] != value:
            remedy = remedy_by_respelling(opening) if key == "name" else remedy_by_voiding(opening)
            check.add_season_mismatch(key, value, opening, remedy)
    adoption = state.regulation(state.starts_on or check.days[0])
    if adoption and toml["regulation"] not in {None, adoption.regulation}:
        event = check.last_event(
            state.stream, RegulationAdopted, fits=lambda e: e.from_day == adoption.from_day
        )
        remedy = remedy_by_command("season.adopt-regulation")
        check.add_season_mismatch("regulation", adoption.regulation, event, remedy)
    if state.closed:
        check.season_fault("id", both("là năm thi đua đã kết thúc", "This season is closed."))
