"""The form of the roll call (điểm danh): a row a person, from which `meeting.hold` is filled in."""

from collections.abc import Iterator, Mapping
from itertools import count
from typing import NamedTuple

from ledger.aggregates.meeting.terms import member_called, member_code
from ledger.desk.drafts.forms import Typed
from ledger.desk.forms.form_fields import Filled
from ledger.kernel import patterns as re
from ledger.ledger import Ledger
from ledger.questions.disagreements.roll_call import VIET_PRESENCE, RollCall

HOLD = "meeting.hold"
ROWS = "seats"
"""The list that the page sends; it is no field of the act."""
ATTENDANCE = dict[str, str]([*VIET_PRESENCE.items(), ("NONE", "không là thành viên")])
"""The last is for whoever has left the council, and for a secretary who does not vote."""
_FIRST_ROWS = 7


class RollRow(NamedTuple):
    """A row of the form. The name of somebody who sat before is `carried` and cannot be typed."""

    number: int
    member: str
    name: str = ""
    title: str = ""
    attendance: str = "PRESENT"
    carried: bool = False
    has_title: bool = True
    unit: str = ""


def roll_rows(ledger: Ledger, council: str, last: RollCall | None, filled: Filled) -> list[RollRow]:
    """Return the rows as they were typed, or else the last session's and some empty ones."""
    sat = {seat.code: seat for seat in (last.seats if last else ()) if not seat.is_erased}
    rows = list(typed_rows(filled))
    if not rows:
        rows = [
            RollRow(n, code, title=seat.title, attendance=came, unit=seat.unit or "")
            for n, (code, seat) in enumerate(sat.items())
            for came in ["PRESENT" if seat.attendance else "NONE"]
        ]
        rows += [RollRow(len(sat) + n, "") for n in range(1 if sat else _FIRST_ROWS)]
    free = _free_codes(ledger, council, {*sat, *(row.member for row in rows)})
    return [
        row._replace(name=seat.name, carried=True, has_title=seat.is_named)
        if (seat := sat.get(row.member))
        else row._replace(member=row.member or next(free))
        for row in rows
    ]


def _free_codes(ledger: Ledger, council: str, taken: set[str]) -> Iterator[str]:
    for code in map(member_code, count(1)):
        if code not in taken and not ledger.names(council, [code]):
            yield code


def with_free_members(ledger: Ledger, council: str, typed: Typed) -> Typed:
    """Return a roll in which no newcomer has a code that another roll gave to somebody else."""
    rows = [*typed_rows(Filled(typed))]
    stored = ledger.names(council, [row.member for row in rows if not row.carried])
    free = _free_codes(ledger, council, {row.member for row in rows})
    new = {
        r.member: next(free) for r in rows if r.member in stored and stored[r.member].name != r.name
    }
    return [(name, new.get(value, value)) for name, value in typed]


def typed_rows(filled: Filled) -> Iterator[RollRow]:
    """Yield the rows that the page sent, empty ones too; none for a form from elsewhere."""
    for n in filled.rows(ROWS) if filled.below(f"{ROWS}.") else ():
        member, name, title, attendance, carried, unit = (
            filled.value(f"{ROWS}.{n}.{part}").strip()
            for part in ("member", "name", "title", "attendance", "carried", "unit")
        )
        yield RollRow(n, member, name, title, attendance or "PRESENT", bool(carried), unit=unit)


def with_attendance(typed: Typed) -> Typed:
    """Return what was typed, with the fields of the act that follow from the page's rows."""
    filled, fields = Filled(typed), [*typed]
    for row in typed_rows(filled):
        is_member = row.attendance in VIET_PRESENCE
        if not (row.carried or row.name or row.title):
            continue
        if is_member:
            fields.append(("members", row.member))
        if is_member and row.unit:
            at = f"workplaces.{row.number}"
            fields += [(f"{at}.member", row.member), (f"{at}.unit", row.unit)]
        if listed := {"PRESENT": "present", "IN_WRITING": "absent_in_writing"}.get(row.attendance):
            fields.append((listed, row.member))
        stays = is_member or row.member == filled.value("secretary")
        if not row.carried or (stays and row.title):
            name = "" if row.carried else row.name
            parts = {"member": row.member, "name": name, "title": row.title}
            fields += [(f"persons.{row.number}.{part}", said) for part, said in parts.items()]
    return fields


def roll_checked(typed: Typed, names: Mapping[str, str]) -> list[tuple[str, str, str, bool, bool]]:
    """Return the persons for the check page: name, title, attendance, if chair, if secretary."""
    filled = Filled(typed)
    chair, secretary = filled.value("chair"), filled.value("secretary")
    return [
        (row.name, title, says, row.member == chair, row.member == secretary)
        for row in typed_rows(filled)
        if row.name and (says := ATTENDANCE.get(row.attendance))
        for title in [", ".join(filter(None, (row.title, names.get(row.unit))))]
    ]


def roll_faults(filled: Filled, rows: list[RollRow]) -> list[tuple[str, str]]:
    """Return what is wrong, each with the id of its field, and with persons by name."""
    names = {member_called(row.member): row.name or "Người ở dòng để trống tên" for row in rows}
    found = []
    for field, faults in filled.faults.items():
        label = _LABELS.get(field.partition(".")[0], "")
        at = field if field == "held_on" else ROWS
        if in_row := re.fullmatch(r"persons\.(\d+)(\..*)?", field):
            label = f"Dòng {int(in_row[1]) + 1}: "
        for fault in faults:
            says = re.sub(r"Thành viên số \d+", lambda one: names.get(one[0], one[0]), fault)
            found.append((at, label + says))
    return found


_LABELS = {"held_on": "Ngày họp: ", "chair": "Chủ trì: ", "present": "Có mặt: "}
