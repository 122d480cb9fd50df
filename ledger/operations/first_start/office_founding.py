"""Found an office's ledger from its first page: bodies, the first person, and their account.

A body is an organisation. The council oversees the scoring, and its "standing body" is its
secretariat. The form's `standing` box also makes the first person a clerk there. `plan` collects
the events. All of it is one transaction, so no ledger is ever founded that nobody can sign in to.
"""

from collections.abc import Mapping
from datetime import date
from functools import partial

from ledger.accounts import local_accounts
from ledger.acts.organising.names import REGISTER
from ledger.acts.organising.new_codes import person_code
from ledger.aggregates.account import Accounts
from ledger.aggregates.body import BodyKind
from ledger.aggregates.council import Council
from ledger.aggregates.name_register import NameRegister
from ledger.importing.enrolment.officials import checked_name
from ledger.importing.season_files.founding import founding_acts, founding_plan, plan_office
from ledger.journal.beside.names import name_upsert
from ledger.journal.journal import Mandate
from ledger.kernel.actors import Actor, Role
from ledger.kernel.refusals import Faults
from ledger.kernel.values import viet_day
from ledger.ledger import Ledger
from ledger.operations.first_start.usual_bodies import OfficeKind
from ledger.questions.organising.accounts import START_COMMAND, STREAM
from ledger.tables.cells import typed_day

COUNCIL, STANDING = "HDTDKT", "THUONG-TRUC"
"""The codes of the council and of its standing body."""
_REQUIRED_NAMES = ("COUNCIL", BodyKind.STANDING_BODY.value, BodyKind.DISTRICT.value, "person")
_OPTIONAL_NAMES = (BodyKind.PARTY_COMMITTEE.value, BodyKind.CITY.value, BodyKind.OFFICE.value)
_YEARS_BACK = 5


def found_office(ledger: Ledger, kind: OfficeKind, form: Mapping[str, str]) -> str:
    """Record what was typed on the first page, and return the code of the first person.

    `form` has the names of the council and of bodies by their kinds, `from_day`, `kept_from`,
    `person`, `standing`, and the account's `name`, `password`, `again` and `email`.
    Raises Refused, and records nothing, if any field is invalid or the ledger is not empty.
    """
    today = ledger.today()
    person = person_code()
    faults = Faults()
    name_fields = (
        *_REQUIRED_NAMES,
        *(field for field in _OPTIONAL_NAMES if form.get(field, "").strip()),
    )
    names = {field: checked_name(faults, form.get(field, ""), field) for field in name_fields}
    first, kept_from = (_day(faults, form, field, today) for field in ("from_day", "kept_from"))
    credentials = {field: form.get(field, "") for field in ("name", "password", "again", "email")}
    mark, account = local_accounts.prepare_account(faults, person, **credentials)

    admin = Actor(person=person, body=STANDING, role=Role.ADMIN)
    full_name, council = names.pop("person"), names.pop("COUNCIL")
    standing = names.pop(BodyKind.STANDING_BODY.value)
    plan = founding_plan(admin, COUNCIL, council, standing, kind.level, first)
    keeping = partial(Council.keep_ledger_from, kept_from=kept_from, first_day=today)
    plan.put(Council, Council.stream_id(COUNCIL), keeping, on=first)
    plan_office(plan, ledger, admin, COUNCIL, names, first, is_clerk=bool(form.get("standing")))
    naming = partial(NameRegister.record_name, person=person, known=False, erased=False)
    plan.put(NameRegister, REGISTER.format(council=COUNCIL), naming, on=today)
    plan.put(Accounts, STREAM.format(person=person), lambda a: a.link(mark), on=today)
    ledger.journal.record(
        founding_acts(plan),
        under=Mandate(by=admin, on=first, command=START_COMMAND),
        content=START_COMMAND.encode(),
        writes=[name_upsert(COUNCIL, person, full_name), *account],
    )
    return person


def _day(faults: Faults, form: Mapping[str, str], field: str, today: date) -> date:
    """Return a field's date. If it is invalid or out of range, add a fault and return today."""
    earliest = date(today.year - _YEARS_BACK, 1, 1)
    if (day := typed_day(form.get(field, ""))) and earliest <= day <= today:
        return day
    says = f"cần một ngày từ {viet_day(earliest)} đến hôm nay, {viet_day(today)}"
    faults.check(sound=False, says=says, field=field)
    return today
