"""Store inspectors' notes and closings (conclusions on a pinned signal) in a case.

Each is a row of its own that no inspector can edit, so concurrent writers lose nothing. `once` is
the web form's random token: the same text from the same form is stored once. A matter is an
item pinned in the case.
"""

from ledger.inspection.case_files.cases import (
    case_heading,
    case_transaction,
    checked_text,
    idempotent_id,
)
from ledger.inspection.case_files.contents import CLOSED_AS
from ledger.inspection.case_files.pinning import signals_at
from ledger.kernel.refusals import Faults, Refused
from ledger.ledger import Ledger

_NOTE = """
    insert into desk.case_notes (id, case_id, pin, written, person) values (%s, %s, %s, %s, %s)
        on conflict do nothing
"""
_CLOSE = """
    insert into desk.case_closings (id, pin, outcome, written, position, positions, person)
    values (%s, %s, %s, %s, %s, %s, %s) on conflict do nothing
"""
_MATTER = "select kind, subject from desk.case_pins where case_id = %s and id = %s"


def write_note(
    ledger: Ledger, case: str, person: str, text: str, *, matter: str | None = None, once: str = ""
) -> None:
    """Add a note to a matter; to the whole case if `matter` is None or was just unpinned."""
    with case_transaction(ledger, case, person) as connection:
        faults = Faults()
        text = checked_text(faults, text, field="note", missing="hãy viết ghi chú")
        faults.refuse()
        if not connection.execute(_MATTER, (case, matter)).rowcount:
            matter = None
        note = idempotent_id(once, case, matter or "", person, text)
        connection.execute(_NOTE, (note, case, matter, text, person))


def remove_note(ledger: Ledger, case: str, person: str, note: str) -> None:
    """Remove a note, if it is the person's own."""
    with case_transaction(ledger, case, person) as connection:
        delete_sql = "delete from desk.case_notes where case_id = %s and id = %s and person = %s"
        connection.execute(delete_sql, (case, note, person))


def close_signal(
    ledger: Ledger,
    case: str,
    person: str,
    matter: str,
    *,
    outcome: str,
    reason: str,
    position: int | None = None,
    once: str = "",
) -> None:
    """Close a pinned signal as it stood at the position that the inspector saw; by default now."""
    season = case_heading(ledger, case, person).season
    faults = Faults()
    if outcome not in CLOSED_AS:
        faults.add(Refused(f"hãy chọn: {' hoặc '.join(CLOSED_AS.values())}", field="outcome"))
    reason = checked_text(faults, reason, field="reason", missing="hãy nêu lý do")
    faults.refuse()
    seen_position = ledger.cut(position)[0].position
    signals = signals_at(ledger, season, seen_position)
    with case_transaction(ledger, case, person) as connection:
        row = connection.execute(_MATTER, (case, matter)).fetchone()
        if row is None or row[0] != "SIGNAL":
            raise Refused("hồ sơ không có dấu hiệu này; có thể người khác vừa gỡ", field="reason")
        positions = [*signals[row[1]].positions] if row[1] in signals else []
        closing = idempotent_id(once, matter, person, outcome, reason)
        connection.execute(
            _CLOSE, (closing, matter, outcome, reason, seen_position, positions, person)
        )
