"""Reading a list of proposed awards, as the form that takes such a file does."""

from ledger.rulebook.regulation import AWARDS
from ledger.tables.answers import NOTHING_ANSWERED
from ledger.tables.proposals import COLUMNS, choose_award_columns, proposals_in
from ledger.tables.table import read_sheets


def read_proposals(sheets, units, answers=NOTHING_ANSWERED):
    table = read_sheets(sheets, COLUMNS, answers, {})
    choose_award_columns(table)
    return None if table.missing else proposals_in(table, units, AWARDS)
