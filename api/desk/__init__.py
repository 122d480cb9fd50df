"""The desk (bàn làm việc): the pages where officials submit commands.

Most forms are generated from the command registry. The user's role is part of each URL:
`/desk/PC:HEAD/…`. So two tabs can have two roles, and a link opens in the same role. These pages
add no business rules: forms go through `put`, as API requests do, and some imports record a
series of commands at once.
"""

from fastapi import FastAPI

from api.desk import inbox, office_files
from api.desk.administering import (
    accounts,
    backup_page,
    certificates,
    newcomers,
    reading_passes,
    roles,
)
from api.desk.awarding import award_sheets, grade_sheet, inspections
from api.desk.correcting import corrections
from api.desk.disagreements import council_sessions, hearings
from api.desk.forms import receipts, recording, slips
from api.desk.inspecting import case_reports, cases, summary_check, summary_import
from api.desk.organising import next_season_sheet, season_files, unit_list
from api.desk.regulation_form import editing
from api.desk.scoring import criteria_tables, own_cards, reviews, self_scores, typed_minutes
from api.desk.working_year import board, letterheads, meetings, papers, reminder_letters

__all__ = ["join"]


def join(app: FastAPI) -> None:
    """Add the desk's pages to an application."""
    for pages in (
        season_files, summary_check, office_files, unit_list, inbox, newcomers,
        slips, board, recording, receipts, corrections, accounts, hearings, reviews, self_scores,
        meetings, typed_minutes,
        award_sheets, papers, letterheads, inspections, reminder_letters, roles,
        own_cards, council_sessions, next_season_sheet, certificates,
        criteria_tables, editing, grade_sheet, backup_page, cases, case_reports, reading_passes,
        summary_import,
    ):  # fmt: skip
        app.router.routes += pages.router.routes
