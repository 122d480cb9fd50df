"""The desk (bàn làm việc): pages from which officials act, drawn from the table of acts.

The role in which somebody acts is part of each address: `/desk/PC:HEAD/…`. So two tabs can have two
roles, and a link opens in the same one. Nothing here adds a rule: whatever a page records goes
through `put`, as the API's requests do.
"""

from fastapi import FastAPI

from api.desk import (
    accounts,
    award_sheets,
    backup_page,
    board,
    case_reports,
    cases,
    corrections,
    council_sessions,
    criteria_tables,
    grade_sheet,
    hearings,
    inspections,
    letterheads,
    meetings,
    newcomers,
    next_season_sheet,
    office_files,
    own_cards,
    papers,
    reading_passes,
    recording,
    reminder_letters,
    reviews,
    roles,
    season_files,
    self_scores,
    slips,
    unit_list,
)
from api.desk.regulation_form import editing

__all__ = ["join"]


def join(app: FastAPI) -> None:
    """Add the desk's pages to an application."""
    for pages in (
        season_files, office_files, unit_list, newcomers,
        slips, board, recording, corrections, accounts, hearings, reviews, self_scores, meetings,
        award_sheets, papers, letterheads, inspections, reminder_letters, roles,
        own_cards, council_sessions, next_season_sheet,
        criteria_tables, editing, grade_sheet, backup_page, cases, case_reports, reading_passes,
    ):  # fmt: skip
        app.router.routes += pages.router.routes
