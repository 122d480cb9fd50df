"""Reading a list of proposed awards, as the form that takes such a file does."""

from ledger.rulebook.regulation import AWARDS
from ledger.tables.answers import NOTHING_ANSWERED
from ledger.tables.proposals import COLUMNS, proposals_in, settle_awards
from ledger.tables.table import read_sheets


def read_proposals(sheets, units, answers=NOTHING_ANSWERED):
    table = read_sheets(sheets, COLUMNS, answers, {})
    settle_awards(table)
    return None if table.missing else proposals_in(table, units, AWARDS)
