"""The attendance form (điểm danh) of a council session, with one row per person.

The command `meeting.hold` takes separate lists (members, those present, workplaces, names).
This module builds the rows, and converts the submitted rows into those lists.
"""

from collections.abc import Iterator, Mapping
from itertools import count
from typing import NamedTuple

from ledger.aggregates.meeting.terms import anonymous_member_label, member_code
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.form_fields import FormInput
from ledger.kernel import patterns as re
from ledger.ledger import Ledger
from ledger.questions.disagreements.roll_call import VIET_PRESENCE, RollCall

HOLD_MEETING = "meeting.hold"
ROWS = "seats"
"""The field name prefix of the rows. It exists only on the page, not in the command."""
ATTENDANCE = dict[str, str]([*VIET_PRESENCE.items(), ("NONE", "không là thành viên")])
"""Attendance labels. `NONE` is for a former member, and for a secretary who does not vote."""
_FIRST_ROWS = 7
_LIST_BY_ATTENDANCE = {"PRESENT": "present", "IN_WRITING": "absent_in_writing"}


class RollRow(NamedTuple):
    """One person's row. A name that `is_carried_over` from the last session cannot be edited."""

    number: int
    member: str
    name: str = ""
    title: str = ""
    attendance: str = "PRESENT"
    is_carried_over: bool = False
    has_title: bool = True
    unit: str = ""


def roll_rows(
    ledger: Ledger, council: str, last: RollCall | None, form_data: FormInput
) -> list[RollRow]:
    """Return the rows as they were typed, or else the last session's and some empty ones."""
    last_seats = {seat.code: seat for seat in (last.seats if last else ()) if not seat.is_erased}
    rows = list(typed_rows(form_data))
    if not rows:
        for number, (code, last_seat) in enumerate(last_seats.items()):
            attendance = "PRESENT" if last_seat.attendance else "NONE"
            unit = last_seat.unit or ""
            rows.append(RollRow(number, code, "", last_seat.title, attendance, unit=unit))
        rows += [
            RollRow(len(last_seats) + number, "")
            for number in range(1 if last_seats else _FIRST_ROWS)
        ]
    free = _free_codes(ledger, council, {*last_seats, *(row.member for row in rows)})
    return [
        row._replace(name=seat.name, is_carried_over=True, has_title=seat.is_named)
        if (seat := last_seats.get(row.member))
        else row._replace(member=row.member or next(free))
        for row in rows
    ]


def _free_codes(ledger: Ledger, council: str, used_codes: set[str]) -> Iterator[str]:
    for code in map(member_code, count(1)):
        if code not in used_codes and not ledger.names(council, [code]):
            yield code


def with_free_member_codes(ledger: Ledger, council: str, inputs: Typed) -> Typed:
    """Return the form values, renumbering new members whose code now belongs to someone else."""
    rows = [*typed_rows(FormInput(inputs))]
    stored_names = ledger.names(council, [row.member for row in rows if not row.is_carried_over])
    free = _free_codes(ledger, council, {row.member for row in rows})
    new_codes = {
        row.member: next(free)
        for row in rows
        if row.member in stored_names and stored_names[row.member].name != row.name
    }
    return [(name, new_codes.get(value, value)) for name, value in inputs]


def typed_rows(form_data: FormInput) -> Iterator[RollRow]:
    """Yield the rows that the page sent, empty ones too; none for a form from elsewhere."""
    for number in form_data.row_numbers(ROWS) if form_data.names_under(f"{ROWS}.") else ():
        member, name, title, attendance, carried_flag, unit = (
            form_data.value(f"{ROWS}.{number}.{part}").strip()
            for part in ("member", "name", "title", "attendance", "carried", "unit")
        )
        yield RollRow(
            number, member, name, title, attendance or "PRESENT", bool(carried_flag), unit=unit
        )


def with_attendance(inputs: Typed) -> Typed:
    """Return what was typed, with the fields of the act that follow from the page's rows."""
    form_data, fields = FormInput(inputs), [*inputs]
    for row in typed_rows(form_data):
        is_member = row.attendance in VIET_PRESENCE
        if not (row.is_carried_over or row.name or row.title):
            continue
        if is_member:
            fields.append(("members", row.member))
        if is_member and row.unit:
            prefix = f"workplaces.{row.number}"
            fields += [(f"{prefix}.member", row.member), (f"{prefix}.unit", row.unit)]
        if list_name := _LIST_BY_ATTENDANCE.get(row.attendance):
            fields.append((list_name, row.member))
        stays = is_member or row.member == form_data.value("secretary")
        if not row.is_carried_over or (stays and row.title):
            name = "" if row.is_carried_over else row.name
            parts = {"member": row.member, "name": name, "title": row.title}
            fields += [(f"persons.{row.number}.{part}", value) for part, value in parts.items()]
    return fields


def roll_for_check_page(
    inputs: Typed, names: Mapping[str, str]
) -> list[tuple[str, str, str, bool, bool]]:
    """Return the persons for the check page: name, title, attendance, if chair, if secretary."""
    form_data = FormInput(inputs)
    chair, secretary = form_data.value("chair"), form_data.value("secretary")
    persons = []
    for row in typed_rows(form_data):
        if row.name and (says := ATTENDANCE.get(row.attendance)):
            title = ", ".join(filter(None, (row.title, names.get(row.unit))))
            persons.append((row.name, title, says, row.member == chair, row.member == secretary))
    return persons


def roll_faults(form_data: FormInput, rows: list[RollRow]) -> list[tuple[str, str]]:
    """Return (field id, message) for each error, with member numbers replaced by names."""
    names = {
        anonymous_member_label(row.member): row.name or "Người ở dòng để trống tên" for row in rows
    }
    messages = []
    for field, faults in form_data.faults.items():
        label = _LABELS.get(field.partition(".")[0], "")
        field_id = field if field == "held_on" else ROWS
        if in_row := re.fullmatch(r"persons\.(\d+)(\..*)?", field):
            label = f"Dòng {int(in_row[1]) + 1}: "
        for fault in faults:
            says = re.sub(r"Thành viên số \d+", lambda match: names.get(match[0], match[0]), fault)
            messages.append((field_id, label + says))
    return messages


_LABELS = {"held_on": "Ngày họp: ", "chair": "Chủ trì: ", "present": "Có mặt: "}
