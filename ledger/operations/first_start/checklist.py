"""Query: what does an office still lack before its units can score themselves (việc chuẩn bị)?

Nothing is ticked by hand: each line is worked out from the ledger.
"""

from collections.abc import Iterable, Mapping
from datetime import date
from typing import Literal, NamedTuple

from ledger.aggregates.council import Council
from ledger.aggregates.criteria import CriteriaSet
from ledger.desk.signing.letterheads import letterhead
from ledger.kernel.actors import Role
from ledger.ledger import Ledger
from ledger.operations.backup.last_backup import last_backup
from ledger.questions.organising.accounts import linked_accounts
from ledger.questions.organising.directory import (
    SeasonListed,
    directory,
    first_council,
    names_now,
    people,
    units_in_season,
)

Preparation = Literal["rules", "season", "units", "criteria", "people", "letterhead", "backup"]
_MAX_NAMED = 3
"""The most units or clusters that a line lists by name; for more, it gives a count."""


class Checklist(NamedTuple):
    """What is missing of each preparation, in Vietnamese; an empty text if it is done."""

    missing: Mapping[Preparation, str]
    council: Council
    season: SeasonListed | None
    """The council's running season, or else the first that the directory lists for it."""
    regulation: str | None
    """The regulation that the office issued last."""
    without_criteria: tuple[str, ...]
    """The codes of the clusters in which some unit has no criteria."""


def checklist(ledger: Ledger) -> Checklist:
    """Return the preparations of the council with which the ledger began."""
    council = first_council(ledger)
    today = ledger.today()
    names = names_now(ledger)
    seasons = [season for season in directory(ledger).seasons if season.council == council.code(1)]
    running = (season for season in seasons if not season.closed and season.starts_on <= today)
    season = next(running, seasons[0] if seasons else None)
    regulations = [regulation.code(1) for regulation in ledger.regulations.issued_regulations()]
    clusters = units_in_season(ledger, season.season) if season else {}
    without_criteria = _without_criteria(ledger, season.season, clusters) if season else ()
    staffed_units = _staffed_units(ledger, today)
    unstaffed_units = sorted(
        {unit for units in clusters.values() for unit in units} - staffed_units
    )

    def name_or_count(codes: Iterable[str], noun: str) -> str:
        labels = [names.get(code, code) for code in codes]
        return "; ".join(labels) if len(labels) <= _MAX_NAMED else f"{len(labels)} {noun}"

    missing: dict[Preparation, str] = {
        "rules": "Chưa ghi quy chế thi đua của cơ quan.",
        "season": "Chưa mở năm thi đua.",
        "units": "Chưa có đơn vị nào trong cụm, khối.",
        "criteria": "Chưa có bộ tiêu chí nào.",
        "people": "Chưa mời người của đơn vị nào.",
        "letterhead": "Chưa ghi địa danh, chữ viết tắt và người ký cho văn bản của Hội đồng.",
        "backup": "Chưa có bản sao lưu nào.",
    }
    if regulations or (season and season.regulation):
        missing["rules"] = ""
    if season:
        missing["season"] = "" if season.regulation else f"{season.name} chưa áp dụng quy định nào."
    if clusters:
        missing["units"] = ""
        missing["criteria"] = (
            f"Còn thiếu của: {name_or_count(without_criteria, 'cụm, khối')}."
            if without_criteria
            else ""
        )
        missing["people"] = (
            f"Chưa mời ai của: {name_or_count(unstaffed_units, 'đơn vị')}."
            if unstaffed_units
            else ""
        )
    if letterhead(ledger, council.code(1)).version:
        missing["letterhead"] = ""
    if last_backup(ledger):
        missing["backup"] = ""
    return Checklist(
        missing, council, season, regulations[-1] if regulations else None, without_criteria
    )


def _without_criteria(
    ledger: Ledger, season: str, clusters: Mapping[str, Iterable[str]]
) -> tuple[str, ...]:
    sets = [*ledger.states(CriteriaSet, season).values()]

    def has_criteria(cluster: str, unit: str) -> bool:
        return any(criteria.code(2) == cluster and criteria.covers(unit) for criteria in sets)

    return tuple(
        cluster
        for cluster, units in clusters.items()
        if not all(has_criteria(cluster, unit) for unit in units)
    )


def _staffed_units(ledger: Ledger, today: date) -> set[str]:
    """Return the units that have a member with an account or an invitation to one."""
    invited_persons = {account.person for account in linked_accounts(ledger)}
    roles = (
        role
        for person in people(ledger)
        if person.person in invited_persons
        for role in person.roles
    )
    return {
        role.body
        for role in roles
        if role.role is Role.MEMBER and (role.to_day is None or today <= role.to_day)
    }
