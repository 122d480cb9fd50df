"""Linking an event to a matter of a case, as asking about the matter does."""

from ledger.inspection.case_files.cases import case_transaction

_LINK = "insert into desk.case_questions (pin, position) values (%s, %s)"


def link_question(ledger, case, person, matter, position):
    with case_transaction(ledger, case, person) as connection:
        connection.execute(_LINK, (matter, position))
